//! Builds the architecture of a protocol: a plain system with the same rules, and without behavior.
//!
//! Each link gets one more interaction, on a marker port per parameter. Each atom with brackets gets an interaction
//! on a marker port of its own. So everything that handles rules and nets, such as the search for duplicate rules
//! or for symmetries, takes links and initial values into account without knowing about them.

use itertools::Itertools;
use paramcheck_rewriting_model::codes::{errors, warnings};
use paramcheck_rewriting_model::lower::{AtomOrder, MARKER, link_marker, lower_expanded};
use paramcheck_rewriting_model::syntax::ast::{
    Atom, Component, ComponentItem, Guard, Interaction, Item, Model, PortAtom, StateSet,
};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::items;

/// The maximum number of marker ports in all component types together.
const MAX_MARKERS: usize = 1_000_000;

/// Returns the name of the marker port for an atom, if it has brackets. The rules of a shape repeat the atom of a
/// part with its span, and so with its marker.
pub(super) fn atom_marker(atom: &Atom) -> Option<String> {
    let has_brackets = atom.initial.is_some() || !atom.values.is_empty();
    has_brackets.then(|| format!("{}{MARKER}at{}", atom.name.text, atom.span.start))
}

/// Returns the atoms of all rules.
pub(super) fn atoms(model: &Model) -> impl Iterator<Item = &Atom> {
    items!(model, Rule).flat_map(|rule| &rule.bodies).flat_map(|body| &body.atoms)
}

/// Returns the declared states of a component type.
pub(super) fn states(component: &Component) -> impl Iterator<Item = &Ident> {
    component
        .items
        .iter()
        .flat_map(|item| if let ComponentItem::States(names) = item { &names[..] } else { &[] })
}

/// Lowers the architecture of `model`, whose shape has been expanded.
pub(super) fn lower(model: &Model, report: &mut Vec<Diagnostic>) -> Option<System> {
    let links = items!(model, Link).unique_by(|link| &link.name.text);
    let links = links
        .flat_map(|link| (0..link.parameters.len()).map(|position| link_marker(&link.name.text, position)))
        .collect_vec();
    let types: FxHashSet<&str> =
        items!(model, Component).map(|component| component.name.text.as_str()).collect();
    if links.len().saturating_mul(types.len()) > MAX_MARKERS {
        let error =
            Diagnostic::new(&errors::TOO_LARGE, "too many links and component types", Span::default(), "");
        report.push(error.help("split the model"));
        return None;
    }
    let overrides: FxHashMap<&str, Vec<String>> = atoms(model)
        .filter_map(|atom| Some((atom.name.text.as_str(), atom_marker(atom)?)))
        .into_group_map()
        .into_iter()
        .collect();
    let is_final = |item: &ComponentItem| matches!(item, ComponentItem::Final(_));
    let has_finals = items!(model, Component).any(|component| component.items.iter().any(is_final));
    let items = model.items.iter().filter_map(|item| match item {
        Item::Component(written) => {
            let markers = links.iter().chain(overrides.get(written.name.text.as_str()).into_iter().flatten());
            Some(Item::Component(component(written, markers, has_finals)))
        }
        Item::Link(link) => {
            let mut link = link.clone();
            let ports = link
                .parameters
                .iter()
                .enumerate()
                .map(|(position, name)| port(link_marker(&link.name.text, position), name));
            let atoms = ports.collect_vec();
            link.interactions.extend((!atoms.is_empty()).then(|| interaction(atoms, link.name.span)));
            Some(Item::Link(link))
        }
        Item::Rule(rule) => {
            let mut rule = rule.clone();
            for body in &mut rule.bodies {
                for atom in body.atoms.iter_mut().filter(|atom| types.contains(atom.name.text.as_str())) {
                    let marker = atom_marker(atom).zip(atom.arguments.first());
                    body.interactions.extend(
                        marker.map(|(name, variable)| interaction(vec![port(name, variable)], atom.span)),
                    );
                    atom.initial = None;
                }
            }
            Some(Item::Rule(rule))
        }
        Item::System(_) | Item::Shape(_) | Item::Critical(_) | Item::Liveness(_) => Some(item.clone()),
        _ => None,
    });
    let lowered = lower_expanded(&Model { items: items.collect() }, AtomOrder::Significant);
    let is_relevant = relevance(model);
    report.extend(lowered.diagnostics.into_iter().filter(is_relevant));
    lowered.system
}

/// Returns the test for diagnostics that apply to the protocol, and not only to its architecture.
fn relevance(model: &Model) -> impl Fn(&Diagnostic) -> bool {
    let used: FxHashSet<&str> =
        items!(model, Action).flat_map(|action| &action.ports).map(|port| port.name.text.as_str()).collect();
    let ports = items!(model, Component).flat_map(ports);
    let unused: FxHashSet<Span> =
        ports.filter(|port| !used.contains(port.text.as_str())).map(|port| port.span).collect();
    move |diagnostic| match diagnostic.code {
        code if *code == warnings::PORT_NEVER_USED => unused.contains(&diagnostic.span()),
        code => {
            ![&warnings::NEVER_ENTERED, &warnings::NEVER_FIRES, &warnings::VACUOUS_LEADS_TO].contains(&code)
        }
    }
}

fn ports(component: &Component) -> impl Iterator<Item = &Ident> {
    component.items.iter().filter_map(|item| match item {
        ComponentItem::Transition(transition) => transition.port.as_ref(),
        ComponentItem::Guard(guard) => Some(&guard.port),
        _ => None,
    })
}

/// Returns a type with the states of `written`, and one self-loop for each of its ports and each of `markers`.
fn component<'a>(
    written: &Component,
    markers: impl Iterator<Item = &'a String>,
    has_finals: bool,
) -> Component {
    let name = written.name.clone();
    let span = written.span;
    let kept = written
        .items
        .iter()
        .filter(|item| matches!(item, ComponentItem::States(_) | ComponentItem::Final(_)));
    let mut items = kept.cloned().collect_vec();
    let first = states(written).next().cloned().unwrap_or_else(|| {
        // The only state of a type without states has no name. Making it final silences a warning.
        let state = Ident { text: String::new(), span: name.span };
        items = vec![ComponentItem::States(vec![state.clone()])];
        items.extend(has_finals.then_some(ComponentItem::Final(StateSet::All(name.span))));
        state
    });
    let first = StateSet::Names(vec![first]);
    let markers = markers.map(|marker| Ident { text: marker.clone(), span: name.span });
    let ports = ports(written).cloned().chain(markers).unique_by(|port| port.text.clone());
    items.extend(
        ports.map(|port| ComponentItem::Guard(Guard { port, states: first.clone(), condition: None, span })),
    );
    items.push(ComponentItem::Init(first));
    Component { name, items, span }
}

fn port(text: String, variable: &Ident) -> PortAtom {
    let span = variable.span;
    PortAtom { qualifier: None, name: Ident { text, span }, arguments: vec![variable.clone()], span }
}

fn interaction(atoms: Vec<PortAtom>, span: Span) -> Interaction {
    Interaction { atoms, quantified: Vec::new(), span }
}
