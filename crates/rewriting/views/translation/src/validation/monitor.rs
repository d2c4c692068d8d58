//! Validates the monitors of a liveness property: their steps, preconditions, fair actions and waits.

use std::slice;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Initial, Local, Statement, Type, VariableId};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_unfolding::structure::Signature;

use super::liveness::{Wait, wait_of};
use super::sample::{Sample, Samples, Source};
use super::{Compared, Monitored};
use crate::monitor::{Condition, FairAction, Monitor, Rewriter, StepKind, Time};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::model::build::values;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::action_of;

/// The maximum number of steps of one state, and of arguments of one condition, that are compared.
const MAX_CASES: usize = 9;

/// Returns up to [`MAX_CASES`] of `items`, evenly spaced.
fn some<T>(items: &[T]) -> impl Iterator<Item = &T> {
    items.iter().step_by(items.len().div_ceil(MAX_CASES).max(1))
}

/// Compares the monitors of a property with the samples of one instance, which has this signature.
pub(super) fn compare(
    monitored: &Monitored<'_>,
    granted: &Fairness,
    samples: &Samples<'_>,
    signature: &Signature,
    budget: &Budget,
) -> Compared {
    let original = samples.interpreter.instance;
    for (position, monitor) in monitored.monitors.iter().enumerate() {
        // Each monitor of `local_deadlock` is about one of its parts.
        let part;
        let mut goal = monitored.goal;
        if let LiveGoal::LocalDeadlock(local) = goal {
            part = LocalDeadlock { types: vec![local.types[position].clone()] };
            goal = LiveGoal::LocalDeadlock(&part);
        }

        let instance = Instance::new(&monitor.protocol, original.net, signature, budget)?;
        let interpreter = Interpreter::new(&instance, budget);
        let comparison = Comparison { goal, monitor, samples, interpreter };
        for sample in &samples.all {
            comparison.beginnings(sample)?;
            for has_waited in [false, true] {
                comparison.steps(sample, &comparison.lifted(&sample.state, has_waited))?;
            }
            monitor.actions.iter().try_for_each(|action| comparison.fair_action(action, granted, sample))?;
        }
        for (kind, condition) in monitor.steps.iter().cartesian_product(&conditions(monitor)) {
            comparison.precondition(kind, condition)?;
        }
    }
    // Each type whose components can wait needs a monitor.
    if let Some(sample) = samples.all.first() {
        let subjects = monitored
            .monitors
            .iter()
            .flat_map(Monitor::subjects)
            .filter_map(|subject| subject.ty.component())
            .collect_vec();
        let waiting = match monitored.goal {
            LiveGoal::States(live) => {
                let places = live.violation(&original.protocol.architecture).waiting;
                places.into_iter().flatten().map(|(ty, _)| ty).collect()
            }
            LiveGoal::LocalDeadlock(local) => local.types.iter().map(|watched| watched.ty).collect(),
            LiveGoal::Response(_) => Vec::new(),
        };
        if waiting.iter().any(|ty| !subjects.contains(ty)) {
            return samples.mismatch(sample, "lacks the waits of a type");
        }
    }
    Ok(())
}

/// Returns conditions like those of a proof: the wait, the enabled actions, and the conjuncts of guards and tests.
fn conditions(monitor: &Monitor) -> Vec<Condition> {
    let mut all = vec![monitor.goes_on.clone()];
    all.extend(monitor.actions.iter().map(|action| action.enabled.clone()));
    for action in monitor
        .protocol
        .actions
        .iter()
        .filter(|action| action.parameters.iter().all(|name| name.ty.sort().is_none()))
    {
        let guard = &action.body.guard;
        let conjuncts = if let ExprKind::And(parts) = &guard.kind { parts } else { slice::from_ref(guard) };
        let before_let =
            action.body.block.iter().take_while(|statement| !matches!(statement, Statement::Let(..)));
        let tests =
            before_let.flat_map(Statement::expressions).filter(|expression| expression.ty == Type::BOOL);
        all.extend(
            conjuncts
                .iter()
                .chain(tests)
                .flat_map(|part| Condition::new(&monitor.protocol, &action.parameters, part)),
        );
    }
    all.retain(|condition| {
        !condition.body.contains(&|part| part.kind.variable().is_some_and(|id| Some(id) == monitor.history))
    });
    all
}

