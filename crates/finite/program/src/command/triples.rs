//! Reads triples as guarded commands.
//!
//! Slot `i` is counter `i`, and the variables follow the counters. Command `i` is the `i`th of the [steps](Structure::steps).
//! Under round-robin, one more slot holds the turn.

use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::Schedule;
use rustc_hash::FxHashMap;

use super::{Command, Commands, Effect, Linked, NONE, Values, conditional};
use crate::evolution::Evolution;
use crate::expression::logic::{all, any, branch};
use crate::expression::terms::{TRUE, at_most, equal, is, number, plus, variable};
use crate::expression::{Assignment, Definition, Expression, Reference, VariableId};
use crate::triple::{CounterId, LocationId, Structure, Triple};

fn slot(counter: CounterId) -> VariableId {
    VariableId::new(counter.index())
}

fn is_at(counter: CounterId, locations: impl IntoIterator<Item = LocationId>) -> Expression {
    any(locations.into_iter().map(|location| is(slot(counter), location.index() as i64)))
}

fn exit(triple: &Triple) -> Vec<Effect> {
    assert!(triple.cases.is_empty(), "an exit condition is constant");
    triple
        .exit
        .iter()
        .map(|(counter, location)| Effect::Set(slot(*counter), number(location.index() as i64)))
        .collect()
}

/// Returns the command that creates the initial states.
fn initial(structure: &Structure) -> Command {
    let mut values = Vec::new();
    for location in Evolution::new(structure).started_counters() {
        values.push(Values::Listed(vec![location.index() as i64]));
    }
    for declared in &structure.variables {
        values.push(match declared.initial.intervals() {
            &[(low, high)] if low < high => Values::Range(low, high),
            _ => Values::Listed(declared.initial.iter().collect()),
        });
    }
    Command::initial(
        values,
        &structure.assumption.as_ref().map_or(TRUE, |assumption| structure.on_slots(assumption)),
    )
}

impl Structure {
    /// Rewrites an expression for the commands of [`Commands::of_triples`].
    pub fn on_slots(&self, expression: &Expression) -> Expression {
        expression.substituted(&mut |atom| match atom {
            Reference::Variable(id) => variable(self.slot(*id)),
            Reference::At(counter, locations) => is_at(*counter, locations.iter().copied()),
            Reference::Element(array, index) => {
                let array = &self.arrays[*array];
                element(self.slot(array.first), &self.on_slots(index), 0..array.count)
            }
            Reference::Defined(_) | Reference::Truth(_) => Expression::Atom(atom.clone()),
        })
    }

    fn slot(&self, variable: VariableId) -> VariableId {
        VariableId::new(self.counters.len() + variable.index())
    }
}

/// Reads the slot at the distance `index` from `first`, by binary search in `range`.
fn element(first: VariableId, index: &Expression, range: Range<usize>) -> Expression {
    if range.len() == 1 {
        return variable(VariableId::new(first.index() + range.start));
    }
    let middle = range.start.midpoint(range.end);
    let is_upper = at_most(number(middle as i64), index.clone());
    branch(is_upper, element(first, index, middle..range.end), element(first, index, range.start..middle))
}

impl Commands {
    /// Converts a structure without cases, whose assignments are in range wherever their guards hold. Only its steps may have data.
    /// Of the schedules, only round-robin changes states and steps.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn of_triples(structure: &Structure, schedule: Schedule, budget: &Budget) -> Result<Commands, Stop> {
        let mut pace = budget.pace();
        let mut holders = FxHashMap::<_, Vec<LocationId>>::default();
        for (counter, declared) in structure.counters.enumerate() {
            for (location, about) in declared.locations.enumerate() {
                for offer in &about.offers {
                    pace()?;
                    holders.entry((counter, *offer)).or_default().push(location);
                }
            }
        }
        let entry = |triple: &Triple| {
            all(triple
                .entry
                .iter()
                .map(|wanted| is_at(wanted.0, holders.get(wanted).into_iter().flatten().copied())))
        };

