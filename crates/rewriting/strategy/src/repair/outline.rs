//! Adapts the outline of a certificate to a model that needs other proofs than it did.
//!
//! A new step may be able to fail, or has to preserve the equation of a counter. Each such claim gets a proof by clauses
//! that has no invariant yet, and is then repaired like any other.

use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::document::{AnyProof, Document};
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_translation::counters::Reduction;

/// Adds the proofs that `document` lacks for `protocol`, and removes those that it no longer needs.
pub(super) fn adapt(protocol: &Protocol, document: &mut Document) {
    if document.fault == AnyProof::Types && protocol.can_fault() {
        document.fault = without_invariants(FAULT);
    }
    for proof in [&mut document.fault].into_iter().chain(&mut document.proof) {
        match_obligations(protocol, proof);
    }
}

fn without_invariants(name: &str) -> AnyProof {
    AnyProof::Clauses(Box::new(ClauseCertificate {
        error: name.to_owned(),
        witnesses: Vec::new(),
        clauses: Vec::new(),
        start: Vec::new(),
        splits: Vec::new(),
        induction: None,
    }))
}

/// Gives each obligation of the counters' equations the stored proof that has its name.
fn match_obligations(protocol: &Protocol, proof: &mut AnyProof) {
    match proof {
        AnyProof::Counters { equations, obligations, .. } => {
            let Ok(reduction) = Reduction::new(protocol, equations) else { return };
            let mut stored = std::mem::take(obligations);
            for obligation in &reduction.obligations {
                let is_own = |proof: &AnyProof| error_of(proof) == Some(&obligation.name);
                obligations.push(match stored.iter().position(is_own) {
                    Some(position) => stored.remove(position),
                    None => without_invariants(&obligation.name),
                });
            }
        }
        AnyProof::Assuming { lemmas, proof } => {
            for lemma in lemmas {
                match_obligations(protocol, &mut lemma.proof);
            }
            match_obligations(protocol, proof);
        }
        AnyProof::Relaxed { without, proof } => match_obligations(&without.apply(protocol), proof),
        _ => {}
    }
}

/// Returns the name of the error that a safety proof excludes.
fn error_of(proof: &AnyProof) -> Option<&String> {
    match proof {
        AnyProof::Clauses(certificate) => Some(&certificate.error),
        AnyProof::Sets(certificate) => Some(&certificate.error),
        AnyProof::Expansion { proof, .. }
        | AnyProof::Assuming { proof, .. }
        | AnyProof::Relaxed { proof, .. }
        | AnyProof::Extended { proof, .. } => error_of(proof),
        _ => None,
    }
}
