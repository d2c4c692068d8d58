//! The supervisor: one thread that enforces the time limit, the memory limit and signals for every command.
//!
//! Enforcement has two stages. When a limit is reached, the supervisor first stops the current [`Budget`]. Code
//! that checks its budget then returns the best partial result, and the command ends normally. If the process is
//! still running after a short grace period, or its memory keeps growing, the supervisor ends it: it removes what
//! is registered in [`leftovers`], prints the results so far through the function given to [`on_overrun`], and
//! exits. Code that forgets to check its budget therefore loses detail, but cannot overrun a limit.
//!
//! Memory is polled from the operating system ([`memory`]), because a counting allocator needs `unsafe`. For the
//! same reason, an allocation that the system refuses aborts the process. Under `ulimit -v` or `ulimit -d` the
//! supervisor therefore also watches virtual memory, and ends the process while it could still double.

pub(super) mod leftovers;
pub(super) mod memory;
pub(super) mod progress;
#[cfg(test)]
mod tests;

use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::process::calls::TOO_LARGE;
use paramcheck_text::limits::{Budget, Progress, Stop, StopSwitch};

use self::memory::{Resident, Virtual};
use super::error::Error;
use super::exit::Exit;
use super::files;
use super::options::Limits;

/// The time that a command gets to end by itself after the time limit or a signal. Checking evidence may take the
/// first three quarters of it.
const GRACE: Duration = Duration::from_millis(650);
/// The time for checking the evidence of a property whose share of the time is up.
pub(super) const EVIDENCE: Duration = Duration::from_millis(500);
/// The time that printing may take after the grace period. Together they stay below one second.
const PRINTING: Duration = Duration::from_millis(250);
/// The time that is moved from the grace period to printing, for each result that is not printed yet.
const PRINTING_PER_RESULT: Duration = Duration::from_micros(30);
/// The time that the operating system takes to free one GiB when the process exits.
const EXIT_PER_GIB: Duration = Duration::from_millis(60);
/// Searches stop a twentieth of the time limit early, but at most this early, so that the counterexamples of a
/// long search can still be checked and printed.
const MAX_RESERVE: Duration = Duration::from_secs(10);
/// The shortest and the longest interval between two polls.
const MIN_POLL: Duration = Duration::from_millis(1);
const MAX_POLL: Duration = Duration::from_millis(20);
/// An upper estimate of the growth of resident memory, in bytes per millisecond.
const MAX_GROWTH: u64 = 8 << 20;
/// The percentage of limited virtual memory at which searches are stopped.
const STOP_PERCENT: u64 = 40;
/// The percentage at which the process is ended: beyond it, a vector that doubles may not fit.
const END_PERCENT: u64 = 50;

/// Prints the results of a command that the supervisor ends, and returns the exit code.
type Epilogue = Box<dyn Fn(Stop) -> io::Result<Exit> + Send>;

/// The state of the running command.
struct Run {
    limits: Limits,
    begin: Instant,
    /// The budget handed out last.
    budget: Budget,
    /// Whether the command reacts to signals by itself. If not, a signal ends it without a grace period.
    handles_signals: bool,
}

/// The flags that the signal handlers set.
#[derive(Default)]
struct Signals {
    any: Arc<AtomicBool>,
    /// SIGINT. The supervisor clears the flag, to notice a second one.
    ctrl_c: Arc<AtomicBool>,
    /// SIGTERM or SIGHUP.
    terminate: Arc<AtomicBool>,
}

static RUN: LazyLock<Mutex<Run>> = LazyLock::new(|| {
    let (limits, budget) = (Limits::default(), Budget::default());
    Mutex::new(Run { limits, begin: Instant::now(), budget, handles_signals: false })
});
static SIGNALS: LazyLock<Signals> = LazyLock::new(Signals::default);
static EPILOGUE: Mutex<Option<Epilogue>> = Mutex::new(None);
static BACKLOG: AtomicUsize = AtomicUsize::new(0);
static OVERRUN: OnceLock<Overrun> = OnceLock::new();

/// The progress of the command, shared by all its budgets.
pub(super) static PROGRESS: LazyLock<Progress> = LazyLock::new(Progress::default);
/// The first limit that stopped a search of this process. The other processes of a cluster are notified of it.
pub(super) static REACHED: LazyLock<StopSwitch> = LazyLock::new(StopSwitch::default);

