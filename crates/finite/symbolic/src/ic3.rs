//! IC3 (Bradley, *SAT-based model checking without unrolling*, 2011), in the form of Eén, Mishchenko and Brayton
//! (*Efficient implementation of property directed reachability*, 2011).
//!
//! Frame `k` contains all states that are reachable in `k` steps. It is the complement of the cubes that are blocked at
//! levels `k` and above. The search blocks the bad states of the last frame, and their predecessors in the frames before
//! it, until it reaches the initial state or two frames are equal.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use batsat::{BasicSolver, Lit, SolverInterface, lbool};
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::FxHashSet;

use crate::graph::{Gate, Literal};
use crate::{Circuit, Meter, Outcome, Sequential};

/// The number of queries after which a solver is replaced, to drop the gates and clauses that are no longer needed.
const MAX_QUERIES: usize = 300;

/// The number of propagations that count as one unit of work.
const PROPAGATIONS_PER_UNIT: u64 = 3;

/// The number of decisions after which a query first pauses to be charged. It doubles with each pause.
const FIRST_DECISIONS: u64 = 1 << 14;

/// A set of states: some latches, in ascending order, each with its value.
pub type Cube = Vec<(usize, bool)>;

/// States that must be blocked, because each leads to a bad state.
struct Obligation {
    cube: Cube,
    /// The inputs that are set in the step from these states.
    inputs: Vec<usize>,
    /// The obligation that the step leads to; none if these states are bad.
    next: Option<usize>,
}

/// A solver for one frame. It has only the gates that its queries have needed.
struct Solver {
    sat: BasicSolver,
    gates: Vec<Option<Lit>>,
    queries: usize,
    /// The number of decisions until the solver pauses.
    decisions_left: Rc<Cell<u64>>,
}

/// The cubes that are blocked at one level and at no higher one.
#[derive(Default)]
struct Frame {
    cubes: Vec<Cube>,
    solver: Option<Solver>,
}

struct Search<'a> {
    machine: &'a Sequential,
    /// The literal of each latch.
    latches: Vec<Literal>,
    /// For each gate, whether it depends on a latch.
    reads_state: Vec<bool>,
    frames: Vec<Frame>,
    /// For each latch, the number of blocked cubes that have mentioned it.
    uses: Vec<u32>,
    meter: Meter<'a>,
}

/// The end of a search that has no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unfinished {
    /// The limit that was reached.
    pub stop: Stop,
    /// The number of frames.
    pub frames: usize,
}

/// Decides whether a bad state of the machine of `circuit` is reachable. An invariant is the complement of some cubes.
///
/// # Errors
/// The budget is exhausted, or `work` is ([`Stop::Work`]).
pub fn decide(
    circuit: &Circuit,
    machine: &Sequential,
    work: u64,
    budget: &Budget,
) -> Result<Outcome<Vec<Cube>>, Unfinished> {
    let mut reads_state = Vec::new();
    for gate in &machine.graph.gates {
        reads_state.push(match gate {
            Gate::And(operands) => operands.iter().any(|operand| reads_state[operand.gate()]),
            other => matches!(other, Gate::State(_)),
        });
    }
    let latches = (0..machine.next.len()).map(|latch| machine.graph.latch(latch)).collect();
    let frames = vec![Frame::default(), Frame::default()];
    let uses = vec![0; machine.next.len()];
    let mut search =
        Search { machine, latches, reads_state, frames, uses, meter: Meter { left: work, budget } };
    search.run(circuit).map_err(|stop| Unfinished { stop, frames: search.frames.len() })
}

/// Whether a cube contains the initial state, in which all latches are 0.
fn is_initial(cube: &Cube) -> bool {
    cube.iter().all(|(_, value)| !value)
}

/// Whether `general` contains all states of `special`.
fn subsumes(general: &Cube, special: &Cube) -> bool {
    let mut rest = special.iter();
    general.len() <= special.len() && general.iter().all(|literal| rest.contains(literal))
}

