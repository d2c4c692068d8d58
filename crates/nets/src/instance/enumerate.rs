//! Rewriting trees by size, the size being the number of components of the instance.
//!
//! Every leaf of a rewriting tree creates a component, so a tree has at most `size` leaves; but a rule
//! that creates none and has one predicate atom can be used any number of times in a row
//! (`A() <- B(); B() <- A();`), so there may be infinitely many trees of one size. Their instances are
//! finitely many. [`trees`] therefore leaves out *idle rounds*: in a row of such rules, coming back to
//! the same predicate with the same arguments when no rule with interactions or patterns has been
//! applied to arguments for the first time in between. The tree without the round has the same
//! instance, up to repetitions of transitions and patterns. In systems without such rounds each
//! rewriting tree comes exactly once. A predicate that some `within` names changes the regions and relations
//! below it: where a row passes it for the first time, the row begins anew.
//!
//! Rejected: trees up to isomorphism of their instances. It needs a canonical form of nets and saves
//! little where initial states are fixed.

use std::convert::Infallible;
use std::rc::Rc;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::instance::structure::Signature;
use paramcheck_model::component::StateId;
use paramcheck_model::quantified_interaction::Region;
use paramcheck_model::rule::{PredicateId, Rule, RuleId};
use paramcheck_model::system::System;
use paramcheck_model::tree::smallest::cheapest;
use paramcheck_model::tree::{RewritingTree, TreeNode};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

mod even;
mod sizes;
#[cfg(test)]
mod tests;

pub use even::{NotEven, most_even};
use sizes::{SizeSet, Sizes};

/// The rewriting trees of `system` with exactly `size` components, in a fixed order (rules in the
/// order of the text, initial states ascending), without idle rounds (see the module's text). Made one
/// by one on demand; the first takes time and memory polynomial in `size`.
pub fn trees(system: &System, size: usize) -> Trees<'_> {
    let Ok(sizes) = Sizes::new(system, size, &mut || Ok::<_, Infallible>(()));
    Trees::new(system, size, Rc::new(sizes))
}

/// As [`trees`], within limits; for [`Trees::next_within`].
///
/// # Errors
/// `budget` ended before the first could be looked for.
pub fn trees_within<'a>(system: &'a System, size: usize, budget: &Budget) -> Result<Trees<'a>, Stop> {
    Ok(Guide::new(system, size, budget)?.trees(size))
}

/// The sizes nearest to `size` that some tree has, smaller and greater, at most `distance` away.
///
/// # Errors
/// `budget` ended before they were known.
pub fn nearest_sizes(
    system: &System,
    size: usize,
    distance: usize,
    budget: &Budget,
) -> Result<(Option<usize>, Option<usize>), Stop> {
    let sizes = Sizes::new(system, size.saturating_add(distance), &mut || budget.check())?;
    let exists = |size: &usize| sizes.of_predicate(system.root).contains(*size);
    let smaller = (1..size).rev().take(distance).find(exists);
    Ok((smaller, (size + 1..).take(distance).find(exists)))
}

/// What the enumeration of the trees of all sizes up to a bound is guided by: made once for all of them.
#[derive(Clone, Debug)]
pub(crate) struct Guide<'a> {
    system: &'a System,
    sizes: Rc<Sizes>,
}

impl<'a> Guide<'a> {
    /// The guide for `system` and all sizes up to `bound`.
    ///
    /// # Errors
    /// `budget` ended.
    pub(crate) fn new(system: &'a System, bound: usize, budget: &Budget) -> Result<Self, Stop> {
        let sizes = Sizes::new(system, bound, &mut || budget.check())?;
        Ok(Guide { system, sizes: Rc::new(sizes) })
    }

    /// As [`trees`], for [`Trees::next_within`]; none for a size beyond the bound.
    pub(crate) fn trees(&self, size: usize) -> Trees<'a> {
        Trees::new(self.system, size, Rc::clone(&self.sizes))
    }
}

