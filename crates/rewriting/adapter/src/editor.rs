//! Editor support for rewriting systems: the index of a model's names.
//!
//! An unqualified state denotes the states of that name in all component types. Ports are global. Expressions
//! compare values by name, so an enumeration value is the same entity as a state of that name in any component
//! type whose variable `state` is used. Records are compatible by the names of their fields, so these are global too.

mod completion;
mod data;
mod environment;

use std::collections::BTreeMap;
use std::sync::Arc;

use environment::{Entity, Environment, STATE_VARIABLE};
use itertools::Itertools;
use paramcheck_driver::editor::{Cursor, IndexBuilder};
use paramcheck_interface::editor::{Category, Completion, Index, Symbol, SymbolKind};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_rules::rule::Ownership;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::data::{Safety, SafetyKind, Shape};
use paramcheck_rewriting_syntax::ast::live::{States, Transitions};
use paramcheck_rewriting_syntax::ast::structure::{Position, Relation, StructuralAtom};
use paramcheck_rewriting_syntax::ast::{
    Component, ComponentFormula, ComponentItem, CountTerm, Forbid, Interaction, Item, Model, Region, Rule,
    StateSet, WsksAtom, WsksFormula, WsksName,
};
use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::{SourceFile, Span};
use rustc_hash::{FxHashMap, FxHashSet};

const TYPE: SymbolKind = SymbolKind::new("component type", Category::Class);
const STATE: SymbolKind = SymbolKind::new("state", Category::EnumMember);
const PORT: SymbolKind = SymbolKind::new("port", Category::Field);
const PREDICATE: SymbolKind = SymbolKind::new("predicate", Category::Function);
const VARIABLE: SymbolKind = SymbolKind::new("variable", Category::Variable);
const LINK: SymbolKind = SymbolKind::new("link", Category::Interface);
const ERROR: SymbolKind = SymbolKind::new("error condition", Category::Property);
const LIVENESS: SymbolKind = SymbolKind::new("liveness property", Category::Property);
const SYSTEM: SymbolKind = SymbolKind::new("system", Category::Module);
const INVARIANT: SymbolKind = SymbolKind::new("invariant", Category::Property);
const DATA_TYPE: SymbolKind = SymbolKind::new("type", Category::Enum);
const VALUE: SymbolKind = SymbolKind::new("enumeration value", Category::EnumMember);
const CONSTANT: SymbolKind = SymbolKind::new("constant", Category::Constant);
const DEFINITION: SymbolKind = SymbolKind::new("definition", Category::Function);
const PROCEDURE: SymbolKind = SymbolKind::new("procedure", Category::Function);
const VARIANT: SymbolKind = SymbolKind::new("variant", Category::EnumMember);
const ACTION: SymbolKind = SymbolKind::new("action", Category::Function);
const SHARED: SymbolKind = SymbolKind::new("shared variable", Category::Variable);
const FIELD: SymbolKind = SymbolKind::new("variable", Category::Field);
const PARAMETER: SymbolKind = SymbolKind::new("parameter", Category::Variable);
const RECORD_FIELD: SymbolKind = SymbolKind::new("record field", Category::Field);
const MODEL_PARAMETER: SymbolKind = SymbolKind::new("symbolic parameter", Category::Constant);
const LOCAL: SymbolKind = SymbolKind::new("bound name", Category::Variable);

/// The maximum number of passes over a model. A chain of aliases or definitions needs one more pass for each
/// name that is used before its declaration.
const MAX_PASSES: usize = 12;

/// The maximum number of component types that are listed for one variable.
const MAX_TYPES: usize = 20;

/// Builds the symbol index of `source`. In a well-formed model, variables are annotated with their inferred
/// types.
pub(crate) fn index(source: &SourceFile) -> Index {
    let mut parsed = parse(&source.text);
    parsed.model.resolve_bare_conditions();
    let is_valid = !parsed.diagnostics.iter().any(Diagnostic::is_error);
    let mut indexer = Indexer::of(&parsed.model, &source.text);
    if is_valid && let Some(system) = architecture(&parsed.model) {
        indexer.annotate(&system);
    }
    indexer.finish()
}

