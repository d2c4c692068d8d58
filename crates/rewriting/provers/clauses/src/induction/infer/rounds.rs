//! The course of inference: it opens instances, and then goes through rounds with richer and richer candidates. It
//! can pause between any two attempts at an obligation.

use std::collections::{BTreeMap, VecDeque};

use itertools::Itertools;
use log::info;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::{Formula, Update};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, Step};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_rules::tree::RewritingTree;

use super::chains::Chains;
use super::splits::Splits;
use super::{Agenda, Encoded, Prover, Stage};
use crate::cube::{Pattern, is_link, is_value_sort};
use crate::defined::is_defined;
use crate::induction::topology::topology_relations;
use crate::induction::views::{Template, Views};
use crate::induction::{Claims, Diagnosis, Endings, Source, Task, atoms, comparisons, instances};
use crate::journal::{INFERENCE, Journal};
use crate::samples::Samples;
use crate::search::{Ending, Search};
use crate::tuning::atoms::{INVARIANTS_SHARE, ROUND_WORK};
use crate::tuning::inference_walks::PATIENCE;
use crate::tuning::profiles::MAX_EARLY_COMMANDS;
use crate::tuning::templates::{
    LAST_MAX_ELEMENTS, LAST_MAX_LITERALS, MANY_INDICES, MAX_ELEMENTS, MAX_LITERALS,
};
use crate::witnesses;

/// The work for one instance, or for one attempt at an obligation. A round ends if an attempt needs more.
const TASK_WORK: u64 = 100_000_000;
/// The work for the instances that inference has not opened by the time of a diagnosis.
const DIAGNOSIS_WORK: u64 = 20_000_000;
/// The factor by which one instance may exceed the limits, once the first round has failed.
const RETRY_FACTOR: usize = 4;

/// The number of open properties that get a diagnosis.
const MAX_DIAGNOSES: usize = 20;

/// The next thing to do.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    Planning,
    Sampling,
    /// The first long walks are due in the instance at this position.
    Walking(usize),
    /// The round with the template at this position begins.
    Beginning(usize),
    Round(usize),
    Finished,
}

/// The work on the deadlocks, or on all other properties. Hard properties of one kind must not starve those of the other.
#[derive(Clone, Copy, Default)]
struct Account {
    spent: u64,
    /// The work that is left in the current round.
    left: u64,
}

/// The position of inference in its course, and its findings other than claims.
#[derive(Default)]
pub(super) struct Course {
    phase: Phase,
    /// The instances that remain to be opened.
    trees: VecDeque<RewritingTree>,
    /// Whether an instance with too many cases has had its second chance.
    has_retried: bool,
    templates: Vec<Template>,
    /// The work that each round of this pass gets.
    round_work: u64,
    deadlocks: Account,
    invariants: Account,
    /// The work on the obligations that each root relies on, by the position of its claim.
    spent: BTreeMap<usize, u64>,
    /// Whether a round of this pass has used up its work.
    needs_work: bool,
    /// The number of proofs by the backward search when the first round began.
    lemmas: usize,
    /// The number of sampled instances that have been considered for an encoding.
    pub(super) considered: usize,
    /// The work on obligations after which more samples are due.
    pub(super) until_walk: u64,
    pub(super) patience: u64,
    /// The obligation whose attempts have begun.
    agenda: Option<Agenda>,
    /// The attempts with least elements.
    pub(super) chains: Chains,
    pub(super) splits: Splits,
    /// The candidates that were given up although no sample refutes them.
    pub(super) rejected: Vec<Pattern>,
    /// The relations that topology lemmas may use, and the same with their witness variables.
    pub(super) relations: Vec<FieldId>,
    pub(super) topology: Vec<FieldId>,
}

impl Course {
    fn account(&mut self, is_deadlock: bool) -> &mut Account {
        if is_deadlock { &mut self.deadlocks } else { &mut self.invariants }
    }
}

/// The state of inference while it pauses.
pub(crate) struct Inferrer<'a> {
    /// Its samples. They are not those of the backward search, since an abstract sample is valid only for one kind
    /// of clauses.
    samples: Samples<'a>,
    claims: Claims,
    encoded: Vec<Encoded>,
    views: Views,
    course: Course,
}

