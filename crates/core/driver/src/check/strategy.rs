//! The default strategy for a concrete system: its built-in engines take turns, with growing limits.
//!
//! The limits count work and not time, so the same input always gives the same result. Explicit search comes first, so a
//! small model gets a shortest counterexample.
//!
//! If the open properties are known to hold unless there is a runtime error, only the search for that error remains. It gets
//! [`FAULT_TURNS`], since a variable that grows would exhaust every engine.

use std::ops::ControlFlow;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_interface::{
    Decided, EngineRun, Failure, Inclusion, Kind, Model, Options, PropertyId, Reason, Status, Unknown,
    Verdict,
};

use super::Report;
use crate::schedule::{Method, Turn, take_turns};
use crate::select::property;

const TURNS: [Turn<Method>; 13] = [
    Turn::limited(Method::Explicit, 200_000),
    Turn::limited(Method::Random, 100_000),
    Turn::limited(Method::Diagrams, 1 << 19),
    Turn::limited(Method::Ic3, 1 << 21),
    Turn::limited(Method::Explicit, 1_000_000),
    Turn::limited(Method::Diagrams, 1 << 22),
    Turn::limited(Method::Ic3, 1 << 24),
    Turn::limited(Method::Random, 1_000_000),
    Turn::limited(Method::Diagrams, 1 << 25),
    Turn::limited(Method::Ic3, 1 << 26),
    Turn::full(Method::Explicit),
    Turn::limited(Method::Diagrams, 1 << 27),
    Turn::limited(Method::Ic3, 1 << 28),
];

/// The turns for runtime errors, once they are the only obstacle to a proof.
const FAULT_TURNS: [Turn<Method>; 5] = [
    Turn::limited(Method::Random, 100_000),
    Turn::limited(Method::Diagrams, 1 << 19),
    Turn::limited(Method::Ic3, 1 << 21),
    Turn::limited(Method::Explicit, 1_000_000),
    Turn::limited(Method::Diagrams, 1 << 22),
];

/// The turns for a comparison of two systems, which the symbolic engines do not support.
const COMPARISON_TURNS: [Turn<Method>; 5] = [
    Turn::limited(Method::Explicit, 10_000),
    Turn::limited(Method::Compositional, 1 << 22),
    Turn::limited(Method::Explicit, 1_000_000),
    Turn::limited(Method::Compositional, 1 << 26),
    Turn::full(Method::Explicit),
];

/// Whether the strategy applies. An option of explicit search selects that engine.
pub(super) fn applies(model: &dyn Model, options: &Options<'_>) -> bool {
    let Options { max_states, simulate, reduction, cluster, .. } = options;
    model.engines().first() == Some(&Method::Explicit.name())
        && (max_states.is_none() && simulate.is_none() && reduction.is_none() && cluster.is_none())
}

fn reason(decided: &Decided) -> Option<Reason> {
    match &decided.as_ref().ok()?.status {
        Status::Unknown { unknown } => Some(unknown.reason),
        _ => None,
    }
}

/// The progress on one property.
struct Task {
    id: PropertyId,
    is_about_faults: bool,
    result: Option<Decided>,
    /// The latest turn of each engine.
    attempts: Vec<EngineRun>,
    /// The time of the turns so far.
    elapsed: Duration,
}

impl Task {
    fn is_open(&self) -> bool {
        let is_limited = |result| matches!(reason(result), Some(Reason::StateLimit | Reason::MemoryLimit));
        self.result.as_ref().is_none_or(is_limited)
    }

    /// Whether a limit has prevented nothing but the proof that there is no runtime error.
    fn awaits_faults(&self) -> bool {
        self.is_open() && matches!(&self.result, Some(Ok(result)) if result.holds_unless_faulty)
    }

    fn verdict(&self) -> Verdict {
        if let Some(Ok(result)) = &self.result { result.verdict() } else { Verdict::Unknown }
    }

