//! Translates the error condition of an embedded system. With a regrouped layout, it may only have counts and patterns.

use itertools::Itertools;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::{Count, ErrorFormula};
use paramcheck_rewriting_model::rule::{Pattern, Rule};
use paramcheck_text::comparison::Comparison;
use paramcheck_text::index::Idx;

use super::rules::{hosts, leader, type_of};
use super::{Builder, local};
use paramcheck_rewriting_protocol::model::build::{
    all, any, compare, condition, exists, truth, value, values,
};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, LinkId, Relation};

/// The maximum number of ways to choose the components of a count.
const MAX_CHOICES: u64 = 1_000;

/// The greatest number that a count can be compared with.
const MAX_BOUND: u64 = 8;

/// The states of one type that have the same weight in a count.
struct Class {
    ty: TypeId,
    weight: u64,
    states: Vec<StateId>,
}

impl Builder<'_> {
    pub(super) fn error(&self, error: &ErrorFormula) -> Option<Expr> {
        let each = |parts: &[ErrorFormula]| parts.iter().map(|part| self.error(part)).collect::<Option<_>>();
        Some(condition(match error {
            ErrorFormula::Not(inner) => return Some(self.error(inner)?.negated()),
            ErrorFormula::And(parts) => ExprKind::And(each(parts)?),
            ErrorFormula::Or(parts) => ExprKind::Or(each(parts)?),
            ErrorFormula::Deadlock if !self.layout.is_regrouped => ExprKind::Deadlock,
            _ if !self.layout.is_regrouped => ExprKind::Formula(error.clone()),
            ErrorFormula::Count(count) => return self.count(count),
            ErrorFormula::Pattern(group) => {
                let patterns = self
                    .system
                    .rules
                    .iter()
                    .flat_map(|rule| rule.patterns.iter().map(move |own| (rule, own)));
                let own = patterns.enumerate().filter(|(_, (_, pattern))| pattern.group == *group);
                ExprKind::Or(
                    own.map(|(link, (rule, pattern))| self.pattern(LinkId::new(link), rule, pattern))
                        .collect(),
                )
            }
            ErrorFormula::Deadlock | ErrorFormula::Structure(_) => return None,
        }))
    }

    fn pattern(&self, link: LinkId, rule: &Rule, pattern: &Pattern) -> Expr {
        let hosts = hosts(self.layout, rule, pattern.conditions.iter().map(|(variable, _)| *variable));
        let types = hosts.iter().map(|host| self.layout.homes[type_of(rule, *host)].host);
        let locals = types.enumerate().map(|(number, ty)| local(number, ty)).collect_vec();
        let tests = pattern.conditions.iter().map(|(variable, places)| {
            let position = hosts.iter().position(|host| *host == leader(self.layout, rule, *variable));
            let ty = type_of(rule, *variable);
            let states = places.iter().filter(|(own, _)| *own == ty).map(|(_, state)| *state).sorted();
            // A shared variable needs no host.
            self.test(ty, &locals[position.unwrap_or(0)], states.as_slice())
        });
        let related = condition(ExprKind::Related(Relation::Link(link), values(&locals)));
        let body = all(tests.chain([related]));
        exists(&locals, body)
    }

    fn count(&self, Count { weights, comparison, bound }: &Count) -> Option<Expr> {
        let groups = weights.iter().map(|&(ty, state, weight)| ((ty, weight), state)).into_group_map();
        let classes = groups.into_iter().sorted().map(|((ty, weight), states)| Class { ty, weight, states });
        let classes = classes.collect_vec();
        if *bound > MAX_BOUND || (classes.len() as u64).saturating_pow(*bound as u32) > MAX_CHOICES {
            return None;
        }
        let [reaches, exceeds] = [*bound, bound + 1].map(|bound| self.at_least(&classes, bound, &[]));
        Some(match comparison {
            Comparison::Less => reaches.negated(),
            Comparison::AtMost => exceeds.negated(),
            Comparison::Equal => all([reaches, exceeds.negated()]),
            Comparison::NotEqual => any([reaches.negated(), exceeds]),
            Comparison::AtLeast => reaches,
            Comparison::Greater => exceeds,
        })
    }

    /// Returns the condition that the components in `classes` have a total weight of at least `bound`, without those
    /// that are counted already. `used` has their types, in the order of the names that are bound to their hosts.
    fn at_least(&self, classes: &[Class], bound: u64, used: &[TypeId]) -> Expr {
        if bound == 0 {
            return truth(true);
        }
        let choices = classes.iter().enumerate().filter_map(|(position, Class { ty, weight, states })| {
            let home = self.layout.homes[*ty];
            if home.is_shared && used.contains(ty) {
                return None;
            }
            let own = local(used.len(), home.host);
            let others = used.iter().positions(|other| other == ty).map(|other| local(other, home.host));
            let distinct = others.map(|other| compare(value(&other), Comparison::NotEqual, value(&own)));
            let rest =
                self.at_least(&classes[position..], bound.saturating_sub(*weight), &[used, &[*ty]].concat());
            let body = all(distinct.chain([self.test(*ty, &own, states), rest]));
            Some(if home.is_shared { body } else { exists(&[own], body) })
        });
        any(choices)
    }
}
