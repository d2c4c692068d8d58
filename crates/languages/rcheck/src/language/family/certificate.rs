//! The evidence of a proof for all sizes: one certificate for each obligation of the property, and of
//! `fault`.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{
    Certified, CheckResult, CheckedBy, Explanation, Failure, Kind, Proof, PropertyId, Repair, Selection,
    Status,
};
use paramcheck_text::diagnostic::codes::input::BAD_CERTIFICATE;
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;
use serde::{Deserialize, Serialize};

use super::{Agents, Target, find};

/// The results for the obligations of a translation.
pub(super) struct Attempt {
    pub(super) target: Target,
    pub(super) results: Vec<CheckResult>,
}

/// The successful attempts that prove a property.
pub(super) struct Evidence {
    pub(super) main: Arc<Attempt>,
    /// The proof of `fault`, unless that is the property.
    pub(super) faults: Option<Arc<Attempt>>,
}

impl Evidence {
    pub(super) fn of(result: &CheckResult) -> Option<&Evidence> {
        result.evidence.as_ref()?.downcast_ref()
    }
}

/// A certificate file.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Bundle {
    /// The name of the property.
    property: String,
    /// The certificates of the rewriting systems, by the names of the obligations.
    obligations: BTreeMap<String, serde_json::Value>,
}

impl Bundle {
    fn text(&self) -> String {
        serde_json::to_string_pretty(self).expect("a bundle has only strings as keys") + "\n"
    }
}

/// Returns the result for a property whose `obligations` are all proved. It inherits their assumption.
pub(super) fn proved(agents: &Agents, id: PropertyId, obligations: &[CheckResult]) -> CheckResult {
    let mut result = agents.result(id, proof(obligations).into());
    result.scope.assumption = obligations.iter().find_map(|obligation| obligation.scope.assumption);
    result
}

/// Combines the proofs of some obligations.
fn proof(results: &[CheckResult]) -> Proof {
    let proofs = results.iter().map(|result| match &result.status {
        Status::Proved { proof } => proof,
        _ => unreachable!("every obligation is proved"),
    });
    let proofs = proofs.collect_vec();
    let invariants = proofs.iter().flat_map(|proof| &proof.invariants).unique().cloned().collect();
    // The last proof of a liveness property, or else of one that needs invariants, is the most informative.
    let main = results
        .iter()
        .zip(&proofs)
        .max_by_key(|(result, proof)| (result.property.kind == Kind::Liveness, !proof.invariants.is_empty()));
    let checked_by = proofs.iter().map(|proof| proof.checked_by).all_equal_value().unwrap_or(CheckedBy::None);
    Proof {
        method: main.map_or("by the translation", |(_, proof)| &proof.method).to_owned(),
        invariants,
        checked_by,
    }
}

/// Implements [`paramcheck_interface::Family::certificate`].
pub(super) fn write(result: &CheckResult) -> Option<String> {
    let evidence = Evidence::of(result)?;
    let mut bundle = Bundle { property: result.property.name.clone(), obligations: BTreeMap::new() };
    for attempt in evidence.faults.iter().chain([&evidence.main]) {
        for obligation in &attempt.results {
            let text = attempt.target.family().certificate(obligation)?;
            bundle.obligations.insert(obligation.property.name.clone(), serde_json::from_str(&text).ok()?);
        }
    }
    Some(bundle.text())
}

/// Reads a certificate, and finds its property.
fn read(agents: &Agents, file: &SourceFile) -> Result<(Bundle, PropertyId), Failure> {
    let bundle: Bundle = serde_json::from_str(&printable::blank_json(&file.text)).map_err(|error| {
        let message = format!("`{}` is not a certificate for R-CHECK: {error}", file.name);
        Failure::input(
            &BAD_CERTIFICATE,
            message,
            "`paramcheck MODEL TYPE=any -p NAME --certificate PATH` writes one",
        )
    })?;
    let id = find(agents, &bundle.property).map_err(|_| {
        let message =
            format!("the certificate is about `{}`, which the model does not define", bundle.property);
        Failure::input(
            &BAD_CERTIFICATE,
            message,
            "check that this is the right model, or define the property with --property",
        )
    })?;
    Ok((bundle, id))
}

