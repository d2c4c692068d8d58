//! The order of the attempts. Each has limits on guesses and on counted work, never on time.

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{Formula, TRUE, Update};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, StepId};
use paramcheck_rewriting_model::error::structure::Relation;
use paramcheck_rewriting_protocol::model::Domain;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_text::limits::Stop;

use crate::cube::{Cube, Literal};
use crate::induction::{self, Diagnosis};
use crate::search::{Attempt, Ending, Search};
use crate::{Depth, Obstacle, Property, witnesses};

/// The work of one attempt.
const WORK: u64 = 300_000_000;

/// The work of an attempt with one more witness variable, or of one at a deadlock.
const SHORT_WORK: u64 = 10_000_000;
/// The work of a proof by induction. It gets a fifth of that if the backward search was the more promising method.
const INDUCTION_WORK: u64 = 100_000_000;

/// The number of steps of the long walks, in all instances together.
const LONG_WALK: usize = 200_000;

/// The size of the largest instances that the long walks open.
const LONG_WALK_SIZE: usize = 5;

/// The number of ignored guards after which an attempt ends, because it probably lacks a witness variable.
const MAX_GHOSTS: usize = 12;

/// The number of properties that get an attempt of their own.
const MAX_SEPARATE: usize = 20;

/// The width that clauses may always have.
const WIDTH: usize = 4;

/// The greatest width that a counter may cause.
const COUNTER_WIDTH: usize = 8;

/// Whether a property is an invariant that says that some element exists.
fn is_existential(property: &Property<'_>) -> bool {
    property.is_invariant()
        && property.goal.condition.subformulas().any(|part| matches!(part, Formula::Forall(..)))
}

/// The attempts for all properties.
pub(crate) struct Strategy<'a> {
    pub(crate) search: Search<'a>,
    /// The result of each property so far. A failure is the most informative one.
    pub(crate) endings: Vec<Option<Ending>>,
    /// The diagnosis of each property that has stayed open.
    pub(crate) diagnoses: Vec<Option<Diagnosis>>,
    /// The steps whose guards have been ignored to produce a ghost that mattered.
    blocked: Vec<StepId>,
    /// Whether to try the properties that are not wanted themselves.
    needs_lemmas: bool,
    /// The number of undecided invariants when induction was last tried, or ruled out.
    inferred: Option<usize>,
    depth: Depth,
}

impl<'a> Strategy<'a> {
    pub(crate) fn new(search: Search<'a>, depth: Depth) -> Self {
        Strategy {
            endings: vec![None; search.properties.len()],
            diagnoses: vec![None; search.properties.len()],
            search,
            blocked: Vec::new(),
            needs_lemmas: false,
            inferred: None,
            depth,
        }
    }

    /// Makes all attempts, until every property is decided.
    pub(crate) fn run(&mut self) -> Result<(), Stop> {
        self.search.effort.allow(WORK);
        let prepared = self.prepare();
        let has_samples = self.search.effort.unless_spent(prepared)?.is_some();
        if matches!(self.depth, Depth::Written | Depth::Broad | Depth::Thorough) {
            induction::as_written(&mut self.search, &mut self.endings, self.depth)?;
        }
        if self.depth == Depth::Written {
            return Ok(());
        }
        // A threshold variable has no pre-image.
        let theory = &self.search.theory;
        let has_counts = theory
            .steps
            .iter()
            .flat_map(|step| step.formulas().chain([&step.enabled]))
            .chain([&theory.initial])
            .any(|formula| theory.has_threshold(formula));
        if has_samples && !has_counts {
            self.search_backward()?;
        }
        self.infer()
    }

    fn open_invariants(&self) -> usize {
        let all = self.search.properties.iter().zip(&self.endings);
        all.filter(|(property, ending)| property.is_invariant() && Ending::is_open(ending.as_ref())).count()
    }

