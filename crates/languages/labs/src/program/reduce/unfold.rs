//! Turns a run of a reduced or sliced state space into a run of the whole system.
//!
//! Each step is matched by a step of the system whose target has the same representative. Idle messages are
//! sent before that step. After one round of a cycle, sliced cells may have other
//! values, so the cycle is repeated until a state of the system recurs.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Halt, Packed, State};
use paramcheck_temporal::system::End;

use crate::program::Unsupported;
use crate::program::atoms::Atoms;
use crate::program::evidence::{Evidence, Step, store_of};
use crate::program::machine::Machine;
use crate::program::step::Scratch;
use crate::program::successors::Space;
use crate::syntax::number::Fault;

/// The result of a step.
type Target = Result<Packed, Fault>;

/// The maximum number of repetitions of a cycle.
const MAX_ROUNDS: usize = 200;

/// The run of `whole` that a run of `space` represents. `faulty` is a step with a runtime error after its end.
///
/// # Errors
/// The budget is exhausted; or [`Unsupported::NoRoom`], if no such run was found.
pub(crate) fn unfold(
    space: &Space<'_>,
    whole: &Machine<'_>,
    run: &Run,
    faulty: Option<(Action, Fault)>,
) -> Result<Evidence, Unsupported> {
    let mut unfolding =
        Unfolding { space, whole: Space::new(whole, Atoms::default(), space.budget), path: Vec::new() };
    unfolding.start(&run.positions[0].0)?;
    let mut cycle = None;
    match run.end {
        End::Open | End::Stops => unfolding.follow(run, 0..run.positions.len() - 1)?,
        End::Loop(begin) => {
            unfolding.follow(run, 0..begin)?;
            cycle = Some(unfolding.repeat(run, begin)?);
        }
    }
    if run.end == End::Stops {
        unfolding.send_idle()?;
    }
    let mut leaves = None;
    if let Some((action, fault)) = faulty {
        leaves = Some(space.label(unfolding.matching(action, &Err(fault))?.0));
    }
    let steps = unfolding.path.iter().map(|(action, state)| Step {
        label: action.map(|action| space.label(action)),
        store: store_of(whole, &fields(whole, state)),
    });
    Ok(Evidence { steps: steps.collect(), cycle, fault: leaves, searched: None })
}

fn fields(machine: &Machine<'_>, state: &Packed) -> Vec<i64> {
    let mut fields = Vec::new();
    machine.layout.unpack_values(state.words(), &mut fields);
    fields
}

struct Unfolding<'a> {
    space: &'a Space<'a>,
    whole: Space<'a>,
    /// The states of the whole system so far, each with the action that leads to it.
    path: Vec<(Option<Action>, Packed)>,
}

impl Unfolding<'_> {
    fn last(&self) -> &Packed {
        &self.path[self.path.len() - 1].1
    }

    /// The state of `space` that represents these fields.
    fn representative(&self, mut fields: Vec<i64>) -> Option<Packed> {
        let machine = self.space.machine;
        for (cell, _) in machine.kept.iter().flatten().enumerate().filter(|(_, is_kept)| !**is_kept) {
            fields[cell] = machine.layout.bounds(FieldId::new(cell)).0;
        }
        let mut scratch = Scratch::of(fields);
        if let Some((reduction, _)) = &self.space.reduction {
            reduction.settle(machine, &mut scratch);
        }
        machine.layout.pack_values(&scratch.fields)
    }

    /// Begins the path in an initial state that `first` represents.
    fn start(&mut self, first: &Packed) -> Result<(), Unsupported> {
        let starts = self.space.reduction.as_ref().map_or(first.words(), |(_, starts)| starts);
        let mut starts = starts
            .chunks(first.words().len())
            .map(|start| fields(self.space.machine, &Packed::from_words(start)));
        let start = starts.find(|start| self.representative(start.clone()).as_ref() == Some(first));
        let start = start.and_then(|start| self.whole.machine.layout.pack_values(&start));
        self.path.push((None, start.ok_or_else(|| self.mismatch())?));
        Ok(())
    }

    /// Takes the steps at these positions of `run`.
    fn follow(&mut self, run: &Run, positions: std::ops::Range<usize>) -> Result<(), Unsupported> {
        for position in positions {
            let next = match run.end {
                End::Loop(begin) if position + 1 == run.positions.len() => begin,
                _ => position + 1,
            };
            let Some(action) = run.positions[position].1 else { unreachable!("only the end has no step") };
            let (action, target) = self.matching(action, &Ok(run.positions[next].0.clone()))?;
            self.path.extend(target.map(|state| (Some(action), state)));
        }
        Ok(())
    }

    /// Goes around the cycle of `run` until a state recurs. Returns its first position in the path.
    fn repeat(&mut self, run: &Run, begin: usize) -> Result<usize, Unsupported> {
        let mut rounds: Vec<usize> = Vec::new();
        while rounds.len() <= MAX_ROUNDS {
            self.send_idle()?;
            if let Some(round) = rounds.iter().find(|round| self.path[**round].1 == *self.last()) {
                return Ok(*round);
            }
            rounds.push(self.path.len() - 1);
            self.follow(run, begin..run.positions.len())?;
        }
        Err(Unsupported::NoRoom)
    }

    /// Sends the idle messages, and finds the step of the system that a step of `space` represents.
    fn matching(&mut self, action: Action, wanted: &Target) -> Result<(Action, Target), Unsupported> {
        let is_reduced = self.space.reduction.is_some();
        let is_sliced = self.space.machine.kept.is_some();
        if !is_reduced && !is_sliced {
            return Ok((action, wanted.clone()));
        }
        self.send_idle()?;
        self.find_step(|taken, target| {
            // Without a reduction the agent matters, because the run may have to be fair.
            (is_reduced || taken == action)
                && match (target, wanted) {
                    (Ok(state), Ok(wanted)) => {
                        self.representative(fields(self.whole.machine, state)).as_ref() == Some(wanted)
                    }
                    _ => target == wanted,
                }
        })
    }

    fn send_idle(&mut self) -> Result<(), Unsupported> {
        let Some((reduction, _)) = &self.space.reduction else { return Ok(()) };
        let machine = self.whole.machine;
        while let Some(idle) = reduction.idle(machine, &fields(machine, self.last())) {
            let (action, target) = self.find_step(|action, _| action == self.whole.action(idle))?;
            // A link that causes a runtime error leaves the message pending.
            let Ok(state) = target else { break };
            self.path.push((Some(action), state));
        }
        Ok(())
    }

    /// The first wanted step from the end of the path.
    fn find_step(
        &self,
        is_wanted: impl Fn(Action, &Target) -> bool,
    ) -> Result<(Action, Target), Unsupported> {
        let mut found = None;
        let expanded = self.whole.expand(self.last(), &mut Scratch::default(), &mut |action, target| {
            let target = target.cloned();
            if !is_wanted(action, &target) {
                return ControlFlow::Continue(());
            }
            found = Some((action, target));
            ControlFlow::Break(())
        });
        found.ok_or_else(|| match expanded.halt {
            Some(Halt::Stopped(stop)) => Unsupported::Stopped(stop),
            Some(Halt::NoRoom) => Unsupported::NoRoom,
            _ => self.mismatch(),
        })
    }

    fn mismatch(&self) -> Unsupported {
        assert!(self.space.machine.kept.is_some(), "a reduced run represents a run of the system");
        Unsupported::NoRoom
    }
}
