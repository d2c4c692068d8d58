//! Proves the properties that follow from the invariants as they are written, without candidates and reachable states.
//!
//! The obligations form a table, with a row for each invariant and a column for each step. Each *cell* may assume all rows,
//! and has its own budget at each [`Level`]. So a hard cell costs no other cell its proof:
//!
//! ```text
//!          timeout  on_request
//! agrees   fails    .
//! vetted   .        undecided
//! ```
//!
//! Most sets of invariants are not inductive, and must reach the search at little cost. So the first pass ends at the first
//! wanted invariant that fails. The second pass proves all that does not depend on the failures, and may assume the clauses
//! that the search has proved by then.
//!
//! This file chooses the next cell. `cell` has the state of one, and `attempts` works on it, with the help of `runs`,
//! `instances` and `derivation`. `conclusion` gives up the open rows, and `table` describes the cells to the user.
//!
//! # Levels
//!
//! | level | attempts |
//! | --- | --- |
//! | brief | The instantiation engine runs with a small term depth. The SAT solver looks for a counterexample in the smallest instance. The property is derived from the other invariants by induction along links. |
//! | short | Goal-directed instantiation runs briefly. The SAT solver gets further instances. |
//! | moderate | Goal-directed instantiation runs. If its model has a shape that no instance has, such as a ring node with two successors, the direct engine proves that fact, and the run starts again. |
//! | varied | The cell gets an induction along links, and then the derivation of its row does. The property is derived by a least element. The instantiation engine runs with unbounded term depth. |
//! | derived | The whole row is derived from other rows, without any step. |
//! | long | Goal-directed instantiation runs with more work, and then with the facts about the architecture. |
//!
//! # Passes
//!
//! The first pass works on the cells that the wanted invariants need, up to the level *varied*. The second pass works level by
//! level. It follows once the search has had some work, or within the same turn if no counterexample was found.
//!
//! A set that is not inductive must stay cheap. So the second pass waits whenever its failed attempts have taken more work than the
//! searches for clauses. Failures below the level *long* are free while no needed row has a counterexample. A ranking or a repair
//! needs all its obligations, so once one has stayed undecided, the others get only brief attempts.
//!
//! After each turn, the remaining cells get the first two levels, so that the user sees a whole table. That takes an eighth of the
//! work of the searches, besides a little for each invariant, and is not charged to them.

mod attempts;
mod cell;
mod conclusion;
mod derivation;
mod instances;
mod runs;
mod table;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use rustc_hash::FxHashMap;

use self::attempts::{Attempts, Ended};
use self::cell::{Cell, Level};
use self::instances::Instances;
use self::runs::Run;
pub use self::table::{Row, Status};
use super::{Claims, Endings, Task, lemmas_of};
use crate::journal::AS_WRITTEN;
use crate::search::{Ending, Search};
use crate::tuning::as_written::LEAST_REPORTED;
use crate::{Depth, Options};

/// The progress of the proofs as written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pass {
    First,
    /// The first pass has ended, and the second has not begun.
    Between,
    Second,
    Finished,
}

/// The state of the proofs as written.
pub(crate) struct Written {
    claims: Claims,
    /// The cells that have had an attempt.
    cells: FxHashMap<Task, Cell>,
    instances: Instances,
    depth: Depth,
    /// See [`Options`].
    shows_table: bool,
    uses_all_time: bool,
    threads: usize,
    pub(crate) pass: Pass,
    /// Whether a cell is undecided after all the attempts that the current pass allows.
    has_given_up: bool,
    /// The work of the second pass on attempts that have failed, unless they were free.
    pub(crate) failed_work: u64,
    /// The highest level before which the user has seen the table.
    reported: Level,
    /// Whether nothing has changed since the last [conclusion](Written::conclude).
    is_concluded: bool,
}

/// The next attempt at a cell.
#[derive(Clone, Copy)]
struct Next {
    task: Task,
    level: Level,
    /// The highest level that the cell may get.
    limit: Level,
}

impl Written {
    pub(crate) fn new(search: &Search<'_>, endings: &Endings, options: &Options) -> Self {
        Written {
            claims: Claims::new(search, endings),
            cells: FxHashMap::default(),
            instances: Instances::default(),
            depth: options.depth,
            shows_table: options.shows_table,
            uses_all_time: options.uses_all_time,
            threads: options.threads,
            pass: if options.depth == Depth::Written { Pass::Second } else { Pass::First },
            has_given_up: false,
            failed_work: 0,
            reported: Level::Brief,
            is_concluded: false,
        }
    }

    /// Whether the invariants are probably inductive: a cell is hard, but none that they need is known to fail.
    pub(crate) fn may_be_inductive(&self) -> bool {
        self.has_given_up && !self.has_failing_lemma()
    }

