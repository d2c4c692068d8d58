//! Writes the certificate of a result, and checks or repairs a certificate for a model.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{
    Bug, Certified, CheckResult, Failure, Kind, Property, PropertyId, Repair, Unknown,
};
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::document::{Document, FORMAT, VERSION};
use paramcheck_rewriting_certificate::{NoClaim, Subject, read_document};
use paramcheck_rewriting_search::fairness::strength;
use paramcheck_rewriting_search::starts::limit::SizeRecord;
use paramcheck_rewriting_strategy::repair;
use paramcheck_text::diagnostic::codes::input::BAD_CERTIFICATE;
use paramcheck_text::source::SourceFile;
use serde_json::error::Category;

use crate::evidence::Evidence;
use crate::model::RewritingModel;
use crate::report::proofs;
use crate::verdict::conclusion::{PremiseSource, Provisional, Support, conclude};
use crate::verdict::vacuity::false_premise;
use crate::verdict::vacuity::sizes::SizeTest;

/// Returns the certificate of a result as JSON, if it has one.
pub(crate) fn write(model: &RewritingModel, result: &CheckResult) -> Option<String> {
    let evidence = Evidence::of(result)?;
    let premises = evidence.premises.get()?;
    let mut proof = Some(evidence.certificate()?);
    let fault = if model.is_fault(&result.property) { proof.take()? } else { premises.fault.clone()? };

    let document = Document {
        format: FORMAT.to_owned(),
        version: VERSION,
        property: result.property.name.clone(),
        initial: premises.start.state().cloned(),
        fault,
        proof,
    };
    Some(text(&document))
}

fn text(document: &Document) -> String {
    serde_json::to_string_pretty(document).expect("a document has only strings as keys") + "\n"
}

/// Returns the error condition of a property, in the model's language.
pub(crate) fn error_text(property: &Property) -> String {
    if property.kind == Kind::Invariant {
        format!("!({})", property.formula)
    } else {
        property.formula.clone()
    }
}

/// Checks a certificate. The reported claim always comes from the model, never from the certificate.
pub(crate) fn certify(
    model: &RewritingModel,
    file: &SourceFile,
    budget: &Budget,
) -> Result<Certified, Failure> {
    let checked =
        with_subject(model, |subject| paramcheck_rewriting_certificate::certify(subject, &file.text, budget));
    let claim = match checked {
        Ok(claim) => claim,
        Err(no_claim) => return Ok(Certified::Rejected(reason(file, no_claim)?)),
    };

    let method = proofs::certified(&claim.proof);
    let result = model.result(&model.properties[claim.property], &model.goals[claim.property], method.into());
    let support = Support {
        start: Some(claim.start),
        stop: None,
        may_exclude_instances: claim.may_exclude_instances,
        searched: SizeRecord::default(),
        has_all_starts: true,
        excludes_faults: true,
        // With infinite types, the checker accepts liveness only by rankings, or if all states are final.
        has_all_runs: true,
        has_method_with_by: false,
    };
    let mut result = conclude(model, Provisional::new(result, support), &mut NoSearch)?;

    // A certificate shows that its property is true, which it may have become for a trivial reason.
    if result.scope.assumption.is_some() {
        SizeTest::default().run(model, SizeRecord::default(), budget).add_to(&mut result);
    }
    if result.property.vacuity.is_none() {
        false_premise(model, PropertyId::new(claim.property), budget).add_to(&mut result);
    }
    Ok(Certified::Accepted(Box::new(result)))
}

/// The premises of an accepted certificate. It contains its own proof of `fault`, and has no bounds.
struct NoSearch;

impl PremiseSource for NoSearch {
    fn fault(&mut self) -> Result<&Provisional, Failure> {
        Err(Bug::new("a proof lacks the result for `fault`").into())
    }

    fn all_instances_start(&mut self) -> bool {
        false
    }

    fn hidden_step(&mut self) -> Result<Option<Unknown>, Failure> {
        Err(Bug::new("a certificate is about all sizes, but instances are selected").into())
    }

    fn requested(&self) -> &[PropertyId] {
        &[]
    }
}

/// Recomputes the refutations of a certificate. Only [`certify`] can say that the result proves anything.
pub(crate) fn repair(model: &RewritingModel, file: &SourceFile, budget: &Budget) -> Result<Repair, Failure> {
    let repaired = with_subject(model, |subject| {
        let mut document = read_document(&file.text)?;
        repair::repair_start(model.subject(), &mut document, budget);
        repair::repair_proofs(subject, &mut document, budget)?;
        Ok(document)
    });
    match repaired {
        Ok(document) => Ok(Repair::Done(text(&document))),
        Err(no_claim) => Ok(Repair::Failed(reason(file, no_claim)?)),
    }
}

/// Runs `work` on the model as the checker sees it.
fn with_subject<T>(model: &RewritingModel, work: impl FnOnce(Subject<'_>) -> T) -> T {
    let names = model.properties.iter().map(|property| property.name.as_str());
    work(Subject {
        protocol: &model.protocol,
        properties: &names.zip_eq(&model.goals).collect_vec(),
        fairness: model.core.settings.fairness.map(strength),
        source: model.text(),
    })
}

/// Returns the reason for a rejection. A file that is no certificate, and a limit of the user, are failures instead.
fn reason(file: &SourceFile, no_claim: NoClaim) -> Result<String, Failure> {
    match no_claim {
        NoClaim::Unreadable(error) => Err(unreadable(file, &error)),
        NoClaim::Rejected(Rejection::Stopped(stop)) if stop != Stop::Work => Err(stop.into()),
        NoClaim::Rejected(rejection) => Ok(rejection.to_string()),
    }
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
