//! The attempts at one cell, from the cheapest to the most expensive.
//!
//! A brief run of the instantiation engine settles most obligations. If it does not, a counterexample to induction
//! in a small instance may. Only without one does the instantiation engine persist: directed by the goal, with
//! least elements, with unbounded term depth, and with the facts about the topology that it lacks.

use log::info;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::proof::{Inference, Refutation};
use paramcheck_rewriting_logic::theory::FieldId;

use super::cell::{Cell, Level};
use super::instances::Instances;
use super::runs::{self, Run};
use crate::cube::{Cube, Pattern};
use crate::induction::links::{AlongLinks, Tried};
use crate::induction::topology::{impossible_shape, topology_relations};
use crate::induction::{Claims, Endings, ObligationKind, Task, least};
use crate::refute::{Directed, Instantiator, Sketch, Structure};
use crate::search::Search;
use crate::tuning::as_written::{BRIEF_WORK, DERIVATION_WORK, LONG_WORK, MODERATE_WORK};
use crate::tuning::term_depth::USUAL_TERM_DEPTH;
use crate::witnesses;

/// The result of an attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ended {
    /// The obligation is refuted, or its property no longer relies on it.
    Settled,
    /// All attempts have failed, but no property relies on it any more.
    Bypassed,
    /// It holds in a structure that no inference excludes.
    Satisfiable,
    Undecided,
}

/// An attempt that a level makes after its [run](runs).
#[derive(Clone, Copy, PartialEq, Eq)]
enum Attempt {
    /// The searches for a counterexample.
    SmallestInstance,
    NamedInstances,
    SampledInstances,
    /// The directed run again, with the facts about the topology that it lacks.
    Directed,
    /// The proof of the property from the other invariants, by induction along links.
    ErrorAlongLinks,
    /// The refutation of an obligation of a lemma, by induction along links.
    LemmaAlongLinks,
    /// The derivation of that lemma from the others, by induction along links.
    DerivationAlongLinks,
    /// The proof of the property from the other invariants, by a least element.
    Least,
    /// The derivation of the lemma from those that small instances suggest.
    FromCore,
    /// `Directed` again, with the table of the architecture. A refutation that runs out of work shows no missing fact.
    WithTable,
    /// The instantiation engine with increasing term depth.
    Deepening,
    /// Like `Least`, for the other properties that have been derived from this one.
    Bypass,
}

/// Returns the attempts of a level, each with its work.
fn plan(level: Level) -> &'static [(Attempt, u64)] {
    match level {
        Level::Brief => {
            &[(Attempt::SmallestInstance, MODERATE_WORK), (Attempt::ErrorAlongLinks, MODERATE_WORK)]
        }
        Level::Short => {
            &[(Attempt::NamedInstances, 2 * MODERATE_WORK), (Attempt::SampledInstances, 2 * MODERATE_WORK)]
        }
        Level::Moderate => &[(Attempt::Directed, MODERATE_WORK)],
        Level::Varied => &[
            (Attempt::LemmaAlongLinks, MODERATE_WORK),
            (Attempt::DerivationAlongLinks, MODERATE_WORK),
            (Attempt::Least, MODERATE_WORK),
            (Attempt::Deepening, MODERATE_WORK),
            (Attempt::Bypass, MODERATE_WORK),
        ],
        Level::Derived => &[(Attempt::FromCore, DERIVATION_WORK)],
        Level::Long => &[(Attempt::Directed, LONG_WORK), (Attempt::WithTable, LONG_WORK)],
    }
}

/// The result of one run of the instantiation engine.
enum Refuted {
    Yes(Refutation),
    /// It may succeed once no instance is known to have this shape.
    Unless(Cube),
    No(Sketch),
}

/// The work on one cell.
pub(super) struct Attempts<'s, 'a> {
    pub(super) search: &'s mut Search<'a>,
    pub(super) endings: &'s Endings,
    pub(super) claims: &'s mut Claims,
    pub(super) instances: &'s mut Instances,
    pub(super) cell: &'s mut Cell,
    pub(super) task: Task,
    /// Whether the user would be shown a counterexample.
    pub(super) seeks_counterexample: bool,
}

