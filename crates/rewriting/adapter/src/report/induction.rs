//! Presents the reason why a property has no proof by induction, as text and as JSON. The web page reads the JSON.
//!
//! A counterexample to induction begins with a summary, such as "a step violates `mutex`, with 2 Node". One row for
//! each component follows, and then lines such as `step: enter(Node#2)` and `changes: Node#2.state := critical`.

pub(super) mod liveness;

use itertools::Itertools;
use paramcheck_driver::text::detail_row;
use paramcheck_interface::{Advice, Detail};
use paramcheck_rewriting_clauses::induction::{Counterexample, Diagnosis, Impasse, Moment};
use paramcheck_rewriting_logic::theory::Meaning;
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_text::reading::excerpt;
use serde_json::{Value, json};

use super::smt::quoted;
use crate::analysis::induction::{Cell, Disabled, ExaminedState, Fact, NamedValue, Reachability, Row};
use crate::model::{RewritingModel, sizes, words};

/// The number of reasons for disabled steps that the text lists.
const MAX_LISTED: usize = 16;

/// A line below the state.
struct Line {
    label: &'static str,
    text: String,
}

impl Line {
    /// Words a fact about the state with these `rows`.
    fn of(model: &RewritingModel, fact: &Fact, rows: &[Row]) -> Line {
        let source = |span| format!("`{}`", excerpt(Rewriting, &model.core.source.text, span));
        let (label, text) = match fact {
            Fact::Waiting { subjects, has_begun_earlier } => {
                let values = subjects.iter().map(|NamedValue { name, value }| format!("{name} = {value}"));
                (
                    "waiting",
                    values.chain(has_begun_earlier.then(|| "since an earlier state".to_owned())).join(", "),
                )
            }
            Fact::Step(name) => ("step", name.clone()),
            Fact::Guard(span) => ("guard", source(*span)),
            Fact::Fault(fault) => ("fault", format!("at {}, {}", source(fault.span), fault.problem)),
            Fact::Changes => ("changes", rows.iter().flat_map(Row::changes).join(", ")),
            Fact::ViolatedFor(witnesses) => ("violated for", witnesses.iter().join(", ")),
            Fact::Disabled(Disabled { steps, more, conjunct }) => {
                let mut names = steps.clone();
                names.extend((*more > 0).then(|| format!("{more} more")));
                let verb = if names.len() == 1 { "needs" } else { "need" };
                ("disabled", format!("{} {verb} {}", words::listed(&names), source(*conjunct)))
            }
            Fact::NoSource => {
                ("disabled", "the other steps begin in states that no component is in".to_owned())
            }
            Fact::Blocked(name) => {
                ("disabled", format!("{name} has a participant that cannot take its port"))
            }
            Fact::Omitted(names) => {
                ("not shown", format!("{}, which cannot affect this violation", quoted(names)))
            }
        };
        Line { label, text }
    }
}

impl Row {
    fn title(&self) -> &str {
        self.owner.as_deref().unwrap_or("shared")
    }

    fn line(&self) -> String {
        let values = self.cells.iter().map(|cell| &cell.before);
        detail_row(self.title(), &values.filter(|value| !value.is_unchanged_element()).collect_vec())
    }

    fn changes(&self) -> impl Iterator<Item = String> {
        let prefix = self.owner.as_ref().map_or_else(String::new, |owner| format!("{owner}."));
        self.cells
            .iter()
            .filter_map(move |cell| Some(format!("{prefix}{} := {}", cell.before.name, cell.after.as_ref()?)))
    }

    fn json(&self) -> Value {
        let mut cells = Vec::new();
        for Cell { before, after } in &self.cells {
            cells.push(json!({
                "name": before.name,
                "value": before.value,
                "after": after,
                "is_initial_element": before.is_unchanged_element() && after.is_none(),
            }));
        }
        json!({ "component": self.owner, "variables": cells })
    }
}

