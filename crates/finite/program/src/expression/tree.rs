//! Integer expressions over any kind of atoms: the tree, constant folding and evaluation.
//!
//! A Boolean is an integer, 0 or 1. Arithmetic is exact: an expression that overflows or divides by zero has no
//! value. Folding preserves that, so it never drops an operand that evaluation would reach. All recursion is
//! bounded by the height of the tree.

use std::slice;

/// A strict binary operator. Division rounds toward zero, and the remainder has the dividend's sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Operator {
    /// `+`
    Add,
    /// `-`
    Subtract,
    /// `*`
    Multiply,
    /// `/`
    Divide,
    /// `%`
    Remainder,
    /// `==`
    Equal,
    /// `<`
    Less,
    /// `<=`
    LessOrEqual,
    /// `>`
    Greater,
    /// `>=`
    GreaterOrEqual,
}

impl Operator {
    /// Whether it is a comparison.
    pub fn is_condition(self) -> bool {
        !(self.divides() || matches!(self, Operator::Add | Operator::Subtract | Operator::Multiply))
    }

    /// Whether its right operand must not be 0.
    pub(crate) fn divides(self) -> bool {
        matches!(self, Operator::Divide | Operator::Remainder)
    }

    /// Its symbol in C.
    pub fn symbol(self) -> &'static str {
        match self {
            Operator::Add => "+",
            Operator::Subtract => "-",
            Operator::Multiply => "*",
            Operator::Divide => "/",
            Operator::Remainder => "%",
            Operator::Equal => "==",
            Operator::Less => "<",
            Operator::LessOrEqual => "<=",
            Operator::Greater => ">",
            Operator::GreaterOrEqual => ">=",
        }
    }

    /// Computes the result, or returns `None` if it is undefined.
    #[inline]
    pub(super) fn apply(self, left: i64, right: i64) -> Option<i64> {
        match self {
            Operator::Add => left.checked_add(right),
            Operator::Subtract => left.checked_sub(right),
            Operator::Multiply => left.checked_mul(right),
            Operator::Divide => left.checked_div(right),
            Operator::Remainder => left.checked_rem(right),
            Operator::Equal => Some(i64::from(left == right)),
            Operator::Less => Some(i64::from(left < right)),
            Operator::LessOrEqual => Some(i64::from(left <= right)),
            Operator::Greater => Some(i64::from(left > right)),
            Operator::GreaterOrEqual => Some(i64::from(left >= right)),
        }
    }
}

/// An expression over atoms of type `A`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Expr<A> {
    /// A number.
    Constant(i64),
    /// A value that the environment supplies.
    Atom(A),
    /// An expression that never has a value.
    Nothing,
    /// 1 if the operand is 0, and 0 otherwise.
    Not(Box<Self>),
    /// Arithmetic negation.
    Negate(Box<Self>),
    /// A computation or a comparison.
    Binary(Operator, Box<[Self; 2]>),
    /// A conjunction. Operands after a false one need no value.
    All(Box<[Self]>),
    /// A disjunction. Operands after a true one need no value.
    Any(Box<[Self]>),
    /// A condition and two branches. The branch that is not taken needs no value.
    If(Box<[Self; 3]>),
    /// A range check: the operand if it is within these bounds, and no value otherwise.
    Within(i64, i64, Box<Self>),
    /// The operand, which is known to be within these bounds wherever its value matters.
    Known(i64, i64, Box<Self>),
}

impl<A> Expr<A> {
    /// `true`
    pub const TRUE: Self = Expr::Constant(1);

    /// Whether this is the constant `true`.
    pub fn is_true(&self) -> bool {
        matches!(self, Expr::Constant(1))
    }

    /// The negation of a condition, whose value must be 0 or 1.
    #[must_use]
    pub fn negated(self) -> Self {
        match self {
            Expr::Not(inner) => *inner,
            other => Expr::Not(Box::new(other)).folded(),
        }
    }

    /// Applies an operator.
    pub fn binary(operator: Operator, left: Self, right: Self) -> Self {
        Expr::Binary(operator, Box::new([left, right])).folded()
    }

    /// An equation. An atom goes before a constant, since that form is evaluated fastest.
    pub fn same(left: Self, right: Self) -> Self {
        match (&left, &right) {
            (Expr::Constant(_), Expr::Atom(_)) => Expr::binary(Operator::Equal, right, left),
            _ => Expr::binary(Operator::Equal, left, right),
        }
    }

    /// A conjunction of conditions.
    pub fn all(operands: impl IntoIterator<Item = Self>) -> Self {
        Expr::junction(operands, 1, Expr::All)
    }

    /// A disjunction of conditions.
    pub fn any(operands: impl IntoIterator<Item = Self>) -> Self {
        Expr::junction(operands, 0, Expr::Any)
    }

    /// Drops the operands that are `neutral`, and those after any other constant.
    fn junction(
        operands: impl IntoIterator<Item = Self>,
        neutral: i64,
        join: fn(Box<[Self]>) -> Self,
    ) -> Self {
        let mut kept = Vec::new();
        for operand in operands {
            match operand {
                Expr::Constant(value) if value == neutral => {}
                Expr::Constant(_) => {
                    kept.push(operand);
                    break;
                }
                _ => kept.push(operand),
            }
        }
        if kept.len() > 1 { join(kept.into()) } else { kept.pop().unwrap_or(Expr::Constant(neutral)) }
    }

