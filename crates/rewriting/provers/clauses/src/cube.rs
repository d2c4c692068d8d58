//! Cubes in the form in which the search handles them: sorted lists of bit masks.
//!
//! In the mask of a reference, bit 0 is `none`, bit `1 + i` is element `i`, and the highest bit is "any other". Every
//! bit that stands for no element of the right sort equals the highest, so adding an element changes no mask.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube as logic;
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Mask, NONE, TRUE, Values};
use paramcheck_rewriting_logic::theory::{FieldId, MAX_ARITY, Meaning, SortId, Theory};
use smallvec::SmallVec;

/// The position of an element in a cube. In a sample, it is the number of a component or the rank of a value.
pub(crate) type Element = u8;

/// A short list of elements.
pub(crate) type Elements = SmallVec<[Element; 16]>;

/// A component or a value of a state.
#[derive(Clone, Copy)]
pub(crate) struct SortedElement {
    pub(crate) sort: SortId,
    pub(crate) element: Element,
}

/// A set of elements, as a bit set.
pub(crate) type ElementSet = u32;

/// The bit of a reference's mask for the elements that a cube does not have.
pub(crate) const OTHER: Mask = 1 << 63;

/// A field at some elements. From the highest bits down: the field, two flags, and one nibble per argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Place(u64);

const FIELD_SHIFT: u32 = 34;
const IS_REFERENCE: u64 = 1 << 33;
const IS_ORDER: u64 = 1 << 32;
const ARGUMENTS: u64 = 0xffff_ffff;
const _: () = assert!(4 * MAX_ARITY as u32 <= ARGUMENTS.count_ones() && logic::MAX_ELEMENTS < 16);

/// The claim that the value of a place is in a mask.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Literal {
    pub(crate) place: Place,
    pub(crate) mask: Mask,
}

/// Distinct elements, and literals about them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Cube {
    pub(crate) sorts: SmallVec<[SortId; 8]>,
    /// In the order of their places. No mask is empty or full.
    pub(crate) literals: Vec<Literal>,
}

/// A cube whose literals are ordered for matching: by the last element that they mention.
#[derive(Clone, Debug)]
pub(crate) struct Pattern {
    pub(crate) sorts: SmallVec<[SortId; 8]>,
    literals: Vec<Literal>,
    /// The start of each level, and then the end of the last.
    starts: SmallVec<[usize; 8]>,
    /// Components that can be swapped with their predecessors. Only wide cubes about variables list them.
    pub(crate) symmetric: ElementSet,
}

/// Returns the bit of an element in the mask of a reference.
pub(crate) fn target(element: Element) -> Mask {
    2 << element
}

/// Returns the positions of the set bits.
pub(crate) fn bits(mut set: u64) -> impl Iterator<Item = Element> + Clone {
    std::iter::from_fn(move || {
        let lowest = (set != 0).then(|| set.trailing_zeros() as Element)?;
        set &= set - 1;
        Some(lowest)
    })
}

/// Returns the set of these elements.
pub(crate) fn set_of(elements: impl IntoIterator<Item = Element>) -> ElementSet {
    elements.into_iter().fold(0, |set, element| set | 1 << element)
}

/// Whether no step changes a field.
pub(crate) fn is_static(theory: &Theory, field: FieldId) -> bool {
    match &theory.fields[field].meaning {
        Meaning::Variable { .. } | Meaning::Threshold(_) => false,
        Meaning::Witness(cubes) => {
            cubes.iter().flat_map(|cube| &cube.literals).all(|(atom, _)| is_static(theory, atom.field))
        }
        _ => true,
    }
}

/// Whether a field is a link or an interaction between several components.
pub(crate) fn is_link(theory: &Theory, field: FieldId) -> bool {
    matches!(theory.fields[field].meaning, Meaning::Bound(_)) && theory.fields[field].arguments.len() > 1
}

/// Whether the components of a sort encode values, such as numbers.
pub(crate) fn is_value_sort(theory: &Theory, sort: SortId) -> bool {
    theory.component_type(sort).is_some_and(|ty| theory.architecture.is_bounded(ty))
}

impl Place {
    /// The arguments of an order must be ascending. [`Literal::new`] accepts any.
    pub(crate) fn new(
        theory: &Theory,
        field: FieldId,
        arguments: impl IntoIterator<Item = Element>,
    ) -> Place {
        let declared = &theory.fields[field];
        let flags = if declared.range.sort().is_some() { IS_REFERENCE } else { 0 }
            | if declared.is_order() { IS_ORDER } else { 0 };
        Place((field.index() as u64) << FIELD_SHIFT | flags).at(arguments)
    }

