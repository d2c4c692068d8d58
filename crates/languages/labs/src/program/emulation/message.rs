//! Messages, by which an agent sends its copy of a tuple. Each agent, tuple and kind of message has one
//! triple without a program counter.

use paramcheck_base::index::Idx;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{FALSE, TRUE, and, choose, equal, less, not, or, variable};
use paramcheck_program::expression::{Expression, VariableId};

use super::act::of_store;
use super::cells::Cells;
use super::shared::{Message, Shared, leveled};
use crate::program::Unsupported;
use crate::program::machine::Machine;
use crate::semantics::step::{Label, Semantics};

/// The effect of sending a message.
pub(super) struct Sent {
    /// The condition that a link predicate causes a runtime error.
    pub(super) fault: Expression,
    /// The assignments.
    pub(super) assigned: Vec<(VariableId, Expression)>,
}

/// The effect of sending a message.
pub(super) fn sent(
    machine: &Machine<'_>,
    message: &Message,
    cells: &Cells,
    shared: &Shared,
    definitions: &mut Definitions,
) -> Result<Sent, Unsupported> {
    let tuple = message.tuple;
    let sent = message.copy;
    let is_confirm = matches!(message.label, Label::Confirm(..));
    let holders = &machine.tuples[tuple];
    let copies = &shared.copies[tuple];

    let name = format!(
        "{}_{}{}",
        holders.copies[sent].agent.index(),
        tuple.index(),
        if is_confirm { "_confirm" } else { "" }
    );

    let mut assigned = vec![(message.bit, FALSE)];
    let mut fault = FALSE;
    let mut older = vec![FALSE; copies.len()];
    for (other, holder) in holders.copies.enumerate().filter(|(other, _)| *other != sent) {
        let position = other.index();
        let (Some(mine), Some(theirs)) = (copies[sent].rank, copies[other].rank) else { continue };

        let is_older = less(variable(theirs), variable(mine));
        let may = match (is_confirm, machine.rules.semantics) {
            (false, _) => is_older.clone(),
            (true, Semantics::Paper) => TRUE,
            (true, Semantics::Sliver) => not(equal(variable(theirs), variable(mine))),
        };

        let link = of_store(holders.link(sent, other), cells, machine.width(), definitions)?;
        fault = or(fault, and(may.clone(), link.fault.clone()));
        let hears = definitions.named(&format!("hears_{name}_{position}"), and(may, link.is_true()))?;
        let takes = match is_confirm {
            true => definitions.named(&format!("takes_{name}_{position}"), and(hears.clone(), is_older))?,
            false => hears.clone(),
        };

        if let Some(bit) = copies[other].propagate {
            assigned.push((bit, choose(hears, TRUE, variable(bit))));
        }
        if let Some(bit) = copies[other].confirm {
            assigned.push((bit, choose(takes.clone(), FALSE, variable(bit))));
        }
        assigned.extend(cells.copied(&holders.copies[sent].cells, &holder.cells, &takes));
        older[position] = takes;
    }

    assigned.extend(leveled(copies, sent, &older, &name, definitions)?);
    Ok(Sent { fault: definitions.shared(fault)?, assigned })
}
