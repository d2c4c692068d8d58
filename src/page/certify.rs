//! The call `certify`: whether the checker accepts a certificate as a proof of one of the model's own questions.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use paramcheck_certificate::check::Rejection;
use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::{Heading, LiveCertificate};
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

use super::common::sentence;
use super::{Model, Refusal, Subject};
use crate::report::evidence::{Certified, Judged, judge_error, judge_live};

/// The request of [`certify`](fn@certify).
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CertifyRequest {
    /// The model.
    pub model: Model,
    /// The text of a certificate.
    pub certificate: String,
}

/// What the checker says.
#[derive(Clone, Debug, Serialize)]
pub struct CertifyAnswer {
    /// Whether the certificate is a proof.
    pub accepted: bool,
    /// What it proves, or what is wrong with it.
    pub text: String,
    /// As in `--json`; `None` where the text is no certificate about a question of the model.
    pub result: Option<Certified>,
}

/// Has a certificate checked. A live property is granted the fairness that the model declares.
///
/// # Errors
/// The model has errors or is no rewriting system, or the budget ended.
pub fn certify(request: &CertifyRequest, budget: &Budget) -> Result<CertifyAnswer, Refusal> {
    let Subject::Rewriting { system, .. } = Subject::read(&request.model)? else {
        return Err(Refusal::new("only proofs about rewriting systems have certificates"));
    };
    let (about, outcome) = match judged(&system, &request.certificate, budget) {
        Ok((_, Err(Rejection::Stopped(stop)))) => return Err(stop.into()),
        Ok((about, outcome)) => (Some(about), outcome.map_err(|why| why.to_string())),
        Err(why) => (None, Err(why)),
    };
    let (verdict, said) = match &outcome {
        Ok(statement) => ("accepted", statement),
        Err(why) => ("refused", why),
    };
    let (accepted, text) = (outcome.is_ok(), sentence(said));
    let result = about.map(|about| Certified {
        about,
        verdict,
        certificate: "<request>".to_owned(),
        refusal: outcome.err(),
    });
    Ok(CertifyAnswer { accepted, text, result })
}

/// What the checker says, or why it can't be asked.
fn judged(system: &System, text: &str, budget: &Budget) -> Result<Judged, String> {
    let foreign = |name: &str| format!("the certificate is about `{name}`, which the model does not define");
    if read::<Heading>(text)?.live.is_some() {
        let certificate: LiveCertificate = read(text)?;
        let live = system.live_named(&certificate.live).ok_or_else(|| foreign(&certificate.live))?;
        Ok(judge_live(system, live, &system.fairness, &certificate, budget))
    } else {
        let certificate: Certificate = read(text)?;
        let error = system.error_named(&certificate.error).ok_or_else(|| foreign(&certificate.error))?;
        Ok(judge_error(system, error, &certificate, budget))
    }
}

fn read<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|why| format!("this is no certificate: {why}"))
}
