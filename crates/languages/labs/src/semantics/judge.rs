//! Decides whether a run is a counterexample to a property, by the definition of its modality (see
//! `docs/reference/labs.md`).
//!
//! The input is a run that has been replayed on the reference semantics, and the output is a [`Judgment`].
//! Only `fairly` and `fairly_inf` require a search, of the states that are reachable from the end of the run.

use std::collections::BTreeSet;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::graph::Graph;
use paramcheck_reference::starved;
use paramcheck_temporal::system::{End, Run};

use super::evaluate::{Halt, holds_in};
use super::step::{Fairness, Label, State, Stepper};
use super::store::Store;
use crate::syntax::model::{Expr, Modality, Property, Within};

/// The maximum number of states to search from the end of a run.
const MAX_CLOSURE_STATES: usize = 100_000;
/// The maximum total number of values, pending messages and ranks in these states.
const MAX_CLOSURE_SIZE: usize = 1 << 26;

/// The conclusion that a run allows about a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Judgment {
    /// The run is a counterexample. If the formula has become unreachable, this contains the size of the
    /// closed set of states that shows it.
    Violated(Option<usize>),
    /// The run is not a counterexample, for the given reason.
    Nothing(&'static str),
    /// Too many states are reachable from the end of the run.
    TooMuch,
}

/// Decides whether a fair run violates `property`. With `max_steps`, the property applies to runs of
/// at most that many steps. `budget` limits the search from the end of the run.
///
/// # Errors
/// Evaluating a formula fails in some state of the run, or of that search.
pub fn judge(
    stepper: &mut Stepper<'_>,
    property: &Property,
    run: &Run<&State, &Label>,
    max_steps: Option<usize>,
    budget: &Budget,
) -> Result<Judgment, Halt> {
    let system = stepper.system();
    let rules = stepper.rules();
    let mut states: Vec<&State> = run.positions.iter().map(|(state, _)| *state).collect();
    if let End::Loop(from) = run.end {
        states.push(states[from]);
    }

    let truths = |formula: &Expr| -> Result<Vec<bool>, Halt> {
        states.iter().map(|state| holds_in(system, formula, &state.store.cells, &rules)).collect()
    };
    let holds = truths(&property.formula)?;
    let never = holds.iter().all(|holds| !holds);
    let holds_at_end = holds[holds.len() - 1];
    let is_long = max_steps.is_some_and(|limit| holds.len() > limit);
    let is_over = run.end != End::Open || is_long;
    let continues = "the run can continue, and the formula may hold later";
    let met = "the formula holds in some state of the run";
    Ok(match &property.modality {
        Modality::Always if holds.iter().all(|holds| *holds) => {
            Judgment::Nothing("the formula holds in every state of the run")
        }
        Modality::Always => Judgment::Violated(None),
        Modality::Eventually { is_finally } => {
            let is_last = *is_finally && max_steps.is_some();
            match (if is_last { !holds_at_end } else { never }, is_over) {
                (true, true) => Judgment::Violated(None),
                (true, false) => Judgment::Nothing(continues),
                (false, _) => Judgment::Nothing(met),
            }
        }
        Modality::Fairly if !never => Judgment::Nothing(met),
        Modality::Fairly | Modality::FairlyInfinite => {
            closure(stepper, states[states.len() - 1], &property.formula, budget)?
        }
        Modality::Ltl(temporal) => {
            let alphabet = property.alphabet();
            let mut positions = Vec::new();
            for (state, step) in &run.positions {
                positions
                    .push((property.letter(system, &state.store, &rules)?, step.map(|_| alphabet.empty())));
            }
            match alphabet.value(&temporal.formula, &Run { positions, end: run.end }) {
                Some(false) => Judgment::Violated(None),
                _ => Judgment::Nothing("the run satisfies the formula, or may do so if it continues"),
            }
        }
        Modality::Scope { is_open, opens, closes, within } => {
            // A scope may open late in a cycle and extend into its next round, so two more rounds are added.
            let truths = |formula: &Expr| {
                let values = truths(formula)?;
                let round = if let End::Loop(step) = run.end { &values[step + 1..] } else { &[] };
                Ok::<_, Halt>([&values, round, round].concat())
            };
            let first = within.first().map(&truths).transpose()?;
            let holds = truths(&property.formula)?;
            let scopes = Scopes {
                opens: truths(opens)?,
                closes: truths(closes)?,
                is_universal: matches!(within, Within::Always),
                holds,
                first,
            };
            if scopes.is_violated(*is_open, run.end) {
                Judgment::Violated(None)
            } else {
                Judgment::Nothing("every scope in the run satisfies the property")
            }
        }
    })
}

