//! Other verifiers as engines, for all languages.
//!
//! A language translates its model and one property to a sequential [`Program`]. A [`Verifier`] runs the jobs that
//! its back end requests on the caller's [`Host`]. A counterexample counts only after it has been replayed on the
//! program's triples and confirmed by the language's reference semantics. A proof is the verifier's word.

use std::path::PathBuf;
use std::time::Duration;

use paramcheck_emulation::backend::{self, Backend, Command, Counterexample, Next, Output};
use paramcheck_emulation::program::Program;
use paramcheck_emulation::replay::{Mismatch, Replayed, replay};
use paramcheck_interface::host::{Finished, Host, HostError};
use paramcheck_interface::{
    Answer, Bug, CheckedBy, Choice, Decided, Detail, Failure, Options, Proof, Property, Reason, Scope,
    Unknown,
};
use paramcheck_text::diagnostic::codes::process::calls::MISSING_BACKEND;
use paramcheck_text::limits::{Budget, Phase, Stop};

use crate::Status;

/// The name of the built-in engine for concrete systems.
pub const EXPLICIT: &str = "explicit";

/// The engines for concrete systems: the built-in one, then the other verifiers.
pub const ENGINES: [Choice; 8] = [
    Choice { name: EXPLICIT, help: "Built-in explicit-state search" },
    Choice { name: "spin", help: "Spin: explicit-state model checking" },
    Choice { name: "nusmv", help: "NuSMV: symbolic model checking with BDDs" },
    Choice { name: "esbmc", help: "ESBMC: k-induction by SMT solving" },
    Choice { name: "z3", help: "Z3 (Spacer): invariants of constrained Horn clauses" },
    Choice { name: "cbmc", help: "CBMC: k-induction by SAT solving (untested)" },
    Choice { name: "cpachecker", help: "CPAchecker: a portfolio of analyses (untested)" },
    Choice { name: "2ls", help: "2LS: k-induction with template invariants (untested)" },
];

/// The time limit for one program if the budget has none. Some verifiers never finish.
const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(60);
/// The maximum number of jobs for one program.
const MAX_JOBS: usize = 10_000;
/// The maximum number of characters of one file or output in a transcript.
const MAX_KEPT: usize = 20_000;

/// The names of [`ENGINES`].
pub fn engine_names() -> Vec<&'static str> {
    ENGINES.iter().map(|engine| engine.name).collect()
}

/// Another verifier whose programs are installed.
#[derive(Debug)]
pub struct Verifier<'a> {
    backend: &'a dyn Backend,
    host: &'a dyn Host,
    /// The paths of the back end's tools, in its order.
    tools: Vec<PathBuf>,
    memory: Option<u64>,
}

/// The result of one [`Verifier`] for one program. `V` is the language's type of counterexamples.
#[derive(Clone, Debug)]
pub struct Reply<V> {
    /// The verdict. A violation has been confirmed.
    pub status: Status<(), V, Unknown>,
    /// The peak memory of the verifier's processes in bytes, if the system reports it.
    pub memory: Option<u64>,
    /// The files, commands and outputs, for a bug report.
    pub transcript: String,
}

/// The reason why a language does not accept a run of a program as a counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unconfirmed {
    /// It is none, for this reason.
    Wrong(String),
    /// A limit was reached.
    Stopped(Stop),
}

impl<'a> Verifier<'a> {
    /// Finds the programs of the engine `name` on the host of `options`.
    ///
    /// # Errors
    /// There is no such engine or no host, or a program is not installed.
    pub fn new(name: &str, options: &Options<'a>) -> Result<Self, Failure> {
        let backend = backend::named(name).ok_or_else(|| {
            let help = format!("the engines are {}", engine_names().join(", "));
            Failure::unsupported(format!("there is no engine `{name}` for this model"), help)
        })?;
        Verifier::with_backend(backend, options)
    }

