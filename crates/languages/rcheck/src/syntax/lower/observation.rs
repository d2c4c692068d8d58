//! Lowering of observations, which are conditions on messages.

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::context::Context;
use super::names::{Global, Names};
use super::scope::{constant, is_current_channel};
use super::spec::{Bound, InstanceRef, constant_of, identity, instance_ref, no_value};
use super::value::{Lowering, Scope, Value};
use crate::syntax::ast::{Expr, ExprKind, Level, Operator, Word};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Action, MessageAtom, Observation, System, Type};

/// The roles in a message that are not keywords, so that a declaration can have the same name.
const ROLES: [&str; 3] = ["supplier", "producer", "initiator"];

/// Lowers `expr` as an observation.
pub(super) fn lower(
    context: &mut Context<'_>,
    names: &Names<'_>,
    system: &System,
    bound: &Bound,
    expr: &Expr,
) -> Option<Observation> {
    let is_sender_ambiguous = names.global("sender").is_some();
    ObservationLowering { names, system, bound, is_sender_ambiguous }.observation(
        context,
        expr,
        Nesting::Outside,
    )
}

/// Whether a subexpression of an observation lies inside a quantifier over property variables.
#[derive(Clone, Copy, PartialEq)]
enum Nesting {
    Outside,
    Inside,
}

struct ObservationLowering<'a, 'f> {
    names: &'a Names<'f>,
    system: &'a System,
    bound: &'a Bound,
    /// Whether the word `sender` could also mean an instance with that name.
    is_sender_ambiguous: bool,
}

impl ObservationLowering<'_, '_> {
    /// Lowers a subexpression of an observation. The height of the tree bounds the recursion.
    fn observation(&self, context: &mut Context<'_>, expr: &Expr, nesting: Nesting) -> Option<Observation> {
        context.nodes += 1;
        match &expr.kind {
            ExprKind::Truth(truth) => Some(Observation::Truth(*truth)),
            ExprKind::Parenthesized(inner) => self.observation(context, inner, nesting),
            ExprKind::Not(inner) => {
                Some(Observation::Not(Box::new(self.observation(context, inner, nesting)?)))
            }
            ExprKind::Addressed { is_universal, body } => {
                let body = self.observation(context, body, Nesting::Inside)?;
                if nesting == Nesting::Inside {
                    return Some(body);
                }
                self.check_properties(context, &body, expr.span)?;
                Some(Observation::Addressed { is_universal: *is_universal, body: Box::new(body) })
            }
            ExprKind::Chain(first, rest)
                if rest
                    .iter()
                    .all(|(operator, _)| operator.level() < Level::Comparison && !operator.is_temporal()) =>
            {
                self.chain(context, first, rest, nesting)
            }
            _ => self.atom(context, expr, nesting),
        }
    }

    fn chain(
        &self,
        context: &mut Context<'_>,
        first: &Expr,
        rest: &[(Operator, Expr)],
        nesting: Nesting,
    ) -> Option<Observation> {
        let operands = std::iter::once(first).chain(rest.iter().map(|(_, operand)| operand));
        let lowered: Vec<Option<Observation>> =
            operands.map(|operand| self.observation(context, operand, nesting)).collect();
        let lowered: Option<Vec<Observation>> = lowered.into_iter().collect();
        let mut lowered = lowered?.into_iter();
        Some(match rest.first().map_or(Level::And, |(operator, _)| operator.level()) {
            Level::And => Observation::All(lowered.collect()),
            Level::Or => Observation::Any(lowered.collect()),
            Level::Implies => {
                let last = lowered.next_back()?;
                lowered.rfold(last, |right, left| {
                    Observation::Any(vec![Observation::Not(Box::new(left)), right])
                })
            }
            _ => {
                let first = lowered.next()?;
                lowered.fold(first, |left, right| Observation::Iff(Box::new(left), Box::new(right)))
            }
        })
    }