/// Lowers a model, and returns the system that has its rules.
fn architecture(model: &Model) -> Option<Arc<System>> {
    let constants = Constants::of(model, &BTreeMap::new()).ok()?;
    Some(paramcheck_rewriting_protocol::lower::lower(model, &constants).protocol?.architecture)
}

/// Returns the completions at the byte `offset`.
pub(crate) fn complete(source: &SourceFile, offset: usize) -> Vec<Completion> {
    // End an unfinished line, so that the parser does not take the next declaration for its continuation.
    let mut text = source.text.clone();
    if text.get(offset..).is_some_and(|rest| rest.trim_start_matches([' ', '\t']).starts_with(['\n', '\r'])) {
        text.insert(offset, ';');
    }
    let model = parse(&text).model;
    let indexer = Indexer::of(&model, &text);
    let environment = indexer.environment.clone();
    let index = indexer.finish();
    Cursor::complete(Rewriting, &source.text, &index, offset, &|cursor| {
        completion::suggest(cursor, &environment)
    })
}

fn kind_of(safety: &Safety) -> SymbolKind {
    match safety.kind {
        SafetyKind::Error => ERROR,
        SafetyKind::Invariant | SafetyKind::Lemma => INVARIANT,
    }
}

#[derive(Default)]
struct Indexer<'a> {
    text: &'a str,
    builder: IndexBuilder<'a>,
    environment: Environment<'a>,
    /// The component type whose variables need no prefix; empty outside of a component.
    owner: &'a str,
    /// The component types that declare states.
    automata: FxHashSet<&'a str>,
    /// The types of the symbols that parameters, quantifiers, `for` and `let` bind.
    local_types: FxHashMap<usize, &'a str>,
    /// The `system` declaration, or else the first rule.
    system: Option<Span>,
    /// The number of rules seen so far for each predicate.
    rule_counts: FxHashMap<&'a str, usize>,
    /// The symbols of a rule's parameters, keyed by the label of its first alternative.
    parameters: FxHashMap<String, Vec<usize>>,
    /// The symbols of the variables that `new` binds, keyed by the label of their rule.
    fresh: FxHashMap<String, Vec<usize>>,
}

impl<'a> Indexer<'a> {
    /// Indexes a model. Items may appear in any order, so the pass is repeated until it finds no further
    /// declarations or types.
    fn of(model: &'a Model, text: &'a str) -> Self {
        let mut indexer = Indexer::default();
        for _ in 0..MAX_PASSES {
            indexer = Indexer { text, environment: indexer.environment, ..Indexer::default() };
            model.items.iter().for_each(|item| indexer.announce(item));
            let known = indexer.environment.clone();
            model.items.iter().for_each(|item| indexer.item(item));
            if indexer.environment == known {
                break;
            }
        }
        indexer
    }

    fn finish(mut self) -> Index {
        let exposed = &self.environment.exposed;
        if !exposed.is_empty() {
            let is_exposed = |state: &Symbol| state.parent.is_empty() || exposed.contains(&*state.parent);
            self.builder.unite(|symbol| symbol.kind == VALUE || symbol.kind == STATE && is_exposed(symbol));
        }
        self.builder.set_system(self.system.unwrap_or_default());
        self.builder.finish(Rewriting, self.text, include_str!("editor/keywords.md"))
    }

