//! Name resolution for expressions.
//!
//! The context of an expression ([`Setting`]) determines which names are in scope, which agent they belong
//! to, and which constructs are allowed. Misplaced constructs are reported.

use std::collections::BTreeSet;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::constant::parameter;
use super::names::unknown;
use crate::syntax::ast::{self, ExprKind, Quantifier, Reference};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{AgentRef, Expr, KindId, NameId, StigmergyId, System, Variable};

/// The context in which an expression appears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Setting {
    /// A process of this agent type.
    Process(KindId),
    /// The link predicate of this stigmergy.
    Link(StigmergyId),
    /// A `where` clause, with the type of the picking agent and, if it is given, the type of the candidates.
    Where(KindId, Option<KindId>),
    /// A property or an assumption.
    Formula,
}

/// A local variable of a block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Local {
    /// A scalar, by its index among the locals.
    Number(usize),
    /// An array of picked agents: the index of its first element, and its length.
    Picked(usize, usize),
}

/// Resolves the names in expressions.
pub(super) struct Resolver<'a> {
    pub(super) system: &'a System,
    pub(super) setting: Setting,
    /// The locals assigned so far, by name.
    pub(super) locals: Vec<(String, Local)>,
    /// The names of all locals of the block, including those that are assigned later.
    pub(super) later: Vec<String>,
    /// The stigmergic variables of the acting agent's type that have been read.
    pub(super) reads: BTreeSet<NameId>,
    /// The variables bound by quantifiers, innermost last.
    bound: Vec<(String, KindId)>,
    pub(super) diagnostics: &'a mut Vec<Diagnostic>,
}

impl<'a> Resolver<'a> {
    pub(super) fn new(system: &'a System, setting: Setting, diagnostics: &'a mut Vec<Diagnostic>) -> Self {
        let (locals, later, reads, bound) = Default::default();
        Resolver { system, setting, locals, later, reads, bound, diagnostics }
    }

    fn report(&mut self, diagnostic: Diagnostic) -> Expr {
        self.diagnostics.push(diagnostic);
        Expr::Number(0)
    }

    fn is_process(&self) -> bool {
        matches!(self.setting, Setting::Process(_))
    }

    fn exprs(&mut self, exprs: &[ast::Expr]) -> Vec<Expr> {
        exprs.iter().map(|expr| self.expr(expr)).collect()
    }

    fn pair(&mut self, left: &ast::Expr, right: &ast::Expr) -> Box<[Expr; 2]> {
        Box::new([self.expr(left), self.expr(right)])
    }

    pub(super) fn expr(&mut self, expr: &ast::Expr) -> Expr {
        match &expr.kind {
            ExprKind::Number(number) => Expr::Number(*number),
            ExprKind::Truth(truth) => Expr::Number(i64::from(*truth)),
            ExprKind::Extern(name) => match parameter(name, expr, &self.system.parameters) {
                Ok(value) => Expr::Number(value),
                Err(diagnostic) => self.report(*diagnostic),
            },
            ExprKind::Id(agent_ref) => self.id(agent_ref.as_deref(), expr.span),
            ExprKind::Reference(reference) => self.reference(reference, expr.span),
            // Fold the sign into the literal: `-32768` fits in 16 bits, but `32768` does not.
            ExprKind::Negative(inner) => match self.expr(inner) {
                Expr::Number(number) if number != i64::MIN => Expr::Number(-number),
                inner => Expr::Negative(Box::new(inner)),
            },
            ExprKind::Not(inner) => Expr::Not(Box::new(self.expr(inner))),
            ExprKind::Binary(operator, left, right) => Expr::Binary(*operator, self.pair(left, right)),
            ExprKind::AnyOf(low, high) => {
                if !self.is_process() {
                    return self.misplaced(expr.span, "a nondeterministic value", "use it only in a process");
                }
                Expr::AnyOf(self.pair(low, high))
            }
            ExprKind::Absolute(inner) => Expr::Absolute(Box::new(self.expr(inner))),
            ExprKind::Extreme { is_max, operands } => {
                let pair = self.pair(&operands[0], &operands[1]);
                if *is_max { Expr::Greatest(pair) } else { Expr::Least(pair) }
            }
            ExprKind::If(parts) => Expr::If(Box::new(parts.each_ref().map(|part| self.expr(part)))),
            ExprKind::Foreign(name, operands) => Expr::Foreign(name.clone(), self.exprs(operands)),
            ExprKind::Quantified(quantifiers, body) => self.quantified(quantifiers, body),
            ExprKind::Count { kind, variable, condition } => {
                let Some(kind) = self.kind(kind) else { return Expr::Number(0) };
                self.bind(variable, kind);
                let body = Box::new(self.expr(condition));
                self.bound.pop();
                Expr::Count { kind, body }
            }
            ExprKind::Temporal(_) => self.misplaced(expr.span, "a temporal formula", "write it after `ltl`"),
            ExprKind::Parenthesized(inner) => self.expr(inner),
        }
    }

