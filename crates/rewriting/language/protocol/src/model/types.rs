//! Types, and the encoding of their values as integers.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_text::source::Span;

use super::{Arithmetic, Expr, ExprKind, Protocol, SortId, SymbolId};

/// The value `none`. It is less than every reference and every value of a sort.
pub const NONE: i64 = -1;

/// The greatest number of components of one declared type. It limits no value sort, whose components are numbers.
pub const MAX_COUNT: i64 = 1 << 30;

/// The end of a range that stands for infinity. Only computed numbers and symbolic parameters have such a range, and an
/// instance in which one of them could get this large is not built.
pub const UNBOUNDED: i64 = 1 << 61;

/// The maximum number of possible members of a [`Domain::Subset`].
pub const MAX_SUBSET: usize = 16;

/// The type of a variable or an expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Type {
    /// The values other than `none`.
    pub domain: Domain,
    /// Whether [`NONE`] is a value. Only references and sorts have it; other optional types are lowered to a flag.
    pub is_optional: bool,
}

/// A set of values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Domain {
    /// 0 for `false` and 1 for `true`.
    Bool,
    /// The integers between two inclusive bounds. The range is not empty, and an end can be [`UNBOUNDED`].
    Range {
        /// The least value.
        low: i64,
        /// The greatest value.
        high: i64,
    },
    /// The indices of some symbols, in ascending order. There is at least one.
    Enumeration(Arc<[i64]>),
    /// The indices of an instance's components of one type.
    Component(TypeId),
    /// Nonnegative integers, of which only equality and, for an ordered sort, the order matter.
    Sort(SortId),
    /// The sets of values of a finite type or a component type, as masks with one bit for each value in ascending order.
    /// Only the parameter of a step has this domain, and only [`ExprKind::Member`](super::ExprKind::Member) reads it.
    Subset(Arc<Type>),
    /// No value. The literal `none` has this domain.
    Empty,
}

impl From<Domain> for Type {
    fn from(domain: Domain) -> Self {
        Type { is_optional: domain == Domain::Empty, domain }
    }
}

impl Type {
    /// `bool`
    pub const BOOL: Type = Type { domain: Domain::Bool, is_optional: false };

    /// The range of all natural numbers.
    pub const NATURAL: Type = Type { domain: Domain::Range { low: 0, high: UNBOUNDED }, is_optional: false };

    /// Returns the type `low..high`.
    pub fn range(low: i64, high: i64) -> Type {
        Domain::Range { low, high }.into()
    }

    /// Returns the least and the greatest value, if the type is a range.
    pub fn ends(&self) -> Option<[i64; 2]> {
        if let Domain::Range { low, high } = self.domain { Some([low, high]) } else { None }
    }

    /// Whether the type is a range with an [`UNBOUNDED`] end.
    pub fn is_unbounded_range(&self) -> bool {
        self.ends().is_some_and(|[low, high]| low == -UNBOUNDED || high == UNBOUNDED)
    }

    /// Returns a range that contains all results of `operator`, for operands from ranges with these ends.
    pub fn of_results(operator: Arithmetic, left: [i64; 2], right: [i64; 2]) -> Type {
        // No finite summand brings an infinite end back into the finite range.
        let widened = |end: i64| if end.abs() == UNBOUNDED { 2 * i128::from(end) } else { i128::from(end) };

        // A range with an infinite end is always too wide to be enumerated.
        let mut low = i128::from(UNBOUNDED / 2);
        let mut high = -low;
        for (left, right) in left.map(widened).into_iter().cartesian_product(right.map(widened)) {
            let divisor = right.max(1);
            let [one, other] = match operator {
                Arithmetic::Add => [left + right; 2],
                Arithmetic::Subtract => [left - right; 2],
                Arithmetic::Multiply => [left * right; 2],
                // Such an end may stand for infinity, or for the size of any instance.
                Arithmetic::Divide if left.abs() >= i128::from(MAX_COUNT / 2) => [0, left],
                Arithmetic::Divide => [left.div_euclid(divisor); 2],
                Arithmetic::Modulo => [0, divisor - 1],
            };
            low = low.min(one).min(other);
            high = high.max(one).max(other);
        }
        Type::range(low.max((-UNBOUNDED).into()) as i64, high.min(UNBOUNDED.into()) as i64)
    }

