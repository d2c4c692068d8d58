//! The agenda of the backward search.
//!
//! The agenda is a list of [`Stage`]s. When a stage is due, it is planned as a list of [`Job`]s, each of which is one
//! attempt of the [search](crate::search). All open invariants take part, wanted or not, since each may be a lemma.
//!
//! The attempts come in this order:
//!
//! 1. `backward` has the witness variables that the invariants define by their own `exists`. It adds one for each universal guard
//!    that abstract samples keep ignoring, which says that some component fails this guard.
//! 2. `backward-long` follows if that has run out of candidates, or if many were wrong. After the other attempts, it returns with
//!    ever higher limits, as long as a limit has ended it.
//! 3. `backward-narrow` allows a width of 2, and then of 3. Width 2 also gets a brief attempt before `backward-long`.
//! 4. `backward-witness` adds one witness variable at a time. It says that some component to the left, to the right or anywhere
//!    has one value. If the states of a type multiply out a Boolean variable, the values are the states in which that is true.
//! 5. `backward-deadlock` works on deadlocks. These also get a brief attempt right after `backward`.
//!
//! `backward-long` restarts after many wrong candidates, or if it fails after at least one. Its starts share one limit on work, and
//! the last uses what is left. Before each start, it opens larger instances and takes long walks, most of them from outliers.

use std::collections::VecDeque;

use itertools::Itertools;
use log::info;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, StepId, Theory};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_rules::error::structure::Relation;

use crate::cube::Cube;
use crate::journal::{self, Journal};
use crate::samples::Focus;
use crate::search::{Attempt, Caution, Ending, Search};
use crate::tuning::joint_attempt::{CANDIDATES, REDUCED_WORK, WIDTH, WORK};
use crate::tuning::long_attempts::{
    GROWTH, LONG_WALK, LONG_WALK_SIZE, LONG_WALK_WORK, LONG_WORK, LONG_WRONG_CANDIDATES,
    MANY_WRONG_CANDIDATES, RESTARTS,
};
use crate::tuning::variants::{
    DEADLOCK_CANDIDATES, DEADLOCK_WORK, EARLY_DEADLOCK_WORK, EARLY_NARROW_WORK, MAX_ABSTRACT_SAMPLES,
    NARROW_PARTS, SHORT_WORK, VARIANT_CANDIDATES, VARIANTS_WORK,
};
use crate::{Depth, Obstacle, Property, witnesses};

/// An item of the agenda.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// All invariants together, with the witness variables that abstract samples suggest.
    Joint,
    /// If that needs more work or samples: long walks in the instances from this position on.
    Walk(usize),
    /// After the walks: another joint attempt, with this multiple of [`CANDIDATES`], [`LONG_WORK`] and
    /// [`LONG_WRONG_CANDIDATES`], and with this many restarts left.
    Long { factor: usize, restarts: usize },
    /// Only clauses of at most this width.
    Narrow(usize),
    /// The same for width 2 and with little work, so that an easy proof need not wait for a long attempt.
    EarlyNarrow,
    /// One further witness variable at a time.
    Witness,
    /// The deadlocks, with more and more witness variables.
    Deadlock,
    /// The same with little work, so that an easy deadlock need not wait for a hard invariant.
    EarlyDeadlock,
}

const SHORT_AGENDA: &[Stage] = &[Stage::Joint, Stage::Narrow(2), Stage::Deadlock];
const FULL_AGENDA: &[Stage] = &[
    Stage::Joint,
    Stage::EarlyDeadlock,
    Stage::EarlyNarrow,
    Stage::Walk(0),
    Stage::Long { factor: GROWTH, restarts: RESTARTS },
    Stage::Narrow(2),
    Stage::Narrow(3),
    Stage::Witness,
    Stage::Deadlock,
];

impl Stage {
    fn name(self) -> &'static str {
        match self {
            Stage::Joint => journal::BACKWARD,
            Stage::Walk(_) | Stage::Long { .. } => journal::BACKWARD_LONG,
            Stage::Narrow(_) | Stage::EarlyNarrow => journal::BACKWARD_NARROW,
            Stage::Witness => journal::BACKWARD_WITNESS,
            Stage::Deadlock | Stage::EarlyDeadlock => journal::BACKWARD_DEADLOCK,
        }
    }
}

/// One attempt for some properties.
struct Job {
    stage: Stage,
    positions: Vec<usize>,
    attempt: Attempt,
}

/// The progress of the joint attempts.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Standing {
    /// No long attempt has begun.
    #[default]
    First,
    /// The first attempt has lacked only work or samples, and a long one has begun.
    Promising,
    /// They have failed.
    Failed,
}

