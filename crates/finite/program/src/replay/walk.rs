//! Random runs of a program, on its reference semantics.

use paramcheck_base::index::IndexVec;
use paramcheck_base::random::Random;
use paramcheck_reference::LabelId;

use super::Moment;
use crate::evolution::{Evolution, State};
use crate::expression::{DefinitionId, Expression, Reference};
use crate::program::Program;
use crate::triple::TripleId;

/// The number of random valuations that are tested against the assumption.
const MAX_SAMPLES: usize = 100;

/// The number of outcomes of a step among which one is chosen.
const MAX_OUTCOMES: usize = 16;

/// The number of values whose copy costs as much as one operation.
const COPIES_PER_OPERATION: usize = 32;

/// A run under construction.
pub struct Walk<'a> {
    program: &'a Program<'a>,
    evolution: &'a Evolution<'a>,
    moment: Moment,
    /// The initial value of each variable.
    pub initial: Vec<i64>,
    /// The steps so far.
    pub steps: Vec<TripleId>,
}

impl<'a> Walk<'a> {
    /// Starts in a uniformly distributed initial state. Returns `None` if no sample satisfies the assumption.
    pub fn new(program: &'a Program<'a>, evolution: &'a Evolution<'a>, random: &mut Random) -> Option<Self> {
        (0..MAX_SAMPLES).find_map(|_| {
            let variables = program.structure.variables.iter();
            let initial: Vec<_> = variables
                .map(|variable| {
                    variable.initial.get(random.below(variable.initial.len().max(1) as u64) as usize)
                })
                .collect::<Option<_>>()?;
            let moment = Moment::new(program, evolution, evolution.start(initial.clone())?, None, 0);
            Some(Walk { program, evolution, moment, initial, steps: Vec::new() })
        })
    }

    /// The current state.
    pub fn state(&self) -> &State {
        &self.moment.state
    }

    /// The label of the last step, if there has been one.
    pub fn last(&self) -> Option<LabelId> {
        self.moment.last
    }

    /// The agent that has the turn, under round-robin.
    pub fn turn(&self) -> u32 {
        self.moment.turn
    }

    /// Whether the condition of the program's property holds now.
    pub fn holds(&self) -> bool {
        self.moment.holds(self.program.structure, self.program.query.demand.condition())
    }

    /// Returns the steps that are enabled and that the schedule allows, in ascending order.
    pub fn enabled(&self) -> Vec<TripleId> {
        let all = self.moment.successors.iter().map(|(id, _)| *id);
        all.filter(|id| self.moment.may_take(self.program.structure, *id)).collect()
    }

    /// Takes a step, with a random outcome. Returns `None` unless it is [enabled](Walk::enabled).
    pub fn take(&mut self, step: TripleId, random: &mut Random) -> Option<()> {
        let structure = self.program.structure;
        let state = self.moment.state.clone();
        self.moment.successors.iter().find(|(id, _)| *id == step)?;
        let turn = self.moment.turn_after(structure, step)?;
        let outcomes: Vec<_> = self.evolution.outcomes(state, step).take(MAX_OUTCOMES).collect();
        let next = random.choose(&outcomes)?.clone();
        self.moment = Moment::new(self.program, self.evolution, next, structure.triples[step].label(), turn);
        self.steps.push(step);
        Some(())
    }

    /// Returns an upper estimate of the number of operations for one step of a run.
    pub fn cost(program: &Program<'_>) -> usize {
        // A definition is evaluated again for each of its uses.
        let size = |sizes: &IndexVec<DefinitionId, usize>, expression: &Expression| {
            let mut size: usize = 0;
            expression.visit(&mut |part| {
                size = size.saturating_add(match part {
                    Expression::Atom(Reference::Defined(id) | Reference::Truth(id)) => sizes[*id],
                    _ => 1,
                });
            });
            size
        };
        let structure = program.structure;
        let mut sizes = IndexVec::new();
        for definition in &structure.definitions {
            sizes.push(size(&sizes, &definition.value));
        }
        let copy = 1 + (structure.counters.len() + structure.variables.len()) / COPIES_PER_OPERATION;
        let expressions = structure.triples.iter().flat_map(|triple| {
            triple.assignments.iter().map(|assignment| &assignment.value).chain([&triple.guard])
        });
        let copies = copy.saturating_mul(structure.triples.len()) + structure.counters.len();
        expressions.map(|expression| size(&sizes, expression)).fold(copies, usize::saturating_add).max(1)
    }
}
