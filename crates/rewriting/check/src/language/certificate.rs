//! The evidence of a result for all sizes, and the check of a certificate against a model.

use std::sync::Arc;

use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_interface::{Certified, CheckResult, CheckedBy, Failure, Kind, Model, Proof, Property};
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::live::Heading;
use paramcheck_rewriting_certificate::{check, data};
use paramcheck_rewriting_invariants::strategy::InvariantChoice;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::live::print;
use paramcheck_rewriting_variables::product::NoProduct;
use paramcheck_rewriting_variables::theory::{NoTheory, Translation};
use paramcheck_text::diagnostic::codes::input::BAD_CERTIFICATE;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;
use serde_json::error::Category;

use super::model::RewritingModel;
use super::properties::{Goal, net_error};
use super::temporal::Temporal;
use super::{liveness, product, safety};
use crate::verdict::live::{LivenessVerdict, granted};
use crate::verdict::{EngineChoice, Status, Verdict};

/// A certificate. Those by sets and for liveness are about the product, if the model has variables.
pub(super) enum Certificate {
    Clauses(ClauseCertificate),
    Sets(data::Certificate),
    Liveness(Box<data::live::LivenessCertificate>),
    Ranking(data::ranking::RankingCertificate),
}

/// The verdict on a system without variables, whose invariants and potential counterexamples users can read.
pub(super) enum SystemVerdict {
    Safety(Arc<Verdict>),
    Liveness(Box<LivenessVerdict>),
}

impl SystemVerdict {
    pub(super) fn of(result: &CheckResult) -> Option<&SystemVerdict> {
        Evidence::of(result)?.verdict.as_ref()
    }

    fn certificate(&self) -> Option<Certificate> {
        match self {
            SystemVerdict::Safety(verdict) => {
                let Status::Proved(proved) = &verdict.status else { return None };
                match &proved.clauses {
                    Some(proof) => Some(Certificate::Clauses(proof.certificate.clone())),
                    None => proved.certificate.clone().map(Certificate::Sets),
                }
            }
            SystemVerdict::Liveness(verdict) => {
                let Status::Proved(proved) = &verdict.status else { return None };
                Some(Certificate::Liveness(proved.certificate.clone()))
            }
        }
    }
}

/// The evidence of a proof, or of its failure.
#[derive(Default)]
pub(super) struct Evidence {
    /// The certificate; `None` for a proof by MONA, and if `verdict` has it.
    pub(super) certificate: Option<Certificate>,
    pub(super) verdict: Option<SystemVerdict>,
    /// The engine that has given `verdict`.
    pub(super) engine: EngineChoice,
    /// For an unknown result, the size up to which no instance has a counterexample.
    pub(super) explored_up_to: Option<usize>,
    pub(super) explanation: Vec<String>,
    /// The input for the explanation of a liveness proof.
    pub(super) liveness: Option<liveness::Proved>,
}

impl Evidence {
    pub(super) fn of(result: &CheckResult) -> Option<&Evidence> {
        result.evidence.as_ref()?.downcast_ref()
    }

