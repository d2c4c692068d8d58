//! Presents the reason why a property has no proof by induction, as text and as JSON. The web page reads the JSON.

pub(crate) mod liveness;
mod reduction;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::text::{Binding, detail_row, join_records};
use paramcheck_interface::{Advice, Detail};
use paramcheck_rewriting_clauses::induction::{Counterexample, Diagnosis, Impasse, Moment};
use paramcheck_rewriting_logic::theory::Meaning;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{ActionId, Expr, ExprKind, ExprOrigin, Initial, Protocol};
use paramcheck_rewriting_protocol::semantics::{Entry, Interpreter, Origin, Step, Unmet};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_strategy::views::FailingSteps;
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;
use serde_json::{Value, json};

use self::reduction::{declared_name, irrelevant_names, simplified};
use super::smt::quoted;
use crate::model::{RewritingModel, instance, sizes, words};

/// The number of reasons for disabled steps that the text lists.
const MAX_LISTED: usize = 16;
/// The number of steps that are named for one reason.
const MAX_NAMED: usize = 3;

/// A safety property.
#[derive(Clone, Copy)]
pub(crate) struct NamedGoal<'a> {
    pub(crate) name: &'a str,
    pub(crate) goal: SafetyGoal<'a>,
}

impl<'a> From<&Claim<'a>> for NamedGoal<'a> {
    fn from(claim: &Claim<'a>) -> Self {
        NamedGoal { name: claim.name, goal: claim.property.source }
    }
}

/// The variables of one component, or the shared ones.
struct Row {
    /// The component; `None` for the shared variables.
    owner: Option<String>,
    cells: Vec<Cell>,
}

struct Cell {
    /// The value before the step. It counts as changed unless it is the only initial value.
    before: Binding,
    /// The value after the step, if it is another one.
    after: Option<String>,
}

/// A line below the state.
struct Fact {
    label: &'static str,
    text: String,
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

/// Whether an entry has the value with which it always starts.
fn is_initial(instance: &Instance<'_>, entry: Entry, state: &State) -> bool {
    instance.entry_slots(entry).all(|slot| instance.slots[slot].initial == Initial::OneOf(vec![state[slot]]))
}

fn bindings(instance: &Instance<'_>, entries: &[Entry], state: &State) -> Vec<Binding> {
    let binding = |&entry: &Entry| Binding {
        operator: "=",
        name: instance.entry_name(entry),
        value: instance.entry_value(entry, state),
        is_changed: !is_initial(instance, entry, state),
    };
    join_records(entries.iter().map(binding).collect())
}

/// Returns the values of the variables that the user has declared.
fn rows(model: &RewritingModel, instance: &Instance<'_>, before: &State, step: Option<&Step>) -> Vec<Row> {
    let after = step.and_then(|step| step.target.as_ref().ok()).unwrap_or(before);
    let components = instance.net.components();
    let mut entries = instance.entries();
    entries.retain(|entry| model.protocol.variables.get(instance.slots[entry.first].variable).is_some());
    let mut entries = entries.into_iter().into_group_map_by(|entry| instance.slots[entry.first].owner);

    let owners = components.indices().filter(|id| !instance.is_value_sort(*id));
    let rows = [None].into_iter().chain(owners.map(Some)).map(|owner| {
        let of_owner = entries.remove(&owner).unwrap_or_default();
        let pairs =
            bindings(instance, &of_owner, before).into_iter().zip(bindings(instance, &of_owner, after));
        let cells = pairs.map(|(before, after)| Cell {
            after: (after.value != before.value).then_some(after.value),
            before,
        });
        Row { owner: owner.map(|owner| components[owner].name.clone()), cells: cells.collect() }
    });
    rows.filter(|row| row.owner.is_some() || !row.cells.is_empty()).collect()
}

/// Describes one state of an instance.
struct Reporter<'a> {
    model: &'a RewritingModel,
    interpreter: Interpreter<'a>,
    state: &'a State,
}

