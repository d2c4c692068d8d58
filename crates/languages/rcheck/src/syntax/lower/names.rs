//! Collects the names that a file declares, and resolves the types of variables.
//!
//! Enums, their values, channels, message variables, property variables, guards, agents and instances share
//! one global namespace. Each agent has its own namespace for locals and labels, which must not shadow a
//! global name.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::context::{Context, MAX_INSTANCES};
use crate::syntax::ast::{self, Declaration, File, ItemKind, TypeName};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{
    self, AgentId, Enum, EnumId, InstanceId, LocalId, MessageId, PropertyId, System, Type, Variable,
};
use crate::syntax::vocabulary::Syntax;

/// The meaning of a global name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Global {
    Enum,
    Case(EnumId, usize),
    Channel(usize),
    Message(MessageId),
    Property(PropertyId),
    Guard(usize),
    Agent(AgentId),
    Instance(InstanceId),
}

impl Global {
    pub(super) fn what(self) -> &'static str {
        match self {
            Global::Enum => "an enum",
            Global::Case(..) => "an enum value",
            Global::Channel(_) => "a channel",
            Global::Message(_) => "a message variable",
            Global::Property(_) => "a property variable",
            Global::Guard(_) => "a guard",
            Global::Agent(_) => "an agent",
            Global::Instance(_) => "an instance",
        }
    }
}

/// A guard, and the types of its parameters.
pub(super) struct Guard<'f> {
    pub(super) tree: &'f ast::Guard,
    pub(super) types: Vec<Type>,
}

/// An agent, with its local variables and labels by name.
pub(super) struct Agent<'f> {
    pub(super) tree: &'f ast::Agent,
    pub(super) locals: FxHashMap<&'f str, LocalId>,
    /// The span of each local's declaration.
    pub(super) spans: IndexVec<LocalId, Span>,
    pub(super) labels: FxHashMap<&'f str, Span>,
}

/// All names that a file declares.
pub(super) struct Names<'f> {
    pub(super) globals: FxHashMap<&'f str, (Global, Span)>,
    pub(super) guards: Vec<Guard<'f>>,
    pub(super) agents: IndexVec<AgentId, Agent<'f>>,
    /// The instances in the order of [`System::instances`].
    pub(super) instances: Vec<&'f ast::Instance>,
}

impl<'f> Names<'f> {
    /// Looks up a global name.
    pub(super) fn global(&self, name: &str) -> Option<Global> {
        self.globals.get(name).map(|(global, _)| *global)
    }

    /// Looks up a property variable, and reports an error if there is none with this name.
    pub(super) fn property(
        &self,
        context: &mut Context<'_>,
        system: &System,
        name: &str,
        span: Span,
    ) -> Option<PropertyId> {
        if let Some(Global::Property(id)) = self.global(name) {
            return Some(id);
        }
        let near = nearest(name, system.properties.iter().map(|variable| variable.name.as_str()));
        let message = format!("unknown property variable `{name}`");
        let help = near.map(|near| format!("did you mean `@{near}`?"));
        context.report(Diagnostic {
            help,
            ..Diagnostic::new(&codes::UNKNOWN_NAME, message, span, "not declared")
        });
        None
    }

    /// Looks up an agent type, and reports an error if there is none with this name.
    pub(super) fn agent(&self, context: &mut Context<'_>, name: &Ident) -> Option<AgentId> {
        if let Some(Global::Agent(id)) = self.global(&name.text) {
            return Some(id);
        }
        let names = self.agents.iter().map(|agent| agent.tree.name.text.as_str());
        let diagnostic = Diagnostic::new(
            &codes::UNKNOWN_AGENT,
            format!("unknown agent `{}`", name.text),
            name.span,
            "not declared",
        );
        context.report(match (nearest(&name.text, names), self.global(&name.text)) {
            (Some(near), _) => diagnostic.help(suggestion(near)),
            (None, Some(other)) => diagnostic.help(format!("`{}` is {}", name.text, other.what())),
            (None, None) => diagnostic,
        });
        None
    }
}

/// Declares `name`. If it is already declared, reports an error and returns `false`.
fn declare<'f>(
    context: &mut Context<'_>,
    globals: &mut FxHashMap<&'f str, (Global, Span)>,
    name: &'f Ident,
    global: Global,
) -> bool {
    if let Some((first, span)) = globals.get(name.text.as_str()) {
        context.report(taken(name, first.what(), *span));
        return false;
    }
    globals.insert(&name.text, (global, name.span));
    true
}

