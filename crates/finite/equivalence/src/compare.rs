//! Decides a relation between two labeled transition systems, and minimizes one modulo a bisimilarity.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::bisimulation::{Bisimulation, saturated};
use paramcheck_reference::lts::{TAU, Transition};
use paramcheck_reference::relation::{Equivalence, Relation};
use paramcheck_reference::traces::{Simulation, after, closure, has_trace};
use paramcheck_reference::{LabelId, Lts};

use crate::refine::{Minimized, minimize};
use crate::{Error, Meter, Size, distinguish};

/// The maximum length of a printed formula, in bytes.
const MAX_SHOWN: usize = 4_000;

/// The checked result of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The systems are related by a bisimulation with this many classes.
    Bisimilar(usize),
    /// The traces are included, by simulations with this many pairs.
    Simulated(usize),
    /// This formula holds for the first system and not for the second.
    Formula(String),
    /// Only one of the systems has a trace.
    Trace {
        /// The position of that system.
        side: usize,
        /// The actions of the trace.
        actions: Vec<String>,
    },
}

/// Returns the coarsest kind of bisimulation that implies `equivalence`.
pub fn finer(equivalence: Equivalence) -> Bisimulation {
    match equivalence {
        Equivalence::Strong | Equivalence::Trace => Bisimulation::Strong,
        Equivalence::Divbranching => Bisimulation::Divbranching,
        Equivalence::Branching | Equivalence::Weak | Equivalence::WeakTrace => Bisimulation::Branching,
    }
}

fn minimize_uncolored(lts: &Lts, kind: Bisimulation, budget: &Budget) -> Result<Minimized, Error> {
    minimize(lts, &vec![0; lts.states()], kind, budget)
}

/// Minimizes the system of the weak steps.
fn minimize_weakly(lts: &Lts, meter: &Meter<'_>) -> Result<Minimized, Error> {
    let weak = saturated(lts, usize::try_from(meter.work).unwrap_or(usize::MAX), meter.budget)?;
    minimize_uncolored(&weak, Bisimulation::Strong, meter.budget)
}

/// Minimizes modulo strong bisimilarity, under which terminated states differ from all others.
///
/// # Errors
/// See [`minimize`].
pub fn minimize_with_termination(lts: &Lts, budget: &Budget) -> Result<Minimized, Error> {
    let colors = (0..lts.states() as u32).map(|state| lts.is_terminated(state).into()).collect_vec();
    minimize(lts, &colors, Bisimulation::Strong, budget)
}

/// Whether two complete systems are related by [`minimize_with_termination`]. Labels are compared by their text.
///
/// # Errors
/// See [`minimize`].
pub fn are_bisimilar(one: &Lts, other: &Lts, budget: &Budget) -> Result<bool, Error> {
    let (both, initial) = side_by_side([one, other]);
    let Minimized { blocks, .. } = minimize_with_termination(&both, budget)?;
    Ok(initial.iter().map(|state| blocks.get(*state as usize)).all_equal())
}

/// Returns a system with the fewest states that is bisimilar to a complete one.
///
/// # Errors
/// A limit is reached, or `equivalence` is not a bisimilarity.
pub fn reduce(lts: &Lts, equivalence: Equivalence, meter: &Meter<'_>) -> Result<Lts, Error> {
    let reduced = match equivalence {
        Equivalence::Strong => minimize_with_termination(lts, meter.budget)?.lts,
        _ if equivalence.is_linear() => return Err(Error::Unsupported("only bisimilarities have quotients")),
        _ => minimize_uncolored(lts, finer(equivalence), meter.budget)?.lts,
    };
    if equivalence != Equivalence::Weak {
        return Ok(reduced);
    }
    // The quotient gets the original steps, which are far fewer than the weak ones.
    let Minimized { lts: weak, blocks } = minimize_weakly(&reduced, meter)?;
    let mut result = Lts::new(lts.labels.clone(), Vec::new());
    for (block, members) in blocks.iter().zip(0..).into_group_map().into_iter().sorted() {
        let steps = members.iter().flat_map(|state| reduced.transitions(*state));
        let steps = steps.map(|step| Transition::new(step.label, blocks[step.target as usize]));
        let is_terminated = members.iter().any(|state| reduced.is_terminated(*state));
        let steps = steps.filter(|step| *step != Transition::new(TAU, *block)).sorted().dedup().collect_vec();
        let mut needed = Vec::new();
        for step in &steps {
            meter.budget.check()?;
            if !steps.iter().any(|first| first != step && implies(&weak, first, step)) {
                needed.push(*step);
            }
        }
        result.push(is_terminated, needed);
    }
    Ok(result)
}

/// Whether `first`, followed by a step of `weak`, has the effect of `step`. A weak quotient has no cycle of `tau`
/// steps, so all implied steps can be removed together (Eloranta, BIT 1991).
fn implies(weak: &Lts, first: &Transition, step: &Transition) -> bool {
    let rest = if first.label == TAU {
        step.label
    } else if first.label == step.label {
        TAU
    } else {
        return false;
    };
    weak.transitions(first.target).binary_search(&Transition::new(rest, step.target)).is_ok()
}

