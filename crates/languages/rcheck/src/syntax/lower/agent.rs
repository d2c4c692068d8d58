//! Lowering of agents and instances: their conditions, relabelings and commands.

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::automaton::{self, Edge};
use super::context::Context;
use super::names::{Global, Names};
use super::scope::{Messages, ModelScope, constant};
use super::value::{Lowering, Scope, Value};
use crate::syntax::ast::{self, Assignment, Expr, PartKind};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{
    Action, Agent, AgentId, Atom, Command, Instance, LocalId, MessageId, System, Term, Type,
};

/// Type-checks the body of every guard, including unused ones, with placeholder values for the parameters.
pub(super) fn guards(context: &mut Context<'_>, names: &Names<'_>, system: &System) {
    for (position, guard) in names.guards.iter().enumerate() {
        let scope = ModelScope {
            names,
            system,
            agent: None,
            messages: Messages::All,
            has_channel: true,
            has_properties: true,
            description: "a guard",
        };
        let parameters = guard.tree.parameters.iter().zip(&guard.types);
        let parameters =
            parameters.map(|(parameter, ty)| (parameter.name.text.as_str(), constant(0, *ty))).collect();
        context.guards.push(position);
        Lowering { names, system, scope: &scope }.body(context, &guard.tree.body, &parameters);
        context.guards.pop();
    }
}

/// Lowers the agent definitions into `system`.
pub(super) fn agents(context: &mut Context<'_>, names: &Names<'_>, system: &mut System) {
    for (id, agent) in names.agents.enumerate() {
        system.agents[id] = AgentLowering { names, system, id }.agent(context, agent.tree);
    }
}

/// Lowers one agent definition.
struct AgentLowering<'a, 'f> {
    names: &'a Names<'f>,
    system: &'a System,
    id: AgentId,
}

impl AgentLowering<'_, '_> {
    fn scope(&self, description: &'static str) -> ModelScope<'_, '_> {
        ModelScope {
            names: self.names,
            system: self.system,
            agent: Some(self.id),
            messages: Messages::None,
            has_channel: false,
            has_properties: false,
            description,
        }
    }

    fn agent(&self, context: &mut Context<'_>, tree: &ast::Agent) -> Agent {
        let Agent { name, locals, .. } = &self.system.agents[self.id];
        let mut agent = Agent::idle(name.clone(), locals.clone());
        agent.relabels = self.system.properties.iter().map(|_| None).collect();
        for part in &tree.parts {
            match &part.kind {
                PartKind::Local(_) => {}
                PartKind::Init(expr) => {
                    agent.init = self.condition(context, &self.scope("`init`"), expr);
                }
                PartKind::ReceiveGuard(expr) => {
                    let scope = ModelScope { has_channel: true, ..self.scope("`receive-guard`") };
                    agent.receive_guard = self.condition(context, &scope, expr);
                }
                PartKind::Relabel(all) => self.relabel(context, &mut agent, all),
                PartKind::Repeat(process) => {
                    let mut edges = automaton::Automaton::new(self.system.syntax);
                    edges.process(context, process);
                    agent.locations = edges.locations;
                    let commands = edges.edges.iter().map(|edge| self.command(context, edge));
                    agent.commands = commands.collect();
                }
            }
        }
        agent
    }

    fn condition(&self, context: &mut Context<'_>, scope: &ModelScope<'_, '_>, expr: &Expr) -> Term<Atom> {
        self.of(context, scope, expr, Type::Bool)
    }

    /// Lowers an expression of type `ty`. After an error, returns a placeholder; the system is then
    /// discarded.
    fn of(&self, context: &mut Context<'_>, scope: &ModelScope<'_, '_>, expr: &Expr, ty: Type) -> Term<Atom> {
        let lowering = Lowering { names: self.names, system: self.system, scope };
        lowering.of(context, expr, ty).unwrap_or(Term::Constant(1))
    }

