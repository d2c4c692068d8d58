//! Outlines: the known facts about a piece of a limit, other than invariants.
//!
//! All facts are bounds, so it is always sound to weaken one. [`Configuration`](crate::data::live::Configuration)
//! defines the fields.

use paramcheck_model::quantified_interaction::Beyond;
use paramcheck_model::rule::{Atom, Ownership, Rule, VariableId};
use paramcheck_text::index::Idx;
use smallvec::SmallVec;

use super::demands::{Slot, Slots};
use super::query::{Feature, Query, hold};
use crate::check::base::Interner;
use crate::check::rejection::Rejection;

/// The features that at least one, and at least two, of some components have.
pub(super) type Counts = [u128; 2];

/// Some components that one atom of a rule creates: that of a variable, or else all that no variable is bound to.
pub(super) type Group = (usize, Option<VariableId>, Counts);

/// A requirement on the components of a region or, for a need, an offer to them.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Requirement {
    pub(super) feature: usize,
    /// The least number that pass, or the greatest number that fail.
    pub(super) count: u8,
    /// The atoms of the current rule that are in the region and have not been counted.
    pub(super) atoms: Vec<usize>,
    pub(super) named: Vec<VariableId>,
    pub(super) beyond: Option<Beyond>,
}

/// The facts about a piece of a limit.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct Outline {
    pub(super) slots: SmallVec<[u32; 4]>,
    pub(super) waits: bool,
    pub(super) has_steps: bool,
    pub(super) rank: u32,
    pub(super) opened: u32,
    /// The same groups for all outlines of a symbol. A predicate has one, unless there are no features.
    pub(super) groups: SmallVec<[Group; 1]>,
    /// Ascending.
    pub(super) requirements: SmallVec<[u32; 12]>,
}

impl Outline {
    /// Adds all facts of `other` but its slots.
    pub(super) fn add(&mut self, other: &Outline) {
        (self.waits, self.has_steps) = (self.waits | other.waits, self.has_steps | other.has_steps);
        (self.rank, self.opened) = (self.rank.max(other.rank), self.opened | other.opened);
        self.groups.extend_from_slice(&other.groups);
        self.requirements.extend_from_slice(&other.requirements);
        self.requirements.sort_unstable();
        self.requirements.dedup();
    }
}

pub(super) fn count([once, twice]: Counts, feature: usize) -> u8 {
    u8::from(once >> feature & 1 == 1) + u8::from(twice >> feature & 1 == 1)
}

/// Returns the atom of a rule that creates the component of a variable, unless the rule borrows it.
pub(super) fn creator(query: &Query<'_>, rule: &Rule, variable: VariableId) -> Option<usize> {
    rule.atoms.iter().position(|atom| {
        let position = atom.variables().iter().position(|own| *own == variable);
        position.is_some_and(|at| match atom {
            Atom::Instance(_) => true,
            Atom::Predicate(call) => {
                query.system.predicates[call.predicate].parameters[at].ownership == Ownership::Owned
            }
        })
    })
}

/// The interned parts of outlines.
#[derive(Default)]
pub(super) struct Store {
    pub(super) slots: Slots,
    pub(super) requirements: Interner<Requirement>,
    /// The features for which some requirement distinguishes one component from two.
    pub(super) doubles: u128,
}

impl Store {
    /// Whether `own` implies `weaker`. Their slots must have the same types.
    pub(super) fn implies(&mut self, query: &Query<'_>, own: &Outline, weaker: &Outline) -> bool {
        let counts = |(own, weaker): (&Group, &Group)| {
            query.is_as_good(weaker.2[0], own.2[0])
                && query.is_as_good(weaker.2[1] & self.doubles, own.2[1] & self.doubles)
        };
        // The greatest rank in the whole limit must be odd.
        let is_ranked = match (own.rank % 2, weaker.rank % 2) {
            (0, 0) => weaker.rank <= own.rank,
            (1, 1) => weaker.rank >= own.rank,
            (parity, _) => parity == 0,
        };
        let is_offer =
            |number: &u32| matches!(query.features[self.requirements.get(*number).feature], Feature::Need(_));
        let is_stricter = |own: &u32, weaker: &u32| {
            let [own, weaker] = [own, weaker].map(|number| self.requirements.get(*number));
            let is_existential = query.assets >> own.feature & 1 == 1;
            (own.feature, &own.atoms, &own.named, own.beyond)
                == (weaker.feature, &weaker.atoms, &weaker.named, weaker.beyond)
                && if is_existential { own.count >= weaker.count } else { own.count <= weaker.count }
        };
        own.groups.iter().zip(&weaker.groups).all(counts)
            && is_ranked
            && (own.waits <= weaker.waits
                && own.has_steps <= weaker.has_steps
                && own.opened & !weaker.opened == 0)
            && weaker.requirements.iter().all(|it| {
                own.requirements.contains(it)
                    || is_offer(it)
                    || own.requirements.iter().any(|own| is_stricter(own, it))
            })
            && own.requirements.iter().all(|it| weaker.requirements.contains(it) || !is_offer(it))
            && own.slots.iter().zip(&weaker.slots).all(|(own, weaker)| self.slots.implies(*own, *weaker))
    }

