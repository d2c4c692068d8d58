//! Lowers blocks, and rejects those whose meaning would depend on the order of statements or of rounds.

use paramcheck_rewriting_model::syntax::ast::data::{Block, Expression, StatementKind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::Idx;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope, too_large};
use crate::codes;
use crate::model::{Expr, ExprKind, Local, LocalId, Place, Statement};

/// The maximum number of assignments on one path through a block.
const MAX_ASSIGNMENTS: usize = 2_000;

impl Scope<'_> {
    pub(super) fn block(&mut self, block: &Block) -> Lowering<Vec<Statement>> {
        let count = self.bindings.len();
        let statements = block.statements.iter().map(|statement| match &statement.kind {
            StatementKind::Assign(sides) => self.assignment(&sides[0], &sides[1]),
            StatementKind::Let(name, value) => {
                let value = self.value(value)?;
                Ok(Statement::Let(self.bind_value(name, value.ty.clone())?, value))
            }
            StatementKind::If(branches, otherwise) => self.conditional(branches, otherwise.as_ref()),
            StatementKind::For(binder, body) => {
                let count = self.bindings.len();
                let bound = self.binder(binder, "a loop")?;
                let mut body = self.block(body)?;
                self.bindings.truncate(count);
                for (local, is_included) in bound.into_iter().rev() {
                    check_rounds(&local, &body)?;
                    body = match is_included {
                        Some(is_included) => {
                            vec![Statement::For(local, vec![Statement::If(is_included, body, Vec::new())])]
                        }
                        None => vec![Statement::For(local, body)],
                    };
                }
                Ok(body.swap_remove(0))
            }
        });
        let statements = statements.collect();
        self.bindings.truncate(count);
        statements
    }

    fn conditional(
        &mut self,
        branches: &[(Expression, Block)],
        otherwise: Option<&Block>,
    ) -> Lowering<Statement> {
        let [(condition, then), rest @ ..] = branches else { unreachable!("an `if` has a condition") };
        let condition = self.condition(condition)?;
        let count = self.written.len();
        let then = self.block(then)?;
        // One branch does not see the assignments of the other.
        let written = self.written.split_off(count);
        let otherwise = match (rest, otherwise) {
            ([], None) => Vec::new(),
            ([], Some(block)) => self.block(block)?,
            _ => vec![self.conditional(rest, otherwise)?],
        };
        self.written.extend(written);
        Ok(Statement::If(condition, then, otherwise))
    }

    fn assignment(&mut self, target: &Expression, value: &Expression) -> Lowering<Statement> {
        let protocol = self.protocol;
        let place = self.place(target)?;
        let is_own =
            self.owner.is_some() && place.owner.as_ref().is_some_and(|owner| owner.is_local(LocalId::new(0)));
        if is_own && protocol.is_state(place.variable) {
            let error = Diagnostic::new(
                &codes::NOT_ASSIGNABLE,
                "a transition cannot assign its own `state`",
                place.span,
                "",
            );
            return Err(error.help("the arrow sets the state; write one transition for each target"));
        }
        let is_any = value.is_word("any") && !self.is_declared("any");
        let value =
            (!is_any).then(|| self.assignable(value, &protocol.variables[place.variable].ty)).transpose()?;
        if self.written.len() >= MAX_ASSIGNMENTS {
            return Err(too_large(
                format!("the block has more than {MAX_ASSIGNMENTS} assignments"),
                place.span,
            ));
        }
        self.written.push(place.clone());
        Ok(Statement::Assign { place, value })
    }

    /// Rejects a read of `place` if the block has already assigned it.
    pub(super) fn check_unwritten(&self, place: &Place) -> Lowering<()> {
        let Some(written) = self.written.iter().find(|written| is_same_place(written, place)) else {
            return Ok(());
        };
        let name = &self.protocol.variables[place.variable].name;
        let help = format!(
            "a step reads only the state before it; name the old or the new value above the assignment, as in \
             `let {name}' = …;`"
        );
        Err(Diagnostic::new(
            &codes::READ_AFTER_WRITE,
            format!("`{name}` is read after it is assigned"),
            place.span,
            "read here",
        )
        .label(written.span, "assigned here")
        .help(help))
    }
}

/// Whether two places are written in the same way.
fn is_same_place(left: &Place, right: &Place) -> bool {
    left.variable == right.variable
        && left.operands().zip(right.operands()).all(|(left, right)| is_same(left, right))
}

fn is_same(left: &Expr, right: &Expr) -> bool {
    match (&left.kind, &right.kind) {
        (ExprKind::Constant(left), ExprKind::Constant(right)) => left == right,
        (ExprKind::Local(left), ExprKind::Local(right)) => left == right,
        (ExprKind::Read(left), ExprKind::Read(right)) => is_same_place(left, right),
        (ExprKind::Arithmetic(first, left), ExprKind::Arithmetic(second, right)) => {
            first == second && is_same(&left[0], &right[0]) && is_same(&left[1], &right[1])
        }
        _ => false,
    }
}

/// Checks that different rounds of the loop over `local` assign different places.
fn check_rounds(local: &Local, body: &[Statement]) -> Lowering<()> {
    // A place is known by its variable and by the local names among its owner and its indices.
    let mut assigned: Vec<(_, Vec<Option<LocalId>>)> = Vec::new();
    let mut shared = None;
    Statement::visit(body, &mut |statement| {
        let Statement::Assign { place, .. } = statement else { return };
        let name = |operand: &Expr| if let ExprKind::Local(id) = operand.kind { Some(id) } else { None };
        let own = (place.variable, place.operands().map(name).collect());
        if !assigned.contains(&own) {
            assigned.push(own.clone());
            let mut same = assigned.iter().filter(|(variable, _)| *variable == place.variable);
            if !same.all(|(_, other)| meet_in_one_round(local.id, &own.1, other)) {
                shared = shared.or(Some(place.span));
            }
        }
    });
    shared.map_or(Ok(()), |span| Err(shared_by_rounds(local, span)))
}

/// Whether two places are equal only for the same value of `round`. This is so if both have `round` at one position,
/// or if both match it with the same name that is declared outside the loop, as in `x[j]` and `j.x[self]`.
fn meet_in_one_round(round: LocalId, left: &[Option<LocalId>], right: &[Option<LocalId>]) -> bool {
    let matched = |own: &[Option<LocalId>], other: &[Option<LocalId>]| {
        let pairs = own.iter().zip(other).filter(|(own, _)| **own == Some(round));
        pairs.filter_map(|(_, other)| *other).collect::<Vec<_>>()
    };
    let others = matched(right, left);
    matched(left, right).iter().any(|name| *name <= round && others.contains(name))
}

fn shared_by_rounds(local: &Local, span: Span) -> Diagnostic {
    let message = format!("several rounds of the loop over `{}` could assign this variable", local.name);
    let help = format!(
        "assign only `{0}.x` or `x[{0}]` in the loop; to combine values use `exists`, and to pick one use a parameter",
        local.name
    );
    Diagnostic::new(&codes::SHARED_BY_ROUNDS, message, span, "").help(help)
}
