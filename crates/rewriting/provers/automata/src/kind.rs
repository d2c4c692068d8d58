//! The kinds of structural invariants, and the conditions under which a set of places is an invariant of each
//! kind.
//!
//! A set of places θ of a marked net is an invariant of a kind if it satisfies two conditions: one on the
//! number of its initially marked places, and one on `pre` = |θ ∩ •t| and `post` = |θ ∩ t•| for every
//! transition t. In a 1-safe net, the number of marked places of θ then satisfies a fixed constraint forever.
//! A marking that violates this constraint is *refuted* by θ: it is unreachable. Traps and mutexes are Def. 2
//! of Bozga and Iosif. The mutex condition here is weaker: it allows a transition to consume more tokens from θ
//! than θ ever holds.
//!
//! Two kinds are *weighted*: θ assigns a weight to every place, and sums of weights replace numbers of
//! places. These kinds compare a marking with the initial marking, which is unconstrained. The search for
//! invariants is in [`direct`](crate::direct).

use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

/// A kind of structural invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum InvariantKind {
    /// At least c (≥ 1) places stay marked; c = 1 is a *trap*.
    AtLeast(u8),
    /// Exactly c (≥ 1) places stay marked; c = 1 is a *mutex*.
    Exactly(u8),
    /// At most c places stay marked; c = 0 is a *siphon*, c = 1 *at-most-one*.
    AtMost(u8),
    /// The number of marked places stays even, or odd.
    Parity,
    /// The total weight of the marked places never increases; each weight is −1, 0 or 1. The engine tracks
    /// the change in weight of each part of an instance between −B and B, where B (≥ 1) is this bound.
    Linear(u8),
    /// The weight of the marked places stays the same modulo this number (≥ 3).
    Modulo(u8),
}

impl InvariantKind {
    /// A trap: at least one.
    pub const TRAP: Self = Self::AtLeast(1);
    /// A mutex: exactly one place is marked.
    ///
    /// Few models need this kind. Every mutex is an at-most-one set, and it is also a trap unless some transition consumes
    /// several of its places and produces none. Such a transition never fires, but the condition for a trap cannot use that fact.
    /// The ring in `tests/cases/rewriting/strategy/colliding-tokens.rws` has such a transition. Without mutexes, only the clause
    /// engine proves that ring free of deadlocks, with many times the work.
    pub const MUTEX: Self = Self::Exactly(1);
    /// An initially unmarked siphon: no place is ever marked.
    pub const SIPHON: Self = Self::AtMost(0);
    /// At most one.
    pub(crate) const AT_MOST_ONE: Self = Self::AtMost(1);

    /// Nonincreasing weighted sums, with a bound that suffices for small systems.
    pub const LINEAR: Self = Self::Linear(4);
    /// The largest supported bound on counts and linear sums.
    pub const MAX_BOUND: u8 = 100;
    /// The largest supported modulus. Each residue costs one SAT variable per place.
    pub(crate) const MAX_MODULUS: u8 = 16;

    /// The kinds with bounds up to `k`, cheapest first, without the weighted ones.
    pub fn all_up_to(k: u8) -> Vec<Self> {
        let mut kinds = vec![Self::SIPHON];
        for c in 1..=k {
            kinds.extend([Self::AtLeast(c), Self::Exactly(c), Self::AtMost(c)]);
        }
        kinds.push(Self::Parity);
        Self::sorted(kinds)
    }

    /// Returns a sort key: kinds that are cheaper to search and more often needed come first.
    pub(crate) fn cost(self) -> (u8, u8) {
        match self {
            Self::AtLeast(1) => (0, 0),
            Self::Exactly(1) => (0, 1),
            Self::AtMost(0) => (1, 0),
            Self::AtMost(1) => (1, 1),
            Self::Parity => (2, 0),
            Self::AtLeast(c) => (c + 1, 1),
            Self::Exactly(c) => (c + 1, 2),
            Self::AtMost(c) => (c + 1, 3),
            Self::Linear(bound) => (101, bound),
            Self::Modulo(modulus) => (102, modulus),
        }
    }

    /// Sorts and deduplicates kinds, cheapest first.
    pub(crate) fn sorted(kinds: impl IntoIterator<Item = InvariantKind>) -> Vec<InvariantKind> {
        let mut kinds: Vec<_> = kinds.into_iter().collect();
        kinds.sort_by_key(|kind| kind.cost());
        kinds.dedup();
        kinds
    }

    /// The weights that a place may have; 0 is outside θ, and 1 inside for kinds that are not weighted.
    pub fn weights(self) -> RangeInclusive<i8> {
        match self {
            Self::Linear(_) => -1..=1,
            Self::Modulo(m) => 0..=(m.min(Self::MAX_MODULUS) as i8 - 1),
            _ => 0..=1,
        }
    }

    /// Whether θ assigns weights, instead of being a plain set of places.
    pub fn is_weighted(self) -> bool {
        matches!(self, Self::Linear(_) | Self::Modulo(_))
    }

