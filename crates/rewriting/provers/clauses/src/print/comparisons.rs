//! Rewrites the literals about references as comparisons of variables.
//!
//! A cube names each value, and treats `none` separately, so `acked <= clock` takes two clauses. Here, the values of a
//! few variables are enumerated, to find the shortest conjunction of comparisons that contains one cube and stays within
//! all cubes together. The result is equivalent to the original clauses.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_logic::cube::{Cube, element, position};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, NONE, Name, TRUE, Values};
use paramcheck_rewriting_logic::theory::{Meaning, SortId, Theory};

use super::holder;
use super::numbers::{is_natural, orders_numbers};

/// The maximum number of variables that are compared.
const MAX_PLACES: usize = 4;
/// The maximum number of comparisons in a conjunction.
const MAX_COMPARISONS: usize = 4;

/// A number for each variable. 0 is `none`, which is less than all values.
type Valuation<'a> = Vec<(&'a Atom, u64)>;

/// The comparison of a variable with another one, or with `none`.
#[derive(Clone, PartialEq)]
pub(super) struct Compared {
    pub(super) left: Atom,
    pub(super) comparison: Comparison,
    pub(super) right: Option<Atom>,
}

/// The states of a cube that satisfy some comparisons.
pub(super) struct Simplified {
    pub(super) cube: Cube,
    pub(super) comparisons: Vec<Compared>,
    /// The variables whose literals the comparisons have replaced.
    pub(super) places: Vec<Atom>,
}

/// A cube whose last elements occur only as the values of variables.
struct Separated {
    /// The other elements, with the literals that are not about these variables.
    rest: Cube,
    sort: SortId,
    /// All elements, with the remaining literals.
    values: Cube,
    places: Vec<Atom>,
}

fn value(valuation: &Valuation<'_>, atom: &Atom) -> Option<u64> {
    valuation.iter().find(|(place, _)| *place == atom).map(|(_, value)| *value)
}

/// Whether `narrow` implies `wide`, without a renaming.
fn implies(narrow: &Cube, wide: &Cube) -> bool {
    narrow.sorts.starts_with(&wide.sorts)
        && wide.literals.iter().all(|literal| narrow.literals.contains(literal))
}

impl Compared {
    fn holds(&self, valuation: &Valuation<'_>) -> bool {
        let right = self.right.as_ref().map_or(Some(0), |right| value(valuation, right));
        value(valuation, &self.left)
            .zip(right)
            .is_some_and(|(left, right)| self.comparison.holds(left, right))
    }
}

impl Separated {
    fn new(theory: &Theory, cube: &Cube, sort: SortId) -> Option<Separated> {
        let order = (0..cube.sorts.len()).sorted_by_key(|old| cube.sorts[*old] == sort).collect_vec();
        let rename = |name| element(order.iter().take_while(|old| **old != position(name)).count());
        let mut values =
            Cube { sorts: order.iter().map(|old| cube.sorts[*old]).collect(), literals: Vec::new() };
        let mut rest = values.clone();
        rest.sorts.retain(|other| *other != sort);
        let mut places = Vec::new();
        for (atom, listed) in &cube.literals {
            let field = &theory.fields[atom.field];
            let names = listed.names.iter().copied().map(rename).collect();
            let literal = (atom.renamed(&rename), Values { names, ..*listed });
            if atom.arguments.iter().any(|name| cube.sorts[position(*name)] == sort) {
                let is_order = matches!(field.meaning, Meaning::Less) || orders_numbers(theory, cube, atom);
                is_order.then(|| values.literals.push(literal))?;
            } else if field.range.sort() == Some(sort) && (listed.mask != 0 || !listed.names.is_empty()) {
                places.push(literal.0.clone());
                values.literals.push(literal);
            } else {
                rest.literals.push(literal);
            }
        }
        let are_held = (rest.sorts.len()..order.len()).all(|value| holder(&values, value).is_some());
        (are_held && places.len() <= MAX_PLACES).then_some(Separated { rest, sort, values, places })
    }

