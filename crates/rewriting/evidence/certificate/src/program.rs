//! `paramcheck-certify MODEL CERTIFICATE` checks that a certificate proves its claim about a model.
//!
//! The program consists of the trusted base alone: the front end, the translations and [`certify`]. It runs no engine and
//! none of the main command line. `docs/internals/certificates.md` explains why an accepted certificate is a proof.

mod listing;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{panic, thread};

use itertools::Itertools;
use paramcheck_base::limits::{Budget, STACK_BYTES};
use paramcheck_rewriting_protocol::lower::slice::Slice;
use paramcheck_rewriting_protocol::lower::{Lowered, lower};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::property::{Definition, Definitions, Goal, Kind};
use paramcheck_rewriting_rules::live::{Strength, print};
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::{ast, parse};
use paramcheck_rewriting_translation::expansion::TrivialExpansion;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::printable::escape;
use paramcheck_text::source::SourceFile;

use crate::generalization::Source;
use crate::{Claim, NoClaim, Subject, certify, claimed_property};

const HELP: &str = "\
Checks that a certificate proves a property of a model

Usage: paramcheck-certify MODEL CERTIFICATE [NAME=VALUE]... [-p PROPERTY] [--fairness WHICH] [--show-system]

  MODEL          the rewriting system; for other languages, use `paramcheck certify`
  CERTIFICATE    a file written by `paramcheck --certificate`
  NAME=VALUE     the value of a constant or a parameter
  -p             the property that it must prove: a name, or a definition such as 'two = #busy >= 2'
  --fairness     the fairness assumption for liveness: as-written (the default), none, weak or strong
  --show-system  print the lowered component types and rules; it omits variables and the steps that use them
  --help         print this help
  --version      print the version

Exit code: 0 accepted, 1 rejected, 2 invalid input";

const REPAIR_HELP: &str = "\
help: if the model or paramcheck has changed since the proof, `paramcheck certify --update MODEL CERTIFICATE` \
repairs the file, or names the invariant that fails";

const ACCEPTED: u8 = 0;
const REJECTED: u8 = 1;
const BAD_INPUT: u8 = 2;

/// The command line.
#[derive(Default)]
struct Arguments {
    files: Vec<PathBuf>,
    values: BTreeMap<String, i64>,
    property: Option<String>,
    fairness: Option<Strength>,
    shows_system: bool,
}

/// A lowered model.
struct Model {
    syntax: ast::Model,
    protocol: Protocol,
    slice: Option<Slice>,
}

/// Runs the program. It is in the library so that the tests of the main program can run it too.
pub fn main() -> ExitCode {
    let words = std::env::args_os().skip(1).collect_vec();
    let result = match words.as_slice() {
        [flag] if flag == "--help" => Ok((ACCEPTED, HELP.to_owned())),
        [flag] if flag == "--version" => {
            Ok((ACCEPTED, format!("paramcheck-certify {}", env!("CARGO_PKG_VERSION"))))
        }
        _ => arguments(words).and_then(run_on_a_large_stack),
    };

    let (code, written) = match result {
        Ok((code, text)) => (code, writeln!(std::io::stdout(), "{text}")),
        Err(problem) => (BAD_INPUT, writeln!(std::io::stderr(), "{problem}")),
    };
    // A verdict that cannot be printed must not count as a success.
    ExitCode::from(if written.is_ok() { code } else { BAD_INPUT })
}

/// The stack of the main thread depends on the platform, and can be too small for the deepest valid model.
fn run_on_a_large_stack(arguments: Arguments) -> Result<(u8, String), String> {
    let builder = thread::Builder::new().stack_size(STACK_BYTES);
    let spawned = builder.spawn(move || run(&arguments));
    let worker = spawned.map_err(|error| format!("error: cannot start a thread: {error}"))?;
    worker.join().unwrap_or_else(|payload| panic::resume_unwind(payload))
}

fn arguments(words: Vec<OsString>) -> Result<Arguments, String> {
    let mut arguments = Arguments::default();
    let mut words = words.into_iter();
    while let Some(word) = words.next() {
        let mut value =
            || words.next().ok_or(HELP)?.into_string().map_err(|_| "error: an argument is not valid UTF-8");
        match word.to_str() {
            Some("--show-system") => arguments.shows_system = true,
            Some("-p" | "--property") if arguments.property.is_none() => arguments.property = Some(value()?),
            Some("--fairness") => arguments.fairness = strength(&value()?)?,
            Some(option) if option.starts_with('-') => {
                return Err(format!("error: unexpected option `{}`\n\n{HELP}", escape(option)));
            }
            text => match text.and_then(assignment) {
                Some((name, value)) => {
                    arguments.values.insert(name.to_owned(), value);
                }
                None => arguments.files.push(word.into()),
            },
        }
    }
    Ok(arguments)
}

