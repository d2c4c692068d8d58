//! Pictures of the path automata, and of their runs on a rewriting tree.

use itertools::Itertools;
use paramcheck_interface::{About, Failure};
use paramcheck_picture::Bound;
use paramcheck_picture::automata::{self, Automaton};
use paramcheck_rewriting_rules::quantified_interaction::print::print_interaction;
use paramcheck_rewriting_rules::rule::{Rule, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_wsks::normalize::normalize;
use paramcheck_rewriting_wsks::paths::{Direction, PathAutomata, State};

use super::Scene;
use super::tree::{self, Overlay, Stop};

const AUTOMATA: Bound = Bound { things: "path automata", max: 100, help: automata::HELP };

/// The explanation for a model without path automata.
const NO_PATHS: &str = "No path is needed: no interaction names a component that another rule creates.";

/// Variables that a rule uses together.
struct Use {
    /// The interaction, link or pattern, as written.
    text: String,
    variables: Vec<VariableId>,
}

/// Draws the automata, or some of their runs if there is an instance.
pub(super) fn draw(system: &System, scene: Option<Scene<'_>>, about: &About<'_>) -> Result<String, Failure> {
    match scene {
        None => draw_automata(&normalize(system).system, about.as_dot),
        Some(_) if about.as_dot => Err(Failure::unsupported(
            "a run of the path automata has no DOT format",
            "omit `--as dot`, or the instance",
        )),
        Some(scene) => {
            tree::NODES.check(scene.tree.nodes.len())?;
            Ok(tree::draw(scene, true, &longest_runs(scene))?)
        }
    }
}

/// Draws one automaton for each variable that a rule uses, but does not create. Automata that differ only in the name
/// of their initial state are drawn once.
fn draw_automata(system: &System, as_dot: bool) -> Result<String, Failure> {
    let paths = PathAutomata::new(system);
    let mut initial = Vec::new();
    for (rule, definition) in system.rules.enumerate() {
        let variables = uses(system, definition).into_iter().flat_map(|used| used.variables).sorted().dedup();
        initial.extend(
            variables.map(|variable| State { rule, variable }).filter(|state| !paths.is_final(*state)),
        );
    }
    if !as_dot {
        AUTOMATA.check(initial.len())?;
    }

    let mut all = Vec::new();
    while let Some(&first) = initial.first() {
        let alike = initial.extract_if(.., |state| paths.transitions(*state) == paths.transitions(first));
        let notes = alike.skip(1).map(|state| format!("Likewise for {}.", heading(system, state))).collect();
        all.push(Automaton { notes, ..automaton(system, &paths, first) });
    }

    let notes: &[&str] = if all.is_empty() {
        &[NO_PATHS]
    } else {
        &[
            "A state is a rule and one of its variables.",
            "1↓ moves down to the first child, and 1↑ up from it.",
            "The rule of a final state creates the component.",
        ]
    };
    all.push(Automaton { notes: notes.iter().map(ToString::to_string).collect(), ..Automaton::default() });
    Ok(automata::draw(&format!("{}: path automata", system.name()), &all, as_dot)?)
}

fn heading(system: &System, initial: State) -> String {
    format!("{} in {}", variable_name(system, initial), system.rules[initial.rule].label)
}

fn automaton(system: &System, paths: &PathAutomata, initial: State) -> Automaton {
    let name = heading(system, initial);
    let mut automaton = Automaton { name, initial: vec![0], is_uncolored: true, ..Automaton::default() };

    let states = paths.states(initial);
    for (from, &state) in states.iter().enumerate() {
        let name = format!("{}: {}", system.rules[state.rule].label, variable_name(system, state));
        automaton.states.push(automata::State {
            tooltip: name.clone(),
            name,
            is_final: paths.is_final(state),
        });
        for transition in paths.transitions(state) {
            let to = states.iter().take_while(|other| **other != transition.to).count();
            let label = format!("{}{}", transition.child + 1, arrow(transition.direction));
            automaton.transitions.push(automata::Transition { from, to, label });
        }
    }
    automaton
}

/// Returns the runs for the interaction whose participants are created furthest from it.
fn longest_runs(Scene { system, tree, net, .. }: Scene<'_>) -> Overlay {
    let paths = PathAutomata::new(system);
    let mut candidates = Vec::new();
    for (node, rule) in tree.nodes.iter().map(|node| &system.rules[node.rule]).enumerate() {
        for Use { text, variables } in uses(system, rule) {
            let runs = variables.into_iter().map(|variable| paths.run(tree, node, variable)).collect_vec();
            candidates.push((format!("The runs for {text} in {}:", rule.label), runs));
        }
    }
    let longest = candidates
        .into_iter()
        .rev()
        .max_by_key(|(_, runs)| runs.iter().map(|run| run.len() - 1).sum::<usize>());
    let Some((heading, runs)) = longest else {
        return Overlay { paths: Vec::new(), caption: vec![NO_PATHS.to_owned()] };
    };

    let mut overlay = Overlay { paths: Vec::new(), caption: vec![heading] };
    for run in runs {
        let last = run[run.len() - 1];
        let atom = system.rules[last.state.rule]
            .instance_atoms()
            .position(|atom| atom.variable == last.state.variable);
        let Some(component) = atom.and_then(|atom| net.component_at(last.node, atom)) else {
            unreachable!("a final state creates its component")
        };
        let component = &net.components()[component].name;
        overlay.caption.push(format!("{} is {component}", variable_name(system, run[0].state)));

        let mut stops = Vec::new();
        for visit in run {
            let name = variable_name(system, visit.state);
            let text = match paths.transitions(visit.state).first() {
                Some(next) => format!("{name} {}", arrow(next.direction)),
                None => format!("{name} = {component}"),
            };
            stops.push(Stop { node: visit.node, text });
        }
        overlay.paths.push(stops);
    }
    overlay
}

/// Returns the interactions, links and patterns of a rule that name variables.
fn uses(system: &System, rule: &Rule) -> Vec<Use> {
    let mut uses = Vec::new();
    for interaction in rule.interactions.iter() {
        let variables = interaction.participants.iter().map(|(_, variable)| *variable).collect();
        uses.push(Use { text: print_interaction(system, rule, interaction), variables });
    }
    for applied in &rule.links {
        let arguments = applied.arguments.iter().map(|variable| &rule.variables[*variable].name).join(", ");
        uses.push(Use {
            text: format!("{}({arguments})", system.links[applied.link].name),
            variables: applied.arguments.clone(),
        });
    }
    for pattern in &rule.patterns {
        let variables = pattern.conditions.iter().map(|(variable, _)| *variable).collect();
        uses.push(Use { text: format!("the pattern {}", system.pattern_groups[pattern.group]), variables });
    }
    uses.retain(|used| !used.variables.is_empty());
    uses
}

fn variable_name(system: &System, state: State) -> &str {
    &system.rules[state.rule].variables[state.variable].name
}

fn arrow(direction: Direction) -> char {
    match direction {
        Direction::Up => '↑',
        Direction::Down => '↓',
    }
}
