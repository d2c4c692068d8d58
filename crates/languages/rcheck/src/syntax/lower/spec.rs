//! Lowering of properties: temporal operators, state conditions, and quantifiers over instances, which are
//! expanded.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_temporal::formula::{Binary, Modality};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::context::{Context, MAX_NODES};
use super::names::{Global, Names};
use super::scope::constant;
use super::value::{Lowering, Scope, Value, type_name};
use super::{misplaced, observation};
use crate::syntax::ast::{self, Expr, ExprKind, File, ItemKind, Level, Operator, Temporal, Word};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::Proposition::{Observed, State};
use crate::syntax::model::{
    AgentId, Formula, InstanceId, Moment, Observation, Spec, StateAtom, System, Term, Type,
};
use crate::syntax::vocabulary::Syntax;

/// An instance and its agent type. If a quantifier ranges over a type without instances, its body is still
/// type-checked, with a placeholder instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct InstanceRef {
    pub(super) agent: AgentId,
    pub(super) instance: InstanceId,
}

/// The bound variables and their instances, innermost last.
pub(super) type Bound = Vec<(String, Span, InstanceRef)>;

/// Lowers the properties into `system`.
pub(super) fn specs(context: &mut Context<'_>, file: &File, names: &Names<'_>, system: &mut System) {
    let mut specs = Vec::new();
    for item in &file.items {
        let ItemKind::Spec(expr) = &item.kind else { continue };
        let mut lowering = SpecLowering {
            names,
            system,
            bound: Vec::new(),
            observations: Vec::new(),
            fields: BTreeMap::new(),
        };
        let formula = lowering.formula(context, expr);
        let text = super::precedence::check(expr, context.text, &mut context.diagnostics);
        let number = specs.len() + 1;
        let observations = lowering.observations;
        specs.extend(formula.map(|formula| Spec { number, text, span: expr.span, formula, observations }));
    }
    system.specs = specs;
}

/// Lowers one property.
struct SpecLowering<'a, 'f> {
    names: &'a Names<'f>,
    system: &'a System,
    bound: Bound,
    observations: Vec<Observation>,
    /// The type of each field that is accessed through a bound variable. It must be the same for all
    /// instances.
    fields: BTreeMap<(Span, String), (Type, AgentId)>,
}

impl SpecLowering<'_, '_> {
    /// Lowers a subformula. The height of the tree bounds the recursion.
    fn formula(&mut self, context: &mut Context<'_>, expr: &Expr) -> Option<Formula> {
        context.nodes += 1;
        if context.nodes > MAX_NODES {
            let message = "the property is too large after expanding quantifiers";
            if !context.diagnostics.iter().any(|diagnostic| diagnostic.code == &codes::TOO_LARGE) {
                let help = format!("the limit is {MAX_NODES} expression nodes");
                context.report(Diagnostic::new(&codes::TOO_LARGE, message, expr.span, "").help(help));
            }
            return None;
        }

        match &expr.kind {
            ExprKind::Parenthesized(inner) => self.formula(context, inner),
            ExprKind::Not(inner) => Some(not(self.formula(context, inner)?)),
            ExprKind::Temporal(operator, inner) => {
                let inner = self.formula(context, inner)?;
                Some(match operator {
                    Temporal::Next => inner.next(),
                    Temporal::Finally => inner.finally(),
                    Temporal::Globally => inner.globally(),
                })
            }

            ExprKind::Observed { is_diamond, observation, body } => {
                let lowered = observation::lower(context, self.names, self.system, &self.bound, observation);
                let body = self.formula(context, body);
                let lowered = lowered?;
                let body = body?;
                let known = self.observations.iter().position(|earlier| *earlier == lowered);
                let observation = known.unwrap_or_else(|| {
                    self.observations.push(lowered);
                    self.observations.len() - 1
                });
                let modality = if *is_diamond { Modality::Diamond } else { Modality::Box };
                Some(Formula::Observation(modality, Observed(observation), Box::new(body)))
            }

            ExprKind::Quantified { is_universal, variable, kinds, body } => {
                self.quantified(context, *is_universal, variable, kinds, body)
            }
            ExprKind::Chain(first, rest)
                if rest.iter().all(|(operator, _)| operator.level() < Level::Comparison) =>
            {
                self.chain(context, first, rest)
            }
            _ => Some(Formula::Atom(State(condition(context, self.names, self.system, &self.bound, expr)?))),
        }
    }

