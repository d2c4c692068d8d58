//! The recheck of proofs against the reference semantics of LAbS.
//!
//! If the state space is small, the reference semantics explores it again and decides the property by its
//! definition. Both must also find the same number of distinct stores. An invariant from value analysis is
//! checked to be inductive ([`implies`](paramcheck_labs_model::semantics::inductive::implies)).

use paramcheck_base::limits::Budget;
use paramcheck_checker::Proof;
use paramcheck_interface::Bug;
use paramcheck_labs_engine::values::Values;
use paramcheck_labs_model::model::{Expr, Modality, Property, System};
use paramcheck_labs_model::semantics::check::{ReferenceResult, decide};
use paramcheck_labs_model::semantics::domain::Domain;
use paramcheck_labs_model::semantics::explore::{FaultyStep, Space, explore_by, holds_in};
use paramcheck_labs_model::semantics::inductive::implies;
use paramcheck_labs_model::semantics::step::{Rules, Stepper};
use paramcheck_labs_model::semantics::store::Store;

/// The maximum number of states that are explored again.
pub const MAX_RECHECKED_STATES: usize = 5_000;

/// The work limit of a recheck, counting initial states, states, transitions and outcomes of steps. This
/// amounts to a few tenths of a second at most.
const MAX_WORK: u64 = 1 << 15;

/// The maximum number of subformulas evaluated in a recheck, with quantifiers expanded.
const MAX_PARTS: u64 = 1 << 23;

/// The number of subformulas, or of values in a store, that cost as much as one transition.
const PARTS_PER_WORK_UNIT: u64 = 64;

/// The rechecks of the properties of a system.
pub(in crate::verdict) struct Rechecks<'a> {
    system: &'a System,
    rules: Rules,
    budget: Budget,
    /// The cached state spaces, keyed by the formula at which exploration stops. `None` marks a space that is
    /// too large.
    spaces: Vec<(Option<Expr>, Option<Known>)>,
}

/// A state space of the reference semantics.
struct Known {
    space: Space,
    /// The numbers of distinct stores in this space and in the search, once counted.
    stores: Option<(usize, Option<usize>)>,
}

impl<'a> Rechecks<'a> {
    pub(in crate::verdict) fn new(system: &'a System, rules: Rules, budget: &Budget) -> Self {
        Rechecks { system, rules, budget: budget.clone(), spaces: Vec::new() }
    }

    /// Rechecks the proof of `property`. `stores` counts the stores of the search, which stops at states that
    /// satisfy the given formula, if any. The recheck is skipped if there are too many states.
    pub(in crate::verdict) fn holds(
        &mut self,
        property: &Property,
        stores: impl FnOnce(Option<&Expr>) -> Option<usize>,
    ) -> Result<Proof, Bug> {
        let ends = match property.modality {
            // The states after the formula holds are irrelevant, and may be numerous.
            Modality::Eventually { .. } | Modality::Fairly => Some(&property.formula),
            Modality::Always | Modality::FairlyInfinite | Modality::Scope { .. } | Modality::Ltl(_) => None,
        };
        let system = self.system;
        let rules = self.rules;
        let Some(Known { space, stores: counted }) = self.space(ends) else { return Ok(Proof::Explored) };
        let parts = property.formulas().map(|formula| system.size(formula)).fold(0, u64::saturating_add);
        if parts.saturating_mul(space.states.len() as u64) > MAX_PARTS {
            return Ok(Proof::Explored);
        }
        // The search stops once a temporal formula is decided, so it may miss a later runtime error.
        let is_temporal = matches!(property.modality, Modality::Ltl(_));
        if let Some(FaultyStep { fault, .. }) = &space.fault {
            if is_temporal {
                return Ok(Proof::Explored);
            }
            return Err(Bug::new(format!("the reference semantics reaches a runtime error: {fault}")));
        }
        match decide(system, space, property, &rules) {
            Ok(ReferenceResult::Holds) => {}
            Ok(ReferenceResult::Violated(_)) => {
                return Err(Bug::new("the reference semantics has a run that violates the property"));
            }
            Ok(ReferenceResult::TooLarge) => return Ok(Proof::Explored),
            Err(_) if is_temporal => return Ok(Proof::Explored),
            Err(halt) => {
                return Err(Bug::new(format!(
                    "the formula has no value in the reference semantics: {halt:?}"
                )));
            }
        }
        match *counted.get_or_insert_with(|| (space.stores(), stores(ends))) {
            (own, Some(stores)) if stores == own => Ok(Proof::Rechecked),
            (own, Some(stores)) => Err(Bug::new(format!(
                "the reference semantics has {own} stores, and {stores} were found by the search"
            ))),
            (_, None) => Ok(Proof::Explored),
        }
    }

