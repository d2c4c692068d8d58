//! The samples of one instance, and their construction. `walks`, `outliers` and `swarm` find more by random walks.

mod abstract_samples;
pub(super) mod assignment;
mod outliers;
mod steps;
mod swarm;
pub(super) mod walks;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::rc::Rc;

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_explicit::interpreter::Scratch;
use paramcheck_explicit::novelty::Combinations;
use paramcheck_explicit::system::{Action, Packed, State as _};
use paramcheck_program::command::Effect;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_logic::formula::{Mask, TRUE};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, SortId, StepId, Theory};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId, State};
use paramcheck_rewriting_protocol::model::{ActionId, Domain, NONE, Relation};
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter, Origin, UNIT, UNSET};
use paramcheck_rewriting_protocol::temporal::Label;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_translation::theory::{Source, Translation};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::unfold_within;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};

use super::matching::WitnessColumn;
use crate::cube::{Cube, Element, ElementSet, Elements, Literal, OTHER, Place, bits, set_of, target};
use crate::effort::Effort;
use crate::tuning::novelty::MAX_WORDS;

/// The maximum number of transitions of an instance's architecture.
const MAX_TRANSITIONS: usize = 100_000;

/// The maximum number of successors of one state that are listed.
const MAX_SUCCESSORS: usize = 400;

/// The maximum number of values of one variable that a draw tries.
const MAX_OPTIONS: usize = 1_024;

/// The work of one step of a walk, in addition to one unit per slot and per command.
const STEP_COST: usize = 50;

/// The work between two budget checks of the interpreter.
const INTERPRETER_CHECK_COST: u64 = 20_000;

/// The same for grounding.
const GROUNDING_CHECK_COST: usize = 1_700;

define_index! {
    /// A sample of one instance. Sample 0 is a placeholder.
    pub(crate) struct SampleId;
}

impl SampleId {
    pub(super) fn at(word: usize, bit: Element) -> SampleId {
        SampleId::new(64 * word + usize::from(bit))
    }
}

/// A state. An abstract sample also has the components that are present.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Sample {
    state: Packed,
    abstracted_to: Option<ElementSet>,
    /// The references that an abstract sample has in place of some [constants](Content::Constant), by their first
    /// column. A cube or a solver may know too little about the numbers to agree with the instance.
    altered: BTreeMap<usize, i64>,
}

/// The way in which a sample was found.
#[derive(Clone, Copy, Default)]
pub(super) struct Parent {
    /// The previous sample, and the command that fired in it.
    from: Option<(SampleId, Action)>,
    /// The step whose guard was ignored.
    forced: Option<StepId>,
}

/// The origin of the value of a place.
#[derive(Clone, Copy)]
enum Content {
    Stored(SlotId),
    /// The [reference](Instance::fixed_number) that the place has in every reachable state.
    Constant(i64),
}

/// The storage of a place.
#[derive(Clone)]
pub(super) struct Slot {
    content: Content,
    /// The columns of its values.
    pub(super) columns: Range<usize>,
    /// The relation of its values to those of the variable.
    source: Rc<Source>,
    /// The opaque or ordered type.
    sort: Option<SortId>,
}

