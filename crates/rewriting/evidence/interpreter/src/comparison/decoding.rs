//! Reads a lowered instance and its states in the terms of the interpreter.
//!
//! Rules and variables are matched by their names, and components by document order.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_protocol::instance::{self, Instance, SlotId, component};
use paramcheck_rewriting_protocol::model::{self, Domain, FLAG, Initial, NONE};
use paramcheck_rewriting_protocol::semantics::UNIT;
use paramcheck_rewriting_rules::rule::Atom;
use paramcheck_rewriting_syntax::ast::data::Shape;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::{Compared, Exit};
use crate::architecture::{Architecture, Derivation, Member};
use crate::declarations::Declarations;
use crate::state::{Element, State, SyntaxInterpreter};
use crate::value::{NAT, Sort, Type, Value};

/// Builds the interpreter's architecture for the rewriting tree of `instance`.
pub(super) fn architecture<'a>(
    declarations: &'a Declarations<'a>,
    instance: &Instance<'a>,
) -> Compared<Architecture<'a>> {
    let system = &instance.protocol.architecture;
    let mut architecture = match (&declarations.shape, declarations.start) {
        (Some(shape), _) => {
            let members = members(instance, shape);
            let parts = members.iter().map(|member| member.part).dedup_with_count().collect_vec();
            let is_listed = parts.iter().map(|(_, part)| *part).eq(0..shape.parts.len());
            if !is_listed || parts.iter().any(|&(count, part)| count > 1 && !shape.parts[part].is_many) {
                return Err(Exit::Mismatch("does not have the parts of the shape".to_owned()));
            }
            Architecture::of_shape(declarations, shape, &members)?
        }
        (None, Some(start)) => {
            // With value sorts, a recursive start predicate is the only child of a new root.
            let tree = &instance.net.tree().nodes;
            let child = if instance.protocol.has_value_sorts() { tree[0].children.first() } else { None };
            let mut roots = [0].iter().chain(child);
            let root =
                roots.find(|node| system.predicates[system.rules[tree[**node].rule].head].name == start);
            let root = root.ok_or_else(|| Exit::Mismatch("has another start predicate".to_owned()))?;
            Architecture::of_rules(declarations, start, &derivation(instance, *root))?
        }
        (None, None) => Architecture::default(),
    };

    let types =
        document_order(instance, 0).into_iter().map(|id| system.types[instance.type_of(id)].name.as_str());
    if !declarations.components.is_empty()
        && !types.eq(architecture.components.iter().map(|component| component.ty.name))
    {
        return Err(Exit::Mismatch("has other components".to_owned()));
    }

    for value_sort in &instance.protocol.value_sorts.types {
        architecture.capacities.insert(&system.types[value_sort.ty].name, instance.size(value_sort.ty));
    }
    Ok(architecture)
}

/// Whether a node is in one of the chains that create the components of the value sorts.
pub(super) fn creates_only_values(instance: &Instance<'_>, node: usize) -> bool {
    let is_value = |id| instance.protocol.value_sort(instance.type_of(id)).is_some();
    node > 0 && instance.net.component_at(node, 0).is_some_and(is_value)
}

/// Returns the user's components at and below a node, from left to right.
fn document_order(instance: &Instance<'_>, node: usize) -> Vec<ComponentId> {
    if creates_only_values(instance, node) {
        return Vec::new();
    }

    let current = &instance.net.tree().nodes[node];
    let mut created = (0..).map_while(|atom| instance.net.component_at(node, atom));
    let mut subtrees = current.children.iter().map(|child| document_order(instance, *child));

    let mut order = Vec::new();
    for atom in &instance.protocol.architecture.rules[current.rule].atoms {
        match atom {
            Atom::Instance(_) => order.extend(created.next()),
            Atom::Predicate(_) => order.extend(subtrees.next().into_iter().flatten()),
        }
    }
    order.retain(|id| instance.protocol.value_sort(instance.type_of(*id)).is_none());
    order
}

