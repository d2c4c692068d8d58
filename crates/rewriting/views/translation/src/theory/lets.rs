//! Binds the name of a `let` to the cases of its value.
//!
//! In a *chain*, each value depends on the previous one, as after many statements `if wanted { credit -= 1; }`. The number of
//! cases would double each time. So the cases of a large value are *merged*: there is one for each constant. If its premise
//! is still too large, it becomes [`inexact`], which over-approximates.
//!
//! Two occurrences of an inexact premise are independent, so `credit > 0` would no longer exclude the fault of `credit -= 1`.
//! A statement that uses such a name is therefore translated once for each of its values.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_protocol::model::{Expr, Local, LocalId, Statement};

use super::expression::{self, Cases, Term, only, when};
use super::intervals::{inexact, is_inexact};
use super::{Translated, Translation};

/// The maximum number of subformulas of an exact premise in a chain.
const MAX_PREMISE: usize = 64;

/// The maximum number of combinations of values for which one expression or statement is translated.
const MAX_COMBINATIONS: usize = 256;

/// Replaces each large or inexact premise by one that excludes only the other cases.
fn forget_large(premises: &mut BTreeMap<i64, Formula>) {
    let is_kept =
        |premise: &Formula| premise.subformulas().nth(MAX_PREMISE).is_none() && !is_inexact(premise);
    let is_other = Formula::any(premises.values().filter(|premise| is_kept(premise)).cloned());
    for premise in premises.values_mut().filter(|premise| !is_kept(premise)) {
        *premise = Formula::all([inexact(), is_other.negated()]);
    }
}

impl Translation<'_> {
    /// Binds a `let`, and returns the condition under which its value has a fault.
    pub(super) fn bind(&mut self, local: &Local, value: &Expr) -> Translated<Formula> {
        let earlier = value.free_names().into_keys().filter(|name| self.merged.contains(name)).collect_vec();
        let mut cases =
            self.by_values(&self.affordable(&earlier), &mut |translation| translation.term(value))?;
        let fault = expression::fault(&cases);
        cases.retain(|case| case.result.is_some());

        self.merged.remove(&local.id);
        if (value.is_large() || !earlier.is_empty())
            && let Some(mut premises) = self.premises_of_constants(&cases)?
        {
            if !earlier.is_empty() {
                forget_large(&mut premises);
            }
            cases = when(premises.into_iter().map(|(value, premise)| (premise, Some(Term::Constant(value)))));
            self.merged.insert(local.id);
        }
        self.locals.insert(local.id, cases);
        Ok(fault)
    }

    /// Returns the condition for each value, if all `cases` are constants or tables.
    fn premises_of_constants(&mut self, cases: &Cases) -> Translated<Option<BTreeMap<i64, Formula>>> {
        if !cases.iter().all(|case| matches!(case.result, Some(Term::Constant(_) | Term::Table(..)))) {
            return Ok(None);
        }

        let cases = self.then(cases.clone(), |translation, term| Ok(translation.resolved(term)))?;
        let by_value = cases.into_iter().into_group_map_by(|case| match case.result {
            Some(Term::Constant(value)) => value,
            _ => unreachable!("a table is resolved into constants"),
        });
        let premise = |cases: &Cases| expression::formula(cases, |_| Formula::constant(true));
        Ok(Some(by_value.iter().map(|(value, cases)| (*value, premise(cases))).collect()))
    }

    /// Runs `add_faults` on a statement, once for each value of the names with inexact cases that it uses.
    pub(super) fn add_faults_by_values(
        &mut self,
        statement: &Statement,
        faults: &mut Vec<Formula>,
        add_faults: fn(&mut Self, &Statement, &mut Vec<Formula>) -> Translated<()>,
    ) -> Translated<()> {
        let names = self.inexact_names(statement);
        if names.is_empty() {
            return add_faults(self, statement, faults);
        }

        let cases = self.by_values(&self.affordable(&names), &mut |translation| {
            let mut faults = Vec::new();
            add_faults(translation, statement, &mut faults)?;
            Ok(only(Formula::any(faults)))
        })?;
        faults.push(expression::formula(&cases, |fault| fault.expect("no name has a fault").clone()));
        Ok(())
    }

    /// Returns the merged names with inexact cases that a statement uses, but does not bind.
    fn inexact_names(&self, statement: &Statement) -> Vec<LocalId> {
        if self.merged.is_empty() {
            return Vec::new();
        }

        let mut used = Vec::new();
        let mut bound = Vec::new();
        Statement::visit(std::slice::from_ref(statement), &mut |inner| {
            used.extend(inner.expressions().into_iter().flat_map(|it| it.free_names().into_keys()));
            if let Statement::Let(name, _) = inner {
                bound.push(name.id);
            }
        });
        let has_inexact_case = |name: &LocalId| {
            self.locals[name]
                .chunks(1)
                .any(|case| is_inexact(&expression::formula(&case.to_vec(), |_| Formula::constant(true))))
        };
        let merged =
            used.into_iter().unique().filter(|name| self.merged.contains(name) && !bound.contains(name));
        merged.filter(has_inexact_case).collect()
    }

    /// Returns as many of the `names` as have few combinations of values.
    fn affordable(&self, names: &[LocalId]) -> Vec<LocalId> {
        let mut combinations = 1_usize;
        let mut chosen = Vec::new();
        for name in names {
            let more = combinations.saturating_mul(self.locals[name].len());
            if more <= MAX_COMBINATIONS {
                combinations = more;
                chosen.push(*name);
            }
        }
        chosen
    }

    /// Continues each combination of cases of `names` with `translate`, during which each name has only that value.
    fn by_values<T>(
        &mut self,
        names: &[LocalId],
        translate: &mut dyn FnMut(&mut Self) -> Translated<Cases<T>>,
    ) -> Translated<Cases<T>> {
        let Some((name, others)) = names.split_first() else { return translate(self) };
        let cases = self.locals[name].clone();
        let results = self.then(cases.clone(), |translation, value| {
            translation.locals.insert(*name, only(value));
            translation.by_values(others, translate)
        });
        self.locals.insert(*name, cases);
        results
    }
}