/// The trees of one size; see [`trees`].
///
/// The search expands open predicate atoms in preorder. A frame is a node of the tree; a rule is tried
/// only if what is then open can be completed to exactly `size` components.
#[derive(Clone, Debug)]
pub struct Trees<'a> {
    system: &'a System,
    sizes: Rc<Sizes>,
    /// The sizes of nothing at all: 0.
    nothing: Rc<SizeSet>,
    size: usize,
    /// The tree so far, in preorder.
    frames: Vec<Frame>,
    /// Predicate atoms to be expanded later, as lists that share their ends.
    pending: Vec<Pending>,
    /// The frames in rows of passing rules, ascending, by predicate and arguments.
    met: FxHashMap<(PredicateId, Vec<usize>), Vec<usize>>,
    /// The predicates that some `within` names.
    bounds: FxHashSet<PredicateId>,
    is_started: bool,
}

#[derive(Clone, Debug)]
struct Frame {
    predicate: PredicateId,
    /// The parent's frame; `None` for the root.
    parent: Option<usize>,
    /// The components to be created by this node and all that is open.
    remaining: usize,
    /// What is open after this node's subtree.
    rest: Option<usize>,
    /// The length of `pending` without what this node's children added.
    pending_before: usize,
    choice: Option<Choice>,
    /// Where it is in a row of passing rules. Where its parent's rule is none, that is found out once its own
    /// is one.
    place: Option<Place>,
    /// Whether it is in [`Trees::met`].
    is_met: bool,
}

/// Where a frame is in a row of passing rules, which lies in successive frames.
#[derive(Clone, Debug)]
struct Place {
    /// The first frame of the row.
    begin: usize,
    /// The first frame after the last rule that contributed something new: a round from there on is idle.
    since: usize,
    /// What the predicate's parameters are bound to: a number each, the same as at the start of the row or,
    /// for a variable bound within it, a new one.
    arguments: Vec<usize>,
    /// The next new number.
    fresh: usize,
    /// Those of [`Trees::bounds`] that the row has passed.
    passed: Vec<PredicateId>,
}

#[derive(Clone, Debug)]
struct Choice {
    /// The rule's position among the predicate's.
    position: usize,
    rule: RuleId,
    /// Per instance atom the position of its initial state among those allowed.
    initial: Vec<usize>,
}

#[derive(Clone, Debug)]
struct Pending {
    predicate: PredicateId,
    parent: usize,
    next: Option<usize>,
    /// The sizes that this atom and all after it can have together.
    sizes: Rc<SizeSet>,
}

impl Iterator for Trees<'_> {
    type Item = RewritingTree;

    fn next(&mut self) -> Option<RewritingTree> {
        let Ok(tree) = self.advance(&mut || Ok::<_, Infallible>(()));
        tree
    }
}

impl<'a> Trees<'a> {
    fn new(system: &'a System, size: usize, sizes: Rc<Sizes>) -> Self {
        Trees {
            system,
            nothing: Rc::new(SizeSet::zero(sizes.bound())),
            sizes,
            size,
            frames: Vec::new(),
            pending: Vec::new(),
            met: FxHashMap::default(),
            bounds: bounds(system),
            is_started: false,
        }
    }

    /// The same trees, and those that errors of this signature may tell from them. Needed for errors that the system
    /// does not define, before the first tree is taken.
    pub fn distinguished_by(mut self, signature: &Signature) -> Self {
        self.bounds.extend(signature.bounds());
        self
    }

    /// The next tree, as by [`Iterator::next`].
    ///
    /// # Errors
    /// `budget` ended before it was found: there may be more.
    pub fn next_within(&mut self, budget: &Budget) -> Result<Option<RewritingTree>, Stop> {
        self.advance(&mut budget.pace())
    }

    fn advance<E>(&mut self, step: &mut impl FnMut() -> Result<(), E>) -> Result<Option<RewritingTree>, E> {
        if !self.is_started {
            self.is_started = true;
            // What is greater than all that is known of can't be judged.
            if self.size <= self.sizes.bound() {
                self.open(self.system.root, None, self.size, None, None);
            }
        }
        loop {
            step()?;
            let Some(top) = self.frames.len().checked_sub(1) else { return Ok(None) };
            if !self.choose(top) {
                self.close();
            } else if self.descend(top) {
                return Ok(Some(self.tree()));
            }
        }
    }

    fn open(
        &mut self,
        predicate: PredicateId,
        parent: Option<usize>,
        remaining: usize,
        rest: Option<usize>,
        place: Option<Place>,
    ) {
        let pending_before = self.pending.len();
        let choice = None;
        let frame =
            Frame { predicate, parent, remaining, rest, pending_before, choice, place, is_met: false };
        self.frames.push(frame);
    }

