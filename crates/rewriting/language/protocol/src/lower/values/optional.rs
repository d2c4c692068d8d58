//! Lowers the optional types whose scalars have no `none` of their own: numbers, Booleans, enumerations and records.
//!
//! Such a value is a Boolean *flag* and a *content*. Wherever a value is needed and may be absent, an
//! [`ExprKind::Present`] tests the flag.
//!
//! A variable stores the [unused value](Protocol::unused_value) in each part of an absent content, so `none` has one
//! representation. No expression depends on that, so a proof needs no invariant about it. For the same reason, a
//! stored record counts as absent if it lacks a required reference, although no reachable state has such a record.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::numbers::conditional;
use super::sequences::{self, Sequence};
use super::sets::{self, Set};
use super::value::{Value, compatible_field};
use super::variants::Variant;
use crate::codes;
use crate::lower::encoding::beyond::may_fault;
use crate::model::notation::DataType;
use crate::model::{Domain, Expr, ExprKind, Protocol, Type, build};

/// A value that may be `none`.
#[derive(Clone, Debug)]
pub(crate) struct Optional {
    /// The condition that the value is not `none`. It has all faults of the value.
    pub(crate) flag: Expr,
    /// The value, which is not optional itself. It may be evaluated only where `flag` holds.
    pub(crate) content: Value,
}

impl From<Optional> for Value {
    fn from(optional: Optional) -> Self {
        Value::Optional(Box::new(optional))
    }
}

impl Optional {
    /// Returns the content, with a fault at `span` if there is none.
    pub(crate) fn required(self, span: Span) -> Value {
        self.content.provided(&self.flag, span)
    }
}

impl Value {
    /// Returns the literal `none`.
    pub(crate) fn none(span: Span) -> Value {
        Expr { span, ..build::none() }.into()
    }

    /// Whether the value has the type of the literal `none`.
    pub(crate) fn is_none(&self) -> bool {
        matches!(self, Value::Scalar(scalar) if scalar.ty.domain == Domain::Empty)
    }

    /// Returns the value with a fault in each of its parts unless `flag` holds.
    pub(crate) fn provided(self, flag: &Expr, span: Span) -> Value {
        match self {
            Value::Scalar(scalar) => provided(flag, &scalar, span).into(),
            Value::Record(fields) => {
                let fields = fields.into_iter().map(|(name, field)| (name, field.provided(flag, span)));
                Value::Record(fields.collect())
            }
            Value::Optional(inner) => Optional { flag: provided(flag, &inner.flag, span), ..*inner }.into(),
            Value::Variant(inner) => Variant { tag: provided(flag, &inner.tag, span), ..*inner }.into(),
            Value::Set(set) => {
                let both = Box::new([Set::clone(&set), Set::clone(&set)]);
                Set { form: sets::Form::If(present(flag, span), both), ..*set }.into()
            }
            Value::Sequence(sequence) => {
                let both = Box::new([sequence.form.clone(), sequence.form.clone()]);
                Sequence { form: sequences::Form::If(present(flag, span), both), ..*sequence }.into()
            }
        }
    }

    /// Replaces each optional part by its content. The result may be evaluated only after the appended `flags`.
    pub(crate) fn contents(self, flags: &mut Vec<Expr>) -> Value {
        match self {
            Value::Optional(optional) => {
                flags.push(optional.flag);
                optional.content.contents(flags)
            }
            Value::Record(fields) => {
                Value::Record(fields.into_iter().map(|(name, field)| (name, field.contents(flags))).collect())
            }
            Value::Scalar(_) | Value::Set(_) | Value::Sequence(_) | Value::Variant(_) => self,
        }
    }

    /// Gives the declared type `ty` to a value that has the types of its variables.
    pub(crate) fn decoded(self, ty: &DataType) -> Value {
        match (self, ty) {
            (Value::Scalar(stored), DataType::Scalar(ty)) if stored.ty.is_optional && !ty.is_optional => {
                Expr { ty: ty.clone(), ..provided(&is_set(&stored), &stored, stored.span) }.into()
            }
            (Value::Record(fields), DataType::Record(types)) => {
                let pairs = fields.into_iter().zip(types);
                Value::Record(pairs.map(|((name, field), (_, ty))| (name, field.decoded(ty))).collect())
            }
            (Value::Variant(mut stored), DataType::Variant(ty)) => {
                for (name, field) in &mut stored.fields {
                    *field = field.clone().decoded(ty.field(name));
                }
                Value::Variant(stored)
            }
            (Value::Optional(stored), DataType::Optional(ty)) => {
                let span = stored.flag.span;
                let mut conjuncts = vec![stored.flag];
                conjuncts.extend(reference_tests(&stored.content, ty));
                Optional { flag: Expr::all(conjuncts, span), content: stored.content.decoded(ty) }.into()
            }
            (value, _) => value,
        }
    }
}

