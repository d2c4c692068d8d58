//! The variables, relations and definitions of a model, and their places in a state.

use std::slice::ChunksExact;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_protocol::model::{self as source, Relation, Statement, VariableId};
use paramcheck_rewriting_rules::component::TypeId;
use smallvec::SmallVec;

use super::definitions::Definition;
use super::evaluate::Evaluator;
use super::types::{Kind, MAX_VALUE, NONE, TypeRef, UNDEFINED, Value};
use super::{Model, State, Unsupported, size_position};
use crate::tuning::instances::{GREATEST_INDEX, GREATEST_NUMBER, MAX_MEMBERS, MAX_WIDTH};

define_index! {
    /// A field of a [`Model`].
    pub(crate) struct FieldId;
}

/// A function from some operands to a value, in each state.
pub(crate) struct Field {
    /// The types of the owner and of the indices.
    pub(crate) operands: Vec<TypeRef>,
    pub(crate) ty: TypeRef,
    pub(crate) storage: Storage,
    /// The value of an element that is unused, or beyond the limit of its index.
    pub(crate) usual: Value,
    /// The conditions under which an element is in use.
    pub(crate) uses: Vec<Use>,
    /// Whether an element is `none` only while it is unused.
    pub(crate) is_required: bool,
    pub(crate) is_assigned: bool,
    /// Whether the model subtracts in one of its indices, as in `log[i - 1]`.
    pub(crate) is_shifted: bool,
}

/// The source of the values of a field.
pub(crate) enum Storage {
    /// A byte for each element.
    Cells {
        offset: usize,
        axes: SmallVec<[Axis; 4]>,
    },
    /// The number of the true elements, and then the operands of each.
    Members {
        offset: usize,
    },
    /// The tuples that the shape lists at this `position`. An interaction has no `relation` that a lemma could name.
    Tuples {
        position: usize,
        relation: Option<Relation>,
    },
    Defined(Box<Definition>),
    /// A variable that only the encoding of numbers has.
    Absent,
}

/// One operand of an array.
pub(crate) struct Axis {
    first: Value,
    count: usize,
    step: usize,
}

/// A condition on another field, whose operands are the first ones of the element.
#[derive(Clone)]
pub(crate) enum Use {
    /// The last operand is below this length of a sequence.
    Below(FieldId),
    /// This flag or tag has one of these values.
    Among(FieldId, Vec<Value>),
}

/// The marker of a value that does not fit into a state.
pub(crate) struct Overflow;

impl Field {
    pub(super) fn derived(operands: Vec<TypeRef>, ty: TypeRef, storage: Storage) -> Field {
        let uses = Vec::new();
        Field {
            operands,
            ty,
            storage,
            usual: 0,
            uses,
            is_required: false,
            is_assigned: false,
            is_shifted: false,
        }
    }

    /// Whether it is a stored set that lists its members.
    pub(crate) fn is_set(&self) -> bool {
        matches!(self.storage, Storage::Members { .. })
    }

    pub(crate) fn definition(&self) -> Option<&Definition> {
        if let Storage::Defined(definition) = &self.storage { Some(definition) } else { None }
    }

    /// Returns the component type that it counts, if it is such a definition.
    pub(crate) fn counted(&self) -> Option<TypeRef> {
        self.definition()?.counted
    }

    /// Whether a lemma can use it to compare two components.
    pub(crate) fn is_comparison(&self) -> bool {
        matches!(self.storage, Storage::Tuples { relation: Some(_), .. }) && self.operands.len() == 2
    }

    /// Returns the position of an element in a state, if it has one.
    #[inline]
    pub(crate) fn address(&self, operands: &[Value]) -> Option<usize> {
        let Storage::Cells { offset, axes } = &self.storage else { return None };
        let mut address = *offset;
        for (axis, operand) in axes.iter().zip(operands) {
            let position = (operand - axis.first) as usize;
            if position >= axis.count {
                return None;
            }
            address += position * axis.step;
        }
        Some(address)
    }
}

impl FieldId {
    pub(crate) fn of(variable: VariableId) -> FieldId {
        FieldId::new(variable.index())
    }

    /// Returns the variable, given that the field is stored.
    pub(crate) fn variable(self) -> VariableId {
        VariableId::new(self.index())
    }
}

#[inline]
fn is_tuple(tuple: &[i8], operands: &[Value]) -> bool {
    tuple.iter().zip(operands).all(|(stored, operand)| Value::from(*stored) == *operand)
}

