//! The state space of a machine, as the searches of `paramcheck_explicit` see it.
//!
//! The actions of agents are numbered first, then their messages. The units of fairness are the agents.

use std::ops::ControlFlow;

use paramcheck_base::bits::ones;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::labeled::{AtomKind, Labeled, Step, Strength};
use paramcheck_explicit::novelty::Feature;
use paramcheck_explicit::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_temporal::letter::set;

use super::Unsupported;
use super::atoms::{Atoms, PackedCells};
use super::code::Code;
use super::machine::{Machine, Message, Pending};
use super::monitors::DEAD;
use super::reduce::messages::Messages;
use super::step::{Blocked, Fired, Scratch};
use super::word::is_true;
use crate::semantics::step::{Fairness, Label, Schedule};
use crate::syntax::model::{AgentId, TupleId};
use crate::syntax::number::Fault;

/// The number of choices of a step between two checks of the budget.
pub(crate) const CHOICES_PER_CHECK: usize = 1 << 10;

/// Returns the id under which searches report a runtime error.
pub(crate) fn id_of(fault: Fault) -> FaultId {
    FaultId(fault as u32)
}

/// The runtime error that a search reports by this number.
pub(crate) fn fault_of(id: FaultId) -> Fault {
    Fault::ALL[id.0 as usize]
}

/// The result of a step.
pub(crate) type Target<'a> = Result<&'a Packed, Fault>;

/// The states of a machine that are reachable from given ones.
pub(crate) struct Space<'a> {
    pub(crate) machine: &'a Machine<'a>,
    /// The words of the initial states, concatenated. There may be very many, and a [`Packed`] is large.
    pub(crate) initial: Vec<u64>,
    /// Whether initial states are missing, because there are more than the state limit allows.
    pub(crate) is_cut: bool,
    /// The map from states to their representatives, and the initial states before it was applied.
    pub(crate) reduction: Option<(Messages, Vec<u64>)>,
    /// A condition under which a state has no steps.
    pub(crate) ends: Option<&'a Code>,
    atoms: Atoms,
    kinds: Vec<AtomKind>,
    /// Whether [`DEAD`] is computed in addition to the conditions.
    observes_dead: bool,
    /// Bounds the work in one state, whose steps may have very many choices.
    pub(crate) budget: &'a Budget,
}

impl<'a> Space<'a> {
    pub(crate) fn new(machine: &'a Machine<'a>, atoms: Atoms, budget: &'a Budget) -> Self {
        Space {
            machine,
            initial: Vec::new(),
            is_cut: false,
            reduction: None,
            ends: None,
            kinds: vec![AtomKind::State; atoms.codes.len()],
            atoms,
            observes_dead: false,
            budget,
        }
    }

    /// Adds the atom [`DEAD`].
    pub(crate) fn observe_dead(&mut self) {
        self.kinds.resize(DEAD.0 as usize + 1, AtomKind::State);
        self.observes_dead = true;
    }

    /// Replaces each state by its representative.
    pub(crate) fn reduce(&mut self, reduction: Messages) -> Result<(), Unsupported> {
        let machine = self.machine;
        let mut scratch = Scratch::default();
        let mut settled = self.initial();
        for state in &mut settled {
            machine.check_if_large(self.budget)?;
            scratch.load(&machine.layout, state);
            reduction.settle(machine, &mut scratch);
            *state = machine.layout.pack_values(&scratch.fields).ok_or(Unsupported::NoRoom)?;
        }
        settled.sort_unstable();
        settled.dedup();
        let settled = settled.iter().flat_map(State::words).copied().collect();
        self.reduction = Some((reduction, std::mem::replace(&mut self.initial, settled)));
        Ok(())
    }

