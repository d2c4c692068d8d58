//! Joins a cluster, runs a command on it, and reports the cluster's statistics.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use clap::ArgMatches;
use itertools::Itertools;
use paramcheck_base::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_distributed::{Dataflow, Folder, Hosts, Identity, Meeting, NotMet, Summary};
use paramcheck_interface::Failure;
use paramcheck_text::source::SourceFile;

use super::{ClusterOptions, ClusterReport, Work};
use crate::cli::error::{Error, Rejected};
use crate::cli::exit::Exit;
use crate::cli::files::{self, MODEL_BYTES};
use crate::cli::model::Input;
use crate::cli::options::Limits;
use crate::cli::outputs;
use crate::cli::session::Session;
use crate::cli::supervisor::{self, REACHED};

/// The default of `--patience`.
const PATIENCE: Duration = Duration::from_secs(60);

/// The arguments that may differ between processes, or that are compared separately. All others must be
/// equal, so a new option is safe by default.
const UNCOMPARED: [&str; 21] = [
    "words",
    "language-options",
    "time_limit",
    "memory_limit",
    "threads",
    "json",
    "quiet",
    "verbose",
    "full",
    "limit",
    "color",
    "deny",
    "trace",
    "certificate",
    "watch",
    "workers",
    "hosts",
    "process",
    "patience",
    "checkpoint",
    "resume",
];

/// All processes must agree on this option, but a search may be resumed with a different value.
const MAX_STATES: &str = "--max-states";

/// Returns the options that determine the results, with their values as typed.
fn compared_options(arguments: &ArgMatches) -> BTreeMap<String, String> {
    // Skip the groups that clap derives, which are named after their types.
    let is_compared = |id: &&str| id.starts_with(char::is_lowercase) && !UNCOMPARED.contains(id);
    let option = |id: &str| {
        let name = match id {
            "properties" => "--property".to_owned(),
            "errors" => "--error".to_owned(),
            _ => format!("--{}", id.replace('_', "-")),
        };
        Some((name, format!("{:?}", arguments.get_raw(id)?.collect_vec())))
    };
    arguments.ids().map(clap::Id::as_str).filter(is_compared).filter_map(option).collect()
}

pub(super) fn run(
    options: &ClusterOptions,
    session: &mut Session,
    inputs: &[Input],
    limits: Limits,
    work: &mut Work<'_>,
) -> Result<(), Error> {
    let hosts = options.hosts.as_deref().map(read_hosts).transpose()?;
    let processes = hosts.as_ref().map_or(1, |hosts| hosts.addresses().len());
    let shape =
        Shape { process: options.process.unwrap_or(0), processes, workers: options.workers.unwrap_or(1) };
    if shape.process >= processes {
        return Err(Error::usage(format!(
            "--process is an index into --hosts, from 0: give at most {}",
            processes - 1
        )));
    }

    let inputs = &with_sources(inputs)?;
    let dataflow = match join(options, session, &describe(inputs), hosts, shape) {
        Ok(dataflow) => dataflow.watching(REACHED.clone()),
        Err(rejection) => {
            let (problem, exit) = match rejection {
                NotMet::Rejected(problem) => (problem, Exit::InputError),
                NotMet::Missing(problem) => (problem, Exit::Unknown),
            };
            session.fail(&problem.message, &problem.help, exit);
            record(session, shape, Summary { abort_reason: Some(problem.message), ..Summary::default() });
            return Ok(());
        }
    };
    supervisor::enforce(limits);
    let mut position = 0;
    session.each_input(inputs, &mut |session, input| {
        let result = work(session, input, Some(&ForInput { cluster: &dataflow, position }));
        if let Err(Error::Failure(Failure::Stopped(stop))) = result {
            // The other processes then report this limit instead of a lost process.
            REACHED.stop(stop);
        }
        position += 1;
        result
    })?;
    let report = record(session, shape, dataflow.summary());
    if let Some(problem) = dataflow.problem() {
        session.fail(&problem.message, &problem.help, Exit::InputError);
    } else if report.abort_reason.is_some() {
        session.raise(Exit::Unknown);
        session.note(&report.to_string());
    } else if !session.style(false).quiet {
        session.note(&report.to_string());
    }
    Ok(())
}

fn read_hosts(path: &std::path::Path) -> Result<Hosts, Box<Rejected>> {
    outputs::protect(path);
    let source = files::read(path, MODEL_BYTES)?;
    Hosts::parse(&source.text).map_err(|diagnostic| {
        let source = SourceFile::new(&source.name, Hosts::redact(&source.text));
        Box::new(Rejected { diagnostic, source: Some(source) })
    })
}

