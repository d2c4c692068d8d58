//! Clause invariants, by the backward search and by induction. Each property serves as a lemma for the others.

mod export;
pub mod prover;

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{self as clauses, Depth, Outcome, Outcomes};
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
use crate::facts::{Draft, Fact, Facts, Row};
use crate::methods::JointMethod;
use crate::table::parts::CLAUSES_ORDERS;
use crate::task::{ClauseGap, Decision, Obstacle, Proof, Record, Target};
use crate::tuning::rounds::{DEADLOCK_DIAGNOSIS_ROUND, SECOND_DIAGNOSIS_ROUND};
use crate::turn::{Attempt, Ending, Turn, require};
use crate::views::counters::needs_reduction;
use crate::views::theory::Selection;
use crate::views::{Problem, TheoryView};
use crate::work::with_part;
use crate::{ClauseProof, Proved};

/// Starts the searches on the theory of the model, and on those with hints or with an order from history.
pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut searches: Option<Searches<'p, 's>> = None;
    let mut numbers = unused_numbers(problem.subject.properties.iter().map(|property| &*property.name));
    Box::new(move |due, draft, turn| {
        require(problem.tuning.uses_clauses() && !needs_reduction(problem.subject.protocol))?;

        // A property that was not needed in the last turn needs the attempts that have already ended.
        let wanted = ids(due);
        searches.take_if(|searches| wanted.iter().any(|id| !searches.wanted.contains(id)));
        let current = match &mut searches {
            Some(current) => current,
            none => none.insert(Searches::new(problem, &wanted, turn.budget)?),
        };
        current.wanted = wanted.into_iter().collect();
        let attempts = current.resume(due, draft, turn, &mut numbers);

        // The methods that follow run further engines, which need the memory.
        if turn.is_last() && !problem.tuning.is_lifted() && !matches!(attempts, Err(Ending::Diagnosed)) {
            searches = None;
        }
        attempts
    })
}

