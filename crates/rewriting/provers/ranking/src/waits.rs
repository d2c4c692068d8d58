//! The sampled states and steps during which some subjects wait, and the members of sets in these states.

use std::cell::{Cell, RefCell};

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_certificate::check::ranking::may_grow;
use paramcheck_rewriting_certificate::data::ranking::Measure;
use paramcheck_rewriting_protocol::instance::{SlotId, State};
use paramcheck_rewriting_protocol::model::{Initial, Local, Type};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::Division;
use paramcheck_rewriting_translation::monitor::{Condition, FairAction, Monitor};
use rustc_hash::FxHashMap;

use crate::samples::Samples;
use crate::tuning::samples::MAX_SUBJECTS;

/// The number of operations on samples that count as one check of the budget.
const OPERATIONS_PER_CHECK: u32 = 1_024;

/// Some tuples of components, as bits. The tuples beyond the last bit are ignored.
pub(crate) type Members = u128;

/// A state in which some subjects wait.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Point {
    pub(crate) instance: usize,
    pub(crate) state: usize,
    /// The position of the subjects among the tuples of their types.
    pub(crate) subjects: usize,
}

/// A step in the middle of a wait.
pub(crate) struct Move<'a> {
    /// Its position in [`Monitor::steps`].
    pub(crate) kind: usize,
    /// Its position among the steps of its source.
    number: usize,
    /// The arguments that are the user's components.
    pub(crate) components: &'a [i64],
    /// These and the arguments of unbounded types.
    references: &'a [i64],
    pub(crate) source: Point,
    pub(crate) target: Point,
}

/// A set, with the members that have been computed so far.
pub(crate) struct Table {
    condition: Condition,
    /// The number of its names that are subjects.
    waiters: usize,
    pub(crate) depends_on_subjects: bool,
    /// Whether it can be a ranking by growing.
    pub(crate) may_grow: bool,
    /// Whether each kind of steps may change it.
    pub(crate) is_affected: Vec<bool>,
    /// The possible members in each instance.
    tuples: Vec<Vec<Vec<i64>>>,
    /// The slots that it reads in each instance.
    slots: Vec<Vec<SlotId>>,
    members: RefCell<FxHashMap<Point, Members>>,
    /// The members by what they depend on. Most sets read few variables, on which many states agree.
    by_view: RefCell<FxHashMap<View, Members>>,
}

/// A part of a [`Point`], such as the one that a set depends on.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct View {
    instance: usize,
    subjects: usize,
    values: Vec<i64>,
}

/// The owners whose rank a step raises or lowers, as bits. Without an order, there is only one.
#[derive(Clone, Copy, Default)]
pub(crate) struct Effect {
    pub(crate) raised: Members,
    pub(crate) lowered: Members,
}

impl Table {
    /// Returns the types of the components of a member.
    pub(crate) fn types(&self) -> Vec<&Type> {
        self.condition.names[self.waiters..].iter().map(|name| &name.ty).collect()
    }

    /// Whether no tuple of an instance is ignored.
    pub(crate) fn is_complete(&self, instance: usize) -> bool {
        self.tuples[instance].len() < Members::BITS as usize
    }

    /// Returns the number of components that a [complete](Table::is_complete) order relates.
    pub(crate) fn owners(&self, instance: usize) -> usize {
        self.tuples[instance].len().isqrt()
    }

    /// Returns the tuple that the dividing arguments of a step begin with.
    pub(crate) fn tuple_of(&self, step: &Move<'_>, division: Division) -> Members {
        let arguments = if division == Division::Values { step.references } else { step.components };
        let mut tuples = self.tuples[step.source.instance].iter();
        tuples.position(|tuple| arguments.starts_with(tuple)).map_or(0, |position| 1 << position)
    }
}

/// Returns the part of `members` that belongs to an owner, if each has `width` tuples.
pub(crate) fn row(members: Members, owner: usize, width: usize) -> Members {
    members >> (owner * width) & Members::MAX.unbounded_shr(Members::BITS - width as u32)
}

fn tuples(interpreter: &Interpreter<'_>, names: &[Local]) -> Vec<Vec<i64>> {
    let values = names.iter().map(|name| interpreter.instance.values(&name.ty));
    values.multi_cartesian_product().take(Members::BITS as usize).collect()
}

/// The waits of all samples.
pub(crate) struct Waits<'a> {
    pub(crate) monitor: &'a Monitor,
    pub(crate) samples: &'a Samples<'a>,
    interpreters: Vec<Interpreter<'a>>,
    /// The choices of subjects in each instance.
    pub(crate) subjects: Vec<Vec<Vec<i64>>>,
    pub(crate) points: Vec<Point>,
    /// The steps, in a random order so that a wrong candidate lemma fails early.
    pub(crate) moves: Vec<Move<'a>>,
    /// The other sampled steps, for each choice of subjects.
    pub(crate) outside: Vec<Move<'a>>,
    /// The limit that has stopped an evaluation. All later ones are meaningless.
    stop: Cell<Option<Stop>>,
    budget: &'a Budget,
    /// The number of operations since the budget was checked.
    operations: Cell<u32>,
}

