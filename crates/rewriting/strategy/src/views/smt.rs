//! The view of the safety properties that an SMT solver gets.

use paramcheck_interface::Property;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_smt as smt;

/// Returns the safety properties and the built-in lemmas for the export to SMT-LIB, none of them as proved.
pub fn smt_properties(subject: Subject<'_>) -> Vec<smt::Property<'_>> {
    let mut properties = Vec::new();
    for (Property { name, .. }, goal) in subject.properties.iter().zip(subject.goals) {
        let Goal::Safety(violation) = goal else { continue };
        let ideal = match violation {
            Violation::Fault => None,
            Violation::Condition(error) if !subject.protocol.has_value_sorts() => Some(error),
            Violation::Condition(_) if let Some(ideal) = subject.ideal_errors.get(name) => Some(ideal),
            Violation::Condition(_) => continue,
        };
        properties.push(smt::Property { name, goal: violation.goal(), ideal, is_proved: false });
    }

    // These only compare stored numbers, so they need no ideal form.
    for lemma in &subject.protocol.type_lemmas {
        let goal = SafetyGoal::Condition(lemma);
        properties.push(smt::Property { name: BUILT_IN_LEMMA, goal, ideal: Some(lemma), is_proved: false });
    }
    properties
}
