//! Indexes variables, types, definitions, actions and their expressions.
//!
//! Names are resolved as in the crate `protocol`, but the model may be incomplete or invalid. The recursion is
//! safe because the parser limits the depth of expressions and blocks.

use paramcheck_interface::editor::SymbolKind;
use paramcheck_rewriting_protocol::lower::Function;
use paramcheck_rewriting_syntax::ast::CountTerm;
use paramcheck_rewriting_syntax::ast::data::{
    Behavior, Block, Definition, Expression, Fields, Kind, ModelParameters, NamedValue, Operator, Procedure,
    StatementKind, Type, TypeBody, TypeDefinition, Variables, Variant,
};
use paramcheck_text::reading::{Ident, shortened};
use paramcheck_text::source::Span;

use super::environment::{Entity, STATE_VARIABLE, TypeName};
use super::{
    DATA_TYPE, DEFINITION, ERROR, FIELD, INVARIANT, Indexer, LINK, LOCAL, MODEL_PARAMETER, PARAMETER,
    PROCEDURE, RECORD_FIELD, SHARED, STATE, TYPE, VALUE, VARIANT,
};

impl<'a> Indexer<'a> {
    /// Indexes a `const` or a `def`.
    pub(super) fn definition(&mut self, kind: SymbolKind, definition: &'a Definition) {
        self.builder.declare(kind, "", &definition.name, definition.span);
        for group in &definition.parameters {
            self.bind_typed(PARAMETER, &group.names, &group.domain);
        }
        let ty = self.value(&definition.body);
        self.environment.entities.insert(("", &definition.name.text), Entity::new(kind, ty));
    }

    pub(super) fn procedure(&mut self, procedure: &'a Procedure) {
        self.builder.declare(PROCEDURE, "", &procedure.name, procedure.span);
        for group in &procedure.parameters {
            self.bind_typed(PARAMETER, &group.names, &group.domain);
        }
        self.block(&procedure.body);
        self.environment.entities.insert(("", &procedure.name.text), Entity::new(PROCEDURE, None));
    }

    pub(super) fn type_definition(&mut self, definition: &'a TypeDefinition) {
        self.builder.declare(DATA_TYPE, "", &definition.name, definition.span);
        let ty = match &definition.body {
            TypeBody::Opaque | TypeBody::Ordered | TypeBody::Natural | TypeBody::Integer => {
                Some(definition.name.text.as_str())
            }
            TypeBody::Record(all) => {
                all.iter().for_each(|fields| self.declare_fields(definition, fields));
                Some(definition.name.text.as_str())
            }
            TypeBody::Variants(variants) => {
                let ty = Some(definition.name.text.as_str());
                for Variant { name, fields } in variants {
                    let symbol = self.builder.define(VARIANT, "", name);
                    self.builder.quote(symbol, definition.span);
                    fields.iter().for_each(|fields| self.declare_fields(definition, fields));
                    self.environment.entities.insert(("", &name.text), Entity::new(VARIANT, ty));
                }
                ty
            }
            TypeBody::Alias(alias) => self.written_type(alias, definition.span),
        };
        self.environment.types.insert(&definition.name.text, ty);
    }

    fn declare_fields(&mut self, record: &'a TypeDefinition, fields: &'a Fields) {
        let ty = self.written_type(&fields.domain, record.span);
        for name in &fields.names {
            let symbol = self.builder.define(RECORD_FIELD, "", name);
            self.builder.quote(symbol, record.span);
            self.environment.entities.insert((&record.name.text, &name.text), Entity::new(RECORD_FIELD, ty));
        }
    }

    pub(super) fn declare_parameters(&mut self, parameters: &'a ModelParameters) {
        for name in &parameters.names {
            let symbol = self.builder.declare(MODEL_PARAMETER, "", name, name.span);
            self.builder.quote(symbol, parameters.span);
            self.environment.entities.insert(("", &name.text), Entity::new(MODEL_PARAMETER, None));
        }
    }

