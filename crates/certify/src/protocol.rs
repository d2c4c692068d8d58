//! Certificates for models with variables. They are about the model's product, which is built again here.

use paramcheck_certificate::check::check;
use paramcheck_certificate::data::Certificate;
use paramcheck_model::error::print::print_formula;
use paramcheck_model::syntax::parser::parse_safety;
use paramcheck_model::system::System;
use paramcheck_protocol::lower::{FAULT, load, lower_safety};
use paramcheck_protocol::model::{Protocol, Safety, SafetyKind};
use paramcheck_protocol::product::{Goal, Product, Variables};
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::{show, undefined, verdict};

/// Checks a certificate. Returns the exit code and the verdict with the product, or a message about invalid input.
pub(crate) fn certify(
    model: &SourceFile,
    certificate: &Certificate,
    definition: Option<&str>,
) -> Result<((u8, String), System), String> {
    let (loaded, name) = (load(&model.text), certificate.error.as_str());
    let protocol = loaded.protocol.ok_or_else(|| show(model, &loaded.diagnostics))?;
    let declared = protocol.properties.iter().find(|property| property.name == name);
    let is_built_in = ["deadlock", FAULT].contains(&name);
    let property = match (definition, declared) {
        (Some(text), _) => Some(define(&protocol, text)?),
        (None, Some(declared)) => Some(declared.clone()),
        (None, None) if name == FAULT => None,
        (None, None) => {
            let formula = if is_built_in { name } else { &certificate.formula };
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
    let product = Product::new(&protocol, &[(name, goal)], Variables::Cone, &budget);
    let system = product.map_err(|reason| format!("error: no certificate applies, because {reason}"))?.system;
    // The certificate states the condition in terms of the model. The claim that is printed never depends on that.
    let error = &system.errors.as_slice()[0];
    let certificate = Certificate { formula: print_formula(&system, &error.formula), ..certificate.clone() };
    let claim = format!("{} reaches `{name}` ({text})", protocol.architecture.name());
    let is_claimed = definition.is_none() && declared.is_none() && !is_built_in;
    Ok((verdict(check(&system, error, &certificate, &budget), &claim, is_claimed), system))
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
    lowered
        .map(|(safety, _)| safety)
        .map_err(|diagnostics| show(&SourceFile::new("ERROR", text), &diagnostics))
}
