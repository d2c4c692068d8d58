//! Repairs the proofs about one theory: that of a safety property, or those of the obligations of a ranking.
//!
//! It keeps what the checker still accepts. For the rest, the stored invariants become lemmas of the clause engine,
//! as if the user had written them into the model.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::ClauseProofs;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::clauses::{Invariant, read_lemmas};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_clauses::induction::{Impasse, Moment};
use paramcheck_rewriting_clauses::print::Printer;
use paramcheck_rewriting_clauses::{Depth, Movers, Options, Outcome, Property};
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{ErrorStates, Theory};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_translation::theory::Translation;

use super::invariants::{Invariants, Lemmas};
use crate::methods::clauses::prover::ClauseProver;
use crate::views::theory::{Claim, lemmas};

/// Error states to exclude, with the stored proofs.
struct Problem<'a> {
    translation: Translation<'a>,
    goals: Vec<Goal<'a>>,
    /// The proofs, in the order of the goals. Only the first one lists the clauses.
    stored: &'a [ClauseCertificate],
    /// The invariants of the model, which give names to the stored ones.
    declared: Vec<Claim<'a>>,
    movers: Movers,
}

struct Goal<'a> {
    name: &'a str,
    source: SafetyGoal<'a>,
    states: ErrorStates,
    is_obligation: bool,
}

/// The part of the stored proofs that the checker still accepts.
struct Kept<'a> {
    /// The proof that lists the clauses.
    clauses: Option<&'a ClauseCertificate>,
    /// The proof of each goal.
    proofs: Vec<Option<ClauseCertificate>>,
}

/// Returns valid proofs in place of `proofs`. If their own invariants do not suffice, it adds those of `all` proofs
/// of the document: the proof of `fault` may exclude states that an earlier lowering assumed away. It also adds those
/// that the model declares, since a stored lemma lists the values of a type, and so does not survive a new one.
pub(super) fn repair(
    proofs: ClauseProofs<'_>,
    all: &[ClauseCertificate],
    budget: &Budget,
) -> Result<Vec<ClauseCertificate>, Rejection> {
    let mut problem = Problem::new(proofs, budget)?;
    let kept = problem.kept(budget)?;
    if kept.proofs.iter().all(Option::is_some) {
        return Ok(kept.completed(Vec::new()));
    }

    // The engine expects the thresholds of each lemma in the theory of the model. An unreadable one is reported below.
    for induction in all.iter().filter_map(|certificate| certificate.induction.as_ref()) {
        let _ = read_lemmas(&mut problem.translation.theory, induction, budget);
    }
    let model = &problem.translation.theory;

    let has_deadlock = problem.goals.iter().any(|goal| goal.states.is_deadlock);
    let lemmas = if has_deadlock { Lemmas::Inductive } else { Lemmas::All };
    let mut invariants = Invariants::new(model, kept.clauses)?;
    for certificate in problem.stored {
        invariants.add(model, certificate, lemmas, budget)?;
    }
    let failure = match problem.prove(&kept, &invariants, budget) {
        Ok(proved) => return Ok(kept.completed(proved)),
        Err(failure) => failure,
    };

    let own = invariants.open.len();
    for certificate in all {
        // A proof about a variant of the model may name fields that this theory lacks.
        let _ = invariants.add(model, certificate, Lemmas::All, budget);
    }
    if own > 0 {
        for Claim { property, .. } in &problem.declared {
            invariants.add_formula(property.goal.condition.negated());
        }
    }
    budget.check()?;
    if invariants.open.len() > own
        && let Ok(proved) = problem.prove(&kept, &invariants, budget)
    {
        return Ok(kept.completed(proved));
    }
    budget.check()?;
    Err(failure)
}

impl<'a> Problem<'a> {
    fn new(proofs: ClauseProofs<'a>, budget: &Budget) -> Result<Self, Rejection> {
        let mut goals = Vec::new();
        let (mut translation, stored, movers) = match proofs {
            ClauseProofs::Safety { protocol, name, goal: source, certificate } => {
                if certificate.error != name {
                    let found = certificate.error.clone();
                    return Err(Rejection::Header { field: "error", found, expected: name.to_owned() });
                }
                let mut translation = Translation::new(protocol, budget)?;
                let states = translation.goal(source)?;

                // An invariant need not be inductive itself. It only has to follow from the stored ones.
                let is_obligation = matches!(source, SafetyGoal::Condition(_)) && !states.is_deadlock;
                goals.push(Goal { name, source, states, is_obligation });
                (translation, std::slice::from_ref(certificate), Movers::Assigned)
            }
            ClauseProofs::Ranking { obligations, ranking } => {
                let (translation, states) = obligations.translate(budget)?;
                for (obligation, states) in obligations.all.iter().zip_eq(states) {
                    let source = SafetyGoal::Condition(&obligation.error);
                    goals.push(Goal { name: &obligation.name, source, states, is_obligation: true });
                }
                (translation, &ranking.proofs[..], Movers::AllParameters)
            }
        };

        let declared = lemmas(translation.protocol, &[], &mut translation);
        Ok(Problem { translation, goals, stored, declared, movers })
    }

