//! The engines: exhaustive search, random runs, and other verifiers.

use std::time::Duration;

use paramcheck_driver::text::{decimal, grouped, plural};
use paramcheck_interface::{
    Answer, CheckedBy, Checker, Decided, Detail, Failure, Options, Proof, Property, PropertyId, Reason,
    Status, Unknown,
};
use paramcheck_labs::model::{self, Modality};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Outcome};
use paramcheck_text::source::Span;
use paramcheck_verdict::Status as Found;
use paramcheck_verdict::labs::simulate::{Simulation, simulate};
use paramcheck_verdict::labs::verifiers::Translation;
use paramcheck_verdict::labs::{self as verdict, FaultyRun, Finding, Goal, Violation};
use paramcheck_verdict::verifiers::{EXPLICIT, Reply, Verifier};
use serde_json::json;

use super::load::FAULT_POSITION;
use super::trace::Recorder;
use super::{LabsModel, Meaning};

/// The two-sided 95 % quantile of the normal distribution.
const QUANTILE: f64 = 1.959_964;

enum Method<'a> {
    Exhaustive,
    Random(Simulation),
    Foreign(Verifier<'a>),
}

struct LabsChecker<'a> {
    model: &'a LabsModel,
    options: Options<'a>,
    method: Method<'a>,
}

/// A property that a search is run for.
#[derive(Clone, Copy)]
struct Task<'a> {
    property: &'a Property,
    goal: Goal<'a>,
}

/// The results of one search.
struct Results {
    /// One for each task.
    tasks: Vec<Decided>,
    /// The result about runtime errors, if the search has one.
    fault: Option<Decided>,
}

pub(super) fn new<'a>(
    model: &'a LabsModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    let method = match (engine, options.simulate) {
        (EXPLICIT, None) => Method::Exhaustive,
        (EXPLICIT, Some(_)) => Method::Random(simulation(options)?),
        (_, None) => Method::Foreign(Verifier::new(engine, options)?),
        (_, Some(_)) => {
            return Err(Failure::invalid(format!("{engine} does not support --simulate"), "omit --engine"));
        }
    };
    Ok(Box::new(LabsChecker { model, options: *options, method }))
}

/// The random runs that `options` describe; one by default.
pub(super) fn simulation(options: &Options<'_>) -> Result<Simulation, Failure> {
    let Options { simulate, max_steps: Some(steps), seed, threads, .. } = *options else {
        return Err(Failure::invalid("random runs need a maximum length", "add --max-steps N"));
    };
    Ok(Simulation { runs: simulate.unwrap_or(1), steps, seed, threads, keeps_runs: false })
}

impl Checker for LabsChecker<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let all = properties.iter().map(|id| self.model.get(*id)).collect::<Result<Vec<_>, _>>()?;
        let (fault, always_true) =
            (self.model.get(PropertyId::new(FAULT_POSITION))?.0, verdict::always_true());
        let mut tasks = Vec::new();
        for &(property, meaning) in all.iter().filter(|(_, meaning)| self.rejection(meaning).is_none()) {
            match meaning {
                Meaning::Written(written) => tasks.push(Task { property, goal: Goal::Property(written) }),
                Meaning::Deadlock => tasks.push(Task { property, goal: Goal::Deadlock }),
                // Runtime errors get a search of their own only if there is no other to notice them.
                Meaning::Fault if all.len() == 1 && !matches!(self.method, Method::Foreign(_)) => {
                    tasks.push(Task { property, goal: Goal::Property(&always_true) });
                }
                Meaning::Fault => {}
            }
        }
        let results = match &self.method {
            _ if tasks.is_empty() && all.len() > 1 => Results { tasks: Vec::new(), fault: None },
            Method::Exhaustive => self.search(&tasks, fault, budget)?,
            Method::Random(simulation) => self.sample(&tasks, fault, *simulation, budget)?,
            Method::Foreign(verifier) => self.ask(&tasks, fault, verifier, budget)?,
        };
        let result = |&(property, meaning): &(&Property, &Meaning)| {
            let of_task =
                tasks.iter().zip(&results.tasks).find(|(task, _)| task.property.name == property.name);
            let of_fault = results.fault.as_ref().filter(|_| matches!(meaning, Meaning::Fault));
            of_fault.or(of_task.map(|(_, decided)| decided)).cloned().unwrap_or_else(|| {
                let unknown = match self.rejection(meaning) {
                    Some(text) => Unknown::new(Reason::Unsupported, text),
                    None => Unknown::new(
                        Reason::Inconclusive,
                        "none was found; `-p fault` alone searches all states",
                    ),
                };
                Ok(self.answer(property, unknown.into()))
            })
        };
        Ok(all.iter().map(result).collect())
    }
}

