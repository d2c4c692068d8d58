//! Finds and simplifies counterexamples directly on the reference semantics, in systems that are too large to
//! search.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_checker::concrete::{fault_position, relevant_scope};
use paramcheck_interface::{CheckResult, End, Failure, PropertyId};

use super::Agents;
use super::sizes::Fixed;
use crate::language::semantics;
use crate::runs::{Goal, Run, Violation, continued, starved, truth};
use crate::semantics::initial::{Quota, initial_values, is_initial};
use crate::semantics::step::{Halt, MAX_FEW_VALUES, State, step_by, steps, steps_within};
use crate::syntax::model::{InstanceId, System, Type};

/// The number of random runs in each system.
const RUNS: usize = 40;

/// The maximum number of steps of a random run.
const MAX_STEPS: usize = 60;

/// The maximum number of steps before a random run starts to favor one agent.
const MAX_PREFIX: u64 = 20;

/// The initial values of an instance among which a random run chooses.
const STARTS: Quota = Quota { wanted: 256, tries: 100_000 };

/// The maximum number of members that random runs add to each group of the smallest system.
const MAX_ADDED: usize = 2;

impl Agents {
    /// Tries random runs that end in a cycle. A failing liveness proof takes much longer than they do.
    pub(super) fn random_counterexample(
        &self,
        id: PropertyId,
        budget: &Budget,
    ) -> Result<Option<CheckResult>, Failure> {
        let mut random = Random::new(0);
        for added in 0..=MAX_ADDED {
            let sizes = self.smallest(id).iter().map(|size| size + added).collect_vec();
            let Ok(fixed) = self.with_sizes(&sizes, &self.named(id)) else { break };
            let system = &fixed.model.system;
            let starts = system
                .instances
                .indices()
                .map(|id| initial_values(system, id, STARTS).ok().filter(|all| !all.is_empty()));
            let Some(starts) = starts.collect::<Option<Vec<_>>>() else { continue };
            let goal = fixed.goal(self.property(id))?;
            for _ in 0..RUNS {
                budget.check()?;
                let run = random_run(system, random_state(&starts, &mut random), &mut random);
                if let Some(found) =
                    run.and_then(|run| violation(system, goal, Violation { run, fault: None }, budget))
                {
                    return self.violated(id, fixed, found, budget).map(Some);
                }
            }
        }
        Ok(None)
    }

    /// Returns the result for a counterexample, after removing the members that it does not need.
    pub(super) fn violated(
        &self,
        id: PropertyId,
        fixed: Fixed,
        found: Violation,
        budget: &Budget,
    ) -> Result<CheckResult, Failure> {
        let property = self.property(id);
        let named = self.named_in(id, &fixed);

        for removed in fixed.model.system.instances.indices().rev() {
            if budget.check().is_err() {
                break;
            }
            let unit = fixed.units[removed.index()];
            if named.contains(&removed) || fixed.size(unit) == 1 {
                continue;
            }

            let sizes =
                self.groups().map(|(group, _)| fixed.size(group) - usize::from(group == unit)).collect_vec();
            let smaller = self.with_sizes(&sizes, &self.named(id))?;
            let mut images = vec![None; fixed.units.len()];
            for (old, new) in
                self.by_role(id, &fixed).filter(|old| *old != removed).zip_eq(self.by_role(id, &smaller))
            {
                images[old.index()] = Some(new);
            }

            let system = &smaller.model.system;
            let goal = smaller.goal(property)?;
            if let Some(found) = restricted(&found.run, system, &images)
                .and_then(|found| violation(system, goal, found, budget))
            {
                return self.violated(id, smaller, found, budget);
            }
        }

        let model = &fixed.model;
        let remarks = found.fault.iter().map(|fault| fault_position(&model.source, fault.span)).collect();
        let status = semantics::trace(model, property, found)?.into();
        Ok(CheckResult {
            remarks,
            ..CheckResult::new(property.clone(), relevant_scope(model.scope(), property), status)
        })
    }
}

/// Returns a random initial state. `starts` has the initial values of each instance.
pub(super) fn random_state(starts: &[Vec<Vec<i64>>], random: &mut Random) -> State {
    let locals = starts.iter().map(|all| all[random.below(all.len() as u64) as usize].clone()).collect();
    State { locations: vec![0; starts.len()], locals }
}