/// Builds the diagnostic for a duplicate name.
pub(super) fn taken(name: &Ident, what: &str, first: Span) -> Diagnostic {
    let message = format!("the name `{}` is already used for {what}", name.text);
    Diagnostic::new(&codes::DUPLICATE, message, name.span, "repeated here")
        .label(first, "first occurrence here")
}

/// Collects the names of `file`, and creates a system with its enums, variables and empty agents. Enums are
/// collected first, because a variable's type may be declared after the variable.
pub(super) fn collect<'f>(context: &mut Context<'_>, file: &'f File) -> (System, Names<'f>) {
    let mut system = empty(file.syntax);
    let mut names = Names {
        globals: FxHashMap::default(),
        guards: Vec::new(),
        agents: IndexVec::new(),
        instances: Vec::new(),
    };
    let enums = enums(context, file, &mut system, &mut names.globals);
    let types = Types { enums: &enums, syntax: file.syntax };
    for item in &file.items {
        match &item.kind {
            ItemKind::Channels(_) | ItemKind::Enum(..) | ItemKind::System(_) | ItemKind::Spec(_) => {}
            ItemKind::Messages(all) | ItemKind::Properties(all) => {
                let is_message = matches!(item.kind, ItemKind::Messages(_));
                for declaration in all {
                    let Some(ty) = types.of(context, declaration) else { continue };
                    let variable = Variable { name: declaration.name.text.clone(), ty };
                    let mut is_new = |global| declare(context, &mut names.globals, &declaration.name, global);
                    if is_message && is_new(Global::Message(Idx::new(system.messages.len()))) {
                        system.messages.push(variable);
                    } else if !is_message && is_new(Global::Property(Idx::new(system.properties.len()))) {
                        system.properties.push(variable);
                    }
                }
            }
            ItemKind::Guard(guard) => {
                let global = Global::Guard(names.guards.len());
                declare(context, &mut names.globals, &guard.name, global);
                let types =
                    guard.parameters.iter().filter_map(|parameter| types.of(context, parameter)).collect();
                names.guards.push(Guard { tree: guard, types });
            }
            ItemKind::Agent(agent) => {
                let id = AgentId::new(names.agents.len());
                declare(context, &mut names.globals, &agent.name, Global::Agent(id));
                names.agents.push(Agent {
                    tree: agent,
                    locals: FxHashMap::default(),
                    spans: IndexVec::new(),
                    labels: FxHashMap::default(),
                });
            }
        }
    }
    instances(context, file, &mut names);
    parameters(context, file, &names);

    let Names { agents, globals, .. } = &mut names;
    for agent in agents.iter_mut() {
        let locals = locals(context, &types, globals, agent);
        system.agents.push(model::Agent::idle(agent.tree.name.text.clone(), locals));
        labels(context, globals, agent);
    }
    bound_variables(context, file, &names);
    if file.syntax == Syntax::Article {
        built_in_values(context, &names);
    }
    (system, names)
}

/// Reports the declarations of words that always denote a built-in value in the article's syntax.
fn built_in_values(context: &mut Context<'_>, names: &Names<'_>) {
    let mut declared = Vec::new();
    for (name, (global, span)) in &names.globals {
        if *global != Global::Enum {
            declared.push((*name, *span));
        }
    }
    let locals = names.agents.iter().flat_map(|agent| agent.tree.locals());
    let parameters = names.guards.iter().flat_map(|guard| &guard.tree.parameters);
    for Declaration { name, .. } in locals.chain(parameters) {
        declared.push((&name.text, name.span));
    }

    for (name, span) in declared {
        if matches!(name, "channel" | "True" | "False") {
            let message = format!("the name `{name}` is already used for a built-in value");
            context.report(Diagnostic::new(&codes::DUPLICATE, message, span, "").help("choose another name"));
        }
    }
}

fn empty(syntax: Syntax) -> System {
    System {
        syntax,
        as_rcheck: false,
        enums: IndexVec::new(),
        channels: vec!["*".to_owned()],
        messages: IndexVec::new(),
        properties: IndexVec::new(),
        agents: IndexVec::new(),
        instances: IndexVec::new(),
        specs: Vec::new(),
    }
}

