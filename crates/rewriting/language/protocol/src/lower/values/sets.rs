//! Lowers sets. A variable is a Boolean array, and every operation is defined by membership.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::filters::Filter;
use super::numbers::is_nonnegative;
use super::optional::{Optional, not_optional};
use super::value::{Measure, Value};
use super::variants::{Variant, possible_variant};
use crate::codes;
use crate::lower::declarations::types::check_finite;
use crate::model::notation::DataType;
use crate::model::variants::{VariantSet, VariantType};
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, Local, NONE, Place, Quantifier, Statement, Type, build,
};

/// A set-valued expression.
#[derive(Clone, Debug)]
pub(crate) struct Set {
    /// A type that includes all members; `None` if the set is evidently empty.
    pub(crate) member: Option<Box<DataType>>,
    pub(crate) form: Form,
}

/// The forms of a [`Set`].
#[derive(Clone, Debug)]
pub(crate) enum Form {
    /// A variable. The place lacks the indices that describe a member.
    Stored(Place),
    Listed(Vec<Value>),
    Filter(Box<Filter>),
    /// The members of some variants: for each tag, the set of their [flat](VariantType::flat) forms.
    Variants(Vec<(i64, Set)>),
    Union(Box<[Set; 2]>),
    Difference(Box<[Set; 2]>),
    Intersection(Box<[Set; 2]>),
    If(Expr, Box<[Set; 2]>),
}

/// The effect of `+=` or `-=` on a set.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    Insert,
    Remove,
}

impl Set {
    /// Returns the set with one member.
    pub(crate) fn singleton(member: Value) -> Set {
        Set { member: Some(Box::new(member.ty())), form: Form::Listed(vec![member]) }
    }

    pub(crate) fn ty(&self) -> DataType {
        DataType::Set(self.member.clone())
    }

    pub(crate) fn measure(&self) -> Measure {
        match &self.form {
            Form::Stored(place) => Measure::above(place.operands().map(Measure::of)),
            Form::Filter(filter) => Measure::of(&filter.condition),
            Form::Variants(parts) => Measure::above(parts.iter().map(|(_, part)| part.measure())),
            Form::Listed(members) => Measure::above(members.iter().map(Value::measure)),
            Form::Union(both) | Form::Difference(both) | Form::Intersection(both) => {
                Measure::above(both.iter().map(Set::measure))
            }
            Form::If(condition, both) => {
                Measure::above(both.iter().map(Set::measure).chain([Measure::of(condition)]))
            }
        }
    }
}

/// Nests `body` in one loop for each of `locals`.
pub(crate) fn loops(locals: Vec<Local>, body: Statement) -> Statement {
    locals.into_iter().rfold(body, |body, local| Statement::For(local, vec![body]))
}

fn may_be_none(value: &Value) -> bool {
    matches!(value, Value::Optional(_)) || matches!(value, Value::Scalar(scalar) if scalar.ty.is_optional)
}

impl<'a> Scope<'a> {
    /// Lowers an expression that must be a set.
    pub(crate) fn set(&mut self, expression: &Expression) -> Lowering<Box<Set>> {
        let value = self.operand(expression)?;
        self.as_set(value, expression.span)
    }

    /// Returns the set that the value at `span` must be.
    pub(crate) fn as_set(&self, value: Value, span: Span) -> Lowering<Box<Set>> {
        match value {
            Value::Set(set) => Ok(set),
            other => {
                let message =
                    format!("expected a set, found `{}`", self.protocol.data_type_name(&other.ty()));
                let help = "a set is written `{a, b}`, or declared as in `var votes: set of Node = {};`";
                Err(Diagnostic::new(&codes::WRONG_TYPE, message, span, "").help(help))
            }
        }
    }

