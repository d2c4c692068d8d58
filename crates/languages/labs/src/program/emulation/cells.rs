//! The cells of a system as variables of a structure, and their symbolic values during a step.
//!
//! A constant cell needs no variable. Undefined is encoded as the cell's minimum value minus one. The
//! elements of an array are consecutive variables with the same bounds.

use std::ops::Range;

use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::FieldId;
use paramcheck_program::Structure;
use paramcheck_program::expression::terms::{
    FALSE, TRUE, all, any, at_most, choose, equal, known, not, number, variable, within,
};
use paramcheck_program::expression::{Array, Expression, Intervals, Reference, Variable, VariableId};

use super::value::{Value, by_cases, by_condition};
use crate::program::code;
use crate::program::values::Values;
use crate::syntax::model::{AgentId, Initial, System};

/// The representation of a cell.
#[derive(Clone, Debug)]
pub(super) enum Place {
    /// A constant.
    Fixed(Option<i64>),
    /// A variable.
    Variable {
        id: VariableId,
        /// The possible values.
        values: Values,
        /// The number that encodes undefined, if the cell can be undefined.
        undefined: Option<i64>,
    },
}

impl Place {
    /// Decodes the value of the cell. `held` returns the content of its variable.
    fn decoded(&self, held: impl FnOnce(VariableId) -> Expression) -> Value {
        match self {
            Place::Fixed(value) => value.map_or_else(Value::undefined, Value::constant),
            Place::Variable { id, values, undefined } => {
                let held = held(*id);
                let (low, high) = number_bounds(values);
                let defined = undefined.map_or(TRUE, |undefined| not(equal(held.clone(), number(undefined))));
                Value { defined, ..Value::of(held, low, high) }
            }
        }
    }
}

/// Returns the bounds of the numbers in a set. An array that is always undefined has no numbers, so any
/// bounds will do.
fn number_bounds(values: &Values) -> (i64, i64) {
    values.bounds().unwrap_or((0, 0))
}

/// The symbolic values of all cells.
#[derive(Clone, Debug)]
pub(super) struct Cells {
    pub(super) places: Vec<Place>,
    /// The cells of each array of the structure.
    arrays: Vec<Range<usize>>,
    /// The assignments of the current step.
    changed: Vec<(FieldId, Value)>,
}

impl Cells {
    /// Adds variables for the cells of `system` to `structure`. `values` gives the possible values of each
    /// cell.
    pub(super) fn new(system: &System, values: &[Values], structure: &mut Structure) -> Cells {
        let mut cells = Cells { places: Vec::new(), arrays: Vec::new(), changed: Vec::new() };
        let environment = system.environment.iter().map(|variable| (None, variable));
        let of_agents = system.agents.enumerate().flat_map(|(agent, kind)| {
            system.kinds[*kind].variables.iter().map(move |variable| (Some(agent), variable))
        });
        for (agent, variable) in environment.chain(of_agents) {
            let first = cells.places.len();
            let size = variable.size();
            let is_array = size > 1;
            let joint = Values::union(&values[first..first + size]);
            let begin = structure.variables.len();
            for (cell, possible) in values.iter().enumerate().skip(first).take(size) {
                let possible = if is_array { &joint } else { possible };
                let text = system.cell_name(cell).1;
                cells.places.push(match possible.bounds() {
                    None if !is_array => Place::Fixed(None),
                    Some((low, high)) if low == high && !possible.is_undefined && !is_array => {
                        Place::Fixed(Some(low))
                    }
                    _ => place(
                        possible,
                        &system.initial[cell],
                        agent,
                        [identifier(system, agent, &text), text.to_string()],
                        structure,
                    ),
                });
            }
            if is_array {
                let name = identifier(system, agent, &variable.name);
                cells.arrays.push(first..first + size);
                structure.arrays.push(Array { name, first: VariableId::new(begin), count: size });
            }
        }
        cells
    }

    /// Returns the invariants stating that each cell has one of its possible values.
    pub(super) fn invariants(&self, structure: &Structure) -> Vec<Expression> {
        let of = |place: &Place| {
            let Place::Variable { id, values, undefined } = place else { return None };
            let content = variable(*id);
            if undefined.is_some() && values.intervals().len() == 1 {
                return Some(between(&content, structure.variables[*id].bounds()));
            }
            let intervals = values.intervals().iter().map(|interval| between(&content, *interval));
            Some(any(intervals.chain(undefined.map(|undefined| equal(content.clone(), number(undefined))))))
        };
        self.places.iter().filter_map(of).collect()
    }

    /// The value of a cell.
    pub(super) fn read(&self, cell: FieldId) -> Value {
        match self.changed.iter().find(|(changed, _)| *changed == cell) {
            Some((_, value)) => value.clone(),
            None => self.places[cell.index()].decoded(variable),
        }
    }

    /// An element of an array. The result is meaningful only where `index` is in range.
    pub(super) fn element(&self, array: &code::Array, index: &Value) -> Value {
        let cells = array.cells();
        if let Expression::Constant(position) = index.number {
            let cell = usize::try_from(position).ok().and_then(|position| cells.clone().nth(position));
            return cell.map_or_else(Value::undefined, |cell| self.read(FieldId::new(cell)));
        }
        if let Some(position) = self.arrays.iter().position(|array| *array == cells)
            && !self.changed.iter().any(|(cell, _)| cells.contains(&cell.index()))
        {
            let element = Expression::Atom(Reference::Element(position, Box::new(index.number.clone())));
            return self.places[array.first.index()].decoded(|_| element);
        }
        by_cases(
            index
                .positions(cells.len())
                .map(|(position, is_selected)| (is_selected, self.read(array.first.offset(position)))),
        )
    }

