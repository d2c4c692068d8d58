//! The text of a model in which the shape is replaced by its rules.

use std::sync::Arc;

use paramcheck_interface::{Bug, Failure, Language, Needs, Output};
use paramcheck_rewriting_model::lower::expand_shape;
use paramcheck_rewriting_model::syntax::ast::{Item, Model};
use paramcheck_rewriting_model::syntax::{parser, print};
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::Rewriting;
use super::loaded::Core;

/// The format.
pub(super) const RWS: Output = Output {
    extensions: &["rws"],
    ..Output::new(
        "rws",
        Needs::Nothing,
        "The model with its shape expanded into rules; for a Cubicle file, its translation",
    )
};

/// The comment that precedes rules which do not load as they are.
const OMISSIONS: &str = "// A shape omits the interactions on ports that a component lacks, but rules do not.\n\
                         // Split the links that the following rules apply to such components.\n";

/// Prints the model of `core`, and keeps its comments.
pub(super) fn emit(core: &Core, budget: &Budget) -> Result<String, Failure> {
    let original = &core.source.text;
    let items = expand_shape(&parser::parse(original).model)?.items;
    let shape =
        items.iter().find_map(|item| if let Item::Shape(shape) = item { Some(shape.span) } else { None });
    let rules = print::print(&Model {
        items: items.into_iter().filter(|item| matches!(item, Item::Rule(_))).collect(),
    });
    let with_comment = |comment: &str| {
        let mut text = original.to_string();
        shape.inspect(|span| {
            text.replace_range(span.start..span.end, &format!("{comment}{}", rules.trim_end()))
        });
        print::format(&text).map_err(|_| Bug::new("the rules of a shape have a syntax error"))
    };
    let text = with_comment("")?;
    let loaded = Rewriting.load(Arc::new(SourceFile::new(&core.source.name, &text)), &core.settings, budget);
    Ok(if loaded.model.is_some() { text } else { with_comment(OMISSIONS)? })
}
