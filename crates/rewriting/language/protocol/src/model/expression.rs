//! Typed expressions and statements.
//!
//! Lowering has removed the derived forms: records, sets, `=>`, `<=>`, `in`, the sign, `other`, `right of` and `below`.
//!
//! Translations ask [`ExprKind`] about a form instead of listing the forms that they know. Each of its methods matches
//! without a wildcard, so a new form does not compile until all of them handle it.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use std::sync::Arc;

use indexmap::IndexMap;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::live::Places;
use paramcheck_text::source::Span;

use super::notation::Whole;
use super::{Arithmetic, LinkId, LocalId, Quantifier, Type, VariableId};

/// The size up to which a value is copied instead of named. Several heuristics of the provers do not see through a name.
const MAX_INLINE: usize = 40;

/// An expression with its type.
#[derive(Clone, Debug)]
pub struct Expr {
    /// The operator and its operands.
    pub kind: ExprKind,
    /// A type that contains every value of the expression.
    pub ty: Type,
    /// The position in the text. It serves only for messages, and is empty if nothing in the text corresponds.
    pub span: Span,
    /// For a conjunct of a guard or an initial condition, the reason why it is there.
    pub origin: ExprOrigin,
}

/// The reason why a conjunct is part of a guard or of the initial conditions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExprOrigin {
    /// The model requires it. Every expression that is not such a conjunct has this origin too.
    Model,
    /// It [cuts](super::value_sorts::ValueSorts::cut) the step if the result would exceed the bounds of an instance.
    Bound,
    /// It gives this variable its [computed initial value](super::value_sorts::ValueSorts::computed_starts), and
    /// constrains nothing else. Only a whole initial condition has this origin.
    ComputedStart(VariableId),
    /// An [`ExprKind::Present`] that tests whether a variant has the selected field.
    FieldOfVariant,
}

/// The forms of an [`Expr`].
#[derive(Clone, Debug)]
pub enum ExprKind {
    /// A value.
    Constant(i64),
    /// A parameter, a quantified name or a name bound by `let`.
    Local(LocalId),
    /// The value of a variable or an array element.
    Read(Place),
    /// A negation.
    Not(Box<Expr>),
    /// The test of the flag of an optional value that is used. It is true if its operand is, and otherwise has a fault.
    Present(Box<Expr>),
    /// A conjunction. Evaluation goes from left to right, and stops at the first false operand.
    And(Vec<Expr>),
    /// A disjunction. Evaluation stops at the first true operand.
    Or(Vec<Expr>),
    /// A computation. It has a fault if a divisor is not positive.
    Arithmetic(Arithmetic, Box<[Expr; 2]>),
    /// The integer that a number of a [value sort](super::value_sorts) stands for. The operand is not `none`.
    Value(Box<Expr>),
    /// The number of a value sort that stands for an integer. Lowering tests beforehand that the instance has it.
    Numbered(Box<Expr>),
    /// A comparison of two integers, whatever they encode.
    Compare(Comparison, Box<[Expr; 2]>),
    /// A [subset](super::Domain::Subset), and a value of the type of its members: whether the value is a member.
    Member(Box<[Expr; 2]>),
    /// A condition and two branches, of which only one is evaluated.
    If(Box<[Expr; 3]>),
    /// A quantifier over a finite type or a component type. Its body is evaluated for every value.
    Quantified(Quantifier, Local, Box<Expr>),
    /// The sum of the body over a finite type or a component type. A condition counts as 0 or 1; see [`Expr::is_count`].
    Sum(Local, Box<Expr>),
    /// The number of components of a type.
    Size(TypeId),
    /// A relation that no step changes. It is false if an argument is `none`.
    Related(Relation, Vec<Expr>),
    /// The number of components that are in one of these states. Only in properties.
    Count(Places),
    /// A condition on the components' states that does not contain `deadlock`. Only in properties.
    Formula(ErrorFormula),
    /// No step is enabled or has a fault, and some component is not in a final state. Only in properties.
    Deadlock,
}