    fn misplaced(&mut self, span: Span, what: &str, help: &str) -> Expr {
        let message = format!("{what} is not allowed here");
        self.report(Diagnostic::new(&codes::MISPLACED, message, span, "").help(help))
    }

    fn quantified(&mut self, quantifiers: &[Quantifier], body: &ast::Expr) -> Expr {
        let Some((first, rest)) = quantifiers.split_first() else { return self.expr(body) };
        let Some(kind) = self.kind(&first.kind) else { return Expr::Number(0) };
        self.bind(&first.variable, kind);
        let body = Box::new(self.quantified(rest, body));
        self.bound.pop();
        Expr::Quantified { is_universal: first.is_universal, kind, body }
    }

    /// Opens the scope of a variable that ranges over the agents of `kind`.
    pub(super) fn bind(&mut self, variable: &Ident, kind: KindId) {
        self.bound.push((variable.text.clone(), kind));
    }

    /// Reports the name of a quantified or picked agent, if it could also mean a variable.
    pub(super) fn check_unambiguous(&mut self, name: &Ident) {
        let is_among = |variables: &[Variable]| variables.iter().any(|variable| variable.name == name.text);
        let hidden = match self.setting {
            _ if self.locals.iter().any(|(local, _)| *local == name.text) => "a local",
            _ if is_among(&self.system.environment) => "an environment variable",
            Setting::Process(kind) if is_among(&self.system.kinds[kind].variables) => {
                "a variable of this agent"
            }
            _ => return,
        };

        let message = format!("`{}` names both an agent and {hidden}", name.text);
        self.report(Diagnostic::new(&codes::DUPLICATE, message, name.span, "").help("rename one of them"));
    }

    /// Closes the scopes of the `count` innermost bound variables.
    pub(super) fn unbind(&mut self, count: usize) {
        self.bound.truncate(self.bound.len().saturating_sub(count));
    }

    /// Resolves an agent type, and warns if it has no agents.
    pub(super) fn kind(&mut self, name: &Ident) -> Option<KindId> {
        let Some((id, kind)) = self.system.kinds.enumerate().find(|(_, kind)| kind.name == name.text) else {
            let known = self.system.kinds.iter().map(|kind| kind.name.as_str());
            self.diagnostics.push(unknown(&codes::UNKNOWN_KIND, "agent type", name, known));
            return None;
        };
        if kind.agents.is_empty() {
            let message = format!("there are no agents of type `{}`", name.text);
            self.diagnostics.push(
                Diagnostic::new(&codes::EMPTY_KIND, message, name.span, "")
                    .help("`forall` over this type is always true, and `exists` is always false"),
            );
        }
        Some(id)
    }

    fn bound(&self, name: &str) -> Option<usize> {
        self.bound.iter().rposition(|(bound, _)| bound == name)
    }

    fn id(&mut self, agent_ref: Option<&ast::AgentRef>, span: Span) -> Expr {
        match (agent_ref, self.setting) {
            (Some(agent_ref), _) => Expr::Id(self.agent_ref(agent_ref, span)),
            (None, Setting::Process(_)) => Expr::Id(AgentRef::First),
            (None, setting) => {
                let help = match setting {
                    Setting::Formula => "write `id of x`, where `x` is bound by a quantifier",
                    _ => "write `id of 1` or `id of 2`",
                };
                self.report(
                    Diagnostic::new(&codes::MISSING_OF, "missing `of` after `id`", span, "").help(help),
                )
            }
        }
    }

