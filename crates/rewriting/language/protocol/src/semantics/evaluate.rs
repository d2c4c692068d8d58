//! Evaluates expressions and blocks in one state.
//!
//! Take the guard `owner != none & owner.tries < 3`. If `owner` is `none`, the first operand is false, so the second is not evaluated,
//! and the guard is false. With the operands exchanged, the read of `owner.tries` would end the evaluation with a runtime error.
//!
//! Executing a block does not change the state. It collects the writes, which the caller applies. Every expression of the block reads the
//! state before the step, because lowering has already replaced the reads of earlier assignments.

use std::ops::RangeInclusive;

use itertools::{Itertools, izip};
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::structure::Relation::Left;
use paramcheck_rewriting_rules::live::Places;
use paramcheck_rewriting_unfolding::marking::evaluate;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::value::Witness;
use smallvec::SmallVec;

use super::{Fault, Halt, Interpreter, UNSET};
use crate::instance::{SlotId, State, Storage, component};
use crate::model::value_sorts::NO_ELEMENT;
use crate::model::{
    ABSENT, Arithmetic, Domain, Expr, ExprKind, ExprOrigin, FLAG, Initial, Local, NONE, Place, Quantifier,
    Relation, Statement, Type,
};

/// The runtime error of a natural number below 0, which is encoded as `none`.
const NEGATIVE: &str = "the number is negative";

/// Some indices of an element.
pub(super) type Key = SmallVec<[i64; 4]>;

/// An assignment that a block has executed.
pub(super) struct Write {
    pub(super) slot: SlotId,
    /// The indices within the table, if the slot holds a handle.
    pub(super) key: Key,
    /// The value; `None` for `any`.
    pub(super) value: Option<i64>,
}

/// A state, and the values of the local names.
pub(super) struct Evaluator<'a> {
    pub(super) interpreter: &'a Interpreter<'a>,
    pub(super) state: &'a State,
    /// The value of each name, or [`UNSET`].
    pub(super) locals: SmallVec<[i64; 32]>,
    /// The first slot of a partial state that has been read although it is not set.
    pub(super) first_unset: Option<SlotId>,
}

impl<'a> Evaluator<'a> {
    pub(super) fn new(interpreter: &'a Interpreter<'a>, state: &'a State, arguments: &[i64]) -> Self {
        Evaluator { interpreter, state, locals: SmallVec::from_slice(arguments), first_unset: None }
    }

    pub(super) fn bind(&mut self, local: &Local, value: i64) {
        if self.locals.len() <= local.id.index() {
            self.locals.resize(local.id.index() + 1, UNSET);
        }
        self.locals[local.id.index()] = value;
    }

    #[inline(always)]
    pub(super) fn holds(&mut self, condition: &Expr) -> Result<bool, Halt> {
        Ok(self.value(condition)? != 0)
    }

    pub(super) fn conjunction(&mut self, operands: &[Expr]) -> Result<bool, Halt> {
        self.junction(operands, false)
    }

    /// Evaluates operands from left to right, until one has the `decisive` value. In a partial state, a later
    /// operand can decide the result although an earlier one is unknown.
    fn junction(&mut self, operands: &[Expr], decisive: bool) -> Result<bool, Halt> {
        let mut result = Ok(!decisive);
        for operand in operands {
            match self.holds(operand) {
                Ok(value) if value == decisive => return Ok(decisive),
                Ok(_) => {}
                Err(Halt::Unset) => result = Err(Halt::Unset),
                Err(Halt::Fault(_)) if result.is_err() => break,
                Err(halt) => return Err(halt),
            }
        }
        result
    }

    fn quantified(&mut self, quantifier: Quantifier, local: &Local, body: &Expr) -> Result<bool, Halt> {
        let decisive = quantifier == Quantifier::Exists;
        let mut result = Ok(!decisive);
        for value in self.range(local, body, (!decisive).into())? {
            self.bind(local, value);
            match self.holds(body) {
                Ok(value) if value == decisive => result = Ok(decisive),
                Err(Halt::Unset) if result != Ok(decisive) => result = Err(Halt::Unset),
                Ok(_) | Err(Halt::Unset) => {}
                Err(halt) => return Err(halt),
            }
        }
        result
    }

