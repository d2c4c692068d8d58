//! The evidence that a result carries, for certificates, explanations, pictures and advice.

use std::sync::OnceLock;

use paramcheck_interface::{Advice, CheckResult};
use paramcheck_rewriting_automata::direct::live::Limit;
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_certificate::premise::Start;
use paramcheck_rewriting_rules::live::NamedLiveness;
use paramcheck_rewriting_strategy::Unresolved;
use paramcheck_rewriting_strategy::task::Proof;

/// The evidence of a proof, or of its failure.
#[derive(Default)]
pub(super) struct Evidence {
    pub(super) proof: Option<Proof>,
    /// The failure to prove a safety property without variables, with its potential counterexample.
    pub(super) unresolved: Option<Unresolved>,
    /// The potential counterexample to a liveness property without variables.
    pub(super) limit: Option<(NamedLiveness, Limit)>,
    /// Whether the engine is MONA.
    pub(super) is_by_mona: bool,
    /// For an unknown result, the advice to check further instances.
    pub(super) next_sizes: Option<Advice>,
    pub(super) explanation: Vec<String>,
    /// The premises, once the proof has become a verdict.
    pub(super) premises: OnceLock<Premises>,
}

impl Evidence {
    pub(super) fn of(result: &CheckResult) -> Option<&Evidence> {
        result.evidence.as_ref()?.downcast_ref()
    }

    /// Returns the part of a certificate that is about the property itself.
    pub(super) fn certificate(&self) -> Option<AnyProof> {
        self.proof.as_ref()?.certificate()
    }
}

/// The evidence for the premises of a proof.
pub(super) struct Premises {
    pub(super) start: Start,
    /// The proof of `fault`, if it has a certificate and is not the proof of the property itself.
    pub(super) fault: Option<AnyProof>,
}
