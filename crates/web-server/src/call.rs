//! One call: a child process that gets the request, and whose lines are the response.
//!
//! When the connection closes, whatever holds the [`Running`] call is dropped, and the child is killed.

use std::convert::Infallible;
use std::io;
use std::process::Stdio;
use std::sync::Arc;

use axum::body::Body;
use axum::http::StatusCode;
use axum::response::Response;
use futures_util::stream;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::Answerer;
use crate::connections::{Connection, Stage};
use crate::response::{self, JSON, rejection, rejection_line};
use crate::upload::Upload;

/// What is said where a child ends without an answer or a refusal.
const DIED: &str = "the work on this model ended without an answer";
const DIED_HELP: &str = "the terminal of `paramcheck serve` may say why";

struct Running {
    child: Child,
    output: BufReader<ChildStdout>,
    /// Its end tells the child that the server is gone, however that came about.
    _input: ChildStdin,
    _permit: OwnedSemaphorePermit,
    connection: Connection,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.connection.enter(Stage::Admitted);
    }
}

/// Answers a call, as soon as there is room for it among `calls`.
pub(crate) async fn result(
    answerer: Answerer,
    request: Upload,
    connection: Connection,
    calls: Arc<Semaphore>,
) -> Response {
    connection.enter(Stage::Calling);
    match Running::start(answerer.command.into(), request, connection, calls).await {
        Ok(running) if answerer.streams => running.streamed(),
        Ok(running) => running.whole().await,
        Err(error) => {
            let message = format!("cannot start the work on this model: {error}");
            rejection(StatusCode::INTERNAL_SERVER_ERROR, &message, "start `paramcheck serve` again")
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
        // JSON allows a tab exactly where it allows a line break.
        request.bytes.iter_mut().filter(|byte| **byte == b'\n').for_each(|byte| *byte = b'\t');
        input.write_all(&request.bytes).await?;
        input.write_all(b"\n").await?;
        Ok(Running { child, output: BufReader::new(output), _input: input, _permit: permit, connection })
    }

    /// The next whole line.
    async fn line(&mut self) -> Option<String> {
        let mut line = String::new();
        self.output.read_line(&mut line).await.ok()?;
        line.ends_with('\n').then_some(line)
    }

    /// What the end of the child means; `None` where it died.
    async fn status(mut self) -> Option<StatusCode> {
        match self.child.wait().await.ok()?.code()? {
            0 => Some(StatusCode::OK),
            2 => Some(StatusCode::UNPROCESSABLE_ENTITY),
            _ => None,
        }
    }

    async fn whole(mut self) -> Response {
        match self.line().await.zip(self.status().await) {
            Some((line, status)) => response::of(status, JSON, line),
            None => rejection(StatusCode::INTERNAL_SERVER_ERROR, DIED, DIED_HELP),
        }
    }

    fn streamed(self) -> Response {
        let lines = stream::unfold(Some(self), |running| async {
            let mut running = running?;
            if let Some(line) = running.line().await {
                return Some((Ok::<_, Infallible>(line), Some(running)));
            }
            running.status().await.is_none().then(|| (Ok(rejection_line(DIED, DIED_HELP)), None))
        });
        response::of(StatusCode::OK, "application/x-ndjson", Body::from_stream(lines))
    }
}
