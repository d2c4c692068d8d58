//! Pictures of processes as automata. Each automaton shows one agent, without the restrictions and
//! relabelings around it.
//!
//! The operands of a parallel composition inside an agent get their own automata. While they run, the agent
//! stays in one state, which it leaves by `λ join`. This split is incorrect if the composition is an
//! alternative of a choice, and misleading under a restriction. Such an agent is drawn with all its
//! interleavings, if the result is small enough.

mod atlas;

use std::collections::VecDeque;

use crate::semantics::behavior::BehaviorId;
use crate::semantics::explore::with_interpreter;
use crate::semantics::inner::Inner;
use crate::semantics::network::Interpreter;
use crate::syntax::model::System;
use crate::syntax::show;
pub(super) use atlas::Atlas;
use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Failure, Output};
use paramcheck_picture::automata::{self, Automaton, INTERNAL, JOIN, State, Transition, parallel_name};
use paramcheck_picture::{MAX_STATES, undrawable};
use paramcheck_program::triple::counter_name;
use paramcheck_reference::Incomplete;

/// The pictures of processes.
pub(super) const PICTURES: &[Output] = &[automata::OUTPUT, super::graph::PICTURE];

/// The maximum number of distinct agents, and of operands within one agent.
const MAX_AUTOMATA: usize = 60;
/// The maximum length of a term that is used as the name of a state, in characters.
const MAX_NAME: usize = 16;
/// The maximum length of a term in a tooltip, in bytes.
const MAX_TOOLTIP: usize = 400;
const HELP: &str = "`--what triples --as dot` writes the agents for Graphviz, without a limit";

/// Draws the automata of a system. Identical agents are drawn once.
pub(super) fn draw(
    picture: &str,
    system: &System,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    automata::check_name(picture)?;
    let built = with_interpreter(system, budget, |interpreter| build(system, interpreter));
    let (all, _) = built.map_err(|incomplete| match incomplete {
        Incomplete::Stopped(stop) => Failure::Stopped(stop),
        other => undrawable(other.to_string(), HELP),
    })??;
    Ok(automata::draw(&format!("{}: agents", show::term(system, system.root, 60)), &all, about.as_dot)?)
}

fn too_large(subject: &str, max: usize, things: &str) -> Failure {
    undrawable(
        format!("{subject} has more than {max} {things}, and a picture of them would not be legible"),
        HELP,
    )
}

/// Builds the automata of the picture, and the parts of each distinct agent.
fn build(
    system: &System,
    interpreter: &mut Interpreter<'_>,
) -> Result<(Vec<Automaton>, Vec<Vec<Part>>), Failure> {
    let initial = interpreter.initial();
    let mut names = initial.iter().copied().zip(interpreter.agent_names()).into_group_map();
    if names.len() > MAX_AUTOMATA {
        return Err(too_large("the system", MAX_AUTOMATA, "different agents"));
    }
    let mut automata = Vec::<Automaton>::new();
    let mut agents = Vec::new();
    for first in initial {
        let Some(names) = names.remove(&first) else { continue };
        let mut parts = agent_parts(system, interpreter, &Part::new(names, first))?;
        for index in 0..parts.len() {
            // Identical sequential parts share an automaton.
            let is_equal =
                |other: &&Part| other.forks.is_empty() && other.states[0] == parts[index].states[0];
            parts[index].automaton =
                parts[..index].iter().find(is_equal).map_or(automata.len(), |equal| equal.automaton);
            match automata.get_mut(parts[index].automaton) {
                Some(shared) => shared.name += &format!(", {}", parts[index].names.join(", ")),
                None => automata.push(parts[index].to_automaton(interpreter, &parts)),
            }
        }
        agents.push(parts);
    }
    Ok((automata, agents))
}

/// The parts of the agent whose initial behavior is that of `root`.
fn agent_parts(
    system: &System,
    interpreter: &mut Interpreter<'_>,
    root: &Part,
) -> Result<Vec<Part>, Failure> {
    let mut is_restricted = false;
    let split = split(system, interpreter, root, &mut is_restricted).transpose();
    let mut interleaved = || {
        let mut part = root.clone();
        let mut state = 0;
        while state < part.states.len() {
            part.expand(system, interpreter, state)?;
            state += 1;
        }
        Ok(vec![part])
    };
    match split {
        None => interleaved(),
        Some(parts) if is_restricted => interleaved().or(parts),
        Some(parts) => parts,
    }
}

