//! Prints the structure automata of a system as transition triples, in a table or a graph.
//!
//! Each command is a triple of its agent. The triples that synchronize in a step depend on the state, so
//! other verifiers get different triples, which [`program`](super::program) builds.

use itertools::Itertools;
use paramcheck_emulation::triple::{Action, Agent, Counter, Location, OfferId, Structure, Triple};
use paramcheck_rcheck_model::model::System;
use paramcheck_rcheck_model::vocabulary::Rcheck;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::reading::excerpt;

/// The legend that explains how triples synchronize.
const STEPS: &str = "
steps
  a send (!) synchronizes with one receive (?) of each instance that is connected, addressed and ready
  on a channel other than *, any other connected instance blocks the send
  a supply synchronizes with a get of another instance
";

/// Prints the triples of all instances as a table. `text` is the source of the system.
///
/// # Errors
/// The budget is exhausted.
pub fn table(system: &System, text: &str, budget: &Budget) -> Result<String, Stop> {
    Ok(paramcheck_emulation::table::table(&structure(system, text), budget)? + STEPS)
}

/// Like [`table`], but draws a Graphviz graph called `name`.
///
/// # Errors
/// The budget is exhausted.
pub fn dot(system: &System, text: &str, name: &str, budget: &Budget) -> Result<String, Stop> {
    paramcheck_emulation::dot::dot(&structure(system, text), name, budget)
}

/// Builds the triples. Guards and assignments appear only in the labels, as source text.
fn structure(system: &System, text: &str) -> Structure {
    let mut structure = Structure::default();
    for (id, instance) in system.instances.enumerate() {
        let agent = system.agent_of(id);
        let first = structure.triples.len() + 1;
        let offer = |position: usize| OfferId((first + position) as u32);
        let location = |at: usize| Location {
            offers: agent.commands.iter().positions(|command| command.source == at).map(offer).collect(),
            is_final: false,
            name: format!("{}-automaton-state = {at}", instance.name),
        };
        let locations = (0..agent.locations.max(1)).map(location).collect();
        let name = instance.name.clone();
        let counter =
            Counter { name: name.clone(), agent: id.number(), parent: None, locations, initial: Idx::new(0) };
        let counter = structure.counters.push(counter);
        structure.agents.push(Agent { name, counter });
        for (position, command) in agent.commands.iter().enumerate() {
            let label = structure.labels.push(excerpt(Rcheck::default(), text, command.span));
            let entry = vec![(counter, offer(position))];
            let exit = vec![(counter, Idx::new(command.target))];
            structure.triples.push(Triple::new(id.number(), entry, Action::Step(label), exit));
        }
    }
    structure
}
