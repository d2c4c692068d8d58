//! Symmetry reduction for interchangeable components and groups of components.
//!
//! An exchange of components of the same types is an *automorphism* of a net if it preserves the multiset of
//! transitions, viewed as their effects on components. It then maps reachable markings to reachable markings,
//! so one marking can represent its whole orbit.
//!
//! The error formulas must be invariant too. Deadlock and counts always are.
//! Patterns are checked like transitions, and so are the relations and predicates that an error uses. Each
//! quantified interaction is checked as a whole, with the options of all its members, which covers its
//! regions. No exchange preserves document order.
//!
//! [`Symmetry::new`] first tries exchanges of two single components (leaves of a star). It then tries
//! exchanges of two groups (a leaf with its own fork, a subtree), following transitions from one pair of
//! components to the next. Each exchange is verified on all transitions that it affects. Interchangeable
//! groups form a [`Family`].
//!
//! The representative of a marking sorts the groups of each family by their states, inner families first.
//! Corresponding components have the same order in the inner families of both groups, so exchanging groups
//! keeps them sorted. All markings of an orbit therefore have the same representative.
//!
//! The reduction is sound even if the search misses exchanges, because representatives are always obtained by
//! automorphisms. Missing some only makes it less effective.

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::Layout;
use paramcheck_explicit::system::State;
use paramcheck_rewriting_rules::component::{PortId, StateId};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::rule::{LinkId, PatternGroupId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::structure::{Signature, SymbolId};
use rustc_hash::{FxHashMap, FxHashSet};

#[cfg(test)]
mod tests;

/// The maximum number of transition comparisons in the search for exchanges.
const MAX_WORK: usize = 2_000_000;
/// The maximum number of bits of a group, whose states are sorted as one word.
const MAX_BITS: u32 = 64;

/// Interchangeable groups of components. Components at the same position in their groups correspond.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Family {
    /// The groups, at least two, all of one length and disjoint.
    pub groups: Vec<Vec<ComponentId>>,
}

/// The symmetries found in a net.
#[derive(Clone, Debug, Default)]
pub(crate) struct Symmetry {
    /// Inner families before those whose groups contain them.
    families: Vec<Family>,
}

/// Finds families among the components of `net`, inner families first, without regard to its transitions. Their
/// exchanges preserve `interactions`, given as components with ports, `links`, the relations of `signature`, and the
/// patterns of `errors`.
///
/// # Errors
/// The budget is exhausted.
pub fn families<'a>(
    system: &System,
    net: &Net,
    interactions: impl Iterator<Item = Vec<(ComponentId, PortId)>>,
    links: impl Iterator<Item = (LinkId, &'a [ComponentId])>,
    signature: &Signature,
    errors: &[&ErrorFormula],
    budget: &Budget,
) -> Result<Vec<Family>, Stop> {
    let steps = interactions.map(|ports| {
        (ItemKind::Step, ports.into_iter().map(|(component, port)| (component, vec![port.index()])).collect())
    });
    let links = links.map(|(link, arguments)| {
        let positions =
            arguments.iter().enumerate().map(|(position, component)| (*component, vec![position]));
        (ItemKind::Link(link), positions.collect())
    });
    find(system, net, steps.chain(links), signature, errors, budget)
}

fn find(
    system: &System,
    net: &Net,
    steps: impl Iterator<Item = Item>,
    signature: &Signature,
    errors: &[&ErrorFormula],
    budget: &Budget,
) -> Result<Vec<Family>, Stop> {
    if signature.has_order() {
        return Ok(Vec::new());
    }
    let mut step = budget.pace();
    let mut finder = Finder::new(net, steps.chain(conditions(system, net, signature, errors)), &mut step)?;
    finder.find_single(&mut step)?;
    finder.find_groups(&mut step)?;
    Ok(finder.families)
}

