//! A SAT solver whose work is counted, with gates for formulas in negation normal form.
//!
//! Gates are encoded in one direction only (Plaisted and Greenbaum, Journal of Symbolic Computation, 1986).

pub use batsat::Lit;
use batsat::{Callbacks, ClauseKind, Solver, SolverInterface, SolverOpts, lbool};
use paramcheck_base::limits::Stop;

use crate::effort::Effort;

/// The work of one propagation, and of adding one literal.
const COST: usize = 12;

/// The number of conflicts that the solver may still have.
struct Conflicts(usize);

impl Callbacks for Conflicts {
    fn on_new_clause(&mut self, _: &[Lit], _: ClauseKind) {
        self.0 = self.0.saturating_sub(1);
    }

    fn stop(&self) -> bool {
        self.0 == 0
    }
}

/// An incremental solver.
pub struct Sat {
    solver: Solver<Conflicts>,
    truth: Lit,
    buffer: Vec<Lit>,
    /// The number of literals that have been added since the work was counted.
    added: usize,
}

impl Default for Sat {
    fn default() -> Self {
        Sat::new()
    }
}

impl Sat {
    /// Creates a solver without clauses.
    pub fn new() -> Sat {
        let mut solver = Solver::new(SolverOpts::default(), Conflicts(0));
        let truth = Lit::new(solver.new_var_default(), true);
        solver.add_clause_reuse(&mut vec![truth]);
        Sat { solver, truth, buffer: Vec::new(), added: 0 }
    }

    pub(crate) fn constant(&self, truth: bool) -> Lit {
        if truth { self.truth } else { !self.truth }
    }

    /// Returns a new variable, for which the solver tries the value `preferred` first.
    pub fn fresh(&mut self, preferred: bool) -> Lit {
        Lit::new(self.solver.new_var(lbool::new(preferred), true), true)
    }

    /// Adds a clause.
    pub fn add(&mut self, clause: impl IntoIterator<Item = Lit>) {
        self.buffer.clear();
        self.buffer.extend(clause);
        self.added += self.buffer.len();
        self.solver.add_clause_reuse(&mut self.buffer);
    }

    /// Returns `count` literals of which exactly one is true, preferably the one at the position `preferred`.
    pub(crate) fn choice(&mut self, count: usize, preferred: usize) -> Vec<Lit> {
        if count == 2 {
            let second = self.fresh(preferred == 1);
            return vec![!second, second];
        }
        let all: Vec<_> = (0..count).map(|position| self.fresh(position == preferred)).collect();
        self.add(all.iter().copied());
        self.at_most_one(&all);
        all
    }

    pub(crate) fn at_most_one(&mut self, literals: &[Lit]) {
        const GROUP: usize = 8;
        let mut groups = Vec::new();
        for group in literals.chunks(GROUP) {
            for (position, first) in group.iter().enumerate() {
                group[..position].iter().for_each(|second| self.add([!*first, !*second]));
            }
            if literals.len() > GROUP {
                groups.push(!self.junction(true, group.iter().map(|literal| !*literal).collect()));
            }
        }
        if !groups.is_empty() {
            self.at_most_one(&groups);
        }
    }

    /// Returns a literal that implies the conjunction (`is_all`) or the disjunction of `parts`.
    pub(crate) fn junction(&mut self, is_all: bool, mut parts: Vec<Lit>) -> Lit {
        let neutral = self.constant(is_all);
        parts.retain(|part| *part != neutral);
        match parts[..] {
            [] => return neutral,
            [only] => return only,
            _ if parts.contains(&!neutral) => return !neutral,
            _ => {}
        }
        let whole = self.fresh(false);
        if is_all {
            parts.into_iter().for_each(|part| self.add([!whole, part]));
        } else {
            self.add(parts.into_iter().chain([!whole]));
        }
        whole
    }

    /// Returns whether the clauses and `assumptions` are satisfiable, or `None` after this many conflicts.
    pub fn solve(
        &mut self,
        assumptions: &[Lit],
        conflicts: usize,
        effort: &Effort,
    ) -> Result<Option<bool>, Stop> {
        let before = self.solver.num_propagations();
        self.solver.cb_mut().0 = conflicts;
        let result = self.solver.solve_limited(assumptions);
        let propagations = (self.solver.num_propagations() - before) as usize;
        effort.spend(COST * (1 + propagations + std::mem::take(&mut self.added)))?;
        Ok((result != lbool::UNDEF).then(|| result == lbool::TRUE))
    }

    /// Whether a literal is true in the last model. One that is newer than the model is not.
    pub fn holds(&self, literal: Lit) -> bool {
        self.solver.get_model().get(literal.var().idx() as usize) == Some(&lbool::new(literal.sign()))
    }

    /// Whether the last refutation has used an assumption.
    pub fn has_used(&self, assumption: Lit) -> bool {
        self.solver.unsat_core_contains_var(assumption.var())
    }
}