    /// Assigns a number to a cell.
    pub(super) fn write(&mut self, cell: FieldId, value: Value) {
        self.changed.retain(|(changed, _)| *changed != cell);
        self.changed.push((cell, value));
    }

    /// Assigns a number to an element of an array. An index out of range is a runtime error of the caller's step.
    pub(super) fn write_element(&mut self, array: &code::Array, index: &Value, value: &Value) {
        let size = array.cells().len();
        if let Expression::Constant(position) = index.number {
            let position = (position.max(0) as usize).min(size.saturating_sub(1));
            return self.write(array.first.offset(position), value.clone());
        }
        for (position, is_selected) in index.positions(size).rev() {
            let cell = array.first.offset(position);
            self.write(cell, by_condition(&is_selected, value, &self.read(cell)));
        }
    }

    /// Returns the assignments of the step, and the condition that all assigned values are in range. A
    /// constant cell must keep its value.
    pub(super) fn assigned(&self) -> (Vec<(VariableId, Expression)>, Expression) {
        let mut assigned = Vec::new();
        let mut fits = Vec::new();
        for (cell, content) in &self.changed {
            let Value { number: stored, low, high, defined, .. } = content;
            let place = &self.places[cell.index()];
            let is_one_of = |values: &Values| {
                let is_inside = values.intervals().iter().any(|(from, to)| from <= low && high <= to);
                let parts = values.intervals().iter().map(|(from, to)| {
                    all([
                        if low < from { at_most(number(*from), stored.clone()) } else { TRUE },
                        if high > to { at_most(stored.clone(), number(*to)) } else { TRUE },
                    ])
                });
                if is_inside { TRUE } else { any(parts) }
            };
            match place {
                Place::Fixed(Some(value)) => {
                    let is_same = if low == high && low == value {
                        TRUE
                    } else {
                        equal(stored.clone(), number(*value))
                    };
                    fits.push(choose(defined.clone(), is_same, FALSE));
                }
                Place::Fixed(None) => fits.push(not(defined.clone())),
                Place::Variable { id, values, undefined } => {
                    fits.push(choose(defined.clone(), is_one_of(values), TRUE));
                    let (least, greatest) = number_bounds(values);
                    let value = known(stored.clone(), least, greatest);
                    let value = undefined
                        .map_or(value.clone(), |undefined| choose(defined.clone(), value, number(undefined)));
                    assigned.push((*id, value));
                }
            }
        }
        (assigned, all(fits))
    }

    /// Returns the assignments that copy the cells `from` to the cells `to` if `condition` holds.
    pub(super) fn copied(
        &self,
        from: &[FieldId],
        to: &[FieldId],
        condition: &Expression,
    ) -> Vec<(VariableId, Expression)> {
        let mut all = Vec::new();
        for (from, to) in from.iter().zip(to) {
            let Place::Variable { id, undefined, .. } = self.places[to.index()] else { continue };
            let value = match self.places[from.index()] {
                Place::Fixed(value) => value.or(undefined).map(number),
                Place::Variable { id, .. } => Some(variable(id)),
            };
            all.extend(value.map(|value| (id, choose(condition.clone(), value, variable(id)))));
        }
        all
    }

    /// Decodes the values of all cells from the `values` of the variables.
    pub(super) fn decode(&self, values: &[i64]) -> Vec<Option<i64>> {
        let of = |place: &Place| match place {
            Place::Fixed(value) => *value,
            Place::Variable { id, undefined, .. } => {
                values.get(id.index()).copied().filter(|value| Some(*value) != *undefined)
            }
        };
        self.places.iter().map(of).collect()
    }
}

/// Returns a variable name that consists of letters, digits and `_`.
pub(super) fn identifier(system: &System, agent: Option<AgentId>, name: &str) -> String {
    let agent = agent.map_or_else(String::new, |agent| format!("{}_", system.agent_name(agent)));
    let text: String = format!("{agent}{name}");
    let words = text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    itertools::join(words, "_")
}

fn between(value: &Expression, (low, high): (i64, i64)) -> Expression {
    if low == high { equal(value.clone(), number(low)) } else { within(value, (low, high)) }
}

/// Adds a variable for a cell with these values.
fn place(
    values: &Values,
    initial: &Initial,
    agent: Option<AgentId>,
    [name, field]: [String; 2],
    structure: &mut Structure,
) -> Place {
    let (low, high) = number_bounds(values);
    let undefined = values.is_undefined.then_some(low - 1);
    let is_allowed = |value: i64| values.intervals().iter().any(|(from, to)| (*from..=*to).contains(&value));
    let first = match initial {
        Initial::Undefined => Intervals::of(undefined),
        // The assumptions exclude the other values.
        Initial::OneOf(all) => Intervals::of(all.iter().copied().filter(|value| is_allowed(*value))),
        Initial::Range(from, to) => Intervals::new(values.within(*from, to - 1).intervals().iter().copied()),
    };
    let least = undefined.unwrap_or(low);
    let agent = agent.map(|agent| agent.index() as u32);
    // Some target languages treat a variable with a single value as a constant.
    let id = structure.variables.push(Variable {
        name,
        agent,
        field,
        least,
        greatest: high.max(least + 1),
        initial: first,
    });
    Place::Variable { id, values: values.clone(), undefined }
}
