//! Prints formulas so that the text parses to the same formula.
//!
//! Besides the parentheses that the parser needs, the printer adds some for the reader. They enclose a
//! temporal prefix operator that is followed by a binary operator, as in `(G F a) -> G F b`. They also
//! enclose nested arrows and nested `U R W`, whose associativity varies between tools.

use std::fmt;

use super::{Binary, Formula, Modality, Unary};

/// The precedence of an operator. Higher levels bind tighter.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    Arrow,
    Or,
    And,
    Until,
    Unary,
}

impl Level {
    fn tighter(self) -> Level {
        match self {
            Level::Arrow => Level::Or,
            Level::Or => Level::And,
            Level::And => Level::Until,
            Level::Until | Level::Unary => Level::Unary,
        }
    }
}

impl Unary {
    /// Returns the operator in source syntax.
    pub fn spelling(self) -> &'static str {
        match self {
            Unary::Next => "X",
            Unary::Finally => "F",
            Unary::Globally => "G",
        }
    }
}

impl Binary {
    /// Returns the operator in source syntax.
    pub fn spelling(self) -> &'static str {
        match self {
            Binary::Until => "U",
            Binary::Release => "R",
            Binary::WeakUntil => "W",
        }
    }
}

impl Modality {
    /// Returns the opening and closing brackets of an observation.
    pub fn brackets(self) -> [&'static str; 2] {
        match self {
            Modality::Diamond => ["<<", ">>"],
            Modality::Box => ["[[", "]]"],
        }
    }
}

/// The position of a formula within the innermost enclosing parentheses.
#[derive(Clone, Copy, PartialEq)]
enum Position {
    /// Nothing follows the formula.
    Last,
    /// An infix operator follows the formula.
    Inner,
}

impl<A: fmt::Display> fmt::Display for Formula<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write(f, Level::Arrow, Position::Last)
    }
}

impl<A: fmt::Display> Formula<A> {
    /// Writes the formula in a context where operators looser than `level` need parentheses.
    fn write(&self, f: &mut fmt::Formatter<'_>, level: Level, position: Position) -> fmt::Result {
        let precedence = match self {
            Formula::And(parts) | Formula::Or(parts) if parts.len() == 1 => {
                return parts.iter().try_for_each(|part| part.write(f, level, position));
            }
            Formula::Iff(..) | Formula::Implies(..) => Level::Arrow,
            Formula::Or(parts) if !parts.is_empty() => Level::Or,
            Formula::And(parts) if !parts.is_empty() => Level::And,
            Formula::Binary(..) => Level::Until,
            _ => Level::Unary,
        };
        let is_temporal_prefix = matches!(self, Formula::Unary(..) | Formula::Observation(..));
        if precedence < level || is_temporal_prefix && position == Position::Inner {
            f.write_str("(")?;
            self.write_bare(f, precedence, Position::Last)?;
            return f.write_str(")");
        }
        self.write_bare(f, precedence, position)
    }

    fn write_bare(&self, f: &mut fmt::Formatter<'_>, precedence: Level, position: Position) -> fmt::Result {
        let list = |f: &mut fmt::Formatter<'_>, parts: &[Formula<A>], sign: &str| {
            for (index, part) in parts.iter().enumerate() {
                if index > 0 {
                    write!(f, " {sign} ")?;
                }
                part.write(
                    f,
                    precedence.tighter(),
                    if index + 1 == parts.len() { position } else { Position::Inner },
                )?;
            }
            Ok(())
        };
        let two = |f: &mut fmt::Formatter<'_>, left: &Formula<A>, sign: &str, right: &Formula<A>| {
            left.write(f, precedence.tighter(), Position::Inner)?;
            write!(f, " {sign} ")?;
            right.write(f, precedence.tighter(), position)
        };

        match self {
            Formula::True => f.write_str("true"),
            Formula::False => f.write_str("false"),
            Formula::Atom(atom) => write!(f, "{atom}"),
            Formula::And(parts) if parts.is_empty() => f.write_str("true"),
            Formula::Or(parts) if parts.is_empty() => f.write_str("false"),
            Formula::And(parts) => list(f, parts, "&"),
            Formula::Or(parts) => list(f, parts, "|"),
            Formula::Implies(left, right) => two(f, left, "->", right),
            Formula::Iff(left, right) => two(f, left, "<->", right),
            Formula::Binary(operator, left, right) => two(f, left, operator.spelling(), right),
            Formula::Not(inner) => {
                f.write_str("!")?;
                inner.write(f, Level::Unary, position)
            }
            Formula::Unary(operator, inner) => {
                write!(f, "{} ", operator.spelling())?;
                if let Formula::Atom(atom) = &**inner
                    && let text = atom.to_string()
                {
                    // The parser rejects an operator that could be the first name of the atom.
                    return if text.starts_with(['-', '[']) {
                        write!(f, "({text})")
                    } else {
                        f.write_str(&text)
                    };
                }
                inner.write(f, Level::Unary, Position::Last)
            }
            Formula::Observation(modality, observation, inner) => {
                let [open, close] = modality.brackets();
                write!(f, "{open}{observation}{close} ")?;
                inner.write(f, Level::Unary, Position::Last)
            }
        }
    }
}