    /// Takes off the topmost frame.
    fn close(&mut self) {
        let Some(Frame { predicate, place: Some(place), is_met: true, .. }) = self.frames.pop() else {
            return;
        };
        let key = (predicate, place.arguments);
        if let Some(frames) = self.met.get_mut(&key) {
            frames.pop();
            if frames.is_empty() {
                self.met.remove(&key);
            }
        }
    }

    /// Makes the next choice at the topmost frame; false where there is no other.
    fn choose(&mut self, top: usize) -> bool {
        let system = self.system;
        let frame = &self.frames[top];
        self.pending.truncate(frame.pending_before);
        let rules = &system.predicates[frame.predicate].rules;
        let mut position = 0;
        if let Some(choice) = &frame.choice {
            let mut initial = choice.initial.clone();
            if next_combination(&mut initial, &system.rules[choice.rule]) {
                let choice = Choice { initial, ..*choice };
                self.frames[top].choice = Some(choice);
                return true;
            }
            position = choice.position + 1;
        }
        let rest = frame.rest.map_or(&self.nothing, |rest| &self.pending[rest].sizes);
        let found = rules.iter().enumerate().skip(position).find(|(_, rule)| {
            let sizes = self.sizes.of_rule(**rule);
            frame.remaining.checked_sub(sizes.created).is_some_and(|left| sizes.children.sums_to(rest, left))
        });
        let Some((position, &rule)) = found else { return false };
        let initial = vec![0; system.rules[rule].instance_atoms().count()];
        self.frames[top].choice = Some(Choice { position, rule, initial });
        true
    }

    /// Opens the next node after a choice at the topmost frame; true where the tree is complete. Opens
    /// none where that would be an idle round.
    fn descend(&mut self, top: usize) -> bool {
        let system = self.system;
        let frame = &self.frames[top];
        let Some(choice) = &frame.choice else { return false };
        let rule = &system.rules[choice.rule];
        let remaining = frame.remaining.saturating_sub(choice.initial.len());
        let mut rest = frame.rest;
        let mut children = rule.predicate_atoms();
        if let Some(first) = children.next() {
            let place = match is_passing(rule) {
                false => None,
                true => match self.pass(top, choice.rule) {
                    Some(place) => Some(place),
                    None => return false,
                },
            };
            let later: Vec<_> = children.map(|call| call.predicate).collect();
            for predicate in later.into_iter().rev() {
                let after = rest.map_or(&self.nothing, |rest| &self.pending[rest].sizes);
                let sizes = Rc::new(self.sizes.of_predicate(predicate).sum(after));
                self.pending.push(Pending { predicate, parent: top, next: rest, sizes });
                rest = Some(self.pending.len() - 1);
            }
            self.open(first.predicate, Some(top), remaining, rest, place);
            return false;
        }
        match rest.map(|rest| &self.pending[rest]) {
            None => true,
            Some(&Pending { predicate, parent, next, .. }) => {
                self.open(predicate, Some(parent), remaining, next, None);
                false
            }
        }
    }

    /// Where the child of the topmost frame is in the row of passing rules to which `id`, chosen there,
    /// belongs; `None` where the row comes to the end of an idle round (see the module's text).
    ///
    /// The frames of the row are looked up, not walked through: rows may be as long as the text.
    fn pass(&mut self, top: usize, id: RuleId) -> Option<Place> {
        let rule = &self.system.rules[id];
        let call = rule.predicate_atoms().next()?;
        let frame = &mut self.frames[top];
        let place = frame.place.get_or_insert_with(|| {
            let arguments: Vec<usize> = (0..rule.parameter_count).collect();
            Place { begin: top, since: top, fresh: arguments.len(), arguments, passed: Vec::new() }
        });
        let mut place = place.clone();
        if self.bounds.contains(&rule.head) && !place.passed.contains(&rule.head) {
            place.passed.push(rule.head);
            (place.begin, place.since) = (top, top);
        }
        let key = (frame.predicate, place.arguments);
        let is_met = std::mem::replace(&mut frame.is_met, true);
        let met = self.met.entry(key.clone()).or_default();
        if !is_met {
            met.push(top);
        }
        let contributes = !(rule.interactions.is_empty() && rule.patterns.is_empty());
        // Was it applied to these arguments before, in this row?
        let mut earlier = met.iter().rev().skip(1).take_while(|&&frame| frame >= place.begin);
        let chosen = |frame: usize| self.frames[frame].choice.as_ref().map(|choice| choice.rule);
        let is_new = contributes && !earlier.any(|&frame| chosen(frame) == Some(id));
        let mut bound = key.1;
        let fresh = place.fresh + rule.variables.len() - rule.parameter_count;
        bound.extend(place.fresh..fresh);
        let arguments: Vec<usize> = call.arguments.iter().map(|v| bound[v.index()]).collect();
        let since = if is_new { top + 1 } else { place.since };
        let reached = (call.predicate, arguments);
        if self.met.get(&reached).and_then(|frames| frames.last()).is_some_and(|&last| last >= since) {
            return None;
        }
        Some(Place { begin: place.begin, since, arguments: reached.1, fresh, passed: place.passed })
    }

