//! The types of records and sets, and the variables that they are lowered to.
//!
//! A record is lowered to one variable or local name for each field. A set is lowered to a Boolean array with one
//! further index for each field of its members. A sequence is lowered to its length, and one array for each field.
//! An optional number, Boolean, enumeration or record is lowered to a Boolean flag, followed by its content.
//! [Variants](super::variants) have their own module.

use std::collections::BTreeMap;
use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use rustc_hash::FxHashMap;

use super::variants::{Flat, VariantSet, VariantType};
use super::{ActionId, Domain, FLAG, Local, NONE, Protocol, Type, VariableId};

/// A type before records and sets are lowered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum DataType {
    Scalar(Type),
    /// The fields, whose names are distinct.
    Record(Vec<(String, DataType)>),
    /// The type of the members, which contain no set; `None` for the literal `{}`.
    Set(Option<Box<DataType>>),
    /// The type of the elements, which contain only scalars; `None` for the literal `[]`.
    Sequence(Option<Box<DataType>>),
    /// The type of the content, which is a record, a variant, or a scalar without a `none` of its own.
    Optional(Box<DataType>),
    Variant(Box<VariantType>),
}

/// The type of the flag of an optional value.
static FLAG_TYPE: DataType = DataType::Scalar(Type::BOOL);

/// A written parameter of an action. It becomes one lowered parameter for each leaf of `flat`.
#[derive(Clone, Debug)]
pub(crate) struct Parameter {
    pub(crate) name: String,
    pub(crate) declared: DataType,
    /// Its type in this case of the action.
    pub(crate) flat: Flat,
}

/// A written name for a record or a variant, which is lowered to one [`Local`] for each leaf.
#[derive(Debug)]
pub struct Whole {
    pub(crate) name: String,
    pub(crate) flat: Flat,
}

/// The origin of the variables and the parameters of a protocol. It does not affect their meaning.
#[derive(Clone, Debug, Default)]
pub(crate) struct Notation {
    /// The variables that are fields of records, or sets.
    pub(crate) parts: FxHashMap<VariableId, Part>,
    /// The sequences, by the variables that store their lengths.
    pub(crate) sequences: BTreeMap<VariableId, Elements>,
    /// The optional types that are not part of another, by their flags. The variables of a content follow its flag.
    pub(crate) optionals: BTreeMap<VariableId, DataType>,
    /// The types of the stored variants, by their tags. The variables of the fields follow their tag.
    pub(crate) variants: BTreeMap<VariableId, DataType>,
    pub(crate) variant_sets: Vec<VariantSet>,
    /// The parameters of each action as written, including `self`.
    pub(crate) parameters: FxHashMap<ActionId, Vec<Parameter>>,
    /// For each action that `each` has divided, the value that each of its parameters has, if it has only one.
    pub(crate) arguments: FxHashMap<ActionId, Vec<Option<i64>>>,
}

/// The elements of a stored sequence.
#[derive(Clone, Debug)]
pub(crate) struct Elements {
    /// Their declared type.
    pub(crate) ty: DataType,
    /// One array for each leaf of that type.
    pub(crate) cells: Vec<VariableId>,
}

/// The part of a declared variable that a lowered variable stores.
#[derive(Clone, Debug)]
pub(crate) struct Part {
    /// The declared name.
    pub(crate) name: String,
    /// The number of declared indices.
    pub(crate) dimensions: usize,
    /// The fields that select the part, as in `.last.term`. In a set of several variants, the last is the variant.
    pub(crate) path: String,
    /// The type of the members, if the part is a set.
    pub(crate) member: Option<Flat>,
}

/// Records that `locals` are the leaves of the written `name`, if each leaf has one.
pub(crate) fn note_whole(locals: &mut [Local], name: &str, flat: Flat) {
    if locals.len() == flat.ty.leaves().len()
        && let Some(first) = locals.first_mut()
    {
        first.whole = Some(Arc::new(Whole { name: name.to_owned(), flat }));
    }
}

/// Looks up a field of a record.
pub(crate) fn field_named<'a, T>(fields: &'a [(String, T)], name: &str) -> Option<&'a T> {
    fields.iter().find(|(known, _)| known == name).map(|(_, field)| field)
}

impl DataType {
    /// Returns the component type, if the values are references.
    pub(crate) fn component(&self) -> Option<TypeId> {
        if let DataType::Scalar(ty) = self { ty.component() } else { None }
    }

