//! The syntax tree and canonical text of structural conditions: atoms such as `x left y` in formulas over
//! components, and arrangements such as `some a left of some b`.

use std::fmt;

use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::quantified_interaction::Side;
use super::wsks::WsksName;

/// `x left y`, `x.out meets y.in`, `x first in Node`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StructuralAtom {
    /// The variable on the left.
    pub subject: Ident,
    /// The position that the atom asserts for the subject.
    pub position: Position,
    /// The span of the atom.
    pub span: Span,
}

/// The position of a component relative to other components.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Position {
    /// `above y`
    Related(Relation, Ident),
    /// `next y`, `next y in S`
    Next(Ident, Option<WsksName>),
    /// `first in S` (the left end) or `last in S` (the right end).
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
    /// `meets`, with an optional port for each component. Arrangements have no ports.
    Meets(Option<Ident>, Option<Ident>),
    /// `next+`: the transitive closure of a link.
    Closure(Ident),
}

/// `some a left of some b above some c`: a sequence of distinct components, each related to the next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrangement {
    /// The set that contains the first component.
    pub first: WsksName,
    /// For each further component, the relation from the previous component to it, and its set. There is at
    /// least one entry.
    pub rest: Vec<(Relation, WsksName)>,
    /// The span of the arrangement.
    pub span: Span,
}

impl Arrangement {
    /// Returns the set of each component, in order.
    pub fn sets(&self) -> impl Iterator<Item = &WsksName> {
        std::iter::once(&self.first).chain(self.rest.iter().map(|(_, set)| set))
    }
}

impl Position {
    /// Returns the first keyword.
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
    /// Returns the first keyword.
    pub fn word(&self) -> &'static str {
        match self {
            Relation::Side(side) => side.word(),
            Relation::Above => "above",
            Relation::Below => "below",
            Relation::Within(_) => "within",
            Relation::Meets(..) => "meets",
            Relation::Closure(_) => "+",
        }
    }

    /// Returns the spelling of the relation in an arrangement.
    pub(crate) fn in_arrangement(&self) -> String {
        match self {
            Relation::Side(side) => format!("{} of", side.word()),
            Relation::Within(predicate) => format!("within {}", predicate.text),
            Relation::Closure(link) => format!("{}+", link.text),
            _ => self.word().to_owned(),
        }
    }
}

impl fmt::Display for StructuralAtom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let x = &self.subject.text;
        let word = self.position.word();
        let dotted =
            |port: &Option<Ident>| port.as_ref().map_or(String::new(), |port| format!(".{}", port.text));
        match &self.position {
            Position::Related(Relation::Meets(p, q), y) => {
                write!(f, "{x}{} {word} {}{}", dotted(p), y.text, dotted(q))
            }
            Position::Related(Relation::Within(predicate), y) => {
                write!(f, "{x} {word} {} {}", predicate.text, y.text)
            }
            Position::Related(Relation::Closure(link), y) => write!(f, "{x} {}+ {}", link.text, y.text),
            Position::Related(_, y) | Position::Next(y, None) => write!(f, "{x} {word} {}", y.text),
            Position::Next(y, Some(set)) => write!(f, "{x} {word} {} in {set}", y.text),
            Position::End(_, set) => write!(f, "{x} {word} in {set}"),
        }
    }
}
