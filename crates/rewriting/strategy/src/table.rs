//! The table of methods. It is the whole schedule: the scheduler knows no method by name, except the search for an
//! initial state, which comes last.
//!
//! In each round, the rows take their turns from top to bottom. To read one, take `Clocks`. It works on liveness
//! properties, each on its own. It has its first turn in round 1. By the end of that round, it may have spent 8 times
//! the budgets of rounds 0 and 1, that is 8 × (32 + 64) units of work. It runs on the user's model and on a generalized one.
//!
//! Some rows prove nothing themselves, but derive a model. Right after such a turn, the rows that run on that model take
//! their turns on it, up to the current round less the `lag`. A proof there is a proof for the user's model.
//!
//! `docs/internals/methods.md` is generated from this table and its comments.

mod row;

use self::row::Start::{Each, Joint, Shared};
pub use self::row::{Grouping, Lag, Part, Properties, Role, Row, method_names};
use crate::derivation::ProblemKind::{
    AllInvariants, Conjectures, Generalized, GivenSmt, Model, Relaxed, RelaxedRules, WithoutCounters,
};
use crate::methods::{
    clauses, clocks, derived, initial_state, mona, novelty, probe, ranking, recurrent_sets, search, sets,
    slices, swarm, z3,
};
use crate::tuning::rounds::LAST_ROUND;

/// The parts of methods that `--skip` can leave out, besides the attempts of the clause engine and the kinds of sets.
pub(crate) mod parts {
    use super::{LAST_ROUND, Part};

    pub(crate) const SEARCH_EXHAUSTIVE: Part = Part { name: "search/exhaustive", first_round: 0 };
    pub(crate) const CLAUSES_ORDERS: Part = Part { name: "clauses/orders", first_round: 0 };
    pub(crate) const SETS_CONTROL: Part = Part { name: "sets/control", first_round: 0 };
    pub(crate) const SETS_CONE: Part = Part { name: "sets/cone", first_round: 0 };
    pub(crate) const RECURRENT_CONTROL: Part = Part { name: "recurrent-sets/control", first_round: 0 };
    pub(crate) const RECURRENT_CONE: Part = Part { name: "recurrent-sets/cone", first_round: 0 };
    pub(crate) const RECURRENT_DROPPING: Part = Part { name: "recurrent-sets/dropping", first_round: 0 };
    pub(crate) const RANKING_CASES: Part = Part { name: "ranking/cases", first_round: 0 };
    pub(crate) const RANKING_CONSERVATION: Part = Part { name: "ranking/conservation", first_round: 0 };
    pub(crate) const RANKING_DEADLINES: Part = Part { name: "ranking/deadlines", first_round: 0 };
    pub(crate) const RANKING_EQUATIONS: Part = Part { name: "ranking/equations", first_round: 0 };
    pub(crate) const RANKING_LEMMAS: Part = Part { name: "ranking/lemmas", first_round: 0 };
    /// Proposing orders needs samples, and most proofs need no order.
    pub(crate) const RANKING_ORDERS: Part = Part { name: "ranking/orders", first_round: 2 };
    pub(crate) const RANKING_PLAIN: Part = Part { name: "ranking/plain", first_round: 0 };
    pub(crate) const Z3_LAWS: Part = Part { name: "z3/laws", first_round: 0 };
    pub(crate) const Z3_PATHS: Part = Part { name: "z3/paths", first_round: 0 };
    /// IC3 takes as long as a hard proof.
    pub(crate) const PROBE_IC3: Part = Part { name: "probe/ic3", first_round: LAST_ROUND };
}