impl Symmetry {
    /// The exchanges found in `net` that no formula of `errors` distinguishes.
    ///
    /// # Errors
    /// The budget was exhausted before all were looked for.
    pub(crate) fn new(
        system: &System,
        net: &Net,
        layout: &Layout,
        errors: &[&ErrorFormula],
        budget: &Budget,
    ) -> Result<Symmetry, Stop> {
        let mut families =
            find(system, net, steps(net), &Signature::of(errors.iter().copied()), errors, budget)?;
        let bits = |group: &[ComponentId]| group.iter().map(|id| layout.bits_of(*id)).sum::<u32>();
        // Drop the groups that take no bits or do not fit into a word.
        families.retain(|family| (1..=MAX_BITS).contains(&bits(&family.groups[0])));
        Ok(Symmetry { families })
    }

    /// The families.
    pub(crate) fn families(&self) -> &[Family] {
        &self.families
    }

    /// Replaces `state` by its representative.
    pub(crate) fn normalize<S: State>(&self, layout: &Layout, state: &mut S, keys: &mut Vec<u64>) {
        for family in &self.families {
            keys.clear();
            keys.extend(family.groups.iter().map(|group| {
                // The first component is the most significant, as in the order of states. A group of one
                // component that fills the word is shifted by nothing.
                group.iter().fold(0, |key: u64, &id| {
                    key.checked_shl(layout.bits_of(id)).unwrap_or(0) | layout.get(state, id).index() as u64
                })
            }));
            if keys.is_sorted() {
                continue;
            }
            keys.sort_unstable();
            for (group, &key) in family.groups.iter().zip(keys.iter()) {
                let mut key = key;
                for &id in group.iter().rev() {
                    let bits = layout.bits_of(id);
                    let value = if bits == 0 { 0 } else { key & (u64::MAX >> (64 - bits)) };
                    layout.set(state, id, StateId::new(value as usize));
                    key = key.checked_shr(bits).unwrap_or(0);
                }
            }
        }
    }
}

define_index! {
    /// An [`Item`] of a net.
    struct ItemId;
    /// A [`Family`] of a net.
    struct FamilyId;
}

/// An object that exchanges must preserve, with its components in ascending order. Each component has its
/// matching states (pattern), its position (tuple), its port (interaction), two numbers for its move (transition), or three numbers
/// per move (quantified interaction).
type Item = (ItemKind, Vec<(ComponentId, Vec<usize>)>);

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum ItemKind {
    /// A transition or a quantified interaction.
    Step,
    Pattern(PatternGroupId),
    /// A tuple of this link.
    Link(LinkId),
    /// A tuple of this relation or predicate.
    Tuple(SymbolId),
}

/// The transitions and the quantified interactions of `net`.
fn steps(net: &Net) -> impl Iterator<Item = Item> {
    let transitions = net.transitions().iter().map(|transition| {
        (
            ItemKind::Step,
            transition.moves.iter().map(|m| (m.component, vec![m.from.index(), m.to.index()])).collect(),
        )
    });
    let quantified_interactions = net.roles().iter().map(|roles| {
        let members = roles.members.iter().map(|member| {
            let moves =
                member.moves.iter().flat_map(|(role, m)| [role.picks(), m.from.index(), m.to.index()]);
            (member.component, moves.collect())
        });
        (ItemKind::Step, members.collect())
    });
    transitions.chain(quantified_interactions)
}

/// The patterns that `errors` mention, and the tuples of `signature`.
fn conditions(system: &System, net: &Net, signature: &Signature, errors: &[&ErrorFormula]) -> Vec<Item> {
    let patterns =
        net.patterns().iter().filter(|pattern| errors.iter().any(|formula| mentions(formula, pattern.group)));
    let patterns = patterns.map(|pattern| {
        let numbers = |states: &[StateId]| states.iter().map(|state| state.index()).collect();
        (
            ItemKind::Pattern(pattern.group),
            pattern.conditions.iter().map(|(id, states)| (*id, numbers(states))).collect(),
        )
    });
    let tuples = signature.tuples(system, net).into_iter();
    let tuples = tuples.map(|(relation, tuple)| {
        (
            ItemKind::Tuple(relation),
            tuple.into_iter().map(|member| (member.component, vec![member.position])).collect(),
        )
    });
    patterns.chain(tuples).collect()
}

