//! Formats results as text, for every language.
//!
//! Functions that return whole lines end each line with a line break. Text from a model is escaped here, so
//! that it can neither start a line nor control the terminal.

mod bindings;
mod folding;
#[cfg(test)]
mod tests;
mod trace;
mod words;
mod wrap;

pub use bindings::{Binding, join_records};
use itertools::Itertools;
use paramcheck_interface::{
    Assumption, Bound, CheckResult, CheckedBy, Detail, Explanation, Extent, Fairness, Kind, Schedule, Scope,
    StateSpace, Status, Symbolic, Verdict,
};
use paramcheck_text::counts::{decimal, grouped, plural};
use paramcheck_text::printable;
pub(crate) use trace::{changes, state, waits};
pub use trace::{detail_row, end, last_steps, length, trace};
pub use words::{progress, time};
pub use wrap::DEFAULT_WIDTH;
pub(crate) use wrap::Margins;

/// The indentation of the lines below a verdict.
const INDENT: usize = 6;

/// The column at which the claim of a verdict starts.
const CLAIM_INDENT: usize = 12;

/// The columns reserved for the end of a verdict, as in `0.3 ms)`. Shorter times are padded, so that line
/// breaks do not vary from run to run.
const TIME_WIDTH: usize = 7;

/// The number of invariants, and of lines for each paragraph of the argument, that an explanation shows by
/// default.
const MAX_INVARIANTS: usize = 8;
const MAX_LINES: usize = 10;

/// The verbosity and appearance of the output.
#[derive(Clone, Copy, Debug)]
pub struct Style {
    /// Whether verdicts are colored.
    pub color: bool,
    /// Whether only the verdict is printed, on a single line.
    pub quiet: bool,
    /// Whether formulas and verbose details are printed.
    pub verbose: bool,
    /// Whether a trace shows all steps, and the whole state after each.
    pub full: bool,
    /// The width at which lines are wrapped, in columns.
    pub width: usize,
}

impl Default for Style {
    fn default() -> Self {
        Style { color: false, quiet: false, verbose: false, full: false, width: DEFAULT_WIDTH }
    }
}

/// Formats a result: the verdict, then the trace, remarks, details and advice.
///
/// `format_command` turns the command of an [`Advice`](paramcheck_interface::Advice) into a shell command.
/// Only the first command is shown, unless the style is verbose.
pub fn result(result: &CheckResult, style: &Style, format_command: &dyn Fn(&[String]) -> String) -> String {
    if style.quiet {
        return format!("  {}\n", verdict_line(result, style.color));
    }

    let labeled = |label: &str, text: &str| labeled(label, text, style);
    let mut text = wrapped_verdict(result, style);
    // The parentheses of an LTL formula show how it was parsed.
    if style.verbose || result.property.kind == Kind::Ltl {
        text += &labeled("formula", &result.property.formula);
    }
    if result.engines.len() > 1 {
        for run in &result.engines {
            let reason =
                run.unknown.as_ref().map_or_else(String::new, |unknown| format!(": {}", unknown.text));
            text +=
                &labeled(&run.engine, &format!("{}{reason}  ({})", run.verdict.name(), time(run.elapsed)));
        }
    }

    if result.property.kind != Kind::Equivalence
        && let Some(found) = result.trace()
    {
        text += &trace(found, style, INDENT);
    }
    text.extend(result.remarks.iter().map(|remark| labeled("note", remark)));
    text += &details(&result.details, style);

    let mut commands = 0;
    for advice in &result.advice {
        commands += usize::from(!advice.command.is_empty());
        if advice.command.is_empty() {
            text += &labeled("hint", &advice.text);
        } else if commands == 1 || style.verbose {
            text += &labeled("hint", &format!("{}\n  {}", advice.text, format_command(&advice.command)));
        }
    }
    text
}

/// Formats the verdict with its claim, scope and evidence, as one line without a line break.
pub fn verdict_line(result: &CheckResult, color: bool) -> String {
    let line = format!("{}  ({}{})", claim(result), method(result), time(result.elapsed));
    format!("{}  {}", verdict(result.verdict(), color), printable::escape(&line))
}

