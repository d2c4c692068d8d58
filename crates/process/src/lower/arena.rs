//! Where terms and labels are collected while lowering: equal things are one thing.

use std::collections::BTreeMap;
use std::hash::Hash;

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use crate::model::{Label, LabelId, Synchronization, Term, TermId};
use paramcheck_text::index::Idx;

/// Distinct values; the id of each is its index.
pub(crate) type Table<T> = IndexSet<T, FxBuildHasher>;

/// The id of `value`, which is added to `table` if it is new.
pub(crate) fn intern<I: Idx, T: Eq + Hash>(table: &mut Table<T>, value: T) -> I {
    I::new(table.insert_full(value).0)
}

/// The parts of a system that terms are made of.
#[derive(Default)]
pub(crate) struct Arena {
    pub(crate) labels: Table<Label>,
    pub(crate) terms: Table<Term>,
    pub(crate) synchronizations: Table<Synchronization>,
    pub(crate) restrictions: Table<Vec<LabelId>>,
    pub(crate) relabelings: Table<BTreeMap<LabelId, LabelId>>,
}

impl Arena {
    /// With `tau` as the only label.
    pub(crate) fn new() -> Self {
        Arena { labels: Table::from_iter([Label::Tau]), ..Arena::default() }
    }

    /// The term.
    pub(crate) fn term(&mut self, term: Term) -> TermId {
        intern(&mut self.terms, term)
    }

    /// `P; Q; …`; there is at least one operand.
    pub(crate) fn sequence(&mut self, operands: Vec<TermId>) -> TermId {
        let mut operands = operands.into_iter().rev();
        let last = operands.next().unwrap_or_else(|| self.term(Term::Nil));
        operands.fold(last, |rest, operand| self.term(Term::Sequence(operand, rest)))
    }
}
