//! Prints expressions. Parentheses are added where precedence requires them, and where `of` or `else` would
//! otherwise absorb the following text.

use paramcheck_temporal::formula::Formula;
use paramcheck_text::document::{Doc, Print};
use paramcheck_text::source::Span;

use super::Printer;
use crate::ast::{AgentRef, Expr, ExprKind, Operator, Quantifier, Reference};
use crate::parser::expression::Level;

/// The context of a subexpression.
#[derive(Clone, Copy, Debug)]
pub(super) struct Within {
    /// The lowest precedence that needs no parentheses.
    pub(super) least: Level,
    /// Whether an arithmetic operator follows, which an expression that extends to the right would absorb.
    pub(super) is_followed: bool,
    pub(super) grammar: Grammar,
}

/// The grammar that will parse an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Grammar {
    /// In guards and assignments, the agent after `of` extends as far to the right as possible.
    Process,
    /// In all other contexts, `of` is followed by a single token.
    Plain,
}

impl Within {
    /// Creates the context of an expression that no operator follows.
    pub(super) fn alone(least: Level, grammar: Grammar) -> Within {
        Within { least, is_followed: false, grammar }
    }

    fn least(self, least: Level) -> Within {
        Within { least, ..self }
    }

    /// Returns the context of an operand inside brackets.
    fn enclosed(self, least: Level) -> Within {
        Within { least, is_followed: false, ..self }
    }
}

/// Returns the precedence of an expression.
fn level(kind: &ExprKind) -> Level {
    match kind {
        ExprKind::Binary(operator, ..) => operator.level(),
        ExprKind::Not(_) => Level::Negation,
        ExprKind::Negative(_) => Level::Sign,
        // Quantifiers extend as far to the right as possible. The callers account for this.
        ExprKind::Quantified(..) | ExprKind::Count { .. } => Level::Logic,
        _ => Level::Atom,
    }
}

/// Whether an expression would absorb the text that follows it.
fn is_open(kind: &ExprKind, within: Within) -> bool {
    match kind {
        ExprKind::If(_) => true,
        ExprKind::Reference(Reference { of: Some(agent_ref), .. }) | ExprKind::Id(Some(agent_ref)) => {
            within.grammar == Grammar::Process && matches!(**agent_ref, AgentRef::Agent(_))
        }
        _ => false,
    }
}

