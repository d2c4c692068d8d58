//! Reading formulas from the tokens of any language.
//!
//! The precedence is NuSMV's. From tight to loose: atoms (with their comparisons); `! X F G <<o>> [[o]]`; `U R W`;
//! `&`; `|`; `<->`; `->`. Binary operators associate to the left, and quantifiers extend as far to the right as
//! possible. `a -> b -> c` and `a -> b <-> c` are rejected: Spin groups them to the left, NuSMV to the right.
//!
//! A language is a [`Vocabulary`] whose tokens include these signs; `X F G U R W true false` may be names or
//! reserved words of it. It reads its own atoms by [`Notation::atom`]. Reading is total and needs no stack:
//! operators and operands wait in lists (Dijkstra's shunting yard).

use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::reading::{Input, ParseResult, TokenKind, Vocabulary};
use paramcheck_text::source::Span;

use super::{Binary, Formula, Modality, Unary};

/// How deep a formula may be nested.
pub const MAX_DEPTH: usize = 200;

/// A quantifier that lacks only its body: builds an atom from the body and the body's span.
pub type Binder<A> = Box<dyn FnOnce(Formula<A>, Span) -> A>;

/// What a language has to say about formulas in it.
pub trait Notation {
    /// The language of the tokens.
    type Language: Vocabulary;

    /// Its atoms.
    type Atom;

    /// The code of the diagnostic about formulas that are nested too deep.
    const TOO_DEEP: Code;
    /// The code of the diagnostic about operators in another spelling.
    const WRONG_OPERATOR: Code;
    /// The code of the diagnostic about an arrow after `->` without parentheses.
    const AMBIGUOUS_ARROWS: Code;

    /// Reads an atom. It ends before `& | -> <-> U R W`, a `)` that it did not open, and whatever ends the
    /// formula.
    ///
    /// # Errors
    /// What was expected where there is no atom.
    fn atom(input: Input<'_, Self::Language>) -> ParseResult<'_, Self::Language, Self::Atom>;

    /// Reads what stands between `<<` and `>>`, or `[[` and `]]`.
    ///
    /// # Errors
    /// What was expected where there is no observation.
    fn observation(input: Input<'_, Self::Language>) -> ParseResult<'_, Self::Language, Self::Atom> {
        Self::atom(input)
    }

    /// Reads the head of a quantifier whose body is a temporal formula; `None` if none starts here.
    ///
    /// # Errors
    /// The head is malformed.
    fn quantifier(
        input: Input<'_, Self::Language>,
    ) -> ParseResult<'_, Self::Language, Option<Binder<Self::Atom>>> {
        Ok((input, None))
    }

    /// Whether an atom begins with the parenthesis that comes next, and not a formula.
    fn begins_atom(_input: Input<'_, Self::Language>) -> bool {
        false
    }

    /// Whether the formula ends here, though what comes next looks like an operator: a definition named `R`, say.
    fn ends(_input: Input<'_, Self::Language>) -> bool {
        false
    }
}

/// An operator between two formulas.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Infix {
    Implies,
    Iff,
    Or,
    And,
    Temporal(Binary),
}

impl Infix {
    /// How tightly it binds.
    fn level(self) -> usize {
        match self {
            Infix::Implies => 0,
            Infix::Iff => 1,
            Infix::Or => 2,
            Infix::And => 3,
            Infix::Temporal(_) => 4,
        }
    }
}

/// An operator before its operand.
enum Prefix<A> {
    Not,
    Unary(Unary),
    Observation(Modality, A),
    Quantifier(Binder<A>),
}

/// What waits for the operand to its right.
enum Waiting<A> {
    Open(Span),
    Prefix(Span, Prefix<A>),
    Infix(Infix),
}

/// A formula that was read.
struct Operand<A> {
    formula: Formula<A>,
    span: Span,
    depth: usize,
    /// Its outermost binary operator, unless it is in parentheses.
    bare: Option<Infix>,
    /// If that operator is an arrow: the operand before the first arrow.
    before_arrows: Option<Span>,
}

impl<A> Operand<A> {
    fn new(formula: Formula<A>, span: Span, depth: usize) -> Self {
        Operand { formula, span, depth, bare: None, before_arrows: None }
    }
}

