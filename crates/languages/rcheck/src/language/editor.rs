//! Editor support for R-CHECK: the index of a model's names.
//!
//! Local variables and labels belong to their agent type. `k-x` denotes the `x` of each agent type that `k` may have.

mod completion;

use paramcheck_driver::editor::{Cursor, IndexBuilder, Name};
use paramcheck_interface::editor::{Category, Completion, Index, SymbolKind};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::{SourceFile, Span};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::syntax::ast::{
    Action, Agent, Channel, Command, Declaration, Expr, ExprKind, File, Item, ItemKind, PartKind, TypeName,
};
use crate::syntax::parser::{Options, parse};
use crate::syntax::vocabulary::Rcheck;

const AGENT: SymbolKind = SymbolKind::new("agent type", Category::Class);
const TYPE: SymbolKind = SymbolKind::new("type", Category::Enum);
const VALUE: SymbolKind = SymbolKind::new("value", Category::EnumMember);
const MESSAGE_VARIABLE: SymbolKind = SymbolKind::new("message variable", Category::Field);
const PROPERTY_VARIABLE: SymbolKind = SymbolKind::new("property variable", Category::Field);
const GUARD: SymbolKind = SymbolKind::new("guard", Category::Function);
const INSTANCE: SymbolKind = SymbolKind::new("instance", Category::Constant);
const LOCAL: SymbolKind = SymbolKind::new("local variable", Category::Variable);
const LABEL: SymbolKind = SymbolKind::new("label", Category::Function);
const VARIABLE: SymbolKind = SymbolKind::new("variable", Category::Variable);
const PROPERTY: SymbolKind = SymbolKind::new("property", Category::Property);

/// The symbol kinds that are visible in the whole file, in lookup order.
const GLOBAL: [SymbolKind; 7] = [VALUE, MESSAGE_VARIABLE, PROPERTY_VARIABLE, INSTANCE, GUARD, AGENT, TYPE];

/// Builds the symbol index of `source`.
pub(super) fn index(source: &SourceFile) -> Index {
    build(&parse(&source.text, Options::default()).file, &source.text)
}

/// Returns the completions at the byte `offset`.
pub(super) fn complete(source: &SourceFile, offset: usize) -> Vec<Completion> {
    let file = parse(&source.text, Options::default()).file;
    let index = build(&file, &source.text);
    Cursor::complete(Rcheck::default(), &source.text, &index, offset, &|cursor| {
        completion::suggest(&file, cursor)
    })
}

fn build(file: &File, text: &str) -> Index {
    let mut indexer = Indexer::default();
    for agent in file.agents() {
        let parent = &agent.name.text;
        agent.locals().for_each(|local| indexer.builder.announce(LOCAL, parent, &local.name));
        let labels = agent.commands().into_iter().flat_map(|(_, command)| &command.label);
        labels.for_each(|label| indexer.builder.announce(LABEL, parent, label));
    }
    file.items.iter().for_each(|item| indexer.definitions(item));
    file.items.iter().for_each(|item| indexer.uses(&item.kind));
    indexer.builder.finish(Rcheck::default(), text, include_str!("editor/keywords.md"))
}

#[derive(Default)]
struct Indexer<'a> {
    builder: IndexBuilder<'a>,
    /// The agent types of each instance and quantified variable, by symbol.
    agent_types: FxHashMap<usize, FxHashSet<&'a str>>,
    /// The agent type whose local variables are in scope; empty if there is none.
    agent: &'a str,
    property_count: usize,
}

impl<'a> Indexer<'a> {
    fn declare(
        &mut self,
        kind: SymbolKind,
        parent: &'a str,
        declarations: impl IntoIterator<Item = &'a Declaration>,
    ) {
        for declaration in declarations {
            self.builder.declare(kind, parent, &declaration.name, declaration.span);
        }
    }

    fn values(&mut self, names: &'a [Ident], span: Span) {
        for name in names {
            let symbol = self.builder.declare(VALUE, "", name, name.span);
            self.builder.quote(symbol, span);
        }
    }

    fn definitions(&mut self, item: &'a Item) {
        match &item.kind {
            ItemKind::Channels(channels) => self.values(channels, item.span),
            ItemKind::Enum(name, values) => {
                self.builder.declare(TYPE, "", name, item.span);
                self.values(values, item.span);
            }
            ItemKind::Messages(variables) => self.declare(MESSAGE_VARIABLE, "", variables),
            ItemKind::Properties(variables) => self.declare(PROPERTY_VARIABLE, "", variables),
            ItemKind::Guard(guard) => {
                self.builder.declare(GUARD, "", &guard.name, item.span);
            }
            ItemKind::Agent(agent) => {
                self.builder.declare(AGENT, "", &agent.name, item.span);
                self.declare(LOCAL, &agent.name.text, agent.locals());
                for (span, command) in agent.commands() {
                    let Some(label) = &command.label else { continue };
                    let symbol = self.builder.declare(LABEL, &agent.name.text, label, span);
                    let is_producer = matches!(command.action, Action::Send(..) | Action::Supply { .. });
                    let when = if is_producer { "before" } else { "after" };
                    self.builder
                        .note(symbol, format!("In a property, this label holds just {when} its step."));
                }
            }
            ItemKind::System(instances) => {
                self.builder.set_system(item.span);
                for instance in instances {
                    let symbol = self.builder.declare(INSTANCE, "", &instance.name, instance.span);
                    self.agent_types.entry(symbol).or_default().insert(&instance.agent.text);
                }
            }
            ItemKind::Spec(_) => {
                self.property_count += 1;
                self.builder.declare_unnamed(PROPERTY, &format!("SPEC {}", self.property_count), item.span);
            }
        }
    }

