//! Grounds the atoms and the fairness of one temporal property.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::interpreter::Fired;
use paramcheck_explicit::interpreter::runs::{Runs, Test};
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Halt, Packed, State, TransitionSystem};
use paramcheck_program::expression::terms::{FALSE, TRUE};
use paramcheck_program::goal::{self, Assumptions, Unit};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin};
use paramcheck_rewriting_protocol::temporal::{Atom, Label, Target, action_of, is_unfair};
use paramcheck_rewriting_rules::live;
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_unfolding::marking::ErrorCheck;
use paramcheck_temporal::formula::Atom as AtomId;
use paramcheck_temporal::system::{Fairness, Kind};
use rustc_hash::FxHashMap;

use crate::ground::error_condition;
use crate::system::ProtocolSystem;

/// The maximum number of steps of one state, beyond one for each command, if there are quantified interactions.
const MAX_STEPS: usize = 1 << 16;

/// Returns the runs of an instance with `atoms`, which contain no [`Atom::State`].
///
/// # Errors
/// A condition is too large, or the budget is exhausted.
pub fn runs<'a>(
    instance: &'a Instance<'a>,
    system: &'a ProtocolSystem,
    atoms: &[Atom],
    assumption: &live::Fairness,
    budget: &Budget,
) -> Result<Runs<'a>, NotBuilt> {
    let mut ground = Vec::new();
    let mut tests = Vec::<(_, Test<'a>)>::new();
    for (id, written) in (0..).map(AtomId).zip(atoms) {
        if let Atom::Target(target) = written {
            tests.push((id, changes(instance, system, target.clone(), budget)));
        }
        match (atom(instance, &system.commands, written, budget), written) {
            (
                Err(NotBuilt::TooLarge(_) | NotBuilt::TooManyCases(_)),
                Atom::Condition(Expr { kind: ExprKind::Formula(formula), .. }),
            ) => {
                let check = ErrorCheck::new(&instance.protocol.architecture, instance.net, formula);
                tests.push((
                    id,
                    Box::new(move |state| {
                        check.holds(instance.net, &instance.marking(&system.unpack(state)))
                    }),
                ));
                ground.push(goal::Atom::holds(FALSE));
            }
            (result, _) => ground.push(result?),
        }
    }

    let mut runs = Runs::new(system, &ground, &assumptions(instance, &system.commands, assumption, budget)?);
    runs.tests = tests;
    if system.commands.iter().any(|label| is_quantified(instance, label.origin)) {
        runs.max_steps = MAX_STEPS + system.commands.len();
    }
    Ok(runs)
}

/// Returns the test whether a step from a state changes a slot of `target`.
fn changes<'a>(
    instance: &'a Instance<'a>,
    system: &'a ProtocolSystem,
    target: Target,
    budget: &Budget,
) -> Test<'a> {
    // A packed state has only the ranks of opaque and ordered values, so those of two states cannot be compared.
    if target.slots().iter().any(|slot| instance.slot_type(*slot).sort().is_some()) {
        let budget = budget.clone();
        return Box::new(move |packed| {
            let interpreter = Interpreter::new(instance, &budget);
            let state = system.unpack(packed);
            let steps = target.continuation.steps(&interpreter, &state).ok()?;
            Some(target.is_changed(&state, &steps))
        });
    }

    let is_allowed =
        system.commands.iter().map(|it| target.continuation.allows(instance, it.origin)).collect_vec();
    Box::new(move |packed| {
        let value =
            |state: &Packed, slot: &SlotId| system.layout.value(state.words(), Idx::new(slot.index()));
        let mut is_changed = false;
        let expanded = system.successors(packed, None, &mut Default::default(), &mut |command, next| {
            is_changed |= is_allowed[command as usize]
                && target.slots().iter().any(|slot| value(&next, slot) != value(packed, slot));
            if is_changed { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        let is_complete = matches!(expanded.halt, None | Some(Halt::Fault(..)));
        (is_changed || is_complete).then_some(is_changed)
    })
}

/// Grounds an atom for the commands with these labels. Of an [`Atom::Target`], that is only its condition.
///
/// # Errors
/// Its condition is too large, or the budget is exhausted.
pub fn atom(
    instance: &Instance<'_>,
    labels: &[Label],
    atom: &Atom,
    budget: &Budget,
) -> Result<goal::Atom, NotBuilt> {
    let (kind, selector) = match atom {
        Atom::Condition(condition) | Atom::Target(Target { condition, .. }) => {
            return error_condition(instance, condition, budget).map(goal::Atom::State);
        }
        Atom::Step(kind, selector) => (kind, selector),
        Atom::State(..) => unreachable!("an obligation has resolved its components"),
    };
    let selected = labels.iter().positions(|label| instance.selects(*selector, label));
    let steps = selected.map(|command| (command, TRUE)).collect();
    Ok(match kind {
        Kind::State => goal::Atom::Enabled(steps),
        Kind::Step => goal::Atom::Takes(steps),
        Kind::Last => goal::Atom::Took(steps),
    })
}

/// Grounds a fairness assumption for the commands with these labels.
///
/// # Errors
/// The budget is exhausted.
pub fn assumptions(
    instance: &Instance<'_>,
    labels: &[Label],
    assumption: &live::Fairness,
    budget: &Budget,
) -> Result<Assumptions, Stop> {
    let mut numbers = FxHashMap::default();
    let mut units = Vec::new();
    for (command, label) in labels.iter().enumerate() {
        budget.check()?;
        let (unit, strength) = action_of(assumption, instance, label);
        let number = *numbers.entry(unit).or_insert(units.len());
        if number == units.len() {
            let fairness = match strength {
                Strength::Unfair | Strength::Progress => Fairness::None,
                Strength::Weak => Fairness::Weak,
                Strength::Strong => Fairness::Strong,
            };
            units.push(Unit { name: format!("unit {number}"), fairness, steps: Vec::new() });
        }
        units[number].steps.push((command, TRUE));
    }
    units.retain(|unit| unit.fairness != Fairness::None);

    let optional = labels.iter().positions(|label| is_unfair(assumption, instance, label)).collect();
    Ok(Assumptions { units, optional, keeps_last: true })
}

/// Returns the run whose actions are the commands of `fired`.
pub fn without_choices(fired: Fired) -> Run {
    let positions =
        fired.positions.into_iter().map(|(state, step)| (state, step.map(|step| step.command as Action)));
    Run { positions: positions.collect(), end: fired.end }
}

fn is_quantified(instance: &Instance<'_>, origin: Origin) -> bool {
    let Origin::Interaction(id) = origin else { return false };
    let interaction = &instance.interactions[id];
    let rule = instance.net.tree().nodes[interaction.node].rule;
    instance.protocol.architecture.rules[rule].interactions[interaction.written].is_quantified()
}
