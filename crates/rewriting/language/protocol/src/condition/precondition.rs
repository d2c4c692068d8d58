//! Substitution and weakest preconditions (Dijkstra, 1975): conditions on the state after a step, as expressions about
//! the state before it.

use std::slice;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::live::Places;
use rustc_hash::FxHashMap;

use super::{Inexpressible, StepKind};
use crate::model::build::{
    all, any, choice, compare, constant, decided, equal, exists, fits, forall, having, is, junction, not,
    read, truth, value,
};
use crate::model::{
    Condition, Domain, Expr, ExprKind, Local, LocalId, Place, Protocol, Quantifier, Statement, VariableId,
};

/// The maximum number of nodes of a rewritten expression.
const MAX_SIZE: usize = 4_000;

/// Its maximum depth, which bounds the recursion of all clients.
const MAX_DEPTH: usize = 100;

pub(super) type Rewritten = Result<Expr, Inexpressible>;

/// The state that a condition is about.
#[derive(Clone, Copy)]
pub enum Time<'a> {
    /// The current state.
    Now,
    /// The state after a step with these arguments, which must [fire](StepKind::fires).
    After(&'a StepKind, &'a [Expr]),
}

/// The meaning of a local name.
#[derive(Clone)]
pub(super) enum Binding {
    Value(Expr),
    /// An opaque or ordered value that is greater than all values of the state, and than those with smaller numbers.
    Fresh(usize),
}

pub(super) type Bindings = FxHashMap<LocalId, Binding>;

pub(super) fn bindings(names: &[Local], values: &[Expr]) -> Bindings {
    names.iter().zip_eq(values).map(|(name, value)| (name.id, Binding::Value(value.clone()))).collect()
}

/// Returns `expression`, unless it exceeds the limits.
pub(super) fn bounded(expression: Expr) -> Rewritten {
    let mut open = vec![(&expression, 0)];
    let mut size = 0;
    while let Some((part, depth)) = open.pop() {
        size += 1;
        if size > MAX_SIZE || depth > MAX_DEPTH {
            return Err(Inexpressible);
        }
        open.extend(part.operands().into_iter().map(|operand| (operand, depth + 1)));
    }
    Ok(expression)
}

/// A statement that affects the statements after it or inside it.
#[derive(Clone, Copy)]
pub(super) enum Frame<'a> {
    Let(&'a Local, &'a Expr),
    If(&'a Expr, bool),
    For(&'a Local),
}

/// An assignment, with the statements that lead to it.
pub(super) struct Assignment<'a> {
    pub(super) frames: Vec<Frame<'a>>,
    pub(super) place: &'a Place,
    pub(super) value: Option<&'a Expr>,
}

/// Lists the assignments to `variable` in `block`, which is inside `frames`, in source order.
pub(super) fn assignments<'a>(
    block: &'a [Statement],
    variable: VariableId,
    mut frames: Vec<Frame<'a>>,
) -> Vec<Assignment<'a>> {
    let mut found = Vec::new();
    for statement in block {
        let inside = |frame, block| assignments(block, variable, [&frames[..], &[frame]].concat());
        match statement {
            Statement::Assign { place, value } if place.variable == variable => {
                found.push(Assignment { frames: frames.clone(), place, value: value.as_ref() });
            }
            Statement::Assign { .. } | Statement::Fail(..) => {}
            Statement::Let(name, bound) => frames.push(Frame::Let(name, bound)),
            Statement::If(test, then, otherwise) => {
                found.extend(inside(Frame::If(test, true), then));
                found.extend(inside(Frame::If(test, false), otherwise));
            }
            Statement::For(name, body) => found.extend(inside(Frame::For(name), body)),
        }
    }
    found
}

/// Builds one expression from parts of a protocol. It renames every binder, so no name is captured.
pub struct Rewriter<'a> {
    pub(super) protocol: &'a Protocol,
    /// The id of the next name.
    next: usize,
}

