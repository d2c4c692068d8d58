//! Shared test support: the corpus, random systems, and naive reference implementations of the engines.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
pub(super) use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::model::Initial;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_rules::live::fairness::Subject;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::{InvariantChoice, Status, Tuning};
use paramcheck_rewriting_successors::nets::system::search::reachable;
use paramcheck_rewriting_translation::product::Product;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;

use self::nets::{NetModel, Verdict, decide};

pub(super) mod edits;
pub(super) mod evaluate;
pub(super) mod flow;
pub(super) mod forge;
pub(super) mod naive;
pub(super) mod nets;
pub(super) mod oracle;
pub(super) mod plain;
pub(super) mod random;
pub(super) mod repair;
pub(super) mod standalone;
pub(super) mod subsets;
mod systems;

#[cfg(feature = "mona")]
pub(super) use systems::large_ring;
pub(super) use systems::{case, cases, errors, expected, system};

/// The languages under test.
pub(super) static ALL: &[&dyn paramcheck_interface::Language] =
    &[&paramcheck_rewriting_check::Rewriting, &paramcheck_rewriting_check::Cubicle];

/// The number of notes in the corpus on whether a set of invariants suffices alone.
pub(super) const ALONE: usize = 209;

/// The cases with quantified interactions, followed by random systems with them. Each has a label for
/// messages.
pub(super) fn with_quantified_interactions(
    seeds: impl Iterator<Item = u64>,
) -> impl Iterator<Item = (String, NetModel)> {
    let mut models: Vec<String> = expected("quantified").into_iter().map(|entry| entry.0).collect();
    models.dedup();
    models.into_iter().map(|model| (model.clone(), case(&model))).chain(seeds.map(|seed| {
        let (text, system) = random::quantified_interaction::system(seed);
        (format!("seed {seed}:\n{text}\n"), system)
    }))
}

/// The budget for one property of a random system. It counts work, so a test does the same on every machine.
pub(super) fn small_budget() -> Budget {
    Budget::unlimited().with_work(2_000)
}

/// The verdict on a property of a random system, or `None` if [`small_budget`] does not suffice.
///
/// `decide` rechecks certificates and replays traces. If that fails, this panics with `context`.
pub(super) fn decide_briefly(
    system: &NetModel,
    error: &NamedError,
    invariants: &InvariantChoice,
    context: &str,
) -> Option<Status> {
    Some(brief_verdict(system, error, invariants, context)?.status)
}

/// Like [`decide_briefly`], but returns the whole verdict.
pub(super) fn brief_verdict(
    system: &NetModel,
    error: &NamedError,
    invariants: &InvariantChoice,
    context: &str,
) -> Option<Verdict> {
    let invariants = invariants.clone();
    let tuning = Tuning { invariants, max_states: 2_000, budget: small_budget(), ..Tuning::default() };
    let verdict = decide(system, error, &tuning).unwrap_or_else(|bug| panic!("{bug:?}: {context}"));
    match &verdict.status {
        Status::Unknown(unknown) if unknown.why == Stop::Work.into() => None,
        _ => Some(verdict),
    }
}

/// Whether a system has few enough states for its formulas to be decided quickly.
pub(super) fn is_small(system: &System) -> bool {
    system.types.iter().map(|component| component.states.len()).sum::<usize>() <= 8
}

/// Whether `holds` is true in one of the first `max_states` reachable markings of `net`.
pub(super) fn reaches(net: &Net, max_states: usize, holds: impl Fn(&Marking) -> bool) -> bool {
    let mut is_reached = false;
    reachable(net, max_states, &Budget::unlimited(), |marking| is_reached |= holds(marking));
    is_reached
}

/// Translates fairness assumptions for the trivial product back to the protocol.
pub(super) fn written_fairness(model: &NetModel, fairness: &Fairness) -> Fairness {
    let mut written = fairness.clone();
    written.named.retain(|subject, _| matches!(subject, Subject::Port(..)));
    for (id, action) in model.protocol.actions.enumerate() {
        let arrow = action.arrow.as_ref().unwrap();
        let mut internal = model.types[arrow.owner].internal_transitions();
        let (first, _) =
            internal.find(|(_, it)| it.from == arrow.from[0] && Some(it.to) == arrow.to).unwrap();
        if let Some(declared) = fairness.named.get(&Subject::Internal(arrow.owner, first)) {
            written.named.insert(Subject::Action(id.index()), *declared);
        }
    }
    written
}

/// Calls `run` on the instance of the protocol that has the initial marking of `net`, and this fairness.
pub(super) fn with_instance<T>(
    model: &NetModel,
    net: &Net,
    fairness: &Fairness,
    run: impl FnOnce(&Instance<'_>) -> T,
) -> T {
    let mut protocol = model.protocol.clone();
    protocol.fairness = written_fairness(model, fairness);

    let architecture = unfold(&protocol.architecture, &Product::project(&protocol, net.tree()));
    let mut instance =
        Instance::new(&protocol, &architecture, &signature(&protocol, []), &Budget::unlimited()).unwrap();
    for (id, component) in net.components().enumerate() {
        let slot = instance.state_slot(id).unwrap();
        instance.slots[slot].initial =
            Initial::OneOf(instance.state_values(id, |state| state == component.initial));
    }
    run(&instance)
}
