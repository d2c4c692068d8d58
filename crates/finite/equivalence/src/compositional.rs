//! Compositional verification of one concrete system (Garavel, Lang and Mateescu, Acta Informatica 2015).
//!
//! `network` turns the triples into components and synchronization vectors. `hierarchy` hides, minimizes and composes
//! them until one graph is left, and `observer` tells it which states the property can distinguish. This module decides
//! the property on that graph, and `lifting` turns a path in it into a run of the triples.

mod hierarchy;
mod lifting;
mod network;
mod observer;
mod slots;

use std::collections::VecDeque;

use hierarchy::Hierarchy;
use itertools::Itertools;
use network::Network;
use observer::Observer;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Phase;
use paramcheck_program::Structure;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand};
use paramcheck_program::replay::Counterexample;
use paramcheck_reference::bisimulation::Bisimulation;
use paramcheck_reference::lts::{Filter, TAU, Transition};
use paramcheck_reference::{LabelId, Lts, Schedule};
use rustc_hash::FxHashMap;
use slots::Slots;

use crate::{Error, Meter, Size};

/// The result for a property.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// The property holds. These are the sizes of the minimized components, and last that of the whole system.
    Holds(Vec<(String, Size)>),
    /// This run violates the property, unless it is unfair. It has not been replayed.
    Violated(Counterexample),
}

/// Returns a system that is bisimilar to a structure with one initial state, whose first label is `tau`.
///
/// # Errors
/// A limit is reached, or the structure cannot be split into components.
pub fn reduce(structure: &Structure, kind: Bisimulation, meter: &mut Meter<'_>) -> Result<Lts, Error> {
    meter.budget.progress.enter(Phase::Exploring);
    let slots = &Slots::new(structure);
    let network = Network::new(slots, &|label| label, meter)?;
    let mut observer = Observer::new(slots, &Condition::Constant(true));
    let mut lts = Hierarchy::new(&network, &mut observer, kind, meter)?.into_whole();
    lts.labels = structure.labels.clone();
    Ok(lts)
}

/// Decides the property of a program, without fairness.
///
/// # Errors
/// A limit is reached, or the program cannot be split into components.
pub fn decide(program: &Program<'_>, meter: &mut Meter<'_>) -> Result<Outcome, Error> {
    if program.schedule == Schedule::RoundRobin {
        return Err(Error::Unsupported("turns are not a part of this system"));
    }
    meter.budget.progress.enter(Phase::Exploring);
    let slots = &Slots::new(program.structure);
    let demand = &program.query.demand;
    let mut observer = Observer::new(slots, demand.condition());
    let kind = observer.bisimulation(demand);
    let visible = observer.labels();
    // The labels of the whole system are shifted by one, because any label of the program may be visible.
    let shown = |label: LabelId| if visible.contains(&label) { LabelId::new(label.index() + 1) } else { TAU };
    let network = Network::new(slots, &shown, meter)?;
    let hierarchy = Hierarchy::new(&network, &mut observer, kind, meter)?;
    let (whole, colors) = hierarchy.whole();
    let lts = &whole.lts;
    let judge = observer.judge();
    let holds = |state: u32, last: LabelId| judge.holds(colors[state as usize], last, lts.transitions(state));
    let Some(violation) = violation(lts, whole.initial as u32, demand, &holds) else {
        let sizes = slots.names.iter().cloned().zip(hierarchy.sizes());
        return Ok(Outcome::Holds(sizes.chain([("whole system".to_owned(), Size::of(lts))]).collect()));
    };
    let is_maximal = matches!(demand, Demand::Eventually(_)) || observer.observes_stuck();
    lifting::run(&hierarchy, &violation, is_maximal, meter)
}

/// A path in a graph. It is a lasso if `cycle` is not empty.
struct Path {
    first: u32,
    steps: Vec<Transition>,
    cycle: Vec<Transition>,
}

impl Path {
    fn last(&self) -> u32 {
        self.steps.last().map_or(self.first, |step| step.target)
    }
}

/// Returns a shortest path from one of `sources`, `along` some transitions, whose last transition `ends` it.
fn search(
    lts: &Lts,
    sources: impl Iterator<Item = u32>,
    along: impl Filter,
    ends: impl Filter,
) -> Option<Path> {
    let mut open: VecDeque<_> = sources.collect();
    let mut origins: FxHashMap<_, _> = open.iter().map(|state| (*state, None)).collect();
    while let Some(state) = open.pop_front() {
        for step in lts.transitions(state) {
            if ends(state, step) {
                let back =
                    std::iter::successors(Some((state, *step)), |(state, _)| origins[state]).collect_vec();
                let steps = back.iter().rev().map(|(_, step)| *step).collect();
                return Some(Path { first: back[back.len() - 1].0, steps, cycle: Vec::new() });
            } else if along(state, step) && !origins.contains_key(&step.target) {
                origins.insert(step.target, Some((state, *step)));
                open.push_back(step.target);
            }
        }
    }
    None
}

/// Returns a counterexample, given whether the condition `holds` in a state after a label.
fn violation(lts: &Lts, initial: u32, demand: &Demand, holds: &dyn Fn(u32, LabelId) -> bool) -> Option<Path> {
    let is_global = matches!(demand, Demand::Never(_) | Demand::Recoverable { is_always: true, .. });
    let is_open = |state, label| is_global || !holds(state, label);
    let along = |_, step: &Transition| is_open(step.target, step.label);
    let reach = |is_bad: &dyn Fn(u32, LabelId) -> bool| {
        let sources = || (0..initial).filter(|state| is_open(*state, TAU));
        let ends = |state, step: &Transition| along(state, step) && is_bad(step.target, step.label);
        let at_once = sources().find(|state| is_bad(*state, TAU));
        let at_once = at_once.map(|first| Path { first, steps: Vec::new(), cycle: Vec::new() });
        at_once.or_else(|| {
            let has_end = lts.edges(ends).next().is_some();
            if has_end { search(lts, sources(), along, ends) } else { None }
        })
    };

    match demand {
        Demand::Never(_) => reach(holds),
        Demand::Recoverable { .. } => {
            let goals = (0..lts.states() as u32).map(|state| holds(state, TAU)).collect();
            let recovers = lts.reaching(goals, |_, _| true);
            reach(&|state, _| !recovers[state as usize])
        }
        Demand::Eventually(_) => reach(&|state, _| lts.transitions(state).is_empty()).or_else(|| {
            let components = &lts.components(along);
            let is_inside = |state, step: &Transition| {
                along(state, step) && components[state as usize] == components[step.target as usize]
            };

            let path = reach(&|state, _| lts.transitions(state).iter().any(|step| is_inside(state, step)))?;
            let last = path.last();
            let cycle = search(lts, [last].into_iter(), is_inside, |state, step| {
                is_inside(state, step) && step.target == last
            })?;
            Some(Path { cycle: cycle.steps, ..path })
        }),
    }
}
