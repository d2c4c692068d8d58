//! Parses LTL formulas from the tokens of any language.
//!
//! Operator precedence follows NuSMV. From tightest to loosest: atoms (including their comparisons);
//! `! X F G <<o>> [[o]]`; `U R W`; `&`; `|`; `<->`; `->`. Binary operators associate to the left, and
//! quantifiers extend as far to the right as possible. `a -> b -> c` and `a -> b <-> c` are rejected, because
//! Spin groups them to the left and NuSMV to the right.
//!
//! The [`Vocabulary`] of a language must include these symbols. `X F G U R W true false` may be either names
//! or reserved words in it. The language parses its own atoms in [`Notation::atom`]. Parsing is total and
//! does not recurse.

use std::cell::Cell;

use paramcheck_text::diagnostic::codes::temporal::ONLY_INITIAL_STATE;
use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::reading::operators::{Next, Start, Unclosed, operators};
use paramcheck_text::reading::{Input, ParseResult, TokenKind, Vocabulary};
use paramcheck_text::source::Span;

use super::{Binary, Formula, Modality, Unary};

/// The maximum nesting depth of a formula.
pub const MAX_DEPTH: usize = 200;

/// A quantifier that lacks only its body: builds an atom from the body and the body's span.
pub type Binder<A> = Box<dyn FnOnce(Formula<A>, Span) -> A>;

/// The language-specific parts of the formula syntax.
pub trait Notation {
    /// The language of the tokens.
    type Language: Vocabulary;

    /// The atoms of the language.
    type Atom;

    /// The diagnostic code for a formula that is nested too deeply.
    const TOO_DEEP: Code;
    /// The diagnostic code for a nonstandard spelling of an operator.
    const WRONG_OPERATOR: Code;
    /// The diagnostic code for an arrow that follows `->` without parentheses.
    const AMBIGUOUS_ARROWS: Code;

    /// Parses an atom. The atom ends before `& | -> <-> U R W`, an unmatched `)`, or any token that ends the
    /// formula.
    ///
    /// # Errors
    /// The input does not start with an atom.
    fn atom(input: Input<'_, Self::Language>) -> ParseResult<'_, Self::Language, Self::Atom>;

    /// Parses the observation between `<<` and `>>`, or between `[[` and `]]`.
    ///
    /// # Errors
    /// The input does not start with an observation.
    fn observation(input: Input<'_, Self::Language>) -> ParseResult<'_, Self::Language, Self::Atom> {
        Self::atom(input)
    }

    /// Parses the head of a quantifier whose body is a temporal formula. Returns `None` if no quantifier
    /// starts here.
    ///
    /// # Errors
    /// The head is malformed.
    fn quantifier(
        input: Input<'_, Self::Language>,
    ) -> ParseResult<'_, Self::Language, Option<Binder<Self::Atom>>> {
        Ok((input, None))
    }

    /// Whether the next token, which is `(`, `true` or `false`, begins an atom rather than a subformula.
    fn begins_atom(_input: Input<'_, Self::Language>) -> bool {
        false
    }

    /// Whether the formula ends here although the next token looks like an operator, as with a definition
    /// named `R`.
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
    /// Returns the precedence level. Higher levels bind tighter.
    fn level(self) -> u8 {
        match self {
            Infix::Implies => 0,
            Infix::Iff => 1,
            Infix::Or => 2,
            Infix::And => 3,
            Infix::Temporal(_) => 4,
        }
    }
}

/// A parsed subformula.
struct Operand<A> {
    formula: Formula<A>,
    span: Span,
    depth: usize,
    /// The outermost binary operator, unless the subformula is in parentheses.
    bare: Option<Infix>,
    /// If that operator is an arrow, the span of the operand before the first arrow.
    before_arrows: Option<Span>,
    /// The first atom that is outside all temporal operators, and not in a premise.
    initial: Option<Span>,
    /// Whether it begins like `G a`, without parentheses, so that a reader may extend the `G` over what follows.
    has_open_always: bool,
}

/// Facts about the operands parsed so far.
#[derive(Default)]
struct Seen {
    /// The depth of the deepest operand.
    deepest: Cell<usize>,
    /// The first `a -> b -> c` or `a -> b <-> c`: the spans of `a`, of `b`, and of everything after the first arrow.
    ambiguous: Cell<Option<[Span; 3]>>,
}

impl Seen {
    fn operand<A>(&self, formula: Formula<A>, span: Span, depth: usize) -> Operand<A> {
        self.deepest.set(self.deepest.get().max(depth));
        Operand {
            formula,
            span,
            depth,
            bare: None,
            before_arrows: None,
            initial: None,
            has_open_always: false,
        }
    }

