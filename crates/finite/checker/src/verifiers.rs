//! The engines that decide sequential programs, for all languages.
//!
//! A language translates its model and one property to a [`Program`]. A [`Verifier`] passes it to a built-in symbolic
//! engine, or runs the jobs that a back end requests on the caller's [`Host`]. A counterexample is accepted only after
//! it has been replayed on the program's triples and confirmed by the language's reference semantics. The proof of an
//! external verifier is taken on trust.

mod execution;
mod symbolic;

use std::path::PathBuf;
use std::time::Duration;

use paramcheck_backends::backend::{self, Backend, Command, Next, Output};
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_interface::host::{Finished, Host, HostError};
use paramcheck_interface::{Bug, Choice, Detail, Failure, Options, Reason, Unknown, Verdict};
use paramcheck_program::program::Program;
use paramcheck_program::replay::{Mismatch, Replayed, replay};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::calls::MISSING_BACKEND;
use symbolic::Symbolic;
pub use symbolic::{Counts, count};

use crate::{Finding, Proof, Status};

/// The advice if an engine is another program, and the caller allows none.
pub const NO_HOST: &str = "use the command line; in the Rust library, set `Options::host`";

/// The name of the engine that enumerates the states of a concrete system.
pub const EXPLICIT: &str = "explicit";

/// The name of the engine that minimizes components before it composes them.
pub(crate) const COMPOSITIONAL: &str = "compositional";

/// The engines for concrete systems: the built-in ones, then the other verifiers.
pub const ENGINES: [Choice; 10] = [
    Choice { name: EXPLICIT, help: "Built-in explicit-state search" },
    Choice { name: "bdd", help: "Built-in binary decision diagrams with saturation" },
    Choice { name: "ic3", help: "Built-in search for an inductive invariant by SAT solving" },
    Choice { name: "random", help: "Built-in random runs, which can only refute" },
    Choice {
        name: COMPOSITIONAL,
        help: "Built-in composition of components that are minimized modulo bisimilarity",
    },
    Choice { name: "spin", help: "Spin: explicit-state model checking" },
    Choice { name: "nusmv", help: "NuSMV: symbolic model checking with BDDs" },
    Choice { name: "esbmc", help: "ESBMC: k-induction by SMT solving" },
    Choice { name: "z3", help: "Z3: inductive invariants for all sizes; Spacer for a single system" },
    Choice { name: "cbmc", help: "CBMC: k-induction by SAT solving" },
];

/// The maximum number of jobs for one program, unless the caller limits the work.
const MAX_JOBS: u64 = 10_000;
/// The time that an external verifier gets for one system of a cross-check, unless there is a time limit.
const MAX_CROSSCHECK_TIME: Duration = Duration::from_secs(20);
/// The maximum number of characters of one file or output in a transcript.
const MAX_KEPT: usize = 20_000;

/// The names of [`ENGINES`].
pub fn engine_names() -> Vec<&'static str> {
    ENGINES.iter().map(|engine| engine.name).collect()
}

/// Calls `decide`, which runs `engine` on one system of a cross-check. An external verifier has no limit on work, so it gets
/// one on time. It then cannot hold up the other engines and the larger sizes.
///
/// # Errors
/// The reason why the engine has no verdict.
pub fn within_crosscheck(
    engine: &str,
    budget: &Budget,
    decide: impl FnOnce(&Budget) -> Result<Verdict, Unknown>,
) -> Result<Verdict, Unknown> {
    if budget.deadline.is_some() || backend::named(engine).is_none() {
        return decide(budget);
    }

    match decide(&budget.within(MAX_CROSSCHECK_TIME)) {
        Err(why) if why.reason == Reason::TimeLimit => {
            let seconds = MAX_CROSSCHECK_TIME.as_secs();
            let text =
                format!("no verdict on one system within {seconds} s; --time-limit replaces this limit");
            Err(Unknown::new(Reason::TimeLimit, text))
        }
        decided => decided,
    }
}

/// An engine that is ready to decide programs.
#[derive(Debug)]
pub struct Verifier<'a>(Kind<'a>);

#[derive(Debug)]
enum Kind<'a> {
    BuiltIn(Symbolic),
    External(External<'a>),
}

/// Another verifier whose programs are installed.
#[derive(Debug)]
struct External<'a> {
    backend: &'a dyn Backend,
    host: &'a dyn Host,
    /// The paths of the back end's tools, in its order.
    tools: Vec<PathBuf>,
    memory: Option<u64>,
    /// The maximum number of jobs for one program.
    max_jobs: u64,
}

