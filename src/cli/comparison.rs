//! `paramcheck FIRST SECOND --modulo RELATION`: turns two concrete systems, in any languages, into one model whose
//! property is that they are related.

use paramcheck_driver as driver;
use paramcheck_interface::{About, Extent, Failure, Options, Reason, Unknown};
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;

use super::error::Error;
use super::model::{Input, Subject};
use super::options::ScopeOptions;
use super::session::Session;
use super::supervisor;

/// Returns the model that compares the transition systems of two inputs.
pub(super) fn load(
    session: &mut Session,
    inputs: &[Input],
    relation: &str,
    hidden: &[String],
    scope: &ScopeOptions,
    options: Options<'_>,
) -> Result<Subject, Error> {
    let [first, second] = inputs else {
        return Err(Error::usage(
            "--modulo compares two models: give two files, and one value per parameter",
        ));
    };
    let mut graph = |input: &Input| {
        session.begin(input);
        let mut subject = Subject::load(session, input)?;
        if subject.model.family().is_some() {
            subject = subject.narrow(scope)?;
        }
        // The graph of one instance says nothing about the others.
        if !matches!(subject.model.summary().scope.extent, Extent::System | Extent::Instance { .. }) {
            return Err(Error::usage(
                "--modulo compares one instance: give --size N --instance K, or --tree",
            ));
        }
        if !subject.model.summary().scope.bounds.is_empty() {
            return Err(Error::usage(
                "--modulo cannot compare models with infinite types: use ranges, or compare their exports with `--as lts`",
            ));
        }
        driver::validate(session.languages, subject.info, &options)?;
        let text =
            match subject.model.emit("lts", &About { options, ..About::default() }, &supervisor::budget()) {
                Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
                Err(Failure::Stopped(stop)) => Err(Unknown::from(stop)),
                Err(Failure::Input(error)) if error.code == &TOO_LARGE => Err(Unknown::new(
                    Reason::StateLimit,
                    format!("{}: {}", subject.source.name, error.message),
                )),
                Err(failure) => return Err(failure.into()),
            };
        Ok((subject.source, text))
    };
    let [(source, first), (other, second)] = [graph(first)?, graph(second)?];
    let names = [source.name.clone(), other.name.clone()];
    let sides = first.and_then(|first| Ok([first, second?]));
    let mut models = (session.languages.iter()).filter_map(|language| {
        Some((language.info(), language.comparison(&names, &sides, relation, hidden)?))
    });
    let (info, model) = models.next().ok_or_else(|| Error::usage("this program cannot compare systems"))?;
    Ok(Subject { info, source, model: model? })
}
