//! Lowering: turns a syntax tree and parameter values into a well-formed [`System`].
//!
//! There are three phases, and each runs only if the previous one reported no errors:
//!
//! 1. Lay out the cells and evaluate constants (`layout`, `constant`).
//! 2. Resolve link predicates, processes and formulas (`expression`, `process`, `property`).
//! 3. Check recursion (`recursion`).
//!
//! Lowering is total: every tree yields a system or errors. It does not check that an initial state exists;
//! the engines do.

use expression::{Resolver, Setting};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::syntax::Parameters;
use crate::syntax::ast::{self, Section};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{self, System};

mod constant;
mod expression;
mod layout;
mod names;
mod process;
mod property;
mod recursion;
mod temporal;
#[cfg(test)]
mod tests;

/// The result of [`lower`].
#[derive(Clone, Debug)]
pub struct Lowered {
    /// The system, or `None` if there are errors.
    pub system: Option<System>,
    /// The errors and warnings, in source order.
    pub diagnostics: Vec<Diagnostic>,
}

/// The maximum number of agents in a system.
pub(crate) const MAX_AGENTS: usize = 10_000;
/// The maximum number of cells in a system.
pub(crate) const MAX_CELLS: usize = 1_000_000;

/// The maximum work of one phase of lowering, counted in bytes of text read plus words of memory used.
const MAX_WORK: usize = 1 << 22;

/// A counter that bounds the work of lowering. The work can be quadratic in the size of the text: a
/// declaration is lowered once per agent, and a process of the `system` section once per agent type. Lowering
/// takes no budget, since an editor runs it on every keystroke.
#[derive(Default)]
struct Work(usize);

impl Work {
    fn is_spent(&self) -> bool {
        self.0 > MAX_WORK
    }

    /// Adds the work caused by the text at `span`. Returns `None` once the total exceeds [`MAX_WORK`], and
    /// reports this the first time.
    fn spend(&mut self, work: usize, span: Span, diagnostics: &mut Vec<Diagnostic>) -> Option<()> {
        if self.is_spent() {
            return None;
        }
        self.0 = self.0.saturating_add(work);
        if self.is_spent() {
            let message = "the system is too large after expansion for every agent type and agent";
            let help = "use fewer agent types or agents, or write long lists of values as ranges";
            diagnostics.push(
                Diagnostic::new(&codes::TOO_LARGE, message, span, "the limit is reached here").help(help),
            );
            return None;
        }
        Some(())
    }
}

/// Resolves and checks `file` for the given parameter values.
pub(crate) fn lower(file: &ast::File, parameters: &Parameters) -> Lowered {
    let mut diagnostics = Vec::new();
    let system = lower_system(file, parameters, &mut diagnostics);
    diagnostics.sort_by_key(|diagnostic| diagnostic.span().start);
    // An error that recurs for many agents or agent types is reported once.
    diagnostics.dedup();
    let system = if is_error_free(&diagnostics) { system } else { None };
    Lowered { system, diagnostics }
}

/// Lowers a property of `system` that was given outside its file. Returns the property and any warnings.
///
/// # Errors
/// The diagnostics, if at least one is an error.
pub fn property(
    system: &System,
    property: &ast::Property,
) -> Result<(model::Property, Vec<Diagnostic>), Vec<Diagnostic>> {
    let mut diagnostics = Vec::new();
    let lowered = property::property(system, property, &mut diagnostics);
    match lowered {
        Some(property) if is_error_free(&diagnostics) => Ok((property, diagnostics)),
        _ => Err(diagnostics),
    }
}

fn is_error_free(diagnostics: &[Diagnostic]) -> bool {
    !diagnostics.iter().any(Diagnostic::is_error)
}

fn lower_system(
    file: &ast::File,
    parameters: &Parameters,
    diagnostics: &mut Vec<Diagnostic>,
) -> Option<System> {
    let mut system = layout::layout(file, parameters, diagnostics)?;
    if !is_error_free(diagnostics) {
        return None;
    }

    let links = links(file, &system, diagnostics);
    let behaviors = process::behaviors(file, &system, diagnostics);

    let mut assumptions = Vec::new();
    let mut properties = Vec::new();
    let mut property_names = Vec::new();
    for section in &file.sections {
        match section {
            Section::Assume(section) => {
                let all = section.assumptions.iter();
                assumptions
                    .extend(all.map(|assumption| property::assumption(&system, assumption, diagnostics)));
            }
            Section::Check(section) => {
                property_names.extend(section.properties.iter().map(|property| &property.name));
                let all = section.properties.iter();
                properties.extend(all.filter_map(|tree| property::property(&system, tree, diagnostics)));
            }
            Section::System(_) | Section::Stigmergy(_) | Section::Agent(_) => {}
        }
    }

    names::duplicates("property", property_names, diagnostics);
    if !is_error_free(diagnostics) {
        return None;
    }

    for (stigmergy, link) in system.stigmergies.iter_mut().zip(links) {
        stigmergy.link = link;
    }
    (system.assumptions, system.properties) = (assumptions, properties);
    behaviors.move_into(&mut system);
    recursion::check(file, &system, diagnostics);
    Some(system)
}

/// Lowers the link predicate of each stigmergy.
fn links(file: &ast::File, system: &System, diagnostics: &mut Vec<Diagnostic>) -> Vec<model::Expr> {
    let sections = file.sections.iter().filter_map(|section| match section {
        Section::Stigmergy(section) => Some(section),
        _ => None,
    });
    let links = sections.filter_map(|section| {
        let (id, _) =
            system.stigmergies.enumerate().find(|(_, stigmergy)| stigmergy.name == section.name.text)?;
        let Some(link) = &section.link else {
            let message = format!("stigmergy `{}` has no link predicate", section.name.text);
            let help = "specify which agents can communicate; `link = true` links all agents";
            diagnostics.push(Diagnostic::new(&codes::NO_LINK, message, section.name.span, "").help(help));
            return None;
        };
        Some(Resolver::new(system, Setting::Link(id), diagnostics).expr(link))
    });
    links.collect()
}