/// Whether a run is fair to every agent. A step that causes a runtime error does not make its agent enabled.
///
/// # Errors
/// The steps of a state on its cycle cannot all be listed.
pub(crate) fn is_fair(stepper: &mut Stepper<'_>, run: &Run<&State, &Label>) -> Result<bool, Stop> {
    let fairness = stepper.rules().fairness;
    let (End::Loop(from), Fairness::Weak | Fairness::Strong) = (run.end, fairness) else { return Ok(true) };

    let mut enabled = Vec::new();
    let mut acting = BTreeSet::new();
    for (state, step) in &run.positions[from..] {
        let steps = stepper.successors(state).into_iter().filter(|(_, outcome)| outcome.is_ok());
        enabled.push(steps.map(|(label, _)| label.agent()).collect());
        stepper.check_complete()?;
        stepper.check_work()?;
        acting.extend(step.map(Label::agent));
    }
    Ok(starved(fairness, &enabled, &acting).is_none())
}

/// Judges the claim that `formula` is false in all states that are reachable from `from`.
fn closure(
    stepper: &mut Stepper<'_>,
    from: &State,
    formula: &Expr,
    budget: &Budget,
) -> Result<Judgment, Halt> {
    let system = stepper.system();
    let rules = stepper.rules();
    let limit = MAX_CLOSURE_STATES.min(MAX_CLOSURE_SIZE / Store::size(system).max(1));

    // The search ends early with the result of this function.
    let mut pace = budget.pace();
    let graph = Graph::explore([from.clone()], limit, |state, each| {
        if holds_in(system, formula, &state.store.cells, &rules).map_err(Err)? {
            let reason = "a state that satisfies the formula is reachable from the end of the run";
            return Err(Ok(Judgment::Nothing(reason)));
        }
        for next in stepper.successors(state).into_iter().filter_map(|(_, outcome)| outcome.ok()) {
            each((), next);
        }
        pace().and(stepper.check_complete()).map_err(|_| Ok(Judgment::TooMuch))
    });
    graph.map_or_else(
        |cut| cut.into_error(Ok(Judgment::TooMuch)),
        |graph| Ok(Judgment::Violated(Some(graph.states.len()))),
    )
}

/// The truth values of a scope property's formulas in each state of a run.
struct Scopes {
    opens: Vec<bool>,
    closes: Vec<bool>,
    holds: Vec<bool>,
    /// The values of the left operand of `precedes`, or `None` for the other patterns.
    first: Option<Vec<bool>>,
    is_universal: bool,
}

impl Scopes {
    fn is_violated(&self, is_open: bool, ending: End) -> bool {
        let length = self.holds.len();
        let mut from = 0;
        while let Some(begin) = (from..length).find(|at| self.opens[*at] && !self.closes[*at]) {
            match (begin..length).find(|at| self.closes[*at]) {
                Some(end) if !self.is_satisfied(begin, end) => return true,
                Some(end) => from = end + 1,
                None => {
                    let is_forever = match ending {
                        End::Stops => true,
                        End::Loop(step) => !self.closes[step..].contains(&true),
                        End::Open => false,
                    };
                    // A violation of `always` or `precedes` is final, however the run continues.
                    let is_lost = self.is_universal || self.first.is_some();
                    return is_open && (is_forever || is_lost) && !self.is_satisfied(begin, length);
                }
            }
        }
        false
    }

    /// Whether the states at positions `from..to` satisfy the pattern.
    fn is_satisfied(&self, from: usize, to: usize) -> bool {
        let holds = &self.holds[from..to];
        match &self.first {
            _ if self.is_universal => holds.iter().all(|holds| *holds),
            None => holds.contains(&true),
            Some(first) => {
                let before = first[from..to].iter().take_while(|first| !**first).count();
                holds[..before].iter().all(|holds| !holds)
            }
        }
    }
}