    fn chain(
        &mut self,
        context: &mut Context<'_>,
        first: &Expr,
        rest: &[(Operator, Expr)],
    ) -> Option<Formula> {
        let operands = std::iter::once(first).chain(rest.iter().map(|(_, operand)| operand));
        let lowered: Vec<Option<Formula>> = operands.map(|operand| self.formula(context, operand)).collect();
        let lowered: Option<Vec<Formula>> = lowered.into_iter().collect();
        let mut lowered = lowered?.into_iter();
        let level = rest.first().map_or(Level::And, |(operator, _)| operator.level());
        Some(match level {
            Level::And => all(lowered.collect()),
            Level::Or => any(lowered.collect()),
            Level::Implies => {
                let last = lowered.next_back()?;
                lowered.rfold(last, |right, left| any(vec![not(left), right]))
            }
            _ => {
                let first = lowered.next()?;
                rest.iter().zip(lowered).fold(first, |left, ((operator, _), right)| {
                    let operator = match operator {
                        Operator::Until => Binary::Until,
                        Operator::Release => Binary::Release,
                        Operator::WeakUntil => Binary::WeakUntil,
                        _ => return iff(left, right),
                    };
                    Formula::Binary(operator, Box::new(left), Box::new(right))
                })
            }
        })
    }

    fn quantified(
        &mut self,
        context: &mut Context<'_>,
        is_universal: bool,
        variable: &Ident,
        kinds: &[Ident],
        body: &Expr,
    ) -> Option<Formula> {
        let all_agents =
            kinds.iter().any(|kind| kind.text == "Agent" && self.names.global("Agent").is_none());
        let mut agents: Vec<AgentId> = Vec::new();
        for kind in kinds {
            match all_agents && kind.text == "Agent" {
                true => agents.extend(self.system.agents.indices()),
                false => agents.push(self.names.agent(context, kind)?),
            }
        }

        if let Some(kind) = kinds.iter().find(|kind| kind.text == "Agent")
            && self.system.agents.indices().any(|agent| !agents.contains(&agent))
        {
            let message = "`Agent` is ambiguous here, because an agent type has that name";
            let help = "rename the type: in a quantifier, `Agent` also means all types";
            context.report(Diagnostic::new(&codes::MISPLACED_NAME, message, kind.span, "").help(help));
            return None;
        }

        let mut lowered = Vec::new();
        let mut is_error_free = true;
        for (instance, declared) in self.system.instances.enumerate() {
            if agents.contains(&declared.agent) {
                let instance_ref = InstanceRef { agent: declared.agent, instance };
                match self.with(context, variable, instance_ref, body) {
                    Some(formula) => lowered.push(formula),
                    None => is_error_free = false,
                }
            }
            if context.nodes > MAX_NODES {
                return None;
            }
        }
        if !all_agents {
            for agent in agents {
                if !self.system.instances.iter().any(|instance| instance.agent == agent) {
                    let instance_ref = InstanceRef { agent, instance: InstanceId::new(0) };
                    is_error_free &= self.with(context, variable, instance_ref, body).is_some();
                }
            }
        }
        let formula = if is_universal { all(lowered) } else { any(lowered) };
        is_error_free.then_some(formula)
    }

    fn with(
        &mut self,
        context: &mut Context<'_>,
        variable: &Ident,
        instance_ref: InstanceRef,
        body: &Expr,
    ) -> Option<Formula> {
        self.bound.push((variable.text.clone(), variable.span, instance_ref));
        self.note_fields(context, body);
        let formula = self.formula(context, body);
        self.bound.pop();
        formula
    }

