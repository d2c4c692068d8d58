//! A sufficient condition for a step to change a component, which is the goal of `local_deadlock` for the provers.
//!
//! A step changes a place if the last assignment to it that is executed stores another value. An assignment whose effect
//! cannot be expressed is ignored. That only makes the goal harder to reach.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;

use super::precondition::{Assignment, Binding, Bindings, Frame, Rewritten, assignments, bindings, bounded};
use super::{Inexpressible, Rewriter, StepKind, Time};
use crate::local_deadlock::Watched;
use crate::model::build::{all, any, compare, equal, exists, having, is, not, read, truth, value, values};
use crate::model::{Action, Condition, Domain, Expr, Local, Protocol, Statement, VariableId};
use crate::temporal::Division;

/// The way in which the assignments of an action refer to the component.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// As the parameter at this position.
    Parameter(usize),
    /// By a reference, or in a loop.
    Indirect,
}

impl StepKind {
    /// Returns a sufficient condition for such a step of the unbounded model to change a `watched` variable of
    /// `component`. It has no fault. It is false for the interactions.
    pub fn can_change(&self, rewriter: &mut Rewriter<'_>, watched: &Watched, component: &Local) -> Expr {
        let protocol = rewriter.protocol;
        let Some(id) = self.action else { return truth(false) };
        let action = &protocol.actions[id];

        // An encoded block describes only the steps that the bounds do not cut.
        let effect = match &protocol.value_sorts.ideal {
            Some(bodies) => Effect {
                action,
                watched,
                fires: &self.uncut,
                block: &bodies[id.index()].block,
                is_ideal: true,
            },
            None => {
                Effect { action, watched, fires: &self.fires, block: &action.body.block, is_ideal: false }
            }
        };

        let candidates = action.parameters.iter().positions(|parameter| parameter.ty == component.ty);
        let mut cases = Vec::new();
        for role in candidates.map(Role::Parameter).chain([Role::Indirect]) {
            let Ok(changes) = effect.changes(protocol, role) else { continue };
            if !is(&changes.body, false) {
                cases.extend(changes.holds_for_some(
                    rewriter,
                    Division::Components,
                    std::slice::from_ref(component),
                ));
            }
        }
        any(cases)
    }
}

/// The effect of an action on the components of one type.
struct Effect<'a> {
    action: &'a Action,
    watched: &'a Watched,
    /// A sufficient condition on the parameters for a step without a fault.
    fires: &'a Condition,
    block: &'a [Statement],
    /// Whether the numbers in `block` have yet to be encoded.
    is_ideal: bool,
}

