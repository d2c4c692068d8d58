//! Prints processes and commands.

use paramcheck_text::document::{Doc, Print};
use paramcheck_text::source::Span;

use super::Printer;
use super::expression::{Within, begins_with_sign};
use crate::ast::{Action, Assignment, Channel, Command, Expr, ExprKind, Process, ProcessKind};

/// The precedence of a process, from lowest to highest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Strength {
    Choice,
    Sequence,
    Base,
}

fn strength(process: &Process) -> Strength {
    match process.kind {
        ProcessKind::Choice(_) => Strength::Choice,
        ProcessKind::Sequence(_) => Strength::Sequence,
        _ => Strength::Base,
    }
}

impl Printer<'_> {
    pub(super) fn process(self, process: &Process) -> Doc {
        self.within(process, Strength::Choice)
    }

    fn within(self, process: &Process, least: Strength) -> Doc {
        if strength(process) < least {
            return self.parenthesized(process.span, Doc::plain("("), process, Doc::plain(")"));
        }
        match &process.kind {
            ProcessKind::Choice(all) => self.joined(process.span, all, "+", Strength::Sequence),
            ProcessKind::Sequence(all) => self.joined(process.span, all, ";", Strength::Base),
            ProcessKind::Rep(inner) => {
                let parts = vec![
                    self.text("rep", process.span.start),
                    Doc::Blank,
                    self.within(inner, Strength::Base),
                ];
                self.group(parts, process.span)
            }
            ProcessKind::Parenthesized(inner) => {
                let open = self.text("(", process.span.start);
                let close = self.last(")", process.span);
                self.parenthesized(process.span, open, inner, close)
            }
            ProcessKind::Command(command) => self.command(process.span, command),
        }
    }

    fn parenthesized(self, span: Span, open: Doc, inner: &Process, close: Doc) -> Doc {
        let is_broken =
            self.ends_line(span.start, inner.span.start) || self.ends_line(inner.span.end, span.end);
        let inside = Doc::Indented(vec![Doc::Soft, self.within(inner, Strength::Choice)]);
        self.group(vec![open, inside, Doc::Soft, close], span).broken_if(is_broken)
    }

    /// Prints `a; b` or `a + b`. At a line break, `;` ends the line and `+` starts the next.
    fn joined(self, span: Span, all: &[Process], sign: &str, least: Strength) -> Doc {
        let parts = all.iter().map(|process| (self.within(process, least), process.span)).collect();
        let (parts, is_broken) = match least {
            Strength::Base => self.interspersed(parts, sign, |sign| [sign, Doc::Line]),
            _ => self.interspersed(parts, sign, |sign| [Doc::Line, sign, Doc::Blank]),
        };
        self.group(parts, span).broken_if(is_broken)
    }

    fn command(self, span: Span, command: &Command) -> Doc {
        let mut parts = Vec::new();
        if let Some(label) = &command.label {
            parts.extend([self.name(label), self.after(":", label.span.end), Doc::Blank]);
        }
        self.guard(&mut parts, &command.guard);
        parts.push(Doc::Blank);
        let end = command.guard.span.end;
        // Locate the brackets backward from the end of the command.
        let (update, at) =
            self.assignments("[", self.last("]", span), &command.update, span.end.saturating_sub(1));
        let data = |parts: &mut Vec<Doc>| {
            let (close, at) = self.bracket_before(")", at);
            let (data, at) = self.assignments("(", close, &command.data, at);
            parts.extend(data);
            at
        };
        match &command.action {
            Action::Send(channel, to) => {
                parts.extend([self.channel(channel), self.after("!", channel.span.end), Doc::Blank]);
                parts.push(self.expr(to, Within::alone()));
                if !matches!(to.kind, ExprKind::Parenthesized(_) | ExprKind::Call(..)) {
                    parts.push(Doc::Blank);
                }
                data(&mut parts);
            }
            Action::Receive(channel) => {
                parts.extend([self.channel(channel), self.after("?", channel.span.end), Doc::Blank]);
            }
            Action::Get(provider) => {
                parts.extend([
                    self.after("GET", end),
                    Doc::plain("@("),
                    self.expr(provider, Within::alone()),
                ]);
                let mut after = Vec::new();
                let at = data(&mut after);
                parts.push(self.before(")", at));
                parts.append(&mut after);
            }
            Action::Supply { is_myself, span } if self.is_article() => {
                parts.extend([self.after("SUPPLY", end), Doc::plain("@")]);
                parts.push(self.text(if *is_myself { "SELF" } else { "TRUE" }, span.start));
                data(&mut parts);
            }
            Action::Supply { is_myself, span } => {
                parts.extend([self.after("SUPPLY", end), Doc::plain("@(")]);
                parts.push(self.text(if *is_myself { "myself" } else { "any" }, span.start));
                parts.push(self.after(")", span.end));
                data(&mut parts);
            }
        }
        parts.extend(update);
        self.group(vec![Doc::Indented(parts)], span)
    }

    /// Appends `{ψ}`, or `<ψ>` in the article's syntax.
    fn guard(self, parts: &mut Vec<Doc>, guard: &Expr) {
        let inside = self.expr(guard, Within::alone());
        let (open, close) = if self.is_article() { ("<", ">") } else { ("{", "}") };
        parts.push(self.before(open, guard.span.start));
        if self.is_article() && begins_with_sign(guard, open) {
            parts.push(Doc::Blank);
        }
        parts.extend([inside, self.after(close, guard.span.end)]);
    }

    /// Prints the bracket that precedes offset `end` in the source. Also returns its offset.
    fn bracket_before(self, bracket: &str, end: usize) -> (Doc, usize) {
        (self.before(bracket, end), self.source.word_before(bracket, end).unwrap_or(end))
    }

    fn channel(self, channel: &Channel) -> Doc {
        self.text(channel.name.as_deref().unwrap_or("*"), channel.span.start)
    }

    /// Prints bracketed assignments whose closing bracket is at offset `end`. Also returns the offset of the
    /// opening bracket.
    fn assignments(self, open: &str, close: Doc, all: &[Assignment], end: usize) -> (Vec<Doc>, usize) {
        let start = all.first().map_or(end, |first| first.name.span.start);
        let (open, at) = self.bracket_before(open, start);
        let all = all.iter().map(|Assignment { name, value }| {
            let span = name.span.to(value.span);
            let parts = vec![
                self.name(name),
                Doc::Blank,
                self.after(":=", name.span.end),
                Doc::Blank,
                self.expr(value, Within::alone()),
            ];
            (self.group(parts, span), span)
        });
        (vec![open, self.separated(all.collect(), ","), close], at)
    }
}
