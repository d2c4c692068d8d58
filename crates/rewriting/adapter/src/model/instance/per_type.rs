//! Completes the sizes that the user gives for some component types to sizes for all types.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::Failure;
use paramcheck_rewriting_rules::rule::Rule;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::sizes::{Counts, created_by};
use paramcheck_text::diagnostic::codes::input::NO_INSTANCE;
use paramcheck_text::reading::shortened;

/// The maximum number of additions.
const MAX_WORK: usize = 10_000_000;

/// The number of components of each type in some trees; `None` where it differs between them.
type Common = Vec<Option<usize>>;

/// The trees of a predicate that do not exceed the given sizes, grouped by their sizes for the given types.
type Table = BTreeMap<Vec<usize>, Common>;

/// Returns the number of components of every type in the instances that have the `given` numbers.
///
/// # Errors
/// A type is unknown, there is no such instance, or the instances differ in the size of another type.
pub(crate) fn complete(
    system: &System,
    given: &BTreeMap<String, usize>,
    budget: &Budget,
) -> Result<Counts, Failure> {
    let names = system.types.iter().map(|ty| &ty.name).collect_vec();
    if let Some(unknown) = given.keys().find(|name| !names.contains(name)) {
        let message = format!("the model has no component type `{}`", shortened(unknown));
        return Err(Failure::invalid(message, format!("possible values: {}", names.iter().join(", "))));
    }
    let limits = names.iter().map(|name| given.get(*name).copied()).collect_vec();
    if let Some(counts) = limits.iter().copied().collect() {
        return Ok(counts);
    }
    let mut table = Tabulator { system, limits: &limits, work: 0, budget }.root()?;
    let common = table
        .remove(&limits.iter().flatten().copied().collect_vec())
        .ok_or_else(|| no_instance(system, given))?;
    let open = common.iter().positions(Option::is_none).map(|position| names[position]).collect_vec();
    common.into_iter().collect::<Option<_>>().ok_or_else(|| {
        let mut example = given
            .iter()
            .chain(open.iter().map(|name| (*name, &2)))
            .map(|(name, size)| format!("{name}={size}"));
        let message = format!("--size leaves the number of `{}` open", open.iter().join("` and `"));
        Failure::invalid(message, format!("give more sizes, as in `--size {}`", example.join(",")))
    })
}

/// The error that no instance has the `given` sizes.
pub(super) fn no_instance(system: &System, given: &BTreeMap<String, usize>) -> Failure {
    let sizes = given.iter().map(|(name, size)| format!("{size} {name}")).join(" and ");
    Failure::input(
        &NO_INSTANCE,
        format!("{} has no instance with {sizes}", system.name()),
        "`paramcheck instances FILE` lists the instances",
    )
}

/// Computes the table of each predicate as a least fixpoint.
struct Tabulator<'a> {
    system: &'a System,
    /// The given size of each type.
    limits: &'a [Option<usize>],
    work: usize,
    budget: &'a Budget,
}

impl Tabulator<'_> {
    fn root(&mut self) -> Result<Table, Failure> {
        let mut tables = vec![Table::new(); self.system.predicates.len()];
        let mut is_changed = true;
        while std::mem::take(&mut is_changed) {
            for rule in self.system.rules.iter() {
                for common in self.apply(rule, &tables)?.into_values() {
                    is_changed |= self.merge(&mut tables[rule.head.index()], common);
                }
            }
        }
        Ok(tables.swap_remove(self.system.root.index()))
    }

    /// Returns the table of the trees that have `rule` at their root.
    fn apply(&mut self, rule: &Rule, tables: &[Table]) -> Result<Table, Failure> {
        let mut sums = Table::new();
        self.merge(&mut sums, created_by(self.system, [rule]).into_iter().map(Some).collect());
        for call in rule.predicate_atoms() {
            let below = &tables[call.predicate.index()];
            self.work += sums.len() * below.len();
            if self.work > MAX_WORK {
                return Err(Failure::invalid(
                    "these sizes are too large to infer the others",
                    "give the size of every type",
                ));
            }
            for left in std::mem::take(&mut sums).values() {
                self.budget.check()?;
                for right in below.values() {
                    let sum =
                        left.iter().zip(right).map(|(left, right)| Some((*left)?.saturating_add((*right)?)));
                    self.merge(&mut sums, sum.collect());
                }
            }
        }
        Ok(sums)
    }

    /// Adds some trees to `table`, unless they exceed a given size. Returns whether the table has changed.
    fn merge(&self, table: &mut Table, common: Common) -> bool {
        let limited = common.iter().zip(self.limits).filter_map(|(size, limit)| size.zip(*limit));
        let Some(key) =
            limited.map(|(size, limit)| (size <= limit).then_some(size)).collect::<Option<Vec<_>>>()
        else {
            return false;
        };
        let merged = match table.get(&key) {
            Some(known) => known
                .iter()
                .zip(&common)
                .map(|(known, size)| if known == size { *size } else { None })
                .collect(),
            None => common,
        };
        table.insert(key, merged.clone()) != Some(merged)
    }
}
