//! The variables other than cells (pending messages, ranks and the turn), with their updates and invariants.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_program::Structure;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{
    FALSE, TRUE, all, and, any, at_most, choose, equal, known, less, minus, not, number, or, plus, truth,
    variable,
};
use paramcheck_program::expression::{Expression, Intervals, Variable, VariableId};

use super::cells::identifier;
use crate::program::Unsupported;
use crate::program::machine::{CopyId, Held, Machine};
use crate::semantics::step::{Label, Rules, Schedule, Semantics};
use crate::syntax::model::{AgentId, System, TupleId};

/// An agent's copy of a tuple.
#[derive(Clone, Debug, Default)]
pub(super) struct Copy {
    /// The flags for a pending confirmation and a pending propagation; `None` if a flag is never set.
    pub(super) confirm: Option<VariableId>,
    pub(super) propagate: Option<VariableId>,
    /// The rank, which is higher for newer copies; `None` if it never changes.
    pub(super) rank: Option<VariableId>,
}

/// A message that an agent may have to send.
pub(super) struct Message {
    /// [`Label::Confirm`] or [`Label::Propagate`].
    pub(super) label: Label,
    pub(super) tuple: TupleId,
    /// The sender's copy.
    pub(super) copy: CopyId,
    /// Whether it is pending.
    pub(super) bit: VariableId,
}

/// The variables other than cells.
#[derive(Clone, Debug)]
pub(super) struct Shared {
    pub(super) copies: IndexVec<TupleId, IndexVec<CopyId, Copy>>,
    /// The agent that has the turn.
    pub(super) turn: Option<VariableId>,
}

impl Shared {
    /// Adds the variables to a structure.
    pub(super) fn new(machine: &Machine<'_>, structure: &mut Structure) -> Shared {
        let system = machine.system;
        let mut copies = IndexVec::new();
        for id in system.tuples.indices() {
            let machine_tuple = &machine.tuples[id];
            let name = tuple_name(system, id);

            let of = |agent: AgentId, bit: i64| {
                let triples = &machine.agents[agent].triples;
                let confirms = triples.iter().any(|triple| triple.confirms & bit != 0);
                let sends = triples.iter().any(|triple| triple.propagates & bit != 0);
                (confirms, sends)
            };

            let holders = &machine_tuple.copies;
            let is_active =
                holders.len() > 1 && holders.iter().any(|copy| of(copy.agent, copy.bit) != (false, false));

            let mut of_tuple = IndexVec::new();
            for (position, holder) in holders.iter().enumerate() {
                let (confirms, sends) = of(holder.agent, holder.bit);
                let mut add = |what: &str, greatest: i64, initial: i64| {
                    structure.variables.push(Variable {
                        name: identifier(system, Some(holder.agent), &format!("{what} {name}")),
                        agent: u32::try_from(holder.agent.index()).ok(),
                        field: format!("{what} {name}"),
                        least: 0,
                        greatest,
                        initial: Intervals::of([initial]),
                    })
                };

                let last = holders.len() as i64 - 1;
                let rank = position as i64;
                of_tuple.push(Copy {
                    confirm: confirms.then(|| add("confirms", 1, 0)),
                    propagate: (sends || is_active).then(|| add("propagates", 1, 0)),
                    rank: is_active.then(|| add("rank of", last, rank)),
                });
            }
            copies.push(of_tuple);
        }

        let agents = system.agents.len() as i64;
        let has_turns = machine.rules.schedule != Schedule::Free && agents > 1;
        let turn = Variable::shared("turn".to_owned(), (0, agents - 1), vec![0]);
        let turn = has_turns.then(|| structure.variables.push(turn));

        let ranks = copies.iter().flatten().filter_map(|copy: &Copy| copy.rank).collect();
        let processes = [("timestamps", ranks), ("scheduler", Vec::from_iter(turn))];
        structure
            .architecture
            .processes
            .extend(processes.into_iter().filter(|(_, variables)| !variables.is_empty()));

        Shared { copies, turn }
    }

    /// The messages of an agent, in the order in which a synchronous step sends them: confirmations first.
    pub(super) fn messages(&self, machine: &Machine<'_>, agent: AgentId) -> Vec<Message> {
        let mut confirmed = Vec::new();
        let mut propagated = Vec::new();
        for &Held { tuple, copy } in &machine.agents[agent].held {
            let held = &self.copies[tuple][copy];
            let message = |label, bit| Message { label, tuple, copy, bit };
            confirmed.extend(held.confirm.map(|bit| message(Label::Confirm(agent, tuple), bit)));
            propagated.extend(held.propagate.map(|bit| message(Label::Propagate(agent, tuple), bit)));
        }
        confirmed.extend(propagated);
        confirmed
    }

