//! Prints error formulas.
//!
//! The output can be parsed again, except for the constants `true` and `false` and for patterns
//! (`pattern forbidden` denotes the pattern group, not the error condition of the same name). States in
//! counts are always qualified with their type. Structural formulas are printed as they were written.

use crate::error::{Count, ErrorFormula};
use crate::system::System;

/// Prints a formula, such as `#Node.busy + #Holder.hbusy >= 2 & !(deadlock)`. A state with weight n is
/// printed as n terms.
pub fn print_formula(system: &System, formula: &ErrorFormula) -> String {
    let mut text = String::new();
    print(system, formula, Context::Top, &mut text);
    text
}

/// The context in which a formula is printed.
#[derive(Clone, Copy, PartialEq)]
enum Context {
    /// At the top level or in parentheses.
    Top,
    /// An operand of a disjunction.
    InOr,
    /// An operand of a conjunction.
    InAnd,
}

fn print(system: &System, formula: &ErrorFormula, context: Context, text: &mut String) {
    match formula {
        ErrorFormula::Deadlock => text.push_str("deadlock"),
        ErrorFormula::Count(count) => print_count(system, count, text),
        ErrorFormula::Pattern(group) => {
            text.push_str("pattern ");
            text.push_str(system.pattern_groups.get(*group).map_or("?", String::as_str));
        }
        ErrorFormula::Structure(formula) => text.push_str(&formula.text),
        ErrorFormula::Not(inner) => {
            text.push_str("!(");
            print(system, inner, Context::Top, text);
            text.push(')');
        }
        ErrorFormula::And(parts) => print_parts(system, parts, " & ", "true", context, Context::InAnd, text),
        ErrorFormula::Or(parts) => print_parts(system, parts, " | ", "false", context, Context::InOr, text),
    }
}

/// Prints the operands of a conjunction or disjunction, with the parentheses needed to preserve the grouping.
fn print_parts(
    system: &System,
    parts: &[ErrorFormula],
    operator: &str,
    empty: &str,
    context: Context,
    inside: Context,
    text: &mut String,
) {
    match parts {
        [] => text.push_str(empty),
        [part] => print(system, part, context, text),
        [first, rest @ ..] => {
            let is_loose = context == Context::Top || (context == Context::InOr && inside == Context::InAnd);
            if !is_loose {
                text.push('(');
            }
            print(system, first, inside, text);
            for part in rest {
                text.push_str(operator);
                print(system, part, inside, text);
            }
            if !is_loose {
                text.push(')');
            }
        }
    }
}

fn print_count(system: &System, count: &Count, text: &mut String) {
    let mut is_first = true;
    for &(component, state, weight) in &count.weights {
        for _ in 0..weight {
            text.push_str(if is_first { "#" } else { " + #" });
            text.push_str(&system.state_name(component, state));
            is_first = false;
        }
    }
    if is_first {
        text.push('0');
    }
    text.push_str(&format!(" {} {}", count.comparison.symbol(), count.bound));
}
