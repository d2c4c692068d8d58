//! Programs for Spin: one process that takes one triple per step.
//!
//! Each step is an option of the only loop. It is a `d_step` or an `atomic`, so it has no intermediate states, and it prints
//! the number of its triple, so that a trail can be parsed. A state without steps stutters. Spin's states are
//! therefore those of the structure, with two exceptions:
//!
//! - If a property refers to the last step, the variable `did` records the relevant labels.
//! - Start and join triples, round-robin turns and `stored` definitions are handled in an intermediate `phase`, which
//!   claims ignore.
//!
//! Properties are never claims, and each run of Spin checks one. The claim for *never* ends, and thus reports
//! a violation, as soon as the condition holds. The claim for *eventually* accepts the runs that avoid the
//! condition forever. The only assertion is that of an export, which fails on a runtime error of the model.
//! LTL formulas are not used, because Spin copies them into fixed-size buffers.
//!
//! A program for a back end has one property, and treats deadlock like any other condition. An instance is
//! written for users who run Spin themselves: locations have state names, each property has a claim, and a
//! deadlock is an *invalid end state*. For that purpose, the stuttering option is enabled only if every
//! component is in a final state. With `-DNOREDUCE` and `-noclaim`, Spin's states are exactly those of the
//! instance.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_program::expression::DefinitionId;
use paramcheck_program::notation::{Connective, Syntax};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Demand, Query};
use paramcheck_program::triple::{Counter, Structure, Triple, TripleId};
use paramcheck_text::names::Names;

use super::plan::Plan;
use super::terms::{Dialect, Terms};
use super::{Legend, NotWritable};

mod claim;
mod declare;
mod heading;
mod process;
mod sequence;
mod stored;

/// The reserved words of Promela, of its LTL formulas, and of the C code that Spin generates.
#[rustfmt::skip]
pub const KEYWORDS: &[&str] = &[
    "accept", "active", "always", "assert", "atomic", "bit", "bool", "break", "byte", "c_code", "c_decl", "c_expr",
    "c_state", "c_track", "chan", "D_proctype", "d_proctype", "d_step", "defined", "do", "else", "empty",
    "enabled", "end", "equivalent", "eval", "eventually", "false", "fi", "for", "full", "get_priority", "global",
    "goto", "hidden", "if", "implies", "in", "init", "inline", "int", "len", "local", "ltl", "mtype", "nempty",
    "never", "next", "nfull", "non_progress", "notrace", "np_", "od", "of", "pc_value", "pid", "printf",
    "printm", "priority", "proctype", "progress", "provided", "release", "return", "run", "runtime_errors", "select",
    "set_priority", "short", "show", "skip", "STDIN", "stronguntil", "timeout", "trace", "true", "typedef",
    "unless", "unsigned", "until", "weakuntil", "xr", "xs",
    "auto", "case", "char", "const", "continue", "default", "double", "enum", "extern", "float", "linux", "long",
    "main", "register", "signed", "sizeof", "static", "struct", "switch", "union", "unix", "void", "volatile", "while",
];

const SYNTAX: Syntax = Syntax {
    choice: |condition, then, otherwise| format!("({condition} -> {then} : {otherwise})"),
    ..Syntax::INFIX
};

/// The prefix of the line that Spin prints for a step. The number of the triple and a colon follow.
pub(crate) const STEP: &str = "step ";

/// The name of the claim for *never* and for *eventually*.
pub(crate) const CLAIMS: [&str; 2] = ["reaches", "avoids"];

/// Writes the program in Promela.
///
/// # Errors
/// Promela cannot express the program, or `budget` is exhausted.
pub fn promela(program: &Program<'_>, budget: &Budget) -> Result<String, NotWritable> {
    write(Plan::of_program(program)?, budget)
}

/// Like [`promela`], with a header for users who run Spin themselves.
///
/// # Errors
/// Promela cannot express the program, or `budget` is exhausted.
pub fn exported(program: &Program<'_>, budget: &Budget) -> Result<String, NotWritable> {
    write(Plan::of_export(program)?, budget)
}

/// A structure with any number of safety properties, annotated for human readers.
///
/// # Errors
/// Promela cannot express it.
pub fn with_legend(structure: &Structure, queries: &[Query], legend: &Legend) -> Result<String, NotWritable> {
    write(Plan::of_instance(structure, queries, legend)?, &Budget::unlimited())
}

fn write(plan: Plan<'_>, budget: &Budget) -> Result<String, NotWritable> {
    let writer = Writer::new(plan)?;
    let mut text = writer.heading();
    budget.check()?;
    writer.declarations(&mut text);
    writer.macros(&mut text);
    budget.check()?;
    writer.process(&mut text);
    budget.check()?;
    writer.claims(&mut text)?;
    Ok(text)
}

