//! The hosts file, in timely's format: one `HOST:PORT` per line, starting with process 0.

use std::net::SocketAddr;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::line;
use paramcheck_text::source::Span;

/// The address at which each process listens. Never empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hosts(Vec<String>);

impl Hosts {
    /// Parses a hosts file, ignoring empty lines and comments that start with `#`.
    ///
    /// # Errors
    /// An address is invalid or repeated, or the file lists none.
    pub fn parse(text: &str) -> Result<Hosts, Diagnostic> {
        let wrong = |span, label: &str| {
            Diagnostic::new(&UNREADABLE, "cannot read the hosts file", span, label)
                .help("write one line for each process, as in `10.0.0.1:2101` or `left.example.org:2101`")
        };
        let mut addresses = Vec::new();
        let mut offset = 0;
        for line in line::split_inclusive(text) {
            let start = offset + line.len() - line.trim_start().len();
            offset += line.len();
            let address = line.split('#').next().unwrap_or_default().trim().to_owned();
            if address.is_empty() {
                continue;
            }
            let repeated = addresses.contains(&address).then_some("an earlier process has this address");
            if let Some(label) = mistake(&address).or(repeated) {
                return Err(wrong(Span::new(start, start + address.len()), label));
            }
            addresses.push(address);
        }
        if addresses.is_empty() {
            Err(wrong(Span::new(0, 0), "no hosts are listed"))
        } else {
            Ok(Hosts(addresses))
        }
    }

    /// `HOST:PORT` of each process.
    pub fn addresses(&self) -> &[String] {
        &self.0
    }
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

    #[test]
    fn comments_and_empty_lines_are_no_processes() {
        let hosts = Hosts::parse("# two\r\n a:1 # left\r\n\n[::1]:2").unwrap();
        assert_eq!(hosts.addresses(), ["a:1", "[::1]:2"]);
        assert!(Hosts::parse("# none\n").is_err());
    }

    #[test]
    fn a_wrong_line_is_pointed_at() {
        for line in ["b", "b:", ":1", "b:0", "b:65536", "b c:1", "::1:2", "ä:1", "a:1"] {
            let wrong = Hosts::parse(&format!("a:1\n {line}\n")).unwrap_err();
            assert_eq!(wrong.labels[0].span, Span::new(5, 5 + line.len()), "{line}");
        }
    }
}
