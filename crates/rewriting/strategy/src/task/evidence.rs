//! The evidence that decides a property for all sizes.

use std::sync::Arc;

use paramcheck_rewriting_certificate::data::document::{AnyProof, Extension};
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_certificate::data::ranking::RankingCertificate;
use paramcheck_rewriting_certificate::generalization::Generalization;
use paramcheck_rewriting_certificate::relaxation::Relaxation;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_search::encoded::Violated;
use paramcheck_rewriting_search::sweep::{Query, Tally, Totals};
use paramcheck_rewriting_translation::expansion::{Expansion, LiveExpansion};

use crate::Proved;

/// A verdict other than *unknown*, with its evidence.
#[derive(Clone)]
pub enum Decision {
    /// The property holds up to the first runtime error.
    Proved(Box<Proof>),
    /// The property has a counterexample.
    Violated(Box<Violated>),
}

impl From<Proof> for Decision {
    fn from(proof: Proof) -> Self {
        Decision::Proved(Box::new(proof))
    }
}

impl From<Violated> for Decision {
    fn from(violated: Violated) -> Self {
        Decision::Violated(Box::new(violated))
    }
}

/// A proof for all sizes. The checker has accepted its certificate, if it has one.
#[derive(Clone)]
pub enum Proof {
    /// A proof of `fault`: the types leave no room for a runtime error.
    Types,
    /// The model has finitely many instances, and all were searched.
    Exhaustive(Exhaustive),
    /// An inductive invariant of this expansion, or else of the trivial one.
    Invariant(Box<Proved>, Option<Arc<Expansion>>),
    /// A proof about the model in which counts replace the counters.
    Counters {
        /// The invariants that contain the equations, as texts.
        equations: Vec<String>,
        /// The certificates of the obligations.
        obligations: Vec<AnyProof>,
        /// The proof for the reduced model.
        proof: Box<Proof>,
    },
    /// A proof about the model without some initial conditions.
    Relaxed(Relaxation, Box<Proof>),
    /// A proof about the model with parameters for some numbers, and with `nat` for some ranges.
    Generalized {
        /// The edits.
        generalization: Generalization,
        /// The proof that the generalized model has no runtime error.
        fault: Box<Proof>,
        /// The proof of the [obligation](Generalization::obligation) of the property.
        proof: Box<Proof>,
    },
    /// Z3 has found the property to be inductive, together with some invariants.
    Smt {
        /// The names of those in the model.
        stated: Vec<String>,
        /// The formulas of the others.
        inferred: Vec<String>,
        /// The facts about the architecture that Z3 was given.
        facts: Vec<String>,
    },
    /// A proof that assumes the invariants with these names, which Z3 has proved.
    GivenSmt(Vec<String>, Box<Proof>),
    /// A liveness proof by the recurrent sets of fair runs.
    Recurrence(RecurrenceProof),
    /// A proof of `local_deadlock`, with one such proof for each of its cases.
    Cases(Vec<RecurrenceProof>),
    /// A liveness proof by rankings.
    Ranking {
        /// The weakest fairness with a proof.
        strength: Strength,
        /// The certificate.
        certificate: RankingCertificate,
        /// The additions to the model that it is about.
        extension: Extension,
        /// The argument, as lines of text.
        argument: Vec<String>,
    },
}

impl Proof {
    /// Returns the proof about the model that remains after all transformations.
    pub fn innermost(&self) -> &Proof {
        match self {
            Proof::Counters { proof, .. }
            | Proof::Relaxed(_, proof)
            | Proof::Generalized { proof, .. }
            | Proof::GivenSmt(_, proof) => proof.innermost(),
            _ => self,
        }
    }

    /// Returns the fairness that the certificate of a liveness proof assumes.
    pub(crate) fn strength(&self) -> Option<Strength> {
        match self {
            Proof::Recurrence(RecurrenceProof { strength, .. }) | Proof::Ranking { strength, .. } => {
                Some(*strength)
            }
            Proof::Counters { proof, .. }
            | Proof::Relaxed(_, proof)
            | Proof::Generalized { proof, .. }
            | Proof::GivenSmt(_, proof) => proof.strength(),
            Proof::Types
            | Proof::Exhaustive(_)
            | Proof::Invariant(..)
            | Proof::Smt { .. }
            | Proof::Cases(_) => None,
        }
    }

