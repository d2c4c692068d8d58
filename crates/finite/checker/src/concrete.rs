//! Shared code for checking concrete systems and instances, with the built-in search or with another
//! verifier.

use paramcheck_base::limits::Budget;
use paramcheck_driver::Ending;
use paramcheck_driver::schedule::Method;
use paramcheck_interface::{
    Bug, CheckResult, CheckedBy, Decided, Detail, Failure, Kind, Options, Proof, Property, Scope, Trace,
    Truth,
};
use paramcheck_program::command::Path;
use paramcheck_temporal::system::End;
use paramcheck_text::counts::{grouped, plural};
use paramcheck_text::source::{SourceFile, Span};

use crate::verifiers::Verifier;
use crate::{Finding, Status};

/// Returns the engine for programs with this name, or `None` for explicit search.
///
/// # Errors
/// The engine is not available, or does not support the options.
pub fn verifier<'a>(name: &str, options: &Options<'a>) -> Result<Option<Verifier<'a>>, Failure> {
    if Method::named(name) == Some(Method::Explicit) {
        return Ok(None);
    }
    if options.simulate.is_some() {
        return Err(Failure::invalid(format!("{name} does not support --simulate"), "omit --engine"));
    }
    Verifier::new(name, options).map(Some)
}

/// Returns the way in which a path continues, unless it leads to a runtime error.
pub fn ending(path: &Path) -> Ending {
    if let End::Loop(from) = path.end { Ending::Loop(from) } else { Ending::Finite }
}

/// Judges the trace of a comparison by its `finding`, since no run of one system refutes it.
pub fn truth(finding: Finding<()>) -> Truth {
    match finding.status {
        Ok(Status::Violated(())) => Truth::Violated,
        Ok(Status::Proved(_)) => Truth::NotViolated("the two systems are related".to_owned()),
        Ok(Status::Unknown(why)) => Truth::Undecided(why.text),
        Err(bug) => Truth::Undecided(bug.message),
    }
}

/// Removes the settings that cannot affect `property` from `scope`. Fairness excludes no finite run, so it is
/// irrelevant to safety properties.
pub fn relevant_scope(mut scope: Scope, property: &Property) -> Scope {
    if matches!(property.kind, Kind::Error | Kind::Invariant) {
        scope.settings.fairness = None;
    }
    scope
}

/// Converts a finding to the result for `property`, and records the verdict in the progress of `budget`.
/// `trace` converts a counterexample.
pub fn to_result<V>(
    finding: Finding<V>,
    property: &Property,
    scope: Scope,
    budget: &Budget,
    trace: impl FnOnce(V) -> Result<Trace, Bug>,
) -> Decided {
    let assumption = if finding.is_proved() { finding.assumption } else { None };
    let scope = Scope { assumption, ..scope };
    let Finding {
        status,
        assumption: _,
        holds_unless_faulty,
        states,
        by_symmetry,
        is_alone,
        elapsed,
        remarks,
        mut details,
        vacuity,
        warning,
        transcript,
    } = finding;
    let search = plural(states, "state") + if by_symmetry { " up to symmetry" } else { "" };
    let status = status?;
    // The driver withdraws a vacuous proof, so it must not survive the end of the process.
    let is_vacuous = matches!(status, Status::Proved(_)) && (vacuity.is_some() || property.vacuity.is_some());
    if !is_vacuous {
        status.record(&property.name, budget);
    }
    let status = match status {
        Status::Proved(found) => proof(found, search, &mut details).into(),
        Status::Violated(violation) => trace(violation)?.into(),
        Status::Unknown(unknown) => unknown.into(),
    };
    details.extend(is_alone.then(Detail::not_distributed));
    let mut result = CheckResult::new(property.clone(), scope, status);
    result.property.vacuity = result.property.vacuity.or(vacuity);
    let warnings = Vec::from_iter(warning);
    Ok(CheckResult { remarks, details, elapsed, warnings, transcript, holds_unless_faulty, ..result })
}

/// The remark that gives the line of a runtime error. Traces contain no line numbers, so that they stay valid
/// when the model is edited.
pub fn fault_position(source: &SourceFile, span: Span) -> String {
    format!("the runtime error is in line {}", source.line_column(span.start).0)
}

/// Formats a number of states that is given in decimal. Beyond 12 digits, it is truncated to three.
fn rounded_states(digits: &str) -> String {
    match digits.parse() {
        Ok(count) if digits.len() <= 12 => plural(count, "state"),
        _ => format!("{}.{}e{} states", &digits[..1], &digits[1..3], digits.len() - 1),
    }
}

/// The maximum number of components whose sizes are listed.
const MAX_LISTED: usize = 12;

fn proof(found: crate::Proof, search: String, details: &mut Vec<Detail>) -> Proof {
    match found {
        crate::Proof::Rechecked => Proof::new(search, CheckedBy::ReferenceSemantics),
        crate::Proof::Explored => Proof::new(search, CheckedBy::None),
        crate::Proof::Values => Proof::new("value analysis", CheckedBy::ReferenceSemantics),
        crate::Proof::Diagram { states, is_rechecked } => {
            let checked_by = if is_rechecked { CheckedBy::InductiveInvariant } else { CheckedBy::None };
            let rechecked = if is_rechecked { "" } else { ", not rechecked" };
            Proof::new(format!("decision diagram of {}{rechecked}", rounded_states(&states)), checked_by)
        }
        crate::Proof::Clauses(count) => Proof::new(
            format!("inductive invariant of {}", plural(count, "clause")),
            CheckedBy::InductiveInvariant,
        ),
        crate::Proof::Compositional(sizes) => {
            let listed = sizes.iter().skip(sizes.len().saturating_sub(MAX_LISTED + 1));
            let lines = listed.map(|(name, size)| {
                format!(
                    "\n{name}: {}, {}",
                    plural(size.states, "state"),
                    plural(size.transitions, "transition")
                )
            });
            details.push(Detail::verbose("minimized-components", lines.collect::<String>()));

            let states = plural(sizes.last().map_or(0, |(_, size)| size.states), "state");
            Proof::new(
                format!("composition of {}, {states}", plural(sizes.len() - 1, "component")),
                CheckedBy::Bisimulation,
            )
        }
        crate::Proof::Bisimulation(classes) => {
            let noun = if classes == 1 { "class" } else { "classes" };
            Proof::new(format!("bisimulation of {} {noun}", grouped(classes)), CheckedBy::Bisimulation)
        }
        crate::Proof::Simulation(pairs) => {
            Proof::new(format!("simulation of {}", plural(pairs, "pair")), CheckedBy::Bisimulation)
        }
        crate::Proof::NoFailingStep => Proof::new("no step can fail", CheckedBy::None),
        crate::Proof::Verifier(title) => Proof::new(format!("by {title}"), CheckedBy::OtherVerifier),
    }
}
