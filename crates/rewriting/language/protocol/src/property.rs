//! The properties of a model: the built-in ones, those in its text, and those that the user defines later.
//!
//! [`Definitions`] maps names and texts to [`Goal`]s. The engines and both certificate checkers take the meaning of every
//! property from here.

use paramcheck_rewriting_rules::live::NamedLiveness;
use paramcheck_rewriting_rules::lower::lower_live;
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_syntax::{ast, codes, parser};
use paramcheck_temporal::formula::Formula;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{lex, shortened};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::goal;
use crate::goal::LiveGoal;
use crate::local_deadlock::{LOCAL_DEADLOCK, LocalDeadlock};
use crate::lower::steps::hints::check_absent;
use crate::lower::{FAULT, items, lower_ltl, lower_response, lower_safety};
use crate::model::Response;
use crate::model::{Expr, Protocol, Safety, SafetyKind};
use crate::temporal::Ltl;

/// The name of the built-in property that no deadlock is reachable.
pub const DEADLOCK: &str = "deadlock";

/// A named property.
#[derive(Clone, Debug)]
pub struct Definition {
    /// The name.
    pub name: String,
    /// The keyword.
    pub kind: Kind,
    /// The formula on one line.
    pub formula: String,
    /// The position in the model, if it is declared there.
    pub span: Option<Span>,
    /// The meaning.
    pub goal: Goal,
    /// Whether a violation may need a quantified value beyond the bounds, even in a state within them.
    pub has_free_witness: bool,
    /// See [`Safety::ideal`].
    pub ideal: Option<Expr>,
}

/// The keyword of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// `error`
    Error,
    /// `invariant`
    Invariant,
    /// `live`
    Liveness,
    /// `ltl`
    Ltl,
}

/// The meaning of a property.
#[derive(Clone, Debug)]
pub enum Goal {
    /// No reachable state is a violation.
    Safety(Violation),
    /// A property of runs.
    Temporal(Temporal),
}

/// The states that violate a safety property.
#[derive(Clone, Debug)]
pub enum Violation {
    /// The states in which some step has a fault.
    Fault,
    /// The states in which an error condition holds or has a fault.
    Condition(Expr),
}

/// A temporal property.
#[derive(Clone, Debug)]
pub enum Temporal {
    /// A liveness property over states.
    Liveness(NamedLiveness),
    /// A liveness property over conditions.
    Response(Box<Response>),
    /// An LTL property.
    Ltl(Ltl),
    /// The built-in property that no component is stuck.
    LocalDeadlock(LocalDeadlock),
}

impl Goal {
    /// Returns the conditions on states in the property.
    pub fn conditions(&self) -> Vec<&Expr> {
        match self {
            Goal::Safety(Violation::Condition(error)) => vec![error],
            Goal::Temporal(Temporal::Ltl(ltl)) => ltl.conditions(),
            Goal::Temporal(Temporal::Response(response)) => {
                response.from.iter().chain([&response.to]).collect()
            }
            Goal::Temporal(Temporal::LocalDeadlock(local)) => LiveGoal::LocalDeadlock(local).conditions(),
            Goal::Safety(Violation::Fault) | Goal::Temporal(Temporal::Liveness(_)) => Vec::new(),
        }
    }

    /// Like [`Goal::conditions`], but before their numbers were encoded, where that form is known.
    pub fn ideal_conditions(&self) -> Vec<&Expr> {
        match self {
            Goal::Temporal(Temporal::Response(response)) => response.ideal_sides(),
            _ => self.conditions(),
        }
    }
}

impl Response {
    /// Returns both sides, before their numbers were encoded.
    pub(crate) fn ideal_sides(&self) -> Vec<&Expr> {
        if self.ideal.is_empty() {
            self.from.iter().chain([&self.to]).collect()
        } else {
            self.ideal.iter().collect()
        }
    }
}

impl Violation {
    /// Whether the negation is an error condition too. `fault` has no condition, and the encoding of one on unbounded types
    /// or on approximated numbers is sound in one direction only.
    pub fn is_negatable(&self, protocol: &Protocol) -> bool {
        self.condition().is_some() && !protocol.has_value_sorts() && !protocol.numbers.are_approximated()
    }

