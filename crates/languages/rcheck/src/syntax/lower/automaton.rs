//! Builds structure automata, whose edges are commands. Locations are numbered as in the published tool.
//!
//! Location 0 is both the start and the end of the process. Each `;` takes the next number, and then its
//! operands are numbered from left to right. `a; b; c` means `(a; b); c` in the current syntax and
//! `a; (b; c)` in the article's. `rep` loops back to its start, so a process that follows it in a sequence is
//! unreachable.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::context::Context;
use crate::syntax::ast::{Command, Process, ProcessKind};
use crate::syntax::codes::meaning as codes;
use crate::syntax::vocabulary::Syntax;

/// A command between two locations.
pub(super) struct Edge<'f> {
    pub(super) command: &'f Command,
    pub(super) span: Span,
    pub(super) source: usize,
    pub(super) target: usize,
}

/// The structure automaton of a process.
pub(super) struct Automaton<'f> {
    syntax: Syntax,
    pub(super) locations: usize,
    pub(super) edges: Vec<Edge<'f>>,
}

impl<'f> Automaton<'f> {
    /// Creates an automaton with one location and no edges.
    pub(super) fn new(syntax: Syntax) -> Automaton<'f> {
        Automaton { syntax, locations: 1, edges: Vec::new() }
    }

    /// Adds the edges of an agent's top-level process.
    pub(super) fn process(&mut self, context: &mut Context<'_>, process: &'f Process) {
        self.between(context, process, 0, 0);
    }

    fn fresh(&mut self) -> usize {
        self.locations += 1;
        self.locations - 1
    }

    /// Adds the edges of `process`, leading from `source` to `target`. The parser's nesting limit bounds the
    /// recursion.
    fn between(&mut self, context: &mut Context<'_>, process: &'f Process, source: usize, target: usize) {
        match &process.kind {
            ProcessKind::Choice(all) => {
                for alternative in all {
                    self.between(context, alternative, source, target);
                }
            }
            ProcessKind::Sequence(all) => self.sequence(context, all, source, target),
            ProcessKind::Rep(inner) => self.between(context, inner, source, source),
            ProcessKind::Parenthesized(inner) => self.between(context, inner, source, target),
            ProcessKind::Command(command) => {
                self.edges.push(Edge { command, span: process.span, source, target });
            }
        }
    }

    fn sequence(&mut self, context: &mut Context<'_>, all: &'f [Process], source: usize, target: usize) {
        let mut between: Vec<usize> = Vec::new();
        if self.syntax == Syntax::Today {
            between = (1..all.len()).map(|_| self.fresh()).collect();
            between.reverse();
        }
        let mut source = source;
        for (position, process) in all.iter().enumerate() {
            let is_last = position + 1 == all.len();
            let next = match (is_last, between.get(position)) {
                (true, _) => target,
                (false, Some(next)) => *next,
                (false, None) => self.fresh(),
            };
            self.between(context, process, source, next);
            source = next;
            if let (ProcessKind::Rep(_), Some(successor)) = (&process.bare().kind, all.get(position + 1)) {
                context.report(unreachable(self.syntax, process.span, successor));
            }
        }
    }
}

/// Builds the warning for a process that follows a `rep`.
fn unreachable(syntax: Syntax, rep: Span, successor: &Process) -> Diagnostic {
    let message = "unreachable process after `rep …;`";
    let diagnostic = Diagnostic::new(&codes::UNREACHABLE, message, successor.span, "this is never reached")
        .label(rep, "this loop never ends");
    diagnostic.help(match syntax {
        Syntax::Today => {
            "the published tool parses `rep a; b` as `rep (a; b)`, so add parentheses if you \
             mean that; to leave the loop with `b`, write `rep a + b`"
        }
        Syntax::Article => "to leave the loop with `b`, write the choice `rep a + b`",
    })
}
