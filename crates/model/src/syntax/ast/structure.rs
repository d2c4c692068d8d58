//! What errors say of structure, as written, and its canonical text: the atoms `x left y` of formulas over
//! components, and arrangements, `some a left of some b`.

use std::fmt;

use super::WsksName;
use super::quantified_interaction::Side;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// `x left y`, `x.out meets y.in`, `x first in Node`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StructuralAtom {
    /// The variable that it begins with.
    pub subject: Ident,
    /// What is said of it.
    pub position: Position,
    /// The whole atom.
    pub span: Span,
}

/// Where a component stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Position {
    /// `above y`
    Related(Relation, Ident),
    /// `next y`, `next y in S`
    Next(Ident, Option<WsksName>),
    /// `first in S` (at the left end), `last in S`
    End(Side, WsksName),
}

/// A relation between two components.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Relation {
    /// `left`, `right`
    Side(Side),
    /// `above`
    Above,
    /// `below`
    Below,
    /// `within P`
    Within(Ident),
    /// `meets`, with the ports of the two. An arrangement has no ports.
    Meets(Option<Ident>, Option<Ident>),
}

/// `some a left of some b above some c`: different components, each related to the next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrangement {
    /// The set that the first is in.
    pub first: WsksName,
    /// For each further one, how the one before is related to it, and its set; at least one.
    pub rest: Vec<(Relation, WsksName)>,
    /// The whole.
    pub span: Span,
}

impl Arrangement {
    /// The sets of its components.
    pub fn sets(&self) -> impl Iterator<Item = &WsksName> {
        std::iter::once(&self.first).chain(self.rest.iter().map(|(_, set)| set))
    }
}

impl Position {
    /// The word that it begins with.
    pub fn word(&self) -> &'static str {
        match self {
            Position::Related(relation, _) => relation.word(),
            Position::Next(..) => "next",
            Position::End(Side::Left, _) => "first",
            Position::End(Side::Right, _) => "last",
        }
    }
}

impl Relation {
    /// The word that it begins with.
    pub fn word(&self) -> &'static str {
        match self {
            Relation::Side(side) => side.word(),
            Relation::Above => "above",
            Relation::Below => "below",
            Relation::Within(_) => "within",
            Relation::Meets(..) => "meets",
        }
    }

    /// How an arrangement spells it.
    pub(crate) fn in_arrangement(&self) -> String {
        match self {
            Relation::Side(side) => format!("{} of", side.word()),
            Relation::Within(predicate) => format!("within {}", predicate.text),
            _ => self.word().to_owned(),
        }
    }
}

impl fmt::Display for StructuralAtom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (x, word) = (&self.subject.text, self.position.word());
        let dotted =
            |port: &Option<Ident>| port.as_ref().map_or(String::new(), |port| format!(".{}", port.text));
        match &self.position {
            Position::Related(Relation::Meets(p, q), y) => {
                write!(f, "{x}{} {word} {}{}", dotted(p), y.text, dotted(q))
            }
            Position::Related(Relation::Within(predicate), y) => {
                write!(f, "{x} {word} {} {}", predicate.text, y.text)
            }
            Position::Related(_, y) | Position::Next(y, None) => write!(f, "{x} {word} {}", y.text),
            Position::Next(y, Some(set)) => write!(f, "{x} {word} {} in {set}", y.text),
            Position::End(_, set) => write!(f, "{x} {word} in {set}"),
        }
    }
}
