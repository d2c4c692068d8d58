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
        input.write_all(&request.bytes).await?;
        input.write_all(b"\n").await?;
        Ok(Running {
            child: Some(child),
            output: BufReader::new(output),
            _input: input,
            _permit: permit,
            connection,
        })
    }

    /// Reads the next complete line of output.
    async fn line(&mut self) -> Option<String> {
        let mut line = String::new();
        self.output.read_line(&mut line).await.ok()?;
        line.ends_with('\n').then_some(line)
    }

    /// Waits for the child, and maps its exit code to an HTTP status. Returns `None` if the child crashed or
    /// was killed.
    async fn status(mut self) -> Option<StatusCode> {
        match self.child.take()?.wait().await.ok()?.code()? {
            0 => Some(StatusCode::OK),
            2 => Some(StatusCode::UNPROCESSABLE_ENTITY),
            _ => None,
        }
    }

    async fn whole(mut self) -> Response {
        match self.line().await.zip(self.status().await) {
            Some((line, status)) => response::of(status, JSON, line),
            None => rejection(StatusCode::INTERNAL_SERVER_ERROR, CRASHED, CRASHED_HELP),
        }
    }

    fn streamed(self) -> Response {
        let lines = stream::unfold(Some(self), |running| async {
            let mut running = running?;
            if let Some(line) = running.line().await {
                return Some((Ok::<_, Infallible>(line), Some(running)));
            }
            running.status().await.is_none().then(|| (Ok(rejection_line(CRASHED, CRASHED_HELP)), None))
        });
        response::of(StatusCode::OK, "application/x-ndjson", Body::from_stream(lines))
    }
}
