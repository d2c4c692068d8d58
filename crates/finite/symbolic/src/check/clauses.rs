//! Checks an invariant in clauses, with a new solver that has the whole machine.

use batsat::{BasicSolver, Lit, SolverInterface, lbool};
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};

use super::{Rejection, require};
use crate::Sequential;
use crate::graph::{Gate, Literal};
use crate::ic3::Cube;

pub(super) fn check(machine: &Sequential, cubes: &[Cube], budget: &Budget) -> Result<(), Rejection> {
    require(
        cubes.iter().flatten().all(|(latch, _)| *latch < machine.next.len()),
        "a clause has an unknown latch",
    )?;
    require(cubes.iter().all(|cube| cube.iter().any(|(_, value)| *value)), "a clause is false at first")?;

    let mut solver = BasicSolver::default();
    let solver_budget = budget.clone();
    solver.cb_mut().set_stop(move || solver_budget.check().is_err());
    let variables = machine.graph.gates.iter().map(|_| solver.new_var_default()).collect_vec();
    let lit = |literal: Literal| Lit::new(variables[literal.gate()], !literal.is_negated());
    let mut add = |mut clause: Vec<Lit>| {
        solver.add_clause_reuse(&mut clause);
    };

    // The Tseitin encoding of the gates, followed by the clauses as assumptions about the current state.
    add(vec![lit(Literal::TRUE)]);
    for (gate, variable) in machine.graph.gates.iter().zip(&variables) {
        if let Gate::And(operands) = gate {
            let output = Lit::new(*variable, true);
            let [first, second] = operands.map(lit);
            [vec![output, !first, !second], vec![!output, first], vec![!output, second]]
                .into_iter()
                .for_each(&mut add);
        }
    }
    for cube in cubes {
        add(cube.iter().map(|&(latch, value)| lit(machine.graph.latch(latch)) ^ value).collect());
    }

    let mut refute = |assumptions: &[Lit], problem| match solver.solve_limited(assumptions) {
        result if result == lbool::UNDEF => Err(budget.check().err().unwrap_or(Stop::Work).into()),
        result => require(result == lbool::FALSE, problem),
    };
    refute(&[lit(machine.bad)], "the clauses admit an error")?;
    cubes.iter().try_for_each(|cube| {
        let entering = cube.iter().map(|&(latch, value)| lit(machine.next[latch]) ^ !value);
        refute(&entering.collect_vec(), "a step violates a clause")
    })
}
