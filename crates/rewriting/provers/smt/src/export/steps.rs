//! Translates the initial states and the actions. The state after a step has no symbols: reading it gives a conditional
//! term over the state before.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{
    Action, Body, Expr, Initial, Place, Statement, Type, UNBOUNDED, VariableId,
};

use super::expression::{Evaluated, few_values};
use super::{Export, Exported, MAX_SIZE, Meaning, Moment, NoExport, TOO_LARGE, operand_types};
use crate::term::{Bindings, Name, Term, all, any, apply, choice, constant, equal, equal_tuples, not, truth};

/// The maximum number of assignments in a step. It bounds the depth of a term.
const MAX_WRITES: usize = 500;

/// An action, or the choice of an initial state.
pub(crate) struct Step {
    /// A constant for each parameter.
    pub(crate) arguments: Vec<Term>,
    /// The formula that the step is enabled for these arguments, and has no runtime error.
    pub(crate) fires: Term,
    /// The formula that it has a runtime error for them.
    pub(crate) fault: Term,
    /// The assignments in their order.
    pub(crate) writes: Vec<Write>,
}

/// The loops and the conditions around a statement.
#[derive(Clone)]
pub(crate) struct Path {
    pub(crate) loops: Vec<Name>,
    pub(crate) condition: Term,
}

/// An assignment. Its terms may use the names of its loops.
pub(crate) struct Write {
    pub(crate) path: Path,
    pub(crate) variable: VariableId,
    pub(crate) operands: Vec<Term>,
    pub(crate) value: Term,
}

/// The initial values of an element of a variable, for some of its owners.
struct InitialCase {
    test: Term,
    /// `None` stands for all values.
    values: Option<Vec<Term>>,
}

/// Returns the term that is the result for the first of the `cases` whose test holds. The last case needs no test.
fn by_cases(cases: &[InitialCase], mut results: Vec<Term>) -> Term {
    let last = results.pop().expect("there is a case");
    cases
        .iter()
        .zip(results)
        .rfold(last, |otherwise, (case, result)| choice(case.test.clone(), result, otherwise))
}

