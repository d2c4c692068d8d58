//! Translates a system and one goal into a sequential [`Program`](paramcheck_program::program::Program),
//! which all writers and back ends accept.
//!
//! The input is an engine, which supplies the compiled commands, and a [`Goal`]. The output is a
//! [`Sequential`], whose runs map back to runs of the system ([`Sequential::run`]).
//!
//! - Locations become variables, like locals ([`fields`]), because the receivers depend on the state and an
//!   exit condition cannot.
//! - A send is one triple, with the receivers' updates as conditional assignments. A supply has one triple
//!   for each `GET` ([`steps`]).
//! - A state with a runtime error has no steps.
//! - Every goal becomes a reachability query. After each step, the automaton of the property reads that step
//!   ([`claim`]).

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::State as _;
use paramcheck_program::evolution::State;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{FALSE, TRUE, and, is, not, variable, within};
use paramcheck_program::expression::{Expression, Reference, Variable, VariableId};
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::replay::Replayed;
use paramcheck_program::triple::{Action, Agent, Counter, Location, OfferId, Structure, Triple, TripleId};
use paramcheck_rcheck_model::model::{InstanceId, Spec};
use paramcheck_temporal::system::{End, Fairness};

use super::machine::CommandId;
use super::{Engine, Space};

mod claim;
mod fields;
mod steps;

/// The maximum number of triples.
const MAX_TRIPLES: usize = 20_000;

/// The goal that a program decides.
#[derive(Clone, Copy, Debug)]
pub enum Goal {
    /// Whether the property at this position holds in all fair runs.
    Spec(usize, Fairness),
    /// Whether a deadlock is reachable.
    Deadlock,
    /// Whether a runtime error is reachable.
    Fault,
}

impl Goal {
    /// Returns the name that identifies the goal in programs and requests: `spec_3`, `deadlock` or `fault`.
    pub fn name(self) -> String {
        match self {
            Goal::Spec(position, _) => super::smv::name_of(position),
            Goal::Deadlock => "deadlock".to_owned(),
            Goal::Fault => "fault".to_owned(),
        }
    }
}

/// The integers of the engine that reads a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Integers {
    /// Every variable needs a range, and no expression may overflow.
    Bounded,
    /// Mathematical integers. The program does not report the overflow of an `int`.
    Unbounded,
}

/// The reason why a system or a property cannot be translated to a program.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotProgrammed {
    /// A local may have infinitely many values.
    #[error("`{0}` is an unbounded `int`: give it a range, such as `0..9`, or use Z3 for a safety property")]
    Unbounded(String),
    /// The program is too large.
    #[error("the program would be too large")]
    TooLarge,
    /// A number is too large.
    #[error("an expression may overflow 64-bit integers")]
    Overflow,
    /// The automaton of the property is too large.
    #[error("the automaton of the formula is too large")]
    Formula,
    /// The property may divide by 0, or observes a property variable that may leave its range.
    #[error("a condition or an observation of the property may cause a runtime error")]
    NoValue,
    /// A limit was reached.
    #[error("{0}")]
    Stopped(Stop),
}

type Built<T> = Result<T, NotProgrammed>;

/// The meaning of a triple in the system.
#[derive(Clone, Debug)]
enum Meaning {
    /// A step: its commands, each with the condition that it is executed.
    Step(Vec<(CommandId, Expression)>),
    /// No step is possible, and the state repeats.
    Stutter,
    /// The loop of a run begins.
    Loop,
    /// No step of the system: a choice is made, or the automaton moves.
    Nothing,
}

/// A triple without its entry and exit conditions.
struct Draft {
    label: String,
    guard: Expression,
    assignments: Vec<(VariableId, Expression)>,
    meaning: Meaning,
}

impl Draft {
    /// Returns the commands that the triple may execute, each with its condition. The producer's comes first.
    fn commands(&self) -> &[(CommandId, Expression)] {
        match &self.meaning {
            Meaning::Step(commands) => commands,
            Meaning::Stutter | Meaning::Loop | Meaning::Nothing => &[],
        }
    }
}

/// A program, with the mapping back to the system.
#[derive(Clone, Debug)]
pub struct Sequential {
    /// The variables and triples.
    pub structure: Structure,
    /// The query to decide.
    pub query: Query,
    /// Whether a runtime error may be reachable, according to static analysis.
    pub may_fail: bool,
    meanings: IndexVec<TripleId, Meaning>,
    /// For each field of the engine's states, its variable or its constant value.
    fields: IndexVec<FieldId, Expression>,
}

