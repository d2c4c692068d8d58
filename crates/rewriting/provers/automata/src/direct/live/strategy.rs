//! The order of attempts for a liveness property. Each recurrent set that remains is refuted by the cheapest means
//! that works: an exclusion, a witness, a trap or siphon of its steps, another kind of witness, and last finer
//! labels.
//!
//! The engine starts without a witness and without invariants. It tries these refinements in order:
//!
//! 1. Conjecture an exclusion from the reachable markings of small instances, and prove it with sets. If it is about the
//!    variables of one rule, try it on all other rules too.
//! 2. Follow a witness, and learn invariants that refute it, as for safety.
//! 3. Add a trap or siphon of the recurring steps that the witness leaves empty.
//! 4. Prefer a kind of witness that the instance cannot reach: one before or after a certain step, or one that disables a
//!    certain action.
//! 5. Use one label for each transition.

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::live::{
    Labels, LivenessCertificate, SafetyLemma, WitnessChoice, WitnessKind,
};
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::live::numbering::Set;
use paramcheck_rewriting_rules::live::violation::{Exclusion, STARVES, excluded};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};
use paramcheck_rewriting_unfolding::marking::{self, Marking};
use paramcheck_rewriting_unfolding::net::ComponentId;
use rustc_hash::FxHashSet;

use super::certify;
use super::exclusions::Samples;
use super::learn::{Settled, settle};
use super::query::{Query, Setting};
use super::recurrent_set::{Failure, RecurrentSet};
use crate::direct::{Direct, Outcome};
use crate::kind::InvariantKind;
use crate::outcome::{Halt, NoExplorer, Unfinished};
use crate::strategy::InvariantChoice;
use crate::tuning::closed_sets::MAX_CLOSED;
use crate::tuning::exclusions::{MAX_ENDING, MAX_EXCLUDING, MAX_EXCLUSIONS, MAX_SIBLING, MAX_UNPROVED};
use crate::tuning::preferences::MAX_PREFERENCES;

/// The engine's result for a liveness property.
#[derive(Clone, Debug)]
pub enum LivenessOutcome {
    /// Every instance satisfies the property.
    Proved(Box<LivenessCertificate>),
    /// There is no proof.
    Open {
        /// The last unrefuted recurrent set; `None` if there were too many configurations to find one.
        recurrent_set: Option<RecurrentSet>,
        /// The reason why the attempt was stopped, if it was.
        stopped: Option<Stop>,
    },
}

/// The result of a safety problem.
enum Safety {
    Proved(Box<Certificate>),
    PotentialCounterexample(RewritingTree, TreeMarking),
    /// The engine has given up.
    Open,
}

/// The things that have been tried.
#[derive(Default)]
struct History<'q> {
    /// Each lemma of the setting, with its proof.
    lemmas: Vec<SafetyLemma>,
    samples: Option<Samples<'q>>,
    unproved: FxHashSet<Exclusion>,
    /// The lists of preferred kinds.
    preferences: FxHashSet<Vec<WitnessKind<Set>>>,
    /// The last recurrent set that nothing refuted.
    recurrent_set: Option<RecurrentSet>,
}

/// The state of a query in progress.
struct Attempts<'q> {
    query: &'q Query<'q>,
    is_real: &'q mut dyn FnMut(&RecurrentSet) -> bool,
    /// The kinds of invariants that are cheap to try.
    simple: &'q InvariantChoice,
    setting: Setting,
    history: History<'q>,
}

/// Maps an exhausted effort limit to `None`.
fn within_effort<T>(result: Result<T, Halt>) -> Result<Option<T>, Stop> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(Halt::Effort) => Ok(None),
        Err(Halt::Stopped(stop)) => Err(stop),
    }
}

pub(super) fn run(query: &Query<'_>, is_real: &mut dyn FnMut(&RecurrentSet) -> bool) -> LivenessOutcome {
    let is_simple = |kind: &InvariantKind| kind.cost() < InvariantKind::Parity.cost();
    let simple = &InvariantChoice::only(query.problem.invariants.kinds().into_iter().filter(is_simple));
    let setting = Setting { labels: Labels::Ports, lemmas: Vec::new(), witness: None };
    let mut attempts = Attempts { query, is_real, simple, setting, history: History::default() };
    match within_effort(attempts.all()).map(Option::flatten) {
        Ok(Some(certificate)) => LivenessOutcome::Proved(certificate),
        other => {
            LivenessOutcome::Open { recurrent_set: attempts.history.recurrent_set, stopped: other.err() }
        }
    }
}