impl LabsChecker<'_> {
    /// The reason why this engine cannot decide a property.
    fn rejection(&self, meaning: &Meaning) -> Option<&'static str> {
        match meaning {
            Meaning::Written(written)
                if self.options.max_steps.is_some() && written.modality.is_unbounded() =>
            {
                Some("it is about runs of any length; omit --max-steps")
            }
            Meaning::Deadlock if !matches!(self.method, Method::Exhaustive) => {
                Some("only an exhaustive search decides it; omit --engine and --simulate")
            }
            _ => None,
        }
    }

    fn answer(&self, property: &Property, status: Status) -> Answer {
        Answer::new(property.clone(), self.model.scope(self.options.max_steps), status)
    }

    fn recorder(&self) -> Recorder<'_> {
        Recorder::new(self.model, self.options.max_steps)
    }

    fn violated(&self, property: &Property, violation: &Violation, budget: &Budget) -> Answer {
        let mut answer =
            self.answer(property, self.recorder().trace(&violation.run, property, budget).into());
        answer.details.extend(violation.closed.map(|closed| {
            let (states, rechecked) = (closed.states, closed.is_rechecked);
            let text = format!(
                "the formula is false in every state that is still reachable ({}, {})",
                plural(states, "state"),
                if rechecked { "rechecked" } else { "not rechecked" }
            );
            Detail::new("closed-set", text).with_value(json!({ "states": states, "rechecked": rechecked }))
        }));
        answer
    }

    fn faulty(&self, property: &Property, run: &FaultyRun, budget: &Budget) -> Answer {
        budget.progress.record(&property.name, Outcome::Violated);
        let mut answer = self.answer(property, self.recorder().faulty_trace(run, property, budget).into());
        let line = |span: Span| self.model.source.line_column(span.start).0;
        answer.remarks.extend(run.place.map(|span| format!("the runtime error is in line {}", line(span))));
        answer
    }

    fn search(&self, tasks: &[Task<'_>], fault: &Property, budget: &Budget) -> Result<Results, Failure> {
        let LabsModel { system, rules, .. } = self.model;
        let goals: Vec<Goal<'_>> = tasks.iter().map(|task| task.goal).collect();
        let found = verdict::decide(system, &goals, *rules, &self.options, budget);
        let found = found.map_err(|why| self.model.no_start(why))?;
        let mut fault_answer = found.fault.as_ref().map(|run| self.faulty(fault, run, budget));
        let mut results = Vec::new();
        for (Task { property, goal }, Finding { status, by_symmetry, elapsed }) in
            tasks.iter().zip(found.results)
        {
            let answer = status.map(|status| match status {
                Found::Proved(found) => self.answer(property, proof(found, by_symmetry).into()),
                Found::Violated(violation) => self.violated(property, &violation, budget),
                Found::Unknown(unknown) => self.answer(property, unknown.into()),
            });
            results.push(answer.map(|mut answer| {
                answer.elapsed = elapsed.max(Duration::from_nanos(1));
                if self.options.cluster.is_some() && !goal.is_shared(self.options.max_steps) {
                    answer.details.push(Detail::not_distributed());
                }
                let visits_all_states = match goal {
                    Goal::Property(written) => {
                        matches!(written.modality, Modality::Always | Modality::FairlyInfinite)
                    }
                    Goal::Deadlock => true,
                };
                if visits_all_states
                    && fault_answer.is_none()
                    && matches!(answer.status, Status::Proved { .. })
                {
                    fault_answer = Some(Answer { property: fault.clone(), ..answer.clone() });
                }
                answer
            }));
        }
        Ok(Results { tasks: results, fault: fault_answer.map(Ok) })
    }

    fn sample(
        &self,
        tasks: &[Task<'_>],
        fault: &Property,
        simulation: Simulation,
        budget: &Budget,
    ) -> Result<Results, Failure> {
        let properties: Vec<model::Property> = written(tasks).cloned().collect();
        let simulated = simulate(&self.model.system, &properties, self.model.rules, simulation, budget);
        let simulated = simulated.map_err(|why| self.model.no_start(why))?;
        let results = tasks.iter().zip(simulated.properties).map(|(task, frequency)| {
            let mut answer = match frequency.violation? {
                Ok(violation) => self.violated(task.property, &violation, budget),
                Err(unknown) => self.answer(task.property, unknown.into()),
            };
            answer.details.push(frequency_detail(&frequency.held, simulation.seed));
            Ok(answer)
        });
        let fault = simulated.fault.map(|run| Ok(self.faulty(fault, &run, budget)));
        Ok(Results { tasks: results.collect(), fault })
    }

    fn ask(
        &self,
        tasks: &[Task<'_>],
        fault: &Property,
        verifier: &Verifier<'_>,
        budget: &Budget,
    ) -> Result<Results, Failure> {
        let LabsModel { source, system, rules, .. } = self.model;
        let translation = Translation { source, system, rules: *rules, max_steps: self.options.max_steps };
        let replies = translation.ask(verifier, &written(tasks).collect::<Vec<_>>(), budget);
        let replies = replies.map_err(|why| self.model.no_start(why))?;
        let scope = || self.model.scope(self.options.max_steps);
        // The program for runtime errors covers steps only. A property without a verdict may have one in its formula.
        let is_open = |reply: &Reply<_>| matches!(reply.status, Found::Unknown(_));
        let is_partial =
            matches!(replies.fault.status, Found::Proved(())) && replies.properties.iter().any(is_open);
        let fault = (!is_partial).then(|| {
            replies.fault.into_answer(verifier, fault, scope(), budget, |run| {
                Ok(self.faulty(fault, &run, budget).status)
            })
        });
        let results = tasks.iter().zip(replies.properties).map(|(Task { property, .. }, reply)| {
            reply.into_answer(verifier, property, scope(), budget, |run| {
                Ok(self.violated(property, &run, budget).status)
            })
        });
        Ok(Results { tasks: results.collect(), fault })
    }
}

/// The properties of tasks that are not about deadlock.
fn written<'a>(tasks: &[Task<'a>]) -> impl Iterator<Item = &'a model::Property> {
    tasks.iter().filter_map(|task| match task.goal {
        Goal::Property(written) => Some(written),
        Goal::Deadlock => None,
    })
}

