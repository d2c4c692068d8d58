//! The items of a text by name, with the values of its constants and the meaning of its types.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_syntax::ast::data::{
    self, Action, Behavior, Block, Definition, Expression, Kind, Parameters, Part, Procedure, Safety, Shape,
    TypeBody, Variables,
};
use paramcheck_rewriting_syntax::ast::live::{LivenessDefinition, ResponseDefinition};
use paramcheck_rewriting_syntax::ast::property::PropertyDefinition;
use paramcheck_rewriting_syntax::ast::{
    Body, Component, ComponentItem, CountTerm, Forbid, Item, Link, Model, Rule, StateSet, SystemDeclaration,
};
use paramcheck_text::reading::Ident;

use crate::value::{MAX_CHOICES, NAT, Sort, Type, Value};
use crate::{Halt, Outcome, TOO_LARGE, undefined};

/// The declarations of a text. Lists are in source order.
#[derive(Default)]
pub(crate) struct Declarations<'a> {
    pub(crate) constants: BTreeMap<&'a str, i64>,
    types: BTreeMap<&'a str, &'a TypeBody>,
    /// The types that are followed by `?`.
    optional: Vec<&'a data::Type>,
    /// The states, and the values of enumerations.
    pub(crate) symbols: BTreeSet<&'a str>,
    /// The names of the variants of all types.
    pub(crate) variants: BTreeSet<&'a str>,
    pub(crate) procedures: BTreeMap<&'a str, &'a Procedure>,
    pub(crate) components: BTreeMap<&'a str, ComponentType<'a>>,
    /// The alternatives of each predicate.
    pub(crate) rules: BTreeMap<&'a str, Vec<(&'a Rule, &'a Body)>>,
    /// The start predicate, unless the model has a shape.
    pub(crate) start: Option<&'a str>,
    pub(crate) shape: Option<Shape>,
    pub(crate) links: BTreeMap<&'a str, &'a Link>,
    pub(crate) definitions: BTreeMap<&'a str, &'a Definition>,
    /// The definitions by `longer` whose values are part of the state.
    pub(crate) recorded: BTreeSet<&'a str>,
    pub(crate) shared: Vec<&'a Variables>,
    /// The symbolic parameters, each with its value if the user has fixed it.
    pub(crate) parameters: BTreeMap<&'a str, Option<i64>>,
    pub(crate) actions: Vec<&'a Action>,
    pub(crate) assumptions: Vec<&'a Expression>,
    pub(crate) initial: Vec<&'a Expression>,
    pub(crate) final_when: Vec<&'a Expression>,
    pub(crate) critical: Vec<&'a CountTerm>,
    pub(crate) conditions: BTreeMap<&'a str, Condition<'a>>,
    pub(crate) lives: BTreeMap<&'a str, &'a LivenessDefinition>,
    pub(crate) responses: BTreeMap<&'a str, &'a ResponseDefinition>,
    /// The LTL properties, which are given separately from the text.
    pub(crate) formulas: BTreeMap<&'a str, &'a PropertyDefinition>,
}

/// The declaration of a safety property.
#[derive(Clone, Copy)]
pub(crate) enum Condition<'a> {
    Safety(&'a Safety),
    Critical,
    /// A group of `forbid` patterns.
    Patterns,
}

/// A component type.
#[derive(Default)]
pub(crate) struct ComponentType<'a> {
    pub(crate) name: &'a str,
    pub(crate) states: Vec<&'a str>,
    pub(crate) initial: Vec<&'a StateSet>,
    pub(crate) finals: Vec<&'a StateSet>,
    pub(crate) final_when: Vec<&'a Expression>,
    pub(crate) variables: Vec<&'a Variables>,
    pub(crate) transitions: Vec<Transition<'a>>,
}

/// A transition, or a `guard` statement.
pub(crate) struct Transition<'a> {
    pub(crate) from: &'a StateSet,
    pub(crate) port: Option<&'a str>,
    /// The target state; `None` for a `guard` statement.
    pub(crate) to: Option<&'a str>,
    pub(crate) parameters: &'a [Parameters],
    pub(crate) guard: Option<&'a Expression>,
    pub(crate) block: Option<&'a Block>,
}

pub(crate) fn text(name: &Ident) -> &str {
    &name.text
}

