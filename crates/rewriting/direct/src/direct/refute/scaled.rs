//! Linear invariants with large weights, such as the one that weighs each state of a counter by its value.
//!
//! The weights depend only on the type and the state, and every transition preserves their sum. So they are a
//! P-invariant of the net in which all components of one type are merged, which Gaussian elimination finds.

use itertools::Itertools;
use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::{ComponentId, Net};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

/// The maximum number of states of all types together.
const MAX_COLUMNS: usize = 600;

/// An integer for each state of each type.
type Row = Vec<i64>;

/// Subtracts a multiple of `by` from a multiple of `row`, so that the entry at `pivot` vanishes. Returns `None` if a
/// number overflows.
fn eliminate(row: &Row, by: &Row, pivot: usize) -> Option<Row> {
    let entry =
        |(own, other): (&i64, &i64)| own.checked_mul(by[pivot])?.checked_sub(other.checked_mul(row[pivot])?);
    row.iter().zip(by).map(entry).collect::<Option<_>>().map(reduced)
}

/// Divides a row by the greatest common divisor of its entries.
fn reduced(row: Row) -> Row {
    let gcd = |mut x: i64, mut y: i64| {
        while y != 0 {
            (x, y) = (y, x % y);
        }
        x.abs()
    };
    let divisor = row.iter().copied().fold(0, gcd).max(1);
    row.into_iter().map(|entry| entry / divisor).collect()
}

/// Returns the weight of each place in an invariant whose sum is greater in `marking` than initially. No weight differs
/// from that of an initial state by more than `bound`.
pub(in crate::direct) fn find(
    net: &Net,
    bound: u8,
    marking: &Marking,
    budget: &Budget,
) -> Result<Option<Vec<i8>>, Stop> {
    let types = net.components().iter().unique_by(|own| own.component_type).collect_vec();
    let length: usize = types.iter().map(|own| own.state_count).sum();
    if length > MAX_COLUMNS || !net.quantified_interactions().is_empty() {
        return Ok(None);
    }
    let column = |id: ComponentId, state: StateId| {
        let earlier =
            types.iter().take_while(|own| own.component_type != net.components()[id].component_type);
        earlier.map(|own| own.state_count).sum::<usize>() + state.index()
    };
    // The weights of the initial states are 0, and each transition adds an equation.
    let firsts = net.components().enumerate().unique_by(|(_, own)| own.component_type);
    let zeros = firsts.map(|(id, own)| vec![(column(id, own.initial), 1)]);
    let effects = net.transitions().iter().map(|transition| {
        let moves = transition.moves.iter();
        moves
            .flat_map(|it| [(column(it.component, it.to), 1), (column(it.component, it.from), -1)])
            .collect_vec()
    });
    let mut basis: Vec<Row> =
        (0..length).map(|own| (0..length).map(|other| i64::from(own == other)).collect()).collect();
    for equation in zeros.chain(effects).unique() {
        budget.check()?;
        // The last entry of each row is the value that it gives to the left side of the equation.
        basis
            .iter_mut()
            .for_each(|row| row.push(equation.iter().map(|(column, factor)| row[*column] * factor).sum()));
        let pivot = basis.iter().position(|row| row[length] != 0).map(|position| basis.swap_remove(position));
        let is_small = |row: &Row| row.iter().all(|entry| entry.abs() <= i64::from(i32::MAX));
        let solve = |row: Row| match &pivot {
            Some(pivot) if row[length] != 0 => eliminate(&row, pivot, length).filter(is_small),
            _ => Some(row),
        };
        basis = basis.into_iter().filter_map(solve).update(|row| row.truncate(length)).collect();
    }
    Ok(basis.iter().find_map(|row| {
        let changes = net
            .components()
            .enumerate()
            .map(|(id, own)| row[column(id, marking[id])] - row[column(id, own.initial)]);
        let sign = Some(changes.sum::<i64>().signum()).filter(|sign| *sign != 0)?;
        let places = net
            .components()
            .enumerate()
            .flat_map(|(id, own)| (0..own.state_count).map(move |state| (id, StateId::new(state))));
        let weight = |(id, state)| {
            i8::try_from(sign * row[column(id, state)]).ok().filter(|own| own.unsigned_abs() <= bound)
        };
        places.map(weight).collect()
    }))
}
