//! A SAT search for the weights of a local invariant that excludes a marking.
//!
//! Each place has a variable for each possible weight. Every step of the neighborhood constrains two sums of
//! weights. A solution is then minimized, first in the components that it mentions and then place by place.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use batsat::{Callbacks, Lit, SolverInterface, SolverOpts, lbool};
use itertools::Itertools;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::system::System;

use super::{Neighborhood, ScopeKind, Sum};
use crate::set::{is_relative, normalized, saturate};

/// The maximum number of decisions of one solver. After that, it finds no more invariants.
const MAX_DECISIONS: u64 = 500_000;

/// Counts decisions, so that the result does not depend on the speed of the machine.
#[derive(Default)]
struct Decisions(Cell<u64>);

impl Callbacks for Decisions {
    fn stop(&self) -> bool {
        self.0.set(self.0.get() + 1);
        self.0.get() > MAX_DECISIONS
    }
}

/// For each possible value of a quantity, a literal that is true if it has this value.
type Values = BTreeMap<i64, Lit>;

/// An incremental search for the invariants of one kind in one neighborhood.
pub(crate) struct Solver {
    neighborhood: Rc<Neighborhood>,
    kind: InvariantKind,
    sat: batsat::Solver<Decisions>,
    always: Lit,
    /// The assumption that no step changes the sum, for the kinds that are easier to follow with it.
    constant: Option<Lit>,
    /// The weight of each place. Adding a constant to a linear invariant makes its weights nonnegative.
    weights: Vec<Values>,
    sums: BTreeMap<Sum, Values>,
    /// The places that are initially marked at some site.
    initial: BTreeSet<usize>,
    /// The arguments of earlier calls of [`Solver::excluding`].
    tried: BTreeSet<[Sum; 2]>,
}

impl Solver {
    /// Starts a search for invariants that hold in the initial markings `starts`.
    pub(crate) fn new(
        neighborhood: &Rc<Neighborhood>,
        kind: InvariantKind,
        starts: &BTreeSet<Sum>,
    ) -> Solver {
        let mut sat = batsat::Solver::new(SolverOpts::default(), Decisions::default());
        let mut fresh = || Lit::new(sat.new_var_default(), true);
        let always = fresh();
        let constant = matches!(kind, InvariantKind::Exactly(_) | InvariantKind::Linear(_)).then(&mut fresh);
        let mut solver = Solver {
            neighborhood: Rc::clone(neighborhood),
            kind,
            sat,
            always,
            constant,
            weights: Vec::new(),
            sums: BTreeMap::new(),
            initial: starts.iter().flat_map(|start| start.0.keys().copied()).collect(),
            tried: BTreeSet::new(),
        };
        solver.clause(vec![always]);

        for _ in 0..neighborhood.place_count() {
            let values: Values =
                (0..).take(kind.weights().len()).map(|value| (value, solver.fresh())).collect();
            solver.clause(values.values().copied().collect());
            for pair in values.values().combinations(2) {
                solver.clause(vec![!*pair[0], !*pair[1]]);
            }
            solver.weights.push(values);
        }

        for step in &neighborhood.steps {
            solver.require(always, &step.pre(), &step.post(), |pre, post| kind.admits_transition(pre, post));
            if let Some(constant) = constant {
                solver.require(constant, &step.pre(), &step.post(), |pre, post| pre == post);
            }
        }
        for local_move in &neighborhood.quantified {
            solver.require(always, &Sum::of([local_move.from]), &Sum::of([local_move.to]), |pre, post| {
                pre == post
            });
        }
        if !is_relative(kind) {
            for start in starts {
                solver.require(always, &Sum::default(), start, |_, start| kind.admits_initial(start));
            }
        }
        solver
    }

    /// Returns the weights of up to two invariants by which a site cannot get from `start` to `marked`. A
    /// repeated call returns none.
    pub(crate) fn excluding(&mut self, system: &System, start: &Sum, marked: &Sum) -> Vec<Vec<i64>> {
        if !self.tried.insert([start.clone(), marked.clone()]) {
            return Vec::new();
        }
        let kind = self.kind;
        let excludes = self.fresh();
        self.require(excludes, start, marked, |start, marked| kind.refutes(start, marked));

        let mut assumed = vec![excludes];
        let mut found = Vec::new();
        if let Some(mut weights) = self.solve(&assumed) {
            if let Some(constant) = self.constant {
                self.try_assuming(&[constant], &mut assumed, &mut weights);
            }
            let mut groups = self.groups();
            for _ in 0..2 {
                let mut minimal = self.minimized(&groups, assumed.clone(), weights.clone());
                if matches!(kind, InvariantKind::Linear(_))
                    && self.neighborhood.scope.kind != ScopeKind::System
                {
                    self.extend_to_other_types(assumed.clone(), &mut minimal);
                }
                found.push(self.normal_form(system, start, minimal));
                groups.reverse();
            }
        }

        self.clause(vec![!excludes]);
        found
    }

    /// Returns the places of each parameter, or of each type if the scope is the system.
    fn groups(&self) -> Vec<Vec<usize>> {
        let Neighborhood { scope, slots, .. } = &*self.neighborhood;
        let groups = slots
            .chunk_by(|first, next| scope.kind != ScopeKind::System && first.parameter == next.parameter);
        groups.map(|slots| slots.iter().flat_map(|slot| slot.places.clone()).collect()).collect()
    }

