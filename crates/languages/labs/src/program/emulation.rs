//! Translates a system of agents and one property into a [`Program`](paramcheck_program::program::Program)
//! for other verifiers.
//!
//! The input is a system, the rules of a run, a goal (a property, or the absence of runtime errors) and an
//! optional step bound. The output is a [`Structure`] and a [`Query`](paramcheck_program::query::Query),
//! the form that all writers and back ends accept, with a mapping back to runs of the system
//! ([`AgentProgram::run`]).
//!
//! - Cells, pending messages (one bit each), ranks and the turn become variables. Program counters become
//!   counters.
//! - An agent's triple is copied for each combination of its choices (`[lo..hi]`, `pick`), so a list of
//!   triples determines a run.
//! - Each agent, tuple and kind of message has a triple without a program counter. With `--sync`, messages
//!   take priority over actions, and properties ignore the intermediate states.
//! - A runtime error, or a value outside the sets computed by [`analysis`](super::analysis), leads to a
//!   terminal state in which `fault` is set. So the analysis is not trusted: if no fault is reachable, its
//!   result is correct.
//! - A property of bounded runs becomes a reachability query: `steps` counts the steps, and a run ends in a
//!   state without successors.
//!
//! Expressions are translated from compiled code (`super::code`) and reimplement its semantics. Tests compare
//! the resulting states with the reference semantics.

use paramcheck_base::limits::Budget;
use paramcheck_checker::Faults;
use paramcheck_program::Structure;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{variable, within};

use super::machine::Tuple;
use super::triples::{self, Texts};
use super::unsupported::MAX_STEPS;
use super::{Engine, Unsupported};
use crate::semantics::step::Rules;
use crate::syntax::model::{KindId, System};

mod act;
mod build;
pub mod cadp;
mod cells;
mod counter;
mod decode;
mod message;
mod query;
mod shared;
mod value;

use build::Builder;
use cells::Cells;
pub use decode::AgentProgram;
use query::Needed;
pub use query::{FAULT, Goal};
use shared::Shared;

/// Builds the program for `goal`. `text` is the source of the system, which is quoted in comments.
///
/// # Errors
/// The system or the property cannot be translated, or the budget is exhausted.
pub fn program(
    system: &System,
    text: &str,
    rules: Rules,
    goal: Goal<'_>,
    steps: Option<usize>,
    budget: &Budget,
) -> Result<AgentProgram, Unsupported> {
    with_faults(system, text, rules, goal, steps, Faults::Separate, budget)
}

/// Like [`program`], with a choice of whether it fails on runtime errors.
///
/// # Errors
/// See [`program`].
pub fn with_faults(
    system: &System,
    text: &str,
    rules: Rules,
    goal: Goal<'_>,
    steps: Option<usize>,
    faults: Faults,
    budget: &Budget,
) -> Result<AgentProgram, Unsupported> {
    if steps > Some(MAX_STEPS) {
        return Err(Unsupported::Steps);
    }

    let engine = Engine::new(system, rules, budget)?;
    let kinds = engine.triples();
    let machine = engine.machine();
    // Each message is expanded for all copies, and each new rank for all other copies.
    if machine.tuples.iter().any(Tuple::is_wide) {
        return Err(Unsupported::TooLarge);
    }
    let mut structure = Structure { order: Some(shared::words(system, &rules)), ..Structure::default() };
    let cells = Cells::new(system, engine.values(), &mut structure);
    let cell_count = structure.variables.len();
    let shared = Shared::new(machine, &mut structure);
    let needed = Needed::new(goal, steps, faults, &mut structure);
    let texts = Texts { system, text, rules };
    let title = |kind: KindId, triple: triples::TripleId| texts.action(&kinds[kind].triples[triple]);
    let (counters, joins) = counter::counters(system, kinds, title, &mut structure);
    structure.invariants = cells.invariants(&structure);
    structure.invariants.extend(shared.invariants());
    let others = structure.variables.enumerate().skip(cell_count);
    structure.invariants.extend(others.map(|(id, declared)| within(&variable(id), declared.bounds())));
    let builder = Builder {
        machine,
        kinds,
        texts,
        counters,
        definitions: Definitions::new(structure),
        cells,
        shared,
        needed,
        drafts: Vec::new(),
        budget,
    };
    builder.finish(goal, joins)
}
