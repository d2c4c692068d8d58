//! Relates `deadlock` and `local_deadlock` for the user: the warning that a proof of the first hides a stuck component,
//! and the advice for an unknown result of the second. Neither changes a verdict.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Progress};
use paramcheck_interface::{Advice, CheckResult, Options, Status};
use paramcheck_rewriting_protocol::codes::STUCK_COMPONENT;
use paramcheck_rewriting_protocol::instance::{State, reference};
use paramcheck_rewriting_protocol::local_deadlock::{LOCAL_DEADLOCK, LocalDeadlock, Watched};
use paramcheck_rewriting_protocol::model::build::{all, any, read, value};
use paramcheck_rewriting_protocol::model::{Domain, Expr, Protocol, Type, VariableId};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer, name};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::Demand;
use paramcheck_rewriting_strategy::instances::encoded::Run;
use paramcheck_rewriting_strategy::instances::enumeration::Enumeration;
use paramcheck_rewriting_strategy::instances::sizes::searched_sizes;
use paramcheck_rewriting_strategy::instances::sweep::{Observations, Query, Sweep};
use paramcheck_text::diagnostic::Diagnostic;

use super::proofs::NO_INVARIANT;
use crate::model::{RewritingModel, sizes};
use crate::semantics::termination::is_sink;

/// The allowance of the search for a stuck component, in states, and its work, in budget checks.
const STATES: usize = 3_000;
const WORK: u64 = 600;

/// The number of instances whose first state is examined for idle components, and the work for all of them.
const IDLE_INSTANCES: usize = 6;
const IDLE_WORK: u64 = 2_000;

/// Returns the warning that a component is stuck, if a brief search of the smallest instances finds one.
pub(crate) fn stuck_component(model: &RewritingModel, budget: &Budget) -> Option<Diagnostic> {
    let id = model.find(LOCAL_DEADLOCK).filter(|_| !model.dialect.is_imported)?;
    let Goal::Temporal(Temporal::LocalDeadlock(local)) = &model.goals[id.index()] else {
        unreachable!("the name is reserved")
    };
    let goal = Goal::Temporal(Temporal::LocalDeadlock(without_sinks(&model.protocol, local)));

    let subject = model.subject();
    let signature = subject.signature([&goal]);
    let instances = match &model.selected {
        Some(selected) => selected.all(&model.core.system, signature),
        None => Enumeration::new(subject.architecture(), searched_sizes(subject.protocol), signature),
    };

    // The verdict of this search is not the user's.
    let budget = &Budget { progress: Progress::default(), ..budget.with_work(WORK) };
    let mut queries = [Query::new(&model.properties[id.index()], &goal)];
    let sweep = Sweep { subject, options: Options::default(), is_selected: false };
    sweep.pass(instances, Some(STATES), &mut queries, &mut Observations::default(), budget).ok()?;

    let violated = queries[0].result.take()?.ok()?;
    let Run::Lasso(refutation) = &violated.run else { unreachable!("the property is temporal") };
    let stuck = &violated.net.components()[refutation.component?].name;
    let size = sizes::of_tree(&model.core.system, violated.net.tree());
    let message = format!("there is no deadlock, but with {size}, {stuck} can be stuck forever");
    let help = "`deadlock` means that no step at all is enabled; `--error local_deadlock` shows the trace";
    let mut warning = Diagnostic::new(&STUCK_COMPONENT, message, Default::default(), "").help(help);
    warning.labels.clear();
    Some(warning)
}

/// Returns the property in which a component may also stop in a state that nothing leaves. That is probably intended.
fn without_sinks(protocol: &Protocol, local: &LocalDeadlock) -> LocalDeadlock {
    let mut local = local.clone();
    for watched in &mut local.types {
        let Some(states) = &protocol.states[watched.ty] else { continue };
        let mut reasons = vec![watched.may_stop.clone()];
        for (state, value) in states.values.enumerate() {
            // A component whose state never changes can still be stuck in its variables.
            if watched.variables.contains(&states.variable) && is_sink(protocol, watched.ty, state) {
                reasons.push(watched.has_value(protocol, states.variable, *value));
            }
        }
        watched.may_stop = any(reasons);
    }
    local
}

/// Points from a proof of `deadlock` to `local_deadlock`, if it has the warning, or if it is trivial and `is_named`.
pub(crate) fn refer_to_local_deadlock(model: &RewritingModel, proved: &mut CheckResult, is_named: bool) {
    let has_stuck = proved.warnings.iter().any(|warning| warning.code == &STUCK_COMPONENT);
    let is_trivial = matches!(&proved.status, Status::Proved { proof } if proof.method == NO_INVARIANT);

    let text = if has_stuck {
        "to see how a component gets stuck, run:"
    } else if is_trivial && is_named && model.find(LOCAL_DEADLOCK).is_some() {
        let note = "some step is enabled in every state, even in unreachable ones; that says nothing about single \
                    components";
        proved.remarks.push(note.to_owned());
        "to check that none can be stuck, run:"
    } else {
        return;
    };

    let mut command = vec!["check".to_owned(), "--error".to_owned(), LOCAL_DEADLOCK.to_owned()];
    command.extend(model.selected.iter().flat_map(|selected| selected.options(&model.core.system)));
    proved.advice.push(Advice { text: text.to_owned(), command });
}