    /// Returns the type without its flag, if it has one.
    pub(crate) fn content(&self) -> &DataType {
        if let DataType::Optional(content) = self { content } else { self }
    }

    /// Returns the outermost parts that have a flag, each with the position of that flag among the leaves.
    pub(crate) fn optionals(&self) -> Vec<(usize, &DataType)> {
        self.outermost(&|part| matches!(part, DataType::Optional(_)))
    }

    /// Returns the parts that are variants, each with the position of its tag among the leaves.
    pub(crate) fn variants(&self) -> Vec<(usize, &DataType)> {
        self.outermost(&|part| matches!(part, DataType::Variant(_)))
    }

    /// Returns the outermost parts that pass `test`, each with the position of its first leaf.
    fn outermost(&self, test: &dyn Fn(&DataType) -> bool) -> Vec<(usize, &DataType)> {
        if test(self) {
            return vec![(0, self)];
        }

        let mut found = Vec::new();
        let mut offset = 0;
        for (_, part) in self.parts() {
            found.extend(part.outermost(test).into_iter().map(|(position, ty)| (offset + position, ty)));
            offset += part.leaves().len();
        }
        found
    }

    /// Returns the direct parts, each with its path. A leaf has none.
    fn parts(&self) -> Vec<(String, &DataType)> {
        let (mut parts, fields) = match self {
            DataType::Scalar(_) | DataType::Set(_) | DataType::Sequence(_) => return Vec::new(),
            DataType::Optional(content) => {
                return vec![(FLAG.to_owned(), &FLAG_TYPE), (String::new(), content)];
            }
            DataType::Record(fields) => (Vec::new(), fields),
            DataType::Variant(ty) => (vec![(String::new(), &ty.tag)], &ty.fields),
        };
        parts.extend(fields.iter().map(|(name, field)| (format!(".{name}"), field)));
        parts
    }

    /// Returns the type of the members, if this is a set of variants.
    pub(crate) fn variant_members(&self) -> Option<&VariantType> {
        let DataType::Set(Some(member)) = self else { return None };
        if let DataType::Variant(ty) = &**member { Some(ty) } else { None }
    }

    /// Whether some leaf is a flag.
    pub(crate) fn has_flag(&self) -> bool {
        !self.optionals().is_empty()
    }

    /// Returns the scalars, flags, tags, sets and sequences, each with its path, in the order of declaration.
    pub(crate) fn leaves(&self) -> Vec<(String, &DataType)> {
        let parts = self.parts();
        if parts.is_empty() {
            return vec![(String::new(), self)];
        }

        let mut leaves = Vec::new();
        for (prefix, part) in parts {
            leaves.extend(part.leaves().into_iter().map(|(path, leaf)| (format!("{prefix}{path}"), leaf)));
        }
        leaves
    }

    /// Returns the types of the leaves that are neither sets nor sequences.
    pub(crate) fn scalars(&self) -> Vec<&Type> {
        match self {
            DataType::Scalar(ty) => vec![ty],
            DataType::Optional(content) => [FLAG_TYPE.scalars(), content.scalars()].concat(),
            DataType::Record(fields) => fields.iter().flat_map(|(_, field)| field.scalars()).collect(),
            DataType::Variant(_) => self.parts().into_iter().flat_map(|(_, part)| part.scalars()).collect(),
            DataType::Set(_) | DataType::Sequence(_) => Vec::new(),
        }
    }

    /// Returns the number of nodes.
    pub(crate) fn size(&self) -> usize {
        match self {
            DataType::Scalar(_) | DataType::Set(None) | DataType::Sequence(None) => 1,
            DataType::Record(fields) => 1 + fields.iter().map(|(_, field)| field.size()).sum::<usize>(),
            DataType::Set(Some(member)) | DataType::Sequence(Some(member)) => 1 + member.size(),
            DataType::Optional(content) => 1 + content.size(),
            DataType::Variant(ty) => 1 + ty.fields.iter().map(|(_, field)| field.size()).sum::<usize>(),
        }
    }