    fn sum(&mut self, local: &Local, body: &Expr) -> Result<i64, Halt> {
        if let Some(count) = self.distance_to_end(local, body)? {
            return Ok(count);
        }
        if let Some(size) = self.set_size(local, body)? {
            return Ok(size);
        }

        let mut sum: i64 = 0;
        for value in self.range(local, body, 0)? {
            self.bind(local, value);
            sum = sum.checked_add(self.value(body)?).ok_or_else(|| self.overflow())?;
        }
        Ok(sum)
    }

    /// Gives up on a number that does not fit 64 bits.
    fn overflow(&self) -> Stop {
        self.interpreter.instance.overflow.get_or_init(|| ());
        Stop::Work
    }

    /// Returns the number of rows in a table, if the sum of `body` over `local` counts all members of that set.
    fn set_size(&mut self, local: &Local, mut body: &Expr) -> Result<Option<i64>, Halt> {
        let instance = self.interpreter.instance;
        let mut names = SmallVec::<[&Local; 8]>::from_elem(local, 1);
        while let ExprKind::Sum(name, inner) = &body.kind
            && names.iter().all(|outer| outer.id != name.id)
        {
            names.push(name);
            body = inner;
        }

        let ExprKind::Read(place) = &body.kind else { return Ok(None) };
        let Storage::Tables { dimensions, absent: 0 } = instance.storage[place.variable] else {
            return Ok(None);
        };
        let (leading, fields) = place.indices.split_at(dimensions);
        let types = &instance.protocol.variables[place.variable].indices[dimensions..];
        let is_member =
            |(name, field, ty): (&&Local, &Expr, &Type)| field.is_local(name.id) && name.ty == *ty;
        if body.ty != Type::BOOL
            || names.len() != fields.len()
            || !izip!(&names, fields, types).all(is_member)
        {
            return Ok(None);
        }

        // The names must not select the set. If that fails, the general evaluation reports it.
        let mut operands = Key::new();
        for operand in place.owner.as_deref().into_iter().chain(leading) {
            if names.iter().any(|name| operand.uses(&[name.id])) {
                return Ok(None);
            }
            let Some(value) = self.closed(operand)? else { return Ok(None) };
            operands.push(value);
        }
        let (owner, leading) = operands.split_at(operands.len() - dimensions);
        let slot = instance.slot(place.variable, owner.first().copied().and_then(component), leading);
        Ok(slot.map(|slot| instance.table(self.state, slot).rows().len() as i64))
    }

    /// Returns the count of the numbers `local` that satisfy `order`, if these are all below or all above some number.
    fn distance_to_end(&mut self, local: &Local, order: &Expr) -> Result<Option<i64>, Halt> {
        let instance = self.interpreter.instance;
        let Some([low, high]) = self.ordered_numbers(order) else {
            return Ok(None);
        };
        if !instance.is_interned() {
            return Ok(None);
        }
        let (name, other) = if low.is_local(local.id) { (low, high) } else { (high, low) };
        if !name.is_local(local.id) || other.uses(&[local.id]) {
            return Ok(None);
        }

        let (first, last) = instance.numbers(&local.ty).into_inner();
        Ok(Some(match self.value(other)? {
            NONE => 0,
            limit if low.is_local(local.id) => limit - first,
            limit => last - limit,
        }))
    }

