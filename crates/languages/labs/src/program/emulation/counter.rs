//! The program counters of agents as counters of a structure, and the triples that join terminated operands.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_program::Structure;
use paramcheck_program::expression::{Expression, Reference};
use paramcheck_program::triple::{Action, Agent, Counter, CounterId, Location, LocationId, OfferId, Triple};

use crate::program::triples;
use crate::syntax::model::{AgentId, KindId, System};

/// The counters of an agent.
pub(super) struct Counters {
    /// The counter of its first component.
    first: CounterId,
    /// For each triple of the agent, its entry condition.
    pub(super) entries: IndexVec<triples::TripleId, (CounterId, OfferId)>,
    /// For each triple, the locations that offer it.
    places: IndexVec<triples::TripleId, Vec<LocationId>>,
}

impl Counters {
    /// The counter of a component.
    pub(super) fn of(&self, component: triples::ComponentId) -> CounterId {
        CounterId::new(self.first.index() + component.index())
    }

    /// The condition that a triple is offered.
    pub(super) fn is_offered(&self, triple: triples::TripleId) -> Expression {
        Expression::Atom(Reference::At(self.entries[triple].0, self.places[triple].clone()))
    }
}

/// Adds all agents and their counters to `structure`. `title` describes a triple of a kind. The join triples
/// are returned instead of added, because they must come last.
pub(super) fn counters(
    system: &System,
    kinds: &IndexVec<KindId, triples::Structure>,
    title: impl Fn(KindId, triples::TripleId) -> String,
    structure: &mut Structure,
) -> (IndexVec<AgentId, Counters>, Vec<Triple>) {
    let mut unused = (1..).map(OfferId);
    let mut all = IndexVec::new();
    let mut joins = Vec::new();
    for (agent, kind) in system.agents.enumerate() {
        let of_kind = &kinds[*kind];
        let first = structure.counters.len();
        let number = agent.index() as u32;
        let name = system.agent_name(agent);
        structure.agents.push(Agent { name: name.clone(), counter: CounterId::new(first) });
        let offers: Vec<OfferId> = unused.by_ref().take(of_kind.triples.len()).collect();
        let done: Vec<OfferId> = unused.by_ref().take(of_kind.components.len()).collect();
        let mut places: IndexVec<triples::TripleId, Vec<LocationId>> =
            of_kind.triples.iter().map(|_| Vec::new()).collect();
        let mut own_joins = Vec::new();
        for (id, component) in of_kind.components.enumerate() {
            let counter = CounterId::new(first + id.index());
            let mut locations = IndexVec::new();
            for (at, location) in component.locations.enumerate() {
                let is_final = at.index() == 0;
                let mut offered: Vec<OfferId> =
                    location.offers.iter().map(|offer| offers[offer.index()]).collect();
                for offer in &location.offers {
                    places[*offer].push(LocationId::new(at.index()));
                }
                if is_final && component.parent.is_some() {
                    offered.push(done[id.index()]);
                }
                if let Some(joined) = location.joined {
                    let Some(offer) = unused.next() else { unreachable!("the range has no end") };
                    offered.push(offer);
                    let mut entry = vec![(counter, offer)];
                    let children = component.children.iter().map(|child| child.index());
                    entry.extend(children.map(|child| (CounterId::new(first + child), done[child])));
                    entry.sort_unstable();
                    let exit = vec![(counter, LocationId::new(joined.index()))];
                    let depth = std::iter::successors(Some(id), |id| of_kind.components[*id].parent).count();
                    own_joins.push((depth, Triple::new(number, entry, Action::Join, exit)));
                }
                offered.sort_unstable();
                offered.dedup();
                let name = match (is_final, location.joined) {
                    (true, _) => "ended".to_owned(),
                    (_, Some(_)) => format!("{}: waiting for its operands", at.index()),
                    _ => {
                        let what = location.offers.iter().map(|offer| title(*kind, *offer));
                        let what: String = itertools::join(what, " ++ ").chars().take(80).collect();
                        format!("{}: {}", at.index(), if what.is_empty() { "Nil" } else { &what })
                    }
                };
                locations.push(Location { offers: offered, is_final, name });
            }
            let is_own = component.parent.is_none();
            structure.counters.push(Counter {
                name: if is_own { name.clone() } else { format!("{name}.{}", id.index()) },
                agent: number,
                parent: component.parent.map(|parent| CounterId::new(first + parent.index())),
                locations,
                initial: LocationId::new(if is_own { of_kind.initial.index() } else { 0 }),
            });
        }
        // Inner compositions end before those around them.
        own_joins.sort_by_key(|(depth, _)| std::cmp::Reverse(*depth));
        joins.extend(own_joins.into_iter().map(|(_, triple)| triple));
        let entry = |(triple, offer): (&triples::Triple, &OfferId)| {
            (CounterId::new(first + triple.component.index()), *offer)
        };
        let entries = of_kind.triples.iter().zip(&offers).map(entry).collect();
        all.push(Counters { first: CounterId::new(first), entries, places });
    }
    (all, joins)
}
