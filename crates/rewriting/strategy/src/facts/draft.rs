//! The facts that a method finds during one turn.
//!
//! A method often needs its own results at once. Once `swarm` has cleared an instance, it must not search that again in
//! the same turn. So a draft is a private copy of the [`Facts`], together with the list of what has been added to it.
//! Only that list leaves the method.

use std::ops::Deref;
use std::sync::Arc;

use paramcheck_interface::PropertyId;
use paramcheck_rewriting_search::sweep::Observations;

use super::{Fact, Facts};
use crate::task::Obstacle;

/// The known facts, including those of the current turn.
pub(crate) struct Draft<'s> {
    known: Facts<'s>,
    added: Vec<Fact>,
    /// Whether the observations may have changed. They become one fact at the end.
    has_observed: bool,
}

impl<'s> Deref for Draft<'s> {
    type Target = Facts<'s>;

    fn deref(&self) -> &Facts<'s> {
        &self.known
    }
}

impl<'s> Draft<'s> {
    pub(crate) fn new(known: &Facts<'s>) -> Self {
        Draft { known: known.clone(), added: Vec::new(), has_observed: false }
    }

    pub(crate) fn add(&mut self, fact: Fact) {
        self.known.merge(fact.clone());
        self.added.push(fact);
    }

    /// Adds the reason why the method has not proved a property.
    pub(crate) fn note(&mut self, id: PropertyId, obstacle: Obstacle) {
        self.add(Fact::Obstacle(id, obstacle));
    }

    /// Adds [`Fact::NotPreserved`] for the invariant with this name, unless that is a built-in lemma.
    pub(crate) fn note_not_preserved(&mut self, invariant: &str, step: &str) {
        if let Some(id) = self.known.subject.find(invariant) {
            self.add(Fact::NotPreserved(id, step.to_owned()));
        }
    }

    /// Adds [`Fact::Settled`] for the property with this name, unless that is a built-in lemma.
    pub(crate) fn note_settled(&mut self, property: &str) {
        if let Some(id) = self.known.subject.find(property) {
            self.add(Fact::Settled(id));
        }
    }

    /// Returns the observations, for a search to extend them.
    pub(crate) fn observations(&mut self) -> &mut Observations {
        self.has_observed = true;
        Arc::make_mut(&mut self.known.seen)
    }

    /// Returns the facts that have been added.
    pub(crate) fn finish(mut self) -> Vec<Fact> {
        if self.has_observed {
            self.added.push(Fact::Observed(self.known.seen));
        }
        self.added
    }
}