    /// Returns the states that violate this property but not `lemma`. If neither these nor the violations of `lemma` are
    /// reachable, the property holds. Returns `None` unless both are [negatable](Self::is_negatable).
    pub fn assuming(&self, lemma: &Violation, protocol: &Protocol) -> Option<Violation> {
        if !self.is_negatable(protocol) || !lemma.is_negatable(protocol) {
            return None;
        }

        let error = self.condition()?;
        let mut excluded = lemma.condition()?.clone();
        excluded.shift_names(error.first_unbound_id());
        Some(Violation::Condition(Expr::all(vec![error.clone(), excluded.negated()], error.span)))
    }

    /// Returns the property for the engines for all sizes.
    pub fn goal(&self) -> goal::SafetyGoal<'_> {
        self.condition().map_or(goal::SafetyGoal::Fault, goal::SafetyGoal::Condition)
    }

    /// Returns the error condition, if there is one.
    pub fn condition(&self) -> Option<&Expr> {
        if let Violation::Condition(error) = self { Some(error) } else { None }
    }
}

impl Temporal {
    /// Returns the property as the goal of an expansion, unless it is an LTL property.
    pub fn goal(&self) -> Option<LiveGoal<'_>> {
        match self {
            Temporal::Liveness(live) => Some(LiveGoal::States(&live.form)),
            Temporal::Response(response) => Some(LiveGoal::Response(response)),
            Temporal::LocalDeadlock(local) => Some(LiveGoal::LocalDeadlock(local)),
            Temporal::Ltl(_) => None,
        }
    }

    /// Whether the property is of the form `possible`.
    pub fn is_possibility(&self) -> bool {
        self.goal().is_some_and(LiveGoal::is_possibility)
    }

    /// Returns the formula on one line.
    pub fn text(&self) -> &str {
        match self {
            Temporal::Liveness(live) => &live.text,
            Temporal::Response(response) => &response.text,
            Temporal::Ltl(ltl) => &ltl.text,
            Temporal::LocalDeadlock(_) => LOCAL_DEADLOCK,
        }
    }
}

/// A property with its warnings, or the errors in it.
pub type Lowering = Result<(Definition, Vec<Diagnostic>), Vec<Diagnostic>>;

/// The context in which properties get their meaning.
#[derive(Clone, Copy)]
pub struct Definitions<'a> {
    /// The lowered model.
    pub protocol: &'a Protocol,
}