impl<'a> Waits<'a> {
    pub(crate) fn new(
        monitor: &'a Monitor,
        samples: &'a Samples<'a>,
        interpreters: Vec<Interpreter<'a>>,
        budget: &'a Budget,
    ) -> Self {
        let subjects =
            interpreters.iter().map(|interpreter| tuples(interpreter, monitor.subjects())).collect();
        let mut waits = Waits {
            monitor,
            samples,
            interpreters,
            subjects,
            points: Vec::new(),
            moves: Vec::new(),
            outside: Vec::new(),
            stop: Cell::new(None),
            budget,
            operations: Cell::new(0),
        };
        for (instance, (_, graph)) in samples.instances.iter().enumerate() {
            // An action that is enabled only for an ignored tuple would seem to block.
            let is_too_wide = |action: &FairAction| match action.division {
                Division::Components => {
                    tuples(&waits.interpreters[instance], &action.enabled.names).len()
                        == Members::BITS as usize
                }
                Division::Values => {
                    waits.sampled_choices(instance, &action.enabled.names).len() >= Members::BITS as usize
                }
            };
            if !waits.moves.is_empty() && monitor.actions.iter().any(is_too_wide) {
                continue;
            }

            let count = waits.subjects[instance].len();
            let wanted = if monitor.is_termination { 1 } else { MAX_SUBJECTS };
            for subjects in (0..count).step_by(count.div_ceil(wanted).max(1)) {
                let point = |state| Point { instance, state, subjects };
                let is_on = (0..graph.states.len()).map(|state| waits.is_on(point(state))).collect_vec();
                waits.points.extend(is_on.iter().positions(|is_on| *is_on).map(point));
                for step in graph.steps.iter().filter(|step| !monitor.dropped.contains(&step.kind)) {
                    let is_inside = is_on[step.source] && is_on[step.target];
                    let moves = if is_inside { &mut waits.moves } else { &mut waits.outside };
                    moves.push(Move {
                        kind: step.kind,
                        number: step.number,
                        components: &step.components,
                        references: &step.references,
                        source: point(step.source),
                        target: point(step.target),
                    });
                }
            }
        }
        let mut random = Random::new(0);
        for last in 1..waits.moves.len() {
            waits.moves.swap(last, random.below(last as u64 + 1) as usize);
        }
        waits
    }

    /// Returns the arguments with which the actions that `each` divides by such `names` fire in an instance.
    fn sampled_choices(&self, instance: usize, names: &[Local]) -> IndexSet<Vec<i64>> {
        let has_types = |action: &&FairAction| {
            action.division == Division::Values
                && action.enabled.names.iter().map(|name| &name.ty).eq(names.iter().map(|name| &name.ty))
        };
        let actions = self.monitor.actions.iter().filter(has_types);
        let kinds = actions.flat_map(|action| &action.members).map(|id| id.index()).collect_vec();

        let steps = self.samples.instances[instance].1.steps.iter();
        steps.filter(|step| kinds.contains(&step.kind)).map(|step| step.references.clone()).collect()
    }

    /// Returns the tuples of these `names` that the tables of an instance have. If a message has more values than fit,
    /// those that occur come first.
    fn table_tuples(&self, instance: usize, names: &[Local]) -> Vec<Vec<i64>> {
        let first = tuples(&self.interpreters[instance], names);
        if first.len() < Members::BITS as usize {
            return first;
        }

        let mut chosen = self.sampled_choices(instance, names);
        chosen.extend(first);
        chosen.into_iter().take(Members::BITS as usize).collect()
    }

    /// Fails if an evaluation has been stopped.
    pub(crate) fn check(&self) -> Result<(), Stop> {
        self.stop.get().map_or(Ok(()), Err)
    }

    /// Charges one operation to the budget.
    fn tick(&self) {
        self.operations.set((self.operations.get() + 1) % OPERATIONS_PER_CHECK);
        if self.operations.get() == 0 {
            self.stop.set(self.check().and_then(|()| self.budget.check()).err());
        }
    }

    fn holds(&self, condition: &Condition, arguments: &[i64], point: Point) -> bool {
        self.tick();
        let state: &State = &self.samples.instances[point.instance].1.states[point.state];
        let value = self
            .check()
            .and_then(|()| self.interpreters[point.instance].holds_for(&condition.body, arguments, state));
        self.stop.set(value.as_ref().err().copied());
        value == Ok(Ok(true))
    }

    fn is_on(&self, point: Point) -> bool {
        let subjects = &self.subjects[point.instance][point.subjects];
        self.holds(&self.monitor.has_begun, subjects, point)
            && self.holds(&self.monitor.goes_on, subjects, point)
    }

    /// Returns the part of a point that has the model's own variables.
    pub(crate) fn without_history(&self, point: Point) -> View {
        let slots = self.interpreters[point.instance].instance.slots.iter();
        let state = &self.samples.instances[point.instance].1.states[point.state];
        let written = slots.zip(state.iter()).filter(|(slot, _)| Some(slot.variable) != self.monitor.history);
        View {
            instance: point.instance,
            subjects: point.subjects,
            values: written.map(|(_, value)| *value).collect(),
        }
    }

