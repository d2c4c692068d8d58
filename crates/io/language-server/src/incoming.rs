//! The stream of messages from the editor.
//!
//! An editor may send a document that is not valid Unicode. Changes are incremental, so skipping such a message would
//! leave the server with another text than the user sees. Each invalid character becomes U+FFFD instead.

use std::io::{self, BufRead, Read};

use lsp_server::{ErrorCode, Message};
use serde_json::Value;

/// The length of an escape `\uXXXX` in JSON.
const ESCAPE_BYTES: usize = 6;

/// A body that the editor has sent.
pub(crate) enum Incoming {
    Message(Message),
    /// It is not a message, for this reason.
    Invalid(ErrorCode, String),
}

/// Reads the next body, and skips malformed responses. Returns `None` at the end of the input.
///
/// # Errors
/// The stream is unreadable, or the end of a body cannot be found.
pub(crate) fn read_message(input: &mut impl BufRead) -> io::Result<Option<Incoming>> {
    while let Some(length) = read_header(input)? {
        let mut body = Vec::new();
        input.take(length).read_to_end(&mut body)?;
        if (body.len() as u64) < length {
            return Err(io::Error::other("the input ended within a message"));
        }

        replace_lone_surrogates(&mut body);
        let text = String::from_utf8_lossy(&body);
        if let Ok(message) = serde_json::from_str(&text) {
            return Ok(Some(Incoming::Message(message)));
        }
        match serde_json::from_str::<Value>(&text) {
            Err(error) => return Ok(Some(Incoming::Invalid(ErrorCode::ParseError, error.to_string()))),
            // Replying to an error could start an endless exchange of errors.
            Ok(value) if value.get("error").is_some() || value.get("result").is_some() => {}
            Ok(_) => {
                let reason = "the body is neither a request nor a notification".to_owned();
                return Ok(Some(Incoming::Invalid(ErrorCode::InvalidRequest, reason)));
            }
        }
    }
    Ok(None)
}

/// Reads a header, and returns the length of its body in bytes. Returns `None` at the end of the input.
fn read_header(input: &mut impl BufRead) -> io::Result<Option<u64>> {
    let mut length = None;
    for line in input.lines() {
        let line = line?;
        if line.is_empty() {
            return length
                .map(Some)
                .ok_or_else(|| io::Error::other("a header has no valid `Content-Length`"));
        }

        let (name, value) = line.split_once(':').ok_or_else(|| io::Error::other("a header is malformed"))?;
        if name.eq_ignore_ascii_case("Content-Length") {
            length = value.trim().parse().ok();
        }
    }
    Ok(None)
}

/// Replaces each escape for half a surrogate pair by that for U+FFFD, which has the same length in every encoding.
fn replace_lone_surrogates(json: &mut [u8]) {
    let mut position = 0;
    while position < json.len() {
        if json[position] != b'\\' {
            position += 1;
            continue;
        }

        let next = position + ESCAPE_BYTES;
        match (code_unit(json, position), code_unit(json, next)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => position = next + ESCAPE_BYTES,
            (Some(0xd800..=0xdfff), _) => {
                json[position..next].copy_from_slice(br"\ufffd");
                position = next;
            }
            // The escaped character may be a backslash.
            _ => position += 2,
        }
    }
}

/// Returns the UTF-16 code unit of the escape at `position`, if there is one.
fn code_unit(json: &[u8], position: usize) -> Option<u16> {
    let digits = json.get(position..position + ESCAPE_BYTES)?.strip_prefix(br"\u")?;
    u16::from_str_radix(str::from_utf8(digits).ok()?, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_invalid_characters_are_replaced() {
        for (sent, expected) in [
            (&br"a\ud83db"[..], "a\u{fffd}b"),
            (br"\uDE00\uD83D", "\u{fffd}\u{fffd}"),
            (br"\ud83d\ud83d\ude00", "\u{fffd}\u{1f600}"),
            (br"\\ud83d\u0041", r"\ud83dA"),
            (b"a\xffb", "a\u{fffd}b"),
        ] {
            let body = [br#"{"method":""#, sent, br#""}"#].concat();
            let stream = [format!("Content-Length: {}\r\n\r\n", body.len()).into_bytes(), body].concat();

            let Ok(Some(Incoming::Message(Message::Notification(read)))) = read_message(&mut &stream[..])
            else {
                panic!("{expected} was not read")
            };
            assert_eq!(read.method, expected);
        }
    }
}