impl Definitions<'_> {
    /// Returns `deadlock` and `fault`, the properties in `syntax`, which is the model's syntax tree, and then
    /// `local_deadlock`, if some component can change.
    pub fn declared(&self, syntax: &ast::Model) -> Vec<Definition> {
        let protocol = self.protocol;
        let system = &protocol.architecture;

        let mut definitions = vec![Definition {
            ideal: protocol.value_sorts.ideal_deadlock.clone(),
            ..Definition::built_in(DEADLOCK, Violation::Condition(protocol.deadlock()))
        }];
        definitions.push(Definition::built_in(FAULT, Violation::Fault));
        definitions.extend(protocol.properties.iter().cloned().map(Definition::from));

        let spans: FxHashMap<_, _> =
            items!(syntax, Liveness).map(|live| (&live.name.text, live.span)).collect();
        for live in system.lives.iter() {
            definitions.push(Definition { span: spans.get(&live.name).copied(), ..live.clone().into() });
        }
        definitions.extend(protocol.responses.iter().cloned().map(Definition::from));

        definitions.extend(LocalDeadlock::new(protocol).map(Definition::from));
        definitions
    }

    /// Lowers a declaration that is given separately from the model. Without a keyword or a `kind`, it is a liveness
    /// property if it has that syntax, or else an LTL property if it has a temporal operator.
    ///
    /// # Errors
    /// The declaration is invalid, or is a condition that could be an invariant or an error. If no syntax matches, the
    /// errors are those of the parser that got furthest.
    pub fn define(&self, text: &str, kind: Option<Kind>) -> Lowering {
        // Models have no LTL declarations, so the parser does not know the keyword.
        let keyword = keyword(text);
        let mut text = text.to_owned();
        if keyword == Some(Kind::Ltl) {
            let span = lex(Rewriting, &text).tokens[0].span;
            text.replace_range(span.start..span.end, "   ");
        }
        if let Some(kind) = keyword.or(kind) {
            return self.lower_as(&text, kind)?;
        }

        let kinds = possible_kinds(&text);
        let mut failures = Vec::new();
        for &kind in &kinds {
            match self.lower_as(&text, kind) {
                // `G (a)` also parses as a call.
                Ok(Err(errors))
                    if kind == Kind::Invariant
                        && kinds.contains(&Kind::Ltl)
                        && is_about_operator(&errors[0], &text) =>
                {
                    return self.lower_as(&text, Kind::Ltl)?;
                }
                Ok(Ok(_)) if kind == Kind::Invariant => return Err(vec![bare_condition(&text)]),
                Ok(lowering) => return lowering,
                Err(errors) => failures.push((kind, errors)),
            }
        }

        let position = |errors: &[Diagnostic]| Some(errors.first()?.labels.first()?.span.start);
        let furthest =
            failures.into_iter().max_by_key(|(kind, errors)| (position(errors), *kind == Kind::Invariant));
        Err(furthest.map(|(_, errors)| errors).unwrap_or_default())
    }

    /// Lowers a declaration of a known kind. The outer error holds its syntax errors.
    fn lower_as(&self, text: &str, kind: Kind) -> Result<Lowering, Vec<Diagnostic>> {
        match kind {
            Kind::Error => self.safety(text, SafetyKind::Error),
            Kind::Invariant => self.safety(text, SafetyKind::Invariant),
            Kind::Liveness => Ok(self.liveness(&well_formed(parser::parse_live_definition(text))?)),
            Kind::Ltl => self.ltl(text),
        }
    }

    fn ltl(&self, text: &str) -> Result<Lowering, Vec<Diagnostic>> {
        let (parsed, diagnostics) = parser::parse_property(text);
        let (errors, warnings): (Vec<_>, Vec<_>) = diagnostics.into_iter().partition(Diagnostic::is_error);
        let lowered = defined(lower_ltl(self.protocol, &well_formed((parsed, errors))?));
        Ok(lowered.map(|(definition, more)| (definition, [warnings, more].concat())))
    }

    fn safety(&self, text: &str, kind: SafetyKind) -> Result<Lowering, Vec<Diagnostic>> {
        Ok(defined(lower_safety(self.protocol, &well_formed(parser::parse_safety(text, kind))?)))
    }

    fn liveness(&self, item: &Item) -> Lowering {
        check_absent(item.hints()).map_err(|error| vec![error])?;
        let live = match item {
            Item::Liveness(live) => live,
            Item::Response(response) => return defined(lower_response(self.protocol, response)),
            _ => unreachable!("the item is a liveness property"),
        };

        match live.as_response(&self.protocol.names.conditions) {
            Some(response) => defined(lower_response(self.protocol, &response)),
            None => {
                lower_live(&self.protocol.architecture, live).map(|(live, warnings)| (live.into(), warnings))
            }
        }
    }
}

impl Definition {
    fn built_in(name: &str, violation: Violation) -> Self {
        let goal = Goal::Safety(violation);
        Definition {
            name: name.to_owned(),
            kind: Kind::Error,
            formula: name.to_owned(),
            span: None,
            goal,
            ideal: None,
            has_free_witness: false,
        }
    }

    fn temporal(name: String, kind: Kind, span: Option<Span>, temporal: Temporal) -> Self {
        Definition {
            name,
            kind,
            formula: temporal.text().to_owned(),
            span,
            goal: Goal::Temporal(temporal),
            ideal: None,
            has_free_witness: false,
        }
    }
}

impl From<Safety> for Definition {
    fn from(Safety { name, kind, text, error, ideal, has_free_witness, span }: Safety) -> Self {
        let kind = if kind.is_invariant() { Kind::Invariant } else { Kind::Error };
        Definition {
            name,
            kind,
            formula: text,
            span,
            goal: Goal::Safety(Violation::Condition(error)),
            has_free_witness,
            ideal,
        }
    }
}