    /// Returns the least type that includes both, with its fields in the order of `self`, if they are compatible.
    pub(crate) fn join(&self, other: &DataType) -> Option<DataType> {
        match (self, other) {
            (DataType::Scalar(left), DataType::Scalar(right)) if let Some(ty) = left.join(right) => {
                Some(DataType::Scalar(ty))
            }
            (DataType::Scalar(none), known) | (known, DataType::Scalar(none))
                if none.domain == Domain::Empty =>
            {
                let is_collection = matches!(known, DataType::Set(_) | DataType::Sequence(_));
                (!is_collection).then(|| DataType::Optional(Box::new(known.content().clone())))
            }
            (DataType::Optional(_), _) | (_, DataType::Optional(_)) => {
                Some(DataType::Optional(Box::new(self.content().join(other.content())?)))
            }
            (DataType::Record(left), DataType::Record(right)) if left.len() == right.len() => {
                let fields = left
                    .iter()
                    .map(|(name, field)| Some((name.clone(), field.join(field_named(right, name)?)?)));
                fields.collect::<Option<_>>().map(DataType::Record)
            }
            (DataType::Variant(left), DataType::Variant(right)) => left.join(right).map(DataType::from),
            (DataType::Set(Some(left)), DataType::Set(Some(right))) => {
                Some(DataType::Set(Some(Box::new(left.join(right)?))))
            }
            (DataType::Set(None), set @ DataType::Set(_)) | (set @ DataType::Set(_), DataType::Set(None)) => {
                Some(set.clone())
            }
            (DataType::Sequence(Some(left)), DataType::Sequence(Some(right))) => {
                Some(DataType::Sequence(Some(Box::new(left.join(right)?))))
            }
            (DataType::Sequence(None), known @ DataType::Sequence(_))
            | (known @ DataType::Sequence(_), DataType::Sequence(None)) => Some(known.clone()),
            _ => None,
        }
    }
}

impl Protocol {
    /// Returns the value of a scalar of type `ty` in an unused cell of a sequence, or in an absent optional value.
    pub fn unused_value(&self, ty: &Type) -> i64 {
        match &ty.domain {
            _ if self.is_unbounded_number(ty) => 0,
            Domain::Bool => 0,
            Domain::Range { low, .. } => *low,
            Domain::Enumeration(values) => values[0],
            Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => NONE,
        }
    }

    /// Returns the flag of the outermost optional value whose content includes `variable`.
    pub fn enclosing_flag(&self, variable: VariableId) -> Option<VariableId> {
        let (flag, ty) = self.names.notation.optionals.range(..variable).next_back()?;
        (variable.index() < flag.index() + ty.leaves().len()).then_some(*flag)
    }

    /// Returns the flag or the tag of the outermost optional value or variant that includes `variable`. The variable is
    /// not always in use, and does not have an entry of its own in a trace.
    pub fn enclosing_value(&self, variable: VariableId) -> Option<VariableId> {
        self.enclosing_flag(variable).or_else(|| self.enclosing_tag(variable))
    }

    /// Whether `variable` is a field of an optional record or of a variant that is `none` only while it is unused.
    pub fn is_required_field(&self, variable: VariableId) -> bool {
        let Some(first) = self.enclosing_value(variable) else { return false };
        let leaves = self.composite_type(first).expect("a flag or a tag has a type").leaves();
        matches!(leaves[variable.index() - first.index()], (_, DataType::Scalar(ty)) if !ty.is_optional)
    }

    /// Returns the type of the variant or of the outermost optional value whose tag or flag is `variable`.
    pub(crate) fn composite_type(&self, variable: VariableId) -> Option<&DataType> {
        let Notation { optionals, variants, .. } = &self.names.notation;
        optionals.get(&variable).or_else(|| variants.get(&variable))
    }

    /// Returns the path of each field of a member, such as `.src`, if `variable` stores a set. These fields are its last indices.
    pub fn member_fields(&self, variable: VariableId) -> Option<Vec<String>> {
        let member = self.names.notation.parts.get(&variable)?.member.as_ref()?;
        Some(member.ty.leaves().into_iter().map(|(path, _)| path).collect())
    }

    /// Whether `variable` stores a set.
    pub fn is_set(&self, variable: VariableId) -> bool {
        self.names.notation.parts.get(&variable).is_some_and(|part| part.member.is_some())
    }

    /// Returns the number of indices of `variable` that do not describe a member of a set.
    pub fn dimensions(&self, variable: VariableId) -> usize {
        self.names
            .notation
            .parts
            .get(&variable)
            .map_or(self.variables[variable].indices.len(), |part| part.dimensions)
    }
}
