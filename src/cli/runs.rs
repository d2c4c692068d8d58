//! `--simulate N --trace 'run-{seq}.json'`: writes each random run to a file of its own, and checks the properties on these runs.

use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use paramcheck_driver::{Sampled, Sampling, with_simulator};
use paramcheck_files::Mode;
use paramcheck_interface::{CheckResult, End, PropertyId, Selection};
use paramcheck_text::counts::plural;

use super::error::Error;
use super::model::Subject;
use super::options::ScopeOptions;
use super::results::Receiver;
use super::session::Session;
use super::{files, supervisor, trace};

/// The part of a file name that stands for the number of a run, as in Quint.
const PLACEHOLDER: &str = "{seq}";

/// The random runs to write.
#[derive(Clone, Copy)]
pub(super) struct WrittenRuns<'a> {
    /// The path of the files, with the placeholder.
    pub pattern: &'a str,
    /// The runs.
    pub sampling: Sampling,
}

/// Returns `path` if it names one file for each run.
pub(super) fn pattern(path: &Path) -> Option<&str> {
    path.to_str().filter(|path| path.contains(PLACEHOLDER))
}

/// Restricts a model to the one instance whose runs are written: the one that `step` would simulate.
pub(super) fn narrow(subject: Subject, scope: &ScopeOptions) -> Result<Subject, Error> {
    if subject.model.family().is_none() {
        return subject.narrow(scope);
    }

    let budget = &supervisor::budget();
    let family = subject.family("selecting instances")?;
    let mut model = family.select(&scope.selection_or(Selection::Typical)?, None, budget)?;
    if let Some(tree) = with_simulator(&*model, budget, |simulator| simulator.header().instance)? {
        model = family.select(&Selection::Tree(tree), None, budget)?;
    }
    Ok(Subject { model, ..subject })
}

impl WrittenRuns<'_> {
    /// Writes the runs, and passes the result for each property to `receive`.
    pub(super) fn write(
        &self,
        session: &mut Session,
        subject: &Subject,
        properties: &[PropertyId],
        receive: &mut Receiver<'_>,
    ) -> Result<(), Error> {
        session.announce(subject, properties, Some(self.sampling.steps))?;
        session.search(|session, budget| {
            let source = subject.source.name.as_str();
            let started = Instant::now();
            let mut failure = None;
            let mut cut_short = 0;
            let sampled = self.sampling.run(&*subject.model, properties, budget, &mut |number, run| {
                cut_short += usize::from(run.steps.len() < self.sampling.steps && run.end == End::Open);
                failure = trace::write(&self.path(number), Mode::Generated, run, source).err();
                if failure.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            });
            if let Some(failure) = failure {
                return Err(failure.into());
            }

            let Sampled { runs, stop, results } = sampled?;
            let elapsed = started.elapsed();
            for result in results {
                receive(session, Arc::new(CheckResult { elapsed, ..result }), budget)?;
            }
            session.note(&format!(
                "wrote {} to {}",
                plural(runs as usize, "run"),
                files::name(Path::new(self.pattern))
            ));
            if cut_short > 0 {
                session.note(&format!(
                    "a limit has ended {} early; if the model has `nat` or `seq`, raise --bound",
                    plural(cut_short, "run")
                ));
            }
            stop.map_or(Ok(()), |stop| Err(stop.into()))
        })
    }

    fn path(&self, number: u64) -> PathBuf {
        self.pattern.replace(PLACEHOLDER, &number.to_string()).into()
    }
}
