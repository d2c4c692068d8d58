//! Builds the symbol tables, the types and the variables of a protocol.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_rewriting_model::codes::errors;
use paramcheck_rewriting_model::component::TypeId;
use paramcheck_rewriting_model::lower::{Constants, link_marker, used_first};
use paramcheck_rewriting_model::syntax::ast::data::{
    self, Behavior, Block, Expression, StatementKind, TypeBody, Variables,
};
use paramcheck_rewriting_model::syntax::ast::{Component, ComponentItem, Item, Model};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::architecture::states;
use super::expression::Lowering;
use super::types::{check_elements, resolve, resolve_index, resolve_optional, resolve_record};
use super::{FAULT, Global, NamedCondition, Names, items};
use crate::codes;
use crate::model::notation::{DataType, Part};
use crate::model::{Domain, Initial, Link, MAX_COUNT, Protocol, Sort, States, Type, Variable, VariableId};
use crate::numbers::Numbers;

/// Returns the protocol with all its declarations, but without initial values, steps and properties.
pub(super) fn declare(
    model: &Model,
    system: System,
    constants: &Constants,
    report: &mut Vec<Diagnostic>,
) -> Protocol {
    let mut protocol = Protocol {
        architecture: Arc::new(system),
        symbols: IndexVec::new(),
        sorts: IndexVec::new(),
        variables: IndexVec::new(),
        states: IndexVec::new(),
        links: IndexVec::new(),
        overrides: Vec::new(),
        actions: IndexVec::new(),
        port_transitions: IndexVec::new(),
        initial: Vec::new(),
        properties: Vec::new(),
        fairness: Default::default(),
        responses: Vec::new(),
        termination: None,
        numbers: Numbers::default(),
        parameters: Default::default(),
        names: Names { constants: constants.clone(), ..Names::default() },
    };
    let mut declarer = Declarer { protocol: &mut protocol, report };
    for item in &model.items {
        declarer.globals(item);
    }
    declarer.links(model);
    declarer.types(model);
    if !declarer.report.iter().any(Diagnostic::is_error) {
        for name in items!(model, Parameters).flat_map(|parameters| &parameters.names) {
            let id = declarer.add(name, None, &[], DataType::Scalar(Type::range(0, MAX_COUNT)));
            declarer.protocol.parameters.variables.push(id);
        }
        items!(model, Variables).for_each(|variables| declarer.variables(variables, None));
        for (position, component) in items!(model, Component).enumerate() {
            declarer.component(TypeId::new(position), component);
        }
    }
    declarer.properties(model);
    protocol
}

struct Declarer<'a> {
    protocol: &'a mut Protocol,
    report: &'a mut Vec<Diagnostic>,
}

/// Returns the diagnostic for a second definition of `name`.
pub(super) fn defined_twice(what: &str, name: &Ident, first: Span) -> Diagnostic {
    let message = format!("{what} `{}` is defined twice", name.text);
    Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, name.span, "defined again here")
        .label(first, "first defined here")
        .help("rename one of them")
}

/// Returns the diagnostic for a `name` that hides the one declared at `first`.
pub(super) fn hidden(name: &Ident, first: Span) -> Diagnostic {
    Diagnostic::new(&codes::HIDDEN_NAME, format!("the name `{}` is already in use", name.text), name.span, "")
        .label(first, "declared here")
        .help(format!("rename one of them, for example to `{}'`", name.text))
}

