//! Runs several engines in parallel and combines their results.

use std::thread;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Instant, STACK_BYTES};
use paramcheck_interface::{
    Assumption, Bug, CheckResult, Checker, Decided, EngineRun, Failure, Inclusion, Model, Options,
    PropertyId, Reason, Status, Unknown, Verdict,
};

use super::Report;
use super::{ALL_ENGINES, strategy};
use crate::load::no_such_value;
use crate::select::property;

/// The engines selected for one call to `check`.
pub(super) struct Engines<'a> {
    /// The engine that runs on the caller's thread. It keeps its caches between groups.
    first: Engine<'a>,
    /// The names of the other engines. A checker cannot move between threads, so these are recreated for each
    /// group.
    others: Vec<&'static str>,
    options: Options<'a>,
    /// Whether the default [`strategy`] chooses the engines.
    has_strategy: bool,
    /// Whether some engine has found a runtime error.
    has_fault: bool,
}

struct Engine<'a> {
    name: &'static str,
    checker: Box<dyn Checker + 'a>,
}

impl<'a> Engines<'a> {
    pub(super) fn new(
        model: &'a dyn Model,
        requested: &[&str],
        options: &Options<'a>,
    ) -> Result<Self, Failure> {
        if model.family().is_some() && (options.max_steps.is_some() || options.simulate.is_some()) {
            let help = "select one, as in `--size 4`";
            return Err(Failure::invalid("--max-steps applies to fixed sizes", help));
        }

        let options = &Options { is_engine_free: requested.is_empty(), ..*options };
        let available = model.engines();
        if let Some(name) = requested.iter().find(|name| **name != ALL_ENGINES && !available.contains(name)) {
            let possible = available.iter().copied().chain([ALL_ENGINES]);
            return Err(no_such_value(format!("this model has no engine `{name}`"), possible));
        }
        let wants_all = requested.contains(&ALL_ENGINES);
        let mut engines = Vec::new();
        for (position, name) in available.into_iter().enumerate() {
            let is_required =
                requested.contains(&name) || position == 0 && (wants_all || requested.is_empty());
            if is_required || wants_all {
                match model.checker(name, options) {
                    Ok(checker) => engines.push(Engine { name, checker }),
                    Err(Failure::Input(_)) if !is_required => {}
                    Err(failure) => return Err(failure),
                }
            }
        }
        let mut engines = engines.into_iter();
        let first = engines.next().ok_or_else(|| Bug::new("the model has no engine"))?;
        let has_strategy = requested.is_empty() && strategy::applies(model, options);
        Ok(Engines {
            first,
            others: engines.map(|engine| engine.name).collect(),
            options: *options,
            has_strategy,
            has_fault: false,
        })
    }

    /// Runs all engines, and returns one combined result for each property of `group`.
    pub(super) fn decide(
        &mut self,
        model: &dyn Model,
        group: &[PropertyId],
        budget: &Budget,
        report: Report<'_>,
    ) -> Result<Vec<Decided>, Failure> {
        let mut results = self.run(model, group, budget, &mut |id, result| {
            // A conditional proof may still be withdrawn.
            if result.scope.assumption != Some(Assumption::NoOverflow) {
                report(id, result);
            }
        })?;
        self.has_fault |= results.iter().flatten().any(is_fault);
        if self.has_fault {
            results.iter_mut().flatten().for_each(withdraw_conditional_proof);
        }
        Ok(results)
    }

