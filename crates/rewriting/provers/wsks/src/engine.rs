//! Bozga and Iosif's engine: encodes queries as WSκS formulas and decides them with MONA.
//!
//! Each query, with some kinds of invariants, is one formula (Theorem 1). If it is unsatisfiable, no instance
//! has such a marking. Otherwise its model is an instance with a marking. The order of queries comes from the
//! same [strategy](paramcheck_rewriting_automata::strategy) as in the direct engine. Nothing is learned between
//! formulas. Proofs trust MONA: there is no certificate, only a record of the queries ([`QueryRecord`]).
//!
//! See [`query`](crate::query) for formulas, [`crate::mona`] for automata, and the crate `adapter` for the
//! handling of potential counterexamples.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Instant, Phase};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::{BoundedExplorer, MonaFailure, Outcome, Unfinished};
use paramcheck_rewriting_automata::record::{Automaton, Finding, QueryRecord};
use paramcheck_rewriting_automata::strategy::{Findings, InvariantChoice, Prover, QueryResult, run};
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;

use crate::encoding::EncodeError;
use crate::mona::{self, Means, Undecided};
use crate::print::Summaries;
use crate::query::{Query, query};
use crate::tracks::{DecodeError, Witness};

/// The maximum length of a subformula's text in a record, in characters.
const SUMMARY_WIDTH: usize = 80;

/// A decision procedure for WSκS: the linked MONA ([`Means`]), or the standalone program.
pub trait Solver: std::fmt::Debug {
    /// The limits on all decisions together.
    fn budget(&self) -> &Budget;

    /// Decides whether `query` is satisfiable.
    ///
    /// # Errors
    /// MONA failed, or reached a limit.
    fn solve(&self, query: &Query) -> Result<Solution, Undecided>;
}

/// The result of a [`Solver`].
#[derive(Debug)]
pub struct Solution {
    /// A model of the formula, or `None` if it is unsatisfiable.
    pub witness: Option<Witness>,
    /// The automata, if the solver reports them.
    pub built: Vec<mona::Built>,
}

impl Solver for Means {
    fn budget(&self) -> &Budget {
        &self.budget
    }

    fn solve(&self, query: &Query) -> Result<Solution, Undecided> {
        let request = mona::Query { store: &query.store, formula: query.formula, successors: query.kappa };
        let mona::Decision { result, built } = mona::decide(&request, self)?;
        let witness = match result {
            mona::MonaResult::Unsatisfiable => None,
            mona::MonaResult::Satisfiable(witness) => Some(witness.sets()),
        };
        Ok(Solution { witness, built })
    }
}

/// The engine for one system.
#[derive(Debug)]
pub struct Wsks<'a> {
    system: &'a System,
    solver: &'a dyn Solver,
    queries: Vec<QueryRecord>,
}

/// The reason why a query has no result.
enum Obstacle {
    /// The system or the error has no formula.
    NoFormula(EncodeError),
    /// MONA failed, at this subformula.
    Failed(MonaFailure, Option<String>),
    /// MONA's model is not an instance, which is a bug.
    Model(DecodeError),
}

impl<'a> Wsks<'a> {
    /// Prepares the engine for `system`.
    pub fn new(system: &'a System, solver: &'a dyn Solver) -> Self {
        Wsks { system, solver, queries: Vec::new() }
    }

    /// The formulas decided so far.
    pub fn into_queries(self) -> Vec<QueryRecord> {
        self.queries
    }

    /// Decides whether some instance has a marking that is an error and satisfies all allowed invariants.
    /// Invariants are tried in the order of [`InvariantChoice::attempts_by_formulas`], until an attempt
    /// succeeds or `bounded_exploration` finds an instance that reaches the error.
    ///
    /// # Errors
    /// MONA's model of a formula is not an instance with a marking, which is a bug.
    pub fn decide(
        &mut self,
        error: &NamedError,
        invariants: &InvariantChoice,
        bounded_exploration: &mut dyn BoundedExplorer,
    ) -> Result<Outcome<()>, DecodeError> {
        self.solver.budget().progress.enter(Phase::Proving);
        let mut session = Session { engine: self, error };
        let mut findings = Findings::default();
        let proved =
            run(&mut session, &invariants.attempts_by_formulas(), &mut findings, bounded_exploration);
        Ok(match proved {
            Ok(Some((invariants, ()))) => Outcome::Proved { invariants, evidence: () },
            Ok(None) => findings.without_proof(),
            Err(Obstacle::NoFormula(error)) => Outcome::Unsupported(error.to_string()),
            Err(Obstacle::Failed(what, at)) => {
                let reason = match what.stop() {
                    Some(stop) if at.is_none() => Unfinished::Stopped(stop),
                    _ => Unfinished::Mona { what, at },
                };
                findings.unfinished(reason)
            }
            Err(Obstacle::Model(error)) => return Err(error),
        })
    }
}

/// The queries for one error.
struct Session<'s, 'a> {
    engine: &'s mut Wsks<'a>,
    error: &'s NamedError,
}

impl Prover for Session<'_, '_> {
    type Proof = ();
    type Failure = Obstacle;

    fn prove(&mut self, kinds: &[InvariantKind], _: u64) -> Result<QueryResult<()>, Obstacle> {
        let begin = Instant::now();
        let Wsks { system, solver, .. } = *self.engine;
        let query = query(system, &self.error.formula, kinds).map_err(Obstacle::NoFormula)?.simplified();
        let decision = solver.solve(&query);
        let mut summaries = Summaries::new(&query.store, query.formula, &query.definitions);
        let (result, finding, built) = match decision {
            Ok(Solution { witness: None, built }) => {
                (Ok(QueryResult::Proved(())), Finding::Unsatisfiable, built)
            }
            Ok(Solution { witness: Some(witness), built }) => {
                let found = query.decode(&witness);
                let result = found.map(|(tree, marking)| QueryResult::PotentialCounterexample(tree, marking));
                (result.map_err(Obstacle::Model), Finding::Satisfiable, built)
            }
            Err(Undecided { what, at, built }) => {
                let at = at.map(|at| summaries.of(at, SUMMARY_WIDTH));
                (Err(Obstacle::Failed(what.clone(), at)), Finding::Failed(what), built)
            }
        };
        self.engine.queries.push(QueryRecord {
            kinds: kinds.to_vec(),
            subformulas: query.store.parts_of(query.formula).len(),
            finding,
            automata: automata(&query, &mut summaries, &built),
            time: begin.elapsed(),
        });
        result
    }
}

fn automata(query: &Query, summaries: &mut Summaries<'_>, built: &[mona::Built]) -> Vec<Automaton> {
    built
        .iter()
        .map(|built| Automaton {
            subformula: built
                .formula
                .filter(|&formula| formula != query.formula)
                .map(|formula| summaries.of(formula, SUMMARY_WIDTH)),
            states: built.states,
            nodes: built.nodes,
            time: Duration::from_micros(built.micros),
        })
        .collect()
}
