//! Selects properties by name, or defines them from declarations given by the user.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{Bug, Inclusion, Kind, Model, Property, PropertyId};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_SUCH_ERROR;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::source::{SourceFile, Span};

/// The maximum number of properties that a hint lists.
const MAX_LISTED: usize = 12;

/// A property as the user specified it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// A property name, or a declaration in the model's syntax.
    pub text: String,
    /// The kind of a declaration that has no keyword; [`Kind::Error`] for `--error`.
    pub kind: Option<Kind>,
}

/// A diagnostic about a [`Request`].
#[derive(Clone, Debug)]
pub struct Problem {
    /// The request's text, to which the labels refer.
    pub source: SourceFile,
    /// The error or warning.
    pub diagnostic: Diagnostic,
}

/// The result of [`select`].
#[derive(Clone, Debug, Default)]
pub struct Selected {
    /// The selected properties, without duplicates. Requests with errors are omitted.
    pub properties: Vec<PropertyId>,
    /// Errors and warnings.
    pub problems: Vec<Problem>,
}

impl Selected {
    /// Whether a request had an error.
    pub fn has_errors(&self) -> bool {
        self.problems.iter().any(|problem| problem.diagnostic.is_error())
    }
}

/// Looks up or defines the requested properties. Without requests, selects the model's default properties.
pub fn select(model: &mut dyn Model, requests: &[Request]) -> Selected {
    let mut selected = Selected::default();
    if requests.is_empty() {
        selected.properties = defaults(model);
    }
    for request in requests {
        let option = if request.kind == Some(Kind::Error) { "--error" } else { "--property" };
        let source = SourceFile::new(option, &request.text);
        let name = request.text.trim();
        let diagnostics = if let Some(id) = find(model.properties(), name) {
            selected.properties.push(id);
            Vec::new()
        } else if name.chars().all(|c| c.is_alphanumeric() || "_-'".contains(c)) {
            vec![no_such_property(model.properties(), &request.text)]
        } else {
            let defined = model.define(&source, request.kind);
            selected.properties.extend(defined.property);
            defined.diagnostics
        };
        let problem = |diagnostic| Problem { source: source.clone(), diagnostic };
        selected.problems.extend(diagnostics.into_iter().map(problem));
    }
    selected.properties = selected.properties.into_iter().unique().collect();
    selected
}

/// Returns the properties that are checked if the user selects none.
pub fn defaults(model: &dyn Model) -> Vec<PropertyId> {
    model
        .properties()
        .iter()
        .positions(|property| property.inclusion == Inclusion::Default)
        .map(PropertyId::new)
        .collect()
}

/// Returns the property with this id.
///
/// # Errors
/// The id is out of range, which means that it belongs to another model.
pub fn property(model: &dyn Model, id: PropertyId) -> Result<&Property, Bug> {
    model.properties().get(id.index()).ok_or_else(|| Bug::new(format!("the model has no {id:?}")))
}

/// Finds a property by its name. A numbered property, such as `SPEC 2`, is also found by its number.
pub(crate) fn find(properties: &[Property], name: &str) -> Option<PropertyId> {
    let has_number =
        |property: &Property| property.name.rsplit_once(' ').is_some_and(|(_, number)| number == name);
    let position = properties.iter().position(|property| property.name == name);
    position.or_else(|| properties.iter().position(has_number)).map(PropertyId::new)
}

fn no_such_property(properties: &[Property], text: &str) -> Diagnostic {
    let names = properties.iter().map(|property| property.name.as_str());
    let help = match nearest(text.trim(), names.clone()) {
        _ if text.trim() == "local_deadlock" => {
            let instead = match find(properties, "deadlock") {
                Some(_) => "use `--error deadlock` for a state in which no step is enabled",
                None => "`--list` lists the properties of this model",
            };
            format!("it exists only in rewriting systems in which some step changes a component; {instead}")
        }
        Some(near) => suggestion(near),
        None if properties.len() > MAX_LISTED => "`--list` lists the properties of the model".to_owned(),
        None => format!("the model has {}", names.map(|name| format!("`{name}`")).join(", ")),
    };
    let message = format!("there is no property `{}`", text.trim());
    Diagnostic::new(&NO_SUCH_ERROR, message, Span::new(0, text.len()), "").help(help)
}
