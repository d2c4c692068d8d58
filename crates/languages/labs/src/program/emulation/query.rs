//! Encodes properties as queries, including step bounds and scopes.

use paramcheck_checker::Faults;
use paramcheck_program::Structure;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{
    FALSE, TRUE, all, and, any, at_most, choose, equal, known, less, not, number, or, variable, within,
};
use paramcheck_program::expression::{Expression, Variable, VariableId};
use paramcheck_program::query::{Condition, Demand};

use super::act::of_store;
use super::cells::Cells;
use super::shared::is_set;
use super::value::Value;
use crate::program::Unsupported;
use crate::program::compile::Compiler;
use crate::program::machine::Machine;
use crate::program::monitors::Phase;
use crate::syntax::model::{Expr, Modality, Property, Within};

/// The goal that a program decides.
#[derive(Clone, Copy, Debug)]
pub enum Goal<'a> {
    /// Whether a property holds.
    Property(&'a Property),
    /// Whether a formula of a property causes a runtime error in some reachable state. For `eventually` and `fairly`,
    /// the states after the formula has held do not count.
    Formulas(&'a Property),
    /// Nothing. The query only lists the atoms of a property; see [`AgentProgram::atoms`](super::AgentProgram::atoms).
    Atoms(&'a Property),
    /// Whether a deadlock is reachable.
    Deadlock,
    /// Whether a runtime error is reachable.
    Fault,
}

/// The name of the query for runtime errors.
pub const FAULT: &str = "fault";

/// The values of the variable `scope`.
const OUTSIDE: i64 = Phase::Outside as i64;
const UNSATISFIED: i64 = Phase::Unsatisfied as i64;
const SATISFIED: i64 = Phase::Satisfied as i64;
const SETTLED: i64 = Phase::Settled as i64;
/// The property is violated.
const VIOLATED: i64 = 4;

/// The auxiliary variables for a property and a step bound.
pub(super) struct Needed {
    /// The step counter and its bound.
    pub(super) steps: Option<(VariableId, i64)>,
    /// Whether the formula held in an earlier state.
    pub(super) seen: Option<VariableId>,
    /// The scope phase before the current state.
    pub(super) scope: Option<VariableId>,
    /// The step bound as requested.
    bound: Option<usize>,
    pub(super) faults: Faults,
}

impl Needed {
    /// Adds the auxiliary variables to `structure`.
    pub(super) fn new(
        goal: Goal<'_>,
        steps: Option<usize>,
        faults: Faults,
        structure: &mut Structure,
    ) -> Needed {
        let mut add = |name: &str, greatest: i64| {
            structure.variables.push(Variable::shared(name.to_owned(), (0, greatest), vec![0]))
        };
        let modality = if let Goal::Property(property) = goal { Some(&property.modality) } else { None };
        let is_scope = matches!(modality, Some(Modality::Scope { .. }));
        let most = steps.map(|steps| steps as i64);
        // For an open scope or a deadlock it matters whether the run ends at the bound, which takes one more step
        // to find out.
        let most = most.map(|most| if is_scope || matches!(goal, Goal::Deadlock) { most + 1 } else { most });
        let is_seen = match goal {
            Goal::Formulas(property) => is_decided_once_true(property, steps),
            _ => steps.is_some() && matches!(modality, Some(Modality::Eventually { is_finally: false })),
        };
        Needed {
            steps: most.map(|most| (add("steps", most.max(1)), most)),
            seen: is_seen.then(|| add("seen", 1)),
            scope: is_scope.then(|| add("scope", VIOLATED)),
            bound: steps,
            faults,
        }
    }

    /// Returns the condition that the bound allows a step that causes a runtime error. If the program must fail on it,
    /// such a step may also leave the last state of a run, as in the program for [`Goal::Fault`].
    pub(super) fn may_fail(&self) -> Expression {
        match self.faults {
            Faults::Separate => continues(self),
            Faults::Included => self.is_within_bound(),
        }
    }

    /// Returns the condition that the run so far has at most the requested number of steps.
    fn is_within_bound(&self) -> Expression {
        match (self.steps, self.bound) {
            (Some((steps, _)), Some(bound)) => at_most(variable(steps), number(bound as i64)),
            _ => TRUE,
        }
    }
}

/// Whether the formula of a property is no longer evaluated after it has held.
fn is_decided_once_true(property: &Property, steps: Option<usize>) -> bool {
    match property.modality {
        Modality::Eventually { is_finally } => !is_finally || steps.is_none(),
        Modality::Fairly => true,
        _ => false,
    }
}

/// An encoded goal: the requirement, and the auxiliary assignments that every step must make.
pub(super) struct EncodedGoal {
    pub(super) demand: Demand,
    pub(super) assigned: Vec<(VariableId, Expression)>,
}

/// The encoder for goals.
pub(super) struct GoalEncoder<'a, 'm> {
    pub(super) machine: &'a Machine<'m>,
    pub(super) cells: &'a Cells,
    pub(super) definitions: &'a mut Definitions,
    /// The condition that the state lies between complete steps and is not a fault.
    pub(super) is_state: Expression,
    /// The condition that a fault has occurred.
    pub(super) is_fault: Expression,
    pub(super) needed: &'a Needed,
}

impl GoalEncoder<'_, '_> {
    /// Returns the condition that `formula` is true.
    fn truth(&mut self, compiler: &mut Compiler<'_>, formula: &Expr) -> Result<Expression, Unsupported> {
        let code = compiler.formula(formula);
        compiler.check(Unsupported::Formula)?;
        let value = of_store(&code, self.cells, self.machine.width(), self.definitions)?;
        Ok(self.definitions.shared(value.is_true())?)
    }

    /// Evaluates the atoms of a property.
    fn values(
        &mut self,
        compiler: &mut Compiler<'_>,
        property: &Property,
    ) -> Result<Vec<Value>, Unsupported> {
        let mut values = Vec::new();
        for (condition, bound) in property.atoms() {
            let code = compiler.bound_formula(condition, bound);
            compiler.check(Unsupported::Formula)?;
            values.push(of_store(&code, self.cells, self.machine.width(), self.definitions)?);
        }
        Ok(values)
    }

    /// Lists the atoms of a property.
    pub(super) fn atoms(
        &mut self,
        compiler: &mut Compiler<'_>,
        property: &Property,
    ) -> Result<EncodedGoal, Unsupported> {
        let mut atoms = Vec::new();
        for (number, value) in self.values(compiler, property)?.iter().enumerate() {
            atoms.push(Condition::Holds(
                self.definitions.named(&format!("condition_{number}"), value.is_true())?,
            ));
        }
        Ok(EncodedGoal { demand: Demand::Never(Condition::And(atoms)), assigned: Vec::new() })
    }

    /// Encodes the absence of runtime errors.
    pub(super) fn fault(&self) -> EncodedGoal {
        EncodedGoal { demand: Demand::Never(Condition::Holds(self.is_fault.clone())), assigned: Vec::new() }
    }

    /// Encodes the absence of runtime errors in the formulas of a property.
    pub(super) fn formulas(
        &mut self,
        compiler: &mut Compiler<'_>,
        property: &Property,
    ) -> Result<EncodedGoal, Unsupported> {
        let mut fails = any(self.values(compiler, property)?.into_iter().map(|value| value.fault));
        let mut assigned = Vec::new();
        if let Some(seen) = self.needed.seen {
            assigned.push((seen, or(is_set(seen), self.truth(compiler, &property.formula)?)));
            fails = and(not(is_set(seen)), fails);
        }

        let demand = Demand::Never(Condition::Holds(and(self.is_state.clone(), fails)));
        Ok(EncodedGoal { demand, assigned })
    }

    /// Lets the program fail on the runtime errors of steps, and of the formulas of `goal`. Adds the assignments that every
    /// step must make for that to `assigned`.
    pub(super) fn include_faults(
        &mut self,
        compiler: &mut Compiler<'_>,
        goal: Goal<'_>,
        assigned: &mut Vec<(VariableId, Expression)>,
    ) -> Result<(), Unsupported> {
        let mut in_formula = FALSE;
        if let Goal::Property(property) | Goal::Atoms(property) = goal {
            in_formula = any(self.values(compiler, property)?.into_iter().map(|value| value.fault));
            if in_formula != FALSE && is_decided_once_true(property, self.needed.bound) {
                let structure = &mut self.definitions.structure;
                let decided =
                    structure.variables.push(Variable::shared("decided".to_owned(), (0, 1), vec![0]));
                structure.invariants.push(within(&variable(decided), (0, 1)));
                assigned.push((decided, or(is_set(decided), self.truth(compiler, &property.formula)?)));
                in_formula = and(not(is_set(decided)), in_formula);
            }
        }

        if in_formula != FALSE {
            in_formula = all([self.is_state.clone(), self.needed.is_within_bound(), in_formula]);
        }
        let fault = or(self.is_fault.clone(), in_formula);
        self.definitions.structure.fault = (fault != FALSE).then_some(fault);
        Ok(())
    }

    /// Encodes the absence of deadlocks.
    pub(super) fn deadlock(&self) -> EncodedGoal {
        let is_state = Condition::Holds(and(self.is_state.clone(), continues(self.needed)));
        let parts = vec![is_state, Condition::Stuck, Condition::Not(Box::new(Condition::Terminated))];
        EncodedGoal { demand: Demand::Never(Condition::And(parts)), assigned: Vec::new() }
    }

    /// Encodes a property.
    pub(super) fn property(
        &mut self,
        compiler: &mut Compiler<'_>,
        property: &Property,
    ) -> Result<EncodedGoal, Unsupported> {
        let holds = self.truth(compiler, &property.formula)?;
        let is_state = self.is_state.clone();
        let never = |condition: Expression| Demand::Never(Condition::Holds(condition));
        // The run ends: no step is enabled, or the step bound is reached.
        let at_the_end = |condition: Expression| {
            Demand::Never(Condition::And(vec![Condition::Holds(condition), Condition::Stuck]))
        };
        let mut assigned = Vec::new();
        let demand = match &property.modality {
            Modality::Ltl(_) => return Err(Unsupported::Temporal),
            Modality::Always => never(and(is_state, not(holds))),
            Modality::Eventually { .. } if self.needed.steps.is_none() => {
                let reached = or(self.is_fault.clone(), and(is_state, holds));
                Demand::Eventually(Condition::Holds(reached))
            }
            Modality::Eventually { .. } => match self.needed.seen {
                None => at_the_end(and(is_state, not(holds))),
                Some(seen) => {
                    assigned.push((seen, or(is_set(seen), holds.clone())));
                    at_the_end(all([is_state, not(is_set(seen)), not(holds)]))
                }
            },
            Modality::Fairly | Modality::FairlyInfinite if self.needed.steps.is_some() => {
                return Err(Unsupported::Unbounded);
            }
            Modality::Fairly | Modality::FairlyInfinite => {
                // The property is not evaluated after a fault.
                let reached = or(self.is_fault.clone(), and(is_state, holds));
                let is_always = property.modality == Modality::FairlyInfinite;
                Demand::Recoverable { condition: Condition::Holds(reached), is_always }
            }
            Modality::Scope { is_open, opens, closes, within } => {
                let opens = self.truth(compiler, opens)?;
                let closes = self.truth(compiler, closes)?;
                let first = within.first().map(|first| self.truth(compiler, first)).transpose()?;
                let Some(scope) = self.needed.scope else { unreachable!("a scope has a variable") };
                let now = now(variable(scope), *is_open, within, [opens, closes, holds], first);
                let now = self.definitions.named("scope_now", now)?;
                assigned.push((scope, known(now.clone(), 0, VIOLATED)));
                let is_violated = and(is_state.clone(), equal(now.clone(), number(VIOLATED)));
                let stays_open = *is_open && matches!(within, Within::ThereIs);
                match self.needed.steps {
                    None if stays_open => return Err(Unsupported::StaysOpen),
                    None => never(is_violated),
                    Some((steps, most)) => {
                        let is_early = at_most(variable(steps), number(most - 1));
                        let is_violated = and(is_violated, is_early.clone());
                        let is_owing = all([is_state, is_early, equal(now, number(UNSATISFIED))]);
                        let ends = Condition::And(vec![Condition::Holds(is_owing), Condition::Stuck]);
                        match stays_open {
                            true => Demand::Never(Condition::Or(vec![Condition::Holds(is_violated), ends])),
                            false => never(is_violated),
                        }
                    }
                }
            }
        };
        Ok(EncodedGoal { demand, assigned })
    }
}

/// Returns the scope phase in the current state, given the phase `before` it.
fn now(
    before: Expression,
    is_open: bool,
    within: &Within,
    [opens, closes, holds]: [Expression; 3],
    first: Option<Expression>,
) -> Expression {
    let is = |place: i64| equal(before.clone(), number(place));
    let begins = all([is(OUTSIDE), opens, not(closes.clone())]);
    let stays = and(not(is(OUTSIDE)), not(closes.clone()));
    let inside = or(begins.clone(), stays);
    let lost = if is_open && !matches!(within, Within::ThereIs) { VIOLATED } else { UNSATISFIED };
    let was_fine = or(begins, is(SATISFIED));
    let after = match (within, first) {
        (Within::ThereIs, _) => choose(or(holds, is(SATISFIED)), number(SATISFIED), number(UNSATISFIED)),
        (Within::Precedes(_), Some(first)) => {
            let fine = choose(first, number(SETTLED), choose(holds, number(lost), number(SATISFIED)));
            choose(was_fine, fine, before.clone())
        }
        _ => choose(and(was_fine, holds), number(SATISFIED), number(lost)),
    };
    let closed = choose(is(UNSATISFIED), number(VIOLATED), number(OUTSIDE));
    let is_over = equal(before.clone(), number(VIOLATED));
    let otherwise = choose(and(not(is(OUTSIDE)), closes), closed, number(OUTSIDE));
    choose(is_over, number(VIOLATED), choose(inside, after, otherwise))
}

/// Returns the condition that the step bound has not been reached.
pub(super) fn continues(needed: &Needed) -> Expression {
    needed.steps.map_or(TRUE, |(steps, most)| less(variable(steps), number(most)))
}
