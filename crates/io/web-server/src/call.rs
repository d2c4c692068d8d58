//! Runs one API call in a child process. The request goes to the child's standard input, and its output lines
//! form the response.
//!
//! When the connection closes, the task that owns the [`Running`] call is dropped, which ends the child.

use std::convert::Infallible;
use std::io;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::http::StatusCode;
use axum::response::Response;
use futures_util::stream;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::Handler;
use crate::connections::{Connection, Stage};
use crate::response::{self, JSON, rejection, rejection_line};
use crate::upload::Upload;

/// The error message for a child that crashes or is killed.
const CRASHED: &str = "the worker process ended without a result";
const CRASHED_HELP: &str = "see the output of `paramcheck serve` for the cause";

/// The time that a child gets to end its solver, before it is killed.
const GRACE: Duration = Duration::from_secs(2);

struct Running {
    /// The child, until it is waited for.
    child: Option<Child>,
    output: BufReader<ChildStdout>,
    /// Whether the child has printed a line.
    has_replied: bool,
    /// The child's standard input. The child ends when it is closed. If it were killed instead, its solver would go on.
    _input: ChildStdin,
    _permit: OwnedSemaphorePermit,
    connection: Connection,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.connection.enter(Stage::Admitted);
        if let Some(mut child) = self.child.take() {
            tokio::spawn(async move { tokio::time::timeout(GRACE, child.wait()).await });
        }
    }
}

/// Handles a call, after waiting for a permit from `calls`.
pub(crate) async fn handle(
    handler: Handler,
    request: Upload,
    connection: Connection,
    calls: Arc<Semaphore>,
) -> Response {
    connection.enter(Stage::Calling);
    match Running::start(handler.command.into(), request, connection, calls).await {
        Ok(running) if handler.streams => running.streamed(),
        Ok(running) => running.whole().await,
        Err(error) => {
            let message = format!("cannot start a worker process: {error}");
            rejection(StatusCode::INTERNAL_SERVER_ERROR, &message, "restart `paramcheck serve`")
        }
    }
}

impl Running {
    async fn start(
        mut command: Command,
        mut request: Upload,
        connection: Connection,
        calls: Arc<Semaphore>,
    ) -> io::Result<Self> {
        let permit = calls.acquire_owned().await.map_err(io::Error::other)?;
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn()?;
        let (mut input, output) =
            child.stdin.take().zip(child.stdout.take()).ok_or(io::ErrorKind::BrokenPipe)?;
        // The request must be a single line. In JSON, a tab is allowed exactly where a line break is.
        request.bytes.iter_mut().filter(|byte| **byte == b'\n').for_each(|byte| *byte = b'\t');
        // If the child has ended without reading it, its output and its status give the reason.
        let _ = input.write_all(&request.bytes).await;
        let _ = input.write_all(b"\n").await;
        Ok(Running {
            child: Some(child),
            output: BufReader::new(output),
            has_replied: false,
            _input: input,
            _permit: permit,
            connection,
        })
    }

    /// Reads the next complete line of output.
    async fn line(&mut self) -> Option<String> {
        let mut line = String::new();
        self.output.read_line(&mut line).await.ok()?;
        let is_complete = line.ends_with('\n');
        self.has_replied |= is_complete;
        is_complete.then_some(line)
    }

    /// Waits for the child, and maps its exit code to an HTTP status.
    ///
    /// # Errors
    /// The child crashed or was killed. The error is the message for the client.
    async fn status(mut self) -> Result<StatusCode, String> {
        let mut child = self.child.take().expect("the child is waited for once");
        let status = child.wait().await.map_err(|error| format!("{CRASHED} ({error})"))?;
        match status.code() {
            Some(0) => Ok(StatusCode::OK),
            Some(2) if self.has_replied => Ok(StatusCode::UNPROCESSABLE_ENTITY),
            _ => Err(format!("{CRASHED} ({status})")),
        }
    }

    async fn whole(mut self) -> Response {
        let message = match (self.line().await, self.status().await) {
            (Some(line), Ok(status)) => return response::of(status, JSON, line),
            (None, Ok(_)) => CRASHED.to_owned(),
            (_, Err(message)) => message,
        };
        rejection(StatusCode::INTERNAL_SERVER_ERROR, &message, CRASHED_HELP)
    }

    fn streamed(self) -> Response {
        let lines = stream::unfold(Some(self), |running| async {
            let mut running = running?;
            if let Some(line) = running.line().await {
                return Some((Ok::<_, Infallible>(line), Some(running)));
            }
            let message = running.status().await.err()?;
            Some((Ok(rejection_line(&message, CRASHED_HELP)), None))
        });
        response::of(StatusCode::OK, "application/x-ndjson", Body::from_stream(lines))
    }
}
