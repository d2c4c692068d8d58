//! Reports the results of the method that replaces counters by counts.
//!
//! A proof is named "counter equation and clause invariant", and `--why` prints the equation as an invariant that can
//! be pasted into the model. For a failure, the result shows the equations and the obligation that is open.

use itertools::Itertools;
use paramcheck_interface::{Advice, CheckResult, CheckedBy, Detail, Proof};
use paramcheck_rewriting_lemmas::equations::{MAX_FEATURES, MAX_WIDTH};
use paramcheck_rewriting_protocol::model::{Protocol, Type, VariableId};
use paramcheck_rewriting_strategy::task::CounterGap;

use crate::analysis::counters::{ExaminedCounters, Reduced, Remedy};
use crate::model::{RewritingModel, sizes, words};

/// Describes the method of a proof, given that for the reduced model.
pub(crate) fn method(reduced: Proof, is_ranking: bool) -> Proof {
    let method = if reduced.invariants.is_empty() && !is_ranking {
        "counter equation".to_owned()
    } else {
        format!("counter equation and {}", reduced.method)
    };
    Proof { method, checked_by: CheckedBy::Certificate, ..reduced }
}

/// Returns the lines of `--why` for the equations of a proof. Those that were guessed can be pasted into the model.
pub(crate) fn explanation(model: &RewritingModel, equations: &[String]) -> Vec<String> {
    let properties = &model.properties;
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

/// Adds a gap to `result`, without its causes.
pub(crate) fn add_gap(examined: &ExaminedCounters<'_>, result: &mut CheckResult) {
    let ExaminedCounters { protocol, gap, reduced, remedy } = examined;
    if let Some(Reduced { invariants, reduction }) = reduced {
        result.details.push(Detail::new("equations", invariants.join("\n")));
        for counter in reduction.protocol.counters.bounds.keys() {
            result.remarks.push(no_equation(protocol, *counter));
        }
    }

    let obligation = |position: &usize| {
        let reduced = reduced.as_ref().expect("the model has been reduced");
        &reduced.reduction.obligations[*position].name
    };
    match gap {
        CounterGap::NoEquation(counter) => result.remarks.push(no_equation(protocol, *counter)),
        CounterGap::NoReduction(reason) => {
            result.remarks.push(format!("the counters were not replaced by counts, because {reason}"));
        }
        CounterGap::Refuted(position, tree) => {
            let size = sizes::of_tree(&protocol.architecture, tree);
            result.remarks.push(format!("with {size}, it is false that {}", obligation(position)));
        }
        CounterGap::Obligation(position, _) => {
            result.remarks.push(format!("it was not proved that {}", obligation(position)));
        }
        CounterGap::Property(_) => {}
    }

    result.advice.extend(remedy.as_ref().map(|remedy| match remedy {
        Remedy::StateEquation(counter) => state_equation(protocol, *counter),
        Remedy::ReviewEquation => review_equation(),
        Remedy::WidenRange { counter, counted } => widen_range(protocol, *counter, counted),
    }));
}

fn no_equation(protocol: &Protocol, counter: VariableId) -> String {
    let name = words::variable(protocol, counter);
    format!(
        "no count was found that {name} equals; a guess combines at most {MAX_WIDTH} out of {MAX_FEATURES} tests"
    )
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

/// Returns the advice to replace the fixed range of `counter` by `0..#C`.
fn widen_range(protocol: &Protocol, counter: VariableId, counted: &Type) -> Advice {
    let name = words::variable(protocol, counter);
    let ty = protocol.type_name(counted);
    let text = format!("{name} may overflow; give it the type `0..#{ty}`, or bound `#{ty}` with `assume`");
    Advice { text, command: Vec::new() }
}
