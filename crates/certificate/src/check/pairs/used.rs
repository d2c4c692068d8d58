//! How the closure check recognises markings that have a used view.
//!
//! A `bound` view is an [`Item`] of its rule. Of the others every row carries which pieces each of its atoms has
//! ([`Seen`]); at the end of the rule these are put together in the order of the atoms.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashSet;

use super::{Relation, View};
use crate::check::intern::Interner;
use crate::check::question::Item;
use crate::data::pairs::Piece;
use paramcheck_model::component::StateId;
use paramcheck_model::rule::{InstanceAtom, PredicateId, RuleId, VariableId};

/// Positions of atoms, each with the number of a piece that it has. A whole subtree is the atom 0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::check) struct Seen(BTreeSet<(usize, u32)>);

impl Seen {
    /// What a subtree or a component has, as that atom of a rule.
    pub(in crate::check) fn at(&self, atom: usize) -> Seen {
        Seen(self.0.iter().map(|(_, piece)| (atom, *piece)).collect())
    }

    /// Whether `other` has all of this.
    pub(in crate::check) fn is_within(&self, other: &Seen) -> bool {
        self.0.is_subset(&other.0)
    }

    /// What these atoms and others have.
    pub(in crate::check) fn with(&self, others: &Seen) -> Seen {
        if others.0.is_empty() { self.clone() } else { Seen(&self.0 | &others.0) }
    }
}

/// The used views.
#[derive(Debug, Default)]
pub(in crate::check) struct Used {
    /// By position in the document; `None` for one that is not used.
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

    /// Whether rows carry anything.
    pub(in crate::check) fn has_pieces(&self) -> bool {
        !self.whole.is_empty()
    }

    /// The `bound` views of a rule, each with its variables.
    pub(in crate::check) fn items(&self, rule: RuleId) -> Vec<(Vec<VariableId>, Item)> {
        let mut items: BTreeMap<Vec<VariableId>, FxHashSet<_>> = BTreeMap::new();
        for View { relation, places } in self.views.iter().flatten() {
            if *relation == Relation::Bound && places.iter().all(|(class, _)| class.0 == rule) {
                let (variables, places) =
                    places.iter().map(|(class, state)| (class.1, (class.2, *state))).unzip();
                items.entry(variables).or_default().insert(places);
            }
        }
        items.into_iter().map(|(variables, places)| (variables, Item::Bound { places })).collect()
    }

    /// The pieces that a configuration lists.
    pub(in crate::check) fn read(&self, listed: &[Piece]) -> Result<Seen, String> {
        let number = |piece: &Piece| {
            let View { relation, places } = self.views.get(piece.view)?.as_ref()?;
            let places = places.get(piece.from..piece.to)?.to_vec();
            Some((0, self.pieces.find(&View { relation: *relation, places })?))
        };
        let numbers: Option<_> = listed.iter().map(number).collect();
        numbers.map(Seen).ok_or_else(|| "it has seen what is no piece of a used view".to_owned())
    }

    /// What the component of an instance atom has.
    pub(in crate::check) fn of_component(&self, rule: RuleId, atom: &InstanceAtom, state: StateId) -> Seen {
        let own = [((rule, atom.variable, atom.component), state)];
        let pieces = self.pieces.iter().zip(0..).filter(|(piece, _)| piece.places == own);
        Seen(pieces.map(|(_, number)| (0, number)).collect())
    }

    /// What a node of `head` has whose atoms have `seen`; `None` if that is a whole view.
    pub(in crate::check) fn of_node(&self, head: PredicateId, seen: &Seen) -> Option<Seen> {
        let all: Vec<(usize, u32)> = seen.0.iter().copied().collect();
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
                result.0.insert((0, piece));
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