    /// Whether the kind compares a marking with the initial one, so that only the change matters.
    pub(crate) fn is_relative(self) -> bool {
        matches!(self, Self::Parity | Self::Linear(_) | Self::Modulo(_))
    }

    /// Returns the value at which counts saturate: c + 1, or c for at-least. For relative kinds, returns the
    /// largest change that is tracked.
    pub fn cap(self) -> u8 {
        match self {
            Self::AtLeast(c) => c,
            Self::Exactly(c) | Self::AtMost(c) => c + 1,
            Self::Parity => 1,
            Self::Linear(bound) => bound,
            Self::Modulo(modulus) => modulus - 1,
        }
    }

    /// Saturates `count` at the cap or, for parity and modular kinds, reduces it to its residue.
    pub fn saturate(self, count: usize) -> u8 {
        match self {
            Self::Parity => (count % 2) as u8,
            Self::Modulo(modulus) => (count % usize::from(modulus)) as u8,
            _ => count.min(self.cap() as usize) as u8,
        }
    }

    /// Whether θ may have the weight `initial` initially (saturated or not).
    pub fn admits_initial(self, initial: i64) -> bool {
        match self {
            Self::AtLeast(c) => initial >= i64::from(c),
            Self::Exactly(c) => initial == i64::from(c),
            Self::AtMost(c) => initial <= i64::from(c),
            Self::Parity | Self::Linear(_) | Self::Modulo(_) => true,
        }
    }

    /// Whether θ is preserved by a transition whose preset has the weight `pre` and whose postset has the
    /// weight `post`.
    pub fn admits_transition(self, pre: i64, post: i64) -> bool {
        match self {
            Self::AtLeast(c) => post >= pre.min(i64::from(c)),
            Self::Exactly(c) => pre > i64::from(c) || post == pre,
            Self::AtMost(c) => pre > i64::from(c) || post <= pre,
            Self::Parity => (post - pre) % 2 == 0,
            Self::Linear(_) => post <= pre,
            Self::Modulo(modulus) => (post - pre) % i64::from(modulus) == 0,
        }
    }

    /// Whether a marking in which θ has the weight `marked` is unreachable, given the initial weight
    /// `initial`.
    pub fn refutes(self, initial: i64, marked: i64) -> bool {
        match self {
            Self::AtLeast(c) => marked < i64::from(c),
            Self::Exactly(c) => marked != i64::from(c),
            Self::AtMost(c) => marked > i64::from(c),
            Self::Parity => (marked - initial) % 2 != 0,
            Self::Linear(_) => marked > initial,
            Self::Modulo(modulus) => (marked - initial) % i64::from(modulus) != 0,
        }
    }
}

impl fmt::Display for InvariantKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AtLeast(1) => f.write_str("trap"),
            Self::AtLeast(c) => write!(f, "at-least:{c}"),
            Self::Exactly(1) => f.write_str("mutex"),
            Self::Exactly(c) => write!(f, "exactly:{c}"),
            Self::AtMost(0) => f.write_str("siphon"),
            Self::AtMost(1) => f.write_str("at-most-one"),
            Self::AtMost(c) => write!(f, "at-most:{c}"),
            Self::Parity => f.write_str("parity"),
            Self::Linear(bound) => write!(f, "linear:{bound}"),
            Self::Modulo(modulus) => write!(f, "modulo:{modulus}"),
        }
    }
}

impl FromStr for InvariantKind {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "trap" => return Ok(Self::TRAP),
            "mutex" => return Ok(Self::MUTEX),
            "siphon" => return Ok(Self::SIPHON),
            "at-most-one" => return Ok(Self::AT_MOST_ONE),
            "parity" => return Ok(Self::Parity),
            "linear" => return Ok(Self::LINEAR),
            _ => {}
        }

        let known = "expected one of trap, mutex, siphon, at-most-one, parity, at-least:C, exactly:C, at-most:C, \
                     linear:B, modulo:M or all";
        let unknown = || format!("unknown invariant `{text}`; {known}");
        let (name, bound) = text.split_once(':').ok_or_else(unknown)?;
        let (least, most) = match name {
            "at-least" | "exactly" | "linear" => (1, Self::MAX_BOUND),
            "at-most" => (0, Self::MAX_BOUND),
            "modulo" => (3, Self::MAX_MODULUS),
            _ => return Err(unknown()),
        };

        let why = match (name, bound) {
            ("at-least", "0") | ("modulo", "0" | "1") => " is trivially true:",
            ("linear", "0") => " cannot track any sum:",
            ("exactly", "0") => " is `siphon`: use that name, or",
            ("modulo", "2") => " is `parity`: use that name, or",
            _ => ":",
        };
        let number = bound.parse().ok().filter(|number| (least..=most).contains(number));
        let number: u8 =
            number.ok_or_else(|| format!("`{text}`{why} give a number from {least} to {most}"))?;

        Ok(match name {
            "at-least" => Self::AtLeast(number),
            "exactly" => Self::Exactly(number),
            "at-most" => Self::AtMost(number),
            "linear" => Self::Linear(number),
            _ => Self::Modulo(number),
        })
    }
}
