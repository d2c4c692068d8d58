//! Finds the reasons why a true property may say nothing. The driver then reports its proof as *unknown*.
//!
//! | module | reason |
//! | --- | --- |
//! | this one | the property asks for nothing, as `waiting ~> served` does if no component ever waits |
//! | `sizes`, `pigeonhole` | the large instances have no initial state |
//! | `steps` | the system never takes a step |
//!
//! Each test gets little work, and none can turn a result into a proof.

mod pigeonhole;
pub(crate) mod sizes;
pub(crate) mod steps;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Property, PropertyId, Vacuity};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Response, build, is_same};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_protocol::temporal::Atom;
use paramcheck_rewriting_rules::codes::warnings::VACUOUS_LEADS_TO;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::lint::relations::is_never_true;
use paramcheck_rewriting_rules::live::Liveness;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::Tuning;
use paramcheck_temporal::formula::{Formula, Unary};
use paramcheck_text::diagnostic::Diagnostic;

use crate::further::conditions::{are_unreachable, is_occupied};
use crate::model::RewritingModel;

/// The work for the proof that no wait begins.
const WAIT_WORK: u64 = 10_000;

/// The number of states that are searched before that proof.
const STATES: usize = 1_000;

/// The outcome of a test.
#[derive(Clone, Default)]
pub(crate) struct Findings {
    pub(crate) vacuity: Option<Box<Vacuity>>,
    /// A warning that points to the cause in the text.
    pub(crate) warning: Option<Diagnostic>,
}

impl Findings {
    /// Records the findings in a proved result. The first reason stays, and each kind of warning is given once.
    pub(crate) fn add_to(self, proved: &mut CheckResult) {
        proved.property.vacuity = proved.property.vacuity.take().or(self.vacuity);
        if let Some(warning) = self.warning
            && proved.warnings.iter().all(|known| known.code != warning.code)
        {
            proved.warnings.push(warning);
        }
    }
}

/// Returns the reason why a property holds in every system with this architecture, if its text shows one.
pub(crate) fn by_text(system: &System, goal: &Goal) -> Option<Box<Vacuity>> {
    match goal {
        Goal::Temporal(temporal) if ends_at_once(temporal) => Some(Vacuity::new(
            "every wait ends in the state in which it begins",
            "to require that the right side holds again and again, write `always eventually` in place of the left side and `~>`",
        )),
        Goal::Safety(Violation::Condition(error)) if needs_empty_relation(system, error) => {
            Some(Vacuity::new(
                "it needs a relation or a set that is empty in every instance",
                "check the ports and the predicates that it names",
            ))
        }
        Goal::Temporal(_) | Goal::Safety(_) => None,
    }
}

/// Whether the left side of `~>` evidently implies the right side.
fn ends_at_once(temporal: &Temporal) -> bool {
    match temporal {
        Temporal::Liveness(live) => match &live.form {
            Liveness::Response { from, to } | Liveness::ResponseBySome { from, to } => {
                from.iter().all(|place| to.contains(place))
            }
            _ => false,
        },
        Temporal::Response(response) => {
            let Response { from: Some(from), to, is_possibility: false, .. } = &**response else {
                return false;
            };
            let premises = from.conjuncts();
            let is_premise = |part: &Expr| {
                is_same(from, part, &[]) || premises.iter().any(|premise| is_same(premise, part, &[]))
            };
            let has_disjunct =
                matches!(&to.kind, ExprKind::Or(disjuncts) if disjuncts.iter().any(is_premise));
            !build::is(to, true) && (has_disjunct || to.conjuncts().into_iter().all(is_premise))
        }
        Temporal::Ltl(_) | Temporal::LocalDeadlock(_) => false,
    }
}