impl From<NamedLiveness> for Definition {
    fn from(live: NamedLiveness) -> Self {
        Definition::temporal(live.name.clone(), Kind::Liveness, None, Temporal::Liveness(live))
    }
}

impl From<Response> for Definition {
    fn from(response: Response) -> Self {
        Definition::temporal(
            response.name.clone(),
            Kind::Liveness,
            response.span,
            Temporal::Response(response.into()),
        )
    }
}

impl From<LocalDeadlock> for Definition {
    fn from(local: LocalDeadlock) -> Self {
        Definition::temporal(LOCAL_DEADLOCK.to_owned(), Kind::Error, None, Temporal::LocalDeadlock(local))
    }
}

impl From<Ltl> for Definition {
    fn from(ltl: Ltl) -> Self {
        Definition::temporal(ltl.name.clone(), Kind::Ltl, None, Temporal::Ltl(ltl))
    }
}

fn defined(lowered: Result<(impl Into<Definition>, Vec<Diagnostic>), Diagnostic>) -> Lowering {
    let (property, warnings) = lowered.map_err(|error| vec![error])?;
    Ok((property.into(), warnings))
}

/// Returns the keyword at the start of a declaration, if it has one.
pub fn keyword(text: &str) -> Option<Kind> {
    let tokens = lex(Rewriting, text).tokens;
    match tokens[0].text(text) {
        _ if starts_with_name(text) => None,
        // A condition may begin with a variable of that name.
        "lemma" if tokens.get(2).is_some_and(|token| token.text(text) == "=") => Some(Kind::Invariant),
        "error" => Some(Kind::Error),
        "invariant" => Some(Kind::Invariant),
        "live" => Some(Kind::Liveness),
        "ltl" => Some(Kind::Ltl),
        _ => None,
    }
}

/// Whether the first word of a declaration is followed by `=`.
fn starts_with_name(text: &str) -> bool {
    lex(Rewriting, text).tokens.get(1).is_some_and(|second| second.text(text) == "=")
}

/// Returns the kinds that a declaration without a keyword may have, in the order in which they are tried.
fn possible_kinds(text: &str) -> Vec<Kind> {
    let is_temporal =
        |text: &str| Some(parser::parse_property(text).0?.formula.contains(&Formula::is_temporal));

    // If only the name is missing, the parser for that kind has the best help.
    let named = if starts_with_name(text) { text.to_owned() } else { format!("name = {text}") };
    match (is_temporal(text), is_temporal(&named)) {
        // Liveness comes first, because `terminates` also parses as a condition.
        (Some(true), _) => vec![Kind::Liveness, Kind::Ltl],
        (Some(false), _) => vec![Kind::Liveness, Kind::Invariant],
        _ if well_formed(parser::parse_live_definition(&named)).is_ok() => vec![Kind::Liveness],
        (None, Some(true)) => vec![Kind::Ltl],
        (None, Some(false)) => vec![Kind::Invariant],
        (None, None) => vec![Kind::Liveness, Kind::Invariant, Kind::Ltl],
    }
}

/// Returns the diagnostic for the definition of a condition without a keyword.
fn bare_condition(text: &str) -> Diagnostic {
    let message = "this condition could be an invariant or an error condition";
    let quoted = shortened(text.trim());
    Diagnostic::new(&codes::UNEXPECTED, message, Span::new(0, text.len()), "").help(format!(
        "write `invariant {quoted}` if it must always hold, or `error {quoted}` if it must never hold"
    ))
}

/// Whether an error in `text` points at the name of a unary temporal operator.
fn is_about_operator(error: &Diagnostic, text: &str) -> bool {
    let word = error.labels.first().and_then(|label| text.get(label.span.start..label.span.end));
    matches!(word, Some("X" | "F" | "G"))
}

/// Returns the parsed construct, or its syntax errors.
fn well_formed<T>((parsed, diagnostics): (Option<T>, Vec<Diagnostic>)) -> Result<T, Vec<Diagnostic>> {
    match parsed {
        Some(parsed) if diagnostics.is_empty() => Ok(parsed),
        _ => Err(diagnostics),
    }
}
