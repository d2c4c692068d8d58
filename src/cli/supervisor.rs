//! The supervisor: a thread that enforces the time and memory limits and handles signals for every command.
//!
//! Enforcement has two stages. When a limit is reached, the supervisor first stops the current [`Budget`].
//! Code that checks its budget then returns its best partial result, and the command finishes normally. If
//! the process is still running after a short grace period, or its memory keeps growing, the supervisor
//! terminates it. This is called an *overrun*: the supervisor removes everything registered in [`leftovers`],
//! prints the results so far through the function given to [`on_overrun`], and exits. Code that fails to
//! check its budget therefore loses detail, but cannot run past a limit.
//!
//! Memory use is polled from the operating system ([`memory`]), because a counting allocator needs `unsafe`.
//! For the same reason, a failed allocation aborts the process. Under `ulimit -v` or `ulimit -d`, the
//! supervisor therefore also monitors virtual memory, and terminates the process while there is still room
//! for it to double.

pub(super) mod group;
pub(super) mod leftovers;
pub(super) mod memory;
pub(super) mod progress;
#[cfg(unix)]
mod suspension;
#[cfg(test)]
mod tests;

use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

#[cfg(unix)]
use nix::sys::signal::{SigSet, SigmaskHow};
use paramcheck_base::limits::{Budget, Progress, Stop, StopSwitch};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;
use signal_hook::consts::{SIGINT, SIGTERM};

use self::memory::Virtual;
use super::error::Error;
use super::exit::Exit;
use super::files;
use super::options::Limits;

/// The grace period in which a command can finish on its own after the time limit or a signal. Checking
/// evidence may use the first three quarters of it.
const GRACE: Duration = Duration::from_millis(650);
/// The extra time for checking the evidence of a property that has used up its share of the time.
pub(super) const EVIDENCE: Duration = Duration::from_millis(500);
/// The time allowed for printing after the grace period. The two add up to less than one second.
const PRINTING: Duration = Duration::from_millis(250);
/// The time moved from the grace period to printing, per unprinted result.
const PRINTING_PER_RESULT: Duration = Duration::from_micros(30);
/// The time that the operating system takes to free one GiB when the process exits.
const EXIT_PER_GIB: Duration = Duration::from_millis(60);
/// The maximum time reserved before the time limit. Searches stop early by a twentieth of the limit, up to
/// this maximum, so that the counterexamples of a long search can still be checked and printed.
const MAX_RESERVE: Duration = Duration::from_secs(10);
/// The minimum and the maximum interval between two polls.
const MIN_POLL: Duration = Duration::from_millis(1);
const MAX_POLL: Duration = Duration::from_millis(20);
/// An upper estimate of the growth rate of resident memory, in bytes per millisecond.
const MAX_GROWTH: u64 = 8 << 20;
/// The percentage of the virtual memory limit at which searches are stopped.
const STOP_PERCENT: u64 = 40;
/// The percentage at which the process is terminated. Beyond it, a vector that doubles its capacity may not
/// fit.
const END_PERCENT: u64 = 50;

/// A function that prints the results of a command terminated by the supervisor, and returns the exit code.
type Epilogue = Box<dyn Fn(Stop) -> io::Result<Exit> + Send>;

/// The state of the running command.
struct Run {
    limits: Limits,
    begin: Instant,
    /// The most recently issued budget.
    budget: Budget,
    /// Whether the command handles signals itself. If not, a signal terminates it without a grace period.
    handles_signals: bool,
}

/// The flags that the signal handlers set.
#[derive(Default)]
struct Signals {
    any: Arc<AtomicBool>,
    /// SIGINT. The supervisor clears this flag so that it can detect a second one.
    ctrl_c: Arc<AtomicBool>,
    /// SIGTERM, SIGHUP or SIGQUIT.
    terminate: Arc<AtomicBool>,
}

