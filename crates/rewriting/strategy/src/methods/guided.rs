//! Proofs by clauses and by rankings about an extended model: with the user's hints, or with an order from history.

use std::slice;

use paramcheck_base::limits::{Budget, Phase};
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{Depth, Outcome, Property};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_translation::theory::Translation;

use super::ranking;
use crate::methods::Method;
use crate::problem::{Guide, Problem};
use crate::protocol::clauses::{Claim, Searched, search, stated_lemmas, translating};
use crate::protocol::ranking::lemmas;
use crate::subject::Subject;
use crate::task::{Attempt, Ending, Proof, Task, require};
use crate::{ClauseProof, Proved};

/// Starts the search with the sets of a safety property, or with the lemmas of a liveness property. The method `ranking`
/// already uses the sets of the latter.
pub(super) fn hints<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut search = Search::default();
    Box::new(move |task, turn| {
        require(problem.tuning.uses_clauses() && problem.hints(task.id).is_some())?;
        let guides = match task.goal {
            Goal::Safety(_) => slice::from_ref(problem.with_sets(task)?),
            _ => problem.with_lemmas(task)?,
        };
        search.resume(problem.subject, guides, task, turn.budget)
    })
}

/// Starts the search with the orders that the samples suggest.
pub(super) fn orders<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut search = Search::default();
    Box::new(move |task, turn| {
        require(problem.tuning.uses_clauses())?;
        let guides = problem.with_orders(task, turn.budget)?;
        require(!guides.is_empty())?;

        // The obstacles would be about an order that the user has not written.
        let obstacles = std::mem::take(&mut task.obstacles);
        let attempt = search.resume(problem.subject, guides, task, turn.budget);
        task.obstacles = obstacles;
        attempt
    })
}

/// Attempts with one guide after another.
#[derive(Default)]
struct Search<'s> {
    /// The number of guides that have failed.
    failed: usize,
    /// The search with the next one, for a liveness property.
    ranking: Option<ranking::Search<'s>>,
}

impl<'s> Search<'s> {
    fn resume(
        &mut self,
        subject: Subject<'s>,
        guides: &'s [Guide],
        task: &mut Task<'_>,
        budget: &Budget,
    ) -> Attempt {
        while let Some(guide) = guides.get(self.failed) {
            let attempt = match task.goal {
                Goal::Safety(_) => by_clauses(subject, guide, task, budget),
                _ => self
                    .ranking
                    .get_or_insert_with(|| ranking::Search::new(subject, guide, task))
                    .resume(task, budget),
            };
            if !matches!(attempt, Err(Ending::Exhausted | Ending::Declined(_))) {
                return attempt;
            }
            *self = Search { failed: self.failed + 1, ranking: None };
        }
        Err(Ending::Exhausted)
    }
}

/// Searches for invariants of the extended model that imply a safety property, perhaps by a least element.
fn by_clauses(subject: Subject<'_>, guide: &Guide, task: &Task<'_>, budget: &Budget) -> Attempt {
    let protocol = &guide.protocol;
    let name = task.property.name.as_str();
    let mut translation = translating(budget, |budget| Translation::new(protocol, budget))?;

    let source = task.violation().goal();
    let property = Property { source, goal: translation.goal(source)?, is_wanted: true, is_obligation: true };
    let mut claims = vec![Claim { property, name }];
    claims.extend(lemmas(protocol, None, &mut translation));

    budget.progress.enter(Phase::Proving);
    let Searched { outcomes, mut certificates } = search(&translation, &claims, Depth::Broad, budget)?;
    let (Outcome::Proved(proof), Some(Ok(certificate))) = (&outcomes.outcomes[0], certificates[0].take())
    else {
        budget.check()?;
        return Err(Ending::Exhausted);
    };

    let printer = Printer { translation: &translation, theory: &outcomes.theory };
    let mut numbers = unused_numbers(subject.properties.iter().map(|property| &*property.name));
    let mut invariant = guide.lines(name);
    invariant.extend(printer.proof(proof, &mut numbers));

    let size = certificate.size();
    let stated = stated_lemmas(printer, proof, &claims);
    let clauses = ClauseProof { certificate, extension: guide.extension.clone(), size, invariant, stated };
    Ok(Proof::Invariant(Box::new(Proved { clauses: Some(clauses.into()), ..Proved::default() }), None).into())
}
