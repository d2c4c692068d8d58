//! The possible effects of a symbol's context on the components in its slots.
//!
//! A component that moves forever follows a cycle. A partial limit is discarded as soon as no context can
//! close that cycle, and a ranking is complete as soon as no context can increase it.

use std::collections::BTreeSet;

use paramcheck_model::component::{PortId, TypeId};
use paramcheck_model::rule::Ownership;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

use super::graph::{Edges, Graph};
use crate::direct::Direct;
use crate::direct::grammar::{SharedSlot, SlotParticipant, SymbolId, SymbolKind};

/// The possible effects of all contexts on one slot.
#[derive(Clone, Default)]
pub(super) struct Open {
    /// The ports through which the context interacts with the component.
    ports: BTreeSet<PortId>,
    /// Whether another part shares the component, in which case any port may be used.
    is_shared: bool,
    /// Whether the component is created in the context, which then has its internal transitions.
    pub(super) is_borrowed: bool,
    /// For each type, the edges of these ports.
    pub(super) by_ports: IndexVec<TypeId, Edges>,
}

impl Open {
    pub(super) fn is_closed(&self) -> bool {
        !self.is_shared && self.ports.is_empty()
    }
}

/// The context of each slot of each symbol.
pub(super) type Contexts = IndexVec<SymbolId, Vec<Open>>;

pub(super) fn contexts(
    engine: &Direct<'_>,
    graphs: &IndexVec<TypeId, Graph>,
    budget: &Budget,
) -> Result<Contexts, Stop> {
    let Direct { system, grammar, .. } = engine;
    let mut all = borrowing(engine);
    let mut waiting: BTreeSet<_> = grammar.productions.indices().collect();
    while let Some(id) = waiting.pop_last() {
        budget.check()?;
        let production = &grammar.productions[id];
        let split = grammar.symbols[production.left].slots;
        let mut here = vec![Open::default(); production.variables.len()];
        for (&slot, above) in production.output.iter().zip(&all[production.result]) {
            here[slot] = above.clone();
        }
        for &SlotParticipant { port, slot } in
            production.interactions.iter().flat_map(|interaction| &interaction.participants)
        {
            here[slot].ports.insert(port);
        }
        for &SharedSlot { left, right } in &production.shared {
            (here[left].is_shared, here[split + right].is_shared) = (true, true);
        }
        for (part, first) in
            [(production.left, 0)].into_iter().chain(production.right.map(|part| (part, split)))
        {
            for (known, more) in all[part].iter_mut().zip(&here[first..]) {
                if (more.is_shared && !known.is_shared) || !more.ports.is_subset(&known.ports) {
                    known.is_shared |= more.is_shared;
                    known.ports.extend(&more.ports);
                    waiting.extend(&grammar.symbols[part].made_by);
                }
            }
        }
    }
    for open in all.iter_mut().flatten() {
        budget.check()?;
        for (component, graph) in system.types.iter().zip(graphs) {
            let is_open = |port| open.is_shared || open.ports.contains(&port);
            let transitions =
                component.transitions.iter().filter(|transition| transition.port.is_some_and(is_open));
            let edges = transitions.fold(0, |edges, one| edges | graph.edge(one));
            open.by_ports.push(edges);
        }
    }
    Ok(all)
}

/// Returns the initial contexts, which record only whether each slot is borrowed.
fn borrowing(Direct { system, grammar, .. }: &Direct<'_>) -> Contexts {
    let slot = |is_borrowed| Open { is_borrowed, ..Open::default() };
    let mut all = Contexts::new();
    for symbol in grammar.symbols.iter() {
        all.push(match symbol.kind {
            SymbolKind::Predicate(id) => system.predicates[id]
                .parameters
                .iter()
                .map(|parameter| slot(parameter.ownership == Ownership::Borrowed))
                .collect(),
            SymbolKind::Instance { .. } => vec![slot(false)],
            SymbolKind::Borrowed { .. } => vec![slot(true)],
            // A prefix has a single production, whose parts are earlier symbols.
            SymbolKind::Prefix => {
                let production = &grammar.productions[symbol.made_by[0]];
                let parts = [production.left].into_iter().chain(production.right).flat_map(|part| &all[part]);
                let owned = production.variables.iter().zip(parts).filter(|(_, open)| !open.is_borrowed);
                let owned: BTreeSet<_> = owned.map(|(&variable, _)| variable).collect();
                production
                    .output
                    .iter()
                    .map(|&from| slot(!owned.contains(&production.variables[from])))
                    .collect()
            }
        });
    }
    all
}
