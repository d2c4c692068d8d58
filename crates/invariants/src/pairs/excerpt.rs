//! Excerpts: the possible relations among a few components and one interaction, over all trees.
//!
//! An excerpt of a subtree keeps some of its components, the *members*: those bound to parameters, those that
//! the interaction names (if its node is in the subtree), and a bounded number of *extras*, which are picked
//! by `some` or only observe. A rule concatenates the excerpts of its atoms and forgets the components of its
//! local variables, except for named participants and new extras. There are finitely many excerpts. They are
//! computed bottom-up, and those of the root are the result. Excerpts contain no states.

use std::collections::VecDeque;
use std::rc::Rc;

use itertools::Itertools;
use rustc_hash::FxHashMap;

use paramcheck_model::quantified_interaction::{Beyond, Quantifier, Region};
use paramcheck_model::rule::{Atom, Interaction, PredicateAtom, PredicateId, Rule, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};

use super::view::Class;
use super::{Meter, Precision};
use crate::outcome::Halt;

/// The maximum number of quantified participants, and of cluster predicates, in a mask.
const MAX_BITS: usize = u64::BITS as usize;
/// The fixed cost of creating an excerpt, in addition to the cost for its size.
const CREATION_COST: usize = 40;

/// Interactions of one rule that differ in their ports only: they have the same excerpts.
pub(super) type Site<'a> = Vec<&'a Interaction>;

/// The sites of each rule.
pub(super) type Sites<'a> = IndexVec<RuleId, Vec<Site<'a>>>;

pub(super) fn sites(system: &System) -> Sites<'_> {
    fn of_rule(rule: &Rule) -> Vec<Site<'_>> {
        let keyed = rule.interactions.iter().map(|interaction| {
            let named = interaction.participants.iter().map(|&(_, variable)| variable).collect_vec();
            (
                (
                    named,
                    interaction.quantified.iter().map(|term| (term.quantifier, &term.region)).collect_vec(),
                ),
                interaction,
            )
        });
        keyed.into_group_map().into_iter().sorted_by(|a, b| a.0.cmp(&b.0)).map(|(_, site)| site).collect()
    }
    system.rules.iter().map(of_rule).collect()
}

/// A component: the number of a variable that is bound to it, or else the number of variables plus its
/// position among the members. The root has no variables, so there it is just the position.
type MemberRef = usize;

/// A component that is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Member {
    member_ref: MemberRef,
    pub class: Class,
    /// The quantified participants whose regions contain it.
    pub regions: u64,
    /// The cluster predicates that have a node above it.
    enclosed: u64,
}

/// A forgotten component, of which only the existence is recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Bystander {
    /// The number of members to its left.
    pub gap: usize,
    pub class: Class,
    pub regions: u64,
}

/// A relation between two components, other than their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Tie {
    /// Both components have the same nearest node of this predicate. The left component comes first.
    Within(PredicateId),
    /// They are bound to these variables of one node, in ascending order.
    Bound(RuleId, [VariableId; 2]),
}

/// A site at one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Event {
    pub rule: RuleId,
    pub site: usize,
    pub named: Vec<MemberRef>,
    /// For each quantified participant, the continuation of its region outside the subtree.
    beyond: Vec<Option<Beyond>>,
}

/// An excerpt without its bystanders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Core {
    /// The members, in document order.
    pub members: Vec<Member>,
    /// Sorted in ascending order.
    pub ties: Vec<(Tie, [MemberRef; 2])>,
    pub event: Option<Event>,
    extras: usize,
}

/// An excerpt; see the module documentation.
#[derive(Clone, Debug, Default)]
pub(super) struct Excerpt {
    pub core: Core,
    /// In ascending order. Empty unless the precision requires bystanders.
    pub bystanders: Vec<Bystander>,
}

