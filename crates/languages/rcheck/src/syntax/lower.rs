//! Lowering: turns a syntax tree into a well-typed [`System`].
//!
//! The phases are:
//!
//! 1. Collect names and types (`names`). An error here ends lowering.
//! 2. Lower agents and instances (`agent`, `automaton`). `value` lowers their expressions, and `scope`
//!    resolves the names in them.
//! 3. If there are no errors so far, check the relabelings (`relabel`) and bound the initial values
//!    (`initial`).
//! 4. Lower the properties (`spec`).
//!
//! In addition, `misplaced` reports temporal operators in the model, and `readings` warns where the published
//! tool parses the text differently. Lowering is total: every tree yields a system or errors.

use paramcheck_text::diagnostic::Diagnostic;

use crate::syntax::ast::File;
use crate::syntax::codes::meaning as codes;
use crate::syntax::dialect;
use crate::syntax::model::System;

mod agent;
mod automaton;
mod context;
mod initial;
mod misplaced;
mod names;
mod observation;
mod precedence;
mod readings;
mod relabel;
mod resolver;
mod scope;
mod spec;
#[cfg(test)]
mod tests;
mod value;

use context::Context;
pub use context::{MAX_INSTANCES, MAX_NODES};
pub use resolver::Resolver;

/// The result of [`lower`].
#[derive(Clone, Debug)]
pub struct Lowered {
    /// The system, or `None` if there are errors.
    pub system: Option<System>,
    /// The errors and warnings, in source order.
    pub diagnostics: Vec<Diagnostic>,
}

/// Resolves and type-checks `file`. `text` is the source, from which properties take their display text.
/// `as_rcheck` selects the published engine's semantics.
pub(crate) fn lower(file: &File, text: &str, as_rcheck: bool) -> Lowered {
    let mut context = Context::new(text);
    let system = lower_system(&mut context, file);
    let system = system.map(|system| if as_rcheck { dialect::published(system) } else { system });
    if !as_rcheck {
        readings::warn(file, text, &mut context.diagnostics);
    }
    let mut diagnostics = context.diagnostics;
    diagnostics.sort_by_key(|diagnostic| diagnostic.span().start);
    // An error that recurs for many instances or many uses of a guard is reported once.
    diagnostics.dedup();
    let is_error_free = !diagnostics.iter().any(Diagnostic::is_error);
    let system = if is_error_free { system } else { None };
    Lowered { system, diagnostics }
}

fn lower_system(context: &mut Context<'_>, file: &File) -> Option<System> {
    misplaced::report(file, context);
    let (mut system, names) = names::collect(context, file);
    if context.diagnostics.iter().any(|diagnostic| diagnostic.code == &codes::DUPLICATE)
        || !context.is_error_free()
    {
        return None;
    }
    agent::guards(context, &names, &system);
    agent::agents(context, &names, &mut system);
    agent::instances(context, &names, &mut system);
    if context.is_error_free() {
        relabel::check(context, &names, &system);
        initial::bounds(context, &names, &mut system);
    }
    spec::specs(context, file, &names, &mut system);
    context.reject_mixed_spellings();
    Some(system)
}
