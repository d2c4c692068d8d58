//! Induction along links: abstracts a formula about one state to a formula about sets of components.
//!
//! Each literal is replaced by a consequence that has only the relations of the architecture and *sets*. A set stands for
//! a [`Fact`] about one component. A formula in negation normal form is monotone, so a state that satisfies the original
//! satisfies the result, if each set has its intended members. The [skeleton](crate::skeleton) quantifies the sets
//! existentially, and the direct engine decides whether any instance has such sets.
//!
//! [`pivot`] chooses the elements that others are compared with, [`fact`] defines the sets, and `weaken` replaces the
//! literals. `docs/internals/links.md` has the soundness argument.

pub mod fact;
pub mod pivot;
mod weaken;

use fact::Fact;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use pivot::Pivot;
use weaken::Weakener;

use crate::formula::{Atom, FALSE, Formula, Mask, NONE, Name, TRUE};
use crate::obligation::{Obligation, constant};
use crate::theory::{FieldId, Meaning, SortId, Theory};

/// The maximum number of sets. The tests of further ones become `true`.
const MAX_SETS: usize = 24;

/// The choices that determine an abstraction. They are not trusted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Focus {
    /// The pivots, at most one of each sort.
    pub pivots: Vec<Pivot>,
    /// The way in which a fact about two linked components becomes a fact about one.
    pub parent: Option<Parent>,
}

/// An end of a link. The *parent* of a component is the only one of its sort that is linked to it at this end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Parent {
    /// The link.
    pub link: FieldId,
    /// Whether the parent is its first argument.
    pub is_first: bool,
}

impl Parent {
    /// Returns the formula that the two components are linked.
    pub fn links(self, parent: Name, child: Name) -> Formula {
        Atom::new(self.link, if self.is_first { [parent, child] } else { [child, parent] }).within(TRUE)
    }
}

/// A closed formula without targets and data, whose fields are topological or sets.
pub struct Abstraction {
    /// The formula.
    pub formula: Formula,
    /// The sets, which are Boolean fields with at most one argument. Their ids follow those of the theory.
    pub sets: Vec<(FieldId, Fact)>,
}

impl Abstraction {
    /// Abstracts the conjunction of two closed formulas, of which `axiom` gets no sets of its own. Returns `None` if
    /// `focus` is not well-formed.
    pub fn new(theory: &Theory, formula: &Formula, axiom: &Formula, focus: &Focus) -> Option<Abstraction> {
        let sorts = focus.pivots.iter().map(|pivot| pivot.sort(theory)).collect::<Option<Vec<_>>>()?;
        if !sorts.iter().all_unique()
            || focus.parent.is_some_and(|parent| !theory.is_binary_link(parent.link))
        {
            return None;
        }

        let mut pinned = formula.clone();
        for (pivot, sort) in focus.pivots.iter().zip(&sorts) {
            pinned = pivot.pin(theory, *sort, &pinned);
        }
        let fields = pinned.atoms().map(|atom| atom.field).unique().collect_vec();

        let mut weakener = Weakener::new(theory, &sorts, focus.parent);
        let main = weakener.formula(&pinned);
        let background = weakener.formula(&background(theory, axiom, &fields));

        // Any set may be omitted. An order that the formula does not test is of no use.
        let mut sets = Vec::new();
        for field in main.atoms().map(|atom| atom.field).unique() {
            let Some(position) = field.index().checked_sub(theory.fields.len()) else { continue };
            let fact = &weakener.facts[position];
            if let Fact::Less(term, _) = fact
                && theory.sorts[term.sort(theory)].order.is_none_or(|order| !fields.contains(&order))
            {
                continue;
            }
            sets.push((field, fact.clone()));
        }

        let mut abstraction = Abstraction { formula: Formula::all([main, background]), sets };
        abstraction.prune(theory);
        Some(abstraction)
    }

    /// Replaces the tests of omitted sets by `true`, and omits the sets that are tested with only one polarity.
    fn prune(&mut self, theory: &Theory) {
        loop {
            let weaker = self.formula.map_literals(&|literal| {
                let Formula::Test(atom, values) = literal else { return literal.clone() };
                let is_kept = atom.field.index() < theory.fields.len() || self.position(atom.field).is_some();
                match values.bits() & (FALSE | TRUE) {
                    mask @ (FALSE | TRUE) if is_kept => atom.within(mask),
                    mask => Formula::constant(mask != 0),
                }
            });

            let count = self.sets.len();
            self.sets.retain(|(set, _)| polarities(&weaker, *set) == FALSE | TRUE);
            self.sets.truncate(MAX_SETS);
            if self.sets.len() == count && weaker == self.formula {
                return;
            }
            self.formula = weaker;
        }
    }

    /// Returns the position of a field among the sets.
    pub(crate) fn position(&self, field: FieldId) -> Option<usize> {
        self.sets.iter().position(|(set, _)| *set == field)
    }
}

/// Returns the values that some test of `set` allows.
fn polarities(formula: &Formula, set: FieldId) -> Mask {
    let mut mask = 0;
    for part in formula.subformulas() {
        if let Formula::Test(atom, values) = part
            && atom.field == set
        {
            mask |= values.bits();
        }
    }
    mask
}

/// Returns `axiom` with some consequences for the references among `fields`, which the abstraction would lose.
fn background(theory: &Theory, axiom: &Formula, fields: &[FieldId]) -> Formula {
    let conjuncts = if let Formula::And(parts) = axiom { parts } else { std::slice::from_ref(axiom) };
    let mut parts = vec![axiom.clone()];
    for &field in fields {
        let Some(sort) = theory.fields.get(field).and_then(|field| field.range.sort()) else { continue };
        let of_targets = |name, body: &dyn Fn(&Atom) -> Formula| {
            theory.everywhere(field, |atom| {
                Formula::any([atom.within(NONE), Formula::target(name, atom.clone(), body(&atom))])
            })
        };

        if theory.is_data(sort) {
            // An axiom about all values holds of the stored ones.
            for conjunct in conjuncts {
                if let Formula::Forall(name, bound_sort, body) = conjunct
                    && *bound_sort == sort
                {
                    parts.push(of_targets(*name, &|_| Formula::clone(body)));
                }
            }
        } else {
            // A reference has only one target.
            let [target, other] = [0, 1].map(Name::Witness);
            parts.push(of_targets(target, &|atom| {
                let cases = [Formula::same(other, target, true), atom.points_to(other).negated()];
                Formula::forall(other, sort, Formula::any(cases))
            }));
        }
    }
    Formula::all(parts)
}

impl Obligation<'_> {
    /// Returns the closed formula that the obligation holds for some parameters, and that `premises` hold.
    pub fn given<'f>(&self, premises: impl IntoIterator<Item = &'f Formula>) -> Formula {
        let mut closed = self.formula.clone();
        for (number, sort) in self.constants().enumerate() {
            closed = Formula::exists(constant(number), sort, closed);
        }
        Formula::all([closed].into_iter().chain(premises.into_iter().cloned()))
    }
}

impl Theory {
    /// Whether the elements of a sort are opaque or ordered values, or natural numbers. Such a sort is never empty.
    pub fn is_data(&self, sort: SortId) -> bool {
        self.component_type(sort)
            .is_none_or(|ty| self.architecture.bounded.iter().any(|bounded| bounded.ty == ty))
    }

    /// Whether a field is a link or an interaction between two components.
    pub fn is_binary_link(&self, field: FieldId) -> bool {
        matches!(self.fields[field].meaning, Meaning::Bound(_)) && self.fields[field].arguments.len() == 2
    }
}
