//! The syntax tree of variables, expressions, actions and shapes.
//!
//! Words such as `true`, `none`, `self`, `any`, `bool` and `deadlock` are plain names here, and lowering
//! resolves them. The span of an item excludes its `;`.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::structure::Relation;
use super::{ComponentFormula, CountTerm, StateSet};

/// The maximum number of conditions of a conditional expression, including those of the conditionals around it.
pub const MAX_BRANCHES: usize = 1_000;

/// An expression. The parser bounds its depth.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expression {
    /// The operator and its operands.
    pub kind: Kind,
    /// The span of the whole expression.
    pub span: Span,
}

/// The forms of an [`Expression`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A nonnegative number.
    Number(i64),
    /// `x`
    Name(Ident),
    /// `p.x`
    Field(Box<Expression>, Ident),
    /// `seen[i, j]`
    Index(Box<Expression>, Vec<Expression>),
    /// `ahead(i, j)`: a definition, a link or a built-in function.
    Call(Ident, Vec<Expression>),
    /// `next+(x, y)`: the transitive closure of a link.
    Closure(Ident, Vec<Expression>),
    /// `#a` or `#a.b`, which names a state, a component type or a set.
    Count(CountTerm),
    /// `#inbox[n]`: the size of any other set.
    Size(Box<Expression>),
    /// `count(j in Proc: e)` or `sum(j in Proc: e)`
    Aggregate(Aggregate, Box<Binder>, Box<Expression>),
    /// `{a, b}` or `{}`
    Set(Vec<Expression>),
    /// `{j in Proc: e}`, with one name.
    Filter(Box<Binder>, Box<Expression>),
    /// `[a, b]` or `[]`
    Sequence(Vec<Expression>),
    /// `{src: n, kind: ack}`, with at least one field.
    Record(Vec<NamedValue>),
    /// `reply {client: c, id: 2}`, with at least one field. A variant without fields is a [`Kind::Name`].
    Variant(Ident, Vec<NamedValue>),
    /// A `wsks` formula or an arrangement.
    Formula(Box<ComponentFormula>),
    /// `(e)`. The tree keeps parentheses, so a printer never has to add any.
    Parenthesized(Box<Expression>),
    /// `!e`
    Not(Box<Expression>),
    /// `-e`
    Negative(Box<Expression>),
    /// `a & b & …`, with at least two operands.
    And(Vec<Expression>),
    /// `a | b | …`, with at least two operands.
    Or(Vec<Expression>),
    /// Any other infix operator.
    Binary(Operator, Box<[Expression; 2]>),
    /// `e in {a, b}`
    In(Box<[Expression; 2]>),
    /// `m is reply`
    Is(Box<Expression>, Ident),
    /// `let x = e: body`
    Let(Ident, Box<[Expression; 2]>),
    /// `if c then a else b`
    If(Box<[Expression; 3]>),
    /// `forall i, j in Proc: e`
    Quantified(Quantifier, Box<Binder>, Box<Expression>),
}

/// An infix operator with two operands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operator {
    /// `=>`
    Implies,
    /// `<=>`
    Iff,
    /// `==`, `<` and so on.
    Compare(Comparison),
    /// `left of`, `right of`, `above`, `below` or `within P`; never `meets`.
    Related(Relation),
    /// `+`, `-`, `*` or `%`.
    Arithmetic(Arithmetic),
}

impl Operator {
    /// Returns the canonical spelling.
    pub(crate) fn spelling(&self) -> String {
        match self {
            Operator::Implies => "=>".to_owned(),
            Operator::Iff => "<=>".to_owned(),
            Operator::Compare(comparison) => comparison.symbol().to_owned(),
            Operator::Related(relation) => relation.in_arrangement(),
            Operator::Arithmetic(operator) => operator.symbol().to_owned(),
        }
    }
}

/// A function of the values that an expression has for all choices of some names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Aggregate {
    /// The number of choices for which a condition holds.
    Count,
    /// The sum of a number over all choices.
    Sum,
}