    fn announce(&mut self, item: &'a Item) {
        match item {
            Item::Link(link) => {
                self.builder.announce(LINK, "", &link.name);
                self.announce_patterns(&link.forbids);
            }
            Item::Rule(rule) => {
                self.builder.announce(PREDICATE, "", &rule.head);
                rule.bodies.iter().for_each(|body| self.announce_patterns(&body.forbids));
            }
            Item::Safety(safety) => self.builder.announce(kind_of(safety), "", &safety.name),
            Item::Liveness(live) => self.builder.announce(LIVENESS, "", &live.name),
            Item::Response(response) => self.builder.announce(LIVENESS, "", &response.name),
            Item::Type(definition) => self.builder.announce(DATA_TYPE, "", &definition.name),
            Item::Definition(definition) => self.builder.announce(DEFINITION, "", &definition.name),
            Item::Procedure(procedure) => self.builder.announce(PROCEDURE, "", &procedure.name),
            Item::Action(action) => self.builder.announce(ACTION, "", &action.name),
            Item::Component(component) => {
                let owner = component.name.text.as_str();
                self.builder.announce(TYPE, "", &component.name);
                self.environment.types.insert(owner, Some(owner));
                for item in &component.items {
                    match item {
                        ComponentItem::States(states) => {
                            states.iter().for_each(|state| self.builder.announce(STATE, owner, state));
                            self.automata.insert(owner);
                            let variable = self.environment.entities.entry((owner, STATE_VARIABLE));
                            variable.or_insert(Entity::new(FIELD, None));
                        }
                        ComponentItem::Transition(transition) => {
                            transition.port.iter().for_each(|port| self.builder.announce(PORT, "", port));
                        }
                        ComponentItem::Guard(guard) => self.builder.announce(PORT, "", &guard.port),
                        ComponentItem::Init(_)
                        | ComponentItem::Final(_)
                        | ComponentItem::FinalWhen(_)
                        | ComponentItem::Variables(_) => {}
                    }
                }
            }
            _ => {}
        }
    }

    fn announce_patterns(&mut self, forbids: &'a [Forbid]) {
        forbids
            .iter()
            .flat_map(|forbid| &forbid.name)
            .for_each(|name| self.builder.announce(ERROR, "", name));
    }

    /// Adds the inferred types of variables and the ownership of parameters.
    fn annotate(&mut self, system: &System) {
        let types = |types: &[TypeId]| {
            let names = types.iter().take(MAX_TYPES).map(|&id| format!("`{}`", system.types[id].name));
            format!("of type {}", names.chain((types.len() > MAX_TYPES).then(|| "…".to_owned())).join(" or "))
        };
        for rule in system.rules.iter() {
            let parameters = self.parameters.get(&rule.label).into_iter().flatten();
            for (&symbol, parameter) in parameters.zip(system.predicates[rule.head].parameters.iter()) {
                let origin = match parameter.ownership {
                    Ownership::Owned => "created by this predicate",
                    Ownership::Borrowed => "created outside this predicate",
                };
                self.builder.note(symbol, format!("{}, {origin}", types(&parameter.types)));
            }
            let fresh = self.fresh.get(&rule.label).into_iter().flatten();
            for (&symbol, variable) in fresh.zip(rule.variables.iter().skip(rule.parameter_count)) {
                self.builder.note(symbol, format!("{}, in rule `{}`", types(&variable.types), rule.label));
            }
        }
    }

    fn global(&mut self, kind: SymbolKind, names: impl IntoIterator<Item = &'a Ident>) {
        for name in names {
            self.builder.mention(kind, "", name);
        }
    }

    /// Records a use of `name` as the first of `kinds` for which it is declared, if there is one.
    fn first_declared(&mut self, kinds: &[SymbolKind], name: &'a Ident) -> Option<usize> {
        let kind = kinds.iter().find(|&&kind| self.builder.has(kind, &name.text))?;
        Some(self.builder.mention(*kind, "", name))
    }

    fn variables(&mut self, names: impl IntoIterator<Item = &'a Ident>) {
        for name in names {
            self.builder.mention_bound(name);
        }
    }

    fn bind(&mut self, names: &'a [Ident]) -> Vec<usize> {
        names.iter().map(|name| self.builder.bind(VARIABLE, name)).collect()
    }