/// Returns the number of properties that the backward search has proved with at least one clause.
fn backward_proofs(endings: &Endings) -> usize {
    let proofs = endings.iter().filter(|ending| {
        matches!(ending, Some(Ending::Proved(proof)) if proof.induction.is_none() && !proof.clauses.is_empty())
    });
    proofs.count()
}

impl<'a> Inferrer<'a> {
    pub(crate) fn new(search: &Search<'a>, endings: &Endings) -> Self {
        Self::with_samples(search.samples.clone(), search, endings)
    }

    /// Like [`Inferrer::new`], with other samples than those of `search`.
    fn with_samples(mut samples: Samples<'a>, search: &Search<'a>, endings: &Endings) -> Self {
        samples.forget_abstract_samples();
        Inferrer {
            samples,
            claims: Claims::new(search, endings),
            encoded: Vec::new(),
            views: Views::default(),
            course: Course {
                patience: PATIENCE,
                round_work: ROUND_WORK,
                relations: topology_relations(search),
                ..Course::default()
            },
        }
    }

    /// Returns a copy with the same samples, templates and candidates, but without any work on their obligations.
    pub(crate) fn copy(&self, search: &Search<'a>, endings: &Endings) -> Self {
        let mut copy = Self::with_samples(self.samples.clone(), search, endings);
        for (_, lemma) in self.claims.lemmas() {
            if let Source::Candidate(cube, pattern) = &lemma.source {
                let source = Source::Candidate(cube.clone(), pattern.clone());
                copy.claims.add_lemma(search, source, lemma.formula.clone());
            }
        }

        copy.course.phase = self.course.phase;
        copy.course.trees.clone_from(&self.course.trees);
        copy.course.templates.clone_from(&self.course.templates);
        copy.course.rejected.clone_from(&self.course.rejected);
        copy
    }

    pub(crate) fn samples(&self) -> &Samples<'a> {
        &self.samples
    }

    /// Whether all rounds have ended, and the backward search has proved no lemma since they began.
    pub(crate) fn is_finished(&self, endings: &Endings) -> bool {
        self.course.phase == Phase::Finished && self.course.lemmas == backward_proofs(endings)
    }

    /// Runs `task` with the samples of inference in place of those of `search`.
    fn with_prover<T>(
        &mut self,
        search: &mut Search<'a>,
        endings: &mut Endings,
        task: impl FnOnce(&mut Prover<'_, 'a>) -> T,
    ) -> T {
        let Inferrer { samples, claims, encoded, views, course } = self;
        std::mem::swap(&mut search.samples, samples);
        let mut prover = Prover { search, endings, claims, encoded, views, course };
        prover.catch_up();
        let result = task(&mut prover);
        std::mem::swap(&mut search.samples, samples);
        result
    }

    /// Goes on until inference is finished or must pause.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub(crate) fn resume(
        &mut self,
        search: &mut Search<'a>,
        endings: &mut Endings,
        journal: &mut Journal,
    ) -> Result<(), Stop> {
        if self.course.phase == Phase::Finished {
            self.course.phase = Phase::Beginning(0);
        }
        let ran = self.with_prover(search, endings, |prover| prover.run());

        // An easy property need not wait for the end of the round. The end of a turn must leave no trace, though.
        if ran.is_err() || search.effort.is_pause_due() {
            self.claims.conclude(search, endings);
        }
        journal.record(INFERENCE, self.course.phase == Phase::Finished, search, endings);
        ran
    }

    /// Returns the diagnosis of each open property that is wanted.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub(crate) fn diagnose(
        &mut self,
        search: &mut Search<'a>,
        endings: &mut Endings,
    ) -> Result<Vec<Option<Diagnosis>>, Stop> {
        self.with_prover(search, endings, |prover| prover.diagnoses())
    }

    /// Like [`Inferrer::diagnose`], for a [copy](Inferrer::copy), whose instances are not encoded yet.
    ///
    /// # Errors
    /// The allowance or the budget is exhausted.
    pub(crate) fn preview(
        mut self,
        search: &mut Search<'a>,
        endings: &mut Endings,
    ) -> Result<Vec<Option<Diagnosis>>, Stop> {
        self.with_prover(search, endings, |prover| {
            prover.encode_with_half()?;
            prover.diagnoses()
        })
    }
}