/// Returns the name of the property that the patterns of a `forbid` belong to.
pub(crate) fn group(forbid: &Forbid) -> &str {
    forbid.name.as_ref().map_or("forbidden", text)
}

impl ComponentType<'_> {
    pub(crate) fn has_port(&self, port: &str) -> bool {
        self.transitions.iter().any(|transition| transition.port == Some(port))
    }
}

impl<'a> Declarations<'a> {
    /// Reads a model. `fixed` has the values that the user gives to constants and symbolic parameters.
    pub(crate) fn new(model: &'a Model, fixed: &BTreeMap<String, i64>) -> Self {
        let mut declarations = Declarations::default();
        for item in &model.items {
            declarations.add(item, fixed);
        }

        // The parser reads the shape `system Type;` as the choice of a start predicate.
        for item in &model.items {
            if let Item::System(SystemDeclaration { predicate: name, span }) = item
                && declarations.components.contains_key(text(name))
            {
                declarations.shape = Some(Shape::of_part(Part::single(name.clone(), *span), *span));
            }
        }

        // A constant may use later ones, so each round evaluates those whose operands are known.
        loop {
            let known = declarations.constants.len();
            for item in &model.items {
                if let Item::Constant(Definition { name, body, .. }) = item
                    && let Some(value) = fixed.get(&name.text).copied().or(declarations.constant(body).ok())
                {
                    declarations.constants.insert(text(name), value);
                }
            }
            if declarations.constants.len() == known {
                return declarations;
            }
        }
    }

    fn add(&mut self, item: &'a Item, fixed: &BTreeMap<String, i64>) {
        match item {
            Item::Component(component) => self.add_component(component),
            Item::Rule(rule) => {
                self.start.get_or_insert(text(&rule.head));
                for body in &rule.bodies {
                    self.rules.entry(text(&rule.head)).or_default().push((rule, body));
                    self.add_groups(&body.forbids);
                }
            }
            Item::Link(link) => {
                self.links.insert(text(&link.name), link);
                self.add_groups(&link.forbids);
            }
            Item::System(system) => self.start = Some(text(&system.predicate)),
            Item::Shape(shape) => self.shape = Some(shape.clone()),

            Item::Type(definition) => {
                self.types.insert(text(&definition.name), &definition.body);
                match &definition.body {
                    TypeBody::Opaque | TypeBody::Ordered | TypeBody::Natural | TypeBody::Integer => {}
                    TypeBody::Alias(ty) => self.add_symbols(ty),
                    TypeBody::Record(all) => all.iter().for_each(|fields| self.add_symbols(&fields.domain)),
                    TypeBody::Variants(all) => {
                        for variant in all {
                            self.variants.insert(text(&variant.name));
                            self.add_parameter_symbols(&variant.fields);
                        }
                    }
                }
            }
            Item::Definition(definition) => {
                self.definitions.insert(text(&definition.name), definition);
                self.add_parameter_symbols(&definition.parameters);
            }
            Item::Procedure(procedure) => {
                self.procedures.insert(text(&procedure.name), procedure);
                self.add_parameter_symbols(&procedure.parameters);
            }
            Item::Variables(variables) => {
                self.shared.push(variables);
                self.add_variable_symbols(variables);
            }
            Item::Parameters(parameters) => {
                for name in &parameters.names {
                    self.parameters.insert(text(name), fixed.get(&name.text).copied());
                }
            }
            Item::Action(action) => {
                self.actions.push(action);
                self.add_parameter_symbols(&action.behavior.parameters);
            }
            Item::Assumption(constraint) => self.assumptions.push(&constraint.condition),
            Item::Initial(constraint) => self.initial.push(&constraint.condition),
            Item::Final(constraint) => self.final_when.push(&constraint.condition),

            Item::Safety(safety) => {
                self.conditions.insert(text(&safety.name), Condition::Safety(safety));
            }
            Item::Critical(critical) => {
                self.critical.extend(&critical.states);
                self.conditions.insert("critical", Condition::Critical);
            }
            Item::Liveness(live) => {
                self.lives.insert(text(&live.name), live);
            }
            Item::Response(response) => {
                self.responses.insert(text(&response.name), response);
            }
            Item::Constant(_) | Item::Fairness(_) => {}
        }
    }

