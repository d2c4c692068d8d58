//! Proofs by clauses for systems without variables: of the property itself, or of lemmas for the direct engine.
//!
//! The lemmas are conjectured from small instances. Of those that the clause engine proves, the direct engine assumes
//! only the ones that exclude its potential counterexamples, because each makes its automata larger.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_interface::Bug;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::{
    Certificate, LemmaProof, {self},
};
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{Depth, Outcome, Property, smt};
use paramcheck_rewriting_direct::direct::{self, Direct};
use paramcheck_rewriting_direct::strategy::InvariantChoice;
use paramcheck_rewriting_engine::nets::system::search::reachable;
use paramcheck_rewriting_instance::marking::{
    ErrorCheck, {self},
};
use paramcheck_rewriting_instance::structure::{Relations, Signature};
use paramcheck_rewriting_instance::unfold::try_unfold;
use paramcheck_rewriting_logic::proof::Proof;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::lemma::{Lemma, without_patterns};
use paramcheck_rewriting_model::live::Places;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::goal::Goal;
use paramcheck_rewriting_translation::plain::embed;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_text::limits::Budget;

use crate::bounded_exploration::{STATES_PER_INSTANCE, SeesFirings, each_net};
use crate::protocol::clauses::{Claim, Searched, StatedLemmas, search, stated_lemmas};

/// The maximum number of other properties of the model that serve as lemmas: in a search, and as they are written.
const MAX_OTHERS: usize = 8;
const MAX_WRITTEN: usize = 200;

/// The maximum number of states of all types together, for which lemmas are conjectured.
const MAX_PLACES: usize = 200;

/// The number of markings, and the size of the instances, from which lemmas are conjectured.
const SAMPLE_STATES: usize = 10_000;
const SAMPLE_SIZE: usize = 12;

/// The maximum number of conjectures about two components, and about one.
const MAX_CONJECTURES: usize = 48;
const MAX_UNREACHABLE: usize = 6;

/// The maximum number of lemmas about two components in one proof.
const MAX_ASSUMED: usize = 6;

/// The maximum number of joins for one query of the direct engine.
const EFFORT: u64 = 200_000;

/// The work limit for a proof with lemmas, in budget checks.
const MAX_WORK: u64 = 100_000;

/// A proof by clauses alone.
#[derive(Clone, Debug)]
pub struct ClauseProof {
    /// The certificate, which the checker has accepted.
    pub certificate: ClauseCertificate,
    /// The clauses, as lines of text in the model's language.
    pub invariant: Vec<String>,
    /// The model's own invariants that the proof uses.
    pub stated: Option<StatedLemmas>,
}

/// A proof whose certificate the checker has accepted.
struct Accepted<'a> {
    printer: Printer<'a>,
    /// The names that the embedding has introduced.
    notes: &'a [String],
    claim: &'a Claim<'a>,
    /// All claims, including those that are only lemmas.
    claims: &'a [Claim<'a>],
    proof: &'a Proof,
    certificate: ClauseCertificate,
}