impl Sequential {
    /// Builds the program for `goal`. The system of `engine` must have an initial state.
    ///
    /// # Errors
    /// The system or the property cannot be translated, or the budget is exhausted.
    pub fn new(engine: &Engine<'_>, goal: Goal, budget: &Budget) -> Result<Sequential, NotProgrammed> {
        Sequential::with_integers(engine, goal, Integers::Bounded, budget)
    }

    /// Like [`Sequential::new`], for an engine with these `integers`.
    ///
    /// # Errors
    /// As for [`Sequential::new`].
    pub fn with_integers(
        engine: &Engine<'_>,
        goal: Goal,
        integers: Integers,
        budget: &Budget,
    ) -> Built<Sequential> {
        let claim = match goal {
            Goal::Spec(position, fairness) => {
                let spec: &Spec = &engine.system.specs[position];
                Some(claim::Claim::new(engine, spec, fairness, budget)?)
            }
            Goal::Deadlock | Goal::Fault => None,
        };
        let mut builder = Builder::new(engine, claim.as_ref(), budget);
        // With infinitely many states, a violation of liveness need not be a lasso.
        builder.declare_fields(if builder.copies.is_some() { Integers::Bounded } else { integers })?;
        let mut drafts = builder.steps()?;
        let faults = std::mem::take(&mut builder.faults);
        let fault = builder.any("fault", faults)?;
        let progress = builder.any("progress", drafts.iter().map(|draft| draft.guard.clone()).collect())?;
        let is_stuck = and(not(fault.clone()), not(progress));
        for draft in &mut drafts {
            draft.guard = and(not(fault.clone()), draft.guard.clone());
        }
        let may_fail = fault != FALSE;
        let bad = match &claim {
            Some(claim) => builder.claim(claim, drafts, is_stuck)?,
            None => {
                drafts.into_iter().try_for_each(|draft| builder.add(draft, Phase::Step, Phase::Step))?;
                if matches!(goal, Goal::Fault) { fault } else { is_stuck }
            }
        };
        Ok(builder.finish(goal, bad, may_fail))
    }

    /// The variables that hold a state of the system.
    pub fn state_variables(&self) -> Vec<VariableId> {
        let id = |field: &Expression| match field {
            Expression::Atom(Reference::Variable(id)) => Some(*id),
            _ => None,
        };
        self.fields.iter().filter_map(id).collect()
    }

    /// Maps a run of this program back to a run of the engine; `None` if the engine has no such run.
    pub fn run(&self, space: Space<'_>, replayed: &Replayed) -> Option<Run> {
        let pack = |state: &State| {
            let values = self.fields.iter().map(|field| self.structure.value(field, state));
            space.engine.machine.layout.pack_values(&values.collect::<Option<Vec<i64>>>()?)
        };
        let mut at = pack(replayed.states.first()?)?;
        let mut scratch = Default::default();
        let mut run = Run { positions: Vec::new(), end: End::Open };
        for (triple, around) in replayed.steps.iter().zip(replayed.states.windows(2)) {
            match self.meanings.get(*triple)? {
                Meaning::Step(commands) => {
                    let executed =
                        commands.iter().filter(|(_, when)| self.structure.value(when, &around[0]) == Some(1));
                    let executed: Vec<CommandId> = executed.map(|(command, _)| *command).collect();
                    let steps = space.steps(&at, &mut scratch).ok()?;
                    let next = pack(&around[1])?;
                    let is_meant = |action: &_| {
                        steps.commands(*action) == executed && steps.target(*action) == next.words()
                    };
                    let action = steps.actions().find(is_meant)?;
                    run.positions.push((std::mem::replace(&mut at, next), Some(action)));
                }
                Meaning::Stutter => {
                    run.end = End::Stops;
                    break;
                }
                Meaning::Loop => run.end = End::Loop(run.positions.len()),
                Meaning::Nothing => {}
            }
        }
        if !matches!(run.end, End::Loop(_)) {
            run.positions.push((at, None));
        }
        Some(run)
    }
}

/// The location of the single program counter.
#[derive(Clone, Copy)]
enum Phase {
    /// The system takes a step.
    Step,
    /// The automaton reads that step.
    Read,
}

impl Phase {
    fn offer(self) -> OfferId {
        OfferId(self as u32 + 1)
    }
}

/// A program under construction.
struct Builder<'e, 'a> {
    engine: &'e Engine<'a>,
    budget: &'e Budget,
    definitions: Definitions,
    meanings: IndexVec<TripleId, Meaning>,
    fields: IndexVec<FieldId, Expression>,
    /// The possible values, in ascending order, of the variables that have only a few.
    values: rustc_hash::FxHashMap<VariableId, Vec<i64>>,
    /// For lasso detection, each state variable with the variable that saves its value.
    copies: Option<Vec<(VariableId, VariableId)>>,
    /// For each instance, the variable that selects among its ready receives, if it ever has a choice.
    choices: IndexVec<InstanceId, Option<VariableId>>,
    /// The conditions under which a state has a runtime error.
    faults: Vec<Expression>,
}

