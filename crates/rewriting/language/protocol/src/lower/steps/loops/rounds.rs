//! Finds a place that several iterations of a loop may assign.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::codes;
use crate::lower::values::expression::Lowering;
use crate::lower::values::sequences::POSITION;
use crate::model::{Expr, ExprKind, Local, LocalId, Protocol, Statement, VariableId, build};

/// Whether `body` only inserts into the set `variable`, or only removes from it, so that its changes commute.
fn is_monotone(variable: VariableId, body: &[Statement]) -> bool {
    let mut values = Vec::new();
    Statement::visit(body, &mut |statement| {
        if let Statement::Assign { place, value } = statement
            && place.variable == variable
        {
            values.push(value.as_ref());
        }
    });
    [false, true]
        .into_iter()
        .any(|truth| values.iter().all(|value| value.is_some_and(|value| build::is(value, truth))))
}

/// Checks that the order of the rounds of the loop over `local` does not matter.
pub(super) fn check_rounds(protocol: &Protocol, local: &Local, body: &[Statement]) -> Lowering<()> {
    // A place is known by its variable and by the local names among its owner and its indices.
    let mut assigned: Vec<(_, Vec<Option<LocalId>>)> = Vec::new();
    let mut shared = None;
    Statement::visit(body, &mut |statement| {
        let Statement::Assign { place, .. } = statement else { return };
        let name = |operand: &Expr| if let ExprKind::Local(id) = operand.kind { Some(id) } else { None };
        let access = (place.variable, place.operands().map(name).collect());
        if !assigned.contains(&access) {
            assigned.push(access.clone());
            let mut same = assigned.iter().filter(|(variable, _)| *variable == place.variable);
            let commutes = same.all(|(_, other)| meet_in_one_round(local.id, &access.1, other))
                || protocol.is_set(place.variable) && is_monotone(place.variable, body);
            if !commutes {
                shared = shared.or(Some(place.span));
            }
        }
    });
    shared.map_or(Ok(()), |span| Err(shared_by_rounds(local, span)))
}

/// Whether two places are equal only for the same value of `round`. This is so if both have `round` at one position,
/// or if both match it with the same name that is declared outside the loop, as in `x[j]` and `j.x[self]`.
fn meet_in_one_round(round: LocalId, left: &[Option<LocalId>], right: &[Option<LocalId>]) -> bool {
    let matched = |operands: &[Option<LocalId>], other: &[Option<LocalId>]| {
        let pairs = operands.iter().zip(other).filter(|(operand, _)| **operand == Some(round));
        pairs.filter_map(|(_, other)| *other).collect::<Vec<_>>()
    };
    let others = matched(right, left);
    matched(left, right).iter().any(|name| *name <= round && others.contains(name))
}

fn shared_by_rounds(local: &Local, span: Span) -> Diagnostic {
    if let Some(name) = local.name.strip_prefix(&format!("{POSITION} of ")) {
        let message = format!("several rounds of the loop over `{name}` could assign this variable");
        let help = "loop over a constant range, as in `for i in 0..3 { if i < #s { … s[i] … } }`, use `exists` or `sum`, or take \
            one step for each element";
        return Diagnostic::new(&codes::SHARED_BY_ROUNDS, message, span, "").help(help);
    }

    let (name, allowed) = match local.name.split_once('.') {
        Some((record, _)) => {
            (record, format!("use all fields of `{record}` in the target, as in `s += {record}`"))
        }
        None => (local.name.as_str(), format!("assign only `{0}.x` or `x[{0}]` in the loop", local.name)),
    };
    let message = format!("several rounds of the loop over `{name}` could assign this variable");
    let help = format!("{allowed}; to combine values use `exists` or `sum`, and to pick one use a parameter");
    Diagnostic::new(&codes::SHARED_BY_ROUNDS, message, span, "").help(help)
}
