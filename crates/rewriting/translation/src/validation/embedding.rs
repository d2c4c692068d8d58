//! Validates that the embedding of a system without variables simulates its net, and preserves its errors.

use itertools::Itertools;
use paramcheck_rewriting_instance::marking::ErrorCheck;
use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::random::Random;
use rustc_hash::FxHashSet;

use super::product::steps;
use super::sample::{INITIAL_STATES, Source, explore, first_start};
use super::{Compared, Exit, unfold};
use crate::plain::Embedding;
use paramcheck_rewriting_protocol::instance::{Instance, State, signature};
use paramcheck_rewriting_protocol::semantics::Interpreter;

/// Compares the embedding for `error` with up to `count` markings of the instance of `tree`.
pub(super) fn compare(
    system: &System,
    error: &ErrorFormula,
    embedding: &Embedding,
    tree: &RewritingTree,
    count: usize,
    budget: &Budget,
) -> Compared {
    let Embedding { protocol, errors, .. } = embedding;
    let net = unfold(system, tree, budget)?;
    let error = ErrorCheck::new(system, &net, error);
    let nodes =
        tree.nodes.iter().map(|node| first_start(&protocol.architecture, node.rule, node.children.clone()));
    let architecture = unfold(&protocol.architecture, &RewritingTree { nodes: nodes.collect() }, budget)?;
    let instance =
        Instance::new(protocol, &architecture, &signature(protocol, errors.iter().flatten()), budget)?;
    let interpreter = Interpreter::new(&instance, budget);

    let initial = (0..INITIAL_STATES).map(|number| {
        let mut random = Random::new(number as u64);
        let atoms = tree.nodes.iter().flat_map(|node| system.rules[node.rule].instance_atoms());
        atoms.filter_map(|atom| random.choose(&atom.initial).copied()).collect::<Marking>()
    });
    explore(
        initial.collect(),
        count,
        |_, random| Some(arbitrary_marking(&net, random)),
        |marking, source| {
            let mismatch = |problem: String| Err(mismatch_in(system, &net, marking, problem));
            let Some(state) = image(embedding, &instance, &net, marking) else {
                return mismatch("lacks a component".to_owned());
            };
            if source == Source::Initial && interpreter.is_initial(&state) == Ok(false) {
                return mismatch("lacks an initial state".to_owned());
            }
            for embedded in errors.iter().flatten() {
                if error.holds(&net, marking) == Some(true)
                    && interpreter.holds(embedded, &state)? == Ok(false)
                {
                    return mismatch("lacks a violation".to_owned());
                }
            }
            let steps = steps(&net, marking, budget)?;
            let reached: FxHashSet<State> = interpreter
                .steps(&state, &interpreter.known(&state))?
                .into_iter()
                .flat_map(|step| step.target)
                .collect();
            for step in &steps {
                if !image(embedding, &instance, &net, &step.after(marking))
                    .is_some_and(|target| reached.contains(&target))
                {
                    return mismatch(format!("lacks the step `{}`", net.step_name(system, step)));
                }
            }
            Ok(steps.iter().map(|step| step.after(marking)).collect())
        },
    )
}

/// Returns the state for a marking. The n-th slot of a variable belongs to the n-th component of its type.
fn image(embedding: &Embedding, instance: &Instance<'_>, net: &Net, marking: &Marking) -> Option<State> {
    let mut values = vec![None; instance.slots.len()];
    for (component, state) in net.components().iter().zip(marking) {
        for digit in &embedding.digits[component.component_type] {
            let mut slots = instance.slots.iter().zip(&mut values);
            let (_, value) =
                slots.find(|(slot, value)| slot.variable == digit.variable && value.is_none())?;
            *value = Some(digit.values[*state]);
        }
    }
    values.into_iter().collect()
}

/// Returns a marking that need not be reachable.
pub(super) fn arbitrary_marking(net: &Net, random: &mut Random) -> Marking {
    let states = net.components().iter().map(|component| random.below(component.state_count as u64));
    states.map(|state| StateId::new(state as usize)).collect()
}

/// Reports a mismatch in a marking.
pub(super) fn mismatch_in(system: &System, net: &Net, marking: &Marking, problem: String) -> Exit {
    let mut states = net.components().iter().zip(marking).map(|(component, state)| {
        format!("{} = {}", component.name, system.types[component.component_type].states[*state].name)
    });
    Exit::Mismatch { problem, state: states.join(", ") }
}
