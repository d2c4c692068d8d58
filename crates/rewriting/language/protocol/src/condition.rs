//! Conditions without faults, and their weakest preconditions under the steps of a protocol.
//!
//! History variables and the obligations of proof rules are built from these, so they are part of the trusted base.

mod changes;
mod faults;
mod precondition;

use std::collections::BTreeSet;

use paramcheck_base::index::Idx;
pub use precondition::{Rewriter, Time};

use self::precondition::{Binding, Bindings, bindings};
use crate::model::build::{all, exists, not, truth, value, values};
use crate::model::{
    ActionId, Body, Condition, Expr, ExprKind, Local, Protocol, Reads, Statement, VariableId,
};
use crate::temporal::Division;

/// An expression has no translation.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("a condition is too large, or mentions `deadlock` or the states of numbers")]
pub struct Inexpressible;

impl Condition {
    /// Returns the condition that `body`, whose free names are among `names`, is true and has no fault.
    ///
    /// # Errors
    /// The condition is too large, or mentions `deadlock`.
    pub fn new(protocol: &Protocol, names: &[Local], body: &Expr) -> Result<Condition, Inexpressible> {
        let mut rewriter = Rewriter::new(protocol);
        let renamed = rewriter.names(names);
        let body = rewriter.copy(body, &mut bindings(names, &values(&renamed)), Time::Now)?;
        Ok(Condition { names: renamed, body: rewriter.holds(&body)? })
    }

    /// Returns the negation.
    #[must_use]
    pub fn negated(self) -> Condition {
        Condition { body: not(self.body), ..self }
    }

    /// Whether the condition depends on one of its first `count` names.
    pub fn mentions_first(&self, count: usize) -> bool {
        self.body.contains(&|part| matches!(part.kind, ExprKind::Local(name) if name.index() < count))
    }

    /// Whether the condition has an operand that only properties may have.
    pub fn is_only_for_properties(&self) -> bool {
        self.body.contains(&|part| match part.kind.reads() {
            Reads::States | Reads::Guards => true,
            Reads::Nothing | Reads::Variable(_) => false,
        })
    }
}

/// The steps of one action, or those of all interactions of the rules.
#[derive(Clone, Debug)]
pub struct StepKind {
    /// The action; `None` for the interactions.
    pub action: Option<ActionId>,
    /// A condition on the parameters that is necessary for a step without a fault. For an action, it is
    /// also sufficient.
    pub fires: Condition,
    /// Like `fires`, for the unbounded model: it also holds if the bound cuts the step.
    uncut: Condition,
    /// The variables that the action's block assigns.
    pub assigned: BTreeSet<VariableId>,
    /// The variables that transitions on ports assign. Their new values count as unknown.
    pub assigned_by_ports: BTreeSet<VariableId>,
}

fn assigned<'a>(bodies: impl IntoIterator<Item = &'a Body>) -> BTreeSet<VariableId> {
    let mut variables = BTreeSet::new();
    for body in bodies {
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                variables.insert(place.variable);
            }
        });
    }
    variables
}

impl StepKind {
    /// Describes the steps of an action.
    ///
    /// # Errors
    /// Its guard or its block is too large.
    pub fn of_action(protocol: &Protocol, id: ActionId) -> Result<StepKind, Inexpressible> {
        let action = &protocol.actions[id];
        let completes = |Body { guard, block }: &Body| {
            let mut rewriter = Rewriter::new(protocol);
            let names = rewriter.names(&action.parameters);
            let bindings = &mut bindings(&action.parameters, &values(&names));
            let guard = rewriter.copy(guard, bindings, Time::Now)?;
            let body = all([rewriter.holds(&guard)?, rewriter.completes(block, bindings)?]);
            Ok(Condition { names, body })
        };
        Ok(StepKind {
            action: Some(id),
            fires: completes(&action.body)?,
            uncut: completes(protocol.value_sorts.uncut.get(&id).unwrap_or(&action.body))?,
            assigned: assigned([&action.body]),
            assigned_by_ports: BTreeSet::new(),
        })
    }

    /// Returns `None` if the rules have no interactions.
    pub fn of_interactions(protocol: &Protocol) -> Option<StepKind> {
        let has_steps = protocol.architecture.rules.iter().any(|rule| !rule.interactions.is_empty());
        has_steps.then(|| StepKind {
            action: None,
            fires: Condition { names: Vec::new(), body: truth(true) },
            uncut: Condition { names: Vec::new(), body: truth(true) },
            assigned: BTreeSet::new(),
            assigned_by_ports: assigned(protocol.port_transitions.iter().map(|transition| &transition.body)),
        })
    }

    /// Whether such a step may change the value of `condition`.
    pub fn affects(&self, condition: &Condition) -> bool {
        let is_assigned =
            |variable| self.assigned.contains(&variable) || self.assigned_by_ports.contains(&variable);
        condition.is_only_for_properties() || condition.body.mentions(is_assigned)
    }

    /// Returns the parameters that a `division` includes.
    pub fn dividing(&self, protocol: &Protocol, division: Division) -> impl Iterator<Item = &Local> {
        self.fires.names.iter().filter(move |name| division.includes(protocol, &name.ty))
    }

    /// Returns a sufficient condition for a step of the unbounded model whose first [dividing](StepKind::dividing)
    /// parameters are `components`. Opaque and ordered parameters get fresh values, so a guard that asks only for a new or
    /// a greater value holds. Any other parameter of a value sort may have any value within the bound.
    ///
    /// # Errors
    /// The result is too large.
    pub fn can_fire(
        &self,
        rewriter: &mut Rewriter<'_>,
        division: Division,
        components: &[Local],
    ) -> Result<Expr, Inexpressible> {
        self.uncut.holds_for_some(rewriter, division, components)
    }
}

impl Condition {
    /// Returns a sufficient condition for this one to hold for some values whose first components are `components`.
    fn holds_for_some(
        &self,
        rewriter: &mut Rewriter<'_>,
        division: Division,
        components: &[Local],
    ) -> Result<Expr, Inexpressible> {
        let mut bindings = Bindings::default();
        let mut components = components.iter();
        let mut chosen = Vec::new();
        for name in &self.names {
            if name.ty.sort().is_some() {
                bindings.insert(name.id, Binding::Fresh(name.id.index()));
            } else if division.includes(rewriter.protocol, &name.ty)
                && let Some(component) = components.next()
            {
                bindings.insert(name.id, Binding::Value(value(component)));
            } else {
                chosen.push(rewriter.rename(name, &mut bindings));
            }
        }
        let body = match rewriter.copy(&self.body, &mut bindings, Time::Now) {
            Ok(exact) => exact,
            Err(Inexpressible) => {
                let may_fail = rewriter.weakened(false, &self.body, &mut bindings, Time::Now);
                rewriter.holds(&not(may_fail))?
            }
        };
        Ok(exists(&chosen, body))
    }
}
