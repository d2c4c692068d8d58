//! Names the call by which a step has reached a position in a procedure.

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_rewriting_syntax::ast::data::{Block, Procedure, Statement, StatementKind};
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use crate::model::RewritingModel;

/// Returns a phrase such as ``the call `answer(m)` ``, if `position` is in a procedure. Lowering does not record the calls,
/// so if the step at `step` has several of that procedure, the phrase names only the procedure.
pub(super) fn leading_to(model: &RewritingModel, step: Span, position: Span) -> Option<String> {
    let syntax = &model.syntax;
    let is_around = |outer: Span| outer.start <= position.start && position.end <= outer.end;
    let name = &procedures(syntax).find(|procedure| is_around(procedure.span))?.name.text;

    let mut blocks = Vec::from_iter(block_at(syntax, step));
    let first = blocks.iter().flat_map(|block| calls(block)).map(|(callee, _)| callee).collect_vec();
    let bodies =
        |name: &str| procedures(syntax).filter(|it| it.name.text == name).map(|it| &it.body).collect_vec();
    let called = reachable(first, |name| bodies(name).into_iter().flat_map(calls).map(|(callee, _)| callee));
    blocks.extend(called.into_iter().flat_map(bodies));

    let candidates = blocks.into_iter().flat_map(calls).filter(|(callee, _)| callee == name);
    Some(match candidates.exactly_one() {
        Ok((_, call)) => format!("the call `{}`", excerpt(Rewriting, &model.core.source.text, call.span)),
        Err(_) => format!("a call of `{name}`"),
    })
}

fn procedures(syntax: &Model) -> impl Iterator<Item = &Procedure> {
    syntax
        .items
        .iter()
        .filter_map(|item| if let Item::Procedure(procedure) = item { Some(procedure) } else { None })
}

/// Returns the block of the action or the transition at `span`.
fn block_at(syntax: &Model, span: Span) -> Option<&Block> {
    for item in &syntax.items {
        match item {
            Item::Action(action) if action.span == span => return action.behavior.block.as_ref(),
            Item::Component(component) => {
                for part in &component.items {
                    if let ComponentItem::Transition(transition) = part
                        && transition.span == span
                    {
                        return transition.behavior.block.as_ref();
                    }
                }
            }
            _ => {}
        }
    }
    None
}

/// Returns the calls in a block, each with the name of its procedure.
fn calls(block: &Block) -> Vec<(&str, &Statement)> {
    let mut calls = Vec::new();
    block.visit(&mut |statement| {
        if let StatementKind::Call(name, _) = &statement.kind {
            calls.push((name.text.as_str(), statement));
        }
    });
    calls
}
