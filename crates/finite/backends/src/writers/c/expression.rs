//! Operators and integers in C.

use paramcheck_program::expression::bounds::{Bounds, is_within};
use paramcheck_program::notation::Syntax;

pub(super) const SYNTAX: Syntax = Syntax {
    constants: ["0", "1"],
    chooses_conditions: true,
    not_operand: |condition| format!("!{condition}"),
    ..Syntax::INFIX
};

/// The C type of integers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Width {
    /// `int`, which is assumed to have at least 32 bits.
    Int,
    /// `long long`
    Long,
}

impl Width {
    /// Returns the narrowest type that covers `bounds`.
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

    /// Prints a number. The minimum of a type has no literal, so it becomes a subtraction.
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
