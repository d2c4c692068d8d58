//! Lowers the statements of a block one by one. Their expressions still read the state at their own position.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_syntax::ast::data::{self, Block, Expression, Kind, StatementKind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::codes;
use crate::lower::declarations::counters;
use crate::lower::values::expression::{Lowering, Origin, Scope, too_large};
use crate::lower::values::numbers::is_nonnegative;
use crate::lower::values::places::Target;
use crate::lower::values::sets::{Change, Set};
use crate::lower::values::value::Value;
use crate::model::notation::DataType;
use crate::model::value_sorts::NO_ELEMENT;
use crate::model::{ABSENT, Arithmetic, Expr, ExprKind, LocalId, Place, Statement};

/// The maximum number of assignments in a block.
pub(super) const MAX_ASSIGNMENTS: usize = 2_000;

impl<'a> Scope<'a> {
    pub(crate) fn block(&mut self, block: &Block) -> Lowering<Vec<Statement>> {
        let count = self.bindings.len();
        let mut lacks_name = false;
        let statements = self.each(&block.statements, |scope, statement| {
            // The errors after an invalid `let` may follow from it.
            if lacks_name {
                return Ok(Vec::new());
            }

            let lowered = scope.nested(0, statement.span, |scope| scope.statement(statement));
            lacks_name = lowered.is_err() && matches!(statement.kind, StatementKind::Let(..));
            lowered
        });
        self.bindings.truncate(count);
        Ok(statements?.into_iter().flatten().collect())
    }

    fn statement(&mut self, statement: &data::Statement) -> Lowering<Vec<Statement>> {
        match &statement.kind {
            StatementKind::Assign(sides) => self.assignment(None, sides),
            StatementKind::Update(operator, sides) => self.assignment(Some(*operator), sides),
            StatementKind::Assert(condition) => self.assertion(condition, statement.span),
            StatementKind::Let(name, value) => self.let_statement(name, value),
            StatementKind::Call(name, arguments) => self.call_statement(name, arguments, statement.span),
            StatementKind::If(branches, otherwise) => {
                self.conditional(branches, otherwise.as_ref()).map(|only| vec![only])
            }
            StatementKind::For(binder, body) => {
                let cases = self.by_cases(body.span, |scope| scope.for_statement(binder, body))?;
                Ok(cases.concat())
            }
        }
    }

    fn assertion(&mut self, written: &Expression, span: Span) -> Lowering<Vec<Statement>> {
        let condition = self.condition(written)?;
        Ok(vec![Statement::If(condition, Vec::new(), vec![Statement::Fail(span, "the condition is false")])])
    }

    fn let_statement(&mut self, name: &Ident, written: &Expression) -> Lowering<Vec<Statement>> {
        if let Some(array) = self.array(written)? {
            return self.snapshot(name, array);
        }

        let value = self.operand(written)?;
        let mut statements = Vec::new();
        let value = self.evaluated(name, value, written.span, &mut statements)?;
        self.bind_value(name, value, Origin::Let)?;
        Ok(statements)
    }

    /// Adds the `statements` that evaluate the value at `span`, and returns what `name` then stands for. Each scalar leaf
    /// gets a local name. A set, a variant or a value with a flag is evaluated where it is used, which reads the same state.
    pub(crate) fn evaluated(
        &mut self,
        name: &Ident,
        value: Value,
        span: Span,
        statements: &mut Vec<Statement>,
    ) -> Lowering<Value> {
        let ty = value.ty();
        if ty.has_flag() || !ty.variants().is_empty() {
            statements.extend(self.evaluate(&value, span)?);
            return Ok(value);
        }

        let mut leaves = Vec::new();
        for (leaf, (path, _)) in value.leaves(&ty).into_iter().zip(ty.leaves()) {
            match leaf {
                Value::Scalar(expression) => {
                    let local = self.fresh(format!("{}{path}", name.text), expression.ty.clone());
                    leaves.push(Expr::local(&local, name.span).into());
                    if !is_nonnegative(self.protocol, &expression, &self.signed) {
                        self.signed.push(local.id);
                    }
                    statements.push(Statement::Let(local, *expression));
                }
                Value::Sequence(sequence) => {
                    let length = self.length(&sequence.form, span)?;
                    statements.push(Statement::Let(
                        self.fresh(format!("#{}{path}", name.text), length.ty.clone()),
                        length,
                    ));
                    leaves.push(Value::Sequence(sequence));
                }
                set => leaves.push(set),
            }
        }
        Ok(Value::assembled(&ty, leaves))
    }

    fn conditional(
        &mut self,
        branches: &[(Expression, Block)],
        otherwise: Option<&Block>,
    ) -> Lowering<Statement> {
        let branches = self.each(branches, |scope, (tested, then)| {
            let condition = scope.condition(tested);
            scope.independently(condition, |scope| scope.block(then))
        });
        let (branches, otherwise) = self
            .independently(branches, |scope| otherwise.map_or(Ok(Vec::new()), |block| scope.block(block)))?;
        self.chain(branches, otherwise)
    }

