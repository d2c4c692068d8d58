//! The check that triples are bisimilar to a process, done agent by agent against the reference semantics.
//!
//! A global state is a tuple of agent states, and a step affects only its participants. The following three
//! conditions therefore imply strong bisimilarity of the whole, including labels, participants and
//! termination.
//!
//! 1. *Shape*: each counter, start triple and join triple belongs to one agent, and a step consists of one
//!    part per participant. An isolated agent thus has two labeled transition systems: one from its parts,
//!    and one from its moves in the reference semantics.
//! 2. *Agents*: for each agent, these two are strongly bisimilar, including termination.
//! 3. *Composition*: the steps are exactly the combinations of parts that the operators above the agents
//!    allow.
//!
//! Parts and moves that occur in no step are first removed on both sides. The label of each part is an
//! untrusted hint from the triples ([`Triple::parts`]); a wrong hint fails condition 2 or 3. The cost is the
//! sum of the agents' sizes instead of their product, so the check is fast for systems of several agents.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_ccs_model::model::{LabelId, tau};
use paramcheck_ccs_model::semantics::behavior::BehaviorId;
use paramcheck_ccs_model::semantics::lts::Transition;
use paramcheck_ccs_model::semantics::network::Interpreter;
use paramcheck_equivalence::compare::are_bisimilar;
use paramcheck_equivalence::{self as equivalence};
use paramcheck_program::Structure;
use paramcheck_program::evolution::Evolution;
use paramcheck_program::triple::{Action, Agent, Counter, CounterId, LocationId, OfferId, Triple, TripleId};
use paramcheck_reference::Incomplete;
use paramcheck_reference::lts::Lts;
use rustc_hash::{FxHashMap, FxHashSet};

/// Whether the triples are bisimilar to the interpreter's process. Also false if an agent has more than
/// `max_states` states, or the triples do not have the required shape.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn is_faithful(
    structure: &Structure,
    interpreter: &mut Interpreter<'_>,
    max_states: usize,
    budget: &Budget,
) -> Result<bool, Stop> {
    let Some(mut parts) = Parts::new(structure) else { return Ok(false) };
    if structure.agents.len() != interpreter.agents() {
        return Ok(false);
    }
    let Some(by_triples) = parts.agents(max_states, budget)? else { return Ok(false) };
    let Some(by_rules) = agents_by_rules(interpreter, &structure.labels, max_states, budget)? else {
        return Ok(false);
    };
    for (one, other) in by_triples.iter().zip(&by_rules) {
        match are_bisimilar(one, other, budget) {
            Ok(true) => {}
            Err(equivalence::Error::Stopped(stop)) => return Err(stop),
            _ => return Ok(false),
        }
    }
    parts.are_all_combinations(interpreter, budget)
}

/// One agent's contribution to a step.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Part {
    label: LabelId,
    entry: Vec<(CounterId, OfferId)>,
    exit: Vec<(CounterId, LocationId)>,
}

/// A structure whose steps are made of parts.
struct Parts<'a> {
    structure: &'a Structure,
    /// The parts of each agent.
    parts: Vec<IndexVec<PartId, Part>>,
    /// The steps whose parts are all locally enabled in some state: the label, and each participant with its
    /// part.
    steps: Vec<(LabelId, Vec<(u32, PartId)>)>,
    /// The start and join triples of each agent.
    silent: Vec<Vec<TripleId>>,
}

paramcheck_base::define_index! {
    /// The index of a part within its agent.
    pub struct PartId;
}