/// Parses `NAME=VALUE`.
fn assignment(word: &str) -> Option<(&str, i64)> {
    let (name, value) = word.split_once('=')?;
    Some((name, value.parse().ok()?))
}

fn strength(word: &str) -> Result<Option<Strength>, String> {
    match word {
        "as-written" | "weakest" => Ok(None),
        "none" => Ok(Some(Strength::Progress)),
        "weak" => Ok(Some(Strength::Weak)),
        "strong" => Ok(Some(Strength::Strong)),
        other => Err(format!("error: `--fairness` must be as-written, none, weak or strong, not `{other}`")),
    }
}

/// Checks a certificate. Returns the exit code and the verdict, or a message about invalid input.
fn run(arguments: &Arguments) -> Result<(u8, String), String> {
    let [model, certificate] = &arguments.files[..] else { return Err(HELP.to_owned()) };
    let Model { mut syntax, mut protocol, slice } = load(&read(model)?, &arguments.values)?;
    let certificate = read(certificate)?;

    let context = Definitions { protocol: &protocol };
    let mut definitions = context.declared(&syntax);
    let wanted =
        arguments.property.as_ref().map(|text| select(context, &mut definitions, text)).transpose()?;

    // A property of the slice is proved there.
    if let Some(slice) = slice {
        let kept = kept_definitions(&slice, arguments.property.as_deref().zip(wanted.as_ref()));
        let claimed = claimed_property(&certificate.text);
        if kept.iter().any(|definition| Some(&definition.name) == claimed.as_ref()) {
            definitions = kept;
            syntax = slice.syntax;
            protocol = slice.protocol;
        }
    }

    let properties =
        definitions.iter().map(|definition| (definition.name.as_str(), &definition.goal)).collect_vec();
    let mut defined = Vec::new();
    if let (Some(text), Some(wanted)) = (&arguments.property, &wanted)
        && *text != wanted.name
    {
        defined.push((wanted.kind, text.clone()));
    }
    let source = Some(Source { syntax: &syntax, constants: protocol.constants(), defined: &defined });
    let subject =
        Subject { protocol: &protocol, properties: &properties, fairness: arguments.fairness, source };
    let (code, verdict) = match certify(subject, &certificate.text, &Budget::unlimited()) {
        Ok(claim) if wanted.is_some_and(|wanted| wanted.name != definitions[claim.property].name) => {
            (REJECTED, format!("rejected: the certificate is for `{}`", definitions[claim.property].name))
        }
        Ok(claim) => {
            let values = arguments.values.iter().map(|(name, value)| format!(", {name}={value}")).join("");
            (
                ACCEPTED,
                format!("accepted: {}{values}", statement(subject, &definitions[claim.property], &claim)),
            )
        }
        Err(NoClaim::Rejected(reason)) if reason.may_be_repaired() => {
            (REJECTED, format!("rejected: {reason}\n{REPAIR_HELP}"))
        }
        Err(NoClaim::Rejected(reason)) => (REJECTED, format!("rejected: {reason}")),
        Err(NoClaim::Unreadable(error)) => {
            return Err(format!("error: `{}` is not a certificate: {error}", certificate.name));
        }
    };

    let system = TrivialExpansion::new(&protocol).map_or(protocol.architecture, |expansion| expansion.system);
    let listing = arguments.shows_system.then(|| listing::listing(&system));
    Ok((code, listing.into_iter().chain([verdict]).join("\n")))
}

fn load(source: &SourceFile, values: &BTreeMap<String, i64>) -> Result<Model, String> {
    let parsed = parse(&source.text);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Err(show(source, &parsed.diagnostics));
    }
    let syntax = parsed.model;
    let constants = Constants::of(&syntax, values).map_err(|errors| show(source, &errors))?;

    let Lowered { protocol, diagnostics } = lower(&syntax, &constants);

    let protocol = protocol.ok_or_else(|| show(source, &diagnostics))?;
    warn(source, &diagnostics)?;
    let slice = Slice::new(&syntax, &protocol, &constants);
    Ok(Model { syntax, protocol, slice })
}

