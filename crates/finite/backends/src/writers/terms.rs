//! The identifiers of counters, locations and variables for Spin and NuSMV, and the conditions on them.
//!
//! Programs for back ends number their locations and test them by intervals. Instances name their locations
//! after states and list them.

use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_program::expression::Reference;
use paramcheck_program::notation::{Notation, Syntax};
use paramcheck_program::query::Condition;
use paramcheck_program::triple::{Counter, CounterId, LocationId, OfferId, Structure, Triple, TripleId};
use paramcheck_text::names::Names;

use super::condition::{data_guard, infix};
use super::offers::Offers;
use super::plan::{Plan, counted};
use super::{DataNames, NotWritable, Ranges};

/// A program's names, in a language.
pub(super) struct Terms<'a> {
    pub(super) plan: Plan<'a>,
    pub(super) counters: IndexVec<CounterId, String>,
    pub(super) variables: Vec<String>,
    /// The names of arrays. Empty if the language cannot index arrays.
    pub(super) arrays: Vec<String>,
    /// The names of definitions.
    pub(super) definitions: Vec<String>,
    /// The location names of each component type. Empty without a legend.
    pub(super) states: Vec<Vec<String>>,
    /// Per agent, whether it can act. Empty unless agents take turns or fairness matters.
    pub(super) able: Vec<String>,
    pub(super) did: String,
    pub(super) turn: String,
    pub(super) stuck: String,
    pub(super) terminated: String,
    offers: Offers<'a>,
    dialect: &'static Dialect,
}

/// The differences between Promela and SMV. Membership tests need no further parentheses.
pub(super) struct Dialect {
    pub(super) syntax: Syntax,
    /// Whether arrays can be indexed.
    pub(super) has_arrays: bool,
    /// The symbol of equality.
    pub(super) equal: &'static str,
    /// Adds the weights of the conditions that hold, of which there is at least one.
    pub(super) sum: fn(Vec<(String, u64)>) -> String,
    /// Tests whether a variable is one of some numbers.
    pub(super) of_numbers: fn(&str, &Ranges) -> String,
    /// Tests whether a variable is one of some names, of which there is at least one.
    pub(super) of_names: fn(&str, &[&str]) -> String,
}

impl<'a> Terms<'a> {
    /// Takes the identifiers of counters and variables from `names`. `name_states` names the locations, given
    /// a type's name and one of its counters.
    pub(super) fn new(
        plan: Plan<'a>,
        names: &mut Names,
        dialect: &'static Dialect,
        mut name_states: impl FnMut(&mut Names, &str, &Counter) -> Vec<String>,
    ) -> Self {
        let structure = plan.structure;
        let prefix = if plan.legend.is_some() { "" } else { "pc_" };
        let DataNames { counters, variables, arrays, definitions } =
            super::data_names(structure, prefix, dialect.has_arrays, names);

        let mut states = Vec::new();
        if let Some(legend) = plan.legend {
            states = vec![Vec::new(); legend.types.len()];
            for (counter, ty) in structure.counters.iter().zip(&legend.type_of) {
                if states[*ty].is_empty() {
                    states[*ty] = name_states(names, &legend.types[*ty], counter);
                }
            }
        }

        let mut able = Vec::new();
        if plan.takes_turns || plan.is_fair() {
            able.extend(structure.agents.iter().map(|agent| names.take(&format!("able_{}", agent.name))));
        }
        let mut offers = Offers::new(structure);
        offers.name(|counter, offer| names.take(&format!("at_{}_{}", offer.0, counters[counter])));
        let [did, turn, stuck, terminated] =
            ["did", "turn", "stuck", "terminated"].map(|name| names.take(name));

        Terms {
            plan,
            counters,
            variables,
            arrays,
            definitions,
            states,
            able,
            did,
            turn,
            stuck,
            terminated,
            offers,
            dialect,
        }
    }

