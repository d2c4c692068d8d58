//! The types of a model, and the values that they have in a small instance.

use paramcheck_base::define_index;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{self as source, Domain, SortId};
use paramcheck_rewriting_rules::bounds::ValueKind;
use paramcheck_rewriting_rules::component::TypeId;

use super::{Model, State, size_position};

define_index! {
    /// A type of a [`Model`].
    pub(crate) struct TypeRef;
}

/// A value. A component is its position among those of its type.
pub(crate) type Value = i32;

/// The value `none`.
pub(crate) const NONE: Value = -1;

/// The greatest magnitude of a stored value.
pub(crate) const MAX_VALUE: Value = 120;

/// The value of a term that has a runtime error. No type contains it.
pub(crate) const UNDEFINED: Value = i8::MIN as Value;

/// The greatest number of values of a range that are all tried.
const MAX_LISTED: i64 = 13;

/// The number of values that are tried for a larger range and for an ordered type, and that for an opaque type.
const ORDERED_VALUES: Value = 5;
const OPAQUE_VALUES: Value = 3;

/// The kind of the values of a type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Bool,
    Enumeration,
    /// A range of which all values are tried.
    SmallRange,
    LargeRange,
    Component(TypeId),
    Natural(TypeId),
    Integer(TypeId),
    Opaque,
    Ordered,
    /// The sets of values of another type, as masks.
    Subset(TypeRef),
    /// The type of `none`.
    Empty,
}

/// A class of types whose values can be equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Sort {
    Bool,
    Enumeration,
    Range,
    Component(TypeId),
    Values(SortId),
    Other,
}

/// A type.
pub(crate) struct Type {
    pub(crate) declared: source::Type,
    pub(crate) kind: Kind,
    pub(crate) sort: Sort,
    /// The same type without `none`.
    pub(crate) plain: TypeRef,
    least: Value,
    greatest: Value,
    /// The values that are tried, unless they depend on the instance.
    pub(crate) listed: Vec<Value>,
}

/// The values of a type in one state.
#[derive(Clone, Copy)]
pub(crate) enum Values<'a> {
    Listed(&'a [Value]),
    Consecutive { first: Value, end: Value },
}

impl<'a> Values<'a> {
    pub(crate) fn len(self) -> usize {
        match self {
            Values::Listed(values) => values.len(),
            Values::Consecutive { first, end } => (end - first) as usize,
        }
    }

    pub(crate) fn get(self, position: usize) -> Value {
        match self {
            Values::Listed(values) => values[position],
            Values::Consecutive { first, .. } => first + position as Value,
        }
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = Value> + Clone + 'a {
        (0..self.len()).map(move |position| self.get(position))
    }
}

impl Type {
    #[inline]
    pub(crate) fn contains(&self, value: Value) -> bool {
        (self.least..=self.greatest).contains(&value)
            && (self.kind != Kind::Enumeration || self.listed.contains(&value))
    }

    /// Whether a literal can list its values.
    pub(crate) fn is_finite(&self) -> bool {
        matches!(self.kind, Kind::Bool | Kind::Enumeration | Kind::SmallRange)
    }

    /// Whether `<` compares its values.
    pub(crate) fn is_ordered(&self) -> bool {
        self.is_unbounded() || matches!(self.kind, Kind::SmallRange | Kind::LargeRange | Kind::Ordered)
    }

    pub(crate) fn is_unbounded(&self) -> bool {
        matches!(self.kind, Kind::Natural(_) | Kind::Integer(_))
    }

    /// Whether a lemma may bind a name of the type.
    pub(crate) fn can_be_bound(&self) -> bool {
        self.declared.component().is_some() && !matches!(self.kind, Kind::Integer(_))
    }
}