fn derivation(instance: &Instance<'_>, node: usize) -> Derivation {
    let node = &instance.net.tree().nodes[node];
    let label = &instance.protocol.architecture.rules[node.rule].label;
    let Some(Ok(number)) = label.rsplit('.').next().map(str::parse::<usize>) else {
        unreachable!("the label of a rule ends with its number")
    };
    let children = node.children.iter().filter(|child| !creates_only_values(instance, **child));
    Derivation {
        alternative: number - 1,
        children: children.map(|child| derivation(instance, *child)).collect(),
    }
}

/// Describes an instance of a shape. The predicate of a part has its number, except at the root and in a tree.
fn members(instance: &Instance<'_>, shape: &Shape) -> Vec<Member> {
    let system = &instance.protocol.architecture;
    let tree = &instance.net.tree().nodes;
    let nodes =
        document_order(instance, 0).into_iter().map(|id| instance.net.components()[id].node).collect_vec();

    let mut members = Vec::new();
    for &node in &nodes {
        let predicate = &system.predicates[system.rules[tree[node].rule].head].name;
        let number = predicate.trim_matches(|letter: char| !letter.is_ascii_digit()).parse();
        let ancestors = std::iter::successors(Some(node), |child| {
            tree.iter().position(|parent| parent.children.contains(child))
        });
        let unnumbered = if predicate.starts_with("Child") { shape.inside().len() - 1 } else { 0 };
        members.push(Member {
            part: number.unwrap_or(unnumbered),
            parent: ancestors.skip(1).find_map(|ancestor| nodes.iter().position(|other| *other == ancestor)),
        });
    }
    members
}

/// The slots that store a value.
enum Layout<'a> {
    Scalar(SlotId),
    Record(Vec<(&'a str, Layout<'a>)>),
    /// A tag, and the record of the fields of all variants of `ty`.
    Variant {
        tag: SlotId,
        ty: Type<'a>,
        fields: Vec<(&'a str, Layout<'a>)>,
    },
    /// For each variant, the set of its members. They are records, or else the name of a variant without fields.
    Variants(Vec<(&'a str, Layout<'a>)>),
    /// A Boolean slot for each possible member.
    Set(Vec<(Value<'a>, SlotId)>),
    Sequence {
        length: SlotId,
        element: Type<'a>,
        cells: Vec<Layout<'a>>,
    },
    /// A table with a row for each member of this type.
    Members(SlotId, Type<'a>),
    /// A sequence whose `cell` has a table in place of each scalar.
    Tables {
        length: SlotId,
        cell: Box<Layout<'a>>,
    },
    Optional {
        flag: SlotId,
        ty: Type<'a>,
        content: Box<Layout<'a>>,
    },
}

impl Layout<'_> {
    /// Returns all slots.
    fn slots(&self) -> Vec<SlotId> {
        match self {
            Layout::Scalar(slot) | Layout::Members(slot, _) => vec![*slot],
            Layout::Tables { length, cell } => [vec![*length], cell.slots()].concat(),
            Layout::Record(fields) | Layout::Variants(fields) => {
                fields.iter().flat_map(|(_, field)| field.slots()).collect()
            }
            Layout::Variant { tag, fields, .. } => {
                fields.iter().flat_map(|(_, field)| field.slots()).chain([*tag]).collect()
            }
            Layout::Set(members) => members.iter().map(|(_, slot)| *slot).collect(),
            Layout::Sequence { length, cells, .. } => {
                cells.iter().flat_map(Layout::slots).chain([*length]).collect()
            }
            Layout::Optional { flag, content, .. } => [vec![*flag], content.slots()].concat(),
        }
    }
}

/// A slot, or the common part of the slots of a value.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Address<'a> {
    owner: Option<usize>,
    variable: String,
    indices: Vec<Value<'a>>,
}