/// The position in the agenda. The default has nothing to do.
#[derive(Default)]
pub(super) struct Backward {
    is_short: bool,
    stages: VecDeque<Stage>,
    /// The remaining jobs of the current stage, and the work of the others.
    jobs: VecDeque<Job>,
    stage_work: u64,
    running: Option<Job>,
    /// The obstacles that the last job has met.
    obstacles: Vec<Obstacle>,
    /// The steps whose guards have been ignored to produce an abstract sample that mattered.
    blocked: Vec<StepId>,
    /// The witness variables of the last joint attempt.
    witnesses: Vec<FieldId>,
    /// Whether that attempt may succeed with more work or more samples.
    needs_work: bool,
    /// Its open candidates, which the long walks try to refute.
    candidates: Vec<Cube>,
    /// Whether an attempt of [`Stage::Joint`] has had [`MANY_WRONG_CANDIDATES`].
    has_poor_samples: bool,
    /// The work that the current long attempt has left for its restarts.
    long_work: u64,
    standing: Standing,
    /// The number of open invariants when the deadlocks were last tried.
    open_at_deadlocks: Option<usize>,
}

impl Backward {
    pub(super) fn new(theory: &Theory, depth: Depth) -> Backward {
        // A threshold variable has no pre-image.
        let conditions = theory.steps.iter().flat_map(|step| step.formulas().chain([&step.enabled]));
        let has_counts = conditions.chain([&theory.initial]).any(|formula| theory.has_threshold(formula));

        let stages = match depth {
            _ if has_counts => &[],
            Depth::Written | Depth::Given => &[][..],
            Depth::Broad => SHORT_AGENDA,
            Depth::Full => FULL_AGENDA,
        };
        Backward {
            is_short: depth != Depth::Full,
            stages: stages.iter().copied().collect(),
            ..Backward::default()
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.running.is_none() && self.jobs.is_empty() && self.stages.is_empty()
    }

    /// Whether it is in its first long attempt, which means that it has so far lacked nothing but work or samples.
    pub(super) fn is_promising(&self) -> bool {
        self.standing == Standing::Promising
    }

    /// Plans the next stage, begins the next job, or runs the current one until it ends or must pause.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub(super) fn resume(
        &mut self,
        search: &mut Search<'_>,
        endings: &mut [Option<Ending>],
        journal: &mut Journal,
    ) -> Result<(), Stop> {
        let before = search.effort.spent();
        search.effort.allow(WORK);

        if let Some(job) = self.running.take() {
            let name = job.stage.name();
            let ran = self.run(job, search, endings);
            self.stage_work += search.effort.spent() - before;
            journal.record(name, self.running.is_none(), search, endings);
            search.effort.unless_spent(ran)?;
        } else if let Some(job) = self.jobs.pop_front() {
            self.begin(job, search, endings);
        } else if let Some(stage) = self.stages.pop_front().filter(|stage| !journal.skips(stage.name())) {
            self.stage_work = 0;
            let planned = self.plan(stage, search, endings);
            if search.effort.spent() > before {
                journal.record(stage.name(), self.jobs.is_empty(), search, endings);
            }
            search.effort.unless_spent(planned)?;
        }
        Ok(())
    }