    /// Returns the operands of `left of`, if they are values of one value sort.
    pub(super) fn ordered_numbers<'e>(&self, condition: &'e Expr) -> Option<[&'e Expr; 2]> {
        let ExprKind::Related(Relation::Tree(Left), both) = &condition.kind else { return None };
        self.interpreter.instance.span(&both[0].ty)?;
        (both[0].ty.component() == both[1].ty.component()).then(|| [&both[0], &both[1]])
    }

    fn compare(&mut self, comparison: Comparison, [left, right]: &[Expr; 2]) -> Result<bool, Halt> {
        Ok(compare(comparison, self.value(left)?, self.value(right)?))
    }

    /// Decides a comparison of numbers in a partial state, if their bounds suffice. This prunes the search for initial
    /// states as soon as too many or too few components satisfy a counted condition.
    fn compare_partial(&mut self, comparison: Comparison, [left, right]: &[Expr; 2]) -> Result<bool, Halt> {
        if !matches!(left.ty.domain, Domain::Range { .. }) {
            return Err(Halt::Unset);
        }
        let both = self.bounds(left).and_then(|left| Ok((left, self.bounds(right)?)));
        // Whether a fault is reached can depend on the unset slots.
        let (left, right) =
            both.map_err(|halt| if let Halt::Fault(_) = halt { Halt::Unset } else { halt })?;
        let signs = left.start().cmp(right.end()) as i64..=left.end().cmp(right.start()) as i64;
        signs.map(|sign| compare(comparison, sign, 0)).all_equal_value().map_err(|_| Halt::Unset)
    }

    /// Returns bounds on the values of a number or a condition in all completions of a partial state.
    fn bounds(&mut self, expression: &Expr) -> Result<RangeInclusive<i64>, Halt> {
        match &expression.kind {
            ExprKind::Sum(local, body) => {
                let mut sum = 0..=0;
                for value in self.range(local, body, 0)? {
                    self.bind(local, value);
                    sum = interval(Arithmetic::Add, sum, self.bounds(body)?)?;
                }
                Ok(sum)
            }
            ExprKind::Arithmetic(operator, both) if !operator.divides() => {
                interval(*operator, self.bounds(&both[0])?, self.bounds(&both[1])?)
            }
            // Evaluating nested comparisons again would take exponential time.
            ExprKind::If(_) => Err(Halt::Unset),
            _ => match (self.value(expression), &expression.ty.domain) {
                (Err(Halt::Unset), Domain::Range { .. })
                    if expression.ty.is_unbounded_range()
                        || expression
                            .contains(&|part| self.interpreter.instance.protocol.has_own_fault(part)) =>
                {
                    Err(Halt::Unset)
                }
                (Err(Halt::Unset), Domain::Bool) => Ok(0..=1),
                (Err(Halt::Unset), Domain::Range { low, high }) => Ok(*low..=*high),
                (value, _) => value.map(|value| value..=value),
            },
        }
    }

    /// Evaluates an expression. Most are leaves, which are not worth a call.
    #[inline(always)]
    pub(super) fn value(&mut self, expression: &Expr) -> Result<i64, Halt> {
        self.interpreter.tick()?;
        match &expression.kind {
            ExprKind::Constant(value) => Ok(*value),
            ExprKind::Local(local) => match self.locals[local.index()] {
                UNSET => Err(Halt::Unbound),
                value => Ok(value),
            },
            ExprKind::Read(place) => self.read(place),
            _ => self.operation(expression),
        }
    }

    pub(super) fn read(&mut self, place: &Place) -> Result<i64, Halt> {
        let instance = self.interpreter.instance;
        if let Storage::Computed = instance.storage[place.variable] {
            return self.computed(place);
        }

        let (slot, value) = if place.indices.is_empty() {
            let slot =
                instance.slot(place.variable, self.owner(place)?, &[]).expect("the owner has the variable");
            (slot, self.state[slot])
        } else {
            let (slot, key) = self.address(place)?;
            (slot, instance.element(self.state, slot, &key))
        };
        if value == UNSET {
            self.first_unset.get_or_insert(slot);
            return Err(Halt::Unset);
        }
        Ok(value)
    }

    /// Evaluates the forms that [`Evaluator::value`] does not handle itself.
    fn operation(&mut self, expression: &Expr) -> Result<i64, Halt> {
        let interpreter = self.interpreter;
        let instance = self.interpreter.instance;
        Ok(match &expression.kind {
            ExprKind::Constant(_) | ExprKind::Local(_) | ExprKind::Read(_) => {
                unreachable!("the caller handles these forms")
            }
            ExprKind::Not(inner) => i64::from(!self.holds(inner)?),
            ExprKind::Present(flag) => self.require(flag, expression).map(|()| 1)?,
            ExprKind::And(operands) => i64::from(self.junction(operands, false)?),
            ExprKind::Or(operands) => i64::from(self.junction(operands, true)?),

            ExprKind::Arithmetic(operator, both) => {
                let left = self.value(&both[0])?;
                let right = self.value(&both[1])?;
                if operator.divides() && right <= 0 {
                    let problem = "the divisor is not positive".to_owned();
                    return Err(Halt::Fault(Fault { span: expression.span, problem }));
                }
                operator.apply(left, right).ok_or_else(|| self.overflow())?
            }
            ExprKind::Value(number) => self.value(number)? - instance.zero(&number.ty),
            ExprKind::Numbered(integer) => {
                instance.reference_to(&expression.ty, self.value(integer)?).unwrap_or(NONE)
            }
            ExprKind::Compare(comparison, both) => i64::from(match self.compare(*comparison, both) {
                Err(Halt::Unset) => self.compare_partial(*comparison, both)?,
                result => result?,
            }),
            ExprKind::Sum(local, body) => self.sum(local, body)?,
            ExprKind::Size(ty) => instance.size(*ty),

            ExprKind::If(parts) => {
                let branch = if self.holds(&parts[0])? { &parts[1] } else { &parts[2] };
                self.value(branch)?
            }
            ExprKind::Quantified(quantifier, local, body) => {
                i64::from(self.quantified(*quantifier, local, body)?)
            }

            ExprKind::Member(both) => {
                let members = instance.members_of(&both[0].ty, self.value(&both[0])?);
                i64::from(members.contains(&self.value(&both[1])?))
            }
            ExprKind::Related(..) if let Some([low, high]) = self.ordered_numbers(expression) => {
                let low = self.value(low)?;
                i64::from(low < self.value(high)? && low != NONE)
            }
            ExprKind::Related(relation, arguments) => {
                let references =
                    arguments.iter().map(|argument| self.value(argument)).collect::<Result<Vec<_>, _>>()?;
                let components: Option<Vec<_>> = arguments
                    .iter()
                    .zip(references)
                    .map(|(argument, value)| instance.referent(&argument.ty, value))
                    .collect();
                i64::from(components.is_some_and(|components| instance.holds(*relation, &components)))
            }

            ExprKind::Count(places) => self.counted(places).len() as i64,
            ExprKind::Formula(formula) => {
                let holds = evaluate(
                    &instance.protocol.architecture,
                    instance.net,
                    formula,
                    &instance.marking(self.state),
                );
                i64::from(holds.ok_or(Stop::Work)?)
            }
            ExprKind::Deadlock => i64::from(
                !interpreter.is_final(self.state) && interpreter.first_step(self.state, &|_| true)?.is_none(),
            ),
        })
    }

    /// Evaluates a read of a variable that is [arithmetic](crate::model::Protocol::is_arithmetic).
    fn computed(&mut self, place: &Place) -> Result<i64, Halt> {
        let instance = self.interpreter.instance;
        let variable = &instance.protocol.variables[place.variable];
        let (Initial::Neighbor(distance), Some(number)) = (&variable.initial, &place.owner) else {
            return Ok(instance.fixed_number(place.variable, None).expect("the variable is arithmetic"));
        };

        let number = self.value(number)?;
        if number == NONE {
            return Err(fault(place, if *distance > 0 { NO_ELEMENT } else { NEGATIVE }.to_owned()));
        }
        let neighbor = number + *distance as i64;
        Ok(if instance.numbers(&variable.ty).contains(&neighbor) { neighbor } else { NONE })
    }

    /// Fails unless the `flag` of an [`ExprKind::Present`] holds.
    fn require(&mut self, flag: &Expr, &Expr { span, origin, .. }: &Expr) -> Result<(), Halt> {
        if self.holds(flag)? {
            return Ok(());
        } else if origin == ExprOrigin::FieldOfVariant {
            return Err(Halt::Fault(Fault { span, problem: "the variant has no such field".to_owned() }));
        }

        let mut problem = ABSENT.to_owned();
        if let Some(Expr { kind: ExprKind::Read(place), .. }) = flag.conjuncts().first() {
            let (slot, key) = self.address(place)?;
            if self.interpreter.instance.element(self.state, slot, &key) == 0 {
                problem = format!(
                    "{} is none",
                    self.interpreter.instance.place_name(slot, &key).trim_end_matches(FLAG)
                );
            }
        }
        Err(Halt::Fault(Fault { span, problem }))
    }

    /// Returns the components that are in one of these states.
    fn counted(&self, places: &Places) -> Vec<ComponentId> {
        let instance = self.interpreter.instance;
        let marking = instance.marking(self.state);
        marking
            .indices()
            .filter(|&component| places.contains(&(instance.type_of(component), marking[component])))
            .collect()
    }

    /// Returns the component that has a place, or `None` if the place is shared.
    #[inline(always)]
    fn owner(&mut self, place: &Place) -> Result<Option<ComponentId>, Halt> {
        let Some(reference) = &place.owner else { return Ok(None) };
        match component(self.value(reference)?) {
            Some(owner) => Ok(Some(owner)),
            None => Err(fault(place, format!("{} is none", self.reference_name(reference)?))),
        }
    }

    #[cold]
    fn reference_name(&mut self, reference: &Expr) -> Result<String, Halt> {
        let ExprKind::Read(place) = &reference.kind else { return Ok("the reference".to_owned()) };
        let (slot, key) = self.address(place)?;
        Ok(self.interpreter.instance.place_name(slot, &key))
    }

    /// Returns the slot of a place, and its indices within the table of that slot.
    #[inline]
    pub(super) fn address(&mut self, place: &Place) -> Result<(SlotId, Key), Halt> {
        let instance = self.interpreter.instance;
        let owner = self.owner(place)?;

        let mut indices = Key::new();
        for (index, ty) in place.indices.iter().zip(&instance.protocol.variables[place.variable].indices) {
            let value = self.value(index)?;
            if !ty.contains(value) {
                if instance.protocol.natural(ty).is_some() {
                    return Err(fault(place, "an index or a member is negative".to_owned()));
                }
                let value = instance.value_name(&index.ty, value);
                let ty = instance.protocol.type_name(ty);
                let role = if indices.len() < instance.protocol.dimensions(place.variable) {
                    "index"
                } else {
                    "inserted value"
                };
                return Err(fault(place, format!("the {role} {value} is not in {ty}")));
            }
            indices.push(value);
        }

        let (leading, key) = indices.split_at(instance.slot_dimensions(place.variable));
        let slot = instance.slot(place.variable, owner, leading).expect("the indices are in their types");
        Ok((slot, Key::from_slice(key)))
    }

    /// Appends the assignments of `block` to `writes`, in the order of execution.
    pub(super) fn execute(&mut self, block: &[Statement], writes: &mut Vec<Write>) -> Result<(), Halt> {
        let instance = self.interpreter.instance;
        for statement in block {
            match statement {
                Statement::Assign { place, value: None } => {
                    let (slot, key) = self.address(place)?;
                    writes.push(Write { slot, key, value: None });
                }
                Statement::Assign { place, value: Some(expression) } => {
                    let (slot, key) = self.address(place)?;
                    let value = self.value(expression)?;
                    let ty = instance.slot_type(slot);
                    if !ty.contains(value) {
                        if instance.protocol.natural(ty).is_some() {
                            return Err(fault(place, "the assigned value is negative".to_owned()));
                        }

                        let value = instance.value_name(&expression.ty, value);
                        let ty = instance.protocol.type_name(ty);
                        return Err(fault(place, format!("the assigned value {value} is not in {ty}")));
                    }
                    writes.push(Write { slot, key, value: Some(value) });
                }

                Statement::Fail(span, problem) => {
                    return Err(Halt::Fault(Fault { span: *span, problem: (*problem).to_owned() }));
                }
                Statement::Let(local, expression) => {
                    let value = self.value(expression)?;
                    self.bind(local, value);
                }

                Statement::If(condition, then, otherwise) => {
                    let branch = if self.holds(condition)? { then } else { otherwise };
                    self.execute(branch, writes)?;
                }
                Statement::For(local, body) => {
                    for value in self.rounds(local, body, writes)? {
                        self.interpreter.tick()?;
                        self.bind(local, value);
                        self.execute(body, writes)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Binds `local` to the first value for which `body` has the value `truth`, and returns it.
    pub(super) fn choose(&mut self, local: &Local, body: &Expr, truth: bool) -> Result<Option<i64>, Halt> {
        for value in self.range(local, body, (!truth).into())? {
            self.bind(local, value);
            if self.holds(body)? == truth {
                return Ok(Some(value));
            }
        }
        Ok(None)
    }

    /// Appends the reasons why `condition` has the value `truth`.
    pub(super) fn witnesses(
        &mut self,
        condition: &Expr,
        truth: bool,
        found: &mut Vec<Witness>,
    ) -> Result<(), Halt> {
        let instance = self.interpreter.instance;
        let name = |component: ComponentId| Witness::agent(&instance.net.components()[component].name);

        match &condition.kind {
            ExprKind::Not(inner) => self.witnesses(inner, !truth, found)?,
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let needs_all = truth == matches!(condition.kind, ExprKind::And(_));
                for operand in operands {
                    if self.holds(operand)? == truth {
                        self.witnesses(operand, truth, found)?;
                        if !needs_all {
                            break;
                        }
                    }
                }
            }

            ExprKind::Quantified(quantifier, local, _) if truth == (*quantifier == Quantifier::Exists) => {
                // A record has one quantifier for each field.
                let count = local.whole.as_ref().map_or(1, |whole| whole.flat.ty.leaves().len());
                let mut names = Vec::new();
                let mut values = Vec::new();
                let mut rest = condition;
                while let ExprKind::Quantified(inner, name, body) = &rest.kind
                    && inner == quantifier
                    && names.len() < count
                {
                    let Some(value) = self.choose(name, body, truth)? else { return Ok(()) };
                    names.push(name.clone());
                    values.push(value);
                    rest = body;
                }
                found.extend(instance.bindings(&names, &values));
                self.witnesses(rest, truth, found)?;
            }

            ExprKind::Compare(..) | ExprKind::Arithmetic(..) => {
                for operand in condition.operands().into_iter().filter(|operand| operand.ty != Type::BOOL) {
                    self.witnesses(operand, truth, found)?;
                }
            }
            // A count of numbers usually encodes a comparison, so its members would be meaningless.
            ExprKind::Sum(local, body)
                if condition.is_count() && instance.protocol.natural(&local.ty).is_none() =>
            {
                let values = self.range(local, body, 0)?;
                if local.ty.component().is_some() {
                    for value in values {
                        self.bind(local, value);
                        if self.holds(body)? {
                            found.push(Witness::agent(instance.value_name(&local.ty, value)));
                        }
                    }
                }
            }

            ExprKind::Count(places) => found.extend(self.counted(places).into_iter().map(name)),
            ExprKind::Formula(ErrorFormula::Count(count)) => {
                let places = count.weights.iter().map(|&(component, state, _)| (component, state)).collect();
                found.extend(self.counted(&places).into_iter().map(name));
            }
            _ => {}
        }
        Ok(())
    }
}

pub(super) fn compare(comparison: Comparison, left: i64, right: i64) -> bool {
    match comparison {
        Comparison::Equal => left == right,
        Comparison::NotEqual => left != right,
        Comparison::Less => left < right,
        Comparison::AtMost => left <= right,
        Comparison::Greater => left > right,
        Comparison::AtLeast => left >= right,
    }
}

/// Applies `+`, `-` or `*` to two intervals. If that overflows, the result is unknown.
fn interval(
    operator: Arithmetic,
    left: RangeInclusive<i64>,
    right: RangeInclusive<i64>,
) -> Result<RangeInclusive<i64>, Halt> {
    let mut corners = Vec::new();
    for (left, right) in
        [*left.start(), *left.end()].into_iter().cartesian_product([*right.start(), *right.end()])
    {
        corners.push(operator.apply(left, right).ok_or(Halt::Unset)?);
    }
    corners.sort_unstable();
    Ok(corners[0]..=corners[3])
}

fn fault(place: &Place, problem: String) -> Halt {
    Halt::Fault(Fault { span: place.span, problem })
}
