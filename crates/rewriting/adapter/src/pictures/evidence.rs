//! Architectures annotated with evidence: the witnesses of an error condition, the invariants of a proof, or
//! a potential counterexample.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, CheckResult, Failure, Verdict};
use paramcheck_picture::palette::FRAMES;
use paramcheck_picture::{TooLarge, undrawable};
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_explanation::{Set, ShownSet};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::error::{Comparison, ErrorFormula, NamedError};
use paramcheck_rewriting_rules::live::NamedLiveness;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::marking::{Marking, evaluate};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::structure::ground;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_text::counts::plural;

use super::{Chip, Scene, View, architecture};
use crate::commands::explain::SetProof;
use crate::evidence::Evidence;
use crate::model::{RewritingModel, sizes};

/// The components that make `formula` true in `marking`. Returns `None` if the formula is false or too
/// expensive to evaluate.
///
/// The witnesses of a lower bound are the components that it counts. The witnesses of a deadlock are the
/// components that are not in a final state. Negations and upper bounds have no witnesses.
pub(crate) fn witnesses(
    system: &System,
    net: &Net,
    formula: &ErrorFormula,
    marking: &Marking,
) -> Option<BTreeSet<ComponentId>> {
    if evaluate(system, net, formula, marking) != Some(true) {
        return None;
    }
    let components = net.components().indices();
    let type_of = |id: ComponentId| net.components()[id].component_type;
    Some(match formula {
        ErrorFormula::Deadlock => {
            components.filter(|&id| !system.types[type_of(id)].states[marking[id]].is_final).collect()
        }
        ErrorFormula::Count(count)
            if matches!(count.comparison, Comparison::AtLeast | Comparison::Greater | Comparison::Equal) =>
        {
            let counted =
                |id| count.weights.iter().any(|weight| (weight.0, weight.1) == (type_of(id), marking[id]));
            components.filter(|&id| counted(id)).collect()
        }
        ErrorFormula::Pattern(group) => {
            let patterns = net.patterns().iter().filter(|pattern| {
                pattern.group == *group
                    && pattern.conditions.iter().all(|(id, states)| states.contains(&marking[*id]))
            });
            patterns.flat_map(|pattern| &pattern.conditions).map(|condition| condition.0).collect()
        }
        ErrorFormula::Count(_) | ErrorFormula::Not(_) => BTreeSet::new(),
        ErrorFormula::Structure(formula) => ground::witnesses(system, net, formula, marking),
        ErrorFormula::And(parts) | ErrorFormula::Or(parts) => {
            parts.iter().filter_map(|part| witnesses(system, net, part, marking)).flatten().collect()
        }
    })
}

/// Frames the witnesses of an error condition, and states in the caption whether the condition holds.
pub(super) fn highlight_error(scene: Scene<'_>, error: &NamedError, view: &mut View) {
    let Scene { system, net, marking, .. } = scene;
    let formula = print_formula(system, &error.formula);
    let name = if formula == error.name { formula } else { format!("{} ({formula})", error.name) };
    view.marked = witnesses(system, net, &error.formula, marking).unwrap_or_default();
    view.caption.push(match evaluate(system, net, &error.formula, marking) {
        Some(true) => format!("error {name}"),
        Some(false) => format!("not an error: {name}"),
        None => format!("too expensive to evaluate: {name}"),
    });
}

/// Draws every component if the result is legible, and otherwise omits repetitions.
fn draw_full_if_legible(scene: Scene<'_>, view: View) -> Result<String, TooLarge> {
    architecture::draw(scene, &View { is_full: true, ..view.clone() })
        .or_else(|_| architecture::draw(scene, &view))
}

/// Draws a state without annotations.
pub(crate) fn state(scene: Scene<'_>) -> Result<String, TooLarge> {
    draw_full_if_legible(scene, View::default())
}

/// Draws an invariant, given as the weight of each state of each component.
pub(crate) fn invariant(scene: Scene<'_>, weights: &[Vec<i64>]) -> Result<String, TooLarge> {
    let legend = vec!["the states of the invariant; initial states are bold".to_owned()];
    let chips =
        weighted_places(scene, weights).map(|(component, state, _)| Chip { component, state, color: 0 });
    draw_full_if_legible(scene, View { legend, chips: chips.collect(), ..View::default() })
}

/// The states that an invariant counts, with their weights.
fn weighted_places(
    scene: Scene<'_>,
    weights: &[Vec<i64>],
) -> impl Iterator<Item = (ComponentId, StateId, i64)> {
    scene.net.components().indices().zip(weights).flat_map(move |(component, weights)| {
        let states = scene.type_of(component).states.indices().zip(weights);
        states.filter(|(_, weight)| **weight != 0).map(move |(state, weight)| (component, state, *weight))
    })
}

/// Draws a potential counterexample to a liveness property: a recurring state, and the steps that recur with it.
pub(crate) fn recurrent_set(
    system: &System,
    live: &NamedLiveness,
    recurrent_set: &RecurrentSet,
    is_full: bool,
) -> Result<String, TooLarge> {
    const MAX_NAMED_STEPS: usize = 12;
    let net = unfold(system, &recurrent_set.tree);
    let mut view = View { marked: recurrent_set.waiting.into_iter().collect(), is_full, ..View::default() };
    for (component, states) in recurrent_set.visited.enumerate().filter(|(_, states)| states.len() > 1) {
        view.chips.extend(states.iter().map(|&state| Chip { component, state, color: 0 }));
    }
    if !view.chips.is_empty() {
        view.legend
            .push("states that are visited infinitely often; the other components do not move".to_owned());
    }
    view.caption.extend(recurrent_set.waiting.map(|id| format!("{} starves", net.components()[id].name)));
    view.caption.push(format!("potential counterexample to {} ({})", live.name, live.text));
    let mut steps = recurrent_set.recurring.iter().cloned().unique().collect_vec();
    if !is_full && steps.len() > MAX_NAMED_STEPS {
        let omitted = steps.split_off(MAX_NAMED_STEPS).len();
        steps.push(format!("and {omitted} more"));
    }
    let future = format!("repeated forever: {}", steps.join("; "));
    view.caption.push(if steps.is_empty() { "the run ends here".to_owned() } else { future });
    architecture::draw(Scene::new(system, &net, &recurrent_set.marking), &view)
}

