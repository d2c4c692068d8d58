//! The order of attempts for a liveness property. Each limit that remains is refuted by the cheapest means that works:
//! an exclusion, a witness, a trap or siphon of its steps, another kind of witness, and last finer labels.

use itertools::Itertools;
use paramcheck_certificate::data::LemmaProof;
use paramcheck_certificate::data::live::{Labels, LivenessCertificate};
use paramcheck_model::live::violation::{Exclusion, excluded};
use paramcheck_model::rule::PatternGroupId;
use paramcheck_model::tree::{RewritingTree, TreeMarking, TreeNode};
use paramcheck_nets::instance::marking;
use paramcheck_nets::instance::net::ComponentId;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Stop;
use rustc_hash::FxHashSet;

use super::exclusions::Samples;
use super::limit::{Failure, Limit};
use super::local::Set;
use super::query::{Kind, Query, Safety, Setting};
use super::{certify, learn};
use crate::kind::InvariantKind;
use crate::meter::{Meter, within_effort};
use crate::outcome::Halt;
use crate::strategy::InvariantChoice;

/// The number of joins between two budget checks.
const JOINS_PER_CHECK: u64 = 1_024;
/// The maximum number of joins for the early attempt with one label per transition.
const MAX_EARLY: u64 = 5_000;
/// The maximum number of joins to prove an exclusion, and to prove that no run ends.
const MAX_EXCLUDING: u64 = 200_000;
const MAX_ENDING: u64 = 2_000_000;
/// The maximum numbers of exclusions, of conjectures that are not proved, and of those that the fallback gets.
const MAX_EXCLUSIONS: usize = 48;
const MAX_UNPROVED: usize = 12;
const MAX_FALLBACKS: usize = 4;
/// The maximum number of traps and siphons.
const MAX_CLOSED: usize = 10;
/// The maximum number of changes to the preferred kinds, for each choice of labels.
const MAX_PREFERENCES: usize = 12;

/// The engine's result for a liveness property.
#[derive(Clone, Debug)]
pub enum LivenessOutcome {
    /// Every instance satisfies the property.
    Proved(Box<LivenessCertificate>),
    /// There is no proof.
    Open {
        /// The last unrefuted limit; `None` if there were too many configurations to find one.
        limit: Option<Limit>,
        /// The reason why the attempt was stopped, if it was.
        stopped: Option<Stop>,
    },
}

/// The state of a query in progress.
struct Attempts<'q> {
    query: &'q Query<'q>,
    is_real: &'q mut dyn FnMut(&Limit) -> bool,
    /// The kinds of invariants that are cheap to try.
    simple: InvariantChoice,
    setting: Setting,
    /// The proof of each exclusion.
    proofs: Vec<LemmaProof>,
    samples: Option<Samples<'q>>,
    unproved: FxHashSet<Exclusion>,
    fallbacks: usize,
    /// The lists of preferred kinds that have been tried.
    preferences: FxHashSet<Vec<Kind>>,
    /// The last limit that nothing refuted.
    left: Option<Limit>,
}

pub(super) fn run(query: &Query<'_>, is_real: &mut dyn FnMut(&Limit) -> bool) -> LivenessOutcome {
    let is_simple = |kind: &InvariantKind| kind.cost() < InvariantKind::Parity.cost();
    let simple = InvariantChoice::only(query.problem.invariants.kinds().into_iter().filter(is_simple));
    let (exclusions, preferred, closed, proofs, unproved, preferences) = Default::default();
    let setting = Setting { labels: Labels::Ports, exclusions, has_witness: false, preferred, closed };
    let mut attempts = Attempts {
        query,
        is_real,
        simple,
        setting,
        proofs,
        samples: None,
        unproved,
        fallbacks: 0,
        preferences,
        left: None,
    };
    match within_effort(attempts.all()).map(Option::flatten) {
        Ok(Some(certificate)) => LivenessOutcome::Proved(Box::new(certificate)),
        other => LivenessOutcome::Open { limit: attempts.left, stopped: other.err() },
    }
}

