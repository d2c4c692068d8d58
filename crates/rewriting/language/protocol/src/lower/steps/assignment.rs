//! Lowers `:=` for values of any type, to one assignment for each leaf.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::codes;
use crate::lower::declarations::counters;
use crate::lower::values::expression::{Context, Lowering, Origin, Scope};
use crate::lower::values::optional::{not_optional, untested, unused};
use crate::lower::values::places::Target;
use crate::lower::values::value::{Value, compatible_field, field_values};
use crate::lower::values::variants::{Variant, check_choice};
use crate::model::notation::DataType;
use crate::model::{CHOICE, Expr, Place, Statement, Type, build};

/// Returns the statement that marks an optional variable as present.
fn raise_flag(optional: &Target<'_>) -> Statement {
    let place = optional.first.clone();
    Statement::Assign { value: Some(Expr::constant(1, Type::BOOL, place.span)), place }
}

/// Returns the diagnostic for `any` in a place that is described by `what`.
fn no_choice(what: &str, span: Span) -> Diagnostic {
    let error = Diagnostic::new(&codes::MISPLACED, format!("`any` does not apply to {what}"), span, "");
    error.help("give the step a parameter, and store that")
}

impl<'a> Scope<'a> {
    /// Lowers `target := written`. A record is assigned field by field, so each field can be `any`.
    pub(crate) fn assign(&mut self, target: &Target<'a>, written: &Expression) -> Lowering<Vec<Statement>> {
        if written.is_word("any") {
            check_choice(target.ty, written.span)?;
            return self.assign_any(target, written.span);
        }

        let content = target.content();
        let (Some(fields), Kind::Record(values), DataType::Record(_)) =
            (content.as_ref().unwrap_or(target).fields(), &written.kind, target.ty.content())
        else {
            let value = self.typed(written, target.ty)?;
            return self.store_value(target, value);
        };

        let mut statements = Vec::from_iter(content.map(|_| raise_flag(target)));
        for ((_, field), value) in fields.iter().zip(field_values(&fields, values, written.span)?) {
            statements.extend(self.assign(field, value)?);
        }
        Ok(statements)
    }

    /// Lowers `target := any`, with that word at `span`.
    fn assign_any(&mut self, target: &Target<'a>, span: Span) -> Lowering<Vec<Statement>> {
        if let Some(content) = target.content() {
            let is_present = self.choose_flag(span)?;
            let mut filling = vec![raise_flag(target)];
            filling.extend(self.assign_any(&content, span)?);
            return Ok(vec![Statement::If(is_present, filling, self.clear(target)?)]);
        }
        if let Some(fields) = target.fields() {
            let mut statements = Vec::new();
            for (_, field) in &fields {
                statements.extend(self.assign_any(field, span)?);
            }
            return Ok(statements);
        }

        let place = target.first.clone();
        if matches!(target.ty, DataType::Sequence(_)) || self.protocol.length_of(place.variable).is_some() {
            return Err(no_choice("a sequence or its elements", span));
        }
        counters::check_choice(self.protocol, &place, span)?;
        match target.ty {
            DataType::Set(_) => Ok(vec![self.fill(&place, None)?]),
            DataType::Scalar(ty) if self.is_none_if_unused(&place, ty) => {
                let name = self.protocol.type_name(ty);
                Err(no_choice(&format!("a field of type `{name}` in an optional record"), span))
            }
            _ => Ok(vec![Statement::Assign { place, value: None }]),
        }
    }

    /// Returns a further parameter of the step, which decides whether the `any` at `span` is present. Independent
    /// choices for the flag and the content would give `none` several representations.
    fn choose_flag(&mut self, span: Span) -> Lowering<Expr> {
        if self.context == Context::Port {
            let error = no_choice("this optional type in a transition with a port", span);
            return Err(error.help("write one transition for each value, or use an action"));
        }
        if self.bindings.iter().any(|binding| binding.origin == Origin::Binder) {
            let error = no_choice("this optional type in a loop", span);
            return Err(error.help("let each step assign one element"));
        }

        let choice = self.reserved.pop().unwrap_or_else(|| self.fresh(CHOICE.to_owned(), Type::BOOL));
        self.choices += 1;
        Ok(Expr::local(&choice, span))
    }

