//! The arguments of the predicate (finite ranges, integers and Booleans), and how to print and parse them.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use itertools::Itertools;

use super::{Encoding, all_of, any_of};
use crate::writers::Ranges;

/// A part of the state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cell {
    name: String,
    kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// An integer.
    Integer,
    /// 0 or 1, as a Boolean.
    Boolean,
    /// A number below this bound, encoded one-hot. The constant 0 needs no Booleans.
    OneOf(usize),
}

/// The maximum number of values in a one-hot encoding, whose mutual exclusion constraint is quadratic. Larger
/// ranges use integers.
const MAX_BOOLEANS: usize = 16;
/// The maximum number of triples for which `choice` is one-hot.
const MAX_CHOICES: usize = 64;

/// A value in Z3's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Value {
    Boolean(bool),
    Integer(i64),
}

impl Cell {
    pub(super) fn integer(name: &str) -> Cell {
        Cell { name: name.to_owned(), kind: Kind::Integer }
    }

    pub(super) fn boolean(name: &str) -> Cell {
        Cell { name: name.to_owned(), kind: Kind::Boolean }
    }

    /// Creates a state variable with values in `0..count`.
    pub(super) fn finite(name: &str, count: usize, encoding: Encoding) -> Cell {
        Self::one_of(name, count, MAX_BOOLEANS, encoding)
    }

    /// Creates the variable that selects one of `count` triples.
    pub(super) fn choice(count: usize, encoding: Encoding) -> Cell {
        Self::one_of("choice", count, MAX_CHOICES, encoding)
    }

    fn one_of(name: &str, count: usize, most: usize, encoding: Encoding) -> Cell {
        let kind = match encoding {
            Encoding::OneHot if count <= 1 => Kind::OneOf(0),
            Encoding::OneHot if count <= most => Kind::OneOf(count),
            _ => Kind::Integer,
        };
        Cell { name: name.to_owned(), kind }
    }

    /// Its name.
    pub(super) fn name(&self) -> &str {
        &self.name
    }

    /// For a one-hot cell, returns the condition that exactly one Boolean is true. It uses the definitions of
    /// [`functions`].
    pub(super) fn is_one(&self) -> Option<String> {
        self.count().map(|count| format!("(one_of_{count} {})", self.variables().0.join(" ")))
    }

    /// For a one-hot cell, returns the condition that at most one Boolean is true. It uses the definitions of
    /// [`functions`].
    pub(super) fn is_at_most_one(&self) -> Option<String> {
        self.count().map(|count| format!("(at_most_one_of_{count} {})", self.variables().0.join(" ")))
    }

    /// Returns the number of Booleans, if the cell is one-hot.
    fn count(&self) -> Option<usize> {
        match self.kind {
            Kind::OneOf(count) if count > 0 => Some(count),
            _ => None,
        }
    }

    /// Returns the cell for the saved value.
    pub(super) fn saved(&self) -> Cell {
        Cell { name: format!("saved_{}", self.name), kind: self.kind }
    }

    /// Returns the cell for the value after a step.
    pub(super) fn next(&self) -> Cell {
        Cell { name: format!("next_{}", self.name), kind: self.kind }
    }

    /// Its variables and their sort.
    pub(super) fn variables(&self) -> (Vec<String>, &'static str) {
        match self.kind {
            Kind::Integer => (vec![self.name.clone()], "Int"),
            Kind::Boolean => (vec![self.name.clone()], "Bool"),
            Kind::OneOf(count) => ((0..count).map(|number| self.boolean_of(number)).collect(), "Bool"),
        }
    }

    /// Returns the Boolean that encodes `number`.
    fn boolean_of(&self, number: usize) -> String {
        format!("{}.{number}", self.name)
    }

    /// Encodes a number as one literal per variable.
    pub(super) fn literal(&self, number: i64) -> Vec<String> {
        match self.kind {
            Kind::Integer => vec![integer(number)],
            Kind::Boolean => vec![(number != 0).to_string()],
            Kind::OneOf(count) => (0..count).map(|index| (index as i64 == number).to_string()).collect(),
        }
    }

    /// Returns the condition that the cell equals `number`.
    pub(super) fn is(&self, number: usize) -> String {
        match self.kind {
            Kind::Integer => format!("(= {} {number})", self.name),
            Kind::Boolean if number == 0 => format!("(not {})", self.name),
            Kind::Boolean => self.name.clone(),
            Kind::OneOf(0) => (number == 0).to_string(),
            Kind::OneOf(_) => self.boolean_of(number),
        }
    }

    /// Prints that the cell equals `number`, for the legend.
    pub(super) fn equation(&self, number: usize) -> String {
        match self.count() {
            Some(_) => self.boolean_of(number),
            None => format!("{} = {number}", self.name),
        }
    }

