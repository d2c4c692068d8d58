//! The warnings and remarks that point out undefined values behind a verdict, whichever engine has found it.

use paramcheck_base::limits::Budget;
use paramcheck_checker::Finding;
use paramcheck_interface::Trace;
use paramcheck_text::diagnostic::Diagnostic;

use super::LabsModel;
use crate::semantics::evaluate::UndefinedVariable;
use crate::semantics::store::Store;
use crate::semantics::undefined::{BlockedStep, blocked_step, undefined_condition};
use crate::syntax::codes::meaning::ALWAYS_UNDEFINED;
use crate::syntax::model::{Property, System};

/// Returns the remark that `property` is undefined, rather than false, on its counterexample.
pub(super) fn remark(model: &LabsModel, property: &Property, stores: &[&Store]) -> Option<String> {
    let found = undefined_condition(&model.system, model.rules, property, stores)?;
    let subject = if found.is_count { "the count" } else { "the condition" };
    let place = match found.steps {
        0 => "in the initial state".to_owned(),
        steps => format!("after step {steps}"),
    };
    let cause = cause(&model.system, found.variable);
    Some(format!("{subject} is undefined {place}, where {cause}; an undefined condition does not hold"))
}

/// Annotates a proof if an undefined value keeps a step from ever being taken.
pub(super) fn annotate_proof(model: &LabsModel, proof: &mut Finding<Trace>, budget: &Budget) {
    let blocked =
        model.blocked.get_or_init(|| blocked_step(&model.system, model.rules, &budget.for_evidence()));
    let Some(BlockedStep { span, variable, is_exhaustive }) = *blocked else { return };

    let cause = cause(&model.system, variable);
    if is_exhaustive {
        let message = "this step is never enabled, because it reads an undefined value";
        let warning = Diagnostic::new(&ALWAYS_UNDEFINED, message, span, &cause);
        proof.warning =
            Some(warning.help("give the variable a value first: the properties may hold vacuously"));
    } else {
        // The step may only be waiting for a value, which is common and must not fail `--deny warnings`.
        let (line, _) = model.source.line_column(span.start);
        proof.remarks.push(format!("a step in line {line} is disabled in all sampled states: {cause}"));
    }
}

fn cause(system: &System, variable: UndefinedVariable) -> String {
    match variable {
        UndefinedVariable::Cell(cell) => match system.cell_name(cell) {
            (Some(agent), name) => format!("`{name}` of {} is undefined", system.agent_name(agent)),
            (None, name) => format!("`{name}` is undefined"),
        },
        UndefinedVariable::Missing(agent, name) => {
            format!("{} has no variable `{}`", system.agent_name(agent), system.names[name].text)
        }
    }
}
