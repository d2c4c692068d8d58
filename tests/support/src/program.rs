//! Checks that sequential programs behave like their triple structures when they are run or verified.

pub mod bounded;
pub mod growth;
pub mod results;
pub mod standalone;

use std::collections::{BTreeMap, VecDeque};
use std::fs;

use paramcheck_base::index::Idx;
use paramcheck_program::Structure;
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::TripleId;
use paramcheck_reference::{LabelId, Schedule};

use crate::root;

/// A query that is never violated.
fn nothing() -> Query {
    Query { name: "nothing".to_owned(), demand: Demand::Never(Condition::Constant(false)) }
}

/// A triple structure and its queries, from which programs are generated.
pub struct Subject {
    /// The name used in assertion messages.
    pub name: String,
    /// The triples.
    pub structure: Structure,
    /// The properties.
    pub queries: Vec<Query>,
}

impl Subject {
    /// The program for one query.
    pub fn program<'a>(&'a self, query: &'a Query, schedule: Schedule) -> Program<'a> {
        Program { model: &self.name, structure: &self.structure, query, schedule }
    }
}

/// The examples with the given extension.
pub fn examples(extension: &str) -> Vec<String> {
    let root = root();
    let mut found = Vec::new();
    let mut open = vec!["examples".to_owned()];
    while let Some(folder) = open.pop() {
        for entry in fs::read_dir(root.join(&folder)).unwrap() {
            let entry = entry.unwrap();
            let name = format!("{folder}/{}", entry.file_name().into_string().unwrap());
            if entry.path().is_dir() && name != "examples/variables" && name != "examples/deadlocks" {
                open.push(name);
            } else if name.ends_with(extension) {
                found.push(name);
            }
        }
    }
    found.sort();
    assert!(!found.is_empty());
    found
}

/// A point in a run: the state, the agent whose turn it is (under round-robin), and the last label.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    state: State,
    turn: u32,
    did: Option<LabelId>,
}

/// The reference semantics of programs.
pub struct Plain<'a> {
    structure: &'a Structure,
    evolution: Evolution<'a>,
    schedule: Schedule,
}

impl<'a> Plain<'a> {
    /// The semantics of `structure` under `schedule`.
    pub fn new(structure: &'a Structure, schedule: Schedule) -> Self {
        Plain { structure, evolution: Evolution::new(structure), schedule }
    }

    fn initial(&self) -> Vec<Moment> {
        self.evolution.initial().into_iter().map(|state| Moment { state, turn: 0, did: None }).collect()
    }

    /// The steps that the scheduler allows.
    fn steps(&self, moment: &Moment) -> Vec<(TripleId, Moment)> {
        let agents = self.structure.agents.len().max(1) as u32;
        let successors = self.evolution.successors(&moment.state);
        let wait = |agent: &u32| (agent + agents - moment.turn) % agents;
        let waits =
            successors.iter().filter_map(|(id, _)| self.structure.triples[*id].agents.iter().map(wait).min());
        let actor = waits.min().map(|least| (moment.turn + least) % agents);
        let allowed = successors.into_iter().filter_map(|(id, state)| {
            let triple = &self.structure.triples[id];
            let did = triple.label();
            if self.schedule != Schedule::RoundRobin || triple.agents.is_empty() {
                return Some((id, Moment { state, turn: moment.turn, did }));
            }
            let actor = actor.filter(|actor| triple.agents.contains(actor))?;
            Some((id, Moment { state, turn: (actor + 1) % agents, did }))
        });
        allowed.collect()
    }

