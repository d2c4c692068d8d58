//! Pictures of rewriting systems, and the keys that the web page uses to highlight a run in them.
//!
//! [`architecture`] draws an instance in a state, with the annotations of a [`View`]. [`evidence`] builds on
//! it to show invariants and potential counterexamples. [`tree`] draws the derivation of an instance.
//! Architectures and trees omit the middle of long [`repetitions`]. The instance of a protocol also has a
//! [`valuation`].

mod architecture;
mod dot;
mod evidence;
mod model;
mod paths;
mod repetitions;
pub(crate) mod state_changes;
mod tree;
mod valuation;

use std::collections::BTreeSet;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Bug, Failure, Needs, Output, Trace, Wait};
use paramcheck_picture::automata::{Automaton, INTERNAL, State, Transition};
use paramcheck_picture::{MAX_COMPONENTS, automata, key, violation};
use paramcheck_rewriting_rules::component::{ComponentType, StateId, TypeId};
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::rule::InteractionId;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_text::counts::plural;

use crate::model::RewritingModel;
pub(crate) use evidence::{invariant, recurrent_set, state, witnesses};
pub(crate) use model::{draw, highlight};
pub(crate) use valuation::{Pointer, Valuation};

const ARCHITECTURE: Output = Output::new(
    "architecture",
    Needs::Instance,
    "the components of an instance in one state, and their interactions",
);
const TREE: Output = Output::new("tree", Needs::Instance, "the rewriting tree of an instance");
const PATHS: Output = Output::new(
    "paths",
    Needs::ModelOrInstance,
    "the path automata, or their runs on the rewriting tree of an instance",
);
const PROOF: Output = Output::new("proof", Needs::CheckResult, "an invariant of a proof, in an instance");
const LIMIT: Output = Output::new(
    "recurrent-set",
    Needs::CheckResult,
    "the potential counterexample to a liveness property whose verdict is unknown",
);

/// The pictures that [`draw`] supports.
pub(crate) const PICTURES: &[Output] = &[ARCHITECTURE, automata::OUTPUT, TREE, PATHS, PROOF, LIMIT];

/// The heading and the key of the box of the shared variables.
pub(crate) const SHARED: &str = "shared";

/// An instance in one state.
#[derive(Clone, Copy)]
pub(crate) struct Scene<'a> {
    pub system: &'a System,
    pub tree: &'a RewritingTree,
    pub net: &'a Net,
    pub marking: &'a Marking,
    /// The variables, if the system is the architecture of a protocol.
    pub valuation: Option<&'a Valuation<'a>>,
}

impl<'a> Scene<'a> {
    /// An instance without variables.
    pub(crate) fn new(system: &'a System, net: &'a Net, marking: &'a Marking) -> Self {
        Scene { system, tree: net.tree(), net, marking, valuation: None }
    }

    fn type_of(self, component: ComponentId) -> &'a ComponentType {
        &self.system.types[self.net.components()[component].component_type]
    }

    /// The name of a component's state; empty if its type has no states.
    fn state_name(self, component: ComponentId) -> &'a str {
        match self.valuation {
            Some(valuation) => valuation.state_name(component),
            None => &self.type_of(component).states[self.marking[component]].name,
        }
    }
}

/// Formats `name: state`, or only the name if there is no state.
fn with_state(name: &str, state: &str) -> String {
    if state.is_empty() { name.to_owned() } else { format!("{name}: {state}") }
}

/// The annotations of an architecture, and its level of detail.
#[derive(Clone, Debug, Default)]
struct View {
    /// The components that are highlighted with a heavy frame.
    marked: BTreeSet<ComponentId>,
    /// The waits that are drawn as arrows.
    waits: Vec<Wait>,
    /// The local states that are listed in the boxes of their components.
    chips: BTreeSet<Chip>,
    /// The meaning of each chip color.
    legend: Vec<String>,
    caption: Vec<String>,
    /// Whether repetitions are drawn in full.
    is_full: bool,
    /// Whether the web page animates the picture. If so, only the color and text of a box may depend on the
    /// state.
    is_animated: bool,
}

/// A local state that is listed in the box of its component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Chip {
    component: ComponentId,
    state: StateId,
    /// The index of the frame's color in [`View::legend`].
    color: usize,
}

/// Draws one of [`PICTURES`]. An architecture highlights the witnesses of `error`, or else the witnesses of
/// the trace.
fn draw_scene(
    picture: &str,
    model: &RewritingModel,
    scene: Option<Scene<'_>>,
    error: Option<&NamedError>,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    let system = &*model.shown_system().without_bounds();
    let instance = || {
        let help = "select one with `--size N` or `--tree TREE`";
        scene.ok_or_else(|| Failure::invalid(format!("the picture `{picture}` shows an instance"), help))
    };
    match picture {
        "tree" => {
            let scene = instance()?;
            let initial = instance()?.net.initial();
            let scene = if scene.valuation.is_some() { scene } else { Scene { marking: &initial, ..scene } };
            Ok(if about.as_dot {
                dot::tree(scene)
            } else {
                tree::draw(scene, about.is_full, &<_>::default())?
            })
        }
        "paths" => paths::draw(system, scene, about),
        "architecture" => draw_state(instance()?, error, about),
        "proof" | "recurrent-set" if about.as_dot => {
            Err(Failure::unsupported(format!("the picture `{picture}` has no DOT format"), "omit `--as dot`"))
        }
        "proof" => evidence::draw_proof(model, scene, about, budget),
        "recurrent-set" => evidence::draw_recurrent_set(system, about),
        _ => {
            automata::check_name(picture)?;
            let all =
                system.types.iter().map(|component_type| automaton(system, component_type)).collect_vec();
            Ok(automata::draw(&format!("{}: component types", system.name()), &all, about.as_dot)?)
        }
    }
}