    /// Assigns a compatible value.
    pub(crate) fn store_value(&mut self, target: &Target<'a>, value: Value) -> Lowering<Vec<Statement>> {
        if let Some(content) = target.content() {
            return self.store_optional(target, &content, value);
        }

        let place = target.first.clone();
        match (value, target.ty) {
            (Value::Record(values), _) => {
                let mut statements = Vec::new();
                for (name, field) in target.fields().into_iter().flatten() {
                    statements.extend(self.store_value(&field, compatible_field(&values, &name).clone())?);
                }
                Ok(statements)
            }
            (Value::Optional(optional), _) => {
                let span = optional.flag.span;
                let content = self.required(*optional, span)?;
                self.store_value(target, content)
            }
            (Value::Variant(variant), _) => self.store_variant(target, &variant),
            (Value::Scalar(none), DataType::Record(_) | DataType::Variant(_)) => {
                Err(not_optional(self.protocol, target.ty, none.span))
            }
            (Value::Scalar(reference), DataType::Scalar(ty)) if self.is_none_if_unused(&place, ty) => {
                self.store_required(place, &reference, ty)
            }
            (value, _) => self.store(place, value),
        }
    }

    /// Assigns the tag and the fields of a variant. The fields that it lacks get their unused values.
    fn store_variant(&mut self, target: &Target<'a>, value: &Variant) -> Lowering<Vec<Statement>> {
        let span = value.tag.span;
        self.check_variants(target.ty, &value.ty().into(), span)?;

        let mut statements = self.store(target.first.clone(), value.tag.clone().into())?;
        for (name, field) in target.fields().into_iter().flatten() {
            if !value.cases().any(|variant| variant.has(&name)) {
                statements.extend(self.clear(&field)?);
                continue;
            }

            let filling = self.store_value(&field, compatible_field(&value.fields, &name).clone())?;
            if value.cases().all(|variant| variant.has(&name)) {
                statements.extend(filling);
            } else {
                let has_field = self.is_among(value, &|variant| variant.has(&name), span)?;
                statements.push(Statement::If(has_field, filling, self.clear(&field)?));
            }
        }
        Ok(statements)
    }

    fn store_optional(
        &mut self,
        target: &Target<'a>,
        content: &Target<'a>,
        value: Value,
    ) -> Lowering<Vec<Statement>> {
        if let Value::Optional(optional) = value {
            let filling = self.store_optional(target, content, optional.content)?;
            return Ok(vec![Statement::If(optional.flag, filling, self.clear(target)?)]);
        }

        if value.is_none() {
            Ok([self.evaluate(&value, target.first.span)?, self.clear(target)?].concat())
        } else {
            Ok([vec![raise_flag(target)], self.store_value(content, value)?].concat())
        }
    }

    /// Returns statements that have only the faults of `value`.
    pub(crate) fn evaluate(&mut self, value: &Value, span: Span) -> Lowering<Vec<Statement>> {
        let mut statements = Vec::new();
        for evaluation in self.evaluations(value, span)? {
            statements.push(Statement::Let(self.fresh("evaluation".to_owned(), Type::BOOL), evaluation));
        }
        Ok(statements)
    }

    /// Assigns `none` to an optional variable, or the unused value to a field of a variant.
    fn clear(&mut self, target: &Target<'a>) -> Lowering<Vec<Statement>> {
        let mut statements = Vec::new();
        for Target { first: place, ty, .. } in target.leaves() {
            let value = unused(self.protocol, ty, place.span);
            statements.extend(self.store(place, value)?);
        }
        Ok(statements)
    }

    /// Whether the variable of `place` allows `none` although its `declared` type does not.
    fn is_none_if_unused(&self, place: &Place, declared: &Type) -> bool {
        self.protocol.variables[place.variable].ty.is_optional && !declared.is_optional
    }

    /// Assigns such a variable, after testing that the value is not `none`.
    fn store_required(
        &mut self,
        place: Place,
        reference: &Expr,
        declared: &Type,
    ) -> Lowering<Vec<Statement>> {
        self.check_storable(reference, declared)?;

        let span = place.span;
        let mut statements = Vec::new();
        if reference.ty.is_optional {
            let is_none = Expr::compare(self.copy(reference, span)?, Comparison::Equal, build::none(), span);
            let problem = match self.protocol.length_of(place.variable) {
                Some(_) => "the stored element is none",
                None => "the stored field is none",
            };
            statements.push(Statement::If(is_none, vec![Statement::Fail(span, problem)], Vec::new()));
        }
        statements.extend(self.store(place, untested(reference).clone().into())?);
        Ok(statements)
    }
}
