//! Converts between a value as the user sees it, and the [leaves](DataType::leaves) to which its type is lowered.
//!
//! The optional record `{id: 2}` has the leaves `true` and `2`. For `none`, the flag is `false`, and the other leaf is unused.

use itertools::Itertools;
use paramcheck_text::value::{Field, Value};

use super::notation::{DataType, field_named};
use super::variants::{Flat, VariantType};
use super::{Domain, Type};

/// The leaves of a value. An unused one is `None`.
pub(crate) type Leaves = Vec<Option<Value>>;

impl Flat {
    /// Like [`DataType::value`], with the name of the variant.
    pub(crate) fn value(&self, leaves: &mut dyn Iterator<Item = Value>) -> Value {
        match (&self.variant, self.ty.value(leaves)) {
            (Some(variant), Value::Record(fields)) => Value::Variant(variant.clone(), fields),
            (_, value) => value,
        }
    }

    /// The inverse of [`Flat::value`].
    pub(crate) fn leaves_of(&self, given: &Value) -> Option<Leaves> {
        let Some(variant) = &self.variant else { return self.ty.leaves_of(given) };
        let (name, fields) = given.as_variant()?;
        if name == variant { self.ty.leaves_of(&Value::Record(fields)) } else { None }
    }
}

impl VariantType {
    /// Like [`DataType::value`]. If the tag is no variant, as in a picture with open values, it is the whole value.
    fn value(&self, leaves: &mut dyn Iterator<Item = Value>) -> Value {
        let tag = leaves.next().expect("every leaf has a value");
        let fields = self.fields.iter().map(|(name, ty)| (name.clone(), ty.value(leaves))).collect_vec();
        let Some(variant) = self.variants().find(|variant| tag.prints_as(&variant.name)) else { return tag };

        let field = |name: &String| {
            Field::new(name, field_named(&fields, name).expect("the type has the field").clone())
        };
        Value::Variant(variant.name.clone(), variant.fields.iter().map(|(name, _)| field(name)).collect())
    }

    /// The inverse of [`VariantType::value`].
    fn leaves_of(&self, given: &Value) -> Option<Leaves> {
        let (tag, fields) = given.as_variant()?;
        let variant = self.variants().find(|variant| variant.name == tag)?;
        if fields.len() != variant.fields.len() {
            return None;
        }

        let mut leaves = vec![Some(Value::Text(tag.to_owned()))];
        for (name, ty) in &self.fields {
            if variant.has(name) {
                leaves.extend(ty.leaves_of(Field::find(&fields, name)?)?);
            } else {
                leaves.extend(vec![None; ty.leaves().len()]);
            }
        }
        Some(leaves)
    }
}

impl DataType {
    /// Builds a value, taking each leaf from `leaves`.
    pub(crate) fn value(&self, leaves: &mut dyn Iterator<Item = Value>) -> Value {
        self.complete_value(leaves, &mut true)
    }

    /// Like [`DataType::value`], and clears `is_complete` if a required reference is `none`.
    fn complete_value(&self, leaves: &mut dyn Iterator<Item = Value>, is_complete: &mut bool) -> Value {
        if let DataType::Record(fields) = self {
            let fields =
                fields.iter().map(|(name, ty)| Field::new(name, ty.complete_value(leaves, is_complete)));
            return Value::Record(fields.collect());
        } else if let DataType::Variant(ty) = self {
            return ty.value(leaves);
        }

        // The variable of a leaf may be optional only so that it can be unused.
        let first = match leaves.next().expect("every leaf has a value") {
            Value::Optional(Some(content)) => *content,
            other => other,
        };
        match self {
            DataType::Optional(content) => {
                let mut is_present = !first.prints_as("false");
                let value = content.complete_value(leaves, &mut is_present);
                if is_present { value.some() } else { Value::NONE }
            }
            DataType::Scalar(Type { is_optional: true, .. }) if !first.prints_as("none") => first.some(),
            DataType::Scalar(Type { domain: Domain::Component(_) | Domain::Sort(_), is_optional: false }) => {
                *is_complete &= !first.prints_as("none");
                first
            }
            _ => first,
        }
    }

    /// The inverse of [`DataType::value`], for a value from a file. Returns `None` if that has another structure.
    pub(crate) fn leaves_of(&self, given: &Value) -> Option<Leaves> {
        match self {
            DataType::Optional(content) => match given.as_present() {
                Some(present) => Some([vec![Some(Value::Bool(true))], content.leaves_of(present)?].concat()),
                None => Some(vec![None; self.leaves().len()]),
            },
            DataType::Record(declared) => {
                let fields = given.as_record()?;
                let mut leaves = Vec::new();
                for (name, ty) in declared {
                    leaves.extend(ty.leaves_of(Field::find(&fields, name)?)?);
                }
                (fields.len() == declared.len()).then_some(leaves)
            }
            DataType::Variant(ty) => ty.leaves_of(given),
            DataType::Scalar(_) | DataType::Set(_) | DataType::Sequence(_) => Some(vec![Some(given.clone())]),
        }
    }
}