/// Tries to prove each of `errors`, with `others` as further lemmas. Applies `finish` to each proof.
fn prove_all<T: Clone>(
    system: &System,
    errors: &[NamedError],
    others: &[&NamedError],
    depth: Depth,
    budget: &Budget,
    finish: impl Fn(Accepted<'_>) -> T,
) -> Result<Vec<Option<T>>, Bug> {
    let all = errors.iter().chain(others.iter().copied()).collect_vec();
    let mut proofs = vec![None; errors.len()];
    let Some(embedding) = embed(system, &all.iter().map(|error| &error.formula).collect_vec()) else {
        return Ok(proofs);
    };
    let Ok(mut translation) = Translation::new(&embedding.protocol, budget) else { return Ok(proofs) };
    let claims = all.iter().zip(&embedding.errors).enumerate().filter_map(|(position, (error, embedded))| {
        let source = Goal::Condition(embedded.as_ref()?);
        let property = Property {
            source,
            goal: translation.goal(source).ok()?,
            is_wanted: position < errors.len(),
            is_obligation: false,
        };
        let claim = Claim { property, name: &error.name };
        (claim.property.is_wanted || !claim.property.goal.is_deadlock).then_some((position, claim))
    });
    let (positions, claims): (Vec<_>, Vec<_>) = claims.unzip();
    if !claims.iter().any(|claim| claim.property.is_wanted) {
        return Ok(proofs);
    }
    let Searched { outcomes, certificates } = search(&translation, &claims, depth, budget)?;
    let printer = Printer { translation: &translation, theory: &outcomes.theory };
    for (position, claim, outcome, certificate) in
        itertools::izip!(positions, &claims, &outcomes.outcomes, certificates)
    {
        if let (Outcome::Proved(proof), Some(Ok(certificate))) = (outcome, certificate) {
            proofs[position] = Some(finish(Accepted {
                printer,
                notes: &embedding.notes,
                claim,
                claims: &claims,
                proof,
                certificate,
            }));
        }
    }
    Ok(proofs)
}

/// Like [`prove_all`] for one error. The other errors of the system serve as lemmas, except in a short search.
fn prove_one<T: Clone>(
    system: &System,
    error: &NamedError,
    depth: Depth,
    budget: &Budget,
    finish: impl Fn(Accepted<'_>) -> T,
) -> Result<Option<T>, Bug> {
    let count = match depth {
        Depth::Written => MAX_WRITTEN,
        Depth::Quick | Depth::Broad => 0,
        Depth::Full | Depth::Thorough => MAX_OTHERS,
    };
    let others = system.errors.iter().filter(|other| *other != error).take(count);
    Ok(prove_all(system, std::slice::from_ref(error), &others.collect_vec(), depth, budget, finish)?
        .pop()
        .flatten())
}

/// Tries to prove by clauses alone that `error` is unreachable.
pub(crate) fn prove(
    system: &System,
    error: &NamedError,
    depth: Depth,
    budget: &Budget,
) -> Result<Option<ClauseProof>, Bug> {
    prove_one(
        system,
        error,
        depth,
        budget,
        |Accepted { printer, notes, claims, proof, certificate, .. }| {
            let notes = notes.iter().map(|note| format!("// {note}"));
            let mut numbers = unused_numbers(system.errors.iter().map(|error| &*error.name));
            let lines = notes.chain(printer.proof(proof, &mut numbers));
            ClauseProof {
                certificate,
                invariant: lines.collect(),
                stated: stated_lemmas(printer, proof, claims),
            }
        },
    )
}

/// Returns the obligations of a proof by clauses that `error` is unreachable, in SMT-LIB, or `None` if no such proof is
/// found.
///
/// # Errors
/// The checker rejects the proof.
pub fn obligations(system: &System, error: &NamedError, budget: &Budget) -> Result<Option<String>, Bug> {
    let script = |depth| {
        prove_one(system, error, depth, budget, |Accepted { printer, claim, proof, .. }| {
            smt::obligations(printer.theory, &claim.property.goal, proof)
        })
    };
    [Depth::Written, Depth::Full].into_iter().find_map(|depth| script(depth).transpose()).transpose()
}

type Place = (TypeId, StateId);

/// Returns the lemmas that hold in some small instances. Those about two components have maximal sets of states.
fn conjectures(system: &System, budget: &Budget) -> Vec<Lemma> {
    let places =
        system.types.enumerate().flat_map(|(id, ty)| ty.states.indices().map(move |state| (id, state)));
    let places = places.collect_vec();
    let mut left = SAMPLE_STATES;
    let mut seen = BTreeSet::<Place>::new();
    let mut before = BTreeSet::<(Place, Place)>::new();
    if places.len() > MAX_PLACES {
        return Vec::new();
    }
    let signature = Signature {
        relations: [paramcheck_rewriting_model::error::structure::Relation::Left].into(),
        ..Signature::default()
    };
    each_net(system, budget, |tree, net| {
        let relations = Relations::new(system, net, &signature);
        let ordered = net.components().indices().permutations(2);
        let ordered = ordered
            .filter(|pair| {
                relations.holds(
                    pair[0],
                    paramcheck_rewriting_model::error::structure::Relation::Left,
                    pair[1],
                )
            })
            .collect_vec();
        left = left.saturating_sub(STATES_PER_INSTANCE);
        reachable(net, left, budget, |marking| {
            let place = |id| (net.components()[id].component_type, marking[id]);
            seen.extend(net.components().indices().map(place));
            before.extend(ordered.iter().map(|pair| (place(pair[0]), place(pair[1]))));
            left = left.saturating_sub(1);
        });
        left > 0 && tree.size() < SAMPLE_SIZE
    });
    // The order of types that never occur in it says nothing about states.
    let types: BTreeSet<_> = before.iter().map(|((first, _), (second, _))| (*first, *second)).collect();
    let is_apart = |pair: (Place, Place)| !before.contains(&pair);
    let rectangles = places.iter().filter(|own| seen.contains(own)).flat_map(|&own| {
        let is_related = |pair: (Place, Place)| is_apart(pair) && types.contains(&(pair.0.0, pair.1.0));
        let all =
            |test: &dyn Fn(Place) -> bool| places.iter().copied().filter(|it| test(*it)).collect::<Places>();
        let rights = all(&|other| is_related((own, other)));
        let lefts = all(&|other| is_related((other, own)));
        let of_rights = all(&|other| rights.iter().all(|right| is_apart((other, *right))));
        let of_lefts = all(&|other| lefts.iter().all(|left| is_apart((*left, other))));
        let is_informative = |set: &Places| set.iter().any(|place| seen.contains(place));
        let both = [
            (of_rights, rights.clone(), is_informative(&rights)),
            (lefts.clone(), of_lefts, is_informative(&lefts)),
        ];
        both.into_iter()
            .filter(|(.., is_kept)| *is_kept)
            .map(|(left, right, _)| Lemma::NeverBefore(left, right))
    });
    let is_entered = |&(ty, state): &Place| {
        system.types[ty].transitions.iter().any(|own| own.to == state && own.from != state)
    };
    let unreachable =
        places.iter().filter(|own| !seen.contains(own) && is_entered(own)).take(MAX_UNREACHABLE);
    unreachable
        .map(|&(ty, state)| Lemma::Unreachable(ty, state))
        .chain(rectangles.unique().take(MAX_CONJECTURES))
        .collect()
}

/// A proof by the direct engine that assumes lemmas.
struct Strengthened<'a> {
    /// The system and the error, with the lemmas assumed.
    system: System,
    error: NamedError,
    lemmas: Vec<data::Lemma>,
    choice: InvariantChoice,
    budget: &'a Budget,
}

impl Strengthened<'_> {
    fn decide(&self, system: &System, error: &NamedError) -> Option<direct::Outcome> {
        let engine = Direct::within(system, self.budget).ok()?.with_effort(EFFORT);
        Some(engine.decide(
            error,
            &self.choice,
            &mut SeesFirings::new(system, error, self.budget),
            self.budget,
        ))
    }

    fn assume(&mut self, lemma: &Lemma, proof: LemmaProof) {
        let place = |&(ty, state): &Place| {
            let ty = &self.system.types[ty];
            data::Place { component: ty.name.clone(), state: ty.states[state].name.clone() }
        };
        let never = match lemma {
            Lemma::Unreachable(ty, state) => vec![vec![place(&(*ty, *state))]],
            Lemma::NeverBefore(left, right) => {
                [left, right].map(|set| set.iter().map(place).collect()).into()
            }
        };
        self.lemmas.push(data::Lemma { never, proof });
        lemma.assume(&mut self.system, &mut self.error.formula);
    }

    /// Whether a marking violates a lemma.
    fn violates(
        &self,
        tree: &RewritingTree,
        marked: &paramcheck_rewriting_model::tree::TreeMarking,
        lemma: &Lemma,
    ) -> Option<bool> {
        let net = try_unfold(&self.system, tree, usize::MAX, self.budget).ok()?;
        let error = lemma.error(&self.system);
        ErrorCheck::new(&self.system, &net, &error.formula).holds(&net, &marking::from_tree(&net, marked)?)
    }

    /// Assumes lemmas from `proved` until the direct engine has a proof, or a marking that none of them excludes.
    fn refine(&mut self, proved: &[(Lemma, ClauseCertificate)]) -> Option<Box<Certificate>> {
        for _ in 0..=MAX_ASSUMED {
            match self.decide(&self.system, &self.error)? {
                direct::Outcome::Proved { evidence, .. } => return Some(evidence),
                direct::Outcome::PotentialCounterexample { tree, marking, .. } => {
                    let is_useful = |lemma| self.violates(&tree, &marking, lemma) == Some(true);
                    let (lemma, certificate) = proved.iter().find(|(lemma, _)| is_useful(lemma))?;
                    self.assume(lemma, LemmaProof::Clauses(Box::new(certificate.clone())));
                }
                _ => return None,
            }
        }
        None
    }

    /// Returns a certificate that one of these states is unreachable, by the direct engine with the lemmas in `proved`.
    fn unreachable(&self, lemma: &Lemma, proved: &[(Lemma, ClauseCertificate)]) -> Option<Certificate> {
        let system = without_patterns(&self.system);
        let error = lemma.error(&system);
        let mut own = Strengthened {
            system,
            error: error.clone(),
            lemmas: Vec::new(),
            choice: self.choice.clone(),
            budget: self.budget,
        };
        let certificate = own.refine(proved)?;
        Some(own.finish(*certificate, &error))
    }

    /// Completes a certificate for the strengthened error to one for `error`.
    fn finish(self, certificate: Certificate, error: &NamedError) -> Certificate {
        Certificate {
            formula: print_formula(&self.system, &error.formula),
            lemmas: self.lemmas,
            ..certificate
        }
    }
}