    /// Lowers `{a, b}`, whose members must be compatible with each other and with the `expected` type.
    pub(crate) fn set_literal(
        &mut self,
        written: &[Expression],
        expected: Option<&DataType>,
    ) -> Lowering<Value> {
        let mut members = Vec::new();
        let mut common: Option<Box<DataType>> = None;
        for expression in written {
            let mut member = match expected {
                Some(ty) => self.typed(expression, ty)?,
                None => self.operand(expression)?,
            };

            // Any member may show that the constants among the others are natural numbers.
            if let Some(earlier) = &mut common {
                member = self.adapted_value(member, earlier);
                if earlier.join(&member.ty()).is_none()
                    && let Some(adapted) = self.adapted_list(&members, &member.ty())
                {
                    (members, **earlier) = adapted;
                    members
                        .iter()
                        .zip(written)
                        .try_for_each(|(value, text)| self.check_sign(value, text.span))?;
                }
            }

            let ty = member.ty();
            if ty.scalars().len() < ty.leaves().len() {
                let error = Diagnostic::new(
                    &codes::NO_SUCH_OPERATION,
                    if matches!(ty, DataType::Sequence(_)) {
                        "a set cannot contain sequences"
                    } else {
                        "a set cannot contain sets"
                    },
                    expression.span,
                    "",
                );
                return Err(error.help("write `a + b` for the union of two sets"));
            }
            self.check_sign(&member, expression.span)?;
            common = Some(Box::new(self.joined(common.as_deref().unwrap_or(&ty), &ty, expression.span)?));
            members.push(member);
        }
        Ok(Set { member: common, form: Form::Listed(members) }.into())
    }