    /// Checks that each field accessed through the innermost bound variable has the same type in all
    /// instances.
    fn note_fields(&mut self, context: &mut Context<'_>, body: &Expr) {
        if let ExprKind::Qualified(of, field) = &body.kind
            && let Some((variable, binder_span, instance_ref)) = self.bound.last()
            && *variable == of.text
            && let Some(ty) = field_type(self.names, self.system, instance_ref.agent, &field.text)
        {
            let (known, first) =
                *self.fields.entry((*binder_span, field.text.clone())).or_insert((ty, instance_ref.agent));
            if !known.fits(ty) {
                let [earlier, other] = [(known, first), (ty, instance_ref.agent)].map(|(ty, agent)| {
                    format!("{} in `{}`", type_name(self.system, ty), self.system.agents[agent].name)
                });
                let message = format!("`{}` is {earlier}, but {other}", field.text);
                context.report(Diagnostic::new(&codes::WRONG_TYPE, message, field.span, ""));
            }
        }
        body.children(&mut |child| self.note_fields(context, child));
    }
}

/// Lowers `expr` as a state condition.
pub(super) fn condition(
    context: &mut Context<'_>,
    names: &Names<'_>,
    system: &System,
    bound: &Bound,
    expr: &Expr,
) -> Option<Term<StateAtom>> {
    Lowering { names, system, scope: &StateScope { names, system, bound } }.condition(context, expr)
}

fn not(formula: Formula) -> Formula {
    match formula {
        Formula::Atom(State(term)) => Formula::Atom(State(Term::Not(Box::new(term)))),
        other => Formula::Not(Box::new(other)),
    }
}

/// Builds a conjunction. If all operands are state conditions, the result is a single state condition.
fn all(lowered: Vec<Formula>) -> Formula {
    match states(&lowered) {
        Some(terms) => Formula::Atom(State(Term::All(terms))),
        None => Formula::And(lowered),
    }
}

fn any(lowered: Vec<Formula>) -> Formula {
    match states(&lowered) {
        Some(terms) => Formula::Atom(State(Term::Any(terms))),
        None => Formula::Or(lowered),
    }
}

fn iff(left: Formula, right: Formula) -> Formula {
    match (left, right) {
        (Formula::Atom(State(left)), Formula::Atom(State(right))) => {
            Formula::Atom(State(Term::Iff(Box::new(left), Box::new(right))))
        }
        (left, right) => Formula::Iff(Box::new(left), Box::new(right)),
    }
}

fn states(lowered: &[Formula]) -> Option<Vec<Term<StateAtom>>> {
    let terms = lowered.iter().map(|formula| match formula {
        Formula::Atom(State(term)) => Some(term.clone()),
        _ => None,
    });
    terms.collect()
}

/// Returns the type of a local variable or label of `agent`.
fn field_type(names: &Names<'_>, system: &System, agent: AgentId, field: &str) -> Option<Type> {
    let named = &names.agents[agent];
    if let Some(local) = named.locals.get(field) {
        return system.agents[agent].locals.get(*local).map(|local| local.ty);
    }
    let identity = (field == NAME).then_some(Type::Location);
    named.labels.contains_key(field).then_some(Type::Bool).or(identity)
}

/// `k-name` denotes the instance `k` itself, unless its agent has a local or a label called `name`.
const NAME: &str = "name";

/// Returns the value of `of-field`, if it denotes the instance itself.
pub(super) fn identity<A>(names: &Names<'_>, of: InstanceRef, field: &str) -> Option<Value<A>> {
    let named = &names.agents[of.agent];
    let is_hidden = named.locals.contains_key(NAME) || named.labels.contains_key(NAME);
    (field == NAME && !is_hidden).then(|| constant(of.instance.index(), Type::Location))
}

/// Resolves `name` as a bound variable or as the name of an instance.
pub(super) fn instance_ref(
    names: &Names<'_>,
    system: &System,
    bound: &Bound,
    name: &str,
) -> Option<InstanceRef> {
    if let Some((_, _, instance_ref)) = bound.iter().rev().find(|(variable, _, _)| variable == name) {
        return Some(*instance_ref);
    }
    match names.global(name) {
        Some(Global::Instance(instance)) => {
            Some(InstanceRef { agent: system.instances.get(instance)?.agent, instance })
        }
        _ => None,
    }
}

