//! Reports the results of the method that replaces counters by counts.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Advice, CheckResult, CheckedBy, Detail, Proof};
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::{self as clauses, Outcome};
use paramcheck_rewriting_lemmas::equations::{MAX_FEATURES, MAX_WIDTH};
use paramcheck_rewriting_protocol::model::{ExprKind, Protocol, VariableId};
use paramcheck_rewriting_strategy::task::{CounterGap, Obstacle};
use paramcheck_rewriting_strategy::views::{Problem, ReducedView};
use paramcheck_rewriting_translation::counters::{Claim, Equation};

use crate::model::{sizes, words};

/// Describes the method of a proof, given that for the reduced model.
pub(crate) fn method(reduced: Proof) -> Proof {
    let method = if reduced.invariants.is_empty() && reduced.method != "ranking" {
        "counter equation".to_owned()
    } else {
        format!("counter equation and {}", reduced.method)
    };
    Proof { method, checked_by: CheckedBy::Certificate, ..reduced }
}

/// Returns the lines of `--why` for the equations of a proof. Those that were guessed can be pasted into the model.
pub(crate) fn explanation(problem: &Problem<'_>, equations: &[String]) -> Vec<String> {
    let properties = problem.subject.properties;
    let mut lines = Vec::new();
    for (position, text) in equations.iter().enumerate() {
        if let Some(stated) = properties.iter().find(|property| property.formula == *text) {
            lines.push(format!(
                "// `{}` defines a counter, and every step preserves its equation",
                stated.name
            ));
            continue;
        }

        let mut name = format!("equation_{}", position + 1);
        while properties.iter().any(|property| property.name == name) {
            name.push('\'');
        }
        lines.push(format!("invariant {name} = {text};"));
    }
    lines
}

/// Adds `gap` to `result`. Returns the problem on which other methods have failed, with their obstacles, if these matter.
pub(crate) fn add_gap<'a, 's>(
    problem: &'a Problem<'s>,
    gap: &'a CounterGap,
    result: &mut CheckResult,
    budget: &Budget,
) -> Option<(&'a Problem<'s>, &'a [Obstacle])> {
    let protocol = problem.subject.protocol;
    let view = || problem.reduced().expect("the model has been reduced");
    result.details.extend(problem.reduced().map(|view| Detail::new("equations", view.invariants.join("\n"))));

    for counter in problem.reduced().iter().flat_map(|view| view.reduction.protocol.counters.bounds.keys()) {
        result.remarks.push(no_equation(protocol, *counter));
    }

    match gap {
        CounterGap::NoEquation(counter) => {
            result.remarks.push(no_equation(protocol, *counter));
            result.advice.push(state_equation(protocol, *counter));
            None
        }
        CounterGap::NoReduction(reason) => {
            result.remarks.push(format!("the counters were not replaced by counts, because {reason}"));
            None
        }

        CounterGap::Refuted(position, tree) => {
            let obligation = &view().reduction.obligations[*position];
            let size = sizes::of_tree(&protocol.architecture, tree);
            result.remarks.push(format!("with {size}, it is false that {}", obligation.name));
            result
                .advice
                .push(widen_range(protocol, view(), obligation.claim).unwrap_or_else(review_equation));
            None
        }

        CounterGap::Obligation(position, obstacles) => {
            let obligation = &view().reduction.obligations[*position];
            result.remarks.push(format!("it was not proved that {}", obligation.name));
            if let Some(advice) = widen_range(protocol, view(), obligation.claim) {
                result.advice.push(advice);
                return None;
            }
            if let Some(cause) = obstacles.iter().find_map(impasse) {
                // A lack of work or time is no evidence against the equation.
                if !matches!(cause, clauses::Obstacle::Effort) && budget.check().is_ok() {
                    result.advice.push(review_equation());
                }
                return None;
            }
            Some((if obligation.claim == Claim::Start { &view().start } else { &view().steps }, obstacles))
        }

        CounterGap::Property(obstacles) => Some((&view().properties, obstacles)),
    }
}

fn no_equation(protocol: &Protocol, counter: VariableId) -> String {
    let name = words::variable(protocol, counter);
    format!(
        "no count was found that {name} equals; a guess combines at most {MAX_WIDTH} out of {MAX_FEATURES} tests"
    )
}

/// Returns why the clause engine has stopped, if it has no state to show. Its partial model would list every generated count.
fn impasse(obstacle: &Obstacle) -> Option<&clauses::Obstacle> {
    let Obstacle::Clauses(found, position) = obstacle else { return None };
    match &found.outcomes[*position] {
        Outcome::Unknown(_, Some(Diagnosis::NotInductive(_))) => None,
        Outcome::Unknown(cause, _) => Some(cause),
        Outcome::Proved(_) | Outcome::Violated { .. } => None,
    }
}

fn review_equation() -> Advice {
    let text = "check that the equation holds in large instances too; an invariant can state another one, or a lemma";
    Advice { text: text.to_owned(), command: Vec::new() }
}

/// Returns the advice to write the equation of a variable of a type `0..#C`.
fn state_equation(protocol: &Protocol, counter: VariableId) -> Advice {
    let names = protocol.operand_names(counter);
    let quantifiers = names
        .iter()
        .map(|local| format!("forall {} in {}: ", local.name, protocol.type_name(&local.ty)))
        .join("");
    let mut operands = names.into_iter().map(|local| local.name);
    let owner = if protocol.variables[counter].owner.is_some() { operands.next() } else { None };
    let place = protocol.place_text(counter, owner.as_deref(), &operands.collect_vec());

    let ty = &protocol.architecture.types[protocol.counters.bounds[&counter]].name;
    let text = format!(
        "state it, as in `invariant counted = {quantifiers}{place} == count(j in {ty}: …);`; if no variable records \
         which components are counted, add one"
    );
    Advice { text, command: Vec::new() }
}

/// Returns the advice to replace a fixed range by `0..#C`, if `claim` may have failed because of one.
fn widen_range(protocol: &Protocol, view: &ReducedView<'_>, claim: Claim) -> Option<Advice> {
    for Equation { variable, value, .. } in &view.reduction.equations {
        if let ExprKind::Sum(counted, _) = &value.kind
            && claim == Claim::InRange
            && counted.ty.component().is_some()
            && protocol.variables[*variable].ty.ends().is_some()
            && !protocol.counters.bounds.contains_key(variable)
        {
            let name = words::variable(protocol, *variable);
            let ty = protocol.type_name(&counted.ty);
            let text =
                format!("{name} may overflow; give it the type `0..#{ty}`, or bound `#{ty}` with `assume`");
            return Some(Advice { text, command: Vec::new() });
        }
    }
    None
}
