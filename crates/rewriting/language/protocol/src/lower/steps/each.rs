//! Lowers `fair each ACTION`, which makes one fair action for each choice of all parameters.
//!
//! Components divide every action already. Here, an action becomes one case for each choice of its finite parameters. Only
//! if it has a parameter of an unbounded type does it keep [`Grouping::Each`], which the engines then have to respect.

use std::collections::BTreeMap;
use std::mem;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_rules::live::fairness::{Declared, Grouping, Subject};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::lower::declarations::types::value_count;
use crate::lower::values::cases::MAX_CASES;
use crate::lower::values::expression::Lowering;
use crate::model::{Action, ActionId, CHOICE, Domain, Expr, Local, Protocol, Type, build};

impl Protocol {
    /// Returns the reason why `each` cannot apply to an action, as a clause, if there is one.
    pub fn obstacle_to_each(&self, id: ActionId) -> Option<String> {
        let parameters = &self.actions[id].parameters;
        for Local { name, ty, .. } in parameters {
            if ty.member().is_some() {
                return Some(format!("its parameter `{name}` is a set"));
            } else if ty.sort().is_some() {
                let ty = self.type_name(ty);
                return Some(format!(
                    "the values of its parameter `{name}` of type `{ty}` are renamed between states"
                ));
            }
        }

        let finite = parameters.iter().filter(|parameter| parameter.name != CHOICE);
        let count = finite.filter_map(|parameter| value_count(&parameter.ty)).fold(1, u64::saturating_mul);
        (count > MAX_CASES as u64)
            .then(|| format!("its finite parameters have more than {MAX_CASES} combinations of values"))
    }
}

/// Checks the `each` at `span`, which applies to the action `id`.
pub(crate) fn check(protocol: &Protocol, id: ActionId, span: Span) -> Lowering<()> {
    // The only parameter is then `self`.
    if protocol.actions[id].arrow.is_some() && protocol.written_parameters(id).len() == 1 {
        let message = "`each` does not apply to a transition without a port or a parameter";
        let help = "remove `each`; every such transition of every component is already an action of its own";
        return Err(Diagnostic::new(&errors::BAD_ACTION, message, span, "").help(help));
    }

    let Some(obstacle) = protocol.obstacle_to_each(id) else { return Ok(()) };
    let message = format!("`each` does not apply to `{}`, because {obstacle}", protocol.actions[id].name);
    let help = "remove `each`, and declare a fair copy of the step whose guard selects the awaited values; or use `nat`";
    Err(Diagnostic::new(&errors::BAD_ACTION, message, span, "").help(help))
}

/// Replaces each action that is declared with `each` by its cases, which must have been [checked](check).
pub(crate) fn divide(protocol: &mut Protocol) {
    let written = mem::take(&mut protocol.actions);
    let mut signatures = mem::take(&mut protocol.names.notation.parameters);
    let mut renumbered = BTreeMap::new();

    for (old, action) in written.enumerate() {
        let mut declared = protocol.fairness.named.remove(&Subject::Action(old.index()));
        let signature = signatures.remove(&old).expect("every action has a signature");
        let mut choices = vec![Vec::new()];
        if let Some(Declared { grouping: grouping @ Grouping::Each, .. }) = &mut declared {
            choices = action.parameters.iter().map(finite_values).multi_cartesian_product().collect();
            if !action.parameters.iter().any(|parameter| protocol.is_value_sort(&parameter.ty)) {
                *grouping = Grouping::Unchanged;
            }
        }

        for arguments in choices {
            let id = protocol.actions.push(case(action, &arguments));
            renumbered.extend(declared.map(|declared| (Subject::Action(id.index()), declared)));
            protocol.names.notation.parameters.insert(id, signature.clone());
            if arguments.iter().any(Option::is_some) {
                protocol.names.notation.arguments.insert(id, arguments);
            }
        }
    }
    protocol.fairness.named.extend(renumbered);
}

/// Returns the values of a finite parameter that the user has written, or else only `None`.
fn finite_values(parameter: &Local) -> Vec<Option<i64>> {
    match &parameter.ty.domain {
        _ if parameter.name == CHOICE => vec![None],
        Domain::Bool => vec![Some(0), Some(1)],
        Domain::Range { low, high } => (*low..=*high).map(Some).collect(),
        Domain::Enumeration(values) => values.iter().copied().map(Some).collect(),
        Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => vec![None],
    }
}

/// Returns the action that has those steps of `action` in which the parameters have these `arguments`.
fn case(action: &Action, arguments: &[Option<i64>]) -> Action {
    let mut case = action.clone();
    let mut tests = Vec::new();
    for (parameter, argument) in case.parameters.iter_mut().zip(arguments) {
        let Some(value) = *argument else { continue };
        match parameter.ty.domain {
            // No type has only one Boolean.
            Domain::Bool => tests.push(build::having(value == 1, build::value(parameter))),
            Domain::Range { .. } => parameter.ty = Type::range(value, value),
            _ => parameter.ty = Domain::Enumeration([value].into()).into(),
        }
    }

    let span = case.body.guard.span;
    tests.push(case.body.guard);
    case.body.guard = Expr::all(tests, span);
    case
}
