//! The default strategy for a concrete system: its engines take turns, with growing limits.
//!
//! Take an invariant of a system with 10⁹ states. Explicit search gives up after 200,000 states, and random runs find no violation.
//! Decision diagrams come next. If they prove the invariant, no further turn is taken. Otherwise IC3 and a search by novelty follow,
//! and then all engines get larger limits. In a system with many agents, explicit search gets fewer states, above all in its first turn.
//!
//! The limits count work and not time, so the same input always gives the same result. Explicit search comes first, so a
//! small model gets a shortest counterexample. A larger one is also searched by novelty, which gets much deeper.
//! That has less to add if breadth-first search [gets deep](DEEP_SEARCH) by itself.
//!
//! Each property pays for every turn that fails on it, and the properties of one model usually need the same engine. So if
//! there are [many](MANY_PROPERTIES), the first one takes the first turns alone. A symbolic engine that proves it goes on to
//! the others, with a larger limit after each turn that has given a proof.
//!
//! If the open properties are known to hold unless there is a runtime error, only the search for that error remains. It gets
//! [`FAULT_TURNS`], since a variable that grows would exhaust every engine.
//!
//! A symbolic engine needs a second search to exclude runtime errors. A long turn skips that search if the engine can decide none of the
//! properties. If any engine proves that there is no runtime error, explicit search repeats its proofs with that premise.
//!
//! The counterexamples that a symbolic engine finds for the other properties wait for the first turn of explicit search. That turn is
//! taken even if the initial states alone exceed its limit, since it may still find a counterexample.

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

const TURNS: [Turn<Method>; 17] = [
    Turn::limited(Method::Explicit, 200_000),
    Turn::limited(Method::Random, 100_000),
    Turn::limited(Method::Diagrams, 1 << 19),
    Turn::limited(Method::Ic3, 1 << 21),
    Turn::limited(Method::Z3, 1),
    FIRST_NOVELTY,
    Turn::limited(Method::Explicit, 8_000_000),
    Turn::limited(Method::Diagrams, 1 << 22),
    Turn::limited(Method::Ic3, 1 << 24),
    Turn::limited(Method::Z3, 3),
    Turn::limited(Method::Random, 1_000_000),
    Turn::limited(Method::Novelty, 2_000_000),
    Turn::limited(Method::Diagrams, 1 << 25),
    Turn::limited(Method::Ic3, 1 << 26),
    Turn::full(Method::Explicit),
    Turn::limited(Method::Diagrams, 1 << 27),
    Turn::limited(Method::Ic3, 1 << 28),
];

/// The first search by novelty. It costs twice as much as the first turn of explicit search.
const FIRST_NOVELTY: Turn<Method> = Turn::limited(Method::Novelty, 100_000);

/// The replacement of [`FIRST_NOVELTY`] after a deep search. A bug that it misses is left to the later turns.
const BRIEF_NOVELTY: Turn<Method> = Turn::limited(Method::Novelty, 10_000);

/// The depth from which a breadth-first search counts as deep. Novelty needs its whole turn for scenarios of about 20 steps,
/// and such a search has covered them, unless they follow a long setup.
const DEEP_SEARCH: usize = 30;

/// The value of `--skip` that keeps [`FIRST_NOVELTY`] after a deep search.
pub const BRIEF_NOVELTY_SWITCH: &str = "explicit/brief-novelty";

/// The number of [`TURNS`] in which each built-in engine runs once.
const FIRST_ROUND: usize = 4;

/// The turn that keeps easy properties from following a hard one to a symbolic engine.
const BRIEF_TURN: Turn<Method> = Turn::limited(Method::Explicit, 10_000);

/// The number of properties from which it pays to find the right engine on one of them.
const MANY_PROPERTIES: usize = 8;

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
    /// Whether it is an invariant or an error. A search by novelty does not help with the others.
    is_about_states: bool,
    result: Option<Decided>,
    /// The latest turn of each engine.
    attempts: Vec<EngineRun>,
    /// The time of the turns so far.
    elapsed: Duration,
    /// The turns that it has taken ahead of the table.
    early_turns: Vec<Turn<Method>>,
    is_reported: bool,
}

impl Task {
    fn new(id: PropertyId, is_about_faults: bool) -> Self {
        Task {
            id,
            is_about_faults,
            is_about_states: true,
            result: None,
            attempts: Vec::new(),
            elapsed: Duration::ZERO,
            early_turns: Vec::new(),
            is_reported: false,
        }
    }

