//! What `paramcheck step` reports of the commands that it read. The field names are keys of its JSON document
//! (`docs/json.md`).

use serde::Serialize;

use crate::report::Step;
use crate::report::rcheck::offers::OfferReport;
use crate::report::rcheck::{RcheckFault, RcheckStep, Values};
use crate::report::trace::TraceDocument;

/// Where the commands ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WalkEnd<T = TraceDocument, S = Step> {
    /// The way there, from where it began.
    pub trace: T,
    /// The steps that are enabled there, in the order of their numbers.
    pub enabled: Vec<S>,
}

/// What came of one command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CommandReport<S = Step> {
    /// The line as it was read.
    pub input: String,
    /// What is printed about it where no document is wanted.
    pub text: String,
    /// How many steps lead here.
    pub position: usize,
    /// The last of them; `None` at the start.
    pub step: Option<S>,
    /// The errors that hold here, as far as that can be decided; of agents the properties that this state
    /// violates.
    pub errors: Vec<String>,
    /// How many steps are enabled here.
    pub enabled: usize,
}

/// What came of one command to the interpreter of R-CHECK.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RcheckCommandReport {
    /// As for any walk.
    #[serde(flatten)]
    pub command: CommandReport<RcheckStep>,
    /// Where it stands now.
    #[serde(flatten)]
    pub situation: Situation,
}

/// Where the interpreter of R-CHECK stands.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Situation {
    /// The values of all instances.
    pub state: Values,
    /// The enabled steps, in the order of their numbers.
    pub choices: Vec<RcheckStep>,
    /// What could be sent or got here, and what the others do about it.
    pub offers: Vec<OfferReport>,
    /// What the run so far shows of each property.
    pub specs: Vec<SpecStatus>,
    /// How many steps come before the loop of a loaded run, as long as that is followed.
    pub loop_start: Option<usize>,
    /// The error of the model that shows here.
    pub fault: Option<RcheckFault>,
}

/// What a run shows of a property so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SpecStatus {
    /// Its name: `SPEC 3`.
    pub check: String,
    /// The property.
    pub text: String,
    /// `satisfied` or `violated`, however the run goes on; else `open`, or `no-value`.
    pub status: &'static str,
}
