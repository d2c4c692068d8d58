//! A loaded rewriting system with its properties. The model for all sizes and the models of instances share
//! this data.

use std::sync::Arc;

use paramcheck_interface::{Bug, Defined, Inclusion, Kind, Property, PropertyId, Settings};
use paramcheck_rewriting_model::codes::errors::DUPLICATE_DEFINITION;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::live::{Fairness, NamedLiveness};
use paramcheck_rewriting_model::lower::{
    Constants, Lowered, {self},
};
use paramcheck_rewriting_model::property::Property as LtlProperty;
use paramcheck_rewriting_model::syntax::ast::data::{Safety, SafetyKind};
use paramcheck_rewriting_model::syntax::ast::{ErrorDefinition, Item, Model};
use paramcheck_rewriting_model::syntax::{parser, print};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;
use paramcheck_text::index::Idx;
use paramcheck_text::source::{SourceFile, Span};

use super::instance::Target;
use crate::verdict::live::granted;

/// A system, its text, its settings and its properties. Clones share the system.
#[derive(Clone, Debug)]
pub(super) struct Core {
    pub source: Arc<SourceFile>,
    pub system: Arc<System>,
    pub constants: Constants,
    pub settings: Settings,
    /// In order: `deadlock`, the error conditions, the liveness properties, and the properties defined after
    /// loading.
    pub properties: Vec<Property>,
    /// The meaning of each property.
    pub goals: Vec<Goal>,
}

/// The meaning of a property.
#[derive(Clone, Debug)]
pub(super) enum Goal {
    Error(NamedError),
    Liveness(NamedLiveness),
    /// An LTL property, which can be checked only on instances.
    Ltl(LtlProperty),
    /// A single error state, which exists only in the model of one instance.
    Marking(Target),
}

/// A goal with its warnings, or the errors that prevented lowering.
type Lowering = Result<(Goal, Vec<Diagnostic>), Vec<Diagnostic>>;

impl Core {
    /// Lowers a model without variables. Returns no model if there are errors.
    pub(super) fn load(
        source: Arc<SourceFile>,
        syntax: &Model,
        constants: Constants,
        settings: &Settings,
    ) -> (Option<Core>, Vec<Diagnostic>) {
        let Lowered { system, diagnostics } = lower::lower_with(syntax, &constants);
        let Some(system) = system.map(Arc::new) else { return (None, diagnostics) };
        let mut core = Core::without_properties(source, system.clone(), constants, settings);
        let errors = std::iter::once(System::deadlock()).chain(system.errors.iter().cloned());
        for goal in errors.map(Goal::Error).chain(system.lives.iter().cloned().map(Goal::Liveness)) {
            core.add(goal);
        }
        core.locate(syntax);
        (Some(core), diagnostics)
    }

    pub(super) fn without_properties(
        source: Arc<SourceFile>,
        system: Arc<System>,
        constants: Constants,
        settings: &Settings,
    ) -> Core {
        Core {
            source,
            system,
            constants,
            settings: settings.clone(),
            properties: Vec::new(),
            goals: Vec::new(),
        }
    }

