//! The states and steps of one small instance as a circuit. Its models are initial states and counterexamples to induction.
//!
//! The clause engine's encoding has a variable for each possible message, and a copy of a step for each choice of its
//! arguments. Here, a set has two or three slots, and the arguments and the witnesses of a violation are unknowns. So a query
//! about a service with five kinds of messages takes about a millisecond.
//!
//! `state` has the unknown state, `encoder` evaluates expressions in it, `circuit` has the gates, and a `query` solves them.

pub(crate) mod circuit;
mod encoder;
pub(crate) mod query;
pub(crate) mod state;

use std::collections::hash_map::Entry;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use rustc_hash::FxHashMap;

use self::circuit::{Cases, Circuit, FALSE, TRUE, Wire};
use self::encoder::{Encoder, Repeats, Write};
use self::query::Query;
use self::state::{Coverage, Unknown};
use crate::model::fields::{FieldId, Overflow};
use crate::model::node::{Binder, Choice, Pattern};
use crate::model::shapes::ShapeId;
use crate::model::types::{Kind, Sort, Value};
use crate::model::{Model, StepId, size_position};

/// The extent of the states of an instance.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Bounds {
    /// The greatest stored number.
    pub(crate) number: Value,
    /// The number of slots of a set.
    pub(crate) members: usize,
}

/// The circuit of one instance.
pub(crate) struct Encoding {
    circuit: Circuit,
    state: Unknown,
    /// The initial conditions that the state satisfies.
    pub(crate) axiom: Wire,
    steps: FxHashMap<StepId, Transition>,
}

/// One step with unknown arguments.
struct Transition {
    arguments: Vec<Cases>,
    writes: Vec<Write>,
    is_enabled: Wire,
    fault: Wire,
}

/// A step from one state to another.
pub(crate) struct Counterexample {
    pub(crate) before: Vec<i8>,
    pub(crate) step: StepId,
    pub(crate) arguments: Vec<Value>,
    pub(crate) after: Vec<i8>,
}

/// The number of interchangeable things of each kind that have been chosen so far.
#[derive(Default)]
struct Chosen {
    values: FxHashMap<Sort, Value>,
    members: FxHashMap<FieldId, usize>,
}

impl Encoding {
    pub(crate) fn new(model: &Model<'_>, shape: ShapeId, coverage: Coverage<'_>) -> Result<Encoding, Stop> {
        let mut circuit = Circuit::new();
        let state = Unknown::new(model, shape, coverage, &mut circuit);
        model.effort.count(5 * model.width);

        let mut encoder = Encoder::new(model, &mut circuit, &state, &[]);
        let conditions =
            model.initial.iter().filter(|condition| state.is_initial || model.is_rigid(condition));
        let axiom = encoder.all(conditions, FALSE);
        encoder.check()?;
        Ok(Encoding { circuit, state, axiom, steps: FxHashMap::default() })
    }

    fn add_transition(&mut self, model: &Model<'_>, id: StepId) -> Result<(), Stop> {
        let Entry::Vacant(entry) = self.steps.entry(id) else { return Ok(()) };
        let step = &model.steps[id];
        let mut encoder = Encoder::new(model, &mut self.circuit, &self.state, &[]);

        let mut arguments = Vec::new();
        for name in &step.guard.names {
            let argument = encoder
                .circuit
                .unknown(&model.stored_values(name.ty, &self.state.frame).iter().collect_vec());
            encoder.names[usize::from(name.slot)] = argument.clone();
            arguments.push(argument);
        }
        let is_enabled = encoder.all(&step.guard.conjuncts, TRUE);
        let mut writes = Vec::new();
        encoder.block(&step.block, is_enabled, &mut writes);

        encoder.check()?;
        entry.insert(Transition { arguments, writes, is_enabled, fault: encoder.fault });
        Ok(())
    }

    /// Returns the condition that a step has a runtime error.
    pub(crate) fn fault(&mut self, model: &Model<'_>, step: StepId) -> Result<Wire, Stop> {
        self.add_transition(model, step)?;
        let Transition { arguments, fault, .. } = &self.steps[&step];
        let is_first = first_choice(
            model,
            &mut self.circuit,
            &self.state,
            &model.steps[step].guard,
            arguments,
            &mut Chosen::default(),
        );
        Ok(self.circuit.and(*fault, is_first))
    }

