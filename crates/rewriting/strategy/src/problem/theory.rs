//! The view of a problem as a first-order theory.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_clauses::{self as clauses, Depth, Outcome, smt};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::model::passive::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_translation::plain::{Embedding, embed, is_regrouped};
use paramcheck_rewriting_translation::product::Product;
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::Lazy;
use crate::problem::Problem;
use crate::protocol::clauses::{Claim, search, translating};
use crate::subject::{Subject, net_error};
use crate::task::{Ending, Obstacle, Task};

/// The maximum number of properties that an embedding includes only as lemmas.
const MAX_LEMMAS: usize = 200;

/// Safety properties of a theory.
pub struct TheoryView<'s> {
    /// The theory, and the protocol that it describes.
    pub translation: Translation<'s>,
    pub(crate) skeleton: Skeleton,
    /// The properties that have a translation. Those that are not wanted serve as lemmas.
    pub claims: Vec<Claim<'s>>,
    /// The position of each property among the claims, or the reason why it has none.
    positions: BTreeMap<PropertyId, Result<usize, Ending>>,
    /// The embedding whose protocol is translated, unless that protocol is the model.
    pub(crate) embedding: Option<&'s Embedding>,
    /// The embedded product, if any.
    pub(crate) product: Option<&'s Arc<Product>>,
}