impl Aggregate {
    /// Returns the name of the function.
    pub fn name(self) -> &'static str {
        match self {
            Aggregate::Count => "count",
            Aggregate::Sum => "sum",
        }
    }

    /// Returns the function with this name.
    pub fn named(word: &str) -> Option<Aggregate> {
        [Aggregate::Count, Aggregate::Sum].into_iter().find(|aggregate| aggregate.name() == word)
    }
}

/// An arithmetic operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Arithmetic {
    /// `+`
    Add,
    /// `-`
    Subtract,
    /// `*`
    Multiply,
    /// `/`. The divisor is positive, and the result is rounded down.
    Divide,
    /// `%`. The divisor is positive, and the result is never negative.
    Modulo,
}

impl Arithmetic {
    /// Returns the operator's symbol.
    pub fn symbol(self) -> &'static str {
        match self {
            Arithmetic::Add => "+",
            Arithmetic::Subtract => "-",
            Arithmetic::Multiply => "*",
            Arithmetic::Divide => "/",
            Arithmetic::Modulo => "%",
        }
    }

    /// Whether the right operand is a divisor.
    pub fn divides(self) -> bool {
        matches!(self, Arithmetic::Divide | Arithmetic::Modulo)
    }

    /// Applies the operator. Returns `None` on overflow, or if a divisor is not positive.
    pub fn apply(self, left: i64, right: i64) -> Option<i64> {
        match self {
            Arithmetic::Add => left.checked_add(right),
            Arithmetic::Subtract => left.checked_sub(right),
            Arithmetic::Multiply => left.checked_mul(right),
            Arithmetic::Divide => (right > 0).then(|| left.div_euclid(right)),
            Arithmetic::Modulo => (right > 0).then(|| left.rem_euclid(right)),
        }
    }
}

/// A quantifier of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Quantifier {
    /// `forall`
    Forall,
    /// `exists`
    Exists,
}

impl Quantifier {
    /// Returns the keyword.
    pub fn word(self) -> &'static str {
        if self == Quantifier::Forall { "forall" } else { "exists" }
    }
}

/// `i, j in other Proc`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binder {
    /// The bound names. There is at least one.
    pub names: Vec<Ident>,
    /// Whether the type is preceded by `other`.
    pub is_other: bool,
    /// The type.
    pub domain: Type,
    /// The binder after a comma, like `b in B` in `a in A, b in B`. It is in the scope of this one.
    pub next: Option<Box<Binder>>,
}

impl Binder {
    /// Returns this binder and those that follow it.
    pub fn groups(&self) -> impl Iterator<Item = &Binder> {
        std::iter::successors(Some(self), |binder| binder.next.as_deref())
    }

    /// Returns the names of all [groups](Binder::groups).
    pub fn all_names(&self) -> impl Iterator<Item = &Ident> {
        self.groups().flat_map(|group| &group.names)
    }
}

/// A type, as written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Type {
    /// `bool`, a component type or a declared type.
    Named(Ident),
    /// `Msg.reply`: a type, and one of its variants. In a [`Binder`], this text is a [`Type::Members`].
    Variant(Ident, Ident),
    /// `0..N`
    Range(Box<[Expression; 2]>),
    /// `{a, b}`, with at least one value. Never in a [`Binder`], where this is a set.
    Enumeration(Vec<Ident>),
    /// `set of Proc`
    Set(Box<Type>),
    /// `seq of Entry`
    Sequence(Box<Type>),
    /// `Proc?`. The mark binds more tightly than `set of` and `seq of`.
    Optional(Box<Type>),
    /// `< e` or `<= e`: the natural numbers below or up to a bound. Only in a [`Binder`].
    Below(Comparison, Box<Expression>),
    /// The members of a set or a sequence, such as `n.votes`. Only in a [`Binder`], where a name can denote a set too.
    Members(Box<Expression>),
}

