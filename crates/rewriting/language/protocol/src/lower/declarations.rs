//! Builds the symbol tables, the types and the variables of a protocol.

pub(crate) mod architecture;
pub(crate) mod assumptions;
pub(crate) mod counters;
pub(crate) mod types;
pub(crate) mod value_sorts;

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::lower::{Constants, used_first};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::data::{self, TypeBody, Variables};
use paramcheck_rewriting_syntax::ast::{Component, ComponentItem, Item, Model};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use self::architecture::states;
use self::types::{check_elements, nat, resolve, resolve_index, resolve_record, resolve_variants};
use self::value_sorts::Extension;
use super::{BUILT_IN, FAULT, did_you_mean, items};
use crate::codes;
use crate::local_deadlock::LOCAL_DEADLOCK;
use crate::lower::values::expression::Lowering;
use crate::lower::values::optional::with_unused;
use crate::model::names::{Global, NamedCondition, Names};
use crate::model::notation::{DataType, Elements, Part};
use crate::model::variants::{Flat, VariantSet, VariantType};
use crate::model::{Domain, Initial, MAX_COUNT, Protocol, Sort, States, Type, Variable, VariableId};
use crate::numbers::Numbers;

/// The built-in names that are conditions, and so cannot name a property.
const BUILT_IN_CONDITIONS: [&str; 6] = ["deadlock", FAULT, "false", "forbidden", LOCAL_DEADLOCK, "true"];

/// Returns the protocol with all its declarations, but without initial values, steps and properties.
pub(crate) fn declare(
    model: &Model,
    system: System,
    extension: &Extension<'_>,
    constants: &Constants,
    report: &mut Vec<Diagnostic>,
) -> Protocol {
    let mut protocol = Protocol {
        architecture: Arc::new(system),
        symbols: IndexVec::new(),
        sorts: IndexVec::new(),
        variables: IndexVec::new(),
        states: IndexVec::new(),

        overrides: Vec::new(),
        actions: IndexVec::new(),
        port_transitions: IndexVec::new(),
        initial: Vec::new(),
        properties: Vec::new(),
        fairness: Default::default(),
        type_lemmas: Vec::new(),
        responses: Vec::new(),
        hints: Default::default(),
        hinted_sets: Vec::new(),
        excluded: Vec::new(),
        histories: Vec::new(),
        termination: None,
        finished: Vec::new(),
        value_sorts: Default::default(),
        counters: Default::default(),
        numbers: Numbers::default(),
        parameters: Default::default(),
        names: Names { constants: constants.clone(), ..Names::default() },
    };

    extension.declare(&mut protocol);
    let mut declarer = Declarer { protocol: &mut protocol, report };
    for item in &model.items {
        declarer.globals(item);
    }
    declarer.parameter_values(model);
    declarer.links(model);
    declarer.types(model);

    // The variables need unambiguous types.
    if are_usable(declarer.protocol, declarer.report) {
        for name in items!(model, Parameters).flat_map(|parameters| &parameters.names) {
            let id = declarer.add(name, None, &[], DataType::Scalar(Type::NATURAL));
            declarer.protocol.parameters.variables.push(id);
        }
        items!(model, Variables).for_each(|variables| declarer.variables(variables, None));
        for (position, component) in items!(model, Component).enumerate() {
            declarer.component(TypeId::new(position), component);
        }
    }

    declarer.check_type_names(model);
    declarer.properties(model);
    protocol
}

/// Whether each error so far affects only the uses of one name.
pub(crate) fn are_usable(protocol: &Protocol, report: &[Diagnostic]) -> bool {
    report.iter().all(|diagnostic| !diagnostic.is_error() || protocol.names.is_of_declaration(diagnostic))
}

struct Declarer<'a> {
    protocol: &'a mut Protocol,
    report: &'a mut Vec<Diagnostic>,
}

/// The properties that all variables for one declared variable share.
struct Declaration<'a> {
    name: &'a Ident,
    owner: Option<TypeId>,
    /// The declared index types.
    indices: &'a [Type],
    /// Whether the declared type is not a scalar.
    has_parts: bool,
}

