//! Verdicts on liveness properties of rewriting systems, for all sizes.
//!
//! The levels of [`fairness`] are tried in order, weakest first. Each level takes the turns of `order` that apply to
//! liveness: the [`search`] of instances, and the direct engine. The instance of each limit that the engine cannot refute
//! is searched too. A proof is the verdict once the checker accepts it under that level. A lasso is
//! checked against the reference semantics, and is the verdict only at the last level.

mod fairness;
mod search;

use std::ops::ControlFlow;

pub use fairness::{below, granted, level, ltl_assumption, strength, strongest};
use paramcheck_driver::schedule::take_turns;
use paramcheck_interface::{Bug, Fairness as Level, Reason, Unknown};
use paramcheck_rewriting_certificate::check;
use paramcheck_rewriting_certificate::check::live::Claim;
use paramcheck_rewriting_certificate::data::LemmaProof;
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_direct::direct::live as engine;
use paramcheck_rewriting_direct::direct::live::{Limit, LivenessOutcome, Problem};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::live::{Fairness, Liveness, NamedLiveness, Strength};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::{Budget, Instant, Phase, Stop};
pub use search::search_instance;

use self::search::Search;
use crate::order::{Method, TURNS, scaled, work_limit};
use crate::protocol::temporal::Refutation;
use crate::recheck::accepted;
use crate::rewriting::{engine_budget, not_proved, smallest};
use crate::vacuity::entered;
use crate::{Explored, InvariantChoice, Status, Tuning, clauses};

/// The number of states of a safety search that cost as much as one marking of a search for a lasso.
const MARKING_COST: usize = 10;
/// The number of markings by which the search advances for each limit that the engine cannot refute.
const STATES_PER_LIMIT: usize = 300;
/// The state limit of searches that the verdict does not depend on.
const SIDE_STATES: usize = 3_000;
/// The maximum number of joins per proof attempt, at the last fairness level and below it.
const MAX_EFFORT: u64 = 20_000_000;
const MAX_EFFORT_BELOW: u64 = 300_000;
/// The default work limit of a proof under one fairness level, with all its lemmas, in budget checks.
const MAX_WORK: u64 = 200_000;

/// The work limit of the vacuity check, in budget checks.
const MAX_VACUITY_WORK: u64 = 5_000;

/// The verdict on a liveness property, with its evidence.
#[derive(Clone, Debug)]
pub struct LivenessVerdict {
    /// The property.
    pub live: NamedLiveness,
    /// The fairness level that the user chose, if any.
    pub choice: Option<Level>,
    /// The result.
    pub status: Status<LivenessProved, LivenessViolated, LivenessUnknown>,
    /// The fairness levels without a proof, weakest first, each with the smallest violating instance found.
    pub fairness_levels: Vec<(Strength, Option<RewritingTree>)>,
    /// The smallest instance of the system.
    pub smallest: RewritingTree,
}

/// The evidence for *proved*.
#[derive(Clone, Debug)]
pub struct LivenessProved {
    /// The weakest fairness level with a proof.
    pub fairness: Fairness,
    /// The certificate, accepted by the checker under that fairness.
    pub certificate: Box<LivenessCertificate>,
    /// Whether the states on the left of `~>` are proved unreachable.
    pub is_vacuous: bool,
}

/// The evidence for *violated*.
#[derive(Clone, Debug)]
pub struct LivenessViolated {
    /// The instance's rewriting tree.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// A fair run that violates the property, checked against the reference semantics.
    pub refutation: Refutation,
    /// Whether stronger fairness would help. `None` if there is no stronger level or the search was
    /// inconclusive.
    pub more: Option<MoreFairness>,
}

/// The effect on small instances of strengthening the fairness of every action not declared `unfair`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MoreFairness {
    /// With this strength, the instance satisfies the property, and no other counterexample was found.
    MayHelp(Strength),
    /// This instance violates the property even under strong fairness.
    DoesNotHelp(RewritingTree),
}

/// The details of an *unknown* verdict.
#[derive(Clone, Debug)]
pub struct LivenessUnknown {
    /// The reason why the property is undecided.
    pub why: Unknown,
    /// The last limit that the engine could not refute.
    pub limit: Option<Limit>,
    /// The instances that are known to satisfy the property.
    pub explored: Explored,
}

/// Decides whether every instance of `system` satisfies `live`. Always uses the direct engine, regardless of
/// `options`.
///
/// # Errors
/// A certificate or a lasso fails its recheck.
pub fn decide(
    system: &System,
    live: &NamedLiveness,
    choice: Option<Level>,
    options: &Tuning,
) -> Result<LivenessVerdict, Bug> {
    let smallest = smallest(system)?;
    let search = Search::new(system, live, options);
    let mut query = Query { system, live, options, search, fairness_levels: Vec::new() };
    let status = query.try_levels(choice)?;
    Ok(LivenessVerdict {
        live: live.clone(),
        choice,
        status,
        fairness_levels: query.fairness_levels,
        smallest,
    })
}