    fn item(&mut self, item: &'a Item) {
        let scope = self.builder.enter();
        match item {
            Item::Shape(shape) => self.shape(shape),
            Item::Constant(constant) => self.definition(CONSTANT, constant),
            Item::Definition(definition) => self.definition(DEFINITION, definition),
            Item::Procedure(procedure) => self.procedure(procedure),
            Item::Type(definition) => self.type_definition(definition),
            Item::Variables(variables) => self.declare_variables(variables),
            Item::Initial(constraint) | Item::Final(constraint) | Item::Assumption(constraint) => {
                self.values([&constraint.condition])
            }
            Item::Parameters(parameters) => self.declare_parameters(parameters),
            Item::Action(action) => {
                self.builder.declare(ACTION, "", &action.name, action.span);
                self.behavior(&action.behavior);
            }
            Item::Safety(safety) => {
                self.builder.declare(kind_of(safety), "", &safety.name, safety.span);
                self.values([&safety.body]);
            }
            Item::Component(component) => self.component(component),
            Item::Rule(rule) => self.rule(rule),
            Item::Link(link) => {
                self.builder.declare(LINK, "", &link.name, link.span);
                self.bind(&link.parameters);
                link.interactions.iter().for_each(|interaction| self.interaction(interaction));
                link.forbids.iter().for_each(|forbid| self.forbid(forbid));
            }
            Item::Critical(critical) => {
                self.builder.declare_unnamed(ERROR, "critical", critical.span);
                self.terms(&critical.states);
            }
            Item::System(system) => {
                self.system = Some(system.span);
                self.builder.declare_unnamed(SYSTEM, "system", system.span);
                if self.first_declared(&[PREDICATE, TYPE], &system.predicate).is_none() {
                    self.global(PREDICATE, [&system.predicate]);
                }
            }
            Item::Liveness(live) => {
                self.builder.declare(LIVENESS, "", &live.name, live.span);
                for states in live.from.iter().chain(&live.to) {
                    match states {
                        States::Named(None, name) if !self.builder.has(STATE, &name.text) => {
                            self.name(name);
                        }
                        States::Named(component, state) => self.state(component.as_ref(), state),
                        States::All(component) => self.global(TYPE, [component]),
                    }
                }
            }
            Item::Response(response) => {
                self.builder.declare(LIVENESS, "", &response.name, response.span);
                if let Some(binder) = &response.binder {
                    binder.groups().for_each(|group| self.bind_typed(LOCAL, &group.names, &group.domain));
                }
                if !response.is_recurrence {
                    self.values(&response.from);
                }
                self.values([&response.to]);
            }
            Item::Fairness(fairness) => {
                fairness.items.iter().flat_map(|item| &item.members).for_each(|item| self.transitions(item))
            }
        }

        for hint in item.hints() {
            self.first_declared(&[DEFINITION, LIVENESS], hint);
        }
        self.builder.leave(scope);
    }

    fn shape(&mut self, shape: &'a Shape) {
        self.system = Some(shape.span);
        self.builder.declare_unnamed(SYSTEM, "system", shape.span);
        for part in &shape.parts {
            self.global(TYPE, [&part.name]);
            if let Some(set) = &part.initial {
                self.states(&part.name.text, set);
            }
            self.initial_values(&part.name, &part.values);
        }
        self.global(LINK, &shape.links);
    }

    fn transitions(&mut self, transitions: &'a Transitions) {
        match transitions {
            Transitions::Others(_) => {}
            Transitions::Port(component, port) => {
                self.global(TYPE, component);
                if self.first_declared(&[PORT, ACTION], port).is_none() {
                    self.global(PORT, [port]);
                }
            }
            Transitions::AllInternal(component) => self.global(TYPE, [component]),
            Transitions::Internal(component, from, to) => {
                self.state(component.as_ref(), from);
                self.state(component.as_ref(), to);
            }
        }
    }

