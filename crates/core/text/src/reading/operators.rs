//! Operator-precedence parsing for all languages (Dijkstra's shunting-yard algorithm).
//!
//! A grammar consists of two functions: one parses the start of an operand ([`Start`]), and the other parses
//! the token after an operand ([`Next`]). Each operator comes with a function that builds its node from the
//! operands and the span of the whole node. [`operators`] does not recurse. A grammar bounds the depth of its
//! trees by inspecting [`Pending`].

use super::{Input, ParseResult, Vocabulary};
use crate::diagnostic::Diagnostic;
use crate::source::Span;

/// Builds a node from one operand.
pub type Unary<'f, T> = Box<dyn FnOnce(T, Span) -> T + 'f>;
/// Builds a node from two operands. An error stops the parser at the operator.
pub type Binary<'f, T> = Box<dyn FnOnce(T, T, Span) -> Result<T, Diagnostic> + 'f>;
/// Builds a node from two or more operands.
pub type Variadic<'f, T> = Box<dyn FnOnce(Vec<T>, Span) -> T + 'f>;

/// The start of an operand.
pub enum Start<'f, T> {
    /// A complete operand.
    Operand(T),
    /// A prefix operator that binds tighter than all other operators.
    Prefix(Unary<'f, T>),
    /// A prefix operator whose operand extends as far to the right as possible.
    Binder(Unary<'f, T>),
    /// Tokens that end with an opening parenthesis.
    Open(Unclosed, Unary<'f, T>),
}

/// The reaction to a missing `)`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Unclosed {
    /// The parser fails.
    Fail,
    /// The parser reports the mistake and continues as if the `)` were there.
    Report,
}

/// The continuation of an operand. An infix operator has a level; higher levels bind tighter.
pub enum Next<'f, T> {
    /// No operator follows.
    End,
    /// A postfix operator, which binds tighter than all infix operators.
    Postfix(Unary<'f, T>),
    /// A left-associative operator.
    Left(u8, Binary<'f, T>),
    /// A right-associative operator.
    Right(u8, Binary<'f, T>),
    /// An n-ary operator. Its repetitions form a single node, which is built by the function of the first
    /// occurrence.
    List(u8, Variadic<'f, T>),
}

impl<'f, T> Next<'f, T> {
    /// Creates a [`Next::List`] operator whose node has no span.
    pub fn list(level: u8, build: impl FnOnce(Vec<T>) -> T + 'f) -> Self {
        Next::List(level, Box::new(|operands, _| build(operands)))
    }
}

/// The location of a pending operator.
#[derive(Clone, Copy)]
pub struct Operator {
    /// The span of the first token of the operator's node.
    pub start: Span,
    /// The span of the operator itself.
    pub sign: Span,
    /// The number of tokens before the operator.
    position: usize,
}

/// An incomplete node.
enum Node<'f, T> {
    Prefix(Unary<'f, T>),
    Binder(Unary<'f, T>),
    Open(Unclosed, Span, Unary<'f, T>),
    Binary(u8, T, Binary<'f, T>),
    List(u8, Vec<T>, Variadic<'f, T>),
}

impl<T> Node<'_, T> {
    /// Returns the level, if this is an infix operator.
    fn level(&self) -> Option<u8> {
        match self {
            Node::Binary(level, ..) | Node::List(level, ..) => Some(*level),
            Node::Prefix(_) | Node::Binder(_) | Node::Open(..) => None,
        }
    }
}

/// The operators and parentheses whose last operand is still being parsed, outermost first.
pub struct Pending<'f, T>(Vec<(Operator, Node<'f, T>)>);

/// A complete operand and its first token.
type Operand<T> = (Span, T);

impl<'f, T> Pending<'f, T> {
    /// Returns the number of pending operators and parentheses.
    pub fn depth(&self) -> usize {
        self.0.len()
    }

    /// Returns the number of pending prefix operators and parentheses.
    pub fn nesting(&self) -> usize {
        self.0.iter().filter(|(_, node)| node.level().is_none()).count()
    }

    /// Returns the number of open parentheses.
    pub fn parentheses(&self) -> usize {
        self.0.iter().filter(|(_, node)| matches!(node, Node::Open(..))).count()
    }

    /// Returns the pending infix operator of this level, unless a parenthesis or a binder was opened after
    /// it.
    pub fn infix(&self, level: u8) -> Option<Operator> {
        let mut infixes = self.0.iter().rev().map_while(|(operator, node)| Some((operator, node.level()?)));
        infixes.find(|(_, other)| *other == level).map(|(operator, _)| *operator)
    }

    /// Returns the innermost open parenthesis.
    fn open(&self) -> Option<(Unclosed, Span)> {
        self.0.iter().rev().find_map(|(_, node)| match node {
            Node::Open(unclosed, span, _) => Some((*unclosed, *span)),
            _ => None,
        })
    }

    /// Completes pending nodes, innermost first, while `is_due` holds. `operand` ends just before `input`.
    fn reduce<'a, V: Vocabulary>(
        &mut self,
        input: Input<'a, V>,
        mut operand: Operand<T>,
        mut is_due: impl FnMut(&Node<'f, T>) -> bool,
    ) -> ParseResult<'a, V, Operand<T>> {
        while let Some((operator, node)) = self.0.pop_if(|(_, node)| is_due(node)) {
            let span = input.span_from(operator.start);
            let last = operand.1;
            let tree = match node {
                Node::Prefix(build) | Node::Binder(build) | Node::Open(_, _, build) => build(last, span),
                Node::Binary(_, left, build) => {
                    build(left, last, span).map_err(|error| input.rewound(operator.position).error(error))?
                }
                Node::List(_, mut operands, build) => {
                    operands.push(last);
                    build(operands, span)
                }
            };
            operand = (operator.start, tree);
        }
        Ok((input, operand))
    }

    /// Closes the innermost parenthesis, whose contents end before `input`.
    fn close<'a, V: Vocabulary>(
        &mut self,
        input: Input<'a, V>,
        operand: Operand<T>,
    ) -> ParseResult<'a, V, Operand<T>> {
        let (_, operand) = self.reduce(input, operand, |node| !matches!(node, Node::Open(..)))?;
        let rest = if input.word() == ")" { input.advance() } else { input };
        let mut is_first = true;
        self.reduce(rest, operand, |_| std::mem::take(&mut is_first))
    }
}

/// Parses operands joined by operators, up to the first token that cannot continue the expression. `next`
/// also receives the most recent operand.
///
/// # Errors
/// The errors of `start`, `next` and the node builders, and a missing `)`.
pub fn operators<'a, 'f, V: Vocabulary, T>(
    mut input: Input<'a, V>,
    mut start: impl FnMut(Input<'a, V>, &Pending<'f, T>) -> ParseResult<'a, V, Start<'f, T>>,
    mut next: impl FnMut(Input<'a, V>, &Pending<'f, T>, &T) -> ParseResult<'a, V, Next<'f, T>>,
) -> ParseResult<'a, V, T> {
    let mut pending = Pending(Vec::new());
    loop {
        let first = input.peek().span;
        let (rest, found) = start(input, &pending)?;
        let operator = Operator { start: first, sign: rest.span_from(first), position: input.position() };
        input = rest;
        match found {
            Start::Prefix(build) => pending.0.push((operator, Node::Prefix(build))),
            Start::Binder(build) => pending.0.push((operator, Node::Binder(build))),
            Start::Open(unclosed, build) => {
                pending.0.push((operator, Node::Open(unclosed, input.previous(), build)));
            }
            Start::Operand(tree) => match after_operand(input, (first, tree), &mut pending, &mut next)? {
                (rest, Some(whole)) => return Ok((rest, whole)),
                (rest, None) => input = rest,
            },
        }
    }
}

/// Parses the tokens after an operand. Returns the whole tree at the end of the expression, and `None` after
/// an infix operator.
fn after_operand<'a, 'f, V: Vocabulary, T>(
    mut input: Input<'a, V>,
    mut operand: Operand<T>,
    pending: &mut Pending<'f, T>,
    next: &mut impl FnMut(Input<'a, V>, &Pending<'f, T>, &T) -> ParseResult<'a, V, Next<'f, T>>,
) -> ParseResult<'a, V, Option<T>> {
    loop {
        operand = pending.reduce(input, operand, |node| matches!(node, Node::Prefix(_)))?.1;
        if input.word() == ")" && pending.open().is_some() {
            (input, operand) = pending.close(input, operand)?;
            continue;
        }

        let (rest, found) = next(input, pending, &operand.1)?;
        let least = match found {
            Next::Left(level, _) => level,
            Next::Right(level, _) | Next::List(level, _) => level + 1,
            Next::End | Next::Postfix(_) => u8::MAX,
        };
        let (start, left) = pending.reduce(input, operand, |node| node.level() >= Some(least))?.1;

        let node = match (found, pending.0.last_mut()) {
            (Next::List(level, _), Some((_, Node::List(other, operands, _)))) if level == *other => {
                operands.push(left);
                return Ok((rest, None));
            }
            (Next::List(level, build), _) => Node::List(level, vec![left], build),
            (Next::Left(level, build) | Next::Right(level, build), _) => Node::Binary(level, left, build),
            (Next::Postfix(build), _) => {
                input = rest;
                operand = (start, build(left, rest.span_from(start)));
                continue;
            }
            (Next::End, _) => {
                let Some((unclosed, open)) = pending.open() else {
                    let (_, (_, whole)) = pending.reduce(input, (start, left), |_| true)?;
                    return Ok((input, Some(whole)));
                };
                match unclosed {
                    Unclosed::Fail => return input.fail(input.unclosed_by(open, ")")),
                    Unclosed::Report => input.report(input.unclosed_by(open, ")")),
                }
                (input, operand) = pending.close(input, (start, left))?;
                continue;
            }
        };

        let sign = rest.span_from(input.peek().span);
        pending.0.push((Operator { start, sign, position: input.position() }, node));
        return Ok((rest, None));
    }
}
