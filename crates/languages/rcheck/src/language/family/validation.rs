//! Translation validation: runs the reference semantics of R-CHECK and of the translation side by side, on
//! random walks.
//!
//! Both must have the same initial states, and the same steps in every visited state. A walk that violates
//! the property must violate an obligation, and a walk that reaches an error condition of a SPEC must violate
//! that SPEC.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_driver::with_simulator;
use paramcheck_interface::{
    Bug, End, Failure, Halt, Kind, Mismatch, PropertyId, Selection, Simulator, Trace, Truth, Value,
};

use super::replay::{Correspondence, Valuation, valuation};
use super::runs::random_state;
use super::sizes::Fixed;
use super::{Agents, Target};
use crate::runs::{Goal, truth};
use crate::semantics::initial::{Quota, initial_values};
use crate::semantics::step::{self, State, steps};

/// The number of walks in each system.
const WALKS: u64 = 6;

/// The maximum number of steps of a walk.
const MAX_STEPS: usize = 40;

/// Validates the translation of a property in the system with these sizes. Returns the number of compared
/// states.
///
/// # Errors
/// A [`Bug`] describes a mismatch.
pub(super) fn validate(
    agents: &Agents,
    id: PropertyId,
    target: &Target,
    sizes: &[usize],
    budget: &Budget,
) -> Result<usize, Failure> {
    let fixed = &agents.with_sizes(sizes, &agents.named(id))?;
    let system = &fixed.model.system;
    let starts: Vec<_> = system
        .instances
        .indices()
        .map(|id| initial_values(system, id, Quota::ALL))
        .try_collect()
        .map_err(|_| Stop::Work)?;
    if starts.iter().any(Vec::is_empty) {
        return Ok(0);
    }
    let counts: BTreeMap<_, _> =
        agents.groups().map(|(_, group)| group.name.clone()).zip(sizes.iter().copied()).collect();
    let instance = target.family().select(&Selection::PerType(counts), None, budget)?;
    let compared = with_simulator(&*instance, budget, |simulator| {
        let random = Random::new(id.index() as u64);
        Validator { agents, id, target, fixed, simulator, random, budget }.run(&starts)
    });
    compared.flatten().map_err(|failure| match failure {
        Failure::Input(error) => Bug::new(format!("the translation cannot be run: {}", error.message)).into(),
        other => other,
    })
}

/// The state of the comparison in one system.
struct Validator<'a> {
    agents: &'a Agents,
    id: PropertyId,
    target: &'a Target,
    fixed: &'a Fixed,
    simulator: &'a mut dyn Simulator,
    random: Random,
    budget: &'a Budget,
}

impl<'a> Validator<'a> {
    /// Runs all walks. `starts` has the initial values of each instance.
    fn run(&mut self, starts: &[Vec<Vec<i64>>]) -> Result<usize, Failure> {
        let Some(correspondence) = self.correspondences().next() else {
            unreachable!("the groups are large enough")
        };
        // A simulator offers its initial states only until a trace is loaded.
        for _ in 0..WALKS {
            self.simulator.go_to(0)?;
            while self.simulator.values().is_none() {
                let count = self.simulator.enabled(0..0)?.count;
                self.simulator.take(self.random.below(count))?;
            }
            correspondence.initial(&self.valuation())?;
        }
        let empty = Trace { end: End::Open, ..self.simulator.save(None, self.budget)? };
        let mut compared = 0;
        for _ in 0..WALKS {
            let state = random_state(starts, &mut self.random);
            self.load(&starting_in(&empty, &correspondence.encode(&state)))?;
            let trace = self.walk(&correspondence, state)?;
            self.compare_verdicts(&trace)?;
            compared += 1 + trace.steps.len();
        }
        Ok(compared)
    }

    fn correspondences(&self) -> impl Iterator<Item = Correspondence<'a>> + use<'a> {
        self.agents.correspondences(self.id, self.fixed, &self.target.translation, self.simulator.variables())
    }

    fn valuation(&self) -> Valuation {
        let Some(values) = self.simulator.values() else { unreachable!("the initial values are chosen") };
        valuation(self.simulator.variables(), &values)
    }

    fn mismatch(&self, problem: &str) -> Failure {
        let state = self.valuation().iter().map(|(name, value)| format!("{name} = {value}")).join(", ");
        Bug::new(format!("{problem}, in the state {state}")).into()
    }

    fn load(&mut self, trace: &Trace) -> Result<(), Failure> {
        self.simulator.load(trace, self.budget).map_err(|mismatch| match mismatch {
            Mismatch::Stopped(stop) => stop.into(),
            Mismatch::Invalid { message, .. } => {
                Bug::new(format!("the translation lacks a run: {message}")).into()
            }
        })
    }

