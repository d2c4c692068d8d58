//! Finds the value sorts of a model, and adds their values to its rules as components.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::bounds::{BoundedType, Estimate, MAX_BOUND, ValueKind};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::lower::Lowered;
use paramcheck_rewriting_rules::lower::lower_architecture;
use paramcheck_rewriting_rules::rule::PredicateId;
use paramcheck_rewriting_syntax::ast::data::{self, TypeBody};
use paramcheck_rewriting_syntax::ast::{
    Atom, Body, Component, ComponentItem, Item, Model, Rule, SystemDeclaration,
};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::architecture::atoms;
use super::{constituents, innermost, parameters, variable_types};
use crate::codes;
use crate::lower::items;
use crate::lower::slice::words_of;
use crate::lower::values::expression::{Lowering, too_large};
use crate::lower::values::places::declared_name;
use crate::model::value_sorts::{INT, NAT, Natural, ValueSort};
use crate::model::{Domain, Initial, Protocol, Type, Variable, VariableId};

/// The maximum number of value sorts.
const MAX_TYPES: usize = 16;

/// The name of the only component of a model that has nothing but finite shared variables.
const MAIN: &str = "Main";

/// A model whose shape has been expanded, with its value sorts.
pub(crate) struct Extension<'a> {
    written: &'a Model,
    types: Vec<Declared>,
}

struct Declared {
    name: Ident,
    kind: ValueKind,
    /// The least number of values.
    least: usize,
}

impl<'a> Extension<'a> {
    /// Finds the unbounded types of numbers, and the opaque types that occur in an index or in a member of a set.
    pub(crate) fn new(written: &'a Model) -> Lowering<Self> {
        let indices = index_names(written);
        let mut types = Vec::new();
        for data::TypeDefinition { name, body, .. } in items!(written, Type) {
            let kind = match body {
                TypeBody::Natural => ValueKind::Natural,
                TypeBody::Integer => ValueKind::Integer,
                TypeBody::Opaque if indices.contains(name.text.as_str()) => ValueKind::Opaque,
                _ => continue,
            };
            types.push(Declared { name: name.clone(), kind, least: 1 });
        }
        for (name, kind) in [(NAT, ValueKind::Natural), (INT, ValueKind::Integer)] {
            if let Some(span) = use_of(written, name) {
                types.push(Declared { name: Ident { text: name.to_owned(), span }, kind, least: 1 });
            }
        }

        if let Some(excess) = types.get(MAX_TYPES) {
            return Err(too_large(
                format!("the model has more than {MAX_TYPES} unbounded types"),
                excess.name.span,
            ));
        }
        if let Some(atom) = atoms(written).find(|atom| types.iter().any(|ty| ty.name.text == atom.name.text))
        {
            let message = format!("`{}` is a type of values, so a rule cannot create it", atom.name.text);
            let error = Diagnostic::new(&codes::WRONG_TYPE, message, atom.span, "");
            return Err(error.help("remove this atom; all values of the type exist"));
        }
        Ok(Extension { written, types })
    }

    /// Returns the model in which the value sorts are component types, and the root creates their values.
    pub(crate) fn model(&self) -> Model {
        let mut model = self.written.clone();
        if self.types.is_empty() {
            // An instance is never empty.
            if !self.has_components()
                && items!(model, Rule).next().is_none()
                && items!(model, Variables).next().is_some()
            {
                let used: FxHashSet<_> = model.items.iter().flat_map(words_of).collect();
                let mut main = MAIN.to_owned();
                while used.contains(&main) {
                    main.push('\'');
                }

                model.items.push(Item::Component(Component {
                    name: ident(&main),
                    items: Vec::new(),
                    span: Span::default(),
                }));
                model.items.push(rule("System", vec![creating(&main, 1)]));
            }
            return model;
        }

        model.items.retain(
            |item| !matches!(item, Item::Type(declared) if self.types.iter().any(|ty| ty.name == declared.name)),
        );
        for Declared { name, .. } in &self.types {
            model.items.push(Item::Component(Component {
                name: name.clone(),
                items: Vec::new(),
                span: name.span,
            }));
        }

        // Lowering the architecture reports a missing root.
        let Some(root) = self.root(&mut model) else { return model };
        for ty in &self.types {
            let predicate = unused_name(&model, format!("{}_values", ty.name.text));
            for item in &mut model.items {
                if let Item::Rule(rule) = item
                    && rule.head.text == root
                {
                    rule.bodies.iter_mut().for_each(|body| body.atoms.push(atom(&predicate, Vec::new())));
                }
            }

            let mut more = creating(&ty.name.text, ty.kind.count(1) - ty.kind.count(0));
            more.atoms.push(atom(&predicate, Vec::new()));
            model.items.push(rule(&predicate, vec![creating(&ty.name.text, ty.least), more]));
        }
        model
    }