/// Locks `mutex`, even after a panic in another thread: the process must still be able to end.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Starts supervising this process: signals and the machine's memory, until [`enforce`] adds limits.
pub(super) fn start() -> Result<(), Error> {
    let started = catch_signals().and_then(|()| thread::Builder::new().spawn(supervise));
    started.map(drop).map_err(|error| Error::usage(format!("cannot enforce limits: {error}")))
}

/// Replaces the limits, and counts the time limit from now.
///
/// # Errors
/// The limits cannot be enforced on this system.
pub(super) fn enforce(limits: Limits) -> Result<(), Error> {
    if limits.memory_limit.is_some() && memory::resident().is_none() {
        return Err(Error::usage(
            "--memory-limit is not supported here: this system does not report memory use",
        ));
    }
    let mut run = lock(&RUN);
    (run.limits, run.begin) = (limits, Instant::now());
    Ok(())
}

fn catch_signals() -> io::Result<()> {
    let Signals { any, ctrl_c, terminate } = &*SIGNALS;
    // With a handler, exceeding `ulimit -f` is an ordinary write error and leaves no temporary file.
    signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default())?;
    for (signal, flag) in [(SIGINT, ctrl_c), (SIGHUP, terminate), (SIGTERM, terminate)] {
        if signal != SIGHUP || !is_ignored(SIGHUP) {
            signal_hook::flag::register(signal, Arc::clone(flag))?;
            signal_hook::flag::register(signal, Arc::clone(any))?;
        }
    }
    Ok(())
}

/// Whether this process was started with `signal` ignored, as by `nohup`.
fn is_ignored(signal: i32) -> bool {
    let Ok(status) = std::fs::read_to_string("/proc/self/status") else { return false };
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
    mask.is_some_and(|mask| mask >> (signal - 1) & 1 == 1)
}

/// Whether SIGINT, SIGTERM or SIGHUP was received.
pub(super) fn is_interrupted() -> bool {
    SIGNALS.any.load(Ordering::SeqCst)
}

/// Whether SIGTERM or SIGHUP was received.
pub(super) fn is_terminated() -> bool {
    SIGNALS.terminate.load(Ordering::SeqCst)
}

/// Declares that the command ends by itself after a signal, and so gets the grace period.
pub(super) fn handle_signals() {
    lock(&RUN).handles_signals = true;
}

/// The time at which searches must stop, slightly before the time limit.
pub(super) fn deadline() -> Option<Instant> {
    let run = lock(&RUN);
    run.limits.time_limit.and_then(|limit| run.begin.checked_add(limit - (limit / 20).min(MAX_RESERVE)))
}

/// The memory limit in bytes: `--memory-limit`, or else what the machine can spare, if that is known.
pub(super) fn memory_limit() -> Option<u64> {
    let given = lock(&RUN).limits.memory_bytes();
    given.or_else(memory::affordable)
}

/// The number of bytes that a search may still allocate.
pub(super) fn memory_left() -> Option<u64> {
    Some(memory_limit()?.saturating_sub(memory::resident()?))
}

/// A budget with the limits of the command. It replaces the previous one, which is no longer stopped.
pub(super) fn budget() -> Budget {
    let (deadline, interrupted) = (deadline(), Arc::clone(&SIGNALS.any));
    let mut run = lock(&RUN);
    let budget = Budget {
        begin: Some(run.begin),
        deadline,
        interrupted,
        progress: PROGRESS.clone(),
        ..Budget::default()
    };
    // Exhausted memory and a lost process of a cluster also stop the searches that follow.
    if run.limits.memory_bytes().is_some_and(|limit| memory::resident() >= Some(limit)) {
        budget.switch.stop(Stop::Memory);
    }
    if run.budget.switch.reason() == Some(Stop::Lost) {
        budget.switch.stop(Stop::Lost);
    }
    run.budget = budget.clone();
    budget
}

/// Sets [`REACHED`] if a limit has stopped `budget`.
pub(super) fn notice(budget: &Budget) {
    match budget.check() {
        Ok(()) | Err(Stop::Lost) => {}
        Err(limit) => REACHED.stop(limit),
    }
}

/// The reason why the supervisor is ending the process.
struct Overrun {
    stop: Stop,
    /// The time at which long lists are cut short, so that the output can still be completed.
    print_until: Instant,
}

/// The limit because of which the supervisor is ending the process, if it is.
pub(super) fn overrun() -> Option<Stop> {
    OVERRUN.get().map(|overrun| overrun.stop)
}

