//! The static part of one instance: its storage, its relations and its interactions.
//!
//! A *slot* holds one value: a scalar variable or an array element, shared or of one component. Shared slots come
//! first, then those of each component. A state has one value per slot. The variables that only serve the arithmetic of
//! natural numbers are [constants](Instance::fixed_number), and have no slots.

mod interned;
mod parameters;
mod telling_values;

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};
use std::sync::OnceLock;

use itertools::Itertools;
use paramcheck_base::define_index;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::bounds::MAX_BOUND;
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Move, Net};
use paramcheck_rewriting_unfolding::structure::{Relations, Signature};
use paramcheck_rewriting_unfolding::unfold::bound_components;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::model::{
    Domain, Expr, ExprKind, Initial, LinkId, MAX_SUBSET, NONE, Override, Protocol, Relation, Type,
    VariableId, subset_members,
};

define_index! {
    /// A slot of an instance.
    pub struct SlotId;
    /// An interaction of an instance, with one choice of participants.
    pub struct InteractionId;
}

/// The maximum number of slots of an instance.
const MAX_SLOTS: usize = 1 << 17;

/// The maximum number of participants in all interactions of an instance together.
const MAX_PARTICIPANTS: usize = 1 << 22;

pub(crate) use interned::EMPTY;
pub use interned::{Representation, Table, Tables};

/// The usual value of [`Instance::max_cases`].
pub const MAX_CASES: usize = 8_000_000;

/// A value for each slot.
pub type State = IndexVec<SlotId, i64>;

/// The reason why an instance was not built.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotBuilt {
    /// The instance exceeds a size limit. The text is a plural noun.
    #[error("the instance has too many {0}")]
    TooLarge(&'static str),
    /// Expanding the parameters, loops and quantifiers of this part of the model exceeds a size limit.
    #[error("the instance has too many cases in {0}")]
    TooManyCases(String),
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Stop> for NotBuilt {
    fn from(stop: Stop) -> Self {
        NotBuilt::Stopped(stop)
    }
}

/// The meaning of a slot.
#[derive(Clone, Debug)]
pub struct Slot {
    /// The variable.
    pub variable: VariableId,
    /// The component that has the variable; `None` if it is shared.
    pub owner: Option<ComponentId>,
    /// The indices of the array element.
    pub indices: Vec<i64>,
    /// The initial values. They are [`Initial::Any`] or [`Initial::OneOf`].
    pub initial: Initial,
}

/// An interaction of a rule at one node, with one choice of components for its `some` participants.
#[derive(Clone, Debug)]
pub struct Interaction {
    /// The node of the rewriting tree.
    pub node: usize,
    /// The interaction of that node's rule.
    pub written: paramcheck_rewriting_rules::rule::InteractionId,
    /// The named participants, then those picked by `some`, then those covered by `all`. There is at least one.
    pub participants: Vec<Participant>,
}

/// A component that takes one of its transitions on a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Participant {
    /// The component.
    pub component: ComponentId,
    /// The port.
    pub port: PortId,
}

impl Participant {
    /// Returns the participant that makes a move of an interaction of `net`.
    fn of(protocol: &Protocol, net: &Net, taken: &Move) -> Self {
        let ty = &protocol.architecture.types[net.components()[taken.component].component_type];
        let Some(port) = ty.transitions[taken.transition].port else {
            unreachable!("an interaction uses only ports")
        };
        Participant { component: taken.component, port }
    }
}

/// The place of a variable's values.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Storage {
    /// The variable is [arithmetic](Protocol::is_arithmetic), so its values are computed.
    Computed,
    /// Each element has a slot.
    Slots,
    /// The first indices select a slot with the handle of a [`Table`], which omits the elements with the value `absent`.
    Tables { dimensions: usize, absent: i64 },
}

