//! Path automata (Bozga and Iosif, section 4.2): they walk a rewriting tree from a variable to its component.
//!
//! The input is a system. The [`encoding`](crate::encoding) turns each transition into a local constraint, and pictures
//! show the same transitions.
//!
//! There are three differences from Bozga and Iosif. A rule can follow itself on a path, since Bozga and Iosif's "any two distinct
//! rules" would lose interactions. A path ends at the node whose instance atom creates the component. And ownership
//! determines the direction of each state, so the automata are deterministic on a given tree, and every run accepts.

use indexmap::IndexSet;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::rule::{Ownership, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use rustc_hash::FxHashMap;

/// Bozga and Iosif's q_{r,z}: at a node with the rule r, the automaton tracks the variable z.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The rule of the node.
    pub rule: RuleId,
    /// A variable of that rule.
    pub variable: VariableId,
}

/// The direction of a move in the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// From a borrowed parameter to its argument in the parent.
    Up,
    /// From an argument to the parameter of the child that owns it.
    Down,
}

/// A move along one edge of the tree. Bozga and Iosif labels it (α, d).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The position of the lower node among the children of the upper one, from 0.
    pub child: usize,
    /// The direction.
    pub direction: Direction,
    /// The state at the other end of the edge.
    pub to: State,
}

/// A position of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Visit {
    /// The node of the tree.
    pub node: usize,
    /// The state at that node.
    pub state: State,
}

/// The path automata of a system. They share their transitions, and differ only in their initial state.
#[derive(Debug)]
pub struct PathAutomata {
    transitions: FxHashMap<State, Vec<Transition>>,
}

impl PathAutomata {
    /// Builds the transitions between the rules that occur in rewriting trees.
    pub fn new(system: &System) -> Self {
        let mut transitions: FxHashMap<State, Vec<Transition>> = FxHashMap::default();
        let reachable =
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
        for (id, rule) in reachable {
            for (child, call) in rule.predicate_atoms().enumerate() {
                let callee = &system.predicates[call.predicate];
                for (position, &below) in itertools::iproduct!(0..call.arguments.len(), &callee.rules) {
                    let argument = State { rule: id, variable: call.arguments[position] };
                    let parameter = State { rule: below, variable: VariableId::new(position) };
                    let (from, direction, to) = match callee.parameters[position].ownership {
                        Ownership::Owned => (argument, Direction::Down, parameter),
                        Ownership::Borrowed => (parameter, Direction::Up, argument),
                    };
                    transitions.entry(from).or_default().push(Transition { child, direction, to });
                }
            }
        }
        PathAutomata { transitions }
    }

    /// Returns the transitions from a state. They all have the same direction, and those that go down the same child.
    pub fn transitions(&self, from: State) -> &[Transition] {
        self.transitions.get(&from).map_or(&[], Vec::as_slice)
    }

    /// Whether a state is final: its rule creates the component.
    pub fn is_final(&self, state: State) -> bool {
        self.transitions(state).is_empty()
    }

    /// Returns the states of the automaton that starts in `initial`, in breadth-first order.
    pub fn states(&self, initial: State) -> Vec<State> {
        let mut states = IndexSet::from([initial]);
        let mut next = 0;
        while let Some(&state) = states.get_index(next) {
            states.extend(self.transitions(state).iter().map(|transition| transition.to));
            next += 1;
        }
        states.into_iter().collect()
    }

    /// Returns the run on `tree` from a variable at `node` to the node that creates its component (Lemma 3).
    pub fn run(&self, tree: &RewritingTree, node: usize, variable: VariableId) -> Vec<Visit> {
        let mut visit = Visit { node, state: State { rule: tree.nodes[node].rule, variable } };
        let mut run = vec![visit];
        while !self.is_final(visit.state) {
            let next =
                self.transitions(visit.state).iter().find_map(|transition| transition.take(tree, visit.node));
            visit = next.expect("every variable has an owner");
            run.push(visit);
        }
        run
    }
}

impl Transition {
    /// Takes the transition from a node, if the tree has that edge, and the target's rule at its other end.
    fn take(self, tree: &RewritingTree, from: usize) -> Option<Visit> {
        let node = match self.direction {
            Direction::Down => tree.nodes[from].children[self.child],
            Direction::Up => {
                tree.nodes.iter().position(|parent| parent.children.get(self.child) == Some(&from))?
            }
        };
        (tree.nodes[node].rule == self.to.rule).then_some(Visit { node, state: self.to })
    }
}