/// All of `items`; or, once the supervisor is ending the process, as many as there is time to print.
pub(super) fn while_printable<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    until_late(items, || OVERRUN.get().is_some_and(|overrun| Instant::now() >= overrun.print_until))
}

fn until_late<T>(items: impl IntoIterator<Item = T>, is_late: impl Fn() -> bool) -> impl Iterator<Item = T> {
    /// The number of items that are printed however late it is.
    const MIN_ITEMS: usize = 40;
    items
        .into_iter()
        .enumerate()
        .take_while(move |(count, _)| *count < MIN_ITEMS || !is_late())
        .map(|(_, item)| item)
}

/// The diagnostic for work that a limit has ended, where there is no property to report as unknown.
pub(super) fn diagnostic(stop: Stop) -> Diagnostic {
    files::plain(&TOO_LARGE, format!("{stop}; the result is unknown")).help(match stop {
        Stop::Time => "allow more with --time-limit",
        Stop::Memory => "allow more with --memory-limit",
        Stop::Interrupted => "run the command again",
        Stop::Lost => "start all processes again; with --resume, if they keep checkpoints",
        Stop::Work => "try a smaller system",
    })
}

/// Like [`print_diagnostic`], but a signal needs no explanation.
pub(super) fn explain(stop: Stop, file: Option<&str>) {
    if stop != Stop::Interrupted {
        print_diagnostic(stop, file);
    }
}

/// Prints [`diagnostic`] to standard error, about `file` if there is one.
pub(super) fn print_diagnostic(stop: Stop, file: Option<&str>) {
    let Diagnostic { code, message, help, .. } = diagnostic(stop);
    let help = help.map(|help| format!("  = help: {help}\n")).unwrap_or_default();
    let file = file.map(|file| format!("{file}: ")).unwrap_or_default();
    let _ = write!(progress::erase(), "error[{}]: {file}{message}\n{help}", code.id);
}

/// Sets the function that prints the results so far if the supervisor has to end the process.
///
/// It runs on the supervisor's thread with standard output locked. A command that holds this lock while it prints
/// and updates its results is therefore never ended between the two.
pub(super) fn on_overrun(epilogue: impl Fn(Stop) -> io::Result<Exit> + Send + 'static) {
    *lock(&EPILOGUE) = Some(Box::new(epilogue));
}

/// Sets the number of results that the function given to [`on_overrun`] would have to print.
pub(super) fn set_backlog(results: usize) {
    BACKLOG.store(results, Ordering::Relaxed);
}

/// Records that all output is printed. If freeing memory then overruns a limit, the process exits with `exit`.
pub(super) fn finished(exit: Exit) {
    on_overrun(move |_| Ok(exit));
}

/// The measurements of one poll.
#[derive(Clone, Copy, Debug, Default)]
struct Usage {
    /// The time since the time limit, if it has passed.
    since_limit: Option<Duration>,
    /// The time since the first signal, if there was one.
    since_signal: Option<Duration>,
    /// Whether a signal must end the process without a grace period.
    is_urgent: bool,
    /// Resident memory, in bytes.
    resident: u64,
    /// The part of `resident` that is mapped from files, above all the program's code.
    mapped: u64,
    /// The memory limit, in bytes.
    memory_limit: Option<u64>,
    /// Virtual memory, if the system limits it.
    virtual_memory: Option<Virtual>,
    /// The number of results that are not printed yet.
    backlog: usize,
}

/// The supervisor's reaction to a poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Continue,
    /// Stops the search. Its evidence may still be checked.
    StopSearch(Stop),
    /// Stops the checking of evidence too.
    StopEvidence(Stop),
    /// Ends the process.
    End(Stop),
}

/// The resident memory at which the process is ended, in bytes. The rest of the promised 1.25 × `limit` + 30 MiB
/// covers growth between two polls and while the results are printed.
fn memory_ceiling(limit: u64) -> u64 {
    limit.saturating_add(limit / 5).saturating_add(18 << 20)
}

impl Usage {
    /// The grace period that is left after the time to exit.
    fn spare_time(&self) -> Duration {
        GRACE.saturating_sub(EXIT_PER_GIB.mul_f64(self.resident as f64 / f64::from(1 << 30)))
    }

    /// The part of [`Usage::spare_time`] that printing needs.
    fn backlog_time(&self) -> Duration {
        PRINTING_PER_RESULT.mul_f64(self.backlog as f64).min(self.spare_time())
    }

