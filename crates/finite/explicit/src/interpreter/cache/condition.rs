//! Caches a condition on states.
//!
//! An invariant reads most of a state, so a single tree would keep missing. The condition, or else its negation, is split into
//! disjuncts. Consecutive disjuncts share a tree as long as they read few bits together.

use std::collections::BTreeSet;
use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_program::expression::{Expression, Reference};

use super::{Memory, Tree, Visit};
use crate::interpreter::variables;
use crate::pack::{FieldId, Layout};

/// The maximum number of bits that the disjuncts of a group read, unless there is only one.
const MAX_GROUP_BITS: u32 = 14;

/// A condition on the slots of one interpreter, with its trees.
pub(crate) struct CachedCondition {
    /// Whether the groups are those of the negated condition.
    is_negated: bool,
    groups: Vec<Group>,
}

/// Consecutive disjuncts.
struct Group {
    disjunction: Expression,
    /// The truth of the disjunction, or `None` where it has no value.
    tree: Tree<Option<bool>>,
}

/// A subexpression of a condition, or its negation.
#[derive(Clone, Copy)]
struct Disjunct<'a> {
    expression: &'a Expression,
    is_negated: bool,
}

impl CachedCondition {
    pub(crate) fn new(condition: &Expression, layout: &Layout, memory: &Arc<Memory>) -> Self {
        let positive = Disjunct { expression: condition, is_negated: false }.split();
        let negative = Disjunct { expression: condition, is_negated: true }.split();
        let is_negated = negative.len() > positive.len();
        let disjuncts = if is_negated { negative } else { positive };

        let mut groups = Vec::new();
        for members in grouped(disjuncts, layout) {
            groups.push(Group { disjunction: Expression::Any(members.into()), tree: Tree::new(memory) });
        }
        CachedCondition { is_negated, groups }
    }

    /// Returns whether the condition holds, or `None` if it has no value.
    #[inline]
    pub(crate) fn truth(&self, visit: &mut Visit<'_>) -> Option<bool> {
        for group in &self.groups {
            let truth = match group.tree.get(visit.state) {
                Some(truth) => *truth,
                None => group.interpret(visit),
            };
            if truth? {
                return Some(!self.is_negated);
            }
        }
        Some(self.is_negated)
    }

    /// Like [`CachedCondition::truth`], for a condition that always has a value.
    #[inline]
    pub(crate) fn holds(&self, visit: &mut Visit<'_>) -> bool {
        self.truth(visit).expect("the expressions of commands always have a value")
    }
}

impl Group {
    /// Evaluates the disjunction, and caches its truth if possible.
    #[inline(never)]
    fn interpret(&self, visit: &mut Visit<'_>) -> Option<bool> {
        let Visit { system, state, .. } = *visit;
        let frame = &mut visit.unpack().frame;
        if self.tree.is_learning() {
            frame.begin_log(system);
        }

        let truth = frame.partial(system, &self.disjunction).map(|value| value != 0);
        if let Some(log) = frame.log.take() {
            self.tree.insert(&system.layout, state, &log.read, truth, 0);
        }
        truth
    }
}

impl Disjunct<'_> {
    /// Returns its own disjuncts, in the order of their evaluation.
    fn split(self) -> Vec<Self> {
        let mut disjuncts = Vec::new();
        let mut pending = vec![self];
        while let Some(next) = pending.pop() {
            match (next.expression, next.is_negated) {
                (Expression::Not(inner), is_negated) => {
                    pending.push(Disjunct { expression: inner, is_negated: !is_negated });
                }
                (Expression::Any(operands), false) | (Expression::All(operands), true) => {
                    pending.extend(operands.iter().rev().map(|expression| Disjunct { expression, ..next }));
                }
                _ => disjuncts.push(next),
            }
        }
        disjuncts
    }

    fn to_expression(self) -> Expression {
        let expression = self.expression.clone();
        if self.is_negated { Expression::Not(Box::new(expression)) } else { expression }
    }

    fn has_definition(self) -> bool {
        let mut has_definition = false;
        self.expression.atoms(&mut |atom| has_definition |= !matches!(atom, Reference::Variable(_)));
        has_definition
    }
}

/// Divides the disjuncts into groups, in their order. A definition may read any slot, so its disjunct begins a group.
fn grouped(disjuncts: Vec<Disjunct<'_>>, layout: &Layout) -> Vec<Vec<Expression>> {
    let mut groups: Vec<Vec<Expression>> = Vec::new();
    let mut group_slots = BTreeSet::new();
    for disjunct in disjuncts {
        let slots = variables(disjunct.expression);
        group_slots.extend(slots.iter().copied());
        let bits: u32 = group_slots.iter().map(|slot| layout.bits_of(FieldId::new(*slot))).sum();

        match groups.last_mut() {
            Some(group) if bits <= MAX_GROUP_BITS && !disjunct.has_definition() => {
                group.push(disjunct.to_expression());
            }
            _ => {
                groups.push(vec![disjunct.to_expression()]);
                group_slots = slots.into_iter().collect();
            }
        }
    }
    groups
}