impl<'a> Rewriter<'a> {
    /// Creates a rewriter whose names are numbered from 0.
    pub fn new(protocol: &'a Protocol) -> Self {
        Rewriter { protocol, next: 0 }
    }

    /// Creates a rewriter whose names differ from those that are `taken`.
    pub fn avoiding(protocol: &'a Protocol, taken: &[Local]) -> Self {
        Rewriter { protocol, next: taken.iter().map(|name| name.id.index() + 1).fold(0, usize::max) }
    }

    fn name(&mut self, like: &Local) -> Local {
        self.next += 1;
        Local { id: LocalId::new(self.next - 1), ..like.clone() }
    }

    /// Returns new names with the types of the given ones.
    pub fn names(&mut self, like: &[Local]) -> Vec<Local> {
        like.iter().map(|name| self.name(name)).collect()
    }

    pub(super) fn rename(&mut self, binder: &Local, bindings: &mut Bindings) -> Local {
        let name = self.name(binder);
        bindings.insert(binder.id, Binding::Value(value(&name)));
        name
    }

    /// Applies a condition to arguments, exactly.
    ///
    /// # Errors
    /// The result is too large.
    pub fn apply(&mut self, condition: &Condition, arguments: &[Expr]) -> Result<Expr, Inexpressible> {
        self.at(condition, arguments, Time::Now)
    }

    /// Like [`Rewriter::apply`], for the state at `time`.
    ///
    /// # Errors
    /// The result is too large, or depends on a value that `any` or a port assigns.
    pub fn at(
        &mut self,
        condition: &Condition,
        arguments: &[Expr],
        time: Time<'_>,
    ) -> Result<Expr, Inexpressible> {
        self.copy(&condition.body, &mut bindings(&condition.names, arguments), time)
    }

    /// Returns a necessary condition for `condition` to have the value `wanted` at `time`: in that case, the result is
    /// true or has a fault.
    pub fn may_be(
        &mut self,
        wanted: bool,
        condition: &Condition,
        arguments: &[Expr],
        time: Time<'_>,
    ) -> Expr {
        self.weakened(wanted, &condition.body, &mut bindings(&condition.names, arguments), time)
    }