    /// Whether `turn` may still give it a verdict.
    fn needs(&self, turn: Turn<Method>) -> bool {
        let covers = |early: &Turn<Method>| early.method == turn.method && early.work >= turn.work;
        let applies = self.is_about_states || turn.method != Method::Novelty;
        applies && self.is_open() && !self.early_turns.iter().any(covers)
    }

    fn is_open(&self) -> bool {
        let is_limited = |result| matches!(reason(result), Some(Reason::StateLimit | Reason::MemoryLimit));
        self.result.as_ref().is_none_or(is_limited)
    }

    /// Whether a limit has prevented nothing but the proof that there is no runtime error.
    fn awaits_faults(&self) -> bool {
        self.is_open() && matches!(&self.result, Some(Ok(result)) if result.holds_unless_faulty)
    }

    /// Whether a breadth-first search has covered all runs of [`DEEP_SEARCH`] steps.
    fn is_searched_deeply(&self) -> bool {
        matches!(&self.result, Some(Ok(result)) if result.searched_depth >= Some(DEEP_SEARCH))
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
            // A search by novelty has the name of explicit search, whose own limit says more.
            let is_stopped =
                matches!(why, Some(Reason::TimeLimit | Reason::Interrupted | Reason::Unsupported));
            if !is_stopped && method != Method::Novelty {
                self.attempts.retain(|earlier| result.engines.iter().all(|run| run.engine != earlier.engine));
                for mut run in result.engines.iter().cloned() {
                    // The limit of a turn is neither the user's nor the default.
                    if work.is_some()
                        && let Some(unknown) = run.unknown.as_mut()
                    {
                        unknown.replace_max_states("in its last turn");
                    }
                    self.attempts.push(run);
                }
            }
        }

        let replaces_result = match why {
            None => self.result.as_ref().is_none_or(|known| reason(known).is_some()),
            // These reasons close the task, which a mere sample of the runs must not do.
            Some(Reason::RuntimeError | Reason::Bounded) => {
                self.is_open() && !matches!(method, Method::Random | Method::Novelty)
            }
            // If another engine gives up, the task must stay open for the next one.
            Some(_) => self.is_open() && method == Method::Explicit,
        };
        if !replaces_result {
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
        let is_about_states = matches!(property.kind, Kind::Error | Kind::Invariant);
        tasks.push(Task { is_about_states, ..Task::new(id, is_about_faults) });
    }

    let take = |turn: Turn<Method>, ids: &[PropertyId], report: Report<'_>| {
        run(turn.method, &turn.options(options, model.agents()), ids, &mut |id, result| {
            if result.stop().is_some() {
                report(id, result);
            }
        })
    };
    if table == TURNS && tasks.iter().filter(|task| !task.is_about_faults).count() >= MANY_PROPERTIES {
        follow_first_proof(&mut tasks, report, take)?;
    }

    // Z3 only replaces the symbolic engines, which need bounds.
    let has_z3 = model.has_unbounded_integers() && model.checker(Method::Z3.name(), options).is_ok();
    // Whether a symbolic engine supports one of the open properties, or has not been tried yet.
    let mut is_supported = true;
    take_turns::<_, _, Failure>(table, |turn| {
        let is_useful = match turn.method {
            Method::Z3 => has_z3 && !is_supported,
            // Without another engine to alternate with, a limited turn would only repeat a part of the full one.
            Method::Explicit => is_supported || has_z3 || turn.work.is_none(),
            // Bounded runs are searched by their length.
            Method::Novelty => options.max_steps.is_none(),
            _ => is_supported,
        };
        let is_some_ahead = tasks.iter().any(|task| task.is_open() && !task.needs(turn));
        let mut due = due(&mut tasks, turn);
        if !is_useful || due.is_empty() {
            return Ok(ControlFlow::Continue(()));
        }

        let turn = shortened(turn, &due, options);
        let found = take(turn, &ids(&due), report)?;
        if turn.method == Method::Diagrams {
            let open = due.iter().zip(&found).filter(|(task, _)| task.is_open());
            // A task that has taken this turn early is missing here, and may well be supported.
            is_supported = is_some_ahead
                || open.filter_map(|(_, new)| reason(new)).any(|reason| reason != Reason::Unsupported);
        }
        for (task, new) in due.iter_mut().zip(found) {
            task.update(turn, new);
        }

        if !tasks.iter().any(Task::is_open) {
            return Ok(ControlFlow::Break(()));
        }
        report_verdicts(&mut tasks, report);

        settle_faults(&mut tasks, options, |turn, options, id| {
            let mut found = run(turn.method, &turn.options(options, model.agents()), &[id], &mut |_, _| {})?;
            Ok(found.remove(0))
        })
    })?;
    Ok(tasks.into_iter().map(Task::finish).collect())
}