    /// Replaces the reason why the result is unknown.
    fn give_up(&mut self, why: Unknown) {
        let Some(Ok(result)) = &mut self.result else { return };
        assert_eq!(result.verdict(), Verdict::Unknown, "a verdict is final");
        for run in &mut result.engines {
            run.unknown = Some(why.clone());
        }
        result.status = why.into();
        result.elapsed = self.elapsed;
    }

    /// Records the result of a turn.
    fn update(&mut self, Turn { method, work }: Turn<Method>, mut new: Decided) {
        let why = reason(&new);
        if let Ok(result) = &mut new {
            self.elapsed += result.elapsed;
            result.elapsed = self.elapsed;
            if !matches!(why, Some(Reason::TimeLimit | Reason::Interrupted | Reason::Unsupported)) {
                self.attempts.retain(|earlier| result.engines.iter().all(|run| run.engine != earlier.engine));
                for mut run in result.engines.iter().cloned() {
                    // The limit of a turn is neither the user's nor the default.
                    if let Some(unknown) = run.unknown.as_mut().filter(|_| work.is_some()) {
                        unknown.text = unknown.text.replace("(--max-states)", "in its last turn");
                    }
                    self.attempts.push(run);
                }
            }
        }
        let is_better = match why {
            None => self.result.as_ref().is_none_or(|known| reason(known).is_some()),
            Some(Reason::RuntimeError | Reason::Bounded) => self.is_open() && method != Method::Random,
            Some(_) => self.is_open() && method == Method::Explicit,
        };
        if !is_better {
            return;
        }

        match why.and_then(Reason::stop) {
            // The turn may have been stopped before it could repeat the proof.
            Some(stop) if self.awaits_faults() => self.give_up(Unknown::unless_faulty(&stop.into())),
            _ => self.result = Some(new),
        }
    }

    /// Returns the result. If a limit was reached, it lists how far each engine came.
    fn finish(self) -> Decided {
        let Some(mut decided) = self.result else {
            unreachable!("the first turn gives every property a result")
        };
        if matches!(reason(&decided), Some(Reason::StateLimit | Reason::MemoryLimit | Reason::TimeLimit))
            && self.attempts.len() > 1
            && let Ok(result) = &mut decided
        {
            result.engines = self.attempts;
        }
        decided
    }
}

/// Returns one result for each property of `group`. `run` runs one engine on some of them. Verdicts go to `report`
/// before the next turn begins, and interim results at once.
pub(super) fn decide(
    model: &dyn Model,
    group: &[PropertyId],
    options: &Options<'_>,
    report: Report<'_>,
    run: impl Fn(Method, &Options<'_>, &[PropertyId], Report<'_>) -> Result<Vec<Decided>, Failure>,
) -> Result<Vec<Decided>, Failure> {
    let mut table = &TURNS[..];
    let mut tasks = Vec::new();
    for &id in group {
        let property = property(model, id)?;
        if property.kind == Kind::Equivalence {
            table = &COMPARISON_TURNS;
        }
        let is_about_faults = property.inclusion == Inclusion::IfViolated;
        tasks.push(Task { id, is_about_faults, result: None, attempts: Vec::new(), elapsed: Duration::ZERO });
    }

    // Whether a symbolic engine supports one of the open properties, or has not been tried yet.
    let mut is_supported = true;
    take_turns::<_, _, Failure>(table, |turn| {
        if !is_supported && turn.work.is_some() {
            return Ok(ControlFlow::Continue(()));
        }

        // Every engine must get the chance to report a runtime error.
        let mut due = tasks.iter_mut().filter(|task| task.is_open() || task.is_about_faults).collect_vec();
        let ids = due.iter().map(|task| task.id).collect_vec();
        let found = run(turn.method, &turn.options(options, model.agents()), &ids, &mut |id, result| {
            if result.stop().is_some() {
                report(id, result);
            }
        })?;

        if turn.method == Method::Diagrams {
            let open = due.iter().zip(&found).filter(|(task, _)| task.is_open());
            is_supported =
                open.filter_map(|(_, new)| reason(new)).any(|reason| reason != Reason::Unsupported);
        }
        for (task, new) in due.iter_mut().zip(found) {
            task.update(turn, new);
        }

        if !due.iter().any(|task| task.is_open()) {
            return Ok(ControlFlow::Break(()));
        }
        for task in due {
            if let Some(decided @ Ok(result)) = &task.result
                && reason(decided).is_none()
            {
                report(task.id, result.clone());
            }
        }

        settle_faults(&mut tasks, options, |turn, options, id| {
            let mut found = run(turn.method, &turn.options(options, model.agents()), &[id], &mut |_, _| {})?;
            Ok(found.remove(0))
        })
    })?;
    Ok(tasks.into_iter().map(Task::finish).collect())
}

