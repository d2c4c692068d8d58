//! Constrained Horn clauses in SMT-LIB 2, for Z3 (Spacer).
//!
//! One predicate, `reach`, ranges over the program counters, the variables and any auxiliary state: the last
//! step, the turn and a saved state. There are three clauses: the initial states, a step, and an error that
//! implies `false`. Thus `sat` means that an invariant proves the property, and `unsat` means that it is
//! violated.
//!
//! A single clause covers all triples, and the variable `choice` selects one. This is linear in the size of
//! the structure, whereas a clause per triple would need a frame condition for every other counter. Spacer is
//! also faster with this form, and with a one-hot encoding of locations.
//! Start and join triples are choices too, and steps wait until none is enabled. The choice after the last
//! triple passes the turn.
//!
//! "Eventually" is reduced to reachability: a saved state recurs although the condition never holds (see
//! [`c`](super::c)).

use std::fmt::Write as _;

use cell::Cell;
use expression::SYNTAX;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::expression::VariableId;
use paramcheck_program::notation::Connective;
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;
use paramcheck_program::triple::{CounterId, LocationId, Triple, TripleId};
use paramcheck_reference::Schedule;
use paramcheck_text::comment;

use super::offers::Offers;
use super::{Needs, NotWritable, Ranges, extent};

mod cell;
mod clauses;
mod condition;
mod expression;

/// The encoding of counters. Variables are always integers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// As integers.
    Integers,
    /// As one Boolean per location, for up to 16 locations. The clauses assume and prove that exactly one is
    /// true.
    OneHot,
}

impl Encoding {
    /// Returns the encoding that is usually fastest for this kind of property. Liveness duplicates every
    /// counter, which favors integers.
    pub fn fastest(demand: &Demand) -> Encoding {
        match demand {
            Demand::Never(_) => Encoding::OneHot,
            Demand::Eventually(_) | Demand::Recoverable { .. } => Encoding::Integers,
        }
    }
}

/// The options of the clause writer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The encoding of counters.
    pub encoding: Encoding,
    /// Whether Z3 prints a refutation after `unsat`. It contains the states of a counterexample.
    pub with_proof: bool,
}

/// Writes the program as clauses.
///
/// # Errors
/// Clauses cannot express the program, or `budget` is exhausted.
pub fn chc(program: &Program<'_>, options: Options, budget: &Budget) -> Result<String, NotWritable> {
    Writer::new(program, options.encoding, budget)?.text(options)
}

/// A state, decoded from a ground `reach` fact.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Fact {
    /// The location of each counter.
    pub(crate) counters: Vec<LocationId>,
    /// The value of each variable.
    pub(crate) values: Vec<i64>,
    /// The agent that has the turn, under round-robin.
    pub(crate) agent: Option<u32>,
    /// Whether a state has been saved, for a liveness property.
    pub(crate) is_saved: bool,
}

/// Extracts the ground facts from Z3's output for the clauses of a program, in no meaningful order.
///
/// # Errors
/// Clauses cannot express the program, or `budget` is exhausted.
pub(crate) fn facts(
    program: &Program<'_>,
    encoding: Encoding,
    result: &str,
    budget: &Budget,
) -> Result<Vec<Fact>, NotWritable> {
    let writer = Writer::new(program, encoding, budget)?;

    // If the program has only one state, the relation has no arguments, and Z3 prints none.
    let mut found = Vec::from_iter(writer.fact(&[]));
    for (at, word) in result.match_indices("(reach ") {
        budget.check()?;
        let values = result.get(at + word.len()..).and_then(cell::values);
        found.extend(values.and_then(|values| writer.fact(&values)));
    }
    found.sort();
    found.dedup();
    Ok(found)
}

/// The writer, with all variables of the clauses chosen in advance.
struct Writer<'a> {
    program: &'a Program<'a>,
    /// Counters, then variables.
    places: Vec<Cell>,
    /// The round-robin turn.
    agent: Option<Cell>,
    did: Option<Cell>,
    /// The flag that a state is saved, and the saved copies of `places` and `agent`.
    saved: Option<(Cell, Vec<Cell>)>,
    /// The fairness flags of each agent.
    flags: Vec<[Cell; 2]>,
    /// The flag that the condition of "eventually" has held. With it, a run continues, to look for runtime errors.
    has_held: Option<Cell>,
    choice: Cell,
    offers: Offers<'a>,
    budget: &'a Budget,
}

