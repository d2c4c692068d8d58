//! A limit that no proof excludes: the architecture in a marking that recurs, with who waits in vain pointed out,
//! the states of those who move written into their boxes, and what goes on for ever above it.

use itertools::Itertools;

use super::view::View;
use super::{TooLarge, architecture};
use paramcheck_invariants::direct::live::Limit;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_nets::instance::unfold::unfold;

/// So many interactions are named, unless all is to be drawn.
const MAX_NAMED: usize = 12;

/// The picture of a limit that is left of `live`; with `all` nothing is left out.
///
/// # Errors
/// [`TooLarge`], as for an architecture.
pub fn limit(system: &System, live: &NamedLive, limit: &Limit, all: bool) -> Result<String, TooLarge> {
    let net = unfold(system, &limit.tree);
    let mut view = View { marked: limit.waiting.into_iter().collect(), all, ..View::default() };
    for (component, states) in limit.visited(&net).enumerate().filter(|(_, states)| states.len() > 1) {
        view.places.extend(states.iter().map(|&state| (component, state, 0)));
    }
    if !view.places.is_empty() {
        view.sets
            .push("who moves visits these states again and again; the others stay where they are".to_owned());
    }
    view.caption.extend(limit.waiting.map(|id| format!("{} waits in vain", net.components()[id].name)));
    view.caption.push(format!("not excluded: a run that violates {} ({})", live.name, live.text));
    let mut names = limit.recurring.iter().map(|&id| net.transition_name(system, id)).unique().collect_vec();
    if !all && names.len() > MAX_NAMED {
        let more = names.split_off(MAX_NAMED).len();
        names.push(format!("and {more} more"));
    }
    view.caption.push(match names.is_empty() {
        true => "it ends here".to_owned(),
        false => format!("for ever: {}", names.join("; ")),
    });
    architecture(system, &limit.tree, &net, &limit.marking, &view)
}