    fn at(self, arguments: impl IntoIterator<Item = Element>) -> Place {
        let mut packed = self.0 & !ARGUMENTS;
        let mut shift = ARGUMENTS.count_ones();
        for element in arguments {
            shift -= 4;
            packed |= u64::from(element + 1) << shift;
        }
        Place(packed)
    }

    pub(crate) fn field(self) -> FieldId {
        FieldId::new((self.0 >> FIELD_SHIFT) as usize)
    }

    pub(crate) fn arguments(self) -> impl Iterator<Item = Element> + Clone {
        let mut rest = self.0 as u32;
        std::iter::from_fn(move || {
            let nibble = (rest >> 28) as Element;
            rest <<= 4;
            nibble.checked_sub(1)
        })
    }

    pub(crate) fn is_reference(self) -> bool {
        self.0 & IS_REFERENCE != 0
    }

    pub(crate) fn is_order(self) -> bool {
        self.0 & IS_ORDER != 0
    }

    pub(crate) fn atom(self) -> Atom {
        Atom::new(self.field(), self.arguments().map(|element| logic::element(element.into())))
    }
}

impl Literal {
    /// Returns the literal, or its truth if the axioms of the field decide it.
    pub(crate) fn new(
        theory: &Theory,
        field: FieldId,
        arguments: &[Element],
        mask: Mask,
    ) -> Result<Literal, bool> {
        if arguments.len() > 1
            && set_of(arguments.iter().copied()).count_ones() < arguments.len() as u32
            && theory.fields[field].is_irreflexive()
        {
            return Err(mask & FALSE != 0);
        }
        Ok(Literal { place: Place::new(theory, field, arguments.iter().copied()), mask }.ascending())
    }

    /// Puts the arguments of an order in ascending order, which negates it.
    fn ascending(self) -> Literal {
        let first = self.place.0 >> 28 & 15;
        let second = self.place.0 >> 24 & 15;
        if !self.place.is_order() || first < second {
            return self;
        }
        let mask = (self.mask & FALSE) << 1 | (self.mask & TRUE) >> 1;
        Literal { place: Place(self.place.0 & !ARGUMENTS | second << 28 | first << 24), mask }
    }

    pub(crate) fn negated(self) -> Literal {
        Literal { mask: !self.mask, ..self }
    }

    /// Returns the elements that the mask of a reference treats differently from "any other".
    pub(crate) fn targets(self) -> impl Iterator<Item = Element> + Clone {
        let differing = self.mask ^ ((self.mask as i64 >> 63) as Mask);
        bits(if self.place.is_reference() { differing >> 1 } else { 0 })
    }

    pub(crate) fn elements(self) -> impl Iterator<Item = Element> + Clone {
        self.place.arguments().chain(self.targets())
    }

    /// Replaces each element `i` by `map[i]`.
    #[inline(always)]
    pub(crate) fn renamed(self, map: &[Element]) -> Literal {
        let place = self.place.at(self.place.arguments().map(|element| map[usize::from(element)]));
        let flip = |mask, element: Element| mask ^ target(element) ^ target(map[usize::from(element)]);
        Literal { place, mask: self.targets().fold(self.mask, flip) }.ascending()
    }
}

impl Cube {
    pub(crate) fn elements(&self) -> std::ops::Range<Element> {
        0..self.sorts.len() as Element
    }

    pub(crate) fn sort(&self, element: Element) -> SortId {
        self.sorts[usize::from(element)]
    }

    pub(crate) fn of_sort(&self, sort: SortId) -> impl Iterator<Item = Element> + Clone {
        self.elements().filter(move |element| self.sort(*element) == sort)
    }

