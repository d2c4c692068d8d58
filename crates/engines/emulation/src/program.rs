//! A sequential program: a triple structure, one property and one scheduler.

use paramcheck_reference::Schedule;

use super::query::Query;
use super::triple::Structure;

/// The input of the writers and back ends.
#[derive(Clone, Copy, Debug)]
pub struct Program<'a> {
    /// The model's name in comments, such as its file name.
    pub model: &'a str,
    /// The behavior.
    pub structure: &'a Structure,
    /// The property to check.
    pub query: &'a Query,
    /// The scheduling assumption.
    pub schedule: Schedule,
}
