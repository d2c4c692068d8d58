//! Looks for a counterexample to a cell in small instances, given all rows, as `ivy_check` does.
//!
//! If a run of the instantiation engine fails, its structure says how many elements of each type a counterexample needs.
//! That instance is opened without walks, and the SAT solver looks for a concrete counterexample in it. The sampled instances
//! would not do: with seven types, they have two elements of at most one.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_rewriting_logic::threshold::Time;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::Grammar;

use super::attempts::{Attempts, Ended};
use crate::cube::Pattern;
use crate::induction::counterexample::{MAX_CONFLICTS, MAX_TRIES, confirmed};
use crate::induction::finite::Finite;
use crate::induction::{Claims, Counterexample, Endings, ObligationKind, Source, Task, instances};
use crate::refute::Sketch;
use crate::samples::Sampled;
use crate::samples::algebra::Setting;
use crate::search::{Run, Search};
use crate::tuning::as_written::{CONFLICTS, MAX_NAMED_INSTANCES};
use crate::tuning::screening::ENCODING_WORK;

/// The knowledge about instances that all cells share.
#[derive(Default)]
pub(super) struct Instances {
    /// The encodings of the first sampled instances, unless they are too large.
    pub(super) encoded: Vec<Option<Finite>>,
    /// The instances that failures have named.
    named: Vec<RewritingTree>,
    /// Those of them that have an initial state and are not too large.
    pub(super) opened: Vec<Opened>,
    /// The shapes that the direct engine has not decided.
    pub(super) rejected: Vec<Pattern>,
}

/// An instance without samples.
pub(super) struct Opened {
    pub(super) sampled: Sampled,
    pub(super) finite: Finite,
}

impl Instances {
    /// Returns the encoding of the sampled instance at this position, after those of the earlier ones.
    pub(super) fn encoding(
        &mut self,
        search: &Search<'_>,
        position: usize,
    ) -> Result<Option<&mut Finite>, Stop> {
        let setting = search.setting(position);
        if position == self.encoded.len() {
            self.encoded.push(setting.effort.at_most(ENCODING_WORK, || Finite::new(setting))?);
        }

        // The assumptions may exclude an instance that has no sample.
        Ok(if setting.instance.count() > 0 { self.encoded[position].as_mut() } else { None })
    }

    /// Opens an instance of about these `sizes`, unless there are too many.
    fn open(&mut self, search: &Search<'_>, claims: &Claims, sizes: &[usize]) -> Result<(), Stop> {
        let Search { theory, samples, effort, .. } = search;
        let Some(grammar) = Grammar::new((*theory.architecture).clone()) else { return Ok(()) };
        let tree = grammar.draw(&instances::fitted(theory, sizes), &mut Random::new(0));
        if self.named.len() == MAX_NAMED_INSTANCES || self.named.contains(&tree) {
            return Ok(());
        }
        self.named.push(tree.clone());

        let Some(sampled) = effort.at_most(ENCODING_WORK, || samples.without_walks(&tree, effort))?.flatten()
        else {
            return Ok(());
        };
        let setting = Setting { theory, instance: &sampled, effort };
        let Some(mut finite) = effort.at_most(ENCODING_WORK, || Finite::new(setting))? else { return Ok(()) };
        let is_initial = finite.encode(setting, &claims.start, Time::Before)?;
        if finite.sat.solve(&[is_initial], CONFLICTS, effort)? == Some(true) {
            self.opened.push(Opened { sampled, finite });
        }
        Ok(())
    }
}

impl Attempts<'_, '_> {
    /// Whether the user can be shown a counterexample.
    fn can_show_counterexample(&self) -> bool {
        let is_possible = match self.claims.kind(self.task) {
            ObligationKind::Start | ObligationKind::Step(_) => true,
            ObligationKind::Error(property, _) => {
                matches!(self.claims.all[self.task.claim].source, Source::Error(_))
                    && !self.search.properties[*property].is_invariant()
            }
        };
        self.seeks_counterexample && is_possible
    }

    /// Looks for a counterexample in the smallest instance, which has the simplest states.
    pub(super) fn in_smallest_instance(&mut self) -> Result<Ended, Stop> {
        if !self.can_show_counterexample() {
            return Ok(Ended::Undecided);
        }
        for position in 0..self.search.samples.instances.len() {
            if let Some(finite) = self.instances.encoding(self.search, position)? {
                let sampled = &self.search.samples.instances[position];
                let found =
                    counterexamples(self.search, self.endings, self.claims, self.task, sampled, finite)?;
                return Ok(self.keep(found));
            }
        }

        // Nothing has been sampled.
        self.instances.open(
            self.search,
            self.claims,
            &vec![1; self.search.theory.architecture.types.len()],
        )?;
        self.in_opened(0..self.instances.opened.len().min(1))
    }