    /// Calls `each` with every enabled step, until it breaks.
    pub(crate) fn expand(
        &self,
        state: &Packed,
        scratch: &mut Scratch,
        each: &mut dyn FnMut(Action, Target<'_>) -> ControlFlow<()>,
    ) -> Expanded {
        scratch.load(&self.machine.layout, state);
        if self
            .ends
            .is_some_and(|ends| is_true(ends.in_store(scratch.fields.as_slice(), self.machine.width())))
        {
            return Expanded::complete(0);
        }
        let next = state.clone();
        let last = state.clone();
        let mut successors =
            Successors { space: self, state, next, last, scratch, each, expanded: Expanded::default() };
        // A halt is recorded in `expanded`.
        let _ = successors.all();
        successors.expanded
    }

    /// Whether a state has no steps.
    ///
    /// # Errors
    /// The search for a first step was cut short.
    pub(crate) fn is_dead(&self, state: &Packed, scratch: &mut Scratch) -> Result<bool, Halt> {
        match self.expand(state, scratch, &mut |_, _| ControlFlow::Break(())) {
            Expanded { enabled: 0, halt: Some(halt), .. } => Err(halt),
            expanded => Ok(expanded.is_dead()),
        }
    }

    /// Adds the conditions that hold in a state to `letter`.
    #[inline]
    pub(crate) fn evaluate(&self, state: &Packed, letter: &mut [u64]) -> Result<(), Fault> {
        let cells = PackedCells { layout: &self.machine.layout, words: state.words() };
        self.atoms.evaluate(&cells, letter)
    }

    /// The meaning of an action.
    pub(crate) fn label(&self, action: Action) -> Label {
        let action = action as usize;
        let agents = self.machine.agents.len();
        let Some(message) = action.checked_sub(agents) else { return Label::Act(AgentId::new(action)) };
        let tuples = self.machine.tuples.len();
        let agent = AgentId::new(message / 2 / tuples);
        let tuple = TupleId::new(message / 2 % tuples);
        if message % 2 == 0 { Label::Confirm(agent, tuple) } else { Label::Propagate(agent, tuple) }
    }

    /// The action that sends a message.
    pub(crate) fn action(&self, sent: Pending) -> Action {
        let Pending { agent, position, message } = sent;
        let tuple = self.machine.agents[agent].held[position].tuple.index();
        let number = (agent.index() * self.machine.tuples.len() + tuple) * 2 + message as usize;
        (self.machine.agents.len() + number) as Action
    }
}

/// Generates the successors of one state.
struct Successors<'a, 'b> {
    space: &'a Space<'b>,
    state: &'a Packed,
    /// The target of the current step, which is built in place, and that of the agent's previous step.
    next: Packed,
    last: Packed,
    scratch: &'a mut Scratch,
    each: &'a mut dyn FnMut(Action, Target<'_>) -> ControlFlow<()>,
    expanded: Expanded,
}

impl Successors<'_, '_> {
    fn all(&mut self) -> ControlFlow<()> {
        let machine = self.space.machine;
        let agents = machine.agents.len();
        let turn = self.scratch.index(machine.turn);
        match machine.rules.schedule {
            Schedule::Free => machine.agents.indices().try_for_each(|agent| self.acts_of(agent))?,
            Schedule::StrictTurns if agents > 0 => self.acts_of(AgentId::new(turn))?,
            Schedule::StrictTurns => {}
            Schedule::RoundRobin => {
                for agent in (turn..agents).chain(0..turn).map(AgentId::new) {
                    if self.expanded.enabled > 0 || machine.agents[agent].is_pending(&self.scratch.fields) {
                        break;
                    }
                    self.acts_of(agent)?;
                }
            }
        }
        if !machine.rules.is_sync {
            machine.agents.indices().try_for_each(|agent| self.messages_of(agent))?;
        }
        ControlFlow::Continue(())
    }

    /// The steps of an agent's behavior. It has none while it has messages to send.
    fn acts_of(&mut self, actor: AgentId) -> ControlFlow<()> {
        let Space { machine, budget, .. } = *self.space;
        let agent = &machine.agents[actor];
        if agent.is_pending(&self.scratch.fields) {
            return ControlFlow::Continue(());
        }
        let mut last = None;
        for (id, component) in agent.components.enumerate() {
            for triple in &component.locations[agent.location(&self.scratch.fields, id)].offers {
                let triple = &agent.triples[*triple];
                self.scratch.choices.reset();
                for choice in 1.. {
                    if choice % CHOICES_PER_CHECK == 0 || machine.is_large {
                        self.check_budget()?;
                    }
                    let fired = machine.act(self.scratch, actor, triple, budget);
                    if let Some(result) = self.finish(fired)?
                        && (last.replace(result) != Some(result) || result.is_ok() && self.next != self.last)
                    {
                        self.emit(actor.index() as Action, result)?;
                        std::mem::swap(&mut self.next, &mut self.last);
                    }
                    if !triple.chooses || !self.scratch.choices.next() {
                        break;
                    }
                }
            }
        }
        ControlFlow::Continue(())
    }