impl<'e, 'a> Builder<'e, 'a> {
    fn new(engine: &'e Engine<'a>, claim: Option<&claim::Claim<'_>>, budget: &'e Budget) -> Self {
        let mut structure = Structure::default();
        let phases = [(Phase::Step, "step")].into_iter().chain(claim.map(|_| (Phase::Read, "read")));
        let locations = phases.map(|(phase, name)| Location {
            offers: vec![phase.offer()],
            is_final: false,
            name: name.to_owned(),
        });
        let name = "system".to_owned();
        let counter = Counter {
            name: name.clone(),
            agent: 0,
            parent: None,
            locations: locations.collect(),
            initial: Idx::new(0),
        };
        let counter = structure.counters.push(counter);
        structure.agents.push(Agent { name, counter });
        Builder {
            engine,
            budget,
            definitions: Definitions::new(structure),
            meanings: IndexVec::new(),
            fields: IndexVec::new(),
            values: rustc_hash::FxHashMap::default(),
            copies: claim.filter(|claim| !claim.is_safety).map(|_| Vec::new()),
            choices: engine.machine.units.iter().map(|_| None).collect(),
            faults: Vec::new(),
        }
    }

    fn variable(&mut self, name: String, bounds: (i64, i64), initial: Vec<i64>) -> VariableId {
        self.definitions.structure.variables.push(Variable::shared(name, bounds, initial))
    }

    /// Declares a Boolean that is initially false.
    fn flag(&mut self, name: String) -> VariableId {
        self.variable(name, (0, 1), vec![0])
    }

    /// Declares a variable that a loop must restore. Its saved copy comes next, which keeps decision diagrams
    /// small.
    fn state_variable(&mut self, name: &str, bounds: (i64, i64), initial: Vec<i64>) -> VariableId {
        let own = self.variable(name.to_owned(), bounds, initial);
        if self.copies.is_some() {
            let copy = self.variable(format!("saved {name}"), bounds, vec![bounds.0]);
            self.copies.get_or_insert_default().push((own, copy));
        }
        own
    }

    /// Defines a name for `expression`, with the prefix `what`.
    fn named(&mut self, what: &str, expression: Expression) -> Built<Expression> {
        self.budget.check().map_err(NotProgrammed::Stopped)?;
        let name = format!("{what}_{}", self.definitions.structure.definitions.len());
        self.definitions.named(&name, expression).map_err(|_| NotProgrammed::TooLarge)
    }

    /// Defines a name for a disjunction.
    fn any(&mut self, what: &str, parts: Vec<Expression>) -> Built<Expression> {
        self.named(what, fields::any(parts))
    }

    fn add(&mut self, draft: Draft, from: Phase, to: Phase) -> Built<()> {
        let Draft { label, guard, assignments, meaning } = draft;
        let structure = &mut self.definitions.structure;
        if structure.triples.len() >= MAX_TRIPLES {
            return Err(NotProgrammed::TooLarge);
        }
        if guard == FALSE {
            return Ok(());
        }
        let action = Action::Step(structure.labels.push(label));
        let entry = vec![(Idx::new(0), from.offer())];
        let exit = vec![(Idx::new(0), Idx::new(to as usize))];
        structure.triples.push(Triple::new(0, entry, action, exit).with_data(guard, assignments));
        self.meanings.push(meaning);
        Ok(())
    }

    /// The program in which `bad` must never hold.
    fn finish(mut self, goal: Goal, mut bad: Expression, may_fail: bool) -> Sequential {
        let mut used = vec![&mut bad];
        for meaning in self.meanings.iter_mut() {
            if let Meaning::Step(commands) = meaning {
                used.extend(commands.iter_mut().map(|(_, when)| when));
            }
        }
        let mut structure = self.definitions.finish(used);
        let invariant = |(id, own): (VariableId, &Variable)| match self.values.get(&id) {
            Some(values) => fields::any(values.iter().map(|value| is(id, *value))),
            None if own.is_unbounded() => TRUE,
            None => within(&variable(id), own.bounds()),
        };
        structure.invariants = structure.variables.enumerate().map(invariant).collect();
        let query = Query { name: goal.name(), demand: Demand::Never(Condition::Holds(bad)) };
        Sequential { structure, query, may_fail, meanings: self.meanings, fields: self.fields }
    }
}
