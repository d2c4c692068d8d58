//! The runs of an instance: its net with atoms and units of fairness, for liveness properties.
//!
//! No reduction is used, because none of ours preserves fair cycles.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_explicit::breadth_first::Reached;
use paramcheck_explicit::labeled::{AtomKind, Labeled, Step, Strength};
use paramcheck_explicit::pack::{Cubes, Layout};
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_rewriting_instance::action::FairAction;
use paramcheck_rewriting_instance::choices::Choices;
use paramcheck_rewriting_instance::net::{ComponentId, Net, NetTransition, NetTransitionId};
use paramcheck_rewriting_model::live::{
    Fairness, {self},
};
use paramcheck_rewriting_model::system::System;
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::{Letter, set, words};
use paramcheck_temporal::system::End;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use crate::nets::system::petri::{
    MarkingLayout, NetSystem, {self},
};
use crate::nets::system::trace::Trace;

/// The maximum number of choices of quantified interactions that one marking may enable. All steps of a
/// marking are stored at once.
pub const MAX_STEPS: usize = 1 << 16;

/// The only fault: a marking enables more than [`MAX_STEPS`] choices. Searches go on in the other markings.
const TOO_MANY_CHOICES: Halt = Halt::Fault(None, FaultId(0));

/// The action by which a run stays in a marking that enables only unfair transitions.
const IDLE: Action = Action::MAX - 1;

/// The atom of steps that fire a transition.
pub(super) const FIRES: Atom = Atom(0);

/// The maximum number of obligations in one [`Labels`]. Their atoms then fit in a word.
pub(super) const MAX_OBLIGATIONS: usize = 31;

/// The atoms of one obligation.
#[derive(Clone, Copy)]
pub(super) struct ObligationAtoms {
    /// Holds in the markings that serve the obligation, or for a response, of the steps into them.
    pub goal: Atom,
    /// Holds of the steps into other markings that request the obligation.
    pub request: Atom,
}

impl ObligationAtoms {
    /// The atoms of the obligation at `position` in [`Labels`].
    pub(super) fn at(position: usize) -> Self {
        ObligationAtoms { goal: Atom(2 * position as u32 + 1), request: Atom(2 * position as u32 + 2) }
    }
}

/// A liveness property for one component, or for the whole instance.
pub(super) struct Obligation {
    pub component: Option<ComponentId>,
    /// The markings in which waiting begins; `None` if it begins only at the start of a run.
    pub request: Option<Cubes>,
    /// The markings in which waiting ends.
    pub goal: Cubes,
}

impl Obligation {
    /// Whether waiting begins in `state` and does not end there. Without a request, `state` must be the initial one.
    pub(super) fn begins_in(&self, state: &Packed) -> bool {
        self.request.as_ref().is_none_or(|request| request.any_holds(state)) && !self.goal.any_holds(state)
    }
}

/// The actions of an instance under a fairness assumption. Those of the listed transitions are numbered in advance.
pub(super) struct Actions<'a> {
    system: &'a System,
    fairness: &'a Fairness,
    numbers: FxHashMap<FairAction, usize>,
    listed: IndexVec<NetTransitionId, Unit>,
}

impl<'a> Actions<'a> {
    pub(super) fn new(system: &'a System, net: &Net, fairness: &'a Fairness) -> Self {
        let mut numbers = FxHashMap::default();
        let listed = net.transitions().iter().map(|step| {
            let action = FairAction::of(system, net, fairness, step);
            let next = numbers.len();
            Unit::Listed { strength: action.strength, number: *numbers.entry(action).or_insert(next) }
        });
        Actions { system, fairness, listed: listed.collect(), numbers }
    }

    /// Returns the unit of a choice of a quantified interaction, which a union may share with a listed transition.
    fn of_choice(&self, net: &Net, step: &NetTransition) -> Unit {
        let action = FairAction::of(self.system, net, self.fairness, step);
        match self.numbers.get(&action) {
            Some(&number) => Unit::Listed { number, strength: action.strength },
            None => Unit::Quantified(Box::new(action)),
        }
    }
}

/// The atoms and units of a property.
#[derive(Clone, Copy)]
pub(super) enum Labels<'a> {
    /// A liveness property about fair runs.
    Response(&'a [Obligation], &'a Actions<'a>),
    /// A liveness property of the form `possible`.
    Possibility(&'a [Obligation]),
}

/// A net with labels. A listed transition's action is its number; the enabled choices of a marking follow.
#[derive(Clone, Copy)]
pub(super) struct Runs<'a> {
    pub(super) system: &'a NetSystem<'a, Packed>,
    pub(super) labels: Labels<'a>,
    /// If present, runs start in those of these markings in which the obligation begins.
    pub(super) starts: Option<(&'a Reached, &'a Obligation)>,
}

/// A unit of fairness.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Unit {
    /// An action that includes a listed transition.
    Listed {
        /// Its number in the instance.
        number: usize,
        /// Its fairness.
        strength: live::Strength,
    },
    /// Any other action.
    Quantified(Box<FairAction>),
}

impl Unit {
    /// The declared fairness of an action.
    fn declared(&self) -> live::Strength {
        match self {
            Unit::Listed { strength, .. } => *strength,
            Unit::Quantified(action) => action.strength,
        }
    }
}

/// Buffers that are reused from one marking to the next.
#[derive(Default)]
pub(super) struct Scratch {
    net: petri::Scratch,
    /// The enabled choices of each quantified interaction.
    choices: Vec<Choices>,
    letter: Letter,
    units: Vec<Unit>,
}

