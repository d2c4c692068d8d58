//! Enumeration of one rewriting tree per profile, in ascending order of size.
//!
//! A system with many types of clients has far too many trees of one size to list, but most of them differ
//! only in the order of the clients. This module builds trees from smaller ones, predicate by predicate, and
//! keeps one tree per *profile*: the rules that a tree uses, and its number of components of each type. It
//! therefore soon finds a tree that uses all rules, or one that has enough components for an error.
//!
//! Not every arrangement is tried, which matters if an error condition refers to neighbors. So callers try
//! the full enumeration first.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use paramcheck_rewriting_model::rule::{PredicateId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::{RewritingTree, TreeNode};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use crate::NotExplained;

/// The maximum number of profiles that are kept for one predicate and size.
const MAX_KEPT: usize = 120;
/// The maximum total number of steps that combine trees.
const MAX_STEPS: usize = 200_000;
/// The number of such steps that count as one work unit of the budget.
const STEPS_PER_WORK_UNIT: usize = 256;

/// The rules that a tree uses, and its number of components of each type.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Profile {
    pub(crate) rules: BTreeSet<RuleId>,
    pub(crate) counts: Vec<usize>,
}

/// A tree with shared subtrees.
#[derive(Debug)]
struct Part {
    rule: RuleId,
    children: Vec<Rc<Part>>,
}

/// The trees of one size, by predicate.
type Cells = IndexVec<PredicateId, BTreeMap<Profile, Rc<Part>>>;

/// An enumerator of trees with distinct profiles.
pub(crate) struct Profiles<'a> {
    system: &'a System,
    /// The priority of a profile. If there are too many, those with the highest values are kept.
    worth: &'a dyn Fn(&Profile) -> usize,
    by_size: Vec<Cells>,
    steps: usize,
}

impl Profile {
    fn empty(system: &System) -> Profile {
        Profile { rules: BTreeSet::new(), counts: vec![0; system.types.len()] }
    }

    /// The profile of a tree.
    pub(crate) fn of(system: &System, tree: &RewritingTree) -> Profile {
        let mut profile = Profile::empty(system);
        tree.nodes.iter().for_each(|node| profile.add(system, node.rule));
        profile
    }

    fn add(&mut self, system: &System, rule: RuleId) {
        self.rules.insert(rule);
        for atom in system.rules[rule].instance_atoms() {
            self.counts[atom.component.index()] += 1;
        }
    }

    fn join(&self, other: &Profile) -> Profile {
        Profile {
            rules: self.rules.union(&other.rules).copied().collect(),
            counts: self.counts.iter().zip(&other.counts).map(|(own, other)| own + other).collect(),
        }
    }

    /// The number of markings of an instance with this profile.
    pub(crate) fn markings(&self, system: &System) -> usize {
        let types = system.types.iter().zip(&self.counts);
        types
            .flat_map(|(component, count)| std::iter::repeat_n(component.states.len(), *count))
            .fold(1, usize::saturating_mul)
    }

    /// Whether some type has enough components for one to have neighbors on both sides.
    pub(crate) fn is_representative(&self) -> bool {
        self.counts.iter().any(|count| *count >= 3)
    }
}

