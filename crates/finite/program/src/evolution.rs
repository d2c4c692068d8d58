//! The semantics of a triple structure: the evolution condition of Definition 3.2, with priority for start
//! and join triples.

use std::cmp::Ordering;
use std::convert::Infallible;
use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_reference::graph::{Cut, Graph};
use paramcheck_reference::lts::{TAU, Transition};
use paramcheck_reference::{Incomplete, LabelId, Lts};
use rustc_hash::{FxHashMap, FxHashSet};

use super::expression::{DefinitionId, Expression, Reference, Variable};
use super::triple::{CounterId, Location, LocationId, Structure, Triple, TripleId};

/// A state of a structure.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    /// The location of each counter.
    pub counters: Vec<LocationId>,
    /// The value of each variable.
    pub values: Vec<i64>,
}

impl State {
    /// The location of a counter.
    pub fn location(&self, counter: CounterId) -> LocationId {
        self.counters[counter.index()]
    }
}

impl Structure {
    /// Evaluates an expression in a state. Returns `None` if it has no value.
    pub fn value(&self, expression: &Expression, state: &State) -> Option<i64> {
        self.value_with(expression, state, &mut FxHashMap::default())
    }

    /// Like [`Structure::value`]. `known` has the definitions that have been evaluated, each of which may be used many times.
    fn value_with(
        &self,
        expression: &Expression,
        state: &State,
        known: &mut FxHashMap<DefinitionId, i64>,
    ) -> Option<i64> {
        expression.value(&mut |reference| match reference {
            Reference::Variable(variable) => Some(state.values[variable.index()]),
            Reference::Element(array, index) => {
                let index = usize::try_from(self.value_with(index, state, known)?).ok()?;
                let array = &self.arrays[*array];
                (index < array.count).then(|| state.values[array.first.index() + index])
            }
            Reference::At(counter, locations) => Some(locations.contains(&state.location(*counter)).into()),
            Reference::Defined(id) | Reference::Truth(id) => {
                if let Some(value) = known.get(id) {
                    return Some(*value);
                }
                let value = self.value_with(&self.definitions[*id].value, state, known)?;
                known.insert(*id, value);
                Some(value)
            }
        })
    }

    /// Whether an expression has a value other than 0 in a state.
    pub fn holds(&self, expression: &Expression, state: &State) -> bool {
        expression.is_true() || self.value(expression, state).is_some_and(|value| value != 0)
    }

    /// Whether the entry condition and the guard of a triple hold.
    pub(crate) fn is_enabled(&self, state: &State, triple: &Triple) -> bool {
        let offers = |counter: CounterId| {
            self.location(counter, state.location(counter)).map_or(&[][..], |location| &location.offers)
        };
        triple.entry.iter().all(|(counter, offer)| offers(*counter).binary_search(offer).is_ok())
            && self.holds(&triple.guard, state)
    }

    /// Whether every agent has terminated, and [`Structure::termination`] holds.
    pub fn is_terminated(&self, state: &State) -> bool {
        self.agents.iter().all(|agent| {
            self.location(agent.counter, state.location(agent.counter))
                .is_some_and(|location| location.is_final)
        }) && self.termination.iter().all(|condition| self.holds(condition, state))
    }

    fn location(&self, counter: CounterId, location: LocationId) -> Option<&Location> {
        self.counters.get(counter)?.locations.get(location)
    }
}

/// An interpreter for a structure. It indexes triples by location to avoid testing all of them.
#[derive(Debug)]
pub struct Evolution<'a> {
    structure: &'a Structure,
    /// For each location of each counter, the steps whose first entry condition is offered there, sorted.
    steps: IndexVec<CounterId, Vec<Vec<TripleId>>>,
    /// The steps without entry condition.
    free: Vec<TripleId>,
    /// For each location, the start and join triples of which some entry condition is offered there.
    silent: IndexVec<CounterId, Vec<Vec<TripleId>>>,
}