    /// Returns a prefix operator that applies `build` to its operand.
    fn prefix<'f, A>(&'f self, build: impl FnOnce(Formula<A>) -> Formula<A> + 'f) -> Start<'f, Operand<A>> {
        Start::Prefix(Box::new(|inner, span| {
            let is_literal =
                inner.depth <= 1 && inner.formula.parts().count() <= 1 && !inner.formula.is_temporal();
            let formula = build(inner.formula);
            let has_open_always = is_literal && matches!(formula, Formula::Unary(Unary::Globally, _));
            let initial = if formula.is_temporal() { None } else { inner.initial };
            Operand { initial, has_open_always, ..self.operand(formula, span, inner.depth + 1) }
        }))
    }

    /// Applies a binary operator.
    fn join<A>(&self, left: Operand<A>, infix: Infix, right: Operand<A>, span: Span) -> Operand<A> {
        if let (Infix::Implies, Some(second), None) = (infix, right.before_arrows, self.ambiguous.get()) {
            self.ambiguous.set(Some([left.span, second, right.span]));
        }
        let is_arrow = matches!(infix, Infix::Implies | Infix::Iff);
        let before_arrows = is_arrow.then(|| left.before_arrows.unwrap_or(left.span));
        // Extending a conjunction or disjunction does not make it deeper.
        let is_continued = matches!(infix, Infix::And | Infix::Or) && left.bare == Some(infix);
        let depth = (right.depth + 1).max(left.depth + usize::from(!is_continued));
        let initial = match infix {
            Infix::Temporal(_) => None,
            Infix::Implies if !matches!(right.formula, Formula::True | Formula::False) => right.initial,
            Infix::Implies | Infix::Iff | Infix::Or | Infix::And => left.initial.or(right.initial),
        };
        let initial = initial.or((is_arrow && left.has_open_always).then_some(span));
        let has_open_always = left.has_open_always && right.initial.is_some();

        let left = left.formula;
        let right = right.formula;
        let formula = match infix {
            Infix::And => Formula::And(listed(left, right, is_continued)),
            Infix::Or => Formula::Or(listed(left, right, is_continued)),
            Infix::Implies => Formula::Implies(Box::new(left), Box::new(right)),
            Infix::Iff => Formula::Iff(Box::new(left), Box::new(right)),
            Infix::Temporal(binary) => Formula::Binary(binary, Box::new(left), Box::new(right)),
        };
        Operand {
            bare: Some(infix),
            before_arrows,
            initial,
            has_open_always,
            ..self.operand(formula, span, depth)
        }
    }
}

/// Parses a formula, up to the first token that cannot continue it. Warns if it requires something of the initial
/// state alone.
///
/// # Errors
/// The formula has a syntax error, is nested too deeply, or has arrows that need parentheses.
pub fn formula<N: Notation>(input: Input<'_, N::Language>) -> ParseResult<'_, N::Language, Formula<N::Atom>> {
    let seen = &Seen::default();
    let (rest, whole) = operators(
        input,
        |input, pending| start::<N>(input, pending.depth(), seen),
        |input, _, _| {
            let Some((rest, infix)) = infix::<N>(input) else { return Ok((input, Next::End)) };
            let associate = if infix == Infix::Implies { Next::Right } else { Next::Left };
            let join = move |left, right, span| Ok(seen.join(left, infix, right, span));
            Ok((rest, associate(infix.level(), Box::new(join))))
        },
    )?;
    if let Some(spans) = seen.ambiguous.get() {
        return rest.fail(ambiguous_arrows::<N>(input, spans));
    }

    if let Some(atom) = whole.initial {
        let message = "this condition is only about the initial state";
        let warning = Diagnostic::new(&ONLY_INITIAL_STATE, message, atom, "outside all temporal operators");
        input.report(warning.help("for all states, put it inside the parentheses of `G (…)`"));
    }
    Ok((rest, whole.formula))
}

/// Parses an atom, a prefix operator or a `(`, nested inside `depth` operators and parentheses.
fn start<'a, 'f, N: Notation<Atom: 'f>>(
    input: Input<'a, N::Language>,
    depth: usize,
    seen: &'f Seen,
) -> ParseResult<'a, N::Language, Start<'f, Operand<N::Atom>>> {
    if depth.max(seen.deepest.get()) > MAX_DEPTH {
        let help = format!("operators and parentheses may be nested at most {MAX_DEPTH} levels deep");
        return input.fail(input.diagnose(N::TOO_DEEP, "the formula is nested too deeply", "").help(help));
    }

    if let (rest, Some(binder)) = N::quantifier(input)? {
        let bind = move |body: Operand<N::Atom>, span| {
            let formula = Formula::Atom(binder(body.formula, body.span));
            Operand { initial: body.initial, ..seen.operand(formula, span, body.depth + 1) }
        };
        return Ok((rest, Start::Binder(Box::new(bind))));
    }

    let first = input.peek().span;
    if let Some((modality, inside)) = opening(input) {
        let (rest, observation) = N::observation(inside)?;
        let [_, close] = modality.brackets();
        let last = twice(rest, close).ok_or_else(|| rest.error(rest.unclosed_by(first, close)))?;
        let observe = move |inner| Formula::Observation(modality, observation, Box::new(inner));
        return Ok((last.advance(), seen.prefix(observe)));
    }

    let unary = |unary| seen.prefix(move |inner| Formula::Unary(unary, Box::new(inner)));
    let found = match input.word() {
        "(" if !N::begins_atom(input) => Start::Open(
            Unclosed::Fail,
            Box::new(|inner: Operand<N::Atom>, span| Operand {
                span,
                bare: None,
                before_arrows: None,
                has_open_always: false,
                ..inner
            }),
        ),
        "!" => seen.prefix(Formula::negated),
        word @ ("X" | "F" | "G") if continues_term(input.advance()) => {
            let message = format!("`{word}` could be a temporal operator or a name");
            let help = format!(
                "write `{word} (…)` for the operator; a condition cannot begin with the name `{word}`, so swap its sides"
            );
            return input.fail(input.diagnose(N::WRONG_OPERATOR, message, "ambiguous").help(help));
        }
        "X" => unary(Unary::Next),
        "F" => unary(Unary::Finally),
        "G" => unary(Unary::Globally),
        "true" if !N::begins_atom(input) => Start::Operand(seen.operand(Formula::True, first, 0)),
        "false" if !N::begins_atom(input) => Start::Operand(seen.operand(Formula::False, first, 0)),
        word if is_run_together(input) => {
            let apart = word.chars().map(String::from).collect::<Vec<_>>().join(" ");
            let message = format!("`{word}` is written `{apart}`");
            return input.fail(input.diagnose(N::WRONG_OPERATOR, message, format!("expected `{apart}`")));
        }
        _ => {
            let (rest, atom) = N::atom(input)?;
            let span = rest.span_from(first);
            let operand = Operand { initial: Some(span), ..seen.operand(Formula::Atom(atom), span, 0) };
            return Ok((rest, Start::Operand(operand)));
        }
    };
    Ok((input.advance(), found))
}

/// Returns the tokens within `span` on one line, without comments. `input` must not be past the start of
/// `span`.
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

/// Returns the error for `a -> b -> c` and `a -> b <-> c`, which shows both readings.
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

/// Parses the opening brackets of an observation, and returns the modality and the remaining input.
fn opening<V: Vocabulary>(input: Input<'_, V>) -> Option<(Modality, Input<'_, V>)> {
    [Modality::Diamond, Modality::Box].into_iter().find_map(|modality| {
        let last = twice(input, modality.brackets()[0])?;
        Some((modality, last.advance()))
    })
}

/// Matches a doubled symbol such as `<<`, which may be one token or two adjacent tokens. Returns the input
/// positioned at its last token.
fn twice<'a, V: Vocabulary>(input: Input<'a, V>, sign: &str) -> Option<Input<'a, V>> {
    if input.word() == sign {
        return Some(input);
    }
    let rest = input.advance();
    let is_half = |word: &str| word.len() == 1 && sign.starts_with(word);
    (is_half(input.word()) && is_followed(input, rest.word()) && is_half(rest.word())).then_some(rest)
}

