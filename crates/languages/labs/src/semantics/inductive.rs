//! Checks that sets of values, one per cell, form an *inductive invariant*: they contain all initial values,
//! and no step leaves them. A formula that is true for all values in the sets is then true in every reachable
//! state.
//!
//! The input is a system, a formula and the sets, which are not trusted. The output is success or the reason
//! for rejection. The reference semantics ([`Stepper`]) executes every action on all combinations of values
//! of the cells that it reads, without joins or widening. The check treats cells as independent, and assumes
//! that an agent can be at any point of its process.

use std::rc::Rc;

use indexmap::IndexSet;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};

use super::control::{Control, Cut, Edge, TermId};
use super::domain::Domain;
use super::evaluate::{Choices, Evaluator, Halt, Value};
use super::initial::initial_values;
use super::step::{Rules, Stepper};
use super::store::Store;
use crate::syntax::ast::Operator;
use crate::syntax::model::{AgentId, AgentRef, Expr, KindId, Statement, System};

/// The maximum number of value combinations on which actions, link predicates and formulas are evaluated.
const MAX_CASES: u64 = 1 << 18;

/// The maximum number of expression nodes to evaluate, with quantifiers expanded.
const MAX_PARTS: u64 = 1 << 24;

/// The maximum number of terms per agent type.
const MAX_TERMS: usize = 10_000;

/// The maximum work for listing the steps of an agent type, in the units of [`Control::work`].
const MAX_CONTROL_WORK: u64 = 1 << 19;

/// The reason why the sets were not shown to be inductive or to imply the formula.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// The formula is not true for all values in the sets.
    Formula,
    /// This cell may have an initial value outside its set. `None` means that there may be no initial state.
    Initial(Option<usize>),
    /// This agent may assign this cell a value outside its set.
    Step(AgentId, usize),
    /// This agent may receive a value outside the set of this cell.
    Message(AgentId, usize),
    /// Some values in the sets cause a runtime error, which may or may not be reachable.
    Fault,
    /// The check exceeds its work limits.
    TooMuch,
    /// The budget is exhausted.
    Stopped(Stop),
}

/// Checks that `sets` form an inductive invariant and imply `formula`.
///
/// # Errors
/// The reason why the check failed.
pub fn implies(
    system: &System,
    rules: Rules,
    sets: Vec<Domain>,
    formula: &Expr,
    budget: &Budget,
) -> Result<(), Rejection> {
    if sets.len() != system.initial.len() {
        return Err(Rejection::Initial(None));
    }
    let classes = classes(system, &sets);
    let mut check =
        Check { system, rules, sets: sets.into(), classes, budget, left: MAX_CASES, parts: MAX_PARTS };
    check.is_true(formula, &mut Vec::new())?;
    check.begins()?;
    check.steps()?;
    check.messages()
}

struct Check<'a> {
    system: &'a System,
    rules: Rules,
    sets: Rc<[Domain]>,
    /// The equivalence class of each agent. Agents are equivalent if they have the same type and the same
    /// sets.
    classes: Vec<usize>,
    budget: &'a Budget,
    /// The number of combinations that may still be tried.
    left: u64,
    /// The number of expression nodes that may still be evaluated.
    parts: u64,
}

impl<'a> Check<'a> {
    /// Calls `case` for every combination of choices, including the values of the cells that it reads. Each
    /// call is charged `size` expression nodes.
    fn each(
        &mut self,
        size: u64,
        mut case: impl FnMut(&mut Choices) -> Result<(), Rejection>,
    ) -> Result<(), Rejection> {
        let mut pace = self.budget.pace();
        let mut choices = Choices::over(self.sets.clone());
        loop {
            self.left = self.left.checked_sub(1).ok_or(Rejection::TooMuch)?;
            self.parts = self.parts.checked_sub(size).ok_or(Rejection::TooMuch)?;
            pace().map_err(Rejection::Stopped)?;
            case(&mut choices)?;
            if !choices.advance() {
                return Ok(());
            }
        }
    }

