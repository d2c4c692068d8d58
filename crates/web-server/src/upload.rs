//! Receiving the body of a call, within limits on its size, its duration and the memory of all bodies together.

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

/// Reads a body, after reserving its size from `memory`, which has one permit per byte. `patience` limits the wait
/// for memory, and then the wait for the body.
///
/// # Errors
/// The response to a body that is too large, too slow or incomplete, or for which no memory became free.
pub(crate) async fn receive(
    body: Body,
    memory: Arc<Semaphore>,
    patience: Duration,
) -> Result<Upload, Box<Response>> {
    let declared = body.size_hint().upper().and_then(|size| usize::try_from(size).ok());
    let size = declared.map_or(MAX_BODY, |size| size.min(MAX_BODY));
    let mut reservation = None;
    if size > MAX_SMALL_BODY {
        let Ok(Ok(permits)) = timeout(patience, memory.acquire_many_owned(size as u32)).await else {
            let message = "the server is busy with other large requests";
            return Err(rejection(StatusCode::SERVICE_UNAVAILABLE, message, "try again later").into());
        };
        reservation = Some(permits);
    }
    let Ok(bytes) = timeout(patience, read(body, size)).await else {
        let help = format!("send the whole request within {} seconds", patience.as_secs());
        return Err(rejection(StatusCode::REQUEST_TIMEOUT, "the request timed out", &help).into());
    };
    Ok(Upload { bytes: bytes?, _reservation: reservation })
}

/// Copies each chunk at once: keeping tiny chunks would take many times their size.
async fn read(body: Body, size: usize) -> Result<Vec<u8>, Box<Response>> {
    let (mut bytes, mut chunks) = (Vec::with_capacity(size), body.into_data_stream());
    while let Some(chunk) = chunks.next().await {
        let Ok(chunk) = chunk else {
            return Err(
                rejection(StatusCode::BAD_REQUEST, "the request is incomplete", "send it again").into()
            );
        };
        if bytes.len() + chunk.len() > size {
            let help = format!("a request may have at most {} MiB", MAX_BODY >> 20);
            return Err(rejection(StatusCode::PAYLOAD_TOO_LARGE, "the request is too large", &help).into());
        }
        bytes.extend_from_slice(&chunk);
    }
    Ok(bytes)
}
