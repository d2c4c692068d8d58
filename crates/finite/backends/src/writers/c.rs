//! Emulation programs in C, as in Listing 1 of Di Stefano et al. Each triple is a function that assumes its entry
//! condition and assigns its exit condition. A loop in `main` calls `init`, `next` and `check`.
//!
//! A second function, `may_…`, tests whether the triple is enabled. Both are named after the triple's label
//! and number. `settle` takes start and join triples after every step. The variable `choice` holds the number
//! of the current triple, so that a verifier's counterexample can be parsed.
//!
//! `main` depends on the [`Shape`] and the property:
//!
//! - *Never*: `check` calls `reach_error` if the condition holds. Assumptions prune disabled steps, which
//!   removes no state.
//! - *Eventually*, as termination ([`Liveness::Termination`]): the program ends exactly when the condition
//!   holds. Nothing is pruned: a disabled choice is replaced by the first enabled one, and a stuck run loops.
//! - *Eventually*, as reachability ([`Liveness::Safety`]): the program saves the state at a nondeterministic
//!   point. It is an error if that state recurs, or the run gets stuck, before the condition holds (Biere,
//!   Artho and Schuppan, *Liveness Checking as Safety Checking*, 2002). Only this encoding supports fairness.
//! - If the structure has a [fault](paramcheck_program::Structure::fault), `runtime_error` tests it, and the program
//!   fails there as it does on a violation. For *eventually*, a run then continues after the condition has held.
//! - [`Shape::Base`] and [`Shape::Step`] are the two halves of k-induction.
//! - [`c_with_invariant`] checks that a list of states is an inductive invariant.
//! - [`Target::Standalone`] simulates and prints one random run.

use std::fmt::Write as _;

use expression::{SYNTAX, Width};
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_program::evolution::State;
use paramcheck_program::expression::Reference;
use paramcheck_program::notation::{Notation, Syntax};
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;
use paramcheck_program::triple::{CounterId, LocationId, TripleId};
use paramcheck_text::comment;
use paramcheck_text::names::Names;

use super::offers::Offers;
use super::{DataNames, Needs, NotWritable, Ranges, extent};

mod condition;
mod expression;
mod invariant;
mod main;
mod prelude;
mod standalone;
mod state;
mod step;
mod usage;

/// The tool that reads the program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A C11 compiler. The program is a standalone simulator.
    Standalone,
    /// A verifier.
    Verifier(Verifier),
}

/// A verifier of C programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verifier {
    /// ESBMC.
    Esbmc,
    /// CBMC. 2LS has the same conventions.
    Cbmc,
    /// CPAchecker. Untested: it was never run on these programs.
    CpaChecker,
    /// Symbiotic. Untested: it was never run on these programs.
    Symbiotic,
}

/// The runs that the program covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Unbounded runs.
    Loop,
    /// This many steps from the initial state. Alone, this is bounded model checking; with a [`Shape::Step`]
    /// of the same bound, it is a proof.
    Base(u32),
    /// This many steps (at least one) from any in-range state. If all states before the last are distinct and
    /// safe, the last must be safe too.
    Step(u32),
}

/// The encoding of "eventually".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Liveness {
    /// A termination problem. Requires [`Shape::Loop`].
    Termination,
    /// A reachability problem.
    Safety,
}

/// The options of the C writer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The tool that reads the program.
    pub target: Target,
    /// The runs to cover. A standalone program is always a loop.
    pub shape: Shape,
    /// The encoding of "eventually".
    pub liveness: Liveness,
}

/// The name of the variable that holds the number of the triple that is taken.
pub(crate) const CHOICE: &str = "choice";

/// The name of the variable that saves the state before the next step when it first becomes 1. The cycle of a
/// lasso starts there.
pub(crate) const SAVES: &str = "saves";

/// The prefix of the variables that select initial values by their position, in [`Shape::Base`]. The number of the
/// program's variable follows. A position that is out of range selects the first value.
pub(crate) const PICK: &str = "pick";

/// Writes the program in C.
///
/// # Errors
/// C cannot express the program, or `budget` is exhausted.
pub fn c(program: &Program<'_>, options: Options, budget: &Budget) -> Result<String, NotWritable> {
    Writer::new(program, options, budget)?.text()
}

/// Writes a program for a safety property that reaches no error only if `states` are an inductive invariant that implies
/// the property.
///
/// # Errors
/// See [`c`].
pub fn c_with_invariant(
    program: &Program<'_>,
    verifier: Verifier,
    states: &[State],
    budget: &Budget,
) -> Result<String, NotWritable> {
    assert!(matches!(program.query.demand, Demand::Never(_)), "an invariant proves only safety");
    let options =
        Options { target: Target::Verifier(verifier), shape: Shape::Base(1), liveness: Liveness::Safety };
    Writer { invariant: Some(states), ..Writer::new(program, options, budget)? }.text()
}

/// The way in which the program checks its property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mode {
    /// Simulates one random run.
    Standalone,
    /// Reaches an error if the condition holds.
    Never,
    /// Terminates when the condition holds.
    Termination,
    /// Reaches an error if a state recurs, or the run gets stuck, before the condition holds.
    Lasso,
}

/// The writer, with all identifiers chosen in advance.
struct Writer<'a> {
    program: &'a Program<'a>,
    options: Options,
    mode: Mode,
    needs: Needs,
    width: Width,
    counters: IndexVec<CounterId, String>,
    variables: Vec<String>,
    arrays: Vec<String>,
    /// The functions of definitions.
    definitions: Vec<String>,
    /// The two functions of each triple: its effect and its guard.
    triples: IndexVec<TripleId, [String; 2]>,
    offers: Offers<'a>,
    /// The candidate invariant, if the program checks one instead of the runs of its shape.
    invariant: Option<&'a [State]>,
    budget: &'a Budget,
}