impl Solver {
    /// Returns the number of propagations and variables so far.
    fn work(&self) -> u64 {
        self.sat.num_propagations() + u64::from(self.sat.num_vars())
    }

    /// Returns the solver's literal for one of the machine, and loads its cone.
    fn load(&mut self, machine: &Sequential, literal: Literal) -> Lit {
        let known = |gates: &[Option<Lit>], literal: Literal| {
            gates[literal.gate()].map(|lit| lit ^ literal.is_negated())
        };

        let mut open = Vec::new();
        loop {
            let top = open.last().copied().unwrap_or(literal);
            let gate = machine.graph.gates[top.gate()];
            match (known(&self.gates, top), gate) {
                (Some(lit), _) if open.pop().is_none() => return lit,
                (Some(_), _) => {}
                (None, Gate::And(operands)) => {
                    let [Some(first), Some(second)] = operands.map(|operand| known(&self.gates, operand))
                    else {
                        open.extend(operands);
                        continue;
                    };

                    // The operands determine a gate, so the solver never branches on it.
                    let output = Lit::new(self.sat.new_var(lbool::UNDEF, false), true);
                    self.gates[top.gate()] = Some(output);
                    self.add([!output, first]);
                    self.add([!output, second]);
                    self.add([output, !first, !second]);
                }
                (None, _) => {
                    let output = self.fresh();
                    self.gates[top.gate()] = Some(output);
                    (gate == Gate::False).then(|| self.add([!output]));
                }
            }
        }
    }

    fn fresh(&mut self) -> Lit {
        Lit::new(self.sat.new_var_default(), true)
    }

    fn add(&mut self, clause: impl Into<Vec<Lit>>) {
        self.sat.add_clause_reuse(&mut clause.into());
    }

    /// Returns the clause that excludes a cube.
    fn excluding(&mut self, machine: &Sequential, latches: &[Literal], cube: &Cube) -> Vec<Lit> {
        cube.iter().map(|&(latch, value)| self.load(machine, latches[latch].negated_if(value))).collect()
    }

    /// Returns the value of a literal that has been loaded, in the last model.
    fn value(&self, literal: Literal) -> bool {
        self.gates[literal.gate()]
            .is_some_and(|lit| self.sat.value_lit(lit ^ literal.is_negated()) == lbool::TRUE)
    }
}

