//! Prints the formula of an `ltl` property, with parentheses that show how it was parsed.

use itertools::Itertools;

use crate::syntax::ast::{AgentRef, Expr, ExprKind, Quantifier, Reference};
use crate::syntax::parser::expression::Level;

/// Returns the text of an expression. The parser's limits bound the recursion.
pub(crate) fn one_line(expr: &Expr) -> String {
    match &expr.kind {
        ExprKind::Number(number) => number.to_string(),
        ExprKind::Extern(name) => name.clone(),
        ExprKind::Truth(truth) => truth.to_string(),
        ExprKind::Id(of) => format!("id{}", owner(of.as_deref())),
        ExprKind::Reference(Reference { name, indices, of }) => {
            let indices = if indices.is_empty() { String::new() } else { format!("[{}]", list(indices)) };
            format!("{}{indices}{}", name.text, owner(of.as_deref()))
        }
        ExprKind::Negative(inner) => format!("-{}", operand(inner, Level::Sign)),
        ExprKind::Not(inner) => format!("!{}", operand(inner, Level::Negation)),
        ExprKind::Binary(operator, left, right) => {
            let [least_left, least_right] = operator.operands();
            format!("{} {} {}", operand(left, least_left), operator.spelling(), operand(right, least_right))
        }
        ExprKind::AnyOf(low, high) => format!("[{}..{}]", one_line(low), one_line(high)),
        ExprKind::Absolute(inner) => format!("abs({})", one_line(inner)),
        ExprKind::Extreme { is_max: true, operands } => format!("max({})", list(&operands[..])),
        ExprKind::Extreme { is_max: false, operands } => format!("min({})", list(&operands[..])),
        ExprKind::If(parts) => {
            let [condition, then, otherwise] = parts.each_ref().map(one_line);
            format!("if {condition} then {then} else {otherwise}")
        }
        ExprKind::Foreign(name, arguments) => format!("${name}({})", list(arguments)),
        ExprKind::Quantified(quantifiers, body) => {
            format!("{}, {}", quantifiers.iter().map(quantifier).join(", "), one_line(body))
        }
        ExprKind::Count { kind, variable, condition } => {
            format!("count {} {}, {}", kind.text, variable.text, one_line(condition))
        }
        ExprKind::Temporal(formula) => formula.map(atom).to_string(),
        ExprKind::Parenthesized(inner) => format!("({})", one_line(inner)),
    }
}

/// Prints an operand, in parentheses if its precedence is below `least`.
fn operand(expr: &Expr, least: Level) -> String {
    let level = match &expr.kind {
        ExprKind::Binary(operator, ..) => operator.level(),
        ExprKind::Not(_) => Level::Negation,
        ExprKind::Negative(_) => Level::Sign,
        ExprKind::Quantified(..) | ExprKind::Count { .. } => Level::Logic,
        _ => Level::Atom,
    };
    if level < least { format!("({})", one_line(expr)) } else { one_line(expr) }
}

/// Prints an operand of a temporal formula.
fn atom(expr: &Expr) -> String {
    match expr.kind {
        ExprKind::Binary(..) | ExprKind::Quantified(..) => format!("({})", one_line(expr)),
        _ => one_line(expr),
    }
}

fn list(exprs: &[Expr]) -> String {
    exprs.iter().map(one_line).join(", ")
}

fn quantifier(Quantifier { is_universal, kind, variable }: &Quantifier) -> String {
    let word = if *is_universal { "forall" } else { "exists" };
    format!("{word} {} {}", kind.text, variable.text)
}

/// Prints ` of y`, if an agent is given.
fn owner(of: Option<&AgentRef>) -> String {
    match of {
        None => String::new(),
        Some(AgentRef::Party { is_second, .. }) => format!(" of {}", 1 + u8::from(*is_second)),
        Some(AgentRef::Name(name)) => format!(" of {}", name.text),
        Some(AgentRef::Agent(agent)) => format!(" of {}", one_line(agent)),
    }
}
