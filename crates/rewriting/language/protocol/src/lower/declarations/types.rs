//! Resolves written types, and checks that they suit their uses.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_syntax::ast::data::{self, Fields};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::{defined_twice, symbol};
use crate::codes;
use crate::lower::did_you_mean;
use crate::lower::values::expression::{Lowering, too_large};
use crate::lower::values::variants::possible_variant;
use crate::model::names::{Global, Names};
use crate::model::notation::{DataType, field_named};
use crate::model::value_sorts::{INT, NAT};
use crate::model::variants::{Variant, VariantType, Variants};
use crate::model::{Domain, FLAG, Protocol, Type};

/// The maximum number of values that one variable stores, counting each index of a component type as one value.
const MAX_ELEMENTS: u64 = 1 << 16;

/// The maximum number of indices of a variable, including the fields of a set's members.
const MAX_DIMENSIONS: usize = 16;

/// The maximum number of fields of a record, including nested ones.
pub(crate) const MAX_FIELDS: usize = 64;

/// The maximum number of variants of a type.
const MAX_VARIANTS: usize = 64;

const ONE_ENTRY: &str = "use one message or one step for each entry, with its position as a field";

/// Resolves a written type.
pub(crate) fn resolve(protocol: &Protocol, written: &data::Type) -> Lowering<DataType> {
    let Names { types, constants, .. } = &protocol.names;
    if let data::Type::Range(bounds) = written {
        bounds.iter().try_for_each(super::counters::check_fixed)?;
    }

    match written {
        data::Type::Named(name) => match types.get(&name.text) {
            Some(ty) => Ok(ty.clone()),
            None if let Err(error) = protocol.names.check_valid(&name.text) => Err(error),
            None if name.text == "bool" => Ok(DataType::Scalar(Type::BOOL)),
            None => {
                let help = match name.text.to_lowercase().as_str() {
                    _ if name.text == NAT || name.text == INT => {
                        Some("nothing has this type; use the type of a variable".to_owned())
                    }
                    _ if let Some((Global::Variant(_, ty), _)) = protocol.names.globals.get(&name.text) => {
                        Some(format!("the type of this variant is `{ty}.{}`", name.text))
                    }
                    "int" | "integer" | "nat" | "byte" => {
                        Some("use `nat`, `int`, or a range such as `-3..3`".to_owned())
                    }
                    _ => did_you_mean(&name.text, types.keys().map(String::as_str).chain(["bool"])),
                };
                let help = help.unwrap_or_else(|| format!("declare it, as in `type {} = 0..3;`", name.text));
                Err(Diagnostic::new(
                    &codes::UNKNOWN_NAME,
                    format!("unknown type `{}`", name.text),
                    name.span,
                    "",
                )
                .help(help))
            }
        },

        data::Type::Variant(name, variant) => match resolve(protocol, &data::Type::Named(name.clone()))? {
            DataType::Variant(ty) => Ok(ty.restricted(possible_variant(protocol, &ty, variant)?).into()),
            _ => {
                let message = format!("the type `{}` has no variants", name.text);
                let error = Diagnostic::new(&codes::WRONG_TYPE, message, written.span(), "");
                Err(error.help(format!("remove `.{}`", variant.text)))
            }
        },

        data::Type::Set(member) => {
            let ty = resolve(protocol, member)?;
            check_finite(protocol, &ty, "the members of a set", member.span())?;
            Ok(DataType::Set(Some(Box::new(ty))))
        }
        data::Type::Sequence(element) => {
            nat(protocol, element.span())?;
            let ty = resolve(protocol, element)?;
            check_element(protocol, &ty, element.span())?;
            Ok(DataType::Sequence(Some(Box::new(ty))))
        }
        data::Type::Optional(content) => optional(protocol, resolve(protocol, content)?, content.span()),
        data::Type::Members(_) | data::Type::Below(..) => unreachable!("only a binder has such a domain"),

        data::Type::Range(bounds) => match (constants.value(&bounds[0])?, constants.value(&bounds[1])?) {
            (low, high) if low <= high => Ok(DataType::Scalar(Type::range(low, high))),
            (low, high) => Err(Diagnostic::new(
                &codes::NEVER_IN_RANGE,
                format!("the range {low}..{high} is empty"),
                written.span(),
                "",
            )
            .help("write the smaller bound first; both bounds are included")),
        },
        data::Type::Enumeration(names) => {
            let values: Vec<i64> = names.iter().map(|name| symbol(protocol, name)).try_collect()?;
            Ok(DataType::Scalar(Domain::Enumeration(values.into_iter().sorted().dedup().collect()).into()))
        }
    }
}

