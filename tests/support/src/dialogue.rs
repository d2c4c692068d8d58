//! Queries back ends without the program's runner: runs their jobs in sequence and passes the outputs back.

use std::collections::{HashMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use paramcheck_backends::backend;
use paramcheck_backends::backend::{
    About, Backend, BackendResult, Command, Counterexample, Next, Output, Unknown, spin,
};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Outcome, Stop};
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Finding, Finite, verdict};
use paramcheck_interface::Trace;
use paramcheck_interface::host::{Finished, Host, HostError};
use paramcheck_interface::{Options, host};
use paramcheck_program::Structure;
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Demand, Moment, Query};
use paramcheck_program::replay::replay;
use paramcheck_reference::Schedule;

use super::tools::{Limits, Session};

/// Runs a back end, and returns its result.
pub fn ask(backend: &dyn Backend, query: &Program<'_>) -> BackendResult {
    said(backend, query).0
}

/// Runs a back end, and returns its result with the outputs of all jobs.
pub fn said(backend: &dyn Backend, query: &Program<'_>) -> (BackendResult, Vec<Output>) {
    said_within(backend, query, Limits::default())
}

/// Like [`said`], but the result is unknown if a job exceeds the time limit.
pub fn said_within(
    backend: &dyn Backend,
    query: &Program<'_>,
    limits: Limits,
) -> (BackendResult, Vec<Output>) {
    let mut session = Session::within(limits);
    let mut done = Vec::new();
    loop {
        let job = match backend.next(query, &done, &Budget::unlimited()) {
            Next::Done(result) => return (result, done),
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
        // A session has an empty home folder, so there is no `.nusmvrc` to skip, and the option needs no records of its own.
        arguments.retain(|argument| tool != "NuSMV" || argument != "-s");
        let Some(output) = session.run(&tool, &arguments) else {
            return (BackendResult::Unknown(Unknown::Stopped(Stop::Time)), done);
        };
        done.push(output);
        assert!(done.len() < 100, "{backend:?} goes on forever");
    }
}

/// A back end that is a function, and runs no job.
pub struct Function<'a>(pub &'a (dyn Fn(&Program<'_>, &Budget) -> BackendResult + Sync));

impl Function<'_> {
    /// The function as a verifier.
    pub fn verifier(&self) -> Verifier<'_> {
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
        Next::Done(self.0(program, budget))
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

    fn start(&self, _: &Path, _: &[String], _: Option<u64>) -> Result<Box<dyn host::Session>, HostError> {
        unreachable!()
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

/// Whether the query holds according to `backend`, which must reach a verdict. Replays any counterexample.
pub fn holds(
    backend: &dyn Backend,
    name: &str,
    structure: &Structure,
    query: &Query,
    schedule: Schedule,
) -> bool {
    let program = Program { model: name, structure, query, schedule };
    match ask(backend, &program) {
        BackendResult::Proved => true,
        BackendResult::Violated(Some(run)) => {
            let replayed = replay(&program, &run, &Budget::unlimited());
            assert!(replayed.is_ok(), "{backend:?} on {name}, {query:?}: {replayed:?}\n{run:?}");
            false
        }
        other => panic!("{backend:?} on {name}, {query:?}, {schedule:?}: {other:?}"),
    }
}

/// Decides a program by breadth-first search over the semantics of triples.
pub fn search(program: &Program<'_>) -> backend::BackendResult {
    let Demand::Never(bad) = &program.query.demand else { panic!("expected a reachability query") };
    let evolution = Evolution::new(program.structure);
    let mut open: VecDeque<State> = evolution.initial().into();
    let mut paths: HashMap<State, Vec<_>> = open.iter().map(|state| (state.clone(), Vec::new())).collect();
    while let Some(state) = open.pop_front() {
        let path = paths[&state].clone();
        if bad.holds(
            program.structure,
            &Moment { state: &state, last: None, can: &|_| false, is_stuck: &|| false },
        ) {
            return backend::BackendResult::Violated(Some(Counterexample {
                steps: path,
                ..Counterexample::default()
            }));
        }
        for (triple, next) in evolution.successors(&state) {
            paths.entry(next).or_insert_with_key(|next| {
                open.push_back(next.clone());
                [&path[..], &[triple]].concat()
            });
        }
    }
    backend::BackendResult::Proved
}

/// Checks that the first property was recorded as proved and the second as violated before the last query.
pub fn assert_recorded(properties: [&str; 2], decide: impl FnOnce(&Verifier<'_>, &Budget)) {
    let seen = Mutex::new([None, None]);
    let observer = Function(&|program, budget| {
        *seen.lock().unwrap() = properties.map(|name| budget.progress.outcome(name));
        search(program)
    });
    decide(&observer.verifier(), &Budget::unlimited());
    assert_eq!(*seen.lock().unwrap(), [Some(Outcome::Proved), Some(Outcome::Violated)]);
}

/// Decides all properties of a model with `verifier`.
pub fn decide_with(model: &dyn Finite, verifier: &Verifier<'_>, budget: &Budget) -> Vec<Finding<Trace>> {
    let all: Vec<_> = (0..model.properties().len()).map(Idx::new).collect();
    verdict::decide(model, Some(verifier), &all, &Options::default(), budget).unwrap()
}