impl<'a> Address<'a> {
    fn extended(&self, suffix: &str, indices: &[Value<'a>]) -> Self {
        Address {
            owner: self.owner,
            variable: format!("{}{suffix}", self.variable),
            indices: [&self.indices[..], indices].concat(),
        }
    }
}

/// The one-to-one correspondence between the states of a lowered instance and those of the interpreter.
pub(super) struct Decoder<'a> {
    instance: &'a Instance<'a>,
    /// The components in document order.
    order: Vec<ComponentId>,
    /// The name and the layout of each element of the interpreter.
    elements: Vec<(String, Layout<'a>)>,
}

impl<'a> Decoder<'a> {
    pub(super) fn new(written: &SyntaxInterpreter<'a>, instance: &'a Instance<'a>) -> Compared<Self> {
        let mut decoder = Decoder { instance, order: document_order(instance, 0), elements: Vec::new() };
        let mut unused = BTreeMap::new();
        for (id, slot) in instance.slots.enumerate() {
            let variable = &instance.protocol.variables[slot.variable];
            let indices =
                variable.indices.iter().zip(&slot.indices).map(|(ty, index)| decoder.scalar(ty, *index));
            let owner = slot.owner.map(|owner| decoder.position(owner));
            unused.insert(Address { owner, variable: variable.name.clone(), indices: indices.collect() }, id);
        }

        for Element { variable, indices, ty } in &written.elements {
            let address = Address {
                owner: variable.owner,
                variable: variable.name.to_owned(),
                indices: indices.clone(),
            };
            let layout = decoder.layout(&address, ty, &written.architecture, &mut unused)?;
            decoder.elements.push((decoder.name(&address), layout));
        }

        match unused.keys().next() {
            Some(address) => {
                Err(Exit::Mismatch(format!("has the additional variable `{}`", decoder.name(address))))
            }
            None => Ok(decoder),
        }
    }

    fn name(&self, address: &Address<'a>) -> String {
        let owner = address.owner.map(|owner| self.text(&Value::Component(owner)) + ".");
        format!("{}{}{}", owner.unwrap_or_default(), address.variable, self.subscript(&address.indices))
    }

    fn layout(
        &self,
        address: &Address<'a>,
        ty: &Type<'a>,
        architecture: &Architecture<'a>,
        unused: &mut BTreeMap<Address<'a>, SlotId>,
    ) -> Compared<Layout<'a>> {
        let mut take = |address: &Address<'a>| {
            unused
                .remove(address)
                .ok_or_else(|| Exit::Mismatch(format!("lacks the variable `{}`", self.name(address))))
        };