/// Returns the type of lengths and positions, for a sequence at `span`.
pub(crate) fn nat(protocol: &Protocol, span: Span) -> Lowering<Type> {
    let help = match protocol.names.types.get(NAT) {
        Some(DataType::Scalar(ty)) if protocol.natural(ty).is_some() => return Ok(ty.clone()),
        Some(_) => "rename the type `nat` that the model declares",
        None => "declare a variable, as in `var log: seq of Entry = [];`",
    };
    Err(Diagnostic::new(&codes::WRONG_TYPE, "a sequence needs the built-in type `nat`", span, "").help(help))
}

/// Checks that the elements of a sequence can have the type `ty`.
pub(crate) fn check_element(protocol: &Protocol, ty: &DataType, span: Span) -> Lowering<()> {
    let Some((path, leaf)) = ty.leaves().into_iter().find(|(_, leaf)| !matches!(leaf, DataType::Scalar(_)))
    else {
        return Ok(());
    };
    let message = format!("an element of a sequence cannot contain `{}`", protocol.data_type_name(leaf));
    Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, field_label(&path)).help(ONE_ENTRY))
}

/// Returns the diagnostic that `what` needs elements of a value sort that a state does not store.
pub(crate) fn unbounded_range(protocol: &Protocol, ty: &Type, what: &str, span: Span) -> Diagnostic {
    let message = format!("{what} cannot range over the infinite type `{}`", protocol.type_name(ty));
    let bound = if protocol.natural(ty).is_some() { "a stored bound as in `i < e`, " } else { "" };
    let help = format!(
        "use {bound}a set variable or a step's parameter; only an invariant can require something of all values"
    );
    Diagnostic::new(&codes::INFINITE_TYPE, message, span, "").help(help)
}

/// Adds `none` to the type at `span`.
fn optional(protocol: &Protocol, ty: DataType, span: Span) -> Lowering<DataType> {
    let help = match &ty {
        DataType::Scalar(ty) if protocol.has_own_none(ty) => {
            return Ok(DataType::Scalar(Type { is_optional: true, ..ty.clone() }));
        }
        DataType::Scalar(Type { domain: Domain::Enumeration(values), .. })
            if values.iter().any(|value| protocol.symbol(*value) == "none") =>
        {
            "remove the `?`, since the type already has a value `none`"
        }
        // In `if c then none else a`, nothing would show which `none` is meant.
        DataType::Scalar(Type { domain: Domain::Enumeration(_), .. })
            if protocol.symbols.iter().any(|symbol| symbol == "none") =>
        {
            "a state or a value of another enumeration is called `none`; rename that"
        }
        DataType::Scalar(_) | DataType::Record(_) | DataType::Optional(_) | DataType::Variant(_) => {
            return Ok(DataType::Optional(Box::new(ty.content().clone())));
        }
        DataType::Sequence(_) => "remove the `?`, and use the empty sequence `[]`",
        DataType::Set(_) => "remove the `?`, and use the empty set `{}`",
    };
    let message = format!("the type `{}` cannot be optional", protocol.data_type_name(&ty));
    Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help))
}

/// Resolves the record type whose name is at `span`.
pub(crate) fn resolve_record(protocol: &Protocol, groups: &[Fields], span: Span) -> Lowering<DataType> {
    check_size(DataType::Record(resolve_fields(protocol, groups)?), span)
}

fn resolve_fields(protocol: &Protocol, groups: &[Fields]) -> Lowering<Vec<(String, DataType)>> {
    check_fields(&groups.iter().flat_map(|fields| &fields.names).collect_vec())?;
    let mut record = Vec::new();
    for fields in groups {
        let ty = resolve(protocol, &fields.domain)?;
        record.extend(fields.names.iter().map(|name| (name.text.clone(), ty.clone())));
    }
    Ok(record)
}

