//! The parameters of the engines for all sizes, derived from the user's [`Options`].

use paramcheck_base::limits::Budget;
use paramcheck_interface::host::Host;
use paramcheck_interface::{Choice, Failure, Options};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_text::nearest::nearest;

/// The default of [`Tuning::max_states`]. It is below that of an exhaustive search, because the instance of a
/// potential counterexample is only explored in passing.
const MAX_STATES: usize = 1_000_000;

/// The default of [`Tuning::sweep_states`].
const SWEEP_STATES: usize = 300_000;

/// The budget that doubles. The shares and the first rounds of the methods are in the [table](crate::table).
pub(crate) mod rounds {
    /// The budget of the first round, in units of work.
    pub(crate) const FIRST_BUDGET: u64 = 32;
    /// The last round by default, from 0. One more would prove a little more, and double the time until an unknown result.
    pub(crate) const LAST_ROUND: usize = 5;
    /// The number of rules, interactions and transitions beyond which the budget grows with the model.
    pub(crate) const USUAL_SIZE: usize = 200;
    /// The number of rounds for a liveness property of a model in which a runtime error is known to be reachable.
    pub(crate) const FAULTY_ROUNDS: usize = 3;
    /// The round in which a deadlock gets its first diagnosis. Inference excludes most deadlocks before.
    pub(crate) const DEADLOCK_DIAGNOSIS_ROUND: usize = 2;
    /// The round in which each safety property is diagnosed again, given the lemmas that inference has guessed by then.
    pub(crate) const SECOND_DIAGNOSIS_ROUND: usize = 3;
    /// The number of rounds in which `fault` has turns of its own although no proof needs it yet.
    pub(crate) const PREMISE_ROUNDS: usize = 3;
}

/// The search in order of size.
pub(crate) mod search {
    /// Its work before any prover has had a turn. It finds the bugs of the smallest instances, and delays a proof of five
    /// units only a little.
    pub(crate) const GLANCE_WORK: u64 = 8;
    /// The same if `init` may leave an instance without an initial state.
    pub(crate) const LONG_GLANCE_WORK: u64 = 96;
    /// The least and the greatest work of an exhaustive search for a shorter counterexample.
    pub(crate) const SHORTENING_WORK: [u64; 2] = [150, 1_500];
    /// Between these, it gets one of this many parts of the work that has found the counterexample.
    pub(crate) const SHORTENING_PARTS: u64 = 4;
}

/// The proofs by recurrent sets.
pub(crate) mod recurrent_sets {
    /// If dropping transitions is slow, the attempt with all transitions gets this much work before it, until it has failed
    /// once. Each of the two has proofs that the other lacks, so more would cost proofs by dropping.
    pub(crate) const THOROUGH_WORK: u64 = 1_200;
}

/// The searches of single instances.
pub(crate) mod probes {
    /// One instance gets one of this many parts of the limit on states.
    pub(crate) const STATE_PARTS: usize = 3;
}

/// The searches of instances that are drawn at random.
pub(crate) mod swarm {
    /// A random run gets one of this many parts of a turn. Its steps may take half of that.
    pub(crate) const RUN_PARTS: u64 = 2;
    /// An exhaustive search gets one of this many parts of a turn.
    pub(crate) const SEARCH_PARTS: u64 = 3;
    /// The maximum number of instances that one turn draws for them.
    pub(crate) const MAX_DRAWS: usize = 100;
    /// The number of draws, for each type that can grow, after which the instances get one more component.
    pub(crate) const DRAWS_PER_TYPE: usize = 3;
    /// The work of a turn that the scheduler does not limit. It is about that of all rounds together.
    pub(crate) const UNLIMITED_TURN: u64 = 8_000;
}

