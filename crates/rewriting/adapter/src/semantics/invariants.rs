//! Quotes the conjunct of an invariant that is false in a state.

use paramcheck_interface::{FalseConjunct, Kind, PropertyId};
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::property::{self, Goal};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_syntax::ast::{self, Item};
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use crate::model::RewritingModel;

/// Returns the false conjunct of the property `id`, if that is an invariant with several, and the budget suffices.
pub(super) fn false_conjunct(
    model: &RewritingModel,
    interpreter: &Interpreter<'_>,
    id: PropertyId,
    state: &State,
) -> Option<FalseConjunct> {
    let (invariant, goal) = model.get(id).ok().filter(|(property, _)| property.kind == Kind::Invariant)?;
    let mut text = model.core.source.text.to_string();
    let mut goal = goal.clone();

    // The positions in a property from the command line refer to two texts, if it uses a definition. So it is lowered
    // again, as if it followed the model.
    if invariant.span.is_none() {
        let declaration = format!("explained_invariant = {}", invariant.formula);
        let shifted = " ".repeat(text.len()) + &declaration;
        let (definition, _) = model.definitions().define(&shifted, Some(property::Kind::Invariant)).ok()?;
        goal = definition.goal;
        text += &declaration;
    }

    let Goal::Safety(violation) = &goal else { return None };
    let span = interpreter.false_conjunct(violation.condition()?, state).ok()??;
    let definition = declared_around(&model.syntax, span).filter(|name| *name != invariant.name);
    Some(FalseConjunct { condition: excerpt(Rewriting, &text, span), definition })
}

/// Returns the name of the definition or safety property whose text includes `span`.
fn declared_around(syntax: &ast::Model, span: Span) -> Option<String> {
    for item in &syntax.items {
        let (name, body) = match item {
            Item::Definition(definition) => (&definition.name, &definition.body),
            Item::Safety(safety) => (&safety.name, &safety.body),
            _ => continue,
        };
        if body.span.start <= span.start && span.end <= body.span.end {
            return Some(name.text.clone());
        }
    }
    None
}
