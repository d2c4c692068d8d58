//! The unknown state of one instance. A set of records has a few *slots*, each of which may hold a member.

use itertools::Itertools;
use paramcheck_base::random::Random;
use rustc_hash::FxHashMap;

use super::Bounds;
use super::circuit::{Cases, Circuit, TRUE, Wire, fixed};
use crate::model::evaluate::{Operands, below};
use crate::model::fields::{FieldId, Storage, Use};
use crate::model::node::Node;
use crate::model::shapes::ShapeId;
use crate::model::types::{NONE, Value};
use crate::model::{Model, size_position};
use crate::tuning::instances::{COUNTED_SLOTS, FREE_NUMBERS, GREATEST_INDEX};

/// One element of an array.
pub(super) struct Cell {
    pub(super) field: FieldId,
    pub(super) operands: Operands,
    pub(super) value: Cases,
}

/// A possible member of a set.
#[derive(Clone)]
pub(super) struct Member {
    pub(super) is_present: Wire,
    pub(super) fields: Vec<Cases>,
}

/// The states that an encoding covers.
pub(crate) enum Coverage<'r> {
    /// All states within some bounds.
    Any(Bounds),
    /// The initial states. The solver prefers random values.
    Initial(&'r mut Random),
}

/// A state whose values are inputs of a circuit.
pub(super) struct Unknown {
    /// A concrete state with the same sizes and limits.
    pub(super) frame: Vec<i8>,
    /// The elements of the arrays, by their addresses.
    pub(super) cells: Vec<Option<Cell>>,
    /// The possible members of each set and each relation.
    pub(super) members: FxHashMap<FieldId, Vec<Member>>,
    pub(super) is_initial: bool,
}

impl Unknown {
    pub(super) fn new(
        model: &Model<'_>,
        shape: ShapeId,
        mut coverage: Coverage<'_>,
        circuit: &mut Circuit,
    ) -> Unknown {
        let bounds = match coverage {
            Coverage::Any(bounds) => bounds,
            Coverage::Initial(_) => Bounds { number: GREATEST_INDEX, members: 0 },
        };
        let mut frame = model.shapes[shape].blank.clone();
        for values in &model.protocol.value_sorts.types {
            frame[size_position(values.ty)] = bounds.number as i8 + 1;
        }

        let cells = std::iter::repeat_with(|| None).take(model.width).collect();
        let is_initial = matches!(coverage, Coverage::Initial(_));
        let mut state = Unknown { frame, cells, members: FxHashMap::default(), is_initial };
        for (id, field) in model.fields.enumerate() {
            match field.storage {
                Storage::Members { .. } => state.add_slots(model, id, bounds.members, circuit),
                Storage::Tuples { .. } => {
                    let member = |tuple: &[i8]| Member {
                        is_present: TRUE,
                        fields: tuple.iter().map(|value| fixed((*value).into())).collect(),
                    };
                    state.members.insert(id, model.members(id, &state.frame).map(member).collect());
                }
                Storage::Cells { .. } => state.add_cells(model, shape, id, &mut coverage, circuit),
                Storage::Defined(_) | Storage::Absent => {}
            }
        }

        for address in 0..model.width {
            state.clear_unless_used(model, address, circuit);
        }
        state
    }

    fn add_slots(&mut self, model: &Model<'_>, set: FieldId, slots: usize, circuit: &mut Circuit) {
        // Two quorums of messages need more room.
        let counts_members = |part: &Node| matches!(part, Node::Sum(..)) && part.reads(&|field| field == set);
        let mut guards = model.steps.iter().flat_map(|step| &step.guard.conjuncts);
        let further =
            if slots > 0 && guards.any(|guard| guard.contains(&counts_members)) { COUNTED_SLOTS } else { 0 };

        let mut members = Vec::new();
        for _ in 0..slots + further {
            let is_present = circuit.input();
            let mut fields = Vec::new();
            for ty in &model.fields[set].operands {
                fields.push(circuit.unknown(&model.stored_values(*ty, &self.frame).iter().collect_vec()));
            }
            members.push(Member { is_present, fields });
        }
        self.members.insert(set, members);
    }

    fn add_cells(
        &mut self,
        model: &Model<'_>,
        shape: ShapeId,
        id: FieldId,
        coverage: &mut Coverage<'_>,
        circuit: &mut Circuit,
    ) {
        let field = &model.fields[id];
        let mut any = model.stored_values(field.ty, &self.frame).iter().collect_vec();
        any.retain(|value| *value != NONE || !field.is_required);
        // A state that is close to an initial one violates few irrelevant lemmas.
        any.sort_by_key(|value| (*value != field.usual, value.abs()));

        let operands = field.operands.iter().map(|ty| model.stored_values(*ty, &self.frame).iter());
        for operands in operands.multi_cartesian_product() {
            let starts =
                if self.is_initial || !field.is_assigned { model.starts(shape, id, &operands) } else { None };
            let mut values = starts.unwrap_or(&any).to_vec();
            if let Coverage::Initial(random) = coverage {
                let is_number = model.types[field.ty].is_unbounded();
                let preferred =
                    below(random, values.len().min(if is_number { FREE_NUMBERS } else { usize::MAX }));
                values.rotate_left(preferred);
            }

            let address = field.address(&operands).expect("the layout has room for all shapes");
            self.cells[address] =
                Some(Cell { field: id, operands: operands.into(), value: circuit.unknown(&values) });
        }
    }

    /// Gives an element its usual value while it is beyond the end of its sequence, or a part of an absent value.
    fn clear_unless_used(&mut self, model: &Model<'_>, address: usize, circuit: &mut Circuit) {
        let Some(mut cell) = self.cells[address].take() else { return };
        let field = &model.fields[cell.field];
        for condition in &field.uses {
            let (Use::Below(other) | Use::Among(other, _)) = condition;
            let value = self.cell(model, *other, &cell.operands[..model.fields[*other].operands.len()]);
            let is_used = circuit.passes(&value, |value| match condition {
                Use::Below(_) => cell.operands.last().is_some_and(|position| *position < value),
                Use::Among(_, values) => values.contains(&value),
            });
            cell.value = circuit.either(is_used, &cell.value, &fixed(field.usual));
        }
        self.cells[address] = Some(cell);
    }

    /// Returns an element of an array.
    pub(super) fn cell(&self, model: &Model<'_>, field: FieldId, operands: &[Value]) -> Cases {
        let field = &model.fields[field];
        let cell = field.address(operands).and_then(|address| self.cells[address].as_ref());
        cell.map_or_else(|| fixed(field.usual), |cell| cell.value.clone())
    }
}