    /// Tries to prove the open properties by induction, unless nothing has changed since the last time.
    fn infer(&mut self) -> Result<(), Stop> {
        let mut all = self.search.properties.iter().zip(&self.endings);
        let is_new = self.inferred != Some(self.open_invariants());
        if matches!(self.depth, Depth::Broad | Depth::Thorough)
            && is_new
            && all.any(|(property, ending)| property.is_wanted && Ending::is_open(ending.as_ref()))
        {
            let has_counts = self.search.theory.fields.iter().any(|field| field.is_threshold());
            let is_promising = has_counts || self.has_existential_lemma() || self.open_invariants() > 1;
            let work = if is_promising { INDUCTION_WORK } else { INDUCTION_WORK / 5 };
            let diagnoses = induction::infer(&mut self.search, &mut self.endings, work);
            if let Some(diagnoses) = self.search.effort.unless_spent(diagnoses)? {
                self.diagnoses = diagnoses;
            }
            self.inferred = Some(self.open_invariants());
        }
        self.search.effort.allow(WORK);
        Ok(())
    }

    fn has_existential_lemma(&self) -> bool {
        self.search.properties.iter().any(is_existential)
    }

    fn search_backward(&mut self) -> Result<(), Stop> {
        self.phase(Self::invariants)?;
        self.phase(Self::deadlocks)?;
        // The invariants that are only lemmas have not been tried yet if only deadlocks are wanted.
        if !self.open(true).is_empty() && self.endings.iter().any(Option::is_none) {
            self.needs_lemmas = true;
            self.phase(Self::invariants)?;
            self.phase(Self::deadlocks)?;
        }
        Ok(())
    }

    /// Runs some attempts. Running out of work between them ends only this phase.
    fn phase(&mut self, attempts: fn(&mut Self) -> Result<(), Stop>) -> Result<(), Stop> {
        self.search.effort.allow(WORK);
        match attempts(self) {
            Err(Stop::Work) => self.search.effort.budget.check(),
            other => other,
        }
    }

    /// Opens the first instances, and chooses the relations that clauses may use.
    fn prepare(&mut self) -> Result<(), Stop> {
        let Search { theory, samples, effort, properties, relations, .. } = &mut self.search;
        let conditions = theory.steps.iter().flat_map(|step| step.formulas()).chain([&theory.initial]);
        let thresholds = theory.fields.indices().filter(|field| theory.fields[*field].is_threshold());
        let counted =
            thresholds.flat_map(|field| &theory.threshold(field).counts).map(|count| &count.condition);
        let tested = conditions
            .chain(counted)
            .chain(properties.iter().map(|it| &it.goal.condition))
            .flat_map(|formula| formula.atoms());
        let is_relation = |field: &FieldId| theory.fields[*field].is_topological();
        *relations = tested.map(|atom| atom.field).filter(is_relation).sorted().dedup().collect();
        if self.depth == Depth::Written && relations.is_empty() {
            return Ok(());
        }
        let is_link = |field: &FieldId| {
            matches!(theory.fields[*field].meaning, Meaning::Bound(_))
                && theory.fields[*field].arguments.len() > 1
        };
        let has_links = relations.iter().any(is_link);
        let smallest = samples.size + 1;
        let size = |count: usize| {
            if !has_links {
                (smallest + 1).max(3)
            } else if count <= 5 {
                (smallest + 3).max(6)
            } else {
                5
            }
        };
        while samples.size < size(samples.instances.len()) && samples.grow(effort)? {}
        if samples.instances.iter().all(|instance| instance.count() == 0) {
            return Err(Stop::Work);
        }
        // Of the transitive relations, add those that tell more than the earlier ones in the open instances.
        let theory = &*theory;
        let samples = &*samples;
        let extension = |field: FieldId| {
            let pairs = samples.instances.iter().enumerate().flat_map(|(position, own)| {
                let holds = move |pair: &Vec<u8>| {
                    Literal::new(theory, field, pair, TRUE)
                        .is_ok_and(|it| own.relation(theory, it) == Some(true))
                };
                (0..own.net.components().len() as u8)
                    .permutations(2)
                    .filter(holds)
                    .map(move |pair| (position, pair))
            });
            pairs.collect_vec()
        };
        let left = extension(theory.left);
        let closures = theory.fields.enumerate().filter_map(|(id, field)| match field.meaning {
            Meaning::Tree(Relation::Above) => Some(id),
            Meaning::Closure(link) if relations.contains(&link) => Some(id),
            _ => None,
        });
        let is_partial =
            |field: &FieldId| has_links && (1..left.len() * 9 / 10).contains(&extension(*field).len());
        let links = relations.iter().copied().filter(is_link).map(extension).collect_vec();
        let partial = closures
            .filter(is_partial)
            .filter(|it| !links.contains(&extension(*it)))
            .unique_by(|it| extension(*it))
            .collect_vec();
        relations.extend(if partial.is_empty() && has_links { vec![theory.left] } else { partial });
        *relations = relations.iter().copied().unique().collect();
        Ok(())
    }