    fn relabel(&self, context: &mut Context<'_>, agent: &mut Agent, all: &[(Ident, Expr)]) {
        let mut spans: Vec<Option<Span>> = vec![None; self.system.properties.len()];
        for (name, value) in all {
            let Some(Global::Property(id)) = self.names.global(&name.text) else {
                let message = format!("unknown property variable `{}`", name.text);
                let diagnostic = Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "not declared");
                let known = self.system.properties.iter().map(|variable| variable.name.as_str());
                context.report(match nearest(&name.text, known) {
                    Some(near) => diagnostic.help(suggestion(near)),
                    None => diagnostic.help("declare it: `property-variables: name : type`"),
                });
                continue;
            };
            let ty = self.system.properties[id].ty;
            agent.relabels[id] = Some(self.of(context, &self.scope("`relabel`"), value, ty));
            if let Some(first) = spans[id.index()].replace(name.span) {
                context.report(assigned_twice(name, "relabeled", first));
            }
        }
    }

    fn command(&self, context: &mut Context<'_>, edge: &Edge<'_>) -> Command {
        let command = edge.command;
        let data = self.data(context, &command.data);
        let sent: FxHashSet<MessageId> = data.iter().map(|(id, _)| *id).collect();
        let action = self.action(context, &command.action, &sent);
        let receives = !matches!(command.action, ast::Action::Send(..));
        let (messages, guard, update) = match receives {
            true => (Messages::All, "this condition", "an assignment"),
            false => (Messages::None, "the precondition of a send", "the update of a send"),
        };
        let scope = ModelScope { messages, ..self.scope(guard) };
        let guard = self.condition(context, &scope, &command.guard);
        let scope = ModelScope { messages, ..self.scope(update) };
        let update = self.update(context, &scope, &command.update);
        Command {
            label: command.label.as_ref().map(|label| label.text.clone()),
            span: edge.span,
            source: edge.source,
            target: edge.target,
            guard,
            action,
            data,
            update,
        }
    }

    fn action(&self, context: &mut Context<'_>, action: &ast::Action, sent: &FxHashSet<MessageId>) -> Action {
        match action {
            ast::Action::Send(channel, to) => {
                let channel = self.channel(context, channel);
                let messages = Messages::Sent(sent);
                let scope = ModelScope {
                    messages,
                    has_channel: true,
                    has_properties: true,
                    ..self.scope("a send guard")
                };
                Action::Send { channel, to: self.condition(context, &scope, to) }
            }
            ast::Action::Receive(channel) => Action::Receive { channel: self.channel(context, channel) },
            ast::Action::Get(provider) => {
                let scope = ModelScope { has_properties: true, ..self.scope("`GET@`") };
                let lowering = Lowering { names: self.names, system: self.system, scope: &scope };
                match lowering.any(context, provider) {
                    Some(Value { term, ty: Type::Location, .. }) => Action::GetFrom(term),
                    Some(Value { term, ty: Type::Bool, .. }) => Action::GetBy(term),
                    Some(_) => {
                        let message =
                            "expected an instance or a condition on property variables after `GET@`";
                        context.report(Diagnostic::new(&codes::WRONG_TYPE, message, provider.span, ""));
                        Action::GetBy(Term::Constant(1))
                    }
                    None => Action::GetBy(Term::Constant(1)),
                }
            }
            ast::Action::Supply { is_myself, .. } => Action::Supply { is_myself: *is_myself },
        }
    }

    fn channel(&self, context: &mut Context<'_>, channel: &ast::Channel) -> Term<Atom> {
        let Some(name) = &channel.name else { return Term::Constant(crate::syntax::model::BROADCAST) };
        let scope = self.scope("a channel expression");
        let Some(value) = scope.name(context, name, channel.span, false) else {
            return Term::Constant(1);
        };
        if value.ty != Type::Channel {
            let is = super::value::type_name(self.system, value.ty);
            let message = format!("expected a channel, but `{name}` is {is}");
            context.report(
                Diagnostic::new(&codes::NOT_A_CHANNEL, message, channel.span, "")
                    .help("use a value of `enum channel {…}`, a variable of type `channel`, or `*`"),
            );
        }
        value.term
    }

    /// Lowers the data that a command sends.
    fn data(&self, context: &mut Context<'_>, all: &[Assignment]) -> Vec<(MessageId, Term<Atom>)> {
        let scope = self.scope("the data of a message");
        let target = |context: &mut Context<'_>, name: &Ident| match self.names.global(&name.text) {
            Some(Global::Message(id)) => Some((id, self.system.messages.get(id)?.ty)),
            _ => {
                let message = format!("unknown message variable `{}`", name.text);
                let diagnostic = Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "not declared");
                let known = self.system.messages.iter().map(|variable| variable.name.as_str());
                context.report(match nearest(&name.text, known) {
                    Some(near) => diagnostic.help(suggestion(near)),
                    None => diagnostic.help("declare it: `message-structure: NAME : type`"),
                });
                None
            }
        };
        self.assignments(context, &scope, all, "sent", target)
    }

    /// Lowers a command's assignments to local variables.
    fn update(
        &self,
        context: &mut Context<'_>,
        scope: &ModelScope<'_, '_>,
        all: &[Assignment],
    ) -> Vec<(LocalId, Term<Atom>)> {
        let locals = &self.system.agents[self.id].locals;
        let target = |context: &mut Context<'_>, name: &Ident| {
            let found = self.names.agents[self.id].locals.get(name.text.as_str());
            if let Some(local) = found {
                return Some((*local, locals.get(*local)?.ty));
            }
            let agent = &self.system.agents[self.id].name;
            let message = format!("`{agent}` has no local variable `{}`", name.text);
            let diagnostic = Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "not declared");
            let near = nearest(&name.text, locals.iter().map(|variable| variable.name.as_str()));
            context.report(match (near, self.names.global(&name.text)) {
                (_, Some(global)) => diagnostic.help(format!(
                    "`{}` is {}; only local variables can be assigned",
                    name.text,
                    global.what()
                )),
                (Some(near), None) => diagnostic.help(suggestion(near)),
                (None, None) => diagnostic.help(format!("declare it: `local: {} : type`", name.text)),
            });
            None
        };
        self.assignments(context, scope, all, "assigned", target)
    }

    fn assignments<I: Idx>(
        &self,
        context: &mut Context<'_>,
        scope: &ModelScope<'_, '_>,
        all: &[Assignment],
        verb: &str,
        target: impl Fn(&mut Context<'_>, &Ident) -> Option<(I, Type)>,
    ) -> Vec<(I, Term<Atom>)> {
        let mut lowered: Vec<(I, Term<Atom>)> = Vec::new();
        let mut spans: Vec<Span> = Vec::new();
        for Assignment { name, value } in all {
            let Some((id, ty)) = target(context, name) else { continue };
            let first = lowered.iter().zip(&spans).find(|((other, _), _)| *other == id);
            if let Some((_, first)) = first {
                let diagnostic = assigned_twice(name, verb, *first);
                context.report(diagnostic);
                continue;
            }
            let value = self.of(context, scope, value, ty);
            lowered.push((id, value));
            spans.push(name.span);
        }
        lowered
    }
}

fn assigned_twice(name: &Ident, verb: &str, first: Span) -> Diagnostic {
    let message = format!("`{}` is {verb} twice", name.text);
    Diagnostic::new(&codes::ASSIGNED_TWICE, message, name.span, "repeated here")
        .label(first, "first occurrence here")
        .help("the assignments are simultaneous, so each variable can have only one")
}

/// Lowers the instances into `system`.
pub(super) fn instances(context: &mut Context<'_>, names: &Names<'_>, system: &mut System) {
    for tree in &names.instances {
        let Some(agent) = names.agent(context, &tree.agent) else { continue };
        system.instances.push(Instance {
            name: tree.name.text.clone(),
            agent,
            init: Term::Constant(1),
            bounds: Vec::new(),
        });
    }
    if !context.is_error_free() || system.instances.len() != names.instances.len() {
        return;
    }
    let mut inits = Vec::new();
    for (tree, instance) in names.instances.iter().zip(system.instances.iter()) {
        let lowering = AgentLowering { names, system, id: instance.agent };
        let scope = lowering.scope("the initial condition of an instance");
        inits.push(lowering.condition(context, &scope, &tree.init));
    }
    for (instance, init) in system.instances.iter_mut().zip(inits) {
        instance.init = init;
    }
}
