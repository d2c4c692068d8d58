//! Random runs for the tests of an implementation. Each is handed to the caller as a trace, and checked against properties.
//!
//! An engine's random runs are faster, but end early and omit the variables that no property needs. These are runs of the
//! reference semantics, which also judges them. A run depends only on the seed and on its own number.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_interface::{
    CheckResult, Detail, End, Failure, Halt, Inclusion, Kind, Model, Property, PropertyId, Reason, Run,
    Scope, Semantics, Simulator, Start, Trace, Truth, Unknown,
};
use paramcheck_text::counts::{grouped, plural};
use serde_json::json;

use crate::walk::with_simulator;

/// The number of attempts to draw an initial state. A language may offer values that its assumptions then exclude.
const START_DRAWS: usize = 100;

/// A request for random runs.
#[derive(Clone, Copy, Debug)]
pub struct Sampling {
    /// The number of runs.
    pub runs: u64,
    /// The maximum number of steps of each.
    pub steps: usize,
    /// The seed.
    pub seed: u64,
}

/// The outcome of a [`Sampling`].
pub struct Sampled {
    /// The number of runs that the caller has accepted.
    pub runs: u64,
    /// The limit that has prevented the others, if any.
    pub stop: Option<Stop>,
    /// A result for each property, and for a runtime error if one has occurred.
    pub results: Vec<CheckResult>,
}

/// The findings about one property so far.
struct Tally<'a> {
    id: PropertyId,
    property: &'a Property,
    /// The number of runs that violate it.
    violating: usize,
    /// The first of these runs, up to the violation, with its number.
    first: Option<(u64, Trace)>,
    /// The reason why it was not evaluated on some run.
    undecided: Option<Unknown>,
}

impl Sampling {
    /// Draws the runs of a `model` of one system. `each` gets their numbers, from 1, and their traces.
    ///
    /// # Errors
    /// The system has no initial state, or an independent check contradicts the semantics.
    pub fn run(
        &self,
        model: &dyn Model,
        properties: &[PropertyId],
        budget: &Budget,
        each: &mut (dyn FnMut(u64, &Trace) -> ControlFlow<()> + Send),
    ) -> Result<Sampled, Failure> {
        let all = model.properties();
        let faults = (0..all.len())
            .map(PropertyId::new)
            .filter(|id| all[id.index()].inclusion == Inclusion::IfViolated);
        let ids = properties.iter().copied().chain(faults.filter(|id| !properties.contains(id)));
        let mut tallies: Vec<_> = ids.map(|id| Tally::new(id, &all[id.index()])).collect();
        let scope = Scope { max_steps: Some(self.steps), ..model.summary().scope };

        with_simulator(model, budget, |simulator| {
            let mut sampled = Sampled { runs: 0, stop: None, results: Vec::new() };
            for number in 1..=self.runs {
                match self.draw(simulator, number, &mut tallies, budget) {
                    Ok(trace) if each(number, &trace).is_continue() => sampled.runs = number,
                    Ok(_) => break,
                    Err(Halt::Stopped(stop)) => {
                        sampled.stop = Some(stop);
                        break;
                    }
                    Err(halt) => return Err(halt.into()),
                }
            }

            let scope = Scope { bounds: simulator.bounds(), ..scope };
            tallies.retain(|tally| properties.contains(&tally.id) || tally.first.is_some());
            sampled.results =
                tallies.into_iter().map(|tally| tally.result(&scope, &sampled, self.seed)).collect();
            Ok(sampled)
        })?
    }

    /// Draws the run with this `number`. Its trace has the first property that it violates.
    fn draw(
        &self,
        simulator: &mut dyn Simulator,
        number: u64,
        tallies: &mut [Tally<'_>],
        budget: &Budget,
    ) -> Result<Trace, Halt> {
        // Hashing keeps the runs of neighboring seeds apart.
        let random = &mut Random::new(Random::new(self.seed).number() ^ number);
        simulator.draw(self.steps, random, budget)?;

        let end = simulator.end()?;
        let mut violated = None;
        for tally in tallies {
            if tally.add(simulator, number, &end, budget)? {
                violated = violated.or(Some(tally.property));
            }
        }
        simulator.save(violated, &budget.for_evidence())
    }
}

impl<'a> Tally<'a> {
    fn new(id: PropertyId, property: &'a Property) -> Self {
        let text = "this property is not decided on single runs; omit --max-steps and --simulate";
        let is_about_prefixes = matches!(property.kind, Kind::Error | Kind::Invariant | Kind::Ltl);
        let undecided = (!is_about_prefixes).then(|| Unknown::new(Reason::Unsupported, text));
        Tally { id, property, violating: 0, first: None, undecided }
    }

    fn is_supported(&self) -> bool {
        self.undecided.as_ref().is_none_or(|why| why.reason != Reason::Unsupported)
    }

