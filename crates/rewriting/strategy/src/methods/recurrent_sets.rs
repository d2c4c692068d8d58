//! Liveness by the recurrent sets of fair runs, under the weakest fairness that suffices.
//!
//! The instance of each recurrent set that the engine cannot refute is searched, since it may well have a lasso.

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
use crate::methods::{Input, Method, over_inputs};
use crate::task::{Ending, Obstacle, Proof, RecurrenceProof, Task};
use crate::views::{LiveView, Problem};
use crate::work::{EXPANSION, RECURRENT_SETS, metered, translating};

/// Starts the searches with all variables that can affect the property, and with only those that it reads.
pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut inputs =
        vec![Input { name: "recurrent-sets/cone", method: start_with(problem, Variables::Cone) }];
    if problem.subject.trivial.is_none() {
        inputs
            .push(Input { name: "recurrent-sets/control", method: start_with(problem, Variables::Control) });
    }
    over_inputs(problem, inputs)
}

fn start_with<'p, 's>(problem: &'p Problem<'s>, variables: Variables) -> Method<'p, 's> {
    let mut search = None;
    let mut proved = Vec::new();
    Box::new(move |task, turn| {
        let Goal::Temporal(temporal) = task.goal else {
            unreachable!("the method is for liveness properties")
        };
        let mut resume = |property: &Temporal, case, task: &mut Task<'_>| {
            let current = match &mut search {
                Some(current) => current,
                none => none.insert(Search::new(problem, property, case, variables, turn.budget)?),
            };
            let outcome = current.resume(task, turn.budget)?;
            search = None;
            Ok::<_, Ending>(outcome)
        };

        let Temporal::LocalDeadlock(local) = temporal else {
            return Ok(match resume(temporal, None, task)? {
                Outcome::Proved(proof) => Proof::Recurrence(proof).into(),
                Outcome::Violated(found) => (*found).into(),
            });
        };

        for case in &local.cases(problem.subject.protocol)[proved.len()..] {
            let outcome = resume(&case.property, Some(case.continuation), task);
            if matches!(outcome, Err(Ending::Paused | Ending::Exhausted)) {
                task.note(Obstacle::OpenCase(case.property.text().to_owned()));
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
    /// The task's property has this counterexample.
    Violated(Box<Violated>),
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
        if case.is_some() && !problem.tuning.skips("recurrent-sets/dropping") {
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

    fn resume(&mut self, task: &mut Task<'_>, budget: &Budget) -> Result<Outcome, Ending> {
        while let Some(level) = self.weaker.front().cloned() {
            if !task.refuted_levels.contains_key(&strongest(&level)) {
                match budget
                    .bounded(WORK_BELOW, |budget| self.attempt(task, &level, Approach::Brief, budget))?
                {
                    Status::Proved(proof) => return Ok(Outcome::Proved(proof)),
                    Status::Violated(found) => {
                        task.refuted_levels.insert(strongest(&level), found.net.tree().clone());
                    }
                    Status::Unknown(_) => budget.check()?,
                }
            }
            self.weaker.pop_front();
        }

        let granted = granted(self.problem.subject.fairness, &self.problem.subject.protocol.fairness);
        let mut status = Status::Unknown(None);
        while let (Some(&approach), Status::Unknown(_)) = (self.early.front(), &status) {
            let work = if approach == Approach::Brief { WORK_BEFORE } else { u64::MAX };
            status = budget.bounded(work, |budget| self.attempt(task, &granted, approach, budget))?;
            if let Status::Unknown(_) = status {
                budget.check()?;
                self.early.pop_front();
            }
        }
        if let Status::Unknown(_) = status {
            status = self.attempt(task, &granted, Approach::Thorough, budget)?;
        }

        match status {
            Status::Proved(proof) => Ok(Outcome::Proved(proof)),
            Status::Violated(found) => {
                Ok(Outcome::Violated(self.problem.shrunk(task, found, budget)?.into()))
            }
            Status::Unknown(recurrent_set) => {
                // The recurrent sets of a coarse expansion are mostly spurious.
                if self.view.expansion.as_ref().is_none_or(|expansion| !expansion.is_coarse) {
                    task.suspects.extend(recurrent_set.as_ref().map(|recurrent_set| {
                        Expansion::project(self.problem.subject.protocol, &recurrent_set.tree)
                    }));
                    task.note(Obstacle::RecurrentSet(
                        recurrent_set.map(Box::new),
                        self.view.expansion.clone(),
                    ));
                }
                budget.check()?;
                Err(Ending::Exhausted)
            }
        }
    }

    /// Runs the engine under one fairness level. An unknown result has the last recurrent set that it could not refute.
    fn attempt(
        &mut self,
        task: &mut Task<'_>,
        level: &Fairness,
        approach: Approach,
        budget: &Budget,
    ) -> Result<Status<RecurrenceProof, Violated, Option<RecurrentSet>>, Ending> {
        let Search { problem, text, view, searched, .. } = self;
        let name = &task.property.name;

        let mut lasso = None;
        let is_real = &mut |recurrent_set: &RecurrentSet| {
            let tree = Expansion::project(problem.subject.protocol, &recurrent_set.tree);
            if task.is_cleared(&tree) || searched.contains(&tree) {
                return false;
            }

            let mut query = problem.query(task);
            query.assumptions = vec![level.clone()];
            match problem.search_instance(&tree, query, STATES_PER_RECURRENT_SET, budget) {
                Ok(Status::Proved(())) => task.cleared.push(tree),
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
