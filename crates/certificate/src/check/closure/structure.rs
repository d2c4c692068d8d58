//! What the closure check does for structural formulas beside joins: where an atom comes into a rule, where atoms
//! have come to stand side by side, and where the rule ends. Without such a formula tables stay as they are.

use super::Closure;
use crate::check::question::Question;
use crate::check::rejection::Fault;
use crate::check::resolve::Resolved;
use crate::check::table::{Rows, Shown, Store, Table};
use crate::check::terms::Event;
use paramcheck_model::rule::{Ownership, Rule, VariableId};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Stop;

/// The terms of each listed configuration.
pub(super) fn listed(
    question: &Question<'_>,
    resolved: &Resolved,
    store: &mut Store,
) -> Result<Vec<u32>, Box<Fault>> {
    let rows = resolved.configurations.iter().enumerate().map(|(position, listed)| {
        let row = store.terms.read(question.system, &resolved.terms, listed.predicate, &listed.terms);
        row.map_err(|problem| {
            Box::new(Fault::Malformed { item: format!("configurations[{position}]"), problem })
        })
    });
    rows.collect()
}

impl Closure<'_> {
    /// Keeps the configurations whose terms are at least these.
    pub(super) fn keep_above(&mut self, configurations: &mut Vec<usize>, terms: u32) -> Result<(), Stop> {
        let mut in_time = Ok(());
        configurations.retain(|&one| {
            self.terms[one] == terms || {
                in_time = in_time.and_then(|()| self.meter.tick());
                in_time.is_ok() && self.store.terms.is_below(terms, self.terms[one])
            }
        });
        in_time
    }

    /// Gives a table the terms after an event. Rows that can't be an error any more are left out.
    pub(super) fn happen(&mut self, table: &mut Table, event: impl FnOnce() -> Event) -> Result<(), Stop> {
        if self.question.formula.structures().is_empty() {
            return Ok(());
        }
        let (event, mut rows) = (event(), Rows::default());
        for (shown, entries) in table.rows.drain() {
            let terms = self.store.terms.after(shown.terms, &event, &mut self.meter)?;
            if self.store.can_hold(self.question, shown.error, terms) {
                rows.entry(Shown { terms, ..shown }).or_default().extend(entries);
            }
        }
        table.rows = rows;
        Ok(())
    }

    /// After the table at position `at` was joined, while those at the ascending positions `waiting` are not.
    pub(super) fn close_gap(&mut self, table: &mut Table, at: usize, waiting: &[usize]) -> Result<(), Stop> {
        self.happen(table, || {
            let (before, after) = waiting.split_at(waiting.partition_point(|other| *other < at));
            Event::Run(before.last().map_or(0, |at| at + 1), after.first().map_or(usize::MAX, |at| at - 1))
        })
    }

    /// After all tables of `rule` were joined.
    pub(super) fn end(&mut self, table: &mut Table, rule: &Rule) -> Result<(), Stop> {
        let parameters = self.question.system.predicates[rule.head].parameters.iter().enumerate();
        let borrowed = parameters.filter(|(_, parameter)| parameter.ownership == Ownership::Borrowed);
        self.happen(table, || Event::End(rule.head, borrowed.map(|(at, _)| VariableId::new(at)).collect()))
    }
}
