//! Collectives for the checker: the values of all their choices, computed atom by atom.
//!
//! The participants of a choice choose independently, except that each `some` is picked once. So the values of
//! all choices are a product over disjoint parts of the instance (`docs/certificate.md`). [`tasks`] lists the
//! products that each rule needs, [`value`] does their arithmetic, [`claims`] reads what a document says of them.
//! The engine has all this too; none of its code is used here.

mod claims;
mod tasks;
mod value;

pub(super) use self::tasks::{Collectives, Variant};
use self::tasks::{Key, Task};
use self::value::Value;
pub(super) use self::value::{Scale, Summary};
use crate::data::Choices;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{Atom, PredicateId, RuleId, VariableId};

/// A component at a variable of a rule.
pub(super) struct Bound<W> {
    pub variable: VariableId,
    pub component: TypeId,
    /// What a transition between two states takes and gives; `None` if the component is not ready for it.
    pub weigh: W,
}

impl Collectives<'_> {
    /// Per task of `rule`, the factor of one atom whose subtree shows `below`; or, without an atom, of a borrowed
    /// parameter that no atom has.
    pub(super) fn factors<W: Fn(StateId, StateId) -> Option<(i64, i64)>>(
        &self,
        scale: Scale,
        (rule, atom): (RuleId, Option<usize>),
        below: &Summary,
        bound: &[Bound<W>],
    ) -> Summary {
        let atoms = &self.system.rules[rule].atoms;
        // A named component may be an argument of several atoms: it counts in the first.
        let is_first =
            |variable| atoms.iter().position(|one: &Atom| one.variables().contains(&variable)) == atom;
        let factor = |task: &Task| {
            let key = atom.and_then(|atom| task.below[atom]);
            let mut values = key.map_or_else(|| vec![Value::NOBODY], |key| below[key].clone());
            for Bound { variable, component, weigh } in bound {
                let offers = task.offers.get(variable).filter(|_| is_first(*variable));
                let Some(offers) = offers else { continue };
                let mut own = Vec::new();
                for offer in offers {
                    let moves = offer.moves.iter().filter(|(of, ..)| of == component);
                    let weights = moves.filter_map(|&(_, from, to)| weigh(from, to));
                    own.extend(weights.map(|(pre, post)| Value { picked: offer.bit, pre, post }));
                }
                let must = task.named.contains(variable)
                    || offers.iter().any(|offer| offer.binds(self.system, *component));
                own.extend((!must).then_some(Value::NOBODY));
                values = scale.times(&values, &own);
            }
            values
        };
        self.tasks[rule].iter().map(factor).collect()
    }

    /// What the head of `rule` shows, given the products over all atoms; and of which sort the collectives are that
    /// end here with a choice that is enabled, or breaks the set.
    pub(super) fn finish(
        &self,
        scale: Scale,
        rule: RuleId,
        products: &Summary,
    ) -> (Summary, Vec<Option<Choices>>) {
        let mut shown = vec![Vec::new(); self.keys[self.system.rules[rule].head].len()];
        let mut hits = Vec::new();
        for (task, values) in self.tasks[rule].iter().zip(products) {
            for value in values.iter().filter(|value| value.picked & task.due == task.due) {
                match task.result {
                    Some(key) => shown[key].push(Value { picked: value.picked ^ task.due, ..*value }),
                    None => hits.extend(scale.is_hit(value).then_some(task.of)),
                }
            }
        }
        (shown, hits)
    }

    /// The same hits of the collectives that are pending at the root.
    pub(super) fn hits_at_root(&self, scale: Scale, summary: &Summary) -> Vec<Option<Choices>> {
        let is_hit = |key: &Key, value: &Value| {
            key.is_pending()
                && key.terms.iter().all(|(term, _)| value.picked & term.bit == term.bit)
                && scale.is_hit(value)
        };
        let keys = self.keys[self.system.root].iter().zip(summary);
        keys.filter(|(key, values)| values.iter().any(|value| is_hit(key, value)))
            .map(|(key, _)| key.of)
            .collect()
    }

    /// Whether a marking of `predicate` with readiness `listed` is an error wherever one with `actual` is. A step must
    /// not be invented, nor a dropped choice; the suspect must not be hidden, nor a step if the error `wants_step`.
    pub(super) fn stands_for(
        &self,
        predicate: PredicateId,
        listed: &Summary,
        actual: &Summary,
        wants_step: bool,
    ) -> bool {
        self.keys[predicate].iter().zip(listed.iter().zip(actual)).all(|(key, (listed, actual))| {
            let invents_none = || Scale::Ready.is_within(listed, actual);
            let hides_none = || Scale::Ready.is_within(actual, listed);
            match key.of {
                None => invents_none() && (!wants_step || hides_none()),
                Some(Choices::Dropped) => invents_none(),
                Some(Choices::Suspect) => hides_none(),
            }
        })
    }
}
