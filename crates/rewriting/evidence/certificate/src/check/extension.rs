//! The interface between the closure check and whatever goes beyond Bozga and Iosif's method.
//!
//! The closure check computes markings and sets of places atom by atom. A [`Tracker`] attaches a *note* to each
//! marking, or to each set: a number that only the extension understands. It may also rule a marking or a set out.
//! Without extensions, all notes are [`BLANK`] and nothing is ruled out.

use std::ops::RangeInclusive;

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};

use super::base::{Interner, LocalSet, Meter, Tuple, TypedState};
use super::formula::ErrorStates;
use super::query::{Item, Query};
use super::resolve::Interface;

/// The information that one extension keeps about a marking or a set.
pub(super) type Note = u32;

/// The note of an empty group of atoms.
pub(super) const BLANK: Note = 0;

/// One note for each extension.
pub(super) type Notes = [Note; 3];

/// The notes of an empty group of atoms.
pub(super) const NO_NOTES: Notes = [BLANK; 3];

/// A new note. `None` rules out a marking that is unreachable or cannot be part of an error, or a set that is
/// not an invariant.
pub(super) type Noted<N = Note> = Result<Option<N>, Stop>;

/// The part of a marking that is visible at some variables.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Marking {
    /// The place of each variable.
    pub(super) places: Tuple<TypedState>,
    /// The number of the error state of the atoms so far.
    pub(super) error: u32,
}

/// The state that the closure check shares with its extensions.
pub(super) struct Context<'a> {
    pub(super) query: &'a Query<'a>,
    pub(super) parts: &'a Interner<LocalSet>,
    pub(super) errors: ErrorStates<'a>,
    pub(super) meter: Meter<'a>,
}

/// An atom of a rule, or a borrowed parameter that occurs in no atom.
pub(super) struct Site<'a> {
    pub(super) rule: RuleId,
    /// The position of the atom.
    pub(super) atom: Option<usize>,
    pub(super) variables: &'a [VariableId],
}

/// An item that a join evaluates.
pub(super) struct PlacedItem {
    /// The positions of its variables in the joined marking: those of the left group, then the new ones.
    pub(super) positions: Tuple<usize>,
    pub(super) item: Item,
}

/// A join of two groups of atoms of one rule.
pub(super) struct Join {
    pub(super) rule: RuleId,
    pub(super) items: Vec<PlacedItem>,
    /// The variables that are still needed afterwards, ascending.
    pub(super) kept: Vec<VariableId>,
    /// The positions of the run of consecutive atoms that this join completes.
    pub(super) run: Option<RangeInclusive<usize>>,
}

/// The reason why no more atoms follow.
#[derive(Clone, Copy)]
pub(super) enum End {
    /// All atoms of this rule are joined. The result is a subtree of its head.
    Rule(RuleId),
    /// A listed subtree of the root is a whole instance.
    Instance,
}

/// Follows markings (`T` is [`Marking`]) or sets of places (`T` is [`Interface`]) through a rule.
pub(super) trait Tracker<T> {
    /// An atom enters its rule. `below` is the listed note for a predicate atom, and blank otherwise.
    fn enter(&mut self, context: &mut Context<'_>, site: &Site<'_>, item: &T, below: Note) -> Noted;

    /// Two groups of atoms with these notes are joined to `item`.
    fn join(&mut self, context: &mut Context<'_>, join: &Join, item: &T, notes: [Note; 2]) -> Noted;

    /// The rule ends. This may add to the error state of a marking.
    fn end(&mut self, context: &mut Context<'_>, end: End, item: &mut T, note: Note) -> Noted;

    /// Whether a subtree with the note `actual` may be replaced by one with the note `listed`.
    fn covers(&mut self, item: &T, listed: Note, actual: Note) -> bool;
}

/// The extensions of one proof.
pub(super) struct Extensions<'a> {
    pub(super) markings: Stack<'a, Marking>,
    pub(super) sets: Stack<'a, Interface>,
}

/// Extensions that are applied one after the other.
pub(super) struct Stack<'a, T> {
    all: Vec<Box<dyn Tracker<T> + 'a>>,
    /// The notes of each listed configuration, or of each listed set.
    pub(super) listed: Vec<Notes>,
}

impl<'a, T> Stack<'a, T> {
    /// No extension, for a proof that lists `count` items.
    pub(super) fn new(count: usize) -> Self {
        Stack { all: Vec::new(), listed: vec![NO_NOTES; count] }
    }

    /// Adds an extension, with its note for each listed item.
    pub(super) fn push(&mut self, extension: impl Tracker<T> + 'a, listed: Vec<Note>) {
        for (notes, note) in self.listed.iter_mut().zip(listed) {
            notes[self.all.len()] = note;
        }
        self.all.push(Box::new(extension));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    fn each(&mut self, mut step: impl FnMut(&mut (dyn Tracker<T> + 'a), usize) -> Noted) -> Noted<Notes> {
        let mut notes = NO_NOTES;
        for (at, extension) in self.all.iter_mut().enumerate() {
            let Some(note) = step(extension.as_mut(), at)? else { return Ok(None) };
            notes[at] = note;
        }
        Ok(Some(notes))
    }

    pub(super) fn enter(
        &mut self,
        context: &mut Context<'_>,
        site: &Site<'_>,
        item: &T,
        below: Notes,
    ) -> Noted<Notes> {
        self.each(|extension, at| extension.enter(context, site, item, below[at]))
    }

    pub(super) fn join(
        &mut self,
        context: &mut Context<'_>,
        join: &Join,
        item: &T,
        notes: [Notes; 2],
    ) -> Noted<Notes> {
        self.each(|extension, at| extension.join(context, join, item, [notes[0][at], notes[1][at]]))
    }

    pub(super) fn end(
        &mut self,
        context: &mut Context<'_>,
        end: End,
        item: &mut T,
        notes: Notes,
    ) -> Noted<Notes> {
        self.each(|extension, at| extension.end(context, end, item, notes[at]))
    }

    /// Whether the notes of the listed item at `position` cover `actual`.
    pub(super) fn covers(&mut self, item: &T, position: usize, actual: Notes) -> bool {
        let listed = self.listed[position];
        self.all.iter_mut().enumerate().all(|(at, extension)| extension.covers(item, listed[at], actual[at]))
    }
}
