//! Says why there is no proof: who waits, which step may repeat forever, and what the user can do next.
//!
//! These texts name only the model's steps and the user's sets. The sets that the search has guessed appear only in
//! [`obligation`] and [`progress`].

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_certificate::data::ranking::{Argument, EventualClaim, Set};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Place, Protocol, Statement, Topology, is_same};
use paramcheck_rewriting_protocol::print::expression::name;
use paramcheck_rewriting_translation::monitor::Monitor;

use super::{argument, circumstances, listed, set_name, statement, tuple};
use crate::Gap;
use crate::candidates::Candidates;
use crate::candidates::deadlines::Deadline;
use crate::examples::{Example, Examples, Role};

/// Says which part of a proof is missing.
pub fn summary(monitor: &Monitor, gap: &Gap) -> String {
    let text = match gap {
        Gap::Unsupported(reason) => {
            return format!("no ranking can be checked, because {reason}");
        }
        Gap::Stopped(_) => return "the search ended before it had found a ranking to check".to_owned(),
        Gap::Enabledness(argument) if argument.helpful.is_empty() => {
            return "no wait was seen in small instances, but it was not proved that there is none"
                .to_owned();
        }
        Gap::Blocked(_) if !monitor.dropped.is_empty() => {
            return "from some state, no path to the goal was found".to_owned();
        }

        Gap::Cycle(steps, _) => {
            format!(
                "{} may repeat forever, since no ranking was found that bounds this cycle",
                step_names(monitor, steps)
            )
        }
        Gap::Blocked(_) => {
            let steps = monitor.kept_steps().collect_vec();
            format!("the run may end, because {} may be disabled or unfair", step_names(monitor, &steps))
        }
        Gap::Lemma(argument, position) => open_lemma(monitor, argument, *position),
        Gap::Enabledness(argument) => {
            let helpful = argument
                .helpful
                .iter()
                .filter_map(|lemma| fair_name(monitor, &argument.lemmas[*lemma].claim));
            format!("there may be no step of {} that helps", listed(helpful, "or"))
        }
    };

    let protocol = &monitor.protocol;
    let mut waiters = Vec::new();
    if !monitor.is_termination {
        for (number, waiter) in monitor.waiters().iter().enumerate() {
            waiters.push(format!("{} in {}", name(protocol, number), protocol.type_name(&waiter.ty)));
        }
    }
    match waiters.len() {
        0 => text,
        1 => format!("while `{}` waits{}, {text}", waiters[0], circumstances(monitor)),
        _ => format!("while `{}` wait, {text}", waiters.join(", ")),
    }
}

fn step_names(monitor: &Monitor, steps: &[usize]) -> String {
    listed(steps.iter().map(|step| monitor.step_name(*step)), "and")
}

/// Names the helpful action or the liveness lemma that a claim is about, if there is one.
fn fair_name(monitor: &Monitor, claim: &EventualClaim) -> Option<String> {
    let EventualClaim::Disabled { action, .. } = claim else { return None };
    let action = &monitor.actions[*action];
    let name = monitor.fair_name(action);
    Some(if action.lemma.is_some() { format!("a wait of {name}") } else { name })
}

/// Says what may happen if the lemma at `position` is false.
fn open_lemma(monitor: &Monitor, argument: &Argument, position: usize) -> String {
    let claim = &argument.lemmas[position].claim;
    if let EventualClaim::Stops(step) = claim {
        return format!(
            "{} may repeat forever, since it was not proved to make progress",
            monitor.step_name(*step)
        );
    } else if let Some(name) = fair_name(monitor, claim) {
        return format!("{name} may repeat forever without progress, or be disabled before it helps");
    }

    // The other lemmas rely on the ranks to exclude some steps.
    let premises = argument.lemmas.iter().flat_map(|lemma| &lemma.premises);
    let bounded = premises.filter(|premise| premise.lemma == position).map(|premise| premise.step);
    let steps = match bounded.sorted().collect_vec() {
        steps if steps.is_empty() => "some steps".to_owned(),
        steps => step_names(monitor, &steps),
    };
    if is_hinted(monitor, claim) {
        format!("{steps} may repeat forever, since it was not proved that {}", statement(monitor, claim))
    } else {
        format!("{steps} may repeat forever, since a step may undo the progress")
    }
}

/// Whether a claim is only about ranks that the user has named.
fn is_hinted(monitor: &Monitor, claim: &EventualClaim) -> bool {
    let EventualClaim::Settles { ranks, .. } = claim else { return false };
    let hinted = Candidates::new(monitor).intended_ranks();
    ranks.iter().all(|rank| hinted.contains(&rank.set))
}

