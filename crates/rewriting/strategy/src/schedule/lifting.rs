//! The way from a problem to those that are derived from it, and back.
//!
//! When `generalized` first reports a derivation, that becomes a *route*, with one new problem. The route serves each open
//! claim of the parent: `safe` now needs `fault` and `safe` of the new problem. After each turn there, the route is
//! reviewed. If both are proved, their proofs are lifted. If one is violated, the route gives `safe` up, and that is no verdict.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_search::subject::Invalid;

use super::jobs::JobId;
use super::needs::{Claim, ProblemId};
use super::{Node, Scheduler};
use crate::derivation::Derivation;
use crate::facts::Fact;
use crate::table::Role;
use crate::task::{Decision, Proof, Record, Task};

/// A derivation that the methods work on.
pub(super) struct Route<'s> {
    /// The job that has reported it. Its problem is the parent.
    pub(super) job: JobId,
    derivation: &'s Derivation,
    /// The problem for each of its models.
    problems: Vec<ProblemId>,
    /// The last round that these may take for now.
    pub(super) horizon: Option<usize>,
    /// The claims of the parent that it may still prove, each with its obligations.
    served: BTreeMap<PropertyId, Vec<Claim>>,
    /// Those that it has given up.
    ended: BTreeSet<PropertyId>,
    /// The further claims that may help to prove the obligations.
    lemmas: Vec<Claim>,
    is_abandoned: bool,
}

impl Route<'_> {
    /// Returns the problem that has the properties of the parent.
    fn main_problem(&self) -> ProblemId {
        *self.problems.last().expect("a derivation has a model")
    }
}

/// The progress on the obligations of one claim.
enum Progress {
    /// All have proofs, or the check of one has revealed an internal error.
    Done(Result<Vec<Proof>, Bug>),
    /// The one at this position is violated.
    Refuted(usize),
    /// The one at this position is the first that is open.
    Open(usize),
}

impl Progress {
    fn of(obligations: &[&Task<'_>]) -> Progress {
        let mut proofs = Vec::new();
        let mut first_open = None;
        for (position, task) in obligations.iter().enumerate() {
            match &task.decision {
                Some(Err(bug)) => return Progress::Done(Err(bug.clone())),
                Some(Ok(Decision::Violated(_))) => return Progress::Refuted(position),
                Some(Ok(Decision::Proved(proof))) => proofs.push(&**proof),
                None => first_open = first_open.or(Some(position)),
            }
        }
        match first_open {
            Some(position) => Progress::Open(position),
            None => Progress::Done(Ok(proofs.into_iter().cloned().collect())),
        }
    }
}

impl<'s> Scheduler<'_, 's> {
    /// Lets the methods work on the `derivations` of a job up to the round `horizon`, and on no others of that job.
    pub(super) fn follow(
        &mut self,
        job: JobId,
        derivations: Vec<Arc<Derivation>>,
        horizon: Option<usize>,
    ) -> Result<(), Invalid> {
        let is_same =
            |route: &Route<'_>, other: &Derivation| route.job == job && std::ptr::eq(route.derivation, other);
        for route in 0..self.routes.len() {
            let known = &self.routes[route];
            if known.job == job && !derivations.iter().any(|derivation| is_same(known, derivation)) {
                self.abandon(route)?;
            }
        }

        for derivation in derivations {
            let route = match self.routes.iter().position(|route| is_same(route, &derivation)) {
                Some(route) => route,
                None if horizon.is_some() => self.add_route(job, derivation),
                None => continue,
            };
            if !self.routes[route].is_abandoned {
                self.routes[route].horizon = self.routes[route].horizon.max(horizon);
                self.serve(route)?;
                let facts = self.review(route);
                self.publish(job.problem, facts)?;
            }
        }
        Ok(())
    }

    fn add_route(&mut self, job: JobId, derivation: Arc<Derivation>) -> usize {
        let route = self.routes.len();
        let parent = self.nodes[job.problem.0].problem;
        let (derivation, derived) = parent.derive(derivation);

        let mut problems = Vec::new();
        for problem in derived {
            problems.push(ProblemId(self.nodes.len()));
            self.nodes.push(Node::new(problem, Some(route)));
        }

        let problem = *problems.last().expect("a derivation has a model");
        let lemmas = derivation.lemmas(parent.subject);
        self.add_claims(problem, &lemmas);
        self.routes.push(Route {
            job,
            derivation,
            problems,
            horizon: None,
            served: BTreeMap::new(),
            ended: BTreeSet::new(),
            lemmas: lemmas.into_iter().map(|property| Claim { problem, property }).collect(),
            is_abandoned: false,
        });
        route
    }

    /// Makes a route serve all claims of its parent that matter, and tells its main problem what is known about them.
    fn serve(&mut self, route: usize) -> Result<(), Invalid> {
        let Route { job, derivation, .. } = self.routes[route];
        let main = self.routes[route].main_problem();
        let demand = self.demand();

        let parent = self.nodes[job.problem.0].facts.clone();
        for task in parent.tasks() {
            let Route { problems, served, ended, .. } = &self.routes[route];
            let is_new = !served.contains_key(&task.id) && !ended.contains(&task.id);
            if is_new
                && demand.is_wanted(Claim { problem: job.problem, property: task.id })
                && job.method.row().applies_to(task.goal)
            {
                let obligations = derivation.obligations(task.target()).into_iter();
                let claims =
                    obligations.map(|it| Claim { problem: problems[it.model], property: it.property });
                let claims = claims.collect_vec();
                for claim in &claims {
                    self.add_claims(claim.problem, &[claim.property]);
                }
                self.routes[route].served.insert(task.id, claims);
            }

            let derived = &self.nodes[main.0].facts;
            if !derived.has_task(task.id) || derived.task(task.id).is_open() {
                let inherited = derivation.inherited(task);
                if !inherited.is_empty() {
                    self.add_claims(main, &[task.id]);
                    self.merge(main, inherited)?;
                }
            }
        }
        Ok(())
    }

