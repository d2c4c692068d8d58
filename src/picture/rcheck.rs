//! Systems in R-CHECK: the structure automata of their agents, and a run as a sequence chart.
//!
//! Locations have the numbers of `-automaton-state`, and the same colours in both pictures. An edge is `label!` or
//! `label?`; a legend has the whole commands. In the chart a broadcast is dashed, a multicast solid, and a step from
//! point to point has a box at the supplier and the data of both.

use super::automata::{Automaton, State, draw_all};
use super::dot::all_automata;
use super::sequence::{Chart, Form, Life, Mode, Move, Step, left_out};
use super::{MAX_LIFELINES, MAX_STATES, TooLarge, View, font};
use crate::report::rcheck::document::RcheckTrace;
use crate::report::rcheck::{LOCATION, RcheckStep, assignments, value_lines};
use crate::report::text::plural;
use paramcheck_rcheck::model::{Agent, BROADCAST, System};
use paramcheck_rcheck::semantics::step::{Executed, Message};
use paramcheck_rcheck::vocabulary::Rcheck;
use paramcheck_text::index::Idx;
use paramcheck_text::reading::excerpt;
use paramcheck_verdict::rcheck::{End, Run};

/// The longest line above or below a chart, in letters.
const MAX_LINE: usize = 140;
const TITLE: &str = "structure automata";

/// The structure automata of all agents; `text` is the file of the system.
///
/// # Errors
/// There is too much to draw.
pub fn automata(system: &System, text: &str) -> Result<String, TooLarge> {
    for agent in &system.agents {
        TooLarge::check("locations of one agent", agent.locations, MAX_STATES)?;
    }
    Ok(draw_all(TITLE, &system.agents.iter().map(|agent| automaton(agent, text)).collect::<Vec<_>>()))
}

/// The same for Graphviz, however much it is.
pub fn dot(system: &System, text: &str) -> String {
    // A legend would be written at the edges, in place of the labels.
    let bare = |agent| Automaton { legend: Vec::new(), ..automaton(agent, text) };
    all_automata(TITLE, &system.agents.iter().map(bare).collect::<Vec<_>>())
}

fn edge(agent: &Agent, command: usize) -> String {
    agent.command_name(command) + if agent.commands[command].action.produces() { "!" } else { "?" }
}

fn automaton(agent: &Agent, text: &str) -> Automaton {
    let commands = || agent.commands.iter().enumerate();
    let written = |at: usize| {
        let command = &agent.commands[at];
        let whole = excerpt(Rcheck::default(), text, command.span);
        let label = command.label.as_deref().unwrap_or_default();
        whole.strip_prefix(label).unwrap_or(&whole).trim_start_matches([' ', ':']).to_owned()
    };
    let state = |location: usize| {
        let leaving = commands().filter(|(_, one)| one.source == location).map(|(at, _)| written(at));
        State { name: location.to_string(), whole: itertools::join(leaving, "\n"), is_final: false }
    };
    Automaton {
        name: agent.name.clone(),
        states: (0..agent.locations).map(state).collect(),
        initial: vec![0],
        transitions: commands().map(|(at, one)| (one.source, one.target, edge(agent, at))).collect(),
        legend: commands().map(|(at, _)| (edge(agent, at), written(at))).collect(),
    }
}

/// The chart of the run of `document`, which was replayed as `run` and `shows` this. The middle of a long one is left
/// out, unless `view` wants all.
///
/// # Errors
/// There is too much to draw.
pub fn chart(
    system: &System,
    document: &RcheckTrace,
    run: &Run,
    shows: &str,
    view: &View,
) -> Result<String, TooLarge> {
    TooLarge::check("instances", system.instances.len(), MAX_LIFELINES)?;
    let lives = system.instances.iter().map(|instance| Life {
        name: instance.name.clone(),
        kind: instance.agent.index(),
        initial: Mode { name: "0".to_owned(), colour: 0 },
        is_marked: false,
    });
    let taken = run.steps.iter().zip(&document.run.steps);
    let mut steps: Vec<Step> = taken.map(|(taken, shown)| step(system, &taken.message, shown)).collect();
    let mut notes = Vec::new();
    match run.end {
        End::Loop(begin) => {
            steps.iter_mut().skip(begin).take(1).for_each(|first| first.label.insert_str(0, "for ever: "));
            notes.push(format!("then again from step {}, for ever", view.chosen + begin + 1));
        }
        End::Stops => notes.push("then no step is possible".to_owned()),
        End::Open => {}
    }
    let mut initial = document.run.initial.clone();
    initial.retain(|_, values| values.remove(LOCATION).is_some() && !values.is_empty());
    notes.extend(
        value_lines(&initial, 0).lines().map(|line| font::cut(&format!("at first {line}"), MAX_LINE)),
    );
    let title = format!("a run of {}", plural(steps.len(), "step"));
    let chart =
        Chart { title, lives: lives.collect(), left_out: left_out(steps.len(), view.all)?, steps, notes };
    let caption = document.check.iter().map(|_| font::cut(shows, MAX_LINE)).collect();
    Ok(chart.draw(&View { caption, ..view.clone() }))
}

fn step(system: &System, message: &Message, shown: &RcheckStep) -> Step {
    let moved = |&(id, command): &Executed| {
        let agent = system.agent_of(id);
        let target = agent.commands[command].target;
        let to = shown.changes.get(&system.instances[id].name).cloned().map(|mut changes| {
            changes.remove(LOCATION);
            let name = if changes.is_empty() {
                target.to_string()
            } else {
                format!("{target}: {}", assignments(&changes))
            };
            Mode { name, colour: target }
        });
        Move { life: id.index(), port: edge(agent, command), to }
    };
    let form = match message.channel {
        Some(BROADCAST) => Form::Broadcast,
        Some(_) => Form::Message,
        None => Form::Alone,
    };
    let moves = std::iter::once(&message.producer).chain(&message.receivers).map(moved).collect();
    Step { label: font::cut(&shown.message(), MAX_LINE), words: shown.line(), moves, form }
}