    /// Whether every value of `other` is a value of this type.
    #[inline]
    pub fn includes(&self, other: &Type) -> bool {
        (self.is_optional || !other.is_optional)
            && match (&self.domain, &other.domain) {
                (Domain::Range { low, high }, Domain::Range { low: from, high: to }) => {
                    low <= from && to <= high
                }
                (Domain::Enumeration(included), Domain::Enumeration(values)) => {
                    values.iter().all(|value| included.binary_search(value).is_ok())
                }
                (domain, other) => domain == other || *other == Domain::Empty,
            }
    }

    /// Whether `value`, which has a compatible type, is a value of this type.
    #[inline]
    pub fn contains(&self, value: i64) -> bool {
        match &self.domain {
            Domain::Bool => matches!(value, 0 | 1),
            Domain::Subset(_) => true,
            Domain::Range { low, high } => (*low..=*high).contains(&value),
            Domain::Enumeration(values) => values.binary_search(&value).is_ok(),
            Domain::Component(_) | Domain::Sort(_) | Domain::Empty => value != NONE || self.is_optional,
        }
    }

    /// Returns the least type that includes both, or `None` if they are not compatible.
    pub fn join(&self, other: &Type) -> Option<Type> {
        let domain = match (&self.domain, &other.domain) {
            (Domain::Range { low, high }, Domain::Range { low: from, high: to }) => {
                Domain::Range { low: *low.min(from), high: *high.max(to) }
            }
            (Domain::Enumeration(values), Domain::Enumeration(other)) => {
                Domain::Enumeration(values.iter().merge(other.iter()).dedup().copied().collect())
            }
            (Domain::Empty, known @ (Domain::Component(_) | Domain::Sort(_)))
            | (known @ (Domain::Component(_) | Domain::Sort(_)), Domain::Empty) => known.clone(),
            (domain, other) if domain == other => domain.clone(),
            _ => return None,
        };
        Some(Type { domain, is_optional: self.is_optional || other.is_optional })
    }

    /// Returns the type of the members, if the values are subsets.
    pub fn member(&self) -> Option<&Type> {
        if let Domain::Subset(member) = &self.domain { Some(member) } else { None }
    }

    /// Returns the sort, if the type is opaque or ordered.
    pub fn sort(&self) -> Option<SortId> {
        if let Domain::Sort(sort) = self.domain { Some(sort) } else { None }
    }

    /// Returns the component type, if the values are references.
    pub fn component(&self) -> Option<TypeId> {
        if let Domain::Component(component) = self.domain { Some(component) } else { None }
    }
}

/// Returns the members of a [`Domain::Subset`], given all its `possible` members.
pub fn subset_members(mask: i64, possible: impl IntoIterator<Item = i64>) -> impl Iterator<Item = i64> {
    possible.into_iter().enumerate().filter(move |(bit, _)| mask >> bit & 1 == 1).map(|(_, value)| value)
}

impl Protocol {
    /// Returns the range of a count of the components of `ty`.
    pub fn count_type(&self, ty: TypeId) -> Type {
        if self.value_sort(ty).is_some() { Type::NATURAL } else { Type::range(0, MAX_COUNT) }
    }

    /// Returns the number of components of `ty`.
    pub fn size_of(&self, ty: TypeId, span: Span) -> Expr {
        Expr::new(ExprKind::Size(ty), self.count_type(ty), span)
    }

    /// Returns the type of the members of each parameter that is a set.
    pub fn chosen_subsets(&self) -> impl Iterator<Item = &Type> {
        self.actions
            .iter()
            .flat_map(|action| &action.parameters)
            .filter_map(|parameter| parameter.ty.member())
    }

    /// Returns the name of a value of an enumeration.
    pub fn symbol(&self, value: i64) -> &str {
        &self.symbols[SymbolId::new(value as usize)]
    }
}
