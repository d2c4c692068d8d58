//! Lowers component types: their states, initial and final states, transitions and ports.

use std::collections::BTreeMap;
use std::collections::hash_map::Entry;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::IndexVec;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::draft::predicates_by_name;
use super::names::{Report, defined_twice, with_help};
use crate::codes::{errors, warnings};
use crate::component::{
    ComponentType, PortId, State, StateId, Transition, TransitionId, Transitions, TypeId,
};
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
    /// For each transition of a statement with several sources, the first one of that statement.
    pub(crate) statements: BTreeMap<(TypeId, TransitionId), TransitionId>,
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
            initial: Vec::new(),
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
        if self.types[id].states.is_empty() {
            report.add(
                Diagnostic::new(
                    &errors::NO_STATES,
                    format!("component type `{}` has no states", name.text),
                    name.span,
                    "needs at least one state",
                )
                .help("add `states …;`"),
            );
        }
        let mut initial: Option<Span> = None;
        let mut finals: Option<Span> = None;
        let mut transitions = FxHashMap::default();
        for item in &declaration.items {
            match item {
                ComponentItem::States(_) | ComponentItem::Variables(_) => {}
                ComponentItem::Init(set) => {
                    let states = self.resolve_set(id, set, report);
                    if self.is_first("init", &mut initial, set, name, report) {
                        self.types[id].initial = states;
                    }
                }
                ComponentItem::Final(set) => {
                    let states = self.resolve_set(id, set, report);
                    if self.is_first("final", &mut finals, set, name, report) {
                        for state in states {
                            self.types[id].states[state].is_final = true;
                        }
                    }
                }
                ComponentItem::Transition(transition) => {
                    let port = transition.port.as_ref().map(|port| self.offer(id, port));
                    let sources = self.resolve_set(id, &transition.from, report).into_iter();
                    let Some(to) = self.state_of(id, &transition.to, report) else { continue };
                    let all = sources.map(|from| Transition { from, port, to });
                    self.add_transitions(id, all, transition.span, &mut transitions, report);
                }
                ComponentItem::Guard(guard) => {
                    let port = Some(self.offer(id, &guard.port));
                    let states = self.resolve_set(id, &guard.states, report).into_iter();
                    let loops = states.map(|state| Transition { from: state, port, to: state });
                    self.add_transitions(id, loops, guard.span, &mut transitions, report);
                }
            }
        }
    }

    /// Whether this is the component's first `keyword` statement. Reports a duplicate.
    fn is_first(
        &self,
        keyword: &str,
        first: &mut Option<Span>,
        set: &StateSet,
        name: &Ident,
        report: &mut Report,
    ) -> bool {
        let span = set_span(set).unwrap_or(name.span);
        let Some(first) = *first else {
            *first = Some(span);
            return true;
        };
        report.add(
            Diagnostic::new(
                &errors::DUPLICATE_DEFINITION,
                format!("`{}` has more than one `{keyword}` statement", name.text),
                span,
                "repeated here",
            )
            .label(first, "first declared here")
            .help(format!("list all the states in a single `{keyword}` statement")),
        );
        false
    }

    /// Returns the port with this name, and records that the type has it.
    fn offer(&mut self, id: TypeId, port: &'a Ident) -> PortId {
        let ports = &mut self.ports;
        let entry = self.port_named.entry(&port.text);
        let &mut (port_id, _) = entry.or_insert_with(|| (ports.push(port.text.clone()), port.span));
        self.offers.entry((id, port_id)).or_insert(port.span);
        port_id
    }

    /// Adds the transitions of the statement at `span`, skipping duplicates with a warning.
    fn add_transitions(
        &mut self,
        id: TypeId,
        transitions: impl ExactSizeIterator<Item = Transition>,
        span: Span,
        spans: &mut FxHashMap<(StateId, Option<PortId>, StateId), Span>,
        report: &mut Report,
    ) {
        let is_single = transitions.len() == 1;
        self.abbreviated += transitions.len().saturating_sub(1);
        if self.abbreviated > MAX_ABBREVIATED {
            if report.is_first(&errors::TOO_LARGE, "transitions") {
                let message =
                    format!("state lists and `*` expand to more than {MAX_ABBREVIATED} transitions");
                report.add(Diagnostic::new(&errors::TOO_LARGE, message, span, "limit exceeded here"));
            }
            return;
        }
        let mut repeated = None;
        let mut first = None;
        for transition in transitions {
            match spans.entry((transition.from, transition.port, transition.to)) {
                Entry::Occupied(known) => repeated = repeated.or(Some((transition.from, *known.get()))),
                Entry::Vacant(place) => {
                    place.insert(span);
                    let own = self.types[id].transitions.push(transition);
                    self.statements.extend((!is_single).then(|| ((id, own), *first.get_or_insert(own))));
                }
            }
        }
        let Some((from, first)) = repeated else { return };
        let (message, label) = match is_single {
            true => ("duplicate transition".to_owned(), "ignored"),
            false => {
                (format!("duplicate transition from `{}`", self.types[id].states[from].name), "repeated here")
            }
        };
        let diagnostic = Diagnostic::new(&warnings::DUPLICATE_TRANSITION, message, span, label);
        report.add(diagnostic.label(first, "first defined here"));
    }

    /// Resolves a set of states to a list in ascending order.
    pub(super) fn resolve_set(&self, id: TypeId, set: &StateSet, report: &mut Report) -> Vec<StateId> {
        let names = match set {
            StateSet::All(_) => return self.types[id].states.indices().collect(),
            StateSet::Names(names) => names,
        };
        let mut seen = FxHashSet::default();
        let mut states = Vec::new();
        for name in names {
            let Some(state) = self.state_of(id, name, report) else { continue };
            if seen.insert(state) {
                states.push(state);
            } else {
                report.add(Diagnostic::new(
                    &warnings::REPEATED_STATE,
                    format!("state `{}` is listed twice", name.text),
                    name.span,
                    "already listed",
                ));
            }
        }
        states.sort_unstable();
        states
    }

    /// Looks up the state `name` in a type, and reports an error if there is none.
    pub(super) fn state_of(&self, id: TypeId, name: &Ident, report: &mut Report) -> Option<StateId> {
        let found = self.state_in.get(&(id, name.text.as_str())).copied();
        // A type without states has already been reported.
        if found.is_none() && !self.types[id].states.is_empty() {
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
