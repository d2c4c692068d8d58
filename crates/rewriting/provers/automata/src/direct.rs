//! The direct engine: tree automata over rewriting trees, computed bottom-up.
//!
//! Take a token ring, and ask whether it can deadlock. With no invariants, the fixpoint finds a smallest ring with a dead marking, say
//! two idle nodes. A SAT solver finds a trap that this marking leaves empty: the `busy` states. The engine learns how that trap looks at
//! each node of the rewriting tree. The next fixpoint can then build it in rings of any size, and fails only where all nodes are busy.
//! The trap of the `idle` states refutes that marking, and then no failure is left.
//!
//! The engine performs counterexample-guided inductive synthesis (CEGIS). [`Learner::settle`] computes a
//! fixpoint, [`Learner::learn`] refutes the markings at which the fixpoint fails, and the refuting invariants
//! are used in the next fixpoint.
//!
//! A query asks whether some instance has an error marking that satisfies every invariant. [`fixpoint`]
//! decides this over a binary [`grammar`], using the [`sets`] of places learned so far. A failing
//! configuration yields an instance and a marking ([`derivation`]), and [`refute`] searches that instance for
//! an invariant that excludes the marking. If there is one, the engine learns its automaton state at every
//! node and restarts the fixpoint. Otherwise the marking is a potential counterexample. The loop terminates
//! because every round learns one of finitely many states. It usually terminates early, because states
//! learned from one instance apply to all instances.
//!
//! The [strategy](crate::strategy) determines the order of the queries. Later queries reuse the invariants
//! learned by earlier ones. An error condition with many disjuncts is split into [`cases`].
//!
//! For Bozga and Iosif's method alone, read [`grammar`], [`error`], [`frame`], [`sets`], [`fixpoint`],
//! [`derivation`], [`refute`] and [`certify`]. Quantified interactions and structural
//! formulas are added through the trait in [`extension`] and combined in [`extensions`]. The effect of
//! quantified interactions on invariants is in `sets/quantified_interaction.rs` and
//! `refute/quantified_interaction.rs`.
//!
//! CEGIS is due to Solar-Lezama, Tancau, Bodík, Seshia and Saraswat (ASPLOS 2006).

mod cases;
mod certify;
mod derivation;
mod engine;
mod error;
mod extension;
mod extensions;
mod fixpoint;
mod frame;
mod grammar;
mod level;
pub mod live;
mod memory;
mod place;
mod queue;
mod readiness;
mod refute;
mod results;
mod scale;
mod sets;
mod structure;
mod summaries;
mod unobserved;

use cases::Case;
use derivation::Derivation;
pub use engine::Direct;
use error::ErrorAutomaton;
use extensions::Extensions;
use fixpoint::Fixpoint;
use frame::Frame;
use grammar::SymbolId;
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_rewriting_certificate::data::{self, Certificate, Proof};
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_unfolding::marking;
use paramcheck_rewriting_unfolding::unfold::NotUnfolded;
use readiness::Readiness;
use refute::Uniform;
pub use refute::refuting_set;
use sets::{Interned, SetState, Sets};
use structure::Structure;
use summaries::Summaries;

use crate::kind::InvariantKind;
use crate::outcome::{self, BoundedExplorer, Halt};
use crate::strategy::{Attempt, Findings, InvariantChoice, Prover, QueryResult, run};
use crate::summary::Plan;
use crate::tuning::uniform_sets::RESTART_EFFORT;

/// The engine's result. A proof carries its certificate.
pub type Outcome = outcome::Outcome<Box<Certificate>>;

impl Direct<'_> {
    /// Decides whether some instance has an error marking that satisfies all permitted invariants. Invariants
    /// are tried in the order of [`InvariantChoice::attempts`] until a proof is found or
    /// `bounded_exploration` reaches the error.
    pub fn decide(
        &self,
        error: &NamedError,
        invariants: &InvariantChoice,
        bounded_exploration: &mut dyn BoundedExplorer,
        budget: &Budget,
    ) -> Outcome {
        Search::new(self, error, invariants).advance(bounded_exploration, budget)
    }
}

/// The search for a proof of one error condition. After a limit on work, it resumes with all that it has learned.
pub struct Search<'e, 'a> {
    error: &'e NamedError,
    attempts: Vec<Attempt>,
    findings: Findings,
    session: Result<Session<'e, 'a>, error::Unsupported>,
}

impl<'e, 'a> Search<'e, 'a> {
    /// Prepares the attempts of [`Direct::decide`].
    pub fn new(engine: &'e Direct<'a>, error: &'e NamedError, invariants: &InvariantChoice) -> Self {
        let session = Session::new(engine, &error.formula, &Budget::unlimited());
        Search { error, attempts: invariants.attempts(), findings: Findings::default(), session }
    }