/// Returns the condition that is true, but has a fault at `span` unless `flag` holds.
pub(crate) fn present(flag: &Expr, span: Span) -> Expr {
    Expr::condition(ExprKind::Present(Box::new(flag.clone())), span)
}

/// Like [`Value::provided`], for a scalar.
fn provided(flag: &Expr, scalar: &Expr, span: Span) -> Expr {
    let branch = untested(scalar);
    Expr { ty: scalar.ty.clone(), span, ..conditional(present(flag, span), branch.clone(), branch.clone()) }
}

/// Returns the condition `reference != none`.
fn is_set(reference: &Expr) -> Expr {
    Expr::compare(reference.clone(), Comparison::NotEqual, build::none(), reference.span)
}

/// Removes the test that [`Value::decoded`] adds to a reference. It only narrows the type, since the flag implies it.
pub(crate) fn untested(scalar: &Expr) -> &Expr {
    if let ExprKind::If(parts) = &scalar.kind
        && let ExprKind::Present(flag) = &parts[0].kind
        && let ExprKind::Compare(Comparison::NotEqual, _) = flag.kind
    {
        return &parts[1];
    }
    scalar
}

/// Returns the conditions that a stored content of type `ty` has each of its required references.
fn reference_tests(stored: &Value, ty: &DataType) -> Vec<Expr> {
    match (stored, ty) {
        (Value::Scalar(stored), DataType::Scalar(ty)) if stored.ty.is_optional && !ty.is_optional => {
            vec![is_set(stored)]
        }
        (Value::Record(fields), DataType::Record(types)) => {
            fields.iter().zip(types).flat_map(|((_, field), (_, ty))| reference_tests(field, ty)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the type of a variable that stores a value of `ty`, or else the unused value.
pub(crate) fn with_unused(protocol: &Protocol, ty: &Type) -> Type {
    Type { is_optional: protocol.has_own_none(ty), ..ty.clone() }
}

/// Returns the value that the variables for `ty` have while they are unused.
pub(crate) fn unused(protocol: &Protocol, ty: &DataType, span: Span) -> Value {
    let mut leaves = Vec::new();
    for (_, leaf) in ty.leaves() {
        leaves.push(match leaf.clone() {
            DataType::Scalar(ty) => {
                Expr::constant(protocol.unused_value(&ty), with_unused(protocol, &ty), span).into()
            }
            DataType::Set(_) => Set { member: None, form: sets::Form::Listed(Vec::new()) }.into(),
            DataType::Sequence(element) => Sequence { element, form: sequences::Form::Empty }.into(),
            DataType::Record(_) | DataType::Optional(_) | DataType::Variant(_) => {
                unreachable!("a leaf has no parts")
            }
        });
    }
    Value::assembled(ty, leaves)
}

/// Returns the diagnostic for the literal `none` in the place of a value of `ty`.
pub(crate) fn not_optional(protocol: &Protocol, ty: &DataType, span: Span) -> Diagnostic {
    let name = protocol.data_type_name(ty);
    let help = match ty {
        DataType::Scalar(_) => format!("declare the variable with the type `{name}?`"),
        _ => "add `?` to the type of the variable".to_owned(),
    };
    Diagnostic::new(&codes::NOT_OPTIONAL, format!("`none` is not a value of `{name}`"), span, "").help(help)
}

impl Protocol {
    /// Whether `ty?` is a scalar type, with the value [`NONE`](crate::model::NONE). Otherwise it needs a flag.
    pub(crate) fn has_own_none(&self, ty: &Type) -> bool {
        matches!(ty.domain, Domain::Component(_) | Domain::Sort(_) | Domain::Empty)
            && !self.is_unbounded_number(ty)
    }

    /// Gives a flag to each unbounded number in `ty` that [`DataType::join`] has made optional like a reference.
    pub(crate) fn with_flags(&self, ty: DataType) -> DataType {
        let inside = |inner: Box<DataType>| Box::new(self.with_flags(*inner));
        match ty {
            DataType::Scalar(ty) if ty.is_optional && !self.has_own_none(&ty) => {
                DataType::Optional(Box::new(DataType::Scalar(ty.domain.into())))
            }
            DataType::Scalar(_) => ty,
            DataType::Record(fields) => {
                DataType::Record(fields.into_iter().map(|(name, ty)| (name, self.with_flags(ty))).collect())
            }
            DataType::Variant(mut ty) => {
                for (_, field) in &mut ty.fields {
                    *field = self.with_flags(field.clone());
                }
                DataType::Variant(ty)
            }
            DataType::Optional(content) => DataType::Optional(inside(content)),
            DataType::Set(member) => DataType::Set(member.map(inside)),
            DataType::Sequence(element) => DataType::Sequence(element.map(inside)),
        }
    }
}

impl Scope<'_> {
    /// Like [`Optional::required`], and accounts for the copies of the flag.
    pub(crate) fn required(&mut self, optional: Optional, span: Span) -> Lowering<Value> {
        let content = optional.required(span);
        self.charge_copy(content.measure(), span)?;
        Ok(content)
    }

    /// Returns `value` with a flag exactly where the compatible type `ty` has one, and with the fields of its variants.
    pub(crate) fn aligned(&mut self, value: Value, ty: &DataType, span: Span) -> Lowering<Value> {
        match (value, ty) {
            (Value::Optional(optional), DataType::Optional(ty)) => {
                Ok(Optional { content: self.aligned(optional.content, ty, span)?, ..*optional }.into())
            }
            (Value::Optional(optional), _) => {
                let content = self.required(*optional, span)?;
                self.aligned(content, ty, span)
            }
            (value, DataType::Optional(ty)) => self.flagged(value, ty, span).map(Value::from),

            (Value::Record(fields), DataType::Record(types)) => {
                let mut converted = Vec::new();
                for (name, field) in fields {
                    let ty = compatible_field(types, &name);
                    converted.push((name, self.aligned(field, ty, span)?));
                }
                Ok(Value::Record(converted))
            }
            (Value::Variant(variant), DataType::Variant(ty)) => {
                self.check_variants(&DataType::Variant(ty.clone()), &variant.ty().into(), span)?;
                let mut variant = variant.widened(self.protocol, ty);
                for (name, field) in &mut variant.fields {
                    *field = self.aligned(field.clone(), ty.field(name), span)?;
                }
                Ok(variant.into())
            }
            (value, DataType::Scalar(ty)) if self.protocol.has_own_none(ty) => Ok(value),
            (Value::Scalar(none), _) if none.ty.domain == Domain::Empty => {
                Err(not_optional(self.protocol, ty, none.span))
            }
            (value, _) => Ok(value),
        }
    }

    /// Adds a flag to `none`, or to a value that is compatible with `ty`.
    fn flagged(&mut self, value: Value, ty: &DataType, span: Span) -> Lowering<Optional> {
        let mut conjuncts = self.evaluations(&value, span)?;
        conjuncts.push(Expr { span, ..build::truth(!value.is_none()) });

        let content = if value.is_none() {
            unused(self.protocol, ty, span).decoded(ty)
        } else {
            self.aligned(value, ty, span)?
        };
        Ok(Optional { flag: Expr::all(conjuncts, span), content })
    }

    /// Returns conditions that are true, but have the faults of `value`. A set is evaluated only by membership tests.
    pub(crate) fn evaluations(&mut self, value: &Value, span: Span) -> Lowering<Vec<Expr>> {
        let scalar = match value {
            Value::Scalar(scalar) => untested(scalar).clone(),
            Value::Optional(optional) => optional.flag.clone(),
            Value::Sequence(sequence) => self.length(&sequence.form, span)?,
            Value::Set(_) => return Ok(Vec::new()),
            Value::Variant(variant) => return self.variant_evaluations(variant, span),
            Value::Record(fields) => {
                let mut all = Vec::new();
                for (_, field) in fields {
                    all.extend(self.evaluations(field, span)?);
                }
                return Ok(all);
            }
        };

        if !may_fault(self.protocol, &scalar, &self.signed) {
            return Ok(Vec::new());
        }
        Ok(vec![Expr::compare(self.copy(&scalar, span)?, Comparison::Equal, scalar, span)])
    }

    /// Returns the conditions that freely chosen variables or parameters are the representation of a value of `ty`.
    pub(crate) fn canonical(&mut self, chosen: &Value, ty: &DataType, span: Span) -> Lowering<Vec<Expr>> {
        let mut conjuncts = Vec::new();
        match (chosen, ty) {
            (Value::Record(fields), DataType::Record(types)) => {
                for ((_, field), (_, ty)) in fields.iter().zip(types) {
                    conjuncts.extend(self.canonical(field, ty, span)?);
                }
            }
            (Value::Optional(optional), DataType::Optional(ty)) => {
                let Optional { flag, content } = &**optional;
                let is_unused = self.equal(content, &unused(self.protocol, ty, span), span)?;
                conjuncts.push(Expr::any(vec![flag.clone(), is_unused], span));

                for test in reference_tests(content, ty) {
                    conjuncts.push(Expr::any(vec![flag.clone().negated(), test], span));
                }
                conjuncts.extend(self.canonical(content, ty, span)?);
            }
            _ => {}
        }
        Ok(conjuncts)
    }
}
