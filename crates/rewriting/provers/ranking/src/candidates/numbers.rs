//! Proposes sets of natural numbers, and tests of them. A number that makes progress either falls, or rises to a limit.
//!
//! For a number or a length `a`, the candidates are the sets `k < a` and `a <= k & k <= b`, and the comparisons with small
//! constants. The limit `b` is first a variable of a subject or one that no step assigns, and later any other number. The members of
//! a stored set up to `b` are a candidate too. An action may be helpful while `a <= b`.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_certificate::data::ranking::Set;
use paramcheck_rewriting_protocol::model::build::{compare, constant, value};
use paramcheck_rewriting_protocol::model::{Local, Type};
use paramcheck_rewriting_protocol::print::expression::name;

use super::{Candidates, Template, add_name};
use crate::tuning::numbers::MAX_CONSTANT;
use crate::tuning::sets::MAX_SETS;

/// The kind of number at which an interval ends.
#[derive(Clone, Copy)]
pub(super) enum Limit {
    /// No step assigns it, or it belongs to a waiter, as a ticket does.
    Fixed,
    /// Any other number. It may stop changing late in a wait, as the length of a closed log does.
    Changing,
}

impl Candidates<'_> {
    /// Returns the comparisons of each number with the constants up to those of the model, as for a range.
    pub(super) fn threshold_tests(&self) -> Vec<Template> {
        let types = &self.monitor.protocol.architecture.bounded;
        let mut tests = Vec::new();
        for Template { names, body } in &self.numbers {
            let bounded = types.iter().find(|value_sort| Some(value_sort.ty) == body.ty.component());
            let greatest =
                bounded.map_or(0, |value_sort| value_sort.greatest_constant.min(MAX_CONSTANT)) as i64;
            if greatest == 0 {
                continue;
            }

            for threshold in 0..=greatest {
                let threshold = constant(threshold, &Type::range(0, greatest));
                tests.push(Template {
                    names: names.clone(),
                    body: compare(body.clone(), Comparison::Greater, threshold),
                });
            }
        }
        tests
    }

    /// Returns the set `k < a` for each number `a`.
    pub(super) fn countdowns(&self) -> Vec<Set> {
        let mut sets = Vec::new();
        for number in &self.numbers {
            for (mut tuple, text) in self.owned(number) {
                let member = self.add_member(&mut tuple, number);
                sets.push(self.set(&tuple, format!("{member} < {text}")));
            }
        }
        sets
    }

    /// Returns the set `a <= k & k <= b` for each number `a` and each limit `b`.
    pub(super) fn intervals(&self, kind: Limit) -> Vec<Set> {
        let mut sets = Vec::new();
        for number in self.numbers.iter().filter(|number| self.is_assigned(number)) {
            for (mut tuple, low) in self.owned(number) {
                let limits = self.limits(number, &tuple, kind);
                let member = self.add_member(&mut tuple, number);
                for high in limits.iter().filter(|high| **high != low) {
                    sets.push(self.set(&tuple, format!("{low} <= {member} & {member} <= {high}")));
                }
            }
        }
        sets.truncate(MAX_SETS);
        sets
    }

    /// Returns the numbers from each clock up to its deadline.
    pub(super) fn deadlines(&self) -> Vec<Set> {
        let protocol = &self.monitor.protocol;
        let mut sets = Vec::new();
        for template in self.deadlines.iter().flat_map(|deadline| deadline.sets(protocol)) {
            for (tuple, condition) in self.owned(&template) {
                sets.push(self.set(&tuple, condition));
            }
        }
        sets.into_iter().unique().take(MAX_SETS).collect()
    }

    /// Returns the members of each stored set of numbers up to each fixed limit.
    pub(super) fn prefixes(&self) -> Vec<Set> {
        let protocol = &self.monitor.protocol;
        let mut sets = Vec::new();
        for test in &self.values {
            let Some(last) = test.names.last().filter(|last| protocol.natural(&last.ty).is_some()) else {
                continue;
            };
            let number = Template { names: Vec::new(), body: value(last) };
            for (tuple, is_member) in self.owned(test) {
                let member = name(protocol, self.monitor.waiters().len() + tuple.len() - 1);
                for high in self.limits(&number, &tuple, Limit::Fixed) {
                    sets.push(self.set(&tuple, format!("{is_member} & {member} <= {high}")));
                }
            }
        }
        sets.truncate(MAX_SETS);
        sets
    }

    /// Returns the test `a <= b` for each number `a` and each fixed limit `b`. Their owners are waiters, or are in `tuple`.
    pub(super) fn limit_tests(&self, tuple: &[Local]) -> Vec<String> {
        let mut tests = Vec::new();
        for number in self.numbers.iter().filter(|number| self.is_assigned(number)) {
            let limits = self.limits(number, tuple, Limit::Fixed);
            for low in self.placings(number, tuple) {
                for high in limits.iter().filter(|high| **high != low) {
                    tests.push(format!("{low} <= {high}"));
                }
            }
        }
        tests.truncate(MAX_SETS);
        tests
    }

    /// Writes the limits that have the type of `number`. Their owners are waiters, or are in `tuple`.
    fn limits(&self, number: &Template, tuple: &[Local], kind: Limit) -> Vec<String> {
        let mut texts = Vec::new();
        let limits = self.numbers.iter().filter(|limit| limit.body.ty == number.body.ty);
        for limit in limits.sorted_by_key(|limit| self.is_assigned(limit)) {
            let of_waiters = if limit.names.is_empty() { Vec::new() } else { self.placings(limit, &[]) };
            for text in self.placings(limit, tuple) {
                let is_fixed = !self.is_assigned(limit) || of_waiters.contains(&text);
                if is_fixed == matches!(kind, Limit::Fixed) {
                    texts.push(text);
                }
            }
        }
        texts
    }

    /// Writes a number for all [roles](Candidates::roles) of its owners. Each text follows those that are not waiters.
    fn owned(&self, number: &Template) -> Vec<(Vec<Local>, String)> {
        let mut texts = Vec::new();
        for (tuple, numbers) in self.roles(&number.names) {
            let text = self.text(number, numbers, self.monitor.waiters().len() + tuple.len());
            texts.extend(text.map(|text| (tuple, text)));
        }
        texts
    }

    /// Extends `tuple` by a name that has the type of `number`, and returns that name.
    fn add_member(&self, tuple: &mut Vec<Local>, number: &Template) -> String {
        let member = name(&self.monitor.protocol, self.monitor.waiters().len() + tuple.len());
        add_name(tuple, number.body.ty.clone());
        member
    }

    fn is_assigned(&self, number: &Template) -> bool {
        self.monitor.steps.iter().any(|step| number.body.mentions(|id| step.assigned.contains(&id)))
    }
}
