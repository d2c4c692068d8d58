//! Explores one instance with the interpreter alone, which gives reference values for verdicts and state counts.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::tree::RewritingTree;

use super::Lowering;
use crate::Outcome;
use crate::expression::Scope;
use crate::state::{State, SyntaxInterpreter};
use crate::value::canonical;

/// The result of a breadth-first search through the states that fit the bounds of an instance.
#[derive(Clone, Debug, Default)]
pub struct Exploration {
    /// The number of states that were found.
    pub states: usize,
    /// Whether every such state was evaluated.
    pub is_complete: bool,
    /// The safety properties that some state violates. A state whose steps all exceed the bounds is no deadlock.
    pub violated: BTreeSet<String>,
}

impl Lowering<'_> {
    /// Evaluates up to `max_states` states of the instance of `tree`, in a model with variables. Returns `None` if the
    /// instance or its initial states cannot be built.
    pub fn explore(&self, tree: &RewritingTree, max_states: usize, budget: &Budget) -> Option<Exploration> {
        let (syntax, _) = self.written();
        let declarations = self.declarations(&syntax, &[]);
        self.with_instance(&declarations, tree, budget, |pair, properties| {
            Ok(search(&pair.written, properties, max_states)?)
        })
        .ok()
    }
}

fn search<'a>(
    interpreter: &SyntaxInterpreter<'a>,
    properties: &BTreeMap<&'a str, &Goal>,
    max_states: usize,
) -> Outcome<Exploration> {
    let mut seen: BTreeSet<_> = interpreter.initial_states()?.into_iter().map(canonical).collect();
    let mut open: VecDeque<_> = seen.iter().cloned().collect();
    let mut found = Exploration::default();
    let mut evaluated = 0;

    for _ in 0..max_states {
        let Some(state) = open.pop_front() else { break };
        let Ok(targets) = evaluate(interpreter, properties, &state, &mut found) else { continue };
        evaluated += 1;
        open.extend(targets.into_iter().map(canonical).filter(|target| seen.insert(target.clone())));
    }
    Ok(Exploration { states: seen.len(), is_complete: evaluated == seen.len(), ..found })
}

/// Records the properties that `state` violates, and returns its successors.
fn evaluate<'a>(
    interpreter: &SyntaxInterpreter<'a>,
    properties: &BTreeMap<&'a str, &Goal>,
    state: &State<'a>,
    found: &mut Exploration,
) -> Outcome<Vec<State<'a>>> {
    let steps = interpreter.steps(state, 0)?;

    for (&name, goal) in properties {
        let is_new_violation = match goal {
            _ if found.violated.contains(name) => false,
            Goal::Safety(Violation::Fault) => steps.iter().any(|step| step.fails()),
            Goal::Safety(Violation::Condition(_)) => Scope::new(interpreter, state, None).violates(name)?,
            Goal::Temporal(_) => false,
        };
        if is_new_violation {
            found.violated.insert(name.to_owned());
        }
    }
    Ok(steps.into_iter().filter_map(|step| step.targets).flatten().collect())
}