    fn evaluator<'c>(&self, cells: &'c [Value]) -> Evaluator<'c>
    where
        'a: 'c,
    {
        Evaluator::new(self.system, cells, self.rules.width)
    }

    /// Checks that `formula` is true for all values. Conjuncts and the instances of a `forall` are checked
    /// separately.
    fn is_true(&mut self, formula: &Expr, bound: &mut Vec<AgentId>) -> Result<(), Rejection> {
        match formula {
            Expr::Binary(Operator::And, parts) => parts.iter().try_for_each(|part| self.is_true(part, bound)),
            Expr::Quantified { is_universal: true, kind, body, .. } => {
                for agent in self.system.agents_of(*kind) {
                    bound.push(agent);
                    self.is_true(body, bound)?;
                    bound.pop();
                }
                Ok(())
            }
            formula => {
                let mut evaluator = self.evaluator(&[]);
                evaluator.bound.clone_from(bound);
                self.each(self.system.size(formula), |choices| match evaluator.is_true(formula, choices) {
                    Ok(true) => Ok(()),
                    _ => Err(Rejection::Formula),
                })
            }
        }
    }

    /// Checks that an initial state exists and that the sets contain all initial values.
    fn begins(&mut self) -> Result<(), Rejection> {
        let system = self.system;
        if !system.assumptions.is_empty() {
            let all = system.initial.iter().map(|initial| initial.count());
            if all.fold(1, u64::saturating_mul) > self.left {
                return Err(Rejection::TooMuch);
            }
            // The caller reports assumptions that cannot be evaluated.
            match initial_values(system, &self.rules, usize::MAX, self.budget) {
                Ok(initial) if !initial.is_empty() => {
                    let outside = |cells: &Vec<Value>| {
                        cells.iter().zip(&*self.sets).position(|(value, set)| !set.has(*value))
                    };
                    let stray = initial.iter().find_map(outside);
                    return stray.map_or(Ok(()), |cell| Err(Rejection::Initial(Some(cell))));
                }
                _ => return Err(Rejection::Initial(None)),
            }
        }
        let mut cells = system.initial.iter().zip(&*self.sets);
        let stray = cells.position(|(initial, set)| !set.includes(&Domain::of(initial)));
        stray.map_or(Ok(()), |cell| Err(Rejection::Initial(Some(cell))))
    }

    /// Checks that every enabled action assigns only values in the sets.
    fn steps(&mut self) -> Result<(), Rejection> {
        let system = self.system;
        let mut stepper = Stepper::new(system, self.rules);
        let state = stepper.initial(vec![None; system.initial.len()]);
        for (kind, _) in system.kinds.enumerate() {
            let edges = edges(Control::new(system, self.budget), kind)?;
            let mut known = FxHashSet::default();
            for agent in system.agents_of(kind) {
                let is_known = !known.insert(self.classes[agent.index()]);
                for edge in edges.iter().filter(|edge| !is_known || depends_on_agent(system, edge)) {
                    let size = size_of(system, edge).saturating_add(Store::size(system) as u64 / 8);
                    self.each(size, |choices| match stepper.act(&state, agent, edge, choices) {
                        Ok(Some(_)) => match choices.strays().next() {
                            Some((cell, _)) => Err(Rejection::Step(agent, cell)),
                            None => Ok(()),
                        },
                        Ok(None) | Err(Halt::NoChoice) => Ok(()),
                        Err(Halt::Fault(_) | Halt::Foreign) => Err(Rejection::Fault),
                    })?;
                }
            }
        }
        Ok(())
    }

    /// Checks that every value that an agent may receive from a linked agent is in the sets.
    fn messages(&mut self) -> Result<(), Rejection> {
        let system = self.system;
        for (tuple, of) in system.tuples.enumerate() {
            let link = &system.stigmergies[of.stigmergy].link;
            let holders: Vec<AgentId> = system.holders(tuple).collect();
            let is_general = !names_agents(link);
            // Caches whether two agents may be linked, keyed by their classes.
            let mut known: FxHashMap<[usize; 2], bool> = FxHashMap::default();
            for sender in &holders {
                for receiver in holders.iter().filter(|holder| *holder != sender) {
                    let mut evaluator = self.evaluator(&[]);
                    (evaluator.first, evaluator.second) = (Some(*sender), Some(*receiver));
                    let both = [*sender, *receiver].map(|agent| self.classes[agent.index()]);
                    self.left = self.left.checked_sub(1).ok_or(Rejection::TooMuch)?;
                    let mut receives = false;
                    if is_general && let Some(known) = known.get(&both) {
                        receives = *known;
                    } else {
                        self.each(system.size(link), |choices| {
                            match evaluator.is_true(link, choices) {
                                Ok(is_linked) => receives |= is_linked,
                                Err(Halt::NoChoice) => {}
                                Err(Halt::Fault(_) | Halt::Foreign) => return Err(Rejection::Fault),
                            }
                            Ok(())
                        })?;
                    }
                    known.insert(both, receives);
                    let mut cells = system.cells_of(tuple, *sender).zip(system.cells_of(tuple, *receiver));
                    let stray = cells.find(|(from, to)| !self.sets[*to].includes(&self.sets[*from]));
                    if let (true, Some((_, cell))) = (receives, stray) {
                        return Err(Rejection::Message(*receiver, cell));
                    }
                }
            }
        }
        Ok(())
    }
}

