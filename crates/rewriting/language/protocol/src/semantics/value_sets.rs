//! Shows from one state that a target can no longer be reached, whatever the bounds of the instance are.
//!
//! Each element of each variable gets the set of its current value. While the guard of some step may hold over these sets,
//! the values that the step may assign are added. The final sets are an inductive invariant of all continuations of the
//! run. So a component is stuck if each of its variables still has one value, and it may not stop. Planners detect dead
//! ends by this *monotonic relaxation* (Gregory, Long, Fox and Beck, *Planning modulo theories*, ICAPS 2012).
//!
//! The steps are the ideal ones, which no bound cuts. [`ValueSets::grow`] searches for the sets, and
//! [`ValueSets::refute`] checks them without changing them.

mod elements;
mod evaluate;
mod values;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;

use self::elements::Elements;
use self::evaluate::{Evaluator, Form, Operands, Write, domain};
use self::values::{MAX_LISTED, Values};
use super::{Interpreter, Origin};
use crate::instance::{Instance, InteractionId, State, reference};
use crate::model::{ActionId, Body, Domain, Expr, LocalId, NONE, Protocol, Type, VariableId};
use crate::temporal::{Continuation, Target};

/// The maximum number of values that the set of a number lists. With more, it becomes an interval.
const MAX_NUMBERS: usize = 8;

/// A set of values for each element of each variable. A state is *within* the sets if each has the value of its element.
#[derive(Clone, Debug)]
pub struct ValueSets {
    variables: IndexVec<VariableId, Elements>,
}

impl ValueSets {
    /// Returns the sets that have only the values of `state`.
    pub fn of(instance: &Instance<'_>, state: &State) -> ValueSets {
        let protocol = instance.protocol;
        let mut variables = IndexVec::new();
        for (id, variable) in protocol.variables.enumerate() {
            let operands = usize::from(variable.owner.is_some()) + variable.indices.len();
            variables.push(Elements::uniform(operands, Values::from_iter(absent(instance, id))));
        }

        let mut sets = ValueSets { variables };
        for Write { variable, operands, values } in elements(instance, state) {
            sets.variables[variable].change(&operands, &mut |set| set.clone_from(&values));
        }
        sets
    }

    /// Adds values until no step of the `continuation` leaves the sets. Returns the positions of the `targets` with that
    /// continuation that they exclude. It ends early if there is none.
    ///
    /// # Errors
    /// The interpreter's budget is exhausted.
    pub fn grow(
        &mut self,
        interpreter: &Interpreter<'_>,
        continuation: Continuation,
        targets: &[&Target],
    ) -> Result<Vec<usize>, Stop> {
        let mut excluded =
            targets.iter().positions(|target| target.continuation == continuation).collect_vec();
        let steps = Steps::new(interpreter.instance, continuation);
        let mut groups = steps.by_component();
        let mut is_closed = false;
        while !is_closed {
            for position in std::mem::take(&mut excluded) {
                if self.exclude(interpreter, targets[position])? {
                    excluded.push(position);
                }
            }
            if excluded.is_empty() {
                break;
            }

            is_closed = true;
            for group in &groups {
                while self.add_writes(interpreter, &steps, group)? {
                    is_closed = false;
                }
            }

            // An effect may travel along a line of components in either direction.
            groups.reverse();
        }
        Ok(excluded)
    }

    /// Adds the values that some steps may assign. Returns whether one of them was new.
    fn add_writes(
        &mut self,
        interpreter: &Interpreter<'_>,
        steps: &Steps<'_>,
        parts: &[Part],
    ) -> Result<bool, Stop> {
        let instance = interpreter.instance;
        let mut has_grown = false;
        for part in parts {
            for write in steps.writes(interpreter, self, *part)? {
                if self.include(&write) {
                    continue;
                }

                let ty = &instance.protocol.variables[write.variable].ty;
                self.variables[write.variable].change(&write.operands, &mut |set| {
                    *set = widened(instance, ty, set, &write.values);
                });
                has_grown = true;
            }
        }
        Ok(has_grown)
    }

