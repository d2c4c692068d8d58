//! Liveness by the recurrent sets of fair runs, under the weakest fairness that suffices.
//!
//! The instance of each recurrent set that the engine cannot refute is searched, since it may well have a lasso.
//! After a pause, the method starts its current fairness level again.

pub mod prover;

use std::collections::VecDeque;

use paramcheck_base::limits::{Budget, Phase};
use paramcheck_rewriting_automata::direct::live::{LivenessOutcome, RecurrentSet};
use paramcheck_rewriting_automata::tuning::dropping::WORK_BEFORE;
use paramcheck_rewriting_automata::tuning::fairness_levels::{STATES_PER_RECURRENT_SET, WORK_BELOW};
use paramcheck_rewriting_certificate::check::live::LivenessClaim;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::temporal::Continuation;
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::Violated;
use paramcheck_rewriting_search::fairness::{below, granted, strongest};
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_translation::expansion::Variables;
use rustc_hash::FxHashSet;

use self::prover::{Approach, prove_claim};
use crate::Status;
use crate::facts::{Draft, Fact};
use crate::methods::{Input, SingleMethod, over_inputs};
use crate::table::parts::{RECURRENT_CONE, RECURRENT_CONTROL, RECURRENT_DROPPING};
use crate::task::{Obstacle, Proof, RecurrenceProof, Target};
use crate::tuning::recurrent_sets::THOROUGH_WORK;
use crate::turn::Ending;
use crate::views::{LiveView, Problem};
use crate::work::{EXPANSION, RECURRENT_SETS, metered, translating};

/// Starts the searches with all variables that can affect the property, and with only those that it reads.
pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let mut inputs = vec![Input { part: RECURRENT_CONE, method: start_with(problem, Variables::Cone) }];
    if problem.subject.trivial.is_none() {
        inputs.push(Input { part: RECURRENT_CONTROL, method: start_with(problem, Variables::Control) });
    }
    over_inputs(problem, inputs)
}

fn start_with<'p, 's>(problem: &'p Problem<'s>, variables: Variables) -> SingleMethod<'p, 's> {
    let mut search = None;
    let mut proved = Vec::new();
    let mut first = First::Dropping;
    Box::new(move |target, draft, turn| {
        let Goal::Temporal(temporal) = target.goal else {
            unreachable!("the method is for liveness properties")
        };
        let mut resume = |property: &Temporal, case, draft: &mut Draft<'_>| {
            let current = match &mut search {
                Some(current) => current,
                none => none.insert(Search::new(problem, property, case, variables, turn.budget)?),
            };
            let outcome = current.resume(target, draft, &mut first, turn.budget)?;
            search = None;
            Ok::<_, Ending>(outcome)
        };

        let Temporal::LocalDeadlock(local) = temporal else {
            return Ok(match resume(temporal, None, draft)? {
                Outcome::Proved(proof) => Proof::Recurrence(proof).into(),
                Outcome::Violated(found) => (*found).into(),
            });
        };

        for case in &local.cases(problem.subject.protocol)[proved.len()..] {
            let outcome = resume(&case.property, Some(case.continuation), draft);
            if matches!(outcome, Err(Ending::Paused | Ending::Exhausted)) {
                draft.note(target.id, Obstacle::OpenCase(case.property.text().to_owned()));
            }
            match outcome? {
                Outcome::Proved(proof) => proved.push(proof),
                Outcome::Violated(found) => return Ok((*found).into()),
            }
        }
        Ok(Proof::Cases(std::mem::take(&mut proved)).into())
    })
}

/// The result of a search that has ended.
enum Outcome {
    Proved(RecurrenceProof),
    /// The property itself has this counterexample.
    Violated(Box<Violated>),
}

/// The attempt that comes first for a case, after the brief one. No attempt can be resumed, so one that outlasts each turn
/// would keep the other from ever running.
#[derive(Clone, Copy, PartialEq, Eq)]
enum First {
    Dropping,
    /// The end of a turn has interrupted the attempt that drops transitions.
    Thorough,
    /// The thorough attempt has then failed too.
    DroppingForGood,
}

/// The search for a proof of a property, or of one of its cases.
struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    /// The formula of that property or case.
    text: String,
    view: LiveView<'s>,
    /// The fairness levels below the granted one that remain to be tried, the weakest first.
    weaker: VecDeque<Fairness>,
    /// For a case, the approaches that remain to be tried before the thorough one.
    early: VecDeque<Approach>,
    /// The instances of recurrent sets in which no lasso was found.
    searched: FxHashSet<RewritingTree>,
}

impl<'p, 's> Search<'p, 's> {
    /// `case` has the continuation, if `property` is a case of `local_deadlock`.
    fn new(
        problem: &'p Problem<'s>,
        property: &Temporal,
        case: Option<Continuation>,
        variables: Variables,
        budget: &Budget,
    ) -> Result<Self, Ending> {
        let goal = property.goal().expect("the method is for liveness properties");
        let mut view = translating(budget, EXPANSION, |budget| problem.live_system(goal, variables, budget))?;
        view.violation.ignores_unfair = case == Some(Continuation::WithoutUnfair);

        let mut early = VecDeque::new();
        if case.is_some() && !RECURRENT_DROPPING.is_skipped(problem.tuning) {
            early.extend([Approach::Brief, Approach::Dropping]);
        }
        let mut weaker = below(problem.subject.fairness, &problem.subject.protocol.fairness);
        if goal.is_possibility() {
            weaker.clear();
        }
        Ok(Search {
            problem,
            text: property.text().to_owned(),
            view,
            weaker: weaker.into(),
            early,
            searched: FxHashSet::default(),
        })
    }

