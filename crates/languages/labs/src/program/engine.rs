//! State counts and verdicts for a system of agents.
//!
//! [`Engine::explore`] counts states, and [`Engine::decide`] checks a property. This module builds the
//! [`Machine`] and selects the reductions, and [`search`] selects a search algorithm from
//! `paramcheck_explicit`. A violation comes with a counterexample ([`Evidence`]). A search that reaches a
//! limit proves nothing.

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_explicit::ltl::is_safety;
use paramcheck_explicit::result::{Incomplete, Limits, SearchResult};
use search::Found;

use super::atoms::Atoms;
use super::compile::Compiler;
use super::machine::Machine;
use super::reduce::Reductions;
use super::reduce::messages::Messages;
use super::reduce::unfold::unfold;
use super::successors::{Space, fault_of};
use super::triples::{Structure, encode};
use super::values::Values;
use super::{Unsupported, analysis, initial, slice};
use crate::semantics::step::Rules;
use crate::syntax::model::{Expr, KindId, Modality, Property, System, Within};
use crate::syntax::number::Fault;

mod count;
mod search;

pub use count::Counts;

pub use super::evidence::{Evidence, Step};

/// The maximum number of states to explore when trying to shorten a counterexample.
const MAX_SHORTENED: usize = 1 << 20;

/// The verdict on a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The property holds in all runs. Carries the number of states explored.
    Holds(u64),
    /// No run within the step bound violates the property, but a longer run might. Carries the number of
    /// states explored.
    Within(u64),
    /// The property is violated.
    Violated(Evidence),
    /// A step or a condition of the property causes a runtime error.
    Fault(Fault, Evidence),
    /// A limit was reached.
    Unknown(Incomplete),
}

/// A system, prepared for searches.
#[derive(Debug)]
pub struct Engine<'a> {
    triples: IndexVec<KindId, Structure>,
    values: Vec<Values>,
    machine: Machine<'a>,
    /// The budget for compiling formulas and additional machines.
    budget: Budget,
}

impl<'a> Engine<'a> {
    /// Prepares `system` for exploration under `rules`.
    ///
    /// # Errors
    /// The system is too large or calls a C function, or the budget is exhausted.
    pub fn new(system: &'a System, rules: Rules, budget: &Budget) -> Result<Engine<'a>, Unsupported> {
        let triples = encode(system, budget)?;
        let values = analysis::analyze(system, &triples, rules.width, budget)?;
        let machine = Machine::new(system, rules, &triples, &values, None, budget)?;
        Ok(Engine { triples, values, machine, budget: budget.clone() })
    }

    /// The triples of each kind of agent.
    pub(crate) fn triples(&self) -> &IndexVec<KindId, Structure> {
        &self.triples
    }

    pub(crate) fn machine(&self) -> &Machine<'a> {
        &self.machine
    }

    pub(crate) fn atoms(&self, property: &Property) -> Result<Atoms, Unsupported> {
        Atoms::new(&self.machine, &self.values, property, &self.budget)
    }

    /// The values that each cell may have.
    pub fn values(&self) -> &[Values] {
        &self.values
    }

    /// The number of bits of a state.
    pub fn bits(&self) -> u32 {
        self.machine.layout.bits()
    }

    /// Counts the reachable states. States that satisfy `ends` have no successors.
    ///
    /// # Errors
    /// There is no initial state.
    pub fn explore(&self, ends: Option<&Expr>, limits: &Limits<'_>) -> Result<Counts, Unsupported> {
        let ends = ends.map(|ends| Compiler::new(self.machine.system, self.machine.width()).formula(ends));
        let mut space = space(&self.machine, Atoms::default(), limits)?;
        space.ends = ends.as_ref();
        count::count(&space, &Limits { job: limits.job.map(|job| job.part("count")), ..*limits })
    }

    /// Decides a property, for the runs of at most [`Limits::depth`] steps. Bounded runs are not reduced.
    ///
    /// # Errors
    /// There is no initial state, or the property has no meaning for bounded runs ([`Unsupported::Unbounded`]).
    pub fn decide(
        &self,
        property: &Property,
        reductions: Reductions,
        limits: &Limits<'_>,
    ) -> Result<Outcome, Unsupported> {
        if limits.depth.is_some() && needs_all_runs(property) {
            return Err(Unsupported::Unbounded);
        }
        self.reduced(Some(property), reductions, limits)
    }

    /// Like [`Engine::decide`], but searches for a state without steps in which some agent has not terminated.
    ///
    /// # Errors
    /// There is no initial state.
    pub(crate) fn deadlock(
        &self,
        reductions: Reductions,
        limits: &Limits<'_>,
    ) -> Result<Outcome, Unsupported> {
        self.reduced(None, reductions, limits)
    }

