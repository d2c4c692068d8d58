//! Construction of the reasons of an explanation.
//!
//! For each goal, [`Writer::choice`] selects families on the examined instances, and [`Writer::reason`]
//! describes them in terms of the model, as a [`Reason`].

use std::collections::BTreeSet;
use std::rc::Rc;

use paramcheck_rewriting_certificate::data::Proof;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_instance::net::Marking;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

use crate::choose::{Case, Choice, Chosen, Excluded, choose};
use crate::goal::{self, Goal};
use crate::grammar::{Dropped, Grammar};
use crate::instances::{self, Instance};
use crate::large::{self, LargeInstance};
use crate::local::{Scope, ScopeKind};
use crate::pattern::Weighted;
use crate::sentence::{Claim, Sides, Steps, Words};
use crate::{NotExplained, Reason, ShownSet, sentence, starts, validate};

/// The selection for a goal, and the instances on which it was made.
pub(crate) struct Found {
    pub(crate) grammar: Grammar,
    /// The instances. The first is the example.
    pub(crate) cases: Vec<Case>,
    pub(crate) choice: Choice,
    /// For an instance that is too large to enumerate ([`Writer::large`]), whether the selection excludes the
    /// goal there, if that was decided.
    pub(crate) is_sufficient: Option<bool>,
    /// The indices in [`Writer::checked`] of the instances that were added to `cases`.
    pub(crate) added: Vec<usize>,
    /// The indices in [`Writer::checked`] of other instances in which the selection excludes the goal.
    pub(crate) covered: Vec<usize>,
}

/// The maximum number of rounds that check the selection against a large instance and extend its sample.
const MAX_ROUNDS: usize = 12;

/// The maximum number of instances that are added to the cases because the selection is insufficient there.
const MAX_ADDED: usize = 4;
/// The maximum work for checking and adding these instances, in work units of the budget.
const MAX_WIDENING: u64 = 20_000;

/// The maximum number of sets per instance whose steps are examined.
const MAX_STEPPED: usize = 32;

/// The context that all proofs of a certificate share.
pub(crate) struct Writer<'a> {
    pub(crate) system: &'a System,
    /// The scopes of local invariants.
    pub(crate) scopes: Vec<Scope>,
    /// The example instance, if it is too large to enumerate and therefore not in `instances`.
    pub(crate) large: Option<Instance>,
    pub(crate) dropped: Vec<Dropped>,
    pub(crate) instances: Vec<Instance>,
    /// Further instances, against which the selection is checked.
    pub(crate) checked: Vec<Instance>,
    pub(crate) budget: &'a Budget,
}