/// Returns an upper bound on the size of Spin's state vector, in bytes.
pub(crate) fn vector_bytes(structure: &Structure) -> usize {
    // One word per counter, variable, definition and temporary, plus Spin's overhead for the process and the claim.
    let Structure { counters, variables, definitions, .. } = structure;
    (counters.len() + variables.len() + definitions.len() + temporaries(structure)) * 4 + 256
}

/// Returns the number of temporaries. Simultaneous assignments need one for each value.
fn temporaries(structure: &Structure) -> usize {
    let most = structure.triples.iter().map(|triple| triple.assignments.len()).max().unwrap_or(0);
    if most > 1 { most } else { 0 }
}

/// The writer, with all identifiers chosen in advance.
struct Writer<'a> {
    terms: Terms<'a>,
    /// The macro for each triple's guard, if the guard is needed outside the triple's own option.
    may: IndexVec<TripleId, Option<String>>,
    /// The definitions that are variables instead of macros.
    stored: Vec<DefinitionId>,
    /// Whether there are phases between steps.
    has_phase: bool,
    phase: String,
    /// The name of each property's claim.
    claims: Vec<String>,
    process: String,
}

impl<'a> Writer<'a> {
    fn new(mut plan: Plan<'a>) -> Result<Self, NotWritable> {
        let structure = plan.structure;
        if plan.is_fair() {
            return Err(NotWritable::OneProcess);
        }
        if !structure.counters.iter().all(|counter| i32::try_from(counter.locations.len()).is_ok()) {
            return Err(NotWritable::Narrow);
        }

        // An instance needs `terminated`, because termination is not an invalid end state.
        plan.needs.terminated |= plan.legend.is_some();

        let mut names = Names::new(KEYWORDS);
        let claim = |query: &Query| match (&query.demand, plan.legend) {
            (_, Some(_)) => names.take(&query.name),
            (Demand::Never(_), None) => names.take(CLAIMS[0]),
            (Demand::Eventually(_) | Demand::Recoverable { .. }, None) => names.take(CLAIMS[1]),
        };
        let claims = plan.queries.iter().map(claim).collect();
        let macros = |names: &mut Names, kind: &str, counter: &Counter| {
            counter.locations.iter().map(|state| names.take(&format!("{kind}_{}", state.name))).collect()
        };
        let terms = Terms::new(plan, &mut names, &DIALECT, macros);

        let plan = &terms.plan;
        let needs_all_guards = plan.needs.can || plan.needs.stuck || plan.takes_turns;
        let may = structure.triples.enumerate().map(|(id, triple)| {
            (needs_all_guards && triple.label().is_some()).then(|| names.take(&format!("may_{}", id.index())))
        });
        let may = may.collect();

        let stored = stored::stored_definitions(plan);
        let has_phase = !plan.silent.is_empty() || plan.has_choice || plan.takes_turns || !stored.is_empty();
        let [phase, process] = ["phase", "system"].map(|name| names.take(name));
        Ok(Writer { terms, may, stored, has_phase, phase, claims, process })
    }

    /// Returns the conjunct that excludes the phases between steps, with its connective, or nothing.
    fn now(&self) -> String {
        if self.has_phase { format!("{} == 0 && ", self.phase) } else { String::new() }
    }

    /// Returns the condition that a triple is enabled, regardless of the turn.
    fn guard(&self, triple: &Triple) -> String {
        SYNTAX.all(&self.terms.guard(triple))
    }

    /// Returns the condition that a step is enabled and the scheduler allows it.
    fn takes(&self, id: TripleId, triple: &Triple) -> String {
        let may = self.may[id].clone().unwrap_or_else(|| self.guard(triple));
        if !self.terms.plan.takes_turns {
            return may;
        }
        format!("{} && {may}", self.terms.is_turn(&self.terms.turn, triple))
    }
}

const DIALECT: Dialect = Dialect {
    syntax: SYNTAX,
    has_arrays: true,
    equal: "==",
    sum: |parts| {
        itertools::join(parts.iter().map(|(holds, weight)| format!("({holds} -> {weight} : 0)")), " + ")
    },
    of_numbers: |name, numbers| numbers.infix(name, &SYNTAX).apart(),
    of_names: |name, values| {
        let parts: Vec<String> = values.iter().map(|value| format!("{name} == {value}")).collect();
        SYNTAX.junction(Connective::Or, &parts)
    },
};
