//! The parts of a certificate that are proofs by clauses, each with the problem that the checker has derived for it.
//!
//! Only these parts record refutations, which depend on the shape of the lowered steps. So they are what a repair
//! replaces.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};

use crate::check::ranking::Obligations;
use crate::check::{Rejection, clauses};
use crate::data::clauses::ClauseCertificate;
use crate::data::ranking::Ranking;

/// Proofs by clauses about one theory.
#[derive(Clone, Copy)]
pub enum ClauseProofs<'a> {
    /// The proof of a safety property.
    Safety {
        /// The model, after the changes that the enclosing proofs make.
        protocol: &'a Protocol,
        /// The name of the property.
        name: &'a str,
        /// Its error states.
        goal: SafetyGoal<'a>,
        /// The proof.
        certificate: &'a ClauseCertificate,
    },
    /// The proofs of the obligations of a ranking.
    Ranking {
        /// The obligations.
        obligations: &'a Obligations,
        /// The ranking that has the proofs.
        ranking: &'a Ranking,
    },
}

impl ClauseProofs<'_> {
    /// Checks the proofs.
    pub(crate) fn check(self, budget: &Budget) -> Result<(), Rejection> {
        let checked = match self {
            ClauseProofs::Safety { protocol, name, goal, certificate } => {
                let mut translation = Translation::new(protocol, budget)?;
                let goal = translation.goal(goal)?;
                clauses::check(&translation.theory, name, &goal, certificate, budget)
            }
            ClauseProofs::Ranking { obligations, ranking } => obligations.check(&ranking.proofs, budget),
        };
        checked.map_err(|reason| match reason {
            Rejection::Stopped(_) => reason,
            _ => Rejection::Unfitting(Box::new(reason)),
        })
    }
}

impl From<NoTheory> for Rejection {
    fn from(reason: NoTheory) -> Self {
        match reason {
            NoTheory::Stopped(stop) => stop.into(),
            _ => Rejection::Inapplicable(reason.to_string()),
        }
    }
}