    /// Continues within `budget`. It may be called again only after [`Outcome::Stopped`].
    pub fn advance(&mut self, bounded_exploration: &mut dyn BoundedExplorer, budget: &Budget) -> Outcome {
        let session = match &mut self.session {
            Ok(session) => session,
            Err(error::Unsupported(what)) => return Outcome::Unsupported(what.clone()),
        };

        // The automata of structural formulas hold the budget that they were built with.
        session.learner.budget = budget.clone();
        for case in &mut session.open {
            case.is_stale |= case.query.frame.extension.structure.is_some();
        }

        budget.progress.enter(Phase::Proving);
        let proved = run(session, &self.attempts, &mut self.findings, bounded_exploration);

        // A limit on terms stops a query as if the work had run out, but resuming would not help.
        let failure = session.open.iter().find_map(|case| case.query.frame.extension.failure());
        if let Some(limit) = failure.filter(|failure| proved.is_err() && failure.stop().is_none()) {
            return Outcome::Unsupported(limit.to_string());
        }

        match proved {
            Ok(Some((_, proof))) => {
                let evidence = session.certificate(self.error, proof);
                let kinds =
                    evidence.proofs().flat_map(|proof| &proof.sets).filter_map(|set| set.kind.parse().ok());
                let invariants = InvariantKind::sorted(kinds);
                Outcome::Proved { invariants, evidence }
            }
            Ok(None) => self.findings.clone().without_proof(),
            Err(stop) => self.findings.clone().unfinished(stop.into()),
        }
    }
}

/// The state shared by all queries about one error condition.
struct Session<'e, 'a> {
    learner: Learner<'e, 'a>,
    /// The cases that are not proved yet. An error that is not split is one case, which stays here.
    open: Vec<Case<'e>>,
    /// The proved cases, each with its position.
    proved: Vec<(usize, data::Case)>,
}

impl<'e, 'a> Session<'e, 'a> {
    fn new(
        engine: &'e Direct<'a>,
        error: &ErrorFormula,
        budget: &Budget,
    ) -> Result<Self, error::Unsupported> {
        let learner = Learner {
            engine,
            budget: budget.clone(),
            interned: Interned::default(),
            learned: vec![],
            spent: 0,
            prefers_uniform: false,
        };
        let mut open = Vec::new();
        for (position, formula) in cases::split(error).into_iter().enumerate() {
            let query = learner.query(ErrorAutomaton::new(&formula)?);
            open.push(Case::new(position, formula, query));
        }
        Ok(Session { learner, open, proved: vec![] })
    }

    /// Builds the certificate from the `proof` that [`Prover::prove`] returned for the error.
    fn certificate(&mut self, error: &NamedError, proof: Proof) -> Box<Certificate> {
        let cases =
            self.proved.drain(..).sorted_by_key(|(position, _)| *position).map(|(_, case)| case).collect();
        Box::new(Certificate { proof, cases, ..Certificate::empty(self.learner.engine.system, error) })
    }
}

impl Prover for Session<'_, '_> {
    type Proof = Proof;
    type Failure = Stop;

    fn prove(&mut self, kinds: &[InvariantKind], effort: u64) -> Result<QueryResult<Proof>, Stop> {
        let learner = &mut self.learner;
        let effort = effort.saturating_mul(learner.engine.scale.effort).min(learner.engine.max_effort);
        self.for_each_case(|learner, Case { query, is_stale, .. }| {
            if std::mem::take(is_stale) {
                *query = learner.query(query.frame.take_error());
            }
            Ok(match learner.settle(query, kinds, effort)? {
                QueryResult::Proved(proof) => {
                    QueryResult::Proved(learner.minimize_kinds(query, kinds, proof))
                }
                QueryResult::Exhausted
                    if effort >= RESTART_EFFORT.saturating_mul(learner.engine.scale.effort) =>
                {
                    learner.restart(kinds);
                    QueryResult::Exhausted
                }
                open => open,
            })
        })
    }
}

/// A query, with the data that does not depend on the learned sets.
struct Query<'a> {
    frame: Frame<'a, Extensions<'a>>,
    without_sets: WithoutSets,
}

/// The result of a query without any invariant, which is the starting point for every set of kinds.
enum WithoutSets {
    /// No result within this number of joins.
    Beyond(u64),
    /// The failing markings, ordered by size.
    Failing(Vec<Derivation>),
}

/// A learned automaton state, independent of the fixpoint in which it was learned.
type Learned = (SymbolId, SetState);

/// The invariants learned so far.
struct Learner<'e, 'a> {
    engine: &'e Direct<'a>,
    budget: Budget,
    interned: Interned<'e>,
    learned: Vec<Learned>,
    /// The total number of joins in all queries so far.
    spent: u64,
    /// Whether to learn uniform sets when possible; see [`Learner::restart`].
    prefers_uniform: bool,
}