    /// Returns the undecided deadlocks, or the other undecided properties, unless none of them is wanted.
    fn open(&self, is_deadlock: bool) -> Vec<usize> {
        let is_open = |(position, ending): &(usize, &Option<Ending>)| {
            let goal = &self.search.properties[*position].goal;
            Ending::is_open(ending.as_ref())
                && goal.is_deadlock == is_deadlock
                && !self.search.theory.has_threshold(&goal.condition)
        };
        let open =
            self.endings.iter().enumerate().filter(is_open).map(|(position, _)| position).collect_vec();
        let is_wanted =
            self.needs_lemmas || open.iter().any(|position| self.search.properties[*position].is_wanted);
        if is_wanted { open } else { Vec::new() }
    }

    /// Makes one attempt for the open properties, and returns their obstacles.
    fn attempt(&mut self, is_deadlock: bool, attempt: &Attempt) -> Result<Vec<Obstacle>, Stop> {
        self.attempt_for(&self.open(is_deadlock), attempt)
    }

    fn attempt_for(&mut self, open: &[usize], attempt: &Attempt) -> Result<Vec<Obstacle>, Stop> {
        let mut obstacles = Vec::new();
        if open.is_empty() {
            return Ok(obstacles);
        }
        for (position, ending) in self.search.attempt(open, attempt.clone())? {
            let Ending::Failed(obstacle) = &ending else {
                self.endings[position] = Some(ending);
                continue;
            };
            obstacles.push(obstacle.clone());
            self.blocked.extend(if let Obstacle::Blocked(steps) = obstacle { &steps[..] } else { &[] });
            self.endings[position].get_or_insert(ending);
        }
        Ok(obstacles)
    }

    /// Returns the width at which clauses count as growing without end.
    fn max_width(&self) -> Result<usize, Stop> {
        let Search { theory, properties, samples, .. } = &self.search;
        let Translation { protocol, sources, .. } = samples.translation;
        let counters = theory.steps.iter().flat_map(|step| &step.updates).filter(|(field, update)| {
            theory.fields[**field].arguments.is_empty()
                && matches!(protocol.variables[sources[*field].variable].ty.domain, Domain::Range { .. })
                && update.parts().any(|it| matches!(it, Update::Table(atom, _) if atom.field == **field))
        });
        let mut width = counters
            .map(|(field, _)| theory.fields[*field].range.all().count_ones() as usize)
            .fold(WIDTH, usize::max)
            .min(COUNTER_WIDTH);
        for property in *properties {
            let regions = self.search.expander().satisfying(&Cube::default(), &property.goal.condition)?;
            width = regions.iter().map(|region| region.cube.width(theory) + 1).fold(width, usize::max);
        }
        Ok(width)
    }

