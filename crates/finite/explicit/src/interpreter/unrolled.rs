//! Unrolls the choices of a command that runs often: there is one copy for each combination of values.
//!
//! An index that depends on a choice is a decision tree, which folds to one slot in a copy. The copies have the same
//! outcomes in the same order as the command, so traces, random runs and exports do not depend on them.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::command::{Command, Effect, Values, conditional};
use paramcheck_program::expression::logic::{all, any, branch};
use paramcheck_program::expression::terms::{FALSE, TRUE, number};
use paramcheck_program::expression::{Expression, Reference};

use super::Interpreter;

/// The number of runs of a command that take about as long as unrolling it.
const WARM_UP: usize = 32;

/// The maximum number of copies of a command. With more, backtracking is faster than testing each guard.
const MAX_CASES: usize = 32;

/// The maximum number of subexpressions in all copies. Each command gets an equal part.
const MAX_SIZE: usize = 1 << 20;

/// The copies of one command, once it has run often enough.
#[derive(Default)]
pub(super) struct Unrolled {
    runs: AtomicUsize,
    cases: OnceLock<Option<Vec<Case>>>,
}

/// A command for one value of each choice.
pub(super) struct Case {
    pub(super) values: Vec<i64>,
    /// The copy. Its guard has only the conjuncts that depend on the choices.
    pub(super) command: Command,
}

impl Unrolled {
    /// Counts a run of `command`, and returns its copies if it has any. `checks` are the conjuncts that read choices.
    #[inline]
    pub(super) fn cases(
        &self,
        system: &Interpreter,
        command: &Command,
        checks: &[Vec<Expression>],
    ) -> Option<&[Case]> {
        if self.cases.get().is_none() && self.runs.fetch_add(1, Ordering::Relaxed) < WARM_UP {
            return None;
        }
        self.cases.get_or_init(|| unroll(system, command, checks)).as_deref()
    }

    /// Whether runs are still counted.
    pub(super) fn is_warming_up(&self) -> bool {
        self.cases.get().is_none()
    }
}

fn unroll(system: &Interpreter, command: &Command, checks: &[Vec<Expression>]) -> Option<Vec<Case>> {
    // A definition is shared among commands, so the choices in it cannot be replaced.
    if system.levels.iter().any(|level| *level > 0) {
        return None;
    }

    let mut cases = Vec::new();
    let mut room = MAX_SIZE / system.compiled.len();
    for values in combinations(command)? {
        let mut substitution = Substitution { first: system.layout.field_count(), values: &values, size: 0 };
        let guard = all(checks.iter().flatten().map(|check| substitution.expression(check)));
        if guard == FALSE {
            continue;
        }

        let command = Command {
            fault: substitution.expression(&command.fault),
            joins: command.joins.clone(),
            ..Command::new(guard, substitution.effects(&command.effects))
        };
        room = room.checked_sub(substitution.size)?;
        cases.push(Case { values, command });
    }
    Some(cases)
}

/// Lists the values of the choices in lexicographic order, if they are few and do not depend on the state.
fn combinations(command: &Command) -> Option<Vec<Vec<i64>>> {
    let mut domains = Vec::new();
    for choice in &command.choices {
        domains.push(match &choice.values {
            _ if choice.is_needed != TRUE => return None,
            Values::Range(low, high) => (*low..=*high).take(MAX_CASES + 1).collect(),
            Values::Listed(listed) => listed.clone(),
            Values::Sort { .. } | Values::Among(_) => return None,
        });
    }

    let combinations = domains.into_iter().multi_cartesian_product().take(MAX_CASES + 1).collect_vec();
    (combinations.len() <= MAX_CASES).then_some(combinations)
}

/// Replaces the choices by their values, and visits only the branches that remain possible.
struct Substitution<'a> {
    /// The variable of the first choice.
    first: usize,
    values: &'a [i64],
    /// The number of subexpressions visited.
    size: usize,
}

impl Substitution<'_> {
    fn expression(&mut self, expression: &Expression) -> Expression {
        self.size += 1;
        match expression {
            Expression::If(parts) => match self.expression(&parts[0]) {
                Expression::Constant(0) => self.expression(&parts[2]),
                Expression::Constant(_) => self.expression(&parts[1]),
                condition => branch(condition, self.expression(&parts[1]), self.expression(&parts[2])),
            },
            Expression::All(operands) => all(operands.iter().map(|operand| self.expression(operand))),
            Expression::Any(operands) => any(operands.iter().map(|operand| self.expression(operand))),
            Expression::Not(inner) => Expression::Not(Box::new(self.expression(inner))).folded(),
            Expression::Binary(operator, both) => {
                Expression::binary(*operator, self.expression(&both[0]), self.expression(&both[1]))
            }
            _ => expression.substituted(&mut |atom| match atom {
                Reference::Variable(id) if id.index() >= self.first => {
                    number(self.values[id.index() - self.first])
                }
                _ => Expression::Atom(atom.clone()),
            }),
        }
    }

    fn effects(&mut self, effects: &[Effect]) -> Vec<Effect> {
        let mut copies = Vec::new();
        for effect in effects {
            match effect {
                Effect::Set(slot, value) => copies.push(Effect::Set(*slot, self.expression(value))),
                Effect::If(condition, then, otherwise) => copies.extend(match self.expression(condition) {
                    Expression::Constant(0) => self.effects(otherwise),
                    Expression::Constant(_) => self.effects(then),
                    condition => conditional(condition, self.effects(then), self.effects(otherwise)),
                }),
            }
        }
        copies
    }
}

#[cfg(test)]
mod tests {
    use std::ops::ControlFlow;

    use paramcheck_base::limits::Budget;
    use paramcheck_program::command::{Choice, Commands};
    use paramcheck_program::expression::terms::variable;
    use paramcheck_program::expression::{Operator, VariableId};

    use super::*;
    use crate::interpreter::Scratch;

    #[test]
    fn the_copies_have_the_same_outcomes_in_the_same_order() {
        // Variables 0 and 1 are the slots, and 2 and 3 are the choices.
        let read = |number| variable(VariableId::new(number));
        let set = |slot| vec![Effect::Set(VariableId::new(slot), read(3))];
        let guard = Expression::binary(Operator::Less, branch(read(2), read(1), read(0)), read(3));
        let command = Command {
            choices: vec![Choice::of(Values::Range(0, 1)), Choice::of(Values::Listed(vec![0, 2, 3, 4]))],
            fault: Expression::same(read(3), number(4)),
            ..Command::new(guard, conditional(read(2), set(1), set(0)))
        };
        let slots = std::iter::repeat_n(Values::Range(0, 3), 2).collect();
        let program = Commands::new(slots, Command::new(FALSE, Vec::new()), vec![command]);
        let system = Interpreter::new(program.into(), &Budget::unlimited()).unwrap();

        let outcomes = || {
            let mut found = Vec::new();
            for (first, second) in (0..4).cartesian_product(0..4) {
                let state = system.pack_values(&[first, second]).unwrap();
                system.expand_some(
                    &state,
                    &mut Scratch::default(),
                    |_| true,
                    &mut |command, target, frame| {
                        found.push((frame.firing(&system, command).choices, target));
                        ControlFlow::Continue(())
                    },
                );
            }
            found
        };

        let cases = &system.compiled[0].unrolled.cases;
        let original = outcomes();
        assert!(cases.get().is_none() && !original.is_empty());
        for _ in 0..WARM_UP {
            assert_eq!(outcomes(), original);
        }
        assert!(matches!(cases.get(), Some(Some(_))));
    }
}