/// An instance with its samples. Its components are the elements of its places.
#[derive(Clone)]
pub(crate) struct Sampled {
    pub(crate) net: Rc<Net>,
    pub(crate) system: Rc<ProtocolSystem>,
    /// The components that each command names.
    named: Vec<ElementSet>,
    signature: Rc<Signature>,
    /// The sort of each component.
    pub(super) sorts: Vec<SortId>,
    /// For each sort, its components, or the ranks of the values that samples have.
    pub(crate) members: IndexVec<SortId, ElementSet>,
    /// The places at which a relation holds.
    pub(crate) relations: FxHashSet<Place>,
    pub(super) slots: IndexMap<Place, Slot, FxBuildHasher>,
    owners: IndexVec<SlotId, ElementSet>,
    /// The slots of the parameters.
    parameters: Vec<SlotId>,
    /// The values of the parameters that the assumptions allow, each followed by the sizes of the types.
    pub(crate) valuations: Vec<Vec<i64>>,
    /// For each valuation, the column of the samples that have it.
    pub(super) by_valuation: Vec<Vec<u64>>,
    pub(super) samples: IndexMap<Sample, Parent, FxBuildHasher>,
    pub(super) columns: Vec<Vec<u64>>,
    /// For each component, the column of the samples in which it is present.
    pub(super) present: Vec<Vec<u64>>,
    /// The columns of the samples that count, and of the abstract samples.
    pub(super) valid: Vec<u64>,
    pub(super) abstract_samples: Vec<u64>,
    pub(super) has_abstract_samples: bool,
    pub(super) witnesses: RefCell<FxHashMap<Place, WitnessColumn>>,
    /// The number of samples on which the clauses have been tested.
    pub(super) tested: usize,
    novelty: Combinations,
    /// The novel samples from which no walk has begun.
    novel: Vec<SampleId>,
    /// Whether drawing initial states has kept giving new ones.
    has_many_starts: bool,
    /// Whether some sample has had too many successors to list them.
    has_many_steps: bool,
    /// The number of steps of all walks.
    pub(crate) steps: usize,
    /// The reachable samples by the action that led to them. Initial states have `None`, like interactions.
    results: IndexMap<Option<ActionId>, Vec<SampleId>, FxBuildHasher>,
    scratch: Scratch,
    values: Vec<i64>,
}

fn pick<T: Clone>(all: &[T], random: &mut Random) -> Option<T> {
    all.get(random.below(all.len() as u64) as usize).cloned()
}

fn shuffle<T>(all: &mut [T], random: &mut Random) {
    (1..all.len()).for_each(|last| all.swap(last, random.below(last as u64 + 1) as usize));
}

/// Returns the components that a command names.
fn named_by(command: &Label) -> ElementSet {
    let first = command.participants.first().map(|participant| participant.component);
    set_of(command.arguments.iter().copied().chain(first).map(|component| component.index() as Element))
}

/// Returns the number of nodes of some effects.
fn size_of_effects(effects: &[Effect]) -> usize {
    let sizes = effects.iter().map(|effect| match effect {
        Effect::Set(_, value) => value.size(),
        Effect::If(condition, then, otherwise) => {
            condition.size() + size_of_effects(then) + size_of_effects(otherwise)
        }
    });
    sizes.sum()
}

fn or_stopped<T>(result: Result<T, NotBuilt>) -> Result<Option<T>, Stop> {
    if let Err(NotBuilt::Stopped(stop)) = result { Err(stop) } else { Ok(result.ok()) }
}

/// Returns the places of `instance` at which a relation holds. `whole` has its components.
fn relations(translation: &Translation<'_>, instance: &Instance<'_>, whole: &Cube) -> FxHashSet<Place> {
    let theory = &translation.theory;
    let net = instance.net;
    let mut relations = FxHashSet::default();
    let nodes = &net.tree().nodes;
    let bindings = net.bindings(&theory.architecture);
    let components =
        |place: Place| place.arguments().map(|element| ComponentId::new(element.into())).collect_vec();

    for (&relation, &field) in
        translation.relations.iter().filter(|(relation, _)| !matches!(relation, Relation::Link(_)))
    {
        relations.extend(
            whole
                .places(theory, field)
                .into_iter()
                .filter(|place| instance.holds(relation, &components(*place))),
        );
    }

    for (field, declared) in theory.fields.enumerate() {
        match &declared.meaning {
            Meaning::CreatedBy(head) => {
                let creator = |place: &Place| nodes[net.components()[components(*place)[0]].node].rule;
                relations.extend(
                    whole
                        .places(theory, field)
                        .into_iter()
                        .filter(|place| theory.architecture.rules[creator(place)].head == *head),
                );
            }
            Meaning::Bound(uses) => {
                for ((_, bound), (_, variables)) in nodes
                    .iter()
                    .zip(&bindings)
                    .cartesian_product(uses)
                    .filter(|((node, _), (rule, _))| node.rule == *rule)
                {
                    relations.insert(Place::new(
                        theory,
                        field,
                        variables.iter().map(|variable| bound[*variable].index() as Element),
                    ));
                }
            }
            _ => {}
        }
    }

    relations
}

