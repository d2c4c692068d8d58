//! Triples and triple structures (Definitions 3.1 and 3.2 of Di Stefano et al., with corrections).
//!
//! A program counter is a vector. Each element ([`Counter`]) holds a *location*, which is a set of offered
//! ids. A triple is enabled if its guard holds and every counter in its entry condition offers the required
//! id. Its exit condition moves some counters and leaves the others unchanged. In Di Stefano et al., an exit
//! condition instead chooses one id from a disjunction, which is too early to preserve strong bisimilarity.

use std::collections::BTreeMap;

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Stop;
use paramcheck_reference::LabelId;

use super::expression::{
    Array, Assignment, Definition, DefinitionId, Expression, Reference, Variable, VariableId,
};

paramcheck_base::define_index! {
    /// An element of the program counter.
    pub struct CounterId;
    /// A location, among those of one counter.
    pub struct LocationId;
    /// A triple.
    pub struct TripleId;
}

/// The maximum number of triples that an encoder builds.
pub const MAX_TRIPLES: usize = 1_000_000;

/// The maximum number of ids in all entry and exit conditions.
pub const MAX_CONDITIONS: usize = 16_000_000;

/// The reason why a model has no triples.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotEncoded {
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
    /// There would be too many triples.
    #[error("more than {MAX_TRIPLES} triples would be needed")]
    Triples,
    /// Their conditions would be too long.
    #[error("the conditions of the triples would contain more than {MAX_CONDITIONS} ids")]
    Conditions,
}

impl From<Stop> for NotEncoded {
    fn from(stop: Stop) -> Self {
        NotEncoded::Stopped(stop)
    }
}

/// Returns the name of an operand's counter: the agent's name and a number.
pub fn counter_name(agent: &str, number: usize) -> String {
    let is_word = |letter: char| letter.is_alphanumeric() || matches!(letter, '_' | '#');
    if agent.chars().all(is_word) { format!("{agent}.{number}") } else { format!("({agent}).{number}") }
}

/// An id that a location may offer. It is positive and unique in the structure. Di Stefano et al.'s 0 ("terminated")
/// also gets such an id if a join triple requires it; see [`Structure::is_done`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OfferId(pub u32);

/// A triple structure.
///
/// It is well-formed if all ids are valid, no start or join triple enables an earlier one, and the result of
/// taking all enabled start and join triples does not depend on their order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Structure {
    /// The printed labels of steps. For processes these are the model's labels, starting with `tau`.
    pub labels: IndexVec<LabelId, String>,
    /// The agents, from left to right.
    pub agents: Vec<Agent>,
    /// The program counter.
    pub counters: IndexVec<CounterId, Counter>,
    /// The variables. Empty for processes without data.
    pub variables: IndexVec<VariableId, Variable>,
    /// The arrays among the variables; they do not overlap.
    pub arrays: Vec<Array>,
    /// The named expressions.
    pub definitions: IndexVec<DefinitionId, Definition>,
    /// A constraint on the initial values of the variables. `None` for structures without data.
    pub assumption: Option<Expression>,
    /// Invariants that every step maintains. They restrict the values of variables within their bounds.
    pub invariants: Vec<Expression>,
    /// A condition on the variables that termination requires, in addition to final locations.
    pub termination: Option<Expression>,
    /// The condition that the model has a runtime error in this state. A written program fails where it holds, whatever its
    /// query. Only exports have it, since the engines decide runtime errors with a program of their own.
    pub fault: Option<Expression>,
    /// Lines for the header of a generated text, which explain the values of the variables.
    pub notes: String,
    /// A description of the scheduling assumption, if the triples themselves enforce it.
    pub order: Option<String>,
    /// All triples.
    pub triples: IndexVec<TripleId, Triple>,
    /// Guidance for compositional verification. It does not affect the meaning.
    pub architecture: Architecture,
}

/// The parts of a system, and the order in which they are best composed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Architecture {
    /// Groups of agents, innermost first. A group joins the subsystems that its agents belong to, from left to right.
    pub groups: Vec<Vec<u32>>,
    /// Variables that form processes of their own, by the name of the process.
    pub processes: BTreeMap<&'static str, Vec<VariableId>>,
}

/// An agent: the unit of synchronization, scheduling and fairness.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Agent {
    /// Its name, unique among the agents.
    pub name: String,
    /// The counter that shows whether it has terminated.
    pub counter: CounterId,
}

