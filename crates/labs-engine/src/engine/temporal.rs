//! `ltl`: packed states as a system of the crate *temporal*, and its runs as evidence.
//!
//! A run ends where it leaves the language, or where a condition has no value. What is found by way of such a state
//! is a fault, never a violation. Several processes share the search for a safety property ([`safety`]).

use std::hash::{Hash, Hasher};

use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::State;
use paramcheck_labs::model::Temporal;
use paramcheck_labs::number::Fault;
use paramcheck_temporal::check::{self, Answer, bad_prefixes, check};
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::set;
use paramcheck_temporal::system::{End, Kind, Run, System};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::{Engine, Evidence, Options, Outcome, Reason, for_states_of, of_all};
use crate::Unfit;
use crate::code::Code;
use crate::compile::Compiler;
use crate::reduce::unfold::Ending;
use crate::space::Space;
use crate::step::Scratch;
use crate::word::{fault, is_true};

mod safety;

impl Engine<'_> {
    /// Whether all runs that count satisfy a temporal formula.
    pub(super) fn temporal(
        &self,
        temporal: &Temporal,
        options: &Options,
        budget: &Budget,
    ) -> Result<Outcome, Unfit> {
        let mut compiler = Compiler::new(self.system, self.rules.width).within(&self.budget);
        let atoms: Vec<Code> =
            temporal.atoms().map(|(one, bound)| compiler.bound_formula(one, bound)).collect();
        compiler.check(Unfit::Formula)?;
        if compiler.has_foreign {
            return Err(Unfit::Foreign);
        }
        let kinds = vec![Kind::State; atoms.len()];
        let shared = match self.job.and_then(|_| bad_prefixes(&temporal.formula, budget)).transpose() {
            Ok(automaton) => automaton,
            Err(reason) => return unknown(reason),
        };
        self.sliced(&atoms.iter().collect::<Vec<_>>(), budget, |machine| {
            let with_places = |automaton| self.prepared(safety::places(automaton), machine.kept.as_deref());
            let paired = shared.as_ref().map(with_places).transpose()?;
            let machine = paired.as_ref().unwrap_or(machine);
            for_states_of!(machine, S => {
                let space = self.reduced::<S>(machine, None, options, budget)?;
                let mut runs = Runs { space, atoms: &atoms, kinds: &kinds, scratch: Scratch::default() };
                match &shared {
                    Some(automaton) => runs.decide_together(temporal, automaton, options, budget),
                    None => runs.decide(temporal, options, budget),
                }
            })
        })
    }
}

/// That there is no answer, and why.
fn unknown(reason: check::Reason) -> Result<Outcome, Unfit> {
    match reason {
        check::Reason::States => Ok(Outcome::Unknown(Reason::States)),
        check::Reason::Stopped(stop) => Ok(Outcome::Unknown(Reason::Stopped(stop))),
        check::Reason::Formula => Err(Unfit::Automaton),
    }
}

/// A packed state as the key of a table.
#[derive(Clone, PartialEq, Eq)]
struct Key<S>(S);

impl<S: State> Hash for Key<S> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(State::hash(&self.0));
    }
}

/// A space with the atoms of a formula. A step is the number of its action.
struct Runs<'a, S> {
    space: Space<'a, S>,
    atoms: &'a [Code],
    kinds: &'a [Kind],
    scratch: Scratch,
}

impl<S: State> Runs<'_, S> {
    fn decide(&mut self, temporal: &Temporal, options: &Options, budget: &Budget) -> Result<Outcome, Unfit> {
        let Options { max_states, memory, .. } = *options;
        let options =
            check::Options { fairness: self.space.machine.rules.fairness.into(), max_states, memory };
        let report = check(self, &temporal.formula, &options, budget);
        self.space.check()?;
        let outcome = match report.answer {
            Answer::Holds => of_all(&self.space, Outcome::Holds(report.states as u64)),
            Answer::Violated(run) | Answer::Fault(_, run) => self.shown(&run)?,
            Answer::Unknown(reason) => unknown(reason)?,
        };
        self.space.check().map(|()| outcome)
    }

    /// What a run shows that the search has found.
    fn shown(&self, run: &Run<Key<S>, u32>) -> Result<Outcome, Unfit> {
        let (mut path, mut last) = (Vec::new(), None);
        for (Key(state), action) in &run.positions {
            path.push((std::mem::replace(&mut last, *action), state.clone()));
            if let Some(fault) = self.fault(state) {
                return Ok(Outcome::Fault(fault, Evidence::of_run(&self.space, &path, Ending::Open)?));
            }
        }
        let ending = match run.end {
            End::Open => Ending::Open,
            End::Stops => Ending::Stuck,
            End::Loop(from) => {
                path.push((last, path[from].1.clone()));
                Ending::Round(from)
            }
        };
        Evidence::of_run(&self.space, &path, ending).map(Outcome::Violated)
    }

    /// How a run has left the language in this state, or why a condition has no value in it.
    fn fault(&self, state: &S) -> Option<Fault> {
        let of_atoms = || self.atoms.iter().find_map(|atom| fault(self.space.value(atom, state)));
        self.space.machine.layout.fault(state).or_else(of_atoms)
    }
}

impl<S: State> System for Runs<'_, S> {
    type State = Key<S>;
    type Step = u32;
    type Fault = Fault;

    fn atoms(&self) -> &[Kind] {
        self.kinds
    }

    fn initial(&mut self) -> Vec<Key<S>> {
        self.space.initial.iter().cloned().map(Key).collect()
    }

    fn steps(&mut self, Key(state): &Key<S>, each: &mut dyn FnMut(u32, Key<S>)) -> Result<(), Fault> {
        if let Some(fault) = self.fault(state) {
            return Err(fault);
        }
        self.space.successors(state, None, &mut self.scratch, &mut |action, next| each(action, Key(next)));
        Ok(())
    }

    fn state_letter(&self, Key(state): &Key<S>, letter: &mut [u64]) {
        if self.space.machine.layout.fault(state).is_some() {
            return;
        }
        for (number, atom) in (0..).zip(self.atoms) {
            if is_true(self.space.value(atom, state)) {
                set(letter, Atom(number));
            }
        }
    }

    fn step_letter(&self, _: &Key<S>, _: &u32, _: &Key<S>, _: &mut [u64]) {}

    fn units(&self) -> usize {
        self.space.machine.agents.len()
    }

    fn actors(&self, _: &Key<S>, action: &u32, units: &mut [u64]) {
        let agent = self.space.label(*action).agent().index();
        units[agent / 64] |= 1 << (agent % 64);
    }
}
