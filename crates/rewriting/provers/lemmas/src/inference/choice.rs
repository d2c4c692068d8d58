//! Chooses one of the lemmas that fit the samples and exclude a counterexample: the one that a solver most likely proves.
//!
//! Take the claim `child+(a, d) & d.known => a.distance < d.distance`. Both `child(x, y) & y.known => x.known` and the same
//! for `child+` exclude its counterexample. Only the second lets a solver prove the claim, so lemmas about paths come first.
//!
//! In a model with links, a law without sums is preferred too. Once no counterexample is left, the lemmas about paths are joined by
//! the tests that are passed on along those paths, as in `next+(x, y) & !x.done => !y.done`.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Relation};
use paramcheck_rewriting_protocol::semantics::Interpreter;

use super::laws::{self, Program};
use super::table::Table;
use super::{Inference, Lemma, clauses};
use crate::span::Row;

impl Inference<'_> {
    /// Returns an invariant that fits the samples and is false in `state`.
    pub(super) fn separate(
        &mut self,
        interpreter: &Interpreter<'_>,
        state: &State,
        budget: &Budget,
    ) -> Result<Option<Expr>, Stop> {
        let mut unseen = Vec::new();
        for table in &mut self.tables {
            let rows = table.rows_of(interpreter, state)?.into_iter().unique();
            unseen.push(rows.filter(|row| !table.rows.contains(row)).collect_vec());
        }

        // A lemma about edges may exclude each counterexample, and still leave a claim about paths to induction.
        for (table, rows) in self.tables.iter().zip(&unseen) {
            let is_claimed = |path| self.errors.iter().any(|error| mentions(error, path));
            if table.path().is_some_and(is_claimed)
                && let Some(invariant) = clauses::cheapest(table, rows, 2, &BTreeSet::new())
            {
                return Ok(Some(invariant));
            }
        }

        // A single literal is easier to prove than an inequality between sums, which it often implies.
        let clause = |width, constants| {
            self.tables
                .iter()
                .zip(&unseen)
                .find_map(|(table, rows)| clauses::cheapest(table, rows, width, constants))
        };
        let no_constants = BTreeSet::new();
        if let Some(invariant) =
            self.law(&unseen, Comparison::Equal, budget)?.or_else(|| clause(1, &no_constants))
        {
            return Ok(Some(invariant));
        }
        let inequality = self.law(&unseen, Comparison::AtMost, budget)?;
        Ok(inequality.or_else(|| clause(1, &self.constants)).or_else(|| clause(2, &self.constants)))
    }

    /// Returns a law that is false in one of some rows. `unseen` has those of each table.
    fn law(
        &self,
        unseen: &[Vec<Row>],
        comparison: Comparison,
        budget: &Budget,
    ) -> Result<Option<Expr>, Stop> {
        let max_factor = self.constants.iter().map(|constant| constant.saturating_abs()).fold(2, i64::max);
        let cheapest = |has_sums: bool| {
            let mut programs = Vec::new();
            for (table, rows) in self.tables.iter().zip(unseen).filter(|(table, _)| table.has_laws) {
                programs.extend(rows.iter().map(|row| Program { table, row, comparison, has_sums }));
            }
            laws::cheapest(&programs, max_factor, budget)
        };

        // The sum of a local law over all components is a law too. A solver rarely proves that one beside facts about links.
        if self.tables.iter().any(Table::is_about_link)
            && let Some(local) = cheapest(false)?
        {
            return Ok(Some(local));
        }
        cheapest(true)
    }

    /// Adds the tests that are passed on along the paths about which some lemma is, and returns whether there are any.
    /// No instance shows that these are missing, since each follows from its version for edges by induction.
    pub(super) fn add_monotone(&mut self) -> bool {
        if std::mem::replace(&mut self.has_monotone, true) {
            return false;
        }

        let known = self.lemmas.len();
        for table in &self.tables {
            let is_used = |path| self.lemmas[..known].iter().any(|lemma| mentions(&lemma.ideal, path));
            if table.path().is_some_and(is_used) {
                let lemmas =
                    clauses::monotone(table).into_iter().filter_map(|it| Lemma::new(self.protocol, it));
                self.lemmas.extend(lemmas);
            }
        }
        self.lemmas =
            std::mem::take(&mut self.lemmas).into_iter().unique_by(|lemma| lemma.text.clone()).collect();
        self.lemmas.len() > known
    }
}

fn mentions(condition: &Expr, relation: Relation) -> bool {
    condition.contains(&|part| matches!(part.kind, ExprKind::Related(own, _) if own == relation))
}
