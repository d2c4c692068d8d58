//! Examines a state that defeats a proof by induction.
//!
//! A prover may return a state of three nodes in which two hold a token, and the step `enter` from there.
//! [`counterexample`] resets the variables that do not matter, and collects what a reader needs to write the missing
//! lemma: the values, the changes, and the components for which the property is violated. If the state is a deadlock,
//! it finds the conjunct that disables each step.

pub(crate) mod liveness;
mod reduction;

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::text::{Binding, join_records};
use paramcheck_interface::Witness;
use paramcheck_rewriting_clauses::induction::Counterexample;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{ActionId, Expr, ExprKind, ExprOrigin, Initial, Protocol};
use paramcheck_rewriting_protocol::semantics::{Entry, Fault, Interpreter, Origin, Step, Unmet};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_text::source::Span;

use self::reduction::{declared_name, irrelevant_names, simplified};
use crate::model::{RewritingModel, instance};
use crate::semantics::variables::place;

/// The number of steps that are named for one reason.
const MAX_NAMED: usize = 3;

/// A state with the facts about it. Components, values and steps are given by their names.
pub(crate) struct ExaminedState {
    pub(crate) system: Arc<System>,
    /// The instance.
    pub(crate) tree: RewritingTree,
    pub(crate) links: Vec<String>,
    pub(crate) rows: Vec<Row>,
    pub(crate) facts: Vec<Fact>,
    pub(crate) reachability: Reachability,
}

impl ExaminedState {
    /// Whether the state may be unreachable, so that a lemma could exclude it.
    pub(crate) fn is_counterexample_to_induction(&self) -> bool {
        matches!(self.reachability, Reachability::Unknown { .. })
    }
}

/// The variables of one component, or the shared ones.
pub(crate) struct Row {
    /// The component; `None` for the shared variables.
    pub(crate) owner: Option<String>,
    pub(crate) cells: Vec<Cell>,
}

pub(crate) struct Cell {
    /// The value before the step. It counts as changed unless it is the only initial value.
    pub(crate) before: Binding,
    /// The value after the step, if it is another one.
    pub(crate) after: Option<String>,
}

/// A fact about a state, or about a step from it.
pub(crate) enum Fact {
    /// The wait that a liveness property is about.
    Waiting {
        subjects: Vec<NamedValue>,
        has_begun_earlier: bool,
    },
    Step(String),
    /// The guard of the step, which compares counts.
    Guard(Span),
    /// The step has a runtime error.
    Fault(Fault),
    /// The step leads to the values in [`Cell::after`].
    Changes,
    /// The values for which the property is violated after the step.
    ViolatedFor(Vec<Witness>),
    Disabled(Disabled),
    /// The other steps begin in states that no component is in.
    NoSource,
    /// This interaction has a participant that cannot take its port.
    Blocked(String),
    /// These variables cannot affect the violation, so the rows omit them.
    Omitted(Vec<String>),
}

pub(crate) struct NamedValue {
    pub(crate) name: String,
    pub(crate) value: String,
}

/// Steps of one action that are disabled for the same reason.
pub(crate) struct Disabled {
    pub(crate) steps: Vec<String>,
    /// The number of further steps.
    pub(crate) more: usize,
    /// The conjunct of the guard that is false.
    pub(crate) conjunct: Span,
}

/// Whether an entry has the value with which it always starts.
fn is_initial(instance: &Instance<'_>, entry: Entry, state: &State) -> bool {
    instance.entry_slots(entry).all(|slot| instance.slots[slot].initial == Initial::OneOf(vec![state[slot]]))
}

