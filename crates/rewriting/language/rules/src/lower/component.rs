//! Lowers the component types of an architecture. Each has its declared states, starts in the first, and has one self-loop
//! there for each of its ports.

use std::collections::hash_map::Entry;

use paramcheck_base::index::Idx;
use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::draft::predicates_by_name;
use super::names::{Report, defined_twice, with_help};
use crate::codes::errors;
use crate::component::{ComponentType, PortId, State, StateId, Transition, Transitions, TypeId};
use crate::rule::{Link, LinkId, PredicateId};
use crate::system::System;
use paramcheck_rewriting_syntax::ast::{self, ComponentItem, StateSet};

/// The maximum number of transitions that state lists and `*` may add, beyond one per statement.
const MAX_ABBREVIATED: usize = 1_000_000;

/// The component types and their symbol tables.
#[derive(Default)]
pub(crate) struct Components<'a> {
    /// The types in source order. A type with a duplicate name is included, but cannot be referred to.
    pub(crate) types: IndexVec<TypeId, ComponentType>,
    /// The declaration of each type.
    pub(crate) declarations: IndexVec<TypeId, &'a ast::Component>,
    /// The ports, in source order.
    pub(crate) ports: IndexVec<PortId, String>,
    /// The links that conditions can test.
    pub(crate) links: IndexVec<LinkId, Link>,
    /// The types by name.
    pub(crate) type_named: FxHashMap<&'a str, TypeId>,
    /// The ports by name, with the span of their first occurrence.
    pub(crate) port_named: FxHashMap<&'a str, (PortId, Span)>,
    /// The ports of each type, with the span of their first occurrence in that type.
    pub(crate) offers: FxHashMap<(TypeId, PortId), Span>,
    /// The states by type and name.
    pub(crate) state_in: FxHashMap<(TypeId, &'a str), StateId>,
    /// The states of all types by name, in ascending order.
    pub(crate) states_named: FxHashMap<&'a str, Vec<(TypeId, StateId)>>,
    /// The predicates by name. Error conditions use predicates as sets of components.
    pub(crate) predicate_named: FxHashMap<&'a str, PredicateId>,
    /// The number of transitions added so far beyond one per statement.
    abbreviated: usize,
}

/// Lowers all component types.
pub(super) fn lower_components<'a>(model: &'a ast::Model, report: &mut Report) -> Components<'a> {
    let mut components = Components { predicate_named: predicates_by_name(model), ..Components::default() };
    for item in &model.items {
        let ast::Item::Component(declaration) = item else { continue };
        let id = components.types.push(ComponentType {
            name: declaration.name.text.clone(),
            states: IndexVec::new(),
            initial: vec![StateId::new(0)],
            transitions: Transitions::default(),
        });
        components.declarations.push(declaration);
        match components.type_named.get(declaration.name.text.as_str()) {
            Some(&first) => report.add(defined_twice(
                &errors::DUPLICATE_DEFINITION,
                &format!("component type `{}`", declaration.name.text),
                declaration.name.span,
                components.declarations[first].name.span,
            )),
            None => {
                components.type_named.insert(&declaration.name.text, id);
            }
        }
        components.fill(id, declaration, report);
    }
    components
}

impl<'a> Components<'a> {
    /// Builds the symbol tables of a lowered system. `declarations` and `offers` remain empty.
    pub(crate) fn of_system(system: &'a System) -> Self {
        let mut components = Components {
            types: system.types.clone(),
            ports: system.ports.clone(),
            links: system.links.clone(),
            ..Components::default()
        };
        for (id, component) in system.types.enumerate() {
            components.type_named.insert(&component.name, id);
            for (state, definition) in component.states.enumerate() {
                components.state_in.insert((id, &definition.name), state);
                components.states_named.entry(&definition.name).or_default().push((id, state));
            }
        }
        components.port_named =
            system.ports.enumerate().map(|(id, name)| (name.as_str(), (id, Span::default()))).collect();
        components.predicate_named =
            system.predicates.enumerate().map(|(id, predicate)| (predicate.name.as_str(), id)).collect();
        components
    }