    /// Restates the outline of a predicate for a rule that has it as the atom at position `at`.
    pub(super) fn lifted(&mut self, rule: &Rule, at: usize, mut outline: Outline) -> Outline {
        outline.groups.iter_mut().for_each(|group| group.0 = at);
        for number in &mut outline.requirements {
            let own = self.requirements.get(*number);
            let atoms = own
                .beyond
                .into_iter()
                .flat_map(|beyond| (0..rule.atoms.len()).filter(move |atom| beyond.covers(*atom, at)));
            let mut named: Vec<_> =
                own.named.iter().map(|parameter| rule.atoms[at].variables()[parameter.index()]).collect();
            named.sort_unstable();
            let beyond = own.beyond.and_then(|beyond| beyond.above(rule.head));
            *number = self.requirements.intern(Requirement { atoms: atoms.collect(), named, beyond, ..*own });
        }
        outline
    }

    /// Applies the requirements of a rule to its atoms, and returns the possible outlines of its head. The slots of
    /// `outline` are the rule's parameters, and `creators` has the atom that creates each.
    pub(super) fn close(
        &mut self,
        query: &Query<'_>,
        creators: &[Option<usize>],
        mut outline: Outline,
    ) -> Result<Vec<Outline>, Rejection> {
        let (mut groups, mut open) = (std::mem::take(&mut outline.groups), SmallVec::<[_; 16]>::new());
        for number in std::mem::take(&mut outline.requirements) {
            let (own, mut found) = (self.requirements.get(number), 0);
            for (atom, variable, counts) in &mut groups {
                if own.atoms.contains(atom) && !variable.is_some_and(|it| own.named.contains(&it)) {
                    match query.features[own.feature] {
                        Feature::Need(_) => *counts = counts.map(|bits| bits & !(1 << own.feature)),
                        Feature::Atom { .. } => found = count(*counts, own.feature).saturating_add(found),
                    }
                }
            }
            if found > own.count && query.assets >> own.feature & 1 == 0 {
                return Ok(Vec::new());
            }
            open.push((number, own.count.saturating_sub(found)));
        }
        let sum = groups
            .iter()
            .fold([0; 2], |[once, twice], (.., more)| [once | more[0], twice | more[1] | once & more[0]]);
        outline.groups.extend((!query.features.is_empty()).then_some((
            0,
            None,
            [sum[0], sum[1] & self.doubles],
        )));
        let mut all = vec![outline];
        for (number, count) in open {
            let own = self.requirements.get(number).clone();
            let is_existential = query.assets >> own.feature & 1 == 1;
            let mut cases: Vec<_> = all.into_iter().map(|outline| (outline, count)).collect();
            for (slot, atom) in creators.iter().enumerate() {
                if atom.is_some_and(|atom| own.atoms.contains(&atom))
                    && !own.named.contains(&VariableId::new(slot))
                {
                    cases = cases
                        .into_iter()
                        .flat_map(|case| self.apply(query, own.feature, slot, case))
                        .collect();
                    query.spend(cases.len()).and(hold(cases.len(), creators.len()))?;
                }
            }
            all = Vec::new();
            for (mut outline, count) in cases {
                if own.beyond.is_some() && (count > 0 || !is_existential) {
                    let named = own
                        .named
                        .iter()
                        .copied()
                        .filter(|it| creators.get(it.index()) == Some(&None))
                        .collect();
                    let number =
                        self.requirements.intern(Requirement { count, atoms: Vec::new(), named, ..own });
                    outline.add(&Outline { requirements: [number][..].into(), ..Outline::default() });
                } else if is_existential && count > 0 {
                    continue;
                }
                all.push(outline);
            }
        }
        Ok(all)
    }

    /// Returns the cases for one component in the region of a requirement, each with the count that remains.
    fn apply(
        &mut self,
        query: &Query<'_>,
        feature: usize,
        slot: usize,
        (outline, count): (Outline, u8),
    ) -> Vec<(Outline, u8)> {
        let component = self.slots.get(outline.slots[slot]).component;
        let (free, is_existential) = (Slot::free(query, component), query.assets >> feature & 1 == 1);
        let demands = match &query.features[feature] {
            Feature::Need(moves) => vec![Slot { allowed: moves.clone(), ..free }],
            Feature::Atom { takes, test, .. } => {
                vec![Slot::testing(query, component, test), Slot { takes: [takes.clone()].into(), ..free }]
            }
        };
        let mut cases = Vec::new();
        for demand in demands {
            let (demand, mut passing) = (self.slots.intern(query, demand), outline.clone());
            passing.slots[slot] = self.slots.and(query, outline.slots[slot], demand);
            let is_known = self.slots.implies(outline.slots[slot], passing.slots[slot]);
            let case = (passing, count.saturating_sub(is_existential.into()));
            if is_known {
                return vec![case];
            }
            cases.push(case);
        }
        cases.extend(count.checked_sub((!is_existential).into()).map(|count| (outline, count)));
        cases
    }
}
