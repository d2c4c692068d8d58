//! Counts rewriting trees without listing them, by dynamic programming over predicates and sizes.
//!
//! With `T() <- Leaf` and `T() <- Node(T(), T())`, the number of trees of size n is the sum, over all ways to split n - 1, of
//! the product of two smaller numbers. That is exact unless a chain of passing rules can return to its predicate, since the
//! enumeration omits such idle rounds.

use itertools::Itertools;
use num_bigint::BigUint;
use paramcheck_base::graph::components;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::rule::{PredicateId, RuleId};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use super::is_passing;

/// The greatest number of combinations of sizes per type. Each may need an entry in the tables.
const MAX_KEYS: usize = 100_000;

/// The numbers of components that a count is about: their total, or one number for each type.
type Key = Vec<usize>;

/// The numbers of trees or of lists of trees, by their total size and then by their key. Zeros are left out.
type Series = Vec<FxHashMap<Key, BigUint>>;

/// The numbers of the trees of a system, for each size so far.
pub struct Counter<'a> {
    system: &'a System,
    /// The greatest number of components of each type. It is empty unless the types are counted separately.
    limits: Key,
    /// The predicates. One that a passing rule calls comes before the head of that rule.
    order: Vec<PredicateId>,
    predicates: IndexVec<PredicateId, Series>,
    /// For each rule, the lists of the subtrees of its first two predicate atoms, of its first three, and so on.
    prefixes: IndexVec<RuleId, Vec<Series>>,
}

impl<'a> Counter<'a> {
    /// Prepares the counts. With `limits`, only the trees with exactly that many components of each type count. Returns `None` if
    /// the system may have idle rounds, or a tree without components, or if the `limits` allow too many combinations.
    pub fn new(system: &'a System, limits: Option<&[usize]>) -> Option<Self> {
        let keys = limits.unwrap_or_default().iter().map(|limit| limit + 1).fold(1, usize::saturating_mul);
        if keys > MAX_KEYS {
            return None;
        }

        let mut callees = vec![Vec::new(); system.predicates.len()];
        for rule in system.rules.iter() {
            if is_passing(rule) {
                callees[rule.head.index()]
                    .extend(rule.predicate_atoms().map(|call| call.predicate.index() as u32));
            } else if rule.atoms.is_empty() {
                return None;
            }
        }

        let ranks = components(callees.len(), |predicate| &callees[predicate]);
        let is_on_cycle =
            |(head, all): (usize, &Vec<u32>)| all.iter().any(|it| ranks[*it as usize] == ranks[head]);
        if callees.iter().enumerate().any(is_on_cycle) {
            return None;
        }

        // No tree has size 0.
        let empty = || vec![FxHashMap::default()];
        let prefixes =
            system.rules.iter().map(|rule| rule.predicate_atoms().skip(1).map(|_| empty()).collect());
        Some(Counter {
            system,
            limits: limits.unwrap_or_default().to_vec(),
            order: system.predicates.indices().sorted_by_key(|id| ranks[id.index()]).collect(),
            predicates: system.predicates.iter().map(|_| empty()).collect(),
            prefixes: prefixes.collect(),
        })
    }

    /// Returns the number of trees with `size` components.
    ///
    /// # Errors
    /// The budget is exhausted. The counter must not be used after that.
    pub fn trees(&mut self, size: usize, budget: &Budget) -> Result<BigUint, Stop> {
        while self.predicates[self.system.root].len() <= size {
            self.add_size(budget)?;
        }
        Ok(self.predicates[self.system.root][size].get(&self.limits).cloned().unwrap_or_default())
    }

    /// Counts the subtrees of the next size.
    fn add_size(&mut self, budget: &Budget) -> Result<(), Stop> {
        let size = self.predicates[self.system.root].len();
        for (id, rule) in self.system.rules.enumerate() {
            // Each part of a list is smaller than the list.
            let calls = rule.predicate_atoms().map(|call| call.predicate).collect_vec();
            for position in 1..calls.len() {
                let earlier = self.lists(id, position);
                let lists = self.product(earlier, &self.predicates[calls[position]], size, budget)?;
                self.prefixes[id][position - 1].push(lists);
            }
        }

        for position in 0..self.order.len() {
            budget.check()?;
            let predicate = self.order[position];
            let mut trees = FxHashMap::default();
            for &rule in &self.system.predicates[predicate].rules {
                self.add_rule(rule, size, &mut trees);
            }
            self.predicates[predicate].push(trees);
        }
        Ok(())
    }

    /// Returns the lists of the subtrees of the first predicate atoms of a rule, of which there is at least one.
    fn lists(&self, rule: RuleId, atoms: usize) -> &Series {
        match atoms.checked_sub(2) {
            Some(position) => &self.prefixes[rule][position],
            None => {
                let first = self.system.rules[rule].predicate_atoms().next().expect("there is an atom");
                &self.predicates[first.predicate]
            }
        }
    }

    /// Adds to `trees` those of this `size` whose root has a rule.
    fn add_rule(&self, id: RuleId, size: usize, trees: &mut FxHashMap<Key, BigUint>) {
        let rule = &self.system.rules[id];
        let Some(below) = size.checked_sub(rule.instance_atoms().count()) else { return };
        let starts: BigUint = rule.instance_atoms().map(|atom| BigUint::from(atom.initial.len())).product();
        let mut own = vec![0; self.limits.len()];
        for atom in rule.instance_atoms() {
            if let Some(count) = own.get_mut(atom.component.index()) {
                *count += 1;
            }
        }

        match rule.predicate_atoms().count() {
            0 if below == 0 => *trees.entry(own).or_default() += starts,
            0 => {}
            atoms => {
                for (key, count) in &self.lists(id, atoms)[below] {
                    if let Some(key) = self.sum(key, &own) {
                        *trees.entry(key).or_default() += count * &starts;
                    }
                }
            }
        }
    }

    /// Counts the pairs of a member of `left` and one of `right` that have this `size` together.
    fn product(
        &self,
        left: &Series,
        right: &Series,
        size: usize,
        budget: &Budget,
    ) -> Result<FxHashMap<Key, BigUint>, Stop> {
        let mut pace = budget.pace();
        let mut pairs: FxHashMap<Key, BigUint> = FxHashMap::default();
        for part in 1..size {
            for ((first, count), (second, other)) in left[part].iter().cartesian_product(&right[size - part])
            {
                pace()?;
                if let Some(key) = self.sum(first, second) {
                    *pairs.entry(key).or_default() += count * other;
                }
            }
        }
        Ok(pairs)
    }

    /// Adds two keys, unless that exceeds a limit.
    fn sum(&self, first: &[usize], second: &[usize]) -> Option<Key> {
        let key = first.iter().zip_eq(second).map(|(first, second)| first + second).collect_vec();
        let fits = key.iter().zip(&self.limits).all(|(count, limit)| count <= limit);
        fits.then_some(key)
    }
}
