//! Enumerates rewriting trees by size, that is, by the number of components of the instance.
//!
//! Every leaf of a rewriting tree creates a component, so a tree has at most `size` leaves. But a *passing*
//! rule, which creates no component and has one predicate atom, can be applied any number of times in a row
//! (`A() <- B(); B() <- A();`). So there may be infinitely many trees of one size, although they have
//! finitely many instances.
//!
//! [`trees`] therefore omits *idle rounds*. An idle round is a part of a chain of passing rules that returns
//! to the same predicate with the same arguments, without applying any rule with interactions or patterns to
//! new arguments. Removing the round leaves the instance unchanged, up to duplicate transitions and patterns.
//! In systems without such rounds, every rewriting tree is listed exactly once. A predicate named by a
//! `within` changes the regions and relations below it, so a chain restarts when it first passes such a
//! predicate.
//!
//! Rejected alternative: enumerating up to isomorphism of instances. That needs a canonical form of nets, and
//! saves little if initial states are fixed.

use std::convert::Infallible;
use std::rc::Rc;

use itertools::{Itertools, izip};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::quantified_interaction::Region;
use paramcheck_rewriting_rules::rule::{PredicateId, Rule, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::smallest::cheapest;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::structure::Signature;

mod balanced;
mod counted;
mod drawn;
mod sizes;
#[cfg(test)]
mod tests;

pub use balanced::balanced_tree;
pub use counted::Counter;
pub use drawn::Grammar;
use sizes::{SizeSet, Sizes};

/// The rewriting trees of `system` with exactly `size` components and no idle rounds, in a fixed order (rules
/// in source order, initial states ascending). They are generated lazily; the first takes time and memory
/// polynomial in `size`.
pub fn trees(system: &System, size: usize) -> Trees<'_> {
    let Ok(sizes) = Sizes::new(system, size, &mut || Ok::<_, Infallible>(()));
    Trees::new(system, vec![Quota { sizes: Rc::new(sizes), wanted: size }])
}

/// Like [`trees`], but with a budget. Use it with [`Trees::next_within`].
///
/// # Errors
/// The budget is exhausted.
pub fn trees_within<'a>(system: &'a System, size: usize, budget: &Budget) -> Result<Trees<'a>, Stop> {
    Ok(Guide::new(system, size, budget)?.trees(size))
}

/// Like [`trees_within`], but lists only the trees with these `counts` of components, one for each type. It does not
/// visit the other trees of that size, of which there can be very many.
///
/// # Errors
/// The budget is exhausted.
pub fn trees_with_counts<'a>(
    system: &'a System,
    counts: &[usize],
    budget: &Budget,
) -> Result<Trees<'a>, Stop> {
    let step = &mut || budget.check();
    let size = counts.iter().sum();
    let mut quotas = vec![Quota { sizes: Rc::new(Sizes::new(system, size, step)?), wanted: size }];

    for (ty, &wanted) in system.types.indices().zip_eq(counts) {
        let sizes = Sizes::counting(system, &|other| other == ty, wanted, step)?;
        quotas.push(Quota { sizes: Rc::new(sizes), wanted });
    }
    Ok(Trees::new(system, quotas))
}

/// The number of attempts to [draw](Trees::draw) a tree, before the first one is taken.
const MAX_DRAWS: usize = 10;

/// The greatest size among the [`small_instances`].
pub const MAX_SMALL_SIZE: usize = 64;

/// The sizes from `least` on that have an instance, in ascending order, each with its trees. An error means that the
/// budget is exhausted.
pub fn small_instances<'a>(
    system: &'a System,
    least: usize,
    budget: &'a Budget,
) -> impl Iterator<Item = Result<(usize, Trees<'a>), Stop>> {
    let of_size = move |size| {
        let trees = trees_within(system, size, budget)?;
        let first = trees.clone().next_within(budget)?;
        Ok(first.map(|_| (size, trees)))
    };

    let smallest = usize::try_from(smallest_size(system)).unwrap_or(usize::MAX);
    (smallest.max(least)..=MAX_SMALL_SIZE).map(of_size).filter_map(Result::transpose)
}

/// The nearest smaller and the nearest greater size that have a tree, at most `distance` away from `size`.
///
/// # Errors
/// The budget is exhausted.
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

/// The size tables that guide the enumeration, computed once for all sizes up to a bound.
#[derive(Clone, Debug)]
pub(crate) struct Guide<'a> {
    system: &'a System,
    sizes: Rc<Sizes>,
}

