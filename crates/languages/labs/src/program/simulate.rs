//! Random simulation, which checks properties on individual runs.
//!
//! The input is a compiled system, properties, a step bound and a seed. [`Simulator::judge`] returns the
//! result of a run, and [`Simulator::record`] its steps. A run depends only on the seed and its number, so
//! runs can be generated in parallel and reproduced. Each step is drawn uniformly from the enabled actions
//! and messages, and then its choices are drawn uniformly. States are not packed.

use std::ops::ControlFlow;
use std::sync::OnceLock;

use begin::InitialSampler;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_temporal::evaluate::{Prefix, Word};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::{Letter, holds, words};
pub use walk::End;
use walk::Walker;

use super::Unsupported;
use super::atoms::{Atoms, CONDITION};
use super::engine::{Engine, needs_all_runs};
use super::evidence::{Evidence, Step, store_of};
use super::machine::{MAX_CHEAP_FORMULA, Machine};
use super::monitors::{Phase, Scope};
use crate::semantics::step::Label;
use crate::semantics::store::Store;
use crate::syntax::model::{Modality, Property};
use crate::syntax::number::Fault;

mod begin;
mod walk;

/// The number of steps between two budget checks.
const PACE: u64 = 1 << 10;

/// The maximum total number of values in the stores of a recorded run.
const MAX_RECORDED: usize = 1 << 25;

/// The result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judged {
    /// The number of steps.
    pub steps: u64,
    /// The reason why the run ends.
    pub end: End,
    /// The step from the last state that has caused a runtime error, also if that state is at the bound.
    pub failing_step: Option<Label>,
    /// Whether the run is stuck although some agent has not terminated.
    pub is_deadlock: bool,
    /// For each property, the number of steps after which it is known to be violated, if it is.
    pub violated: Vec<Option<u64>>,
    /// The positions of the properties that cause a runtime error before they are settled.
    pub without_value: Vec<usize>,
}

/// The end of a generated run.
struct Walked {
    end: End,
    /// The fields of the last state.
    last: Vec<i64>,
    /// For a run that reaches the bound, the reason why it would have ended there anyway.
    beyond: Option<End>,
}

/// A generator of random runs.
#[derive(Debug)]
pub struct Simulator<'e, 'a> {
    machine: &'e Machine<'a>,
    judges: Vec<Judge>,
    /// Whether the budget is checked at every step.
    is_large: bool,
    sampler: InitialSampler,
    steps: u64,
    seed: u64,
    budget: Budget,
    /// The budget for reproducing runs after the main budget is exhausted.
    late: OnceLock<Budget>,
}

/// A monitor for one property.
#[derive(Debug)]
struct Judge {
    atoms: Atoms,
    modality: Modality,
}

/// The state of a run with respect to a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Standing {
    /// The verdict is open. The phase matters only for scopes.
    Open(Phase),
    /// The run does not violate the property, whatever follows.
    Settled,
    /// The run violates the property after this number of steps.
    Violated(u64),
}

impl Judge {
    /// The standing after the state at position `step`. `end` is given in a second call for the last state.
    /// For an LTL formula, `word` collects the letters of the run.
    fn next(
        &self,
        phase: Phase,
        step: u64,
        end: Option<&End>,
        fields: &[i64],
        word: &mut Vec<Letter>,
    ) -> Result<Standing, Fault> {
        let letter = || {
            let mut letter = [0];
            self.atoms.evaluate(fields, &mut letter).map(|()| letter)
        };
        let condition = || letter().map(|letter| holds(&letter, CONDITION));
        let open = Standing::Open(phase);
        let violated = Standing::Violated(step);
        Ok(match (&self.modality, end) {
            (Modality::Ltl(temporal), None) => {
                let mut letter = vec![0; words(self.atoms.codes.len())];
                if let Err(fault) = self.atoms.evaluate(fields, &mut letter) {
                    return bad_prefix(&temporal.formula, word, false).map(Standing::Violated).ok_or(fault);
                }
                word.push(letter);
                open
            }
            (Modality::Ltl(temporal), Some(end)) => {
                bad_prefix(&temporal.formula, word, *end == End::Stuck).map_or(open, Standing::Violated)
            }
            // A run that ends in a runtime error is checked only up to that error.
            (_, Some(End::Fault(..))) => open,
            (Modality::Always, None) if !condition()? => violated,
            (Modality::Eventually { is_finally: false }, None) if condition()? => Standing::Settled,
            (Modality::Eventually { is_finally }, Some(_)) if !is_finally || !condition()? => violated,
            (Modality::Scope { is_open, within, .. }, _) => {
                let scope = Scope { is_open: *is_open, within };
                match end {
                    None => scope.next(phase, &letter()?).map_or(violated, Standing::Open),
                    // A scope that is still open at the step bound is not a violation.
                    Some(End::Stuck) if phase == Phase::Unsatisfied && scope.is_liveness() => violated,
                    Some(_) => open,
                }
            }
            _ => open,
        })
    }
}

/// Returns the least number of steps after which a run with the letters `word` is known to violate `formula`.
fn bad_prefix(formula: &Formula<Atom>, word: &[Letter], is_stuck: bool) -> Option<u64> {
    let last = word.len().checked_sub(1)?;
    let is_lost = |steps: usize| {
        let prefix = Prefix { letters: word[..=steps].to_vec(), step_atoms: vec![0; word[0].len()] };
        prefix.value(formula) == Some(false)
    };
    if is_lost(last) {
        return Some(Vec::from_iter(0..last).partition_point(|steps| !is_lost(*steps)) as u64);
    }

    let whole =
        Word { letters: word.to_vec(), back: last, is_step: (0..=last).map(|at| at < last).collect() };
    (is_stuck && !whole.satisfies(formula)).then_some(last as u64)
}

