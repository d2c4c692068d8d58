//! The system as a network: its agents, and the operators that they stand under.
//!
//! Agents are the operands of the outermost parallel compositions, from the left; constants, restrictions and
//! relabelings are looked through on the way to them. (`(A | B ^ 2) \ {a}` has three agents, `(A | B); C` is
//! one.) The agents of a choreography are its peers. What stands above the agents never changes, so a state
//! of the system is one behavior per agent. A step belongs to the agents that take part.

use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::behavior::{BehaviorId, Behaviors, Move};
use super::combine::Algebra;
use super::inner::Inner;

use crate::model::{
    LabelId, RelabelingId, RestrictionId, SynchronisationId, Synchronization, System, Term, TermId, tau,
};
use crate::show;
use paramcheck_reference::MAX_PROCESSES;
use paramcheck_text::limits::{Budget, Stop};

pub use paramcheck_reference::Incomplete;

/// An operator above the agents; what it stands over has smaller positions.
enum Node {
    Agent(u32),
    Parallel(SynchronisationId, Vec<usize>),
    Restrict(usize, RestrictionId),
    Relabel(usize, RelabelingId),
}

/// The agents of a system and what they stand under.
struct Network {
    /// The last one is the whole.
    nodes: Vec<Node>,
    /// What each agent is at first.
    agents: Vec<TermId>,
}

impl Network {
    fn new(system: &System, budget: &Budget) -> Result<Self, Incomplete> {
        let mut network = Network { nodes: Vec::new(), agents: Vec::new() };
        let mut known = FxHashMap::default();
        // A term still to be put in, or an operator whose parts are.
        enum Todo {
            Enter(TermId),
            Leave(TermId, usize),
        }
        let mut todo = vec![Todo::Enter(system.root)];
        let mut done: Vec<usize> = Vec::new();
        while let Some(next) = todo.pop() {
            if network.nodes.len() + todo.len() > MAX_PROCESSES {
                return Err(Incomplete::Agents);
            }
            budget.check()?;
            let node = match next {
                Todo::Enter(id) => match &system.terms[id] {
                    _ if !has_agents(system, id, &mut known) => network.agent(id),
                    Term::Constant(constant) => {
                        todo.push(Todo::Enter(system.constants[*constant].body));
                        continue;
                    }
                    Term::Parallel(synchronization, parts)
                        if system.synchronizations[*synchronization] == Synchronization::Rendezvous =>
                    {
                        let peers = parts
                            .iter()
                            .map(|part| {
                                let agent = network.agent(*part);
                                network.nodes.push(agent);
                                network.nodes.len() - 1
                            })
                            .collect();
                        Node::Parallel(*synchronization, peers)
                    }
                    term => {
                        let parts: Vec<TermId> = term.parts().collect();
                        todo.push(Todo::Leave(id, parts.len()));
                        todo.extend(parts.into_iter().rev().map(Todo::Enter));
                        continue;
                    }
                },
                Todo::Leave(id, count) => {
                    let parts = done.split_off(done.len().saturating_sub(count));
                    match (&system.terms[id], parts.as_slice()) {
                        (Term::Restrict(_, set), [inside]) => Node::Restrict(*inside, *set),
                        (Term::Relabel(_, map), [inside]) => Node::Relabel(*inside, *map),
                        (Term::Parallel(synchronization, _), _) => Node::Parallel(*synchronization, parts),
                        // No other term is entered.
                        _ => network.agent(id),
                    }
                }
            };
            network.nodes.push(node);
            done.push(network.nodes.len() - 1);
        }
        Ok(network)
    }

    fn agent(&mut self, term: TermId) -> Node {
        self.agents.push(term);
        Node::Agent(self.agents.len() as u32 - 1)
    }
}

/// Whether a parallel composition stands under constants, restrictions and relabelings alone.
fn has_agents(system: &System, term: TermId, known: &mut FxHashMap<TermId, bool>) -> bool {
    let mut path = Vec::new();
    let mut at = term;
    let result = loop {
        if let Some(result) = known.get(&at) {
            break *result;
        }
        path.push(at);
        at = match &system.terms[at] {
            Term::Parallel(..) => break true,
            Term::Constant(constant) => system.constants[*constant].body,
            Term::Restrict(inside, _) | Term::Relabel(inside, _) => *inside,
            _ => break false,
        };
    };
    known.extend(path.into_iter().map(|term| (term, result)));
    result
}

/// A step of the system.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Step<T = BehaviorId> {
    /// Its label.
    pub label: LabelId,
    /// Who takes part, ascending, and what each contributes: what it is afterwards.
    pub changes: Vec<(u32, T)>,
    /// For a `tau` made of an action and its co-action: the one with the smaller id.
    pub via: Option<LabelId>,
}

/// Executes a system.
pub struct Interpreter<'a> {
    system: &'a System,
    budget: &'a Budget,
    algebra: &'a Algebra<'a>,
    network: Network,
    behaviors: Behaviors<'a>,
}

