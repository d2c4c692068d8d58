//! Searches for counterexamples among the runs of a labeled transition system that a scheduler allows.
//!
//! Under round-robin, passing is not a step: the first enabled agent, counting from the one that has the
//! turn, acts.

use std::ops::ControlFlow;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::graph::Graph;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::{bad_prefix, lasso};
use paramcheck_reference::lts::{Lts, Transition};
use paramcheck_reference::tree::Tree;
use paramcheck_reference::{Incomplete, Meter, Schedule};
use paramcheck_temporal::system::{End, Run};

use super::atoms::{Atoms, holds};
use crate::model::{Atom, Formula, LabelId};

/// The number of atoms whose evaluation is one unit of work.
const ATOMS_PER_UNIT: usize = 16;

/// A state and the agent that has the turn. Without round-robin, the turn is always 0.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Node {
    state: u32,
    turn: u32,
}

const START: Node = Node { state: 0, turn: 0 };

/// The transitions of a run from the initial state, and the length of its prefix if it is a lasso.
pub(super) struct Counterexample<'a> {
    pub(super) transitions: Vec<&'a Transition>,
    pub(super) loop_start: Option<usize>,
}

impl<'a> Counterexample<'a> {
    fn new<S>(transitions: Run<S, &'a Transition>) -> Self {
        let loop_start = if let End::Loop(from) = transitions.end { Some(from) } else { None };
        let transitions =
            transitions.positions.into_iter().filter_map(|(_, transition)| transition).collect();
        Counterexample { transitions, loop_start }
    }
}

/// The runs that `schedule` allows in `lts`, which has an initial state.
pub(super) struct Runs<'a> {
    pub(super) lts: &'a Lts,
    pub(super) schedule: Schedule,
    pub(super) budget: &'a Budget,
}

impl<'a> Runs<'a> {
    /// Returns the explored steps that the scheduler allows in `node`.
    fn steps(&self, node: Node) -> impl Iterator<Item = (&'a Transition, Node)> + use<'a> {
        let lts = self.lts;
        let agents = self.lts.agents.len() as u32;
        let mut transitions = lts.transitions(node.state);
        let mut actor = None;
        if self.schedule == Schedule::RoundRobin {
            // The acting agent cannot be determined unless all steps of the state are known.
            transitions = if lts.is_expanded(node.state) { transitions } else { &[] };
            let enabled = transitions.iter().flat_map(|transition| &lts.agent_sets[transition.agents]);
            actor = enabled.copied().min_by_key(|agent| (agent + agents - node.turn) % agents);
        }
        let turn = actor.map_or(0, |actor| (actor + 1) % agents);
        let is_allowed = move |transition: &&Transition| {
            actor.is_none_or(|actor| lts.agent_sets[transition.agents].contains(&actor))
        };
        transitions
            .iter()
            .filter(is_allowed)
            .map(move |transition| (transition, Node { state: transition.target, turn }))
    }

    fn can(&self, node: Node, labels: &[LabelId]) -> bool {
        self.steps(node).any(|(transition, _)| labels.binary_search(&transition.label).is_ok())
    }

    /// Returns the units of work needed to evaluate `atoms` atoms in `node`.
    fn cost(&self, node: Node, atoms: usize) -> usize {
        1 + atoms * (1 + self.lts.transitions(node.state).len()) / ATOMS_PER_UNIT
    }

    /// Finds a shortest run to a deadlock.
    pub(super) fn deadlock(&self) -> Result<Option<Counterexample<'a>>, Stop> {
        let lts = self.lts;
        self.reach(0, |Node { state, .. }, _| {
            lts.is_expanded(state) && lts.transitions(state).is_empty() && !lts.is_terminated(state)
        })
    }

    /// Finds a shortest run to a position at which `formula` is false.
    pub(super) fn always(&self, formula: &Formula) -> Result<Option<Counterexample<'a>>, Stop> {
        let atoms = formula.atoms();
        let needs_steps = atoms.iter().any(|atom| matches!(atom, Atom::Can(_)));
        self.reach(atoms.len(), |node, last| {
            (self.lts.is_expanded(node.state) || !needs_steps)
                && !holds(formula, last, self.lts.is_terminated(node.state), &|labels| self.can(node, labels))
        })
    }

    /// Finds a shortest run whose last node and last label satisfy `is_bad`. Each call of `is_bad` evaluates
    /// `atoms` atoms.
    fn reach(
        &self,
        atoms: usize,
        is_bad: impl Fn(Node, Option<LabelId>) -> bool,
    ) -> Result<Option<Counterexample<'a>>, Stop> {
        let mut meter = Meter::new(self.budget);
        // All bad positions are merged into the single search state `None`.
        let moment = |node, last| (!is_bad(node, last)).then_some(node);
        let found = Tree::shortest_run([moment(START, None)], |node, each| {
            let Some(node) = *node else { return Ok(ControlFlow::Break(())) };
            for (transition, target) in self.steps(node) {
                meter.charge(self.cost(target, atoms))?;
                let next = moment(target, Some(transition.label));
                each(transition, next);
            }
            Ok::<_, Stop>(ControlFlow::Continue(()))
        })?;
        Ok(found.map(Counterexample::new))
    }

    /// Finds a fair run that violates an LTL formula. For a safety property, the run is a shortest one.
    pub(super) fn ltl(&self, formula: &Formula) -> Result<Option<Counterexample<'a>>, Incomplete> {
        let lts = self.lts;
        let atoms = Atoms::new(formula);
        let mut meter = Meter::new(self.budget);
        let graph = Graph::explore([START], usize::MAX, |node, each| {
            for (transition, target) in self.steps(*node) {
                each(transition, target);
            }
            meter.charge(1 + lts.transitions(node.state).len()).map_err(Incomplete::from)
        });
        let graph = graph.map_err(|cut| cut.into_error(Incomplete::States(usize::MAX)))?;
        let mut kripke =
            Kripke::new(atoms.alphabet.clone(), 1, vec![self.schedule.fairness(); lts.agents.len()]);
        for (node, steps) in graph.states.iter().zip(&graph.transitions) {
            meter.charge(self.cost(*node, atoms.count()))?;
            let step = |&(transition, target): &(&Transition, usize)| {
                let units = lts.agent_sets[transition.agents].iter().map(|agent| *agent as usize).collect();
                Step { target, letter: atoms.step_letter(transition.label), units }
            };
            let letter = atoms.state_letter(lts.is_terminated(node.state), |labels| self.can(*node, labels));
            let extent = if lts.is_expanded(node.state) { Extent::Complete } else { Extent::Unexplored };
            kripke.add_state(letter, steps.iter().map(step), extent);
        }
        let found = match bad_prefix(&kripke, &atoms.formula, self.budget)? {
            None => lasso(&kripke, &atoms.formula, self.budget)?.counterexample,
            found => found,
        };
        Ok(found.map(|Run { positions, end }| {
            let taken = |(node, step): (usize, Option<usize>)| {
                (node, step.map(|step| graph.transitions[node][step].0))
            };
            Counterexample::new(Run { positions: positions.into_iter().map(taken).collect(), end })
        }))
    }
}