    /// Looks for a counterexample in the instances that other failures have named, then in those that its own do, and then
    /// in one with two elements of each type.
    pub(super) fn in_named_instances(&mut self) -> Result<Ended, Stop> {
        if !self.can_show_counterexample() {
            return Ok(Ended::Undecided);
        }
        let ends = [self.cell.sketches.first(), self.cell.sketches.last()].into_iter().flatten();
        let mut wanted = ends.map(|sketch| sizes_in(self.search, sketch)).collect_vec();
        let doubled = wanted.first().map(|sizes| sizes.iter().map(|size| (*size).max(2)).collect());
        wanted.extend(doubled);

        let mut ended = self.in_opened(0..self.instances.opened.len())?;
        for sizes in wanted {
            if ended == Ended::Undecided {
                let known = self.instances.opened.len();
                self.instances.open(self.search, self.claims, &sizes)?;
                ended = self.in_opened(known..self.instances.opened.len())?;
            }
        }
        Ok(ended)
    }

    fn in_opened(&mut self, positions: impl Iterator<Item = usize>) -> Result<Ended, Stop> {
        for position in positions {
            let Opened { sampled, finite } = &mut self.instances.opened[position];
            let found = counterexamples(self.search, self.endings, self.claims, self.task, sampled, finite)?;
            if self.keep(found) == Ended::Satisfiable {
                return Ok(Ended::Satisfiable);
            }
        }
        Ok(Ended::Undecided)
    }

    /// Tests whether the obligation is satisfiable in one of the sampled instances.
    pub(super) fn in_sampled_instances(&mut self) -> Result<Ended, Stop> {
        let failure = self.claims.kind(self.task).failure();
        let can_show = self.can_show_counterexample();
        for position in 0..self.search.samples.instances.len() {
            let setting = self.search.setting(position);
            if let Some(finite) = self.instances.encoding(self.search, position)?
                && self.claims.has_counterexample(finite, setting, self.task.claim, failure, CONFLICTS)?
            {
                if can_show {
                    let sampled = setting.instance;
                    let found =
                        counterexamples(self.search, self.endings, self.claims, self.task, sampled, finite)?;
                    self.keep(found);
                }
                return Ok(Ended::Satisfiable);
            }
        }
        Ok(Ended::Undecided)
    }

    fn keep(&mut self, found: Option<Found>) -> Ended {
        match found {
            Some(Found::Start(run)) => self.cell.violation = Some(run),
            Some(Found::Steps(steps)) => self.cell.counterexamples = steps,
            None => return Ended::Undecided,
        }
        Ended::Satisfiable
    }
}

/// The evidence that a cell fails.
enum Found {
    /// An initial state violates the invariant.
    Start(Run),
    /// These counterexamples to induction begin in one state.
    Steps(Vec<Counterexample>),
}

/// Solves for a state of one instance in which an obligation fails, and which the reference semantics confirms.
fn counterexamples(
    search: &Search<'_>,
    endings: &Endings,
    claims: &Claims,
    task: Task,
    sampled: &Sampled,
    finite: &mut Finite,
) -> Result<Option<Found>, Stop> {
    let Search { theory, effort, .. } = search;
    let setting = Setting { theory, instance: sampled, effort };

    let kind = claims.kind(task);
    let is_start = matches!(kind, ObligationKind::Start);
    let lemmas =
        if is_start { Vec::new() } else { claims.lemmas().map(|(position, _)| position).collect_vec() };
    let mut assumptions = claims.assumptions(finite, setting, task.claim, kind.failure(), &lemmas)?;
    if let ObligationKind::Error(_, case) = kind {
        assumptions.push(finite.encode(setting, case, Time::Before)?);
    }

    let property = claims.all[task.claim].property().expect("there are no candidates");
    for _ in 0..MAX_TRIES {
        if finite.sat.solve(&assumptions, MAX_CONFLICTS, effort)? != Some(true) {
            break;
        }
        let found = if is_start {
            violating_start(search, sampled, finite, property)?.map(Found::Start)
        } else {
            let steps = confirmed(search, endings, claims, sampled, finite, property)?;
            (!steps.is_empty()).then_some(Found::Steps(steps))
        };
        if found.is_some() {
            return Ok(found);
        }
        assumptions.push(finite.another_state(sampled));
    }
    Ok(None)
}

/// Returns the state of the last model of an instance as a run, if it is initial and violates a `property`.
fn violating_start(
    search: &Search<'_>,
    sampled: &Sampled,
    finite: &Finite,
    property: usize,
) -> Result<Option<Run>, Stop> {
    let SafetyGoal::Condition(error) = search.properties[property].source else { return Ok(None) };
    let instance = sampled.instance(search.samples.translation, &search.effort)?;
    let interpreter = Interpreter::new(&instance, &search.effort.budget);
    let state = interpreter.spread(&sampled.concrete(&instance, &finite.assignment(sampled, Time::Before)));
    if !matches!(interpreter.is_initial(&state), Ok(true)) || interpreter.holds(error, &state)? == Ok(false) {
        return Ok(None);
    }

    let packed = sampled.system.pack(&interpreter.canonical(&state));
    Ok(packed.map(|packed| Run { tree: sampled.net.tree().clone(), states: vec![(None, packed)] }))
}

/// Returns the number of elements of each component type in a structure.
fn sizes_in(search: &Search<'_>, sketch: &Sketch) -> Vec<usize> {
    let types = 0..search.theory.architecture.types.len();
    types.map(|ty| sketch.cube.sorts.iter().filter(|sort| sort.index() == ty).count().max(1)).collect()
}
