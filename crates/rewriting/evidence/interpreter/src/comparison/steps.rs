//! Compares the steps from one state as sets, with their labels, targets and runtime errors.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{ActionId, CHOICE, Expr, FLAG, Local};
use paramcheck_rewriting_protocol::{instance, semantics};

use super::decoding::scalars;
use super::{Compared, Exit, Pair};
use crate::architecture::Participant;
use crate::state::State;
use crate::step::{Label, Recorded, Step};
use crate::value::{MARGIN, Value, canonical};

/// A step with one outcome, in the form that both sides have in common.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Edge<'a> {
    label: Recorded<'a>,
    source: State<'a>,
    /// The next state; `None` for a runtime error.
    target: Option<State<'a>>,
}

/// The steps that a bounded instance must have, and those that it may also cut.
#[derive(Default)]
struct Edges<'a> {
    required: BTreeSet<Edge<'a>>,
    optional: BTreeSet<Edge<'a>>,
}

/// Returns the arguments of a step, with the fields of a record in its place.
fn flat_arguments<'a>(label: &Label<'a>) -> impl Iterator<Item = Value<'a>> {
    label.parameters.iter().zip(&label.arguments).flat_map(|((_, ty), value)| scalars(ty, value))
}

impl Edge<'_> {
    /// Renames the opaque and ordered values of the whole step together, since each side picks its own new ones.
    fn canonical(mut self) -> Self {
        let length = self.source.len();
        let arguments = self.label.arguments.len();
        let has_target = self.target.is_some();
        self.source.extend(self.label.arguments.into_iter().chain(self.target.into_iter().flatten()));
        self.source = canonical(self.source);
        self.target = has_target.then(|| self.source.split_off(length + arguments));
        self.label.arguments = self.source.split_off(length);
        self
    }
}

impl<'a> Pair<'a> {
    /// Compares the steps from `state`, and returns their targets.
    pub(super) fn compare_steps(&self, state: &instance::State) -> Compared<Vec<instance::State>> {
        let source = self.decoder.state(state);
        let steps = self.lowered.steps(state, &self.lowered.known(state))?;
        let lowered: BTreeSet<_> = steps.iter().map(|step| self.lowered_edge(&source, step)).collect();
        let Edges { required, optional } = self.written_edges(&source, None)?;

        if let Some(edge) = required.difference(&lowered).next() {
            return Err(Exit::Mismatch(format!("lacks the {}", self.describe(edge))));
        }
        if let Some(edge) = lowered.difference(&required).find(|edge| !optional.contains(edge)) {
            return Err(Exit::Mismatch(format!("has the additional {}", self.describe(edge))));
        }

        let targets = steps.into_iter().filter_map(|step| step.target.ok()).collect_vec();
        if targets.iter().any(|target| self.decoder.normalized(target.clone()) != *target) {
            return Err(self.mismatch("has a step that corrupts the encoding of a value", state));
        }
        Ok(targets)
    }

    /// Checks that the interpreter has `step`, which the lowered model takes from `state`.
    pub(super) fn confirm_step(&self, state: &instance::State, step: &semantics::Step) -> Compared {
        let edge = self.lowered_edge(&self.decoder.state(state), step);
        let source = self.decoder.state(&self.lowered.spread(state));
        let Edges { required, optional } = self.written_edges(&source, Some(&edge))?;
        if required.contains(&edge) || optional.contains(&edge) {
            return Ok(());
        }
        Err(Exit::Mismatch(format!("has the additional {}", self.describe(&edge))))
    }

    /// Whether the lowered model admits that it may lack a step from `state`.
    pub(super) fn is_open(&self, state: &instance::State) -> Compared<bool> {
        self.holds(self.lowered.instance.protocol.value_sorts.open.as_ref(), state)
    }

    fn holds(&self, condition: Option<&Expr>, state: &instance::State) -> Compared<bool> {
        let Some(condition) = condition else { return Ok(false) };
        self.lowered
            .holds(condition, state)?
            .map_err(|_| self.mismatch("has a runtime error in a test of the bounds", state))
    }

