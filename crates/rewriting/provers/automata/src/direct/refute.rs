//! Uses a SAT solver to find an invariant that refutes one marking of one instance.
//!
//! Each place has a variable that is true if the place is in θ. The conditions of the invariant kind become
//! clauses over counters that saturate just above the bound. The result is minimized: a small set is empty at
//! most nodes of the tree, so the states learned from it generalize to many instances. The clauses for
//! weighted sets are in [`weighted`], and those for quantified interactions in [`quantified_interaction`].
//!
//! Refining by a trap that a solver finds for one marking follows Esparza, Ledesma-Garza, Majumdar, Meyer and Niksic
//! (CAV 2014).
//!
//! A minimal set may exploit the shape of a small instance, and in trees such sets can combine into exponentially many
//! configurations. If a long attempt is inconclusive, the engine therefore restarts once, and prefers *uniform* sets. A uniform
//! set contains the same states for all components of one type or, failing that, for all components that one instance atom
//! creates. The engine still falls back on arbitrary sets, so it can prove the same properties.

pub(super) mod catalog;
mod quantified_interaction;
mod weighted;

use batsat::{Callbacks, Lit, Solver, SolverInterface, SolverOpts, lbool};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use smallvec::SmallVec;

use crate::kind::InvariantKind;

/// Stops the solver when the budget is exhausted.
struct Watch<'a>(&'a Budget);

impl Callbacks for Watch<'_> {
    fn stop(&self) -> bool {
        self.0.check().is_err()
    }
}

/// Clauses about one instance.
struct Encoder<'a> {
    solver: Solver<Watch<'a>>,
    budget: &'a Budget,
    /// The number of clauses and variables so far, for periodic budget checks.
    made: u32,
    /// The reason to stop, if any. Once it is set, nothing more is added.
    stopped: Option<Stop>,
    /// The literals to minimize, which encode membership in θ.
    members: Vec<Lit>,
    scratch: Vec<Lit>,
}

/// The number of clauses and variables created between two budget checks.
const MADE_PER_CHECK: u32 = 256;

/// The parts of an instance, parents first: for each part, the component that it creates and the parts that
/// it joins.
pub(crate) type Joins<'a> = Vec<(Option<ComponentId>, &'a [usize])>;

/// Finds an invariant of `kind` that refutes `marking` in `net`, whose structure is `joins`. Returns the
/// weight of each place, or `None` if there is no such invariant.
pub(crate) fn find(
    net: &Net,
    joins: &Joins<'_>,
    kind: InvariantKind,
    marking: &Marking,
    budget: &Budget,
) -> Result<Option<Vec<i8>>, Stop> {
    if kind.is_weighted() {
        return weighted::find(net, joins, kind, marking, budget);
    }
    Encoder::of_transitions(net, kind, budget)?.refuting(net, kind, marking)
}

/// Finds a minimal invariant of `kind` that refutes `marking`. Returns its weights by component and state.
///
/// # Errors
/// The budget is exhausted.
pub fn refuting_set(
    net: &Net,
    kind: InvariantKind,
    marking: &Marking,
    budget: &Budget,
) -> Result<Option<Vec<Vec<i64>>>, Stop> {
    // Each part joins one component with all later ones.
    let children: Vec<_> = (0..net.components().len()).map(|at| [2 * at + 1, 2 * at + 2]).collect();
    let mut joins = Joins::new();
    for (id, parts) in net.components().indices().zip(&children) {
        joins.push((None, parts));
        joins.push((Some(id), &[]));
    }
    joins.push((None, &[]));

    let Some(weights) = find(net, &joins, kind, marking, budget)? else {
        return Ok(None);
    };
    let mut weights = weights.into_iter().map(i64::from);
    Ok(Some(
        net.components()
            .iter()
            .map(|component| weights.by_ref().take(component.state_count).collect())
            .collect(),
    ))
}

/// The groups of components on which a *uniform* set contains the same states.
#[derive(Clone, Copy)]
pub(super) enum Uniform {
    /// Components of the same type.
    ByType,
    /// Components created by the same instance atom of the same rule.
    ByAtom,
}

/// Like [`find`], but only considers uniform sets, and none for weighted kinds. `net` is the instance of `tree`.
pub(super) fn find_uniform(
    tree: &RewritingTree,
    net: &Net,
    uniform: Uniform,
    kind: InvariantKind,
    marking: &Marking,
    budget: &Budget,
) -> Result<Option<Vec<i8>>, Stop> {
    if kind.is_weighted() {
        return Ok(None);
    }
    let mut encoder = Encoder::of_transitions(net, kind, budget)?;
    let mut first_of = FxHashMap::default();
    for (id, component) in net.components().enumerate() {
        let atom =
            matches!(uniform, Uniform::ByAtom).then(|| (tree.nodes[component.node].rule, component.atom));
        let first = *first_of.entry((component.component_type, atom)).or_insert(id);
        for state in (0..component.state_count).map(StateId::new) {
            let [member, other] = [id, first].map(|id| encoder.members[net.place(id, state).index()]);
            encoder.clause([member, !other]);
            encoder.clause([!member, other]);
        }
    }
    encoder.refuting(net, kind, marking)
}

