//! Solves one constraint over bounded integers, by translating it to a circuit for the SAT solver.

use std::ops::RangeInclusive;

use batsat::{Callbacks, ClauseKind, Lit, Solver, SolverInterface, SolverOpts, lbool};
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::Structure;
use paramcheck_program::expression::Intervals;
use paramcheck_program::expression::{Expression, Variable};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_reference::Schedule;

use crate::Circuit;
use crate::graph::Gate;

/// The number of gates that count as one unit of work. A conflict counts as one too.
const GATES_PER_UNIT: usize = 32;

/// Charges each conflict to a budget.
struct Charge<'a> {
    budget: &'a Budget,
    status: Result<(), Stop>,
}

impl Callbacks for Charge<'_> {
    fn on_new_clause(&mut self, _: &[Lit], kind: ClauseKind) {
        if kind == ClauseKind::Learnt {
            self.status = self.status.and_then(|()| self.budget.check());
        }
    }

    fn stop(&self) -> bool {
        self.status.is_err()
    }
}

/// Returns a value in each of the nonempty `ranges` such that `constraint` holds, or `None` if there are no such values.
/// Variable `i` of the constraint has the range `i`.
///
/// # Errors
/// The budget is exhausted.
pub fn solve(
    ranges: &[RangeInclusive<i64>],
    constraint: Expression,
    budget: &Budget,
) -> Result<Option<Vec<i64>>, Stop> {
    // The constraint is the property of a program without steps.
    let mut structure = Structure::default();
    for (position, range) in ranges.iter().enumerate() {
        let (least, greatest) = range.clone().into_inner();
        let name = position.to_string();
        let initial = Intervals::of([least]);
        structure.variables.push(Variable {
            name,
            agent: None,
            field: String::new(),
            least,
            greatest,
            initial,
        });
    }
    let query = Query { name: String::new(), demand: Demand::Never(Condition::Holds(constraint)) };
    let program = Program { model: "", structure: &structure, query: &query, schedule: Schedule::Any };
    let mut circuit = Circuit::new(&program, budget)?;
    let is_in_bounds = circuit.is_in_bounds();
    budget.spend((circuit.size() / GATES_PER_UNIT) as u64)?;

    // Tseitin's encoding, with one literal for each gate.
    let mut solver = Solver::new(SolverOpts::default(), Charge { budget, status: Ok(()) });
    let gates = circuit.graph.gates.iter().map(|_| Lit::new(solver.new_var_default(), true)).collect_vec();
    for (gate, &output) in circuit.graph.gates.iter().zip(&gates) {
        let clauses = match gate {
            Gate::False => vec![vec![!output]],
            Gate::State(_) | Gate::Input(_) => Vec::new(),
            Gate::And(operands) => {
                let [first, second] = operands.map(|operand| gates[operand.gate()] ^ operand.is_negated());
                vec![vec![!output, first], vec![!output, second], vec![output, !first, !second]]
            }
        };
        for mut clause in clauses {
            solver.add_clause_reuse(&mut clause);
        }
    }
    for goal in [circuit.condition, is_in_bounds] {
        solver.add_clause_reuse(&mut vec![gates[goal.gate()] ^ goal.is_negated()]);
    }

    let outcome = solver.solve_limited(&[]);
    solver.cb_mut().status?;
    if outcome == lbool::FALSE {
        return Ok(None);
    }
    let bits = (0..circuit.bits())
        .map(|bit| solver.value_lit(gates[circuit.graph.latch(bit).gate()]) == lbool::TRUE);
    Ok(circuit.run(&bits.collect_vec(), std::iter::empty(), true).path.initial)
}