impl Prover<'_, '_> {
    /// Encodes instances with at most half of the allowance, and leaves the other half. The small instances may suffice if
    /// the work is too little for the large ones.
    fn encode_with_half(&mut self) -> Result<(), Stop> {
        let work = self.search.effort.left() / 2;
        self.search.effort.allow(work);
        let encoded = self.encode_instances();
        self.search.effort.unless_spent(encoded)?;
        self.search.effort.allow(work);
        Ok(())
    }

    /// Takes note of the results of other methods.
    fn catch_up(&mut self) {
        self.claims.import_clauses(self.search);
        let wanted = self.search.wanted(self.endings);
        for position in 0..self.claims.all.len() {
            let claim = &mut self.claims.all[position];
            if claim.is_dropped {
                continue;
            }
            let Some(property) = claim.property() else { continue };
            if matches!(self.endings[property], Some(Ending::Violated(_))) {
                self.claims.drop(position);
            } else if !claim.is_lemma() && !wanted.contains(&property) {
                claim.is_dropped = true;
                let needed = self.claims.support(self.claims.roots());
                self.course.agenda.take_if(|agenda| !needed.contains(&agenda.task.claim));
            }
        }
    }

    fn run(&mut self) -> Result<(), Stop> {
        while self.course.phase != Phase::Finished && !self.search.effort.must_pause() {
            self.search.effort.allow(TASK_WORK);
            let proceeded = self.proceed();
            self.search.effort.unless_spent(proceeded)?;
        }
        Ok(())
    }

    /// Does the next thing. The phase moves on first, so that a task that runs out of work is not repeated.
    fn proceed(&mut self) -> Result<(), Stop> {
        match self.course.phase {
            Phase::Planning => {
                self.course.phase = Phase::Sampling;
                self.plan()
            }
            Phase::Sampling => self.sample_next(),
            Phase::Walking(instance) if instance < self.search.samples.instances.len() => {
                self.course.phase = Phase::Walking(instance + 1);
                self.walk_in(instance)
            }
            Phase::Walking(_) => self.begin_round(0),
            Phase::Beginning(round) => self.begin_round(round),
            Phase::Round(round) => {
                self.course.phase = Phase::Beginning(round + 1);
                if self.take_obligation()? {
                    self.course.phase = Phase::Round(round);
                }
                Ok(())
            }
            Phase::Finished => Ok(()),
        }
    }

    /// Chooses the instances and the templates.
    fn plan(&mut self) -> Result<(), Stop> {
        self.course.trees = instances::trees(self.search)?.into();

        let Search { theory, effort, .. } = &mut *self.search;
        let witnesses = witnesses::topological(theory, effort, &self.course.relations)?;
        self.course.topology = [&self.course.relations[..], &witnesses].concat();

        self.course.templates = self.templates();
        Ok(())
    }

    /// Returns the template of each round.
    fn templates(&mut self) -> Vec<Template> {
        let model = &self.search.samples.translation.theory;
        let mut ordered = instances::ordered_sorts(self.search);
        let atoms = atoms::propose(self.search, &ordered);

        // The paths of a line or a ring are described by position.
        let relations = &self.search.relations;
        let is_linear = relations.iter().any(|field| is_link(model, *field))
            && relations.iter().all(|field| {
                *field == model.left || matches!(model.fields[*field].meaning, Meaning::Bound(_))
            });
        if ordered.is_empty() || is_linear && ordered.iter().all(|sort| is_value_sort(model, *sort)) {
            ordered.extend(model.sorts.indices());
        }

        let mut fields = Vec::new();
        for (id, field) in model.fields.enumerate() {
            if matches!(field.meaning, Meaning::Variable { .. } | Meaning::Less) && !self.is_unread(id) {
                fields.push(id);
            }
        }
        let has_many_indices =
            fields.iter().any(|field| model.fields[*field].arguments.len() >= MANY_INDICES);
        let fields = [atoms.used_cells, fields, self.search.relations.clone()].concat();

        let first = Template {
            fields,
            derived: atoms.first,
            ordered,
            max_elements: MAX_ELEMENTS + usize::from(has_many_indices),
            max_literals: MAX_LITERALS,
        };
        let mut templates = vec![
            first.clone(),
            Template { derived: atoms.existential, ..first.clone() },
            Template { derived: atoms.tests, ..first.clone() },
            Template { derived: atoms.all, ..first.clone() },
            Template { max_elements: LAST_MAX_ELEMENTS, max_literals: LAST_MAX_LITERALS, ..first },
        ];

        templates.dedup();
        if !self.search.has_candidates {
            templates.truncate(1);
        }
        templates
    }