impl Search<'_> {
    fn run(&mut self, circuit: &Circuit) -> Result<Outcome<Vec<Cube>>, Stop> {
        loop {
            let last = self.frames.len() - 1;
            let machine = self.machine;
            while self.solve(last, &[machine.bad], None)? {
                if let Some(path) = self.block(self.justify(last, &[machine.bad], None))? {
                    return Ok(Outcome::Violated(machine.run(circuit, path.iter().map(Vec::as_slice))));
                }
            }
            self.frames.push(Frame::default());
            if let Some(invariant) = self.propagate()? {
                return Ok(Outcome::Holds(invariant));
            }
        }
    }

    fn solver(&self, level: usize) -> Solver {
        let gates = vec![None; self.reads_state.len()];
        let mut solver =
            Solver { sat: BasicSolver::default(), gates, queries: 0, decisions_left: Rc::default() };
        let budget = self.meter.budget.with_work(u64::MAX);
        let left = Rc::clone(&solver.decisions_left);
        solver
            .sat
            .cb_mut()
            .set_stop(move || left.replace(left.get().saturating_sub(1)) == 0 || budget.check().is_err());

        // Frame 1 need not learn the model's initial states cube by cube.
        if level == 1 {
            let early = solver.load(self.machine, self.machine.early);
            solver.add([early]);
        }
        // Frame 0 is the initial state.
        let set = if level == 0 {
            (0..self.latches.len()).map(|latch| vec![(latch, true)]).collect_vec()
        } else {
            Vec::new()
        };
        for cube in self.frames[level..].iter().flat_map(|frame| &frame.cubes).chain(&set) {
            let clause = solver.excluding(self.machine, &self.latches, cube);
            solver.add(clause);
        }
        solver
    }

    /// Whether a state of a frame, outside the cube `except`, makes all `goals` true for some inputs.
    fn solve(&mut self, level: usize, goals: &[Literal], except: Option<&Cube>) -> Result<bool, Stop> {
        let solver = self.frames[level].solver.take().filter(|solver| solver.queries < MAX_QUERIES);
        let mut charged = solver.as_ref().map_or(0, Solver::work);
        let mut solver = solver.unwrap_or_else(|| self.solver(level));
        let switch = except.map(|cube| {
            let switch = solver.fresh();
            let clause = solver.excluding(self.machine, &self.latches, cube);
            solver.add([&[!switch], &clause[..]].concat());
            switch
        });
        let assumptions =
            switch.into_iter().chain(goals.iter().map(|goal| solver.load(self.machine, *goal))).collect_vec();

        // A single query can take exponential time.
        let mut decisions = FIRST_DECISIONS;
        let result = loop {
            solver.decisions_left.set(decisions);
            let result = solver.sat.solve_limited(&assumptions);
            if result != lbool::UNDEF {
                break result;
            }
            self.meter.budget.check()?;
            self.meter.spend((solver.work() - charged) / PROPAGATIONS_PER_UNIT)?;
            charged = solver.work();
            decisions *= 2;
        };

        switch.into_iter().for_each(|switch| solver.add([!switch]));
        solver.queries += 1;
        let work = solver.work() - charged;
        self.frames[level].solver = Some(solver);
        self.meter.spend(1 + work / PROPAGATIONS_PER_UNIT).map(|()| result == lbool::TRUE)
    }

    fn last_solver(&self, level: usize) -> &Solver {
        self.frames[level].solver.as_ref().expect("the frame has just been queried")
    }

    /// Returns the latches and the inputs that suffice to make `goals` true, in the last model of a frame.
    fn justify(&self, level: usize, goals: &[Literal], next: Option<usize>) -> Obligation {
        let solver = self.last_solver(level);
        let mut open = goals.to_vec();
        let mut seen = FxHashSet::default();
        let mut found = Obligation { cube: Vec::new(), inputs: Vec::new(), next };
        while let Some(literal) = open.pop() {
            match (self.machine.graph.gates[literal.gate()], !literal.is_negated()) {
                _ if !seen.insert(literal) => {}
                (Gate::State(latch), value) => found.cube.push((latch, value)),
                (Gate::Input(input), true) => found.inputs.push(input),
                (Gate::Input(_), false) | (Gate::False, _) => {}
                (Gate::And(operands), true) => open.extend(operands),
                (Gate::And(operands), false) => {
                    let reasons =
                        operands.into_iter().map(|operand| !operand).filter(|operand| solver.value(*operand));
                    open.extend(
                        reasons.min_by_key(|operand| {
                            (self.reads_state[operand.gate()], !seen.contains(operand))
                        }),
                    );
                }
            }
        }
        found.cube.sort_unstable();
        found
    }

    /// Returns the conditions under which the next state is in `cube`.
    fn entering(&self, cube: &Cube) -> Vec<Literal> {
        cube.iter().map(|&(latch, value)| self.machine.next[latch].negated_if(!value)).collect()
    }

    /// If no state of the frame before `level` enters `cube`, returns a larger cube of which the same is true.
    fn unreachable(&mut self, level: usize, cube: &Cube) -> Result<Option<Cube>, Stop> {
        let goals = self.entering(cube);
        if self.solve(level - 1, &goals, Some(cube))? {
            return Ok(None);
        }
        let solver = self.last_solver(level - 1);
        let is_needed = |goal: &Literal| {
            solver.gates[goal.gate()].is_some_and(|literal| solver.sat.unsat_core_contains_var(literal.var()))
        };
        let mut core = cube
            .iter()
            .zip(&goals)
            .filter(|(_, goal)| is_needed(goal))
            .map(|(literal, _)| *literal)
            .collect_vec();
        if is_initial(&core) {
            core.extend(cube.iter().rfind(|(_, value)| *value));
            core.sort_unstable();
        }
        Ok(Some(core))
    }

    /// Blocks a cube that is unreachable at `level`, enlarged and at the highest level possible. Returns that level.
    fn learn(&mut self, mut level: usize, mut cube: Cube) -> Result<usize, Stop> {
        for literal in cube.clone().into_iter().sorted_by_key(|(latch, _)| self.uses[*latch]) {
            let larger = cube.iter().copied().filter(|other| *other != literal).collect_vec();
            if larger.len() < cube.len() && !is_initial(&larger) {
                cube = self.unreachable(level, &larger)?.unwrap_or(cube);
            }
        }
        while level + 1 < self.frames.len()
            && let Some(core) = self.unreachable(level + 1, &cube)?
        {
            (level, cube) = (level + 1, core);
        }
        cube.iter().for_each(|(latch, _)| self.uses[*latch] += 1);
        self.add(1, level, cube);
        Ok(level)
    }

    /// Blocks a cube in the frames from `first` to `level`.
    fn add(&mut self, first: usize, level: usize, cube: Cube) {
        for Frame { cubes, solver } in &mut self.frames[first..=level] {
            cubes.retain(|known| !subsumes(&cube, known));
            if let Some(solver) = solver {
                let clause = solver.excluding(self.machine, &self.latches, &cube);
                solver.add(clause);
            }
        }
        self.frames[level].cubes.push(cube);
    }

    /// Blocks bad states in the last frame, or else returns the inputs of a path to one of them.
    fn block(&mut self, bad: Obligation) -> Result<Option<Vec<Vec<usize>>>, Stop> {
        let last = self.frames.len() - 1;
        let mut all = vec![bad];
        // The lowest level comes first, and among these the newest obligation.
        let mut queue = BinaryHeap::from([(Reverse(last), 0)]);

        while let Some((Reverse(level), id)) = queue.pop() {
            let cube = all[id].cube.clone();
            if is_initial(&cube) {
                let path = std::iter::successors(Some(&all[id]), |obligation| {
                    obligation.next.map(|next| &all[next])
                });
                return Ok(Some(
                    path.filter(|obligation| obligation.next.is_some())
                        .map(|obligation| obligation.inputs.clone())
                        .collect(),
                ));
            }

            let is_blocked = |frame: &Frame| frame.cubes.iter().any(|known| subsumes(known, &cube));
            let blocked = match self.frames[level..].iter().rposition(is_blocked) {
                Some(above) => level + above,
                None => match self.unreachable(level, &cube)? {
                    Some(core) => self.learn(level, core)?,
                    None => {
                        all.push(self.justify(level - 1, &self.entering(&cube), Some(id)));
                        queue.extend([(Reverse(level), id), (Reverse(level - 1), all.len() - 1)]);
                        continue;
                    }
                },
            };

            // Blocking the cube in later frames too can find counterexamples that are longer than the number of frames.
            queue.extend((blocked < last).then_some((Reverse(blocked + 1), id)));
        }
        Ok(None)
    }

    /// Moves each cube to the next level if it is unreachable there. Returns an invariant if a level becomes empty.
    fn propagate(&mut self) -> Result<Option<Vec<Cube>>, Stop> {
        for level in 1..self.frames.len() - 1 {
            for cube in self.frames[level].cubes.clone() {
                if self.frames[level].cubes.contains(&cube)
                    && !self.solve(level, &self.entering(&cube), None)?
                {
                    self.frames[level].cubes.retain(|other| *other != cube);
                    self.add(level + 1, level + 1, cube);
                }
            }
            // Frame 1 has a constraint besides its cubes, so it may differ from the next.
            if level > 1 && self.frames[level].cubes.is_empty() {
                return Ok(Some(self.frames.drain(level..).flat_map(|frame| frame.cubes).collect()));
            }
        }
        Ok(None)
    }
}