/// Declares the enums and returns their types by name. `channel` counts as an enum.
fn enums<'f>(
    context: &mut Context<'_>,
    file: &'f File,
    system: &mut System,
    globals: &mut FxHashMap<&'f str, (Global, Span)>,
) -> FxHashMap<&'f str, Type> {
    let mut enums = FxHashMap::default();
    enums.insert("channel", Type::Channel);
    for item in &file.items {
        match &item.kind {
            ItemKind::Channels(channels) => declare_channels(context, channels, system, globals),
            ItemKind::Enum(name, cases) => {
                let is_new = declare(context, globals, name, Global::Enum);
                if name.text == "channel" {
                    declare_channels(context, cases, system, globals);
                    continue;
                }
                let id = EnumId::new(system.enums.len());
                let mut known = Vec::new();
                for case in cases {
                    if declare(context, globals, case, Global::Case(id, known.len())) {
                        known.push(case.text.clone());
                    }
                }
                system.enums.push(Enum { name: name.text.clone(), cases: known });
                if is_new {
                    enums.insert(&name.text, Type::Enum(id));
                }
            }
            _ => {}
        }
    }
    enums
}

fn declare_channels<'f>(
    context: &mut Context<'_>,
    channels: &'f [Ident],
    system: &mut System,
    globals: &mut FxHashMap<&'f str, (Global, Span)>,
) {
    for channel in channels {
        if declare(context, globals, channel, Global::Channel(system.channels.len())) {
            system.channels.push(channel.text.clone());
        }
    }
}

/// Resolves type names.
struct Types<'a, 'f> {
    enums: &'a FxHashMap<&'f str, Type>,
    syntax: Syntax,
}

impl Types<'_, '_> {
    fn of(&self, context: &mut Context<'_>, declaration: &Declaration) -> Option<Type> {
        let span = declaration.span;
        let alias = match &declaration.ty {
            TypeName::Named(name) if !self.enums.contains_key(name.as_str()) => TypeName::alias(name),
            _ => None,
        };
        let ty = match &alias {
            Some(alias) if self.syntax == Syntax::Article => alias,
            _ => &declaration.ty,
        };

        match ty {
            TypeName::Bool => Some(Type::Bool),
            TypeName::Int => Some(Type::Int),
            TypeName::Location => Some(Type::Location),

            TypeName::Range(low, high) if low > high => {
                let message = format!("the range `{low}..{high}` is empty");
                let diagnostic = Diagnostic::new(&codes::EMPTY_RANGE, message, span, "");
                context.report(diagnostic.help(format!("write the lower bound first: `{high}..{low}`")));
                None
            }
            TypeName::Range(low, high) => Some(Type::Range(*low, *high)),

            TypeName::Named(name) => {
                let known = self.enums.get(name.as_str()).copied();
                if known.is_none() {
                    let message = format!("unknown type `{name}`");
                    let diagnostic = Diagnostic::new(&codes::UNKNOWN_TYPE, message, span, "not declared");
                    let words = ["bool", "int", "location"];
                    let mut names: Vec<&str> = self.enums.keys().copied().chain(words).collect();
                    names.sort_unstable();
                    let meant =
                        alias.as_ref().map(|alias| if *alias == TypeName::Bool { "bool" } else { "int" });
                    context.report(diagnostic.help(match meant.or_else(|| nearest(name, names)) {
                        Some(near) => suggestion(near),
                        None => format!(
                            "use `bool`, `int`, a range such as `0..5`, `location` or `channel`, \
                             or declare `enum {name} {{…}}`"
                        ),
                    }));
                }
                known
            }
        }
    }
}

