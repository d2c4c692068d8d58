//! `check` and `explore` on a cluster, which is joined before the first model and left after the last.
//!
//! Languages see only a [`Cluster`] in their options. A build without the feature `distributed` has the options too,
//! and explains how to get one that supports them.

#[cfg(feature = "distributed")]
mod joined;

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueHint};
use paramcheck_interface::cluster::Cluster;
use schemars::JsonSchema;
use serde::Serialize;

use super::error::Error;
use super::model::Input;
use super::options::{Limits, parse_count, parse_seconds};
use super::session::Session;
use super::supervisor;

const HEADING: &str = "Cluster (see docs/guides/distributed.md)";
/// The options, as messages name them.
const OPTIONS: &str = "--workers, --hosts and --checkpoint";
/// The maximum number of workers. Each pair has a channel, so many more would take gigabytes before any limit applies.
const MAX_WORKERS: usize = 128;

/// The work of a command on one model, with the cluster if there is one.
pub(super) type Work<'a> = dyn FnMut(&mut Session, &Input, Option<&dyn Cluster>) -> Result<(), Error> + 'a;

/// The processes that explore together, and their checkpoints.
#[derive(Args)]
pub(super) struct ClusterOptions {
    /// Divide the states among N workers in each process
    #[arg(long, value_name = "N", value_parser = parse_workers, help_heading = HEADING)]
    #[arg(allow_negative_numbers = true)]
    workers: Option<usize>,
    /// Explore together with other processes: a file with one line HOST:PORT for each
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "process")]
    #[arg(help_heading = HEADING)]
    hosts: Option<PathBuf>,
    /// The position of this process in --hosts, from 0
    #[arg(long, value_name = "K", value_parser = parse_count, requires = "hosts", help_heading = HEADING)]
    #[arg(allow_negative_numbers = true)]
    process: Option<usize>,
    /// Give up on a process that is absent or silent for this long (default: 60)
    #[arg(long, value_name = "SECONDS", value_parser = parse_patience, requires = "hosts")]
    #[arg(allow_negative_numbers = true, help_heading = HEADING)]
    patience: Option<Duration>,
    /// Save each finished level of the search in this folder
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath, help_heading = HEADING)]
    checkpoint: Option<PathBuf>,
    /// Continue from the levels in --checkpoint, if there are any
    #[arg(long, requires = "checkpoint", help_heading = HEADING)]
    resume: bool,
}

impl ClusterOptions {
    /// Whether the call asks for a cluster.
    fn is_given(&self) -> bool {
        self.workers.is_some() || self.hosts.is_some() || self.checkpoint.is_some()
    }

    /// Rejects a call that asks for a cluster and also has `option`.
    pub(super) fn exclude(&self, option: &str, is_present: bool) -> Result<(), Error> {
        match self.is_given() && is_present {
            true => Err(Error::usage(format!("{OPTIONS} cannot be used with {option}"))),
            false => Ok(()),
        }
    }

    /// Runs `work` on each input, within `limits`. On a cluster, the time limit starts when all processes have met.
    pub(super) fn each_input(
        &self,
        session: &mut Session,
        inputs: &[Input],
        limits: Limits,
        work: &mut Work<'_>,
    ) -> Result<(), Error> {
        if !self.is_given() {
            supervisor::enforce(limits)?;
            return session.each_input(inputs, &mut |session, input| work(session, input, None));
        }
        #[cfg(feature = "distributed")]
        return joined::run(self, session, inputs, limits, work);
        #[cfg(not(feature = "distributed"))]
        Err(Error::usage(format!(
            "{OPTIONS} need a build with the feature `distributed`:\n  \
             cargo install --locked --path . --features distributed"
        )))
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

/// A run on a cluster, as one of its processes has seen it.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct ClusterReport {
    /// The number of this process, from 0.
    pub process: usize,
    /// The number of processes.
    pub processes: usize,
    /// The number of workers in each process.
    pub workers: usize,
    /// The number of rounds in which the workers have exchanged states.
    pub rounds: u64,
    /// The number of bytes that this process has sent.
    pub bytes_sent: u64,
    /// The level that the last search has reached.
    pub level: u64,
    /// The reason why the processes could not start or continue together.
    pub broke_off: Option<String>,
}

impl fmt::Display for ClusterReport {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ClusterReport { process, processes, workers, rounds, bytes_sent, level, broke_off } = self;
        write!(formatter, "cluster: process {process} of {processes}, workers {workers}, ")?;
        write!(formatter, "rounds {rounds}, bytes sent {bytes_sent}, ")?;
        match broke_off {
            Some(reason) => write!(formatter, "broke off at level {level}: {reason}"),
            None => write!(formatter, "level {level}"),
        }
    }
}
