//! Warns about liveness properties that hold regardless of how the system behaves.

use std::cell::LazyCell;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::graph;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::codes::warnings;
use crate::component::{PortId, StateId, TypeId};
use crate::live::{Liveness, NamedLiveness, Places};
use crate::lower::live::span_of;
use crate::system::System;
use paramcheck_rewriting_syntax::ast::live::LivenessDefinition;

/// Returns the warnings about some properties of `system`, each given with its definition.
pub(crate) fn vacuous<'a>(
    system: &System,
    properties: impl IntoIterator<Item = (&'a LivenessDefinition, &'a NamedLiveness)>,
) -> Vec<Diagnostic> {
    let entered = LazyCell::new(|| entered(system));
    let mut report = Vec::new();
    for (definition, live) in properties {
        warn_of(definition, &live.form, &entered, &mut report);
    }
    report
}

fn warn_of(
    definition: &LivenessDefinition,
    live: &Liveness,
    entered: &FxHashSet<(TypeId, StateId)>,
    report: &mut Vec<Diagnostic>,
) {
    let (Liveness::Response { from, to } | Liveness::ResponseBySome { from, to }) = live else { return };
    let name = &definition.name.text;
    let help = "the property holds regardless of how the system behaves";
    if from.iter().all(|place| to.binary_search(place).is_ok()) {
        let message = format!("`{name}` holds trivially: every waiting state is also a target state");
        let label = "includes every waiting state";
        report.push(
            Diagnostic::new(&warnings::SERVED_AT_ONCE, message, span_of(&definition.to), label).help(help),
        );
    } else if !definition.from.is_empty() && !from.iter().any(|place| entered.contains(place)) {
        let verb = if definition.from.len() == 1 { "is" } else { "are" };
        let states = definition.from.iter().join("`, `");
        let message = format!("`{name}` holds vacuously: `{states}` {verb} never entered");
        let label = "not reachable by any transition that can fire";
        report.push(
            Diagnostic::new(&warnings::VACUOUS_LEADS_TO, message, span_of(&definition.from), label)
                .help(help),
        );
    }
}

/// Returns the states that are reachable in the graph of each component type, using internal transitions and
/// the ports that occur in interactions.
fn entered(system: &System) -> FxHashSet<(TypeId, StateId)> {
    let rules = || system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
    let mut used: FxHashSet<PortId> = FxHashSet::default();
    for interaction in rules().flat_map(|rule| &rule.interactions) {
        used.extend(interaction.participants.iter().map(|&(port, _)| port));
        used.extend(interaction.quantified.iter().map(|part| part.port));
    }
    let mut successors: FxHashMap<_, Places> = FxHashMap::default();
    for (id, component) in system.types.enumerate() {
        for transition in component
            .transitions
            .iter()
            .filter(|transition| transition.port.is_none_or(|port| used.contains(&port)))
        {
            successors.entry((id, transition.from)).or_default().push((id, transition.to));
        }
    }
    let atoms = rules().flat_map(|rule| rule.instance_atoms());
    let starts = atoms.flat_map(|atom| atom.initial.iter().map(|&state| (atom.component, state)));
    graph::reachable(starts, |place| successors.get(&place).into_iter().flatten().copied())
}
