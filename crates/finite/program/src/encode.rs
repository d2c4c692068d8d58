//! Encodes guarded commands as transition triples, for the symbolic engines and the back ends.
//!
//! Each slot has a variable. A command has one [`Step`] for each combination of its choices, which is disabled where the
//! command has a fault. The encoding is exact, also for opaque and ordered types (see `numbering`). The caller may extend
//! the steps, for example by a monitor, before it adds them as triples.
//!
//! A [choice among conditions](Values::Among) takes the first that holds, unless a preceding triple has set a *preference*
//! for another. This avoids one triple for each combination of such choices.

mod numbering;
mod steps;

use itertools::Itertools;
use numbering::Numbering;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::LabelId;
use paramcheck_temporal::system::End;
use rustc_hash::FxHashMap;
use steps::Chosen;
pub use steps::Step;

use crate::command::{Commands, Effect, Firing, NONE, Names, Path, SlotName, SortId, Values};
use crate::evolution::State;
use crate::expression::define::Definitions;
use crate::expression::logic::{all, any, not};
use crate::expression::terms::{FALSE, TRUE, is, number, variable};
use crate::expression::{DefinitionId, Expression, Intervals, Reference, Variable, VariableId};
use crate::replay::Replayed;
use crate::triple::{Action, Counter, Location, LocationId, OfferId, Structure, Triple, TripleId};

/// The maximum number of subexpressions and listed values in a structure.
const MAX_SIZE: usize = 8_000_000;

/// The number of subexpressions that a triple itself counts as.
const TRIPLE_SIZE: usize = 16;

/// The maximum number of conditional assignments to one slot in one step, and of slots of one sort. Each is one
/// level of an expression.
const MAX_DEPTH: usize = 256;

/// The reason why commands have no triples.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoEncoding {
    /// They exceed a size limit. The text is a plural noun.
    #[error("the program would be too large: there are too many {0}")]
    TooLarge(&'static str),
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Stop> for NoEncoding {
    fn from(stop: Stop) -> Self {
        NoEncoding::Stopped(stop)
    }
}

/// The meaning of a triple in the commands.
#[derive(Clone, Debug)]
pub enum Meaning {
    /// The command at this position fires, with these values of its choices.
    Step(usize, Vec<Expression>),
    /// The run has ended, and its state repeats.
    Stutter,
    /// The cycle of a lasso begins.
    Loop,
    /// The triple belongs to the encoding only.
    Nothing,
}

/// A triple without entry and exit conditions.
#[derive(Clone, Debug)]
pub struct Draft {
    /// Its label.
    pub label: String,
    /// Its guard.
    pub guard: Expression,
    /// Its assignments.
    pub assignments: Vec<(VariableId, Expression)>,
    /// Its meaning.
    pub meaning: Meaning,
}

/// The kind of runs that a program has to recognize.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Finite runs. Variable `i` is then slot `i`.
    Prefix,
    /// Lassos, for which each variable of the state has a copy.
    Lasso,
}

/// A structure under construction.
pub struct Encoder<'a> {
    system: &'a Commands,
    names: &'a dyn Names,
    shape: Shape,
    budget: &'a Budget,
    /// The structure so far.
    pub definitions: Definitions,
    /// Each variable of the state with its copy, if it has one.
    pub copies: Vec<(VariableId, VariableId)>,
    /// The variable of each slot.
    variables: IndexVec<VariableId, VariableId>,
    /// The translation of each definition that reads no choice.
    defined: IndexVec<DefinitionId, Option<Expression>>,
    /// The variable with the preference for the first choice among conditions of any command, then for the second, and so on.
    preferences: Vec<VariableId>,
    sorts: IndexVec<SortId, Numbering>,
    labels: FxHashMap<String, LabelId>,
    meanings: IndexVec<TripleId, Meaning>,
    size: usize,
}

impl<'a> Encoder<'a> {
    /// Declares the variables. Initial values for which the initial command has a fault are excluded.
    ///
    /// # Errors
    /// The structure is too large, or the budget is exhausted. The same holds for the other methods.
    pub fn new(
        system: &'a Commands,
        names: &'a dyn Names,
        shape: Shape,
        budget: &'a Budget,
    ) -> Result<Self, NoEncoding> {
        let mut structure = Structure::default();
        structure.labels.push("tau".to_owned());
        let mut encoder = Encoder {
            system,
            names,
            shape,
            budget,
            definitions: Definitions::new(structure),
            copies: Vec::new(),
            variables: IndexVec::new(),
            defined: IndexVec::new(),
            preferences: Vec::new(),
            sorts: system.sorts.indices().map(|sort| Numbering::new(system, sort)).try_collect()?,
            labels: FxHashMap::default(),
            meanings: IndexVec::new(),
            size: 0,
        };
        encoder.declare_slots()?;

        for (id, level) in system.definition_levels().enumerate() {
            let translated =
                (*level == 0).then(|| encoder.definition(id, &mut Chosen::default())).transpose()?;
            encoder.defined.push(translated);
        }
        encoder.restrict_initial_values()?;
        Ok(encoder)
    }

