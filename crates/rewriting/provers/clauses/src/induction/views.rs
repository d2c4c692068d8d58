//! Finds a smallest cube that contains a given state and no sample.
//!
//! A *view* has the values of all *features* of a few elements of a state. A feature is a finite place, or the comparison
//! of a reference with one value. The cube's literals must tell the state's view
//! from the view of every sample, so they are a hitting set. Views of samples are computed only where a candidate
//! fails, as in the implicit hitting set method (Moreno-Centeno and Karp, 2013), and are kept for later states.
//!
//! Literals about the order of two elements do not count toward the size of a cube. An index of a cell of a wide array is projected
//! away if the samples allow it. A cube can test `i < #s` for each sequence. If the model adds or subtracts, it may also say that one
//! number is the successor of another, but not the opposite.

use std::ops::Range;

use indexmap::{IndexMap, IndexSet};
use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Mask, NONE};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, SortId};
use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::cover::Cover;
use crate::cube::{Cube, Element, Elements, Literal, Pattern, Place, SortedElement};
use crate::defined::{alternates, definition, is_defined};
use crate::effort::Effort;
use crate::preimage::Scope;
use crate::refute::Structure;
use crate::samples::{Among, SampleId};
use crate::search::Search;
use crate::tuning::atoms::PENALTY;
use crate::tuning::structures::MAX_EXAMINED_ELEMENTS;

/// The value of each feature.
type View = Box<[u8]>;

/// The value of a feature that does not matter in an unwanted state. No literal is about it.
const ARBITRARY: u8 = u8::MAX;

/// The views of an unwanted state, each with the costs that a cube for it may have.
type Candidates = IndexMap<(Signature, View), Range<usize>, FxBuildHasher>;

/// A state that a candidate should exclude.
#[derive(Clone, Copy)]
pub(super) enum Unwanted<'a> {
    Sample {
        instance: usize,
        sample: SampleId,
    },
    /// A structure of the instantiation engine. Its derived fields are ignored.
    Structure(&'a Structure<'a>),
}

#[derive(Clone, Copy)]
struct Feature {
    place: Place,
    /// The value that a reference is compared with.
    compared: Option<Mask>,
    polarity: Polarity,
    /// Whether it is a defined atom that alternates quantifiers. Two of them in one clause make refutations very long.
    is_alternating: bool,
    /// Whether it compares two elements in a total order. Such a literal is free, since it only says which is which.
    is_order: bool,
}

/// The identity of a [`Table`].
#[derive(Clone, PartialEq, Eq, Hash)]
struct Signature {
    sorts: Vec<SortId>,
    has_derived: bool,
}

/// The values that a clause may require of a Boolean field.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Polarity {
    Claimed,
    Denied,
    Both,
}

/// A count or a defined atom that candidates may use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Derived {
    pub(super) field: FieldId,
    pub(super) polarity: Polarity,
}

/// The clauses that may be guessed.
#[derive(Clone, Default, PartialEq, Eq)]
pub(super) struct Template {
    /// The variables, the relations, and the atoms that say which cells of a sequence are used.
    pub(super) fields: Vec<FieldId>,

    /// The counts and the defined atoms.
    pub(super) derived: Vec<Derived>,
    /// The component types whose document order matters.
    pub(super) ordered: Vec<SortId>,
    pub(super) max_elements: usize,
    pub(super) max_literals: usize,
}

/// The known views of samples, for elements of some sorts.
struct Table {
    /// The elements, without literals.
    blank: Cube,
    features: Vec<Feature>,
    views: IndexSet<View, FxBuildHasher>,
}

/// The views of the samples. They are valid until abstract samples are forgotten.
#[derive(Default)]
pub(super) struct Views {
    template: Template,
    tables: FxHashMap<Signature, Table>,
}

impl Template {
    fn allows(&self, search: &Search<'_>, blank: &Cube, place: Place) -> bool {
        match &search.theory.fields[place.field()].meaning {
            _ if is_defined(&search.theory, place.field()) => true,
            // A candidate about a count and several further components tends to hold only in small instances.
            Meaning::Threshold(threshold) if !threshold.counts.is_empty() => {
                place.arguments().all_unique()
                    && blank
                        .of_sort(threshold.sort)
                        .filter(|element| !place.arguments().contains(element))
                        .count()
                        <= 1
            }
            _ if place.field() == search.theory.left => {
                place.arguments().all(|element| self.ordered.contains(&blank.sort(element)))
            }
            _ => true,
        }
    }
}

impl Views {
    pub(super) fn new(template: Template) -> Views {
        Views { template, tables: FxHashMap::default() }
    }

