//! Lemmas: facts that were proved earlier and that a query may assume.

use std::rc::Rc;

use super::dead::DeadInteractions;
use super::exclusive::Exclusive;
use super::grammar::ProductionId;
use super::place::PlaceId;

/// The lemmas of one query. The default is empty.
#[derive(Clone, Default)]
pub(crate) struct Lemmas {
    /// Interactions that never fire.
    pub(crate) dead: DeadInteractions,
    /// Views that no reachable marking has.
    pub(crate) exclusive: Rc<Exclusive>,
}

impl Lemmas {
    pub(crate) fn is_empty(&self) -> bool {
        self.dead.all().is_empty() && self.exclusive.is_absent()
    }

    /// Whether the components in the slots of a production are never in these places together.
    pub(crate) fn forbid(&self, production: ProductionId, bound: &[PlaceId]) -> bool {
        self.exclusive.forbids(production, bound)
    }
}
