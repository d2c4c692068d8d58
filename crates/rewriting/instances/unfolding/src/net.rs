//! The Petri net of one instance: components with their states, and transitions that move components.
//!
//! A place is a state of a component, and exactly one place of each component is marked. So the net is
//! 1-safe, and a marking assigns a state to each component. A [`Net`] is built by `unfold` and is immutable,
//! which keeps its two transition indexes valid.
//!
//! A quantified interaction has too many transitions to list, so these have no [`NetTransitionId`]. Functions
//! that take or return such an ID ignore them; [`Net::steps`] and [`Net::is_dead`] cover all transitions.
//!
//! Rejected alternative: markings as sets of numbered places. Almost all callers need a component's state
//! instead, and [`Net::place`] numbers the places for the others.

use std::borrow::Cow;
use std::marker::PhantomData;
use std::sync::OnceLock;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::component::{StateId, TransitionId, TypeId};
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::rule::VariableId;
use paramcheck_rewriting_rules::rule::{InteractionId, PatternGroupId, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;

use crate::choices::Roles;
use crate::quantified_interaction::QuantifiedInteraction;

define_index! {
    /// A component of an instance.
    pub struct ComponentId;
    /// A transition of an instance.
    pub struct NetTransitionId;
    /// A place of an instance: one state of one component.
    pub struct NetPlaceId;
}

/// A component of an instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Component {
    /// Its component type.
    pub component_type: TypeId,
    /// Its initial state.
    pub initial: StateId,
    /// The number of states of its type.
    pub state_count: usize,
    /// Its name in output: the type's name and a number from 1 among the components of that type,
    /// in preorder of the tree, as in `Node#3`.
    pub name: String,
    /// The node of the rewriting tree whose rule creates it.
    pub node: usize,
    /// The index of the instance atom of that rule that creates it, from 0.
    pub atom: usize,
}

/// A marking of an instance: the current state of every component.
pub type Marking = IndexVec<ComponentId, StateId>;

/// The effect of a net transition on one component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Move {
    /// The component.
    pub component: ComponentId,
    /// The local transition that the component takes.
    pub transition: TransitionId,
    /// The state left.
    pub from: StateId,
    /// The state entered; may be `from`.
    pub to: StateId,
}

/// A transition of the net.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NetTransition {
    /// The node of the rewriting tree it comes from; for an internal transition, the component's.
    pub node: usize,
    /// That node's rule.
    pub rule: RuleId,
    /// The interaction of the rule; `None` for an internal transition of a component.
    pub interaction: Option<InteractionId>,
    /// The moves, in the order of the interaction's participants. There is at least one, and at most one per
    /// component.
    pub moves: Vec<Move>,
}

impl NetTransition {
    /// Fires the transition in `marking`, in which it must be enabled.
    pub fn apply(&self, marking: &mut Marking) {
        for local_move in &self.moves {
            marking[local_move.component] = local_move.to;
        }
    }

    /// The marking after firing the transition in `marking`, in which it must be enabled.
    pub fn after(&self, marking: &Marking) -> Marking {
        let mut next = marking.clone();
        self.apply(&mut next);
        next
    }

    /// Splits the moves into those of named or picked components, and the rest. `system` must be the net's
    /// system.
    pub fn split(&self, system: &System) -> (&[Move], &[Move]) {
        let interaction = self.interaction.map(|id| &system.rules[self.rule].interactions[id]);
        self.moves.split_at(
            interaction.map_or(1, |definition| definition.participants.len() + definition.picked().count()),
        )
    }
}

/// A local pattern at a node of the rewriting tree: it occurs in the markings in which every
/// component named is in one of the states given.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PatternOccurrence {
    /// The group of the pattern.
    pub group: PatternGroupId,
    /// The node of the rewriting tree.
    pub(crate) node: usize,
    /// Components with their matching states, which are ascending and nonempty.
    pub conditions: Vec<(ComponentId, Vec<StateId>)>,
}

/// The marked net of one instance. See the module documentation.
#[derive(Clone, Debug)]
pub struct Net {
    components: IndexVec<ComponentId, Component>,
    transitions: IndexVec<NetTransitionId, NetTransition>,
    quantified_interactions: Vec<QuantifiedInteraction>,
    document_order: Vec<ComponentId>,
    /// Computed on demand, because the search for invariants does not need it.
    roles: OnceLock<Vec<Roles>>,
    patterns: Vec<PatternOccurrence>,
    first_place: IndexVec<ComponentId, NetPlaceId>,
    place_count: usize,
    /// For each place, the transitions whose first move leaves it.
    starting: Lists<NetPlaceId>,
    /// For each component, the transitions that move it.
    moving: Lists<ComponentId>,
    /// For each node of the tree, the number of components that precede the node's own components.
    first_of_node: Vec<usize>,
    tree: RewritingTree,
}