/// Like [`verdict_line`], but indented and wrapped. Continuation lines are aligned with the claim.
fn wrapped_verdict(result: &CheckResult, style: &Style) -> String {
    let margins = Margins { indent: CLAIM_INDENT, width: style.width };
    let claim = printable::escape(&claim(result));
    let method = format!("({}", printable::escape(&method(result)));
    let time = format!("{:TIME_WIDTH$}", time(result.elapsed) + ")");
    let evidence = format!(" {method}{time}");
    let mut pieces = wrap::words(&claim);
    if margins.fits(&evidence) {
        pieces.push(&evidence);
    } else {
        pieces.extend(method.split_whitespace().chain([time.as_str()]));
    }
    format!("  {}  {}\n", verdict(result.verdict(), style.color), margins.fill(pieces, 0).trim())
}

/// Returns the proof method followed by a comma, or the empty string if the result is not a proof.
fn method(result: &CheckResult) -> String {
    match &result.status {
        Status::Proved { proof }
            if matches!(
                proof.checked_by,
                CheckedBy::ReferenceSemantics | CheckedBy::InductiveInvariant | CheckedBy::Bisimulation
            ) =>
        {
            format!("{}, rechecked, ", proof.method)
        }
        Status::Proved { proof } => format!("{}, ", proof.method),
        _ => String::new(),
    }
}

/// Formats a verdict, padded to the width of the longest verdict.
pub fn verdict(verdict: Verdict, color: bool) -> String {
    let (name, code) = match verdict {
        Verdict::Proved => (verdict.name(), 32),
        Verdict::Violated => (verdict.name(), 31),
        Verdict::Unknown => (verdict.name(), 33),
    };
    if color { format!("\x1b[1;{code}m{name:8}\x1b[0m") } else { format!("{name:8}") }
}

/// Formats the claim of a result, with its scope: `deadlock is unreachable, for all sizes`.
pub fn claim(result: &CheckResult) -> String {
    let name = &result.property.name;
    let is_error = result.property.kind == Kind::Error;
    let scope = claimed_scope(result);
    let is_comparison = result.property.kind == Kind::Equivalence;
    match &result.status {
        Status::Proved { .. } if is_comparison => format!("{name} holds: {}", result.property.formula),
        Status::Violated { .. } if is_comparison => format!("{name} fails: {}", result.property.formula),
        Status::Proved { .. } if is_error => format!("{name} is unreachable, {scope}"),
        Status::Proved { .. } => format!("{name} holds, {scope}"),
        Status::Violated { trace } if is_error => format!("{name} is reachable {scope}, {}", length(trace)),
        Status::Violated { trace } => format!("{name} fails {scope}, {}", length(trace)),
        Status::Unknown { unknown } => format!("{name}, {scope}: {}", unknown.text),
    }
}

/// Formats the scope of a result as a phrase, without the parts that do not restrict its claim.
pub fn claimed_scope(result: &CheckResult) -> String {
    scope(&relevant_scope(result))
}

/// Returns the scope of a result, without the parts that do not restrict its claim.
fn relevant_scope(result: &CheckResult) -> Scope {
    let mut scope = result.scope.clone();
    if !matches!(result.property.kind, Kind::Liveness | Kind::Ltl) {
        scope.settings.fairness = None;
    }

    // A proof also holds if all actions get the named fairness, but a counterexample may not.
    scope.has_mixed_fairness &= result.verdict() == Verdict::Violated;

    // A counterexample within bounds is also one of the unbounded model.
    if result.verdict() == Verdict::Violated {
        scope.bounds.clear();
    } else if scope.extent == Extent::AllSizes {
        scope.bounds.retain(|bound| bound.max.is_some());
    }
    scope
}