    /// Returns the invariants stating that the ranks of a tuple start at 0 and have no gaps.
    pub(super) fn invariants(&self) -> Vec<Expression> {
        let mut parts = Vec::new();
        for copies in &self.copies {
            let ranks: Vec<Expression> = copies.iter().filter_map(|copy| copy.rank.map(variable)).collect();
            for rank in 0..ranks.len().saturating_sub(1) {
                let rank = number(rank as i64);
                let is_there = any(ranks.iter().map(|other| equal(other.clone(), rank.clone())));
                let is_beyond = any(ranks.iter().map(|other| less(rank.clone(), other.clone())));
                parts.push(or(is_there, not(is_beyond)));
            }
        }
        parts
    }
}

/// The name of a tuple: that of its first variable.
pub(super) fn tuple_name(system: &System, tuple: TupleId) -> &str {
    &system.names[system.tuples[tuple].variables[0]].text
}

/// Returns the condition that a bit is set.
pub(super) fn is_set(id: VariableId) -> Expression {
    truth(variable(id))
}

/// Returns the assignments to ranks that make the copy `written` strictly the newest.
pub(super) fn renewed(
    copies: &IndexVec<CopyId, Copy>,
    written: CopyId,
    name: &str,
    definitions: &mut Definitions,
) -> Result<Vec<(VariableId, Expression)>, Unsupported> {
    let Some(before) = copies[written].rank else { return Ok(Vec::new()) };
    let others = || copies.enumerate().filter(move |(id, _)| *id != written);
    let ranks = || others().filter_map(|(_, copy)| copy.rank);
    let is_alone = all(ranks().map(|rank| not(equal(variable(rank), variable(before)))));
    let is_alone = definitions.named(&format!("is_alone_{name}"), is_alone)?;
    // Ranks have no gaps, so the greatest rank equals the number of positive ranks in use.
    let mut newest = FALSE;
    for rank in 1..copies.len() as i64 {
        let some = any(copies
            .iter()
            .filter_map(|copy| copy.rank)
            .map(|other| at_most(number(rank), variable(other))));
        newest = plus(newest, choose(some, TRUE, FALSE));
    }
    let newest = definitions.named("newest", newest)?;
    let last = copies.len() as i64 - 1;
    let bounded = |value| known(value, 0, last);
    let mut assigned = vec![(before, bounded(choose(is_alone.clone(), newest.clone(), plus(newest, TRUE))))];
    for rank in ranks() {
        let is_above = less(variable(before), variable(rank));
        let current = variable(rank);
        let value = choose(and(is_alone.clone(), is_above), minus(current.clone(), TRUE), current);
        assigned.push((rank, bounded(value)));
    }
    Ok(assigned)
}

/// Returns the assignments to ranks when the `older` copies adopt the rank of the copy `with`.
pub(super) fn leveled(
    copies: &IndexVec<CopyId, Copy>,
    with: CopyId,
    older: &[Expression],
    name: &str,
    definitions: &mut Definitions,
) -> Result<Vec<(VariableId, Expression)>, Unsupported> {
    let Some(rank) = copies[with].rank else { return Ok(Vec::new()) };
    let last = copies.len() as i64 - 1;
    let mut news = Vec::new();
    for (position, copy) in copies.iter().enumerate() {
        let Some(old_rank) = copy.rank else { continue };
        let value = choose(older[position].clone(), variable(rank), variable(old_rank));
        news.push((old_rank, definitions.named(&format!("joined_{name}_{position}"), value)?));
    }
    // If a rank is no longer in use, the higher ranks move down.
    let mut used = Vec::new();
    for number_of in 0..=last {
        let some = any(news.iter().map(|(_, value)| equal(value.clone(), number(number_of))));
        used.push(definitions.named(&format!("has_rank_{name}_{number_of}"), some)?);
    }
    let below = |value: &Expression| {
        let parts = used
            .iter()
            .zip(0i64..)
            .map(|(used, rank)| choose(and(used.clone(), less(number(rank), value.clone())), TRUE, FALSE));
        parts.reduce(plus).unwrap_or(FALSE)
    };
    let bounded = |value| known(value, 0, last);
    Ok(news.iter().map(|(id, value)| (*id, bounded(below(value)))).collect())
}

/// Describes the rules of a run, for the header of a program.
pub(super) fn words(system: &System, rules: &Rules) -> String {
    let order = match rules.schedule {
        Schedule::Free => "agents act in any order",
        Schedule::RoundRobin => "agents take turns (round-robin)",
        Schedule::StrictTurns => "agents take strict turns (no turn is skipped)",
    };
    let messages = match rules.semantics {
        Semantics::Paper => "message semantics of the papers",
        Semantics::Sliver => "message semantics of SLiVER",
    };
    let sync = if rules.is_sync { ", with synchronous delivery" } else { "" };
    let wraps = if rules.width.wraps() { " with wraparound" } else { "" };
    let parameters: Vec<String> =
        system.parameters.iter().map(|(name, value)| format!("{name}={value}")).collect();
    let parameters =
        if parameters.is_empty() { String::new() } else { format!("; {}", parameters.join(" ")) };
    format!("{order}; {messages}{sync}; {}-bit integers{wraps}{parameters}", rules.width.bits())
}