/// What was read so far.
struct Stack<A> {
    waiting: Vec<Waiting<A>>,
    operands: Vec<Operand<A>>,
    /// The depth of the deepest operand.
    deepest: usize,
    /// The first `a -> b -> c` or `a -> b <-> c`: the spans of `a`, of `b`, and of everything after the first arrow.
    ambiguous: Option<[Span; 3]>,
}

/// Reads a formula, up to where none goes on.
///
/// # Errors
/// What was expected, that the formula is nested too deep, or that arrows need parentheses.
pub fn formula<N: Notation>(
    mut input: Input<'_, N::Language>,
) -> ParseResult<'_, N::Language, Formula<N::Atom>> {
    let start = input;
    let mut stack = Stack { waiting: Vec::new(), operands: Vec::new(), deepest: 0, ambiguous: None };
    loop {
        if stack.waiting.len().max(stack.deepest) > MAX_DEPTH {
            return input.fail(
                Diagnostic::new(N::TOO_DEEP, "a formula is nested too deep", input.peek().span, "")
                    .help(format!("at most {MAX_DEPTH} operators may wait for what they apply to")),
            );
        }
        // An operand, or what stands before it.
        let span = input.peek().span;
        let prefix = |prefix| Waiting::Prefix(span, prefix);
        if let (rest, Some(binder)) = N::quantifier(input)? {
            stack.waiting.push(prefix(Prefix::Quantifier(binder)));
            input = rest;
            continue;
        }
        match input.word() {
            "(" if !N::begins_atom(input) => stack.waiting.push(Waiting::Open(span)),
            "!" => stack.waiting.push(prefix(Prefix::Not)),
            "X" => stack.waiting.push(prefix(Prefix::Unary(Unary::Next))),
            "F" => stack.waiting.push(prefix(Prefix::Unary(Unary::Finally))),
            "G" => stack.waiting.push(prefix(Prefix::Unary(Unary::Globally))),
            "<<" | "<" | "[[" | "[" if opening(input).is_some() => {
                let Some((modality, inside)) = opening(input) else { return input.expected("a formula") };
                let (rest, observation) = N::observation(inside)?;
                let [_, close] = modality.brackets();
                let Some(last) = twice(rest, close) else {
                    return rest.fail(
                        Diagnostic::new(
                            <N::Language as Vocabulary>::CODES.unclosed_bracket,
                            format!("missing `{close}` before {}", rest.found()),
                            rest.gap(),
                            format!("expected `{close}`"),
                        )
                        .label(span, "to close this"),
                    );
                };
                stack.waiting.push(prefix(Prefix::Observation(modality, observation)));
                input = last;
            }
            word => {
                let (rest, formula) = match word {
                    "true" => (input.advance(), Formula::True),
                    "false" => (input.advance(), Formula::False),
                    _ if is_run_together(input) => {
                        let apart = word.chars().map(String::from).collect::<Vec<_>>().join(" ");
                        return input.fail(Diagnostic::new(
                            N::WRONG_OPERATOR,
                            format!("`{word}` is written `{apart}`"),
                            span,
                            format!("expected `{apart}`"),
                        ));
                    }
                    _ => {
                        let (rest, atom) = N::atom(input)?;
                        (rest, Formula::Atom(atom))
                    }
                };
                stack.operands.push(Operand::new(formula, rest.span_from(span), 0));
                stack.apply_unary();
                input = rest;
                while input.word() == ")" && stack.close(input.peek().span) {
                    input = input.advance();
                }
                let Some((rest, infix)) = infix::<N>(input) else {
                    return match stack.open() {
                        None => match (stack.finish(), stack.ambiguous) {
                            (_, Some(spans)) => input.fail(ambiguous_arrows::<N>(start, spans)),
                            (Some(formula), None) => Ok((input, formula)),
                            (None, None) => input.expected("a formula"),
                        },
                        Some(open) => input.fail(
                            Diagnostic::new(
                                <N::Language as Vocabulary>::CODES.unclosed_bracket,
                                format!("missing `)` before {}", input.found()),
                                input.gap(),
                                "expected `)`",
                            )
                            .label(open, "to close this"),
                        ),
                    };
                };
                stack.infix(infix);
                input = rest;
                continue;
            }
        }
        input = input.advance();
    }
}

