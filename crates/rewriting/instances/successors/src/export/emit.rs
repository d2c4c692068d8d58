//! Exports of an instance as a Petri net ([`pnml`](fn@pnml)), or for Spin ([`promela`]), NuSMV ([`smv`]) or
//! Graphviz ([`dot`](fn@dot)).
//!
//! Each function turns an [`ExportedInstance`] into one text, whose length is linear in the net and its error
//! conditions. Quantified interactions are the exception: `some` is written once per possible participant,
//! and Petri nets expand every choice.
//!
//! The export is exact. Its states are the markings of the net, and its errors are those of
//! [`ErrorCheck`](paramcheck_rewriting_unfolding::marking::ErrorCheck). Spin and NuSMV receive the net as a
//! [`Structure`](paramcheck_program::Structure), through the same [`writers`] as the back ends. This module
//! adds state names and comments for human readers. The crate `paramcheck-rewriting-wsks` exports WSκS formulas, which
//! cover all instances at once.

use std::borrow::Cow;
use std::fmt::Write as _;

use paramcheck_backends::writers::{self, Legend};
use paramcheck_base::index::Idx;
use paramcheck_program::query::Query;
use paramcheck_program::triple::NotEncoded;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::net::{Component, Net, NetTransitionId};
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_text::counts::plural;

use crate::export::instance::encode;
use crate::export::instance::quantified_interaction::parties;
use crate::export::query::{NoCondition, query_of_error};

mod dot;
mod pnml;

pub use dot::dot;
pub use pnml::pnml;

/// The maximum number of transitions to which quantified interactions are expanded in a Petri net.
pub const MAX_EXPANDED: usize = 100_000;

/// The reason why an instance cannot be exported.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotEmitted {
    /// The error condition at this index cannot be translated.
    #[error("{1}")]
    Error(usize, NoCondition),
    /// The quantified interactions have more than [`MAX_EXPANDED`] choices. This interaction has the most at
    /// one node.
    #[error("its quantified interactions expand to more than {MAX_EXPANDED} transitions")]
    Choices(RuleId, InteractionId),
    /// It has too many triples.
    #[error("{0}")]
    Triples(#[from] NotEncoded),
    /// The target language cannot express it.
    #[error("{0}")]
    Program(#[from] writers::NotWritable),
}

/// Writes the instance in Promela. A deadlock is an invalid end state rather than a claim.
///
/// # Errors
/// Promela cannot express the instance.
pub fn promela(instance: &ExportedInstance<'_>) -> Result<String, NotEmitted> {
    let queries = instance.queries(|formula| *formula != ErrorFormula::Deadlock)?;
    let structure = encode(instance.system, instance.net)?;
    let legend = instance.legend();
    Ok(writers::promela::with_legend(&structure, &queries, &legend)?)
}

/// Writes the instance for NuSMV.
///
/// # Errors
/// NuSMV cannot express the instance.
pub fn smv(instance: &ExportedInstance<'_>) -> Result<String, NotEmitted> {
    let queries = instance.queries(|_| true)?;
    let structure = encode(instance.system, instance.net)?;
    let legend = instance.legend();
    Ok(writers::smv::with_legend(&structure, &queries, &legend)?)
}

/// An instance to export.
#[derive(Clone, Copy, Debug)]
pub struct ExportedInstance<'a> {
    /// The model's name in comments, such as its file name.
    pub model: &'a str,
    /// The system.
    pub system: &'a System,
    /// The tree that `net` was unfolded from.
    pub tree: &'a RewritingTree,
    /// The instance.
    pub net: &'a Net,
    /// The error conditions to include, with distinct names.
    pub errors: &'a [NamedError],
}

