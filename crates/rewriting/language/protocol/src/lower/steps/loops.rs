//! Lowers a `for` loop, whose iterations are simultaneous unless it has to run in order.
//!
//! `rounds` and `dependence` find out whether one iteration may assign or read what another assigns. If so, a loop over a
//! constant range is unrolled, and any other loop is rejected.

mod dependence;
mod rounds;

use paramcheck_rewriting_syntax::ast::data::{self, Binder, Block};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use self::dependence::Loop;
use self::rounds::check_rounds;
use super::statement::MAX_ASSIGNMENTS;
use crate::codes;
use crate::lower::values::binders::Names;
use crate::lower::values::expression::{Lowering, Scope, too_large};
use crate::lower::values::sequences::POSITION;
use crate::lower::values::value::Measure;
use crate::model::{Expr, ExprKind, Local, LocalId, Place, Protocol, Statement};

/// The order of the values of a loop.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    /// They are components, the members of a set, or those of a type without an order.
    None,
    /// They are the numbers between these constants.
    Constant([i64; 2]),
    /// They are ascending numbers or positions, whose end depends on the state or the parameters.
    Variable,
}

impl Order {
    /// Returns the order of a local name that `binder` declares.
    fn of(protocol: &Protocol, binder: &Binder, name: &Local) -> Order {
        let mut binders = std::iter::successors(Some(binder), |binder| binder.next.as_deref());
        let declaration = binders.find(|binder| binder.names.iter().any(|it| it.text == name.name));
        let constant = name.ty.ends().map(Order::Constant);
        match declaration.map(|binder| &binder.domain) {
            Some(data::Type::Range(_)) => constant.unwrap_or(Order::Variable),
            Some(data::Type::Named(alias)) if protocol.names.types.contains_key(&alias.text) => {
                constant.unwrap_or(Order::None)
            }
            Some(data::Type::Below(..)) => Order::Variable,
            None if name.name.starts_with(&format!("{POSITION} of ")) => Order::Variable,
            Some(_) | None => Order::None,
        }
    }
}

/// One iteration of an unrolled loop.
struct Iteration {
    /// The replacement for the name of the loop, and for each name that its body binds.
    values: FxHashMap<LocalId, Expr>,
    /// The [time](Place::time) at which the body begins, and the amount by which this iteration is later.
    start: usize,
    delay: usize,
}

impl Iteration {
    /// Moves an access in the body to this iteration. One with an earlier time belongs to a `let` or to the binder.
    fn delay(&self, place: &mut Place) {
        if place.time >= self.start {
            place.time += self.delay;
        }
    }

    fn delay_reads(&self, expression: &mut Expr) {
        if let ExprKind::Read(place) = &mut expression.kind {
            self.delay(place);
        }
        for operand in expression.operands_mut() {
            self.delay_reads(operand);
        }
    }
}

impl Scope<'_> {
    pub(super) fn for_statement(&mut self, binder: &Binder, written: &Block) -> Lowering<Vec<Statement>> {
        let count = self.bindings.len();
        let bound = self.binder(binder, "a loop", Names::Members)?;
        if self.case.has_others() {
            return Err(loop_over_variants(binder.domain.span()));
        }

        // The values of the binder and of the earlier `let` statements are the same in all iterations.
        self.assigned.push(None);
        let start = self.assigned.len();
        let mut body = self.block(written)?;
        self.bindings.truncate(count);

        for (name, is_included) in bound.into_iter().rev() {
            let order = Order::of(self.protocol, binder, &name);
            let lowered = Loop {
                protocol: self.protocol,
                name: &name,
                order,
                is_included: is_included.as_ref(),
                body: &body,
                start,
            };
            let independence = check_rounds(self.protocol, &name, &body).and_then(|()| lowered.check_reads());

            if let Some(is_included) = is_included {
                body = vec![Statement::If(is_included, body, Vec::new())];
            }
            body = match (independence, order) {
                (Ok(()), _) => vec![Statement::For(name, body)],
                (Err(_), Order::Constant(ends)) => {
                    self.unrolled(&name, ends, &body, start, binder.domain.span())?
                }
                (Err(error), Order::None | Order::Variable) => return Err(error),
            };
        }
        Ok(body)
    }

    /// Returns a copy of `body` for each value of `name`. The body has been lowered since the time `start`.
    ///
    /// Lowering its text again would give `name` other types, and so other errors.
    fn unrolled(
        &mut self,
        name: &Local,
        [first, last]: [i64; 2],
        body: &[Statement],
        start: usize,
        span: Span,
    ) -> Lowering<Vec<Statement>> {
        let assigned = self.assigned.split_off(start);
        let mut statements = Vec::new();
        for value in first..=last {
            if self.assigned.len() + assigned.len() > MAX_ASSIGNMENTS {
                let message =
                    format!("this loop runs in order, and then has more than {MAX_ASSIGNMENTS} assignments");
                let help = "compute each result directly, as with `sum`, or take one step for each value";
                return Err(too_large(message, span).help(help));
            }

            let values = FxHashMap::from_iter([(name.id, Expr::constant(value, name.ty.clone(), span))]);
            let mut iteration = Iteration { values, start, delay: self.assigned.len() - start };
            let mut copy = body.to_vec();
            self.move_to(&mut iteration, &mut copy)?;
            statements.extend(copy);
            self.assigned.extend(&assigned);
        }
        Ok(statements)
    }

    /// Turns a copy of the statements of a loop into those of one iteration.
    fn move_to(&mut self, iteration: &mut Iteration, block: &mut [Statement]) -> Lowering<()> {
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    iteration.delay(place);
                    for expression in place.operands_mut().chain(value) {
                        self.move_expression(iteration, expression)?;
                    }
                }
                Statement::Let(name, value) => {
                    self.move_expression(iteration, value)?;
                    self.rename(iteration, name);
                }
                Statement::If(condition, then, otherwise) => {
                    self.move_expression(iteration, condition)?;
                    self.move_to(iteration, then)?;
                    self.move_to(iteration, otherwise)?;
                }
                Statement::For(name, body) => {
                    self.rename(iteration, name);
                    self.move_to(iteration, body)?;
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    fn move_expression(&mut self, iteration: &mut Iteration, expression: &mut Expr) -> Lowering<()> {
        let span = expression.span;
        self.charge_copy(Measure::of(expression), span)?;
        iteration.delay_reads(expression);
        self.substitute(expression, &mut iteration.values, span)
    }

    /// Gives a new id to a name that the body of a loop binds.
    fn rename(&mut self, iteration: &mut Iteration, name: &mut Local) {
        let former = name.id;
        name.id = self.fresh(name.name.clone(), name.ty.clone()).id;
        iteration.values.insert(former, Expr::local(name, Span::default()));
        if self.signed.contains(&former) {
            self.signed.push(name.id);
        }
    }
}

/// Returns the diagnostic for a loop over several variants. One loop for each would see the assignments of the others.
fn loop_over_variants(span: Span) -> Diagnostic {
    let help = "write one loop for each variant, as in `for m in net.reply { … }`, or change the whole set, as in \
        `net -= {m in net: …};`";
    Diagnostic::new(&codes::NO_SUCH_OPERATION, "a loop cannot range over several variants", span, "")
        .help(help)
}