/// Returns the equivalence class of each agent. Agents are equivalent if they have the same type and the same
/// sets.
fn classes(system: &System, sets: &[Domain]) -> Vec<usize> {
    let mut known = IndexSet::with_hasher(FxBuildHasher);
    let class = |(agent, kind): (AgentId, &KindId)| {
        let first = system.first_cells[agent];
        let of_agent = &sets[first..first + system.kinds[*kind].cells];
        known.insert_full((*kind, of_agent)).0
    };
    system.agents.enumerate().map(class).collect()
}

/// Whether `expr` may evaluate differently for two agents with the same values. Quantifiers count, because
/// they visit agents in order and may stop early.
fn names_agents(expr: &Expr) -> bool {
    matches!(
        expr,
        Expr::Id(_) | Expr::Of(AgentRef::Agent(_), ..) | Expr::Quantified { .. } | Expr::Count { .. }
    ) || expr.parts().into_iter().any(names_agents)
}

/// Whether `edge` may behave differently for two agents with the same values.
fn depends_on_agent(system: &System, edge: &Edge) -> bool {
    let in_statement = |statement: &Statement| {
        matches!(statement, Statement::Pick { .. }) || statement.expressions().into_iter().any(names_agents)
    };
    let mut actions = edge.action.iter().flat_map(|action| &system.actions[*action].statements);
    edge.guards.iter().any(|(guard, _)| names_agents(&system.guards[*guard].condition))
        || actions.any(in_statement)
}

/// Returns the number of expression nodes in the guards and the action of `edge`.
fn size_of(system: &System, edge: &Edge) -> u64 {
    let guards = edge.guards.iter().map(|(guard, _)| system.size(&system.guards[*guard].condition));
    let of_statement = |statement: &Statement| match statement {
        Statement::Assign(all) => {
            all.iter().map(|(_, value)| system.size(value)).fold(0, u64::saturating_add)
        }
        Statement::Pick { condition, .. } => {
            let condition = condition.as_ref().map_or(1, |condition| system.size(condition));
            condition.saturating_mul(system.agents.len() as u64)
        }
    };
    let action = edge.action.iter().flat_map(|action| &system.actions[*action].statements);
    guards.chain(action.map(of_statement)).fold(1, u64::saturating_add)
}

/// Returns the steps of all reachable terms of an agent type. Steps that differ only in their residual
/// process are merged.
fn edges(mut control: Control<'_>, kind: KindId) -> Result<Vec<Edge>, Rejection> {
    let mut open: Vec<TermId> = vec![control.initial(kind)];
    let mut known: FxHashSet<TermId> = open.iter().copied().collect();
    let mut all: Vec<Edge> = Vec::new();
    let mut steps = FxHashSet::default();
    while let Some(term) = open.pop() {
        let edges = control.edges(term).map_err(|cut| match cut {
            Cut::TooMany => Rejection::TooMuch,
            Cut::Stopped(stop) => Rejection::Stopped(stop),
        })?;
        for edge in edges {
            if known.insert(edge.next) {
                open.push(edge.next);
            }
            if steps.insert((edge.guards.clone(), edge.action)) {
                all.push(edge);
            }
        }
        if known.len() > MAX_TERMS || control.work() > MAX_CONTROL_WORK {
            return Err(Rejection::TooMuch);
        }
    }
    Ok(all)
}

#[cfg(test)]
mod tests;
