//! Validates that the image of a fair run that violates a liveness property is fair, and is a violation of the expansion.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::live::fairness::Fairness;
use paramcheck_rewriting_rules::live::violation::{Violation, excluded};
use paramcheck_rewriting_unfolding::action::FairAction;
use paramcheck_rewriting_unfolding::marking::ErrorCheck;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net, NetTransition};

use super::expansion::{Image, Simulated};
use super::sample::{Sample, Samples, Source};
use super::{Compared, Projected};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::instance::{State, component, reference};
use paramcheck_rewriting_protocol::temporal::Demand;
use paramcheck_rewriting_protocol::temporal::{Unit, action_of};

/// Compares the expansion for a liveness property with the samples of one instance.
pub(super) fn compare(
    projected: &Projected<'_>,
    granted: &Fairness,
    samples: &Samples<'_>,
    budget: &Budget,
) -> Compared {
    let expansion = &projected.expansion;
    let instance = samples.interpreter.instance;
    let fairness = expansion.fairness(granted);
    let (system, forbidden) = excluded(&expansion.system, &expansion.violation.forbidden);
    let image = Image::new(&system, &expansion.encoding, samples, budget)?;
    let net = &image.net;
    let forbidden = ErrorCheck::new(&system, net, &forbidden.formula);
    let mut states = Vec::new();
    for sample in &samples.all {
        let Some(simulated) = image.simulate(sample)? else { continue };
        compare_waits(projected, &image, &forbidden, samples, sample, &simulated)?;
        let Simulated { marking, steps, targets } = simulated;
        let describe = |step: NetTransition| ImageStep {
            action: FairAction::of(&system, net, &fairness, &step),
            is_certain: step.moves.iter().all(|taken| {
                !fairness
                    .uncertain
                    .contains(&(net.components()[taken.component].component_type, taken.transition))
            }),
            target: step.after(&marking),
            transition: step,
        };
        let concrete = sample.successors().zip(targets).map(|((step, _), target)| {
            let (unit, strength) = action_of(granted, instance, &step.label(instance));
            ConcreteStep { unit, strength, target }
        });
        states.push(Paired {
            sample,
            concrete: concrete.collect(),
            images: steps.into_iter().map(describe).collect(),
        });
    }
    let steps = states.iter().flat_map(|state| state.images.iter().map(move |step| (state, step)));
    if expansion.violation.is_exhaustive {
        // An additional step could make the goal of `possible` reachable. Every proof also shows that no runtime error is.
        for (state, step) in
            steps.filter(|(state, _)| state.sample.steps.iter().all(|step| step.target.is_ok()))
        {
            if state.concrete.iter().all(|concrete| concrete.target != step.target) {
                return samples.mismatch(
                    state.sample,
                    format!("has the additional step `{}`", net.step_name(&system, &step.transition)),
                );
            }
        }
        return Ok(());
    }
    for (_, step) in steps.unique_by(|(_, step)| &step.action) {
        budget.check()?;
        if let Some(sample) = unjustified(&step.action, &states) {
            let name = net.step_name(&system, &step.transition);
            return samples
                .mismatch(sample, format!("assumes fairness for `{name}` that the model does not"));
        }
    }
    Ok(())
}

/// The steps of a state, and those of its image.
struct Paired<'a> {
    sample: &'a Sample,
    concrete: Vec<ConcreteStep>,
    images: Vec<ImageStep>,
}

struct ConcreteStep {
    unit: Unit,
    strength: Strength,
    /// The image of the target.
    target: Marking,
}

struct ImageStep {
    transition: NetTransition,
    action: FairAction,
    /// Whether the step makes its action count as enabled.
    is_certain: bool,
    target: Marking,
}

/// Returns a state which shows that fairness to an action of the expansion does not follow from the protocol's.
fn unjustified<'a>(action: &FairAction, states: &[Paired<'a>]) -> Option<&'a Sample> {
    let owing = states
        .iter()
        .filter(|state| state.images.iter().any(|step| step.is_certain && step.action == *action))
        .collect_vec();
    let without = |test: &dyn Fn(&ConcreteStep) -> bool| {
        owing.iter().find(|state| !state.concrete.iter().any(test)).map(|state| state.sample)
    };
    // Whether taking a step of `unit` is always taking a step of `action`.
    let refines = |unit: &Unit| {
        states.iter().all(|state| {
            let mut steps = state.concrete.iter().filter(|step| step.unit == *unit);
            steps.all(|step| {
                state.images.iter().any(|image| image.action == *action && image.target == step.target)
            })
        })
    };
    // Strong fairness to the parts of an action implies any fairness to the whole.
    let without_strong_part = || without(&|step| step.strength == Strength::Strong && refines(&step.unit));
    match action.strength {
        Strength::Unfair => None,
        Strength::Progress => without(&|step| step.strength != Strength::Unfair),
        Strength::Strong => without_strong_part(),
        Strength::Weak => {
            // Otherwise one and the same action must be enabled throughout.
            let first = owing.first()?.concrete.iter().filter(|step| step.strength >= Strength::Weak);
            let mut units = first.map(|step| &step.unit).unique().filter(|unit| refines(unit)).collect_vec();
            let last = owing.iter().find(|state| {
                units.retain(|unit| state.concrete.iter().any(|step| step.unit == **unit));
                units.is_empty()
            })?;
            without_strong_part().map(|_| last.sample)
        }
    }
}

