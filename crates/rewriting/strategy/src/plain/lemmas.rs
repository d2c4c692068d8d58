//! Proofs by the direct engine that assume clauses as lemmas.
//!
//! The lemmas are conjectured from small instances. Of those that the clause engine proves, the direct engine assumes
//! only the ones that exclude its potential counterexamples, because each makes its automata larger.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_interface::Bug;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::{self, Certificate, LemmaProof};
use paramcheck_rewriting_clauses::{Depth, Property};
use paramcheck_rewriting_direct::direct::{Direct, Outcome};
use paramcheck_rewriting_direct::strategy::InvariantChoice;
use paramcheck_rewriting_engine::nets::system::search::reachable;
use paramcheck_rewriting_instance::marking::{self, ErrorCheck};
use paramcheck_rewriting_instance::structure::{Relations, Signature};
use paramcheck_rewriting_instance::unfold::try_unfold;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::error::structure::Relation;
use paramcheck_rewriting_model::lemma::{Lemma, without_patterns};
use paramcheck_rewriting_model::live::Places;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::{RewritingTree, TreeMarking};
use paramcheck_rewriting_protocol::goal::Goal;
use paramcheck_rewriting_translation::plain::embed;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_text::limits::Budget;

use super::bounded_exploration::{STATES_PER_INSTANCE, SeesFirings, each_net};
use crate::protocol::clauses::{Claim, search};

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

/// Briefly tries to prove each of `errors` unreachable by clauses. The checker has accepted the certificates.
pub(crate) fn prove_all(
    system: &System,
    errors: &[NamedError],
    budget: &Budget,
) -> Result<Vec<Option<ClauseCertificate>>, Bug> {
    let mut proofs = vec![None; errors.len()];
    let formulas = errors.iter().map(|error| &error.formula).collect_vec();
    let Some(embedding) = embed(system, &formulas) else { return Ok(proofs) };
    let Ok(mut translation) = Translation::new(&embedding.protocol, budget) else { return Ok(proofs) };

    let mut positions = Vec::new();
    let mut claims = Vec::new();
    for (position, embedded) in embedding.errors.iter().enumerate() {
        if let Some(source) = embedded.as_ref().map(Goal::Condition)
            && let Ok(goal) = translation.goal(source)
        {
            let property = Property { source, goal, is_wanted: true, is_obligation: false };
            claims.push(Claim { property, name: &errors[position].name });
            positions.push(position);
        }
    }

    if !claims.is_empty() {
        let certificates = search(&translation, &claims, Depth::Quick, budget)?.certificates;
        for (position, certificate) in positions.into_iter().zip_eq(certificates) {
            proofs[position] = certificate.and_then(Result::ok);
        }
    }
    Ok(proofs)
}

type Place = (TypeId, StateId);

/// The local states in the reachable states of some small instances.
#[derive(Default)]
struct Samples {
    seen: BTreeSet<Place>,
    /// The states of two components, of which the first is left of the second.
    ordered: BTreeSet<(Place, Place)>,
}

impl Samples {
    fn new(system: &System, budget: &Budget) -> Self {
        let mut samples = Samples::default();
        let mut left = SAMPLE_STATES;
        let signature = Signature { relations: [Relation::Left].into(), ..Signature::default() };
        each_net(system, budget, |tree, net| {
            let relations = Relations::new(system, net, &signature);
            let mut pairs = net.components().indices().permutations(2).collect_vec();
            pairs.retain(|pair| relations.holds(pair[0], Relation::Left, pair[1]));

            left = left.saturating_sub(STATES_PER_INSTANCE);
            reachable(net, left, budget, |marking| {
                let place = |id| (net.components()[id].component_type, marking[id]);
                samples.seen.extend(net.components().indices().map(place));
                samples.ordered.extend(pairs.iter().map(|pair| (place(pair[0]), place(pair[1]))));
                left = left.saturating_sub(1);
            });
            left > 0 && tree.size() < SAMPLE_SIZE
        });
        samples
    }

    /// Returns the lemmas about two components that the samples satisfy, with maximal sets of `places`.
    fn orders(&self, places: &[Place]) -> Vec<Lemma> {
        // The order of types that never occur in it says nothing about states.
        let types: BTreeSet<_> =
            self.ordered.iter().map(|((first, _), (second, _))| (*first, *second)).collect();
        let is_apart = |left: Place, right: Place| !self.ordered.contains(&(left, right));

        let mut lemmas = Vec::new();
        for &place in &self.seen {
            let rights =
                select(places, |right| is_apart(place, right) && types.contains(&(place.0, right.0)));
            if rights.iter().any(|right| self.seen.contains(right)) {
                let lefts = select(places, |left| rights.iter().all(|right| is_apart(left, *right)));
                lemmas.push(Lemma::NeverBefore(lefts, rights));
            }

            let lefts = select(places, |left| is_apart(left, place) && types.contains(&(left.0, place.0)));
            if lefts.iter().any(|left| self.seen.contains(left)) {
                let rights = select(places, |right| lefts.iter().all(|left| is_apart(*left, right)));
                lemmas.push(Lemma::NeverBefore(lefts, rights));
            }
        }
        lemmas
    }
}

fn select(places: &[Place], test: impl Fn(Place) -> bool) -> Places {
    places.iter().copied().filter(|place| test(*place)).collect()
}