impl Sampled {
    /// Prepares the instance of `tree`. It has no samples yet.
    pub(super) fn new(
        translation: &Translation<'_>,
        tree: &RewritingTree,
        signature: &Rc<Signature>,
        max_cases: usize,
        effort: &Effort,
    ) -> Result<Sampled, NotBuilt> {
        let theory = &translation.theory;
        let net = unfold_within(&theory.architecture, tree, MAX_TRANSITIONS)
            .ok_or(NotBuilt::TooLarge("transitions"))?;
        let mut instance = Instance::new(translation.protocol, &net, signature, &effort.budget)?;
        instance.max_cases = max_cases;

        // The commands show the cost of a success more precisely than the budget checks do.
        let meter = effort.budget.with_work(u64::MAX);
        let system = ProtocolSystem::without_initial_states(&instance, &meter);
        if system.is_err() {
            effort.count(GROUNDING_CHECK_COST * (u64::MAX - meter.work.left()) as usize);
        }
        let system = system?;

        for command in &system.program.commands {
            let guard: usize = command.guard.iter().map(|conjunct| conjunct.size()).sum();
            effort.spend(200 + 20 * (guard + size_of_effects(&command.effects)))?;
        }

        let sorts = net.components().iter().map(|component| SortId::new(component.component_type.index()));
        let whole = Cube { sorts: sorts.collect(), literals: Vec::new() };
        let mut slots: IndexMap<Place, Slot, _> = IndexMap::default();
        let mut count = 0;
        // The columns of opaque and ordered values come last, since they are not features.
        let is_value =
            |field: FieldId| theory.fields[field].range.sort().is_some_and(|sort| !theory.is_component(sort));
        let mut features = 0;
        for (&field, source) in
            translation.sources.iter().sorted_by_key(|(field, _)| (is_value(**field), **field))
        {
            let source = Rc::new(source.clone());
            let sort = theory.fields[field].range.sort();
            let columns = sort.map_or(theory.fields[field].range.all().count_ones() as usize, |sort| {
                if theory.is_component(sort) { tree.size() + 1 } else { MAX_ELEMENTS + 2 }
            });
            for place in whole.places(theory, field) {
                let mut arguments = place.arguments();
                let has_owner = translation.protocol.variables[source.variable].owner.is_some();
                let owner = if has_owner { arguments.next() } else { None };
                let indices = source
                    .indices
                    .iter()
                    .filter_map(|index| index.or_else(|| arguments.next().map(i64::from)))
                    .collect_vec();
                let owner = owner.map(|owner| ComponentId::new(owner.into()));
                let stored = instance.slot(source.variable, owner, &indices).map(Content::Stored);
                let constant = instance.fixed_number(source.variable, owner).map(Content::Constant);
                let content = stored.or(constant).expect("the place exists");
                let sort = sort.filter(|sort| !theory.is_component(*sort));
                slots.insert(
                    place,
                    Slot { content, columns: count..count + columns, source: Rc::clone(&source), sort },
                );
                count += columns;
                features += if sort.is_none() { columns } else { 0 };
            }
        }
        let mut owners: IndexVec<SlotId, ElementSet> = instance
            .slots
            .iter()
            .map(|slot| set_of(slot.owner.map(|owner| owner.index() as Element)))
            .collect();
        for (place, slot) in &slots {
            if let Content::Stored(id) = slot.content {
                owners[id] = set_of(place.arguments());
            }
        }
        let parameters = translation.protocol.parameters.variables.iter();
        let valuations =
            instance.parameter_values().iter().map(|values| instance.unknowns(values)).collect_vec();
        let mut sampled = Sampled {
            parameters: parameters.filter_map(|variable| instance.slot(*variable, None, &[])).collect(),
            by_valuation: vec![Vec::new(); valuations.len()],
            valuations,
            relations: relations(translation, &instance, &whole),
            members: theory.sorts.indices().map(|sort| set_of(whole.of_sort(sort))).collect(),
            sorts: whole.sorts.to_vec(),
            signature: Rc::clone(signature),
            samples: IndexMap::default(),
            columns: vec![Vec::new(); count],
            present: vec![Vec::new(); tree.size()],
            valid: Vec::new(),
            abstract_samples: Vec::new(),
            has_abstract_samples: false,
            witnesses: RefCell::default(),
            tested: 0,
            novelty: Combinations::new(features, MAX_WORDS),
            novel: Vec::new(),
            has_many_starts: false,
            has_many_steps: false,
            steps: 0,
            results: IndexMap::default(),
            scratch: Scratch::default(),
            values: Vec::new(),
            slots,
            owners,
            named: system.commands.iter().map(named_by).collect(),
            system: Rc::new(system),
            net: Rc::new(net),
        };
        let placeholder = Sample {
            state: Packed::zero(sampled.system.layout.words()),
            abstracted_to: Some(ElementSet::MAX),
            altered: BTreeMap::new(),
        };
        sampled.add(placeholder, Parent::default());
        sampled.forget_abstract_samples();
        Ok(sampled)
    }

