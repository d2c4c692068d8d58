//! Values during lowering, which can be records, sets and sequences. Every operation on them is reduced to scalar expressions.
//!
//! A record has one expression for each field. Records are compatible if they have the same fields, in any order.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind, NamedValue};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::optional::Optional;
use super::sequences::{self, Sequence};
use super::sets::{Form, Set};
use super::variants::Variant;
use crate::codes;
use crate::lower::declarations::types::{MAX_FIELDS, check_fields, too_many_fields};
use crate::lower::did_you_mean;
use crate::model::notation::{DataType, field_named, note_whole};
use crate::model::{Expr, ExprKind, Local};

/// A lowered expression of any type.
#[derive(Clone, Debug)]
pub(crate) enum Value {
    Scalar(Box<Expr>),
    Record(Vec<(String, Value)>),
    Set(Box<Set>),
    Sequence(Box<Sequence>),
    Optional(Box<Optional>),
    Variant(Box<Variant>),
}

impl From<Expr> for Value {
    fn from(expression: Expr) -> Self {
        Value::Scalar(Box::new(expression))
    }
}

impl From<Set> for Value {
    fn from(set: Set) -> Self {
        Value::Set(Box::new(set))
    }
}

impl From<Sequence> for Value {
    fn from(sequence: Sequence) -> Self {
        Value::Sequence(Box::new(sequence))
    }
}

/// The number of nodes and the height of a tree.
#[derive(Clone, Copy)]
pub(crate) struct Measure {
    pub(crate) size: usize,
    pub(crate) height: usize,
}

impl Measure {
    /// Measures a node with these children.
    pub(crate) fn above(children: impl IntoIterator<Item = Measure>) -> Measure {
        children.into_iter().fold(Measure { size: 1, height: 1 }, |parent, child| Measure {
            size: parent.size + child.size,
            height: parent.height.max(child.height + 1),
        })
    }

    pub(crate) fn of(expression: &Expr) -> Measure {
        Measure::above(expression.operands().into_iter().map(Measure::of))
    }
}

impl Value {
    pub(crate) fn ty(&self) -> DataType {
        match self {
            Value::Scalar(expression) => DataType::Scalar(expression.ty.clone()),
            Value::Record(fields) => {
                DataType::Record(fields.iter().map(|(name, field)| (name.clone(), field.ty())).collect())
            }
            Value::Set(set) => set.ty(),
            Value::Optional(optional) => DataType::Optional(Box::new(optional.content.ty())),
            Value::Variant(variant) => variant.ty().into(),
            Value::Sequence(sequence) => DataType::Sequence(sequence.element.clone()),
        }
    }

    pub(crate) fn measure(&self) -> Measure {
        match self {
            Value::Scalar(expression) => Measure::of(expression),
            Value::Record(fields) => Measure::above(fields.iter().map(|(_, field)| field.measure())),
            Value::Set(set) => set.measure(),
            Value::Optional(optional) => {
                Measure::above([Measure::of(&optional.flag), optional.content.measure()])
            }
            Value::Sequence(sequence) => sequence.form.measure(),
            Value::Variant(variant) => {
                let fields = variant.fields.iter().map(|(_, field)| field.measure());
                Measure::above(fields.chain([Measure::of(&variant.tag)]))
            }
        }
    }

    /// Returns the scalars, flags, sets and sequences, in the order of the compatible type `ty`, which has the same flags and fields.
    pub(crate) fn leaves(&self, ty: &DataType) -> Vec<Value> {
        match (self, ty) {
            (Value::Record(fields), DataType::Record(types)) => {
                types.iter().flat_map(|(name, ty)| compatible_field(fields, name).leaves(ty)).collect()
            }
            (Value::Optional(optional), DataType::Optional(ty)) => {
                [vec![optional.flag.clone().into()], optional.content.leaves(ty)].concat()
            }
            (Value::Variant(variant), DataType::Variant(ty)) => {
                let fields = ty
                    .fields
                    .iter()
                    .flat_map(|(name, ty)| compatible_field(&variant.fields, name).leaves(ty));
                [variant.tag.clone().into()].into_iter().chain(fields).collect()
            }
            (Value::Optional(_), _) | (_, DataType::Optional(_)) => {
                unreachable!("the value has been aligned")
            }
            _ => vec![self.clone()],
        }
    }