    /// Checks the conditions on which verdicts about deadlocks and liveness rest in a bounded instance.
    pub(super) fn compare_bounds(&self, state: &instance::State) -> Compared {
        let protocol = self.lowered.instance.protocol;
        if !protocol.has_value_sorts() {
            return Ok(());
        }

        let source = self.decoder.state(state);
        if self.holds(protocol.value_sorts.cut.as_ref(), state)?
            && !self.written.has_step(&source, |step| step.exceeds_bounds || step.fails())?
        {
            return Err(self.mismatch("cuts a step that does not exist", state));
        }
        if !self.is_open(state)?
            && self.written.steps(&source, MARGIN)?.iter().any(|step| step.exceeds_bounds && !step.fails())
        {
            return Err(self.mismatch("overlooks a step beyond the bounds", state));
        }
        Ok(())
    }

    /// Returns the steps of the text.
    fn written_edges(&self, source: &State<'a>, recorded: Option<&Edge<'a>>) -> Compared<Edges<'a>> {
        let mut edges = Edges::default();
        let expected = recorded.and_then(|edge| edge.target.as_deref());
        for step in self.written.steps_among(source, 0, recorded.map(|edge| &edge.label), expected)? {
            let Step { label, targets, optional_targets, .. } = step;
            let label = Recorded {
                action: label.action,
                arguments: flat_arguments(&label).collect(),
                participants: label.participants.into_iter().collect(),
            };
            let edge = Edge { label, source: source.clone(), target: None };
            let outcomes = targets.map_or(vec![None], |targets| targets.into_iter().map(Some).collect());
            let leading_to = |target| Edge { target, ..edge.clone() }.canonical();
            edges.required.extend(outcomes.into_iter().map(leading_to));
            edges.optional.extend(optional_targets.into_iter().map(Some).map(leading_to));
        }
        Ok(edges)
    }

    /// Decodes the arguments that the text gives a step, without the contents of absent ones.
    fn lowered_arguments(&self, action: ActionId, values: &[i64]) -> Vec<Value<'a>> {
        let protocol = self.lowered.instance.protocol;
        let variants = protocol.parameter_variants(action);

        let mut arguments = Vec::new();
        let mut absent = None;
        for (Local { id, name, ty, .. }, &value) in protocol.actions[action].parameters.iter().zip(values) {
            let variant = variants.iter().find(|(first, _)| *first == id.index());
            arguments.extend(variant.map(|(_, name)| Value::Symbol(name)));

            let path = absent.and_then(|optional| name.strip_prefix(optional));
            if name == CHOICE || path.is_some_and(|path| path.is_empty() || path.starts_with('.')) {
                continue;
            }

            arguments.push(self.decoder.scalar(ty, value));
            absent = if value == 0 { name.strip_suffix(FLAG) } else { None };
        }
        arguments
    }

    fn lowered_edge(&self, source: &State<'a>, step: &semantics::Step) -> Edge<'a> {
        let protocol = self.lowered.instance.protocol;
        let action = step.origin.action().map(|id| &protocol.actions[id]);
        let arguments = step.origin.action().map(|id| self.lowered_arguments(id, &step.arguments));
        let participants = step.moves.iter().map(|(participant, _)| Participant {
            component: self.decoder.position(participant.component),
            port: &protocol.architecture.ports[participant.port],
        });

        let label = Recorded {
            action: action.filter(|action| action.arrow.is_none()).map(|action| action.name.as_str()),
            arguments: arguments.unwrap_or_default(),
            participants: participants.collect(),
        };
        let edge = Edge {
            label,
            source: source.clone(),
            target: step.target.as_ref().ok().map(|target| self.decoder.state(target)),
        };
        edge.canonical()
    }

    fn describe(&self, edge: &Edge<'_>) -> String {
        let decoder = &self.decoder;
        let arguments = decoder.list(&edge.label.arguments);
        let mut ports = edge.label.participants.iter().map(|participant| {
            format!("{}({})", participant.port, decoder.text(&Value::Component(participant.component)))
        });
        let name = match edge.label.action {
            Some(action) => format!("step `{action}({arguments})`"),
            None if edge.label.participants.is_empty() => format!("transition of {arguments}"),
            None => format!("step `{}`", ports.join(" ")),
        };

        let source = decoder.state_text(&edge.source);
        match &edge.target {
            Some(target) => {
                format!("{name} from the state {source} to the state {}", decoder.state_text(target))
            }
            None => format!("runtime error of the {name} in the state {source}"),
        }
    }
}
