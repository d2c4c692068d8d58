//! The mapping from process terms and their steps to the states and arrows in the picture of the automata.
//!
//! The reference semantics works on terms, but the picture shows triples. The atlas therefore explores both
//! in lockstep, and matches each step of a term with the triple that has the same guards and action.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_picture::{MAX_STATES, key};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::{AUTOMATA, Part, target};
use crate::program::triples::{ComponentId, LocationId, Structure, Triple, encode};
use crate::semantics::control::{Control, Edge, TermId};
use crate::semantics::step::State;
use crate::syntax::model::{KindId, System};

/// The maximum number of steps that are matched per agent type. Terms beyond this limit have no keys.
const MAX_STEPS: usize = 2_000;

/// A program counter: the location of each component of an agent type.
type Counter = IndexVec<ComponentId, LocationId>;

/// A map from terms and steps to picture keys. It is valid only with the [`Control`] that built it.
#[derive(Default)]
pub(in crate::language) struct Atlas {
    terms: FxHashMap<(KindId, TermId), Position>,
}

struct Position {
    /// The keys of the automaton states that correspond to the term.
    states: Vec<String>,
    steps: Vec<MappedStep>,
}

struct MappedStep {
    next: TermId,
    /// The source position of the step's action, or else of its last guard.
    span: Option<Span>,
    key: String,
}

impl Atlas {
    /// Builds the atlas. If the system is too large to draw, it has no keys.
    pub(in crate::language) fn new(system: &System, control: &mut Control<'_>, budget: &Budget) -> Self {
        let mut atlas = Atlas::default();
        let structures = encode(system, budget).unwrap_or_default();
        let components = || structures.iter().flat_map(|structure| &structure.components);
        if components().count() > AUTOMATA.max
            || components().any(|automaton| automaton.locations.len() > 2 * MAX_STATES)
        {
            return atlas;
        }
        let mut first = 0;
        for (kind, structure) in structures.enumerate() {
            let states =
                structure.components.indices().map(|id| Part::new(structure, id).locations).collect();
            atlas.explore(system, control, kind, &Program { structure, first, states });
            first += structure.components.len();
        }
        atlas
    }

    fn explore(&mut self, system: &System, control: &mut Control<'_>, kind: KindId, program: &Program<'_>) {
        let mut start: Counter = program.states.iter().map(|_| LocationId::new(0)).collect();
        start[ComponentId::new(0)] = program.structure.initial;
        let mut pending = std::collections::VecDeque::from([(control.initial(kind), start)]);
        let mut remaining = MAX_STEPS;
        while let Some((term, counter)) = pending.pop_front() {
            if self.terms.contains_key(&(kind, term)) {
                continue;
            }
            let edges = control.edges(term).unwrap_or_default();
            let Some(left) = remaining.checked_sub(edges.len()) else { return };
            remaining = left;
            let mut steps = Vec::new();
            for (index, edge) in edges.iter().enumerate() {
                let Some(triple) = program.matching(control, &counter, edge, &edges[..index]) else {
                    continue;
                };
                let guard = edge.guards.last().map(|guard| system.guards[guard.0].span);
                let span = edge.action.map(|action| system.actions[action].span).or(guard);
                steps.extend(program.edge_key(&counter, triple).map(|key| MappedStep {
                    next: edge.next,
                    span,
                    key,
                }));
                pending.push_back((edge.next, program.after(&counter, triple)));
            }
            let states = program.running(&counter).into_iter().filter_map(|component| {
                Some(key::state(
                    program.first + component.index(),
                    program.state(component, counter[component])?,
                ))
            });
            self.terms.insert((kind, term), Position { states: states.collect(), steps });
        }
    }

    /// The keys of the agents' current states.
    pub(in crate::language) fn locations(&self, system: &System, state: &State) -> Vec<String> {
        let agents = system.agents.iter().copied().zip(state.terms.iter().copied());
        agents
            .filter_map(|agent| self.terms.get(&agent))
            .flat_map(|position| &position.states)
            .unique()
            .cloned()
            .collect()
    }

