//! Finds counterexamples to induction. A model of a quantified query may have wrong sums, so the solver gets the
//! obligation in a small instance, and the reference semantics confirms its model.

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_rules::tree::RewritingTree;

use crate::export::steps::Write;
use crate::export::{Export, Exported, Meaning, Moment, Obligation, TOO_LARGE, operand_types};
use crate::prove::Gap;
use crate::solver::{Answer, Solver, SolverFailure, ask_for_values, charge_for};
use crate::term::{Term, all, any, apply, constant, equal, implies, integer, less, not, truth};
use crate::unroll::Finite;

/// The limit on the solver's work for each query. Z3 5.5 needs 800,000 for `examples/variables/bank.rws`.
const LIMIT: u64 = 1_500_000;

/// The maximum number of nodes of a query, and of one that is asked in each round of inference.
const MAX_SIZE: usize = 400_000;
const MAX_BRIEF_SIZE: usize = 30_000;

/// The maximum number of slots of an instance.
const MAX_SLOTS: usize = 1_000;

/// The work for confirming one counterexample, in budget checks.
const MAX_WORK: u64 = 2_000;

/// A state that satisfies the invariants, with a step that violates a property. It may be unreachable.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The instance.
    pub tree: RewritingTree,
    /// The state.
    pub state: State,
    /// The step. For `fault`, it has a runtime error. There is none if the state itself violates the property.
    pub step: Option<Step>,
}

/// The end of a search for counterexamples.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    /// One for each property, in any small instance.
    EachProperty,
    /// The same, but each gap also lists all steps that have one.
    EachStep,
    /// The first state from which there are any.
    FirstState,
}

/// The solver's answer about one instance.
enum Suspect {
    State(State),
    None,
    /// It has run out of work, so it is not asked again about as many components.
    TooHard,
}

/// Reads the answer `((term value))` to `get-value`.
fn value_of(answer: &str) -> Option<Term> {
    let words = answer.split(['(', ')', ' ']).filter(|word| !word.is_empty()).collect_vec();
    match words[..] {
        [.., "true"] => Some(truth(true)),
        [.., "false"] => Some(truth(false)),
        [.., "-", digits] => format!("-{digits}").parse().ok().map(integer),
        [.., digits] => digits.parse().ok().map(integer),
        [] => None,
    }
}

/// Reads a state from the answers to `get-value` for its slots.
fn state_of(finite: &Finite<'_>, answers: &[String]) -> Option<State> {
    let instance = &finite.instance;
    let mut values = answers.iter().map(|answer| value_of(answer));
    instance.slots.indices().map(|slot| finite.value(&values.next()??, instance.slot_type(slot))).collect()
}