fn proof(found: verdict::Proof, by_symmetry: bool) -> Proof {
    let (states, checked_by) = match found {
        verdict::Proof::Values => return Proof::new("value analysis", CheckedBy::ReferenceSemantics),
        verdict::Proof::Rechecked(states) => (states, CheckedBy::ReferenceSemantics),
        verdict::Proof::Explored(states) => (states, CheckedBy::Nobody),
    };
    let (noun, symmetry) =
        (if states == 1 { "state" } else { "states" }, if by_symmetry { " up to symmetry" } else { "" });
    Proof::new(format!("{} {noun}{symmetry}", decimal(&states.to_string())), checked_by)
}

/// The share of runs in which a property holds, with its Wilson score interval.
fn frequency_detail(held: &[bool], seed: u64) -> Detail {
    let (runs, held) = (held.len(), held.iter().filter(|held| **held).count());
    let (low, high) = if runs == 0 {
        (0.0, 1.0)
    } else {
        let (n, share, square) = (runs as f64, held as f64 / runs as f64, QUANTILE * QUANTILE);
        let middle = share + square / (2.0 * n);
        let half = QUANTILE * (share * (1.0 - share) / n + square / (4.0 * n * n)).sqrt();
        let scale = 1.0 + square / n;
        (((middle - half) / scale).max(0.0), ((middle + half) / scale).min(1.0))
    };
    let text = format!(
        "held in {} of {} with seed {seed} (95 % confidence interval: {:.1} % to {:.1} %)",
        grouped(held),
        plural(runs, "run"),
        low * 100.0,
        high * 100.0
    );
    let value = json!({ "runs": runs, "held": held, "seed": seed, "low": low, "high": high });
    Detail::new("simulation", text).with_value(value)
}
