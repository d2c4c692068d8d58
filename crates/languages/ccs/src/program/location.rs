//! From positions to locations: exit conditions, counters, names.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_program::triple::{
    Agent, Counter, CounterId, Location, LocationId, NotEncoded, OfferId, Structure, Triple, counter_name,
};
use rustc_hash::FxHashMap;

use super::agents::Drafts;
use super::joint::Draft;
use super::position::{ContinuationId, PositionId, Positions};
use crate::program::work::Work;
use crate::syntax::model::{System, TermId};
use crate::syntax::show::{self, Level};

/// The maximum length of the name of a location.
const MAX_NAME_LENGTH: usize = 24;

/// The maximum number of consecutive terms in the name of a location.
const FOLLOWING: usize = 3;

/// Completes `structure` from the drafts.
pub(crate) fn finish(
    system: &System,
    positions: Positions<'_>,
    drafts: Drafts,
    structure: &mut Structure,
    work: &mut Work<'_>,
) -> Result<(), NotEncoded> {
    let agents: Vec<TermId> = drafts.agents.iter().map(|(term, ..)| *term).collect();
    let names = show::agents(system, &agents);

    let mut children = vec![0; names.len()];
    for (id, draft) in positions.counters.enumerate() {
        let agent = &names[draft.agent as usize];
        let name = match draft.parent {
            None => {
                structure.agents.push(Agent { name: agent.clone(), counter: id });
                agent.clone()
            }
            Some(_) => {
                let number = &mut children[draft.agent as usize];
                *number += 1;
                counter_name(agent, *number)
            }
        };

        structure.counters.push(Counter {
            name,
            agent: draft.agent,
            parent: draft.parent,
            locations: IndexVec::new(),
            initial: LocationId::new(0),
        });
    }

    let mut locations = Locations {
        system,
        positions: &positions,
        of_position: positions.positions.iter().map(|_| None).collect(),
        ids: FxHashMap::default(),
        names: FxHashMap::default(),
    };
    let starts: FxHashMap<CounterId, OfferId> =
        drafts.agents.iter().map(|(_, begin, start)| (positions.positions[*begin].counter, *start)).collect();
    for (id, draft) in positions.counters.enumerate() {
        work.step()?;
        match starts.get(&id) {
            Some(start) => {
                let start = Location { offers: vec![*start], is_final: false, name: "start".to_owned() };
                structure.counters[id].locations.push(start);
            }
            None => {
                locations.of(draft.end, structure, work)?;
            }
        }
    }

    for draft in drafts.triples {
        let exit = locations.exit(&draft.exit, structure, work)?;
        let Draft { entry, action, agents, via, .. } = draft;
        structure.triples.push(Triple { agents, via, ..Triple::new(0, entry, action, exit) });
    }
    Ok(())
}

/// The locations created so far.
struct Locations<'a> {
    system: &'a System,
    positions: &'a Positions<'a>,
    of_position: IndexVec<PositionId, Option<LocationId>>,
    /// The locations, keyed by counter, offers and finality.
    ids: FxHashMap<(CounterId, Vec<OfferId>, bool), LocationId>,
    /// The number of uses of each name.
    names: FxHashMap<(CounterId, String), usize>,
}

impl Locations<'_> {
    /// Returns the exit condition that moves to `positions`, in order.
    fn exit(
        &mut self,
        positions: &[PositionId],
        structure: &mut Structure,
        work: &mut Work<'_>,
    ) -> Result<Vec<(CounterId, LocationId)>, NotEncoded> {
        let mut exit: Vec<(CounterId, usize, LocationId)> = Vec::with_capacity(positions.len());
        let mut todo = Vec::new();
        for position in positions {
            todo.push(*position);
            while let Some(position) = todo.pop() {
                work.conditions(1)?;
                let location = self.of(position, structure, work)?;
                exit.push((self.positions.positions[position].counter, exit.len(), location));
                todo.extend(self.positions.started_by(position));
            }
        }
        // Keep the last location of each counter.
        exit.sort_unstable_by_key(|(counter, order, _)| (*counter, std::cmp::Reverse(*order)));
        exit.dedup_by_key(|(counter, ..)| *counter);
        Ok(exit.into_iter().map(|(counter, _, location)| (counter, location)).collect())
    }

    /// The location of a position.
    fn of(
        &mut self,
        position: PositionId,
        structure: &mut Structure,
        work: &mut Work<'_>,
    ) -> Result<LocationId, NotEncoded> {
        if let Some(id) = self.of_position[position] {
            return Ok(id);
        }
        let offers = self.positions.own_offers(position);
        work.conditions(offers.len())?;
        let draft = &self.positions.positions[position];
        let counter = draft.counter;
        let is_final = self.positions.counters[counter].end == position;
        let key = (counter, offers, is_final);
        let id = match self.ids.get(&key) {
            Some(id) => *id,
            None => {
                let name = self.name(counter, draft.term, draft.continuation);
                let location = Location { offers: key.1.clone(), is_final, name };
                let id = structure.counters[counter].locations.push(location);
                self.ids.insert(key, id);
                id
            }
        };
        self.of_position[position] = Some(id);
        Ok(id)
    }

    /// Names a location by its abbreviated remaining term. Duplicate names are numbered.
    fn name(&mut self, counter: CounterId, term: TermId, next: ContinuationId) -> String {
        let mut terms = vec![term];
        let mut after = self.positions.continuations[next];
        while terms.len() < FOLLOWING
            && let Some((term, _, next)) = after
        {
            terms.push(term);
            after = self.positions.continuations[next];
        }
        let system = self.system;
        let mut name = show::write(None, MAX_NAME_LENGTH, |part| match part {
            None if terms.len() > 1 => {
                (Level::Sequence, show::joined(terms.iter().copied().map(Some), "; ", Level::Postfix))
            }
            part => show::expand(system, part.unwrap_or(term), Some),
        });
        if after.is_some() && !name.ends_with('…') {
            name.push_str("; …");
        }
        let count = self.names.entry((counter, name.clone())).or_default();
        *count += 1;
        if *count > 1 { format!("{name}#{count}") } else { name }
    }
}