impl<'a> Verifier<'a> {
    /// Returns the engine `name`. The programs of an external one must be on the host of `options`.
    ///
    /// # Errors
    /// There is no such engine or no host, or a program is not installed.
    pub fn new(name: &str, options: &Options<'a>) -> Result<Self, Failure> {
        if let Some(symbolic) = Symbolic::named(name, options) {
            return Ok(Verifier(Kind::BuiltIn(symbolic)));
        }
        let backend = backend::named(name).ok_or_else(|| {
            let help = format!("the engines are {}", engine_names().join(", "));
            Failure::unsupported(format!("there is no engine `{name}` for this model"), help)
        })?;
        Verifier::with_backend(backend, options)
    }

    /// Returns the built-in engine that executes a program state by state, and uses decision diagrams if there are too
    /// many states.
    pub fn emulator(options: &Options<'_>) -> Self {
        Verifier(Kind::BuiltIn(Symbolic::new(symbolic::Method::Execution, options)))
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
        let Some(host) = options.host else {
            let message = format!("the engine {} cannot be started here", about.name);
            return Err(Failure::input(&MISSING_BACKEND, message, NO_HOST));
        };

        let tools = about.tools.iter().map(|tool| {
            let help = || format!("it needs {}: {}", tool.names.join(" or "), tool.package);
            host.find(tool.names).ok_or_else(|| missing(help()))
        });
        let tools = tools.collect::<Result<_, _>>()?;
        let max_jobs = options.max_work.unwrap_or(MAX_JOBS);
        Ok(Verifier(Kind::External(External { backend, host, tools, memory: options.memory, max_jobs })))
    }

    /// Decides a program. `confirm` checks a run of its triples against the reference semantics of the
    /// language, and returns a [`Bug`] if the run is not a counterexample. For an external verifier, the result
    /// is then *unknown*.
    pub fn decide<V>(
        &self,
        program: &Program<'_>,
        budget: &Budget,
        confirm: impl FnOnce(&Replayed) -> Result<V, Failure>,
    ) -> Finding<V> {
        if let Err(stop) = budget.check() {
            return Finding::unknown(stop);
        }
        let symbolic = match &self.0 {
            Kind::BuiltIn(symbolic) => symbolic,
            Kind::External(external) => return external.decide(program, budget, confirm),
        };
        let finding = symbolic.search(program, budget).and_then(|found| match found {
            Status::Proved(proof) => Ok(Finding::new(Ok(Status::Proved(proof)))),
            Status::Unknown(why) => Ok(Finding::unknown(why)),
            Status::Violated(run) => {
                let remark = (!run.is_shortest).then(|| "a shorter counterexample may exist".to_owned());
                let replayed = replay(program, &run.path, &budget.for_evidence());
                let violation = confirm(&replayed.map_err(not_replayed)?)?;
                Ok(Finding { remarks: Vec::from_iter(remark), ..Finding::violated(violation) })
            }
        });
        finding.unwrap_or_else(|failure| match failure {
            Failure::Stopped(stop) => Finding::unknown(stop),
            Failure::Bug(bug) => Finding::new(Err(bug)),
            Failure::Input(diagnostic) => Finding::unsupported(diagnostic.message),
        })
    }

    /// Whether the engine computes with mathematical integers, so that a variable needs no bounds.
    pub(crate) fn has_integers(&self) -> bool {
        matches!(&self.0, Kind::External(external) if external.backend.has_integers())
    }

    /// The proof that a program has no runtime error because it has no step that could fail.
    pub fn proved<V>(&self) -> Finding<V> {
        match &self.0 {
            Kind::BuiltIn(_) => Finding::new(Ok(Status::Proved(Proof::NoFailingStep))),
            Kind::External(external) => external.proved(),
        }
    }
}

fn not_replayed(mismatch: Mismatch) -> Failure {
    match mismatch {
        Mismatch::Stopped(stop) => Failure::Stopped(stop),
        mismatch => Bug::new(mismatch).into(),
    }
}

