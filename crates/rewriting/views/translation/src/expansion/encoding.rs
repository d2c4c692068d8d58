//! The maps between the states of a protocol and those of its expansion. No proof depends on them.

use indexmap::IndexSet;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_protocol::semantics::UNIT;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net};
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::Expansion;
use super::cases::Splitter;
use super::layout::{Cell, Valuation};
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State, reference};
use paramcheck_rewriting_protocol::model::{NONE, SortId, VariableId};

/// The meaning of the local states of an expansion.
#[derive(Clone, Debug)]
pub(crate) struct Encoding {
    shared: TypeId,
    cells: IndexVec<TypeId, Vec<Cell>>,
    compared: FxHashSet<SortId>,
    states: IndexVec<TypeId, IndexSet<Valuation, FxBuildHasher>>,
}

/// One of the images of a state.
#[derive(Clone, Copy)]
pub(crate) struct View {
    /// The opaque or ordered value that is distinguished from all others.
    pub(crate) distinguished: i64,
    /// Whether the start step has been taken. Before it, every reference is `none`.
    pub(crate) is_started: bool,
}

impl Encoding {
    pub(super) fn new(splitter: &Splitter<'_>) -> Self {
        let layout = splitter.layout;
        let states = |ty| splitter.states(ty).map(|state| splitter.valuation(ty, state).clone()).collect();
        Encoding {
            shared: layout.shared,
            cells: layout.cells.clone(),
            compared: layout.compared.clone(),
            states: layout.cells.indices().map(states).collect(),
        }
    }

    /// Returns the local state of `component`, or else of the hidden component, if the expansion has that state.
    pub(crate) fn local_state(
        &self,
        instance: &Instance<'_>,
        state: &State,
        component: Option<ComponentId>,
        view: View,
    ) -> Option<StateId> {
        let value = |cell: &Cell| {
            let Cell::Element(id, finite) = cell else { return Some(view.is_started.into()) };
            let variable = &instance.protocol.variables[*id];
            let value = state[slot(instance, *id, finite, component)?];
            Some(if variable.ty.component().is_some() {
                let is_set = component.map_or(value != NONE, |holder| value == reference(holder));
                i64::from(is_set && view.is_started)
            } else if let Some(sort) = variable.ty.sort()
                && value != NONE
            {
                i64::from(self.compared.contains(&sort) && value == view.distinguished)
            } else {
                value
            })
        };
        let ty = component.map_or(self.shared, |component| instance.type_of(component));
        let valuation: Valuation = self.cells[ty].iter().map(value).collect::<Option<_>>()?;
        self.states[ty].get_index_of(&valuation).map(StateId::new)
    }
}

impl Expansion {
    /// The opaque or ordered values that [`Expansion::values`] uses.
    pub const DATA: [i64; 2] = [UNIT, 2 * UNIT];

    /// Returns the values of the kept variables in a marking of `net`, or `None` if that precedes the start step.
    /// `instance` must be the [projection](Expansion::project) of `net`.
    pub fn values(
        &self,
        instance: &Instance<'_>,
        net: &Net,
        marking: &Marking,
    ) -> Option<Vec<(SlotId, i64)>> {
        let encoding = &self.encoding;
        let mut holders: Vec<_> =
            originals(net, instance.net).iter().copied().zip(marking.iter().copied()).collect();
        if holders.len() == instance.net.components().len() {
            holders.push((None, StateId::new(0)));
        }

        let mut values = Vec::new();
        for (component, state) in holders {
            let ty = component.map_or(encoding.shared, |component| instance.type_of(component));
            for (cell, &value) in encoding.cells[ty].iter().zip(&encoding.states[ty][state.index()]) {
                let (id, finite) = match cell {
                    Cell::Started if value == 0 => return None,
                    Cell::Started => continue,
                    Cell::Element(id, finite) => (*id, finite),
                };
                let ty = &instance.protocol.variables[id].ty;
                let value = match (ty.component(), component) {
                    (Some(_), Some(holder)) if value != 0 => reference(holder),
                    (Some(_), None) if value == 0 => NONE,
                    (Some(_), _) => continue,
                    _ if ty.sort().is_some() && value != NONE => Expansion::DATA[usize::from(value != 0)],
                    _ => value,
                };
                let slot = slot(instance, id, finite, component);
                values.push((slot.expect("every cell has a slot"), value));
            }
        }
        Some(values)
    }
}

/// Returns the component of `projected` for each component of `net`, an instance of an expansion; `None` for the
/// hidden one.
pub(crate) fn originals(net: &Net, projected: &Net) -> IndexVec<ComponentId, Option<ComponentId>> {
    let added = net.tree().nodes.len() - projected.tree().nodes.len();
    net.components()
        .iter()
        .map(|component| projected.component_at(component.node.checked_sub(added)?, component.atom))
        .collect()
}

/// Returns the slot for a cell of `component`, or else of the hidden component. The cell has these `finite` indices.
fn slot(
    instance: &Instance<'_>,
    id: VariableId,
    finite: &[i64],
    component: Option<ComponentId>,
) -> Option<SlotId> {
    let variable = &instance.protocol.variables[id];
    let mut finite = finite.iter().copied();
    let indices = variable.indices.iter().map(|ty| match ty.component() {
        Some(_) => component.map(reference),
        None => finite.next(),
    });
    let indices: Vec<i64> = indices.collect::<Option<_>>()?;
    instance.slot(id, variable.owner.and(component), &indices)
}
