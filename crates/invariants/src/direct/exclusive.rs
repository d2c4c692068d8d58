//! Recognises the markings that have one of some exclusive views, from the leaves up.
//!
//! Views come in (from [`pairs`](crate::pairs), chosen by [`by_pairs`](super::by_pairs)). A pair that is bound
//! together is seen at the slots of a production. Of the others a part of a marking shows which *pieces* it
//! has: runs of consecutive places of a view. Joins are not in document order, so until a rule is complete
//! pieces are kept per atom.

use std::collections::BTreeSet;

use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use paramcheck_certificate::data::pairs::Piece;
use paramcheck_model::component::StateId;
use paramcheck_model::rule::{Atom, PredicateId};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;

use super::grammar::{Grammar, Production, ProductionId, SymbolId, SymbolKind};
use super::place::{PlaceId, Places};
use crate::pairs::view::{Class, Relation, View};

/// The number of what a part of a marking has of the views; 0 is nothing.
pub(crate) type Seen = u32;

/// Atoms, and the numbers of pieces found in them. Leaves and predicates are one atom, 0.
type Found = BTreeSet<(usize, usize)>;

/// The recogniser of some views; by default of none.
#[derive(Clone, Debug, Default)]
pub(crate) struct Exclusive {
    joins: IndexVec<ProductionId, Join>,
    pieces: Vec<Watched>,
    /// The pieces of one place.
    single: FxHashMap<(Class, StateId), Vec<usize>>,
    /// What one piece left of another makes.
    longer: FxHashMap<(usize, usize), usize>,
    found: Vec<Found>,
    numbers: FxHashMap<Found, Seen>,
    joined: FxHashMap<(ProductionId, Seen, Seen), Option<Seen>>,
}

#[derive(Clone, Debug)]
struct Watched {
    /// As a certificate names it.
    name: Piece,
    relation: Relation,
    is_whole: bool,
}

/// What a production has to do with views.
#[derive(Clone, Debug)]
struct Join {
    /// Two slots, and the places that exclude each other there.
    bound: FxHashMap<[usize; 2], FxHashSet<[PlaceId; 2]>>,
    /// Which atom of the rule each part is, if it is one.
    atoms: [Option<usize>; 2],
    /// The predicate, if the rule is complete with it.
    completes: Option<PredicateId>,
}

/// The slots at which a production sees a pair that is bound together.
pub(super) fn slots(production: &Production, view: &View) -> Option<[usize; 2]> {
    let (Relation::Bound, [(one, _), (other, _)]) = (view.relation, view.places.as_slice()) else {
        return None;
    };
    let slot = |class: &Class| production.variables.iter().position(|&variable| variable == class.variable);
    if one.rule == production.rule { Some([slot(one)?, slot(other)?]) } else { None }
}

impl Join {
    fn new(system: &System, grammar: &Grammar, production: &Production) -> Self {
        let atoms = &system.rules[production.rule].atoms;
        let atom = |symbol: Option<SymbolId>, child: Option<usize>| match grammar.symbols[symbol?].kind {
            SymbolKind::Instance { atom, .. } => {
                atoms.iter().positions(|one| matches!(one, Atom::Instance(_))).nth(atom)
            }
            _ => atoms.iter().positions(|one| matches!(one, Atom::Predicate(_))).nth(child?),
        };
        let [left, right] = production.children;
        let completes = match grammar.symbols[production.result].kind {
            SymbolKind::Predicate(head) => Some(head),
            _ => None,
        };
        let atoms = [atom(Some(production.left), left), atom(production.right, right)];
        Join { bound: FxHashMap::default(), atoms, completes }
    }
}

impl Exclusive {
    /// The recogniser of those of `views` whose positions are `used`.
    pub(crate) fn new(
        system: &System,
        places: &Places,
        grammar: &Grammar,
        views: &[View],
        used: &BTreeSet<usize>,
    ) -> Self {
        let joins = grammar.productions.iter().map(|production| Join::new(system, grammar, production));
        let mut exclusive = Exclusive { joins: joins.collect(), ..Exclusive::default() };
        exclusive.number(Found::new());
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

    /// Numbers a piece of `view`, and its own pieces.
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

    fn number(&mut self, found: Found) -> Seen {
        *self.numbers.entry(found).or_insert_with_key(|found| {
            self.found.push(found.clone());
            (self.found.len() - 1) as Seen
        })
    }

    /// Whether this is the default: the question does without pairs.
    pub(crate) fn is_absent(&self) -> bool {
        self.joins.is_empty()
    }

    /// Whether components bound to the slots of a production are where they are never at once.
    pub(crate) fn forbids(&self, production: ProductionId, bound: &[PlaceId]) -> bool {
        let mut pairs = self.joins.get(production).into_iter().flat_map(|join| &join.bound);
        pairs.any(|(slots, places)| places.contains(&slots.map(|slot| bound[slot])))
    }

    /// What a component has where it is created.
    pub(crate) fn leaf(&mut self, class: Class, state: StateId) -> Seen {
        let Some(pieces) = self.single.get(&(class, state)) else { return 0 };
        self.number(pieces.iter().map(|&piece| (0, piece)).collect())
    }

    /// What two parts have together; `None` if that is a whole view.
    pub(crate) fn join(&mut self, production: ProductionId, left: Seen, right: Seen) -> Option<Seen> {
        if left == 0 && right == 0 {
            return Some(0);
        }
        if let Some(&known) = self.joined.get(&(production, left, right)) {
            return known;
        }
        let seen = self.together(&self.joins[production], [left, right]).map(|found| self.number(found));
        self.joined.insert((production, left, right), seen);
        seen
    }

    fn together(&self, join: &Join, parts: [Seen; 2]) -> Option<Found> {
        let of_part = |(seen, atom): (Seen, Option<usize>)| {
            self.found[seen as usize].iter().map(move |&(at, piece)| (atom.unwrap_or(at), piece))
        };
        let found: Found = parts.into_iter().zip(join.atoms).flat_map(of_part).collect();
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

    /// Whether `other` has all that `one` has: then whatever completes a view with `one` does with `other`.
    pub(crate) fn is_within(&self, one: Seen, other: Seen) -> bool {
        one == 0 || one == other || self.found[one as usize].is_subset(&self.found[other as usize])
    }

    /// The pieces that a marking of a predicate's subtree has.
    pub(crate) fn pieces(&self, seen: Seen) -> Vec<Piece> {
        self.found
            .get(seen as usize)
            .into_iter()
            .flatten()
            .map(|&(_, piece)| self.pieces[piece].name)
            .collect()
    }
}
