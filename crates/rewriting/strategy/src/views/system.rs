//! The view of a problem as a system without variables, and the way back from its results.

pub(crate) mod decider;
pub mod projected;
mod vacuity;

use std::rc::Rc;
use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_interface::Bug;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::instance::Representation;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_rules::live::violation::Violation as LiveViolation;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::encoded::{Finder, Run, Violated};
use paramcheck_rewriting_search::net::ExpansionNet;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_successors::nets::system::trace::ReachedError;
use paramcheck_rewriting_translation::expansion::TrivialExpansion;
use paramcheck_rewriting_translation::expansion::{Expansion, LiveExpansion, Variables};

use self::decider::Decider;
use self::vacuity::vacuous;
use crate::facts::{Draft, Fact};
use crate::task::{Decision, Proof, Target, Task};
use crate::turn::{Attempt, Ending, require};
use crate::views::Problem;
use crate::{Proved, Vacuous};

/// The work for mapping a run of an inexact expansion back to the model, in budget checks.
const MAPPING_WORK: u64 = 2_000;

/// Returns the expansion of a view that has none of its own.
fn trivial(subject: Subject<'_>) -> &TrivialExpansion {
    subject.trivial.expect("the view is of the trivial expansion")
}

/// A safety property as an error condition of a system without variables.
pub(crate) struct SystemView<'s> {
    subject: Subject<'s>,
    /// The system, with the caches of the direct engine.
    pub(crate) decider: Rc<Decider<'s>>,
    pub(crate) error: NamedError,
    /// The expansion, unless it is the trivial one.
    pub(crate) expansion: Option<&'s Arc<Expansion>>,
}

impl<'s> SystemView<'s> {
    pub(crate) fn of_expansion(subject: Subject<'s>, expansion: &'s Arc<Expansion>) -> Self {
        let decider = Rc::new(Decider::new(&expansion.system));
        SystemView {
            subject,
            decider,
            error: expansion.system.errors.as_slice()[0].clone(),
            expansion: Some(expansion),
        }
    }

    /// Returns the decision for a proof that has been checked.
    pub(crate) fn proved(&self, proved: Proved) -> Decision {
        Proof::Invariant(proved.into(), self.expansion.cloned()).into()
    }

    /// Maps a firing sequence back to the model. If it is spurious, no invariant of this system implies the property.
    pub(crate) fn violated(
        &self,
        problem: &Problem<'_>,
        target: Target<'_>,
        reached: ReachedError,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Attempt {
        let is_exact = self.expansion.is_none_or(|expansion| expansion.is_exact);
        let finder = if reached.is_shortest && is_exact { Finder::BreadthFirst } else { Finder::Heuristic };
        let shrunk = |found: Violated, draft: &mut Draft<'_>| match finder {
            Finder::BreadthFirst => Ok(found.into()),
            _ => Ok(problem.shrunk(target.id, found, draft, budget)?.into()),
        };
        let Some(expansion) = self.expansion else {
            let instance =
                ExpansionNet { subject: self.subject, expansion: trivial(self.subject), net: reached.net };
            let found = instance.counterexample(&reached.trace)?.map_err(|_| Ending::Exhausted)?;
            return shrunk(Violated { finder, ..found }, draft);
        };

        let protocol = self.subject.protocol;
        let tree = Expansion::project(protocol, &reached.tree);
        if !is_exact && draft.task(target.id).is_cleared(&tree) {
            // The instance has no counterexample, so the trace is spurious.
            return Err(Ending::Exhausted);
        }

        // Only an exact expansion guarantees that the search for the model's run succeeds.
        let mapping = &budget.for_evidence().with_work(if is_exact { u64::MAX } else { MAPPING_WORK });
        let mapped = projected::counterexample(protocol, expansion, target.violation(), &reached, mapping);
        match if mapping.work.left() == 0 { None } else { mapped? } {
            Some(found) => {
                let found = Violated {
                    net: found.net,
                    representation: Representation::Flat,
                    run: Run::Steps(found.run),
                    finder,
                };
                shrunk(found, draft)
            }
            None if expansion.is_exact => {
                let name = &target.property.name;
                Err(Bug::new(format!("the expansion violates `{name}`, but its instance does not")).into())
            }
            None => {
                draft.add(Fact::Suspect(target.id, tree));
                Err(Ending::Exhausted)
            }
        }
    }
}

