//! The reference implementation of `local_deadlock`, and its comparison with the search of one instance.
//!
//! It is written from the definition: a component is stuck in a state if no continuation of the run changes it, apart from its statistics, or
//! reaches a state in which it may stop. Unless it is in an initial state, only continuations without `unfair` steps count. It shares only the steps with the checker, and needs the models of
//! [`bystanders`], whose type names identify the resources.

use std::collections::{BTreeSet, HashMap};

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Options, Reason, Selection, Status, Verdict};
use paramcheck_rewriting_automata::direct::live::LivenessOutcome;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::live::LivenessClaim;
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State, reference, signature};
use paramcheck_rewriting_protocol::local_deadlock::{self, LocalDeadlock};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::{Continuation, is_unfair};
use paramcheck_rewriting_strategy::methods::recurrent_sets::prover::{Approach, prove_claim};
use paramcheck_rewriting_test_support::nets;
use paramcheck_rewriting_test_support::random::bystanders;
use paramcheck_rewriting_translation::expansion::LiveExpansion;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::term::print_term;

use super::harness::{Case, Finding, Findings};
use super::provers::decide;

/// The name of the property.
pub(super) const NAME: &str = "local_deadlock";

/// The maximum number of components of an instance.
const MAX_SIZE: usize = 5;

/// The maximum number of instances of one model.
const MAX_INSTANCES: usize = 6;

/// The maximum number of states of an instance. A larger one is omitted.
const MAX_STATES: usize = 600;

/// The reachable states of an instance.
struct Graph {
    states: Vec<State>,
    /// The number of initial states, which come first.
    initial: usize,
    /// The steps from each state.
    successors: Vec<Vec<Edge>>,
}

/// The states in which a component without `states` counts as idle, so that an `unfair` step may end its wait.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Idle {
    /// Those in which it has its initial values. This is the definition.
    Initially,
    /// All of them. A local deadlock is then beyond doubt, since no type of these models has a program counter.
    Always,
}

/// A step of a [`Graph`].
struct Edge {
    /// The position of its target.
    target: usize,
    is_unfair: bool,
}

impl Graph {
    /// Explores an instance, unless it has too many states.
    fn new(interpreter: &Interpreter<'_>) -> Option<Graph> {
        let mut states = Vec::new();
        let add = &mut |state| {
            states.push(state);
            true
        };
        interpreter.initial_states(&interpreter.partial(), add).unwrap();
        let initial = states.len();

        let mut positions: HashMap<State, usize> = states.iter().cloned().zip(0..).collect();
        let declared = interpreter.instance.protocol.fairness.clone();
        let mut successors = Vec::new();
        while let Some(state) = states.get(successors.len()) {
            let mut targets = Vec::new();
            for step in interpreter.steps(state, &interpreter.known(state)).unwrap() {
                let is_unfair = is_unfair(&declared, interpreter.instance, &step.label(interpreter.instance));
                let target = step.target.expect("the models have no runtime errors");
                let position = *positions.entry(target.clone()).or_insert(states.len());
                if position == states.len() {
                    states.push(target);
                }
                targets.push(Edge { target: position, is_unfair });
            }
            successors.push(targets);

            if states.len() > MAX_STATES {
                return None;
            }
        }
        Some(Graph { states, initial, successors })
    }

    /// Whether a component has values with which every component of its type can start.
    fn has_initial_values(&self, instance: &Instance<'_>, component: ComponentId, state: &State) -> bool {
        let values =
            |id, state: &State| Vec::from_iter(own_slots(instance, id).iter().map(|slot| state[*slot]));
        let current = values(component, state);
        let can_start = |id| self.states[..self.initial].iter().any(|start| values(id, start) == current);

        let ty = instance.type_of(component);
        let mut peers = instance.net.components().indices().filter(|id| instance.type_of(*id) == ty);
        peers.all(can_start)
    }

    /// Whether a component is a resource that has its initial values.
    fn is_unused(&self, instance: &Instance<'_>, component: ComponentId, state: &State) -> bool {
        instance.protocol.architecture.types[instance.type_of(component)].name == bystanders::RESOURCE
            && self.has_initial_values(instance, component, state)
    }

    fn is_idle(&self, instance: &Instance<'_>, component: ComponentId, state: &State, idle: Idle) -> bool {
        match instance.state_slot(component) {
            Some(slot) => bystanders::INITIAL_STATES.contains(&instance.protocol.symbol(state[slot])),
            None => idle == Idle::Always || self.has_initial_values(instance, component, state),
        }
    }

    /// Returns the positions of the states in which a component is stuck.
    fn where_stuck(
        &self,
        interpreter: &Interpreter<'_>,
        component: ComponentId,
        idle: Idle,
    ) -> BTreeSet<usize> {
        let slots = own_slots(interpreter.instance, component);
        let mut stuck = BTreeSet::new();
        for (position, state) in self.states.iter().enumerate() {
            if !may_stop(interpreter, component, state)
                && !self.is_unused(interpreter.instance, component, state)
            {
                stuck.insert(position);
            }
        }

        // A component stays stuck, with the same values, in every successor.
        loop {
            let earlier = stuck.clone();
            stuck.retain(|&source| {
                let is_same = |target: usize| {
                    slots.iter().all(|slot| self.states[target][*slot] == self.states[source][*slot])
                };
                let is_idle = self.is_idle(interpreter.instance, component, &self.states[source], idle);
                let mut counted = self.successors[source].iter().filter(|edge| is_idle || !edge.is_unfair);
                counted.all(|edge| earlier.contains(&edge.target) && is_same(edge.target))
            });
            if stuck == earlier {
                return stuck;
            }
        }
    }
}