impl Declarer<'_> {
    fn global(&mut self, name: &Ident, meaning: Global) {
        match self.protocol.names.globals.get(&name.text) {
            Some((_, first)) => self.report.push(hidden(name, *first)),
            None => drop(self.protocol.names.globals.insert(name.text.clone(), (meaning, name.span))),
        }
    }

    fn symbols<'a>(&mut self, names: impl IntoIterator<Item = &'a Ident>) {
        for name in names {
            if !matches!(self.protocol.names.globals.get(&name.text), Some((Global::Symbol(_), _))) {
                let symbol = self.protocol.symbols.push(name.text.clone());
                self.global(name, Global::Symbol(symbol));
            }
        }
    }

    /// Declares the constant or the definition that `item` is, and the enumeration values and states in it.
    fn globals(&mut self, item: &Item) {
        let mut written = WrittenTypes::default();
        match item {
            Item::Constant(constant) => {
                let value = self.protocol.names.constants.get(&constant.name.text);
                let value = value.unwrap_or_else(|| unreachable!("every constant has been evaluated"));
                self.global(&constant.name, Global::Constant(value));
            }
            Item::Definition(definition) => {
                self.global(&definition.name, Global::Definition(Box::new(definition.clone())));
                written.0.extend(definition.parameters.iter().map(|parameters| &parameters.domain));
                written.expression(&definition.body);
            }
            Item::Type(definition) => written.0.extend(constituents(&definition.body)),
            Item::Variables(variables) => written.variables(variables),
            Item::Action(action) => written.behavior(&action.behavior),
            Item::Initial(constraint) | Item::Final(constraint) => written.expression(&constraint.condition),
            Item::Safety(safety) => written.expression(&safety.body),
            Item::Component(component) => {
                self.symbols(states(component));
                for item in &component.items {
                    match item {
                        ComponentItem::Variables(variables) => written.variables(variables),
                        ComponentItem::Transition(transition) => written.behavior(&transition.behavior),
                        _ => {}
                    }
                }
            }
            _ => {}
        }
        for ty in written.0 {
            if let data::Type::Enumeration(values) = innermost(ty) {
                self.symbols(values);
            }
        }
    }

    fn links(&mut self, model: &Model) {
        let system = self.protocol.architecture.clone();
        let ports: FxHashMap<_, _> = system.ports.enumerate().map(|(id, name)| (name.as_str(), id)).collect();
        for link in items!(model, Link) {
            if let Some((Global::Definition(_), first)) = self.protocol.names.globals.get(&link.name.text) {
                self.report.push(hidden(&link.name, *first));
            }
            let ports = (0..link.parameters.len())
                .map(|position| ports[link_marker(&link.name.text, position).as_str()])
                .collect();
            let id = self.protocol.links.push(Link { name: link.name.text.clone(), ports });
            self.protocol.names.links.insert(link.name.text.clone(), id);
        }
    }

    fn types(&mut self, model: &Model) {
        let mut spans: FxHashMap<&str, Span> = FxHashMap::default();
        for (position, component) in items!(model, Component).enumerate() {
            spans.insert(&component.name.text, component.name.span);
            let ty = DataType::Scalar(Domain::Component(TypeId::new(position)).into());
            self.protocol.names.types.insert(component.name.text.clone(), ty);
        }
        let mut derived = Vec::new();
        for definition @ data::TypeDefinition { name, body, .. } in items!(model, Type) {
            if let Some(first) = spans.insert(&name.text, name.span) {
                self.report.push(defined_twice("type", name, first));
            } else if let TypeBody::Opaque | TypeBody::Ordered = body {
                let sort = self
                    .protocol
                    .sorts
                    .push(Sort { name: name.text.clone(), is_ordered: *body == TypeBody::Ordered });
                self.protocol
                    .names
                    .types
                    .insert(name.text.clone(), DataType::Scalar(Domain::Sort(sort).into()));
            } else {
                derived.push(definition);
            }
        }
        if let Err(error) = self.derived_types(&derived) {
            self.report.push(error);
        }
    }

    /// Declares aliases and records, each after the types that it uses.
    fn derived_types(&mut self, definitions: &[&data::TypeDefinition]) -> Lowering<()> {
        let positions: FxHashMap<&str, usize> =
            definitions.iter().map(|own| own.name.text.as_str()).zip(0..).collect();
        let position = |ty| match innermost(ty) {
            data::Type::Named(name) => positions.get(name.text.as_str()).copied(),
            _ => None,
        };
        let uses = |user: usize| constituents(&definitions[user].body).into_iter().filter_map(position);
        let mut recursive = None;
        let order =
            used_first(0..definitions.len(), uses, |cycle| recursive = recursive.or(cycle.into_iter().min()));
        if let Some(name) = recursive.map(|position| &definitions[position].name) {
            let message = format!("type `{}` is defined in terms of itself", name.text);
            let error = Diagnostic::new(&codes::RECURSIVE, message, name.span, "");
            return Err(error.help("use a range, an enumeration or another type"));
        }
        for data::TypeDefinition { name, body, .. } in order.into_iter().map(|position| definitions[position])
        {
            let ty = match body {
                TypeBody::Alias(alias) => resolve(self.protocol, alias)?,
                TypeBody::Record(fields) => resolve_record(self.protocol, fields, name.span)?,
                TypeBody::Opaque | TypeBody::Ordered => unreachable!("a sort is not derived"),
            };
            self.protocol.names.types.insert(name.text.clone(), ty);
        }
        Ok(())
    }

    fn component(&mut self, owner: TypeId, component: &Component) {
        let values: IndexVec<_, i64> =
            states(component).filter_map(|state| symbol(self.protocol, state).ok()).collect();
        let declared = states(component).next().map(|first| {
            let ty = Domain::Enumeration(values.iter().copied().sorted().collect()).into();
            let name = Ident { text: "state".to_owned(), span: first.span };
            States { variable: self.add(&name, Some(owner), &[], DataType::Scalar(ty)), values }
        });
        self.protocol.states.push(declared);
        for item in &component.items {
            if let ComponentItem::Variables(variables) = item {
                self.variables(variables, Some(owner));
            }
        }
    }

    fn variables(&mut self, variables: &Variables, owner: Option<TypeId>) {
        for declared in &variables.declared {
            let indices: Lowering<Vec<_>> =
                declared.indices.iter().map(|index| resolve_index(self.protocol, index)).collect();
            match (resolve_optional(self.protocol, &variables.domain, variables.is_optional), indices) {
                (Ok(ty), Ok(indices)) => _ = self.add(&declared.name, owner, &indices, ty),
                (Err(error), _) | (_, Err(error)) => self.report.push(error),
            }
        }
    }

    /// Declares one variable for each leaf of `declared`, and returns the first.
    fn add(
        &mut self,
        name: &Ident,
        owner: Option<TypeId>,
        indices: &[Type],
        declared: DataType,
    ) -> VariableId {
        if let Some(first) = owner.and_then(|owner| field(self.protocol, owner, &name.text)) {
            self.report.push(defined_twice("variable", name, self.protocol.variables[first].span));
        }
        let first = VariableId::new(self.protocol.variables.len());
        for (path, leaf) in declared.leaves() {
            let (ty, member) = match leaf {
                DataType::Scalar(ty) => (ty.clone(), None),
                DataType::Set(member) => (Type::BOOL, member.as_deref()),
                DataType::Record(_) => unreachable!("a leaf is not a record"),
            };
            let variable = Variable {
                name: format!("{}{path}", name.text),
                owner,
                indices: indices
                    .iter()
                    .chain(member.into_iter().flat_map(DataType::scalars))
                    .cloned()
                    .collect(),
                ty,
                initial: Initial::Any,
                span: name.span,
            };
            self.report.extend(check_elements(name, &variable.indices).err());
            let id = self.protocol.variables.push(variable);
            if !matches!(declared, DataType::Scalar(_)) {
                let part = Part {
                    name: name.text.clone(),
                    dimensions: indices.len(),
                    path,
                    member: member.cloned(),
                };
                self.protocol.names.notation.parts.insert(id, part);
            }
        }
        self.protocol.names.declared.insert(first, declared);
        match owner {
            Some(_) => self.protocol.names.fields.entry(name.text.clone()).or_default().push(first),
            None => self.global(name, Global::Variable(first)),
        }
        first
    }

    fn properties(&mut self, model: &Model) {
        let names = &mut self.protocol.names;
        for error in &self.protocol.architecture.errors {
            names.errors.insert(error.name.clone(), NamedCondition::Formula(error.formula.clone()));
        }
        let mut spans: FxHashMap<&str, Span> =
            items!(model, Liveness).map(|live| (&*live.name.text, live.name.span)).collect();
        for response in items!(model, Response) {
            if let Some(first) = spans.insert(&response.name.text, response.name.span) {
                self.report.push(defined_twice("property", &response.name, first));
            }
        }
        for item in &model.items {
            let (name, condition) = match item {
                Item::Safety(safety) => (&safety.name, NamedCondition::Expression(safety.clone())),
                Item::Error(error) => (&error.name, NamedCondition::Counts(error.body.clone())),
                _ => continue,
            };
            if let Some(first) = spans.insert(&name.text, name.span) {
                self.report.push(defined_twice("property", name, first));
            } else if names.errors.insert(name.text.clone(), condition).is_some()
                || [FAULT, "deadlock"].contains(&&*name.text)
            {
                let message = format!("there is already a property `{}`", name.text);
                self.report.push(
                    Diagnostic::new(&errors::RESERVED_NAME, message, name.span, "")
                        .help("choose another name"),
                );
            }
        }
    }
}

