//! The attempts at one obligation, from the cheapest to the most expensive.
//!
//! A brief run of the instantiation engine settles most obligations. If it does not, a counterexample to induction
//! in a small instance may. Only without one does the instantiation engine persist: directed by the goal, with
//! least elements, with unbounded term depth, and with the facts about the topology that it lacks.

use log::info;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::proof::{Inference, Refutation};
use paramcheck_rewriting_logic::theory::FieldId;

use crate::cube::{Cube, Pattern};
use crate::induction::finite::Finite;
use crate::induction::links::{AlongLinks, Tried};
use crate::induction::topology::{impossible_shape, topology_relations};
use crate::induction::{Claims, ObligationKind, Task, least};
use crate::refute::{Directed, Instantiator, Sketch, Structure};
use crate::search::Search;
use crate::tuning::as_written::{BRIEF_WORK, CONFLICTS, LONG_WORK, MODERATE_WORK};
use crate::tuning::screening::ENCODING_WORK;
use crate::tuning::term_depth::USUAL_TERM_DEPTH;
use crate::witnesses;

/// The last of the attempts that an obligation gets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Persistence {
    Brief,
    Moderate,
    Long,
}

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

#[derive(Clone, Copy, PartialEq, Eq)]
enum Attempt {
    Brief,
    /// The search for a counterexample in the sampled instances.
    Instances,
    Directed,
    /// The proof of the property from the other invariants, by induction along links.
    ErrorAlongLinks,
    /// The refutation of an obligation of a lemma, by induction along links.
    LemmaAlongLinks,
    /// The derivation of that lemma from the others, by induction along links.
    DerivationAlongLinks,
    /// The proof of the property from the other invariants, by a least element.
    Least,
    /// `Directed` again, with the table of the architecture. A refutation that runs out of work shows no missing fact.
    WithTable,
    /// The instantiation engine with increasing term depth.
    Deepening,
    /// Like `Least`, for the other properties that have been derived from this one.
    Bypass,
}

/// The knowledge about instances that all obligations share.
#[derive(Default)]
pub(super) struct Instances {
    /// The encodings of the first sampled instances, unless they are too large.
    encoded: Vec<Option<Finite>>,
    /// The shapes that the direct engine has not decided.
    rejected: Vec<Pattern>,
}

impl Instances {
    /// Returns the encoding of the sampled instance at this position, after those of the earlier ones.
    fn encoding(&mut self, search: &Search<'_>, position: usize) -> Result<Option<&mut Finite>, Stop> {
        let setting = search.setting(position);
        if position == self.encoded.len() {
            self.encoded.push(setting.effort.at_most(ENCODING_WORK, || Finite::new(setting))?);
        }

        // The assumptions may exclude an instance that has no sample.
        Ok(if setting.instance.count() > 0 { self.encoded[position].as_mut() } else { None })
    }
}

/// The result of one run of the instantiation engine.
enum Refuted {
    Yes(Refutation),
    /// It may succeed once no instance is known to have this shape.
    Unless(Cube),
    No(Sketch),
}

/// The work on one obligation.
pub(super) struct Attempts<'s, 'a> {
    search: &'s mut Search<'a>,
    claims: &'s mut Claims,
    instances: &'s mut Instances,
    task: Task,
    /// The relations that topology lemmas may use.
    relations: Vec<FieldId>,
    /// The best description of a state that has not been excluded.
    pub(super) sketch: Option<Sketch>,
}

impl<'s, 'a> Attempts<'s, 'a> {
    pub(super) fn new(
        search: &'s mut Search<'a>,
        claims: &'s mut Claims,
        instances: &'s mut Instances,
        task: Task,
    ) -> Self {
        Attempts { relations: topology_relations(search), search, claims, instances, task, sketch: None }
    }

    /// Makes the attempts until one has a result.
    pub(super) fn run(&mut self, persistence: Persistence) -> Result<Ended, Stop> {
        let mut plan = vec![(Attempt::Brief, BRIEF_WORK), (Attempt::ErrorAlongLinks, MODERATE_WORK)];
        if persistence >= Persistence::Moderate {
            plan.push((Attempt::Instances, 2 * MODERATE_WORK));
            plan.extend(
                [
                    Attempt::Directed,
                    Attempt::LemmaAlongLinks,
                    Attempt::DerivationAlongLinks,
                    Attempt::Least,
                    Attempt::Deepening,
                ]
                .map(|attempt| (attempt, MODERATE_WORK)),
            );
        }
        if persistence == Persistence::Long {
            plan.extend([(Attempt::Directed, LONG_WORK), (Attempt::WithTable, LONG_WORK)]);
        }
        if persistence >= Persistence::Moderate {
            plan.push((Attempt::Bypass, MODERATE_WORK));
        }

        for (attempt, work) in plan {
            self.search.effort.allow(work);
            let ended = match attempt {
                Attempt::Brief => self.briefly(),
                Attempt::Instances => self.test(),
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
                Attempt::Bypass => self.bypass(),
                Attempt::Directed | Attempt::Deepening => self.with_shapes(attempt),
            };
            if let Some(ended @ (Ended::Settled | Ended::Bypassed | Ended::Satisfiable)) =
                self.search.effort.unless_spent(ended)?
            {
                return Ok(ended);
            }
        }
        Ok(Ended::Undecided)
    }