/// Formats a scope as a phrase, omitting default settings: `with n=3, under weak fairness`.
fn scope(scope: &Scope) -> String {
    let settings = &scope.settings;
    let extent = match &scope.extent {
        _ if !scope.bounds.is_empty() => Some(bounded_extent(scope)),
        Extent::AllSizes if settings.replicated.is_empty() => Some("for all sizes".to_owned()),
        Extent::AllSizes => Some(format!("for any number of {}", settings.replicated.iter().join(" and "))),
        Extent::Sizes { components, .. } => Some(format!("for all instances with {components}")),
        Extent::Instance { components, .. } if components.is_empty() => Some("in this system".to_owned()),
        Extent::Instance { components, .. } => Some(format!("with {components}")),
        Extent::System => settings.parameters.is_empty().then(|| "in this system".to_owned()),
    };
    let mut parts = Vec::from_iter(extent.map(|extent| extent + &symbolic(scope)));

    let parameters = settings.parameters.iter().map(|(name, value)| format!("{name}={value}")).join(" ");
    parts.extend((!parameters.is_empty()).then(|| format!("with {parameters}")));
    parts.extend(
        (settings.schedule != Schedule::Any).then(|| format!("scheduled {}", settings.schedule.name())),
    );
    parts.extend(settings.fairness.map(|fairness| match fairness {
        Fairness::None => "without fairness".to_owned(),
        _ if scope.has_mixed_fairness => "under the declared fairness".to_owned(),
        other => format!("under {} fairness", other.name()),
    }));
    parts.extend(settings.options.iter().map(|(name, value)| match value.as_str() {
        "true" => format!("--{name}"),
        _ => format!("--{name} {value}"),
    }));
    parts.extend(scope.max_steps.map(|steps| format!("within {}", plural(steps, "step"))));
    parts.extend(scope.assumption.map(|assumed| assumption(assumed).to_owned()));
    parts.join(", ")
}

/// Formats the extent of a result about a model with infinite types.
fn bounded_extent(scope: &Scope) -> String {
    let bounds = &scope.bounds;
    match &scope.extent {
        Extent::AllSizes => format!("for {}", with_bounds("all sizes", bounds)),
        Extent::Instance { components, .. } => format!("with {}", with_bounds(components, bounds)),
        Extent::Sizes { components, .. } if !components.is_empty() => {
            format!("for all instances with {components}, in runs with {}", with_bounds("", bounds))
        }
        Extent::Sizes { .. } | Extent::System => format!("in runs with {}", with_bounds("", bounds)),
    }
}

/// Appends bounds to a list of components, which may be empty: `3 Node, Term up to 2 and nat up to 1`.
pub fn with_bounds(components: &str, bounds: &[Bound]) -> String {
    let Some((last, others)) = bounds.split_last() else { return components.to_owned() };
    let mut items = Vec::from_iter((!components.is_empty()).then(|| components.replace(" and ", ", ")));
    items.extend(others.iter().map(Bound::to_string));
    if items.is_empty() { last.to_string() } else { format!("{} and {last}", items.join(", ")) }
}

fn assumption(assumption: Assumption) -> &'static str {
    match assumption {
        Assumption::NoOverflow => "assuming that no `int` overflows 64 bits",
        Assumption::InitialState => "except for instances without an initial state",
    }
}

/// Names the verdict of a result, followed by its assumption if it has one.
pub fn qualified_verdict(result: &CheckResult) -> String {
    let verdict = result.verdict().name();
    match result.scope.assumption {
        Some(assumed) => format!("{verdict} {}", assumption(assumed)),
        None => verdict.to_owned(),
    }
}

/// Formats the values of the symbolic parameters as a suffix of the extent: ` and all T with #Node > 3 * T`.
pub fn symbolic(scope: &Scope) -> String {
    let clause = |lead: &str, text: String| if text.is_empty() { text } else { format!(" {lead} {text}") };
    match &scope.symbolic {
        None => String::new(),
        Some(Symbolic::All { names, assumptions, .. }) => {
            clause("and all", names.join(", ")) + &clause("with", assumptions.join(" & "))
        }
        Some(Symbolic::Chosen { values }) => {
            let is_first =
                matches!(&scope.extent, Extent::Instance { components, .. } if components.is_empty());
            let values = values.iter().map(|(name, value)| format!("{name} = {value}")).join(", ");
            clause(if is_first { "with" } else { "and" }, values)
        }
    }
}