    /// Lists the jobs of a stage.
    fn plan(
        &mut self,
        stage: Stage,
        search: &mut Search<'_>,
        endings: &[Option<Ending>],
    ) -> Result<(), Stop> {
        let invariants = open(search, endings, false);
        let positions = if matches!(stage, Stage::Deadlock | Stage::EarlyDeadlock) {
            open(search, endings, true)
        } else {
            invariants.clone()
        };
        let is_useless = match stage {
            Stage::EarlyNarrow | Stage::Walk(_) | Stage::Long { .. } => !self.needs_work,
            // Only a new lemma can make a difference.
            Stage::Deadlock => self.open_at_deadlocks.replace(invariants.len()) == Some(invariants.len()),
            // The full attempts would come next.
            Stage::EarlyDeadlock => invariants.is_empty(),
            Stage::Joint | Stage::Narrow(_) | Stage::Witness => false,
        };
        if positions.is_empty() || is_useless {
            return Ok(());
        }

        // The attempts of all stages are variants of this one.
        let usual = Attempt {
            witnesses: blockers(search, &invariants, &[])?,
            max_candidates: CANDIDATES,
            max_work: if self.is_short { REDUCED_WORK } else { WORK },
            max_width: max_width(search, &positions)?,
            ..Attempt::default()
        };
        self.standing = match stage {
            Stage::Narrow(_) | Stage::Witness => Standing::Failed,
            Stage::Walk(_) | Stage::Long { .. } => self.standing.max(Standing::Promising),
            Stage::Joint | Stage::EarlyNarrow | Stage::Deadlock | Stage::EarlyDeadlock => self.standing,
        };

        let attempts = match stage {
            Stage::Joint => {
                vec![Attempt {
                    max_abstract_samples: Some(MAX_ABSTRACT_SAMPLES),
                    caution: Caution::Adaptive,
                    ..usual
                }]
            }
            Stage::Walk(instance) => return self.walk(search, instance),
            Stage::Long { factor, restarts } => {
                if restarts == RESTARTS {
                    self.long_work = LONG_WORK.saturating_mul(factor as u64);
                    let next = Stage::Long { factor: factor.saturating_mul(GROWTH), restarts };
                    self.stages.extend([Stage::Walk(0), next, Stage::Deadlock]);
                }
                vec![Attempt {
                    witnesses: self.witnesses.clone(),
                    max_candidates: CANDIDATES.saturating_mul(factor),
                    max_work: self.long_work,
                    // More samples alone may lead to the same candidates again.
                    caution: if (RESTARTS - restarts).is_multiple_of(2) {
                        Caution::Always
                    } else {
                        Caution::Strict
                    },
                    max_wrong_candidates: (restarts > 0)
                        .then_some(LONG_WRONG_CANDIDATES.saturating_mul(factor)),
                    max_abstract_samples: Some(MAX_ABSTRACT_SAMPLES),
                    ..usual
                }]
            }
            Stage::Narrow(max_width) => {
                let max_work = SHORT_WORK.max(usual.max_work / NARROW_PARTS);
                vec![Attempt { max_width, is_bounded: true, max_work, ..usual }]
            }
            Stage::EarlyNarrow => {
                vec![Attempt { max_width: 2, is_bounded: true, max_work: EARLY_NARROW_WORK, ..usual }]
            }
            Stage::Witness => self.witness_attempts(search, &usual)?,
            Stage::Deadlock | Stage::EarlyDeadlock => {
                let max_work = if stage == Stage::Deadlock { DEADLOCK_WORK } else { EARLY_DEADLOCK_WORK };
                self.deadlock_attempts(search, &invariants, &Attempt { max_work, ..usual })?
            }
        };

        for attempt in attempts {
            self.jobs.push_back(Job { stage, positions: positions.clone(), attempt });
        }
        Ok(())
    }

    /// Takes long walks in the instance at this position, and puts the next instance on the agenda.
    fn walk(&mut self, search: &mut Search<'_>, instance: usize) -> Result<(), Stop> {
        let Search { samples, effort, .. } = search;
        while samples.size < LONG_WALK_SIZE && samples.grow(effort)? {}
        let count = samples.instances.len();
        if instance + 1 < count {
            self.stages.push_front(Stage::Walk(instance + 1));
        }

        // The earlier walks have seen most of the small instances.
        let weights = samples.instances.iter().map(|instance| instance.size().pow(2).max(1)).collect_vec();
        let steps = LONG_WALK * weights[instance] / weights.iter().sum::<usize>();

        effort.allow(LONG_WALK_WORK / count as u64);
        let focus = Focus::Outliers(&self.candidates);
        samples.instances[instance].explore(samples.translation, steps, focus, &mut samples.random, effort)
    }

    /// Returns an attempt for each claim that some component to the left, to the right or anywhere has some value.
    fn witness_attempts(&self, search: &mut Search<'_>, usual: &Attempt) -> Result<Vec<Attempt>, Stop> {
        let Search { theory, samples, effort, relations, .. } = search;
        let mut orders = vec![None];
        for &relation in relations.iter() {
            if matches!(theory.fields[relation].meaning, Meaning::Tree(Relation::Left | Relation::Above)) {
                orders.push(Some(relation));
            }
        }

        let mut additions = Vec::new();
        for (template, order) in witnesses::templates(samples.translation).iter().cartesian_product(orders) {
            additions.extend(template.witnesses(theory, effort, order)?);
        }

        let mut attempts = Vec::new();
        for (base, added) in
            [&usual.witnesses, &self.witnesses].into_iter().dedup().cartesian_product(&additions)
        {
            let witnesses = [&base[..], added].concat();
            attempts.push(Attempt {
                witnesses,
                max_candidates: VARIANT_CANDIDATES,
                max_work: SHORT_WORK,
                ..*usual
            });
        }
        Ok(attempts)
    }

