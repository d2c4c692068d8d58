//! Prints processes and statements. A guard extends as far to the right as possible, so a guarded process is
//! parenthesized if anything follows it.

use paramcheck_text::document::{Doc, Print};
use paramcheck_text::source::Span;

use super::Printer;
use super::expression::Grammar;
use crate::ast::{Arrow, Assignment, Definition, Pick, Process, ProcessKind, Statement};
use crate::parser::expression::Level;

/// The precedence of a process, from lowest to highest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Strength {
    Parallel,
    Choice,
    Sequence,
    Base,
}

fn strength(process: &Process) -> Strength {
    match process.kind {
        ProcessKind::Parallel(_) => Strength::Parallel,
        ProcessKind::Choice(_) => Strength::Choice,
        ProcessKind::Sequence(_) => Strength::Sequence,
        _ => Strength::Base,
    }
}

/// Whether a process is enclosed in braces or parentheses.
fn is_bracketed(process: &Process) -> bool {
    matches!(process.kind, ProcessKind::Block(_) | ProcessKind::Parenthesized(_))
}

/// Whether a process is a single word.
fn is_word(process: &Process) -> bool {
    matches!(process.kind, ProcessKind::Call(_) | ProcessKind::Skip | ProcessKind::Nil)
}

impl Printer<'_> {
    /// Prints `NAME = process`.
    pub(super) fn definition(self, definition: &Definition) -> Doc {
        let Definition { name, body } = definition;
        let mut parts = vec![self.name(name), Doc::Blank, self.after("=", name.span.end)];
        let begins = match &body.kind {
            ProcessKind::Sequence(operands) => match operands.as_slice() {
                [first, second] => self.is_short(first, second),
                _ => false,
            },
            _ => is_bracketed(body),
        };
        let ends_line = self.ends_line(name.span.end, body.span.start);
        let body_doc = self.whole(body);
        if begins && !ends_line {
            parts.push(Doc::Blank);
            parts.push(body_doc);
        } else {
            parts.push(Doc::Indented(vec![Doc::Line, body_doc]));
        }
        self.group(parts, name.span.to(body.span)).broken_if(ends_line)
    }

    /// Prints a process that needs no parentheses, because no operator precedes or follows it.
    fn whole(self, process: &Process) -> Doc {
        let is_last = true;
        self.process(process, Strength::Parallel, is_last)
    }

    /// Prints a process. It is parenthesized if its precedence is below `least`, or if it is guarded and not
    /// `is_last`.
    fn process(self, process: &Process, least: Strength, is_last: bool) -> Doc {
        let is_guarded = matches!(process.kind, ProcessKind::Guarded { .. });
        if strength(process) < least || is_guarded && !is_last {
            let inside = self.whole(process);
            let [open, close] = ["(", ")"].map(Doc::plain);
            return Doc::group(vec![open, Doc::Indented(vec![Doc::Soft, inside]), Doc::Soft, close]);
        }
        let Span { start, end } = process.span;
        match &process.kind {
            ProcessKind::Parallel(operands) => self.joined(operands, "||", Strength::Choice, is_last),
            ProcessKind::Choice(operands) => self.joined(operands, "++", Strength::Sequence, is_last),
            ProcessKind::Sequence(operands) => self.sequence(operands, is_last),
            ProcessKind::Guarded { guard, is_conditional, body } => {
                let arrow = if *is_conditional { "=>" } else { "->" };
                let mut parts = vec![
                    self.condition(guard, Grammar::Process),
                    Doc::Blank,
                    self.after(arrow, guard.span.end),
                ];
                let ends_line = self.ends_line(guard.span.end, body.span.start);
                let inside = self.whole(body);
                if is_bracketed(body) && !ends_line {
                    parts.extend([Doc::Blank, inside]);
                } else {
                    parts.push(Doc::Indented(vec![Doc::Line, inside]));
                }
                self.group(parts, process.span).broken_if(ends_line)
            }
            ProcessKind::Block(statements) => {
                let parts = statements.iter().map(|statement| self.statement(statement)).collect();
                let first = statements.first().map_or(end, |first| span_of(first).start);
                let block = vec![
                    self.text("{", start),
                    Doc::Indented(vec![Doc::Line, self.separated(parts, ";")]),
                    Doc::Line,
                    self.last("}", process.span),
                ];
                self.group(block, process.span).broken_if(self.ends_line(start, first))
            }
            ProcessKind::Assign(assignment) => self.assignment(assignment),
            ProcessKind::Skip => self.text("Skip", start),
            ProcessKind::Nil => self.text("Nil", start),
            ProcessKind::Call(name) => self.name(name),
            ProcessKind::Parenthesized(inside) => {
                let body = self.whole(inside);
                let [open, close] = [self.text("(", start), self.last(")", process.span)];
                let ends_line = self.ends_line(start, inside.span.start);
                let parts = if ends_line || self.source.text.is_empty() {
                    vec![open, Doc::Indented(vec![Doc::Soft, body]), Doc::Soft, close]
                } else if matches!(inside.kind, ProcessKind::Guarded { .. }) {
                    vec![open, body, close]
                } else {
                    vec![open, Doc::Indented(vec![body]), close]
                };
                self.group(parts, process.span).broken_if(ends_line)
            }
        }
    }

    /// Prints the operands of `++` or `||`.
    fn joined(self, operands: &[Process], sign: &str, least: Strength, is_last: bool) -> Doc {
        let count = operands.len();
        let parts = operands.iter().zip(1..).map(|(operand, position)| {
            (self.process(operand, least, is_last && position == count), operand.span)
        });
        self.joined_by(parts.collect(), sign, |sign| [Doc::Blank, sign, Doc::Line])
    }

    /// Whether two processes in sequence can share a line, as in `{ … }; Behavior`.
    fn is_short(self, first: &Process, second: &Process) -> bool {
        let gets_brackets =
            strength(first) < Strength::Base || matches!(first.kind, ProcessKind::Guarded { .. });
        (is_bracketed(first) || gets_brackets)
            && is_word(second)
            && !self.ends_line(first.span.end, second.span.start)
    }

    fn sequence(self, operands: &[Process], is_last: bool) -> Doc {
        let count = operands.len();
        let doc = |operand: &Process, position: usize| {
            (self.process(operand, Strength::Base, is_last && position == count), operand.span)
        };
        if let [first, second] = operands
            && self.is_short(first, second)
        {
            let sign = self.after(";", first.span.end);
            let parts = vec![doc(first, 1).0, sign, Doc::Blank, doc(second, 2).0];
            return self.group(parts, first.span.to(second.span));
        }
        self.separated(
            operands.iter().zip(1..).map(|(operand, position)| doc(operand, position)).collect(),
            ";",
        )
    }

    fn statement(self, statement: &Statement) -> (Doc, Span) {
        let doc = match statement {
            Statement::Assign(assignment) => self.assignment(assignment),
            Statement::Pick(pick) => self.pick(pick),
        };
        (doc, span_of(statement))
    }

    fn assignment(self, assignment: &Assignment) -> Doc {
        let Assignment { span, targets, arrow, arrow_span, values } = assignment;
        let targets = targets.iter().map(|target| {
            let mut parts = vec![self.name(&target.name)];
            self.indices(&mut parts, &target.indices, Grammar::Process);
            let last = target.indices.last().map_or(target.name.span, |index| index.span);
            (Doc::group(parts), target.name.span.to(last))
        });
        let is_truth = *arrow == Arrow::Local && targets.len() == 1;
        let targets = self.separated(targets.collect(), ",");
        let values_from = values.first().map_or(arrow_span.end, |value| value.span.start);
        let values = values.iter().zip(0..).map(|(value, position)| {
            let level = if is_truth && position == 0 { Level::Logic } else { Level::Sum };
            let within = super::expression::Within::alone(level, Grammar::Process);
            (self.expr(value, within), value.span)
        });
        let parts = vec![
            targets,
            Doc::Blank,
            self.text(arrow.spelling(), arrow_span.start),
            Doc::Indented(vec![Doc::Line, self.separated(values.collect(), ",")]),
        ];
        self.group(parts, *span).broken_if(self.ends_line(arrow_span.end, values_from))
    }

    fn pick(self, pick: &Pick) -> Doc {
        let Pick { span, local, count, kind, condition } = pick;
        let mut parts = vec![
            self.name(local),
            Doc::plain("[] :="),
            Doc::Blank,
            self.before("pick", count.span.start),
            Doc::Blank,
            self.number(count, Grammar::Plain),
        ];
        if let Some(kind) = kind {
            parts.extend([Doc::Blank, self.name(kind)]);
        }
        if let Some(condition) = condition {
            parts.push(Doc::Indented(vec![
                Doc::Line,
                self.before("where", condition.span.start),
                Doc::Blank,
                self.condition(condition, Grammar::Plain),
            ]));
        }
        self.group(parts, *span)
    }
}

fn span_of(statement: &Statement) -> Span {
    match statement {
        Statement::Assign(assignment) => assignment.span,
        Statement::Pick(pick) => pick.span,
    }
}
