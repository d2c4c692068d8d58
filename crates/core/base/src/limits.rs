//! Resource limits: time, memory, work and interruption. Reaching a limit yields an error value, never an
//! abort.
//!
//! Long loops call [`Budget::check`] periodically. The check fails once the deadline has passed, the command
//! line's supervisor has triggered the [`StopSwitch`], or its Ctrl-C handler has set the budget's flag. This
//! module only reads the clock; the owner of the switch measures memory use.
//!
//! A computation can also be bounded by an amount of work ([`Budget::with_work`]), so that it stops at the
//! same point on every machine.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The clock of the standard library, or that of the browser in WebAssembly, where the former panics.
pub use web_time::Instant;

/// The stack size of a thread that loads or checks a model, in bytes. Formulas and terms are traversed recursively,
/// and the deepest valid ones must fit in an unoptimized build too.
pub const STACK_BYTES: usize = 64 << 20;

/// The reason why a computation stopped without a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stop {
    /// The time limit was reached.
    Time,
    /// The memory limit was reached.
    Memory,
    /// The run was interrupted (Ctrl-C).
    Interrupted,
    /// The work limit of a part of the run was reached.
    Work,
    /// One of the processes of a distributed run cannot continue.
    Lost,
}

impl Stop {
    /// All reasons, in the order of their codes.
    pub const ALL: [Stop; 5] = [Stop::Time, Stop::Memory, Stop::Interrupted, Stop::Work, Stop::Lost];

    /// Returns a nonzero code for passing the reason to other threads and processes.
    pub fn code(self) -> u8 {
        self as u8 + 1
    }

    /// Returns the reason with this [`code`](Stop::code), or `None` for 0 and unknown codes.
    pub fn of_code(code: u8) -> Option<Stop> {
        Stop::ALL.get(usize::from(code.checked_sub(1)?)).copied()
    }
}

impl std::fmt::Display for Stop {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Stop::Time => "the time limit was reached",
            Stop::Memory => "the memory limit was reached",
            Stop::Interrupted => "interrupted",
            Stop::Work => "the work limit was reached",
            Stop::Lost => "a process of the run was lost",
        })
    }
}

/// A switch that stops a run from another thread. Clones share the switch, and the first reason is kept.
#[derive(Clone, Debug, Default)]
pub struct StopSwitch(Arc<AtomicU8>);

impl StopSwitch {
    /// Stops every run whose budget has this switch.
    pub fn stop(&self, reason: Stop) {
        let _ = self.0.compare_exchange(0, reason.code(), Ordering::Relaxed, Ordering::Relaxed);
    }

    /// Returns the reason, if the switch has been triggered.
    pub fn reason(&self) -> Option<Stop> {
        Stop::of_code(self.0.load(Ordering::Relaxed))
    }
}

/// The current phase of a run and its verdicts so far, for an observer in another thread. Clones share this
/// state.
#[derive(Clone, Debug, Default)]
pub struct Progress(Arc<SharedProgress>);

#[derive(Debug, Default)]
struct SharedProgress {
    phase: AtomicU8,
    count: AtomicU64,
    turn: Mutex<Option<(&'static str, usize)>>,
    outcomes: Mutex<BTreeMap<String, Outcome>>,
}

/// A verdict other than *unknown*, without its evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The property holds.
    Proved,
    /// The property has a counterexample.
    Violated,
}

/// A phase of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// No phase has begun yet.
    Starting,
    /// Searching for a proof. The count is the number of configurations built.
    Proving,
    /// Rechecking a certificate.
    Certifying,
    /// Exploring an instance. The count is the number of states.
    Exploring,
    /// Listing instances. The count is the number of instances.
    Listing,
    /// Running a symbolic engine. The count is its work so far.
    Solving,
    /// Running other verifiers. The count is the number of their results.
    RunningVerifiers,
}

impl Progress {
    /// Enters `phase` and resets the count to zero.
    pub fn enter(&self, phase: Phase) {
        self.0.count.store(0, Ordering::Relaxed);
        self.0.phase.store(phase as u8, Ordering::Relaxed);
    }

    /// Sets the count of the current phase.
    pub fn set(&self, count: u64) {
        self.0.count.store(count, Ordering::Relaxed);
    }

    /// Returns the phase and its count.
    pub fn get(&self) -> (Phase, u64) {
        let phase = match self.0.phase.load(Ordering::Relaxed) {
            0 => Phase::Starting,
            1 => Phase::Proving,
            2 => Phase::Certifying,
            3 => Phase::Exploring,
            4 => Phase::Listing,
            5 => Phase::Solving,
            _ => Phase::RunningVerifiers,
        };
        (phase, self.0.count.load(Ordering::Relaxed))
    }

