//! The reference implementation of fairness to actions, with and without `each`, and its comparison with the search of
//! one instance.
//!
//! It is written from the book. An action is fair for each choice of the components and variants among its arguments, and
//! with `each`, for each choice of all arguments. It reads the declarations from the text, and explores the model without
//! them, so it shares only the steps with the checker. It needs the models of `messages::with_fairness`.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use itertools::Itertools;
use paramcheck_base::graph::components;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Options, Selection, Verdict};
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::harness::Case;
use super::provers::decide;

/// The name of the property.
pub(super) const NAME: &str = "goal";

/// The maximum number of components of an instance.
const MAX_SIZE: usize = 2;

/// The greatest number in an instance.
const BOUND: usize = 2;

/// A declaration of fairness.
#[derive(Clone, Copy)]
struct Declaration {
    is_strong: bool,
    is_each: bool,
}

/// The subject of a fairness condition.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct FairAction {
    /// The position of the lowered action, which determines the variants of the arguments.
    case: usize,
    arguments: Vec<i64>,
    is_strong: bool,
}

/// A reachable state.
struct Node {
    begins_wait: bool,
    ends_wait: bool,
    /// The position of each step's target, with its action if that is fair.
    steps: Vec<(usize, Option<FairAction>)>,
}

impl Node {
    fn enabled(&self) -> BTreeSet<&FairAction> {
        self.steps.iter().filter_map(|(_, action)| action.as_ref()).collect()
    }
}

fn declarations(text: &str) -> BTreeMap<&str, Declaration> {
    let mut declared = BTreeMap::new();
    for line in text.lines().filter(|line| line.starts_with("fair ")) {
        let words = line.trim_end_matches(';').split_whitespace().collect_vec();
        let declaration =
            Declaration { is_strong: words.contains(&"strong"), is_each: words.contains(&"each") };
        declared.insert(words[words.len() - 1], declaration);
    }
    declared
}

fn fair_action(
    protocol: &Protocol,
    declared: &BTreeMap<&str, Declaration>,
    step: &Step,
) -> Option<FairAction> {
    let id = step.origin.action().expect("the models have only actions");
    let action = &protocol.actions[id];
    let Declaration { is_strong, is_each } = *declared.get(action.name.as_str())?;

    let mut arguments = Vec::new();
    for (parameter, &argument) in action.parameters.iter().zip_eq(&step.arguments) {
        if is_each || protocol.type_name(&parameter.ty) == "A" {
            arguments.push(argument);
        }
    }
    let case = protocol.actions.indices().position(|other| other == id)?;
    Some(FairAction { case, arguments, is_strong })
}

fn explore(case: &Case, protocol: &Protocol, net: &Net) -> Vec<Node> {
    let budget = &Budget::unlimited();
    let instance = Instance::new(protocol, net, &signature(protocol, []), budget).unwrap();
    let interpreter = Interpreter::new(&instance, budget);
    let declared = declarations(&case.text);
    let property = &protocol.responses[0];

    let mut states = vec![interpreter.first_initial_state().unwrap().unwrap()];
    let mut positions = HashMap::from([(states[0].clone(), 0)]);
    let mut nodes = Vec::new();
    while let Some(state) = states.get(nodes.len()).cloned() {
        let mut steps = Vec::new();
        for step in interpreter.steps(&state, &interpreter.known(&state)).unwrap() {
            let action = fair_action(protocol, &declared, &step);
            let target = step.target.expect("the models have no runtime errors");
            let position = *positions.entry(target.clone()).or_insert(states.len());
            if position == states.len() {
                states.push(target);
            }
            steps.push((position, action));
        }

        let holds = |condition| interpreter.holds(condition, &state).unwrap().unwrap();
        let begins_wait = holds(property.from.as_ref().unwrap());
        nodes.push(Node { begins_wait, ends_wait: holds(&property.to), steps });
    }
    nodes
}

/// Whether some fair run stays among the nodes `within` forever.
fn has_fair_cycle(nodes: &[Node], within: &BTreeSet<usize>) -> bool {
    let mut targets = vec![Vec::new(); nodes.len()];
    for &source in within {
        let all = nodes[source].steps.iter().map(|(target, _)| *target);
        targets[source] = all.filter(|target| within.contains(target)).map(|target| target as u32).collect();
    }
    let component = components(nodes.len(), |node| &targets[node]);

    for members in within.iter().copied().into_group_map_by(|node| component[*node]).into_values() {
        let steps = members.iter().flat_map(|node| &nodes[*node].steps);
        let inner = steps.filter(|(target, _)| members.contains(target)).collect_vec();
        if inner.is_empty() {
            continue;
        }
        let taken: BTreeSet<_> = inner.iter().filter_map(|(_, action)| action.as_ref()).collect();

        // No smaller cycle disables an action that is always enabled here.
        let is_always_enabled = |action| members.iter().all(|node| nodes[*node].enabled().contains(action));
        if nodes[members[0]].enabled().difference(&taken).any(|action| is_always_enabled(*action)) {
            continue;
        }

        let is_avoided =
            |node: &usize| nodes[*node].enabled().difference(&taken).any(|action| action.is_strong);
        let rest: BTreeSet<_> = members.iter().copied().filter(|node| !is_avoided(node)).collect();
        if rest.len() == members.len() || has_fair_cycle(nodes, &rest) {
            return true;
        }
    }
    false
}

/// Whether some fair run has a wait that does not end.
fn is_violated(nodes: &[Node]) -> bool {
    let mut waiting = BTreeSet::new();
    let mut pending = nodes.iter().positions(|node| node.begins_wait).collect_vec();
    while let Some(node) = pending.pop() {
        if !nodes[node].ends_wait && waiting.insert(node) {
            pending.extend(nodes[node].steps.iter().map(|(target, _)| *target));
        }
    }
    waiting.iter().any(|node| nodes[*node].steps.is_empty()) || has_fair_cycle(nodes, &waiting)
}

/// Returns the term of each small instance, with its verdict by the definition.
fn verdicts(case: &Case) -> Vec<(String, Verdict)> {
    let text = case.text.lines().filter(|line| !line.starts_with("fair ")).join("\n");
    let protocol = &Case { seed: case.seed, text }.protocol();
    let system = &protocol.architecture;

    let mut verdicts = Vec::new();
    for size in 1..=MAX_SIZE {
        let tree = trees(&system.without_bounds(), size).next().unwrap();
        let tree = system.with_bounds(tree, &system.bounds_from(BOUND));
        let term = print_term(system, &tree);
        let nodes = explore(case, protocol, &unfold(system, &tree));
        verdicts.push((term, if is_violated(&nodes) { Verdict::Violated } else { Verdict::Proved }));
    }
    verdicts
}

/// Returns the property if a small instance violates it.
pub(super) fn by_definition(case: &Case) -> BTreeSet<String> {
    let is_violated = verdicts(case).iter().any(|(_, verdict)| *verdict == Verdict::Violated);
    BTreeSet::from_iter(is_violated.then(|| NAME.to_owned()))
}

/// Asserts that the search of each small instance has the verdict of the definition. Returns the verdicts.
pub(super) fn compare_instances(case: &Case) -> Vec<Verdict> {
    let budget = &Budget::unlimited();
    let model = case.model();

    let mut found = Vec::new();
    for (term, expected) in verdicts(case) {
        let mut instance =
            model.family().unwrap().select(&Selection::Tree(term.clone()), None, budget).unwrap();
        let result = decide(&mut *instance, &[NAME], &Options::default(), budget).unwrap().remove(0);
        assert_eq!(result.verdict(), expected, "in {term}");
        found.push(expected);
    }
    found
}