impl<'a> Guide<'a> {
    /// The guide for `system` and all sizes up to `bound`.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn new(system: &'a System, bound: usize, budget: &Budget) -> Result<Self, Stop> {
        let sizes = Sizes::new(system, bound, &mut || budget.check())?;
        Ok(Guide { system, sizes: Rc::new(sizes) })
    }

    /// As [`trees`], for [`Trees::next_within`]; none for a size beyond the bound.
    pub(crate) fn trees(&self, size: usize) -> Trees<'a> {
        Trees::new(self.system, vec![Quota { sizes: Rc::clone(&self.sizes), wanted: size }])
    }
}

/// The number of components that a tree must have, in all or of one type.
#[derive(Clone, Debug)]
struct Quota {
    /// The numbers that subtrees can have.
    sizes: Rc<Sizes>,
    wanted: usize,
}

/// An iterator over the trees of one size; see [`trees`].
///
/// The search expands open predicate atoms in preorder, with one frame per tree node. A rule is tried only if
/// the atoms that remain open can be completed to meet each quota exactly.
#[derive(Clone, Debug)]
pub struct Trees<'a> {
    system: &'a System,
    quotas: Vec<Quota>,
    /// For each quota, the sizes of an empty list of atoms: only 0.
    nothing: Rc<[SizeSet]>,
    /// The tree so far, in preorder.
    frames: Vec<Frame>,
    /// The predicate atoms still to be expanded, as linked lists with shared tails.
    pending: Vec<Pending>,
    /// The frames in chains of passing rules, in ascending order, keyed by predicate and arguments.
    met: FxHashMap<(PredicateId, Vec<usize>), Vec<usize>>,
    /// The predicates that some `within` names.
    bounds: FxHashSet<PredicateId>,
    is_started: bool,
    /// If present, each node begins with a random choice instead of the first.
    random: Option<Random>,
}

#[derive(Clone, Debug)]
struct Frame {
    predicate: PredicateId,
    /// The parent's frame; `None` for the root.
    parent: Option<usize>,
    /// For each quota, the number of components that this node and all open atoms must create.
    remaining: Vec<usize>,
    /// The atoms that are open after this node's subtree.
    rest: Option<usize>,
    /// The length of `pending` before this node's children were added.
    pending_before: usize,
    choice: Option<Choice>,
    /// The position in a chain of passing rules. If the parent's rule is not passing, it is set once this
    /// frame chooses a passing rule.
    chain: Option<ChainPosition>,
    /// Whether it is in [`Trees::met`].
    is_met: bool,
}

/// The position of a frame in a chain of passing rules. A chain occupies consecutive frames.
#[derive(Clone, Debug)]
struct ChainPosition {
    /// The first frame of the chain.
    begin: usize,
    /// The first frame after the last rule that contributed something new: a round from there on is idle.
    since: usize,
    /// The bindings of the predicate's parameters, as numbers. A variable bound within the chain gets a fresh
    /// number.
    arguments: Vec<usize>,
    /// The next fresh number.
    fresh: usize,
    /// The predicates of [`Trees::bounds`] that the chain has passed.
    passed: Vec<PredicateId>,
}

#[derive(Clone, Debug)]
struct Choice {
    /// The rule's position among the predicate's.
    position: usize,
    rule: RuleId,
    /// For each instance atom, the position of its initial state among those allowed.
    initial: Vec<usize>,
}

#[derive(Clone, Debug)]
struct Pending {
    predicate: PredicateId,
    parent: usize,
    next: Option<usize>,
    /// For each quota, the sizes that this atom and all after it can have together.
    sizes: Rc<[SizeSet]>,
}

impl Iterator for Trees<'_> {
    type Item = RewritingTree;

    fn next(&mut self) -> Option<RewritingTree> {
        let Ok(tree) = self.advance(&mut || Ok::<_, Infallible>(()));
        tree
    }
}

impl<'a> Trees<'a> {
    fn new(system: &'a System, quotas: Vec<Quota>) -> Self {
        Trees {
            system,
            nothing: quotas.iter().map(|quota| SizeSet::zero(quota.sizes.bound())).collect(),
            quotas,
            frames: Vec::new(),
            pending: Vec::new(),
            met: FxHashMap::default(),
            bounds: bounds(system),
            is_started: false,
            random: None,
        }
    }

    /// Also lists the trees that error formulas of this signature can distinguish. For errors that the system
    /// does not define, call this before taking the first tree.
    pub fn distinguished_by(mut self, signature: &Signature) -> Self {
        self.bounds.extend(signature.bounds());
        self
    }

