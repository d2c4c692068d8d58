//! The argument for one instance, which derives a contradiction from a run that violates the property.
//!
//! Each sentence shows that some steps eventually stop firing. The simplest reasons are tried first. If none
//! applies, the argument splits into cases.

use std::collections::HashSet;

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{Marking, Move, NetTransitionId};
use paramcheck_rewriting_model::live::Strength;
use paramcheck_text::limits::{Budget, Stop};

use super::Sentence;
use super::suffix::{Instance, Suffix};

/// The maximum number of sentences, after which no further case is started.
const MAX_SENTENCES: usize = 300;
/// The maximum number of steps that one sentence names.
const MAX_NAMED: usize = 2;

/// Returns sentences that refute the assumptions, and whether the refutation is complete.
pub(super) fn refute(
    instance: &Instance<'_>,
    assumptions: Vec<(String, Suffix)>,
    budget: &Budget,
) -> Result<(Vec<Sentence>, bool), Stop> {
    if assumptions.is_empty() {
        return Ok((
            vec![Sentence { depth: 0, text: "no component ever has to wait in this instance".to_owned() }],
            true,
        ));
    }
    let mut sentences = Vec::new();
    let mut is_whole = true;
    let mut open = assumptions
        .into_iter()
        .rev()
        .map(|(words, suffix)| (0, format!("suppose that {words}:"), suffix))
        .collect_vec();
    while let Some((depth, text, suffix)) = open.pop() {
        if sentences.len() >= MAX_SENTENCES {
            return Ok((sentences, false));
        }
        sentences.push(Sentence { depth, text });
        let mut case = Case { instance, suffix };
        let depth = depth + 1;
        loop {
            budget.check()?;
            if let Some(text) = case.contradiction() {
                sentences.push(Sentence { depth, text });
                break;
            }
            let Some(text) = case.progress() else {
                let cases = case.cases();
                is_whole &= !cases.is_empty();
                open.extend(
                    cases.into_iter().rev().map(|(words, suffix)| (depth, format!("if {words}:"), suffix)),
                );
                break;
            };
            sentences.push(Sentence { depth, text });
        }
    }
    Ok((sentences, is_whole))
}

struct Case<'a> {
    instance: &'a Instance<'a>,
    suffix: Suffix,
}