    /// Indexes a `var` of the current component type, or a shared one.
    pub(super) fn declare_variables(&mut self, variables: &'a Variables) {
        let owner = self.owner;
        let span = variables.span;
        let kind = if owner.is_empty() { SHARED } else { FIELD };
        let ty = self.written_type(&variables.domain, span);
        let written = self.text.get(span.start..span.end).and_then(|text| text.split_once(':'));
        let signature = shortened(written.unwrap_or_default().1.trim());
        for declared in &variables.declared {
            // In the outline, the span of the whole declaration would nest its variables.
            let symbol = self.builder.declare(kind, owner, &declared.name, declared.name.span);
            self.builder.quote(symbol, span);
            for index in &declared.indices {
                self.written_type(index, span);
            }
            let entity = Entity {
                kind,
                ty,
                signature: signature.clone(),
                is_set: matches!(variables.domain, Type::Set(_) | Type::Sequence(_)),
            };
            self.environment.entities.insert((owner, &declared.name.text), entity);
        }
        self.compatible(ty, &variables.initial);
    }

    /// Indexes the initial values in the brackets after `component`.
    pub(super) fn initial_values(&mut self, component: &'a Ident, values: &'a [NamedValue]) {
        self.owner = &component.text;
        for NamedValue { name, value } in values {
            let ty = self.member(self.owner, name);
            self.compatible(ty, [value]);
        }
        self.owner = "";
    }

    /// Indexes the parameters, the guard and the block. The parameters stay in scope.
    pub(super) fn behavior(&mut self, behavior: &'a Behavior) {
        for group in &behavior.parameters {
            self.bind_typed(PARAMETER, &group.names, &group.domain);
        }
        self.values(&behavior.guard);
        behavior.block.iter().for_each(|block| self.block(block));
    }

    /// Indexes a type in the declaration at `declaration`.
    fn written_type(&mut self, ty: &'a Type, declaration: Span) -> TypeName<'a> {
        match ty {
            Type::Named(name) => {
                return match self.first_declared(&[TYPE, DATA_TYPE], name) {
                    None if !matches!(name.text.as_str(), "bool" | "nat" | "int") => self.name(name),
                    _ => self.environment.resolve(&name.text),
                };
            }
            Type::Variant(name, variant) => {
                self.first_declared(&[DATA_TYPE], name);
                return self.variant(variant);
            }
            Type::Set(inner) | Type::Sequence(inner) | Type::Optional(inner) => {
                return self.written_type(inner, declaration);
            }
            Type::Members(operand) | Type::Below(_, operand) => return self.value(operand),
            Type::Range(bounds) => {
                // The bounds are constants, so the variables of a component do not hide them.
                let owner = std::mem::take(&mut self.owner);
                self.values(bounds.iter());
                self.owner = owner;
            }
            Type::Enumeration(values) => {
                for value in values {
                    let symbol = self.builder.define(VALUE, "", value);
                    self.builder.quote(symbol, declaration);
                    self.environment.entities.insert(("", &value.text), Entity::new(VALUE, None));
                }
            }
        }
        None
    }

    pub(super) fn bind_typed(&mut self, kind: SymbolKind, names: &'a [Ident], domain: &'a Type) {
        let mut span = Span::covering(names.iter().map(|name| name.span)).to(domain.span());
        let rest = self.text.get(span.end..).unwrap_or_default();
        if let (Type::Enumeration(_), Some(after)) = (domain, rest.trim_start().strip_prefix('}')) {
            span.end = self.text.len() - after.len();
        }
        let ty = self.written_type(domain, span);
        names.iter().for_each(|name| self.bind_local(kind, name, ty, span));
    }

    fn bind_local(&mut self, kind: SymbolKind, name: &'a Ident, ty: TypeName<'a>, declaration: Span) {
        let symbol = self.builder.bind(kind, name);
        self.builder.quote(symbol, declaration);
        self.local_types.extend(ty.map(|ty| (symbol, ty)));
    }

    fn block(&mut self, block: &'a Block) {
        let scope = self.builder.enter();
        for statement in &block.statements {
            match &statement.kind {
                StatementKind::Assert(condition) => {
                    self.value(condition);
                }
                StatementKind::Assign(sides) | StatementKind::Update(_, sides) => {
                    self.compatible(None, sides.iter());
                }
                StatementKind::Let(name, value) => {
                    let ty = self.value(value);
                    self.bind_local(LOCAL, name, ty, statement.span);
                }
                StatementKind::Call(name, arguments) => {
                    self.first_declared(&[PROCEDURE], name);
                    self.values(arguments);
                }
                StatementKind::If(branches, otherwise) => {
                    self.values(branches.iter().map(|(condition, _)| condition));
                    let blocks = branches.iter().map(|(_, block)| block).chain(otherwise);
                    blocks.for_each(|block| self.block(block));
                }
                StatementKind::For(binder, body) => {
                    let scope = self.builder.enter();
                    binder.groups().for_each(|group| self.bind_typed(LOCAL, &group.names, &group.domain));
                    self.block(body);
                    self.builder.leave(scope);
                }
            }
        }
        self.builder.leave(scope);
    }

    pub(super) fn values(&mut self, expressions: impl IntoIterator<Item = &'a Expression>) {
        for expression in expressions {
            self.value(expression);
        }
    }

    /// Indexes expressions that have a common type, which may be known to be `ty`, and returns that type. If
    /// the type admits `none`, that word is the keyword even if an enumeration has a value of this name.
    fn compatible(
        &mut self,
        ty: TypeName<'a>,
        expressions: impl IntoIterator<Item = &'a Expression>,
    ) -> TypeName<'a> {
        let (nones, others): (Vec<_>, Vec<_>) =
            expressions.into_iter().partition(|part| part.is_word("none"));
        let ty = others.into_iter().fold(ty, |ty, other| ty.or(self.value(other)));
        if ty.is_none() {
            self.values(nones);
        }
        ty
    }

