//! Splits a step into *cases*: partial valuations that satisfy its guard and determine its effect.
//!
//! The search fixes one variable at a time and simplifies the step, so a case omits the variables that no longer
//! matter. The cases of a disjunction may overlap. The effect includes the renumbering of opaque and ordered values.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_emulation::evolution::State;
use paramcheck_emulation::expression::terms::{FALSE, choose, number, variable};
use paramcheck_emulation::expression::{Assignment, Expression, Reference, VariableId};
use paramcheck_emulation::triple::Action;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId};
use paramcheck_rewriting_protocol::model::Type;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use super::Triples;
use crate::export::emit::MAX_EXPANDED;
use crate::ground::{all, any};

/// The maximum number of subexpressions and values that one splitter visits.
const MAX_WORK: usize = 100_000_000;

/// The failure for an instance with too many cases.
const TOO_MANY: NotBuilt = NotBuilt::TooLarge("transitions for a Petri net");

/// The possible values of each variable, ascending.
pub(super) type Domains = IndexVec<VariableId, Vec<i64>>;

/// The values of a variable before and after a step. They may be equal.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Change {
    pub(super) variable: VariableId,
    pub(super) old: i64,
    pub(super) new: i64,
}

/// A partial valuation, with the step that remains under it.
pub(super) struct Case<'a> {
    fixed: BTreeMap<VariableId, i64>,
    guard: Expression,
    assignments: Vec<Assignment>,
    /// The states to cover, which all agree with `fixed`. `None` stands for all valuations.
    states: Option<Vec<&'a State>>,
}

impl<'a> Case<'a> {
    /// Creates the case that fixes no variable.
    pub(super) fn new(
        guard: Expression,
        assignments: Vec<Assignment>,
        states: Option<Vec<&'a State>>,
    ) -> Self {
        Case { fixed: BTreeMap::new(), guard, assignments, states }
    }

    fn size(&self) -> usize {
        self.fixed.len()
            + self.guard.size()
            + self.assignments.iter().map(|own| own.value.size()).sum::<usize>()
    }

    /// Fixes one more variable, unless this falsifies the guard.
    fn with(&self, id: VariableId, value: i64, states: Option<Vec<&'a State>>) -> Option<Self> {
        let known = |other| (other == id).then_some(value);
        let guard = restricted(&self.guard, &known);
        if guard == FALSE {
            return None;
        }

        let mut assignments = Vec::new();
        for assignment in &self.assignments {
            let value = restricted(&assignment.value, &known);
            if value != variable(assignment.variable) {
                assignments.push(Assignment { variable: assignment.variable, value });
            }
        }
        let mut fixed = self.fixed.clone();
        fixed.insert(id, value);
        Some(Case { fixed, guard, assignments, states })
    }

    /// Selects a variable that the step still reads. Short conjuncts come first, since they tend to admit few values.
    fn next_read(&self) -> Option<VariableId> {
        let conditions = conjuncts(&self.guard).iter().sorted_by_cached_key(|condition| condition.size());
        let values = self.assignments.iter().map(|assignment| &assignment.value);
        conditions.chain(values).find_map(|expression| variables(expression).first().copied())
    }
}

/// Splits steps of one instance, within limits that they share.
pub(super) struct Splitter<'a> {
    triples: &'a Triples,
    instance: &'a Instance<'a>,
    domains: &'a Domains,
    budget: &'a Budget,
    /// The assignments of the join triple.
    renumbering: &'a [Assignment],
    work: usize,
    cases: usize,
}

impl<'a> Splitter<'a> {
    pub(super) fn new(
        triples: &'a Triples,
        instance: &'a Instance<'a>,
        domains: &'a Domains,
        budget: &'a Budget,
    ) -> Self {
        let join = triples.structure.triples.iter().find(|triple| triple.action == Action::Join);
        let renumbering = join.map_or(&[][..], |join| &join.assignments);
        Splitter { triples, instance, domains, budget, renumbering, work: 0, cases: 0 }
    }

    /// Returns the changes of each case of a step, sorted by variable. The `initialized` variables count as assigned.
    pub(super) fn split(
        &mut self,
        whole: Case<'_>,
        initialized: &BTreeSet<VariableId>,
    ) -> Result<BTreeSet<Vec<Change>>, NotBuilt> {
        let mut found = BTreeSet::new();
        let mut open = vec![whole];
        while let Some(case) = open.pop() {
            if let Expression::Any(alternatives) = &case.guard {
                for guard in alternatives {
                    let part = Case::new(guard.clone(), case.assignments.clone(), case.states.clone());
                    let part = Case { fixed: case.fixed.clone(), ..part };
                    self.charge(part.size())?;
                    open.push(part);
                }
            } else if let Some(id) = case.next_read() {
                self.branch(&case, id, &mut open)?;
            } else if case.guard.is_true() {
                // A transition must consume the old value of each variable that it writes.
                let written = self.written(&case, initialized);
                if let Some(id) = written.iter().find(|id| !case.fixed.contains_key(id)) {
                    self.branch(&case, *id, &mut open)?;
                } else if let Some(changes) = self.changes(&case, &written) {
                    self.cases += usize::from(found.insert(changes));
                    let renumbering: usize = self.renumbering_of(&written).map(|own| own.value.size()).sum();
                    self.charge(written.len() + renumbering)?;
                }
            }
        }
        Ok(found)
    }

