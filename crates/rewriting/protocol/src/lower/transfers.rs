//! Rejects an action whose block may both read and assign a place that one of its ports assigns.
//!
//! The block reads the state before the step, so it would lose the port's update. A read alone transfers the old value,
//! as a connector does in BIP. Any component may be the port's participant, unless it is another participant, or an
//! enclosing condition says that the two differ.

use paramcheck_text::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::statement::{PORT_HELP, is_same};
use crate::codes;
use crate::model::{Body, Evaluation, Expr, ExprKind, Local, OwnFault, Place, Statement};

impl Scope<'_> {
    /// Checks the `body` of an action against the assignments of the ports of its `participants`.
    pub(super) fn check_transfers(&self, body: &Body, participants: &[&Local]) -> Lowering<()> {
        for by_port in &self.written_by_ports {
            let Some(participant) = &by_port.owner else { unreachable!("a port assigns its own component") };
            let others = participants.iter().filter(|other| !participant.is_local(other.id));
            let others = others.map(|other| Expr::local(other, by_port.span)).collect();

            let mut accesses = Accesses { by_port, participant, others, read: None, write: None };
            accesses.assume(&body.guard, true);
            accesses.block(&body.block);
            let (Some(read), Some(write)) = (accesses.read, accesses.write) else { continue };

            let name = &self.protocol.variables[by_port.variable].name;
            let message = format!("`{name}` is read after it is assigned");
            let mut error = Diagnostic::new(&codes::READ_AFTER_WRITE, message, read, "read here")
                .label(by_port.span, "assigned here");
            if write != read {
                error = error.label(write, "this may overwrite it");
            }
            return Err(error.help(format!("{PORT_HELP}, or exclude its component with `!=` or `other`")));
        }
        Ok(())
    }
}

/// The search for accesses to a place that a port assigns.
struct Accesses<'a> {
    by_port: &'a Place,
    /// The owner of that place.
    participant: &'a Expr,
    /// The expressions that differ from `participant` at the current position.
    others: Vec<Expr>,
    /// The first read that may be of that place.
    read: Option<Span>,
    /// The first assignment that may be to that place.
    write: Option<Span>,
}

impl Accesses<'_> {
    /// Extends `others`, given that `condition` has the value `truth`.
    fn assume(&mut self, condition: &Expr, truth: bool) {
        match (&condition.kind, truth) {
            (ExprKind::Not(inner), _) => self.assume(inner, !truth),
            (ExprKind::And(operands), true) | (ExprKind::Or(operands), false) => {
                operands.iter().for_each(|operand| self.assume(operand, truth));
            }
            (ExprKind::Compare(Comparison::NotEqual, sides), true)
            | (ExprKind::Compare(Comparison::Equal, sides), false) => {
                if let Some(own) = sides.iter().position(|side| is_same(side, self.participant, &[])) {
                    self.others.push(sides[1 - own].clone());
                }
            }
            _ => {}
        }
    }

    /// Runs `search` on code that is executed only if `condition` has the value `truth`.
    fn assuming(&mut self, condition: &Expr, truth: bool, search: impl FnOnce(&mut Self)) {
        let known = self.others.len();
        self.assume(condition, truth);
        search(self);
        self.others.truncate(known);
    }

    fn is_other(&self, component: &Expr) -> bool {
        self.others.iter().any(|other| is_same(other, component, &[]))
    }

    fn may_alias(&self, place: &Place) -> bool {
        place.variable == self.by_port.variable
            && !place.owner.as_ref().is_some_and(|owner| self.is_other(owner))
            && !place
                .indices
                .iter()
                .zip(&self.by_port.indices)
                .any(|(left, right)| are_distinct_constants(left, right))
    }

    fn block(&mut self, block: &[Statement]) {
        let known = self.others.len();
        for statement in block {
            for expression in statement.expressions() {
                self.expression(expression);
            }

            match statement {
                Statement::Assign { place, .. } if self.may_alias(place) => {
                    self.write.get_or_insert(place.span);
                }
                Statement::Let(name, value) if self.is_other(value) => {
                    self.others.push(Expr::local(name, value.span));
                }
                Statement::If(condition, then, otherwise) => {
                    self.assuming(condition, true, |inner| inner.block(then));
                    self.assuming(condition, false, |inner| inner.block(otherwise));
                }
                Statement::For(_, body) => self.block(body),
                Statement::Assign { .. } | Statement::Let(..) | Statement::Fail(..) => {}
            }
        }
        self.others.truncate(known);
    }

    fn expression(&mut self, expression: &Expr) {
        if expression.kind.variable() == Some(self.by_port.variable) {
            let span = match expression.kind.own_fault() {
                OwnFault::Access(place) => self.may_alias(place).then_some(place.span),
                OwnFault::Never => Some(expression.span),
            };
            self.read = self.read.or(span);
        }

        match expression.kind.evaluation() {
            Evaluation::Until(decisive, operands) => {
                let known = self.others.len();
                for operand in operands {
                    self.expression(operand);
                    self.assume(operand, !decisive);
                }
                self.others.truncate(known);
            }
            Evaluation::Branch([condition, then, otherwise]) => {
                self.expression(condition);
                self.assuming(condition, true, |inner| inner.expression(then));
                self.assuming(condition, false, |inner| inner.expression(otherwise));
            }
            Evaluation::Strict | Evaluation::ForEach(..) => {
                expression.operands().into_iter().for_each(|operand| self.expression(operand));
            }
        }
    }
}

fn are_distinct_constants(left: &Expr, right: &Expr) -> bool {
    matches!((&left.kind, &right.kind), (ExprKind::Constant(left), ExprKind::Constant(right)) if left != right)
}
