//! Safety properties by several processes: a shortest bad prefix, as the crate *temporal* finds it in one.
//!
//! A *pair* is a packed state with a state of the automaton, its *place*, in the field that is otherwise for
//! scopes. A state without steps repeats itself. Fairness is no matter, as every finite run goes on to a fair one.

use paramcheck_explore::breadth_first::Exploration;
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::State;
use paramcheck_labs::model::Temporal;
use paramcheck_temporal::automaton::Automaton;
use paramcheck_temporal::letter::words;
use paramcheck_temporal::replay::is_lost;
use paramcheck_temporal::system::{End, Run, System};
use paramcheck_text::limits::Budget;

use super::{Key, Runs};
use crate::Unfit;
use crate::engine::pruned::{Each, Found, Pruned};
use crate::engine::{Options, Outcome, of_all};
use crate::search::path::Path;
use crate::step::Scratch;
use crate::values::Values;

/// The values of the field for the place.
pub(super) fn places(automaton: &Automaton) -> Values {
    Values::between(0, automaton.states.len().saturating_sub(1) as i64)
}

impl<S: State> Runs<'_, S> {
    /// As [`Runs::decide`], with the job of the space, whose machine has the [`places`] of the formula's automaton.
    pub(super) fn decide_together(
        &mut self,
        temporal: &Temporal,
        automaton: &Automaton,
        options: &Options,
        budget: &Budget,
    ) -> Result<Outcome, Unfit> {
        self.space.job = self.space.job.map(|job| job.part(&automaton.states));
        let reads_all = (0..automaton.states.len() as u32).map(|place| automaton.reads_all(place)).collect();
        let product = Product { runs: self, automaton, reads_all };
        let outcome = match product.search(options)? {
            Found::Unknown(reason) => Outcome::Unknown(reason),
            Found::Nothing(found) => of_all(&self.space, Outcome::Holds(product.states(&found))),
            Found::Fault(path) => self.shown(&product.run(&path))?,
            Found::Violation(path, found) => {
                let (run, is_tie) = (product.run(&path), product.is_tie(&found)?);
                drop(found);
                // The definition of formulas does not see this prefix to be bad: it takes a whole run, and so a cycle.
                if run.end == End::Open && !is_lost(self, &temporal.formula, &run) {
                    return self.decide(temporal, options, budget);
                }
                let shown = self.shown(&run)?;
                self.space.check()?;
                return Ok(match is_tie.then(|| self.decide(temporal, options, budget)) {
                    Some(Ok(first @ (Outcome::Violated(_) | Outcome::Fault(..)))) => first,
                    _ => shown,
                });
            }
        };
        self.space.check().map(|()| outcome)
    }
}

/// A space and the automaton of the bad prefixes of a formula.
struct Product<'a, 'm, S> {
    runs: &'a Runs<'m, S>,
    automaton: &'a Automaton,
    reads_all: Vec<bool>,
}

impl<S: State> Product<'_, '_, S> {
    fn search(&self, options: &Options) -> Result<Found<S>, Unfit> {
        let space = &self.runs.space;
        let pairs = |state| self.automaton.initial.iter().map(move |place| self.pair(state, *place));
        let pruned = Pruned {
            space,
            initial: &space.initial.iter().flat_map(pairs).collect::<Vec<_>>(),
            max_depth: None,
            successors: &|pair, scratch, each| self.successors(pair, scratch, each),
            is_violated: &|pair| self.next_places(pair).is_none(),
            is_faulty: &|pair| self.runs.fault(pair).is_some(),
        };
        pruned.search(options)
    }

    /// A state, or that of a pair, at a place. At place 0 it is a state of the space.
    fn pair(&self, state: &S, place: u32) -> S {
        let machine = self.runs.space.machine;
        if let Some(fault) = machine.layout.fault(state) {
            return machine.layout.left_with(fault, place);
        }
        let mut pair = state.clone();
        let has_room = machine.layout.set(&mut pair, machine.scope, place.into());
        assert!(has_room, "the field has all places");
        pair
    }

    /// Where the automaton goes from a pair; nothing, if every run that has come there violates the formula.
    fn next_places(&self, pair: &S) -> Option<Vec<u32>> {
        let machine = self.runs.space.machine;
        let place =
            machine.layout.note(pair).unwrap_or_else(|| machine.layout.get(pair, machine.scope) as u32);
        let mut letter = vec![0; words(self.runs.atoms.len())];
        self.runs.state_letter(&Key(pair.clone()), &mut letter);
        let read = self.automaton.states[place as usize].iter().filter(|one| one.cube.has(&letter));
        read.map(|one| (!self.reads_all[one.target as usize]).then_some(one.target)).collect()
    }

    fn successors(&self, pair: &S, scratch: &mut Scratch, each: Each<'_, S>) -> usize {
        let places = self.next_places(pair).unwrap_or_default();
        if places.is_empty() || self.runs.fault(pair).is_some() {
            return 0;
        }
        let mut read = |action, next: S| places.iter().all(|place| each(action, self.pair(&next, *place)));
        let steps = self.runs.space.successors_while(pair, None, scratch, &mut read);
        if steps == 0 {
            read(0, pair.clone());
        }
        steps.max(1) * places.len()
    }

    /// The run along pairs, without the repetitions of a state that has no steps.
    fn run(&self, path: &Path<S>) -> Run<Key<S>, u32> {
        let (mut positions, mut scratch) = (Vec::new(), Scratch::default());
        for (at, (_, pair)) in path.iter().enumerate() {
            let action = path.get(at + 1).and_then(|(action, _)| *action);
            let stops = action.is_some() && self.runs.space.is_stuck(pair, &mut scratch);
            positions.push((Key(self.pair(pair, 0)), action.filter(|_| !stops)));
            if stops {
                return Run { positions, end: End::Stops };
            }
        }
        Run { positions, end: End::Open }
    }

    /// Whether some of the bad prefixes that were found end in a fault, and some do not. One process answers with
    /// the first that it meets, which only its own search can tell.
    fn is_tie(&self, found: &Exploration<S>) -> Result<bool, Unfit> {
        let has = |name, is_faulty| {
            let is_such =
                |pair: &S| self.runs.fault(pair).is_some() == is_faulty && self.next_places(pair).is_none();
            self.runs.space.has_found(name, found, is_such)
        };
        Ok(has("bad with a fault", true)? && has("bad without", false)?)
    }

    /// How many states of the system are in the pairs.
    fn states(&self, found: &Exploration<S>) -> u64 {
        // An invariant has one pair for each state, and no second copy of them all is needed.
        if self.reads_all.iter().filter(|all| !**all).count() <= 1 {
            return found.states() as u64;
        }
        self.runs.space.distinct("met", found.own_states().map(|pair| self.pair(pair, 0)).collect())
    }
}
