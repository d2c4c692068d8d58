//! The methods that only derive a model, and leave the proofs to the other methods.
//!
//! In each of its turns, `without_counters` reports the same [`Derivation`]. The scheduler creates the problems for it
//! once. After each report, it gives them their turns up to the current round, and lifts what is proved there.

use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::relaxation::Relaxation;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::random::family::Family;

use super::{JointMethod, is_last_resort_due};
use crate::derivation::{Derivation, reduced};
use crate::facts::{Draft, Fact, Facts, Pace};
use crate::table::MethodId;
use crate::turn::{Attempt, Ending, Turn, require};
use crate::views::Problem;
use crate::views::counters::{candidates, equations_from, needs_reduction, no_samples};
use crate::work::{SAMPLES, metered, translating};

/// The number of times that the provers may start again with more lemmas from Z3.
const MAX_VERSIONS: usize = 3;

/// The number of components of each type in the instances that give the provers their most useful samples. Without these
/// instances, as with `assume #Node >= 3`, the proofs of `lamport-mutex.rws` and `card-payment.rws` run out of work.
const MAX_SAMPLED_COUNT: usize = 2;

/// Ends a turn by reporting its `derivations`.
fn report(
    derivations: Vec<Arc<Derivation>>,
    pace: Pace,
    draft: &mut Draft<'_>,
) -> Result<Vec<Attempt>, Ending> {
    require(!derivations.is_empty())?;
    draft.add(Fact::Derived(derivations, pace));
    Err(Ending::Waiting)
}

/// Replaces counters by the counts that they equal.
pub(crate) fn without_counters<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let subject = problem.subject;
    let has_counters = !candidates(subject.protocol).is_empty();
    let mut samples = None;
    let mut derived = None;
    Box::new(move |_, draft, turn| {
        require(problem.tuning.uses_clauses() && has_counters)?;
        if derived.is_none() {
            let kept = samples.get_or_insert_with(|| no_samples(subject));
            let search = |budget: &Budget| equations_from(subject, kept, budget);
            let found = if needs_reduction(subject.protocol) {
                translating(turn.budget, SAMPLES, search)?
            } else {
                metered(turn.budget, SAMPLES, search)?
            };

            samples = None;
            derived = Some(reduced::without_counters(subject, found));
        }
        report(Vec::from_iter(derived.clone().transpose()?), Pace::Usual, draft)
    })
}

/// Omits the large initial numbers. With them, the provers have no samples, so there is nothing to wait for.
pub(crate) fn without_large_numbers<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |_, draft, _| {
        let derivations = problem.relaxations().iter().filter(|it| omits_only_large_numbers(it));
        report(derivations.cloned().collect(), Pace::Usual, draft)
    })
}

/// Omits the conditions on instances and initial states, so that one that a proof does not need cannot cost that proof.
pub(crate) fn without_conditions<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |_, draft, _| {
        let derivations = problem.relaxations().iter().filter(|it| !omits_only_large_numbers(it));
        let pace = if has_small_instances(problem, draft) { Pace::Usual } else { Pace::Urgent };
        report(derivations.cloned().collect(), pace, draft)
    })
}

/// Whether the conditions leave the provers their usual samples. Without them, the provers would then mostly fail again.
fn has_small_instances(problem: &Problem<'_>, known: &Facts<'_>) -> bool {
    let is_small = |family: Family<'_>| family.least_counts.iter().all(|count| *count <= MAX_SAMPLED_COUNT);
    !known.lacks_start()
        && known.seen().starts.vacuous.is_empty()
        && Family::new(problem.subject).is_some_and(is_small)
}

fn omits_only_large_numbers(derivation: &Derivation) -> bool {
    matches!(derivation, Derivation::Relaxed(Relaxation::LargeNumbers, _))
}

/// Replaces both the large numbers and the large ranges.
pub(crate) fn most_general<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |_, draft, turn| {
        report(generalizations(problem, turn)?.iter().take(1).cloned().collect(), Pace::Usual, draft)
    })
}

/// Replaces only the one or the other.
pub(crate) fn less_general<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    Box::new(move |_, draft, turn| {
        report(generalizations(problem, turn)?.iter().skip(1).cloned().collect(), Pace::Usual, draft)
    })
}

fn generalizations<'p>(problem: &'p Problem<'_>, turn: &Turn<'_>) -> Result<&'p [Arc<Derivation>], Ending> {
    require(problem.tuning.uses_clauses() && problem.subject.trivial.is_none())?;
    Ok(problem.generalizations(turn.budget))
}

/// Lets the invariants that are not selected get proofs of their own. A property that needs none does not wait for that.
pub(crate) fn with_all_invariants<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let invariants = problem.subject.invariants();
    let derivation = Arc::new(Derivation::AllInvariants);
    Box::new(move |open, draft, turn| {
        let unselected: Vec<PropertyId> =
            invariants.iter().map(|(id, _)| *id).filter(|id| !draft.has_task(*id)).collect();
        require(problem.tuning.uses_clauses() && !unselected.is_empty())?;

        // A ranking proves the invariants that it needs by itself. But the provers should try them before Z3 does.
        let is_safety = matches!(open[0].goal, Goal::Safety(_));
        let is_stuck = if is_safety {
            open.iter().all(|target| !draft.task(target.id).has_paused_prover())
        } else {
            let is_z3_next = MethodId::Z3.row().first_round <= turn.round && problem.arithmetic().is_numeric;
            is_z3_next && is_last_resort_due(draft.task(open[0].id), turn.round)
        };
        let is_awaited =
            unselected.iter().any(|id| draft.established(*id).is_none() && draft.solved().has_failed_on(*id));

        if is_stuck || is_awaited {
            report(vec![derivation.clone()], Pace::Urgent, draft)
        } else if is_safety {
            report(vec![derivation.clone()], Pace::Usual, draft)
        } else {
            Err(Ending::Postponed)
        }
    })
}

/// Assumes the invariants that Z3 has proved. If it proves more, the provers start again with these.
pub(crate) fn given_smt<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut versions: Vec<Arc<Derivation>> = Vec::new();
    let mut assumed = 0;
    Box::new(move |_, draft, _| {
        let mut names = Vec::new();
        let mut excluded = Vec::new();
        for (id, error) in problem.subject.invariants() {
            if draft.solved().has_proved(id) {
                names.push(problem.subject.properties[id.index()].name.clone());
                excluded.push(error.clone());
            }
        }
        if names.len() > assumed && versions.len() < MAX_VERSIONS {
            assumed = names.len();
            let protocol = Protocol { excluded, ..problem.subject.protocol.clone() };
            versions.push(Arc::new(Derivation::GivenSmt(names, protocol.into())));
        }

        let latest = versions.last().ok_or(Ending::Postponed)?;
        report(vec![latest.clone()], Pace::Usual, draft)
    })
}