    /// Returns the certificate. An exhaustive search and a proof by MONA or Z3 have none.
    pub fn certificate(&self) -> Option<AnyProof> {
        match self {
            Proof::Types => Some(AnyProof::Types),
            Proof::Exhaustive(_) | Proof::Smt { .. } | Proof::GivenSmt(..) => None,
            Proof::Counters { equations, obligations, proof } => Some(AnyProof::Counters {
                equations: equations.clone(),
                obligations: obligations.clone(),
                proof: proof.certificate()?.into(),
            }),
            Proof::Relaxed(without, proof) => {
                // The relaxed model may have a trivial expansion, which the proof is not about.
                let proof = match proof.certificate()? {
                    bare @ AnyProof::Liveness(_) => {
                        AnyProof::Expansion { is_coarse: false, proof: bare.into() }
                    }
                    other => other,
                };
                Some(AnyProof::Relaxed { without: *without, proof: proof.into() })
            }
            Proof::Generalized { generalization, fault, proof } => Some(AnyProof::Generalized {
                generalization: generalization.clone(),
                fault: fault.certificate()?.into(),
                proof: proof.certificate()?.into(),
            }),
            Proof::Invariant(proved, expansion) => {
                let proof = match &proved.clauses {
                    Some(clauses) => {
                        clauses.extension.around(AnyProof::Clauses(clauses.certificate.clone().into()))
                    }
                    None => AnyProof::Sets(proved.certificate.clone()?.into()),
                };
                let proof = match expansion {
                    Some(expansion) => {
                        AnyProof::Expansion { is_coarse: expansion.is_coarse, proof: proof.into() }
                    }
                    None => proof,
                };
                let lemmas = proved.lemmas.clone();
                Some(if lemmas.is_empty() {
                    proof
                } else {
                    AnyProof::Assuming { lemmas, proof: proof.into() }
                })
            }
            Proof::Recurrence(RecurrenceProof { certificate, expansion, .. }) => {
                let proof = AnyProof::Liveness(certificate.clone());
                let is_coarse = expansion.as_ref().is_some_and(|expansion| expansion.is_coarse);
                Some(if is_coarse { AnyProof::Expansion { is_coarse, proof: proof.into() } } else { proof })
            }
            Proof::Cases(cases) => {
                let mut proofs = Vec::new();
                for RecurrenceProof { certificate, expansion, .. } in cases {
                    let proof = AnyProof::Liveness(certificate.clone());
                    proofs.push(match expansion {
                        Some(it) => AnyProof::Expansion { is_coarse: it.is_coarse, proof: proof.into() },
                        None => proof,
                    });
                }
                Some(AnyProof::Cases { proofs })
            }
            Proof::Ranking { certificate, extension, .. } => {
                Some(extension.around(AnyProof::Ranking(certificate.clone())))
            }
        }
    }
}

/// A proof by visiting all reachable states of all instances in question.
#[derive(Clone)]
pub struct Exhaustive {
    /// The number of states.
    pub tally: Tally,
    /// For a temporal property, the weakest assumption that suffices.
    pub assumption: Option<Fairness>,
    /// Whether the search also shows that no runtime error is reachable.
    pub excludes_faults: bool,
}

impl Exhaustive {
    /// Returns the proof of a query that is still open after a pass with these `totals`.
    pub fn new(query: &Query<'_>, totals: &Totals) -> Self {
        assert!(query.is_open(), "the pass has searched every instance");
        let excludes_faults = !totals.has_fault && !query.tally.is_incomplete;
        Exhaustive { tally: query.tally, assumption: query.assumptions.first().cloned(), excludes_faults }
    }
}

/// A liveness proof by the recurrent sets of fair runs.
#[derive(Clone)]
pub struct RecurrenceProof {
    /// The weakest fairness with a proof.
    pub strength: Strength,
    /// That fairness, in terms of the system of the proof.
    pub fairness: Fairness,
    /// The certificate.
    pub certificate: Box<LivenessCertificate>,
    /// The system of the proof, unless it is the trivial expansion.
    pub expansion: Option<Arc<LiveExpansion>>,
}