    /// Indexes an expression, and returns its type.
    fn value(&mut self, expression: &'a Expression) -> TypeName<'a> {
        match &expression.kind {
            Kind::Name(name) => return self.name(name),
            Kind::Field(owner, name) => return self.value(owner).and_then(|owner| self.member(owner, name)),
            Kind::Parenthesized(inner) => return self.value(inner),
            Kind::Index(array, indices) => {
                self.values(indices);
                return self.value(array);
            }
            Kind::If(parts) => {
                self.value(&parts[0]);
                return self.compatible(None, &parts[1..]);
            }
            Kind::Call(name, arguments) if self.builder.has(DEFINITION, &name.text) => {
                self.values(arguments);
                return self.member("", name);
            }
            // A sequence counts as the type of its elements, so the result has that of the first argument.
            Kind::Call(name, arguments)
                if Function::named(&name.text).is_some() && !self.builder.has(LINK, &name.text) =>
            {
                self.values(arguments.iter().skip(1));
                return self.value(arguments.first()?);
            }
            Kind::Call(name, arguments) | Kind::Closure(name, arguments) => {
                self.first_declared(&[LINK], name);
                self.values(arguments);
            }
            Kind::Quantified(_, binder, body)
            | Kind::Aggregate(_, binder, body)
            | Kind::Filter(binder, body) => {
                let scope = self.builder.enter();
                binder.groups().for_each(|group| self.bind_typed(LOCAL, &group.names, &group.domain));
                self.value(body);
                self.builder.leave(scope);
            }
            Kind::Count(term) => self.counted(term),
            Kind::Record(fields) => return self.record(fields),
            Kind::Variant(name, fields) => {
                let ty = self.variant(name);
                self.field_values(ty, fields);
                return ty;
            }
            Kind::Is(value, variant) => {
                self.value(value);
                self.variant(variant);
            }
            Kind::Let(name, parts) => {
                let scope = self.builder.enter();
                let ty = self.value(&parts[0]);
                self.bind_local(LOCAL, name, ty, name.span.to(parts[0].span));
                let ty = self.value(&parts[1]);
                self.builder.leave(scope);
                return ty;
            }
            Kind::Set(_) | Kind::Binary(Operator::Arithmetic(_), _) => {
                return self.compatible(None, expression.operands());
            }
            Kind::In(operands) => {
                let ty = self.value(&operands[0]);
                match &operands[1].kind {
                    Kind::Set(members) => {
                        self.compatible(ty, members);
                    }
                    _ => {
                        self.value(&operands[1]);
                    }
                }
            }
            Kind::Formula(formula) => self.component_formula(formula),
            Kind::Binary(Operator::Related(relation), operands) => {
                self.relation(relation);
                self.values(operands.iter());
            }
            _ => {
                self.compatible(None, expression.operands());
            }
        }
        None
    }

    /// Indexes the state, the component type or the set after `#`.
    fn counted(&mut self, term: &'a CountTerm) {
        match &term.component {
            Some(owner) if !self.builder.has(TYPE, &owner.text) => {
                if let Some(owner) = self.name(owner) {
                    self.member(owner, &term.state);
                }
            }
            None if self.builder.has(TYPE, &term.state.text) => self.global(TYPE, [&term.state]),
            None if !self.builder.has(STATE, &term.state.text) => {
                self.name(&term.state);
            }
            component => self.state(component.as_ref(), &term.state),
        }
    }

    /// Indexes a record, and returns the first record type that has all its fields.
    fn record(&mut self, fields: &'a [NamedValue]) -> TypeName<'a> {
        let has_field = |ty: &'a str, field: &'a NamedValue| {
            self.environment.entity(ty, &field.name.text).is_some_and(|entity| entity.kind == RECORD_FIELD)
        };
        let types = self.environment.types.keys().copied();
        let record = types.filter(|ty| fields.iter().all(|field| has_field(ty, field))).min();
        self.field_values(record, fields);
        record
    }

    fn field_values(&mut self, record: TypeName<'a>, fields: &'a [NamedValue]) {
        for NamedValue { name, value } in fields {
            let ty = record.and_then(|record| self.member(record, name));
            self.compatible(ty, [value]);
        }
    }

    /// Records a use of a variant, and returns its type.
    fn variant(&mut self, name: &'a Ident) -> TypeName<'a> {
        let &Entity { kind, ty, .. } = self.environment.entity("", &name.text)?;
        if kind != VARIANT {
            return None;
        }
        self.builder.mention(VARIANT, "", name);
        ty
    }

    /// Records a name without a prefix, and returns its type. Words such as `self` are keywords only if the
    /// model does not declare them.
    pub(super) fn name(&mut self, name: &'a Ident) -> TypeName<'a> {
        let text = name.text.as_str();
        if let Some(symbol) = self.builder.mention_bound(name) {
            return self.local_types.get(&symbol).copied();
        }
        let mut owners = [self.owner, ""].into_iter();
        if let Some(owner) = owners.find(|owner| self.environment.entity(owner, text).is_some()) {
            return self.member(owner, name);
        }
        let mut parents = self.builder.parents(STATE, text).to_vec();
        if parents.is_empty() {
            // A type can be used as a set.
            if self.first_declared(&[ERROR, INVARIANT], name).is_none()
                && self.first_declared(&[TYPE, DATA_TYPE], name).is_some()
            {
                return self.environment.resolve(text);
            }
            return Some(self.owner).filter(|owner| text == "self" && !owner.is_empty());
        }
        if parents.iter().any(|parent| self.environment.exposed.contains(parent)) {
            parents.retain(|parent| self.environment.exposed.contains(parent));
        }
        for parent in parents {
            self.builder.mention(STATE, parent, name);
        }
        None
    }

    /// Records a use of a variable of `owner`, or of a global entity if `owner` is empty. Returns its type.
    fn member(&mut self, owner: &'a str, name: &'a Ident) -> TypeName<'a> {
        // A set counts as the type of its members, so a variant can follow that type, as in `net.reply`.
        let Some(&Entity { kind, ty, .. }) = self.environment.entity(owner, &name.text) else {
            return self.variant(name);
        };
        if name.text == STATE_VARIABLE && self.automata.contains(owner) {
            self.environment.exposed.insert(owner);
        } else {
            self.builder.mention(kind, if kind == RECORD_FIELD { "" } else { owner }, name);
        }
        ty
    }
}
