//! Compares a reduced protocol and its obligations with the original.
//!
//! Each sampled state is first changed to satisfy the equations. Unless it violates an obligation, both protocols must
//! then agree on its steps and properties, and every successor must satisfy the equations too.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::{Instance, State, reference};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};

use super::Compared;
use super::sample::{Sample, Samples, Source};
use crate::counters::{Claim, Reduction};

/// The maximum number of values of a variable among which the solution of its equation is sought.
const MAX_VALUES: usize = 64;

/// Compares `reduced`, an instance of the reduced protocol, with the instance of the samples.
pub(super) fn compare(
    reduction: &Reduction,
    goals: &[Goal],
    samples: &Samples<'_>,
    reduced: &Instance<'_>,
    budget: &Budget,
) -> Compared {
    let comparison = Comparison { reduction, samples, reduced: Interpreter::new(reduced, budget) };
    for sample in &samples.all {
        let solved = comparison.solved(&sample.state)?;
        if sample.source == Source::Initial {
            comparison.start(sample, solved.as_ref() == Some(&sample.state))?;
        }

        if let Some(state) = solved {
            let steps = samples.interpreter.steps(&state, &samples.interpreter.known(&state))?;
            let sample = Sample { source: sample.source, state, steps };
            comparison.properties(&sample, goals)?;
            comparison.steps(&sample)?;
        }
    }
    Ok(())
}

struct Comparison<'a> {
    reduction: &'a Reduction,
    samples: &'a Samples<'a>,
    reduced: Interpreter<'a>,
}

impl Comparison<'_> {
    /// Returns `state` with the values that the equations define, unless a count has a fault or is out of range.
    fn solved(&self, state: &State) -> Compared<Option<State>> {
        let original = &self.samples.interpreter;
        let instance = original.instance;
        let mut state = state.clone();
        for equation in &self.reduction.equations {
            let holds = equation.condition(instance.protocol).body;
            'slots: for (id, slot) in
                instance.slots.enumerate().filter(|(_, slot)| slot.variable == equation.variable)
            {
                let operands: Vec<_> =
                    slot.owner.map(reference).into_iter().chain(slot.indices.clone()).collect();
                for value in
                    [state[id]].into_iter().chain(instance.values(instance.slot_type(id)).take(MAX_VALUES))
                {
                    state[id] = value;
                    if original.holds_for(&holds, &operands, &state)? == Ok(true) {
                        continue 'slots;
                    }
                }
                return Ok(None);
            }
        }
        Ok(Some(state))
    }

    /// Returns the corresponding state of the reduced protocol.
    fn image(&self, state: &State) -> State {
        let eliminated = &self.reduction.protocol.counters.eliminated;
        let slots = self.reduced.instance.slots.enumerate();
        slots.map(|(id, slot)| if eliminated.contains(&slot.variable) { 0 } else { state[id] }).collect()
    }

    /// Whether the image of `state` violates an obligation with this claim.
    fn violates(&self, claim: Claim, state: &State) -> Compared<bool> {
        for obligation in self.reduction.obligations.iter().filter(|obligation| obligation.claim == claim) {
            if self.reduced.holds(&obligation.error, &self.image(state))? != Ok(false) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn start(&self, sample: &Sample, satisfies_equations: bool) -> Compared {
        if matches!(self.reduced.is_initial(&self.image(&sample.state)), Ok(false)) {
            return self.samples.mismatch(sample, "lacks an initial state");
        } else if self.violates(Claim::Start, &sample.state)? == satisfies_equations {
            return self.samples.mismatch(sample, "has a wrong obligation for the initial states");
        }
        Ok(())
    }

    fn properties(&self, sample: &Sample, goals: &[Goal]) -> Compared {
        let original = &self.samples.interpreter;
        let state = self.image(&sample.state);
        for goal in goals {
            let names = match goal {
                Goal::Safety(_) => &[][..],
                Goal::Temporal(Temporal::Response(response)) => &response.locals,
                Goal::Temporal(_) => continue,
            };
            let Ok(image) = self.reduction.goal(goal) else { continue };

            for subjects in
                names.iter().map(|name| original.instance.values(&name.ty)).multi_cartesian_product()
            {
                for (condition, image) in goal.conditions().into_iter().zip_eq(image.conditions()) {
                    let expected = original.holds_for(condition, &subjects, &sample.state)?.ok();
                    if self.reduced.holds_for(image, &subjects, &state)?.ok() != expected {
                        return self.samples.mismatch(sample, "changes the value of a property");
                    }
                }
            }
        }
        Ok(())
    }

    fn steps(&self, sample: &Sample) -> Compared {
        // The interpreter cannot evaluate the obligations of a step that has opaque or ordered parameters.
        let actions = &self.reduction.protocol.actions;
        let is_covered = |step: &Step| {
            step.origin
                .action()
                .is_none_or(|id| actions[id].parameters.iter().all(|name| name.ty.sort().is_none()))
        };

        if !self.violates(Claim::InRange, &sample.state)? {
            let state = self.image(&sample.state);
            let images = self.reduced.steps(&state, &self.reduced.known(&state))?;
            let summary = |step: &Step| {
                let target = step.target.as_ref().ok().map(|target| self.image(target));
                is_covered(step).then(|| (step.origin, step.arguments.clone(), target))
            };
            if !sample.steps.iter().filter_map(summary).eq(images.iter().filter_map(summary)) {
                return self.samples.mismatch(sample, "has other steps or runtime errors");
            }
        }

        if !self.violates(Claim::Preserved, &sample.state)? {
            for (_, target) in sample.successors().filter(|(step, _)| is_covered(step)) {
                if self.solved(target)?.as_ref() != Some(target) && !self.violates(Claim::Defined, target)? {
                    return self
                        .samples
                        .mismatch(sample, "lacks an obligation for a step that violates an equation");
                }
            }
        }
        Ok(())
    }
}
