//! The values of one agent as a reader sees them: whole records, and arrays without repetition.
//!
//! A state has one variable for each field of each element. Its place shows the structure, as `log`, `2` and `term`.

use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;
use paramcheck_interface::Selector;

/// The minimum number of equal elements of an array that are written as one.
const MIN_FOLDED: usize = 2;

/// A variable, an array element or a field, with its value.
#[derive(Clone, Debug)]
pub struct Binding {
    /// The name; empty for a control state.
    pub name: String,
    /// The variable, its indices and its fields. It may be empty for a plain variable.
    pub place: Vec<Selector>,
    /// `=`, or else `+=` or `-=` if the value lists the members that a set has gained or lost.
    pub operator: &'static str,
    /// The value, in the model's syntax.
    pub value: String,
    /// Whether the value differs from that in an earlier state, which the caller chooses.
    pub is_changed: bool,
}

impl Binding {
    /// Whether this is an array element that still has its earlier value.
    pub fn is_unchanged_element(&self) -> bool {
        !self.is_changed && self.array().is_some()
    }

    /// Returns the name of the array, if this is one of its elements.
    fn array(&self) -> Option<&str> {
        match &self.place[..] {
            [Selector::Name(array), Selector::Index(_), ..] => Some(array),
            _ => None,
        }
    }

    /// Turns a field into a binding inside its record, and returns the place of that record.
    fn take_record(&mut self) -> Option<Vec<Selector>> {
        let indices = self.place.iter().skip(1).position(|selector| matches!(selector, Selector::Name(_)))?;
        let record = self.place.drain(..=indices).collect();
        self.name = place_name(&self.place);
        Some(record)
    }
}

/// Formats a place, as in `log[2].term` or `sent[a, b]`.
fn place_name(place: &[Selector]) -> String {
    let mut name = String::new();
    let are_indices =
        |left: &Selector, right: &Selector| matches!((left, right), (Selector::Index(_), Selector::Index(_)));
    for part in place.chunk_by(are_indices) {
        match &part[0] {
            Selector::Name(variable) if name.is_empty() => name += variable,
            Selector::Name(field) => name += &format!(".{field}"),
            Selector::Index(_) => name += &format!("[{}]", part.iter().format(", ")),
        }
    }
    name
}

impl fmt::Display for Binding {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name.as_str() {
            "" => formatter.write_str(&self.value),
            name => write!(formatter, "{name} {} {}", self.operator, self.value),
        }
    }
}

/// Replaces the fields of each record by one binding, at the position of its first field.
pub fn join_records(bindings: Vec<Binding>) -> Vec<Binding> {
    let mut joined = Vec::new();
    let mut records: BTreeMap<String, Vec<Binding>> = BTreeMap::new();
    for mut binding in bindings {
        let Some(place) = binding.take_record() else {
            joined.push(binding);
            continue;
        };
        let name = place_name(&place);
        let fields = records.entry(name.clone()).or_default();
        if fields.is_empty() {
            joined.push(Binding { name, place, ..binding.clone() });
        }
        fields.push(binding);
    }

    for binding in &mut joined {
        let Some(fields) = records.remove(&binding.name).map(join_records) else { continue };
        let mut texts = fields.iter().map(|field| format!("{}: {}", field.name, field.value));
        binding.value = format!("{{{}}}", texts.join(", "));
        binding.is_changed = fields.iter().any(|field| field.is_changed);
    }
    joined
}

/// Writes the value of most elements of an array once: `all seen[..] = false`, or `other seen[..] = false` after the
/// exceptions. The arrays must be complete.
pub(super) fn fold_arrays(bindings: &[Binding]) -> Vec<Binding> {
    let mut folded = Vec::new();
    for elements in bindings.chunk_by(|first, second| first.array() == second.array()) {
        let counts = elements.iter().counts_by(|element| &element.value);
        let majority = MIN_FOLDED.max(elements.len() / 2 + 1);
        let common = elements.iter().find(|element| counts[&element.value] >= majority);
        let (Some(array), Some(common)) = (elements[0].array(), common) else {
            folded.extend_from_slice(elements);
            continue;
        };

        folded.extend(elements.iter().filter(|element| element.value != common.value).cloned());
        let quantifier = if counts.len() == 1 { "all" } else { "other" };
        folded.push(Binding { name: format!("{quantifier} {array}[..]"), ..common.clone() });
    }
    folded
}
