//! Lowers sequences to ideal expressions. Every operation is defined by the length and the elements of its result.
//!
//! A variable stores a length, and an array for each field of the elements. The cells from the length on have their
//! initial value, so that a sequence has only one representation. The length of an expression has all its faults.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::Expression;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::numbers::{at_least, conditional, plus};
use super::places::Target;
use super::value::{Measure, Value};
use crate::codes;
use crate::lower::declarations::types::{check_element, nat};
use crate::model::notation::{DataType, Elements};
use crate::model::value_sorts::Natural;
use crate::model::{
    Expr, ExprKind, Local, NONE, Place, Protocol, Quantifier, Statement, Type, VariableId, is_same,
};

/// The beginning of the generated names that range over the positions of a sequence.
pub(crate) const POSITION: &str = "the position";

/// A sequence-valued expression.
#[derive(Clone, Debug)]
pub(crate) struct Sequence {
    /// A type that includes all elements; `None` if the sequence is evidently empty.
    pub(crate) element: Option<Box<DataType>>,
    pub(crate) form: Form,
}

/// The forms of a [`Sequence`].
#[derive(Clone, Debug)]
pub(crate) enum Form {
    Empty,
    /// A variable, given by the place of its length.
    Stored(Place),
    /// A sequence, followed by at least one element.
    Append(Box<Form>, Vec<Value>),
    Take(Box<Form>, Expr),
    Tail(Box<Form>),
    If(Expr, Box<[Form; 2]>),
}

impl Form {
    fn has_variable(&self) -> bool {
        match self {
            Form::Empty => false,
            Form::Stored(_) => true,
            Form::Append(inner, _) | Form::Take(inner, _) | Form::Tail(inner) => inner.has_variable(),
            Form::If(_, both) => both.iter().any(Form::has_variable),
        }
    }

    /// Returns the elements that are listed in a literal or appended.
    fn listed_mut(&mut self) -> Vec<&mut Value> {
        match self {
            Form::Empty | Form::Stored(_) => Vec::new(),
            Form::Append(front, added) => front.listed_mut().into_iter().chain(added).collect(),
            Form::Take(whole, _) | Form::Tail(whole) => whole.listed_mut(),
            Form::If(_, both) => both.iter_mut().flat_map(Form::listed_mut).collect(),
        }
    }

    pub(crate) fn measure(&self) -> Measure {
        match self {
            Form::Empty => Measure::above([]),
            Form::Stored(place) => Measure::above(place.operands().map(Measure::of)),
            Form::Append(front, added) => {
                Measure::above(added.iter().map(Value::measure).chain([front.measure()]))
            }
            Form::Take(whole, count) => Measure::above([whole.measure(), Measure::of(count)]),
            Form::Tail(whole) => Measure::above([whole.measure()]),
            Form::If(test, both) => Measure::above([Measure::of(test), both[0].measure(), both[1].measure()]),
        }
    }
}

impl Sequence {
    /// Returns the type of the elements, for an operation at `span` that needs one.
    pub(crate) fn element_type(&self, span: Span) -> Lowering<&DataType> {
        self.element.as_deref().ok_or_else(|| {
            Diagnostic::new(&codes::WRONG_TYPE, "this sequence is always empty", span, "")
                .help("use a variable")
        })
    }
}

/// Returns the place of the cell at `position` in one array of the sequence whose length is at `length`.
pub(crate) fn cell_place(length: &Place, variable: VariableId, position: Expr) -> Place {
    let mut place = Place { variable, ..length.clone() };
    place.indices.push(position);
    place
}

/// Returns the number in a result of [`Scope::provided`], such as a checked position. It is `None` for other expressions.
pub(crate) fn unchecked_position<'e>(protocol: &Protocol, checked: &'e Expr) -> Option<&'e Expr> {
    let ExprKind::If(parts) = &checked.kind else { return None };
    let [_, position, otherwise] = &**parts;
    let natural = protocol.natural(&position.ty)?;
    (otherwise.kind.variable() == Some(natural.up)).then_some(position)
}

impl<'a> Scope<'a> {
    /// Lowers an expression that must be a sequence.
    pub(crate) fn sequence(&mut self, written: &Expression) -> Lowering<Sequence> {
        match self.operand(written)? {
            Value::Sequence(sequence) => Ok(*sequence),
            other => {
                let message =
                    format!("expected a sequence, found `{}`", self.protocol.data_type_name(&other.ty()));
                let help = "a sequence is declared as in `var log: seq of Entry = [];`";
                Err(Diagnostic::new(&codes::WRONG_TYPE, message, written.span, "").help(help))
            }
        }
    }