/// The searches by novelty.
pub(crate) mod novelty {
    /// An instance gets this many times the work of one on the next level.
    pub(crate) const LEVEL_FACTOR: u64 = 3;
    /// The searches use one of this many parts of their share, unless an invariant has a counterexample to induction.
    pub(crate) const USUAL_PARTS: u64 = 3;
    /// The number of levels. The last has 34 components of a type, which only a model with few states gets to.
    pub(crate) const LEVELS: u32 = 96;
    /// The level of the instances in which a prover could not exclude a violation.
    pub(crate) const SUSPECT_LEVEL: u32 = 1;
    /// The least work between two changes of the instance.
    pub(crate) const MIN_SLICE: u64 = 40;
    /// A slice has one of this many parts of the work that its instance has had, if that is more.
    pub(crate) const SLICE_PARTS: u64 = 4;
    /// The memory that all searches share, in bytes. Beyond it, the largest is given up.
    pub(crate) const MEMORY: usize = 500 << 20;
}

/// The search for lassos that repeat at later times.
pub(crate) mod clocks {
    /// Before the last round, it uses one of this many parts of a turn. A long timeout needs the rest.
    pub(crate) const EARLY_PARTS: usize = 3;
    /// The number of sizes that it tries after the least.
    pub(crate) const FURTHER_SIZES: usize = 4;
}

/// The words of `--invariants`.
pub const INVARIANTS: &[Choice] = &[
    Choice { name: "trap", help: "At least one of a set of local states is occupied" },
    Choice { name: "mutex", help: "Exactly one state of a set is occupied" },
    Choice { name: "siphon", help: "No state of a set is occupied" },
    Choice { name: "at-most-one", help: "At most one state of a set is occupied" },
    Choice { name: "parity", help: "The number of occupied states of a set stays even or stays odd" },
    Choice { name: "at-least:C", help: "At least C states of a set are occupied" },
    Choice { name: "exactly:C", help: "Exactly C states of a set are occupied" },
    Choice { name: "at-most:C", help: "At most C states of a set are occupied" },
    Choice { name: "all:C", help: "All of the above, with bounds up to C (default 2)" },
    Choice { name: "linear:B", help: "A weighted sum never grows; partial sums are tracked up to B" },
    Choice { name: "modulo:M", help: "A weighted sum is constant modulo M" },
    Choice { name: "clauses", help: "A few components are never in certain states together" },
];

/// The process in which MONA runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MonaSetup {
    /// The program to start.
    pub worker: paramcheck_rewriting_wsks::mona::Worker,
    /// Its memory limit, in bytes.
    pub memory: Option<u64>,
}

/// The engine that searches for a proof.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum EngineChoice {
    /// The direct engine.
    #[default]
    Direct,
    /// Bozga and Iosif's formulas, decided by the linked MONA.
    Mona(MonaSetup),
    /// The same formulas, decided by the standalone program.
    MonaProgram(crate::MonaProgram),
}

/// The engine for all sizes, and the bounds of the exploration that accompanies it.
#[derive(Clone, Debug)]
pub struct Tuning {
    /// The engine.
    pub engine: EngineChoice,
    /// The invariants that it may use.
    pub invariants: InvariantChoice,
    /// Whether the user has chosen the kinds of invariants, so that no other kind of proof is wanted.
    pub has_chosen_invariants: bool,
    /// Whether the invariants are only checked as they are written.
    pub is_only_induction: bool,
    /// Whether the provers go on beyond their default work limits, until the deadline.
    pub uses_all_time: bool,
    /// Whether the properties are only conjectures, which get a brief search and no diagnosis.
    pub has_conjectures: bool,
    /// The names of the methods that get no turn.
    pub skipped: Vec<String>,
    /// The seed for random choices.
    pub seed: u64,
    /// The maximum number of states visited in the instance of a potential counterexample.
    pub max_states: usize,
    /// The maximum number of states in any other search, if the user has set a limit.
    pub sweep_states: Option<usize>,
    /// The reduction that the user has chosen for these searches.
    pub reduction: Option<String>,
    /// The memory limit for their tables, in bytes.
    pub memory: Option<u64>,
    /// The maximum number of threads. Verdicts do not depend on it.
    pub threads: usize,
    /// The means to run Z3, if there are any.
    pub host: Option<&'static dyn Host>,
    /// The time limit, interruption and progress.
    pub budget: Budget,
}

