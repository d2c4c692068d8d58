//! Finds the parts of a counterexample to induction that do not matter, whichever prover has found it.
//!
//! [`simplified`] removes them from the state, and the reference semantics confirms the rest. [`irrelevant_names`] lists the
//! variables that no lemma needs to mention.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_clauses::induction::Counterexample;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State};
use paramcheck_rewriting_protocol::model::{ActionId, Body, Expr, Initial, Protocol, Statement, VariableId};
use paramcheck_rewriting_protocol::semantics::{Entry, Interpreter, Step};

/// The work for simplifying one state, in budget checks.
const MAX_WORK: u64 = 2_000;

/// New values for some slots.
type Edit = Vec<(SlotId, i64)>;

/// Returns a counterexample to `goal` with the same step as `found`, whose state is as close to an initial one as single edits
/// get it. It satisfies those of the `invariants` that `found` satisfies.
///
/// Inferred lemmas cannot be evaluated here, so a state that was chosen to satisfy some is left as it is.
pub(super) fn simplified(
    instance: &Instance<'_>,
    invariants: &[SafetyGoal<'_>],
    goal: SafetyGoal<'_>,
    found: &Counterexample,
    budget: &Budget,
) -> Counterexample {
    let interpreter = Interpreter::new(instance, &budget.with_work(MAX_WORK));
    let mut simplifier =
        Simplifier { interpreter, excluded: Vec::new(), goal, original: found, best: found.clone() };

    // A limit only leaves the state larger.
    if !found.satisfies_inferred {
        let _ = simplifier.run(invariants);
    }
    simplifier.best
}

struct Simplifier<'a> {
    interpreter: Interpreter<'a>,
    /// The error conditions that must stay false.
    excluded: Vec<&'a Expr>,
    goal: SafetyGoal<'a>,
    original: &'a Counterexample,
    best: Counterexample,
}

