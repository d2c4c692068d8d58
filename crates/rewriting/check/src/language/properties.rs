//! The properties of a model: the built-in ones, those in its text, and those that the user defines later.

use paramcheck_interface::{Bug, Defined, Failure, Inclusion, Kind, Property, PropertyId};
use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::codes::errors::DUPLICATE_DEFINITION;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::live::NamedLiveness;
use paramcheck_rewriting_model::lower;
use paramcheck_rewriting_model::lower::{Constants, lower_live};
use paramcheck_rewriting_model::syntax::ast::data::SafetyKind;
use paramcheck_rewriting_model::syntax::ast::{ErrorDefinition, Item};
use paramcheck_rewriting_model::syntax::{ast, parser, print};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::lower::{FAULT, lower_ltl, lower_response, lower_safety};
use paramcheck_rewriting_variables::model::{Expr, ExprKind, Safety};
use paramcheck_rewriting_variables::plain;
use paramcheck_rewriting_variables::temporal::{Ltl, Response};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};

use super::instance::{Selected, Target};
use super::model::RewritingModel;
use super::temporal::{Temporal, no_component};
use crate::verdict::protocol::Violation;

/// The meaning of a property.
#[derive(Clone, Debug)]
pub(super) enum Goal {
    Safety(Violation),
    Temporal(Temporal),
    /// A single error state of the selected instance, in a model without variables.
    Marking(Marking),
}

impl Goal {
    /// Returns the conditions on states in the property.
    pub(super) fn conditions(&self) -> Vec<&Expr> {
        match self {
            Goal::Safety(Violation::Condition(error)) => vec![error],
            Goal::Temporal(Temporal::Ltl(ltl)) => ltl.conditions(),
            Goal::Temporal(Temporal::Response(response)) => {
                response.from.iter().chain([&response.to]).collect()
            }
            Goal::Safety(Violation::Fault) | Goal::Temporal(Temporal::Liveness(_)) | Goal::Marking(_) => {
                Vec::new()
            }
        }
    }
}

/// Returns a safety property of a model without variables as an error condition on its nets.
pub(super) fn net_error(property: &Property, violation: &Violation) -> NamedError {
    let Some(formula) = violation.condition().and_then(plain::formula) else {
        unreachable!("without variables, every condition comes from a formula")
    };
    NamedError { name: property.name.clone(), formula }
}

/// A property with its meaning and its warnings, or the errors in it.
type Lowering = Result<((Property, Goal), Vec<Diagnostic>), Vec<Diagnostic>>;

impl RewritingModel {
    /// Adds the built-in properties, and those in `syntax`.
    pub(super) fn add_declared(&mut self, syntax: &ast::Model) {
        let protocol = self.protocol.clone();
        let deadlock = Violation::Condition(protocol.deadlock());
        self.add(
            Property::new("deadlock", Kind::Error, "deadlock", self.dialect.deadlock),
            Goal::Safety(deadlock),
        );
        if self.plain.is_some() {
            for error in &protocol.architecture.errors {
                let (property, goal) = error_property(&protocol.architecture, error);
                self.add(property, goal);
            }
            self.locate(syntax);
        } else {
            let has_variables = protocol.variables.indices().any(|variable| !protocol.is_state(variable));
            // An `assert` can fail without variables, and must not be omitted if it stays undecided.
            let inclusion = if has_variables || protocol.can_fault() {
                self.dialect.fault
            } else {
                Inclusion::IfViolated
            };
            self.add(Property::new(FAULT, Kind::Error, FAULT, inclusion), Goal::Safety(Violation::Fault));
        }
        for safety in &protocol.properties {
            let (property, goal) = safety_property(safety.clone());
            self.add(property, goal);
        }
        let spans = syntax
            .items
            .iter()
            .filter_map(|item| if let Item::Liveness(live) = item { Some(live.span) } else { None });
        for (live, span) in protocol.architecture.lives.iter().zip(spans) {
            let (property, goal) = liveness_property(live.clone());
            self.add(Property { span: Some(span), ..property }, goal);
        }
        for response in &protocol.responses {
            let (property, goal) = response_property(response.clone());
            self.add(property, goal);
        }
    }

