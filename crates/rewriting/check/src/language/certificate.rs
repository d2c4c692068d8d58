//! The evidence of a result for all sizes, and the check of a certificate against a model.

use std::sync::{Arc, OnceLock};

use itertools::Itertools;
use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_interface::{Certified, CheckResult, CheckedBy, Failure, Kind, Proof, Property};
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::document::{AnyProof, Document, FORMAT, VERSION};
use paramcheck_rewriting_certificate::premise::Start;
use paramcheck_rewriting_certificate::{NoClaim, Subject, data};
use paramcheck_rewriting_direct::strategy::InvariantChoice;
use paramcheck_text::diagnostic::codes::input::BAD_CERTIFICATE;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::SourceFile;
use serde_json::error::Category;

use super::conclusion::{Provisional, Support, conclude};
use super::model::RewritingModel;
use super::properties::Goal;
use super::{liveness, ranking, safety};
use paramcheck_rewriting_strategy::live::{LivenessVerdict, strength};
use paramcheck_rewriting_strategy::{EngineChoice, Status, Verdict};

/// The method of a proof of `fault` that needs no invariant.
pub(super) const BY_TYPES: &str = "by the types";

/// The verdict on a system without variables, whose invariants and potential counterexamples users can read.
pub(super) enum SystemVerdict {
    Safety(Arc<Verdict>),
    Liveness(Box<LivenessVerdict>),
}

impl SystemVerdict {
    pub(super) fn of(result: &CheckResult) -> Option<&SystemVerdict> {
        Evidence::of(result)?.verdict.as_ref()
    }

    fn certificate(&self) -> Option<AnyProof> {
        match self {
            SystemVerdict::Safety(verdict) => {
                let Status::Proved(proved) = &verdict.status else { return None };
                match &proved.clauses {
                    Some(proof) => Some(AnyProof::Clauses(proof.certificate.clone().into())),
                    None => proved.certificate.clone().map(Box::new).map(AnyProof::Sets),
                }
            }
            SystemVerdict::Liveness(verdict) => {
                let Status::Proved(proved) = &verdict.status else { return None };
                Some(AnyProof::Liveness(proved.certificate.clone()))
            }
        }
    }
}

/// The evidence of a proof, or of its failure.
#[derive(Default)]
pub(super) struct Evidence {
    /// The certificate; `None` for a proof by MONA, and if `verdict` has it.
    pub(super) certificate: Option<AnyProof>,
    pub(super) verdict: Option<SystemVerdict>,
    /// The engine that has given `verdict`.
    pub(super) engine: EngineChoice,
    /// For an unknown result, the size up to which no instance has a counterexample.
    pub(super) explored_up_to: Option<usize>,
    pub(super) explanation: Vec<String>,
    /// The input for the explanation of a liveness proof.
    pub(super) liveness: Option<liveness::Proved>,
    /// The premises, once the proof has become a verdict.
    pub(super) premises: OnceLock<Premises>,
}

impl Evidence {
    pub(super) fn of(result: &CheckResult) -> Option<&Evidence> {
        result.evidence.as_ref()?.downcast_ref()
    }

    /// Returns the part of a certificate that is about the property itself.
    pub(super) fn proof(&self) -> Option<AnyProof> {
        self.certificate.clone().or_else(|| self.verdict.as_ref()?.certificate())
    }
}

/// The evidence for the premises of a proof.
pub(super) struct Premises {
    pub(super) start: Start,
    /// The proof of `fault`, if it has a certificate and is not the proof of the property itself.
    pub(super) fault: Option<AnyProof>,
}

/// Returns the certificate of a result as JSON, if it has one.
pub(super) fn write(model: &RewritingModel, result: &CheckResult) -> Option<String> {
    let evidence = Evidence::of(result)?;
    let premises = evidence.premises.get()?;
    let mut proof = Some(evidence.proof()?);
    let fault = if model.is_fault(&result.property) { proof.take()? } else { premises.fault.clone()? };

    let document = Document {
        format: FORMAT.to_owned(),
        version: VERSION,
        property: result.property.name.clone(),
        initial: premises.start.state().cloned(),
        fault,
        proof,
    };
    Some(serde_json::to_string_pretty(&document).ok()? + "\n")
}

/// Returns the error condition of a property, in the model's language.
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
    let names = model.properties.iter().map(|property| property.name.as_str());
    let subject = Subject {
        protocol: &model.protocol,
        is_plain: model.plain.is_some(),
        properties: &names.zip_eq(&model.goals).collect_vec(),
        fairness: model.core.settings.fairness.map(strength),
    };
    let claim = match paramcheck_rewriting_certificate::certify(subject, &file.text, budget) {
        Ok(claim) => claim,
        Err(NoClaim::Unreadable(error)) => return Err(unreadable(file, &error)),
        Err(NoClaim::Rejected(Rejection::Stopped(stop))) if stop != Stop::Work => return Err(stop.into()),
        Err(NoClaim::Rejected(rejection)) => return Ok(Certified::Rejected(rejection.to_string())),
    };

    let property = &model.properties[claim.property];
    let mut scope = relevant_scope(model.scope(), property);
    if let Goal::Temporal(temporal) = &model.goals[claim.property] {
        scope.settings.fairness = model.stated_fairness(temporal);
    }
    let method = match &claim.proof {
        AnyProof::Types => Proof::new(BY_TYPES, CheckedBy::Certificate),
        AnyProof::Sets(sets) => proof(sets),
        AnyProof::Clauses(clauses) => by_clauses(clauses.size()),
        AnyProof::Liveness(limits) => liveness::proof(limits),
        AnyProof::Ranking(rankings) => ranking::proof(rankings),
    };

    let result = CheckResult::new(property.clone(), scope, method.into());
    let support = Support {
        start: Some(claim.start),
        may_exclude_instances: claim.may_exclude_instances,
        excludes_faults: true,
    };
    Ok(Certified::Accepted(Box::new(conclude(model, Provisional::new(result, support), None)?)))
}

fn unreadable(file: &SourceFile, error: &serde_json::Error) -> Failure {
    let help = match error.classify() {
        Category::Eof => "the file is incomplete",
        _ => {
            "`paramcheck MODEL -p NAME --certificate PATH` writes a certificate; \
              docs/internals/certificates.md describes the format"
        }
    };
    Failure::input(&BAD_CERTIFICATE, format!("`{}` is not a certificate: {error}", file.name), help)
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