/// An instance of a protocol.
#[derive(Clone, Debug)]
pub struct Instance<'a> {
    /// The protocol.
    pub protocol: &'a Protocol,
    /// The instance of the protocol's architecture. It gives the components and their names.
    pub net: &'a Net,
    /// The slots.
    pub slots: IndexVec<SlotId, Slot>,
    /// The interactions of the rules.
    pub interactions: IndexVec<InteractionId, Interaction>,
    /// The tuples of components for which each link holds.
    pub links: IndexVec<LinkId, FxHashSet<Vec<ComponentId>>>,
    /// The maximum number of subexpressions that grounding may build.
    pub max_cases: usize,
    /// The way in which its states store the variables.
    pub representation: Representation,
    /// The first parameter whose values were too many to try, as in "`t` of `deliver`". It is only for messages.
    pub unconfined: OnceLock<String>,
    /// Set once a value has not fit 64 bits. It is only for messages.
    pub overflow: OnceLock<()>,
    /// The values with which a search starts for each [pinned](crate::model::Pinned) parameter, in ascending order.
    pub pinned: BTreeMap<VariableId, Vec<i64>>,
    pub(crate) storage: IndexVec<VariableId, Storage>,
    /// The references to the values of each value sort, which are consecutive.
    spans: IndexVec<TypeId, Option<Range<i64>>>,
    /// The components of each type, as references in ascending order.
    members: IndexVec<TypeId, Vec<i64>>,
    /// The type of each variable. That of a parameter or a counter is narrowed by the sizes.
    types: IndexVec<VariableId, Type>,
    /// The first slot of each variable, unless it is an array without elements.
    first: FxHashMap<(VariableId, Option<ComponentId>), SlotId>,
    tree: Relations,
    /// For each link and component, the components that it reaches in one or more steps.
    closures: IndexVec<LinkId, OnceLock<Closure>>,
}

/// The transitive closure of a link. Each row is computed on demand, so that one test takes linear time.
#[derive(Clone, Debug)]
struct Closure {
    successors: IndexVec<ComponentId, Vec<ComponentId>>,
    rows: IndexVec<ComponentId, OnceLock<FxHashSet<ComponentId>>>,
}

/// Returns the relations of the rewriting tree that the steps of `protocol` or `conditions` test.
pub fn signature<'a>(protocol: &'a Protocol, conditions: impl IntoIterator<Item = &'a Expr>) -> Signature {
    let mut formulas = Vec::new();
    let mut relations = Vec::new();
    let mut note = |expression: &'a Expr| match &expression.kind {
        ExprKind::Related(Relation::Tree(relation), _) => relations.push(*relation),
        ExprKind::Formula(formula) => formulas.push(formula),
        _ => {}
    };
    protocol.visit(&mut note);
    protocol.hinted_sets.iter().for_each(|set| set.condition.body.visit(&mut note));
    conditions.into_iter().chain(&protocol.value_sorts.open).for_each(|condition| condition.visit(&mut note));
    let mut signature = Signature::of(formulas);
    signature.relations.extend(relations);
    signature
}

/// Returns the reference to a component.
pub fn reference(component: ComponentId) -> i64 {
    component.index() as i64
}

/// Returns the component that a reference denotes, or `None` for `none`.
pub fn component(reference: i64) -> Option<ComponentId> {
    usize::try_from(reference).ok().map(ComponentId::new)
}

impl<'a> Instance<'a> {
    /// Lays out the flat instance whose architecture is `net`. `signature` must include every relation that will be
    /// tested; see [`signature`].
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn new(
        protocol: &'a Protocol,
        net: &'a Net,
        signature: &Signature,
        budget: &Budget,
    ) -> Result<Self, NotBuilt> {
        Instance::represented(protocol, net, signature, Representation::Flat, budget)
    }

