//! The syntax tree of liveness properties and fairness declarations.

use std::collections::BTreeSet;
use std::fmt;

use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::data::{Binder, Expression, Kind};
use super::{ComponentItem, Item, Model};

impl Model {
    /// Returns the names that make a liveness property one about conditions: those of the shared variables, the
    /// definitions and the safety properties. A state or a component type hides a property of the same name.
    pub fn condition_names(&self) -> BTreeSet<String> {
        let mut values = Vec::new();
        let mut properties = BTreeSet::from(["deadlock", "forbidden", "local_deadlock"]);
        let mut forbids = Vec::new();
        let mut hiding = Vec::new();
        for item in &self.items {
            match item {
                Item::Variables(variables) => values.extend(variables.declared.iter().map(|it| &it.name)),
                Item::Definition(definition) => values.push(&definition.name),
                Item::Safety(safety) => {
                    properties.insert(&safety.name.text);
                }
                Item::Link(link) => forbids.extend(&link.forbids),
                Item::Rule(rule) => forbids.extend(rule.bodies.iter().flat_map(|body| &body.forbids)),
                Item::Component(component) => {
                    hiding.push(&component.name);
                    for item in &component.items {
                        if let ComponentItem::States(declared) = item {
                            hiding.extend(declared);
                        }
                    }
                }
                _ => {}
            }
        }

        for group in forbids.into_iter().flat_map(|forbid| &forbid.name) {
            properties.insert(&group.text);
        }
        for name in hiding {
            properties.remove(name.text.as_str());
        }
        values.into_iter().map(|name| name.text.as_str()).chain(properties).map(str::to_owned).collect()
    }

    /// Turns the liveness properties that the parser has read as states into ones about conditions, where the
    /// declarations require it. Whatever gives a meaning to a model calls this first.
    pub fn resolve_bare_conditions(&mut self) {
        let conditions = self.condition_names();
        for item in &mut self.items {
            if let Item::Liveness(live) = item
                && let Some(response) = live.as_response(&conditions)
            {
                *item = Item::Response(response);
            }
        }
    }
}

/// `live NAME = …;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivenessDefinition {
    /// The name of the property.
    pub name: Ident,
    /// The syntactic form of the property.
    pub form: Form,
    /// The states on the left of `~>`. The list is empty unless the form has a left side.
    pub from: Vec<States>,
    /// The target states. The list is empty if and only if the form is [`Form::Terminates`].
    pub to: Vec<States>,
    /// The names after `by`, which guide the search for a proof.
    pub hints: Vec<Ident>,
    /// The span of the item, excluding the `;`.
    pub span: Span,
}

impl LivenessDefinition {
    /// Reads `a ~> b`, `a.x ~> b.y`, `always eventually b` or `possible b` as a property about conditions, if `a` or `b` is
    /// among the [`conditions`](Model::condition_names).
    pub fn as_response(&self, conditions: &BTreeSet<String>) -> Option<ResponseDefinition> {
        let from = match (self.form, &self.from[..]) {
            (Form::Response, [from]) => Some(from.as_expression()?),
            (Form::AlwaysEach, []) => Some(truth(self.span)),
            (Form::PossibleEach, []) => None,
            _ => return None,
        };
        let [to] = &self.to[..] else { return None };
        let to = to.as_expression()?;

        let applies =
            from.iter().chain([&to]).flat_map(Expression::names).any(|name| conditions.contains(&name.text));
        applies.then(|| ResponseDefinition {
            name: self.name.clone(),
            binder: None,
            is_possibility: from.is_none(),
            is_recurrence: self.form == Form::AlwaysEach,
            from,
            to,
            hints: self.hints.clone(),
            span: self.span,
        })
    }
}

/// `live NAME = forall c in T: A ~> B;`, in which the quantifier is optional and the sides are conditions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResponseDefinition {
    /// The name of the property.
    pub name: Ident,
    /// The components that the property is about, each by itself.
    pub binder: Option<Binder>,
    /// The condition with which a wait begins; `None` for `eventually B`, whose wait begins with the run.
    pub from: Option<Expression>,
    /// The condition with which it ends.
    pub to: Expression,
    /// Whether the property is `possible B`: some run from every reachable state reaches `B`. It then has no `from`.
    pub is_possibility: bool,
    /// Whether the property is written `always eventually B`. Its `from` is then `true`, so this does not affect its meaning.
    pub is_recurrence: bool,
    /// The names after `by`, which guide the search for a proof.
    pub hints: Vec<Ident>,
    /// The span of the item, excluding the `;`.
    pub span: Span,
}

/// Returns the condition `true`, which is the left side that `always eventually` implies.
pub(crate) fn truth(span: Span) -> Expression {
    Expression { kind: Kind::Name(Ident { text: "true".to_owned(), span }), span }
}

/// The syntactic forms of a liveness property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// `terminates`
    Terminates,
    /// `s ~> t`
    Response,
    /// `s ~> some t`
    ResponseBySome,
    /// `always eventually t`
    AlwaysEach,
    /// `always eventually some t`
    AlwaysSome,
    /// `true ~> some t`
    LeadsToSome,
    /// `eventually some t`
    EventuallySome,
    /// `possible t`
    PossibleEach,
    /// `possible some t`
    PossibleSome,
}

