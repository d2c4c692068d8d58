//! Relates `deadlock` and `local_deadlock` for the user.
//!
//! A proof of the first gets the warning "there is no deadlock, but with 2 Client, Client#1 can be stuck forever". A
//! proof of the second gets remarks on the components that it exempts, and a counterexample suggests `final` if a
//! component may be meant to stop.

pub(super) mod unfair;

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_interface::{Advice, CheckResult};
use paramcheck_rewriting_protocol::codes::STUCK_COMPONENT;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::local_deadlock::{LOCAL_DEADLOCK, LocalDeadlock};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::diagnostic::Diagnostic;

use super::proofs::needs_no_invariant;
use crate::analysis::local_deadlock::{FinalHints, StuckComponent, Termination};
use crate::model::words::{alternatives, listed};
use crate::model::{RewritingModel, sizes};

/// Returns the remarks on what a proof leaves out, if `goal` is `local_deadlock`.
pub(crate) fn limits(protocol: &Protocol, goal: &Goal) -> Vec<String> {
    let Goal::Temporal(Temporal::LocalDeadlock(local)) = goal else { return Vec::new() };
    let mut remarks = Vec::from_iter(exemptions(protocol, local));
    remarks.extend(counted_numbers(protocol, local));
    remarks.extend(unfair::limits(protocol, local));
    remarks
}

/// Returns the remark on the numbers that look like statistics, but whose changes count. They may hide a component that only spins.
fn counted_numbers(protocol: &Protocol, local: &LocalDeadlock) -> Option<String> {
    let mut tested = BTreeSet::new();
    for body in protocol.written_bodies() {
        body.guard.visit(&mut |part| tested.extend(part.kind.variable()));
    }

    let mut names = Vec::new();
    for &id in local.types.iter().flat_map(|watched| &watched.variables).unique() {
        let variable = &protocol.variables[id];
        let is_in_sequence = protocol.cells(id).is_some() || protocol.length_of(id).is_some();
        if protocol.is_unbounded_number(&variable.ty) && !is_in_sequence && !tested.contains(&id) {
            names.push(format!("`{}`", variable.name));
        }
    }
    (!names.is_empty())
        .then(|| format!("a change of {} counts as moving, although no guard reads it", alternatives(&names)))
}

/// Returns the remark on the components that a proof exempts without a `final`.
fn exemptions(protocol: &Protocol, local: &LocalDeadlock) -> Option<String> {
    let mut ignored = Vec::new();
    let mut resources = Vec::new();
    for (id, ty) in protocol.architecture.types.enumerate() {
        match local.watched(id) {
            Some(watched) if watched.is_resource => resources.push(&ty.name),
            None if protocol.is_created(id) && protocol.value_sort(id).is_none() => ignored.push(&ty.name),
            Some(_) | None => {}
        }
    }

    let mut parts = Vec::new();
    if !ignored.is_empty() {
        let exception = if protocol.statistics().is_empty() { "" } else { ", apart from statistics" };
        parts.push(format!("each {}, since no step changes it{exception}", listed(&ignored)));
    }
    if !resources.is_empty() {
        parts.push(format!("each {} with its initial values, since it takes no steps", listed(&resources)));
    }
    (!parts.is_empty()).then(|| format!("the property exempts {}", parts.join(", and ")))
}

/// Suggests `final` for the stuck components that may be meant to stop.
pub(super) fn final_suggestions(instance: &Instance<'_>, hints: &FinalHints) -> Vec<String> {
    let termination = hints.termination.as_ref().map(|termination| match termination {
        Termination::AtEnd(suggestion) => suggestion.clone(),
        Termination::NeverStarted { component, declaration } => {
            never_started(instance, *component, declaration)
        }
    });
    let resource = hints.unused_resource.map(|id| unused_resource(&instance.net.components()[id].name));
    termination.into_iter().chain(resource).collect()
}

/// Words the suggestion for a resource that is stuck with its initial values.
fn unused_resource(name: &str) -> String {
    format!(
        "{name} has its initial values, but is not exempt, since they depend on its brackets or on other values; \
         if it may stay so, declare that with `final` or `final when`"
    )
}

/// Words the suggestion for a component that has its initial values, and waits for nothing.
fn never_started(instance: &Instance<'_>, id: ComponentId, declaration: &str) -> String {
    let name = &instance.net.components()[id].name;
    let type_name = &instance.protocol.architecture.types[instance.type_of(id)].name;
    format!(
        "{name} still has its initial values; if it may keep them forever, add {declaration}. That weakens both \
         `local_deadlock` and `deadlock`: they then let every {type_name} wait forever where it holds"
    )
}

/// Points from a proof of `deadlock` to `local_deadlock`: with a warning if a component is `stuck`, and otherwise with a
/// note if the proof has inferred no invariant and `is_named`.
pub(crate) fn refer_to_local_deadlock(
    model: &RewritingModel,
    proved: &mut CheckResult,
    stuck: Option<&StuckComponent>,
    is_named: bool,
) {
    let system = &model.core.system;
    let is_trivial = needs_no_invariant(proved);
    let mut command = vec!["check".to_owned(), "--error".to_owned(), LOCAL_DEADLOCK.to_owned()];

    let text = if let Some(stuck) = stuck {
        proved.warnings.push(stuck_warning(model, stuck, GLOBAL_MEANING.to_owned()));

        // A smaller instance may have a harmless violation, which the brief search has ignored.
        command.extend(sizes::options(system, &stuck.tree));
        "to see how a component gets stuck, run:"
    } else if is_trivial && is_named && model.find(LOCAL_DEADLOCK).is_some() {
        let remark =
            "this proof shows only that the whole system is never stuck, not that each component can move";
        proved.remarks.push(remark.to_owned());

        command.extend(model.selected.iter().flat_map(|selected| selected.options(system)));
        "to check that none can be stuck, run:"
    } else {
        return;
    };
    proved.advice.push(Advice { text: text.to_owned(), command });
}

/// The reason why a proof of `deadlock` and a stuck component do not contradict each other.
const GLOBAL_MEANING: &str = "`deadlock` means that no step at all is enabled";

/// Returns the warning about a stuck component that follows the verdict. It has to say itself what to run next.
pub(crate) fn late_stuck_warning(model: &RewritingModel, stuck: &StuckComponent) -> Diagnostic {
    let options = sizes::options(&model.core.system, &stuck.tree).join(" ");
    let help =
        format!("{GLOBAL_MEANING}; `--error {LOCAL_DEADLOCK} {options}` shows how a component gets stuck");
    stuck_warning(model, stuck, help)
}

fn stuck_warning(model: &RewritingModel, stuck: &StuckComponent, help: String) -> Diagnostic {
    let size = sizes::of_tree(&model.core.system, &stuck.tree);
    let message = format!("there is no deadlock, but with {size}, {} can be stuck forever", stuck.name);
    let mut warning = Diagnostic::new(&STUCK_COMPONENT, message, Default::default(), "").help(help);
    warning.labels.clear();
    warning
}

/// Suggests letting the components of a type stop in their initial state, since they move only when work reaches them.
pub(super) fn idle_advice(protocol: &Protocol, ty: TypeId) -> Advice {
    let type_name = &protocol.architecture.types[ty].name;
    let text = format!(
        "an idle {type_name} moves only when work reaches it; if it may stay idle forever, declare the values with which \
         each {type_name} may end (docs/guides/deadlocks.md). That weakens both `local_deadlock` and `deadlock`: they \
         may no longer report that work is lost"
    );
    Advice { text, command: Vec::new() }
}
