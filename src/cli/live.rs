//! From `--live` to the live properties that a call asks about, with everything that is wrong on the way.

use paramcheck_model::live::NamedLive;
use paramcheck_model::lower::lower_live;
use paramcheck_model::syntax::parse_live_definition;
use paramcheck_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_SUCH_ERROR;
use paramcheck_text::nearest::nearest;
use paramcheck_text::source::SourceFile;

use super::model::{Found, defined_twice, place};

/// The option, as what its text is called.
const OPTION: &str = "--live";

/// The live properties that a call asks about.
pub(super) struct Lives {
    /// Those that have a meaning.
    pub lives: Vec<NamedLive>,
    /// What was found in the others, and warnings.
    pub found: Vec<Found>,
}

/// The properties that `--live` names or defines.
pub(super) fn questions(system: &System, wanted: &[String]) -> Lives {
    let (mut lives, mut found) = (Vec::<NamedLive>::new(), Vec::new());
    for text in wanted {
        match question(system, text) {
            Ok((live, _)) if lives.contains(&live) => {}
            Ok((live, _)) if lives.iter().any(|known| known.name == live.name) => {
                found.push(defined_twice(OPTION, text, &live.name));
            }
            Ok((live, warnings)) => {
                lives.push(live);
                found.push(warnings);
            }
            Err(errors) => found.push(errors),
        }
    }
    Lives { lives, found }
}

/// The property that one `--live` names or defines, with warnings of it.
///
/// # Errors
/// What is wrong with it.
pub(super) fn question(system: &System, text: &str) -> Result<(NamedLive, Found), Found> {
    let read = match text.contains('=') {
        true => match parse_live_definition(text) {
            (Some(definition), diagnostics) if diagnostics.is_empty() => lower_live(system, &definition),
            (_, diagnostics) => Err(diagnostics),
        },
        false => system
            .live_named(text.trim())
            .map(|live| (live, Vec::new()))
            .ok_or_else(|| vec![unknown(system, text)]),
    };
    let found = |diagnostics| Found { source: SourceFile::new(OPTION, text), diagnostics };
    read.map(|(live, warnings)| (live, found(warnings))).map_err(found)
}

fn unknown(system: &System, text: &str) -> Diagnostic {
    let name = text.trim();
    let known = || system.lives.iter().map(|live| live.name.as_str());
    let list = itertools::join(known().map(|name| format!("`{name}`")), ", ");
    let help = match nearest(name, known()) {
        _ if system.error_named(name).is_some() => format!("it is an error: ask with `--error {name}`"),
        Some(near) => format!("did you mean `{near}`? The live properties of this model are {list}"),
        None if list.is_empty() => "it has none; 'NAME = waits ~> holds' defines one".to_owned(),
        None => {
            format!("the live properties of this model are {list}; 'NAME = waits ~> holds' defines another")
        }
    };
    let message = format!("the model has no live property `{name}`");
    Diagnostic::new(&NO_SUCH_ERROR, message, place(text, name), "no live property of this name").help(help)
}
