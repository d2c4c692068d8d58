//! Pictures of a model, and the keys that highlight its steps in them.
//!
//! Instances and trees are drawn like those of a plain system, with a [`Valuation`]. An automaton has the guards
//! and blocks on its arrows, and the declarations of the variables below it.

use std::borrow::Cow;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Event, Failure, Needs};
use paramcheck_picture::automata::{Automaton, INTERNAL, Transition};
use paramcheck_picture::font::MAX_NAME;
use paramcheck_picture::{automata, key};
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{ActionId, Arrow, Initial, Protocol};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::{Origin, Step};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_text::reading::excerpt;

use super::state_changes::{self, Change};
use super::{PICTURES, Scene, Valuation, component_key, interaction_key, quantified_key};
use crate::model::RewritingModel;
use crate::pictures;

/// The maximum number of lines of a transition's label. A longer text goes into a numbered note.
const MAX_LINES: usize = 3;

pub(crate) fn draw(
    model: &RewritingModel,
    picture: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    let system = &*model.core.system.without_bounds();
    match picture {
        _ if model.trivial.is_some() => draw_net(model, picture, about, budget),
        "recurrent-set" => Err(Failure::unsupported(
            format!("there is no picture `{picture}` for a model with variables"),
            "`--why` explains the result as text",
        )),
        "architecture" if about.trace.is_none() && !about.properties.is_empty() => Err(needs_trace()),

        "paths" | "proof" if model.selected.is_none() => {
            pictures::draw_scene(picture, model, None, None, about, budget)
        }
        "proof" => model.with_instance(budget, |instance| {
            let marking = instance.net.initial();
            let scene = Scene::new(&model.core.system, instance.net, &marking);
            pictures::draw_scene(picture, model, Some(scene), None, about, budget)
        }),

        "architecture" | "tree" | "paths" => model.with_instance(budget, |instance| {
            let trace = if picture == "tree" { None } else { about.trace };
            let valuation = Valuation::new(instance, &About { trace, ..*about })?;
            let mut net = Cow::Borrowed(instance.net);
            if model.protocol.has_value_sorts() {
                net = Cow::Owned(unfold(system, &model.core.system.strip_bounds(net.tree())));
            }
            let marking = valuation.marking();
            let scene = Scene { valuation: Some(&valuation), ..Scene::new(system, &net, &marking) };
            pictures::draw_scene(picture, model, Some(scene), None, about, budget)
        }),

        _ => {
            automata::check_name(picture)?;
            let protocol = &*model.protocol;
            let actions = written_actions(protocol).filter(|id| protocol.actions[*id].arrow.is_none());
            let actions = actions.map(|id| {
                format!("{}({})", protocol.actions[id].name, protocol.written_parameters(id).join(", "))
            });
            let lists = [
                (pictures::SHARED, declarations(protocol, None).collect_vec()),
                ("actions", actions.collect()),
            ];
            let lists = lists.into_iter().filter(|(_, notes)| !notes.is_empty());
            let lists =
                lists.map(|(name, notes)| Automaton { name: name.to_owned(), notes, ..Automaton::default() });

            let types = system.types.indices().map(|id| automaton(model, id, about.as_dot));
            let all = types.chain(lists).collect_vec();
            Ok(automata::draw(&format!("{}: component types", system.name()), &all, about.as_dot)?)
        }
    }
}

fn needs_trace() -> Failure {
    Failure::unsupported(
        "this property can be drawn only at the end of a trace",
        "write a counterexample with `paramcheck FILE --trace PATH`, and draw it with `--trace PATH`",
    )
}

/// Draws the trivial expansion, whose state is a marking.
fn draw_net(
    model: &RewritingModel,
    picture: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    let system = &*model.core.system;
    let needs_instance =
        PICTURES.iter().any(|output| output.name == picture && output.needs == Needs::Instance);
    if model.selected.is_none() && !needs_instance {
        return pictures::draw_scene(picture, model, None, None, about, budget);
    }
    let selected = model.selection(budget)?;
    let unfolded = selected.one(system, budget)?;
    let net = model.shown_instance(&unfolded.tree, budget)?.net;
    let marking = unfolded.marking.clone().unwrap_or_else(|| net.initial());
    let error = match about.properties.first().map(|&id| model.get(id)).transpose()? {
        Some((property, Goal::Safety(violation))) => match model.subject().net_error(property, violation) {
            None if picture == "architecture" && about.trace.is_none() => return Err(needs_trace()),
            error => error,
        },
        _ => None,
    };
    let scene = Scene::new(model.shown_system(), &net, &marking);
    pictures::draw_scene(picture, model, Some(scene), error.as_ref(), about, budget)
}

/// Returns the first case of each action or internal transition.
fn written_actions(protocol: &Protocol) -> impl Iterator<Item = ActionId> {
    protocol.actions.indices().filter(|id| protocol.cases(*id).next() == Some(*id))
}

/// The declarations of the variables of a component type, or of the shared variables.
fn declarations(protocol: &Protocol, owner: Option<TypeId>) -> impl Iterator<Item = String> {
    let variables = protocol.variables.enumerate().filter(move |(id, variable)| {
        variable.owner == owner
            && !protocol.is_state(*id)
            && !protocol.is_auxiliary(*id)
            && protocol.enclosing_value(*id).is_none()
            && protocol.set_parts(*id)[0] == *id
    });
    variables.map(|(id, variable)| {
        let indices =
            variable.indices[..protocol.dimensions(id)].iter().map(|ty| protocol.type_name(ty)).join(", ");
        let indices = if indices.is_empty() { indices } else { format!("[{indices}]") };
        format!("var {}{indices}: {}", protocol.written_name(id), protocol.value_type_name(id))
    })
}

