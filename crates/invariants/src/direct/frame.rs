//! What parts of markings make together, whatever sets have been learnt: places and error states.
//!
//! A *cell* of a symbol is the places of its slots, an error state, its readiness for collectives and its
//! terms: what a configuration shows beside its Q.
//!
//! Which cells exist, and which cell two parts' cells make by a production, depends on the system, the
//! error, the dropped interactions and the states that exclude each other alone. So the fixpoints of a
//! question, one after each set learnt, share one [`Frame`]; it grows as they need it.

use rustc_hash::FxHashMap;

use crate::firing::InteractionFiring;
use crate::pairs::view::Class;
use crate::summary::Member;
use paramcheck_certificate::data::Values;
use paramcheck_certificate::data::pairs::Piece;
use paramcheck_model::rule::{Combination, Parameter, PredicateId};
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use super::Direct;
use super::dead::DeadInteractions;
use super::error::{ErrorAutomaton, ErrorState, ErrorStateId, Group};
use super::exclusive::{Exclusive, Seen};
use super::grammar::{Grammar, Production, ProductionId, SlotInteraction, SymbolId, SymbolKind};
use super::intern::Interner;
use super::place::{PlaceId, Places};
use super::readiness::{Enabled, Readiness};
use super::results::{BLOCKED, Results, UNTRIED};
use super::structure::{Structure, TermTable, TermsId};
use super::summaries::{NOTHING, SummaryId};
use super::unobserved::Unobserved;

/// The number of a cell of a symbol.
pub(crate) type CellId = u32;

/// So many joints are kept. To look one up among more takes longer than to make it.
const MAX_JOINTS: usize = 14_000;

/// A component alone: what fixpoints begin with.
#[derive(Clone, Copy)]
pub(crate) struct Leaf {
    /// The leaf's symbol.
    pub(crate) symbol: SymbolId,
    /// Where the component is.
    pub(crate) place: PlaceId,
    /// Where it started, and the position of that state in `InstanceAtom::initial`; a borrowed one is
    /// created elsewhere.
    pub(crate) start: Option<(PlaceId, u32)>,
    /// Its cell.
    pub(crate) cell: CellId,
}

/// What joining two parts with certain places gives.
#[derive(Clone, Copy)]
enum Joint {
    /// No reachable marking looks so, or none is needed.
    Blocked,
    /// The result's places, whether an interaction is enabled, which patterns occur.
    Fits { places: u32, live: bool, patterns: u64 },
}

/// The cells of one symbol.
struct SymbolFrame {
    places: Interner<PlaceId>,
    cells: Vec<(u32, ErrorStateId)>,
    /// The first cell with these places and this error state: the *kin* of all that have them.
    ids: FxHashMap<(u32, ErrorStateId), CellId>,
    /// Per cell its kin, its readiness, what it has of exclusive views, and its terms.
    ready: Vec<(CellId, SummaryId, Seen, TermsId)>,
    /// The cells that are not the first of their kin.
    further: FxHashMap<(CellId, SummaryId, Seen, TermsId), CellId>,
    /// Per cell and production in which the symbol is a part (as left, then as right), the key of what must
    /// agree with the other part.
    keys: Vec<u32>,
}

/// What one production makes of cells.
struct ProductionFrame {
    /// What must agree between left and right parts.
    keys: Interner<PlaceId>,
    /// Per key, the left and the right cells that have it.
    partners: Vec<[Vec<CellId>; 2]>,
}

/// The cells of one question.
pub(crate) struct Frame<'a> {
    system: &'a System,
    places: &'a Places,
    grammar: &'a Grammar,
    dead: DeadInteractions,
    exclusive: Exclusive,
    suspect: Option<&'a InteractionFiring>,
    error: ErrorAutomaton,
    readiness: Option<Readiness<'a>>,
    structure: Option<Structure<'a>>,
    symbols: IndexVec<SymbolId, SymbolFrame>,
    productions: IndexVec<ProductionId, ProductionFrame>,
    results: Results,
    /// The latest joints: cells with the same places tend to come together.
    joints: FxHashMap<(ProductionId, u32, u32), Joint>,
    /// Whether it matters which transitions are enabled.
    follows_enabling: bool,
    pub(crate) unobserved: Unobserved,
    leaves: Vec<Leaf>,
    bound: Vec<PlaceId>,
    output: Vec<PlaceId>,
}