/// The tokens within `span` on one line, without comments. `input` must not be past the start of `span`.
pub fn one_line<V: Vocabulary>(mut input: Input<'_, V>, span: Span) -> String {
    let mut line = String::new();
    let mut end = span.start;
    while !input.is_at_end() && input.peek().span.end <= span.end {
        let token = input.peek().span;
        if token.start >= span.start {
            if token.start > end && !line.is_empty() {
                line.push(' ');
            }
            line += input.word();
            end = token.end;
        }
        input = input.advance();
    }
    line
}

/// The error for `a -> b -> c` and `a -> b <-> c`, with both readings.
fn ambiguous_arrows<N: Notation>(
    input: Input<'_, N::Language>,
    [first, second, right]: [Span; 3],
) -> Diagnostic {
    let [a, b, rest] = [first, second, Span::new(second.end, right.end)].map(|span| one_line(input, span));
    Diagnostic::new(
        N::AMBIGUOUS_ARROWS,
        "these arrows need parentheses",
        first.to(right),
        "Spin and NuSMV read this differently",
    )
    .help(format!("write `({a} -> {b}) {rest}` for Spin's reading, or `{a} -> ({b} {rest})` for NuSMV's"))
}

/// The brackets that open an observation, and the input behind them.
fn opening<V: Vocabulary>(input: Input<'_, V>) -> Option<(Modality, Input<'_, V>)> {
    [Modality::Diamond, Modality::Box].into_iter().find_map(|modality| {
        let last = twice(input, modality.brackets()[0])?;
        Some((modality, last.advance()))
    })
}

/// A sign of two equal letters that comes next: one token, or two side by side. The input at its last token.
fn twice<'a, V: Vocabulary>(input: Input<'a, V>, sign: &str) -> Option<Input<'a, V>> {
    if input.word() == sign {
        return Some(input);
    }
    let rest = input.advance();
    let is_half = |word: &str| word.len() == 1 && sign.starts_with(word);
    (is_half(input.word()) && is_followed(input, rest.word()) && is_half(rest.word())).then_some(rest)
}

/// Whether operators stand here without blanks between, as in `GF did a`.
fn is_run_together<V: Vocabulary>(input: Input<'_, V>) -> bool {
    let word = input.word();
    let is_operators = word.len() > 1 && word.chars().all(|letter| "XFG".contains(letter));
    let next = input.advance();
    let is_operand =
        matches!(next.kind(), TokenKind::Name | TokenKind::Keyword(_)) && !is_infix_word(next.word());
    is_operators && (is_operand || ["(", "!", "#"].contains(&next.word()))
}

/// Whether a word stands between formulas.
fn is_infix_word(word: &str) -> bool {
    ["U", "R", "W", "and", "or", "implies", "iff"].contains(&word)
}

/// Whether this token comes next, with nothing between.
fn is_followed<V: Vocabulary>(input: Input<'_, V>, word: &str) -> bool {
    let rest = input.advance();
    rest.word() == word && input.peek().span.end == rest.peek().span.start
}

/// The operator that comes next, and what is behind it. Another spelling of one is reported.
fn infix<N: Notation>(input: Input<'_, N::Language>) -> Option<(Input<'_, N::Language>, Infix)> {
    // A language may have tokens that it is made of.
    if input.word() == "<-" && is_followed(input, ">") {
        return Some((input.advance().advance(), Infix::Iff));
    }
    let (found, right) = match input.word() {
        _ if matches!(input.kind(), TokenKind::End | TokenKind::Number) || N::ends(input) => return None,
        "U" => (Infix::Temporal(Binary::Until), None),
        "R" => (Infix::Temporal(Binary::Release), None),
        "W" => (Infix::Temporal(Binary::WeakUntil), None),
        "&" => (Infix::And, None),
        "|" => (Infix::Or, None),
        "->" => (Infix::Implies, None),
        "<->" => (Infix::Iff, None),
        "&&" | "and" => (Infix::And, Some("&")),
        "||" | "or" => (Infix::Or, Some("|")),
        "=>" | "implies" => (Infix::Implies, Some("->")),
        "<=>" | "iff" => (Infix::Iff, Some("<->")),
        _ => return None,
    };
    if let Some(right) = right {
        input.report(Diagnostic::new(
            N::WRONG_OPERATOR,
            format!("{} is written `{right}`", input.found()),
            input.peek().span,
            format!("expected `{right}`"),
        ));
    }
    Some((input.advance(), found))
}

