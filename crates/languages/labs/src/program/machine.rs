//! A compiled system: the triples of each agent as code, and the layout of states.
//!
//! A machine is built from a system, its triples, the rules of a run and the value sets of its cells. It lets
//! [`step`](super::step) compute successors without any lookup by name.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::{FieldId, Layout, ValueSet};

use super::code::{Cells, Code};
use super::compile::{ActionCode, Compiler, MAX_CODE};
use super::tabulate::Tabulator;
use super::triples::{Component, ComponentId, LocationId, Structure, TripleId};
use super::values::Values;
use super::word::{UNDEFINED, index, is_halt, is_true, number};
use super::{Unsupported, slice};
use crate::semantics::step::{Rules, Schedule};
use crate::syntax::model::{self, AgentId, KindId, System, TupleId};
use crate::syntax::number::Width;

define_index! {
    /// One of the copies of a tuple, in the order of their agents.
    pub(crate) struct CopyId;
}

/// The maximum size of a set that is stored as a bit mask: the tuples of an agent, or the receivers of a
/// message.
const MAX_BITS: usize = 60;
/// The maximum total number of triples of all agents.
const MAX_TRIPLES: usize = 1 << 20;
/// Above this number of fields, a step or a formula takes longer than a budget check.
const MAX_CHEAP_FIELDS: usize = 256;
/// The corresponding thresholds for the size of all agents' code and for the size of a formula.
const MAX_CHEAP_CODE: usize = 1 << 18;
pub(crate) const MAX_CHEAP_FORMULA: usize = 1 << 12;

/// A prepared system.
#[derive(Debug)]
pub(crate) struct Machine<'a> {
    pub(crate) system: &'a System,
    pub(crate) rules: Rules,
    pub(crate) layout: Layout,
    pub(crate) agents: IndexVec<AgentId, Agent>,
    pub(crate) tuples: IndexVec<TupleId, Tuple>,
    /// The field of the turn.
    pub(crate) turn: FieldId,
    /// The fields of the program counters.
    pub(crate) counters: std::ops::Range<FieldId>,
    pub(crate) assumptions: Vec<Code>,
    /// For each cell, whether slicing keeps it; `None` if the machine is not sliced.
    pub(crate) kept: Option<Vec<bool>>,
    /// Whether the budget is checked at every step and formula instead of periodically.
    pub(crate) is_large: bool,
}

/// An agent.
#[derive(Debug)]
pub(crate) struct Agent {
    /// The fields of its pending messages: bit masks with one bit for each of its tuples.
    pub(crate) confirm: FieldId,
    pub(crate) propagate: FieldId,
    /// The field of its first component.
    pub(crate) counter: FieldId,
    pub(crate) components: Arc<IndexVec<ComponentId, Component>>,
    pub(crate) triples: IndexVec<TripleId, Prepared>,
    /// Its copies of tuples.
    pub(crate) held: Vec<Held>,
    /// The initial location.
    pub(crate) initial: LocationId,
}

/// A copy that an agent has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Held {
    pub(crate) tuple: TupleId,
    pub(crate) copy: CopyId,
}

impl Agent {
    /// The location of a component.
    #[inline]
    pub(crate) fn location(&self, fields: &[i64], component: ComponentId) -> LocationId {
        LocationId::new(index(fields[self.counter.index() + component.index()]))
    }

    /// The field of its pending messages of one kind.
    #[inline]
    pub(crate) fn pending(&self, message: Message) -> FieldId {
        match message {
            Message::Confirm => self.confirm,
            Message::Propagate => self.propagate,
        }
    }

    /// Whether the agent has messages to send.
    #[inline]
    pub(crate) fn is_pending(&self, fields: &[i64]) -> bool {
        fields[self.confirm.index()] | fields[self.propagate.index()] != 0
    }
}

/// The kind of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Message {
    /// A request to confirm that a copy is up to date.
    Confirm,
    /// A new value.
    Propagate,
}

impl Message {
    pub(crate) const ALL: [Message; 2] = [Message::Confirm, Message::Propagate];
}

/// A message that an agent has to send.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pending {
    pub(crate) agent: AgentId,
    /// The position of the tuple in [`Agent::held`].
    pub(crate) position: usize,
    pub(crate) message: Message,
}

/// A triple of an agent.
#[derive(Debug)]
pub(crate) struct Prepared {
    pub(crate) guards: Vec<(Code, bool)>,
    pub(crate) action: Option<ActionCode>,
    pub(crate) exit: Vec<(ComponentId, LocationId)>,
    /// The component that acts, if it is an operand.
    pub(crate) operand: Option<ComponentId>,
    /// Bit masks of the tuples that the step schedules for propagation and for confirmation.
    pub(crate) propagates: i64,
    pub(crate) confirms: i64,
    pub(crate) chooses: bool,
}

