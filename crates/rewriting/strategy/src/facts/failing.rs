//! The table of the invariants as they are written, by steps. The provers record its cells, and the results show it.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_clauses::induction::Status;
use paramcheck_rewriting_protocol::property::{Goal, Violation};

use super::Facts;

/// The record of one problem. Steps are given by their names.
#[derive(Clone, Default)]
pub(super) struct Failures {
    /// The failing steps of the diagnoses so far.
    steps: BTreeMap<PropertyId, BTreeSet<String>>,
    /// The latest table of the clause engine.
    table: Vec<Row>,
    /// The properties that have been proved or refuted. Their steps no longer matter.
    decided: BTreeSet<PropertyId>,
}

/// An open invariant, or `fault`, with the status of each step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The property.
    pub id: PropertyId,
    /// The status of each step that is known to affect it, by the name of the step. The initial states count as `init`.
    pub cells: BTreeMap<String, Status>,
    /// If all its own cells are proved, the open invariants on which they rely.
    pub needs: Vec<PropertyId>,
}

/// The part of the table that belongs to one result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailingSteps {
    /// The row of its own property, and those of the properties without a result, if it shows the table.
    pub rows: Vec<Row>,
    /// All rows, if it is the result that shows the table.
    pub table: Vec<Row>,
}

impl Row {
    /// Whether a step has had an attempt, which has found neither a proof nor a counterexample.
    pub fn has_undecided_cell(&self) -> bool {
        self.cells.values().contains(&Status::Undecided)
    }

    /// Whether a step is known to fail, or has had an attempt without success.
    pub fn is_blamed(&self) -> bool {
        self.cells.values().any(|status| *status >= Status::Undecided)
    }
}

impl Failures {
    pub(super) fn add_step(&mut self, invariant: PropertyId, step: String) {
        self.steps.entry(invariant).or_default().insert(step);
    }

    pub(super) fn replace_table(&mut self, table: Vec<Row>) {
        self.table = table;
    }

    pub(super) fn settle(&mut self, id: PropertyId) {
        self.decided.insert(id);
    }
}

impl Facts<'_> {
    /// Returns the row of a property, unless that has been decided.
    fn row(&self, id: PropertyId) -> Option<Row> {
        let Failures { steps, table, decided } = &*self.failures;
        let known = table.iter().find(|row| row.id == id).cloned();
        let mut row = known.unwrap_or(Row { id, cells: BTreeMap::new(), needs: Vec::new() });
        row.cells.extend(steps.get(&id).into_iter().flatten().map(|step| (step.clone(), Status::Fails)));

        // An invariant that is decided without a proof may be false, and the cells that rely on it are then open.
        row.needs.retain(|other| self.established(*other).is_none());
        if row.needs.iter().any(|other| decided.contains(other)) {
            row.needs.clear();
        }
        (!decided.contains(&id)).then_some(row)
    }

    /// Returns the failing steps for the result of the property `id`, with the rows in source order.
    ///
    /// Each of the `selected` properties gets its own row. The first open invariant among them shows the table, or else
    /// the first lemma, or the first deadlock. If there is none, `fault` shows it.
    pub fn failing_steps(&self, id: PropertyId, selected: &[PropertyId]) -> FailingSteps {
        let failures = &self.failures;
        let mut table =
            (0..self.subject.properties.len()).filter_map(|id| self.row(PropertyId::new(id))).collect_vec();
        if !table.iter().any(Row::is_blamed) {
            return FailingSteps::default();
        }

        // A row without blame is of interest if it explains why a selected property is open.
        let needed = table
            .iter()
            .filter(|row| selected.contains(&row.id))
            .flat_map(|row| row.needs.clone())
            .collect_vec();
        table.retain(|row| {
            let is_untried = row.cells.values().contains(&Status::NotTried);
            let is_selected = selected.contains(&row.id);
            row.is_blamed()
                || is_selected && !row.needs.is_empty()
                || is_untried && (is_selected || needed.contains(&row.id))
        });

        let mut candidates = Vec::new();
        for &other in selected.iter().filter(|other| !failures.decided.contains(other)) {
            if let Goal::Safety(Violation::Condition(error)) = &self.subject.goals[other.index()] {
                let rank = (error.reads_guards(), self.subject.properties[other.index()].is_lemma);
                candidates.push((rank, other));
            }
        }
        let first = candidates.into_iter().min_by_key(|(rank, _)| *rank).map(|(_, first)| first);
        let is_fault = matches!(self.subject.goals[id.index()], Goal::Safety(Violation::Fault));
        let shows_table = first.map_or(is_fault, |first| first == id);

        let is_listed = |row: &&Row| row.id == id || shows_table && !selected.contains(&row.id);
        let rows = table.iter().filter(is_listed).cloned().collect();
        FailingSteps { rows, table: if shows_table { table } else { Vec::new() } }
    }
}
