//! The cone of influence: the variables on which a guard, a fault, an `init` condition or a goal depends.
//!
//! Dropping the other variables changes neither the enabled steps nor their faults, so it preserves `deadlock` too.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use std::collections::BTreeSet;

use paramcheck_base::limits::{Budget, Stop};

use super::Variables;
use paramcheck_rewriting_protocol::model::{Expr, Protocol, Reads, Statement, VariableId};

/// A protocol that reads only some of its variables.
pub(super) struct Cone {
    /// The protocol, without the statements that neither assign a kept variable nor can have a fault.
    pub(super) protocol: Protocol,
    pub(super) kept: BTreeSet<VariableId>,
}

impl Cone {
    /// Restricts `protocol` to `variables`, for the error conditions `goals`. The `omitted` variables are not kept, even if
    /// they are read.
    pub(super) fn new(
        protocol: &Protocol,
        goals: &[&Expr],
        (variables, omitted): (Variables, &[VariableId]),
        budget: &Budget,
    ) -> Result<Cone, Stop> {
        // A reference that cannot be `none` has no value in an instance without its type, which disables `any`.
        // A value sort is never empty.
        let is_needed = |id: &VariableId| {
            let ty = &protocol.variables[*id].ty;
            variables == Variables::All
                || protocol.is_state(*id)
                || (protocol.is_actor(ty) && !ty.is_optional)
        };
        let mut kept: BTreeSet<_> = protocol.variables.indices().filter(is_needed).collect();
        kept.retain(|id| !omitted.contains(id));
        loop {
            budget.check()?;
            let mut sliced = protocol.clone();
            let count = kept.len();
            let ports = sliced.port_transitions.iter_mut().map(|transition| &mut transition.body);
            for body in sliced.actions.iter_mut().map(|action| &mut action.body).chain(ports) {
                slice(protocol, &kept, &mut body.block);
            }

            let mut keep = |part: &Expr| match part.kind.reads() {
                Reads::Variable(variable) => {
                    if !omitted.contains(&variable) {
                        kept.insert(variable);
                    }
                }
                // The cone has the states, and visits every guard.
                Reads::Nothing | Reads::States | Reads::Guards => {}
            };
            sliced.visit(&mut keep);
            goals.iter().for_each(|goal| goal.visit(&mut keep));
            if kept.len() == count {
                return Ok(Cone { protocol: sliced, kept });
            }
        }
    }
}

fn slice(protocol: &Protocol, kept: &BTreeSet<VariableId>, block: &mut Vec<Statement>) {
    block.retain_mut(|statement| {
        let has_effect = match statement {
            Statement::Assign { place, .. } => kept.contains(&place.variable),
            Statement::Let(..) | Statement::Fail(..) => true,
            Statement::If(_, then, otherwise) => {
                slice(protocol, kept, then);
                slice(protocol, kept, otherwise);
                !then.is_empty() || !otherwise.is_empty()
            }
            Statement::For(_, body) => {
                slice(protocol, kept, body);
                !body.is_empty()
            }
        };
        has_effect || can_fault(protocol, statement)
    });
}

/// Whether the types allow a fault in a statement, or in one that is nested in it.
pub(super) fn can_fault(protocol: &Protocol, statement: &Statement) -> bool {
    let mut can_fault = false;
    Statement::visit(std::slice::from_ref(statement), &mut |inner| {
        can_fault |= protocol.is_unsafe_statement(inner)
            || inner
                .expressions()
                .iter()
                .any(|expression| expression.contains(&|part| protocol.has_own_fault(part)));
    });
    can_fault
}