    /// The key of the arrow from one term to another. If there are several arrows, `span` selects one by its
    /// action.
    pub(in crate::language) fn edge(
        &self,
        kind: KindId,
        from: TermId,
        to: TermId,
        span: Option<Span>,
    ) -> Option<String> {
        let steps = self.terms.get(&(kind, from))?.steps.iter().filter(|step| step.next == to);
        steps.min_by_key(|step| step.span != span).map(|step| step.key.clone())
    }
}

/// The triples of one agent type.
struct Program<'a> {
    structure: &'a Structure,
    /// The index of the agent type's first automaton in the picture.
    first: usize,
    /// The location of each state of each automaton.
    states: IndexVec<ComponentId, Vec<LocationId>>,
}

impl Program<'_> {
    /// The triple that corresponds to `edge`, a step of a term. `earlier` lists the term's preceding steps.
    fn matching(
        &self,
        control: &mut Control<'_>,
        counter: &Counter,
        edge: &Edge,
        earlier: &[Edge],
    ) -> Option<&Triple> {
        let wanted = (&edge.guards, edge.action);
        // If a definition is called twice, its steps appear twice. Terms and triples both list steps in
        // textual order, but triples with the same continuation are merged. So match by continuation first,
        // and by order second.
        let rank = earlier.iter().filter(|other| (&other.guards, other.action) == wanted).count();
        let next = control.edges(edge.next).ok()?;
        let future: BTreeSet<_> = next.iter().map(|step| (&step.guards, step.action)).collect();
        let similar =
            self.offers(counter).into_iter().filter(|triple| (&triple.guards, triple.action) == wanted);
        let best = similar.enumerate().min_by_key(|(position, triple)| {
            let offers = self.offers(&self.after(counter, triple));
            (
                future != offers.iter().map(|offer| (&offer.guards, offer.action)).collect(),
                position.abs_diff(rank),
            )
        });
        best.map(|(_, triple)| triple)
    }

    fn edge_key(&self, counter: &Counter, triple: &Triple) -> Option<String> {
        let component = triple.component;
        let from = self.state(component, counter[component])?;
        let to = self.state(component, target(triple, component)?)?;
        Some(key::edge(self.first + component.index(), from, to))
    }

    fn state(&self, component: ComponentId, location: LocationId) -> Option<usize> {
        self.states[component].iter().position(|&known| known == location)
    }

    /// The location after the join, if the component is waiting for its operands.
    fn joined(&self, counter: &Counter, component: ComponentId) -> Option<LocationId> {
        self.structure.components[component].locations[counter[component]].joined
    }

    /// The root component and the running operands, in textual order.
    fn running(&self, counter: &Counter) -> Vec<ComponentId> {
        let mut found = Vec::new();
        let mut pending = vec![ComponentId::new(0)];
        while let Some(component) = pending.pop() {
            found.push(component);
            if self.joined(counter, component).is_some() {
                pending.extend(self.structure.components[component].children.iter().rev());
            }
        }
        found
    }

    fn offers(&self, counter: &Counter) -> Vec<&Triple> {
        let Structure { components, triples, .. } = self.structure;
        let offers =
            self.running(counter).into_iter().flat_map(|id| &components[id].locations[counter[id]].offers);
        offers.map(|&id| &triples[id]).collect()
    }

    /// The program counter after `triple` and the joins that it enables.
    fn after(&self, counter: &Counter, triple: &Triple) -> Counter {
        let mut counter = counter.clone();
        triple.exit.iter().for_each(|&(component, location)| counter[component] = location);
        for component in self.running(&counter).into_iter().rev() {
            let mut operands = self.structure.components[component].children.iter();
            if let Some(joined) = self.joined(&counter, component)
                && operands.all(|&operand| counter[operand].index() == 0)
            {
                counter[component] = joined;
            }
        }
        counter
    }
}