    /// Resolves the agent after `of`.
    fn agent_ref(&mut self, agent_ref: &ast::AgentRef, span: Span) -> AgentRef {
        match agent_ref {
            ast::AgentRef::Party { is_second: false, .. } => AgentRef::First,
            ast::AgentRef::Party { is_second: true, .. } => AgentRef::Second,
            ast::AgentRef::Name(name) => match self.bound(&name.text) {
                Some(bound) => AgentRef::Bound(bound),
                None => {
                    let known = self.bound.iter().map(|(name, _)| name.as_str());
                    self.diagnostics.push(unknown(&codes::UNKNOWN_AGENT, "agent", name, known));
                    AgentRef::First
                }
            },
            ast::AgentRef::Agent(expr) => {
                if self.is_process() && matches!(expr.kind, ExprKind::Binary(..)) {
                    let message = "`of` applies to the whole expression on its right";
                    self.diagnostics.push(
                        Diagnostic::new(
                            &codes::WIDE_OF,
                            message,
                            span,
                            "everything after `of` is the agent's ID",
                        )
                        .help("put parentheses around the variable and its agent: `(x of p[0]) + 1`"),
                    );
                }
                match self.expr(expr) {
                    Expr::Id(agent_ref @ (AgentRef::Bound(_) | AgentRef::First | AgentRef::Second)) => {
                        agent_ref
                    }
                    number => AgentRef::Agent(Box::new(number)),
                }
            }
        }
    }

    fn reference(&mut self, reference: &Reference, span: Span) -> Expr {
        let Reference { name, indices, of } = reference;
        if let Some(agent_ref) = of {
            let agent_ref = self.agent_ref(agent_ref, span);
            return self.variable_of(agent_ref, name, indices, span);
        }
        if let Some(bound) = self.bound(&name.text) {
            self.check_unambiguous(name);
            self.check_indices(name, indices, 0);
            return Expr::Id(AgentRef::Bound(bound));
        }
        if let Some((_, local)) = self.locals.iter().rev().find(|(known, _)| *known == name.text) {
            let local = local.clone();
            return self.local(&local, name, indices);
        }
        if let Some(at) = self.system.environment.iter().position(|variable| variable.name == name.text) {
            let wanted = self.system.environment[at].extents.len();
            self.check_indices(name, indices, wanted);
            return Expr::Environment(at, self.exprs(indices));
        }
        match self.setting {
            Setting::Process(kind) => match self.own(kind, name) {
                Some((id, extents)) => {
                    self.check_indices(name, indices, extents);
                    Expr::Of(AgentRef::First, id, self.exprs(indices))
                }
                None => Expr::Number(0),
            },
            _ => self.without_of(name),
        }
    }

    fn local(&mut self, local: &Local, name: &Ident, indices: &[ast::Expr]) -> Expr {
        match (local, indices) {
            (Local::Number(at), []) => Expr::Local(*at),
            (Local::Picked(first, count), [index]) => {
                Expr::Picked(*first, *count, Box::new(self.expr(index)))
            }
            _ => {
                self.check_indices(name, indices, usize::from(matches!(local, Local::Picked(..))));
                Expr::Number(0)
            }
        }
    }

    /// Resolves a variable of the agent type `kind`. Returns its ID and its number of dimensions.
    pub(super) fn own(&mut self, kind: KindId, name: &Ident) -> Option<(NameId, usize)> {
        let found = self.system.names.enumerate().find(|(_, entry)| entry.text == name.text);
        if let Some((id, known)) = found {
            if let Some(place) = &known.places[kind] {
                if place.tuple.is_some() {
                    self.reads.insert(id);
                }
                return Some((id, place.extents.len()));
            }
            let diagnostic = self.not_of_kind(kind, name);
            // An agent type that omits a stigmergy may use many of its variables. Report the omission once.
            let omission = |other: &Diagnostic| other.labels.first().map(|label| label.text.clone());
            let is_known = |other: &Diagnostic| {
                other.code == &codes::UNLISTED_STIGMERGY && omission(other) == omission(&diagnostic)
            };
            if !self.diagnostics.iter().any(is_known) {
                self.diagnostics.push(diagnostic);
            }
            return None;
        }
        self.diagnostics.push(self.unknown_variable(kind, name));
        None
    }

