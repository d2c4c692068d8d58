//! Certificates for models with variables. They are about the model's theory or product, which is built again here.

use std::ffi::OsStr;

use paramcheck_rewriting_certificate::check::{check, clauses, ranking};
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::live::Heading;
use paramcheck_rewriting_certificate::data::ranking::RankingCertificate;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::syntax::parser::parse_safety;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::lower::{FAULT, load, lower_safety};
use paramcheck_rewriting_variables::model::{Protocol, Safety, SafetyKind};
use paramcheck_rewriting_variables::product::{Goal, LiveGoal, Product, Variables};
use paramcheck_rewriting_variables::theory::Translation;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::{ACCEPTED, Document, REJECTED, granted, reported, show, undefined, unreadable, verdict, warn};

/// Checks a certificate. Returns the exit code and the verdict with the rules or the product, or a message about invalid input.
pub(crate) fn certify(
    model: &SourceFile,
    text: &SourceFile,
    definition: Option<&str>,
    fairness: Option<&OsStr>,
) -> Result<((u8, String), System), String> {
    let loaded = load(&model.text);
    let protocol = loaded.protocol.ok_or_else(|| show(model, &loaded.diagnostics))?;
    warn(model, &loaded.diagnostics)?;
    if matches!(serde_json::from_str(&text.text), Ok(Heading { rankings: Some(_), .. })) {
        let certificate = serde_json::from_str(&text.text).map_err(|error| unreadable(text, &error))?;
        let verdict = certify_ranking(&protocol, &certificate, definition, fairness)?;
        return Ok((verdict, System::clone(&protocol.architecture)));
    }
    let document = Document::read(text, fairness)?;
    let (name, formula) = document.property();
    let declared = protocol.properties.iter().find(|property| property.name == name);
    let is_built_in = ["deadlock", FAULT].contains(&name);
    let property = match (definition, declared) {
        (Some(text), _) => Some(define(&protocol, text)?),
        (None, Some(declared)) => Some(declared.clone()),
        (None, None) if name == FAULT => None,
        (None, None) => {
            let formula = if is_built_in { name } else { formula };
            let claimed = define(&protocol, &format!("claim = {formula}")).map_err(|_| undefined(name))?;
            Some(Safety { name: name.to_owned(), ..claimed })
        }
    };
    let (name, goal, text) = match &property {
        None => (FAULT, Goal::Fault, FAULT.to_owned()),
        Some(Safety { name, error, text, kind, .. }) => {
            let text = if *kind == SafetyKind::Invariant { format!("!({text})") } else { text.clone() };
            (name.as_str(), Goal::Condition(error), text)
        }
    };
    let budget = Budget::unlimited();
    let claim = format!("{} reaches `{name}` ({text})", protocol.architecture.name());
    let inapplicable =
        |reason: &dyn std::fmt::Display| format!("error: no certificate applies, because {reason}");
    let (checked, system) = match &document {
        Document::Clauses(certificate) => {
            let mut translation =
                Translation::new(&protocol, &budget).map_err(|reason| inapplicable(&reason))?;
            let goal = translation.goal(goal).map_err(|reason| inapplicable(&reason))?;
            (
                clauses::check(&translation.theory, name, &goal, certificate, &budget),
                System::clone(&protocol.architecture),
            )
        }
        Document::Sets(certificate) => {
            let product = Product::new(&protocol, &[(name, goal)], Variables::Cone, &budget);
            let system = product.map_err(|reason| inapplicable(&reason))?.system;
            // The certificate states the condition in terms of the model. The printed claim never depends on that.
            let error = &system.errors.as_slice()[0];
            let certificate =
                Certificate { formula: print_formula(&system, &error.formula), ..certificate.clone() };
            (check(&system, error, &certificate, &budget), system)
        }
    };
    Ok((verdict(checked, &claim, definition.is_none() && declared.is_none() && !is_built_in), system))
}

/// Parses and lowers the definition of an error condition, or of an invariant if it begins with that keyword.
fn define(protocol: &Protocol, text: &str) -> Result<Safety, String> {
    let is_invariant = matches!(text.split_whitespace().collect::<Vec<_>>()[..], ["invariant", name, ..] if !name.starts_with('='));
    let lowered =
        match parse_safety(text, if is_invariant { SafetyKind::Invariant } else { SafetyKind::Error }) {
            (Some(written), diagnostics) if diagnostics.is_empty() => {
                lower_safety(protocol, &written).map_err(|error| vec![error])
            }
            (_, diagnostics) => Err(diagnostics),
        };
    reported(&SourceFile::new("ERROR", text), lowered)
}

/// Checks a proof by rankings, of a liveness property that the model declares.
fn certify_ranking(
    protocol: &Protocol,
    certificate: &RankingCertificate,
    definition: Option<&str>,
    fairness: Option<&OsStr>,
) -> Result<(u8, String), String> {
    let name = &certificate.live;
    let on_states = protocol.architecture.live_named(name);
    let response = protocol.responses.iter().find(|response| response.name == *name);
    let (goal, text) = match (definition, &on_states, response) {
        (None, _, Some(response)) => (LiveGoal::Response(response), &response.text),
        (None, Some(live), None) => (LiveGoal::States(&live.form), &live.text),
        _ => {
            return Err(format!(
                "error: the model itself must define `{name}`; otherwise use `paramcheck certify`"
            ));
        }
    };
    let granted = granted(&protocol.fairness, fairness)?;
    let assumed = fairness
        .map_or("the declared fairness".to_owned(), |level| format!("`--fairness {}`", level.display()));
    let system = protocol.architecture.name();
    Ok(match ranking::check(protocol, goal, &granted, certificate, &Budget::unlimited()) {
        Ok(()) => (
            ACCEPTED,
            format!("accepted: `{name}` ({text}) holds in every instance of {system}, under {assumed}"),
        ),
        Err(reason) => (REJECTED, format!("rejected: {reason}")),
    })
}
