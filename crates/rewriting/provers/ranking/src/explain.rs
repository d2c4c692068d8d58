//! Puts an argument into words. [`gap`] does so for the reason why there is none.

pub mod gap;

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::ranking::{Argument, Assumed, EventualClaim, Measure, Rank, Set};
use paramcheck_rewriting_protocol::print::expression::name;
use paramcheck_rewriting_protocol::temporal::Continuation;
use paramcheck_rewriting_translation::monitor::Case;
use paramcheck_rewriting_translation::monitor::{FairAction, LivenessLemma, Monitor};

use crate::candidates::{ALL, direction};

/// An argument that may have any value.
const ANY: &str = "_";

/// Joins words by commas, and the last two by a conjunction.
fn listed(words: impl Iterator<Item = String>, conjunction: &str) -> String {
    match &words.unique().collect_vec()[..] {
        [first @ .., last] if !first.is_empty() => format!("{} {conjunction} {last}", first.join(", ")),
        few => few.concat(),
    }
}

fn tuple(monitor: &Monitor, set: &Set) -> String {
    set.names[monitor.waiters().len()..].join(", ")
}

/// Returns the waiter that each of `components` equals, or `_`, if `condition` consists only of such equations.
fn solved(condition: &str, waiters: &[String], components: &[String]) -> Option<Vec<String>> {
    let mut arguments = vec![ANY.to_owned(); components.len()];
    for equation in condition.split(" & ") {
        let (component, waiter) = equation.split_once(" == ")?;
        let position = components.iter().position(|name| name == component)?;
        if arguments[position] != ANY {
            return None;
        }
        arguments[position].clone_from(waiters.iter().find(|name| *name == waiter)?);
    }
    Some(arguments)
}

/// Names an action with its `components`: as a call like `send(x, _)`, unless it is a transition or a union.
fn applied(monitor: &Monitor, fair: &FairAction, components: &[String]) -> String {
    let members = &fair.members;
    if components.is_empty() {
        return monitor.action_name(members);
    }
    let action = &monitor.protocol.actions[members[0]];
    let positions = action
        .parameters
        .iter()
        .positions(|parameter| fair.division.includes(&monitor.protocol, &parameter.ty))
        .collect_vec();
    if members.len() > 1 || action.arrow.is_some() || positions.len() != components.len() {
        return format!("{} of `{}`", monitor.action_name(members), components.join(", "));
    }

    let mut arguments = monitor.protocol.fixed_arguments(members[0]);
    for (position, component) in positions.into_iter().zip(components) {
        arguments[position].clone_from(component);
    }
    let written = monitor.protocol.written_arguments(members[0], arguments);
    format!("`{}({})`", action.name, written.iter().map(|(_, text)| text).join(", "))
}

/// Names the waits of a liveness lemma for the members of a set.
fn wait_of(monitor: &Monitor, lemma: &LivenessLemma, set: &Set) -> String {
    let [subject, member] = [0, monitor.waiters().len()].map(|number| name(&monitor.protocol, number));
    let side = lemma
        .is_left
        .map(|is_left| format!("{member} {} of {subject}", if is_left { "left" } else { "right" }));
    let condition = side.iter().chain([&set.condition]).filter(|part| *part != ALL).join(" & ");

    let wait = format!("a wait of `{}`", lemma.name);
    match tuple(monitor, set) {
        _ if condition.is_empty() => wait,
        tuple if tuple.is_empty() => format!("{wait} with `{condition}`"),
        tuple => format!("{wait} for `{tuple}: {condition}`"),
    }
}

/// Names an action with the components for which it is helpful.
fn restricted(monitor: &Monitor, action: usize, set: &Set) -> String {
    if let Some(lemma) = &monitor.actions[action].lemma {
        return wait_of(monitor, lemma, set);
    }

    let fair = &monitor.actions[action];
    if set.condition == ALL {
        return monitor.action_name(&fair.members);
    }

    let names = (0..set.names.len()).map(|number| name(&monitor.protocol, number)).collect_vec();
    let (waiters, components) = names.split_at(monitor.waiters().len());
    match solved(&set.condition, waiters, components) {
        Some(arguments) => applied(monitor, fair, &arguments),
        None => format!("{} with `{}`", applied(monitor, fair, components), set.condition),
    }
}

