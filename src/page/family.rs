//! The calls for parameterized models: `explain`, `formula` and `certify`.

use paramcheck_base::limits::Budget;
use paramcheck_driver::{self as driver, text};
use paramcheck_interface::{About, Certified, Explanation, Failure, Needs, Picture, Verdict};
use paramcheck_picture::MAX_COMPONENTS;
use paramcheck_text::source::SourceFile;
use serde::{Deserialize, Serialize};

use super::subject::{Subject, size_of};
use super::{InstanceChoice, ModelText, at_most};
use crate::languages::Languages;
use crate::library::default_options;

/// The request of the calls `explain` and `formula`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ExplainRequest {
    /// The model.
    pub model: ModelText,
    /// The name of a property.
    pub property: String,
    /// The instance in which the invariants or the runs are shown.
    #[serde(default)]
    pub instance: InstanceChoice,
}

/// Checks a property and explains the result.
///
/// # Errors
/// The model has errors, the property or instance does not exist, or the result has no explanation.
pub fn explain(
    languages: Languages,
    request: &ExplainRequest,
    budget: &Budget,
) -> Result<Explanation, Failure> {
    let subject = Subject::read(languages, &request.model, budget)?;
    let family = subject.family()?;
    let id = subject.find(&request.property)?;
    let shown = request.instance.selection()?;
    subject.with_system(&shown, budget, |system| {
        at_most(MAX_COMPONENTS, size_of(system).unwrap_or(0), "components of a proof")
    })?;
    let result = driver::check_one(&*subject.model, id, &default_options(), budget)?;
    // An interrupted search may have found different invariants from the ones already on the page.
    budget.check()?;
    family.explain(&result, &shown, true, budget)
}

/// The encoding of a safety property in WSkS.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Encoding {
    /// The path automata, and their runs in an instance.
    pub pictures: Vec<Picture>,
    /// The number of components of that instance.
    pub size: Option<usize>,
    /// The formula, as `emit --as formula` prints it.
    pub formula: Option<String>,
    /// The reason why the property has no formula, if `formula` is absent.
    pub missing: Option<String>,
}

/// Returns the path automata of a model, and the formula of a property.
///
/// # Errors
/// The model has errors or no rewriting rules, or the property or instance does not exist.
pub fn formula(languages: Languages, request: &ExplainRequest, budget: &Budget) -> Result<Encoding, Failure> {
    let subject = Subject::read(languages, &request.model, budget)?;
    let Some(paths) = subject.info.pictures.iter().find(|output| output.needs == Needs::ModelOrInstance)
    else {
        return Err(Failure::unsupported("this model has no rewriting rules", "use a rewriting system"));
    };

    let about = About { properties: &[subject.find(&request.property)?], ..About::default() };
    let emitted = subject.model.emit("formula", &about, budget);
    let missing = emitted.as_ref().err().map(ToString::to_string);
    let formula = emitted.ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned());

    subject.with_system(&request.instance.selection()?, budget, |instance| {
        let drawn = [("path automata", &*subject.model), ("runs", instance)];
        let pictures = drawn.map(|(title, model)| {
            Picture::new(title, title, model.draw(paths.name, &About::default(), budget))
        });
        Ok(Encoding { pictures: pictures.into(), size: size_of(instance), formula, missing })
    })
}

/// The request of the call `certify`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CertifyRequest {
    /// The model.
    pub model: ModelText,
    /// The text of a certificate.
    pub certificate: String,
}

/// The result of checking a certificate.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Certification {
    /// Whether the certificate is valid.
    pub accepted: bool,
    /// The claim that the certificate proves, or the reason why it is rejected.
    pub text: String,
}

/// Checks a certificate against a model.
///
/// # Errors
/// The model has errors or is not parameterized, or a limit is reached.
pub fn certify(
    languages: Languages,
    request: &CertifyRequest,
    budget: &Budget,
) -> Result<Certification, Failure> {
    let subject = Subject::read(languages, &request.model, budget)?;
    let certificate = SourceFile::new("certificate", &request.certificate);
    match paramcheck_driver::certify(&*subject.model, subject.family()?, &certificate, budget)
        .map(|checked| checked.certified)
    {
        Ok(Certified::Accepted(result)) => {
            Ok(Certification { accepted: result.verdict() == Verdict::Proved, text: text::claim(&result) })
        }
        Ok(Certified::Rejected(text)) => Ok(Certification { accepted: false, text }),
        Err(Failure::Input(diagnostic)) => Ok(Certification { accepted: false, text: diagnostic.message }),
        Err(failure) => Err(failure),
    }
}