/// The status of a wait in one state.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) begins: bool,
    pub(super) ends: bool,
}

impl Wait {
    /// Returns the status for the `starving` component, or for the whole system.
    fn of(violation: &Violation, net: &Net, marking: &Marking, starving: Option<ComponentId>) -> Wait {
        let place = |id: ComponentId| (net.components()[id].component_type, marking[id]);
        let is_in = |places: &Vec<_>| starving.is_some_and(|id| places.contains(&place(id)));
        Wait {
            begins: violation.waiting.as_ref().is_none_or(is_in),
            ends: is_in(&violation.serving)
                || marking.indices().any(|id| violation.avoided.contains(&place(id))),
        }
    }
}

/// Checks that a wait begins in the image if it does in the state, and that no step ends it only in the image.
fn compare_waits(
    projected: &Projected<'_>,
    image: &Image<'_>,
    forbidden: &ErrorCheck,
    samples: &Samples<'_>,
    sample: &Sample,
    simulated: &Simulated,
) -> Compared {
    for (component, &original) in image.originals.enumerate() {
        let in_model = |state| wait_in_model(projected.goal, samples, state, sample.source, original);
        let in_image = |marking| {
            let wait = Wait::of(&projected.expansion.violation, &image.net, marking, Some(component));
            Wait { ends: wait.ends || forbidden.holds(&image.net, marking) == Some(true), ..wait }
        };
        let Some(wait) = in_model(&sample.state)?.filter(|wait| !wait.ends) else { continue };
        let mapped = in_image(&simulated.marking);
        if wait.begins && (!mapped.begins || mapped.ends) {
            return samples.mismatch(sample, "lacks the beginning of a wait");
        }
        for ((step, target), marking) in sample.successors().zip(&simulated.targets) {
            if !mapped.ends && in_image(marking).ends && in_model(target)?.is_some_and(|wait| !wait.ends) {
                let name = samples.interpreter.instance.step_name(&sample.state, step);
                return samples.mismatch(sample, format!("ends a wait too early, at the step `{name}`"));
            }
        }
    }
    Ok(())
}

/// Returns the status of the wait of `component`, or of the whole system, if the property is about it.
fn wait_in_model(
    goal: LiveGoal<'_>,
    samples: &Samples<'_>,
    state: &State,
    source: Source,
    component: Option<ComponentId>,
) -> Result<Option<Wait>, Stop> {
    let instance = samples.interpreter.instance;
    let applies = match goal {
        LiveGoal::States(live) => {
            live.violation(&instance.protocol.architecture).waiting.is_some() == component.is_some()
        }
        LiveGoal::Response(response) => {
            response.locals.first().and_then(|local| local.ty.component())
                == component.map(|id| instance.type_of(id))
        }
        LiveGoal::LocalDeadlock(_) => unreachable!("the property has no expansion"),
    };
    applies.then(|| wait_of(goal, samples, state, source, component.map(reference).as_slice())).transpose()
}

/// Returns the status of a wait, for these values of the property's names.
pub(super) fn wait_of(
    goal: LiveGoal<'_>,
    samples: &Samples<'_>,
    state: &State,
    source: Source,
    arguments: &[i64],
) -> Result<Wait, Stop> {
    let interpreter = &samples.interpreter;
    let instance = interpreter.instance;
    Ok(match goal {
        LiveGoal::States(live) => {
            let violation = live.violation(&instance.protocol.architecture);
            let starving = arguments.first().copied().and_then(component);
            let wait = Wait::of(&violation, instance.net, &instance.marking(state), starving);
            Wait { begins: wait.begins && (source == Source::Initial || !violation.is_from_start), ..wait }
        }
        LiveGoal::Response(response) => Wait {
            begins: match &response.from {
                Some(from) => interpreter.holds_for(from, arguments, state)? != Ok(false),
                None => source == Source::Initial,
            },
            ends: interpreter.holds_for(&response.to, arguments, state)? == Ok(true),
        },
        LiveGoal::LocalDeadlock(local) => {
            // A step that the bounds cut may change the component.
            let mut ends = interpreter.is_open(state)?;
            for obligation in instance.local_obligations(local) {
                if let Demand::Possible(goal) = &obligation.demand
                    && obligation.component == component(arguments[0])
                {
                    ends |= goal.is_changed(state, &goal.continuation.steps(interpreter, state)?)
                        || interpreter.holds(&goal.condition, state)? != Ok(false);
                }
            }
            Wait { begins: true, ends }
        }
    })
}