/// Reads each file once, so that the command loads the very texts that the processes have compared.
fn with_sources(inputs: &[Input]) -> Result<Vec<Input>, Error> {
    let mut inputs = inputs.to_vec();
    for of_file in inputs.chunk_by_mut(|one, other| one.path == other.path) {
        let source = Arc::new(files::read(&of_file[0].path, MODEL_BYTES)?);
        for input in of_file {
            input.source = Some(Arc::clone(&source));
        }
    }
    Ok(inputs)
}

/// Returns the aspects of the inputs on which all processes must agree, each with its name in messages.
fn describe(inputs: &[Input]) -> [(&'static str, String); 3] {
    let texts = inputs.iter().flat_map(|input| &input.source).map(|source| &source.text);
    let settings = inputs.iter().map(|input| &input.settings).collect_vec();
    [
        ("the model", format!("{:?}", texts.dedup_with_count().collect_vec())),
        ("the language", inputs.iter().map(|input| input.language.info().name).join(" ")),
        ("the parameters or settings", format!("{settings:?}")),
    ]
}

fn join(
    options: &ClusterOptions,
    session: &Session,
    inputs: &[(&str, String)],
    hosts: Option<Hosts>,
    shape: Shape,
) -> Result<Dataflow, NotMet> {
    let Shape { process, workers, .. } = shape;
    if hosts.is_none() && options.checkpoint.is_none() {
        return Ok(Dataflow::alone(workers, None)?);
    }
    let mut identity = Identity::of_program()?;
    session.edit_document(|document| identity.add("the command", document.command));
    let mut given = compared_options(&session.arguments);
    let max_states = given.remove(MAX_STATES).unwrap_or_default();
    inputs.iter().for_each(|(name, value)| identity.add(name, value));
    given.iter().for_each(|(name, value)| identity.add(name, value));
    let open = |path| Folder::open(path, identity.clone(), shape, options.resume);
    let folder = options.checkpoint.as_deref().map(open).transpose();
    let Some(hosts) = hosts else { return Ok(Dataflow::alone(workers, folder?)?) };
    identity.add(MAX_STATES, &max_states);
    identity.add("whether there is a --checkpoint", &options.checkpoint.is_some().to_string());
    let meeting =
        Meeting { hosts, process, workers, identity, patience: options.patience.unwrap_or(PATIENCE) };
    meeting.join(folder, |missing| {
        if !session.style(false).quiet {
            session.note(&format!("cluster: waiting for {missing}"));
        }
    })
}

/// Adds the cluster report to the JSON document and returns it.
fn record(session: &Session, shape: Shape, summary: Summary) -> ClusterReport {
    let Shape { process, processes, workers } = shape;
    let Summary { rounds, bytes_sent, level, abort_reason } = summary;
    let report = ClusterReport { process, processes, workers, rounds, bytes_sent, level, abort_reason };
    session.edit_document(|document| document.cluster = Some(report.clone()));
    report
}

/// The cluster as seen by one input. A language's job ids are unique only within a model, so this wrapper
/// offsets them to keep the checkpoints of different inputs separate.
#[derive(Debug)]
struct ForInput<'a> {
    cluster: &'a dyn Cluster,
    position: u64,
}

impl ForInput<'_> {
    /// Offsets a job id. Ids are hashes, so adding an offset causes no more collisions than rehashing would.
    fn rename(&self, job: u64) -> u64 {
        job.wrapping_add(self.position)
    }
}

impl Cluster for ForInput<'_> {
    fn shape(&self) -> Shape {
        self.cluster.shape()
    }

    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop> {
        self.cluster.exchange(Stamp { job: self.rename(stamp.job), ..stamp }, parcels, budget)
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        self.cluster.checkpoints().map(|_| self as &dyn Checkpoints)
    }
}

impl Checkpoints for ForInput<'_> {
    fn register(&self, job: u64) -> usize {
        self.cluster.checkpoints().map_or(0, |saved| saved.register(self.rename(job)))
    }

    fn levels(&self, job: u64) -> usize {
        self.cluster.checkpoints().map_or(0, |saved| saved.levels(self.rename(job)))
    }

    fn save(
        &self,
        job: u64,
        level: usize,
        worker: usize,
        words: &mut dyn Iterator<Item = &[u64]>,
    ) -> Result<(), Stop> {
        self.cluster.checkpoints().ok_or(Stop::Lost)?.save(self.rename(job), level, worker, words)
    }

    fn load(&self, job: u64, level: usize, worker: usize) -> Result<Vec<u64>, Stop> {
        self.cluster.checkpoints().ok_or(Stop::Lost)?.load(self.rename(job), level, worker)
    }
}