impl Reporter<'_> {
    fn quoted(&self, span: Span) -> String {
        format!("`{}`", excerpt(Rewriting, &self.model.core.source.text, span))
    }

    /// Describes a step that violates `claim`.
    fn step(&self, step: &Step, claim: NamedGoal<'_>, rows: &[Row]) -> Result<Vec<Fact>, Stop> {
        let instance = self.interpreter.instance;
        let mut facts = vec![Fact { label: "step", text: instance.step_name(self.state, step) }];
        // The state does not show the values of counts, so the reader needs their comparison.
        let has_count = |conjunct: &Expr| conjunct.contains(&|part| matches!(part.kind, ExprKind::Sum(..)));
        let is_telling = |conjunct: &Expr| conjunct.origin != ExprOrigin::Bound && has_count(conjunct);
        if let Some(action) = step.origin.action().map(|action| &instance.protocol.actions[action])
            && action.body.guard.conjuncts().into_iter().any(is_telling)
        {
            let span = action.arrow.as_ref().and_then(|arrow| arrow.guard).unwrap_or(action.body.guard.span);
            facts.push(Fact { label: "guard", text: self.quoted(span) });
        }
        match (&step.target, claim.goal) {
            (Err(fault), _) => {
                facts.push(Fact {
                    label: "fault",
                    text: format!("at {}, {}", self.quoted(fault.span), fault.problem),
                });
            }
            (Ok(target), SafetyGoal::Condition(error)) => {
                facts.push(Fact { label: "changes", text: rows.iter().flat_map(Row::changes).join(", ") });
                facts.push(Fact {
                    label: "violated for",
                    text: self.interpreter.witnesses(error, target)?.join(", "),
                });
            }
            (Ok(_), SafetyGoal::Fault) => unreachable!("a counterexample to `fault` has one"),
        }
        Ok(facts)
    }

    /// Explains why an action is disabled for the arguments that pass `is_relevant`, once for each reason. Components in
    /// other states than its source are omitted.
    fn reasons(&self, action: ActionId, is_relevant: impl Fn(&[i64]) -> bool) -> Result<Vec<String>, Stop> {
        let instance = self.interpreter.instance;
        if instance.protocol.actions[action].is_switched_off() {
            return Ok(Vec::new());
        }

        let mut unmet = self.interpreter.unmet(action, self.state)?;
        unmet.retain(|(_, reason)| *reason != Unmet::Link);
        let choices = unmet.len();
        unmet.retain(|(arguments, _)| is_relevant(arguments));

        let mut reasons = Vec::new();
        for (position, (_, reason)) in unmet.iter().enumerate() {
            let need = match reason {
                _ if unmet[..position].iter().any(|(_, earlier)| earlier == reason) => continue,
                Unmet::Source | Unmet::Link | Unmet::Nothing => continue,
                Unmet::Conjunct(span) => self.quoted(*span),
            };
            let alike = unmet.iter().filter(|(_, other)| other == reason).collect_vec();
            let name = |arguments| instance.origin_name(Some(self.state), Origin::Action(action), arguments);
            let mut names = alike.iter().take(MAX_NAMED).map(|(arguments, _)| name(arguments)).collect_vec();
            if alike.len() == choices {
                names = vec![instance.protocol.case_name(action)];
            } else if alike.len() > MAX_NAMED {
                names.push(format!("{} more", alike.len() - MAX_NAMED));
            }
            reasons.push(format!(
                "{} {} {need}",
                words::listed(&names),
                if names.len() == 1 { "needs" } else { "need" }
            ));
        }
        Ok(reasons)
    }

    /// Explains why no step is enabled.
    fn deadlock(&self) -> Result<Vec<Fact>, Stop> {
        let instance = self.interpreter.instance;
        let reasons: Vec<_> =
            instance.protocol.actions.indices().map(|action| self.reasons(action, |_| true)).try_collect()?;
        let mut texts = reasons.concat();
        let mut actions =
            instance.protocol.actions.iter().zip(&reasons).filter(|(action, _)| !action.is_switched_off());
        if actions.any(|(action, reasons)| action.arrow.is_some() && reasons.is_empty()) {
            texts.push("the other steps begin in states that no component is in".to_owned());
        }
        for interaction in instance.interactions.indices() {
            let name = instance.origin_name(None, Origin::Interaction(interaction), &[]);
            texts.push(format!("{name} has a participant that cannot take its port"));
        }
        Ok(texts.into_iter().map(|text| Fact { label: "disabled", text }).collect())
    }
}

