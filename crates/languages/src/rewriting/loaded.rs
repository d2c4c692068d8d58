//! A loaded rewriting system with its properties. The model for all sizes and the models of instances share
//! this data.

use std::sync::Arc;

use paramcheck_interface::{Bug, Defined, Inclusion, Kind, Property, PropertyId, Settings};
use paramcheck_model::error::NamedError;
use paramcheck_model::error::print::print_formula;
use paramcheck_model::live::{Fairness, NamedLiveness};
use paramcheck_model::lower::{self, Lowered};
use paramcheck_model::property::Property as LtlProperty;
use paramcheck_model::syntax::ast::{Item, Model};
use paramcheck_model::syntax::parser;
use paramcheck_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::model::errors::DUPLICATE_DEFINITION;
use paramcheck_text::index::Idx;
use paramcheck_text::source::{SourceFile, Span};
use paramcheck_verdict::live::granted;

use super::instance::Target;

/// A system, its text, its settings and its properties. Clones share the system.
#[derive(Clone, Debug)]
pub(super) struct Core {
    pub source: Arc<SourceFile>,
    pub system: Arc<System>,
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
    /// Parses and lowers a model. Returns no model if there are errors.
    pub(super) fn load(source: Arc<SourceFile>, settings: &Settings) -> (Option<Core>, Vec<Diagnostic>) {
        let parsed = parser::parse(&source.text);
        let mut diagnostics = parsed.diagnostics;
        // Stop here, or the declarations that a syntax error hides would be reported as undefined.
        if diagnostics.iter().any(Diagnostic::is_error) {
            return (None, diagnostics);
        }
        let Lowered { system, diagnostics: more } = lower::lower(&parsed.model);
        diagnostics.extend(more);
        let Some(system) = system.map(Arc::new) else { return (None, diagnostics) };
        let (properties, goals) = (Vec::new(), Vec::new());
        let mut core = Core { source, system: system.clone(), settings: settings.clone(), properties, goals };
        let errors = std::iter::once(System::deadlock()).chain(system.errors.iter().cloned());
        for goal in errors.map(Goal::Error).chain(system.lives.iter().cloned().map(Goal::Liveness)) {
            core.add(goal);
        }
        core.locate(&parsed.model);
        (Some(core), diagnostics)
    }

    /// Sets the source position of each declared property.
    fn locate(&mut self, model: &Model) {
        let mut spans = rustc_hash::FxHashMap::default();
        for item in &model.items {
            let (name, span) = match item {
                Item::Error(error) => (error.name.text.as_str(), error.span),
                Item::Liveness(live) => (live.name.text.as_str(), live.span),
                Item::Critical(critical) => ("critical", critical.span),
                _ => continue,
            };
            spans.entry(name).or_insert(span);
        }
        for property in &mut self.properties {
            property.span = spans.get(property.name.as_str()).copied();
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
        let (goal, diagnostics) = match self.lower(&text.text, kind) {
            Ok(lowered) => lowered,
            Err(diagnostics) => return Defined { property: None, diagnostics },
        };
        let id = self.add(goal);
        let added = &self.properties[id.index()];
        let Some(earlier) = self.find(&added.name).filter(|&earlier| earlier != id) else {
            return Defined { property: Some(id), diagnostics };
        };
        let known = &self.properties[earlier.index()];
        let defined = if (known.kind, &known.formula) == (added.kind, &added.formula) {
            Defined { property: Some(earlier), diagnostics: Vec::new() }
        } else {
            let start = text.text.find(&added.name).unwrap_or(0);
            let (message, span) =
                (format!("`{}` is defined twice", added.name), Span::new(start, start + added.name.len()));
            let duplicate = Diagnostic::new(&DUPLICATE_DEFINITION, message, span, "second definition");
            Defined { property: None, diagnostics: vec![duplicate.help("give each property its own name")] }
        };
        self.properties.pop();
        self.goals.pop();
        defined
    }

    /// Lowers a declaration. Without a keyword or a `kind`, uses the first kind whose syntax matches. If none
    /// matches, reports the errors of the parser that got furthest.
    fn lower(&self, text: &str, kind: Option<Kind>) -> Lowering {
        let mut words = text.split_whitespace();
        let keyword = words.next().filter(|_| words.next().is_some_and(|name| !name.starts_with('=')));
        let (text, kind) = match keyword {
            Some("error") => (text.to_owned(), Some(Kind::Error)),
            Some("live") => (text.to_owned(), Some(Kind::Liveness)),
            // Models have no LTL declarations, so the parser does not know the keyword.
            Some("ltl") => (text.replacen("ltl", "   ", 1), Some(Kind::Ltl)),
            _ => (text.to_owned(), kind),
        };
        // Try liveness first, because `terminates` also parses as the name of an error condition.
        let kinds = kind.map_or(vec![Kind::Liveness, Kind::Error, Kind::Ltl], |kind| vec![kind]);
        let mut failures = Vec::new();
        for kind in kinds {
            match self.lower_as(&text, kind) {
                Ok(lowering) => return lowering,
                Err(errors) => failures.push((kind, errors)),
            }
        }
        let position = |errors: &[Diagnostic]| Some(errors.first()?.labels.first()?.span.start);
        let furthest =
            failures.into_iter().max_by_key(|(kind, errors)| (position(errors), *kind == Kind::Error));
        Err(furthest.map(|(_, errors)| errors).unwrap_or_default())
    }

    /// Lowers a declaration of the given kind. The outer error holds its syntax errors.
    fn lower_as(&self, text: &str, kind: Kind) -> Result<Lowering, Vec<Diagnostic>> {
        let system = &self.system;
        Ok(match kind {
            Kind::Error | Kind::Invariant => {
                lower::lower_error(system, &well_formed(parser::parse_error_definition(text))?)
                    .map(|(error, warnings)| (Goal::Error(error), warnings))
            }
            Kind::Liveness => lower::lower_live(system, &well_formed(parser::parse_live_definition(text))?)
                .map(|(live, warnings)| (Goal::Liveness(live), warnings)),
            Kind::Ltl => lower::lower_property(system, &well_formed(parser::parse_property(text))?)
                .map(|(ltl, warnings)| (Goal::Ltl(ltl), warnings)),
        })
    }
}

fn well_formed<T>((parsed, diagnostics): (Option<T>, Vec<Diagnostic>)) -> Result<T, Vec<Diagnostic>> {
    parsed.filter(|_| diagnostics.is_empty()).ok_or(diagnostics)
}