    /// Whether the sets prove that no continuation from `state` reaches one of `targets`: the state is within them, no
    /// step leaves them, and no state within them reaches a target.
    ///
    /// # Errors
    /// The interpreter's budget is exhausted.
    pub fn refute(
        &self,
        interpreter: &Interpreter<'_>,
        state: &State,
        targets: &[&Target],
    ) -> Result<bool, Stop> {
        let instance = interpreter.instance;
        if !self.contain(instance, state) {
            return Ok(false);
        }

        for continuation in targets.iter().map(|target| target.continuation).unique() {
            let steps = Steps::new(instance, continuation);
            for part in &steps.parts {
                if !steps.writes(interpreter, self, *part)?.iter().all(|write| self.include(write)) {
                    return Ok(false);
                }
            }
        }

        for target in targets {
            if !self.exclude(interpreter, target)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Whether `state` is within the sets.
    pub fn contain(&self, instance: &Instance<'_>, state: &State) -> bool {
        let own = ValueSets::of(instance, state);
        self.variables.iter().zip_eq(&own.variables).all(|(sets, own)| sets.include(own))
    }

    /// Whether the sets have all values that `write` may assign.
    fn include(&self, write: &Write) -> bool {
        let mut is_included = true;
        self.variables[write.variable]
            .visit(&write.operands, &mut |set| is_included &= set.includes(&write.values));
        is_included
    }

    /// Whether no state within the sets reaches `target`, and no step within them does.
    fn exclude(&self, interpreter: &Interpreter<'_>, target: &Target) -> Result<bool, Stop> {
        let protocol = interpreter.instance.protocol;
        if let Some(change) = &target.change {
            for &variable in &change.variables {
                let declared = &protocol.variables[variable];
                let count = usize::from(declared.owner.is_some()) + declared.indices.len();
                let holder = protocol.holder(variable).expect("the variable belongs to the component");
                let mut operands = Operands::from_elem(Values::ALL, count);
                operands[holder.operand] = Values::one(reference(change.component));

                let mut is_constant = true;
                self.variables[variable].visit(&operands, &mut |set| {
                    is_constant &= set.is_empty() || set.only().is_some();
                });
                if !is_constant {
                    return Ok(false);
                }
            }
        }

        let outcomes = Evaluator::new(interpreter, self, Form::Encoded).outcomes(&target.condition)?;
        Ok(!outcomes.may_hold)
    }
}

/// Returns the value of the elements that a state does not store, if a variable has any.
fn absent(instance: &Instance<'_>, id: VariableId) -> Option<i64> {
    let variable = &instance.protocol.variables[id];
    let is_sparse = instance.has_tables(id) || variable.indices.iter().any(|ty| instance.span(ty).is_some());
    is_sparse.then(|| variable.initial.constant().expect("an infinite array starts with a constant"))
}

/// Returns the elements that `state` stores, as assignments.
fn elements(instance: &Instance<'_>, state: &State) -> Vec<Write> {
    // The first opaque value gets the number 0, so that nothing depends on the representation.
    let ideal = |ty: &Type, value: i64| match instance.span(ty) {
        Some(_) if value != NONE => Values::one(value - instance.zero(ty)),
        Some(_) | None => Values::one(value),
    };

    let mut elements = Vec::new();
    for (id, slot) in instance.slots.enumerate() {
        let variable = &instance.protocol.variables[slot.variable];
        let mut add = |key: &[i64], value: i64| {
            let owner = slot.owner.map(|owner| Values::one(reference(owner)));
            let indices = variable.indices.iter().zip_eq(slot.indices.iter().chain(key));
            let operands = owner.into_iter().chain(indices.map(|(ty, index)| ideal(ty, *index))).collect();
            elements.push(Write { variable: slot.variable, operands, values: ideal(&variable.ty, value) });
        };

        if instance.has_tables(slot.variable) {
            for row in instance.table(state, id).rows() {
                let (value, key) = row.split_last().expect("a row has a value");
                add(key, *value);
            }
        } else {
            add(&[], state[id]);
        }
    }
    elements
}

/// Returns the set of a variable of type `ty` after `added` values. It can grow only a few times.
fn widened(instance: &Instance<'_>, ty: &Type, set: &Values, added: &Values) -> Values {
    let is_number = matches!(ty.domain, Domain::Range { .. }) || instance.protocol.is_unbounded_number(ty);
    match set.widened(added, if is_number { MAX_NUMBERS } else { MAX_LISTED }) {
        listed @ Values::Listed(_) => listed,
        interval if is_number => interval.intersection(&domain(instance, ty)),
        Values::Between(..) => domain(instance, ty),
    }
}

/// The steps of an action with one first argument, or those of an interaction.
#[derive(Clone, Copy)]
struct Part {
    origin: Origin,
    /// The first participant, or the first argument if that is a component.
    first: Option<i64>,
}

/// The steps that a continuation may take.
struct Steps<'a> {
    form: Form,
    /// The bodies of the actions, and then those of the transitions with ports.
    bodies: Vec<&'a Body>,
    /// For each action, the conjuncts of its guard by the number of leading parameters that they need.
    conjuncts: IndexVec<ActionId, Vec<Vec<&'a Expr>>>,
    parts: Vec<Part>,
}

impl<'a> Steps<'a> {
    fn new(instance: &Instance<'a>, continuation: Continuation) -> Self {
        let protocol = instance.protocol;
        let (form, bodies) = match &protocol.value_sorts.ideal {
            Some(ideal) => (Form::Ideal, ideal.iter().collect_vec()),
            None => (Form::Encoded, protocol.bodies().collect()),
        };

        let mut conjuncts = IndexVec::new();
        let mut parts = Vec::new();
        for (id, action) in protocol.actions.enumerate() {
            conjuncts.push(by_parameters(protocol, id, &bodies[id.index()].guard));

            let origin = Origin::Action(id);
            match action.parameters.first().filter(|first| protocol.is_actor(&first.ty)) {
                Some(first) => {
                    parts.extend(instance.values(&first.ty).map(|it| Part { origin, first: Some(it) }))
                }
                None => parts.push(Part { origin, first: None }),
            }
        }
        for (id, interaction) in instance.interactions.enumerate() {
            let first = Some(reference(interaction.participants[0].component));
            parts.push(Part { origin: Origin::Interaction(id), first });
        }

        parts.retain(|part| continuation.allows(instance, part.origin));
        Steps { form, bodies, conjuncts, parts }
    }

