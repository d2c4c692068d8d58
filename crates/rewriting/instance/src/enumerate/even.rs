//! The most even rewriting tree of a size. For binary trees this is the balanced tree. For a ring of stars,
//! it spreads the leaves evenly, with as many leaves per star as the ring has stars.
//!
//! A *stretch* is a maximal connected set of tree nodes whose predicates are mutually recursive: the ring in
//! a ring of stars, a list of leaves, or a whole binary tree. A *part* is a subtree directly below a stretch,
//! and begins a new stretch. The *extent* of a tree is the height of its first stretch plus the greatest
//! extent of that stretch's parts. A tree is most even if each part is most even for its predicate and size,
//! and if it minimizes, in this order:
//!
//! 1. its extent,
//! 2. the greatest extent of the parts of its first stretch,
//! 3. the sum of the squared heights of its nonbranching stretches, and of the squared sizes of all subtrees
//!    that begin or continue a branching stretch,
//! 4. the number of nodes in its first stretch, which excludes idle rounds.
//!
//! Ties are broken by the source order of the rules, then by size, larger first. Every component starts in
//! its first allowed state.
//!
//! No trees are enumerated. This module computes the possible pairs of stretch height and part extent for
//! each predicate and size, from callees to callers. [`plan`] then minimizes the squares for the predicates
//! and sizes that can occur. For rules with two predicate atoms, the time is quadratic in the size for each
//! possible height and extent.

use paramcheck_rewriting_model::rule::{PredicateId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use super::sizes::{Calls, SccId, Sizes};

mod plan;
#[cfg(test)]
mod tests;

/// The search for the most even tree takes at most this many steps: about a second.
const MAX_STEPS: u64 = 100_000_000;
/// Its tables have at most this many cells.
const MAX_CELLS: usize = 4_000_000;

/// The reason why the most even tree was not found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotEven {
    /// The budget is exhausted.
    Stopped(Stop),
    /// It would take too many steps, or too much memory.
    TooExpensive,
}

impl From<Stop> for NotEven {
    fn from(stop: Stop) -> Self {
        NotEven::Stopped(stop)
    }
}

/// The most even tree of `system` with exactly `size` components, as defined in the module documentation, or
/// `None` if no tree has this size. It is among those that [`trees`](super::trees) lists.
///
/// # Errors
/// The budget is exhausted, or the search exceeds its limits on steps or memory.
pub fn most_even(system: &System, size: usize, budget: &Budget) -> Result<Option<RewritingTree>, NotEven> {
    let sizes = Sizes::new(system, size, &mut || budget.check())?;
    if !sizes.of_predicate(system.root).contains(size) {
        return Ok(None);
    }
    let atoms: usize = system.rules.iter().map(|rule| rule.predicate_atoms().count()).sum();
    if (system.predicates.len() + atoms).saturating_mul(size + 1) > MAX_CELLS {
        return Err(NotEven::TooExpensive);
    }
    let mut work = Work { budget, left: MAX_STEPS };
    let shapes = Shapes::new(system, size, &mut work)?;
    plan::tree(system, &sizes, &shapes, size, &mut work).map(Some)
}

/// The remaining work allowance.
struct Work<'a> {
    budget: &'a Budget,
    left: u64,
}

impl Work<'_> {
    /// Charges `steps` steps in advance.
    fn spend(&mut self, steps: usize) -> Result<(), NotEven> {
        self.left = self.left.checked_sub(steps as u64 + 1).ok_or(NotEven::TooExpensive)?;
        self.budget.check()?;
        Ok(())
    }
}

/// The shape of the top of a tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shape {
    /// The height of its first stretch, in nodes.
    height: u32,
    /// The greatest extent of that stretch's parts.
    parts: u32,
}

impl Shape {
    fn extent(self) -> u32 {
        self.height + self.parts
    }
}

/// A Pareto front of shapes, sorted by height.
#[derive(Clone, Debug, Default)]
struct Front(Vec<Shape>);

