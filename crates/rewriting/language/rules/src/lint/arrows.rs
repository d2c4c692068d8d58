//! Reads the arrows of each component type as a graph over its states, and warns about repetitions in them.

use std::collections::BTreeSet;

use paramcheck_base::graph::reachable;
use paramcheck_base::index::IndexVec;
use paramcheck_rewriting_syntax::ast::data::Behavior;
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model, StateSet};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::codes::warnings;
use crate::component::{ComponentType, StateId, Transition, Transitions, TypeId};
use crate::lower::component::Components;
use crate::lower::draft::{Draft, Target};
use crate::lower::productive::Derivable;

/// The graphs of the component types.
pub(super) struct Graphs {
    /// The types, with one transition for each source of an arrow.
    pub(super) types: IndexVec<TypeId, ComponentType>,
    /// The states in which components start. There are none for a type that is never instantiated.
    pub(super) starts: IndexVec<TypeId, BTreeSet<StateId>>,
    /// The states that are reachable if all transitions can fire.
    pub(super) entered: IndexVec<TypeId, FxHashSet<StateId>>,
}

impl Graphs {
    /// Returns the graphs, unless the model has other behavior than arrows, or names an unknown state.
    pub(super) fn new(
        model: &Model,
        draft: &Draft,
        derivable: &Derivable,
        report: &mut Vec<Diagnostic>,
    ) -> Option<Graphs> {
        if model.items.iter().any(|item| matches!(item, Item::Action(_))) {
            return None;
        }

        let components = &draft.components;
        let mut graphs = Graphs { types: IndexVec::new(), starts: IndexVec::new(), entered: IndexVec::new() };
        for id in components.types.indices() {
            graphs.types.push(graph(components, id, report)?);
            graphs.starts.push(BTreeSet::new());
        }

        let rules = draft.rules.iter().filter(|rule| derivable.is_reachable[rule.head]);
        for atom in rules.flat_map(|rule| &rule.atoms) {
            let Target::Instance(id) = atom.target else { continue };
            let initial = match &atom.syntax.initial {
                Some(set) => states(components, id, set, report)?,
                None => graphs.types[id].initial.clone(),
            };
            if initial.is_empty() || !atom.syntax.values.is_empty() {
                return None;
            }
            graphs.starts[id].extend(initial);
        }

        for (ty, starts) in graphs.types.iter().zip(&graphs.starts) {
            let targets = |state| ty.transitions_from(state).map(|(_, transition)| transition.to);
            graphs.entered.push(reachable(starts.iter().copied(), targets));
        }
        Some(graphs)
    }
}

fn graph(components: &Components, id: TypeId, report: &mut Vec<Diagnostic>) -> Option<ComponentType> {
    let mut graph = ComponentType {
        initial: Vec::new(),
        transitions: Transitions::default(),
        ..components.types[id].clone()
    };
    let mut spans = FxHashMap::default();
    for item in &components.declarations[id].items {
        let (sources, port, target, span) = match item {
            ComponentItem::Transition(arrow) if arrow.behavior == Behavior::default() => {
                (&arrow.from, arrow.port.as_ref(), Some(state(components, id, &arrow.to)?), arrow.span)
            }
            ComponentItem::Guard(guard) if guard.condition.is_none() => {
                (&guard.states, Some(&guard.port), None, guard.span)
            }
            ComponentItem::Transition(_) | ComponentItem::Guard(_) | ComponentItem::FinalWhen(_) => {
                return None;
            }
            ComponentItem::Init(set) => {
                graph.initial = states(components, id, set, report)?;
                continue;
            }
            ComponentItem::Final(set) => {
                states(components, id, set, report)?;
                continue;
            }
            ComponentItem::States(_) | ComponentItem::Variables(_) => continue,
        };

        let port = port.map(|port| components.port_named[port.text.as_str()].0);
        let mut repeated = None;
        for from in states(components, id, sources, report)? {
            let to = target.unwrap_or(from);
            let first = *spans.entry((from, port, to)).or_insert(span);
            if first == span {
                graph.transitions.push(Transition { from, port, to });
            } else {
                repeated.get_or_insert((from, first));
            }
        }

        if let Some((from, first)) = repeated {
            let message = format!("duplicate transition from `{}`", graph.states[from].name);
            let warning = Diagnostic::new(&warnings::DUPLICATE_TRANSITION, message, span, "repeated here");
            report.push(warning.label(first, "first defined here"));
        }
    }
    Some(graph)
}

fn state(components: &Components, id: TypeId, name: &Ident) -> Option<StateId> {
    components.state_in.get(&(id, name.text.as_str())).copied()
}

/// Resolves a set of states, and warns about those that it lists twice.
fn states(
    components: &Components,
    id: TypeId,
    set: &StateSet,
    report: &mut Vec<Diagnostic>,
) -> Option<Vec<StateId>> {
    let StateSet::Names(names) = set else { return Some(components.types[id].states.indices().collect()) };

    let mut states = BTreeSet::new();
    for name in names {
        if !states.insert(state(components, id, name)?) {
            let message = format!("state `{}` is listed twice", name.text);
            report.push(Diagnostic::new(&warnings::REPEATED_STATE, message, name.span, "already listed"));
        }
    }
    Some(Vec::from_iter(states))
}
