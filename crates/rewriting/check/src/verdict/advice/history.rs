//! The search for history variables with which the engine proves an undecided property.
//!
//! A history does not change the behavior of a system ([`paramcheck_rewriting_model::history`]), so a proof for the
//! extended system also holds for the original. Single histories are tried first, then pairs for two
//! component types, each with a small work limit. The attempts depend only on the model, never on time.

use paramcheck_rewriting_invariants::direct::{Direct, Outcome};
use paramcheck_rewriting_invariants::kind::InvariantKind;
use paramcheck_rewriting_invariants::strategy::InvariantChoice;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::history::{History, WithHistory, with_history};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use crate::verdict::bounded_exploration::SeesFirings;

/// The maximum number of single histories tried.
const MAX_HISTORIES: usize = 16;
/// The maximum number of pairs of histories tried.
const MAX_PAIRS: usize = 24;
/// The maximum number of joins per proof attempt.
const EFFORT: u64 = 5_000;
/// The work limit for all attempts together, in budget checks.
const MAX_WORK: u64 = 400_000;

/// Histories with which the error is proved unreachable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settling {
    /// The histories, for one or two component types.
    pub memories: Vec<Memory>,
    /// The kinds of invariants that the proof uses.
    pub kinds: Vec<InvariantKind>,
    /// The system extended with the histories. It defines no errors.
    pub system: System,
    /// The error condition, over the states of the extended system.
    pub error: NamedError,
}

/// A history of one component type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Memory {
    /// The component type.
    pub component: TypeId,
    /// The event that its components record.
    pub history: History,
    /// The states that the history splits into several copies.
    pub split: Vec<StateId>,
}

impl Memory {
    fn new(component: TypeId, history: History, found: &WithHistory) -> Memory {
        let copies = found.copies.enumerate().filter(|(_, copies)| copies.len() > 1);
        Memory { component, history, split: copies.map(|(state, _)| state).collect() }
    }
}

/// Searches for histories that yield a proof, trying `types` in order.
pub(super) fn settling(
    system: &System,
    error: &NamedError,
    types: &[TypeId],
    budget: &Budget,
) -> Option<Settling> {
    let budget = &budget.with_work(MAX_WORK);
    let states = |history: fn(StateId) -> History| {
        types.iter().flat_map(move |&component| {
            system.types[component].states.indices().map(move |state| (component, history(state)))
        })
    };
    let all = states(History::Visited).chain(states(History::CameBy));
    let candidates = all.filter_map(|(component, history)| {
        let found = with_history(system, error, component, history)?;
        Some((Memory::new(component, history, &found), found))
    });
    let mut single: Vec<(Memory, WithHistory)> = Vec::new();
    for (memory, found) in candidates.take(MAX_HISTORIES) {
        budget.check().ok()?;
        if let Some(settling) = settled(vec![memory.clone()], &found, budget) {
            return Some(settling);
        }
        single.push((memory, found));
    }
    // Start with the pairs whose members both come early in the list.
    let mut pairs: Vec<(usize, usize)> = (0..single.len())
        .flat_map(|first| (first + 1..single.len()).map(move |second| (first, second)))
        .filter(|&(first, second)| single[first].0.component != single[second].0.component)
        .collect();
    pairs.sort_by_key(|&(first, second)| (first + second, first));
    for (first, second) in pairs.into_iter().take(MAX_PAIRS) {
        let (first, found) = &single[first];
        let Memory { component, history, .. } = single[second].0;
        let Some(found) = with_history(&found.system, &found.error, component, history) else { continue };
        budget.check().ok()?;
        let memories = vec![first.clone(), Memory::new(component, history, &found)];
        if let Some(settling) = settled(memories, &found, budget) {
            return Some(settling);
        }
    }
    None
}

/// Tries to prove the property of the system with these `memories`, within a small work limit.
fn settled(memories: Vec<Memory>, found: &WithHistory, budget: &Budget) -> Option<Settling> {
    let WithHistory { system, error, .. } = found;
    let choice = InvariantChoice { last_resort: Vec::new(), clauses: false, ..InvariantChoice::default() };
    let kinds = proved(system, error, &choice, EFFORT, budget)?;
    Some(Settling { memories, kinds, system: system.clone(), error: error.clone() })
}

/// The kinds of invariants with which the direct engine proves `error` unreachable in at most `effort` joins.
pub(super) fn proved(
    system: &System,
    error: &NamedError,
    choice: &InvariantChoice,
    effort: u64,
    budget: &Budget,
) -> Option<Vec<InvariantKind>> {
    let engine = Direct::within(system, budget).ok()?.with_effort(effort);
    let mut bounded_exploration = SeesFirings::new(system, error, budget);
    let Outcome::Proved { invariants, .. } = engine.decide(error, choice, &mut bounded_exploration, budget)
    else {
        return None;
    };
    Some(invariants)
}

/// For each component type, the states whose visit a history could record.
pub(super) fn memorable(system: &System, error: &NamedError) -> Vec<(TypeId, Vec<StateId>)> {
    let of = |component: TypeId| {
        let tells =
            |state: &StateId| with_history(system, error, component, History::Visited(*state)).is_some();
        system.types[component].states.indices().filter(tells).collect::<Vec<_>>()
    };
    let all = system.types.indices().map(|component| (component, of(component)));
    all.filter(|(_, states)| !states.is_empty()).collect()
}