    /// Replaces an operation on constants by its result.
    #[must_use]
    pub fn folded(self) -> Self {
        let is_constant = |operand: &Self| matches!(operand, Expr::Constant(_));
        if matches!(self, Expr::Atom(_)) || !self.operands().iter().all(is_constant) {
            return self;
        }
        self.value(&mut |_| None).map_or(Expr::Nothing, Expr::Constant)
    }

    /// Replaces each atom by an expression, and folds the constants.
    pub fn substituted<B>(&self, image: &mut impl FnMut(&A) -> Expr<B>) -> Expr<B> {
        let mut operand = |operand: &Self| operand.substituted(image);
        match self {
            Expr::Constant(value) => Expr::Constant(*value),
            Expr::Atom(atom) => image(atom),
            Expr::Nothing => Expr::Nothing,
            Expr::Not(inner) => Expr::Not(Box::new(operand(inner))).folded(),
            Expr::Negate(inner) => Expr::Negate(Box::new(operand(inner))).folded(),
            Expr::Binary(operator, both) => Expr::binary(*operator, operand(&both[0]), operand(&both[1])),
            Expr::All(operands) => Expr::all(operands.iter().map(operand)),
            Expr::Any(operands) => Expr::any(operands.iter().map(operand)),
            Expr::If(parts) => Expr::If(Box::new(parts.each_ref().map(operand))).folded(),
            Expr::Within(low, high, inner) => Expr::Within(*low, *high, Box::new(operand(inner))).folded(),
            Expr::Known(low, high, inner) => Expr::Known(*low, *high, Box::new(operand(inner))).folded(),
        }
    }

    /// Whether it has a value in mathematical integers, whatever its atoms are.
    pub fn is_total(&self) -> bool {
        let is_partial = match self {
            Expr::Nothing | Expr::Within(..) => true,
            Expr::Binary(operator, _) => operator.divides(),
            _ => false,
        };
        !is_partial && self.operands().iter().all(Expr::is_total)
    }

    /// The direct subexpressions.
    pub fn operands(&self) -> &[Self] {
        match self {
            Expr::Constant(_) | Expr::Atom(_) | Expr::Nothing => &[],
            Expr::Not(inner) | Expr::Negate(inner) | Expr::Within(.., inner) | Expr::Known(.., inner) => {
                slice::from_ref(inner)
            }
            Expr::Binary(_, operands) => &operands[..],
            Expr::All(operands) | Expr::Any(operands) => operands,
            Expr::If(operands) => &operands[..],
        }
    }

    /// Calls `visit` on every atom, from left to right.
    pub fn atoms(&self, visit: &mut impl FnMut(&A)) {
        if let Expr::Atom(atom) = self {
            visit(atom);
        }
        for operand in self.operands() {
            operand.atoms(visit);
        }
    }

    /// Like [`Expr::atoms`], but `visit` may change them.
    pub(super) fn atoms_mut(&mut self, visit: &mut impl FnMut(&mut A)) {
        let operands = match self {
            Expr::Constant(_) | Expr::Nothing => return,
            Expr::Atom(atom) => return visit(atom),
            Expr::Not(inner) | Expr::Negate(inner) | Expr::Within(.., inner) | Expr::Known(.., inner) => {
                slice::from_mut(&mut **inner)
            }
            Expr::Binary(_, operands) => &mut operands[..],
            Expr::All(operands) | Expr::Any(operands) => operands,
            Expr::If(operands) => &mut operands[..],
        };
        for operand in operands {
            operand.atoms_mut(visit);
        }
    }

    /// Evaluates the expression, with `atom` for the values of atoms. Returns `None` if it has no value.
    ///
    /// The most frequent forms are inlined into the caller.
    #[inline]
    pub fn value(&self, atom: &mut impl FnMut(&A) -> Option<i64>) -> Option<i64> {
        match self {
            Expr::Constant(value) => Some(*value),
            Expr::Atom(one) => atom(one),
            Expr::Binary(Operator::Equal, operands) => match &**operands {
                [Expr::Atom(one), Expr::Constant(value)] => Some(i64::from(atom(one)? == *value)),
                _ => self.computed(atom),
            },
            _ => self.computed(atom),
        }
    }

    fn computed(&self, atom: &mut impl FnMut(&A) -> Option<i64>) -> Option<i64> {
        match self {
            Expr::Constant(_) | Expr::Atom(_) => self.value(atom),
            Expr::Nothing => None,
            Expr::Not(inner) => Some(i64::from(inner.value(atom)? == 0)),
            Expr::Negate(inner) => inner.value(atom)?.checked_neg(),
            Expr::Binary(operator, both) => operator.apply(both[0].value(atom)?, both[1].value(atom)?),
            Expr::All(operands) | Expr::Any(operands) => {
                let decisive = matches!(self, Expr::Any(_));
                for operand in operands {
                    if (operand.value(atom)? != 0) == decisive {
                        return Some(i64::from(decisive));
                    }
                }
                Some(i64::from(!decisive))
            }
            Expr::If(parts) => parts[if parts[0].value(atom)? != 0 { 1 } else { 2 }].value(atom),
            Expr::Within(low, high, inner) => inner.value(atom).filter(|value| low <= value && value <= high),
            Expr::Known(.., inner) => inner.value(atom),
        }
    }
}