    /// Moves negations inward, and replaces each literal that cannot be expressed by `true`.
    pub(super) fn weakened(
        &mut self,
        wanted: bool,
        condition: &Expr,
        bindings: &mut Bindings,
        time: Time<'_>,
    ) -> Expr {
        match &condition.kind {
            ExprKind::Not(inner) => self.weakened(!wanted, inner, bindings, time),
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let is_all = matches!(condition.kind, ExprKind::And(_)) == wanted;
                junction(
                    is_all,
                    operands.iter().map(|operand| self.weakened(wanted, operand, bindings, time)),
                )
            }
            ExprKind::Quantified(quantifier, binder, body) => {
                let name = [self.rename(binder, bindings)];
                let body = self.weakened(wanted, body, bindings, time);
                if (*quantifier == Quantifier::Forall) == wanted {
                    forall(&name, body)
                } else {
                    exists(&name, body)
                }
            }

            // No negation remains above a literal, so `true` in its place weakens the result.
            _ => match self.copy(condition, bindings, time) {
                Ok(literal) => having(wanted, literal),
                Err(Inexpressible) => truth(true),
            },
        }
    }

    /// Returns the value of `expression` at `time`. For the current state, the result has the same faults.
    pub(super) fn copy(&mut self, expression: &Expr, bindings: &mut Bindings, time: Time<'_>) -> Rewritten {
        if let Some(quantified) = self.without_count(expression) {
            // Its names are not those of `bindings`.
            return self.copy(&quantified, &mut Bindings::default(), time);
        }

        let mut copy = |operand| self.copy(operand, bindings, time);
        let kind = match &expression.kind {
            ExprKind::Constant(_) | ExprKind::Size(_) => expression.kind.clone(),
            ExprKind::Count(_) | ExprKind::Formula(_) if matches!(time, Time::Now) => expression.kind.clone(),
            ExprKind::Count(_) | ExprKind::Formula(_) | ExprKind::Deadlock => return Err(Inexpressible),

            ExprKind::Local(name) => {
                return match &bindings[name] {
                    Binding::Value(bound) => Ok(bound.clone()),
                    Binding::Fresh(_) => Err(Inexpressible),
                };
            }
            ExprKind::Read(place) => {
                let operands = place.operands().map(copy).try_collect()?;
                return self.read(place.variable, operands, time);
            }
            ExprKind::Compare(comparison, sides) => {
                return self.comparison(*comparison, sides, bindings, time);
            }

            ExprKind::Not(inner) => return bounded(not(copy(inner)?)),
            ExprKind::Present(flag) => ExprKind::Present(Box::new(copy(flag)?)),
            ExprKind::And(operands) => ExprKind::And(operands.iter().map(copy).try_collect()?),
            ExprKind::Or(operands) => ExprKind::Or(operands.iter().map(copy).try_collect()?),
            ExprKind::Related(relation, operands) => {
                ExprKind::Related(*relation, operands.iter().map(copy).try_collect()?)
            }
            ExprKind::Arithmetic(operator, sides) => {
                ExprKind::Arithmetic(*operator, Box::new([copy(&sides[0])?, copy(&sides[1])?]))
            }
            ExprKind::Value(number) => ExprKind::Value(Box::new(copy(number)?)),
            ExprKind::Numbered(integer) => ExprKind::Numbered(Box::new(copy(integer)?)),
            ExprKind::Member(both) => ExprKind::Member(Box::new([copy(&both[0])?, copy(&both[1])?])),
            ExprKind::If(parts) => {
                ExprKind::If(Box::new([copy(&parts[0])?, copy(&parts[1])?, copy(&parts[2])?]))
            }

            ExprKind::Quantified(quantifier, binder, body) => {
                let name = self.rename(binder, bindings);
                ExprKind::Quantified(*quantifier, name, Box::new(self.copy(body, bindings, time)?))
            }
            ExprKind::Sum(binder, body) => {
                let name = self.rename(binder, bindings);
                ExprKind::Sum(name, Box::new(self.copy(body, bindings, time)?))
            }
        };
        bounded(Expr::new(kind, expression.ty.clone(), expression.span))
    }

    fn comparison(
        &mut self,
        comparison: Comparison,
        sides: &[Expr; 2],
        bindings: &mut Bindings,
        time: Time<'_>,
    ) -> Rewritten {
        let mut side = |operand: &Expr| match operand.kind {
            ExprKind::Local(name) => Ok(bindings[&name].clone()),
            _ => self.copy(operand, bindings, time).map(Binding::Value),
        };
        bounded(match (side(&sides[0])?, side(&sides[1])?) {
            (Binding::Value(left), Binding::Value(right)) => compare(left, comparison, right),
            (Binding::Fresh(left), Binding::Fresh(right)) => decided(left, comparison, right),
            (Binding::Fresh(_), Binding::Value(_)) => decided(1, comparison, 0),
            (Binding::Value(_), Binding::Fresh(_)) => decided(0, comparison, 1),
        })
    }

    /// Returns the value of a variable at `time`.
    fn read(&mut self, variable: VariableId, operands: Vec<Expr>, time: Time<'_>) -> Rewritten {
        let protocol = self.protocol;
        let mut result = bounded(read(protocol, variable, operands.clone()))?;
        let Time::After(step, arguments) = time else { return Ok(result) };
        if step.assigned_by_ports.contains(&variable) {
            return Err(Inexpressible);
        }
        let Some(action) = step.action.map(|id| &protocol.actions[id]) else { return Ok(result) };
        // The last assignment takes effect, so it becomes the outermost case.
        for assignment in assignments(&action.body.block, variable, Vec::new()) {
            let bindings = &mut bindings(&action.parameters, arguments);
            let is_hit = self.hits(&assignment, &operands, bindings)?;
            if !is(&is_hit, false) {
                let assigned = self.copy(assignment.value.ok_or(Inexpressible)?, bindings, Time::Now)?;
                result = bounded(choice(is_hit, assigned, result, &protocol.variables[variable].ty))?;
            }
        }
        Ok(result)
    }

    /// Returns the condition that an assignment is executed for the place with these operands. Binds the names of its
    /// frames.
    pub(super) fn hits(
        &mut self,
        assignment: &Assignment<'_>,
        operands: &[Expr],
        bindings: &mut Bindings,
    ) -> Rewritten {
        let mut conditions = Vec::new();
        for frame in &assignment.frames {
            match *frame {
                Frame::Let(name, bound) => {
                    let bound = self.copy(bound, bindings, Time::Now)?;
                    bindings.insert(name.id, Binding::Value(bound));
                }
                Frame::If(test, branch) => {
                    conditions.push(having(branch, self.copy(test, bindings, Time::Now)?))
                }
                Frame::For(name) => {
                    // Only the round for one of its operands can assign a place.
                    let position = assignment.place.operands().position(|operand| operand.is_local(name.id));
                    let round = &operands[position.ok_or(Inexpressible)?];
                    conditions.push(fits(round, &name.ty));
                    bindings.insert(name.id, Binding::Value(round.clone()));
                }
            }
        }
        for (assigned, operand) in assignment.place.operands().zip_eq(operands) {
            conditions.push(equal(self.copy(assigned, bindings, Time::Now)?, operand.clone()));
        }
        Ok(all(conditions))
    }

    /// If `expression` only tests whether some component is in certain states, says so with quantifiers.
    fn without_count(&mut self, expression: &Expr) -> Option<Expr> {
        use Comparison::{AtLeast, AtMost, Equal, Greater, Less, NotEqual};
        let (places, comparison, bound) = match &expression.kind {
            ExprKind::Formula(ErrorFormula::Count(count)) => {
                let counted = count.weights.iter().filter(|(.., weight)| *weight > 0);
                (counted.map(|&(ty, state, _)| (ty, state)).collect(), count.comparison, count.bound)
            }
            ExprKind::Compare(comparison, sides) => match (&sides[0].kind, &sides[1].kind) {
                (ExprKind::Count(places), ExprKind::Constant(bound)) => {
                    (places.clone(), *comparison, u64::try_from(*bound).ok()?)
                }
                _ => return None,
            },
            _ => return None,
        };
        match (comparison, bound) {
            (Greater | NotEqual, 0) | (AtLeast, 1) => Some(self.some_in(&places)),
            (Equal | AtMost, 0) | (Less, 1) => Some(not(self.some_in(&places))),
            _ => None,
        }
    }

    /// Returns one new name for each type that has a state among `places`.
    pub fn owners(&mut self, places: &Places) -> Vec<Local> {
        let owner = |ty| Local::new(LocalId::new(0), "x".to_owned(), Domain::Component(ty).into());
        places.iter().map(|(ty, _)| *ty).unique().map(|ty| self.name(&owner(ty))).collect()
    }

    /// Returns the condition that some component is in one of these states.
    pub fn some_in(&mut self, places: &Places) -> Expr {
        any(self.owners(places).iter().map(|name| exists(slice::from_ref(name), self.is_in(name, places))))
    }

    /// Returns the condition that `component` is in one of these states.
    pub fn is_in(&self, component: &Local, places: &Places) -> Expr {
        let places = places.iter().filter(|(ty, _)| component.ty.component() == Some(*ty));
        any(places.map(|&(ty, state)| {
            // A type that declares no states has only one.
            let Some(states) = &self.protocol.states[ty] else { return truth(true) };
            let current = read(self.protocol, states.variable, vec![value(component)]);
            let wanted = constant(states.values[state], &current.ty);
            equal(current, wanted)
        }))
    }
}
