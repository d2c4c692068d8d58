//! Decides properties on the full state space.
//!
//! Each modality is decided by its definition (see `docs/reference/labs.md`), with the textbook algorithms of
//! the crate `reference`. If evaluating the formula fails in some reachable state, the result is a runtime
//! error instead of a verdict. A run ends in a state without successors.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_reference::graph::Graph;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::lasso;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::Kind;

use super::evaluate::Halt;
use super::explore::{Space, holds_in};
use super::step::{Label, Rules};
use crate::model::{Expr, Modality, Property, System, Within};

/// The maximum work for an LTL formula, in budget checks. This takes a few tenths of a second.
const MAX_WORK: u64 = 1 << 13;

/// The result of checking a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReferenceResult {
    /// The property holds.
    Holds,
    /// The property is violated. The index refers to a witness state: the violating state, the end of a run,
    /// a state on a cycle, or a state from which the formula is unreachable.
    Violated(usize),
    /// The result is unknown, because the automaton of the LTL formula or its product with the state space is
    /// too large.
    TooLarge,
}

/// Decides `property` on `space`.
///
/// # Errors
/// Evaluating the formula fails in some state.
pub fn decide(
    system: &System,
    space: &Space,
    property: &Property,
    rules: &Rules,
) -> Result<ReferenceResult, Halt> {
    let holds = truths(system, space, &property.formula, rules)?;
    let runs = Runs { system, space, rules };
    let violated = match &property.modality {
        Modality::Always => holds.iter().position(|holds| !holds),
        Modality::Eventually { .. } => {
            return Ok(runs.check_condition(space, |state| state, |state| holds[state], Formula::finally));
        }
        Modality::Fairly => {
            let can = space.can_reach(&holds);
            let fails: Vec<bool> = holds.iter().map(|holds| !holds).collect();
            space.reachable_within(&fails).into_iter().filter(|state| !can[*state]).min()
        }
        Modality::FairlyInfinite => space.can_reach(&holds).iter().position(|can| !can),
        Modality::Ltl(temporal) => {
            let letters = space.states.iter().map(|state| temporal.letter(system, state, rules));
            let kripke =
                runs.kripke(space, |state| state, temporal.alphabet(), letters.collect::<Result<_, _>>()?);
            let budget = Budget::unlimited().with_work(MAX_WORK);
            return Ok(check_ltl(&kripke, &temporal.formula, |state| state, &budget));
        }
        Modality::Scope { is_open, opens, closes, within } => {
            let opens = truths(system, space, opens, rules)?;
            let closes = truths(system, space, closes, rules)?;
            let first = within.first().map_or(Ok(Vec::new()), |first| truths(system, space, first, rules))?;
            return Ok(Scopes { is_open: *is_open, within, opens, closes, holds, first }.decide(&runs));
        }
    };
    Ok(violated.map_or(ReferenceResult::Holds, ReferenceResult::Violated))
}

fn truths(system: &System, space: &Space, formula: &Expr, rules: &Rules) -> Result<Vec<bool>, Halt> {
    space.states.iter().map(|state| holds_in(system, formula, &state.store.cells, rules)).collect()
}

/// A search for runs of a state space. It works on a graph whose nodes are the states, or the states of the
/// product with a monitor.
struct Runs<'a> {
    system: &'a System,
    space: &'a Space,
    rules: &'a Rules,
}

impl Runs<'_> {
    /// Builds a Kripke structure from `graph` and one letter per node. `state_of` maps a node to its state in
    /// the space.
    fn kripke<S>(
        &self,
        graph: &Graph<S, Label>,
        state_of: impl Fn(usize) -> usize,
        alphabet: Alphabet,
        letters: Vec<Letter>,
    ) -> Kripke {
        let empty = alphabet.empty();
        let step = |(label, target): &(Label, usize)| Step {
            target: *target,
            letter: empty.clone(),
            units: vec![label.agent().index()],
        };
        let mut kripke =
            Kripke::new(alphabet, graph.initial, vec![self.rules.fairness; self.system.agents.len()]);
        for (node, letter) in letters.into_iter().enumerate() {
            let extent =
                if self.space.faulty.contains(&state_of(node)) { Extent::Partial } else { Extent::Complete };
            kripke.add_state(letter, graph.transitions[node].iter().map(step), extent);
        }
        kripke
    }

    /// Decides the formula that `operators` builds around a condition on nodes.
    fn check_condition<S>(
        &self,
        graph: &Graph<S, Label>,
        state_of: impl Fn(usize) -> usize,
        holds: impl Fn(usize) -> bool,
        operators: fn(Formula<Atom>) -> Formula<Atom>,
    ) -> ReferenceResult {
        let letters = (0..graph.states.len()).map(|node| letter([holds(node)].into_iter())).collect();
        let kripke = self.kripke(graph, &state_of, Alphabet::new(&[Kind::State]), letters);
        check_ltl(&kripke, &operators(Formula::Atom(Atom(0))), state_of, &Budget::unlimited())
    }
}

