//! The transition triples of each kind of agent.
//!
//! An agent's program counter has one element ([`Component`]) for the agent and one for each operand of `||`.
//! Each element holds a *location*: the set of triples that it offers. So a choice is resolved by its first
//! step, not earlier. A triple has the guards that precede it (from choices, guarded processes and calls), an
//! action, and an exit that assigns new locations. A terminated operand is at location 0. When all operands
//! have terminated, their parent continues without taking a step.
//!
//! Calls are inlined. The same continuation gives the same triples, so tail calls share the triples of the
//! definition. A parallel composition offers copies of its operands' first triples, which also start the
//! other operands. Each component has one location for each position in the source, so `||` does not multiply
//! locations.
//!
//! `docs/reference/labs.md` lists the differences from the published rules. Messages have no program counter
//! and are not encoded here.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::program::Unsupported;
use crate::semantics::control::MAX_DEPTH;
use crate::semantics::step::Semantics;
use crate::syntax::model::{ActionId, GuardId, KindId, Process, ProcessId, System, TupleId};

mod print;
mod smallest;

pub use print::{Texts, counters, dot, table};

define_index! {
    /// An element of an agent's program counter.
    pub struct ComponentId;
    /// A location of a component. Location 0 means that the component has terminated.
    pub struct LocationId;
    /// A triple of a kind.
    pub struct TripleId;
}

/// The maximum total number of triples of all kinds, and the maximum number of locations.
pub(crate) const MAX_TRIPLES: usize = 1 << 18;

/// The maximum work for one kind: processes visited, and entries of guards and exits. Triples alone do not bound it,
/// since `Nil` has none.
const MAX_WORK: usize = 1 << 25;
/// The work between two checks of the budget.
const WORK_PER_CHECK: usize = 1 << 12;

/// The triples of an agent of some kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Structure {
    /// The program counter; the first element is the agent's own.
    pub components: IndexVec<ComponentId, Component>,
    /// The triples.
    pub triples: IndexVec<TripleId, Triple>,
    /// The initial location of the first component. All other components start at 0.
    pub initial: LocationId,
}

/// An element of the program counter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Component {
    /// The component that runs the composition of which this component is an operand.
    pub parent: Option<ComponentId>,
    /// The operands of compositions in this component.
    pub children: Vec<ComponentId>,
    /// The locations. The first is the final location.
    pub locations: IndexVec<LocationId, Location>,
}

/// A value of a component of the program counter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Location {
    /// The triples offered, in the order of the text.
    pub offers: Vec<TripleId>,
    /// For a location that waits for operands, the next location once they have all terminated.
    pub joined: Option<LocationId>,
}

/// A triple.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Triple {
    /// The component at which it is offered.
    pub component: ComponentId,
    /// The component that acts: `component` itself, or the operand that this step starts.
    pub acting: ComponentId,
    /// The guards, outermost first, each with whether it must hold or must not hold.
    pub guards: Vec<(GuardId, bool)>,
    /// The action; `None` for the step that skips a conditional process whose guard does not hold.
    pub action: Option<ActionId>,
    /// The new locations, at most one for each component.
    pub exit: Vec<(ComponentId, LocationId)>,
}

impl LocationId {
    /// The word of the program counter at this location.
    pub(crate) fn word(self) -> i64 {
        self.0.into()
    }
}

impl Triple {
    /// The tuples that an agent of `kind` has to confirm after this step, and those that it has to propagate.
    pub(crate) fn messages(
        &self,
        system: &System,
        kind: KindId,
        semantics: Semantics,
    ) -> [BTreeSet<TupleId>; 2] {
        let action = self.action.map(|action| &system.actions[action]);
        let writes = action.map_or(&[][..], |action| &action.writes);
        let guards = self.guards.iter().flat_map(|(guard, _)| &system.guards[*guard].reads);
        let reads = guards.chain(action.into_iter().flat_map(|action| &action.reads));
        let reads = reads.filter(|name| semantics != Semantics::Sliver || !writes.contains(name));
        [system.tuples_of(kind, reads.copied()), system.tuples_of(kind, writes.iter().copied())]
    }
}