    fn holds(&self, condition: &Condition, moment: &Moment) -> bool {
        let all = |parts: &[Condition]| parts.iter().all(|part| self.holds(part, moment));
        match condition {
            Condition::Constant(value) => *value,
            Condition::Did(labels) => moment.did.is_some_and(|label| labels.contains(&label)),
            Condition::Can(labels) => self.steps(moment).iter().any(|(id, _)| {
                self.structure.triples[*id].label().is_some_and(|label| labels.contains(&label))
            }),
            Condition::Stuck => self.evolution.successors(&moment.state).is_empty(),
            Condition::Terminated => self.structure.is_terminated(&moment.state),
            Condition::At(counter, locations) => locations.contains(&moment.state.location(*counter)),
            Condition::Count(terms, comparison, bound) => {
                let inside =
                    terms.iter().filter(|term| term.locations.contains(&moment.state.location(term.counter)));
                comparison.holds(inside.map(|term| term.weight).sum(), *bound)
            }
            // Only LAbS uses this condition, and its programs are compared with its own reference semantics.
            Condition::Holds(_) => panic!("{condition:?}"),
            Condition::Not(inner) => !self.holds(inner, moment),
            Condition::And(parts) => all(parts),
            Condition::Or(parts) => parts.iter().any(|part| self.holds(part, moment)),
        }
    }

    /// Returns the distance to the nearest moment that satisfies `condition`, if any, and the number of
    /// reachable moments.
    fn search(&self, condition: &Condition) -> (Option<u32>, usize) {
        let mut distances: BTreeMap<Moment, u32> = BTreeMap::new();
        let mut queue: VecDeque<Moment> = VecDeque::new();
        for moment in self.initial() {
            distances.insert(moment.clone(), 0);
            queue.push_back(moment);
        }
        let mut nearest = None;
        while let Some(moment) = queue.pop_front() {
            let distance = distances[&moment];
            if nearest.is_none() && self.holds(condition, &moment) {
                nearest = Some(distance);
            }
            for (_, next) in self.steps(&moment) {
                if !distances.contains_key(&next) {
                    distances.insert(next.clone(), distance + 1);
                    queue.push_back(next);
                }
            }
        }
        (nearest, distances.len())
    }

    /// Whether some run, fair or not, avoids `condition` forever.
    fn can_avoid(&self, condition: &Condition) -> bool {
        let mut known: BTreeMap<Moment, Vec<Moment>> = BTreeMap::new();
        let mut open: Vec<Moment> =
            self.initial().into_iter().filter(|first| !self.holds(condition, first)).collect();
        while let Some(moment) = open.pop() {
            if known.contains_key(&moment) {
                continue;
            }
            let steps = self.steps(&moment);
            if steps.is_empty() {
                return true;
            }
            let next: Vec<Moment> =
                steps.into_iter().map(|(_, next)| next).filter(|next| !self.holds(condition, next)).collect();
            open.extend(next.iter().cloned());
            known.insert(moment, next);
        }
        // Repeatedly remove moments without successors. If any remain, there is a cycle.
        loop {
            let before = known.len();
            let left: Vec<Moment> = known.keys().cloned().collect();
            for moment in left {
                if !known[&moment].iter().any(|next| known.contains_key(next)) {
                    known.remove(&moment);
                }
            }
            if known.len() == before {
                return before > 0;
            }
        }
    }

    /// Whether `query` is violated, ignoring fairness.
    pub fn is_violated(&self, query: &Query) -> bool {
        match &query.demand {
            Demand::Never(condition) => self.search(condition).0.is_some(),
            Demand::Eventually(condition) => self.can_avoid(condition),
            Demand::Recoverable { .. } => panic!("{query:?}"),
        }
    }

    /// Replays a trace from the initial state with `values`, or from any initial state. Returns the moments
    /// visited.
    fn follow(&self, triples: &[TripleId], values: Option<&Vec<i64>>) -> Option<Vec<Moment>> {
        let initial = self.initial().into_iter();
        let mut initial = initial.filter(|first| values.is_none_or(|values| first.state.values == *values));
        initial.find_map(|first| {
            let mut moments = vec![first];
            for triple in triples {
                let (_, next) = self.steps(moments.last()?).into_iter().find(|(id, _)| id == triple)?;
                moments.push(next);
            }
            Some(moments)
        })
    }
}

/// The triple with this number.
pub fn triple(number: usize) -> TripleId {
    TripleId::new(number)
}