/// Returns the state and the variables of a component, and its elements of the shared arrays over its type.
fn own_slots(instance: &Instance<'_>, component: ComponentId) -> Vec<SlotId> {
    let mut own = Vec::new();
    for (id, slot) in instance.slots.enumerate() {
        // Every shared array of these models has one index, which is a component.
        let is_element = slot.owner.is_none() && slot.indices == [reference(component)];
        if slot.owner == Some(component) || is_element {
            own.push(id);
        }
    }
    own
}

/// Returns the protocol of a model without its statistics.
fn without_statistics(case: &Case) -> Protocol {
    let text = case.text.lines().filter(|line| !line.ends_with(bystanders::STATISTIC)).join("\n");
    Case { seed: case.seed, text }.protocol()
}

/// Proves every case by recurrent sets that drop transitions, even if it would not need to.
pub(super) fn by_dropping(case: &Case) -> Findings {
    let protocol = &without_statistics(case);
    let budget = &Budget::unlimited().with_work(3_000);
    let is_proved = |part: &local_deadlock::Case| {
        let Ok(mut expansion) = LiveExpansion::new(protocol, part.property.goal().unwrap(), budget) else {
            return false;
        };
        expansion.violation.ignores_unfair = part.continuation == Continuation::WithoutUnfair;

        let granted = &expansion.fairness(&protocol.fairness);
        let claim = LivenessClaim {
            system: &expansion.system,
            name: NAME,
            text: "",
            violation: &expansion.violation,
            granted,
        };
        let outcome =
            prove_claim(&claim, Approach::Dropping, &InvariantChoice::default(), &mut |_| false, budget);
        matches!(outcome.unwrap(), LivenessOutcome::Proved(_))
    };

    let is_proved = LocalDeadlock::new(protocol).unwrap().cases(protocol).iter().all(is_proved);
    let finding = if is_proved { Finding::Proved(Vec::new()) } else { Finding::Open };
    Findings::from([(NAME.to_owned(), finding)])
}

fn may_stop(interpreter: &Interpreter<'_>, component: ComponentId, state: &State) -> bool {
    let instance = interpreter.instance;
    let protocol = instance.protocol;
    let ty = &protocol.architecture.types[instance.type_of(component)];

    let finals = || instance.state_values(component, |id| ty.states[id].is_final);
    let is_final = instance.state_slot(component).is_some_and(|slot| finals().contains(&state[slot]));

    let holds = |condition| interpreter.holds(condition, state).unwrap().unwrap();
    let has_ended = protocol.termination.as_ref().is_some_and(holds);

    ty.name == bystanders::CONSTANT || is_final || has_ended
}

/// Returns the names of the stuck components, for each local deadlock of an instance; `None` if it is too large.
fn local_deadlocks(protocol: &Protocol, net: &Net, idle: Idle) -> Option<BTreeSet<BTreeSet<String>>> {
    let budget = &Budget::unlimited();
    let instance = Instance::new(protocol, net, &signature(protocol, []), budget).unwrap();
    let interpreter = Interpreter::new(&instance, budget);
    let graph = Graph::new(&interpreter)?;

    let mut stuck = vec![BTreeSet::new(); graph.states.len()];
    for (id, component) in net.components().enumerate() {
        for position in graph.where_stuck(&interpreter, id, idle) {
            stuck[position].insert(component.name.clone());
        }
    }
    Some(stuck.into_iter().filter(|names| !names.is_empty()).collect())
}

fn instances(protocol: &Protocol) -> Vec<Net> {
    (1..=MAX_SIZE).flat_map(|size| nets(&protocol.architecture, size)).take(MAX_INSTANCES).collect()
}

/// Returns the property if a small instance has a local deadlock.
pub(super) fn by_definition(case: &Case) -> BTreeSet<String> {
    let protocol = &without_statistics(case);
    let is_stuck =
        |net: &Net| local_deadlocks(protocol, net, Idle::Always).is_some_and(|found| !found.is_empty());
    BTreeSet::from_iter(instances(protocol).iter().any(is_stuck).then(|| NAME.to_owned()))
}

/// Asserts that the search of each small instance has the verdict of the definition, and that its trace lists the stuck
/// components of some local deadlock. Returns the verdicts.
pub(super) fn compare_instances(case: &Case) -> Vec<Verdict> {
    let budget = &Budget::unlimited();
    let protocol = &without_statistics(case);
    let model = case.model();

    let mut verdicts = Vec::new();
    for net in instances(protocol) {
        let Some(expected) = local_deadlocks(protocol, &net, Idle::Initially) else { continue };
        let term = print_term(&protocol.architecture, net.tree());
        let mut instance =
            model.family().unwrap().select(&Selection::Tree(term.clone()), None, budget).unwrap();
        let result = decide(&mut *instance, &[NAME], &Options::default(), budget).unwrap().remove(0);

        let certain = local_deadlocks(protocol, &net, Idle::Always).expect("the instance is small");
        let is_vacuous =
            matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::Vacuous);
        let verdict = if !certain.is_empty() {
            Verdict::Violated
        } else if expected.is_empty() && !is_vacuous {
            Verdict::Proved
        } else {
            Verdict::Unknown
        };
        assert_eq!(result.verdict(), verdict, "in {term}, the stuck components are {expected:?}");
        if let Some(trace) = result.trace() {
            let listed = trace.stuck.as_ref().unwrap().agents.iter().cloned().collect();
            assert!(
                expected.contains(&listed) || certain.contains(&listed),
                "in {term}, the trace has {listed:?}, but not one of {expected:?}"
            );
        }
        verdicts.push(verdict);
    }
    verdicts
}