/// Returns the value of `global`, if it is a constant.
pub(super) fn constant_of<A>(global: Global) -> Option<Value<A>> {
    Some(match global {
        Global::Case(id, case) => constant(case, Type::Enum(id)),
        Global::Channel(channel) => constant(channel, Type::Channel),
        Global::Instance(id) => constant(id.index(), Type::Location),
        _ => return None,
    })
}

/// The names that are in scope in a state condition.
struct StateScope<'a, 'f> {
    names: &'a Names<'f>,
    system: &'a System,
    bound: &'a Bound,
}

impl StateScope<'_, '_> {
    fn instance_ref(&self, context: &mut Context<'_>, of: &Ident) -> Option<InstanceRef> {
        let found = instance_ref(self.names, self.system, self.bound, &of.text);
        if found.is_none() {
            let message = format!("unknown instance `{}`", of.text);
            let known: Vec<&str> =
                self.names.instances.iter().map(|instance| instance.name.text.as_str()).collect();
            let is_kind = self.system.agents.iter().any(|agent| agent.name == of.text);
            let help = match nearest(&of.text, known.iter().copied()) {
                _ if is_kind => {
                    "this is an agent type; name one of its instances, or quantify over them".to_owned()
                }
                Some(near) => suggestion(near),
                None => format!("the system has {}", listed(&known)),
            };
            context
                .report(Diagnostic::new(&codes::UNKNOWN_NAME, message, of.span, "not declared").help(help));
        }
        found
    }
}

impl Scope for StateScope<'_, '_> {
    type Atom = StateAtom;

    fn name(&self, context: &mut Context<'_>, name: &str, span: Span, _: bool) -> Option<Value<StateAtom>> {
        if let Some(InstanceRef { instance, .. }) = instance_ref(self.names, self.system, self.bound, name) {
            return Some(constant(instance.index(), Type::Location));
        }
        let global = self.names.global(name);
        if let Some(value) = global.and_then(constant_of) {
            return Some(value);
        }
        if name == "PROGRESS" && global.is_none() {
            return Some(Value::atom(StateAtom::Progress, Type::Bool));
        }
        context.report(no_value(self.names, name, global, span));
        None
    }

    fn property(&self, context: &mut Context<'_>, name: &str, span: Span) -> Option<Value<StateAtom>> {
        let message = format!("`@{name}` cannot be used in a state condition");
        context.report(
            Diagnostic::new(&codes::MISPLACED_NAME, message, span, "").help(format!(
                "use an observation to refer to the addressees: `<<exists(@{name} = …)>> true`"
            )),
        );
        None
    }

    fn word(&self, context: &mut Context<'_>, word: Word, span: Span) -> Option<Value<StateAtom>> {
        if word == Word::Sender && self.names.global("sender").is_some() {
            return self.name(context, "sender", span, false);
        }
        let word = word.spelling(self.system.syntax);
        let message = format!("`{word}` cannot be used in a state condition");
        context.report(
            Diagnostic::new(&codes::MISPLACED_NAME, message, span, "")
                .help("use an observation to refer to a message: `<<sender = k & chan = c>> true`"),
        );
        None
    }

