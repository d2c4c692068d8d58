//! Proves `fault` if the types leave no room for a runtime error.

use crate::methods::Method;
use crate::problem::Problem;
use crate::task::{Proof, require};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, _| {
        require(problem.subject.is_typed(task.goal))?;
        Ok(Proof::Types.into())
    })
}