    /// Sets the source position of each declared property, and the kind and text of each invariant.
    fn locate(&mut self, model: &ast::Model) {
        let mut spans = rustc_hash::FxHashMap::default();
        let mut invariants = rustc_hash::FxHashMap::default();
        for item in &model.items {
            let (name, span) = match item {
                Item::Error(error) => (error.name.text.as_str(), error.span),
                Item::Safety(safety) => {
                    if safety.kind == SafetyKind::Invariant {
                        invariants.insert(&safety.name.text, safety);
                    }
                    (safety.name.text.as_str(), safety.span)
                }
                Item::Liveness(live) => (live.name.text.as_str(), live.span),
                Item::Critical(critical) => ("critical", critical.span),
                _ => continue,
            };
            spans.entry(name).or_insert(span);
        }
        for property in &mut self.properties {
            property.span = spans.get(property.name.as_str()).copied();
            if let Some(invariant) = invariants.get(&property.name) {
                as_invariant(property, invariant);
            }
        }
    }

    /// Implements [`paramcheck_interface::Model::define`]. Repeating a definition returns the same property.
    pub(super) fn add_defined(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let lowered = match self.lower_marking(&text.text) {
            Some(target) => Ok((marking_property(target), Vec::new())),
            None => lower_any_kind(&text.text, kind, |text, kind| self.lower_as(text, kind)),
        };
        let ((property, goal), diagnostics) = match lowered {
            Ok(lowered) => lowered,
            Err(diagnostics) => return Defined { property: None, diagnostics },
        };
        if !self.preserves(&goal) {
            let message =
                "deadlocks and temporal properties cannot be checked in a file with unbounded numbers";
            let error = Diagnostic::new(&UNSUPPORTED, message, Span::new(0, text.text.len()), "")
                .help("its numbers are over-approximated by ordered values, which can enable further steps");
            return Defined { property: None, diagnostics: vec![error] };
        }
        if let Goal::Temporal(Temporal::Ltl(ltl)) = &goal
            && let Some(Selected::One(unfolded)) = &self.selected
            && let Ok(instance) = self.instance(&unfolded.net, &Budget::unlimited())
            && let Err(missing) = instance.obligation(ltl)
        {
            return Defined { property: None, diagnostics: vec![no_component(&instance, missing)] };
        }
        redefinition(&self.properties, &property, text)
            .unwrap_or_else(|| Defined { property: Some(self.add(property, goal)), diagnostics })
    }

    /// Whether a proof of `goal` for the protocol is one for the text, whose numbers it may over-approximate.
    fn preserves(&self, goal: &Goal) -> bool {
        let has_deadlock =
            |condition: &Expr| condition.contains(&|part| matches!(part.kind, ExprKind::Deadlock));
        !self.protocol.numbers.are_approximated()
            || matches!(goal, Goal::Safety(_)) && !goal.conditions().into_iter().any(has_deadlock)
    }

    /// Removes the built-in properties that the protocol does not [preserve](Self::preserves).
    pub(super) fn remove_unpreserved(&mut self) {
        while let Some(position) = self.goals.iter().position(|goal| !self.preserves(goal)) {
            self.goals.remove(position);
            self.properties.remove(position);
        }
    }

    /// Adds the error condition `marking`, which holds in one state of `net`. Returns that state.
    pub(super) fn add_marking(&mut self, net: &Net, text: &str) -> Result<Marking, Failure> {
        if self.plain.is_none() {
            let help = "describe the state with an error condition, as in `--error 'e = exists p in Proc: p.locked'`";
            return Err(Failure::unsupported("--marking does not apply to a model with variables", help));
        }
        let mut name = "marking".to_owned();
        while self.find(&name).is_some() {
            name.push('_');
        }
        let target = Target::parse(&self.core.system, net, &name, text)?;
        let (property, goal) = marking_property(target.clone());
        self.add(property, goal);
        Ok(target.marking)
    }

    /// The property with this name.
    pub(super) fn find(&self, name: &str) -> Option<PropertyId> {
        self.properties.iter().position(|property| property.name == name).map(PropertyId::new)
    }

    fn add(&mut self, property: Property, goal: Goal) -> PropertyId {
        // Without variables, each property has its own proof for all sizes.
        let group = if self.plain.is_some() && self.selected.is_none() { self.properties.len() } else { 0 };
        self.properties.push(Property { group, ..property });
        self.goals.push(goal);
        PropertyId::new(self.goals.len() - 1)
    }

    /// The property `id` and its meaning.
    pub(super) fn get(&self, id: PropertyId) -> Result<(&Property, &Goal), Bug> {
        let entry = self.properties.get(id.index()).zip(self.goals.get(id.index()));
        entry.ok_or_else(|| Bug::new(format!("the model has no property number {}", id.index())))
    }

