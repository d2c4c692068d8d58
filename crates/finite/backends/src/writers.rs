//! Writers of sequential programs in the input languages of verifiers, and their shared code.
//!
//! The input is a `Program` (a structure, a property and a scheduler). The Spin and NuSMV writers also
//! accept an instance with all its error conditions and a [`Legend`]. The output is linear in the size of the
//! structure, and has the semantics of [`evolution`](paramcheck_program::evolution): between steps, it is in a state of
//! the structure with no enabled start or join triple.
//!
//! All writers share the printer of expressions (`notation`), guards and connectives (`condition`), the
//! locations of offers (`offers`, [`Ranges`]), the state that a property reads ([`Needs`]), and descriptions
//! for comments. Spin and NuSMV also share the order of evaluation (`plan`) and their names (`terms`).

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_program::expression::bounds::{BOOLEAN, Bounds, hull};
use paramcheck_program::expression::{Variable, VariableId};
use paramcheck_program::notation::Syntax;
use paramcheck_program::query::{Condition, Query};
use paramcheck_program::triple::{Action, CounterId, LocationId, Structure, Triple, TripleId};
use paramcheck_text::names::Names;

pub mod c;
pub mod chc;
mod condition;
mod offers;
pub(crate) mod plan;
pub mod promela;
pub mod smv;
mod terms;

/// The maximum number of values that a generated program lists.
const MAX_LISTED: usize = 1 << 20;

/// The reason why a program cannot be written.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotWritable {
    /// A number may be too large.
    #[error("an expression of triple {} may overflow 64 bits", .0.index())]
    Overflow(TripleId),
    /// A number may be too large for the target.
    #[error("numbers may overflow 32 bits")]
    Narrow,
    /// The target lists the initial values of a variable.
    #[error("a variable has more than {MAX_LISTED} initial values")]
    InitialValues,
    /// Spin's fairness applies only to processes.
    #[error("Spin does not support fairness between agents within one process")]
    OneProcess,
    /// A number in a condition may be too large.
    #[error("a number in a condition may overflow 64 bits")]
    Sum,
    /// The encoding as a termination problem cannot express fairness.
    #[error("a termination check cannot express fairness; use the lasso encoding instead")]
    Fairness,
    /// The property needs CTL, which only NuSMV supports.
    #[error("this is a branching-time (CTL) property, which only the NuSMV format can express")]
    Branching,
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Stop> for NotWritable {
    fn from(stop: Stop) -> Self {
        NotWritable::Stopped(stop)
    }
}

/// Checks that the initial values of each variable can be listed.
fn check_initial_values(structure: &Structure) -> Result<(), NotWritable> {
    if structure.variables.iter().any(|variable| variable.initial.len() > MAX_LISTED) {
        return Err(NotWritable::InitialValues);
    }
    Ok(())
}

/// Bounds on all numbers that a structure and its `queries` hold or compute.
///
/// # Errors
/// An expression may overflow 64 bits.
fn extent<'q>(
    structure: &Structure,
    queries: impl IntoIterator<Item = &'q Query>,
) -> Result<Bounds, NotWritable> {
    let mut conditions = Vec::from_iter(structure.assumption.iter().chain(&structure.termination));
    conditions.extend(&structure.fault);
    for query in queries {
        query.demand.condition().each_atom(|atom| {
            conditions.extend(if let Condition::Holds(expression) = atom { Some(expression) } else { None });
        });
    }
    let mut all = structure.variables.iter().map(Variable::bounds).fold(BOOLEAN, hull);
    for condition in conditions {
        all = hull(all, structure.estimate(condition).ok_or(NotWritable::Sum)?.extent);
    }
    let mut add = |id, expression| {
        all = hull(all, structure.estimate(expression).ok_or(NotWritable::Overflow(id))?.extent);
        Ok::<(), NotWritable>(())
    };
    for definition in &structure.definitions {
        add(TripleId::new(0), &definition.value)?;
    }
    for (id, triple) in structure.triples.enumerate() {
        add(id, &triple.guard)?;
        triple.assignments.iter().try_for_each(|assignment| add(id, &assignment.value))?;
    }
    Ok(all)
}

/// The information that a condition reads, besides the locations of counters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Needs {
    /// The label of the last step.
    pub(crate) did: bool,
    /// The set of enabled steps.
    pub(crate) can: bool,
    /// Whether no step is enabled.
    pub(crate) stuck: bool,
    /// Whether all agents have terminated.
    pub(crate) terminated: bool,
}

impl Needs {
    /// Collects the needs of all these conditions.
    pub(crate) fn of<'c>(conditions: impl IntoIterator<Item = &'c Condition>) -> Needs {
        let mut needs = Needs::default();
        for condition in conditions {
            condition.each_atom(|atom| match atom {
                Condition::Did(_) => needs.did = true,
                Condition::Can(_) => needs.can = true,
                Condition::Stuck => needs.stuck = true,
                Condition::Terminated => needs.terminated = true,
                _ => {}
            });
        }
        needs
    }
}

/// Annotations for users who run Spin or NuSMV on an instance themselves: the model's state names, and the
/// origin of each component and transition.
#[derive(Clone, Debug)]
pub struct Legend {
    /// The header, without comment delimiters.
    pub heading: String,
    /// The names of all component types, including unused types.
    pub types: Vec<String>,
    /// The index of each counter's type. Counters of the same type have the same location names.
    pub type_of: IndexVec<CounterId, usize>,
    /// The origin of each counter's component.
    pub counters: IndexVec<CounterId, String>,
    /// The origin of each triple's transition.
    pub triples: IndexVec<TripleId, String>,
}