impl Type {
    /// Returns the span of the name, the bounds or the values.
    pub fn span(&self) -> Span {
        match self {
            Type::Named(name) => name.span,
            Type::Variant(name, variant) => name.span.to(variant.span),
            Type::Set(inner) | Type::Sequence(inner) | Type::Optional(inner) => inner.span(),
            Type::Members(operand) | Type::Below(_, operand) => operand.span,
            Type::Range(bounds) => bounds[0].span.to(bounds[1].span),
            Type::Enumeration(values) => Span::covering(values.iter().map(|value| value.span)),
        }
    }
}

/// `i, j: Proc`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameters {
    /// The names. There is at least one.
    pub names: Vec<Ident>,
    /// Their type.
    pub domain: Type,
}

/// `const NAME = e` or `def NAME(parameters) = e`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Definition {
    /// The name.
    pub name: Ident,
    /// The parameters. A constant has none.
    pub parameters: Vec<Parameters>,
    /// The expression.
    pub body: Expression,
    /// The span of the item.
    pub span: Span,
}

/// `def NAME(parameters) { … }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Procedure {
    /// The name.
    pub name: Ident,
    /// The parameters.
    pub parameters: Vec<Parameters>,
    /// The statements that a call stands for.
    pub body: Block,
    /// The span of the item.
    pub span: Span,
}

/// `type Data`, `type Id ordered` or `type Bit = 0..1`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypeDefinition {
    /// The name.
    pub name: Ident,
    /// The part after the name.
    pub body: TypeBody,
    /// The span of the item.
    pub span: Span,
}

/// The kinds of declared types.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TypeBody {
    /// Infinitely many values, which can only be copied and compared for equality.
    Opaque,
    /// Infinitely many values in a dense total order.
    Ordered,
    /// `: nat`: a separate copy of the natural numbers.
    Natural,
    /// `: int`: a separate copy of the integers.
    Integer,
    /// Another name for a type.
    Alias(Type),
    /// `{src, dst: Proc, kind: Kind}`, with at least one field.
    Record(Vec<Fields>),
    /// `request {id: Id} | stop`, with at least two variants.
    Variants(Vec<Variant>),
}

/// `request {client: Client, id: Id}` or `stop`, in the definition of a type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variant {
    /// The name.
    pub name: Ident,
    /// The fields. There may be none.
    pub fields: Vec<Fields>,
}

/// `src, dst: Proc`, in a record type.
pub type Fields = Parameters;

/// `param R, W`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModelParameters {
    /// The names. There is at least one.
    pub names: Vec<Ident>,
    /// The span of the item.
    pub span: Span,
}

/// `var a, seen[Proc]: bool = false`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variables {
    /// The variables. There is at least one.
    pub declared: Vec<Declared>,
    /// The type of each variable, or of its elements.
    pub domain: Type,
    /// The initial value. Lowering rejects a declaration without one.
    pub initial: Option<Expression>,
    /// The span of the declaration.
    pub span: Span,
}

/// One variable of a declaration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declared {
    /// The name.
    pub name: Ident,
    /// The index types of an array; empty for a scalar.
    pub indices: Vec<Type>,
}

/// `root = true`, in the brackets of an atom or a part; or `kind: ack`, in a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedValue {
    /// The variable or the field.
    pub name: Ident,
    /// The value.
    pub value: Expression,
}

/// The parameters, guard and block of an action or a transition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Behavior {
    /// The parameters.
    pub parameters: Vec<Parameters>,
    /// The condition after `when`.
    pub guard: Option<Expression>,
    /// The block, or `None` if a `;` takes its place.
    pub block: Option<Block>,
}

/// `action move(c, d: Cell) when … { … }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// The name.
    pub name: Ident,
    /// The parameters, guard and block.
    pub behavior: Behavior,
    /// The span of the item.
    pub span: Span,
}

/// `{ … }`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// The statements.
    pub statements: Vec<Statement>,
    /// The span, including the braces.
    pub span: Span,
}

