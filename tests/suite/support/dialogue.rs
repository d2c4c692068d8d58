//! Queries back ends without the program's runner: runs their jobs in sequence and passes the outputs back.

use std::path::{Path, PathBuf};

use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_emulation::backend::{About, Backend, CheckResult, Command, Next, Output, Unknown, spin};
use paramcheck_emulation::program::Program;
use paramcheck_interface::Options;
use paramcheck_interface::host::{
    Finished, Host, HostError, {self},
};
use paramcheck_text::limits::{Budget, Stop};

use super::tools::{Limits, Session};

/// Runs a back end, and returns its result.
pub(crate) fn ask(backend: &dyn Backend, query: &Program<'_>) -> CheckResult {
    said(backend, query).0
}

/// Runs a back end, and returns its result with the outputs of all jobs.
pub(crate) fn said(backend: &dyn Backend, query: &Program<'_>) -> (CheckResult, Vec<Output>) {
    said_within(backend, query, Limits::default())
}

/// Like [`said`], but the result is unknown if a job exceeds the time limit.
pub(crate) fn said_within(
    backend: &dyn Backend,
    query: &Program<'_>,
    limits: Limits,
) -> (CheckResult, Vec<Output>) {
    let mut session = Session::within(limits);
    let mut done = Vec::new();
    loop {
        let job = match backend.next(query, &done, &Budget::unlimited()) {
            Next::CheckResult(result) => return (result, done),
            Next::Run(job) => job,
        };
        for (name, text) in &job.files {
            session.write(name, text);
        }
        let tool = match job.command {
            Command::Tool(number) => backend.about().tools[number].names[0].to_owned(),
            Command::Made(name) => format!("./{name}"),
        };
        let mut arguments = job.arguments;
        // The programs use no C library, and ESBMC spends most of a short run on reading it.
        arguments.extend((tool == "esbmc").then(|| "--no-library".to_owned()));
        let Some(output) = session.run(&tool, &arguments) else {
            return (CheckResult::Unknown(Unknown::Stopped(Stop::Time)), done);
        };
        done.push(output);
        assert!(done.len() < 100, "{backend:?} goes on forever");
    }
}

/// A back end that is a function, and runs no job.
pub(crate) struct Function<'a>(pub &'a (dyn Fn(&Program<'_>, &Budget) -> CheckResult + Sync));

impl Function<'_> {
    pub(crate) fn verifier(&self) -> Verifier<'_> {
        Verifier::with_backend(self, &Options { host: Some(&NoHost), ..Options::default() }).unwrap()
    }
}

impl std::fmt::Debug for Function<'_> {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Function")
    }
}

impl Backend for Function<'_> {
    fn about(&self) -> About {
        let mut about = spin::Spin.about();
        about.tools = &[];
        about
    }

    fn next(&self, program: &Program<'_>, _: &[Output], budget: &Budget) -> Next {
        Next::CheckResult(self.0(program, budget))
    }
}

/// The host of a [`Function`].
#[derive(Debug)]
struct NoHost;

impl Host for NoHost {
    fn find(&self, _: &[&str]) -> Option<PathBuf> {
        None
    }

    fn scratch(&self) -> Result<Box<dyn host::Scratch>, HostError> {
        Ok(Box::new(NoHost))
    }
}

impl host::Scratch for NoHost {
    fn path(&self) -> &Path {
        unreachable!()
    }

    fn write(&self, _: &str, _: &str) -> Result<(), HostError> {
        unreachable!()
    }

    fn contains(&self, _: &str) -> bool {
        unreachable!()
    }

    fn run(&self, _: &Path, _: &[String], _: Option<u64>, _: &Budget) -> Result<Finished, HostError> {
        unreachable!()
    }
}