    /// Takes random steps from `state`, until the run ends, has a runtime error, closes a cycle or becomes
    /// too long.
    fn walk(&mut self, correspondence: &Correspondence<'_>, mut state: State) -> Result<Trace, Failure> {
        let mut visited = Vec::new();
        while visited.len() < MAX_STEPS {
            let mut successors = self.successors(correspondence, &state)?;
            if successors.is_empty() {
                break;
            }
            visited.push(self.simulator.values());
            let number = self.random.below(successors.len() as u64);
            self.simulator.take(number)?;
            state = successors.swap_remove(number as usize);
            let values = self.simulator.values();
            // A walk that always stopped at its first cycle would rarely get past a self-loop.
            if let Some(from) = visited.iter().position(|earlier| *earlier == values)
                && self.random.below(3) == 0
            {
                return Ok(Trace { end: End::Loop { from }, ..self.simulator.save(None, self.budget)? });
            }
        }
        Ok(self.simulator.save(None, self.budget)?)
    }

    /// Compares the steps of both sides. Returns their targets in the simulator's order, or none at a runtime
    /// error.
    fn successors(
        &mut self,
        correspondence: &Correspondence<'_>,
        state: &State,
    ) -> Result<Vec<State>, Failure> {
        let expected = match steps(correspondence.system, state) {
            Ok(expected) => expected,
            Err(step::Halt::Fault(_)) => return Ok(Vec::new()),
            Err(step::Halt::TooMany) => return Err(Stop::Work.into()),
        };
        let position = self.simulator.position();
        let mut missing = expected.iter().collect_vec();
        let mut targets = Vec::new();
        for (number, event) in (0..).zip(self.simulator.enabled(0..u64::MAX)?.steps) {
            self.budget.check()?;
            self.simulator.take(number)?;
            let after = self.valuation();
            self.simulator.go_to(position)?;
            let Some(found) = missing.iter().position(|step| correspondence.matches(step, &event, &after))
            else {
                return Err(self.mismatch(&format!("{} is not a step of the source", event.label)));
            };
            targets.push(missing.remove(found).target.clone());
        }
        match missing.first() {
            Some(step) => Err(self.mismatch(&format!("the translation lacks the step {:?}", step.message))),
            None => Ok(targets),
        }
    }

    /// Returns the kinds of the obligations that the loaded run violates.
    fn violated_obligations(&mut self) -> Result<Vec<Kind>, Halt> {
        let mut kinds = Vec::new();
        for &id in &self.target.obligations {
            match self.simulator.judge(id, self.budget)? {
                Truth::Violated => kinds.push(self.target.model.properties()[id.index()].kind),
                Truth::NotViolated(_) => {}
                Truth::Undecided(_) => return Err(Stop::Work.into()),
            }
        }
        Ok(kinds)
    }

    fn compare_verdicts(&mut self, trace: &Trace) -> Result<(), Failure> {
        let model = &self.fixed.model;
        let goal = self.fixed.goal(self.agents.property(self.id))?;
        // The value of the property for each choice of the named members, as far as the run determines it.
        let mut values = Vec::new();
        for correspondence in self.correspondences() {
            let found = correspondence.follow(trace, self.budget)?;
            values.push(match goal {
                Goal::Fault => found.fault.map(|_| false),
                Goal::Skipped => None,
                _ if found.fault.is_some() => None,
                Goal::Deadlock => Some(found.run.end != End::Deadlock),
                Goal::Spec(position, _) => {
                    let value =
                        truth(&model.system, &model.system.specs[position], &found.run).ok().flatten();
                    // A monitor may notice a bad prefix some steps later.
                    value.filter(|holds| *holds || found.run.end != End::Open)
                }
            });
        }
        self.load(trace)?;
        let violated = self.violated_obligations()?;
        if values.contains(&Some(false)) && violated.is_empty() {
            return Err(self.mismatch("a run violates the property, but no obligation"));
        }
        if values.iter().all(|value| *value == Some(true)) && violated.contains(&Kind::Error) {
            return Err(self.mismatch("a run reaches an error condition, but satisfies the property"));
        }
        Ok(())
    }
}

/// Returns `trace` with other initial values for some variables.
fn starting_in(trace: &Trace, values: &Valuation) -> Trace {
    let mut trace = trace.clone();
    for (variable, value) in trace.variables.iter().zip(&mut trace.initial) {
        if let Some(text) = values.get(&variable.to_string()) {
            *value = text
                .parse()
                .map(Value::Bool)
                .or(text.parse().map(Value::Int))
                .unwrap_or_else(|_| Value::Text(text.clone()));
        }
    }
    trace
}
