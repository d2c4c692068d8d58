//! Growing an instance by hand: a rewriting tree of which some nodes are still open.
//!
//! In: the rules chosen so far. Each open node is finished in the smallest way, so there always is an instance to
//! draw. Out: that instance, and at each node the rules to choose from. A rule whose components may start in several
//! states is offered once for each way, under its name in a term: `Chain.2[busy]`.

use std::ops::Range;

use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::rules::WrittenRules;
use super::{Instance, Model, Picture, PictureKind, Refusal, Subject, drawing};
use crate::picture::{self, key};
use crate::report::text::plural;
use paramcheck_model::rule::{PredicateId, RuleId};
use paramcheck_model::system::System;
use paramcheck_model::tree::smallest::{Cheapest, cheapest, cost};
use paramcheck_model::tree::{RewritingTree, TreeNode};
use paramcheck_nets::instance::net::ComponentId;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

/// No tree of more nodes or components is grown.
const MAX_SIZE: usize = 1_000;
/// No deeper tree is grown: readers of JSON refuse to nest much more.
const MAX_DEPTH: usize = 60;
/// A rule is offered with so many choices of initial states.
const MAX_VARIANTS: usize = 16;

/// A node of a rewriting tree that is being grown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Growth {
    /// The name of its rule; `None` where it is still open.
    pub rule: Option<String>,
    /// The nodes below; those that are missing are open.
    #[serde(default)]
    pub children: Vec<Growth>,
}

/// A model, and a tree of it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GrowRequest {
    /// A rewriting system.
    pub model: Model,
    /// The root.
    pub tree: Growth,
}

/// A rule that can be chosen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OfferedRule {
    /// What [`Growth::rule`] calls it.
    pub name: String,
    /// As it is written.
    pub text: String,
    /// How many children a node with this rule has.
    pub calls: usize,
}

/// A node, with what can be done there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GrownNode {
    /// What it rewrites.
    pub predicate: String,
    /// The name of its rule; `None` where it is still open.
    pub rule: Option<String>,
    /// The rules of the predicate that some instance can have.
    pub rules: Vec<OfferedRule>,
    /// One for each call of its rule.
    pub children: Vec<GrownNode>,
    /// The keys of the components that it makes; of an open node, all that its finishing adds.
    pub keys: Vec<String>,
}

/// A tree, and the smallest instance that it can become.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GrowAnswer {
    /// The tree as far as it was grown.
    pub root: GrownNode,
    /// Whether no node is open.
    pub is_complete: bool,
    /// The term of the instance.
    pub instance: String,
    /// How many components it has.
    pub size: usize,
    /// The keys of the components that only the finishing adds.
    pub pending: Vec<String>,
    /// Its architecture and its tree.
    pub pictures: Vec<Picture>,
}

/// Finishes a tree, and draws its instance.
///
/// # Errors
/// The model is no rewriting system, the tree is none of it or too large, or a limit was reached.
pub fn grow(request: &GrowRequest, budget: &Budget) -> Result<GrowAnswer, Refusal> {
    let Subject::Rewriting { source, system } = &Subject::read(&request.model)? else {
        return Err(Refusal::new("this system has one size: only instances of rewriting systems are grown"));
    };
    let mut grower = Grower {
        system,
        budget,
        written: WrittenRules::new(source),
        cheapest: cheapest(system),
        tree: RewritingTree { nodes: Vec::new() },
        pending: Vec::new(),
    };
    let root = grower.node(system.root, &request.tree, None, 0)?;
    let instance = Instance::of_tree(system, grower.tree, budget)?;
    let architecture = drawing::at_start(system, &instance);
    let Instance { tree, net, term } = instance;
    let pictures = vec![
        architecture,
        Picture::new(PictureKind::Tree, "Rewriting tree", picture::rewriting(system, &tree, &net, true)),
    ];
    // Every rule creates or calls something, so every open node adds a component.
    let is_complete = grower.pending.is_empty();
    Ok(GrowAnswer { root, is_complete, instance: term, size: tree.size(), pending: grower.pending, pictures })
}

