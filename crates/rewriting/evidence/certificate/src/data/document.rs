//! The file that `--certificate` writes: a proof of any kind, with the evidence for its premises.

use serde::{Deserialize, Serialize};

use super::Certificate;
use super::clauses::ClauseCertificate;
use super::live::LivenessCertificate;
use super::ranking::RankingCertificate;
use crate::generalization::Generalization;
use crate::relaxation::Relaxation;

/// The value of [`Document::format`].
pub const FORMAT: &str = "paramcheck-certificate";

/// The value of [`Document::version`].
pub const VERSION: u32 = 7;

/// A certificate file. It names its property, which only the model or the user can define.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Document {
    /// Always [`FORMAT`].
    pub format: String,
    /// Always [`VERSION`].
    pub version: u32,
    /// The name of the property.
    pub property: String,
    /// An initial state. A model without `init` and `assume` usually needs none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub initial: Option<InitialState>,
    /// The proof that no runtime error is reachable.
    pub fault: AnyProof,
    /// The proof that the property holds up to the first runtime error; absent if the property is `fault`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<AnyProof>,
}

/// A proof for all sizes. If the model has variables, one by recurrent sets is about its expansion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum AnyProof {
    /// A proof of `fault`: the types leave no room for a runtime error.
    Types,
    /// A safety proof by traps, mutexes and other sets of states, for a system without variables.
    Sets(Box<Certificate>),
    /// A safety proof by clauses.
    Clauses(Box<ClauseCertificate>),
    /// A proof about an expansion, which is a system without variables.
    Expansion {
        /// Whether that is the control expansion, rather than the one over the cone of influence.
        #[serde(rename = "coarse")]
        is_coarse: bool,
        /// The proof, by sets of states or by recurrent sets.
        proof: Box<AnyProof>,
    },
    /// A safety proof that assumes other safety properties of the model.
    Assuming {
        /// The assumed properties.
        lemmas: Vec<ProvedLemma>,
        /// The proof that no reachable state violates the property while it satisfies the lemmas.
        proof: Box<AnyProof>,
    },
    /// A proof about the model in which counts replace the counters.
    Counters {
        /// Invariants in the model's syntax, whose equations define the counters.
        equations: Vec<String>,
        /// One safety proof for each obligation of the reduction, in their order.
        obligations: Vec<AnyProof>,
        /// The proof of the property in the reduced model.
        proof: Box<AnyProof>,
    },
    /// A proof about the model without some conditions on its instances and its initial states.
    Relaxed {
        /// The omitted conditions.
        without: Relaxation,
        /// The proof.
        proof: Box<AnyProof>,
    },
    /// A proof about the model with parameters for some numbers, and with `nat` for some ranges. It is never part of
    /// another proof.
    Generalized {
        /// The edits.
        generalization: Generalization,
        /// The proof that the generalized model has no runtime error.
        fault: Box<AnyProof>,
        /// The proof of the [obligation](Generalization::obligation) of the property.
        proof: Box<AnyProof>,
    },
    /// A liveness proof by the recurrent sets of fair runs.
    Liveness(Box<LivenessCertificate>),
    /// A liveness proof by rankings.
    Ranking(RankingCertificate),
    /// A proof of `local_deadlock` by `possible` properties that imply it.
    Cases {
        /// One liveness proof for each case, in their order.
        proofs: Vec<AnyProof>,
    },
    /// A proof by clauses or by rankings that uses further definitions or liveness lemmas.
    Extended {
        /// The additions to the model.
        extension: Extension,
        /// The proof.
        proof: Box<AnyProof>,
    },
}

/// Additions to a model that keep all its fair runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Extension {
    /// The texts of new definitions, and the names of the model's definitions by `longer` that no property reads.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub definitions: Vec<String>,
    /// The liveness lemmas. In each monitor, they follow the fair actions.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lemmas: Vec<ProvedLemma>,
    /// The side of the first subject on which the property itself is assumed, as the last lemma.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub induction: Option<Side>,
}

impl Extension {
    /// Turns a proof about the extended model into one about the model.
    pub fn around(&self, proof: AnyProof) -> AnyProof {
        if *self == Extension::default() {
            return proof;
        }
        AnyProof::Extended { extension: self.clone(), proof: proof.into() }
    }
}

/// A property of the model, with its proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProvedLemma {
    /// The name of the property.
    pub property: String,
    /// The proof.
    pub proof: AnyProof,
}

/// The direction of an induction over components.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Side {
    /// The hypothesis is about the components strictly left of the subject.
    Left,
    /// It is about those strictly right of it.
    Right,
}

/// An initial state of one instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InitialState {
    /// The rewriting tree, as accepted by `--tree`.
    pub instance: String,
    /// The variables that can start with several values, in the order of a trace, as in `Node#1.id = Id#2`.
    pub values: Vec<String>,
}