impl Export<'_> {
    /// Adds the initial states and all actions.
    pub(super) fn add_steps(&mut self) -> Exported<()> {
        let protocol = self.protocol;
        if !protocol.port_transitions.is_empty() {
            return Err(NoExport::Unsupported("the model has ports"));
        } else if protocol.chosen_subsets().next().is_some() {
            return Err(NoExport::Unsupported("a step chooses a set"));
        }

        let ideal = protocol.value_sorts.ideal.as_ref();
        assert_eq!(ideal.is_some(), protocol.has_value_sorts(), "the protocol is the one that was lowered");
        let conditions =
            if ideal.is_some() { &protocol.value_sorts.ideal_initial } else { &protocol.initial };
        let start = self.start(&conditions[protocol.parameters.conditions..])?;
        self.steps.insert(Moment::Start, Rc::new(start));

        let idle =
            Step { arguments: Vec::new(), fires: truth(true), fault: truth(false), writes: Vec::new() };
        self.steps.insert(Moment::State, Rc::new(idle));
        for (id, action) in protocol.actions.enumerate() {
            let step = self.action(action, protocol.ideal_body(id))?;
            self.steps.insert(Moment::Step(id), Rc::new(step));
        }
        Ok(())
    }

    /// Returns the step that assigns each variable with only one initial value, and tests the others and the `init`
    /// `conditions`.
    fn start(&mut self, conditions: &[Expr]) -> Exported<Step> {
        let protocol = self.protocol;
        let mut writes = Vec::new();
        let mut tests = Vec::new();
        for variable in protocol.variables.indices().filter(|id| !protocol.is_arithmetic(*id)) {
            let loops = operand_types(protocol, variable).iter().map(|ty| self.names.fresh(ty)).collect_vec();
            let operands = loops.iter().map(Name::term).collect_vec();
            let cases = self.initial_values(variable, &operands);

            let single = cases.iter().map(|case| case.values.iter().flatten().exactly_one().ok().cloned());
            if let Some(values) = single.collect::<Option<Vec<_>>>() {
                let value = by_cases(&cases, values);
                let path = Path { loops, condition: truth(true) };
                writes.push(Write { path, variable, operands, value });
            } else if cases.iter().any(|case| case.values.is_some()) {
                let current = self.symbol(Meaning::Variable(variable), operands);
                let is_among = |case: &InitialCase| match &case.values {
                    Some(values) => any(values.iter().map(|value| equal(current.clone(), value.clone()))),
                    None => truth(true),
                };
                tests.push(self.forall(&loops, by_cases(&cases, cases.iter().map(is_among).collect())));
            }
        }

        // A runtime error here is an error of the model, which must not exclude the state.
        for condition in conditions {
            tests.push(self.violation(condition, &writes)?);
        }
        Ok(Step { arguments: Vec::new(), fires: all(tests), fault: truth(false), writes })
    }

    /// Returns the values with which an element of a variable can start: for the owners with each of the brackets that
    /// set it, and last for all others.
    fn initial_values(&mut self, variable: VariableId, operands: &[Term]) -> Vec<InitialCase> {
        let protocol = self.protocol;
        let declared = &protocol.variables[variable];
        let listed = |initial: &Initial| match initial {
            Initial::Any => None,
            Initial::OneOf(values) => {
                Some(values.iter().map(|value| constant(*value, &declared.ty)).collect_vec())
            }
            Initial::Number(number) => Some(vec![constant(*number, &declared.ty)]),
            Initial::Owner => Some(vec![operands[0].clone()]),
            Initial::Neighbor(_) => unreachable!("the user has declared the variable"),
        };

        let mut cases = Vec::new();
        for (mark, brackets) in protocol.overrides.iter().enumerate() {
            for (_, initial) in brackets.values.iter().filter(|(id, _)| *id == variable) {
                cases.push(InitialCase {
                    test: self.is_marked(mark, operands[0].clone()),
                    values: listed(initial),
                });
            }
        }

        // If every atom has brackets, the declaration needs no value.
        let values = listed(&declared.initial);
        if cases.is_empty() || values.as_ref().is_none_or(|values| !values.is_empty()) {
            cases.push(InitialCase { test: truth(true), values });
        }
        cases
    }

    fn action(&mut self, action: &Action, ideal: &Body) -> Exported<Step> {
        let mut arguments = Vec::new();
        let mut are_typed = Vec::new();
        for parameter in &action.parameters {
            let argument = self.constant(&parameter.name, &parameter.ty);
            are_typed.push(self.is_in(&argument, &parameter.ty));
            self.locals.insert(parameter.id, argument.clone());
            arguments.push(argument);
        }
        let are_typed = all(are_typed);

        let guard = self.evaluate(&ideal.guard, &[])?;
        let mut writes = Vec::new();
        let in_block =
            self.block(&ideal.block, &Path { loops: Vec::new(), condition: truth(true) }, &mut writes)?;

        let fires =
            all([are_typed.clone(), not(guard.fault.clone()), guard.value.clone(), not(in_block.clone())]);
        let fault = all([are_typed, any([guard.fault, all([guard.value, in_block])])]);
        Ok(Step { arguments, fires, fault, writes })
    }

    /// Appends the assignments of a block to `writes`. Returns the condition under which the block has a runtime error.
    fn block(&mut self, block: &[Statement], path: &Path, writes: &mut Vec<Write>) -> Exported<Term> {
        self.charge()?;
        let mut faults = Vec::new();
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    faults.push(self.assignment(place, value.as_ref(), path, writes)?)
                }
                Statement::Fail(..) => faults.push(truth(true)),
                Statement::Let(local, value) => {
                    let Evaluated { value, fault } = self.evaluate(value, &[])?;
                    self.locals.insert(local.id, value);
                    faults.push(fault);
                }

                Statement::If(test, then, otherwise) => {
                    let Evaluated { value, fault } = self.evaluate(test, &[])?;
                    faults.push(fault);
                    for (is_taken, branch) in [(value.clone(), then), (not(value), otherwise)] {
                        let inner = Path {
                            condition: all([path.condition.clone(), is_taken.clone()]),
                            ..path.clone()
                        };
                        faults.push(all([is_taken, self.block(branch, &inner, writes)?]));
                    }
                }

                Statement::For(local, body) if let Some(values) = few_values(&local.ty) => {
                    for value in values {
                        faults.push(self.binding(local, value, |export| export.block(body, path, writes))?);
                    }
                }
                Statement::For(local, body) => {
                    let name = self.names.fresh(&local.ty);
                    let mut inner = path.clone();
                    inner.loops.push(name.clone());
                    let fault =
                        self.binding(local, name.term(), |export| export.block(body, &inner, writes))?;
                    faults.push(self.exists(&[name], fault));
                }
            }
        }

        let fault = any(faults);
        if fault.size > MAX_SIZE || writes.len() > MAX_WRITES { Err(TOO_LARGE) } else { Ok(fault) }
    }

    /// Like [`Export::block`], for one assignment.
    fn assignment(
        &mut self,
        place: &Place,
        value: Option<&Expr>,
        path: &Path,
        writes: &mut Vec<Write>,
    ) -> Exported<Term> {
        let variable = place.variable;
        let address = self.address(place, &[])?;
        let value = match value {
            // The next statement tests the bounds of a counter.
            Some(value) if self.protocol.counters.bounds.contains_key(&variable) => {
                self.checked(value, &Type::range(-UNBOUNDED, UNBOUNDED), &[])?
            }
            Some(value) => self.checked(value, &self.protocol.variables[variable].ty, &[])?,
            None => {
                let chosen = self.declare("any", Meaning::Choice(variable));
                Evaluated { value: apply(chosen, address.value.clone()), fault: truth(false) }
            }
        };

        writes.push(Write { path: path.clone(), variable, operands: address.value, value: value.value });
        Ok(any([address.fault, value.fault]))
    }

    /// Returns the value of an element after some `writes`, provided that its `operands` are in their types.
    pub(crate) fn read(
        &mut self,
        variable: VariableId,
        operands: &[Term],
        writes: &[Write],
    ) -> Exported<Term> {
        let types = operand_types(self.protocol, variable);
        let mut current = self.symbol(Meaning::Variable(variable), operands.to_vec());
        for write in writes.iter().filter(|write| write.variable == variable) {
            // If the name of a loop is an operand, only one round can assign this element. Otherwise any can.
            let mut round = Bindings::new();
            let mut open = Vec::new();
            let mut tests = Vec::new();
            for name in &write.path.loops {
                let value = match write.operands.iter().position(|operand| *operand == name.term()) {
                    Some(position) if name.ty.includes(&types[position]) => operands[position].clone(),
                    Some(position) => {
                        tests.push(self.is_in(&operands[position], &name.ty));
                        operands[position].clone()
                    }
                    None => {
                        assert!(!write.value.free_names().contains(name), "lowering has checked the loop");
                        open.push(self.names.fresh(&name.ty));
                        open[open.len() - 1].term()
                    }
                };
                round.push((name.clone(), value));
            }

            let mut in_round = |term: &Term| term.substituted(&mut round, &mut self.names);
            tests.push(in_round(&write.path.condition));
            tests.push(equal_tuples(&write.operands.iter().map(&mut in_round).collect_vec(), operands));
            let value = in_round(&write.value);

            current = choice(self.exists(&open, all(tests)), value, current);
            if current.size > MAX_SIZE {
                return Err(TOO_LARGE);
            }
        }
        Ok(current)
    }
}