/// Suggests the line with `final` that lets the components of a type stay idle, if some can move only when work reaches
/// them. No prover can steer work to a given component.
pub(crate) fn idle_advice(model: &RewritingModel, watched: &Watched, budget: &Budget) -> Option<Advice> {
    let protocol = &model.protocol;
    let control = control_variables(protocol, watched);
    let has_initial_value = |id: &VariableId| {
        let initial = protocol.variables[*id].initial.constant()?;
        Some(watched.has_value(protocol, *id, initial))
    };
    let is_idle = all(control.iter().map(has_initial_value).collect::<Option<Vec<_>>>()?);

    // A constant flag, such as `root`, may mark the components that create the work.
    let is_flag = |id: &VariableId| {
        let variable = &protocol.variables[*id];
        variable.owner == Some(watched.ty) && variable.ty == Type::BOOL && variable.indices.is_empty()
    };
    let flags = protocol.variables.indices().filter(|id| is_flag(id) && !watched.variables.contains(id));
    let flags = flags.map(|id| read(protocol, id, vec![value(&watched.component)])).collect_vec();

    let starts = starts(model, watched, &is_idle, &flags, &budget.with_work(IDLE_WORK));
    let (waiting, others): (Vec<_>, Vec<_>) = starts.iter().partition(|start| start.is_idle && start.waits);
    if control.is_empty() || waiting.is_empty() {
        return None;
    }

    let type_name = &protocol.architecture.types[watched.ty].name;
    let line = if protocol.is_state(control[0]) {
        let state = protocol.symbol(protocol.variables[control[0]].initial.constant()?);
        format!("`final {state};` to {type_name}")
    } else {
        let is_exempt = |flag: &usize| {
            waiting.iter().all(|start| !start.flags[*flag]) && others.iter().any(|start| start.flags[*flag])
        };
        let exempt = (0..flags.len()).filter(is_exempt).collect_vec();
        if others.iter().any(|start| !start.is_idle && exempt.iter().all(|flag| !start.flags[*flag])) {
            return None;
        }

        let condition = any(exempt.iter().map(|flag| flags[*flag].clone()).chain([is_idle]));
        let text =
            Printer::numbered(protocol, [(watched.component.id, 0)], 1).text(&condition, Precedence::Or)?;
        format!("`final when forall {} in {type_name}: {text};`", name(protocol, 0))
    };

    let text = format!(
        "an idle {type_name} moves only when work reaches it; if it may stay idle forever, add {line}. That \
         weakens both `local_deadlock` and `deadlock`: they no longer report that work is lost"
    );
    Some(Advice { text, command: Vec::new() })
}

/// Returns the variables that say what a component is doing: its state, or else an enumeration, or else its Booleans.
fn control_variables(protocol: &Protocol, watched: &Watched) -> Vec<VariableId> {
    let scalars = watched.variables.iter().copied().filter(|id| protocol.operand_names(*id).len() == 1);
    let is_enumeration =
        |id: &VariableId| matches!(protocol.variables[*id].ty.domain, Domain::Enumeration(_));

    // The state precedes the other variables.
    match scalars.clone().find(is_enumeration) {
        Some(id) => vec![id],
        None => scalars.filter(|id| protocol.variables[*id].ty == Type::BOOL).collect(),
    }
}

/// A component in an initial state.
struct Start {
    is_idle: bool,
    /// Whether it may not stop, and no enabled step changes it.
    waits: bool,
    flags: Vec<bool>,
}

/// Describes the components of a type in the first state of the smallest instances, as far as the budget lasts.
fn starts(
    model: &RewritingModel,
    watched: &Watched,
    is_idle: &Expr,
    flags: &[Expr],
    budget: &Budget,
) -> Vec<Start> {
    let subject = model.subject();
    let local = LocalDeadlock { types: vec![watched.clone()] };
    let describe = |interpreter: &Interpreter<'_>, state: &State| {
        let steps = interpreter.steps(state, &interpreter.known(state)).ok()?;
        let mut starts = Vec::new();
        for obligation in interpreter.instance.local_obligations(&local) {
            let Demand::Possible(goal) = &obligation.demand else {
                unreachable!("each component has a target")
            };
            let arguments = [reference(obligation.component?)];
            let holds = |condition| interpreter.holds_for(condition, &arguments, state) == Ok(Ok(true));
            starts.push(Start {
                is_idle: holds(is_idle),
                waits: !holds(&watched.may_stop) && !goal.is_changed(state, &steps),
                flags: flags.iter().map(holds).collect(),
            });
        }
        Some(starts)
    };

    let signature = subject.signature([]);
    let mut instances = Enumeration::new(subject.architecture(), searched_sizes(subject.protocol), signature);
    let mut starts = Vec::new();
    for _ in 0..IDLE_INSTANCES {
        let Ok(Some(net)) = instances.next(budget) else { break };
        let Ok(instance) = subject.instance(&net, budget) else { break };
        let interpreter = Interpreter::new(&instance, budget);
        if let Ok(Some(state)) = interpreter.first_initial_state() {
            starts.extend(describe(&interpreter, &state).into_iter().flatten());
        }
    }
    starts
}