impl<'a> Writer<'a> {
    fn new(program: &'a Program<'a>, encoding: Encoding, budget: &'a Budget) -> Result<Self, NotWritable> {
        let structure = program.structure;
        if matches!(program.query.demand, Demand::Recoverable { .. }) {
            return Err(NotWritable::Branching);
        }
        if !structure.is_unbounded() {
            extent(structure, [program.query])?;
        }

        let finite = |name: &str, count: usize| Cell::finite(name, count, encoding);
        let mut places: Vec<Cell> = structure
            .counters
            .enumerate()
            .map(|(id, counter)| finite(&format!("pc{}", id.index()), counter.locations.len()))
            .collect();
        places.extend(
            structure.variables.indices().map(|id: VariableId| Cell::integer(&format!("var{}", id.index()))),
        );

        let needs = Needs::of([program.query.demand.condition()]);
        let agents = structure.agents.len();
        let agent = program.is_round_robin().then(|| finite("agent", agents));

        let is_lasso = matches!(program.query.demand, Demand::Eventually(_));
        let saved = is_lasso.then(|| {
            let copies = places.iter().chain(&agent).map(Cell::saved).collect();
            (Cell::boolean("is_saved"), copies)
        });
        let kinds = match program.schedule {
            Schedule::WeaklyFair if is_lasso => Some(["acted", "idle"]),
            Schedule::StronglyFair if is_lasso => Some(["acted", "able_in_loop"]),
            _ => None,
        };
        let flags = kinds.into_iter().flat_map(|kinds| {
            (0..agents).map(move |agent| kinds.map(|kind| Cell::boolean(&format!("{kind}{agent}"))))
        });

        Ok(Writer {
            program,
            places,
            agent,
            did: needs.did.then(|| finite("did", structure.labels.len() + 1)),
            saved,
            flags: flags.collect(),
            has_held: (is_lasso && structure.fault.is_some()).then(|| Cell::boolean("has_held")),
            choice: Cell::choice(structure.triples.len() + usize::from(program.is_round_robin()), encoding),
            offers: Offers::new(structure),
            budget,
        })
    }

    /// Returns the arguments of `reach`, in order.
    fn cells(&self) -> Vec<&Cell> {
        let mut cells: Vec<&Cell> = self.places.iter().chain(&self.agent).chain(&self.did).collect();
        if let Some((flag, copies)) = &self.saved {
            cells.push(flag);
            cells.extend(copies);
        }
        cells.extend(self.flags.iter().flatten());
        cells.extend(&self.has_held);
        cells
    }

    fn counter(&self, counter: CounterId) -> &Cell {
        &self.places[counter.index()]
    }

    fn variable(&self, variable: VariableId) -> &Cell {
        &self.places[self.program.structure.counters.len() + variable.index()]
    }

    /// Returns the condition that a counter is at one of these locations (ascending).
    fn is_at(&self, counter: CounterId, locations: impl IntoIterator<Item = LocationId>) -> String {
        self.counter(counter).is_in(&Ranges::at(self.program.structure, counter, locations))
    }

    /// Returns the name of the condition that a triple is enabled, regardless of the turn.
    fn may(id: TripleId) -> String {
        format!("may{}", id.index())
    }

    /// Whether the turn decides if a triple may be taken.
    fn has_turn(&self, triple: &Triple) -> bool {
        self.agent.is_some() && triple.label().is_some() && !triple.agents.is_empty()
    }

    /// Decodes the arguments of a fact.
    fn fact(&self, values: &[cell::Value]) -> Option<Fact> {
        let mut rest = values.iter();
        let mut fact = Fact::default();
        let counters = self.program.structure.counters.len();
        for (position, cell) in self.places.iter().enumerate() {
            let value = cell.read(&mut rest)?;
            if position < counters {
                fact.counters.push(LocationId::new(u32::try_from(value).ok()? as usize));
            } else {
                fact.values.push(value);
            }
        }
        if let Some(agent) = &self.agent {
            fact.agent = u32::try_from(agent.read(&mut rest)?).ok();
        }
        if let Some(did) = &self.did {
            did.read(&mut rest)?;
        }
        if let Some((flag, _)) = &self.saved {
            fact.is_saved = flag.read(&mut rest)? != 0;
        }
        Some(fact)
    }

    fn heading(&self) -> String {
        let structure = self.program.structure;
        let mut text = self.program.heading();
        let name = &self.program.query.name;
        let _ = writeln!(text, "\nsat: {name} holds; unsat: it is violated.\n  z3 FILE\n");

        for (id, counter) in structure.counters.enumerate() {
            let _ = writeln!(text, "pc{}: the location of {}", id.index(), counter.name);
            for (location, what) in counter.locations.enumerate() {
                let is_final = if what.is_final { " (final)" } else { "" };
                let value = self.counter(id).equation(location.index());
                let _ = writeln!(text, "  {value}: {}{is_final}", what.name);
            }
        }

        for (id, variable) in structure.variables.enumerate() {
            let _ = writeln!(text, "var{}: {}", id.index(), variable.name);
        }
        if let Some(cell) = &self.agent {
            for (number, agent) in structure.agents.iter().enumerate() {
                let _ = writeln!(text, "{}: {} has the turn", cell.equation(number), agent.name);
            }
        }
        if let Some(cell) = &self.did {
            for (label, name) in structure.labels.enumerate() {
                let _ = writeln!(text, "{}: the last step was {name}", cell.equation(label.index() + 1));
            }
        }

        for (id, triple) in structure.triples.enumerate() {
            let agents = structure.agent_words(triple);
            let value = self.choice.equation(id.index());
            let by = if structure.agents.is_empty() { "" } else { ", by " };
            let _ = writeln!(text, "{value}: {}{by}{agents}", structure.action_words(triple));
        }

        comment::lines("; ", &text)
    }
}

/// A conjunction.
fn all_of(parts: &[String]) -> String {
    SYNTAX.junction(Connective::And, parts)
}

/// A disjunction.
fn any_of(parts: &[String]) -> String {
    SYNTAX.junction(Connective::Or, parts)
}
