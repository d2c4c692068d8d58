//! Random runs of bounded length, and the number of them in which each property holds.
//!
//! The same seed gives the same runs on every machine and with any number of threads. Nothing is proved. The first run
//! that violates a property is generated again and rechecked.

use std::panic::resume_unwind;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_checker::{Rechecked, Status};
use paramcheck_interface::{Failure, Options, Reason, Unknown};
use paramcheck_labs_engine::Unsupported;
use paramcheck_labs_engine::engine::Engine;
use paramcheck_labs_engine::simulate::{End, Judged, Simulator};
use paramcheck_labs_model::model::{Modality, Property, System};
use paramcheck_labs_model::semantics::run::{Ending, Run, Violation as Claimed};
use paramcheck_labs_model::semantics::step::Rules;

use super::engine::{run, unknown};
use super::recheck::{confirm, status};
use super::{FaultyRun, NoStart, Violation, fitted};

/// The results of a simulation.
#[derive(Clone, Debug)]
pub struct Simulated {
    /// The result for each property.
    pub properties: Vec<Frequency>,
    /// The first run with a runtime error.
    pub fault: Option<FaultyRun>,
    /// The limit that ended the simulation early.
    pub stopped: Option<Unknown>,
}

/// The result of a simulation for one property.
#[derive(Clone, Debug)]
pub struct Frequency {
    /// For each run, whether the property holds in it. It does not in a run that ends in a runtime error.
    pub held: Vec<bool>,
    /// The first counterexample or the reason why there is none, unless the counterexample has failed the recheck.
    pub status: Rechecked<Violation>,
}

/// Generates [`Options::simulate`] random runs, by default one, of at most `steps` steps. No property may be
/// [unbounded](Modality::is_unbounded).
///
/// # Errors
/// There is no initial state, or none was found.
pub fn simulate(
    system: &System,
    properties: &[Property],
    rules: Rules,
    steps: usize,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Simulated, NoStart> {
    let fitted = fitted(system, rules)?;
    let system = fitted.as_ref();

    budget.progress.enter(Phase::Exploring);
    let engine = Engine::new(system, rules, budget);
    let simulator = match &engine {
        Ok(engine) => engine.simulator(properties, steps as u64, options.seed, budget),
        Err(reason) => Err(*reason),
    };
    let (judged, stopped) = match &simulator {
        Ok(simulator) => judge_all(simulator, options.simulate.unwrap_or(1), options.threads, budget),
        Err(reason) => (Vec::new(), Some(*reason)),
    };
    let stopped = stopped.map(unknown).transpose()?;
    let again = Again { system, rules, steps, simulator: simulator.as_ref().ok(), budget };
    let fault = judged.iter().zip(0..).find_map(|(run, number)| again.fault(properties, run, number));
    let frequency = |(position, property): (usize, &Property)| {
        let holds = |run: &Judged| run.violated[position].is_none() && !matches!(run.end, End::Fault(..));
        let held: Vec<bool> = judged.iter().map(holds).collect();
        let first = judged.iter().zip(0..).find_map(|(run, number)| Some((number, run.violated[position]?)));
        let status = match first.map(|(number, length)| again.violation(property, number, length)) {
            Some(found) => status(found),
            None if held.contains(&false) => Ok(Status::Unknown(Unknown::runtime_error())),
            None => {
                let sampled = || Unknown::new(Reason::Bounded, "no counterexample among the random runs");
                Ok(Status::Unknown(stopped.clone().unwrap_or_else(sampled)))
            }
        };
        Frequency { held, status }
    };
    let properties = properties.iter().enumerate().map(frequency).collect();

    Ok(Simulated { properties, fault, stopped })
}

/// The runs in order, up to the first unfinished one, and the reason why that is unfinished.
fn judge_all(
    simulator: &Simulator<'_, '_>,
    count: u64,
    threads: usize,
    budget: &Budget,
) -> (Vec<Judged>, Option<Unsupported>) {
    let next = AtomicU64::new(0);
    let steps = AtomicU64::new(0);
    let stopped = OnceLock::new();
    let work = || {
        let numbers = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        let runs =
            numbers.take_while(|&number| number < count && stopped.get().is_none()).map_while(|number| {
                let judged =
                    budget.check().map_err(Unsupported::Stopped).and_then(|()| simulator.judge(number));
                let judged = judged.map_err(|reason| stopped.set(reason)).ok()?;
                budget.progress.set(steps.fetch_add(judged.steps, Ordering::Relaxed) + judged.steps);
                Some((number, judged))
            });
        runs.collect::<Vec<_>>()
    };
    let mut runs = std::thread::scope(|scope| {
        let others: Vec<_> = (1..threads.min(length(count))).map(|_| scope.spawn(work)).collect();
        let mut runs = work();
        runs.extend(
            others.into_iter().flat_map(|other| other.join().unwrap_or_else(|panic| resume_unwind(panic))),
        );
        runs
    });
    runs.sort_unstable_by_key(|(number, _)| *number);
    let whole = runs.into_iter().zip(0..).take_while(|((number, _), place)| number == place);
    (whole.map(|((_, judged), _)| judged).collect(), stopped.into_inner())
}

fn length(steps: u64) -> usize {
    usize::try_from(steps).unwrap_or(usize::MAX)
}

/// Generates runs again by their numbers, and replays them.
struct Again<'a> {
    system: &'a System,
    rules: Rules,
    steps: usize,
    simulator: Option<&'a Simulator<'a, 'a>>,
    budget: &'a Budget,
}

impl Again<'_> {
    fn run(&self, number: u64) -> Option<(Run, End)> {
        let (evidence, end) = self.simulator?.record(number).ok()?;
        Some((run(evidence), end))
    }

    /// Rechecks a run that violates `property` after `length` steps.
    fn violation(&self, property: &Property, number: u64, length: u64) -> Result<Violation, Failure> {
        let steps = if property.modality == Modality::Always { length } else { self.steps as u64 };
        let recorded = self.simulator.and_then(|simulator| simulator.record_first(number, steps).ok());
        let (evidence, end) = recorded.ok_or(Stop::Work)?;
        let run = run(evidence);
        let ending = if end == End::Stuck { Ending::Stuck } else { Ending::Open };
        let claimed = Claimed { run, ending, searched: None };
        let judging = self.budget.for_evidence();
        confirm(self.system, self.rules, property, &claimed, Some(self.steps), self.budget, &judging)
    }

    /// The run with this number, if it has a runtime error in a step or in a formula.
    fn fault(&self, properties: &[Property], judged: &Judged, number: u64) -> Option<FaultyRun> {
        let Again { system, rules, budget, .. } = *self;
        if let Some((length, property, fault)) = judged.without_value {
            let (mut run, _) = self.run(number)?;
            run.steps.truncate(self::length(length));
            return FaultyRun::of_formula(system, rules, &run, &properties[property], fault, budget);
        }
        let End::Fault(label, fault) = &judged.end else { return None };
        FaultyRun::of_step(system, rules, &self.run(number)?.0, label.clone(), *fault, budget).ok()
    }
}
