//! Certificate files: writing a certificate, and checking one against a model.

use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_interface::{
    Certified, CheckResult, CheckedBy, Extent, Failure, Kind, Proof, Property, Scope,
};
use paramcheck_rewriting_certificate::check::{
    Rejection, {self},
};
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::live::{Heading, LivenessCertificate};
use paramcheck_rewriting_invariants::strategy::InvariantChoice;
use paramcheck_rewriting_model::live::print;
use paramcheck_text::diagnostic::codes::input::BAD_CERTIFICATE;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;
use serde_json::error::Category;

use super::{Core, Evidence, Goal, liveness, safety};
use crate::verdict::Status;
use crate::verdict::live::strongest;

/// The certificate of a proof as JSON, or `None` if `result` has no certificate.
pub(super) fn write(result: &CheckResult) -> Option<String> {
    let text = match Evidence::of(result)? {
        Evidence::Safety(verdict) => {
            let Status::Proved(proved) = &verdict.status else { return None };
            match &proved.clauses {
                Some(proof) => serde_json::to_string_pretty(&proof.certificate),
                None => serde_json::to_string_pretty(proved.certificate.as_ref()?),
            }
        }
        Evidence::Liveness(verdict) => {
            let Status::Proved(proved) = &verdict.status else { return None };
            serde_json::to_string_pretty(&proved.certificate)
        }
    };
    Some(text.ok()? + "\n")
}

/// A certificate for a safety or liveness property.
pub(super) enum Document {
    Safety(Box<Certificate>),
    Clauses(Box<ClauseCertificate>),
    Liveness(Box<LivenessCertificate>),
}

/// Checks a certificate. The reported claim always comes from the model, never from the certificate.
pub(super) fn certify(core: &Core, file: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
    let document = read(file)?;
    let (name, formula, kind) = match &document {
        Document::Safety(certificate) => (&certificate.error, &certificate.formula, Kind::Error),
        Document::Liveness(certificate) => (&certificate.live, &certificate.property, Kind::Liveness),
        Document::Clauses(certificate) => (&certificate.error, &certificate.formula, Kind::Error),
    };
    // If the property was defined on the command line, take its definition from the certificate.
    let mut core = core.clone();
    let declared = core.find(name);
    let definition = SourceFile::new(&file.name, format!("{name} = {formula}"));
    let id =
        declared.or_else(|| core.define(&definition, Some(kind)).property).ok_or_else(|| undefined(name))?;
    let system = &*core.system;
    let (property, goal) = core.get(id)?;
    let (outcome, mut result) = match (&document, goal) {
        (Document::Safety(certificate), Goal::Error(error)) => {
            let scope = relevant_scope(Scope::new(Extent::AllSizes, &core.settings), property);
            let result = CheckResult::new(property.clone(), scope, proof(certificate).into());
            (check::check(system, error, certificate, budget), result)
        }
        (Document::Clauses(certificate), Goal::Error(error)) => {
            let scope = relevant_scope(Scope::new(Extent::AllSizes, &core.settings), property);
            let result =
                CheckResult::new(property.clone(), scope, by_clauses(certificate.clauses.len()).into());
            (check::clauses::check_system(system, error, certificate, budget), result)
        }
        (Document::Liveness(certificate), Goal::Liveness(live)) => {
            let granted = core.fairness();
            let scope = liveness::scope(&core, live, Extent::AllSizes, strongest(&granted));
            let mut result = CheckResult::new(property.clone(), scope, liveness::proof(certificate).into());
            let assumed = print::fairness(system, &granted);
            if !live.form.is_possibility() && !assumed.is_empty() {
                result.remarks.push(format!("the fairness assumption is `{assumed}`"));
            }
            (check::live::check(system, live, &granted, certificate, budget), result)
        }
        _ => return Ok(Certified::Rejected(format!("the model's `{name}` is a different kind of property"))),
    };
    result.remarks.extend(declared.is_none().then(|| self_defined(property)));
    match outcome {
        Ok(()) => Ok(Certified::Accepted(Box::new(result))),
        Err(Rejection::Stopped(stop)) if stop != Stop::Work => Err(stop.into()),
        Err(rejection) => Ok(Certified::Rejected(rejection.to_string())),
    }
}

/// The failure for a certificate whose property has no valid definition.
pub(super) fn undefined(name: &str) -> Failure {
    let message = format!("the certificate is about `{name}`, which the model does not define");
    Failure::input(&BAD_CERTIFICATE, message, "check that this is the right model")
}

/// The remark that the definition of `property` comes from the certificate.
pub(super) fn self_defined(property: &Property) -> String {
    format!("`{} = {}` is defined by the certificate, not by the model", property.name, property.formula)
}

pub(super) fn read(file: &SourceFile) -> Result<Document, Failure> {
    // Strings from the file are quoted in messages, so they must not contain control characters.
    let json = printable::blank_json(&file.text);
    let document = match serde_json::from_str(&json) {
        Ok(Heading { clauses: Some(_), .. }) => serde_json::from_str(&json).map(Document::Clauses),
        Ok(Heading { live: Some(_), .. }) => serde_json::from_str(&json).map(Document::Liveness),
        _ => serde_json::from_str(&json).map(Document::Safety),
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

pub(super) fn proof(certificate: &Certificate) -> Proof {
    let sets = certificate.proofs().flat_map(|proof| &proof.sets);
    let kinds = InvariantChoice::only(sets.filter_map(|set| set.kind.parse().ok())).kinds();
    let invariants = safety::kind_names(&kinds, !certificate.lemmas.is_empty());
    let method = safety::invariants_phrase(&invariants).unwrap_or_else(|| "certificate".to_owned());
    Proof { method, invariants, checked_by: CheckedBy::Certificate }
}