fn ids(targets: &[Target<'_>]) -> Vec<PropertyId> {
    targets.iter().map(|target| target.id).collect()
}

/// The numbers for the names of printed clauses.
type Numbers = std::ops::RangeFrom<usize>;

/// The searches for all safety properties.
struct Searches<'p, 's> {
    problem: &'p Problem<'s>,
    /// The properties of the last turn.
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
        let plain = Search::new(problem, problem.theory(budget)?, wanted);
        let is_plain = problem.tuning.is_only_induction;
        let hinted = if is_plain { &[] } else { problem.theories_with_sets(wanted, budget)? };
        Ok(Searches {
            problem,
            wanted: wanted.iter().copied().collect(),
            plain: Some(plain),
            guided: hinted.iter().map(|view| Search::new(problem, view, wanted)).collect(),
            lacks_orders: !CLAUSES_ORDERS.is_skipped(problem.tuning)
                && !problem.tuning.has_conjectures
                && !is_plain,
        })
    }

    fn resume(
        &mut self,
        due: &[Target<'_>],
        draft: &mut Draft<'_>,
        turn: &Turn<'_>,
        numbers: &mut Numbers,
    ) -> Result<Vec<Attempt>, Ending> {
        let mut attempts = vec![Err(Ending::Exhausted); due.len()];
        if turn.is_last() {
            self.add_orders(due, turn.budget);
        }
        if let Some(plain) = &mut self.plain {
            let parts = if self.guided.is_empty() { 1 } else { 2 };
            attempts = with_part(turn.budget, parts, |budget| {
                plain.resume(due, draft, &Turn { budget, ..*turn }, numbers)
            })?;
            self.plain.take_if(|plain| plain.prover.is_exhausted());
        }

        loop {
            let open = attempts
                .iter()
                .positions(|attempt| matches!(attempt, Err(Ending::Paused | Ending::Exhausted)))
                .collect_vec();
            let targets = open.iter().map(|index| due[*index]).collect_vec();
            if open.is_empty() {
                return Ok(attempts);
            } else if self.plain.is_none() {
                self.add_orders(&targets, turn.budget);
            }

            let Some(guided) = self.guided.front_mut() else { break };
            for (index, attempt) in open.into_iter().zip_eq(guided.resume(&targets, draft, turn, numbers)?) {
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

    /// Adds the searches with orders from history for some properties, unless `budget` ends first.
    fn add_orders(&mut self, targets: &[Target<'_>], budget: &Budget) {
        let wanted = ids(targets);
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
    /// The properties that were open when it began, and the claims for them.
    wanted: Arc<[PropertyId]>,
    selection: Selection<'s>,
    prover: ClauseProver<'p>,
    /// The positions of the claims whose decision the prover knows.
    decided: BTreeSet<usize>,
    /// The totals of the prover's attempts after its last turn.
    logged: Vec<clauses::Record>,
}

impl<'p, 's> Search<'p, 's> {
    fn new(problem: &'p Problem<'s>, view: &'p TheoryView<'s>, wanted: &[PropertyId]) -> Self {
        let skipped = problem.tuning.skipped.iter().filter_map(|name| name.strip_prefix("clauses/"));
        let skipped = skipped.map(str::to_owned).collect();
        let tuning = problem.tuning;
        let depth = match view.guide {
            Some(_) => Depth::Broad,
            None if tuning.is_only_induction => Depth::Written,
            None => Depth::Full,
        };
        let options = clauses::Options {
            seed: tuning.seed,
            skipped,
            depth,
            max_work: tuning.has_conjectures.then(|| tuning.budget.work.left()),
            shows_table: view.guide.is_none() && !tuning.has_conjectures,
            uses_all_time: tuning.uses_all_time,
            threads: tuning.threads,
            ..Default::default()
        };
        let selection = view.select(wanted);
        let prover = ClauseProver::new(&view.translation, &view.skeleton, &selection.claims, options);
        Search {
            problem,
            view,
            wanted: wanted.into(),
            selection,
            prover,
            decided: BTreeSet::new(),
            logged: Vec::new(),
        }
    }

    /// Tells the prover about the claims that are no longer wanted.
    fn withdraw_decided(&mut self, due: &[Target<'_>], known: &Facts<'_>) {
        let due: BTreeSet<_> = due.iter().map(|target| target.id).collect();
        for task in known.tasks() {
            if let Ok(claim) = self.selection.position(task.id)
                && !due.contains(&task.id)
                && self.decided.insert(claim)
            {
                self.prover.withdraw(claim, task.is_open() || task.is_proved());
            }
        }
    }

    /// Returns the obstacle for the claim at `position`.
    fn obstacle(&self, outcomes: &Arc<Outcomes>, position: usize) -> Obstacle {
        Obstacle::Clauses(ClauseGap { wanted: self.wanted.clone(), outcomes: outcomes.clone(), position })
    }

    /// Whether a diagnosis is worth its time before the final one. A time limit may end the check before that.
    fn is_preview_wanted(&self, turn: &Turn<'_>) -> bool {
        (self.problem.is_watched || turn.budget.deadline.is_some()) && !self.problem.tuning.has_conjectures
    }

    fn resume(
        &mut self,
        due: &[Target<'_>],
        draft: &mut Draft<'_>,
        turn: &Turn<'_>,
        numbers: &mut Numbers,
    ) -> Result<Vec<Attempt>, Ending> {
        self.withdraw_decided(due, draft);
        turn.budget.progress.enter(Phase::Proving);
        let needs_diagnosis = self.view.guide.is_none() && !self.problem.tuning.has_conjectures;
        let searched = if needs_diagnosis {
            self.advance_and_diagnose(draft, turn)?
        } else {
            self.prover.advance(turn.budget)?
        };
        draft.observations().enabled.extend(&searched.outcomes.enabled);

        let Searched { outcomes, mut certificates } = searched;
        let outcomes = Arc::new(outcomes);

        // A new proof ends the turn instead, so that it is reported too. The table goes on in the next round.
        let has_proof = |target: &Target<'_>| {
            self.selection
                .position(target.id)
                .is_ok_and(|claim| matches!(outcomes.outcomes[claim], Outcome::Proved(_)))
        };
        if self.prover.has_news() && (turn.is_last() || !due.iter().any(has_proof)) {
            for target in due {
                if let Ok(claim) = self.selection.position(target.id)
                    && matches!(outcomes.outcomes[claim], Outcome::Unknown(..))
                {
                    draft.note(target.id, self.obstacle(&outcomes, claim));
                }
            }
            return Err(Ending::Diagnosed);
        }

        let mut attempts = Vec::new();
        for &target in due {
            attempts.push(self.conclude(target, &outcomes, &mut certificates, draft, turn, numbers));
        }
        self.logged.clone_from(&outcomes.attempts);
        Ok(attempts)
    }

    /// Takes a turn, and looks for the reasons why claims are still open.
    ///
    /// Each turn updates the table of obligations. The final diagnosis comes in the last round, or once the prover is exhausted.
    /// If a [preview is wanted](Self::is_preview_wanted), there is one in [`SECOND_DIAGNOSIS_ROUND`], and for an open deadlock
    /// also in [`DEADLOCK_DIAGNOSIS_ROUND`]. A preview works on copies, so the search does not depend on whether it is shown.
    fn advance_and_diagnose(&mut self, draft: &mut Draft<'_>, turn: &Turn<'_>) -> Result<Searched, Bug> {
        let mut searched = self.prover.advance(turn.budget)?;
        let is_over = !self.prover.has_news();
        let is_final = is_over && (turn.is_last() || self.prover.is_exhausted());
        let is_second = turn.round == SECOND_DIAGNOSIS_ROUND;

        let mut claims = self.selection.claims.iter().zip_eq(&searched.outcomes.outcomes);
        let has_open_deadlock = claims.any(|(claim, outcome)| {
            claim.property.goal.is_deadlock && matches!(outcome, Outcome::Unknown(..))
        });
        let is_preview_due = is_second || has_open_deadlock && turn.round == DEADLOCK_DIAGNOSIS_ROUND;

        if is_final {
            searched = self.prover.diagnose(turn.budget)?;
        } else {
            searched = self.prover.fill_table(turn.budget)?;
            if is_over && is_preview_due && self.is_preview_wanted(turn) {
                searched = self.prover.preview(turn.budget)?;
            }
        }
        self.note_steps(&searched.outcomes, draft);
        Ok(searched)
    }

    /// Records the failing steps, and the properties whose steps no longer matter.
    fn note_steps(&self, outcomes: &Outcomes, draft: &mut Draft<'_>) {
        let name = |claim: usize| self.selection.claims[claim].name;
        let protocol = self.view.translation.protocol;
        for (claim, outcome) in outcomes.outcomes.iter().enumerate() {
            match outcome {
                Outcome::Unknown(_, Some(Diagnosis::NotInductive(found)))
                    if let Some(step) = found.step_name(protocol) =>
                {
                    draft.note_not_preserved(name(found.property), &step);
                }
                Outcome::Unknown(..) => {}
                Outcome::Violated { .. } => draft.note_settled(name(claim)),
                Outcome::Proved(proof) => {
                    for proved in proved_claims(proof, &self.selection.claims) {
                        draft.note_settled(&proved);
                    }
                }
            }
        }

        let id = |claim: &usize| self.problem.subject.find(name(*claim));
        let mut table = Vec::new();
        for row in &outcomes.table {
            let needs = row.needs.iter().filter_map(id).collect();
            table.extend(id(&row.property).map(|id| Row { id, cells: row.cells.clone(), needs }));
        }
        draft.add(Fact::Table(table));
    }

    /// Returns the result of a turn for one property.
    fn conclude(
        &mut self,
        target: Target<'_>,
        outcomes: &Arc<Outcomes>,
        certificates: &mut [Option<Result<ClauseCertificate, Stop>>],
        draft: &mut Draft<'_>,
        turn: &Turn<'_>,
        numbers: &mut Numbers,
    ) -> Attempt {
        let claim = self.selection.position(target.id)?;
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
            let record =
                Record { method, work: attempt.work, outcome: attempt.outcome.to_string(), time: None };
            draft.add(Fact::Logged(target.id, record));
        }

        match &outcomes.outcomes[claim] {
            Outcome::Proved(proof) => {
                self.decided.insert(claim);
                let certificate = certificates[claim]
                    .take()
                    .ok_or_else(|| Bug::new("a proof by clauses was not checked"))?;
                Ok(self.proved(outcomes, proof, certificate.map_err(|_| Ending::Exhausted)?, numbers))
            }
            // The runs and the obstacles of an extended model are not in the user's terms.
            _ if self.view.guide.is_some() => Err(Ending::Exhausted),
            Outcome::Violated { tree, run } => {
                self.decided.insert(claim);
                self.violated(target, tree, run, draft, turn.budget)
            }
            Outcome::Unknown(_, diagnosis) => {
                draft.note(target.id, self.obstacle(outcomes, claim));
                if let Some(Diagnosis::NotInductive(found)) = diagnosis {
                    draft.add(Fact::Suspect(target.id, found.tree.clone()));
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
        let mut proved = proved_claims(proof, &self.selection.claims);
        proved.push(certificate.error.clone());
        let mut invariant =
            view.guide.map(|guide| guide.lines(&certificate.error, &proved)).unwrap_or_default();
        invariant.extend(printer.proof(proof, numbers));

        let size = proof.clauses.len() + proof.lemmas().len();
        let stated = stated_lemmas(printer, proof, &self.selection.claims, &proved);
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
        target: Target<'_>,
        tree: &RewritingTree,
        walk: &[(Option<Action>, Packed)],
        draft: &mut Draft<'_>,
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
        let run = recheck(interpreter, system, &walk, target.violation())??;
        if is_doubtful(interpreter, target.violation(), run.last())? {
            return Err(Ending::Exhausted);
        }
        let found = Violated { finder: Finder::RandomWalk, ..Violated::new(instance, Run::Steps(run)) };
        Ok(self.problem.shrunk(target.id, found, draft, budget)?.into())
    }
}
