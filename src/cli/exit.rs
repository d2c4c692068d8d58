//! Exit codes.

use std::process::ExitCode;

use paramcheck_base::limits::Stop;
use paramcheck_interface::Verdict;

/// The exit status, in order of increasing severity. If several apply, the most severe wins. The codes are
/// stable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exit {
    /// 0: every property is proved, or the command succeeded.
    #[default]
    Success,
    /// 3: no property is violated, but some result is unknown.
    Unknown,
    /// 1: a property is violated, evidence is rejected, or a comparison failed.
    Violated,
    /// 2: the command line or an input file is invalid.
    InputError,
    /// 130: SIGINT, SIGTERM, SIGHUP or SIGQUIT was received.
    Interrupted,
    /// 101: an internal check failed. A panic has the same code.
    Bug,
}

impl Exit {
    /// Returns the numeric exit code.
    pub fn code(self) -> u8 {
        match self {
            Exit::Success => 0,
            Exit::Violated => 1,
            Exit::InputError => 2,
            Exit::Unknown => 3,
            Exit::Bug => 101,
            Exit::Interrupted => 130,
        }
    }
}

impl From<Verdict> for Exit {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Proved => Exit::Success,
            Verdict::Violated => Exit::Violated,
            Verdict::Unknown => Exit::Unknown,
        }
    }
}

impl From<Stop> for Exit {
    fn from(stop: Stop) -> Self {
        if stop == Stop::Interrupted { Exit::Interrupted } else { Exit::Unknown }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        ExitCode::from(exit.code())
    }
}
