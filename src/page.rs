//! The web API and the content of reports, for every language.
//!
//! Each call is a function from a request to a response. Calls are stateless: each request contains its
//! [`ModelText`]. `docs/json.schema.json` and `web/src/api.ts` are generated from these types. The HTTP
//! server is in `paramcheck-web-server`.

pub mod api;
mod check;
mod crosscheck;
mod family;
mod gallery;
pub mod html;
mod report;
mod run;
mod subject;

pub use check::{CheckRequest, Evidence, LocatedStep, Outcome, StreamEvent, Suggestion, check};
pub use crosscheck::{CrosscheckRequest, crosscheck};
pub use family::{Certification, CertifyRequest, Encoding, ExplainRequest, certify, explain, formula};
pub use gallery::{Example, Gallery, SaveRequest, Saved};
use paramcheck_interface::Failure;
pub use report::{Report, ReportFile, Reported, ReportedResult};
pub use run::{Frame, Move, PaintedBox, RandomSteps, Run, StepRequest, StepResponse, step};
use serde::Serialize;
pub use subject::{
    DrawRequest, Drawing, InstanceChoice, ModelRequest, ModelText, OfferedOption, Overview, draw, model,
};

/// The reason why a call failed. It is sent with an HTTP status of 400 or more, or as the last event of a
/// stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum Rejection {
    /// The only variant.
    Rejection {
        /// The error message.
        message: String,
        /// A suggested fix.
        help: Option<String>,
    },
}

impl From<Failure> for Rejection {
    fn from(failure: Failure) -> Self {
        let message = failure.to_string();
        let help = match failure {
            Failure::Input(diagnostic) => diagnostic.help,
            Failure::Stopped(_) if cfg!(target_family = "wasm") => {
                Some("the command line has higher limits".to_owned())
            }
            Failure::Stopped(_) => {
                Some("restart `paramcheck serve` with a higher --time-limit or --memory-limit".to_owned())
            }
            Failure::Bug(_) => Some("please report this bug and attach the model".to_owned()),
        };
        Rejection::Rejection { message, help }
    }
}

/// Rejects a request if `count` exceeds `limit`. `things` names the counted items in the message.
fn at_most(limit: usize, count: usize, things: &str) -> Result<(), Failure> {
    if count > limit {
        let message = format!("the page shows at most {limit} {things}");
        return Err(Failure::invalid(message, "the command line has no such limit"));
    }
    Ok(())
}
