//! From the options to a running [`Dataflow`], and what is said of it at the end.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use paramcheck::report::document::ClusterReport;
use paramcheck_distributed::{Dataflow, Folder, Hosts, Identity, Meeting, NotMet, Problem, Summary};
use paramcheck_nets::explore::cluster::{Job, Shape};

use super::call::Call;
use super::{ClusterArguments, Command, Console, Exit, Failure, OPTIONS, usage};
use crate::cli::files::{self, MODEL_BYTES, Refused, TRACE_BYTES};
use crate::cli::session::Session;
use crate::cli::supervisor::REACHED;

/// The default of `--patience`.
const PATIENCE: Duration = Duration::from_secs(60);

/// The files of a call.
struct Inputs {
    model: String,
    candidate: String,
    hosts: Option<Hosts>,
}

pub(super) fn run(command: Command<'_>, console: &mut Console) -> Result<Exit, Failure> {
    let (call, cluster) = (Call::of(command), command.cluster());
    // They are read twice: to be compared, and by the command.
    let is_stream = |path: &Path| files::is_stdin(path) || path.exists() && !path.is_file() && !path.is_dir();
    if is_stream(call.model) || call.candidate.is_some_and(is_stream) {
        return Err(usage(&format!("{OPTIONS} need files, not standard input or pipes")));
    }
    let inputs = match read(&call, cluster) {
        Ok(inputs) => inputs,
        Err(refused) => {
            let mut session = Session::<(), ()>::about(call.model, call.style, console);
            session.diagnostic(&refused.0, refused.1.as_ref());
            return session.finish();
        }
    };
    let processes = inputs.hosts.as_ref().map_or(1, |hosts| hosts.addresses().len());
    let shape =
        Shape { process: cluster.process.unwrap_or(0), processes, workers: cluster.workers.unwrap_or(1) };
    if shape.process >= processes {
        return Err(usage(&format!("--process counts the hosts from 0: give at most {}", processes - 1)));
    }
    let dataflow = match join(&call, cluster, inputs, shape, console) {
        Ok(dataflow) => Arc::new(dataflow.watching(REACHED.clone())),
        Err(failure) => return refuse(&call, shape, failure, console),
    };
    let observed = Arc::downgrade(&dataflow);
    console.report_cluster(move || Some(report(shape, observed.upgrade()?.summary())));
    let exit = command.run_on(Some(Job::of(&*dataflow)), console)?;
    if let Some(problem) = dataflow.problem() {
        tell(problem, console);
        return Ok(exit.max(Exit::InputError));
    }
    let report = report(shape, dataflow.summary());
    if !call.style.is_quiet || report.broke_off.is_some() {
        console.note(&report.to_string());
    }
    Ok(if report.broke_off.is_some() { exit.max(Exit::Unknown) } else { exit })
}

fn read(call: &Call<'_>, cluster: &ClusterArguments) -> Result<Inputs, Refused> {
    let model = files::read(call.model, MODEL_BYTES)?.text;
    let candidate = call.candidate.map(|path| files::read(path, TRACE_BYTES)).transpose()?;
    let hosts = cluster.hosts.as_deref().map(|path| {
        let source = files::read(path, MODEL_BYTES)?;
        Hosts::parse(&source.text).map_err(|wrong| Box::new((wrong, Some(source))))
    });
    Ok(Inputs {
        model,
        candidate: candidate.map(|source| source.text).unwrap_or_default(),
        hosts: hosts.transpose()?,
    })
}

fn join(
    call: &Call<'_>,
    cluster: &ClusterArguments,
    inputs: Inputs,
    shape: Shape,
    console: &mut Console,
) -> Result<Dataflow, NotMet> {
    let Shape { process, workers, .. } = shape;
    if inputs.hosts.is_none() && cluster.checkpoint.is_none() {
        return Ok(Dataflow::alone(workers, None)?);
    }
    let mut identity = Identity::of_program()?;
    identity.add("the command", call.style.command);
    identity.add("the model", &inputs.model);
    identity.add("the ending of the model's file", &format!("{:?}", call.model.extension()));
    identity.add("--candidate", &inputs.candidate);
    identity.add("the parameters", &format!("{:?}", call.parameters));
    call.options.iter().for_each(|(name, value)| identity.add(name, &format!("{value:?}")));
    let open = |path| Folder::open(path, identity.clone(), shape, cluster.resume);
    let folder = cluster.checkpoint.as_deref().map(open).transpose();
    let Some(hosts) = inputs.hosts else { return Ok(Dataflow::alone(workers, folder?)?) };
    identity.add("--max-states", &call.max_states.to_string());
    identity.add("whether there is a --checkpoint", &cluster.checkpoint.is_some().to_string());
    let meeting =
        Meeting { hosts, process, workers, identity, patience: cluster.patience.unwrap_or(PATIENCE) };
    meeting.join(folder, |missing| {
        if !call.style.is_quiet && !call.style.is_json {
            console.note(&format!("cluster: waiting for {missing}"));
        }
    })
}

/// Ends a call whose run does not begin.
fn refuse(call: &Call<'_>, shape: Shape, failure: NotMet, console: &mut Console) -> Result<Exit, Failure> {
    let (problem, exit) = match failure {
        NotMet::Refused(problem) => (problem, Exit::InputError),
        NotMet::Missing(problem) => (problem, Exit::Unknown),
    };
    tell(&problem, console);
    let report = report(shape, Summary { broke_off: Some(problem.message), ..Summary::default() });
    console.report_cluster(move || Some(report.clone()));
    Ok(Session::<(), ()>::about(call.model, call.style, console).finish()?.max(exit))
}

fn tell(Problem { message, help }: &Problem, console: &mut Console) {
    console.problem_with_help(message, help);
}

fn report(shape: Shape, summary: Summary) -> ClusterReport {
    let (Shape { process, processes, workers }, Summary { rounds, bytes_sent, level, broke_off }) =
        (shape, summary);
    ClusterReport { process, processes, workers, rounds, bytes_sent, level, broke_off }
}