impl Net {
    /// Assembles a net. The components of each node must be contiguous, in the order of its atoms, and start
    /// at the index in `first_of_node`.
    pub(crate) fn new(
        components: IndexVec<ComponentId, Component>,
        transitions: IndexVec<NetTransitionId, NetTransition>,
        patterns: Vec<PatternOccurrence>,
        first_of_node: Vec<usize>,
    ) -> Net {
        for (id, component) in components.enumerate() {
            assert_eq!(
                id.index(),
                first_of_node[component.node] + component.atom,
                "a node's components are contiguous"
            );
        }

        let mut first_place = IndexVec::<ComponentId, _>::new();
        let mut place_count = 0;
        for component in &components {
            first_place.push(NetPlaceId::new(place_count));
            place_count += component.state_count;
        }
        let starting: Vec<_> = transitions
            .enumerate()
            .filter_map(|(id, transition)| {
                let first = transition.moves.first()?;
                Some((NetPlaceId::new(first_place[first.component].index() + first.from.index()), id))
            })
            .collect();
        let moving: Vec<_> = transitions
            .enumerate()
            .flat_map(|(id, transition)| transition.moves.iter().map(move |m| (m.component, id)))
            .collect();
        let starting = Lists::new(place_count, &starting);
        let moving = Lists::new(components.len(), &moving);

        Net {
            components,
            transitions,
            quantified_interactions: Vec::new(),
            document_order: Vec::new(),
            roles: OnceLock::new(),
            patterns,
            first_place,
            place_count,
            starting,
            moving,
            first_of_node,
            tree: RewritingTree::new(Vec::new()),
        }
    }

    /// Records `tree` as the net's rewriting tree.
    pub(crate) fn with_tree(self, tree: &RewritingTree) -> Net {
        Net { tree: tree.clone(), ..self }
    }

    /// The tree from which the net was unfolded. Structural formulas refer to it.
    pub fn tree(&self) -> &RewritingTree {
        &self.tree
    }

    /// Sets the net's quantified interactions and document order.
    pub(crate) fn with_quantified_interactions(
        self,
        quantified_interactions: Vec<QuantifiedInteraction>,
        document_order: Vec<ComponentId>,
    ) -> Net {
        Net { quantified_interactions, document_order, ..self }
    }

    /// The quantified interactions, in preorder of the tree. Their choices are not among
    /// [`Net::transitions`].
    pub fn quantified_interactions(&self) -> &[QuantifiedInteraction] {
        &self.quantified_interactions
    }

    /// The components from left to right, the order that regions refer to. Empty unless the net has
    /// quantified interactions.
    pub fn document_order(&self) -> &[ComponentId] {
        &self.document_order
    }

    /// The number of transitions, counting each quantified interaction as one.
    pub fn transition_count(&self) -> usize {
        self.transitions.len() + self.quantified_interactions.len()
    }