impl TransitionSystem for Runs<'_> {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        let Some((reached, obligation)) = self.starts else { return self.system.initial() };
        reached.own_states().map(Packed::from_words).filter(|state| obligation.begins_in(state)).collect()
    }

    fn successors(
        &self,
        from: &Packed,
        last: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.system.successors(from, last, &mut scratch.net, each)
    }

    fn hints(&self) -> Hints {
        self.system.hints()
    }
}

impl Labeled for Runs<'_> {
    type Unit = Unit;

    fn atoms(&self) -> &[AtomKind] {
        match self.labels {
            Labels::Response(..) => &[AtomKind::Step; 2 * MAX_OBLIGATIONS + 1],
            Labels::Possibility(_) => &[AtomKind::State; 2 * MAX_OBLIGATIONS + 1],
        }
    }

    fn strength(&self, unit: &Unit) -> Strength {
        match unit.declared() {
            live::Strength::Unfair | live::Strength::Progress => Strength::Unfair,
            live::Strength::Weak => Strength::Weak,
            live::Strength::Strong => Strength::Strong,
        }
    }

    fn state_atoms(&self, state: &Packed, _: &mut Scratch, letter: &mut [u64]) -> Result<(), Halt> {
        match self.labels {
            Labels::Possibility(obligations) => {
                for position in obligations.iter().positions(|obligation| obligation.goal.any_holds(state)) {
                    set(letter, ObligationAtoms::at(position).goal);
                }
            }
            Labels::Response(..) => {}
        }
        Ok(())
    }

    fn steps(
        &self,
        from: &Packed,
        scratch: &mut Scratch,
        each: &mut dyn FnMut(Step<'_, Packed, Unit>),
    ) -> Expanded {
        let Scratch { choices, letter, units, .. } = scratch;
        let net = self.system.net();
        let layout = self.system.layout();
        choices.resize_with(net.roles().len(), Choices::default);
        for (roles, choices) in net.roles().iter().zip(&mut *choices) {
            choices.select_enabled(roles, |id| layout.state_of(from, id));
        }
        if choices.iter().map(Choices::count).fold(0, usize::saturating_add) > MAX_STEPS {
            return Expanded::halted(TOO_MANY_CHOICES);
        }
        letter.resize(words(self.atoms().len()), 0);
        let mut enabled = 0;
        let mut may_end = matches!(self.labels, Labels::Response(..));
        let mut give = |action: usize, step: &NetTransition, target: Packed| {
            enabled += 1;
            letter.fill(0);
            units.clear();
            match self.labels {
                Labels::Response(obligations, actions) => {
                    let listed = actions.listed.get(NetTransitionId::new(action));
                    let unit = listed.cloned().unwrap_or_else(|| actions.of_choice(net, step));
                    may_end &= unit.declared() == live::Strength::Unfair;
                    set(letter, FIRES);
                    for (position, Obligation { goal, request, .. }) in obligations.iter().enumerate() {
                        if goal.any_holds(&target) {
                            set(letter, ObligationAtoms::at(position).goal);
                        } else if request.as_ref().is_some_and(|request| request.any_holds(&target)) {
                            set(letter, ObligationAtoms::at(position).request);
                        }
                    }
                    units.push(unit);
                }
                Labels::Possibility(_) => {}
            }
            each(Step { action: action as Action, target: Some(&target), atoms: letter, units });
        };
        let _ = self.system.listed(from, None, &mut |action, target| {
            let id = NetTransitionId::new(action as usize);
            give(id.index(), &net.transitions()[id], target);
            ControlFlow::Continue(())
        });
        let enabled_choices = net.roles().iter().zip(&*choices).flat_map(|(roles, choices)| {
            (0..choices.count()).map(move |number| roles.transition(choices, number))
        });
        for (action, step) in (net.transitions().len()..).zip(enabled_choices) {
            let mut target = from.clone();
            for local_move in &step.moves {
                layout.set(&mut target, local_move.component, local_move.to);
            }
            give(action, &step, target);
        }
        if may_end && enabled > 0 {
            each(Step { action: IDLE, target: Some(from), atoms: &[], units: &[] });
        }
        Expanded::complete(enabled)
    }

    fn keeps_last(&self) -> bool {
        true
    }
}

/// A counterexample of a search in the runs of `net` as a trace, with the number of steps before its cycle if it has
/// one. It ends where it would begin to idle.
pub(super) fn trace_of(net: &Net, run: &Run) -> (Trace, Option<usize>) {
    let layout = Layout::of_net(net);
    let mut trace = Trace { steps: Vec::new(), markings: Vec::new() };
    for (state, action) in &run.positions {
        let marking = layout.unpack(state);
        trace.markings.push(marking.clone());
        let Some(action) = action.filter(|&action| action != IDLE) else { return (trace, None) };
        trace.steps.push(match (action as usize).checked_sub(net.transitions().len()) {
            None => net.transitions()[NetTransitionId::new(action as usize)].clone(),
            Some(choice) => net
                .step(&marking, net.enabled(&marking).count() + choice)
                .unwrap_or_else(|| unreachable!("the choice was enabled in the search")),
        });
    }
    let End::Loop(begin) = run.end else { unreachable!("a finite run has no last action") };
    trace.markings.push(trace.markings[begin].clone());
    (trace, Some(begin))
}
