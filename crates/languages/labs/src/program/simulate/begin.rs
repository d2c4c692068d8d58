//! Uniform sampling of the initial values that satisfy the assumptions.
//!
//! The assumptions are split into conjuncts. Cells that share a conjunct form a group, and groups are
//! independent. A conjunct about one cell narrows its values. If a group then has few combinations of values, the
//! allowed ones are listed. Otherwise rejection sampling is used. If that fails, backtracking from random values finds
//! a combination, which is not uniformly distributed.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;

use crate::program::Unsupported;
use crate::program::code::Code;
use crate::program::initial::{self, Candidates, conjuncts};
use crate::program::machine::Machine;
use crate::program::slice::reads;
use crate::program::word::{is_halt, is_true};
use crate::syntax::model::Initial;

/// The maximum number of combinations, allowed or not, of a group that is listed.
const MAX_LISTED: u128 = 4_000_000;
/// The maximum total number of words in all lists.
const MAX_WORDS: usize = 10_000_000;
/// The maximum number of attempts in rejection sampling.
const MAX_TRIES: usize = 100_000;
/// The maximum number of budget checks in backtracking.
const MAX_CHECKS: u64 = 4_000;
/// The maximum number of values of a cell that is narrowed.
const MAX_NARROWED: u64 = 1 << 20;
/// The number of attempts between two budget checks.
const PACE: usize = 1 << 10;

/// Cells whose initial values depend on each other.
#[derive(Debug)]
struct Group {
    cells: Vec<Candidates>,
    /// The conjuncts over these cells, in source order.
    parts: Vec<Code>,
    /// The allowed combinations of words, concatenated; `None` if rejection sampling is used.
    listed: Option<Vec<i64>>,
}

/// Chooses initial values.
#[derive(Debug)]
pub(super) struct InitialSampler {
    /// The cells that no assumption reads.
    free: Vec<Candidates>,
    groups: Vec<Group>,
}

impl InitialSampler {
    /// Prepares the sampler for `machine`.
    ///
    /// # Errors
    /// There is no initial state, an assumption causes a runtime error, or the budget is exhausted.
    pub(super) fn new(machine: &Machine<'_>, budget: &Budget) -> Result<Self, Unsupported> {
        let cells = machine.system.initial.len();
        let mut fields = initial::fields(machine);
        let mut candidates: Vec<_> = (0..cells).map(|cell| Candidates::new(machine, cell)).collect();
        let mut groups: Vec<Group> = Vec::new();
        for part in conjuncts(&machine.assumptions) {
            budget.check()?;
            let mut read = vec![false; cells];
            reads(part, &mut read);
            if let Ok(cell) = read.iter().positions(|is_read| *is_read).exactly_one() {
                narrow(machine, &mut candidates[cell], part, &mut fields)?;
            }
            // Merge the groups whose cells this conjunct reads.
            let (touched, rest): (Vec<Group>, Vec<Group>) =
                groups.into_iter().partition(|group| group.cells.iter().any(|choices| read[choices.cell]));
            let mut one = Group { cells: Vec::new(), parts: Vec::new(), listed: None };
            for group in touched {
                group.cells.iter().for_each(|choices| read[choices.cell] = true);
                one.parts.extend(group.parts);
            }
            one.cells = candidates.iter().filter(|choices| read[choices.cell]).cloned().collect();
            one.parts.push(part.clone());
            groups = rest;
            groups.push(one);
        }
        let is_free = |choices: &Candidates| {
            groups.iter().flat_map(|group| &group.cells).all(|grouped| grouped.cell != choices.cell)
        };
        let free = candidates.into_iter().filter(is_free).collect();
        let mut words = 0;
        for group in &mut groups {
            group.listed = listed(machine, group, &mut fields, MAX_WORDS - words, budget)?;
            words += group.listed.as_ref().map_or(0, Vec::len);
        }
        Ok(InitialSampler { free, groups })
    }

    /// The fields of a random initial state.
    ///
    /// # Errors
    /// None was found, or a limit was reached.
    pub(super) fn choose(
        &self,
        machine: &Machine<'_>,
        rng: &mut Random,
        budget: &Budget,
    ) -> Result<Vec<i64>, Unsupported> {
        let mut fields = initial::fields(machine);
        draw(&self.free, &mut fields, rng);

        'groups: for Group { cells, parts, listed } in &self.groups {
            if let Some(listed) = listed {
                let count = listed.len() / cells.len().max(1);
                let chosen = rng.below(count.max(1) as u64) as usize;
                for (choices, word) in cells.iter().zip(&listed[chosen * cells.len()..]) {
                    fields[choices.cell] = *word;
                }
                continue;
            }

            for tries in 0..MAX_TRIES {
                if tries % PACE == 0 || machine.is_large {
                    budget.check()?;
                }
                draw(cells, &mut fields, rng);
                if initial::is_allowed(machine, parts, &fields)? {
                    continue 'groups;
                }
            }

            let rotate = |choices: &Candidates| Candidates {
                first: rng.below(choices.values.count()),
                ..choices.clone()
            };
            let cells = cells.iter().map(rotate).collect_vec();
            let limited = budget.with_work(MAX_CHECKS);
            match initial::each(machine, &cells, parts, &mut fields, &limited, |_| Ok(false)) {
                Ok(false) => {}
                Ok(true) => return Err(Unsupported::NoInitialState),
                Err(Unsupported::Stopped(Stop::Work)) => return Err(Unsupported::NotFound(MAX_TRIES)),
                Err(other) => return Err(other),
            }
        }

        Ok(fields)
    }
}

/// Gives each of `cells` a random initial value.
fn draw(cells: &[Candidates], fields: &mut [i64], rng: &mut Random) {
    for Candidates { cell, values, .. } in cells {
        fields[*cell] = initial::word(values, rng.below(values.count()));
    }
}

/// Removes the values for which `part`, which reads only this cell, is false or undefined.
fn narrow(
    machine: &Machine<'_>,
    choices: &mut Candidates,
    part: &Code,
    fields: &mut [i64],
) -> Result<(), Unsupported> {
    if !(2..=MAX_NARROWED).contains(&choices.values.count()) {
        return Ok(());
    }
    let values =
        (0..choices.values.count()).filter_map(|number| choices.values.value(number)).filter(|value| {
            fields[choices.cell] = *value;
            let word = part.in_store(&*fields, machine.width());
            is_true(word) || is_halt(word)
        });
    let values = Some(values.collect_vec()).filter(|values| !values.is_empty());
    choices.values = Initial::OneOf(values.ok_or(Unsupported::NoInitialState)?);
    Ok(())
}

/// All combinations of a group that its parts allow, unless they are too many.
fn listed(
    machine: &Machine<'_>,
    group: &Group,
    fields: &mut [i64],
    most_words: usize,
    budget: &Budget,
) -> Result<Option<Vec<i64>>, Unsupported> {
    let counts = group.cells.iter().map(|choices| u128::from(choices.values.count()));
    if counts.fold(1, u128::saturating_mul) > MAX_LISTED {
        return Ok(None);
    }
    let mut listed = None;
    let is_complete = initial::each(machine, &group.cells, &group.parts, fields, budget, |fields| {
        let listed = listed.get_or_insert_with(Vec::new);
        listed.extend(group.cells.iter().map(|choices| fields[choices.cell]));
        Ok(listed.len() <= most_words)
    })?;
    Ok(is_complete.then_some(listed.ok_or(Unsupported::NoInitialState)?))
}
