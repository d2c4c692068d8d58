//! From chosen families of sets to what is said of them: the reasons of an explanation, in terms of the model.
//!
//! In: the cases that were looked at, and the families chosen for them. Out: a [`Reason`].

use std::collections::BTreeSet;
use std::rc::Rc;

use paramcheck_certificate::data::{Certificate, Proof};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::pairs::view::View;
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::Marking;
use paramcheck_nets::instance::term::print_term;
use paramcheck_text::limits::{Budget, Stop};

use crate::choose::{Case, Choice, Chosen, Excluded, choose};
use crate::goal::{self, Goal};
use crate::grammar::{Dropped, Grammar};
use crate::instances::Instance;
use crate::large::{self, Subject};
use crate::pattern::Weighted;
use crate::sentence::{Sides, Steps};
use crate::{NotExplained, Reason, ShownSet, sentence, starts};

/// What was chosen for a goal, and where.
pub(crate) struct Found {
    pub(crate) grammar: Grammar,
    /// The instances; first the one that sets are shown in.
    pub(crate) cases: Vec<Case>,
    pub(crate) choice: Choice,
    /// Of an instance with too many markings to look at each ([`Writer::large`]): whether what was chosen is enough
    /// there, where that was found out.
    pub(crate) is_enough: Option<bool>,
    /// Positions in [`Writer::checked`] of instances that were added to `cases`.
    pub(crate) added: Vec<usize>,
    /// Positions there of others in which what was chosen excludes the goal.
    pub(crate) covered: Vec<usize>,
}

/// What was chosen for a large instance is held against it so often at most, and what is then open is added.
const MAX_ROUNDS: usize = 12;

/// To the cases that sets are chosen for, no more are added in which these are not enough.
const MAX_ADDED: usize = 4;
/// How much work may be spent on that, in looks at the budget.
const MAX_WIDENING: u64 = 20_000;

/// The steps of no more sets of one instance are looked at.
const MAX_STEPPED: usize = 32;

/// What all proofs of a certificate have in common.
pub(crate) struct Writer<'a> {
    pub(crate) system: &'a System,
    /// The instance that sets are shown in, if it is none of `instances`: one with too many markings to look at
    /// each.
    pub(crate) large: Option<Instance>,
    pub(crate) dropped: Vec<Dropped>,
    /// The exclusive views that the proof at hand uses, and how many are proved together with them.
    pub(crate) pairs: Vec<View>,
    pub(crate) all_pairs: usize,
    pub(crate) instances: Vec<Instance>,
    /// Further instances, against which what is chosen for those is held.
    pub(crate) checked: Vec<Instance>,
    pub(crate) budget: &'a Budget,
}

/// The exclusive views that the proof of the error uses.
pub(crate) fn used_views(system: &System, certificate: &Certificate) -> Option<Vec<View>> {
    let used = certificate.pairs.iter().flat_map(|pairs| &pairs.exclusive).filter(|view| view.used);
    let (mut used, mut table): (Vec<_>, &[_]) = (used.collect(), &[]);
    for case in &certificate.cases {
        table = case.pairs.as_ref().map_or(table, |pairs| &pairs.exclusive);
        for &at in &case.views {
            let view = table.get(at)?;
            if !used.contains(&view) {
                used.push(view);
            }
        }
    }
    used.into_iter().map(|view| View::resolve(system, view)).collect()
}

