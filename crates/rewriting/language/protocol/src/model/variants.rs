//! The types with variants, and the variables that they are lowered to.
//!
//! A value has two layouts. A variable stores a *tag*, followed by the fields of all variants. A field that the stored
//! variant lacks has its [unused value](Protocol::unused_value). A member of a set or an argument of a step has a known
//! variant instead, and is [`Flat`]: a set is one array for each variant, and a step is one action for each.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;

use super::notation::{DataType, field_named};
use super::{Domain, Protocol, Type, VariableId};

/// The declaration of a type with variants.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Variants {
    pub(crate) name: String,
    /// The variants, in source order. Their tags ascend.
    pub(crate) all: Vec<Variant>,
}

/// One variant of a declaration.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Variant {
    pub(crate) name: String,
    /// The symbol of its name.
    pub(crate) tag: i64,
    /// Its fields, which contain only scalars without `none`.
    pub(crate) fields: Vec<(String, DataType)>,
}

/// The values of some variants of one declaration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct VariantType {
    pub(crate) declared: Arc<Variants>,
    /// The enumeration of the possible tags.
    pub(crate) tag: DataType,
    /// The fields of the possible variants, with one entry for each name. Those of a computed value may have wider types
    /// than in the declaration.
    pub(crate) fields: Vec<(String, DataType)>,
}

/// The type of a member of a set, or of an argument of a step, as it is lowered. It has no tag.
#[derive(Clone, Debug)]
pub(crate) struct Flat {
    /// The name of the variant, if `ty` is the record of its fields. A variant without fields is an enumeration with
    /// one value instead.
    pub(crate) variant: Option<String>,
    pub(crate) ty: DataType,
}

/// The arrays that store a set of variants.
#[derive(Clone, Debug)]
pub(crate) struct VariantSet {
    pub(crate) member: VariantType,
    /// One array for each possible variant, in their order.
    pub(crate) parts: Vec<VariableId>,
}

impl Variant {
    /// Whether the variant has a field with this name.
    pub(crate) fn has(&self, field: &str) -> bool {
        field_named(&self.fields, field).is_some()
    }

    /// Returns the type whose only value is the tag.
    pub(crate) fn tag_type(&self) -> Type {
        Domain::Enumeration([self.tag].into()).into()
    }
}

impl From<DataType> for Flat {
    fn from(ty: DataType) -> Self {
        Flat { variant: None, ty }
    }
}

impl From<VariantType> for DataType {
    fn from(ty: VariantType) -> Self {
        DataType::Variant(Box::new(ty))
    }
}

impl VariantType {
    /// Returns the type of all values of a declaration.
    pub(crate) fn whole(declared: Arc<Variants>) -> Self {
        let tags = declared.all.iter().map(|variant| variant.tag).collect();
        let fields = declared.all.iter().flat_map(|variant| &variant.fields).unique_by(|(name, _)| name);
        let fields = fields.cloned().collect();
        VariantType { declared, tag: DataType::Scalar(Domain::Enumeration(tags).into()), fields }
    }

    /// Returns the type of the tag.
    pub(crate) fn tag_type(&self) -> &Type {
        self.tag.scalars()[0]
    }

    /// Returns the possible variants, in source order.
    pub(crate) fn variants(&self) -> impl Iterator<Item = &Variant> {
        self.declared.all.iter().filter(|variant| self.tag_type().contains(variant.tag))
    }

    /// Returns the only possible variant, unless there are several.
    pub(crate) fn only_variant(&self) -> Option<&Variant> {
        self.variants().exactly_one().ok()
    }

    /// Returns the type of those values that have a possible `variant`.
    pub(crate) fn restricted(&self, variant: &Variant) -> VariantType {
        let fields = variant.fields.iter().map(|(name, _)| (name.clone(), self.field(name).clone()));
        VariantType {
            declared: Arc::clone(&self.declared),
            tag: DataType::Scalar(variant.tag_type()),
            fields: fields.collect(),
        }
    }

    /// Returns the type of a field of a possible variant.
    pub(crate) fn field(&self, name: &str) -> &DataType {
        field_named(&self.fields, name).expect("a possible variant has the field")
    }

    /// Returns the layout of a possible `variant` without a tag.
    pub(crate) fn flat(&self, variant: &Variant) -> Flat {
        if variant.fields.is_empty() {
            return DataType::Scalar(variant.tag_type()).into();
        }
        Flat { variant: Some(variant.name.clone()), ty: DataType::Record(self.restricted(variant).fields) }
    }

    /// Returns the least type that includes both, if they have the same declaration.
    pub(crate) fn join(&self, other: &VariantType) -> Option<VariantType> {
        if self.declared.name != other.declared.name {
            return None;
        }

        let mut joined = VariantType { tag: self.tag.join(&other.tag)?, ..self.clone() };
        for (name, ty) in &other.fields {
            match joined.fields.iter_mut().find(|(known, _)| known == name) {
                Some((_, known)) => *known = known.join(ty)?,
                None => joined.fields.push((name.clone(), ty.clone())),
            }
        }
        Some(joined)
    }
}

impl Protocol {
    /// Returns the tag of the stored variant whose fields include `variable`.
    pub fn enclosing_tag(&self, variable: VariableId) -> Option<VariableId> {
        let (tag, ty) = self.names.notation.variants.range(..variable).next_back()?;
        (variable.index() < tag.index() + ty.leaves().len()).then_some(*tag)
    }

    /// Whether `variable` is the tag of a stored variant.
    pub fn is_tag(&self, variable: VariableId) -> bool {
        self.names.notation.variants.contains_key(&variable)
    }

    /// Returns the variants that have the field which `variable` stores, unless all possible ones do.
    pub(crate) fn variants_with(&self, variable: VariableId) -> Option<Vec<&Variant>> {
        let tag = self.enclosing_tag(variable)?;
        let stored = &self.names.notation.variants[&tag];
        let DataType::Variant(ty) = stored else { unreachable!("a tag belongs to a variant") };

        let (path, _) = stored.leaves().swap_remove(variable.index() - tag.index());
        let field = path.split('.').nth(1).expect("only the tag has an empty path");
        let having = ty.variants().filter(|variant| variant.has(field)).collect_vec();
        (having.len() < ty.variants().count()).then_some(having)
    }

    /// Whether the variant with this `name` has the field that `variable` stores.
    pub fn variant_has(&self, name: &str, variable: VariableId) -> bool {
        self.variants_with(variable).is_none_or(|having| having.iter().any(|variant| variant.name == name))
    }

    /// Returns the set of variants of which `variable` is a part.
    pub(crate) fn variant_set(&self, variable: VariableId) -> Option<&VariantSet> {
        self.names.notation.variant_sets.iter().find(|set| set.parts.contains(&variable))
    }

    /// Returns the arrays that store the same set as `variable`, with itself. Only a set of variants has several.
    pub fn set_parts(&self, variable: VariableId) -> Vec<VariableId> {
        self.variant_set(variable).map_or(vec![variable], |set| set.parts.clone())
    }
}