/// A fault that a form can have even if its operands have none.
#[derive(Clone, Copy, Debug)]
pub enum OwnFault<'a> {
    /// There is none.
    Never,
    /// The owner of the place is `none`, or an index is outside its type.
    Access(&'a Place),
    /// This flag of an optional value is false.
    Absent(&'a Expr),
    /// This divisor, whose type has other numbers too, is not positive.
    Division(&'a Expr),
}

/// The part of a state that a form reads, apart from what its operands read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reads {
    /// Nothing that a step can change.
    Nothing,
    /// Elements of one variable.
    Variable(VariableId),
    /// The `state` of any component. Only in properties.
    States,
    /// The states, and all that decides whether a step is enabled or has a fault. Only in properties.
    Guards,
}

/// The operands that a form evaluates. A fault in any other operand does not count.
#[derive(Clone, Copy, Debug)]
pub enum Evaluation<'a> {
    /// All operands, once each.
    Strict,
    /// The operands from left to right, until one has this value.
    Until(bool, &'a [Expr]),
    /// A condition, and then the first branch if it holds, or else the second.
    Branch(&'a [Expr; 3]),
    /// A body, for every value of a name.
    ForEach(&'a Local, &'a Expr),
}

impl ExprKind {
    /// Returns the fault that the form adds to those of its operands.
    #[inline]
    pub fn own_fault(&self) -> OwnFault<'_> {
        match self {
            ExprKind::Read(place) => OwnFault::Access(place),
            ExprKind::Present(flag) => OwnFault::Absent(flag),
            ExprKind::Arithmetic(operator, both) if operator.divides() && !both[1].is_positive() => {
                OwnFault::Division(&both[1])
            }
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Not(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::Arithmetic(..)
            | ExprKind::Value(_)
            | ExprKind::Numbered(_)
            | ExprKind::Compare(..)
            | ExprKind::If(_)
            | ExprKind::Quantified(..)
            | ExprKind::Sum(..)
            | ExprKind::Size(_)
            | ExprKind::Member(_)
            | ExprKind::Related(..)
            | ExprKind::Count(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => OwnFault::Never,
        }
    }

    /// Returns the part of a state that the form itself reads.
    pub fn reads(&self) -> Reads {
        match self {
            ExprKind::Read(place) => Reads::Variable(place.variable),
            ExprKind::Count(_) | ExprKind::Formula(_) => Reads::States,
            ExprKind::Deadlock => Reads::Guards,
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Not(_)
            | ExprKind::Present(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::Arithmetic(..)
            | ExprKind::Value(_)
            | ExprKind::Numbered(_)
            | ExprKind::Compare(..)
            | ExprKind::If(_)
            | ExprKind::Quantified(..)
            | ExprKind::Sum(..)
            | ExprKind::Size(_)
            | ExprKind::Member(_)
            | ExprKind::Related(..) => Reads::Nothing,
        }
    }

    /// Returns the variable that the form itself names. In a step, it reads no other.
    pub fn variable(&self) -> Option<VariableId> {
        match self.reads() {
            Reads::Variable(variable) => Some(variable),
            Reads::Nothing | Reads::States | Reads::Guards => None,
        }
    }

    /// Returns the name that the form binds in its operands.
    pub fn bound_name(&self) -> Option<&Local> {
        match self {
            ExprKind::Quantified(_, name, _) | ExprKind::Sum(name, _) => Some(name),
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Read(_)
            | ExprKind::Not(_)
            | ExprKind::Present(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::Arithmetic(..)
            | ExprKind::Value(_)
            | ExprKind::Numbered(_)
            | ExprKind::Compare(..)
            | ExprKind::If(_)
            | ExprKind::Size(_)
            | ExprKind::Member(_)
            | ExprKind::Related(..)
            | ExprKind::Count(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => None,
        }
    }

    /// Returns the operands that the form evaluates.
    pub(crate) fn evaluation(&self) -> Evaluation<'_> {
        match self {
            ExprKind::And(operands) => Evaluation::Until(false, operands),
            ExprKind::Or(operands) => Evaluation::Until(true, operands),
            ExprKind::If(parts) => Evaluation::Branch(parts),
            ExprKind::Quantified(_, name, body) | ExprKind::Sum(name, body) => {
                Evaluation::ForEach(name, body)
            }
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Read(_)
            | ExprKind::Not(_)
            | ExprKind::Present(_)
            | ExprKind::Arithmetic(..)
            | ExprKind::Value(_)
            | ExprKind::Numbered(_)
            | ExprKind::Compare(..)
            | ExprKind::Size(_)
            | ExprKind::Member(_)
            | ExprKind::Related(..)
            | ExprKind::Count(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => Evaluation::Strict,
        }
    }
}

/// A relation between components.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Relation {
    /// `left of`, `above` or `within P`.
    Tree(TreeRelation),
    /// A link.
    Link(LinkId),
    /// The transitive closure of a link with two parameters.
    Closure(LinkId),
}

/// A variable or an array element. It has a fault if its owner is `none`, or an index is outside its type.
#[derive(Clone, Debug)]
pub struct Place {
    /// The variable.
    pub variable: VariableId,
    /// The component that has the variable; `None` if the variable is shared.
    pub owner: Option<Box<Expr>>,
    /// One index for each dimension of the variable.
    pub indices: Vec<Expr>,
    /// The number of assignments before the path in the text of its block. It tells lowering which of them a
    /// read sees, since a path may be evaluated later than it is written. It has no meaning afterwards.
    pub time: usize,
    /// The position in the text.
    pub span: Span,
}

/// The declaration of a parameter, a quantified name or a name bound by `let`.
#[derive(Clone, Debug)]
pub struct Local {
    /// The id.
    pub id: LocalId,
    /// The name.
    pub name: String,
    /// The type.
    pub ty: Type,
    /// The written name, if that has several parts or a variant, and this is its first part. The others are bound next.
    pub whole: Option<Arc<Whole>>,
}

impl Local {
    /// Creates a name that stands for itself.
    pub fn new(id: LocalId, name: String, ty: Type) -> Local {
        Local { id, name, ty, whole: None }
    }
}

/// A statement of a block.
#[derive(Clone, Debug)]
pub enum Statement {
    /// An assignment. It has a fault if the value is outside the variable's type.
    Assign {
        /// The target.
        place: Place,
        /// The value; `None` for `any`.
        value: Option<Expr>,
    },
    /// Evaluates an expression, and binds it for the rest of the block.
    Let(Local, Expr),
    /// A condition and two blocks.
    If(Expr, Vec<Statement>, Vec<Statement>),
    /// A loop over a finite type or a component type. Different rounds assign different places, except in a set
    /// to which the loop assigns only one constant.
    For(Local, Vec<Statement>),
    /// A fault at this position, such as a failed `assert`, with a phrase that describes it.
    Fail(Span, &'static str),
}

impl Place {
    /// Returns the owner, if there is one, and then the indices.
    pub fn operands(&self) -> impl Iterator<Item = &Expr> {
        self.owner.as_deref().into_iter().chain(&self.indices)
    }

    /// Like [`Place::operands`], for changing them.
    pub fn operands_mut(&mut self) -> impl Iterator<Item = &mut Expr> {
        self.owner.as_deref_mut().into_iter().chain(&mut self.indices)
    }
}

impl Expr {
    /// Returns the direct subexpressions, in the order of evaluation.
    pub fn operands(&self) -> Vec<&Expr> {
        self.iter_operands().collect()
    }

    /// Like [`Expr::operands`], without an allocation.
    #[inline]
    fn iter_operands(&self) -> impl Iterator<Item = &Expr> {
        let (first, rest): (Option<&Expr>, &[Expr]) = match &self.kind {
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Count(_)
            | ExprKind::Size(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => (None, &[]),
            ExprKind::Read(place) => (place.owner.as_deref(), &place.indices),
            ExprKind::Not(inner)
            | ExprKind::Present(inner)
            | ExprKind::Value(inner)
            | ExprKind::Numbered(inner)
            | ExprKind::Quantified(_, _, inner)
            | ExprKind::Sum(_, inner) => (Some(inner), &[]),
            ExprKind::And(operands) | ExprKind::Or(operands) | ExprKind::Related(_, operands) => {
                (None, operands)
            }
            ExprKind::Arithmetic(_, both) | ExprKind::Compare(_, both) | ExprKind::Member(both) => {
                (None, &both[..])
            }
            ExprKind::If(three) => (None, &three[..]),
        };
        first.into_iter().chain(rest)
    }

    /// Returns the operands of nested conjunctions, or else the expression itself.
    pub fn conjuncts(&self) -> Vec<&Expr> {
        if let ExprKind::And(operands) = &self.kind {
            operands.iter().flat_map(Expr::conjuncts).collect()
        } else {
            vec![self]
        }
    }

    /// Gives the origin [`ExprOrigin::Bound`] to a condition, and to each of its conjuncts.
    pub fn mark_as_bound(&mut self) {
        self.origin = ExprOrigin::Bound;
        if let ExprKind::And(operands) = &mut self.kind {
            operands.iter_mut().for_each(Expr::mark_as_bound);
        }
    }

    /// Whether the expression is the sum of a condition, over one or more names.
    pub fn is_count(&self) -> bool {
        matches!(&self.kind, ExprKind::Sum(_, body) if body.ty == Type::BOOL || body.is_count())
    }

    /// Whether a number is a positive constant, or its type has only positive numbers.
    fn is_positive(&self) -> bool {
        matches!(self.kind, ExprKind::Constant(1..)) || self.ty.ends().is_some_and(|[low, _]| low >= 1)
    }

    /// Returns the number of subexpressions, including the expression itself.
    pub fn size(&self) -> usize {
        1 + self.iter_operands().map(Expr::size).sum::<usize>()
    }

    /// Whether the expression is so large that a name for it is better than copies of it.
    pub fn is_large(&self) -> bool {
        self.size() > MAX_INLINE
    }

    /// Whether one of `names` occurs in the expression.
    pub fn uses(&self, names: &[LocalId]) -> bool {
        self.contains(&|part| names.iter().any(|name| part.is_local(*name)))
    }

    /// Returns an occurrence of each name that the expression uses but does not bind, in the order of their first uses.
    pub fn free_names(&self) -> IndexMap<LocalId, &Expr> {
        let mut free: IndexMap<_, _> = self.operands().into_iter().flat_map(Expr::free_names).collect();
        if let ExprKind::Local(id) = self.kind {
            free.insert(id, self);
        } else if let Some(bound) = self.kind.bound_name() {
            free.shift_remove(&bound.id);
        }
        free
    }

    /// Like [`Expr::operands`], for changing them.
    pub fn operands_mut(&mut self) -> Vec<&mut Expr> {
        match &mut self.kind {
            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Count(_)
            | ExprKind::Size(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => Vec::new(),
            ExprKind::Read(place) => place.operands_mut().collect(),
            ExprKind::Not(inner)
            | ExprKind::Present(inner)
            | ExprKind::Value(inner)
            | ExprKind::Numbered(inner)
            | ExprKind::Quantified(_, _, inner)
            | ExprKind::Sum(_, inner) => vec![inner],
            ExprKind::And(operands) | ExprKind::Or(operands) | ExprKind::Related(_, operands) => {
                operands.iter_mut().collect()
            }
            ExprKind::Arithmetic(_, both) | ExprKind::Compare(_, both) | ExprKind::Member(both) => {
                both.iter_mut().collect()
            }
            ExprKind::If(three) => three.iter_mut().collect(),
        }
    }

    /// Calls `each` on the expression and all its subexpressions, in preorder.
    pub fn visit<'a>(&'a self, each: &mut impl FnMut(&'a Expr)) {
        each(self);
        self.iter_operands().for_each(|operand| operand.visit(each));
    }

    /// Whether some subexpression, or the expression itself, satisfies `test`.
    pub fn contains(&self, test: &impl Fn(&Expr) -> bool) -> bool {
        test(self) || self.iter_operands().any(|operand| operand.contains(test))
    }

    /// Whether some subexpression names a variable that satisfies `test`.
    pub fn mentions(&self, test: impl Fn(VariableId) -> bool) -> bool {
        self.contains(&|part| part.kind.variable().is_some_and(&test))
    }

    /// Returns an id above those of all names that the expression binds.
    pub(crate) fn first_unbound_id(&self) -> usize {
        let here = self.kind.bound_name().map_or(0, |name| name.id.index() + 1);
        self.operands().into_iter().map(Expr::first_unbound_id).fold(here, usize::max)
    }

    /// Adds `offset` to the ids of all local names.
    pub fn shift_names(&mut self, offset: usize) {
        if let ExprKind::Local(id)
        | ExprKind::Quantified(_, Local { id, .. }, _)
        | ExprKind::Sum(Local { id, .. }, _) = &mut self.kind
        {
            *id = LocalId::new(id.index() + offset);
        }
        for operand in self.operands_mut() {
            operand.shift_names(offset);
        }
    }

    /// Whether the expression is exactly this local name.
    pub fn is_local(&self, local: LocalId) -> bool {
        matches!(self.kind, ExprKind::Local(id) if id == local)
    }
}

impl Statement {
    /// Returns the expressions that the statement evaluates, excluding those of nested blocks.
    pub fn expressions(&self) -> Vec<&Expr> {
        match self {
            Statement::Assign { place, value } => place.operands().chain(value).collect(),
            Statement::Let(_, expression) | Statement::If(expression, ..) => vec![expression],
            Statement::For(..) | Statement::Fail(..) => Vec::new(),
        }
    }

    /// Whether `name` occurs in an expression of `block` or of its nested blocks.
    pub fn uses(block: &[Statement], name: LocalId) -> bool {
        let mut is_used = false;
        Statement::visit(block, &mut |statement| {
            is_used = is_used || statement.expressions().iter().any(|expression| expression.uses(&[name]));
        });
        is_used
    }

    /// Calls `each` on every statement of `block` and of its nested blocks, in source order.
    pub fn visit<'a>(block: &'a [Statement], each: &mut impl FnMut(&'a Statement)) {
        for statement in block {
            each(statement);
            match statement {
                Statement::Assign { .. } | Statement::Let(..) | Statement::Fail(..) => {}
                Statement::If(_, then, otherwise) => {
                    Statement::visit(then, each);
                    Statement::visit(otherwise, each);
                }
                Statement::For(_, body) => Statement::visit(body, each),
            }
        }
    }
}

/// Whether two expressions are written in the same way. `bound` pairs the names that they bind.
pub fn is_same(left: &Expr, right: &Expr, bound: &[(LocalId, LocalId)]) -> bool {
    let has_same_operator = match (&left.kind, &right.kind) {
        (ExprKind::Constant(left), ExprKind::Constant(right)) => left == right,
        (ExprKind::Local(left), ExprKind::Local(right)) => {
            let binder = bound.iter().rfind(|(first, second)| first == left || second == right);
            binder.map_or(left == right, |pair| *pair == (*left, *right))
        }
        (ExprKind::Read(left), ExprKind::Read(right)) => left.variable == right.variable,
        (ExprKind::Count(left), ExprKind::Count(right)) => left == right,
        (ExprKind::Formula(left), ExprKind::Formula(right)) => left == right,
        (ExprKind::Size(left), ExprKind::Size(right)) => left == right,
        (ExprKind::Arithmetic(left, _), ExprKind::Arithmetic(right, _)) => left == right,
        (ExprKind::Compare(left, _), ExprKind::Compare(right, _)) => left == right,
        (ExprKind::Related(left, _), ExprKind::Related(right, _)) => left == right,
        (ExprKind::Quantified(left, ..), ExprKind::Quantified(right, ..)) => left == right,
        (left, right) => std::mem::discriminant(left) == std::mem::discriminant(right),
    };

    let mut bound = bound.to_vec();
    if let (Some(left), Some(right)) = (left.kind.bound_name(), right.kind.bound_name()) {
        if left.ty != right.ty {
            return false;
        }
        bound.push((left.id, right.id));
    }
    let left = left.operands();
    let right = right.operands();
    has_same_operator
        && left.len() == right.len()
        && left.iter().zip(right).all(|(left, right)| is_same(left, right, &bound))
}
