//! Accepting connections, with limits that keep slow or idle clients from locking out the page.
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

/// The maximum number of connections in each stage. Together they stay well below the usual limit of 1,024
/// open files.
const MAX_CONNECTIONS: usize = 128;
/// The maximum size of a connection's read buffer, and thus of the headers of a request, in bytes.
const MAX_BUFFER: usize = 64 << 10;
/// The pause after a failed `accept`, which usually means that the process is out of file descriptors.
const RETRY: Duration = Duration::from_millis(50);

/// The progress of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// It has not shown the token.
    Anonymous,
    /// It has shown the token, and is idle or sending a request.
    Admitted,
    /// It has sent a complete call and is waiting for the response.
    Calling,
}

/// The shared, current stage of a connection. Every request has it as an extension.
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
    // Oldest first.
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
            tokio::spawn(converse(stream, connection, router.clone(), header_timeout)),
        ));
        for stage in [Stage::Anonymous, Stage::Admitted, Stage::Calling] {
            let mut tasks: Vec<_> = open.iter().filter(|(connection, _)| connection.is_in(stage)).collect();
            // The oldest calls are running, whereas the oldest of the others are the slowest.
            if stage != Stage::Calling {
                tasks.reverse();
            }
            tasks.iter().skip(MAX_CONNECTIONS).for_each(|(_, task)| task.abort());
        }
        // During a flood, the accepted connections need a chance to show the token.
        tokio::task::yield_now().await;
    }
}

async fn converse(stream: TcpStream, connection: Connection, router: Router, header_timeout: Duration) {
    // An event is a small packet, and must not wait for the next.
    let _ = stream.set_nodelay(true);
    let router = TowerToHyperService::new(router);
    let service = service_fn(move |mut request| {
        request.extensions_mut().insert(connection.clone());
        router.call(request)
    });
    // An error concerns only this client.
    let _ = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(header_timeout)
        .max_buf_size(MAX_BUFFER)
        .serve_connection(TokioIo::new(stream), service)
        .await;
}