    pub(crate) fn components<'a>(&'a self, theory: &'a Theory) -> impl Iterator<Item = Element> + Clone {
        self.elements().filter(|element| theory.is_component(self.sort(*element)))
    }

    /// Returns the number of components.
    pub(crate) fn width(&self, theory: &Theory) -> usize {
        self.components(theory).count()
    }

    /// Returns the tuples of elements at which `field` has a place of its own.
    pub(crate) fn places(&self, theory: &Theory, field: FieldId) -> Vec<Place> {
        let declared = &theory.fields[field];
        let fits = |sort: &Option<SortId>| match sort {
            Some(sort) => self.of_sort(*sort).collect_vec(),
            None => self.components(theory).collect(),
        };
        let tuples = declared.arguments.iter().map(fits).multi_cartesian_product();
        tuples
            .filter_map(|tuple| Some(Literal::new(theory, field, &tuple, TRUE).ok()?.place))
            .unique()
            .collect()
    }

    /// Returns the possible values of a place. All bits are set if the cube has no literal about it.
    #[inline]
    pub(crate) fn get(&self, place: Place) -> Mask {
        self.literals
            .binary_search_by_key(&place, |known| known.place)
            .map_or(Mask::MAX, |at| self.literals[at].mask)
    }

    /// Returns the truth of a literal, if the cube decides it.
    #[inline]
    pub(crate) fn decides(&self, literal: Literal) -> Option<bool> {
        let possible = self.get(literal.place);
        (possible & literal.mask == 0 || possible & !literal.mask == 0)
            .then_some(possible & literal.mask != 0)
    }

    /// Adds a literal. Returns `false` if that makes the cube empty; the cube is then unchanged.
    pub(crate) fn restrict(&mut self, theory: &Theory, Literal { place, mask }: Literal) -> bool {
        let all = theory.fields[place.field()].range.all();
        match self.literals.binary_search_by_key(&place, |known| known.place) {
            Ok(at) if self.literals[at].mask & mask != 0 => self.literals[at].mask &= mask,
            Err(_) if mask & all == all => {}
            Err(at) if mask & all != 0 => self.literals.insert(at, Literal { place, mask: mask & all }),
            _ => return false,
        }
        true
    }

    /// Returns the cube with one more literal, unless it is empty.
    pub(crate) fn with(&self, theory: &Theory, literal: Literal) -> Option<Cube> {
        let mut cube = self.clone();
        cube.restrict(theory, literal).then_some(cube)
    }

    /// Returns the cube with only the literals that satisfy `is_kept`.
    pub(crate) fn filtered(&self, is_kept: impl Fn(&Literal) -> bool) -> Cube {
        Cube { sorts: self.sorts.clone(), literals: self.literals.iter().copied().filter(is_kept).collect() }
    }

    /// Returns the values of a place, each as a mask.
    pub(crate) fn values(&self, theory: &Theory, place: Place) -> Vec<Mask> {
        let range = &theory.fields[place.field()].range;
        let Some(sort) = range.sort() else { return bits(range.all()).map(|bit| 1 << bit).collect() };
        let listed = self.of_sort(sort).map(target).chain([NONE]).collect_vec();
        [!listed.iter().sum::<Mask>()]
            .into_iter()
            .chain(listed)
            .filter(|value| value & range.all() != 0)
            .collect()
    }

    /// Whether some reference must have this element as its value.
    pub(crate) fn holds(&self, element: Element) -> bool {
        self.literals.iter().any(|literal| literal.place.is_reference() && literal.mask == target(element))
    }

    /// Returns the smallest cube that contains this one, and has only the elements `kept`, in this order.
    pub(crate) fn select(&self, theory: &Theory, kept: &[Element]) -> Cube {
        let is_kept = set_of(kept.iter().copied());
        let mut map = [0; logic::MAX_ELEMENTS];
        kept.iter().enumerate().for_each(|(new, old)| map[usize::from(*old)] = new as Element);
        let mut cube =
            Cube { sorts: kept.iter().map(|element| self.sort(*element)).collect(), literals: Vec::new() };
        for &literal in
            self.literals.iter().filter(|literal| set_of(literal.place.arguments()) & !is_kept == 0)
        {
            let mut mask = literal.mask;
            if let Some(sort) = theory.fields[literal.place.field()].range.sort()
                && literal.targets().any(|element| is_kept >> element & 1 == 0)
            {
                // A dropped element becomes one of the others.
                mask |= !self
                    .of_sort(sort)
                    .filter(|element| is_kept >> element & 1 == 1)
                    .map(target)
                    .sum::<Mask>()
                    & !NONE;
            }
            cube.restrict(theory, Literal { mask, ..literal }.renamed(&map));
        }
        cube
    }

    /// Returns the components that are not in `dropped`, and then the values that some reference of theirs holds.
    pub(crate) fn essential(&self, theory: &Theory, dropped: ElementSet) -> Elements {
        let is_held = |value: Element| {
            let is_kept = |literal: &Literal| set_of(literal.place.arguments()) & dropped == 0;
            self.literals.iter().any(|literal| {
                literal.place.is_reference() && literal.mask == target(value) && is_kept(literal)
            })
        };
        let values =
            self.elements().filter(|element| !theory.is_component(self.sort(*element)) && is_held(*element));
        self.components(theory).chain(values).filter(|element| dropped >> element & 1 == 0).collect()
    }

    /// Returns the cube with only its [essential](Cube::essential) elements.
    pub(crate) fn without(&self, theory: &Theory, dropped: ElementSet) -> Cube {
        self.select(theory, &self.essential(theory, dropped))
    }

    /// Returns the components with their relations.
    pub(crate) fn shape(&self, theory: &Theory) -> Cube {
        self.filtered(|literal| is_static(theory, literal.place.field())).without(theory, 0)
    }

    pub(crate) fn export(&self) -> logic::Cube {
        let export = |literal: &Literal| {
            let is_complement = literal.place.is_reference() && literal.mask & OTHER != 0;
            let mask = match literal.place.is_reference() {
                true => (if is_complement { !literal.mask } else { literal.mask }) & NONE,
                false => literal.mask,
            };
            let names = literal.targets().map(|element| logic::element(element.into())).collect();
            (literal.place.atom(), Values { mask, names, is_complement })
        };
        logic::Cube { sorts: self.sorts.to_vec(), literals: self.literals.iter().map(export).collect() }
    }

    /// The inverse of [`Cube::export`].
    pub(crate) fn import(theory: &Theory, cube: &logic::Cube) -> Cube {
        let mut packed = Cube { sorts: cube.sorts[..].into(), literals: Vec::new() };
        for (atom, values) in &cube.literals {
            packed.restrict(theory, Literal::import(theory, atom, values));
        }
        packed
    }

    /// Like [`Cube::import`], for a cube whose literals may contradict each other.
    pub(crate) fn import_unless_empty(theory: &Theory, cube: &logic::Cube) -> Option<Cube> {
        let mut packed = Cube { sorts: cube.sorts[..].into(), literals: Vec::new() };
        let mut literals = cube.literals.iter().map(|(atom, values)| Literal::import(theory, atom, values));
        literals.all(|literal| packed.restrict(theory, literal)).then_some(packed)
    }
}