impl<'a> Interpreter<'a> {
    /// An interpreter of `system`. `algebra` is that of the same system and budget.
    ///
    /// # Errors
    /// The budget ended, or the system has too many agents.
    pub(crate) fn new(
        system: &'a System,
        algebra: &'a Algebra<'a>,
        budget: &'a Budget,
    ) -> Result<Self, Incomplete> {
        let network = Network::new(system, budget)?;
        let behaviors = Behaviors::new(system, algebra, budget);
        Ok(Interpreter { system, budget, algebra, network, behaviors })
    }

    /// How many agents there are.
    pub fn agents(&self) -> usize {
        self.network.agents.len()
    }

    /// The names of the agents.
    pub fn agent_names(&self) -> Vec<String> {
        show::agents(self.system, &self.network.agents)
    }

    /// The first state: a behavior per agent.
    pub fn initial(&self) -> Vec<BehaviorId> {
        self.network.agents.iter().map(|term| self.behaviors.of_term(*term)).collect()
    }

    /// Whether a state is terminated.
    pub fn is_terminated(&self, state: &[BehaviorId]) -> bool {
        state.iter().all(|behavior| self.behaviors.is_terminated(*behavior))
    }

    /// A behavior as it would be written, up to about `limit` bytes.
    pub fn show(&self, behavior: BehaviorId, limit: usize) -> String {
        self.behaviors.show(behavior, limit)
    }

    /// The steps of a state, ascending, each once.
    ///
    /// # Errors
    /// The budget ended.
    pub fn steps(&mut self, state: &[BehaviorId]) -> Result<Vec<Step>, Stop> {
        let mut moves = Vec::with_capacity(state.len());
        for behavior in state {
            moves.push(self.moves(*behavior)?.iter().map(|step| (step.label, step.target)).collect());
        }
        let mut steps = self.joint_steps(&moves)?;
        // The way to a `tau` is for the reader: two ways to the same step are one step.
        steps.dedup_by(|one, other| one.label == other.label && one.changes == other.changes);
        Ok(steps)
    }

    /// What an agent can do by itself, before the operators above the agents apply.
    ///
    /// # Errors
    /// The budget ended.
    pub fn moves(&mut self, behavior: BehaviorId) -> Result<Rc<[Move]>, Stop> {
        self.behaviors.moves(behavior)
    }

    /// What an agent is made of.
    pub fn inner(&mut self, behavior: BehaviorId) -> Inner {
        self.behaviors.inner(behavior)
    }

    /// The steps of the system where each agent has these moves, a label and whatever it stands for;
    /// ascending.
    ///
    /// # Errors
    /// The budget ended.
    pub fn joint_steps<T: Copy + Ord>(&self, moves: &[Vec<(LabelId, T)>]) -> Result<Vec<Step<T>>, Stop> {
        let mut of_node: Vec<Vec<Step<T>>> = Vec::with_capacity(self.network.nodes.len());
        for node in &self.network.nodes {
            let mut take = |part: &usize| std::mem::take(&mut of_node[*part]);
            let steps = match node {
                Node::Agent(agent) => {
                    let step = |(label, what): &(LabelId, T)| Step {
                        label: *label,
                        changes: vec![(*agent, *what)],
                        via: None,
                    };
                    moves[*agent as usize].iter().map(step).collect()
                }
                Node::Restrict(inside, set) => {
                    let forbidden = &self.system.restrictions[*set];
                    let mut steps = take(inside);
                    steps.retain(|step| forbidden.binary_search(&step.label).is_err());
                    steps
                }
                Node::Relabel(inside, map) => {
                    let names = &self.system.relabelings[*map];
                    let mut steps = take(inside);
                    for step in &mut steps {
                        step.label = names.get(&step.label).copied().unwrap_or(step.label);
                    }
                    steps
                }
                Node::Parallel(synchronization, parts) => {
                    let parts: Vec<Vec<Step<T>>> = parts.iter().map(take).collect();
                    let synchronization = &self.system.synchronizations[*synchronization];
                    joint(self.algebra, synchronization, &parts)?
                }
            };
            of_node.push(steps);
        }
        self.budget.check()?;
        let Some(mut steps) = of_node.pop() else { unreachable!("a network has a root") };
        steps.sort();
        Ok(steps)
    }
}

/// The steps of operands side by side.
fn joint<T: Copy + Ord>(
    algebra: &Algebra<'_>,
    synchronization: &Synchronization,
    parts: &[Vec<Step<T>>],
) -> Result<Vec<Step<T>>, Stop> {
    let labels: Vec<Vec<LabelId>> =
        parts.iter().map(|steps| steps.iter().map(|step| step.label).collect()).collect();
    let mut result = Vec::new();
    algebra.combine(synchronization, &labels, |label, chosen| {
        let chosen: Vec<&Step<T>> = chosen.iter().map(|part| &parts[part.operand][part.step]).collect();
        let mut changes: Vec<(u32, T)> =
            chosen.iter().flat_map(|step| step.changes.iter().copied()).collect();
        changes.sort();
        let met = chosen.iter().map(|step| step.label).min().filter(|_| chosen.len() > 1 && label == tau());
        let via = met.or(chosen.iter().find_map(|step| step.via));
        result.push(Step { label, changes, via });
    })?;
    Ok(result)
}