    /// Groups the parts by their first component. The steps of one component usually enable each other.
    fn by_component(&self) -> Vec<Vec<Part>> {
        let sorted = self.parts.iter().copied().sorted_by_key(|part| part.first).collect_vec();
        sorted.chunk_by(|left, right| left.first == right.first).map(<[Part]>::to_vec).collect()
    }

    /// Returns the assignments that the steps of `part` may execute in a state within `sets`.
    fn writes(
        &self,
        interpreter: &Interpreter<'_>,
        sets: &ValueSets,
        part: Part,
    ) -> Result<Vec<Write>, Stop> {
        let mut search = Search {
            steps: self,
            instance: interpreter.instance,
            evaluator: Evaluator::new(interpreter, sets, self.form),
            writes: Vec::new(),
        };
        match (part.origin, part.first) {
            (Origin::Interaction(id), _) => search.interaction(id)?,
            (Origin::Action(id), None) => search.action(id, 0)?,
            (Origin::Action(id), Some(first)) => {
                search.evaluator.bind(LocalId::new(0), Values::one(first));
                search.action(id, 1)?;
            }
        }
        Ok(search.writes)
    }
}

/// Returns the conjuncts of the `guard` of an action, by the number of leading parameters that they need. The first
/// parameter counts as needed if it is a component.
fn by_parameters<'a>(protocol: &Protocol, id: ActionId, guard: &'a Expr) -> Vec<Vec<&'a Expr>> {
    let parameters = &protocol.actions[id].parameters;
    let least = usize::from(parameters.first().is_some_and(|first| protocol.is_actor(&first.ty)));

    let mut conjuncts = vec![Vec::new(); parameters.len() + 1];
    for conjunct in guard.conjuncts() {
        let last = parameters.iter().rposition(|parameter| conjunct.uses(&[parameter.id]));
        conjuncts[last.map_or(least, |last| last + 1)].push(conjunct);
    }
    conjuncts
}

/// The search for the assignments of one [`Part`].
struct Search<'a> {
    steps: &'a Steps<'a>,
    instance: &'a Instance<'a>,
    evaluator: Evaluator<'a>,
    writes: Vec<Write>,
}

impl Search<'_> {
    /// Tries all further arguments of an action, of which the first `bound` are chosen.
    fn action(&mut self, id: ActionId, bound: usize) -> Result<(), Stop> {
        let conjuncts = &self.steps.conjuncts[id];
        for conjunct in &conjuncts[bound] {
            if !self.evaluator.outcomes(conjunct)?.may_hold {
                return Ok(());
            }
        }

        let Some(next) = self.instance.protocol.actions[id].parameters.get(bound) else {
            return self.evaluator.execute(&self.steps.bodies[id.index()].block, &mut self.writes);
        };
        for case in self.evaluator.candidates(next, &conjuncts[bound + 1], &[next.id])? {
            self.evaluator.bind(next.id, case);
            self.action(id, bound + 1)?;
        }
        Ok(())
    }

    /// Takes all transitions of the participants that may be enabled, provided that each has one.
    fn interaction(&mut self, id: InteractionId) -> Result<(), Stop> {
        let protocol = self.instance.protocol;
        for participant in &self.instance.interactions[id].participants {
            let ty = self.instance.type_of(participant.component);
            let mut may_be_ready = false;
            for (transition, _) in protocol.transitions_on(ty, participant.port) {
                let body = self.steps.bodies[protocol.actions.len() + transition.index()];
                self.evaluator.bind(LocalId::new(0), Values::one(reference(participant.component)));
                if self.evaluator.outcomes(&body.guard)?.may_hold {
                    may_be_ready = true;
                    self.evaluator.execute(&body.block, &mut self.writes)?;
                }
            }

            if !may_be_ready {
                self.writes.clear();
                break;
            }
        }
        Ok(())
    }
}
