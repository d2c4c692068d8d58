//! The declared names that expressions can use, with as much of their types as `p.x` needs.

use std::collections::BTreeMap;

use paramcheck_interface::editor::SymbolKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::VARIANT;

/// The variable that `states` declares.
pub(super) const STATE_VARIABLE: &str = "state";

/// The name of a component type, a record type, an opaque type or an ordered type. It is `None` for a finite or unknown
/// type. An array or a set has the type of its elements.
pub(super) type TypeName<'a> = Option<&'a str>;

/// A variable, constant, definition or enumeration value.
#[derive(Clone, PartialEq)]
pub(super) struct Entity<'a> {
    pub(super) kind: SymbolKind,
    pub(super) ty: TypeName<'a>,
    /// The type and initial value of a variable, as written; empty for other entities.
    pub(super) signature: String,
    /// Whether the entity is a variable that is declared with `set of` or `seq of`.
    pub(super) is_set: bool,
}

impl<'a> Entity<'a> {
    pub(super) fn new(kind: SymbolKind, ty: TypeName<'a>) -> Self {
        Entity { kind, ty, signature: String::new(), is_set: false }
    }
}

/// The declarations of a model, as far as they are known.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Environment<'a> {
    /// The entities by owner and name. The owner is a component type, or empty for a global entity.
    pub(super) entities: BTreeMap<(&'a str, &'a str), Entity<'a>>,
    /// The declared types and component types, with aliases resolved.
    pub(super) types: FxHashMap<&'a str, TypeName<'a>>,
    /// The component types whose variable `state` is used, so that their states are also values.
    pub(super) exposed: FxHashSet<&'a str>,
}

impl<'a> Environment<'a> {
    /// Looks up a variable of the component type `owner`, or a global entity if `owner` is empty.
    pub(super) fn entity(&self, owner: &'a str, name: &'a str) -> Option<&Entity<'a>> {
        self.entities.get(&(owner, name))
    }

    /// Returns the type of `x.name`, where `x` has the type `owner`. A variant keeps that type, as in `net.reply`.
    pub(super) fn selected(&self, owner: &'a str, name: &'a str) -> TypeName<'a> {
        match self.entity(owner, name) {
            Some(field) => field.ty,
            None => self.variants(owner).any(|variant| variant == name).then_some(owner),
        }
    }

    /// Returns the variants of a type.
    pub(super) fn variants(&self, ty: &str) -> impl Iterator<Item = &'a str> {
        let own =
            self.entities.iter().filter(move |(_, entity)| entity.kind == VARIANT && entity.ty == Some(ty));
        own.map(|((_, name), _)| *name)
    }

    /// Resolves the name of a type.
    pub(super) fn resolve(&self, name: &str) -> TypeName<'a> {
        self.types.get(name).copied().flatten()
    }
}
