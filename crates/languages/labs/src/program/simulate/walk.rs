//! Random steps on unpacked states.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;

use crate::program::code::Choices;
use crate::program::machine::{Machine, Message, Pending, Prepared};
use crate::program::step::{Blocked, Fired, Scratch};
use crate::program::successors::CHOICES_PER_CHECK;
use crate::program::triples::TripleId;
use crate::semantics::step::{Label, Schedule};
use crate::syntax::model::AgentId;
use crate::syntax::number::Fault;

/// A random walk through a system.
pub(super) struct Walker<'e, 'a> {
    machine: &'e Machine<'a>,
    budget: &'e Budget,
    pub(super) scratch: Scratch,
    candidates: Vec<Candidate>,
}

/// The end of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// The run has reached the step bound.
    Bound,
    /// No step is enabled.
    Stuck,
    /// This step causes a runtime error.
    Fault(Label, Fault),
}

/// A step that may be enabled.
#[derive(Clone, Copy)]
enum Candidate {
    /// An agent executes one of its triples.
    Act { agent: AgentId, triple: TripleId },
    /// An agent sends a message.
    Send(Pending),
}

impl<'e, 'a> Walker<'e, 'a> {
    pub(super) fn new(machine: &'e Machine<'a>, fields: Vec<i64>, budget: &'e Budget) -> Self {
        Walker { machine, budget, scratch: Scratch::of(fields), candidates: Vec::new() }
    }

    /// Takes one random step.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(super) fn step(&mut self, rng: &mut Random) -> Result<ControlFlow<End, Label>, Stop> {
        self.candidates.clear();
        let machine = self.machine;
        let agents = machine.agents.len();
        let turn = self.scratch.index(machine.turn);

        match machine.rules.schedule {
            Schedule::Free => {
                for agent in machine.agents.indices() {
                    self.offers(agent);
                }
            }
            Schedule::StrictTurns if agents > 0 => self.offers(AgentId::new(turn)),
            Schedule::StrictTurns => {}
            Schedule::RoundRobin => self.first_enabled(turn, rng)?,
        }

        if !machine.rules.is_sync {
            for agent in machine.agents.indices() {
                for message in Message::ALL {
                    self.candidates
                        .extend(machine.pending(&self.scratch.fields, agent, message).map(Candidate::Send));
                }
            }
        }

        while !self.candidates.is_empty() {
            let candidate = self.candidates.swap_remove(rng.below(self.candidates.len() as u64) as usize);
            match self.attempt(candidate, rng) {
                Ok(()) => {
                    self.scratch.changed.clear();
                    return Ok(ControlFlow::Continue(self.label(candidate)));
                }
                Err(Blocked::Disabled) => self.scratch.undo(),
                Err(Blocked::Fault(fault)) => {
                    self.scratch.undo();
                    return Ok(ControlFlow::Break(End::Fault(self.label(candidate), fault)));
                }
                Err(Blocked::Stopped(stop)) => return Err(stop),
            }
        }

        Ok(ControlFlow::Break(End::Stuck))
    }

    /// Adds the triples that an agent offers, whether or not they are enabled.
    fn offers(&mut self, actor: AgentId) {
        let agent = &self.machine.agents[actor];
        if agent.is_pending(&self.scratch.fields) {
            return;
        }
        for (id, component) in agent.components.enumerate() {
            let offers = component.locations[agent.location(&self.scratch.fields, id)].offers.iter();
            self.candidates.extend(offers.map(|triple| Candidate::Act { agent: actor, triple: *triple }));
        }
    }

    /// Adds the enabled triples of the first agent, starting at `turn`, that has any. An agent with pending
    /// messages keeps the turn.
    fn first_enabled(&mut self, turn: usize, rng: &mut Random) -> Result<(), Stop> {
        for agent in (turn..self.machine.agents.len()).chain(0..turn).map(AgentId::new) {
            if !self.candidates.is_empty() || self.machine.agents[agent].is_pending(&self.scratch.fields) {
                break;
            }
            self.offers(agent);
            for at in (0..self.candidates.len()).rev() {
                let fired = self.attempt(self.candidates[at], rng);
                if !self.was_enabled(fired)? {
                    self.candidates.swap_remove(at);
                }
            }
        }
        Ok(())
    }

    /// Undoes a step that was tried, and returns whether it was enabled.
    fn was_enabled(&mut self, fired: Fired) -> Result<bool, Stop> {
        self.scratch.undo();
        match fired {
            Err(Blocked::Stopped(stop)) => Err(stop),
            _ => Ok(fired != Err(Blocked::Disabled)),
        }
    }

    /// Tries a candidate, with random choices that enable it if there are any.
    fn attempt(&mut self, candidate: Candidate, rng: &mut Random) -> Fired {
        let (agent, triple) = match candidate {
            Candidate::Send(sent) => {
                return self.machine.send(&mut self.scratch, sent).map_err(Blocked::Fault);
            }
            Candidate::Act { agent, triple } => (agent, &self.machine.agents[agent].triples[triple]),
        };
        if triple.chooses {
            self.scratch.choices.randomize(rng.number());
        }
        let fired = self.machine.act(&mut self.scratch, agent, triple, self.budget);
        if !triple.chooses || fired != Err(Blocked::Disabled) {
            return fired;
        }
        self.scratch.undo();
        let choices = self.enabling(agent, triple, rng).map_err(Blocked::Stopped)?;
        self.scratch.choices = choices.ok_or(Blocked::Disabled)?;
        self.machine.act(&mut self.scratch, agent, triple, self.budget)
    }

    /// Draws one of the combinations of choices that enable a triple.
    fn enabling(
        &mut self,
        agent: AgentId,
        triple: &Prepared,
        rng: &mut Random,
    ) -> Result<Option<Choices>, Stop> {
        let mut chosen = None;
        let mut count = 0;
        self.scratch.choices.in_order();
        for number in 0.. {
            if number % CHOICES_PER_CHECK == 0 || self.machine.is_large {
                self.budget.check()?;
            }
            let fired = self.machine.act(&mut self.scratch, agent, triple, self.budget);
            if self.was_enabled(fired)? {
                count += 1;
                if rng.below(count) == 0 {
                    chosen = Some(self.scratch.choices.replay());
                }
            }
            if !self.scratch.choices.next() {
                break;
            }
        }
        Ok(chosen)
    }

    fn label(&self, candidate: Candidate) -> Label {
        match candidate {
            Candidate::Act { agent, .. } => Label::Act(agent),
            Candidate::Send(Pending { agent, position, message }) => {
                let tuple = self.machine.agents[agent].held[position].tuple;
                match message {
                    Message::Confirm => Label::Confirm(agent, tuple),
                    Message::Propagate => Label::Propagate(agent, tuple),
                }
            }
        }
    }
}