    fn has_derived(&self) -> bool {
        !self.template.derived.is_empty()
    }

    fn table(&mut self, search: &Search<'_>, signature: &Signature) -> &mut Table {
        self.tables.entry(signature.clone()).or_insert_with(|| Table::new(search, &self.template, signature))
    }

    /// Returns a cube with few elements and literals that contains a state but no sample, and that is not inside a
    /// `rejected` one.
    pub(super) fn separate(
        &mut self,
        search: &Search<'_>,
        state: Unwanted<'_>,
        rejected: &[Pattern],
    ) -> Result<Option<Cube>, Stop> {
        if !search.has_candidates {
            return Ok(None);
        }

        let Template { max_elements, max_literals, .. } = self.template;
        let elements = state.elements(search);
        let may_derive = self.has_derived() && matches!(state, Unwanted::Sample { .. });
        let mut candidates = Candidates::default();

        // The cost of a cube is its number of elements and of literals after the first, plus the penalty.
        for cost in 0..max_elements + max_literals + PENALTY {
            if cost <= max_elements {
                let sets = elements.iter().copied().combinations(cost);
                self.add_views(search, state, sets, false, cost..cost + max_literals, &mut candidates)?;
            }
            if may_derive && (PENALTY..=max_elements + PENALTY).contains(&cost) {
                let sets = elements.iter().copied().combinations(cost - PENALTY);
                self.add_views(search, state, sets, true, cost..cost + max_literals, &mut candidates)?;
            }

            let due = candidates.iter().filter(|(_, costs)| costs.contains(&cost));
            for ((signature, view), costs) in due.sorted_by_key(|((signature, _), _)| signature.has_derived) {
                let literals = 1 + cost - costs.start;
                if let Some(cube) =
                    self.table(search, signature).separate(search, view, literals, rejected)?
                {
                    return Ok(Some(widened(search, cube)));
                }
            }
        }
        Ok(None)
    }

    /// Adds the view of a state for each set of elements to the candidates.
    fn add_views(
        &mut self,
        search: &Search<'_>,
        state: Unwanted<'_>,
        sets: impl IntoIterator<Item = Vec<SortedElement>>,
        has_derived: bool,
        costs: Range<usize>,
        candidates: &mut Candidates,
    ) -> Result<(), Stop> {
        for set in sets {
            let (sorts, image): (Vec<_>, Elements) =
                set.iter().map(|chosen| (chosen.sort, chosen.element)).unzip();
            if has_spare_components(search, &sorts) {
                let signature = Signature { sorts, has_derived };
                let view = self.table(search, &signature).view(search, state, &image)?;
                candidates.insert((signature, view), costs.clone());
            }
        }
        Ok(())
    }
}

impl Unwanted<'_> {
    /// Returns the elements, in the order of their sorts.
    fn elements(self, search: &Search<'_>) -> Vec<SortedElement> {
        match self {
            Unwanted::Sample { instance, sample } => {
                search.samples.instances[instance].elements(&search.theory, sample, &search.effort)
            }
            Unwanted::Structure(structure) => structure
                .shallowest()
                .take(MAX_EXAMINED_ELEMENTS)
                .sorted_by_key(|element| element.sort)
                .collect(),
        }
    }
}

impl Feature {
    /// Whether a cube may say that the feature has this value. Its clause says the opposite.
    fn allows(self, value: u8) -> bool {
        self.polarity != if value == 1 { Polarity::Claimed } else { Polarity::Denied }
    }

    /// Returns the literal that the feature has this value.
    fn literal(self, value: u8) -> Literal {
        let mask = self.compared.map_or(1 << value, |mask| if value == 1 { mask } else { !mask });
        Literal { place: self.place, mask }
    }
}

/// Whether a field gives the successor or the predecessor of each number.
fn is_successor(search: &Search<'_>, field: FieldId) -> bool {
    let translation = search.samples.translation;
    let source = translation.sources.get(&field);
    !search.theory.fields[field].arguments.is_empty()
        && source.is_some_and(|source| translation.protocol.is_arithmetic(source.variable))
}

/// Whether some instance has a further component of each of these types. Otherwise, a wrong candidate could not show.
fn has_spare_components(search: &Search<'_>, sorts: &[SortId]) -> bool {
    let components =
        sorts.iter().filter(|sort| search.theory.is_component(**sort)).dedup_with_count().collect_vec();
    components.iter().filter(|(count, _)| *count > 2).all(|(count, sort)| {
        let mut sampled = search.samples.instances.iter().filter(|instance| instance.count() > 0);
        sampled.any(|instance| instance.members[**sort].count_ones() as usize > *count)
    })
}

