//! The free set variables of a query, and the meaning of an assignment to them.
//!
//! - U: for each rule, the nodes labeled with it.
//! - X: a marking. A component belongs to the node whose rule creates it, as that node's j-th component.
//!   X\[j\]\[s\] contains the nodes whose j-th component is in its state number s. Rules share these tracks,
//!   because a node's rule determines its j-th component. Unlike Bozga and Iosif's X_S, this distinguishes two
//!   components of one type at one node.
//! - I: likewise, the initial state of each component that has several.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::{InstanceAtom, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking, TreeNode};
use thiserror::Error;

use crate::formula::{SetVariable, Store, Variable};

/// A tuple of set variables that describes a set of places: \[j\]\[s\] are the nodes whose j-th
/// component has its state number s in the set.
pub type Places = Vec<Vec<SetVariable>>;

/// A node of the tree: the children taken from the root, counted from 1.
pub type NodePath = Vec<u8>;

/// Values of set variables: per node the sets it is in (nodes in none may be left out).
pub type Witness = BTreeMap<NodePath, Vec<SetVariable>>;

/// The free set variables of a query. See the module documentation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tracks {
    /// U: the reachable rules with their nodes.
    pub labels: Vec<(RuleId, SetVariable)>,
    /// X: the marking.
    pub marking: Places,
    /// I: the initial states of the components that have several.
    pub choices: Vec<Vec<Option<SetVariable>>>,
}

/// The reason why a [`Witness`] is not a rewriting tree with a marking.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum DecodeError {
    /// A node has no rule, or several.
    #[error("the witness has {1} rules at node {0:?}")]
    Rules(NodePath, usize),
    /// A component has no state, or several.
    #[error("the witness has {1} states for a component at node {0:?}")]
    States(NodePath, usize),
}

impl Tracks {
    /// Creates the variables for `system`, whose reachable rules are `rules`. Also returns a second tuple of
    /// places, whose tracks are interleaved with those of the marking. This keeps the automata that compare
    /// the two small.
    pub(crate) fn new(system: &System, rules: &[RuleId], store: &mut Store) -> (Tracks, Places) {
        let labels =
            rules.iter().map(|&id| (id, store.new_set(format!("U_{}", system.rules[id].label)))).collect();
        let widths = widths(system, rules);
        let mut choices = Vec::new();
        for (j, &states) in widths.iter().enumerate() {
            let tracks = (0..states).map(|s| {
                let is_chosen = instances(system, rules).any(|(_, number, atom)| {
                    number == j && atom.initial.len() > 1 && atom.initial.contains(&StateId::new(s))
                });
                is_chosen.then(|| store.new_set(format!("I{}_{}", j + 1, state_name(system, rules, j, s))))
            });
            choices.push(tracks.collect());
        }
        let mut marking = Places::new();
        let mut places = Places::new();
        for (j, &states) in widths.iter().enumerate() {
            let mut xs = Vec::new();
            let mut ys = Vec::new();
            for s in 0..states {
                let name = format!("{}_{}", j + 1, state_name(system, rules, j, s));
                xs.push(store.new_set(format!("X{name}")));
                ys.push(store.new_set(format!("Y{name}")));
            }
            marking.push(xs);
            places.push(ys);
        }
        (Tracks { labels, marking, choices }, places)
    }

    /// The number of tracks for the rules and the marking, excluding choices.
    pub(crate) fn count(system: &System, rules: &[RuleId]) -> usize {
        rules.len() + widths(system, rules).iter().sum::<usize>()
    }

    /// The set of nodes labeled with `rule`, if it is reachable.
    pub fn label(&self, rule: RuleId) -> Option<SetVariable> {
        self.labels.iter().find(|(id, _)| *id == rule).map(|&(_, set)| set)
    }

    /// A short description of the variable.
    pub(crate) fn describe(&self, system: &System, variable: Variable) -> String {
        let Variable::Set(set) = variable else { return String::new() };
        if let Some((rule, _)) = self.labels.iter().find(|label| label.1 == set) {
            return format!("nodes that apply rule {}", system.rules[*rule].label);
        }
        let rules: Vec<RuleId> = self.labels.iter().map(|label| label.0).collect();
        for (j, tracks) in self.marking.iter().enumerate() {
            if let Some(s) = tracks.iter().position(|&track| track == set) {
                return format!("component {} of the node is in {}", j + 1, places(system, &rules, j, s));
            }
        }
        for (j, tracks) in self.choices.iter().enumerate() {
            if let Some(s) = tracks.iter().position(|&track| track == Some(set)) {
                return format!("component {} of the node starts in {}", j + 1, places(system, &rules, j, s));
            }
        }
        String::new()
    }

