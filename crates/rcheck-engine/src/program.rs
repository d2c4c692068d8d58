//! A system and one question about it as a sequential [`Program`](paramcheck_emulation::program::Program), which every writer
//! writes and every back end reads.
//!
//! In: an engine, for its compiled commands, and a [`Goal`]. Out: a [`Sequential`], and from a run of it the run of
//! the system ([`Sequential::run`]).
//!
//! - Locations and locals are variables ([`fields`]): who receives depends on the state, and an exit condition can't.
//! - A command that sends is one triple, with the receivers' updates as conditional assignments; a supply is one per
//!   command that gets ([`steps`]).
//! - In a state that shows an error of the model no step is taken.
//! - Every question is one of reachability. The automaton of a property reads each step behind it ([`claim`]).

use paramcheck_explore::pack::FieldId;
use paramcheck_explore::result::Run;
use paramcheck_explore::system::State as _;
use paramcheck_rcheck::model::{InstanceId, Spec};
use paramcheck_temporal::system::{End, Fairness};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use super::machine::CommandId;
use super::{Engine, Space};
use paramcheck_emulation::evolution::State;
use paramcheck_emulation::expression::define::Definitions;
use paramcheck_emulation::expression::terms::{FALSE, and, is, not, variable, within};
use paramcheck_emulation::expression::{Expression, Variable, VariableId};
use paramcheck_emulation::query::{Condition, Demand, Query};
use paramcheck_emulation::replay::Replayed;
use paramcheck_emulation::triple::{Action, Agent, Counter, Location, OfferId, Structure, Triple, TripleId};

mod claim;
mod fields;
mod steps;

/// The most triples.
const MAX_TRIPLES: usize = 20_000;

/// What a program is to decide.
#[derive(Clone, Copy, Debug)]
pub enum Goal {
    /// Whether the property at this position holds of the runs that count.
    Spec(usize, Fairness),
    /// Whether a state without a step is reached.
    Deadlock,
    /// Whether an error of the model is reached.
    Fault,
}

impl Goal {
    /// What it is called in programs, and by who asks for one: `spec_3`, `deadlock`, `fault`.
    pub fn name(self) -> String {
        match self {
            Goal::Spec(position, _) => super::smv::name_of(position),
            Goal::Deadlock => "deadlock".to_owned(),
            Goal::Fault => "fault".to_owned(),
        }
    }
}

/// Why a system or a question is no program.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotProgrammed {
    /// A local may have infinitely many values.
    #[error("`{0}` is an unbounded `int`: give it a range, such as `0..9`")]
    Unbounded(String),
    /// It has too many parts.
    #[error("the program would be too large")]
    TooLarge,
    /// A number is too large.
    #[error("an expression may overflow 64-bit integers")]
    Overflow,
    /// The automaton of the property is too large.
    #[error("the automaton of the formula is too large")]
    Formula,
    /// The property divides by what may be 0, or observes a property variable that may leave its range.
    #[error("a condition or an observation of the property may cause a runtime error")]
    NoValue,
    /// A limit of the run was reached.
    #[error("{0}")]
    Stopped(Stop),
}

type Built<T> = Result<T, NotProgrammed>;

/// What a triple is in the system.
#[derive(Clone, Debug)]
enum Meaning {
    /// A step: commands, each with when it is executed.
    Step(Vec<(CommandId, Expression)>),
    /// No step is possible, and the state repeats.
    Stutter,
    /// The loop of a run begins.
    Loop,
    /// Nothing: a choice is made, or the automaton moves.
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
    /// The commands that it may execute, each with when it does; of the producer first.
    fn commands(&self) -> &[(CommandId, Expression)] {
        match &self.meaning {
            Meaning::Step(commands) => commands,
            Meaning::Stutter | Meaning::Loop | Meaning::Nothing => &[],
        }
    }
}

/// A program, and what leads back from it.
#[derive(Clone, Debug)]
pub struct Sequential {
    /// What it does.
    pub structure: Structure,
    /// The question about it.
    pub query: Query,
    /// Whether an error of the model can be reached, as far as is known without search.
    pub may_fail: bool,
    meanings: IndexVec<TripleId, Meaning>,
    /// Per field of the engine's states its variable, or its only value.
    fields: IndexVec<FieldId, Expression>,
}

