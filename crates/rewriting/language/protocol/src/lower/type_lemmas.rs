//! The built-in lemmas, which say that every stored value has its declared type.
//!
//! A reference in a cell of a sequence, or in a field of a variant, is `none` while it is unused. So its variable allows `none`
//! even if its declared type does not. A lemma excludes that value where the reference is in use. The provers must prove
//! each lemma that they use, so no verdict depends on this module.

use paramcheck_base::index::Idx;

use super::encoding::numbers::precedes;
use crate::model::{Domain, Expr, Local, LocalId, Protocol, Type, VariableId, build};

/// Returns the error condition of each lemma.
pub(super) fn all(protocol: &Protocol) -> Vec<Expr> {
    let mut errors = Vec::new();
    for id in protocol.variables.indices() {
        if protocol.variables[id].ty.is_optional && needs_lemma(protocol, id) {
            errors.push(missing_reference(protocol, id));
        }
    }
    errors
}

/// Whether `id` stores a required reference. An optional record needs no lemma, since it is absent if it lacks one.
fn needs_lemma(protocol: &Protocol, id: VariableId) -> bool {
    if protocol.enclosing_value(id).is_some() {
        return protocol.enclosing_tag(id).is_some();
    }

    let Some(length) = protocol.length_of(id) else { return false };
    let elements = &protocol.names.notation.sequences[&length];
    let mut cells = elements.cells.iter().zip(elements.ty.scalars());
    cells.any(|(cell, declared)| *cell == id && !declared.is_optional)
}

/// Returns the condition that some element of the variable `id` is in use, and is `none`.
fn missing_reference(protocol: &Protocol, id: VariableId) -> Expr {
    let variable = &protocol.variables[id];
    let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
    let mut names = Vec::new();
    for ty in owner.iter().chain(&variable.indices) {
        names.push(Local::new(LocalId::new(names.len()), "index".to_owned(), ty.clone()));
    }

    // A length, a flag or a tag has the same owner, and a prefix of the indices.
    let operands = build::values(&names);
    let read = |other: VariableId| {
        let count = usize::from(owner.is_some()) + protocol.variables[other].indices.len();
        build::read(protocol, other, operands[..count].to_vec())
    };

    let mut conjuncts = Vec::new();
    if let Some((length, position)) = protocol.length_of(id).zip(operands.last()) {
        conjuncts.push(precedes(position.clone(), read(length)));
    }
    conjuncts.extend(protocol.enclosing_flags(id).into_iter().map(read));
    if let Some((tag, variants)) = protocol.enclosing_tag(id).zip(protocol.variants_with(id)) {
        let mut tests = Vec::new();
        for variant in variants {
            tests.push(build::equal(read(tag), build::constant(variant.tag, &variant.tag_type())));
        }
        conjuncts.push(build::any(tests));
    }
    conjuncts.push(build::equal(read(id), build::none()));
    build::exists(&names, build::all(conjuncts))
}