impl Front {
    /// Adds a shape. Returns `false` if it is dominated.
    fn insert(&mut self, new: Shape) -> bool {
        let after = self.0.partition_point(|old| old.height <= new.height);
        if after > 0 && self.0[after - 1].parts <= new.parts {
            return false;
        }
        let begin = self.0.partition_point(|old| old.height < new.height);
        let worse = self.0[begin..].iter().take_while(|old| old.parts >= new.parts).count();
        self.0.splice(begin..begin + worse, [new]);
        true
    }

    /// The shape of the most even tree.
    fn best(&self) -> Option<Shape> {
        self.0.iter().copied().min_by_key(|shape| (shape.extent(), shape.parts))
    }

    /// Whether some shape is at most this one in both numbers.
    fn allows(&self, most: Shape) -> bool {
        let after = self.0.partition_point(|shape| shape.height <= most.height);
        after > 0 && self.0[after - 1].parts <= most.parts
    }
}

/// The possible shapes of all predicates and sizes.
struct Shapes {
    calls: Calls,
    /// The index of each predicate's component in [`Calls::components`].
    component: IndexVec<PredicateId, SccId>,
    /// For each component, whether some rule has several predicate atoms in that component.
    branches: IndexVec<SccId, bool>,
    /// The front of each predicate and size, for trees whose parts are as even as possible.
    fronts: IndexVec<PredicateId, Vec<Front>>,
    /// The best shape of each front.
    best: IndexVec<PredicateId, Vec<Option<Shape>>>,
}

impl Shapes {
    fn new(system: &System, size: usize, work: &mut Work<'_>) -> Result<Self, NotEven> {
        let calls = Calls::new(system);
        let mut component: IndexVec<PredicateId, SccId> =
            system.predicates.iter().map(|_| SccId::new(0)).collect();
        for (number, members) in calls.components.enumerate() {
            for &member in members {
                component[member] = number;
            }
        }
        let mut branches: IndexVec<SccId, bool> = calls.components.iter().map(|_| false).collect();
        for rule in system.rules.iter() {
            let own = component[rule.head];
            let inside = rule.predicate_atoms().filter(|call| component[call.predicate] == own).count();
            branches[own] |= inside > 1;
        }
        let mut shapes = Shapes {
            component,
            branches,
            fronts: system.predicates.iter().map(|_| vec![Front::default(); size + 1]).collect(),
            best: system.predicates.iter().map(|_| vec![None; size + 1]).collect(),
            calls,
        };
        for number in shapes.calls.components.indices() {
            shapes.of_component(system, number, size, work)?;
        }
        Ok(shapes)
    }

    /// Whether `predicate` continues the stretch of `rule`.
    fn is_inside(&self, system: &System, rule: RuleId, predicate: PredicateId) -> bool {
        self.component[system.rules[rule].head] == self.component[predicate]
    }

    /// Computes the shapes of mutually recursive predicates. Those of their other callees must be known.
    fn of_component(
        &mut self,
        system: &System,
        number: SccId,
        size: usize,
        work: &mut Work<'_>,
    ) -> Result<(), NotEven> {
        let members = self.calls.components[number].clone();
        let rules = members.iter().flat_map(|&member| &system.predicates[member].rules);
        let mut combined: Vec<Combined> =
            rules.filter_map(|&rule| Combined::new(system, rule, size)).collect();
        for total in 1..=size {
            let mut changed = Vec::new();
            for combined in &mut combined {
                work.spend(0)?;
                let Some(children) = total.checked_sub(combined.created) else { continue };
                // A passing rule within the stretch needs the shapes of this same size.
                if combined.created == 0 && combined.atoms.len() == 1 {
                    let predicate = combined.atoms[0];
                    if self.is_inside(system, combined.rule, predicate) {
                        continue;
                    }
                }
                combined.extend(self, system, children, work)?;
                let head = system.rules[combined.rule].head;
                let front = &mut self.fronts[head][total];
                let mut is_new = false;
                for shape in combined.children(children) {
                    is_new |= front.insert(Shape { height: shape.height + 1, ..shape });
                }
                if is_new {
                    changed.push(head);
                }
            }
            while let Some(callee) = changed.pop() {
                for &rule in &self.calls.again[callee] {
                    let definition = &system.rules[rule];
                    if !super::is_passing(definition) {
                        continue;
                    }
                    let shapes = self.fronts[callee][total].clone();
                    work.spend(shapes.0.len())?;
                    let front = &mut self.fronts[definition.head][total];
                    let mut is_new = false;
                    for shape in shapes.0 {
                        is_new |= front.insert(Shape { height: shape.height + 1, ..shape });
                    }
                    if is_new {
                        changed.push(definition.head);
                    }
                }
            }
            for &member in &members {
                self.best[member][total] = self.fronts[member][total].best();
            }
        }
        Ok(())
    }

