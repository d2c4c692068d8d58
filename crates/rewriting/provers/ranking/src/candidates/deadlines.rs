//! Finds the inequalities that a rising number has to pass, as in `now - since >= TTL` or `tries < TRIES`.
//!
//! The numbers from the rising one up to its limit are a finite set, which each increment shrinks. The limit need not be
//! stored, so these sets are read from the steps as they are written, and not from their encoding.
//!
//! For example, `now - since >= TTL` gives the set `now <= k & k - since < TTL`. An action may also be helpful on one side of a
//! deadline, if it tests that in its block. `--skip ranking/deadlines` switches these candidates off.

use std::slice;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::build::{all, compare, having, value};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Expr, ExprKind, Local, LocalId, Protocol, VariableId, is_same,
};

use super::Template;
use crate::tuning::sets::MAX_ARITY;

/// An inequality in a step, with one of its numbers that some step increments.
pub(crate) struct Deadline<'a> {
    pub(crate) inequality: &'a Expr,
    /// The read of that number.
    clock: &'a Expr,
    /// Its variable.
    pub(crate) variable: VariableId,
    /// The positions of the steps that increment it.
    pub(crate) ticks: Vec<usize>,
}

impl<'a> Deadline<'a> {
    /// Returns the deadlines of a protocol, except for the comparisons of two stored numbers, which intervals cover.
    pub(crate) fn all(protocol: &'a Protocol) -> Vec<Self> {
        let bodies = protocol.value_sorts.ideal.as_deref().unwrap_or_default();
        let mut inequalities = Vec::new();
        for body in bodies {
            body.visit(&mut |part| {
                if let ExprKind::Compare(comparison, sides) = &part.kind
                    && !matches!(comparison, Comparison::Equal | Comparison::NotEqual)
                    && !sides.iter().all(|side| stored_number(protocol, side).is_some())
                {
                    inequalities.push(part);
                }
            });
        }

        let mut deadlines = Vec::new();
        for inequality in inequalities {
            inequality.visit(&mut |clock| {
                let Some(variable) = stored_number(protocol, clock) else { return };
                let ticks =
                    bodies.iter().positions(|body| body.updates(variable, Arithmetic::Add)).collect_vec();
                if !ticks.is_empty() {
                    deadlines.push(Deadline { inequality, clock, variable, ticks });
                }
            });
        }
        deadlines
    }

    /// Returns the inequality, if it is about few components and no other name.
    pub(super) fn test(&self, protocol: &Protocol) -> Option<Template> {
        let mut names = Vec::new();
        for (id, usage) in self.inequality.free_names() {
            names.push(Local::new(id, String::new(), usage.ty.clone()));
        }

        let is_narrow = names.len() < MAX_ARITY && names.iter().all(|name| protocol.is_actor(&name.ty));
        is_narrow.then(|| Template { names, body: self.inequality.clone() })
    }

    /// Returns the sets `clock <= k & P(k)`, in which `P` is the inequality or its negation. At most one of them is finite.
    pub(super) fn sets(&self, protocol: &Protocol) -> Vec<Template> {
        let Some(Template { mut names, body: mut test }) = self.test(protocol) else { return Vec::new() };

        let mut unused = (0..).map(LocalId::new).filter(|id| !self.inequality.uses(slice::from_ref(id)));
        let id = unused.next().expect("an expression has finitely many names");
        let member = Local::new(id, String::new(), self.clock.ty.domain.clone().into());
        let is_ahead = compare(self.clock.clone(), Comparison::AtMost, value(&member));
        replace(&mut test, self.clock, &value(&member));
        names.push(member);

        let mut sets = Vec::new();
        for truth in [true, false] {
            sets.push(Template {
                names: names.clone(),
                body: all([is_ahead.clone(), having(truth, test.clone())]),
            });
        }
        sets
    }

    /// Whether the inequality has a third stored number, besides a clock and a start. The theory cannot compare those.
    pub(crate) fn has_variable_duration(&self, protocol: &Protocol) -> bool {
        let mut stored = Vec::new();
        self.inequality.visit(&mut |part| stored.extend(stored_number(protocol, part)));
        stored.iter().unique().count() > 2
    }
}

/// Returns the variable that an expression reads, if it stores natural numbers.
fn stored_number(protocol: &Protocol, expression: &Expr) -> Option<VariableId> {
    let ExprKind::Read(place) = &expression.kind else { return None };
    protocol.natural(&expression.ty).map(|_| place.variable)
}

/// Replaces each occurrence of `old` in an expression.
fn replace(expression: &mut Expr, old: &Expr, new: &Expr) {
    if is_same(expression, old, &[]) {
        expression.clone_from(new);
        return;
    }
    for operand in expression.operands_mut() {
        replace(operand, old, new);
    }
}
