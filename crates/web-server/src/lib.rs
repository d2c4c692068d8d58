//! The HTTP server behind `paramcheck serve`: files of the page go out, calls come in.
//!
//! It knows nothing of models. Whoever starts it provides the files and the [`Calls`], each with
//! the command that answers it. Each call runs in a process of its own (`call`), so it has its own memory, and
//! ends when its connection closes. Nothing is kept between calls. `guard` says who may ask.
//! `connections` and `upload` bound the time and memory that unfinished requests can take.
//!
//! A child reads one line of JSON and prints lines of JSON. Its standard input stays open for as long as
//! somebody waits for the answer.

mod call;
mod connections;
mod guard;
mod response;
mod upload;

use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Path, Request, State};
use axum::http::StatusCode;
use axum::middleware::{self, Next};
use axum::response::Response;
use axum::routing::{get, post};
use axum::{Extension, Router};
use tokio::sync::Semaphore;

use connections::{Connection, Stage};
use guard::Guard;
use response::rejection;

/// The largest body of a call, in bytes.
pub const MAX_BODY: usize = 16 << 20;
/// How many calls are answered at once; others wait. A browser opens six connections.
const MAX_CALLS: usize = 8;

/// A file of the page.
#[derive(Clone, Copy, Debug)]
pub struct Asset {
    /// Its name in the address; empty for the page itself.
    pub name: &'static str,
    /// Its media type.
    pub media_type: &'static str,
    /// What it holds.
    pub text: &'static str,
}

/// How a call is answered.
#[derive(Debug)]
pub struct Answerer {
    /// The program. It exits with 0 after an answer, with 2 after a refusal.
    pub command: Command,
    /// Whether each line is passed on as it comes.
    pub streams: bool,
}

/// Finds the answerer of a call by its name; `None` if there is no such call.
pub type Calls = Box<dyn Fn(&str) -> Option<Answerer> + Send + Sync>;

/// A server that has its port and its token.
#[derive(Debug)]
pub struct Server {
    /// The time within which the headers of the next request must be complete. It also closes idle connections.
    pub header_timeout: Duration,
    /// The time that a body may wait for memory, and then the time within which it must be complete.
    pub body_timeout: Duration,
    listener: TcpListener,
    guard: Guard,
}

/// What all requests share.
struct Shared {
    answerer: Calls,
    guard: Guard,
    calls: Arc<Semaphore>,
    /// The memory that is free for bodies, in bytes.
    memory: Arc<Semaphore>,
    body_timeout: Duration,
}

impl Server {
    /// Takes a port of the loopback interface; 0 is any that is free.
    ///
    /// # Errors
    /// The port is not to be had, or the system has no random numbers.
    pub fn bind(port: u16) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        let guard = Guard::new(listener.local_addr()?.port())?;
        Ok(Server {
            header_timeout: Duration::from_secs(5),
            body_timeout: Duration::from_secs(10),
            listener,
            guard,
        })
    }

    /// The address of the page, with the token.
    pub fn address(&self) -> String {
        self.guard.address()
    }

    /// Serves until the process ends.
    ///
    /// # Errors
    /// The system refuses what it takes to wait for connections.
    pub fn run(self, assets: &[Asset], answerer: Calls) -> io::Result<()> {
        let Server { header_timeout, body_timeout, listener, guard } = self;
        let shared = Shared {
            answerer,
            guard,
            calls: Arc::new(Semaphore::new(MAX_CALLS)),
            memory: Arc::new(Semaphore::new(upload::MAX_BUFFERED)),
            body_timeout,
        };
        listener.set_nonblocking(true)?;
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
            let listener = tokio::net::TcpListener::from_std(listener)?;
            connections::serve(listener, router(assets, Arc::new(shared)), header_timeout).await
        })
    }
}

fn router(assets: &[Asset], shared: Arc<Shared>) -> Router {
    let home = shared.guard.home();
    let mut router = Router::new().route(&format!("{home}api/v1/{{call}}"), post(result));
    for &Asset { name, media_type, text } in assets {
        let file = move || async move { response::of(StatusCode::OK, media_type, text) };
        router = router.route(&format!("{home}{name}"), get(file));
    }
    router
        .route(home.trim_end_matches('/'), get(axum::response::Redirect::temporary(&home)))
        .fallback(async || not_found())
        .method_not_allowed_fallback(async || {
            rejection(StatusCode::METHOD_NOT_ALLOWED, "this method is not served here", "a call is a POST")
        })
        .layer(middleware::from_fn_with_state(Arc::clone(&shared), guarded))
        .with_state(shared)
}

async fn guarded(
    State(shared): State<Arc<Shared>>,
    Extension(connection): Extension<Connection>,
    request: Request,
    next: Next,
) -> Response {
    response::secured(match shared.guard.admit(request.headers(), request.uri().path()) {
        Ok(()) => {
            connection.enter(Stage::Admitted);
            next.run(request).await
        }
        Err(reason) => {
            rejection(StatusCode::FORBIDDEN, reason, "open the address that `paramcheck serve` printed")
        }
    })
}

async fn result(
    State(shared): State<Arc<Shared>>,
    Path(call): Path<String>,
    Extension(connection): Extension<Connection>,
    body: Body,
) -> Response {
    let Some(answerer) = (shared.answerer)(&call) else { return not_found() };
    match upload::receive(body, Arc::clone(&shared.memory), shared.body_timeout).await {
        Ok(request) => call::result(answerer, request, connection, Arc::clone(&shared.calls)).await,
        Err(response) => *response,
    }
}

fn not_found() -> Response {
    rejection(StatusCode::NOT_FOUND, "there is nothing at this address", "docs/guides/web.md lists the calls")
}