/// The excerpts of whole instances.
pub(super) fn all(
    system: &System,
    sites: &Sites<'_>,
    precision: Precision,
    meter: &mut Meter<'_>,
) -> Result<Vec<Rc<Excerpt>>, Halt> {
    let interactions = || system.rules.iter().flat_map(|rule| rule.interactions.iter());
    if interactions().any(|interaction| interaction.quantified.len() > MAX_BITS) {
        return Err(Halt::Effort);
    }
    let mut search = Search {
        system,
        sites,
        precision,
        clusters: if precision == Precision::Order { Vec::new() } else { clusters(system) },
        most_extras: interactions()
            .map(|interaction| extras(interaction, precision))
            .fold(precision.width(), usize::max),
        known: FxHashMap::default(),
        waiting: VecDeque::new(),
        meter,
    };
    let mut uses: IndexVec<PredicateId, Vec<_>> = system.predicates.iter().map(|_| Vec::new()).collect();
    for (id, rule) in system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable) {
        for (at, call) in rule.predicate_atoms().enumerate() {
            uses[call.predicate].push((id, at));
        }
        if rule.predicate_atoms().next().is_none() {
            search.apply(id, &[])?;
        }
    }
    let mut done: Done = system.predicates.iter().map(|_| Vec::new()).collect();
    while let Some((predicate, new)) = search.waiting.pop_front() {
        done[predicate].push(Rc::clone(&new));
        for &(rule, at) in &uses[predicate] {
            for children in search.families(rule, at, &new, &done)? {
                search.apply(rule, &children)?;
            }
        }
    }
    Ok(std::mem::take(&mut done[system.root]))
}

/// Returns the number of extras that an interaction needs: the picked participants plus one view. Without
/// `all`, a view changes only if it contains a participant.
fn extras(interaction: &Interaction, precision: Precision) -> usize {
    let has_all = interaction.quantified.iter().any(|term| term.quantifier == Quantifier::All);
    interaction.picked().count() + precision.width() - usize::from(!has_all)
}

/// The predicates whose nodes count as clusters: those after `within`, and those that do not call themselves.
fn clusters(system: &System) -> Vec<PredicateId> {
    let terms =
        system.rules.iter().flat_map(|rule| rule.interactions.iter()).flat_map(|term| &term.quantified);
    let named = terms.filter_map(|term| match term.region {
        Region::Around { within, .. } => within,
        Region::In(_) => None,
    });
    let plain = system.predicates.indices().filter(|&id| {
        let mut calls =
            system.predicates[id].rules.iter().flat_map(|&rule| system.rules[rule].predicate_atoms());
        id != system.root && calls.all(|call| call.predicate != id)
    });
    named.chain(plain).unique().take(MAX_BITS).collect()
}

/// For each predicate, the excerpts that have been processed.
type Done = IndexVec<PredicateId, Vec<Rc<Excerpt>>>;

struct Search<'a, 'm> {
    system: &'a System,
    sites: &'a Sites<'a>,
    precision: Precision,
    clusters: Vec<PredicateId>,
    most_extras: usize,
    /// The sets of bystanders with which each core was found. A superset enables no additional steps.
    known: FxHashMap<(PredicateId, Core), Vec<Vec<Bystander>>>,
    waiting: VecDeque<(PredicateId, Rc<Excerpt>)>,
    meter: &'a mut Meter<'m>,
}

impl Search<'_, '_> {
    fn allowed_extras(&self, event: Option<&Event>) -> usize {
        event.map_or(self.most_extras, |event| extras(self.sites[event.rule][event.site][0], self.precision))
    }

