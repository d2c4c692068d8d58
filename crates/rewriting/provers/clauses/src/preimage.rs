//! Turns formulas into unions of cubes, and computes pre-images.
//!
//! A universal formula is required only of the cube's own elements, so the cubes may contain more states than the
//! formula. They remember it, and require it of each witness that is added later.
//!
//! Pre-images of cubes are those of array-based systems (Ghilardi and Ranise, LMCS 2010). The treatment of universal
//! guards is monotonic abstraction (Abdulla, Delzanno, Ben Henda and Rezine, TACAS 2007).

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::cube as logic;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Mask, Name, Update, Values};
use paramcheck_rewriting_logic::theory::{FieldId, MAX_ARITY, SortId, Step, Theory};
use smallvec::SmallVec;

use crate::cube::{Cube, Element, ElementSet, Literal, set_of, target};
use crate::effort::Effort;

/// The maximum number of cubes for one formula.
const MAX_CUBES: usize = 20_000;

/// The work of adding one subformula to one region.
const FORMULA_COST: usize = 4;

/// The elements that names denote. A later entry hides an earlier one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scope(SmallVec<[(Name, Element); 8]>);

/// A cube, with the universal formulas that its states satisfy too.
#[derive(Clone, Debug, Default)]
pub(crate) struct Region {
    pub(crate) cube: Cube,
    pub(crate) universals: Vec<Universal>,
    /// The elements that the universal formulas are applied to.
    eligible: ElementSet,
}

impl Region {
    /// Returns the work of a copy beyond [`FORMULA_COST`]. It matters for a model with dozens of lemmas.
    fn copy_cost(&self) -> usize {
        self.universals.len()
    }
}

/// A [`Formula::Forall`] with its free names.
#[derive(Clone, Debug)]
pub(crate) struct Universal {
    pub(crate) formula: Formula,
    pub(crate) scope: Scope,
    applied: ElementSet,
}

/// A union of regions.
pub(crate) type Regions = Result<Vec<Region>, Stop>;

/// The operations on regions.
#[derive(Clone, Copy)]
pub(crate) struct Expander<'a> {
    pub(crate) theory: &'a Theory,
    pub(crate) effort: &'a Effort,
}

/// Whether `name` occurs in `formula`, other than below a binder of that name.
fn is_free(name: Name, formula: &Formula) -> bool {
    match formula {
        Formula::And(parts) | Formula::Or(parts) => parts.iter().any(|part| is_free(name, part)),
        Formula::Test(atom, values) => atom.arguments.contains(&name) || values.names.contains(&name),
        Formula::Same(left, right, _) => *left == name || *right == name,
        Formula::Target(_, atom, _) if atom.arguments.contains(&name) => true,
        Formula::Target(bound, _, body)
        | Formula::Exists(bound, _, body)
        | Formula::Forall(bound, _, body) => *bound != name && is_free(name, body),
    }
}

impl Scope {
    /// Returns the scope in which the elements of `cube` have their own names.
    pub(crate) fn of(cube: &Cube) -> Scope {
        Scope(cube.elements().map(|element| (logic::element(element.into()), element)).collect())
    }

    pub(crate) fn get(&self, name: Name) -> Element {
        let found = self.0.iter().rev().find(|(bound, _)| *bound == name);
        match (found, name) {
            (Some((_, element)), _) => *element,
            (None, Name::Constant(number)) => number as Element,
            (None, _) => unreachable!("formulas are closed"),
        }
    }

    pub(crate) fn elements(&self) -> impl Iterator<Item = Element> {
        self.0.iter().map(|(_, element)| *element)
    }

    /// Returns the scope that has only the free names of `formula`.
    pub(crate) fn restricted_to(&self, formula: &Formula) -> Scope {
        let mut kept = Scope::default();
        for (position, &(name, element)) in self.0.iter().enumerate() {
            let is_hidden = self.0[position + 1..].iter().any(|(inner, _)| *inner == name);
            if !is_hidden && is_free(name, formula) {
                kept.0.push((name, element));
            }
        }
        kept
    }