    fn charge(&mut self, work: usize) -> Result<(), NotBuilt> {
        self.work += work;
        if self.work > MAX_WORK || self.cases > MAX_EXPANDED {
            return Err(TOO_MANY);
        }
        Ok(self.budget.check()?)
    }

    /// Adds a case to `open` for each possible value of a variable.
    fn branch<'s>(
        &mut self,
        case: &Case<'s>,
        id: VariableId,
        open: &mut Vec<Case<'s>>,
    ) -> Result<(), NotBuilt> {
        let mut parts: BTreeMap<i64, Option<Vec<&State>>> = BTreeMap::new();
        if let Some(states) = &case.states {
            for &state in states {
                parts.entry(state.values[id.index()]).or_default().get_or_insert_default().push(state);
            }
        } else {
            parts.extend(self.domains[id].iter().map(|value| (*value, None)));
        }

        self.charge(case.size().saturating_mul(parts.len()).min(MAX_WORK + 1))?;
        open.extend(parts.into_iter().filter_map(|(value, states)| case.with(id, value, states)));
        Ok(())
    }

    /// Returns the variables that are assigned, and those that are renumbered with them.
    fn written(&self, case: &Case<'_>, initialized: &BTreeSet<VariableId>) -> BTreeSet<VariableId> {
        let mut written = initialized.clone();
        written.extend(case.assignments.iter().map(|assignment| assignment.variable));
        let types = written.iter().map(|id| self.instance.slot_type(SlotId::new(id.index())));
        let sorts: BTreeSet<_> = types.filter_map(Type::sort).collect();
        for sort in sorts {
            written.extend(self.triples.sorts[sort].variables());
        }
        written
    }

    fn renumbering_of(&self, written: &BTreeSet<VariableId>) -> impl Iterator<Item = &Assignment> {
        self.renumbering.iter().filter(|own| written.contains(&own.variable))
    }

    /// Executes a case that fixes all it reads and writes. Returns `None` if an assigned value is undefined.
    fn changes(&self, case: &Case<'_>, written: &BTreeSet<VariableId>) -> Option<Vec<Change>> {
        let mut assigned = case.fixed.clone();
        for assignment in &case.assignments {
            assigned.insert(assignment.variable, assignment.value.value(&mut |_| None)?);
        }

        let mut renumbered = assigned.clone();
        for assignment in self.renumbering_of(written) {
            let value = assignment.value.value(&mut |atom| Some(assigned[&variable_of(atom)]))?;
            renumbered.insert(assignment.variable, value);
        }
        Some(
            case.fixed
                .iter()
                .map(|(&variable, &old)| Change { variable, old, new: renumbered[&variable] })
                .collect(),
        )
    }
}

/// Replaces the variables whose values are `known`, and folds the constants.
pub(super) fn restricted(expression: &Expression, known: &impl Fn(VariableId) -> Option<i64>) -> Expression {
    let operand = |position: usize| restricted(&expression.operands()[position], known);
    match expression {
        Expression::Atom(atom) => known(variable_of(atom)).map_or_else(|| expression.clone(), number),
        Expression::Constant(_) | Expression::Nothing => expression.clone(),
        Expression::Not(_) => negation(operand(0)),
        Expression::Binary(operator, _) => Expression::binary(*operator, operand(0), operand(1)),
        Expression::If(_) => choose(operand(0), operand(1), operand(2)),
        Expression::All(operands) => all((0..operands.len()).map(operand)),
        Expression::Any(operands) => any((0..operands.len()).map(operand)),
        _ => unreachable!("grounding builds no other expressions"),
    }
}

/// Negates a condition by De Morgan's laws, which exposes its conjuncts or alternatives.
fn negation(condition: Expression) -> Expression {
    match condition {
        Expression::All(operands) => any(operands.into_iter().map(negation)),
        Expression::Any(operands) => all(operands.into_iter().map(negation)),
        other => other.negated(),
    }
}

/// Returns the operands of a conjunction, or else the condition itself.
pub(super) fn conjuncts(condition: &Expression) -> &[Expression] {
    match condition {
        Expression::All(operands) => operands,
        other => std::slice::from_ref(other),
    }
}

/// Lists the occurrences of variables from left to right.
pub(super) fn variables(expression: &Expression) -> Vec<VariableId> {
    let mut found = Vec::new();
    expression.atoms(&mut |atom| found.push(variable_of(atom)));
    found
}

fn variable_of(atom: &Reference) -> VariableId {
    let Reference::Variable(id) = atom else { unreachable!("grounding builds no other atoms") };
    *id
}
