//! Lowers the values of types with variants: literals, `is`, the selection of a field, and equality.
//!
//! Such a value is a *tag* and the fields of all its possible variants. `model::variants` describes how it is stored.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_syntax::ast::data::{Expression, NamedValue};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::numbers::conditional;
use super::optional::{present, unused};
use super::value::{Value, compatible_field, field_values};
use crate::codes;
use crate::lower::did_you_mean;
use crate::lower::encoding::beyond::may_fault;
use crate::model::names::Global;
use crate::model::notation::{DataType, field_named};
use crate::model::variants::{self, VariantType, Variants};
use crate::model::{Expr, ExprKind, ExprOrigin, Protocol, build};

/// A value of a type with variants.
#[derive(Clone, Debug)]
pub(crate) struct Variant {
    pub(crate) declared: Arc<Variants>,
    /// The tag, whose type has the possible variants. It has all faults of the value, except those of single fields.
    pub(crate) tag: Expr,
    /// The fields of the possible variants. Each may be evaluated only after the tag, and if that variant has it.
    pub(crate) fields: Vec<(String, Value)>,
}

impl From<Variant> for Value {
    fn from(variant: Variant) -> Self {
        Value::Variant(Box::new(variant))
    }
}

impl Variant {
    /// Returns the value of one `variant` of `ty`, given its [flat](VariantType::flat) form.
    pub(crate) fn new(ty: &VariantType, variant: &variants::Variant, flat: Value, span: Span) -> Self {
        let fields = if let Value::Record(fields) = flat { fields } else { Vec::new() };
        Variant { declared: Arc::clone(&ty.declared), tag: tag(variant, span), fields }
    }

    pub(crate) fn ty(&self) -> VariantType {
        VariantType {
            declared: Arc::clone(&self.declared),
            tag: DataType::Scalar(self.tag.ty.clone()),
            fields: self.fields.iter().map(|(name, field)| (name.clone(), field.ty())).collect(),
        }
    }

    /// Returns the same value with the tag type of `ty`, which includes its variants, and with all fields of `ty`.
    pub(crate) fn widened(mut self, protocol: &Protocol, ty: &VariantType) -> Self {
        for (name, ty) in &ty.fields {
            if field_named(&self.fields, name).is_none() {
                self.fields.push((name.clone(), unused(protocol, ty, self.tag.span).decoded(ty)));
            }
        }
        self.tag.ty = ty.tag_type().clone();
        self
    }

    /// Returns the variants that the value may have in some state. A constant tag allows fewer than its type.
    pub(crate) fn cases(&self) -> impl Iterator<Item = &variants::Variant> {
        self.declared.all.iter().filter(|variant| match self.tag.kind {
            ExprKind::Constant(tag) => variant.tag == tag,
            _ => self.tag.ty.contains(variant.tag),
        })
    }

    /// Returns the [flat](VariantType::flat) form that the value has if it is this possible `variant`.
    pub(crate) fn flat(&self, variant: &variants::Variant) -> Value {
        if variant.fields.is_empty() {
            return tag(variant, self.tag.span).into();
        }
        let field = |name: &String| (name.clone(), compatible_field(&self.fields, name).clone());
        Value::Record(variant.fields.iter().map(|(name, _)| field(name)).collect())
    }
}

fn tag(variant: &variants::Variant, span: Span) -> Expr {
    Expr::constant(variant.tag, variant.tag_type(), span)
}

/// Looks up a variant of `ty`, which must be possible.
pub(crate) fn possible_variant<'t>(
    protocol: &Protocol,
    ty: &'t VariantType,
    name: &Ident,
) -> Lowering<&'t variants::Variant> {
    ty.variants().find(|variant| variant.name == name.text).ok_or_else(|| {
        let mut names = ty.variants().map(|variant| variant.name.as_str());
        let near = did_you_mean(&name.text, ty.variants().map(|variant| variant.name.as_str()));
        let help = near.unwrap_or_else(|| format!("its variants are `{}`", names.join("`, `")));
        let message =
            format!("`{}` has no variant `{}`", protocol.data_type_name(&ty.clone().into()), name.text);
        Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "unknown variant").help(help)
    })
}

/// Returns the diagnostic for `any` in the place of a value that contains a variant.
pub(crate) fn check_choice(ty: &DataType, span: Span) -> Lowering<()> {
    let has_set = ty.leaves().iter().any(|(_, leaf)| leaf.variant_members().is_some());
    if ty.variants().is_empty() && !has_set {
        return Ok(());
    }
    let error = Diagnostic::new(&codes::MISPLACED, "`any` does not apply to variants", span, "");
    Err(error.help("give a step a parameter of this type, and store that"))
}

