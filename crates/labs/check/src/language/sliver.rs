//! Runs in the format of SLiVER's counterexamples.
//!
//! A tab follows the colon, array elements are written with their flat index, and a tuple is named by its
//! first variable. SLiVER has no notation for runtime errors or for steps that change no value, so those
//! lines are our own.

use paramcheck_driver::replay;
use paramcheck_interface::{About, Bug, End, Failure, Inclusion, Mismatch, Trace};
use paramcheck_labs_model::model::System;
use paramcheck_labs_model::semantics::run::{Ending, changes};
use paramcheck_labs_model::semantics::step::Label;
use paramcheck_labs_model::semantics::store::Store;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::semantics::Reference;
use super::trace::UNDEFINED;
use super::{LabsModel, Meaning, checker};
use crate::verdict::simulate::simulate;

/// Prints a trace of the model.
pub(super) fn trace(model: &LabsModel, trace: &Trace, budget: &Budget) -> Result<String, Failure> {
    let replayed =
        replay(&mut Reference::new(model, budget), trace, budget).map_err(|mismatch| match mismatch {
            Mismatch::Stopped(stop) => Failure::from(stop),
            Mismatch::Invalid { message, .. } => Bug::new(message).into(),
        })?;
    let steps =
        replayed.steps.iter().map_while(|step| Some((&step.label, &(*step.outcome).as_ref().ok()?.store)));
    let mut text = run(&model.system, &replayed.initial.store, steps, &trace.end);
    if let Some(property) = trace.property.as_ref().filter(|_| !matches!(trace.end, End::Fault { .. })) {
        text += &format!("<property violated: '{}'>\n", property.name);
    }
    Ok(text)
}

/// Prints random runs, each followed by the verdict of each property on that run.
pub(super) fn simulation(model: &LabsModel, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
    let is_selected = |position: usize| match about.properties {
        [] => model.properties[position].inclusion == Inclusion::Default,
        selected => selected.iter().any(|id| id.index() == position),
    };
    let properties = model.meanings.iter().enumerate().filter_map(|(position, meaning)| match meaning {
        Meaning::Written(written) if is_selected(position) && !written.modality.is_unbounded() => {
            Some(&**written)
        }
        _ => None,
    });
    let properties: Vec<_> = properties.cloned().collect();
    let steps = checker::run_length(&about.options)?;
    let simulated = simulate(&model.system, &properties, model.rules, steps, true, &about.options, budget)
        .map_err(|reason| model.no_start(reason))?;
    budget.check()?;
    if let Some(reason) = simulated.stopped {
        return Err(Failure::unsupported(reason.text, "make the model smaller"));
    }
    let mut text = String::new();
    for (number, replayed) in simulated.runs.iter().enumerate() {
        let Some((initial, stores)) = replayed.stores.split_first() else { continue };
        let end = match &replayed.ending {
            Ending::Stuck => End::Deadlock,
            Ending::Fault(label, fault) => End::Fault { message: model.step_fault(*fault, label, None) },
            Ending::Open | Ending::BackTo(_) => End::Open,
        };
        let title = format!("====== Trace #{} ======", number + 1);
        text +=
            &format!("{title}\n{}", run(&model.system, initial, replayed.labels.iter().zip(stores), &end));
        for (property, frequency) in properties.iter().zip(&simulated.properties) {
            let verdict = if frequency.held.get(number) == Some(&true) { "Satisfied" } else { "Violation" };
            text += &format!("<(SIMULATION) {verdict}: {}>\n", property.name);
        }
        text += &format!("{}\n", "=".repeat(title.len()));
    }
    Ok(text)
}

fn run<'a>(
    system: &System,
    initial: &'a Store,
    steps: impl Iterator<Item = (&'a Label, &'a Store)>,
    end: &End,
) -> String {
    let mut text = "<initialization>\n".to_owned();
    text.extend(initial.cells.iter().enumerate().map(|(cell, value)| assignment(system, "", cell, *value)));
    text += "<end initialization>\n";
    let mut before = initial;
    for (number, (label, store)) in steps.enumerate() {
        let agent = system.agent_name(label.agent());
        let changed = changes(before, store).into_iter();
        let lines: String = changed.map(|(cell, value)| assignment(system, &agent, cell, value)).collect();
        let message = |kind: &str, tuple| {
            let first = system.tuples[tuple].variables.first().map_or("", |name| &system.names[*name].text);
            format!("<{agent}: {kind} '{first}'>\n{lines}<end {kind}>\n")
        };
        text += &format!("<step {number}>\n");
        text += &match *label {
            Label::Propagate(_, tuple) => message("propagate", tuple),
            Label::Confirm(_, tuple) => message("confirm", tuple),
            Label::Act(_) if lines.is_empty() => format!("{agent}:\t(no value changes)\n"),
            Label::Act(_) => lines,
        };
        before = store;
    }
    match end {
        End::Deadlock | End::Terminated => text + "<deadlock>\n",
        End::Fault { message } => text + &format!("<fault: {message}>\n"),
        End::Open | End::Loop { .. } => text,
    }
}

/// The line that assigns `value` to `cell`. An environment variable is attributed to `actor`.
fn assignment(system: &System, actor: &str, cell: usize, value: Option<i64>) -> String {
    let (agent, element) = system.cell_name(cell);
    let (owner, arrow, variables, offset) = match agent {
        None => (actor.to_owned(), "<--", &system.environment, cell),
        Some(agent) => {
            let arrow = if system.is_stigmergic(&element) { "<~" } else { "<-" };
            let variables = &system.kinds[system.agents[agent]].variables;
            (system.agent_name(agent), arrow, variables, cell - system.first_cells[agent])
        }
    };
    let array = variables.iter().find(|array| {
        !array.extents.is_empty() && (array.offset..array.offset + array.size()).contains(&offset)
    });
    let name = array.map_or(element, |array| format!("{}[{}]", array.name, offset - array.offset));
    let value = value.map_or_else(|| UNDEFINED.to_owned(), |value| value.to_string());
    let colon = if owner.is_empty() { "" } else { ":" };
    format!("{owner}{colon}\t{name} {arrow} {value}\n")
}
