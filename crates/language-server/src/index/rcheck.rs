//! The names of a system in R-CHECK.
//!
//! All definitions are collected first: a name may be used before it. Locals and labels belong to their agent,
//! parameters and variables of quantifiers to a scope, all else to the file. `k-x` means the `x` of each agent that
//! `k` may be.

use paramcheck_rcheck::ast::{
    Action, Agent, Channel, Command, Declaration, Expr, ExprKind, File, ItemKind, PartKind, TypeName,
};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::{Builder, Index, Kind};

/// What belongs to the whole file.
const GLOBAL: [Kind; 7] = [
    Kind::Value,
    Kind::MessageVariable,
    Kind::PropertyVariable,
    Kind::Instance,
    Kind::Guard,
    Kind::Agents,
    Kind::Type,
];

/// The index of a tree.
pub(crate) fn index(tree: &File) -> Index {
    let agents = tree.agents().map(|agent| &*agent.name.text).collect();
    let instances = tree.instances().map(|one| (&*one.name.text, &*one.agent.text)).collect();
    let mut walker = Walker { builder: Builder::default(), agents, instances, agent: "", bound: Vec::new() };
    tree.items.iter().for_each(|item| walker.definitions(&item.kind));
    tree.items.iter().for_each(|item| walker.uses(&item.kind));
    walker.builder.finish()
}

struct Walker<'a> {
    builder: Builder,
    /// The names of all agents.
    agents: Vec<&'a str>,
    /// The agent of each instance.
    instances: FxHashMap<&'a str, &'a str>,
    /// Whose locals are seen; empty outside of agents.
    agent: &'a str,
    /// Parameters and variables of quantifiers, the innermost last: name, scope, and the agents that it may be.
    bound: Vec<(&'a str, String, &'a [Ident])>,
}

impl<'a> Walker<'a> {
    fn define(&mut self, kind: Kind, container: &str, names: impl IntoIterator<Item = &'a Ident>) {
        names.into_iter().for_each(|name| self.builder.define(kind, container, name));
    }

    fn definitions(&mut self, item: &'a ItemKind) {
        let names = |all: &'a [Declaration]| all.iter().map(|one| &one.name);
        match item {
            ItemKind::Channels(channels) => self.define(Kind::Value, "", channels),
            ItemKind::Enum(name, cases) => {
                self.define(Kind::Type, "", [name]);
                self.define(Kind::Value, "", cases);
            }
            ItemKind::Messages(all) => self.define(Kind::MessageVariable, "", names(all)),
            ItemKind::Properties(all) => self.define(Kind::PropertyVariable, "", names(all)),
            ItemKind::Guard(guard) => self.define(Kind::Guard, "", [&guard.name]),
            ItemKind::Agent(agent) => {
                self.define(Kind::Agents, "", [&agent.name]);
                self.define(Kind::Local, &agent.name.text, agent.locals().map(|one| &one.name));
                self.define(
                    Kind::Label,
                    &agent.name.text,
                    agent.commands().into_iter().flat_map(|(_, one)| &one.label),
                );
            }
            ItemKind::System(all) => self.define(Kind::Instance, "", all.iter().map(|one| &one.name)),
            ItemKind::Spec(_) => {}
        }
    }

    fn uses(&mut self, item: &'a ItemKind) {
        self.agent = "";
        match item {
            ItemKind::Channels(_) | ItemKind::Enum(..) => {}
            ItemKind::Messages(all) | ItemKind::Properties(all) => self.types(all),
            ItemKind::Guard(guard) => {
                self.types(&guard.parameters);
                guard.parameters.iter().for_each(|one| self.bind(&one.name, &[]));
                self.expression(&guard.body);
                self.bound.clear();
            }
            ItemKind::Agent(agent) => self.parts(agent),
            ItemKind::System(instances) => {
                for instance in instances {
                    self.known(&[Kind::Agents], "", &instance.agent);
                    self.agent = &instance.agent.text;
                    self.expression(&instance.init);
                }
            }
            ItemKind::Spec(formula) => self.expression(formula),
        }
    }

    fn parts(&mut self, agent: &'a Agent) {
        self.agent = &agent.name.text;
        for part in &agent.parts {
            match &part.kind {
                PartKind::Local(all) => self.types(all),
                PartKind::Init(condition) | PartKind::ReceiveGuard(condition) => self.expression(condition),
                PartKind::Relabel(all) => all.iter().for_each(|(name, value)| self.assignment(name, value)),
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
            self.name(&ending(name, *span));
        }
        if let Action::Send(_, whom) | Action::Get(whom) = &command.action {
            self.expression(whom);
        }
        command.data.iter().chain(&command.update).for_each(|one| self.assignment(&one.name, &one.value));
    }

    fn assignment(&mut self, name: &Ident, value: &'a Expr) {
        self.name(name);
        self.expression(value);
    }

    fn types(&mut self, all: &[Declaration]) {
        for one in all {
            if let TypeName::Named(name) = &one.ty {
                self.known(&[Kind::Type], "", &ending(name, one.span));
            }
        }
    }

    fn bind(&mut self, name: &'a Ident, agents: &'a [Ident]) {
        let scope = self.builder.scope();
        self.builder.define(Kind::Variable, &scope, name);
        self.bound.push((&name.text, scope, agents));
    }

    /// The recursion is bounded by the height of trees.
    fn expression(&mut self, expr: &'a Expr) {
        let outer = self.bound.len();
        match &expr.kind {
            ExprKind::Name(name) | ExprKind::Property(name) => self.name(&ending(name, expr.span)),
            ExprKind::Call(name, _) | ExprKind::Place(name) => self.name(name),
            ExprKind::Qualified(of, field) => {
                self.name(of);
                self.known(&[Kind::PropertyVariable], "", field);
                for agent in self.agents_of(&of.text) {
                    self.known(&[Kind::Local, Kind::Label], agent, field);
                }
            }
            ExprKind::Quantified { variable, kinds, .. } => {
                kinds.iter().for_each(|kind| self.name(kind));
                self.bind(variable, kinds);
            }
            _ => {}
        }
        expr.children(&mut |child| self.expression(child));
        self.bound.truncate(outer);
    }

    /// The agents that an instance, or the variable of a quantifier, may be.
    fn agents_of(&self, name: &str) -> Vec<&'a str> {
        let Some((_, _, kinds)) = self.bound.iter().rfind(|(variable, ..)| *variable == name) else {
            return self.instances.get(name).into_iter().copied().collect();
        };
        let all = self.agents.iter().copied();
        all.filter(|agent| kinds.iter().any(|kind| kind.text == *agent || kind.text == "Agent")).collect()
    }

    fn name(&mut self, name: &Ident) {
        if let Some((_, scope, _)) = self.bound.iter().rfind(|(variable, ..)| *variable == name.text) {
            self.builder.mention(Kind::Variable, scope, name);
        } else if !self.known(&[Kind::Local], self.agent, name) {
            self.known(&GLOBAL, "", name);
        }
    }

    /// Notes a name as the first of these kinds that it is defined as; whether there is one.
    fn known(&mut self, kinds: &[Kind], container: &str, name: &Ident) -> bool {
        let is_defined = |kind: &&Kind| {
            self.builder.known.contains_key(&(**kind, container.to_owned(), name.text.clone()))
        };
        let Some(kind) = kinds.iter().find(is_defined) else { return false };
        self.builder.mention(*kind, container, name);
        true
    }
}

/// The name with which a place ends: an `@` before it is no part of it.
fn ending(name: &str, span: Span) -> Ident {
    Ident { text: name.to_owned(), span: Span::new(span.end.saturating_sub(name.len()), span.end) }
}
