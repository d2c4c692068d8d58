//! Evaluates conditions and takes steps in concrete states.

use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use smallvec::SmallVec;

use super::fields::{FieldId, Overflow};
use super::node::{Binder, Choice, Node, Pattern, SLOTS, Statement, compare, compute};
use super::types::{TypeRef, Value};
use super::{Model, State, Step, size_position};

/// The number of evaluated nodes in one unit of effort.
const NODES_PER_UNIT: usize = 3;

/// The number of choices after which the random search for the arguments of a step gives up.
const MAX_CHOICES: usize = 100;

/// The operands of a field.
pub(crate) type Operands = SmallVec<[Value; 8]>;

/// An evaluation in one state.
pub(crate) struct Evaluator<'s> {
    model: &'s Model<'s>,
    pub(crate) state: &'s State,
    /// The value of each name, by its slot.
    pub(crate) names: [Value; SLOTS],
    /// Whether there has been a runtime error. The values since then are arbitrary.
    pub(crate) has_fault: bool,
    nodes: usize,
}

impl Drop for Evaluator<'_> {
    fn drop(&mut self) {
        self.model.effort.count(1 + self.nodes / NODES_PER_UNIT);
    }
}

/// Returns a position below `count`, or 0.
pub(crate) fn below(random: &mut Random, count: usize) -> usize {
    random.below(count as u64) as usize
}

impl<'s> Evaluator<'s> {
    pub(crate) fn new(model: &'s Model<'s>, state: &'s State) -> Self {
        Evaluator { model, state, names: [0; SLOTS], has_fault: false, nodes: 0 }
    }

    /// Counts the work so far, which otherwise happens at the end.
    pub(crate) fn charge(&mut self) -> Result<(), Stop> {
        self.model.effort.spend(1 + std::mem::take(&mut self.nodes) / NODES_PER_UNIT)
    }

    /// Whether an `error` condition holds or has a runtime error. The names then have the values of its witnesses.
    pub(crate) fn finds(&mut self, error: &Binder) -> bool {
        self.has_fault = false;
        self.search(error, 0, &mut |_| true) || self.has_fault
    }

    #[inline]
    pub(crate) fn holds(&mut self, condition: &Node) -> bool {
        self.value(condition) != 0
    }

    #[inline(always)]
    pub(crate) fn value(&mut self, node: &Node) -> Value {
        match node {
            Node::Constant(value) => *value,
            Node::Name(slot) => self.names[usize::from(*slot)],
            _ => self.compound(node),
        }
    }

    fn compound(&mut self, node: &Node) -> Value {
        self.nodes += 1;
        match node {
            Node::Constant(_) | Node::Name(_) => unreachable!("it is a leaf"),
            Node::Size(ty) => self.state[size_position(*ty)].into(),
            Node::Fault => self.fault(),
            Node::Read(field, operands) => match self.operands(*field, operands) {
                Some(operands) => self.model.read(*field, &operands, self.state),
                None => self.fault(),
            },
            Node::Not(inner) => 1 - self.value(inner),
            Node::All(parts) => parts.iter().all(|part| self.holds(part)).into(),
            Node::Any(parts) => parts.iter().any(|part| self.holds(part)).into(),
            Node::Arithmetic(operator, sides) => {
                compute(self.value(&sides[0]), *operator, self.value(&sides[1]))
                    .unwrap_or_else(|| self.fault())
            }
            Node::Compare(comparison, sides) => {
                compare(self.value(&sides[0]), *comparison, self.value(&sides[1])).into()
            }
            Node::Member(ty, sides) => {
                let [mask, value] = [self.value(&sides[0]), self.value(&sides[1])];
                self.model.is_member(*ty, self.state, mask, value).into()
            }
            Node::If(parts) => {
                let branch = if self.holds(&parts[0]) { &parts[1] } else { &parts[2] };
                self.value(branch)
            }
            Node::Exists(binder) => self.search(binder, 0, &mut |_| true).into(),
            Node::Sum(binder, summand) => {
                let mut total: Value = 0;
                self.search(binder, 0, &mut |evaluator| {
                    total = total.saturating_add(evaluator.value(summand));
                    false
                });
                total
            }
            Node::Defined(defined) => self.value(&defined.condition),
        }
    }

    fn fault(&mut self) -> Value {
        self.has_fault = true;
        0
    }

    /// Evaluates the operands of a field, unless one is outside its type.
    #[inline(always)]
    fn operands(&mut self, field: FieldId, nodes: &[Node]) -> Option<Operands> {
        let model = self.model;
        let mut operands = Operands::new();
        for (node, ty) in nodes.iter().zip(&model.fields[field].operands) {
            operands.push(self.checked(node, *ty)?);
        }
        Some(operands)
    }