/// Searches for runtime errors if all open properties await that, and then ends the strategy.
/// `run` takes one turn on one property.
fn settle_faults(
    tasks: &mut [Task],
    options: &Options<'_>,
    run: impl Fn(Turn<Method>, &Options<'_>, PropertyId) -> Result<Decided, Failure>,
) -> Result<ControlFlow<()>, Failure> {
    let (mut faults, mut open): (Vec<_>, Vec<_>) = tasks.iter_mut().partition(|task| task.is_about_faults);
    open.retain(|task| task.is_open());
    let is_due = !open.is_empty() && open.iter().all(|task| task.awaits_faults());
    let Some(fault) = faults.pop().filter(|_| is_due) else { return Ok(ControlFlow::Continue(())) };

    let earlier = fault.elapsed;
    let text = "the default limit of work was reached; --max-states or --engine searches further";
    let mut limit = Unknown::new(Reason::WorkLimit, text);
    for turn in FAULT_TURNS {
        if fault.verdict() != Verdict::Unknown {
            break;
        }
        let found = run(turn, options, fault.id)?;
        if let Some(stop @ (Stop::Time | Stop::Interrupted)) = reason(&found).and_then(Reason::stop) {
            limit = stop.into();
            break;
        }
        fault.update(turn, found);
    }

    for task in open {
        task.elapsed += fault.elapsed - earlier;
        match fault.verdict() {
            Verdict::Proved => {
                let turn = Turn::full(Method::Explicit);
                task.update(turn, run(turn, &Options { is_fault_free: true, ..*options }, task.id)?);
            }
            Verdict::Violated => task.give_up(Unknown::runtime_error()),
            Verdict::Unknown => task.give_up(Unknown::unless_faulty(&limit)),
        }
    }
    if fault.verdict() == Verdict::Unknown {
        fault.give_up(limit);
    }
    Ok(ControlFlow::Break(()))
}

#[cfg(test)]
mod tests {
    use paramcheck_base::index::Idx;
    use paramcheck_interface::{CheckResult, Extent, Property, Scope, Settings};

    use super::*;

    #[test]
    fn only_a_full_turn_cites_the_option() {
        let elapsed = Duration::ZERO;
        let limit = Unknown::state_limit(7);
        let property = Property::new("deadlock", Kind::Error, "", Inclusion::Default);
        let scope = Scope::new(Extent::System, &Settings::default());
        let mut result = CheckResult::new(property, scope, limit.clone().into());
        let engine = Method::Explicit.name().to_owned();
        result.engines.push(EngineRun { engine, verdict: Verdict::Unknown, unknown: Some(limit), elapsed });

        let mut task = Task {
            id: PropertyId::new(0),
            is_about_faults: false,
            result: None,
            attempts: Vec::new(),
            elapsed,
        };
        for turn in [Turn::limited(Method::Explicit, 7), Turn::full(Method::Explicit)] {
            task.update(turn, Ok(result.clone()));
            let text = &task.attempts[0].unknown.as_ref().unwrap().text;
            assert_eq!(text.contains("--max-states"), turn.work.is_none(), "{text}");
        }
    }
}
