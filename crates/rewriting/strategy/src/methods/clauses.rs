//! Clause invariants, by the backward search and by induction. Each property serves as a lemma for the others.

use std::collections::BTreeSet;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{self as clauses, Outcome, Outcomes};
use paramcheck_rewriting_logic::proof;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use crate::instances::encoded::{Finder, Run, Violated};
use crate::methods::{JointMethod, Turn};
use crate::problem::{Problem, TheoryView};
use crate::protocol::bounds::is_doubtful;
use crate::protocol::clauses::{ClauseProver, Searched, stated_lemmas};
use crate::protocol::walk::{self, Walk};
use crate::task::{Attempt, Decision, Ending, Obstacle, Proof, Record, Task, require};
use crate::{ClauseProof, Proved};

/// Starts the search on the theory of the model.
pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut search = None;
    Box::new(move |tasks, due, turn| {
        require(problem.tuning.uses_clauses())?;
        let wanted = due.iter().map(|position| tasks[*position].id).collect_vec();
        let view = problem.theory(&wanted, turn.budget)?;
        let search = search.get_or_insert_with(|| Search::new(problem, view, &wanted));

        // A lemma that `sets` has asked for since the last turn needs the attempts that have already ended.
        if wanted.iter().any(|id| !search.wanted.contains(id)) {
            *search = Search { numbers: search.numbers.clone(), ..Search::new(problem, view, &wanted) };
        }
        search.resume(tasks, due, turn)
    })
}

struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    view: &'p TheoryView<'s>,
    prover: ClauseProver<'p>,
    /// The properties that were open when the prover was created.
    wanted: BTreeSet<PropertyId>,
    /// The positions of the claims whose decision the prover knows.
    decided: BTreeSet<usize>,
    /// The totals of the prover's attempts after its last turn.
    logged: Vec<clauses::Record>,
    /// The numbers for the names of printed clauses.
    numbers: std::ops::RangeFrom<usize>,
}

impl<'p, 's> Search<'p, 's> {
    fn new(problem: &'p Problem<'s>, view: &'p TheoryView<'s>, wanted: &[PropertyId]) -> Self {
        let skipped = problem.tuning.skipped.iter().filter_map(|name| name.strip_prefix("clauses/"));
        let skipped = skipped.map(str::to_owned).collect();
        let options = clauses::Options { seed: problem.tuning.seed, skipped, ..Default::default() };
        let mut prover = ClauseProver::new(&view.translation, &view.skeleton, &view.claims, options);
        for claim in wanted.iter().flat_map(|id| view.position(*id)) {
            prover.want(claim);
        }

        let wanted = wanted.iter().copied().collect();
        let numbers = unused_numbers(problem.subject.properties.iter().map(|property| &*property.name));
        Search { problem, view, prover, wanted, decided: BTreeSet::new(), logged: Vec::new(), numbers }
    }

    fn resume(
        &mut self,
        tasks: &mut [Task<'_>],
        due: &[usize],
        turn: &Turn<'_>,
    ) -> Result<Vec<Attempt>, Ending> {
        for task in &*tasks {
            if let (Some(decision), Ok(claim)) = (&task.decision, self.view.position(task.id))
                && self.decided.insert(claim)
            {
                self.prover.withdraw(claim, matches!(decision, Ok(Decision::Proved(_))));
            }
        }

        turn.budget.progress.enter(Phase::Proving);
        let mut searched = self.prover.advance_with_diagnosis(turn.budget)?;
        if turn.is_last || self.prover.is_exhausted() {
            searched = self.prover.diagnose(turn.budget)?;
        }
        self.problem.seen.borrow_mut().enabled.extend(&searched.outcomes.enabled);

        let Searched { outcomes, mut certificates } = searched;
        let outcomes = Rc::new(outcomes);
        let mut attempts = Vec::new();
        for &position in due {
            let task = &mut tasks[position];
            let claim = self.view.position(task.id);
            attempts.push(
                claim.and_then(|claim| {
                    self.conclude(task, claim, &outcomes, certificates[claim].take(), turn)
                }),
            );
        }
        self.logged.clone_from(&outcomes.attempts);
        Ok(attempts)
    }

    /// Returns the result of a turn for one claim.
    fn conclude(
        &mut self,
        task: &mut Task<'_>,
        claim: usize,
        outcomes: &Rc<Outcomes>,
        certificate: Option<Result<ClauseCertificate, Stop>>,
        turn: &Turn<'_>,
    ) -> Attempt {
        for total in outcomes.attempts.iter().filter(|total| !self.logged.contains(total)) {
            let mut attempt = total.clone();
            if let Some(earlier) = self.logged.iter().find(|earlier| earlier.name == total.name) {
                attempt.work -= earlier.work;
                attempt.outcome.decided -= earlier.outcome.decided;
            }
            let method = format!("clauses/{}", attempt.name);
            task.log.push(Record { method, work: attempt.work, outcome: attempt.outcome.to_string() });
        }

        match &outcomes.outcomes[claim] {
            Outcome::Proved(proof) => {
                self.decided.insert(claim);
                let certificate =
                    certificate.ok_or_else(|| Bug::new("a proof by clauses was not checked"))?;
                Ok(self.proved(outcomes, proof, certificate.map_err(|_| Ending::Exhausted)?))
            }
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
        &mut self,
        outcomes: &Outcomes,
        proof: &proof::Proof,
        certificate: ClauseCertificate,
    ) -> Decision {
        let view = self.view;
        let printer = Printer { translation: &view.translation, theory: &outcomes.theory };
        let invariant = printer.proof(proof, &mut self.numbers);

        let size = proof.clauses.len() + proof.lemmas().len();
        let stated = stated_lemmas(printer, proof, &view.claims);
        let clauses = Some(Box::new(ClauseProof {
            certificate,
            extension: Default::default(),
            size,
            invariant,
            stated,
        }));
        Proof::Invariant(Box::new(Proved { clauses, ..Proved::default() }), None).into()
    }

    /// Returns a shortest counterexample if one is within reach, or else replays a random walk.
    fn violated(&self, task: &Task<'_>, tree: &RewritingTree, run: &Walk, budget: &Budget) -> Attempt {
        let subject = self.problem.subject;
        if let Some(smaller) = self.problem.smaller_counterexample(task, tree, budget)? {
            return Ok(smaller.into());
        }

        let budget = &budget.for_evidence();
        let net = &try_unfold(subject.architecture(), tree, MAX_TRANSITIONS, budget)
            .map_err(|_| Ending::Exhausted)?;
        let instance = &subject.instance(net, budget).map_err(|_| Ending::Exhausted)?;
        let system =
            &ProtocolSystem::without_initial_states(instance, budget).map_err(|_| Ending::Exhausted)?;
        let interpreter = &Interpreter::new(instance, budget);
        let run = walk::counterexample(interpreter, system, run.clone(), task.violation())??;
        if is_doubtful(interpreter, task.violation(), run.last())? {
            return Err(Ending::Exhausted);
        }
        Ok(Violated { finder: Finder::RandomWalk, ..Violated::new(net, Run::Steps(run)) }.into())
    }
}