static RUN: LazyLock<Mutex<Run>> = LazyLock::new(|| {
    let limits = Limits::default();
    let budget = Budget::default();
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

/// Locks `mutex`, ignoring poisoning: the process must be able to exit even after a panic in another thread.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Starts supervising this process. Until [`enforce`] sets limits, only signals and the machine's memory are
/// monitored.
pub(super) fn start() -> Result<(), Error> {
    let started = catch_signals().and_then(|()| thread::Builder::new().spawn(supervise));
    started.map(drop).map_err(|error| Error::usage(format!("cannot enforce limits: {error}")))
}

/// Replaces the limits and restarts the clock.
pub(super) fn enforce(limits: Limits) {
    let mut run = lock(&RUN);
    (run.limits, run.begin) = (limits, Instant::now());
}

/// Installs the signal handlers. No other thread may exist yet, because it could receive a signal too early.
fn catch_signals() -> io::Result<()> {
    // `signal_hook` installs a handler before it stores the flags that the handler sets. A signal in between would
    // be lost, whereas a blocked signal stays pending.
    #[cfg(unix)]
    let inherited = SigSet::all().thread_swap_mask(SigmaskHow::SIG_BLOCK)?;
    let registered = register_flags();
    #[cfg(unix)]
    inherited.thread_set_mask()?;
    registered
}

fn register_flags() -> io::Result<()> {
    let Signals { any, ctrl_c, terminate } = &*SIGNALS;
    // With a handler installed, exceeding `ulimit -f` is an ordinary write error and leaves no temporary
    // file.
    #[cfg(unix)]
    signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default())?;
    let catch = |signal, flag| {
        [flag, any]
            .into_iter()
            .try_for_each(|target| signal_hook::flag::register(signal, Arc::clone(target)).map(drop))
    };
    #[cfg(unix)]
    if !ignores_hangup() {
        catch(signal_hook::consts::SIGHUP, terminate)?;
    }
    #[cfg(unix)]
    {
        catch(signal_hook::consts::SIGQUIT, terminate)?;
        if is_ignored(signal_hook::consts::SIGTSTP) != Some(true) {
            suspension::catch()?;
        }
    }
    catch(SIGINT, ctrl_c)?;
    catch(SIGTERM, terminate)?;
    Ok(())
}

/// Whether this process may have been started with SIGHUP ignored, as by `nohup`.
#[cfg(unix)]
fn ignores_hangup() -> bool {
    // `nohup` never leaves standard error on a terminal.
    is_ignored(signal_hook::consts::SIGHUP).unwrap_or_else(|| !io::IsTerminal::is_terminal(&io::stderr()))
}

/// Whether this process ignores a signal. Returns `None` outside Linux, where only `unsafe` code could ask.
#[cfg(unix)]
fn is_ignored(signal: i32) -> Option<bool> {
    let status = memory::linux_file("/proc/self/status")?;
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
    Some(mask.is_some_and(|mask| mask >> (signal - 1) & 1 == 1))
}

/// Whether SIGINT, SIGTERM, SIGHUP or SIGQUIT was received.
pub(super) fn is_interrupted() -> bool {
    SIGNALS.any.load(Ordering::SeqCst)
}

/// Whether SIGTERM, SIGHUP or SIGQUIT was received.
pub(super) fn is_terminated() -> bool {
    SIGNALS.terminate.load(Ordering::SeqCst)
}

/// Declares that the command finishes on its own after a signal, which entitles it to the grace period.
pub(super) fn handle_signals() {
    lock(&RUN).handles_signals = true;
}

/// Returns the time at which searches must stop, slightly before the time limit.
pub(super) fn deadline() -> Option<Instant> {
    let run = lock(&RUN);
    run.limits.time_limit.and_then(|limit| run.begin.checked_add(limit - (limit / 20).min(MAX_RESERVE)))
}

/// Returns the memory limit in bytes: `--memory-limit`, or else a default based on the available memory, if
/// known.
pub(super) fn memory_limit() -> Option<u64> {
    let given = lock(&RUN).limits.memory_bytes();
    given.or_else(memory::default_limit)
}

/// Returns the number of bytes that a search may still allocate.
pub(super) fn memory_left() -> Option<u64> {
    Some(memory_limit()?.saturating_sub(memory::resident()))
}

/// Issues a budget with the command's limits. The supervisor stops only the most recently issued budget.
pub(super) fn budget() -> Budget {
    let deadline = deadline();
    let interrupted = Arc::clone(&SIGNALS.any);
    let mut run = lock(&RUN);
    let budget = Budget {
        begin: Some(run.begin),
        deadline,
        interrupted,
        progress: PROGRESS.clone(),
        ..Budget::default()
    };
    // Exhausted memory and the loss of a cluster process also stop all later searches.
    if run.limits.memory_bytes().is_some_and(|limit| memory::resident() >= limit) {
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

/// The reason why the supervisor is terminating the process.
struct Overrun {
    stop: Stop,
    /// The time after which long lists are truncated, so that the output can still be completed.
    print_until: Instant,
}

/// Returns the limit that was overrun, if the supervisor is terminating the process.
pub(super) fn overrun() -> Option<Stop> {
    OVERRUN.get().map(|overrun| overrun.stop)
}

/// Yields all of `items` or, during an overrun, as many as can be printed in time.
pub(super) fn while_printable<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    until_late(items, || OVERRUN.get().is_some_and(|overrun| Instant::now() >= overrun.print_until))
}

fn until_late<T>(items: impl IntoIterator<Item = T>, is_late: impl Fn() -> bool) -> impl Iterator<Item = T> {
    /// The number of items that are always printed, even after the deadline.
    const MIN_ITEMS: usize = 40;
    items
        .into_iter()
        .enumerate()
        .take_while(move |(count, _)| *count < MIN_ITEMS || !is_late())
        .map(|(_, item)| item)
}

/// Returns the diagnostic for work stopped by a limit, for use when there is no property to report as
/// unknown.
pub(super) fn diagnostic(stop: Stop) -> Diagnostic {
    files::plain(&TOO_LARGE, format!("{stop}; the result is unknown")).help(match stop {
        Stop::Time => "allow more time with --time-limit",
        Stop::Memory if Virtual::now().is_some() => "allow more memory with `ulimit` and --memory-limit",
        Stop::Memory => "allow more memory with --memory-limit",
        Stop::Interrupted => "run the command again",
        Stop::Lost => "restart all processes; add --resume if they save checkpoints",
        Stop::Work => "try a smaller system",
    })
}

/// Like [`print_diagnostic`], but prints nothing for a signal.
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

/// Sets the function that prints the results so far if the supervisor has to terminate the process.
///
/// The function runs on the supervisor's thread with standard output locked. A command that holds this lock
/// while it prints and updates its results is therefore never terminated between the two.
pub(super) fn on_overrun(epilogue: impl Fn(Stop) -> io::Result<Exit> + Send + 'static) {
    *lock(&EPILOGUE) = Some(Box::new(epilogue));
}

/// Sets the number of results that the function given to [`on_overrun`] would have to print.
pub(super) fn set_backlog(results: usize) {
    BACKLOG.store(results, Ordering::Relaxed);
}

/// Records that all output has been printed. If a limit is then overrun during deallocation, the process
/// exits with `exit`.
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
    /// Whether a signal must terminate the process without a grace period.
    is_urgent: bool,
    /// Resident memory, in bytes.
    resident: u64,
    /// The part of `resident` that is mapped from files, which is mostly the program's code.
    mapped: u64,
    /// The memory limit, in bytes.
    memory_limit: Option<u64>,
    /// Virtual memory, if the system limits it.
    virtual_memory: Option<Virtual>,
    /// The number of results that have not been printed yet.
    backlog: usize,
}

/// The supervisor's reaction to a poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Continue,
    /// Stops the search. Its evidence may still be checked.
    StopSearch(Stop),
    /// Also stops the checking of evidence.
    StopEvidence(Stop),
    /// Terminates the process.
    End(Stop),
}