    /// Lays out the instance for the reference semantics.
    pub(crate) fn instance<'a>(
        &'a self,
        translation: &Translation<'a>,
        effort: &Effort,
    ) -> Result<Instance<'a>, Stop> {
        effort.spend(20 * self.owners.len())?;
        or_stopped(Instance::new(translation.protocol, &self.net, &self.signature, &effort.budget))?
            .ok_or(Stop::Work)
    }

    fn sample(&self, id: SampleId) -> (&Sample, &Parent) {
        self.samples.get_index(id.index()).expect("samples are never removed")
    }

    /// Returns the sample for a successor of `from`.
    fn after(&self, from: SampleId, state: Packed, abstracted_to: Option<ElementSet>) -> Sample {
        Sample { state, abstracted_to, altered: self.sample(from).0.altered.clone() }
    }

    pub(crate) fn state(&self, id: SampleId) -> &Packed {
        &self.sample(id).0.state
    }

    pub(crate) fn is_abstract(&self, id: SampleId) -> bool {
        self.sample(id).0.abstracted_to.is_some()
    }

    /// Returns the number of components.
    pub(crate) fn size(&self) -> usize {
        self.sorts.len()
    }

    /// Returns the number of reachable samples.
    pub(crate) fn count(&self) -> usize {
        self.results.values().map(Vec::len).sum()
    }

    /// Returns the actions that have been enabled in a sample.
    pub(crate) fn enabled_actions(&self) -> impl Iterator<Item = ActionId> {
        let origins = self.system.enabled_so_far().map(|command| command.origin);
        origins.filter_map(|origin| if let Origin::Action(action) = origin { Some(action) } else { None })
    }

    fn ancestors(&self, id: SampleId) -> impl Iterator<Item = (SampleId, &Parent)> {
        std::iter::successors(Some(id), |id| Some(self.sample(*id).1.from?.0))
            .map(|id| (id, self.sample(id).1))
    }

    /// Returns the initial state and the commands that lead to a sample, each with its target.
    pub(crate) fn run(&self, id: SampleId) -> Vec<(Option<Action>, Packed)> {
        let mut run = self
            .ancestors(id)
            .map(|(id, parent)| (parent.from.map(|from| from.1), self.state(id).clone()))
            .collect_vec();
        run.reverse();
        run
    }

    /// Returns the steps that were forced on the way to an abstract sample.
    pub(crate) fn forced(&self, id: SampleId) -> Vec<StepId> {
        self.ancestors(id).filter_map(|(_, parent)| parent.forced).unique().collect()
    }

    pub(crate) fn forget_abstract_samples(&mut self) {
        self.valid
            .iter_mut()
            .zip(&self.abstract_samples)
            .for_each(|(valid, abstract_samples)| *valid &= !abstract_samples);
        self.has_abstract_samples = false;
    }

    /// Records that the clauses have been tested on all samples.
    pub(crate) fn set_tested(&mut self) {
        self.tested = self.samples.len();
    }

    /// Requests that the clauses are tested on a sample, even if they have been.
    pub(crate) fn retest(&mut self, id: SampleId) {
        self.tested = self.tested.min(id.index());
    }

    /// Whether no step is enabled in a sample, and none has a fault.
    pub(crate) fn is_dead(&self, id: SampleId) -> bool {
        self.system
            .expand(self.state(id), &mut Scratch::default(), &mut |_, _| ControlFlow::Break(()))
            .is_dead()
    }

    fn action(&self, command: Action) -> Option<ActionId> {
        if let Origin::Action(action) = self.system.commands[command as usize].origin {
            Some(action)
        } else {
            None
        }
    }

    /// Returns the components that a command names.
    fn named(&self, command: Action) -> ElementSet {
        self.named[command as usize]
    }

    fn add(&mut self, sample: Sample, parent: Parent) -> SampleId {
        let abstracted_to = sample.abstracted_to;
        let entry = self.samples.entry(sample);
        let id = SampleId::new(entry.index());
        let is_new = matches!(entry, indexmap::map::Entry::Vacant(_));
        let word = id.index() / 64;
        let bit = 1 << (id.index() % 64);
        entry.or_insert(parent);

        // A column has one bit for each sample, so every 64th sample needs a new word.
        if is_new && bit == 1 {
            self.columns
                .iter_mut()
                .chain(&mut self.present)
                .chain(&mut self.by_valuation)
                .chain([&mut self.valid, &mut self.abstract_samples])
                .for_each(|column| column.push(0));
        }

        if self.valid[word] & bit == 0 {
            // An abstract sample of an earlier attempt gets a new history. The old one could close a cycle.
            self.samples[id.index()] = parent;
            self.valid[word] |= bit;
            self.tested = self.tested.min(id.index());
        }
        self.has_abstract_samples |= abstracted_to.is_some();
        if !is_new {
            return id;
        }

        let (sample, _) = self.samples.last().expect("it has just been added");
        self.system.layout.unpack_values(sample.state.words(), &mut self.values);
        for (valuation, column) in self.valuations.iter().zip(&mut self.by_valuation) {
            if self.parameters.iter().zip(valuation).all(|(slot, value)| self.values[slot.index()] == *value)
            {
                column[word] |= bit;
            }
        }

        let mut features = Vec::with_capacity(self.slots.len());
        let mut changed = Vec::new();
        for slot in self.slots.values() {
            let value = match slot.content {
                Content::Stored(id) => self.values[id.index()],
                Content::Constant(reference) => {
                    *sample.altered.get(&slot.columns.start).unwrap_or(&reference)
                }
            };
            let position = match slot.source.values.is_empty() {
                true => ((value - NONE) as usize).min(slot.columns.len() - 1),
                false => slot.source.bit(value),
            };

            let feature = slot.columns.start + position;
            let from = parent.from.map(|(from, _)| from.index());
            self.columns[feature][word] |= bit;
            if slot.sort.is_none() {
                features.push(feature);
                changed.extend(
                    from.is_none_or(|from| self.columns[feature][from / 64] >> (from % 64) & 1 == 0)
                        .then_some(feature),
                );
            }
            if (1..=MAX_ELEMENTS).contains(&position)
                && let Some(sort) = slot.sort
            {
                self.members[sort] |= 1 << value;
            }
        }

        let present = self
            .present
            .iter_mut()
            .enumerate()
            .filter(|(element, _)| abstracted_to.is_none_or(|set| set >> element & 1 == 1));
        present.for_each(|(_, column)| column[word] |= bit);

        if abstracted_to.is_none()
            && (parent.from.is_none() || self.novelty.record(&features, &changed).is_some())
        {
            self.novel.push(id);
        }
        match abstracted_to {
            Some(_) => self.abstract_samples[word] |= bit,
            None => self
                .results
                .entry(parent.from.and_then(|(_, command)| self.action(command)))
                .or_default()
                .push(id),
        }
        id
    }

    /// Returns the components of each command that is enabled in a sample.
    pub(crate) fn movers(&mut self, id: SampleId, effort: &Effort) -> Vec<ElementSet> {
        let mut movers = Vec::new();
        for command in self.successors(id, effort).into_iter().map(|(command, _)| command).dedup() {
            let participants = self.system.commands[command as usize].participants.iter().take(2);
            let components = participants.map(|participant| participant.component.index() as Element);
            movers.push(self.named(command) | set_of(components));
        }
        movers
    }

    /// Adds the successors of a reachable sample by one action, or by the interactions.
    pub(crate) fn fire(&mut self, id: SampleId, action: Option<ActionId>, effort: &Effort) -> Vec<SampleId> {
        let mut successors = self.successors(id, effort);
        successors.retain(|(command, _)| self.action(*command) == action);
        let add = |(command, state)| {
            self.add(self.after(id, state, None), Parent { from: Some((id, command)), forced: None })
        };
        successors.into_iter().map(add).collect()
    }

    /// Fires `step` with these arguments in a sample, as if only the components `present` existed. Keeps the first
    /// result that `is_wanted`.
    pub(crate) fn force(
        &mut self,
        translation: &Translation<'_>,
        id: SampleId,
        step: StepId,
        arguments: &[Element],
        present: ElementSet,
        is_wanted: &dyn Fn(&Self, SampleId) -> bool,
    ) -> Option<SampleId> {
        let is_own = |command: &Action| {
            let actual = self.system.commands[*command as usize]
                .arguments
                .iter()
                .map(|component| component.index() as Element);
            let fits = translation.actions[step].is_none() || actual.eq(arguments.iter().copied());
            self.action(*command) == translation.actions[step] && fits && self.named(*command) & !present == 0
        };

        let mut targets = Vec::new();
        let commands = (0..self.system.commands.len() as Action).filter(is_own);
        // A conjunct about present components can also stem from a universal guard, if it is for an absent one.
        for (is_lax, command) in [false, true].into_iter().cartesian_product(commands) {
            let is_absent =
                |slots: &[SlotId]| slots.iter().any(|slot| is_lax || self.owners[*slot] & !present != 0);
            self.system.force(self.state(id), command, is_absent, &mut |target| {
                targets.push((command, target));
                if targets.len() < MAX_SUCCESSORS {
                    ControlFlow::Continue(())
                } else {
                    ControlFlow::Break(())
                }
            });
        }

        targets.into_iter().find_map(|(command, state)| {
            self.add_if(
                self.after(id, state, Some(present)),
                Parent { from: Some((id, command)), forced: Some(step) },
                is_wanted,
            )
        })
    }

    /// Adds a sample, and returns it if it `is_wanted`. Otherwise, a new abstract sample does not count.
    fn add_if(
        &mut self,
        sample: Sample,
        parent: Parent,
        is_wanted: &dyn Fn(&Self, SampleId) -> bool,
    ) -> Option<SampleId> {
        let was_valid =
            self.samples.get_index_of(&sample).is_some_and(|at| self.valid[at / 64] >> (at % 64) & 1 == 1);
        let id = self.add(sample, parent);
        if is_wanted(self, id) {
            return Some(id);
        } else if self.is_abstract(id) && !was_valid {
            self.valid[id.index() / 64] &= !(1 << (id.index() % 64));
        }
        None
    }

    /// For each image of the components of `cube`, draws a state in it, until one `is_wanted`. The state is an initial
    /// one, or else an abstract sample with only these components.
    #[expect(clippy::too_many_arguments, reason = "the last two are the context of every operation")]
    pub(super) fn construct(
        &mut self,
        translation: &Translation<'_>,
        cube: &Cube,
        images: &[Elements],
        is_initial: bool,
        is_wanted: &dyn Fn(&Self, SampleId) -> bool,
        random: &mut Random,
        effort: &Effort,
    ) -> Result<Option<(SampleId, Elements)>, Stop> {
        let instance = self.instance(translation, effort)?;
        let mut states = Vec::new();
        let interpreter = Interpreter::new(&instance, &effort.budget);
        // The values of the cube get ranks that respect their order, if it is transitively closed.
        let is_less = |literal: &&Literal| {
            matches!(
                translation.theory.fields.get(literal.place.field()).map(|field| &field.meaning),
                Some(Meaning::Less)
            )
        };
        let greater = |literal: &Literal| literal.place.arguments().nth(usize::from(literal.mask == TRUE));
        let below = |value: &Element| {
            cube.literals.iter().filter(is_less).filter(|literal| greater(literal) == Some(*value)).count()
        };
        for components in images {
            let values = components.len() as Element..cube.elements().end;
            let order = values.clone().sorted_by_key(below).collect_vec();
            let ranks =
                values.map(|value| order.iter().take_while(|other| **other != value).count() as Element);
            let image: Elements = components.iter().copied().chain(ranks).collect();
            let wanted = cube.literals.iter().map(|literal| literal.renamed(&image));
            let wanted = wanted
                .filter_map(|literal| Some((self.slots.get(&literal.place)?, literal.mask)))
                .collect_vec();
            effort.spend(10 * self.owners.len())?;
            let altered = self.altered(&translation.theory, cube, &image, random);
            let Some(altered) = altered.filter(|altered| altered.is_empty() || !is_initial) else { continue };
            let abstracted_to = (!is_initial).then(|| set_of(components.iter().copied()));

            let drawn = effort.metered(INTERPRETER_CHECK_COST, |budget| {
                draw(&Interpreter::new(&instance, budget), &wanted, order.len(), is_initial, random, effort)
            });
            match drawn {
                Err(Halt::Stopped(stop)) if stop != Stop::Work => return Err(stop),
                drawn => states.extend(
                    drawn
                        .ok()
                        .flatten()
                        .and_then(|state| self.system.pack(&interpreter.canonical(&state)))
                        .map(|state| (Sample { state, abstracted_to, altered }, components.clone())),
                ),
            }
            if states.len() == 8 && !cube.literals.is_empty() {
                break;
            }
        }
        Ok(states
            .into_iter()
            .find_map(|(sample, image)| Some((self.add_if(sample, Parent::default(), is_wanted)?, image))))
    }

    /// Draws other values for the constants that contradict an image of `cube`. Returns `None` if there are none.
    fn altered(
        &self,
        theory: &Theory,
        cube: &Cube,
        image: &Elements,
        random: &mut Random,
    ) -> Option<BTreeMap<usize, i64>> {
        let mut altered = BTreeMap::new();
        for Literal { place, mask } in cube.literals.iter().map(|literal| literal.renamed(image)) {
            let is_allowed = |reference: &i64| mask >> (reference - NONE) & 1 == 1;
            if let Some(Slot { content: Content::Constant(reference), columns, .. }) = self.slots.get(&place)
                && !is_allowed(reference)
            {
                let numbers = self.members[theory.fields[place.field()].range.sort()?];
                let options = bits(numbers.into()).map(i64::from).chain([NONE]).filter(is_allowed);
                altered.insert(columns.start, pick(&options.collect_vec(), random)?);
            }
        }
        Some(altered)
    }
}