/// Returns the turn that the tasks which are `due` take in place of `turn`.
fn shortened(turn: Turn<Method>, due: &[&mut Task], options: &Options<'_>) -> Turn<Method> {
    let is_skipped = options.skip.is_some_and(|list| list.split(',').contains(&BRIEF_NOVELTY_SWITCH));
    let is_deep = due.iter().all(|task| !task.is_open() || task.is_searched_deeply());
    if turn == FIRST_NOVELTY && is_deep && !is_skipped { BRIEF_NOVELTY } else { turn }
}

/// Reports each verdict once.
fn report_verdicts(tasks: &mut [Task], report: Report<'_>) {
    for task in tasks.iter_mut().filter(|task| !task.is_reported) {
        if let Some(decided @ Ok(result)) = &task.result
            && reason(decided).is_none()
        {
            report(task.id, result.clone());
            task.is_reported = true;
        }
    }
}

/// Gives the first property the first round. If a symbolic engine proves it, that takes its further turns on all
/// properties, until one has no new proof. `take` runs one turn.
fn follow_first_proof(
    tasks: &mut [Task],
    report: Report<'_>,
    take: impl Fn(Turn<Method>, &[PropertyId], Report<'_>) -> Result<Vec<Decided>, Failure>,
) -> Result<(), Failure> {
    let Some(first) = tasks.iter().position(|task| !task.is_about_faults) else { return Ok(()) };
    let first_id = tasks[first].id;
    let mut prover = None;
    for &turn in &TURNS[..FIRST_ROUND] {
        let due = tasks.iter_mut().filter(|task| task.id == first_id || task.is_about_faults).collect_vec();
        let found = take(turn, &ids(&due), report)?;
        for (task, new) in due.into_iter().zip(found) {
            task.early_turns.push(turn);
            task.update(turn, new);
        }
        if !tasks[first].is_open() {
            prover = (tasks[first].verdict() == Verdict::Proved).then_some(turn.method);
            break;
        }
    }
    report_verdicts(tasks, report);
    let Some(method @ (Method::Diagrams | Method::Ic3)) = prover else { return Ok(()) };

    let further = TURNS[FIRST_ROUND..].iter().copied().filter(|turn| turn.method == method);
    for turn in std::iter::once(BRIEF_TURN).chain(further) {
        let due = due(tasks, turn);
        if due.is_empty() {
            break;
        }

        let found = take(turn, &ids(&due), report)?;
        let mut has_new_proof = false;
        for (task, new) in due.into_iter().zip(found) {
            // A counterexample waits for explicit search, which may find a shorter one.
            let is_violated = new.as_ref().is_ok_and(|result| result.verdict() == Verdict::Violated);
            if is_violated && turn != BRIEF_TURN && task.needs(TURNS[0]) {
                continue;
            }
            task.early_turns.push(turn);
            task.update(turn, new);
            has_new_proof |= task.verdict() == Verdict::Proved && !task.is_about_faults;
        }
        report_verdicts(tasks, report);
        if !has_new_proof && turn != BRIEF_TURN {
            break;
        }
    }
    Ok(())
}

/// Returns the tasks that take part in `turn`, if any needs it. Every engine must get the chance to report a runtime error.
fn due(tasks: &mut [Task], turn: Turn<Method>) -> Vec<&mut Task> {
    if !tasks.iter().any(|task| task.needs(turn)) {
        return Vec::new();
    }
    tasks.iter_mut().filter(|task| task.needs(turn) || task.is_about_faults).collect()
}

fn ids(tasks: &[&mut Task]) -> Vec<PropertyId> {
    tasks.iter().map(|task| task.id).collect()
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
    if !is_due {
        return Ok(ControlFlow::Continue(()));
    }
    let Some(fault) = faults.pop() else { return Ok(ControlFlow::Continue(())) };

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
                // The earlier result is unknown, so the search is repeated, now without looking for runtime errors.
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

        let mut task = Task::new(PropertyId::new(0), false);
        for turn in [Turn::limited(Method::Explicit, 7), Turn::full(Method::Explicit)] {
            task.update(turn, Ok(result.clone()));
            let text = &task.attempts[0].unknown.as_ref().unwrap().text;
            assert_eq!(text.contains("--max-states"), turn.work.is_none(), "{text}");
        }
    }

    #[test]
    fn the_option_is_replaced_within_a_longer_text() {
        let mut unknown = Unknown::state_limit(7).quoted("`fault` is unknown (", ")");
        unknown.replace_max_states("in its last turn");
        assert_eq!(unknown.text, "`fault` is unknown (the limit of 7 states was reached in its last turn)");
        assert!(!unknown.cites_max_states());
    }
}
