//! Finds a smallest counterexample to induction for a property that has not been proved, as Ivy does.
//!
//! Its first state satisfies all invariants of the model that are not known to be violated, and the proved clauses. If
//! possible, it also satisfies all small clauses that the samples suggest: it then shows what inference cannot find. The solver works on the
//! theory, so the reference semantics confirms each counterexample.
//!
//! For Ivy's minimal counterexamples, see Padon, McMillan, Panda, Sagiv and Shoham (PLDI 2016).

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::threshold::Time;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_rules::tree::RewritingTree;

use super::finite::Finite;
use super::infer::{Encoded, Prover};
use super::views::{Template, Views};
use super::{Claim, Claims, Endings, Failure, Source};
use crate::defined::is_defined;
use crate::samples::Sampled;
use crate::search::{Ending, Search};

/// The number of models of one instance that the reference semantics may reject.
pub(super) const MAX_TRIES: usize = 8;
/// The number of conflicts of the solver in one instance.
pub(super) const MAX_CONFLICTS: usize = 300;
/// The work for the search with candidates of one width.
const WORK: u64 = 4_000_000;
/// The same for a deadlock, which has only one such search.
const DEADLOCK_WORK: u64 = 5 * WORK;

/// The size up to which all instances are tried, rather than those that were sampled.
const MAX_SIZE: usize = 6;

/// The width that stands for all candidates, even those with defined atoms.
const ALL_CANDIDATES: usize = usize::MAX;

/// A state that satisfies the invariants, although it or its successor violates a property. It may be unreachable.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The position of the violated property.
    pub property: usize,
    /// The instance.
    pub tree: RewritingTree,
    /// The state.
    pub state: State,
    /// The step that violates an invariant, or that has a fault; `None` for a deadlock or a proof obligation.
    pub step: Option<Step>,
    /// Whether the state was also chosen to satisfy inferred lemmas. A simpler state might violate them.
    pub satisfies_inferred: bool,
}

impl Counterexample {
    /// Returns the name of the step's action, or else the ports of its interaction.
    pub fn step_name(&self, protocol: &Protocol) -> Option<String> {
        let step = self.step.as_ref()?;
        if let Some(action) = step.origin.action() {
            return Some(protocol.actions[action].name.clone());
        }
        let ports = step.moves.iter().map(|(participant, _)| participant.port).unique();
        Some(ports.map(|port| &protocol.architecture.ports[port]).join(" "))
    }
}

/// The reason why a property has no proof by induction.
#[derive(Clone, Debug)]
pub enum Diagnosis {
    /// The property has a counterexample to induction, or an invariant that it relies on has one.
    NotInductive(Counterexample),
    /// None was found, but an obligation was not refuted.
    GaveUp(Impasse),
    /// No deadlock of a small instance was found that satisfies the invariants and the candidates.
    NoSmallDeadlock,
}

/// An obligation on which the prover has given up.
#[derive(Clone, Debug)]
pub struct Impasse {
    /// The position of the property that has the obligation.
    pub property: usize,
    /// The kind of the obligation.
    pub moment: Moment,
    /// The arguments of the step, if the state is known.
    pub arguments: Vec<String>,
    /// A part of a state that the prover could not exclude, as lines of text. It may belong to no instance.
    pub state: Vec<String>,
}

/// The point at which a property may fail.
#[derive(Clone, Debug)]
pub enum Moment {
    /// An initial state.
    Start,
    /// The step with this name.
    Step(String),
    /// A state that satisfies the invariants.
    Error,
}

impl Prover<'_, '_> {
    /// Looks for a counterexample to induction that explains why the property at `position` has not been proved.
    pub(super) fn diagnose(
        &mut self,
        position: usize,
        template: &Template,
    ) -> Result<Option<Diagnosis>, Stop> {
        let mut found = self.any_counterexample(position, template)?;
        let smaller = found.as_ref().map_or(0, |counterexample| counterexample.tree.size() - 1).min(MAX_SIZE);
        if self.search.samples.size < smaller {
            self.search.effort.allow(WORK);
            let grown = self.grow(smaller);
            self.search.effort.unless_spent(grown)?;
            found = self.any_counterexample(position, template)?.or(found);
        }
        let has_tested = self.is_deadlock(position) && !self.encoded.is_empty();
        Ok(found.map(Diagnosis::NotInductive).or(has_tested.then_some(Diagnosis::NoSmallDeadlock)))
    }