impl Writer<'_> {
    /// Selects the parts of `proofs` that are needed to exclude the goal, assuming that the first
    /// `dead_count` transitions of `dropped` never fire. Each proof comes with the number of these
    /// transitions that it assumes.
    pub(crate) fn choice(
        &self,
        goal: Goal<'_>,
        proofs: &[(&Proof, usize)],
        dead_count: usize,
    ) -> Result<Found, NotExplained> {
        let system = self.system;
        let budget = self.budget;
        let dropped = &self.dropped[..dead_count];
        let mut grammar = Grammar::empty(system);
        for &(proof, assumed) in proofs {
            let dropped = dropped.get(..assumed).ok_or(NotExplained::Foreign)?;
            grammar.append(Grammar::new(system, proof, dropped, budget)?);
        }
        let mut cases = goal::cases(system, &self.instances, goal, budget)?;
        grammar.add_symmetric_groups(system, dropped, &cases, budget)?;
        let Some((tree, net)) = &self.large else {
            let choice = self.choose(&grammar, &cases, dead_count, budget)?;
            let mut found =
                Found { grammar, cases, choice, is_sufficient: None, added: Vec::new(), covered: Vec::new() };
            return match self.deepen(&mut found, goal, dead_count) {
                Ok(()) | Err(NotExplained::Stopped(Stop::Work) | NotExplained::TooLarge) => {
                    self.widened(found, goal, dead_count)
                }
                Err(reason) => Err(reason),
            };
        };
        let others: Vec<_> = dropped.iter().map(|dead| large::enabling(net, dead)).collect();
        let large = LargeInstance { system, grammar: &grammar, tree, net, others: &others, budget };
        let found = match large.markings(goal) {
            Err(NotExplained::Stopped(stop)) => return Err(NotExplained::Stopped(stop)),
            found => found.unwrap_or_default(),
        };
        let can_search = found.is_some();
        cases.insert(0, Case { tree: tree.clone(), net: net.clone(), errors: found.unwrap_or_default() });
        let mut round = 0;
        let (choice, is_sufficient) = loop {
            let choice = self.choose(&grammar, &cases, dead_count, budget)?;
            if !can_search {
                break (choice, None);
            }
            round += 1;
            match large.left_open(goal, &choice.families, &choice.reasons) {
                Ok(open) if open.is_empty() => break (choice, Some(true)),
                Ok(open) => {
                    let known = &mut cases[0].errors;
                    // Give up if a marking of the sample is still not excluded.
                    if round >= MAX_ROUNDS || open.iter().any(|marking| known.contains(marking)) {
                        break (choice, Some(false));
                    }
                    known.extend(open);
                }
                Err(NotExplained::Stopped(stop)) => return Err(NotExplained::Stopped(stop)),
                Err(_) => break (choice, None),
            }
        };
        Ok(Found { grammar, cases, choice, is_sufficient, added: Vec::new(), covered: Vec::new() })
    }

    /// Checks a selection of local invariants against larger instances, because in a small one a link or rule
    /// may span all components. Adds the unexcluded markings to the cases and selects again.
    fn deepen(&self, found: &mut Found, goal: Goal<'_>, dead_count: usize) -> Result<(), NotExplained> {
        let system = self.system;
        let budget = &self.budget.with_work(MAX_WIDENING);
        let Found { grammar, cases, choice, .. } = found;
        let is_local =
            |choice: &Choice| choice.open == 0 && choice.families.iter().all(|own| own.local.is_some());
        if matches!(goal, Goal::Anything) || !is_local(choice) {
            return Ok(());
        }

        let largest = cases.iter().map(|case| case.tree.size()).fold(0, usize::max);
        for (tree, net) in &instances::larger(system, largest, budget)? {
            let others: Vec<_> =
                self.dropped[..dead_count].iter().map(|dead| large::enabling(net, dead)).collect();
            let large = LargeInstance { system, grammar, tree, net, others: &others, budget };
            for _ in 0..MAX_ADDED {
                let errors = large.left_open(goal, &choice.families, &choice.reasons)?;
                if errors.is_empty() {
                    break;
                }

                let mut extended = cases.clone();
                extended.push(Case { tree: tree.clone(), net: net.clone(), errors });
                *choice = self.choose(grammar, &extended, dead_count, budget)?;
                *cases = extended;
                if !is_local(choice) {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Checks the selection against further instances. If it is insufficient in one, adds that instance to
    /// the cases and selects again. Stops after [`MAX_WIDENING`] work units.
    fn widened(&self, mut found: Found, goal: Goal<'_>, dead_count: usize) -> Result<Found, NotExplained> {
        let budget = self.budget.with_work(MAX_WIDENING);
        if matches!(goal, Goal::Anything) {
            return Ok(found);
        }
        loop {
            match self.first_uncovered(&mut found, goal, dead_count, &budget) {
                Ok(None) | Err(NotExplained::Stopped(Stop::Work) | NotExplained::TooLarge) => {
                    return Ok(found);
                }
                Err(reason) => return Err(reason),
                Ok(Some(_)) if found.added.len() >= MAX_ADDED => return Ok(found),
                Ok(Some((at, case))) => {
                    let mut cases = found.cases.clone();
                    cases.push(case);
                    let choice = match self.choose(&found.grammar, &cases, dead_count, &budget) {
                        Ok(choice) => choice,
                        Err(NotExplained::Stopped(Stop::Work)) => return Ok(found),
                        Err(reason) => return Err(reason),
                    };
                    // Keep the old selection if the new one leaves more markings unexcluded.
                    if choice.open > found.choice.open {
                        return Ok(found);
                    }
                    (found.cases, found.choice) = (cases, choice);
                    found.added.push(at);
                }
            }
        }
    }

    /// Returns the first further instance in which the selection is insufficient, and records the earlier
    /// ones as covered.
    fn first_uncovered(
        &self,
        found: &mut Found,
        goal: Goal<'_>,
        dead_count: usize,
        budget: &Budget,
    ) -> Result<Option<(usize, Case)>, NotExplained> {
        found.covered.clear();
        for (at, instance) in self.checked.iter().enumerate() {
            if found.added.contains(&at) {
                continue;
            }
            let cases = goal::cases(self.system, std::slice::from_ref(instance), goal, budget)?;
            let others = self.others(&cases, dead_count);
            let Some(case) = cases.into_iter().next() else { continue };
            let others: Vec<&[bool]> = (found.choice.reasons.iter())
                .filter_map(|reason| others.get(*reason)?.first().map(Vec::as_slice))
                .collect();
            if !found.choice.covers(self.system, &found.grammar, &case, &others, budget)? {
                return Ok(Some((at, case)));
            }
            found.covered.push(at);
        }
        Ok(None)
    }

    /// Selects invariants for `cases`, assuming that the first `dead_count` transitions of `dropped` never fire.
    fn choose(
        &self,
        grammar: &Grammar,
        cases: &[Case],
        dead_count: usize,
        budget: &Budget,
    ) -> Result<Choice, NotExplained> {
        let reasons = self.others(cases, dead_count);
        choose(self.system, &self.scopes, &self.dropped[..dead_count], grammar, cases, &reasons, budget)
    }

    /// The markings that each dead transition excludes.
    fn others(&self, cases: &[Case], dead_count: usize) -> Vec<Excluded> {
        let of_case =
            |case: &Case, dead| case.errors.iter().map(|own| goal::enables(&case.net, own, dead)).collect();
        self.dropped[..dead_count]
            .iter()
            .map(|dead| cases.iter().map(|case| of_case(case, dead)).collect())
            .collect()
    }

    /// Describes the selection that excludes the goal.
    pub(crate) fn reason(&self, goal: Goal<'_>, found: Found) -> Result<Reason, NotExplained> {
        let Found { grammar, cases, choice, is_sufficient, .. } = found;
        let first = cases.first().ok_or(NotExplained::TooLarge)?;
        let sets = self.sets(&Rc::new(grammar), &cases, choice.families);
        Ok(Reason {
            sets,
            enabled: choice.reasons,
            is_sufficient,
            open: if matches!(goal, Goal::Anything) { 0 } else { choice.open },
            error_count: self.large.is_none().then_some(first.errors.len()),
        })
    }

    /// Describes the families. Similar families are grouped under the one that has the most sets in the first
    /// case.
    fn sets(&self, grammar: &Rc<Grammar>, cases: &[Case], families: Vec<Chosen>) -> Vec<ShownSet> {
        let reachable: Vec<_> = cases.iter().map(|case| validate::some_reachable(&case.net)).collect();
        let mut groups: Vec<Vec<ShownSet>> = Vec::new();
        for set in families.into_iter().map(|chosen| self.set(grammar, cases, &reachable, chosen)) {
            match groups.iter_mut().find(|group| are_similar(&group[0], &set)) {
                Some(group) => group.push(set),
                None => groups.push(vec![set]),
            }
        }
        let merged = groups.into_iter().map(|mut alike| {
            alike.sort_by_key(|set| std::cmp::Reverse(set.shown_members().len()));
            let elsewhere = self.elsewhere(cases, &alike);
            let first = alike.remove(0);
            ShownSet { alike, elsewhere, ..first }
        });
        let mut merged: Vec<ShownSet> = merged.collect();
        // The families that the example needs come first.
        merged.sort_by_key(|set| set.elsewhere.is_some());
        merged
    }

    /// The term of the smallest case in which `group` excludes an error marking, unless it excludes one in
    /// the first case.
    fn elsewhere(&self, cases: &[Case], group: &[ShownSet]) -> Option<String> {
        let excludes = |at: &usize| group.iter().any(|set| set.chosen.excludes_some(*at));
        let smallest =
            (0..cases.len()).filter(excludes).min_by_key(|at| cases[*at].net.components().len())?;
        (!excludes(&0)).then(|| print_term(self.system, &cases[smallest].tree))
    }

    /// Describes a family, after checking it against the `reachable` markings of each case.
    fn set(
        &self,
        grammar: &Rc<Grammar>,
        cases: &[Case],
        reachable: &[Vec<Marking>],
        chosen: Chosen,
    ) -> ShownSet {
        let grammar = chosen.local.as_ref().map_or(grammar, |local| &local.grammar);
        let system = self.system;
        let family = &chosen.family;
        let kind = grammar.shapes[family.root].kind;
        let pattern = chosen.pattern.clone();
        let productions = family.productions.iter().map(|id| &grammar.productions[*id]);
        let is_constant = productions.clone().all(|production| production.is_constant);
        let needs: BTreeSet<usize> =
            productions.flat_map(|production| production.needs.iter().copied()).collect();
        let starts = starts::starts(grammar, family);
        let start = starts.filter(|all| all.len() == 1).and_then(|all| all.into_iter().next());
        let claim = Claim { kind, is_exact: family.is_exact(grammar), start };
        validate::assert_holds(system, &chosen, claim, cases, reachable);

        let sides = Sides::of(&pattern);
        // A sum modulo a number may both increase and decrease.
        let is_exact = claim.is_exact || matches!(kind, InvariantKind::Modulo(_));
        let local = chosen.local.as_ref().filter(|local| local.scope().kind != ScopeKind::System);
        let Words { statement, terms, nodes } = if let Some(local) = local {
            sentence::local::words(system, local, claim)
        } else if let Some((group, _)) = grammar.symmetric_groups.iter().find(|(_, of)| of == family) {
            sentence::of_symmetric_group(system, group, claim)
        } else {
            let is_everywhere = !chosen.is_part && starts::is_everywhere(system, grammar, family);
            sentence::words(system, &pattern, claim, is_everywhere && pattern.is_single())
        };
        let steps = match local {
            _ if !kind.is_weighted() => Vec::new(),
            Some(local) => sentence::local::steps(system, local, is_exact),
            None => self.steps(cases, &chosen, &needs, (sides, is_exact)),
        };

        ShownSet {
            kind,
            is_exact: claim.is_exact,
            statement,
            because: sentence::because(kind, is_constant, sides, needs.len()),
            steps,
            terms,
            nodes,
            pattern,
            elsewhere: None,
            alike: Vec::new(),
            needs,
            grammar: Rc::clone(grammar),
            chosen,
        }
    }

    /// Describes the steps that change a sum in any of the cases, except for the dead transitions in `needs`.
    fn steps(
        &self,
        cases: &[Case],
        chosen: &Chosen,
        needs: &BTreeSet<usize>,
        (sides, is_exact): (Sides, bool),
    ) -> Vec<String> {
        let dropped: Vec<&Dropped> = needs.iter().filter_map(|at| self.dropped.get(*at)).collect();
        let mut steps = Steps::default();
        for (case, sets) in cases.iter().zip(&chosen.sets) {
            for set in sets.iter().take(MAX_STEPPED) {
                let happens = |transition: &_| {
                    !dropped.iter().any(|dropped| goal::is_dropped(&case.net, transition, dropped))
                };
                steps.add(self.system, &case.net, set, happens);
            }
        }
        steps.lines(sides, is_exact)
    }
}

/// Whether one family may stand for the other. Local invariants are short, so each of them is shown.
fn are_similar(first: &ShownSet, second: &ShownSet) -> bool {
    first.chosen.local.is_none() && second.chosen.local.is_none() && likeness(first) == likeness(second)
}

/// A key that is equal for families that differ only in their position: their kind and their weighted states.
fn likeness(set: &ShownSet) -> (InvariantKind, BTreeSet<(&str, &[Weighted])>) {
    let places = set.pattern.variants().flat_map(|variant| &variant.places);
    (set.kind, places.map(|places| (places.component.as_str(), places.states.as_slice())).collect())
}
