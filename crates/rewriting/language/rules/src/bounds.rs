//! Separates the user's components from those of the value sorts, which stand for the values of infinite types.
//!
//! A rewriting tree creates both. Users see it as a tree of their own rules, and a *bound* for each infinite type: its
//! greatest number, or its number of opaque values.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use itertools::{Itertools, izip};
use paramcheck_base::index::Idx;

use crate::component::TypeId;
use crate::rule::{PredicateId, RuleId};
use crate::system::System;
use crate::tree::{RewritingTree, TreeNode};

/// The least bound of a type for which the user gives none.
pub const DEFAULT_BOUND: usize = 3;
/// The greatest bound whose values a tree creates as components.
pub const MAX_BOUND: usize = 10_000;

/// The greatest bound of a type of numbers that indexes no array.
pub const MAX_NUMBER: usize = usize::MAX >> 4;

/// A component type whose components are values. These types, their predicates and their rules come last in a system.
/// Each rule of the root, which no rule calls, ends with one atom for each of the predicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BoundedType {
    /// The type.
    pub ty: TypeId,
    /// The predicate that creates the values. Its first rule creates the fewest; its second raises the bound by 1, and recurs.
    pub predicate: PredicateId,
    /// The kind of its values.
    pub kind: ValueKind,
    /// The greatest constant that the model compares with these numbers, or 0. Huge ones do not count.
    pub greatest_constant: usize,
    /// The greatest constant below `max_searched` that the model stores in these numbers, adds to them or compares them with.
    pub scale: usize,
    /// The greatest bound that a search may choose. It is low if the numbers index large arrays.
    pub max_searched: usize,
    /// The greatest bound that can be selected.
    pub max_bound: usize,
    /// A bound well above all constants of the model, if one of them exceeds `max_searched`; otherwise 0.
    pub reach: usize,
    /// Whether the model stores such a constant, so that small bounds would leave it without some step or initial state.
    pub needs_reach: bool,
    /// Whether these numbers are only the lengths of sequences, and the positions in them.
    pub is_length: bool,
    /// Whether the model combines these numbers with a size, a count of components or a counter.
    pub is_mixed_with_size: bool,
}

/// An estimate of a number, in terms of the numbers of the user's components. All arithmetic saturates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Estimate {
    /// A constant.
    Constant(usize),
    /// The number of components of a type.
    Size(TypeId),
    /// A number that grows with the total number of components.
    Linear {
        /// Its value for one component.
        first: usize,
        /// Its increase with each further component.
        step: usize,
    },
    /// A sum.
    Sum(Vec<Estimate>),
    /// A product, in which each factor counts as at least 1.
    Product(Vec<Estimate>),
    /// The greatest of some numbers, or 0.
    Greatest(Vec<Estimate>),
    /// The least of one or more numbers.
    Least(Vec<Estimate>),
}

/// The user's components for which an [`Estimate`] is evaluated.
#[derive(Clone, Copy, Debug)]
pub enum Population<'a> {
    /// Those of one instance.
    Of(&'a RewritingTree),
    /// This many, of any types.
    Size(usize),
}

/// The values of an infinite type, of which an instance with the bound K has some.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueKind {
    /// K values without an order.
    Opaque,
    /// The numbers from 0 to K.
    Natural,
    /// The numbers from -K to K.
    Integer,
}

impl ValueKind {
    /// Returns the number of values within a bound.
    pub fn count(self, bound: usize) -> usize {
        match self {
            ValueKind::Opaque => bound,
            ValueKind::Natural => bound + 1,
            ValueKind::Integer => 2 * bound + 1,
        }
    }
}

impl BoundedType {
    /// Whether the values are numbers.
    pub fn is_numeric(self) -> bool {
        self.kind != ValueKind::Opaque
    }

    /// Whether the values are natural numbers.
    pub fn is_natural(self) -> bool {
        self.kind == ValueKind::Natural
    }

    /// Returns a bound that includes the number `greatest`, if that is possible.
    fn including(self, greatest: usize) -> usize {
        if greatest <= self.max_searched {
            greatest
        } else if self.max_bound > MAX_BOUND {
            greatest.clamp(self.reach, self.max_bound)
        } else {
            self.max_searched
        }
    }

    /// Returns the bound of an instance with `count` values.
    pub fn bound(self, count: usize) -> usize {
        match self.kind {
            ValueKind::Opaque => count,
            ValueKind::Natural => count - 1,
            ValueKind::Integer => count / 2,
        }
    }
}

impl System {
    /// Whether the components of a type are values.
    pub fn is_bounded(&self, ty: TypeId) -> bool {
        self.bounded.iter().any(|bounded| bounded.ty == ty)
    }