    fn atom(&self, context: &mut Context<'_>, expr: &Expr, nesting: Nesting) -> Option<Observation> {
        if let Some(role) = self.hidden_role(expr) {
            context.report(self.ambiguous(role, expr.span));
            return None;
        }

        let resolved = self.sender_test(expr);
        let scope = &ObservationLowering {
            is_sender_ambiguous: self.is_sender_ambiguous && resolved.is_none(),
            ..*self
        };
        let lowering = Lowering { names: self.names, system: self.system, scope };
        let term = lowering.condition(context, resolved.as_ref().unwrap_or(expr))?;

        let atom = Observation::Atom(term);
        if nesting == Nesting::Inside || atom.properties().is_empty() {
            return Some(atom);
        }
        self.check_properties(context, &atom, expr.span)?;
        Some(Observation::Addressed { is_universal: true, body: Box::new(atom) })
    }

    /// Returns the name of the instance or bound variable that `expr` denotes.
    fn instance_name<'e>(&self, expr: &'e Expr) -> Option<&'e str> {
        match &expr.kind {
            ExprKind::Name(name) | ExprKind::Qualified(Ident { text: name, .. }, _) => {
                instance_ref(self.names, self.system, self.bound, name).map(|_| name.as_str())
            }
            _ => None,
        }
    }

    /// Builds the diagnostic for a name that is both built in and declared.
    fn ambiguous(&self, name: &str, span: Span) -> Diagnostic {
        let what = self.names.global(name).map_or("a quantified variable", |global| global.what());
        let message = format!("`{name}` is ambiguous here, because {what} has that name");
        let help = format!("rename it: in an observation, `{name}` also has a built-in meaning");
        Diagnostic::new(&codes::MISPLACED_NAME, message, span, "").help(help)
    }

    /// Returns the name in `expr`, if it denotes an instance or a declaration that is named like a role.
    fn participant<'e>(&self, expr: &'e Expr) -> Option<&'e str> {
        if let ExprKind::Name(name) = &expr.kind
            && ROLES.contains(&name.as_str())
            && self.names.global(name).is_some()
        {
            return Some(name);
        }
        self.instance_name(expr)
    }

    /// Finds a declaration that is named like a role and is compared with another such name or with an instance. As a
    /// constant, `producer = k` would not depend on the message.
    fn hidden_role<'e>(&self, expr: &'e Expr) -> Option<&'e str> {
        let ExprKind::Chain(left, rest) = &expr.kind else { return None };
        let [(_, right)] = &rest[..] else { return None };
        let sides = [self.participant(left.bare())?, self.participant(right.bare())?];
        sides.into_iter().find(|name| ROLES.contains(name))
    }

    /// Resolves a comparison of an ambiguous `sender` with an instance, which may be the one with that name.
    fn sender_test(&self, expr: &Expr) -> Option<Expr> {
        let mut resolved = self.is_sender_ambiguous.then(|| expr.clone())?;
        let ExprKind::Chain(left, rest) = &mut resolved.kind else { return None };
        let [(_, right)] = &mut rest[..] else { return None };

        let is_sender = |side: &Expr| matches!(side.kind, ExprKind::Word(Word::Sender));
        if is_sender(left) && is_sender(right) {
            right.kind = ExprKind::Name("sender".to_owned());
        }

        let is_instance = |side: &Expr| self.instance_name(side).is_some();
        let is_test = is_sender(left) && is_instance(right) || is_instance(left) && is_sender(right);
        is_test.then_some(resolved)
    }

    /// Checks that the property variables in `body` and in all send guards have finite types, because
    /// evaluation enumerates their values.
    fn check_properties(&self, context: &mut Context<'_>, body: &Observation, span: Span) -> Option<()> {
        let mut mentioned = body.properties();
        for command in self.system.agents.iter().flat_map(|agent| &agent.commands) {
            if let Action::Send { to, .. } = &command.action {
                mentioned.extend(to.properties());
            }
        }
        let infinite = mentioned.iter().filter_map(|id| self.system.properties.get(*id));
        let Some(infinite) = infinite.into_iter().find(|variable| variable.ty == Type::Int) else {
            return Some(());
        };
        let message = format!("`{}` has infinitely many values", infinite.name);
        context.report(
            Diagnostic::new(&codes::INT_PROPERTY, message, span, "this quantifies over all of them")
                .help(format!("declare a range: `property-variables: {} : 0..10`", infinite.name)),
        );
        None
    }
}

impl Scope for ObservationLowering<'_, '_> {
    type Atom = MessageAtom;