/// Splits an agent into its own part and the parts of its operands. Returns `None` if a composition is an
/// alternative of a choice. Sets `is_restricted` if a composition is under a restriction.
fn split(
    system: &System,
    interpreter: &mut Interpreter<'_>,
    root: &Part,
    is_restricted: &mut bool,
) -> Result<Option<Vec<Part>>, Failure> {
    let mut parts = vec![root.clone()];
    let mut pending = VecDeque::from([(0, 0)]);
    while let Some((index, state)) = pending.pop_front() {
        let behavior = parts[index].states[state];
        let known = parts[index].states.len();
        match interpreter.inner(behavior) {
            Inner::Alternative => return Ok(None),
            Inner::Parallel { operands, after, is_restricted: here }
                if !interpreter.is_terminated(&[behavior]) =>
            {
                *is_restricted |= here;
                let fork = Fork { state, operands: parts.len()..parts.len() + operands.len() };
                if fork.operands.end > MAX_AUTOMATA {
                    return Err(too_large(&root.quoted_names(), MAX_AUTOMATA, "components"));
                }
                for operand in operands {
                    pending.push_back((parts.len(), 0));
                    let names = root.names.iter().map(|name| counter_name(name, parts.len())).collect();
                    parts.push(Part::new(names, operand));
                }
                parts[index].forks.push(fork);
                parts[index].add_transition(state, after, JOIN.to_owned())?;
            }
            Inner::Parallel { .. } | Inner::Sequential => parts[index].expand(system, interpreter, state)?,
        }
        pending.extend((known..parts[index].states.len()).map(|state| (index, state)));
    }
    Ok(Some(parts))
}

/// The automaton of an agent or of an operand. Its states are behaviors.
#[derive(Clone)]
struct Part {
    /// The index of the part's automaton in the picture.
    automaton: usize,
    /// The part's name in each of the identical agents.
    names: Vec<String>,
    /// The states. The first is the initial state.
    states: Vec<BehaviorId>,
    transitions: Vec<Transition>,
    forks: Vec<Fork>,
}

/// A state in which other parts run in parallel.
#[derive(Clone)]
struct Fork {
    state: usize,
    operands: std::ops::Range<usize>,
}

impl Part {
    fn new(names: Vec<String>, initial: BehaviorId) -> Part {
        Part { automaton: 0, names, states: vec![initial], transitions: Vec::new(), forks: Vec::new() }
    }

    fn quoted_names(&self) -> String {
        format!("`{}`", self.names.join(", "))
    }

    fn add_transition(&mut self, from: usize, target: BehaviorId, label: String) -> Result<(), Failure> {
        let to = self.states.iter().position(|&state| state == target).unwrap_or_else(|| {
            self.states.push(target);
            self.states.len() - 1
        });
        if self.states.len() > MAX_STATES {
            return Err(too_large(&self.quoted_names(), MAX_STATES, "states"));
        }
        let transition = Transition { from, to, label };
        if !self.transitions.contains(&transition) {
            self.transitions.push(transition);
        }
        Ok(())
    }

    /// Adds the transitions that leave a state.
    fn expand(
        &mut self,
        system: &System,
        interpreter: &mut Interpreter<'_>,
        from: usize,
    ) -> Result<(), Failure> {
        for step in interpreter.moves(self.states[from])?.iter() {
            self.add_transition(from, step.target, edge_label(show::label(system, step.label)))?;
        }
        Ok(())
    }

    fn to_automaton(&self, interpreter: &Interpreter<'_>, parts: &[Part]) -> Automaton {
        let operand_name = |index: usize| match &parts[index].names[..] {
            [name] => name.clone(),
            _ => format!(".{index}"),
        };
        let states = self.states.iter().enumerate().map(|(number, &behavior)| {
            let tooltip = interpreter.show(behavior, MAX_TOOLTIP);
            let name = match self.forks.iter().find(|fork| fork.state == number) {
                Some(fork) => parallel_name(&fork.operands.clone().map(operand_name).collect_vec()),
                None if tooltip.chars().count() <= MAX_NAME => tooltip.clone(),
                None => format!("s{}", number + 1),
            };
            State { name, tooltip, is_final: interpreter.is_terminated(&[behavior]) }
        });
        Automaton {
            name: self.names.join(", "),
            states: states.collect(),
            initial: vec![0],
            transitions: self.transitions.clone(),
            ..Automaton::default()
        }
    }
}

pub(super) fn edge_label(action: String) -> String {
    if action == "tau" { INTERNAL.to_owned() } else { action }
}
