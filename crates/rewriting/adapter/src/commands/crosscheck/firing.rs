//! Finds the actions, transitions and ports that no explored state enables. Exploration has not tested them.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Unknown;
use paramcheck_rewriting_protocol::model::{ActionId, Protocol};
use paramcheck_rewriting_protocol::semantics::Origin;
use paramcheck_rewriting_rules::component::{PortId, TypeId};
use paramcheck_rewriting_search::encoded::Prepared;
use paramcheck_rewriting_search::safety::search;
use paramcheck_rewriting_successors::nets::system::search::Reduction;

/// The parts of a model that have not fired so far.
pub(super) struct Unfired {
    actions: BTreeSet<ActionId>,
    ports: BTreeSet<(TypeId, PortId)>,
}

impl Unfired {
    pub(super) fn new(protocol: &Protocol) -> Self {
        let ports =
            protocol.port_transitions.iter().map(|transition| (transition.arrow.owner, transition.port));
        Unfired { actions: protocol.actions.indices().collect(), ports: ports.collect() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.actions.is_empty() && self.ports.is_empty()
    }

    /// Removes what a reachable state of an instance enables. The error is the limit that stopped the search.
    pub(super) fn explore(
        &mut self,
        Prepared { instance, system }: &Prepared<'_>,
        limits: &Limits<'_>,
    ) -> Result<(), Unknown> {
        let searched = search(instance, system, &[], Reduction::default(), limits);
        for command in system.enabled_so_far() {
            if let Origin::Action(action) = command.origin {
                self.actions.remove(&action);
            }
            for participant in &command.participants {
                self.ports.remove(&(instance.type_of(participant.component), participant.port));
            }
        }
        searched.incomplete.map_or(Ok(()), Err)
    }

    /// Returns names such as `grant`, `Node: idle -> busy` and `Node.out`.
    pub(super) fn names(&self, protocol: &Protocol) -> Vec<String> {
        let system = &protocol.architecture;
        let idle =
            self.actions.iter().filter(|id| protocol.cases(**id).all(|case| self.actions.contains(&case)));
        let actions = idle.map(|id| &protocol.actions[*id]).map(|action| match &action.arrow {
            Some(arrow) => format!("{}: {}", system.types[arrow.owner].name, action.name),
            None => action.name.clone(),
        });
        let ports =
            self.ports.iter().map(|&(ty, port)| format!("{}.{}", system.types[ty].name, system.ports[port]));
        actions.chain(ports).unique().collect()
    }
}
