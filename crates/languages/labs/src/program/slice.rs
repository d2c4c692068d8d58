//! Slicing, which removes the cells that no guard, link, assumption or formula reads, directly or indirectly
//! (*cone of influence* reduction: Kurshan, *Computer-aided verification of coordinating processes*, 1994).
//!
//! The input is a compiled system, the value sets of its cells and the formulas of a property. The output is
//! the set of cells to keep. The other cells keep their initial values, so states that differ only in them
//! are merged. Steps are still taken, but without their assignments to these cells. An assignment can be
//! dropped only if its value is always defined; otherwise it affects whether the step is enabled.
//! [`unfold`](crate::program::reduce::unfold) restores the removed cells in a counterexample.

use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::FieldId;

use super::code::Code;
use super::compile::{ActionCode, PlaceCode, StatementCode};
use super::machine::Machine;
use super::values::{Values, product};
use super::word::is_number;
use crate::syntax::ast::Operator;
use crate::syntax::number::Width;

/// Returns, for each cell, whether it must be kept; `None` if all cells must be.
pub(crate) fn kept(machine: &Machine<'_>, values: &[Values], formulas: &[Code]) -> Option<Vec<bool>> {
    let system = machine.system;
    let mut kept = vec![false; system.initial.len()];
    // Stigmergic cells receive values from other agents, so they are always kept.
    let copies = machine.tuples.iter().flat_map(|tuple| &tuple.copies);
    for cell in copies.flat_map(|copy| &copy.cells) {
        kept[cell.index()] = true;
    }
    let links = machine.tuples.iter().flat_map(|tuple| &tuple.links);
    let triples = || machine.agents.iter().flat_map(|agent| &agent.triples);
    let guards = triples().flat_map(|triple| triple.guards.iter().map(|(guard, _)| guard));
    reads_all(links.chain(guards).chain(&machine.assumptions).chain(formulas), &mut kept);
    let mut open: Vec<(FieldId, &Code)> = Vec::new();
    for action in triples().filter_map(|triple| triple.action.as_ref()) {
        // In an action with several statements, a statement may read the results of earlier ones.
        let is_single = action.statements.len() == 1;
        for statement in &action.statements {
            match statement {
                StatementCode::Pick { candidates, .. } => {
                    reads_all(candidates.iter().filter_map(|(_, code)| code.as_ref()), &mut kept);
                }
                StatementCode::Assign(all) => {
                    for (place, code) in all {
                        match place {
                            PlaceCode::Cell(cell)
                                if is_single && bounds(code, values, machine.width()).is_some() =>
                            {
                                open.push((*cell, code))
                            }
                            _ => assignment_reads(place, code, &mut kept),
                        }
                    }
                }
            }
        }
    }
    loop {
        let (found, rest): (Vec<_>, Vec<_>) = open.into_iter().partition(|(cell, _)| kept[cell.index()]);
        if found.is_empty() {
            break;
        }
        reads_all(found.iter().map(|(_, code)| *code), &mut kept);
        open = rest;
    }
    kept.contains(&false).then_some(kept)
}

/// Removes the assignments to cells that are not kept.
pub(crate) fn leave_out(action: &mut ActionCode, kept: &[bool]) {
    if let [StatementCode::Assign(all)] = action.statements.as_mut_slice() {
        all.retain(|(place, _)| !matches!(place, PlaceCode::Cell(cell) if !kept[cell.index()]));
        if all.is_empty() {
            action.statements.clear();
        }
    }
}

/// Keeps the cells that an assignment reads or writes.
fn assignment_reads(place: &PlaceCode, code: &Code, kept: &mut [bool]) {
    reads(code, kept);
    match place {
        PlaceCode::Cell(cell) => kept[cell.index()] = true,
        PlaceCode::Element(array, indices) => {
            kept[array.cells()].fill(true);
            reads_all(indices, kept);
        }
        PlaceCode::Local(_) | PlaceCode::Nowhere => {}
    }
}