/// A set of numbers, as ascending intervals that neither overlap nor touch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ranges {
    /// The inclusive bounds of each interval.
    pub(crate) ranges: Vec<(usize, usize)>,
    /// The bounds of the whole domain, which need no test.
    pub(crate) whole: (usize, usize),
}

impl Ranges {
    /// Builds the set of `numbers`, which must be sorted and within `whole`.
    pub(crate) fn new(numbers: impl IntoIterator<Item = usize>, whole: (usize, usize)) -> Ranges {
        let mut ranges = Ranges { ranges: Vec::new(), whole };
        numbers.into_iter().for_each(|number| ranges.push(number));
        ranges
    }

    /// Adds a number, which must not be less than any previous number.
    pub(crate) fn push(&mut self, number: usize) {
        match self.ranges.last_mut() {
            Some((_, last)) if *last == number => {}
            Some((_, last)) if *last + 1 == number => *last = number,
            _ => self.ranges.push((number, number)),
        }
    }

    /// Builds the set of a counter's `locations`, which must be sorted.
    pub(crate) fn at(
        structure: &Structure,
        counter: CounterId,
        locations: impl IntoIterator<Item = LocationId>,
    ) -> Ranges {
        let last = structure.counters[counter].locations.len().saturating_sub(1);
        Ranges::new(locations.into_iter().map(Idx::index), (0, last))
    }

    /// The agents that take part in a triple.
    fn agents(structure: &Structure, triple: &Triple) -> Ranges {
        let last = structure.agents.len().saturating_sub(1);
        Ranges::new(triple.agents.iter().map(|agent| *agent as usize), (0, last))
    }

    /// The condition that `name` is one of these numbers, in C or Promela.
    fn infix(&self, name: &str, syntax: &Syntax) -> Infix {
        let [no, yes] = syntax.constants;
        let [and, or] = syntax.connectives;
        let mut parts = Vec::with_capacity(self.ranges.len());
        for &(first, last) in &self.ranges {
            parts.push(match (first == self.whole.0, last == self.whole.1) {
                _ if first == last && self.whole.0 < self.whole.1 => {
                    Infix::single(format!("{name} == {first}"))
                }
                (true, true) => return Infix::single(yes.to_owned()),
                (true, false) => Infix::single(format!("{name} <= {last}")),
                (false, true) => Infix::single(format!("{name} >= {first}")),
                (false, false) => {
                    Infix { text: format!("{name} >= {first}{and}{name} <= {last}"), is_single: false }
                }
            });
        }
        match parts.len() {
            0 => Infix::single(no.to_owned()),
            1 => parts.remove(0),
            _ => Infix { text: itertools::join(parts.iter().map(Infix::apart), or), is_single: false },
        }
    }
}

/// A condition as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Infix {
    pub(crate) text: String,
    is_single: bool,
}

impl Infix {
    pub(crate) fn single(text: String) -> Infix {
        Infix { text, is_single: true }
    }

    /// Returns the text, with parentheses if it needs them as an operand.
    pub(crate) fn apart(&self) -> String {
        if self.is_single { self.text.clone() } else { format!("({})", self.text) }
    }
}

/// The identifiers of counters and data in a generated program.
#[derive(Clone, Debug, Default)]
struct DataNames {
    counters: IndexVec<CounterId, String>,
    variables: Vec<String>,
    /// Empty if the language has no arrays.
    arrays: Vec<String>,
    definitions: Vec<String>,
}

/// Chooses identifiers for counters, starting with `prefix`, and for data. Array elements are indexed if
/// `has_arrays`.
fn data_names(structure: &Structure, prefix: &str, has_arrays: bool, names: &mut Names) -> DataNames {
    let counters =
        structure.counters.iter().map(|counter| names.take(&format!("{prefix}{}", counter.name))).collect();
    let arrays: Vec<String> = match has_arrays {
        true => structure.arrays.iter().map(|array| names.take(&format!("var_{}", array.name))).collect(),
        false => Vec::new(),
    };
    let element = |id| {
        let named = arrays.iter().zip(&structure.arrays);
        let mut found = named.filter_map(|(name, array)| Some((name, array.position(id)?)));
        found.next().map(|(name, position)| format!("{name}[{position}]"))
    };
    let variable = |(id, variable): (VariableId, &Variable)| {
        element(id).unwrap_or_else(|| names.take(&format!("var_{}", variable.name)))
    };
    let variables = structure.variables.enumerate().map(variable).collect();
    let definitions = structure.definitions.iter().map(|definition| names.take(&definition.name)).collect();
    DataNames { counters, variables, arrays, definitions }
}

/// Derives an identifier fragment from a triple's action, replacing punctuation by `_`.
fn action_word(structure: &Structure, triple: &Triple) -> String {
    let (label, mut word) = match triple.action {
        Action::Start => return "start".to_owned(),
        Action::Join => return "join".to_owned(),
        Action::Step(label) => match triple.via {
            Some(via) => (&structure.labels[via], "tau_".to_owned()),
            None => (&structure.labels[label], String::new()),
        },
    };
    if label.starts_with('\'') {
        word.push_str("co_");
    }
    for character in label.trim_matches(|c: char| !c.is_alphanumeric()).chars() {
        match character {
            _ if character.is_alphanumeric() => word.push(character),
            _ if word.ends_with('_') => {}
            _ => word.push('_'),
        }
    }
    word
}

#[cfg(test)]
mod tests;
