//! `paramcheck-certify MODEL CERTIFICATE`: does this certificate prove what it claims about this model?
//!
//! For those who want to trust as little as possible: the program is this crate and three crates, `text`
//! (messages), `model` (reads the model) and `certificate` (checks). No engine, no explorer and no command
//! line is in it. It prints the line that `paramcheck certify` prints. What a certificate states, and why one
//! that is accepted is a proof, stands in `docs/internals/certificates.md`.
//!
//! What is not here: anything that makes certificates. They come from `paramcheck --certificate FILE MODEL`.

mod listing;

use std::ffi::{OsStr, OsString};
use std::io::Write;
use std::path::Path;
use std::process::ExitCode;

use paramcheck_certificate::check::{check, live};
use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::{Heading, LivenessCertificate};
use paramcheck_model::error::{NamedError, print::print_formula};
use paramcheck_model::live::{NamedLiveness, Strength};
use paramcheck_model::lower::{self, lower_error, lower_live};
use paramcheck_model::syntax::parser::{parse_error_definition, parse_live_definition};
use paramcheck_model::system::System;
use paramcheck_text::diagnostic::{Diagnostic, render::render};
use paramcheck_text::limits::Budget;
use paramcheck_text::printable::{blank_json, escape};
use paramcheck_text::source::SourceFile;

const HELP: &str = "\
Checks that a certificate proves what it claims about a model

Usage: paramcheck-certify MODEL CERTIFICATE [ERROR] [--fairness WHICH] [--show-system]

  MODEL          the model that the certificate is about
  CERTIFICATE    a file written by `paramcheck --certificate`
  ERROR          a definition that overrides the model's and the certificate's: 'two = #busy >= 2'
                 or, for a liveness property: 'served = waits ~> holds'
  --fairness     the fairness assumption for liveness: as-written (the default), none, weak or strong
  --show-system  print the lowered system that is checked, before the verdict
  --help         print this help
  --version      print the version

Exit code: 0 accepted, 1 rejected, 2 invalid input";

const ACCEPTED: u8 = 0;
const REJECTED: u8 = 1;
const BAD_INPUT: u8 = 2;

fn main() -> ExitCode {
    let mut arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let shows_system = arguments.extract_if(.., |argument| argument == "--show-system").count() > 0;
    let (arguments, fairness) = match arguments.as_slice() {
        [before @ .., flag, word] if flag == "--fairness" => (before, Some(word.as_os_str())),
        all => (all, None),
    };
    let run = |model: &OsString, certificate: &OsString, definition: Option<&str>| {
        let system = read_model(model.as_ref())?;
        let (code, verdict) = certify(&system, certificate.as_ref(), definition, fairness)?;
        Ok((code, if shows_system { format!("{}\n{verdict}", listing::listing(&system)) } else { verdict }))
    };
    let result = match arguments {
        [flag] if flag == "--help" => Ok((ACCEPTED, HELP.to_owned())),
        [flag] if flag == "--version" => {
            Ok((ACCEPTED, format!("paramcheck-certify {}", env!("CARGO_PKG_VERSION"))))
        }
        [model, certificate] => run(model, certificate, None),
        [model, certificate, error] => match error.to_str() {
            Some(error) => run(model, certificate, Some(error)),
            // Another error than the one in question would be checked.
            None => Err("error: ERROR is not valid UTF-8".to_owned()),
        },
        _ => Err(HELP.to_owned()),
    };
    let (code, written) = match result {
        Ok((code, text)) => (code, writeln!(std::io::stdout(), "{text}")),
        Err(problem) => (BAD_INPUT, writeln!(std::io::stderr(), "{problem}")),
    };
    // An answer that can't be written is none.
    ExitCode::from(if written.is_ok() { code } else { BAD_INPUT })
}