    fn name(&self, context: &mut Context<'_>, name: &str, span: Span, _: bool) -> Option<Value<MessageAtom>> {
        if let Some(InstanceRef { instance, .. }) = instance_ref(self.names, self.system, self.bound, name) {
            return Some(constant(instance.index(), Type::Location));
        }
        let global = self.names.global(name);
        if let Some(value) = global.and_then(constant_of) {
            return Some(value);
        }
        let atom = match (global, name) {
            (Some(Global::Message(_) | Global::Property(_)), _) if name == "p2p" || ROLES.contains(&name) => {
                context.report(self.ambiguous(name, span));
                return None;
            }
            (Some(Global::Message(id)), _) => {
                return Some(Value::atom(MessageAtom::Message(id), self.system.messages.get(id)?.ty));
            }
            (Some(Global::Property(_)), _) => return self.property(context, name, span),
            (None, _) if is_current_channel(self.system, name) => {
                context.channel_alias.get_or_insert(span);
                return self.word(context, Word::Chan, span);
            }
            (None, "supplier") => MessageAtom::Supplier,
            (None, "producer") => MessageAtom::Producer,
            (None, "initiator") => MessageAtom::Initiator,
            (None, "p2p") => return Some(Value::atom(MessageAtom::PointToPoint, Type::Bool)),
            _ => {
                context.report(match global {
                    Some(other) => {
                        let message = format!("`{name}`, {}, cannot be used in an observation", other.what());
                        Diagnostic::new(&codes::MISPLACED_NAME, message, span, "")
                    }
                    None => no_value(self.names, name, None, span),
                });
                return None;
            }
        };
        Some(Value::atom(atom, Type::Location))
    }

    fn property(&self, context: &mut Context<'_>, name: &str, span: Span) -> Option<Value<MessageAtom>> {
        let id = self.names.property(context, self.system, name, span)?;
        Some(Value::atom(MessageAtom::Property(id), self.system.properties[id].ty))
    }

    fn word(&self, context: &mut Context<'_>, word: Word, span: Span) -> Option<Value<MessageAtom>> {
        Some(match word {
            Word::Chan => Value::atom(MessageAtom::Channel, Type::Channel),
            Word::Sender if self.is_sender_ambiguous => {
                let message = "`sender` is ambiguous here, because an instance has that name";
                let help = "rename the instance, or compare `sender` directly with an instance";
                context.report(Diagnostic::new(&codes::MISPLACED_NAME, message, span, "").help(help));
                return None;
            }
            Word::Sender => Value::atom(MessageAtom::Sender, Type::Location),
            Word::Getter => Value::atom(MessageAtom::Getter, Type::Location),
            Word::Star | Word::Myself => {
                let message = "`myself` cannot be used in an observation";
                context.report(Diagnostic::new(&codes::MISPLACED_NAME, message, span, ""));
                return None;
            }
        })
    }

    fn qualified(&self, context: &mut Context<'_>, of: &Ident, field: &Ident) -> Option<Value<MessageAtom>> {
        if of.text != "supplier" {
            let instance_ref = instance_ref(self.names, self.system, self.bound, &of.text);
            let identity =
                instance_ref.and_then(|instance_ref| identity(self.names, instance_ref, &field.text));
            return identity.or_else(|| self.location(context, of));
        }
        let id = self.names.property(context, self.system, &field.text, of.span.to(field.span))?;
        Some(Value::atom(MessageAtom::SupplierProperty(id), self.system.properties[id].ty))
    }

    fn location(&self, context: &mut Context<'_>, of: &Ident) -> Option<Value<MessageAtom>> {
        let message = "an observation cannot refer to the state of an instance";
        context.report(Diagnostic::new(&codes::MISPLACED_NAME, message, of.span, "").help(format!(
            "write `{0}-x & <<O>> φ` for the state before the step, or `<<O>> ({0}-x & φ)` for \
             the state after it",
            of.text
        )));
        None
    }

    fn other(&self, context: &mut Context<'_>, expr: &Expr) {
        if let Some(what) = super::misplaced::what(&expr.kind) {
            let message = format!("{what} is not allowed in an observation");
            context.report(
                Diagnostic::new(&codes::MISPLACED_OPERATOR, message, expr.span, "")
                    .help("an observation describes a single message; move this after it, as in `<<O>> φ`"),
            );
        }
    }
}