/// Formats the counts of a state space as one line, followed by its details.
pub fn state_space(space: &StateSpace, style: &Style) -> String {
    let system = match &space.scope.extent {
        Extent::Instance { instance, components, .. } if style.verbose => {
            format!("{}, {instance}", with_bounds(components, &space.scope.bounds))
        }
        Extent::Instance { components, .. } => with_bounds(components, &space.scope.bounds),
        _ => scope(&space.scope),
    };
    let count =
        |number: &str, noun| format!("{} {noun}{}", decimal(number), if number == "1" { "" } else { "s" });
    let mut parts = vec![count(&space.states, "state")];
    parts.extend(space.transitions.as_deref().map(|number| count(number, "transition")));
    parts.extend(space.deadlocks.as_deref().map(|number| count(number, "deadlock")));
    parts.extend(space.depth.map(|depth| format!("depth {}", grouped(depth))));
    let counts = match &space.incomplete {
        Some(unknown) => format!("at least {}; {}", parts.join(", "), unknown.text),
        None => parts.join(", "),
    };
    let line = printable::escape(&format!("{system}: {counts}  ({})", time(space.elapsed)));
    format!("  {line}\n{}", if style.quiet { String::new() } else { details(&space.details, style) })
}

/// Formats the explanation of a result: first the invariants, then the argument. Unless [`Style::full`] is
/// set, long lists are cut, and examples are omitted.
pub fn explanation(explanation: &Explanation, style: &Style) -> String {
    let limit = |most| if style.full { usize::MAX } else { most };
    let omitted = |count, noun| format!("{} omitted; --full shows all", plural(count, noun));
    let abridged = |text: &str| {
        let mut lines = text.lines();
        let shown = lines.by_ref().take(limit(MAX_LINES)).join("\n");
        match lines.count() {
            0 => paragraph(&shown, style),
            // The notice would take as much room as the line that it replaces.
            1 => paragraph(text, style),
            count => paragraph(&format!("{shown}\n({})", omitted(count, "line")), style),
        }
    };

    let invariants = || (1..=limit(MAX_INVARIANTS)).zip(&explanation.invariants);
    let mut text = String::new();
    for (number, invariant) in invariants() {
        let mut lines = vec![invariant.summary.clone()];
        if style.full {
            lines.extend(invariant.members.iter().map(|member| format!("example: {}", member.formula)));
        }
        text += &labeled(&format!("invariant {number} ({})", invariant.kind), &lines.join("\n"), style);
    }

    if let count @ 1.. = explanation.invariants.len().saturating_sub(limit(MAX_INVARIANTS)) {
        text += &labeled("note", &omitted(count, "invariant"), style);
    }
    if style.full
        && !text.is_empty()
        && let Some(instance) = explanation.instance.as_ref()
    {
        let legend = format!("the instance is {instance}, and [c s] is 1 if component c is in state s");
        text += &labeled("examples", &legend, style);
    }

    for because in invariants().map(|(_, invariant)| &invariant.because).unique() {
        let numbers = invariants().filter(|(_, invariant)| invariant.because == *because);
        let numbers = numbers.map(|(number, _)| number).collect_vec();
        let noun = if numbers.len() == 1 { "invariant" } else { "invariants" };
        text += &abridged(&format!("proof of {noun} {}: {because}", numbers.iter().join(", ")));
    }
    text + &explanation.remarks.iter().map(|remark| abridged(remark)).join("")
}

/// Formats the details that are shown at this verbosity.
pub fn details(details: &[Detail], style: &Style) -> String {
    let shown = details.iter().filter(|detail| style.verbose || !detail.is_verbose);
    shown.map(|detail| labeled(&detail.key.replace('-', " "), &detail.text, style)).join("")
}

/// Formats a labeled paragraph below a verdict. Long lines are wrapped, with a hanging indent.
pub(crate) fn labeled(label: &str, text: &str, style: &Style) -> String {
    paragraph(&format!("{label}: {text}"), style)
}

/// Formats a paragraph below a verdict. Lines after the first are indented further.
fn paragraph(text: &str, style: &Style) -> String {
    let margins = Margins { indent: INDENT, width: style.width };
    let mut lines = text.trim_end().split('\n');
    let first = lines.next().unwrap_or_default();
    let further = lines.map(|line| margins.indented(2).wrap(line));
    margins.wrap(first.trim_end()) + &further.collect::<String>()
}
