//! Builds responses: bodies with their media types, errors, and the security headers of every response.

use axum::body::Body;
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use serde_json::json;

/// The media type of a response that is not streamed.
pub(crate) const JSON: &str = "application/json";

/// The security headers. They keep the browser from loading resources from other sites, running scripts
/// embedded in a model, and leaking the token.
const HEADERS: [(&str, &str); 5] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; \
         connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ),
    ("cross-origin-resource-policy", "same-origin"),
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
    ("cache-control", "no-store"),
];

pub(crate) fn of(status: StatusCode, media_type: &'static str, body: impl Into<Body>) -> Response {
    (status, [(CONTENT_TYPE, media_type)], body.into()).into_response()
}

pub(crate) fn rejection_line(message: &str, help: &str) -> String {
    format!("{}\n", json!({ "event": "rejection", "message": message, "help": help }))
}

pub(crate) fn rejection(status: StatusCode, message: &str, help: &str) -> Response {
    of(status, JSON, rejection_line(message, help))
}

pub(crate) fn secured(mut response: Response) -> Response {
    for (name, value) in HEADERS {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}