/// The automaton of a component type. Unless `is_unabridged`, long labels become numbered notes.
fn automaton(model: &RewritingModel, id: TypeId, is_unabridged: bool) -> Automaton {
    let protocol = &*model.protocol;
    let system = &*model.core.system;
    let mut automaton = Automaton { name: system.types[id].name.clone(), ..Automaton::default() };
    if let Some(states) = &protocol.states[id] {
        automaton.states = pictures::automaton(system, &system.types[id]).states;
        let is_initial = |value: &i64| match &protocol.variables[states.variable].initial {
            Initial::OneOf(values) => values.contains(value),
            _ => true,
        };
        automaton.initial = states.values.iter().positions(is_initial).collect();
    }
    let internal = written_actions(protocol).filter_map(|id| {
        let arrow = protocol.actions[id].arrow.as_ref()?;
        let others = protocol.written_parameters(id).iter().skip(1).join(", ");
        Some((arrow, (!others.is_empty()).then(|| format!("with {others}"))))
    });
    let ports = protocol
        .port_transitions
        .iter()
        .map(|transition| (&transition.arrow, Some(system.ports[transition.port].clone())));
    for (arrow, head) in internal.chain(ports).filter(|(arrow, _)| arrow.owner == id) {
        let text = |span| excerpt(Rewriting, &model.core.source.text, span);
        let guard = arrow.guard.map(|guard| format!("when {}", text(guard)));
        let parts = head.into_iter().chain(guard).chain(arrow.block.map(text)).collect_vec();
        let lines = parts.iter().flat_map(|part| wrapped(part)).collect_vec();
        // The label of a transition with several sources is repeated on each arrow.
        let max_lines = if arrow.from.len() > 1 { 1 } else { MAX_LINES };
        let label = match &lines[..] {
            [] => INTERNAL.to_owned(),
            _ if lines.len() > max_lines && !is_unabridged => {
                let number = automaton.notes.len() + 1;
                automaton.notes.push(format!("[{number}] {}", parts.join(" ")));
                format!("[{number}]")
            }
            _ => lines.join("\n"),
        };
        automaton.transitions.extend(arrow.from.iter().map(|&from| Transition {
            from: from.index(),
            to: arrow.to.unwrap_or(from).index(),
            label: label.clone(),
        }));
    }
    if let Some(states) = &protocol.states[id] {
        for action in protocol.actions.iter() {
            for Change { from, to } in state_changes::of_action(action, states).into_iter().unique() {
                automaton.transitions.push(Transition { from, to, label: action.name.clone() });
            }
        }
    }

    automaton.notes.extend(declarations(protocol, Some(id)));
    automaton
}

/// Breaks a guard or a block into short lines, preferably after a statement or a logical operator.
fn wrapped(text: &str) -> Vec<String> {
    // Each line leaves room for the closing brace.
    let fits = |line: &str| line.trim_end().chars().count() <= MAX_NAME - " }".len();
    let phrases = text.split_inclusive("; ").flat_map(|statement| statement.split_inclusive(['&', '|']));
    let pieces = phrases
        .flat_map(|phrase| if fits(phrase) { vec![phrase] } else { phrase.split_inclusive(' ').collect() });
    let lines = pieces.map(str::to_owned).coalesce(|line, next| match line.clone() + &next {
        longer if fits(&longer) || next == "}" => Ok(longer),
        _ => Err((line, next)),
    });
    lines.map(|line| line.trim().to_owned()).collect()
}

/// Sets the keys and handles of the event of a step from `state`, in which `components` take part.
pub(crate) fn highlight(
    instance: &Instance<'_>,
    state: &State,
    step: &Step,
    components: &[ComponentId],
    event: &mut Event,
) {
    let protocol = instance.protocol;
    let net = instance.net;

    let mut arrows: Vec<(ComponentId, &Arrow)> = step
        .moves
        .iter()
        .map(|(participant, transition)| {
            (participant.component, &protocol.port_transitions[*transition].arrow)
        })
        .collect();

    let handle = match step.origin {
        Origin::Interaction(id) => {
            let interaction = &instance.interactions[id];
            let rule = &protocol.architecture.rules[net.tree().nodes[interaction.node].rule];
            Some(match rule.interactions[interaction.written].is_quantified() {
                true => quantified_key(interaction.node, interaction.written),
                false => interaction_key(components.iter().copied()),
            })
        }
        Origin::Action(id) => {
            arrows.extend(components.first().copied().zip(protocol.actions[id].arrow.as_ref()));
            let has_shared = instance
                .slots
                .iter()
                .find(|slot| !protocol.is_auxiliary(slot.variable))
                .is_some_and(|slot| slot.owner.is_none());
            components.first().copied().map(component_key).or(has_shared.then(|| pictures::SHARED.to_owned()))
        }
    };

    let edges = arrows.into_iter().filter_map(|(component, arrow)| {
        let value = state[instance.state_slot(component)?];
        let from = protocol.states[arrow.owner].as_ref()?.values.iter().position(|other| *other == value)?;
        Some(key::edge(arrow.owner.index(), from, arrow.to.map_or(from, Idx::index)))
    });

    event.handles = handle.into_iter().chain(edges).unique().collect();
    event.keys =
        event.handles.iter().cloned().chain(components.iter().copied().map(component_key)).unique().collect();
}