    /// Returns the witness variables for the universal formulas of some steps, and of the open properties.
    fn blockers(&mut self, steps: &[StepId]) -> Result<Vec<FieldId>, Stop> {
        let open = self.open(false);
        let Search { theory, effort, properties, relations, .. } = &mut self.search;
        let guards = steps
            .iter()
            .map(|step| (theory.steps[*step].enabled.clone(), theory.steps[*step].parameters.clone()));
        let goals = open.iter().map(|position| (properties[*position].goal.condition.clone(), Vec::new()));
        let mut all = Vec::new();
        for (formula, scope) in goals.chain(guards).collect_vec() {
            all.extend(
                witnesses::blockers(theory, effort, &formula, &scope)?
                    .into_iter()
                    .map(|blocker| blocker.witness),
            );
        }
        let is_transitive = |field: &&FieldId| {
            matches!(theory.fields[**field].meaning, Meaning::Tree(Relation::Above) | Meaning::Closure(_))
        };
        let is_link = |field: &&FieldId| {
            matches!(theory.fields[**field].meaning, Meaning::Bound(_))
                && theory.fields[**field].arguments.len() == 2
        };
        let pairs =
            relations.iter().filter(is_link).cartesian_product(relations.iter().filter(is_transitive));
        for (link, above) in pairs.filter(|_| !all.is_empty() || !steps.is_empty()).collect_vec() {
            all.extend(witnesses::ways(theory, effort, *link, *above)?);
        }
        Ok(all.into_iter().unique().collect())
    }

    /// Repeats an attempt while ghosts suggest further witness variables. Returns the last obstacles.
    fn with_blockers(&mut self, attempt: &mut Attempt) -> Result<Vec<Obstacle>, Stop> {
        attempt.max_ghosts = Some(MAX_GHOSTS);
        loop {
            let obstacles = self.attempt(false, attempt)?;
            if obstacles.is_empty() {
                return Ok(obstacles);
            }
            let is_haunted = self.search.is_haunted();
            // The last of these is the step whose guard was ignored most often.
            let counts = self.search.forced.iter().copied().sorted().dedup_with_count();
            let mut suspects = counts.filter(|_| is_haunted).sorted().map(|(_, step)| step).collect_vec();
            let is_known =
                |blockers: &[FieldId]| blockers.iter().all(|witness| attempt.witnesses.contains(witness));
            let mut blockers = self.blockers(&self.blocked.clone())?;
            while let Some(step) = suspects.pop().filter(|_| is_known(&blockers)) {
                self.blocked.push(step);
                blockers = self.blockers(&self.blocked.clone())?;
            }
            match is_known(&blockers) {
                true if is_haunted => attempt.max_ghosts = None,
                true => return Ok(obstacles),
                false => attempt.witnesses = blockers,
            }
        }
    }

    fn walk(&mut self) -> Result<(), Stop> {
        let Search { samples, effort, .. } = &mut self.search;
        while samples.size < LONG_WALK_SIZE && samples.grow(effort)? {}
        let steps = LONG_WALK / samples.instances.len();
        effort.allow(2 * WORK);
        samples.explore(|_| steps, effort)
    }