impl ExportedInstance<'_> {
    /// The net with a transition for every choice.
    fn expanded(&self) -> Result<Cow<'_, Net>, NotEmitted> {
        self.net
            .expanded(MAX_EXPANDED)
            .map_err(|largest| NotEmitted::Choices(largest.rule, largest.interaction))
    }

    /// Translates the error conditions that `is_written` selects.
    fn queries(&self, is_written: impl Fn(&ErrorFormula) -> bool) -> Result<Vec<Query>, NotEmitted> {
        let errors = self.errors.iter().enumerate().filter(|(_, error)| is_written(&error.formula));
        let query = |(position, error): (usize, &NamedError)| {
            let query = query_of_error(self.system, self.net, error);
            query.map_err(|reason| NotEmitted::Error(position, reason))
        };
        errors.map(query).collect()
    }

    /// Builds the annotations for the net's triple structure.
    fn legend(&self) -> Legend {
        let ExportedInstance { system, net, .. } = *self;
        let preorder = self.preorder();
        let quantified_interactions =
            parties(net).map(|(one, _)| self.origin_at(one.rule, preorder[one.node], Some(one.interaction)));
        Legend {
            heading: self.heading() + &self.error_lines(),
            types: system.types.iter().map(|component_type| component_type.name.clone()).collect(),
            type_of: net.components().iter().map(|component| component.component_type.index()).collect(),
            counters: net
                .components()
                .iter()
                .map(|component| self.component_origin(component, &preorder))
                .collect(),
            triples: net
                .transitions()
                .indices()
                .map(|id| self.origin(id, &preorder))
                .chain(quantified_interactions)
                .collect(),
        }
    }

    /// Returns the header, without comment delimiters: the model and the instance.
    fn heading(&self) -> String {
        let net = self.net;
        let mut transitions = plural(net.transitions().len(), "transition");
        if !net.quantified_interactions().is_empty() {
            transitions +=
                &format!(", {}", plural(net.quantified_interactions().len(), "quantified interaction"));
        }
        format!(
            "model:     {}, system {}\ninstance:  {}, {}, {}; {}\n",
            self.model,
            self.system.name(),
            plural(net.components().len(), "component"),
            plural(net.place_count(), "place"),
            transitions,
            print_term(self.system, self.tree),
        )
    }

    /// The errors with their definitions, as lines that continue the heading.
    fn error_lines(&self) -> String {
        let mut text = String::new();
        for (position, error) in self.errors.iter().enumerate() {
            let title = if position == 0 { "errors:  " } else { "         " };
            let definition = print_formula(self.system, &error.formula);
            let definition =
                if definition == error.name { String::new() } else { format!(" = {definition}") };
            let _ = writeln!(text, "{title}  {}{definition}", error.name);
        }
        text
    }

    /// Returns the preorder position of each tree node, which is its position in the term.
    fn preorder(&self) -> Vec<usize> {
        let mut numbers = vec![0; self.tree.nodes.len()];
        let mut open = vec![0];
        let mut next = 0;
        while let Some(node) = open.pop() {
            numbers[node] = next;
            next += 1;
            open.extend(self.tree.nodes[node].children.iter().rev());
        }
        numbers
    }

    /// Describes the origin of a component, as in `Chain.2 at node 1`. `preorder` numbers the nodes.
    fn component_origin(&self, component: &Component, preorder: &[usize]) -> String {
        let rule = &self.system.rules[self.tree.nodes[component.node].rule].label;
        format!("{rule} at node {}", preorder[component.node])
    }

    /// Describes the origin of a transition, as in `Chain.2 at node 1, interaction 1`. `preorder` numbers the
    /// nodes.
    fn origin(&self, transition: NetTransitionId, preorder: &[usize]) -> String {
        let transition = &self.net.transitions()[transition];
        self.origin_at(transition.rule, preorder[transition.node], transition.interaction)
    }

    fn origin_at(&self, rule: RuleId, node: usize, interaction: Option<InteractionId>) -> String {
        let rule = &self.system.rules[rule].label;
        match interaction {
            Some(interaction) => {
                format!("{rule} at node {node}, interaction {}", interaction.index() + 1)
            }
            None => format!("{rule} at node {node}, internal"),
        }
    }
}