    /// Begins the second pass. If the search has proved clauses, each cell gets another chance.
    pub(crate) fn begin_second_pass(&mut self, search: &Search<'_>, endings: &Endings) {
        let known = self.claims.clauses.len();
        self.claims.import_clauses(search);
        if self.claims.clauses.len() > known {
            self.cells.values_mut().for_each(Cell::reopen);
            self.claims.all.iter_mut().for_each(|claim| claim.is_dropped = false);
        }
        self.claims.hard.clear();
        self.catch_up(search, endings);
        self.pass = Pass::Second;
        self.has_given_up = false;
        self.is_concluded = false;
    }

    /// Whether the user should see the table before the next attempt, which begins a higher level. It says so only once.
    pub(crate) fn take_news(&mut self, search: &Search<'_>) -> bool {
        let invariants = search.properties.iter().filter(|property| property.is_invariant()).count();
        let is_wanted = self.shows_table && (self.depth == Depth::Written || invariants >= LEAST_REPORTED);
        let level = if is_wanted { self.next_cells(search).first().map(|next| next.level) } else { None };
        match level {
            // The conclusion comes first, so that its proofs are among the news.
            Some(Level::Long) if !self.is_concluded => false,
            Some(level) if level > self.reported => {
                self.reported = level;
                true
            }
            _ => false,
        }
    }

    /// Makes the next attempt of the current pass, or ends that pass. At [`Depth::Written`], it works on a whole level.
    pub(crate) fn advance(&mut self, search: &mut Search<'_>, endings: &mut Endings) -> Result<(), Stop> {
        self.catch_up(search, endings);
        let mut batch = self.next_cells(search);

        // A row that fails still helps to decide the other cells, but no expensive proof should rely on it.
        let assumed_up_to = if self.depth == Depth::Written { Level::Moderate } else { Level::Short };
        let is_expensive = batch.first().is_none_or(|next| next.level > assumed_up_to);
        if (self.pass == Pass::First || is_expensive) && self.drop_failing() {
            batch = self.next_cells(search);
        }

        // The search finds better lemmas if it sees all open invariants together.
        let has_failed = self.has_given_up || self.has_lost_invariant(search, endings);
        if self.pass == Pass::First && has_failed && !has_obligations(search) {
            self.pass = Pass::Between;
            return Ok(());
        }

        let Some(&Next { level, .. }) = batch.first() else {
            self.conclude(search, endings)?;
            self.pass = if self.pass == Pass::First { Pass::Between } else { Pass::Finished };
            return Ok(());
        };
        if level == Level::Long && !self.is_concluded && matches!(self.depth, Depth::Written | Depth::Full) {
            // What is proved by now should not wait for the long attempts.
            return self.conclude(search, endings);
        } else if self.depth == Depth::Written {
            return self.work_on_level(search, endings, &batch, level);
        }

        let Next { task, limit, .. } = batch[0];
        let before = search.effort.spent();
        let ended = self.work_on(search, endings, task, level, None)?;
        self.has_given_up |= ended == Ended::Undecided && level == limit && limit > Level::Brief;

        // An inductive set may need any number of moderate attempts to show its hard cells.
        let is_free = level < Level::Long && !self.has_failing_lemma();
        if self.pass == Pass::Second && ended != Ended::Settled && !is_free {
            self.failed_work += search.effort.spent() - before;
        }
        Ok(())
    }

    /// Works on all cells of a `batch`. Their runs of the instantiation engine are independent, so these share the threads.
    fn work_on_level(
        &mut self,
        search: &mut Search<'_>,
        endings: &mut Endings,
        batch: &[Next],
        level: Level,
    ) -> Result<(), Stop> {
        let tasks = batch.iter().map(|next| next.task).collect_vec();
        let runs = runs::in_parallel(search, &self.claims, &tasks, level, self.threads);

        // The proofs come first, so that an interruption loses none.
        let is_proof =
            |(_, run): &(Task, Option<Run>)| run.as_ref().is_some_and(|run| run.refutation.is_some());
        let (proofs, others): (Vec<_>, Vec<_>) = tasks.into_iter().zip_eq(runs).partition(is_proof);
        for (task, run) in proofs.into_iter().chain(others) {
            if self.claims.all[task.claim].is_open(task.position) {
                self.work_on(search, endings, task, level, run)?;
            }
        }
        self.claims.conclude(search, endings);
        Ok(())
    }

