//! The options of `explore` and `verify` for several workers, several machines, and checkpoints.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueHint};

use super::{parse_count, parse_seconds};

/// Each pair of workers has a channel: many more take gigabytes before any limit is watched.
const MAX_WORKERS: usize = 128;

/// Who explores together, and where levels are kept.
#[derive(Debug, Default, PartialEq, Eq, Args)]
pub(crate) struct ClusterArguments {
    /// Divide the states among so many workers in each process (see docs/distributed.md)
    #[arg(long, value_name = "N", value_parser = parse_workers, allow_negative_numbers = true)]
    pub workers: Option<usize>,

    /// Explore together with other processes: a file with a line HOST:PORT for each
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "process")]
    pub hosts: Option<PathBuf>,

    /// Which of the --hosts this process is, counted from 0
    #[arg(long, value_name = "K", value_parser = parse_count, allow_negative_numbers = true, requires = "hosts")]
    pub process: Option<usize>,

    /// Give up on a process that does not come, or is silent, for so long (default 60)
    #[arg(long, value_name = "SECONDS", value_parser = parse_patience, allow_negative_numbers = true, requires = "hosts")]
    pub patience: Option<Duration>,

    /// Keep each finished level of the search in this folder
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub checkpoint: Option<PathBuf>,

    /// Go on from the levels that --checkpoint has kept, if there are any
    #[arg(long, requires = "checkpoint")]
    pub resume: bool,
}

impl ClusterArguments {
    /// Whether the call has any of these options.
    pub(crate) fn is_given(&self) -> bool {
        *self != ClusterArguments::default()
    }
}

fn parse_patience(text: &str) -> Result<Duration, String> {
    let patience = parse_seconds(text)?;
    if patience.as_secs() == 0 { Err("give at least 1 second".to_owned()) } else { Ok(patience) }
}

fn parse_workers(text: &str) -> Result<usize, String> {
    let workers = text.parse().ok().filter(|workers| (1..=MAX_WORKERS).contains(workers));
    workers.ok_or_else(|| format!("give a number of workers from 1 to {MAX_WORKERS}"))
}