/// The reserved words: C keywords up to C23, predefined macros, and the program's own identifiers.
#[rustfmt::skip]
pub(crate) const KEYWORDS: &[&str] = &[
    "auto", "break", "case", "char", "const", "continue", "default", "do", "double", "else", "enum", "extern",
    "float", "for", "goto", "if", "inline", "int", "long", "register", "restrict", "return", "short", "signed",
    "sizeof", "static", "struct", "switch", "typedef", "union", "unsigned", "void", "volatile", "while", "asm",
    "alignas", "alignof", "bool", "constexpr", "false", "nullptr", "static_assert", "thread_local", "true", "typeof",
    "typeof_unqual", "i386", "linux", "unix",
    "able", "agent", "allowed", "any", "any_listed", "assume", "below", "changed", "check", "choice", "did", "differs", "first", "has_held", "holds", "init",
    "listed", "main", "may", "next", "pass", "random", "reach_error", "remember", "runtime_error", "save", "saved", "saves", "settle", "show",
    "step", "stuck", "terminated", "violated", "words",
];

/// The prefixes of the identifiers that the program derives from numbers and from other identifiers.
const PREFIXES: [&str; 7] = ["able", "acted", "can", "idle", "new", "past", "saved"];

/// Returns a stem for the functions of an action, such that no suffix turns it into a derived identifier.
fn function_stem(word: String) -> String {
    let first = word.split('_').next().unwrap_or_default();
    if PREFIXES.contains(&first) { format!("do_{word}") } else { word }
}

impl<'a> Writer<'a> {
    fn new(program: &'a Program<'a>, options: Options, budget: &'a Budget) -> Result<Self, NotWritable> {
        super::check_initial_values(program.structure)?;
        let structure = program.structure;
        let is_safe = options.liveness == Liveness::Safety || options.shape != Shape::Loop;
        let mode = match (options.target, &program.query.demand) {
            (Target::Standalone, _) => Mode::Standalone,
            (_, Demand::Recoverable { .. }) => return Err(NotWritable::Branching),
            (_, Demand::Never(_)) => Mode::Never,
            (_, Demand::Eventually(_)) if is_safe => Mode::Lasso,
            (_, Demand::Eventually(_)) if program.is_fair() => return Err(NotWritable::Fairness),
            (_, Demand::Eventually(_)) => Mode::Termination,
        };

        let mut names = Names::new(KEYWORDS);
        let DataNames { counters, variables, arrays, definitions } =
            super::data_names(structure, "pc_", true, &mut names);
        let triples = structure.triples.enumerate().map(|(id, triple)| {
            let name = names.take(&format!(
                "{}_{}",
                function_stem(super::action_word(structure, triple)),
                id.index()
            ));
            let may = names.take(&format!("may_{name}"));
            [name, may]
        });
        let triples = triples.collect();

        let mut needs = Needs::of([program.query.demand.condition()]);
        needs.stuck |= matches!(mode, Mode::Termination | Mode::Lasso);
        needs.terminated |= mode == Mode::Standalone;

        let width = Width::of(extent(structure, [program.query])?);
        let mut offers = Offers::new(structure);
        offers.name(|counter, offer| names.take(&format!("offers_{}_{}", offer.0, counters[counter])));

        Ok(Writer {
            program,
            options,
            mode,
            needs,
            width,
            counters,
            variables,
            arrays,
            definitions,
            triples,
            offers,
            invariant: None,
            budget,
        })
    }

    /// Returns the whole program.
    fn text(&self) -> Result<String, NotWritable> {
        let mut text = self.heading();
        self.prelude(&mut text);
        self.state(&mut text);
        self.meanings(&mut text);
        self.offers(&mut text);
        self.triples(&mut text)?;
        self.settle(&mut text);
        self.turns(&mut text);
        self.budget.check()?;
        self.choose(&mut text);
        self.step(&mut text);
        self.budget.check()?;
        self.init(&mut text);
        self.query(&mut text)?;
        self.main(&mut text);
        Ok(text)
    }

    /// Returns the condition that a counter is at one of these locations.
    fn is_at(&self, counter: CounterId, locations: impl IntoIterator<Item = LocationId>) -> super::Infix {
        Ranges::at(self.program.structure, counter, locations).infix(&self.counters[counter], &SYNTAX)
    }

    fn heading(&self) -> String {
        comment::block(&format!("{}\n{}", self.program.heading(), self.usage())) + "\n"
    }
}

impl Notation for Writer<'_> {
    fn syntax(&self) -> &Syntax {
        &SYNTAX
    }

    fn reference(&self, reference: &Reference) -> String {
        match reference {
            Reference::Variable(id) => self.variables[id.index()].clone(),
            Reference::Element(array, index) => format!("{}[{}]", self.arrays[*array], self.number(index)),
            // In parentheses, since a negation may precede it.
            Reference::At(counter, at) => format!("({})", self.is_at(*counter, at.iter().copied()).text),
            Reference::Defined(id) | Reference::Truth(id) => format!("{}()", self.definitions[id.index()]),
        }
    }

    fn literal(&self, number: i64) -> String {
        self.width.literal(number)
    }
}

/// Writes a function without parameters.
fn function(text: &mut String, result: &str, name: &str, body: &str) {
    let _ = writeln!(text, "\nstatic {result} {name}(void)\n{{\n{body}}}");
}