    /// Like [`Verifier::new`], for any back end.
    ///
    /// # Errors
    /// There is no host, or a program is not installed.
    pub fn with_backend(backend: &'a dyn Backend, options: &Options<'a>) -> Result<Self, Failure> {
        let about = backend.about();
        let missing = |help: String| {
            Failure::input(&MISSING_BACKEND, format!("the engine {} is not installed", about.name), help)
        };
        let host =
            options.host.ok_or_else(|| missing("other verifiers run only from the command line".into()))?;
        let tools = about.tools.iter().map(|tool| {
            let help = || format!("it needs {}: {}", tool.names.join(" or "), tool.package);
            host.find(tool.names).ok_or_else(|| missing(help()))
        });
        Ok(Verifier { backend, host, tools: tools.collect::<Result<_, _>>()?, memory: options.memory })
    }

    /// The verifier's name in prose.
    pub fn title(&self) -> &'static str {
        self.backend.about().title
    }

    /// Decides a program. `confirm` checks a run of its triples against the reference semantics of the language.
    pub fn decide<V>(
        &self,
        program: &Program<'_>,
        budget: &Budget,
        confirm: impl FnOnce(&Replayed) -> Result<V, Unconfirmed>,
    ) -> Reply<V> {
        if let Err(stop) = budget.check() {
            return Reply::unknown(stop.into());
        }
        budget.progress.enter(Phase::Asking);
        let limited =
            if budget.deadline.is_some() { budget.clone() } else { budget.within(DEFAULT_TIME_LIMIT) };
        let mut reply = Reply::proved();
        let title = self.title();
        let failed = |text| Status::Unknown(Unknown::new(Reason::EngineFailed, text));
        reply.status = match self.run_jobs(program, &limited, &mut reply).unwrap_or_else(host_failure) {
            backend::Answer::Proved => Status::Proved(()),
            backend::Answer::Violated(None) => {
                failed(format!("{title} claims a violation, but gives no run that could be replayed"))
            }
            backend::Answer::Violated(Some(run)) => {
                match replayed(program, &run, budget).and_then(|run| confirm(&run)) {
                    Ok(violation) => Status::Violated(violation),
                    Err(Unconfirmed::Stopped(stop)) => Status::Unknown(stop.into()),
                    Err(Unconfirmed::Wrong(why)) => {
                        failed(format!("{title} claims a violation, but its run is no counterexample: {why}"))
                    }
                }
            }
            backend::Answer::Unknown(why) => Status::Unknown(unknown(title, why, budget)),
        };
        reply
    }

    /// Runs the jobs that the back end requests until it has a result, and logs them in `reply`.
    fn run_jobs<V>(
        &self,
        program: &Program<'_>,
        budget: &Budget,
        reply: &mut Reply<V>,
    ) -> Result<backend::Answer, HostError> {
        let folder = self.host.scratch()?;
        let mut done: Vec<Output> = Vec::new();
        loop {
            let job = match self.backend.next(program, &done, budget) {
                Next::Answer(answer) => return Ok(answer),
                Next::Run(_) if done.len() >= MAX_JOBS => {
                    let text = format!("no result after {MAX_JOBS} jobs");
                    return Ok(backend::Answer::Unknown(backend::Unknown::Inconclusive(text)));
                }
                Next::Run(job) => job,
            };
            for (name, text) in &job.files {
                folder.write(name, text)?;
                reply.log(&format!("file {name}"), text);
            }
            let path = match job.command {
                Command::Tool(number) => self.tools.get(number).cloned().ok_or_else(|| {
                    HostError::Failed(format!("{} requests an undeclared tool", self.title()))
                })?,
                Command::Made(name) => folder.path().join(name),
            };
            let Finished { code, signal, stdout, stderr, memory } =
                folder.run(&path, &job.arguments, self.memory, budget)?;
            reply.memory = reply.memory.max(memory);
            let output = Output { code, signal, stdout, stderr };
            let line = format!("{} {}", path.display(), job.arguments.join(" "));
            reply.log(&format!("{line}: {}, standard output", output.end()), &output.stdout);
            reply.log("standard error", &output.stderr);
            // The back end interprets any other exit code itself.
            if let Some(file) = job.makes.filter(|file| code == Some(0) && !folder.contains(file)) {
                return Ok(output.failure(&format!("{} writes no {file}", path.display())));
            }
            done.push(output);
        }
    }
}

fn replayed(program: &Program<'_>, run: &Counterexample, budget: &Budget) -> Result<Replayed, Unconfirmed> {
    replay(program, run, &budget.for_evidence()).map_err(|mismatch| match mismatch {
        Mismatch::Stopped(stop) => Unconfirmed::Stopped(stop),
        mismatch => Unconfirmed::Wrong(mismatch.to_string()),
    })
}