impl<'a> Case<'a> {
    fn moves(&self, id: NetTransitionId) -> &'a [Move] {
        &self.instance.net.transitions()[id].moves
    }

    /// The transitions of the stopped actions whose fairness is at least `least`.
    fn stopped(&self, least: Strength) -> Vec<NetTransitionId> {
        let actions = &self.instance.actions;
        let firing: HashSet<_> = self.suffix.left.iter().map(|id| &actions[*id]).collect();
        actions
            .indices()
            .filter(|id| actions[*id].strength >= least && !firing.contains(&actions[*id]))
            .filter(|id| self.instance.is_certain(*id))
            .collect()
    }

    /// The reachable markings in which every component is in one of its remaining states.
    fn markings(&self) -> Vec<&'a Marking> {
        let fits = |marking: &&Marking| {
            marking.iter().zip(&self.suffix.states).all(|(state, all)| all.contains(state))
                && !self.instance.is_forbidden(marking)
        };
        self.instance.reachable.iter().filter(fits).collect()
    }

    fn contradiction(&self) -> Option<String> {
        let instance = self.instance;
        let markings = self.markings();
        if let Some(&id) = self.suffix.recurring.iter().find(|id| !self.suffix.left.contains(id)) {
            return Some(format!("but {} was assumed to keep firing", instance.step(id)));
        }
        if self.suffix.left.is_empty() {
            return Some("no step remains, so the run cannot be infinite".to_owned());
        }
        if markings.is_empty() {
            return Some("but no reachable state satisfies these conditions".to_owned());
        }
        let actions = self.stopped(Strength::Weak).into_iter().into_group_map_by(|id| &instance.actions[*id]);
        let id = actions.into_values().sorted().find_map(|steps| {
            let enabled =
                |marking: &&Marking| steps.iter().copied().find(|id| instance.net.is_enabled(*id, marking));
            markings.iter().map(enabled).min()?
        })?;
        Some(format!("but then the action of {} is always enabled and never fires", instance.step(id)))
    }

    /// Stops the transitions that satisfy `has_stopped`, and returns a phrase that names them, if there are
    /// any.
    fn stop(&mut self, has_stopped: impl Fn(&Self, NetTransitionId) -> bool) -> Option<String> {
        let stopped: Vec<_>;
        (stopped, self.suffix.left) = self.suffix.left.iter().partition(|&&id| has_stopped(self, id));
        let names = stopped.iter().take(MAX_NAMED).map(|&id| self.instance.step(id)).join("; ");
        match stopped.len() {
            0 => None,
            1 => Some(format!("this step stops firing: {names}")),
            2..=MAX_NAMED => Some(format!("these steps stop firing: {names}")),
            count => Some(format!("these steps stop firing: {names}; and {} more", count - MAX_NAMED)),
        }
    }

    /// Draws one more conclusion.
    fn progress(&mut self) -> Option<String> {
        let is_outside = |case: &Self, id| {
            case.moves(id).iter().any(|step| {
                [step.from, step.to].iter().any(|state| !case.suffix.states[step.component].contains(state))
            })
        };
        let is_final = |case: &Self, id| {
            let returns = |step: &Move| {
                case.suffix.reach(case.instance.net, step.component, [step.to]).contains(&step.from)
            };
            !case.moves(id).iter().all(returns)
        };
        self.stop(is_outside)
            .map(|stops| format!("then {stops}"))
            .or_else(|| self.by_strong_fairness())
            .or_else(|| self.stop(is_final).map(|stops| format!("a participant cannot return, so {stops}")))
            .or_else(|| self.by_markings())
    }

    /// Applies strong fairness to a stopped step. If all its participants but one are ready forever, the last
    /// one must avoid its source state.
    fn by_strong_fairness(&mut self) -> Option<String> {
        let (id, step) = self.stopped(Strength::Strong).into_iter().find_map(|id| {
            let states = |step: &Move| &self.suffix.states[step.component];
            let step = self
                .moves(id)
                .iter()
                .filter(|step| !states(step).iter().eq([&step.from]))
                .exactly_one()
                .ok()?;
            states(step).contains(&step.from).then_some((id, step))
        })?;
        self.suffix.states[step.component].remove(&step.from);
        let name = self.instance.name(step.component);
        let state = self.instance.either(step.component, [&step.from]);
        Some(format!(
            "{name} eventually avoids {state}, or else strong fairness would make {} fire",
            self.instance.step(id)
        ))
    }

    /// Reasons about the reachable markings. The proof for all sizes uses invariants instead.
    fn by_markings(&mut self) -> Option<String> {
        let net = self.instance.net;
        let markings = self.markings();
        let enabling = |id| markings.iter().filter(move |marking| net.is_enabled(id, marking));
        if let Some(stops) = self.stop(|_, id| enabling(id).next().is_none()) {
            return Some(format!("no remaining reachable state enables them, so {stops}"));
        }
        let strong = self.stopped(Strength::Strong);
        let is_unfair = |marking: &Marking| strong.iter().any(|&id| net.is_enabled(id, marking));
        let stops = self.stop(|_, id| {
            enabling(id).all(|action| is_unfair(action) || is_unfair(&net.transitions()[id].after(action)))
        })?;
        Some(format!("they would enable an idle, strongly fair action, so {stops}"))
    }

    /// Splits by the strongly connected states in which a component ends up, or else by whether a step keeps
    /// firing.
    fn cases(&self) -> Vec<(String, Suffix)> {
        let Case { instance, suffix } = self;
        let classes = suffix.states.enumerate().map(|(id, states)| {
            let classes =
                states.iter().copied().into_group_map_by(|&state| suffix.reach(instance.net, id, [state]));
            (id, classes.into_values().sorted().collect_vec())
        });
        if let Some((id, classes)) =
            classes.filter(|entry| entry.1.len() > 1).min_by_key(|entry| entry.1.len())
        {
            let case = |states: Vec<_>| {
                let words = format!("{} ends up in {}", instance.name(id), instance.either(id, &states));
                (words, suffix.keeping(id, states.into_iter().collect()))
            };
            return classes.into_iter().map(case).collect();
        }
        let Some(&id) = suffix.left.iter().find(|id| !suffix.recurring.contains(id)) else {
            return Vec::new();
        };
        let mut stops = suffix.clone();
        let mut continues = suffix.clone();
        let name = instance.step(id);
        stops.left.retain(|&other| other != id);
        continues.recurring.push(id);
        vec![(format!("{name} stops firing"), stops), (format!("{name} keeps firing"), continues)]
    }
}