    fn messages_of(&mut self, agent: AgentId) -> ControlFlow<()> {
        let machine = self.space.machine;
        let pending = Message::ALL.map(|message| self.scratch.get(machine.agents[agent].pending(message)));
        let any = pending[0] | pending[1];
        if any != 0 && machine.is_large {
            self.check_budget()?;
        }
        for position in ones(any as u64) {
            for message in Message::ALL {
                if pending[message as usize] >> position & 1 == 1 {
                    let sent = Pending { agent, position, message };
                    let fired = machine.send(self.scratch, sent).map_err(Blocked::Fault);
                    if let Some(result) = self.finish(fired)? {
                        self.emit(self.space.action(sent), result)?;
                    }
                }
            }
        }
        ControlFlow::Continue(())
    }

    /// The result of the step that was just tried, if it is enabled. Packs its target, and restores the fields.
    #[inline]
    fn finish(&mut self, fired: Fired) -> ControlFlow<(), Option<Result<(), Fault>>> {
        let result = match fired {
            Ok(()) if self.pack() => Some(Ok(())),
            Ok(()) => return self.halt(Halt::NoRoom),
            Err(Blocked::Disabled) => None,
            Err(Blocked::Fault(fault)) => Some(Err(fault)),
            Err(Blocked::Stopped(stop)) => return self.halt(Halt::Stopped(stop)),
        };
        self.scratch.undo();
        ControlFlow::Continue(result)
    }

    /// Packs the representative of the current fields into `next`. Returns whether all values fit.
    #[inline]
    fn pack(&mut self) -> bool {
        let machine = self.space.machine;
        if let Some((reduction, _)) = &self.space.reduction {
            reduction.settle(machine, self.scratch);
        }
        let words = self.next.words_mut();
        let Scratch { fields, changed, .. } = &*self.scratch;
        words.copy_from_slice(self.state.words());
        changed.iter().all(|(field, _)| machine.layout.set_value(words, *field, fields[field.index()]))
    }

    #[inline]
    fn emit(&mut self, action: Action, result: Result<(), Fault>) -> ControlFlow<()> {
        self.expanded.enabled += 1;
        if let Err(fault) = result {
            self.expanded.halt.get_or_insert(Halt::Fault(Some(action), id_of(fault)));
        }
        (self.each)(action, result.map(|()| &self.next))
    }

    fn check_budget(&mut self) -> ControlFlow<()> {
        self.space.budget.check().map_or_else(|stop| self.halt(Halt::Stopped(stop)), ControlFlow::Continue)
    }

    fn halt<T>(&mut self, halt: Halt) -> ControlFlow<(), T> {
        self.scratch.undo();
        self.expanded.halt = Some(halt);
        ControlFlow::Break(())
    }
}

impl TransitionSystem for Space<'_> {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        self.initial.chunks(self.machine.layout.words()).map(Packed::from_words).collect()
    }

    fn successors(
        &self,
        state: &Packed,
        _last: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.expand(state, scratch, &mut |action, target| {
            target.map_or(ControlFlow::Continue(()), |next| each(action, next.clone()))
        })
    }

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.machine.layout.features(words, features);
    }

    fn hints(&self) -> Hints {
        let layout = &self.machine.layout;
        let weight = layout.bits() as usize / 16 + self.machine.agents.len();
        Hints { words: layout.words(), spare_bits: layout.spare_bits(), weight }
    }
}

impl Labeled for Space<'_> {
    type Unit = AgentId;

    fn atoms(&self) -> &[AtomKind] {
        &self.kinds
    }

    fn strength(&self, _: &AgentId) -> Strength {
        match self.machine.rules.fairness {
            Fairness::None => Strength::Unfair,
            Fairness::Weak => Strength::Weak,
            Fairness::Strong => Strength::Strong,
        }
    }

    fn state_atoms(&self, state: &Packed, scratch: &mut Scratch, letter: &mut [u64]) -> Result<(), Halt> {
        self.machine.check_if_large(self.budget).map_err(Halt::Stopped)?;
        match self.evaluate(state, letter) {
            Err(fault) => return Err(Halt::Fault(None, id_of(fault))),
            Ok(()) if self.observes_dead && self.is_dead(state, scratch)? => set(letter, DEAD),
            Ok(()) => {}
        }
        Ok(())
    }

    fn steps(
        &self,
        state: &Packed,
        scratch: &mut Scratch,
        each: &mut dyn FnMut(Step<'_, Packed, AgentId>),
    ) -> Expanded {
        let is_fair = self.machine.rules.fairness != Fairness::None;
        self.expand(state, scratch, &mut |action, target| {
            // A step with a runtime error cannot fire, so it does not make its agent enabled.
            let agent = (is_fair && target.is_ok()).then(|| self.label(action).agent());
            each(Step { action, target: target.ok(), atoms: &[], units: agent.as_slice() });
            ControlFlow::Continue(())
        })
    }
}