    /// Lowers `target := value`, or `+=` or `-=` with their `operator`.
    fn assignment(
        &mut self,
        operator: Option<Arithmetic>,
        sides: &[Expression; 2],
    ) -> Lowering<Vec<Statement>> {
        if operator.is_none()
            && let Some(target) = self.array(&sides[0])?
            && let Some(source) = self.array(&sides[1])?
        {
            self.check_assignable(&target)?;
            return self.copy_array(target, source);
        }

        let target = self.target(&sides[0])?;
        self.check_assignable(&target.first)?;

        // The test of a position becomes a statement, so that the position can be the name of a loop.
        let mut unchecked = target.clone();
        let mut has_position = None;
        if self.protocol.length_of(target.first.variable).is_some() {
            let Some(Expr { kind: ExprKind::If(parts), .. }) = unchecked.first.indices.pop() else {
                unreachable!("a written position is checked")
            };
            let [test, position, _] = *parts;
            unchecked.first.indices.push(position);
            has_position = Some(test);
        }

        let mut statements = match operator {
            None => self.assign(&unchecked, &sides[1])?,
            Some(operator) => self.update(&unchecked, operator, sides)?,
        };
        if let Some(test) = has_position {
            statements =
                vec![Statement::If(test, statements, vec![Statement::Fail(target.first.span, NO_ELEMENT)])];
        }

        if !target.flags.is_empty() {
            let span = target.first.span;
            let is_present = Expr::all(target.flags.clone(), span);
            statements = vec![Statement::If(is_present, statements, vec![Statement::Fail(span, ABSENT)])];
        }

        for leaf in target.leaves() {
            self.count_assignment(&leaf.first)?;
        }
        Ok(statements)
    }

    /// Records an assignment whose paths have all been lowered, so that later ones have a later [time](Place::time).
    pub(crate) fn count_assignment(&mut self, target: &Place) -> Lowering<()> {
        if self.assigned.len() >= MAX_ASSIGNMENTS {
            return Err(too_large(
                format!("the block has more than {MAX_ASSIGNMENTS} assignments"),
                target.span,
            ));
        }
        self.assigned.extend(self.protocol.set_parts(target.variable).into_iter().map(Some));
        Ok(())
    }

    fn check_assignable(&self, place: &Place) -> Lowering<()> {
        let error = |message: &str| Diagnostic::new(&codes::NOT_ASSIGNABLE, message, place.span, "");
        if place.time < self.assigned.len() {
            return Err(error("a `let` cannot be assigned")
                .help("assign the array itself; this name keeps its old elements"));
        }
        let is_own =
            self.owner.is_some() && place.owner.as_ref().is_some_and(|owner| owner.is_local(LocalId::new(0)));
        if is_own && self.protocol.is_state(place.variable) {
            let help = "the arrow sets the state; write one transition for each target";
            return Err(error("a transition cannot assign its own `state`").help(help));
        }
        if self.protocol.parameters.variables.contains(&place.variable) {
            let help = "for a number that changes, declare a `var` whose range has a `const` as its bound";
            return Err(error("a parameter cannot be assigned").help(help));
        }
        Ok(())
    }

    /// Assigns a compatible scalar, set or sequence.
    pub(crate) fn store(&mut self, place: Place, value: Value) -> Lowering<Vec<Statement>> {
        if let Value::Set(set) = &value {
            return self.store_set(&place, set);
        }
        if let Value::Sequence(sequence) = &value {
            let ty = sequence.element.as_deref().unwrap_or(&self.elements(&place).ty);
            return self.store_sequence(&place, &sequence.form, ty);
        }

        let value = self.scalar(value, place.span)?;
        let value = self.converted(value, &self.protocol.variables[place.variable].ty);
        self.check_storable(&value, &self.protocol.variables[place.variable].ty)?;
        let range_check = counters::range_check(self.protocol, &place, &value);
        let fits_by_type = self.protocol.variables[place.variable].ty.includes(&value.ty);
        let value = if fits_by_type && range_check.is_none() {
            counters::of_any_size(self.protocol, value)
        } else {
            value
        };
        let mut statements = vec![Statement::Assign { place, value: Some(value) }];
        statements.extend(range_check);
        Ok(statements)
    }

    /// Lowers `+=` or `-=`. The operand for a set is a member or another set.
    fn update(
        &mut self,
        target: &Target<'a>,
        operator: Arithmetic,
        sides: &[Expression; 2],
    ) -> Lowering<Vec<Statement>> {
        let written = &sides[1];
        if let DataType::Sequence(_) = target.ty {
            if operator != Arithmetic::Add {
                let error = Diagnostic::new(
                    &codes::NO_SUCH_OPERATION,
                    "`-=` does not apply to a sequence",
                    target.first.span,
                    "",
                );
                return Err(error.help("write `s := tail(s);` or `s := take(s, #s - 1);`"));
            }
            let front = self.sequence(&sides[0])?;
            let longer = self.appended(front, &sides[1..])?;
            return self.store(target.first.clone(), longer.into());
        }

        let DataType::Set(Some(member)) = target.ty else {
            let value = self.computation(operator, sides, sides[0].span.to(written.span))?;
            return self.store_value(target, value);
        };
        let operand = match written.kind {
            Kind::Record(_) => self.typed(written, member)?,
            Kind::Set(_) => self.typed(written, target.ty)?,
            _ => self.operand(written)?,
        };
        let expected = if let Value::Set(_) = operand { target.ty } else { member };
        let source = match self.converted_value(operand, expected) {
            Value::Set(set) => self.joined(target.ty, &set.ty(), written.span).map(|_| *set)?,
            single => self.joined(member, &single.ty(), written.span).map(|_| Set::singleton(single))?,
        };
        self.change(
            &target.first,
            if operator == Arithmetic::Add { Change::Insert } else { Change::Remove },
            &source,
        )
    }
}