impl Effect<'_> {
    /// Returns the condition that a step changes a component that has this role. Its names are the component, and then
    /// the other parameters.
    fn changes(&self, protocol: &Protocol, role: Role) -> Result<Condition, Inexpressible> {
        let mut rewriter = Rewriter::new(protocol);
        let mut names = rewriter.names(std::slice::from_ref(&self.watched.component));
        let mut arguments = Vec::new();
        for (position, parameter) in self.action.parameters.iter().enumerate() {
            if role == Role::Parameter(position) {
                arguments.push(value(&names[0]));
            } else {
                names.extend(rewriter.names(std::slice::from_ref(parameter)));
                arguments.push(value(&names[names.len() - 1]));
            }
        }

        let leaves_state = self.action.arrow.as_ref().is_some_and(|arrow| {
            role == Role::Parameter(0) && arrow.to.is_some_and(|to| !arrow.from.contains(&to))
        });
        let mut ways = vec![truth(leaves_state)];

        // Most changes of a sequence also change its length.
        for &variable in self.watched.variables.iter().filter(|id| protocol.length_of(**id).is_none()) {
            let assignments = assignments(self.block, variable, Vec::new());
            for first in 0..assignments.len() {
                if self.role_in(protocol, &assignments[first]) == role {
                    let change = self.change(&mut rewriter, &assignments[first..], &names, &arguments);
                    ways.extend(change);
                }
            }
        }

        let body = all([rewriter.apply(self.fires, &arguments)?, any(ways)]);
        Ok(Condition { names, body: bounded(body)? })
    }

    fn role_in(&self, protocol: &Protocol, assignment: &Assignment<'_>) -> Role {
        let holder = holder_in(protocol, assignment);
        let is_holder =
            |parameter: &Local| holder.is_local(parameter.id) && parameter.ty == self.watched.component.ty;
        self.action.parameters.iter().position(is_holder).map_or(Role::Indirect, Role::Parameter)
    }

    /// Returns the condition that the first of some `assignments` to a variable changes the component `names[0]`, and
    /// that none of the others overwrites it.
    fn change(
        &self,
        rewriter: &mut Rewriter<'_>,
        assignments: &[Assignment<'_>],
        names: &[Local],
        arguments: &[Expr],
    ) -> Rewritten {
        let protocol = rewriter.protocol;
        let (own, later) = assignments.split_first().expect("there is an assignment");
        let parameters: Bindings = bindings(&self.action.parameters, arguments);
        let holder = holder_in(protocol, own);

        // The assignment is executed, in some round of each loop.
        let bound = &mut parameters.clone();
        let mut rounds = Vec::new();
        let mut conditions = Vec::new();
        for frame in &own.frames {
            match *frame {
                Frame::Let(name, definition) => {
                    let definition = rewriter.copy(definition, bound, Time::Now)?;
                    bound.insert(name.id, Binding::Value(definition));
                }
                Frame::If(test, branch) => {
                    conditions.push(having(branch, rewriter.copy(test, bound, Time::Now)?));
                }
                Frame::For(name) if holder.is_local(name.id) => {
                    bound.insert(name.id, Binding::Value(value(&names[0])));
                }
                Frame::For(name) => rounds.push(rewriter.rename(name, bound)),
            }
        }

        // Its place belongs to the component, and keeps the value.
        let variable = own.place.variable;
        let mut operands = Vec::new();
        for operand in own.place.operands() {
            let copy = rewriter.copy(operand, bound, Time::Now)?;
            if std::ptr::eq(operand, holder) {
                conditions.push(equal(copy, value(&names[0])));
                operands.push(value(&names[0]));
            } else {
                operands.push(copy);
            }
        }
        for other in later {
            conditions.push(not(rewriter.hits(other, &operands, &mut parameters.clone())?));
        }

        // That value is new.
        conditions.push(match own.value {
            Some(stored) => {
                let stored = rewriter.copy(stored, bound, Time::Now)?;
                compare(stored, Comparison::NotEqual, read(protocol, variable, operands))
            }
            None => truth(has_several_values(protocol, variable)),
        });

        let change = bounded(exists(&rounds, all(conditions)))?;
        if !self.is_ideal {
            return Ok(change);
        }

        // The copy renames the names that the encoding binds.
        let encoded = protocol.encoded(&change, names).ok_or(Inexpressible)?;
        rewriter.copy(&encoded, &mut bindings(names, &values(names)), Time::Now)
    }
}

/// Returns the operand that selects the component to which an assigned place belongs.
fn holder_in<'a>(protocol: &Protocol, assignment: &Assignment<'a>) -> &'a Expr {
    let holder = protocol.holder(assignment.place.variable).expect("the variable is watched");
    assignment.place.operands().nth(holder.operand).expect("the place has all its operands")
}

/// Whether `any` can always choose another value for a variable.
fn has_several_values(protocol: &Protocol, id: VariableId) -> bool {
    let ty = &protocol.variables[id].ty;
    match &ty.domain {
        Domain::Bool | Domain::Sort(_) => true,
        Domain::Range { low, high } => low < high && !protocol.counters.bounds.contains_key(&id),
        Domain::Enumeration(symbols) => symbols.len() > 1,
        Domain::Component(_) => protocol.is_value_sort(ty),
        Domain::Subset(_) | Domain::Empty => false,
    }
}