    #[inline(always)]
    fn checked(&mut self, node: &Node, ty: TypeRef) -> Option<Value> {
        let value = self.value(node);
        self.model.types[ty].contains(value).then_some(value)
    }

    /// Calls `each` for the bindings that satisfy the conjuncts from a `stage` on, until it returns `true`.
    fn search(&mut self, binder: &Binder, stage: usize, each: &mut dyn FnMut(&mut Self) -> bool) -> bool {
        let Some(current) = binder.stages.get(stage) else { return each(self) };
        let model = self.model;
        let mut go_on = |evaluator: &mut Self| {
            evaluator.nodes += 1;
            current.tests.iter().all(|test| evaluator.holds(&binder.conjuncts[*test]))
                && evaluator.search(binder, stage + 1, each)
        };

        match &current.choice {
            Choice::Nothing => go_on(self),
            Choice::Value(name) => model.values(name.ty, self.state).iter().any(|value| {
                self.names[usize::from(name.slot)] = value;
                go_on(self)
            }),
            Choice::Member { set, pattern, .. } => {
                model.members(*set, self.state).any(|member| self.matches(pattern, member) && go_on(self))
            }
        }
    }

    #[inline]
    fn matches(&mut self, pattern: &[Pattern], member: &[i8]) -> bool {
        for (part, value) in pattern.iter().zip(member) {
            let value = Value::from(*value);
            match *part {
                Pattern::Binds(name) => self.names[usize::from(name.slot)] = value,
                Pattern::SameAs(slot) if self.names[usize::from(slot)] == value => {}
                Pattern::Constant(constant) if constant == value => {}
                Pattern::SameAs(_) | Pattern::Constant(_) => return false,
            }
        }
        true
    }

    /// Takes a step with random arguments, and returns whether that is possible. `target` is then the next state.
    pub(crate) fn take(&mut self, step: &Step, target: &mut State, random: &mut Random) -> bool {
        self.has_fault = false;
        if !self.draw(&step.guard, 0, &mut { MAX_CHOICES }, random) {
            return false;
        }
        target.copy_from_slice(self.state);
        self.execute(&step.block, target, random).is_ok() && !self.has_fault
    }

    /// Like [`Evaluator::search`] for one binding, but each choice begins at a random position.
    fn draw(&mut self, guard: &Binder, stage: usize, choices: &mut usize, random: &mut Random) -> bool {
        let Some(current) = guard.stages.get(stage) else { return true };
        let model = self.model;
        let count = match &current.choice {
            Choice::Nothing => 1,
            Choice::Value(name) => model.stored_values(name.ty, self.state).len(),
            Choice::Member { set, .. } => model.members(*set, self.state).len(),
        };

        let first = below(random, count);
        for position in (first..count).chain(0..first).take(*choices) {
            *choices = choices.saturating_sub(1);
            self.nodes += 2;
            let is_match = match &current.choice {
                Choice::Nothing => true,
                Choice::Value(name) => {
                    self.names[usize::from(name.slot)] =
                        model.stored_values(name.ty, self.state).get(position);
                    true
                }
                Choice::Member { set, pattern, .. } => model
                    .members(*set, self.state)
                    .nth(position)
                    .is_some_and(|member| self.matches(pattern, member)),
            };
            if is_match
                && current.tests.iter().all(|test| self.holds(&guard.conjuncts[*test]))
                && self.draw(guard, stage + 1, choices, random)
            {
                return true;
            }
        }
        false
    }

    fn execute(
        &mut self,
        block: &[Statement],
        target: &mut State,
        random: &mut Random,
    ) -> Result<(), Overflow> {
        let model = self.model;
        for statement in block {
            self.nodes += 3;
            match statement {
                Statement::Assign { field, operands, value } => {
                    let ty = model.fields[*field].ty;
                    let value = match value {
                        Some(value) => self.checked(value, ty),
                        None => {
                            let values = model.stored_values(ty, self.state);
                            (values.len() > 0).then(|| values.get(below(random, values.len())))
                        }
                    };
                    match self.operands(*field, operands).zip(value) {
                        Some((operands, value)) => model.store(*field, &operands, value, target)?,
                        None => self.has_fault = true,
                    }
                }
                Statement::Let(slot, value) => self.names[usize::from(*slot)] = self.value(value),
                Statement::If(test, then, otherwise) => {
                    let branch = if self.holds(test) { then } else { otherwise };
                    self.execute(branch, target, random)?;
                }
                Statement::For(binder, body) => {
                    if self
                        .search(binder, 0, &mut |evaluator| evaluator.execute(body, target, random).is_err())
                    {
                        return Err(Overflow);
                    }
                }
                Statement::Fail => self.has_fault = true,
            }
        }
        Ok(())
    }
}