/// Looks up a variable of a component type.
pub(super) fn field(protocol: &Protocol, owner: TypeId, name: &str) -> Option<VariableId> {
    let named = protocol.names.fields.get(name)?;
    // Variables are declared type by type.
    named
        .binary_search_by_key(&Some(owner), |&id| protocol.variables[id].owner)
        .ok()
        .map(|position| named[position])
}

pub(super) fn symbol(protocol: &Protocol, name: &Ident) -> Result<i64, Diagnostic> {
    match protocol.names.globals.get(&name.text) {
        Some((Global::Symbol(symbol), _)) => Ok(symbol.index() as i64),
        Some((_, first)) => Err(hidden(name, *first)),
        None => Err(Diagnostic::new(
            &codes::UNKNOWN_NAME,
            format!("unknown value `{}`", name.text),
            name.span,
            "",
        )
        .help("declare it in an enumeration")),
    }
}

/// Returns the types that are written in the definition of a type.
fn constituents(body: &TypeBody) -> Vec<&data::Type> {
    match body {
        TypeBody::Opaque | TypeBody::Ordered => Vec::new(),
        TypeBody::Alias(alias) => vec![alias],
        TypeBody::Record(all) => all.iter().map(|fields| &fields.domain).collect(),
    }
}

/// Returns a written type without any `set of`.
fn innermost(ty: &data::Type) -> &data::Type {
    if let data::Type::Set(member) = ty { innermost(member) } else { ty }
}

