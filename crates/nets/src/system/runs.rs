//! The runs of an instance: its net with atoms and units of fairness, for LTL and liveness properties.
//!
//! LTL properties are fair to components. Liveness properties are fair to net transitions, and to each choice
//! of a quantified interaction. No reduction is used, because none of ours preserves fair cycles.

use std::ops::ControlFlow;

use crate::instance::choices::Choices;
use crate::instance::net::{ComponentId, Net, NetTransition, NetTransitionId};
use crate::system::atoms::Atoms;
use crate::system::petri::{self, MarkingLayout, NetSystem};
use crate::system::trace::Trace;
use itertools::Itertools;
use paramcheck_explore::breadth_first::Reached;
use paramcheck_explore::labeled::{AtomKind, Labeled, Step, Strength};
use paramcheck_explore::ltl::ltl;
use paramcheck_explore::pack::{Cubes, Layout};
use paramcheck_explore::result::{Limits, Report, Run};
use paramcheck_explore::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_model::live::{self, Fairness};
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::{Letter, set, words};
use paramcheck_temporal::system::End;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Stop;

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

/// A fairness, with the strengths of the listed transitions looked up in advance.
pub(super) struct Strengths<'a> {
    fairness: &'a Fairness,
    listed: IndexVec<NetTransitionId, live::Strength>,
}

impl<'a> Strengths<'a> {
    pub(super) fn new(net: &Net, fairness: &'a Fairness) -> Self {
        let listed = net.transitions().iter().map(|step| strength(net, fairness, step)).collect();
        Strengths { fairness, listed }
    }
}

/// The strength that `fairness` gives to `step`, a transition of `net`.
pub fn strength(net: &Net, fairness: &Fairness, step: &NetTransition) -> live::Strength {
    fairness.of(step
        .moves
        .iter()
        .map(|local_move| (net.components()[local_move.component].component_type, local_move.transition)))
}

/// The atoms and units of a property.
#[derive(Clone, Copy)]
pub(super) enum Labels<'a> {
    /// An LTL property, and the strength of every component.
    Ltl(&'a Atoms<'a>, Strength),
    /// A liveness property about fair runs.
    Response(&'a [Obligation], &'a Strengths<'a>),
    /// A liveness property of the form `possible`.
    Possibility(&'a [Obligation]),
}

/// A net with labels. A listed transition's action is its number; the enabled choices of a marking follow.
#[derive(Clone, Copy)]
pub struct Runs<'a> {
    pub(super) system: &'a NetSystem<'a, Packed>,
    pub(super) labels: Labels<'a>,
    /// If present, runs start in those of these markings in which the obligation begins.
    pub(super) starts: Option<(&'a Reached, &'a Obligation)>,
}

/// A unit of fairness.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Unit {
    /// A component.
    Component(ComponentId),
    /// A listed transition.
    Listed(NetTransitionId),
    /// A choice of a quantified interaction.
    Choice(Box<NetTransition>),
}

/// Buffers that are reused from one marking to the next.
#[derive(Default)]
pub struct Scratch {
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
            Labels::Ltl(atoms, _) => atoms.kinds(),
            Labels::Response(..) => &[AtomKind::Step; 2 * MAX_OBLIGATIONS + 1],
            Labels::Possibility(_) => &[AtomKind::State; 2 * MAX_OBLIGATIONS + 1],
        }
    }

    fn strength(&self, unit: &Unit) -> Strength {
        match self.labels {
            Labels::Ltl(_, strength) => strength,
            _ => match self.declared_strength(unit) {
                live::Strength::Unfair | live::Strength::Progress => Strength::Unfair,
                live::Strength::Weak => Strength::Weak,
                live::Strength::Strong => Strength::Strong,
            },
        }
    }

    fn state_atoms(&self, state: &Packed, _: &mut Scratch, letter: &mut [u64]) -> Result<(), Halt> {
        match self.labels {
            Labels::Ltl(atoms, _) => {
                let marking = self.system.layout().unpack(state);
                atoms.of_marking(&marking, letter).ok_or(Halt::Stopped(Stop::Work))?;
            }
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
        let (net, layout) = (self.system.net(), self.system.layout());
        choices.resize_with(net.roles().len(), Choices::default);
        for (roles, choices) in net.roles().iter().zip(&mut *choices) {
            choices.select_enabled(roles, |id| layout.state_of(from, id));
        }
        if choices.iter().map(Choices::count).fold(0, usize::saturating_add) > MAX_STEPS {
            return Expanded::halted(TOO_MANY_CHOICES);
        }
        letter.resize(words(self.atoms().len()), 0);
        let (mut enabled, mut may_end) = (0, matches!(self.labels, Labels::Response(..)));
        let mut give = |action: usize, step: &NetTransition, unit: Unit, target: Packed| {
            enabled += 1;
            may_end = may_end && self.declared_strength(&unit) == live::Strength::Unfair;
            letter.fill(0);
            units.clear();
            match self.labels {
                Labels::Ltl(atoms, _) => {
                    atoms.of_step(step, letter);
                    units.extend(step.moves.iter().map(|local_move| Unit::Component(local_move.component)));
                }
                Labels::Response(obligations, _) => {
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
            give(id.index(), &net.transitions()[id], Unit::Listed(id), target);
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
            give(action, &step, Unit::Choice(Box::new(step.clone())), target);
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

impl<'a> Runs<'a> {
    /// The runs of `system` with the `atoms` of an LTL property of its net. Each component has this `strength`.
    pub fn new(system: &'a NetSystem<'a, Packed>, atoms: &'a Atoms<'a>, strength: Strength) -> Self {
        Runs { system, labels: Labels::Ltl(atoms, strength), starts: None }
    }

    /// The strength of a transition, as a liveness property's fairness declares it.
    fn declared_strength(&self, unit: &Unit) -> live::Strength {
        match (self.labels, unit) {
            (Labels::Response(_, strengths), Unit::Listed(id)) => strengths.listed[*id],
            (Labels::Response(_, strengths), Unit::Choice(step)) => {
                strength(self.system.net(), strengths.fairness, step)
            }
            _ => unreachable!("only responses are fair to transitions"),
        }
    }
}

/// Decides whether all runs of an instance satisfy an LTL property, if each component has this `strength`. A
/// [`Fault`](paramcheck_explore::result::CheckResult::Fault) is a marking with more than [`MAX_STEPS`] choices. An atom
/// that is too expensive to evaluate ends the search with [`Stop::Work`], although the budget is not exhausted.
///
/// # Errors
/// The budget was exhausted before the net was prepared.
pub fn check_ltl(atoms: &Atoms<'_>, strength: Strength, limits: &Limits<'_>) -> Result<Report, Stop> {
    let layout = Layout::of_net(atoms.net());
    let system = &NetSystem::new(atoms.net(), &layout, limits.budget)?;
    Ok(ltl(&Runs::new(system, atoms, strength), atoms.formula(), limits))
}

/// A counterexample of a search in the runs of `net` as a trace, with the number of steps before its cycle if it has
/// one. It ends where it would begin to idle.
pub fn trace_of(net: &Net, run: &Run) -> (Trace, Option<usize>) {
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