impl<'q> Attempts<'q> {
    fn all(&mut self) -> Result<Option<LivenessCertificate>, Halt> {
        let (query, problem) = (self.query, self.query.problem);
        let (mut effort, mut is_first) = (Meter::new(problem.effort, JOINS_PER_CHECK, problem.budget), true);
        loop {
            let failures = match learn::settle(query, &self.setting, &mut effort)? {
                Ok(certificate) => match self.complete(certificate)? {
                    Ok(certificate) => return Ok(Some(certificate)),
                    Err(true) => continue,
                    Err(false) => return Ok(None),
                },
                Err(failures) => failures,
            };
            if self.note(failures[0].limit()) {
                return Ok(None);
            }
            if std::mem::take(&mut is_first) && self.has_finer_labels() {
                let finer = Setting { labels: Labels::Transitions, ..self.setting.clone() };
                let early =
                    learn::settle(query, &finer, &mut Meter::new(MAX_EARLY, JOINS_PER_CHECK, problem.budget));
                if matches!(within_effort(early)?, Some(Ok(_))) {
                    self.setting = finer;
                    continue;
                }
            }
            if !self.refine(&failures[0])? {
                return Ok(None);
            }
        }
    }

    /// Records a limit, and returns whether its instance violates the property.
    fn note(&mut self, limit: Limit) -> bool {
        (self.is_real)(self.left.insert(limit))
    }

    fn has_finer_labels(&self) -> bool {
        let (system, statements) = (self.query.system, &self.query.fairness.statements);
        let is_coarse =
            system.types.iter().any(|own| !own.transitions.iter().filter_map(|it| it.port).all_unique());
        self.setting.labels == Labels::Ports
            && !self.query.problem.violation.is_exhaustive
            && (is_coarse || !statements.is_empty())
    }