    /// Builds the diagnostic for a variable that is declared, but not for this agent type.
    fn not_of_kind(&self, kind: KindId, name: &Ident) -> Diagnostic {
        let kind = &self.system.kinds[kind];
        let stigmergy = self
            .system
            .tuples
            .iter()
            .find(|tuple| tuple.variables.iter().any(|id| self.system.names[*id].text == name.text));
        let Some(tuple) = stigmergy else {
            let message = format!("`{}` is not a variable of `{}`", name.text, kind.name);
            let has = |other: KindId| {
                self.system.names.iter().any(|entry| entry.text == name.text && entry.places[other].is_some())
            };
            let owner = self.system.kinds.enumerate().find(|(id, _)| has(*id));
            let owner = owner.map_or("another agent type", |(_, kind)| kind.name.as_str());
            return Diagnostic::new(&codes::UNKNOWN_VARIABLE, message, name.span, "")
                .help(format!("it belongs to `{owner}`; name the agent, as in `{} of p[0]`", name.text));
        };
        let stigmergy = &self.system.stigmergies[tuple.stigmergy].name;
        let help =
            format!("the variable belongs to `{stigmergy}`; add `stigmergies = {stigmergy}` to the agent");
        let message = format!("`{}` has no copy of `{}`", kind.name, name.text);
        let omission = format!("`{}` does not list `{stigmergy}`", kind.name);
        Diagnostic::new(&codes::UNLISTED_STIGMERGY, message, name.span, omission).help(help)
    }

    fn unknown_variable(&self, kind: KindId, name: &Ident) -> Diagnostic {
        if self.later.contains(&name.text) {
            let message = format!("`{}` is read before it is assigned", name.text);
            return Diagnostic::new(&codes::UNSET_LOCAL, message, name.span, "")
                .help("a local is in scope from its first assignment to the end of the block");
        }
        let attributes = self.system.kinds[kind].variables.iter().map(|variable| variable.name.as_str());
        let environment = self.system.environment.iter().map(|variable| variable.name.as_str());
        let locals = self.locals.iter().map(|(name, _)| name.as_str());
        let bound = self.bound.iter().map(|(name, _)| name.as_str());
        unknown(
            &codes::UNKNOWN_VARIABLE,
            "variable",
            name,
            attributes.chain(environment).chain(locals).chain(bound),
        )
    }

    /// Reports a name without `of` that is not an environment variable, a local or a bound variable.
    fn without_of(&mut self, name: &Ident) -> Expr {
        let is_known = self.system.names.iter().any(|entry| entry.text == name.text);
        if is_known {
            let owner = match self.setting {
                Setting::Formula => self.bound.last().map_or("x", |(name, _)| name.as_str()).to_owned(),
                _ => "1".to_owned(),
            };
            let message = format!("missing `of` after `{}`", name.text);
            return self.report(
                Diagnostic::new(&codes::MISSING_OF, message, name.span, "")
                    .help(format!("write `{} of {owner}`", name.text)),
            );
        }
        let environment = self.system.environment.iter().map(|variable| variable.name.as_str());
        let known = environment.chain(self.bound.iter().map(|(name, _)| name.as_str()));
        let diagnostic = unknown(&codes::UNKNOWN_VARIABLE, "variable", name, known);
        self.report(diagnostic)
    }

