//! A SAT search for the error markings of an instance that satisfy some invariants.
//!
//! Each place has a variable that is true if the place is marked. Weighted sums
//! are encoded as partial sums, component by component ([`Search::keep`]).

use std::collections::{BTreeMap, BTreeSet};

use batsat::{Callbacks, Lit, Solver, SolverInterface, SolverOpts, lbool};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net};
use paramcheck_rewriting_unfolding::structure::ground::{Ground, ground};

use crate::set::{Set, saturate, weight};
use crate::{Claim, NotExplained};

/// The maximum number of distinct values of one sum.
const MAX_VALUES: usize = 2_000;
/// The maximum number of clauses.
const MAX_CLAUSES: usize = 4_000_000;

/// Interrupts the solver when the budget is exhausted.
struct Watch<'a>(&'a Budget);

impl Callbacks for Watch<'_> {
    fn stop(&self) -> bool {
        self.0.check().is_err()
    }
}

/// An incremental search for error markings.
pub(crate) struct Search<'a> {
    system: &'a System,
    net: &'a Net,
    budget: &'a Budget,
    solver: Solver<Watch<'a>>,
    /// For each place, the literal that is true if the place is marked.
    places: Vec<Lit>,
    always: Lit,
    clauses: usize,
    scratch: Vec<Lit>,
}