    /// Lowers a property that is given separately from the model. The outer error holds its syntax errors.
    fn lower_as(&self, text: &str, kind: Kind) -> Result<Lowering, Vec<Diagnostic>> {
        let safety = |kind| {
            let lowered = lower_safety(&self.protocol, &well_formed(parser::parse_safety(text, kind))?);
            Ok(lowered
                .map(|(safety, warnings)| (safety_property(safety), warnings))
                .map_err(|error| vec![error]))
        };
        match kind {
            Kind::Error | Kind::Invariant if self.plain.is_some() => self.lower_plain_safety(text, kind),
            Kind::Liveness if self.plain.is_some() => self.lower_plain_liveness(text),
            Kind::Error => safety(SafetyKind::Error),
            Kind::Invariant => safety(SafetyKind::Invariant),
            Kind::Liveness => {
                let response = |own: &_| {
                    lower_response(&self.protocol, own)
                        .map(|(response, warnings)| (response_property(response), warnings))
                };
                Ok(match well_formed(parser::parse_live_definition(text))? {
                    Item::Liveness(live) => lower_live(&self.core.system, &live)
                        .map(|(live, warnings)| (liveness_property(live), warnings))
                        .or_else(|errors| match live.as_response(|_| true).map(|own| response(&own)) {
                            Some(Ok(lowered)) => Ok(lowered),
                            // Neither side is a state.
                            Some(Err(error)) if errors.len() > 1 => Err(vec![error]),
                            _ => Err(errors),
                        }),
                    Item::Response(own) => response(&own).map_err(|error| vec![error]),
                    _ => unreachable!("the item is a liveness property"),
                })
            }
            Kind::Ltl | Kind::Equivalence => {
                let lowered = lower_ltl(&self.protocol, &well_formed(parser::parse_property(text))?);
                Ok(lowered.map(|(ltl, warnings)| (ltl_property(ltl), warnings)).map_err(|error| vec![error]))
            }
        }
    }

    /// Lowers `name = Phil#1=eat, …`, if `text` has that form and one net is selected.
    fn lower_marking(&self, text: &str) -> Option<Target> {
        let (Some(Selected::One(instance)), Some(_)) = (&self.selected, &self.plain) else { return None };
        let (name, states) = text.split_once('=')?;
        let name = name.trim();
        if name.is_empty() || name.contains(char::is_whitespace) || states.trim().is_empty() {
            return None;
        }
        Target::parse(&self.core.system, &instance.net, name, states).ok()
    }

    /// Lowers a safety property to an error condition that nets can express.
    fn lower_plain_safety(&self, text: &str, kind: Kind) -> Result<Lowering, Vec<Diagnostic>> {
        let system = &self.core.system;
        Ok(lower::lower_error(system, &self.parse_error(text, kind)?).map(|(error, warnings)| {
            let (mut property, goal) = error_property(system, &error);
            if kind == Kind::Invariant
                && let (Some(invariant), _) = parser::parse_safety(text, SafetyKind::Invariant)
            {
                as_invariant(&mut property, &invariant);
            }
            ((property, goal), warnings)
        }))
    }

    /// Lowers a liveness property over states.
    fn lower_plain_liveness(&self, text: &str) -> Result<Lowering, Vec<Diagnostic>> {
        Ok(match well_formed(parser::parse_live_definition(text))? {
            Item::Liveness(live) => lower_live(&self.core.system, &live)
                .map(|(live, warnings)| (liveness_property(live), warnings)),
            other => {
                let message =
                    "in a model without variables, a property with conditions must be declared in the file";
                let error = Diagnostic::new(&UNSUPPORTED, message, other.span(), "");
                Err(vec![error.help("add it to the model, or use states, as in `waits ~> holds`")])
            }
        })
    }

    /// Parses an invariant or an error condition, and reduces it to a plain error condition.
    fn parse_error(&self, text: &str, kind: Kind) -> Result<ErrorDefinition, Vec<Diagnostic>> {
        if kind == Kind::Error && self.core.constants == Constants::default() && !parser::exceeds_counts(text)
        {
            return well_formed(parser::parse_error_definition(text));
        }
        let kind = if kind == Kind::Error { SafetyKind::Error } else { SafetyKind::Invariant };
        let safety = well_formed(parser::parse_safety(text, kind))?;
        lower::plain_error(&safety, &self.core.constants).ok_or_else(|| {
            let message = "in a model without variables, this condition must be declared in the file";
            vec![
                Diagnostic::new(&UNSUPPORTED, message, safety.body.span, "")
                    .help("add it to the model, or use counts such as `#busy >= 2`"),
            ]
        })
    }
}

fn error_property(system: &System, error: &NamedError) -> (Property, Goal) {
    let property =
        Property::new(&error.name, Kind::Error, print_formula(system, &error.formula), Inclusion::Default);
    (property, Goal::Safety(Violation::Condition(plain::expression(&error.formula))))
}