    /// Lowers one component type.
    fn fill(&mut self, id: TypeId, declaration: &'a ast::Component, report: &mut Report) {
        let name = &declaration.name;
        let mut first_spans: FxHashMap<&str, Span> = FxHashMap::default();
        for state in declaration.items.iter().flat_map(states_of) {
            if let Some(&first) = first_spans.get(state.text.as_str()) {
                report.add(defined_twice(
                    &errors::DUPLICATE_DEFINITION,
                    &format!("state `{}` of `{}`", state.text, name.text),
                    state.span,
                    first,
                ));
                continue;
            }
            first_spans.insert(&state.text, state.span);
            let state_id = self.types[id].states.push(State { name: state.text.clone(), is_final: false });
            self.state_in.insert((id, &state.text), state_id);
            self.states_named.entry(&state.text).or_default().push((id, state_id));
        }

        let has_states = !self.types[id].states.is_empty();
        if !has_states {
            // The only state of such a type has no name, and is not final.
            self.types[id].states.push(State { name: String::new(), is_final: false });
        }

        let mut finals = None;
        for item in &declaration.items {
            match item {
                ComponentItem::Final(set) if has_states => {
                    let span = set_span(set).unwrap_or(name.span);
                    report.extend(finals.replace(span).map(|first| repeated_final(name, span, first)));
                    for state in self.resolve_set(id, set, report) {
                        self.types[id].states[state].is_final = true;
                    }
                }
                ComponentItem::Transition(transition) => {
                    self.count_sources(id, &transition.from, transition.span, report);
                    if let Some(port) = &transition.port {
                        self.offer(id, port);
                    }
                }
                ComponentItem::Guard(guard) => {
                    self.count_sources(id, &guard.states, guard.span, report);
                    self.offer(id, &guard.port);
                }
                ComponentItem::States(_)
                | ComponentItem::Variables(_)
                | ComponentItem::Init(_)
                | ComponentItem::Final(_)
                | ComponentItem::FinalWhen(_) => {}
            }
        }
    }

    /// Records that the type has the port with this name.
    fn offer(&mut self, id: TypeId, name: &'a Ident) {
        let ports = &mut self.ports;
        let entry = self.port_named.entry(&name.text);
        let &mut (port, _) = entry.or_insert_with(|| (ports.push(name.text.clone()), name.span));

        if let Entry::Vacant(offer) = self.offers.entry((id, port)) {
            offer.insert(name.span);
            let first = StateId::new(0);
            self.types[id].transitions.push(Transition { from: first, port: Some(port), to: first });
        }
    }

    /// Limits the number of transitions that statements with several `sources` stand for.
    fn count_sources(&mut self, id: TypeId, sources: &StateSet, span: Span, report: &mut Report) {
        let count = match sources {
            StateSet::All(_) => self.types[id].states.len(),
            StateSet::Names(names) => names.len(),
        };
        self.abbreviated += count.saturating_sub(1);

        if self.abbreviated > MAX_ABBREVIATED && report.is_first(&errors::TOO_LARGE, "transitions") {
            let message = format!("state lists and `*` expand to more than {MAX_ABBREVIATED} transitions");
            report.add(Diagnostic::new(&errors::TOO_LARGE, message, span, "limit exceeded here"));
        }
    }

    fn resolve_set(&self, id: TypeId, set: &StateSet, report: &mut Report) -> Vec<StateId> {
        match set {
            StateSet::All(_) => self.types[id].states.indices().collect(),
            StateSet::Names(names) => {
                names.iter().filter_map(|name| self.state_of(id, name, report)).collect()
            }
        }
    }

    /// Looks up the state `name` in a type, and reports an error if there is none.
    pub(super) fn state_of(&self, id: TypeId, name: &Ident, report: &mut Report) -> Option<StateId> {
        let found = self.state_in.get(&(id, name.text.as_str())).copied();
        if found.is_none() {
            let states = self.types[id].states.iter().map(|state| state.name.as_str());
            let help = report.did_you_mean(&name.text, states);
            report.add(self.unknown_state_of(id, name, help));
        }
        found
    }

    /// Builds the diagnostic for a state that the type does not have.
    fn unknown_state_of(&self, id: TypeId, name: &Ident, help: Option<String>) -> Diagnostic {
        let component = &self.types[id];
        let diagnostic = Diagnostic::new(
            &errors::UNKNOWN_STATE,
            format!("`{}` has no state `{}`", component.name, name.text),
            name.span,
            "unknown state",
        );
        let help = help.or_else(|| {
            (component.states.len() <= 8).then(|| {
                let known: Vec<String> =
                    component.states.iter().map(|state| format!("`{}`", state.name)).collect();
                format!("the states of `{}` are {}", component.name, known.join(", "))
            })
        });
        with_help(diagnostic, help)
    }

    /// Whether the type has a transition on `port`.
    pub(crate) fn offers(&self, component: TypeId, port: PortId) -> bool {
        self.offers.contains_key(&(component, port))
    }
}

fn repeated_final(name: &Ident, span: Span, first: Span) -> Diagnostic {
    let message = format!("`{}` has more than one `final` statement", name.text);
    Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, span, "repeated here")
        .label(first, "first declared here")
        .help("list all the states in a single `final` statement")
}

/// Returns the states that a statement declares.
pub(crate) fn states_of(item: &ComponentItem) -> &[Ident] {
    match item {
        ComponentItem::States(names) => names,
        _ => &[],
    }
}

/// Returns the span of a set of states.
pub(super) fn set_span(set: &StateSet) -> Option<Span> {
    match set {
        StateSet::All(span) => Some(*span),
        StateSet::Names(names) => names.iter().map(|name| name.span).reduce(Span::to),
    }
}
