//! Lists the initial values that satisfy the assumptions of a system.

use paramcheck_base::limits::{Budget, Stop};

use super::evaluate::{Choices, Evaluator, Halt, Value, holds_in};
use super::step::Rules;
use crate::syntax::ast::Operator;
use crate::syntax::model::{Expr, System};
use crate::syntax::number::Fault;

/// The reason why the initial values could not be listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoValues {
    /// The state limit was exceeded.
    TooMany,
    /// The budget is exhausted.
    Stopped(Stop),
    /// An assumption causes a runtime error.
    Fault(Fault),
    /// An assumption calls an external C function.
    Foreign,
}

/// Returns the initial valuations that satisfy all assumptions. The last cell varies fastest. If a conjunct fails, the
/// valuations that agree on all cells up to the last one that it reads are skipped.
///
/// # Errors
/// There are more than `max`, an assumption cannot be evaluated, or the budget is exhausted.
pub fn initial_values(
    system: &System,
    rules: &Rules,
    max: usize,
    budget: &Budget,
) -> Result<Vec<Vec<Value>>, NoValues> {
    let all = first_initial_values(system, rules, max.saturating_add(1), budget)?;
    if all.len() > max { Err(NoValues::TooMany) } else { Ok(all) }
}

/// Like [`initial_values`], but stops after `count` valuations. `count` must be at least 1.
pub(super) fn first_initial_values(
    system: &System,
    rules: &Rules,
    count: usize,
    budget: &Budget,
) -> Result<Vec<Vec<Value>>, NoValues> {
    let mut all = Vec::new();
    let mut numbers = vec![0u64; system.initial.len()];
    loop {
        budget.check().map_err(NoValues::Stopped)?;
        let cells: Vec<Value> =
            system.initial.iter().zip(&numbers).map(|(initial, number)| initial.value(*number)).collect();

        let mut holds = true;
        for assumption in &system.assumptions {
            holds = holds && holds_in(system, &assumption.formula, &cells, rules).map_err(no_values)?;
        }

        if holds {
            all.push(cells);
            if all.len() == count {
                return Ok(all);
            }
        } else {
            let mut evaluator = Evaluator::new(system, &cells, rules.width);
            let failing = system
                .assumptions
                .iter()
                .filter_map(|assumption| refuting_prefix(&mut evaluator, &assumption.formula));
            let skipped = numbers.iter_mut().zip(&system.initial).skip(failing.min().unwrap_or(cells.len()));
            skipped.for_each(|(number, initial)| *number = initial.count() - 1);
        }

        let mut next = numbers.iter_mut().zip(&system.initial).rev();
        let carried = next.all(|(number, initial)| {
            *number += 1;
            let is_over = *number == initial.count();
            if is_over {
                *number = 0;
            }
            is_over
        });
        if carried {
            return Ok(all);
        }
    }
}

/// Returns the least number of leading cells that make some conjunct of `formula` false or undefined.
fn refuting_prefix(evaluator: &mut Evaluator<'_>, formula: &Expr) -> Option<usize> {
    match formula {
        Expr::Binary(Operator::And, parts) => {
            parts.iter().filter_map(|part| refuting_prefix(evaluator, part)).min()
        }
        Expr::Quantified { is_universal: true, kind, body } => {
            let system = evaluator.system;
            let of_agent = |agent| {
                evaluator.bound.push(agent);
                let prefix = refuting_prefix(evaluator, body);
                evaluator.bound.pop();
                prefix
            };
            system.agents_of(*kind).filter_map(of_agent).min()
        }
        _ => {
            let mut choices = Choices::default();
            (evaluator.is_true(formula, &mut choices) == Ok(false))
                .then(|| count_prefix(evaluator, formula).unwrap_or(choices.cells_read))
        }
    }
}

/// Like [`refuting_prefix`], for a formula that compares a count with a number.
fn count_prefix(evaluator: &mut Evaluator<'_>, formula: &Expr) -> Option<usize> {
    let Expr::Binary(operator, operands) = formula else { return None };
    let (side, kind, body) = match &**operands {
        [Expr::Count { kind, body }, Expr::Number(_)] => (0, kind, body),
        [Expr::Number(_), Expr::Count { kind, body }] => (1, kind, body),
        _ => return None,
    };
    let system = evaluator.system;
    let of_agent = |agent| {
        let mut choices = Choices::default();
        evaluator.bound.push(agent);
        let is_counted = evaluator.is_true(body, &mut choices) == Ok(true);
        evaluator.bound.pop();
        Summand { prefix: choices.cells_read, is_counted }
    };
    deciding_prefix(system.agents_of(*kind).map(of_agent).collect(), |count| {
        let mut operands = operands.clone();
        operands[side] = Expr::Number(count);
        evaluator.is_true(&Expr::Binary(*operator, operands), &mut Choices::default()) != Ok(false)
    })
}

/// The contribution of one agent to a count.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Summand {
    /// The number of leading cells that determine it.
    pub prefix: usize,
    /// Whether the agent satisfies the condition.
    pub is_counted: bool,
}

/// Returns the least number of leading cells that leave no allowed value for a count, if there is one.
pub(crate) fn deciding_prefix(
    mut summands: Vec<Summand>,
    mut is_allowed: impl FnMut(i64) -> bool,
) -> Option<usize> {
    summands.sort_by_key(|summand| summand.prefix);
    let allowed: Vec<_> = (0..=summands.len()).filter(|count| is_allowed(*count as i64)).collect();
    let mut least = 0;
    let mut greatest = summands.len();
    let last = summands.iter().find(|summand| {
        if summand.is_counted {
            least += 1
        } else {
            greatest -= 1
        }
        allowed.get(allowed.partition_point(|count| *count < least)).is_none_or(|count| *count > greatest)
    });
    last.map(|summand| summand.prefix)
}

fn no_values(halt: Halt) -> NoValues {
    match halt {
        Halt::Fault(fault) => NoValues::Fault(fault),
        Halt::Foreign | Halt::NoChoice => NoValues::Foreign,
    }
}