fn check_size(ty: DataType, span: Span) -> Lowering<DataType> {
    if ty.size() > MAX_FIELDS + 1 { Err(too_many_fields(span)) } else { Ok(ty) }
}

/// Resolves the type `name`, whose variants have been declared as global names.
pub(crate) fn resolve_variants(
    protocol: &Protocol,
    name: &Ident,
    written: &[data::Variant],
) -> Lowering<DataType> {
    if let Some(excess) = written.get(MAX_VARIANTS) {
        return Err(too_large(format!("the type has more than {MAX_VARIANTS} variants"), excess.name.span));
    }

    let mut all: Vec<Variant> = Vec::new();
    for variant in written {
        let fields = resolve_fields(protocol, &variant.fields)?;
        let names = variant.fields.iter().flat_map(|group| &group.names);
        for (field, (_, ty)) in names.zip_eq(&fields) {
            check_variant_field(protocol, field, ty, &all)?;
        }

        let (Global::Variant(symbol, _), _) = &protocol.names.globals[&variant.name.text] else {
            unreachable!("each name has been declared once")
        };
        all.push(Variant { name: variant.name.text.clone(), tag: symbol.index() as i64, fields });
    }

    let declared = Arc::new(Variants { name: name.text.clone(), all });
    check_size(VariantType::whole(declared).into(), name.span)
}

/// Checks that a field of a variant can have the type `ty`, given the `earlier` variants.
fn check_variant_field(
    protocol: &Protocol,
    field: &Ident,
    ty: &DataType,
    earlier: &[Variant],
) -> Lowering<()> {
    let is_plain = |(_, leaf): &(_, &DataType)| matches!(leaf, DataType::Scalar(ty) if !ty.is_optional);
    if !ty.leaves().iter().all(is_plain) || ty.has_flag() || !ty.variants().is_empty() {
        let message = format!("a field of a variant cannot have the type `{}`", protocol.data_type_name(ty));
        let help = "a field holds single values; for `none` or an inner variant, add variants to this type, and for a set \
            or a sequence, use one message for each element";
        return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, field.span, "").help(help));
    }

    for variant in earlier {
        if let Some(first) = field_named(&variant.fields, &field.text)
            && first != ty
        {
            let first = protocol.data_type_name(first);
            let message = format!("the field `{}` has the type `{first}` in `{}`", field.text, variant.name);
            let error = Diagnostic::new(&codes::WRONG_TYPE, message, field.span, "another type here");
            return Err(error.help("fields of one name have one type; rename one of them"));
        }
    }
    Ok(())
}

pub(crate) fn too_many_fields(span: Span) -> Diagnostic {
    too_large(format!("the record has more than {MAX_FIELDS} fields"), span)
}

/// Checks that the fields of a record are distinct, and not too many.
pub(crate) fn check_fields(names: &[&Ident]) -> Lowering<()> {
    if let Some(name) = names.get(MAX_FIELDS) {
        return Err(too_many_fields(name.span));
    }
    match names.iter().array_combinations().find(|[first, second]| first.text == second.text) {
        Some([first, second]) => Err(defined_twice("field", second, first.span)),
        None => Ok(()),
    }
}

/// Checks that local names can take all values of `ty`, over which `what` ranges: no leaf is a collection or can be `none`.
pub(crate) fn check_bindable(protocol: &Protocol, ty: &DataType, what: &str, span: Span) -> Lowering<()> {
    let leaves = ty.leaves();
    if !matches!(ty, DataType::Variant(_))
        && let Some(&(position, variant)) = ty.variants().first()
    {
        let message =
            format!("{what} cannot range over values that contain `{}`", protocol.data_type_name(variant));
        let help =
            "use the variants themselves: give each of them the other fields, and treat `none` separately";
        let label = field_label(&leaves[position].0);
        return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, label).help(help));
    }

    for (position, optional) in ty.optionals() {
        if optional.scalars().iter().any(|field| protocol.has_own_none(field)) {
            return Err(optional_range(protocol, optional, &leaves[position].0, what, span));
        }
    }

    for (path, leaf) in leaves {
        let help = match leaf {
            DataType::Scalar(ty) if !ty.is_optional => continue,
            DataType::Scalar(_) => return Err(optional_range(protocol, leaf, &path, what, span)),
            DataType::Sequence(_) => ONE_ENTRY,
            _ => "range over single members instead; for a quorum, write `2 * count(j in Node: …) > #Node`",
        };
        let message = format!("{what} cannot range over `{}`", protocol.data_type_name(leaf));
        return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, field_label(&path)).help(help));
    }
    Ok(())
}

