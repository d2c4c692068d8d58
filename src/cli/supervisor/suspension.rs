//! Ctrl-Z: suspends the tools together with this process.
//!
//! Each tool has its own process group, which the terminal's signals do not reach. It would go on while nothing enforces
//! its limits.

use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock};

use nix::sys::signal::{Signal, raise};
use signal_hook::consts::{SIGCONT, SIGTSTP};
use signal_hook::flag::register_usize;

use super::leftovers::{self, Leftover};

/// The values of [`WANTED`].
const RUNNING: usize = 0;
const SUSPENDED: usize = 1;

/// The state that the latest signal has asked for.
static WANTED: LazyLock<Arc<AtomicUsize>> = LazyLock::new(|| Arc::new(AtomicUsize::new(RUNNING)));

/// Installs the signal handlers.
///
/// # Errors
/// The system rejects a handler.
pub(super) fn catch() -> io::Result<()> {
    register_usize(SIGTSTP, Arc::clone(&WANTED), SUSPENDED)?;
    register_usize(SIGCONT, Arc::clone(&WANTED), RUNNING)?;
    Ok(())
}

/// After SIGTSTP, stops all tools and then this process. Returns when they have been continued.
pub(super) fn suspend_if_requested() {
    if WANTED.load(Ordering::SeqCst) != SUSPENDED {
        return;
    }

    // No tool can start while this lock is held.
    let registered = leftovers::freeze();
    let send_to_tools = |signal| {
        for leftover in registered.iter() {
            if let Leftover::Processes(group) = &**leftover {
                group.send(signal);
            }
        }
    };

    // A tool could ignore SIGTSTP, but not SIGSTOP.
    send_to_tools(Signal::SIGSTOP);
    if WANTED.swap(RUNNING, Ordering::SeqCst) == SUSPENDED {
        let _ = raise(Signal::SIGSTOP);
    }
    send_to_tools(Signal::SIGCONT);
}