    fn add_component(&mut self, component: &'a Component) {
        let mut ty = ComponentType { name: text(&component.name), ..ComponentType::default() };
        for item in &component.items {
            match item {
                ComponentItem::States(states) => ty.states.extend(states.iter().map(text)),
                ComponentItem::Init(states) => ty.initial.push(states),
                ComponentItem::Final(states) => ty.finals.push(states),
                ComponentItem::FinalWhen(constraint) => ty.final_when.push(&constraint.condition),
                ComponentItem::Variables(variables) => {
                    self.add_variable_symbols(variables);
                    ty.variables.push(variables);
                }
                ComponentItem::Transition(transition) => {
                    let Behavior { parameters, guard, block } = &transition.behavior;
                    self.add_parameter_symbols(parameters);
                    ty.transitions.push(Transition {
                        from: &transition.from,
                        port: transition.port.as_ref().map(text),
                        to: Some(text(&transition.to)),
                        parameters,
                        guard: guard.as_ref(),
                        block: block.as_ref(),
                    });
                }
                ComponentItem::Guard(guard) => ty.transitions.push(Transition {
                    from: &guard.states,
                    port: Some(text(&guard.port)),
                    to: None,
                    parameters: &[],
                    guard: guard.condition.as_ref(),
                    block: None,
                }),
            }
        }

        self.symbols.extend(&ty.states);
        self.components.insert(ty.name, ty);
    }

    fn add_groups(&mut self, forbids: &'a [Forbid]) {
        self.conditions.extend(forbids.iter().map(|forbid| (group(forbid), Condition::Patterns)));
    }

    fn add_parameter_symbols(&mut self, all: &'a [Parameters]) {
        all.iter().for_each(|parameters| self.add_symbols(&parameters.domain));
    }

    fn add_variable_symbols(&mut self, variables: &'a Variables) {
        self.add_symbols(&variables.domain);
        variables.declared.iter().flat_map(|declared| &declared.indices).for_each(|ty| self.add_symbols(ty));
    }

    fn add_symbols(&mut self, ty: &'a data::Type) {
        match ty {
            data::Type::Enumeration(names) => self.symbols.extend(names.iter().map(text)),
            data::Type::Set(member) | data::Type::Sequence(member) => self.add_symbols(member),
            data::Type::Optional(content) => {
                self.optional.push(content);
                self.add_symbols(content);
            }
            data::Type::Named(_)
            | data::Type::Variant(..)
            | data::Type::Range(_)
            | data::Type::Members(_)
            | data::Type::Below(..) => {}
        }
    }

    /// Whether some component type has a state with this name.
    pub(crate) fn is_state(&self, name: &str) -> bool {
        self.components.values().any(|ty| ty.states.contains(&name))
    }

    /// Checks that two values can be compared by order. `none` is the least ordered value, but it is not a number.
    pub(crate) fn check_order(&self, left: &Value<'a>, right: &Value<'a>) -> Outcome<()> {
        match (left, right) {
            (Value::None, Value::Integer(_)) | (Value::Integer(_), Value::None) => return Err(Halt::Fault),
            (Value::None, Value::None) => {}
            _ => return Ok(()),
        }

        // The result depends on static types, which the interpreter does not know.
        if !self.types.values().any(|body| **body == TypeBody::Ordered) {
            return Err(Halt::Fault);
        }
        for content in &self.optional {
            if !matches!(
                self.ty(content)?,
                Type::Component(_) | Type::Data(_) | Type::Record(_) | Type::Variants(_)
            ) {
                return Err(Halt::Undefined("the order of `none` and `none`".to_owned()));
            }
        }
        Ok(())
    }

    /// Whether some variable or field of an optional record with this name holds a set, possibly in a field.
    pub(crate) fn may_be_set(&self, name: &str) -> bool {
        if self.optional.iter().any(|content| self.ty(content).is_ok_and(|ty| ty.has_set_in(name))) {
            return true;
        }

        let fields = self.components.values().flat_map(|ty| &ty.variables);
        self.shared.iter().chain(fields).any(|variables| {
            variables.declared.iter().any(|declared| declared.name.text == name)
                && self.ty(&variables.domain).is_ok_and(|ty| ty.has_set())
        })
    }

    /// Whether some component type has an array with this name, and with more than the `given` number of indices.
    pub(crate) fn may_be_array(&self, name: &str, given: usize) -> bool {
        let mut all =
            self.components.values().flat_map(|ty| &ty.variables).flat_map(|variables| &variables.declared);
        all.any(|declared| declared.name.text == name && declared.indices.len() > given)
    }