/// Lists the steps that fail, and those that are undecided, with one line of each for each property.
pub(crate) fn failing_steps(model: &RewritingModel, failing: &[FailingSteps]) -> Option<Detail> {
    let quoted = |steps: &[String]| steps.iter().map(|step| format!("`{step}`")).collect_vec();
    let heading = if failing.iter().any(|it| !it.steps.is_empty()) {
        "the invariants are not inductive as they are written"
    } else {
        "none is known, but the invariants are not proved to be inductive as they are written"
    };

    let mut lines = vec![heading.to_owned()];
    let mut values = Vec::new();
    for FailingSteps { id, steps, undecided } in failing {
        let property = &model.subject().properties[id.index()];
        if model.is_fault(property) && !steps.is_empty() {
            lines.push(format!("they allow a runtime error in {}", words::listed(&quoted(steps))));
        } else if !steps.is_empty() {
            lines.push(format!(
                "`{}` is not preserved by {}",
                property.name,
                words::alternatives(&quoted(steps))
            ));
        }

        let mut value = json!({ "property": property.name, "steps": steps });
        if !undecided.is_empty() {
            lines.push(format!(
                "`{}` is not proved for {}",
                property.name,
                words::alternatives(&quoted(undecided))
            ));
            value["undecided"] = json!(undecided);
        }
        values.push(value);
    }
    (!failing.is_empty()).then(|| Detail::new("failing-steps", lines.join("\n")).with_value(values))
}

/// Removes the variables from `rows` that cannot affect whether `step` violates `claim`. Returns the fact that names them.
fn omit_irrelevant(
    rows: &mut Vec<Row>,
    protocol: &Protocol,
    claim: NamedGoal<'_>,
    step: &Step,
) -> Option<Fact> {
    let irrelevant = irrelevant_names(protocol, claim.goal, step);
    let mut omitted = Vec::new();
    for row in rows.iter_mut() {
        for cell in row.cells.extract_if(.., |cell| irrelevant.contains(declared_name(&cell.before.name))) {
            omitted.push(format!("`{}`", declared_name(&cell.before.name)));
        }
    }
    rows.retain(|row| row.owner.is_some() || !row.cells.is_empty());

    let names = omitted.into_iter().unique().collect_vec();
    let text = format!("{}, which cannot affect this violation", words::listed(&names));
    (!names.is_empty()).then_some(Fact { label: "not shown", text })
}