    /// Returns an empty table for a set whose first `waiters` names are subjects.
    pub(crate) fn table(&self, condition: Condition, waiters: usize) -> Table {
        let variables = self.monitor.protocol.variables.indices();
        let reads_all = condition.is_only_for_properties();
        let read =
            variables.filter(|id| reads_all || condition.body.mentions(|other| other == *id)).collect_vec();
        let mut slots = Vec::new();
        for Interpreter { instance, .. } in &self.interpreters {
            slots.push(
                instance.slots.indices().filter(|id| read.contains(&instance.slots[*id].variable)).collect(),
            );
        }

        Table {
            slots,
            by_view: RefCell::default(),
            waiters,
            depends_on_subjects: condition.mentions_first(waiters),
            may_grow: may_grow(self.monitor, &condition),
            is_affected: self.monitor.steps.iter().map(|step| step.affects(&condition)).collect(),
            tuples: (0..self.interpreters.len())
                .map(|instance| self.table_tuples(instance, &condition.names[waiters..]))
                .collect(),
            members: RefCell::default(),
            condition,
        }
    }

    pub(crate) fn members(&self, table: &Table, point: Point) -> Members {
        self.tick();
        let key = if table.depends_on_subjects { point } else { Point { subjects: 0, ..point } };
        *table.members.borrow_mut().entry(key).or_insert_with(|| {
            let state = &self.samples.instances[point.instance].1.states[point.state];
            let values = table.slots[point.instance].iter().map(|slot| state[*slot]).collect();
            let view = View { instance: point.instance, subjects: key.subjects, values };
            *table.by_view.borrow_mut().entry(view).or_insert_with(|| self.evaluate(table, point))
        })
    }

    fn evaluate(&self, table: &Table, point: Point) -> Members {
        let mut arguments = self.subjects[point.instance][point.subjects].clone();
        let mut members = 0;
        for (position, tuple) in table.tuples[point.instance].iter().enumerate() {
            arguments.truncate(table.waiters);
            arguments.extend(tuple);
            members |= Members::from(self.holds(&table.condition, &arguments, point)) << position;
        }
        members
    }

    /// Whether the wait would begin at `point` if it had not begun before.
    pub(crate) fn begins(&self, point: Point) -> bool {
        let interpreter = &self.interpreters[point.instance];
        let mut state = self.samples.instances[point.instance].1.states[point.state].clone();
        for (id, slot) in interpreter.instance.slots.enumerate() {
            // The only wait of `eventually` begins with the run.
            if Some(slot.variable) == self.monitor.history && slot.initial == Initial::OneOf(vec![0]) {
                state[id] = 0;
            }
        }

        let subjects = &self.subjects[point.instance][point.subjects];
        let value =
            self.check().and_then(|()| interpreter.holds_for(&self.monitor.has_begun.body, subjects, &state));
        self.stop.set(value.as_ref().err().copied());
        value == Ok(Ok(true))
    }

    /// Lists the members of a set.
    pub(crate) fn tuples_in(&self, table: &Table, point: Point) -> Vec<Vec<i64>> {
        let members = self.members(table, point);
        let tuples = table.tuples[point.instance].iter().enumerate();
        tuples.filter(|(position, _)| members >> position & 1 == 1).map(|(_, tuple)| tuple.clone()).collect()
    }

    /// Returns a step as the reference semantics has computed it.
    pub(crate) fn replay(&self, step: &Move<'_>) -> Result<Step, Stop> {
        let interpreter = &self.interpreters[step.source.instance];
        let state = &self.samples.instances[step.source.instance].1.states[step.source.state];
        Ok(interpreter.steps(state, &interpreter.known(state))?.swap_remove(step.number))
    }

    /// Returns the effect of a step on a rank whose tuples are divided evenly among this many owners.
    pub(crate) fn effect(&self, table: &Table, measure: Measure, owners: usize, step: &Move<'_>) -> Effect {
        let mut effect = Effect::default();
        if !table.is_affected[step.kind] {
            return effect;
        }

        let before = self.members(table, step.source);
        let after = self.members(table, step.target);
        if before != after {
            for owner in 0..owners {
                let width = table.tuples[step.source.instance].len() / owners;
                let added = row(after & !before, owner, width).count_ones();
                let removed = row(before & !after, owner, width).count_ones();
                let (raises, lowers) = match measure {
                    Measure::Members => (added > 0, removed > 0),
                    Measure::Complement => (removed > 0, added > 0),
                    Measure::Size => (added > removed.min(1), removed > 0 && added == 0),
                };
                effect.raised |= Members::from(raises) << owner;
                effect.lowered |= Members::from(lowers) << owner;
            }
        }
        effect
    }

    /// Whether a step changes the membership of some tuple from the value `from`.
    pub(crate) fn changes(&self, table: &Table, from: bool, step: &Move<'_>) -> bool {
        let [inside, outside] = if from { [step.source, step.target] } else { [step.target, step.source] };
        table.is_affected[step.kind] && self.members(table, inside) & !self.members(table, outside) != 0
    }
}
