//! A network invariant: finitely many automata that describe the behavior of all subtrees.

use paramcheck_equivalence::Error;
use paramcheck_interface::Bug;
use paramcheck_rewriting_certificate::data::Certificate;

use crate::EngineChoice;
use crate::methods::{Method, Turn};
use crate::problem::Problem;
use crate::task::require;

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, &Turn { budget, .. }| {
        require(problem.tuning.network && problem.tuning.engine == EngineChoice::Direct)?;
        let view = problem.system(task, budget)?;
        let system = view.decider.system;

        let certificate = match paramcheck_rewriting_network::search(system, &view.error.formula, budget) {
            Ok(Some(network)) => Some(Certificate { network, ..Certificate::empty(system, &view.error) }),
            Err(Error::Rejected(what)) => return Err(Bug::new(format!("{what} was rejected")).into()),
            _ => None,
        };
        view.certify(certificate, budget)
    })
}
