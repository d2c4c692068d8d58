//! The argument in one instance: from the supposition that a run violates the property to a contradiction.
//!
//! Each sentence stops some steps for good. The reasons that are easiest to follow are tried first; where none
//! applies, cases are told apart.

use itertools::Itertools;

use paramcheck_invariants::direct::live::ranking;
use paramcheck_model::live::Strength;
use paramcheck_nets::instance::net::{Marking, Move, NetTransitionId};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

use super::Sentence;
use super::late::{Instance, Late};

/// An argument is given up beyond so many sentences.
const MAX_SENTENCES: usize = 300;
/// No more steps are named in one sentence.
const MAX_NAMED: usize = 3;

/// The sentences that refute these suppositions, and whether they do.
pub(super) fn refute(
    instance: &Instance<'_>,
    suppositions: Vec<(String, Late)>,
    budget: &Budget,
) -> Result<(Vec<Sentence>, bool), Stop> {
    if suppositions.is_empty() {
        return Ok((vec![Sentence { depth: 0, text: "nobody ever has to wait here".to_owned() }], true));
    }
    let (mut said, mut is_whole) = (Vec::new(), true);
    let mut open = suppositions
        .into_iter()
        .rev()
        .map(|(words, late)| (0, format!("suppose that {words}:"), late))
        .collect_vec();
    while let Some((depth, text, late)) = open.pop() {
        if said.len() >= MAX_SENTENCES {
            return Ok((said, false));
        }
        said.push(Sentence { depth, text });
        let (mut case, depth) = (Case { instance, late }, depth + 1);
        loop {
            budget.check()?;
            if let Some(text) = case.contradiction() {
                said.push(Sentence { depth, text });
                break;
            }
            let Some(text) = case.progress(budget)? else {
                let cases = case.cases();
                is_whole &= !cases.is_empty();
                open.extend(
                    cases.into_iter().rev().map(|(words, late)| (depth, format!("if {words}:"), late)),
                );
                break;
            };
            said.push(Sentence { depth, text });
        }
    }
    Ok((said, is_whole))
}

struct Case<'a> {
    instance: &'a Instance<'a>,
    late: Late,
}

