//! Infers lemmas from counterexamples to induction, by property-directed Houdini (Neider, Saha, Garg and Madhusudan,
//! *Sorcar*, SAS 2019).
//!
//! Each round adds a lemma that fits the samples and excludes a counterexample. If there is none, the counterexample
//! becomes a sample, and its property is dropped. The lemmas are proved afterward, so this module is not trusted.
//!
//! A lemma is one of the `laws` or the `clauses` over the `table` of one of the `scopes`.

mod clauses;
mod laws;
mod scopes;
mod table;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::value_sorts::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::model::{Expr, Protocol};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_ranking::Samples;
use paramcheck_rewriting_smt::{
    Counterexample, Export, Gap, Moment, NoExport, Property, Solver, SolverFailure,
};
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::unfold;
use rustc_hash::FxHashMap;

use self::laws::Program;
use self::scopes::Vocabulary;
use self::table::{Row, Table};

/// The maximum number of rounds. Most proofs need two or three.
const MAX_ROUNDS: usize = 30;

/// The number of steps of each action that are taken from each sampled instance.
const STEPS_PER_ACTION: usize = 20;

/// The work for sampling, and again for filling each table, in budget checks.
const SAMPLING_WORK: u64 = 3_000;

/// An inferred invariant.
#[derive(Clone)]
pub struct Lemma {
    /// Its formula in the model's language.
    pub text: String,
    /// Its error condition, before and after the encoding.
    ideal: Expr,
    error: Expr,
    is_proved: bool,
}

impl Lemma {
    /// The encoding also checks that all sums are finite, on which the export relies.
    fn new(protocol: &Protocol, invariant: Expr) -> Option<Lemma> {
        let text = Printer::new(protocol, &[]).text(&invariant, Precedence::Binder)?;
        let ideal = invariant.negated();
        Some(Lemma { text, error: protocol.encoded(&ideal, &[])?, ideal, is_proved: false })
    }

    /// Returns it as a property, whose name is its text.
    pub fn property(&self) -> Property<'_> {
        Property {
            name: &self.text,
            goal: SafetyGoal::Condition(&self.error),
            ideal: Some(&self.ideal),
            is_proved: self.is_proved,
        }
    }

    /// Returns a copy that needs no further proof.
    pub fn proved(&self) -> Lemma {
        Lemma { is_proved: true, ..self.clone() }
    }

    fn is_violated(&self, interpreter: &Interpreter<'_>, state: &State) -> bool {
        matches!(interpreter.holds(&self.error, state), Ok(Ok(true) | Err(_)))
    }
}

/// A counterexample to induction that no lemma excludes.
#[derive(Clone)]
pub struct Hopeless {
    /// The name of the property that it violates.
    pub name: String,
    /// The obligation, with the counterexample.
    pub gap: Gap,
}

/// The reason why inference cannot go on.
pub enum Failure {
    /// The protocol cannot be exported.
    NoExport(NoExport),
    /// The solver has failed, or the budget is exhausted.
    Solver(SolverFailure),
}

impl<T: Into<SolverFailure>> From<T> for Failure {
    fn from(failure: T) -> Self {
        Failure::Solver(failure.into())
    }
}

/// The state of one search for lemmas.
pub struct Inference<'a> {
    protocol: &'a Protocol,
    signature: Signature,
    /// The ideal error conditions of the model, from which lemmas take their comparisons and sums.
    errors: Vec<&'a Expr>,
    solver: &'a dyn Solver,
    budget: &'a Budget,
    /// The lemmas so far.
    pub lemmas: Vec<Lemma>,
    /// One table for each scope, once there has been a counterexample.
    tables: Vec<Table>,
    constants: BTreeSet<i64>,
}

impl<'a> Inference<'a> {
    /// Starts with some `lemmas`. `signature` must cover the steps and all `properties` of the protocol.
    pub fn new(
        protocol: &'a Protocol,
        signature: Signature,
        properties: &[Property<'a>],
        lemmas: Vec<Lemma>,
        solver: &'a dyn Solver,
        budget: &'a Budget,
    ) -> Self {
        let errors = properties.iter().filter_map(|property| property.ideal).collect();
        Inference {
            protocol,
            signature,
            errors,
            solver,
            budget,
            lemmas,
            tables: Vec::new(),
            constants: BTreeSet::new(),
        }
    }

    /// Adds lemmas until no small instance has a counterexample to them, or to the `stated` properties with the `wanted`
    /// names. Returns the properties for which no lemma helps.
    ///
    /// # Errors
    /// See [`Failure`].
    pub fn run<'p>(
        &mut self,
        stated: &[Property<'p>],
        wanted: &[String],
    ) -> Result<BTreeMap<&'p str, Hopeless>, Failure> {
        let mut stated = stated.to_vec();
        let mut hopeless = BTreeMap::new();
        let mut blamed = None;
        for _ in 0..MAX_ROUNDS {
            let positions = stated
                .iter()
                .positions(|property| wanted.iter().any(|name| name == property.name))
                .collect_vec();
            if positions.is_empty() {
                break;
            }

            let lemmas = self.lemmas.clone();
            let properties = stated.iter().copied().chain(lemmas.iter().map(Lemma::property)).collect_vec();
            let gaps = Export::new(self.protocol, &properties, self.budget)
                .map_err(Failure::NoExport)?
                .smallest_gaps(&positions, self.solver)?;
            if gaps.is_empty() {
                break;
            }

            // A counterexample that violates a dropped invariant would only confuse the user.
            let earlier = blamed.clone();
            for gap in gaps.into_iter().rev() {
                let name = stated.get(gap.property).map(|property| property.name);
                if !self.learn(&gap, name.is_none())?
                    && let Some(name) = name
                {
                    let is_lemma = stated[gap.property].is_invariant() && name != BUILT_IN_LEMMA;
                    let own = Hopeless { name: name.to_owned(), gap };
                    blamed = blamed.or(is_lemma.then(|| own.clone()));
                    hopeless.insert(name, earlier.clone().unwrap_or(own));
                }
            }
            stated.retain(|property| !hopeless.contains_key(property.name));
        }
        Ok(hopeless)
    }