    /// Like [`Cell::is`], but also requires all other Booleans to be false.
    pub(super) fn is_only(&self, number: usize) -> String {
        let Some(count) = self.count() else { return self.is(number) };
        let literal = |index: usize| {
            let name = self.boolean_of(index);
            if index == number { name } else { format!("(not {name})") }
        };
        all_of(&(0..count).map(literal).collect::<Vec<_>>())
    }

    /// Returns the condition that the cell has one of these values.
    pub(super) fn is_in(&self, values: &Ranges) -> String {
        if values.ranges.as_slice() == [values.whole] {
            return "true".to_owned();
        }
        let parts = values.ranges.iter().flat_map(|&(first, last)| match self.kind {
            _ if first == last => vec![self.is(first)],
            Kind::Integer if first == values.whole.0 => vec![format!("(<= {} {last})", self.name)],
            Kind::Integer if last == values.whole.1 => vec![format!("(>= {} {first})", self.name)],
            Kind::Integer => vec![format!("(<= {first} {} {last})", self.name)],
            _ => (first..=last).map(|number| self.is(number)).collect(),
        });
        any_of(&parts.collect::<Vec<_>>())
    }

    /// Returns the condition that the cell equals another of the same kind.
    pub(super) fn equals(&self, other: &Cell) -> String {
        let pairs = self.variables().0.into_iter().zip(other.variables().0);
        all_of(&pairs.map(|(left, other)| format!("(= {left} {other})")).collect::<Vec<_>>())
    }

    /// Reads the cell's value from the arguments of a fact.
    pub(super) fn read<'v>(&self, values: &mut impl Iterator<Item = &'v Value>) -> Option<i64> {
        match self.kind {
            Kind::Integer => match values.next()? {
                Value::Integer(number) => Some(*number),
                Value::Boolean(_) => None,
            },
            Kind::Boolean => match values.next()? {
                Value::Boolean(is_set) => Some(i64::from(*is_set)),
                Value::Integer(_) => None,
            },
            Kind::OneOf(0) => Some(0),
            Kind::OneOf(count) => {
                let mut found = None;
                for number in 0..count {
                    match (values.next()?, found) {
                        (Value::Boolean(false), _) => {}
                        (Value::Boolean(true), None) => found = Some(number as i64),
                        // Not a valid one-hot encoding.
                        _ => return None,
                    }
                }
                found
            }
        }
    }
}

/// Defines the functions for [`Cell::is_one`], and for [`Cell::is_at_most_one`] of `choice`.
pub(super) fn functions<'c>(cells: impl IntoIterator<Item = &'c Cell>, choice: &Cell) -> String {
    let counts: BTreeSet<usize> = cells.into_iter().filter_map(Cell::count).collect();
    let some = counts.into_iter().map(|count| ("one_of", count, true));
    let mut text = String::new();
    for (name, count, is_some) in some.chain(choice.count().map(|count| ("at_most_one_of", count, false))) {
        let names: Vec<String> = (0..count).map(|number| format!("b{number}")).collect();
        let pairs = names.iter().array_combinations();
        let pairs = pairs.map(|[one, other]| format!("(not (and {one} {other}))"));
        let parts: Vec<String> = is_some.then(|| any_of(&names)).into_iter().chain(pairs).collect();
        let bound = itertools::join(names.iter().map(|name| format!("({name} Bool)")), " ");
        let _ = writeln!(text, "(define-fun {name}_{count} ({bound}) Bool\n  {})", all_of(&parts));
    }
    text
}

/// An integer in SMT-LIB.
pub(super) fn integer(number: i64) -> String {
    if number < 0 { format!("(- {})", number.unsigned_abs()) } else { number.to_string() }
}

/// Parses the values up to the next `)`. Returns `None` if an argument is not a literal.
pub(super) fn values(text: &str) -> Option<Vec<Value>> {
    let mut found = Vec::new();
    let mut rest = text;
    loop {
        rest = rest.trim_start();
        if rest.starts_with(')') {
            return Some(found);
        }
        let is_negative = rest.starts_with("(- ");
        rest = rest.strip_prefix("(- ").unwrap_or(rest);
        let end = rest.find(|letter: char| letter == ')' || letter.is_whitespace())?;
        let (word, after) = rest.split_at(end);
        rest = if is_negative { after.strip_prefix(')')? } else { after };
        found.push(match word {
            "true" => Value::Boolean(true),
            "false" => Value::Boolean(false),
            number => {
                let sign = if is_negative { "-" } else { "" };
                Value::Integer(format!("{sign}{number}").parse().ok()?)
            }
        });
    }
}
