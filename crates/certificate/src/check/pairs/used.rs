//! Recognizes the markings that contain one of the views that the proof uses, for the closure check.
//!
//! A `bound` view is [`Excluded`] in its rule. An [`Extension`] handles the other views: a *piece* is a
//! contiguous part of a view, and the note of a marking lists the pieces that occur in each atom of the rule
//! ([`Seen`]). At the end of the rule, these pieces are concatenated in the order of the atoms.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::view::{Relation, View};
use crate::check::base::Interner;
use crate::check::extension::{BLANK, Context, End, Extension, Extensions, Join, Marking, Note, Noted, Site};
use crate::check::query::Excluded;
use crate::check::rejection::{Rejection, Section};
use crate::data::{Proof, pairs::Piece};
use paramcheck_model::rule::{Atom, PredicateId};

/// Pairs of an atom's position and the number of a piece that occurs in that atom. The pieces of a complete
/// subtree all have position 0.
type Seen = BTreeSet<(usize, u32)>;

/// The views that the proof uses.
#[derive(Debug, Default)]
pub(in crate::check) struct Used {
    /// The views, indexed by their position in the document. An unused view is `None`.
    views: Vec<Option<View>>,
    pieces: Interner<View>,
    /// The pieces that are whole views.
    whole: FxHashSet<u32>,
}

impl Used {
    pub(super) fn new(views: Vec<Option<View>>) -> Self {
        let (mut pieces, mut whole) = (Interner::default(), FxHashSet::default());
        for view in views.iter().flatten().filter(|view| view.relation != Relation::Bound) {
            whole.insert(pieces.intern(view.clone()));
            for places in (1..view.places.len()).flat_map(|length| view.places.windows(length)) {
                pieces.intern(View { relation: view.relation, places: places.to_vec() });
            }
        }
        Used { views, pieces, whole }
    }

    /// The `bound` views.
    pub(in crate::check) fn excluded(&self) -> Excluded {
        let mut excluded = Excluded::new();
        for view in self.views.iter().flatten().filter(|view| view.relation == Relation::Bound) {
            let ((rule, ..), _) = view.places[0];
            let (variables, places) =
                view.places.iter().map(|(class, state)| (class.1, (class.2, *state))).unzip();
            excluded.entry((rule, variables)).or_default().insert(places);
        }
        excluded
    }

    /// Reads the pieces that `proof` lists, and adds the extension that tracks them, unless all used views
    /// are `bound`.
    ///
    /// # Errors
    /// A piece that belongs to no used view.
    pub(in crate::check) fn extend<'a>(
        &'a self,
        extensions: &mut Extensions<'a>,
        section: Section,
        proof: &Proof,
    ) -> Result<(), Rejection> {
        let mut notes = Interner::default();
        notes.intern(Seen::new());
        let listed = section.read_each("configurations", &proof.configurations, |configuration| {
            Ok(notes.intern(self.read(&configuration.seen)?))
        })?;
        if !self.whole.is_empty() {
            extensions.markings.push(Recognizer { used: self, notes, nodes: FxHashMap::default() }, listed);
        }
        Ok(())
    }

    /// The pieces that a configuration lists.
    fn read(&self, listed: &[Piece]) -> Result<Seen, String> {
        let number = |piece: &Piece| {
            let View { relation, places } = self.views.get(piece.view)?.as_ref()?;
            let places = places.get(piece.from..piece.to)?.to_vec();
            Some((0, self.pieces.find(&View { relation: *relation, places })?))
        };
        let numbers: Option<_> = listed.iter().map(number).collect();
        numbers.ok_or_else(|| "`seen` lists a piece that belongs to no used view".to_owned())
    }

    /// The pieces of a node of `head` whose atoms contain `seen`, or `None` if they form a whole view.
    fn of_node(&self, head: PredicateId, seen: &Seen) -> Option<Seen> {
        let all: Vec<(usize, u32)> = seen.iter().copied().collect();
        let mut so_far: BTreeSet<u32> = BTreeSet::new();
        for of_atom in all.chunk_by(|one, other| one.0 == other.0) {
            let before = so_far.clone();
            for (_, right) in of_atom {
                so_far.insert(*right);
                so_far.extend(before.iter().filter_map(|left| self.in_a_row(*left, *right)));
            }
        }
        let mut result = Seen::default();
        for piece in so_far {
            let relation = self.pieces.get(piece).relation;
            let ends_here = relation == Relation::Within(head);
            if self.whole.contains(&piece) && (ends_here || relation == Relation::Ordered) {
                return None;
            }
            if !ends_here {
                result.insert((0, piece));
            }
        }
        Some(result)
    }

    fn in_a_row(&self, left: u32, right: u32) -> Option<u32> {
        let (mut both, right) = (self.pieces.get(left).clone(), self.pieces.get(right));
        both.places.extend(&right.places);
        self.pieces.find(&both).filter(|_| both.relation == right.relation)
    }
}

/// The extension: a note is the number of a [`Seen`].
struct Recognizer<'a> {
    used: &'a Used,
    notes: Interner<Seen>,
    /// The results of [`Used::of_node`].
    nodes: FxHashMap<(PredicateId, Note), Option<Note>>,
}

impl Recognizer<'_> {
    fn of_node(&mut self, head: PredicateId, note: Note) -> Option<Note> {
        let of_node = || self.used.of_node(head, self.notes.get(note)).map(|seen| self.notes.intern(seen));
        *self.nodes.entry((head, note)).or_insert_with(of_node)
    }
}

impl Extension<Marking> for Recognizer<'_> {
    fn enter(&mut self, context: &mut Context<'_>, site: &Site<'_>, marking: &Marking, below: Note) -> Noted {
        let Some(at) = site.atom else { return Ok(Some(BLANK)) };
        let seen = match &context.query.system.rules[site.rule].atoms[at] {
            Atom::Instance(atom) => {
                let own = [((site.rule, atom.variable, atom.component), marking.places[0].1)];
                let pieces = self.used.pieces.iter().zip(0..).filter(|(piece, _)| piece.places == own);
                pieces.map(|(_, number)| (at, number)).collect()
            }
            Atom::Predicate(_) => self.notes.get(below).iter().map(|(_, piece)| (at, *piece)).collect(),
        };
        Ok(Some(self.notes.intern(seen)))
    }

    fn join(
        &mut self,
        context: &mut Context<'_>,
        join: &Join,
        _: &Marking,
        [left, right]: [Note; 2],
    ) -> Noted {
        let both = if right == BLANK {
            left
        } else {
            self.notes.intern(self.notes.get(left) | self.notes.get(right))
        };
        // Adding atoms never removes a view.
        Ok(self.of_node(context.query.system.rules[join.rule].head, both).map(|_| both))
    }

    fn end(&mut self, context: &mut Context<'_>, end: End, _: &mut Marking, note: Note) -> Noted {
        Ok(match end {
            End::Rule(rule) => self.of_node(context.query.system.rules[rule].head, note),
            End::Instance => Some(note),
        })
    }

    fn covers(&mut self, _: PredicateId, _: &Marking, listed: Note, actual: Note) -> bool {
        self.notes.get(listed).is_subset(self.notes.get(actual))
    }
}