impl<'e> Learner<'e, '_> {
    fn query(&self, error: ErrorAutomaton) -> Query<'e> {
        let structure = Structure::new(self.engine, error.structures(), &self.budget);
        // Planning quantified interactions may exhaust the budget, so it is left to `settle`.
        let extensions = Extensions { readiness: None, structure };
        let frame = Frame::new(self.engine, error, extensions);
        Query { frame, without_sets: WithoutSets::Beyond(0) }
    }

    /// Learns invariants of these kinds until the query is decided or `effort` joins are spent. The learned
    /// invariants are kept.
    fn settle<'q>(
        &mut self,
        query: &mut Query<'q>,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Result<QueryResult<Proof>, Stop>
    where
        'e: 'q,
    {
        // Many small queries could otherwise run without ever checking the budget.
        self.budget.check()?;
        let Frame { extension, error, .. } = &mut query.frame;
        if extension.readiness.is_none() {
            extension.readiness = Readiness::new(self.engine, error, &self.budget)?;
        }
        let mut sets = self.sets(kinds)?;
        let mut left = effort;
        let result = self.refine(query, &mut sets, kinds, &mut left);

        // The learned states refer to these tables, also after a stop.
        self.interned = sets.into_interned();
        self.spent += effort - left;
        result
    }

    /// Alternates fixpoints and learning, with at most `left` joins.
    fn refine(
        &mut self,
        query: &mut Query<'_>,
        sets: &mut Sets<'_>,
        kinds: &[InvariantKind],
        left: &mut u64,
    ) -> Result<QueryResult<Proof>, Stop> {
        let effort = *left;
        let result = loop {
            let has_no_sets = sets.is_empty();
            let checked;
            let failing = match &query.without_sets {
                WithoutSets::Failing(known) if has_no_sets => known,
                WithoutSets::Beyond(tried) if has_no_sets && effort <= *tried => {
                    break QueryResult::Exhausted;
                }
                _ => {
                    let found = match self.check(&mut query.frame, sets, left) {
                        Ok(Ok(proof)) => break QueryResult::Proved(proof),
                        Ok(Err(failing)) => failing,
                        Err(Halt::Effort) => {
                            if has_no_sets {
                                query.without_sets = WithoutSets::Beyond(effort);
                            }
                            break QueryResult::Exhausted;
                        }
                        Err(Halt::Stopped(stop)) => return Err(stop),
                    };

                    if has_no_sets {
                        query.without_sets = WithoutSets::Failing(found);
                        continue;
                    }
                    checked = found;
                    &checked
                }
            };

            let potential_counterexample = self.learn(sets, kinds, failing)?;
            if let Some(Derivation { tree, marking, .. }) = potential_counterexample {
                break QueryResult::PotentialCounterexample(tree, marking);
            }
        };
        Ok(result)
    }

    /// Forgets the sets of these kinds and prefers uniform sets from now on. Happens at most once.
    ///
    /// A minimal set of a small instance may exploit its shape, and then refutes little elsewhere. Each such set adds
    /// states that combine with all others, so the number of configurations can grow exponentially before the general
    /// invariant is found. A uniform set cannot depend on the shape of the instance.
    fn restart(&mut self, kinds: &[InvariantKind]) {
        let is_forgotten = |(_, state): &Learned| kinds.contains(&state.kind);
        if !self.prefers_uniform && self.learned.iter().any(is_forgotten) {
            self.prefers_uniform = true;
            self.learned.retain(|learned| !is_forgotten(learned));
        }
    }

    /// Learns from failing markings, which are ordered by size. Returns the first marking of minimal size
    /// that no set refutes, if any. A larger unrefuted marking is not returned, because a smaller one may
    /// have been missed.
    fn learn(
        &mut self,
        sets: &mut Sets<'_>,
        kinds: &[InvariantKind],
        failing: &[Derivation],
    ) -> Result<Option<Derivation>, Stop> {
        let system = self.engine.system;
        let before = self.learned.len();
        let smallest = failing[0].tree.size();
        let mut last_refuted = None;

        for derivation in failing {
            self.budget.check()?;
            // A set learned from another marking may refute this one too.
            if derivation.is_refuted(system, sets, &self.budget)? {
                last_refuted = Some(derivation);
                continue;
            }

            let instance = match self.engine.memory.instance(system, &derivation.tree, &self.budget) {
                Ok(instance) => instance,
                Err(NotUnfolded::Stopped(stop)) => return Err(stop),
                // Cannot happen, because the instance size is not limited here.
                Err(NotUnfolded::TooLarge) => return Ok(Some(derivation.clone())),
            };
            let net = &instance.net;
            let Some(marked) = marking::from_tree(net, &derivation.marking) else {
                return Ok(Some(derivation.clone()));
            };

            let joins = derivation.joins(net);
            let mut refuted = None;
            let uniform: &[_] = if self.prefers_uniform {
                &[Some(Uniform::ByType), Some(Uniform::ByAtom), None]
            } else {
                &[None]
            };
            for (&uniform, &kind) in uniform.iter().cartesian_product(kinds) {
                let budget = &self.budget;
                let found = match uniform {
                    Some(uniform) => {
                        refute::find_uniform(&derivation.tree, net, uniform, kind, &marked, budget)?
                    }
                    None => instance.refute(&joins, kind, &marked, budget)?,
                };
                let Some(set) = found else { continue };
                refuted = derivation.states(system, sets, kind, net, &set, &self.budget)?;
                if refuted.is_some() {
                    break;
                }
            }
            let Some(states) = refuted else {
                if derivation.tree.size() == smallest {
                    return Ok(Some(derivation.clone()));
                }
                continue;
            };

            // A stop after which the search resumes must not leave a set half learned.
            self.budget.spend(states.len() as u64)?;
            let unlimited = self.budget.with_work(u64::MAX);
            for (symbol, state) in states {
                unlimited.check()?;
                if sets.learn(symbol, state.clone()) {
                    self.learned.push((symbol, state));
                }
            }
            last_refuted = Some(derivation);
        }

        // Every failure should yield a new state. If it does not, an unknown result is better than an
        // infinite loop.
        debug_assert!(self.learned.len() > before);
        Ok(if self.learned.len() > before { None } else { last_refuted.cloned() })
    }

    /// Computes one fixpoint with the learned sets. Returns a proof, or markings that these sets do not
    /// refute.
    fn check(
        &self,
        frame: &mut Frame<'_, Extensions<'_>>,
        sets: &Sets<'_>,
        effort: &mut u64,
    ) -> Result<Result<Proof, Vec<Derivation>>, Halt> {
        let mut fixpoint = Fixpoint::new(frame, sets, self.engine.scale.batch);
        let failing = fixpoint.run(&self.budget, effort)?;
        // If cells are missing, the absence of a failing marking proves nothing.
        fixpoint.frame.extension.check_complete()?;
        if failing.is_empty() {
            let needed = fixpoint.needed(&self.budget)?;
            fixpoint.frame.extension.check_complete()?;
            return Ok(Ok(certify::proof(self.engine.system, &fixpoint, &needed, &self.budget)?));
        }
        let origin = |symbol, id| fixpoint.configuration(symbol, id).origin;
        let derivation = |root| Derivation::new(self.engine, origin, root, &self.budget);
        Ok(Err(failing.into_iter().map(derivation).collect::<Result<_, _>>()?))
    }

    /// Removes unnecessary kinds of invariants from a proof, the most expensive first. If the budget runs
    /// out, returns the best proof so far.
    fn minimize_kinds(&mut self, query: &mut Query<'_>, kinds: &[InvariantKind], proof: Proof) -> Proof {
        let mut best = proof;
        let mut used: Vec<InvariantKind> = kinds.to_vec();
        if used.len() < 2 {
            return best;
        }
        used.sort_by_key(|kind| std::cmp::Reverse(kind.cost()));
        for kind in used.clone() {
            let fewer: Vec<_> = used.iter().copied().filter(|&other| other != kind).collect();
            let was_used = best.sets.iter().any(|set| set.kind == kind.to_string());
            if !was_used {
                used = fewer;
                continue;
            }
            let Ok(sets) = self.sets(&fewer) else { return best };
            let mut unlimited = u64::MAX;
            let result = self.check(&mut query.frame, &sets, &mut unlimited);
            self.interned = sets.into_interned();
            match result {
                Ok(Ok(proof)) => {
                    best = proof;
                    used = fewer;
                }
                Ok(Err(_)) => {}
                Err(_) => return best,
            }
        }
        best
    }

    /// Returns the learned sets of these kinds.
    fn sets(&mut self, kinds: &[InvariantKind]) -> Result<Sets<'e>, Stop> {
        let Direct { system, grammar, .. } = self.engine;
        if self.interned.summaries.is_none() {
            let plan = Plan::new(system, &self.budget)?;
            self.interned.summaries = plan.map(|plan| Summaries::new(grammar, plan));
        }
        let mut sets = Sets::new(system, grammar, std::mem::take(&mut self.interned));
        for (symbol, state) in &self.learned {
            if let Err(stop) = self.budget.check() {
                self.interned = sets.into_interned();
                return Err(stop);
            }
            if kinds.contains(&state.kind) {
                sets.learn(*symbol, state.clone());
            }
        }
        Ok(sets)
    }
}

#[cfg(test)]
mod tests;
