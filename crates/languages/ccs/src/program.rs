//! Encodes processes as triples, following Tables 5 and 6, Definition 3.4 and Algorithm 1 of Di Stefano et al., with
//! corrections.
//!
//! `docs/internals/fixed-sizes.md` describes the encoding, and explains why the result is
//! strongly bisimilar to the process. The module `position` enumerates the *positions* (control points) of
//! each operand, identified by term, scope and continuation. Triples are built from the innermost scope
//! outward, and combined by synchronization algebras within agents (`joint`) and between them (`agents`).
//! Finally, `location` turns exit conditions into locations. The encoding shares no code with the interpreter
//! in `semantics`, which computes the same states independently.
//!
//! # Example
//!
//! ```
//! use paramcheck_program::table::table;
//! use paramcheck_ccs::program::encode;
//! use paramcheck_ccs::syntax::{Language, load};
//! use paramcheck_base::limits::Budget;
//!
//! let text = "system a.b.0 | 'a.0;";
//! let system = load(text, Language::Ccs).system.expect("the process is valid");
//! let structure = encode(&system, &Budget::unlimited())?;
//! // `a`, `b` and `'a` alone, and `a` with `'a`.
//! assert_eq!(structure.triples.iter().filter(|triple| triple.label().is_some()).count(), 4);
//! assert!(table(&structure, &Budget::unlimited()).is_ok_and(|text| text.contains("tau")));
//! # Ok::<(), paramcheck_program::triple::NotEncoded>(())
//! ```

use paramcheck_base::limits::Budget;
use paramcheck_program::triple::{NotEncoded, Structure};

use crate::program::work::Work;
use crate::syntax::model::{System, terminated};
use crate::syntax::show;

mod agents;
mod algebra;
mod joint;
mod location;
mod position;
pub mod query;
mod work;

#[cfg(test)]
mod tests;

/// Encodes a process, or the peers of a choreography, with the system's labels and the interpreter's agent
/// names.
///
/// There is one triple for each prefix in each distinct position, each synchronizing tuple, each join and
/// each agent's start. A parallel composition that is an alternative of a choice adds copies of its initial
/// triples.
///
/// # Errors
/// The budget is exhausted, or there are too many triples.
pub fn encode(system: &System, budget: &Budget) -> Result<Structure, NotEncoded> {
    let mut work = Work::new(budget);
    let terminated = terminated(&system.terms, &system.constants);
    let mut positions = position::Positions::new(system, &terminated);
    let drafts = agents::triples(system, &mut positions, &mut work)?;
    let mut structure = Structure { labels: show::labels(system), ..Structure::default() };
    location::finish(system, positions, drafts, &mut structure, &mut work)?;
    structure.architecture.groups = agents::groups(system, &mut Work::new(budget))?;
    Ok(structure)
}