    /// Decodes the tree and marking that the sets describe. The sets are not trusted, but checking that the
    /// rules fit together is left to `check_tree` of the crate `unfolding`.
    ///
    /// # Errors
    /// The first node that does not have exactly one rule, or has a component without exactly one state.
    pub(crate) fn decode(
        &self,
        system: &System,
        witness: &Witness,
    ) -> Result<(RewritingTree, TreeMarking), DecodeError> {
        let mut nodes: Vec<TreeNode> = Vec::new();
        let mut marking = TreeMarking::new();
        let mut open: Vec<(NodePath, Option<usize>)> = vec![(NodePath::new(), None)];

        while let Some((path, parent)) = open.pop() {
            let sets = witness.get(&path).map_or(&[] as &[SetVariable], Vec::as_slice);
            let rules: Vec<RuleId> =
                self.labels.iter().filter(|label| sets.contains(&label.1)).map(|label| label.0).collect();
            let &[rule] = rules.as_slice() else { return Err(DecodeError::Rules(path, rules.len())) };

            let mut initial = Vec::new();
            let mut states = Vec::new();
            for (j, atom) in system.rules[rule].instance_atoms().enumerate() {
                let tracks = self.marking[j].iter().map(|&track| Some(track));
                states.push(chosen(sets, tracks, &path)?);
                initial.push(match atom.initial.as_slice() {
                    &[only] => only,
                    _ => chosen(sets, self.choices[j].iter().copied(), &path)?,
                });
            }

            let number = nodes.len();
            nodes.push(TreeNode { rule, initial, children: Vec::new() });
            marking.push(states);
            // Children are numbered in preorder, so a parent meets its own in their order.
            if let Some(parent) = parent {
                nodes[parent].children.push(number);
            }

            for child in (1..=system.rules[rule].predicate_atoms().count()).rev() {
                open.push(([&path[..], &[child_number(child)]].concat(), Some(number)));
            }
        }

        Ok((RewritingTree::new(nodes), marking))
    }
}

/// A child's position from 1, or a number of children, as paths have it.
pub(crate) fn child_number(position: usize) -> u8 {
    u8::try_from(position).expect("a normalized rule has at most two children")
}

/// The one track among `tracks` that is in `sets`.
fn chosen(
    sets: &[SetVariable],
    tracks: impl Iterator<Item = Option<SetVariable>>,
    path: &NodePath,
) -> Result<StateId, DecodeError> {
    let found = tracks.positions(|track| track.is_some_and(|track| sets.contains(&track))).collect_vec();
    match found.as_slice() {
        &[state] => Ok(StateId::new(state)),
        _ => Err(DecodeError::States(path.clone(), found.len())),
    }
}

/// All instance atoms of `rules`: rule, number in the rule, atom.
pub(super) fn instances<'a>(
    system: &'a System,
    rules: &[RuleId],
) -> impl Iterator<Item = (RuleId, usize, &'a InstanceAtom)> {
    rules.iter().flat_map(move |&id| {
        system.rules[id].instance_atoms().enumerate().map(move |(j, atom)| (id, j, atom))
    })
}

/// Returns, for each position in a rule, the largest number of states of a component at that position.
fn widths(system: &System, rules: &[RuleId]) -> Vec<usize> {
    let mut widths: Vec<usize> = Vec::new();
    for (_, j, atom) in instances(system, rules) {
        let states = system.types[atom.component].states.len();
        match widths.get_mut(j) {
            Some(width) => *width = (*width).max(states),
            None => widths.push(states),
        }
    }
    widths
}

/// The component types that a j-th component can have, among those with a state number s.
fn types_with(system: &System, rules: &[RuleId], j: usize, s: usize) -> impl Iterator<Item = TypeId> {
    let types = instances(system, rules)
        .filter(move |(_, number, _)| *number == j)
        .map(|(_, _, atom)| atom.component);
    types.filter(move |&component| s < system.types[component].states.len())
}

/// The places that a j-th component's state number s can be: `Node.idle, Holder.hidle`.
fn places(system: &System, rules: &[RuleId], j: usize, s: usize) -> String {
    types_with(system, rules, j, s)
        .map(|component_type| system.state_name(component_type, StateId::new(s)))
        .sorted()
        .dedup()
        .join(", ")
}

/// A name for a track: the state's, where few types share it, else its number.
fn state_name(system: &System, rules: &[RuleId], j: usize, s: usize) -> String {
    let names = types_with(system, rules, j, s)
        .map(|component_type| system.types[component_type].states[StateId::new(s)].name.as_str());
    let names = names.sorted().dedup().collect_vec();
    if names.len() <= 2 { names.join("_") } else { format!("{s}") }
}
