//! Validates that the [`Exact`] protocol of a system without variables has the same initial state, steps, errors and
//! fair actions as its net. Counterexamples rely on it too, so each comparison goes in both directions.

use itertools::Itertools;
use paramcheck_rewriting_instance::action::FairAction;
use paramcheck_rewriting_instance::marking::ErrorCheck;
use paramcheck_rewriting_instance::net::{Marking, Net, NetTransition};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::random::Random;
use rustc_hash::FxHashMap;

use super::product::steps;
use super::sample::explore;
use super::{Compared, Exit, unfold};
use crate::plain::Exact;
use paramcheck_rewriting_protocol::model::plain::expression;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::{Unit, action_of};

/// Compares `exact` with up to `count` markings of the instance of `tree`.
pub(super) fn compare(
    system: &System,
    errors: &[NamedError],
    exact: &Exact,
    tree: &RewritingTree,
    count: usize,
    budget: &Budget,
) -> Compared {
    let net = &unfold(system, tree, budget)?;
    let instance = exact.instance(net, budget)?;
    let mut comparison = Comparison {
        system,
        exact,
        interpreter: Interpreter::new(&instance, budget),
        units: FxHashMap::default(),
        actions: FxHashMap::default(),
    };
    let initial = net.initial();
    // A slot with several initial values is unset in the partial state.
    let only = comparison.interpreter.partial();
    if only != exact.state(net, &initial) || comparison.interpreter.is_initial(&only) == Ok(false) {
        return comparison.mismatch(&initial, "has other initial states".to_owned());
    }
    let checks = errors.iter().map(|error| ErrorCheck::new(system, net, &error.formula)).collect_vec();
    explore(
        vec![initial],
        count,
        |_, random| Some(arbitrary_marking(net, random)),
        |marking, _| {
            let transitions = steps(net, marking, budget)?;
            comparison.steps(marking, &transitions)?;
            let state = exact.state(net, marking);
            for (error, check) in errors.iter().zip(&checks) {
                if let Some(holds) = check.holds(net, marking)
                    && comparison.interpreter.holds(&expression(&error.formula), &state)? != Ok(holds)
                {
                    return comparison.mismatch(marking, format!("disagrees about `{}`", error.name));
                }
            }
            Ok(transitions.iter().map(|transition| transition.after(marking)).collect())
        },
    )
}

struct Comparison<'a> {
    system: &'a System,
    exact: &'a Exact,
    interpreter: Interpreter<'a>,
    /// The fair action of the protocol for each one of the net that has occurred.
    units: FxHashMap<FairAction, Unit>,
    /// The inverse of `units`.
    actions: FxHashMap<Unit, FairAction>,
}

impl Comparison<'_> {
    fn mismatch<T>(&self, marking: &Marking, problem: String) -> Compared<T> {
        Err(mismatch_in(self.system, self.interpreter.instance.net, marking, problem))
    }

    /// Checks that the enabled `transitions` correspond one to one to the steps of the protocol.
    fn steps(&mut self, marking: &Marking, transitions: &[NetTransition]) -> Compared {
        let instance = self.interpreter.instance;
        let state = self.exact.state(instance.net, marking);
        let steps = self.interpreter.steps(&state, &self.interpreter.known(&state))?;
        let mut images = Vec::new();
        for transition in transitions {
            let name = instance.net.step_name(self.system, transition);
            let image = self.exact.step(instance, transition, &transition.after(marking));
            let Some(image) = image.filter(|image| steps.contains(image)) else {
                return self.mismatch(marking, format!("lacks the step `{name}`"));
            };
            if self.exact.transition(instance, marking, &image).as_ref() != Some(transition) {
                return self.mismatch(marking, format!("takes `{name}` for another step"));
            } else if !self.has_same_fairness(transition, &image) {
                return self.mismatch(marking, format!("has other fairness for `{name}`"));
            }
            images.push(image);
        }
        match steps.iter().find(|step| !images.contains(step)) {
            Some(step) => self
                .mismatch(marking, format!("has the additional step `{}`", instance.step_name(&state, step))),
            None => Ok(()),
        }
    }

    /// Whether both steps have the same strength, and share their fair actions with the same earlier steps.
    fn has_same_fairness(&mut self, transition: &NetTransition, image: &Step) -> bool {
        let instance = self.interpreter.instance;
        let action = FairAction::of(self.system, instance.net, &self.system.fairness, transition);
        let (unit, strength) = action_of(&instance.protocol.fairness, instance, &image.label(instance));
        strength == action.strength
            && *self.units.entry(action.clone()).or_insert(unit.clone()) == unit
            && *self.actions.entry(unit).or_insert(action.clone()) == action
    }
}

/// Returns a marking that need not be reachable.
fn arbitrary_marking(net: &Net, random: &mut Random) -> Marking {
    let states = net.components().iter().map(|component| random.below(component.state_count as u64));
    states.map(|state| StateId::new(state as usize)).collect()
}

/// Reports a mismatch in a marking.
fn mismatch_in(system: &System, net: &Net, marking: &Marking, problem: String) -> Exit {
    let mut states = net.components().iter().zip(marking).map(|(component, state)| {
        format!("{} = {}", component.name, system.types[component.component_type].states[*state].name)
    });
    Exit::Mismatch { problem, state: states.join(", ") }
}
