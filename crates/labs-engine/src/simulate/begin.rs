//! Uniform sampling of the initial values that satisfy the assumptions.
//!
//! The assumptions are split into conjuncts. Cells that share a conjunct form a group, and groups are
//! independent. If a group has few combinations of values, the allowed ones are listed. Otherwise rejection
//! sampling is used.

use paramcheck_text::limits::Budget;
use paramcheck_text::random::Random;

use crate::Unsupported;
use crate::code::Code;
use crate::initial;
use crate::machine::Machine;
use crate::slice::reads;

/// The maximum number of combinations, allowed or not, of a group that is listed.
const MAX_LISTED: u128 = 4_000_000;
/// The maximum total number of words in all lists.
const MAX_WORDS: usize = 10_000_000;
/// The maximum number of attempts in rejection sampling.
const MAX_TRIES: usize = 100_000;
/// The number of attempts between two budget checks.
const PACE: usize = 1 << 10;

/// Cells whose initial values depend on each other.
#[derive(Debug)]
struct Group {
    cells: Vec<usize>,
    /// The conjuncts over these cells, in source order.
    parts: Vec<Code>,
    /// The allowed combinations of words, concatenated; `None` if rejection sampling is used.
    listed: Option<Vec<i64>>,
}

/// Chooses initial values.
#[derive(Debug)]
pub(super) struct InitialSampler {
    /// The cells that no assumption reads.
    free: Vec<usize>,
    groups: Vec<Group>,
}

impl InitialSampler {
    /// Prepares the sampler for `machine`.
    ///
    /// # Errors
    /// There is no initial state, an assumption causes a runtime error, or the budget is exhausted.
    pub(super) fn new(machine: &Machine<'_>, budget: &Budget) -> Result<Self, Unsupported> {
        let mut parts = Vec::new();
        for part in &machine.assumptions {
            conjuncts(part, &mut parts);
        }
        let cells = machine.system.initial.len();
        let mut groups: Vec<Group> = Vec::new();
        for part in parts {
            budget.check()?;
            let mut read = vec![false; cells];
            reads(part, &mut read);
            // Merge the groups whose cells this conjunct reads.
            let (touched, rest): (Vec<Group>, Vec<Group>) =
                groups.into_iter().partition(|group| group.cells.iter().any(|cell| read[*cell]));
            let mut one = Group { cells: Vec::new(), parts: Vec::new(), listed: None };
            for group in touched {
                for cell in &group.cells {
                    read[*cell] = true;
                }
                one.parts.extend(group.parts);
            }
            one.cells = (0..cells).filter(|cell| read[*cell]).collect();
            one.parts.push(part.clone());
            groups = rest;
            groups.push(one);
        }
        let is_free = |cell: &usize| !groups.iter().any(|group| group.cells.contains(cell));
        let free = (0..cells).filter(is_free).collect();
        let (mut fields, mut words) = (initial::fields(machine), 0);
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
        draw(machine, &self.free, &mut fields, rng);
        'groups: for Group { cells, parts, listed } in &self.groups {
            if let Some(listed) = listed {
                let count = listed.len() / cells.len().max(1);
                let chosen = rng.below(count.max(1) as u64) as usize;
                for (cell, word) in cells.iter().zip(&listed[chosen * cells.len()..]) {
                    fields[*cell] = *word;
                }
                continue;
            }
            for tries in 0..MAX_TRIES {
                if tries % PACE == 0 || machine.is_large {
                    budget.check()?;
                }
                draw(machine, cells, &mut fields, rng);
                if initial::is_allowed(machine, parts, &fields)? {
                    continue 'groups;
                }
            }
            return Err(Unsupported::NotFound(MAX_TRIES));
        }
        Ok(fields)
    }
}

/// Gives each of `cells` a random initial value.
fn draw(machine: &Machine<'_>, cells: &[usize], fields: &mut [i64], rng: &mut Random) {
    for cell in cells {
        let values = &machine.system.initial[*cell];
        fields[*cell] = initial::word(values, rng.below(values.count()));
    }
}

/// Collects the conjuncts of a formula.
fn conjuncts<'c>(code: &'c Code, parts: &mut Vec<&'c Code>) {
    match code {
        Code::And(_) | Code::Forall(_) => {
            for part in code.parts() {
                conjuncts(part, parts);
            }
        }
        _ => parts.push(code),
    }
}

/// All combinations of a group that its parts allow, unless they are too many.
fn listed(
    machine: &Machine<'_>,
    group: &Group,
    fields: &mut [i64],
    most_words: usize,
    budget: &Budget,
) -> Result<Option<Vec<i64>>, Unsupported> {
    let initial = &machine.system.initial;
    let counts = group.cells.iter().map(|cell| u128::from(initial[*cell].count()));
    if counts.fold(1, u128::saturating_mul) > MAX_LISTED {
        return Ok(None);
    }
    let mut listed = None;
    let is_complete = initial::each(machine, &group.cells, &group.parts, fields, budget, |fields| {
        let listed = listed.get_or_insert_with(Vec::new);
        listed.extend(group.cells.iter().map(|cell| fields[*cell]));
        Ok(listed.len() <= most_words)
    })?;
    Ok(is_complete.then_some(listed.ok_or(Unsupported::NoInitialState)?))
}
