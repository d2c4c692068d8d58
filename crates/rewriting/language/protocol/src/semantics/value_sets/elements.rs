//! The sets of values of all elements of one variable, which may be infinitely many.

use std::collections::BTreeMap;

use super::values::Values;

/// A tree with one level for the owner, if there is one, and one for each index.
#[derive(Clone, Debug)]
pub(super) enum Elements {
    /// The set of one element, or that of each of several.
    Leaf(Values),
    /// The elements with some values of the next operand, and those with any other value.
    Branch { listed: BTreeMap<i64, Elements>, others: Box<Elements> },
}

impl Elements {
    /// Gives the same `values` to all elements of a variable with this number of operands.
    pub(super) fn uniform(operands: usize, values: Values) -> Elements {
        let mut elements = Elements::Leaf(values);
        for _ in 0..operands {
            elements = Elements::Branch { listed: BTreeMap::new(), others: elements.into() };
        }
        elements
    }

    /// Calls `each` with the set of every element that `operands` may select.
    pub(super) fn visit(&self, operands: &[Values], each: &mut impl FnMut(&Values)) {
        let (listed, others) = match self {
            Elements::Leaf(values) => return each(values),
            Elements::Branch { listed, others } => (listed, others),
        };

        match &operands[0] {
            Values::Listed(keys) => {
                for key in keys {
                    listed.get(key).unwrap_or(others).visit(&operands[1..], each);
                }
            }
            Values::Between(low, high) => {
                for (_, elements) in listed.range(low..=high) {
                    elements.visit(&operands[1..], each);
                }
                others.visit(&operands[1..], each);
            }
        }
    }

    /// Whether the set of each element includes that in `other`, which is about the same variable.
    pub(super) fn include(&self, other: &Elements) -> bool {
        match (self, other) {
            (Elements::Leaf(values), Elements::Leaf(other)) => values.includes(other),
            (Elements::Branch { listed, others }, Elements::Branch { listed: inner, others: rest }) => {
                let includes =
                    |key| listed.get(key).unwrap_or(others).include(inner.get(key).unwrap_or(rest));
                others.include(rest) && listed.keys().chain(inner.keys()).all(includes)
            }
            _ => unreachable!("both have the same number of operands"),
        }
    }

    /// Like [`Elements::visit`], for changing the sets. An element that `operands` lists gets a set of its own.
    pub(super) fn change(&mut self, operands: &[Values], each: &mut impl FnMut(&mut Values)) {
        let (listed, others) = match self {
            Elements::Leaf(values) => return each(values),
            Elements::Branch { listed, others } => (listed, others),
        };

        match &operands[0] {
            Values::Listed(keys) => {
                for key in keys {
                    listed.entry(*key).or_insert_with(|| (**others).clone()).change(&operands[1..], each);
                }
            }
            Values::Between(low, high) => {
                for (_, elements) in listed.range_mut(low..=high) {
                    elements.change(&operands[1..], each);
                }
                others.change(&operands[1..], each);
            }
        }
    }
}