    /// Returns the condition that an `error` condition holds after a `step`, or else in the state itself.
    pub(crate) fn violation(
        &mut self,
        model: &Model<'_>,
        step: Option<StepId>,
        error: &Binder,
    ) -> Result<Wire, Stop> {
        let mut chosen = Chosen::default();
        let mut parts = Vec::new();
        let mut writes = &[][..];
        if let Some(step) = step {
            self.add_transition(model, step)?;
            let transition = &self.steps[&step];
            let guard = &model.steps[step].guard;
            let is_first = first_choice(
                model,
                &mut self.circuit,
                &self.state,
                guard,
                &transition.arguments,
                &mut chosen,
            );
            parts = vec![transition.is_enabled, !transition.fault, is_first];
            writes = &transition.writes;
        }

        let mut encoder = Encoder::new(model, &mut self.circuit, &self.state, writes);
        let mut witnesses = Vec::new();
        for name in &error.names {
            let witness =
                encoder.circuit.unknown(&model.values(name.ty, &self.state.frame).iter().collect_vec());
            encoder.names[usize::from(name.slot)] = witness.clone();
            witnesses.push(witness);
        }
        let holds = encoder.all(&error.conjuncts, TRUE);
        encoder.check()?;

        parts.push(encoder.circuit.or(holds, encoder.fault));
        parts.push(first_choice(model, &mut self.circuit, &self.state, error, &witnesses, &mut chosen));
        Ok(parts.into_iter().fold(TRUE, |all, part| self.circuit.and(all, part)))
    }

    /// Returns conditions that together say that the state has no witnesses of an `error` condition.
    pub(crate) fn instances(&mut self, model: &Model<'_>, error: &Binder) -> Result<Vec<Wire>, Stop> {
        let mut encoder = Encoder::new(model, &mut self.circuit, &self.state, &[]);
        let mut instances = Vec::new();
        encoder.bindings(error, Repeats::Allowed, TRUE, &mut |_, applies| instances.push(!applies));
        encoder.check()?;
        instances.push(!encoder.fault);
        Ok(instances.into_iter().unique().collect())
    }

    /// Returns the state of the last model of a query.
    pub(crate) fn state(&self, model: &Model<'_>, query: &mut Query) -> Result<Vec<i8>, Overflow> {
        let mut state = model.shape_of(&self.state.frame).blank.clone();
        for cell in self.state.cells.iter().flatten() {
            model.store(cell.field, &cell.operands, query.value(self, &cell.value), &mut state)?;
        }
        for set in model.fields.indices().filter(|field| model.fields[*field].is_set()) {
            for member in &self.state.members[&set] {
                if query.holds(self, member.is_present) {
                    model.store(set, &self.values(query, &member.fields), 1, &mut state)?;
                }
            }
        }

        // The quantifiers must range as far as they did in the query.
        if !self.state.is_initial {
            for position in model.protocol.value_sorts.types.iter().map(|values| size_position(values.ty)) {
                state[position] = self.state.frame[position];
            }
        }
        model.effort.count(model.width / 2);
        Ok(state)
    }

    /// Returns the step of the last model of a query, whose state is `before`.
    pub(crate) fn counterexample(
        &self,
        model: &Model<'_>,
        query: &mut Query,
        step: StepId,
        before: Vec<i8>,
    ) -> Counterexample {
        let transition = &self.steps[&step];
        let mut after = before.clone();
        for write in &transition.writes {
            if query.holds(self, write.is_taken) {
                // Without a value that does not fit, the slice is less exact, and that is all.
                let _ = model.store(
                    write.field,
                    &self.values(query, &write.operands),
                    query.value(self, &write.value),
                    &mut after,
                );
            }
        }
        Counterexample { before, step, arguments: self.values(query, &transition.arguments), after }
    }

    fn values(&self, query: &mut Query, all: &[Cases]) -> Vec<Value> {
        all.iter().map(|cases| query.value(self, cases)).collect()
    }
}

/// Breaks the symmetry among the `values` of the names of a binder. The k-th value of an interchangeable type must be among
/// the first k, and the k-th member of a set must be in no later slot.
fn first_choice(
    model: &Model<'_>,
    circuit: &mut Circuit,
    state: &Unknown,
    binder: &Binder,
    values: &[Cases],
    chosen: &mut Chosen,
) -> Wire {
    let mut is_first = TRUE;
    for (name, value) in binder.names.iter().zip_eq(values) {
        let ty = &model.types[name.ty];
        if ty.kind == Kind::Opaque || matches!(ty.kind, Kind::Component(_)) && !model.has_topology() {
            let count = chosen.values.entry(ty.sort).or_default();
            *count += 1;
            let is_early = circuit.passes(value, |value| value < *count);
            is_first = circuit.and(is_first, is_early);
        }
    }

    for stage in &binder.stages {
        let Choice::Member { set, pattern, .. } = &stage.choice else { continue };
        let value = |part: &Pattern| match part {
            Pattern::Binds(name) => {
                Some(values[binder.names.iter().position(|other| other == name)?].clone())
            }
            Pattern::SameAs(_) | Pattern::Constant(_) => None,
        };
        let fields: Option<Vec<Cases>> = pattern.iter().map(value).collect();
        if let Some(fields) = fields
            && model.fields[*set].is_set()
        {
            let count = chosen.members.entry(*set).or_default();
            *count += 1;
            for later in state.members[set].iter().skip(*count) {
                let is_there = circuit.same(later.is_present, &later.fields, &fields);
                is_first = circuit.and(is_first, !is_there);
            }
        }
    }
    is_first
}
