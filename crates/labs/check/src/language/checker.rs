//! The engines for LAbS: exhaustive search, random runs, and other verifiers.

use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::{fault_position, to_result};
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Finding, Status};
use paramcheck_driver::schedule::Method;
use paramcheck_driver::text::{grouped, plural};
use paramcheck_interface::{
    Assumption, Checker, Decided, Detail, Failure, Options, Property, PropertyId, Reason, Unknown,
};
use paramcheck_labs_model::model;
use serde_json::json;

use super::trace::Recorder;
use super::{LabsModel, Meaning, undefined};
use crate::verdict;
use crate::verdict::simulate::simulate;
use crate::verdict::{ClosedSet, FaultyRun, Goal, NoStart, Violation};

/// The two-sided 95 % quantile of the normal distribution.
const QUANTILE: f64 = 1.959_964;

/// The maximum number of states that are searched for a runtime error that no proof depends on.
const MAX_LATER_STATES: usize = 20_000;

/// One finding per goal, and the finding about runtime errors if the engine produced one.
type Results = (Vec<Finding<Violation>>, Option<Finding<FaultyRun>>);

pub(super) fn new<'a>(
    model: &'a LabsModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    if options.simulate.is_some() && Method::named(engine) != Some(Method::Explicit) {
        return Err(Failure::invalid(format!("{engine} does not support --simulate"), "omit --engine"));
    }
    let verifier = paramcheck_checker::concrete::verifier(engine, options)?;
    Ok(Box::new(Engine { model, options: *options, verifier }))
}

/// The maximum length of random runs, from `--max-steps`.
fn run_length(options: &Options<'_>) -> Result<usize, Failure> {
    options
        .max_steps
        .ok_or_else(|| Failure::invalid("random runs need a maximum length", "add --max-steps N"))
}

/// An engine, applied to a model.
struct Engine<'a> {
    model: &'a LabsModel,
    options: Options<'a>,
    /// The engine for programs, or `None` for explicit search.
    verifier: Option<Verifier<'a>>,
}

impl Checker for Engine<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let all = properties.iter().map(|id| self.model.get(*id)).collect::<Result<Vec<_>, _>>()?;
        let always_true = verdict::always_true();
        let goals = all.iter().map(|&(_, meaning)| match meaning {
            _ if self.rejection(meaning).is_some() => None,
            Meaning::Written(written) => Some(Goal::Property(written)),
            Meaning::Deadlock => Some(Goal::Deadlock),
            // Any search detects runtime errors, so `fault` needs its own search only if it is the only
            // property.
            Meaning::Fault => {
                (all.len() == 1 && self.verifier.is_none()).then_some(Goal::Property(&always_true))
            }
        });
        let goals: Vec<Option<Goal<'_>>> = goals.collect();
        let searched: Vec<Goal<'_>> = goals.iter().flatten().copied().collect();
        let (findings, mut fault) = match &self.verifier {
            _ if searched.is_empty() && all.len() > 1 => Ok((Vec::new(), None)),
            Some(verifier) => self.run_verifier(&searched, verifier, budget),
            None if self.options.simulate.is_some() => {
                self.sample(&searched, run_length(&self.options)?, budget)
            }
            None => self.search(&searched, budget),
        }
        .map_err(|reason| self.model.no_start(reason))?;
        let mut findings = findings.into_iter();
        let results = all.iter().zip(goals).map(|(&(property, meaning), goal)| {
            let finding = goal.and_then(|_| findings.next());
            if let Some(fault) = fault.take_if(|_| matches!(meaning, Meaning::Fault)) {
                return self.fault_result(property, fault, budget);
            }
            let unknown = match self.rejection(meaning) {
                Some(text) => Unknown::new(Reason::Unsupported, text),
                None => Unknown::new(
                    Reason::Inconclusive,
                    "no runtime error was found; use `-p fault` alone to search all states",
                ),
            };
            let mut finding = finding.unwrap_or_else(|| Finding::unknown(unknown));
            if let (Meaning::Written(written), Some(violation)) = (meaning, finding.violation()) {
                finding.remarks.extend(undefined::remark(self.model, written, violation));
            }
            self.to_result(property, finding, budget)
        });
        let mut results: Vec<Decided> = results.collect();
        undefined::annotate_proofs(self.model, &mut results, budget);
        Ok(results)
    }
}