impl<'a> Profiles<'a> {
    /// Starts an enumeration of the trees of `system`. If there are too many profiles, those of greater
    /// `worth` are kept.
    pub(crate) fn new(system: &'a System, worth: &'a dyn Fn(&Profile) -> usize) -> Profiles<'a> {
        Profiles { system, worth, by_size: Vec::new(), steps: 0 }
    }

    /// Returns the trees of the next size, starting from 0, or `None` if the step limit is exceeded.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn next_size(
        &mut self,
        budget: &Budget,
    ) -> Result<Option<Vec<(Profile, RewritingTree)>>, NotExplained> {
        let system = self.system;
        let before = self.steps;
        self.by_size.push(system.predicates.iter().map(|_| BTreeMap::new()).collect());
        // Iterate, because a rule with one predicate atom and no component builds on trees of the same size.
        loop {
            let mut has_grown = false;
            for (id, rule) in system.rules.enumerate() {
                for (profile, part) in self.by_rule(id) {
                    let cell = &mut self.by_size.last_mut().ok_or(NotExplained::TooLarge)?[rule.head];
                    if !cell.contains_key(&profile) && cell.len() < 2 * MAX_KEPT {
                        cell.insert(profile, part);
                        has_grown = true;
                    }
                }
                if self.steps > MAX_STEPS {
                    return Ok(None);
                }
            }
            let work = (self.steps - before) / STEPS_PER_WORK_UNIT;
            budget.spend(u64::try_from(work).unwrap_or(u64::MAX))?;
            if !has_grown {
                break;
            }
        }
        let worth = self.worth;
        let cells = self.by_size.last_mut().ok_or(NotExplained::TooLarge)?;
        for cell in cells.iter_mut().filter(|cell| cell.len() > MAX_KEPT) {
            let mut all: Vec<_> = std::mem::take(cell).into_iter().collect();
            all.sort_by_key(|(profile, _)| std::cmp::Reverse((worth(profile), profile.rules.len())));
            all.truncate(MAX_KEPT);
            cell.extend(all);
        }
        let roots = cells[system.root].iter();
        Ok(Some(roots.map(|(profile, part)| (profile.clone(), tree(system, part))).collect()))
    }

    /// The trees of the current size that have this rule at the root.
    fn by_rule(&mut self, id: RuleId) -> Vec<(Profile, Rc<Part>)> {
        let rule = &self.system.rules[id];
        let size = self.by_size.len() - 1;
        let Some(rest) = size.checked_sub(rule.instance_atoms().count()) else { return Vec::new() };
        let mut own = Profile::empty(self.system);
        own.add(self.system, id);
        // Partial trees, keyed by the number of components that remain for further children.
        let mut begun: BTreeMap<(usize, Profile), Vec<Rc<Part>>> =
            BTreeMap::from([((rest, own), Vec::new())]);
        let calls: Vec<PredicateId> = rule.predicate_atoms().map(|call| call.predicate).collect();
        for (position, predicate) in calls.iter().enumerate() {
            let is_last = position + 1 == calls.len();
            let mut next: BTreeMap<(usize, Profile), Vec<Rc<Part>>> = BTreeMap::new();
            for ((rest, profile), children) in &begun {
                // Every tree has a component.
                let sizes = if is_last { *rest..=*rest } else { 1..=*rest };
                for taken in sizes {
                    let Some(cells) = self.by_size.get(taken) else { continue };
                    for (other, part) in &cells[*predicate] {
                        self.steps += 1;
                        if self.steps > MAX_STEPS {
                            return Vec::new();
                        }
                        next.entry((rest - taken, profile.join(other)))
                            .or_insert_with(|| children.iter().cloned().chain([Rc::clone(part)]).collect());
                    }
                }
            }
            begun = next;
        }
        let whole = begun.into_iter().filter(|((rest, _), _)| *rest == 0);
        whole.map(|((_, profile), children)| (profile, Rc::new(Part { rule: id, children }))).collect()
    }
}

/// Expands `root` to a tree in preorder. Every component starts in the first of its initial states.
fn tree(system: &System, root: &Rc<Part>) -> RewritingTree {
    let mut open: Vec<(&Rc<Part>, Option<usize>)> = vec![(root, None)];
    let mut nodes: Vec<TreeNode> = Vec::new();
    while let Some((part, above)) = open.pop() {
        let position = nodes.len();
        if let Some(above) = above.and_then(|above| nodes.get_mut(above)) {
            above.children.push(position);
        }
        let atoms = system.rules[part.rule].instance_atoms();
        let initial = atoms.filter_map(|atom| atom.initial.first().copied()).collect();
        nodes.push(TreeNode { rule: part.rule, initial, children: Vec::new() });
        open.extend(part.children.iter().rev().map(|child| (child, Some(position))));
    }
    RewritingTree { nodes }
}