/// Says that no step raises a rank.
fn monotone(monitor: &Monitor, Rank { set, measure }: &Rank) -> String {
    let name = set_name(monitor, set);
    match measure {
        _ if tuple(monitor, set).is_empty() => {
            format!("{name} can only become {}", *measure == Measure::Complement)
        }
        Measure::Members => format!("{name} can only shrink"),
        Measure::Complement => format!("{name} can only grow"),
        Measure::Size => format!("the size of {name} can only fall"),
    }
}

/// Names the value of a rank for one owner. A set settles when its complement does.
fn owned_rank(monitor: &Monitor, Rank { set, measure }: &Rank) -> String {
    let first = monitor.waiters().len() + 1;
    let members = &set.names[first..];
    let number = set.condition.strip_prefix(&format!("{} < ", name(&monitor.protocol, first)));
    match number.filter(|number| members.len() == 1 && !number.contains(' ')) {
        Some(number) => format!("`{number}`"),
        None if members.is_empty() => format!("`{}`", set.condition),
        None if *measure == Measure::Size => format!("`count({}: {})`", members.join(", "), set.condition),
        None => format!("the set `{}: {}`", members.join(", "), set.condition),
    }
}

fn statement(monitor: &Monitor, claim: &EventualClaim) -> String {
    match claim {
        EventualClaim::Stops(step) => format!("{} stops firing", monitor.step_name(*step)),
        EventualClaim::Settles { ranks, order: None } => {
            ranks.iter().map(|rank| monotone(monitor, rank)).join(", then ")
        }
        EventualClaim::Settles { ranks, order: Some(order) } => {
            let names = ranks.iter().map(|rank| owned_rank(monitor, rank)).join(", then ");
            let verb = if ranks.len() == 1 { " settles" } else { ", settle" };
            let owner = &order.names[monitor.waiters().len()];
            format!("{names}{verb} for each `{owner}`, {}", direction(monitor, order))
        }
        EventualClaim::Disabled { action, set, .. } if monitor.actions[*action].lemma.is_some() => {
            format!("{} cannot begin", restricted(monitor, *action, set))
        }
        EventualClaim::Disabled { action, set, .. } => {
            format!("{} stays disabled", restricted(monitor, *action, set))
        }
    }
}

fn helpful(monitor: &Monitor, argument: &Argument) -> String {
    let actions = argument.helpful.iter().filter_map(|lemma| match &argument.lemmas[*lemma].claim {
        EventualClaim::Disabled { action, set, .. } => Some(restricted(monitor, *action, set)),
        _ => None,
    });
    listed(actions, "or")
}

/// Returns the lines of a proof.
pub fn argument(monitor: &Monitor, argument: &Argument) -> Vec<String> {
    let Some(restriction) = restriction(monitor) else { return by_contradiction(monitor, argument) };
    let reasons = by_termination(monitor, argument).unwrap_or_else(|| by_contradiction(monitor, argument));
    [vec![restriction], reasons].concat()
}

/// Returns the words that follow a waiting component if the monitor is about only some of its waits, as in
/// ` with its initial values`.
pub fn circumstances(monitor: &Monitor) -> String {
    let values = match monitor.case {
        Some(Case::Idle) => " with its initial values",
        Some(Case::Busy) => " with other than its initial values",
        None => "",
    };
    let steps = match monitor.continuation {
        Continuation::WithoutUnfair => " outside its initial states, where no `unfair` step counts",
        Continuation::Any => "",
    };
    let conjunction = if values.is_empty() || steps.is_empty() { "" } else { " and" };
    format!("{values}{conjunction}{steps}")
}

/// Says which steps a proof keeps, if it drops any.
fn restriction(monitor: &Monitor) -> Option<String> {
    if monitor.dropped.is_empty() || monitor.kept_steps().next().is_none() {
        return None;
    }
    let kept = listed(monitor.kept_steps().map(|step| monitor.step_name(step)), "and");
    Some(format!("From any reachable state, let only {kept} fire."))
}

