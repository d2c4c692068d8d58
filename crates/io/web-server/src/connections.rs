//! Accepts connections, with limits that keep slow or idle clients from locking out the page.
//!
//! Each [`Stage`] has its own limit, so clients without the token can only displace each other.

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;

use axum::Router;
use hyper::server::conn::http1;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

/// The maximum number of connections in each stage. The total stays well below the usual limit of 1,024 open
/// files.
const MAX_CONNECTIONS: usize = 128;
/// The maximum size of a connection's read buffer, and thus of the headers of a request, in bytes.
const MAX_BUFFER: usize = 64 << 10;
/// The pause after a failed `accept`, which usually means that the process is out of file descriptors.
const RETRY: Duration = Duration::from_millis(50);

/// The stage that a connection has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// The client has not presented the token.
    Anonymous,
    /// The client has presented the token, and is idle or sending a request.
    Admitted,
    /// The client has sent a complete call and is waiting for the response.
    Calling,
}

/// A shared handle to the stage of a connection. It is attached to every request as an extension.
#[derive(Clone, Debug)]
pub(crate) struct Connection(Arc<AtomicU8>);

impl Connection {
    pub(crate) fn enter(&self, stage: Stage) {
        self.0.store(stage as u8, Ordering::Relaxed);
    }

    fn is_in(&self, stage: Stage) -> bool {
        self.0.load(Ordering::Relaxed) == stage as u8
    }
}

/// Serves connections until the process ends.
pub(crate) async fn serve(listener: TcpListener, router: Router, header_timeout: Duration) -> ! {
    // The open connections, oldest first.
    let mut open: Vec<(Connection, JoinHandle<()>)> = Vec::new();
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(RETRY).await;
            continue;
        };
        let connection = Connection(Arc::new(AtomicU8::new(Stage::Anonymous as u8)));
        open.retain(|(_, task)| !task.is_finished());
        open.push((
            connection.clone(),
            tokio::spawn(serve_connection(stream, connection, router.clone(), header_timeout)),
        ));
        for stage in [Stage::Anonymous, Stage::Admitted, Stage::Calling] {
            let mut tasks: Vec<_> = open.iter().filter(|(connection, _)| connection.is_in(stage)).collect();
            // Keep the oldest calls, which are already running. In the other stages, keep the newest
            // connections, because the oldest are the slowest.
            if stage != Stage::Calling {
                tasks.reverse();
            }
            tasks.iter().skip(MAX_CONNECTIONS).for_each(|(_, task)| task.abort());
        }
        // During a flood of connections, give the accepted clients a chance to present the token.
        tokio::task::yield_now().await;
    }
}

async fn serve_connection(
    stream: TcpStream,
    connection: Connection,
    router: Router,
    header_timeout: Duration,
) {
    // Each event is a small packet that must be sent without waiting for the next one.
    let _ = stream.set_nodelay(true);
    let router = TowerToHyperService::new(router);
    let service = service_fn(move |mut request| {
        request.extensions_mut().insert(connection.clone());
        router.call(request)
    });
    // An error affects only this client, so it is ignored.
    let _ = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(header_timeout)
        .max_buf_size(MAX_BUFFER)
        .serve_connection(TokioIo::new(stream), service)
        .await;
}
