//! Counters: the variables of a type `0..#C`.
//!
//! The type is notation. A counter has the range of a count, and each assignment to it is followed by a test of its
//! bounds. An instance narrows the range to its size. So a translation needs no special case to be sound.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;

use super::{Domain, Expr, Local, LocalId, Protocol, Statement, Type, VariableId};

/// The description of the fault in the test of a counter's bounds.
pub(crate) const OUT_OF_RANGE: &str = "the counter leaves its range";

/// The counters of a protocol.
#[derive(Clone, Debug, Default)]
pub struct Counters {
    /// The counters, each with the component type whose size is its upper bound.
    pub bounds: BTreeMap<VariableId, TypeId>,
    /// Their initial values. An `init` condition repeats each one that is not a constant.
    pub initial: BTreeMap<VariableId, InitialCount>,
    /// The variables that a translation has replaced by counts. They are always 0, and are not shown.
    pub eliminated: BTreeSet<VariableId>,
}

/// The initial value of a counter, or of each of its elements.
#[derive(Clone, Debug)]
pub struct InitialCount {
    /// A linear term in the sizes and the parameters. The assumptions imply that it is in the counter's range.
    pub value: Expr,
    /// The term as written.
    pub text: String,
}

impl Statement {
    /// Whether the statement is the test of a counter's bounds. It assigns nothing.
    pub fn is_counter_check(&self) -> bool {
        let Statement::If(_, then, otherwise) = self else { return false };
        matches!(then[..], [Statement::Fail(_, OUT_OF_RANGE)]) && otherwise.is_empty()
    }
}

impl Protocol {
    /// Returns one name for the owner of a variable, if it has one, and one for each index. Their ids are their positions.
    pub fn operand_names(&self, variable: VariableId) -> Vec<Local> {
        let variable = &self.variables[variable];
        let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));

        let mut names = Vec::new();
        for (position, ty) in owner.iter().chain(&variable.indices).enumerate() {
            let name = if position == 0 { "x".to_owned() } else { format!("x{}", position + 1) };
            names.push(Local::new(LocalId::new(position), name, ty.clone()));
        }
        names
    }
}