/// The automaton of a component type.
pub(crate) fn automaton(system: &System, component_type: &ComponentType) -> Automaton {
    let states = component_type.states.iter().map(|state| State {
        name: state.name.clone(),
        tooltip: state.name.clone(),
        is_final: state.is_final,
    });
    let transitions = component_type.transitions.iter().map(|transition| Transition {
        from: transition.from.index(),
        to: transition.to.index(),
        label: transition.port.map_or(INTERNAL, |port| &system.ports[port]).to_owned(),
    });
    Automaton {
        name: component_type.name.clone(),
        states: states.collect(),
        initial: component_type.initial.iter().map(|state| state.index()).collect(),
        transitions: transitions.collect(),
        ..Automaton::default()
    }
}

/// Draws the architecture in the state that `about` selects on its trace, or else in the state of the scene.
fn draw_state(scene: Scene<'_>, error: Option<&NamedError>, about: &About<'_>) -> Result<String, Failure> {
    let is_full = about.is_full || about.is_animated;
    let mut view = View { is_full, is_animated: about.is_animated, ..View::default() };
    let mut marking = scene.marking.clone();
    if let Some(trace) = about.trace
        && !about.is_animated
    {
        let length = trace.steps.len();
        let position = position(trace, about);
        if scene.valuation.is_none() {
            marking = marking_after(scene, trace, position)?;
        }
        view.caption.extend(about.step.map(|_| match trace.steps[..position].last() {
            None => format!("the initial state, before {}", plural(length, "step")),
            Some(step) => format!("after step {position} of {length}: {}", step.event.label),
        }));
        if error.is_none() && position == length {
            view.caption.extend(trace.property.as_ref().map(violation));
            let components = scene.net.components();
            let agents: BTreeSet<String> = trace.witness_agents().into_iter().collect();
            view.marked
                .extend(components.indices().filter(|&id| agents.contains(components[id].name.as_str())));
        }
    }
    let scene = Scene { marking: &marking, ..scene };
    if about.as_dot {
        return Ok(dot::architecture(scene));
    }
    if let Some(error) = error {
        evidence::highlight_error(scene, error, &mut view);
    }
    if let Some(trace) = about.trace {
        highlight_stuck(scene, trace, about, &mut view);
    }
    Ok(architecture::draw(scene, &view)?)
}

/// Adds the waits of the last state of `trace`, if that state is shown, and marks the stuck components.
fn highlight_stuck(scene: Scene<'_>, trace: &Trace, about: &About<'_>, view: &mut View) {
    let is_shown = about.is_animated || position(trace, about) == trace.steps.len();
    if !is_shown {
        return;
    }
    let Some(stuck) = trace.stuck.as_ref() else { return };
    view.waits.clone_from(&stuck.waits);

    // The page sets its own marks. A marked component is never omitted, so too many would leave no picture.
    if about.is_animated || stuck.agents.len() > MAX_COMPONENTS / 2 {
        return;
    }
    let components = scene.net.components();
    view.marked.extend(components.indices().filter(|&id| stuck.agents.contains(&components[id].name)));
    if trace.property.is_none() || !stuck.moving.is_empty() {
        // The first line has the key to the marks.
        view.caption.insert(0, stuck.text.clone());
    }
}

/// The number of steps after which the state of a trace is drawn.
fn position(trace: &Trace, about: &About<'_>) -> usize {
    if about.is_animated { 0 } else { about.step.unwrap_or(usize::MAX).min(trace.steps.len()) }
}

/// The state after `steps` steps of a trace of this instance. The unnamed variables of the trace are
/// the components' states.
fn marking_after(scene: Scene<'_>, trace: &Trace, steps: usize) -> Result<Marking, Bug> {
    let values = trace.values_after(steps).into_iter().zip(&trace.variables);
    let values = values.filter(|(_, variable)| variable.name.is_none()).map(|(value, _)| value).collect_vec();
    let state = |id: ComponentId| scene.type_of(id).state_named(&values.get(id.index())?.to_string());
    let marking: Option<Marking> = scene.net.components().indices().map(state).collect();
    marking.ok_or_else(|| Bug::new("the trace to draw is not a run of the instance"))
}

/// The key of a component's box, and of the tree node that creates the component.
pub(crate) fn component_key(id: ComponentId) -> String {
    format!("component-{}", id.index())
}

/// The key of the line that represents all interactions among these components.
pub(crate) fn interaction_key(participants: impl Iterator<Item = ComponentId>) -> String {
    format!("interaction-{}", participants.map(Idx::index).sorted().join("-"))
}

/// The key of the table row of a quantified interaction at a tree node.
pub(crate) fn quantified_key(node: usize, interaction: InteractionId) -> String {
    format!("collective-{node}-{}", interaction.index())
}

/// The states of a component type, in the order of their colors.
pub(crate) fn colors(system: &System, component_type: TypeId) -> Arc<[String]> {
    system.types[component_type].states.iter().map(|state| state.name.clone()).collect()
}

/// The keys of the automaton states that at least one component is in. Nameless states are not drawn.
pub(crate) fn locations(system: &System, net: &Net, marking: &Marking) -> Vec<String> {
    let states = net.components().iter().map(|component| component.component_type).zip(marking);
    let states = states.unique().filter(|(ty, state)| !system.types[*ty].states[**state].name.is_empty());
    states.map(|(component_type, state)| key::state(component_type.index(), state.index())).collect()
}
