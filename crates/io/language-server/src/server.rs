//! The message loop, from `initialize` to `exit`.
//!
//! One thread reads messages, and the thread that calls [`serve`] handles them. It handles all pending messages
//! before it publishes diagnostics and starts checking, so a burst of keystrokes costs one analysis. Only `exit`,
//! a malformed header and the end of the input stop the server.

use std::collections::BTreeMap;
use std::io::{BufRead, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use lsp_server::{ErrorCode, Message, Notification, Request};
use lsp_types::PositionEncodingKind;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::Configuration;
use crate::diagnostics::diagnostics;
use crate::document::Document;
use crate::incoming::{Incoming, read_message};
use crate::messages::{About, Change, Identifier, Item, Publication};
use crate::outgoing::Outgoing;
use crate::positions::Encoding;
use crate::worker::Worker;

mod capabilities;
mod requests;

/// The idle time after which changed documents are analyzed.
const DEBOUNCE: Duration = Duration::from_millis(5);

/// The phase of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// Before `initialize`.
    New,
    Running,
    /// After `shutdown`.
    ShutDown,
}

/// The way in which the editor has ended a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// After a `shutdown` request.
    Orderly,
    /// By `exit` alone. The protocol prescribes the exit code 1 for that.
    Abrupt,
}

/// The result of a request as JSON text, or an error. Text is used because a [`Value`] would take twenty
/// times as much memory.
type Response = Result<String, (ErrorCode, String)>;

/// Serves one editor until it sends `exit` or closes its stream. No child process remains afterward.
///
/// # Errors
/// The stream is unreadable, or ends before `shutdown` or `exit`. The error gives the reason.
pub fn serve(
    input: impl BufRead + Send + 'static,
    output: impl Write + Send + 'static,
    configuration: Configuration,
) -> Result<Ending, String> {
    let outgoing = Arc::new(Outgoing::new(output));
    let worker = Worker::start(configuration.clone(), Arc::clone(&outgoing));
    // The channel has no buffer, so messages that cannot be handled yet wait in the pipe rather than in
    // memory.
    let (sender, receiver) = mpsc::sync_channel(0);
    // The reader is never joined: it may be blocked until the program exits.
    let spawned = thread::Builder::new().spawn(move || {
        let mut input = input;
        while let Some(incoming) = read_message(&mut input).transpose() {
            let is_broken = incoming.is_err();
            if sender.send(incoming).is_err() || is_broken {
                return;
            }
        }
    });
    if let Err(error) = spawned {
        return Err(error.to_string());
    }
    let mut server = Server {
        phase: Phase::New,
        encoding: Encoding::default(),
        has_nested_symbols: false,
        documents: BTreeMap::new(),
        unpublished: Vec::new(),
        outgoing,
        worker,
        configuration,
    };
    loop {
        let incoming = match receiver.recv_timeout(DEBOUNCE) {
            Ok(incoming) => Some(incoming),
            Err(RecvTimeoutError::Disconnected) => None,
            Err(RecvTimeoutError::Timeout) => {
                server.publish_changes();
                receiver.recv().ok()
            }
        };
        let is_shut_down = server.phase == Phase::ShutDown;
        match incoming.transpose().map_err(|error| error.to_string())? {
            None if is_shut_down => return Ok(Ending::Orderly),
            None => return Err("the input ended before `shutdown`".to_owned()),
            Some(Incoming::Invalid(code, reason)) => server.outgoing.reject(code, &reason),
            Some(Incoming::Message(Message::Request(request))) => server.request(request),
            Some(Incoming::Message(Message::Response(_))) => {}
            Some(Incoming::Message(Message::Notification(notification))) => {
                if notification.method == "exit" {
                    return Ok(if is_shut_down { Ending::Orderly } else { Ending::Abrupt });
                }
                server.notification(notification);
            }
        }
    }
}

/// Deserializes the parameters of a message.
fn parse<T: DeserializeOwned>(params: Value) -> Result<T, (ErrorCode, String)> {
    serde_json::from_value(params).map_err(|error| (ErrorCode::InvalidParams, error.to_string()))
}

struct Server {
    phase: Phase,
    encoding: Encoding,
    /// Whether the editor can show an outline as a tree.
    has_nested_symbols: bool,
    documents: BTreeMap<String, Document>,
    /// The documents whose diagnostics are still to be published.
    unpublished: Vec<String>,
    outgoing: Arc<Outgoing>,
    worker: Worker,
    configuration: Configuration,
}