    /// The contribution to a rule's shape of a child of `predicate` with `size` components.
    fn child(&self, predicate: PredicateId, size: usize, is_inside: bool) -> Front {
        if is_inside {
            return self.fronts[predicate][size].clone();
        }
        let part = self.best[predicate][size].map(|best| Shape { height: 0, parts: best.extent() });
        Front(part.into_iter().collect())
    }
}

/// The shapes of the children of one rule together.
struct Combined {
    rule: RuleId,
    created: usize,
    atoms: Vec<PredicateId>,
    /// The shapes known so far of the first 0, 1, 2, … atoms, by their total size.
    prefixes: Vec<Vec<Front>>,
}

impl Combined {
    /// Empty tables, or `None` if the rule occurs in no tree of at most `size` components.
    fn new(system: &System, rule: RuleId, size: usize) -> Option<Self> {
        let definition = &system.rules[rule];
        let created = definition.instance_atoms().count();
        let atoms: Vec<PredicateId> = definition.predicate_atoms().map(|call| call.predicate).collect();
        // Each atom creates something.
        if created + atoms.len() > size {
            return None;
        }
        let mut prefixes = vec![vec![Front::default(); size + 1]; atoms.len() + 1];
        prefixes[0][0].insert(Shape { height: 0, parts: 0 });
        Some(Combined { rule, created, atoms, prefixes })
    }

    /// Finds the shapes of `total` components; those of fewer are known.
    fn extend(
        &mut self,
        shapes: &Shapes,
        system: &System,
        total: usize,
        work: &mut Work<'_>,
    ) -> Result<(), NotEven> {
        for (position, &predicate) in self.atoms.iter().enumerate() {
            let is_inside = shapes.is_inside(system, self.rule, predicate);
            if position == 0 {
                // This is recomputed when needed, because shapes of this size within the stretch may still be
                // missing.
                self.prefixes[1][total] = shapes.child(predicate, total, is_inside);
                continue;
            }
            let mut found = Front::default();
            // The atoms before have at least one component each.
            for before in position..total {
                let child = shapes.child(predicate, total - before, is_inside);
                let first = match position {
                    1 => &shapes.child(
                        self.atoms[0],
                        before,
                        shapes.is_inside(system, self.rule, self.atoms[0]),
                    ),
                    _ => &self.prefixes[position][before],
                };
                work.spend(first.0.len() * child.0.len())?;
                for one in &first.0 {
                    for other in &child.0 {
                        let height = one.height.max(other.height);
                        let parts = one.parts.max(other.parts);
                        found.insert(Shape { height, parts });
                    }
                }
            }
            self.prefixes[position + 1][total] = found;
        }
        Ok(())
    }

    /// The shapes of all children with `total` components together.
    fn children(&self, total: usize) -> impl Iterator<Item = Shape> + '_ {
        self.prefixes.last().into_iter().flat_map(move |fronts| fronts[total].0.iter().copied())
    }
}