/// Tries to prove `claim` without looking for counterexamples, with small work limits unless it `is_last`. The checker
/// has accepted the result.
///
/// # Errors
/// The certificate fails its recheck.
pub fn prove_claim(
    claim: &Claim<'_>,
    is_last: bool,
    invariants: &InvariantChoice,
    budget: &Budget,
) -> Result<Option<Box<LivenessCertificate>>, Bug> {
    let LivenessOutcome::Proved(certificate) = run_engine(claim, is_last, invariants, &mut |_| false, budget)
    else {
        return Ok(None);
    };
    budget.progress.enter(Phase::Certifying);
    Ok(accepted(claim.name, check::live::check_claim(claim, &certificate, budget))?
        .ok()
        .map(|()| certificate))
}

fn run_engine(
    claim: &Claim<'_>,
    is_last: bool,
    invariants: &InvariantChoice,
    is_real: &mut dyn FnMut(&Limit) -> bool,
    budget: &Budget,
) -> LivenessOutcome {
    let Claim { system, name, text, violation, granted: fairness } = *claim;
    let prover =
        &|system: &System, error: &_| is_last.then(|| fallback(system, error, invariants, budget)).flatten();
    let effort = if is_last { MAX_EFFORT } else { MAX_EFFORT_BELOW };
    engine::decide(
        &Problem {
            system,
            name,
            text,
            violation,
            fairness,
            invariants,
            prover,
            reachable: |net, max_states, budget, each| {
                paramcheck_rewriting_engine::nets::system::search::reachable(net, max_states, budget, each)
            },
            effort,
            budget,
        },
        is_real,
    )
}

/// Tries to prove a safety property with clauses, alone or as lemmas for the direct engine. A failure of the
/// clause engine's own check only leaves the property open.
fn fallback(
    system: &System,
    error: &NamedError,
    invariants: &InvariantChoice,
    budget: &Budget,
) -> Option<LemmaProof> {
    let alone =
        invariants.clauses.then(|| clauses::prove(system, error, Depth::Quick, budget).ok()?).flatten();
    alone.map(|proof| LemmaProof::Clauses(proof.certificate.into())).or_else(|| {
        Some(LemmaProof::Sets(clauses::with_lemmas(system, error, invariants, budget).ok()??.into()))
    })
}

type LivenessStatus = Status<LivenessProved, LivenessViolated, LivenessUnknown>;

/// The result of a failed proof under one fairness level.
#[derive(Default)]
struct Open {
    /// The reason. It is absent if the engine, or the checker, has met too many kinds of infinite runs.
    why: Option<Unknown>,
    /// The last limit that the engine could not refute.
    limit: Option<Limit>,
}

/// The state of one call of [`decide`].
struct Query<'a> {
    system: &'a System,
    live: &'a NamedLiveness,
    options: &'a Tuning,
    search: Search<'a>,
    fairness_levels: Vec<(Strength, Option<RewritingTree>)>,
}

