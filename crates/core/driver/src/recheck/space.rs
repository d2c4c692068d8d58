//! The stored states of a semantics, and the decision of a [`Claim`] on them.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{End, Halt, PropertyId, Run};
use paramcheck_reference::alphabet::Alphabet;
use paramcheck_reference::graph::Graph;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::{bad_prefix, lasso};
use paramcheck_reference::{Incomplete, Meter};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::holds;
use paramcheck_temporal::system::{self, Kind};

use super::{Claim, Letters, Observable, incomplete};
use crate::replay::unless_faulty;

/// The units of work for computing a step, and for each of its values.
const STEP_WORK: usize = 64;
const VALUE_WORK: usize = 4;
/// The number of atoms or values whose evaluation is one unit of work.
const ATOMS_PER_UNIT: usize = 4;

/// The reachable states of a semantics, or those nearest to the initial ones.
pub struct Space<S: Observable> {
    /// The states, and the steps that cause no runtime error.
    pub graph: Graph<S::State, S::Step>,
    /// A runtime error for each state that has one.
    pub faults: BTreeMap<usize, String>,
    /// The reason why states are missing, if any are.
    pub incomplete: Option<Incomplete>,
    /// The states without steps, each with the way in which a run ends there.
    ends: BTreeMap<usize, End>,
}

/// The truth of a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision<State, Step> {
    /// The property holds.
    Holds,
    /// No counterexample was found, but a step or an atom causes a runtime error.
    Fault,
    /// This run violates the property. For a safety property, it is a shortest one.
    Violated(Run<State, Step>),
}

/// The result of a search among the states whose atoms are known.
enum Found<State, Step> {
    Nothing,
    /// The result depends on this state, whose atoms are not known.
    Unknown(usize),
    Run(Run<State, Step>),
}

impl<S: Observable> Space<S> {
    /// Explores at most `max_states` states, breadth first.
    pub fn explore(semantics: &mut S, max_states: usize, budget: &Budget) -> Self {
        let initial = semantics.initial_states(max_states, budget);
        let no_start = initial.as_ref().err().cloned();

        let work = semantics.step_weight().saturating_mul(VALUE_WORK).saturating_add(STEP_WORK);
        let mut meter = Meter::new(budget);
        let mut faults = BTreeMap::new();
        let mut ends = BTreeMap::new();
        let mut number = 0;
        let (graph, cut) = Graph::explore_partly(initial.unwrap_or_default(), max_states, |state, each| {
            let mut fail = |halt| {
                let Halt::Fault(message) = halt else { return Err(incomplete(halt)) };
                faults.entry(number).or_insert(message);
                Ok(())
            };

            meter.charge(work)?;
            match semantics.all_steps(state, max_states) {
                Err(halt) => fail(halt)?,
                Ok(steps) if steps.is_empty() => {
                    ends.insert(
                        number,
                        if semantics.is_terminated(state) { End::Terminated } else { End::Deadlock },
                    );
                }
                Ok(steps) => {
                    for step in steps {
                        meter.charge(work)?;
                        match semantics.apply(state, &step) {
                            Ok(target) => each(step, target),
                            Err(halt) => fail(halt)?,
                        }
                    }
                }
            }
            number += 1;
            Ok(())
        });

        let cut = cut.map(|cut| cut.into_error(Incomplete::States(max_states)));
        Space { graph, faults, incomplete: no_start.map(incomplete).or(cut), ends }
    }

    /// Returns the number of states.
    pub fn states(&self) -> usize {
        self.graph.states.len()
    }

    /// Returns the number of steps that cause no runtime error.
    pub fn transitions(&self) -> usize {
        self.graph.transitions.iter().map(Vec::len).sum()
    }

    /// Returns the number of states that have no step and have not terminated.
    pub fn deadlocks(&self) -> usize {
        self.ends.values().filter(|end| **end == End::Deadlock).count()
    }

    /// Decides a property of the semantics that was explored.
    ///
    /// # Errors
    /// The verdict depends on a missing state, or a limit is reached.
    pub fn decide(
        &self,
        semantics: &mut S,
        property: PropertyId,
        budget: &Budget,
    ) -> Result<Decision<S::State, S::Step>, Incomplete> {
        // In this case, even initial states may be missing.
        if let Some(reason) = self.incomplete
            && self.graph.expanded == 0
        {
            return Err(reason);
        }

        let found = match semantics.claim(property) {
            Claim::NoFault => {
                let first = self.faults.first_key_value();
                self.reach(first.map(|(state, message)| (*state, End::Fault { message: message.clone() })))
            }
            Claim::NoDeadlock => {
                let first = self.ends.iter().find(|(_, end)| **end == End::Deadlock);
                self.reach(first.map(|(state, _)| (*state, End::Deadlock)))
            }
            Claim::Invariant => {
                let formula = Formula::Atom(Atom(0)).globally();
                self.ltl(semantics, property, &formula, Alphabet::new(&[Kind::State]), budget)?
            }
            Claim::Ltl(formula, alphabet) => self.ltl(semantics, property, &formula, alphabet, budget)?,
            Claim::Recoverable { is_always } => {
                self.unrecoverable(&self.letters(semantics, property, 1, budget)?, is_always)
            }
        };

        match (found, self.incomplete) {
            (Found::Run(run), _) => Ok(Decision::Violated(run)),
            _ if !self.faults.is_empty() => Ok(Decision::Fault),
            (Found::Unknown(state), Some(reason)) if state >= self.graph.expanded => Err(reason),
            (Found::Unknown(_), _) => Ok(Decision::Fault),
            (Found::Nothing, _) => Ok(Decision::Holds),
        }
    }

