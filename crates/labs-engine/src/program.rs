//! A system of agents and one question about it as a [`Program`](paramcheck_emulation::program::Program), for other
//! verifiers.
//!
//! In: a system, the rules of a run, a property (or whether a fault is reached), and perhaps a bound on
//! steps. Out: a [`Structure`] and a [`Query`](paramcheck_emulation::query::Query), as processes and instances have them, which every writer
//! writes and every back end reads; and what leads back from its states and triples to runs of the system
//! ([`AgentProgram::run`]).
//!
//! - Cells, pending messages (a bit each), ranks and the turn are variables; program counters are counters.
//! - An agent's triple is one for each way to choose in it (`[lo..hi]`, `pick`), so a run is a list of
//!   triples.
//! - A message is a triple without program counter for each agent, tuple and kind. With `--sync` messages go
//!   before acts, and questions do not look at the states between.
//! - What leaves the language, or the values that analysis found ([`analysis`](super::analysis)), leads to a
//!   state in which `fault` is set and nothing is possible. So what analysis says is assumed nowhere: where
//!   no fault is reached, it is true.
//! - A question about bounded runs is one about reachability: `steps` are counted, and the end of a run is a
//!   state in which nothing is possible.
//!
//! Expressions are made of code (`super::code`), whose rules they repeat; tests hold their states against the
//! rules of the language.

use paramcheck_emulation::Structure;
use paramcheck_emulation::expression::define::Definitions;
use paramcheck_emulation::expression::terms::{variable, within};
use paramcheck_labs::model::{KindId, System};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_text::limits::Budget;

use super::machine::Tuple;
use super::triples::{self, Texts};
use super::{Engine, Unsupported};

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
pub use decode::{AgentProgram, AgentRun};
use query::Needed;
pub use query::{FAULT, Goal};
use shared::Shared;

/// The program of a question; `text` is what the system was read from, for comments.
///
/// # Errors
/// Why there is none.
pub fn program(
    system: &System,
    text: &str,
    rules: Rules,
    goal: Goal<'_>,
    steps: Option<usize>,
    budget: &Budget,
) -> Result<AgentProgram, Unsupported> {
    let engine = Engine::new(system, rules, budget)?;
    let (kinds, machine) = (engine.triples(), engine.machine());
    // Each message is written out for all copies, and each new rank for all others.
    if machine.tuples.iter().any(Tuple::is_wide) {
        return Err(Unsupported::TooLarge);
    }
    let mut structure = Structure { order: Some(shared::words(system, &rules)), ..Structure::default() };
    let cells = Cells::new(system, engine.values(), &mut structure);
    let cell_count = structure.variables.len();
    let shared = Shared::new(machine, &mut structure);
    let needed = Needed::new(goal, steps, &mut structure);
    let texts = Texts { system, text, rules };
    let title = |kind: KindId, triple: triples::TripleId| texts.action(&kinds[kind].triples[triple]);
    let (counters, joins) = counter::counters(system, kinds, title, &mut structure);
    structure.invariants = cells.invariants(&structure);
    structure.invariants.extend(shared.invariants());
    let others = structure.variables.enumerate().skip(cell_count);
    structure.invariants.extend(others.map(|(id, own)| within(&variable(id), own.bounds())));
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
