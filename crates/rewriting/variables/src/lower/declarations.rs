//! Builds the symbol tables, the types and the variables of a protocol.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_rewriting_model::codes::errors;
use paramcheck_rewriting_model::component::TypeId;
use paramcheck_rewriting_model::lower::{Constants, link_marker};
use paramcheck_rewriting_model::syntax::ast::data::{
    self, Behavior, Block, Expression, StatementKind, TypeBody, Variables,
};
use paramcheck_rewriting_model::syntax::ast::{Component, ComponentItem, Item, Model};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::architecture::states;
use super::{FAULT, Global, NamedCondition, Names, did_you_mean, items};
use crate::codes;
use crate::model::{Domain, Initial, Link, Protocol, Sort, States, Type, Variable, VariableId};

/// The maximum number of values that one variable stores, counting each index of a component type as one value.
const MAX_ELEMENTS: u64 = 1 << 16;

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
        names: Names { constants: constants.clone(), ..Names::default() },
    };
    let mut declarer = Declarer { protocol: &mut protocol, report };
    for item in &model.items {
        declarer.globals(item);
    }
    declarer.links(model);
    declarer.types(model);
    if !declarer.report.iter().any(Diagnostic::is_error) {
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
            Item::Type(data::TypeDefinition { body: TypeBody::Alias(alias), .. }) => written.0.push(alias),
            Item::Variables(variables) => written.variables(variables),
            Item::Action(action) => written.behavior(&action.behavior),
            Item::Initial(initial) => written.expression(&initial.condition),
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
            if let data::Type::Enumeration(values) = ty {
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
            self.protocol
                .names
                .types
                .insert(component.name.text.clone(), Domain::Component(TypeId::new(position)).into());
        }
        let mut aliases = FxHashMap::default();
        for data::TypeDefinition { name, body, .. } in items!(model, Type) {
            if let Some(first) = spans.insert(&name.text, name.span) {
                self.report.push(defined_twice("type", name, first));
            } else if let TypeBody::Alias(alias) = body {
                aliases.insert(name.text.as_str(), alias);
            } else {
                let sort = self
                    .protocol
                    .sorts
                    .push(Sort { name: name.text.clone(), is_ordered: *body == TypeBody::Ordered });
                self.protocol.names.types.insert(name.text.clone(), Domain::Sort(sort).into());
            }
        }
        for definition in items!(model, Type) {
            // Follow the chain of aliases to a type that is known or written out.
            let mut name = definition.name.text.as_str();
            let mut chain = FxHashSet::default();
            let resolved = loop {
                let Some(&alias) = aliases.get(name) else { break None };
                if !chain.insert(name) {
                    let message = format!("type `{}` is defined in terms of itself", definition.name.text);
                    let error = Diagnostic::new(&codes::RECURSIVE, message, definition.name.span, "");
                    break Some(Err(error.help("use a range, an enumeration or another type")));
                }
                match alias {
                    data::Type::Named(next) if aliases.contains_key(next.text.as_str()) => name = &next.text,
                    _ => break Some(resolve(self.protocol, alias)),
                }
            };
            match resolved {
                Some(Ok(ty)) => self
                    .protocol
                    .names
                    .types
                    .extend(chain.iter().map(|name| ((*name).to_owned(), ty.clone()))),
                Some(Err(error)) => return self.report.push(error),
                None => {}
            }
            for name in chain {
                aliases.remove(name);
            }
        }
    }

    fn component(&mut self, owner: TypeId, component: &Component) {
        let values: IndexVec<_, i64> =
            states(component).filter_map(|state| symbol(self.protocol, state).ok()).collect();
        let declared = states(component).next().map(|first| {
            let ty = Domain::Enumeration(values.iter().copied().sorted().collect()).into();
            let name = Ident { text: "state".to_owned(), span: first.span };
            States { variable: self.add(&name, Some(owner), Vec::new(), ty), values }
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
            match variable_type(self.protocol, variables)
                .and_then(|ty| Ok((index_types(self.protocol, declared)?, ty)))
            {
                Ok((indices, ty)) => drop(self.add(&declared.name, owner, indices, ty)),
                Err(error) => self.report.push(error),
            }
        }
    }

    fn add(&mut self, name: &Ident, owner: Option<TypeId>, indices: Vec<Type>, ty: Type) -> VariableId {
        if let Some(first) = owner.and_then(|owner| field(self.protocol, owner, &name.text)) {
            self.report.push(defined_twice("variable", name, self.protocol.variables[first].span));
        }
        let variable =
            Variable { name: name.text.clone(), owner, indices, ty, initial: Initial::Any, span: name.span };
        let id = self.protocol.variables.push(variable);
        match owner {
            Some(_) => self.protocol.names.fields.entry(name.text.clone()).or_default().push(id),
            None => self.global(name, Global::Variable(id)),
        }
        id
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

fn symbol(protocol: &Protocol, name: &Ident) -> Result<i64, Diagnostic> {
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

/// Resolves a written type.
pub(super) fn resolve(protocol: &Protocol, written: &data::Type) -> Result<Type, Diagnostic> {
    let Names { types, constants, .. } = &protocol.names;
    match written {
        data::Type::Named(name) => match types.get(&name.text) {
            Some(ty) => Ok(ty.clone()),
            None if name.text == "bool" => Ok(Type::BOOL),
            None => {
                let help = match name.text.to_lowercase().as_str() {
                    "int" | "integer" | "nat" | "byte" => {
                        Some("numbers are bounded: use a range such as `0..3`".to_owned())
                    }
                    _ => did_you_mean(&name.text, types.keys().map(String::as_str).chain(["bool"])),
                };
                let help = help.unwrap_or_else(|| format!("declare it, as in `type {} = 0..3;`", name.text));
                Err(Diagnostic::new(
                    &codes::UNKNOWN_NAME,
                    format!("unknown type `{}`", name.text),
                    name.span,
                    "",
                )
                .help(help))
            }
        },
        data::Type::Range(bounds) => match (constants.value(&bounds[0])?, constants.value(&bounds[1])?) {
            (low, high) if low <= high => Ok(Type::range(low, high)),
            (low, high) => Err(Diagnostic::new(
                &codes::NEVER_IN_RANGE,
                format!("the range {low}..{high} is empty"),
                written.span(),
                "",
            )
            .help("write the smaller bound first; both bounds are included")),
        },
        data::Type::Enumeration(names) => {
            let values: Vec<i64> = names.iter().map(|name| symbol(protocol, name)).try_collect()?;
            Ok(Domain::Enumeration(values.into_iter().sorted().dedup().collect()).into())
        }
    }
}

/// Resolves the type of `what`, which must be finite or a component type.
pub(super) fn resolve_finite(
    protocol: &Protocol,
    written: &data::Type,
    what: &str,
) -> Result<Type, Diagnostic> {
    let ty = resolve(protocol, written)?;
    if ty.sort().is_none() {
        return Ok(ty);
    }
    let message = format!("{what} cannot range over the infinite type `{}`", protocol.type_name(&ty));
    let help = "use a component type instead, and read the values from its variables";
    Err(Diagnostic::new(&codes::INFINITE_TYPE, message, written.span(), "").help(help))
}

fn variable_type(protocol: &Protocol, variables: &Variables) -> Result<Type, Diagnostic> {
    let ty = resolve(protocol, &variables.domain)?;
    if variables.is_optional && ty.sort().is_none() && ty.component().is_none() {
        let message = format!("the type `{}` cannot be optional", protocol.type_name(&ty));
        let help =
            "`?` applies to references and to opaque and ordered types; add a value to this type instead";
        return Err(
            Diagnostic::new(&codes::NO_SUCH_OPERATION, message, variables.domain.span(), "").help(help)
        );
    }
    Ok(Type { is_optional: variables.is_optional, ..ty })
}

fn index_types(protocol: &Protocol, declared: &data::Declared) -> Result<Vec<Type>, Diagnostic> {
    let indices: Vec<Type> =
        declared.indices.iter().map(|index| resolve_finite(protocol, index, "an index")).try_collect()?;
    let count = |ty: &Type| match &ty.domain {
        Domain::Range { low, high } => high.abs_diff(*low) + 1,
        Domain::Enumeration(values) => values.len() as u64,
        Domain::Bool => 2,
        _ => 1,
    };
    if indices.len() > 16 || indices.iter().map(count).fold(1, u64::saturating_mul) > MAX_ELEMENTS {
        let message = format!("the array `{}` is too large", declared.name.text);
        let help = format!("an array can have at most 16 dimensions and {MAX_ELEMENTS} elements");
        return Err(Diagnostic::new(&errors::TOO_LARGE, message, declared.name.span, "").help(help));
    }
    Ok(indices)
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
                StatementKind::Assign(sides) => self.expression(&sides[1]),
                StatementKind::Let(_, value) => self.expression(value),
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
        if let data::Kind::Quantified(_, binder, _) = &expression.kind {
            self.0.push(&binder.domain);
        }
        expression.operands().into_iter().for_each(|operand| self.expression(operand));
    }
}
