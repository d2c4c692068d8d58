//! The stream of messages to the editor.

use std::io::{self, Write};
use std::sync::{Mutex, PoisonError};

use lsp_server::{ErrorCode, Message, RequestId};

/// The output stream, shared by all threads. Errors are ignored, because the reader thread notices when the editor
/// disconnects.
pub(crate) struct Outgoing(Mutex<Box<dyn Write + Send>>);

impl Outgoing {
    /// Wraps `output`.
    pub(crate) fn new(output: impl Write + Send + 'static) -> Self {
        Outgoing(Mutex::new(Box::new(output)))
    }

    /// Sends a message.
    pub(crate) fn send(&self, message: impl Into<Message>) {
        let mut output = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let _: io::Result<()> = message.into().write(&mut *output);
    }

    /// Responds to a request with a result that is already serialized.
    pub(crate) fn respond(&self, id: &RequestId, result: &str) {
        let id = serde_json::json!(id);
        self.write(&format!(r#"{{"jsonrpc":"2.0","id":{id},"result":{result}}}"#));
    }

    /// Responds to a body whose id is unknown.
    pub(crate) fn reject(&self, code: ErrorCode, reason: &str) {
        let error = serde_json::json!({ "code": code as i32, "message": reason });
        self.write(&serde_json::json!({ "jsonrpc": "2.0", "id": null, "error": error }).to_string());
    }

    fn write(&self, text: &str) {
        let mut output = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = write!(output, "Content-Length: {}\r\n\r\n{text}", text.len());
        let _ = output.flush();
    }
}
