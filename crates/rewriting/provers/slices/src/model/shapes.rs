//! The small instances of a model. A *shape* has what the rewriting tree decides: the sizes, the links, the interactions and
//! the initial values.
//!
//! So rules need no further treatment. A link is a constant set of tuples. An interaction is a step whose parameters range
//! over such a set, and whose guard and block are those of the participants' transitions.

use std::collections::BTreeMap;

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, Representation};
use paramcheck_rewriting_protocol::model::{Initial, Relation};
use paramcheck_rewriting_rules::component::{PortId, TypeId};
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::Grammar;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::try_unfold;
use rustc_hash::FxHashMap;

use super::compile::{Compiler, Origin};
use super::fields::{FieldId, Storage};
use super::types::{Kind, NONE, Value};
use super::{Model, State, Unsupported, size_position};
use crate::tuning::instances::{MAX_COMPONENTS, MAX_INTERACTIONS, PARAMETER_VALUES};

define_index! {
    /// A shape of a [`Model`].
    pub(crate) struct ShapeId;
}

/// The maximum number of transitions of the net of a shape.
const MAX_TRANSITIONS: usize = 2_000;

/// The effort of unfolding a tree and laying out its instance, for each of its nodes.
const NODE_EFFORT: usize = 1_000;

/// One instance.
pub(crate) struct Shape {
    pub(crate) tree: RewritingTree,
    /// The state in which all elements have their usual values.
    pub(crate) blank: Vec<i8>,
    /// The tuples of each relation, one after another.
    pub(super) tuples: Vec<Vec<i8>>,
    /// The initial values of each variable, by its owner, unless it starts with `any`.
    starts: FxHashMap<(FieldId, Option<Value>), Vec<Value>>,
}

impl ShapeId {
    #[inline]
    pub(crate) fn of(state: &State) -> ShapeId {
        ShapeId::new(state[0] as usize)
    }
}

/// The interactions that one step stands for.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct InteractionKind {
    rule: RuleId,
    written: InteractionId,
    ports: Vec<(TypeId, PortId)>,
}

/// Lists the interactions of an instance, each with its participants.
fn interactions(instance: &Instance<'_>) -> Vec<(InteractionKind, Vec<ComponentId>)> {
    let mut all = Vec::new();
    for interaction in &instance.interactions {
        let participants = interaction.participants.iter();
        let ports = participants.clone().map(|it| (instance.type_of(it.component), it.port)).collect();
        let rule = instance.net.tree().nodes[interaction.node].rule;
        let kind = InteractionKind { rule, written: interaction.written, ports };
        all.push((kind, participants.map(|it| it.component).collect()));
    }
    all
}

fn components(instance: &Instance<'_>, ty: TypeId) -> Vec<ComponentId> {
    instance.net.components().indices().filter(|id| instance.type_of(*id) == ty).collect()
}