impl<'a> Encoder<'a> {
    fn new(budget: &'a Budget) -> Self {
        Encoder {
            solver: Solver::new(SolverOpts::default(), Watch(budget)),
            budget,
            made: 0,
            stopped: None,
            members: vec![],
            scratch: vec![],
        }
    }

    /// Encodes the unweighted sets that all transitions preserve.
    fn of_transitions(net: &Net, kind: InvariantKind, budget: &'a Budget) -> Result<Self, Stop> {
        let mut encoder = Encoder::new(budget);
        encoder.members = (0..net.place_count()).map(|_| encoder.member()).collect();
        let mut seen = FxHashSet::with_capacity_and_hasher(net.transitions().len(), FxBuildHasher);
        for transition in net.transitions() {
            let place = |component, state| encoder.members[net.place(component, state).index()];
            let mut pre: SmallVec<[Lit; 4]> =
                transition.moves.iter().map(|m| place(m.component, m.from)).collect();
            let mut post: SmallVec<[Lit; 4]> =
                transition.moves.iter().map(|m| place(m.component, m.to)).collect();
            encoder.check()?;
            // A transition whose preset equals its postset imposes no constraint, for any kind.
            pre.sort_unstable();
            post.sort_unstable();
            if pre != post && seen.insert((pre.clone(), post.clone())) {
                encoder.transition(kind, &pre, &post);
            }
        }
        let members = encoder.members.clone();
        let lacks = |place: usize, weight| vec![if weight == 0 { members[place] } else { !members[place] }];
        quantified_interaction::keep(&mut encoder, net, kind, lacks)?;
        Ok(encoder)
    }

    /// A minimal set that refutes `marking`: the weight of each place.
    fn refuting(
        mut self,
        net: &Net,
        kind: InvariantKind,
        marking: &Marking,
    ) -> Result<Option<Vec<i8>>, Stop> {
        let initial = self.marked(net, &net.initial());
        let marked = self.marked(net, marking);
        self.refutes(kind, &initial, &marked);
        Ok(self.minimal()?.map(|members| members.into_iter().map(i8::from).collect()))
    }

    /// The variables of the places that a marking marks.
    fn marked(&self, net: &Net, marking: &Marking) -> Vec<Lit> {
        marking.enumerate().map(|(id, &state)| self.members[net.place(id, state).index()]).collect()
    }

    /// Returns the reason to stop, if any.
    fn check(&self) -> Result<(), Stop> {
        self.stopped.map_or(Ok(()), Err)
    }

    /// Counts one more clause or variable, and returns whether to create it. After a stop, encoding does
    /// nothing until the caller notices ([`Encoder::check`]).
    fn may_continue(&mut self) -> bool {
        if self.made.is_multiple_of(MADE_PER_CHECK) && self.stopped.is_none() {
            self.stopped = self.budget.check().err();
        }
        self.made = self.made.wrapping_add(1);
        self.stopped.is_none()
    }

    /// Creates a variable with the preferred value false.
    fn member(&mut self) -> Lit {
        self.variable(lbool::FALSE)
    }

    /// Creates a variable, or returns an undefined literal after a stop.
    fn variable(&mut self, better: lbool) -> Lit {
        if self.may_continue() { Lit::new(self.solver.new_var(better, true), true) } else { Lit::UNDEF }
    }

    fn clause(&mut self, literals: impl IntoIterator<Item = Lit>) {
        if !self.may_continue() {
            return;
        }
        self.scratch.clear();
        self.scratch.extend(literals);
        self.solver.add_clause_reuse(&mut self.scratch);
    }

    fn fresh(&mut self) -> Lit {
        self.variable(lbool::UNDEF)
    }

    /// Literals o₁ … o_cap with o_j true iff at least j of `literals` are.
    fn counter(&mut self, literals: &[Lit], cap: usize) -> Vec<Lit> {
        let mut sums: Vec<Lit> = Vec::new();
        for &literal in literals {
            let height = (sums.len() + 1).min(cap);
            let mut next = Vec::with_capacity(height);
            for j in 0..height {
                let same = sums.get(j).copied();
                let below = j.checked_sub(1).map(|below| sums[below]);
                next.push(self.step(literal, same, below));
            }
            sums = next;
        }
        while sums.len() < cap {
            sums.push(self.never());
        }
        sums
    }

    /// o ⇔ same ∨ (below ∧ literal), where `same` missing is false and `below` missing is true.
    fn step(&mut self, literal: Lit, same: Option<Lit>, below: Option<Lit>) -> Lit {
        if same.is_none() && below.is_none() {
            return literal;
        }
        let out = self.fresh();
        if let Some(same) = same {
            self.clause([!same, out]);
        }
        self.clause([!literal, out].into_iter().chain(below.map(|below| !below)));
        self.clause([!out, literal].into_iter().chain(same));
        if let Some(below) = below {
            self.clause([!out, below].into_iter().chain(same));
        }
        out
    }