/// Returns a lasso or a run that ends. After a prefix, one agent sends whenever it can, which tends to starve
/// the others.
fn random_run(system: &System, mut state: State, random: &mut Random) -> Option<Run> {
    let favorite = InstanceId::new(random.below(system.instances.len() as u64) as usize);
    let prefix = random.below(MAX_PREFIX) as usize;
    let mut run = Run { initial: state.clone(), steps: Vec::new(), end: End::Deadlock };
    let mut visited = Vec::new();
    while visited.len() < MAX_STEPS {
        let mut enabled = steps_within(system, &state, MAX_FEW_VALUES).ok()?;
        if enabled.is_empty() {
            return Some(run);
        }
        if visited.len() >= prefix && enabled.iter().any(|step| step.message.producer.0 == favorite) {
            enabled.retain(|step| step.message.producer.0 == favorite);
        }
        let step = enabled.swap_remove(random.below(enabled.len() as u64) as usize);
        visited.push(std::mem::replace(&mut state, step.target.clone()));
        run.steps.push(step);
        if let Some(from) =
            visited.iter().rposition(|earlier| *earlier == state).filter(|from| *from >= prefix)
        {
            return Some(Run { end: End::Loop { from }, ..run });
        }
    }
    None
}

/// Repeats `run` in a smaller system, as far as that is possible. `images` has the new number of each
/// remaining instance.
fn restricted(run: &Run, system: &System, images: &[Option<InstanceId>]) -> Option<Violation> {
    let mut state = restricted_start(&run.initial, system, images)?;
    let mut shorter = Run { initial: state.clone(), steps: Vec::new(), end: End::Open };
    for (position, step) in run.steps.iter().enumerate() {
        if run.end == (End::Loop { from: position }) {
            shorter.end = End::Loop { from: shorter.steps.len() };
        }
        if images[step.message.producer.0.index()].is_none() {
            continue;
        }
        let mut executed = step
            .message
            .commands()
            .filter_map(|(id, command)| Some((images[id.index()]?, command)))
            .collect_vec();
        executed[1..].sort();
        if let Some(step) = step_by(system, &state, &executed).ok()? {
            steps(system, &state).ok()?;
            state.clone_from(&step.target);
            shorter.steps.push(step);
        }
    }
    let fault = match steps(system, &state) {
        Ok(enabled) if enabled.is_empty() => {
            shorter.end = End::Deadlock;
            None
        }
        Ok(_) => None,
        Err(Halt::Fault(fault)) => Some(fault),
        Err(Halt::TooMany) => return None,
    };
    Some(Violation { run: shorter, fault })
}

/// Restricts an initial state. A variable that denotes a removed instance denotes its owner instead.
fn restricted_start(initial: &State, system: &System, images: &[Option<InstanceId>]) -> Option<State> {
    let count = system.instances.len();
    let mut state = State { locations: vec![0; count], locals: vec![Vec::new(); count] };
    for (image, values) in images.iter().zip(&initial.locals) {
        let Some(owner) = *image else { continue };
        let values = system.agent_of(owner).locals.iter().zip(values).map(|(local, &value)| match local.ty {
            Type::Location => images[value as usize].unwrap_or(owner).number().into(),
            _ => value,
        });
        state.locals[owner.index()] = values.collect();
    }
    is_initial(system, &state).then_some(state)
}

/// Returns `found`, or an extension of it, if that violates `goal`. A lasso that does not close violates
/// nothing.
pub(super) fn violation(system: &System, goal: Goal, found: Violation, budget: &Budget) -> Option<Violation> {
    match goal {
        Goal::Fault => found.fault.is_some().then_some(found),
        Goal::Skipped => None,
        Goal::Deadlock => (found.run.end == End::Deadlock).then_some(found),
        Goal::Spec(position, fairness) => {
            let value = |run: &Run| truth(system, &system.specs[position], run);
            let run = if value(&found.run) == Ok(None) {
                continued(system, &found.run, budget)?
            } else {
                found.run
            };
            (value(&run) == Ok(Some(false)) && starved(system, fairness, &run) == Ok(None))
                .then_some(Violation { run, fault: None })
        }
    }
}
