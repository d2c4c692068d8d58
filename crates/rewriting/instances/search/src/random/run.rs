//! One random run, on which several properties are tested.
//!
//! The run has up to eight phases, each of which omits some kinds of steps. That is how a queue gets full: with equal chances
//! for all steps, it would stay nearly empty. An omitted step is still taken if no other is enabled, so a run ends only
//! where the model does.
//!
//! The last quarter of the run omits nothing, so that each component that can move is likely to. An invariant is tested after
//! each step that changes one of its variables, or less often if the test is expensive.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::property::Violation;
use paramcheck_rewriting_protocol::semantics::Interpreter;

use super::detector::{Detector, Witness, settling_point};
use super::trail::Trail;
use super::walker::{Kind, Walker};
use crate::safety::violates;

/// The work for trying all steps from the last state, in budget checks. With large numbers, there are too many.
const FAULT_WORK: u64 = 10;

/// The operations of the interpreter that the tests of one property may take for each step, if the work is limited.
const TEST_OPERATIONS: u64 = 1_000;

/// The limits of a run.
#[derive(Clone, Copy)]
pub(crate) struct Extent {
    /// The maximum number of further steps.
    pub(crate) steps: usize,
    /// The operations of the interpreter after which it takes no further step. With such a limit, an expensive property is
    /// not tested in every state.
    pub(crate) operations: Option<u64>,
}

/// A prefix of a run that violates a property.
#[derive(Clone, Copy)]
pub(crate) struct Finding {
    /// The number of steps.
    pub(crate) length: usize,
    pub(crate) witness: Witness,
}

/// The result of a run.
pub(crate) struct Outcome {
    /// The first violation of each property that a test has found.
    pub(crate) findings: Vec<Option<Finding>>,
    /// Whether a step from the last state has a runtime error.
    pub(crate) is_faulty: bool,
    /// The limit that has interrupted the run, if any.
    pub(crate) stop: Option<Stop>,
}

