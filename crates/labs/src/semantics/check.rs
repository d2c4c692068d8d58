//! The answers to properties, from all states and all transitions.
//!
//! Each modality is decided as it is defined (`docs/reference/labs.md`, properties), with the textbook algorithms of the crate
//! `reference`. A formula that has no value in some reachable state is a fault, and no answer. A state in which
//! nothing can happen is the end of a run.

use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_reference::graph::Graph;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::lasso;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::Kind;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::evaluate::Halt;
use super::explore::{Space, holds_in};
use super::step::{Label, Rules};
use crate::model::{Expr, Modality, Property, System, Within};

/// The maximum work for an LTL formula, in checks of the budget: some tenths of a second.
const MAX_WORK: u64 = 1 << 13;

/// The answer to a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckResult {
    /// It holds.
    Holds,
    /// It does not; a state that shows it: the violation, the end of a run, a state of a cycle, or one from
    /// which the formula can't be reached.
    Violated(usize),
    /// Not known: the automaton of a temporal formula, or its product with the states, is too large.
    TooLarge,
}

/// Decides a property.
///
/// # Errors
/// The formula has no value in some state.
pub fn decide(
    system: &System,
    space: &Space,
    property: &Property,
    rules: &Rules,
) -> Result<CheckResult, Halt> {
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
            return Ok(result(&kripke, &temporal.formula, |state| state, &budget));
        }
        Modality::Scope { is_open, opens, closes, within } => {
            let opens = truths(system, space, opens, rules)?;
            let closes = truths(system, space, closes, rules)?;
            let first = within.first().map_or(Ok(Vec::new()), |first| truths(system, space, first, rules))?;
            return Ok(Scopes { is_open: *is_open, within, opens, closes, holds, first }.decide(&runs));
        }
    };
    Ok(violated.map_or(CheckResult::Holds, CheckResult::Violated))
}

fn truths(system: &System, space: &Space, formula: &Expr, rules: &Rules) -> Result<Vec<bool>, Halt> {
    space.states.iter().map(|state| holds_in(system, formula, &state.store.cells, rules)).collect()
}

/// The runs of a space. They are searched in a graph of nodes: the space itself, or its product with a monitor.
struct Runs<'a> {
    system: &'a System,
    space: &'a Space,
    rules: &'a Rules,
}

impl Runs<'_> {
    /// The graph with a letter for each node. `state_of` maps a node to its state in the space.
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
    ) -> CheckResult {
        let letters = (0..graph.states.len()).map(|node| letter([holds(node)].into_iter())).collect();
        let kripke = self.kripke(graph, &state_of, Alphabet::new(&[Kind::State]), letters);
        result(&kripke, &operators(Formula::Atom(Atom(0))), state_of, &Budget::unlimited())
    }
}

fn result(
    kripke: &Kripke,
    formula: &Formula<Atom>,
    state_of: impl Fn(usize) -> usize,
    budget: &Budget,
) -> CheckResult {
    let Ok(report) = lasso(kripke, formula, budget) else { return CheckResult::TooLarge };
    let Some(run) = report.counterexample else { return CheckResult::Holds };
    CheckResult::Violated(state_of(run.positions[run.positions.len() - 1].0))
}

/// Where a run stands with respect to scopes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Place {
    /// In no scope.
    Outside,
    /// In a scope that is not yet as it should be (`thereIs` without one so far), or is no more (`always`,
    /// `precedes`, judged at the end).
    Owing,
    /// In a scope that is as it should be; of `precedes`: nothing has happened.
    Fine,
    /// In a scope of `precedes` in which the first has happened: nothing can go wrong any more.
    Settled,
}

/// Scopes on the states of a space, with where each formula is true.
struct Scopes<'a> {
    is_open: bool,
    within: &'a Within,
    opens: Vec<bool>,
    closes: Vec<bool>,
    holds: Vec<bool>,
    first: Vec<bool>,
}

impl Scopes<'_> {
    /// Where a run stands after a state; `None` if that violates the property.
    fn next(&self, before: Place, state: usize) -> Option<Place> {
        let before = match before {
            Place::Outside if !self.opens[state] || self.closes[state] => return Some(Place::Outside),
            Place::Outside if matches!(self.within, Within::ThereIs) => Place::Owing,
            Place::Outside => Place::Fine,
            Place::Owing if self.closes[state] => return None,
            _ if self.closes[state] => return Some(Place::Outside),
            before => before,
        };
        let after = match (self.within, before) {
            (Within::ThereIs, _) if self.holds[state] => Place::Fine,
            (Within::Always, Place::Fine) if !self.holds[state] => Place::Owing,
            (Within::Precedes(_), Place::Fine) if self.first[state] => Place::Settled,
            (Within::Precedes(_), Place::Fine) if self.holds[state] => Place::Owing,
            (_, before) => before,
        };
        // What has gone wrong for good needs no end of the scope, where that is not asked for.
        let is_lost = after == Place::Owing && !matches!(self.within, Within::ThereIs);
        if is_lost && self.is_open { None } else { Some(after) }
    }

    fn decide(&self, runs: &Runs<'_>) -> CheckResult {
        let enter = |before, state| (state, self.next(before, state));
        let initial = (0..runs.space.initial).map(|state| enter(Place::Outside, state));
        let product = Graph::of(initial, |&(state, place)| {
            let steps = runs.space.transitions[state].iter();
            steps.filter_map(move |(label, target)| Some((label.clone(), enter(place?, *target))))
        });
        if let Some((state, _)) = product.states.iter().find(|(_, place)| place.is_none()) {
            return CheckResult::Violated(*state);
        }
        if !self.is_open || !matches!(self.within, Within::ThereIs) {
            return CheckResult::Holds;
        }
        // No run may stay in a scope forever without the state that it requires.
        let is_fine = |node: usize| product.states[node].1 != Some(Place::Owing);
        runs.check_condition(
            &product,
            |node| product.states[node].0,
            is_fine,
            |fine| fine.finally().globally(),
        )
    }
}
