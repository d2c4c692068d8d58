//! The view of a problem as a first-order theory.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_clauses::{self as clauses, Options, Outcome, smt};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::model::passive::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_smt::{Export, NoExport};
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};

use crate::problem::{Guide, Problem};
use crate::protocol::clauses::{Claim, ClauseProver, SEARCH_WORK};
use crate::protocol::ranking::lemmas;
use crate::subject::Subject;
use crate::task::Ending;
use crate::work::{THEORY, translating};

/// Safety properties of a theory.
pub struct TheoryView<'s> {
    /// The theory, and the protocol that it describes.
    pub translation: Translation<'s>,
    pub(crate) skeleton: Skeleton,
    /// The properties that have a translation. Those that are not wanted serve as lemmas.
    pub claims: Vec<Claim<'s>>,
    /// The position of each property among the claims, or the reason why it has none.
    positions: BTreeMap<PropertyId, Result<usize, Ending>>,
    /// The additions to the model, if there are any.
    pub(crate) guide: Option<&'s Guide>,
}

impl<'s> TheoryView<'s> {
    /// Translates the model and its safety properties.
    fn new(subject: Subject<'s>, wanted: &[PropertyId], budget: &Budget) -> Result<Self, Ending> {
        let protocol = subject.protocol;
        let mut translation = translating(budget, THEORY, |budget| Translation::new(protocol, budget))?;

        let mut claims = Vec::new();
        let mut positions = BTreeMap::new();
        for (position, goal) in subject.goals.iter().enumerate() {
            let Goal::Safety(violation) = goal else { continue };
            let id = PropertyId::new(position);
            let source = violation.goal();
            let is_wanted = wanted.contains(&id);
            match translation.goal(source) {
                Ok(goal)
                    if is_wanted || !goal.is_deadlock && matches!(source, goal::SafetyGoal::Condition(_)) =>
                {
                    positions.insert(id, Ok(claims.len()));
                    let property = clauses::Property { source, goal, is_wanted, is_obligation: false };
                    claims.push(Claim { property, name: &subject.properties[id.index()].name });
                }
                Ok(_) => {}
                Err(reason) => _ = positions.insert(id, Err(reason.into())),
            }
        }

        for source in
            protocol.passive.lemmas.iter().chain(protocol.history_lemmas()).map(goal::SafetyGoal::Condition)
        {
            let goal = translation.goal(source)?;
            let property = clauses::Property { source, goal, is_wanted: false, is_obligation: false };
            claims.push(Claim { property, name: BUILT_IN_LEMMA });
        }

        let skeleton = Skeleton::new(&translation.theory);
        Ok(TheoryView { translation, skeleton, claims, positions, guide: None })
    }

    /// Translates the extended models that have a theory.
    pub(super) fn of_guides(
        subject: Subject<'s>,
        guides: &'s [Guide],
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<Vec<Self>, Ending> {
        let mut views = Vec::new();
        for guide in guides {
            match Self::of_guide(subject, guide, wanted, budget) {
                Err(NoTheory::Stopped(stop)) => return Err(stop.into()),
                view => views.extend(view),
            }
        }
        Ok(views)
    }

    /// Translates an extended model. The `wanted` properties are to follow from its invariants, perhaps by a least element.
    fn of_guide(
        subject: Subject<'s>,
        guide: &'s Guide,
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<Self, NoTheory> {
        let mut translation =
            translating(budget, THEORY, |budget| Translation::new(&guide.protocol, budget))?;

        let mut claims = Vec::new();
        let mut positions = BTreeMap::new();
        for &id in wanted {
            let Goal::Safety(violation) = &subject.goals[id.index()] else {
                unreachable!("clauses prove safety")
            };
            let source = violation.goal();
            if let Ok(goal) = translation.goal(source) {
                positions.insert(id, Ok(claims.len()));
                let property = clauses::Property { source, goal, is_wanted: true, is_obligation: true };
                claims.push(Claim { property, name: &subject.properties[id.index()].name });
            }
        }
        claims.extend(lemmas(&guide.protocol, &[], &mut translation));

        let skeleton = Skeleton::new(&translation.theory);
        Ok(TheoryView { translation, skeleton, claims, positions, guide: Some(guide) })
    }

    /// Returns the position of a property among the claims.
    pub(crate) fn position(&self, id: PropertyId) -> Result<usize, Ending> {
        self.positions.get(&id).cloned().unwrap_or(Err(Ending::Declined(None)))
    }
}

impl<'s> Problem<'s> {
    /// Returns the theory of the model, with all its safety properties. The first call determines which are `wanted`.
    pub(crate) fn theory(&self, wanted: &[PropertyId], budget: &Budget) -> Result<&TheoryView<'s>, Ending> {
        self.theory.get(|| TheoryView::new(self.subject, wanted, budget))
    }

    /// Returns the theory of the model, if a method has asked for it.
    pub fn translated(&self) -> Option<&TheoryView<'s>> {
        self.theory.0.get()?.as_ref().ok()
    }

    /// Searches for a clause invariant that implies a safety property, and returns its proof obligations in SMT-LIB.
    /// If none is found, they are those of the invariants as written. The inner error means that these cannot be exported.
    ///
    /// # Errors
    /// The checker rejects the proof.
    pub fn obligations(&self, id: PropertyId, budget: &Budget) -> Result<Result<String, NoExport>, Bug> {
        let name = &self.subject.properties[id.index()].name;
        let mut properties = self.subject.smt_properties();

        if let Ok(view) = self.theory(&[id], budget)
            && let Ok(position) = view.position(id)
        {
            let mut prover =
                ClauseProver::new(&view.translation, &view.skeleton, &view.claims, Options::default());
            let searched = budget.bounded(SEARCH_WORK, |budget| prover.advance(budget))?;
            let found = searched.outcomes;
            if let Outcome::Proved(proof) = &found.outcomes[position]
                && matches!(searched.certificates[position], Some(Ok(_)))
            {
                return Ok(Ok(smt::obligations(&found.theory, &view.claims[position].property.goal, proof)));
            }

            // A violated invariant is no lemma.
            for (claim, outcome) in view.claims.iter().zip(&found.outcomes) {
                if claim.name != name && matches!(outcome, Outcome::Violated { .. }) {
                    properties.retain(|property| property.name != claim.name);
                }
            }
        }

        let Some(position) = properties.iter().position(|property| property.name == name) else {
            return Ok(Err(NoExport::Unsupported("the property is neither an invariant nor `fault`")));
        };
        Ok(Export::new(self.subject.protocol, &properties, budget)
            .and_then(|mut export| export.script(position)))
    }
}