    /// Returns the attempts at deadlocks. Their witness variables name the components that may be able to move.
    fn deadlock_attempts(
        &self,
        search: &mut Search<'_>,
        invariants: &[usize],
        usual: &Attempt,
    ) -> Result<Vec<Attempt>, Stop> {
        let steps = search.theory.steps.indices().collect_vec();
        let base = blockers(search, invariants, &steps)?;

        let Search { theory, effort, relations, .. } = search;
        let mut links = relations.clone();
        links.retain(|field| matches!(theory.fields[*field].meaning, Meaning::Bound(_)));
        let mut structural = witnesses::landmarks(theory, effort)?;
        structural.extend(witnesses::neighbors(theory, effort, &links)?);
        let candidates = witnesses::candidates(theory, effort)?;
        let both = [&structural[..], &candidates].concat();

        let mut attempts = Vec::new();
        for added in [Vec::new(), structural, candidates, both].into_iter().unique() {
            let witnesses = [&base[..], &added].concat();
            attempts.push(Attempt { witnesses, max_candidates: DEADLOCK_CANDIDATES, ..*usual });
        }
        if self.is_short {
            attempts.truncate(2);
        }
        Ok(attempts)
    }

    /// Begins a job, unless its properties have been decided or its stage has had its work.
    fn begin(&mut self, mut job: Job, search: &mut Search<'_>, endings: &[Option<Ending>]) {
        job.positions.retain(|position| Ending::is_open(endings[*position].as_ref()));
        if job.positions.is_empty() || job.stage == Stage::Witness && self.stage_work > VARIANTS_WORK {
            return;
        }

        if matches!(job.stage, Stage::Joint | Stage::Long { .. }) {
            self.witnesses.clone_from(&job.attempt.witnesses);
        }
        let names = job.positions.iter().map(|position| search.names[*position]).join(", ");
        let witnesses = job.attempt.witnesses.len();
        info!("{}: begins for {names}, with {witnesses} witness variables", job.stage.name());

        self.obstacles.clear();
        search.begin(&job.positions, job.attempt.clone());
        self.running = Some(job);
    }

    /// Runs a job until it ends or must pause, and records its results.
    fn run(&mut self, job: Job, search: &mut Search<'_>, endings: &mut [Option<Ending>]) -> Result<(), Stop> {
        for (position, ending) in search.resume(endings)? {
            info!("{}: `{}` {}", job.stage.name(), search.names[position], describe(search, &ending));
            let Ending::Failed(obstacle) = &ending else {
                endings[position] = Some(ending);
                continue;
            };
            if let Obstacle::Blocked(steps) = obstacle {
                self.blocked.extend(steps);
            }
            self.obstacles.push(obstacle.clone());
            endings[position].get_or_insert(ending);
        }

        if !search.is_running() {
            search.free_bad_cubes();
        }

        if search.is_running() {
            self.running = Some(job);
        } else if matches!(job.stage, Stage::Joint | Stage::Long { .. }) {
            self.needs_work = self.obstacles.iter().any(|obstacle| matches!(obstacle, Obstacle::Effort));
            if job.stage == Stage::Joint {
                self.has_poor_samples |= search.wrong_candidates >= MANY_WRONG_CANDIDATES;
                self.needs_work |= self.has_poor_samples;
            }
            self.candidates = search.open_candidates();

            let stage = job.stage;
            if !search.lacks_samples() {
                let invariants = open(search, endings, false);
                self.repeat(job, search, &invariants)?;
            }
            if self.jobs.is_empty() {
                self.restart(stage, search);
            }
        }
        Ok(())
    }

    /// Puts further walks and a restart on the agenda if a long attempt has failed, perhaps because of wrong candidates.
    fn restart(&mut self, stage: Stage, search: &Search<'_>) {
        let Stage::Long { factor, restarts: restarts @ 1.. } = stage else { return };

        // Further walks cannot prevent a candidate that only an abstract sample refutes.
        let has_missed_states = search.lacks_samples() || search.wrong_candidates > search.forced.len();
        if self.obstacles.is_empty() || !has_missed_states || search.work_left() == 0 {
            return;
        }

        self.needs_work = true;
        self.long_work = search.work_left();
        self.stages.push_front(Stage::Long { factor, restarts: restarts - 1 });
        self.stages.push_front(Stage::Walk(0));
    }

