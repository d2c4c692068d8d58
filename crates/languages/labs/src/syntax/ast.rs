//! The abstract syntax tree of LAbS, which the parser produces and the printer consumes.
//!
//! Names are unresolved and constants are not evaluated. The tree keeps the parentheses of the source
//! ([`ProcessKind::Parenthesized`], [`ExprKind::Parenthesized`]), because some precedence rules are
//! surprising and the warnings about them depend on where the author put parentheses. Source: the grammar in
//! `docs/reference/labs.md`.

use paramcheck_temporal::formula::Formula;
use paramcheck_text::define_spellings;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// A source file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct File {
    /// The sections, in source order.
    pub sections: Vec<Section>,
}

/// A section of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Section {
    /// `system { … }`
    System(SystemSection),
    /// `stigmergy NAME { … }`
    Stigmergy(StigmergySection),
    /// `agent NAME { … }`
    Agent(AgentSection),
    /// `assume { … }`
    Assume(AssumeSection),
    /// `check { … }`
    Check(CheckSection),
}

/// `system { extern = …  environment = …  spawn = …  definitions }`
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SystemSection {
    /// The source span.
    pub span: Span,
    /// The parameter names, including the leading `_`.
    pub externs: Vec<Ident>,
    /// The shared variables.
    pub environment: Vec<Declaration>,
    /// The number of agents of each type.
    pub spawn: Vec<Spawn>,
    /// The process definitions that every agent type may call.
    pub definitions: Vec<Definition>,
}

/// `Kind: 3`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spawn {
    /// The agent type.
    pub kind: Ident,
    /// The number of agents.
    pub count: Expr,
}

/// `stigmergy NAME { link = …  a, b: 0, 0; c: 1 }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StigmergySection {
    /// The source span.
    pub span: Span,
    /// The name.
    pub name: Ident,
    /// The link predicate: the condition under which a receiver (`2`) gets the messages of a sender (`1`).
    pub link: Option<Expr>,
    /// The stigmergic variables, grouped into tuples.
    pub tuples: Vec<Tuple>,
}

/// `a, b: 0, 0`: stigmergic variables that share a timestamp and are sent together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tuple {
    /// The variables.
    pub variables: Vec<Variable>,
    /// Their initial values, in the same order.
    pub initials: Vec<Initial>,
}

/// `agent NAME { interface = …  stigmergies = …  definitions }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentSection {
    /// The source span.
    pub span: Span,
    /// The name of the agent type.
    pub name: Ident,
    /// The attributes.
    pub interface: Vec<Declaration>,
    /// The stigmergies that agents of this type take part in.
    pub stigmergies: Vec<Ident>,
    /// The process definitions. An agent starts with `Behavior`.
    pub definitions: Vec<Definition>,
}

/// `x[3]: 0..5`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declaration {
    /// The declared variable.
    pub variable: Variable,
    /// The possible initial values. Each element of an array chooses its value independently.
    pub initial: Initial,
}

/// `x`, `x[3]`, `x[2, 3]`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// The name.
    pub name: Ident,
    /// The size of each array dimension. A scalar has no dimensions, and an array has one or two.
    pub extents: Vec<Expr>,
}

/// The possible initial values of a variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Initial {
    /// `undef`
    Undefined(Span),
    /// `[1, 5]` or `{1, 5}`: any of the listed values.
    OneOf(Vec<Expr>),
    /// `0..5` or `[0..5]`: any value in a range that excludes its upper bound.
    Range(Expr, Expr),
    /// A single value.
    Value(Expr),
}

/// `NAME = process`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Definition {
    /// The name. The parser normalizes `Behaviour` to `Behavior`.
    pub name: Ident,
    /// The process that the name refers to.
    pub body: Process,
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
    /// `P || Q || R`: parallel composition of two or more processes.
    Parallel(Vec<Process>),
    /// `P ++ Q ++ R`: a choice among two or more processes.
    Choice(Vec<Process>),
    /// `P; Q; R`: sequential composition of two or more processes.
    Sequence(Vec<Process>),
    /// `g -> P`, `g => P`
    Guarded {
        /// The guard.
        guard: Expr,
        /// Whether the arrow is `=>`, which skips the body in one step if the guard does not hold.
        is_conditional: bool,
        /// The guarded process, which extends as far to the right as possible.
        body: Box<Process>,
    },
    /// `{ a; b }`: statements that execute in one atomic step.
    Block(Vec<Statement>),
    /// An assignment, which takes one step.
    Assign(Assignment),
    /// `Skip`: a step that changes nothing.
    Skip,
    /// `Nil`: the process that has no steps and never terminates.
    Nil,
    /// A call of a definition.
    Call(Ident),
    /// `(P)`
    Parenthesized(Box<Process>),
}

/// A statement of a block.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::large_enum_variant)] // a file has too few of these for the size to matter
pub enum Statement {
    /// An assignment to variables or locals.
    Assign(Assignment),
    /// `p[] := pick 2 Kind where …`
    Pick(Pick),
}

/// `x, y <- 1, 2`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The source span.
    pub span: Span,
    /// The left-hand sides.
    pub targets: Vec<Target>,
    /// The assignment operator, which must match the kind of the target variables.
    pub arrow: Arrow,
    /// The span of the operator.
    pub arrow_span: Span,
    /// The right-hand sides. Lowering checks that there is one per target.
    pub values: Vec<Expr>,
}

define_spellings! {
    /// An assignment operator.
    pub enum Arrow {
        /// Assigns attributes.
        Attribute = "<-",
        /// Assigns stigmergic variables.
        Stigmergy = "<~",
        /// Assigns environment variables.
        Environment = "<--",
        /// Assigns the locals of a block.
        Local = ":=",
    }
}