    fn run(
        &mut self,
        model: &dyn Model,
        group: &[PropertyId],
        budget: &Budget,
        report: Report<'_>,
    ) -> Result<Vec<Decided>, Failure> {
        let Engines { first, others, options, has_strategy, .. } = self;
        if *has_strategy {
            return strategy::decide(model, group, options, report, |method, options, open, interim| {
                let name = method.name();
                Engine { name, checker: model.checker(name, options)? }.decide(model, open, budget, interim)
            });
        }
        if others.is_empty() {
            return first.decide(model, group, budget, report);
        }
        // No result is final before all engines agree.
        let run = |name| {
            Engine { name, checker: model.checker(name, options)? }.decide(
                model,
                group,
                budget,
                &mut |_, _| {},
            )
        };
        let by_engine: Result<Vec<_>, Failure> = thread::scope(|scope| {
            let spawn =
                |&name| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, move || run(name));
            let threads = others.iter().map(spawn).collect_vec();
            let mut by_engine = vec![first.decide(model, group, budget, &mut |_, _| {})?];
            for thread in threads {
                let thread = thread.map_err(|_| Failure::Stopped(paramcheck_base::limits::Stop::Memory))?;
                by_engine.push(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?);
            }
            Ok(by_engine)
        });
        let by_engine = by_engine?;
        if let Some(bug) = proof_despite_fault(&by_engine) {
            return Ok(group.iter().map(|_| Err(bug.clone())).collect());
        }
        let mut columns = by_engine.into_iter().map(Vec::into_iter).collect_vec();
        Ok(group.iter().map(|_| combine(columns.iter_mut().filter_map(Iterator::next))).collect())
    }
}

impl Engine<'_> {
    fn decide(
        &mut self,
        model: &dyn Model,
        group: &[PropertyId],
        budget: &Budget,
        report: Report<'_>,
    ) -> Result<Vec<Decided>, Failure> {
        let begin = Instant::now();
        let report = &mut |id, mut result| {
            attribute(&mut result, self.name, begin);
            report(id, result);
        };

        let mut by_engine = match self.checker.decide_and_report(group, budget, report) {
            Err(Failure::Stopped(stop)) => {
                let scope = model.summary().scope;
                let stopped =
                    |property| CheckResult::new(property, scope.clone(), Unknown::from(stop).into());
                group.iter().map(|&id| property(model, id).cloned().map(stopped)).collect()
            }
            other => other?,
        };

        if by_engine.len() != group.len() {
            return Err(
                Bug::new(format!("the engine `{}` returned the wrong number of results", self.name)).into()
            );
        }

        for (result, &id) in
            by_engine.iter_mut().zip(group).filter_map(|(decided, id)| Some((decided.as_mut().ok()?, id)))
        {
            if result.property.name != property(model, id)?.name {
                return Err(Bug::new(format!(
                    "the engine `{}` returned a result for the wrong property",
                    self.name
                ))
                .into());
            }
            attribute(result, self.name, begin);
        }

        Ok(by_engine)
    }
}

/// Records that `result` comes from the engine `name`, which started at `begin`. If that has passed the property on to
/// another engine, the result already names the latter.
fn attribute(result: &mut CheckResult, name: &str, begin: Instant) {
    if result.elapsed.is_zero() {
        result.elapsed = begin.elapsed();
    }
    let unknown = match &result.status {
        Status::Unknown { unknown } => Some(unknown.clone()),
        _ => None,
    };
    let engine = result.engines.pop().map_or_else(|| name.to_owned(), |run| run.engine);
    let verdict = result.verdict();
    result.engines = vec![EngineRun { engine, verdict, unknown, elapsed: result.elapsed }];
}

/// Whether `result` reports a reachable runtime error.
fn is_fault(result: &CheckResult) -> bool {
    result.property.inclusion == Inclusion::IfViolated && result.trace().is_some()
}

/// Makes `result` unknown if it is a proof that disregards overflows.
fn withdraw_conditional_proof(result: &mut CheckResult) {
    if result.scope.assumption.take_if(|assumption| *assumption == Assumption::NoOverflow).is_none() {
        return;
    }
    result.status = Unknown::runtime_error().into();
    for run in result.engines.iter_mut().filter(|run| run.verdict == Verdict::Proved) {
        run.verdict = Verdict::Unknown;
        run.unknown = Some(Unknown::runtime_error());
    }
}