fn bindings(instance: &Instance<'_>, entries: &[Entry], state: &State) -> Vec<Binding> {
    let binding = |&entry: &Entry| Binding {
        operator: "=",
        name: instance.entry_name(entry),
        place: place(instance, entry),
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

/// Evaluates the model in one state of an instance.
struct Examiner<'a> {
    interpreter: Interpreter<'a>,
    state: &'a State,
}

impl Examiner<'_> {
    /// Examines a step that violates `goal`.
    fn step(&self, step: &Step, goal: SafetyGoal<'_>) -> Result<Vec<Fact>, Stop> {
        let instance = self.interpreter.instance;
        let mut facts = vec![Fact::Step(instance.step_name(self.state, step))];

        // The state does not show the values of counts, so the reader needs their comparison.
        let has_count = |conjunct: &Expr| conjunct.contains(&|part| matches!(part.kind, ExprKind::Sum(..)));
        let is_telling = |conjunct: &Expr| conjunct.origin != ExprOrigin::Bound && has_count(conjunct);
        if let Some(action) = step.origin.action().map(|action| &instance.protocol.actions[action])
            && action.body.guard.conjuncts().into_iter().any(is_telling)
        {
            let span = action.arrow.as_ref().and_then(|arrow| arrow.guard).unwrap_or(action.body.guard.span);
            facts.push(Fact::Guard(span));
        }

        match (&step.target, goal) {
            (Err(fault), _) => facts.push(Fact::Fault(fault.clone())),
            (Ok(target), SafetyGoal::Condition(error)) => {
                facts.push(Fact::Changes);
                facts.push(Fact::ViolatedFor(self.interpreter.witnesses(error, target)?));
            }
            (Ok(_), SafetyGoal::Fault) => unreachable!("a counterexample to `fault` has one"),
        }
        Ok(facts)
    }

    /// Finds out why an action is disabled for the arguments that pass `is_relevant`, once for each reason. Components
    /// in other states than its source are omitted.
    fn reasons(&self, action: ActionId, is_relevant: impl Fn(&[i64]) -> bool) -> Result<Vec<Disabled>, Stop> {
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
            let conjunct = match reason {
                _ if unmet[..position].iter().any(|(_, earlier)| earlier == reason) => continue,
                Unmet::Source | Unmet::Link | Unmet::Nothing => continue,
                Unmet::Conjunct(span) => *span,
            };
            let alike = unmet.iter().filter(|(_, other)| other == reason).collect_vec();
            let name = |arguments| instance.origin_name(Some(self.state), Origin::Action(action), arguments);
            reasons.push(if alike.len() == choices {
                Disabled { steps: vec![instance.protocol.case_name(action)], more: 0, conjunct }
            } else {
                let steps = alike.iter().take(MAX_NAMED).map(|(arguments, _)| name(arguments)).collect();
                Disabled { steps, more: alike.len().saturating_sub(MAX_NAMED), conjunct }
            });
        }
        Ok(reasons)
    }

    /// Finds out why no step is enabled.
    fn deadlock(&self) -> Result<Vec<Fact>, Stop> {
        let instance = self.interpreter.instance;
        let mut facts = Vec::new();
        let mut lacks_source = false;
        for (id, action) in instance.protocol.actions.enumerate() {
            let reasons = self.reasons(id, |_| true)?;
            lacks_source |= !action.is_switched_off() && action.arrow.is_some() && reasons.is_empty();
            facts.extend(reasons.into_iter().map(Fact::Disabled));
        }
        facts.extend(lacks_source.then_some(Fact::NoSource));

        for interaction in instance.interactions.indices() {
            facts.push(Fact::Blocked(instance.origin_name(None, Origin::Interaction(interaction), &[])));
        }
        Ok(facts)
    }

    fn finish(&self, rows: Vec<Row>, facts: Vec<Fact>, reachability: Reachability) -> ExaminedState {
        let instance = self.interpreter.instance;
        ExaminedState {
            system: instance.protocol.architecture.clone(),
            tree: instance.net.tree().clone(),
            links: instance.linked().map(|(link, arguments)| instance.link_name(link, arguments)).collect(),
            rows,
            facts,
            reachability,
        }
    }
}

/// Removes the variables from `rows` that cannot affect whether `step` violates `goal`. Returns the fact that names
/// them.
fn omit_irrelevant(
    rows: &mut Vec<Row>,
    protocol: &Protocol,
    goal: SafetyGoal<'_>,
    step: &Step,
) -> Option<Fact> {
    let irrelevant = irrelevant_names(protocol, goal, step);
    let mut omitted = Vec::new();
    for row in rows.iter_mut() {
        for cell in row.cells.extract_if(.., |cell| irrelevant.contains(declared_name(&cell.before.name))) {
            omitted.push(declared_name(&cell.before.name).to_owned());
        }
    }
    rows.retain(|row| row.owner.is_some() || !row.cells.is_empty());

    let names = omitted.into_iter().unique().collect_vec();
    (!names.is_empty()).then_some(Fact::Omitted(names))
}

/// Examines a counterexample to induction for `goal`, without the parts that do not matter. The prover has assumed the
/// `invariants`. Returns `None` if the budget is exhausted.
pub(super) fn counterexample(
    model: &RewritingModel,
    protocol: &Protocol,
    invariants: &[SafetyGoal<'_>],
    goal: SafetyGoal<'_>,
    found: &Counterexample,
    budget: &Budget,
) -> Option<ExaminedState> {
    let system = &*model.core.system;
    let unfolded = instance::SelectedInstance::unfold(system, found.tree.clone(), budget).ok()?;
    let instance = Subject { protocol, ..model.subject() }.instance(&unfolded.net, budget).ok()?;
    let Counterexample { state, step, .. } = &simplified(&instance, invariants, goal, found, budget);

    let examiner = Examiner { interpreter: Interpreter::new(&instance, budget), state };
    let mut rows = rows(model, &instance, state, step.as_ref());
    let omitted = step.as_ref().and_then(|step| omit_irrelevant(&mut rows, protocol, goal, step));
    let mut facts =
        step.as_ref().map_or_else(|| examiner.deadlock(), |step| examiner.step(step, goal)).ok()?;
    facts.extend(omitted);

    let reachability = Reachability::unknown(&examiner.interpreter, state)?;
    Some(examiner.finish(rows, facts, reachability))
}

/// The reachability of a reported state.
pub(crate) enum Reachability {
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