/// The cost of comparing an item. A quantified interaction may involve all components.
fn cost(item: &Item) -> usize {
    1 + item.1.len() / 8
}

/// A callback for each small unit of work, which may abort the search.
type Pace<'a> = &'a mut dyn FnMut() -> Result<(), Stop>;

struct Finder<'a> {
    net: &'a Net,
    items: IndexVec<ItemId, Item>,
    /// The multiplicity of each item.
    counts: FxHashMap<Item, usize>,
    /// For each component, the items that it takes part in.
    items_of: IndexVec<ComponentId, Vec<ItemId>>,
    families: Vec<Family>,
    /// The last family of each component.
    family_of: IndexVec<ComponentId, Option<FamilyId>>,
    work: usize,
}

impl<'a> Finder<'a> {
    fn new(net: &'a Net, items: impl Iterator<Item = Item>, step: Pace<'_>) -> Result<Self, Stop> {
        let mut items: IndexVec<ItemId, Item> = items.collect();
        let mut counts = FxHashMap::default();
        let mut items_of: IndexVec<ComponentId, Vec<ItemId>> =
            net.components().iter().map(|_| Vec::new()).collect();
        for (number, item) in items.indices().zip(items.iter_mut()) {
            step()?;
            item.1.sort_unstable();
            for (component, _) in &item.1 {
                items_of[*component].push(number);
            }
            *counts.entry(item.clone()).or_insert(0) += 1;
        }
        let family_of = net.components().iter().map(|_| None).collect();
        Ok(Finder { net, items, counts, items_of, families: Vec::new(), family_of, work: 0 })
    }

    /// Whether the exchange of these pairs is an automorphism.
    fn is_automorphism(&mut self, pairs: &[(ComponentId, ComponentId)]) -> bool {
        let mut image = FxHashMap::default();
        for &(one, other) in pairs {
            image.insert(one, other);
            image.insert(other, one);
        }
        let type_of = |id: ComponentId| self.net.components()[id].component_type;
        if image.len() != 2 * pairs.len() || pairs.iter().any(|&(one, other)| type_of(one) != type_of(other))
        {
            return false;
        }
        // An exchange is its own inverse, so it suffices that each item's image has the same multiplicity.
        for &component in image.keys() {
            for &number in &self.items_of[component] {
                let item = &self.items[number];
                self.work += cost(item);
                let mut parts: Vec<_> = item
                    .1
                    .iter()
                    .map(|(id, states)| (image.get(id).copied().unwrap_or(*id), states.clone()))
                    .collect();
                parts.sort_unstable();
                let exchanged = (item.0, parts);
                if self.counts.get(&exchanged) != self.counts.get(item) {
                    return false;
                }
            }
        }
        true
    }

    /// Finds families of single components.
    fn find_single(&mut self, step: Pace<'_>) -> Result<(), Stop> {
        let mut families: Vec<Vec<ComponentId>> = Vec::new();
        for id in self.net.components().indices() {
            let mut family = None;
            for (number, members) in families.iter().enumerate() {
                step()?;
                if self.work > MAX_WORK {
                    break;
                }
                // Interchangeability is transitive, so testing one member suffices.
                if self.items_of[members[0]].len() == self.items_of[id].len()
                    && self.is_automorphism(&[(members[0], id)])
                {
                    family = Some(number);
                    break;
                }
            }
            match family {
                Some(number) => families[number].push(id),
                None => families.push(vec![id]),
            }
        }
        for members in families.into_iter().filter(|members| members.len() > 1) {
            step()?;
            self.add(members.into_iter().map(|id| vec![id]).collect());
        }
        Ok(())
    }

