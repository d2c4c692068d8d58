//! Tests of the command line: output streams, exit codes and files.
//!
//! Every test starts the built binary. Times are redacted. No test depends on the duration of a run, apart
//! from generous timeouts for child processes.
//!
//! The modules for Unix use shell scripts, signals or terminals. Those for Linux also inspect processes in `/proc`.

#[cfg(feature = "thorough")]
mod advice;
#[cfg(all(feature = "thorough", unix))]
mod backends;
mod caveats;
#[cfg(all(feature = "distributed", target_os = "linux"))]
mod cluster;
mod commands;
#[cfg(all(feature = "thorough", unix))]
mod contracts;
#[cfg(all(feature = "thorough", unix))]
mod crosscheck;
mod draw;
#[cfg(feature = "thorough")]
mod engines;
mod every_language;
#[cfg(feature = "thorough")]
mod export_commands;
#[cfg(feature = "thorough")]
mod exports;
#[cfg(feature = "thorough")]
mod figures;
#[cfg(unix)]
mod folders;
#[cfg(feature = "thorough")]
mod instances;
mod json;
#[cfg(feature = "thorough")]
mod labs;
#[cfg(feature = "thorough")]
mod labs_large;
#[cfg(feature = "thorough")]
mod labs_ltl;
#[cfg(feature = "thorough")]
mod limits;
#[cfg(feature = "thorough")]
mod long_names;
mod mistakes;
#[cfg(feature = "thorough")]
mod mona_program;
#[cfg(all(feature = "thorough", target_os = "linux"))]
mod outputs;
mod persistence;
#[cfg(feature = "thorough")]
mod precedence;
mod premises;
#[cfg(feature = "thorough")]
mod processes;
#[cfg(feature = "thorough")]
mod protocol_limits;
#[cfg(feature = "thorough")]
mod rcheck;
#[cfg(feature = "thorough")]
mod rcheck_dialect;
#[cfg(feature = "thorough")]
mod readability;
#[cfg(all(feature = "thorough", target_os = "linux"))]
mod report;
mod results;
mod serve;
mod shell;
#[cfg(all(feature = "thorough", target_os = "linux"))]
mod signals;
#[cfg(all(feature = "thorough", target_os = "linux"))]
mod supervisor;
#[cfg(feature = "thorough")]
mod symbolic;
#[cfg(all(feature = "thorough", unix))]
mod terminal;
#[cfg(feature = "thorough")]
mod text;
mod warnings;
#[cfg(all(feature = "thorough", target_os = "linux"))]
mod watch;
#[cfg(feature = "thorough")]
mod why;

pub(super) use crate::common::program::{
    HERMAN, MUX, RING, Run, THIEF, command, file, finish, folder, output, redact, run, run_with,
    with_enough_time,
};
pub(super) use crate::common::schema;