impl Model<'_> {
    #[inline]
    pub(crate) fn shape_of(&self, state: &State) -> &Shape {
        &self.shapes[ShapeId::of(state)]
    }

    /// Returns the initial values of an element in a shape, unless it starts with `any`.
    pub(crate) fn starts(&self, shape: ShapeId, field: FieldId, operands: &[Value]) -> Option<&[Value]> {
        let owner = self.protocol.variables[field.variable()].owner.map(|_| operands[0]);
        self.shapes[shape].starts.get(&(field, owner)).map(Vec::as_slice)
    }

    /// Whether links, interactions, positions or initial values distinguish the components of a type.
    pub(crate) fn has_topology(&self) -> bool {
        let architecture = &self.protocol.architecture;
        !architecture.links.is_empty()
            || !self.protocol.port_transitions.is_empty()
            || !self.protocol.overrides.is_empty()
            || self.fields.iter().any(|field| matches!(field.storage, Storage::Tuples { .. }))
    }

    /// Draws a shape for each of the `wanted` numbers of components, unless it is too large, and lays out the states.
    pub(crate) fn add_shapes(
        &mut self,
        wanted: &[Vec<usize>],
        random: &mut Random,
        budget: &Budget,
    ) -> Result<Vec<Option<ShapeId>>, Unsupported> {
        let protocol = self.protocol;
        let system = &*protocol.architecture;
        let grammar =
            Grammar::new(system.without_bounds().into_owned()).ok_or(Unsupported("large instances"))?;
        let bounds = system.bounds_from(PARAMETER_VALUES - 1);

        let mut trees = IndexSet::<RewritingTree>::new();
        let mut positions = Vec::new();
        for counts in wanted {
            let tree = system.with_bounds(grammar.draw(counts, random), &bounds);
            self.effort.count(NODE_EFFORT * tree.nodes.len());
            positions.push(trees.insert_full(system.with_initial_values(&tree)).0);
        }

        let signature = self.signature();
        let nets =
            trees.iter().map(|tree| try_unfold(system, tree, MAX_TRANSITIONS, budget).ok()).collect_vec();
        let mut instances: IndexVec<ShapeId, Instance<'_>> = IndexVec::new();
        let mut ids = Vec::new();
        for net in &nets {
            let lay_out = |net| {
                Instance::represented(protocol, net, &signature, Representation::interned(), budget).ok()
            };
            let instance = net.as_ref().and_then(lay_out).filter(|instance| self.is_small(instance));
            ids.push(instance.map(|instance| instances.push(instance)));
        }
        if instances.is_empty() {
            return Err(Unsupported("large instances"));
        }

        self.add_links(instances.as_slice());
        let kinds = self.add_interactions(instances.as_slice())?;
        let largest =
            |ty: TypeId| instances.iter().map(|instance| components(instance, ty).len()).fold(0, usize::max);
        self.lay_out(&system.types.indices().map(largest).collect())?;

        for (id, instance) in instances.enumerate() {
            let blank = self.blank(id, instance);
            self.shapes.push(Shape {
                tree: instance.net.tree().clone(),
                blank,
                tuples: self.tuples(instance, &kinds),
                starts: self.initial_values(instance),
            });
        }
        Ok(positions.into_iter().map(|position| ids[position]).collect())
    }

    fn signature(&self) -> Signature {
        let mut signature = paramcheck_rewriting_protocol::instance::signature(self.protocol, []);
        for field in &self.fields {
            if let Storage::Tuples { relation: Some(Relation::Tree(relation)), .. } = field.storage {
                signature.relations.extend([relation]);
            }
        }
        signature
    }

    fn is_small(&self, instance: &Instance<'_>) -> bool {
        let mut types = self.protocol.architecture.types.indices();
        types.all(|ty| {
            self.protocol.value_sort(ty).is_some() || components(instance, ty).len() <= MAX_COMPONENTS
        })
    }

    /// Adds a relation for each link and for its paths, so that a lemma can use them even if no step does.
    fn add_links(&mut self, instances: &[Instance<'_>]) {
        for instance in instances {
            for (link, tuples) in instance.links.enumerate() {
                for tuple in tuples.iter().sorted() {
                    let types = tuple.iter().map(|component| instance.type_of(*component)).collect_vec();
                    self.relation(Some(Relation::Link(link)), &types);

                    // On a cycle, there is a path between any two components.
                    if let [source, target] = tuple[..]
                        && types[0] == types[1]
                        && !instance.holds(Relation::Closure(link), &[target, source])
                    {
                        self.relation(Some(Relation::Closure(link)), &types);
                    }
                }
            }
        }
    }

    /// Adds a step for each kind of interaction, and returns the relations of their participants.
    fn add_interactions(
        &mut self,
        instances: &[Instance<'_>],
    ) -> Result<BTreeMap<FieldId, InteractionKind>, Unsupported> {
        let protocol = self.protocol;
        let kinds =
            instances.iter().flat_map(interactions).map(|(kind, _)| kind).sorted().dedup().collect_vec();
        if kinds.len() > MAX_INTERACTIONS {
            return Err(Unsupported("that number of interactions"));
        }

        let bodies = &protocol.written_bodies()[protocol.actions.len()..];
        let mut relations = BTreeMap::new();
        for kind in kinds {
            let mut types = Vec::new();
            let mut transitions = Vec::new();
            let mut ports = Vec::new();
            for &(ty, port) in &kind.ports {
                types.push(ty);
                transitions
                    .push(protocol.transitions_on(ty, port).map(|(id, _)| bodies[id.index()]).collect());
                ports.push(&protocol.architecture.ports[port]);
            }

            let relation = self.relation(None, &types);
            let name = ports.into_iter().join(" & ");
            let step = Compiler::new(self, Origin::Model).interaction(&name, relation, &transitions)?;
            self.add_step(step);
            relations.insert(relation, kind);
        }
        Ok(relations)
    }

    fn blank(&self, id: ShapeId, instance: &Instance<'_>) -> Vec<i8> {
        let mut state = vec![0; self.width];
        state[0] = i8::try_from(id.index()).expect("few shapes are drawn");
        for ty in self.protocol.architecture.types.indices() {
            let is_value_sort = self.protocol.value_sort(ty).is_some();
            state[size_position(ty)] = if is_value_sort { 2 } else { components(instance, ty).len() as i8 };
        }
        self.clear(&mut state);
        state
    }

    fn tuples(&self, instance: &Instance<'_>, kinds: &BTreeMap<FieldId, InteractionKind>) -> Vec<Vec<i8>> {
        let interactions = interactions(instance);
        let mut all = Vec::new();
        for (id, field) in self.fields.enumerate() {
            let Storage::Tuples { relation, .. } = field.storage else { continue };
            let tuples = match relation {
                Some(relation) => {
                    let types = field.operands.iter().filter_map(|ty| self.types[*ty].declared.component());
                    let possible = types.map(|ty| components(instance, ty)).multi_cartesian_product();
                    possible.filter(|tuple| instance.holds(relation, tuple)).collect_vec()
                }
                None => {
                    let own = interactions.iter().filter(|(kind, _)| *kind == kinds[&id]);
                    own.map(|(_, tuple)| tuple.clone()).unique().collect()
                }
            };
            all.push(
                tuples.into_iter().flatten().map(|component| instance.ordinal(component) as i8).collect(),
            );
        }
        all
    }

    fn initial_values(&self, instance: &Instance<'_>) -> FxHashMap<(FieldId, Option<Value>), Vec<Value>> {
        let mut starts = FxHashMap::default();
        for slot in &instance.slots {
            let id = FieldId::of(slot.variable);
            let ty = &self.types[self.fields[id].ty];
            let own = |value: &i64| match ty.kind {
                Kind::Component(_) if *value != i64::from(NONE) => {
                    instance.ordinal(ComponentId::new(*value as usize)) as Value
                }
                Kind::Integer(_) => (value - instance.zero(&ty.declared)) as Value,
                _ => *value as Value,
            };

            let narrowed = instance.variable_type(slot.variable);
            let values = match (&slot.initial, narrowed.ends()) {
                _ if instance.has_tables(slot.variable) => vec![self.fields[id].usual],
                (Initial::OneOf(values), _) => values.iter().map(own).collect(),
                (_, Some([low, high])) if *narrowed != ty.declared => {
                    (low.max(-2)..=high).take(PARAMETER_VALUES).map(|value| own(&value)).collect()
                }
                _ => continue,
            };
            let owner = slot.owner.map(|owner| instance.ordinal(owner) as Value);
            starts.entry((id, owner)).or_insert(values);
        }
        starts
    }
}