    /// The inverse of [`Value::leaves`].
    pub(crate) fn assembled(ty: &DataType, leaves: Vec<Value>) -> Value {
        fn take(ty: &DataType, leaves: &mut std::vec::IntoIter<Value>) -> Value {
            match ty {
                DataType::Record(types) => {
                    Value::Record(types.iter().map(|(name, ty)| (name.clone(), take(ty, leaves))).collect())
                }
                DataType::Optional(content) => {
                    let Some(Value::Scalar(flag)) = leaves.next() else { unreachable!("a flag is a scalar") };
                    Optional { flag: *flag, content: take(content, leaves) }.into()
                }
                DataType::Variant(ty) => {
                    let Some(Value::Scalar(tag)) = leaves.next() else { unreachable!("a tag is a scalar") };
                    let fields =
                        ty.fields.iter().map(|(name, ty)| (name.clone(), take(ty, leaves))).collect();
                    let tag = Expr { ty: ty.tag_type().clone(), ..*tag };
                    Variant { declared: Arc::clone(&ty.declared), tag, fields }.into()
                }
                _ => leaves.next().expect("every leaf has a value"),
            }
        }
        take(ty, &mut leaves.into_iter())
    }
}

impl Scope<'_> {
    /// Returns `value` with a type that includes the compatible type `declared`.
    pub(crate) fn widened(&mut self, value: Value, declared: &DataType, span: Span) -> Lowering<Value> {
        let ty = self.joined(declared, &value.ty(), span)?;
        let value = self.aligned(value, &ty, span)?;
        let leaves =
            value.leaves(&ty).into_iter().zip(ty.leaves()).map(|(leaf, (_, ty))| match (leaf, ty.clone()) {
                (Value::Scalar(expression), DataType::Scalar(ty)) => Expr { ty, ..*expression }.into(),
                (Value::Sequence(sequence), DataType::Sequence(element)) => {
                    Sequence { element, ..*sequence }.into()
                }
                (Value::Set(set), DataType::Set(member)) => Set { member, ..*set }.into(),
                _ => unreachable!("the types are compatible"),
            });
        Ok(Value::assembled(&ty, leaves.collect()))
    }
}

/// Looks up a field that a compatible record has.
pub(crate) fn compatible_field<'a, T>(fields: &'a [(String, T)], name: &str) -> &'a T {
    field_named(fields, name).expect("the types are compatible")
}

/// Looks up a field, which must exist.
pub(crate) fn record_field<'a, T>(fields: &'a [(String, T)], name: &Ident) -> Lowering<&'a T> {
    field_named(fields, &name.text).ok_or_else(|| {
        let mut names = fields.iter().map(|(name, _)| name.as_str());
        let help = did_you_mean(&name.text, names.clone())
            .unwrap_or_else(|| format!("its fields are `{}`", names.join("`, `")));
        let message = format!("the record has no field `{}`", name.text);
        Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "unknown field").help(help)
    })
}

/// Returns the expression that the record at `span` gives for each of `fields`. It must give no others.
pub(crate) fn field_values<'e, T>(
    fields: &[(String, T)],
    written: &'e [NamedValue],
    span: Span,
) -> Lowering<Vec<&'e Expression>> {
    check_fields(&written.iter().map(|field| &field.name).collect_vec())?;
    for field in written {
        record_field(fields, &field.name)?;
    }
    let value = |(name, _): &(String, T)| {
        written.iter().find(|field| field.name.text == *name).map(|field| &field.value).ok_or_else(|| {
            let error =
                Diagnostic::new(&codes::WRONG_TYPE, format!("the field `{name}` is missing"), span, "");
            error.help(format!("a record lists all its fields; add `{name}: …`"))
        })
    };
    fields.iter().map(value).collect()
}

