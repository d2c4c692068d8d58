//! The map from the states of a protocol to those of its product. Only translation validation uses it.

use paramcheck_rewriting_instance::net::ComponentId;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_text::index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use super::cases::Splitter;
use super::layout::{Cell, Valuation};
use paramcheck_rewriting_protocol::instance::{Instance, State, reference};
use paramcheck_rewriting_protocol::model::{NONE, SortId};

/// The meaning of the local states of a product.
#[derive(Clone, Debug)]
pub(crate) struct Encoding {
    shared: TypeId,
    cells: IndexVec<TypeId, Vec<Cell>>,
    compared: FxHashSet<SortId>,
    states: IndexVec<TypeId, FxHashMap<Valuation, StateId>>,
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
        let states =
            |ty| splitter.states(ty).map(|state| (splitter.valuation(ty, state).clone(), state)).collect();
        Encoding {
            shared: layout.shared,
            cells: layout.cells.clone(),
            compared: layout.compared.clone(),
            states: layout.cells.indices().map(states).collect(),
        }
    }

    /// Returns the local state of `component`, or else of the hidden component, if the product has that state.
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
            let mut finite = finite.iter().copied();
            let indices = variable.indices.iter().map(|ty| match ty.component() {
                Some(_) => component.map(reference),
                None => finite.next(),
            });
            let indices: Vec<i64> = indices.collect::<Option<_>>()?;
            let value = state[instance.slot(*id, variable.owner.and(component), &indices)?];
            Some(if variable.ty.component().is_some() {
                let is_set = component.map_or(value != NONE, |holder| value == reference(holder));
                i64::from(is_set && view.is_started)
            } else if let Some(sort) = variable.ty.sort().filter(|_| value != NONE) {
                i64::from(self.compared.contains(&sort) && value == view.distinguished)
            } else {
                value
            })
        };
        let ty = component.map_or(self.shared, |component| instance.type_of(component));
        let valuation: Valuation = self.cells[ty].iter().map(value).collect::<Option<_>>()?;
        self.states[ty].get(&valuation).copied()
    }
}
