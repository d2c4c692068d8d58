//! The text of a model in which the shape is replaced by its rules.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Failure, Language, Needs, Output};
use paramcheck_rewriting_rules::lower::expand_shape;
use paramcheck_rewriting_syntax::ast::{Item, Model};
use paramcheck_rewriting_syntax::{parser, print};
use paramcheck_text::source::SourceFile;

use crate::language::Rewriting;
use crate::model::Core;

/// The format.
pub(crate) const RWS: Output = Output {
    extensions: &["rws"],
    ..Output::new(
        "rws",
        Needs::Nothing,
        "The model with its shape expanded into rules; for a Cubicle file, its translation",
    )
};

/// Prints the model of `core`, and keeps its comments. If the rules are not valid without the shape, the shape
/// remains, and the rules are printed as a comment before it.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn emit(core: &Core, budget: &Budget) -> Result<String, Failure> {
    let original = &core.source.text;
    let format =
        |text: &str| print::format(text).map_err(|_| Bug::new("the expanded model has a syntax error"));
    let mut items = expand_shape(&parser::parse(original).model)?.items;
    let shape =
        items.iter().find_map(|item| if let Item::Shape(shape) = item { Some(shape.span) } else { None });
    let Some(shape) = shape else { return Ok(format(original)?) };
    items.retain(|item| matches!(item, Item::Rule(_)));
    let rules = print::print(&Model { items });
    let before = &original[..shape.start];
    let expanded = format(&[before, rules.trim_end(), &original[shape.end..]].concat())?;
    let loaded =
        Rewriting.load(Arc::new(SourceFile::new(&core.source.name, &expanded)), &core.settings, budget);
    budget.check()?;
    // A shape omits the interactions on ports that a component lacks, but rules do not. Splitting the links would
    // change the meaning of conditions that test them.
    let Some(error) = loaded.diagnostics.iter().find(|diagnostic| diagnostic.is_error()) else {
        return Ok(expanded);
    };
    let comment = format!("These rules cannot replace the shape: {}.\n{rules}", error.message);
    let comment = comment.lines().map(|line| format!("// {line}\n")).join("");
    Ok(format(&[before, "\n", &comment, &original[shape.start..]].concat())?)
}