    pub(super) fn structure(&self) -> &'a Structure {
        self.plan.structure
    }

    /// The definitions and the named offers, each with its meaning.
    pub(super) fn meanings(&self) -> impl Iterator<Item = (&String, String)> {
        let values = self.structure().definitions.iter().map(|definition| self.meaning(&definition.value));
        let offers = self.offers.names.iter().map(|(place, name)| (name, self.offered(place.0, place.1)));
        self.definitions.iter().zip(values).chain(offers)
    }

    /// Describes each location of a counter.
    pub(super) fn locations(&self, counter: CounterId) -> impl Iterator<Item = String> {
        self.structure().counters[counter].locations.enumerate().map(|(id, location)| {
            let offers = itertools::join(location.offers.iter().map(|offer| offer.0), " ");
            let offers =
                if offers.is_empty() { "offers nothing".to_owned() } else { format!("offers {offers}") };
            let last = if location.is_final { " (terminated)" } else { "" };
            format!("{}: {}, {offers}{last}", id.index(), location.name)
        })
    }

    /// Returns the names of a counter's locations, or `None` if they are numbered.
    pub(super) fn states_of(&self, counter: CounterId) -> Option<&[String]> {
        Some(&self.states[*self.plan.legend?.type_of.get(counter)?])
    }

    /// A location as a value.
    pub(super) fn location(&self, counter: CounterId, location: LocationId) -> String {
        match self.states_of(counter) {
            Some(states) => states[location.index()].clone(),
            None => location.index().to_string(),
        }
    }

    /// Returns the initial location of a counter.
    pub(super) fn initial(&self, counter: CounterId) -> String {
        self.location(counter, self.plan.initial[counter.index()])
    }

    /// Returns the condition that a counter is at one of these locations (ascending).
    pub(super) fn at(&self, counter: CounterId, locations: impl IntoIterator<Item = LocationId>) -> String {
        self.is_within(counter, &Ranges::at(self.structure(), counter, locations))
    }

    /// Returns the condition that a counter's location is in `ranges`.
    fn is_within(&self, counter: CounterId, ranges: &Ranges) -> String {
        let name = &self.counters[counter];
        match self.states_of(counter) {
            Some(states) if !ranges.ranges.is_empty() && ranges.ranges != [ranges.whole] => {
                let numbers = ranges.ranges.iter().flat_map(|(first, last)| *first..=*last);
                let states: Vec<&str> = numbers.map(|number| states[number].as_str()).collect();
                (self.dialect.of_names)(name, &states)
            }
            _ => (self.dialect.of_numbers)(name, ranges),
        }
    }

    /// The condition that all agents have terminated.
    pub(super) fn all_terminated(&self) -> String {
        let structure = self.structure();
        let each =
            structure.agents.iter().map(|agent| self.at(agent.counter, structure.finals(agent.counter)));
        let data = structure.termination.iter().map(|condition| self.condition(condition));
        self.syntax().all(&each.chain(data).collect::<Vec<_>>())
    }

    /// The condition that the model has a runtime error, if the program must fail there.
    pub(super) fn fault(&self) -> Option<String> {
        self.structure().fault.as_ref().map(|fault| self.condition(fault))
    }

    /// Returns the condition that the variable `turn` names a participant of a triple.
    pub(super) fn is_turn(&self, turn: &str, triple: &Triple) -> String {
        (self.dialect.of_numbers)(turn, &Ranges::agents(self.structure(), triple))
    }

    /// The condition of a property. `takes` prints the condition that a step is enabled.
    ///
    /// # Errors
    /// A sum may be too large.
    pub(super) fn holds(
        &self,
        condition: &Condition,
        takes: &dyn Fn(TripleId, &Triple) -> String,
    ) -> Result<String, NotWritable> {
        Ok(match condition {
            Condition::Did(labels) => {
                let numbers = labels.iter().map(|label| self.plan.did[label]);
                (self.dialect.of_numbers)(&self.did, &Ranges::new(numbers, (0, usize::MAX)))
            }
            Condition::Can(labels) => {
                let steps = self.structure().steps_of(labels);
                let steps: Vec<String> =
                    steps.map(|(id, triple)| format!("({})", takes(id, triple))).collect();
                format!("({})", self.syntax().any(&steps))
            }
            Condition::Stuck => self.stuck.clone(),
            Condition::Terminated => self.terminated.clone(),
            Condition::At(counter, locations) => self.at(*counter, locations.iter().copied()),
            Condition::Holds(expression) => self.condition(expression),
            Condition::Count(terms, comparison, bound) => {
                let (weights, bound) = counted(terms, *bound)?;
                let parts = terms.iter().map(|term| self.at(term.counter, term.locations.iter().copied()));
                let parts: Vec<_> = parts.zip(weights).collect();
                let sum = if parts.is_empty() { "0".to_owned() } else { (self.dialect.sum)(parts) };
                let sign =
                    if *comparison == Comparison::Equal { self.dialect.equal } else { comparison.symbol() };
                format!("({sum} {sign} {bound})")
            }
            Condition::Constant(_) | Condition::Not(_) | Condition::And(_) | Condition::Or(_) => {
                infix(condition, self.syntax(), None, &|atom| self.holds(atom, takes))?
            }
        })
    }

    /// The conjuncts that enable a triple, regardless of the turn.
    pub(super) fn guard(&self, triple: &Triple) -> Vec<String> {
        let entry = triple.entry.iter().map(|place @ (counter, offer)| {
            self.offers.names.get(place).cloned().unwrap_or_else(|| self.offered(*counter, *offer))
        });
        let data = data_guard(self, self.structure(), triple, |value, _, variable| {
            vec![format!("{value} >= {}", variable.least), format!("{value} <= {}", variable.greatest)]
        });
        entry.chain(data).collect()
    }

    fn offered(&self, counter: CounterId, offer: OfferId) -> String {
        self.is_within(counter, &self.offers.of(counter, offer))
    }
}

impl Notation for Terms<'_> {
    fn syntax(&self) -> &Syntax {
        &self.dialect.syntax
    }

    fn reference(&self, reference: &Reference) -> String {
        match reference {
            Reference::Variable(id) => self.variables[id.index()].clone(),
            Reference::Element(array, index) if self.dialect.has_arrays => {
                format!("{}[{}]", self.arrays[*array], self.number(index))
            }
            Reference::Element(array, index) => {
                let index = self.number(index);
                let equal = self.dialect.equal;
                let elements = self.structure().arrays[*array].variables();
                let names = elements.map(|id| self.variables[id.index()].clone());
                self.syntax().select(names, |position| format!("{index} {equal} {position}"))
            }
            Reference::At(counter, locations) => self.at(*counter, locations.iter().copied()),
            Reference::Defined(id) | Reference::Truth(id) => self.definitions[id.index()].clone(),
        }
    }
}