    /// Stops all work on a route.
    pub(super) fn abandon(&mut self, route: usize) -> Result<(), Invalid> {
        let abandoned = &mut self.routes[route];
        abandoned.is_abandoned = true;
        let Route { job, ref problems, ref mut served, .. } = *abandoned;

        let mut facts = Vec::new();
        for property in std::mem::take(served).into_keys() {
            self.needs.remove(Claim { problem: job.problem, property }, problems);
            facts.push(Fact::Paused { property, method: job.method, is_paused: false });
        }
        self.jobs.retain(|other, _| !problems.contains(&other.problem));
        self.publish(job.problem, facts)
    }

    /// Returns the route from the user's model toward a derived problem.
    pub(super) fn outermost_route(&self, problem: ProblemId) -> Option<&Route<'s>> {
        let route = &self.routes[self.nodes[problem.0].route?];
        self.outermost_route(route.job.problem).or(Some(route))
    }

    /// Returns what some `facts` about a problem of a route say about its parent. That includes the entries for the log.
    pub(super) fn pass_on(&self, route: usize, problem: ProblemId, facts: &[Fact]) -> Vec<Fact> {
        let route = &self.routes[route];
        let parent = &self.nodes[route.job.problem.0].facts;

        let mut passed = Vec::new();
        let mut logs: BTreeMap<PropertyId, Vec<&Record>> = BTreeMap::new();
        for fact in facts {
            if let Fact::Logged(id, record) = fact {
                logs.entry(*id).or_default().push(record);
            } else if problem == route.main_problem() {
                passed.extend(route.derivation.passed_on(fact, parent));
            }
        }

        // A joint turn is in the log of each of its claims, but must count only once for a claim of the parent.
        for (&property, obligations) in &route.served {
            let claim = Claim { problem: route.job.problem, property };
            let mut needed = obligations.iter().rev().chain(&route.lemmas);
            let Some(source) = needed.find(|needed| {
                needed.problem == problem
                    && logs.contains_key(&needed.property)
                    && self.needs.is_direct(claim, **needed)
            }) else {
                continue;
            };
            for &record in &logs[&source.property] {
                let method = format!("{}/{}", route.job.method.name(), record.method);
                passed.push(Fact::Logged(property, Record { method, ..record.clone() }));
            }
        }
        passed
    }

    /// Updates the needs of the claims that a route serves. Returns the facts about them, such as their lifted proofs.
    pub(super) fn review(&mut self, position: usize) -> Vec<Fact> {
        let route = &self.routes[position];
        let Route { job, derivation, .. } = *route;
        let parent = &self.nodes[job.problem.0];
        let log = |id, outcome| Fact::Logged(id, Record::of_turn(job.method, outcome, 0, Duration::ZERO));

        let mut facts = Vec::new();
        let mut ended = Vec::new();
        for (&id, obligations) in &route.served {
            let claim = Claim { problem: job.problem, property: id };
            self.needs.remove(claim, &route.problems);
            let task = parent.facts.task(id);
            if !task.is_open() {
                ended.push(id);
                continue;
            }

            let tasks =
                obligations.iter().map(|it| self.nodes[it.problem.0].facts.task(it.property)).collect_vec();
            match Progress::of(&tasks) {
                Progress::Done(proofs) => {
                    let lifted = proofs.and_then(|proofs| derivation.lift(proofs));
                    if lifted.is_ok() {
                        facts.push(log(id, "proved"));
                    }
                    facts.push(Fact::Decided(id, lifted.map(Decision::from)));
                    ended.push(id);
                }
                Progress::Refuted(refuted) => {
                    facts.extend(derivation.diagnosis(
                        parent.problem.subject,
                        task.target(),
                        &tasks,
                        refuted,
                    ));
                    facts.push(log(id, "exhausted"));
                    ended.push(id);
                }
                Progress::Open(open) => {
                    facts.extend(derivation.diagnosis(parent.problem.subject, task.target(), &tasks, open));
                    for &needed in obligations.iter().chain(&route.lemmas) {
                        if needed.problem == obligations[open].problem {
                            self.needs.add(claim, needed);
                        }
                    }
                }
            }
        }

        let reviewed = route.served.keys().copied().collect_vec();
        let route = &mut self.routes[position];
        for id in ended {
            route.served.remove(&id);
            route.ended.insert(id);
        }

        if job.method.row().role == Role::Prover {
            for property in reviewed {
                facts.push(Fact::Paused {
                    property,
                    method: job.method,
                    is_paused: self.is_paused(job, property),
                });
            }
        }
        facts
    }

    /// Whether a method has run out of work on an obligation that some route of `job` needs for this property.
    fn is_paused(&self, job: JobId, property: PropertyId) -> bool {
        for route in self.routes.iter().filter(|route| route.job == job) {
            for obligation in route.served.get(&property).into_iter().flatten() {
                let task = self.nodes[obligation.problem.0].facts.task(obligation.property);
                if task.is_open() && task.is_cut_short() {
                    return true;
                }
            }
        }
        false
    }
}