    /// Whether a field is a constant reference of each component, which no step and no property reads.
    fn is_unread(&self, field: FieldId) -> bool {
        let model = &self.search.samples.translation.theory;
        let declared = &model.fields[field];
        if !comparisons::is_constant(model, field)
            || declared.range.sort().is_none()
            || declared.arguments.is_empty()
        {
            return false;
        }

        let conditions = self.search.properties.iter().map(|property| &property.goal.condition);
        let mut tested =
            model.steps.iter().flat_map(Step::formulas).chain(conditions).flat_map(Formula::atoms);
        let mut updates = model.steps.iter().flat_map(|step| step.updates.values()).flat_map(Update::parts);
        !tested.any(|atom| atom.field == field) && !updates.any(|update| matches!(update, Update::Copy(atom) | Update::Target(_, atom, _) if atom.field == field))
    }

    /// Opens the next small instance, if there is one.
    fn sample_next(&mut self) -> Result<(), Stop> {
        let is_small =
            |tree: &RewritingTree| instances::commands(&self.search.theory, tree) <= MAX_EARLY_COMMANDS;
        let Some(tree) =
            self.course.trees.iter().position(is_small).and_then(|next| self.course.trees.remove(next))
        else {
            self.course.phase = Phase::Walking(0);
            return self.encode_instances();
        };
        self.open(&tree)
    }

    fn open(&mut self, tree: &RewritingTree) -> Result<(), Stop> {
        self.search.samples.open(tree, &self.search.effort)?;
        self.purge();
        self.encode_instances()
    }

    /// Records the results of the last round, and begins the next one if there is any.
    fn begin_round(&mut self, round: usize) -> Result<(), Stop> {
        self.course.phase = Phase::Finished;
        if round == 0 {
            self.course.lemmas = backward_proofs(self.endings);
        }
        self.claims.conclude(self.search, self.endings);
        if self.search.wanted(self.endings).is_empty() {
            return Ok(());
        }

        if round > 0
            && let Some(tree) = self.course.trees.pop_front()
        {
            self.course.phase = Phase::Beginning(round);
            return self.open(&tree);
        }

        if round > 0 && !std::mem::replace(&mut self.course.has_retried, true) {
            self.course.phase = Phase::Beginning(round);
            self.search.effort.allow(RETRY_FACTOR as u64 * TASK_WORK);
            self.search.samples.open_refused(RETRY_FACTOR, &self.search.effort)?;
            self.purge();
            return self.encode_instances();
        }

        // The properties get another chance. The candidates that have survived are kept.
        if let Some(template) = self.course.templates.get(round) {
            let Template { derived, max_literals, .. } = template;
            info!(
                "inference: round {round} has {} defined atoms, and up to {max_literals} literals",
                derived.len()
            );

            self.course.phase = Phase::Round(round);
            self.course.deadlocks.left = self.course.round_work;
            self.course.invariants.left = self.course.round_work;
            self.search.samples.forget_abstract_samples();
            *self.views = Views::new(template.clone());
            self.course.splits = Splits::default();
            for claim in self.claims.all.iter_mut().filter(|claim| claim.property().is_some()) {
                claim.is_dropped = false;
            }
            self.catch_up();
        } else if std::mem::take(&mut self.course.needs_work) {
            self.course.round_work *= 2;
            self.course.phase = Phase::Beginning(0);
        }
        self.find_violations()
    }