    fn samples(&mut self) -> Result<&mut Samples<'q>, Halt> {
        let samples = self.samples.take().map_or_else(|| Samples::new(self.query), Ok)?;
        Ok(self.samples.insert(samples))
    }

    /// Changes the setting so that it is closer to refuting a limit. Returns `false` if there is no way.
    fn refine(&mut self, failure: &Failure<'_>) -> Result<bool, Halt> {
        let (tree, universe) = (&failure.derivation.tree, &self.query.universe);
        if self.exclude(tree, &failure.visited)? || !std::mem::replace(&mut self.setting.has_witness, true) {
            return Ok(true);
        }
        let reachable = self.samples()?.add(tree)?;
        if !reachable.contains(&failure.witness)
            && self.exclude(tree, &failure.witness.iter().map(|own| universe.places([*own])).collect())?
        {
            return Ok(true);
        }
        let Setting { closed, preferred, .. } = &mut self.setting;
        if let Some(set) =
            failure.closed_set().filter(|set| closed.len() < MAX_CLOSED && !closed.contains(set))
        {
            closed.push(set);
            return Ok(true);
        }
        // A kind that is already preferred has been outranked by one that does not refute this limit.
        for kind in
            failure.impossible_kinds(&reachable).into_iter().sorted_by_key(|kind| !preferred.contains(kind))
        {
            let changed = preferred.iter().filter(|own| **own != kind).chain([&kind]).cloned().collect_vec();
            if self.preferences.len() < MAX_PREFERENCES && self.preferences.insert(changed.clone()) {
                *preferred = changed;
                return Ok(true);
            }
        }
        let is_finer = self.has_finer_labels();
        (self.setting.labels, self.setting.has_witness) = (Labels::Transitions, false);
        (self.setting.preferred, self.setting.closed, self.preferences) = Default::default();
        Ok(is_finer)
    }

    /// Proves an exclusion that contains a recurring marking if the components visit all these `states`, and adds it.
    /// Returns whether there is one.
    fn exclude(&mut self, tree: &RewritingTree, states: &IndexVec<ComponentId, Set>) -> Result<bool, Halt> {
        let query = self.query;
        self.samples()?.add(tree)?;
        while self.setting.exclusions.len() < MAX_EXCLUSIONS && self.unproved.len() < MAX_UNPROVED {
            let conjectures = self.samples()?.conjectures(tree, states)?;
            let is_new =
                |own: &Exclusion| !self.unproved.contains(own) && !self.setting.exclusions.contains(own);
            let Some(exclusion) = conjectures.into_iter().find(is_new) else { break };
            let problem = excluded(query.system, std::slice::from_ref(&exclusion));
            let proof = match within_effort(query.check(&problem, &self.simple, MAX_EXCLUDING))? {
                Some(Safety::Proved(proof)) => Some(proof),
                other => {
                    if let Some(Safety::PotentialCounterexample(tree, _)) = other {
                        within_effort(self.samples()?.add(&tree))?;
                    }
                    let is_plausible = self.samples()?.conjectures(tree, states)?.contains(&exclusion);
                    self.fallbacks += usize::from(is_plausible);
                    (is_plausible && self.fallbacks <= MAX_FALLBACKS)
                        .then(|| (query.problem.prover)(&problem.0, &problem.1))
                        .flatten()
                }
            };
            if let Some(proof) = proof {
                self.setting.exclusions.push(exclusion);
                self.proofs.push(proof);
                return Ok(true);
            }
            self.unproved.insert(exclusion);
        }
        Ok(false)
    }

    /// Adds the safety proofs to a proof about infinite runs. If a finite run may violate the property, returns whether
    /// an exclusion has been added that may help.
    fn complete(
        &mut self,
        mut certificate: LivenessCertificate,
    ) -> Result<Result<LivenessCertificate, bool>, Halt> {
        let (query, problem) = (self.query, self.query.problem);
        certificate.lemmas = certify::lemmas(query, self.setting.exclusions.iter().zip(&self.proofs));
        if problem.violation.is_infinite {
            return Ok(Ok(certificate));
        }
        let ending = problem.violation.ending(query.system, &query.fairness, &self.setting.exclusions);
        for (round, invariants) in [&self.simple.clone(), problem.invariants].into_iter().enumerate() {
            let (tree, marking) = match within_effort(query.check(&ending, invariants, MAX_ENDING))? {
                Some(Safety::Proved(proof)) => {
                    return Ok(Ok(LivenessCertificate { ending: Some(proof), ..certificate }));
                }
                Some(Safety::PotentialCounterexample(tree, marking)) => (tree, marking),
                None => continue,
            };
            let limit = self.end(&ending.0, tree, marking)?;
            if self.note(limit.clone()) {
                return Ok(Err(false));
            } else if round == 0 && self.exclude_state(&limit)? {
                return Ok(Err(true));
            }
        }
        Ok((problem.prover)(&ending.0, &ending.1)
            .map(|proof| LivenessCertificate { ending: Some(proof), ..certificate })
            .ok_or(false))
    }

    /// Tries to exclude a state of a single component, which can shrink the domain of the one that starves.
    fn exclude_state(&mut self, limit: &Limit) -> Result<bool, Halt> {
        let (query, net) = (self.query, self.query.unfold(self.query.system, &limit.tree)?);
        let all = |(id, own): (ComponentId, &paramcheck_nets::instance::net::Component)| match Some(id)
            == limit.waiting
        {
            true => query
                .problem
                .violation
                .waiting
                .iter()
                .fold(query.universe.of_types([own.component_type]), |all, waiting| {
                    super::local::both(&all, &query.universe.of_places(waiting))
                }),
            false => query.universe.of_types([own.component_type]),
        };
        Ok(limit.waiting.is_some()
            && self.exclude(&limit.tree, &net.components().enumerate().map(all).collect())?)
    }

    /// Returns the limit of a run that ends in `marking`. Both are given for the system of the safety problem.
    fn end(
        &self,
        derived: &paramcheck_model::system::System,
        mut tree: RewritingTree,
        marking: TreeMarking,
    ) -> Result<Limit, Halt> {
        let (net, added) =
            (self.query.unfold(derived, &tree)?, usize::from(derived.root != self.query.system.root));
        let marking = marking::from_tree(&net, &marking).ok_or(Halt::Effort)?;
        let mut starving = net
            .patterns()
            .iter()
            .filter(|own| own.group == PatternGroupId::new(1))
            .flat_map(|own| &own.conditions);
        let waiting = starving
            .find(|(id, states)| states.contains(&marking[*id]))
            .map(|(id, _)| ComponentId::new(id.index() - added));
        let renumbered = |node: &TreeNode| TreeNode {
            children: node.children.iter().map(|child| child - added).collect(),
            ..node.clone()
        };
        tree.nodes = tree.nodes[added..].iter().map(renumbered).collect();
        let marking: marking::Marking = marking.iter().skip(added).copied().collect();
        Ok(Limit {
            tree,
            visited: marking.iter().map(|state| vec![*state]).collect(),
            marking,
            recurring: Vec::new(),
            waiting,
        })
    }
}