    /// Puts a failed job on the agenda again if its abstract samples suggest further witness variables, or have
    /// ended it early.
    fn repeat(&mut self, mut job: Job, search: &mut Search<'_>, invariants: &[usize]) -> Result<(), Stop> {
        if self.obstacles.is_empty() {
            return Ok(());
        }

        // The last suspect is the step whose guard was ignored most often.
        let has_too_many_abstract_samples = search.has_too_many_abstract_samples();
        let mut suspects = Vec::new();
        if has_too_many_abstract_samples {
            let counts = search.forced.iter().copied().sorted().dedup_with_count();
            suspects.extend(counts.sorted().map(|(_, step)| step));
        }

        loop {
            let witnesses = blockers(search, invariants, &self.blocked)?;
            if witnesses.iter().any(|witness| !job.attempt.witnesses.contains(witness)) {
                job.attempt.witnesses = witnesses;
                break;
            } else if let Some(step) = suspects.pop() {
                self.blocked.push(step);
            } else if has_too_many_abstract_samples {
                job.attempt.max_abstract_samples = None;
                break;
            } else {
                return Ok(());
            }
        }
        self.jobs.push_front(job);
        Ok(())
    }
}

/// Says how an attempt has ended for a property, for the log.
fn describe(search: &Search<'_>, ending: &Ending) -> String {
    match ending {
        Ending::Proved(_) => "is proved".to_owned(),
        Ending::Violated(_) => "is violated".to_owned(),
        Ending::Failed(Obstacle::Blocked(steps)) => {
            let names = steps.iter().map(|step| &search.theory.steps[*step].name);
            format!("depends on the universal guards of {}", names.format(", "))
        }
        Ending::Failed(Obstacle::Width(_)) => "needs ever wider clauses".to_owned(),
        Ending::Failed(Obstacle::Deadlock) => "has states in which no step is known to be enabled".to_owned(),
        Ending::Failed(Obstacle::Start) => "depends on an open claim about the initial states".to_owned(),
        Ending::Failed(Obstacle::Effort) => {
            format!("reaches a limit, after {} wrong candidates", search.wrong_candidates)
        }
    }
}

/// Returns the open deadlocks that are wanted, or all other open properties. None has a count.
fn open(search: &Search<'_>, endings: &[Option<Ending>], is_deadlock: bool) -> Vec<usize> {
    let all = search.properties.iter().zip(endings);
    all.positions(|(property, ending)| {
        Ending::is_open(ending.as_ref())
            && property.goal.is_deadlock == is_deadlock
            && (property.is_wanted || property.is_invariant())
            && !search.theory.has_threshold(&property.goal.condition)
            && !is_variant_lemma(search, property)
    })
    .collect()
}

/// Whether a property is the built-in lemma about a field of a variant. That is inductive as written, and the search finds
/// a simpler clause if it needs one. In a sequence, its pre-images would only exhaust the joint attempt.
fn is_variant_lemma(search: &Search<'_>, property: &Property<'_>) -> bool {
    let protocol = search.samples.translation.protocol;
    let SafetyGoal::Condition(error) = property.source else { return false };
    protocol.type_lemmas.iter().any(|lemma| std::ptr::eq(lemma, error))
        && error.mentions(|variable| protocol.enclosing_tag(variable).is_some())
}

/// Returns the width at which the clauses for the properties at these positions count as growing without end.
fn max_width(search: &Search<'_>, positions: &[usize]) -> Result<usize, Stop> {
    let theory = &search.theory;
    let mut width = WIDTH;

    // A clause may name one more component than an error.
    for &position in positions {
        let error = &search.properties[position].goal.condition;
        for region in search.expander().satisfying(&Cube::default(), error)? {
            width = width.max(region.cube.width(theory) + 1);
        }
    }
    Ok(width)
}

/// Returns the witness variables for the universal formulas of the errors at these positions, and of some steps.
fn blockers(search: &mut Search<'_>, positions: &[usize], steps: &[StepId]) -> Result<Vec<FieldId>, Stop> {
    let Search { theory, effort, properties, relations, samples, .. } = search;
    let mut found = Vec::new();
    for &position in positions {
        found.extend(witnesses::blockers(theory, effort, &properties[position].goal.condition, &[])?);
    }
    for &step in steps {
        let step = &samples.translation.theory.steps[step];
        found.extend(witnesses::blockers(theory, effort, &step.enabled, &step.parameters)?);
    }
    if found.is_empty() && steps.is_empty() {
        return Ok(Vec::new());
    }

    // In a tree, the component that blocks is often the neighbor on the path to some other one.
    let mut all = found.into_iter().map(|blocker| blocker.witness).collect_vec();
    for (&link, &above) in relations.iter().cartesian_product(relations.iter()) {
        if matches!(theory.fields[link].meaning, Meaning::Bound(_))
            && theory.fields[link].arguments.len() == 2
            && matches!(theory.fields[above].meaning, Meaning::Tree(Relation::Above) | Meaning::Closure(_))
        {
            all.extend(witnesses::ways(theory, effort, link, above)?);
        }
    }
    Ok(all.into_iter().unique().collect())
}