impl Printer<'_> {
    /// Prints a condition, such as a guard.
    pub(super) fn condition(self, expr: &Expr, grammar: Grammar) -> Doc {
        self.expr(expr, Within::alone(Level::Logic, grammar))
    }

    /// Prints an arithmetic expression.
    pub(super) fn number(self, expr: &Expr, grammar: Grammar) -> Doc {
        self.expr(expr, Within::alone(Level::Sum, grammar))
    }

    /// Prints an expression. The parser's limits bound the recursion.
    pub(super) fn expr(self, expr: &Expr, within: Within) -> Doc {
        let is_enclosed =
            level(&expr.kind) < within.least || within.is_followed && is_open(&expr.kind, within);
        if !is_enclosed {
            return self.bare(expr, within);
        }
        let inside = self.bare(expr, within.enclosed(Level::Logic));
        Doc::group(vec![Doc::plain("("), inside, Doc::plain(")")])
    }

    fn bare(self, expr: &Expr, within: Within) -> Doc {
        let start = expr.span.start;
        let inner = |inner: &Expr, least: Level| self.expr(inner, within.enclosed(least));
        let list = |parts: &[Expr]| {
            self.separated(parts.iter().map(|part| (inner(part, Level::Sum), part.span)).collect(), ",")
        };
        let parts = match &expr.kind {
            ExprKind::Number(number) => vec![self.text(number.to_string(), start)],
            ExprKind::Extern(name) => vec![self.text(name, start)],
            ExprKind::Truth(truth) => vec![self.text(if *truth { "true" } else { "false" }, start)],
            ExprKind::Id(of) => {
                let mut parts = vec![self.text("id", start)];
                self.owner(&mut parts, of.as_deref(), within);
                parts
            }
            ExprKind::Reference(reference) => {
                let mut parts = vec![self.name(&reference.name)];
                self.indices(&mut parts, &reference.indices, within.grammar);
                self.owner(&mut parts, reference.of.as_deref(), within);
                parts
            }
            ExprKind::Negative(operand) => {
                vec![self.text("-", start), self.expr(operand, within.least(Level::Sign))]
            }
            ExprKind::Not(operand) => {
                vec![self.text("!", start), self.expr(operand, within.enclosed(Level::Negation))]
            }
            ExprKind::Binary(operator, left, right) => {
                return self.chain(expr.span, *operator, left, right, within);
            }
            ExprKind::AnyOf(low, high) => vec![
                self.text("[", start),
                inner(low, Level::Sum),
                self.after("..", low.span.end),
                inner(high, Level::Sum),
                self.last("]", expr.span),
            ],
            ExprKind::Absolute(operand) => {
                vec![self.text("abs(", start), inner(operand, Level::Sum), self.last(")", expr.span)]
            }
            ExprKind::Extreme { is_max, operands } => {
                let word = if *is_max { "max(" } else { "min(" };
                vec![self.text(word, start), list(&operands[..]), self.last(")", expr.span)]
            }
            ExprKind::If(_) => return self.choice(expr, within),
            ExprKind::Foreign(name, arguments) => {
                vec![self.text(format!("${name}("), start), list(arguments), self.last(")", expr.span)]
            }
            ExprKind::Quantified(quantifiers, body) => {
                return self.quantified(expr.span, quantifiers, body, within);
            }
            ExprKind::Count { kind, variable, condition } => vec![
                self.text(format!("count {} {},", kind.text, variable.text), start),
                Doc::Line,
                inner(condition, Level::Logic),
            ],
            ExprKind::Temporal(formula) => self.temporal(formula, start),
            ExprKind::Parenthesized(inside) => {
                vec![self.text("(", start), inner(inside, Level::Logic), self.last(")", expr.span)]
            }
        };
        self.group(parts, expr.span)
    }

    /// Prints a temporal formula that begins at offset `start`. The formula's own printer places operators
    /// and parentheses, and leaves a hole for each atom.
    fn temporal(self, formula: &Formula<Expr>, start: usize) -> Vec<Doc> {
        const HOLE: char = '@';
        let hole = |atom: &Expr| match &atom.kind {
            ExprKind::Binary(..) | ExprKind::Quantified(..) => format!("({HOLE})"),
            _ => HOLE.to_string(),
        };
        let frame = formula.map(hole);
        let mut atoms = formula.atoms().into_iter();
        let mut parts = Vec::new();
        let mut at = start;
        for between in frame.to_string().split(HOLE) {
            let atom = atoms.next();
            let end = atom.map_or(usize::MAX, |atom| atom.span.start);
            let mut gap = None;
            for word in between.split(' ') {
                parts.extend(gap);
                let place = self.past_parentheses(at, end).filter(|_| !word.starts_with(')'));
                parts.push(Doc::Text(word.to_owned(), place));
                // Apart from parentheses, the source has the same characters.
                for _ in word.chars().filter(|letter| !"()".contains(*letter)) {
                    at = self.past_parentheses(at, end).map_or(at, |letter| letter + 1);
                }
                gap = Some(if matches!(word, "&" | "|" | "->" | "<->") { Doc::Line } else { Doc::Blank });
            }
            parts.extend(atom.map(|atom| self.condition(atom, Grammar::Plain)));
            at = atom.map_or(at, |atom| atom.span.end);
        }
        parts
    }

    /// Returns the offset of the first source character at or after `at` that is not a parenthesis. Stops at
    /// `end`.
    fn past_parentheses(self, mut at: usize, end: usize) -> Option<usize> {
        loop {
            at = self.source.next(at)?;
            let letter = self.source.text.get(at..)?.chars().next()?;
            if at >= end || !"()".contains(letter) {
                return Some(at);
            }
            at += 1;
        }
    }

    /// Prints a chain of operators of equal precedence. The tree is left-nested and may be tall, so this
    /// iterates.
    fn chain(self, span: Span, operator: Operator, left: &Expr, right: &Expr, within: Within) -> Doc {
        let level = operator.level();
        let mut joined = vec![(operator, right)];
        let mut first = left;
        while let ExprKind::Binary(operator, left, right) = &first.kind
            && operator.level() == level
            && level != Level::Comparison
        {
            joined.push((*operator, right));
            first = left;
        }
        let is_of_numbers = level > Level::Negation;
        let [least, least_right] = operator.operands();
        let inner = |operand: &Expr, least: Level, is_last: bool| {
            let is_followed = is_of_numbers && (!is_last || within.is_followed);
            self.expr(operand, Within { least, is_followed, ..within })
        };
        let mut parts = Vec::new();
        let mut end = first.span.end;
        let mut is_broken = false;
        for (position, (operator, operand)) in joined.iter().rev().enumerate() {
            parts.push(Doc::Blank);
            parts.push(self.after(operator.spelling(), end));
            parts.push(Doc::Line);
            is_broken |= self.ends_line(end, operand.span.start);
            parts.push(inner(operand, least_right, position + 1 == joined.len()));
            end = operand.span.end;
        }
        let rest = if level == Level::Logic { parts } else { vec![Doc::Indented(parts)] };
        let parts = std::iter::once(inner(first, least, false)).chain(rest).collect();
        self.group(parts, span).broken_if(is_broken)
    }

    /// Prints `if … then … else if …`.
    fn choice(self, expr: &Expr, within: Within) -> Doc {
        let mut parts = Vec::new();
        let mut rest = expr;
        let mut is_broken = false;
        while let ExprKind::If(branches) = &rest.kind {
            let [condition, then, otherwise] = &**branches;
            parts.push(self.text("if", rest.span.start));
            parts.push(Doc::Blank);
            parts.push(self.expr(condition, within.enclosed(Level::Logic)));
            parts.push(Doc::Blank);
            parts.push(self.after("then", condition.span.end));
            parts.push(Doc::Blank);
            parts.push(self.expr(then, within.enclosed(Level::Sum)));
            parts.push(Doc::Blank);
            parts.push(self.after("else", then.span.end));
            parts.push(Doc::Line);
            is_broken |= self.ends_line(then.span.end, otherwise.span.start);
            rest = otherwise;
        }
        parts.push(self.expr(rest, within.enclosed(Level::Sum)));
        self.group(parts, expr.span).broken_if(is_broken)
    }

    fn quantified(self, span: Span, quantifiers: &[Quantifier], body: &Expr, within: Within) -> Doc {
        let mut parts = Vec::new();
        let mut end = span.start;
        let mut is_broken = false;
        for quantifier in quantifiers {
            let Quantifier { is_universal, kind, variable } = quantifier;
            let word = if *is_universal { "forall" } else { "exists" };
            if !parts.is_empty() {
                parts.push(Doc::Blank);
            }
            let at = self.source.word_before(word, kind.span.start);
            parts.push(Doc::Text(format!("{word} {} {},", kind.text, variable.text), at));
            end = variable.span.end;
            // Skip the comma.
            end = self.source.next(end).map_or(end, |comma| comma + 1);
        }
        is_broken |= self.ends_line(end, body.span.start);
        parts.push(Doc::Line);
        parts.push(self.expr(body, within.enclosed(Level::Logic)));
        self.group(vec![Doc::Indented(parts)], span).broken_if(is_broken)
    }

    /// Appends `[i, j]`, if there are indices.
    pub(super) fn indices(self, parts: &mut Vec<Doc>, indices: &[Expr], grammar: Grammar) {
        let (Some(first), Some(last)) = (indices.first(), indices.last()) else { return };
        let span = first.span.to(last.span);
        parts.push(self.before("[", span.start));
        let indices = indices.iter().map(|index| (self.number(index, grammar), index.span)).collect();
        parts.push(self.separated(indices, ","));
        parts.push(self.after("]", span.end));
    }

    /// Appends `of y`, if an agent is given.
    fn owner(self, parts: &mut Vec<Doc>, of: Option<&AgentRef>, within: Within) {
        let Some(agent_ref) = of else { return };
        let start = match agent_ref {
            AgentRef::Party { span, .. } => span.start,
            AgentRef::Name(name) => name.span.start,
            AgentRef::Agent(agent) => agent.span.start,
        };
        parts.extend([Doc::Blank, self.before("of", start), Doc::Blank]);
        parts.push(match agent_ref {
            AgentRef::Party { is_second, span } => {
                let written = self.source.text.get(span.start..span.end).unwrap_or("");
                let plain = if *is_second { "2" } else { "1" };
                self.text(if written.is_empty() { plain } else { written }, span.start)
            }
            AgentRef::Name(name) => self.name(name),
            AgentRef::Agent(agent) => self.expr(agent, within.enclosed(Level::Sum)),
        });
    }
}
