//! A system as a network of agents under static operators.
//!
//! The agents are the operands of the outermost parallel compositions, numbered from left to right.
//! Constants, restrictions and relabelings above these compositions are transparent. For example,
//! `(A | B ^ 2) \ {a}` has three agents, and `(A | B); C` has one. The agents of a choreography are its
//! peers.
//!
//! The operators above the agents never change, so a state of the system consists of one behavior per agent.
//! A step belongs to all agents that take part in it.

use std::rc::Rc;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::MAX_PROCESSES;
use rustc_hash::FxHashMap;

use super::behavior::{BehaviorId, Behaviors, Move};
use super::combine::Algebra;
use super::inner::Inner;
use crate::syntax::model::{
    LabelId, RelabelingId, RestrictionId, Synchronization, SynchronizationId, System, Term, TermId, tau,
};
use crate::syntax::show;
use crate::syntax::show::{Level, Todo};

pub use paramcheck_reference::Incomplete;

/// An agent, or an operator above the agents. Operands have smaller positions than their operator.
enum Node {
    Agent(u32),
    Parallel(SynchronizationId, Vec<usize>),
    Restrict(usize, RestrictionId),
    Relabel(usize, RelabelingId),
}

/// The agents of a system and the operators above them.
struct Network {
    /// The nodes, with the root last.
    nodes: Vec<Node>,
    /// The initial term of each agent.
    agents: Vec<TermId>,
}

impl Network {
    fn new(system: &System, budget: &Budget) -> Result<Self, Incomplete> {
        let mut network = Network { nodes: Vec::new(), agents: Vec::new() };
        let mut known = FxHashMap::default();
        // Either a term to visit, or an operator whose operands have been visited.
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
                        // No other kind of term is entered.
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

/// Whether `term` is a parallel composition, possibly under constants, restrictions and relabelings.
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
    /// The label of the step.
    pub label: LabelId,
    /// The participating agents in ascending order, each with its contribution, which by default is its next
    /// behavior.
    pub changes: Vec<(u32, T)>,
    /// If the step is a `tau` that synchronizes an action with its co-action, whichever of the two has the
    /// smaller id.
    pub via: Option<LabelId>,
}

/// An interpreter that computes the steps of a system.
pub struct Interpreter<'a> {
    system: &'a System,
    budget: &'a Budget,
    algebra: &'a Algebra<'a>,
    network: Network,
    behaviors: Behaviors<'a>,
}

impl<'a> Interpreter<'a> {
    /// Creates an interpreter for `system`. `algebra` must have been created for the same system and budget.
    ///
    /// # Errors
    /// The budget is exhausted, or the system has too many agents.
    pub(crate) fn new(
        system: &'a System,
        algebra: &'a Algebra<'a>,
        budget: &'a Budget,
    ) -> Result<Self, Incomplete> {
        let network = Network::new(system, budget)?;
        let behaviors = Behaviors::new(system, algebra, budget);
        Ok(Interpreter { system, budget, algebra, network, behaviors })
    }

    /// Returns the names of the agents.
    pub(crate) fn agent_names(&self) -> Vec<String> {
        show::agents(self.system, &self.network.agents)
    }

    /// Returns the initial state, with one behavior per agent.
    pub fn initial(&self) -> Vec<BehaviorId> {
        self.network.agents.iter().map(|term| self.behaviors.of_term(*term)).collect()
    }

    /// Whether every agent has terminated in `state`.
    pub fn is_terminated(&self, state: &[BehaviorId]) -> bool {
        state.iter().all(|behavior| self.behaviors.is_terminated(*behavior))
    }

    /// Returns a behavior in source syntax, truncated after about `limit` bytes.
    pub fn show(&self, behavior: BehaviorId, limit: usize) -> String {
        self.behaviors.show(behavior, limit)
    }

    /// Returns a state as one term, truncated after about `limit` bytes.
    pub(crate) fn show_state(&self, state: &[BehaviorId], limit: usize) -> String {
        let postfix = |inside, operator| {
            (Level::Postfix, vec![Todo::Term(inside, Level::Postfix), Todo::Text(operator)])
        };
        show::write(self.network.nodes.len() - 1, limit, |node| match &self.network.nodes[node] {
            Node::Agent(agent) => {
                let text = self.show(state[*agent as usize], limit);
                // Every operator is printed with a dot or a space, except relabeling, which needs no parentheses.
                let level = if text.contains(' ') {
                    Level::Parallel
                } else if text.contains('.') {
                    Level::Sequence
                } else {
                    Level::Atom
                };
                (level, vec![Todo::Text(text)])
            }
            Node::Parallel(synchronization, parts) => {
                let operator = show::operator(self.system, &self.system.synchronizations[*synchronization]);
                (Level::Parallel, show::joined(parts.iter().copied(), &operator, Level::Sequence))
            }
            Node::Restrict(inside, set) => postfix(*inside, show::restriction(self.system, *set)),
            Node::Relabel(inside, map) => postfix(*inside, show::relabeling(self.system, *map)),
        })
    }

    /// Returns the steps of `state`, sorted and without duplicates.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn steps(&mut self, state: &[BehaviorId]) -> Result<Vec<Step>, Stop> {
        let mut moves = Vec::with_capacity(state.len());
        for behavior in state {
            moves.push(self.moves(*behavior)?.iter().map(|step| (step.label, step.target)).collect());
        }
        let mut steps = self.joint_steps(&moves)?;
        // `via` is only for display, so steps that differ in nothing else are duplicates.
        steps.dedup_by(|left, right| left.label == right.label && left.changes == right.changes);
        Ok(steps)
    }

    /// Returns the steps of a single agent, before the operators above the agents are applied.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn moves(&mut self, behavior: BehaviorId) -> Result<Rc<[Move]>, Stop> {
        self.behaviors.moves(behavior)
    }

    /// Returns the top-level structure of an agent's behavior.
    pub(crate) fn inner(&mut self, behavior: BehaviorId) -> Inner {
        self.behaviors.inner(behavior)
    }

    /// Combines the moves of the agents into the steps of the system, in ascending order. `moves` has one
    /// list per agent, and each move is a label with a payload of the caller's choice.
    ///
    /// # Errors
    /// The budget is exhausted.
    fn joint_steps<T: Copy + Ord>(&self, moves: &[Vec<(LabelId, T)>]) -> Result<Vec<Step<T>>, Stop> {
        let mut of_node: Vec<Vec<Step<T>>> = Vec::with_capacity(self.network.nodes.len());
        for node in &self.network.nodes {
            let mut take = |part: &usize| std::mem::take(&mut of_node[*part]);
            let steps = match node {
                Node::Agent(agent) => {
                    let step = |(label, payload): &(LabelId, T)| Step {
                        label: *label,
                        changes: vec![(*agent, *payload)],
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

/// Returns the steps of a parallel composition, given the steps of its operands.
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
        let synchronized = if chosen.len() > 1 && label == tau() {
            chosen.iter().map(|step| step.label).min()
        } else {
            None
        };
        let via = synchronized.or(chosen.iter().find_map(|step| step.via));
        result.push(Step { label, changes, via });
    })?;
    Ok(result)
}