impl Scope<'_> {
    /// Returns the expression of a value that must be neither a record nor a set. It has a fault if its flag is false.
    pub(crate) fn scalar(&self, value: Value, span: Span) -> Lowering<Expr> {
        let (found, help) = match value {
            Value::Scalar(expression) => return Ok(*expression),
            Value::Optional(optional) => return self.scalar(optional.required(span), span),
            Value::Record(fields) => ("a record", format!("select a field, such as `.{}`", fields[0].0)),
            Value::Variant(variant) => {
                let example = &variant.declared.all[0].name;
                ("a variant", format!("select a field, or test the variant, as in `m is {example}`"))
            }
            Value::Sequence(_) => (
                "a sequence",
                "write `s[i]` for an element, `#s` for the length and `append(s, x)` to add one element"
                    .to_owned(),
            ),
            Value::Set(_) => (
                "a set",
                "write `x in s` for membership, `s == {}` for emptiness and `#s` for the size".to_owned(),
            ),
        };
        Err(Diagnostic::new(&codes::WRONG_TYPE, format!("expected a single value, found {found}"), span, "")
            .help(help))
    }

    /// Returns the least type that includes `expected` and the type that was `found` at `span`.
    pub(crate) fn joined(&self, expected: &DataType, found: &DataType, span: Span) -> Lowering<DataType> {
        expected.join(found).map(|ty| self.protocol.with_flags(ty)).ok_or_else(|| {
            let help = match (expected.content(), found) {
                (DataType::Set(_), DataType::Set(_)) => "the members of both sets must have compatible types",
                (DataType::Set(_), _) => "a set is written `{}` or `{a, b}`",
                (DataType::Sequence(_), _) => {
                    "a sequence is written `[]` or `[a, b]`, with elements of one type"
                }
                (DataType::Record(_), _) => "a record lists all its fields, as in `{src: n, kind: ack}`",
                (DataType::Variant(_), _) => "a value begins with its variant, as in `reply {id: 2}`",
                (DataType::Scalar(_) | DataType::Optional(_), _) => "use a value of the expected type",
            };
            let message = format!(
                "expected `{}`, found `{}`",
                self.protocol.data_type_name(expected),
                self.protocol.data_type_name(found)
            );
            Diagnostic::new(&codes::WRONG_TYPE, message, span, "").help(help)
        })
    }

    /// Lowers an expression that is compatible with `ty`. The parts of a literal are checked one by one.
    ///
    /// The result need not have the same flags as `ty`.
    pub(crate) fn typed(&mut self, expression: &Expression, ty: &DataType) -> Lowering<Value> {
        let span = expression.span;
        let is_optional = matches!(ty, DataType::Optional(_));
        match (&expression.kind, ty.content()) {
            _ if is_optional && expression.is_word("none") => Ok(Value::none(span)),
            (_, DataType::Scalar(ty)) if expression.is_word("none") => {
                self.compatible(expression, ty).map(Value::from)
            }
            (_, DataType::Scalar(ty)) => match self.single(expression)? {
                none if is_optional && none.is_none() => Ok(none),
                Value::Optional(optional) => {
                    let content = self.conforming(self.scalar(optional.content, span)?, ty)?;
                    Ok(Optional { content: content.into(), ..*optional }.into())
                }
                value => self.conforming(self.scalar(value, span)?, ty).map(Value::from),
            },
            (Kind::Record(written), DataType::Record(types)) => self.nested(1, span, |scope| {
                let mut fields = Vec::new();
                for ((name, ty), value) in types.iter().zip(field_values(types, written, span)?) {
                    fields.push((name.clone(), scope.typed(value, ty)?));
                }
                Ok(Value::Record(fields))
            }),
            (Kind::Set(members), DataType::Set(member)) => {
                self.nested(1, span, |scope| scope.set_literal(members, member.as_deref()))
            }
            (Kind::Sequence(elements), DataType::Sequence(element)) => {
                self.nested(1, span, |scope| scope.sequence_literal(elements, element.clone()))
            }
            _ => {
                let value = self.operand(expression)?;
                let value = self.converted_value(value, ty);
                self.joined(ty, &value.ty(), span)?;
                Ok(value)
            }
        }
    }

    /// Lowers a record whose type is not known from its context.
    pub(crate) fn record_literal(&mut self, written: &[NamedValue], span: Span) -> Lowering<Value> {
        check_fields(&written.iter().map(|field| &field.name).collect_vec())?;
        let mut fields = Vec::new();
        for NamedValue { name, value } in written {
            fields.push((name.text.clone(), self.operand(value)?));
        }
        let record = Value::Record(fields);
        if record.ty().size() > MAX_FIELDS + 1 { Err(too_many_fields(span)) } else { Ok(record) }
    }

    /// Returns a value that consists of new local names, and these names. A set is empty, which suffices for checking
    /// the types in a definition.
    pub(crate) fn symbolic(&mut self, name: &str, ty: &DataType, span: Span) -> (Value, Vec<Local>) {
        let mut locals = Vec::new();
        let mut leaves = Vec::new();
        for (path, leaf) in ty.leaves() {
            match leaf.clone() {
                DataType::Scalar(ty) => {
                    let local = self.fresh(format!("{name}{path}"), ty);
                    leaves.push(Expr::local(&local, span).into());
                    locals.push(local);
                }
                DataType::Set(member) => leaves.push(Set { member, form: Form::Listed(Vec::new()) }.into()),
                DataType::Sequence(element) => {
                    leaves.push(Sequence { element, form: sequences::Form::Empty }.into())
                }
                DataType::Record(_) | DataType::Optional(_) | DataType::Variant(_) => {
                    unreachable!("a leaf has no parts")
                }
            }
        }
        if !matches!(ty, DataType::Scalar(_)) {
            note_whole(&mut locals, name, ty.clone().into());
        }
        (Value::assembled(ty, leaves), locals)
    }

    /// Returns the value of `if … then … else …`. If the types of the branches differ, the error is at `second`.
    pub(super) fn choose(
        &mut self,
        condition: &Expr,
        [then, otherwise]: [Value; 2],
        second: Span,
        span: Span,
    ) -> Lowering<Value> {
        let then = self.adapted_value(then, &otherwise.ty());
        let otherwise = self.adapted_value(otherwise, &then.ty());
        if !then.is_none()
            && !otherwise.is_none()
            && let (Value::Scalar(then), Value::Scalar(otherwise)) = (&then, &otherwise)
        {
            then.ty.join(&otherwise.ty).ok_or_else(|| self.mismatch(otherwise, &then.ty))?;
        }
        let ty = self.joined(&then.ty(), &otherwise.ty(), second)?;
        self.choose_leaves(condition, [&then, &otherwise], &ty, span)
    }

    /// Returns a conditional value. `ty` includes both branches.
    pub(crate) fn choose_leaves(
        &mut self,
        condition: &Expr,
        [then, otherwise]: [&Value; 2],
        ty: &DataType,
        span: Span,
    ) -> Lowering<Value> {
        let then = self.aligned(then.clone(), ty, span)?;
        let otherwise = self.aligned(otherwise.clone(), ty, span)?;

        let mut leaves = Vec::new();
        for (then, otherwise, (_, ty)) in itertools::izip!(then.leaves(ty), otherwise.leaves(ty), ty.leaves())
        {
            let condition = if leaves.is_empty() { condition.clone() } else { self.copy(condition, span)? };

            leaves.push(match (then, otherwise, ty.clone()) {
                (Value::Scalar(then), Value::Scalar(otherwise), DataType::Scalar(ty)) => {
                    Expr::new(ExprKind::If(Box::new([condition, *then, *otherwise])), ty, span).into()
                }
                (Value::Sequence(then), Value::Sequence(otherwise), DataType::Sequence(element)) => {
                    Sequence {
                        element,
                        form: sequences::Form::If(condition, Box::new([then.form, otherwise.form])),
                    }
                    .into()
                }
                (Value::Set(then), Value::Set(otherwise), DataType::Set(member)) => {
                    Set { member, form: Form::If(condition, Box::new([*then, *otherwise])) }.into()
                }
                _ => unreachable!("the types are compatible"),
            });
        }
        Ok(Value::assembled(ty, leaves))
    }
}