fn is_admissible(search: &Search<'_>, cube: &Cube, rejected: &[Pattern]) -> bool {
    let theory = &search.theory;
    let thresholds =
        || cube.literals.iter().filter(|literal| theory.fields[literal.place.field()].is_threshold());
    // The samples have only a few of the values that no variable holds.
    let is_tied = |element: Element| {
        theory.is_component(cube.sort(element))
            || cube.holds(element)
            || thresholds().any(|literal| literal.place.arguments().contains(&element))
    };
    cube.elements().all(is_tied)
        && !rejected.iter().any(|pattern| Cover::includes(pattern, cube, &search.effort))
}

/// Adds values to the literals of a cube while it contains no sample.
fn widened(search: &Search<'_>, mut cube: Cube) -> Cube {
    let Search { theory, samples, effort, .. } = search;
    for position in 0..cube.literals.len() {
        let Literal { place, mask } = cube.literals[position];
        if place.is_reference() {
            continue;
        }
        for value in cube.values(theory, place).into_iter().filter(|value| value & mask == 0) {
            let mut wider = cube.clone();
            wider.literals[position].mask |= value;
            let is_proper = wider.literals[position].mask != theory.fields[place.field()].range.all();
            if is_proper && !samples.intersect(theory, &wider, Among::All, effort) {
                cube = wider;
            }
        }
    }
    cube
}

impl Table {
    fn new(search: &Search<'_>, template: &Template, signature: &Signature) -> Table {
        let theory = &search.theory;
        let blank = Cube { sorts: signature.sorts[..].into(), literals: Vec::new() };
        let mut fields = template.fields.iter().map(|field| (*field, Polarity::Both)).collect_vec();
        if signature.has_derived {
            fields.extend(template.derived.iter().map(|derived| (derived.field, derived.polarity)));
        }

        let mut features = Vec::new();
        for (field, polarity) in fields {
            let is_alternating = definition(theory, field).is_some_and(|formula| alternates(&formula));
            let is_order = theory.fields[field].is_order();
            let is_successor = is_successor(search, field);
            for place in blank.places(theory, field) {
                search.effort.count(20);
                let feature = Feature { place, compared: None, polarity, is_alternating, is_order };
                if is_successor {
                    // The order expresses the negation, and only a bound makes a successor `none`.
                    let named =
                        blank.values(theory, place).into_iter().skip(1).rev().filter(|mask| *mask != NONE);
                    features.extend(named.map(|mask| Feature {
                        compared: Some(mask),
                        polarity: Polarity::Denied,
                        ..feature
                    }));
                } else if place.is_reference() {
                    // The first value stands for the unnamed targets, and the last is `none`.
                    let named = blank.values(theory, place).into_iter().skip(1).rev();
                    features.extend(named.map(|mask| Feature { compared: Some(mask), ..feature }));
                } else if template.allows(search, &blank, place) {
                    features.push(feature);
                }
            }
        }
        Table { blank, features, views: IndexSet::default() }
    }

    fn view(&self, search: &Search<'_>, state: Unwanted<'_>, image: &[Element]) -> Result<View, Stop> {
        let Search { theory, samples, effort, .. } = search;
        effort.spend(40 + 6 * self.features.len())?;
        Ok(match state {
            Unwanted::Sample { instance, sample } => {
                let values = self.features.iter().map(|feature| {
                    let literal = feature.literal(1).renamed(image);
                    let bit = samples.instances[instance].bit(theory, literal, sample, effort);
                    if feature.compared.is_some() { (literal.mask >> bit & 1) as u8 } else { bit }
                });
                values.collect()
            }
            Unwanted::Structure(structure) => {
                let scope = image
                    .iter()
                    .enumerate()
                    .fold(Scope::default(), |scope, (at, constant)| scope.with(element(at), *constant));
                let values = self.features.iter().map(|feature| {
                    if is_defined(theory, feature.place.field())
                        || structure.is_arbitrary(&feature.place.atom(), &scope)
                    {
                        return ARBITRARY;
                    }
                    let mask = structure.mask(&feature.place.atom(), &scope, image);
                    feature.compared.map_or(mask.trailing_zeros() as u8, |compared| (compared == mask).into())
                });
                values.collect()
            }
        })
    }