impl Block {
    /// Calls `each` on every statement, including the nested ones.
    pub fn visit<'a>(&'a self, each: &mut impl FnMut(&'a Statement)) {
        for statement in &self.statements {
            each(statement);
            for block in statement.kind.blocks() {
                block.visit(each);
            }
        }
    }
}

/// A statement of a block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The statement.
    pub kind: StatementKind,
    /// The span, excluding any `;`.
    pub span: Span,
}

/// The forms of a [`Statement`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StatementKind {
    /// `target := value`
    Assign(Box<[Expression; 2]>),
    /// `target += value` or `target -= value`
    Update(Arithmetic, Box<[Expression; 2]>),
    /// `assert e`
    Assert(Expression),
    /// `let x = e`
    Let(Ident, Expression),
    /// `answer(m)`: a call of a procedure.
    Call(Ident, Vec<Expression>),
    /// `if a { … } else if b { … } else { … }`: at least one condition with its block, and the last block.
    If(Vec<(Expression, Block)>, Option<Block>),
    /// `for j in Proc { … }`
    For(Binder, Block),
}

impl StatementKind {
    /// Whether the statement ends with `;`, rather than with a block.
    pub(crate) fn is_simple(&self) -> bool {
        self.blocks().is_empty()
    }

    /// Returns the blocks that the statement directly contains.
    pub fn blocks(&self) -> Vec<&Block> {
        match self {
            StatementKind::If(branches, otherwise) => {
                branches.iter().map(|(_, block)| block).chain(otherwise).collect()
            }
            StatementKind::For(_, body) => vec![body],
            StatementKind::Assign(_)
            | StatementKind::Update(..)
            | StatementKind::Assert(_)
            | StatementKind::Let(..)
            | StatementKind::Call(..) => Vec::new(),
        }
    }
}

/// `init e`, `final when e` or `assume e`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Constraint {
    /// The condition.
    pub condition: Expression,
    /// The span of the item.
    pub span: Span,
}

/// `invariant NAME = e` or `error NAME = e`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Safety {
    /// The keyword.
    pub kind: SafetyKind,
    /// The name of the property.
    pub name: Ident,
    /// The condition.
    pub body: Expression,
    /// The names after `by`, which guide the search for a proof.
    pub hints: Vec<Ident>,
    /// The span of the item.
    pub span: Span,
}

/// The ways to state a safety property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SafetyKind {
    /// No reachable state satisfies the condition.
    Error,
    /// Every reachable state satisfies the condition.
    Invariant,
    /// An invariant that only serves other properties.
    Lemma,
}

impl SafetyKind {
    /// Returns the keyword.
    pub fn word(self) -> &'static str {
        match self {
            SafetyKind::Error => "error",
            SafetyKind::Invariant => "invariant",
            SafetyKind::Lemma => "lemma",
        }
    }

    /// Whether the condition must hold, rather than fail.
    pub fn is_invariant(self) -> bool {
        matches!(self, SafetyKind::Invariant | SafetyKind::Lemma)
    }
}

/// `system ring Node[busy], many Node by next`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shape {
    /// The word after `system`.
    pub topology: Topology,
    /// All parts, from left to right. At least one is inside the topology.
    pub parts: Vec<Part>,
    /// The number of parts that follow the links. They are outside the topology.
    pub outside: usize,
    /// The links after `by`.
    pub links: Vec<Ident>,
    /// The span of the item.
    pub span: Span,
}

impl Shape {
    /// Creates a shape without a topology and without links.
    pub fn of_part(part: Part, span: Span) -> Self {
        Shape { topology: Topology::Clique, parts: vec![part], outside: 0, links: Vec::new(), span }
    }

    /// Returns the parts that the topology connects.
    pub fn inside(&self) -> &[Part] {
        &self.parts[..self.parts.len() - self.outside]
    }
}

impl Part {
    /// Creates the part that consists of just the `name` of a type.
    pub fn single(name: Ident, span: Span) -> Self {
        Part { is_many: false, name, initial: None, values: Vec::new(), span }
    }
}

