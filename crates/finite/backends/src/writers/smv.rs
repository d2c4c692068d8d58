//! Programs for NuSMV: one module that takes one triple per step.
//!
//! Counters and variables are state variables, and an input variable selects an enabled triple. If none is
//! enabled, the state stutters, because NuSMV needs a total transition relation. The states are therefore
//! those of the structure, with three exceptions:
//!
//! - The last label (`did`) and the turn are variables if they are needed.
//! - Start and join triples are separate transitions that have priority, in their given order. They leave
//!   `did` and the turn unchanged, and properties ignore the intermediate states.
//! - Under fairness, a variable records the participants of the last step.
//!
//! *Never* is an invariant, and *eventually* is an LTL formula. Weak fairness is one `JUSTICE` constraint per
//! agent: infinitely often, the agent is disabled or acts. For strong fairness, each agent has a flag that
//! may be set permanently at any time, after which the agent must stay disabled. Infinitely often, the agent
//! must act or have its flag set. `COMPASSION` is not used, because NuSMV 2.6 then omits runs that end with
//! no enabled agent, and a fairness premise in the formula is too expensive. Invariants need no fairness,
//! which does not affect reachability.
//!
//! Each triple appears once per counter or variable that it changes, so the text is linear. A disjunction of
//! triples would instead need a frame condition for every other counter.
//!
//! A program for a back end has one property with a fixed name. An instance is written for users who run
//! NuSMV themselves: locations have state names, and each property is a named invariant.

use indoc::indoc;
use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_program::expression::Operator;
use paramcheck_program::notation::{Connective, Syntax};
use paramcheck_program::program::Program;
use paramcheck_program::query::Query;
use paramcheck_program::triple::{Counter, CounterId, Structure, Triple, TripleId};
use paramcheck_reference::Schedule;
use paramcheck_text::comment;
use paramcheck_text::names::Names;
use rustc_hash::FxHashMap;

use super::plan::{Plan, Runner};
use super::terms::{Dialect, Terms};
use super::{Legend, NotWritable, Ranges};

mod change;
mod declare;
mod define;
mod query;

/// The reserved words of NuSMV 2.6 and nuXmv.
#[rustfmt::skip]
pub const KEYWORDS: &[&str] = &[
    "A", "ABF", "ABG", "abs", "AF", "AG", "array", "ASSIGN", "AX", "bool", "boolean", "BU", "case", "COMPASSION",
    "COMPID", "COMPUTE", "COMPWFF", "CONSTANTS", "CONSTARRAY", "CONSTRAINT", "count", "CTLSPEC", "CTLWFF",
    "DEFINE", "E", "EBF", "EBG", "EF", "EG", "esac", "EX", "extend", "F", "FAIRNESS", "FALSE", "floor",
    "FROZENVAR", "FUN", "G", "GOTO", "H", "IN", "in", "INCONTEXT", "INIT", "init", "integer", "INVAR", "INVARSPEC",
    "ISA", "ITYPE", "IVAR", "JUSTICE", "LTLSPEC", "LTLWFF", "max", "MAX", "MDEFINE", "min", "MIN", "MIRROR",
    "mod", "MODULE", "NAME", "next", "NEXT", "noncontinuous", "O", "of", "PARSYNTH", "pi", "PRED", "PREDICATES",
    "process", "PSLSPEC", "PSLWFF", "READ", "real", "resize", "S", "self", "signed", "SIMPWFF", "sizeof",
    "SPEC", "swconst", "T", "time", "TRANS", "TRUE", "typeof", "U", "union", "unsigned", "URGENT", "uwconst",
    "V", "VALID", "VAR", "Wants", "word", "word1", "WRITE", "X", "xnor", "xor", "Y", "Z",
    "always", "assert", "assume", "before", "clock", "const", "cover", "endpoint", "eventually", "fairness",
    "forall", "forany", "inf", "inherit", "instance", "is", "main", "never", "next_a", "next_e", "next_event",
    "property", "report", "rose", "fell", "prev", "sequence", "strong", "true", "false", "until", "vmode",
    "vprop", "vunit", "whilenot", "within", "abort", "not", "and", "or", "to", "rest",
    "NEXTWFF", "toint", "Word",
    "acos", "asin", "atan", "cos", "exp", "ln", "pow", "sin", "tan",
];

