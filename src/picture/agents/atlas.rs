//! Where an agent stands in the picture of [`agents`](fn@super::agents), and which arrow a step of it takes.
//!
//! A run is made by the rules on process terms, and the picture shows triples. So a program counter is carried
//! along the run: each step of a term is matched with the triple that has its guards and its action.

use std::collections::BTreeSet;

use itertools::Itertools;

use crate::picture::key;
use paramcheck_emulation::labs::triples::{ComponentId, LocationId, Structure, Triple};
use paramcheck_labs::semantics::control::{Control, Edge, TermId};
use paramcheck_text::index::{Idx, IndexVec};

/// The program counter of an agent.
pub(crate) type Counter = IndexVec<ComponentId, LocationId>;

/// The automata of a kind.
pub(crate) struct Atlas<'a> {
    pub(super) structure: &'a Structure,
    /// The position of the first of them in the picture.
    pub(super) first: usize,
    /// Per automaton and state its location and its name.
    pub(super) states: IndexVec<ComponentId, Vec<(LocationId, String)>>,
}

impl Atlas<'_> {
    /// Where an agent begins.
    pub(crate) fn start(&self) -> Counter {
        let mut counter: Counter = self.states.iter().map(|_| LocationId::new(0)).collect();
        counter[ComponentId::new(0)] = self.structure.initial;
        counter
    }

    /// Where an agent is: in words, and as keys.
    pub(crate) fn locate(&self, counter: &Counter) -> (String, Vec<String>) {
        let (mut names, mut keys) = (Vec::new(), Vec::new());
        for component in self.running(counter) {
            let Some(state) = self.state(component, counter[component]) else { continue };
            keys.push(key::state(self.first + component.index(), state));
            if self.joined(counter, component).is_none() {
                names.push(self.states[component][state].1.as_str());
            }
        }
        (names.join(" | "), keys)
    }

    /// The key of the arrow for a step of `term`, and the counter behind it.
    pub(crate) fn follow(
        &self,
        counter: &Counter,
        control: &mut Control<'_>,
        term: TermId,
        edge: &Edge,
    ) -> Option<(String, Counter)> {
        let wanted = (&edge.guards, edge.action);
        // A definition that is called twice has its steps twice. Terms and triples have them in the order of the text,
        // but triples with the same future are one: so what is offered afterwards goes before the order.
        let edges = control.edges(term).ok()?;
        let rank =
            edges.iter().filter(|one| (&one.guards, one.action) == wanted).position(|one| one == edge)?;
        let then = control.edges(edge.next).ok()?;
        let then: BTreeSet<_> = then.iter().map(|one| (&one.guards, one.action)).collect();
        let alike = self.offers(counter).into_iter().filter(|one| (&one.guards, one.action) == wanted);
        let (_, triple) = alike.enumerate().min_by_key(|(position, triple)| {
            let offers = self.offers(&self.after(counter, triple));
            (then != offers.iter().map(|one| (&one.guards, one.action)).collect(), position.abs_diff(rank))
        })?;
        let &(component, target) = triple.exit.iter().find(|exit| exit.0 == triple.component)?;
        let (from, to) = (self.state(component, counter[component])?, self.state(component, target)?);
        Some((key::edge(self.first + component.index(), from, to), self.after(counter, triple)))
    }

    fn state(&self, component: ComponentId, location: LocationId) -> Option<usize> {
        self.states[component].iter().position(|state| state.0 == location)
    }

    fn joined(&self, counter: &Counter, component: ComponentId) -> Option<LocationId> {
        self.structure.components[component].locations[counter[component]].joined
    }

    /// The agent itself and the operands that it waits for, in the order of the text.
    fn running(&self, counter: &Counter) -> Vec<ComponentId> {
        let (mut found, mut todo) = (Vec::new(), vec![ComponentId::new(0)]);
        while let Some(component) = todo.pop() {
            found.push(component);
            if self.joined(counter, component).is_some() {
                todo.extend(self.structure.components[component].children.iter().rev());
            }
        }
        found
    }

    fn offers(&self, counter: &Counter) -> Vec<&Triple> {
        let Structure { components, triples, .. } = self.structure;
        let offers =
            self.running(counter).into_iter().flat_map(|id| &components[id].locations[counter[id]].offers);
        offers.map(|id| &triples[*id]).collect_vec()
    }

    fn after(&self, counter: &Counter, triple: &Triple) -> Counter {
        let mut counter = counter.clone();
        triple.exit.iter().for_each(|&(component, location)| counter[component] = location);
        for component in self.running(&counter).into_iter().rev() {
            let mut operands = self.structure.components[component].children.iter();
            if let Some(joined) = self.joined(&counter, component)
                && operands.all(|operand| counter[*operand].index() == 0)
            {
                counter[component] = joined;
            }
        }
        counter
    }
}