fn marking_property(target: Target) -> (Property, Goal) {
    (Property::new(target.name, Kind::Error, target.text, Inclusion::Default), Goal::Marking(target.marking))
}

fn safety_property(safety: Safety) -> (Property, Goal) {
    let kind = if safety.kind == SafetyKind::Invariant { Kind::Invariant } else { Kind::Error };
    let property =
        Property { span: safety.span, ..Property::new(safety.name, kind, safety.text, Inclusion::Default) };
    (property, Goal::Safety(Violation::Condition(safety.error)))
}

fn liveness_property(live: NamedLiveness) -> (Property, Goal) {
    (
        Property::new(&live.name, Kind::Liveness, &live.text, Inclusion::Default),
        Goal::Temporal(Temporal::Liveness(live)),
    )
}

fn response_property(response: Response) -> (Property, Goal) {
    let property = Property::new(&response.name, Kind::Liveness, &response.text, Inclusion::Default);
    (Property { span: response.span, ..property }, Goal::Temporal(Temporal::Response(Box::new(response))))
}

fn ltl_property(ltl: Ltl) -> (Property, Goal) {
    (Property::new(&ltl.name, Kind::Ltl, &ltl.text, Inclusion::Default), Goal::Temporal(Temporal::Ltl(ltl)))
}

/// Presents the negation of an error condition as the `invariant` that the user wrote.
fn as_invariant(property: &mut Property, invariant: &ast::data::Safety) {
    property.kind = Kind::Invariant;
    property.formula = print::one_line(&invariant.body);
}

/// Lowers a declaration by `lower_as`, whose outer error holds the syntax errors. Without a keyword or a `kind`, uses
/// the first kind whose syntax matches. If none matches, reports the errors of the parser that got furthest.
fn lower_any_kind<T>(
    text: &str,
    kind: Option<Kind>,
    lower_as: impl Fn(&str, Kind) -> Result<Result<T, Vec<Diagnostic>>, Vec<Diagnostic>>,
) -> Result<T, Vec<Diagnostic>> {
    let declared = declared_kind(text);
    let kind = declared_kind(text).or(kind);
    // Models have no LTL declarations, so the parser does not know the keyword.
    let text = if declared == Some(Kind::Ltl) { text.replacen("ltl", "   ", 1) } else { text.to_owned() };
    // Try liveness first, because `terminates` also parses as the name of an error condition.
    let kinds = kind.map_or(vec![Kind::Liveness, Kind::Error, Kind::Ltl], |kind| vec![kind]);
    let mut failures = Vec::new();
    for kind in kinds {
        match lower_as(&text, kind) {
            Ok(lowering) => return lowering,
            Err(errors) => failures.push((kind, errors)),
        }
    }
    let position = |errors: &[Diagnostic]| Some(errors.first()?.labels.first()?.span.start);
    let furthest = failures.into_iter().max_by_key(|(kind, errors)| (position(errors), *kind == Kind::Error));
    Err(furthest.map(|(_, errors)| errors).unwrap_or_default())
}

/// The kind of property that the keyword at the start of a declaration gives, if it has one.
fn declared_kind(text: &str) -> Option<Kind> {
    let mut words = text.split_whitespace();
    match words.next().filter(|_| words.next().is_some_and(|name| !name.starts_with('=')))? {
        "error" => Some(Kind::Error),
        "invariant" => Some(Kind::Invariant),
        "live" => Some(Kind::Liveness),
        "ltl" => Some(Kind::Ltl),
        _ => None,
    }
}

/// The result of defining `added` from `text`, if one of the `known` properties has its name.
fn redefinition(known: &[Property], added: &Property, text: &SourceFile) -> Option<Defined> {
    let earlier = known.iter().position(|property| property.name == added.name)?;
    if (known[earlier].kind, &known[earlier].formula) == (added.kind, &added.formula) {
        return Some(Defined { property: Some(PropertyId::new(earlier)), diagnostics: Vec::new() });
    }
    let start = text.text.find(&added.name).unwrap_or(0);
    let message = format!("`{}` is defined twice", added.name);
    let span = Span::new(start, start + added.name.len());
    let duplicate = Diagnostic::new(&DUPLICATE_DEFINITION, message, span, "second definition");
    Some(Defined { property: None, diagnostics: vec![duplicate.help("give each property its own name")] })
}

/// The parsed construct, or its syntax errors.
fn well_formed<T>((parsed, diagnostics): (Option<T>, Vec<Diagnostic>)) -> Result<T, Vec<Diagnostic>> {
    parsed.filter(|_| diagnostics.is_empty()).ok_or(diagnostics)
}
