//! Resolves `fair` and `unfair` declarations to the transitions of component types.

use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use super::component::Components;
use super::names::{Report, with_help};
use super::property::find_port;
use super::resolve::{find_places, find_type};
use crate::component::{Transition, TransitionId, TypeId};
use crate::live::print::declaration;
use crate::live::{Fairness, Strength};
use crate::syntax::ast::live::{FairnessDeclaration, Transitions};
use crate::syntax::ast::{Item, Model};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::model::{errors, warnings};
use paramcheck_text::reading::Ident;

/// A transition of a component type.
type Part = (TypeId, TransitionId);

fn declarations(model: &Model) -> impl Iterator<Item = &FairnessDeclaration> {
    model
        .items
        .iter()
        .filter_map(|item| if let Item::Fairness(fairness) = item { Some(fairness) } else { None })
}

/// Combines all fairness declarations of a model.
pub(super) fn lower_fairness(model: &Model, components: &Components, report: &mut Report) -> Fairness {
    // The key `None` represents `*`.
    let mut declared: BTreeMap<Option<Part>, (Strength, &Transitions)> = BTreeMap::new();
    let mut seen = FxHashSet::default();
    let items =
        declarations(model).flat_map(|fairness| fairness.items.iter().map(|item| (fairness.strength, item)));
    for (strength, item) in items.filter(|(strength, item)| seen.insert((*strength, item.to_string()))) {
        let keys = match item {
            Transitions::Others(_) => vec![None],
            _ => parts(components, item, report).into_iter().flatten().map(Some).collect(),
        };
        let mut earlier = keys.into_iter().map(|key| *declared.entry(key).or_insert((strength, item)));
        if let Some((other, first)) = earlier.find(|(other, _)| *other != strength) {
            let (before, now) = (declaration(other), declaration(strength));
            let message = format!("`{item}` is declared both `{before}` and `{now}`");
            report.add(
                Diagnostic::new(&errors::FAIRNESS_TWICE, message, item.span(), format!("`{now}` here"))
                    .label(first.span(), format!("`{before}` here"))
                    .help("a transition has only one kind of fairness; only `*` can be overridden"),
            );
        }
    }
    Fairness {
        named: declared.iter().filter_map(|(&part, &(strength, _))| Some((part?, strength))).collect(),
        otherwise: declared.get(&None).map(|&(strength, _)| strength).unwrap_or_default(),
    }
}

/// Returns the transitions that an item denotes, or `None` after reporting an error.
fn parts(components: &Components, item: &Transitions, report: &mut Report) -> Option<Vec<Part>> {
    match item {
        Transitions::Others(_) => Some(Vec::new()),
        Transitions::Port(component, name) => {
            let owner = match component {
                Some(component) => Some(find_type(components, component, report)?),
                None => None,
            };
            let port = find_port(components, owner, name, report)?;
            let types = components.types.indices().filter(|&id| owner.is_none_or(|owner| owner == id));
            Some(
                types
                    .flat_map(|id| matching(components, id, |transition| transition.port == Some(port)))
                    .collect(),
            )
        }
        Transitions::AllInternal(component) => {
            let all = matching(components, find_type(components, component, report)?, |_| true);
            internal(
                components,
                item,
                &all,
                format!("`{}` has no internal transition", component.text),
                report,
            )
        }
        Transitions::Internal(component, from, to) => {
            let all = between(components, component.as_ref(), [from, to], report)?;
            let message = format!("there is no internal transition from `{}` to `{}`", from.text, to.text);
            internal(components, item, &all, message, report)
        }
    }
}

fn matching(
    components: &Components,
    component: TypeId,
    is_selected: impl Fn(&Transition) -> bool,
) -> Vec<Part> {
    let transitions = components.types[component].transitions.enumerate();
    transitions.filter(|(_, transition)| is_selected(transition)).map(|(id, _)| (component, id)).collect()
}

/// Returns the transitions from one state to another, with or without a port.
fn between(
    components: &Components,
    component: Option<&Ident>,
    ends: [&Ident; 2],
    report: &mut Report,
) -> Option<Vec<Part>> {
    let [sources, targets] = ends.map(|state| find_places(components, component, state, report));
    let targets = targets?;
    let leaving = |(id, from)| {
        matching(components, id, |transition| {
            transition.from == from && targets.binary_search(&(id, transition.to)).is_ok()
        })
    };
    Some(sources?.into_iter().flat_map(leaving).collect())
}

/// Returns the internal transitions in `all`. Reports `message` if there are none.
fn internal(
    components: &Components,
    item: &Transitions,
    all: &[Part],
    message: String,
    report: &mut Report,
) -> Option<Vec<Part>> {
    let port = |&(component, id): &Part| components.types[component].transitions[id].port;
    let found: Vec<Part> = all.iter().copied().filter(|part| port(part).is_none()).collect();
    if !found.is_empty() {
        return Some(found);
    }
    let help =
        |port| format!("refer to a transition that has a port by its port: `{}`", components.ports[port]);
    let diagnostic =
        Diagnostic::new(&errors::NO_INTERNAL_TRANSITION, message, item.span(), "matches no transition");
    report.add(with_help(diagnostic, all.iter().find_map(port).map(help)));
    None
}

/// Warns if a model declares fairness but has no liveness property.
pub(super) fn warn(model: &Model, report: &mut Report) {
    let Some(first) = declarations(model).next() else { return };
    if !model.items.iter().any(|item| matches!(item, Item::Liveness(_))) {
        let message = "fairness is declared, but the model has no liveness property";
        report.add(
            Diagnostic::new(
                &warnings::FAIRNESS_UNUSED,
                message,
                first.span,
                "has no effect on safety properties",
            )
            .help("add a liveness property, such as `live served = waits ~> holds;`"),
        );
    }
}