/// A tuple.
#[derive(Debug)]
pub(crate) struct Tuple {
    pub(crate) copies: IndexVec<CopyId, Copy>,
    /// The first of the consecutive fields that hold the ranks of the copies.
    pub(crate) ranks: FieldId,
    /// The link predicates as a row-major matrix, indexed by the sender's and the receiver's copy.
    pub(crate) links: Vec<Code>,
    /// For each copy, the copies that always receive its messages and those that do so depending on the
    /// state. Empty if the tuple [is wide](Tuple::is_wide).
    pub(crate) receivers: Vec<Receivers>,
}

/// The copies that receive an agent's messages, as bit masks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Receivers {
    pub(crate) always: u64,
    pub(crate) sometimes: u64,
}

impl Tuple {
    fn new(copies: IndexVec<CopyId, Copy>, ranks: FieldId, links: Vec<Code>) -> Tuple {
        let row = |from: usize| &links[from * copies.len()..(from + 1) * copies.len()];
        let of = |from: usize| {
            let mut receivers = Receivers { always: 0, sometimes: 0 };
            for (to, link) in row(from).iter().enumerate().filter(|(to, _)| *to != from) {
                match link.constant() {
                    Some(word) if is_true(word) => receivers.always |= 1 << to,
                    Some(word) if !is_halt(word) => {}
                    _ => receivers.sometimes |= 1 << to,
                }
            }
            receivers
        };
        let receivers =
            if copies.len() > MAX_BITS { Vec::new() } else { (0..copies.len()).map(of).collect() };
        Tuple { copies, ranks, links, receivers }
    }

    /// Whether there are too many copies for a bit mask.
    #[inline]
    pub(crate) fn is_wide(&self) -> bool {
        self.copies.len() > MAX_BITS
    }

    /// The ranks of its copies.
    #[inline]
    pub(crate) fn ranks_in<'f>(&self, fields: &'f [i64]) -> &'f [i64] {
        &fields[self.ranks.index()..self.ranks.index() + self.copies.len()]
    }

    pub(crate) fn link(&self, sender: CopyId, receiver: CopyId) -> &Code {
        &self.links[sender.index() * self.copies.len() + receiver.index()]
    }
}

/// An agent's copy of a tuple.
#[derive(Debug)]
pub(crate) struct Copy {
    pub(crate) agent: AgentId,
    /// The fields of the agent's pending messages.
    pub(crate) confirm: FieldId,
    pub(crate) propagate: FieldId,
    pub(crate) cells: Vec<FieldId>,
    /// The field of its rank.
    pub(crate) rank: FieldId,
    /// The bit of the tuple among the agent's.
    pub(crate) bit: i64,
}

impl<'a> Machine<'a> {
    /// Prepares a system whose cells have these `values`. Cells that are not `kept` are left out.
    pub(crate) fn new(
        system: &'a System,
        rules: Rules,
        triples: &IndexVec<KindId, Structure>,
        values: &[Values],
        kept: Option<&[bool]>,
        budget: &Budget,
    ) -> Result<Machine<'a>, Unsupported> {
        if system.agents.iter().map(|kind| triples[*kind].triples.len()).sum::<usize>() > MAX_TRIPLES {
            return Err(Unsupported::TooLarge);
        }

        let mut fields: Vec<Values> = values.to_vec();
        for (cell, _) in kept.into_iter().flatten().enumerate().filter(|(_, kept)| !**kept) {
            fields[cell] = system.initial[cell].value(0).map_or_else(Values::undefined, Values::one);
        }
        let mut add = |values: Values| {
            fields.push(values);
            FieldId::new(fields.len() - 1)
        };

        let mut compiler = Compiler::new(system, rules.width).within(budget);
        let mut tabulator = Tabulator::new(values, rules.width);
        let components: IndexVec<KindId, _> =
            triples.iter().map(|structure| Arc::new(structure.components.clone())).collect();

        let mut agents: IndexVec<AgentId, Agent> = IndexVec::new();
        for kind in &system.agents {
            let is_held = |tuple: &&model::Tuple| system.kinds[*kind].stigmergies.contains(&tuple.stigmergy);
            let held = system.tuples.iter().filter(is_held).count();
            if held > MAX_BITS {
                return Err(Unsupported::TooLarge);
            }
            agents.push(Agent {
                confirm: add(Values::between(0, (1 << held) - 1)),
                propagate: add(Values::between(0, (1 << held) - 1)),
                counter: FieldId::new(0),
                components: Arc::clone(&components[*kind]),
                triples: IndexVec::new(),
                held: Vec::new(),
                initial: triples[*kind].initial,
            });
        }

