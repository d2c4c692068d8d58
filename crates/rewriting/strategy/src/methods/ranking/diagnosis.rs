//! Finds the states that explain why a ranking was not proved. This work is done only for an unknown result.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_certificate::check::ranking::Obligations;
use paramcheck_rewriting_certificate::data::ranking::Argument;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::{Options, Outcome, Property};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::build::{all, any, exists, not};
use paramcheck_rewriting_ranking::examples::{Example, Examples, Role, confirm};
use paramcheck_rewriting_ranking::{Gap, Samples, invariants};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_translation::monitor::Monitor;

use crate::methods::clauses::prover::ClauseProver;
use crate::views::theory::{Claim, lemmas};

/// Returns the evidence for a gap in a proof under the `granted` fairness. It has no state if none is found within
/// the budget.
pub fn examples(monitor: &Monitor, granted: &Fairness, gap: &Gap, budget: &Budget) -> Examples {
    let found = match gap {
        Gap::Cycle(_, examples) | Gap::Blocked(examples) => return examples.clone(),
        Gap::Lemma(argument, position) => counterexample(monitor, granted, argument, Some(*position), budget),
        Gap::Enabledness(argument) => counterexample(monitor, granted, argument, None, budget),
        Gap::Unsupported(_) | Gap::Stopped(_) => None,
    };
    Examples { states: Vec::from_iter(found), ..Examples::default() }
}

/// Returns a state that satisfies the invariants, but not the obligations of a lemma or else that of enabledness.
fn counterexample(
    monitor: &Monitor,
    granted: &Fairness,
    argument: &Argument,
    lemma: Option<usize>,
    budget: &Budget,
) -> Option<Example> {
    // The state must be one of a wait.
    let mut in_waits = argument.clone();
    in_waits.lemmas.iter_mut().for_each(|lemma| lemma.unconditional.clear());
    let obligations = Obligations::new(monitor, granted, &in_waits, budget).ok()?;
    let (mut translation, _) = obligations.translate(budget).ok()?;

    // The state need not be a deadlock, so the guards of the probes are written out.
    let of_lemma = obligations.all.iter().filter(|obligation| obligation.lemma == lemma);
    let mut conjuncts = vec![any(of_lemma.map(|obligation| obligation.error.clone()))];
    if lemma.is_none() {
        for probe in translation.protocol.actions.iter().skip(monitor.protocol.actions.len()) {
            conjuncts.push(not(exists(&probe.parameters, probe.body.guard.clone())));
        }
    }
    let error = all(conjuncts);

    let source = SafetyGoal::Condition(&error);
    let property =
        Property { source, goal: translation.goal(source).ok()?, is_wanted: true, is_obligation: true };
    let mut reachable = Samples::new(&monitor.protocol, monitor.signature());
    reachable.complete(budget).ok()?;
    let mut architecture = Table::default();
    if invariants::needs_architecture(&reachable, argument) {
        architecture = Table::new(&monitor.protocol, &monitor.signature(), budget).ok()?;
    }
    let generated = invariants::conjecture(monitor, &reachable, argument, &architecture, budget).ok()?;
    let mut claims = vec![Claim { property, name: "the open obligation" }];
    claims.extend(lemmas(&monitor.protocol, &generated, &mut translation));

    let skeleton = Skeleton::new(&translation.theory);
    let searched =
        ClauseProver::new(&translation, &skeleton, &claims, Options::default()).diagnose(budget).ok()?;
    let Outcome::Unknown(_, Some(Diagnosis::NotInductive(found))) = &searched.outcomes.outcomes[0] else {
        return None;
    };
    if found.property > 0 {
        return Some(Example {
            role: Role::NotPreserved(claims[found.property].name.to_owned()),
            tree: found.tree.clone(),
            state: found.state.clone(),
            is_reachable: false,
            subjects: Vec::new(),
            has_begun_earlier: false,
            step: found.step.clone(),
        });
    }

    let mut samples = Samples::new(&monitor.protocol, monitor.signature());
    samples.add(&found.tree, budget, |_| vec![found.state.clone()]).ok()?;
    confirm(monitor, &samples, granted, argument, lemma, budget).ok()?
}