impl<'a> Simplifier<'a> {
    fn run(&mut self, invariants: &[SafetyGoal<'a>]) -> Result<(), Stop> {
        for invariant in invariants {
            if let SafetyGoal::Condition(error) = invariant
                && !error.reads_guards()
                && !self.violates(error, &self.original.state)?
            {
                self.excluded.push(error);
            }
        }

        // A variable that no step assigns must keep a value that the `init` conditions allow.
        let instance = self.interpreter.instance;
        let assigned: BTreeSet<_> = instance.protocol.bodies().flat_map(assigned_by).collect();
        let mut entries = instance.entries();
        entries.retain(|entry| instance.entry_variables(*entry).iter().any(|id| assigned.contains(id)));

        // One edit may enable another, as when an invariant ties a number to a message.
        loop {
            let before = self.best.state.clone();
            for entry in &entries {
                self.simplify(*entry)?;
            }
            if self.best.state == before {
                return Ok(());
            }
        }
    }

    /// Gives an entry its initial value, or else removes as many of its members or elements as possible.
    fn simplify(&mut self, entry: Entry) -> Result<(), Stop> {
        let instance = self.interpreter.instance;
        let slots = instance.entry_slots(entry).collect_vec();
        let mut reset = Edit::new();
        for &slot in &slots {
            if let Initial::OneOf(values) = &instance.slots[slot].initial
                && let [value] = values[..]
            {
                reset.push((slot, value));
            }
        }
        if reset.len() == slots.len() && self.try_edit(&reset)? {
            return Ok(());
        }

        if entry.is_set {
            for slot in slots {
                self.try_edit(&vec![(slot, 0)])?;
            }
        } else if entry.is_sequence {
            let length = self.best.state[entry.first] - instance.zero(instance.slot_type(entry.first));
            for position in (0..length as usize).rev() {
                self.try_edit(&without_element(instance, &slots, &self.best.state, position))?;
            }
        }
        Ok(())
    }

    /// Keeps an edit if the result is still a counterexample. Returns whether it is.
    fn try_edit(&mut self, edit: &Edit) -> Result<bool, Stop> {
        if edit.iter().all(|(slot, value)| self.best.state[*slot] == *value) {
            return Ok(true);
        }
        let mut state = self.best.state.clone();
        for &(slot, value) in edit {
            state[slot] = value;
        }

        for error in &self.excluded {
            if self.violates(error, &state)? {
                return Ok(false);
            }
        }
        match (&self.original.step, self.goal) {
            (Some(step), _) => {
                let Some(step) = self.repeated(step, &state)? else { return Ok(false) };
                self.best.step = Some(step);
            }
            (None, SafetyGoal::Condition(error)) if self.violates(error, &state)? => {}
            (None, _) => return Ok(false),
        }
        self.best.state = state;
        Ok(true)
    }

    /// Returns the same step from another `state`, if it still violates the goal.
    fn repeated(&self, step: &Step, state: &State) -> Result<Option<Step>, Stop> {
        // With the values of the original state, the step has its original arguments.
        let known = self.interpreter.known(&self.original.state);
        let guide = step.target.as_ref().unwrap_or(state);
        for other in self.interpreter.steps_toward(state, &known, guide)? {
            if (other.origin, &other.arguments, &other.moves) != (step.origin, &step.arguments, &step.moves) {
                continue;
            }
            let is_violation = match (self.goal, &other.target, &step.target) {
                (SafetyGoal::Condition(error), Ok(target), _) => self.violates(error, target)?,
                (SafetyGoal::Fault, Err(fault), Err(original)) => fault.span == original.span,
                _ => false,
            };
            if is_violation {
                return Ok(Some(other));
            }
        }
        Ok(None)
    }

    fn violates(&self, error: &Expr, state: &State) -> Result<bool, Stop> {
        Ok(self.interpreter.holds(error, state)? != Ok(false))
    }
}

/// Returns the edit that removes the element at `position` from the sequence with these `slots`.
fn without_element(instance: &Instance<'_>, slots: &[SlotId], state: &State, position: usize) -> Edit {
    let (&length, cells) = slots.split_first().expect("a sequence has a length");
    let fields = instance.protocol.cells(instance.slots[length].variable).expect("it is a sequence").len();

    let mut edit = vec![(length, state[length] - 1)];
    for (at, &cell) in cells.iter().enumerate().skip(position * fields) {
        let value = cells.get(at + fields).map_or_else(|| instance.unused_value(cell), |next| state[*next]);
        edit.push((cell, value));
    }
    edit
}

fn assigned_by(body: &Body) -> Vec<VariableId> {
    let mut variables = Vec::new();
    Statement::visit(&body.block, &mut |statement| {
        if let Statement::Assign { place, .. } = statement {
            variables.push(place.variable);
        }
    });
    variables
}

/// Returns the name of the declared variable, without the fields and the indices that may follow it in `name`.
pub(super) fn declared_name(name: &str) -> &str {
    name.split(|it: char| !it.is_alphanumeric() && !"_'".contains(it)).next().unwrap_or(name)
}

/// Returns the names of the variables outside the cone of influence of `goal` and `step`.
///
/// A variable that neither reads may still be the reason why the state is unreachable, so the cone follows all steps.
pub(super) fn irrelevant_names<'p>(
    protocol: &'p Protocol,
    goal: SafetyGoal<'_>,
    step: &Step,
) -> BTreeSet<&'p str> {
    let mut cone = Cone::default();
    cone.variables.extend(&protocol.parameters.variables);
    cone.variables.extend(protocol.variables.indices().filter(|id| protocol.is_state(*id)));
    if let SafetyGoal::Condition(error) = goal {
        cone.add(error);
    } else if let Some(action) = step.origin.action() {
        plainest_body(protocol, action).visit(&mut |part| cone.add(part));
    }

    // Any participant can block an interaction.
    for transition in protocol.port_transitions.iter() {
        transition.body.visit(&mut |part| cone.add(part));
    }

    loop {
        let known = cone.variables.len();
        for action in protocol.actions.indices() {
            cone.follow(plainest_body(protocol, action));
        }
        for condition in &protocol.initial {
            if condition.mentions(|variable| cone.variables.contains(&variable)) {
                cone.add(condition);
            }
        }
        if cone.variables.len() == known {
            break;
        }
    }

    let name = |id: VariableId| declared_name(&protocol.variables[id].name);
    let relevant: BTreeSet<_> = cone.variables.into_iter().map(name).collect();
    protocol.variables.indices().map(name).filter(|name| !relevant.contains(name)).collect()
}

/// Returns the ideal body of an action, or the encoded one if a translation has changed the protocol. That may read more
/// variables, for the bounds.
fn plainest_body(protocol: &Protocol, action: ActionId) -> &Body {
    match protocol.value_sorts.ideal {
        Some(_) => protocol.ideal_body(action),
        None => &protocol.actions[action].body,
    }
}

/// The variables that may affect some condition.
#[derive(Default)]
struct Cone {
    variables: BTreeSet<VariableId>,
}

impl Cone {
    fn add(&mut self, expression: &Expr) {
        expression.visit(&mut |part| self.variables.extend(part.kind.variable()));
    }

    /// Adds the variables that decide whether and how a step changes those of the cone.
    fn follow(&mut self, body: &Body) {
        if !assigned_by(body).iter().any(|variable| self.variables.contains(variable)) {
            return;
        }

        self.add(&body.guard);
        Statement::visit(&body.block, &mut |statement| {
            if !matches!(statement, Statement::Assign { place, .. } if !self.variables.contains(&place.variable))
            {
                for expression in statement.expressions() {
                    self.add(expression);
                }
            }
        });
    }
}