    /// Returns the combinations of excerpts for all predicate atoms of a rule that use `new` at position
    /// `at`, have at most one event, and respect the limit on extras.
    fn families<'d>(
        &mut self,
        rule: RuleId,
        at: usize,
        new: &'d Excerpt,
        done: &'d Done,
    ) -> Result<Vec<Vec<&'d Excerpt>>, Halt> {
        let mut families = vec![(Vec::new(), new.core.event.as_ref(), new.core.extras)];
        for (position, call) in self.system.rules[rule].predicate_atoms().enumerate() {
            if position == at {
                for family in families.iter_mut() {
                    family.0.push(new);
                }
                continue;
            }
            for (begun, event, extras) in std::mem::take(&mut families) {
                self.meter.spend(1 + done[call.predicate].len() / 4)?;
                for next in
                    done[call.predicate].iter().filter(|next| event.is_none() || next.core.event.is_none())
                {
                    let (event, extras) = (event.or(next.core.event.as_ref()), extras + next.core.extras);
                    if extras <= self.allowed_extras(event) {
                        self.meter.spend(CREATION_COST + position)?;
                        families.push(([begun.as_slice(), &[&**next]].concat(), event, extras));
                    }
                }
            }
        }
        Ok(families.into_iter().map(|family| family.0).collect())
    }

    /// Applies a rule to its children, and adds the results: with the children's event if they have one, and
    /// otherwise with no event and with each site of the rule.
    fn apply(&mut self, id: RuleId, children: &[&Excerpt]) -> Result<(), Halt> {
        let rule = &self.system.rules[id];
        let calls = rule.atoms.iter().positions(|atom| matches!(atom, Atom::Predicate(_)));
        if let Some((from, event)) =
            calls.zip(children).find_map(|(at, one)| Some((at, one.core.event.as_ref()?)))
        {
            let regions =
                |atom| mask(event.beyond.iter().map(|on| on.is_some_and(|on| on.covers(atom, from))));
            return self.forget(id, &concatenate(id, rule, children, regions));
        }
        let idle = concatenate(id, rule, children, |_| 0);
        self.forget(id, &idle)?;
        for (site, interactions) in self.sites[id].iter().enumerate() {
            let Interaction { participants, quantified } = interactions[0];
            if idle.core.extras > extras(interactions[0], self.precision) {
                continue;
            }
            let regions = |atom| mask(quantified.iter().map(|term| term.region.covers(atom)));
            let mut whole = concatenate(id, rule, children, regions);
            let named = participants.iter().map(|(_, variable)| variable.index()).collect();
            let beyond = quantified.iter().map(|term| term.region.beyond(rule.head)).collect();
            whole.core.event = Some(Event { rule: id, site, named, beyond });
            self.forget(id, &whole)?;
        }
        Ok(())
    }

    /// Projects away the local variables of a rule, and adds the result for each choice of new extras.
    fn forget(&mut self, id: RuleId, whole: &Excerpt) -> Result<(), Halt> {
        let rule = &self.system.rules[id];
        let Core { members, ties, event, extras } = &whole.core;
        let local = rule.parameter_count..rule.variables.len();
        let mut needed =
            (0..local.end + members.len()).map(|member_ref| !local.contains(&member_ref)).collect_vec();
        for &member_ref in event.iter().flat_map(|event| &event.named) {
            needed[member_ref] = true;
        }
        let room = self.allowed_extras(event.as_ref()) - extras;
        for chosen in local
            .filter(|&member_ref| !needed[member_ref])
            .powerset()
            .take_while(|chosen| chosen.len() <= room)
        {
            let mut part = whole
                .keeping(|member_ref| needed[member_ref] || chosen.contains(&member_ref), self.precision);
            part.core.extras += chosen.len();
            let kept = part.core.members.len() + rule.parameter_count;
            self.meter.spend(
                CREATION_COST + needed.len() + kept * kept + 4 * (ties.len() + part.bystanders.len()),
            )?;
            if self.precision != Precision::Order {
                part.core.tie(id, rule, self.clusters.iter().position(|&cluster| cluster == rule.head));
            }
            part.core.renumber(rule.parameter_count, needed.len());
            let known = self.known.entry((rule.head, part.core.clone())).or_default();
            self.meter.spend(known.len())?;
            if !known
                .iter()
                .any(|fewer| fewer.iter().all(|bystander| part.bystanders.binary_search(bystander).is_ok()))
            {
                known.push(part.bystanders.clone());
                self.waiting.push_back((rule.head, Rc::new(part)));
            }
        }
        Ok(())
    }
}

fn mask(bits: impl Iterator<Item = bool>) -> u64 {
    bits.enumerate().map(|(bit, is_set)| u64::from(is_set) << bit).sum()
}

/// Concatenates the atoms of a rule, over all its variables. `regions` returns the regions that contain each
/// atom.
fn concatenate(id: RuleId, rule: &Rule, children: &[&Excerpt], regions: impl Fn(usize) -> u64) -> Excerpt {
    let mut whole = Excerpt::default();
    let mut called = 0;
    for (at, atom) in rule.atoms.iter().enumerate() {
        match atom {
            Atom::Instance(atom) => {
                let (member_ref, class) = (atom.variable.index(), Class::of(id, atom));
                whole.core.members.push(Member { member_ref, class, regions: regions(at), enclosed: 0 });
            }
            Atom::Predicate(call) => {
                whole.append(rule, call, children[called], regions(at));
                called += 1;
            }
        }
    }
    whole
}