/// A collector of the types that are written in an item.
#[derive(Default)]
struct WrittenTypes<'a>(Vec<&'a data::Type>);

impl<'a> WrittenTypes<'a> {
    fn variables(&mut self, variables: &'a Variables) {
        self.0.extend(variables.declared.iter().flat_map(|declared| &declared.indices));
        self.0.push(&variables.domain);
    }

    fn behavior(&mut self, behavior: &'a Behavior) {
        self.0.extend(behavior.parameters.iter().map(|parameters| &parameters.domain));
        behavior.guard.iter().for_each(|guard| self.expression(guard));
        behavior.block.iter().for_each(|block| self.block(block));
    }

    fn block(&mut self, block: &'a Block) {
        for statement in &block.statements {
            match &statement.kind {
                StatementKind::Assign(sides) | StatementKind::Update(_, sides) => self.expression(&sides[1]),
                StatementKind::Let(_, value) | StatementKind::Assert(value) => self.expression(value),
                StatementKind::If(branches, otherwise) => {
                    branches.iter().for_each(|(condition, _)| self.expression(condition));
                    branches
                        .iter()
                        .map(|(_, block)| block)
                        .chain(otherwise)
                        .for_each(|block| self.block(block));
                }
                StatementKind::For(binder, body) => {
                    self.0.push(&binder.domain);
                    self.block(body);
                }
            }
        }
    }

    fn expression(&mut self, expression: &'a Expression) {
        if let data::Kind::Quantified(_, binder, _) | data::Kind::Cardinality(binder, _) = &expression.kind {
            self.0.push(&binder.domain);
        }
        expression.operands().into_iter().for_each(|operand| self.expression(operand));
    }
}
