//! The API of the web page, and the content of reports, for every language.
//!
//! A call is a function from a request to an answer. Each request contains its [`ModelText`], and nothing is kept
//! between calls. `docs/json.schema.json` and `web/src/api.ts` are generated from these types. HTTP is in
//! `paramcheck-web-server`.

mod ask;
mod crosscheck;
mod family;
mod gallery;
mod markdown;
mod report;
mod run;
mod subject;

use schemars::JsonSchema;
use serde::Serialize;

use paramcheck_interface::{Failure, Language};

pub use ask::{AskEvent, AskRequest, Evidence, Outcome, Suggestion, ask};
pub use crosscheck::{CrosscheckRequest, crosscheck};
pub use family::{
    Certification, CertifyRequest, ExplainRequest, GrowRequest, GrowResponse, certify, explain, grow,
};
pub use gallery::{Example, Gallery};
pub use markdown::markdown;
pub use report::{Card, Report, ReportFile, Reported, ReportedResult};
pub use run::{Frame, Move, PaintedBox, RandomSteps, Run, StepRequest, StepResponse, step};
pub use subject::{
    DrawRequest, Drawing, InstanceChoice, ModelRequest, ModelText, OfferedOption, Overview, draw, model,
};

/// The languages in which models may be written.
pub type Languages<'a> = &'a [&'a dyn Language];

/// The reason why a call has no answer. It comes with a status of 400 or more, or as the last event of a stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum Rejection {
    /// The only kind.
    Rejection {
        /// The problem.
        message: String,
        /// A possible remedy.
        help: Option<String>,
    },
}

impl From<Failure> for Rejection {
    fn from(failure: Failure) -> Self {
        let message = failure.to_string();
        let help = match failure {
            Failure::Input(diagnostic) => diagnostic.help,
            Failure::Stopped(_) => {
                Some("`paramcheck serve` takes --time-limit and --memory-limit".to_owned())
            }
            Failure::Bug(_) => Some("please report this, with the model".to_owned()),
        };
        Rejection::Rejection { message, help }
    }
}

/// Rejects a request for more than `limit` things.
fn at_most(limit: usize, count: usize, things: &str) -> Result<(), Failure> {
    if count > limit {
        let message = format!("the page shows at most {limit} {things}");
        return Err(Failure::invalid(message, "the command line has no such limit"));
    }
    Ok(())
}