const SYNTAX: Syntax = Syntax {
    constants: ["FALSE", "TRUE"],
    connectives: [" & ", " | "],
    binary: |operator, left, right| match operator {
        Operator::Equal => format!("({left} = {right})"),
        // NuSMV evaluates a quotient even where a guard excludes the divisor 0.
        Operator::Divide => format!("({left} / ({right} != 0 ? {right} : 1))"),
        Operator::Remainder => format!("({left} mod ({right} != 0 ? {right} : 1))"),
        _ => (Syntax::INFIX.binary)(operator, left, right),
    },
    ..Syntax::INFIX
};

/// The input variable that selects a triple, and the prefix of its values. The number of the triple follows
/// the prefix.
pub(crate) const STEP: [&str; 2] = ["step", "t"];

/// The value of the input variable where no step is possible.
const NO_STEP: &str = "none";

/// The name of the property in a program for a back end.
pub(crate) const PROPERTY: &str = "checked";

/// The line of a header that explains the output of NuSMV.
pub const MEANING: &str = "`is true` is a proof for this system. The exit code is 0 for `is false` too.\n";

/// Writes the program for NuSMV.
///
/// # Errors
/// NuSMV cannot express the program, or `budget` is exhausted.
pub fn smv(program: &Program<'_>, budget: &Budget) -> Result<String, NotWritable> {
    write(Plan::of_program(program)?, budget)
}

/// Like [`smv`], with a header for users who run NuSMV themselves.
///
/// # Errors
/// NuSMV cannot express the program, or `budget` is exhausted.
pub fn exported(program: &Program<'_>, budget: &Budget) -> Result<String, NotWritable> {
    write(Plan::of_export(program)?, budget)
}

/// Returns the identifier that [`smv`] gives to each variable.
///
/// # Errors
/// NuSMV cannot express the program.
pub(crate) fn variable_names(program: &Program<'_>) -> Result<Vec<String>, NotWritable> {
    Ok(Writer::new(Plan::of_program(program)?).terms.variables)
}

/// A structure with any number of safety properties, annotated for human readers.
///
/// # Errors
/// NuSMV cannot express it.
pub fn with_legend(structure: &Structure, queries: &[Query], legend: &Legend) -> Result<String, NotWritable> {
    write(Plan::of_instance(structure, queries, legend)?, &Budget::unlimited())
}

fn write(plan: Plan<'_>, budget: &Budget) -> Result<String, NotWritable> {
    let writer = Writer::new(plan);
    let mut text = writer.heading();
    budget.check()?;
    writer.variables(&mut text);
    writer.definitions(&mut text);
    budget.check()?;
    writer.steps(&mut text);
    budget.check()?;
    writer.changes(&mut text);
    budget.check()?;
    writer.queries(&mut text)?;
    Ok(text)
}

/// The writer, with all identifiers chosen in advance.
struct Writer<'a> {
    terms: Terms<'a>,
    /// The name of each property.
    properties: Vec<String>,
    /// The name of each triple's guard, which ignores the turn.
    may: IndexVec<TripleId, String>,
    /// Under strong fairness, each agent's flag that it stays disabled forever.
    out: Vec<String>,
    /// Under fairness, the distinct sets of participants of steps.
    sets: Vec<Vec<u32>>,
    /// Whether fairness is assumed and matters.
    is_fair: bool,
    actor: String,
    actors: String,
    settled: String,
}