/// Returns the lemmas that hold in some small instances.
fn conjectures(system: &System, budget: &Budget) -> Vec<Lemma> {
    let places =
        system.types.enumerate().flat_map(|(id, ty)| ty.states.indices().map(move |state| (id, state)));
    let places = places.collect_vec();
    if places.len() > MAX_PLACES {
        return Vec::new();
    }
    let samples = Samples::new(system, budget);

    let mut lemmas = Vec::new();
    for &(ty, state) in places.iter().filter(|place| !samples.seen.contains(place)) {
        let mut transitions = system.types[ty].transitions.iter();
        if transitions.any(|transition| transition.to == state && transition.from != state) {
            lemmas.push(Lemma::Unreachable(ty, state));
        }
    }
    lemmas.truncate(MAX_UNREACHABLE);

    lemmas.extend(samples.orders(&places).into_iter().unique().take(MAX_CONJECTURES));
    lemmas
}

/// A lemma with its proof by clauses.
struct ProvedLemma {
    lemma: Lemma,
    certificate: ClauseCertificate,
}

/// A system and an error condition, with some lemmas assumed.
#[derive(Clone)]
struct Strengthened {
    system: System,
    error: NamedError,
    /// The error condition without the lemmas.
    original: NamedError,
    lemmas: Vec<data::Lemma>,
    choice: InvariantChoice,
}

impl Strengthened {
    fn new(system: System, error: NamedError, choice: &InvariantChoice) -> Self {
        Strengthened { system, original: error.clone(), error, lemmas: Vec::new(), choice: choice.clone() }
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
        marked: &TreeMarking,
        lemma: &Lemma,
        budget: &Budget,
    ) -> Option<bool> {
        let net = try_unfold(&self.system, tree, usize::MAX, budget).ok()?;
        let error = lemma.error(&self.system);
        ErrorCheck::new(&self.system, &net, &error.formula).holds(&net, &marking::from_tree(&net, marked)?)
    }

    /// Assumes lemmas from `orders` until the direct engine has a proof, or a marking that none of them excludes.
    fn refine(mut self, orders: &[ProvedLemma], budget: &Budget) -> Option<Certificate> {
        for _ in 0..=MAX_ASSUMED {
            let engine = Direct::within(&self.system, budget).ok()?.with_effort(EFFORT);
            let explorer = &mut SeesFirings::new(&self.system, &self.error, budget);
            match engine.decide(&self.error, &self.choice, explorer, budget) {
                Outcome::Proved { evidence, .. } => {
                    let formula = print_formula(&self.system, &self.original.formula);
                    return Some(Certificate { formula, lemmas: self.lemmas, ..*evidence });
                }
                Outcome::PotentialCounterexample { tree, marking, .. } => {
                    let useful = orders
                        .iter()
                        .find(|order| self.violates(&tree, &marking, &order.lemma, budget) == Some(true))?;
                    self.assume(&useful.lemma, LemmaProof::Clauses(useful.certificate.clone().into()));
                }
                _ => return None,
            }
        }
        None
    }
}

/// The search for a proof with lemmas. It keeps its conjectures, and the states that it has proved unreachable.
pub(crate) struct WithLemmas {
    known: Strengthened,
    /// The conjectures that are not assumed yet; `None` before the instances are sampled.
    open: Option<Vec<Lemma>>,
}

impl WithLemmas {
    pub(crate) fn new(system: &System, error: &NamedError, choice: &InvariantChoice) -> Self {
        WithLemmas { known: Strengthened::new(system.clone(), error.clone(), choice), open: None }
    }

    /// Continues the search. The certificate has not been checked. Without one, more work may help if `budget` is
    /// exhausted.
    pub(crate) fn advance(&mut self, budget: &Budget) -> Result<Option<Certificate>, Bug> {
        let known = &mut self.known;
        if self.open.is_none() {
            self.open = Some(conjectures(&known.system, budget)).filter(|_| budget.check().is_ok());
        }
        let Some(open) = &mut self.open else { return Ok(None) };

        // Each round removes an unreachable state, after which the clause engine may prove more.
        loop {
            let plain = without_patterns(&known.system);
            let errors = open.iter().map(|lemma| lemma.error(&plain)).collect_vec();
            let mut orders = Vec::new();
            let mut unreachable = None;
            for (lemma, proof) in open.iter().cloned().zip_eq(prove_all(&plain, &errors, budget)?) {
                let Some(certificate) = proof else { continue };
                match lemma {
                    Lemma::NeverBefore(..) => orders.push(ProvedLemma { lemma, certificate }),
                    Lemma::Unreachable(..) => {
                        _ = unreachable.get_or_insert((lemma, LemmaProof::Clauses(certificate.into())))
                    }
                }
            }

            if (!orders.is_empty() || !known.lemmas.is_empty())
                && let Some(certificate) = known.clone().refine(&orders, budget)
            {
                return Ok(Some(certificate));
            }

            // The direct engine may prove a state unreachable where the clause engine does not.
            for (lemma, error) in open.iter().zip(errors) {
                if unreachable.is_none() && matches!(lemma, Lemma::Unreachable(..)) {
                    let proof =
                        Strengthened::new(plain.clone(), error, &known.choice).refine(&orders, budget);
                    unreachable = proof.map(|proof| (lemma.clone(), LemmaProof::Sets(proof.into())));
                }
            }

            let Some((lemma, proof)) = unreachable.filter(|_| budget.check().is_ok()) else {
                return Ok(None);
            };
            known.assume(&lemma, proof);
            open.retain(|other| *other != lemma);
        }
    }
}