/// Returns the sentences of a proof, if it shows that all steps stop, and that the goal holds then.
fn by_termination(monitor: &Monitor, argument: &Argument) -> Option<Vec<String>> {
    let mut ranks = Vec::new();
    for lemma in &argument.lemmas {
        match &lemma.claim {
            EventualClaim::Disabled { by: Assumed::Progress, .. } => continue,
            _ if lemma.unconditional.len() < monitor.kept_steps().count() => return None,
            EventualClaim::Stops(_) => {}
            EventualClaim::Settles { .. } => ranks.push(format!("- {}", statement(monitor, &lemma.claim))),
            EventualClaim::Disabled { .. } => return None,
        }
    }
    if ranks.is_empty() {
        return None;
    }

    let reason =
        "That can happen only finitely often, since each of these holds once the earlier ones have settled:";
    let conclusion =
        "Once none of these steps is enabled, the goal holds, as an invariant of all steps shows.";
    Some([vec![reason.to_owned()], ranks, vec![conclusion.to_owned()]].concat())
}

/// Returns the numbered lemmas of a proof, and its conclusion.
fn by_contradiction(monitor: &Monitor, argument: &Argument) -> Vec<String> {
    let waiters = (0..monitor.waiters().len()).map(|number| format!("`{}`", name(&monitor.protocol, number)));
    let supposition = match listed(waiters, "and") {
        _ if monitor.is_termination => "a fair run is infinite".to_owned(),
        waiters if waiters.is_empty() => "the wait never ends".to_owned(),
        waiters => format!("the wait of {waiters} never ends"),
    };

    let mut lines = Vec::new();
    if !argument.lemmas.is_empty() {
        lines.push(format!("Suppose that {supposition}. Then from some point on:"));
    }
    for (position, lemma) in argument.lemmas.iter().enumerate() {
        let consequence = match lemma.claim {
            EventualClaim::Stops(_) | EventualClaim::Settles { order: Some(_), .. } => "",
            EventualClaim::Settles { ref ranks, .. }
                if ranks.iter().any(|rank| rank.measure == Measure::Size) =>
            {
                ", so that size stops changing"
            }
            EventualClaim::Settles { .. } => ", so it stops changing",
            EventualClaim::Disabled { action, .. } if let Some(lemma) = &monitor.actions[action].lemma => {
                if lemma.is_left.is_some() {
                    ", since it would never end, contrary to the induction hypothesis"
                } else {
                    ", since it would never end"
                }
            }
            EventualClaim::Disabled { by: Assumed::Progress, .. } => ", since the run has ended",
            EventualClaim::Disabled { by: Assumed::Weak, .. } => ", or weak fairness would make it fire",
            EventualClaim::Disabled { by: Assumed::Strong, .. } => ", or strong fairness would make it fire",
        };

        let premises = lemma.premises.iter().map(|premise| premise.lemma + 1).sorted().dedup().join(", ");
        let reference = if premises.is_empty() { premises } else { format!(" (by {premises})") };
        lines.push(format!(
            "{}. {}{consequence}{reference}.",
            position + 1,
            statement(monitor, &lemma.claim)
        ));
    }

    lines.push(match helpful(monitor, argument) {
        _ if monitor.is_termination => "So no step fires forever.".to_owned(),
        actions if actions.is_empty() && monitor.is_possibility && lines.is_empty() => {
            "The goal holds in every reachable state.".to_owned()
        }
        actions if actions.is_empty() => "No wait lasts beyond the state in which it begins.".to_owned(),
        actions => format!("But in every state of the wait, {actions} is enabled."),
    });
    lines
}

fn set_name(monitor: &Monitor, set: &Set) -> String {
    match tuple(monitor, set) {
        tuple if tuple.is_empty() => format!("`{}`", set.condition),
        tuple => format!("the set `{tuple}: {}`", set.condition),
    }
}

/// Returns the name of the subject at this position.
pub fn subject(monitor: &Monitor, position: usize) -> String {
    if position < monitor.waiters().len() {
        name(&monitor.protocol, position)
    } else {
        monitor.subjects()[position].name.clone()
    }
}