/// Tries to prove `error` with the invariants of `choice` and with lemmas. The certificate has not been checked.
pub(crate) fn with_lemmas(
    system: &System,
    error: &NamedError,
    choice: &InvariantChoice,
    budget: &Budget,
) -> Result<Option<Certificate>, Bug> {
    let choice = InvariantChoice { clauses: false, ..choice.clone() };
    budget.bounded(MAX_WORK, |budget| strengthen(system, error, choice, budget))
}

fn strengthen(
    system: &System,
    error: &NamedError,
    choice: InvariantChoice,
    budget: &Budget,
) -> Result<Option<Certificate>, Bug> {
    let mut own =
        Strengthened { system: system.clone(), error: error.clone(), lemmas: Vec::new(), choice, budget };
    let mut open = conjectures(system, budget);
    // Each round removes an unreachable state, after which the clause engine may prove more.
    while !open.is_empty() {
        let plain = without_patterns(&own.system);
        let proofs = prove_all(
            &plain,
            &open.iter().map(|lemma| lemma.error(&plain)).collect_vec(),
            &[],
            Depth::Quick,
            budget,
            |accepted| accepted.certificate,
        )?;
        let proved = open.iter().cloned().zip(proofs).filter_map(|(lemma, proof)| Some((lemma, proof?)));
        let (states, orders): (Vec<_>, Vec<_>) =
            proved.partition(|(lemma, _)| matches!(lemma, Lemma::Unreachable(..)));
        if !orders.is_empty() || !own.lemmas.is_empty() {
            let mut attempt = Strengthened {
                system: own.system.clone(),
                error: own.error.clone(),
                lemmas: own.lemmas.clone(),
                choice: own.choice.clone(),
                budget,
            };
            if let Some(certificate) = attempt.refine(&orders) {
                return Ok(Some(attempt.finish(*certificate, error)));
            }
        }
        let by_clauses =
            states.into_iter().map(|(lemma, proof)| (lemma, LemmaProof::Clauses(Box::new(proof))));
        let by_sets =
            open.iter().filter(|lemma| matches!(lemma, Lemma::Unreachable(..))).filter_map(|lemma| {
                Some((lemma.clone(), LemmaProof::Sets(Box::new(own.unreachable(lemma, &orders)?))))
            });
        let Some((lemma, proof)) = by_clauses.chain(by_sets).next() else { return Ok(None) };
        own.assume(&lemma, proof);
        open.retain(|other| *other != lemma);
    }
    Ok(own.refine(&[]).filter(|_| !own.lemmas.is_empty()).map(|certificate| own.finish(*certificate, error)))
}
