//! Declares the vocabulary in terms of integers. If the order, the successor and the types are uninterpreted, Z3 fails on
//! simple queries unless a refutation selects their premises.
//!
//! Each component is its position in the document order, and `none` is -1. The values of the passive types come last in
//! that order, one type after the other, and numbers ascend. So each of these types is an interval.

use std::fmt::Write;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::{FieldId, SortId};

use super::Writer;
use crate::cube::is_passive;
use crate::defined::conjuncts;
use crate::print::{Arithmetic, Printer};

/// Declares the sorts and the fields.
pub(super) fn vocabulary(printer: Printer<'_>) -> String {
    let theory = printer.theory;
    let writer = Writer { theory, after: None };
    let (components, values): (Vec<_>, Vec<_>) =
        theory.sorts.indices().partition(|sort| theory.is_component(*sort));
    let active = components.iter().take_while(|sort| !is_passive(theory, **sort)).count();
    assert!(components[active..].iter().all(|sort| is_passive(theory, *sort)), "the passive types come last");

    let mut script = "(define-sort Component () Int)\n(define-fun noneComponent () Int (- 1))\n".to_owned();
    for sort in values.into_iter().map(|sort| writer.sort(Some(sort))) {
        let _ = writeln!(script, "(declare-sort {sort} 0)\n(declare-const none{sort} {sort})");
    }
    script += &types(active, components.len());

    for (id, _) in theory.fields.enumerate().filter(|(_, field)| field.witness().is_none()) {
        script += &match definition(printer, id) {
            Some(definition) => format!("(define-fun {} {definition})\n", writer.function(id)),
            None => writer.declare(id),
        };
    }
    script
}

/// Defines `type`, for `count` types of which the first `active` ones are not passive. A passive type `n` has the
/// positions from `first{n}` up to the next of these constants.
fn types(active: usize, count: usize) -> String {
    let mut script = "(declare-fun kind (Int) Int)\n".to_owned();
    let mut previous = "0".to_owned();
    for ty in active..=count {
        let _ = writeln!(script, "(declare-const first{ty} Int)\n(assert (<= {previous} first{ty}))");
        previous = format!("first{ty}");
    }

    let mut of_active = if active == 0 { "(- 1)" } else { "0" }.to_owned();
    for ty in 1..active {
        of_active = format!("(ite (= (kind x) {ty}) {ty} {of_active})");
    }
    let mut of_passive = "(- 1)".to_owned();
    for ty in (active..count).rev() {
        of_passive = format!("(ite (< x first{}) {ty} {of_passive})", ty + 1);
    }
    let body = format!("(ite (< x 0) (- 1) (ite (< x first{active}) {of_active} {of_passive}))");
    script + &format!("(define-fun type ((x Int)) Int {body})\n")
}

/// Returns the signature and the body of a field, if integer arithmetic defines it.
fn definition(printer: Printer<'_>, field: FieldId) -> Option<String> {
    if field == printer.theory.left {
        return Some("((x Int) (y Int)) Int (ite (< x y) 1 0)".to_owned());
    }
    let ty = printer.theory.fields[field].range.sort().map(SortId::index)?;
    Some(match printer.arithmetic(field)? {
        Arithmetic::Constant(0) => format!("() Int first{ty}"),
        Arithmetic::Constant(value) => {
            format!("() Int (ite (< (+ first{ty} {value}) first{}) (+ first{ty} {value}) (- 1))", ty + 1)
        }
        Arithmetic::Successor => format!("((x Int)) Int (ite (< (+ x 1) first{}) (+ x 1) (- 1))", ty + 1),
        Arithmetic::Predecessor => format!("((x Int)) Int (ite (> x first{ty}) (- x 1) (- 1))"),
    })
}

/// Returns a premise without its conjuncts that only describe the numbers.
pub(super) fn without_arithmetic(printer: Printer<'_>, premise: &Formula) -> Formula {
    let is_arithmetic = |part: &Formula| {
        part.atoms().any(|atom| printer.arithmetic(atom.field).is_some())
            && part.atoms().all(|atom| definition(printer, atom.field).is_some())
    };
    Formula::all(conjuncts(premise).iter().filter(|part| !is_arithmetic(part)).cloned())
}