    /// Returns the name of a root that no rule uses, and adds one to `model` if necessary.
    fn root(&self, model: &mut Model) -> Option<String> {
        let declared = items!(model, System).map(|system| &system.predicate);
        let root =
            declared.chain(items!(model, Rule).map(|rule| &rule.head)).next().map(|name| name.text.clone());
        let Some(root) = root else {
            if self.has_components() {
                return None;
            }
            let root = unused_name(model, "System".to_owned());
            model.items.push(rule(&root, vec![body(Vec::new(), Vec::new())]));
            return Some(root);
        };

        let is_valid = items!(model, Rule).any(|rule| rule.head.text == root && rule.parameters.is_empty())
            && items!(model, System).count() <= 1;
        if !is_valid || atoms(model).all(|atom| atom.name.text != root) {
            return is_valid.then_some(root);
        }

        let outer = unused_name(model, root.clone());
        model.items.retain(|item| !matches!(item, Item::System(_)));
        model.items.push(Item::System(SystemDeclaration { predicate: ident(&outer), span: Span::default() }));
        model.items.push(rule(&outer, vec![body(Vec::new(), vec![atom(&root, Vec::new())])]));
        Some(outer)
    }

    fn has_components(&self) -> bool {
        items!(self.written, Component).next().is_some()
    }

    /// Lowers the architecture of the [extended model](Extension::model).
    pub(crate) fn architecture(&self, model: &Model) -> Lowered {
        let mut lowered = lower_architecture(model);
        let is_generated = |span| {
            span == Span::default() && !self.has_components()
                || self.types.iter().any(|ty| span == ty.name.span || span == Span::default())
        };
        lowered.diagnostics.retain(|diagnostic| diagnostic.is_error() || !is_generated(diagnostic.span()));

        let Some(system) = &mut lowered.system else { return lowered };
        for (position, Declared { name, kind, .. }) in self.types.iter().enumerate() {
            let ty = TypeId::new(system.types.len() - self.types.len() + position);
            let predicate = PredicateId::new(system.predicates.len() - self.types.len() + position);
            assert_eq!(system.types[ty].name, name.text);
            assert!(system.predicates[predicate].name.starts_with(&name.text));
            system.bounded.push(BoundedType {
                ty,
                predicate,
                kind: *kind,
                greatest_constant: 0,
                scale: 0,
                max_searched: 0,
                max_bound: MAX_BOUND,
                reach: 0,
                needs_reach: false,
                is_length: false,
                is_mixed_with_size: false,
            });
            system.computed_starts.push(Estimate::Constant(0));

            // Values do not keep a system from being final. But a system that has nothing else can deadlock.
            system.types[ty].states.iter_mut().for_each(|state| state.is_final = self.has_components());
        }
        lowered
    }

    /// Adds the value sorts to `protocol`, with the variables for their arithmetic.
    pub(crate) fn declare(&self, protocol: &mut Protocol) {
        for (Declared { name, .. }, &BoundedType { ty, kind, .. }) in
            self.types.iter().zip_eq(&protocol.architecture.bounded)
        {
            let mut add = |text: &str, owner: Option<TypeId>, initial| {
                let ty = Type { domain: Domain::Component(ty), is_optional: owner.is_some() };
                protocol.variables.push(Variable {
                    name: text.to_owned(),
                    owner,
                    indices: Vec::new(),
                    ty,
                    initial,
                    span: name.span,
                })
            };
            let natural = (kind == ValueKind::Natural).then(|| Natural {
                zero: add(&format!("{}.zero", name.text), None, Initial::Number(0)),
                up: add("up", Some(ty), Initial::Neighbor(1)),
                down: add("down", Some(ty), Initial::Neighbor(-1)),
            });
            protocol.value_sorts.types.push(ValueSort { ty, kind, natural });
        }
    }