impl<'s> TheoryView<'s> {
    /// Translates `protocol`, and the `sources` of some properties of `subject`.
    fn new(
        subject: Subject<'s>,
        protocol: &'s Protocol,
        sources: Vec<(PropertyId, goal::Goal<'s>)>,
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<Self, Ending> {
        let mut translation = translating(budget, |budget| Translation::new(protocol, budget))?;

        let mut claims = Vec::new();
        let mut positions = BTreeMap::new();
        for (id, source) in sources {
            let is_wanted = wanted.contains(&id);
            match translation.goal(source) {
                Ok(goal) if is_wanted || !goal.is_deadlock && matches!(source, goal::Goal::Condition(_)) => {
                    positions.insert(id, Ok(claims.len()));
                    let property = clauses::Property { source, goal, is_wanted, is_obligation: false };
                    claims.push(Claim { property, name: &subject.properties[id.index()].name });
                }
                Ok(_) => {}
                Err(reason) => _ = positions.insert(id, Err(reason.into())),
            }
        }

        for source in
            protocol.passive.lemmas.iter().chain(protocol.history_lemmas()).map(goal::Goal::Condition)
        {
            let goal = translation.goal(source)?;
            let property = clauses::Property { source, goal, is_wanted: false, is_obligation: false };
            claims.push(Claim { property, name: BUILT_IN_LEMMA });
        }

        let skeleton = Skeleton::new(&translation.theory);
        Ok(TheoryView { translation, skeleton, claims, positions, embedding: None, product: None })
    }

    /// Returns the position of a property among the claims.
    pub(crate) fn position(&self, id: PropertyId) -> Result<usize, Ending> {
        self.positions.get(&id).cloned().unwrap_or(Err(Ending::Declined(None)))
    }
}

impl<'s> Problem<'s> {
    /// Returns the theory of the model, with all its safety properties. The first call determines which are `wanted`.
    pub(crate) fn theory(&self, wanted: &[PropertyId], budget: &Budget) -> Result<&TheoryView<'s>, Ending> {
        self.theory.get(|| {
            let subject = self.subject;
            if subject.exact.is_none() {
                let mut sources = Vec::new();
                for (position, goal) in subject.goals.iter().enumerate() {
                    if let Goal::Safety(violation) = goal {
                        sources.push((PropertyId::new(position), violation.goal()));
                    }
                }
                return TheoryView::new(subject, subject.protocol, sources, wanted, budget);
            }

            // A certificate refers to the embedding for its own property. So the first property must not prevent the
            // regrouping for the others. One that has no counterpart then gets a theory of its own.
            let system = subject.architecture();
            let mut errors = self.net_errors(wanted);
            if let Some(first) = errors.iter().position(|(_, error)| is_regrouped(system, &error.formula)) {
                errors[..=first].rotate_right(1);
            }
            self.embedded(&self.storage.embedding, system, &errors, wanted, budget)
        })
    }

    /// Returns the theory of the embedding of a property's product, unless that is the theory of the model.
    pub(crate) fn product_theory(&self, task: &Task<'_>, budget: &Budget) -> Result<&TheoryView<'s>, Ending> {
        self.views(task.id).product_theory.get(|| {
            let view = self.system(task, budget)?;
            let Some(product) = view.product else { return self.ungrouped_theory(task, budget) };

            let storage = &self.translations(task.id).embedding;
            let theory = self.embedded(
                storage,
                &product.system,
                &[(task.id, view.error.clone())],
                &[task.id],
                budget,
            )?;
            Ok(TheoryView { product: Some(product), ..theory })
        })
    }

    /// Returns the theory for a property of a model without variables that the regrouped theory cannot express.
    fn ungrouped_theory(&self, task: &Task<'_>, budget: &Budget) -> Result<TheoryView<'s>, Ending> {
        let is_covered = self.theory(&[task.id], budget).is_ok_and(|joint| joint.position(task.id).is_ok());
        if is_covered {
            return Err(Ending::Declined(None));
        }

        let mut errors = self.net_errors(&[task.id]);
        errors.sort_by_key(|(id, _)| *id != task.id);
        self.embedded(
            &self.translations(task.id).embedding,
            self.subject.architecture(),
            &errors,
            &[task.id],
            budget,
        )
    }

    /// Returns the `wanted` errors of a model without variables, and others that may serve as lemmas.
    fn net_errors(&self, wanted: &[PropertyId]) -> Vec<(PropertyId, NamedError)> {
        let mut errors = Vec::new();
        for (position, goal) in self.subject.goals.iter().enumerate() {
            let id = PropertyId::new(position);
            if let Goal::Safety(violation) = goal
                && (errors.len() < MAX_LEMMAS || wanted.contains(&id))
            {
                errors.push((id, net_error(&self.subject.properties[position], violation)));
            }
        }
        errors
    }

    /// Returns the theory of a system without variables. Its obstacles are of no interest, since they are about a
    /// protocol that the user has not written.
    fn embedded(
        &self,
        storage: &'s Lazy<Embedding>,
        system: &System,
        errors: &[(PropertyId, NamedError)],
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<TheoryView<'s>, Ending> {
        let formulas = errors.iter().map(|(_, error)| &error.formula).collect_vec();
        let embedding = storage.get(|| embed(system, &formulas).ok_or(Ending::Declined(None)))?;

        let mut sources = Vec::new();
        for ((id, _), error) in errors.iter().zip_eq(&embedding.errors) {
            sources.extend(error.as_ref().map(|error| (*id, goal::Goal::Condition(error))));
        }

        let theory = TheoryView::new(self.subject, &embedding.protocol, sources, wanted, budget);
        let mut theory = theory.map_err(|_| Ending::Declined(None))?;
        theory.positions.retain(|_, position| position.is_ok());
        Ok(TheoryView { embedding: Some(embedding), ..theory })
    }

    /// Returns the theory of the model, if a method has asked for it.
    pub fn translated(&self) -> Option<&TheoryView<'s>> {
        self.theory.0.get()?.as_ref().ok()
    }

    /// Searches for a clause invariant that implies a safety property, and returns its proof obligations in SMT-LIB.
    /// The inner error means that none was found, perhaps because there is no theory.
    ///
    /// # Errors
    /// The checker rejects the proof.
    pub fn obligations(
        &self,
        id: PropertyId,
        budget: &Budget,
    ) -> Result<Result<String, Option<NoTheory>>, Bug> {
        let (view, position) =
            match self.theory(&[id], budget).and_then(|view| Ok((view, view.position(id)?))) {
                Ok(found) => found,
                Err(Ending::Declined(Some(Obstacle::NoTheory(reason)))) => return Ok(Err(Some(reason))),
                Err(_) => return Ok(Err(None)),
            };

        let found = search(&view.translation, &view.claims, Depth::Full, budget)?.outcomes;
        let Outcome::Proved(proof) = &found.outcomes[position] else { return Ok(Err(None)) };
        Ok(Ok(smt::obligations(&found.theory, &view.claims[position].property.goal, proof)))
    }
}
