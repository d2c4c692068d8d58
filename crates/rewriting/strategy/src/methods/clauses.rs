//! Clause invariants, by the backward search and by induction. Each property serves as a lemma for the others.

mod export;
pub mod prover;

use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_clauses::induction::{Diagnosis, Moment};
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{self as clauses, Depth, Outcome, Outcomes, Thoroughness};
use paramcheck_rewriting_logic::proof;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::bounds::is_doubtful;
use paramcheck_rewriting_search::encoded::{Finder, Run, Violated};
use paramcheck_rewriting_search::safety::recheck;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};
use paramcheck_temporal::system::End;

use self::prover::{ClauseProver, Searched, proved_claims, stated_lemmas};
use crate::methods::{JointMethod, Turn};
use crate::task::{Attempt, Decision, Ending, Obstacle, Proof, Record, Task, require};
use crate::tuning::rounds::{DEADLOCK_DIAGNOSIS_ROUND, SECOND_DIAGNOSIS_ROUND};
use crate::views::counters::needs_reduction;
use crate::views::{Problem, SurveyedStep, TheoryView};
use crate::work::with_part;
use crate::{ClauseProof, Proved};

/// Starts the searches on the theory of the model, and on those with hints or with an order from history.
pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut searches: Option<Searches<'p, 's>> = None;
    let mut numbers = unused_numbers(problem.subject.properties.iter().map(|property| &*property.name));
    Box::new(move |tasks, due, turn| {
        require(problem.tuning.uses_clauses() && !needs_reduction(problem.subject.protocol))?;

        // A lemma that `sets` has asked for since the last turn needs the attempts that have already ended.
        let wanted = due.iter().map(|position| tasks[*position].id).collect_vec();
        searches.take_if(|searches| wanted.iter().any(|id| !searches.wanted.contains(id)));
        let current = match &mut searches {
            Some(current) => current,
            none => none.insert(Searches::new(problem, &wanted, turn.budget)?),
        };
        if let Some(plain) = &mut current.plain
            && plain.survey_early(tasks, due, turn)
        {
            return Err(Ending::Diagnosed);
        }
        let attempts = current.resume(tasks, due, turn, &mut numbers);

        // The methods that follow run further engines, which need the memory.
        if turn.is_last() && !problem.tuning.is_lifted() {
            searches = None;
        }
        attempts
    })
}

/// The numbers for the names of printed clauses.
type Numbers = std::ops::RangeFrom<usize>;

/// The searches for all safety properties.
struct Searches<'p, 's> {
    problem: &'p Problem<'s>,
    /// The properties that were open when the searches began.
    wanted: BTreeSet<PropertyId>,
    /// The search on the model itself, until it is exhausted.
    plain: Option<Search<'p, 's>>,
    /// The searches on extended models, which run one after another.
    guided: VecDeque<Search<'p, 's>>,
    /// Whether those with orders from history are still to be added.
    lacks_orders: bool,
}

impl<'p, 's> Searches<'p, 's> {
    fn new(problem: &'p Problem<'s>, wanted: &[PropertyId], budget: &Budget) -> Result<Self, Ending> {
        let plain = Search::new(problem, problem.theory(wanted, budget)?, wanted);
        let hinted = problem.theories_with_sets(wanted, budget)?;
        Ok(Searches {
            problem,
            wanted: wanted.iter().copied().collect(),
            plain: Some(plain),
            guided: hinted.iter().map(|view| Search::new(problem, view, wanted)).collect(),
            lacks_orders: !problem.tuning.skips("clauses/orders") && !problem.tuning.has_conjectures,
        })
    }

