//! Finds the `init` conditions that require distinct values of a finite type, and so limit the number of components.
//!
//! With `var id: 0..255`, the condition `forall p, q in Node: p != q => p.id != q.id` leaves no initial state for 257 nodes.
//! A SAT solver cannot show that in reasonable time. But the condition is false for a *look-alike pair*: distinct components that
//! agree on all their finite variables. So there is at most one component for each valuation of these variables.

use std::collections::BTreeMap;

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::{
    Domain, Expr, ExprKind, Local, Protocol, Quantifier, Type, VariableId,
};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_text::source::Span;

/// A limit on the number of components of one type.
pub(super) struct Limit {
    pub(super) ty: TypeId,
    pub(super) count: u64,
    /// The condition that imposes it.
    pub(super) span: Span,
}

/// Returns the limits that the initial conditions impose.
pub(super) fn limits(protocol: &Protocol) -> Vec<Limit> {
    let mut limits = Vec::new();
    for condition in protocol.initial.iter().flat_map(Expr::conjuncts) {
        let ExprKind::Quantified(Quantifier::Forall, first, body) = &condition.kind else { continue };
        let Some(ty) = first.ty.component().filter(|ty| protocol.value_sort(*ty).is_none()) else { continue };

        for inner in body.conjuncts() {
            if let ExprKind::Quantified(Quantifier::Forall, second, body) = &inner.kind
                && second.ty == first.ty
            {
                let mut pair = Pair { names: [first, second], compared: BTreeMap::new() };
                if pair.value(body) == Some(false) {
                    let count = pair.compared.into_values().fold(1, u64::saturating_mul);
                    limits.push(Limit { ty, count, span: condition.span });
                }
            }
        }
    }
    limits
}

struct Pair<'a> {
    names: [&'a Local; 2],
    /// The variables on which the two have been assumed to agree, each with its number of values.
    compared: BTreeMap<VariableId, u64>,
}

impl Pair<'_> {
    /// Returns the value of a condition for such a pair, if that determines it.
    fn value(&mut self, condition: &Expr) -> Option<bool> {
        match &condition.kind {
            ExprKind::Constant(value) => Some(*value != 0),
            ExprKind::Not(inner) => self.value(inner).map(|value| !value),
            ExprKind::And(parts) => self.junction(parts, false),
            ExprKind::Or(parts) => self.junction(parts, true),
            ExprKind::Compare(comparison, sides) if self.are_both(&sides[0], &sides[1]) => match comparison {
                Comparison::Equal => Some(false),
                Comparison::NotEqual => Some(true),
                _ => None,
            },
            ExprKind::Compare(comparison, sides) => {
                let [ExprKind::Read(left), ExprKind::Read(right)] = [&sides[0].kind, &sides[1].kind] else {
                    return None;
                };
                let operands = left.operands().zip(right.operands()).collect::<Vec<_>>();
                if left.variable != right.variable
                    || !matches!(operands[..], [(one, other)] if self.are_both(one, other))
                {
                    return None;
                }
                self.compared.insert(left.variable, value_count(&sides[0].ty)?);
                Some(comparison.holds(0, 0))
            }
            _ => None,
        }
    }

    /// Returns the value of a conjunction, which `false` decides, or of a disjunction, which `true` decides.
    fn junction(&mut self, parts: &[Expr], decisive: bool) -> Option<bool> {
        let mut result = Some(!decisive);
        for part in parts {
            match self.value(part) {
                Some(value) if value == decisive => return Some(decisive),
                Some(_) => {}
                None => result = None,
            }
        }
        result
    }

    /// Whether two expressions are the two names, in any order.
    fn are_both(&self, left: &Expr, right: &Expr) -> bool {
        let [first, second] = self.names.map(|name| name.id);
        left.is_local(first) && right.is_local(second) || left.is_local(second) && right.is_local(first)
    }
}

/// Returns the number of values of a type, if it is the same in all instances.
fn value_count(ty: &Type) -> Option<u64> {
    match &ty.domain {
        Domain::Bool => Some(2),
        Domain::Range { low, high } => Some(high.abs_diff(*low) + 1),
        Domain::Enumeration(values) => Some(values.len() as u64),
        Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => None,
    }
}
