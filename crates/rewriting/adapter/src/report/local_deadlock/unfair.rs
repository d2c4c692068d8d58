//! The remarks on the part that `unfair` steps play in a result of `local_deadlock`.
//!
//! A violation names the steps that would have ended the wait, as in "only an `unfair` step (`timeout`) could end
//! this". A proof names those that still count as a way out.

use itertools::Itertools;
use paramcheck_interface::{Advice, CheckResult};
use paramcheck_rewriting_protocol::local_deadlock::{LocalDeadlock, initial_states};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::temporal::Continuation;

use crate::analysis::local_deadlock::unfair::{Rescue, part, unfair_changes};
use crate::model::words::{alternatives, listed};

/// Adds to `result` that only `unfair` steps could end a wait, and what the user can do.
pub(crate) fn add_rescue(protocol: &Protocol, rescue: &Rescue, result: &mut CheckResult) {
    let names = rescue.steps.iter().cloned().map(quoted).collect_vec();
    let (remark, condition) = match &names[..] {
        [name] => (
            format!("only an `unfair` step ({name}) could end this, and it may never fire"),
            format!("if {name} is bound to happen, do not declare it `unfair`"),
        ),
        _ => (
            format!("only `unfair` steps ({}) could end this, and they may never fire", listed(&names)),
            format!("if {} are bound to happen, do not declare them `unfair`", listed(&names)),
        ),
    };

    let ty = &protocol.architecture.types[rescue.ty].name;
    let remedy = match rescue.waiting_state {
        Some(symbol) => {
            let waiting = protocol.symbol(symbol);
            format!("if {} may stay in `{waiting}` forever, add `final {waiting};`", one(ty))
        }
        None => format!("if {} may keep these values forever, say so with `final when`", one(ty)),
    };
    let text = format!("unless this wait is the bug: {condition}; {remedy}, which also weakens `deadlock`");
    result.remarks.push(remark);
    result.advice.push(Advice { text, command: Vec::new() });
}

fn quoted(name: String) -> String {
    format!("`{name}`")
}

/// Returns the name of a type with its indefinite article.
fn one(name: &str) -> String {
    let article = if name.starts_with(['A', 'E', 'I', 'O']) { "an" } else { "a" };
    format!("{article} {name}")
}

/// Returns the remarks on the waits that a proof may miss, because an `unfair` step counts as their end.
pub(super) fn limits(protocol: &Protocol, local: &LocalDeadlock) -> Vec<String> {
    let mut remarks = Vec::new();
    for watched in part(local, Continuation::Any).types {
        let names = unfair_changes(protocol, &watched).into_iter().map(quoted).collect_vec();
        if names.is_empty() {
            continue;
        }

        let ty = &protocol.architecture.types[watched.ty].name;
        let excuse = format!("counts as moving if an `unfair` step ({}) can change it", alternatives(&names));
        remarks.push(match &initial_states(protocol, watched.ty)[..] {
            _ if !watched.has_states(protocol) => {
                format!("with its initial values, {} {excuse}; to check a wait, record it in a variable", one(ty))
            }
            [_] => format!("in its initial state, {} {excuse}; to check a wait, give it a state of its own", one(ty)),
            several => {
                let states = several.iter().map(|state| quoted(protocol.symbol(*state).to_owned())).collect_vec();
                format!(
                    "in {}, {} {excuse}; to check a wait, give it a state that its `init` line does not allow",
                    alternatives(&states),
                    one(ty)
                )
            }
        });
    }
    remarks
}
