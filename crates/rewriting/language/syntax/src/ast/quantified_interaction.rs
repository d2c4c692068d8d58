//! The syntax tree of quantified participants, and their canonical text.

use std::fmt;

use itertools::Itertools;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// `all free left of x`, `some supply`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quantified {
    /// `all` or `some`.
    pub quantifier: Quantifier,
    /// The port.
    pub port: Ident,
    /// The region after the port.
    pub region: Region,
    /// The span from the quantifier to the end of the region.
    pub span: Span,
}

/// The quantifier that determines which components of a region take part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Quantifier {
    /// Every component that is neither named in the interaction nor picked by a `some`.
    All,
    /// Any one component that is neither named in the interaction nor picked by another `some`.
    Some,
}

impl Quantifier {
    /// Returns the keyword.
    pub fn word(self) -> &'static str {
        match self {
            Quantifier::All => "all",
            Quantifier::Some => "some",
        }
    }
}

/// A direction in document order, which is the order of atoms when all rules are expanded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Side {
    /// Earlier in document order.
    Left,
    /// Later in document order.
    Right,
}

impl Side {
    /// Returns the keyword.
    pub fn word(self) -> &'static str {
        match self {
            Side::Left => "left",
            Side::Right => "right",
        }
    }
}

/// The region of a quantified participant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Region {
    /// `in A` or `in A(y)`
    In {
        /// The predicate.
        predicate: Ident,
        /// The arguments, if there are parentheses.
        arguments: Option<Vec<Ident>>,
    },
    /// `left of x within P`, where both parts are optional.
    Around {
        /// The side and the variable.
        side: Option<(Side, Ident)>,
        /// The predicate.
        within: Option<Ident>,
    },
}

impl fmt::Display for Quantified {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.quantifier.word(), self.port.text)?;
        match &self.region {
            Region::In { predicate, arguments: None } => write!(f, " in {}", predicate.text),
            Region::In { predicate, arguments: Some(names) } => {
                write!(f, " in {}({})", predicate.text, names.iter().map(|name| &name.text).format(", "))
            }
            Region::Around { side, within } => {
                if let Some((side, variable)) = side {
                    write!(f, " {} of {}", side.word(), variable.text)?;
                }
                within.iter().try_for_each(|predicate| write!(f, " within {}", predicate.text))
            }
        }
    }
}

impl Side {
    /// Whether `atom` is on this side of the atom `of` in the same rule.
    pub fn holds(self, atom: usize, of: usize) -> bool {
        match self {
            Side::Left => atom < of,
            Side::Right => atom > of,
        }
    }
}