impl<'a> Writer<'a> {
    fn new(plan: Plan<'a>) -> Self {
        let structure = plan.structure;
        let is_fair = plan.is_fair();
        let schedule = plan.schedule;

        // Properties have their own namespace.
        let mut properties = Names::new(KEYWORDS);
        let property =
            |query: &Query| properties.take(if plan.legend.is_some() { &query.name } else { PROPERTY });
        let properties = plan.queries.iter().map(property).collect();

        let mut names = Names::new(KEYWORDS);
        names.take(STEP[0]);
        names.take(NO_STEP);
        for id in structure.triples.indices() {
            names.take(&value(id));
        }

        // States with the same name share one symbolic value.
        let mut values: FxHashMap<String, String> = FxHashMap::default();
        let states = |names: &mut Names, _: &str, counter: &Counter| {
            let states = counter.locations.iter().map(|state| &state.name);
            states
                .map(|name| values.entry(name.clone()).or_insert_with(|| names.take(name)).clone())
                .collect()
        };
        let terms = Terms::new(plan, &mut names, &DIALECT, states);

        let may = structure.triples.indices().map(|id| names.take(&format!("may_{}", id.index()))).collect();
        let out = if is_fair && schedule == Schedule::StronglyFair {
            structure.agents.iter().map(|agent| names.take(&format!("out_{}", agent.name))).collect()
        } else {
            Vec::new()
        };
        let sets = if is_fair {
            structure.steps().map(|(_, triple)| triple.agents.clone()).sorted().dedup().collect()
        } else {
            Vec::new()
        };

        let [actor, actors, settled] = ["actor", "actors", "settled"].map(|name| names.take(name));
        Writer { terms, properties, may, out, sets, is_fair, actor, actors, settled }
    }

    fn heading(&self) -> String {
        let plan = &self.terms.plan;
        let usage = if plan.legend.is_some() {
            indoc! {"
                Each error condition is a negated invariant. NuSMV prints a counterexample if it is reachable.
                With -r, it also counts the reachable states of the instance.
                  NuSMV -r FILE
            "}
        } else {
            indoc! {"
                If the property is violated, NuSMV prints a counterexample. Its steps are the values of
                `step`.
                  NuSMV FILE
            "}
        };
        let meaning = if plan.runner == Runner::User { MEANING } else { "" };
        comment::lines("-- ", &format!("{}\n{usage}{meaning}\n", plan.heading))
    }

    /// The triples that may be taken, ascending.
    fn taken(&self) -> impl Iterator<Item = (TripleId, &'a Triple)> {
        let all = self.terms.structure().triples.enumerate();
        all.filter(|(_, triple)| triple.label().is_some() || !self.terms.plan.silent.is_empty())
    }

    /// Whether a counter has more than one location. NuSMV treats a single-valued variable as a constant.
    fn varies(&self, counter: CounterId) -> bool {
        self.terms.structure().counters[counter].locations.len() > 1
    }

    /// Whether the program records the participants of steps. Without steps, that variable would be a
    /// constant.
    fn has_actors(&self) -> bool {
        self.is_fair && !self.sets.is_empty()
    }

    fn has_did(&self) -> bool {
        self.terms.plan.needs.did && !self.terms.plan.did.is_empty()
    }

    /// Returns the condition that a step is enabled and the scheduler allows it.
    fn takes(&self, id: TripleId, triple: &Triple) -> String {
        if !self.terms.plan.takes_turns {
            return self.may[id].clone();
        }
        format!("{} & {}", self.may[id], self.terms.is_turn(&self.actor, triple))
    }
}

/// The value of the input variable for a triple.
fn value(id: TripleId) -> String {
    format!("{}{}", STEP[1], id.index())
}

const DIALECT: Dialect = Dialect {
    syntax: SYNTAX,
    has_arrays: false,
    equal: "=",
    sum,
    of_numbers: is_one_of,
    of_names: |name, values| match values {
        [value] => format!("{name} = {value}"),
        values => format!("({name} in {{{}}})", values.join(", ")),
    },
};

/// A weighted sum of conditions, with one `count` per weight.
fn sum(parts: Vec<(String, u64)>) -> String {
    let groups = parts.into_iter().map(|(holds, weight)| (weight, holds)).into_group_map();
    let count = |(weight, group): (u64, Vec<String>)| match weight {
        1 => format!("count({})", group.join(", ")),
        _ => format!("{weight} * count({})", group.join(", ")),
    };
    groups.into_iter().sorted().map(count).join(" + ")
}

/// Returns the condition that `name` is one of these numbers. It needs no further parentheses.
fn is_one_of(name: &str, numbers: &Ranges) -> String {
    if numbers.ranges == [numbers.whole] {
        return "TRUE".to_owned();
    }
    let part = |&(first, last): &(usize, usize)| {
        if first == last {
            format!("{name} = {first}")
        } else {
            format!("({name} >= {first} & {name} <= {last})")
        }
    };
    SYNTAX.junction(Connective::Or, &numbers.ranges.iter().map(part).collect_vec())
}
