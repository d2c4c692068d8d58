//! A finite run that stores only what each step changes. A [`Counterexample`] has a whole state for each step, which
//! would dominate the cost of a random run with many components.

use std::hash::BuildHasher;

use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Participant, SlotId, State};
use paramcheck_rewriting_protocol::model::PortTransitionId;
use paramcheck_rewriting_protocol::semantics::{Origin, Step};
use rustc_hash::FxBuildHasher;

use crate::safety::Counterexample;

/// A step with its effect.
#[derive(Clone)]
pub(crate) struct Move {
    pub(crate) origin: Origin,
    /// The value of each parameter of an action.
    pub(crate) arguments: Vec<i64>,
    /// The participants of an interaction, each with the transition that it takes.
    pub(crate) transitions: Vec<(Participant, PortTransitionId)>,
    /// The slots that change, each with its new value.
    pub(crate) changes: Vec<(SlotId, i64)>,
}

impl Move {
    /// Gives the slots of `state` that the step has changed their new values.
    pub(crate) fn apply(&self, state: &mut State) {
        for &(slot, value) in &self.changes {
            state[slot] = value;
        }
    }
}

/// A finite run.
#[derive(Clone)]
pub(crate) struct Trail {
    initial: State,
    moves: Vec<Move>,
    last: State,
}

impl Trail {
    /// Returns the run without steps.
    pub(crate) fn new(initial: State) -> Self {
        Trail { last: initial.clone(), initial, moves: Vec::new() }
    }

    pub(crate) fn of(run: &Counterexample) -> Self {
        let mut trail = Trail::new(run.initial.clone());
        for step in &run.steps {
            trail.push(step.clone());
        }
        trail
    }

    pub(crate) fn initial(&self) -> &State {
        &self.initial
    }

    pub(crate) fn moves(&self) -> &[Move] {
        &self.moves
    }

    pub(crate) fn last(&self) -> &State {
        &self.last
    }

    /// Returns the number of steps.
    pub(crate) fn len(&self) -> usize {
        self.moves.len()
    }

    /// Appends a step from the last state. It must have no runtime error.
    pub(crate) fn push(&mut self, step: Step) {
        let target = step.target.expect("a run ends before a runtime error");
        let changed = target.enumerate().filter(|(slot, value)| self.last[*slot] != **value);
        let changes = changed.map(|(slot, value)| (slot, *value)).collect();

        self.moves.push(Move {
            origin: step.origin,
            arguments: step.arguments,
            transitions: step.moves,
            changes,
        });
        self.last = target;
    }

    /// Returns a hash of each state. It is a sum over the slots, so a step costs only its changes.
    pub(crate) fn state_hashes(&self) -> Vec<u64> {
        let hash_of = |slot: SlotId, value: i64| Random::new(FxBuildHasher.hash_one((slot, value))).number();
        let mut state = self.initial().clone();
        let mut hash = state.enumerate().fold(0, |hash, (slot, value)| hash ^ hash_of(slot, *value));

        let mut hashes = vec![hash];
        for taken in self.moves() {
            for &(slot, value) in &taken.changes {
                hash ^= hash_of(slot, state[slot]) ^ hash_of(slot, value);
                state[slot] = value;
            }
            hashes.push(hash);
        }
        hashes
    }

    /// Returns the state after `length` steps.
    pub(crate) fn state_after(&self, length: usize) -> State {
        let mut state = self.initial.clone();
        for taken in &self.moves[..length] {
            taken.apply(&mut state);
        }
        state
    }

    /// Returns the first `length` steps.
    pub(crate) fn prefix(&self, length: usize) -> Trail {
        Trail {
            initial: self.initial.clone(),
            moves: self.moves[..length].to_vec(),
            last: self.state_after(length),
        }
    }

    /// Returns the run with all its states.
    pub(crate) fn expanded(&self) -> Counterexample {
        let mut state = self.initial.clone();
        let mut steps = Vec::new();
        for taken in &self.moves {
            taken.apply(&mut state);
            steps.push(Step {
                origin: taken.origin,
                arguments: taken.arguments.clone(),
                moves: taken.transitions.clone(),
                target: Ok(state.clone()),
            });
        }
        Counterexample { initial: self.initial.clone(), steps }
    }
}