/// Returns the obligation that is open, unless the [`summary`] has it.
pub fn obligation(monitor: &Monitor, gap: &Gap) -> Option<String> {
    let Gap::Lemma(argument, position) = gap else { return None };
    let claim = &argument.lemmas[*position].claim;
    let is_guessed = matches!(claim, EventualClaim::Settles { .. }) && !is_hinted(monitor, claim);
    is_guessed.then(|| format!("it was not proved that {}", statement(monitor, claim)))
}

/// Returns a line for each reason why a hint was of no use.
pub fn unused_hints(monitor: &Monitor, examples: &Examples) -> Vec<String> {
    let names = |sets: &[Set]| listed(sets.iter().map(|set| set_name(monitor, set)), "or");
    let mut lines = Vec::new();
    if !examples.unchanged.is_empty() {
        lines.push(format!("no remaining step changes {}", names(&examples.unchanged)));
    }
    if !examples.infinite.is_empty() {
        lines.push(format!(
            "the proof cannot use {}, which may be infinite; limit each number from above, as in `k < #log` or \
             `k - since < TTL`",
            names(&examples.infinite)
        ));
    }
    lines
}

/// Returns the whole argument that has a gap, or else the lemmas that the search has found.
pub fn progress(monitor: &Monitor, gap: &Gap, examples: &Examples) -> Vec<String> {
    let (heading, mut lines) = match gap {
        Gap::Lemma(attempt, open) => {
            (format!("lemma {} was not proved:", open + 1), argument(monitor, attempt))
        }
        Gap::Enabledness(attempt) => {
            ("the conclusion was not proved:".to_owned(), argument(monitor, attempt))
        }
        _ => {
            let lemmas = examples.lemmas.iter().map(|claim| statement(monitor, claim));
            ("small instances suggest that late in a wait:".to_owned(), lemmas.collect())
        }
    };
    if !lines.is_empty() {
        lines.insert(0, heading);
    }
    lines
}

/// Says what an example shows.
pub fn role(monitor: &Monitor, role: &Role) -> String {
    match role {
        Role::Repeats(step) => format!("no ranking decreases with {}", monitor.step_name(*step)),
        Role::Loops(step) => format!("{} is on a cycle of the wait", monitor.step_name(*step)),
        Role::Adds(set) if tuple(monitor, set).is_empty() => format!("`{}` becomes true", set.condition),
        Role::Removes(set) if tuple(monitor, set).is_empty() => format!("`{}` becomes false", set.condition),
        Role::Adds(set) => format!("{} grows", set_name(monitor, set)),
        Role::Removes(set) => format!("{} shrinks", set_name(monitor, set)),
        Role::Violates(claim) if is_hinted(monitor, claim) => {
            format!("a step violates the lemma that {}", statement(monitor, claim))
        }
        Role::Violates(EventualClaim::Settles { .. }) => "a step undoes the progress".to_owned(),
        Role::Violates(_) => "a step makes no known progress".to_owned(),
        Role::NotPreserved(name) => format!("the attempted proof assumes `{name}`, which a step violates"),
        Role::Blocks(_) => "no helpful action is known to be enabled".to_owned(),
    }
}

