//! Random runs of guarded commands, and the safety properties that they violate.

use std::collections::BTreeMap;

use paramcheck_base::random::Random;
use paramcheck_explicit::interpreter::decide::is_about_prefixes;
use paramcheck_explicit::interpreter::{Interpreter, Walk, Walker};
use paramcheck_explicit::system::Packed;
use paramcheck_interface::{PropertyId, Unknown};
use paramcheck_program::expression::Expression;
use paramcheck_program::expression::terms::FALSE;
use paramcheck_program::goal::Goal;
use paramcheck_temporal::system::End;

use super::prefix::Evaluator;
use super::{no_start, path};
use crate::{Declined, Finding, Judged, Sampler, Translation, needs_all_runs};

/// The random runs of one call.
pub(super) struct Walks<'a, V> {
    translation: &'a dyn Translation<V>,
    system: &'a Interpreter,
    tests: BTreeMap<PropertyId, Test<'a>>,
    steps: usize,
    seed: u64,
    walker: Walker<'a>,
    /// See [`Translation::is_at_bound`].
    is_at_bound: Expression,
}

/// The way in which a run is tested for a property.
enum Test<'a> {
    Deadlock,
    Claim(Box<Evaluator<'a>>),
    Rejected(Unknown),
}

impl<'a, V> Walks<'a, V> {
    pub(super) fn new(
        translation: &'a dyn Translation<V>,
        system: &'a Interpreter,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
    ) -> Result<Self, Declined> {
        let mut tests = BTreeMap::new();
        for &property in properties {
            let test = match translation.goal(property, &system.budget) {
                Ok(goal) if !is_about_prefixes(&goal) => Test::Rejected(needs_all_runs()),
                Ok(Goal::Runs(claim, assumptions)) => {
                    Test::Claim(Box::new(Evaluator::new(system, &claim, &assumptions)))
                }
                Ok(Goal::NoDeadlock) => Test::Deadlock,
                Ok(Goal::NoFault) => unreachable!("every run is tested for faults"),
                Err(Declined::Unknown(why)) => Test::Rejected(why),
                Err(failed) => return Err(failed),
            };
            tests.insert(property, test);
        }

        let is_at_bound = translation.is_at_bound(&system.budget)?;
        Ok(Walks { translation, system, tests, steps, seed, walker: Walker::new(system), is_at_bound })
    }

    fn walk(&self, number: u64) -> Result<Walk, Declined> {
        // Hashing keeps the runs of neighboring seeds apart.
        let mut random = Random::new(Random::new(self.seed).number() ^ number);
        let start = self.walker.start(&mut random).map_err(no_start)?;
        let mut walk = self.walker.walk(start, self.steps, &mut random)?;

        // The model itself need not stop at a bound.
        if walk.run.positions.last().is_some_and(|(last, _)| self.is_at_bound(last)) {
            walk.run.end = End::Open;
        }
        Ok(walk)
    }

    fn is_at_bound(&self, state: &Packed) -> bool {
        self.is_at_bound != FALSE && self.system.holds(&self.is_at_bound, state)
    }
}

impl<V> Sampler<V> for Walks<'_, V> {
    fn rejection(&self, property: PropertyId) -> Option<Unknown> {
        if let Some(Test::Rejected(why)) = self.tests.get(&property) { Some(why.clone()) } else { None }
    }

    fn judge(&self, number: u64) -> Result<Judged, Declined> {
        let Walk { run, is_faulty } = self.walk(number)?;
        let steps = run.positions.len() - 1;
        let (last, _) = &run.positions[steps];
        let is_cut = run.positions.iter().take(self.steps).any(|(state, _)| self.is_at_bound(state));

        let mut violated = Vec::new();
        let mut undecided = Vec::new();
        for (property, test) in &self.tests {
            let is_violated = match test {
                Test::Deadlock => {
                    run.end == End::Stops && !self.system.holds(&self.system.program.is_terminated, last)
                }
                Test::Claim(evaluator) => match evaluator.is_violated(&run) {
                    Err(why) if why.reason.stop().is_none() => {
                        undecided.push((*property, why));
                        false
                    }
                    result => result?,
                },
                Test::Rejected(_) => false,
            };
            violated.extend(is_violated.then_some(*property));
        }
        Ok(Judged { steps: steps as u64, violated, undecided, is_faulty, is_cut })
    }

    fn confirm(&self, number: u64, property: PropertyId) -> Result<Finding<V>, Declined> {
        let mut run = self.walk(number)?.run;
        if let Some(Test::Claim(evaluator)) = self.tests.get(&property) {
            run = evaluator.bad_prefix(&run)?.unwrap_or(run);
        }
        Ok(self.translation.confirm(property, &path(self.system, run), &self.system.budget.for_evidence())?)
    }
}