/// Returns the diagnostic that `what` cannot range over the optional type at `path`.
fn optional_range(protocol: &Protocol, ty: &DataType, path: &str, what: &str, span: Span) -> Diagnostic {
    let message = format!("{what} cannot range over `{}`", protocol.data_type_name(ty));
    let help = "treat `none` separately, for example with a Boolean field or a second record type";
    Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, field_label(path.trim_end_matches(FLAG)))
        .help(help)
}

/// Like [`check_bindable`], and also checks that `ty` has no flag, and finitely many values in each instance.
pub(crate) fn check_finite(protocol: &Protocol, ty: &DataType, what: &str, span: Span) -> Lowering<()> {
    for (path, leaf) in ty.leaves() {
        if let DataType::Scalar(ty) = leaf
            && (ty.sort().is_some() || protocol.is_signed(ty))
        {
            let message = format!("{what} cannot range over the infinite type `{}`", protocol.type_name(ty));
            let help = if protocol.is_signed(ty) {
                "use `nat`, or a range such as `-3..3`"
            } else {
                "use `nat`, or an opaque type that is an index or occurs in the members of a set variable"
            };
            return Err(Diagnostic::new(&codes::INFINITE_TYPE, message, span, field_label(&path)).help(help));
        }
        if matches!(leaf, DataType::Scalar(ty) if ty.is_unbounded_range()) {
            let message = format!("{what} cannot range over computed numbers without a bound");
            let help = "compare the numbers one by one, or store them in a `set of nat`";
            return Err(Diagnostic::new(&codes::INFINITE_TYPE, message, span, field_label(&path)).help(help));
        }
    }
    if let Some(&(position, optional)) = ty.optionals().first() {
        return Err(optional_range(protocol, optional, &ty.leaves()[position].0, what, span));
    }
    check_bindable(protocol, ty, what, span)
}

fn field_label(path: &str) -> String {
    path.strip_prefix('.').map(|field| format!("in the field `{field}`")).unwrap_or_default()
}

/// Resolves the type of an index.
pub(crate) fn resolve_index(protocol: &Protocol, written: &data::Type) -> Lowering<Type> {
    let ty = resolve(protocol, written)?;
    check_finite(protocol, &ty, "an index", written.span())?;
    let DataType::Scalar(ty) = ty else {
        let error = Diagnostic::new(
            &codes::NO_SUCH_OPERATION,
            "an index cannot be a record or a variant",
            written.span(),
            "",
        );
        return Err(error.help("use one index for each field, or a `set of` records"));
    };
    Ok(ty)
}

/// Returns the number of values of a finite type.
pub(crate) fn value_count(ty: &Type) -> Option<u64> {
    match &ty.domain {
        Domain::Range { low, high } => Some(high.abs_diff(*low) + 1),
        Domain::Enumeration(values) => Some(values.len() as u64),
        Domain::Bool => Some(2),
        Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => None,
    }
}

/// Checks the size of the array or the set `name`, which has these indices.
pub(crate) fn check_elements(name: &Ident, indices: &[Type]) -> Lowering<()> {
    if indices.len() > MAX_DIMENSIONS
        || indices.iter().filter_map(value_count).fold(1, u64::saturating_mul) > MAX_ELEMENTS
    {
        let message = format!("the variable `{}` is too large", name.text);
        let help = format!(
            "an array or a set can have at most {MAX_DIMENSIONS} dimensions and {MAX_ELEMENTS} elements; only finite types count, so try `nat` for a wide range"
        );
        return Err(Diagnostic::new(&errors::TOO_LARGE, message, name.span, "").help(help));
    }
    Ok(())
}
