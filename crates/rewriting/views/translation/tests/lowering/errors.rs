//! Tests of lowering and printing error conditions.

use paramcheck_text::diagnostic::Diagnostic;
use pretty_assertions::assert_eq;

use super::{NODE, load, system};
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::error::{Count, ErrorFormula, NamedError};
use paramcheck_rewriting_syntax::ast::Comparison;

const SYSTEM: &str =
    "component Holder { states idle, hbusy; init hbusy; hbusy -out-> idle; idle -in-> hbusy; }
Sys() <- new x, y . <out(x) in(y) + out(y) in(x)> forbid near <busy(x) hbusy(y)> (Node(x), Holder(y));\n";

/// Appends `text` to `SYSTEM`, and prints the resulting error conditions.
fn errors(text: &str) -> Vec<String> {
    let system = system(&format!("{NODE}{SYSTEM}{text}"));
    system
        .errors
        .iter()
        .map(|error| format!("{} = {}", error.name, print_formula(&system, &error.formula)))
        .collect()
}

#[test]
fn names_are_inlined_in_any_order_and_errors_keep_source_order() {
    assert_eq!(
        errors(
            "error last = first & !near | deadlock;
             critical hbusy;
             error first = #busy == 1 | critical;
             critical Node.busy, hbusy;"
        ),
        [
            "near = pattern near",
            "last = (#Node.busy == 1 | #Node.busy + #Holder.hbusy >= 2) & !(pattern near) | deadlock",
            "critical = #Node.busy + #Holder.hbusy >= 2",
            "first = #Node.busy == 1 | #Node.busy + #Holder.hbusy >= 2",
        ]
    );
}

#[test]
fn an_unqualified_state_counts_in_every_type_and_weights_add_up() {
    assert_eq!(
        errors("error e = #idle + #Holder.idle + #busy + #busy + #busy < 7;")[1],
        "e = #Node.idle + #Node.busy + #Node.busy + #Node.busy + #Holder.idle + #Holder.idle < 7"
    );
}

#[test]
fn critical_counts_a_state_once_however_often_it_is_named() {
    assert_eq!(
        errors("critical idle, Node.idle; critical idle;")[1],
        "critical = #Node.idle + #Holder.idle >= 2"
    );
}

#[test]
fn parentheses_are_printed_where_they_matter() {
    let system = system(&format!("{NODE}{SYSTEM}"));
    let all = |parts| ErrorFormula::And(parts);
    let any = |parts| ErrorFormula::Or(parts);
    let dead = || ErrorFormula::Deadlock;
    let printed = |formula: ErrorFormula| print_formula(&system, &formula);
    assert_eq!(printed(all(vec![])), "true");
    assert_eq!(printed(any(vec![])), "false");
    assert_eq!(printed(all(vec![any(vec![]), all(vec![dead()])])), "false & deadlock");
    assert_eq!(
        printed(any(vec![all(vec![dead(), dead()]), any(vec![dead(), dead()])])),
        "deadlock & deadlock | (deadlock | deadlock)"
    );
    assert_eq!(
        printed(all(vec![dead(), all(vec![dead(), any(vec![dead(), dead()])])])),
        "deadlock & (deadlock & (deadlock | deadlock))"
    );
    assert_eq!(
        printed(all(vec![any(vec![all(vec![dead(), dead()])]), dead()])),
        "(deadlock & deadlock) & deadlock"
    );
    assert_eq!(printed(ErrorFormula::Not(Box::new(any(vec![dead(), dead()])))), "!(deadlock | deadlock)");
    let none = Count { weights: vec![], comparison: Comparison::AtLeast, bound: 1 };
    assert_eq!(printed(ErrorFormula::Count(none)), "0 >= 1");
}

fn lower_given(model: &str, text: &str) -> Result<NamedError, Vec<Diagnostic>> {
    let lowered = load(&format!("{model} error {text};"));
    Ok(lowered.system.ok_or(lowered.diagnostics)?.errors.iter().last().unwrap().clone())
}

#[test]
fn an_error_may_refer_to_others() {
    let model = format!("{NODE}{SYSTEM}critical busy, hbusy;\nerror both = critical & near;");
    let system = system(&model);
    let error = lower_given(&model, "extra = both | !deadlock & #Node.idle + #busy <= 1").unwrap();
    assert_eq!(error.name, "extra");
    assert_eq!(
        print_formula(&system, &error.formula),
        "#Node.busy + #Holder.hbusy >= 2 & pattern near | !(deadlock) & #Node.idle + #Node.busy <= 1"
    );
}
