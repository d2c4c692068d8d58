//! `paramcheck certify`: whether a certificate proves what it claims about a model.

use serde::de::DeserializeOwned;

use paramcheck::report::evidence::{Certified, Claimed, judge_error, judge_live};
use paramcheck::report::kind::Kind;
use paramcheck::report::reading;
use paramcheck_certificate::check::Rejection;
use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::{Heading, LiveCertificate};
use paramcheck_model::error::NamedError;
use paramcheck_model::lower;
use paramcheck_model::statistics::Statistics;
use paramcheck_model::system::System;
use paramcheck_text::diagnostic::Severity;
use paramcheck_text::diagnostic::codes::input::BAD_CERTIFICATE;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::args::CertifyArguments;
use super::console::Console;
use super::exit::Exit;
use super::session::{Session, Style};
use super::{Failure, files, live, model, replay};

/// Runs the command.
pub(super) fn run(arguments: &CertifyArguments, console: &mut Console) -> Result<Exit, Failure> {
    // Nothing is kept that is found before the end: Ctrl-C ends it at once, with its exit code.
    let style = Style { command: "certify", is_json: arguments.json, is_quiet: false };
    let mut session = Session::about(&arguments.model, style, console);
    match certify(arguments, &mut session) {
        None => session.raise(Exit::InputError),
        Some((certificate, Checked { about, outcome, claimed })) => {
            let whose =
                claimed.map(|noun| format!("; the certificate defines this {noun}, the model does not"));
            let (verdict, said, exit) = match &outcome {
                Ok(statement) => ("accepted", statement.clone(), Exit::AllProved),
                Err(reason) => ("refused", reason.to_string(), Exit::Violated),
            };
            session.lines(&format!("{verdict}: {said}{}\n", whose.unwrap_or_default()))?;
            session.raise(exit);
            let answer = Certified { about, verdict, certificate, refusal: outcome.is_err().then_some(said) };
            session.add(answer);
        }
    }
    session.finish()
}

/// What the checker has found.
struct Checked {
    about: Claimed,
    /// What is proved: in the model's words, not in those of the certificate.
    outcome: Result<String, Rejection>,
    /// What the question is called, if only the certificate defines it.
    claimed: Option<&'static str>,
}

/// The error that the certificate is about, where the model does not have it: by the formula that it claims to be
/// never reached. The checker compares that with what it checks.
fn claimed(system: &System, certificate: &Certificate) -> Option<NamedError> {
    let Certificate { error, formula, .. } = certificate;
    if system.error_named(error).is_some() {
        return None;
    }
    model::question(system, &model::evidence(system, error, formula)).ok().map(|(error, _)| error)
}

/// The certificate's file and the answer; `None`, with the reason reported, where there is no answer.
fn certify(
    arguments: &CertifyArguments,
    session: &mut Session<'_, (), Certified>,
) -> Option<(String, Checked)> {
    let source = session.accept(model::read_text(&arguments.model));
    let document = session.accept(files::read(&arguments.certificate, files::CERTIFICATE_BYTES));
    let (source, document) = (source?, document?);
    let loaded = lower::load(&source.text);
    for diagnostic in &loaded.diagnostics {
        // Of a certificate no warning says anything; but a call may forbid all of them.
        if session.console.severity(diagnostic.code) == Severity::Error {
            session.diagnostic(diagnostic, Some(&source));
        }
    }
    if let Some(system) = &loaded.system {
        session.describe(system.name().to_owned(), Some(&Statistics::of(system)));
    }
    let checked = if matches!(serde_json::from_str(&document.text), Ok(Heading { live: Some(_) })) {
        let certificate = read(&document, "docs/certificate-live.md", session)?;
        of_live(arguments, &loaded.system?, &certificate, session.console)?
    } else {
        let certificate = read(&document, "docs/certificate.md", session)?;
        of_error(arguments, &loaded.system?, &certificate, session.console)?
    };
    Some((document.name, checked))
}

/// The certificate that `page` describes; `None` with the reason reported.
fn read<T: DeserializeOwned>(
    document: &SourceFile,
    page: &str,
    session: &mut Session<'_, (), Certified>,
) -> Option<T> {
    let report = |diagnostic| {
        let other = Kind::of(document).filter(|kind| *kind != Kind::Certificate);
        let diagnostic =
            other.map_or(diagnostic, |other| other.instead_of("certificate", &BAD_CERTIFICATE, document));
        session.diagnostic(&diagnostic, (!diagnostic.labels.is_empty()).then_some(document));
    };
    reading::read(document, &BAD_CERTIFICATE, "certificate", page).map_err(report).ok()
}

fn of_error(
    arguments: &CertifyArguments,
    system: &System,
    certificate: &Certificate,
    console: &mut Console,
) -> Option<Checked> {
    if arguments.live.is_some() || arguments.fairness.is_some() {
        let what = format!("the error `{}`", certificate.error);
        return about_another(&what, "`--live` and `--fairness` are for live properties", console);
    }
    let own = if arguments.error.is_none() { claimed(system, certificate) } else { None };
    let claimed = own.is_some().then_some("error");
    let wanted = arguments.error.as_deref().unwrap_or(&certificate.error);
    let error = own.or_else(|| replay::evidence_about(system, wanted, arguments.error.is_some(), console))?;
    let (about, outcome) = judge_error(system, error, certificate, &Budget::unlimited());
    Some(Checked { about, outcome, claimed })
}

fn of_live(
    arguments: &CertifyArguments,
    system: &System,
    certificate: &LiveCertificate,
    console: &mut Console,
) -> Option<Checked> {
    let name = &certificate.live;
    if arguments.error.is_some() {
        return about_another(
            &format!("the live property `{name}`"),
            "give `--live` in place of `--error`",
            console,
        );
    }
    let is_claimed = arguments.live.is_none() && system.live_named(name).is_none();
    let own = if is_claimed { format!("{name} = {}", certificate.property) } else { name.clone() };
    let property = match live::question(system, arguments.live.as_ref().unwrap_or(&own)) {
        Ok((property, _)) => property,
        Err(_) if is_claimed => {
            let what = format!("`{name}`, a live property that the model does not define");
            return about_another(&what, "is it the right model?", console);
        }
        Err(problem) => {
            console.diagnostics(&problem.diagnostics, &problem.source);
            return None;
        }
    };
    let granted = arguments.fairness.unwrap_or_default().of(&system.fairness);
    let (about, outcome) = judge_live(system, property, &granted, certificate, &Budget::unlimited());
    Some(Checked { about, outcome, claimed: is_claimed.then_some("property") })
}

/// Reports that the certificate is about `what`, which is not the question. So there is no answer.
fn about_another(what: &str, help: &str, console: &mut Console) -> Option<Checked> {
    console.diagnostic(
        &files::plain(&BAD_CERTIFICATE, format!("the certificate is about {what}")).help(help),
        None,
    );
    None
}
