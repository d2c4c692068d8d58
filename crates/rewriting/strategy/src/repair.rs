//! Recomputes the refutations of a stored certificate that no longer fit the lowered model.
//!
//! The invariants, clauses and rankings of a certificate speak only of the state. Its refutations also depend on the
//! shape of each step, which an edit of the model or another version of paramcheck may change. A repair keeps the
//! former, and has the clause engine find the latter again. It proposes no further invariant.
//!
//! Nothing here is trusted. The result is only a document, which the caller gives to the checker like any other.
//! This file replaces proofs in the document, `outline` makes room for the proofs that a changed model needs, `theory`
//! repairs those about one theory, and `invariants` reads what they state.

mod invariants;
mod outline;
mod theory;

use std::cell::RefCell;
use std::ptr;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::document::{AnyProof, Document, VERSION};
use paramcheck_rewriting_certificate::data::ranking::Ranking;
use paramcheck_rewriting_certificate::premise::Start;
use paramcheck_rewriting_certificate::{ClauseProofs, Subject, visit_clause_proofs};
use paramcheck_rewriting_search::sizes::searched_sizes;
use paramcheck_rewriting_search::starts::Starts;
use rustc_hash::FxHashMap;

/// A part of a document that holds proofs by clauses about one theory.
enum Place<'a> {
    Safety(&'a mut ClauseCertificate),
    Ranking(&'a mut Ranking),
}

/// The identity of a [`Place`]. Two places can have equal contents, and yet be about different theories.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Address {
    Safety(*const ClauseCertificate),
    Ranking(*const Ranking),
}

/// Replaces the initial state of `document` if it is none of the model, and another one is found.
pub fn repair_start(
    subject: paramcheck_rewriting_search::subject::Subject<'_>,
    document: &mut Document,
    budget: &Budget,
) {
    let protocol = subject.protocol;
    if Start::read(protocol, document.initial.as_ref(), budget).is_ok() {
        return;
    }

    let mut starts = Starts::default();
    starts.find(subject, searched_sizes(protocol), budget);
    if let Some(start) = starts.start(protocol) {
        document.initial = start.state().cloned();
    }
}

/// Replaces each proof by clauses in `document` that the checker rejects.
///
/// # Errors
/// An invariant fails, another part of the document is rejected, or a limit is reached.
pub fn repair_proofs(
    subject: Subject<'_>,
    document: &mut Document,
    budget: &Budget,
) -> Result<(), Rejection> {
    outline::adapt(subject.protocol, document);

    let mut all = Vec::new();
    for place in places(document) {
        match place {
            Place::Safety(certificate) => all.push(certificate.clone()),
            Place::Ranking(ranking) => all.extend(ranking.proofs.iter().cloned()),
        }
    }

    let repaired = RefCell::new(FxHashMap::default());
    let visit = |proofs: ClauseProofs<'_>| {
        let address = match proofs {
            ClauseProofs::Safety { certificate, .. } => Address::Safety(ptr::from_ref(certificate)),
            ClauseProofs::Ranking { ranking, .. } => Address::Ranking(ptr::from_ref(ranking)),
        };
        repaired.borrow_mut().insert(address, theory::repair(proofs, &all, budget)?);
        Ok(())
    };
    visit_clause_proofs(subject, document, &visit, budget)?;

    let mut repaired = repaired.into_inner();
    for place in places(document) {
        match place {
            Place::Safety(certificate) => {
                if let Some(mut proofs) = repaired.remove(&Address::Safety(ptr::from_ref(certificate))) {
                    *certificate = proofs.remove(0);
                }
            }
            Place::Ranking(ranking) => {
                if let Some(proofs) = repaired.remove(&Address::Ranking(ptr::from_ref(ranking))) {
                    ranking.proofs = proofs;
                }
            }
        }
    }
    document.version = VERSION;
    Ok(())
}

/// Returns all places of a document.
fn places(document: &mut Document) -> Vec<Place<'_>> {
    let mut places = Vec::new();
    let mut open = vec![&mut document.fault];
    open.extend(&mut document.proof);

    while let Some(proof) = open.pop() {
        match proof {
            AnyProof::Clauses(certificate) => places.push(Place::Safety(certificate)),
            AnyProof::Ranking(certificate) => {
                places.extend(certificate.rankings.iter_mut().map(Place::Ranking))
            }
            AnyProof::Assuming { lemmas, proof } => {
                open.extend(lemmas.iter_mut().map(|lemma| &mut lemma.proof));
                open.push(proof);
            }
            AnyProof::Extended { extension, proof } => {
                open.extend(extension.lemmas.iter_mut().map(|lemma| &mut lemma.proof));
                open.push(proof);
            }
            AnyProof::Counters { obligations, proof, .. } => {
                open.extend(obligations);
                open.push(proof);
            }
            AnyProof::Generalized { fault, proof, .. } => open.extend([&mut **fault, &mut **proof]),
            AnyProof::Relaxed { proof, .. } => open.push(proof),
            AnyProof::Cases { proofs } => open.extend(proofs),
            AnyProof::Types | AnyProof::Sets(_) | AnyProof::Expansion { .. } | AnyProof::Liveness(_) => {}
        }
    }
    places
}