    /// Returns the bounds that can be selected for a type. The least of them includes all its initial values.
    pub fn possible_bounds(&self, bounded: BoundedType) -> RangeInclusive<usize> {
        let fewest = &self.rules[self.predicates[bounded.predicate].rules[0]];
        bounded.bound(fewest.instance_atoms().count())..=bounded.max_bound
    }

    /// Returns, for each bounded type, the least possible bound that is not below `wanted`.
    pub fn bounds_from(&self, wanted: usize) -> Vec<usize> {
        self.bounded.iter().map(|bounded| wanted.max(*self.possible_bounds(*bounded).start())).collect()
    }

    /// Returns `bounds`, one for each bounded type, each lowered to the greatest [possible](System::possible_bounds) one
    /// if it exceeds that.
    pub fn capped(&self, bounds: impl IntoIterator<Item = usize>) -> Vec<usize> {
        bounds
            .into_iter()
            .zip_eq(&self.bounded)
            .map(|(bound, bounded)| bound.min(bounded.max_bound))
            .collect()
    }

    /// Returns the value of `estimate` for `population`.
    pub fn evaluate(&self, estimate: &Estimate, population: Population<'_>) -> usize {
        let of = |operand| self.evaluate(operand, population);
        match estimate {
            Estimate::Constant(value) => *value,
            Estimate::Size(ty) => self.count(population, |other| other == *ty),
            Estimate::Linear { first, step } => {
                let further = self.count(population, |_| true).saturating_sub(1);
                step.saturating_mul(further).saturating_add(*first)
            }
            Estimate::Sum(terms) => terms.iter().map(of).fold(0, usize::saturating_add),
            Estimate::Product(factors) => {
                factors.iter().map(|factor| of(factor).max(1)).fold(1, usize::saturating_mul)
            }
            Estimate::Greatest(numbers) => numbers.iter().map(of).fold(0, usize::max),
            Estimate::Least(numbers) => numbers.iter().map(of).min().expect("there is a number"),
        }
    }

    /// Returns the greatest number of components that `population` may have of the `wanted` types.
    fn count(&self, population: Population<'_>, wanted: impl Fn(TypeId) -> bool) -> usize {
        match population {
            Population::Size(size) => size,
            Population::Of(tree) => {
                let atoms = tree.nodes.iter().flat_map(|node| self.rules[node.rule].instance_atoms());
                atoms.filter(|atom| !self.is_bounded(atom.component) && wanted(atom.component)).count()
            }
        }
    }

    /// Returns, for each bounded type, a bound that includes its [computed initial values](System::computed_starts), if
    /// that is possible.
    pub fn start_bounds(&self, population: Population<'_>) -> Vec<usize> {
        let starts = self.bounded.iter().zip_eq(&self.computed_starts);
        starts.map(|(bounded, start)| bounded.including(self.evaluate(start, population))).collect()
    }

    /// Returns the bounds that apply to `population` if the user gives none. They exceed the constants of the model, leave
    /// as much room above a computed initial value as above 0, and include the size if the model computes with it, unless
    /// these are huge.
    pub fn default_bounds(&self, population: Population<'_>) -> Vec<usize> {
        let size = self.count(population, |_| true);
        let mut bounds = self.bounds_from(DEFAULT_BOUND);
        for (bound, bounded, start) in izip!(&mut bounds, &self.bounded, &self.computed_starts) {
            let start = self.evaluate(start, population);
            if start > 0 {
                *bound = bounded.including(start.saturating_add(DEFAULT_BOUND)).max(*bound);
            }
            *bound = (bounded.greatest_constant + 1).max(*bound);
            if bounded.needs_reach {
                *bound = bounded.reach.max(*bound);
            }
            if bounded.is_mixed_with_size {
                *bound = size.min(bounded.max_searched).max(*bound);
            }
        }
        bounds
    }

    /// Raises `bounds` to the [computed initial values](System::start_bounds) of `population`.
    pub fn including_starts(&self, bounds: Vec<usize>, population: Population<'_>) -> Vec<usize> {
        bounds
            .into_iter()
            .zip_eq(self.start_bounds(population))
            .map(|(bound, start)| bound.max(start))
            .collect()
    }

    /// Returns the least bounds that exceed the [scale](BoundedType::scale) of each type, and are not below `bounds`.
    pub fn beyond_constants(&self, mut bounds: Vec<usize>) -> Vec<usize> {
        for (bound, bounded) in bounds.iter_mut().zip_eq(&self.bounded) {
            *bound = (bounded.scale + 1).max(*bound);
        }
        bounds
    }

