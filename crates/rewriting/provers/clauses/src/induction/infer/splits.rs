//! Splits a deadlock into two cases: a set of components is empty, or has a least member.
//!
//! Each case becomes a claim, and gets all the attempts of an error. The deadlock follows from both by the least-element
//! principle. If a case fails, the deadlock is open again, as if a candidate had been dropped. The cases stay
//! separate, because one often needs an induction along links, which cannot share a refutation with the principle.
//!
//! The sets are the values of variables, the tests of single components in guards, and their complements. Those that `by` names
//! come first, and then the two that the samples rank best. The case of the empty set may be split once more.

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::proof::Inference;

use super::{LONG, Prover};
use crate::induction::{Case, Claim, ObligationKind, Source, Task, least, stuck};
use crate::refute::{Directed, Instantiator, Premise};
use crate::tuning::splits::{MAX_CHOICES, MAX_NESTING};

/// The splits that remain to be tried for each obligation in the current round, the best last.
#[derive(Default)]
pub(super) struct Splits(Vec<(Task, Vec<Least>)>);

impl Prover<'_, '_> {
    /// Reduces a deadlock, or its case of empty sets, to the cases of the next split. Returns whether there is one.
    pub(super) fn split(&mut self, task: Task) -> Result<bool, Stop> {
        let ObligationKind::Error(property, condition) = self.claims.kind(task).clone() else {
            return Ok(false);
        };
        let empty = match &self.claims.all[task.claim].source {
            Source::Error(_) if self.search.properties[property].goal.is_deadlock => Vec::new(),
            Source::Case(Case { least: None, empty, .. }) if empty.len() < MAX_NESTING => empty.clone(),
            _ => return Ok(false),
        };
        let Some(least) = self.next_split(task, &empty) else { return Ok(false) };

        let with_least = Case { property, least: Some(least.clone()), empty: empty.clone() };
        let without = Case { property, least: None, empty: [empty, vec![least.clone()]].concat() };
        let premises = [
            self.add_case(with_least, Formula::all([condition.clone(), least.has_minimum()])),
            self.add_case(without, Formula::all([condition, least.is_empty()])),
            least::premise(self.search, least),
        ];

        // The lemmas may have to show that the order is strict.
        let search = &*self.search;
        let obligation = self.claims.obligation(search, task);
        let mut lemmas = self.claims.premises(search, task, &obligation.formula);
        lemmas.retain(|premise| !matches!(premise.inference, Inference::Least(_)));
        let mut instantiator =
            Instantiator::new(&obligation, &lemmas, &self.claims.arithmetic, &search.effort)?;
        premises.iter().for_each(|premise| instantiator.assume_at_once(premise));

        let Some(Ok(refutation)) = search.effort.at_most(LONG.work, || Directed::new(instantiator).run())?
        else {
            return Ok(false);
        };
        self.claims.record(task, refutation);
        Ok(true)
    }

    fn next_split(&mut self, task: Task, empty: &[Least]) -> Option<Least> {
        let Splits(remaining) = &mut self.course.splits;
        if remaining.iter().all(|(known, _)| *known != task) {
            let choices = if empty.is_empty() { MAX_CHOICES } else { 1 };
            let best = stuck::ranked_splits(self.search, empty).into_iter().take(choices);
            remaining.push((task, best.rev().collect()));
        }
        remaining.iter_mut().find(|(known, _)| *known == task)?.1.pop()
    }

    /// Returns the claim that no deadlock satisfies `condition`, as a premise. An earlier round may have refuted it.
    fn add_case(&mut self, case: Case, condition: Formula) -> Premise {
        let theory = &self.search.theory;
        let error = Obligation::error(theory, &self.search.properties[case.property].goal, &condition);
        let formula = theory.normalized(&error.formula.negated(), &[]);

        let claims = &mut self.claims.all;
        let is_known = |claim: &Claim| {
            claim.is_case() && claim.property() == Some(case.property) && claim.formula == formula
        };
        let position = claims.iter().position(is_known).unwrap_or(claims.len());
        if position == claims.len() {
            let obligations = vec![(ObligationKind::Error(case.property, condition), None)];
            claims.push(Claim {
                source: Source::Case(case),
                formula: formula.clone(),
                obligations,
                tested: 0,
                is_dropped: false,
            });
        }

        claims[position].is_dropped = false;
        Premise { inference: Inference::Lemma(position), formula, price: 0 }
    }
}