impl<'a> Evolution<'a> {
    /// Indexes a structure, which must be well-formed.
    pub fn new(structure: &'a Structure) -> Self {
        let holders = holders(structure);
        let nothing = || {
            let none = |counter: &super::triple::Counter| vec![Vec::new(); counter.locations.len()];
            structure.counters.iter().map(none).collect::<IndexVec<CounterId, Vec<Vec<TripleId>>>>()
        };
        let mut steps = nothing();
        let mut silent = nothing();
        let mut free = Vec::new();
        for (id, triple) in structure.triples.enumerate() {
            let (index, conditions) = match (triple.label(), triple.entry.first()) {
                (Some(_), None) => {
                    free.push(id);
                    continue;
                }
                (Some(_), Some(first)) => (&mut steps, std::slice::from_ref(first)),
                (None, _) => (&mut silent, triple.entry.as_slice()),
            };
            for (counter, offer) in conditions {
                let here = holders.get(offer.0 as usize).map_or(&[][..], Vec::as_slice);
                for location in here {
                    index[*counter][location.index()].push(id);
                }
            }
        }
        Evolution { structure, steps, free, silent }
    }

    /// Returns the initial states after the start triples, in lexicographic order. There is one for each
    /// initial valuation that satisfies the assumption.
    pub fn initial(&self) -> Vec<State> {
        self.each_initial().collect()
    }

