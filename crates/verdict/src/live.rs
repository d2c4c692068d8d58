//! Live properties of rewriting systems: from a question to a verdict, for every size.
//!
//! The rungs of [`fairness`] are climbed, the least first. On each the smallest instances are [searched](search)
//! for a moment, then the direct engine is asked, and the instance of each limit that it leaves is searched. A proof
//! is the answer once the checker accepts it under the fairness of its rung. A lasso is checked by the plain
//! semantics, and is the answer on the last rung only. Nothing is proved here.

mod fairness;
mod instance;
mod search;

use std::time::Instant;

use paramcheck_certificate::check::{self};
use paramcheck_certificate::data::live::LivenessCertificate;
use paramcheck_interface::{Bug, Fairness as Level, Reason, Unknown};
use paramcheck_invariants::direct::Direct;
use paramcheck_invariants::direct::live::{Limit, LivenessOutcome};
use paramcheck_model::live::{Fairness, Liveness, NamedLiveness, Strength};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::system::fair::Lasso;
use paramcheck_text::limits::{Budget, Phase, Stop};

use super::recheck::accepted;
use super::rewriting::{engine_budget, not_proved, smallest, unsupported};
use super::vacuity::entered;
use super::{Explored, Status, Tuning};
pub use fairness::{below, granted, level, strongest};
pub use instance::search_instance;
use search::Search;

/// How many markings are visited before the engine is asked.
const FIRST_STATES: usize = 300;
/// How many are visited in a search that the verdict does not depend on.
const SIDE_STATES: usize = 3_000;
/// How many joins an attempt may take below the last rung.
const MAX_EFFORT_BELOW: u64 = 300_000;
/// How often the question whether anybody ever waits may look at its budget.
const MAX_VACUITY_WORK: u64 = 5_000;

/// The answer about a live property, with its evidence.
#[derive(Clone, Debug)]
pub struct LivenessVerdict {
    /// The property in question.
    pub live: NamedLiveness,
    /// The fairness that it was asked under.
    pub choice: Option<Level>,
    /// The answer.
    pub status: Status<LivenessProved, LivenessViolated, LivenessUnknown>,
    /// The rungs without a proof, the least first, each with the size of the smallest violation that was found.
    pub fairness_levels: Vec<(Strength, Option<RewritingTree>)>,
    /// The smallest instance of the system.
    pub smallest: RewritingTree,
}

/// Evidence of *proved*.
#[derive(Clone, Debug)]
pub struct LivenessProved {
    /// The least rung with a proof.
    pub fairness: Fairness,
    /// Accepted by the checker under that fairness.
    pub certificate: Box<LivenessCertificate>,
    /// Whether it is proved that nobody is ever in a state left of `~>`.
    pub is_vacuous: bool,
}

/// Evidence of *violated*.
#[derive(Clone, Debug)]
pub struct LivenessViolated {
    /// The instance's rewriting tree.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// A fair run that violates the property, checked by the plain semantics.
    pub lasso: Lasso,
    /// Whether more fairness would help; `None` where there is no more, or nothing was seen.
    pub more: Option<MoreFairness>,
}

/// What small instances show if everything that is not unfair is fair.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MoreFairness {
    /// With this strength the instance has the property, and no other violation was seen.
    MayHelp(Strength),
    /// An instance of this size violates it even under strong fairness.
    InVain(RewritingTree),
}

/// What is known where the answer is *unknown*.
#[derive(Clone, Debug)]
pub struct LivenessUnknown {
    /// Why there is no answer.
    pub why: Unknown,
    /// The last limit that nothing refuted.
    pub limit: Option<Limit>,
    /// The instances that have the property.
    pub explored: Explored,
}

/// Answers whether every instance of `system` has `live`. The engine is the direct one, whatever `options` say.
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
    let status = query.climb(choice)?;
    Ok(LivenessVerdict {
        live: live.clone(),
        choice,
        status,
        fairness_levels: query.fairness_levels,
        smallest,
    })
}

type LivenessStatus = Status<LivenessProved, LivenessViolated, LivenessUnknown>;

/// A question in progress.
struct Query<'a> {
    system: &'a System,
    live: &'a NamedLiveness,
    options: &'a Tuning,
    search: Search<'a>,
    fairness_levels: Vec<(Strength, Option<RewritingTree>)>,
}