    fn component(&mut self, component: &'a Component) {
        let parent = component.name.text.as_str();
        self.builder.declare(TYPE, "", &component.name, component.span);
        self.owner = parent;

        for item in &component.items {
            let (from, port, to, span) = match item {
                ComponentItem::Variables(variables) => {
                    self.declare_variables(variables);
                    continue;
                }
                ComponentItem::States(states) => {
                    for state in states {
                        self.builder.declare(STATE, parent, state, state.span);
                    }
                    continue;
                }
                ComponentItem::Init(set) | ComponentItem::Final(set) => {
                    self.states(parent, set);
                    continue;
                }
                ComponentItem::FinalWhen(constraint) => {
                    self.values([&constraint.condition]);
                    continue;
                }
                ComponentItem::Guard(guard) => {
                    self.values(&guard.condition);
                    (&guard.states, Some(&guard.port), None, guard.span)
                }
                ComponentItem::Transition(edge) => {
                    let scope = self.builder.enter();
                    self.behavior(&edge.behavior);
                    self.builder.leave(scope);
                    (&edge.from, edge.port.as_ref(), Some(&edge.to), edge.span)
                }
            };
            let mut symbols = self.states(parent, from);
            symbols.extend(to.map(|to| self.builder.mention(STATE, parent, to)));
            if let Some(port) = port {
                let port = self.builder.define(PORT, "", port);
                self.builder.note(port, format!("offered by `{parent}`"));
                symbols.push(port);
            }
            symbols.into_iter().for_each(|symbol| self.builder.quote(symbol, span));
        }
        self.owner = "";
    }

    fn states(&mut self, parent: &'a str, set: &'a StateSet) -> Vec<usize> {
        let StateSet::Names(names) = set else { return Vec::new() };
        names.iter().map(|state| self.builder.mention(STATE, parent, state)).collect()
    }

    fn rule(&mut self, rule: &'a Rule) {
        self.system.get_or_insert(rule.span);
        self.builder.declare(PREDICATE, "", &rule.head, rule.span);
        // The variables of the rule are not visible in initial values.
        for atom in rule.bodies.iter().flat_map(|body| &body.atoms) {
            self.initial_values(&atom.name, &atom.values);
        }
        let mut parameters = self.bind(&rule.parameters);
        for body in &rule.bodies {
            let count = self.rule_counts.entry(&rule.head.text).or_default();
            *count += 1;
            let label = format!("{}.{count}", rule.head.text);
            let scope = self.builder.enter();
            let fresh = self.bind(&body.fresh);
            self.parameters.insert(label.clone(), std::mem::take(&mut parameters));
            self.fresh.insert(label, fresh);
            body.interactions.iter().for_each(|interaction| self.interaction(interaction));
            body.forbids.iter().for_each(|forbid| self.forbid(forbid));
            for atom in &body.atoms {
                let is_component = self.builder.has(TYPE, &atom.name.text);
                self.global(if is_component { TYPE } else { PREDICATE }, [&atom.name]);
                if let Some(set) = &atom.initial {
                    self.states(&atom.name.text, set);
                }
                self.variables(&atom.arguments);
            }
            self.builder.leave(scope);
        }
    }

    fn interaction(&mut self, interaction: &'a Interaction) {
        for atom in &interaction.atoms {
            let has = |kind| self.builder.has(kind, &atom.name.text);
            let is_link = interaction.single().is_some() && has(LINK) && !has(PORT);
            self.global(TYPE, &atom.qualifier);
            self.global(if is_link { LINK } else { PORT }, [&atom.name]);
            self.variables(&atom.arguments);
        }
        for quantified in &interaction.quantified {
            self.global(PORT, [&quantified.port]);
            match &quantified.region {
                Region::In { predicate, arguments } => {
                    self.global(PREDICATE, [predicate]);
                    self.variables(arguments.iter().flatten());
                }
                Region::Around { side, within } => {
                    self.variables(side.iter().map(|(_, name)| name));
                    self.global(PREDICATE, within);
                }
            }
        }
    }