impl<'a> Frame<'a> {
    /// The leaves' cells.
    pub(crate) fn new(
        engine: &'a Direct<'a>,
        (dead, exclusive): (DeadInteractions, Exclusive),
        suspect: Option<&'a InteractionFiring>,
        error: ErrorAutomaton,
        budget: &Budget,
    ) -> Self {
        let Direct { system, places, grammar, .. } = engine;
        let follows_enabling = error.tracks_deadlock() || suspect.is_some() || !dead.all().is_empty();
        let merges = engine.scale.merges_states && !follows_enabling && exclusive.is_absent();
        let unobserved =
            if merges { Unobserved::new(places, grammar, error.groups()) } else { Unobserved::default() };
        let symbols = grammar.symbols.iter().map(|symbol| SymbolFrame {
            places: Interner::new(symbol.slots),
            cells: vec![],
            ids: FxHashMap::default(),
            ready: vec![],
            further: FxHashMap::default(),
            keys: vec![],
        });
        let productions = grammar.productions.iter().map(|production| ProductionFrame {
            keys: Interner::new(production.shared.len()),
            partners: vec![],
        });
        let (symbols, productions) = (symbols.collect(), productions.collect());
        let (leaves, bound, output) = (vec![], vec![], vec![]);
        let mut frame = Frame {
            system,
            places,
            grammar,
            dead,
            exclusive,
            suspect,
            structure: Structure::new(system, grammar, error.structures(), budget),
            error,
            readiness: None,
            symbols,
            productions,
            results: Results::default(),
            joints: FxHashMap::default(),
            follows_enabling,
            unobserved,
            leaves,
            bound,
            output,
        };
        frame.seed();
        frame.results = Results::new(grammar, |leaf| frame.symbols[leaf].cells.len());
        frame
    }

    /// Prepares for the collectives that matter to the question. To be called before anything is joined.
    ///
    /// # Errors
    /// `budget` ended.
    pub(crate) fn follow_collectives(&mut self, budget: &Budget) -> Result<(), Stop> {
        if self.readiness.is_none() {
            self.readiness =
                Readiness::new((self.system, self.grammar), &self.error, self.suspect, &self.dead, budget)?;
        }
        Ok(())
    }

    /// The error's automaton, for another frame in place of this one.
    pub(crate) fn take_error(&mut self) -> ErrorAutomaton {
        std::mem::replace(&mut self.error, ErrorAutomaton::suspect())
    }

    /// The error's automaton.
    pub(crate) fn error(&self) -> &ErrorAutomaton {
        &self.error
    }

