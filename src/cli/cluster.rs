//! Runs `check` and `explore` on a cluster. The process joins before the first model and leaves after the
//! last.
//!
//! Languages see only a [`Cluster`] in their options. A build without the feature `distributed` hides the
//! command-line options. If one is given, it explains how to get a build that supports them.

#[cfg(feature = "distributed")]
mod joined;

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueHint};
use paramcheck_base::cluster::Cluster;
use serde::Serialize;

use super::error::Error;
use super::model::Input;
use super::options::{Limits, parse_count, parse_seconds};
use super::session::Session;
use super::supervisor;

const HEADING: &str = "Cluster (see docs/guides/cluster.md)";
/// Whether the help omits the cluster options.
const IS_HIDDEN: bool = !cfg!(feature = "distributed");
/// The cluster options, as listed in messages.
const OPTIONS: &str = "--workers, --hosts and --checkpoint";
/// The maximum number of workers. Each pair of workers has a channel; a much larger number would allocate
/// gigabytes before any limit applies.
const MAX_WORKERS: usize = 128;

/// The work of a command on one model, with the cluster if there is one.
pub(super) type Work<'a> = dyn FnMut(&mut Session, &Input, Option<&dyn Cluster>) -> Result<(), Error> + 'a;

/// The options for distributed exploration and checkpoints.
#[derive(Args)]
pub(super) struct ClusterOptions {
    /// Partition the state space among N workers per process
    #[arg(long, value_name = "N", value_parser = parse_workers, help_heading = HEADING, hide = IS_HIDDEN)]
    #[arg(allow_negative_numbers = true)]
    workers: Option<usize>,
    /// Distribute the search over the processes in this file, one HOST:PORT per line
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "process")]
    #[arg(help_heading = HEADING, hide = IS_HIDDEN)]
    hosts: Option<PathBuf>,
    /// The index of this process in --hosts, from 0
    #[arg(long, value_name = "K", value_parser = parse_count, requires = "hosts", help_heading = HEADING, hide = IS_HIDDEN)]
    #[arg(allow_negative_numbers = true)]
    process: Option<usize>,
    /// Give up on a process that is unreachable or silent for this long (default: 60)
    #[arg(long, value_name = "SECONDS", value_parser = parse_patience, requires = "hosts")]
    #[arg(allow_negative_numbers = true, help_heading = HEADING, hide = IS_HIDDEN)]
    patience: Option<Duration>,
    /// Save a checkpoint in this folder after each breadth-first level
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath, help_heading = HEADING, hide = IS_HIDDEN)]
    checkpoint: Option<PathBuf>,
    /// Resume from the levels saved in --checkpoint, if there are any
    #[arg(long, requires = "checkpoint", help_heading = HEADING, hide = IS_HIDDEN)]
    resume: bool,
}

impl ClusterOptions {
    /// Whether the command line requests a cluster.
    fn is_given(&self) -> bool {
        self.workers.is_some() || self.hosts.is_some() || self.checkpoint.is_some()
    }

    /// Rejects a command line that combines a cluster with `option`.
    pub(super) fn exclude(&self, option: &str, is_present: bool) -> Result<(), Error> {
        match self.is_given() && is_present {
            true => Err(Error::usage(format!("{OPTIONS} cannot be used with {option}"))),
            false => Ok(()),
        }
    }

    /// Runs `work` on each input, within `limits`. On a cluster, the time limit starts once all processes are
    /// connected.
    pub(super) fn each_input(
        &self,
        session: &mut Session,
        inputs: &[Input],
        limits: Limits,
        work: &mut Work<'_>,
    ) -> Result<(), Error> {
        if !self.is_given() {
            supervisor::enforce(limits);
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

/// Statistics of a distributed search, as seen by one process.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct ClusterReport {
    /// The index of this process, from 0.
    pub process: usize,
    /// The number of processes.
    pub processes: usize,
    /// The number of workers in each process.
    pub workers: usize,
    /// The number of rounds in which the workers exchanged states.
    pub rounds: u64,
    /// The number of bytes that this process sent.
    pub bytes_sent: u64,
    /// The breadth-first level that the last search reached.
    pub level: u64,
    /// The reason why the cluster could not start or was aborted, if any.
    pub abort_reason: Option<String>,
}

impl fmt::Display for ClusterReport {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ClusterReport { process, processes, workers, rounds, bytes_sent, level, abort_reason } = self;
        write!(formatter, "cluster: process {process} of {processes}, workers {workers}, ")?;
        write!(formatter, "rounds {rounds}, bytes sent {bytes_sent}, ")?;
        match abort_reason {
            Some(reason) => write!(formatter, "aborted at level {level}: {reason}"),
            None => write!(formatter, "level {level}"),
        }
    }
}