    /// Judges the run of the simulator, which has this `end`. Returns whether it violates the property.
    fn add(
        &mut self,
        simulator: &mut dyn Simulator,
        number: u64,
        end: &End,
        budget: &Budget,
    ) -> Result<bool, Halt> {
        // Testing each state for these would list all its steps, so only the last one is tested.
        let is_about_end = self.property.inclusion == Inclusion::IfViolated
            || self.property.kind == Kind::Error
                && matches!(self.property.name.as_str(), "deadlock" | "fault");
        let ends_well = is_about_end && matches!(end, End::Open | End::Terminated);
        if !self.is_supported() || ends_well && simulator.violates(self.id) != Ok(true) {
            return Ok(false);
        }

        match simulator.judge(self.id, budget) {
            Ok(Truth::Violated) => {
                self.violating += 1;
                if self.first.is_none() {
                    // If a limit ends the search for a shorter one, the whole run remains.
                    self.first = Some((number, simulator.save(Some(self.property), &budget.for_evidence())?));
                    self.first = Some((number, self.counterexample(simulator, budget)?));
                }
                return Ok(true);
            }
            Ok(Truth::NotViolated(_)) => {}
            Ok(Truth::Undecided(reason)) => self.undecided = Some(Unknown::new(Reason::Inconclusive, reason)),
            Err(Halt::Fault(_)) => self.undecided = Some(Unknown::runtime_error()),
            Err(Halt::Stopped(Stop::Work)) => self.undecided = Some(Stop::Work.into()),
            Err(halt) => return Err(halt),
        }
        Ok(false)
    }

    /// Returns the run of the simulator up to its first state that violates the property, or else the whole run.
    fn counterexample(&self, simulator: &mut dyn Simulator, budget: &Budget) -> Result<Trace, Halt> {
        let length = simulator.length();
        for position in 0..=length {
            simulator.go_to(position)?;
            if simulator.violates(self.id) == Ok(true) && simulator.judge(self.id, budget)? == Truth::Violated
            {
                break;
            }
        }
        let trace = simulator.save(Some(self.property), budget)?;
        simulator.go_to(length)?;
        Ok(trace)
    }

    fn result(self, scope: &Scope, sampled: &Sampled, seed: u64) -> CheckResult {
        let mut scope = scope.clone();
        if matches!(self.property.kind, Kind::Error | Kind::Invariant) {
            scope.settings.fairness = None;
        }

        // A limit may have ended the last run after its violation was found.
        let runs = self.violating.max(sampled.runs as usize);
        let first = self.first.as_ref().map(|(number, _)| *number);
        let mut text =
            format!("violated in {} of {} with seed {seed}", grouped(self.violating), plural(runs, "run"));
        text.extend(first.map(|number| format!(", first in run {number}")));
        let value = json!({ "runs": runs, "violating": self.violating, "first": first, "seed": seed });
        let detail = self.is_supported().then(|| Detail::new("written-runs", text).with_value(value));

        let open = self.undecided.or(sampled.stop.map(Unknown::from));
        let status = match self.first {
            Some((_, trace)) => trace.into(),
            None => open
                .unwrap_or_else(|| Unknown::new(Reason::Bounded, "no counterexample among the random runs"))
                .into(),
        };
        CheckResult {
            details: Vec::from_iter(detail),
            ..CheckResult::new(self.property.clone(), scope, status)
        }
    }
}

/// Draws a run of at most `length` steps. A state of the semantics has this number of `variables`.
pub(crate) fn random_run<S: Semantics>(
    semantics: &mut S,
    variables: usize,
    length: usize,
    random: &mut Random,
    budget: &Budget,
) -> Result<Run<S::State, S::Step>, Halt> {
    let mut state = random_start(semantics, variables, random, budget)?;
    let mut run = Run { initial: state.clone(), steps: Vec::new(), end: End::Open };
    while run.steps.len() < length {
        budget.check()?;
        let taken = random_step(semantics, &state, random).and_then(|step| match step {
            Some(step) => Ok(Some((semantics.apply(&state, &step)?, step))),
            None => Ok(None),
        });
        match taken {
            Ok(Some((target, step))) => {
                run.steps.push(step);
                state = target;
            }
            // If the steps are too many to list, the run ends early.
            Ok(None) | Err(Halt::Stopped(Stop::Work)) => break,
            Err(Halt::Fault(message)) => return Ok(Run { end: End::Fault { message }, ..run }),
            Err(halt) => return Err(halt),
        }
    }
    Ok(run)
}

fn random_start<S: Semantics>(
    semantics: &mut S,
    variables: usize,
    random: &mut Random,
    budget: &Budget,
) -> Result<S::State, Halt> {
    for _ in 0..START_DRAWS {
        let mut chosen = vec![None; variables];
        loop {
            budget.check()?;
            match semantics.initial(&chosen) {
                Ok(Start::State(state)) => return Ok(state),
                Ok(Start::Open { variable, values }) if !values.is_empty() => {
                    chosen[variable] = random.choose(&values).cloned();
                }
                Ok(Start::Open { .. }) | Err(Halt::Rejected(_)) => break,
                Err(halt) => return Err(halt),
            }
        }
    }
    Err(Halt::Rejected("random choices have found no initial state".to_owned()))
}

fn random_step<S: Semantics>(
    semantics: &mut S,
    state: &S::State,
    random: &mut Random,
) -> Result<Option<S::Step>, Halt> {
    if let Some(step) = semantics.draw(state, random)? {
        return Ok(Some(step));
    }
    let steps = semantics.enabled(state, 0..u64::MAX)?.steps;
    Ok(random.choose(&steps).cloned())
}