    /// Asks the checker about each part of the stored proofs.
    fn kept(&self, budget: &Budget) -> Result<Kept<'a>, Rejection> {
        let mut kept = Kept { clauses: None, proofs: vec![None; self.goals.len()] };
        if let Some(first) = self.stored.first()
            && let Ok(mut invariant) = Invariant::check(&self.translation.theory, first, budget)
        {
            kept.clauses = Some(first);
            for (position, (goal, stored)) in self.goals.iter().zip(self.stored).enumerate() {
                let proof = ClauseCertificate {
                    error: goal.name.to_owned(),
                    splits: stored.splits.clone(),
                    induction: stored.induction.clone(),
                    ..first.clone()
                };
                if invariant.excludes(goal.name, &goal.states, &proof, budget).is_ok() {
                    kept.proofs[position] = Some(proof);
                }
            }
        }
        budget.check()?;
        Ok(kept)
    }

    /// Returns a proof of each goal that has no kept one.
    fn prove(
        &self,
        kept: &Kept<'_>,
        invariants: &Invariants,
        budget: &Budget,
    ) -> Result<Vec<ClauseCertificate>, Rejection> {
        // A stored invariant has no expression in the model, so no run can refute it. Only its obligations can fail.
        let never = truth(false);
        let mut claims = Vec::new();
        for formula in &invariants.open {
            let goal = ErrorStates { condition: formula.negated(), is_deadlock: false };
            let source = SafetyGoal::Condition(&never);
            let property = Property { source, goal, is_wanted: false, is_obligation: false };
            claims.push(Claim { property, name: "a stored invariant" });
        }
        for (goal, _) in self.goals.iter().zip(&kept.proofs).filter(|(_, proof)| proof.is_none()) {
            let Goal { name, source, ref states, is_obligation } = *goal;
            let property = Property { source, goal: states.clone(), is_wanted: true, is_obligation };
            claims.push(Claim { property, name });
        }
        let wanted = invariants.open.len()..claims.len();

        let skeleton = Skeleton::new(&self.translation.theory);
        let options = Options { depth: Depth::Given, movers: self.movers, ..Options::default() };
        let mut prover = ClauseProver::new(&self.translation, &skeleton, &claims, options);
        let starts = kept.clauses.map_or(&[][..], |certificate| &certificate.start);
        prover.assume(invariants.theory.clone(), invariants.accepted.clone(), starts);

        // The input may be anything, so a rejected result need not be a bug.
        let Ok(searched) = prover.advance_jointly(budget) else {
            return Err(Rejection::Clauses("no valid proof was found from its invariants".to_owned()));
        };
        budget.check()?;
        for position in wanted.clone() {
            if !matches!(searched.outcomes.outcomes[position], Outcome::Proved(_)) {
                let name = claims[position].name;
                return Err(Rejection::Clauses(self.failure(
                    name,
                    prover.impasse(position).as_ref(),
                    invariants,
                )));
            }
        }
        Ok(searched.certificates.into_iter().flatten().try_collect()?)
    }

    /// Says why the goal `name` has no proof.
    fn failure(&self, name: &str, impasse: Option<&Impasse>, invariants: &Invariants) -> String {
        if let Some(Impasse { property, moment, .. }) = impasse
            && let Some(formula) = invariants.open.get(*property)
        {
            let invariant = self.describe(formula, &invariants.theory);
            match moment {
                Moment::Start => return format!("an initial state may violate {invariant}"),
                Moment::Step(step) => return format!("`{step}` may violate {invariant}"),
                Moment::Error => {}
            }
        }
        format!("its invariants do not suffice for \"{name}\"")
    }

    /// Names a stored invariant as the model does, or else quotes it.
    fn describe(&self, formula: &Formula, theory: &Theory) -> String {
        let formula = theory.normalized(formula, &[]);
        for Claim { property, name } in &self.declared {
            let cases = property.goal.cases();
            if *name != BUILT_IN_LEMMA
                && cases.iter().any(|case| theory.normalized(&case.negated(), &[]) == formula)
            {
                return format!("the invariant `{name}`");
            }
        }
        format!("the invariant `{}`", Printer::new(&self.translation, theory).lemma(&formula))
    }
}

impl Kept<'_> {
    /// Returns the proofs of all goals, given the `new` ones. The clauses of these begin with the kept clauses, so the
    /// kept refutations still fit.
    fn completed(self, new: Vec<ClauseCertificate>) -> Vec<ClauseCertificate> {
        let Some(shared) = new.first().or(self.clauses).cloned() else { return Vec::new() };
        let kept_witnesses = self.clauses.into_iter().flat_map(|certificate| &certificate.witnesses);
        let witnesses = kept_witnesses.chain(&shared.witnesses).unique_by(|witness| &witness.name);

        let mut new = new.into_iter();
        let mut proofs = self.proofs.into_iter().filter_map(|kept| kept.or_else(|| new.next())).collect_vec();
        for proof in &mut proofs {
            proof.witnesses.clear();
            proof.clauses.clear();
            proof.start.clear();
        }
        if let Some(first) = proofs.first_mut() {
            first.witnesses = witnesses.cloned().collect();
            first.clauses = shared.clauses;
            first.start = shared.start;
        }
        proofs
    }
}
