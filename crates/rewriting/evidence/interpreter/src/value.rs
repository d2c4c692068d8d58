//! Values and types. A new kind of value needs a variant of each, and a case in the functions here.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use crate::architecture::Architecture;
use crate::{Halt, Outcome, TOO_LARGE};

/// The maximum number of alternatives in one choice.
pub(crate) const MAX_CHOICES: usize = 4_096;

/// The maximum number of values, or of combinations of values, that are listed.
pub(crate) const MAX_LISTED: usize = 1 << 17;

/// The distance of a new least or greatest value of a sort from those in use.
const GAP: i64 = 1 << 32;

/// The number of values beyond a bound that stand for all the remaining values of an infinite type.
pub(crate) const MARGIN: i64 = 2;

/// The type of lengths and positions.
pub(crate) const NAT: &str = "nat";

/// A value. Integers and ordered values compare as in the language, with `none` first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Value<'a> {
    None,
    Bool(bool),
    Integer(i64),
    /// A state, or a value of an enumeration.
    Symbol(&'a str),
    /// A component, by its position in document order.
    Component(usize),
    /// An opaque or ordered value. Only the comparison of its number with others matters.
    Data(Sort<'a>, i64),
    Record(BTreeMap<&'a str, Value<'a>>),
    /// The name of a variant, and its fields.
    Variant(&'a str, BTreeMap<&'a str, Value<'a>>),
    Set(BTreeSet<Value<'a>>),
    Sequence(Vec<Value<'a>>),
    /// A value of an opaque type that the instance bounds. Unlike [`Value::Data`], it is never renamed.
    Opaque(&'a str, i64),
}

/// An opaque or ordered type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Sort<'a> {
    pub(crate) name: &'a str,
    pub(crate) is_ordered: bool,
}

/// A type, without aliases.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Type<'a> {
    Bool,
    Range(i64, i64),
    Enumeration(Vec<&'a str>),
    Component(&'a str),
    Data(Sort<'a>),
    Optional(Box<Type<'a>>),
    /// The fields, in the order of their declaration.
    Record(Vec<(&'a str, Type<'a>)>),
    /// Some variants, each with the record of its fields.
    Variants(Vec<(&'a str, Type<'a>)>),
    Set(Box<Type<'a>>),
    Sequence(Box<Type<'a>>),
    /// The natural numbers, under this name.
    Natural(&'a str),
    /// The integers, under this name.
    Integer(&'a str),
}

/// The values that an enumeration lists.
#[derive(Clone, Copy)]
pub(crate) struct Universe<'a, 'u> {
    pub(crate) architecture: &'u Architecture<'a>,
    /// The number of values beyond each bound.
    pub(crate) margin: i64,
}

impl<'a> Architecture<'a> {
    /// Returns the values of this instance, and `margin` more of each type that it bounds.
    pub(crate) fn universe(&self, margin: i64) -> Universe<'a, '_> {
        Universe { architecture: self, margin }
    }

    /// Whether all numbers, lengths and opaque values in a value of `ty` are within the bounds.
    pub(crate) fn fits(&self, ty: &Type<'a>, value: &Value<'a>) -> bool {
        match (ty, value) {
            (Type::Natural(name), Value::Integer(number)) | (_, Value::Opaque(name, number)) => {
                *number < self.capacities[name]
            }
            (Type::Integer(name), Value::Integer(number)) => {
                number.saturating_abs() <= self.capacities[name] / 2
            }
            (Type::Record(types), Value::Record(fields)) => {
                types.iter().all(|(name, ty)| self.fits(ty, &fields[name]))
            }
            (_, Value::Variant(name, fields)) if let Some(record) = ty.variant(name) => {
                self.fits(record, &Value::Record(fields.clone()))
            }
            (Type::Optional(content), _) => self.fits(content, value),
            (Type::Set(ty), Value::Set(members)) => members.iter().all(|member| self.fits(ty, member)),
            (Type::Sequence(ty), Value::Sequence(elements)) => {
                (elements.len() as i64) < self.capacities[NAT]
                    && elements.iter().all(|element| self.fits(ty, element))
            }
            _ => true,
        }
    }
}

impl<'a> Value<'a> {
    /// Returns a value of an enumeration, or a state. A type with the symbol `none` is never optional, so that word always
    /// has the same value.
    pub(crate) fn symbol(name: &'a str) -> Self {
        if name == "none" { Value::None } else { Value::Symbol(name) }
    }

    /// Returns the variant `name` that has the fields of this record.
    pub(crate) fn into_variant(self, name: &'a str) -> Self {
        let Value::Record(fields) = self else { unreachable!("the fields of a variant form a record") };
        Value::Variant(name, fields)
    }

    /// Returns the error for a value that is used as if it had another type. For `none`, that is a runtime error.
    pub(crate) fn misused(&self, expected: &str) -> Halt {
        match self {
            Value::None => Halt::Fault,
            _ => Halt::Undefined(format!("the value {self:?} as {expected}")),
        }
    }

    pub(crate) fn truth(self) -> Outcome<bool> {
        if let Value::Bool(truth) = self { Ok(truth) } else { Err(self.misused("a condition")) }
    }

    pub(crate) fn integer(self) -> Outcome<i64> {
        if let Value::Integer(number) = self { Ok(number) } else { Err(self.misused("a number")) }
    }

    pub(crate) fn members(self) -> Outcome<BTreeSet<Value<'a>>> {
        if let Value::Set(members) = self { Ok(members) } else { Err(self.misused("a set")) }
    }

    /// Returns the elements of a sequence, or the members of a set.
    pub(crate) fn elements(self) -> Outcome<Vec<Value<'a>>> {
        if let Value::Sequence(elements) = self { Ok(elements) } else { self.members().map(Vec::from_iter) }
    }

    /// Returns this number as a position in a sequence of this `length`. Any other number is a runtime error.
    pub(crate) fn position(self, length: usize) -> Outcome<usize> {
        usize::try_from(self.integer()?).ok().filter(|position| *position < length).ok_or(Halt::Fault)
    }

    /// Returns the component that a reference denotes. Following `none` is a runtime error.
    pub(crate) fn component(&self) -> Outcome<usize> {
        match self {
            Value::Component(component) => Ok(*component),
            other => Err(other.misused("a component")),
        }
    }

    /// Calls `each` on the opaque and ordered values in this one.
    fn visit_data(&mut self, each: &mut dyn FnMut(Sort<'a>, &mut i64)) {
        match self {
            Value::Data(sort, number) => each(*sort, number),
            Value::Record(fields) | Value::Variant(_, fields) => {
                fields.values_mut().for_each(|field| field.visit_data(each))
            }
            Value::Sequence(elements) => elements.iter_mut().for_each(|element| element.visit_data(each)),
            // The instance bounds every opaque type that occurs in a member.
            Value::Set(_) | Value::Opaque(..) => {}
            Value::None | Value::Bool(_) | Value::Integer(_) | Value::Symbol(_) | Value::Component(_) => {}
        }
    }
}

/// Renames the opaque values by their first occurrence, and the ordered values by their rank.
pub(crate) fn canonical(mut values: Vec<Value<'_>>) -> Vec<Value<'_>> {
    let mut used = Vec::new();
    for value in &mut values {
        value.visit_data(&mut |sort, number| {
            if !used.contains(&(sort, *number)) {
                used.push((sort, *number));
            }
        });
    }
    used.sort_by_key(|(sort, number)| (*sort, sort.is_ordered.then_some(*number)));

    for value in &mut values {
        value.visit_data(&mut |sort, number| {
            let of_sort = used.iter().filter(|(other, _)| *other == sort);
            *number = of_sort.take_while(|(_, other)| other != number).count() as i64;
        });
    }
    values
}

impl<'a> Type<'a> {
    /// Returns the type without its `?`.
    pub(crate) fn content(&self) -> &Type<'a> {
        if let Type::Optional(content) = self { content } else { self }
    }

    /// Returns the record of the fields of a variant, if the type has it.
    pub(crate) fn variant(&self, name: &str) -> Option<&Type<'a>> {
        let Type::Variants(all) = self else { return None };
        all.iter().find(|(known, _)| *known == name).map(|(_, record)| record)
    }

    /// Whether some field with this name, at any depth, holds a set.
    pub(crate) fn has_set_in(&self, name: &str) -> bool {
        let Type::Record(fields) = self.content() else { return false };
        fields.iter().any(|(field, ty)| *field == name && ty.has_set() || ty.has_set_in(name))
    }

    pub(crate) fn has_set(&self) -> bool {
        match self.content() {
            Type::Record(fields) => fields.iter().any(|(_, ty)| ty.has_set()),
            other => matches!(other, Type::Set(_)),
        }
    }

    /// Whether a value of a compatible type is a value of this type.
    pub(crate) fn contains(&self, value: &Value<'a>) -> bool {
        match self {
            Type::Bool => matches!(value, Value::Bool(_)),
            Type::Range(low, high) => {
                matches!(value, Value::Integer(number) if (low..=high).contains(&number))
            }
            Type::Enumeration(names) => names.iter().any(|name| *value == Value::symbol(name)),
            Type::Component(_) => matches!(value, Value::Component(_)),
            Type::Data(sort) => {
                matches!(value, Value::Data(Sort { name, .. }, _) | Value::Opaque(name, _) if *name == sort.name)
            }
            Type::Natural(_) => matches!(value, Value::Integer(0..)),
            Type::Integer(_) => matches!(value, Value::Integer(_)),
            Type::Sequence(ty) => {
                let Value::Sequence(elements) = value else { return false };
                elements.iter().all(|element| ty.contains(element))
            }
            Type::Optional(inner) => *value == Value::None || inner.contains(value),
            Type::Record(fields) => {
                let Value::Record(values) = value else { return false };
                fields.iter().all(|(name, ty)| values.get(name).is_some_and(|field| ty.contains(field)))
            }
            Type::Variants(_) => {
                let Value::Variant(name, fields) = value else { return false };
                self.variant(name).is_some_and(|record| record.contains(&Value::Record(fields.clone())))
            }
            Type::Set(ty) => {
                let Value::Set(members) = value else { return false };
                members.iter().all(|member| ty.contains(member))
            }
        }
    }

    /// Returns all values of the type, up to a renaming of opaque and ordered values that preserves those in `known`.
    pub(crate) fn values(
        &self,
        universe: Universe<'a, '_>,
        known: &[&[Value<'a>]],
    ) -> Outcome<Vec<Value<'a>>> {
        let Universe { architecture, margin } = universe;
        match self {
            Type::Bool => Ok(vec![Value::Bool(false), Value::Bool(true)]),
            Type::Range(low, high) => limited((*low..=*high).map(Value::Integer)),
            Type::Enumeration(names) => limited(names.iter().copied().map(Value::symbol)),
            Type::Component(name) => limited(architecture.of_type(name).map(Value::Component)),
            Type::Data(sort) => match architecture.capacities.get(sort.name) {
                Some(capacity) => {
                    limited((0..capacity + margin).map(|number| Value::Opaque(sort.name, number)))
                }
                None => sort.values(known),
            },
            Type::Natural(name) => limited((0..architecture.capacities[name] + margin).map(Value::Integer)),
            Type::Integer(name) => {
                let greatest = architecture.capacities[name] / 2 + margin;
                limited((-greatest..=greatest).map(Value::Integer))
            }
            Type::Sequence(_) => Err(Halt::Undefined("the choice of a sequence".to_owned())),
            Type::Optional(inner) => limited([Value::None].into_iter().chain(inner.values(universe, known)?)),
            Type::Record(fields) => {
                let names = fields.iter().map(|(name, _)| *name);
                let rows = tuples(fields.iter().map(|(_, ty)| ty), universe, known)?;
                limited(rows.into_iter().map(|row| Value::Record(names.clone().zip(row).collect())))
            }
            Type::Variants(all) => {
                let mut values = Vec::new();
                for (name, record) in all {
                    values.extend(
                        record.values(universe, known)?.into_iter().map(|fields| fields.into_variant(name)),
                    );
                }
                limited(values.into_iter())
            }
            Type::Set(member) => {
                let subsets = member.values(universe, known)?.into_iter().powerset();
                limited(subsets.map(|members| Value::Set(members.into_iter().collect())))
            }
        }
    }
}

impl<'a> Sort<'a> {
    /// Returns the values in `known`, and a new one for each way in which a value can compare with them.
    fn values(self, known: &[&[Value<'a>]]) -> Outcome<Vec<Value<'a>>> {
        let mut used = BTreeSet::new();
        for mut value in known.concat() {
            value.visit_data(&mut |sort, number| used.extend((sort == self).then_some(*number)));
        }

        let mut fresh = vec![used.last().map_or(0, |greatest| greatest + GAP)];
        if self.is_ordered {
            fresh.extend(used.first().map(|least| least - GAP));
            fresh.extend(used.iter().tuple_windows().map(|(low, high)| low.midpoint(*high)));
        }
        if fresh.iter().any(|number| used.contains(number)) {
            return Err(TOO_LARGE);
        }
        limited(used.into_iter().chain(fresh).map(|number| Value::Data(self, number)))
    }
}

/// Returns every way to choose one of the [values](Type::values) of each type.
pub(crate) fn tuples<'a: 't, 't>(
    types: impl IntoIterator<Item = &'t Type<'a>>,
    universe: Universe<'a, '_>,
    known: &[&[Value<'a>]],
) -> Outcome<Vec<Vec<Value<'a>>>> {
    let mut rows = vec![Vec::new()];
    for ty in types {
        rows = extended(rows, |row| ty.values(universe, &[known, &[row]].concat()))?;
    }
    Ok(rows)
}

/// Extends each row by each of its `options`.
pub(crate) fn extended<T: Clone>(
    rows: Vec<Vec<T>>,
    mut options: impl FnMut(&[T]) -> Outcome<Vec<T>>,
) -> Outcome<Vec<Vec<T>>> {
    let mut longer = Vec::new();
    for row in rows {
        for option in options(&row)? {
            longer.push([&row[..], &[option]].concat());
        }
        if longer.len() > MAX_LISTED {
            return Err(TOO_LARGE);
        }
    }
    Ok(longer)
}

/// Collects at most [`MAX_LISTED`] items.
pub(crate) fn limited<T>(items: impl Iterator<Item = T>) -> Outcome<Vec<T>> {
    if items.size_hint().0 > MAX_LISTED {
        return Err(TOO_LARGE);
    }
    let items = items.take(MAX_LISTED + 1).collect_vec();
    if items.len() > MAX_LISTED { Err(TOO_LARGE) } else { Ok(items) }
}