    /// Tries to prove the properties other than deadlocks.
    fn invariants(&mut self) -> Result<(), Stop> {
        if self.open(false).is_empty() {
            return Ok(());
        }
        let witnesses = self.blockers(&[])?;
        let max_width = self.max_width()?;
        let first = Attempt { witnesses, max_guesses: 700, max_work: WORK, max_width, ..Attempt::default() };
        if matches!(self.depth, Depth::Quick | Depth::Broad) {
            self.with_blockers(&mut Attempt { max_work: 2 * SHORT_WORK, ..first.clone() })?;
            return self
                .attempt(false, &Attempt { max_width: 2, is_bounded: true, max_work: SHORT_WORK, ..first })
                .map(drop);
        }
        if self.depth == Depth::Thorough && self.has_existential_lemma() {
            // The witness variables of such lemmas make the search slow, so induction comes before a long one.
            let mut universal = self.open(false);
            universal.retain(|position| !is_existential(&self.search.properties[*position]));
            self.attempt_for(
                &universal,
                &Attempt { witnesses: Vec::new(), max_work: SHORT_WORK, ..first.clone() },
            )?;
            self.with_blockers(&mut Attempt { max_work: SHORT_WORK / 4, ..first.clone() })?;
            if !self.open(false).is_empty() {
                self.infer()?;
            }
        }
        let mut second = first.clone();
        let obstacles = self.with_blockers(&mut second)?;
        let is_hard = obstacles.iter().any(|obstacle| matches!(obstacle, Obstacle::Effort));
        // The later attempts rarely help with this, and take long.
        if obstacles.iter().any(|obstacle| matches!(obstacle, Obstacle::Start)) {
            self.infer()?;
            if self.open(false).is_empty() {
                return Ok(());
            }
        }
        // A model with a bug is about to change, so its other properties are not worth a long search.
        if is_hard && self.endings.iter().any(|ending| matches!(ending, Some(Ending::Violated(_)))) {
            self.inferred = Some(self.open_invariants());
            return Ok(());
        } else if is_hard {
            self.walk()?;
            second = Attempt { max_guesses: 3_000, max_work: 4 * WORK, ..second };
            self.with_blockers(&mut second)?;
        }
        // A hard property must not take the effort that an easy one needs.
        let open = self.open(false);
        for &position in open.iter().take(MAX_SEPARATE).filter(|_| open.len() > 1) {
            self.attempt_for(
                &[position],
                &Attempt { witnesses: Vec::new(), max_work: SHORT_WORK, ..first.clone() },
            )?;
        }
        for max_width in [2, 3] {
            self.attempt(
                false,
                &Attempt { max_width, is_bounded: true, max_work: WORK / 4, ..first.clone() },
            )?;
        }
        let theory = &self.search.theory;
        let is_order = |field: &FieldId| {
            matches!(theory.fields[*field].meaning, Meaning::Tree(Relation::Left | Relation::Above))
        };
        let orders =
            [None].into_iter().chain(self.search.relations.iter().copied().filter(is_order).map(Some));
        let templates = witnesses::templates(self.search.samples.translation)
            .into_iter()
            .cartesian_product(orders.collect_vec());
        let end = self.search.effort.spent() + WORK / 3;
        for (base, (template, order)) in
            [first.witnesses, second.witnesses].into_iter().dedup().cartesian_product(templates)
        {
            if self.open(false).is_empty() || self.search.effort.spent() > end {
                break;
            }
            for own in template.witnesses(&mut self.search.theory, &self.search.effort, order)? {
                let witnesses = [&base[..], &own].concat();
                self.attempt(
                    false,
                    &Attempt {
                        witnesses,
                        max_guesses: 150,
                        max_work: SHORT_WORK,
                        max_width,
                        ..Attempt::default()
                    },
                )?;
            }
        }
        Ok(())
    }

    /// Tries to prove that there is no deadlock, with more and more witness variables.
    fn deadlocks(&mut self) -> Result<(), Stop> {
        if self.has_existential_lemma() && self.open_invariants() > 0 && !self.open(true).is_empty() {
            self.infer()?;
        }
        if self.open(true).is_empty() {
            return Ok(());
        }
        let blockers = self.blockers(&self.search.theory.steps.indices().collect_vec())?;
        let max_width = self.max_width()?;
        let Search { theory, effort, relations, .. } = &mut self.search;
        let links = relations
            .iter()
            .copied()
            .filter(|it| matches!(theory.fields[*it].meaning, Meaning::Bound(_)))
            .collect_vec();
        let structural =
            [witnesses::landmarks(theory, effort)?, witnesses::neighbors(theory, effort, &links)?].concat();
        let candidates = witnesses::candidates(theory, effort)?;
        for more in [Vec::new(), structural.clone(), candidates.clone(), [structural, candidates].concat()]
            .into_iter()
            .unique()
            .take(if matches!(self.depth, Depth::Quick | Depth::Broad) { 2 } else { usize::MAX })
        {
            let witnesses = [&blockers[..], &more].concat();
            self.attempt(
                true,
                &Attempt {
                    witnesses,
                    max_guesses: 500,
                    max_work: 5 * SHORT_WORK,
                    max_width,
                    ..Attempt::default()
                },
            )?;
        }
        Ok(())
    }
}
