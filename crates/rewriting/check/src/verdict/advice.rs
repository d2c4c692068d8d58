//! Advice after an *unknown* verdict: the reachable state nearest to the potential counterexample, and the
//! changes that could decide the property.
//!
//! Each analysis has a work limit instead of a time limit, so the advice is the same on every machine. The
//! budget of the run still applies.
//!
//! [`advise`] takes a property and its unknown result, and returns [`Advice`], which is neither a verdict nor
//! evidence. Every suggestion is tested on the model. Stronger invariants are suggested only if they are
//! untried and exclude each potential counterexample in its instance. Histories and split ports are suggested
//! only if the engine proves the property of the modified system.

mod history;
mod nearest;
mod partners;
mod phases;

pub use history::{Memory, Settling};
pub use nearest::{Nearest, nearest};
use paramcheck_rewriting_engine::nets::system::goal::implies_dead;
use paramcheck_rewriting_invariants::direct::{Excluded, excluded};
use paramcheck_rewriting_invariants::kind::InvariantKind;
use paramcheck_rewriting_invariants::strategy::InvariantChoice;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Stop;
pub use partners::SharedPort;
pub use phases::{NeverFired, SplitPorts};

use super::{PotentialCounterexample, Reach, Tuning, Unresolved};

/// The factor by which the suggested state limit exceeds the current one.
const MORE_STATES: usize = 10;
/// The largest state limit that is suggested.
const MAX_STATES: usize = 100_000_000;
/// The number of components by which the suggested size exceeds the explored size.
const MORE_COMPONENTS: usize = 2;

/// The work limit for finding a stronger invariant that excludes a potential counterexample, in budget
/// checks.
const MAX_WORK: u64 = 400_000;

/// Advice on an undecided property.
#[derive(Clone, Debug, Default)]
pub struct Advice {
    /// The reachable marking nearest to the potential counterexample, in the same instance.
    pub nearest: Option<Nearest>,
    /// The suggestions, best first.
    pub suggestions: Vec<Suggestion>,
}

/// A change that may decide the property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Suggestion {
    /// Add these histories, with which the engine proves the property.
    History(Box<Settling>),
    /// Give each phase its own ports, with which the engine proves the property.
    SplitPorts(SplitPorts),
    /// Combinations of transitions that never fired. No proof was found by removing them.
    NeverFired(NeverFired),
    /// No kind of invariant excludes the potential counterexample, and no history that was tried yields a
    /// proof, so only the order of events makes it unreachable. Lists, per component type, the states that a
    /// history could record.
    Order(Vec<(TypeId, Vec<StateId>)>),
    /// A port that counts messages from several components; the model may have to record the senders.
    /// Suggested only if no change yielded a proof.
    PortPerPartner(SharedPort),
    /// Use the default invariants, which include kinds that were not tried.
    DefaultInvariants,
    /// Use these kinds, with dead interactions and clauses. The list has every kind that was tried and, for
    /// each potential counterexample, a kind that excludes it.
    Invariants(Vec<InvariantKind>),
    /// Search the instance of the potential counterexample with this state limit.
    States(usize),
    /// Explore the instance of the potential counterexample with stubborn sets.
    Stubborn,
    /// Explore all instances with up to this number of components.
    Sizes(usize),
}

/// Computes advice on `unknown`, the result for `error`. The advice is empty if a limit ended the run.
pub fn advise(system: &System, error: &NamedError, unknown: &Unresolved, options: &Tuning) -> Advice {
    let mut advice = Advice::default();
    let Some(potential_counterexample) = &unknown.potential_counterexample else { return advice };
    if !unknown.is_beyond_invariants() {
        return advice;
    }
    advice.nearest = nearest(potential_counterexample, &options.budget);
    let query = Query { system, error, unknown, options };
    // If the budget runs out, keep the advice found so far.
    let _ = query.suggest(potential_counterexample, &mut advice);
    advice
}

struct Query<'a> {
    system: &'a System,
    error: &'a NamedError,
    unknown: &'a Unresolved,
    options: &'a Tuning,
}

