//! Messages on a pair of streams: a header with a length, then JSON.
//!
//! Reading continues after a malformed body. It stops at a header without a valid length, because the start of
//! the next message is then unknown.

use std::io::{self, BufRead, Read, Write};
use std::sync::{Mutex, PoisonError};

use lsp_server::{Message, RequestId, Response};

/// The maximum size of a message.
const MAX_MESSAGE_BYTES: u64 = 1 << 28;
/// The maximum size of a header line.
const MAX_HEADER_BYTES: u64 = 1 << 12;

/// The result of reading a message.
pub(crate) enum Incoming {
    /// A message.
    Message(Message),
    /// A body that is not a message of the protocol, with the reason.
    Malformed(String),
    /// The input has ended, between two messages.
    End,
    /// The stream cannot be read any further, for this reason.
    Broken(String),
}

/// Reads the next message.
pub(crate) fn read(input: &mut impl BufRead) -> Incoming {
    let length = match header(input) {
        Ok(Some(length)) => length,
        Ok(None) => return Incoming::End,
        Err(reason) => return Incoming::Broken(reason),
    };
    let mut body = Vec::new();
    match input.by_ref().take(length).read_to_end(&mut body) {
        Ok(read) if read as u64 == length => {}
        Ok(read) => {
            return Incoming::Broken(format!(
                "the input ended within a message, after {read} of its {length} bytes"
            ));
        }
        Err(error) => return Incoming::Broken(error.to_string()),
    }
    match serde_json::from_slice(&body) {
        Ok(message) => Incoming::Message(message),
        Err(error) => Incoming::Malformed(error.to_string()),
    }
}

/// Reads a header and returns the length of the body; `None` at the end of the input.
///
/// # Errors
/// The reason why the stream cannot be read any further.
fn header(input: &mut impl BufRead) -> Result<Option<u64>, String> {
    let (mut length, mut is_first) = (None, true);
    loop {
        let mut line = Vec::new();
        let read = input.by_ref().take(MAX_HEADER_BYTES).read_until(b'\n', &mut line);
        let read = read.map_err(|error| error.to_string())?;
        if read == 0 && is_first {
            return Ok(None);
        }
        if !line.ends_with(b"\n") {
            return Err(match read as u64 {
                MAX_HEADER_BYTES => format!("a line of a header is longer than {MAX_HEADER_BYTES} bytes"),
                _ => "the input ended within the header of a message".to_owned(),
            });
        }
        is_first = false;
        let line = String::from_utf8_lossy(&line);
        let line = line.trim();
        if line.is_empty() {
            break;
        }
        if let Some((name, value)) = line.split_once(':')
            && name.trim().eq_ignore_ascii_case("content-length")
        {
            let number = value.trim().parse::<u64>();
            length = Some(number.map_err(|_| format!("`{}` is not a valid length", shown(line)))?);
        }
    }
    match length {
        None => Err("a message has no `Content-Length` in its header".to_owned()),
        Some(length) if length > MAX_MESSAGE_BYTES => {
            Err(format!("a message of {length} bytes is longer than {} MiB", MAX_MESSAGE_BYTES >> 20))
        }
        length => Ok(length),
    }
}

/// Escapes and shortens a line for a message.
fn shown(line: &str) -> String {
    /// The maximum number of characters.
    const MAX_SHOWN: usize = 60;
    let end = if line.chars().nth(MAX_SHOWN).is_some() { "…" } else { "" };
    line.chars().take(MAX_SHOWN).flat_map(char::escape_debug).chain(end.chars()).collect()
}

/// The output stream, shared by all threads.
pub(crate) struct Outgoing(Mutex<Box<dyn Write + Send>>);

impl Outgoing {
    /// Writes to `output`.
    pub(crate) fn new(output: impl Write + Send + 'static) -> Self {
        Outgoing(Mutex::new(Box::new(output)))
    }

    /// Sends a message. Errors are ignored: the reader notices when the editor is gone.
    pub(crate) fn send(&self, message: impl Into<Message>) {
        let mut output = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let _: io::Result<()> = message.into().write(&mut *output);
    }

    /// Reports a malformed message, in a response without an id.
    pub(crate) fn malformed(&self, what: &str) {
        let error = serde_json::json!({
            "jsonrpc": "2.0",
            "id": null,
            "error": { "code": lsp_server::ErrorCode::ParseError as i32, "message": what },
        });
        self.send_text(&error.to_string());
    }

    /// Sends a message that is already serialized.
    fn send_text(&self, text: &str) {
        let mut output = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = write!(output, "Content-Length: {}\r\n\r\n{text}", text.len());
        let _ = output.flush();
    }

    /// Answers a request with a result in JSON text, or with an error.
    pub(crate) fn respond(&self, id: RequestId, result: Result<String, (lsp_server::ErrorCode, String)>) {
        match result {
            Ok(result) => {
                let id = serde_json::json!(id);
                self.send_text(&format!(r#"{{"jsonrpc":"2.0","id":{id},"result":{result}}}"#));
            }
            Err((code, message)) => self.send(Response::new_err(id, code as i32, message)),
        }
    }
}
