//! The tables in which lowering interns terms and labels, so that equal values share an id.

use std::collections::BTreeMap;
use std::hash::Hash;

use indexmap::IndexSet;
use paramcheck_base::index::Idx;
use rustc_hash::FxBuildHasher;

use crate::syntax::model::{Label, LabelId, Synchronization, Term, TermId};

/// A set of interned values. The id of a value is its index.
pub(crate) type Table<T> = IndexSet<T, FxBuildHasher>;

/// Returns the id of `value`, and adds the value to `table` if it is new.
pub(crate) fn intern<I: Idx, T: Eq + Hash>(table: &mut Table<T>, value: T) -> I {
    I::new(table.insert_full(value).0)
}

/// The interned terms, and the labels and operator arguments that they refer to.
#[derive(Default)]
pub(crate) struct Arena {
    pub(crate) labels: Table<Label>,
    pub(crate) terms: Table<Term>,
    pub(crate) synchronizations: Table<Synchronization>,
    pub(crate) restrictions: Table<Vec<LabelId>>,
    pub(crate) relabelings: Table<BTreeMap<LabelId, LabelId>>,
}

impl Arena {
    /// Creates an arena that contains only the label `tau`.
    pub(crate) fn new() -> Self {
        Arena { labels: Table::from_iter([Label::Tau]), ..Arena::default() }
    }

    /// Interns `term`.
    pub(crate) fn term(&mut self, term: Term) -> TermId {
        intern(&mut self.terms, term)
    }

    /// Builds `P; Q; …` from one or more operands.
    pub(crate) fn sequence(&mut self, operands: Vec<TermId>) -> TermId {
        let mut operands = operands.into_iter().rev();
        let last = operands.next().unwrap_or_else(|| self.term(Term::Nil));
        operands.fold(last, |rest, operand| self.term(Term::Sequence(operand, rest)))
    }
}