fn host_failure(error: HostError) -> backend::Answer {
    backend::Answer::Unknown(match error {
        HostError::Stopped(stop) => backend::Unknown::Stopped(stop),
        HostError::Failed(text) => backend::Unknown::Failed(text),
    })
}

fn unknown(title: &str, why: backend::Unknown, budget: &Budget) -> Unknown {
    match why {
        backend::Unknown::Refused(why) => {
            Unknown::new(Reason::Unsupported, format!("{title} cannot decide this: {why}"))
        }
        backend::Unknown::Inconclusive(text) => Unknown::new(Reason::Inconclusive, text),
        backend::Unknown::Failed(text) => Unknown::new(Reason::EngineFailed, text),
        backend::Unknown::Stopped(Stop::Time) if budget.deadline.is_none() => {
            let seconds = DEFAULT_TIME_LIMIT.as_secs();
            let text =
                format!("no result within {seconds} s, the limit for other verifiers without --time-limit");
            Unknown::new(Reason::TimeLimit, text)
        }
        backend::Unknown::Stopped(stop) => stop.into(),
    }
}

impl<V> Reply<V> {
    /// A proof for which no verifier had to run.
    pub fn proved() -> Self {
        Reply { status: Status::Proved(()), memory: None, transcript: String::new() }
    }

    /// An unknown result for which no verifier had to run.
    pub fn unknown(unknown: Unknown) -> Self {
        Reply { status: Status::Unknown(unknown), ..Reply::proved() }
    }

    /// The result for a property that cannot be written as a program.
    pub fn unsupported(why: impl std::fmt::Display) -> Self {
        Reply::unknown(Unknown::new(Reason::Unsupported, why.to_string()))
    }

    /// Withdraws a proof unless `faults`, the same verifier's result about runtime errors, excludes them.
    #[must_use]
    pub fn unless_faulty<F>(mut self, faults: &Reply<F>) -> Self {
        let doubt = match &faults.status {
            Status::Proved(()) => return self,
            Status::Violated(_) => Unknown::new(Reason::RuntimeError, "the model has a runtime error"),
            Status::Unknown(why) => {
                let text =
                    format!("it holds unless the model has a runtime error, which is unknown: {}", why.text);
                Unknown::new(why.reason, text)
            }
        };
        if matches!(self.status, Status::Proved(())) {
            self.status = Status::Unknown(doubt);
        }
        self
    }

    /// Converts this to the result for `property`, and records its verdict in the progress of `budget`. `trace`
    /// converts a counterexample; it gives *unknown* if a limit prevents that.
    ///
    /// # Errors
    /// The error of `trace`.
    pub fn into_answer(
        self,
        verifier: &Verifier<'_>,
        property: &Property,
        scope: Scope,
        budget: &Budget,
        trace: impl FnOnce(V) -> Result<paramcheck_interface::Status, Bug>,
    ) -> Decided {
        self.status.record(&property.name, budget);
        let about = verifier.backend.about();
        let status = match self.status {
            Status::Proved(()) => {
                let untested = if about.is_tested { "" } else { ", untested" };
                Proof::new(format!("by {}{untested}", about.title), CheckedBy::OtherVerifier).into()
            }
            Status::Violated(violation) => trace(violation)?,
            Status::Unknown(unknown) => unknown.into(),
        };
        let mut answer = Answer::new(property.clone(), scope, status);
        answer.details.extend(self.memory.map(|bytes| {
            Detail::verbose("memory", format!("{} used {} MiB", about.title, bytes >> 20)).with_value(bytes)
        }));
        answer.transcript = self.transcript;
        Ok(answer)
    }

    fn log(&mut self, title: &str, text: &str) {
        let shown: String = text.chars().take(MAX_KEPT).collect();
        let more = if shown.len() < text.len() { "\n… (shortened)" } else { "" };
        self.transcript.push_str(&format!("--- {title}\n{shown}{more}\n"));
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_back_end_is_an_engine() {
        let backends: Vec<_> = super::backend::ALL.iter().map(|backend| backend.about().name).collect();
        assert_eq!(super::engine_names()[1..], backends);
    }
}
