//! Guards and assignments: expressions over bounded integers and Booleans.
//!
//! [`Expr`] is the tree, with constant folding, evaluation and [`bounds`]. An engine may use it over atoms of its
//! own. An [`Expression`] is such a tree in a program, over variables, arrays and definitions; [`terms`] builds
//! them, and [`define`] names the large ones. A step is disabled if its guard or an assignment has no value.

pub mod bounds;
pub mod define;
mod intervals;
pub mod logic;
pub mod terms;
mod tree;

pub use intervals::Intervals;
use paramcheck_base::index::Idx;
pub use tree::{Expr, Operator};

use super::triple::{CounterId, LocationId};

paramcheck_base::define_index! {
    /// A variable of a triple structure.
    pub struct VariableId;
    /// A named expression.
    pub struct DefinitionId;
}

/// A variable: an integer within bounds, shared or of one agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// Its name, unique among the structure's variables.
    pub name: String,
    /// The agent or component that owns it, or `None` if it is shared.
    pub agent: Option<u32>,
    /// Its name without the owner. Variables with the same field are alike, which guides the order of a decision
    /// diagram.
    pub field: String,
    /// The least value.
    pub least: i64,
    /// The greatest value; at least `least`.
    pub greatest: i64,
    /// The possible initial values: nonempty and within the bounds.
    pub initial: Intervals,
}

impl Variable {
    /// Creates a shared variable.
    pub fn shared(name: String, (least, greatest): (i64, i64), initial: Vec<i64>) -> Variable {
        Variable { field: name.clone(), name, agent: None, least, greatest, initial: Intervals::of(initial) }
    }

    /// Whether it stands for a mathematical integer, which only Horn clauses can express.
    pub fn is_unbounded(&self) -> bool {
        self.bounds() == bounds::ANY
    }

    /// The least and the greatest value.
    pub fn bounds(&self) -> (i64, i64) {
        (self.least, self.greatest)
    }
}

/// A named expression, which a generated program defines once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Definition {
    /// Its name, unique among the structure's definitions.
    pub name: String,
    /// The body. It refers to earlier definitions only.
    pub value: Expression,
    /// Bounds on its value.
    pub bounds: (i64, i64),
}

/// Consecutive variables that can be indexed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Array {
    /// Its name, unique among the structure's arrays and variables.
    pub name: String,
    /// The first element.
    pub first: VariableId,
    /// The number of elements.
    pub count: usize,
}

impl Array {
    /// Returns the index of a variable in the array.
    pub fn position(&self, variable: VariableId) -> Option<usize> {
        variable.index().checked_sub(self.first.index()).filter(|position| *position < self.count)
    }

    /// Iterates over the elements.
    pub fn variables(&self) -> impl Iterator<Item = VariableId> + use<> {
        (self.first.index()..self.first.index() + self.count).map(VariableId::new)
    }
}

/// An atom of an expression in a program.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Reference {
    /// The value of a variable.
    Variable(VariableId),
    /// An element of the array at this position of the structure. It has no value outside of the array.
    Element(usize, Box<Expression>),
    /// Whether a counter is at one of these locations (ascending).
    At(CounterId, Vec<LocationId>),
    /// The value of a numeric definition.
    Defined(DefinitionId),
    /// The value of a Boolean definition.
    Truth(DefinitionId),
}

/// An expression in a program.
pub type Expression = Expr<Reference>;

impl Expression {
    /// Whether the expression is syntactically a condition.
    pub fn is_condition(&self) -> bool {
        match self {
            Expr::Constant(number) => matches!(number, 0 | 1),
            Expr::Atom(reference) => matches!(reference, Reference::At(..) | Reference::Truth(_)),
            Expr::Not(_) | Expr::All(_) | Expr::Any(_) => true,
            Expr::Binary(operator, _) => operator.is_condition(),
            Expr::If(parts) => parts[1].is_condition() && parts[2].is_condition(),
            Expr::Known(.., inner) | Expr::Within(.., inner) => inner.is_condition(),
            Expr::Nothing | Expr::Negate(_) => false,
        }
    }

    /// Calls `visit` on every subexpression, including the indices of elements.
    pub fn visit(&self, visit: &mut impl FnMut(&Expression)) {
        visit(self);
        if let Expr::Atom(Reference::Element(_, index)) = self {
            index.visit(visit);
        }
        for operand in self.operands() {
            operand.visit(visit);
        }
    }

    /// The number of subexpressions. A reference to a definition counts as one.
    pub fn size(&self) -> usize {
        let mut size = 0;
        self.visit(&mut |_| size += 1);
        size
    }

    /// Whether its bounds rely on an annotation that the printed text does not show.
    pub fn is_known(&self) -> bool {
        let mut is_known = false;
        self.visit(&mut |part| {
            is_known |= matches!(part, Expr::Known(..) | Expr::Atom(Reference::Defined(_)))
        });
        is_known
    }
}

/// `variable := value`. The assignments of one step are simultaneous: all values are computed first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The assigned variable.
    pub variable: VariableId,
    /// The new value. The step is disabled if it is undefined or out of bounds.
    pub value: Expression,
}
