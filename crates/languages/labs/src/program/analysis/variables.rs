//! The variables of the analysis. Each stands for the cells that share a set of values.

use rustc_hash::FxHashMap;

use crate::syntax::model::{KindId, NameId, System};
use crate::syntax::number::Width;

/// A variable of the environment, an attribute of a kind, or a variable of a stigmergy.
pub(super) type Var = usize;

/// The variables of a system, and which of them each cell belongs to.
pub(super) struct Variables<'a> {
    pub(super) system: &'a System,
    pub(super) width: Width,
    pub(super) cells: Vec<Var>,
    /// The attributes, by kind, and the stigmergic variables, which all kinds share.
    pub(super) of_agents: FxHashMap<(Option<KindId>, NameId), Var>,
    pub(super) count: usize,
}

impl<'a> Variables<'a> {
    pub(super) fn new(system: &'a System, width: Width) -> Self {
        let mut all = Variables {
            system,
            width,
            cells: vec![0; system.initial.len()],
            of_agents: FxHashMap::default(),
            count: system.environment.len(),
        };
        for (var, variable) in system.environment.iter().enumerate() {
            all.cells[variable.offset..variable.offset + variable.size()].fill(var);
        }
        for (agent, kind) in system.agents.enumerate() {
            for (name, places) in system.names.enumerate() {
                let Some(place) = &places.places[*kind] else { continue };
                let first = system.first_cells[agent] + place.offset;
                let key = (place.tuple.is_none().then_some(*kind), name);
                let var = *all.of_agents.entry(key).or_insert_with(|| {
                    all.count += 1;
                    all.count - 1
                });
                all.cells[first..first + place.size()].fill(var);
            }
        }
        all
    }

    /// Returns the variable `name` of a kind, if the kind declares it and has agents.
    pub(super) fn of(&self, kind: KindId, name: NameId) -> Option<Var> {
        let place = self.system.names[name].places[kind].as_ref()?;
        self.of_agents.get(&(place.tuple.is_none().then_some(kind), name)).copied()
    }
}