/// The way in which a shape connects its components.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topology {
    /// No word: the components are not connected by links.
    Clique,
    /// From each component to the next.
    Line,
    /// Like a line, and from the last component to the first.
    Ring,
    /// From the first component to each other one.
    Star,
    /// From each parent to each of its children.
    Tree,
}

impl Topology {
    /// The topologies that have a keyword.
    pub const NAMED: [Topology; 4] = [Topology::Line, Topology::Ring, Topology::Star, Topology::Tree];

    /// Returns the keyword, which is empty for a clique.
    pub fn word(self) -> &'static str {
        match self {
            Topology::Clique => "",
            Topology::Line => "line",
            Topology::Ring => "ring",
            Topology::Star => "star",
            Topology::Tree => "tree",
        }
    }
}

/// `many Node[busy, root = true]`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// Whether the part has one or more components, rather than exactly one.
    pub is_many: bool,
    /// The component type.
    pub name: Ident,
    /// The initial states in brackets, if any.
    pub initial: Option<StateSet>,
    /// The initial values in brackets.
    pub values: Vec<NamedValue>,
    /// The span of the part.
    pub span: Span,
}

impl Expression {
    /// Returns the direct subexpressions, excluding the bounds of a quantifier's range.
    pub fn operands(&self) -> Vec<&Expression> {
        match &self.kind {
            Kind::Number(_) | Kind::Name(_) | Kind::Count(_) | Kind::Formula(_) => Vec::new(),
            Kind::Field(inner, _)
            | Kind::Is(inner, _)
            | Kind::Parenthesized(inner)
            | Kind::Not(inner)
            | Kind::Negative(inner)
            | Kind::Size(inner) => vec![inner],
            Kind::Quantified(_, binder, body)
            | Kind::Aggregate(_, binder, body)
            | Kind::Filter(binder, body) => {
                let domains = binder.groups().filter_map(|group| match &group.domain {
                    Type::Members(operand) | Type::Below(_, operand) => Some(&**operand),
                    _ => None,
                });
                domains.chain([&**body]).collect()
            }
            Kind::Record(fields) | Kind::Variant(_, fields) => {
                fields.iter().map(|field| &field.value).collect()
            }
            Kind::Index(first, rest) => [&**first].into_iter().chain(rest).collect(),
            Kind::Call(_, operands)
            | Kind::Closure(_, operands)
            | Kind::And(operands)
            | Kind::Or(operands)
            | Kind::Set(operands)
            | Kind::Sequence(operands) => operands.iter().collect(),
            Kind::Binary(_, operands) | Kind::In(operands) | Kind::Let(_, operands) => {
                operands.iter().collect()
            }
            Kind::If(operands) => operands.iter().collect(),
        }
    }

    /// Returns the condition and the value of each branch of a chain of `else if`, and the value after the last `else`.
    /// Any other expression is a chain without branches.
    pub fn branches(&self) -> (Vec<[&Expression; 2]>, &Expression) {
        let mut branches = Vec::new();
        let mut rest = self;
        while let Kind::If(parts) = &rest.kind {
            branches.push([&parts[0], &parts[1]]);
            rest = &parts[2];
        }
        (branches, rest)
    }

    /// Like [`Expression::operands`], but a whole chain of `else if` is one operator, and so one level of nesting.
    pub fn nested_operands(&self) -> Vec<&Expression> {
        let (branches, otherwise) = self.branches();
        if branches.is_empty() {
            self.operands()
        } else {
            branches.into_iter().flatten().chain([otherwise]).collect()
        }
    }

    /// Returns the names that occur as operands, from left to right.
    pub fn names(&self) -> Vec<&Ident> {
        match &self.kind {
            Kind::Name(name) => vec![name],
            Kind::Count(term) => vec![term.component.as_ref().unwrap_or(&term.state)],
            _ => self.operands().into_iter().flat_map(Expression::names).collect(),
        }
    }

    /// Whether the expression is the name `word`.
    pub fn is_word(&self, word: &str) -> bool {
        matches!(&self.kind, Kind::Name(name) if name.text == word)
    }
}