    /// Returns a cube with at most `limit` literals, apart from those about order, that contains `view` and no sample.
    fn separate(
        &mut self,
        search: &Search<'_>,
        view: &[u8],
        limit: usize,
        rejected: &[Pattern],
    ) -> Result<Option<Cube>, Stop> {
        let Search { theory, samples, effort, .. } = search;
        if self.views.contains(view) {
            return Ok(None);
        }

        effort.spend(self.views.len() * (3 + view.len() / 16))?;
        let distance = |other: &View| other.iter().zip(view).filter(|(left, right)| left != right).count();
        let orders =
            (0..view.len()).filter(|at| self.features[*at].is_order && view[*at] != ARBITRARY).collect_vec();
        let mut nearest = self
            .views
            .iter()
            .positions(|other| agree(view, other, &orders))
            .sorted_by_cached_key(|known| distance(&self.views[*known]))
            .collect_vec();

        let mut choice = Choice { view, limit, effort, chosen: Vec::new(), barred: Vec::new() };
        while choice.hits(self, &nearest)? {
            let paid = std::mem::take(&mut choice.chosen);
            let chosen = [&paid[..], &self.needed_orders(view, &paid, &orders, effort)].concat();
            let mut cube = self.blank.clone();
            for &position in &chosen {
                cube.restrict(theory, self.features[position].literal(view[position]));
            }

            let Some(hit) = samples.hits(theory, &Pattern::new(theory, &cube), Among::All, 1, effort).pop()
            else {
                effort.spend(0)?;
                if is_admissible(search, &cube, rejected) {
                    return Ok(Some(cube));
                }
                choice.barred.push(paid);
                continue;
            };

            // The cube contains a sample. Its view becomes one more set that the next choice must hit.
            let wanted = chosen.into_iter().chain(view.iter().positions(|value| *value != ARBITRARY));
            let wanted =
                wanted.map(|position| self.features[position].literal(view[position]).renamed(&hit.image));
            let sample = samples.instances[hit.instance].closest(theory, wanted, effort);
            let new = self.view(search, Unwanted::Sample { instance: hit.instance, sample }, &hit.image)?;

            let rank = nearest.partition_point(|known| distance(&self.views[*known]) < distance(&new));
            let has_same_order = agree(view, &new, &orders);
            let (known, _) = self.views.insert_full(new);
            if has_same_order {
                nearest.insert(rank, known);
            }
        }
        Ok(None)
    }

    /// Returns a minimal subset of `orders` that distinguishes `view` from the known views, together with the `chosen` features.
    fn needed_orders(&self, view: &[u8], chosen: &[usize], orders: &[usize], effort: &Effort) -> Vec<usize> {
        if orders.is_empty() {
            return Vec::new();
        }

        let alike = self.views.iter().filter(|other| agree(view, other, chosen)).collect_vec();
        effort.count(self.views.len() + alike.len() * orders.len());
        let mut needed = orders.to_vec();
        for position in (0..needed.len()).rev() {
            let removed = needed.remove(position);
            if alike.iter().any(|other| agree(view, other, &needed)) {
                needed.insert(position, removed);
            }
        }
        needed
    }
}

/// Whether two views have the same values for these features.
fn agree(left: &[u8], right: &[u8], features: &[usize]) -> bool {
    features.iter().all(|feature| left[*feature] == right[*feature])
}

/// The search for at most `limit` features that tell one view from others.
struct Choice<'a> {
    view: &'a [u8],
    limit: usize,
    effort: &'a Effort,
    chosen: Vec<usize>,
    /// The sets of features that `chosen` must not include.
    barred: Vec<Vec<usize>>,
}

impl Choice<'_> {
    /// Chooses further features until each of the views `others` differs in one. Returns whether that is possible.
    fn hits(&mut self, table: &Table, others: &[usize]) -> Result<bool, Stop> {
        let Some(&first) = others.first() else {
            return Ok(!self
                .barred
                .iter()
                .any(|barred| barred.iter().all(|feature| self.chosen.contains(feature))));
        };
        let has_alternation = self.chosen.iter().any(|chosen| table.features[*chosen].is_alternating);
        for (feature, &value) in self.view.iter().enumerate() {
            let has_literal = value != ARBITRARY
                && table.features[feature].allows(value)
                && !(has_alternation && table.features[feature].is_alternating);
            let mut alike = others.iter().copied().filter(|other| table.views[*other][feature] == value);
            let is_last = self.chosen.len() + 1 == self.limit;
            if table.views[first][feature] == value || !has_literal || is_last && alike.next().is_some() {
                continue;
            }
            self.effort.spend(self.view.len() + others.len() / 2)?;
            self.chosen.push(feature);
            if self.hits(table, &alike.collect_vec())? {
                return Ok(true);
            }
            self.chosen.pop();
        }
        Ok(false)
    }
}
