//! Liveness properties as lemmas of a ranking.
//!
//! A proved property `forall y: P ~> Q` acts like a strongly fair action that has the guard `P` and never fires. If a
//! tuple fails `Q` from some point on, then it also fails `P` from there on. So the rule for fair actions applies to the
//! sets whose members all fail `Q`.

use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::instance::signature;
use paramcheck_rewriting_protocol::model::build::{all, condition, not, value, values};
use paramcheck_rewriting_protocol::model::{ExprKind, Relation};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::live::Liveness;
use paramcheck_rewriting_unfolding::structure::Signature;

use paramcheck_rewriting_protocol::temporal::Division;

use super::{Condition, FairAction, Inexpressible, Monitor, Rewriter, Wait, waits};

/// A liveness property that a proof may assume.
#[derive(Clone, Debug)]
pub struct LivenessLemma {
    /// The name of the property.
    pub name: String,
    /// For an induction hypothesis, whether it applies left of the first subject, rather than right of it.
    pub is_left: Option<bool>,
    /// The condition that the right side of the property is false.
    is_open: Condition,
}

impl Monitor {
    /// Adds a property to the fair actions. The caller must have a proof of it, unless `is_left` is given. Then it must
    /// be the property of this monitor, and be added only once.
    ///
    /// # Errors
    /// The rule does not apply. The text is a clause that gives the reason.
    pub fn assume(
        &mut self,
        name: &str,
        goal: LiveGoal<'_>,
        is_left: Option<bool>,
    ) -> Result<(), &'static str> {
        const NO_RESPONSE: &str = "it is neither `~>` nor `always eventually`";

        if self.is_possibility {
            return Err("`possible` is not about fair runs");
        }
        if goal.is_possibility() || matches!(goal, LiveGoal::States(Liveness::Terminates)) {
            return Err(NO_RESPONSE);
        }
        let waits = waits(&self.protocol, goal);
        if is_left.is_some() && (waits.len() != 1 || self.waiters().is_empty()) {
            return Err("an induction needs a property about the components of one type");
        }

        for Wait { subjects, from, to, .. } in waits {
            let from = from.ok_or(NO_RESPONSE)?;
            if subjects.iter().any(|subject| !self.protocol.is_actor(&subject.ty)) {
                return Err("it quantifies over values other than components");
            }

            // A state in which a side has a fault satisfies neither condition.
            let [enabled, is_open] = [from, not(to)].map(|side| {
                let side = Condition::new(&self.protocol, &subjects, &side).ok();
                side.filter(|side| !side.is_only_for_properties())
                    .ok_or("it has an operand that no guard may have")
            });
            let lemma = LivenessLemma { name: name.to_owned(), is_left, is_open: is_open? };
            self.actions.push(FairAction {
                members: Vec::new(),
                division: Division::Components,
                enabled: enabled?,
                lemma: Some(lemma),
            });
        }
        Ok(())
    }

    /// Returns the relations of the rewriting tree that an instance needs in order to evaluate the conditions.
    pub fn signature(&self) -> Signature {
        let mut conditions = vec![&self.goes_on.body];
        let mut has_induction = false;
        for action in &self.actions {
            if let Some(lemma) = &action.lemma {
                conditions.extend([&action.enabled.body, &lemma.is_open.body]);
                has_induction |= lemma.is_left.is_some();
            }
        }

        // A set may compare numbers, and ranks may settle along links.
        let has_links = !self.protocol.architecture.links.is_empty();
        let needs_order = has_induction || has_links || self.protocol.has_value_sorts();
        let mut signature = signature(&self.protocol, conditions);
        signature.relations.extend(needs_order.then_some(TreeRelation::Left));
        signature
    }

    /// Returns the part of `set` to which the fairness of `action` applies. The names of the set must be the waiters,
    /// and then the components of the action.
    ///
    /// # Errors
    /// The result is too large.
    pub fn restricted(&self, action: &FairAction, set: Condition) -> Result<Condition, Inexpressible> {
        let Some(lemma) = &action.lemma else { return Ok(set) };
        let mut rewriter = Rewriter::new(&self.protocol);
        let names = rewriter.names(&set.names);
        let (waiters, tuple) = names.split_at(self.waiters().len());

        let mut conjuncts = vec![rewriter.apply(&set, &values(&names))?];
        conjuncts.push(rewriter.apply(&lemma.is_open, &values(tuple))?);

        // A violating run has a leftmost and a rightmost subject that starves.
        if let Some(is_left) = lemma.is_left {
            let pair = if is_left { [&tuple[0], &waiters[0]] } else { [&waiters[0], &tuple[0]] };
            conjuncts.push(condition(ExprKind::Related(
                Relation::Tree(TreeRelation::Left),
                pair.map(value).into(),
            )));
        }
        Ok(Condition { body: all(conjuncts), names })
    }
}
