//! The further problems through which one invariant serves the proof of another property.

use paramcheck_rewriting_protocol::model::{Expr, Protocol};
use paramcheck_rewriting_search::subject::Subject;

use super::{Problem, Storage};

/// The number of times that the provers may start again with more lemmas.
pub(super) const MAX_VERSIONS: usize = 3;

/// The data that a problem with assumed lemmas borrows.
pub(super) struct Restricted {
    protocol: Protocol,
    storage: Storage,
}

impl<'s> Problem<'s> {
    /// Returns a copy of the problem with views of its own, in which other properties can be wanted.
    pub(crate) fn whole(&self) -> &Problem<'s> {
        self.whole.get_or_init(|| {
            Problem::new(self.subject, self.tuning, self.storage.whole.get_or_init(Box::default)).into()
        })
    }

    /// Returns a new problem whose theory assumes that these error conditions are unreachable, unless there are too many
    /// such problems.
    pub(crate) fn excluding(&self, excluded: Vec<Expr>) -> Option<&Problem<'s>> {
        let version = self.restricted.iter().position(|problem| problem.get().is_none())?;
        let protocol = Protocol { excluded, ..self.subject.protocol.clone() };
        let data = self.storage.restricted[version]
            .get_or_init(|| Restricted { protocol, storage: Storage::default() }.into());
        let subject = Subject { protocol: &data.protocol, ..self.subject };
        Some(
            self.restricted[version].get_or_init(|| Problem::new(subject, self.tuning, &data.storage).into()),
        )
    }
}