        match ty {
            Type::Record(fields) => {
                let mut layouts = Vec::new();
                for (field, ty) in fields {
                    let address = address.extended(&format!(".{field}"), &[]);
                    layouts.push((*field, self.layout(&address, ty, architecture, unused)?));
                }
                Ok(Layout::Record(layouts))
            }
            Type::Optional(ty) if !matches!(**ty, Type::Component(_) | Type::Data(_)) => {
                let flag = take(&address.extended(FLAG, &[]))?;
                let content = Box::new(self.layout(address, ty, architecture, unused)?);
                Ok(Layout::Optional { flag, ty: (**ty).clone(), content })
            }
            Type::Variants(all) => {
                let tag = take(address)?;
                let fields =
                    all.iter().flat_map(|(_, record)| fields_of(record)).unique_by(|(name, _)| *name);
                let record = Type::Record(fields.cloned().collect());
                let Layout::Record(fields) = self.layout(address, &record, architecture, unused)? else {
                    unreachable!("a record has the layout of one")
                };
                Ok(Layout::Variant { tag, ty: ty.clone(), fields })
            }
            Type::Set(member) if let Type::Variants(all) = &**member => {
                let mut parts = Vec::new();
                for (name, record) in all {
                    let path = if all.len() > 1 { format!(".{name}") } else { String::new() };
                    let member = if fields_of(record).is_empty() {
                        Type::Enumeration(vec![name])
                    } else {
                        record.clone()
                    };
                    let part = Type::Set(Box::new(member));
                    parts.push((
                        *name,
                        self.layout(&address.extended(&path, &[]), &part, architecture, unused)?,
                    ));
                }
                Ok(Layout::Variants(parts))
            }
            Type::Set(ty) => {
                if let Ok(slot) = take(address) {
                    return Ok(Layout::Members(slot, (**ty).clone()));
                }
                let mut slots = Vec::new();
                for member in ty.values(architecture.universe(0), &[])? {
                    let slot = take(&address.extended("", &scalars(ty, &member)))?;
                    slots.push((member, slot));
                }
                Ok(Layout::Set(slots))
            }
            Type::Sequence(element) => {
                let length = take(address)?;
                let fields =
                    self.instance.protocol.cells(self.instance.slots[length].variable).unwrap_or_default();
                if fields.iter().any(|field| self.instance.has_tables(*field)) {
                    let cell = self.layout(&address.extended("[]", &[]), element, architecture, unused)?;
                    return Ok(Layout::Tables { length, cell: cell.into() });
                }

                let mut cells = Vec::new();
                for position in Type::Natural(NAT).values(architecture.universe(0), &[])? {
                    cells.push(self.layout(
                        &address.extended("[]", &[position]),
                        element,
                        architecture,
                        unused,
                    )?);
                }
                Ok(Layout::Sequence { length, element: (**element).clone(), cells })
            }
            Type::Bool
            | Type::Range(..)
            | Type::Natural(_)
            | Type::Integer(_)
            | Type::Enumeration(_)
            | Type::Component(_)
            | Type::Data(_)
            | Type::Optional(_) => take(address).map(Layout::Scalar),
        }
    }

    /// Turns arbitrary values of the slots into the encoding of a state. An encoding is returned unchanged.
    pub(super) fn normalized(&self, mut state: instance::State) -> instance::State {
        self.elements.iter().for_each(|(_, layout)| self.normalize(layout, &mut state));
        state
    }

    /// Ends each sequence before its first invalid element, and resets its unused cells. Likewise for optional values.
    fn normalize(&self, layout: &Layout<'a>, state: &mut instance::State) {
        match layout {
            Layout::Scalar(_)
            | Layout::Set(_)
            | Layout::Variants(_)
            | Layout::Members(..)
            | Layout::Tables { .. } => {}
            Layout::Variant { tag, ty, fields } => {
                // A used reference is never `none`. If its type is empty, no value has this variant.
                for slot in fields.iter().flat_map(|(_, field)| field.slots()) {
                    if !ty.contains(&self.stored(layout, state)) {
                        state[slot] = self.some_value(slot);
                    }
                }
                for other in self.instance.values(self.instance.slot_type(*tag)) {
                    if !ty.contains(&self.stored(layout, state)) {
                        state[*tag] = other;
                    }
                }

                let Value::Variant(_, used) = self.stored(layout, state) else {
                    unreachable!("a tag names a variant")
                };
                for (_, field) in fields.iter().filter(|(name, _)| !used.contains_key(name)) {
                    for slot in field.slots() {
                        state[slot] = self.instance.unused_value(slot);
                    }
                }
            }
            Layout::Optional { flag, ty, content } => {
                self.normalize(content, state);
                if state[*flag] == 0 || !ty.contains(&self.stored(content, state)) {
                    for slot in layout.slots() {
                        state[slot] = self.instance.unused_value(slot);
                    }
                }
            }
            Layout::Record(fields) => fields.iter().for_each(|(_, field)| self.normalize(field, state)),
            Layout::Sequence { length, element, cells } => {
                cells.iter().for_each(|cell| self.normalize(cell, state));
                let used = &cells[..self.length(*length, state)];
                let valid =
                    used.iter().take_while(|cell| element.contains(&self.stored(cell, state))).count();
                let numbers = self.instance.values(self.instance.slot_type(*length)).collect_vec();
                state[*length] = numbers[valid];
                cells[valid..].iter().flat_map(Layout::slots).for_each(|slot| self.reset(slot, state));
            }
        }
    }

    /// Returns a value of a slot that is `none` only if it has no other.
    fn some_value(&self, slot: SlotId) -> i64 {
        let ty = self.instance.slot_type(slot);
        if ty.sort().is_some() {
            return UNIT;
        }
        self.instance.values(ty).find(|value| !ty.is_optional || *value != NONE).unwrap_or(NONE)
    }

    fn reset(&self, slot: SlotId, state: &mut instance::State) {
        let Initial::OneOf(values) = &self.instance.slots[slot].initial else {
            unreachable!("the slots of the encoding start with a constant")
        };
        state[slot] = values[0];
    }

    /// Returns the length of a sequence that `slot` stores.
    fn length(&self, slot: SlotId, state: &instance::State) -> usize {
        (state[slot] - self.instance.zero(self.instance.slot_type(slot))) as usize
    }

    pub(super) fn state(&self, state: &instance::State) -> State<'a> {
        self.elements.iter().map(|(_, layout)| self.stored(layout, state)).collect()
    }

    fn stored(&self, layout: &Layout<'a>, state: &instance::State) -> Value<'a> {
        self.stored_at(layout, state, &[])
    }

    /// Returns a value whose scalars have this `key` in their tables, if they have any.
    fn stored_at(&self, layout: &Layout<'a>, state: &instance::State, key: &[i64]) -> Value<'a> {
        let instance = self.instance;
        match layout {
            Layout::Scalar(slot) => {
                self.scalar(instance.slot_type(*slot), instance.element(state, *slot, key))
            }
            Layout::Tables { length, cell } => Value::Sequence(
                (0..state[*length]).map(|position| self.stored_at(cell, state, &[position])).collect(),
            ),
            Layout::Members(slot, member) => {
                let instance::Slot { variable, indices, .. } = &instance.slots[*slot];
                let types = &instance.protocol.variables[*variable].indices[indices.len()..];
                let decode = |row: &[i64]| {
                    assembled(member, &mut types.iter().zip(row).map(|(ty, field)| self.scalar(ty, *field)))
                };
                Value::Set(instance.table(state, *slot).rows().map(decode).collect())
            }
            Layout::Record(fields) => Value::Record(
                fields.iter().map(|(name, field)| (*name, self.stored_at(field, state, key))).collect(),
            ),
            Layout::Variant { tag, ty, fields } => {
                let name = instance.protocol.symbol(instance.element(state, *tag, key));
                let own = fields_of(ty.variant(name).expect("a tag names a variant"));
                let used = fields.iter().filter(|(field, _)| own.iter().any(|(name, _)| name == field));
                Value::Variant(
                    name,
                    used.map(|(name, field)| (*name, self.stored_at(field, state, key))).collect(),
                )
            }
            Layout::Variants(parts) => {
                let mut members = BTreeSet::new();
                for (name, part) in parts {
                    let Value::Set(part) = self.stored(part, state) else { unreachable!("a part is a set") };
                    members.extend(part.into_iter().map(|member| match member {
                        Value::Record(fields) => Value::Variant(name, fields),
                        _ => Value::Variant(name, BTreeMap::new()),
                    }));
                }
                Value::Set(members)
            }
            Layout::Optional { flag, .. } if instance.element(state, *flag, key) == 0 => Value::None,
            Layout::Optional { content, .. } => self.stored_at(content, state, key),
            Layout::Sequence { length, cells, .. } => {
                let used = &cells[..self.length(*length, state)];
                Value::Sequence(used.iter().map(|cell| self.stored(cell, state)).collect())
            }
            Layout::Set(slots) => {
                let members = slots.iter().filter(|(_, slot)| state[*slot] != 0);
                Value::Set(members.map(|(member, _)| member.clone()).collect())
            }
        }
    }

    pub(super) fn scalar(&self, ty: &model::Type, value: i64) -> Value<'a> {
        let protocol = self.instance.protocol;
        match &ty.domain {
            Domain::Bool => Value::Bool(value != 0),
            Domain::Range { .. } => Value::Integer(value),
            Domain::Enumeration(_) => Value::symbol(protocol.symbol(value)),
            _ if protocol.is_unbounded_number(ty) && value != NONE => {
                Value::Integer(value - self.instance.zero(ty))
            }
            Domain::Component(value_sort) if protocol.is_value_sort(ty) && value != NONE => {
                Value::Opaque(&protocol.architecture.types[*value_sort].name, value - self.instance.zero(ty))
            }
            Domain::Component(_) => {
                component(value).map_or(Value::None, |id| Value::Component(self.position(id)))
            }
            Domain::Subset(member) => {
                let members = self.instance.members_of(ty, value).into_iter();
                Value::Set(members.map(|value| self.scalar(member, value)).collect())
            }
            Domain::Sort(sort) if value != NONE => {
                let sort = &protocol.sorts[*sort];
                Value::Data(Sort { name: &sort.name, is_ordered: sort.is_ordered }, value)
            }
            Domain::Sort(_) | Domain::Empty => Value::None,
        }
    }

    /// Returns the position of a component in document order.
    pub(super) fn position(&self, component: ComponentId) -> usize {
        self.order.iter().take_while(|other| **other != component).count()
    }

    pub(super) fn text(&self, value: &Value<'_>) -> String {
        let net = self.instance.net;
        match value {
            Value::None => "none".to_owned(),
            Value::Bool(truth) => truth.to_string(),
            Value::Integer(number) => number.to_string(),
            Value::Symbol(name) => (*name).to_owned(),
            Value::Component(position) => net.components()[self.order[*position]].name.clone(),
            Value::Data(sort, rank) => format!("{}#{}", sort.name, rank + 1),
            Value::Record(fields) => {
                format!(
                    "{{{}}}",
                    fields.iter().map(|(name, field)| format!("{name}: {}", self.text(field))).join(", ")
                )
            }
            Value::Variant(name, fields) if fields.is_empty() => (*name).to_owned(),
            Value::Variant(name, fields) => format!("{name} {}", self.text(&Value::Record(fields.clone()))),
            Value::Opaque(ty, number) => format!("{ty}#{}", number + 1),
            Value::Sequence(elements) => format!("[{}]", self.list(elements)),
            Value::Set(members) => format!("{{{}}}", self.list(members)),
        }
    }

    pub(super) fn list<'v>(&self, values: impl IntoIterator<Item = &'v Value<'v>>) -> String {
        values.into_iter().map(|value| self.text(value)).join(", ")
    }

    fn subscript(&self, indices: &[Value<'_>]) -> String {
        if indices.is_empty() { String::new() } else { format!("[{}]", self.list(indices)) }
    }

    pub(super) fn state_text(&self, state: &[Value<'_>]) -> String {
        self.elements
            .iter()
            .zip(state)
            .map(|((name, _), value)| format!("{name} = {}", self.text(value)))
            .join(", ")
    }
}

/// Returns the values that a parameter or a member of a set is lowered to: one for each field and each flag. An absent
/// content has none. The name of a variant comes before its fields.
pub(super) fn scalars<'a>(ty: &Type<'a>, value: &Value<'a>) -> Vec<Value<'a>> {
    match (ty, value) {
        (Type::Record(types), Value::Record(fields)) => {
            types.iter().flat_map(|(name, ty)| scalars(ty, &fields[name])).collect()
        }
        (_, Value::Variant(name, fields)) if let Some(record) = ty.variant(name) => {
            [vec![Value::Symbol(name)], scalars(record, &Value::Record(fields.clone()))].concat()
        }
        (Type::Optional(_), Value::None) => vec![Value::Bool(false)],
        (Type::Optional(ty), _) => [vec![Value::Bool(true)], scalars(ty, value)].concat(),
        _ => vec![value.clone()],
    }
}

/// Returns the fields of a variant's record.
fn fields_of<'a, 't>(record: &'t Type<'a>) -> &'t [(&'a str, Type<'a>)] {
    let Type::Record(fields) = record else { unreachable!("the fields of a variant form a record") };
    fields
}

/// Returns the member of a set whose fields are the next `scalars`.
fn assembled<'a>(ty: &Type<'a>, scalars: &mut dyn Iterator<Item = Value<'a>>) -> Value<'a> {
    match ty {
        Type::Record(fields) => {
            Value::Record(fields.iter().map(|(name, ty)| (*name, assembled(ty, scalars))).collect())
        }
        _ => scalars.next().expect("a row has all fields"),
    }
}