impl Attempts<'_, '_> {
    /// Makes the attempts of a level until one has a result. `run` is the first, if that has been made.
    pub(super) fn run(&mut self, level: Level, run: Option<Run>) -> Result<Ended, Stop> {
        let has_topology = !self.relations().is_empty();
        let run = match run {
            Some(run) => run,
            // The short run only names instances, or saves time if the user waits for a table.
            None if level == Level::Short && !self.seeks_counterexample => Run::default(),
            // The directed attempt begins with the same run.
            None if has_topology && matches!(level, Level::Moderate | Level::Long) => {
                Run { is_saturated: true, ..Run::default() }
            }
            None => runs::single(self.search, self.claims, self.task, level)?,
        };
        self.cell.sketches.extend(run.sketches);
        if let Some(refutation) = run.refutation {
            self.claims.record(self.task, refutation);
            return Ok(Ended::Settled);
        }

        // Only a fact about the topology could exclude a saturated structure. A counterexample may still be worth showing.
        let is_satisfiable = run.is_saturated && level != Level::Short && !has_topology;
        for &(attempt, work) in plan(level) {
            self.search.effort.allow(work);
            let ended = match attempt {
                Attempt::SmallestInstance => self.in_smallest_instance(),
                Attempt::NamedInstances => self.in_named_instances(),
                Attempt::SampledInstances => self.in_sampled_instances(),
                _ if is_satisfiable => break,
                Attempt::ErrorAlongLinks => match self.claims.own_error(self.search, self.task) {
                    Some(error) => self.along_links(error),
                    None => continue,
                },
                Attempt::LemmaAlongLinks if !self.claims.all[self.task.claim].is_lemma() => continue,
                Attempt::LemmaAlongLinks => self.along_links(self.task),
                Attempt::DerivationAlongLinks => match self.claims.derivation(self.task) {
                    Some(derivation) => self.along_links(derivation),
                    None => continue,
                },
                Attempt::WithTable => self.with_table(),
                Attempt::Least => self.derive_own(),
                Attempt::FromCore => self.derive_row(),
                Attempt::Bypass => self.bypass(),
                Attempt::Directed if !run.is_saturated => continue,
                Attempt::Directed | Attempt::Deepening => self.with_shapes(attempt),
            };
            if let Some(ended @ (Ended::Settled | Ended::Bypassed | Ended::Satisfiable)) =
                self.search.effort.unless_spent(ended)?
            {
                return Ok(ended);
            }
        }
        Ok(if is_satisfiable { Ended::Satisfiable } else { Ended::Undecided })
    }

    /// Returns the relations that topology lemmas may use.
    fn relations(&self) -> Vec<FieldId> {
        topology_relations(self.search)
    }

    /// Tries to refute `task` by induction along links.
    fn along_links(&mut self, task: Task) -> Result<Ended, Stop> {
        let Some(mut attempt) = AlongLinks::new(self.search, self.claims, task) else {
            return Ok(Ended::Undecided);
        };
        for position in 0..self.search.samples.instances.len() {
            if let Some(finite) = self.instances.encoding(self.search, position)?
                && !attempt.excludes(self.search, self.claims, position, finite)?
            {
                return Ok(Ended::Undecided);
            }
        }

        loop {
            match attempt.try_next(self.search, self.claims)? {
                Tried::Refuted => return Ok(Ended::Settled),
                Tried::Failed => {}
                Tried::Exhausted => return Ok(Ended::Undecided),
            }
        }
    }

    /// Tries to derive the obligation's own property from other invariants.
    fn derive_own(&mut self) -> Result<Ended, Stop> {
        let error = self.claims.own_error(self.search, self.task);
        let Some(task) = error.or(self.claims.derivation(self.task)) else {
            return Ok(Ended::Undecided);
        };

        let stuck = self.claims.stuck();
        let ended = self.derive(task, &stuck)?;
        if ended == Ended::Settled || stuck.is_empty() || error.is_none() {
            return Ok(ended);
        }

        // For a wanted property, even a derivation from a stuck lemma shows the real obstacle.
        self.derive(task, &[])
    }

    /// Tries new derivations for the other properties that have been derived from the obligation's lemma.
    fn bypass(&mut self) -> Result<Ended, Stop> {
        // Two stuck lemmas that imply each other must not replace each other forever.
        self.claims.hard.push(self.task);
        let stuck = self.claims.stuck();

        for task in self.claims.error_tasks(self.search, self.task) {
            if !self.is_own(task) {
                self.search.effort.allow(MODERATE_WORK);
                let derived = self.derive(task, &stuck);
                self.search.effort.unless_spent(derived)?;
            }
        }

        let is_needed = self.claims.support(self.claims.roots()).contains(&self.task.claim);
        Ok(if is_needed { Ended::Undecided } else { Ended::Bypassed })
    }

    /// Whether `task` belongs to the same property as the obligation.
    fn is_own(&self, task: Task) -> bool {
        self.claims.all[task.claim].property() == self.claims.all[self.task.claim].property()
    }