/// An element of the program counter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counter {
    /// Its unique name: the agent's name, with a number for an operand.
    pub name: String,
    /// The agent that it belongs to.
    pub agent: u32,
    /// For an operand of a parallel composition within an agent: the counter of the composition, which comes
    /// before this one. `None` for an agent's own.
    pub parent: Option<CounterId>,
    /// The distinct locations that it can hold.
    pub locations: IndexVec<LocationId, Location>,
    /// The initial location, before start triples are taken.
    pub initial: LocationId,
}

/// A value of a counter.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Location {
    /// The ids offered, ascending.
    pub offers: Vec<OfferId>,
    /// Whether the agent or operand has terminated (processes), or the component is in a final state
    /// (instances).
    pub is_final: bool,
    /// Its name, unique in the counter: a state name or, for processes, the abbreviated remaining term.
    pub name: String,
}

/// A transition triple, with a guard and assignments beside the program counter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Triple {
    /// The entry condition ▷: the id that each counter must offer, sorted by counter, without duplicates. It
    /// is empty for global steps that belong to no agent. Such steps ignore the turn and leave it unchanged.
    pub entry: Vec<(CounterId, OfferId)>,
    /// The guard on the variables.
    pub guard: Expression,
    /// The action.
    pub action: Action,
    /// The assignments, at most one per variable.
    pub assignments: Vec<Assignment>,
    /// The exit condition ◁: the new locations, sorted by counter, without duplicates. Other counters are
    /// unchanged.
    pub exit: Vec<(CounterId, LocationId)>,
    /// The part of the exit condition that depends on current locations, sorted by counter and disjoint from
    /// `exit`. Only quantified interactions use it.
    pub cases: Vec<Cases>,
    /// The agents that take part, ascending.
    pub agents: Vec<u32>,
    /// For a `tau` that synchronizes an action with its co-action, the one with the smaller id.
    pub via: Option<LabelId>,
}

/// The new location of a counter, depending on its current location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cases {
    /// The counter.
    pub counter: CounterId,
    /// The source locations, ascending, each with a nonempty choice of targets. At any other location the
    /// counter is unchanged.
    pub targets: Vec<(LocationId, Vec<LocationId>)>,
}

/// The triples that contain each case (a source location and its targets).
pub type TriplesByCase<'a> = BTreeMap<&'a (LocationId, Vec<LocationId>), Vec<TripleId>>;

/// The action of a triple.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// A step of the system.
    Step(LabelId),
    /// The λ of a start triple. It has priority and is not a step.
    Start,
    /// The λ of a join triple, taken once all operands have terminated. It has priority and is not a step.
    Join,
}

impl Triple {
    /// A triple of one agent, without a guard or assignments.
    pub fn new(
        agent: u32,
        entry: Vec<(CounterId, OfferId)>,
        action: Action,
        exit: Vec<(CounterId, LocationId)>,
    ) -> Triple {
        let guard = Expression::TRUE;
        let assignments = Vec::new();
        let agents = vec![agent];
        Triple { entry, guard, action, assignments, exit, cases: Vec::new(), agents, via: None }
    }

    /// Sets the guard and the assignments, dropping self-assignments.
    #[must_use]
    pub fn with_data(self, guard: Expression, assignments: Vec<(VariableId, Expression)>) -> Triple {
        let changes = assignments
            .into_iter()
            .filter(|(id, value)| *value != Expression::Atom(Reference::Variable(*id)));
        let assignments = changes.map(|(variable, value)| Assignment { variable, value }).collect();
        Triple { guard, assignments, ..self }
    }

    /// Whether it may lead from one state to several.
    pub fn branches(&self) -> bool {
        self.cases.iter().flat_map(|cases| &cases.targets).any(|(_, to)| to.len() > 1)
    }

    /// Iterates over all target locations, in `exit` and in `cases`.
    pub fn targets(&self) -> impl Iterator<Item = (CounterId, LocationId)> {
        let by_cases = self
            .cases
            .iter()
            .flat_map(|cases| cases.targets.iter().flat_map(|(_, to)| to).map(|&to| (cases.counter, to)));
        self.exit.iter().copied().chain(by_cases)
    }

    /// The label of a step; `None` for λ.
    pub fn label(&self) -> Option<LabelId> {
        match self.action {
            Action::Step(label) => Some(label),
            Action::Start | Action::Join => None,
        }
    }