    /// Lowers `[a, b]`, whose elements must be compatible with each other and with the `expected` type.
    pub(crate) fn sequence_literal(
        &mut self,
        written: &[Expression],
        expected: Option<Box<DataType>>,
    ) -> Lowering<Value> {
        self.appended(Sequence { element: expected, form: Form::Empty }, written).map(Value::from)
    }

    /// Returns `sequence`, followed by the `written` elements.
    pub(crate) fn appended(&mut self, mut sequence: Sequence, written: &[Expression]) -> Lowering<Sequence> {
        // Literals alone do not fix the type, because a later element may show that they are natural numbers.
        let is_typed = matches!(sequence.form, Form::Empty) || sequence.form.has_variable();
        let expected = if is_typed { sequence.element.clone() } else { None };
        for expression in written {
            let mut value = match &expected {
                Some(ty) => self.typed(expression, ty)?,
                None => self.operand(expression)?,
            };
            if let (None, Some(earlier)) = (&expected, &sequence.element) {
                value = self.adapted_value(value, earlier);
                if earlier.join(&value.ty()).is_none() {
                    sequence = self.adapted_sequence(sequence, &value.ty());
                }
            }

            let ty = value.ty();
            check_element(self.protocol, &ty, expression.span)?;
            let common = self.joined(sequence.element.as_deref().unwrap_or(&ty), &ty, expression.span)?;

            sequence.element = Some(Box::new(common));
            match &mut sequence.form {
                Form::Append(_, added) => added.push(value),
                _ => sequence.form = Form::Append(Box::new(sequence.form), vec![value]),
            }
        }
        Ok(sequence)
    }

    /// [Adapts](Scope::adapted) the elements of a sequence that is built from literals to `ty`.
    pub(crate) fn adapted_sequence(&self, mut sequence: Sequence, ty: &DataType) -> Sequence {
        if sequence.form.has_variable() {
            return sequence;
        }

        let listed = sequence.form.listed_mut();
        let written = listed.iter().map(|element| Value::clone(element)).collect_vec();
        if let Some((adapted, common)) = self.adapted_list(&written, ty) {
            listed.into_iter().zip_eq(adapted).for_each(|(element, value)| *element = value);
            sequence.element = Some(Box::new(common));
        }
        sequence
    }

    /// Returns `number` if `test` holds, and otherwise has a fault. That fault is a read through `none`, and its
    /// variable selects the message: `up` for a missing element, and `down` for a negative number.
    fn provided(&self, test: Expr, number: Expr, variable: fn(Natural) -> VariableId, span: Span) -> Expr {
        let natural = self.protocol.natural(&number.ty).expect("positions are natural numbers");
        let none = Expr::constant(NONE, Type { is_optional: true, ..number.ty.clone() }, span);
        let place = self.place(variable(natural), Some(Box::new(none)), span);
        let fault = Expr::read(place, number.ty.clone());
        conditional(test, number, fault)
    }

    /// Returns the length of a sequence.
    pub(crate) fn length(&mut self, form: &Form, span: Span) -> Lowering<Expr> {
        let nat = nat(self.protocol, span)?;
        self.charge_copy(form.measure(), span)?;
        Ok(match form {
            Form::Empty => Expr::constant(0, nat, span),
            Form::Stored(place) => Expr::read(place.clone(), nat),
            Form::Append(front, added) => {
                let evaluations =
                    added.iter().map(|element| self.equal(element, element, span)).try_collect()?;
                let length = plus(self.length(front, span)?, added.len() as i64);
                self.provided(Expr::all(evaluations, span), length, |natural| natural.up, span)
            }
            Form::Take(whole, count) => {
                let length = self.length(whole, span)?;
                let least = self.first_by(Comparison::Less, length, count.clone(), span)?;
                self.provided(at_least(count.clone(), 0), least, |natural| natural.down, span)
            }
            Form::Tail(whole) => {
                let length = self.length(whole, span)?;
                let has_head = at_least(self.copy(&length, span)?, 1);
                self.provided(has_head, plus(length, -1), |natural| natural.up, span)
            }
            Form::If(test, both) => {
                conditional(test.clone(), self.length(&both[0], span)?, self.length(&both[1], span)?)
            }
        })
    }

    /// Returns the condition that `position` is less than the length.
    pub(crate) fn is_used(&mut self, form: &Form, position: &Expr, span: Span) -> Lowering<Expr> {
        Ok(Expr::compare(self.copy(position, span)?, Comparison::Less, self.length(form, span)?, span))
    }