    fn forbid(&mut self, forbid: &'a Forbid) {
        match &forbid.name {
            Some(name) => {
                self.builder.declare(ERROR, "", name, forbid.span);
            }
            None => self.builder.declare_unnamed(ERROR, "forbidden", forbid.span),
        }
        for atom in forbid.patterns.iter().flat_map(|pattern| &pattern.atoms) {
            self.state(atom.qualifier.as_ref(), &atom.name);
            self.variables(&atom.arguments);
        }
    }

    /// Records `Type.state`. Without a type, records the state in every component type that has it.
    fn state(&mut self, component: Option<&'a Ident>, state: &'a Ident) {
        self.global(TYPE, component);
        let parents = match component {
            Some(component) => vec![component.text.as_str()],
            None => self.builder.parents(STATE, &state.text).to_vec(),
        };
        for parent in parents {
            self.builder.mention(STATE, parent, state);
        }
    }

    fn terms(&mut self, terms: &'a [CountTerm]) {
        terms.iter().for_each(|term| self.state(term.component.as_ref(), &term.state));
    }

    /// Indexes a formula over components. The parser limits its depth.
    fn component_formula(&mut self, formula: &'a ComponentFormula) {
        match formula {
            ComponentFormula::Wsks(wsks) => self.formula(&wsks.formula),
            ComponentFormula::Arrangement(arrangement) => {
                self.set(&arrangement.first);
                for (relation, set) in &arrangement.rest {
                    self.relation(relation);
                    self.set(set);
                }
            }
        }
    }

    fn formula(&mut self, formula: &'a WsksFormula) {
        match formula {
            WsksFormula::Constant(..) => {}
            WsksFormula::Atom(WsksAtom { left, right, .. }) => {
                self.set(left);
                self.set(right);
            }
            WsksFormula::Structural(atom) => self.structural_atom(atom),
            WsksFormula::Not(inner, _) => self.formula(inner),
            WsksFormula::And(parts) | WsksFormula::Or(parts) => {
                parts.iter().for_each(|part| self.formula(part))
            }
            WsksFormula::Implies(left, right) | WsksFormula::Iff(left, right) => {
                self.formula(left);
                self.formula(right);
            }
            WsksFormula::Quantified(quantified) => {
                let scope = self.builder.enter();
                self.bind(&quantified.variables);
                self.formula(&quantified.body);
                self.builder.leave(scope);
            }
        }
    }

    fn structural_atom(&mut self, atom: &'a StructuralAtom) {
        self.unqualified(&atom.subject);
        match &atom.position {
            Position::Related(relation, other) => {
                self.relation(relation);
                self.unqualified(other);
            }
            Position::Next(other, among) => {
                self.unqualified(other);
                among.iter().for_each(|set| self.set(set));
            }
            Position::End(_, among) => self.set(among),
        }
    }

    fn relation(&mut self, relation: &'a Relation) {
        match relation {
            Relation::Side(_) | Relation::Above | Relation::Below => {}
            Relation::Within(predicate) => self.global(PREDICATE, [predicate]),
            Relation::Closure(link) => self.global(LINK, [link]),
            Relation::Meets(left, right) => self.global(PORT, left.iter().chain(right)),
        }
    }

    fn set(&mut self, set: &'a WsksName) {
        match &set.component {
            Some(component) => self.state(Some(component), &set.name),
            None => self.unqualified(&set.name),
        }
    }

    /// Records a name in a formula. It is looked up as a variable, a state, a component type and a predicate,
    /// in this order.
    fn unqualified(&mut self, name: &'a Ident) {
        if self.builder.mention_bound(name).is_some() {
            return;
        }
        match [TYPE, PREDICATE].into_iter().find(|&kind| self.builder.has(kind, &name.text)) {
            Some(kind) if !self.builder.has(STATE, &name.text) => self.global(kind, [name]),
            _ => self.state(None, name),
        }
    }
}