impl<'a> Case<'a> {
    fn moves(&self, id: NetTransitionId) -> &'a [Move] {
        &self.instance.net.transitions()[id].moves
    }

    /// The transitions of at least this strength that have stopped.
    fn stopped(&self, least: Strength) -> Vec<NetTransitionId> {
        let all = self.instance.strengths.enumerate();
        all.filter(|(id, strength)| **strength >= least && self.late.left.binary_search(id).is_err())
            .map(|it| it.0)
            .collect()
    }

    /// The reachable markings in which everybody is where it may still be.
    fn markings(&self) -> Vec<&'a Marking> {
        let fits = |marking: &&Marking| {
            marking.iter().zip(&self.late.states).all(|(state, all)| all.contains(state))
        };
        self.instance.reachable.iter().filter(fits).collect()
    }

    fn contradiction(&self) -> Option<String> {
        let (instance, markings) = (self.instance, self.markings());
        if let Some(&id) = self.late.supposed.iter().find(|id| !self.late.left.contains(id)) {
            return Some(format!("but {} was to go on", instance.step(id)));
        }
        if self.late.left.is_empty() {
            return Some("no step is left, so the run ends".to_owned());
        }
        if markings.is_empty() {
            return Some("but no reachable marking is like that".to_owned());
        }
        let mut fair = self.stopped(Strength::Weak).into_iter();
        let id = fair.find(|&id| markings.iter().all(|marking| instance.net.is_enabled(id, marking)))?;
        Some(format!(
            "but then {} is enabled all the time and never fires, which is not fair",
            instance.step(id)
        ))
    }

    /// Stops the transitions for which `has_stopped`, and says so; `None` if there are none.
    fn stop(&mut self, has_stopped: impl Fn(&Self, NetTransitionId) -> bool) -> Option<String> {
        let stopped: Vec<_>;
        (stopped, self.late.left) = self.late.left.iter().partition(|&&id| has_stopped(self, id));
        let names = stopped.iter().take(MAX_NAMED).map(|&id| self.instance.step(id)).join("; ");
        match stopped.len() {
            0 => None,
            1 => Some(format!("this step stops: {names}")),
            2..=MAX_NAMED => Some(format!("these steps stop: {names}")),
            count => Some(format!("these steps stop: {names}; and {} more", count - MAX_NAMED)),
        }
    }

    /// Draws one more conclusion.
    fn progress(&mut self, budget: &Budget) -> Result<Option<String>, Stop> {
        let is_outside = |case: &Self, id| {
            case.moves(id)
                .iter()
                .any(|one| [one.from, one.to].iter().any(|it| !case.late.states[one.component].contains(it)))
        };
        if let Some(text) =
            self.stop(is_outside).map(|stops| format!("then {stops}")).or_else(|| self.by_strong_fairness())
        {
            return Ok(Some(text));
        }
        Ok(self.by_ranking(budget)?.or_else(|| self.by_markings()))
    }

    /// A stopped step of which all participants but one are ready forever keeps that one away.
    fn by_strong_fairness(&mut self) -> Option<String> {
        let (id, one) = self.stopped(Strength::Strong).into_iter().find_map(|id| {
            let states = |one: &Move| &self.late.states[one.component];
            let one =
                self.moves(id).iter().filter(|one| !states(one).iter().eq([&one.from])).exactly_one().ok()?;
            states(one).contains(&one.from).then_some((id, one))
        })?;
        self.late.states[one.component].remove(&one.from);
        let (who, state) =
            (self.instance.name(one.component), self.instance.either(one.component, [&one.from]));
        Some(format!(
            "{who} keeps out of {state}, or strong fairness would make {} fire",
            self.instance.step(id)
        ))
    }

    fn by_ranking(&mut self, budget: &Budget) -> Result<Option<String>, Stop> {
        let (instance, net) = (self.instance, self.instance.net);
        let Some(weights) = ranking(net, &self.late.left, budget)? else { return Ok(None) };
        let weight = |id, state| i64::from(weights[net.place(id, state).index()]);
        let terms = self.late.states.enumerate().flat_map(|(id, states)| {
            let by_weight = states.iter().into_group_map_by(|&&state| weight(id, state)).into_iter().sorted();
            by_weight.filter(|it| it.0 > 0).map(move |(weight, states)| {
                format!(
                    "{weight} for {} ({}) in {}",
                    instance.name(id),
                    instance.origin(id),
                    instance.either(id, states)
                )
            })
        });
        let terms = terms.format(", plus ").to_string();
        let change = |one: &Move| weight(one.component, one.to) - weight(one.component, one.from);
        let stops = self.stop(|case, id| case.moves(id).iter().map(change).sum::<i64>() < 0);
        Ok(stops.map(|stops| format!("this weight can only fall: {terms}. So {stops}")))
    }

    /// What invariants do in the proof for every size.
    fn by_markings(&mut self) -> Option<String> {
        let (net, markings) = (self.instance.net, self.markings());
        let enabling = |id| markings.iter().filter(move |marking| net.is_enabled(id, marking));
        if let Some(stops) = self.stop(|_, id| enabling(id).next().is_none()) {
            return Some(format!(
                "few reachable markings are left, and they do not enable everything. So {stops}"
            ));
        }
        let strong = self.stopped(Strength::Strong);
        let is_unfair = |marking: &Marking| strong.iter().any(|&id| net.is_enabled(id, marking));
        let stops = self.stop(|_, id| {
            enabling(id).all(|it| is_unfair(it) || is_unfair(&net.transitions()[id].after(it)))
        })?;
        Some(format!("strong fairness rules out the markings that enable a stopped step. So {stops}"))
    }

    /// By where a component ends up; or else by whether a step goes on.
    fn cases(&self) -> Vec<(String, Late)> {
        let Case { instance, late } = self;
        let classes = late.states.enumerate().map(|(id, states)| {
            let classes =
                states.iter().copied().into_group_map_by(|&state| late.reach(instance.net, id, [state]));
            (id, classes.into_values().sorted().collect_vec())
        });
        if let Some((id, classes)) = classes.filter(|it| it.1.len() > 1).min_by_key(|it| it.1.len()) {
            let case = |states: Vec<_>| {
                let words = format!("{} ends up in {}", instance.name(id), instance.either(id, &states));
                (words, late.keeping(id, states.into_iter().collect()))
            };
            return classes.into_iter().map(case).collect();
        }
        let Some(&id) = late.left.iter().find(|id| !late.supposed.contains(id)) else { return Vec::new() };
        let (mut stops, mut goes_on, name) = (late.clone(), late.clone(), instance.step(id));
        stops.left.retain(|&other| other != id);
        goes_on.supposed.push(id);
        vec![(format!("{name} stops"), stops), (format!("{name} goes on"), goes_on)]
    }
}