fn instances<'f>(context: &mut Context<'_>, file: &'f File, names: &mut Names<'f>) {
    let mut first: Option<Span> = None;
    for item in &file.items {
        let ItemKind::System(all) = &item.kind else { continue };
        if let Some(first) = first {
            context.report(
                Diagnostic::new(
                    &codes::NO_SYSTEM,
                    "duplicate `system` declaration",
                    item.span,
                    "repeated here",
                )
                .label(first, "first occurrence here")
                .help("list all instances in one `system`, separated by `||`"),
            );
            continue;
        }
        first = Some(item.span);
        if all.len() > MAX_INSTANCES {
            let message = format!("the system has more than {MAX_INSTANCES} instances");
            context.report(Diagnostic::new(&codes::TOO_LARGE, message, item.span, ""));
            continue;
        }
        for instance in all {
            let global = Global::Instance(InstanceId::new(names.instances.len()));
            declare(context, &mut names.globals, &instance.name, global);
            names.instances.push(instance);
        }
    }
    if first.is_none() {
        let end = file.items.last().map_or(Span::default(), |item| Span::new(item.span.end, item.span.end));
        context.report(
            Diagnostic::new(&codes::NO_SYSTEM, "missing `system` declaration", end, "")
                .help("list the instances: `system = Client(c1, true) || Client(c2, true)`"),
        );
    }
}

/// Checks that the parameters of each guard differ from one another and from all global names. In the
/// article's syntax, a parameter may shadow a channel.
fn parameters(context: &mut Context<'_>, file: &File, names: &Names<'_>) {
    for guard in &names.guards {
        let mut seen: FxHashMap<&str, Span> = FxHashMap::default();
        for parameter in &guard.tree.parameters {
            let name = &parameter.name;
            let global = names.globals.get(name.text.as_str());
            let hides =
                |global: Global| matches!(global, Global::Channel(_)) && file.syntax == Syntax::Article;
            if let Some(first) = seen.insert(&name.text, name.span) {
                context.report(taken(name, "a parameter", first));
            } else if let Some((global, span)) = global.filter(|(global, _)| !hides(*global)) {
                context.report(taken(name, global.what(), *span));
            }
        }
    }
}

fn locals<'f>(
    context: &mut Context<'_>,
    types: &Types<'_, '_>,
    globals: &FxHashMap<&'f str, (Global, Span)>,
    agent: &mut Agent<'f>,
) -> IndexVec<LocalId, Variable> {
    let mut variables = IndexVec::new();
    for declaration in agent.tree.locals() {
        let name = &declaration.name;
        let ty = types.of(context, declaration);
        if let Some((global, span)) = globals.get(name.text.as_str()) {
            context.report(taken(name, global.what(), *span));
        } else if let Some(first) = agent.locals.get(name.text.as_str()) {
            context.report(taken(name, "a local variable", agent.spans[*first]));
        } else if let Some(ty) = ty {
            let local = variables.push(Variable { name: name.text.clone(), ty });
            agent.locals.insert(&name.text, local);
            agent.spans.push(name.span);
        }
    }
    variables
}

fn labels<'f>(
    context: &mut Context<'_>,
    globals: &FxHashMap<&'f str, (Global, Span)>,
    agent: &mut Agent<'f>,
) {
    for label in agent.tree.commands().into_iter().filter_map(|(_, command)| command.label.as_ref()) {
        let local = agent.locals.get(label.text.as_str()).and_then(|local| agent.spans.get(*local));
        if let Some((global, span)) = globals.get(label.text.as_str()) {
            context.report(taken(label, global.what(), *span));
        } else if let Some(span) = local {
            context.report(taken(label, "a local variable", *span));
        } else if let Some(span) = agent.labels.get(label.text.as_str()) {
            context.report(taken(label, "a label", *span));
        } else {
            agent.labels.insert(&label.text, label.span);
        }
    }
}

/// Checks that each bound variable differs from those of enclosing quantifiers and from all global names.
fn bound_variables(context: &mut Context<'_>, file: &File, names: &Names<'_>) {
    for item in &file.items {
        if let ItemKind::Spec(formula) = &item.kind {
            bound_in(context, names, formula, &mut Vec::new());
        }
    }
}

fn bound_in<'f>(
    context: &mut Context<'_>,
    names: &Names<'_>,
    expr: &'f ast::Expr,
    around: &mut Vec<&'f Ident>,
) {
    if let ast::ExprKind::Quantified { variable, .. } = &expr.kind {
        if let Some((global, span)) = names.globals.get(variable.text.as_str()) {
            context.report(taken(variable, global.what(), *span));
        } else if let Some(outer) = around.iter().find(|outer| outer.text == variable.text) {
            context.report(taken(variable, "the variable of an enclosing quantifier", outer.span));
        }
        around.push(variable);
    }
    expr.children(&mut |child| bound_in(context, names, child, around));
    if matches!(expr.kind, ast::ExprKind::Quantified { .. }) {
        around.pop();
    }
}