impl Query<'_> {
    fn suggest(
        &self,
        potential_counterexample: &PotentialCounterexample,
        advice: &mut Advice,
    ) -> Result<(), Stop> {
        let Query { system, error, unknown, options } = *self;
        let is_open = potential_counterexample.reach == Reach::Undecided;
        if is_open {
            advice.suggestions.extend(self.more_states(potential_counterexample));
        }
        let (stronger, is_beyond_sets) = self.stronger()?;
        advice.suggestions.extend(stronger);
        // Suggest the default invariants before any change to the model.
        if advice.suggestions.contains(&Suggestion::DefaultInvariants) {
            return Ok(());
        }
        let types = self.types(potential_counterexample, advice.nearest.as_ref());
        if let Some(found) = history::settling(system, error, &types, &options.budget) {
            advice.suggestions.push(Suggestion::History(Box::new(found)));
            return Ok(());
        }
        // If dead interactions were not dropped, the user should try that first.
        let seen = match options.invariants.dead_interactions {
            true => phases::Seen::new(system, &options.budget),
            false => None,
        };
        if let Some(found) = seen.as_ref().and_then(|seen| seen.settling(system, error, &options.budget)) {
            advice.suggestions.push(Suggestion::SplitPorts(found));
            return Ok(());
        }
        if is_beyond_sets && !is_open {
            advice.suggestions.push(Suggestion::Order(history::memorable(system, error)));
            advice.suggestions.extend(partners::shared(system, &types).map(Suggestion::PortPerPartner));
            let never_fired = seen.and_then(|seen| seen.most(|_| true));
            advice.suggestions.extend(never_fired.map(Suggestion::NeverFired));
        }
        if !is_open && unknown.explored.instances > 0 {
            let size = unknown.explored.up_to_size + MORE_COMPONENTS;
            advice.suggestions.push(Suggestion::Sizes(size));
        }
        Ok(())
    }

    /// Suggests how to explore the instance of the potential counterexample exhaustively.
    fn more_states(&self, potential_counterexample: &PotentialCounterexample) -> Vec<Suggestion> {
        let counts = potential_counterexample.net.components().iter().map(|component| component.state_count);
        let all = counts.fold(1_usize, usize::saturating_mul);
        let more = self.options.max_states.saturating_mul(MORE_STATES).min(all).min(MAX_STATES);
        let mut found = Vec::new();
        if more > self.options.max_states {
            found.push(Suggestion::States(more));
        }
        if implies_dead(&self.error.formula) {
            found.push(Suggestion::Stubborn);
        }
        found
    }

    /// Suggests invariants stronger than those tried. If there are none, the flag is whether some potential
    /// counterexample is known to satisfy the invariants of every kind.
    fn stronger(&self) -> Result<(Option<Suggestion>, bool), Stop> {
        let Query { unknown, options, .. } = *self;
        let mut found = Vec::new();
        let mut is_beyond_sets = false;
        for potential_counterexample in unknown.potential_counterexample.iter().chain(&unknown.others) {
            let PotentialCounterexample { net, marking, .. } = potential_counterexample;
            let budget = options.budget.with_work(MAX_WORK);
            match excluded(net, marking, &unknown.dropped, &unknown.tried, &budget) {
                Ok(Excluded::By(kind)) => found.push(kind),
                Ok(Excluded::ByNone) => is_beyond_sets = true,
                Ok(Excluded::NotFound) | Err(Stop::Work) => {}
                Err(stop) => return Err(stop),
            }
        }
        let given = &options.invariants;
        let default = InvariantChoice::default();

        let in_use = with_last_resort(given);
        let lacks_means = !given.dead_interactions || !given.clauses && !unknown.clauses;
        if !lacks_means && found.len() <= unknown.others.len() {
            return Ok((None, is_beyond_sets));
        }
        // Prefer the default choice if it is stronger than the current one.
        let by_default = with_last_resort(&default);
        let is_more = by_default.iter().any(|kind| !in_use.contains(kind))
            || default.dead_interactions && !given.dead_interactions
            || default.clauses && !given.clauses;
        let kinds = || unknown.tried.iter().chain(&given.last_resort).chain(&found).copied();
        if is_more && kinds().all(|kind| by_default.contains(&kind)) {
            return Ok((Some(Suggestion::DefaultInvariants), false));
        }
        // Never suggest the current choice.
        if !lacks_means && kinds().all(|kind| in_use.contains(&kind) && unknown.tried.contains(&kind)) {
            return Ok((None, is_beyond_sets));
        }
        Ok((Some(Suggestion::Invariants(InvariantChoice::only(kinds()).kinds())), false))
    }

    /// The component types, starting with those in which the potential counterexample differs from `nearest`.
    fn types(
        &self,
        potential_counterexample: &PotentialCounterexample,
        nearest: Option<&Nearest>,
    ) -> Vec<TypeId> {
        let differing = nearest.into_iter().flat_map(|nearest| &nearest.differing);
        let differing = differing.map(|&id| potential_counterexample.net.components()[id].component_type);
        let mut types: Vec<TypeId> = Vec::new();
        for id in differing.chain(self.system.types.indices()) {
            if !types.contains(&id) {
                types.push(id);
            }
        }
        types
    }
}

/// All kinds of invariants in `choice`, including its last resort.
fn with_last_resort(choice: &InvariantChoice) -> Vec<InvariantKind> {
    InvariantChoice::only(choice.kinds().into_iter().chain(choice.last_resort.iter().copied())).kinds()
}
