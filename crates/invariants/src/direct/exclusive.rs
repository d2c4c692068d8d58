//! A bottom-up recognizer for the markings that contain an exclusive view.
//!
//! The views are computed by [`pairs`](crate::pairs) and selected by [`by_pairs`](super::by_pairs). A pair
//! that is bound by one rule is detected in the slots of a production. For other views, a partial marking
//! records which *pieces* it contains: sequences of consecutive places of a view. Joins do not follow
//! document order, so pieces are stored per atom until the rule is complete.

use std::collections::BTreeSet;
use std::rc::Rc;

use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use paramcheck_certificate::data::pairs::Piece;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{Atom, PredicateId};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;

use super::extension::{ErrorSoFar, Extension, Join};
use super::grammar::{Grammar, Production, ProductionId, SymbolId, SymbolKind};
use super::place::{PlaceId, Places};
use crate::intern::Numbered;
use crate::pairs::view::{Class, Relation, View};

/// The index of the set of pieces in a partial marking; 0 is the empty set.
pub(crate) type Seen = u32;

/// Pairs of an atom and a piece found in it. A leaf or a predicate counts as the single atom 0.
type Found = BTreeSet<(usize, usize)>;

/// A set of views, prepared for the grammar. The default is empty.
#[derive(Clone, Debug, Default)]
pub(crate) struct Exclusive {
    joins: IndexVec<ProductionId, Step>,
    pieces: Vec<Watched>,
    /// The pieces that consist of a single place.
    single: FxHashMap<(Class, StateId), Vec<usize>>,
    /// The concatenation of two pieces.
    longer: FxHashMap<(usize, usize), usize>,
}

#[derive(Clone, Debug)]
struct Watched {
    /// The name of the piece in a certificate.
    name: Piece,
    relation: Relation,
    is_whole: bool,
}

/// The data about views for one production.
#[derive(Clone, Debug)]
struct Step {
    /// For pairs of slots, the places that exclude each other in them.
    bound: FxHashMap<[usize; 2], FxHashSet<[PlaceId; 2]>>,
    /// For each part, its atom in the rule, unless it is not an atom.
    atoms: [Option<usize>; 2],
    /// The head predicate, if this production completes its rule.
    completes: Option<PredicateId>,
}

/// Returns the slots in which a production can detect a bound pair.
pub(super) fn slots(production: &Production, view: &View) -> Option<[usize; 2]> {
    let (Relation::Bound, [(one, _), (other, _)]) = (view.relation, view.places.as_slice()) else {
        return None;
    };
    let slot = |class: &Class| production.variables.iter().position(|&variable| variable == class.variable);
    if one.rule == production.rule { Some([slot(one)?, slot(other)?]) } else { None }
}

impl Step {
    fn new(system: &System, grammar: &Grammar, production: &Production) -> Self {
        let atoms = &system.rules[production.rule].atoms;
        let atom = |symbol: Option<SymbolId>, child: Option<usize>| match grammar.symbols[symbol?].kind {
            SymbolKind::Instance { atom, .. } => {
                atoms.iter().positions(|atom| matches!(atom, Atom::Instance(_))).nth(atom)
            }
            _ => atoms.iter().positions(|atom| matches!(atom, Atom::Predicate(_))).nth(child?),
        };
        let [left, right] = production.children;
        let completes = match grammar.symbols[production.result].kind {
            SymbolKind::Predicate(head) => Some(head),
            _ => None,
        };
        let atoms = [atom(Some(production.left), left), atom(production.right, right)];
        Step { bound: FxHashMap::default(), atoms, completes }
    }
}

impl Exclusive {
    /// Prepares the views at the positions in `used`.
    pub(crate) fn new(
        system: &System,
        places: &Places,
        grammar: &Grammar,
        views: &[View],
        used: &BTreeSet<usize>,
    ) -> Self {
        let joins = grammar.productions.iter().map(|production| Step::new(system, grammar, production));
        let mut exclusive = Exclusive { joins: joins.collect(), ..Exclusive::default() };
        let mut pieces = FxHashMap::default();
        for &position in used {
            let view = &views[position];
            if view.relation != Relation::Bound {
                let whole = exclusive.watch(
                    &mut pieces,
                    view,
                    Piece { view: position, from: 0, to: view.places.len() },
                );
                exclusive.pieces[whole].is_whole = true;
                continue;
            }
            let pair = [0, 1].map(|at| places.id(view.places[at].0.component, view.places[at].1));
            for (id, production) in grammar.productions.enumerate() {
                if let Some(slots) = slots(production, view) {
                    exclusive.joins[id].bound.entry(slots).or_default().insert(pair);
                }
            }
        }
        exclusive
    }