/// Describes a counterexample to induction for `property`.
pub(crate) fn detail(model: &RewritingModel, property: &str, state: &ExaminedState) -> Detail {
    let problem = if state.facts.iter().any(|fact| matches!(fact, Fact::Fault(_))) {
        "the invariants allow a runtime error".to_owned()
    } else if state.facts.iter().any(|fact| matches!(fact, Fact::Step(_))) {
        format!("a step violates `{property}`")
    } else {
        "the invariants allow a deadlock".to_owned()
    };
    shown(model, property, &problem, state)
}

/// Returns the detail for a state that shows a `problem` in the proof of `property`.
fn shown(model: &RewritingModel, property: &str, problem: &str, state: &ExaminedState) -> Detail {
    let ExaminedState { system, tree, links, rows, facts, reachability } = state;
    let mut labeled = vec![Line { label: "links", text: links.join(", ") }];
    labeled.extend(facts.iter().map(|fact| Line::of(model, fact, rows)));
    labeled.retain(|line| !line.text.is_empty());

    let summary = format!("{problem}, with {}", sizes::of_tree(system, tree));
    let mut lines = vec![summary.clone()];
    let key = match reachability {
        Reachability::Reachable => "reachable-state",
        Reachability::Unknown { violated } => {
            let exceptions =
                if violated.is_empty() { String::new() } else { format!(" except {}", quoted(violated)) };
            lines.push(format!("this state satisfies all invariants{exceptions}, but may be unreachable:"));
            "counterexample-to-induction"
        }
    };
    lines.extend(rows.iter().map(Row::line));
    if rows.iter().flat_map(|row| &row.cells).any(|cell| cell.before.is_unchanged_element()) {
        lines.push("  all other array elements have their initial values".to_owned());
    }
    lines.extend(labeled.iter().take(MAX_LISTED).map(|Line { label, text }| format!("{label}: {text}")));
    if labeled.len() > MAX_LISTED {
        lines.push(format!("and {} more, which --json lists", labeled.len() - MAX_LISTED));
    }

    let mut value = json!({
        "property": property,
        "summary": summary,
        "instance": print_term(system, tree),
        "state": rows.iter().map(Row::json).collect_vec(),
        "facts": labeled.iter().map(|Line { label, text }| json!({ "label": label, "text": text })).collect_vec(),
    });
    if let Reachability::Unknown { violated } = reachability
        && !violated.is_empty()
    {
        value["violated"] = json!(violated);
    }
    Detail::new(key, lines.join("\n")).with_value(value)
}

/// Describes an obligation of the property `name` on which the prover has given up.
pub(crate) fn impasse_detail(name: &str, Impasse { moment, arguments, state, .. }: &Impasse) -> Detail {
    let summary = match moment {
        Moment::Start => format!("it was not proved that `{name}` holds initially"),
        Moment::Step(step) => format!("it was not proved that `{step}` preserves `{name}`"),
        Moment::Error => format!("it was not proved that the invariants exclude `{name}`"),
    };

    let mut lines = vec![summary.clone()];
    if !state.is_empty() {
        lines.push(
            "the prover could not exclude this part of a state, which may occur in no instance:".to_owned(),
        );
        lines.extend(state.iter().take(MAX_LISTED).map(|line| format!("  {line}")));
    }
    if state.len() > MAX_LISTED {
        lines.push(format!("  and {} more, which --json lists", state.len() - MAX_LISTED));
    }
    if !arguments.is_empty() {
        lines.push(format!("arguments of the step: {}", arguments.join(", ")));
    }

    let step = if let Moment::Step(step) = moment { Some(step) } else { None };
    let value =
        json!({ "property": name, "summary": summary, "step": step, "arguments": arguments, "state": state });
    Detail::new("open-obligation", lines.join("\n")).with_value(value)
}