/// Keeps the cells that an expression reads.
pub(crate) fn reads(code: &Code, kept: &mut [bool]) {
    match code {
        Code::Cell(cell) => kept[cell.index()] = true,
        Code::Element(array, _) => kept[array.cells()].fill(true),
        Code::Of(owner, places, _) => {
            reads(owner, kept);
            for array in places.iter().flatten() {
                kept[array.cells()].fill(true);
            }
        }
        _ => {}
    }
    reads_all(code.parts(), kept);
}

fn reads_all<'a>(codes: impl IntoIterator<Item = &'a Code>, kept: &mut [bool]) {
    for code in codes {
        reads(code, kept);
    }
}

/// Returns the bounds of an expression over cells, if its value is always a number within `width`.
fn bounds(code: &Code, values: &[Values], width: Width) -> Option<(i64, i64)> {
    let of = |code: &Code| bounds(code, values, width);
    let (low, high) = match code {
        Code::Word(word) if is_number(*word) => (*word, *word),
        Code::Cell(cell) if !values[cell.index()].is_undefined => values[cell.index()].bounds()?,
        Code::Table(_, code) => of(code)?,
        Code::Negative(inner) => of(inner).map(|(low, high)| (-high, -low))?,
        Code::Absolute(inner) => {
            let (low, high) = of(inner)?;
            (0.max(low).max(-high), low.abs().max(high.abs()))
        }
        Code::Not(inner) => of(inner).map(|_| (0, 1))?,
        Code::And(parts) | Code::Or(parts) => of(&parts[0]).and(of(&parts[1])).map(|_| (0, 1))?,
        Code::Least(parts) | Code::Greatest(parts) => {
            let one = of(&parts[0])?;
            let other = of(&parts[1])?;
            match code {
                Code::Least(_) => (one.0.min(other.0), one.1.min(other.1)),
                _ => (one.0.max(other.0), one.1.max(other.1)),
            }
        }
        Code::If(parts) => {
            of(&parts[0])?;
            let one = of(&parts[1])?;
            let other = of(&parts[2])?;
            (one.0.min(other.0), one.1.max(other.1))
        }
        Code::AnyOf(ends) => {
            let low = of(&ends[0])?;
            let high = of(&ends[1])?;
            // The range of the choice must never be empty.
            if low.1 >= high.0 {
                return None;
            }
            (low.0, high.1 - 1)
        }
        Code::Both(operator, parts) => operated(*operator, of(&parts[0])?, of(&parts[1])?)?,
        _ => return None,
    };
    let (least, greatest) = width.bounds();
    (least <= low && high <= greatest).then_some((low, high))
}

/// Returns the bounds of the result of an operator, if it is always a number.
fn operated(operator: Operator, left: (i64, i64), right: (i64, i64)) -> Option<(i64, i64)> {
    Some(match operator {
        Operator::Add => (left.0 + right.0, left.1 + right.1),
        Operator::Subtract => (left.0 - right.1, left.1 - right.0),
        Operator::Multiply => product(left, right),
        Operator::Divide | Operator::RoundDivide | Operator::Modulo if right.0 <= 0 && right.1 >= 0 => {
            return None;
        }
        Operator::Divide | Operator::RoundDivide => {
            let most = left.0.abs().max(left.1.abs());
            (-most, most)
        }
        Operator::Modulo => (0, right.0.abs().max(right.1.abs()) - 1),
        Operator::Less => truth(left.1 < right.0, left.0 >= right.1),
        Operator::AtMost => truth(left.1 <= right.0, left.0 > right.1),
        Operator::Greater => truth(left.0 > right.1, left.1 <= right.0),
        Operator::AtLeast => truth(left.0 >= right.1, left.1 < right.0),
        Operator::Equal | Operator::NotEqual | Operator::And | Operator::Or => (0, 1),
    })
}

fn truth(is_always: bool, is_never: bool) -> (i64, i64) {
    (i64::from(is_always), i64::from(!is_never))
}

/// Replaces an expression over the store by a constant if it has only one possible value.
pub(crate) fn folded(code: Code, values: &[Values], width: Width) -> Code {
    match bounds(&code, values, width) {
        Some((low, high)) if low == high => Code::Word(low),
        _ => code,
    }
}