struct Comparison<'a> {
    goal: LiveGoal<'a>,
    monitor: &'a Monitor,
    samples: &'a Samples<'a>,
    /// The interpreter of the monitor's protocol.
    interpreter: Interpreter<'a>,
}

impl Comparison<'_> {
    /// Extends a state of the protocol by one value for all entries of the history variable.
    fn lifted(&self, state: &State, has_waited: bool) -> State {
        let mut values = state.iter().copied();
        let slots = self.interpreter.instance.slots.iter();
        slots
            .filter_map(|slot| {
                if Some(slot.variable) == self.monitor.history {
                    Some(has_waited.into())
                } else if self.is_added(slot.variable) {
                    Some(self.fixed(&self.monitor.protocol.variables[slot.variable].ty))
                } else {
                    values.next()
                }
            })
            .collect()
    }

    /// Whether only the monitor has this variable.
    fn is_added(&self, variable: VariableId) -> bool {
        variable.index() >= self.samples.interpreter.instance.protocol.variables.len()
    }

    /// Returns the value that is compared of a quantified number.
    fn fixed(&self, ty: &Type) -> i64 {
        self.interpreter.instance.values(ty).take(2).last().expect("a value sort is not empty")
    }

    /// Removes the variables of the monitor from a state.
    fn projected(&self, state: &State) -> State {
        let slots = self.interpreter.instance.slots.iter().zip(state);
        slots.filter(|(slot, _)| !self.is_added(slot.variable)).map(|(_, value)| *value).collect()
    }

    fn arguments(&self, names: &[Local]) -> Vec<Vec<i64>> {
        let values = names.iter().map(|name| self.interpreter.instance.values(&name.ty));
        values.multi_cartesian_product().collect()
    }

    /// Evaluates a condition in a state that belongs to `sample`.
    fn holds(
        &self,
        condition: &Condition,
        arguments: &[i64],
        state: &State,
        sample: &Sample,
    ) -> Compared<bool> {
        let value = self.interpreter.holds_for(&condition.body, arguments, state)?;
        value.or_else(|fault| self.samples.mismatch(sample, format!("has a fault: {}", fault.problem)))
    }

    fn waits(&self, subjects: &[i64], state: &State, sample: &Sample) -> Compared<bool> {
        Ok(self.holds(&self.monitor.has_begun, subjects, state, sample)?
            && self.holds(&self.monitor.goes_on, subjects, state, sample)?)
    }

    /// Returns the values of the property's own names among `subjects`, which may have more, in another order.
    fn quantified(&self, subjects: &[i64]) -> Vec<i64> {
        let LiveGoal::Response(response) = self.goal else { return subjects.to_vec() };
        let named = self.monitor.subjects().iter().zip(subjects);
        let mut values = Vec::new();
        for local in &response.locals {
            let subject = named.clone().find(|(name, _)| name.name == local.name);
            values.push(subject.map_or_else(|| self.fixed(&local.ty), |(_, value)| *value));
        }
        values
    }

    /// Checks that a wait begins in the monitor if it does in the protocol.
    fn beginnings(&self, sample: &Sample) -> Compared {
        let starts_true = |id| self.monitor.protocol.variables[id].initial == Initial::OneOf(vec![1]);
        let state = self.lifted(
            &sample.state,
            sample.source == Source::Initial && self.monitor.history.is_some_and(starts_true),
        );
        let all = self.arguments(self.monitor.subjects());
        for quantified in some(&all).map(|subjects| self.quantified(subjects)) {
            let Wait { begins, ends } =
                wait_of(self.goal, self.samples, &sample.state, sample.source, &quantified)?;
            let mut waits = false;
            for subjects in all.iter().filter(|subjects| self.quantified(subjects) == quantified) {
                waits |= self.waits(subjects, &state, sample)?;
            }
            if begins && !ends && !waits {
                return self.samples.mismatch(sample, "lacks the beginning of a wait");
            }
        }
        Ok(())
    }

    /// Checks that the monitor has the steps of the protocol, and that none ends a wait too early.
    fn steps(&self, sample: &Sample, state: &State) -> Compared {
        let images = self.interpreter.steps(state, &self.interpreter.known(state))?;
        let subjects = self.arguments(self.monitor.subjects());
        for &(step, target) in some(&sample.successors().collect_vec()) {
            let alike = images
                .iter()
                .filter(|image| image.origin == step.origin && image.arguments == step.arguments);
            let image = alike.flat_map(|image| &image.target).find(|image| self.projected(image) == *target);
            let kind = self.monitor.steps.iter().find(|kind| kind.action == step.origin.action());
            let (Some(image), Some(kind)) = (image, kind) else {
                return self.samples.missing_step(sample, step);
            };
            if !self.holds(&kind.fires, &step.arguments, state, sample)? {
                return self.samples.missing_step(sample, step);
            }
            for subjects in some(&subjects) {
                let ends =
                    wait_of(self.goal, self.samples, target, Source::Reachable, &self.quantified(subjects))?
                        .ends;
                if self.waits(subjects, state, sample)? && !ends && !self.waits(subjects, image, sample)? {
                    return self.samples.mismatch(sample, "ends a wait too early");
                }
            }
        }
        Ok(())
    }

    /// Checks that where `action` counts as enabled, the protocol owes as much fairness to steps that all belong to it.
    fn fair_action(&self, action: &FairAction, granted: &Fairness, sample: &Sample) -> Compared {
        let instance = self.samples.interpreter.instance;
        let state = self.lifted(&sample.state, false);
        let owed = |step: &Step| action_of(granted, instance, &step.label(instance));
        for components in some(&self.arguments(&action.enabled.names)) {
            if !self.holds(&action.enabled, components, &state, sample)? {
                continue;
            }
            let (inside, outside): (Vec<_>, Vec<_>) =
                sample.successors().map(|(step, _)| step).partition(|step| {
                    step.origin.action().is_some_and(|id| action.members.contains(&id))
                        && step.dividing(instance.protocol, action.division).starts_with(components)
                });
            // The bound may cut all these steps.
            if inside.is_empty() && self.samples.interpreter.is_open(&sample.state)? {
                continue;
            }

            let is_owed = inside.into_iter().map(owed).all_equal_value().is_ok_and(|(unit, strength)| {
                let is_fair_enough =
                    self.goal.is_possibility() || strength >= self.monitor.strength(action, granted);
                is_fair_enough && outside.iter().all(|step| owed(step).0 != unit)
            });
            if !is_owed {
                let name = self.monitor.action_name(&action.members);
                return self
                    .samples
                    .mismatch(sample, format!("assumes fairness for {name} that the model does not"));
            }
        }
        Ok(())
    }

    /// Checks that the precondition of the value that `condition` has after a step holds before it.
    fn precondition(&self, kind: &StepKind, condition: &Condition) -> Compared {
        let mut rewriter = Rewriter::new(&self.monitor.protocol);
        let parameters = values(&rewriter.names(&kind.fires.names));
        let names = values(&rewriter.names(&condition.names));
        let time = if kind.affects(condition) { Time::After(kind, &parameters) } else { Time::Now };
        let preconditions: [Expr; 2] =
            [false, true].map(|value| rewriter.may_be(value, condition, &names, time));
        let steps = self
            .samples
            .all
            .iter()
            .flat_map(|sample| sample.successors().map(move |(step, target)| (sample, step, target)));
        let steps = steps.filter(|(_, step, _)| step.origin.action() == kind.action).collect_vec();
        let all = self.arguments(&condition.names);
        for &(sample, step, target) in some(&steps) {
            let [source, target] = [&sample.state, target].map(|state| self.lifted(state, false));
            for arguments in some(&all) {
                let precondition =
                    &preconditions[usize::from(self.holds(condition, arguments, &target, sample)?)];
                if self.interpreter.holds_for(
                    precondition,
                    &[&step.arguments[..], arguments].concat(),
                    &source,
                )? == Ok(false)
                {
                    let name = self.samples.interpreter.instance.step_name(&sample.state, step);
                    return self.samples.mismatch(sample, format!("has a wrong precondition for `{name}`"));
                }
            }
        }
        Ok(())
    }
}
