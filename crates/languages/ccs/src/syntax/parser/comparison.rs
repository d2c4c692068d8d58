//! Parses a comparison of two processes: `P ~ Q`, `P ~~ Q`, `P ~[branching] Q` or `P <=[trace] Q`; or `P |= φ`.

use itertools::Itertools;
use paramcheck_reference::relation::{Equivalence, Relation};
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use super::expression::process;
use super::input::{Input, ParseResult, ProcessInput};
use super::modal;
use crate::syntax::ast::{Goal, Process};
use crate::syntax::codes::syntax::WRONG_OPERATOR;
use crate::syntax::vocabulary::{Keyword, Symbol};

fn at_operator(input: Input<'_>) -> bool {
    [Symbol::Tilde, Symbol::DoubleTilde, Symbol::AtMost, Symbol::Satisfies]
        .into_iter()
        .any(|symbol| input.at(symbol))
}

/// Whether the rest of the item contains the operator of a comparison.
pub(super) fn is_next(input: Input<'_>) -> bool {
    let mut rest = std::iter::successors(Some(input.advance()), |rest| Some(rest.advance()));
    rest.find(|rest| rest.is_at_end() || rest.begins_item() || at_operator(*rest)).is_some_and(at_operator)
}

pub(super) fn comparison(input: Input<'_>) -> ParseResult<'_, Goal> {
    let (input, left) = side(input)?;
    if input.at(Symbol::Satisfies) {
        let (rest, formula) = modal::formula(input.advance(), 0)?;
        let written = input.slice(rest.span_from(input.advance().peek().span));
        let text = excerpt(input.language(), written, Span::new(0, written.len()));
        return Ok((rest, Goal::Satisfaction { process: left, formula, text }));
    }
    let (input, relation) = relation(input)?;
    let (input, right) = side(input)?;
    Ok((input, Goal::Comparison(relation, [left, right])))
}

fn side(input: Input<'_>) -> ParseResult<'_, Option<Process>> {
    if input.at_keyword(Keyword::System) {
        return Ok((input.advance(), None));
    }
    process(input).map(|(rest, found)| (rest, Some(found)))
}

fn relation(input: Input<'_>) -> ParseResult<'_, Relation> {
    if !at_operator(input) {
        return input.expected("`~`, `~~` or `<=`");
    }
    let is_inclusion = input.at(Symbol::AtMost);
    let rest = input.advance();
    let relation = |equivalence| Relation { equivalence, is_inclusion };
    if input.at(Symbol::DoubleTilde) {
        return Ok((rest, relation(Equivalence::Weak)));
    } else if !is_inclusion && !rest.at(Symbol::LeftBracket) {
        return Ok((rest, relation(Equivalence::Strong)));
    }
    let name = rest.skip(Symbol::LeftBracket);
    let is_allowed = |relation: &Equivalence| !is_inclusion || relation.is_linear();
    match Equivalence::named(name.word()).filter(is_allowed) {
        Some(named) if rest.at(Symbol::LeftBracket) && name.is_ahead(1, Symbol::RightBracket) => {
            Ok((name.advance().advance(), relation(named)))
        }
        _ => {
            let all = Equivalence::ALL.into_iter().filter(is_allowed);
            let help = all.map(|relation| format!("`{}[{}]`", input.word(), relation.name())).join(", ");
            name.fail(
                name.mismatch(&WRONG_OPERATOR, "the name of a relation in brackets")
                    .help(format!("write one of {help}")),
            )
        }
    }
}