/// Exit code and answer, or what is wrong with the input.
fn certify(
    system: &System,
    certificate: &Path,
    definition: Option<&str>,
    fairness: Option<&OsStr>,
) -> Result<(u8, String), String> {
    let mut text = read(certificate)?;
    // Messages quote its strings.
    text.text = blank_json(&text.text).into_owned();
    let unreadable = |error| format!("error: `{}` is not a certificate: {error}", text.name);
    if matches!(serde_json::from_str(&text.text), Ok(Heading { live: Some(_) })) {
        let certificate = serde_json::from_str(&text.text).map_err(unreadable)?;
        return certify_live(system, &certificate, definition, fairness);
    }
    let certificate: Certificate = serde_json::from_str(&text.text).map_err(unreadable)?;
    if fairness.is_some() {
        return Err(
            "error: the certificate is for a safety property, but `--fairness` is for liveness properties"
                .to_owned(),
        );
    }
    let known = system.error_named(&certificate.error);
    let is_claimed = definition.is_none() && known.is_none();
    let error = match (definition, known) {
        (Some(text), _) => define(system, text)?,
        (None, Some(error)) => error,
        // What it claims is checked, by its own definition of the error.
        (None, None) => {
            let Certificate { error: name, formula, .. } = &certificate;
            define(system, &format!("{name} = {formula}")).map_err(|_| {
                format!("error: the certificate is about `{name}`, an error that the model does not define")
            })?
        }
    };
    let whose = if is_claimed { "; the certificate defines this error, the model does not" } else { "" };
    Ok(match check(system, &error, &certificate, &Budget::unlimited()) {
        Ok(()) => {
            // In the words of the model, not in those of the certificate.
            let (name, formula) = (system.name(), print_formula(system, &error.formula));
            (ACCEPTED, format!("accepted: no instance of {name} reaches `{}` ({formula}){whose}", error.name))
        }
        Err(reason) => (REJECTED, format!("rejected: {reason}{whose}")),
    })
}

/// The same for a liveness property.
fn certify_live(
    system: &System,
    certificate: &LivenessCertificate,
    definition: Option<&str>,
    fairness: Option<&OsStr>,
) -> Result<(u8, String), String> {
    let granted = match fairness.map(OsStr::to_string_lossy).as_deref() {
        None | Some("as-written" | "weakest") => system.fairness.clone(),
        Some("none") => system.fairness.at_most(Strength::Progress),
        Some("weak") => system.fairness.throughout(Strength::Weak),
        Some("strong") => system.fairness.throughout(Strength::Strong),
        Some(other) => {
            return Err(format!(
                "error: `--fairness` must be as-written, none, weak or strong, not `{other}`"
            ));
        }
    };
    let name = &certificate.live;
    let (property, whose) = match (definition, system.live_named(name)) {
        (Some(text), _) => (define_live(system, text)?, ""),
        (None, Some(known)) => (known, ""),
        (None, None) => {
            let claimed = define_live(system, &format!("{name} = {}", certificate.property)).map_err(|_| {
                format!("error: the certificate is about `{name}`, a liveness property that the model does not define")
            })?;
            (claimed, "; the certificate defines this property, the model does not")
        }
    };
    Ok(match live::check(system, &property, &granted, certificate, &Budget::unlimited()) {
        Ok(()) => (ACCEPTED, format!("accepted: {}{whose}", live::statement(system, &property, &granted))),
        Err(reason) => (REJECTED, format!("rejected: {reason}{whose}")),
    })
}

/// The liveness property that the text defines.
fn define_live(system: &System, text: &str) -> Result<NamedLiveness, String> {
    let lowered = match parse_live_definition(text) {
        (Some(definition), diagnostics) if diagnostics.is_empty() => lower_live(system, &definition),
        (_, diagnostics) => Err(diagnostics),
    };
    lowered.map(|(live, _)| live).map_err(|diagnostics| show(&SourceFile::new("ERROR", text), &diagnostics))
}

fn read_model(path: &Path) -> Result<System, String> {
    let source = read(path)?;
    let loaded = lower::load(&source.text);
    loaded.system.ok_or_else(|| show(&source, &loaded.diagnostics))
}

/// The error that the text defines.
fn define(system: &System, text: &str) -> Result<NamedError, String> {
    let source = SourceFile::new("ERROR", text);
    let (definition, diagnostics) = parse_error_definition(text);
    match definition {
        Some(definition) if diagnostics.is_empty() => {
            let lowered = lower_error(system, &definition);
            lowered.map(|(error, _)| error).map_err(|diagnostics| show(&source, &diagnostics))
        }
        _ => Err(show(&source, &diagnostics)),
    }
}

fn read(path: &Path) -> Result<SourceFile, String> {
    let name = escape(&path.display().to_string());
    match std::fs::read_to_string(path) {
        Ok(text) => Ok(SourceFile::new(name, text.strip_prefix('\u{feff}').unwrap_or(&text))),
        Err(error) => Err(format!("error: cannot read `{name}`: {error}")),
    }
}

/// The errors among the diagnostics, each with the lines it is about.
fn show(source: &SourceFile, diagnostics: &[Diagnostic]) -> String {
    let errors = diagnostics.iter().filter(|diagnostic| diagnostic.is_error());
    errors.map(|error| render(source, error)).collect::<Vec<_>>().join("\n\n")
}