impl Tuning {
    /// The direct engine under the user's options, without a time limit.
    ///
    /// # Errors
    /// The list of invariants is invalid.
    pub fn new(options: &Options<'_>) -> Result<Self, Failure> {
        let mut invariants = options.invariants.map(parse_invariants).transpose()?.unwrap_or_default();
        let skipped: Vec<_> =
            options.skip.iter().flat_map(|list| list.split(',')).map(str::to_owned).collect();
        for kind in skipped.iter().filter_map(|name| name.strip_prefix("sets/")?.parse().ok()) {
            invariants.remove(kind);
        }

        Ok(Tuning {
            invariants,
            has_chosen_invariants: options.invariants.is_some(),
            uses_all_time: options.uses_all_time,
            skipped,
            seed: options.seed,
            sweep_states: options.max_states,
            reduction: options.reduction.map(str::to_owned),
            memory: options.memory,
            max_states: options.max_states.unwrap_or(MAX_STATES),
            threads: options.threads,
            host: options.host,
            ..Tuning::default()
        })
    }

    /// Whether the clause engine may be used.
    pub fn uses_clauses(&self) -> bool {
        self.engine == EngineChoice::Direct && self.invariants.clauses
    }

    /// Whether `--skip` lists a method, or a part of one.
    pub(crate) fn skips(&self, name: &str) -> bool {
        self.skipped.iter().any(|skipped| skipped == name)
    }

    /// Whether any kind of proof will do.
    pub(crate) fn is_unrestricted(&self) -> bool {
        self.engine == EngineChoice::Direct && !self.has_chosen_invariants
    }

    /// Whether the provers get further rounds. The search for chosen kinds of sets needs no deadline, since it terminates.
    pub(crate) fn is_lifted(&self) -> bool {
        self.uses_all_time || self.has_chosen_invariants && !self.invariants.clauses
    }

    pub(crate) fn sweep_states(&self) -> usize {
        self.sweep_states.unwrap_or(SWEEP_STATES.min(self.max_states))
    }
}

impl Default for Tuning {
    fn default() -> Self {
        Tuning {
            engine: EngineChoice::default(),
            host: None,
            invariants: InvariantChoice::default(),
            has_chosen_invariants: true,
            uses_all_time: false,
            has_conjectures: false,
            is_only_induction: false,
            skipped: Vec::new(),
            seed: 0,
            max_states: MAX_STATES,
            sweep_states: None,
            reduction: None,
            memory: None,
            threads: 1,
            budget: Budget::unlimited(),
        }
    }
}

/// Parses the value of `--invariants`.
///
/// # Errors
/// It is not a list of kinds of invariants.
pub fn parse_invariants(text: &str) -> Result<InvariantChoice, Failure> {
    let invalid =
        |reason: String| Failure::invalid(format!("invalid value `{text}` for --invariants"), reason);
    let mut kinds = Vec::new();
    let mut clauses = false;
    for name in text.split(',').map(str::trim) {
        match name.split_once(':') {
            None if name.is_empty() => return Err(invalid("a name is missing in the list".to_owned())),
            None if name == "clauses" => clauses = true,
            None if name == "all" => kinds.extend(InvariantKind::all_up_to(2)),
            Some(("all", bound)) => match bound.parse() {
                Ok(bound @ 1..=InvariantKind::MAX_BOUND) => kinds.extend(InvariantKind::all_up_to(bound)),
                _ => {
                    return Err(invalid(format!(
                        "`{name}`: give a number from 1 to {}",
                        InvariantKind::MAX_BOUND
                    )));
                }
            },
            _ => kinds.push(name.parse().map_err(|reason| invalid(with_suggestion(name, reason)))?),
        }
    }
    Ok(InvariantChoice { clauses, ..InvariantChoice::only(kinds) })
}

fn with_suggestion(text: &str, reason: String) -> String {
    let name = text.split(':').next().unwrap_or(text);
    let names = INVARIANTS.iter().filter_map(|choice| choice.name.split(':').next());
    match nearest(name, names.clone()) {
        Some(near) if !names.clone().any(|known| known == name) => {
            format!("{reason}; did you mean `{near}`?")
        }
        _ => reason,
    }
}

/// The proof of the lemmas from slices.
pub(crate) mod slices {
    /// The work for the table of obligations, and the further work for each of its rows.
    pub(crate) const PROOF_WORK: u64 = 4_000;
    pub(crate) const ROW_WORK: u64 = 500;
}