impl Literal {
    fn import(theory: &Theory, atom: &Atom, values: &Values) -> Literal {
        let element = |name| logic::position(name) as Element;
        let listed = values.names.iter().fold(values.mask, |mask, name| mask | target(element(*name)));
        let place = Place::new(theory, atom.field, atom.arguments.iter().copied().map(element));
        Literal { place, mask: if values.is_complement { !listed } else { listed } }
    }
}

impl Pattern {
    pub(crate) fn new(theory: &Theory, cube: &Cube) -> Pattern {
        let level = |literal: &Literal| literal.elements().max().map_or(0, |last| usize::from(last) + 1);
        let mut literals = cube.literals.clone();
        // Relations are the cheapest to test, and witness variables the most expensive.
        literals.sort_by_cached_key(|literal| match theory.fields[literal.place.field()].meaning {
            Meaning::Variable { .. } => (level(literal), 1 + literal.mask.count_ones()),
            Meaning::Witness(_) | Meaning::Threshold(_) => (level(literal), u32::MAX),
            _ => (level(literal), 0),
        });
        let starts = (0..cube.sorts.len() + 2)
            .map(|depth| literals.partition_point(|literal| level(literal) < depth))
            .collect();
        let is_symmetric = |&element: &Element| {
            let mut swap = cube.elements().collect_vec();
            swap.swap(usize::from(element) - 1, usize::from(element));
            theory.is_component(cube.sort(element))
                && cube.sort(element) == cube.sort(element - 1)
                && literals.iter().all(|literal| literals.contains(&literal.renamed(&swap)))
        };
        let is_wide =
            cube.sorts.len() > 4 && !literals.iter().all(|literal| is_static(theory, literal.place.field()));
        let symmetric = if is_wide { set_of(cube.elements().skip(1).filter(is_symmetric)) } else { 0 };
        Pattern { sorts: cube.sorts.clone(), literals, starts, symmetric }
    }

    /// Returns the literals that can be tested as soon as `count` elements are matched.
    #[inline]
    pub(crate) fn level(&self, count: usize) -> &[Literal] {
        &self.literals[self.starts[count]..self.starts[count + 1]]
    }
}