impl Excerpt {
    fn append(&mut self, rule: &Rule, call: &PredicateAtom, child: &Excerpt, regions: u64) {
        let before = self.core.members.len();
        let here = |member_ref: MemberRef| match call.arguments.get(member_ref) {
            Some(variable) => variable.index(),
            None => rule.variables.len() + before + member_ref - call.arguments.len(),
        };
        let member = |member: &Member| Member {
            member_ref: here(member.member_ref),
            regions: member.regions | regions,
            ..*member
        };
        let bystander = |bystander: &Bystander| Bystander {
            gap: before + bystander.gap,
            regions: bystander.regions | regions,
            ..*bystander
        };
        self.core.members.extend(child.core.members.iter().map(member));
        self.bystanders.extend(child.bystanders.iter().map(bystander));
        self.core.ties.extend(child.core.ties.iter().map(|&(tie, ends)| (tie, ends.map(here))));
        self.core.extras += child.core.extras;
        if let Some(event) = &child.core.event {
            let named = event.named.iter().map(|&member_ref| here(member_ref)).collect();
            let beyond = event.beyond.iter().map(|on| on.and_then(|on| on.above(rule.head))).collect();
            self.core.event = Some(Event { named, beyond, ..*event });
        }
    }

    /// Restricts the excerpt to the members for which `is_kept` holds.
    fn keeping(&self, is_kept: impl Fn(MemberRef) -> bool, precision: Precision) -> Excerpt {
        let mut core = self.core.clone();
        core.members.retain(|member| is_kept(member.member_ref));
        core.ties.retain(|(_, ends)| ends.iter().all(|&member_ref| is_kept(member_ref)));
        let mut bystanders = Vec::new();
        if precision == Precision::Bystanders {
            let mut gaps = vec![0];
            for (at, &Member { member_ref, class, regions, .. }) in self.core.members.iter().enumerate() {
                bystanders.extend((!is_kept(member_ref)).then_some(Bystander {
                    gap: gaps[at],
                    class,
                    regions,
                }));
                gaps.push(gaps[at] + usize::from(is_kept(member_ref)));
            }
            bystanders.extend(
                self.bystanders.iter().map(|bystander| Bystander { gap: gaps[bystander.gap], ..*bystander }),
            );
            bystanders.sort_unstable();
            bystanders.dedup();
        }
        Excerpt { core, bystanders }
    }
}

impl Core {
    /// Adds the ties created by a node with this rule. `cluster` is the bit of its predicate, if it has one.
    fn tie(&mut self, id: RuleId, rule: &Rule, cluster: Option<usize>) {
        let created = self
            .members
            .iter()
            .map(|member| member.member_ref)
            .filter(|&member_ref| member_ref < rule.variables.len());
        let bound = created.chain(0..rule.parameter_count).sorted_unstable().dedup();
        self.ties
            .extend(bound.array_combinations().map(|ends| (Tie::Bound(id, ends.map(VariableId::new)), ends)));
        let Some(bit) = cluster else { return };
        let inside = self
            .members
            .iter()
            .filter(|member| member.enclosed >> bit & 1 == 0)
            .map(|member| member.member_ref);
        self.ties.extend(inside.array_combinations().map(|ends| (Tie::Within(rule.head), ends)));
        for member in &mut self.members {
            member.enclosed |= 1 << bit;
        }
    }

    /// Renumbers the components, which are all below `count`, for a context that knows only the parameters.
    fn renumber(&mut self, parameters: usize, count: usize) {
        let mut numbers = (0..count).collect_vec();
        for (at, member) in
            self.members.iter_mut().enumerate().filter(|(_, member)| member.member_ref >= parameters)
        {
            numbers[member.member_ref] = parameters + at;
            member.member_ref = parameters + at;
        }
        let named = self.event.iter_mut().flat_map(|event| &mut event.named);
        for member_ref in named.chain(self.ties.iter_mut().flat_map(|(_, ends)| ends)) {
            *member_ref = numbers[*member_ref];
        }
        self.ties.sort_unstable();
        self.ties.dedup();
    }
}