impl Model<'_> {
    pub(super) fn add_variables(&mut self) -> Result<(), Unsupported> {
        let protocol = self.protocol;
        for (id, variable) in protocol.variables.enumerate() {
            let operands: Vec<_> =
                protocol.operand_names(id).iter().map(|name| self.type_of(&name.ty)).collect();
            let ty = self.type_of(&variable.ty);
            let initial = variable.initial.constant();
            let usual = initial.unwrap_or(self.types[ty].listed.first().map_or(0, |first| (*first).into()));

            let has_number = operands.iter().any(|ty| self.types[*ty].is_unbounded());
            let has_records = protocol.member_fields(id).is_some_and(|fields| fields.len() >= 2);
            let is_sparse = variable.ty == source::Type::BOOL
                && initial == Some(0)
                && protocol.overrides_of(id).next().is_none()
                && (has_records || operands.len() >= 3 && has_number);
            let storage = if protocol.is_arithmetic(id) {
                Storage::Absent
            } else if usual.abs() > MAX_VALUE.into() {
                return Err(Unsupported("a large initial value"));
            } else if is_sparse {
                Storage::Members { offset: 0 }
            } else {
                Storage::Cells { offset: 0, axes: SmallVec::new() }
            };

            let has_type_lemma = protocol.type_lemmas.iter().any(|lemma| lemma.mentions(|read| read == id));
            self.fields.push(Field {
                usual: usual as Value,
                uses: self.uses_of(id),
                is_required: protocol.is_required_field(id) || has_type_lemma,
                ..Field::derived(operands, ty, storage)
            });
        }

        for body in protocol.written_bodies() {
            Statement::visit(&body.block, &mut |statement| {
                if let Statement::Assign { place, .. } = statement {
                    self.fields[FieldId::of(place.variable)].is_assigned = true;
                }
            });
        }
        Ok(())
    }

    fn uses_of(&self, variable: VariableId) -> Vec<Use> {
        let protocol = self.protocol;
        let mut uses = Vec::new();
        uses.extend(protocol.length_of(variable).map(|length| Use::Below(FieldId::of(length))));
        uses.extend(protocol.enclosing_flag(variable).map(|flag| Use::Among(FieldId::of(flag), vec![1])));

        if let Some(tag) = protocol.enclosing_tag(variable) {
            let all = &self.types[self.fields[FieldId::of(tag)].ty].listed;
            let mut having = all.clone();
            having.retain(|value| protocol.variant_has(protocol.symbol((*value).into()), variable));
            if having.len() < all.len() {
                uses.push(Use::Among(FieldId::of(tag), having));
            }
        }
        uses
    }

    /// Returns the field of a relation between components of these types, or a new one for an interaction.
    pub(super) fn relation(&mut self, relation: Option<Relation>, types: &[TypeId]) -> FieldId {
        let mut operands = Vec::new();
        for ty in types {
            let declared = source::Type { domain: source::Domain::Component(*ty), is_optional: true };
            operands.push(self.type_of(&declared));
        }

        let mut position = 0;
        for (id, field) in self.fields.enumerate() {
            if let Storage::Tuples { relation: known, .. } = field.storage {
                if relation.is_some() && known == relation && field.operands == operands {
                    return id;
                }
                position += 1;
            }
        }
        self.fields.push(Field::derived(operands, self.truth_type(), Storage::Tuples { position, relation }))
    }

    /// Gives each variable its place in a state, with room for the `largest` number of components of each type.
    pub(super) fn lay_out(&mut self, largest: &IndexVec<TypeId, usize>) -> Result<(), Unsupported> {
        self.greatest = largest.iter().map(|_| GREATEST_NUMBER).collect();
        self.width = 1 + largest.len();

        for field in self.fields.iter_mut() {
            let mut elements = 1_usize;
            let mut own_axes = SmallVec::new();
            for ty in field.operands.iter().map(|ty| &self.types[*ty]) {
                let [first, last] = match ty.kind {
                    Kind::Component(own) => {
                        [if ty.contains(NONE) { NONE } else { 0 }, largest[own] as Value - 1]
                    }
                    Kind::Natural(_) => [0, GREATEST_INDEX + 1],
                    Kind::Integer(_) => [-GREATEST_INDEX - 1, GREATEST_INDEX + 1],
                    Kind::Subset(_) => [0, 0],
                    _ => [ty.listed[0], ty.listed[ty.listed.len() - 1]],
                };
                if let Kind::Natural(own) | Kind::Integer(own) = ty.kind
                    && matches!(field.storage, Storage::Cells { .. } | Storage::Members { .. })
                {
                    self.greatest[own] = GREATEST_INDEX;
                }

                let count = (last - first + 1) as usize;
                own_axes.push(Axis { first, count, step: elements });
                elements = elements.saturating_mul(count).min(MAX_WIDTH + 1);
            }

            match &mut field.storage {
                Storage::Cells { offset, axes } => {
                    *offset = self.width;
                    *axes = own_axes;
                    self.width += elements;
                }
                Storage::Members { offset } => {
                    *offset = self.width;
                    self.width += 1 + MAX_MEMBERS * field.operands.len();
                }
                Storage::Tuples { .. } | Storage::Defined(_) | Storage::Absent => {}
            }
        }
        if self.width > MAX_WIDTH { Err(Unsupported("such large states")) } else { Ok(()) }
    }

    /// Gives all elements of the arrays their usual values.
    pub(super) fn clear(&self, state: &mut State) {
        for field in &self.fields {
            if let Storage::Cells { offset, axes } = &field.storage {
                let elements: usize = axes.iter().map(|axis| axis.count).product();
                state[*offset..offset + elements].fill(field.usual as i8);
            }
        }
    }

    /// Returns the members of a set, or the tuples of a relation.
    #[inline]
    pub(crate) fn members<'s>(&'s self, field: FieldId, state: &'s State) -> ChunksExact<'s, i8> {
        let field = &self.fields[field];
        let arity = field.operands.len();
        match field.storage {
            Storage::Members { offset } => {
                state[offset + 1..][..arity * state[offset] as usize].chunks_exact(arity)
            }
            Storage::Tuples { position, .. } => self.shape_of(state).tuples[position].chunks_exact(arity),
            _ => unreachable!("only sets and relations have members"),
        }
    }

    /// Returns the value of a field. The `operands` must have its types.
    #[inline(always)]
    pub(crate) fn read(&self, id: FieldId, operands: &[Value], state: &State) -> Value {
        let field = &self.fields[id];
        match &field.storage {
            Storage::Cells { .. } => {
                field.address(operands).map_or(field.usual, |address| state[address].into())
            }
            Storage::Members { .. } | Storage::Tuples { .. } => self.has_member(id, operands, state).into(),
            Storage::Defined(definition) => self.defined(definition, operands, state),
            Storage::Absent => UNDEFINED,
        }
    }

    #[inline(never)]
    fn has_member(&self, set: FieldId, operands: &[Value], state: &State) -> bool {
        self.members(set, state).any(|member| is_tuple(member, operands))
    }

    #[inline(never)]
    fn defined(&self, definition: &Definition, operands: &[Value], state: &State) -> Value {
        let mut evaluator = Evaluator::new(self, state);
        evaluator.names[..operands.len()].copy_from_slice(operands);
        let value = evaluator.value(&definition.body);
        if evaluator.has_fault { UNDEFINED } else { value }
    }

    /// Stores a value, and raises the limits of the numbers as far as needed.
    pub(crate) fn store(
        &self,
        id: FieldId,
        operands: &[Value],
        value: Value,
        state: &mut State,
    ) -> Result<(), Overflow> {
        let field = &self.fields[id];
        self.make_room(field.ty, value, state)?;
        if value != field.usual {
            for (ty, operand) in field.operands.iter().zip(operands) {
                self.make_room(*ty, *operand, state)?;
            }
        }

        let Storage::Members { offset } = field.storage else {
            match field.address(operands) {
                Some(address) => state[address] = value as i8,
                None if value != field.usual => return Err(Overflow),
                None => {}
            }
            return Ok(());
        };

        let arity = operands.len();
        let count = state[offset] as usize;
        let start = |position: usize| offset + 1 + arity * position;
        match self.members(id, state).position(|member| is_tuple(member, operands)) {
            None if value == 1 && count == MAX_MEMBERS => return Err(Overflow),
            None if value == 1 => {
                for (cell, operand) in state[start(count)..].iter_mut().zip(operands) {
                    *cell = *operand as i8;
                }
                state[offset] += 1;
            }
            Some(position) if value == 0 => {
                state.copy_within(start(count - 1)..start(count), start(position));
                state[start(count - 1)..start(count)].fill(0);
                state[offset] -= 1;
            }
            _ => {}
        }
        Ok(())
    }

    fn make_room(&self, ty: TypeRef, value: Value, state: &mut State) -> Result<(), Overflow> {
        match self.types[ty].kind {
            Kind::Natural(own) | Kind::Integer(own) if value.abs() <= self.greatest[own] => {
                // A step may choose the number after the greatest stored one.
                let limit = &mut state[size_position(own)];
                *limit = (*limit).max(value.abs() as i8 + 2);
                Ok(())
            }
            Kind::Natural(_) | Kind::Integer(_) => Err(Overflow),
            _ if value.abs() > MAX_VALUE => Err(Overflow),
            _ => Ok(()),
        }
    }
}