impl<'q> Attempts<'q> {
    fn all(&mut self) -> Result<Option<Box<LivenessCertificate>>, Halt> {
        loop {
            let is_refined = match settle(self.query, &self.setting)? {
                Settled::Proved(mut certificate) => {
                    certificate.lemmas = self.history.lemmas.clone();
                    let is_infinite = self.query.problem.violation.is_infinite;
                    certificate.ending = if is_infinite { None } else { self.prove_ending()? };
                    if is_infinite || certificate.ending.is_some() {
                        return Ok(Some(certificate));
                    }
                    self.history.lemmas.len() > certificate.lemmas.len()
                }
                Settled::Failed(failure) => {
                    !(self.is_real)(self.history.recurrent_set.insert(failure.recurrent_set()))
                        && self.refine(&failure)?
                }
            };
            if !is_refined {
                return Ok(None);
            }
        }
    }

    fn has_finer_labels(&self) -> bool {
        let types = &self.query.system.types;
        let statements = &self.query.fairness.statements;
        let is_coarse = types
            .iter()
            .any(|ty| !ty.transitions.iter().filter_map(|transition| transition.port).all_unique());
        self.setting.labels == Labels::Ports
            && !self.query.problem.violation.is_exhaustive
            && (is_coarse || !statements.is_empty())
    }

