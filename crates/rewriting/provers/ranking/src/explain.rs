//! Puts an argument, or the reason why there is none, into words.

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::ranking::{Argument, Assumed, EventualClaim, Measure, Rank, Set};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::model::{ActionId, Topology};
use paramcheck_rewriting_protocol::print::expression::name;
use paramcheck_rewriting_translation::monitor::{LivenessLemma, Monitor};

use crate::Gap;
use crate::candidates::{ALL, direction};
use crate::examples::{Examples, Role};

/// The maximum number of ranks that are listed for an incomplete argument.
const MAX_LISTED: usize = 5;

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
fn applied(monitor: &Monitor, members: &[ActionId], components: &[String]) -> String {
    if components.is_empty() {
        return monitor.action_name(members);
    }
    let action = &monitor.protocol.actions[members[0]];
    let positions = action
        .parameters
        .iter()
        .positions(|parameter| monitor.protocol.is_actor(&parameter.ty))
        .collect_vec();
    if members.len() > 1 || action.arrow.is_some() || positions.len() != components.len() {
        return format!("{} of `{}`", monitor.action_name(members), components.join(", "));
    }

    let mut arguments = vec![ANY.to_owned(); action.parameters.len()];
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

    let members = &monitor.actions[action].members;
    if set.condition == ALL {
        return monitor.action_name(members);
    }

    let names = (0..set.names.len()).map(|number| name(&monitor.protocol, number)).collect_vec();
    let (waiters, components) = names.split_at(monitor.waiters().len());
    match solved(&set.condition, waiters, components) {
        Some(arguments) => applied(monitor, members, &arguments),
        None => format!("{} with `{}`", applied(monitor, members, components), set.condition),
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

/// Says which part of a proof is missing.
pub fn gap(monitor: &Monitor, gap: &Gap) -> String {
    match gap {
        Gap::Cycle(steps, _) => {
            let steps = listed(steps.iter().map(|step| monitor.step_name(*step)), "and");
            format!("{steps} may repeat forever, since no ranking was found that bounds this cycle")
        }
        Gap::Blocked(_) if !monitor.dropped.is_empty() => {
            "from some state, no path to the goal was found".to_owned()
        }
        Gap::Blocked(_) => {
            let steps = listed(monitor.kept_steps().map(|step| monitor.step_name(step)), "and");
            format!("a wait may never end, because {steps} may be disabled or unfair")
        }
        Gap::Lemma(argument, position) => format!(
            "it was not proved that late in a wait, {}",
            statement(monitor, &argument.lemmas[*position].claim)
        ),
        Gap::Enabledness(argument) if argument.helpful.is_empty() => {
            "no wait was seen in small instances, but it was not proved that there is none".to_owned()
        }
        Gap::Enabledness(argument) => format!(
            "a wait may block: it was not proved that {} is enabled throughout",
            helpful(monitor, argument)
        ),
        Gap::Unsupported(reason) => format!("the lemmas of a ranking cannot be proved, because {reason}"),
        Gap::Stopped(stop) => format!("the search for a ranking was stopped: {stop}"),
    }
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

/// Returns a few lines on the argument that has a gap, and on the hints that were of no use.
pub fn outline(monitor: &Monitor, gap: &Gap, examples: &Examples) -> Vec<String> {
    let mut lines = Vec::new();
    if let Gap::Lemma(argument, _) | Gap::Enabledness(argument) = gap {
        for (position, lemma) in argument.lemmas.iter().enumerate() {
            if matches!(gap, Gap::Lemma(_, open) if *open == position) {
                lines.push(format!("  {}  (open)", statement(monitor, &lemma.claim)));
            } else if matches!(lemma.claim, EventualClaim::Settles { .. }) && lines.len() < MAX_LISTED {
                lines.push(format!("  {}", statement(monitor, &lemma.claim)));
            }
        }

        if !lines.is_empty() {
            lines.insert(0, "the argument, in short, is that late in a wait:".to_owned());
            let mark = if matches!(gap, Gap::Enabledness(_)) { "  (open)" } else { "" };
            let helpful = Some(helpful(monitor, argument)).filter(|actions| !actions.is_empty());
            lines.extend(helpful.map(|actions| format!("  {actions} is always enabled{mark}")));
        }
    }

    for set in &examples.unchanged {
        lines.push(format!("no remaining step changes {}", set_name(monitor, set)));
    }
    for set in &examples.infinite {
        lines.push(format!(
            "{} was ignored, since it may be infinite; limit each number by a stored one, as in `k < #log`",
            set_name(monitor, set)
        ));
    }
    lines
}

/// Returns the whole argument that has a gap, or else the lemmas that the search has found.
pub fn progress(monitor: &Monitor, gap: &Gap, examples: &Examples) -> Vec<String> {
    let (heading, mut lines) = match gap {
        Gap::Lemma(attempt, _) | Gap::Enabledness(attempt) => ("not proved:", argument(monitor, attempt)),
        _ => {
            let lemmas = examples.lemmas.iter().map(|claim| statement(monitor, claim));
            ("small instances suggest that late in a wait:", lemmas.collect())
        }
    };
    if !lines.is_empty() {
        lines.insert(0, heading.to_owned());
    }
    lines
}

/// Says what an example shows.
pub fn role(monitor: &Monitor, role: &Role) -> String {
    match role {
        Role::Repeats(step) => format!("no ranking decreases with {}", monitor.step_name(*step)),
        Role::Adds(set) if tuple(monitor, set).is_empty() => format!("`{}` becomes true", set.condition),
        Role::Removes(set) if tuple(monitor, set).is_empty() => format!("`{}` becomes false", set.condition),
        Role::Adds(set) => format!("{} grows", set_name(monitor, set)),
        Role::Removes(set) => format!("{} shrinks", set_name(monitor, set)),
        Role::Violates(claim) => format!("a step violates the lemma that {}", statement(monitor, claim)),
        Role::NotPreserved(name) => format!("the proof relies on `{name}`, which a step violates"),
        Role::Blocks(_) => "no helpful action is known to be enabled".to_owned(),
    }
}

/// Returns the next step toward a proof of `property`, if there is one.
pub fn advice(monitor: &Monitor, property: &str, gap: &Gap, examples: &Examples) -> Option<&'static str> {
    let protocol = &monitor.protocol;
    let is_ring =
        protocol.architecture.links.indices().any(|link| protocol.topology_of(link) == Some(Topology::Ring));
    let has_induction = !monitor.waiters().is_empty()
        && protocol
            .hints
            .get(property)
            .is_some_and(|hints| hints.lemmas.iter().any(|lemma| lemma == property));

    Some(match (gap, examples.states.first()) {
        (_, Some(example)) if !example.is_reachable && example.has_begun_earlier => {
            "add an invariant that is false in this state; if a run reaches it, but not during a wait, the property \
             may fail only in large instances, or need a variable that records the wait"
        }
        (_, Some(example)) if !example.is_reachable => {
            "add an invariant that is false in this state, and so says why no run reaches it"
        }
        (_, Some(example)) if matches!(example.role, Role::Adds(_)) => {
            "change the set after `by`, so that no step of a wait adds a member"
        }
        (Gap::Cycle(..) | Gap::Blocked(_), _) if property == LOCAL_DEADLOCK => {
            "say with `possible` what each component can always reach, such as its idle state; or declare as `final` \
             the states in which it may stay forever"
        }
        (Gap::Cycle(..), _) if has_induction && protocol.hinted_sets.is_empty() => {
            "specify which components the induction applies to: define `def blocks(x, y: …)` to hold if `x` waits for \
             `y`, even if that only repeats a link, and name it after `by`; or check the fairness of the action \
             that should end the wait"
        }
        (Gap::Cycle(..), _) if is_ring && monitor.waiters().is_empty() => {
            "if this step moves a token around the ring, name the component at which it stops, as in \
             `forall x in Node: … ~> …`; or define a set that the step shrinks, and name it after `by`"
        }
        (Gap::Cycle(..), _) if protocol.has_value_sorts() => {
            "define a finite set of components or numbers that such a step shrinks, with a Boolean `def`, and name it \
             after `by`; or check the fairness of the action that should end the wait"
        }
        (Gap::Cycle(..), _) => {
            "define a set of components that such a step shrinks, with a Boolean `def`, and name it after `by`; \
             or check the fairness of the action that should end the wait"
        }
        (Gap::Blocked(_), _) => "check the guard and the fairness of the action that should end the wait",
        (Gap::Lemma(..), _) => {
            "add an invariant that excludes the states from which a step violates this lemma; or search larger \
             instances, in which it may be false"
        }
        (Gap::Enabledness(_), _) => "add an invariant that says why one of these actions is enabled",
        (Gap::Unsupported(_) | Gap::Stopped(_), _) => return None,
    })
}
