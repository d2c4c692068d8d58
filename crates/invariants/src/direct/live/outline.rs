//! Outlines: the interface of a partial limit, independent of the learned sets.
//!
//! An outline has the demands on its slots. For quantified interactions, it also counts the other components by their
//! [features](Feature), and lists its *requirements* on the components of regions. At the head of a rule, each
//! requirement is applied to the rule's atoms, and what remains of it is passed on to the context.

use itertools::Itertools;
use paramcheck_model::quantified_interaction::Beyond;
use paramcheck_model::rule::{Atom, Ownership, Rule, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::define_index;
use paramcheck_text::index::Idx;
use rustc_hash::FxHashMap;
use smallvec::{SmallVec, smallvec};

use super::local::{Bits, Demand, Feature, SlotId, Slots};
use crate::intern::Numbered;

define_index! {
    /// An interned [`Requirement`].
    pub(super) struct RequirementId;
}

/// The number of components with each feature, capped at 2.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Counts {
    pub(super) once: Bits,
    pub(super) twice: Bits,
}

impl Counts {
    pub(super) fn get(self, feature: usize) -> u8 {
        (self.once >> feature & 1) as u8 + (self.twice >> feature & 1) as u8
    }

    fn sum(self, other: Counts) -> Counts {
        Counts { once: self.once | other.once, twice: self.twice | other.twice | self.once & other.once }
    }
}

/// The counted components of one atom of a rule: that of a variable, or else the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Group {
    pub(super) atom: usize,
    pub(super) variable: Option<VariableId>,
    pub(super) counts: Counts,
}

/// The effect of a requirement on the components of its region.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Bound {
    /// At most this many count for the feature.
    AtMost(u8),
    /// At least this many do.
    AtLeast(u8),
    /// They may take the transitions of the feature, which is a need.
    Offer,
}

/// A requirement of a node on the components of a region.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Requirement {
    pub(super) feature: usize,
    pub(super) bound: Bound,
    /// The atoms of the current rule that remain to be counted.
    pub(super) atoms: Vec<usize>,
    /// The variables whose components are not in the region.
    pub(super) named: Vec<VariableId>,
    pub(super) beyond: Option<Beyond>,
}

/// The facts about a partial limit that concern no single component.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Flags {
    pub(super) waits: bool,
    pub(super) has_steps: bool,
    /// Twice the highest priority of a kind of witness that the limit has, plus 1 if the witness is of that kind.
    pub(super) rank: u32,
    /// The traps and siphons that some step of the limit does not preserve.
    pub(super) opened: u32,
}

impl Flags {
    pub(super) fn sum(self, other: Flags) -> Flags {
        Flags {
            waits: self.waits || other.waits,
            has_steps: self.has_steps || other.has_steps,
            rank: self.rank.max(other.rank),
            opened: self.opened | other.opened,
        }
    }

    fn covers(self, other: Flags) -> bool {
        // The maximum of all ranks must be odd, so a high odd rank is best, and a high even one is worst.
        let reward = |rank: u32| if rank % 2 == 1 { i64::from(rank) } else { -i64::from(rank) };
        self.waits >= other.waits
            && self.has_steps >= other.has_steps
            && reward(self.rank) >= reward(other.rank)
            && other.opened & !self.opened == 0
    }
}

/// The interface of a partial limit. At a predicate, it has one group if there are features.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Outline {
    pub(super) slots: SmallVec<[SlotId; 4]>,
    pub(super) flags: Flags,
    pub(super) groups: SmallVec<[Group; 1]>,
    /// Ascending.
    pub(super) requirements: SmallVec<[RequirementId; 12]>,
}

impl Outline {
    pub(super) fn require(&mut self, requirement: RequirementId) {
        if let Err(position) = self.requirements.binary_search(&requirement) {
            self.requirements.insert(position, requirement);
        }
    }
}

/// Returns the atom of a rule that creates the component of a variable, unless it is borrowed.
pub(super) fn owner(system: &System, rule: &Rule, variable: VariableId) -> Option<usize> {
    rule.atoms.iter().position(|atom| match atom {
        Atom::Instance(own) => own.variable == variable,
        Atom::Predicate(call) => (call.arguments.iter().zip(&system.predicates[call.predicate].parameters))
            .any(|(own, parameter)| *own == variable && parameter.ownership == Ownership::Owned),
    })
}