impl Query<'_> {
    fn climb(&mut self, choice: Option<Level>) -> Result<LivenessStatus, Bug> {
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
                // A run that is fair here is fair on the rungs below.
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

    /// The answer under one fairness; with little effort unless it `is_last`.
    fn fairness_level(&mut self, fairness: &Fairness, is_last: bool) -> Result<LivenessStatus, Bug> {
        let options = self.options;
        self.search.raise(fairness);
        self.search.sweep(FIRST_STATES);
        // The reason is absent if the engine, or the checker, has met too many kinds of infinite runs.
        let (mut why, limit) = match self.prove(fairness, is_last) {
            LivenessOutcome::Proved(certificate) => {
                options.budget.progress.enter(Phase::Certifying);
                let checked =
                    check::live::check(self.system, self.live, fairness, &certificate, &options.budget);
                let Err(stop) = accepted(&self.live.name, checked)? else {
                    let (fairness, is_vacuous) = (fairness.clone(), self.is_vacuous()?);
                    return Ok(Status::Proved(LivenessProved { fairness, certificate, is_vacuous }));
                };
                ((stop != Stop::Work).then(|| stop.into()), None)
            }
            LivenessOutcome::Open { limit, stopped } => (stopped.map(Unknown::from), limit),
            LivenessOutcome::Unsupported(what) => (Some(unsupported(&what)), None),
        };
        options.budget.progress.enter(Phase::Exploring);
        let states = if is_last { usize::MAX } else { SIDE_STATES };
        self.search.sweep(states);
        if let Some(limit) = &limit {
            why.get_or_insert(not_proved(self.search.holds_in(&limit.tree, states)));
        }
        if let Some(violated) = self.search.violation()? {
            return Ok(Status::Violated(violated));
        }
        let why = options.budget.check().err().map(Unknown::from).or(why);
        let why = why.unwrap_or_else(|| {
            Unknown::new(Reason::Inconclusive, "not proved (too many kinds of infinite runs)")
        });
        Ok(Status::Unknown(LivenessUnknown { why, limit, explored: self.search.explored }))
    }

    /// What the engine finds, unless a violation is known.
    fn prove(&mut self, fairness: &Fairness, is_last: bool) -> LivenessOutcome {
        if self.search.is_violated() {
            return LivenessOutcome::Open { limit: None, stopped: None };
        }
        let budget = self.engine_budget(is_last);
        let engine = match Direct::within(self.system, &budget) {
            Ok(engine) if is_last => engine,
            Ok(engine) => engine.with_effort(MAX_EFFORT_BELOW),
            Err(stop) => return LivenessOutcome::Open { limit: None, stopped: Some(stop) },
        };
        // The longer the engine takes, the further the search goes.
        let mut is_real = |limit: &Limit| {
            self.search.holds_in(&limit.tree, SIDE_STATES);
            self.search.sweep(FIRST_STATES);
            self.search.is_violated()
        };
        engine.decide_live(self.live, fairness, &self.options.invariants, &mut is_real, &budget)
    }

    /// Most of the time is kept for the last rung.
    fn engine_budget(&self, is_last: bool) -> Budget {
        let (budget, now) = (&self.options.budget, Instant::now());
        match budget.deadline {
            Some(deadline) if !is_last => budget.within(deadline.saturating_duration_since(now) / 4),
            _ => engine_budget(budget, now),
        }
    }

    fn is_vacuous(&self) -> Result<bool, Bug> {
        let Liveness::Response { from, .. } = &self.live.form else { return Ok(false) };
        let error = entered(from.iter().copied());
        let budget = self.options.budget.with_work(MAX_VACUITY_WORK);
        let options = Tuning { max_states: SIDE_STATES, budget, ..Tuning::default() };
        Ok(matches!(super::decide(self.system, &error, &options)?.status, Status::Proved(_)))
    }

    /// Whether more than `granted` would help, where the instance of `tree` violates the property.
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
            seen = self.search.violation()?.map(|violated| MoreFairness::InVain(violated.tree));
            if seen.is_none() {
                return Ok(holds.then_some(MoreFairness::MayHelp(strength)));
            }
        }
        Ok(seen)
    }
}
