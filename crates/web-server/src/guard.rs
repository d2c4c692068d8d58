//! Who may ask: the page itself, and programs of whoever saw its address.
//!
//! Loopback alone is no wall. Other users of the machine can connect: they lack the token. A foreign site can
//! make the browser connect: it shows in `Origin`, or in `Host` where its name was bound to this machine.

use std::io;

use axum::http::HeaderMap;
use axum::http::header::{HOST, ORIGIN};

/// The names of this machine that no foreign site can have.
const HOSTS: [&str; 2] = ["127.0.0.1", "localhost"];

/// What a request must show.
#[derive(Debug)]
pub(crate) struct Guard {
    port: u16,
    token: String,
}

impl Guard {
    /// With a new token of 128 random bits.
    pub(crate) fn new(port: u16) -> io::Result<Self> {
        let mut bytes = [0; 16];
        getrandom::fill(&mut bytes).map_err(|error| io::Error::other(error.to_string()))?;
        Ok(Guard { port, token: format!("{:032x}", u128::from_le_bytes(bytes)) })
    }

    /// The path of the page.
    pub(crate) fn home(&self) -> String {
        format!("/{}/", self.token)
    }

    /// The address of the page.
    pub(crate) fn address(&self) -> String {
        format!("http://{}:{}{}", HOSTS[0], self.port, self.home())
    }

    /// Lets a request pass, or says why not.
    pub(crate) fn admit(&self, headers: &HeaderMap, path: &str) -> Result<(), &'static str> {
        let host = headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
        let (name, port) = host.split_once(':').unwrap_or((host, "80"));
        if !HOSTS.contains(&name) || port.parse() != Ok(self.port) {
            return Err("the request is meant for another host");
        }
        let own = format!("http://{host}");
        if headers.get_all(ORIGIN).iter().any(|origin| *origin != own) {
            return Err("the request comes from another site");
        }
        if !self.is_token(path.split('/').nth(1).unwrap_or_default()) {
            return Err("the address lacks the token of this server");
        }
        Ok(())
    }

    /// Looks at every byte, so that the time does not tell how many were right.
    fn is_token(&self, shown: &str) -> bool {
        let differences =
            shown.bytes().zip(self.token.bytes()).fold(0, |all, (one, other)| all | one ^ other);
        shown.len() == self.token.len() && differences == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn admits(host: &str, origin: Option<&str>, path: &str) -> bool {
        let mut headers = HeaderMap::new();
        headers.insert(HOST, host.parse().unwrap());
        headers.extend(origin.map(|origin| (ORIGIN, origin.parse().unwrap())));
        Guard { port: 81, token: "abc".to_owned() }.admit(&headers, path).is_ok()
    }

    #[test]
    fn the_page_and_programs_are_admitted() {
        assert!(admits("127.0.0.1:81", None, "/abc/"));
        assert!(admits("localhost:81", Some("http://localhost:81"), "/abc/api/v1/ask"));
    }

    #[test]
    fn what_is_nearly_right_is_rejected() {
        for host in ["", "localhost", "localhost:82", "localhost.example:81", "localhost:81@example"] {
            assert!(!admits(host, None, "/abc/"), "{host}");
        }
        for origin in ["", "null", "http://localhost:810", "https://localhost:81", "http://example"] {
            assert!(!admits("localhost:81", Some(origin), "/abc/"), "{origin}");
        }
        for path in ["", "/", "/ab/", "/abd/", "/abcd/", "//abc/", "/x/abc/"] {
            assert!(!admits("localhost:81", None, path), "{path}");
        }
    }

    #[test]
    fn each_server_has_its_own_token() {
        assert_ne!(Guard::new(1).unwrap().token, Guard::new(1).unwrap().token);
    }
}