    fn resume(
        &mut self,
        tasks: &mut [Task<'_>],
        due: &[usize],
        turn: &Turn<'_>,
        numbers: &mut Numbers,
    ) -> Result<Vec<Attempt>, Ending> {
        let mut attempts = vec![Err(Ending::Exhausted); due.len()];
        if turn.is_last() {
            self.add_orders(tasks, due, turn.budget);
        }
        if let Some(plain) = &mut self.plain {
            let parts = if self.guided.is_empty() { 1 } else { 2 };
            attempts = with_part(turn.budget, parts, |budget| {
                plain.resume(tasks, due, &Turn { budget, ..*turn }, numbers)
            })?;
            self.plain.take_if(|plain| plain.prover.is_exhausted());
        }

        loop {
            let open = attempts
                .iter()
                .positions(|attempt| matches!(attempt, Err(Ending::Paused | Ending::Exhausted)))
                .collect_vec();
            let positions = open.iter().map(|index| due[*index]).collect_vec();
            if open.is_empty() {
                return Ok(attempts);
            } else if self.plain.is_none() {
                self.add_orders(tasks, &positions, turn.budget);
            }

            let Some(guided) = self.guided.front_mut() else { break };
            for (index, attempt) in open.into_iter().zip_eq(guided.resume(tasks, &positions, turn, numbers)?)
            {
                if matches!(attempt, Ok(_) | Err(Ending::Bug(_))) {
                    attempts[index] = attempt;
                }
            }
            if !guided.prover.is_exhausted() {
                break;
            }
            self.guided.pop_front();
        }

        if self.plain.is_none() && (self.lacks_orders || !self.guided.is_empty()) {
            for attempt in attempts.iter_mut().filter(|attempt| matches!(attempt, Err(Ending::Exhausted))) {
                *attempt = Err(Ending::Paused);
            }
        }
        Ok(attempts)
    }

    /// Adds the searches with orders from history for the tasks at these `positions`, unless `budget` ends first.
    fn add_orders(&mut self, tasks: &[Task<'_>], positions: &[usize], budget: &Budget) {
        let wanted = positions.iter().map(|position| tasks[*position].id).collect_vec();
        if self.lacks_orders
            && let Ok(views) = self.problem.theories_with_orders(&wanted, budget)
        {
            self.guided.extend(views.iter().map(|view| Search::new(self.problem, view, &wanted)));
            self.lacks_orders = false;
        }
    }
}

/// The search on one theory.
struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    view: &'p TheoryView<'s>,
    prover: ClauseProver<'p>,
    /// The positions of the claims whose decision the prover knows.
    decided: BTreeSet<usize>,
    /// The totals of the prover's attempts after its last turn.
    logged: Vec<clauses::Record>,
    /// Whether it has had a turn.
    has_begun: bool,
}

impl<'p, 's> Search<'p, 's> {
    fn new(problem: &'p Problem<'s>, view: &'p TheoryView<'s>, wanted: &[PropertyId]) -> Self {
        let skipped = problem.tuning.skipped.iter().filter_map(|name| name.strip_prefix("clauses/"));
        let skipped = skipped.map(str::to_owned).collect();
        let depth = if view.guide.is_some() { Depth::Broad } else { Depth::Full };
        let max_work = problem.tuning.has_conjectures.then(|| problem.tuning.budget.work.left());
        let options =
            clauses::Options { seed: problem.tuning.seed, skipped, depth, max_work, ..Default::default() };
        let mut prover = ClauseProver::new(&view.translation, &view.skeleton, &view.claims, options);
        for claim in wanted.iter().flat_map(|id| view.position(*id)) {
            prover.want(claim);
        }

        Search { problem, view, prover, decided: BTreeSet::new(), logged: Vec::new(), has_begun: false }
    }

