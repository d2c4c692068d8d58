//! The call `model`: what can be said of a text before anything is decided. Diagnostics, questions, sizes, pictures.

use serde::{Deserialize, Serialize};

use paramcheck_labs::ast::Section;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::{Language, Model, Picture, Question, Refusal, Subject, drawing, instance, question};
use crate::report::json::{self, DiagnosticReport};

/// Nobody reads more diagnostics, and the place of each takes a pass through the text.
const MAX_DIAGNOSTICS: usize = 200;

/// The request of [`model`].
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ModelRequest {
    /// The model.
    pub model: Model,
}

/// What there is in a model.
#[derive(Clone, Debug, Serialize)]
pub struct ModelAnswer {
    /// Its language.
    pub language: Language,
    /// Errors and warnings. Of very many the first, errors before warnings.
    pub diagnostics: Vec<DiagnosticReport>,
    /// The name of the system; `None` where the text has errors. Then there are no questions and no pictures.
    pub system: Option<String>,
    /// Of LAbS: the names of the parameters, also where they have no value yet.
    pub parameters: Vec<String>,
    /// What can be asked.
    pub questions: Vec<Question>,
    /// Sizes that have an instance, ascending, as far as they can be drawn. Empty for a system of one size.
    pub sizes: Vec<usize>,
    /// The most telling first.
    pub pictures: Vec<Picture>,
}

/// Reads a model and draws it. Errors in its text are part of the answer.
///
/// # Errors
/// A parameter can't be read.
pub fn model(request: &ModelRequest, budget: &Budget) -> Result<ModelAnswer, Refusal> {
    let (subject, answer) = read(&request.model, budget)?;
    let pictures = subject.map(|subject| drawing::overview(&subject, budget)).unwrap_or_default();
    Ok(ModelAnswer { pictures, ..answer })
}

/// The subject, if the text has no errors, and the answer without its pictures.
pub(super) fn read(model: &Model, budget: &Budget) -> Result<(Option<Subject>, ModelAnswer), Refusal> {
    let (subject, mut diagnostics) = Subject::load(model)?;
    if diagnostics.len() > MAX_DIAGNOSTICS {
        diagnostics.sort_by_key(|one| !one.is_error());
        diagnostics.truncate(MAX_DIAGNOSTICS);
    }
    let (language, source) = (model.language(), SourceFile::new(&model.name, &model.text));
    let answer = ModelAnswer {
        language,
        diagnostics: diagnostics.iter().map(|one| json::diagnostic(one, Some(&source))).collect(),
        system: subject.as_ref().map(Subject::name),
        parameters: if language == Language::Labs { parameters(&model.text) } else { Vec::new() },
        questions: subject.as_ref().map(question::all).unwrap_or_default(),
        sizes: match &subject {
            Some(Subject::Rewriting { system, .. }) => instance::sizes(system, budget),
            _ => Vec::new(),
        },
        pictures: Vec::new(),
    };
    Ok((subject, answer))
}

/// The parameters that a text in LAbS declares, without their `_`.
fn parameters(text: &str) -> Vec<String> {
    let sections = paramcheck_labs::parser::parse(text).file.sections;
    let declared = sections.iter().flat_map(|section| match section {
        Section::System(system) => system.externs.as_slice(),
        _ => &[],
    });
    declared.map(|name| name.text.strip_prefix('_').unwrap_or(&name.text).to_owned()).collect()
}