    /// The terms, if the error has a structural formula.
    pub(crate) fn structure(&self) -> Option<&Structure<'a>> {
        self.structure.as_ref()
    }

    /// Makes sure that no cell is missing because its terms were not made.
    ///
    /// # Errors
    /// Why the budget ended; [`Stop::Work`] for a limit on terms.
    pub(crate) fn check_complete(&self) -> Result<(), Stop> {
        let failure = self.structure().and_then(Structure::failure);
        failure.map_or(Ok(()), |failure| Err(failure.stop().unwrap_or(Stop::Work)))
    }

    /// The grammar.
    pub(crate) fn grammar(&self) -> &'a Grammar {
        self.grammar
    }

    /// The components that can be leaves.
    pub(crate) fn leaves(&self) -> &[Leaf] {
        &self.leaves
    }

    /// Type and state of a place.
    pub(crate) fn places(&self) -> &'a Places {
        self.places
    }

    /// The places of a cell.
    pub(crate) fn places_of(&self, symbol: SymbolId, cell: CellId) -> &[PlaceId] {
        let state = &self.symbols[symbol];
        state.places.get(state.cells[cell as usize].0)
    }

    /// The error state of a cell.
    pub(crate) fn error_of(&self, symbol: SymbolId, cell: CellId) -> ErrorState {
        self.error.state(self.symbols[symbol].cells[cell as usize].1)
    }

    /// Whether a whole instance that shows this cell of the root is in the error.
    pub(crate) fn is_error(&mut self, cell: CellId) -> bool {
        let root = &self.symbols[self.grammar.root];
        let enabled = self.readiness.as_ref().map(|readiness| readiness.at_root(root.ready[cell as usize].1));
        let terms = root.ready[cell as usize].3;
        let error = self.enabling(root.cells[cell as usize].1, enabled.unwrap_or_default());
        let holds = |formula| self.structure().is_none_or(|all| all.holds(terms, formula));
        error.is_some_and(|error| self.error.is_error(error, &holds))
    }

    /// The first cell that differs from `cell` in nothing but readiness, pieces of views and terms.
    pub(crate) fn kin(&self, symbol: SymbolId, cell: CellId) -> CellId {
        self.symbols[symbol].ready[cell as usize].0
    }

    /// Of two cells of one kin: whether every context that makes an error of `other` makes one of `one`.
    pub(crate) fn is_nearer(&self, symbol: SymbolId, one: CellId, other: CellId) -> bool {
        if one == other {
            return true;
        }
        let [(_, ready, seen, terms), other] =
            [one, other].map(|cell| self.symbols[symbol].ready[cell as usize]);
        self.exclusive.is_within(seen, other.2)
            && self
                .readiness
                .as_ref()
                .is_none_or(|all| ready == other.1 || all.is_nearer(symbol, ready, other.1))
            && (terms == other.3 || self.structure().is_some_and(|all| all.is_nearer(terms, other.3)))
    }

    /// The terms of a cell of a predicate, by their positions in `table`.
    pub(crate) fn terms_of(&self, symbol: SymbolId, cell: CellId, table: &mut TermTable) -> Vec<usize> {
        let terms = self.symbols[symbol].ready[cell as usize].3;
        self.structure().map(|all| all.write(terms, table)).unwrap_or_default()
    }

    /// The pieces of exclusive views that a cell of a predicate has.
    pub(crate) fn seen_of(&self, symbol: SymbolId, cell: CellId) -> Vec<Piece> {
        self.exclusive.pieces(self.symbols[symbol].ready[cell as usize].2)
    }

    /// The interior and the pending readiness of a cell of a predicate, as a certificate has them.
    pub(crate) fn readiness_of(&self, predicate: PredicateId, cell: CellId) -> [Vec<Values>; 2] {
        let ready = self.symbols[SymbolId::new(predicate.index())].ready[cell as usize].1;
        self.readiness.as_ref().map(|all| all.summaries.write(predicate, ready)).unwrap_or_default()
    }

    /// The key of what must agree between a cell and its partners in a production. `position` is that of the
    /// production among those in which the symbol is a part: as left first, then as right.
    pub(crate) fn key(&self, symbol: SymbolId, cell: CellId, position: usize) -> usize {
        let definition = &self.grammar.symbols[symbol];
        let uses = definition.as_left.len() + definition.as_right.len();
        self.symbols[symbol].keys[cell as usize * uses + position] as usize
    }

    /// The cells of one side (0: left, 1: right) of a production that have a key. New ones come at the end.
    pub(crate) fn partners(&self, production: ProductionId, side: usize, key: usize) -> &[CellId] {
        &self.productions[production].partners[key][side]
    }

    /// The cell that two cells make by a production (0 for a part that isn't there); `None` if no reachable
    /// marking or no error looks so.
    pub(crate) fn join(&mut self, production: ProductionId, left: CellId, right: CellId) -> Option<CellId> {
        let mut result = *self.results.at(production, left, right);
        if result == UNTRIED {
            result = self.result(production, left, right).unwrap_or(BLOCKED);
            *self.results.at(production, left, right) = result;
        }
        (result != BLOCKED).then_some(result)
    }

    fn result(&mut self, id: ProductionId, left: CellId, right: CellId) -> Option<CellId> {
        let production = &self.grammar.productions[id];
        let (left_places, mut error) = self.symbols[production.left].cells[left as usize];
        let mut right_places = 0;
        if let Some(symbol) = production.right {
            let (places, other) = self.symbols[symbol].cells[right as usize];
            right_places = places;
            error = self.error.sum(error, other);
        }
        if self.error.is_hopeless(error) {
            return None;
        }
        let joint = match self.joints.get(&(id, left_places, right_places)) {
            Some(&joint) => joint,
            None => {
                let joint = self.joint(id, left_places, right_places);
                if self.joints.len() == MAX_JOINTS {
                    self.joints.clear();
                }
                self.joints.insert((id, left_places, right_places), joint);
                joint
            }
        };
        let Joint::Fits { places, live, patterns } = joint else { return None };
        let error = self.error.mark(error, live, patterns);
        let seen = |symbol: SymbolId, cell: CellId| self.symbols[symbol].ready[cell as usize].2;
        let other = production.right.map_or(0, |symbol| seen(symbol, right));
        let seen = self.exclusive.join(id, seen(production.left, left), other)?;
        let (ready, enabled) = self.collectives(id, left, right).unwrap_or_default();
        let error = self.enabling(error, enabled)?;
        let terms = self.terms(id, [left, right], error)?;
        Some(self.cell(production.result, places, error, (ready, seen, terms)))
    }

    /// The terms that two cells make; `None` if they are hopeless with this error state.
    fn terms(&mut self, id: ProductionId, cells: [CellId; 2], error: ErrorStateId) -> Option<TermsId> {
        if self.error.is_hopeless(error) {
            return None;
        }
        let Some(structure) = &mut self.structure else { return Some(0) };
        let production = &self.grammar.productions[id];
        let parts = [(production.left, cells[0]), (production.right.unwrap_or(production.left), cells[1])];
        let parts = parts.map(|(symbol, cell)| {
            let state = &self.symbols[symbol];
            (state.ready[cell as usize].3, state.places.get(state.cells[cell as usize].0))
        });
        let type_at = |side: usize, slot: usize| self.places.get(parts[side].1[slot]).0;
        let terms = structure.join(id, parts.map(|part| part.0), type_at)?;
        (!self.error.is_hopeless_with(error, &|formula| structure.is_possible(terms, formula)))
            .then_some(terms)
    }

    /// The readiness that two cells make, and what finishes enabled; `None` if no collective matters.
    fn collectives(&mut self, id: ProductionId, left: CellId, right: CellId) -> Option<(SummaryId, Enabled)> {
        let (readiness, production) = (self.readiness.as_mut()?, &self.grammar.productions[id]);
        let mut lift = |side, symbol: SymbolId, cell: CellId| {
            let state = &self.symbols[symbol];
            let places = state.cells[cell as usize].0;
            let members = state.places.get(places).iter().map(|&place| self.places.get(place));
            let members = members.map(|(component, state)| Member::At(component, state));
            readiness.lift((id, side), state.ready[cell as usize].1, places, members)
        };
        let parts = (lift(0, production.left, left), production.right.map(|symbol| lift(1, symbol, right)));
        Some(readiness.join(id, parts))
    }

    /// The error state of a marking that enables these choices too; `None` if it is not reachable.
    fn enabling(&mut self, error: ErrorStateId, enabled: Enabled) -> Option<ErrorStateId> {
        // A suspect is the only pattern of its question.
        (!enabled.dropped).then(|| self.error.mark(error, enabled.step, u64::from(enabled.suspect)))
    }

    /// The cell of places, an error state, a readiness, pieces of views and terms.
    fn cell(
        &mut self,
        symbol: SymbolId,
        places: u32,
        error: ErrorStateId,
        (ready, seen, terms): (SummaryId, Seen, TermsId),
    ) -> CellId {
        let state = &mut self.symbols[symbol];
        let cell = state.cells.len() as CellId;
        let kin = *state.ids.entry((places, error)).or_insert(cell);
        let is_first = kin == cell || state.ready[kin as usize] == (kin, ready, seen, terms);
        let known =
            if is_first { kin } else { *state.further.entry((kin, ready, seen, terms)).or_insert(cell) };
        if known != cell {
            return known;
        }
        state.cells.push((places, error));
        state.ready.push((kin, ready, seen, terms));
        let definition = &self.grammar.symbols[symbol];
        let places = state.places.get(places);
        let as_left = definition.as_left.iter().map(|&production| (production, true));
        let as_right = definition.as_right.iter().map(|&production| (production, false));
        for (production, is_left) in as_left.chain(as_right) {
            let shared = &self.grammar.productions[production].shared;
            self.output.clear();
            self.output.extend(shared.iter().map(|&(l, r)| places[if is_left { l } else { r }]));
            let known = &mut self.productions[production];
            let key = known.keys.intern(&self.output);
            if known.partners.len() <= key as usize {
                known.partners.push([vec![], vec![]]);
            }
            known.partners[key as usize][usize::from(!is_left)].push(cell);
            state.keys.push(key);
        }
        cell
    }

    fn seed(&mut self) {
        let (system, grammar) = (self.system, self.grammar);
        for (symbol, definition) in grammar.symbols.enumerate() {
            match definition.kind {
                SymbolKind::Instance { rule, atom, .. } => {
                    let Some(instance) = grammar.instance(system, rule, atom) else { continue };
                    for (position, &initial) in instance.initial.iter().enumerate() {
                        for state in system.types[instance.component].states.indices() {
                            let error = self.error.component(system, instance.component, state);
                            let start = self.places.id(instance.component, initial);
                            let place = self.places.id(instance.component, state);
                            let seen = self.exclusive.leaf(Class::of(rule, instance), state);
                            self.leaf(symbol, place, Some((start, position as u32)), (error, seen));
                        }
                    }
                }
                SymbolKind::Borrowed { rule, variable } => {
                    for &component in &system.rules[rule].variables[variable].types {
                        for state in system.types[component].states.indices() {
                            let error = self.error.nothing();
                            self.leaf(symbol, self.places.id(component, state), None, (error, 0));
                        }
                    }
                }
                SymbolKind::Predicate(_) | SymbolKind::Prefix => {}
            }
        }
    }

    fn leaf(
        &mut self,
        symbol: SymbolId,
        place: PlaceId,
        start: Option<(PlaceId, u32)>,
        (error, seen): (ErrorStateId, Seen),
    ) {
        if self.error.is_hopeless(error) {
            return;
        }
        let (kind, at) = (self.grammar.symbols[symbol].kind, self.places.get(place));
        let Some(terms) = self.structure.as_mut().map_or(Some(0), |all| all.leaf(kind, at)) else { return };
        let places =
            self.symbols[symbol].places.intern(&[self.unobserved.representative(place).unwrap_or(place)]);
        let cell = self.cell(symbol, places, error, (NOTHING, seen, terms));
        self.leaves.push(Leaf { symbol, place, start, cell });
    }

    /// Looks at the interactions and patterns of a production between two parts' places.
    fn joint(&mut self, id: ProductionId, left: u32, right: u32) -> Joint {
        let production = &self.grammar.productions[id];
        let mut bound = std::mem::take(&mut self.bound);
        bound.clear();
        bound.extend(self.symbols[production.left].places.get(left));
        if let Some(symbol) = production.right {
            bound.extend(self.symbols[symbol].places.get(right));
        }
        let joint = if self.exclusive.forbids(id, &bound) {
            Joint::Blocked
        } else {
            self.joint_of(production, &bound)
        };
        self.bound = bound;
        joint
    }

    fn joint_of(&mut self, production: &Production, bound: &[PlaceId]) -> Joint {
        let (mut live, mut patterns) = (false, 0u64);
        for interaction in production.interactions.iter().take_while(|_| self.follows_enabling) {
            if !interaction.participants.iter().all(|&(port, slot)| self.places.offers(bound[slot], port)) {
                continue;
            }
            live = true;
            if let Some(dead) = self.dead.of(production.rule, interaction.id)
                && dead.iter().any(|combination| self.is_marked(interaction, combination, bound))
            {
                return Joint::Blocked;
            }
        }
        for (bit, group) in self.error.groups().iter().enumerate() {
            let occurs = match *group {
                Group::System(group) => production.patterns.iter().any(|pattern| {
                    pattern.group == group
                        && pattern
                            .conditions
                            .iter()
                            .all(|(slot, matching)| matching.binary_search(&bound[*slot]).is_ok())
                }),
                Group::Suspect => self.suspect.is_some_and(|suspect| {
                    suspect.rule == production.rule
                        && production.interactions.iter().any(|interaction| {
                            interaction.id == suspect.interaction
                                && self.is_marked(interaction, &suspect.combination, bound)
                        })
                }),
            };
            patterns |= u64::from(occurs) << bit;
        }
        let mut output = std::mem::take(&mut self.output);
        output.clear();
        output.extend(production.output.iter().map(|&slot| bound[slot]));
        // A borrower below may have guessed a type that this predicate's callers never pass.
        if let SymbolKind::Predicate(predicate) = self.grammar.symbols[production.result].kind {
            let parameters = &self.system.predicates[predicate].parameters;
            let fits = |(place, parameter): (&PlaceId, &Parameter)| {
                parameter.types.binary_search(&self.places.get(*place).0).is_ok()
            };
            if !output.iter().zip(parameters).all(fits) {
                return Joint::Blocked;
            }
        }
        let places = self.symbols[production.result].places.intern(&output);
        self.output = output;
        Joint::Fits { places, live, patterns }
    }

    /// Whether the pre-places of an interaction's combination are all marked.
    fn is_marked(&self, interaction: &SlotInteraction, combination: &Combination, bound: &[PlaceId]) -> bool {
        interaction.participants.iter().zip(combination).all(|(&(_, slot), &(component, transition))| {
            let from = self.system.types[component].transitions[transition].from;
            bound[slot] == self.places.id(component, from)
        })
    }
}