    fn briefly(&mut self) -> Result<Ended, Stop> {
        let search = &*self.search;
        let obligation = self.claims.obligation(search, self.task);
        let premises = self.claims.premises(search, self.task, &obligation.formula);
        let mut instantiator =
            Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;

        // If the work runs out, the structure of the first round remains as a sketch.
        for term_depth in [0, USUAL_TERM_DEPTH] {
            match instantiator.run(term_depth)? {
                Ok(refutation) => {
                    self.claims.record(self.task, refutation);
                    return Ok(Ended::Settled);
                }
                Err(structure) => self.sketch = Some(structure.sketch(obligation.constants().count())),
            }
        }
        let is_final = instantiator.is_saturated(USUAL_TERM_DEPTH) && self.relations.is_empty();
        Ok(if is_final { Ended::Satisfiable } else { Ended::Undecided })
    }

    /// Tests whether the obligation is satisfiable in one of the sampled instances.
    fn test(&mut self) -> Result<Ended, Stop> {
        let failure = self.claims.kind(self.task).failure();
        for position in 0..self.search.samples.instances.len() {
            let setting = self.search.setting(position);
            if let Some(finite) = self.instances.encoding(self.search, position)?
                && self.claims.has_counterexample(finite, setting, self.task.claim, failure, CONFLICTS)?
            {
                return Ok(Ended::Satisfiable);
            }
        }
        Ok(Ended::Undecided)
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

        for least in least::for_error(search, case, search.properties[*property].goal.is_deadlock) {
            let principle = least::premise(search, least);
            let mut instantiator =
                Instantiator::new(&obligation, &given, &self.claims.arithmetic, &search.effort)?;
            instantiator.assume_at_once(&principle);
            let mut directed = Directed::new(instantiator);
            if let Some(Ok(refutation)) = search.effort.at_most(BRIEF_WORK, || directed.run())? {
                self.claims.record(task, refutation);
                return Ok(Ended::Settled);
            }
        }
        Ok(Ended::Undecided)
    }

    fn with_table(&mut self) -> Result<Ended, Stop> {
        if !self.search.import_table(&self.relations)? {
            return Ok(Ended::Undecided);
        }
        info!("as-written: imports the facts about the architecture");
        self.claims.import_clauses(self.search);
        self.with_shapes(Attempt::Directed)
    }

    /// Alternates between the instantiation engine and the direct engine, which proves the topology lemmas that the
    /// instantiation engine lacks.
    fn with_shapes(&mut self, attempt: Attempt) -> Result<Ended, Stop> {
        let Search { theory, effort, .. } = &mut *self.search;
        let witnesses = witnesses::topological(theory, effort, &self.relations)?;
        let topology = [&self.relations[..], &witnesses].concat();
        loop {
            let shape = match self.refute(attempt, &topology)? {
                Refuted::Unless(shape) => shape,
                Refuted::Yes(refutation) => {
                    self.claims.record(self.task, refutation);
                    return Ok(Ended::Settled);
                }
                Refuted::No(sketch) => {
                    self.sketch = Some(sketch);
                    return Ok(Ended::Satisfiable);
                }
            };
            if !self.search.decide_shape(&shape)? {
                self.instances.rejected.push(Pattern::new(&self.search.theory, &shape));
            }
            self.claims.import_clauses(self.search);

            // If the shape is possible, its instance has been opened.
            let has_opened = self.instances.encoded.len() < self.search.samples.instances.len();
            if has_opened && self.test()? == Ended::Satisfiable {
                return Ok(Ended::Satisfiable);
            }
        }
    }

    /// Runs the instantiation engine until it lacks a topology lemma. `topology` has the relations and their
    /// witness variables.
    fn refute(&self, attempt: Attempt, topology: &[FieldId]) -> Result<Refuted, Stop> {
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
            for fields in [&self.relations, topology] {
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
            let fields = if term_depth < USUAL_TERM_DEPTH { &self.relations } else { topology };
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
