//! Receives request bodies, with limits on their size, their upload time and their total memory.

use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, HttpBody};
use axum::http::StatusCode;
use axum::response::Response;
use futures_util::StreamExt;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use crate::MAX_BODY;
use crate::response::rejection;

/// The maximum total size of the large bodies in memory, in bytes.
pub(crate) const MAX_BUFFERED: usize = 4 * MAX_BODY;
/// The maximum size of a body that needs no reservation, in bytes. Ordinary calls therefore never wait for
/// large ones. The limit on connections bounds their total size.
const MAX_SMALL_BODY: usize = 64 << 10;

/// A complete body. Dropping it releases its share of the memory.
pub(crate) struct Upload {
    pub bytes: Vec<u8>,
    _reservation: Option<OwnedSemaphorePermit>,
}

/// Reads a body after reserving its size from `memory`, which has one permit per byte. `time_limit` applies
/// first to the reservation, and then again to the upload.
///
/// # Errors
/// The body is too large, too slow or incomplete, or no memory became available. The error is the response to
/// send.
pub(crate) async fn receive(
    body: Body,
    memory: Arc<Semaphore>,
    time_limit: Duration,
) -> Result<Upload, Box<Response>> {
    let declared = body.size_hint().upper().and_then(|size| usize::try_from(size).ok());
    let size = declared.map_or(MAX_BODY, |size| size.min(MAX_BODY));
    let mut reservation = None;
    if size > MAX_SMALL_BODY {
        let Ok(Ok(permits)) = timeout(time_limit, memory.acquire_many_owned(size as u32)).await else {
            let message = "the server is busy with other large requests";
            return Err(rejection(StatusCode::SERVICE_UNAVAILABLE, message, "try again later").into());
        };
        reservation = Some(permits);
    }
    let Ok(bytes) = timeout(time_limit, read(body, size)).await else {
        let help = format!("send the whole request within {} seconds", time_limit.as_secs());
        return Err(rejection(StatusCode::REQUEST_TIMEOUT, "the request timed out", &help).into());
    };
    Ok(Upload { bytes: bytes?, _reservation: reservation })
}

/// Reads at most `size` bytes. Each chunk is copied immediately, because keeping tiny chunks would use many
/// times their size in memory.
async fn read(body: Body, size: usize) -> Result<Vec<u8>, Box<Response>> {
    let mut bytes = Vec::with_capacity(size);
    let mut chunks = body.into_data_stream();
    while let Some(chunk) = chunks.next().await {
        let Ok(chunk) = chunk else {
            return Err(
                rejection(StatusCode::BAD_REQUEST, "the request is incomplete", "send it again").into()
            );
        };
        if bytes.len() + chunk.len() > size {
            let help = format!("the maximum size of a request is {} MiB", MAX_BODY >> 20);
            return Err(rejection(StatusCode::PAYLOAD_TOO_LARGE, "the request is too large", &help).into());
        }
        bytes.extend_from_slice(&chunk);
    }
    Ok(bytes)
}