impl<'a> Engine<'a> {
    /// Prepares a simulator for runs of at most `steps` steps.
    ///
    /// # Errors
    /// There is no initial state, or a property is not defined for bounded runs (such as
    /// [`Modality::Fairly`]).
    pub fn simulator<'e>(
        &'e self,
        properties: &[Property],
        steps: u64,
        seed: u64,
        budget: &Budget,
    ) -> Result<Simulator<'e, 'a>, Unsupported> {
        let judges = properties.iter().map(|property| self.judge(property));
        let judges: Vec<Judge> = judges.collect::<Result<_, _>>()?;
        let machine = self.machine();
        let parts: usize = judges.iter().map(|judge| judge.atoms.size()).sum();
        let is_large = machine.is_large || parts > MAX_CHEAP_FORMULA;
        let sampler = InitialSampler::new(machine, budget)?;
        let budget = budget.clone();
        Ok(Simulator { machine, judges, is_large, sampler, steps, seed, budget, late: OnceLock::new() })
    }

    fn judge(&self, property: &Property) -> Result<Judge, Unsupported> {
        if needs_all_runs(property) {
            return Err(Unsupported::Unbounded);
        }
        Ok(Judge { atoms: self.atoms(property)?, modality: property.modality.clone() })
    }
}

impl Simulator<'_, '_> {
    /// Generates the run with this `number` and checks the properties on it.
    ///
    /// # Errors
    /// No initial state was found, or a limit was reached.
    pub fn judge(&self, number: u64) -> Result<Judged, Unsupported> {
        self.judge_within(number, &self.budget)
    }

    /// Like [`Simulator::judge`], for a run that is needed as evidence even if the budget is exhausted.
    ///
    /// # Errors
    /// As for [`Simulator::judge`].
    pub(crate) fn judge_again(&self, number: u64) -> Result<Judged, Unsupported> {
        self.judge_within(number, self.budget_for_evidence())
    }

    fn budget_for_evidence(&self) -> &Budget {
        match self.budget.check() {
            Ok(()) => &self.budget,
            Err(_) => self.late.get_or_init(|| self.budget.for_evidence()),
        }
    }

    fn judge_within(&self, number: u64, budget: &Budget) -> Result<Judged, Unsupported> {
        let mut standings = vec![Standing::Open(Phase::Outside); self.judges.len()];
        let mut words = vec![Vec::new(); self.judges.len()];
        let mut steps = 0;
        let mut without_value = Vec::new();
        let mut look = |step: u64, end: Option<&End>, fields: &[i64]| {
            for (property, (judge, standing)) in self.judges.iter().zip(&mut standings).enumerate() {
                let Standing::Open(phase) = *standing else { continue };
                *standing = judge.next(phase, step, end, fields, &mut words[property]).unwrap_or_else(|_| {
                    without_value.push(property);
                    Standing::Settled
                });
            }
        };
        let Walked { end, last, beyond } =
            self.walk(number, self.steps, budget, &mut |step, _, fields| {
                steps = step;
                look(step, None, fields);
            })?;
        look(steps, Some(&end), &last);
        let violated = standings.iter().map(|standing| match standing {
            Standing::Violated(step) => Some(*step),
            Standing::Open(_) | Standing::Settled => None,
        });
        let obstacle = beyond.unwrap_or_else(|| end.clone());
        let is_deadlock = obstacle == End::Stuck && !self.machine.is_terminated(last.as_slice());
        let failing_step = if let End::Fault(label, _) = obstacle { Some(label) } else { None };
        Ok(Judged { steps, end, failing_step, is_deadlock, violated: violated.collect(), without_value })
    }

    /// Reproduces at most `steps` steps of the run with this `number`, and records them.
    ///
    /// # Errors
    /// As for [`Simulator::judge`], or the stores are too large to keep.
    pub fn record(&self, number: u64, steps: u64) -> Result<(Evidence, End), Unsupported> {
        let most = (MAX_RECORDED / Store::size(self.machine.system).max(1)) as u64;
        let budget = self.budget_for_evidence();
        let mut evidence = Evidence::default();
        let Walked { end, .. } = self.walk(number, steps.min(most), budget, &mut |_, label, fields| {
            evidence.steps.push(Step { label, store: store_of(self.machine, fields) });
        })?;
        if let End::Fault(label, _) = &end {
            evidence.fault = Some(label.clone());
        }
        if end == End::Bound && steps > most { Err(Unsupported::TooLarge) } else { Ok((evidence, end)) }
    }

    /// Generates a run, and calls `each` with the position, the last step and the fields of every state.
    fn walk(
        &self,
        number: u64,
        steps: u64,
        budget: &Budget,
        each: &mut impl FnMut(u64, Option<Label>, &[i64]),
    ) -> Result<Walked, Unsupported> {
        // Scramble the seed and the number, so that consecutive seeds give unrelated runs.
        let mut rng = Random::new(Random::new(self.seed).number() ^ Random::new(!number).number());
        let fields = self.sampler.choose(self.machine, &mut rng, budget)?;
        let mut walker = Walker::new(self.machine, fields, budget);
        each(0, None, &walker.scratch.fields);
        for step in 1..=steps {
            if step % PACE == 0 || self.is_large {
                budget.check()?;
            }
            match walker.step(&mut rng)? {
                ControlFlow::Continue(label) => each(step, Some(label), &walker.scratch.fields),
                ControlFlow::Break(end) => {
                    return Ok(Walked { end, last: walker.scratch.fields, beyond: None });
                }
            }
        }

        let last = walker.scratch.fields.clone();
        Ok(Walked { end: End::Bound, last, beyond: walker.step(&mut rng)?.break_value() })
    }
}
