//! `paramcheck draw --what limit`: what is left of a live property that is neither proved nor violated.

use paramcheck::picture;
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::live::{LiveUnknown, decide};
use paramcheck_verdict::{Options, Status};

use super::proof::{Drawn, MAX_WORK, refuse};
use super::usage;
use crate::cli::args::{DrawArguments, DrawFormat, DrawSubject};
use crate::cli::console::Console;
use crate::cli::exit::Exit;
use crate::cli::{Failure, bug, live};

/// Refuses options that do not go with a limit, or with nothing else.
pub(super) fn refuse_misuse(arguments: &DrawArguments, what: DrawSubject) -> Result<(), Failure> {
    let DrawArguments { live, instance, error, format, .. } = arguments;
    match what {
        DrawSubject::Limit if live.lives.len() != 1 || error.is_some() => {
            usage("--what limit: give one --live PROPERTY, and no --error")
        }
        DrawSubject::Limit if instance.is_given() => {
            usage("--what limit has its own instance: leave --size, --tree, --trace and --candidate out")
        }
        DrawSubject::Limit if *format == DrawFormat::Dot => usage("--as dot: a limit is drawn as SVG only"),
        DrawSubject::Limit => Ok(()),
        _ if live.lives.is_empty() && live.fairness.is_none() => Ok(()),
        _ => usage("--live and --fairness are for --what limit, of a rewriting system"),
    }
}

/// The picture that is wanted.
pub(super) fn drawn(
    system: &System,
    source: &SourceFile,
    arguments: &DrawArguments,
    console: &mut Console,
) -> Drawn {
    let asked = live::questions(system, &arguments.live.lives);
    asked.found.iter().for_each(|found| console.diagnostics(&found.diagnostics, &found.source));
    let live = asked.lives.first().ok_or(Exit::InputError)?;
    let options = Options { budget: Budget::unlimited().with_work(MAX_WORK), ..Options::default() };
    let verdict =
        decide(system, live, arguments.live.fairness.unwrap_or_default(), &options).map_err(|found| {
            console
                .diagnostic(&bug::keep_text(source, &live.name, &found.to_string(), "", 0).diagnostic, None);
            Exit::Bug
        })?;
    let (why, help) = match verdict.status {
        Status::Unknown(LiveUnknown { limit: Some(limit), .. }) => {
            return Ok(picture::limit(system, live, &limit, arguments.all));
        }
        Status::Unknown(_) => ("none was found", None),
        Status::Proved(_) => ("it is proved", None),
        Status::Violated(_) => ("it is violated", Some("write its lasso with `--trace PATH`, and draw that")),
    };
    Err(refuse(console, format!("`{}` has no limit to draw: {why}", live.name), help))
}
