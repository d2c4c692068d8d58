//! The edits of a model whose proofs carry over to the model.
//!
//! A derivation says which *obligations* imply a property of the parent model, and how
//! their proofs become its proof. For `mutex` and a generalized model, the obligations are `fault` and `mutex` of that
//! model, and [`Derivation::lift`] wraps their two proofs in [`Proof::Generalized`].
//!
//! A derivation runs no method. The scheduler makes each of its models a problem, and treats that like the user's own.

mod findings;
pub(crate) mod generalized;
pub(crate) mod reduced;
pub(crate) mod relaxed;

use std::sync::Arc;

use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_certificate::relaxation::Relaxation;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_search::subject::Subject;

use self::generalized::Generalized;
use self::reduced::Reduced;
use crate::task::{Proof, Target};

/// An edit of a model.
pub(crate) enum Derivation {
    /// Counts replace the counters.
    WithoutCounters(Box<Reduced>),
    /// Some conditions on instances and initial states are omitted.
    Relaxed(Relaxation, Box<Protocol>),
    /// Parameters replace large numbers.
    Generalized(Box<Generalized>),
    /// The model stays, but all its invariants are to be proved.
    AllInvariants,
    /// The theory assumes the invariants with these names, which Z3 has proved.
    GivenSmt(Vec<String>, Box<Protocol>),
}

/// The kinds of problems. Each row of the [table](crate::table) lists those on which it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProblemKind {
    /// The user's model.
    Model,
    /// The same, with properties that only a warning depends on.
    Conjectures,
    /// A model whose counters are replaced by counts.
    WithoutCounters,
    /// A model with fewer conditions on its instances and initial states.
    Relaxed,
    /// The same, if that has changed the rules. Sets of states could then not be explained on the user's rules.
    RelaxedRules,
    /// A model with parameters for its large numbers.
    Generalized,
    /// A model of which all invariants are selected.
    AllInvariants,
    /// A model that assumes what Z3 has proved.
    GivenSmt,
}

/// A property of one model of a derivation.
#[derive(Clone, Copy)]
pub(crate) struct Obligation {
    /// The position among [`Derivation::subjects`].
    pub(crate) model: usize,
    pub(crate) property: PropertyId,
}

impl Derivation {
    pub(crate) fn kind(&self, parent: Subject<'_>) -> ProblemKind {
        match self {
            Derivation::WithoutCounters(_) => ProblemKind::WithoutCounters,
            Derivation::Relaxed(_, relaxed)
                if Arc::ptr_eq(&relaxed.architecture, &parent.protocol.architecture) =>
            {
                ProblemKind::Relaxed
            }
            Derivation::Relaxed(..) => ProblemKind::RelaxedRules,
            Derivation::Generalized(_) => ProblemKind::Generalized,
            Derivation::AllInvariants => ProblemKind::AllInvariants,
            Derivation::GivenSmt(..) => ProblemKind::GivenSmt,
        }
    }

    /// Returns the derived models. The last has the properties of the parent, with the same ids. The methods work on a model
    /// only once the obligations in the earlier ones are proved.
    pub(crate) fn subjects<'s>(&'s self, parent: Subject<'s>) -> Vec<Subject<'s>> {
        match self {
            Derivation::WithoutCounters(reduced) => reduced.subjects(parent),
            Derivation::Generalized(generalized) => vec![generalized.subject(parent)],
            Derivation::Relaxed(_, protocol) | Derivation::GivenSmt(_, protocol) => {
                vec![Subject { protocol, ..parent }]
            }
            Derivation::AllInvariants => vec![parent],
        }
    }

    /// Returns the properties that together imply a property of the parent. The last stands for that property itself.
    pub(crate) fn obligations(&self, target: Target<'_>) -> Vec<Obligation> {
        match self {
            Derivation::WithoutCounters(reduced) => reduced.obligations(target.id),
            Derivation::Generalized(generalized) => generalized.obligations(&target.property.name),
            Derivation::Relaxed(..) | Derivation::AllInvariants | Derivation::GivenSmt(..) => {
                vec![Obligation { model: 0, property: target.id }]
            }
        }
    }

    /// Returns further properties of the last model that may help to prove the obligations.
    pub(crate) fn lemmas(&self, parent: Subject<'_>) -> Vec<PropertyId> {
        match self {
            Derivation::AllInvariants => parent.invariants().into_iter().map(|(id, _)| id).collect(),
            _ => Vec::new(),
        }
    }

    /// Turns the proofs of all [obligations](Derivation::obligations) of a property, in their order, into its proof.
    ///
    /// # Errors
    /// The proof of a counter equation has no certificate.
    pub(crate) fn lift(&self, mut proofs: Vec<Proof>) -> Result<Proof, Bug> {
        let proof = Box::new(proofs.pop().expect("an obligation stands for the property"));
        Ok(match self {
            Derivation::WithoutCounters(reduced) => {
                let obligations: Option<Vec<_>> = proofs.iter().map(Proof::certificate).collect();
                let obligations = obligations.ok_or_else(|| Bug::new("an obligation has no certificate"))?;
                Proof::Counters { equations: reduced.invariants.clone(), obligations, proof }
            }
            Derivation::Relaxed(relaxation, _) => Proof::Relaxed(*relaxation, proof),
            Derivation::Generalized(generalized) => {
                let fault = Box::new(proofs.pop().expect("`fault` is an obligation"));
                Proof::Generalized { generalization: generalized.generalization.clone(), fault, proof }
            }
            Derivation::AllInvariants => *proof,
            Derivation::GivenSmt(names, _) => Proof::GivenSmt(names.clone(), proof),
        })
    }
}