/// A set that numbers its values in the order of insertion.
type Numbering<T> = IndexSet<T, FxBuildHasher>;

/// Computes the triples of all kinds.
///
/// # Errors
/// There are too many triples, or the budget is exhausted.
pub fn encode(system: &System, budget: &Budget) -> Result<IndexVec<KindId, Structure>, Unsupported> {
    let mut all = IndexVec::new();
    let mut left = MAX_TRIPLES;
    for kind in system.kinds.iter() {
        let mut encoder = Encoder {
            system,
            components: IndexVec::new(),
            rests: Numbering::default(),
            known: FxHashMap::default(),
            open: Vec::new(),
            drafts: 0,
            left,
            budget,
            work: 0,
        };
        let body = system.definitions[kind.behavior].body;
        let structure = encoder.run(body)?;
        left -= encoder.drafts;
        all.push(smallest::smallest(structure, budget)?);
    }
    Ok(all)
}

/// The continuation of a process: a position in [`Encoder::rests`], or nothing.
type Rest = Option<usize>;

/// The remaining behavior of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Key {
    At(ProcessId, Rest),
    /// Waits for the operands, then continues at this location.
    Waiting(LocationId),
}

struct Encoder<'a> {
    system: &'a System,
    components: IndexVec<ComponentId, Component>,
    /// A sequence, the position of its next part, and what comes after that.
    rests: Numbering<(ProcessId, usize, Rest)>,
    known: FxHashMap<(ComponentId, Key), LocationId>,
    /// The locations whose offers have not been computed yet.
    open: Vec<(ComponentId, LocationId, ProcessId, Rest)>,
    drafts: usize,
    left: usize,
    budget: &'a Budget,
    work: usize,
}

