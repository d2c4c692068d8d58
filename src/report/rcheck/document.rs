//! A run of a system in R-CHECK as a document of its own: what `verify --trace` and `save` write, and what
//! `replay`, `step` and `draw` read. These also find runs in what `--json` printed. Nothing is checked here
//! but the form (`docs/json.md`).

use serde::{Deserialize, Serialize};

use super::{RcheckFault, RcheckReport, RcheckResult, RcheckRun};
use crate::report::kind::Kind;
use crate::report::reading::{self, refusal};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::source::SourceFile;

/// What such a document says that it is.
pub const FORMAT: &str = "paramcheck-rcheck-run";
/// The version of its form.
pub const VERSION: u32 = 1;
/// What it is called in messages.
pub(crate) const NOUN: &str = "run in R-CHECK";

/// A run, with what it is claimed to show.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct RcheckTrace {
    /// Always [`FORMAT`].
    pub format: String,
    /// Always [`VERSION`].
    pub version: u32,
    /// Whether the model is read as the published tool reads.
    pub as_rcheck: bool,
    /// How fair it is: `any`, `fair` or `fair-strong`.
    pub schedule: String,
    /// What it violates: `SPEC 3`, `deadlock`, `fault`; `None` for a walk.
    pub check: Option<String>,
    /// That property as written.
    pub text: Option<String>,
    /// The run.
    pub run: RcheckRun,
    /// The error of the model at its end, if it is about that.
    pub fault: Option<RcheckFault>,
}

impl RcheckTrace {
    /// A run of which nothing is claimed.
    pub fn new(run: RcheckRun, as_rcheck: bool) -> Self {
        let (format, schedule) = (FORMAT.to_owned(), "any".to_owned());
        RcheckTrace {
            format,
            version: VERSION,
            as_rcheck,
            schedule,
            check: None,
            text: None,
            run,
            fault: None,
        }
    }

    /// The run of a result, if it has one.
    pub fn of(report: &RcheckReport, result: &RcheckResult) -> Option<Self> {
        Some(RcheckTrace {
            schedule: report.schedule.to_owned(),
            check: Some(result.check.clone()),
            text: Some(result.text.clone()),
            fault: result.fault.clone(),
            ..RcheckTrace::new(result.run.clone()?, report.as_rcheck)
        })
    }
}

/// The document of a call: as much of it as is of use here.
#[derive(Deserialize)]
struct Call {
    files: Vec<FileOfCall>,
    results: Vec<ResultOfCall>,
}

#[derive(Deserialize)]
struct FileOfCall {
    #[serde(default)]
    as_rcheck: bool,
    #[serde(default)]
    schedule: String,
    /// Of `step`.
    trace: Option<RcheckTrace>,
}

#[derive(Deserialize)]
struct ResultOfCall {
    check: Option<String>,
    text: Option<String>,
    run: Option<RcheckRun>,
    fault: Option<RcheckFault>,
    /// Of `replay`.
    trace: Option<RcheckTrace>,
}

impl Call {
    fn runs(self) -> Vec<RcheckTrace> {
        let Some(file) = self.files.into_iter().next() else { return Vec::new() };
        let of_results =
            self.results.into_iter().filter_map(|ResultOfCall { check, text, run, fault, trace }| {
                let schedule = file.schedule.clone();
                trace.or_else(|| {
                    Some(RcheckTrace {
                        schedule,
                        check,
                        text,
                        fault,
                        ..RcheckTrace::new(run?, file.as_rcheck)
                    })
                })
            });
        file.trace.into_iter().chain(of_results).collect()
    }
}

/// Reads the run in `text`; of several that which violates `check`.
///
/// # Errors
/// What is wrong with the document, with its place, or why there is not just one run to choose.
pub fn read(text: &SourceFile, check: Option<&str>) -> Result<RcheckTrace, Diagnostic> {
    let runs: Vec<RcheckTrace> = match Kind::of(text) {
        Some(Kind::RunInRcheck) | None => vec![reading::read(text, &BAD_TRACE, NOUN, "docs/json.md")?],
        Some(Kind::Run(_)) => reading::read::<Call>(text, &BAD_TRACE, NOUN, "docs/json.md")?.runs(),
        Some(other) => return Err(other.instead_of(NOUN, &BAD_TRACE, text)),
    };
    if runs.iter().any(|run| run.format != FORMAT || run.version != VERSION) {
        let what = format!("is no {NOUN} of version {VERSION}");
        return Err(refusal(&BAD_TRACE, text, &what, "docs/json.md says what stands where"));
    }
    if runs.is_empty() {
        let help = "only what is violated has one; `paramcheck verify FILE.rcp --trace PATH` writes it";
        return Err(refusal(&BAD_TRACE, text, "has no run", help));
    }
    reading::chosen(text, runs, check, |run| run.check.as_deref())
}