/// Continues `trail` with random steps, until it reaches its `extent`, cannot go on, or has violated all properties.
pub(crate) fn explore(
    walker: &mut Walker<'_>,
    trail: &mut Trail,
    detectors: &[&Detector<'_>],
    extent: Extent,
) -> Outcome {
    let outcome = Outcome { findings: vec![None; detectors.len()], is_faulty: false, stop: None };
    let watches = detectors.iter().map(|detector| Watch { is_stale: detector.is_transient(), next_test: 0 });
    let mut run = RandomRun { walker, trail, detectors, extent, watches: watches.collect(), outcome };

    run.outcome.stop = run.take_steps().and_then(|()| run.conclude()).err();
    run.outcome
}

/// The schedule of the tests of one property.
struct Watch {
    /// Whether a step may have violated it since its last test.
    is_stale: bool,
    /// The length of the run before which it gets no further test.
    next_test: usize,
}

/// The kinds of steps that are drawn in one part of a run.
#[derive(Default)]
struct Phase {
    preferred: Vec<Kind>,
    omitted: Vec<Kind>,
    /// The [progress](RandomRun::progress) at which it ends.
    end: usize,
}

struct RandomRun<'r, 'a> {
    walker: &'r mut Walker<'a>,
    trail: &'r mut Trail,
    detectors: &'r [&'r Detector<'r>],
    extent: Extent,
    watches: Vec<Watch>,
    outcome: Outcome,
}

impl RandomRun<'_, '_> {
    fn take_steps(&mut self) -> Result<(), Stop> {
        let phase_length = self.extent.steps.div_ceil(1 << self.walker.random.below(4));
        let first_operation = self.walker.operations();
        let mut phase = Phase::default();

        for steps in 0.. {
            self.test_transient()?;
            let progress = self.progress(steps, self.walker.operations() - first_operation);
            let findings = &self.outcome.findings;
            if progress >= self.extent.steps || !findings.is_empty() && findings.iter().all(Option::is_some) {
                break;
            }
            if progress >= phase.end {
                phase = self.draw_phase(progress, phase_length);
            }

            let Some(step) = self.walker.draw(self.trail.last(), &mut phase.preferred, &mut phase.omitted)?
            else {
                break;
            };
            if step.target.is_err() {
                self.outcome.is_faulty = true;
                break;
            }
            self.walker.take(step, self.trail)?;

            let taken = self.trail.moves().last().expect("a step was just taken");
            for (watch, detector) in self.watches.iter_mut().zip(self.detectors) {
                watch.is_stale |= detector.is_triggered_by(self.walker.interpreter.instance, taken);
            }
        }
        Ok(())
    }

    /// Returns how far the run has come, in steps. If its work runs out sooner, its phases shrink in proportion.
    fn progress(&self, steps: usize, operations: u64) -> usize {
        let Some(limit) = self.extent.operations else { return steps };
        let by_work = u128::from(operations) * self.extent.steps as u128 / u128::from(limit.max(1));
        steps.max(usize::try_from(by_work).unwrap_or(usize::MAX))
    }

    /// Draws the phase that begins at this `progress`. It omits no kind of step, or each with a chance of 1/2, 1/4 or 1/8.
    fn draw_phase(&mut self, progress: usize, length: usize) -> Phase {
        let kinds: Vec<Kind> = self.walker.kinds().collect();
        let settling = settling_point(self.extent.steps);
        if progress >= settling {
            return Phase { preferred: kinds, omitted: Vec::new(), end: usize::MAX };
        }

        let random = &mut self.walker.random;
        let odds = *random.choose(&[u64::MAX, 2, 2, 2, 4, 8]).expect("the list is not empty");
        let (omitted, preferred) = kinds.into_iter().partition(|_| random.below(odds) == 0);
        Phase { preferred, omitted, end: settling.min(progress.saturating_add(length)) }
    }

    /// Tests the last state for the violations that a further step could end.
    fn test_transient(&mut self) -> Result<(), Stop> {
        let length = self.trail.len();
        for position in 0..self.detectors.len() {
            let watch = &self.watches[position];
            if !watch.is_stale || length < watch.next_test {
                continue;
            }

            let before = self.walker.operations();
            self.test(position)?;
            let cost = self.walker.operations() - before;
            let pause = if self.extent.operations.is_some() { cost / TEST_OPERATIONS } else { 0 };
            self.watches[position] = Watch { is_stale: false, next_test: length + 1 + pause as usize };
        }
        Ok(())
    }

    /// Tests all properties on the whole run. The costly tests come last, since the budget may end.
    fn conclude(&mut self) -> Result<(), Stop> {
        let is_safety = |position: &usize| matches!(self.detectors[*position], Detector::Safety { .. });
        let (safety, temporal): (Vec<_>, Vec<_>) = (0..self.detectors.len()).partition(is_safety);
        for position in safety {
            if !self.detectors[position].is_fault() {
                self.test(position)?;
            }
        }

        let instance = self.walker.interpreter.instance;
        if !self.outcome.is_faulty && instance.protocol.can_fault() {
            let test = |budget: &Budget| {
                violates(&Interpreter::new(instance, budget), &Violation::Fault, self.trail.last())
            };
            self.outcome.is_faulty = match self.walker.budget.bounded(FAULT_WORK, test) {
                Err(Stop::Work) => false,
                tested => tested?,
            };
        }
        for (finding, detector) in self.outcome.findings.iter_mut().zip(self.detectors) {
            if detector.is_fault() && self.outcome.is_faulty {
                *finding = Some(Finding { length: self.trail.len(), witness: Witness::default() });
            }
        }

        for position in temporal {
            self.test(position)?;
        }
        Ok(())
    }

    fn test(&mut self, position: usize) -> Result<(), Stop> {
        if self.outcome.findings[position].is_none()
            && let Some(witness) = self.detectors[position].examine(self.walker, self.trail, None)?
        {
            self.outcome.findings[position] = Some(Finding { length: self.trail.len(), witness });
        }
        Ok(())
    }
}