    /// Returns the next open obligation, for the kind of properties that is behind its share.
    fn next_agenda(&mut self) -> Option<Agenda> {
        let are_deadlocks_behind =
            INVARIANTS_SHARE * self.course.deadlocks.spent <= self.course.invariants.spent;
        for is_for_deadlock in [are_deadlocks_behind, !are_deadlocks_behind] {
            let is_of_kind =
                |property: usize| self.search.properties[property].goal.is_deadlock == is_for_deadlock;
            let mut roots = self.claims.roots().collect_vec();
            roots.retain(|root| self.claims.all[*root].property().is_some_and(is_of_kind));

            let Some((root, task)) = self.neediest(&roots) else { continue };
            if self.course.account(is_for_deadlock).left > 0 {
                return Some(Agenda { task, root, is_for_deadlock, stages: [Stage::Brief].into(), work: 0 });
            }
            self.course.needs_work = true;
        }
        None
    }

    /// Returns the one of `roots` that is furthest behind its share of the work, and its first open obligation. All have the
    /// same share, except that `fault` has as much as all others together, since every other proof needs it.
    fn neediest(&self, roots: &[usize]) -> Option<(usize, Task)> {
        let others = roots.len().saturating_sub(1).max(1) as u64;
        let used = |root: usize| {
            let spent = self.course.spent.get(&root).copied().unwrap_or(0);
            let property = self.claims.all[root].property().expect("a root is about a property");
            let is_fault = matches!(self.search.properties[property].source, SafetyGoal::Fault);
            if is_fault { spent / others } else { spent }
        };

        for root in roots.iter().copied().sorted_by_key(|root| used(*root)) {
            if let Some(task) = self.claims.task(&self.claims.support([root])) {
                return Some((root, task));
            }
        }
        None
    }

    /// Works on an obligation that a wanted property relies on. Returns whether there is one.
    fn take_obligation(&mut self) -> Result<bool, Stop> {
        let before = self.search.effort.spent();
        let mut agenda = match self.course.agenda.take() {
            Some(agenda) if !self.claims.all[agenda.task.claim].is_dropped => agenda,
            _ => {
                let Some(agenda) = self.next_agenda() else {
                    return Ok(false);
                };
                self.search.effort.spend(100 * self.claims.all.len())?;
                agenda
            }
        };

        let has_progressed = self.work_on(&mut agenda);
        agenda.work += self.search.effort.spent() - before;

        let claim = &self.claims.all[agenda.task.claim];
        let outcome = match has_progressed {
            Ok(false) => {
                self.course.agenda = Some(agenda);
                return Ok(true);
            }
            Ok(true) if claim.is_dropped => "fails",
            Ok(true) if claim.is_open(agenda.task.position) => "needs other lemmas",
            Ok(true) => "proved",
            Err(_) => "out of work",
        };
        self.claims.log(self.search, INFERENCE, agenda.task, outcome, agenda.work);
        has_progressed?;

        *self.course.spent.entry(agenda.root).or_default() += agenda.work;

        // A round goes on while it refutes obligations.
        let account = self.course.account(agenda.is_for_deadlock);
        account.spent += agenda.work;
        if self.claims.all[agenda.task.claim].is_open(agenda.task.position) {
            account.left = account.left.saturating_sub(agenda.work);
        }
        self.course.until_walk = self.course.until_walk.saturating_sub(agenda.work);
        if self.course.until_walk == 0 {
            self.walk()?;
            self.find_violations()?;
        }
        Ok(true)
    }

    fn diagnoses(&mut self) -> Result<Vec<Option<Diagnosis>>, Stop> {
        self.search.effort.allow(DIAGNOSIS_WORK);
        while matches!(self.course.phase, Phase::Planning | Phase::Sampling | Phase::Walking(_)) {
            let proceeded = self.proceed();
            if self.search.effort.unless_spent(proceeded)?.is_none() {
                break;
            }
        }

        // A diagnosis has views of its own, and inference may go on after it.
        let mut diagnoses = vec![None; self.endings.len()];
        let Some(mut template) = self.course.templates.first().cloned() else { return Ok(diagnoses) };
        template.derived.retain(|derived| !is_defined(&self.search.theory, derived.field));
        let views = std::mem::take(self.views);
        for position in self.search.wanted(self.endings).into_iter().take(MAX_DIAGNOSES) {
            let diagnosis = self.diagnose(position, &template);
            diagnoses[position] = self.search.effort.unless_spent(diagnosis)?.flatten();
        }
        *self.views = views;
        Ok(diagnoses)
    }
}
