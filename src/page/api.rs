//! Maps the name of a call and its request to lines of JSON. `paramcheck api` and the playground both use it, and
//! differ only in how they pass the text.

use std::time::Duration;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Failure};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{Example, Gallery, ModelRequest, Report, ReportFile, Reported, html};
use crate::languages::Languages;

/// The default time limit of one call.
pub const TIME_LIMIT: Duration = Duration::from_secs(20);

/// The calls of the API. Each but `save` and `analyze` is the function of the same name in [`page`](super).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[cfg_attr(not(target_family = "wasm"), derive(clap::ValueEnum))]
#[serde(rename_all = "lowercase")]
#[allow(missing_docs, reason = "docs/reference/json.md describes the calls")]
pub enum Call {
    Gallery,
    Model,
    Check,
    Explain,
    Formula,
    Certify,
    Draw,
    Step,
    Crosscheck,
    Report,
    Save,
    Analyze,
}

/// Handles a call without any access to files, and passes each line of the response to `print`.
///
/// # Errors
/// The request is invalid, or the call fails.
pub fn respond(
    languages: Languages,
    call: Call,
    request: &str,
    budget: &Budget,
    print: &(dyn Fn(&str) + Sync),
) -> Result<(), Failure> {
    print(&match call {
        Call::Gallery => line(&Gallery::of_examples(languages)),
        Call::Model => line(&super::model(languages, &parse(request)?, budget)?),
        Call::Check => {
            return super::check(languages, &parse(request)?, budget, &|event| print(&line(&event)));
        }
        Call::Explain => line(&super::explain(languages, &parse(request)?, budget)?),
        Call::Formula => line(&super::formula(languages, &parse(request)?, budget)?),
        Call::Certify => line(&super::certify(languages, &parse(request)?, budget)?),
        Call::Draw => line(&super::draw(languages, &parse(request)?, budget)?),
        Call::Step => line(&super::step(languages, &parse(request)?, budget)?),
        Call::Crosscheck => line(&super::crosscheck(languages, &parse(request)?, budget)?),
        Call::Report => line(&report(languages, parse(request)?, budget)?),
        Call::Analyze => {
            return Err(Failure::invalid("only the language server uses `analyze`", "call `model`"));
        }
        Call::Save => {
            return Err(Failure::invalid("the built-in examples cannot be changed", "download the model"));
        }
    });
    Ok(())
}

/// Parses a request.
///
/// # Errors
/// It is not JSON of the right shape.
pub fn parse<R: DeserializeOwned>(request: &str) -> Result<R, Failure> {
    let invalid = |error| {
        Failure::invalid(format!("invalid request: {error}"), "docs/reference/json.md describes the calls")
    };
    serde_json::from_str(request).map_err(invalid)
}

/// Serializes a response, without line breaks.
pub fn line(response: &impl Serialize) -> String {
    serde_json::to_string(response).unwrap_or_else(|error| unreachable!("every response is JSON: {error}"))
}

fn report(languages: Languages, request: ModelRequest, budget: &Budget) -> Result<ReportFile, Failure> {
    let name = request.model.name.clone();
    let reported = Reported::new(languages, Example::of(request.model), Duration::MAX, 1, budget, &|_| ())?;
    Ok(ReportFile { html: html::render(&Report::new(name, vec![reported])).map_err(Bug::new)? })
}