/// Declares [`MethodId`] with one variant for each row, so that a new method needs only its row.
macro_rules! table {
    ($($(#[doc = $line:literal])+ $id:ident => $row:expr,)+) => {
        /// A row of the table.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum MethodId {
            $($(#[doc = $line])+ $id,)+
        }

        impl MethodId {
            /// All methods, in the order of their turns.
            pub const ALL: &[MethodId] = &[$(MethodId::$id),+];

            /// Returns its row.
            pub fn row(self) -> &'static Row {
                match self {
                    $(MethodId::$id => const { &$row },)+
                }
            }

            /// Returns the comment on its row.
            pub fn description(self) -> &'static str {
                match self {
                    $(MethodId::$id => concat!($($line),+),)+
                }
            }
        }
    };
}

// A method begins in a later round if most properties are decided without it.
table! {
    /// Searches the smallest instances briefly, and only in the first round. It takes longer if `init` may leave one without an initial state.
    Glance => Row {
        names: &["search"],
        role: Role::Search, properties: Properties::Safety, share: None, first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, Generalized],
        parts: &[],
        start: Joint(search::glance),
    },

    /// Searches the instances in order of size. If there are finitely many, that is a proof. In the first round, it comes
    /// after `clauses`.
    Search => Row {
        names: &["search"],
        role: Role::Search, properties: Properties::All, share: Some(3), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, Generalized],
        parts: &[parts::SEARCH_EXHAUSTIVE],
        start: Joint(search::start),
    },

    /// Lets MONA find sets of states. It runs only with `--engine mona`.
    Mona => Row {
        names: &["mona"],
        role: Role::SetProver, properties: Properties::Safety, share: None, first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, Relaxed],
        parts: &[],
        start: Each(mona::start),
    },

    /// Finds clause invariants of the model, and of the model with its hints. At the end, it adds orders from history.
    Clauses => Row {
        names: &["clauses"],
        role: Role::Prover, properties: Properties::Safety, share: Some(15), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, WithoutCounters, Relaxed, RelaxedRules, Generalized, AllInvariants, GivenSmt],
        parts: &[parts::CLAUSES_ORDERS],
        start: Joint(clauses::start),
    },

    /// Finds traps, mutexes and other sets of states. It expands the variables that the property reads, and those that can
    /// affect it.
    Sets => Row {
        names: &["sets"],
        role: Role::SetProver, properties: Properties::Safety, share: Some(8), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, Relaxed, AllInvariants],
        parts: &[parts::SETS_CONTROL, parts::SETS_CONE],
        start: Each(sets::start),
    },

    /// Excludes the recurrent sets of fair runs, on the same two expansions.
    RecurrentSets => Row {
        names: &["recurrent-sets"],
        role: Role::Prover, properties: Properties::Liveness, share: Some(6), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, Relaxed],
        parts: &[parts::RECURRENT_CONTROL, parts::RECURRENT_CONE, parts::RECURRENT_DROPPING],
        start: Each(recurrent_sets::start),
    },

    /// Finds rankings for `possible` and `local_deadlock`, after dropping some actions. That often needs a whole share.
    Draining => Row {
        names: &["ranking", "ranking/draining"],
        role: Role::Prover, properties: Properties::Liveness, share: Some(15), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, WithoutCounters, Relaxed, RelaxedRules, Generalized, GivenSmt],
        parts: &[parts::RANKING_CASES, parts::RANKING_CONSERVATION],
        start: Each(ranking::drain),
    },

    /// Finds rankings with all actions: given the lemmas after `by` or an induction along links, with orders from history,
    /// and for the plain model. For `local_deadlock`, it waits while the row above is paused, except in the last round.
    Ranking => Row {
        names: &["ranking"],
        role: Role::Prover, properties: Properties::Liveness, share: Some(15), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, WithoutCounters, Relaxed, RelaxedRules, Generalized, GivenSmt],
        parts: &[
            parts::RANKING_LEMMAS, parts::RANKING_ORDERS, parts::RANKING_PLAIN,
            parts::RANKING_DEADLINES, parts::RANKING_EQUATIONS,
        ],
        start: Each(ranking::start),
    },

    /// Derives the model without its counters, if it finds equations for them. It ignores its share if no proof is possible
    /// without them.
    Equations => Row {
        names: &["equations"],
        role: Role::Prover, properties: Properties::All, share: Some(4), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures, Relaxed, RelaxedRules, Generalized],
        parts: &[],
        start: Joint(derived::without_counters),
    },

    /// Derives the model without its large initial numbers, if these leave no small instance.
    WithoutLargeNumbers => Row {
        names: &["relaxed"],
        role: Role::Prover, properties: Properties::All, share: None, first_round: 0, lag: Lag::None,
        runs_on: &[Model, Generalized],
        parts: &[],
        start: Joint(derived::without_large_numbers),
    },

    /// Infers lemmas from the slices of counterexamples to induction, and has the clause engine prove them. Skipping `clauses`
    /// or `clauses/inference` skips it too. With a time limit, its share is one round ahead.
    Slices => Row {
        names: &["slices"],
        role: Role::Fallback, properties: Properties::Safety, share: Some(15), first_round: 4, lag: Lag::None,
        runs_on: &[Model, Generalized],
        parts: &[],
        start: Joint(slices::start),
    },

    /// Derives the model without its assumptions on sizes, and the model without `init`. There is no lag if these conditions
    /// exclude small instances.
    WithoutConditions => Row {
        names: &["relaxed"],
        role: Role::Prover, properties: Properties::All, share: None, first_round: LAST_ROUND, lag: Lag::Always(2),
        runs_on: &[Model, Generalized],
        parts: &[],
        start: Joint(derived::without_conditions),
    },

    /// Derives the model with all invariants selected, if some are not. There is no lag once the provers are stuck, or if
    /// Z3 has failed on such an invariant.
    AllInvariants => Row {
        names: &["lemmas"],
        role: Role::Fallback, properties: Properties::All, share: None, first_round: 0,
        lag: Lag::Late { rounds: 2, from_round: 4 },
        runs_on: &[Model, Generalized],
        parts: &[],
        start: Joint(derived::with_all_invariants),
    },

    /// Lets Z3 check the invariants as they are written. It cannot pause, and the share of the next row pays for it. It takes
    /// an invariant at once if that needs arithmetic that the other provers lack, and any other property as a last resort.
    Z3 => Row {
        names: &["z3"],
        role: Role::Solver, properties: Properties::All, share: None, first_round: 1, lag: Lag::None,
        runs_on: &[Model, Conjectures, Generalized],
        parts: &[],
        start: Joint(z3::as_written),
    },

    /// Infers lemmas for the same properties, and lets Z3 prove them. It runs only on a model that computes with numbers.
    Z3Inference => Row {
        names: &["z3"],
        role: Role::Solver, properties: Properties::All, share: Some(20), first_round: 1, lag: Lag::None,
        runs_on: &[Model, Conjectures, Generalized],
        parts: &[parts::Z3_LAWS, parts::Z3_PATHS],
        start: Joint(z3::with_inference),
    },

    /// Derives the model that assumes the invariants that Z3 has proved.
    GivenSmt => Row {
        names: &["lemmas"],
        role: Role::LastResort, properties: Properties::All, share: None, first_round: 1, lag: Lag::None,
        runs_on: &[Model, Conjectures, Generalized],
        parts: &[],
        start: Joint(derived::given_smt),
    },

    /// Takes random runs in instances of any size. Like the next two rows and `probe`, it waits for `search` while no initial
    /// state is known, or if that can search all instances.
    RandomRuns => Row {
        names: &["swarm", "swarm/random"],
        role: Role::Search, properties: Properties::All, share: Some(3), first_round: 0, lag: Lag::None,
        runs_on: &[Model],
        parts: &[],
        start: Shared(swarm::runs),
    },

    /// Searches instances with two or three components of a type, and those in which a prover could not exclude a violation.
    /// It expands the states with a new combination of values first, and resumes each search in its next turn. It uses only a
    /// third of its share unless an invariant has a counterexample to induction.
    Novelty => Row {
        names: &["swarm", "swarm/exhaustive", "swarm/novelty"],
        role: Role::Search, properties: Properties::Safety, share: Some(15), first_round: 2, lag: Lag::None,
        runs_on: &[Model, Generalized],
        parts: &[],
        start: Joint(novelty::start),
    },

    /// Searches for lassos: in the instances in which a prover could not exclude one, and then in small ones that it draws at
    /// random.
    SmallInstances => Row {
        names: &["swarm", "swarm/exhaustive"],
        role: Role::Search, properties: Properties::Liveness, share: Some(5), first_round: 2, lag: Lag::None,
        runs_on: &[Model],
        parts: &[],
        start: Joint(swarm::searches),
    },

    /// Searches the smallest instances without a bound on time. It saves most of its share for the last round.
    Clocks => Row {
        names: &["clocks"],
        role: Role::Search, properties: Properties::Liveness, share: Some(8), first_round: 1, lag: Lag::None,
        runs_on: &[Model, Conjectures, Generalized],
        parts: &[],
        start: Each(clocks::start),
    },

    /// Derives the model with parameters for its large numbers, and with `nat` for its large ranges.
    MostGeneral => Row {
        names: &["generalized"],
        role: Role::Fallback, properties: Properties::All, share: None, first_round: 3, lag: Lag::UntilLastRound(2),
        runs_on: &[Model, Conjectures],
        parts: &[],
        start: Joint(derived::most_general),
    },

    /// Derives the models with only one of these two edits, since either can also cost a proof.
    LessGeneral => Row {
        names: &["generalized"],
        role: Role::Fallback, properties: Properties::All, share: None, first_round: LAST_ROUND, lag: Lag::Always(2),
        runs_on: &[Model, Conjectures],
        parts: &[],
        start: Joint(derived::less_general),
    },

    /// Searches single instances with too many states to list: for the state that no set of states excludes, and with IC3.
    Probe => Row {
        names: &["probe"],
        role: Role::Search, properties: Properties::Safety, share: Some(5), first_round: 2, lag: Lag::None,
        runs_on: &[Model],
        parts: &[parts::PROBE_IC3],
        start: Each(probe::start),
    },

    /// Searches in order of size for the initial state that a proof still lacks. It takes its turns after all other rows
    /// have ended.
    InitialState => Row {
        names: &["search"],
        role: Role::Search, properties: Properties::Proved, share: Some(3), first_round: 0, lag: Lag::None,
        runs_on: &[Model, Conjectures],
        parts: &[],
        start: Shared(initial_state::start),
    },
}