    /// Tells the prover about the claims that are no longer wanted.
    fn withdraw_decided(&mut self, tasks: &[Task<'_>], due: &[usize]) {
        for (position, task) in tasks.iter().enumerate() {
            if let Ok(claim) = self.view.position(task.id)
                && due.binary_search(&position).is_err()
                && self.decided.insert(claim)
            {
                self.prover.withdraw(claim, matches!(task.decision, None | Some(Ok(Decision::Proved(_)))));
            }
        }
    }

    /// Whether a diagnosis is worth its time before the final one. A time limit may end the check before that.
    fn is_preview_wanted(&self, turn: &Turn<'_>) -> bool {
        (self.problem.is_watched || turn.budget.deadline.is_some()) && !self.problem.tuning.has_conjectures
    }

    /// Surveys the invariants before any long attempt at them. Returns whether there is a diagnosis to show.
    fn survey_early(&mut self, tasks: &mut [Task<'_>], due: &[usize], turn: &Turn<'_>) -> bool {
        // Without any work, the turn would not begin.
        if self.has_begun || !self.is_preview_wanted(turn) || turn.budget.work.left() < 2 {
            return false;
        }
        self.withdraw_decided(tasks, due);
        turn.budget.progress.enter(Phase::Proving);
        let Some(outcomes) = self.prover.survey_early(turn.budget) else { return false };

        self.note_steps(&outcomes);
        let outcomes = Rc::new(outcomes);
        for &position in due {
            if let Ok(claim) = self.view.position(tasks[position].id) {
                tasks[position].note(Obstacle::Clauses(outcomes.clone(), claim));
            }
        }
        true
    }

    fn resume(
        &mut self,
        tasks: &mut [Task<'_>],
        due: &[usize],
        turn: &Turn<'_>,
        numbers: &mut Numbers,
    ) -> Result<Vec<Attempt>, Ending> {
        self.withdraw_decided(tasks, due);
        turn.budget.progress.enter(Phase::Proving);
        let needs_diagnosis = self.view.guide.is_none() && !self.problem.tuning.has_conjectures;
        let searched = if needs_diagnosis {
            self.advance_and_diagnose(turn)?
        } else {
            self.prover.advance(turn.budget)?
        };
        self.problem.seen.borrow_mut().enabled.extend(&searched.outcomes.enabled);

        let Searched { outcomes, mut certificates } = searched;
        let outcomes = Rc::new(outcomes);
        let mut attempts = Vec::new();
        for &position in due {
            let task = &mut tasks[position];
            let claim = self.view.position(task.id);
            attempts.push(claim.and_then(|claim| {
                self.conclude(task, claim, &outcomes, certificates[claim].take(), turn, numbers)
            }));
        }
        self.logged.clone_from(&outcomes.attempts);
        Ok(attempts)
    }

    /// Takes a turn, and looks for the reasons why claims are still open.
    fn advance_and_diagnose(&mut self, turn: &Turn<'_>) -> Result<Searched, Bug> {
        let mut searched = if std::mem::replace(&mut self.has_begun, true) {
            self.prover.advance(turn.budget)?
        } else {
            self.prover.advance_and_survey(Thoroughness::Brief, turn.budget)?
        };
        let is_final = turn.is_last() || self.prover.is_exhausted();
        let is_second = turn.round == SECOND_DIAGNOSIS_ROUND;

        let mut claims = self.view.claims.iter().zip_eq(&searched.outcomes.outcomes);
        let has_open_deadlock = claims.any(|(claim, outcome)| {
            claim.property.goal.is_deadlock && matches!(outcome, Outcome::Unknown(..))
        });
        let is_preview_due = is_second || has_open_deadlock && turn.round == DEADLOCK_DIAGNOSIS_ROUND;

        if is_final {
            searched = self.prover.diagnose(turn.budget)?;
        } else if is_preview_due && self.is_preview_wanted(turn) {
            searched = self.prover.preview(turn.budget)?;
        }

        // The clauses that have been proved by now exclude some of the earlier counterexamples.
        if is_second || is_final {
            searched = self.prover.survey(turn.budget)?;
        }
        self.note_steps(&searched.outcomes);
        Ok(searched)
    }

    /// Records the failing steps in the problem, and the properties whose steps no longer matter.
    fn note_steps(&self, outcomes: &Outcomes) {
        let name = |claim: usize| self.view.claims[claim].name;
        let protocol = self.view.translation.protocol;
        for (claim, outcome) in outcomes.outcomes.iter().enumerate() {
            match outcome {
                Outcome::Unknown(_, Some(Diagnosis::NotInductive(found)))
                    if let Some(step) = found.step_name(protocol) =>
                {
                    self.problem.note_not_preserved(name(found.property), &step);
                }
                Outcome::Unknown(..) => {}
                Outcome::Violated { .. } => self.problem.note_decided(name(claim)),
                Outcome::Proved(proof) => {
                    for proved in proved_claims(proof, &self.view.claims) {
                        self.problem.note_decided(&proved);
                    }
                }
            }
        }

        let mut steps = Vec::new();
        for found in &outcomes.survey.failing {
            let step = found.step_name(protocol).expect("the counterexample has a step");
            steps.push(SurveyedStep { invariant: name(found.property), step, fails: true });
        }
        for impasse in &outcomes.survey.undecided {
            let Moment::Step(step) = &impasse.moment else { unreachable!("the obligation is about a step") };
            steps.push(SurveyedStep { invariant: name(impasse.property), step: step.clone(), fails: false });
        }
        self.problem.note_survey(steps);
    }

    /// Returns the result of a turn for one claim.
    fn conclude(
        &mut self,
        task: &mut Task<'_>,
        claim: usize,
        outcomes: &Rc<Outcomes>,
        certificate: Option<Result<ClauseCertificate, Stop>>,
        turn: &Turn<'_>,
        numbers: &mut Numbers,
    ) -> Attempt {
        for total in outcomes.attempts.iter().filter(|total| !self.logged.contains(total)) {
            let mut attempt = total.clone();
            if let Some(earlier) = self.logged.iter().find(|earlier| earlier.name == total.name) {
                attempt.work -= earlier.work;
                attempt.outcome.decided -= earlier.outcome.decided;
            }
            let input = match self.view.guide {
                None => "",
                Some(guide) if guide.order.is_some() => "orders/",
                Some(_) => "hints/",
            };
            let method = format!("clauses/{input}{}", attempt.name);
            task.log.push(Record {
                method,
                work: attempt.work,
                outcome: attempt.outcome.to_string(),
                time: None,
            });
        }

        match &outcomes.outcomes[claim] {
            Outcome::Proved(proof) => {
                self.decided.insert(claim);
                let certificate =
                    certificate.ok_or_else(|| Bug::new("a proof by clauses was not checked"))?;
                Ok(self.proved(outcomes, proof, certificate.map_err(|_| Ending::Exhausted)?, numbers))
            }
            // The runs and the obstacles of an extended model are not in the user's terms.
            _ if self.view.guide.is_some() => Err(Ending::Exhausted),
            Outcome::Violated { tree, run } => {
                self.decided.insert(claim);
                self.violated(task, tree, run, turn.budget)
            }
            Outcome::Unknown(_, diagnosis) => {
                task.note(Obstacle::Clauses(outcomes.clone(), claim));
                if let Some(Diagnosis::NotInductive(found)) = diagnosis {
                    task.suspects.push(found.tree.clone());
                }
                Err(if self.prover.is_exhausted() { Ending::Exhausted } else { Ending::Paused })
            }
        }
    }

    fn proved(
        &self,
        outcomes: &Outcomes,
        proof: &proof::Proof,
        certificate: ClauseCertificate,
        numbers: &mut Numbers,
    ) -> Decision {
        let view = self.view;
        let printer = Printer::new(&view.translation, &outcomes.theory);
        let mut proved = proved_claims(proof, &view.claims);
        proved.push(certificate.error.clone());
        let mut invariant =
            view.guide.map(|guide| guide.lines(&certificate.error, &proved)).unwrap_or_default();
        invariant.extend(printer.proof(proof, numbers));

        let size = proof.clauses.len() + proof.lemmas().len();
        let stated = stated_lemmas(printer, proof, &view.claims, &proved);
        let clauses = Some(Box::new(ClauseProof {
            certificate,
            extension: view.guide.map(|guide| guide.extension.clone()).unwrap_or_default(),
            size,
            invariant,
            stated,
        }));
        Proof::Invariant(Box::new(Proved { clauses, ..Proved::default() }), None).into()
    }

    /// Replays a random walk, in which each state but the first comes with the command that leads to it, and shrinks it.
    fn violated(
        &self,
        task: &Task<'_>,
        tree: &RewritingTree,
        walk: &[(Option<Action>, Packed)],
        budget: &Budget,
    ) -> Attempt {
        let subject = self.problem.subject;
        let evidence = &budget.for_evidence();
        let net = &try_unfold(subject.architecture(), tree, MAX_TRANSITIONS, evidence)
            .map_err(|_| Ending::Exhausted)?;
        let instance = &subject.instance(net, evidence).map_err(|_| Ending::Exhausted)?;
        let system =
            &ProtocolSystem::without_initial_states(instance, evidence).map_err(|_| Ending::Exhausted)?;

        let commands = walk.iter().skip(1).map(|(command, _)| *command).chain([None]);
        let positions = walk.iter().map(|(_, state)| state.clone()).zip(commands).collect();
        let walk = paramcheck_explicit::result::Run { positions, end: End::Open };

        let interpreter = &Interpreter::new(instance, evidence);
        let run = recheck(interpreter, system, &walk, task.violation())??;
        if is_doubtful(interpreter, task.violation(), run.last())? {
            return Err(Ending::Exhausted);
        }
        let found = Violated { finder: Finder::RandomWalk, ..Violated::new(instance, Run::Steps(run)) };
        Ok(self.problem.shrunk(task, found, budget)?.into())
    }
}