/// Says what the prover has abstracted, if anything.
fn abstractions(translation: &Translation<'_>) -> Option<String> {
    let Translation { protocol, theory, .. } = translation;
    let mut all = Vec::new();
    for variable in translation.abstracted() {
        all.push(format!("knows only bounds for {}", words::variable(protocol, variable)));
    }

    // A large offset of a natural number is encoded as a count of numbers.
    for field in theory.fields.iter() {
        let Meaning::Threshold(threshold) = &field.meaning else { continue };
        let counted = theory.component_type(threshold.sort).and_then(|ty| protocol.value_sort(ty));
        let limit = if counted.is_some_and(|ty| ty.natural.is_some()) {
            "knows little about numbers that differ by more than 4 or by a `param`"
        } else {
            "combines at most four comparisons of counts at a time"
        };
        if all.iter().all(|known| known != limit) {
            all.push(limit.to_owned());
        }
    }

    let mut parameters = protocol.actions.iter().flat_map(|action| &action.parameters);
    if parameters.any(|parameter| parameter.ty.member().is_some_and(|member| member.component().is_some())) {
        all.push("knows only which components a chosen set may contain".to_owned());
    }
    (!all.is_empty()).then(|| format!("for all sizes, the prover {}", words::listed(&all)))
}

/// Words the remark that a diagnosis is about another property. The diagnosed one may be false even if that holds.
pub(crate) fn other_open_property(name: &str) -> String {
    format!("the attempted proof assumes `{name}`, which is not proved either; proving it may not suffice")
}

/// The parts of an unknown result that come from a [`Diagnosis`].
pub(crate) struct Explained {
    pub(crate) remarks: Vec<String>,
    pub(crate) details: Vec<Detail>,
    /// The next step toward a proof.
    pub(crate) advice: Advice,
}

/// Describes the diagnosis of the claim at `position`. A counterexample to induction is shown as its examined `state`.
pub(crate) fn explain(
    model: &RewritingModel,
    translation: &Translation<'_>,
    claims: &[Claim<'_>],
    position: usize,
    diagnosis: &Diagnosis,
    state: Option<&ExaminedState>,
) -> Explained {
    let property = match diagnosis {
        Diagnosis::NotInductive(Counterexample { property, .. })
        | Diagnosis::GaveUp(Impasse { property, .. }) => property,
        Diagnosis::NoSmallDeadlock => &position,
    };
    let claim = &claims[*property];
    let mut remarks = Vec::new();
    if *property != position {
        remarks.push(other_open_property(claim.name));
    }

    let mut details = Vec::new();
    match diagnosis {
        Diagnosis::NotInductive(_) => {
            details.extend(state.map(|state| detail(model, claim.name, state)));
        }
        Diagnosis::NoSmallDeadlock => {
            remarks.push("the inferred invariants exclude every deadlock that was tried in small instances, but no argument for all sizes was found".to_owned());
            remarks.extend(abstractions(translation));
        }
        Diagnosis::GaveUp(impasse) => {
            remarks.extend(abstractions(translation));
            details.push(impasse_detail(claim.name, impasse));
        }
    }
    Explained { remarks, details, advice: Advice { text: advice(diagnosis).to_owned(), command: Vec::new() } }
}

pub(crate) fn advice(diagnosis: &Diagnosis) -> &'static str {
    match diagnosis {
        Diagnosis::NotInductive(Counterexample { step: Some(_), .. }) => {
            "if no run reaches this state, add an invariant that is false in it"
        }
        Diagnosis::NotInductive(_) => {
            "if no run reaches this state, add an invariant that is false in it; with `exists`, it can say which component can move"
        }
        Diagnosis::NoSmallDeadlock => {
            "name a set whose first or last member can always move, as in `error stuck = deadlock by held;`, \
             or add an invariant that says which component can (docs/guides/deadlocks.md)"
        }
        Diagnosis::GaveUp(Impasse { moment: Moment::Start, .. }) => {
            "check that the invariant holds at the start; if so, say why in an `init` condition that excludes no initial state"
        }
        Diagnosis::GaveUp(Impasse { state, .. }) if state.is_empty() => {
            "no counterexample is known, so the obligation may only be hard: state an intermediate fact as an invariant, \
             or allow more work with `--time-limit`"
        }
        Diagnosis::GaveUp(_) => {
            "no counterexample is known, so the obligation may only be hard: state an intermediate fact that rules out \
             these values, even if the invariants imply it"
        }
    }
}