    fn valuations(&self, theory: &Theory) -> Vec<Valuation<'_>> {
        let choices = self.places.iter().map(|place| {
            let least = u64::from(theory.fields[place.field].range.all() & NONE == 0);
            (least..=self.places.len() as u64).map(move |value| (place, value))
        });
        choices.multi_cartesian_product().collect()
    }

    fn contains(&self, valuation: &Valuation<'_>) -> bool {
        let held = |name: Name| value(valuation, holder(&self.values, position(name))?);
        let satisfies = |(atom, values): &(Atom, Values)| match value(valuation, atom) {
            Some(0) => values.bits() & NONE != 0,
            Some(number) => {
                values.names.iter().any(|name| held(*name) == Some(number)) != values.is_complement
            }
            None => {
                values.bits() & if held(atom.arguments[0]) < held(atom.arguments[1]) { TRUE } else { FALSE }
                    != 0
            }
        };
        self.places.iter().all(|place| value(valuation, place).is_some())
            && (self.rest.sorts.len()..self.values.sorts.len()).map(|at| held(element(at))).all_unique()
            && self.values.literals.iter().all(satisfies)
    }

    /// Returns the comparisons of the variables, the weaker ones first.
    fn comparisons(&self, theory: &Theory) -> Vec<Compared> {
        use Comparison::{AtLeast, AtMost, Equal, Greater, Less, NotEqual};
        let is_ordered = is_natural(theory, self.sort)
            || !theory.is_component(self.sort) && theory.sorts[self.sort].order.is_some();
        let operators = if is_ordered {
            &[NotEqual, AtMost, AtLeast, Less, Greater, Equal][..]
        } else {
            &[NotEqual, Equal]
        };
        let with_none = self.places.iter().cartesian_product([NotEqual, Equal]);
        let mut all = with_none
            .map(|(left, comparison)| Compared { left: left.clone(), comparison, right: None })
            .collect_vec();
        for ([left, right], &comparison) in
            self.places.iter().array_combinations().cartesian_product(operators)
        {
            all.push(Compared { left: left.clone(), comparison, right: Some(right.clone()) });
        }
        all
    }

    fn simplified(&self, theory: &Theory, all: &[Option<Separated>]) -> Option<Simplified> {
        let others = all.iter().flatten().filter(|other| implies(&self.rest, &other.rest)).collect_vec();
        let (inside, mut outside): (Vec<_>, Vec<_>) =
            self.valuations(theory).into_iter().partition(|valuation| self.contains(valuation));
        outside.retain(|valuation| !others.iter().any(|other| other.contains(valuation)));
        let mut implied = self.comparisons(theory);
        implied.retain(|compared| inside.iter().all(|valuation| compared.holds(valuation)));
        let mut conjunctions = (0..=MAX_COMPARISONS).flat_map(|length| implied.iter().combinations(length));
        let shortest = conjunctions.find(|chosen| {
            outside.iter().all(|valuation| chosen.iter().any(|compared| !compared.holds(valuation)))
        })?;
        Some(Simplified {
            cube: self.rest.clone(),
            comparisons: shortest.into_iter().cloned().collect(),
            places: self.places.clone(),
        })
    }
}

/// Returns sets of states whose union is that of `cubes`.
pub(super) fn simplify(theory: &Theory, cubes: &[&Cube]) -> Vec<Simplified> {
    let separated = cubes.iter().map(|cube| {
        let sorts = cube.literals.iter().filter_map(|(atom, _)| theory.fields[atom.field].range.sort());
        sorts.sorted().rev().find_map(|sort| Separated::new(theory, cube, sort))
    });
    let separated = separated.collect_vec();
    let mut all = Vec::<Simplified>::new();
    for (&cube, parts) in cubes.iter().zip(&separated) {
        let parts = parts.as_ref().filter(|parts| parts.places.len() > 1);
        let is_covered = parts.is_some_and(|parts| {
            let earlier = all.iter().filter(|earlier| implies(&parts.rest, &earlier.cube)).collect_vec();
            parts.valuations(theory).iter().filter(|valuation| parts.contains(valuation)).all(|valuation| {
                earlier
                    .iter()
                    .any(|earlier| earlier.comparisons.iter().all(|compared| compared.holds(valuation)))
            })
        });
        if !is_covered {
            let simplified = parts.and_then(|parts| parts.simplified(theory, &separated));
            all.push(simplified.unwrap_or_else(|| Simplified {
                cube: cube.clone(),
                comparisons: Vec::new(),
                places: Vec::new(),
            }));
        }
    }
    all
}