    /// Interns a piece of `view` and all its subpieces.
    fn watch(&mut self, known: &mut FxHashMap<View, usize>, view: &View, name: Piece) -> usize {
        let (relation, places) = (view.relation, &view.places[name.from..name.to]);
        let piece = *known.entry(View { relation, places: places.to_vec() }).or_insert(self.pieces.len());
        if piece < self.pieces.len() {
            return piece;
        }
        self.pieces.push(Watched { name, relation, is_whole: false });
        if let [place] = places {
            self.single.entry(*place).or_default().push(piece);
        }
        for cut in name.from + 1..name.to {
            let left = self.watch(known, view, Piece { to: cut, ..name });
            let right = self.watch(known, view, Piece { from: cut, ..name });
            self.longer.insert((left, right), piece);
        }
        piece
    }

    /// Whether this is the default, which means that the query uses no views.
    pub(crate) fn is_absent(&self) -> bool {
        self.joins.is_empty()
    }

    /// Whether the places in the slots of a production exclude each other.
    pub(crate) fn forbids(&self, production: ProductionId, bound: &[PlaceId]) -> bool {
        let mut pairs = self.joins.get(production).into_iter().flat_map(|join| &join.bound);
        pairs.any(|(slots, places)| places.contains(&slots.map(|slot| bound[slot])))
    }

    /// Returns the pieces in the union of two parts, or `None` if they complete a view.
    fn together(&self, production: ProductionId, parts: [&Found; 2]) -> Option<Found> {
        let join = &self.joins[production];
        let parts = parts.into_iter().zip(join.atoms);
        let found: Found = parts
            .flat_map(|(found, atom)| found.iter().map(move |&(at, piece)| (atom.unwrap_or(at), piece)))
            .collect();
        // Each piece with the atom in which it ends.
        let mut ending = Found::new();
        for &(atom, piece) in &found {
            let longer = ending.range(..(atom, 0)).filter_map(|&(_, left)| self.longer.get(&(left, piece)));
            let longer = longer.chain([&piece]).map(|&piece| (atom, piece)).collect_vec();
            ending.extend(longer);
        }
        let is_enclosed = |piece: &Watched| Some(piece.relation) == join.completes.map(Relation::Within);
        let mut whole = ending.iter().map(|&(_, piece)| &self.pieces[piece]).filter(|piece| piece.is_whole);
        if whole.any(|piece| piece.relation == Relation::Ordered || is_enclosed(piece)) {
            return None;
        }
        let open = ending.into_iter().filter(|&(_, piece)| !is_enclosed(&self.pieces[piece]));
        Some(if join.completes.is_some() { open.map(|(_, piece)| (0, piece)).collect() } else { found })
    }
}

/// The extension that tracks the pieces of views.
pub(crate) struct Recognizer {
    views: Rc<Exclusive>,
    found: Numbered<Found>,
    joined: FxHashMap<(ProductionId, [Seen; 2]), Option<Seen>>,
}

impl Extension for Recognizer {
    type Note = Seen;

    fn enter(&mut self, leaf: SymbolKind, component: TypeId, state: StateId) -> Option<Seen> {
        let SymbolKind::Instance { rule, variable, .. } = leaf else { return Some(0) };
        let pieces = self.views.single.get(&(Class { rule, variable, component }, state));
        Some(self.found.number(pieces.into_iter().flatten().map(|&piece| (0, piece)).collect()))
    }

    /// Rules out the markings that contain a complete view.
    fn join(&mut self, join: &Join<'_>, parts: [Seen; 2], _: &mut ErrorSoFar<'_>) -> Option<Seen> {
        if parts == [0, 0] {
            return Some(0);
        }
        *self.joined.entry((join.production, parts)).or_insert_with(|| {
            let found = self.views.together(join.production, parts.map(|seen| self.found.get(seen)))?;
            Some(self.found.number(found))
        })
    }

    fn end(&self, _: Seen, _: &mut ErrorSoFar<'_>) -> bool {
        true
    }

    /// A context that completes a view with fewer pieces also completes it with more.
    fn covers(&self, _: SymbolId, one: Seen, other: Seen) -> bool {
        one == 0 || one == other || self.found.get(one).is_subset(self.found.get(other))
    }
}

impl Recognizer {
    pub(crate) fn new(views: Rc<Exclusive>) -> Self {
        Recognizer { views, found: Numbered::starting_with(Found::new()), joined: FxHashMap::default() }
    }

    /// The pieces that a marking of a predicate's subtree has.
    pub(crate) fn pieces(&self, seen: Seen) -> Vec<Piece> {
        self.found.get(seen).iter().map(|&(_, piece)| self.views.pieces[piece].name).collect()
    }
}
