//! Phrases for the states, interactions and instances of a rewriting system.

use itertools::Itertools;
use paramcheck_interface::Detail;
use paramcheck_rewriting_protocol::model::{Protocol, VariableId};
use paramcheck_rewriting_rules::property::Component;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::quantified_interaction::print::print_interaction;
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::expansion::LiveExpansion;
use paramcheck_rewriting_unfolding::enumerate::smallest_tree;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net, NetTransition};
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_COMPONENT;
use serde_json::json;

use super::sizes;

/// The maximum number of items that [`listed`] names.
const MAX_LISTED: usize = 4;

/// The maximum number of nodes of a tree that [`smallest`] prints.
const MAX_NODES: usize = 1_000;

/// Joins items as in `a, b and c` or `a, b, c, d and 3 more`.
pub(crate) fn listed(items: &[impl AsRef<str>]) -> String {
    connected(items, "and")
}

/// Like [`listed`], with `or`.
pub(crate) fn alternatives(items: &[impl AsRef<str>]) -> String {
    connected(items, "or")
}

fn connected(items: &[impl AsRef<str>], word: &str) -> String {
    let joined = |items: &[_]| items.iter().map(AsRef::as_ref).join(", ");
    match items {
        [] | [_] => joined(items),
        _ if items.len() > MAX_LISTED + 1 => {
            format!("{} {word} {} more", joined(&items[..MAX_LISTED]), items.len() - MAX_LISTED)
        }
        [first @ .., last] => format!("{} {word} {}", joined(first), last.as_ref()),
    }
}

/// The name of a component's state in `marking`.
pub(crate) fn state<'a>(system: &'a System, net: &Net, marking: &Marking, id: ComponentId) -> &'a str {
    &system.types[net.components()[id].component_type].states[marking[id]].name
}

/// A state of an instance, as in `Phil#1..#3 wait, Fork#1 busy`.
pub(crate) fn marking(system: &System, net: &Net, marking: &Marking) -> String {
    let by_type = net.components().enumerate().sorted_by_key(|(_, component)| component.component_type);
    let runs = by_type.chunk_by(|(id, component)| (component.component_type, marking[*id]));
    let runs = runs.into_iter().filter_map(|(_, mut run)| {
        let (id, first) = run.next()?;
        let last = run.last().and_then(|(_, last)| last.name.rsplit_once('#'));
        let range = last.map_or(String::new(), |(_, number)| format!("..#{number}"));
        Some(format!("{}{range} {}", first.name, state(system, net, marking, id)))
    });
    itertools::join(runs, ", ")
}

/// A state of an instance as the value of `--marking`. Lists only the components that are not in their
/// initial states.
pub(crate) fn marking_argument(system: &System, net: &Net, marking: &Marking) -> String {
    // A selected instance starts in the first of the initial states.
    let moved = net.components().enumerate().filter(|(id, component)| {
        let rule = &system.rules[net.tree().nodes[component.node].rule];
        rule.instance_atoms().nth(component.atom).is_none_or(|atom| atom.initial[0] != marking[*id])
    });
    moved.map(|(id, component)| format!("{}={}", component.name, state(system, net, marking, id))).join(", ")
}

/// An interaction, as in `` `out(x) in(y)` in rule Ring.1 ``.
pub(crate) fn interaction(system: &System, rule: RuleId, interaction: InteractionId) -> String {
    let rule = &system.rules[rule];
    format!("`{}` in rule {}", print_interaction(system, rule, &rule.interactions[interaction]), rule.label)
}

/// The moves of a step, as in `Node#1 busy -> idle, Node#2 idle -> busy`.
pub(crate) fn moves(system: &System, net: &Net, step: &NetTransition) -> String {
    let mut moves = step.moves.iter().map(|taken| {
        let component = &net.components()[taken.component];
        let states = &system.types[component.component_type].states;
        format!("{} {} -> {}", component.name, states[taken.from].name, states[taken.to].name)
    });
    moves.join(", ")
}

/// The detail that reports the smallest instance, unless assumptions may exclude it. Its tree is omitted if it is too long
/// to read.
pub(crate) fn smallest(protocol: &Protocol) -> Option<Detail> {
    let system = &protocol.architecture;
    if protocol.parameters.conditions != 0 {
        return None;
    }
    let tree = &smallest_tree(system)?;
    let term = (tree.nodes.len() <= MAX_NODES).then(|| print_term(system, tree));
    let text = [sizes::of_tree(system, tree)].iter().chain(&term).join(", ");
    Some(
        Detail::verbose("smallest-instance", text)
            .with_value(json!({ "instance": term, "size": sizes::total(system, tree) })),
    )
}

/// A participant of a quantified interaction, as in `write` or `all kill`.
pub(crate) fn participant(quantifier: Option<Quantifier>, port: &str) -> String {
    quantifier.map_or_else(|| port.to_owned(), |quantifier| format!("{} {port}", quantifier.word()))
}

/// Quotes the name of a variable, with its component type if another variable has the same name.
pub(crate) fn variable(protocol: &Protocol, id: VariableId) -> String {
    let name = &protocol.variables[id].name;
    let is_ambiguous = protocol.variables.iter().filter(|other| other.name == *name).count() > 1;
    match protocol.variables[id].owner {
        Some(owner) if is_ambiguous => format!("`{}.{name}`", protocol.architecture.types[owner].name),
        _ => format!("`{name}`"),
    }
}

/// Returns the numbers of local states of an expansion.
pub(crate) fn expansion_size(system: &System) -> Detail {
    let sizes = system.types.iter().map(|ty| format!("{} of {}", plural(ty.states.len(), "state"), ty.name));
    Detail::verbose("expansion-size", listed(&sizes.collect_vec()))
}

/// The detail that names the variables that an expansion omits, if there are any.
pub(crate) fn projection(protocol: &Protocol, expansion: &LiveExpansion) -> Option<Detail> {
    let omitted = expansion.omitted.iter().map(|id| variable(protocol, *id)).join(", ");
    (!omitted.is_empty())
        .then(|| Detail::verbose("projection", format!("the values of {omitted} were ignored")))
}

/// The error for a component that an LTL property names but the instance lacks. Its label points into the property.
pub(crate) fn no_component(system: &System, tree: &RewritingTree, missing: Component) -> Diagnostic {
    let name = &system.types[missing.component_type].name;
    let components = sizes::of_tree(system, tree);
    let message = format!("the instance with {components} has no component `{name}#{}`", missing.number);
    Diagnostic::new(&NO_COMPONENT, message, missing.span, "unknown component")
        .help("the components of each type are numbered from 1; select a larger instance with --size")
}