    /// Checks the initial values of `protocol`, and removes the instances that lack one of them from its architecture.
    pub(crate) fn admit_initial_values(mut self, protocol: &mut Protocol) -> Lowering<()> {
        let declared = protocol.variables.enumerate().map(|(id, variable)| (id, variable.initial.clone()));
        let overridden = protocol.overrides.iter().flat_map(|brackets| brackets.values.iter().cloned());
        let (large, small): (Vec<_>, Vec<_>) =
            declared.chain(overridden).partition(|(id, initial)| protocol.is_large_start(*id, initial));

        self.admit(protocol, small)?;
        if !large.is_empty() {
            protocol.value_sorts.small_architecture = Some(Arc::clone(&protocol.architecture));
            self.admit(protocol, large)?;
        }
        Ok(())
    }

    /// Like [`Extension::admit_initial_values`], for some more of these `values`.
    fn admit(&mut self, protocol: &mut Protocol, values: Vec<(VariableId, Initial)>) -> Lowering<()> {
        for (id, initial) in values {
            check_finite_start(protocol, id, &initial)?;

            let ty = protocol.variables[id].ty.component();
            let Some(position) =
                protocol.value_sorts.types.iter().position(|value_sort| Some(value_sort.ty) == ty)
            else {
                continue;
            };
            let computed = protocol.value_sorts.computed_starts.get(&id);
            let is_determined = computed.is_some_and(|value| !protocol.reads_free_parameter(value));
            protocol.value_sorts.has_free_start |= initial == Initial::Any && !is_determined;
            if let Initial::Number(number) = initial {
                let Declared { kind, least, .. } = &mut self.types[position];
                *least = kind.count(number.unsigned_abs() as usize).max(*least);
            }
        }

        // Only the bodies of the generated rules change, so all ids keep their meaning.
        if self.types.iter().any(|ty| ty.least > 1) {
            let system = self.architecture(&self.model()).system;
            let system = system
                .ok_or_else(|| too_large("the smallest instance is too large", self.types[0].name.span))?;
            protocol.architecture = Arc::new(system);
        }
        Ok(())
    }
}

/// Checks that a variable with infinitely many elements starts with one constant, which the elements beyond the bounds keep.
fn check_finite_start(protocol: &Protocol, id: VariableId, initial: &Initial) -> Lowering<()> {
    let variable = &protocol.variables[id];
    let is_sequence = protocol.cells(id).is_some();
    let is_infinite = is_sequence || variable.indices.iter().any(|index| protocol.is_value_sort(index));
    if !is_infinite || initial.constant().is_some() && *initial == variable.initial {
        return Ok(());
    }

    let start = if is_sequence {
        "`[]`"
    } else if protocol.is_set(id) {
        "`{}`"
    } else {
        "one constant, such as `0`, `false` or `none`"
    };
    let message = format!("`{}` is unbounded, so its initial value must be {start}", declared_name(variable));
    let error = Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, variable.span, "");
    Err(error.help("give that value in the declaration, and add an action that assigns single elements"))
}

pub(crate) fn variables(model: &Model) -> Vec<&data::Variables> {
    let mut groups = items!(model, Variables).collect_vec();
    for item in items!(model, Component).flat_map(|component| &component.items) {
        if let ComponentItem::Variables(variables) = item {
            groups.push(variables);
        }
    }
    groups
}

/// Returns the types that are written in declarations.
fn written_types(model: &Model) -> Vec<&data::Type> {
    let mut types = items!(model, Type).flat_map(|definition| constituents(&definition.body)).collect_vec();
    types.extend(variables(model).into_iter().flat_map(variable_types));
    types.extend(model.items.iter().flat_map(parameters).map(|group| &group.domain));
    types
}

/// Returns the position of a declaration that needs the `built_in` type `nat` or `int`.
fn use_of(model: &Model, built_in: &str) -> Option<Span> {
    fn needs(ty: &data::Type, built_in: &str) -> bool {
        match ty {
            data::Type::Named(name) => name.text == built_in,
            data::Type::Set(member) | data::Type::Optional(member) => needs(member, built_in),
            data::Type::Sequence(element) => built_in == NAT || needs(element, built_in),
            _ => false,
        }
    }

    if items!(model, Type).any(|declared| declared.name.text == built_in)
        || items!(model, Component).any(|component| component.name.text == built_in)
    {
        return None;
    }
    written_types(model).into_iter().find(|ty| needs(ty, built_in)).map(data::Type::span)
}

