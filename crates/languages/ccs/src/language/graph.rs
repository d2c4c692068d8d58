//! Transition graphs whose states are terms: their picture, and the bisimulation between two of them.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::comparison::classes;
use paramcheck_checker::{comparison, export};
use paramcheck_interface::{About, Failure, Needs, Options, Output};
use paramcheck_picture::automata::{self, Automaton, LegendEntry, State, Transition};
use paramcheck_picture::font::MAX_NAME;
use paramcheck_picture::{MAX_STATES, undrawable};
use paramcheck_reference::Incomplete;
use paramcheck_reference::lts::Lts;

use super::model::{ProcessModel, Requirement};
use super::pictures::edge_label;
use crate::semantics::explore::{explore_with, with_interpreter};
use crate::syntax::model::{Comparison, System};
use crate::syntax::show;

pub(super) const PICTURE: Output = Output::new(
    "lts",
    Needs::Nothing,
    "the transition graph of the system, or of the processes in a property",
);

/// The default limit on the states of a graph whose terms are printed.
const MAX_TERMS: usize = 100_000;

/// The length in bytes at which a term is truncated.
const MAX_TERM: usize = 400;

/// The maximum number of classes of a bisimulation that are listed, and of terms in each from one process.
const MAX_CLASSES: usize = 40;
const MAX_MEMBERS: usize = 8;

/// A complete graph.
struct Graph {
    lts: Lts,
    /// The term of each state.
    terms: Vec<String>,
    /// The same without the restrictions and relabelings above the agents, which never change.
    agents: Vec<String>,
}

impl Graph {
    fn new(system: &System, max_states: usize, budget: &Budget) -> Result<Graph, Incomplete> {
        with_interpreter(system, budget, |interpreter| {
            let space = explore_with(interpreter, system, max_states, budget);
            space.lts.incomplete.map_or(Ok(()), Err)?;
            let mut terms = Vec::new();
            let mut agents = Vec::new();
            for state in (0..space.lts.states() as u32).map(|state| space.state(state)) {
                budget.check()?;
                terms.push(interpreter.show_state(state, MAX_TERM));
                agents.push(
                    state.iter().take(MAX_NAME).map(|agent| interpreter.show(*agent, MAX_NAME)).join(", "),
                );
            }
            Ok(Graph { lts: space.lts, terms, agents })
        })?
    }

    fn to_automaton(&self, name: String) -> Automaton {
        let mut automaton = Automaton { name, initial: vec![0], ..Automaton::default() };
        let fits = |text: &String| text.chars().count() <= MAX_NAME;
        let names = if self.terms.iter().all(fits) { &self.terms } else { &self.agents };
        if names[0] != self.terms[0] {
            automaton.notes.push(format!("A state lists the agents of {}", self.terms[0]));
        }
        for (number, (name, term)) in names.iter().zip(&self.terms).enumerate() {
            let mut name = name.clone();
            if !fits(&name) {
                name = format!("s{number}");
                automaton.legend.push(LegendEntry { label: name.clone(), meaning: term.clone() });
            }
            let is_final = self.lts.is_terminated(number as u32);
            automaton.states.push(State { name, tooltip: term.clone(), is_final });
        }
        let transitions = self.lts.edges(|_, _| true).map(|(from, step)| Transition {
            from: from as usize,
            to: step.target as usize,
            label: edge_label(self.lts.labels[step.label].clone()),
        });
        Automaton { transitions: transitions.dedup().collect(), ..automaton }
    }
}

/// Draws the graphs of the processes that the selected property names, or else that of the system.
pub(super) fn draw(model: &ProcessModel, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
    let systems = match about.properties.first().map(|id| &model.requirements[*id]) {
        Some(Requirement::Comparison(comparison)) => comparison.sides.iter().collect(),
        Some(Requirement::Satisfaction(satisfaction)) => vec![&satisfaction.process],
        Some(Requirement::Check(_) | Requirement::Unchecked(_)) | None => {
            model.text.require_system()?;
            vec![&model.system]
        }
    };
    let max_states = if about.as_dot { about.options.max_states.unwrap_or(MAX_TERMS) } else { MAX_STATES };
    let mut all = Vec::new();
    for system in systems {
        let name = show::term(system, system.root, 60);
        match Graph::new(system, max_states, budget) {
            Ok(graph) => all.push(graph.to_automaton(name)),
            Err(Incomplete::States(_)) if !about.as_dot => {
                let message = format!(
                    "`{name}` has more than {MAX_STATES} states, and a picture of them would not be legible"
                );
                return Err(undrawable(message, "`--as dot` writes the graph for Graphviz"));
            }
            Err(why) => return Err(export::incomplete(why)),
        }
    }
    Ok(automata::draw("Transition graphs", &all, about.as_dot)?)
}

/// Lists the classes of the bisimulation that proves a comparison.
pub(super) fn bisimulation(
    comparison: &Comparison,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<String>, Failure> {
    let max_states = options.max_states.unwrap_or(MAX_TERMS);
    let graphs = match comparison.sides.each_ref().map(|side| Graph::new(side, max_states, budget)) {
        [Ok(first), Ok(second)] => [first, second],
        [Err(why), _] | [_, Err(why)] => return Ok(vec![format!("no explanation: {why}")]),
    };

    let meter = comparison::meter(options.max_states, None, budget);
    let sides = [&graphs[0].lts, &comparison::respelled(&graphs[1].lts, &graphs[0].lts)];
    let classes = match classes(sides, comparison.relation.equivalence, &meter) {
        Ok(classes) => classes,
        Err(error) => {
            return Ok(vec![format!("no explanation: {}", comparison::unknown(error, &meter)?.text)]);
        }
    };

    if classes[0][0] != classes[1][0] {
        return Ok(vec!["the proof is no bisimulation: it relates each state to the set of states that the other process reaches by the same trace".to_owned()]);
    }

    let mut paragraphs = vec!["the bisimulation relates any two terms of a class".to_owned()];
    let all = classes[0].iter().unique().collect_vec();
    for (class, number) in all.iter().take(MAX_CLASSES).zip(1..) {
        let mut paragraph = format!("class {number}:");
        for (graph, classes) in graphs.iter().zip(&classes) {
            let members = classes.iter().positions(|other| other == *class).collect_vec();
            for state in members.iter().take(MAX_MEMBERS) {
                paragraph += &format!("\n- {}", graph.terms[*state]);
            }
            if members.len() > MAX_MEMBERS {
                paragraph += &format!("\n- and {} more", members.len() - MAX_MEMBERS);
            }
        }
        paragraphs.push(paragraph);
    }

    if all.len() > MAX_CLASSES {
        paragraphs.push(format!("and {} more classes", all.len() - MAX_CLASSES));
    }
    Ok(paragraphs)
}