impl<A> Stack<A> {
    fn push(&mut self, operand: Operand<A>) {
        self.deepest = self.deepest.max(operand.depth);
        self.operands.push(operand);
    }

    /// Applies the unary operators directly before the last operand. A quantifier keeps waiting.
    fn apply_unary(&mut self) {
        while let Some(Waiting::Prefix(_, Prefix::Not | Prefix::Unary(_) | Prefix::Observation(..))) =
            self.waiting.last()
        {
            self.reduce();
        }
    }

    /// An operator stands behind the last operand: those before it that bind tighter get it.
    fn infix(&mut self, infix: Infix) {
        while let Some(Waiting::Infix(before)) = self.waiting.last() {
            if before.level() < infix.level() || *before == Infix::Implies {
                break;
            }
            self.reduce();
        }
        self.waiting.push(Waiting::Infix(infix));
    }

    /// Handles the `)` at `span`. Returns whether it has a partner.
    fn close(&mut self, span: Span) -> bool {
        let Some(open) = self.open() else { return false };
        while !matches!(self.waiting.last(), Some(Waiting::Open(_))) {
            self.reduce();
        }
        self.waiting.pop();
        if let Some(Operand { formula, depth, .. }) = self.operands.pop() {
            self.push(Operand::new(formula, open.to(span), depth));
        }
        self.apply_unary();
        true
    }

    /// The innermost `(` that is not closed yet.
    fn open(&self) -> Option<Span> {
        self.waiting.iter().rev().find_map(|waiting| match waiting {
            Waiting::Open(span) => Some(*span),
            _ => None,
        })
    }

    fn finish(&mut self) -> Option<Formula<A>> {
        while !self.waiting.is_empty() {
            self.reduce();
        }
        self.operands.pop().map(|operand| operand.formula)
    }

    /// Applies the last operator that waits. There are as many operands as it takes.
    fn reduce(&mut self) {
        let (Some(operator), Some(right)) = (self.waiting.pop(), self.operands.pop()) else { return };
        let depth = right.depth + 1;
        let infix = match operator {
            Waiting::Open(_) => return self.push(right),
            Waiting::Prefix(start, prefix) => {
                let formula = match prefix {
                    Prefix::Not => right.formula.negated(),
                    Prefix::Unary(unary) => Formula::Unary(unary, Box::new(right.formula)),
                    Prefix::Observation(modality, observation) => {
                        Formula::Observation(modality, observation, Box::new(right.formula))
                    }
                    Prefix::Quantifier(binder) => Formula::Atom(binder(right.formula, right.span)),
                };
                return self.push(Operand::new(formula, start.to(right.span), depth));
            }
            Waiting::Infix(infix) => infix,
        };
        let Some(left) = self.operands.pop() else { return self.push(right) };
        if let (Infix::Implies, Some(second)) = (infix, right.before_arrows) {
            self.ambiguous.get_or_insert([left.span, second, right.span]);
        }
        let is_arrow = matches!(infix, Infix::Implies | Infix::Iff);
        let before_arrows = is_arrow.then(|| left.before_arrows.unwrap_or(left.span));
        let span = left.span.to(right.span);
        // A list that is continued does not become deeper.
        let is_continued = matches!(infix, Infix::And | Infix::Or) && left.bare == Some(infix);
        let depth = depth.max(left.depth + usize::from(!is_continued));
        let (left, right) = (left.formula, right.formula);
        let formula = match infix {
            Infix::And => Formula::And(listed(left, right, is_continued)),
            Infix::Or => Formula::Or(listed(left, right, is_continued)),
            Infix::Implies => Formula::Implies(Box::new(left), Box::new(right)),
            Infix::Iff => Formula::Iff(Box::new(left), Box::new(right)),
            Infix::Temporal(binary) => Formula::Binary(binary, Box::new(left), Box::new(right)),
        };
        self.push(Operand { formula, span, depth, bare: Some(infix), before_arrows });
    }
}

/// The operands of a conjunction or disjunction: those of the left one, if it is continued, and one more.
fn listed<A>(left: Formula<A>, right: Formula<A>, is_continued: bool) -> Vec<Formula<A>> {
    match left {
        Formula::And(mut parts) | Formula::Or(mut parts) if is_continued => {
            parts.push(right);
            parts
        }
        left => vec![left, right],
    }
}
