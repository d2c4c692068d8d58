//! The structure automata of agents, and the keys that the web page uses to highlight a run in them.
//!
//! Locations are numbered as in `-automaton-state`. An edge is labeled `label!` or `label?`, and the legend
//! gives its command.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{About, Failure, Output};
use paramcheck_picture::automata::{self, Automaton, LegendEntry, State, Transition};
use paramcheck_picture::key;
use paramcheck_text::reading::excerpt;

use crate::semantics::step::Message;
use crate::syntax::model::{Agent, System};
use crate::syntax::vocabulary::Rcheck;

/// The pictures that [`draw`] supports.
pub(super) const PICTURES: &[Output] = &[automata::OUTPUT];

/// Draws the automata of a system whose source is `text`.
pub(super) fn draw(picture: &str, system: &System, text: &str, about: &About<'_>) -> Result<String, Failure> {
    automata::check_name(picture)?;
    let mut all = system.agents.iter().map(|agent| automaton(agent, text)).collect_vec();
    if about.as_dot {
        // DOT output would replace the labels by the commands from the legend, which are too long.
        all.iter_mut().for_each(|automaton| automaton.legend.clear());
    }
    Ok(automata::draw("structure automata", &all, about.as_dot)?)
}

/// The label of a command's edge, as in `warn!`.
fn action(agent: &Agent, command: usize) -> String {
    agent.command_name(command) + if agent.commands[command].action.produces() { "!" } else { "?" }
}

fn automaton(agent: &Agent, text: &str) -> Automaton {
    let mut automaton = Automaton { name: agent.name.clone(), initial: vec![0], ..Automaton::default() };
    let mut outgoing = vec![Vec::new(); agent.locations];
    for (index, command) in agent.commands.iter().enumerate() {
        let written = excerpt(Rcheck::default(), text, command.span);
        let body = written.strip_prefix(command.label.as_deref().unwrap_or_default()).unwrap_or(&written);
        let label = action(agent, index);
        let meaning = body.trim_start_matches([' ', ':']).to_owned();
        outgoing[command.source].push(meaning.clone());
        automaton.transitions.push(Transition {
            from: command.source,
            to: command.target,
            label: label.clone(),
        });
        automaton.legend.push(LegendEntry { label, meaning });
    }
    automaton.states.extend(outgoing.iter().enumerate().map(|(location, commands)| State {
        name: location.to_string(),
        tooltip: commands.join("\n"),
        is_final: false,
    }));
    automaton
}

/// The locations of an agent, in the order of their colors.
pub(super) fn colors(agent: &Agent) -> Arc<[String]> {
    (0..agent.locations).map(|location| location.to_string()).collect()
}

/// The keys of `locations`, which has one entry per instance.
pub(super) fn locations(system: &System, locations: &[usize]) -> Vec<String> {
    let all = system.instances.iter().zip(locations);
    all.map(|(instance, &location)| key::state(instance.agent.index(), location)).unique().collect()
}

/// The keys of the edges that a message takes.
pub(super) fn edges(system: &System, message: &Message) -> Vec<String> {
    let keys = message.commands().map(|(instance, command)| {
        let command = &system.agent_of(instance).commands[command];
        key::edge(system.instances[instance].agent.index(), command.source, command.target)
    });
    keys.unique().collect()
}