/// Describes a counterexample to induction for `claim`, without the parts that do not matter. The prover has assumed the
/// `invariants`. Returns `None` if the budget is exhausted.
pub(crate) fn detail(
    model: &RewritingModel,
    protocol: &Protocol,
    invariants: &[SafetyGoal<'_>],
    claim: NamedGoal<'_>,
    found: &Counterexample,
    budget: &Budget,
) -> Option<Detail> {
    let system = &*model.core.system;
    let unfolded = instance::SelectedInstance::unfold(system, found.tree.clone(), budget).ok()?;
    let instance = Subject { protocol, ..model.subject() }.instance(&unfolded.net, budget).ok()?;
    let Counterexample { state, step, .. } = &simplified(&instance, invariants, claim.goal, found, budget);

    let reporter = Reporter { model, interpreter: Interpreter::new(&instance, budget), state };
    let mut rows = rows(model, &instance, state, step.as_ref());
    let omitted = step.as_ref().and_then(|step| omit_irrelevant(&mut rows, protocol, claim, step));
    let mut facts =
        step.as_ref().map_or_else(|| reporter.deadlock(), |step| reporter.step(step, claim, &rows)).ok()?;
    facts.extend(omitted);

    let problem = match step {
        None => "the invariants allow a deadlock".to_owned(),
        Some(Step { target: Err(_), .. }) => "the invariants allow a runtime error".to_owned(),
        Some(_) => format!("a step violates `{}`", claim.name),
    };
    let reachability = Reachability::unknown(&reporter.interpreter, state)?;
    Some(shown(&instance, claim.name, &problem, &rows, facts, &reachability))
}

/// The reachability of a reported state.
enum Reachability {
    Reachable,
    /// It satisfies all invariants but those with these names.
    Unknown {
        violated: Vec<String>,
    },
}

impl Reachability {
    /// Evaluates the invariants in a state that a prover has found. That may have assumed only some, as it does if one is
    /// refuted. Returns `None` if the state has a value outside its type, or the budget is exhausted.
    fn unknown(interpreter: &Interpreter<'_>, state: &State) -> Option<Reachability> {
        let protocol = interpreter.instance.protocol;
        for error in &protocol.type_lemmas {
            if interpreter.holds(error, state).ok()? != Ok(false) {
                return None;
            }
        }

        let mut violated = Vec::new();
        for property in protocol.properties.iter().filter(|property| !property.error.reads_guards()) {
            if interpreter.holds(&property.error, state).ok()? != Ok(false) {
                violated.push(property.name.clone());
            }
        }
        Some(Reachability::Unknown { violated })
    }
}

/// Returns the detail for a state that shows a `problem` in the proof of `property`.
fn shown(
    instance: &Instance<'_>,
    property: &str,
    problem: &str,
    rows: &[Row],
    mut facts: Vec<Fact>,
    reachability: &Reachability,
) -> Detail {
    let system = &instance.protocol.architecture;
    let tree = instance.net.tree();
    let links = instance.linked().map(|(link, arguments)| instance.link_name(link, arguments)).join(", ");
    facts.insert(0, Fact { label: "links", text: links });
    facts.retain(|fact| !fact.text.is_empty());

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
    lines.extend(facts.iter().take(MAX_LISTED).map(|Fact { label, text }| format!("{label}: {text}")));
    if facts.len() > MAX_LISTED {
        lines.push(format!("and {} more, which --json lists", facts.len() - MAX_LISTED));
    }

    let mut value = json!({
        "property": property,
        "summary": summary,
        "instance": print_term(system, tree),
        "state": rows.iter().map(Row::json).collect_vec(),
        "facts": facts.iter().map(|Fact { label, text }| json!({ "label": label, "text": text })).collect_vec(),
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

/// Describes the diagnosis of the claim at `position`.
pub(crate) fn explain(
    model: &RewritingModel,
    translation: &Translation<'_>,
    claims: &[Claim<'_>],
    position: usize,
    diagnosis: &Diagnosis,
    budget: &Budget,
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
        Diagnosis::NotInductive(found) => {
            let invariants = claims.iter().map(|claim| claim.property.source).collect_vec();
            let budget = &budget.for_evidence();
            details.extend(detail(model, translation.protocol, &invariants, claim.into(), found, budget));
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
            "add an invariant that is false in this state, and so says why no run reaches it"
        }
        Diagnosis::NotInductive(_) => {
            "add an invariant that is false in this state; with `exists`, it can say which component can move"
        }
        Diagnosis::NoSmallDeadlock => {
            "name a set whose first or last member can always move, as in `error stuck = deadlock by held;`, \
             or add an invariant that says which component can (docs/guides/deadlocks.md)"
        }
        Diagnosis::GaveUp(Impasse { moment: Moment::Start, .. }) => {
            "add an `init` condition that says directly why the invariant holds at the start"
        }
        Diagnosis::GaveUp(Impasse { state, .. }) if state.is_empty() => {
            "split the property into smaller invariants, or add one that states an intermediate fact"
        }
        Diagnosis::GaveUp(_) => {
            "add an invariant that rules out these values directly, even if the others imply it"
        }
    }
}