    /// Like [`Instance::new`], in any representation.
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn represented(
        protocol: &'a Protocol,
        net: &'a Net,
        signature: &Signature,
        representation: Representation,
        budget: &Budget,
    ) -> Result<Self, NotBuilt> {
        let system = &protocol.architecture;
        let mut members: IndexVec<TypeId, Vec<i64>> = system.types.iter().map(|_| Vec::new()).collect();
        net.components()
            .enumerate()
            .for_each(|(id, component)| members[component.component_type].push(reference(id)));
        let mut instance = Instance {
            unconfined: OnceLock::new(),
            overflow: OnceLock::new(),
            pinned: BTreeMap::new(),
            protocol,
            net,
            slots: IndexVec::new(),
            interactions: IndexVec::new(),
            links: system.links.iter().map(|_| FxHashSet::default()).collect(),
            max_cases: MAX_CASES,
            representation,
            storage: IndexVec::new(),
            spans: system.types.iter().map(|_| None).collect(),
            members,
            types: protocol.variables.iter().map(|variable| variable.ty.clone()).collect(),
            first: FxHashMap::default(),
            tree: Relations::new(system, net, signature),
            closures: system.links.iter().map(|_| OnceLock::new()).collect(),
        };
        instance.add_spans()?;
        instance.add_storage();
        if protocol.chosen_subsets().any(|member| instance.values(member).count() > MAX_SUBSET) {
            return Err(NotBuilt::TooLarge("subsets for a parameter"));
        }
        instance.bound_parameters()?;
        for (&counter, &bound) in &protocol.counters.bounds {
            instance.types[counter] = Type::range(0, instance.size(bound));
        }
        instance.add_interactions();
        let overrides = instance.read_rules();

        let stored = protocol.variables.indices().filter(|id| !protocol.is_arithmetic(*id));
        let variables = stored.into_group_map_by(|id| protocol.variables[*id].owner);
        for owner in [None].into_iter().chain(net.components().indices().map(Some)) {
            // Numbers have no slots, and there can be thousands.
            if owner.is_none_or(|owner| !instance.is_number(owner)) {
                budget.check()?;
            }
            for &variable in variables.get(&owner.map(|owner| instance.type_of(owner))).into_iter().flatten()
            {
                let initial = owner.and_then(|owner| overrides.get(&(owner, variable)).copied());
                instance.add_slots(
                    variable,
                    owner,
                    initial.unwrap_or(&protocol.variables[variable].initial),
                )?;
            }
        }

        instance.add_quantified(budget)?;
        Ok(instance)
    }

    fn add_spans(&mut self) -> Result<(), NotBuilt> {
        let system = &self.protocol.architecture;
        if !self.is_interned() && !self.net.tree().excess.is_empty() {
            return Err(NotBuilt::TooManyCases(format!(
                "its numbers, of which only the engine `explicit` and `--simulate` handle more than {MAX_BOUND}"
            )));
        }

        for (bounded, bound) in system.bounded.iter().zip_eq(system.bounds(self.net.tree())) {
            let members = &self.members[bounded.ty];
            assert_eq!(members[members.len() - 1] - members[0] + 1, members.len() as i64);
            let first = if self.is_interned() { 0 } else { members[0] };
            self.spans[bounded.ty] = Some(first..first + bounded.kind.count(bound) as i64);
        }
        Ok(())
    }

    fn add_storage(&mut self) {
        let protocol = self.protocol;
        for id in protocol.variables.indices() {
            self.storage.push(if protocol.is_arithmetic(id) { Storage::Computed } else { Storage::Slots });
        }
        if !self.is_interned() {
            return;
        }

        for (id, dimensions) in protocol.collections() {
            let absent = match &protocol.variables[id].initial {
                Initial::Number(number) => self.initial_number(id, *number),
                initial => initial.constant().expect("a collection starts empty"),
            };
            self.storage[id] = Storage::Tables { dimensions, absent };
        }
    }

    /// Returns the number of leading indices of a variable that select a slot.
    #[inline]
    pub(crate) fn slot_dimensions(&self, variable: VariableId) -> usize {
        match self.storage[variable] {
            Storage::Tables { dimensions, .. } => dimensions,
            Storage::Computed | Storage::Slots => self.protocol.variables[variable].indices.len(),
        }
    }

    /// Returns the references to the values of `ty`, if it is a value sort.
    #[inline]
    pub(crate) fn span(&self, ty: &Type) -> Option<Range<i64>> {
        self.spans[ty.component()?].clone()
    }