/// Builds a tree in preorder, which is also the order of its components.
struct Grower<'a> {
    system: &'a System,
    budget: &'a Budget,
    written: WrittenRules<'a>,
    cheapest: IndexVec<PredicateId, Option<Cheapest>>,
    tree: RewritingTree,
    pending: Vec<String>,
}

impl Grower<'_> {
    fn node(
        &mut self,
        predicate: PredicateId,
        growth: &Growth,
        parent: Option<usize>,
        depth: usize,
    ) -> Result<GrownNode, Refusal> {
        if depth > MAX_DEPTH {
            return Err(Refusal::new(format!("no tree of more than {MAX_DEPTH} levels is grown by hand")));
        }
        let (system, before) = (self.system, self.tree.size());
        let name = &system.predicates[predicate].name;
        let usable = system.predicates[predicate]
            .rules
            .iter()
            .filter(|&&id| cost(system, &self.cheapest, id).is_some());
        let (rules, mut nodes): (Vec<_>, Vec<_>) = usable.flat_map(|&id| self.variants(id)).unzip();
        let mut calls = Vec::new();
        let position = self.tree.nodes.len();
        if let Some(wanted) = &growth.rule {
            let found = rules.iter().position(|rule| rule.name == *wanted);
            let found = found.ok_or_else(|| {
                Refusal::new(format!("`{name}` has no rule `{wanted}`"))
                    .help("if the model has changed, begin again")
            })?;
            calls = self.add(nodes.swap_remove(found), parent)?;
        } else {
            self.finish(predicate, parent)?;
            self.pending.extend(keys(before..self.tree.size()));
        }
        if growth.children.len() > calls.len() {
            let (given, calls) = (plural(growth.children.len(), "node"), plural(calls.len(), "call"));
            return Err(Refusal::new(format!("a node of `{name}` has {calls}, but {given} below it")));
        }
        let (keys, open) = (keys(before..self.tree.size()), Growth::default());
        let below = calls.into_iter().zip(growth.children.iter().chain(std::iter::repeat(&open)));
        let children =
            below.map(|(call, child)| self.node(call, child, Some(position), depth + 1)).try_collect()?;
        Ok(GrownNode { predicate: name.clone(), rule: growth.rule.clone(), rules, children, keys })
    }

    /// A rule with each choice of initial states, and the node that it makes.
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

    /// Adds a node; returns the predicates that it calls.
    fn add(&mut self, node: TreeNode, parent: Option<usize>) -> Result<Vec<PredicateId>, Refusal> {
        self.budget.check()?;
        let (position, rule) = (self.tree.nodes.len(), &self.system.rules[node.rule]);
        if let Some(parent) = parent {
            self.tree.nodes[parent].children.push(position);
        }
        self.tree.nodes.push(node);
        if self.tree.nodes.len().max(self.tree.size()) > MAX_SIZE {
            return Err(Refusal::new(format!(
                "no tree of more than {MAX_SIZE} nodes or components is grown by hand"
            )));
        }
        Ok(rule.predicate_atoms().map(|call| call.predicate).collect())
    }

    /// Adds the smallest subtree of a predicate.
    fn finish(&mut self, predicate: PredicateId, parent: Option<usize>) -> Result<(), Refusal> {
        let mut open = vec![(predicate, parent)];
        while let Some((predicate, parent)) = open.pop() {
            let first = self.cheapest[predicate].and_then(|best| self.variants(best.rule).next());
            let (_, node) = first.ok_or_else(|| Refusal::bug("a rule was offered that can't be finished"))?;
            let position = self.tree.nodes.len();
            open.extend(self.add(node, parent)?.into_iter().rev().map(|call| (call, Some(position))));
        }
        Ok(())
    }
}

fn keys(components: Range<usize>) -> Vec<String> {
    components.map(ComponentId::new).map(key::component).collect()
}