impl Engine<'_> {
    /// The reason why this engine cannot decide a property, or `None` if it can.
    fn rejection(&self, meaning: &Meaning) -> Option<&'static str> {
        match meaning {
            Meaning::Written(written)
                if self.options.max_steps.is_some() && written.modality.is_unbounded() =>
            {
                Some("this property concerns runs of any length; omit --max-steps")
            }
            Meaning::Deadlock if self.options.simulate.is_some() => {
                Some("deadlock requires an exhaustive search; omit --simulate")
            }
            _ => None,
        }
    }

    fn to_result(&self, property: &Property, mut finding: Finding<Violation>, budget: &Budget) -> Decided {
        if let Some(ClosedSet { states, is_rechecked }) = finding.violation().and_then(|found| found.closed) {
            let count = plural(states, "state");
            let rechecked = if is_rechecked { "rechecked" } else { "not rechecked" };
            let text =
                format!("the formula is false in every state that is still reachable ({count}, {rechecked})");
            let value = json!({ "states": states, "rechecked": is_rechecked });
            finding.details.push(Detail::new("closed-set", text).with_value(value));
        }
        let model = self.model;
        let max_steps = self.options.max_steps;
        let trace =
            |found: Violation| Ok(Recorder::new(model, max_steps).trace(&found.run, property, budget));
        to_result(finding, property, model.scope(max_steps), budget, trace)
    }

    fn fault_result(&self, property: &Property, mut finding: Finding<FaultyRun>, budget: &Budget) -> Decided {
        let model = self.model;
        let max_steps = self.options.max_steps;
        let place = finding.violation().and_then(|run| run.place);
        finding.remarks.extend(place.map(|span| fault_position(&model.source, span)));
        let trace = |run| Ok(Recorder::new(model, max_steps).faulty_trace(&run, property, budget));
        to_result(finding, property, model.scope(max_steps), budget, trace)
    }

    /// Decides `goals` by explicit search. A runtime error withdraws all proofs.
    ///
    /// A proof that does not cover all states shows that every run settles the property before any error. If the
    /// search for later errors is inconclusive, the proof stands, and its verdict says so.
    fn search(&self, goals: &[Goal<'_>], budget: &Budget) -> Result<Results, NoStart> {
        let found = verdict::decide(&self.model.system, goals, self.model.rules, &self.options, budget)?;
        let mut pairs = goals.iter().zip(&found.results);
        let complete = pairs.find(|(goal, finding)| finding.is_proved() && goal.covers_all_states());
        let fault = match (found.fault, complete) {
            (Some(run), _) => Finding::violated(run),
            (None, Some((_, proof))) => about_faults(proof),
            (None, None) if found.results.iter().any(Finding::is_proved) => self.search_for_faults(budget)?,
            (None, None) => return Ok((found.results, None)),
        };

        if matches!(fault.status, Ok(Status::Unknown(_))) {
            let mut results = found.results;
            for finding in results.iter_mut().filter(|finding| finding.is_proved()) {
                finding.assumption = Some(Assumption::NoLaterError);
            }
            return Ok((results, None));
        }

        let results = found.results.into_iter().map(|finding| finding.unless_faulty(&fault)).collect();
        Ok((results, Some(fault)))
    }

    /// Searches up to [`MAX_LATER_STATES`] states for a runtime error.
    fn search_for_faults(&self, budget: &Budget) -> Result<Finding<FaultyRun>, NoStart> {
        let LabsModel { system, rules, .. } = self.model;
        // The other processes of a cluster may not have reached this point.
        let max_states = Some(self.options.state_limit().min(MAX_LATER_STATES));
        let options = Options { cluster: None, max_states, ..self.options };
        let found =
            verdict::decide(system, &[Goal::Property(&verdict::always_true())], *rules, &options, budget)?;
        Ok(found.fault.map_or_else(|| about_faults(&found.results[0]), Finding::violated))
    }

    fn sample(&self, goals: &[Goal<'_>], steps: usize, budget: &Budget) -> Result<Results, NoStart> {
        let properties: Vec<model::Property> = written(goals).cloned().collect();
        let simulated =
            simulate(&self.model.system, &properties, self.model.rules, steps, &self.options, budget)?;
        let findings = simulated.properties.into_iter().map(|frequency| Finding {
            details: vec![frequency_detail(&frequency.held, self.options.seed)],
            ..Finding::new(frequency.status)
        });
        Ok((findings.collect(), simulated.fault.map(Finding::violated)))
    }

    fn run_verifier(
        &self,
        goals: &[Goal<'_>],
        verifier: &Verifier<'_>,
        budget: &Budget,
    ) -> Result<Results, NoStart> {
        let replies = self.model.translation(self.options.max_steps).run_verifier(
            verifier,
            goals,
            self.options.max_work,
            budget,
        )?;
        // The formula of an undecided property may still cause a runtime error.
        let is_open = |finding: &Finding<_>| matches!(finding.status, Ok(Status::Unknown(_)));
        let is_partial = replies.fault.is_proved() && replies.properties.iter().any(is_open);
        Ok((replies.properties, (!is_partial).then_some(replies.fault)))
    }
}

/// Restates the result of a search of all states, which has found neither a counterexample nor a runtime error.
fn about_faults(finding: &Finding<Violation>) -> Finding<FaultyRun> {
    finding.clone().map(|_| unreachable!("the search has found no counterexample"))
}

/// The declared properties among `goals`, that is, all except deadlock.
fn written<'a>(goals: &[Goal<'a>]) -> impl Iterator<Item = &'a model::Property> {
    goals.iter().filter_map(|&goal| if let Goal::Property(written) = goal { Some(written) } else { None })
}

/// The fraction of runs in which a property holds, with its Wilson score interval.
fn frequency_detail(held: &[bool], seed: u64) -> Detail {
    let runs = held.len();
    let held = held.iter().filter(|held| **held).count();
    let (low, high) = if runs == 0 {
        (0.0, 1.0)
    } else {
        let n = runs as f64;
        let share = held as f64 / runs as f64;
        let square = QUANTILE * QUANTILE;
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