    /// A literal that is the exclusive or of `literals`.
    fn parity(&mut self, literals: &[Lit]) -> Lit {
        let Some((&first, rest)) = literals.split_first() else { return self.never() };
        rest.iter().fold(first, |sum, &literal| {
            let out = self.fresh();
            self.clause([!out, sum, literal]);
            self.clause([!out, !sum, !literal]);
            self.clause([out, !sum, literal]);
            self.clause([out, sum, !literal]);
            out
        })
    }

    /// A new literal that is false.
    fn never(&mut self) -> Lit {
        let never = self.fresh();
        self.clause([!never]);
        never
    }

    /// The condition on a transition (design table; `InvariantKind::admits_transition`).
    fn transition(&mut self, kind: InvariantKind, pre: &[Lit], post: &[Lit]) {
        match kind {
            InvariantKind::AtLeast(1) => {
                for &taken in pre {
                    self.clause(post.iter().copied().chain([!taken]));
                }
            }
            InvariantKind::AtMost(0) => {
                for &given in post {
                    self.clause(pre.iter().copied().chain([!given]));
                }
            }
            InvariantKind::AtLeast(c) => {
                let taken = self.counter(pre, c.into());
                let given = self.counter(post, c.into());
                for (taken, given) in taken.into_iter().zip(given) {
                    self.clause([!taken, given]);
                }
            }
            InvariantKind::Exactly(c) | InvariantKind::AtMost(c) => {
                let cap = usize::from(c) + 1;
                let taken = self.counter(pre, cap);
                let given = self.counter(post, cap);
                let over = taken[cap - 1];
                for j in 0..cap {
                    self.clause([over, !given[j], taken[j]]);
                    if matches!(kind, InvariantKind::Exactly(_)) {
                        self.clause([over, !taken[j], given[j]]);
                    }
                }
            }
            InvariantKind::Linear(_) | InvariantKind::Modulo(_) => unreachable!("see `weighted`"),
            InvariantKind::Parity => {
                let both: Vec<Lit> = pre.iter().chain(post).copied().collect();
                let odd = self.parity(&both);
                self.clause([!odd]);
            }
        }
    }

    /// The conditions on the initial marking and on the marking to refute.
    fn refutes(&mut self, kind: InvariantKind, initial: &[Lit], marked: &[Lit]) {
        match kind {
            InvariantKind::AtLeast(c) => {
                let c = usize::from(c);
                let first = self.counter(initial, c);
                let now = self.counter(marked, c);
                self.clause([first[c - 1]]);
                self.clause([!now[c - 1]]);
            }
            InvariantKind::Exactly(c) => {
                let c = usize::from(c);
                let first = self.counter(initial, c + 1);
                let now = self.counter(marked, c + 1);
                self.clause([first[c - 1]]);
                self.clause([!first[c]]);
                self.clause([!now[c - 1], now[c]]);
            }
            InvariantKind::AtMost(c) => {
                let c = usize::from(c);
                let first = self.counter(initial, c + 1);
                let now = self.counter(marked, c + 1);
                self.clause([!first[c]]);
                self.clause([now[c]]);
            }
            InvariantKind::Linear(_) | InvariantKind::Modulo(_) => unreachable!("see `weighted`"),
            InvariantKind::Parity => {
                let both: Vec<Lit> = initial.iter().chain(marked).copied().collect();
                let odd = self.parity(&both);
                self.clause([odd]);
            }
        }
    }

    /// Returns the values of the members in a subset-minimal solution.
    fn minimal(mut self) -> Result<Option<Vec<bool>>, Stop> {
        let mut best: Option<Vec<bool>> = None;
        let mut assumptions: Vec<Lit> = Vec::new();

        loop {
            self.check()?;
            self.budget.check()?;
            let result = self.solver.solve_limited(&assumptions);
            if result == lbool::UNDEF {
                self.budget.check()?;
                // The solver gave up. The best solution so far is still valid.
                return Ok(best);
            }
            if result == lbool::FALSE {
                return Ok(best);
            }

            let members: Vec<bool> =
                self.members.iter().map(|&place| self.solver.value_lit(place) == lbool::TRUE).collect();

            // Require the next solution to be a proper subset of this one.
            let smaller = self.fresh();
            let inside = self.members.iter().zip(&members).filter(|(_, member)| **member);
            let clause: Vec<Lit> = inside.map(|(&place, _)| !place).chain([!smaller]).collect();
            self.clause(clause);
            assumptions = self
                .members
                .iter()
                .zip(&members)
                .filter(|(_, member)| !**member)
                .map(|(&place, _)| !place)
                .chain([smaller])
                .collect();
            best = Some(members);
        }
    }
}