    fn qualified(&self, context: &mut Context<'_>, of: &Ident, field: &Ident) -> Option<Value<StateAtom>> {
        let instance_ref @ InstanceRef { agent, instance } = self.instance_ref(context, of)?;
        if let Some(value) = identity(self.names, instance_ref, &field.text) {
            return Some(value);
        }
        let named = &self.names.agents[agent];
        let definition = &self.system.agents[agent];
        if let Some(local) = named.locals.get(field.text.as_str()) {
            let ty = definition.locals.get(*local)?.ty;
            return Some(Value::atom(StateAtom::Local(instance, *local), ty));
        }
        let is_labeled = |label: &Option<String>| label.as_deref() == Some(field.text.as_str());
        let command = definition.commands.iter().position(|command| is_labeled(&command.label));
        if let Some(command) = command {
            let produces = definition.commands.get(command)?.action.produces();
            let moment = if produces { Moment::Before } else { Moment::After };
            return Some(Value::atom(StateAtom::Label(instance, command, moment), Type::Bool));
        }
        if field.text == "state" && self.system.syntax == Syntax::Article {
            return self.location(context, of);
        }

        let locals = definition.locals.iter().map(|local| local.name.as_str());
        let known: Vec<&str> =
            locals.chain(definition.commands.iter().filter_map(|command| command.label.as_deref())).collect();
        let message = format!("`{}` has no variable or label `{}`", of.text, field.text);
        let kind = format!("not declared in `{}`", definition.name);
        let diagnostic = Diagnostic::new(&codes::UNKNOWN_FIELD, message, field.span, kind);
        context.report(diagnostic.help(match nearest(&field.text, known.iter().copied()) {
            Some(near) => format!("did you mean `{}-{near}`?", of.text),
            None if known.is_empty() => "the agent has no variables or labels".to_owned(),
            None => format!("the agent has {}", listed(&known)),
        }));
        None
    }

    fn location(&self, context: &mut Context<'_>, of: &Ident) -> Option<Value<StateAtom>> {
        let InstanceRef { agent, instance } = self.instance_ref(context, of)?;
        let last = self.system.agents[agent].locations as i64 - 1;
        Some(Value::atom(StateAtom::Location(instance), Type::Range(0, last)))
    }

    fn other(&self, context: &mut Context<'_>, expr: &ast::Expr) {
        if let Some(what) = misplaced::what(&expr.kind) {
            let message = format!("{what} is not allowed in a comparison or in arithmetic");
            context.report(
                Diagnostic::new(
                    &codes::MISPLACED_OPERATOR,
                    message,
                    expr.span,
                    "this has no value in a single state",
                )
                .help("combine formulas with `&`, `|`, `->` or `<->`"),
            );
        }
    }
}

/// Formats the first few of `names` as a list.
fn listed(names: &[&str]) -> String {
    const MAX_SHOWN: usize = 6;
    let shown: Vec<String> = names.iter().take(MAX_SHOWN).map(|name| format!("`{name}`")).collect();
    let more = if names.len() > MAX_SHOWN { ", …" } else { "" };
    format!("{}{more}", shown.join(", "))
}

/// Builds the diagnostic for a name that has no value in a property.
pub(super) fn no_value(names: &Names<'_>, name: &str, global: Option<Global>, span: Span) -> Diagnostic {
    if let Some(global) = global {
        let message = format!("`{name}`, {}, cannot be used in a state condition", global.what());
        let diagnostic = Diagnostic::new(&codes::MISPLACED_NAME, message, span, "");
        return match global {
            Global::Message(_) | Global::Property(_) => {
                diagnostic.help(format!("use an observation to refer to a message: `<<{name} = …>> true`"))
            }
            _ => diagnostic,
        };
    }
    let message = format!("unknown instance or constant `{name}`");
    let diagnostic = Diagnostic::new(&codes::UNKNOWN_NAME, message, span, "not declared");
    let owner = names
        .agents
        .iter()
        .find(|agent| agent.locals.contains_key(name) || agent.labels.contains_key(name))
        .and_then(|agent| {
            names.instances.iter().find(|instance| instance.agent.text == agent.tree.name.text)
        });
    let mut known: Vec<&str> = names.globals.keys().copied().collect();
    known.sort_unstable();
    match (owner, nearest(name, known)) {
        (Some(owner), _) => diagnostic.help(format!("name the instance: `{}-{name}`", owner.name.text)),
        // The article's formulas write `ch` for the channel.
        (None, _) if name == "ch" => diagnostic.help("write `chan`, in an observation"),
        (None, Some(near)) => diagnostic.help(suggestion(near)),
        (None, None) => diagnostic,
    }
}
