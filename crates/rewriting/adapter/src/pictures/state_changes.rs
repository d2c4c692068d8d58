//! Finds the changes of `state` that a block makes, for the state diagram of a component type.
//!
//! A change has every source state that its conditions do not evidently exclude.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::{Action, Expr, ExprKind, Place, Statement, States, is_same};

/// A change of the state of some component. States are given by their positions.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Change {
    pub(crate) from: usize,
    pub(super) to: usize,
}

/// A condition with the value that it has on the way to a statement.
#[derive(Clone, Copy)]
struct Known<'a> {
    condition: &'a Expr,
    holds: bool,
}

/// Returns the changes of `states` that `action` may make, except for that of its own arrow.
pub(crate) fn of_action(action: &Action, states: &States) -> Vec<Change> {
    let mut finder = Finder { action, states, changes: Vec::new() };
    finder.block(&action.body.block, &[Known { condition: &action.body.guard, holds: true }]);
    finder.changes
}

struct Finder<'a> {
    action: &'a Action,
    states: &'a States,
    changes: Vec<Change>,
}

impl Finder<'_> {
    fn block(&mut self, block: &[Statement], known: &[Known<'_>]) {
        for (position, statement) in block.iter().enumerate() {
            match statement {
                Statement::Assign { place, value }
                    if place.variable == self.states.variable
                        && !is_assigned(place, &block[position + 1..]) =>
                {
                    self.assignment(place, value.as_ref(), known)
                }
                Statement::If(condition, then, otherwise) => {
                    self.block(then, &[known, &[Known { condition, holds: true }]].concat());
                    self.block(otherwise, &[known, &[Known { condition, holds: false }]].concat());
                }
                Statement::For(_, body) => self.block(body, known),
                Statement::Assign { .. } | Statement::Let(..) | Statement::Fail(..) => {}
            }
        }
    }

    fn assignment(&mut self, place: &Place, value: Option<&Expr>, known: &[Known<'_>]) {
        let owner = place.owner.as_ref().expect("a state belongs to a component");
        if self.action.arrow.is_some() && owner.is_local(self.action.parameters[0].id) {
            return;
        }

        for (from, &state) in self.states.values.iter().enumerate() {
            let source = Source { place, state };
            if source.contradicts(known) {
                continue;
            }
            for (to, &target) in self.states.values.iter().enumerate() {
                if from != to && value.is_none_or(|value| source.may_equal(value, target, known)) {
                    self.changes.push(Change { from, to });
                }
            }
        }
    }
}

/// Whether `block` assigns the state of the same component in any case.
fn is_assigned(state: &Place, block: &[Statement]) -> bool {
    block
        .iter()
        .any(|statement| matches!(statement, Statement::Assign { place, .. } if is_same_place(place, state)))
}

fn is_same_place(left: &Place, right: &Place) -> bool {
    left.variable == right.variable
        && left.operands().zip(right.operands()).all(|(left, right)| is_same(left, right, &[]))
}

/// The assumption that a component is in some state.
struct Source<'a> {
    place: &'a Place,
    state: i64,
}

impl Source<'_> {
    /// Returns the value of `expression`, if the assumption evidently determines it.
    fn value(&self, expression: &Expr) -> Option<i64> {
        match &expression.kind {
            ExprKind::Constant(value) => Some(*value),
            ExprKind::Read(read) if is_same_place(read, self.place) => Some(self.state),
            _ => None,
        }
    }

    /// Like [`Source::value`], for a condition.
    fn truth(&self, condition: &Expr) -> Option<bool> {
        match &condition.kind {
            ExprKind::Not(operand) => Some(!self.truth(operand)?),
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let decisive = matches!(condition.kind, ExprKind::Or(_));
                let truths: Vec<_> = operands.iter().map(|operand| self.truth(operand)).collect();
                if truths.contains(&Some(decisive)) {
                    return Some(decisive);
                }
                (!truths.contains(&None)).then_some(!decisive)
            }
            ExprKind::Compare(Comparison::Equal, both) => {
                Some(self.value(&both[0])? == self.value(&both[1])?)
            }
            ExprKind::Compare(Comparison::NotEqual, both) => {
                Some(self.value(&both[0])? != self.value(&both[1])?)
            }
            _ => Some(self.value(condition)? != 0),
        }
    }

    fn contradicts(&self, known: &[Known<'_>]) -> bool {
        known.iter().any(|known| self.truth(known.condition) == Some(!known.holds))
    }

    fn may_equal(&self, expression: &Expr, target: i64, known: &[Known<'_>]) -> bool {
        match &expression.kind {
            _ if let Some(value) = self.value(expression) => value == target,
            ExprKind::If(parts) => {
                let truth = self.truth(&parts[0]);
                truth != Some(false) && self.may_equal(&parts[1], target, known)
                    || truth != Some(true) && self.may_equal(&parts[2], target, known)
            }
            ExprKind::Read(place) if (Source { place, state: target }).contradicts(known) => false,
            _ => expression.ty.contains(target),
        }
    }
}