impl Scope<'_> {
    /// Lowers `name {written}`, or a `name` without fields.
    pub(crate) fn variant_literal(
        &mut self,
        name: &Ident,
        written: &[NamedValue],
        span: Span,
    ) -> Lowering<Value> {
        let names = &self.protocol.names;
        let Some((Global::Variant(symbol, type_name), _)) = names.globals.get(&name.text) else {
            return Err(self.unknown_variant(name));
        };
        names.check_valid(type_name)?;
        let DataType::Variant(ty) = &names.types[type_name] else { unreachable!("the type has variants") };
        let variant = ty.variants().find(|variant| variant.tag == symbol.index() as i64);
        let variant = variant.expect("the type has all its variants");

        if variant.fields.is_empty() && !written.is_empty() {
            let message = format!("the variant `{}` has no fields", name.text);
            return Err(Diagnostic::new(&codes::WRONG_TYPE, message, span, "").help("remove the braces"));
        } else if written.is_empty() && !variant.fields.is_empty() {
            let fields = variant.fields.iter().map(|(field, _)| format!("{field}: …")).join(", ");
            let help =
                format!("write `{0} {{{fields}}}` for a value, or `m is {0}` to test the variant", name.text);
            let message = format!("the variant `{}` needs its fields", name.text);
            return Err(Diagnostic::new(&codes::WRONG_TYPE, message, span, "").help(help));
        }

        let mut fields = Vec::new();
        for ((name, ty), value) in variant.fields.iter().zip(field_values(&variant.fields, written, span)?) {
            fields.push((name.clone(), self.typed(value, ty)?));
        }
        Ok(Variant::new(ty, variant, Value::Record(fields), span).into())
    }

    fn unknown_variant(&self, name: &Ident) -> Diagnostic {
        let globals = self.protocol.names.globals.iter();
        let variants = globals.filter(|(_, (global, _))| matches!(global, Global::Variant(..)));
        let help = did_you_mean(&name.text, variants.map(|(name, _)| name.as_str())).unwrap_or_else(|| {
            format!(
                "declare it, as in `type Msg = {} {{…}} | …;`, or remove the name before a record",
                name.text
            )
        });
        let message = format!("unknown variant `{}`", name.text);
        Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "not declared").help(help)
    }

    /// Lowers `written is name`.
    pub(crate) fn variant_test(&mut self, written: &Expression, name: &Ident, span: Span) -> Lowering<Expr> {
        let mut conjuncts = Vec::new();
        let mut value = self.single(written)?;
        if let Value::Optional(optional) = value {
            conjuncts.push(optional.flag);
            value = optional.content;
        }

        let Value::Variant(value) = value else {
            let message =
                format!("expected a variant, found `{}`", self.protocol.data_type_name(&value.ty()));
            let error = Diagnostic::new(&codes::WRONG_TYPE, message, written.span, "");
            return Err(error.help(format!("compare other values with `== {}`", name.text)));
        };
        let whole = VariantType::whole(Arc::clone(&value.declared));
        let wanted = possible_variant(self.protocol, &whole, name)?;
        conjuncts.push(self.is_among(&value, &|variant| variant.tag == wanted.tag, span)?);

        let mut test = Expr::all(conjuncts, span);
        test.place_at(span);
        Ok(test)
    }

    /// Returns the condition that the variant of `value` passes `test`. It has the faults of the tag.
    pub(crate) fn is_among(
        &mut self,
        value: &Variant,
        test: &dyn Fn(&variants::Variant) -> bool,
        span: Span,
    ) -> Lowering<Expr> {
        let passing = value.cases().filter(|variant| test(variant)).collect_vec();
        let is_constant = passing.is_empty() || passing.len() == value.cases().count();
        if is_constant && !may_fault(self.protocol, &value.tag, &self.signed) {
            return Ok(Expr { span, ..build::truth(!passing.is_empty()) });
        }

        let mut equals = |variant| {
            self.copy(&value.tag, span)
                .map(|own| Expr::compare(own, Comparison::Equal, tag(variant, span), span))
        };
        Ok(match passing[..] {
            [] => {
                let evaluation = equals(value.cases().next().expect("a type has a variant"))?;
                Expr::all(vec![evaluation, Expr { span, ..build::truth(false) }], span)
            }
            [only] => equals(only)?,
            _ => Expr::any(passing.into_iter().map(equals).try_collect()?, span),
        })
    }

    /// Lowers `value.name`, which is at `span`. It has a fault if the variant lacks that field.
    pub(crate) fn variant_field(&mut self, value: &Variant, name: &Ident, span: Span) -> Lowering<Value> {
        let Some(field) = field_named(&value.fields, &name.text) else {
            let mut fields = value.fields.iter().map(|(field, _)| field.as_str());
            let help = match did_you_mean(&name.text, fields.clone()) {
                Some(near) => near,
                None if value.fields.is_empty() => "it has no fields".to_owned(),
                None => format!("its fields are `{}`", fields.join("`, `")),
            };
            let ty = self.protocol.data_type_name(&value.ty().into());
            let message = format!("`{ty}` has no field `{}`", name.text);
            return Err(Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "unknown field").help(help));
        };

        let has_field = self.is_among(value, &|variant| variant.has(&name.text), span)?;
        let field =
            if build::is(&has_field, true) { field.clone() } else { checked(field, &has_field, span) };
        self.charge_copy(field.measure(), span)?;
        Ok(field)
    }

    /// Returns the conjuncts of the condition that two values of one declaration are equal.
    pub(crate) fn equal_variants(
        &mut self,
        left: &Variant,
        right: &Variant,
        span: Span,
    ) -> Lowering<Vec<Expr>> {
        let tags = match (&left.tag.kind, &right.tag.kind) {
            (ExprKind::Constant(left), ExprKind::Constant(right)) => {
                Expr { span, ..build::truth(left == right) }
            }
            _ => Expr::compare(
                self.copy(&left.tag, span)?,
                Comparison::Equal,
                self.copy(&right.tag, span)?,
                span,
            ),
        };

        // After that test, both have one of these variants.
        let common = left.cases().filter(|variant| right.cases().contains(variant)).collect_vec();
        let mut conjuncts = vec![tags];
        for (name, field) in &left.fields {
            let count = common.iter().filter(|variant| variant.has(name)).count();
            if count == 0 {
                continue;
            }

            let are_equal = self.equal(field, compatible_field(&right.fields, name), span)?;
            if count == common.len() {
                conjuncts.push(are_equal);
            } else {
                let lacks_field = self.is_among(left, &|variant| !variant.has(name), span)?;
                conjuncts.push(Expr::any(vec![lacks_field, are_equal], span));
            }
        }
        Ok(conjuncts)
    }

    /// Like [`Scope::evaluations`], for a variant.
    pub(crate) fn variant_evaluations(&mut self, value: &Variant, span: Span) -> Lowering<Vec<Expr>> {
        let mut all = self.evaluations(&value.tag.clone().into(), span)?;
        for (name, field) in &value.fields {
            let evaluations = self.evaluations(field, span)?;
            if !evaluations.is_empty() {
                let lacks_field = self.is_among(value, &|variant| !variant.has(name), span)?;
                all.push(Expr::any(vec![lacks_field, Expr::all(evaluations, span)], span));
            }
        }
        Ok(all)
    }

    /// Rejects a value of the type `found` where only the variants of the compatible type `expected` are allowed.
    pub(crate) fn check_variants(&self, expected: &DataType, found: &DataType, span: Span) -> Lowering<()> {
        let (DataType::Variant(allowed), DataType::Variant(given)) = (expected.content(), found.content())
        else {
            return Ok(());
        };
        if allowed.tag_type().includes(given.tag_type()) {
            return Ok(());
        }

        let [expected, found] = [expected, found].map(|ty| self.protocol.data_type_name(ty));
        let help = format!("declare the value with the type `{expected}`, or build one from its fields");
        Err(Diagnostic::new(&codes::WRONG_TYPE, format!("expected `{expected}`, found `{found}`"), span, "")
            .help(help))
    }
}

/// Returns a `field` with a fault at `span` unless `has_field` holds. Unlike a flag, that test does not imply that a
/// reference in the field is set, so [`Value::provided`] does not apply.
fn checked(field: &Value, has_field: &Expr, span: Span) -> Value {
    let ty = field.ty();
    let mut leaves = Vec::new();
    for leaf in field.leaves(&ty) {
        let Value::Scalar(scalar) = leaf else { unreachable!("a field of a variant has only scalars") };
        let test = Expr { origin: ExprOrigin::FieldOfVariant, ..present(has_field, span) };
        let checked = conditional(test, Expr::clone(&scalar), *scalar);
        leaves.push(Expr { span, ..checked }.into());
    }
    Value::assembled(&ty, leaves)
}