/// Returns the resident memory in bytes at which the process is terminated. The margin up to the documented
/// peak of 1.25 × `limit` + 30 MiB covers growth between two polls and during printing.
fn memory_ceiling(limit: u64) -> u64 {
    limit.saturating_add(limit / 5).saturating_add(18 << 20)
}

impl Usage {
    /// Returns the grace period minus the time that the process needs to exit.
    fn spare_time(&self) -> Duration {
        GRACE.saturating_sub(EXIT_PER_GIB.mul_f64(self.resident as f64 / f64::from(1 << 30)))
    }

    /// Returns the part of [`Usage::spare_time`] that is needed for printing.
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
        // The program's code alone can exceed a tiny limit, which is no reason to terminate abruptly.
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
            // Budgets detect the time limit and signals on their own.
            above(|limit| limit).or(allocated(STOP_PERCENT)).map_or(Action::Continue, Action::StopSearch)
        }
    }

    /// Returns the interval until the next poll, which is too short for memory to reach its limit unnoticed.
    fn poll_interval(&self) -> Duration {
        let room = self.memory_limit.map_or(u64::MAX, |limit| limit.saturating_sub(self.resident));
        let room = self.virtual_memory.map_or(room, |memory| room.min(memory.room_below(STOP_PERCENT)));
        Duration::from_millis(room / MAX_GROWTH).clamp(MIN_POLL, MAX_POLL)
    }
}

/// Runs the supervisor's polling loop.
fn supervise() {
    let mut first_signal = None;
    let mut ctrl_c_count = 0_u32;
    // Most commands finish before the first poll.
    thread::sleep(MIN_POLL * 4);
    loop {
        #[cfg(unix)]
        suspension::suspend_if_requested();
        let now = Instant::now();
        first_signal = first_signal.or(is_interrupted().then_some(now));
        ctrl_c_count += u32::from(SIGNALS.ctrl_c.swap(false, Ordering::SeqCst));
        let memory_limit = memory_limit();
        let resident = memory::resident();
        let mapped = memory::mapped();
        let virtual_memory = Virtual::now();
        let run = lock(&RUN);
        let usage = Usage {
            since_limit: run.limits.time_limit.and_then(|limit| (now - run.begin).checked_sub(limit)),
            since_signal: first_signal.map(|first| now - first),
            // Only a repeated Ctrl-C is urgent: session and service managers routinely send the other signals
            // in pairs.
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
                budget.grace_switch.stop(stop);
            }
            Action::End(stop) => end(stop, PRINTING + usage.backlog_time()),
        }
        thread::sleep(usage.poll_interval());
    }
}

/// Terminates the process while its other threads are still running. Printing may take at most `printing`.
fn end(stop: Stop, printing: Duration) -> ! {
    let _ = OVERRUN.set(Overrun { stop, print_until: Instant::now() + printing - PRINTING / 2 });
    let exit = |exit: Exit| -> ! { signal_hook::low_level::exit(exit.code().into()) };
    let _nothing_new = (leftovers::remove_all(), paramcheck_files::abandon_writes());
    // A blocked pipe must not keep the process alive.
    let without_results = Exit::from(stop);
    let _ = thread::Builder::new().spawn(move || {
        thread::sleep(printing);
        exit(without_results)
    });
    let mut output = io::stdout().lock();
    let _no_more_progress = progress::keep_diagnoses();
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