    /// Returns the certificate as JSON, if there is one.
    pub(super) fn write(&self) -> Option<String> {
        let of_verdict = self.verdict.as_ref().and_then(SystemVerdict::certificate);
        let text = match self.certificate.as_ref().or(of_verdict.as_ref())? {
            Certificate::Clauses(certificate) => serde_json::to_string_pretty(certificate),
            Certificate::Liveness(certificate) => serde_json::to_string_pretty(certificate),
            Certificate::Ranking(certificate) => serde_json::to_string_pretty(certificate),
            Certificate::Sets(certificate) => serde_json::to_string_pretty(certificate),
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

/// Checks a certificate. The reported claim always comes from the model, never from the certificate.
pub(super) fn certify(
    model: &RewritingModel,
    file: &SourceFile,
    budget: &Budget,
) -> Result<Certified, Failure> {
    let certificate = read(file)?;
    let (name, formula) = match &certificate {
        Certificate::Sets(sets) => (sets.error.clone(), &sets.formula),
        Certificate::Clauses(clauses) => (clauses.error.clone(), &clauses.formula),
        Certificate::Liveness(liveness) => (liveness.live.clone(), &liveness.property),
        Certificate::Ranking(ranking) => (ranking.live.clone(), &ranking.property),
    };
    // If the property was defined on the command line, take its definition from the certificate.
    let mut model = model.clone();
    let declared = model.find(&name);
    let definition = SourceFile::new(&file.name, format!("{name} = {formula}"));
    let kind = if matches!(certificate, Certificate::Liveness(_) | Certificate::Ranking(_)) {
        Kind::Liveness
    } else {
        Kind::Error
    };
    let id = declared.or_else(|| model.define(&definition, Some(kind)).property);
    let (property, goal) = model.get(id.ok_or_else(|| undefined(&name))?)?;
    let mut scope = relevant_scope(model.scope(), property);
    let mismatch = format!("the model's `{name}` is a different kind of property");
    let system = &*model.core.system;
    let is_plain = model.plain.is_some();
    let mut remarks = Vec::new();
    let (checked, proof) = match (certificate, goal) {
        (Certificate::Sets(sets), Goal::Safety(violation)) if is_plain => {
            (check::check(system, &net_error(property, violation), &sets, budget), proof(&sets))
        }
        (Certificate::Clauses(clauses), Goal::Safety(violation)) if is_plain => {
            let error = net_error(property, violation);
            (check::clauses::check_system(system, &error, &clauses, budget), by_clauses(clauses.size()))
        }
        (Certificate::Liveness(certificate), Goal::Temporal(temporal @ Temporal::Liveness(live)))
            if is_plain =>
        {
            let granted = granted(model.core.settings.fairness, &system.fairness);
            scope.settings.fairness = model.stated_fairness(temporal);
            let assumed = print::fairness(system, &granted);
            if !live.form.is_possibility() && !assumed.is_empty() {
                remarks.push(format!("the fairness assumption is `{assumed}`"));
            }
            (check::live::check(system, live, &granted, &certificate, budget), liveness::proof(&certificate))
        }
        _ if is_plain => return Ok(Certified::Rejected(mismatch)),
        (Certificate::Ranking(certificate), Goal::Temporal(temporal)) => {
            let Some(goal) = temporal.goal() else { return Ok(Certified::Rejected(mismatch)) };
            let granted = granted(model.core.settings.fairness, &model.protocol.fairness);
            scope.settings.fairness = model.stated_fairness(temporal);
            (
                check::ranking::check(&model.protocol, goal, &granted, &certificate, budget),
                super::ranking::proof(&certificate),
            )
        }
        (Certificate::Liveness(own), Goal::Temporal(temporal)) => {
            let Some(goal) = temporal.goal() else { return Ok(Certified::Rejected(mismatch)) };
            scope.settings.fairness = model.stated_fairness(temporal);
            match liveness::certify(&model, property, goal, &own, budget) {
                Ok(checked) => (checked, liveness::proof(&own)),
                Err(NoProduct::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
            }
        }
        (Certificate::Clauses(own), Goal::Safety(violation)) => {
            let translated = Translation::new(&model.protocol, budget)
                .and_then(|mut it| Ok((it.goal(violation.goal())?, it.theory)));
            match translated {
                Ok((goal, theory)) => {
                    (check::clauses::check(&theory, &name, &goal, &own, budget), by_clauses(own.size()))
                }
                Err(NoTheory::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
            }
        }
        (Certificate::Sets(mut own), Goal::Safety(violation)) => {
            match product::product_for(&model, property, violation, budget) {
                Ok(product) => {
                    // The certificate states the condition in terms of the model. The reported claim never depends on that.
                    let error = &product.system.errors.as_slice()[0];
                    own.formula = print_formula(&product.system, &error.formula);
                    (check::check(&product.system, error, &own, budget), proof(&own))
                }
                Err(NoProduct::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return Ok(Certified::Rejected(reason.to_string())),
            }
        }
        _ => return Ok(Certified::Rejected(mismatch)),
    };
    match checked {
        Ok(()) => {
            if declared.is_none() {
                remarks.push(self_defined(property));
            }
            let result = CheckResult { remarks, ..CheckResult::new(property.clone(), scope, proof.into()) };
            Ok(Certified::Accepted(Box::new(result)))
        }
        Err(Rejection::Stopped(stop)) if stop != Stop::Work => Err(stop.into()),
        Err(rejection) => Ok(Certified::Rejected(rejection.to_string())),
    }
}

/// The failure for a certificate whose property has no valid definition.
fn undefined(name: &str) -> Failure {
    let message = format!("the certificate is about `{name}`, which the model does not define");
    Failure::input(&BAD_CERTIFICATE, message, "check that this is the right model")
}

/// The remark that the definition of `property` comes from the certificate.
fn self_defined(property: &Property) -> String {
    format!("`{} = {}` is defined by the certificate, not by the model", property.name, property.formula)
}

fn read(file: &SourceFile) -> Result<Certificate, Failure> {
    // Strings from the file are quoted in messages, so they must not contain control characters.
    let json = printable::blank_json(&file.text);
    let document = match serde_json::from_str(&json) {
        Ok(Heading { clauses: Some(_), .. }) => serde_json::from_str(&json).map(Certificate::Clauses),
        Ok(Heading { rankings: Some(_), .. }) => serde_json::from_str(&json).map(Certificate::Ranking),
        Ok(Heading { live: Some(_), .. }) => serde_json::from_str(&json).map(Certificate::Liveness),
        _ => serde_json::from_str(&json).map(Certificate::Sets),
    };
    document.map_err(|error| {
        let help = match error.classify() {
            Category::Eof => "the file is incomplete".to_owned(),
            _ => "`paramcheck MODEL -p NAME --certificate PATH` writes a certificate; \
                  docs/internals/certificates.md describes the format"
                .to_owned(),
        };
        Failure::input(&BAD_CERTIFICATE, format!("`{}` is not a certificate: {error}", file.name), help)
    })
}

/// The method of a proof by this number of clauses.
pub(super) fn by_clauses(count: usize) -> Proof {
    let invariants = safety::kind_names(&[], count > 0);
    let method = safety::invariants_phrase(&invariants).unwrap_or_else(|| "no invariant needed".to_owned());
    Proof { method, invariants, checked_by: CheckedBy::Certificate }
}

pub(super) fn proof(certificate: &data::Certificate) -> Proof {
    let sets = certificate.proofs().flat_map(|proof| &proof.sets);
    let kinds = InvariantChoice::only(sets.filter_map(|set| set.kind.parse().ok())).kinds();
    let invariants = safety::kind_names(&kinds, !certificate.lemmas.is_empty());
    let method = safety::invariants_phrase(&invariants).unwrap_or_else(|| "certificate".to_owned());
    Proof { method, invariants, checked_by: CheckedBy::Certificate }
}