    /// Gives the cheap attempts to the cells of all open rows, whether or not a proof needs them, until it has done this
    /// much `work`. Each assumes all rows.
    pub(crate) fn fill(
        &mut self,
        search: &mut Search<'_>,
        endings: &mut Endings,
        work: u64,
    ) -> Result<(), Stop> {
        self.catch_up(search, endings);
        let is_violated = |claim: usize| matches!(endings[self.property(claim)], Some(Ending::Violated(_)));
        let dropped = self.claims.all.iter().positions(|claim| claim.is_dropped && claim.is_lemma());
        let dropped = dropped.filter(|claim| !is_violated(*claim)).collect_vec();
        for &claim in &dropped {
            self.claims.all[claim].is_dropped = false;
        }

        let end = search.effort.spent().saturating_add(work);
        let mut filled = Ok(());
        while filled.is_ok()
            && search.effort.spent() < end
            && let Some((task, level)) = self.next_unseen(search, endings)
        {
            filled = self.work_on(search, endings, task, level, None).map(drop);
            // The attempt may have found an initial state that violates a row, which other cells have assumed.
            self.catch_up(search, endings);
        }

        for claim in dropped {
            self.claims.drop(claim);
        }
        filled
    }

    /// Returns a cell of the user's table that lacks a cheap attempt, with the level of that.
    fn next_unseen(&self, search: &Search<'_>, endings: &Endings) -> Option<(Task, Level)> {
        // The wanted properties come first, in case the work ends.
        let needed = self.relied_on(self.roots(search, endings));
        let mut unseen = Vec::new();
        for claim in needed.into_iter().chain(0..self.claims.all.len()).unique() {
            if self.is_shown(search, endings, claim) {
                for task in self.open_cells(claim) {
                    let level = self.cells.get(&task).map_or(Some(Level::Brief), Cell::next_shown);
                    unseen.extend(level.map(|level| (task, level)));
                }
            }
        }
        unseen.into_iter().filter(|(_, level)| *level <= Level::Short).min_by_key(|(_, level)| *level)
    }

    /// Returns the attempts that the current pass should make next. They have one level.
    fn next_cells(&self, search: &Search<'_>) -> Vec<Next> {
        let claims = &self.claims;
        let failing = self.failing_rows().into_iter().map(|claim| self.property(claim)).collect_vec();
        let roots = claims.roots().filter(|root| !failing.contains(&self.property(*root))).collect_vec();

        // The backward search is no substitute for an induction along links, so its lemmas are needed too.
        let is_main = |root: &usize| {
            search.properties[self.property(*root)].is_invariant() || claims.all[*root].uses_links()
        };
        let main = claims.support(roots.iter().copied().filter(is_main));
        let [main_limit, other_limit] = self.limits(search);

        let mut open = Vec::new();
        for claim in main.iter().copied().chain(claims.support(roots)).unique() {
            let limit = if main.contains(&claim) { main_limit } else { other_limit };
            if failing.contains(&self.property(claim)) {
                continue;
            }
            for task in self.open_cells(claim) {
                let level = self.cells.get(&task).map_or(Some(Level::Brief), Cell::next);
                open.extend(level.filter(|level| *level <= limit).map(|level| Next { task, level, limit }));
            }
        }

        // If one hard cell ends the pass, it should be found soon. Otherwise, the cheap attempts come first.
        let is_impatient = self.pass == Pass::First || matches!(self.depth, Depth::Broad | Depth::Given);
        let cheap =
            open.iter().map(|next| next.level).filter(|level| *level <= Level::Short || !is_impatient);
        let level = cheap.min().or(open.first().map(|next| next.level));
        open.retain(|next| Some(next.level) == level);
        open
    }

    /// Returns the highest level for the cells that the wanted invariants need, and that for the others.
    fn limits(&self, search: &Search<'_>) -> [Level; 2] {
        match (self.pass, self.depth) {
            (Pass::Between | Pass::Finished, _) => [Level::Brief; 2],
            (Pass::First, _) | (_, Depth::Broad | Depth::Given) if self.has_given_up => [Level::Brief; 2],
            // Generated obligations should follow from the invariants, so each pass tries them in earnest.
            (Pass::First, _) if has_obligations(search) => [Level::Varied; 2],
            (Pass::First, _) => [Level::Varied, Level::Brief],
            // The user has a lemma to write first.
            (_, Depth::Written) if self.has_failing_lemma() && !self.uses_all_time => [Level::Varied; 2],
            (_, Depth::Written | Depth::Given) => [Level::Long; 2],
            (_, Depth::Broad | Depth::Full) => [Level::Long, Level::Varied],
        }
    }