    /// Finds families of groups, small groups first.
    fn find_groups(&mut self, step: Pace<'_>) -> Result<(), Stop> {
        let ids: Vec<ComponentId> = self.net.components().indices().collect();
        let mut found: Vec<Vec<Vec<ComponentId>>> = Vec::new();
        let mut is_done: FxHashSet<ComponentId> = FxHashSet::default();
        for (position, &one) in ids.iter().enumerate() {
            if self.family_of[one].is_some() || is_done.contains(&one) {
                continue;
            }
            let mut groups: Vec<Vec<ComponentId>> = Vec::new();
            for &other in &ids[position + 1..] {
                step()?;
                if self.work > MAX_WORK {
                    break;
                }
                if self.family_of[other].is_some() || is_done.contains(&other) {
                    continue;
                }
                let Some(pairs) = self.follow(one, other, step)? else { continue };
                let (ours, theirs): (Vec<_>, Vec<_>) = pairs.into_iter().unzip();
                match groups.first() {
                    None => groups.extend([ours, theirs]),
                    // Another exchange of the same group. It must not overlap the earlier ones.
                    Some(first) if *first == ours => {
                        if groups.iter().flatten().all(|id| !theirs.contains(id)) {
                            groups.push(theirs);
                        }
                    }
                    Some(_) => {}
                }
            }
            is_done.extend(groups.iter().flatten());
            if !groups.is_empty() {
                found.push(groups);
            }
        }
        found.sort_by_key(|groups| groups[0].len());
        for groups in found {
            step()?;
            self.add(groups);
        }
        Ok(())
    }

    /// Extends the exchange of `one` and `other` to an automorphism, or returns `None`. The pairs are sorted
    /// by their first components, which are on the side of `one`.
    fn follow(
        &mut self,
        one: ComponentId,
        other: ComponentId,
        step: Pace<'_>,
    ) -> Result<Option<Vec<(ComponentId, ComponentId)>>, Stop> {
        let mut image: FxHashMap<ComponentId, ComponentId> = FxHashMap::default();
        let mut pairs = vec![(one, other)];
        image.insert(one, other);
        image.insert(other, one);
        let mut next = 0;
        while let Some(&(ours, theirs)) = pairs.get(next) {
            step()?;
            next += 1;
            let components = self.net.components();
            if components[ours].component_type != components[theirs].component_type
                || self.items_of[ours].len() != self.items_of[theirs].len()
            {
                return Ok(None);
            }
            let mut is_used = FxHashSet::default();
            for &number in &self.items_of[ours] {
                let item = &self.items[number];
                // Find an item that matches under the correspondence known so far.
                let mut matching = None;
                for &candidate in &self.items_of[theirs] {
                    self.work += cost(item);
                    if is_used.contains(&candidate) {
                        continue;
                    }
                    if let Some(more) = self.correspond(item, &self.items[candidate], &image) {
                        matching = Some((candidate, more));
                        break;
                    }
                }
                let Some((candidate, more)) = matching else { return Ok(None) };
                is_used.insert(candidate);
                for (one, other) in more {
                    if one != other {
                        image.insert(one, other);
                        image.insert(other, one);
                        pairs.push((one, other));
                    }
                }
                if self.work > MAX_WORK {
                    return Ok(None);
                }
            }
        }
        pairs.sort_unstable();
        Ok(self.is_automorphism(&pairs).then_some(pairs))
    }