/// Repairs the certificate of each obligation. Whatever else is wrong is left for [`certify`] to report.
pub(super) fn repair(agents: &Agents, file: &SourceFile, budget: &Budget) -> Result<Repair, Failure> {
    let (mut bundle, id) = read(agents, file)?;
    for part in [agents.fault(), id].into_iter().dedup() {
        let target = match agents.target(part, budget) {
            Err(Failure::Input(_)) => continue,
            other => other?,
        };
        for name in &target.translation.obligations {
            let Some(certificate) = bundle.obligations.get_mut(name) else { continue };
            match target.family().repair(&SourceFile::new(name, certificate.to_string()), budget) {
                Ok(Repair::Done(text)) => {
                    *certificate = serde_json::from_str(&text).expect("a certificate is JSON")
                }
                Ok(Repair::Failed(reason)) => return Ok(Repair::Failed(about_obligation(name, &reason))),
                Err(Failure::Input(_)) => {}
                Err(failure) => return Err(failure),
            }
        }
    }
    Ok(Repair::Done(bundle.text()))
}

fn about_obligation(name: &str, reason: &str) -> String {
    format!("the obligation `{name}`: {reason}")
}

/// Checks a certificate. The obligations come from the model, never from the file.
pub(super) fn certify(agents: &Agents, file: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
    let (bundle, id) = read(agents, file)?;
    let mut accepted = Vec::new();
    for part in [agents.fault(), id].into_iter().dedup() {
        for certified in check(agents, part, &bundle, budget)? {
            match certified {
                Certified::Accepted(result) => accepted.push(*result),
                Certified::Rejected(_) => return Ok(certified),
            }
        }
    }
    Ok(Certified::Accepted(Box::new(proved(agents, id, &accepted))))
}

/// Checks the certificate of each obligation of one property.
fn check(
    agents: &Agents,
    id: PropertyId,
    bundle: &Bundle,
    budget: &Budget,
) -> Result<Vec<Certified>, Failure> {
    let target = match agents.target(id, budget) {
        Err(Failure::Input(reason)) => return Ok(vec![Certified::Rejected(reason.message)]),
        other => other?,
    };
    let check_one = |name: &String| {
        let rejected = |reason: &str| Certified::Rejected(about_obligation(name, reason));
        let Some(certificate) = bundle.obligations.get(name) else {
            return Ok(rejected("it has no certificate"));
        };
        match target.family().certify(&SourceFile::new(name, certificate.to_string()), budget) {
            Ok(Certified::Accepted(result)) if result.property.name != *name => {
                Ok(rejected("its certificate proves another property"))
            }
            Ok(Certified::Rejected(reason)) => Ok(rejected(&reason)),
            Err(Failure::Input(error)) => Ok(rejected(&error.message)),
            other => other,
        }
    };
    target.translation.obligations.iter().map(check_one).collect()
}

/// Explains the proof of each obligation, in terms of the translation.
pub(super) fn explain(result: &CheckResult, budget: &Budget) -> Result<Explanation, Failure> {
    let mut explanation = Explanation::default();
    let Some(Evidence { main, .. }) = Evidence::of(result) else { return Ok(explanation) };
    if main.results.is_empty() {
        explanation.remarks.push("every condition for a violation simplifies to `false`".to_owned());
    }
    for obligation in &main.results {
        let part = main.target.family().explain(obligation, &Selection::Typical, false, budget)?;
        explanation
            .remarks
            .push(format!("obligation: {} = {}", obligation.property.name, obligation.property.formula));
        explanation.remarks.extend(part.invariants.into_iter().map(|invariant| invariant.summary));
        explanation.remarks.extend(part.remarks);
    }
    Ok(explanation)
}