    /// Whether this triple satisfies part of the entry condition of `other` and falsifies none of it.
    /// Di Stefano et al. calls such triples symbolically linked.
    pub fn may_enable(&self, structure: &Structure, other: &Triple) -> bool {
        let mut is_concerned = self.targets().skip(self.exit.len()).any(|(counter, location)| {
            let offers = &structure.counters[counter].locations[location].offers;
            offers.iter().any(|&offer| other.entry.contains(&(counter, offer)))
        });
        // Iterate over the exit condition, which is usually shorter than the entry condition.
        for (counter, location) in &self.exit {
            let Ok(position) = other.entry.binary_search_by_key(counter, |(other, _)| *other) else {
                continue;
            };
            is_concerned = true;
            let wanted = other.entry.get(position).map(|(_, offer)| *offer);
            let offers =
                structure.counters.get(*counter).and_then(|declared| declared.locations.get(*location));
            let makes = |offer| offers.is_some_and(|location| location.offers.binary_search(&offer).is_ok());
            if !wanted.is_some_and(makes) {
                return false;
            }
        }
        is_concerned
    }
}

impl Structure {
    /// Describes a triple's action: its label and, for a synchronization, the synchronized action.
    pub fn action_words(&self, triple: &Triple) -> String {
        match triple.action {
            Action::Start => "start".to_owned(),
            Action::Join => "join".to_owned(),
            Action::Step(label) => match triple.via {
                Some(via) => format!("{} ({})", self.labels[label], self.labels[via]),
                None => self.labels[label].clone(),
            },
        }
    }

    /// Lists the names of the participants.
    pub fn agent_words(&self, triple: &Triple) -> String {
        itertools::join(triple.agents.iter().map(|&agent| &self.agents[agent as usize].name), ", ")
    }

    /// Whether an id means "this operand has terminated" (0 in Di Stefano et al.). A terminated operand offers this
    /// id to the join triple, and no action uses it.
    pub fn is_done(&self, counter: CounterId, offer: OfferId) -> bool {
        self.counters.get(counter).is_some_and(|counter| {
            let offers_it = |location: &Location| location.is_final && location.offers == [offer];
            counter.parent.is_some() && counter.locations.get(counter.initial).is_some_and(offers_it)
        })
    }

    /// Whether some variable [is unbounded](Variable::is_unbounded).
    pub fn is_unbounded(&self) -> bool {
        self.variables.iter().any(Variable::is_unbounded)
    }

    /// Whether some variable has several initial values.
    pub fn has_choice(&self) -> bool {
        self.variables.iter().any(|variable| variable.initial.len() > 1)
    }

    /// The triples that are steps, ascending.
    pub fn steps(&self) -> impl Iterator<Item = (TripleId, &Triple)> {
        self.triples.enumerate().filter(|(_, triple)| triple.label().is_some())
    }

    /// Groups the [`Cases`] of all triples by counter.
    pub fn cases_by_counter(&self) -> IndexVec<CounterId, TriplesByCase<'_>> {
        let mut all: IndexVec<CounterId, TriplesByCase<'_>> =
            self.counters.iter().map(|_| BTreeMap::new()).collect();
        for (id, triple) in self.triples.enumerate() {
            for cases in &triple.cases {
                cases.targets.iter().for_each(|case| all[cases.counter].entry(case).or_default().push(id));
            }
        }
        all
    }

    /// Returns the steps of each agent, ascending.
    pub fn steps_by_agent(&self) -> Vec<Vec<TripleId>> {
        let mut by_agent = vec![Vec::new(); self.agents.len()];
        for (id, triple) in self.steps() {
            for &agent in &triple.agents {
                if let Some(steps) = by_agent.get_mut(agent as usize) {
                    steps.push(id);
                }
            }
        }
        by_agent
    }

    /// Iterates over the steps whose label is in `labels`, which must be sorted.
    pub fn steps_of<'a>(&'a self, labels: &'a [LabelId]) -> impl Iterator<Item = (TripleId, &'a Triple)> {
        self.steps()
            .filter(|(_, triple)| triple.label().is_some_and(|label| labels.binary_search(&label).is_ok()))
    }

    /// The locations of `counter` where its agent has terminated, ascending.
    pub fn finals(&self, counter: CounterId) -> impl Iterator<Item = LocationId> + '_ {
        let locations = self.counters.get(counter).map(|counter| &counter.locations);
        let all = locations.into_iter().flat_map(|locations| locations.enumerate());
        all.filter(|(_, location)| location.is_final).map(|(id, _)| id)
    }

    /// The start and join triples, ascending.
    pub fn silent(&self) -> impl Iterator<Item = (TripleId, &Triple)> {
        self.triples.enumerate().filter(|(_, triple)| triple.label().is_none())
    }
}
