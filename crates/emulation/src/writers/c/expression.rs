//! Operators and integers in C.

use crate::expression::bounds::{Bounds, is_within};
use crate::writers::notation::Syntax;

pub(super) const SYNTAX: Syntax = Syntax {
    constants: ["0", "1"],
    chooses_conditions: true,
    not_operand: |condition| format!("!{condition}"),
    ..Syntax::INFIX
};

/// How integers are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Width {
    /// `int`, of at least 32 bits where the program runs.
    Int,
    /// `long long`
    Long,
}

impl Width {
    /// The smaller one that has all these numbers.
    pub(super) fn of(bounds: Bounds) -> Width {
        if is_within(bounds, (i32::MIN.into(), i32::MAX.into())) { Width::Int } else { Width::Long }
    }

    /// The type.
    pub(super) fn name(self) -> &'static str {
        match self {
            Width::Int => "int",
            Width::Long => "long long",
        }
    }

    /// A number. (The least one of a type has no literal.)
    pub(super) fn literal(self, number: i64) -> String {
        let suffix = if self == Width::Int { "" } else { "LL" };
        match number {
            i64::MIN => format!("(-{}LL - 1)", i64::MAX),
            _ if self == Width::Int && number == i64::from(i32::MIN) => format!("(-{} - 1)", i32::MAX),
            _ if number < 0 => format!("({number}{suffix})"),
            _ => format!("{number}{suffix}"),
        }
    }
}