fn required_result<'a>(about: &About<'a>) -> Result<&'a CheckResult, Failure> {
    about.result.ok_or_else(|| Failure::invalid("this picture needs a property", "select one with `-p NAME`"))
}

/// Draws the picture `recurrent-set`.
pub(super) fn draw_recurrent_set(system: &System, about: &About<'_>) -> Result<String, Failure> {
    let result = required_result(about)?;
    if let Some(Evidence { recurrent_set: Some((live, found)), .. }) = Evidence::of(result) {
        return Ok(recurrent_set(system, live, found, about.is_full)?);
    }
    let name = &result.property.name;
    let verdict = result.verdict().name();
    Err(undrawable(
        format!("there is no potential counterexample to draw for `{name}`, whose verdict is {verdict}"),
        "`recurrent-set` is for liveness properties with the verdict unknown; `draw --trace PATH` draws a counterexample",
    ))
}

/// A member of a family of invariants.
struct Member<'a> {
    /// The number of the family as `--why` prints it, counting from 1.
    number: usize,
    family: &'a ShownSet,
    weights: Set,
}

/// Draws the picture `proof` in the instance of `scene`, or else in the instance that `--why` uses.
pub(super) fn draw_proof(
    model: &RewritingModel,
    scene: Option<Scene<'_>>,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    const HELP: &str = "`paramcheck FILE -p NAME --why` lists the invariants";

    let result = required_result(about)?;
    let name = &result.property.name;
    let (Some(proof), Verdict::Proved) = (SetProof::of(model, result), result.verdict()) else {
        let message =
            format!("`{name}` is not a safety property that is proved for all sizes by sets of states");
        return Err(undrawable(message, "only the invariants of such a proof can be drawn"));
    };

    let system = proof.subject().system;
    let explained = proof.explained(budget).map_err(|reason| undrawable(reason, HELP))?;
    let families = &explained.sets;
    let lifted = scene.map(|scene| proof.lift(scene.net, budget)).transpose()?;
    let net = lifted.as_ref().unwrap_or(&explained.net);

    let members = |number: usize| {
        let family = &families[number - 1];
        let all = family.members(system, net).into_iter();
        all.map(|weights| Member { number, family, weights }).collect_vec()
    };

    let mut numbers = (1, 1);
    match about.set {
        Some("all") => {
            let first = (1..=families.len()).filter_map(|number| members(number).into_iter().next());
            let first = first.take(FRAMES.len()).collect_vec();
            if !first.is_empty() {
                return draw_members(system, net, &first, families.len());
            }
        }
        Some(text) => numbers = parse_numbers(text)?,
        None => {}
    }

    let (number, nth) = numbers;
    if number > families.len() {
        let count = plural(families.len(), "invariant");
        return Err(undrawable(
            format!("there is no invariant {number}: the proof of `{name}` has {count}"),
            HELP,
        ));
    }

    let members = members(number);
    let Some(member) = members.get(nth - 1..nth) else {
        let count = plural(members.len(), "member");
        let size = sizes::of_tree(model.shown_system(), &proof.project(net));
        let message = format!("invariant {number} has {count} in the instance with {size}");
        return Err(undrawable(message, "`--size N` or `--tree TREE` selects another instance"));
    };
    draw_members(system, net, member, families.len())
}

/// Parses `2` or `2.3`: the number of a family, optionally followed by the number of a member.
fn parse_numbers(text: &str) -> Result<(usize, usize), Failure> {
    let (family, member) = text.split_once('.').unwrap_or((text, "1"));
    match (family.parse(), member.parse()) {
        (Ok(family @ 1..), Ok(member @ 1..)) => Ok((family, member)),
        _ => Err(Failure::invalid(
            format!("`--set {text}` names no invariant"),
            "give its number, as in `2`; one of its members, as in `2.3`; or `all`",
        )),
    }
}

fn draw_members(system: &System, net: &Net, members: &[Member<'_>], total: usize) -> Result<String, Failure> {
    let initial = net.initial();
    let scene = Scene::new(system, net, &initial);
    let mut view = View::default();
    for (color, Member { number, family, weights }) in members.iter().enumerate() {
        let mut entry = format!("invariant {number} of {total} ({})", family.kind);
        if members.len() > 1 {
            entry += &format!(": {}", family.statement);
        }
        for (component, state, weight) in weighted_places(scene, weights) {
            view.chips.insert(Chip { component, state, color });
            if weight != 1 {
                let name = &net.components()[component].name;
                let state = &scene.type_of(component).states[state].name;
                entry += &format!("; {name} {state} has weight {weight}");
            }
        }
        view.legend.push(entry);
    }
    view.caption = match members {
        [only] => {
            let legend = "the invariant counts the framed states; initial states are bold";
            vec![only.family.statement.clone(), legend.to_owned()]
        }
        _ => vec!["each frame color marks one invariant; initial states are bold".to_owned()],
    };
    Ok(architecture::draw(scene, &view)?)
}
