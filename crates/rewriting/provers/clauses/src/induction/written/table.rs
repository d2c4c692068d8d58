//! Describes the cells to the user. A cell is blamed only for an attempt that has assumed all rows.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::graph::reachable;

use super::Written;
use super::cell::Cell;
use crate::induction::{Counterexample, Endings, Impasse, Moment, ObligationKind, Task};
use crate::print::Printer;
use crate::refute::Sketch;
use crate::search::{Ending, Search};

/// The name of the column for the initial states. It is a keyword, so no action has it.
const START: &str = "init";

/// The result for a cell so far. A greater status needs more attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// It follows from the invariants, and perhaps from clauses that have been proved.
    Proved,
    /// It has had no attempt.
    NotTried,
    /// It has neither a proof nor a counterexample.
    Undecided,
    /// It has a counterexample to induction, which the reference semantics has confirmed.
    Fails,
}

/// An open invariant, or `fault`.
#[derive(Clone, Debug)]
pub struct Row {
    /// The position of the property.
    pub property: usize,
    /// The status for each step that can affect it, by the name of the step, and for `init`.
    pub cells: BTreeMap<String, Status>,
    /// If all its own cells are proved, the positions of the properties with an open cell on which they rely.
    pub needs: Vec<usize>,
    /// The evidence for the cells that fail.
    pub counterexamples: Vec<Counterexample>,
}

impl Written {
    /// Returns the rows of the open invariants, and of `fault`.
    pub(crate) fn table(&self, search: &Search<'_>, endings: &Endings) -> Vec<Row> {
        let protocol = search.samples.translation.protocol;
        let shown = (0..self.claims.all.len()).filter(|claim| self.is_shown(search, endings, *claim));
        let mut rows = Vec::new();
        for (property, claims) in shown.into_group_map_by(|claim| self.property(*claim)).into_iter().sorted()
        {
            let mut cells = BTreeMap::new();
            let mut note = |step: String, status: Status| {
                let known = cells.entry(step).or_insert(status);
                *known = status.max(*known);
            };
            for task in claims.iter().flat_map(|claim| self.tasks_of(*claim)) {
                match (self.status(task), self.claims.kind(task)) {
                    (Status::Fails, _) => {
                        let steps =
                            self.cells[&task].counterexamples.iter().filter_map(|it| it.step_name(protocol));
                        steps.for_each(|step| note(step, Status::Fails));
                    }
                    (status, ObligationKind::Step(step)) => {
                        note(search.theory.steps[*step].name.clone(), status)
                    }
                    (status, ObligationKind::Start) => note(START.to_owned(), status),
                    (_, ObligationKind::Error(..)) => {}
                }
            }

            let own = claims
                .iter()
                .flat_map(|claim| self.tasks_of(*claim))
                .filter_map(|task| self.cells.get(&task));
            let counterexamples = own.flat_map(|cell| cell.counterexamples.clone()).collect();

            // With an open cell of its own, the property would not follow from the others.
            let open = self.unproved(claims).into_iter().map(|task| self.property(task.claim));
            let mut needs = open.unique().collect_vec();
            if needs.contains(&property) {
                needs.clear();
            }
            rows.push(Row { property, cells, needs, counterexamples });
        }
        rows
    }

    /// Returns a counterexample to the property at `position`, or else to an invariant that it relies on.
    pub(crate) fn cause(&self, position: usize) -> Option<&Counterexample> {
        let unproved = self.unproved(self.rows_of(position));
        unproved.iter().find_map(|task| self.cells.get(task)?.counterexamples.first())
    }

    /// Returns the hardest obligation that has prevented the proof of the property at `position`.
    pub(crate) fn impasse(&self, search: &Search<'_>, position: usize) -> Option<Impasse> {
        let mut tried = Vec::new();
        for task in self.unproved(self.rows_of(position)) {
            tried.extend(self.cells.get(&task).filter(|cell| cell.failed.is_some()).map(|cell| (task, cell)));
        }
        let hardness = |(_, cell): &&(Task, &Cell)| (cell.blamed.is_some(), cell.is_satisfiable, cell.failed);
        let (task, cell) = tried.iter().rev().max_by_key(hardness)?;

        let moment = match self.claims.kind(*task) {
            ObligationKind::Start => Moment::Start,
            ObligationKind::Step(step) => Moment::Step(search.theory.steps[*step].name.clone()),
            ObligationKind::Error(..) => Moment::Error,
        };
        let mut impasse =
            Impasse { property: self.property(task.claim), moment, arguments: Vec::new(), state: Vec::new() };
        if let Some(Sketch { cube, arguments }) = cell.sketches.last() {
            let printer = Printer::new(search.samples.translation, &search.theory);
            let names = printer.numbered(cube);
            impasse.arguments = arguments.iter().map(|element| names[*element].clone()).collect();
            impasse.state = printer.state(cube);
        }
        Some(impasse)
    }

    /// Whether a claim belongs to a row of the user's table.
    pub(super) fn is_shown(&self, search: &Search<'_>, endings: &Endings, claim: usize) -> bool {
        let position = self.property(claim);
        let property = &search.properties[position];
        let is_relevant = self.claims.all[claim].is_lemma() || property.is_wanted;
        is_relevant
            && Ending::is_open(endings[position].as_ref())
            && !property.goal.is_deadlock
            && !property.is_obligation
    }

    /// Returns some `rows`, and then those that any of their proofs has assumed, even if it has been withdrawn since.
    pub(super) fn relied_on(&self, rows: impl IntoIterator<Item = usize>) -> Vec<usize> {
        let rows = rows.into_iter().collect_vec();
        let premises = |row: usize| {
            let cells = self.tasks_of(row).filter_map(|task| self.cells.get(&task));
            cells.flat_map(|cell| cell.premises.iter().copied())
        };
        let all = reachable(rows.clone(), premises).into_iter().sorted();
        rows.into_iter().chain(all).unique().collect()
    }

    /// Returns the claims of a property.
    fn rows_of(&self, position: usize) -> Vec<usize> {
        self.claims.all.iter().positions(|claim| claim.property() == Some(position)).collect()
    }

    /// Lists the cells of a row. If it has been derived from others, that is the only one.
    fn tasks_of(&self, claim: usize) -> impl Iterator<Item = Task> {
        let row = &self.claims.all[claim];
        let is_proved = |position: &usize| self.status(Task { claim, position: *position }) == Status::Proved;
        let positions = row.derivation().filter(is_proved).map_or(row.required(), |last| last..last + 1);
        positions.map(move |position| Task { claim, position })
    }

    /// Returns the cells that have never been proved, in some `rows` and in those that these rely on.
    fn unproved(&self, rows: Vec<usize>) -> Vec<Task> {
        let tasks = self.relied_on(rows).into_iter().flat_map(|row| self.tasks_of(row));
        tasks.filter(|task| self.status(*task) != Status::Proved).collect()
    }

    fn status(&self, task: Task) -> Status {
        match self.cells.get(&task) {
            Some(cell) if cell.proved_at.is_some() => Status::Proved,
            Some(cell) if !cell.counterexamples.is_empty() => Status::Fails,
            Some(cell) if cell.blamed.is_some() => Status::Undecided,
            _ => Status::NotTried,
        }
    }
}