impl Export<'_> {
    /// Returns the counterexamples to induction from one state of a small instance, at most one for each property.
    /// They are about the `wanted` properties and the invariants, and satisfy all invariants unless they are initial states.
    ///
    /// # Errors
    /// The solver fails, or the budget is exhausted.
    pub fn smallest_gaps(
        &mut self,
        wanted: &[usize],
        solver: &dyn Solver,
    ) -> Result<Vec<Gap>, SolverFailure> {
        let candidates = self.candidates(wanted);
        let open = self.obligations_of(&candidates);
        Ok(self.counterexamples(&open, &candidates, Extent::FirstState, solver)?.into_values().collect())
    }

    /// Returns a gap for each property with a counterexample to one of the `open` obligations, given the `premises`.
    pub(crate) fn counterexamples(
        &mut self,
        open: &[usize],
        premises: &BTreeSet<usize>,
        extent: Extent,
        solver: &dyn Solver,
    ) -> Result<BTreeMap<usize, Gap>, SolverFailure> {
        let mut open = open.to_vec();
        let mut gaps = BTreeMap::new();
        let mut too_hard = usize::MAX;
        for net in self.small_nets()? {
            let size = self.protocol.architecture.strip_bounds(net.tree()).size();
            if open.is_empty() || size >= too_hard {
                continue;
            }
            let Some(finite) = &self.finite(&net).filter(|finite| finite.instance.slots.len() <= MAX_SLOTS)
            else {
                continue;
            };

            while !open.is_empty() {
                let state = match self.suspect(&open, premises, finite, extent, solver)? {
                    Suspect::State(state) => state,
                    Suspect::None => break,
                    Suspect::TooHard => {
                        too_hard = size;
                        break;
                    }
                };

                let mut refuted = Vec::new();
                for &id in open.iter().unique_by(|id| self.subject_of(**id)) {
                    let (property, moment) = self.subject_of(id);
                    if let Ok(counterexample @ Some(_)) = self.confirmed(id, premises, finite, &state) {
                        let first = Gap {
                            property,
                            moment,
                            counterexample,
                            refuted: BTreeSet::new(),
                            is_tried: true,
                        };
                        gaps.entry(property).or_insert(first).refuted.insert(moment);
                        refuted.push((property, moment));
                    }
                }

                if refuted.is_empty() {
                    break;
                }
                match extent {
                    Extent::FirstState => return Ok(gaps),
                    Extent::EachProperty => {
                        open.retain(|id| !gaps.contains_key(&self.obligations[*id].property))
                    }
                    Extent::EachStep => open.retain(|id| !refuted.contains(&self.subject_of(*id))),
                }
            }
        }
        Ok(gaps)
    }

    /// Returns the property of an obligation, and the states that it is about.
    fn subject_of(&self, id: usize) -> (usize, Moment) {
        (self.obligations[id].property, self.obligations[id].moment)
    }

    /// Returns a state of an instance in which the solver finds one of the `open` obligations satisfied.
    fn suspect(
        &mut self,
        open: &[usize],
        premises: &BTreeSet<usize>,
        finite: &Finite<'_>,
        extent: Extent,
        solver: &dyn Solver,
    ) -> Result<Suspect, SolverFailure> {
        let mut slots = Vec::new();
        for (slot, address) in finite.instance.slots.iter().zip_eq(finite.addresses().iter()) {
            slots.push(self.symbol(Meaning::Variable(slot.variable), address.clone()));
        }

        let max_size = if extent == Extent::FirstState { MAX_BRIEF_SIZE } else { MAX_SIZE };
        let Ok(formula) = self.finite_formula(open, premises, finite, &slots, max_size) else {
            return Ok(Suspect::None);
        };
        let query = self.commands(&[formula], &slots);
        if !charge_for(solver, &query) {
            return Ok(Suspect::TooHard);
        }

        let mut terms = Vec::new();
        for slot in &slots {
            let mut text = String::new();
            self.write(slot, &mut text);
            terms.push(text);
        }
        Ok(match ask_for_values(solver, &query, &terms, LIMIT)? {
            (Answer::Satisfiable, values) => state_of(finite, &values).map_or(Suspect::None, Suspect::State),
            (Answer::Unsatisfiable, _) => Suspect::None,
            (Answer::Unknown, _) => Suspect::TooHard,
        })
    }

    /// Returns the formula that one of the `open` obligations is satisfied in an instance, whose state consists of `slots`.
    fn finite_formula(
        &mut self,
        open: &[usize],
        premises: &BTreeSet<usize>,
        finite: &Finite<'_>,
        slots: &[Term],
        max_size: usize,
    ) -> Exported<Term> {
        let mut size = 0;
        let mut unrolled = |export: &Self, formula: Term| {
            let formula = finite.unrolled(export, &formula, None)?;
            size += formula.size;
            if size > max_size { Err(TOO_LARGE) } else { Ok(formula) }
        };

        let mut starts = Vec::new();
        let mut others = Vec::new();
        for &id in open {
            let formula = self.within_bounds(id, finite, slots)?;
            let cases = if self.obligations[id].moment == Moment::Start { &mut starts } else { &mut others };
            cases.push(unrolled(self, formula)?);
        }

        let assumed = unrolled(self, all(self.premises(premises)))?;
        let cases = any([any(starts), all([assumed, any(others)])]);
        let background = all([self.is_state(finite, slots), all(self.axioms(slice::from_ref(&cases)))]);
        Ok(all([cases, unrolled(self, background)?]))
    }

    /// Returns the formula that `slots` are a state of the instance, in which unused cells have their initial value.
    fn is_state(&mut self, finite: &Finite<'_>, slots: &[Term]) -> Term {
        let protocol = self.protocol;
        let mut formulas = Vec::new();
        for ((slot_id, slot), value) in finite.instance.slots.enumerate().zip_eq(slots) {
            let declared = &protocol.variables[slot.variable];
            formulas.push(finite.contains(value, finite.instance.slot_type(slot_id)));
            if let (Some(length), Some(unused)) =
                (protocol.length_of(slot.variable), declared.initial.constant())
                && let [outer @ .., position] = &value.operands[..]
            {
                let is_used = less(position.clone(), self.symbol(Meaning::Variable(length), outer.to_vec()));
                formulas.push(implies(not(is_used), equal(value.clone(), constant(unused, &declared.ty))));
            }
        }
        all(formulas)
    }

    /// Returns the formula of an obligation, for arguments, witnesses and results that the instance has.
    fn within_bounds(&mut self, id: usize, finite: &Finite<'_>, slots: &[Term]) -> Exported<Term> {
        let protocol = self.protocol;
        let Obligation { property, moment, ref formula } = self.obligations[id];
        let step = self.steps[&moment].clone();
        let mut formulas = vec![formula.clone()];
        for symbol in Export::symbols_in(&[&formulas[..], &step.arguments].concat()) {
            if let Meaning::Constant(ty) = &self.symbols[symbol].meaning
                && protocol.is_value_sort(ty)
            {
                formulas.push(finite.contains(&apply(symbol, Vec::new()), ty));
            }
        }

        if moment == Moment::Start {
            for (slot, value) in finite.instance.slots.iter().zip_eq(slots) {
                formulas.push(equal(value.clone(), self.read(slot.variable, &value.operands, &step.writes)?));
            }
        } else if self.invariants.contains_key(&property) {
            for Write { path, variable, operands, value } in &step.writes {
                let types = operand_types(protocol, *variable)
                    .into_iter()
                    .chain([protocol.variables[*variable].ty.clone()]);
                let fits = all(operands
                    .iter()
                    .chain([value])
                    .zip_eq(types)
                    .map(|(term, ty)| finite.contains(term, &ty)));
                formulas.push(self.forall(&path.loops, implies(path.condition.clone(), fits)));
            }
        }
        Ok(all(formulas))
    }

    /// Returns the counterexample to an obligation that begins in `state`, if the reference semantics has one.
    fn confirmed(
        &self,
        id: usize,
        premises: &BTreeSet<usize>,
        finite: &Finite<'_>,
        state: &State,
    ) -> Result<Option<Counterexample>, Stop> {
        let interpreter = Interpreter::new(&finite.instance, &self.budget.with_work(MAX_WORK));
        let state = interpreter.spread(state);
        let Obligation { property, moment, .. } = self.obligations[id];
        for position in premises
            .iter()
            .filter(|position| moment != Moment::Start && self.invariants.contains_key(position))
        {
            if let SafetyGoal::Condition(error) = self.properties[*position].goal
                && interpreter.holds(error, &state)? != Ok(false)
            {
                return Ok(None);
            }
        }

        let tree = finite.instance.net.tree().clone();
        if let (Moment::Start | Moment::State, SafetyGoal::Condition(error)) =
            (moment, self.properties[property].goal)
        {
            let is_in_scope = moment == Moment::State || interpreter.is_initial(&state) == Ok(true);
            let violates = is_in_scope && interpreter.holds(error, &state)? != Ok(false);
            return Ok(violates.then_some(Counterexample { tree, state, step: None }));
        }

        for step in interpreter.steps(&state, &interpreter.known(&state))? {
            let violates = match (self.properties[property].goal, &step.target) {
                _ if step.origin.action().map(Moment::Step) != Some(moment) => false,
                (SafetyGoal::Fault, target) => target.is_err(),
                (SafetyGoal::Condition(error), Ok(target)) => interpreter.holds(error, target)? != Ok(false),
                (SafetyGoal::Condition(_), Err(_)) => false,
            };
            if violates {
                return Ok(Some(Counterexample { tree, state, step: Some(step) }));
            }
        }
        Ok(None)
    }
}
