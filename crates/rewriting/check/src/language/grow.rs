//! Partial rewriting trees, which the user of the web page extends rule by rule.
//!
//! Each open node is completed with the smallest subtree, so there is always an instance to draw. If a rule's
//! components have several initial states, the rule is offered once per choice, named as in a term:
//! `Chain.2[busy]`.

use std::ops::Range;

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Bug, Failure, Grown, GrownNode, Growth, OfferedRule};
use paramcheck_rewriting_instance::net::ComponentId;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::rule::{PredicateId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::smallest::{Cheapest, cheapest, cost};
use paramcheck_rewriting_model::tree::{RewritingTree, TreeNode};
use paramcheck_rewriting_strategy::instances::sizes::MAX_SIZE;
use paramcheck_text::diagnostic::codes::input::NO_SUCH_TREE;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use super::instance::WrittenRules;
use super::pictures::component_key;

/// The maximum depth of a partial tree. JSON parsers reject much deeper nesting.
const MAX_DEPTH: usize = 60;
/// The maximum number of variants of a rule, one per choice of initial states.
const MAX_VARIANTS: usize = 16;

/// Implements [`paramcheck_interface::Family::grow`] for the system with the source `text`.
pub(super) fn grow(system: &System, text: &str, partial: &Growth, budget: &Budget) -> Result<Grown, Failure> {
    let mut builder = Builder {
        system,
        budget,
        written: WrittenRules::new(text),
        cheapest: cheapest(system),
        tree: RewritingTree { nodes: Vec::new() },
        pending: Vec::new(),
    };
    let root = builder.node(system.root, partial, None, 0)?;
    let Builder { tree, pending, .. } = builder;
    // Every rule creates a component or calls a predicate, so every open node adds a pending component.
    Ok(Grown {
        root,
        is_complete: pending.is_empty(),
        instance: print_term(system, &tree),
        size: tree.size(),
        pending,
    })
}

/// A builder that adds nodes in preorder, which is also the order of the components.
struct Builder<'a> {
    system: &'a System,
    budget: &'a Budget,
    written: WrittenRules<'a>,
    cheapest: IndexVec<PredicateId, Option<Cheapest>>,
    tree: RewritingTree,
    pending: Vec<String>,
}

impl Builder<'_> {
    fn node(
        &mut self,
        predicate: PredicateId,
        growth: &Growth,
        parent: Option<usize>,
        depth: usize,
    ) -> Result<GrownNode, Failure> {
        if depth > MAX_DEPTH {
            return Err(too_large(&format!("{MAX_DEPTH} levels")));
        }
        let system = self.system;
        let before = self.tree.size();
        let position = self.tree.nodes.len();
        let name = &system.predicates[predicate].name;
        let usable = system.predicates[predicate]
            .rules
            .iter()
            .filter(|&&id| cost(system, &self.cheapest, id).is_some());
        let (rules, mut nodes): (Vec<_>, Vec<_>) = usable.flat_map(|&id| self.variants(id)).unzip();
        let mut calls = Vec::new();
        if let Some(wanted) = &growth.rule {
            let found = rules.iter().position(|rule| rule.name == *wanted);
            let found = found.ok_or_else(|| invalid(format!("`{name}` has no rule `{wanted}`")))?;
            calls = self.add(nodes.swap_remove(found), parent)?;
        } else {
            self.complete(predicate, parent)?;
            self.pending.extend(keys(before..self.tree.size()));
        }
        if growth.children.len() > calls.len() {
            let given = plural(growth.children.len(), "subtree");
            let calls = plural(calls.len(), "call");
            return Err(invalid(format!("a node of `{name}` has {calls}, but {given}")));
        }
        let keys = keys(before..self.tree.size());
        let open = Growth::default();
        let below = calls.into_iter().zip(growth.children.iter().chain(std::iter::repeat(&open)));
        let children =
            below.map(|(call, child)| self.node(call, child, Some(position), depth + 1)).try_collect()?;
        Ok(GrownNode { predicate: name.clone(), rule: growth.rule.clone(), rules, children, keys })
    }

    /// The variants of a rule, one per choice of initial states, each with the node that it creates.
    fn variants(&self, id: RuleId) -> impl Iterator<Item = (OfferedRule, TreeNode)> {
        let rule = &self.system.rules[id];
        let choices =
            rule.instance_atoms().map(|atom| atom.initial.iter().copied()).multi_cartesian_product();
        choices.take(MAX_VARIANTS).map(move |initial| {
            let free = rule.instance_atoms().zip(&initial).filter(|(atom, _)| atom.initial.len() > 1);
            let states =
                free.map(|(atom, &state)| &self.system.types[atom.component].states[state].name).join(", ");
            let offered = OfferedRule {
                name: if states.is_empty() {
                    rule.label.clone()
                } else {
                    format!("{}[{states}]", rule.label)
                },
                text: self.written.text(rule).unwrap_or_default(),
                calls: rule.predicate_atoms().count(),
            };
            (offered, TreeNode { rule: id, initial, children: Vec::new() })
        })
    }

    /// Adds a node, and returns the predicates that it calls.
    fn add(&mut self, node: TreeNode, parent: Option<usize>) -> Result<Vec<PredicateId>, Failure> {
        self.budget.check()?;
        let position = self.tree.nodes.len();
        let rule = &self.system.rules[node.rule];
        if let Some(parent) = parent {
            self.tree.nodes[parent].children.push(position);
        }
        self.tree.nodes.push(node);
        if self.tree.nodes.len().max(self.tree.size()) > MAX_SIZE {
            return Err(too_large(&format!("{MAX_SIZE} nodes or components")));
        }
        Ok(rule.predicate_atoms().map(|call| call.predicate).collect())
    }

    /// Adds the smallest subtree of a predicate.
    fn complete(&mut self, predicate: PredicateId, parent: Option<usize>) -> Result<(), Failure> {
        let mut open = vec![(predicate, parent)];
        while let Some((predicate, parent)) = open.pop() {
            let first = self.cheapest[predicate].and_then(|best| self.variants(best.rule).next());
            let (_, node) = first.ok_or_else(|| Bug::new("an offered rule cannot be completed"))?;
            let position = self.tree.nodes.len();
            open.extend(self.add(node, parent)?.into_iter().rev().map(|call| (call, Some(position))));
        }
        Ok(())
    }
}

fn keys(components: Range<usize>) -> Vec<String> {
    components.map(ComponentId::new).map(component_key).collect()
}

fn invalid(message: String) -> Failure {
    Failure::input(&NO_SUCH_TREE, message, "if the model has changed, start again")
}

fn too_large(limit: &str) -> Failure {
    Failure::invalid(
        format!("an interactively built tree can have at most {limit}"),
        "select an instance by its size",
    )
}
