//! The syntax tree of formulas over components, written `wsks { … }`.
//!
//! Names are unresolved here: each may denote a component, a set of components, a state or a component type.

use std::fmt;

use paramcheck_text::define_spellings;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::structure::StructuralAtom;

/// `wsks { … }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wsks {
    /// The formula between the braces.
    pub formula: WsksFormula,
    /// The span from `wsks` to the closing brace.
    pub span: Span,
}

/// A formula over components and sets of components.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WsksFormula {
    /// `true`, `false`
    Constant(bool, Span),
    /// `x in busy`
    Atom(WsksAtom),
    /// `x left y`
    Structural(Box<StructuralAtom>),
    /// `!f`, `~f`
    Not(Box<WsksFormula>, Span),
    /// `f & g & …`, with at least two operands.
    And(Vec<WsksFormula>),
    /// `f | g | …`, with at least two operands.
    Or(Vec<WsksFormula>),
    /// `f => g`
    Implies(Box<WsksFormula>, Box<WsksFormula>),
    /// `f <=> g`
    Iff(Box<WsksFormula>, Box<WsksFormula>),
    /// `ex1 x, y: f`
    Quantified(WsksQuantified),
}

/// `ex1 x, y: f`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WsksQuantified {
    /// The quantifier.
    pub quantifier: Quantifier,
    /// The bound variables. There is at least one.
    pub variables: Vec<Ident>,
    /// The body.
    pub body: Box<WsksFormula>,
    /// The span of the quantifier's keyword.
    pub span: Span,
}

/// The order of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Order {
    /// A first-order variable, which denotes a component.
    First,
    /// A second-order variable, which denotes a set of components.
    Second,
}

/// `ex1`, `all1`, `ex2` or `all2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Quantifier {
    /// Whether the quantifier is universal rather than existential.
    pub is_universal: bool,
    /// The order of the bound variables.
    pub order: Order,
}

impl Quantifier {
    /// All four quantifiers.
    pub const ALL: [Quantifier; 4] = [
        Quantifier { is_universal: false, order: Order::First },
        Quantifier { is_universal: true, order: Order::First },
        Quantifier { is_universal: false, order: Order::Second },
        Quantifier { is_universal: true, order: Order::Second },
    ];

    /// Returns the keyword, which is the same as in MONA.
    pub fn word(self) -> &'static str {
        match (self.is_universal, self.order) {
            (false, Order::First) => "ex1",
            (true, Order::First) => "all1",
            (false, Order::Second) => "ex2",
            (true, Order::Second) => "all2",
        }
    }
}

/// `x in busy`, `x notin X`, `x = y`, `x != y`, `X sub Y`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WsksAtom {
    /// The left operand.
    pub left: WsksName,
    /// The relation between the operands.
    pub relation: WsksRelation,
    /// The right operand.
    pub right: WsksName,
    /// The span of the atom.
    pub span: Span,
}

define_spellings! {
    /// The relation between the two operands of an atom.
    pub enum WsksRelation {
        In = "in",
        NotIn = "notin",
        Sub = "sub",
        Equal = "=",
        NotEqual = "!=",
    }
}

/// `x`, `busy` or `Node.busy`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WsksName {
    /// The component type before the dot.
    pub component: Option<Ident>,
    /// The name of a state. Without a qualifier, it may also be a variable, a component type or a predicate.
    pub name: Ident,
}

impl WsksName {
    /// Returns the span, including the qualifier.
    pub fn span(&self) -> Span {
        self.component.as_ref().map_or(self.name.span, |component| component.span.to(self.name.span))
    }
}

impl fmt::Display for WsksName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.component.iter().try_for_each(|component| write!(f, "{}.", component.text))?;
        f.write_str(&self.name.text)
    }
}