    /// Returns the component of the net that a value of `ty` refers to, if there is one.
    pub fn referent(&self, ty: &Type, value: i64) -> Option<ComponentId> {
        let is_counted = self.is_interned() && self.span(ty).is_some();
        if is_counted || ty.component().is_none() { None } else { component(value) }
    }

    /// Adds the links that the rules apply, and returns the initial values that their atoms give.
    fn read_rules(&mut self) -> FxHashMap<(ComponentId, VariableId), &'a Initial> {
        let system = &self.protocol.architecture;
        let mut brackets: IndexVec<_, Vec<_>> = system.rules.iter().map(|_| Vec::new()).collect();
        for Override { atoms, values, .. } in &self.protocol.overrides {
            for &(rule, created) in atoms {
                brackets[rule].push((created, values));
            }
        }

        let tree = self.net.tree();
        let mut overrides = FxHashMap::default();
        for (node, bound) in tree.nodes.iter().zip_eq(bound_components(system, tree)) {
            for applied in &system.rules[node.rule].links {
                self.links[applied.link]
                    .insert(applied.arguments.iter().map(|argument| bound[*argument]).collect());
            }
            for &(created, values) in &brackets[node.rule] {
                overrides
                    .extend(values.iter().map(|(variable, initial)| ((bound[created], *variable), initial)));
            }
        }
        overrides
    }

    /// Adds the interactions that have no quantified participants.
    fn add_interactions(&mut self) {
        for transition in self.net.transitions() {
            let Some(written) = transition.interaction else {
                unreachable!("an architecture has only ports")
            };
            let participants = transition
                .moves
                .iter()
                .map(|taken| Participant::of(self.protocol, self.net, taken))
                .collect();
            self.interactions.push(Interaction { node: transition.node, written, participants });
        }
    }

    /// Adds each quantified interaction once for each choice of its participants.
    fn add_quantified(&mut self, budget: &Budget) -> Result<(), NotBuilt> {
        let net = self.net;
        let mut count = 0;
        for quantified in net.quantified_interactions() {
            for party in quantified.parties() {
                budget.check()?;
                count += party.len();
                if count > MAX_PARTICIPANTS {
                    return Err(NotBuilt::TooLarge("choices of participants"));
                }
                let participants =
                    party.iter().map(|menu| Participant::of(self.protocol, net, &menu.moves[0])).collect();
                self.interactions.push(Interaction {
                    node: quantified.node,
                    written: quantified.interaction,
                    participants,
                });
            }
        }
        Ok(())
    }

    fn add_slots(
        &mut self,
        variable: VariableId,
        owner: Option<ComponentId>,
        initial: &Initial,
    ) -> Result<(), NotBuilt> {
        let initial = match (initial, owner) {
            _ if self.has_tables(variable) => Initial::OneOf(vec![EMPTY]),
            _ if let Some(values) = self.pinned.get(&variable) => Initial::OneOf(values.clone()),
            (Initial::Owner, Some(owner)) => Initial::OneOf(vec![reference(owner)]),
            (Initial::Number(number), _) => Initial::OneOf(vec![self.initial_number(variable, *number)]),
            _ if self.protocol.counters.bounds.contains_key(&variable) => {
                self.initial_count(variable).map_or(Initial::Any, |value| Initial::OneOf(vec![value]))
            }
            _ => initial.clone(),
        };

        let dimensions = self.protocol.variables[variable].indices[..self.slot_dimensions(variable)]
            .iter()
            .map(|ty| self.values(ty).collect_vec())
            .collect_vec();
        for indices in dimensions.into_iter().multi_cartesian_product() {
            if self.slots.len() == MAX_SLOTS {
                return Err(NotBuilt::TooLarge("variables"));
            }
            let slot = self.slots.push(Slot { variable, owner, indices, initial: initial.clone() });
            self.first.entry((variable, owner)).or_insert(slot);
        }
        Ok(())
    }

    /// Returns the reference to the number with which a variable starts.
    fn initial_number(&self, variable: VariableId, number: i64) -> i64 {
        let ty = &self.protocol.variables[variable].ty;
        let value = self.reference_to(ty, number);
        assert!(value.is_some() || ty.is_optional, "every instance has the initial values");
        value.unwrap_or(NONE)
    }

    /// Returns the value of a variable that is [arithmetic](Protocol::is_arithmetic), and `None` for any other.
    pub fn fixed_number(&self, variable: VariableId, owner: Option<ComponentId>) -> Option<i64> {
        match (&self.protocol.variables[variable].initial, owner) {
            (Initial::Number(number), None) if matches!(self.storage[variable], Storage::Computed) => {
                Some(self.initial_number(variable, *number))
            }
            (Initial::Neighbor(distance), Some(owner)) => {
                let neighbor = self.ordinal(owner).checked_add_signed(*distance);
                let neighbor = neighbor.and_then(|number| self.members[self.type_of(owner)].get(number));
                Some(neighbor.copied().unwrap_or(NONE))
            }
            _ => None,
        }
    }

    /// Returns the references to the numbers of a type, which are consecutive.
    pub fn numbers(&self, ty: &Type) -> RangeInclusive<i64> {
        let span = self.span(ty).expect("the type is a value sort");
        span.start..=span.end - 1
    }

    /// Returns the type of a component.
    pub fn type_of(&self, component: ComponentId) -> TypeId {
        self.net.components()[component].component_type
    }

    /// Returns the position of a component among those of its type. That of a natural number is its value.
    pub fn ordinal(&self, component: ComponentId) -> usize {
        self.members[self.type_of(component)].partition_point(|other| *other < reference(component))
    }

    /// Returns the reference to the number 0 of a value sort. That to the number `n` is greater by `n`.
    pub fn zero(&self, ty: &Type) -> i64 {
        let (first, last) = self.numbers(ty).into_inner();
        if self.protocol.is_signed(ty) { first.midpoint(last) } else { first }
    }

    /// Returns the reference to a number of a value sort, unless it is beyond the bound.
    pub fn reference_to(&self, ty: &Type, number: i64) -> Option<i64> {
        self.zero(ty).checked_add(number).filter(|reference| self.numbers(ty).contains(reference))
    }

    /// Returns the type of a variable's values in this instance.
    pub fn variable_type(&self, variable: VariableId) -> &Type {
        &self.types[variable]
    }

    /// Returns the type of a slot's values.
    pub fn slot_type(&self, slot: SlotId) -> &Type {
        &self.types[self.slots[slot].variable]
    }

    /// Returns the values of a type in ascending order, beginning with `none` if the type is optional. For a sort,
    /// it returns no other value.
    pub fn values<'t>(&'t self, ty: &'t Type) -> impl DoubleEndedIterator<Item = i64> + Clone + 't {
        let (range, listed) = match &ty.domain {
            Domain::Bool => (0..2, &[][..]),
            Domain::Range { low, high } => (*low..*high + 1, &[][..]),
            Domain::Enumeration(values) => (0..0, &values[..]),
            Domain::Component(_) if let Some(span) = self.span(ty) => (span, &[][..]),
            Domain::Component(component) => (0..0, &self.members[*component][..]),
            Domain::Subset(member) => (0..self.subsets(member), &[][..]),
            Domain::Sort(_) | Domain::Empty => (0..0, &[][..]),
        };
        ty.is_optional.then_some(NONE).into_iter().chain(range).chain(listed.iter().copied())
    }

    /// Returns the number of subsets of a type.
    pub fn subsets(&self, member: &Type) -> i64 {
        1 << self.values(member).count()
    }

    /// Returns the members of a value of a [`Domain::Subset`].
    pub fn members_of(&self, ty: &Type, mask: i64) -> Vec<i64> {
        let Some(member) = ty.member() else { unreachable!("only a subset has members") };
        subset_members(mask, self.values(member)).collect()
    }

    /// Returns the slot of a variable or an array element, or `None` if an index is outside its type.
    #[inline]
    pub fn slot(&self, variable: VariableId, owner: Option<ComponentId>, indices: &[i64]) -> Option<SlotId> {
        let mut offset = 0;
        for (ty, index) in self.protocol.variables[variable].indices.iter().zip(indices) {
            let (position, count) = match &ty.domain {
                Domain::Enumeration(values) => (values.binary_search(index).ok()?, values.len()),
                Domain::Component(_) if let Some(span) = self.span(ty) => (
                    span.contains(index).then(|| index - span.start)? as usize,
                    (span.end - span.start) as usize,
                ),
                Domain::Component(component_type) => (
                    self.members[*component_type].binary_search(index).ok()?,
                    self.members[*component_type].len(),
                ),
                _ if !ty.contains(*index) => return None,
                Domain::Range { low, high } => ((index - low) as usize, (high - low + 1) as usize),
                _ => (*index as usize, 2),
            };
            offset = offset * count + position;
        }
        Some(SlotId::new(self.first.get(&(variable, owner))?.index() + offset))
    }

    /// Returns the slot of a component's `state`, if its type has states.
    pub fn state_slot(&self, component: ComponentId) -> Option<SlotId> {
        self.slot(self.protocol.states[self.type_of(component)].as_ref()?.variable, Some(component), &[])
    }

    /// Returns the values of a component's `state` for those of its states that satisfy `test`.
    pub fn state_values(&self, component: ComponentId, test: impl Fn(StateId) -> bool) -> Vec<i64> {
        let states =
            self.protocol.states[self.type_of(component)].iter().flat_map(|states| states.values.enumerate());
        states.filter(|(state, _)| test(*state)).map(|(_, value)| *value).collect()
    }

    /// Returns the state of each component. A type without states has one in the architecture.
    pub fn marking(&self, state: &State) -> Marking {
        let of = |component| {
            let states = self.protocol.states[self.type_of(component)].as_ref()?;
            let value = state[self.state_slot(component)?];
            states.values.iter().position(|other| *other == value)
        };
        self.net.components().indices().map(|component| StateId::new(of(component).unwrap_or(0))).collect()
    }

    /// Returns `state` with each component in the state that `marking` gives it.
    pub fn with_marking(&self, mut state: State, marking: &Marking) -> State {
        for (component, local) in marking.enumerate() {
            if let Some(slot) = self.state_slot(component)
                && let Some(states) = &self.protocol.states[self.type_of(component)]
            {
                state[slot] = states.values[*local];
            }
        }
        state
    }

    /// Returns the name and the arguments of each link that holds, in a fixed order.
    pub fn linked(&self) -> impl Iterator<Item = (&'a str, &[ComponentId])> {
        self.protocol.architecture.links.iter().zip(&self.links).flat_map(|(link, tuples)| {
            tuples.iter().sorted().map(|tuple| (link.name.as_str(), tuple.as_slice()))
        })
    }

    /// Formats a link with its arguments, as in `next(Node#1, Node#2)`.
    pub fn link_name(&self, link: &str, arguments: &[ComponentId]) -> String {
        format!("{link}({})", arguments.iter().map(|id| &self.net.components()[*id].name).format(", "))
    }

    /// Whether `relation` holds for these components.
    pub fn holds(&self, relation: Relation, components: &[ComponentId]) -> bool {
        match relation {
            Relation::Tree(relation) => self.tree.holds(components[0], relation, components[1]),
            Relation::Link(link) => self.links[link].contains(components),
            Relation::Closure(link) => {
                let Closure { successors, rows } = self.closures[link].get_or_init(|| self.closure(link));
                let next = |component| successors[component].iter().copied();
                let row = || reachable(next(components[0]), next).into_iter().collect();
                rows[components[0]].get_or_init(row).contains(&components[1])
            }
        }
    }

    fn closure(&self, link: LinkId) -> Closure {
        let components = self.net.components();
        let mut successors: IndexVec<_, Vec<_>> = components.iter().map(|_| Vec::new()).collect();
        self.links[link].iter().for_each(|pair| successors[pair[0]].push(pair[1]));
        Closure { successors, rows: components.iter().map(|_| OnceLock::new()).collect() }
    }
}
