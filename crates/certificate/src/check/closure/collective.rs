//! What the closure check does for collectives, before the tables of a rule are joined and after.
//!
//! Before, each row and entry of an atom gets its factors in place of the summary of its predicate. Joins multiply
//! them. After, the collectives that end at the node are judged, and the rest is the summary of the head.

use rustc_hash::FxHashMap;

use super::Closure;
use crate::check::collective::{Bound, Scale};
use crate::check::question::Followed;
use crate::check::table::{Entry, EntrySetId, Rows, Shown, Table};
use paramcheck_model::rule::{PredicateId, RuleId};
use paramcheck_text::limits::Stop;

impl Closure<'_> {
    /// The table of an atom, or of a borrowed parameter, with factors.
    pub(super) fn with_factors(
        &mut self,
        followed: &Followed<'_>,
        site: (RuleId, Option<usize>),
        table: &Table,
    ) -> Result<Table, Stop> {
        let of_row = |closure: &mut Self, shown: Shown| {
            let bound = table.variables.iter().zip(&shown.places).map(|(&variable, &(component, state))| {
                Bound { variable, component, weigh: move |from, _| (from == state).then_some((1, 0)) }
            });
            let summaries = &mut closure.store.summaries;
            let factors = followed.ready.factors(
                Scale::Ready,
                site,
                summaries.get(shown.ready),
                &bound.collect::<Vec<_>>(),
            );
            Some(Shown { ready: summaries.intern(factors), ..shown })
        };
        let of_entry = |closure: &mut Self, entry: Entry| {
            let parts = entry.parts.iter().map(|part| closure.resolved.parts.get(*part));
            let bound = table.variables.iter().zip(parts).map(|(&variable, part)| Bound {
                variable,
                component: part.component,
                weigh: |from, to| Some((part.weight(from), part.weight(to))),
            });
            let (bound, summaries) = (bound.collect::<Vec<_>>(), &mut closure.store.summaries);
            let factors =
                followed.sets.factors(Scale::Set(entry.kind), site, summaries.get(entry.summary), &bound);
            Some(Entry { summary: summaries.intern(factors), ..entry })
        };
        self.mapped(table, of_row, of_entry)
    }

    /// The table of all atoms of `rule` as its head shows it: without the sets that a choice breaks, and the markings
    /// that enable a dropped one or can't be an error any more.
    pub(super) fn finished(
        &mut self,
        followed: &Followed<'_>,
        rule: RuleId,
        table: &Table,
    ) -> Result<Table, Stop> {
        let of_row = |closure: &mut Self, shown: Shown| {
            let store = &mut closure.store;
            let (ready, hits) = followed.ready.finish(Scale::Ready, rule, store.summaries.get(shown.ready));
            let error = closure.question.enabling(store.errors.get(shown.error), &hits)?;
            let error = store.errors.number(closure.question, error);
            store.errors.is_possible(error).then(|| Shown {
                error,
                ready: store.summaries.intern(ready),
                ..shown
            })
        };
        let of_entry = |closure: &mut Self, entry: Entry| {
            let summaries = &mut closure.store.summaries;
            let (summary, hits) =
                followed.sets.finish(Scale::Set(entry.kind), rule, summaries.get(entry.summary));
            hits.is_empty().then(|| Entry { summary: summaries.intern(summary), ..entry })
        };
        self.mapped(table, of_row, of_entry)
    }

    /// The configurations that show the same, but are nearer to the error in what has ended already: they have the
    /// suspect enabled, or no step. This is the order of readiness, for collectives that are pending no more.
    pub(super) fn with_nearer_error(&mut self, (predicate, shown): &(PredicateId, Shown)) -> Vec<usize> {
        let mut nearer = self.store.errors.get(shown.error).clone();
        if self.question.suspect.is_some() {
            nearer.patterns.fill(true);
        } else if !self.question.formula.has_deadlock(false) {
            nearer.live = false;
        }
        let error = self.store.errors.number(self.question, nearer);
        let found = self.covers.get(&(*predicate, Shown { error, ..shown.clone() }));
        found.filter(|_| error != shown.error).cloned().unwrap_or_default()
    }

    /// A table with each row and each entry replaced or left out.
    fn mapped(
        &mut self,
        table: &Table,
        of_row: impl Fn(&mut Self, Shown) -> Option<Shown>,
        of_entry: impl Fn(&mut Self, Entry) -> Option<Entry>,
    ) -> Result<Table, Stop> {
        let mut rows = Rows::default();
        let mut entries: FxHashMap<u32, Option<Entry>> = FxHashMap::default();
        let mut sets: FxHashMap<EntrySetId, EntrySetId> = FxHashMap::default();
        for (shown, old_sets) in &table.rows {
            let Some(shown) = of_row(self, shown.clone()) else { continue };
            let row = rows.entry(shown).or_default();
            for &old in old_sets {
                self.meter.tick()?;
                row.insert(*sets.entry(old).or_insert_with(|| {
                    let mut new = Vec::new();
                    for number in self.store.entry_sets.get(old).clone() {
                        let entry = entries
                            .entry(number)
                            .or_insert_with(|| of_entry(self, self.store.entries.get(number).clone()));
                        new.extend(entry.clone());
                    }
                    self.store.entry_set(new)
                }));
            }
        }
        Ok(Table { variables: table.variables.clone(), rows })
    }
}
