//! Initial values by chance, among those that the assumptions allow: each combination is equally likely.
//!
//! What assumptions demand is taken apart where all of it must hold. Cells that some part reads belong together; such
//! a group is independent of all others. Its combinations are listed with those that its parts allow, if they are not
//! too many before; else they are tried.

use paramcheck_text::limits::Budget;
use paramcheck_text::random::Random;

use crate::Unsupported;
use crate::code::Code;
use crate::initial;
use crate::machine::Machine;
use crate::slice::reads;

/// The combinations of a group are listed if there are so many, before its parts, at most.
const MAX_LISTED: u128 = 4_000_000;
/// The most words of all lists together.
const MAX_WORDS: usize = 10_000_000;
/// Of more, so many are tried in vain, until it is called hopeless.
const MAX_TRIES: usize = 100_000;
/// How many of them lie between two looks at the budget.
const PACE: usize = 1 << 10;

/// Cells whose initial values depend on each other.
#[derive(Debug)]
struct Group {
    cells: Vec<usize>,
    /// What must hold of them, in the order of the text.
    parts: Vec<Code>,
    /// The combinations of their words that are allowed, one after the other; none, if they are to be tried.
    listed: Option<Vec<i64>>,
}

/// Chooses initial values.
#[derive(Debug)]
pub(super) struct Beginnings {
    /// Cells of which nothing is assumed.
    free: Vec<usize>,
    groups: Vec<Group>,
}

impl Beginnings {
    /// Those of a system.
    ///
    /// # Errors
    /// There are none, or an assumption has no value.
    pub(super) fn new(machine: &Machine<'_>, budget: &Budget) -> Result<Self, Unsupported> {
        let mut parts = Vec::new();
        for one in &machine.assumptions {
            take_apart(one, &mut parts);
        }
        let cells = machine.system.initial.len();
        let mut groups: Vec<Group> = Vec::new();
        for part in parts {
            budget.check()?;
            let mut read = vec![false; cells];
            reads(part, &mut read);
            // The groups that it touches become one.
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
        Ok(Beginnings { free, groups })
    }

    /// The fields of a random initial state.
    ///
    /// # Errors
    /// None was found, or a limit was reached.
    pub(super) fn choose(
        &self,
        machine: &Machine<'_>,
        chance: &mut Random,
        budget: &Budget,
    ) -> Result<Vec<i64>, Unsupported> {
        let mut fields = initial::fields(machine);
        draw(machine, &self.free, &mut fields, chance);
        'groups: for Group { cells, parts, listed } in &self.groups {
            if let Some(listed) = listed {
                let count = listed.len() / cells.len().max(1);
                let chosen = chance.below(count.max(1) as u64) as usize;
                for (cell, word) in cells.iter().zip(&listed[chosen * cells.len()..]) {
                    fields[*cell] = *word;
                }
                continue;
            }
            for tries in 0..MAX_TRIES {
                if tries % PACE == 0 || machine.is_large {
                    budget.check()?;
                }
                draw(machine, cells, &mut fields, chance);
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
fn draw(machine: &Machine<'_>, cells: &[usize], fields: &mut [i64], chance: &mut Random) {
    for cell in cells {
        let values = &machine.system.initial[*cell];
        fields[*cell] = initial::word(values, chance.below(values.count()));
    }
}

/// The parts of a formula that must all hold.
fn take_apart<'c>(code: &'c Code, parts: &mut Vec<&'c Code>) {
    match code {
        Code::And(_) | Code::Forall(_) => {
            for one in code.parts() {
                take_apart(one, parts);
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
