//! Infers lemmas from counterexamples to induction, by property-directed Houdini (Neider, Saha, Garg and Madhusudan,
//! *Sorcar*, SAS 2019).
//!
//! Each round adds a lemma that fits the samples and excludes a counterexample. If there is none, the counterexample
//! becomes a sample, and its property is dropped. The lemmas are proved afterward, so this module is not trusted.
//!
//! A lemma is one of the `laws` or the `clauses` over the `table` of one of the `scopes`, in the order of `choice`. The laws of a `neighborhood` are
//! needed by most proofs about links, so they are proposed first, without any counterexample.

mod choice;
mod clauses;
mod laws;
pub(crate) mod neighborhood;
mod scopes;
mod table;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use itertools::Itertools;
use log::info;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_architecture as architecture;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{BUILT_IN_LEMMA, Expr, Protocol};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_ranking::Samples;
use paramcheck_rewriting_smt::{
    Counterexample, Export, Gap, Moment, NoExport, Property, Solver, SolverFailure,
};
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::unfold;
use rustc_hash::FxHashMap;

use self::scopes::{Vocabulary, edges};
use self::table::Table;

/// The maximum number of rounds. Most proofs need two or three.
const MAX_ROUNDS: Cap = Cap { items: "rounds", maximum: 30 };

/// The number of steps of each action that are taken from each sampled instance.
const STEPS_PER_ACTION: usize = 20;

/// The work for sampling, and again for filling each table, in budget checks.
const SAMPLING_WORK: Cap = Cap { items: "units of work for sampling", maximum: 3_000 };

/// A limit that has kept the inference from trying some lemmas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Cap {
    /// The limited items, in the plural.
    pub(crate) items: &'static str,
    /// Their maximum number.
    pub(crate) maximum: usize,
}

impl Cap {
    /// Shortens a list of its items. If that drops any, the cap is added to the `reached` ones.
    pub(crate) fn apply<T>(self, list: &mut Vec<T>, reached: &mut BTreeSet<Cap>) {
        if list.len() > self.maximum {
            list.truncate(self.maximum);
            reached.insert(self);
        }
    }
}

/// An inferred invariant.
#[derive(Clone)]
pub struct Lemma {
    /// Its formula in the model's language.
    pub text: String,
    /// Its error condition, before and after the encoding.
    ideal: Expr,
    error: Expr,
    is_proved: bool,
    /// The positions of the facts about the architecture that its proof was given.
    pub facts: BTreeSet<usize>,
}