    /// Makes the attempts of one level at a cell, and records the result. `run` is the first of them, if that has been made.
    fn work_on(
        &mut self,
        search: &mut Search<'_>,
        endings: &mut Endings,
        task: Task,
        level: Level,
        run: Option<Run>,
    ) -> Result<Ended, Stop> {
        let is_assumed = |claim: usize| {
            let is_violated = matches!(endings[self.property(claim)], Some(Ending::Violated(_)));
            !self.claims.all[claim].is_lemma() || !self.claims.all[claim].is_dropped || is_violated
        };
        let assumes_all = (0..self.claims.all.len()).all(is_assumed);

        // Almost any model has an unreachable deadlock that inference excludes, so the user need not see one yet.
        let seeks_counterexample =
            self.shows_table && (self.depth == Depth::Written || self.is_shown(search, endings, task.claim));

        let before = search.effort.spent();
        let Written { claims, cells, instances, .. } = self;
        let cell = cells.entry(task).or_default();
        let mut attempts = Attempts { search, endings, claims, instances, cell, task, seeks_counterexample };
        let ended = attempts.run(level, run)?;
        cell.note(level, ended, assumes_all);
        if let Some(run) = cell.violation.take() {
            endings[self.property(task.claim)] = Some(Ending::Violated(Some(run)));
        }
        self.note_proofs(level);

        let outcome = match ended {
            Ended::Settled => "proved",
            Ended::Bypassed => "no longer needed",
            Ended::Satisfiable => "fails",
            Ended::Undecided => "undecided",
        };
        self.claims.log(search, AS_WRITTEN, task, outcome, search.effort.spent() - before);
        Ok(ended)
    }

    /// Notes the refutations that an attempt at this `level` has recorded. They may belong to other cells than its own.
    fn note_proofs(&mut self, level: Level) {
        for (claim, row) in self.claims.all.iter().enumerate() {
            for (position, (_, refutation)) in row.obligations.iter().enumerate() {
                if let Some(refutation) = refutation {
                    let cell = self.cells.entry(Task { claim, position }).or_default();
                    self.is_concluded &= cell.proved_at.is_some();
                    cell.note_proof(level, lemmas_of(refutation));
                }
            }
        }
    }

    fn property(&self, claim: usize) -> usize {
        self.claims.all[claim].property().expect("there are no candidates")
    }

    /// Lists the cells of a row that its proof needs, and that have no refutation.
    fn open_cells(&self, claim: usize) -> impl Iterator<Item = Task> {
        let row = &self.claims.all[claim];
        row.required().filter(|position| row.is_open(*position)).map(move |position| Task { claim, position })
    }

    /// Returns the rows that have an open cell which no attempt can prove.
    fn failing_rows(&self) -> Vec<usize> {
        let fails = |task: Task| self.cells.get(&task).is_some_and(|cell| cell.is_satisfiable);
        (0..self.claims.all.len()).filter(|claim| self.open_cells(*claim).any(fails)).collect()
    }

    /// Whether the proof of a wanted property has relied on an invariant that fails.
    fn has_failing_lemma(&self) -> bool {
        let failing = self.failing_rows();
        let roots = self.claims.all.iter().positions(|claim| !claim.is_lemma());
        self.relied_on(roots)
            .iter()
            .any(|claim| self.claims.all[*claim].is_lemma() && failing.contains(claim))
    }

    /// Whether an open invariant that is wanted has been dropped.
    fn has_lost_invariant(&self, search: &Search<'_>, endings: &Endings) -> bool {
        let is_invariant = |root: &usize| search.properties[self.property(*root)].is_invariant();
        self.roots(search, endings).filter(is_invariant).any(|root| self.claims.all[root].is_dropped)
    }

    /// Drops the invariants that fail, and returns whether there were any.
    fn drop_failing(&mut self) -> bool {
        let mut failing = self.failing_rows();
        failing.retain(|claim| self.claims.all[*claim].is_lemma() && !self.claims.all[*claim].is_dropped);
        for &claim in &failing {
            self.claims.drop(claim);
        }
        !failing.is_empty()
    }

    /// Lists the claims about the errors of the open properties that are wanted, even if they have been dropped.
    fn roots(&self, search: &Search<'_>, endings: &Endings) -> impl Iterator<Item = usize> {
        let wanted = search.wanted(endings);
        let rows = 0..self.claims.all.len();
        rows.filter(move |row| !self.claims.all[*row].is_lemma() && wanted.contains(&self.property(*row)))
    }

    /// Takes note of the properties that have been decided or withdrawn.
    fn catch_up(&mut self, search: &Search<'_>, endings: &Endings) {
        // A proof that has assumed a false invariant says nothing about its cell.
        let is_violated = |claim: &usize| {
            let property = self.claims.all[*claim].property();
            property.is_some_and(|property| matches!(endings[property], Some(Ending::Violated(_))))
        };
        self.cells.retain(|_, cell| !cell.premises.iter().any(is_violated));

        let wanted = search.wanted(endings);
        for position in 0..self.claims.all.len() {
            let property = self.property(position);
            let claim = &mut self.claims.all[position];
            if matches!(endings[property], Some(Ending::Violated(_))) && !claim.is_dropped {
                self.claims.drop(position);
            } else if !claim.is_lemma() && !wanted.contains(&property) {
                claim.is_dropped = true;
            }
        }
    }
}

fn has_obligations(search: &Search<'_>) -> bool {
    search.properties.iter().any(|property| property.is_obligation)
}