/// Whether an error condition is false because of a relation that no components have.
fn needs_empty_relation(system: &System, error: &Expr) -> bool {
    match &error.kind {
        ExprKind::Formula(ErrorFormula::Structure(formula)) => is_never_true(system, formula),
        ExprKind::And(parts) => parts.iter().any(|part| needs_empty_relation(system, part)),
        ExprKind::Or(parts) => {
            !parts.is_empty() && parts.iter().all(|part| needs_empty_relation(system, part))
        }
        _ => false,
    }
}

/// Tries to prove that the premise of the property `id` is never true.
pub(crate) fn false_premise(model: &RewritingModel, id: PropertyId, budget: &Budget) -> Findings {
    let Goal::Temporal(temporal) = &model.goals[id.index()] else { return Findings::default() };
    let Some(premise) = start_of_wait(temporal) else { return Findings::default() };
    let tuning = Tuning { sweep_states: Some(STATES), ..Tuning::default() };
    if are_unreachable(model, vec![premise], &tuning, &budget.with_work(WAIT_WORK)) != [true] {
        return Findings::default();
    }

    let arrow = if let Temporal::Ltl(_) = temporal { "->" } else { "~>" };
    let scope = if model.selected.is_some() { " in the selected instances" } else { "" };
    let reason = format!("the left side of `{arrow}` is never true{scope}");

    // The positions of an imported model are not those of the user's text.
    let Property { name, span, .. } = &model.properties[id.index()];
    let warning = match span {
        Some(span) if !model.dialect.is_imported => {
            Some(Diagnostic::new(&VACUOUS_LEADS_TO, format!("`{name}` holds vacuously: {reason}"), *span, ""))
        }
        _ => None,
    };
    let hint = "check that condition, and the steps that should make it true; to claim that it is unreachable, \
                declare it with `error`";
    Findings { vacuity: Some(Vacuity::new(reason, hint)), warning }
}

/// Returns the condition that a wait begins, if the property has the form `a ~> b` or `G (a -> b)`.
fn start_of_wait(temporal: &Temporal) -> Option<Expr> {
    match temporal {
        Temporal::Response(response) => Some(build::exists(&response.locals, response.from.clone()?)),
        Temporal::Liveness(live) => {
            let (Liveness::Response { from, .. } | Liveness::ResponseBySome { from, .. }) = &live.form else {
                return None;
            };
            Some(is_occupied(from))
        }
        Temporal::Ltl(ltl) => premise_of(&ltl.formula),
        Temporal::LocalDeadlock(_) => None,
    }
}

/// Returns a condition without which an LTL formula asks for nothing, if it is a conjunction of responses.
fn premise_of(formula: &Formula<Atom>) -> Option<Expr> {
    if let Formula::And(parts) = formula {
        return Some(build::any(parts.iter().map(premise_of).collect::<Option<Vec<_>>>()?));
    }

    let Formula::Unary(Unary::Globally, body) = formula else { return None };
    match &**body {
        Formula::Implies(premise, conclusion) if conclusion.contains(&Formula::is_temporal) => {
            weakened(premise)
        }
        Formula::Or(parts) if body.contains(&Formula::is_temporal) => {
            let mut premises = Vec::new();
            for part in parts {
                if let Formula::Not(premise) = part {
                    premises.extend(weakened(premise));
                }
            }
            (!premises.is_empty()).then(|| build::all(premises))
        }
        _ => None,
    }
}

/// Returns a condition that holds in every state in which `formula` does, if there is a simple one.
fn weakened(formula: &Formula<Atom>) -> Option<Expr> {
    match formula {
        Formula::Atom(Atom::Condition(condition)) => Some(condition.clone()),
        Formula::Atom(Atom::State(component, state)) => {
            Some(is_occupied(&[(component.component_type, *state)]))
        }
        Formula::And(parts) => Some(build::all(parts.iter().filter_map(weakened))),
        Formula::Or(parts) => Some(build::any(parts.iter().map(weakened).collect::<Option<Vec<_>>>()?)),
        _ => None,
    }
}