    /// Improves a solution greedily, in the order of `groups`.
    fn minimized(&mut self, groups: &[Vec<usize>], mut assumed: Vec<Lit>, mut weights: Vec<i64>) -> Vec<i64> {
        let mut needed = Vec::new();
        for group in groups {
            let zeros = group.iter().map(|place| self.weights[*place][&0]).collect_vec();
            if !self.try_assuming(&zeros, &mut assumed, &mut weights) {
                needed.extend_from_slice(group);
            }
        }

        for place in needed {
            let mut values = Vec::from_iter(self.weights[place].clone());
            // An upper bound is stronger with more places.
            if matches!(self.kind, InvariantKind::AtMost(_)) {
                values.reverse();
            }
            for (value, literal) in values {
                if weights[place] == value {
                    assumed.push(literal);
                    break;
                }
                if self.try_assuming(&[literal], &mut assumed, &mut weights) {
                    break;
                }
            }
        }
        weights
    }

    /// Strengthens an inequality that mentions a parameter with only some of its types. Otherwise each
    /// combination of types would need an invariant of its own.
    fn extend_to_other_types(&mut self, mut assumed: Vec<Lit>, weights: &mut Vec<i64>) {
        let slots = &self.neighborhood.slots;
        let mut free = Vec::new();
        for slot in slots {
            let is_mentioned =
                slots.iter().any(|other| other.parameter == slot.parameter && other.counts(weights));
            for place in slot.places.clone() {
                match is_mentioned && !slot.counts(weights) && !self.initial.contains(&place) {
                    true => free.push(place),
                    false => assumed.push(self.weights[place][&weights[place]]),
                }
            }
        }

        for place in free {
            for literal in self.weights[place].clone().into_values().rev() {
                if self.try_assuming(&[literal], &mut assumed, weights) {
                    break;
                }
            }
        }
    }

    /// Among the equivalent forms of a linear invariant, returns one with a small initial value.
    fn normal_form(&self, system: &System, start: &Sum, mut weights: Vec<i64>) -> Vec<i64> {
        let neighborhood = &self.neighborhood;
        if !matches!(self.kind, InvariantKind::Linear(_)) {
            return weights;
        }
        if neighborhood.scope.kind == ScopeKind::System {
            for slot in &neighborhood.slots {
                let of_slot = &mut weights[slot.places.clone()];
                of_slot.copy_from_slice(&normalized(&system.types[slot.component], of_slot));
            }
            return weights;
        }

        let mut negated = Vec::new();
        for slot in &neighborhood.slots {
            let of_slot = &weights[slot.places.clone()];
            let largest = of_slot.iter().copied().fold(0, i64::max);
            negated.extend(of_slot.iter().map(|weight| largest - weight));
        }
        let is_smaller = (start.value(&negated), &negated) < (start.value(&weights), &weights);
        if is_smaller && neighborhood.is_constant(&weights) { negated } else { weights }
    }

    /// Adds `literals` to the assumptions and updates the solution, if there still is one.
    fn try_assuming(&mut self, literals: &[Lit], assumed: &mut Vec<Lit>, weights: &mut Vec<i64>) -> bool {
        let Some(found) = self.solve(&[assumed.as_slice(), literals].concat()) else { return false };
        assumed.extend_from_slice(literals);
        *weights = found;
        true
    }

    fn solve(&mut self, assumed: &[Lit]) -> Option<Vec<i64>> {
        if self.sat.solve_limited(assumed) != lbool::TRUE {
            return None;
        }
        let values = self.weights.iter().flatten();
        let chosen = values.filter(|(_, literal)| self.sat.value_lit(**literal) == lbool::TRUE);
        let weights = chosen.map(|(value, _)| *value).collect_vec();
        assert_eq!(weights.len(), self.weights.len(), "each place has one weight");
        Some(weights)
    }

    /// Requires that the values of two sums satisfy `holds`, if `condition` is true.
    fn require(&mut self, condition: Lit, first: &Sum, second: &Sum, holds: impl Fn(i64, i64) -> bool) {
        let [first, second] = match is_relative(self.kind) {
            true => [self.sum(&Sum::default()), self.sum(&second.minus(first))],
            false => [self.sum(first), self.sum(second)],
        };
        for ((first, is_first), (second, is_second)) in first.iter().cartesian_product(&second) {
            if !holds(*first, *second) {
                self.clause(vec![!condition, !*is_first, !*is_second]);
            }
        }
    }

    /// Encodes a sum, saturated for the kind. Sums share their common prefixes.
    fn sum(&mut self, sum: &Sum) -> Values {
        if let Some(known) = self.sums.get(sum) {
            return known.clone();
        }
        let mut prefix = sum.clone();
        let Some((place, factor)) = prefix.0.pop_last() else { return Values::from([(0, self.always)]) };

        let mut values = Values::new();
        for (partial, is_partial) in self.sum(&prefix) {
            for (weight, is_weight) in self.weights[place].clone() {
                let value = saturate(self.kind, partial + factor * weight);
                let is_value = *values.entry(value).or_insert_with(|| self.fresh());
                self.clause(vec![!is_partial, !is_weight, is_value]);
            }
        }
        self.sums.insert(sum.clone(), values.clone());
        values
    }

    fn fresh(&mut self) -> Lit {
        Lit::new(self.sat.new_var_default(), true)
    }

    fn clause(&mut self, mut literals: Vec<Lit>) {
        self.sat.add_clause_reuse(&mut literals);
    }
}