    /// Returns the number of values that represent a sort.
    pub fn value_count(&self, sort: SortId) -> i64 {
        self.sorts[sort].count()
    }

    /// Declares a variable that a cycle must restore. Its copy comes next, which keeps decision diagrams small.
    pub fn state_variable(&mut self, declared: Variable) -> VariableId {
        let variables = &mut self.definitions.structure.variables;
        let id = variables.push(declared);
        if self.shape == Shape::Lasso {
            let declared = variables[id].clone();
            let copy = Variable {
                name: format!("saved {}", declared.name),
                initial: Intervals::of([declared.least]),
                ..declared
            };
            self.copies.push((id, variables.push(copy)));
        }
        id
    }

    /// Declares a Boolean that is initially false.
    pub fn flag(&mut self, name: String) -> VariableId {
        self.definitions.structure.variables.push(Variable::shared(name, (0, 1), vec![0]))
    }

    /// Defines a name for an expression over the variables, with the prefix `what`.
    pub fn named(&mut self, what: &str, expression: Expression) -> Result<Expression, NoEncoding> {
        let name = format!("{what}_{}", self.definitions.structure.definitions.len());
        self.definitions.named(&name, expression).map_err(|_| NoEncoding::TooLarge("definitions"))
    }

    /// Adds a triple, unless it is never enabled.
    pub fn add(&mut self, Draft { label, guard, assignments, meaning }: Draft) {
        if guard == FALSE {
            return;
        }
        let structure = &mut self.definitions.structure;
        let label =
            *self.labels.entry(label).or_insert_with_key(|label| structure.labels.push(label.clone()));
        structure.triples.push(global_triple(Action::Step(label)).with_data(guard, assignments));
        self.meanings.push(meaning);
    }

    /// Adds the joins, and returns the structure. `used` has the expressions over it that the caller keeps.
    pub fn finish(mut self, used: Vec<&mut Expression>) -> Result<(Structure, Decoding), NoEncoding> {
        self.add_joins()?;

        let mut roots = used;
        for meaning in self.meanings.iter_mut() {
            if let Meaning::Step(_, chosen) = meaning {
                roots.extend(chosen);
            }
        }
        let structure = self.definitions.finish(roots);
        Ok((structure, Decoding { variables: self.variables, meanings: self.meanings }))
    }

    /// Accounts for `size` new subexpressions or values.
    fn charge(&mut self, size: usize) -> Result<(), NoEncoding> {
        let before = self.size;
        self.size = self.size.saturating_add(size);
        if self.size > MAX_SIZE {
            return Err(NoEncoding::TooLarge("choices for a sequential program"));
        } else if before >> 12 != self.size >> 12 {
            self.budget.check()?;
        }
        Ok(())
    }

    /// Returns the least and the greatest of some values. For no values, it returns [`NONE`].
    pub fn bounds(&self, values: &Values) -> (i64, i64) {
        match values {
            Values::Range(low, high) => (*low, *high),
            Values::Listed(listed) => listed.iter().copied().minmax().into_option().unwrap_or((NONE, NONE)),
            Values::Sort { sort, is_optional } => (-i64::from(*is_optional), self.sorts[*sort].count() - 1),
            Values::Among(_) => (NONE, NONE),
        }
    }

    /// Lists values in ascending order. An empty list becomes [`NONE`]: no slot of such a type exists in a state, so a
    /// step that assigns the value has a fault.
    fn values(&mut self, values: &Values) -> Result<Vec<i64>, NoEncoding> {
        if let Values::Listed(listed) = values
            && !listed.is_empty()
        {
            self.charge(listed.len())?;
            return Ok(listed.iter().copied().sorted().collect());
        }
        let (least, greatest) = self.bounds(values);
        self.charge(usize::try_from(greatest.abs_diff(least)).unwrap_or(usize::MAX))?;
        Ok((least..=greatest).collect())
    }

    /// Adds a variable for each slot.
    fn declare_slots(&mut self) -> Result<(), NoEncoding> {
        let starts = initial_values(self.system);
        for (slot, values) in self.system.slots.enumerate() {
            let initial = match &starts[slot] {
                Values::Sort { sort, is_optional } => {
                    let numbers = self.sorts[*sort].initial(slot, |other| starts[other].sort().is_some());
                    Intervals::of(is_optional.then_some(NONE).into_iter().chain(numbers))
                }
                Values::Range(low, high) => Intervals::new([(*low, *high)]),
                other => Intervals::of(self.values(other)?),
            };

            // NuSMV cannot assign a variable that has a single value.
            let (least, greatest) = self.bounds(values);
            let greatest = greatest.max(least + 1);
            let SlotName { name, agent, field } = self.names.slot(slot);
            let id = self.state_variable(Variable { name, agent, field, least, greatest, initial });
            self.variables.push(id);

            if let Values::Listed(listed) = values
                && listed.len() as u64 <= greatest.abs_diff(least)
            {
                self.charge(listed.len())?;
                self.definitions.structure.invariants.push(any(listed.iter().map(|value| is(id, *value))));
            }
        }
        Ok(())
    }

