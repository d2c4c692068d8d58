//! The evaluation of expressions in one state.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::{
    self, Aggregate, Arithmetic, Binder, Definition, Expression, Kind, Operator, Quantifier,
};
use paramcheck_rewriting_syntax::ast::{Comparison, CountTerm};
use paramcheck_text::reading::Ident;

use crate::arrays::Row;
use crate::declarations::text;
use crate::sequential::Progress;
use crate::state::{SyntaxInterpreter, Variable};
use crate::value::{MARGIN, Type, Value, limited};
use crate::{Halt, Outcome, TOO_LARGE, undefined};

/// The maximum depth of an evaluation, through all definitions and properties that it uses.
const MAX_DEPTH: usize = 150;

/// A state, with the local names that are visible at one point of the text.
pub(crate) struct Scope<'a, 's> {
    pub(crate) interpreter: &'s SyntaxInterpreter<'a>,
    pub(crate) state: &'s [Value<'a>],
    /// The component that `self` denotes.
    owner: Option<usize>,
    /// The local names, the innermost last.
    pub(crate) bindings: Vec<Binding<'a>>,
    /// The number of values beyond its bound over which an infinite type ranges.
    pub(crate) margin: i64,
    /// The changes to `state` by the block that is running.
    pub(crate) progress: Rc<Progress<'a>>,
    depth: usize,
}

/// A local name.
pub(crate) struct Binding<'a> {
    pub(crate) name: &'a str,
    pub(crate) value: Outcome<Value<'a>>,
    pub(crate) role: Role<'a>,
}