    /// The state space of the reference semantics, without expanding states that satisfy `ends`.
    fn space(&mut self, ends: Option<&Expr>) -> Option<&mut Known> {
        let known = self.spaces.iter().position(|(known, _)| known.as_ref() == ends);
        let at = known.unwrap_or_else(|| {
            let is_end = |cells: &[_]| {
                ends.is_some_and(|ends| holds_in(self.system, ends, cells, &self.rules) == Ok(true))
            };
            let system = self.system;
            // Each state evaluates the formula; each step builds a store and evaluates links.
            let links = system.tuples.iter().map(|tuple| {
                let link = &system.stigmergies[tuple.stigmergy].link;
                system.size(link).saturating_mul(system.agents.len() as u64)
            });
            let parts = ends.map_or(0, |ends| system.size(ends)).saturating_add(links.max().unwrap_or(0));
            let each = parts.saturating_add(Store::size(system) as u64) / PARTS_PER_WORK_UNIT;
            let budget = self.budget.with_work(MAX_WORK / (each + 1));
            let outcomes = usize::try_from(MAX_WORK).unwrap_or(usize::MAX);
            let mut stepper = Stepper::limited(self.system, self.rules, outcomes);
            let space = explore_by(&mut stepper, MAX_RECHECKED_STATES, &budget, |store| is_end(&store.cells));
            self.spaces.push((ends.cloned(), space.ok().map(|space| Known { space, stores: None })));
            self.spaces.len() - 1
        });
        self.spaces.get_mut(at)?.1.as_mut()
    }
}

/// Whether the untrusted `values` of the cells are an inductive invariant that implies `formula`.
pub(in crate::verdict) fn is_implied(
    system: &System,
    rules: Rules,
    values: &[Values],
    formula: &Expr,
    budget: &Budget,
) -> bool {
    let sets = values.iter().map(|set| Domain::new(set.intervals().iter().copied(), set.is_undefined));
    implies(system, rules, sets.collect(), formula, budget).is_ok()
}

#[cfg(test)]
mod tests {
    use paramcheck_labs_model::{Parameters, load};

    use super::*;

    fn system(formula: &str) -> System {
        let text = format!(
            "system {{ spawn = A: 1 }} agent A {{ interface = x: 0
            Behavior = x < 3 -> x <- x + 1; Behavior }} check {{ P = {formula} }}"
        );
        load(&text, &Parameters::new()).system.expect("the model is valid")
    }

    /// Rechecks the claim that `formula` holds, made by a search that found `stores` stores.
    fn claimed(formula: &str, stores: Option<usize>) -> Result<Proof, Bug> {
        let system = system(formula);
        let mut rechecks = Rechecks::new(&system, Rules::default(), &Budget::unlimited());
        rechecks.holds(&system.properties[0], |_| stores)
    }

    #[test]
    fn wrong_claims_are_found() {
        let is_wrong = |recheck: Result<Proof, Bug>, of: &str| {
            let message = recheck.unwrap_err().message;
            assert!(message.contains(of), "{message}");
        };
        assert_eq!(claimed("always forall A a, x of a < 4", Some(4)), Ok(Proof::Rechecked));
        assert_eq!(claimed("finally forall A a, x of a = 2", Some(3)), Ok(Proof::Rechecked));
        assert_eq!(claimed("fairly_inf forall A a, x of a = 3", Some(4)), Ok(Proof::Rechecked));
        assert_eq!(claimed("always forall A a, x of a < 4", None), Ok(Proof::Explored));
        is_wrong(claimed("always forall A a, x of a < 4", Some(5)), "4 stores, and 5");
        is_wrong(claimed("always forall A a, x of a < 3", Some(4)), "violates");
        is_wrong(claimed("finally forall A a, x of a = 4", Some(4)), "violates");
        assert_eq!(claimed("ltl F G x of 0 = 3", Some(4)), Ok(Proof::Rechecked));
        is_wrong(claimed("ltl G F x of 0 = 2", Some(4)), "violates");
        is_wrong(claimed("fairly forall A a, x of a = 4", Some(4)), "violates");
        is_wrong(claimed("fairly_inf forall A a, x of a = 2", Some(4)), "violates");
        is_wrong(claimed("always forall A a, 1 / x of a < 4", Some(4)), "no value");
    }
}