/// `x`, `x[i]` or `x[i, j]` on the left-hand side of an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The variable.
    pub name: Ident,
    /// The array indices. A scalar has none.
    pub indices: Vec<Expr>,
}

/// `p[] := pick 2 Kind where φ`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pick {
    /// The source span.
    pub span: Span,
    /// The local array that receives the IDs of the picked agents.
    pub local: Ident,
    /// The number of agents to pick.
    pub count: Expr,
    /// The agent type to pick from, or `None` for all agents.
    pub kind: Option<Ident>,
    /// A condition on the picking agent (`1`) and a candidate (`2`).
    pub condition: Option<Expr>,
}

/// An arithmetic or Boolean expression with its source span.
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
    /// An unsigned integer literal.
    Number(i64),
    /// `_n`: a parameter. The name includes the `_`.
    Extern(String),
    /// `id`, `id of x`
    Id(Option<Box<AgentRef>>),
    /// `x`, `x[i]`, `x of y`. Where the context allows it, the name may also be `c1`, a local or a bound
    /// variable.
    Reference(Reference),
    /// `true`, `false`
    Truth(bool),
    /// `- a`
    Negative(Box<Expr>),
    /// `! a`
    Not(Box<Expr>),
    /// `a + b`
    Binary(Operator, Box<Expr>, Box<Expr>),
    /// `[a..b]`: a nondeterministic value from `a` to `b - 1`.
    AnyOf(Box<Expr>, Box<Expr>),
    /// `abs(a)`
    Absolute(Box<Expr>),
    /// `min(a, b)`, `max(a, b)`
    Extreme {
        /// Whether the function is `max`.
        is_max: bool,
        /// The two operands.
        operands: Box<[Expr; 2]>,
    },
    /// `if c then a else b`, with the operands in this order.
    If(Box<[Expr; 3]>),
    /// `$name(a, b)`: a call of an external C function.
    Foreign(String, Vec<Expr>),
    /// `forall Kind x, exists Kind y, φ`, in a property or after `:=`.
    Quantified(Vec<Quantifier>, Box<Expr>),
    /// `count Kind x, φ`, after `:=`.
    Count {
        /// The agent type.
        kind: Ident,
        /// The bound variable.
        variable: Ident,
        /// The condition that the counted agents satisfy.
        condition: Box<Expr>,
    },
    /// `G (a -> F b)`: a temporal formula, after `ltl` and its quantifiers.
    Temporal(Box<Formula<Expr>>),
    /// `(a)`
    Parenthesized(Box<Expr>),
}

/// `x[i] of y`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// The variable.
    pub name: Ident,
    /// The array indices. A scalar has none.
    pub indices: Vec<Expr>,
    /// The agent after `of`, if any.
    pub of: Option<Box<AgentRef>>,
}

/// A reference to an agent, written after `of`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentRef {
    /// `1`, `c1`, `2` or `c2`, in a link predicate or after `where`.
    Party {
        /// Whether it is `2` or `c2`: the receiver of a message, or the candidate of a `pick`.
        is_second: bool,
        /// The source span.
        span: Span,
    },
    /// A bound variable, in a property.
    Name(Ident),
    /// An agent ID. In a process, this may be any expression, including a bound variable.
    Agent(Expr),
}

define_spellings! {
    /// A binary operator.
    pub enum Operator {
        Add = "+",
        Subtract = "-",
        Multiply = "*",
        Divide = "/",
        RoundDivide = ":",
        Modulo = "%",
        Equal = "=" | "==",
        NotEqual = "!=",
        Less = "<",
        AtMost = "<=",
        Greater = ">",
        AtLeast = ">=",
        And = "and" | "&" | "&&",
        Or = "or" | "|" | "||",
    }
}

/// `forall Kind x`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quantifier {
    /// Whether the quantifier is `forall`.
    pub is_universal: bool,
    /// The agent type that the variable ranges over.
    pub kind: Ident,
    /// The bound variable.
    pub variable: Ident,
}

/// `assume { NAME = φ }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssumeSection {
    /// The source span.
    pub span: Span,
    /// The constraints on the initial states.
    pub assumptions: Vec<Assumption>,
}

/// `NAME = φ`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// The name.
    pub name: Ident,
    /// The condition that every initial state satisfies.
    pub formula: Expr,
}

/// `check { NAME = modality φ }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckSection {
    /// The source span.
    pub span: Span,
    /// The properties.
    pub properties: Vec<Property>,
}

/// `NAME = always φ`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Property {
    /// The name.
    pub name: Ident,
    /// The temporal modality.
    pub modality: Modality,
    /// The formula.
    pub formula: Expr,
}

/// The temporal modality of a property, which determines when its formula must hold.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::large_enum_variant)] // a file has too few of these for the size to matter
pub enum Modality {
    /// `always`
    Always,
    /// `finally` or `eventually`. They differ only on bounded runs.
    Eventually {
        /// Whether the keyword is `finally`.
        is_finally: bool,
    },
    /// `fairly`
    Fairly,
    /// `fairly_inf`
    FairlyInfinite,
    /// `ltl`. The formula is an [`ExprKind::Temporal`], possibly under quantifiers.
    Ltl,
    /// `between (p) and (q), …`, `from (p) until (q), …`
    Scope {
        /// Whether the scope is `from … until`, which need not close.
        is_open: bool,
        /// The condition that opens the scope.
        opens: Expr,
        /// The condition that closes the scope.
        closes: Expr,
        /// The pattern that must hold within the scope.
        within: Within,
    },
}

/// A pattern that must hold within a scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Within {
    /// `thereIs r`: some state satisfies `r`.
    ThereIs,
    /// `always r`: every state satisfies `r`.
    Always,
    /// `s precedes r`: no state satisfies `r` before the first state that satisfies `s`.
    Precedes(Expr),
}
