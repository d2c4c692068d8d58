//! The view of a problem as a first-order theory.
//!
//! The theory of a model with the properties `mutex`, `deadlock` and `fault` has a claim for each, whichever are selected.
//! An engine for `-p deadlock` then [selects](TheoryView::select) `deadlock` as wanted, and `mutex` as a possible lemma.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_clauses as clauses;
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::model::{BUILT_IN_LEMMA, Expr, Protocol};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};

use crate::turn::Ending;
use crate::views::{Guide, Problem};
use crate::work::{THEORY, translating};

/// The name of each invariant that the samples suggest.
const GENERATED: &str = "a conjectured invariant";

/// A property, with what its certificate says about it.
#[derive(Clone)]
pub struct Claim<'a> {
    /// The property.
    pub property: clauses::Property<'a>,
    /// Its name.
    pub name: &'a str,
}

/// Safety properties of a theory.
pub struct TheoryView<'s> {
    /// The theory, and the protocol that it describes.
    pub translation: Translation<'s>,
    pub(crate) skeleton: Skeleton,
    /// The properties that have a translation, each with its id. The built-in and conjectured lemmas have none.
    claims: Vec<(Option<PropertyId>, Claim<'s>)>,
    /// The reason why each other property has none.
    declined: BTreeMap<PropertyId, Ending>,
    /// The additions to the model, if there are any.
    pub(crate) guide: Option<&'s Guide>,
}

/// The claims of a theory that one engine gets.
pub struct Selection<'s> {
    /// The claims. Those that are not wanted serve as lemmas.
    pub claims: Vec<Claim<'s>>,
    /// The position of each property among the claims, or the reason why it has none.
    positions: BTreeMap<PropertyId, Result<usize, Ending>>,
}

impl Selection<'_> {
    /// Returns the position of a property among the claims.
    pub(crate) fn position(&self, id: PropertyId) -> Result<usize, Ending> {
        self.positions.get(&id).cloned().unwrap_or(Err(Ending::Declined(None)))
    }
}

impl<'s> TheoryView<'s> {
    /// Translates the model and its safety properties.
    fn new(subject: Subject<'s>, budget: &Budget) -> Result<Self, Ending> {
        let protocol = subject.protocol;
        let mut translation = translating(budget, THEORY, |budget| Translation::new(protocol, budget))?;

        let mut claims = Vec::new();
        let mut declined = BTreeMap::new();
        for (position, goal) in subject.goals.iter().enumerate() {
            let Goal::Safety(violation) = goal else { continue };
            let id = PropertyId::new(position);
            let source = violation.goal();
            match translation.goal(source) {
                Ok(goal) => {
                    let property = clauses::Property { source, goal, is_wanted: false, is_obligation: false };
                    claims.push((Some(id), Claim { property, name: &subject.properties[id.index()].name }));
                }
                Err(reason) => {
                    declined.insert(id, reason.into());
                }
            }
        }

        translation.enter("a built-in lemma".to_owned());
        for source in
            protocol.type_lemmas.iter().chain(protocol.history_lemmas()).map(goal::SafetyGoal::Condition)
        {
            let goal = translation.goal(source)?;
            let property = clauses::Property { source, goal, is_wanted: false, is_obligation: false };
            claims.push((None, Claim { property, name: BUILT_IN_LEMMA }));
        }

        let skeleton = Skeleton::new(&translation.theory);
        Ok(TheoryView { translation, skeleton, claims, declined, guide: None })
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
        for &id in wanted {
            let Goal::Safety(violation) = &subject.goals[id.index()] else {
                unreachable!("clauses prove safety")
            };
            let source = violation.goal();
            if let Ok(goal) = translation.goal(source) {
                let property = clauses::Property { source, goal, is_wanted: true, is_obligation: true };
                claims.push((Some(id), Claim { property, name: &subject.properties[id.index()].name }));
            }
        }
        claims.extend(lemmas(&guide.protocol, &[], &mut translation).into_iter().map(|claim| (None, claim)));

        let skeleton = Skeleton::new(&translation.theory);
        Ok(TheoryView { translation, skeleton, claims, declined: BTreeMap::new(), guide: Some(guide) })
    }

    /// Returns the claims of the `wanted` properties, and all that can serve as lemmas. A further deadlock or `fault` would
    /// only distract the engine.
    pub fn select(&self, wanted: &[PropertyId]) -> Selection<'s> {
        let mut claims = Vec::new();
        let mut positions: BTreeMap<_, _> =
            self.declined.iter().map(|(id, why)| (*id, Err(why.clone()))).collect();
        for (id, claim) in &self.claims {
            let mut claim = claim.clone();
            if let Some(id) = id {
                let clauses::Property { source, goal, is_wanted, .. } = &mut claim.property;
                *is_wanted |= wanted.contains(id);
                let is_lemma = !goal.is_deadlock && matches!(source, goal::SafetyGoal::Condition(_));
                if !*is_wanted && !is_lemma {
                    continue;
                }
                positions.insert(*id, Ok(claims.len()));
            }
            claims.push(claim);
        }
        Selection { claims, positions }
    }
}

impl<'s> Problem<'s> {
    /// Returns the theory of the model, with all its safety properties.
    pub(crate) fn theory(&self, budget: &Budget) -> Result<&TheoryView<'s>, Ending> {
        self.theory.get(|| TheoryView::new(self.subject, budget))
    }

    /// Returns the theory of the model, if a method has asked for it.
    pub fn translated(&self) -> Option<&TheoryView<'s>> {
        self.theory.0.get()?.as_ref().ok()
    }
}

/// Returns the invariants that the obligations may rely on, and the `generated` ones.
pub(crate) fn lemmas<'a>(
    protocol: &'a Protocol,
    generated: &'a [Expr],
    translation: &mut Translation<'_>,
) -> Vec<Claim<'a>> {
    let mut claims = Vec::new();
    let built_in = protocol.type_lemmas.iter().chain(protocol.history_lemmas());
    let declared = protocol
        .properties
        .iter()
        .map(|invariant| (invariant.name.as_str(), &invariant.error))
        .chain(built_in.map(|error| (BUILT_IN_LEMMA, error)));
    for (name, error) in declared.chain(generated.iter().map(|error| (GENERATED, error))) {
        let source = goal::SafetyGoal::Condition(error);
        if let Some(goal) = translation.goal(source).ok().filter(|goal| !goal.is_deadlock) {
            let property = clauses::Property { source, goal, is_wanted: false, is_obligation: false };
            claims.push(Claim { property, name });
        }
    }
    claims
}