    /// Runs `inner` with one more name.
    pub(crate) fn within<T>(
        &mut self,
        name: Name,
        element: Element,
        inner: impl FnOnce(&mut Scope) -> T,
    ) -> T {
        self.0.push((name, element));
        let result = inner(self);
        self.0.pop();
        result
    }

    pub(crate) fn with(&self, name: Name, element: Element) -> Scope {
        let mut scope = self.clone();
        scope.0.push((name, element));
        scope
    }
}

impl From<Cube> for Region {
    fn from(cube: Cube) -> Region {
        Region { cube, ..Region::default() }
    }
}

impl Expander<'_> {
    fn literal(&self, atom: &Atom, mask: Mask, scope: &Scope) -> Result<Literal, bool> {
        let arguments: SmallVec<[Element; MAX_ARITY]> =
            atom.arguments.iter().map(|name| scope.get(*name)).collect();
        Literal::new(self.theory, atom.field, &arguments, mask)
    }

    fn test(&self, atom: &Atom, values: &Values, scope: &Scope) -> Result<Literal, bool> {
        let listed = values.names.iter().fold(values.mask, |mask, name| mask | target(scope.get(*name)));
        self.literal(atom, if values.is_complement { !listed } else { listed }, scope)
    }

    fn target_sort(&self, atom: &Atom) -> SortId {
        self.theory.fields[atom.field].range.sort().expect("only references have targets")
    }

    /// Whether `cube` obviously gives `formula` the value `truth`.
    pub(crate) fn implies(&self, cube: &Cube, formula: &Formula, scope: &Scope, truth: bool) -> bool {
        self.effort.count(1);
        match formula {
            Formula::And(parts) | Formula::Or(parts) if matches!(formula, Formula::And(_)) == truth => {
                parts.iter().all(|part| self.implies(cube, part, scope, truth))
            }
            Formula::And(parts) | Formula::Or(parts) => {
                parts.iter().any(|part| self.implies(cube, part, scope, truth))
            }
            Formula::Test(atom, values) => {
                self.test(atom, values, scope).map_or_else(Some, |literal| cube.decides(literal))
                    == Some(truth)
            }
            Formula::Same(left, right, is_equal) => {
                ((scope.get(*left) == scope.get(*right)) == *is_equal) == truth
            }
            Formula::Target(name, atom, body) => cube.of_sort(self.target_sort(atom)).any(|element| {
                self.literal(atom, target(element), scope)
                    .is_ok_and(|literal| cube.decides(literal) == Some(true))
                    && self.implies(cube, body, &scope.with(*name, element), truth)
            }),
            Formula::Exists(name, sort, body) => {
                truth
                    && cube
                        .of_sort(*sort)
                        .any(|element| self.implies(cube, body, &scope.with(*name, element), true))
            }
            Formula::Forall(..) => false,
        }
    }

    /// Returns each element of a sort with `region`, and then a new one with a larger region.
    fn choices(&self, region: &Region, sort: SortId) -> Result<Vec<(Element, Region)>, Stop> {
        self.effort.spend((1 + region.cube.of_sort(sort).count()) * region.copy_cost())?;

        let mut larger = region.clone();
        larger.cube.sorts.push(sort);
        if larger.cube.sorts.len() > MAX_ELEMENTS {
            return Err(Stop::Work);
        }
        let old = region.cube.of_sort(sort).map(|element| (element, region.clone()));
        Ok(old.chain([(region.cube.elements().end, larger)]).collect())
    }

    /// Adds a test to `region`. Returns `false` if that makes it empty.
    fn restrict(&self, region: &mut Region, atom: &Atom, values: &Values, scope: &Scope) -> bool {
        match self.test(atom, values, scope) {
            Ok(literal) => region.cube.restrict(self.theory, literal),
            Err(truth) => truth,
        }
    }

    /// Appends the parts of `region` in which `formula` holds to `out`.
    fn add(
        &self,
        mut region: Region,
        formula: &Formula,
        scope: &Scope,
        out: &mut Vec<Region>,
    ) -> Result<(), Stop> {
        self.effort.spend(FORMULA_COST)?;

        match formula {
            Formula::Test(atom, values) => {
                if self.restrict(&mut region, atom, values, scope) {
                    out.push(region);
                }
            }
            Formula::And(parts) => {
                let mut regions = vec![region];
                for part in parts.iter() {
                    regions = self.expand(regions, part, scope)?;
                }
                out.append(&mut regions);
            }
            _ if self.implies(&region.cube, formula, scope, true) => out.push(region),
            Formula::Same(..) => {}
            Formula::Or(parts) => {
                for part in parts.iter().filter(|part| !self.implies(&region.cube, part, scope, false)) {
                    self.effort.spend(region.copy_cost())?;
                    self.add(region.clone(), part, scope, out)?;
                }
            }
            Formula::Target(name, atom, body) => {
                for (element, mut region) in self.choices(&region, self.target_sort(atom))? {
                    if self
                        .literal(atom, target(element), scope)
                        .is_ok_and(|literal| region.cube.restrict(self.theory, literal))
                    {
                        self.add(region, body, &scope.with(*name, element), out)?;
                    }
                }
            }
            Formula::Exists(name, sort, body) => {
                for (element, region) in self.choices(&region, *sort)? {
                    self.add(region, body, &scope.with(*name, element), out)?;
                }
            }
            Formula::Forall(..) => {
                region.universals.push(Universal {
                    formula: formula.clone(),
                    scope: scope.clone(),
                    applied: 0,
                });
                out.push(region);
            }
        }

        if out.len() > MAX_CUBES { Err(Stop::Work) } else { Ok(()) }
    }

    /// Returns the parts of `regions` in which `formula` holds. Universal formulas are only recorded.
    pub(crate) fn expand(&self, mut regions: Vec<Region>, formula: &Formula, scope: &Scope) -> Regions {
        // Most conjuncts are tests, which split no region.
        if let (Formula::Test(atom, values), [only]) = (formula, &mut regions[..]) {
            self.effort.spend(FORMULA_COST)?;
            let is_possible = self.restrict(only, atom, values, scope);
            return Ok(if is_possible { regions } else { Vec::new() });
        }

        let mut out = Vec::new();
        regions.into_iter().try_for_each(|region| self.add(region, formula, scope, &mut out))?;
        Ok(out)
    }

    /// Applies the universal formulas to the elements from `first` on, and to the earlier eligible ones.
    pub(crate) fn instantiate(&self, mut open: Vec<Region>, first: Element) -> Regions {
        let mut done = Vec::new();
        open.iter_mut().for_each(|region| region.eligible |= set_of(first..region.cube.elements().end));
        open.reverse();
        while let Some(mut region) = open.pop() {
            let Region { cube, universals, eligible } = &mut region;
            self.effort.count(2 * universals.len());
            let next = universals.iter_mut().find_map(|universal| {
                let Formula::Forall(name, sort, body) = &universal.formula else {
                    unreachable!("it is universal")
                };
                let element = cube
                    .of_sort(*sort)
                    .find(|element| (*eligible & !universal.applied) >> element & 1 == 1)?;
                universal.applied |= 1 << element;
                Some((body.clone(), universal.scope.with(*name, element)))
            });
            match next {
                Some((body, scope)) => self.add(region, &body, &scope, &mut open)?,
                None if done.len() == MAX_CUBES => return Err(Stop::Work),
                None => done.push(region),
            }
        }
        Ok(done)
    }

    /// Returns the parts of `cube` in which `formula` holds. Its free names are the cube's elements.
    pub(crate) fn satisfying(&self, cube: &Cube, formula: &Formula) -> Regions {
        self.instantiate(self.expand(vec![cube.clone().into()], formula, &Scope::of(cube))?, 0)
    }

    /// Returns each way to place `parameters` on the elements of `cube` or on new ones.
    pub(crate) fn placings(
        &self,
        cube: &Cube,
        parameters: &[(Name, SortId)],
    ) -> Result<Vec<(Scope, Region)>, Stop> {
        let mut all = vec![(Scope::of(cube), Region::from(cube.clone()))];
        for &(name, sort) in parameters {
            let mut longer = Vec::new();
            for (scope, region) in all {
                self.effort.spend(8)?;
                longer.extend(
                    self.choices(&region, sort)?
                        .into_iter()
                        .map(|(element, region)| (scope.with(name, element), region)),
                );
            }
            all = Some(longer).filter(|all| all.len() <= MAX_CUBES).ok_or(Stop::Work)?;
        }
        Ok(all)
    }

    /// Whether `step` may change the value of `field`.
    fn changes(&self, step: &Step, field: FieldId) -> bool {
        let read = self.theory.fields[field].witness().into_iter().flatten().flat_map(|cube| &cube.literals);
        read.map(|(atom, _)| atom.field).chain([field]).any(|field| step.updates.contains_key(&field))
    }

    /// Returns a formula that holds before `step` if `formula`, which has no targets, holds after it.
    pub(crate) fn before(&self, step: &Step, formula: &Formula) -> Formula {
        formula.map_literals(&|literal| match literal {
            Formula::Test(atom, values) if self.changes(step, atom.field) => match self.theory.denial(atom) {
                Some(denial) => self.before(step, &denial),
                None => yields(&step.updates[&atom.field], atom, values),
            },
            _ => literal.clone(),
        })
    }

    /// Returns the states outside `cube` from which `step` can lead into it, with the elements of its parameters. `body`
    /// is the conjunction of the cube's literals.
    pub(crate) fn preimage(
        &self,
        cube: &Cube,
        body: &Formula,
        step: &Step,
    ) -> Result<Vec<(Scope, Region)>, Stop> {
        if !cube.literals.iter().any(|literal| self.changes(step, literal.place.field())) {
            return Ok(Vec::new());
        }
        let after = self.before(step, body);
        let mut all = Vec::new();
        for (scope, region) in self.placings(&cube.filtered(|_| false), &step.parameters)? {
            let mut regions = self.expand(vec![region], &after, &scope)?;
            regions.retain(|region| {
                !cube.literals.iter().all(|literal| region.cube.decides(*literal) == Some(true))
                    && !self.implies(&region.cube, &step.guard, &scope, false)
            });
            let regions = self.instantiate(self.expand(regions, &step.guard, &scope)?, 0)?;
            all.extend(regions.into_iter().map(|region| (scope.clone(), region)));
        }
        Ok(all)
    }
}

/// Returns the condition under which `update` can give `atom` one of `values`.
fn yields(update: &Update, atom: &Atom, values: &Values) -> Formula {
    let rename = |name| atom.actual(name);
    match update {
        Update::Keep => Formula::Test(atom.clone(), values.clone()),
        Update::Any => Formula::constant(true),
        Update::Constant(value) => Formula::constant(value & values.bits() != 0),
        Update::Element(name) => {
            let is_listed = values.names.iter().map(|listed| Formula::same(rename(*name), *listed, true));
            Formula::any(is_listed).negated_if(values.is_complement)
        }
        Update::Copy(source) => Formula::Test(source.renamed(&rename), values.clone()),
        Update::Table(source, table) => {
            let positions = table.iter().positions(|value| value & values.bits() != 0);
            source.renamed(&rename).within(positions.map(|position| 1 << position).sum())
        }
        Update::Choice(all) => Formula::any(all.iter().map(|update| yields(update, atom, values))),
        Update::If(condition, update) => {
            Formula::all([yields(update, atom, values), condition.renamed(&rename)])
        }
        Update::Target(name, source, update) => {
            Formula::target(*name, source.renamed(&rename), yields(update, atom, values))
        }
    }
}