    /// Runs `task` as the turn of a `method` in a `round`, which counts from 0. It resets the count to zero.
    pub fn during_turn<T>(&self, method: &'static str, round: usize, task: impl FnOnce() -> T) -> T {
        let turn = || self.0.turn.lock().unwrap_or_else(PoisonError::into_inner);
        let outer = turn().replace((method, round));
        self.set(0);
        let result = task();
        *turn() = outer;
        result
    }

    /// Returns the method and the round of the current turn, if there is one.
    pub fn turn(&self) -> Option<(&'static str, usize)> {
        *self.0.turn.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the verdict on `property`, so that it survives if the run has to be terminated from outside.
    /// The verdict must be final: its evidence has been checked, and nothing found later can retract it.
    pub fn record(&self, property: &str, outcome: Outcome) {
        self.outcomes().insert(property.to_owned(), outcome);
    }

    /// Forgets the verdict on `property`, which has been withdrawn.
    pub fn forget(&self, property: &str) {
        self.outcomes().remove(property);
    }

    /// Returns the recorded verdict on `property`.
    pub fn outcome(&self, property: &str) -> Option<Outcome> {
        self.outcomes().get(property).copied()
    }

    /// Forgets the recorded verdicts, before another model is checked.
    pub fn clear_outcomes(&self) {
        self.outcomes().clear();
    }

    fn outcomes(&self) -> MutexGuard<'_, BTreeMap<String, Outcome>> {
        self.0.outcomes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The minimum and maximum grace period for examining partial results and rechecking evidence after a run has
/// been stopped. See [`Budget::for_evidence`].
const GRACE_PERIOD: [Duration; 2] = [Duration::from_secs(2), Duration::from_secs(10)];

/// The remaining work of a computation, measured in budget checks. The default is unlimited. Clones share the
/// counter.
#[derive(Clone, Debug, Default)]
pub struct Work(Option<Arc<AtomicU64>>);

impl Work {
    /// Returns the remaining work; `u64::MAX` if it is unlimited.
    pub fn left(&self) -> u64 {
        self.0.as_ref().map_or(u64::MAX, |left| left.load(Ordering::Relaxed))
    }

    /// Subtracts `units` from the remaining work. If there is less, none remains, so that every later check fails too.
    fn take(&self, units: u64) -> Result<(), Stop> {
        let Some(left) = &self.0 else { return Ok(()) };
        let before = left.update(Ordering::Relaxed, Ordering::Relaxed, |left| left.saturating_sub(units));
        if before >= units { Ok(()) } else { Err(Stop::Work) }
    }
}

/// The work of a whole run, in budget checks. Clones share the counter.
///
/// Much work has a limit of its own, or none: warnings, shrinking, and the recheck of evidence. It all counts here, so a test
/// can notice a new cost.
#[derive(Clone, Debug, Default)]
pub struct TotalWork(Arc<AtomicU64>);

impl TotalWork {
    /// Returns the work so far.
    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    fn add(&self, units: u64) {
        self.0.fetch_add(units, Ordering::Relaxed);
    }
}

/// The resources that a run may use. The default is unlimited.
#[derive(Clone, Debug, Default)]
pub struct Budget {
    /// The start time of the run, if known.
    pub begin: Option<Instant>,
    /// The time at which the run must stop.
    pub deadline: Option<Instant>,
    /// The time at which the run is interrupted. Unlike the deadline, it does not affect how an engine plans its work.
    pub interrupted_at: Option<Instant>,
    /// The switch that stops the run from outside.
    pub switch: StopSwitch,
    /// The switch that stops the grace period of [`Budget::for_evidence`], during which memory use may grow a
    /// little further.
    pub grace_switch: StopSwitch,
    /// A flag that also stops the run. It exists because a signal handler can do no more than set a flag.
    pub interrupted: Arc<AtomicBool>,
    /// The current phase of the run.
    pub progress: Progress,
    /// An optional upper bound on the grace period of [`Budget::for_evidence`].
    pub max_grace_period: Option<Duration>,
    /// The remaining work.
    pub work: Work,
    /// The work so far of this budget and of all that are derived from it.
    pub total_work: TotalWork,
}

impl Budget {
    /// Creates a budget without limits.
    pub fn unlimited() -> Self {
        Self::default()
    }

    /// Creates a budget that expires after `duration`. A duration beyond the range of the clock means no
    /// limit.
    pub fn for_duration(duration: Duration) -> Self {
        Budget { deadline: Instant::now().checked_add(duration), ..Budget::default() }
    }

    /// Returns a budget for examining partial results and replaying counterexamples.
    ///
    /// A counterexample that has been found should not be lost to a limit. So the budget has no work limit, and
    /// it ends one grace period after the run's deadline or interrupt. A run with neither gets no deadline,
    /// because its verdicts must not depend on the speed of the machine.
    ///
    /// The grace period is as long as the run so far, but between two and ten seconds and at most
    /// `max_grace_period`. A later interrupt or `grace_switch` ends the budget early.
    pub fn for_evidence(&self) -> Self {
        let [least, most] = GRACE_PERIOD;
        let period = self.begin.map_or(most, |begin| begin.elapsed().clamp(least, most));
        let period = self.max_grace_period.map_or(period, |most| period.min(most));

        let now = Instant::now();
        let mut evidence =
            Budget { begin: None, switch: self.grace_switch.clone(), work: Work::default(), ..self.clone() };
        if self.is_interrupted() || matches!(self.switch.reason(), Some(Stop::Interrupted | Stop::Time)) {
            evidence.interrupted = Arc::default();
            evidence.interrupted_at = None;
            evidence.deadline = now.checked_add(period);
        } else if let Some(deadline) = self.deadline {
            evidence.deadline = deadline.max(now).checked_add(period);
        }
        evidence
    }

    fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
            || self.interrupted_at.is_some_and(|end| Instant::now() >= end)
    }

    /// Returns a copy of this budget that expires after at most `duration` from now.
    pub fn within(&self, duration: Duration) -> Self {
        let end = Instant::now().checked_add(duration);
        let deadline = [self.deadline, end].into_iter().flatten().min();
        Budget { deadline, ..self.clone() }
    }

    /// Returns a copy of this budget that allows `units` calls of [`Budget::check`]. Loops check the budget
    /// after a fixed number of steps rather than at time intervals, so a single-threaded computation always
    /// stops at the same point, regardless of the speed of the machine.
    #[must_use]
    pub fn with_work(&self, units: u64) -> Self {
        Budget { work: Work(Some(Arc::new(AtomicU64::new(units)))), ..self.clone() }
    }

    /// Like [`Budget::with_work`], for a caller that converts the checks to its own unit and then spends that. So they do not
    /// count in the [`TotalWork`].
    #[must_use]
    pub fn meter(&self, checks: u64) -> Self {
        Budget { total_work: TotalWork::default(), ..self.with_work(checks) }
    }

    /// Checks that the run may continue. This is cheap enough to call every few hundred steps.
    ///
    /// # Errors
    /// The reason why the run must stop.
    pub fn check(&self) -> Result<(), Stop> {
        self.total_work.add(1);
        if let Some(reason) = self.switch.reason() {
            return Err(reason);
        }
        if self.is_interrupted() {
            return Err(Stop::Interrupted);
        }
        match self.deadline {
            Some(deadline) if Instant::now() >= deadline => Err(Stop::Time),
            _ => self.work.take(1),
        }
    }

    /// Like [`Budget::check`], but also charges `units` of work for an expensive operation that follows.
    ///
    /// # Errors
    /// The reason why the run must stop.
    pub fn spend(&self, units: u64) -> Result<(), Stop> {
        self.total_work.add(units);
        self.check()?;
        self.work.take(units)
    }

    /// Returns a cheaper check for tight loops. It calls [`Budget::check`] on the first call and on every
    /// 256th call after that.
    pub fn pace(&self) -> impl FnMut() -> Result<(), Stop> {
        let mut steps: u8 = 0;
        move || {
            let is_due = steps == 0;
            steps = steps.wrapping_add(1);
            if is_due { self.check() } else { Ok(()) }
        }
    }

    /// Runs `task` with at most `units` of work. Unlike with [`Budget::with_work`], that work also counts against the
    /// limit of this budget.
    pub fn bounded<T>(&self, units: u64, task: impl FnOnce(&Budget) -> T) -> T {
        let granted = units.min(self.work.left());
        let inner = self.with_work(granted);
        let result = task(&inner);
        // This fails only if the task has also used this budget directly, and then all of it is spent.
        let _ = self.work.take(granted - inner.work.left());
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_derived_budget_ends_no_later_than_its_parent() {
        let minute = Duration::from_secs(60);
        assert_eq!(Budget::unlimited().within(Duration::ZERO).check(), Err(Stop::Time));
        assert_eq!(Budget::for_duration(Duration::ZERO).within(minute).check(), Err(Stop::Time));
        assert_eq!(Budget::for_duration(minute).within(minute).check(), Ok(()));
        let budget = Budget::unlimited();
        budget.switch.stop(Stop::Memory);
        assert_eq!(budget.within(minute).check(), Err(Stop::Memory));
    }

    #[test]
    fn work_is_counted_in_budget_checks() {
        let budget = Budget::unlimited().with_work(3);
        // Clones and derived budgets share the work counter.
        assert_eq!(budget.check(), Ok(()));
        assert_eq!(budget.clone().check(), Ok(()));
        assert_eq!(budget.within(Duration::from_secs(3600)).check(), Ok(()));
        assert_eq!([budget.check(), budget.check()], [Err(Stop::Work); 2]);
        let large = Budget::unlimited().with_work(3);
        assert_eq!([large.spend(1), large.spend(1)], [Ok(()), Err(Stop::Work)]);
        // A new work limit has its own counter, but still shares the stop switch.
        let other = budget.with_work(1);
        assert_eq!([other.check(), other.check()], [Ok(()), Err(Stop::Work)]);
        budget.switch.stop(Stop::Memory);
        assert_eq!(budget.check(), Err(Stop::Memory));
    }

    #[test]
    fn the_total_includes_the_work_of_derived_budgets() {
        let budget = Budget::unlimited();
        assert_eq!(budget.with_work(10).spend(4), Ok(()));
        assert_eq!(budget.for_evidence().check(), Ok(()));
        assert_eq!(budget.meter(10).check(), Ok(()));
        assert_eq!(budget.total_work.get(), 6);
    }

    #[test]
    fn bounded_work_counts_against_the_outer_limit() {
        let budget = Budget::unlimited().with_work(5);
        let exhaust = |budget: &Budget| std::iter::from_fn(|| budget.check().ok()).count();
        assert_eq!([3, 3, 3].map(|units| budget.bounded(units, exhaust)), [3, 2, 0]);
    }

    #[test]
    fn a_stopped_run_has_a_grace_period() {
        let budget = Budget::for_duration(Duration::ZERO);
        assert_eq!(budget.check(), Err(Stop::Time));
        assert_eq!(budget.for_evidence().check(), Ok(()));
        budget.switch.stop(Stop::Memory);
        assert_eq!(budget.for_evidence().check(), Ok(()));
        budget.grace_switch.stop(Stop::Memory);
        assert_eq!(budget.for_evidence().check(), Err(Stop::Memory));
        assert_eq!(budget.for_evidence().for_evidence().check(), Err(Stop::Memory));
        let budget = Budget::unlimited();
        budget.interrupted.store(true, Ordering::Relaxed);
        assert_eq!(budget.check(), Err(Stop::Interrupted));
        assert_eq!(budget.for_evidence().check(), Ok(()));
    }

    #[test]
    fn evidence_has_a_deadline_only_after_a_time_limit_or_an_interrupt() {
        let budget = Budget { max_grace_period: Some(Duration::ZERO), ..Budget::default() }.with_work(0);
        budget.switch.stop(Stop::Memory);
        let evidence = budget.for_evidence();
        assert_eq!((evidence.deadline, evidence.check()), (None, Ok(())));

        let limited = budget.within(Duration::from_secs(3600));
        assert_eq!(limited.for_evidence().deadline, limited.deadline);

        budget.interrupted.store(true, Ordering::Relaxed);
        assert_eq!(evidence.check(), Err(Stop::Interrupted));
        assert_eq!(budget.for_evidence().check(), Err(Stop::Time));
    }

    #[test]
    fn the_grace_period_grows_with_the_run() {
        let now = Instant::now();
        let given = |took| {
            let begin = now.checked_sub(Duration::from_secs(took)).unwrap();
            let budget = Budget { begin: Some(begin), deadline: Some(now), ..Budget::default() };
            budget.for_evidence().deadline.unwrap().duration_since(now).as_secs()
        };
        let budget =
            Budget { deadline: Some(now), max_grace_period: Some(Duration::ZERO), ..Budget::default() };
        assert_eq!(budget.for_evidence().check(), Err(Stop::Time));
        // The values exceed these bounds only by the running time of the test.
        assert!(given(0) >= 2 && given(5) >= 5 && given(12) >= 10 && given(5) < given(12));
    }
}