/// Returns the domains of the binders in properties and definitions.
fn quantified_types(model: &Model) -> Vec<&data::Type> {
    let mut binders = items!(model, Response).filter_map(|response| response.binder.as_ref()).collect_vec();
    let mut open = items!(model, Safety).map(|safety| &safety.body).collect_vec();
    open.extend(items!(model, Definition).map(|definition| &definition.body));
    while let Some(expression) = open.pop() {
        if let data::Kind::Quantified(_, binder, _) = &expression.kind {
            binders.push(binder);
        }
        open.extend(expression.operands());
    }
    binders.into_iter().flat_map(data::Binder::groups).map(|group| &group.domain).collect()
}

/// Returns the types of the fields, if the `domain` of a binder is one variant. The parser takes `Msg.put` for a set there.
fn variant_fields<'m>(domain: &data::Type, bodies: &FxHashMap<&str, &'m TypeBody>) -> Vec<&'m data::Type> {
    if let data::Type::Members(collection) = domain
        && let data::Kind::Field(owner, wanted) = &collection.kind
        && let data::Kind::Name(name) = &owner.kind
        && let Some(TypeBody::Variants(variants)) = bodies.get(name.text.as_str())
        && let Some(variant) = variants.iter().find(|variant| variant.name.text == wanted.text)
    {
        return variant.fields.iter().map(|group| &group.domain).collect();
    }
    Vec::new()
}

/// Returns the names of the types that occur in an index, in a member of a set, or in a quantifier of a property.
fn index_names(model: &Model) -> FxHashSet<&str> {
    let bodies: FxHashMap<_, _> =
        items!(model, Type).map(|declared| (declared.name.text.as_str(), &declared.body)).collect();
    let mut pending = written_types(model);
    pending.retain(|ty| matches!(ty, data::Type::Set(_)));
    pending.extend(
        variables(model).into_iter().flat_map(|group| &group.declared).flat_map(|declared| &declared.indices),
    );

    for domain in quantified_types(model) {
        pending.push(domain);
        pending.extend(variant_fields(domain, &bodies));
    }

    let mut names = FxHashSet::default();
    while let Some(ty) = pending.pop() {
        if let data::Type::Named(name) | data::Type::Variant(name, _) = innermost(ty)
            && names.insert(name.text.as_str())
            && let Some(body) = bodies.get(name.text.as_str())
        {
            pending.extend(constituents(body));
        }
    }
    names
}

/// Adds primes to `name` until it can name a new predicate.
fn unused_name(model: &Model, mut name: String) -> String {
    let mut used: FxHashSet<_> = atoms(model).map(|atom| &atom.name.text).collect();
    used.extend(items!(model, Rule).map(|rule| &rule.head.text));
    used.extend(items!(model, Component).map(|component| &component.name.text));
    while used.contains(&name) {
        name.push('\'');
    }
    name
}

fn ident(text: &str) -> Ident {
    Ident { text: text.to_owned(), span: Span::default() }
}

fn atom(name: &str, arguments: Vec<Ident>) -> Atom {
    Atom {
        name: ident(name),
        initial: None,
        values: Vec::new(),
        arguments,
        part: None,
        span: Span::default(),
    }
}

fn body(fresh: Vec<Ident>, atoms: Vec<Atom>) -> Body {
    Body { fresh, interactions: Vec::new(), forbids: Vec::new(), atoms, span: Span::default() }
}

/// Returns the body that creates `count` components of a type.
fn creating(ty: &str, count: usize) -> Body {
    let fresh = (0..count).map(|number| ident(&format!("x{number}"))).collect_vec();
    let atoms = fresh.iter().map(|variable| atom(ty, vec![variable.clone()])).collect();
    body(fresh, atoms)
}

fn rule(head: &str, bodies: Vec<Body>) -> Item {
    Item::Rule(Rule { head: ident(head), parameters: Vec::new(), bodies, span: Span::default() })
}