/// Draws a state in which some slots have a value in their masks. The first `ranks` multiples of [`UNIT`] are the
/// values that these masks name.
fn draw(
    interpreter: &Interpreter<'_>,
    wanted: &[(&Slot, Mask)],
    ranks: usize,
    is_initial: bool,
    random: &mut Random,
    effort: &Effort,
) -> Result<Option<State>, Halt> {
    let instance = interpreter.instance;
    let mut state =
        if is_initial { interpreter.partial() } else { instance.slots.iter().map(|_| UNSET).collect() };
    let others =
        instance.slots.indices().filter(|id| state[*id] == UNSET).map(|id| (id, false)).collect_vec();

    let mut stored = Vec::new();
    for entry in wanted {
        if let Content::Stored(id) = entry.0.content {
            stored.push((id, entry));
        }
    }

    for (id, is_wanted) in stored.iter().map(|(id, _)| (*id, true)).chain(others) {
        let ty = instance.slot_type(id);
        let mut options = match state[id] {
            UNSET if is_initial || instance.pinned.contains_key(&instance.slots[id].variable) => {
                interpreter.initial_values(id, &state)?
            }
            UNSET if matches!(ty.domain, Domain::Enumeration(_)) => instance.values(ty).collect(),
            UNSET => {
                instance.values(ty).take(64).chain(ty.sort().map(|_| (ranks as i64 + 1) * UNIT)).collect()
            }
            _ if !is_wanted => continue,
            value => vec![value],
        };
        if state[id] == UNSET && ty.sort().is_some() {
            options.extend((1..=ranks as i64).map(|rank| rank * UNIT));
        }
        let bit = |slot: &Slot, value: i64| match slot.sort {
            _ if !slot.source.values.is_empty() => 1 << slot.source.bit(value),
            Some(_) if value % UNIT == 0 && value / UNIT <= ranks as i64 => {
                target((value / UNIT - 1) as Element)
            }
            Some(_) if value != NONE => OTHER,
            _ => 1 << (value - NONE),
        };
        // A large enumeration has a mask for each digit.
        for (_, (slot, mask)) in stored.iter().filter(|(other, _)| is_wanted && *other == id) {
            options.retain(|value| mask & bit(slot, *value) != 0);
        }
        shuffle(&mut options, random);
        effort.count(10 * options.len().saturating_sub(MAX_OPTIONS));
        options.truncate(MAX_OPTIONS);
        loop {
            let Some(value) = options.pop() else { return Ok(None) };
            state[id] = value;
            if !is_initial || interpreter.may_be_initial(&state)? {
                break;
            }
        }
    }
    Ok((!is_initial || interpreter.is_initial(&state)?).then_some(state))
}