    /// Goes on with the attempts, and updates the choice of the `first` one.
    fn resume(
        &mut self,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        first: &mut First,
        budget: &Budget,
    ) -> Result<Outcome, Ending> {
        while let Some(level) = self.weaker.front().cloned() {
            if !draft.task(target.id).refuted_levels.contains_key(&strongest(&level)) {
                match budget.bounded(WORK_BELOW, |budget| {
                    self.attempt(target, draft, &level, Approach::Brief, budget)
                })? {
                    Status::Proved(proof) => return Ok(Outcome::Proved(proof)),
                    Status::Violated(found) => {
                        draft.add(Fact::RefutedLevel(target.id, strongest(&level), found.net.tree().clone()));
                    }
                    Status::Unknown(_) => budget.check()?,
                }
            }
            self.weaker.pop_front();
        }

        let granted = granted(self.problem.subject.fairness, &self.problem.subject.protocol.fairness);
        let mut status = Status::Unknown(None);
        while let (Some(&approach), Status::Unknown(_)) = (self.early.front(), &status) {
            // A small turn would end before either attempt has had its chance.
            let has_room = budget.work.left() >= 2 * THOROUGH_WORK;
            if approach == Approach::Dropping && *first == First::Thorough && has_room {
                status = budget.bounded(THOROUGH_WORK, |budget| {
                    self.attempt(target, draft, &granted, Approach::Thorough, budget)
                })?;
                if !matches!(status, Status::Unknown(_)) {
                    break;
                }
                budget.check()?;
                *first = First::DroppingForGood;
            }

            let work = if approach == Approach::Brief { WORK_BEFORE } else { u64::MAX };
            status =
                budget.bounded(work, |budget| self.attempt(target, draft, &granted, approach, budget))?;
            if approach == Approach::Dropping && *first == First::Dropping && budget.work.left() == 0 {
                *first = First::Thorough;
            }
            if let Status::Unknown(_) = status {
                budget.check()?;
                self.early.pop_front();
            }
        }
        if let Status::Unknown(_) = status {
            status = self.attempt(target, draft, &granted, Approach::Thorough, budget)?;
        }

        match status {
            Status::Proved(proof) => Ok(Outcome::Proved(proof)),
            Status::Violated(found) => {
                Ok(Outcome::Violated(self.problem.shrunk(target.id, found, draft, budget)?.into()))
            }
            Status::Unknown(recurrent_set) => {
                // The recurrent sets of a coarse expansion are mostly spurious.
                if self.view.expansion.as_ref().is_none_or(|expansion| !expansion.is_coarse) {
                    if let Some(recurrent_set) = &recurrent_set {
                        let tree = Expansion::project(self.problem.subject.protocol, &recurrent_set.tree);
                        draft.add(Fact::Suspect(target.id, tree));
                    }
                    draft.note(
                        target.id,
                        Obstacle::RecurrentSet(recurrent_set.map(Box::new), self.view.expansion.clone()),
                    );
                }
                budget.check()?;
                Err(Ending::Exhausted)
            }
        }
    }

    /// Runs the engine under one fairness level. An unknown result has the last recurrent set that it could not refute.
    fn attempt(
        &mut self,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        level: &Fairness,
        approach: Approach,
        budget: &Budget,
    ) -> Result<Status<RecurrenceProof, Violated, Option<RecurrentSet>>, Ending> {
        let Search { problem, text, view, searched, .. } = self;
        let name = &target.property.name;

        let mut lasso = None;
        let is_real = &mut |recurrent_set: &RecurrentSet| {
            let tree = Expansion::project(problem.subject.protocol, &recurrent_set.tree);
            let task = draft.task(target.id);
            if task.is_cleared(&tree) || searched.contains(&tree) {
                return false;
            }

            let mut query = problem.query(task);
            query.assumptions = vec![level.clone()];
            match problem.search_instance(&tree, query, STATES_PER_RECURRENT_SET, draft, budget) {
                Ok(Status::Proved(())) => draft.add(Fact::Cleared(target.id, tree)),
                Ok(Status::Unknown(())) => searched.extend(budget.check().is_ok().then_some(tree)),
                Ok(Status::Violated(found)) => lasso = Some(Ok(found)),
                Err(ending) => lasso = Some(Err(ending)),
            }
            lasso.is_some()
        };

        budget.progress.enter(Phase::Proving);
        let fairness = view.fairness(level);
        let claim = LivenessClaim {
            system: view.system(),
            name,
            text,
            violation: &view.violation,
            granted: &fairness,
        };
        let outcome = metered(budget, RECURRENT_SETS, |budget| {
            prove_claim(&claim, approach, &problem.tuning.invariants, is_real, budget)
        })?;

        Ok(match (lasso, outcome) {
            (Some(found), _) => Status::Violated(found?),
            (None, LivenessOutcome::Open { recurrent_set, .. }) => Status::Unknown(recurrent_set),
            (None, LivenessOutcome::Proved(certificate)) => {
                let expansion = view.expansion.clone();
                Status::Proved(RecurrenceProof {
                    strength: strongest(level),
                    fairness,
                    certificate,
                    expansion,
                })
            }
        })
    }
}