    /// Returns the sum of the absolute constants in all guards and definitions, or more than can be enumerated.
    pub(crate) fn guard_constants(&self) -> i64 {
        let transitions = self.components.values().flat_map(|ty| &ty.transitions);
        let mut open: Vec<_> = transitions.filter_map(|transition| transition.guard).collect();
        open.extend(self.actions.iter().flat_map(|action| &action.behavior.guard));
        open.extend(self.definitions.values().map(|definition| &definition.body));

        let mut sum = 0;
        while let Some(expression) = open.pop() {
            match self.constant(expression) {
                Ok(value) => sum += value.saturating_abs().min(MAX_CHOICES as i64),
                Err(_) => open.extend(expression.operands()),
            }
        }
        sum
    }

    fn constant(&self, expression: &Expression) -> Outcome<i64> {
        match &expression.kind {
            Kind::Number(number) => Ok(*number),
            Kind::Name(name) => {
                self.constants.get(text(name)).copied().ok_or_else(|| undefined("constant", text(name)))
            }
            Kind::Parenthesized(inner) => self.constant(inner),
            Kind::Negative(inner) => self.constant(inner)?.checked_neg().ok_or(TOO_LARGE),
            Kind::Binary(data::Operator::Arithmetic(operator), operands) => {
                operator.apply(self.constant(&operands[0])?, self.constant(&operands[1])?).ok_or(TOO_LARGE)
            }
            _ => Err(Halt::Undefined("a constant that is not arithmetic".to_owned())),
        }
    }

    /// Returns the meaning of a type.
    pub(crate) fn ty(&self, written: &'a data::Type) -> Outcome<Type<'a>> {
        match written {
            data::Type::Named(name) => self.named_type(text(name)),
            data::Type::Variant(name, variant) => {
                let record = self.named_type(text(name))?.variant(text(variant)).cloned();
                Ok(Type::Variants(vec![(
                    text(variant),
                    record.ok_or_else(|| undefined("variant", text(variant)))?,
                )]))
            }
            data::Type::Range(bounds) => {
                Ok(Type::Range(self.constant(&bounds[0])?, self.constant(&bounds[1])?))
            }
            data::Type::Enumeration(names) => Ok(Type::Enumeration(names.iter().map(text).collect())),
            data::Type::Sequence(element) => Ok(Type::Sequence(Box::new(self.ty(element)?))),
            data::Type::Optional(content) => {
                Ok(Type::Optional(Box::new(self.ty(content)?.content().clone())))
            }
            data::Type::Set(member) => Ok(Type::Set(Box::new(self.ty(member)?))),
            data::Type::Members(_) | data::Type::Below(..) => unreachable!("only a binder ranges over a set"),
        }
    }

    pub(crate) fn named_type(&self, name: &'a str) -> Outcome<Type<'a>> {
        match self.types.get(name) {
            Some(TypeBody::Opaque) => Ok(Type::Data(Sort { name, is_ordered: false })),
            Some(TypeBody::Ordered) => Ok(Type::Data(Sort { name, is_ordered: true })),
            Some(TypeBody::Natural) => Ok(Type::Natural(name)),
            Some(TypeBody::Integer) => Ok(Type::Integer(name)),
            Some(TypeBody::Alias(ty)) => self.ty(ty),
            Some(TypeBody::Record(fields)) => Ok(Type::Record(self.signature(fields)?)),
            Some(TypeBody::Variants(written)) => {
                let mut all = Vec::new();
                for variant in written {
                    all.push((text(&variant.name), Type::Record(self.signature(&variant.fields)?)));
                }
                Ok(Type::Variants(all))
            }
            None if self.components.contains_key(name) => Ok(Type::Component(name)),
            None if name == "bool" => Ok(Type::Bool),
            None if name == NAT => Ok(Type::Natural(NAT)),
            None if name == "int" => Ok(Type::Integer(name)),
            None => Err(undefined("type", name)),
        }
    }

    /// Returns the name and the type of each parameter or field.
    pub(crate) fn signature(&self, written: &'a [Parameters]) -> Outcome<Vec<(&'a str, Type<'a>)>> {
        let mut parameters = Vec::new();
        for group in written {
            let ty = self.ty(&group.domain)?;
            parameters.extend(group.names.iter().map(|name| (text(name), ty.clone())));
        }
        Ok(parameters)
    }
}