/// Returns the property that `text` names or defines.
fn select(
    context: Definitions<'_>,
    definitions: &mut Vec<Definition>,
    text: &str,
) -> Result<Definition, String> {
    if let Some(known) = definitions.iter().find(|known| known.name == text) {
        return Ok(known.clone());
    }

    let source = SourceFile::new("PROPERTY", text);
    let (definition, warnings) = context.define(text, None).map_err(|errors| show(&source, &errors))?;
    warn(&source, &warnings)?;
    if definitions.iter().any(|known| known.name == definition.name) {
        return Err(format!("error: the model already defines `{}`", definition.name));
    }
    definitions.push(definition.clone());
    Ok(definition)
}

/// Returns the properties of a slice. `wanted` is the value of `-p`, with its meaning in the whole model.
fn kept_definitions(slice: &Slice, wanted: Option<(&str, &Definition)>) -> Vec<Definition> {
    let context = Definitions { protocol: &slice.protocol };
    let mut definitions = context.declared(&slice.syntax);
    if let Some((text, wanted)) = wanted
        && text != wanted.name
        && !slice.omitted.occur_in(&wanted.formula)
        && let Ok((definition, _)) = context.define(text, Some(wanted.kind))
    {
        definitions.push(definition);
    }
    definitions
}

/// States a claim with all its assumptions.
fn statement(subject: Subject<'_>, definition: &Definition, claim: &Claim) -> String {
    let Definition { name, formula, kind, goal, .. } = definition;
    let mut system = subject.protocol.architecture.name().to_owned();
    let assumptions = &subject.protocol.parameters.texts;
    if !assumptions.is_empty() {
        system += &format!(" with {}", assumptions.join(" & "));
    }

    let mut parts = vec![match kind {
        Kind::Error => format!("no instance of {system} reaches `{name}` ({formula})"),
        Kind::Invariant | Kind::Liveness | Kind::Ltl => {
            format!("`{name}` ({formula}) holds in every instance of {system}")
        }
    }];
    if let Goal::Temporal(temporal) = goal
        && temporal.goal().is_some_and(|goal| !goal.is_possibility())
    {
        parts.push(fairness(subject));
    }
    if subject.protocol.has_value_sorts() {
        let types = &subject.protocol.architecture.types;
        let mut names =
            subject.protocol.value_sorts.types.iter().map(|value_sort| &types[value_sort.ty].name);
        parts.push(format!("for unbounded {}", names.join(" and ")));
    }
    if claim.may_exclude_instances {
        parts.push("except for instances without an initial state".to_owned());
    }
    parts.join(", ")
}

fn fairness(subject: Subject<'_>) -> String {
    if let Some(expansion) =
        TrivialExpansion::new(subject.protocol).filter(|expansion| !expansion.has_overlap)
    {
        let declared = print::fairness(&expansion.system, &expansion.fairness(&subject.granted()));
        return if declared.is_empty() {
            "without fairness".to_owned()
        } else {
            format!("under `{declared}`")
        };
    }
    let phrase = match subject.fairness {
        None => "under the declared fairness",
        Some(Strength::Unfair | Strength::Progress) => "without fairness",
        Some(Strength::Weak) => "under weak fairness",
        Some(Strength::Strong) => "under strong fairness",
    };
    phrase.to_owned()
}

fn read(path: &Path) -> Result<SourceFile, String> {
    let name = escape(&path.display().to_string());
    match std::fs::read_to_string(path) {
        Ok(text) => Ok(SourceFile::new(name, text.strip_prefix('\u{feff}').unwrap_or(&text))),
        Err(error) => Err(format!("error: cannot read `{name}`: {error}")),
    }
}

/// Prints warnings, since they may reveal that an accepted claim is vacuous.
fn warn(source: &SourceFile, warnings: &[Diagnostic]) -> Result<(), String> {
    for warning in warnings {
        writeln!(std::io::stderr(), "{}\n", render(source, warning))
            .map_err(|error| format!("error: {error}"))?;
    }
    Ok(())
}

/// Renders the errors among `diagnostics`, each with its source lines.
fn show(source: &SourceFile, diagnostics: &[Diagnostic]) -> String {
    let errors = diagnostics.iter().filter(|diagnostic| diagnostic.is_error());
    errors.map(|error| render(source, error)).collect::<Vec<_>>().join("\n\n")
}