    /// Turns the guard of the initial command into the assumption of the structure.
    fn restrict_initial_values(&mut self) -> Result<(), NoEncoding> {
        let start = &self.system.initial;
        let mut chosen = Chosen::default();
        for effect in &start.effects {
            if let Effect::Set(slot, Expression::Atom(_)) = effect {
                chosen.values.push(variable(self.variables[*slot]));
            }
        }

        let is_empty = start.choices.iter().any(|choice| choice.values == Values::Listed(Vec::new()));
        let allowed =
            all(start.guard.iter().cloned().chain([not(start.fault.clone()), number((!is_empty).into())]));
        let allowed = self.instantiate(&allowed, &mut chosen)?;
        self.definitions.structure.assumption = (allowed != TRUE).then_some(allowed);
        Ok(())
    }

    /// Adds a join triple for each join and one that renumbers the sorts, with a counter that takes them in turn.
    fn add_joins(&mut self) -> Result<(), NoEncoding> {
        let system = self.system;
        let renumbering = self.sorts.iter().flat_map(Numbering::effects).collect_vec();
        let mut joins = Vec::new();
        for effects in system.joins.iter().chain([&renumbering]).filter(|effects| !effects.is_empty()) {
            joins.push(self.assignments(effects, &mut Chosen::default())?);
        }
        if joins.is_empty() {
            return Ok(());
        }

        let mut locations = IndexVec::new();
        locations.push(Location { offers: Vec::new(), is_final: false, name: "done".to_owned() });
        for number in 1..=joins.len() as u32 {
            let name = if joins.len() == 1 { "due".to_owned() } else { format!("due {number}") };
            locations.push(Location { offers: vec![OfferId(number)], is_final: false, name });
        }
        let first = LocationId::new(1);
        let name = if system.joins.is_empty() { "renumbering" } else { "joining" }.to_owned();
        let structure = &mut self.definitions.structure;
        let counter =
            structure.counters.push(Counter { name, agent: 0, parent: None, locations, initial: first });

        let sorted = system.slots.indices().filter(|slot| system.slots[*slot].sort().is_some());
        let sorted = sorted.map(|slot| self.variables[slot]).collect_vec();
        for (triple, meaning) in structure.triples.iter_mut().zip_eq(&self.meanings) {
            let Meaning::Step(command, _) = meaning else { continue };
            let renames = triple
                .assignments
                .iter()
                .any(|assignment| sorted.binary_search(&assignment.variable).is_ok());
            if renames || !system.commands[*command].joins.is_empty() {
                triple.exit.push((counter, first));
            }
        }

        let count = joins.len();
        for (number, assignments) in (1..).zip(joins) {
            let entry = vec![(counter, OfferId(number as u32))];
            let exit = vec![(counter, LocationId::new((number + 1) % (count + 1)))];
            structure.triples.push(Triple {
                entry,
                exit,
                ..global_triple(Action::Join).with_data(TRUE, assignments)
            });
        }
        Ok(())
    }
}

/// Creates a triple that belongs to no agent.
pub fn global_triple(action: Action) -> Triple {
    Triple { agents: Vec::new(), ..Triple::new(0, Vec::new(), action, Vec::new()) }
}

/// Returns the values that the initial command may give to each slot.
fn initial_values(system: &Commands) -> IndexVec<VariableId, Values> {
    let mut all = IndexVec::new();
    for effect in &system.initial.effects {
        let (slot, values) = match effect {
            Effect::Set(slot, Expression::Constant(value)) => (slot, Values::Listed(vec![*value])),
            Effect::Set(slot, Expression::Atom(Reference::Variable(id))) => {
                (slot, system.initial.choices[id.index() - system.slots.len()].values.clone())
            }
            _ => unreachable!("an initial value is a constant or a choice"),
        };
        assert_eq!(*slot, all.push(values), "the initial command assigns the slots in order");
    }
    all
}

/// The way from triples back to their commands.
#[derive(Clone, Debug)]
pub struct Decoding {
    /// The variable of each slot.
    pub variables: IndexVec<VariableId, VariableId>,
    /// The meaning of each triple that is a step. These precede the joins.
    pub meanings: IndexVec<TripleId, Meaning>,
}

impl Decoding {
    /// Converts a run of the triples. The values of sorts keep their numbers.
    pub fn path(&self, structure: &Structure, run: &Replayed) -> Path {
        let slots = |state: &State| self.variables.iter().map(|id| state.values[id.index()]).collect_vec();
        let mut path = Path { positions: Vec::new(), end: End::Open };
        for (triple, state) in run.steps.iter().zip(&run.states) {
            match &self.meanings[*triple] {
                Meaning::Step(command, chosen) => {
                    let choices =
                        chosen.iter().map(|value| structure.value(value, state).unwrap_or(NONE)).collect();
                    path.positions.push((slots(state), Some(Firing { command: *command, choices })));
                }
                Meaning::Stutter => {
                    path.end = End::Stops;
                    break;
                }
                Meaning::Loop => path.end = End::Loop(path.positions.len()),
                Meaning::Nothing => {}
            }
        }

        if !matches!(path.end, End::Loop(_)) {
            path.positions.push((slots(&run.states[run.steps.len()]), None));
        }
        path
    }
}
