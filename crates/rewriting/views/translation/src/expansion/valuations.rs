//! The local states of an expansion in terms of the model's variables, for explanations. No proof depends on them.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_rewriting_protocol::model::{NONE, Protocol, VariableId};
use paramcheck_rewriting_rules::component::{StateId, TypeId};

use super::cases::Splitter;
use super::layout::{Cell, Layout, STARTED};
use super::rules::Builder;

/// The component whose state is described.
const SELF: &str = "self";

/// The meaning of all local states.
#[derive(Clone, Debug)]
pub struct Valuations {
    /// The states of each component type.
    pub types: IndexVec<TypeId, Table>,
    /// The type of the hidden component, which holds the shared variables. The system may omit it.
    pub shared: TypeId,
    /// Names such as `$Data`, each for an arbitrary but fixed value of an opaque or ordered type.
    pub arbitrary: Vec<String>,
}

/// The values of some expressions in the states of one component type.
#[derive(Clone, Debug)]
pub struct Table {
    /// The expressions as a transition of the type would write them: `state`, `flag[self]` or `self in members`.
    pub expressions: Vec<String>,
    /// One row for each state that a component of the protocol can have, so none for those before the start step.
    pub rows: Vec<Row>,
}

/// The meaning of one local state.
#[derive(Clone, Debug)]
pub struct Row {
    /// The state.
    pub state: StateId,
    /// The value of each expression. No two rows have the same values.
    pub values: Vec<Value>,
}

/// The value of an expression in a local state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// The value with this text, such as `true`, `busy`, `none` or `self`.
    Named(String),
    /// A value that no row names.
    Other,
}

impl Valuations {
    /// Describes the states of a finished expansion, unless it has exactly the declared states and ports.
    pub(super) fn new(builder: &Builder<'_>) -> Option<Valuations> {
        if is_as_declared(builder) {
            return None;
        }

        let layout = builder.splitter.layout;
        let compared = layout.protocol.sorts.enumerate().filter(|(id, _)| layout.compared.contains(id));
        Some(Valuations {
            types: layout.cells.indices().map(|ty| table(&builder.splitter, ty)).collect(),
            shared: layout.shared,
            arbitrary: compared.map(|(_, sort)| arbitrary(&sort.name)).collect(),
        })
    }
}

fn is_as_declared(builder: &Builder<'_>) -> bool {
    let layout = builder.splitter.layout;
    let declared = &layout.protocol.architecture;
    let has_declared_states = |ty: TypeId| {
        let count = declared.types[ty].states.len();
        builder.splitter.states(ty).count() == count && builder.system.types[ty].states.len() == count
    };

    !builder.needs_hidden()
        && layout.kept.iter().all(|id| layout.protocol.is_state(*id))
        && builder.system.ports.len() == declared.ports.len()
        && declared.types.indices().all(has_declared_states)
}

fn table(splitter: &Splitter<'_>, ty: TypeId) -> Table {
    let layout = splitter.layout;
    let is_started = |state: &StateId| ty != layout.shared || splitter.valuation(ty, *state)[STARTED] != 0;
    let rows = splitter.states(ty).filter(is_started).map(|state| Row { state, values: Vec::new() });
    let mut table = Table { expressions: Vec::new(), rows: rows.collect() };

    for (position, cell) in layout.cells[ty].iter().enumerate() {
        let Cell::Element(variable, finite) = cell else { continue };
        let contents = table.rows.iter().map(|row| splitter.valuation(ty, row.state)[position]);
        let values = contents.map(|content| value(layout, ty, *variable, content)).collect();
        table.add(layout.protocol, *variable, &indices(layout.protocol, *variable, finite), values);
    }
    table
}

impl Table {
    /// Adds the element of `variable` at `indices`, with its value in each row.
    ///
    /// An absent optional value stores a placeholder, which the model cannot observe. So it must not appear as its value.
    fn add(&mut self, protocol: &Protocol, variable: VariableId, indices: &[String], values: Vec<Value>) {
        let stored = protocol.stored_text(variable, None, indices);
        let own_test = format!("{} != none", stored.place);
        let flag = self.expressions.iter().position(|known| *known == own_test);

        let is_finite_scalar =
            stored.tests == [own_test] && protocol.variables[variable].ty.component().is_none();
        match flag {
            Some(flag) if is_finite_scalar => {
                self.merge(flag, stored.place, values, &Value::Named(stored.placeholder))
            }
            _ => self.push(stored.assuming(&[]), values),
        }
    }

    fn push(&mut self, expression: String, values: Vec<Value>) {
        self.expressions.push(expression);
        for (row, value) in self.rows.iter_mut().zip_eq(values) {
            row.values.push(value);
        }
    }

    /// Replaces the column of a `flag` by the optional value itself, given its `contents`.
    fn merge(&mut self, flag: usize, expression: String, contents: Vec<Value>, placeholder: &Value) {
        self.expressions[flag] = expression;
        for (mut row, content) in std::mem::take(&mut self.rows).into_iter().zip_eq(contents) {
            let is_present = matches!(&row.values[flag], Value::Named(name) if name == "true");
            if is_present || content == *placeholder {
                row.values[flag] = if is_present { content } else { Value::Named("none".to_owned()) };
                self.rows.push(row);
            }
        }
    }
}

/// Formats the indices of the element of `variable` that has these `finite` ones.
fn indices(protocol: &Protocol, variable: VariableId, finite: &[i64]) -> Vec<String> {
    let mut finite = finite.iter();
    let mut indices = Vec::new();
    for ty in &protocol.variables[variable].indices {
        indices.push(match ty.component() {
            Some(_) => SELF.to_owned(),
            None => protocol.constant_name(ty, *finite.next().expect("a cell has all finite indices")),
        });
    }
    indices
}

/// Decodes the `content` of a cell for `variable` in a component of type `holder`.
fn value(layout: &Layout<'_>, holder: TypeId, variable: VariableId, content: i64) -> Value {
    let ty = &layout.protocol.variables[variable].ty;
    if ty.component().is_some() {
        let (name, is_equal) =
            if holder == layout.shared { ("none", content == 0) } else { (SELF, content != 0) };
        return if is_equal { Value::Named(name.to_owned()) } else { Value::Other };
    }

    let Some(sort) = ty.sort() else { return Value::Named(layout.protocol.constant_name(ty, content)) };
    match content {
        NONE => Value::Named("none".to_owned()),
        0 => Value::Other,
        _ => Value::Named(arbitrary(&layout.protocol.sorts[sort].name)),
    }
}

fn arbitrary(sort: &str) -> String {
    format!("${sort}")
}