        let mut tuples = IndexVec::new();
        for (id, tuple) in system.tuples.enumerate() {
            let holders: Vec<AgentId> = system.holders(id).collect();
            if holders.len().saturating_pow(2) > MAX_CODE {
                return Err(Unsupported::TooLarge);
            }
            let mut copies: IndexVec<CopyId, Copy> = IndexVec::new();
            for holder in &holders {
                let agent = &mut agents[*holder];
                let bit = 1 << agent.held.len();
                let cells = system.cells_of(id, *holder).map(FieldId::new).collect();
                let rank = add(Values::between(0, number(holders.len()) - 1));
                let Agent { confirm, propagate, .. } = *agent;
                let copy = copies.push(Copy { agent: *holder, confirm, propagate, cells, rank, bit });
                agent.held.push(Held { tuple: id, copy });
            }

            let link = &system.stigmergies[tuple.stigmergy].link;
            let mut links = Vec::new();
            for first in &holders {
                compiler.check(Unsupported::TooLarge)?;
                links.extend(holders.iter().map(|second| {
                    let code = compiler.pair(*first, *second, link);
                    tabulator.tabulated(slice::folded(code, values, rules.width))
                }));
            }
            let ranks = copies.as_slice().first().map_or(FieldId::new(0), |copy| copy.rank);
            tuples.push(Tuple::new(copies, ranks, links));
        }

        let first_counter = FieldId::new(fields.len());
        for agent in agents.iter_mut() {
            agent.counter = FieldId::new(fields.len());
            fields.extend(
                agent
                    .components
                    .iter()
                    .map(|component| Values::between(0, number(component.locations.len()) - 1)),
            );
        }

        let turn = FieldId::new(fields.len());
        let counters = first_counter..turn;
        let has_turns = rules.schedule != Schedule::Free && !agents.is_empty();
        fields.push(Values::between(0, if has_turns { number(agents.len()) - 1 } else { 0 }));

        for ((id, kind), agent) in system.agents.enumerate().zip(agents.iter_mut()) {
            compiler.check(Unsupported::TooLarge)?;
            for triple in &triples[*kind].triples {
                let guards = triple.guards.iter().map(|(guard, is_positive)| {
                    (tabulator.tabulated(compiler.own(id, &system.guards[*guard].condition)), *is_positive)
                });
                let guards: Vec<(Code, bool)> = guards.collect();
                let mut action = triple.action.map(|action| compiler.action(id, &system.actions[action]));
                if let (Some(kept), Some(action)) = (kept, &mut action) {
                    slice::leave_out(action, kept);
                }

                let [confirms, propagates] = triple.messages(system, *kind, rules.semantics).map(|tuples| {
                    let held = agent.held.iter().positions(|held| tuples.contains(&held.tuple));
                    held.fold(0, |bits, position| bits | 1 << position)
                });
                agent.triples.push(Prepared {
                    chooses: guards.iter().any(|(guard, _)| guard.chooses())
                        || action.as_ref().is_some_and(ActionCode::chooses),
                    guards,
                    action: action.filter(|action| !action.statements.is_empty()),
                    exit: triple.exit.clone(),
                    operand: agent.components[triple.acting].parent.and(Some(triple.acting)),
                    propagates,
                    confirms,
                });
            }
        }

        let assumptions =
            system.assumptions.iter().map(|assumption| compiler.formula(&assumption.formula)).collect();
        compiler.check(Unsupported::TooLarge)?;

        let formulas = system.properties.iter().map(|property| &property.formula);
        let mut formulas = formulas.chain(system.assumptions.iter().map(|assumption| &assumption.formula));
        let is_large = fields.len() > MAX_CHEAP_FIELDS
            || compiler.parts > MAX_CHEAP_CODE
            || formulas.any(|formula| system.size(formula) > MAX_CHEAP_FORMULA as u64);

        let layout = Layout::new(fields.iter().map(value_set));
        let kept = kept.map(<[bool]>::to_vec);
        Ok(Machine { system, rules, layout, agents, tuples, turn, counters, assumptions, kept, is_large })
    }

    /// Checks the budget, if the machine [is large](Machine::is_large).
    #[inline]
    pub(crate) fn check_if_large(&self, budget: &Budget) -> Result<(), Stop> {
        if self.is_large { budget.check() } else { Ok(()) }
    }

    /// Whether a program counter can change. If not, each state has a store of its own.
    pub(crate) fn has_control_flow(&self) -> bool {
        self.agents.iter().any(|agent| {
            let mut exits = agent.triples.iter().flat_map(|triple| &triple.exit);
            agent.components.len() > 1 || exits.any(|(_, location)| *location != agent.initial)
        })
    }

    /// Whether every agent is at its final location.
    pub(crate) fn is_terminated<C: Cells + ?Sized>(&self, fields: &C) -> bool {
        self.agents.iter().all(|agent| fields.cell(agent.counter) == 0)
    }

    pub(crate) fn width(&self) -> Width {
        self.rules.width
    }
}

/// The words that a field can hold. A cell that never has a value holds 0.
pub(crate) fn value_set(values: &Values) -> ValueSet {
    let undefined = values.is_undefined.then_some((UNDEFINED, UNDEFINED));
    let ranges: Vec<_> = undefined.into_iter().chain(values.intervals().iter().copied()).collect();
    if ranges.is_empty() { ValueSet::range((0, 0)) } else { ValueSet::of_ranges(&ranges) }
}
