//! Reads what stored proofs state about the reachable states, as the input of the clause engine.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::clauses::{read_clauses, read_lemmas};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::proof::Proof;
use paramcheck_rewriting_logic::theory::Theory;

/// The lemmas of a stored proof to use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lemmas {
    All,
    /// Those that are not derived from others. The derived lemmas of a deadlock are mostly the cases of a split,
    /// which quote the guards. The engine finds such a split faster than it relates old and new guards.
    Inductive,
}

/// Stored invariants.
pub(super) struct Invariants {
    /// The theory of the model, with the witness and threshold variables of the invariants.
    pub(super) theory: Theory,
    /// The clauses that the checker still accepts, with their start cubes.
    pub(super) accepted: Proof,
    /// The invariants that need a new proof.
    pub(super) open: Vec<Formula>,
}

impl Invariants {
    /// Begins with the clauses of `accepted`, if there is such a proof.
    pub(super) fn new(model: &Theory, accepted: Option<&ClauseCertificate>) -> Result<Self, Rejection> {
        let (theory, accepted) = match accepted {
            Some(certificate) => read_clauses(model, certificate)?,
            None => (model.clone(), Proof::default()),
        };
        Ok(Invariants { theory, accepted, open: Vec::new() })
    }

    /// Adds the clauses and the lemmas of a proof about the theory `model`.
    pub(super) fn add(
        &mut self,
        model: &Theory,
        certificate: &ClauseCertificate,
        lemmas: Lemmas,
        budget: &Budget,
    ) -> Result<(), Rejection> {
        // As a formula, a clause has no witness variables, so it also belongs to `self.theory`.
        let (with_witnesses, proof) = read_clauses(model, certificate)?;
        let mut formulas: Vec<Formula> =
            proof.clauses.iter().map(|cube| with_witnesses.clause(cube)).collect();

        if let Some(induction) = &certificate.induction {
            let read = read_lemmas(&mut self.theory, induction, budget)?;
            for (formula, lemma) in read.into_iter().zip(&induction.lemmas) {
                if lemmas == Lemmas::All || lemma.derivation.is_none() {
                    formulas.push(formula);
                }
            }
        }

        let accepted: Vec<Formula> =
            self.accepted.clauses.iter().map(|cube| self.theory.clause(cube)).collect();
        for formula in formulas {
            if !accepted.contains(&formula) {
                self.add_formula(formula);
            }
        }
        Ok(())
    }

    /// Adds an invariant that needs a proof, unless it is listed.
    pub(super) fn add_formula(&mut self, formula: Formula) {
        if !self.open.contains(&formula) {
            self.open.push(formula);
        }
    }
}