impl External<'_> {
    fn decide<V>(
        &self,
        program: &Program<'_>,
        budget: &Budget,
        confirm: impl FnOnce(&Replayed) -> Result<V, Failure>,
    ) -> Finding<V> {
        budget.progress.enter(Phase::RunningVerifiers);
        let title = self.backend.about().title;
        let mut log = Log::default();
        let failed = |text| Finding::unknown(Unknown::new(Reason::EngineFailed, text));

        let finding = match self.run_jobs(program, budget, &mut log) {
            Ok(backend::BackendResult::Proved) => self.proved(),
            Ok(backend::BackendResult::Violated(None)) => {
                failed(format!("{title} claims a violation, but gives no run that could be replayed"))
            }
            Ok(backend::BackendResult::Violated(Some(run))) => {
                let replayed = replay(program, &run, &budget.for_evidence()).map_err(not_replayed);
                match replayed.and_then(|run| confirm(&run)) {
                    Ok(violation) => {
                        let remarks = Vec::from_iter(log.remark.map(str::to_owned));
                        Finding { remarks, ..Finding::violated(violation) }
                    }
                    Err(Failure::Stopped(stop)) => Finding::unknown(stop),
                    Err(Failure::Bug(Bug { message, .. }) | Failure::Input(Diagnostic { message, .. })) => {
                        failed(format!(
                            "{title} claims a violation, but its run is not a counterexample: {message}"
                        ))
                    }
                }
            }
            Ok(backend::BackendResult::Unknown(why)) => Finding::unknown(unknown(title, why)),
            Err(HostError::Stopped(stop)) => Finding::unknown(stop),
            Err(HostError::Failed(text)) => failed(text),
        };

        let memory = |bytes: u64| {
            Detail::verbose("memory", format!("{title} used {} MiB", bytes >> 20)).with_value(bytes)
        };
        Finding { details: Vec::from_iter(log.memory.map(memory)), transcript: log.transcript, ..finding }
    }

    /// A proof that rests on this verifier's claim.
    fn proved<V>(&self) -> Finding<V> {
        let about = self.backend.about();
        Finding::new(Ok(Status::Proved(Proof::Verifier(about.title))))
    }

    /// Runs the jobs that the back end requests until it has a result, and records them in `log`.
    fn run_jobs(
        &self,
        program: &Program<'_>,
        budget: &Budget,
        log: &mut Log,
    ) -> Result<backend::BackendResult, HostError> {
        let folder = self.host.scratch()?;
        let mut done: Vec<Output> = Vec::new();
        loop {
            let job = match self.backend.next(program, &done, budget) {
                Next::Done(result) => {
                    log.remark = self.backend.remark(program, &done);
                    return Ok(result);
                }
                Next::Run(_) if done.len() as u64 >= self.max_jobs => {
                    return Err(HostError::Stopped(Stop::Work));
                }
                Next::Run(job) => job,
            };

            for (name, text) in &job.files {
                folder.write(name, text)?;
                log.add(&format!("file {name}"), text);
            }

            let path = match job.command {
                Command::Tool(number) => self.tools.get(number).cloned().ok_or_else(|| {
                    HostError::Failed(format!("{} requests an undeclared tool", self.backend.about().title))
                })?,
                Command::Made(name) => folder.path().join(name),
            };
            let Finished { code, signal, stdout, stderr, memory } =
                folder.run(&path, &job.arguments, self.memory, budget)?;
            log.memory = log.memory.max(memory);
            let output = Output { code, signal, stdout, stderr };

            let line = format!("{} {}", path.display(), job.arguments.join(" "));
            log.add(&format!("{line}: {}, standard output", output.end()), &output.stdout);
            log.add("standard error", &output.stderr);

            // The back end interprets any other exit code itself.
            if let Some(file) = job.makes.filter(|file| code == Some(0) && !folder.contains(file)) {
                return Ok(output.failure(&format!("{} writes no {file}", path.display())));
            }
            done.push(output);
        }
    }
}

fn unknown(title: &str, why: backend::Unknown) -> Unknown {
    match why {
        backend::Unknown::Rejected(why) => {
            Unknown::new(Reason::Unsupported, format!("{title} cannot decide this: {why}"))
        }
        backend::Unknown::Inconclusive(text) => Unknown::new(Reason::Inconclusive, text),
        backend::Unknown::Failed(text) => Unknown::new(Reason::EngineFailed, text),
        backend::Unknown::Stopped(stop) => stop.into(),
    }
}

/// The record of a verifier's jobs.
#[derive(Default)]
struct Log {
    /// The peak memory of its processes in bytes, if the system reports it.
    memory: Option<u64>,
    /// The back end's remark on a counterexample.
    remark: Option<&'static str>,
    /// The files, commands and outputs, for a bug report.
    transcript: String,
}

impl Log {
    fn add(&mut self, title: &str, text: &str) {
        let shown: String = text.chars().take(MAX_KEPT).collect();
        let more = if shown.len() < text.len() { "\n… (shortened)" } else { "" };
        self.transcript.push_str(&format!("--- {title}\n{shown}{more}\n"));
    }
}

#[cfg(test)]
mod tests {
    use super::{Budget, Duration, Stop, within_crosscheck};

    #[test]
    fn only_an_external_verifier_gets_a_default_time_limit_in_a_crosscheck() {
        let limit = |engine, budget: &Budget| {
            let endless = |budget: &Budget| Err(budget.deadline.map_or(Stop::Work, |_| Stop::Time).into());
            within_crosscheck(engine, budget, endless).unwrap_err()
        };
        let unlimited = Budget::unlimited();
        assert!(limit("cbmc", &unlimited).text.contains("on one system within 20 s"));
        assert_eq!(limit("bdd", &unlimited), Stop::Work.into());
        assert_eq!(limit("cbmc", &unlimited.within(Duration::from_secs(600))), Stop::Time.into());
    }

    #[test]
    fn every_back_end_is_an_engine() {
        let backends: Vec<_> = super::backend::ALL.iter().map(|backend| backend.about().name).collect();
        assert_eq!(super::engine_names()[5..], backends);
    }
}