    /// Tries to exclude an error by the other invariants, except for the `avoided` claims, with one least element at a time.
    fn derive(&mut self, task: Task, avoided: &[usize]) -> Result<Ended, Stop> {
        let search = &*self.search;
        let ObligationKind::Error(property, case) = self.claims.kind(task) else {
            unreachable!("it is about an error")
        };

        // An obligation of a step may assume all lemmas.
        let obligation = self.claims.obligation(search, task);
        let mut given = self.claims.premises(search, self.task, &obligation.formula);
        given.retain(|premise| match premise.inference {
            Inference::Lemma(claim) if avoided.contains(&claim) => false,
            Inference::Lemma(claim) => self.claims.is_independent(claim, task.claim),
            Inference::Least(_) => false,
            _ => true,
        });

        let premises: Vec<Inference> = given.iter().map(|premise| premise.inference.clone()).collect();
        let elements = least::for_error(search, case, search.properties[*property].goal.is_deadlock);
        for (position, least) in elements.into_iter().enumerate() {
            if self.claims.least_failures.get(&(task, position)) == Some(&premises) {
                continue;
            }

            let principle = least::premise(search, least);
            let mut instantiator =
                Instantiator::new(&obligation, &given, &self.claims.arithmetic, &search.effort)?;
            instantiator.assume_at_once(&principle);
            let mut directed = Directed::new(instantiator);
            if let Some(Ok(refutation)) = search.effort.at_most(BRIEF_WORK, || directed.run())? {
                self.claims.record(task, refutation);
                return Ok(Ended::Settled);
            }
            self.claims.least_failures.insert((task, position), premises.clone());
        }
        Ok(Ended::Undecided)
    }

    fn with_table(&mut self) -> Result<Ended, Stop> {
        if !self.search.import_table(&self.relations())? {
            return Ok(Ended::Undecided);
        }
        info!("as-written: imports the facts about the architecture");
        self.claims.import_clauses(self.search);
        self.with_shapes(Attempt::Directed)
    }

    /// Alternates between the instantiation engine and the direct engine, which proves the topology lemmas that the
    /// instantiation engine lacks.
    fn with_shapes(&mut self, attempt: Attempt) -> Result<Ended, Stop> {
        let relations = self.relations();
        let Search { theory, effort, .. } = &mut *self.search;
        let witnesses = witnesses::topological(theory, effort, &relations)?;
        let topology = [&relations[..], &witnesses].concat();
        loop {
            let shape = match self.refute(attempt, &relations, &topology)? {
                Refuted::Unless(shape) => shape,
                Refuted::Yes(refutation) => {
                    self.claims.record(self.task, refutation);
                    return Ok(Ended::Settled);
                }
                Refuted::No(sketch) => {
                    self.cell.sketches.push(sketch);
                    return Ok(Ended::Satisfiable);
                }
            };
            if !self.search.decide_shape(&shape)? {
                self.instances.rejected.push(Pattern::new(&self.search.theory, &shape));
            }
            self.claims.import_clauses(self.search);

            // If the shape is possible, its instance has been opened.
            let has_opened = self.instances.encoded.len() < self.search.samples.instances.len();
            if has_opened && self.in_sampled_instances()? == Ended::Satisfiable {
                return Ok(Ended::Satisfiable);
            }
        }
    }

    /// Runs the instantiation engine until it lacks a topology lemma. `topology` has the relations and their
    /// witness variables.
    fn refute(&self, attempt: Attempt, relations: &[FieldId], topology: &[FieldId]) -> Result<Refuted, Stop> {
        let search = &*self.search;
        let obligation = self.claims.obligation(search, self.task);
        let premises = self.claims.premises(search, self.task, &obligation.formula);
        let mut instantiator =
            Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
        let parameters = obligation.constants().count();

        // Clauses that say that a component exists make later refutations longer, so they come second.
        if attempt == Attempt::Directed {
            let structure = match Directed::new(instantiator).run()? {
                Ok(refutation) => return Ok(Refuted::Yes(refutation)),
                Err(structure) => structure,
            };
            for fields in [relations, topology] {
                if let Some(shape) = self.impossible_shape(&structure, fields)? {
                    return Ok(Refuted::Unless(shape));
                }
            }
            return Ok(Refuted::No(structure.sketch(parameters)));
        }

        let mut term_depth = 0;
        loop {
            let structure = match instantiator.run(term_depth)? {
                Ok(refutation) => return Ok(Refuted::Yes(refutation)),
                Err(structure) => structure,
            };
            let fields = if term_depth < USUAL_TERM_DEPTH { relations } else { topology };
            if let Some(shape) = self.impossible_shape(&structure, fields)? {
                return Ok(Refuted::Unless(shape));
            } else if instantiator.is_saturated(term_depth) {
                return Ok(Refuted::No(structure.sketch(parameters)));
            }
            term_depth += 1;
        }
    }

    fn impossible_shape(&self, structure: &Structure<'_>, fields: &[FieldId]) -> Result<Option<Cube>, Stop> {
        if fields.is_empty() {
            return Ok(None);
        }
        impossible_shape(self.search, structure, fields, &self.instances.rejected)
    }
}