    fn uses(&mut self, item: &'a ItemKind) {
        self.agent = "";
        match item {
            ItemKind::Channels(_) | ItemKind::Enum(..) => {}
            ItemKind::Messages(variables) | ItemKind::Properties(variables) => self.types(variables),
            ItemKind::Guard(guard) => {
                self.types(&guard.parameters);
                let scope = self.builder.enter();
                for parameter in &guard.parameters {
                    let symbol = self.builder.bind(VARIABLE, &parameter.name);
                    self.builder.quote(symbol, parameter.name.span.to(parameter.span));
                }
                self.expression(&guard.body);
                self.builder.leave(scope);
            }
            ItemKind::Agent(agent) => self.agent(agent),
            ItemKind::System(instances) => {
                for instance in instances {
                    self.lookup(&[AGENT], "", (&instance.agent).into());
                    self.agent = &instance.agent.text;
                    self.expression(&instance.init);
                }
            }
            ItemKind::Spec(formula) => self.expression(formula),
        }
    }

    fn agent(&mut self, agent: &'a Agent) {
        self.agent = &agent.name.text;
        for part in &agent.parts {
            match &part.kind {
                PartKind::Local(variables) => self.types(variables),
                PartKind::Init(condition) | PartKind::ReceiveGuard(condition) => self.expression(condition),
                PartKind::Relabel(pairs) => {
                    pairs.iter().for_each(|(name, value)| self.assignment(name, value))
                }
                PartKind::Repeat(_) => {}
            }
        }
        agent.commands().into_iter().for_each(|(_, command)| self.command(command));
    }

    fn command(&mut self, command: &'a Command) {
        self.expression(&command.guard);
        if let Action::Send(channel, _) | Action::Receive(channel) = &command.action
            && let Channel { span, name: Some(name) } = channel
        {
            self.name(suffix(name, *span));
        }
        if let Action::Send(_, partners) | Action::Get(partners) = &command.action {
            self.expression(partners);
        }
        for assignment in command.data.iter().chain(&command.update) {
            self.assignment(&assignment.name, &assignment.value);
        }
    }

    fn assignment(&mut self, name: &'a Ident, value: &'a Expr) {
        self.name(name.into());
        self.expression(value);
    }

    fn types(&mut self, declarations: &'a [Declaration]) {
        for declaration in declarations {
            if let TypeName::Named(name) = &declaration.ty {
                self.lookup(&[TYPE], "", suffix(name, declaration.span));
            }
        }
    }

    /// Indexes an expression. The recursion is safe because the parser limits the depth of expressions.
    fn expression(&mut self, expr: &'a Expr) {
        let scope = self.builder.enter();
        match &expr.kind {
            ExprKind::Name(name) | ExprKind::Property(name) => {
                self.name(suffix(name, expr.span));
            }
            ExprKind::Call(name, _) | ExprKind::Location(name) => {
                self.name(name.into());
            }
            ExprKind::Qualified(owner, field) => self.qualified(owner, field),
            ExprKind::Quantified { variable, kinds, .. } => {
                for kind in kinds {
                    self.name(kind.into());
                }
                let symbol = self.builder.bind(VARIABLE, variable);
                self.agent_types.insert(symbol, kinds.iter().map(|kind| kind.text.as_str()).collect());
            }
            _ => {}
        }
        expr.children(&mut |child| self.expression(child));
        self.builder.leave(scope);
    }

    /// Records `owner-field`.
    fn qualified(&mut self, owner: &'a Ident, field: &'a Ident) {
        let owner = self.name(owner.into());
        self.lookup(&[PROPERTY_VARIABLE], "", field.into());
        let Some(types) = owner.and_then(|owner| self.agent_types.get(&owner)) else { return };
        for kind in [LOCAL, LABEL] {
            let mut parents = self.builder.parents(kind, &field.text).to_vec();
            parents.retain(|parent| parent.is_empty() || types.contains(parent) || types.contains("Agent"));
            for parent in parents {
                self.builder.mention(kind, parent, field);
            }
        }
    }

    fn name(&mut self, name: Name<'a>) -> Option<usize> {
        let local = self.builder.mention_bound(name).or_else(|| self.lookup(&[LOCAL], self.agent, name));
        local.or_else(|| self.lookup(&GLOBAL, "", name))
    }

    /// Records a use of `name` as the first of `kinds` that defines it.
    fn lookup(&mut self, kinds: &[SymbolKind], parent: &'a str, name: Name<'a>) -> Option<usize> {
        let kind = kinds.iter().find(|&&kind| self.builder.find(kind, parent, name.text).is_some())?;
        Some(self.builder.mention(*kind, parent, name))
    }
}

/// The name at the end of `span`. The span may start with a prefix such as `@`.
fn suffix(text: &str, span: Span) -> Name<'_> {
    Name { text, span: Span::new(span.end.saturating_sub(text.len()), span.end) }
}
