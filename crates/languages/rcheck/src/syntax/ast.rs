//! The abstract syntax tree of R-CHECK. Names are unresolved, and guards are not inlined.
//!
//! Both syntaxes use the same tree. It keeps the parentheses of the source.
//! Consecutive operators of equal precedence form one [`ExprKind::Chain`], so a long conjunction yields
//! a wide tree instead of a deep one.

mod parts;

use paramcheck_text::define_spellings;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::syntax::vocabulary::Syntax;

/// A source file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct File {
    /// The syntax that the file is written in.
    pub syntax: Syntax,
    /// The top-level items, in source order.
    pub items: Vec<Item>,
}

/// A top-level item with its source span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The span from the item's keyword to its end.
    pub span: Span,
    /// The contents of the item.
    pub kind: ItemKind,
}

/// The kinds of top-level items.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ItemKind {
    /// `channels: a, b`, in the article's syntax
    Channels(Vec<Ident>),
    /// `enum NAME {a, b}`
    Enum(Ident, Vec<Ident>),
    /// `message-structure: x : T, …`
    Messages(Vec<Declaration>),
    /// `property-variables: x : T, …`
    Properties(Vec<Declaration>),
    /// `guard NAME(x : T, …) := …;`
    Guard(Guard),
    /// `agent NAME …`
    Agent(Agent),
    /// `system = A(a, …) || …`
    System(Vec<Instance>),
    /// `SPEC …`
    Spec(Expr),
}

/// A variable and its type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declaration {
    /// The name.
    pub name: Ident,
    /// The span of the type.
    pub span: Span,
    /// The type.
    pub ty: TypeName,
}

/// A type as written in the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TypeName {
    /// `bool`
    Bool,
    /// `int`
    Int,
    /// `0..5`
    Range(i64, i64),
    /// `location`
    Location,
    /// An enum, `channel`, or an [alias](TypeName::alias).
    Named(String),
}

impl TypeName {
    /// Returns the type that `boolean` or `integer` denotes in the article's syntax. An enum with that name
    /// takes precedence.
    pub(crate) fn alias(name: &str) -> Option<TypeName> {
        match name {
            "boolean" => Some(TypeName::Bool),
            "integer" => Some(TypeName::Int),
            _ => None,
        }
    }
}

/// A named condition with parameters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guard {
    /// The name.
    pub name: Ident,
    /// The parameters.
    pub parameters: Vec<Declaration>,
    /// The condition that a call expands to.
    pub body: Expr,
}

/// An agent type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Agent {
    /// The name.
    pub name: Ident,
    /// The parts of the definition, in source order.
    pub parts: Vec<Part>,
}

/// A part of an agent definition, with its source span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The span from the part's keyword to its end.
    pub span: Span,
    /// The contents of the part.
    pub kind: PartKind,
}

/// The kinds of parts in an agent definition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartKind {
    /// `local: x : T, …`
    Local(Vec<Declaration>),
    /// `init: …`
    Init(Expr),
    /// `relabel: pv <- …`
    Relabel(Vec<(Ident, Expr)>),
    /// `receive-guard: …`
    ReceiveGuard(Expr),
    /// `repeat: …`
    Repeat(Process),
}

/// A process with its source span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    /// The source span.
    pub span: Span,
    /// The construct and its operands.
    pub kind: ProcessKind,
}

/// The process constructs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProcessKind {
    /// `P + Q + …`
    Choice(Vec<Process>),
    /// `P; Q; …`
    Sequence(Vec<Process>),
    /// `rep P`
    Rep(Box<Process>),
    /// `(P)`
    Parenthesized(Box<Process>),
    /// A command.
    Command(Box<Command>),
}

/// A guarded communication with an update of local variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// The optional label.
    pub label: Option<Ident>,
    /// The precondition.
    pub guard: Expr,
    /// The communication action.
    pub action: Action,
    /// The data that the command sends. It is empty for a receive.
    pub data: Vec<Assignment>,
    /// The assignments to local variables.
    pub update: Vec<Assignment>,
}

/// The communication action of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// `c! π`
    Send(Channel, Expr),
    /// `c?`
    Receive(Channel),
    /// `GET@(e)`
    Get(Expr),
    /// `SUPPLY@(any)`, `SUPPLY@(myself)`
    Supply {
        /// Whether the command serves only getters that name the supplier.
        is_myself: bool,
        /// The span of `any` or `myself`.
        span: Span,
    },
}

/// The channel of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Channel {
    /// The source span.
    pub span: Span,
    /// The name, or `None` for the broadcast channel `*`.
    pub name: Option<String>,
}

/// `x := e`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The assigned variable.
    pub name: Ident,
    /// The assigned value.
    pub value: Expr,
}

/// `KIND(name, e)`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Instance {
    /// The source span.
    pub span: Span,
    /// The agent type.
    pub agent: Ident,
    /// The name of the instance.
    pub name: Ident,
    /// The initial condition of the instance.
    pub init: Expr,
}

/// An expression with its source span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expr {
    /// The source span.
    pub span: Span,
    /// The construct and its operands.
    pub kind: ExprKind,
}