    /// Returns the bound of each bounded type in the instance of `tree`.
    pub fn bounds(&self, tree: &RewritingTree) -> Vec<usize> {
        let mut bounds = Vec::new();
        for bounded in &self.bounded {
            let nodes = tree.nodes.iter().filter(|node| self.rules[node.rule].head == bounded.predicate);
            bounds.push(bounded.bound(nodes.map(|node| node.initial.len()).sum()));
        }
        for (bound, excess) in bounds.iter_mut().zip(&tree.excess) {
            *bound += excess;
        }

        bounds
    }

    /// Formats bounds as `--bound` accepts them: `Term=4,nat=1`.
    pub fn bounds_text(&self, bounds: &[usize]) -> String {
        let pairs = self.bounded.iter().zip_eq(bounds);
        pairs.map(|(bounded, bound)| format!("{}={bound}", self.types[bounded.ty].name)).join(",")
    }

    /// Returns the system of the user's components. Ids keep their meaning. If there are no such components, its only
    /// tree is empty.
    pub fn without_bounds(&self) -> Cow<'_, System> {
        let Some(first) = self.bounded.first() else { return Cow::Borrowed(self) };
        let rules = self.predicates[first.predicate].rules[0].index();
        assert!(self.rules.indices().all(|id| self.creates_values(id) == (id.index() >= rules)));

        let mut system = System {
            types: self.types.iter().take(first.ty.index()).cloned().collect(),
            predicates: self.predicates.iter().take(first.predicate.index()).cloned().collect(),
            rules: self.rules.iter().take(rules).cloned().collect(),
            bounded: Vec::new(),
            computed_starts: Vec::new(),
            ..self.clone()
        };
        for &rule in &self.predicates[self.root].rules {
            let atoms = &mut system.rules[rule].atoms;
            atoms.truncate(atoms.len() - self.bounded.len());
        }
        Cow::Owned(system)
    }

    /// Returns the part of `tree` that is a tree of [`System::without_bounds`]. Its components keep their ids.
    pub fn strip_bounds<'a>(&self, tree: &'a RewritingTree) -> Cow<'a, RewritingTree> {
        if self.bounded.is_empty() {
            return Cow::Borrowed(tree);
        }
        let kept = tree.nodes.iter().positions(|node| !self.creates_values(node.rule)).collect_vec();
        let mut nodes = kept.iter().map(|position| tree.nodes[*position].clone()).collect_vec();
        for node in &mut nodes {
            node.children = node.children.iter().filter_map(|child| kept.binary_search(child).ok()).collect();
        }
        Cow::Owned(RewritingTree::new(nodes))
    }

    /// Adds the values to a tree of [`System::without_bounds`]. The bounds must be [possible](System::possible_bounds).
    pub fn with_bounds(&self, mut tree: RewritingTree, bounds: &[usize]) -> RewritingTree {
        for (position, (bounded, bound)) in self.bounded.iter().zip_eq(bounds).enumerate() {
            let possible = self.possible_bounds(*bounded);
            assert!(possible.contains(bound), "the bound has been checked");
            let [fewest, more] = self.predicates[bounded.predicate].rules[..] else {
                unreachable!("two rules create the values")
            };

            let mut further = bound - possible.start();
            if *bound > MAX_BOUND {
                tree.excess.resize(bounds.len(), 0);
                tree.excess[position] = std::mem::take(&mut further);
            }

            let mut parent = 0;
            for rule in std::iter::repeat_n(more, further).chain([fewest]) {
                let position = tree.nodes.len();
                let initial = self.rules[rule].instance_atoms().map(|atom| atom.initial[0]).collect();
                tree.nodes.push(TreeNode { rule, initial, children: Vec::new() });
                tree.nodes[parent].children.push(position);
                parent = position;
            }
        }
        tree
    }

    /// Returns the instance with the components of `tree`, and these `bounds`.
    pub fn rebounded(&self, tree: &RewritingTree, bounds: &[usize]) -> RewritingTree {
        self.with_bounds(self.strip_bounds(tree).into_owned(), bounds)
    }

    /// Raises the bounds of `tree` to its [computed initial values](System::start_bounds).
    pub fn with_initial_values(&self, tree: &RewritingTree) -> RewritingTree {
        self.rebounded(tree, &self.including_starts(self.bounds(tree), Population::Of(tree)))
    }

    fn creates_values(&self, rule: RuleId) -> bool {
        self.bounded.iter().any(|bounded| bounded.predicate == self.rules[rule].head)
    }
}
