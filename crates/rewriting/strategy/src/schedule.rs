//! The loop that gives the methods their turns, on the user's model and on those that are derived from it.
//!
//! Take `paramcheck pool.rws -p safe`, for a model with a counter. In round 0, `search` and `clauses` get their turns on
//! the model, and fail. Then `equations` reports the model without the counter, which becomes three further problems. So
//! the claim `safe` now needs a claim of the first of these, and `clauses` gets its turn of round 0 there. Once all three
//! problems have their proofs, these are lifted to a proof of `safe`. Otherwise the next row of the model goes on.
//!
//! | module | what it decides |
//! | --- | --- |
//! | `slots` | the order of the rows, and the work that each may do |
//! | `needs` | the claims that matter |
//! | `jobs` | the state of a method between its turns |
//! | `lifting` | what the progress on a derived problem means for its parent |
//!
//! The budget counts work and not time, so the same input gives the same result on every machine.

mod jobs;
mod lifting;
mod needs;
mod slots;

use std::collections::{BTreeMap, VecDeque};

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::share;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::subject::Invalid;

use self::jobs::{Job, JobId};
use self::lifting::Route;
use self::needs::{Claim, Demand, Needs, ProblemId};
use self::slots::{Allowance, Slot};
use crate::facts::{Draft, Fact, Facts};
use crate::methods::is_last_resort_due;
use crate::table::{Grouping, MethodId, Role};
use crate::task::{Proof, Target};
use crate::tuning::rounds::FAULTY_ROUNDS;
use crate::turn::Ending;
use crate::views::Problem;

/// The receiver of the decision on a property, as soon as it is known. If the problem [is watched](Problem::is_watched), it
/// also gets each open property after each turn.
pub type Listener<'l, 's> = &'l mut dyn FnMut(&Facts<'s>, PropertyId);

/// Decides the `selected` properties for all sizes, and returns the facts, with a task for each. If `budget` is exhausted,
/// these have the results so far. A `premise` is a further property, which matters only if one of them is proved.
///
/// # Errors
/// See [`Invalid`].
pub fn solve<'s>(
    problem: &Problem<'s>,
    selected: &[PropertyId],
    premise: Option<PropertyId>,
    budget: &Budget,
    listener: Listener<'_, 's>,
) -> Result<Facts<'s>, Invalid> {
    let mut scheduler = Scheduler::new(problem, selected, premise, budget, listener);
    let mut proved_by_types = scheduler.reported.clone();
    proved_by_types.retain(|id| !scheduler.facts().task(*id).is_open());

    while !is_spent(budget) && scheduler.take_next_slot()? {
        if problem.is_watched {
            scheduler.show_open()?;
        }

        // A proof by the types waits only for an initial state, which its report needs.
        if scheduler.facts().has_found_start() {
            for id in proved_by_types.drain(..) {
                scheduler.announce(id)?;
            }
        }
    }

    scheduler.release_held_back();
    scheduler.seek_initial_state()?;
    for id in proved_by_types {
        scheduler.announce(id)?;
    }
    Ok(scheduler.nodes.swap_remove(ProblemId::MODEL.0).facts)
}

/// Whether a limit has been reached. Unlike [`Budget::check`], this costs no work.
fn is_spent(budget: &Budget) -> bool {
    budget.meter(budget.work.left()).check().is_err()
}

/// A problem, with the progress on it.
struct Node<'p, 's> {
    problem: &'p Problem<'s>,
    facts: Facts<'s>,
    /// The position of the route that it belongs to, if it is derived.
    route: Option<usize>,
    /// The first slot that no claim has been offered.
    frontier: Slot,
    /// The next slot of each claim. A claim stays behind while it does not matter, and then catches up.
    next: BTreeMap<PropertyId, Slot>,
}

impl<'p, 's> Node<'p, 's> {
    fn new(problem: &'p Problem<'s>, route: Option<usize>) -> Self {
        Node {
            problem,
            facts: Facts::new(problem.subject),
            route,
            frontier: Slot::FIRST,
            next: BTreeMap::new(),
        }
    }
}

/// The state of all methods on all problems.
struct Scheduler<'p, 's> {
    /// The user's model, followed by the derived problems.
    nodes: Vec<Node<'p, 's>>,
    routes: Vec<Route<'s>>,
    jobs: BTreeMap<JobId, Job<'p, 's>>,
    needs: Needs,
    selected: &'p [PropertyId],
    /// The properties of which the listener learns: the selected ones, and then the premise.
    reported: Vec<PropertyId>,
    budget: &'p Budget,
    listener: Listener<'p, 's>,
}