    fn action(&self) -> Action {
        let grace = self.spare_time() - self.backlog_time();
        let overdue = |by: Duration| {
            let signal = self.since_signal.filter(|since| *since >= by || self.is_urgent);
            let time = self.since_limit.filter(|since| *since >= by);
            signal.map(|_| Stop::Interrupted).or(time.map(|_| Stop::Time))
        };
        let above = |bound: fn(u64) -> u64| {
            self.memory_limit.filter(|limit| self.resident >= bound(*limit)).map(|_| Stop::Memory)
        };
        // The program's code alone can exceed a tiny limit. That is no reason to end it abruptly.
        let is_data = |_: &Stop| Some(self.resident.saturating_sub(self.mapped)) >= self.memory_limit;
        let allocated = |percent| {
            self.virtual_memory.filter(|memory| memory.room_below(percent) == 0).map(|_| Stop::Memory)
        };
        if let Some(stop) =
            overdue(grace).or(above(memory_ceiling).filter(is_data)).or(allocated(END_PERCENT))
        {
            Action::End(stop)
        } else if let Some(stop) =
            overdue(grace * 3 / 4).or(above(|limit| limit.midpoint(memory_ceiling(limit))))
        {
            Action::StopEvidence(stop)
        } else {
            // Budgets notice the time limit and signals by themselves.
            above(|limit| limit).or(allocated(STOP_PERCENT)).map_or(Action::Continue, Action::StopSearch)
        }
    }

    /// The interval until the next poll: too short for memory to reach its limit unnoticed.
    fn poll_interval(&self) -> Duration {
        let room = self.memory_limit.map_or(u64::MAX, |limit| limit.saturating_sub(self.resident));
        let room = self.virtual_memory.map_or(room, |memory| room.min(memory.room_below(STOP_PERCENT)));
        Duration::from_millis(room / MAX_GROWTH).clamp(MIN_POLL, MAX_POLL)
    }
}

/// The supervisor's thread.
fn supervise() {
    let (mut first_signal, mut ctrl_c_count) = (None, 0_u32);
    // Most commands are over before the first poll.
    thread::sleep(MIN_POLL * 4);
    loop {
        let now = Instant::now();
        first_signal = first_signal.or(is_interrupted().then_some(now));
        ctrl_c_count += u32::from(SIGNALS.ctrl_c.swap(false, Ordering::SeqCst));
        // An unknown amount of memory reaches no limit; `enforce` has rejected `--memory-limit` in that case.
        let (memory_limit, Resident { total: resident, mapped }) =
            (memory_limit(), Resident::now().unwrap_or_default());
        let virtual_memory = Virtual::now();
        let run = lock(&RUN);
        let usage = Usage {
            since_limit: run.limits.time_limit.and_then(|limit| (now - run.begin).checked_sub(limit)),
            since_signal: first_signal.map(|first| now - first),
            // Only Ctrl-C counts twice: session and service managers send the other signals in pairs.
            is_urgent: ctrl_c_count > 1 || !run.handles_signals,
            resident,
            mapped,
            memory_limit,
            virtual_memory,
            backlog: BACKLOG.load(Ordering::Relaxed),
        };
        let budget = run.budget.clone();
        drop(run);
        match usage.action() {
            Action::Continue => {}
            Action::StopSearch(stop) => budget.switch.stop(stop),
            Action::StopEvidence(stop) => {
                budget.switch.stop(stop);
                budget.last_switch.stop(stop);
            }
            Action::End(stop) => end(stop, PRINTING + usage.backlog_time()),
        }
        thread::sleep(usage.poll_interval());
    }
}

/// Ends the process while its other threads are still running, after at most the time `printing`.
fn end(stop: Stop, printing: Duration) -> ! {
    let _ = OVERRUN.set(Overrun { stop, print_until: Instant::now() + printing - PRINTING / 2 });
    let exit = |exit: Exit| -> ! { signal_hook::low_level::exit(exit.code().into()) };
    let _nothing_new = (leftovers::remove_all(), paramcheck_files::abandon_writes());
    // A reader that has stopped reading must not keep the process alive.
    let without_results = Exit::from(stop);
    let _ = thread::Builder::new().spawn(move || {
        thread::sleep(printing);
        exit(without_results)
    });
    let mut output = io::stdout().lock();
    let _no_more_progress = progress::erase();
    let printed = match &*lock(&EPILOGUE) {
        Some(epilogue) => epilogue(stop),
        None => {
            explain(stop, None);
            Ok(without_results)
        }
    };
    let _ = output.flush();
    exit(printed.unwrap_or(without_results))
}