/// A liveness property of a system without variables.
pub(crate) struct LiveView<'s> {
    subject: Subject<'s>,
    pub(crate) violation: LiveViolation,
    /// The expansion, unless it is the trivial one.
    pub(crate) expansion: Option<Arc<LiveExpansion>>,
}

impl LiveView<'_> {
    pub(crate) fn system(&self) -> &System {
        self.expansion.as_ref().map_or_else(|| &*trivial(self.subject).system, |expansion| &expansion.system)
    }

    /// Returns a fairness level in terms of the system.
    pub(crate) fn fairness(&self, level: &Fairness) -> Fairness {
        self.expansion
            .as_ref()
            .map_or_else(|| trivial(self.subject).fairness(level), |expansion| expansion.fairness(level))
    }
}

impl<'s> Problem<'s> {
    /// Returns a safety property on the trivial expansion, if that can express it.
    fn on_trivial(&self, target: Target<'_>) -> Option<(&Rc<Decider<'s>>, NamedError)> {
        let Goal::Safety(violation) = target.goal else { return None };
        self.decider.as_ref().zip(self.subject.net_error(target.property, violation))
    }

    /// Returns a safety property on a system with all variables that can affect it.
    pub(crate) fn system(&self, target: Target<'_>, budget: &Budget) -> Result<&SystemView<'s>, Ending> {
        self.views(target.id).system.get(|| {
            if let Some((decider, error)) = self.on_trivial(target) {
                return Ok(SystemView {
                    subject: self.subject,
                    decider: decider.clone(),
                    error,
                    expansion: None,
                });
            }

            let translations = self.translations(target.id);
            let expansion = match translations.control.0.get() {
                Some(Ok(control)) if !control.is_coarse => control,
                _ => translations.cone.get(|| self.expansion(target, Variables::Cone, budget))?,
            };
            Ok(SystemView::of_expansion(self.subject, expansion))
        })
    }

    /// Returns a safety property on a system with only the variables that it reads, if that differs from
    /// [`Problem::system`].
    pub(crate) fn control(&self, target: Target<'_>, budget: &Budget) -> Result<&SystemView<'s>, Ending> {
        self.views(target.id).control.get(|| {
            require(self.subject.trivial.is_none())?;
            let expansion = self
                .translations(target.id)
                .control
                .get(|| self.expansion(target, Variables::Control, budget))?;
            require(expansion.is_coarse)?;
            Ok(SystemView::of_expansion(self.subject, expansion))
        })
    }

    fn expansion(
        &self,
        target: Target<'_>,
        variables: Variables,
        budget: &Budget,
    ) -> Result<Arc<Expansion>, Ending> {
        let goal = (&*target.property.name, target.violation().goal());
        Ok(Arc::new(Expansion::new(self.subject.protocol, &[goal], variables, budget)?))
    }

    /// Returns a liveness property on a system without variables. [`Variables::Control`] is declined if it omits none.
    pub(crate) fn live_system(
        &self,
        goal: LiveGoal<'_>,
        variables: Variables,
        budget: &Budget,
    ) -> Result<LiveView<'s>, Ending> {
        let subject = self.subject;
        if let Some(violation) = subject.trivial.and_then(|expansion| expansion.violation(goal)) {
            require(variables != Variables::Control)?;
            return Ok(LiveView { subject, violation, expansion: None });
        }

        let expansion = if variables == Variables::Control {
            let control = LiveExpansion::control(subject.protocol, goal, budget);
            budget.check()?;
            control.map_err(|_| Ending::Declined(None))?
        } else {
            LiveExpansion::new(subject.protocol, goal, budget)?
        };
        Ok(LiveView { subject, violation: expansion.violation.clone(), expansion: Some(Arc::new(expansion)) })
    }

    /// Returns the signs that a proof by an invariant of the trivial expansion is vacuous, if there are any.
    pub fn vacuity(&self, task: &Task<'_>, budget: &Budget) -> Option<Vacuous> {
        match self.on_trivial(task.target()) {
            Some((decider, error)) if task.invariant().is_some() => vacuous(decider, &error, budget),
            _ => None,
        }
    }
}