/// Returns the class of each state of two complete systems, under `equivalence` if it is a bisimilarity, and
/// otherwise under the [`finer`] one. The partition is checked.
///
/// # Errors
/// A limit is reached.
pub fn classes(
    sides: [&Lts; 2],
    equivalence: Equivalence,
    meter: &Meter<'_>,
) -> Result<[Vec<u32>; 2], Error> {
    let (both, initial) = side_by_side(sides);
    let Minimized { lts, mut blocks } = minimize_uncolored(&both, finer(equivalence), meter.budget)?;
    if equivalence == Equivalence::Weak {
        let coarser = minimize_weakly(&lts, meter)?.blocks;
        blocks.iter_mut().for_each(|block| *block = coarser[*block as usize]);
    }
    let second = blocks.split_off(initial[1] as usize);
    Ok([blocks, second])
}

/// Returns the disjoint union, and the initial state of each system in it.
fn side_by_side(sides: [&Lts; 2]) -> (Lts, [u32; 2]) {
    let mut both = Lts::default();
    let initial = sides.map(|side| both.append(side, |label| label));
    (both, initial)
}

/// Decides whether two complete systems are related. Labels are compared by their text, and termination is ignored.
///
/// # Errors
/// A limit is reached, or the evidence is rejected.
pub fn compare(sides: [&Lts; 2], relation: Relation, meter: &mut Meter<'_>) -> Result<Outcome, Error> {
    let (both, initial) = side_by_side(sides);
    let equivalence = relation.equivalence;
    meter.largest = sides.into_iter().map(Size::of).fold(meter.largest, Size::max);

    // Minimization often decides the comparison, and otherwise shrinks the search for evidence.
    let image =
        |Minimized { lts, blocks }, states: [u32; 2]| (lts, states.map(|state| blocks[state as usize]));
    let (mut reduced, mut states) =
        image(minimize_uncolored(&both, finer(equivalence), meter.budget)?, initial);
    if equivalence == Equivalence::Weak && states[0] != states[1] {
        (reduced, states) = image(minimize_weakly(&reduced, meter)?, states);
    }
    if states[0] == states[1] {
        return Ok(Outcome::Bisimilar(reduced.states()));
    }

    let work = meter.work;
    let formula =
        (!equivalence.is_linear()).then(|| distinguish::formula(&reduced, states, equivalence, meter));
    if let Some(formula) =
        formula.filter(|result| !matches!(result, Err(Error::Stopped(Stop::Work)))).transpose()?
    {
        let values = formula.values(&both, meter.budget)?;
        return match initial.map(|state| values[state as usize]) {
            [true, false] => Ok(Outcome::Formula(formula.show(&both.labels, MAX_SHOWN))),
            _ => Err(Error::Rejected("a distinguishing formula")),
        };
    }

    // A trace also distinguishes two systems whose formula is too large.
    meter.work = work;
    let is_weak = finer(equivalence) != Bisimulation::Strong;
    let mut pairs = 0;
    for side in 0..if relation.is_inclusion { 1 } else { 2 } {
        let ordered = |states: [u32; 2]| [states[side], states[1 - side]];
        match include(&reduced, ordered(states), is_weak, meter)? {
            Ok(simulation) if simulation.proves(&reduced, ordered(states), is_weak, meter.budget)? => {
                pairs += simulation.pairs.len();
            }
            Err(trace)
                if ordered(initial).map(|state| has_trace(&both, state, &trace, is_weak))
                    == [true, false] =>
            {
                let actions = trace.iter().map(|label| both.labels[*label].clone()).collect();
                return Ok(Outcome::Trace { side, actions });
            }
            _ => return Err(Error::Rejected("the evidence for a trace inclusion")),
        }
    }

    if equivalence.is_linear() { Ok(Outcome::Simulated(pairs)) } else { Err(Stop::Work.into()) }
}

/// Returns a proof that the traces of the first state are traces of the second, or a trace that is not.
fn include(
    lts: &Lts,
    [first, second]: [u32; 2],
    is_weak: bool,
    meter: &mut Meter<'_>,
) -> Result<Result<Simulation, Vec<LabelId>>, Error> {
    let mut found = Simulation::default();
    found.sets.insert(closure(lts, [second], is_weak));
    found.pairs.insert((first, 0));
    // For each pair, its predecessor and the label between them.
    let mut origins = vec![(0, TAU)];
    let mut open = VecDeque::from([0]);

    while let Some(pair) = open.pop_front() {
        let (state, set) = found.pairs[pair];
        for step in lts.transitions(state) {
            meter.spend(
                found.sets[set].len(),
                Size { states: origins.len(), transitions: origins.len() - 1 },
            )?;
            let next = after(lts, &found.sets[set], step.label, is_weak);
            if next.is_empty() {
                let back =
                    std::iter::successors(Some((pair, step.label)), |&(at, _)| (at > 0).then(|| origins[at]));
                let trace =
                    back.map(|(_, label)| label).filter(|label| !is_weak || *label != TAU).collect_vec();
                return Ok(Err(trace.into_iter().rev().collect()));
            }

            if let (new, true) = found.pairs.insert_full((step.target, found.sets.insert_full(next).0)) {
                origins.push((pair, step.label));
                if is_weak && step.label == TAU { open.push_front(new) } else { open.push_back(new) }
            }
        }
    }
    Ok(Ok(found))
}