impl Sequential {
    /// The program of a question about the system of an engine, which has an initial state.
    ///
    /// # Errors
    /// Why there is none.
    pub fn new(engine: &Engine<'_>, goal: Goal, budget: &Budget) -> Result<Sequential, NotProgrammed> {
        let claim = match goal {
            Goal::Spec(position, fairness) => {
                let spec: &Spec = &engine.system.specs[position];
                Some(claim::Claim::new(engine, spec, fairness, budget)?)
            }
            Goal::Deadlock | Goal::Fault => None,
        };
        let mut builder = Builder::new(engine, claim.as_ref(), budget);
        builder.declare_fields()?;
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

    /// A run of this program as one of the engine; `None` if the engine has no such run.
    pub fn run(&self, space: Space<'_>, replayed: &Replayed) -> Option<Run> {
        let pack = |state: &State| {
            let values = self.fields.iter().map(|field| self.structure.value(field, state));
            space.engine.machine.layout.pack_values(&values.collect::<Option<Vec<i64>>>()?)
        };
        let (mut at, mut scratch) = (pack(replayed.states.first()?)?, Default::default());
        let mut run = Run { positions: Vec::new(), end: End::Open };
        for (triple, around) in replayed.steps.iter().zip(replayed.states.windows(2)) {
            match self.meanings.get(*triple)? {
                Meaning::Step(commands) => {
                    let executed =
                        commands.iter().filter(|(_, when)| self.structure.value(when, &around[0]) == Some(1));
                    let executed: Vec<CommandId> = executed.map(|(command, _)| *command).collect();
                    let (steps, next) = (space.steps(&at, &mut scratch).ok()?, pack(&around[1])?);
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

/// Where the one program counter is.
#[derive(Clone, Copy)]
enum Phase {
    /// The system takes a step.
    Step,
    /// The automaton reads it.
    Read,
}

impl Phase {
    fn offer(self) -> OfferId {
        OfferId(self as u32 + 1)
    }
}

/// A program in the making.
struct Builder<'e, 'a> {
    engine: &'e Engine<'a>,
    budget: &'e Budget,
    definitions: Definitions,
    meanings: IndexVec<TripleId, Meaning>,
    fields: IndexVec<FieldId, Expression>,
    /// The values of variables that have few, ascending.
    values: rustc_hash::FxHashMap<VariableId, Vec<i64>>,
    /// Where a loop is looked for: what it must come back to, each with the variable that remembers it.
    copies: Option<Vec<(VariableId, VariableId)>>,
    /// Per instance which of several receives it prefers, if it ever has the choice.
    choices: IndexVec<InstanceId, Option<VariableId>>,
    /// When a state shows an error of the model.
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

    /// A Boolean that is false at first.
    fn flag(&mut self, name: String) -> VariableId {
        self.variable(name, (0, 1), vec![0])
    }

    /// A variable that a loop must come back to. Its copy stands beside it, which keeps decision diagrams small.
    fn state_variable(&mut self, name: &str, bounds: (i64, i64), initial: Vec<i64>) -> VariableId {
        let own = self.variable(name.to_owned(), bounds, initial);
        if self.copies.is_some() {
            let copy = self.variable(format!("saved {name}"), bounds, vec![bounds.0]);
            self.copies.get_or_insert_default().push((own, copy));
        }
        own
    }

    /// An expression by a name that begins with `what`.
    fn named(&mut self, what: &str, expression: Expression) -> Built<Expression> {
        self.budget.check().map_err(NotProgrammed::Stopped)?;
        let name = format!("{what}_{}", self.definitions.structure.definitions.len());
        self.definitions.named(&name, expression).map_err(|_| NotProgrammed::TooLarge)
    }

    /// A disjunction by a name.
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
        let (entry, exit) = (vec![(Idx::new(0), from.offer())], vec![(Idx::new(0), Idx::new(to as usize))]);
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
            None => within(&variable(id), own.bounds()),
        };
        structure.invariants = structure.variables.enumerate().map(invariant).collect();
        let query = Query { name: goal.name(), demand: Demand::Never(Condition::Holds(bad)) };
        Sequential { structure, query, may_fail, meanings: self.meanings, fields: self.fields }
    }
}
