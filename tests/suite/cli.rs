//! Tests of the command line: output streams, exit codes and files.
//!
//! Every test starts the built binary. Times are redacted. No test depends on the duration of a run, apart
//! from generous timeouts for child processes.

mod advice;
#[cfg(unix)]
mod backends;
mod caveats;
mod classic;
#[cfg(all(feature = "distributed", target_os = "linux"))]
mod cluster;
mod commands;
#[cfg(unix)]
mod crosscheck;
mod draw;
mod engines;
mod figures;
mod instances;
mod json;
mod labs;
mod labs_large;
mod labs_ltl;
mod limits;
mod live;
mod long_names;
mod mistakes;
mod mona_program;
#[cfg(target_os = "linux")]
mod outputs;
mod persistence;
mod precedence;
mod premises;
mod processes;
mod program;
mod protocol_limits;
mod rcheck;
mod rcheck_dialect;
mod readability;
#[cfg(target_os = "linux")]
mod report;
mod results;
mod serve;
#[cfg(target_os = "linux")]
mod signals;
#[cfg(target_os = "linux")]
mod supervisor;
mod symbolic;
#[cfg(unix)]
mod terminal;
mod text;
#[cfg(unix)]
mod transcripts;
#[cfg(target_os = "linux")]
mod watch;
mod why;
mod wording;

pub(super) use program::{
    HERMAN, MUX, RING, Run, THIEF, command, file, finish, folder, output, redact, run, run_with, schema,
    with_enough_time,
};
