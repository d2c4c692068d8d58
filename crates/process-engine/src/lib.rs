//! Processes as triples: Tables 5 and 6, Definition 3.4 and Algorithm 1 of the paper, repaired.
//!
//! `docs/reference/backends.md` explains how, where it differs from the paper, and why the result is strongly
//! bisimilar to the process. In short: a *position* is what is left of an operand (`position` finds all of
//! them, by term, scope and continuation); triples are made scope by scope, inner ones first, and put
//! together by synchronization algebras (`joint`), within agents as outside (`agents`); then exit conditions
//! become locations (`location`). Nothing of `semantics` is used: the interpreter there is the other way to
//! the same states.
//!
//! # Example
//!
//! ```
//! use paramcheck_emulation::table::table;
//! use paramcheck_process_engine::encode;
//! use paramcheck_process::{Language, load};
//! use paramcheck_text::limits::Budget;
//!
//! let text = "system a.b.0 | 'a.0;";
//! let system = load(text, Language::Ccs).system.expect("the process has a meaning");
//! let structure = encode(&system, &Budget::unlimited())?;
//! // `a`, `b` and `'a` by themselves, and `a` with `'a`.
//! assert_eq!(structure.triples.iter().filter(|triple| triple.label().is_some()).count(), 4);
//! assert!(table(&structure, &Budget::unlimited()).is_ok_and(|text| text.contains("tau")));
//! # Ok::<(), paramcheck_emulation::triple::NotEncoded>(())
//! ```

use paramcheck_emulation::triple::{NotEncoded, Structure};
use paramcheck_process::model::{System, terminated};
use paramcheck_process::show;
use paramcheck_text::limits::Budget;

use crate::work::Work;

mod agents;
mod algebra;
mod joint;
mod location;
pub mod paper;
mod position;
pub mod query;
mod work;

#[cfg(test)]
mod tests;

/// The triples of a process or of the peers of a choreography. Labels are the system's; the agents are those
/// of the interpreter, with the same names. One triple for each prefix (in each position that is not the same
/// as another: equal rests share theirs), for each tuple that may synchronize, each copy of an initial triple
/// of a parallel composition that is an alternative, each join, and one start triple per agent.
///
/// # Errors
/// The budget ended, or there are too many triples.
pub fn encode(system: &System, budget: &Budget) -> Result<Structure, NotEncoded> {
    let mut work = Work::new(budget);
    let terminated = terminated(&system.terms, &system.constants);
    let mut positions = position::Positions::new(system, &terminated);
    let drafts = agents::triples(system, &mut positions, &mut work)?;
    let mut structure = Structure { labels: show::labels(system), ..Structure::default() };
    location::finish(system, positions, drafts, &mut structure, &mut work)?;
    Ok(structure)
}
