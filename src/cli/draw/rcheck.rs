//! Pictures of systems in R-CHECK: structure automata, and a run.

use paramcheck::picture::View;
use paramcheck::picture::rcheck::{automata, chart, dot};
use paramcheck::replay::rcheck::{replay, shows};
use paramcheck::report::written::Drawn;
use paramcheck_text::diagnostic::Diagnostic;

use super::labs::{drawn, refuse, undrawable};
use crate::cli::Failure;
use crate::cli::args::{DrawArguments, DrawFormat, DrawSubject};
use crate::cli::rcheck::runs::{Input, refused};
use crate::cli::session::Session;

/// The picture; `None`, with the reason reported, where there is none.
pub(super) fn picture(
    arguments: &DrawArguments,
    what: DrawSubject,
    session: &mut Session<'_, (), Drawn>,
) -> Result<Option<String>, Failure> {
    refuse(arguments, what, "rcp")?;
    let (trace, check) = (arguments.instance.trace.as_deref(), arguments.error.as_deref());
    let input = Input::read(&arguments.file, arguments.as_rcheck, trace, check, session);
    Ok(input.and_then(|input| drawn(of(arguments, &input), session)))
}

fn of(arguments: &DrawArguments, input: &Input) -> Result<String, Diagnostic> {
    let Input { source, system, document, .. } = input;
    let (picture, help) = match (document, arguments.format) {
        (None, DrawFormat::Dot) => return Ok(dot(system, &source.text)),
        (None, DrawFormat::Svg) => {
            (automata(system, &source.text), "write DOT, which has no limit: `--as dot`")
        }
        (Some(document), _) => {
            let run = replay(system, &document.run).map_err(|why| refused(source, &why))?;
            let shown = shows(system, document, &run).map_err(|why| refused(source, &why))?;
            (
                chart(system, document, &run, &shown, &View::plain(arguments.all)),
                "`paramcheck replay` prints the run as text",
            )
        }
    };
    picture.map_err(|reason| undrawable(reason.to_string(), help.to_owned()))
}
