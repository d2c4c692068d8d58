//! The hosts file: one `HOST:PORT` per line, starting with process 0, and the line `secret = TEXT`.
//!
//! Without a secret, all addresses are loopback addresses. No address is ever replaced by a wider one.

use std::io;
use std::net::{SocketAddr, ToSocketAddrs};

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::line;
use paramcheck_text::source::Span;

use crate::channel::Secret;

/// The minimum number of characters in a secret. As hexadecimal digits, they have 128 bits.
const MIN_SECRET: usize = 32;

const ADDRESS_HELP: &str =
    "write one line for each process, as in `10.0.0.1:2101` or `left.example.org:2101`";
const SECRET_HELP: &str =
    "add one line with a random secret, as `echo \"secret = $(openssl rand -hex 32)\"` prints it";

/// The contents of a hosts file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hosts {
    /// The address at which each process listens. Never empty.
    addresses: Vec<String>,
    secret: Option<Secret>,
}

impl Hosts {
    /// Parses a hosts file, ignoring empty lines and comments that start with `#`.
    ///
    /// # Errors
    /// An address is invalid or repeated, or the file lists none. The secret is short or repeated, or it is missing
    /// although an address is not a loopback address.
    pub fn parse(text: &str) -> Result<Hosts, Diagnostic> {
        let wrong = |span, label: &str, help: &str| {
            Diagnostic::new(&UNREADABLE, "cannot read the hosts file", span, label).help(help)
        };
        let mut hosts = Hosts { addresses: Vec::new(), secret: None };
        let mut first_remote = None;
        let mut offset = 0;
        for line in line::split_inclusive(text) {
            let start = offset + line.len() - line.trim_start().len();
            offset += line.len();
            let entry = line.split('#').next().unwrap_or_default().trim();
            let span = Span::new(start, start + entry.len());

            if let Some((key, value)) = entry.split_once('=') {
                hosts
                    .set_secret(key.trim(), value.trim())
                    .map_err(|label| wrong(span, &label, SECRET_HELP))?;
            } else if !entry.is_empty() {
                hosts.add_address(entry).map_err(|label| wrong(span, label, ADDRESS_HELP))?;
                if !is_loopback(entry) {
                    first_remote.get_or_insert(span);
                }
            }
        }

        if hosts.addresses.is_empty() {
            return Err(wrong(Span::new(0, 0), "no hosts are listed", ADDRESS_HELP));
        }
        if let (Some(span), None) = (first_remote, &hosts.secret) {
            let message = "the hosts file has no secret, so anyone on the network could join the search";
            let label = "only loopback addresses are allowed without a secret";
            return Err(Diagnostic::new(&UNREADABLE, message, span, label).help(SECRET_HELP));
        }
        Ok(hosts)
    }

    /// Masks the secret in the text of a hosts file, so that a diagnostic can quote it. All positions stay the same.
    pub fn redact(text: &str) -> String {
        let mut redacted = String::new();
        for line in line::split_inclusive(text) {
            let content = line.trim_end();
            let entry = content.split('#').next().unwrap_or_default().trim();

            // A secret whose line is misspelled is still a secret.
            let is_long = |word: &str| word.chars().count() >= MIN_SECRET;
            let may_be_secret = mistake(entry).is_some() && content.split_whitespace().any(is_long);
            let visible = match content.find('=') {
                _ if may_be_secret && !entry.starts_with("secret =") && !entry.starts_with("secret=") => 0,
                Some(position) => position + 1,
                None => content.len(),
            };
            redacted += &content[..visible];
            redacted += &"*".repeat(content.len() - visible);
            redacted += &line[content.len()..];
        }
        redacted
    }

    fn set_secret(&mut self, key: &str, value: &str) -> Result<(), String> {
        if key != "secret" {
            return Err("the only setting is `secret`".to_owned());
        }
        if self.secret.is_some() {
            return Err("an earlier line has a secret".to_owned());
        }
        if value.chars().count() < MIN_SECRET {
            return Err(format!("a secret has at least {MIN_SECRET} characters, and ends before a `#`"));
        }
        self.secret = Some(Secret::new(value));
        Ok(())
    }

