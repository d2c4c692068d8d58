//! Decides that propositional clauses are unsatisfiable, without trusting the solver.
//!
//! Each clause that the solver learns, and finally the empty one, must follow from the earlier ones by unit propagation
//! (Goldberg and Novikov, DATE 2003).

use batsat::{Callbacks, ClauseKind, Lit, Solver, SolverInterface, SolverOpts};
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};

/// The maximum number of clauses of a problem.
const MAX_CLAUSES: usize = 2_000_000;
/// The maximum number of learned clauses.
const MAX_LEARNED: usize = 100_000;

/// Records the learned clauses.
struct Log<'a> {
    learned: Vec<Vec<Lit>>,
    budget: &'a Budget,
    status: Result<(), Stop>,
}

impl Callbacks for Log<'_> {
    fn on_new_clause(&mut self, clause: &[Lit], _: ClauseKind) {
        self.learned.push(clause.to_vec());
        self.status = if self.learned.len() < MAX_LEARNED { self.budget.check() } else { Err(Stop::Work) };
    }

    fn stop(&self) -> bool {
        self.status.is_err()
    }
}

/// A conjunction of propositional clauses.
pub(super) struct Problem<'a> {
    solver: Solver<Log<'a>>,
    clauses: Vec<Vec<Lit>>,
    /// For each literal, the clauses that contain it.
    occurrences: Vec<Vec<usize>>,
    /// The clauses with at most one literal.
    units: Vec<usize>,
}

impl<'a> Problem<'a> {
    pub(super) fn new(budget: &'a Budget) -> Self {
        let solver = Solver::new(SolverOpts::default(), Log { learned: Vec::new(), budget, status: Ok(()) });
        Problem { solver, clauses: Vec::new(), occurrences: Vec::new(), units: Vec::new() }
    }

    /// Returns a new variable.
    pub(super) fn fresh(&mut self) -> Lit {
        self.occurrences.extend([Vec::new(), Vec::new()]);
        Lit::new(self.solver.new_var_default(), true)
    }

    pub(super) fn add(&mut self, clause: impl IntoIterator<Item = Lit>) {
        let clause = clause.into_iter().sorted().dedup().collect_vec();
        for literal in &clause {
            self.occurrences[literal.idx() as usize].push(self.clauses.len());
        }
        if clause.len() <= 1 {
            self.units.push(self.clauses.len());
        }
        self.clauses.push(clause);
    }

    /// Fails if the problem is too large, or the budget is exhausted.
    pub(super) fn check_limits(&self) -> Result<(), Stop> {
        if self.clauses.len() < MAX_CLAUSES { self.solver.cb().budget.check() } else { Err(Stop::Work) }
    }

    pub(super) fn refute(mut self) -> Result<bool, Stop> {
        for clause in &self.clauses {
            self.solver.add_clause_reuse(&mut clause.clone());
        }
        self.solver.solve_limited(&[]);
        self.solver.cb().status?;
        for clause in std::mem::take(&mut self.solver.cb_mut().learned) {
            self.check_limits()?;
            if !self.implies(&clause) {
                return Ok(false);
            }
            self.add(clause);
        }
        Ok(self.implies(&[]))
    }

    /// Whether unit propagation refutes the negation of `clause`.
    fn implies(&self, clause: &[Lit]) -> bool {
        let index = |literal: Lit| literal.idx() as usize;
        let mut is_false = vec![false; self.occurrences.len()];
        let mut open = self.units.clone();
        for &literal in clause {
            is_false[index(literal)] = true;
            open.extend(&self.occurrences[index(literal)]);
        }
        while let Some(next) = open.pop() {
            match self.clauses[next].iter().filter(|literal| !is_false[index(**literal)]).at_most_one() {
                Ok(None) => return true,
                Ok(Some(&unit)) if !is_false[index(!unit)] => {
                    is_false[index(!unit)] = true;
                    open.extend(&self.occurrences[index(!unit)]);
                }
                _ => {}
            }
        }
        false
    }
}