    /// Like [`Evolution::initial`], but lazy.
    pub fn each_initial(&self) -> impl Iterator<Item = State> + '_ {
        let variables = &self.structure.variables;
        let has_some = variables.iter().all(|variable| !variable.initial.is_empty());
        let mut next: Option<Vec<usize>> = has_some.then(|| vec![0; variables.len()]);
        let choices = std::iter::from_fn(move || {
            let numbers = next.take()?;
            let values = variables
                .iter()
                .zip(&numbers)
                .map(|(one, number)| one.initial.get(*number))
                .collect::<Option<_>>()?;
            // Advance like an odometer, last variable first.
            let mut numbers = numbers;
            for (variable, number) in variables.iter().zip(&mut numbers).rev() {
                *number += 1;
                if *number < variable.initial.len() {
                    next = Some(numbers);
                    break;
                }
                *number = 0;
            }
            Some(values)
        });
        choices.filter_map(|values| self.start(values))
    }

    /// Returns the initial state with these values, after the start triples, if there is one.
    pub fn start(&self, values: Vec<i64>) -> Option<State> {
        let Structure { variables, counters, assumption, .. } = self.structure;
        let is_initial = |(variable, value): (&Variable, &i64)| variable.initial.contains(*value);
        (values.len() == variables.len() && variables.iter().zip(&values).all(is_initial)).then_some(())?;
        let mut state = State { counters: counters.iter().map(|counter| counter.initial).collect(), values };
        assumption.iter().all(|assumption| self.structure.holds(assumption, &state)).then_some(())?;
        self.settle(&mut state, &mut counters.indices().collect());
        Some(state)
    }

    /// Returns the locations after the start triples, which must not read variables.
    pub(crate) fn started_counters(&self) -> Vec<LocationId> {
        let counters = &self.structure.counters;
        let mut state =
            State { counters: counters.iter().map(|counter| counter.initial).collect(), values: Vec::new() };
        self.settle(&mut state, &mut counters.indices().collect());
        state.counters
    }

    /// Returns the enabled steps in ascending order, each with the state after the step and any start and
    /// join triples. A step with several outcomes appears once per outcome.
    pub fn successors(&self, state: &State) -> Vec<(TripleId, State)> {
        let mut successors = Vec::new();
        let ControlFlow::Continue(()) = self.each_successor::<Infallible>(state, |id, next| {
            successors.push((id, next));
            ControlFlow::Continue(())
        });
        successors
    }

    /// Calls `each` on the [successors](Evolution::successors) until it breaks. Use this when they may not
    /// all fit in memory.
    pub fn each_successor<B>(
        &self,
        state: &State,
        mut each: impl FnMut(TripleId, State) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        self.visit_successors(state, &mut Scratch::default(), |id, next| each(id, next.clone()))
    }

    /// Like [`Evolution::each_successor`], but does not allocate once `scratch` is large enough.
    fn visit_successors<B>(
        &self,
        state: &State,
        scratch: &mut Scratch,
        each: impl FnMut(TripleId, &State) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        self.visit(state, usize::MAX, scratch, each)
    }

    /// Explores at most `max_states` states breadth first. Returns the labeled transition system and the steps
    /// that occur in it. Several initial states are the `tau` successors of an additional root.
    pub fn lts(&self, max_states: usize, budget: &Budget) -> (Lts, FxHashSet<TripleId>) {
        budget.progress.enter(Phase::Exploring);
        let mut pace = budget.pace();
        let mut expanded = 0;
        let root = self.each_initial().dedup().exactly_one().ok();

        let (graph, cut) = Graph::explore_partly([root], max_states, |state, each| {
            expanded += 1;
            budget.progress.set(expanded);
            let Some(state) = state else {
                return self.each_initial().try_for_each(|initial| {
                    each(None, Some(initial));
                    Ok(pace()?)
                });
            };

            let mut outcomes = (None, 0);
            let flow = self.each_successor(state, |id, next| {
                // The outcomes of one step all differ, and may be too many to list.
                outcomes = (Some(id), if outcomes.0 == Some(id) { outcomes.1 + 1 } else { 1 });
                if outcomes.1 > max_states {
                    return ControlFlow::Break(Incomplete::States(max_states));
                }
                each(Some(id), Some(next));
                pace().map_or_else(|stop| ControlFlow::Break(stop.into()), ControlFlow::Continue)
            });
            flow.break_value().map_or(Ok(()), Err)
        });

        let structure = self.structure;
        let mut lts = Lts::new(
            structure.labels.clone(),
            structure.agents.iter().map(|agent| agent.name.clone()).collect(),
        );
        let known = lts.labels.iter().position(|label| label == "tau").map(LabelId::new);
        let is_needed = graph.states.first() == Some(&None);
        let silent = known.or_else(|| is_needed.then(|| lts.labels.push("tau".to_owned()))).unwrap_or(TAU);

        let mut taken = FxHashSet::default();
        for (number, (state, steps)) in graph.states.iter().zip(graph.transitions).enumerate() {
            lts.add_state(state.as_ref().is_some_and(|state| structure.is_terminated(state)));
            let transitions = steps.into_iter().filter_map(|(id, target)| {
                taken.extend(id);
                let triple = id.map(|id| &structure.triples[id]);
                Some(Transition {
                    label: triple.map_or(Some(silent), Triple::label)?,
                    target: target as u32,
                    agents: lts.agent_set(triple.map_or(&[], |triple| &triple.agents)),
                })
            });
            let transitions = transitions.collect();
            match number.cmp(&graph.expanded) {
                Ordering::Less => lts.expand(transitions),
                Ordering::Equal => lts.expand_partly(transitions),
                Ordering::Greater => {}
            }
        }

        lts.incomplete = cut.map(|cut| match cut {
            Cut::States => Incomplete::States(max_states),
            Cut::Failed(reason) => reason,
        });
        (lts, taken)
    }

    /// Returns the enabled steps, each with its first outcome.
    pub(crate) fn first_outcomes(&self, state: &State) -> Vec<(TripleId, State)> {
        let mut found = Vec::new();
        let ControlFlow::Continue(()) =
            self.visit::<Infallible>(state, 1, &mut Scratch::default(), |id, next| {
                found.push((id, next.clone()));
                ControlFlow::Continue(())
            });
        found
    }

    /// Iterates over the outcomes of an enabled step.
    pub fn outcomes(&self, state: State, id: TripleId) -> impl Iterator<Item = State> {
        let triple = &self.structure.triples[id];
        let moving = triple.cases.iter().filter_map(|cases| {
            let (_, to) = cases.targets.iter().find(|(from, _)| *from == state.location(cases.counter))?;
            Some(to.iter().map(|&to| (cases.counter, to)))
        });
        moving.multi_cartesian_product().filter_map(move |targets| {
            let mut next = state.clone();
            self.take(&mut next, triple).then(|| {
                targets.iter().for_each(|(counter, to)| next.counters[counter.index()] = *to);
                self.settle(&mut next, &mut triple.targets().map(|(counter, _)| counter).collect());
                next
            })
        })
    }

    /// Calls `each` with at most `most` outcomes of every step.
    fn visit<B>(
        &self,
        state: &State,
        most: usize,
        scratch: &mut Scratch,
        mut each: impl FnMut(TripleId, &State) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        let Scratch { candidates, changed, next } = scratch;
        self.candidates(state, candidates);
        for id in candidates {
            let triple = &self.structure.triples[*id];
            if !triple.cases.is_empty() {
                self.outcomes(state.clone(), *id).take(most).try_for_each(|next| each(*id, &next))?;
                continue;
            }
            if self.step(state, triple, next, changed) {
                each(*id, next)?;
            }
        }
        ControlFlow::Continue(())
    }

    /// Lists the steps whose entry condition and guard hold, ascending.
    #[inline]
    pub(crate) fn candidates(&self, state: &State, candidates: &mut Vec<TripleId>) {
        candidates.clone_from(&self.free);
        for (counter, here) in self.steps.enumerate() {
            candidates.extend(here.get(state.location(counter).index()).into_iter().flatten());
        }
        candidates.retain(|id| self.structure.is_enabled(state, &self.structure.triples[*id]));
        candidates.sort_unstable();
    }

    /// Sets `next` to the state after an enabled step without cases. Returns false if a value is undefined or out of bounds.
    #[inline]
    fn step(&self, state: &State, triple: &Triple, next: &mut State, changed: &mut Vec<CounterId>) -> bool {
        next.counters.clone_from(&state.counters);
        next.values.clone_from(&state.values);
        if !self.take(next, triple) {
            return false;
        }
        changed.clear();
        changed.extend(triple.exit.iter().map(|(counter, _)| *counter));
        self.settle(next, changed);
        true
    }

    /// Takes an enabled triple. Returns false and leaves `state` unchanged if a value is undefined or out of
    /// bounds.
    fn take(&self, state: &mut State, triple: &Triple) -> bool {
        if !triple.assignments.is_empty() {
            let Some(values) = self.assigned(state, triple) else { return false };
            state.values = values;
        }
        for (counter, location) in &triple.exit {
            if let Some(at) = state.counters.get_mut(counter.index()) {
                *at = *location;
            }
        }
        true
    }

    /// Returns the values after a triple, or `None` if one is undefined or out of bounds.
    fn assigned(&self, state: &State, triple: &Triple) -> Option<Vec<i64>> {
        let mut new = state.values.clone();
        for assignment in &triple.assignments {
            let value = self.structure.value(&assignment.value, state)?;
            let variable = self.structure.variables.get(assignment.variable)?;
            if !(variable.least..=variable.greatest).contains(&value) {
                return None;
            }
            *new.get_mut(assignment.variable.index())? = value;
        }
        Some(new)
    }

    /// Takes start and join triples until none is enabled. Initially, only triples on the `changed` counters
    /// may be enabled. The order does not affect the result.
    fn settle(&self, state: &mut State, changed: &mut Vec<CounterId>) {
        while let Some(counter) = changed.pop() {
            let here = self
                .silent
                .get(counter)
                .and_then(|by_location| by_location.get(state.location(counter).index()));
            let enabled = here
                .into_iter()
                .flatten()
                .map(|id| &self.structure.triples[*id])
                .find(|triple| self.structure.is_enabled(state, triple));
            if let Some(triple) = enabled
                && self.take(state, triple)
            {
                changed.push(counter);
                changed.extend(triple.exit.iter().map(|(counter, _)| *counter));
            }
        }
    }
}

/// Reusable buffers for [`Evolution::visit_successors`].
#[derive(Debug, Default)]
pub struct Scratch {
    candidates: Vec<TripleId>,
    changed: Vec<CounterId>,
    next: State,
}

/// For each id, the locations that offer it.
fn holders(structure: &Structure) -> Vec<Vec<LocationId>> {
    let mut holders: Vec<Vec<LocationId>> = Vec::new();
    for counter in &structure.counters {
        for (id, location) in counter.locations.enumerate() {
            for offer in &location.offers {
                let place = offer.0 as usize;
                if holders.len() <= place {
                    holders.resize(place + 1, Vec::new());
                }
                holders[place].push(id);
            }
        }
    }
    holders
}
