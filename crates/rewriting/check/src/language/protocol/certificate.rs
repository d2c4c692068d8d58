//! The evidence of a proof for all sizes, and the check of a certificate against a protocol.

use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_interface::{Certified, CheckResult, Failure, Kind, Model, Property, PropertyId};
use paramcheck_rewriting_certificate::check::{
    Rejection, {self},
};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::{self};
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_variables::product::NoProduct;
use paramcheck_rewriting_variables::theory::{NoTheory, Translation};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::SourceFile;

use super::{Goal, ProtocolModel, product};
use crate::language::certificate::{
    Document, {self},
};
use crate::language::liveness;

/// A certificate for a protocol.
pub(super) enum Certificate {
    Clauses(ClauseCertificate),
    /// A certificate for the product.
    Product(data::Certificate),
    /// A certificate for the product for a liveness property.
    Liveness(Box<data::live::LivenessCertificate>),
}

/// The evidence of a proof, or of its failure.
#[derive(Default)]
pub(super) struct Evidence {
    /// The certificate; `None` for a proof by MONA.
    pub(super) certificate: Option<Certificate>,
    pub(super) explanation: Vec<String>,
    /// The input for the explanation of a liveness proof.
    pub(super) liveness: Option<super::liveness::Proved>,
    /// The picture of a counterexample to induction, in SVG.
    pub(super) induction: Option<String>,
}

impl Evidence {
    pub(super) fn of(result: &CheckResult) -> Option<&Evidence> {
        result.evidence.as_ref()?.downcast_ref()
    }

    /// Returns the certificate as JSON, if there is one.
    pub(super) fn write(&self) -> Option<String> {
        let text = match self.certificate.as_ref()? {
            Certificate::Clauses(certificate) => serde_json::to_string_pretty(certificate),
            Certificate::Liveness(certificate) => serde_json::to_string_pretty(certificate),
            Certificate::Product(certificate) => serde_json::to_string_pretty(certificate),
        };
        Some(text.ok()? + "\n")
    }
}

/// Returns the error condition of a property, as a certificate states it.
pub(super) fn error_text(property: &Property) -> String {
    if property.kind == Kind::Invariant {
        format!("!({})", property.formula)
    } else {
        property.formula.clone()
    }
}

/// Checks a certificate against a theory or a product that is built from the model.
pub(super) fn certify(
    model: &ProtocolModel,
    file: &SourceFile,
    budget: &Budget,
) -> Result<Certified, Failure> {
    let (name, formula, certificate) = match certificate::read(file)? {
        Document::Safety(own) => (own.error.clone(), own.formula.clone(), Certificate::Product(*own)),
        Document::Clauses(own) => (own.error.clone(), own.formula.clone(), Certificate::Clauses(*own)),
        Document::Liveness(own) => (own.live.clone(), own.property.clone(), Certificate::Liveness(own)),
    };
    // If the property was defined on the command line, take its definition from the certificate.
    let mut model = model.clone();
    let declared = model.properties.iter().position(|property| property.name == name).map(PropertyId::new);
    let definition = SourceFile::new(&file.name, format!("{name} = {formula}"));
    let kind = if matches!(certificate, Certificate::Liveness(_)) { Kind::Liveness } else { Kind::Error };
    let id = declared.or_else(|| model.define(&definition, Some(kind)).property);
    let (property, goal) = model.get(id.ok_or_else(|| certificate::undefined(&name))?)?;
    let mut scope = relevant_scope(model.scope(), property);
    let mismatch = format!("the model's `{name}` is a different kind of property");
    let (checked, proof) = match (certificate, goal) {
        (Certificate::Liveness(own), Goal::Temporal(temporal)) => {
            let Some(goal) = temporal.goal() else { return Ok(Certified::Rejected(mismatch)) };
            scope.settings.fairness = model.stated_fairness(temporal);
            match super::liveness::certify(&model, (property, goal), &own, budget) {
                Ok(checked) => (checked, liveness::proof(&own)),
                Err(NoProduct::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
            }
        }
        (Certificate::Clauses(own), Goal::Safety(violation)) => {
            let translated = Translation::new(&model.protocol, budget)
                .and_then(|mut it| Ok((it.goal(violation.goal())?, it.theory)));
            match translated {
                Ok((goal, theory)) => (
                    check::clauses::check(&theory, &name, &goal, &own, budget),
                    certificate::by_clauses(own.clauses.len()),
                ),
                Err(NoTheory::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
            }
        }
        (Certificate::Product(mut own), Goal::Safety(violation)) => {
            match product::product_for(&model, property, violation, budget) {
                Ok(product) => {
                    // The certificate states the condition in terms of the model. The reported claim never depends on that.
                    let error = &product.system.errors.as_slice()[0];
                    own.formula = print_formula(&product.system, &error.formula);
                    (check::check(&product.system, error, &own, budget), certificate::proof(&own))
                }
                Err(NoProduct::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
            }
        }
        _ => return Ok(Certified::Rejected(mismatch)),
    };
    match checked {
        Ok(()) => {
            let mut result = CheckResult::new(property.clone(), scope, proof.into());
            result.remarks.extend(declared.is_none().then(|| certificate::self_defined(property)));
            Ok(Certified::Accepted(Box::new(result)))
        }
        Err(Rejection::Stopped(stop)) if stop != Stop::Work => Err(stop.into()),
        Err(rejection) => Ok(Certified::Rejected(rejection.to_string())),
    }
}
