//! A sequential program: a triple structure, one question, one scheduler. What targets write.

use paramcheck_reference::Schedule;

use super::query::Query;
use super::triple::Structure;

/// What is written.
#[derive(Clone, Copy, Debug)]
pub struct Program<'a> {
    /// What the model is called in comments, such as the name of its file.
    pub model: &'a str,
    /// What it does.
    pub structure: &'a Structure,
    /// What is to be decided about it.
    pub query: &'a Query,
    /// What is assumed of the order in which agents act.
    pub schedule: Schedule,
}