/// Whether the next token can both begin an atom and follow a name in one, as a subtraction or an index.
fn continues_term<V: Vocabulary>(input: Input<'_, V>) -> bool {
    input.word() == "-" || input.word() == "[" && !matches!(input.advance().word(), "[" | "]")
}

/// Whether the next token consists of operators without spaces between them, as in `GF did a`.
fn is_run_together<V: Vocabulary>(input: Input<'_, V>) -> bool {
    let word = input.word();
    let is_operators = word.len() > 1 && word.chars().all(|letter| "XFG".contains(letter));
    let next = input.advance();
    let is_operand =
        matches!(next.kind(), TokenKind::Name | TokenKind::Keyword(_)) && !is_infix_word(next.word());
    is_operators && (is_operand || ["(", "!", "#"].contains(&next.word()))
}

/// Whether `word` is an infix operator.
fn is_infix_word(word: &str) -> bool {
    ["U", "R", "W", "and", "or", "implies", "iff"].contains(&word)
}

/// Whether `word` immediately follows the next token, without white space.
fn is_followed<V: Vocabulary>(input: Input<'_, V>, word: &str) -> bool {
    let rest = input.advance();
    rest.word() == word && input.peek().span.end == rest.peek().span.start
}

/// Parses an infix operator and returns it with the remaining input. Reports nonstandard spellings.
fn infix<N: Notation>(input: Input<'_, N::Language>) -> Option<(Input<'_, N::Language>, Infix)> {
    // Some languages lex `<->` as two tokens.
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
        input.report(input.misspelled(N::WRONG_OPERATOR, right));
    }
    Some((input.advance(), found))
}

/// Returns the operands of a conjunction or disjunction. If `is_continued`, `right` is appended to the
/// operands of `left`.
fn listed<A>(left: Formula<A>, right: Formula<A>, is_continued: bool) -> Vec<Formula<A>> {
    match left {
        Formula::And(mut parts) | Formula::Or(mut parts) if is_continued => {
            parts.push(right);
            parts
        }
        left => vec![left, right],
    }
}