impl Lemma {
    /// The encoding also checks that all sums are finite, on which the export relies.
    pub(crate) fn new(protocol: &Protocol, invariant: Expr) -> Option<Lemma> {
        let text = Printer::new(protocol, &[]).text(&invariant, Precedence::Binder)?;
        let ideal = invariant.negated();
        Some(Lemma {
            text,
            error: protocol.encoded(&ideal, &[])?,
            ideal,
            is_proved: false,
            facts: BTreeSet::new(),
        })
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

    /// Returns a copy that needs no further proof. Its proof was given these `facts` about the architecture.
    pub fn proved(&self, facts: BTreeSet<usize>) -> Lemma {
        Lemma { is_proved: true, facts, ..self.clone() }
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

/// The state of one search for lemmas. It works in rounds, between which it can pause.
pub struct Inference<'a> {
    protocol: &'a Protocol,
    architecture: &'a architecture::Table,
    signature: Signature,
    /// The samples, once they are needed.
    samples: Option<Samples<'a>>,
    /// The ideal error conditions of the model, from which lemmas take their comparisons and sums.
    errors: Vec<&'a Expr>,
    /// The lemmas so far.
    pub lemmas: Vec<Lemma>,
    /// The properties for which no lemma helps, by their names. Each has its own counterexample, or that of an invariant
    /// on which it relies.
    pub hopeless: BTreeMap<String, Hopeless>,
    /// The first invariant among them.
    blamed: Option<Hopeless>,
    /// The caps that have been reached.
    caps: BTreeSet<Cap>,
    /// Whether lemmas may be about the paths of a link. By default, they may.
    pub has_paths: bool,
    rounds: usize,
    /// Whether [`Inference::add_monotone`] has had its turn.
    has_monotone: bool,
    /// One table for each scope, once there has been a counterexample.
    tables: Vec<Table>,
    constants: BTreeSet<i64>,
}

impl<'a> Inference<'a> {
    /// Starts with some `lemmas`. `signature` must cover the steps and all `properties` of the protocol.
    pub fn new(
        protocol: &'a Protocol,
        architecture: &'a architecture::Table,
        signature: Signature,
        properties: &[Property<'a>],
        lemmas: Vec<Lemma>,
    ) -> Self {
        Inference {
            protocol,
            architecture,
            signature,
            samples: None,
            errors: properties.iter().filter_map(|property| property.ideal).collect(),
            lemmas,
            hopeless: BTreeMap::new(),
            blamed: None,
            caps: BTreeSet::new(),
            has_paths: true,
            rounds: 0,
            has_monotone: false,
            tables: Vec::new(),
            constants: BTreeSet::new(),
        }
    }

    /// Gives all properties another chance, as when a further invariant has been proved. The lemmas and samples remain.
    pub fn restart(&mut self) {
        self.hopeless.clear();
        self.blamed = None;
        self.rounds = 0;
    }

    /// Learns from the counterexamples to induction in one state. They are about the `stated` invariants, the stated
    /// properties with the `wanted` names, and the lemmas. Breaks if no small instance has one, or no round is left.
    ///
    /// # Errors
    /// See [`Failure`].
    pub fn round(
        &mut self,
        stated: &[Property<'_>],
        wanted: &[String],
        solver: &dyn Solver,
        budget: &Budget,
    ) -> Result<ControlFlow<()>, Failure> {
        let stated =
            stated.iter().filter(|property| !self.hopeless.contains_key(property.name)).collect_vec();
        let positions = stated.iter().positions(|it| wanted.iter().any(|name| name == it.name)).collect_vec();
        if positions.is_empty() {
            return Ok(ControlFlow::Break(()));
        } else if self.rounds == MAX_ROUNDS.maximum {
            self.caps.insert(MAX_ROUNDS);
            return Ok(ControlFlow::Break(()));
        }
        self.rounds += 1;

        let lemmas = self.lemmas.iter().map(Lemma::property);
        let properties = stated.iter().map(|property| **property).chain(lemmas).collect_vec();
        let mut export =
            Export::new(self.protocol, self.architecture, &properties, budget).map_err(Failure::NoExport)?;
        let gaps = export.smallest_gaps(&positions, solver)?;
        info!("z3: round {} of inference, counterexamples to induction: {}", self.rounds, gaps.len());
        if gaps.is_empty() {
            return Ok(if self.add_monotone() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) });
        }

        // A counterexample that violates a dropped invariant would only confuse the user.
        let earlier = self.blamed.clone();
        for gap in gaps.into_iter().rev() {
            let property = stated.get(gap.property);
            if !self.learn(&gap, property.is_none(), budget)?
                && let Some(property) = property
            {
                info!("z3: no lemma excludes the counterexample to `{}`", property.name);
                let own = Hopeless { name: property.name.to_owned(), gap };
                if property.is_invariant() && property.name != BUILT_IN_LEMMA {
                    self.blamed.get_or_insert_with(|| own.clone());
                }
                self.hopeless.insert(property.name.to_owned(), earlier.clone().unwrap_or(own));
            }
        }
        Ok(ControlFlow::Continue(()))
    }

    /// Excludes a counterexample by a lemma, and returns whether that is possible. Otherwise, if its property `is_inferred`,
    /// it drops the lemmas that the counterexample refutes.
    fn learn(&mut self, gap: &Gap, is_inferred: bool, budget: &Budget) -> Result<bool, Stop> {
        let Some(Counterexample { tree, state, step }) = &gap.counterexample else {
            unreachable!("the gap is from an instance")
        };
        let net = unfold(&self.protocol.architecture, tree);
        let instance = match Instance::new(self.protocol, &net, &self.signature, budget) {
            Ok(instance) => instance,
            // The export has built this instance, perhaps with fewer relations.
            Err(_) => return budget.check().map(|()| false),
        };
        let interpreter = &Interpreter::new(&instance, budget);
        if self.tables.is_empty() {
            self.sample(budget)?;
        }

        if gap.moment != Moment::Start {
            if self.lemmas.iter().any(|lemma| lemma.is_violated(interpreter, state)) {
                return Ok(true);
            }
            if let Some(lemma) = self
                .separate(interpreter, state, budget)?
                .and_then(|invariant| Lemma::new(self.protocol, invariant))
            {
                info!("z3: adds the lemma {}", lemma.text);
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

            let last = target.unwrap_or(state);
            let is_refuted = |lemma: &mut Lemma| !lemma.is_proved && lemma.is_violated(interpreter, last);
            for lemma in self.lemmas.extract_if(.., is_refuted) {
                info!("z3: drops the lemma {}", lemma.text);
            }
        }
        Ok(false)
    }

    /// Returns the laws that relate a number of a component to its other numbers and to those of its neighbors. They fit
    /// the samples, and are followed by the bounds on one neighbor that they imply.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn local_laws(&mut self, budget: &Budget) -> Result<Vec<Lemma>, Stop> {
        let protocol = self.protocol;
        if neighborhood::numbers(protocol).is_empty() {
            return Ok(Vec::new());
        }

        let laws = neighborhood::laws(protocol, self.samples(budget)?, budget)?;
        let equations = laws.iter().map(|law| &law.invariant);
        let bounds = laws.iter().flat_map(|law| &law.bounds);
        Ok(equations.chain(bounds).filter_map(|invariant| Lemma::new(protocol, invariant.clone())).collect())
    }

    /// Returns the states of random walks in small instances.
    fn samples(&mut self, budget: &Budget) -> Result<&Samples<'a>, Stop> {
        let samples = match self.samples.take() {
            Some(samples) => samples,
            None => {
                // The limit on work only ends the sampling.
                let mut samples = Samples::new(self.protocol, self.signature.clone());
                let sample = |budget: &Budget| {
                    samples.complete(budget)?;
                    self.architecture.deep_trees().iter().try_for_each(|tree| samples.add_new(tree, budget))
                };
                if budget.bounded(SAMPLING_WORK.maximum as u64, sample).is_err() {
                    budget.check()?;
                    self.caps.insert(SAMPLING_WORK);
                }
                samples
            }
        };
        Ok(self.samples.insert(samples))
    }

    /// Creates the tables from the samples.
    fn sample(&mut self, budget: &Budget) -> Result<(), Stop> {
        self.samples(budget)?;
        let Some(samples) = &self.samples else { unreachable!("they were just taken") };
        let mut edges = edges(samples, budget)?;
        edges.retain(|edges| self.has_paths || !edges.are_paths);
        let vocabulary = Vocabulary::new(self.protocol, self.errors.clone(), edges);

        let work = SAMPLING_WORK.maximum as u64;
        let mut is_complete = true;
        for scope in vocabulary.scopes(&mut self.caps) {
            let mut table = Table::new(self.protocol, scope, &mut self.caps);
            is_complete &= budget.bounded(work, |budget| fill(&mut table, samples, budget)).is_ok();
            self.tables.push(table);
        }
        self.constants = vocabulary.constants;
        for Cap { items, maximum } in &self.caps {
            info!("z3: inference is limited to {maximum} {items}");
        }

        budget.check()?;
        if !is_complete {
            self.caps.insert(SAMPLING_WORK);
        }
        Ok(())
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

#[cfg(test)]
mod tests {
    use paramcheck_rewriting_protocol::lower::load;

    use super::*;

    /// Returns the items of the caps that the sampling of a model reaches.
    fn caps(text: &str) -> Vec<&'static str> {
        let protocol = load(text).protocol.unwrap();
        let table = architecture::Table::default();
        let mut inference = Inference::new(&protocol, &table, Signature::default(), &[], Vec::new());
        inference.sample(&Budget::unlimited()).unwrap();
        inference.caps.iter().map(|cap| cap.items).collect()
    }

    #[test]
    fn a_small_model_reaches_no_cap() {
        assert_eq!(caps("var n: nat = 0; action add() { n += 1; }"), [""; 0]);
    }

    #[test]
    fn the_cap_on_elements_is_reported_if_it_omits_one() {
        for (last, is_reached) in [(3, false), (4, true)] {
            let text =
                format!("var on[0..7, 0..{last}]: bool = false; action set(i: 0..7) {{ on[i, 0] := true; }}");
            assert_eq!(caps(&text).contains(&"elements of each variable"), is_reached);
        }
    }

    #[test]
    fn the_cap_on_sampling_is_reported() {
        let text = "component P { var n: nat = 0; } component Q { } system many P, many Q;
            action add(p: P) when forall i, j in 0..999: i * j != 999983 { p.n += 1; }";
        assert!(caps(text).contains(&SAMPLING_WORK.items));
    }
}