    /// Sets the source position of each declared property, and the kind and text of each invariant.
    fn locate(&mut self, model: &Model) {
        let mut spans = rustc_hash::FxHashMap::default();
        let mut invariants = rustc_hash::FxHashMap::default();
        for item in &model.items {
            let (name, span) = match item {
                Item::Error(error) => (error.name.text.as_str(), error.span),
                Item::Safety(safety) => {
                    invariants.extend(
                        (safety.kind == SafetyKind::Invariant).then_some((&safety.name.text, safety)),
                    );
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

    /// Appends a property, in a group of its own.
    pub(super) fn add(&mut self, goal: Goal) -> PropertyId {
        let (name, kind, formula) = match &goal {
            Goal::Error(error) => (&error.name, Kind::Error, print_formula(&self.system, &error.formula)),
            Goal::Liveness(live) => (&live.name, Kind::Liveness, live.text.clone()),
            Goal::Ltl(ltl) => (&ltl.name, Kind::Ltl, ltl.text.clone()),
            Goal::Marking(target) => (&target.name, Kind::Error, target.text.clone()),
        };
        let group = self.properties.len();
        self.properties.push(Property { group, ..Property::new(name, kind, formula, Inclusion::Default) });
        self.goals.push(goal);
        PropertyId::new(group)
    }

    /// The property `id` and its meaning.
    pub(super) fn get(&self, id: PropertyId) -> Result<(&Property, &Goal), Bug> {
        let entry = self.properties.get(id.index()).zip(self.goals.get(id.index()));
        entry.ok_or_else(|| Bug::new(format!("the model has no property number {}", id.index())))
    }

    /// The property with this name.
    pub(super) fn find(&self, name: &str) -> Option<PropertyId> {
        self.properties.iter().position(|property| property.name == name).map(PropertyId::new)
    }

    /// The fairness of each transition, from the model's declarations and the settings.
    pub(super) fn fairness(&self) -> Fairness {
        granted(self.settings.fairness, &self.system.fairness)
    }

    /// Implements [`paramcheck_interface::Model::define`]. Repeating a definition returns the same property.
    pub(super) fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let (goal, diagnostics) =
            match lower_any_kind(&text.text, kind, |text, kind| self.lower_as(text, kind)) {
                Ok(lowered) => lowered,
                Err(diagnostics) => return Defined { property: None, diagnostics },
            };
        let id = self.add(goal);
        if declared_kind(&text.text).or(kind) == Some(Kind::Invariant)
            && let (Some(invariant), _) = parser::parse_safety(&text.text, SafetyKind::Invariant)
        {
            as_invariant(&mut self.properties[id.index()], &invariant);
        }
        let Some(defined) = redefinition(&self.properties[..id.index()], &self.properties[id.index()], text)
        else {
            return Defined { property: Some(id), diagnostics };
        };
        self.properties.pop();
        self.goals.pop();
        defined
    }

    /// Lowers a declaration of the given kind. The outer error holds its syntax errors.
    fn lower_as(&self, text: &str, kind: Kind) -> Result<Lowering, Vec<Diagnostic>> {
        let system = &self.system;
        Ok(match kind {
            Kind::Error | Kind::Invariant => lower::lower_error(system, &self.parse_error(text, kind)?)
                .map(|(error, warnings)| (Goal::Error(error), warnings)),
            Kind::Liveness => match well_formed(parser::parse_live_definition(text))? {
                Item::Liveness(live) => {
                    lower::lower_live(system, &live).map(|(live, warnings)| (Goal::Liveness(live), warnings))
                }
                other => {
                    let message = "in a model without variables, a property with conditions must be declared in the file";
                    let error = Diagnostic::new(&UNSUPPORTED, message, other.span(), "");
                    Err(vec![error.help("add it to the model, or use states, as in `waits ~> holds`")])
                }
            },
            Kind::Ltl | Kind::Equivalence => {
                lower::lower_property(system, &well_formed(parser::parse_property(text))?)
                    .map(|(ltl, warnings)| (Goal::Ltl(ltl), warnings))
            }
        })
    }

    /// Parses an invariant or an error condition, and reduces it to a plain error condition.
    fn parse_error(&self, text: &str, kind: Kind) -> Result<ErrorDefinition, Vec<Diagnostic>> {
        if kind == Kind::Error && self.constants == Constants::default() && !parser::exceeds_counts(text) {
            return well_formed(parser::parse_error_definition(text));
        }
        let kind = if kind == Kind::Error { SafetyKind::Error } else { SafetyKind::Invariant };
        let safety = well_formed(parser::parse_safety(text, kind))?;
        lower::plain_error(&safety, &self.constants).ok_or_else(|| {
            let message = "in a model without variables, this condition must be declared in the file";
            vec![
                Diagnostic::new(&UNSUPPORTED, message, safety.body.span, "")
                    .help("add it to the model, or use counts such as `#busy >= 2`"),
            ]
        })
    }
}

/// Presents the negation of an error condition as the `invariant` that the user wrote.
fn as_invariant(property: &mut Property, invariant: &Safety) {
    (property.kind, property.formula) = (Kind::Invariant, print::one_line(&invariant.body));
}

/// Lowers a declaration by `lower_as`, whose outer error holds the syntax errors. Without a keyword or a `kind`, uses
/// the first kind whose syntax matches. If none matches, reports the errors of the parser that got furthest.
pub(super) fn lower_any_kind<T>(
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
pub(super) fn redefinition(known: &[Property], added: &Property, text: &SourceFile) -> Option<Defined> {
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
pub(super) fn well_formed<T>(
    (parsed, diagnostics): (Option<T>, Vec<Diagnostic>),
) -> Result<T, Vec<Diagnostic>> {
    parsed.filter(|_| diagnostics.is_empty()).ok_or(diagnostics)
}