    /// An equivalent net that lists the choices of all quantified interactions after the other transitions.
    ///
    /// # Errors
    /// There are more than `most` choices. The error is the first interaction with the most choices.
    pub fn expanded(&self, most: usize) -> Result<Cow<'_, Net>, &Roles> {
        let count = |roles: &Roles| roles.all().count();
        let Some(largest) = self.roles().iter().rev().max_by_key(|roles| count(roles)) else {
            return Ok(Cow::Borrowed(self));
        };
        if self.roles().iter().map(count).fold(0, usize::saturating_add) > most {
            return Err(largest);
        }
        let choices = self.roles().iter().flat_map(|roles| roles.transitions(roles.all()));
        let transitions = self.transitions.iter().cloned().chain(choices).collect();
        let net =
            Net::new(self.components.clone(), transitions, self.patterns.clone(), self.first_of_node.clone());
        Ok(Cow::Owned(net.with_tree(&self.tree)))
    }

    /// The quantified interaction that `interaction` gives rise to at `node`, if any.
    pub fn quantified_at(
        &self,
        node: usize,
        interaction: Option<InteractionId>,
    ) -> Option<&QuantifiedInteraction> {
        self.quantified_interactions
            .iter()
            .find(|quantified| (quantified.node, Some(quantified.interaction)) == (node, interaction))
    }

    /// The quantified interactions that have a choice, described component by component.
    pub fn roles(&self) -> &[Roles] {
        self.roles.get_or_init(|| self.quantified_interactions.iter().filter_map(Roles::new).collect())
    }

    /// The total number of members of all quantified interactions, a measure of their cost.
    pub fn member_count(&self) -> usize {
        self.roles().iter().map(|roles| roles.members.len()).sum()
    }

    /// The components, in preorder of the tree.
    pub fn components(&self) -> &IndexVec<ComponentId, Component> {
        &self.components
    }

    /// The transitions, in preorder of the tree: those of a node's interactions, then the internal
    /// ones of its components.
    pub fn transitions(&self) -> &IndexVec<NetTransitionId, NetTransition> {
        &self.transitions
    }

    /// The local patterns, in preorder of the tree. A pattern is omitted if one of its components has none of
    /// the required states.
    pub fn patterns(&self) -> &[PatternOccurrence] {
        &self.patterns
    }

    /// The component that instance atom `atom` of tree node `node` creates.
    pub fn component_at(&self, node: usize, atom: usize) -> Option<ComponentId> {
        let position = self.first_of_node.get(node)?.checked_add(atom)?;
        let id = ComponentId::new(position);
        let component = self.components.get(id)?;
        (component.node == node).then_some(id)
    }

    /// Returns the component of each variable at each node of the rewriting tree. The net is an instance of `system`.
    pub fn bindings(&self, system: &System) -> Vec<IndexVec<VariableId, ComponentId>> {
        let nodes = &self.tree().nodes;
        // Each variable that `new` binds gets a position in `components`, which its instance atom fills later.
        let mut components = Vec::new();
        let mut positions: Vec<IndexVec<VariableId, usize>> = vec![IndexVec::new(); nodes.len()];
        for (number, node) in nodes.iter().enumerate() {
            let rule = &system.rules[node.rule];
            for _ in rule.parameter_count..rule.variables.len() {
                positions[number].push(components.len());
                components.push(None);
            }
            for (call, child) in rule.predicate_atoms().zip(&node.children) {
                positions[*child] =
                    call.arguments.iter().map(|variable| positions[number][*variable]).collect();
            }
            for (index, atom) in rule.instance_atoms().enumerate() {
                components[positions[number][atom.variable]] = self.component_at(number, index);
            }
        }
        let component = |position: &usize| components[*position].expect("every variable is instantiated");
        positions.iter().map(|all| all.iter().map(component).collect()).collect()
    }

    /// The number of places: states over all components.
    pub fn place_count(&self) -> usize {
        self.place_count
    }

    /// A table with `value` for every place.
    pub(crate) fn per_place<T: Clone>(&self, value: T) -> IndexVec<NetPlaceId, T> {
        std::iter::repeat_n(value, self.place_count).collect()
    }

    /// The place "`component` is in `state`". Places are numbered by component, then by state.
    pub fn place(&self, component: ComponentId, state: StateId) -> NetPlaceId {
        NetPlaceId::new(self.first_place[component].index() + state.index())
    }

    /// The initial marking.
    pub fn initial(&self) -> Marking {
        self.components.iter().map(|component| component.initial).collect()
    }

    /// Whether every component that `transition` moves is in the state it leaves.
    pub fn is_enabled(&self, transition: NetTransitionId, marking: &Marking) -> bool {
        self.transitions[transition].moves.iter().all(|m| marking[m.component] == m.from)
    }

    /// Those of [`Net::transitions`] that are enabled, ordered by the component of their first move.
    pub fn enabled(&self, marking: &Marking) -> impl Iterator<Item = NetTransitionId> {
        marking
            .enumerate()
            .flat_map(|(component, &state)| self.starting.at(self.place(component, state)))
            .copied()
            .filter(|&transition| self.is_enabled(transition, marking))
    }

    /// All steps enabled in `marking`: the [enabled](Net::enabled) transitions, then the enabled choices of
    /// quantified interactions. They are generated lazily, because there may be exponentially many.
    pub fn steps<'a>(&'a self, marking: &Marking) -> impl Iterator<Item = Cow<'a, NetTransition>> {
        let listed = self.enabled(marking).map(|id| Cow::Borrowed(&self.transitions[id]));
        let choices = self.roles().iter().flat_map(|roles| roles.transitions(roles.enabled(marking)));
        listed.chain(choices.map(Cow::Owned))
    }

    /// The number of [steps](Net::steps), saturating.
    pub fn step_count(&self, marking: &Marking) -> usize {
        let choices = self.roles().iter().map(|roles| roles.enabled(marking).count());
        choices.fold(self.enabled(marking).count(), usize::saturating_add)
    }

    /// The [step](Net::steps) at `position`, computed without generating the earlier ones.
    pub fn step(&self, marking: &Marking, position: usize) -> Option<NetTransition> {
        let Some(mut number) = position.checked_sub(self.enabled(marking).count()) else {
            return self.enabled(marking).nth(position).map(|id| self.transitions[id].clone());
        };
        for roles in self.roles() {
            let choices = roles.enabled(marking);
            match number.checked_sub(choices.count()) {
                Some(rest) => number = rest,
                None => return Some(roles.transition(&choices, number)),
            }
        }
        None
    }

    /// Whether `step` is one of [`Net::transitions`] or a choice of a quantified interaction.
    pub fn has(&self, step: &NetTransition) -> bool {
        if let Some(quantified_interaction) = self.quantified_at(step.node, step.interaction) {
            return quantified_interaction.rule == step.rule
                && quantified_interaction.has_choice(&step.moves);
        }
        let first =
            step.moves.first().filter(|local_move| self.components.get(local_move.component).is_some());
        first.is_some_and(|local_move| {
            self.transitions_of(local_move.component).iter().any(|&id| self.transitions[id] == *step)
        })
    }

    /// Whether no transition and no choice of a quantified interaction is enabled.
    pub fn is_dead(&self, marking: &Marking) -> bool {
        self.enabled(marking).next().is_none()
            && self.roles().iter().all(|roles| roles.enabled(marking).count() == 0)
    }

    /// The marking after `transition`, or `None` if that is not enabled.
    pub fn fire(&self, transition: NetTransitionId, marking: &Marking) -> Option<Marking> {
        self.is_enabled(transition, marking).then(|| self.transitions[transition].after(marking))
    }

    /// The transitions that move `component`, ascending.
    pub fn transitions_of(&self, component: ComponentId) -> &[NetTransitionId] {
        self.moving.at(component)
    }

    /// The display name of `transition`: `out(Node#1) in(Node#2)`, or `Node#1: busy -> idle` for an internal
    /// transition. `system` must be the net's system.
    pub fn transition_name(&self, system: &System, transition: NetTransitionId) -> String {
        self.step_name(system, &self.transitions[transition])
    }

    /// The display name of any step. Components covered by an `all` are not listed:
    /// `write(Cache#1) all kill`.
    pub fn step_name(&self, system: &System, step: &NetTransition) -> String {
        let named = step.split(system).0.iter().map(|m| {
            let component = &self.components[m.component];
            let component_type = &system.types[component.component_type];
            match component_type.transitions[m.transition].port {
                Some(port) => format!("{}({})", system.ports[port], component.name),
                None => format!(
                    "{}: {} -> {}",
                    component.name, component_type.states[m.from].name, component_type.states[m.to].name
                ),
            }
        });
        let quantified =
            step.interaction.iter().flat_map(|&id| &system.rules[step.rule].interactions[id].quantified);
        let all = quantified.filter(|term| term.quantifier == Quantifier::All);
        itertools::join(named.chain(all.map(|term| format!("all {}", system.ports[term.port]))), " ")
    }
}

/// Lists of transitions by a key, all in one vector.
#[derive(Clone, Debug)]
struct Lists<K> {
    starts: Vec<usize>,
    items: Vec<NetTransitionId>,
    key: PhantomData<K>,
}

impl<K: Idx> Lists<K> {
    /// The list of `key` holds its items in the order given; keys are below `count`.
    fn new(count: usize, pairs: &[(K, NetTransitionId)]) -> Self {
        let mut starts = vec![0; count + 1];
        for &(key, _) in pairs {
            starts[key.index() + 1] += 1;
        }
        for key in 0..count {
            starts[key + 1] += starts[key];
        }
        let mut items = vec![NetTransitionId::new(0); starts[count]];
        let mut next = starts.clone();
        for &(key, item) in pairs {
            items[next[key.index()]] = item;
            next[key.index()] += 1;
        }
        Lists { starts, items, key: PhantomData }
    }

    fn at(&self, key: K) -> &[NetTransitionId] {
        &self.items[self.starts[key.index()]..self.starts[key.index() + 1]]
    }
}