    /// Decides a property, or else the absence of deadlocks.
    fn reduced(
        &self,
        property: Option<&Property>,
        reductions: Reductions,
        limits: &Limits<'_>,
    ) -> Result<Outcome, Unsupported> {
        let modality = property.map(|property| &property.modality);
        let counts_steps = limits.depth.is_some()
            || matches!(modality, Some(Modality::Ltl(temporal)) if temporal.counts_steps());
        let unreduced = |limits: &Limits<'_>| self.sliced(property, Reductions::None, limits);
        if counts_steps || reductions == Reductions::None || Messages::new(&self.machine).is_none() {
            return unreduced(limits);
        }
        let found = match self.sliced(property, reductions, limits) {
            // The counterexample could not be unfolded.
            Err(Unsupported::NoRoom) => return unreduced(limits),
            Ok(found @ (Outcome::Violated(_) | Outcome::Fault(..))) => found,
            other => return other,
        };
        // Only the unreduced state space yields shortest counterexamples. If that search hits a limit, keep
        // the one found.
        let most = if matches!(modality, None | Some(Modality::Always)) { usize::MAX } else { MAX_SHORTENED };
        Ok(match (&found, unreduced(&Limits { max_states: limits.max_states.min(most), ..*limits })) {
            (Outcome::Violated(_), Ok(shorter @ Outcome::Violated(_)))
            | (Outcome::Fault(..), Ok(shorter @ Outcome::Fault(..))) => shorter,
            _ => found,
        })
    }

    /// Decides a property after slicing away the cells that cannot affect it. Retries with all cells if the
    /// counterexample cannot be unfolded into a run of the full system.
    fn sliced(
        &self,
        property: Option<&Property>,
        reductions: Reductions,
        limits: &Limits<'_>,
    ) -> Result<Outcome, Unsupported> {
        let atoms = property.map_or_else(|| Ok(Atoms::default()), |property| self.atoms(property))?;
        let decide = |machine: &Machine<'_>| {
            let mut space = space(machine, atoms.clone(), limits)?;
            if reductions == Reductions::All
                && let Some(reduction) = Messages::new(machine)
            {
                space.reduce(reduction)?;
            }
            let job = limits.job.map(|job| job.part((&machine.kept, reductions, limits.depth)));
            let found = match property {
                Some(property) => {
                    search::search(&mut space, &atoms, &property.modality, &Limits { job, ..*limits })
                }
                None => search::deadlock(&space, &Limits { job, ..*limits }),
            };
            self.outcome(&space, found, limits)
        };
        let Some(kept) = slice::kept(&self.machine, &self.values, &atoms.codes) else {
            return decide(&self.machine);
        };
        let Machine { system, rules, .. } = self.machine;
        match decide(&Machine::new(system, rules, &self.triples, &self.values, Some(&kept), &self.budget)?) {
            Err(Unsupported::NoRoom) => decide(&self.machine),
            other => other,
        }
    }

    fn outcome(&self, space: &Space<'_>, found: Found, limits: &Limits<'_>) -> Result<Outcome, Unsupported> {
        let Found { report, closed } = found;
        let is_bounded = limits.depth.is_some_and(|bound| report.depth.is_none_or(|depth| depth >= bound));
        Ok(match report.result {
            SearchResult::Holds if space.is_cut => Outcome::Unknown(Incomplete::States),
            SearchResult::Holds if is_bounded => Outcome::Within(report.states as u64),
            SearchResult::Holds => Outcome::Holds(report.states as u64),
            SearchResult::Violated(run) => {
                let searched = closed.map(|size| size as u64);
                Outcome::Violated(Evidence { searched, ..unfold(space, &self.machine, &run, None)? })
            }
            SearchResult::Fault(found) => {
                let fault = fault_of(found.id);
                let step = found.action.map(|action| (action, fault));
                Outcome::Fault(fault, unfold(space, &self.machine, &found.run, step)?)
            }
            SearchResult::Unknown(Incomplete::NoRoom) => return Err(Unsupported::NoRoom),
            SearchResult::Unknown(incomplete) => Outcome::Unknown(incomplete),
        })
    }
}

/// Whether a property is meaningless for runs that are cut off after a bounded number of steps.
pub(crate) fn needs_all_runs(property: &Property) -> bool {
    match &property.modality {
        Modality::Fairly | Modality::FairlyInfinite => true,
        Modality::Ltl(temporal) => !is_safety(&temporal.formula),
        Modality::Always | Modality::Eventually { .. } | Modality::Scope { .. } => false,
    }
}

/// Whether the search for a property in runs of at most `max_steps` steps is about reachability only.
pub(crate) fn is_reachability(property: &Property, max_steps: Option<usize>) -> bool {
    match &property.modality {
        // A bounded run cannot stay in a scope forever.
        Modality::Scope { is_open: true, within: Within::ThereIs, .. } => max_steps.is_some(),
        Modality::Eventually { .. } => false,
        _ => !needs_all_runs(property),
    }
}

/// The state space of a machine, from all its initial states.
fn space<'a>(machine: &'a Machine<'a>, atoms: Atoms, limits: &Limits<'a>) -> Result<Space<'a>, Unsupported> {
    limits.budget.progress.enter(Phase::Exploring);
    let mut space = Space::new(machine, atoms, limits.budget);
    (space.initial, space.is_cut) = initial::states(machine, limits.max_states, limits.budget)?;
    if space.initial.is_empty() { Err(Unsupported::NoInitialState) } else { Ok(space) }
}