impl Encoder<'_> {
    fn spend(&mut self, work: usize) -> Result<(), Unsupported> {
        let before = self.work;
        self.work += work;
        if before / WORK_PER_CHECK != self.work / WORK_PER_CHECK {
            self.budget.check()?;
        }
        if self.work > MAX_WORK { Err(Unsupported::TooLarge) } else { Ok(()) }
    }

    fn run(&mut self, body: ProcessId) -> Result<Structure, Unsupported> {
        let budget = self.budget;
        let root = self.component(None);
        let initial = self.begin(root, body, None);
        let mut triples = Numbering::default();
        while let Some((component, location, process, rest)) = self.open.pop() {
            let mut pace = budget.pace();
            let mut offers = Numbering::default();
            pace()?;
            for triple in self.first(component, process, rest, 0)? {
                pace()?;
                offers.insert(TripleId::new(triples.insert_full(triple).0));
            }
            self.components[component].locations[location].offers = offers.into_iter().collect();
        }
        Ok(Structure {
            components: std::mem::take(&mut self.components),
            triples: triples.into_iter().collect(),
            initial,
        })
    }

    fn component(&mut self, parent: Option<ComponentId>) -> ComponentId {
        let locations = IndexVec::from_iter([Location::default()]);
        let id = self.components.push(Component { parent, children: Vec::new(), locations });
        if let Some(parent) = parent {
            self.components[parent].children.push(id);
        }
        id
    }

    fn location(&mut self, component: ComponentId, key: Key) -> LocationId {
        if let Some(id) = self.known.get(&(component, key)) {
            return *id;
        }
        let joined = if let Key::Waiting(joined) = key { Some(joined) } else { None };
        let location = Location { offers: Vec::new(), joined };
        let id = self.components[component].locations.push(location);
        self.known.insert((component, key), id);
        if let Key::At(process, rest) = key {
            self.open.push((component, id, process, rest));
        }
        id
    }

    /// Returns the first location of a process, after inlining calls and splitting sequences.
    fn begin(&mut self, component: ComponentId, mut process: ProcessId, mut rest: Rest) -> LocationId {
        loop {
            match &self.system.processes[process] {
                Process::Call(definition) => process = self.system.definitions[*definition].body,
                Process::Sequence(parts) if !parts.is_empty() => {
                    let first = parts[0];
                    (process, rest) = (first, self.then(process, 1, rest));
                }
                _ => return self.location(component, Key::At(process, rest)),
            }
        }
    }

    /// The parts of a sequence from a position on, and then the rest.
    fn then(&mut self, sequence: ProcessId, from: usize, rest: Rest) -> Rest {
        let Process::Sequence(parts) = &self.system.processes[sequence] else { return rest };
        if from >= parts.len() {
            return rest;
        }
        Some(self.rests.insert_full((sequence, from, rest)).0)
    }

    /// Returns the location of the continuation `rest`.
    fn after(&mut self, component: ComponentId, rest: Rest) -> LocationId {
        let Some(rest) = rest else { return LocationId::new(0) };
        let (sequence, from, rest) = self.rests[rest];
        let Process::Sequence(parts) = &self.system.processes[sequence] else { return LocationId::new(0) };
        let part = parts[from];
        let rest = self.then(sequence, from + 1, rest);
        self.begin(component, part, rest)
    }

    /// The first triples of a process.
    fn first(
        &mut self,
        component: ComponentId,
        mut process: ProcessId,
        mut rest: Rest,
        depth: usize,
    ) -> Result<Vec<Triple>, Unsupported> {
        if depth > MAX_DEPTH {
            return Err(Unsupported::TooLarge);
        }

        let system = self.system;
        loop {
            self.spend(1)?;
            match &system.processes[process] {
                Process::Call(definition) => process = system.definitions[*definition].body,
                Process::Sequence(parts) if !parts.is_empty() => {
                    (process, rest) = (parts[0], self.then(process, 1, rest));
                }
                Process::Parallel(parts) if parts.len() == 1 => process = parts[0],
                _ => break,
            }
        }

        let triples = match &system.processes[process] {
            Process::Nil | Process::Call(_) | Process::Sequence(_) => Vec::new(),
            Process::Act(action) => vec![self.step(component, Some(*action), rest)],
            Process::Choice(parts) => {
                let mut all = Vec::new();
                for part in parts {
                    all.extend(self.first(component, *part, rest, depth + 1)?);
                }
                all
            }
            Process::Parallel(parts) => self.started(component, parts, rest, depth + 2)?,

            Process::Guarded { guard, is_conditional, body } => {
                let mut all = self.first(component, *body, rest, depth + 1)?;
                for triple in &mut all {
                    triple.guards.insert(0, (*guard, true));
                }
                if *is_conditional {
                    let mut silent = self.step(component, None, rest);
                    silent.guards.push((*guard, false));
                    all.push(silent);
                }
                all
            }
        };

        self.drafts += triples.len();
        if self.drafts > self.left { Err(Unsupported::TooLarge) } else { Ok(triples) }
    }

    fn step(&mut self, component: ComponentId, action: Option<ActionId>, rest: Rest) -> Triple {
        let exit = vec![(component, self.after(component, rest))];
        Triple { component, acting: component, guards: Vec::new(), action, exit }
    }

    /// Copies of the first triples of operands, each of which starts the others.
    fn started(
        &mut self,
        component: ComponentId,
        parts: &[ProcessId],
        rest: Rest,
        depth: usize,
    ) -> Result<Vec<Triple>, Unsupported> {
        // A component takes much more memory than an entry of an exit.
        self.spend(parts.len() * 32)?;
        while self.components[component].children.len() < parts.len() {
            self.component(Some(component));
        }
        let children = self.components[component].children.clone();
        let joined = self.after(component, rest);
        let waiting = self.location(component, Key::Waiting(joined));
        let starts: Vec<(ComponentId, LocationId)> = children
            .iter()
            .zip(parts)
            .map(|(child, part)| (*child, self.begin(*child, *part, None)))
            .collect();
        let mut all = Vec::new();
        for (position, part) in parts.iter().enumerate() {
            for mut triple in self.first(children[position], *part, None, depth)? {
                self.spend(parts.len() * 4)?;
                triple.component = component;
                let others = starts.iter().enumerate().filter(|(other, _)| *other != position);
                triple.exit.extend(others.map(|(_, start)| *start));
                triple.exit.push((component, waiting));
                all.push(triple);
            }
        }
        Ok(all)
    }
}