/// The expression constructs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExprKind {
    /// `true`, `false`
    Truth(bool),
    /// `7`
    Number(i64),
    /// An unqualified name.
    Name(String),
    /// `@pv`
    Property(String),
    /// A built-in value, such as `chan`.
    Word(Word),
    /// `k-x`, or `supplier-pv` in an observation
    Qualified(Ident, Ident),
    /// `k-automaton-state`, or `k-state` in the article's syntax
    Location(Ident),
    /// `g(…)`
    Call(Ident, Vec<Expr>),
    /// `!e`
    Not(Box<Expr>),
    /// `-e`
    Negative(Box<Expr>),
    /// `e op e op e`, with operators of equal precedence. Implication is right-associative, and the other
    /// operators are left-associative. Comparisons cannot be chained.
    Chain(Box<Expr>, Vec<(Operator, Expr)>),
    /// `X e`, `F e`, `G e`
    Temporal(Temporal, Box<Expr>),
    /// `<<O>> e`, `[[O]] e`
    Observed {
        /// Whether the modality is `<<O>>`, which requires that a matching step is taken.
        is_diamond: bool,
        /// The observation.
        observation: Box<Expr>,
        /// The formula that must hold after the step.
        body: Box<Expr>,
    },
    /// `forall k : A | B . e`, `exists …`
    Quantified {
        /// Whether the quantifier is `forall`.
        is_universal: bool,
        /// The bound variable.
        variable: Ident,
        /// The agent types whose instances the variable ranges over.
        kinds: Vec<Ident>,
        /// The quantified formula.
        body: Box<Expr>,
    },
    /// `forall(e)` or `exists(e)`, in an observation
    Addressed {
        /// Whether the quantifier is `forall`.
        is_universal: bool,
        /// The condition on the property variables of the addressees.
        body: Box<Expr>,
    },
    /// `(e)`
    Parenthesized(Box<Expr>),
}

/// A keyword or symbol that denotes a built-in value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Word {
    /// `chan`, or `channel` in the article's syntax
    Chan,
    /// `*`
    Star,
    /// `myself`
    Myself,
    /// `sender`
    Sender,
    /// `getter`
    Getter,
}

impl Word {
    /// Returns the spelling in `syntax`.
    pub(crate) fn spelling(self, syntax: Syntax) -> &'static str {
        match self {
            Word::Chan if syntax == Syntax::Article => "channel",
            Word::Chan => "chan",
            Word::Star => "*",
            Word::Myself => "myself",
            Word::Sender => "sender",
            Word::Getter => "getter",
        }
    }
}

define_spellings! {
    /// A unary temporal operator.
    pub enum Temporal {
        Next = "X",
        Finally = "F",
        Globally = "G",
    }
}

define_spellings! {
    /// A binary operator.
    pub enum Operator {
        Iff = "<->",
        Implies = "->",
        Or = "|" | "||",
        And = "&" | "&&",
        Until = "U",
        Release = "R",
        WeakUntil = "W",
        Equal = "=" | "==",
        NotEqual = "!=",
        Less = "<",
        AtMost = "<=",
        Greater = ">",
        AtLeast = ">=",
        Add = "+",
        Subtract = "-",
        Multiply = "*",
        Divide = "/",
    }
}

impl Operator {
    /// Whether the operator is `U`, `R` or `W`.
    pub(crate) fn is_temporal(self) -> bool {
        matches!(self, Operator::Until | Operator::Release | Operator::WeakUntil)
    }

    /// Returns the operator's precedence.
    pub fn level(self) -> Level {
        match self {
            Operator::Iff => Level::Iff,
            Operator::Implies => Level::Implies,
            Operator::Or => Level::Or,
            Operator::And => Level::And,
            Operator::Until | Operator::Release | Operator::WeakUntil => Level::Until,
            Operator::Add | Operator::Subtract => Level::Sum,
            Operator::Multiply | Operator::Divide => Level::Product,
            _ => Level::Comparison,
        }
    }
}

/// A precedence level, from lowest to highest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs)] // each level is named after its operators
pub enum Level {
    Iff,
    Implies,
    Or,
    And,
    Until,
    Comparison,
    Sum,
    Product,
    Unary,
}

impl Level {
    /// Returns the next higher level.
    pub(crate) fn tighter(self) -> Level {
        match self {
            Level::Iff => Level::Implies,
            Level::Implies => Level::Or,
            Level::Or => Level::And,
            Level::And => Level::Until,
            Level::Until => Level::Comparison,
            Level::Comparison => Level::Sum,
            Level::Sum => Level::Product,
            Level::Product | Level::Unary => Level::Unary,
        }
    }
}

impl Expr {
    /// Calls `visit` on each operand.
    pub(crate) fn children<'a>(&'a self, visit: &mut impl FnMut(&'a Expr)) {
        match &self.kind {
            ExprKind::Truth(_)
            | ExprKind::Number(_)
            | ExprKind::Name(_)
            | ExprKind::Property(_)
            | ExprKind::Word(_)
            | ExprKind::Qualified(..)
            | ExprKind::Location(_) => {}
            ExprKind::Call(_, arguments) => arguments.iter().for_each(visit),
            ExprKind::Chain(first, rest) => {
                visit(first);
                for (_, operand) in rest {
                    visit(operand);
                }
            }
            ExprKind::Not(inner)
            | ExprKind::Negative(inner)
            | ExprKind::Temporal(_, inner)
            | ExprKind::Quantified { body: inner, .. }
            | ExprKind::Addressed { body: inner, .. }
            | ExprKind::Parenthesized(inner) => visit(inner),
            ExprKind::Observed { observation, body, .. } => {
                visit(observation);
                visit(body);
            }
        }
    }

    /// Returns the expression without its enclosing parentheses.
    pub(crate) fn bare(&self) -> &Expr {
        let mut expr = self;
        while let ExprKind::Parenthesized(inner) = &expr.kind {
            expr = inner;
        }
        expr
    }
}

impl Process {
    /// Returns the process without its enclosing parentheses.
    pub(crate) fn bare(&self) -> &Process {
        let mut process = self;
        while let ProcessKind::Parenthesized(inner) = &process.kind {
            process = inner;
        }
        process
    }
}