/// Returns the next step toward a proof of `property`, if there is one. `shown` is the state that the user sees.
pub fn advice(monitor: &Monitor, property: &str, gap: &Gap, shown: Option<&Example>) -> Option<String> {
    if let Some(advice) = known_limit(monitor, gap) {
        return Some(advice);
    }

    let protocol = &monitor.protocol;
    let is_ring =
        protocol.architecture.links.indices().any(|link| protocol.topology_of(link) == Some(Topology::Ring));
    let has_induction = !monitor.waiters().is_empty()
        && protocol
            .hints
            .get(property)
            .is_some_and(|hints| hints.lemmas.iter().any(|lemma| lemma == property));

    // The user may have followed the advice before.
    let own = protocol.hints.get(property);
    let has_sets = own.is_some_and(|hints| !hints.sets.is_empty());
    let has_stages = own.is_some_and(|hints| hints.lemmas.iter().any(|lemma| lemma != property))
        || protocol
            .hints
            .iter()
            .any(|(other, hints)| other != property && hints.lemmas.iter().any(|it| it == property));

    let text = match (gap, shown) {
        (Gap::Stopped(_), _) => return None,
        (Gap::Unsupported(_), _) => {
            "simplify the step or the set that this is about; a step with branches can become one action for each"
        }
        (_, Some(example)) if !example.is_reachable && example.has_begun_earlier => {
            "add an invariant that is false in this state; if a run reaches it, but not during a wait, the property \
             may fail only in large instances, or need a variable that records the wait"
        }
        (_, Some(example)) if !example.is_reachable => {
            "if no run reaches this state, add an invariant that is false in it"
        }
        (_, Some(Example { role: Role::Adds(_), .. })) => {
            "change the set after `by`, so that no step of a wait adds a member"
        }
        (Gap::Cycle(..) | Gap::Blocked(_), _) if property == LOCAL_DEADLOCK => {
            "say with `possible` what each component can always reach, such as its idle state; or declare as `final` \
             the states in which it may stay forever"
        }
        (Gap::Cycle(..), _) if has_induction && protocol.hinted_sets.is_empty() => {
            "specify which components the induction applies to: define `def blocks(x, y: …)` to hold if `x` waits for \
             `y`, even if that only repeats a link, and name it after `by`"
        }
        (_, Some(Example { role: Role::Loops(_), .. })) => {
            "no set shrinks on a cycle, so a fair action must end it; state what that action waits for as a liveness \
             property, and name it after `by`"
        }
        (Gap::Cycle(..), _) if has_sets => {
            "the sets after `by` do not bound this step: add one that it shrinks, and that no later step of the wait enlarges"
        }
        (Gap::Cycle(..), _) if is_ring && monitor.waiters().is_empty() => {
            "if this step moves a token around the ring, name the component at which it stops, as in \
             `forall x in Node: … ~> …`; or define a set that the step shrinks, and name it after `by`"
        }
        (Gap::Cycle(..), _) if protocol.has_value_sorts() => {
            "define a finite set of components or numbers that this step shrinks, with a Boolean `def`, and name it \
             after `by`; if there is none, the property may fail on a run whose numbers grow forever"
        }
        (Gap::Cycle(..), _) => {
            "define a set of components that this step shrinks, with a Boolean `def`, and name it after `by`"
        }
        (Gap::Blocked(_), _) => "check the guard and the fairness of the action that should end the wait",
        (Gap::Lemma(..) | Gap::Enabledness(_), _) if property == LOCAL_DEADLOCK || monitor.is_possibility => {
            "search larger instances, in which the property may fail"
        }
        (Gap::Lemma(..) | Gap::Enabledness(_), _) if has_stages => {
            "state as an invariant why this step keeps the progress that has been made, or why it is enabled"
        }
        (Gap::Lemma(..) | Gap::Enabledness(_), _) => {
            "divide the wait into stages: state each as a liveness property, and name it after `by`"
        }
    };
    Some(text.to_owned())
}

/// Returns the way around a limit of the prover that the steps of a gap run into, if there is one.
fn known_limit(monitor: &Monitor, gap: &Gap) -> Option<String> {
    let protocol = &monitor.protocol;
    let steps = match gap {
        Gap::Cycle(steps, _) => steps.clone(),
        Gap::Lemma(argument, _) | Gap::Enabledness(argument) => {
            let premises = argument.lemmas.iter().flat_map(|lemma| &lemma.premises);
            premises.map(|premise| premise.step).collect()
        }
        Gap::Blocked(_) | Gap::Unsupported(_) | Gap::Stopped(_) => return None,
    };

    let bodies = protocol.value_sorts.ideal.as_deref()?;
    let mut advice = None;
    for deadline in Deadline::all(protocol) {
        if deadline.ticks.iter().any(|tick| steps.contains(tick)) {
            advice = advice.or_else(|| variable_duration(protocol, &deadline));
        }
    }

    let repeating = protocol.actions.indices().filter(|id| steps.contains(&id.index()));
    let mut blocks = repeating.map(|id| &bodies[id.index()].block);
    if advice.is_none() && matches!(gap, Gap::Cycle(..)) && blocks.any(|block| shifts_cells(protocol, block))
    {
        let text = "`tail` moves all messages of a queue, so no set of positions follows one; write the queue as a log \
                    that only grows, with the position of its next message";
        return Some(text.to_owned());
    }
    advice
}

/// Returns the advice for a deadline, if its duration is a variable.
fn variable_duration(protocol: &Protocol, deadline: &Deadline<'_>) -> Option<String> {
    let clock = &protocol.variables[deadline.variable].name;
    deadline.has_variable_duration(protocol).then(|| {
        format!(
            "the provers cannot compare `{clock}` with two other stored numbers, such as a start and a duration; store the \
             deadline instead, as in `due := {clock} + delay;` and `when {clock} >= due`"
        )
    })
}

/// Whether a block copies the cells of a sequence to other positions, as `tail` does.
fn shifts_cells(protocol: &Protocol, block: &[Statement]) -> bool {
    let is_other_cell = |target: &Place, part: &Expr| {
        let ExprKind::Read(source) = &part.kind else { return false };
        let positions = source.indices.last().zip(target.indices.last());
        source.variable == target.variable
            && positions
                .is_some_and(|(from, to)| matches!(to.kind, ExprKind::Local(_)) && !is_same(from, to, &[]))
    };

    let mut is_found = false;
    Statement::visit(block, &mut |statement| {
        if let Statement::Assign { place, value: Some(value) } = statement
            && protocol.length_of(place.variable).is_some()
        {
            is_found |= value.contains(&|part| is_other_cell(place, part));
        }
    });
    is_found
}
