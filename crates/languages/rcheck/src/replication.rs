//! Translates an R-CHECK system with any number of agents to the text of a rewriting system with variables.
//!
//! The instances of a *replicated* agent type that have the same initial condition form a *group*, which
//! becomes a component type. Every other instance becomes shared variables. `layout` declares the variables,
//! `steps` turns commands into actions, and `term` translates their expressions. `formula` negates a SPEC,
//! `automaton` builds the tableau of the result, and `monitor` adds that to the model, with the atoms of
//! `observe`. `write` prints it all.
//!
//! Proofs trust this crate. The translation has the same runs as the source, provided that no runtime error
//! is reachable. See `docs/internals/replication.md`.

mod automaton;
mod expression;
mod formula;
mod layout;
mod monitor;
mod names;
mod observe;
mod steps;
mod term;
mod write;

use std::collections::BTreeSet;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::replication::layout::Layout;
pub use crate::replication::layout::{Party, Unit, UnitId};
use crate::replication::monitor::Monitor;
use crate::replication::steps::Behavior;
use crate::replication::term::Translator;
use crate::syntax::ast;
use crate::syntax::codes::meaning::NOT_REPLICABLE;
use crate::syntax::lower::Resolver;
use crate::syntax::model::{AgentId, InstanceId, System};
use crate::syntax::roster::mentions;

/// A system in which some agent types have any number of instances.
#[derive(Debug)]
pub(crate) struct Replicated {
    layout: Layout,
    behavior: Behavior,
}

/// A rewriting system, and the properties of it that together imply one property of the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Translation {
    /// The text of the model.
    pub text: String,
    /// The names of the properties, safety properties first. They must hold without fairness.
    pub obligations: Vec<String>,
    /// The variables that record which commands the previous step has executed.
    pub labels: Vec<Label>,
}

/// A variable that is true if the previous step has executed a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The instance or group that has the variable.
    pub unit: UnitId,
    /// The position of the command in its agent.
    pub command: usize,
    /// The name of the variable.
    pub name: String,
}

impl Replicated {
    /// Translates the behavior of `system`, which was lowered from `file` with the default semantics.
    ///
    /// # Errors
    /// The system has no exact translation, or no initial state.
    pub(crate) fn new(
        file: &ast::File,
        system: &System,
        types: &BTreeSet<AgentId>,
    ) -> Result<Self, Diagnostic> {
        assert!(!system.as_rcheck, "the published engine's semantics has no translation");
        let mut layout = Layout::new(file, system, types)?;
        let translator = Translator::new(&layout);
        let behavior = translator.behavior()?;
        layout.names = translator.into_names();
        Ok(Replicated { layout, behavior })
    }

    /// Returns the groups and the other instances, in the order of their first declarations.
    pub(crate) fn units(&self) -> impl Iterator<Item = (UnitId, &Unit)> {
        self.layout.units.enumerate()
    }

    /// Returns the replicated instances that a formula names, in the order of their first occurrences.
    pub(crate) fn named(&self, formula: &ast::Expr) -> Vec<InstanceId> {
        let all = mentions(&self.layout.system, formula).into_iter().map(|(id, _)| id);
        all.filter(|id| self.layout.units[self.layout.unit_of[*id]].is_group).collect()
    }

    /// Translates the property that no runtime error is reachable. All other translations assume it.
    pub(crate) fn faults(&self) -> Translation {
        write::model(&self.layout, &self.behavior, &Monitor::of_faults(&self.behavior))
    }

    /// Translates the property that no deadlock is reachable.
    pub(crate) fn deadlock(&self) -> Translation {
        write::model(&self.layout, &self.behavior, &Monitor::of_deadlock())
    }

    /// Translates a SPEC that lowering has accepted. `file` has been parsed from `text`, and declares this
    /// system.
    ///
    /// # Errors
    /// The formula has no translation.
    pub(crate) fn spec(
        &self,
        file: &ast::File,
        text: &str,
        formula: &ast::Expr,
    ) -> Result<Translation, Diagnostic> {
        let translator = Translator::new(&self.layout);
        let resolver = Resolver::new(file, text, &self.layout.system);
        let negation = formula::negate(&translator, resolver, formula, &self.named(formula))?;
        let monitor = Monitor::of_spec(&translator, &self.behavior, &negation)
            .map_err(|problem| problem.at(formula.span))?;
        Ok(write::model(&self.layout, &self.behavior, &monitor))
    }

    /// Returns the variables of one agent with their values, both as a trace of the translation names them.
    /// `parties` has an entry for each instance of a system of a fixed size, and `party` is one of them.
    pub(crate) fn encode(
        &self,
        parties: &[Party],
        party: &Party,
        location: usize,
        locals: &[i64],
    ) -> Vec<(String, String)> {
        let assignments = self.layout.encode(parties, party, location, locals);
        assignments.into_iter().map(|assignment| (assignment.place, assignment.value.to_string())).collect()
    }

    /// Returns the command that sends or supplies in the action with this name, and the `GET` that it serves,
    /// if any.
    pub(crate) fn commands_of(&self, action: &str) -> Vec<(UnitId, usize)> {
        let actions = self.behavior.actions.iter().filter(|candidate| candidate.name == action);
        actions
            .flat_map(|action| action.event.actors())
            .map(|actor| (actor.party.unit, actor.command))
            .collect()
    }
}

/// The reason why a construct has no translation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Problem {
    NamedInstance,
    UnboundedInteger,
    Division,
    LargeNumber,
    MissingRelabel,
    OverlappingReceives,
    Quantifier,
    TooLarge,
}

impl Problem {
    fn at(self, span: Span) -> Diagnostic {
        let (construct, help) = match self {
            Problem::NamedInstance => (
                "the name of a replicated instance outside a SPEC",
                "pass `myself` in a message, or give this instance an agent type of its own",
            ),
            Problem::UnboundedInteger => {
                ("an `int` without a known range", "declare a range, such as `0..10`")
            }
            Problem::Division => {
                ("a division", "multiply the other side, or write one command for each case")
            }
            Problem::LargeNumber => ("arithmetic that may overflow", "use smaller numbers and ranges"),
            Problem::MissingRelabel => (
                "a test of a property variable that other instances of this type lack",
                "add the variable to the agent's `relabel`",
            ),
            Problem::OverlappingReceives => (
                "a replicated agent with a choice between receives",
                "make their conditions exclusive, or receive first and choose in a later step",
            ),
            Problem::Quantifier => (
                "a quantifier around a temporal formula in this position",
                "move the quantifier next to the state conditions, or start the SPEC with `forall`",
            ),
            Problem::TooLarge => {
                ("a model or formula of this size", "simplify it, or check a fixed number of agents")
            }
        };
        let message = format!("{construct} is not supported for all sizes");
        Diagnostic::new(&NOT_REPLICABLE, message, span, "").help(help)
    }
}
