//! The clause engine: infers inductive invariants that hold in all instances of a protocol.
//!
//! Take a lock with a flag `locked`, and the error that two processes are inside. The step `enter` leads there from a state in which one
//! process is inside, another is idle, and `locked` is false. No sampled state is like that, even if the idle process is left out. So
//! the engine conjectures this clause, and then shows that no step violates it:
//!
//! ```text
//! forall x in Proc: x.state == inside => locked
//! ```
//!
//! A *clause* is a universally quantified disjunction of literals. The engine searches backward from the error states,
//! generalizes each set of states that it meets as far as samples from small instances allow, and withdraws a
//! candidate lemma when a real step refutes it. This is backward reachability with approximations (Conchon, Goel,
//! Krstić, Mebsout and Zaïdi, FMCAD 2013), without restarts, and with relations and witness variables.
//!
//! Properties that are inductive as written, that alternate quantifiers or that depend on counts are proved by
//! [`induction`], which uses a SAT solver on the same samples.
//!
//! A [`Prover`] takes the first-order theory of a protocol, and returns proofs and runs. Nothing here is trusted: the
//! crate `certificate` checks the proofs, and the reference semantics replays the runs. `docs/internals/clauses.md`
//! describes the method.
//!
//! Each module uses only those before it: `tuning`, `effort`, `cube`, `preimage`, `cover`, `samples`, `witnesses`, `search`,
//! `defined`, `journal`, `sat`, `refute`, [`induction`], `strategy`. [`print`](mod@print) and [`smt`] present the results,
//! and the former also serves the log.

mod cover;
mod cube;
mod defined;
pub mod effort;
pub mod induction;
mod journal;
mod preimage;
pub mod print;
mod refute;
mod samples;
pub mod sat;
mod search;
pub mod smt;
mod strategy;
#[cfg(test)]
mod tests;
mod tuning;
mod witnesses;

pub use journal::{ATTEMPTS, Progress, Record};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_rewriting_logic::cube::Cube;
use paramcheck_rewriting_logic::links::Abstraction;
use paramcheck_rewriting_logic::proof::Proof;
use paramcheck_rewriting_logic::theory::{ErrorStates, StepId, Theory};
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::instance::NotBuilt;
use paramcheck_rewriting_protocol::model::ActionId;
use paramcheck_rewriting_rules::tree::RewritingTree;
pub use strategy::Prover;

/// A safety property.
#[derive(Clone, Debug)]
pub struct Property<'a> {
    /// The property in terms of the protocol.
    pub source: goal::SafetyGoal<'a>,
    /// Its translation.
    pub goal: ErrorStates,
    /// Whether its result is needed. Otherwise, it serves only as a lemma.
    pub is_wanted: bool,
    /// Whether it is a generated proof obligation. That should follow from an invariant, and not become a part of it.
    pub is_obligation: bool,
}

impl Property<'_> {
    /// Whether the property is a condition on states that can serve as a lemma.
    fn is_invariant(&self) -> bool {
        matches!(self.source, goal::SafetyGoal::Condition(_)) && !self.goal.is_deadlock && !self.is_obligation
    }
}

/// The extent of a search for a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// No search: only the invariants that are inductive as written are proved. Unless the topology matters, no instance
    /// is sampled.
    Written,
    /// All attempts at proofs by induction, but no candidate lemmas. It suits invariants that have been proved before.
    Given,
    /// The first attempts of the backward search, with little work, and proofs by induction. It
    /// suits conjectures, which may be false or needlessly hard.
    Broad,
    /// All attempts, with ever higher limits.
    Full,
}

/// Decides claims about the architecture and the initial states of all instances.
pub trait DirectEngine {
    /// Decides whether some instance starts in `cube`.
    ///
    /// # Errors
    /// The budget is exhausted.
    fn decide(&mut self, theory: &Theory, cube: &Cube, budget: &Budget) -> Result<Start, Stop>;

    /// Tries to prove that no instance satisfies `abstraction`, within `budget`. Returns the number of the certificate.
    fn refute(&mut self, theory: &Theory, abstraction: &Abstraction, budget: &Budget) -> Option<usize>;

    /// Returns the universal facts of the architecture's table, each as the cube that no instance has.
    ///
    /// # Errors
    /// The budget is exhausted.
    fn table(&mut self, theory: &Theory, budget: &Budget) -> Result<Vec<Cube>, Stop>;
}

/// The result of [`DirectEngine::decide`].
#[derive(Clone, Debug)]
pub enum Start {
    /// No instance starts in the cube.
    Impossible,
    /// This instance may.
    Possible(RewritingTree),
    /// The engine cannot tell.
    Unknown,
}