/// The interned parts of the outlines of one attempt.
pub(super) struct Outlines<'a> {
    system: &'a System,
    pub(super) slots: Slots<'a>,
    requirements: Numbered<Requirement>,
    /// For each requirement, whether it is an offer.
    offers: Vec<bool>,
    /// The features that are counted up to 2.
    pub(super) doubles: Bits,
    /// The result of [`Slots::burdens`], once all features are known.
    pub(super) burdens: Bits,
    lifted: FxHashMap<(RuleId, usize, RequirementId), RequirementId>,
    passed: FxHashMap<(RuleId, RequirementId, Bound), RequirementId>,
}

impl<'a> Outlines<'a> {
    pub(super) fn new(system: &'a System, slots: Slots<'a>) -> Self {
        let (requirements, lifted, passed) = Default::default();
        Outlines { system, slots, requirements, offers: Vec::new(), doubles: 0, burdens: 0, lifted, passed }
    }

    pub(super) fn requirement(&self, id: RequirementId) -> &Requirement {
        self.requirements.get(id.index() as u32)
    }

    pub(super) fn intern(&mut self, requirement: Requirement) -> RequirementId {
        let is_offer = requirement.bound == Bound::Offer;
        let id = self.requirements.number(requirement) as usize;
        self.offers.extend((id == self.offers.len()).then_some(is_offer));
        RequirementId::new(id)
    }

    /// Returns the part on which two outlines must agree to be compared.
    pub(super) fn kin(&self, outline: &Outline) -> SmallVec<[u32; 4]> {
        outline.slots.iter().map(|slot| self.slots.kin(*slot)).collect()
    }

    /// For two outlines of the same kin, whether every context that completes `other` to a limit also completes `one`.
    pub(super) fn covers(&mut self, one: &Outline, other: &Outline) -> bool {
        let is_better = |own: Bits, its: Bits| (its ^ self.burdens) & !(own ^ self.burdens) == 0;
        let counts = |(own, its): (&Group, &Group)| {
            is_better(own.counts.once, its.counts.once) && is_better(own.counts.twice, its.counts.twice)
        };
        let includes = |part: &Outline, whole: &Outline, are_offers: bool| {
            part.requirements
                .iter()
                .all(|own| self.offers[own.index()] != are_offers || whole.requirements.contains(own))
        };
        one.groups.iter().zip(&other.groups).all(counts)
            && one.flags.covers(other.flags)
            && includes(one, other, false)
            && includes(other, one, true)
            && one.slots.iter().zip(&other.slots).all(|(own, its)| self.slots.covers(*own, *its))
    }

    /// Adds everything but the slots of `part` to `whole`, which belongs to a rule. If `part` is the outline of a
    /// predicate, `atom` is the position of that.
    pub(super) fn absorb(&mut self, whole: &mut Outline, part: &Outline, rule: RuleId, atom: Option<usize>) {
        whole.flags = whole.flags.sum(part.flags);
        whole
            .groups
            .extend(part.groups.iter().map(|group| Group { atom: atom.unwrap_or(group.atom), ..*group }));
        for &own in &part.requirements {
            whole.require(atom.map_or(own, |atom| self.lift(rule, atom, own)));
        }
    }

    /// Restates a requirement that a predicate passes on, in terms of a rule that has the predicate as an atom.
    fn lift(&mut self, id: RuleId, from: usize, requirement: RequirementId) -> RequirementId {
        if let Some(&known) = self.lifted.get(&(id, from, requirement)) {
            return known;
        }
        let (rule, own) = (&self.system.rules[id], self.requirement(requirement));
        let lifted = self.intern(Requirement {
            atoms: (0..rule.atoms.len())
                .filter(|atom| own.beyond.is_some_and(|it| it.covers(*atom, from)))
                .collect(),
            named: own
                .named
                .iter()
                .map(|parameter| rule.atoms[from].variables()[parameter.index()])
                .sorted()
                .collect(),
            beyond: own.beyond.and_then(|beyond| beyond.above(rule.head)),
            ..*own
        });
        self.lifted.insert((id, from, requirement), lifted);
        lifted
    }

    /// Adds what remains of a requirement to the outline of a rule's head. Returns `None` if nothing can satisfy it.
    fn pass_on(
        &mut self,
        rule: RuleId,
        id: RequirementId,
        bound: Bound,
        mut outline: Outline,
    ) -> Option<Outline> {
        match (bound, self.requirement(id).beyond) {
            (Bound::AtLeast(0), _) | (Bound::AtMost(_) | Bound::Offer, None) => return Some(outline),
            (Bound::AtLeast(_), None) => return None,
            _ => {}
        }
        let passed = self.passed.get(&(rule, id, bound)).copied().unwrap_or_else(|| {
            let (own, definition) = (self.requirement(id), &self.system.rules[rule]);
            let named = own
                .named
                .iter()
                .copied()
                .filter(|it| owner(self.system, definition, *it).is_none())
                .collect();
            let passed = self.intern(Requirement { bound, atoms: Vec::new(), named, ..*own });
            self.passed.insert((rule, id, bound), passed);
            passed
        });
        outline.require(passed);
        Some(outline)
    }

