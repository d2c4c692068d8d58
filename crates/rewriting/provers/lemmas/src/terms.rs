//! The reads from which lemmas are guessed, and the computations on them.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, Local, Protocol, Type, UNBOUNDED, VariableId, build,
};

use crate::inference::Cap;

/// The maximum number of values of a range that are tried one by one.
const MAX_VALUES: u64 = 8;

/// The maximum number of reads of one variable.
const MAX_ELEMENTS: Cap = Cap { items: "elements of each variable", maximum: 32 };

/// Returns the values of a small finite type, and no values of any other type.
pub(crate) fn constants(ty: &Type) -> Vec<i64> {
    match &ty.domain {
        Domain::Bool => vec![0, 1],
        Domain::Enumeration(values) => values.to_vec(),
        Domain::Range { low, high } if high.abs_diff(*low) < MAX_VALUES => (*low..=*high).collect(),
        _ => Vec::new(),
    }
}

/// Returns some ways to give each of the `names` one of the `operands`, or a constant. Adds the `caps` that it reaches.
pub(crate) fn fillings(names: &[Local], operands: &[Expr], caps: &mut BTreeSet<Cap>) -> Vec<Vec<Expr>> {
    let mut choices = Vec::new();
    for Local { ty, .. } in names {
        let fitting = operands.iter().filter(|operand| operand.ty == *ty).cloned();
        choices.push(
            fitting.chain(constants(ty).into_iter().map(|value| build::constant(value, ty))).collect_vec(),
        );
    }

    let mut fillings = choices.into_iter().multi_cartesian_product().take(MAX_ELEMENTS.maximum + 1).collect();
    MAX_ELEMENTS.apply(&mut fillings, caps);
    fillings
}

/// Returns the reads of a variable whose owner and indices are among the `operands`, or are constants.
pub(crate) fn reads(
    protocol: &Protocol,
    variable: VariableId,
    operands: &[Expr],
    caps: &mut BTreeSet<Cap>,
) -> Vec<Expr> {
    let fillings = fillings(&protocol.operand_names(variable), operands, caps);
    fillings.into_iter().map(|operands| build::read(protocol, variable, operands)).collect()
}

/// Returns an expression of this form whose type is the range of all integers.
pub(crate) fn integer(kind: ExprKind) -> Expr {
    Expr { ty: Type::range(-UNBOUNDED, UNBOUNDED), ..build::condition(kind) }
}

pub(crate) fn is_number(protocol: &Protocol, ty: &Type) -> bool {
    ty.ends().is_some() || protocol.is_unbounded_number(ty)
}

/// Gives a range to an ideal number, unless it has one.
pub(crate) fn with_range(protocol: &Protocol, number: Expr) -> Expr {
    if protocol.is_unbounded_number(&number.ty) { integer(ExprKind::Value(number.into())) } else { number }
}

pub(crate) fn apply(left: Expr, operator: Arithmetic, right: Expr) -> Expr {
    integer(ExprKind::Arithmetic(operator, [left, right].into()))
}

pub(crate) fn multiple(factor: i64, number: Expr) -> Expr {
    if factor == 1 { number } else { apply(build::integer(factor), Arithmetic::Multiply, number) }
}

pub(crate) fn total(summands: Vec<Expr>) -> Expr {
    summands.into_iter().reduce(|sum, next| apply(sum, Arithmetic::Add, next)).unwrap_or(build::integer(0))
}
