//! The reads from which lemmas are guessed.

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{Domain, Expr, Local, Protocol, Type, VariableId, build};

/// The maximum number of values of a range that are tried one by one.
const MAX_VALUES: u64 = 8;

/// The maximum number of reads of one variable.
const MAX_ELEMENTS: usize = 32;

/// Returns the values of a small finite type, and no values of any other type.
pub(crate) fn constants(ty: &Type) -> Vec<i64> {
    match &ty.domain {
        Domain::Bool => vec![0, 1],
        Domain::Enumeration(values) => values.to_vec(),
        Domain::Range { low, high } if high.abs_diff(*low) < MAX_VALUES => (*low..=*high).collect(),
        _ => Vec::new(),
    }
}

/// Returns some ways to give each of the `names` one of the `operands`, or a constant.
pub(crate) fn fillings(names: &[Local], operands: &[Expr]) -> Vec<Vec<Expr>> {
    let mut choices = Vec::new();
    for Local { ty, .. } in names {
        let fitting = operands.iter().filter(|operand| operand.ty == *ty).cloned();
        choices.push(
            fitting.chain(constants(ty).into_iter().map(|value| build::constant(value, ty))).collect_vec(),
        );
    }
    choices.into_iter().multi_cartesian_product().take(MAX_ELEMENTS).collect()
}

/// Returns the reads of a variable whose owner and indices are among the `operands`, or are constants.
pub(crate) fn reads(protocol: &Protocol, variable: VariableId, operands: &[Expr]) -> Vec<Expr> {
    let fillings = fillings(&protocol.operand_names(variable), operands);
    fillings.into_iter().map(|operands| build::read(protocol, variable, operands)).collect()
}