        let silent = structure.silent().map(|(_, triple)| triple).collect_vec();
        let joins =
            silent.iter().map(|triple| conditional(entry(triple), exit(triple), Vec::new())).collect();
        let mut linked = Linked::new(structure, silent);
        let mut commands = Vec::new();
        for (_, triple) in structure.steps() {
            pace()?;
            let mut effects = exit(triple);
            for Assignment { variable, value } in &triple.assignments {
                effects.push(Effect::Set(structure.slot(*variable), structure.on_slots(value)));
            }
            let guard = all([entry(triple), structure.on_slots(&triple.guard)]);
            commands.push(Command {
                joins: linked.enabled_by(triple, &mut pace)?,
                ..Command::new(guard, effects)
            });
        }

        let counters =
            structure.counters.iter().map(|counter| Values::Range(0, counter.locations.len() as i64 - 1));
        let slots = counters
            .chain(
                structure.variables.iter().map(|declared| Values::Range(declared.least, declared.greatest)),
            )
            .collect();
        let definitions = structure
            .definitions
            .iter()
            .map(|definition| Definition {
                value: structure.on_slots(&definition.value),
                ..definition.clone()
            })
            .collect();
        let is_terminated =
            all(structure.agents.iter().map(|agent| is_at(agent.counter, structure.finals(agent.counter))));
        let mut system = Commands {
            definitions,
            joins,
            is_terminated,
            ..Commands::new(slots, initial(structure), commands)
        };
        if schedule == Schedule::RoundRobin {
            system.take_turns(structure);
        }
        Ok(system)
    }

    /// Restricts the steps to those of the *actor*: the first enabled agent from the turn on. The turn then passes to the next.
    fn take_turns(&mut self, structure: &Structure) {
        let count = structure.agents.len();
        let last = count as i64 - 1;
        let turn = self.slots.push(Values::Range(0, last));
        self.initial.effects.push(Effect::Set(turn, number(0)));

        let mut guards = vec![Vec::new(); count];
        for (command, (_, triple)) in self.commands.iter().zip_eq(structure.steps()) {
            for agent in &triple.agents {
                guards[*agent as usize].push(all(command.guard.iter().cloned()));
            }
        }
        let able =
            guards.into_iter().map(|of_agent| self.define("able", any(of_agent), (0, 1))).collect_vec();
        let ahead = (0..)
            .zip(&able)
            .map(|(agent, is_able)| all([at_most(variable(turn), number(agent)), is_able.clone()]));
        let candidates = ahead.chain(able.iter().cloned()).collect_vec();
        let actor = self.first(&candidates, 0..2 * count);

        let next = branch(equal(actor.clone(), number(last)), number(0), plus(actor.clone(), number(1)));
        for (command, (_, triple)) in self.commands.iter_mut().zip_eq(structure.steps()) {
            command
                .guard
                .push(any(triple.agents.iter().map(|agent| equal(actor.clone(), number((*agent).into())))));
            command.effects.push(Effect::Set(turn, next.clone()));
        }
    }

    /// Defines the first agent in `range` whose condition holds, or [`NONE`]. `candidates` lists the agents twice. The depth
    /// is logarithmic.
    fn first(&mut self, candidates: &[Expression], range: Range<usize>) -> Expression {
        let agents = candidates.len() / 2;
        let value = if range.len() == 1 {
            branch(candidates[range.start].clone(), number((range.start % agents) as i64), number(NONE))
        } else {
            let middle = range.start.midpoint(range.end);
            let earlier = self.first(candidates, range.start..middle);
            let later = self.first(candidates, middle..range.end);
            branch(equal(earlier.clone(), number(NONE)), later, earlier)
        };
        self.define("actor", value, (NONE, agents as i64 - 1))
    }

    fn define(&mut self, what: &str, value: Expression, bounds: (i64, i64)) -> Expression {
        let reference = if value.is_condition() { Reference::Truth } else { Reference::Defined };
        let name = format!("{what}_{}", self.definitions.len());
        Expression::Atom(reference(self.definitions.push(Definition { name, value, bounds })))
    }
}