/// The reason why the search has found no proof.
#[derive(Clone, Debug)]
pub enum Obstacle {
    /// The error is reached if the guards of these steps are required of only a few components.
    Blocked(Vec<StepId>),
    /// The clauses grew, up to this cube.
    Width(Cube),
    /// No step is known to be enabled in some states.
    Deadlock,
    /// A claim about the initial states or the architecture was neither proved nor refuted.
    Start,
    /// The search reached its limits on candidates and work.
    Effort,
}

/// The result for one property.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// The property holds, if the proof is accepted.
    Proved(Proof),
    /// A random walk has violated the property.
    Violated {
        /// The instance.
        tree: RewritingTree,
        /// The states of its `ProtocolSystem`, each but the first with the command that leads to it.
        run: Vec<(Option<Action>, Packed)>,
    },
    /// Neither was found.
    Unknown(Obstacle, Option<induction::Diagnosis>),
}

/// An instance that is too large to be sampled. So are those with at least as many components of each type.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// The instance.
    pub tree: RewritingTree,
    /// The limit that it exceeds.
    pub reason: NotBuilt,
}

/// The results of a [`Prover`].
#[derive(Clone, Debug)]
pub struct Outcomes {
    /// The theory, with the witness variables that the results refer to.
    pub theory: Theory,
    /// The result for each property.
    pub outcomes: Vec<Outcome>,
    /// For each property, the result of [`Prover::preview`], until there is a final diagnosis.
    pub previews: Vec<Option<induction::Diagnosis>>,
    /// The table of the obligations of the open invariants as they are written, if [it is shown](Options::shows_table).
    pub table: Vec<induction::Row>,
    /// The actions that were enabled in some sample.
    pub enabled: Vec<ActionId>,
    /// The size of the largest instance that was sampled.
    pub size: usize,
    /// The number of reachable samples.
    pub samples: usize,
    /// The instances that could not be sampled.
    pub refusals: Vec<Refusal>,
    /// The attempts, in the order in which they began.
    pub attempts: Vec<Record>,
}

impl Outcomes {
    /// Returns the diagnosis of the property at `position` that says the most.
    pub fn best_diagnosis(&self, position: usize) -> Option<&induction::Diagnosis> {
        let Outcome::Unknown(_, diagnosis) = &self.outcomes[position] else { return None };
        self.previews[position].as_ref().or(diagnosis.as_ref())
    }
}

/// The settings of a [`Prover`].
#[derive(Clone, Debug)]
pub struct Options {
    /// The attempts to make. The default is all of them.
    pub depth: Depth,
    /// The seed of the random walks.
    pub seed: u64,
    /// The [`ATTEMPTS`] to leave out, in order to measure what they contribute. Other names are ignored.
    pub skipped: Vec<String>,
    /// A limit on all turns together, in budget checks. Unlike the end of a turn, it also interrupts an attempt.
    pub max_work: Option<u64>,
    /// The multiple of the usual work that inference gets at [`Depth::Broad`].
    pub inference_factor: u64,
    /// The components that count as not stuck when a case split for a deadlock is chosen.
    pub movers: Movers,
    /// Whether the user sees the table of obligations. A turn then also ends whenever that [has news](Prover::has_news).
    pub shows_table: bool,
    /// Whether the long attempts at [`Depth::Written`] are made although a cell fails.
    pub uses_all_time: bool,
    /// The maximum number of threads at [`Depth::Written`]. No result depends on it.
    pub threads: usize,
    /// The invariants that each obligation is likely to need. It assumes these before the others.
    pub likely_premises: Vec<LikelyPremises>,
}

/// The invariants that have sufficed for one obligation in small instances.
#[derive(Clone, Debug)]
pub struct LikelyPremises {
    /// The position of the property that has the obligation.
    pub property: usize,
    /// The name of the step.
    pub step: String,
    /// The positions of the invariants.
    pub premises: Vec<usize>,
}

/// The parameters of an enabled step that count as not stuck.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Movers {
    /// Those of which it assigns a variable.
    Assigned,
    /// All of them. That suits the obligations of a ranking, whose enabled steps assign nothing.
    AllParameters,
}

impl Default for Options {
    fn default() -> Self {
        Options {
            depth: Depth::Full,
            seed: 0,
            skipped: Vec::new(),
            max_work: None,
            inference_factor: 1,
            movers: Movers::Assigned,
            shows_table: false,
            uses_all_time: false,
            threads: 1,
            likely_premises: Vec::new(),
        }
    }
}
