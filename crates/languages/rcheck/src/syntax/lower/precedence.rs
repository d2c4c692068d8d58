//! Warns where standard LTL precedence (NuSMV's) would group a property differently.
//!
//! The parentheses of the source divide a property into regions. Each region is flattened into its operators
//! and operands, and regrouped by the standard rules. A *reading* is represented by the set of spans that it
//! groups.

use std::collections::BTreeSet;

use paramcheck_text::comment::brief_line;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use crate::syntax::ast::{Expr, ExprKind, Level, Operator};
use crate::syntax::codes::meaning as codes;
use crate::syntax::vocabulary::Rcheck;

/// The precedence levels of the binary operators in standard LTL, from lowest to highest.
const STANDARD: [Level; 5] = [Level::Implies, Level::Iff, Level::Or, Level::And, Level::Until];

/// The start and end offset of each subformula whose top operator is binary.
type Groups = BTreeSet<(usize, usize)>;

/// An operator or operand of a region, with the span of the subformula that it starts.
#[derive(Clone, Copy)]
enum Piece {
    Prefix(Span),
    Quantifier(Span),
    Infix(Level),
    Operand(Span),
}

/// Warns about each region of `formula` that standard LTL reads differently. Returns the text of `formula`, with
/// parentheses added in these regions to show the reading that is checked.
pub(super) fn check(formula: &Expr, text: &str, diagnostics: &mut Vec<Diagnostic>) -> String {
    let mut added = Groups::new();
    let mut roots = vec![formula];
    while let Some(root) = roots.pop() {
        let mut region = Region::default();
        region.flatten(root, &mut roots);
        let mut ours = region.groups;
        let (mut standard, prefixed) = standard_groups(&region.pieces);
        if ours == standard {
            continue;
        }
        standard.extend(prefixed);
        for groups in [&mut ours, &mut standard] {
            groups.remove(&(root.span.start, root.span.end));
        }
        let [here, there] =
            [&ours, &standard].map(|groups| brief_line(&parenthesized(text, root.span, groups)));
        let message = "standard LTL precedence groups this differently";
        diagnostics.push(
            Diagnostic::new(
                &codes::NONSTANDARD_PRECEDENCE,
                message,
                root.span,
                format!("this is checked as `{here}`"),
            )
            .help(format!("the standard grouping is `{there}`; add parentheses to show which one you mean")),
        );
        added.extend(ours);
    }
    parenthesized(text, formula.span, &added)
}

/// A maximal part of a formula that contains no parentheses.
#[derive(Default)]
struct Region {
    pieces: Vec<Piece>,
    /// The parser's reading.
    groups: Groups,
}

impl Region {
    /// Appends `expr`. The regions within its operands are added to `inner`.
    fn flatten<'a>(&mut self, expr: &'a Expr, inner: &mut Vec<&'a Expr>) {
        let (piece, body) = match &expr.kind {
            ExprKind::Chain(first, rest)
                if rest.iter().all(|(operator, _)| operator.level() < Level::Comparison) =>
            {
                self.groups.insert((expr.span.start, expr.span.end));
                self.flatten(first, inner);
                for (position, (operator, operand)) in rest.iter().enumerate() {
                    if *operator == Operator::Implies && position + 1 < rest.len() {
                        self.groups.insert((operand.span.start, expr.span.end));
                    }
                    self.pieces.push(Piece::Infix(operator.level()));
                    self.flatten(operand, inner);
                }
                return;
            }
            // The parser added these parentheses (`--as-rcheck`); the source does not have them.
            ExprKind::Parenthesized(body) if body.span == expr.span => return self.flatten(body, inner),
            ExprKind::Not(body) | ExprKind::Temporal(_, body) => (Piece::Prefix(expr.span), body),
            ExprKind::Observed { observation, body, .. } => {
                inner.push(observation);
                (Piece::Prefix(expr.span), body)
            }
            ExprKind::Quantified { body, .. } => (Piece::Quantifier(expr.span), body),
            _ => {
                expr.children(&mut |child| inner.push(child));
                return self.pieces.push(Piece::Operand(expr.span));
            }
        };
        self.pieces.push(piece);
        self.flatten(body, inner);
    }
}

/// Returns the standard reading, and the operands that need parentheses in R-CHECK to keep their prefix
/// operator from extending to the right.
fn standard_groups(pieces: &[Piece]) -> (Groups, Groups) {
    let mut groups = Groups::new();
    let mut prefixed = Groups::new();
    let mut open = vec![pieces];
    while let Some(pieces) = open.pop() {
        // The operators after a quantifier belong to its body.
        let outside = pieces.iter().take_while(|piece| !matches!(piece, Piece::Quantifier(_))).count();
        let positions = |level: Level| {
            (0..outside).filter(move |at| matches!(pieces[*at], Piece::Infix(other) if other == level))
        };
        let Some(level) = STANDARD.into_iter().find(|level| positions(*level).next().is_some()) else {
            open.extend(pieces.get(outside + 1..));
            continue;
        };
        groups.extend(extent(pieces));
        let mut start = 0;
        for at in positions(level) {
            let operand = &pieces[start..at];
            if level == Level::Implies {
                groups.extend(extent(&pieces[start..]));
            }
            if let [Piece::Prefix(_), ..] = operand {
                prefixed.extend(extent(operand));
            }
            open.push(operand);
            start = at + 1;
        }
        open.push(&pieces[start..]);
    }
    (groups, prefixed)
}

/// Returns the start and end offset of a subformula.
fn extent(pieces: &[Piece]) -> Option<(usize, usize)> {
    match (pieces.first()?, pieces.last()?) {
        (Piece::Prefix(first) | Piece::Quantifier(first) | Piece::Operand(first), Piece::Operand(last)) => {
            Some((first.start, last.end))
        }
        _ => None,
    }
}

/// Returns the text in `span` with parentheses around each group, on one line and without comments.
fn parenthesized(text: &str, span: Span, groups: &Groups) -> String {
    let mut marks: Vec<(usize, &str)> =
        groups.iter().flat_map(|(start, end)| [(*start, "("), (*end, ")")]).collect();
    marks.sort_unstable();
    let mut result = String::new();
    let mut from = span.start;
    for (at, mark) in marks.into_iter().chain([(span.end, "")]) {
        result.extend([text.get(from..at).unwrap_or(""), mark]);
        from = at;
    }
    excerpt(Rcheck::default(), &result, Span::new(0, result.len()))
}