/// Returns the diagnostic for a second definition of `name`.
pub(crate) fn defined_twice(what: &str, name: &Ident, first: Span) -> Diagnostic {
    let message = format!("{what} `{}` is defined twice", name.text);
    Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, name.span, "defined again here")
        .label(first, "first defined here")
        .help("rename one of them")
}

/// Returns the diagnostic for a `name` that hides the one declared at `first`.
pub(crate) fn hidden(name: &Ident, first: Span) -> Diagnostic {
    Diagnostic::new(&codes::HIDDEN_NAME, format!("the name `{}` is already in use", name.text), name.span, "")
        .label(first, "declared here")
        .help(format!("rename one of them, for example to `{}'`", name.text))
}

/// Rejects the declaration of a built-in name.
pub(crate) fn check_unreserved(name: &Ident) -> Lowering<()> {
    let text = name.text.as_str();
    if !BUILT_IN.contains(&text) {
        return Ok(());
    }
    let error = Diagnostic::new(&codes::HIDDEN_NAME, format!("the name `{text}` is built in"), name.span, "");
    Err(error.help(format!("choose another name, such as `{text}'`")))
}

impl Declarer<'_> {
    fn global(&mut self, name: &Ident, meaning: Global) {
        // A model with the value `none` has no optional enumeration, so a use has only one reading.
        // No expression can name the property `fault`.
        if !(matches!(name.text.as_str(), "none" | FAULT) && matches!(meaning, Global::Symbol(_))) {
            self.report.extend(check_unreserved(name).err());
        }

        match self.protocol.names.globals.get(&name.text) {
            Some((_, first)) => self.report.push(hidden(name, *first)),
            None => {
                self.protocol.names.globals.insert(name.text.clone(), (meaning, name.span));
            }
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

    /// Declares the constant or the definition that `item` is, or the states and values of its types and variables.
    fn globals(&mut self, item: &Item) {
        let mut written = Vec::new();
        match item {
            Item::Constant(constant) => {
                let value = self.protocol.names.constants.get(&constant.name.text);
                let value = value.expect("every constant has been evaluated");
                self.global(&constant.name, Global::Constant(value));
            }
            Item::Definition(definition) => {
                self.global(&definition.name, Global::Definition(Box::new(definition.clone())));
            }
            Item::Procedure(procedure) => {
                self.global(&procedure.name, Global::Procedure(Box::new(procedure.clone())));
            }
            Item::Type(definition) => {
                self.variant_names(definition);
                written.extend(constituents(&definition.body));
            }
            Item::Variables(variables) => written.extend(variable_types(variables)),
            Item::Component(component) => {
                self.symbols(states(component));
                for item in &component.items {
                    if let ComponentItem::Variables(variables) = item {
                        written.extend(variable_types(variables));
                    }
                }
            }
            _ => {}
        }

        for ty in written {
            if let data::Type::Enumeration(values) = innermost(ty) {
                self.symbols(values);
            }
        }
    }

    fn variant_names(&mut self, definition: &data::TypeDefinition) {
        let TypeBody::Variants(variants) = &definition.body else { return };
        for variant in variants {
            let symbol = self.protocol.symbols.push(variant.name.text.clone());
            self.global(&variant.name, Global::Variant(symbol, definition.name.text.clone()));
        }
    }

    /// Declares the enumerations that only parameters have. One that lists a value of a type or a variable declares
    /// nothing, so that a misspelled value in it is unknown.
    fn parameter_values(&mut self, model: &Model) {
        let mut new = Vec::new();
        for group in model.items.iter().flat_map(parameters) {
            if let data::Type::Enumeration(values) = innermost(&group.domain)
                && !values.iter().any(|value| self.protocol.declares(&value.text))
            {
                new.extend(values);
            }
        }
        self.symbols(new);
    }

    /// Checks that no type has a built-in name, or that of a value.
    fn check_type_names(&mut self, model: &Model) {
        let components = items!(model, Component).map(|component| &component.name);
        for name in components.chain(items!(model, Type).map(|definition| &definition.name)) {
            self.report.extend(check_unreserved(name).err());
            if let Some((_, value)) = self.protocol.names.globals.get(&name.text) {
                let later = Ident { text: name.text.clone(), span: name.span.max(*value) };
                self.report.push(hidden(&later, name.span.min(*value)));
            }
        }
    }

    fn links(&mut self, model: &Model) {
        for (id, link) in self.protocol.architecture.links.indices().zip_eq(items!(model, Link)) {
            if let Some((Global::Definition(_), first)) = self.protocol.names.globals.get(&link.name.text) {
                self.report.push(hidden(&link.name, *first));
            }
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
            definitions.iter().map(|definition| definition.name.text.as_str()).zip(0..).collect();
        let position = |ty| match innermost(ty) {
            data::Type::Named(name) | data::Type::Variant(name, _) => {
                positions.get(name.text.as_str()).copied()
            }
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
                TypeBody::Alias(alias) => resolve(self.protocol, alias),
                TypeBody::Record(fields) => resolve_record(self.protocol, fields, name.span),
                // A name that is declared twice has no tag, and has been reported.
                TypeBody::Variants(_) if !are_usable(self.protocol, self.report) => return Ok(()),
                TypeBody::Variants(variants) => resolve_variants(self.protocol, name, variants),
                TypeBody::Opaque | TypeBody::Ordered | TypeBody::Natural | TypeBody::Integer => {
                    unreachable!("a sort is not derived")
                }
            };
            match ty {
                Ok(ty) => {
                    self.protocol.names.types.insert(name.text.clone(), ty);
                }
                Err(error) => self.reject(name, error),
            }
        }
        Ok(())
    }

    /// Reports the error in the declaration of `name`.
    fn reject(&mut self, name: &Ident, error: Diagnostic) {
        self.protocol.names.invalid.insert(name.text.clone(), error.clone());
        self.report.push(error);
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
        let bound = match self::counters::bound(self.protocol, variables) {
            Ok(bound) => bound,
            Err(error) => return self.report.push(error),
        };
        let ty = match bound {
            Some(_) => Ok(DataType::Scalar(Type::range(0, MAX_COUNT))),
            None => resolve(self.protocol, &variables.domain),
        };

        for declared in &variables.declared {
            let indices: Lowering<Vec<_>> =
                declared.indices.iter().map(|index| resolve_index(self.protocol, index)).collect();
            match (ty.clone(), indices) {
                (Ok(ty), Ok(indices)) => {
                    let id = self.add(&declared.name, owner, &indices, ty);
                    self.protocol.counters.bounds.extend(bound.map(|bound| (id, bound)));
                }
                (Err(error), _) | (_, Err(error)) => self.reject(&declared.name, error),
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
        let declaration =
            Declaration { name, owner, indices, has_parts: !matches!(declared, DataType::Scalar(_)) };
        self.note_composites(&declared);
        for (path, leaf) in declared.leaves() {
            self.add_leaf(&declaration, path, leaf);
        }

        // Further arrays come last, so that the variables of the leaves are consecutive.
        for (position, (path, leaf)) in declared.leaves().into_iter().enumerate() {
            let id = VariableId::new(first.index() + position);
            if let DataType::Sequence(Some(element)) = leaf {
                self.add_cells(id, element);
            } else if let Some(member) = leaf.variant_members() {
                let mut parts = vec![id];
                for position in 1..member.variants().count() {
                    parts.push(self.add_variant_part(&declaration, &path, member, position));
                }
                self.protocol.names.notation.variant_sets.push(VariantSet { member: member.clone(), parts });
            }
        }

        self.protocol.names.declared.insert(first, declared);
        match owner {
            Some(_) => {
                self.report.extend(check_unreserved(name).err());
                self.protocol.names.fields.entry(name.text.clone()).or_default().push(first);
            }
            None => self.global(name, Global::Variable(first)),
        }
        first
    }

    /// Declares the variable for the leaf at `path`. For a set of variants, that is the array of the first one.
    fn add_leaf(&mut self, declaration: &Declaration<'_>, path: String, leaf: &DataType) -> VariableId {
        if let Some(member) = leaf.variant_members() {
            return self.add_variant_part(declaration, &path, member, 0);
        }

        let is_content =
            self.protocol.enclosing_value(VariableId::new(self.protocol.variables.len())).is_some();
        let (ty, member) = match leaf {
            DataType::Scalar(ty) if is_content => (with_unused(self.protocol, ty), None),
            DataType::Scalar(ty) => (ty.clone(), None),
            DataType::Set(member) => (Type::BOOL, member.as_deref().cloned().map(Flat::from)),
            DataType::Sequence(_) => {
                let length = nat(self.protocol, declaration.name.span);
                (length.unwrap_or_else(|_| unreachable!("the type has been resolved")), None)
            }
            DataType::Record(_) | DataType::Optional(_) | DataType::Variant(_) => {
                unreachable!("a leaf has no parts")
            }
        };
        self.add_part(declaration, path, ty, member)
    }

    /// Declares the array for the variant at this `position`, in the set at `path`.
    fn add_variant_part(
        &mut self,
        declaration: &Declaration<'_>,
        path: &str,
        member: &VariantType,
        position: usize,
    ) -> VariableId {
        let variant = member.variants().nth(position).expect("the type has this variant");
        let path = match member.only_variant() {
            Some(_) => path.to_owned(),
            None => format!("{path}.{}", variant.name),
        };
        self.add_part(declaration, path, Type::BOOL, Some(member.flat(variant)))
    }

    /// Declares one variable. A set is a Boolean array, with one further index for each field of its members.
    fn add_part(
        &mut self,
        &Declaration { name, owner, indices, has_parts }: &Declaration<'_>,
        path: String,
        ty: Type,
        member: Option<Flat>,
    ) -> VariableId {
        let fields = member.iter().flat_map(|member| member.ty.scalars());
        let variable = Variable {
            name: format!("{}{path}", name.text),
            owner,
            indices: indices.iter().chain(fields).cloned().collect(),
            ty,
            initial: Initial::Any,
            span: name.span,
        };
        self.report.extend(check_elements(name, &variable.indices).err());
        let id = self.protocol.variables.push(variable);

        if has_parts {
            let part = Part { name: name.text.clone(), dimensions: indices.len(), path, member };
            self.protocol.names.notation.parts.insert(id, part);
        }
        id
    }

    /// Records the optional parts and the variants of `ty`, whose variables are declared next.
    fn note_composites(&mut self, ty: &DataType) {
        let first = self.protocol.variables.len();
        let notation = &mut self.protocol.names.notation;
        for (position, optional) in ty.optionals() {
            notation.optionals.insert(VariableId::new(first + position), optional.clone());
        }
        for (position, variant) in ty.variants() {
            notation.variants.insert(VariableId::new(first + position), variant.clone());
        }
    }

    /// Declares the arrays for the elements of the sequence whose length is the variable `id`.
    fn add_cells(&mut self, id: VariableId, element: &DataType) {
        let length = self.protocol.variables[id].clone();
        self.note_composites(element);

        let mut cells = Vec::new();
        for ((path, _), ty) in element.leaves().into_iter().zip_eq(element.scalars()) {
            cells.push(self.protocol.variables.push(Variable {
                name: format!("{}[]{path}", length.name),
                indices: length.indices.iter().chain([&length.ty]).cloned().collect(),
                ty: with_unused(self.protocol, ty),
                initial: unused_initial(self.protocol, ty),
                ..length
            }));
        }
        self.protocol.names.notation.sequences.insert(id, Elements { ty: element.clone(), cells });
    }

    /// Declares the names of the safety properties, and checks that all properties have distinct names.
    fn properties(&mut self, model: &Model) {
        let names = &mut self.protocol.names;
        for error in &self.protocol.architecture.errors {
            names.errors.insert(error.name.clone(), NamedCondition::Formula(error.formula.clone()));
        }

        // Several `forbid` clauses may share a name.
        let in_rules = items!(model, Rule).flat_map(|rule| &rule.bodies).flat_map(|body| &body.forbids);
        let forbids = in_rules.chain(items!(model, Link).flat_map(|link| &link.forbids));
        for name in forbids.filter_map(|forbid| forbid.name.as_ref()) {
            self.report.extend(check_unreserved(name).err());
        }

        let mut spans: FxHashMap<&str, Span> = FxHashMap::default();
        for item in &model.items {
            let (name, condition) = match item {
                Item::Safety(safety) => (&safety.name, Some(NamedCondition::Expression(safety.clone()))),
                Item::Liveness(live) => (&live.name, None),
                Item::Response(response) => (&response.name, None),
                _ => continue,
            };
            if let Some(first) = spans.insert(&name.text, name.span) {
                self.report.push(defined_twice("property", name, first));
            } else if BUILT_IN_CONDITIONS.contains(&&*name.text) {
                let message = format!("the name `{}` is reserved", name.text);
                let error = Diagnostic::new(&errors::RESERVED_NAME, message, name.span, "");
                self.report.push(error.help("it is built in and needs no definition; choose another name"));
            } else if names.errors.contains_key(&name.text) {
                let message = format!("there is already a property `{}`", name.text);
                let error = Diagnostic::new(&errors::RESERVED_NAME, message, name.span, "");
                self.report.push(error.help("choose another name"));
            } else if let Some(condition) = condition {
                names.errors.insert(name.text.clone(), condition);
            }
        }
    }
}

/// Returns the initial value of a variable of type `ty` that starts unused.
pub(crate) fn unused_initial(protocol: &Protocol, ty: &Type) -> Initial {
    match protocol.unused_value(ty) {
        0 if protocol.is_value_sort(ty) => Initial::Number(0),
        value => Initial::OneOf(vec![value]),
    }
}

/// Looks up a variable of a component type.
pub(crate) fn field(protocol: &Protocol, owner: TypeId, name: &str) -> Option<VariableId> {
    let named = protocol.names.fields.get(name)?;
    // Variables are declared type by type.
    named
        .binary_search_by_key(&Some(owner), |&id| protocol.variables[id].owner)
        .ok()
        .map(|position| named[position])
}

pub(crate) fn symbol(protocol: &Protocol, name: &Ident) -> Result<i64, Diagnostic> {
    match protocol.names.globals.get(&name.text) {
        Some((Global::Symbol(symbol), _)) => Ok(symbol.index() as i64),
        Some((_, first)) => Err(hidden(name, *first)),
        None => {
            let near = did_you_mean(&name.text, protocol.symbols.iter().map(String::as_str));
            let error = Diagnostic::new(
                &codes::UNKNOWN_NAME,
                format!("unknown value `{}`", name.text),
                name.span,
                "",
            );
            Err(error.help(near.unwrap_or_else(|| "declare it in the enumeration of a `type`".to_owned())))
        }
    }
}

/// Returns the types that are written in the definition of a type.
pub(crate) fn constituents(body: &TypeBody) -> Vec<&data::Type> {
    match body {
        TypeBody::Opaque | TypeBody::Ordered | TypeBody::Natural | TypeBody::Integer => Vec::new(),
        TypeBody::Alias(alias) => vec![alias],
        TypeBody::Record(groups) => groups.iter().map(|fields| &fields.domain).collect(),
        TypeBody::Variants(variants) => {
            variants.iter().flat_map(|variant| &variant.fields).map(|fields| &fields.domain).collect()
        }
    }
}

/// Returns a written type without any `set of`, `seq of` or `?`.
pub(crate) fn innermost(ty: &data::Type) -> &data::Type {
    match ty {
        data::Type::Set(inner) | data::Type::Sequence(inner) | data::Type::Optional(inner) => {
            innermost(inner)
        }
        _ => ty,
    }
}

/// Returns the types that are written in a declaration of variables.
pub(crate) fn variable_types(variables: &Variables) -> impl Iterator<Item = &data::Type> {
    variables.declared.iter().flat_map(|declared| &declared.indices).chain([&variables.domain])
}

/// Returns the parameters of the steps, the definition or the procedure in `item`.
pub(crate) fn parameters(item: &Item) -> Vec<&data::Parameters> {
    let mut parameters = Vec::new();
    match item {
        Item::Definition(definition) => parameters.extend(&definition.parameters),
        Item::Procedure(procedure) => parameters.extend(&procedure.parameters),
        Item::Action(action) => parameters.extend(&action.behavior.parameters),
        Item::Component(component) => {
            for item in &component.items {
                if let ComponentItem::Transition(transition) = item {
                    parameters.extend(&transition.behavior.parameters);
                }
            }
        }
        _ => {}
    }
    parameters
}