impl<'p, 's> Scheduler<'p, 's> {
    fn new(
        problem: &'p Problem<'s>,
        selected: &'p [PropertyId],
        premise: Option<PropertyId>,
        budget: &'p Budget,
        listener: Listener<'p, 's>,
    ) -> Self {
        let mut scheduler = Scheduler {
            nodes: vec![Node::new(problem, None)],
            routes: Vec::new(),
            jobs: BTreeMap::new(),
            needs: Needs::default(),
            selected,
            reported: selected.iter().copied().chain(premise).collect(),
            budget,
            listener,
        };

        scheduler.add_claims(ProblemId::MODEL, &scheduler.reported.clone());
        if let Some(premise) = premise {
            for &id in selected {
                scheduler.needs.add_premise(Claim::of_model(id), Claim::of_model(premise));
            }
        }
        scheduler
    }

    /// Returns the facts about the user's model.
    fn facts(&self) -> &Facts<'s> {
        &self.nodes[ProblemId::MODEL.0].facts
    }

    /// Gives some properties of a problem a task, and also the liveness lemmas that they name after `by`.
    fn add_claims(&mut self, problem: ProblemId, ids: &[PropertyId]) {
        let node = &mut self.nodes[problem.0];
        let mut lemmas = Vec::new();
        for &property in ids {
            if node.next.contains_key(&property) {
                continue;
            }
            node.facts.add_task(property);
            node.next.insert(property, node.frontier);
            for lemma in node.problem.lemmas(property) {
                self.needs.add(Claim { problem, property }, Claim { problem, property: lemma });
                lemmas.push(lemma);
            }
        }

        if !lemmas.is_empty() {
            lemmas.sort();
            self.add_claims(problem, &lemmas);
        }
    }

    fn demand(&self) -> Demand {
        let round = self.nodes[ProblemId::MODEL.0].frontier.round;
        let selected = self.selected.iter().map(|id| Claim::of_model(*id));
        self.needs.demand(selected, round, |claim| self.nodes[claim.problem.0].facts.task(claim.property))
    }

    /// Gives the next row its turns. Returns `false` if there is none, or if all claims that matter are decided.
    fn take_next_slot(&mut self) -> Result<bool, Invalid> {
        let demand = self.demand();
        let Some((problem, slot)) = self.next_slot(&demand) else { return Ok(false) };

        let groups = self.groups(problem, slot, &demand);
        let node = &mut self.nodes[problem.0];
        node.facts.round = slot.round;
        node.frontier = node.frontier.max(slot.next());
        for property in demand.urgent_in(problem) {
            node.next.entry(property).and_modify(|next| *next = slot.next().max(*next));
        }

        if groups.is_empty() {
            return Ok(true);
        }

        // The user knows only the rows of the model itself.
        let shown = self.outermost_route(problem).map_or(slot.method(), |route| route.job.method);
        let budget = self.budget;
        budget
            .progress
            .during_turn(shown.name(), self.facts().round, || self.take_turns(problem, slot, &groups))?;
        Ok(true)
    }

    /// Returns the slot that is due. A derived problem takes all its turns before its parent goes on.
    fn next_slot(&self, demand: &Demand) -> Option<(ProblemId, Slot)> {
        let mut due = Vec::new();
        for (position, node) in self.nodes.iter().enumerate() {
            let problem = ProblemId(position);
            let horizon = node.route.map_or(Some(slots::MAX_ROUND), |route| self.routes[route].horizon);
            if let Some(slot) = demand.urgent_in(problem).map(|property| node.next[&property]).min()
                && Some(slot.round) <= horizon
            {
                due.push((problem, slot));
            }
        }
        due.into_iter()
            .min_by_key(|(problem, _)| std::cmp::Reverse(self.nodes[problem.0].problem.kinds().len()))
    }

    /// Returns the properties that are due in `slot`, in groups that take their turn together.
    fn groups(&self, problem: ProblemId, slot: Slot, demand: &Demand) -> Vec<Vec<Target<'s>>> {
        let node = &self.nodes[problem.0];
        let row = slot.method().row();
        if Allowance::up_to(slot.method(), slot.round, node.problem) == Allowance::NOTHING {
            return Vec::new();
        }

        // No proof counts until a runtime error is fixed, so long searches would only delay its report.
        let is_faulty = node.facts.seen().faulty.is_some();
        let skips_liveness = slot.round >= FAULTY_ROUNDS && is_faulty && !node.problem.is_exhaustible();
        let job = self.jobs.get(&JobId { problem, method: slot.method() });

        let mut together = Vec::new();
        let mut alone = Vec::new();
        for task in node.facts.tasks() {
            if !demand.is_wanted(Claim { problem, property: task.id })
                || job.is_some_and(|job| job.has_given_up(task.id))
                || !row.applies_to(task.goal)
                || skips_liveness && matches!(task.goal, Goal::Temporal(_))
                || row.role == Role::LastResort && !is_last_resort_due(task, slot.round)
                || slot.is_early() && !node.problem.is_architectural(task.goal)
            {
                continue;
            }
            match (row.grouping(), task.goal) {
                (Grouping::Joint, Goal::Safety(_)) | (Grouping::Shared, _) => together.push(task.target()),
                _ => alone.push(task.target()),
            }
        }

        // A property relies on more lemmas than each of its lemmas does, so these come first.
        alone.sort_by_cached_key(|target| node.problem.count_lemmas(target.id));
        let mut groups = vec![together];
        groups.extend(alone.into_iter().map(|target| vec![target]));

        // A claim that does not matter yet only joins the turns of others. One that catches up repeats none of those.
        groups.retain(|group| {
            let urgent =
                group.iter().filter(|target| demand.is_urgent(Claim { problem, property: target.id }));
            urgent.map(|target| node.next[&target.id]).max() == Some(slot)
        });
        groups
    }

    /// Gives the method of `slot` one turn for each group.
    fn take_turns(
        &mut self,
        problem: ProblemId,
        slot: Slot,
        groups: &[Vec<Target<'s>>],
    ) -> Result<(), Invalid> {
        let id = JobId { problem, method: slot.method() };
        let mut derived = None;
        let mut waiting = VecDeque::from(groups.to_vec());
        while let Some(group) = &waiting.pop_front() {
            let node = &self.nodes[problem.0];
            let job = self.jobs.entry(id).or_insert_with(|| Job::new(id.method, node.problem));
            let allowance = job.allowance(slot.round, group);
            if allowance == Allowance::NOTHING {
                continue;
            }

            // MONA has no limit on work, so only its share of the time keeps one proof from starving the others.
            let shares_time = id.method.row().role == Role::SetProver && allowance == Allowance::Unlimited;
            let budget = &share(self.budget, if shares_time { waiting.len() + 1 } else { 1 });

            let mut facts = match self.take_turn(id, slot.round, group, budget) {
                // A derived model has further initial states, and their runtime errors are not the user's.
                Err(_) if let Some(route) = self.nodes[problem.0].route => return self.abandon(route),
                taken => taken?,
            };
            for fact in facts.extract_if(.., |fact| matches!(fact, Fact::Derived(..))) {
                let Fact::Derived(derivations, pace) = fact else { unreachable!("it was just matched") };
                let earlier = derived.take().map(|(_, pace)| pace);
                derived = Some((derivations, earlier.map_or(pace, |earlier| pace.max(earlier))));
            }
            self.publish(problem, facts)?;

            // A prover ends its turn to report a proof. The other properties get the rest of that turn.
            let facts = &self.nodes[problem.0].facts;
            let has_proof = group.iter().any(|target| facts.task(target.id).is_proved());
            if has_proof && id.method.row().role == Role::Prover && !is_spent(self.budget) {
                let paused = self.paused_among(id, group);
                if !paused.is_empty() {
                    waiting.push_front(paused);
                }
            }
        }

        match derived {
            Some((derivations, pace)) => {
                self.follow(id, derivations, id.method.row().lag.horizon(slot.round, pace))
            }
            None => Ok(()),
        }
    }

    /// Returns the properties of a `group` that still matter, and on which a job is paused.
    fn paused_among(&self, job: JobId, group: &[Target<'s>]) -> Vec<Target<'s>> {
        let demand = self.demand();
        let mut paused = group.to_vec();
        paused.retain(|target| {
            let task = self.nodes[job.problem.0].facts.task(target.id);
            task.is_open()
                && task.paused.contains(&job.method)
                && demand.is_wanted(Claim { problem: job.problem, property: target.id })
        });
        paused
    }

    /// Gives a job one turn, and returns all that it has found.
    fn take_turn(
        &mut self,
        id: JobId,
        round: usize,
        group: &[Target<'s>],
        budget: &Budget,
    ) -> Result<Vec<Fact>, Invalid> {
        let mut job = self.jobs.remove(&id).expect("the job has been created");
        let mut ended = job.run(round, group, &self.nodes[id.problem.0].facts, budget);

        // The method has stopped only so that its diagnosis is shown, and goes on with the rest of its turn.
        while let [Err(Ending::Diagnosed), ..] = ended.report.attempts[..] {
            self.publish(id.problem, std::mem::take(&mut ended.report.facts))?;
            if self.nodes[id.problem.0].problem.is_watched {
                for target in group {
                    self.announce(target.id)?;
                }
            }
            ended = job.continue_turn(ended, round, group, &self.nodes[id.problem.0].facts, budget);
        }

        let facts = job.record(group, ended);
        self.jobs.insert(id, job);
        facts
    }

    /// Merges facts about a problem. What follows from them is then merged for its parent, and so on.
    fn publish(&mut self, problem: ProblemId, facts: Vec<Fact>) -> Result<(), Invalid> {
        let Some(route) = self.nodes[problem.0].route else { return self.merge(problem, facts) };

        let mut lifted = self.pass_on(route, problem, &facts);
        self.merge(problem, facts)?;
        lifted.extend(self.review(route));
        self.publish(self.routes[route].job.problem, lifted)
    }

    /// Merges facts about a problem, and announces each decision at once.
    fn merge(&mut self, problem: ProblemId, facts: Vec<Fact>) -> Result<(), Invalid> {
        for fact in facts {
            let mut decided = None;
            match fact {
                Fact::Decided(id, _) => decided = Some(id),
                Fact::Needs { property, lemma } => {
                    self.add_claims(problem, &[lemma]);
                    self.needs.add(Claim { problem, property }, Claim { problem, property: lemma });
                }
                _ => {}
            }
            self.nodes[problem.0].facts.merge(fact);

            if let Some(id) = decided {
                for (_, job) in self.jobs.iter_mut().filter(|(job, _)| job.problem == problem) {
                    job.forget(id);
                }
                if problem == ProblemId::MODEL {
                    self.announce(id)?;
                }
            }
        }
        Ok(())
    }

    /// Tells the listener about a property of the user's model, unless that is only a lemma.
    fn announce(&mut self, id: PropertyId) -> Result<(), Invalid> {
        if !self.reported.contains(&id) {
            return Ok(());
        }

        let Node { problem, facts, .. } = &mut self.nodes[ProblemId::MODEL.0];
        let task = facts.task(id);
        if task.counterexample().is_some() {
            problem.subject.announce_violation(task.property, self.budget);
        } else if !task.is_open() {
            // A proof counts only with an initial state, which no method may have sought yet.
            let mut draft = Draft::new(facts);
            problem.survey(&mut draft, self.budget)?;
            draft.finish().into_iter().for_each(|fact| facts.merge(fact));
        }
        (self.listener)(facts, id);
        Ok(())
    }

    /// Offers the listener each open property that matters.
    fn show_open(&mut self) -> Result<(), Invalid> {
        let has_proof = self.first_proved().is_some();
        let shown = if has_proof { &self.reported[..] } else { self.selected };
        for id in shown.iter().copied().filter(|id| self.facts().task(*id).is_open()).collect_vec() {
            self.announce(id)?;
        }
        Ok(())
    }

    fn first_proved(&self) -> Option<Target<'s>> {
        let mut tasks = self.selected.iter().map(|id| self.facts().task(*id));
        tasks.find(|task| task.is_proved()).map(|task| task.target())
    }

    /// Decides the properties whose proofs were waiting for a better one, since a limit must not lose a proof.
    fn release_held_back(&mut self) {
        let facts = &mut self.nodes[ProblemId::MODEL.0].facts;
        let mut released = Vec::new();
        for task in facts.tasks().filter(|task| task.is_open()) {
            if let Some(proof) = &task.held_back {
                released.push(Fact::Decided(task.id, Ok(Proof::Exhaustive(proof.clone()).into())));
            }
        }
        released.into_iter().for_each(|fact| facts.merge(fact));
    }

    /// Gives the search for an initial state its turns, for as long as a proof lacks one.
    fn seek_initial_state(&mut self) -> Result<(), Invalid> {
        let Some(proved) = self.first_proved() else { return Ok(()) };
        let Node { problem, facts, .. } = &mut self.nodes[ProblemId::MODEL.0];
        let mut job = Job::new(MethodId::InitialState, problem);
        for round in 0..=slots::MAX_ROUND {
            let can_go_on =
                !job.has_given_up(proved.id) && job.allowance(round, &[proved]) != Allowance::NOTHING;
            if !facts.lacks_start() || !can_go_on || is_spent(self.budget) {
                break;
            }

            // The turns say nothing about the property, so they stay out of its log.
            let ended = job.run(round, &[proved], facts, self.budget);
            for fact in job.record(&[proved], ended)? {
                if let Fact::Observed(_) = fact {
                    facts.merge(fact);
                }
            }
        }
        Ok(())
    }
}