impl<'a> Search<'a> {
    /// Starts a search for markings of `net` that satisfy the error. Returns `None` if the error is too large
    /// to encode.
    pub(crate) fn new(
        system: &'a System,
        net: &'a Net,
        error: &ErrorFormula,
        budget: &'a Budget,
    ) -> Option<Search<'a>> {
        let mut solver = Solver::new(SolverOpts::default(), Watch(budget));
        let places = (0..net.place_count()).map(|_| Lit::new(solver.new_var_default(), true)).collect();
        let always = Lit::new(solver.new_var_default(), true);
        let mut search =
            Search { system, net, budget, solver, places, always, clauses: 0, scratch: Vec::new() };
        search.clause([always]);
        for (id, component) in net.components().enumerate() {
            let places: Vec<Lit> =
                (0..component.state_count).map(|state| search.place((id, StateId::new(state)))).collect();
            search.clause(places.iter().copied());
            for (at, place) in places.iter().enumerate() {
                places[..at].iter().for_each(|other| search.clause([!*place, !*other]));
            }
        }
        let found = search.formula(error)?;
        search.clause([found]);
        (search.clauses <= MAX_CLAUSES).then_some(search)
    }

    /// Requires that `claim` holds for `set` whenever `guard` is assumed.
    pub(crate) fn keep(&mut self, guard: Lit, claim: Claim, set: &Set) -> Result<(), NotExplained> {
        let start = weight(set, &self.net.initial());
        let sums = self.sums(|id, state| set[id.index()][state.index()], |sum| saturate(claim.kind, sum));
        for (sum, literal) in sums.ok_or(NotExplained::TooLarge)? {
            if claim.is_violated(start, sum) {
                self.clause([!guard, !literal]);
            }
        }
        Ok(())
    }

    /// Returns a marking that satisfies the constraints of these guards, if there is one.
    ///
    /// # Errors
    /// The budget is exhausted, or there are too many clauses.
    pub(crate) fn next(&mut self, guards: &[Lit]) -> Result<Option<Marking>, NotExplained> {
        self.budget.check()?;
        if self.clauses > MAX_CLAUSES {
            return Err(NotExplained::TooLarge);
        }
        match self.solver.solve_limited(guards) {
            result if result == lbool::FALSE => return Ok(None),
            result if result == lbool::TRUE => {}
            _ => {
                self.budget.check()?;
                return Err(NotExplained::TooLarge);
            }
        }
        let marked = self.net.components().enumerate().map(|(id, component)| {
            let mut states = (0..component.state_count).map(StateId::new);
            states.find(|state| self.solver.value_lit(self.place((id, *state))) == lbool::TRUE)
        });
        marked.collect::<Option<Marking>>().map(Some).ok_or(NotExplained::TooLarge)
    }

    fn place(&self, (component, state): (ComponentId, StateId)) -> Lit {
        self.places[self.net.place(component, state).index()]
    }

    fn clause(&mut self, literals: impl IntoIterator<Item = Lit>) {
        self.clauses += 1;
        if self.clauses > MAX_CLAUSES {
            return;
        }
        self.scratch.clear();
        self.scratch.extend(literals);
        self.solver.add_clause_reuse(&mut self.scratch);
    }

    pub(crate) fn fresh(&mut self) -> Lit {
        Lit::new(self.solver.new_var_default(), true)
    }

    /// Returns a literal for the conjunction of `parts`.
    fn all(&mut self, parts: &[Lit]) -> Lit {
        match parts {
            [] => self.always,
            [only] => *only,
            _ => {
                let all = self.fresh();
                parts.iter().for_each(|part| self.clause([!all, *part]));
                self.clause(parts.iter().map(|part| !*part).chain([all]));
                all
            }
        }
    }

    /// Returns a literal for the disjunction of `parts`.
    fn any(&mut self, parts: &[Lit]) -> Lit {
        let none: Vec<Lit> = parts.iter().map(|part| !*part).collect();
        !self.all(&none)
    }

    /// Returns a literal that is true iff the component is in one of `states`.
    fn is_in<'s>(&mut self, id: ComponentId, states: impl IntoIterator<Item = &'s StateId>) -> Lit {
        let places: Vec<Lit> = states.into_iter().map(|state| self.place((id, *state))).collect();
        self.any(&places)
    }

    /// Encodes the total weight of the marked places. For each value that `clamp` distinguishes, returns a
    /// literal that is true if the sum has that value, and unconstrained otherwise.
    fn sums(
        &mut self,
        weight: impl Fn(ComponentId, StateId) -> i64,
        clamp: impl Fn(i64) -> i64,
    ) -> Option<BTreeMap<i64, Lit>> {
        let net = self.net;
        let mut sums = BTreeMap::from([(clamp(0), self.always)]);
        for (id, component) in net.components().enumerate() {
            let mut by_weight: BTreeMap<i64, Vec<Lit>> = BTreeMap::new();
            for state in (0..component.state_count).map(StateId::new) {
                by_weight.entry(weight(id, state)).or_default().push(self.place((id, state)));
            }
            if by_weight.keys().eq([&0]) {
                continue;
            }
            let mut next: BTreeMap<i64, Lit> = BTreeMap::new();
            for (weight, states) in by_weight {
                let is_so = self.any(&states);
                for (sum, literal) in &sums {
                    let value = clamp(sum.saturating_add(weight));
                    let to = match next.get(&value) {
                        Some(known) => *known,
                        None => self.fresh(),
                    };
                    next.insert(value, to);
                    self.clause([!*literal, !is_so, to]);
                }
            }
            if next.len() > MAX_VALUES || self.clauses > MAX_CLAUSES {
                return None;
            }
            sums = next;
        }
        Some(sums)
    }

    /// Returns a literal that is true iff some step is enabled, or `None` if the encoding is too large.
    fn some_enabled(&mut self) -> Option<Lit> {
        let net = self.net;
        let mut presets: BTreeSet<Vec<Lit>> = BTreeSet::new();
        for transition in net.transitions() {
            presets.insert(
                transition.moves.iter().map(|step| self.place((step.component, step.from))).collect(),
            );
        }
        let mut enabled: Vec<Lit> = presets.iter().map(|preset| self.all(preset)).collect();

        for party in net.quantified_interactions().iter().flat_map(|quantified| quantified.parties()) {
            let mut ready = Vec::new();
            for menu in party {
                ready.push(self.is_in(menu.component, menu.moves.iter().map(|step| &step.from)));
            }
            enabled.push(self.all(&ready));
            if self.clauses > MAX_CLAUSES {
                return None;
            }
        }
        Some(self.any(&enabled))
    }

    /// Returns a literal that is true iff the marking satisfies `formula`.
    fn ground(&mut self, formula: &Ground) -> Lit {
        let parts: Vec<Lit> = match formula {
            Ground::Constant(value) => return if *value { self.always } else { !self.always },
            Ground::In(id, states) => return self.is_in(*id, states),
            Ground::And(parts) | Ground::Or(parts) => parts.iter().map(|part| self.ground(part)).collect(),
        };
        if matches!(formula, Ground::And(_)) { self.all(&parts) } else { self.any(&parts) }
    }

    /// Returns a literal that is true iff the marking satisfies `formula`, or `None` if there is no encoding.
    fn formula(&mut self, formula: &ErrorFormula) -> Option<Lit> {
        let net = self.net;
        let system = self.system;
        let parts = |search: &mut Self, parts: &[ErrorFormula]| -> Option<Vec<Lit>> {
            parts.iter().map(|part| search.formula(part)).collect()
        };

        Some(match formula {
            ErrorFormula::Deadlock => {
                let mut open = Vec::new();
                for (id, component) in net.components().enumerate() {
                    let states = system.types[component.component_type].states.enumerate();
                    open.extend(
                        states.filter(|(_, state)| !state.is_final).map(|(state, _)| self.place((id, state))),
                    );
                }
                let is_open = self.any(&open);
                let can_move = self.some_enabled()?;
                self.all(&[is_open, !can_move])
            }

            ErrorFormula::Count(count) => {
                let most = i64::try_from(count.bound).unwrap_or(i64::MAX).saturating_add(1);
                let weight = |id: ComponentId, state: StateId| {
                    let component_type = net.components()[id].component_type;
                    let mut terms =
                        count.weights.iter().filter(|term| (term.0, term.1) == (component_type, state));
                    terms.next().map_or(0, |term| i64::try_from(term.2).unwrap_or(i64::MAX))
                };
                let sums = self.sums(weight, |sum| sum.min(most))?;
                let holds = self.fresh();
                for (sum, literal) in sums {
                    let value = u64::try_from(sum).ok()?;
                    let is_so = count.comparison.holds(value, count.bound);
                    self.clause([!literal, if is_so { holds } else { !holds }]);
                }
                holds
            }

            ErrorFormula::Pattern(group) => {
                let mut found = Vec::new();
                for pattern in net.patterns().iter().filter(|pattern| pattern.group == *group) {
                    let conditions: Vec<Lit> =
                        (pattern.conditions.iter()).map(|(id, states)| self.is_in(*id, states)).collect();
                    found.push(self.all(&conditions));
                }
                self.any(&found)
            }

            ErrorFormula::Structure(formula) => self.ground(&ground(system, net, formula)?),
            ErrorFormula::Not(inner) => !self.formula(inner)?,
            ErrorFormula::And(all) => {
                let all = parts(self, all)?;
                self.all(&all)
            }
            ErrorFormula::Or(all) => {
                let all = parts(self, all)?;
                self.any(&all)
            }
        })
    }
}
