//! Live properties and fairness, as they are written.

use std::fmt;

use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// `live NAME = …;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivenessDefinition {
    /// Its name.
    pub name: Ident,
    /// What it demands.
    pub form: Form,
    /// The states left of `~>`; empty unless the form is [`Form::Response`].
    pub from: Vec<States>,
    /// The states that are to be reached; empty exactly if the form is [`Form::Terminates`].
    pub to: Vec<States>,
    /// The whole, without `;`.
    pub span: Span,
}

/// The ways to write a live property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// `terminates`
    Terminates,
    /// `s ~> t`
    Response,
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
    /// The forms that are some words and then states; of two that begin alike, the longer first.
    pub const PREFIXED: [Form; 6] = [
        Form::AlwaysSome,
        Form::AlwaysEach,
        Form::LeadsToSome,
        Form::EventuallySome,
        Form::PossibleSome,
        Form::PossibleEach,
    ];

    /// What stands before the states that are to be reached.
    pub fn words(self) -> &'static str {
        match self {
            Form::Terminates => "terminates",
            Form::Response => "~>",
            Form::AlwaysEach => "always eventually",
            Form::AlwaysSome => "always eventually some",
            Form::LeadsToSome => "true ~> some",
            Form::EventuallySome => "eventually some",
            Form::PossibleEach => "possible",
            Form::PossibleSome => "possible some",
        }
    }
}

/// States in a live property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum States {
    /// `Type.s`, or `s` of every type that has it.
    Named(Option<Ident>, Ident),
    /// `Type.*`
    All(Ident),
}

impl States {
    /// Where its names stand.
    pub fn span(&self) -> Span {
        match self {
            States::Named(component, state) => component.as_ref().unwrap_or(state).span.to(state.span),
            States::All(component) => component.span,
        }
    }
}

/// How much a run owes a transition; the least first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Strength {
    /// Nothing: the run may end while it is enabled.
    Unfair,
    /// The run does not end while it is enabled.
    #[default]
    Progress,
    /// It is not enabled forever, from some point on, without firing.
    Weak,
    /// If it is enabled infinitely often, it fires infinitely often.
    Strong,
}

/// The words with which a declaration of this strength begins. `progress` is no word of the language.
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
    /// Which of the three; never [`Strength::Progress`], which needs no declaration.
    pub strength: Strength,
    /// Of what it is said; at least one.
    pub items: Vec<Transitions>,
    /// The whole, without `;`.
    pub span: Span,
}

/// Transitions in a declaration of fairness. Without a type, those of every type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Transitions {
    /// `*`: those of which nothing else is said.
    Others(Span),
    /// `Type.port`, `port`
    Port(Option<Ident>, Ident),
    /// `Type ->`: all its internal ones.
    AllInternal(Ident),
    /// `Type.from -> to`, `from -> to`
    Internal(Option<Ident>, Ident, Ident),
}

impl Transitions {
    /// Where its names stand.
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