    /// The further pairs of components that must correspond for these two items to match; `None` if they
    /// cannot match.
    fn correspond(
        &self,
        item: &Item,
        candidate: &Item,
        image: &FxHashMap<ComponentId, ComponentId>,
    ) -> Option<Vec<(ComponentId, ComponentId)>> {
        if item.0 != candidate.0 || item.1.len() != candidate.1.len() {
            return None;
        }
        let type_of = |id: ComponentId| self.net.components()[id].component_type;
        let mut left: Vec<_> = candidate.1.iter().collect();
        let mut more = Vec::new();
        for (id, states) in &item.1 {
            // First the component known to correspond, then one that takes part in both, then any.
            let known = image.get(id).copied();
            let fits = |other: &&(ComponentId, Vec<usize>)| {
                other.1 == *states
                    && match known {
                        Some(known) => other.0 == known,
                        None => type_of(other.0) == type_of(*id) && !image.contains_key(&other.0),
                    }
            };
            let same = left.iter().position(|other| other.0 == *id && fits(other));
            let position = same.or_else(|| left.iter().position(fits))?;
            let other = left.swap_remove(position).0;
            if known.is_none() {
                more.push((*id, other));
            }
        }
        let is_consistent = more.iter().enumerate().all(|(number, (one, other))| {
            more[..number].iter().all(|(first, second)| one == other || (first != other && second != one))
        });
        is_consistent.then_some(more)
    }

    /// Adds a family, unless one of its groups splits another family, or the inner families of its groups
    /// cannot be aligned in order.
    fn add(&mut self, mut groups: Vec<Vec<ComponentId>>) {
        let contains = |group: &[ComponentId], inner: &Family| {
            inner.groups.iter().flatten().all(|id| group.contains(id))
        };
        let is_nested = |group: &Vec<ComponentId>| {
            group.iter().all(|&id| match self.family_of[id] {
                Some(family) => contains(group, &self.families[family.index()]),
                None => true,
            })
        };
        if !groups.iter().all(is_nested) {
            return;
        }
        if let Some((first, others)) = groups.split_first_mut()
            && !others.iter_mut().all(|other| self.align(first, other))
        {
            return;
        }
        for &id in groups.iter().flatten() {
            self.family_of[id] = Some(FamilyId::new(self.families.len()));
        }
        self.families.push(Family { groups });
    }

    /// Reorders the interchangeable components of `other` to match their order in `first`; otherwise a sorted
    /// group would be unsorted after an exchange. Returns whether that succeeded.
    fn align(&mut self, first: &[ComponentId], other: &mut [ComponentId]) -> bool {
        let mut image: FxHashMap<ComponentId, ComponentId> =
            first.iter().copied().zip(other.iter().copied()).collect();
        let families = |id: ComponentId| self.family_of[id].map(|family| &self.families[family.index()]);
        for (&id, theirs) in first.iter().zip(&*other) {
            match (families(id), families(*theirs)) {
                (None, None) => {}
                (Some(ours), Some(their)) => {
                    // Each once, by its first component.
                    if ours.groups[0].first() == Some(&id) {
                        let pairs = ours.groups.iter().flatten().zip(their.groups.iter().flatten());
                        image.extend(pairs.map(|(one, other)| (*one, *other)));
                    }
                }
                _ => return false,
            }
        }
        let is_inner = |family: &&Family| family.groups.iter().flatten().all(|id| image.contains_key(id));
        let are_families_kept = self.families.iter().filter(is_inner).all(|family| {
            let groups = family.groups.iter().map(|group| group.iter().map(|id| image[id]).collect());
            self.families.contains(&Family { groups: groups.collect() })
        });
        for (id, other) in first.iter().zip(&mut *other) {
            *other = image[id];
        }
        let pairs: Vec<_> = first.iter().copied().zip(other.iter().copied()).collect();
        are_families_kept && self.is_automorphism(&pairs)
    }
}

/// Whether `formula` refers to this group of patterns.
fn mentions(formula: &ErrorFormula, group: PatternGroupId) -> bool {
    match formula {
        ErrorFormula::Pattern(other) => *other == group,
        ErrorFormula::Not(inner) => mentions(inner, group),
        ErrorFormula::And(parts) | ErrorFormula::Or(parts) => parts.iter().any(|part| mentions(part, group)),
        ErrorFormula::Deadlock | ErrorFormula::Count(_) | ErrorFormula::Structure(_) => false,
    }
}