    fn add_address(&mut self, address: &str) -> Result<(), &'static str> {
        if let Some(label) = mistake(address) {
            return Err(label);
        }
        if self.addresses.iter().any(|earlier| earlier == address) {
            return Err("an earlier process has this address");
        }
        self.addresses.push(address.to_owned());
        Ok(())
    }

    /// `HOST:PORT` of each process.
    pub fn addresses(&self) -> &[String] {
        &self.addresses
    }

    pub(crate) fn secret(&self) -> Option<&Secret> {
        self.secret.as_ref()
    }

    /// Looks up the address of a process.
    pub(crate) fn resolve(&self, process: usize) -> io::Result<Vec<SocketAddr>> {
        let mut places: Vec<_> = self.addresses[process].to_socket_addrs()?.collect();
        // A resolver may map even `localhost` to another interface.
        if self.secret.is_none() {
            places.retain(is_local);
        }
        Ok(places)
    }
}

/// Whether only this machine can reach `place`.
pub(crate) fn is_local(place: &SocketAddr) -> bool {
    place.ip().to_canonical().is_loopback()
}

/// Whether an address is spelled as a loopback address. Other names may resolve differently on each machine.
pub(crate) fn is_loopback(address: &str) -> bool {
    address.to_ascii_lowercase().starts_with("localhost:") || address.parse().as_ref().is_ok_and(is_local)
}

fn mistake(address: &str) -> Option<&'static str> {
    let Some((host, port)) = address.rsplit_once(':') else { return Some("the port is missing") };
    if !matches!(port.parse::<u16>(), Ok(1..)) {
        return Some("a port is a number from 1 to 65535");
    }
    let is_name = !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    (!is_name && address.parse::<SocketAddr>().is_err()).then_some("not a valid host name or address")
}

#[cfg(test)]
mod tests {
    use super::{Hosts, Span};

    const SECRET: &str = "0123456789abcdef0123456789abcdef";

    #[test]
    fn comments_and_empty_lines_are_no_processes() {
        let hosts = Hosts::parse(&format!("# two\r\n a:1 # left\r\nsecret = {SECRET}\n\n[::1]:2")).unwrap();
        assert_eq!(hosts.addresses(), ["a:1", "[::1]:2"]);
        assert!(Hosts::parse("# none\n").is_err());
    }

    #[test]
    fn a_wrong_line_is_pointed_at() {
        for line in [
            "b",
            "b:",
            ":1",
            "b:0",
            "b:65536",
            "b c:1",
            "::1:2",
            "ä:1",
            "a:1",
            "secret = short",
            "secret=",
            "key = 1",
        ] {
            let wrong = Hosts::parse(&format!("a:1\n {line}\n")).unwrap_err();
            assert_eq!(wrong.labels[0].span, Span::new(5, 5 + line.len()), "{line}");
        }
    }

    #[test]
    fn only_loopback_is_allowed_without_a_secret() {
        for address in ["127.0.0.1:1", "127.8.9.10:1", "[::1]:1", "[::ffff:127.0.0.1]:1", "localhost:1"] {
            assert!(Hosts::parse(address).is_ok(), "{address}");
        }
        for address in ["0.0.0.0:1", "[::]:1", "192.0.2.1:1", "left:1", "localhost.example.org:1"] {
            let text = format!("127.0.0.1:1\n{address}\n");
            assert_eq!(Hosts::parse(&text).unwrap_err().labels[0].span.start, 12, "{address}");
            assert!(Hosts::parse(&format!("{text}secret = {SECRET}")).is_ok(), "{address}");
        }
    }

    #[test]
    fn the_secret_is_never_printed() {
        let text = format!("a:1\r\nsecret = {SECRET}ä\r\n");
        assert_eq!(Hosts::redact(&text), format!("a:1\r\nsecret ={}\r\n", "*".repeat(35)));
        assert!(format!("{:?}", Hosts::parse(&text).unwrap()).ends_with("secret: Some(Secret) }"));
    }
}