    /// Returns an `if` whose first branch is `position`, and which has a fault unless the sequence has that position.
    pub(crate) fn checked_position(&mut self, form: &Form, position: Expr, span: Span) -> Lowering<Expr> {
        let tests = vec![at_least(self.copy(&position, span)?, 0), self.is_used(form, &position, span)?];
        Ok(self.provided(Expr::all(tests, span), position, |natural| natural.up, span))
    }

    /// Lowers `sequence[position]`.
    pub(crate) fn element_at(&mut self, sequence: &Sequence, position: Expr, span: Span) -> Lowering<Value> {
        let position = self.checked_position(&sequence.form, position, span)?;
        self.cell(&sequence.form, sequence.element_type(span)?, &position, span)
    }

    /// Returns the declaration of a stored sequence.
    pub(crate) fn elements(&self, length: &Place) -> &'a Elements {
        &self.protocol.names.notation.sequences[&length.variable]
    }

    /// Returns the element at a position that the sequence has, or that has a fault. `ty` includes all elements.
    pub(crate) fn cell(
        &mut self,
        form: &Form,
        ty: &DataType,
        position: &Expr,
        span: Span,
    ) -> Lowering<Value> {
        match form {
            // The position has a fault, so only the type of the result matters.
            Form::Empty => {
                let fields = ty
                    .scalars()
                    .into_iter()
                    .map(|ty| Expr::constant(self.protocol.unused_value(ty), ty.clone(), span).into());
                let unused = Value::assembled(ty, fields.collect());
                self.choose_leaves(&at_least(position.clone(), 0), [&unused, &unused], ty, span)
            }

            Form::Stored(length) => {
                let elements = self.elements(length);
                let first = cell_place(length, elements.cells[0], self.copy(position, span)?);
                let element = self.stored(&Target::new(first, &elements.ty))?;
                self.widened(element, ty, span)
            }

            Form::Append(front, added) => {
                let mut element = self.cell(front, ty, position, span)?;
                for (offset, value) in (0..).zip(added) {
                    let added_at = plus(self.length(front, span)?, offset);
                    let is_added = Expr::compare(position.clone(), Comparison::Equal, added_at, span);
                    element = self.choose_leaves(&is_added, [value, &element], ty, span)?;
                    self.charge_copy(element.measure(), span)?;
                }
                Ok(element)
            }

            Form::Take(whole, _) => self.cell(whole, ty, position, span),
            Form::Tail(whole) => self.cell(whole, ty, &plus(position.clone(), 1), span),
            Form::If(test, both) => {
                let then = self.cell(&both[0], ty, position, span)?;
                let otherwise = self.cell(&both[1], ty, position, span)?;
                self.choose_leaves(test, [&then, &otherwise], ty, span)
            }
        }
    }

    /// Returns a new name for a position, and its value.
    pub(crate) fn position(&mut self, name: &str, span: Span) -> Lowering<(Local, Expr)> {
        let local = self.fresh(name.to_owned(), nat(self.protocol, span)?);
        let value = Expr::local(&local, span);
        Ok((local, value))
    }

    /// Returns the condition that two compatible sequences are equal (`==`), or that `left` is a prefix of `right` (`<=`).
    pub(crate) fn agree(
        &mut self,
        left: &Sequence,
        comparison: Comparison,
        right: &Sequence,
        span: Span,
    ) -> Lowering<Expr> {
        let lengths =
            Expr::compare(self.length(&left.form, span)?, comparison, self.length(&right.form, span)?, span);
        if [left, right].iter().any(|side| side.element.is_none() || matches!(side.form, Form::Empty)) {
            return Ok(lengths);
        }

        // The length of a computed sequence may exceed the bound. Then the other one must confine the position.
        let (local, position) = self.position(POSITION, span)?;
        let mut disjuncts = Vec::new();
        if !matches!(left.form, Form::Stored(_)) && matches!(right.form, Form::Stored(_)) {
            disjuncts.push(self.is_used(&right.form, &position, span)?.negated());
        }
        disjuncts.push(self.is_used(&left.form, &position, span)?.negated());

        let first = self.cell(&left.form, left.element_type(span)?, &position, span)?;
        let second = self.cell(&right.form, right.element_type(span)?, &position, span)?;
        disjuncts.push(self.equal(&first, &second, span)?);
        let elements = Expr::quantified(Quantifier::Forall, local, Expr::any(disjuncts, span), span);
        Ok(Expr::all(vec![lengths, elements], span))
    }

    /// Lowers `subject in sequence`.
    pub(crate) fn occurs(&mut self, subject: &Expression, sequence: &Sequence, span: Span) -> Lowering<Expr> {
        let ty = sequence.element_type(span)?;
        let subject = self.typed(subject, ty)?;
        let (local, position) = self.position(POSITION, span)?;
        let element = self.cell(&sequence.form, ty, &position, span)?;
        let conjuncts =
            vec![self.is_used(&sequence.form, &position, span)?, self.equal(&element, &subject, span)?];
        let occurs = Expr::quantified(Quantifier::Exists, local, Expr::all(conjuncts, span), span);

        // A fault of the subject counts even if the sequence is empty.
        Ok(Expr::all(vec![self.equal(&subject, &subject, span)?, occurs], span))
    }

    /// Returns the statements for `target := source`. `ty` includes the elements of `source`.
    pub(crate) fn store_sequence(
        &mut self,
        target: &Place,
        source: &Form,
        ty: &DataType,
    ) -> Lowering<Vec<Statement>> {
        let span = target.span;
        let (front, added) = match source {
            Form::If(test, both) => {
                let then = self.store_sequence(target, &both[0], ty)?;
                return Ok(vec![Statement::If(
                    test.clone(),
                    then,
                    self.store_sequence(target, &both[1], ty)?,
                )]);
            }
            Form::Append(front, added) => (&**front, &added[..]),
            _ => (source, &[][..]),
        };

        let mut statements = Vec::from_iter(self.copy_cells(target, front, ty)?);
        let length = self.length(front, span)?;
        for (offset, element) in (0..).zip(added) {
            statements.extend(self.store_element(target, &plus(length.clone(), offset), element)?);
        }
        statements
            .push(Statement::Assign { place: target.clone(), value: Some(plus(length, added.len() as i64)) });
        Ok(statements)
    }

    /// Returns the loop that gives `target` the cells of `source`, unless it has them already.
    fn copy_cells(&mut self, target: &Place, source: &Form, ty: &DataType) -> Lowering<Option<Statement>> {
        if self.is_unchanged(target, source) {
            return Ok(None);
        }

        let span = target.span;
        let (local, position) = self.position(POSITION, span)?;
        let mut clearing = Vec::new();
        for &variable in &self.elements(target).cells {
            let ty = &self.protocol.variables[variable].ty;
            let value = Expr::constant(self.protocol.unused_value(ty), ty.clone(), span);
            clearing.push(Statement::Assign {
                place: cell_place(target, variable, position.clone()),
                value: Some(value),
            });
        }

        let copying = match source {
            Form::Empty => return Ok(Some(Statement::For(local, clearing))),
            Form::Take(whole, _) if self.is_unchanged(target, whole) => Vec::new(),
            _ => {
                let element = self.cell(source, ty, &position, span)?;
                self.store_element(target, &position, &element)?
            }
        };
        let is_used = self.is_used(source, &position, span)?;
        Ok(Some(Statement::For(local, vec![Statement::If(is_used, copying, clearing)])))
    }

    /// Whether `source` is the variable `target`, and the block has assigned neither it nor a part of their paths since.
    fn is_unchanged(&self, target: &Place, source: &Form) -> bool {
        let Form::Stored(source) = source else { return false };
        let cells = &self.elements(target).cells;
        // The beginning of a loop stands for the assignments of its earlier iterations.
        let is_assigned = |variable: VariableId, time: usize| {
            self.assigned.iter().skip(time).any(|assigned| assigned.is_none_or(|it| it == variable))
        };
        let is_outdated =
            |part: &Expr| matches!(&part.kind, ExprKind::Read(read) if is_assigned(read.variable, read.time));
        source.variable == target.variable
            && !source.operands().chain(target.operands()).any(|operand| operand.contains(&is_outdated))
            && source.operands().zip_eq(target.operands()).all(|(left, right)| is_same(left, right, &[]))
            && !cells.iter().chain([&target.variable]).any(|variable| is_assigned(*variable, source.time))
    }

    fn store_element(
        &mut self,
        target: &Place,
        position: &Expr,
        element: &Value,
    ) -> Lowering<Vec<Statement>> {
        let elements = self.elements(target);
        let first = cell_place(target, elements.cells[0], self.copy(position, target.span)?);
        self.store_value(&Target::new(first, &elements.ty), element.clone())
    }
}
