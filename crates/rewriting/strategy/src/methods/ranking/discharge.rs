//! The clause engine at work on the obligations of one argument. It keeps its state between turns.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::Bug;
use paramcheck_rewriting_certificate::check::ranking::Obligations;
use paramcheck_rewriting_clauses::{Options, Outcome, Property, smt};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::build::{all, not};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol};
use paramcheck_rewriting_ranking::tuning::restarts::{LONG_WORK, RESTART_WORK};
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};
use self_cell::self_cell;

use super::restarts::{Restarts, is_decided};
use crate::methods::clauses::prover::{ClauseProver, SEARCH_WORK, Searched, proved_claims};
use crate::views::theory::{Claim, lemmas};
use crate::work::{THEORY, translating};

/// The conditions that the claims refer to.
struct Sources {
    obligations: Obligations,
    /// The error of each obligation, restricted to deadlocks.
    deadlocks: Vec<Expr>,
    /// The protocol whose invariants serve as lemmas, and further lemmas.
    protocol: Protocol,
    generated: Vec<Expr>,
}

/// The input of the clause engine. The first claims are the obligations.
struct Input<'a> {
    translation: Translation<'a>,
    skeleton: Skeleton,
    claims: Vec<Claim<'a>>,
}

self_cell!(
    struct Translated {
        owner: Sources,
        #[covariant]
        dependent: Input,
    }
);

self_cell!(
    struct Running {
        owner: Translated,
        #[not_covariant]
        dependent: ClauseProver,
    }
);

/// The search for the proofs of some obligations.
pub(super) struct Discharge {
    running: Running,
    options: Options,
    /// The work so far, without that of the restarts.
    spent: u64,
    /// The value of `spent` at which a restart is due.
    next_restart: u64,
}

impl Sources {
    fn translate(&self, budget: &Budget) -> Result<Input<'_>, NoTheory> {
        let (mut translation, goals) =
            translating(budget, THEORY, |budget| self.obligations.translate(budget))?;

        let mut claims = Vec::new();
        for ((obligation, deadlock), goal) in self.obligations.all.iter().zip(&self.deadlocks).zip_eq(goals) {
            let source = SafetyGoal::Condition(if goal.is_deadlock { deadlock } else { &obligation.error });
            let property = Property { source, goal, is_wanted: true, is_obligation: true };
            claims.push(Claim { property, name: &obligation.name });
        }
        claims.extend(lemmas(&self.protocol, &self.generated, &mut translation));

        Ok(Input { skeleton: Skeleton::new(&translation.theory), translation, claims })
    }
}

impl Discharge {
    /// Translates `obligations`. The invariants of `protocol`, and the `generated` ones, serve as lemmas.
    pub(super) fn new(
        obligations: Obligations,
        protocol: &Protocol,
        generated: Vec<Expr>,
        options: Options,
        budget: &Budget,
    ) -> Result<Self, NoTheory> {
        let mut deadlocks = Vec::new();
        for obligation in &obligations.all {
            let error = obligation.error.clone();
            deadlocks.push(all([Expr::condition(ExprKind::Deadlock, error.span), error]));
        }

        let sources = Sources { obligations, deadlocks, protocol: protocol.clone(), generated };
        let translated = Translated::try_new(sources, |sources| sources.translate(budget))?;
        let running = Running::new(translated, |translated| {
            let Input { translation, skeleton, claims } = translated.borrow_dependent();
            ClauseProver::new(translation, skeleton, claims, options.clone())
        });
        Ok(Discharge { running, options, spent: 0, next_restart: LONG_WORK })
    }

    pub(super) fn obligations(&self) -> &Obligations {
        &self.running.borrow_owner().borrow_owner().obligations
    }

    /// Returns the names of the invariants that the proofs in `outcomes` establish.
    pub(super) fn proved_invariants(&self, outcomes: &[Outcome]) -> Vec<String> {
        let claims = &self.running.borrow_owner().borrow_dependent().claims;
        let mut names = Vec::new();
        for outcome in &outcomes[..self.obligations().all.len()] {
            if let Outcome::Proved(proof) = outcome {
                names.extend(proved_claims(proof, claims));
            }
        }
        names
    }

    /// Writes the queries of the proof of each obligation in SMT-LIB. An open one is a single query.
    pub(super) fn script(&self, searched: &Searched, budget: &Budget) -> Result<String, NoTheory> {
        let claims = &self.running.borrow_owner().borrow_dependent().claims;
        let results = claims.iter().zip_eq(&searched.outcomes.outcomes).collect_vec();
        let (obligations, lemmas) = results.split_at(self.obligations().all.len());

        // A translation may weaken a condition, so an invariant is not the negation of its translated error.
        let (mut translation, goals) = self.obligations().translate(budget)?;
        let mut assumed = Vec::new();
        for (claim, _) in lemmas.iter().filter(|(_, outcome)| !matches!(outcome, Outcome::Violated { .. })) {
            let SafetyGoal::Condition(error) = claim.property.source else {
                unreachable!("a lemma is an invariant")
            };
            let invariant = translation.goal(SafetyGoal::Condition(&not(error.clone())));
            assumed.extend(invariant.map(|states| states.condition));
        }

        let mut script = String::new();
        for ((Claim { property, name }, outcome), goal) in obligations.iter().zip_eq(&goals) {
            let (status, queries) = match outcome {
                Outcome::Proved(proof) => {
                    ("Proved", smt::obligations(&searched.outcomes.theory, &property.goal, proof))
                }
                _ => ("Open", smt::consequence(&translation.theory, goal, &assumed)),
            };
            script += &format!("\n; {status} obligation: {name}\n{queries}(reset)\n");
        }
        Ok(script)
    }

    /// Goes on until the search or the budget is exhausted. A long search alternates with the `restarts`,
    /// and gets as much work as they do.
    pub(super) fn resume(&mut self, restarts: &mut Restarts, budget: &Budget) -> Result<Searched, Bug> {
        while !restarts.are_exhausted() {
            let searched = self.advance_to(self.next_restart, budget)?;
            let Input { translation, claims, .. } = self.running.borrow_owner().borrow_dependent();
            if self.spent < self.next_restart || is_decided(claims, &searched) || budget.check().is_err() {
                return Ok(searched);
            }

            let restarted = restarts.run(translation, claims, &self.options, budget)?;
            if is_decided(claims, &restarted) {
                return Ok(restarted);
            }
            self.next_restart += RESTART_WORK;
        }
        self.advance_to(SEARCH_WORK, budget)
    }

    /// Goes on until the search has had this much work in all.
    fn advance_to(&mut self, total: u64, budget: &Budget) -> Result<Searched, Bug> {
        budget.bounded(total.saturating_sub(self.spent), |budget| {
            let granted = budget.work.left();
            let searched = self.running.with_dependent_mut(|_, prover| prover.advance_jointly(budget));
            self.spent += granted - budget.work.left();
            searched
        })
    }
}