impl Query<'_> {
    fn try_levels(&mut self, choice: Option<Level>) -> Result<LivenessStatus, Bug> {
        let granted = granted(choice, &self.system.fairness);
        if self.live.form.is_possibility() {
            return self.fairness_level(&granted, true);
        }
        for fairness in below(choice, &self.system.fairness) {
            let tree = match self.fairness_level(&fairness, false)? {
                proved @ Status::Proved(_) => return Ok(proved),
                Status::Violated(violated) => Some(violated.tree),
                Status::Unknown(_) => None,
            };
            self.fairness_levels.push((strongest(&fairness), tree));
        }
        let mut status = self.fairness_level(&granted, true)?;
        match &mut status {
            Status::Proved(_) => {}
            Status::Violated(violated) => {
                self.fairness_levels.push((strongest(&granted), Some(violated.tree.clone())));
                // A run that is fair at this level is also fair at the weaker levels.
                for (_, known) in &mut self.fairness_levels {
                    if known.as_ref().is_none_or(|known| known.size() > violated.tree.size()) {
                        *known = Some(violated.tree.clone());
                    }
                }
                violated.more = self.more(&granted, &violated.tree)?;
            }
            Status::Unknown(_) => self.fairness_levels.push((strongest(&granted), None)),
        }
        Ok(status)
    }

    /// Decides the property under one fairness level, with small work limits unless it `is_last`.
    fn fairness_level(&mut self, fairness: &Fairness, is_last: bool) -> Result<LivenessStatus, Bug> {
        let options = self.options;
        self.search.raise(fairness);
        let states = if is_last { usize::MAX } else { SIDE_STATES };
        let mut open = Open::default();
        let proved = take_turns::<_, _, Bug>(&TURNS, |turn| {
            match (turn.method, turn.work) {
                (Method::Instances, Some(work)) => self.search.sweep(work as usize / MARKING_COST),
                (Method::Instances, None) => {
                    options.budget.progress.enter(Phase::Exploring);
                    self.search.sweep(states);
                }
                (Method::Product, None) => match self.prove_and_check(fairness, is_last)? {
                    Ok(proved) => return Ok(ControlFlow::Break(proved)),
                    Err(failure) => open = failure,
                },
                (Method::SuspectInstances, _) => {
                    if let Some(limit) = &open.limit {
                        open.why.get_or_insert(not_proved(self.search.holds_in(&limit.tree, states)));
                    }
                }
                // The other methods are for safety or for variables, so the engine needs no brief turn before them.
                _ => {}
            }
            Ok(ControlFlow::Continue(()))
        })?;
        if let Some(proved) = proved {
            return Ok(Status::Proved(proved));
        }
        let Open { why, limit } = open;
        if let Some(violated) = self.search.violation()? {
            return Ok(Status::Violated(violated));
        }
        let why = options.budget.check().err().map(Unknown::from).or(why);
        let why = why.unwrap_or_else(|| {
            Unknown::new(Reason::Inconclusive, "not proved (too many kinds of infinite runs)")
        });
        Ok(Status::Unknown(LivenessUnknown { why, limit, explored: self.search.explored }))
    }

    /// Runs the engine, and the checker on its certificate.
    fn prove_and_check(
        &mut self,
        fairness: &Fairness,
        is_last: bool,
    ) -> Result<Result<LivenessProved, Open>, Bug> {
        let options = self.options;
        let certificate = match self.prove(fairness, is_last) {
            LivenessOutcome::Proved(certificate) => certificate,
            LivenessOutcome::Open { limit, stopped: Some(Stop::Work) } if options.is_bounded => {
                return Ok(Err(Open { why: Some(work_limit()), limit }));
            }
            LivenessOutcome::Open { limit, stopped } => {
                return Ok(Err(Open { why: stopped.map(Unknown::from), limit }));
            }
        };
        options.budget.progress.enter(Phase::Certifying);
        let checked = check::live::check(self.system, self.live, fairness, &certificate, &options.budget);
        Ok(match accepted(&self.live.name, checked)? {
            Ok(()) => {
                Ok(LivenessProved { fairness: fairness.clone(), certificate, is_vacuous: self.is_vacuous()? })
            }
            Err(Stop::Work) => Err(Open::default()),
            Err(stop) => Err(Open { why: Some(stop.into()), limit: None }),
        })
    }

    /// Runs the engine, unless a counterexample is already known.
    fn prove(&mut self, fairness: &Fairness, is_last: bool) -> LivenessOutcome {
        if self.search.is_violated() {
            return LivenessOutcome::Open { limit: None, stopped: None };
        }
        let budget = self.engine_budget(is_last);
        // The longer the engine takes, the further the search goes.
        let mut is_real = |limit: &Limit| {
            self.search.holds_in(&limit.tree, SIDE_STATES);
            self.search.sweep(STATES_PER_LIMIT);
            self.search.is_violated()
        };
        let violation = &self.live.form.violation(self.system);
        let claim = Claim {
            system: self.system,
            name: &self.live.name,
            text: &self.live.text,
            violation,
            granted: fairness,
        };
        budget.bounded(self.options.work(scaled(MAX_WORK, self.system)), |budget| {
            run_engine(&claim, is_last, &self.options.invariants, &mut is_real, budget)
        })
    }

    /// The engine's budget, which reserves most of the time for the last fairness level.
    fn engine_budget(&self, is_last: bool) -> Budget {
        let budget = &self.options.budget;
        let now = Instant::now();
        match budget.deadline {
            Some(deadline) if !is_last => budget.within(deadline.saturating_duration_since(now) / 4),
            _ => engine_budget(budget, now),
        }
    }

    fn is_vacuous(&self) -> Result<bool, Bug> {
        let (Liveness::Response { from, .. } | Liveness::ResponseBySome { from, .. }) = &self.live.form
        else {
            return Ok(false);
        };
        let error = entered(from.iter().copied());
        let budget = self.options.budget.with_work(MAX_VACUITY_WORK);
        let options = Tuning { max_states: SIDE_STATES, budget, ..Tuning::default() };
        Ok(matches!(super::decide(self.system, &error, &options)?.status, Status::Proved(_)))
    }

    /// Checks whether stronger fairness than `granted` would help, given that the instance of `tree` violates
    /// the property.
    fn more(&mut self, granted: &Fairness, tree: &RewritingTree) -> Result<Option<MoreFairness>, Bug> {
        let mut seen = None;
        for strength in [Strength::Weak, Strength::Strong] {
            let fairness = granted.throughout(strength);
            if strength < strongest(granted) || fairness == *granted {
                continue;
            }
            self.search.raise(&fairness);
            let holds = self.search.holds_in(tree, self.options.sweep_states());
            self.search.sweep(SIDE_STATES);
            seen = self.search.violation()?.map(|violated| MoreFairness::DoesNotHelp(violated.tree));
            if seen.is_none() {
                return Ok(holds.then_some(MoreFairness::MayHelp(strength)));
            }
        }
        Ok(seen)
    }
}