    /// Excludes a counterexample by a lemma, and returns whether that is possible. Otherwise, if its property `is_inferred`,
    /// it drops the lemmas that the counterexample refutes.
    fn learn(&mut self, gap: &Gap, is_inferred: bool) -> Result<bool, SolverFailure> {
        let Some(Counterexample { tree, state, step }) = &gap.counterexample else {
            unreachable!("the gap is from an instance")
        };
        let net = unfold(&self.protocol.architecture, tree);
        let instance =
            Instance::new(self.protocol, &net, &self.signature, self.budget).map_err(|_| Stop::Work)?;
        let interpreter = &Interpreter::new(&instance, self.budget);
        if self.tables.is_empty() {
            self.sample()?;
        }

        if gap.moment != Moment::Start {
            if self.lemmas.iter().any(|lemma| lemma.is_violated(interpreter, state)) {
                return Ok(true);
            }
            if let Some(lemma) =
                self.separate(interpreter, state)?.and_then(|invariant| Lemma::new(self.protocol, invariant))
            {
                self.lemmas.push(lemma);
                return Ok(true);
            }
        }

        if is_inferred {
            let target = step.as_ref().and_then(|step| step.target.as_ref().ok());
            for table in &mut self.tables {
                let before = table.rows_of(interpreter, state)?;
                match target.map(|target| table.rows_of(interpreter, target)).transpose()? {
                    Some(after) => table.add_step(&before, &after),
                    None => table.add_start(&before),
                }
            }
            self.lemmas
                .retain(|lemma| lemma.is_proved || !lemma.is_violated(interpreter, target.unwrap_or(state)));
        }
        Ok(false)
    }

    /// Returns an invariant that fits the samples and is false in `state`.
    fn separate(
        &mut self,
        interpreter: &Interpreter<'_>,
        state: &State,
    ) -> Result<Option<Expr>, SolverFailure> {
        let mut unseen = Vec::new();
        for table in &mut self.tables {
            let rows = table.rows_of(interpreter, state)?.into_iter().unique();
            unseen.push(rows.filter(|row| !table.rows.contains(row)).collect_vec());
        }

        // A single literal is easier to prove than an inequality between sums, which it often implies.
        let clause = |width, constants| {
            self.tables
                .iter()
                .zip(&unseen)
                .find_map(|(table, rows)| clauses::cheapest(table, rows, width, constants))
        };
        let no_constants = BTreeSet::new();
        if let Some(invariant) = self.law(&unseen, Comparison::Equal)?.or_else(|| clause(1, &no_constants)) {
            return Ok(Some(invariant));
        }
        let inequality = self.law(&unseen, Comparison::AtMost)?;
        Ok(inequality.or_else(|| clause(1, &self.constants)).or_else(|| clause(2, &self.constants)))
    }

    /// Returns a law that is false in one of some rows. `unseen` has those of each table.
    fn law(&self, unseen: &[Vec<Row>], comparison: Comparison) -> Result<Option<Expr>, SolverFailure> {
        let max_factor = self.constants.iter().map(|constant| constant.saturating_abs()).fold(2, i64::max);
        let mut programs = Vec::new();
        for (table, rows) in self.tables.iter().zip(unseen).filter(|(table, _)| table.has_laws) {
            programs.extend(rows.iter().map(|row| Program { table, row, comparison }));
        }

        match laws::cheapest(&programs, max_factor, self.solver) {
            // A solver that runs out of work may have no values to print.
            Err(SolverFailure::Failed(_)) => Ok(None),
            found => found,
        }
    }

    /// Creates the tables from random walks in small instances.
    fn sample(&mut self) -> Result<(), Stop> {
        let vocabulary = Vocabulary::new(self.protocol, self.errors.clone());
        let mut samples = Samples::new(self.protocol, self.signature.clone());

        // The limit on work only ends the sampling.
        let _ = samples.complete(&self.budget.with_work(SAMPLING_WORK));
        for scope in vocabulary.scopes() {
            let mut table = Table::new(self.protocol, scope);
            let _ = fill(&mut table, &samples, &self.budget.with_work(SAMPLING_WORK));
            self.tables.push(table);
        }
        self.constants = vocabulary.constants;
        self.budget.check()
    }
}

/// Adds the initial states and some steps of each sampled instance to a table.
fn fill(table: &mut Table, samples: &Samples<'_>, budget: &Budget) -> Result<(), Stop> {
    for (instance, graph) in samples.graphs(budget)? {
        let interpreter = &Interpreter::new(&instance, budget);
        for start in graph.reached().map(|(start, _)| start).dedup().unique() {
            let rows = table.rows_of(interpreter, start)?;
            table.add_start(&rows);
        }

        let steps = graph.some_steps(STEPS_PER_ACTION);
        let mut rows = FxHashMap::default();
        for &state in steps.iter().flatten().unique() {
            rows.insert(state, table.rows_of(interpreter, state)?);
        }
        for [source, target] in steps {
            table.add_step(&rows[source], &rows[target]);
        }
    }
    Ok(())
}