impl Writer<'_> {
    /// What is needed to exclude the goal, by `proofs`, if the first `gone` interactions never fire. Each proof
    /// comes with the number of these that it assumes.
    pub(crate) fn choice(
        &self,
        goal: Goal<'_>,
        proofs: &[(&Proof, usize)],
        gone: usize,
    ) -> Result<Found, NotExplained> {
        let (system, budget) = (self.system, self.budget);
        let (dropped, pairs) = (&self.dropped[..gone], &self.pairs);
        let mut grammar = Grammar::empty(system);
        for &(proof, assumed) in proofs {
            let dropped = dropped.get(..assumed).ok_or(NotExplained::Foreign)?;
            grammar.append(Grammar::new(system, proof, dropped, budget)?);
        }
        let mut cases = goal::cases(system, &self.instances, goal, budget)?;
        grammar.add_symmetric_groups(system, dropped, &cases, budget)?;
        let Some((tree, net)) = &self.large else {
            let choice = choose(system, &grammar, &cases, &self.others(&cases, gone), budget)?;
            let found =
                Found { grammar, cases, choice, is_enough: None, added: Vec::new(), covered: Vec::new() };
            return self.widened(found, goal, gone);
        };
        let others: Vec<_> = (dropped.iter().map(|one| large::enabling(net, one)))
            .chain(pairs.iter().map(|pair| large::occurrences(system, tree, net, pair)))
            .collect();
        let subject = Subject { system, grammar: &grammar, tree, net, others: &others, budget };
        let found = match subject.markings(goal) {
            Err(NotExplained::Stopped(stop)) => return Err(NotExplained::Stopped(stop)),
            found => found.unwrap_or_default(),
        };
        let can_search = found.is_some();
        cases.insert(0, Case { tree: tree.clone(), net: net.clone(), errors: found.unwrap_or_default() });
        let mut round = 0;
        let (choice, is_enough) = loop {
            let choice = choose(system, &grammar, &cases, &self.others(&cases, gone), budget)?;
            if !can_search {
                break (choice, None);
            }
            round += 1;
            match subject.left_open(goal, &choice.families, &choice.reasons) {
                Ok(open) if open.is_empty() => break (choice, Some(true)),
                Ok(open) => {
                    let known = &mut cases[0].errors;
                    // What nothing excludes even now stays open.
                    if round >= MAX_ROUNDS || open.iter().any(|marking| known.contains(marking)) {
                        break (choice, Some(false));
                    }
                    known.extend(open);
                }
                Err(NotExplained::Stopped(stop)) => return Err(NotExplained::Stopped(stop)),
                Err(_) => break (choice, None),
            }
        };
        Ok(Found { grammar, cases, choice, is_enough, added: Vec::new(), covered: Vec::new() })
    }

    /// What was found, held against further instances; one in which it is not enough is added to the cases, and it
    /// is chosen again. What that would cost beyond [`MAX_WIDENING`] is left.
    fn widened(&self, mut found: Found, goal: Goal<'_>, gone: usize) -> Result<Found, NotExplained> {
        let budget = self.budget.with_work(MAX_WIDENING);
        if matches!(goal, Goal::Anything) {
            return Ok(found);
        }
        loop {
            match self.held_against_others(&mut found, goal, gone, &budget) {
                Ok(None) | Err(NotExplained::Stopped(Stop::Work) | NotExplained::TooLarge) => {
                    return Ok(found);
                }
                Err(reason) => return Err(reason),
                Ok(Some(_)) if found.added.len() >= MAX_ADDED => return Ok(found),
                Ok(Some((at, case))) => {
                    let mut cases = found.cases.clone();
                    cases.push(case);
                    let others = self.others(&cases, gone);
                    let choice = match choose(self.system, &found.grammar, &cases, &others, &budget) {
                        Ok(choice) => choice,
                        Err(NotExplained::Stopped(Stop::Work)) => return Ok(found),
                        Err(reason) => return Err(reason),
                    };
                    // What nothing excludes stays as it was.
                    if choice.open > found.choice.open {
                        return Ok(found);
                    }
                    (found.cases, found.choice) = (cases, choice);
                    found.added.push(at);
                }
            }
        }
    }

    /// The first of the further instances in which what was chosen is not enough; those before it are covered.
    fn held_against_others(
        &self,
        found: &mut Found,
        goal: Goal<'_>,
        gone: usize,
        budget: &Budget,
    ) -> Result<Option<(usize, Case)>, NotExplained> {
        found.covered.clear();
        for (at, instance) in self.checked.iter().enumerate() {
            if found.added.contains(&at) {
                continue;
            }
            let cases = goal::cases(self.system, std::slice::from_ref(instance), goal, budget)?;
            let others = self.others(&cases, gone);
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

    /// Per reason that is no set, per case and marking, whether it excludes it.
    fn others(&self, cases: &[Case], gone: usize) -> Vec<Excluded> {
        let (dropped, pairs) = (&self.dropped[..gone], &self.pairs);
        let per_marking = |holds: &dyn Fn(&Case, &Marking) -> bool| -> Excluded {
            let of_case = |case: &Case| case.errors.iter().map(|marking| holds(case, marking)).collect();
            cases.iter().map(of_case).collect()
        };
        let enabled =
            dropped.iter().map(|one| per_marking(&|case, marking| goal::enables(&case.net, marking, one)));
        let excluded = pairs.iter().map(|pair| {
            let of_case = |case: &Case| {
                let all = large::occurrences(self.system, &case.tree, &case.net, pair);
                case.errors.iter().map(|marking| large::is_any_marked(&all, marking)).collect()
            };
            cases.iter().map(of_case).collect()
        });
        enabled.chain(excluded).collect()
    }

    /// Why no marking of the goal is reached, by what was chosen.
    pub(crate) fn reason(&self, goal: Goal<'_>, found: Found, gone: usize) -> Result<Reason, NotExplained> {
        let Found { grammar, cases, choice, is_enough, .. } = found;
        let (dropped, pairs) = (&self.dropped[..gone], &self.pairs);
        let first = cases.first().ok_or(NotExplained::TooLarge)?;
        let sets = self.sets(&Rc::new(grammar), &cases, choice.families);
        let (mut enabled, mut exclusive) = (Vec::new(), Vec::new());
        for reason in choice.reasons {
            match reason.checked_sub(dropped.len()) {
                None => enabled.push(reason),
                Some(pair) => exclusive
                    .extend(pairs.get(pair).map(|pair| sentence::view(self.system, pair, self.all_pairs))),
            }
        }
        let mut reason = Reason {
            sets,
            exclusive,
            enabled,
            is_enough,
            open: if matches!(goal, Goal::Anything) { 0 } else { choice.open },
            contradiction: Vec::new(),
        };
        let term = print_term(self.system, &first.tree);
        reason.contradiction = match self.large {
            Some(_) => {
                let sizes = self.instances.iter().map(|(tree, _)| tree.size()).max();
                vec![sentence::in_large(&term, goal, is_enough, sizes)]
            }
            None => sentence::contradiction(&reason, (&term, first), goal),
        };
        Ok(reason)
    }

    /// The families in terms of the model, spelled out in the first case; those that are alike once, by the one with
    /// most sets there.
    fn sets(&self, grammar: &Rc<Grammar>, cases: &[Case], families: Vec<Chosen>) -> Vec<ShownSet> {
        let mut groups: Vec<Vec<ShownSet>> = Vec::new();
        for set in families.into_iter().map(|chosen| self.set(grammar, cases, chosen)) {
            match groups.iter_mut().find(|group| likeness(&group[0]) == likeness(&set)) {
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
        // First what the instance needs.
        merged.sort_by_key(|set| set.elsewhere.is_some());
        merged
    }

    /// The term of the smallest case in which one of these excludes an error marking, unless they do in the first.
    fn elsewhere(&self, cases: &[Case], group: &[ShownSet]) -> Option<String> {
        let excludes = |at: &usize| group.iter().any(|set| set.chosen.excludes_some(*at));
        let smallest =
            (0..cases.len()).filter(excludes).min_by_key(|at| cases[*at].net.components().len())?;
        (!excludes(&0)).then(|| print_term(self.system, &cases[smallest].tree))
    }

    fn set(&self, grammar: &Rc<Grammar>, cases: &[Case], chosen: Chosen) -> ShownSet {
        let (system, family) = (self.system, &chosen.family);
        let kind = grammar.shapes[family.root].kind;
        let pattern = chosen.pattern.clone();
        let productions = family.productions.iter().map(|id| &grammar.productions[*id]);
        let is_constant = productions.clone().all(|one| one.is_constant);
        let needs: BTreeSet<usize> = productions.flat_map(|one| one.needs.iter().copied()).collect();
        let starts = starts::starts(grammar, family);
        let scope = sentence::Scope {
            is_everywhere: !chosen.is_part
                && starts::is_everywhere(system, grammar, family)
                && pattern.is_single(),
            start: starts.filter(|all| all.len() == 1).and_then(|all| all.into_iter().next()),
        };
        let sides = Sides::of(&pattern);
        // Remainders may change either way.
        let is_exact = family.is_exact(grammar) || matches!(kind, InvariantKind::Modulo(_));
        let words = sentence::words(system, &pattern, scope.is_everywhere, kind.is_weighted());
        let symmetric_group = grammar.symmetric_groups.iter().find(|(_, of)| of == family);
        let set = ShownSet {
            kind,
            summary: sentence::summary(&pattern, (kind, &scope, is_constant), &words),
            is_exact: family.is_exact(grammar),
            says: sentence::says(kind, &scope, is_constant, sides),
            because: sentence::because(kind, is_constant, sides, needs.len()),
            steps: if kind.is_weighted() {
                self.steps(cases, &chosen, &needs, (sides, is_exact))
            } else {
                Vec::new()
            },
            places: words.places,
            nodes: words.nodes,
            pattern,
            elsewhere: None,
            alike: Vec::new(),
            needs,
            grammar: Rc::clone(grammar),
            chosen,
        };
        match symmetric_group {
            Some((symmetric_group, _)) => sentence::as_symmetric_group(system, symmetric_group, &scope, set),
            None => set,
        }
    }

    /// Which steps change a sum, in all cases; those of `needs` never happen.
    fn steps(
        &self,
        cases: &[Case],
        chosen: &Chosen,
        needs: &BTreeSet<usize>,
        (sides, is_exact): (Sides, bool),
    ) -> Vec<String> {
        let dropped: Vec<&Dropped> = needs.iter().filter_map(|one| self.dropped.get(*one)).collect();
        let mut steps = Steps::default();
        for (case, sets) in cases.iter().zip(&chosen.sets) {
            for set in sets.iter().take(MAX_STEPPED) {
                let happens =
                    |one: &_| !dropped.iter().any(|dropped| goal::is_dropped(&case.net, one, dropped));
                steps.add(self.system, &case.net, set, happens);
            }
        }
        steps.lines(sides, is_exact)
    }
}

/// What families that differ only in where they lie have in common: their kind, and what their sets consist of.
fn likeness(set: &ShownSet) -> (InvariantKind, BTreeSet<(&str, &[Weighted])>) {
    let places = set.pattern.ways().flat_map(|way| &way.places);
    (set.kind, places.map(|one| (one.component.as_str(), one.states.as_slice())).collect())
}