/// Detects a contradiction: one engine finds a runtime error, and another engine misses it and proves a
/// property.
///
/// An engine whose own result for runtime errors is inconclusive is exempt, because some proofs need only a
/// part of the state space.
fn proof_despite_fault(by_engine: &[Vec<Decided>]) -> Option<Bug> {
    let fault = by_engine.iter().flatten().flatten().find(|result| is_fault(result))?;
    let admits_fault = |result: &CheckResult| {
        let is_open =
            matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::Inconclusive);
        is_fault(result) || is_open && result.property.inclusion == Inclusion::IfViolated
    };
    let others = by_engine.iter().filter(|results| !results.iter().flatten().any(admits_fault));
    let proof = others.flatten().flatten().find(|result| result.verdict() == Verdict::Proved)?;
    let prover = &proof.engines.first()?.engine;
    let finder = &fault.engines.first()?.engine;
    let name = &proof.property.name;
    Some(Bug::new(format!(
        "the engines contradict each other: {prover} proves `{name}`, {finder} finds a runtime error"
    )))
}

/// Combines the engines' results for one property: returns the first conclusive result, with every engine's
/// outcome attached. A proof together with a counterexample is a [`Bug`].
fn combine(by_engine: impl Iterator<Item = Decided>) -> Decided {
    let mut results: Vec<CheckResult> = by_engine.try_collect()?;
    let runs = results.iter().flat_map(|result| result.engines.clone()).collect_vec();
    let with = |verdict| runs.iter().find(|run| run.verdict == verdict);
    if let (Some(proof), Some(violation), Some(result)) =
        (with(Verdict::Proved), with(Verdict::Violated), results.first())
    {
        let name = &result.property.name;
        let proof = &proof.engine;
        let violation = &violation.engine;
        let details = results.iter().flat_map(|result| &result.details);
        let details = details.map(|detail| format!("{}: {}", detail.key, detail.text));
        return Err(Bug {
            message: format!(
                "the engines contradict each other: {proof} proves `{name}`, {violation} refutes it"
            ),
            transcript: details.chain(results.iter().map(|result| result.transcript.clone())).join("\n"),
        });
    }
    let best = results.iter().position(|result| result.verdict() != Verdict::Unknown).unwrap_or(0);
    let result = results.drain(..).nth(best).ok_or_else(|| Bug::new("no engine has run"))?;
    Ok(CheckResult { engines: runs, ..result })
}

#[cfg(test)]
mod tests {
    use paramcheck_interface::{CheckedBy, Extent, Kind, Proof, Property, Scope, Settings, Trace};

    use super::*;

    fn result(engine: &str, status: Status) -> Decided {
        let property = Property::new("p", Kind::Error, "", Inclusion::Default);
        let result = CheckResult::new(property, Scope::new(Extent::System, &Settings::default()), status);
        let engine = engine.to_owned();
        let verdict = result.verdict();
        Ok(CheckResult {
            engines: vec![EngineRun { engine, verdict, unknown: None, elapsed: result.elapsed }],
            ..result
        })
    }

    fn violated() -> Status {
        Trace::new("", Settings::default(), Vec::new()).into()
    }

    #[test]
    fn a_conclusive_result_wins_and_a_contradiction_is_a_bug() {
        let unknown = || result("a", Unknown::state_limit(1).into());
        let proved = || result("b", Proof::new("", CheckedBy::None).into());
        let combined = combine([unknown(), proved()].into_iter()).unwrap();
        assert_eq!((combined.verdict(), combined.engines.len()), (Verdict::Proved, 2));
        let bug = combine([unknown(), proved(), result("c", violated())].into_iter()).unwrap_err();
        assert_eq!(bug.message, "the engines contradict each other: b proves `p`, c refutes it");
        assert_eq!(combine([proved(), Err(Bug::new("forged"))].into_iter()).unwrap_err().message, "forged");
    }
}