impl Form {
    /// The forms that consist of keywords followed by states. If one form is a prefix of another, the longer
    /// one comes first.
    pub const PREFIXED: [Form; 6] = [
        Form::AlwaysSome,
        Form::AlwaysEach,
        Form::LeadsToSome,
        Form::EventuallySome,
        Form::PossibleSome,
        Form::PossibleEach,
    ];

    /// Returns the keywords that precede the target states.
    pub fn words(self) -> &'static str {
        match self {
            Form::Terminates => "terminates",
            Form::Response => "~>",
            Form::ResponseBySome => "~> some",
            Form::AlwaysEach => "always eventually",
            Form::AlwaysSome => "always eventually some",
            Form::LeadsToSome => "true ~> some",
            Form::EventuallySome => "eventually some",
            Form::PossibleEach => "possible",
            Form::PossibleSome => "possible some",
        }
    }
}

/// An entry in the list of states of a liveness property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum States {
    /// `Type.s`, or an unqualified `s`, which denotes that state in every type that has it.
    Named(Option<Ident>, Ident),
    /// `Type.*`
    All(Ident),
}

impl States {
    /// Reads the expression `s` or `Type.s` as a state. Returns `None` for any other form.
    pub fn written_as(expression: &Expression) -> Option<States> {
        match &expression.kind {
            Kind::Name(state) => Some(States::Named(None, state.clone())),
            Kind::Field(owner, state) if let Kind::Name(component) = &owner.kind => {
                Some(States::Named(Some(component.clone()), state.clone()))
            }
            _ => None,
        }
    }

    /// The inverse of [`States::written_as`].
    fn as_expression(&self) -> Option<Expression> {
        let named = |name: &Ident| Expression { kind: Kind::Name(name.clone()), span: name.span };
        match self {
            States::Named(None, name) => Some(named(name)),
            States::Named(Some(owner), field) => Some(Expression {
                kind: Kind::Field(Box::new(named(owner)), field.clone()),
                span: self.span(),
            }),
            States::All(_) => None,
        }
    }

    /// Returns the span of the names.
    pub fn span(&self) -> Span {
        match self {
            States::Named(component, state) => component.as_ref().unwrap_or(state).span.to(state.span),
            States::All(component) => component.span,
        }
    }
}

/// The fairness assumed for an action, from weakest to strongest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Strength {
    /// No assumption: a run may end while the action is enabled.
    Unfair,
    /// A run does not end while the action is enabled.
    #[default]
    Progress,
    /// If the action is continuously enabled from some point on, it eventually fires.
    Weak,
    /// If the action is enabled infinitely often, it fires infinitely often.
    Strong,
}

/// Returns the keywords that start a declaration of this strength. `progress` is used only in output, and is
/// not part of the language.
pub fn declaration(strength: Strength) -> &'static str {
    match strength {
        Strength::Unfair => "unfair",
        Strength::Progress => "progress",
        Strength::Weak => "fair weak",
        Strength::Strong => "fair strong",
    }
}

/// `fair weak …;`, `fair strong …;` or `unfair …;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FairnessDeclaration {
    /// The declared strength. It is never [`Strength::Progress`], which needs no declaration.
    pub strength: Strength,
    /// The entries. There is at least one.
    pub items: Vec<FairItem>,
    /// The span of the item, excluding the `;`.
    pub span: Span,
}

/// An entry in a fairness declaration: `p`, `each p` or `p | q`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FairItem {
    /// The position of `each`, if it precedes the names.
    pub each: Option<Span>,
    /// The names that `|` joins. There is at least one.
    pub members: Vec<Transitions>,
}

impl FairItem {
    /// Returns the span of the entry.
    pub fn span(&self) -> Span {
        Span::covering(self.each.into_iter().chain(self.members.iter().map(Transitions::span)))
    }
}

impl fmt::Display for FairItem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}{}",
            if self.each.is_some() { "each " } else { "" },
            itertools::join(&self.members, " | ")
        )
    }
}

/// A name in a fairness declaration. An unqualified one applies to every type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Transitions {
    /// `*`: all transitions that no other entry covers.
    Others(Span),
    /// `Type.port`, `port`
    Port(Option<Ident>, Ident),
    /// `Type ->`: all internal transitions of the type.
    AllInternal(Ident),
    /// `Type.from -> to`, `from -> to`
    Internal(Option<Ident>, Ident, Ident),
}

impl Transitions {
    /// Returns the span of the names.
    pub fn span(&self) -> Span {
        match self {
            Transitions::Others(span) => *span,
            Transitions::Port(component, port) => component.as_ref().unwrap_or(port).span.to(port.span),
            Transitions::AllInternal(component) => component.span,
            Transitions::Internal(component, from, to) => component.as_ref().unwrap_or(from).span.to(to.span),
        }
    }
}

fn qualified(component: Option<&Ident>, name: &Ident) -> String {
    component.map_or_else(|| name.text.clone(), |component| format!("{}.{}", component.text, name.text))
}

impl fmt::Display for States {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            States::Named(component, state) => f.write_str(&qualified(component.as_ref(), state)),
            States::All(component) => write!(f, "{}.*", component.text),
        }
    }
}

impl fmt::Display for Transitions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Transitions::Others(_) => f.write_str("*"),
            Transitions::Port(component, port) => f.write_str(&qualified(component.as_ref(), port)),
            Transitions::AllInternal(component) => write!(f, "{} ->", component.text),
            Transitions::Internal(component, from, to) => {
                write!(f, "{} -> {}", qualified(component.as_ref(), from), to.text)
            }
        }
    }
}
