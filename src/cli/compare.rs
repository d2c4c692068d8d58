//! `paramcheck compare`: decides a behavioral equivalence between two concrete systems, in any languages.

use std::sync::Arc;

use clap::Args;
use paramcheck_driver::{self as driver, text};
use paramcheck_interface::{About, Options, PropertyId};
use paramcheck_text::index::Idx;
use paramcheck_text::source::SourceFile;

use super::command::{Command, Run};
use super::error::Error;
use super::model::{Input, Subject};
use super::options::{Limits, ModelOptions, Modulo, Presentation, ScopeOptions, SearchOptions};
use super::results::Task;
use super::session::Session;
use super::supervisor;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("compare", "Check that two systems or .aut files behave alike").hidden();

#[derive(Args)]
#[command(
    after_help = "Compares what `paramcheck emit --as lts` writes for each file; `emit --hide` hides actions first. The default \
relation is strong. --modulo also takes trace, weak_trace, trace_inclusion and weak_trace_inclusion.

Examples:
  paramcheck compare ours.aut theirs.aut --modulo branching
  paramcheck compare ring.rs service.aut --size 3 --modulo weak_trace_inclusion"
)]
struct Arguments {
    #[command(flatten)]
    models: ModelOptions,
    #[command(flatten)]
    modulo: Modulo,
    #[command(flatten)]
    scope: ScopeOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    search: SearchOptions,
    #[command(flatten)]
    presentation: Presentation,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        session.present(self.presentation);
        supervisor::enforce(self.limits)?;
        let [first, second] = &self.models.inputs(session.languages)?[..] else {
            return Err(Error::usage("this command takes two models, and one value per parameter"));
        };
        let options = self.search.options(None);
        let [first, second] = [self.graph(session, first, options)?, self.graph(session, second, options)?];
        let mut models = session.languages.iter().filter_map(|language| {
            Some((
                language.info(),
                language.comparison([&first, &second], self.modulo.modulo.as_deref().unwrap_or("strong"))?,
            ))
        });
        let (info, model) =
            models.next().ok_or_else(|| Error::usage("this program cannot compare systems"))?;
        let subject = &Subject { info, source: Arc::new(first), model: model? };
        let task = Task {
            subject,
            properties: &[PropertyId::new(0)],
            engines: &[],
            options,
            with_advice: false,
            share: 1.0,
        };
        task.run(session, &mut |session, result, _| {
            session.raise(result.verdict().into());
            session.report(&text::result(&result, &session.style(false), &|_| String::new()), result, None)
        })
    }
}

impl Arguments {
    /// Returns the transition system of a model, under the name of its file.
    fn graph(&self, session: &mut Session, input: &Input, options: Options<'_>) -> Result<SourceFile, Error> {
        session.begin(input);
        let mut subject = Subject::load(session, input)?;
        if subject.model.family().is_some() {
            subject = subject.narrow(&self.scope)?;
        }
        driver::validate(session.languages, subject.info, &options)?;
        let bytes =
            subject.model.emit("lts", &About { options, ..About::default() }, &supervisor::budget())?;
        Ok(SourceFile::new(&subject.source.name, String::from_utf8_lossy(&bytes)))
    }
}