impl Model<'_> {
    /// Returns the type `bool`.
    pub(crate) fn truth_type(&self) -> TypeRef {
        TypeRef::new(0)
    }

    /// Returns the type that stands for one of the protocol.
    pub(crate) fn type_of(&mut self, declared: &source::Type) -> TypeRef {
        if let Some(known) = self.types.iter().position(|ty| ty.declared == *declared) {
            return TypeRef::new(known);
        }

        let without_none = source::Type::from(declared.domain.clone());
        let plain = (without_none != *declared).then(|| self.type_of(&without_none));
        let (kind, sort) = self.classify(&declared.domain);

        let first = if declared.is_optional { NONE } else { 0 };
        let clamped = |end: i64| end.clamp((-MAX_VALUE).into(), Value::MAX.into()) as Value;
        let [least, greatest] = match kind {
            Kind::Integer(_) => [-MAX_VALUE, Value::MAX],
            _ => declared.ends().map_or([first, Value::MAX], |ends| ends.map(clamped)),
        };
        let listed = match (&declared.domain, kind) {
            (Domain::Enumeration(values), _) => values.iter().map(|value| *value as Value).collect(),
            (_, Kind::Bool) => vec![0, 1],
            (_, Kind::SmallRange) => (least..=greatest).collect(),
            (_, Kind::LargeRange) => {
                (least.max(-2).min(greatest)..=greatest).take(ORDERED_VALUES as usize).collect()
            }
            (_, Kind::Ordered) => (first..ORDERED_VALUES).collect(),
            (_, Kind::Opaque) => (first..OPAQUE_VALUES).collect(),
            (_, Kind::Empty) => vec![NONE],
            _ => Vec::new(),
        };

        let plain = plain.unwrap_or(TypeRef::new(self.types.len()));
        self.types.push(Type { declared: declared.clone(), kind, sort, plain, least, greatest, listed })
    }

    fn classify(&mut self, domain: &Domain) -> (Kind, Sort) {
        match *domain {
            Domain::Bool => (Kind::Bool, Sort::Bool),
            Domain::Enumeration(_) => (Kind::Enumeration, Sort::Enumeration),
            Domain::Range { low, high } if high - low < MAX_LISTED => (Kind::SmallRange, Sort::Range),
            Domain::Range { .. } => (Kind::LargeRange, Sort::Range),
            Domain::Component(ty) => {
                let kind = match self.protocol.value_sort(ty).map(|values| values.kind) {
                    None => Kind::Component(ty),
                    Some(ValueKind::Natural) => Kind::Natural(ty),
                    Some(ValueKind::Integer) => Kind::Integer(ty),
                    Some(ValueKind::Opaque) => Kind::Opaque,
                };
                (kind, Sort::Component(ty))
            }
            Domain::Sort(sort) if self.protocol.sorts[sort].is_ordered => (Kind::Ordered, Sort::Values(sort)),
            Domain::Sort(sort) => (Kind::Opaque, Sort::Values(sort)),
            Domain::Subset(ref member) => (Kind::Subset(self.type_of(member)), Sort::Other),
            Domain::Empty => (Kind::Empty, Sort::Other),
        }
    }

    /// Returns the values over which a quantifier ranges in `state`.
    #[inline]
    pub(crate) fn values(&self, ty: TypeRef, state: &State) -> Values<'_> {
        self.values_with(ty, state, 1)
    }

    /// Like [`Model::values`], without the limit of a type of numbers.
    pub(crate) fn stored_values(&self, ty: TypeRef, state: &State) -> Values<'_> {
        self.values_with(ty, state, 0)
    }

    /// Returns the values of a type, with this many `further` numbers beyond those that can be stored.
    #[inline]
    fn values_with(&self, ty: TypeRef, state: &State, further: Value) -> Values<'_> {
        let ty = &self.types[ty];
        let size = |ty: TypeId| Value::from(state[size_position(ty)]);
        match ty.kind {
            Kind::Component(own) => Values::Consecutive { first: ty.least, end: size(own) },
            Kind::Natural(own) => Values::Consecutive { first: ty.least, end: size(own) + further },
            Kind::Integer(own) => {
                Values::Consecutive { first: 1 - size(own) - further, end: size(own) + further }
            }
            Kind::Subset(member) => {
                Values::Consecutive { first: 0, end: 1 << self.values(member, state).len() }
            }
            _ => Values::Listed(&ty.listed),
        }
    }

    /// Whether a set that is given as a `mask` has a `value` of the type `member`.
    pub(crate) fn is_member(&self, member: TypeRef, state: &State, mask: Value, value: Value) -> bool {
        let position = self.values(member, state).iter().position(|other| other == value);
        position.is_some_and(|position| mask >> position & 1 == 1)
    }
}
