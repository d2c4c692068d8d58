//! Invents the counts that a lemma may conclude, such as "a quorum has stored the entry, or is not fenced yet".
//!
//! The threshold is one of the model. The counted condition has up to three literals, which too few components of the
//! counterexample satisfy. The cheap literals are those that the step needs some component to violate.

use indexmap::IndexMap;
use itertools::Itertools;

use super::binding::Binding;
use super::candidate::Shortage;
use super::table::Components;
use super::terms::LiteralId;
use super::vocabulary::{Bound, Prices, Vocabulary};
use super::{Separator, Situation};
use crate::model::types::TypeRef;
use crate::slice::Class;
use crate::tuning::costs::{COUNT, Cost, LITERAL};
use crate::tuning::counts::{MAX_CONJUNCTS, MAX_LITERALS, MAX_SHORTAGES};

/// A literal about a counted component.
#[derive(Clone, Copy)]
pub(super) struct Counted {
    literal: LiteralId,
    cost: Cost,
    /// The components of the counterexample that satisfy it.
    satisfying: Components,
}

/// The search for the conditions of one threshold.
struct Search<'s> {
    threshold: usize,
    literals: &'s [Counted],
    /// The least count in the counterexample.
    quorum: u32,
    /// For each lookalike, its least count, and the components that satisfy each literal.
    lookalikes: Vec<(u32, Vec<Components>)>,
    bound: Cost,
    found: Vec<(Shortage, Cost)>,
    steps: usize,
}

impl Separator<'_> {
    /// Returns the cheapest shortages of the counterexample that none of its lookalikes has, and that cost at most `bound`.
    pub(super) fn shortages(
        &mut self,
        binding: &mut Binding,
        situation: Situation<'_>,
        bound: Cost,
    ) -> Vec<(Shortage, Cost)> {
        let mut found = Vec::new();
        if COUNT + LITERAL > bound
            || !situation.slice.places.iter().any(|place| self.model.fields[place.field].counted().is_some())
        {
            return found;
        }

        for threshold in 0..self.model.thresholds.len() {
            let ty = self.model.thresholds[threshold].ty;
            if !binding.counted.contains_key(&ty) {
                let literals = self.counted_literals(binding, situation, ty);
                binding.counted.insert(ty, literals);
            }
            let literals = &binding.counted[&ty];

            let (source, table) = self.table(&binding.scope);
            let quorums = table.quorums(source, threshold);
            let mut lookalikes =
                binding.lookalikes.iter().map(|row| (quorums[*row], Vec::new())).collect_vec();
            for counted in literals {
                let witnesses = table.witnesses(source, ty, counted.literal);
                lookalikes
                    .iter_mut()
                    .zip(&binding.lookalikes)
                    .for_each(|((_, own), row)| own.push(witnesses[*row]));
            }

            let quorum = self.model.quorum(&self.model.thresholds[threshold], situation.state);
            let all = (0..self.model.values(ty, situation.state).len())
                .fold(0, |all, component| all | 1 << component);
            let mut search = Search { threshold, literals, quorum, lookalikes, bound, found, steps: 0 };
            search.extend(&mut Vec::new(), all, COUNT);
            self.model.effort.count(search.steps / 8);
            found = search.found;
        }
        found.sort_by_key(|(_, cost)| *cost);
        found.truncate(MAX_SHORTAGES);
        found
    }

    /// Returns the cheapest literals about one more component of a type.
    fn counted_literals(&mut self, binding: &Binding, situation: Situation<'_>, ty: TypeRef) -> Vec<Counted> {
        let Situation { slice, state } = situation;
        let model = &self.model;
        let sort = model.types[ty].sort;
        let position = binding.names.len();
        let name = self.terms.name(position, ty);

        let mut classes: IndexMap<_, _> =
            model.values(ty, state).iter().map(|value| (Class::Equal(sort, value), value)).collect();
        let operands = slice.places.iter().flat_map(|place| &place.operands);
        let components =
            operands.filter(|operand| model.types[operand.ty].sort == sort && operand.value >= 0);
        classes.extend(components.map(|operand| (operand.class, operand.value)));

        let mut prices = Prices::default();
        for (class, value) in classes {
            let counted = Some(Bound { name, value, class });
            let mut vocabulary =
                Vocabulary::new(model, &mut self.terms, slice, state, &binding.names, counted);
            for (literal, cost) in vocabulary.all_literals() {
                prices.entry(literal).or_insert(cost);
            }
            for (literal, cost) in vocabulary.true_literals() {
                let terms = &mut *vocabulary.terms;
                if cost == terms.literal(literal).cost {
                    for tested in [literal, terms.opposite(model, literal)] {
                        prices.insert(tested, terms.literal(tested).cost);
                    }
                }
            }
        }

        let terms = &self.terms;
        prices
            .retain(|literal, _| terms.literal(*literal).level == Some(position) && !self.is_count(*literal));
        let mut values = binding.names.iter().map(|name| name.value).chain([0]).collect_vec();
        let mut literals = Vec::new();
        for (literal, cost) in prices.into_iter().sorted_by_key(|(_, cost)| *cost).take(MAX_LITERALS) {
            let mut satisfying = 0;
            for component in model.values(ty, state).iter() {
                values[position] = component;
                satisfying |= Components::from(terms.holds(model, state, &values, literal)) << component;
            }
            literals.push(Counted { literal, cost, satisfying });
        }
        literals
    }
}

impl Search<'_> {
    /// Adds literals to those at the `chosen` positions, which have this `cost` and which these components are `satisfying`.
    fn extend(&mut self, chosen: &mut Vec<usize>, satisfying: Components, cost: Cost) {
        for position in chosen.last().map_or(0, |last| last + 1)..self.literals.len() {
            let Counted { cost: own, satisfying: others, .. } = self.literals[position];
            self.steps += 2;
            if cost + own > self.bound {
                break;
            } else if satisfying & others == satisfying {
                continue;
            }

            chosen.push(position);
            self.steps += self.lookalikes.len();
            let has_quorum = |(quorum, witnesses): &(u32, Vec<Components>)| {
                chosen.iter().fold(Components::MAX, |all, position| all & witnesses[*position]).count_ones()
                    >= *quorum
            };
            if !self.lookalikes.iter().all(has_quorum) {
                // Further literals would only lower the count.
            } else if (satisfying & others).count_ones() < self.quorum {
                let conjunction = chosen.iter().map(|position| self.literals[*position].literal).collect();
                self.found.push((Shortage { threshold: self.threshold, conjunction }, cost + own));
                self.steps += 30;
            } else if chosen.len() < MAX_CONJUNCTS {
                self.extend(chosen, satisfying & others, cost + own);
            }
            chosen.pop();
        }
    }
}