    fn samples(&mut self) -> Result<&mut Samples<'q>, Halt> {
        let samples = self.history.samples.take().map_or_else(|| Samples::new(self.query), Ok)?;
        Ok(self.history.samples.insert(samples))
    }

    /// Changes the setting so that it is closer to refuting a recurrent set. Returns `false` if there is no way.
    fn refine(&mut self, failure: &Failure<'_>) -> Result<bool, Halt> {
        let tree = &failure.derivation.tree;
        let numbering = &self.query.numbering;
        let sample = self.samples()?.add(tree)?;
        let is_unreachable = self.setting.witness.is_some() && !sample.markings.contains(&failure.witness);
        let witness = failure.witness.iter().map(|place| numbering.places([*place])).collect();
        if self.exclude(tree, &failure.visited)? || is_unreachable && self.exclude(tree, &witness)? {
            return Ok(true);
        }

        let Some(WitnessChoice { closed, preferred }) = &mut self.setting.witness else {
            self.setting.witness = Some(WitnessChoice::default());
            return Ok(true);
        };

        if let Some(set) =
            failure.closed_set().filter(|set| closed.len() < MAX_CLOSED && !closed.contains(set))
        {
            closed.push(set);
            return Ok(true);
        }

        // A kind that is already preferred has been outranked by one that does not refute this recurrent set.
        let kinds = failure.impossible_kinds(&sample.markings);
        let tried = &mut self.history.preferences;
        for kind in kinds.into_iter().sorted_by_key(|kind| !preferred.contains(kind)) {
            let changed =
                preferred.iter().filter(|other| **other != kind).chain([&kind]).cloned().collect_vec();
            if tried.len() < MAX_PREFERENCES && tried.insert(changed.clone()) {
                *preferred = changed;
                return Ok(true);
            }
        }

        tried.clear();
        let is_finer = self.has_finer_labels();
        (self.setting.labels, self.setting.witness) = (Labels::Transitions, None);
        Ok(is_finer)
    }

    /// Runs the direct engine on a safety problem, with at most `joins` joins.
    fn check(
        &self,
        (system, error): &(System, NamedError),
        kinds: &InvariantChoice,
        joins: u64,
    ) -> Result<Safety, Stop> {
        let budget = self.query.problem.budget;
        let engine = Direct::within(system, budget)?.with_effort(joins.min(self.query.problem.effort));
        Ok(match engine.decide(error, kinds, &mut NoExplorer, budget) {
            Outcome::Proved { evidence, .. } => Safety::Proved(evidence),
            Outcome::PotentialCounterexample { tree, marking, .. } => {
                Safety::PotentialCounterexample(tree, marking)
            }
            Outcome::Stopped { reason: Unfinished::Stopped(stop), .. } => return Err(stop),
            Outcome::Stopped { .. } | Outcome::Unsettled { .. } | Outcome::Unsupported(_) => Safety::Open,
        })
    }

    /// Whether an exclusion has not been tried, and there is room for it.
    fn is_new(&self, exclusion: &Exclusion) -> bool {
        let Setting { lemmas, .. } = &self.setting;
        lemmas.len() < MAX_EXCLUSIONS
            && !lemmas.contains(exclusion)
            && !self.history.unproved.contains(exclusion)
    }

    fn add_lemma(&mut self, exclusion: Exclusion, proof: Certificate) {
        self.history
            .lemmas
            .push(SafetyLemma { never: certify::exclusion(self.query.system, &exclusion), proof });
        self.setting.lemmas.push(exclusion);
    }

    /// Proves an exclusion that contains a recurring marking if the components visit all these `states`, and adds it.
    /// Returns whether there is one.
    fn exclude(&mut self, tree: &RewritingTree, states: &IndexVec<ComponentId, Set>) -> Result<bool, Halt> {
        let system = self.query.system;
        while self.history.unproved.len() < MAX_UNPROVED {
            let mut conjectures = self.samples()?.conjectures(tree, states)?.into_iter();
            let Some(exclusion) = conjectures.find(|conjecture| self.is_new(conjecture)) else { break };

            let problem = excluded(system, std::slice::from_ref(&exclusion));
            let mut proof = None;
            match self.check(&problem, self.simple, MAX_EXCLUDING)? {
                Safety::Proved(found) => proof = Some(*found),
                Safety::PotentialCounterexample(tree, _) => {
                    within_effort(self.samples()?.add(&tree))?;
                }
                Safety::Open => {}
            }

            if let Some(proof) = proof {
                let siblings = self.samples()?.siblings(&exclusion);
                self.add_lemma(exclusion, proof);
                for sibling in siblings {
                    if self.is_new(&sibling)
                        && let Safety::Proved(proof) = self.check(
                            &excluded(system, std::slice::from_ref(&sibling)),
                            self.simple,
                            MAX_SIBLING,
                        )?
                    {
                        self.add_lemma(sibling, *proof);
                    }
                }
                return Ok(true);
            }

            self.history.unproved.insert(exclusion);
        }
        Ok(false)
    }

    /// Proves that no finite run violates the property. If it fails, it may add a lemma that helps next time.
    fn prove_ending(&mut self) -> Result<Option<Certificate>, Halt> {
        let query = self.query;
        let problem = self.query.problem;
        let ending = problem.violation.ending(query.system, &query.fairness, &self.setting.lemmas);
        for (kinds, is_first) in [(self.simple, true), (problem.invariants, false)] {
            let recurrent_set = match self.check(&ending, kinds, MAX_ENDING)? {
                Safety::Proved(proof) => return Ok(Some(*proof)),
                Safety::PotentialCounterexample(tree, marking) => self.end(&ending.0, tree, &marking)?,
                Safety::Open => continue,
            };
            if (self.is_real)(self.history.recurrent_set.insert(recurrent_set.clone()))
                || is_first && self.exclude_wait(&recurrent_set)?
            {
                return Ok(None);
            }
        }
        Ok(None)
    }

    /// Tries to exclude a state in which the starving component begins to wait, which can shrink its domain.
    fn exclude_wait(&mut self, recurrent_set: &RecurrentSet) -> Result<bool, Halt> {
        let query = self.query;
        let Some((id, places)) = recurrent_set.waiting.zip(query.problem.violation.waiting.as_ref()) else {
            return Ok(false);
        };
        let net = query.unfold(query.system, &recurrent_set.tree)?;
        let mut states: IndexVec<_, _> = net
            .components()
            .iter()
            .map(|component| query.numbering.places_of(component.component_type))
            .collect();
        states[id] &= query.numbering.set(places);
        self.exclude(&recurrent_set.tree, &states)
    }

    /// Returns the recurrent set of a run that ends in `marking`. Both are given for the system of the ending,
    /// which may have one more node at the root, with one component.
    fn end(
        &self,
        derived: &System,
        mut tree: RewritingTree,
        marking: &TreeMarking,
    ) -> Result<RecurrentSet, Halt> {
        let net = self.query.unfold(derived, &tree)?;
        let added = usize::from(derived.root != self.query.system.root);
        let marking = marking::from_tree(&net, marking).ok_or(Halt::Effort)?;
        let mut starving = net
            .patterns()
            .iter()
            .filter(|pattern| pattern.group.index() == STARVES)
            .flat_map(|pattern| &pattern.conditions);
        let waiting = starving.find(|(id, states)| states.contains(&marking[*id]));
        let waiting = waiting.map(|(id, _)| ComponentId::new(id.index() - added));
        tree.nodes.drain(..added);
        tree.nodes.iter_mut().flat_map(|node| &mut node.children).for_each(|child| *child -= added);
        let marking: Marking = marking.iter().skip(added).copied().collect();
        let visited = marking.iter().map(|state| vec![*state]).collect();
        Ok(RecurrentSet { tree, marking, visited, recurring: Vec::new(), waiting })
    }
}
