//! R-CHECK: from a file to a system, with everything that is wrong on the way; for all commands that take one.

use std::path::Path;

pub(super) use paramcheck::report::rcheck::no_start;
use paramcheck_rcheck::lower::Lowered;
use paramcheck_rcheck::model::System;
use paramcheck_rcheck::parser::Options;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::process::calls::OTHER_KIND_OF_FILE;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::rcheck::Fairness;

use super::args::schedule::Fairness as Wanted;
use super::session::{Serializable, Session};
use super::verify::usage;
use super::{Failure, files, process};

pub(super) mod runs;

/// Whether a file's name is one of a system in R-CHECK.
pub(super) fn is_rcheck(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "rcp")
}

/// Rejects `--as-rcheck` for a file in another language.
pub(super) fn check_option(as_rcheck: bool, path: &Path) -> Result<(), Failure> {
    if as_rcheck && !is_rcheck(path) {
        return Err(usage("--as-rcheck is about R-CHECK, in files that end in .rcp"));
    }
    Ok(())
}

/// The runs that count, by `--fair`.
pub(super) fn fairness(wanted: Option<Wanted>) -> Fairness {
    match wanted {
        None => Fairness::None,
        Some(Wanted::Weak) => Fairness::Weak,
        Some(Wanted::Strong) => Fairness::Strong,
    }
}

/// The diagnostic for a system in R-CHECK where something else is read.
pub(super) fn one_instance(path: &Path) -> Diagnostic {
    let name = files::name(path);
    let message = format!("`{name}` is in R-CHECK, by its name: one instance, and no system of every size");
    let help = format!("its properties are checked with `paramcheck verify {name}`");
    files::plain(&OTHER_KIND_OF_FILE, message).help(help)
}

/// The system in a file; nothing, with the reason reported, where there is none.
pub(super) fn read<D: Serializable, R: Serializable>(
    path: &Path,
    options: Options,
    session: &mut Session<'_, D, R>,
) -> Option<(SourceFile, System)> {
    let source = session.accept(process::text(path))?;
    let Lowered { system, diagnostics } = paramcheck_rcheck::load(&source.text, options);
    session.diagnostics(&diagnostics, &source);
    let system = system?;
    let names = system.instances.iter().map(|one| one.name.as_str());
    session.describe(itertools::join(names, " || "), None);
    Some((source, system))
}

/// The name of a question, for which the number of a property may be given.
fn check_name(given: &str) -> String {
    let number = given.trim_start_matches("SPEC").trim().parse::<usize>();
    number.map_or_else(|_| given.to_owned(), |number| format!("SPEC {number}"))
}

/// Keeps the properties that `--check` names; all, if it is not given.
pub(super) fn select(system: &mut System, checks: &[String]) -> Result<(), Failure> {
    let names: Vec<String> = checks.iter().map(|given| check_name(given)).collect();
    let is_known = |name: &str| {
        matches!(name, "deadlock" | "fault") || system.specs.iter().any(|spec| spec.name() == name)
    };
    if let Some(name) = names.iter().find(|name| !is_known(name)) {
        let count = system.specs.len();
        return Err(usage(&format!(
            "--check: there is no `{name}`; of a file that ends in .rcp give `deadlock`, `fault` or the number of a \
             SPEC (it has {count})"
        )));
    }
    system.specs.retain(|spec| names.is_empty() || names.contains(&spec.name()));
    Ok(())
}