/// The construct that introduces a local name.
pub(crate) enum Role<'a> {
    /// A parameter of a step, or a quantifier.
    Chosen,
    /// A parameter of a `def`, with its type. A runtime error in the argument of a definition occurs where the name is used.
    Argument(Type<'a>),
    Let,
    /// A `let` whose value is an array or a row.
    Snapshot(Row<'a>),
}

impl<'a, 's> Scope<'a, 's> {
    /// Creates a scope without local names. An empty `state` hides all variables, as for an initial value.
    pub(crate) fn new(
        interpreter: &'s SyntaxInterpreter<'a>,
        state: &'s [Value<'a>],
        owner: Option<usize>,
    ) -> Self {
        Scope {
            interpreter,
            state,
            owner,
            bindings: Vec::new(),
            margin: MARGIN,
            progress: Rc::default(),
            depth: 0,
        }
    }

    /// Returns the scope of a top-level declaration that is used here.
    pub(crate) fn global(&self) -> Self {
        Scope { owner: None, bindings: Vec::new(), progress: Rc::clone(&self.progress), ..*self }
    }

    pub(crate) fn bind(&mut self, name: &'a str, value: Value<'a>) {
        self.bindings.push(Binding { name, value: Ok(value), role: Role::Chosen });
    }

    pub(crate) fn local(&self, name: &str) -> Option<Outcome<Value<'a>>> {
        self.bindings.iter().rfind(|binding| binding.name == name).map(|binding| binding.value.clone())
    }

    /// Runs one level of a recursive evaluation, within the limits on work and depth.
    pub(crate) fn nested<T>(&mut self, evaluate: impl FnOnce(&mut Self) -> Outcome<T>) -> Outcome<T> {
        self.interpreter.tick()?;
        if self.depth == MAX_DEPTH {
            return Err(TOO_LARGE);
        }
        self.depth += 1;
        let outcome = evaluate(self);
        self.depth -= 1;
        outcome
    }

    pub(crate) fn holds(&mut self, condition: &'a Expression) -> Outcome<bool> {
        let value = self.value(condition)?;
        self.truth(value)
    }

    /// Reads a value as a condition. There, a name that a state shares with a property denotes the property.
    pub(crate) fn truth(&mut self, value: Value<'a>) -> Outcome<bool> {
        if let Value::Symbol(name) = value { self.condition_named(name) } else { value.truth() }
    }

    pub(crate) fn all_hold(&mut self, conditions: impl IntoIterator<Item = &'a Expression>) -> Outcome<bool> {
        Ok(!any(conditions, |condition| Ok(!self.holds(condition)?))?)
    }

    pub(crate) fn value(&mut self, expression: &'a Expression) -> Outcome<Value<'a>> {
        match self.nested(|scope| scope.evaluate(expression)) {
            Err(Halt::Fault) if self.may_be_compound(expression) => Err(deferred_fault()),
            outcome => outcome,
        }
    }

    /// Whether an expression that has a runtime error may be a set, or a record whose fields are evaluated separately.
    pub(crate) fn may_be_compound(&self, expression: &Expression) -> bool {
        match &expression.kind {
            Kind::Set(_) | Kind::Filter(..) | Kind::Record(_) | Kind::Variant(..) => true,
            Kind::Field(_, name) if self.interpreter.declarations.variants.contains(text(name)) => true,
            Kind::Let(_, parts) => self.may_be_compound(&parts[1]),
            Kind::Name(name) | Kind::Field(_, name) => self.interpreter.declarations.may_be_set(text(name)),
            Kind::Index(inner, _) | Kind::Parenthesized(inner) => self.may_be_compound(inner),
            Kind::If(operands) => operands[1..].iter().any(|branch| self.may_be_compound(branch)),
            Kind::Binary(Operator::Arithmetic(_), operands) => {
                operands.iter().any(|operand| self.may_be_compound(operand))
            }
            _ => false,
        }
    }

    pub(crate) fn values(&mut self, expressions: &'a [Expression]) -> Outcome<Vec<Value<'a>>> {
        expressions.iter().map(|expression| self.value(expression)).collect()
    }

    fn evaluate(&mut self, expression: &'a Expression) -> Outcome<Value<'a>> {
        let architecture = &self.interpreter.architecture;
        match &expression.kind {
            Kind::Number(number) => Ok(Value::Integer(*number)),
            Kind::Name(name) => self.named(text(name)),
            Kind::Field(base, name) => self.value(base).and_then(|base| self.field(base, text(name))),
            Kind::Index(base, indices) => self.indexed(base, indices),
            Kind::Parenthesized(inner) => self.value(inner),
            Kind::Call(name, arguments) => match self.interpreter.declarations.definitions.get(text(name)) {
                Some(definition) => self.call(definition, arguments),
                None if !self.interpreter.declarations.links.contains_key(text(name)) => {
                    let arguments = self.values(arguments)?;
                    if let ("min" | "max", [left, right]) = (text(name), &arguments[..]) {
                        self.interpreter.declarations.check_order(left, right)?;
                    }
                    function(text(name), arguments)
                }
                None => self.relation(arguments, |all| Ok(architecture.links.contains(&(text(name), all)))),
            },
            Kind::Closure(link, arguments) => {
                self.relation(arguments, |pair| Ok(architecture.reaches(text(link), pair[0], pair[1])))
            }

            Kind::Set(members) => {
                self.values(members).map(|members| Value::Set(members.into_iter().collect()))
            }
            Kind::Filter(binder, condition) => self.filter(binder, condition),
            Kind::Sequence(elements) => self.values(elements).map(Value::Sequence),
            Kind::Record(fields) => self.record(fields),
            Kind::Variant(name, fields) => Ok(self.record(fields)?.into_variant(text(name))),
            Kind::Is(value, name) => Ok(Value::Bool(
                matches!(self.value(value)?, Value::Variant(actual, _) if actual == text(name)),
            )),
            Kind::Let(name, parts) => {
                // A runtime error in the value occurs where the name is used.
                let value = self.value(&parts[0]);
                self.bindings.push(Binding { name: text(name), value, role: Role::Let });
                let body = self.value(&parts[1]);
                self.bindings.pop();
                body
            }
            Kind::In(operands) => {
                let members = self.value(&operands[1])?.elements()?;
                match self.value(&operands[0]) {
                    // `x in {}` does not evaluate `x`.
                    Err(Halt::Fault) if members.is_empty() => Err(deferred_fault()),
                    member => Ok(Value::Bool(members.contains(&member?))),
                }
            }
            Kind::Count(term) => self.count(term).map(Value::Integer),
            Kind::Size(set) => Ok(Value::Integer(self.value(set)?.elements()?.len() as i64)),
            Kind::Aggregate(Aggregate::Count, binder, body) => {
                self.tally(binder, body, true).map(Value::Integer)
            }
            Kind::Aggregate(Aggregate::Sum, binder, body) => self.sum(binder, body).map(Value::Integer),
            Kind::Quantified(Quantifier::Forall, binder, body) => {
                Ok(Value::Bool(self.tally(binder, body, false)? == 0))
            }
            Kind::Quantified(Quantifier::Exists, binder, body) => {
                Ok(Value::Bool(self.tally(binder, body, true)? > 0))
            }

            Kind::Formula(formula) => self.global().component_formula(formula).map(Value::Bool),
            Kind::Not(inner) => Ok(Value::Bool(!self.holds(inner)?)),
            Kind::And(operands) => self.all_hold(operands).map(Value::Bool),
            Kind::Or(operands) => any(operands, |operand| self.holds(operand)).map(Value::Bool),
            Kind::Negative(inner) => arithmetic(Arithmetic::Subtract, Value::Integer(0), self.value(inner)?),
            Kind::Binary(operator, operands) => self.binary(operator, operands),
            Kind::If(_) => {
                let (branches, otherwise) = expression.branches();
                for [condition, then] in branches {
                    if self.holds(condition)? {
                        return self.value(then);
                    }
                }
                self.value(otherwise)
            }
        }
    }

    fn binary(&mut self, operator: &'a Operator, operands: &'a [Expression; 2]) -> Outcome<Value<'a>> {
        let [left, right] = operands;
        let architecture = &self.interpreter.architecture;
        match operator {
            Operator::Implies => Ok(Value::Bool(!self.holds(left)? || self.holds(right)?)),
            Operator::Iff => Ok(Value::Bool(self.holds(left)? == self.holds(right)?)),
            Operator::Compare(Comparison::Equal) => self.are_equal(left, right).map(Value::Bool),
            Operator::Compare(Comparison::NotEqual) => Ok(Value::Bool(!self.are_equal(left, right)?)),
            Operator::Compare(comparison) => {
                let left = self.value(left)?;
                let right = self.value(right)?;
                self.interpreter.declarations.check_order(&left, &right)?;
                Ok(Value::Bool(compare(*comparison, &left, &right)))
            }
            Operator::Arithmetic(operator) => arithmetic(*operator, self.value(left)?, self.value(right)?),
            Operator::Related(relation) => {
                self.relation(operands, |pair| architecture.relates(pair[0], relation, pair[1]))
            }
        }
    }

    /// Tests a relation between components. It is false of `none`.
    fn relation(
        &mut self,
        arguments: &'a [Expression],
        test: impl Fn(Vec<usize>) -> Outcome<bool>,
    ) -> Outcome<Value<'a>> {
        let values = self.values(arguments)?;
        if values.contains(&Value::None) {
            return Ok(Value::Bool(false));
        }
        test(values.iter().map(Value::component).try_collect()?).map(Value::Bool)
    }

    fn filter(&mut self, binder: &'a Binder, condition: &'a Expression) -> Outcome<Value<'a>> {
        let mut members = BTreeSet::new();
        self.for_each(binder, &mut |scope| {
            if scope.holds(condition)? {
                members.insert(scope.named(text(&binder.names[0]))?);
            }
            Ok(())
        })?;
        Ok(Value::Set(members))
    }

    fn record(&mut self, fields: &'a [data::NamedValue]) -> Outcome<Value<'a>> {
        let mut record = BTreeMap::new();
        for field in fields {
            record.insert(text(&field.name), self.value(&field.value)?);
        }
        Ok(Value::Record(record))
    }

    /// Returns the variable of `self`, or else the shared variable, with this name.
    pub(crate) fn variable(&self, name: &'a str) -> Option<Variable<'a>> {
        let candidates = [self.owner, None].map(|owner| Variable { owner, name });
        candidates.into_iter().find(|variable| self.interpreter.has(*variable))
    }

    /// Evaluates a local name, a variable, a constant or a definition. Returns `None` for any other name.
    pub(crate) fn declared(&mut self, name: &'a str) -> Option<Outcome<Value<'a>>> {
        let declarations = self.interpreter.declarations;
        if let Some(value) = self.local(name) {
            Some(value)
        } else if let Some(variable) = self.variable(name)
            && !self.state.is_empty()
        {
            Some(self.read(variable))
        } else if let Some(constant) = declarations.constants.get(name) {
            Some(Ok(Value::Integer(*constant)))
        } else {
            declarations.definitions.get(name).map(|definition| self.call(definition, &[]))
        }
    }

    pub(crate) fn named(&mut self, name: &'a str) -> Outcome<Value<'a>> {
        if let Some(value) = self.declared(name) {
            return value;
        }
        match (name, self.owner) {
            _ if self.interpreter.declarations.symbols.contains(name) => Ok(Value::symbol(name)),
            _ if self.interpreter.declarations.variants.contains(name) => {
                Ok(Value::Variant(name, BTreeMap::new()))
            }
            ("none", _) if !self.interpreter.declarations.conditions.contains_key(name) => Ok(Value::None),
            ("self", Some(owner)) => Ok(Value::Component(owner)),
            _ if !self.interpreter.declarations.conditions.contains_key(name)
                && let Ok(ty) = self.interpreter.declarations.named_type(name) =>
            {
                Ok(Value::Set(self.values_of(&ty)?.into_iter().collect()))
            }
            _ => self.condition_named(name).map(Value::Bool),
        }
    }

    pub(crate) fn read(&self, variable: Variable<'a>) -> Outcome<Value<'a>> {
        self.current(&self.interpreter.place(variable, &[])?)
    }

    fn field(&self, base: Value<'a>, name: &'a str) -> Outcome<Value<'a>> {
        match base {
            Value::Record(mut fields) => fields.remove(name).ok_or_else(|| undefined("field", name)),
            Value::Variant(_, mut fields) => fields.remove(name).ok_or(Halt::Fault),
            Value::Set(mut members) => {
                members.retain(|member| matches!(member, Value::Variant(variant, _) if *variant == name));
                Ok(Value::Set(members))
            }
            reference => self.read(Variable { owner: Some(reference.component()?), name }),
        }
    }

    /// Returns the array that an expression names, if it names one with more than the `given` number of indices.
    pub(crate) fn array(
        &mut self,
        expression: &'a Expression,
        given: usize,
    ) -> Outcome<Option<Variable<'a>>> {
        let variable = match &expression.kind {
            Kind::Name(name) if self.local(text(name)).is_none() => self.variable(text(name)),
            Kind::Field(owner, name) if self.interpreter.declarations.may_be_array(text(name), given) => {
                match self.value(owner)? {
                    Value::Record(_) | Value::Variant(..) | Value::Set(_) => None,
                    owner => Some(Variable { owner: Some(owner.component()?), name: text(name) }),
                }
            }
            Kind::Parenthesized(inner) => return self.array(inner, given),
            _ => None,
        };
        Ok(variable.filter(|variable| {
            self.interpreter.arrays.get(variable).is_some_and(|types| types.len() > given)
        }))
    }

    /// Evaluates an element of an array or of a sequence.
    fn indexed(&mut self, base: &'a Expression, indices: &'a [Expression]) -> Outcome<Value<'a>> {
        if let Some(row) = self.snapshot(base) {
            let indices = self.values(indices)?;
            return self.read_in(&row, &indices);
        }
        if let Some(array) = self.array(base, 0)? {
            let place = self.interpreter.place(array, &self.values(indices)?)?;
            return self.current(&place);
        }
        let mut elements = self.value(base)?.elements()?;
        let position = self.value(&indices[0])?.position(elements.len())?;
        Ok(elements.swap_remove(position))
    }

    fn call(&mut self, definition: &'a Definition, arguments: &'a [Expression]) -> Outcome<Value<'a>> {
        let name = text(&definition.name);
        if self.interpreter.declarations.recorded.contains(name) {
            let element =
                self.interpreter.element(Variable { owner: None, name }, &self.values(arguments)?)?;
            return Ok(self.state[element].clone());
        }

        let mut callee = self.global();
        let parameters = self.interpreter.declarations.signature(&definition.parameters)?;
        for ((name, ty), argument) in parameters.into_iter().zip(arguments) {
            callee.bindings.push(Binding { name, value: self.value(argument), role: Role::Argument(ty) });
        }
        callee.value(&definition.body)
    }

    /// Evaluates `#a` or `#a.b`, which is the size of a set, a sequence, a state or a component type.
    pub(crate) fn count(&mut self, term: &'a CountTerm) -> Outcome<i64> {
        let first = term.component.as_ref().unwrap_or(&term.state);
        let members = match (self.declared(text(first)).transpose()?, &term.component) {
            (Some(collection @ (Value::Set(_) | Value::Sequence(_))), None) => collection.elements()?,
            (Some(Value::None), Some(_)) if self.interpreter.has_empty_type() => return Err(deferred_fault()),
            (
                Some(base @ (Value::Record(_) | Value::Set(_) | Value::Component(_) | Value::None)),
                Some(_),
            ) => self.field(base, text(&term.state))?.elements()?,
            (None, Some(_))
                if first.text == "self"
                    && let Some(owner) = self.owner =>
            {
                self.field(Value::Component(owner), text(&term.state))?.elements()?
            }
            _ => Vec::from_iter(self.components_in(term.component.as_ref(), &term.state)?),
        };
        Ok(members.len() as i64)
    }

    /// Returns the number of choices for the names of `binder` for which `body` has the value `wanted`.
    fn tally(&mut self, binder: &'a Binder, body: &'a Expression, wanted: bool) -> Outcome<i64> {
        let mut count = 0;
        self.for_each(binder, &mut |scope| {
            count += i64::from(scope.holds(body)? == wanted);
            Ok(())
        })?;
        Ok(count)
    }

    /// Returns the sum of `body` over all choices for the names of `binder`.
    fn sum(&mut self, binder: &'a Binder, body: &'a Expression) -> Outcome<i64> {
        let mut sum: i64 = 0;
        self.for_each(binder, &mut |scope| {
            sum = sum.checked_add(scope.value(body)?.integer()?).ok_or(TOO_LARGE)?;
            Ok(())
        })?;
        Ok(sum)
    }

    /// Calls `each` with every choice for the names of `binder`.
    pub(crate) fn for_each(
        &mut self,
        binder: &'a Binder,
        each: &mut dyn FnMut(&mut Self) -> Outcome<()>,
    ) -> Outcome<()> {
        let range = self.range(&binder.domain)?;
        self.choose(&binder.names, &range, binder.is_other, &mut |scope| match &binder.next {
            Some(next) => scope.for_each(next, each),
            None => each(scope),
        })
    }

    fn range(&mut self, domain: &'a data::Type) -> Outcome<Vec<Value<'a>>> {
        match domain {
            data::Type::Members(collection) => self.value(collection)?.elements(),
            data::Type::Below(comparison, bound) => {
                let end = self.value(bound)?.integer()? + i64::from(*comparison == Comparison::AtMost);
                limited((0..end).map(Value::Integer))
            }
            data::Type::Named(name)
                if let Some(collection @ (Value::Set(_) | Value::Sequence(_))) =
                    self.declared(text(name)).transpose()? =>
            {
                collection.elements()
            }
            data::Type::Named(_)
            | data::Type::Variant(..)
            | data::Type::Range(_)
            | data::Type::Enumeration(_)
            | data::Type::Set(_)
            | data::Type::Optional(_)
            | data::Type::Sequence(_) => self.values_of(&self.interpreter.declarations.ty(domain)?),
        }
    }

    fn values_of(&self, ty: &Type<'a>) -> Outcome<Vec<Value<'a>>> {
        let values = ty.values(self.interpreter.architecture.universe(self.margin), &[])?;
        Ok(values.into_iter().sorted().dedup().collect())
    }

    /// Calls `each` with every way to bind `names` to values of `range`.
    pub(crate) fn choose(
        &mut self,
        names: &'a [Ident],
        range: &[Value<'a>],
        is_other: bool,
        each: &mut dyn FnMut(&mut Self) -> Outcome<()>,
    ) -> Outcome<()> {
        let Some((name, rest)) = names.split_first() else { return each(self) };
        for value in range {
            if is_other && self.is_denoted(value)? {
                continue;
            }
            self.bind(text(name), value.clone());
            let outcome = self.nested(|scope| scope.choose(rest, range, is_other, each));
            self.bindings.pop();
            outcome?;
        }
        Ok(())
    }

    /// Whether `other` skips a component, a variant or a number.
    fn is_denoted(&self, value: &Value<'a>) -> Outcome<bool> {
        if matches!(value, Value::Variant(..) | Value::Integer(_)) {
            let may_equal = |declared: &Type<'a>| {
                let content = if let Type::Optional(content) = declared { content } else { declared };
                match value {
                    Value::Integer(_) => {
                        matches!(content, Type::Range(..) | Type::Natural(_) | Type::Integer(_))
                    }
                    _ => matches!(content, Type::Variants(_)),
                }
            };
            return any(&self.bindings, |binding| match &binding.role {
                Role::Let | Role::Snapshot(_) => Ok(false),
                Role::Argument(declared) if !may_equal(declared) => Ok(false),
                Role::Chosen | Role::Argument(_) => Ok(binding.value.clone()? == *value),
            });
        }

        let component = value.component()?;
        if self.owner == Some(component) {
            return Ok(true);
        }
        let ty = Type::Component(self.interpreter.architecture.components[component].ty.name);
        any(&self.bindings, |binding| match &binding.role {
            Role::Let | Role::Snapshot(_) => Ok(false),
            Role::Argument(declared)
                if *declared != ty && *declared != Type::Optional(Box::new(ty.clone())) =>
            {
                Ok(false)
            }
            Role::Chosen | Role::Argument(_) => Ok(binding.value.clone()? == Value::Component(component)),
        })
    }
}

/// Returns the outcome of a runtime error that occurs only if some member or field is needed. That depends on static
/// types, which the interpreter does not know.
pub(crate) fn deferred_fault() -> Halt {
    Halt::Undefined("runtime errors inside sets and records".to_owned())
}

/// Tests the items from left to right, until one passes.
pub(crate) fn any<T>(
    items: impl IntoIterator<Item = T>,
    mut test: impl FnMut(T) -> Outcome<bool>,
) -> Outcome<bool> {
    for item in items {
        if test(item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Applies a built-in function.
pub(crate) fn function<'a>(name: &str, arguments: Vec<Value<'a>>) -> Outcome<Value<'a>> {
    let result = match (name, &arguments[..]) {
        ("abs", [number]) => Some(Value::Integer(number.clone().integer()?.checked_abs().ok_or(TOO_LARGE)?)),
        ("min", _) => arguments.into_iter().min(),
        ("max", _) => arguments.into_iter().max(),
        ("head", [Value::Sequence(all)]) => all.first().cloned(),
        ("last", [Value::Sequence(all)]) => all.last().cloned(),
        ("tail", [Value::Sequence(all)]) => all.split_first().map(|(_, rest)| Value::Sequence(rest.to_vec())),
        ("append", [Value::Sequence(all), new]) => {
            Some(Value::Sequence(all.iter().chain([new]).cloned().collect()))
        }
        ("take", [Value::Sequence(all), Value::Integer(count)]) => usize::try_from(*count)
            .ok()
            .map(|count| Value::Sequence(all.iter().take(count).cloned().collect())),
        ("take", [_, Value::None]) => None,
        _ => return Err(undefined("function", name)),
    };
    result.ok_or(Halt::Fault)
}

pub(crate) fn arithmetic<'a>(operator: Arithmetic, left: Value<'a>, right: Value<'a>) -> Outcome<Value<'a>> {
    match (operator, left) {
        (Arithmetic::Add, Value::Set(left)) => Ok(Value::Set(&left | &right.members()?)),
        (Arithmetic::Subtract, Value::Set(left)) => Ok(Value::Set(&left - &right.members()?)),
        (Arithmetic::Multiply, Value::Set(left)) => Ok(Value::Set(&left & &right.members()?)),
        _ if operator.divides() && matches!(right, Value::Integer(..=0)) => Err(Halt::Fault),
        (_, left) => operator.apply(left.integer()?, right.integer()?).map(Value::Integer).ok_or(TOO_LARGE),
    }
}

pub(crate) fn compare<'a>(comparison: Comparison, left: &Value<'a>, right: &Value<'a>) -> bool {
    let (is_at_most, is_at_least) = match (left, right) {
        (Value::Set(left), Value::Set(right)) => (left.is_subset(right), left.is_superset(right)),
        (Value::Sequence(left), Value::Sequence(right)) => (right.starts_with(left), left.starts_with(right)),
        _ => (left <= right, left >= right),
    };
    match comparison {
        Comparison::Equal => left == right,
        Comparison::NotEqual => left != right,
        Comparison::AtMost => is_at_most,
        Comparison::AtLeast => is_at_least,
        Comparison::Less => is_at_most && left != right,
        Comparison::Greater => is_at_least && left != right,
    }
}
