//! Puts an argument, or the reason why there is none, into words.

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::ranking::{Argument, Assumed, Claim, Set};
use paramcheck_rewriting_variables::monitor::Monitor;

use crate::Gap;
use crate::candidates::ALL;
use crate::print::name;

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

/// Names an action with the components for which it is helpful.
fn restricted(monitor: &Monitor, action: usize, set: &Set) -> String {
    let action = monitor.action_name(&monitor.actions[action].members);
    match (monitor.waiters().len()..set.names.len()).map(|number| name(&monitor.protocol, number)).join(", ")
    {
        _ if set.condition == ALL => action,
        tuple if tuple.is_empty() => format!("{action} with `{}`", set.condition),
        tuple => format!("{action} of `{tuple}` with `{}`", set.condition),
    }
}

fn statement(monitor: &Monitor, claim: &Claim) -> String {
    match claim {
        Claim::Stops(step) => format!("{} stops firing", monitor.step_name(*step)),
        Claim::Constant { set, grows } => match tuple(monitor, set) {
            tuple if tuple.is_empty() => format!("`{}` can only become {grows}", set.condition),
            tuple => format!(
                "the set `{tuple}: {}` can only {}",
                set.condition,
                if *grows { "grow" } else { "shrink" }
            ),
        },
        Claim::Disabled { action, set, .. } => {
            format!("{} stays disabled", restricted(monitor, *action, set))
        }
    }
}

fn helpful(monitor: &Monitor, argument: &Argument) -> String {
    let actions = argument.helpful.iter().filter_map(|lemma| match &argument.lemmas[*lemma].claim {
        Claim::Disabled { action, set, .. } => Some(restricted(monitor, *action, set)),
        _ => None,
    });
    listed(actions, "or")
}

/// Returns the lines of a proof.
pub fn argument(monitor: &Monitor, argument: &Argument) -> Vec<String> {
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
            Claim::Stops(_) => "",
            Claim::Constant { .. } => ", so it stops changing",
            Claim::Disabled { by: Assumed::Progress, .. } => ", since the run has ended",
            Claim::Disabled { by: Assumed::Weak, .. } => ", or weak fairness would make it fire",
            Claim::Disabled { by: Assumed::Strong, .. } => ", or strong fairness would make it fire",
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
        actions if actions.is_empty() => "No wait lasts beyond the state in which it begins.".to_owned(),
        actions => format!("But in every state of the wait, {actions} is enabled."),
    });
    lines
}

/// Says which part of a proof is missing.
pub fn gap(monitor: &Monitor, gap: &Gap) -> String {
    match gap {
        Gap::Cycle(steps) => {
            let steps = listed(steps.iter().map(|step| monitor.step_name(*step)), "and");
            format!("{steps} may repeat forever, since no ranking was found that bounds this cycle")
        }
        Gap::Blocked => {
            let steps = listed((0..monitor.steps.len()).map(|step| monitor.step_name(step)), "and");
            format!("a wait may never end, because {steps} may be disabled or unfair")
        }
        Gap::Lemma(claim) => format!("it was not proved that late in a wait, {}", statement(monitor, claim)),
        Gap::Enabledness(argument) if argument.helpful.is_empty() => {
            "no wait was seen in small instances, but it was not proved that there is none".to_owned()
        }
        Gap::Enabledness(argument) => format!(
            "a wait may block: it was not proved that {} is enabled throughout; an invariant can supply the reason",
            helpful(monitor, argument)
        ),
        Gap::Unsupported(reason) => format!("the lemmas of a ranking cannot be proved, because {reason}"),
        Gap::Stopped(stop) => format!("the search for a ranking was stopped: {stop}"),
    }
}