    fn tree(&self) -> RewritingTree {
        let mut nodes: Vec<TreeNode> = Vec::with_capacity(self.frames.len());
        for (position, frame) in self.frames.iter().enumerate() {
            let Some(choice) = &frame.choice else { continue };
            let atoms = self.system.rules[choice.rule].instance_atoms();
            let initial = atoms.zip(&choice.initial).map(|(atom, &state)| atom.initial[state]).collect();
            nodes.push(TreeNode { rule: choice.rule, initial, children: Vec::new() });
            // Children come in their order, for they are expanded in preorder.
            if let Some(parent) = frame.parent {
                nodes[parent].children.push(position);
            }
        }
        RewritingTree { nodes }
    }
}

/// The predicates that some `within` names, in a collective or in an error.
fn bounds(system: &System) -> FxHashSet<PredicateId> {
    let quantified = system.rules.iter().flat_map(|rule| &rule.interactions).flat_map(|one| &one.quantified);
    let within = quantified.filter_map(|one| match one.region {
        Region::Around { within, .. } => within,
        Region::In(_) => None,
    });
    within.chain(Signature::of_system(system).bounds()).collect()
}

/// Whether the rule only passes on: creates nothing and goes on with one predicate atom.
fn is_passing(rule: &Rule) -> bool {
    rule.instance_atoms().next().is_none() && rule.predicate_atoms().count() == 1
}

/// Advances `initial` as a counter, its last digit fastest; false after the last combination.
fn next_combination(initial: &mut [usize], rule: &Rule) -> bool {
    let limits: Vec<usize> = rule.instance_atoms().map(|atom| atom.initial.len()).collect();
    for (digit, &limit) in initial.iter_mut().zip(&limits).rev() {
        *digit += 1;
        if *digit < limit {
            return true;
        }
        *digit = 0;
    }
    false
}

/// The number of components of the smallest instance (saturating: it can be exponential in the length
/// of the text).
pub fn smallest_size(system: &System) -> u64 {
    cheapest(system)[system.root].map_or(u64::MAX, |best| best.components)
}

/// A tree with the fewest components, among those one with the fewest nodes; `None` where it is so large
/// that lowering refuses the system. Every component starts in the first state allowed.
pub fn smallest_tree(system: &System) -> Option<RewritingTree> {
    let cheapest = cheapest(system);
    let best = cheapest[system.root]?;
    if best.is_too_large() {
        return None;
    }
    let mut nodes: Vec<TreeNode> = Vec::new();
    let mut open: Vec<(PredicateId, Option<usize>)> = vec![(system.root, None)];
    while let Some((predicate, parent)) = open.pop() {
        let rule_id = cheapest[predicate]?.rule;
        let rule = &system.rules[rule_id];
        let position = nodes.len();
        let initial: Option<Vec<StateId>> =
            rule.instance_atoms().map(|a| a.initial.first().copied()).collect();
        nodes.push(TreeNode { rule: rule_id, initial: initial?, children: Vec::new() });
        if let Some(parent) = parent {
            nodes[parent].children.push(position);
        }
        let calls: Vec<_> = rule.predicate_atoms().map(|call| (call.predicate, Some(position))).collect();
        open.extend(calls.into_iter().rev());
    }
    Some(RewritingTree { nodes })
}
