//! Output for CADP: the system as an LNT module ([`lnt`](fn@lnt)) and a property in MCL ([`mcl`](fn@mcl)).
//!
//! *Not tested with CADP*, which was not available. The output follows its documentation, and a small parser
//! in the tests checks it against the following conventions.
//!
//! - A step emits `ASSIGN !id !"variable" !value` for each variable that it changes (the environment has id
//!   −1), then `DONE`. Initialization does so for all variables. Formulas are evaluated only at `DONE`, so
//!   intermediate states do not count. An agent that cannot act has no transition.
//! - `FAULT` ends a run that causes a runtime error.
//! - Undefined is encoded as the minimum integer minus one.

use paramcheck_base::index::Idx;
use paramcheck_program::notation::Syntax;

use crate::semantics::step::Rules;
use crate::syntax::model::System;
use crate::syntax::number::Width;

mod lnt;
mod mcl;

pub use lnt::lnt;
pub use mcl::mcl;

/// The operators that LNT and MCL share.
const SYNTAX: Syntax =
    Syntax { connectives: [" and ", " or "], not: |condition| format!("not ({condition})"), ..Syntax::INFIX };

/// The number that stands for undefined.
fn undefined(width: Width) -> i64 {
    width.bounds().0 - 1
}

/// Returns the header of a file, with each line enclosed in the comment delimiters `mark` and `end`.
fn heading(model: &str, what: &str, system: &System, rules: &Rules, [mark, end]: [&str; 2]) -> String {
    let lines = [
        format!("model:     {model}"),
        what.to_owned(),
        format!("schedule:  {}", super::shared::words(system, rules)),
        "not tested with CADP".to_owned(),
    ];
    let line = |line: &String| {
        format!("{mark}{}{end}\n", paramcheck_text::comment::one_line(line).replace("*)", "* )"))
    };
    lines.iter().map(line).collect()
}

/// Returns the id of a cell's owner (−1 for the environment) and the cell's name.
fn cell(system: &System, cell: usize) -> (i64, String) {
    let (agent, name) = system.cell_name(cell);
    (agent.map_or(-1, |agent| agent.index() as i64), name)
}
