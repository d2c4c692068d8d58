//! The evidence that a result carries, for certificates, explanations, pictures and advice.

use std::sync::OnceLock;

use paramcheck_interface::{Advice, CheckResult};
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_certificate::premise::Start;
use paramcheck_rewriting_rules::live::NamedLiveness;
use paramcheck_rewriting_strategy::Unresolved;
use paramcheck_rewriting_strategy::task::Proof;

/// The evidence of a proof, or of its failure.
#[derive(Default)]
pub(crate) struct Evidence {
    pub(crate) proof: Option<Proof>,
    /// The failure to prove a safety property without variables, with its potential counterexample.
    pub(crate) unresolved: Option<Unresolved>,
    /// The potential counterexample to a liveness property without variables.
    pub(crate) recurrent_set: Option<(NamedLiveness, RecurrentSet)>,
    /// Whether the engine is MONA.
    pub(crate) is_by_mona: bool,
    /// For an unknown result, the advice to check further instances.
    pub(crate) next_sizes: Option<Advice>,
    pub(crate) explanation: Vec<String>,
    /// The premises, once the proof has become a verdict.
    pub(crate) premises: OnceLock<Premises>,
}

impl Evidence {
    pub(crate) fn of(result: &CheckResult) -> Option<&Evidence> {
        result.evidence.as_ref()?.downcast_ref()
    }

    /// Returns the part of a certificate that is about the property itself.
    pub(crate) fn certificate(&self) -> Option<AnyProof> {
        self.proof.as_ref()?.certificate()
    }
}

/// The evidence for the premises of a proof.
pub(crate) struct Premises {
    pub(crate) start: Start,
    /// The proof of `fault`, if it has a certificate and is not the proof of the property itself.
    pub(crate) fault: Option<AnyProof>,
}