    /// Whether the property at `position` is a deadlock that the user has asked about.
    fn is_deadlock(&self, position: usize) -> bool {
        let property = &self.search.properties[position];
        property.goal.is_deadlock && !property.is_obligation
    }

    /// Opens the instances up to a size.
    fn grow(&mut self, size: usize) -> Result<(), Stop> {
        while self.search.samples.size < size && self.search.samples.grow(&self.search.effort)? {}
        self.purge();
        self.encode_instances()
    }

    /// Returns a counterexample that satisfies candidates that are as wide as possible.
    fn any_counterexample(
        &mut self,
        position: usize,
        template: &Template,
    ) -> Result<Option<Counterexample>, Stop> {
        // A deadlock that some candidate excludes is not the reason why the proof has failed.
        if self.is_deadlock(position) {
            *self.views = Views::new(template.clone());
            self.search.effort.allow(DEADLOCK_WORK);
            let found = self.nearest_counterexample(position, Some(ALL_CANDIDATES));
            return Ok(self.search.effort.unless_spent(found)?.flatten());
        }

        // Candidates can hide a counterexample, such as a long cycle. An obligation has no other diagnosis.
        let without_candidates = self.search.properties[position].is_obligation.then_some(None);
        for width in (0..=template.max_elements).rev().map(Some).chain(without_candidates) {
            let max_elements = width.unwrap_or(0);
            *self.views = Views::new(Template { max_elements, ..template.clone() });
            self.search.effort.allow(WORK);
            let found = self.nearest_counterexample(position, width);
            if let Some(Some(found)) = self.search.effort.unless_spent(found)? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Returns a smallest counterexample to the property, or else to an invariant that prevents one.
    fn nearest_counterexample(
        &mut self,
        position: usize,
        width: Option<usize>,
    ) -> Result<Option<Counterexample>, Stop> {
        let mut suspects = vec![position];
        let mut next = 0;
        while let Some(&property) = suspects.get(next) {
            let is_invariant = self.search.properties[property].is_invariant();
            let is_own = |claim: &Claim| {
                claim.property() == Some(property) && claim.is_lemma() == is_invariant && !claim.is_case()
            };
            let claims = self.claims.all.iter().positions(is_own).collect_vec();
            for (encoded, claim) in (0..self.encoded.len()).cartesian_product(claims) {
                if let Some(found) = self.counterexample(encoded, property, claim, width, &mut suspects)? {
                    return Ok(Some(found));
                }
            }
            next += 1;
        }
        Ok(None)
    }

    /// Returns the invariants that are not violated, and the universal candidates with at most `width` elements, if any.
    fn assumed(&self, width: Option<usize>) -> Vec<usize> {
        let lemmas = self.claims.all.iter().positions(|claim| match &claim.source {
            Source::Property(property) => !matches!(self.endings[*property], Some(Ending::Violated(_))),
            Source::Candidate(cube, _) => {
                let mut fields = cube.literals.iter().map(|literal| literal.place.field());
                width.is_some_and(|width| cube.sorts.len() <= width)
                    && !claim.is_dropped
                    && (width == Some(ALL_CANDIDATES)
                        || fields.all(|field| !is_defined(&self.search.theory, field)))
            }
            Source::Error(_) | Source::Case(_) => false,
        });
        lemmas.collect()
    }

    /// Returns a counterexample to one claim in one instance. Adds the open invariants that prevent one to `suspects`.
    fn counterexample(
        &mut self,
        encoded: usize,
        property: usize,
        claim: usize,
        width: Option<usize>,
        suspects: &mut Vec<usize>,
    ) -> Result<Option<Counterexample>, Stop> {
        let failure = if self.claims.all[claim].is_lemma() { Failure::After(None) } else { Failure::Allowed };
        let mut spurious = Vec::new();

        while spurious.len() < MAX_TRIES {
            let lemmas = self.assumed(width);
            let setting = self.search.setting(self.encoded[encoded].instance);
            let mut assumptions = self.claims.assumptions(
                &mut self.encoded[encoded].finite,
                setting,
                claim,
                failure,
                &lemmas,
            )?;
            assumptions.extend_from_slice(&spurious);

            let sat = &mut self.encoded[encoded].finite.sat;
            let result = sat.solve(&assumptions, MAX_CONFLICTS, &self.search.effort)?;
            if result != Some(true) {
                let used =
                    lemmas.iter().zip(&assumptions).filter(|(_, assumption)| sat.has_used(**assumption));
                for other in used.filter_map(|(lemma, _)| self.claims.all[*lemma].property()) {
                    if Ending::is_open(self.endings[other].as_ref()) && !suspects.contains(&other) {
                        suspects.push(other);
                    }
                }
                break;
            } else if width.is_some() && self.exclude(encoded)? {
                continue;
            }

            let Encoded { instance, finite } = &mut self.encoded[encoded];
            let sampled = &self.search.samples.instances[*instance];
            let found = confirmed(self.search, self.endings, self.claims, sampled, finite, property)?;
            if let Some(first) = found.into_iter().next() {
                return Ok(Some(first));
            }

            // The reference semantics has not confirmed this model, so the next one must differ.
            spurious.push(finite.another_state(sampled));
        }

        Ok(None)
    }
}

/// Returns the counterexamples to a `property` that the reference semantics has in the state of the last model of an instance:
/// at most one for each action or interaction.
pub(super) fn confirmed(
    search: &Search<'_>,
    endings: &Endings,
    claims: &Claims,
    sampled: &Sampled,
    finite: &Finite,
    property: usize,
) -> Result<Vec<Counterexample>, Stop> {
    let Search { samples, effort, properties, .. } = search;
    let instance = sampled.instance(samples.translation, effort)?;
    let interpreter = Interpreter::new(&instance, &effort.budget);
    let state = interpreter.spread(&sampled.concrete(&instance, &finite.assignment(sampled, Time::Before)));

    // The theory may overapproximate the model, so the assumed invariants are evaluated again.
    let violates = |error, state: &State| interpreter.holds(error, state).map(|holds| holds != Ok(false));
    for (assumed, ending) in properties.iter().zip(endings) {
        if let SafetyGoal::Condition(error) = assumed.source
            && assumed.is_invariant()
            && !matches!(ending, Some(Ending::Violated(_)))
            && violates(error, &state)?
        {
            return Ok(Vec::new());
        }
    }

    let has_candidate = claims.lemmas().any(|(_, lemma)| lemma.property().is_none());
    let satisfies_inferred = has_candidate || !claims.clauses.is_empty();
    let tree = sampled.net.tree();
    let with = |step| Counterexample {
        property,
        tree: tree.clone(),
        state: state.clone(),
        step,
        satisfies_inferred,
    };
    if let (SafetyGoal::Condition(error), true) =
        (properties[property].source, !properties[property].is_invariant())
    {
        return Ok(Vec::from_iter(violates(error, &state)?.then(|| with(None))));
    }

    let mut found = Vec::new();
    let mut origins = Vec::new();
    for step in interpreter.steps(&state, &interpreter.known(&state))? {
        let is_violation = match (properties[property].source, &step.target) {
            _ if origins.contains(&step.origin) => false,
            (SafetyGoal::Condition(error), Ok(target)) => violates(error, target)?,
            (SafetyGoal::Condition(_), Err(_)) => false,
            (SafetyGoal::Fault, target) => target.is_err(),
        };
        if is_violation {
            origins.push(step.origin);
            found.push(with(Some(step)));
        }
    }
    Ok(found)
}
