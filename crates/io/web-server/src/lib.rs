//! The HTTP server for `paramcheck serve`. It serves the page's static files and handles API calls.
//!
//! The server is independent of models: the caller provides the files, and [`Calls`] maps each call to a
//! command. Each call runs in its own child process (`call`), which has its own memory and is killed when the
//! connection closes. No state is kept between calls. `guard` controls access, and `connections` and `upload`
//! limit the time and memory that unfinished requests can use.
//!
//! A child reads one line of JSON and prints lines of JSON. Its standard input stays open as long as the
//! client is waiting for the response.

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
use connections::{Connection, Stage};
use guard::Guard;
use response::rejection;
use tokio::sync::Semaphore;

/// The maximum size of a request body, in bytes.
pub(crate) const MAX_BODY: usize = 16 << 20;
/// The maximum number of calls that run at once; further calls wait. A browser opens up to six connections.
const MAX_CALLS: usize = 8;

/// A static file of the page.
#[derive(Clone, Copy, Debug)]
pub struct Asset {
    /// The file's name in the URL; empty for the page itself.
    pub name: &'static str,
    /// The media type.
    pub media_type: &'static str,
    /// The contents.
    pub text: &'static str,
}

/// The handler of an API call.
#[derive(Debug)]
pub struct Handler {
    /// The command of the child process. It must exit with code 0 on success, and with code 2 if it rejects
    /// the request.
    pub command: Command,
    /// Whether output lines are streamed to the client as they arrive.
    pub streams: bool,
}

/// A function that returns the handler for a call's name, or `None` if there is no such call.
pub type Calls = Box<dyn Fn(&str) -> Option<Handler> + Send + Sync>;

/// A server that is bound to a port and has a token, but is not yet running.
#[derive(Debug)]
pub struct Server {
    /// The timeout for receiving the headers of the next request. It also closes idle connections.
    pub header_timeout: Duration,
    /// The timeout for reserving memory for a body. The same timeout then applies to receiving the body.
    pub body_timeout: Duration,
    listener: TcpListener,
    guard: Guard,
}

/// The state shared by all requests.
struct Shared {
    handler: Calls,
    guard: Guard,
    calls: Arc<Semaphore>,
    /// The memory available for request bodies, with one permit per byte.
    memory: Arc<Semaphore>,
    body_timeout: Duration,
}

impl Server {
    /// Binds to a port on the loopback interface. Port 0 selects any free port.
    ///
    /// # Errors
    /// The port is unavailable, or the operating system cannot provide random numbers.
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

    /// Returns the URL of the page, including the token.
    pub fn address(&self) -> String {
        self.guard.address()
    }

    /// Serves requests until the process ends.
    ///
    /// # Errors
    /// The listener or the asynchronous runtime cannot be set up.
    pub fn run(self, assets: &[Asset], handler: Calls) -> io::Result<()> {
        let Server { header_timeout, body_timeout, listener, guard } = self;
        let shared = Shared {
            handler,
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
    let mut router = Router::new().route(&format!("{home}api/v1/{{call}}"), post(handle_call));
    for &Asset { name, media_type, text } in assets {
        let file = move || async move { response::of(StatusCode::OK, media_type, text) };
        router = router.route(&format!("{home}{name}"), get(file));
    }
    router
        .route(home.trim_end_matches('/'), get(axum::response::Redirect::temporary(&home)))
        .fallback(async || not_found())
        .method_not_allowed_fallback(async || {
            rejection(
                StatusCode::METHOD_NOT_ALLOWED,
                "this HTTP method is not allowed here",
                "use POST for API calls",
            )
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
        Err(denial) => rejection(StatusCode::FORBIDDEN, &denial.reason, &denial.help),
    })
}

async fn handle_call(
    State(shared): State<Arc<Shared>>,
    Path(call): Path<String>,
    Extension(connection): Extension<Connection>,
    body: Body,
) -> Response {
    let Some(handler) = (shared.handler)(&call) else { return not_found() };
    match upload::receive(body, Arc::clone(&shared.memory), shared.body_timeout).await {
        Ok(request) => call::handle(handler, request, connection, Arc::clone(&shared.calls)).await,
        Err(response) => *response,
    }
}

fn not_found() -> Response {
    rejection(
        StatusCode::NOT_FOUND,
        "there is nothing at this address",
        "docs/reference/json.md lists the API calls",
    )
}