fn check_ltl(
    kripke: &Kripke,
    formula: &Formula<Atom>,
    state_of: impl Fn(usize) -> usize,
    budget: &Budget,
) -> ReferenceResult {
    let Ok(report) = lasso(kripke, formula, budget) else { return ReferenceResult::TooLarge };
    let Some(run) = report.counterexample else { return ReferenceResult::Holds };
    ReferenceResult::Violated(state_of(run.positions[run.positions.len() - 1].0))
}

/// The state of the monitor for a scope property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Monitor {
    /// Outside any scope.
    Outside,
    /// In a scope that must not close now: `thereIs` has no witness yet, or `always` or `precedes` has been
    /// violated.
    Unsatisfied,
    /// In a scope whose pattern is satisfied so far. For `precedes`, neither operand has held yet.
    Satisfied,
    /// In a scope of `precedes` whose left operand has held, so that the pattern can no longer be violated.
    Settled,
}

/// A scope property, with the truth value of each of its formulas in each state.
struct Scopes<'a> {
    is_open: bool,
    within: &'a Within,
    opens: Vec<bool>,
    closes: Vec<bool>,
    holds: Vec<bool>,
    first: Vec<bool>,
}

impl Scopes<'_> {
    /// Returns the monitor state after reading `state`, or `None` if the property is violated.
    fn next(&self, before: Monitor, state: usize) -> Option<Monitor> {
        let before = match before {
            Monitor::Outside if !self.opens[state] || self.closes[state] => return Some(Monitor::Outside),
            Monitor::Outside if matches!(self.within, Within::ThereIs) => Monitor::Unsatisfied,
            Monitor::Outside => Monitor::Satisfied,
            Monitor::Unsatisfied if self.closes[state] => return None,
            _ if self.closes[state] => return Some(Monitor::Outside),
            before => before,
        };
        let after = match (self.within, before) {
            (Within::ThereIs, _) if self.holds[state] => Monitor::Satisfied,
            (Within::Always, Monitor::Satisfied) if !self.holds[state] => Monitor::Unsatisfied,
            (Within::Precedes(_), Monitor::Satisfied) if self.first[state] => Monitor::Settled,
            (Within::Precedes(_), Monitor::Satisfied) if self.holds[state] => Monitor::Unsatisfied,
            (_, before) => before,
        };
        // If the scope need not close, an irreparable violation counts immediately.
        let is_lost = after == Monitor::Unsatisfied && !matches!(self.within, Within::ThereIs);
        if is_lost && self.is_open { None } else { Some(after) }
    }

    fn decide(&self, runs: &Runs<'_>) -> ReferenceResult {
        let enter = |before, state| (state, self.next(before, state));
        let initial = (0..runs.space.initial).map(|state| enter(Monitor::Outside, state));
        let product = Graph::of(initial, |&(state, monitor)| {
            let steps = runs.space.transitions[state].iter();
            steps.filter_map(move |(label, target)| Some((label.clone(), enter(monitor?, *target))))
        });
        if let Some((state, _)) = product.states.iter().find(|(_, monitor)| monitor.is_none()) {
            return ReferenceResult::Violated(*state);
        }
        if !self.is_open || !matches!(self.within, Within::ThereIs) {
            return ReferenceResult::Holds;
        }
        // No run may stay in a scope forever without reaching a witness for `thereIs`.
        let is_satisfied = |node: usize| product.states[node].1 != Some(Monitor::Unsatisfied);
        runs.check_condition(
            &product,
            |node| product.states[node].0,
            is_satisfied,
            |satisfied| satisfied.finally().globally(),
        )
    }
}