    /// The next tree, as by [`Iterator::next`].
    ///
    /// # Errors
    /// The budget was exhausted before it was found: there may be more.
    pub fn next_within(&mut self, budget: &Budget) -> Result<Option<RewritingTree>, Stop> {
        self.advance(&mut budget.pace())
    }

    /// Draws one of the trees, unless there is none. Each node gets a random rule among those that can still meet the sizes.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn draw(mut self, random: &mut Random, budget: &Budget) -> Result<Option<RewritingTree>, Stop> {
        // After an idle round, only the later choices are tried, so a draw can fail although there is a tree.
        for _ in 0..MAX_DRAWS {
            let mut drawing = Trees { random: Some(Random::new(random.number())), ..self.clone() };
            if let Some(tree) = drawing.next_within(budget)? {
                return Ok(Some(tree));
            }
        }
        self.next_within(budget)
    }

    fn advance<E>(&mut self, step: &mut impl FnMut() -> Result<(), E>) -> Result<Option<RewritingTree>, E> {
        if !self.is_started {
            self.is_started = true;
            // The tables do not cover sizes beyond their bound.
            if self.quotas.iter().all(|quota| quota.wanted <= quota.sizes.bound()) {
                let wanted = self.quotas.iter().map(|quota| quota.wanted).collect();
                self.open(self.system.root, None, wanted, None, None);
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
        remaining: Vec<usize>,
        rest: Option<usize>,
        chain: Option<ChainPosition>,
    ) {
        let pending_before = self.pending.len();
        let choice = None;
        let frame =
            Frame { predicate, parent, remaining, rest, pending_before, choice, chain, is_met: false };
        self.frames.push(frame);
    }

    /// Pops the topmost frame.
    fn close(&mut self) {
        let Some(Frame { predicate, chain: Some(chain), is_met: true, .. }) = self.frames.pop() else {
            return;
        };
        let key = (predicate, chain.arguments);
        if let Some(frames) = self.met.get_mut(&key) {
            frames.pop();
            if frames.is_empty() {
                self.met.remove(&key);
            }
        }
    }

    /// Advances to the next choice at the topmost frame. Returns `false` if there is none.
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
        let mut fitting =
            rules.iter().enumerate().skip(position).filter(|(_, rule)| self.fits(frame, **rule));
        if frame.choice.is_none() && self.random.is_some() {
            let all = fitting.map(|(position, rule)| (position, *rule)).collect_vec();
            return self.choose_randomly(top, &all);
        }

        let found = fitting.next();
        let Some((position, &rule)) = found else { return false };
        let initial = vec![0; system.rules[rule].instance_atoms().count()];
        self.frames[top].choice = Some(Choice { position, rule, initial });
        true
    }

    /// Gives the topmost frame one of the `fitting` rules, each with its position, and random initial states.
    fn choose_randomly(&mut self, top: usize, fitting: &[(usize, RuleId)]) -> bool {
        let Some(random) = &mut self.random else { unreachable!("a tree is being drawn") };
        let Some(&(position, rule)) = random.choose(fitting) else { return false };
        let atoms = self.system.rules[rule].instance_atoms();
        let initial = atoms.map(|atom| random.below(atom.initial.len() as u64) as usize).collect();
        self.frames[top].choice = Some(Choice { position, rule, initial });
        true
    }

    /// Whether each quota can still be met if `frame` applies `rule`.
    fn fits(&self, frame: &Frame, rule: RuleId) -> bool {
        let rest = frame.rest.map_or(&self.nothing, |rest| &self.pending[rest].sizes);
        izip!(&self.quotas, &frame.remaining, rest.iter()).all(|(quota, remaining, rest)| {
            let sizes = quota.sizes.of_rule(rule);
            remaining.checked_sub(sizes.created).is_some_and(|left| sizes.children.sums_to(rest, left))
        })
    }

    /// Opens the next node after a choice at the topmost frame, unless that would complete an idle round.
    /// Returns whether the tree is complete.
    fn descend(&mut self, top: usize) -> bool {
        let system = self.system;
        let frame = &self.frames[top];
        let Some(choice) = &frame.choice else { return false };
        let rule = &system.rules[choice.rule];
        let mut remaining = frame.remaining.clone();
        for (remaining, quota) in remaining.iter_mut().zip(&self.quotas) {
            *remaining -= quota.sizes.of_rule(choice.rule).created;
        }

        let mut rest = frame.rest;
        let mut children = rule.predicate_atoms();
        if let Some(first) = children.next() {
            let chain = match is_passing(rule) {
                false => None,
                true => match self.pass(top, choice.rule) {
                    Some(chain) => Some(chain),
                    None => return false,
                },
            };

            let later: Vec<_> = children.map(|call| call.predicate).collect();
            for predicate in later.into_iter().rev() {
                let after = rest.map_or(&self.nothing, |rest| &self.pending[rest].sizes);
                let pairs = self.quotas.iter().zip(after.iter());
                let sizes =
                    pairs.map(|(quota, after)| quota.sizes.of_predicate(predicate).sum(after)).collect();
                self.pending.push(Pending { predicate, parent: top, next: rest, sizes });
                rest = Some(self.pending.len() - 1);
            }
            self.open(first.predicate, Some(top), remaining, rest, chain);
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

    /// The chain position of the topmost frame's child, after the passing rule `id`. Returns `None` if that
    /// completes an idle round.
    ///
    /// Earlier frames are looked up instead of scanned, because a chain may be as long as the source text.
    fn pass(&mut self, top: usize, id: RuleId) -> Option<ChainPosition> {
        let rule = &self.system.rules[id];
        let call = rule.predicate_atoms().next()?;
        let frame = &mut self.frames[top];
        let chain = frame.chain.get_or_insert_with(|| {
            let arguments: Vec<usize> = (0..rule.parameter_count).collect();
            ChainPosition { begin: top, since: top, fresh: arguments.len(), arguments, passed: Vec::new() }
        });
        let mut chain = chain.clone();
        if self.bounds.contains(&rule.head) && !chain.passed.contains(&rule.head) {
            chain.passed.push(rule.head);
            chain.begin = top;
            chain.since = top;
        }

        let key = (frame.predicate, chain.arguments);
        let is_met = std::mem::replace(&mut frame.is_met, true);
        let met = self.met.entry(key.clone()).or_default();
        if !is_met {
            met.push(top);
        }

        let contributes =
            !(rule.interactions.is_empty() && rule.patterns.is_empty() && rule.links.is_empty());
        // Check whether this chain has already applied the rule to these arguments.
        let mut earlier = met.iter().rev().skip(1).take_while(|&&frame| frame >= chain.begin);
        let chosen = |frame: usize| self.frames[frame].choice.as_ref().map(|choice| choice.rule);
        let is_new = contributes && !earlier.any(|&frame| chosen(frame) == Some(id));

        // Number the variables that the rule introduces, to compare the callee's arguments with earlier ones.
        let mut bound = key.1;
        let fresh = chain.fresh + rule.variables.len() - rule.parameter_count;
        bound.extend(chain.fresh..fresh);
        let arguments: Vec<usize> = call.arguments.iter().map(|v| bound[v.index()]).collect();

        let since = if is_new { top + 1 } else { chain.since };
        let reached = (call.predicate, arguments);
        if self.met.get(&reached).and_then(|frames| frames.last()).is_some_and(|&last| last >= since) {
            return None;
        }
        Some(ChainPosition { begin: chain.begin, since, arguments: reached.1, fresh, passed: chain.passed })
    }

    fn tree(&self) -> RewritingTree {
        let mut nodes: Vec<TreeNode> = Vec::with_capacity(self.frames.len());
        for (position, frame) in self.frames.iter().enumerate() {
            let Some(choice) = &frame.choice else { continue };
            let atoms = self.system.rules[choice.rule].instance_atoms();
            let initial = atoms.zip(&choice.initial).map(|(atom, &state)| atom.initial[state]).collect();
            nodes.push(TreeNode { rule: choice.rule, initial, children: Vec::new() });
            // Preorder expansion adds the children in order.
            if let Some(parent) = frame.parent {
                nodes[parent].children.push(position);
            }
        }
        RewritingTree::new(nodes)
    }
}

/// The predicates named by a `within`, in a quantified interaction or in an error formula.
fn bounds(system: &System) -> FxHashSet<PredicateId> {
    let quantified = system
        .rules
        .iter()
        .flat_map(|rule| &rule.interactions)
        .flat_map(|interaction| &interaction.quantified);
    let within = quantified.filter_map(|participant| match participant.region {
        Region::Around { within, .. } => within,
        Region::In(_) => None,
    });
    within.chain(Signature::of_system(system).bounds()).collect()
}

/// Whether the rule creates no component and has exactly one predicate atom.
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

/// A tree with the fewest components and, among those, the fewest nodes. Every component starts in its first
/// allowed state. Returns `None` if the tree is so large that lowering rejects the system.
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
    Some(RewritingTree::new(nodes))
}