    /// Rejects a listed member that may be negative, because quantifiers over natural numbers would miss it.
    pub(crate) fn check_sign(&self, member: &Value, span: Span) -> Lowering<()> {
        for leaf in &member.leaves(&member.ty()) {
            if let Value::Scalar(number) = leaf
                && self.protocol.natural(&number.ty).is_some()
                && !is_nonnegative(self.protocol, number, &self.signed)
            {
                let message = "a member of this set may be negative";
                let help = "add or remove the member by itself, as in `s += x - 1;`";
                return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help));
            }
        }
        Ok(())
    }

    /// Lowers the union (`+`), the difference (`-`) or the intersection (`*`) of two sets.
    pub(crate) fn set_operation(
        &mut self,
        operator: Arithmetic,
        left: Set,
        written: &Expression,
    ) -> Lowering<Value> {
        let right = *self.set(written)?;
        let left = self.adapted_set(left, &right.ty());
        let right = self.adapted_set(right, &left.ty());
        let DataType::Set(joined) = self.joined(&left.ty(), &right.ty(), written.span)? else {
            unreachable!("both operands are sets")
        };

        let member =
            if operator == Arithmetic::Add || left.member.is_none() { joined } else { left.member.clone() };
        let both = Box::new([left, right]);
        let form = match operator {
            Arithmetic::Add => Form::Union(both),
            Arithmetic::Subtract => Form::Difference(both),
            Arithmetic::Multiply => Form::Intersection(both),
            Arithmetic::Divide | Arithmetic::Modulo => {
                let error = Diagnostic::new(
                    &codes::NO_SUCH_OPERATION,
                    format!("`{}` does not apply to sets", operator.symbol()),
                    written.span,
                    "",
                );
                return Err(error
                    .help("write `+` for the union, `-` for the difference and `*` for the intersection"));
            }
        };
        Ok(Set { member, form }.into())
    }

    /// Lowers `subject in set`. The side that is not a literal determines the type.
    pub(crate) fn membership(&mut self, [subject, set]: &[Expression; 2], span: Span) -> Lowering<Expr> {
        if let Kind::Set(members) = &set.kind {
            let subject = self.operand(subject)?;
            let members: Vec<_> =
                members.iter().map(|member| self.typed(member, &subject.ty())).try_collect()?;
            return self.is_listed(&subject, &members, span);
        }
        let set = match self.operand(set)? {
            Value::Sequence(sequence) => return self.occurs(subject, &sequence, span),
            value => self.as_set(value, set.span)?,
        };
        let subject = match &set.member {
            Some(ty) => self.typed(subject, ty)?,
            None => self.operand(subject)?,
        };
        self.contains(&set, &subject, span)
    }

    fn is_listed(&mut self, subject: &Value, members: &[Value], span: Span) -> Lowering<Expr> {
        if may_be_none(subject) && members.iter().any(may_be_none) {
            let message = "both the tested value and a member of the set may be `none`";
            let help = "`none` is in no set, but it equals `none`; write `x == a | x == b`, and `x != none` to exclude it";
            return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help));
        }

        let equalities = members.iter().map(|member| self.equal(subject, member, span)).try_collect()?;
        Ok(Expr::any(equalities, span))
    }

    /// Returns the condition that `subject` is a member. It is false of a value outside the type of the members.
    pub(crate) fn contains(&mut self, set: &Set, subject: &Value, span: Span) -> Lowering<Expr> {
        // A literal that has only `none` is compatible with references of any type, so each operand is checked.
        if let Some(member) = &set.member {
            self.joined(member, &subject.ty(), span)?;
        }

        // Only a listed member can contain `none`.
        let needs_content = match set.form {
            Form::Stored(_) | Form::Filter(_) => subject.ty().has_flag(),
            Form::Variants(_) => matches!(subject, Value::Optional(_)),
            _ => false,
        };
        if needs_content {
            let mut conjuncts = Vec::new();
            self.charge_copy(subject.measure(), span)?;
            let content = subject.clone().contents(&mut conjuncts);
            conjuncts.push(self.contains(set, &content, span)?);
            return Ok(Expr::all(conjuncts, span));
        }

        let mut is_in = |operand: &Set| self.nested(2, span, |scope| scope.contains(operand, subject, span));
        let kind = match &set.form {
            Form::Union(both) => ExprKind::Or(vec![is_in(&both[0])?, is_in(&both[1])?]),
            Form::Intersection(both) => ExprKind::And(vec![is_in(&both[0])?, is_in(&both[1])?]),
            Form::Difference(both) => ExprKind::And(vec![is_in(&both[0])?, is_in(&both[1])?.negated()]),
            Form::If(condition, both) => {
                let then = is_in(&both[0])?;
                let otherwise = is_in(&both[1])?;
                ExprKind::If(Box::new([self.copy(condition, span)?, then, otherwise]))
            }
            Form::Filter(filter) => return self.passes(filter, subject, span),
            Form::Listed(members) => return self.is_listed(subject, members, span),
            Form::Variants(parts) => return self.is_in_part(parts, subject, span),
            Form::Stored(set) => {
                let place = self.element(set, subject)?;
                let mut conjuncts = self.type_tests(&place)?;
                conjuncts.push(Expr::condition(ExprKind::Read(place), span));
                return Ok(Expr::all(conjuncts, span));
            }
        };
        Ok(Expr::condition(kind, span))
    }

    /// Like [`Scope::contains`], for the `parts` of a set of variants.
    fn is_in_part(&mut self, parts: &[(i64, Set)], subject: &Value, span: Span) -> Lowering<Expr> {
        // The types also allow the literal `none`.
        let Value::Variant(subject) = subject else { return Ok(Expr { span, ..build::truth(false) }) };

        let mut cases = Vec::new();
        for variant in subject.cases() {
            let Some((_, part)) = parts.iter().find(|(tag, _)| *tag == variant.tag) else { continue };
            let has_variant = self.is_among(subject, &|other| other.tag == variant.tag, span)?;
            let is_member =
                self.nested(2, span, |scope| scope.contains(part, &subject.flat(variant), span))?;
            let is_known = build::is(&has_variant, true);
            cases.push(if is_known { is_member } else { Expr::all(vec![has_variant, is_member], span) });
        }

        match cases.len() {
            0 => self.is_among(subject, &|_| false, span),
            1 => Ok(cases.remove(0)),
            _ => Ok(Expr::any(cases, span)),
        }
    }

    /// Returns the form of the stored set whose first array is at `place`.
    pub(crate) fn stored_set(&self, place: Place) -> Form {
        let Some(set) = self.protocol.variant_set(place.variable) else { return Form::Stored(place) };
        let mut parts = Vec::new();
        for (variant, &variable) in set.member.variants().zip_eq(&set.parts) {
            let member = Some(Box::new(set.member.flat(variant).ty));
            parts
                .push((variant.tag, Set { member, form: Form::Stored(Place { variable, ..place.clone() }) }));
        }
        Form::Variants(parts)
    }

    /// Lowers `set.name`, where `set` has members of the type `member`.
    pub(crate) fn members_of_variant(
        &mut self,
        set: &Set,
        member: &VariantType,
        name: &Ident,
    ) -> Lowering<Set> {
        let variant = possible_variant(self.protocol, member, name)?;
        let restricted = DataType::from(member.restricted(variant));
        let form = match &set.form {
            Form::Variants(parts) => {
                Form::Variants(parts.iter().filter(|(tag, _)| *tag == variant.tag).cloned().collect())
            }
            _ => Form::Intersection(Box::new([self.whole_type(&restricted, name.span)?, set.clone()])),
        };
        Ok(Set { member: Some(Box::new(restricted)), form })
    }

    /// Returns the declared type of the members of an array. For a variant, that is its flat form.
    pub(crate) fn member_type(&self, set: &Place) -> &'a DataType {
        let member = self.protocol.names.notation.parts[&set.variable].member.as_ref();
        &member.expect("the variable is a set").ty
    }

    /// Returns the array element that stores whether `member` is in `set`.
    fn element(&mut self, set: &Place, member: &Value) -> Lowering<Place> {
        let member = self.aligned(member.clone(), self.member_type(set), set.span)?;
        let mut place = set.clone();
        for leaf in member.leaves(self.member_type(set)) {
            place.indices.push(self.scalar(leaf, set.span)?);
        }
        self.charge_copy(Measure::above(place.operands().map(Measure::of)), set.span)?;
        Ok(place)
    }

    /// Returns the conditions that the fields of a member are in their types, except where that is certain.
    fn type_tests(&mut self, element: &Place) -> Lowering<Vec<Expr>> {
        let protocol = self.protocol;
        let fields = element.indices.iter().zip(&protocol.variables[element.variable].indices);
        let mut tests = Vec::new();
        for (field, ty) in fields
            .skip(protocol.dimensions(element.variable))
            .filter(|(field, ty)| !ty.includes(&field.ty) || protocol.natural(ty).is_some())
        {
            tests.extend(self.is_of_type(field, ty)?);
        }
        Ok(tests)
    }

    /// Returns the conjuncts of the condition that a compatible value is in `ty`, which is not optional.
    pub(crate) fn is_of_type(&mut self, value: &Expr, ty: &Type) -> Lowering<Vec<Expr>> {
        let protocol = self.protocol;
        let span = value.span;
        let mut test = |comparison, constant, ty: &Type| {
            self.copy(value, span).map(|value| {
                Expr::compare(value, comparison, Expr::constant(constant, ty.clone(), span), span)
            })
        };
        Ok(match &ty.domain {
            Domain::Range { low, high } => {
                vec![test(Comparison::AtLeast, *low, ty)?, test(Comparison::AtMost, *high, ty)?]
            }
            Domain::Enumeration(symbols) => {
                let equalities =
                    symbols.iter().map(|symbol| test(Comparison::Equal, *symbol, ty)).try_collect()?;
                vec![Expr::any(equalities, span)]
            }
            _ if protocol.natural(ty).is_some() => vec![test(Comparison::AtLeast, 0, ty)?],
            _ => vec![test(Comparison::NotEqual, NONE, &Domain::Empty.into())?],
        })
    }

    /// Returns a value that ranges over the possible members of a set in the current [case](Scope::by_cases), and its local names.
    pub(crate) fn candidate(&mut self, member: &DataType, span: Span) -> Lowering<(Value, Vec<Local>)> {
        check_finite(self.protocol, member, "the members of this set", span)?;
        Ok(self.symbolic_case("member", member, span))
    }

    /// Returns the conjuncts of the condition that `left` is a subset of `right`.
    pub(crate) fn inclusion(&mut self, left: &Set, right: &Set, span: Span) -> Lowering<Vec<Expr>> {
        let Some(member) = &left.member else { return Ok(Vec::new()) };
        if let Form::Listed(members) = &left.form {
            if members.iter().any(may_be_none) {
                let message = "a member of this set may be `none`";
                let help = "`none` is in no set; test the member by itself, as in `a == none | a in s`";
                return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help));
            }
            return members.iter().map(|member| self.contains(right, member, span)).collect();
        }

        self.by_cases(span, |scope| {
            let (candidate, locals) = scope.candidate(member, span)?;
            let disjuncts = scope.nested(locals.len() + 2, span, |scope| {
                Ok(vec![
                    scope.contains(left, &candidate, span)?.negated(),
                    scope.contains(right, &candidate, span)?,
                ])
            })?;
            let forall = |body, local| Expr::quantified(Quantifier::Forall, local, body, span);
            Ok(scope.decided(locals.into_iter().rfold(Expr::any(disjuncts, span), forall)))
        })
    }

    /// Returns the statements that insert all members of `source` into `target`, or remove them.
    pub(crate) fn change(
        &mut self,
        target: &Place,
        change: Change,
        source: &Set,
    ) -> Lowering<Vec<Statement>> {
        let Some(member) = &source.member else { return Ok(Vec::new()) };
        match &source.form {
            Form::Listed(members) => {
                members.iter().map(|member| self.change_member(target, change, member)).flatten_ok().collect()
            }
            Form::Union(both) => {
                both.iter().map(|operand| self.change(target, change, operand)).flatten_ok().collect()
            }
            Form::If(condition, both) => {
                let then = self.change(target, change, &both[0])?;
                let otherwise = self.change(target, change, &both[1])?;
                Ok(vec![Statement::If(self.copy(condition, target.span)?, then, otherwise)])
            }
            _ => {
                let cases = self.by_cases(target.span, |scope| {
                    let (candidate, mut locals) = scope.candidate(member, target.span)?;
                    // A later read of the set needs each name of a loop in the assigned place.
                    if matches!(&candidate, Value::Variant(known) if known.cases().all(|case| case.fields.is_empty())) {
                        locals.clear();
                    }

                    let is_member = scope.contains(source, &candidate, target.span)?;
                    let assignments = scope.change_member(target, change, &candidate)?;
                    Ok(scope.decided_block(vec![loops(
                        locals,
                        Statement::If(is_member, assignments, Vec::new()),
                    )]))
                })?;
                Ok(cases.concat())
            }
        }
    }

    /// Returns the statements that insert or remove one member.
    fn change_member(&mut self, target: &Place, change: Change, member: &Value) -> Lowering<Vec<Statement>> {
        let span = target.span;
        let Some(set) = self.protocol.variant_set(target.variable) else {
            return Ok(vec![self.change_one(target, change, member)?]);
        };

        let member = match (member, change) {
            (Value::Variant(member), _) => member,
            (Value::Optional(optional), Change::Remove) => {
                let removal = self.change_member(target, change, &optional.content)?;
                return Ok(vec![Statement::If(optional.flag.clone(), removal, Vec::new())]);
            }
            (Value::Optional(optional), Change::Insert) => {
                let content = self.required(Optional::clone(optional), span)?;
                return self.change_member(target, change, &content);
            }
            _ => return Err(not_optional(self.protocol, &set.member.clone().into(), span)),
        };
        if change == Change::Insert {
            self.check_variants(&set.member.clone().into(), &member.ty().into(), member.tag.span)?;
        }
        self.change_variant(target, set, change, member)
    }

    /// Like [`Scope::change_member`], for a `set` of variants.
    fn change_variant(
        &mut self,
        target: &Place,
        set: &VariantSet,
        change: Change,
        member: &Variant,
    ) -> Lowering<Vec<Statement>> {
        let mut statements = self.evaluate(&member.tag.clone().into(), target.span)?;
        for (variant, &variable) in set.member.variants().zip_eq(&set.parts) {
            if !member.cases().contains(variant) {
                continue;
            }

            let assignment =
                self.change_one(&Place { variable, ..target.clone() }, change, &member.flat(variant))?;
            let has_variant = self.is_among(member, &|other| other.tag == variant.tag, target.span)?;
            if build::is(&has_variant, true) {
                statements.push(assignment);
            } else {
                statements.push(Statement::If(has_variant, vec![assignment], Vec::new()));
            }
        }
        Ok(statements)
    }

    /// Inserting a value outside the type of the members is a fault, but removing one has no effect.
    fn change_one(&mut self, target: &Place, change: Change, member: &Value) -> Lowering<Statement> {
        if change == Change::Remove && member.ty().has_flag() {
            let mut flags = Vec::new();
            let removal = self.change_one(target, change, &member.clone().contents(&mut flags))?;
            return Ok(Statement::If(Expr::all(flags, target.span), vec![removal], Vec::new()));
        }

        let place = self.element(target, member)?;
        for (index, ty) in place.indices.iter().zip(&self.protocol.variables[place.variable].indices) {
            self.check_storable(index, ty)?;
        }
        let tests = if change == Change::Remove { self.type_tests(&place)? } else { Vec::new() };
        let value = Expr::constant((change == Change::Insert).into(), Type::BOOL, target.span);
        let assignment = Statement::Assign { place, value: Some(value) };
        Ok(if tests.is_empty() {
            assignment
        } else {
            Statement::If(Expr::all(tests, target.span), vec![assignment], Vec::new())
        })
    }

    /// Returns the statement that assigns `value`, or else `any`, to every element of the array that stores `target`.
    pub(crate) fn fill(&mut self, target: &Place, value: Option<Expr>) -> Lowering<Statement> {
        let (candidate, locals) = self.candidate(self.member_type(target), target.span)?;
        Ok(loops(locals, Statement::Assign { place: self.element(target, &candidate)?, value }))
    }

    /// Returns the statements for `target := source`.
    pub(crate) fn store_set(&mut self, target: &Place, source: &Set) -> Lowering<Vec<Statement>> {
        // The insertions read the state before the step, and override the clearing.
        let mut statements = Vec::new();
        for variable in self.protocol.set_parts(target.variable) {
            let absent = Expr::constant(0, Type::BOOL, target.span);
            statements.push(self.fill(&Place { variable, ..target.clone() }, Some(absent))?);
        }
        statements.extend(self.change(target, Change::Insert, source)?);
        Ok(statements)
    }
}
