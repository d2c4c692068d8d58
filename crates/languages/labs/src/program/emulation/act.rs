//! The actions of agents: one guarded assignment for each combination of choices in a triple.

use paramcheck_base::limits::Budget;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{FALSE, TRUE, all, and, not, or};
use paramcheck_program::expression::{Expression, VariableId};

use super::cells::Cells;
use super::value::{Evaluator, Value};
use crate::program::Unsupported;
use crate::program::code::{Choices, Code};
use crate::program::compile::{PlaceCode, StatementCode};
use crate::program::machine::Prepared;
use crate::program::unsupported::MAX_CHOICES;
use crate::syntax::number::Width;

/// The effect of a triple for one combination of choices.
pub(super) struct Branch {
    /// The condition that the branch is enabled and causes no fault.
    pub(super) alive: Expression,
    /// The condition that the branch causes a runtime error or exceeds the range of a variable.
    pub(super) fault: Expression,
    /// The assignments to cells.
    pub(super) assigned: Vec<(VariableId, Expression)>,
}

/// The branches of a triple.
pub(super) fn branches(
    triple: &Prepared,
    cells: &Cells,
    width: Width,
    definitions: &mut Definitions,
    budget: &Budget,
) -> Result<Vec<Branch>, Unsupported> {
    let mut enumeration = Choices::default();
    let mut all = Vec::new();
    loop {
        budget.check()?;
        let cells = cells.clone();
        let locals = Vec::new();
        let choices = &mut enumeration;
        let execution = Execution { cells, locals, choices, definitions, width, alive: TRUE, fault: FALSE };
        all.push(execution.run(triple)?);
        if all.len() > MAX_CHOICES {
            return Err(Unsupported::Choices);
        }
        if !enumeration.next() {
            return Ok(all);
        }
    }
}

/// The symbolic execution of a triple, for one sequence of choices.
struct Execution<'a> {
    cells: Cells,
    locals: Vec<Value>,
    choices: &'a mut Choices,
    definitions: &'a mut Definitions,
    width: Width,
    /// The condition that execution reaches this point.
    alive: Expression,
    /// The condition that execution has caused a runtime error.
    fault: Expression,
}

impl Execution<'_> {
    fn evaluator(&mut self) -> Evaluator<'_> {
        let Execution { cells, locals, choices, definitions, width, .. } = self;
        Evaluator { cells, locals, choices: Some(choices), definitions, width: *width }
    }

    /// Continues where `value` was computed without an error and `holds` is true.
    fn then(&mut self, value: &Value, holds: Expression) {
        self.fault = or(self.fault.clone(), and(self.alive.clone(), value.fault.clone()));
        self.alive = all([self.alive.clone(), not(value.fault.clone()), not(value.blocked.clone()), holds]);
    }

    fn run(mut self, triple: &Prepared) -> Result<Branch, Unsupported> {
        for (guard, is_positive) in &triple.guards {
            let value = self.evaluator().value(guard)?;
            self.then(&value, if *is_positive { value.is_true() } else { not(value.is_true()) });
        }
        if let Some(action) = &triple.action {
            self.locals = vec![Value::undefined(); action.locals];
            for statement in &action.statements {
                match statement {
                    StatementCode::Assign(assignments) => self.assign(assignments)?,
                    StatementCode::Pick { local, count, candidates } => {
                        self.pick(*local, *count, candidates)?
                    }
                }
            }
        }
        let Execution { cells, definitions, alive, fault, .. } = self;
        let (mut assigned, fits) = cells.assigned();
        let fits = definitions.shared(fits)?;
        let fault = or(fault, and(alive.clone(), not(fits.clone())));
        for (_, value) in &mut assigned {
            *value = definitions.shared(std::mem::replace(value, FALSE))?;
        }
        Ok(Branch {
            alive: definitions.shared(and(alive, fits))?,
            fault: definitions.shared(fault)?,
            assigned,
        })
    }

    /// Computes all indices and values, and then assigns them.
    fn assign(&mut self, assignments: &[(PlaceCode, Code)]) -> Result<(), Unsupported> {
        let mut computed = Vec::new();
        for (place, code) in assignments {
            let index = match place {
                PlaceCode::Element(array, indices) => self.evaluator().flat(array, indices)?,
                PlaceCode::Nowhere => return Err(Unsupported::NoVariable),
                PlaceCode::Cell(_) | PlaceCode::Local(_) => Value::constant(0),
            };
            self.then(&index, index.defined.clone());
            let value = self.evaluator().value(code)?;
            self.then(&value, value.defined.clone());
            // Wherever execution continues, the value is a number.
            computed.push((place, index, Value::of(value.number, value.low, value.high)));
        }
        for (place, index, value) in computed {
            match place {
                PlaceCode::Cell(cell) => self.cells.write(*cell, value),
                PlaceCode::Local(local) => self.locals[*local] = value,
                PlaceCode::Element(array, _) => self.cells.write_element(array, &index, &value),
                PlaceCode::Nowhere => unreachable!("it was rejected above"),
            }
        }
        Ok(())
    }

    /// Chooses `count` different candidates for the locals from `first` on.
    fn pick(
        &mut self,
        first: usize,
        count: usize,
        candidates: &[(i64, Option<Code>)],
    ) -> Result<(), Unsupported> {
        let mut fits = Vec::new();
        for (candidate, condition) in candidates {
            let value =
                condition.as_ref().map_or(Ok(Value::constant(1)), |code| self.evaluator().value(code))?;
            self.then(&value, TRUE);
            fits.push((*candidate, value.is_true()));
        }
        if fits.len() < count {
            self.alive = FALSE;
            return Ok(());
        }
        if (0..count).map(|taken| fits.len() - taken).fold(1, usize::saturating_mul) > MAX_CHOICES {
            return Err(Unsupported::Choices);
        }
        for local in &mut self.locals[first..first + count] {
            let (candidate, holds) = fits.remove(self.choices.choose(fits.len() as u64) as usize);
            self.alive = and(self.alive.clone(), holds);
            *local = Value::constant(candidate);
        }
        Ok(())
    }
}

/// Evaluates code that refers only to the store and makes no choices.
pub(super) fn of_store(
    code: &Code,
    cells: &Cells,
    width: Width,
    definitions: &mut Definitions,
) -> Result<Value, Unsupported> {
    Evaluator { cells, locals: &[], choices: None, definitions, width }.value(code)
}