    /// Returns the letters of each state, unless it is not expanded or one of the `atoms` causes a runtime error.
    fn letters(
        &self,
        semantics: &mut S,
        property: PropertyId,
        atoms: usize,
        budget: &Budget,
    ) -> Result<Vec<Option<Letters>>, Incomplete> {
        let weight = semantics.property_weight(property);
        let mut meter = Meter::new(budget);
        let mut all = Vec::new();
        for (state, transitions) in
            self.graph.states.iter().zip(&self.graph.transitions).take(self.graph.expanded)
        {
            meter.charge(1 + weight.saturating_add(atoms * (1 + transitions.len())) / ATOMS_PER_UNIT)?;
            let steps = transitions.iter().map(|(step, _)| step).collect_vec();
            all.push(unless_faulty(semantics.letters(property, state, &steps)).map_err(incomplete)?);
        }
        all.resize(self.states(), None);
        Ok(all)
    }

    /// Searches for a fair run that violates `formula`.
    fn ltl(
        &self,
        semantics: &mut S,
        property: PropertyId,
        formula: &Formula<Atom>,
        alphabet: Alphabet,
        budget: &Budget,
    ) -> Result<Found<S::State, S::Step>, Incomplete> {
        let letters = self.letters(semantics, property, formula.atoms().len(), budget)?;
        let empty = alphabet.empty();
        let mut kripke = Kripke::new(alphabet, self.graph.initial, semantics.fairness());
        for (state, letters) in letters.into_iter().enumerate() {
            let Some(mut letters) = letters else {
                kripke.add_state(empty.clone(), [], Extent::Unexplored);
                continue;
            };
            let transitions = &self.graph.transitions[state];
            letters.steps.resize(transitions.len(), empty.clone());
            let steps = transitions.iter().zip(letters.steps);
            let steps = steps.map(|((step, target), letter)| Step {
                target: *target,
                letter,
                units: semantics.units(step),
            });
            let extent = if self.faults.contains_key(&state) { Extent::Partial } else { Extent::Complete };
            kripke.add_state(letters.state, steps, extent);
        }

        if let Some(run) = bad_prefix(&kripke, formula, budget)? {
            return Ok(Found::Run(self.run(&run)));
        }
        let report = lasso(&kripke, formula, budget)?;
        Ok(match report.counterexample {
            Some(run) => Found::Run(self.run(&run)),
            None => report.unexplored.map_or(Found::Nothing, Found::Unknown),
        })
    }

    /// Searches for a state that cannot reach the first atom.
    fn unrecoverable(&self, letters: &[Option<Letters>], is_always: bool) -> Found<S::State, S::Step> {
        let may_hold =
            |letters: &Option<Letters>| letters.as_ref().is_none_or(|letters| holds(&letters.state, Atom(0)));
        let may_hold = letters.iter().map(may_hold).collect_vec();
        let may_recover = self.graph.can_reach(&may_hold);

        let relevant = Graph::of(0..self.graph.initial, |state| {
            let transitions =
                if is_always || !may_hold[*state] { self.graph.transitions[*state].as_slice() } else { &[] };
            transitions.iter().map(|(_, target)| ((), *target))
        });
        let Some(lost) = relevant.states.iter().position(|state| !may_recover[*state]) else {
            let unknown = relevant.states.into_iter().find(|state| letters[*state].is_none());
            return unknown.map_or(Found::Nothing, Found::Unknown);
        };

        let path = relevant.path_to(lost).into_iter().map(|(state, step)| (relevant.states[state], step));
        Found::Run(self.finite_run(path, relevant.states[lost]))
    }

    /// The result of a search of all states, given the nearest bad one and the end of a run to it.
    fn reach(&self, bad: Option<(usize, End)>) -> Found<S::State, S::Step> {
        match bad {
            Some((state, end)) => {
                Found::Run(Run { end, ..self.finite_run(self.graph.path_to(state), state) })
            }
            None if self.incomplete.is_some() => Found::Unknown(self.graph.expanded),
            None => Found::Nothing,
        }
    }

    /// Converts a path to `last`, in the form of [`Graph::path_to`].
    fn finite_run(
        &self,
        path: impl IntoIterator<Item = (usize, usize)>,
        last: usize,
    ) -> Run<S::State, S::Step> {
        let positions =
            path.into_iter().map(|(state, step)| (state, Some(step))).chain([(last, None)]).collect();
        self.run(&system::Run { positions, end: system::End::Open })
    }

    /// Converts a run that is given by the numbers of its states and steps.
    fn run(&self, run: &system::Run<usize, usize>) -> Run<S::State, S::Step> {
        let (first, _) = run.positions[0];
        let (last, _) = run.positions[run.positions.len() - 1];
        let end = match run.end {
            system::End::Loop(from) => End::Loop { from },
            system::End::Stops | system::End::Open => self.ends.get(&last).cloned().unwrap_or(End::Open),
        };
        let steps = run
            .positions
            .iter()
            .filter_map(|&(state, step)| Some(self.graph.transitions[state][step?].0.clone()));
        Run { initial: self.graph.states[first].clone(), steps: steps.collect(), end }
    }
}
