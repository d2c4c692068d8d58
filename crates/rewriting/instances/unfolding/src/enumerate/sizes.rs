//! The possible subtree sizes of each predicate, up to a bound. They guide the enumeration of trees.

use std::collections::VecDeque;

use fixedbitset::FixedBitSet;
use paramcheck_base::graph;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::rule::{PredicateId, RuleId};
use paramcheck_rewriting_rules::system::System;

/// A set of sizes up to a bound.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SizeSet(FixedBitSet);

impl SizeSet {
    fn empty(bound: usize) -> SizeSet {
        SizeSet(FixedBitSet::with_capacity(bound.saturating_add(1)))
    }

    /// The set whose only size is 0.
    pub(super) fn zero(bound: usize) -> SizeSet {
        let mut set = SizeSet::empty(bound);
        set.0.insert(0);
        set
    }

    pub(super) fn contains(&self, size: usize) -> bool {
        self.0.contains(size)
    }

    /// Adds the sizes of `other`, each greater by `by`, a word at a time. Returns whether any is new.
    fn add_shifted(&mut self, other: &SizeSet, by: usize) -> bool {
        const BITS: usize = usize::BITS as usize;
        let skip = by / BITS;
        let shift = by % BITS;
        let bound = self.0.len() - 1;
        let words = self.0.as_mut_slice();
        let sources = other.0.as_slice();
        let mut is_changed = false;
        for (position, target) in words.iter_mut().enumerate().take(bound / BITS + 1).skip(skip) {
            let source = position - skip;
            let mut word = sources[source] << shift;
            if shift > 0 && source > 0 {
                word |= sources[source - 1] >> (BITS - shift);
            }
            if position == bound / BITS {
                word &= usize::MAX >> (BITS - 1 - bound % BITS);
            }
            is_changed |= word & !*target != 0;
            *target |= word;
        }
        is_changed
    }

    /// The two sets, the one with fewer sizes first.
    fn by_count<'a>(&'a self, other: &'a SizeSet) -> (&'a SizeSet, &'a SizeSet) {
        if self.0.count_ones(..) <= other.0.count_ones(..) { (self, other) } else { (other, self) }
    }

    /// The sums of one size of each set, up to the bound, which is the same for both.
    pub(super) fn sum(&self, other: &SizeSet) -> SizeSet {
        let (few, many) = self.by_count(other);
        let mut result = SizeSet::empty(self.0.len() - 1);
        for size in few.0.ones() {
            result.add_shifted(many, size);
        }
        result
    }

    /// Whether `total` is the sum of one size of each set.
    pub(super) fn sums_to(&self, other: &SizeSet, total: usize) -> bool {
        let (few, many) = self.by_count(other);
        few.0.ones().take_while(|&size| size <= total).any(|size| many.contains(total - size))
    }
}

/// The possible sizes of subtrees.
#[derive(Clone, Debug)]
pub(super) struct Sizes {
    bound: usize,
    predicates: IndexVec<PredicateId, SizeSet>,
    rules: IndexVec<RuleId, RuleSizes>,
}

/// The contribution of a rule to the size of a tree.
#[derive(Clone, Debug)]
pub(super) struct RuleSizes {
    /// The number of components that the rule creates itself.
    pub(super) created: usize,
    /// The possible total sizes of its children.
    pub(super) children: SizeSet,
}

impl Sizes {
    /// Computes the numbers of components of all types together. `step` is called for every rule evaluated, and may abort.
    pub(super) fn new<E>(
        system: &System,
        bound: usize,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<Sizes, E> {
        Sizes::counting(system, &|_| true, bound, step)
    }

    /// Like [`Sizes::new`], for the components of some types. The least fixed point is computed one strongly connected
    /// component at a time, callees first.
    pub(super) fn counting<E>(
        system: &System,
        is_counted: &dyn Fn(TypeId) -> bool,
        bound: usize,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<Sizes, E> {
        let mut predicates: IndexVec<PredicateId, SizeSet> =
            system.predicates.iter().map(|_| SizeSet::empty(bound)).collect();
        let children = |predicates: &IndexVec<PredicateId, SizeSet>, rule: RuleId| {
            let calls = system.rules[rule].predicate_atoms();
            calls.fold(SizeSet::zero(bound), |sum, call| sum.sum(&predicates[call.predicate]))
        };
        let created = |rule: RuleId| {
            system.rules[rule].instance_atoms().filter(|atom| is_counted(atom.component)).count()
        };

        let calls = Calls::new(system);
        let mut waits: IndexVec<RuleId, bool> = system.rules.iter().map(|_| false).collect();
        for members in &calls.components {
            let rules = members.iter().flat_map(|&member| &system.predicates[member].rules);
            let mut waiting: VecDeque<RuleId> = rules.copied().collect();
            for &rule in &waiting {
                waits[rule] = true;
            }

            while let Some(id) = waiting.pop_front() {
                step()?;
                waits[id] = false;
                if created(id) > bound {
                    continue;
                }

                let head = system.rules[id].head;
                let sizes = children(&predicates, id);
                if !predicates[head].add_shifted(&sizes, created(id)) {
                    continue;
                }
                for &rule in &calls.again[head] {
                    if !std::mem::replace(&mut waits[rule], true) {
                        waiting.push_back(rule);
                    }
                }
            }
        }

        let mut rules = IndexVec::new();
        for rule in system.rules.indices() {
            step()?;
            rules.push(RuleSizes { created: created(rule), children: children(&predicates, rule) });
        }
        Ok(Sizes { bound, predicates, rules })
    }

    /// The greatest size that the sets cover.
    pub(super) fn bound(&self) -> usize {
        self.bound
    }

    pub(super) fn of_predicate(&self, predicate: PredicateId) -> &SizeSet {
        &self.predicates[predicate]
    }

    pub(super) fn of_rule(&self, rule: RuleId) -> &RuleSizes {
        &self.rules[rule]
    }
}

/// The call graph of the predicates.
struct Calls {
    /// The groups of mutually recursive predicates, callees before callers.
    components: Vec<Vec<PredicateId>>,
    /// For each predicate, the rules that call it from within its own group.
    again: IndexVec<PredicateId, Vec<RuleId>>,
}

impl Calls {
    fn new(system: &System) -> Self {
        let callees =
            |&rule: &RuleId| system.rules[rule].predicate_atoms().map(|call| call.predicate.index() as u32);
        let successors: Vec<Vec<u32>> = system
            .predicates
            .iter()
            .map(|predicate| predicate.rules.iter().flat_map(callees).collect())
            .collect();
        let component_of = graph::components(successors.len(), |node| &successors[node]);
        let count = component_of.iter().max().map_or(0, |&last| last as usize + 1);
        let mut components = vec![Vec::new(); count];
        for (predicate, component) in system.predicates.indices().zip(&component_of) {
            components[*component as usize].push(predicate);
        }
        let mut again: IndexVec<PredicateId, Vec<RuleId>> =
            system.predicates.iter().map(|_| Vec::new()).collect();
        for (id, rule) in system.rules.enumerate() {
            for call in rule.predicate_atoms() {
                if component_of[call.predicate.index()] == component_of[rule.head.index()] {
                    again[call.predicate].push(id);
                }
            }
        }
        Calls { components, again }
    }
}
