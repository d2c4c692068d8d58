//! Encodes the faults of an ideal block apart from its assignments, so that a bound cannot hide them.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::source::Span;

use super::Encoder;
use super::beyond::may_fault;
use crate::lower::values::expression::Lowering;
use crate::lower::values::numbers::is_nonnegative;
use crate::model::{Domain, Expr, Statement, Type, build};

/// The runtime error of an assignment.
const OUTSIDE_TYPE: &str = "a reference is none, or an index or the assigned value is outside its type";

impl Encoder<'_> {
    /// Returns statements that assign nothing, and have a fault exactly if `ideal` has one. That also holds if its
    /// results exceed the bounds.
    pub(super) fn fault_tests(&mut self, ideal: &[Statement]) -> Lowering<Vec<Statement>> {
        let mut tests = Vec::new();
        for statement in ideal {
            match statement {
                Statement::Assign { place, value } => {
                    let variable = &self.protocol.variables[place.variable];
                    let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
                    let types = owner.iter().chain(&variable.indices).chain([&variable.ty]);

                    for (operand, ty) in place.operands().chain(value).zip(types) {
                        tests.extend(self.evaluation_test(operand)?);
                        tests.extend(self.type_test(operand, ty, place.span)?);
                    }
                }
                Statement::Let(name, value) if self.kept.contains(&name.id) => {
                    tests.push(Statement::Let(name.clone(), self.expression(value)?))
                }
                Statement::Let(_, value) => tests.extend(self.evaluation_test(value)?),
                Statement::If(test, then, otherwise) => {
                    let encoded = self.expression(test)?;
                    let then = self.assuming(test, true, |encoder| encoder.fault_tests(then))?;
                    let otherwise = self.assuming(test, false, |encoder| encoder.fault_tests(otherwise))?;

                    if build::is(&encoded, true) {
                        tests.extend(then);
                    } else if then.is_empty() && otherwise.is_empty() {
                        tests.extend(self.evaluation_test(test)?);
                    } else {
                        tests.push(Statement::If(encoded, then, otherwise));
                    }
                }
                Statement::For(local, body) => {
                    let body = self.fault_tests(body)?;
                    if !body.is_empty() {
                        tests.push(Statement::For(local.clone(), body));
                    }
                }
                Statement::Fail(..) => tests.push(statement.clone()),
            }
        }
        Ok(tests)
    }

    fn evaluation_test(&mut self, ideal: &Expr) -> Lowering<Option<Statement>> {
        if may_fault(self.protocol, ideal, &[]) { self.evaluating(ideal) } else { Ok(None) }
    }

    /// Returns the test that an ideal `value` is in `ty`, unless that is certain.
    fn type_test(&mut self, value: &Expr, ty: &Type, span: Span) -> Lowering<Option<Statement>> {
        let fits = if self.protocol.natural(ty).is_none() {
            self.expression(&build::fits(value, ty))?
        } else if is_nonnegative(self.protocol, value, &[]) {
            return Ok(None);
        } else {
            self.expression(&Expr::compare(
                value.clone(),
                Comparison::AtLeast,
                build::constant(0, ty),
                value.span,
            ))?
        };

        let failure = vec![Statement::Fail(span, OUTSIDE_TYPE)];
        Ok((!build::is(&fits, true)).then(|| Statement::If(fits, Vec::new(), failure)))
    }

    /// Returns the condition that the [tests](Encoder::fault_tests) of the step at `span` have no fault. It has none itself.
    pub(super) fn passes(&mut self, tests: &[Statement], span: Span) -> Lowering<Expr> {
        let mut conditions = Vec::new();
        for statement in tests {
            match statement {
                Statement::Let(_, value) => conditions.push(self.is_defined(value, span)?),
                Statement::If(test, then, otherwise) => {
                    conditions.push(self.is_defined(test, span)?);
                    conditions.push(build::by_cases(
                        test,
                        self.passes(then, span)?,
                        self.passes(otherwise, span)?,
                    ));
                }
                Statement::For(local, body) => {
                    conditions.push(build::forall(std::slice::from_ref(local), self.passes(body, span)?))
                }
                Statement::Fail(..) => conditions.push(build::truth(false)),
                Statement::Assign { .. } => unreachable!("a test assigns nothing"),
            }
        }
        Ok(build::all(conditions))
    }

    /// Returns the condition that an encoded expression of the step at `span` has no fault.
    pub(super) fn is_defined(&mut self, encoded: &Expr, span: Span) -> Lowering<Expr> {
        let protocol = self.protocol;
        protocol.is_defined(encoded, &mut |part| {
            self.charge_at(&part, span)?;
            Ok(part)
        })
    }
}