    /// Resolves `name of agent`.
    fn variable_of(&mut self, agent_ref: AgentRef, name: &Ident, indices: &[ast::Expr], span: Span) -> Expr {
        let Some((id, known)) = self.system.names.enumerate().find(|(_, entry)| entry.text == name.text)
        else {
            if self.system.environment.iter().any(|variable| variable.name == name.text) {
                let message = format!("`{}` belongs to the environment, not to an agent", name.text);
                return self.report(
                    Diagnostic::new(&codes::UNKNOWN_VARIABLE, message, span, "")
                        .help(format!("write `{}` without `of`", name.text)),
                );
            }
            let all = self.system.names.iter().map(|entry| entry.text.as_str());
            let diagnostic = unknown(&codes::UNKNOWN_VARIABLE, "variable", name, all);
            return self.report(diagnostic);
        };
        if let Setting::Process(kind) | Setting::Where(kind, _) = self.setting
            && known.places[kind].as_ref().is_some_and(|place| place.tuple.is_some())
        {
            self.reads.insert(id);
        }
        let kinds = self.kinds_of(&agent_ref);
        let lacking = kinds.iter().find(|kind| known.places[**kind].is_none());
        if let Some(kind) = lacking.copied() {
            let kind = &self.system.kinds[kind].name;
            let message = format!("agents of type `{kind}` have no variable `{}`", name.text);
            if !matches!(self.setting, Setting::Link(_)) {
                let help = "the agent after `of` must have this variable";
                return self.report(Diagnostic::new(&codes::UNKNOWN_VARIABLE, message, span, "").help(help));
            }
            let lacking = Diagnostic::new(&codes::LACKING_LINK, message, span, "").help(
                "the value is undefined, so these agents are not linked if the \
                 predicate depends on it",
            );
            if !self.diagnostics.iter().any(|other| other.message == lacking.message) {
                self.diagnostics.push(lacking);
            }
        }

        // The indices must fit every type that the agent may have.
        let mut dimensions = BTreeSet::new();
        for (kind, place) in known.places.enumerate() {
            if let Some(place) = place
                && (kinds.is_empty() || kinds.contains(&kind))
            {
                dimensions.insert(place.extents.len());
            }
        }
        if dimensions.len() > 1 {
            let message =
                format!("the number of indices of `{}` depends on the type of the agent", name.text);
            let help = "give the variables of these agent types different names";
            return self.report(Diagnostic::new(&codes::BAD_EXTENT, message, span, "").help(help));
        }
        if let Some(&wanted) = dimensions.first() {
            self.check_indices(name, indices, wanted);
        }
        Expr::Of(agent_ref, id, self.exprs(indices))
    }

    /// Returns the types that the referenced agent can have, or an empty list if they are known only at run
    /// time.
    fn kinds_of(&self, agent_ref: &AgentRef) -> Vec<KindId> {
        match (agent_ref, self.setting) {
            (AgentRef::Bound(bound), _) => {
                self.bound.get(*bound).map(|(_, kind)| *kind).into_iter().collect()
            }
            (AgentRef::First | AgentRef::Second, Setting::Link(stigmergy)) => {
                let kinds = self.system.kinds.enumerate();
                let listing = kinds.filter(|(_, kind)| kind.stigmergies.contains(&stigmergy));
                listing.map(|(id, _)| id).collect()
            }
            (AgentRef::First, Setting::Process(kind) | Setting::Where(kind, _)) => vec![kind],
            (AgentRef::Second, Setting::Where(_, kind)) => kind.into_iter().collect(),
            (AgentRef::Agent(number), _) => match number.as_ref() {
                Expr::Number(number) => {
                    let agent = usize::try_from(*number).ok().filter(|id| *id < self.system.agents.len());
                    agent.map(|agent| self.system.agents.as_slice()[agent]).into_iter().collect()
                }
                _ => Vec::new(),
            },
            (AgentRef::First | AgentRef::Second, _) => Vec::new(),
        }
    }

    /// Reports an error unless there are exactly `wanted` indices.
    pub(super) fn check_indices(&mut self, name: &Ident, indices: &[ast::Expr], wanted: usize) {
        if indices.len() == wanted {
            return;
        }
        let message = match wanted {
            0 => format!("`{}` is not an array", name.text),
            1 => format!("array `{}` needs exactly one index", name.text),
            _ => format!("array `{}` needs {wanted} indices, found {}", name.text, indices.len()),
        };
        let span = indices.last().map_or(name.span, |last| name.span.to(last.span));
        self.diagnostics.push(Diagnostic::new(&codes::BAD_EXTENT, message, span, ""));
    }
}