impl Server {
    fn request(&mut self, request: Request) {
        let Request { id, method, params } = request;
        let response = match (self.phase, method.as_str()) {
            (Phase::New, "initialize") => self.initialize(&params),
            (Phase::Running | Phase::ShutDown, "shutdown") => {
                self.phase = Phase::ShutDown;
                to_json(Value::Null)
            }
            (Phase::New, _) => {
                Err((ErrorCode::ServerNotInitialized, "the first request must be `initialize`".to_owned()))
            }
            (Phase::ShutDown, _) => Err((ErrorCode::InvalidRequest, "the server is shut down".to_owned())),
            (Phase::Running, "initialize") => {
                Err((ErrorCode::InvalidRequest, "the server is already initialized".to_owned()))
            }
            // A bug in one feature must not disable the others.
            (Phase::Running, _) => catch_unwind(AssertUnwindSafe(|| self.respond(&method, params)))
                .unwrap_or_else(|_| {
                    Err((ErrorCode::InternalError, "internal error; please report it".to_owned()))
                }),
        };
        match response {
            Ok(result) => self.outgoing.respond(&id, &result),
            Err((code, message)) => {
                self.outgoing.send(lsp_server::Response::new_err(id, code as i32, message))
            }
        }
    }

    /// Reads only the capabilities that the server uses, so that no other value can prevent a session.
    fn initialize(&mut self, params: &Value) -> Response {
        let capabilities = &params["capabilities"];
        if !capabilities.is_object() {
            return Err((ErrorCode::InvalidParams, "`capabilities` must be an object".to_owned()));
        }

        let encodings =
            parse::<Vec<PositionEncodingKind>>(capabilities["general"]["positionEncodings"].clone());
        self.encoding = Encoding::negotiate(encodings.ok().as_deref());
        self.worker.set_refreshing(capabilities["workspace"]["codeLens"]["refreshSupport"] == true);
        self.has_nested_symbols =
            capabilities["textDocument"]["documentSymbol"]["hierarchicalDocumentSymbolSupport"] == true;
        self.phase = Phase::Running;
        to_json(capabilities::initialize_result(self.encoding))
    }

    fn notification(&mut self, notification: Notification) {
        if self.phase != Phase::Running {
            return;
        }
        let Notification { method, params } = notification;
        // A notification has no response in which to report an error.
        let _ = catch_unwind(AssertUnwindSafe(|| match method.as_str() {
            "textDocument/didOpen" => parse(params).map(|params| self.open(params)),
            "textDocument/didChange" => parse(params).map(|params| self.change(params)),
            "textDocument/didClose" => parse(params).map(|params| self.close(&params)),
            _ => Ok(()),
        }));
    }

    fn open(&mut self, params: About<Item>) {
        let Some(document) = Document::open(params.text_document, self.encoding, &self.configuration) else {
            return;
        };
        if (self.configuration.memory_left)() == 0 {
            // Even an empty document takes memory.
            let uri = document.uri.clone();
            let version = Some(document.version);
            self.forget(&uri);
            return self.publish(Publication { uri, diagnostics: diagnostics(&document), version });
        }
        self.forget(&document.uri);
        self.unpublished.push(document.uri.clone());
        self.documents.insert(document.uri.clone(), document);
    }

    fn change(&mut self, params: Change) {
        let uri = params.text_document.uri;
        let Some(document) = self.documents.get_mut(uri.as_str()) else { return };
        self.worker.cancel(uri.as_str());
        document.change(params.text_document.version, params.content_changes);
        if !self.unpublished.contains(&uri) {
            self.unpublished.push(uri);
        }
    }

    fn close(&mut self, params: &About<Identifier>) {
        let uri = &params.text_document.uri;
        self.forget(uri);
        self.publish(Publication { uri: uri.clone(), diagnostics: Vec::new(), version: None });
    }

    fn forget(&mut self, uri: &str) {
        self.worker.forget(uri);
        self.documents.remove(uri);
        self.unpublished.retain(|unpublished| unpublished != uri);
    }

    /// Publishes the diagnostics of changed documents, and starts checking their properties.
    fn publish_changes(&mut self) {
        for uri in std::mem::take(&mut self.unpublished) {
            let published = catch_unwind(AssertUnwindSafe(|| {
                let document = self.documents.get(uri.as_str())?;
                let found = diagnostics(document);
                self.worker.check(document);
                Some(Publication { uri: uri.clone(), diagnostics: found, version: Some(document.version) })
            }));
            if let Ok(Some(params)) = published {
                self.publish(params);
            }
        }
    }

    fn publish(&self, params: Publication) {
        self.outgoing.send(Notification::new("textDocument/publishDiagnostics".to_owned(), params));
    }
}

/// Serializes a result.
fn to_json(result: impl serde::Serialize) -> Response {
    serde_json::to_string(&result).map_err(|error| (ErrorCode::InternalError, error.to_string()))
}