    /// Applies all requirements of a rule to its atoms. The slots of `outline` are the rule's parameters, and `owners`
    /// has the atom that creates each. Returns the possible outlines of the head.
    pub(super) fn close(
        &mut self,
        rule: RuleId,
        owners: &[Option<usize>],
        mut outline: Outline,
    ) -> SmallVec<[Outline; 1]> {
        let (mut groups, mut open) = (std::mem::take(&mut outline.groups), SmallVec::<[_; 16]>::new());
        for id in std::mem::take(&mut outline.requirements) {
            let Requirement { feature, bound, atoms, named, .. } = self.requirement(id);
            let covered = groups.iter_mut().filter(|own| {
                atoms.contains(&own.atom) && own.variable.is_none_or(|it| !named.contains(&it))
            });
            open.push((
                id,
                match *bound {
                    Bound::AtLeast(count) => Bound::AtLeast(
                        count.saturating_sub(covered.map(|own| own.counts.get(*feature)).sum()),
                    ),
                    Bound::AtMost(count) => {
                        match count.checked_sub(covered.map(|own| own.counts.get(*feature)).sum()) {
                            Some(left) => Bound::AtMost(left),
                            None => return SmallVec::new(),
                        }
                    }
                    Bound::Offer => {
                        covered.for_each(|own| own.counts.once &= !(1 << feature));
                        Bound::Offer
                    }
                },
            ));
        }
        let counts = groups.iter().map(|own| own.counts).fold(Counts::default(), Counts::sum);
        let counts = Counts { twice: counts.twice & self.doubles, ..counts };
        outline.groups.extend((!self.slots.features.values().is_empty()).then_some(Group {
            atom: 0,
            variable: None,
            counts,
        }));
        let mut all: SmallVec<[Outline; 1]> = smallvec![outline];
        for (id, bound) in open {
            let mut cases: SmallVec<[_; 1]> = all.into_iter().map(|outline| (outline, bound)).collect();
            for (slot, atom) in owners.iter().enumerate() {
                let Requirement { feature, atoms, named, .. } = self.requirement(id);
                if atom.is_some_and(|atom| atoms.contains(&atom)) && !named.contains(&VariableId::new(slot)) {
                    let feature = *feature;
                    cases = cases
                        .into_iter()
                        .flat_map(|(outline, bound)| self.apply(feature, bound, slot, outline))
                        .collect();
                }
            }
            all = cases
                .into_iter()
                .filter_map(|(outline, bound)| self.pass_on(rule, id, bound, outline))
                .collect();
        }
        all
    }

    /// Returns the ways in which the component of a slot can contribute to a requirement, each with what remains.
    fn apply(
        &mut self,
        feature: usize,
        bound: Bound,
        slot: usize,
        outline: Outline,
    ) -> Vec<(Outline, Bound)> {
        let own = self.slots.universe.moves_of(self.slots.get(outline.slots[slot]).component);
        let demands = match self.slots.features.get(feature as u32).clone() {
            Feature::Need(moves) => vec![Demand::Allows(moves)],
            Feature::Atom { takes, test, .. } if takes.is_disjoint(&own) => vec![Demand::Test(test)],
            Feature::Atom { takes, test, .. } => vec![Demand::Test(test), Demand::Takes(takes)],
        };
        let (passing, failing) = match bound {
            Bound::AtLeast(0) => return vec![(outline, bound)],
            Bound::AtLeast(count) => (Bound::AtLeast(count - 1), Some(bound)),
            Bound::AtMost(count) => (bound, count.checked_sub(1).map(Bound::AtMost)),
            Bound::Offer => (bound, None),
        };
        let mut cases = Vec::from_iter(failing.map(|bound| (outline.clone(), bound)));
        for demand in demands {
            let (demand, mut next) = (self.slots.demand(demand), outline.clone());
            next.slots[slot] = self.slots.add(next.slots[slot], demand);
            if next == outline {
                return vec![(next, passing)];
            }
            cases.push((next, passing));
        }
        cases
    }
}