impl<'a> Parts<'a> {
    /// Splits the triples into parts. Returns `None` if a triple does not consist of one part per
    /// participant.
    fn new(structure: &'a Structure) -> Option<Parts<'a>> {
        if !structure.variables.is_empty() {
            return None;
        }
        let count = structure.agents.len();
        let agent_of = |counter: CounterId| Some(structure.counters.get(counter)?.agent);
        let mut ids: Vec<FxHashMap<Part, PartId>> = vec![FxHashMap::default(); count];
        let mut parts: Vec<IndexVec<PartId, Part>> = (0..count).map(|_| IndexVec::new()).collect();
        let empty = || Part { label: tau(), entry: Vec::new(), exit: Vec::new() };
        let mut steps = Vec::new();
        let mut silent = vec![Vec::new(); count];
        for (id, triple) in structure.triples.enumerate() {
            let mut concerned: BTreeMap<u32, Part> = BTreeMap::new();
            for (counter, offer) in &triple.entry {
                let part = concerned.entry(agent_of(*counter)?).or_insert_with(&empty);
                part.entry.push((*counter, *offer));
            }
            for (counter, location) in &triple.exit {
                // A triple may only set the counters of its participants.
                let part = concerned.get_mut(&agent_of(*counter)?)?;
                part.exit.push((*counter, *location));
            }
            let is_plain = triple.guard.is_true() && triple.assignments.is_empty() && triple.cases.is_empty();
            let agents: Vec<u32> = concerned.keys().copied().collect();
            if !is_plain || agents != triple.agents {
                return None;
            }
            let Some(label) = triple.label() else {
                let [agent] = agents.as_slice() else { return None };
                silent.get_mut(*agent as usize)?.push(id);
                continue;
            };
            if triple.parts.len() != agents.len() {
                return None;
            }
            let mut step = Vec::new();
            for ((agent, mut part), own) in concerned.into_iter().zip(&triple.parts) {
                part.label = *own;
                let ids = ids.get_mut(agent as usize)?;
                let parts = parts.get_mut(agent as usize)?;
                step.push((agent, *ids.entry(part.clone()).or_insert_with(|| parts.push(part))));
            }
            steps.push((label, step));
        }
        Some(Parts { structure, parts, steps, silent })
    }

    /// The transition system of each isolated agent. Removes the steps with a part that is never enabled,
    /// until a fixed point. Returns `None` if an agent has too many states.
    fn agents(&mut self, max_states: usize, budget: &Budget) -> Result<Option<Vec<Lts>>, Stop> {
        loop {
            let mut agents = Vec::new();
            let mut enabled = Vec::new();
            for agent in 0..self.structure.agents.len() as u32 {
                let Some((lts, parts)) = self.agent(agent, max_states, budget)? else { return Ok(None) };
                agents.push(lts);
                enabled.push(parts);
            }
            let before = self.steps.len();
            self.steps.retain(|(_, parts)| {
                parts.iter().all(|(agent, part)| enabled[*agent as usize].contains(part))
            });
            if self.steps.len() == before {
                return Ok(Some(agents));
            }
        }
    }

    /// The transition system of an isolated agent, and its parts that are enabled in some state.
    fn agent(
        &self,
        agent: u32,
        max_states: usize,
        budget: &Budget,
    ) -> Result<Option<(Lts, FxHashSet<PartId>)>, Stop> {
        let used: BTreeSet<PartId> = self
            .steps
            .iter()
            .flat_map(|(_, parts)| parts.iter().filter(|(own, _)| *own == agent).map(|(_, part)| *part))
            .collect();
        let used: Vec<PartId> = used.into_iter().collect();
        let alone = self.alone(agent, &used);
        let (lts, taken) = Evolution::new(&alone).lts(max_states, budget);
        match lts.incomplete {
            // Parts are the first triples.
            None => Ok(Some((lts, taken.iter().map(|id| used[id.index()]).collect()))),
            Some(Incomplete::Stopped(stop)) => Err(stop),
            Some(_) => Ok(None),
        }
    }

    /// The structure of one agent: its counters, then the parts `used` as triples, then its start and join
    /// triples.
    fn alone(&self, agent: u32, used: &[PartId]) -> Structure {
        let structure = self.structure;
        let mut alone = Structure { labels: structure.labels.clone(), ..Structure::default() };
        let mut ids: FxHashMap<CounterId, CounterId> = FxHashMap::default();
        for (id, counter) in structure.counters.enumerate().filter(|(_, counter)| counter.agent == agent) {
            let parent = counter.parent.and_then(|parent| ids.get(&parent).copied());
            ids.insert(id, alone.counters.push(Counter { agent: 0, parent, ..counter.clone() }));
        }
        if let Some(about) = structure.agents.get(agent as usize)
            && let Some(counter) = ids.get(&about.counter)
        {
            alone.agents.push(Agent { name: about.name.clone(), counter: *counter });
        }
        let mut add = |action, entry: &[(CounterId, OfferId)], exit: &[(CounterId, LocationId)]| {
            let entry = entry.iter().filter_map(|(at, offer)| Some((*ids.get(at)?, *offer))).collect();
            let exit = exit.iter().filter_map(|(at, to)| Some((*ids.get(at)?, *to))).collect();
            alone.triples.push(Triple::new(0, entry, action, exit));
        };
        for part in used.iter().filter_map(|id| self.parts[agent as usize].get(*id)) {
            add(Action::Step(part.label), &part.entry, &part.exit);
        }
        for triple in self.silent[agent as usize].iter().filter_map(|id| structure.triples.get(*id)) {
            add(triple.action, &triple.entry, &triple.exit);
        }
        alone
    }

    /// Whether the steps are exactly the combinations of their parts that the operators above the agents
    /// allow.
    fn are_all_combinations(&self, interpreter: &Interpreter<'_>, budget: &Budget) -> Result<bool, Stop> {
        let mut used: Vec<BTreeSet<PartId>> = vec![BTreeSet::new(); self.parts.len()];
        let mut pace = budget.pace();
        let mut steps: FxHashSet<(LabelId, &[(u32, PartId)])> = FxHashSet::default();
        for (label, parts) in &self.steps {
            pace()?;
            for (agent, part) in parts {
                used[*agent as usize].insert(*part);
            }
            steps.insert((*label, parts));
        }
        let moves = |(own, used): (&IndexVec<PartId, Part>, &BTreeSet<PartId>)| {
            used.iter().filter_map(|id| Some((own.get(*id)?.label, *id))).collect()
        };
        let moves: Vec<Vec<(LabelId, PartId)>> = self.parts.iter().zip(&used).map(moves).collect();
        let mut count = 0;
        let combinations = interpreter.joint_steps(&moves)?;
        let mut before: Option<(LabelId, &[(u32, PartId)])> = None;
        for step in &combinations {
            pace()?;
            let this = (step.label, step.changes.as_slice());
            // The combinations are sorted, so duplicates are adjacent. The origin of a `tau` is irrelevant.
            if before == Some(this) {
                continue;
            }
            before = Some(this);
            count += 1;
            if !steps.contains(&this) {
                return Ok(false);
            }
        }
        Ok(count == steps.len())
    }
}

/// The transition system of each isolated agent in the reference semantics, without the moves that occur in
/// no step. Returns `None` if an agent has too many states.
fn agents_by_rules(
    interpreter: &mut Interpreter<'_>,
    labels: &IndexVec<LabelId, String>,
    max_states: usize,
    budget: &Budget,
) -> Result<Option<Vec<Lts>>, Stop> {
    let mut useful: Option<Vec<BTreeSet<LabelId>>> = None;
    loop {
        let mut agents = Vec::new();
        let mut offered: Vec<BTreeSet<LabelId>> = Vec::new();
        for (agent, initial) in interpreter.initial().into_iter().enumerate() {
            let is_useful = |label: LabelId| {
                useful.as_ref().is_none_or(|useful| useful.get(agent).is_some_and(|own| own.contains(&label)))
            };
            let lts = agent_by_rules(interpreter, labels, initial, is_useful, max_states, budget)?;
            let Some(lts) = lts else { return Ok(None) };
            offered.push(lts.all_transitions().iter().map(|transition| transition.label).collect());
            agents.push(lts);
        }
        let moves: Vec<Vec<(LabelId, LabelId)>> =
            offered.iter().map(|own| own.iter().map(|label| (*label, *label)).collect()).collect();
        let mut combined: Vec<BTreeSet<LabelId>> = vec![BTreeSet::new(); offered.len()];
        for step in interpreter.joint_steps(&moves)? {
            for (agent, label) in step.changes {
                combined[agent as usize].insert(label);
            }
        }
        if combined == offered {
            return Ok(Some(agents));
        }
        useful = Some(combined);
    }
}

fn agent_by_rules(
    interpreter: &mut Interpreter<'_>,
    labels: &IndexVec<LabelId, String>,
    initial: BehaviorId,
    is_useful: impl Fn(LabelId) -> bool,
    max_states: usize,
    budget: &Budget,
) -> Result<Option<Lts>, Stop> {
    let mut lts = Lts::new(labels.clone(), vec![String::new()]);
    let alone = lts.agent_set(&[0]);
    let mut ids: FxHashMap<BehaviorId, u32> = FxHashMap::default();
    let mut states = vec![initial];
    ids.insert(initial, lts.add_state(interpreter.is_terminated(&[initial])));
    let mut next = 0;
    let mut pace = budget.pace();
    while let Some(state) = states.get(next).copied() {
        next += 1;
        let mut transitions = Vec::new();
        for step in interpreter.moves(state)?.iter().filter(|step| is_useful(step.label)) {
            pace()?;
            let target = *ids.entry(step.target).or_insert_with(|| {
                states.push(step.target);
                lts.add_state(interpreter.is_terminated(&[step.target]))
            });
            transitions.push(Transition { label: step.label, target, agents: alone });
        }
        if states.len() > max_states {
            return Ok(None);
        }
        lts.expand(transitions);
    }
    Ok(Some(lts))
}
