//! The LSP base protocol: each message is a header with a length, followed by a JSON body.
//!
//! Reading continues after a malformed body. It stops at a header without a valid length, because the start
//! of the next message is then unknown. Long strings are truncated as they are read ([`Body`]), so a message
//! of any size takes a bounded amount of memory.

use std::io::{self, BufRead, Read, Write};
use std::sync::{Mutex, PoisonError};

use lsp_server::{Message, RequestId, Response};

use crate::analysis::MAX_DOCUMENT_BYTES;

/// The maximum size of a message, in bytes.
const MAX_MESSAGE_BYTES: u64 = 1 << 28;
/// The maximum size of a header line, in bytes.
const MAX_HEADER_BYTES: u64 = 1 << 12;

/// The memory that a message may use even when the server has reached its limit, in bytes.
const RESERVE: u64 = 6 << 20;
/// Upper estimates of the memory needed for parsing, in bytes: per input byte, and per object, array or
/// entry.
const COST_PER_BYTE: u64 = 4;
const COST_PER_ENTRY: u64 = 700;

/// The state of the JSON scanner.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Position {
    #[default]
    Outside,
    InString,
    /// After a backslash.
    InEscape,
    /// Within `\uXXXX`, with the number of digits that remain.
    InCodeUnit(u8),
}

/// The body of a message, with very long strings truncated. A truncated string is still longer than
/// [`MAX_DOCUMENT_BYTES`], so it is never mistaken for a whole document.
#[derive(Default)]
struct Body {
    kept: Vec<u8>,
    position: Position,
    /// A lower bound on the length of the current string, in bytes of UTF-8.
    length: usize,
    /// Whether the rest of the current string is dropped.
    is_cut: bool,
    /// The position in `kept` of the last `\uXXXX`.
    code_unit: usize,
    entries: u64,
    /// The memory that is available for parsing, in bytes.
    room: u64,
}

impl Body {
    fn is_too_large(&self) -> bool {
        self.kept.len() as u64 * COST_PER_BYTE + self.entries * COST_PER_ENTRY > self.room
    }

    /// Whether `byte` starts a new character of a string, rather than continuing a UTF-8 sequence or a
    /// surrogate pair.
    fn starts_character(&self, byte: u8) -> bool {
        let is_in_pair = matches!(
            self.kept[self.code_unit..],
            [b'\\', b'u', b'd' | b'D', b'8' | b'9' | b'a' | b'b' | b'A' | b'B', _, _]
        );
        !is_in_pair && !(0x80..0xC0).contains(&byte)
    }

    fn push(&mut self, byte: u8) {
        self.position = match (self.position, byte) {
            (Position::Outside, b'"') => Position::InString,
            (Position::Outside, _) => {
                self.entries += u64::from(matches!(byte, b'{' | b'[' | b','));
                Position::Outside
            }
            (Position::InString, b'"') => {
                (self.length, self.is_cut) = (0, false);
                Position::Outside
            }
            (Position::InString, _) => {
                self.is_cut |= self.length > MAX_DOCUMENT_BYTES && self.starts_character(byte);
                self.length += 1;
                if byte == b'\\' { Position::InEscape } else { Position::InString }
            }
            (Position::InEscape, b'u') => {
                self.code_unit = self.kept.len().saturating_sub(1);
                Position::InCodeUnit(4)
            }
            (Position::InCodeUnit(left @ 2..), _) => Position::InCodeUnit(left - 1),
            (Position::InEscape | Position::InCodeUnit(_), _) => Position::InString,
        };
        if !self.is_cut && !self.is_too_large() {
            self.kept.push(byte);
        }
    }
}

impl Write for Body {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        for &byte in bytes {
            self.push(byte);
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// The result of reading a message.
pub(crate) enum Incoming {
    /// A message.
    Message(Message),
    /// A body that is not a valid LSP message, with the reason.
    Malformed(String),
    /// A message that was skipped because it does not fit in memory.
    TooLarge,
    /// The input ended between two messages.
    End,
    /// The stream cannot be read any further, for this reason.
    Broken(String),
}

/// Reads the next message. `memory_left` returns the number of bytes available for parsing it.
pub(crate) fn read(input: &mut impl BufRead, memory_left: fn() -> u64) -> Incoming {
    let length = match header(input) {
        Ok(Some(length)) => length,
        Ok(None) => return Incoming::End,
        Err(reason) => return Incoming::Broken(reason),
    };
    let mut body = Body { room: memory_left().saturating_add(RESERVE), ..Body::default() };
    match io::copy(&mut input.by_ref().take(length), &mut body) {
        Ok(read) if read == length => {}
        Ok(read) => {
            return Incoming::Broken(format!(
                "the input ended within a message, after {read} of its {length} bytes"
            ));
        }
        Err(error) => return Incoming::Broken(error.to_string()),
    }
    if body.is_too_large() {
        return Incoming::TooLarge;
    }
    match serde_json::from_slice(&body.kept) {
        Ok(message) => Incoming::Message(message),
        Err(error) => Incoming::Malformed(error.to_string()),
    }
}

/// Reads a header and returns the length of the body in bytes, or `None` at the end of the input.
///
/// # Errors
/// The header is unreadable, incomplete or invalid.
fn header(input: &mut impl BufRead) -> Result<Option<u64>, String> {
    let mut length = None;
    let mut is_first = true;
    loop {
        let mut line = Vec::new();
        let read = input.by_ref().take(MAX_HEADER_BYTES).read_until(b'\n', &mut line);
        let read = read.map_err(|error| error.to_string())?;
        if read == 0 && is_first {
            return Ok(None);
        }
        if !line.ends_with(b"\n") {
            return Err(match read as u64 {
                MAX_HEADER_BYTES => format!("a header line is longer than {MAX_HEADER_BYTES} bytes"),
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
            length = Some(number.map_err(|_| format!("`{}` is not a valid length", excerpt(line)))?);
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

/// Escapes and truncates a line for use in an error message.
fn excerpt(line: &str) -> String {
    /// The maximum number of characters.
    const MAX_SHOWN: usize = 60;
    let end = if line.chars().nth(MAX_SHOWN).is_some() { "…" } else { "" };
    line.chars().take(MAX_SHOWN).flat_map(char::escape_debug).chain(end.chars()).collect()
}

/// The output stream, shared by all threads.
pub(crate) struct Outgoing(Mutex<Box<dyn Write + Send>>);

impl Outgoing {
    /// Wraps `output`.
    pub(crate) fn new(output: impl Write + Send + 'static) -> Self {
        Outgoing(Mutex::new(Box::new(output)))
    }

    /// Sends a message. Errors are ignored, because the reader thread notices when the editor disconnects.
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

    /// Responds to a request with a result in JSON text, or with an error.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_string_is_cut_between_two_characters() {
        for character in ["a", "ä", "😀", r"\n", r#"\""#, r"\\", r"\u0001", r"\ud83d\ude00"] {
            for padding in 0..4 {
                let start = " ".repeat(MAX_DOCUMENT_BYTES - padding);
                let json = format!(r#"["{start}{}","end"]"#, character.repeat(100));
                let mut body = Body { room: u64::MAX, ..Body::default() };
                body.write_all(json.as_bytes()).unwrap();
                let [whole, cut] = [json.as_bytes(), &body.kept]
                    .map(|bytes| serde_json::from_slice::<[String; 2]>(bytes).unwrap());
                assert!(whole[0].starts_with(&cut[0]) && cut[1] == "end", "{character}");
                assert!((1..20).contains(&(cut[0].len() - MAX_DOCUMENT_BYTES)), "{character}");
            }
        }
    }
}
