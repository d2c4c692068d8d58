//! Access control. Only the page itself, and programs that know its address, may send requests.
//!
//! Binding to the loopback interface is not enough. Other users of the machine can connect, so every path
//! must contain a secret token. Another website can make the browser connect, so the `Origin` header is
//! checked, and so is the `Host` header, which reveals DNS rebinding.

use std::io;

use axum::http::HeaderMap;
use axum::http::header::{HOST, ORIGIN};

/// The host names of this machine that no other website can use.
const HOSTS: [&str; 2] = ["127.0.0.1", "localhost"];

/// The port and token that every request must match.
#[derive(Debug)]
pub(crate) struct Guard {
    port: u16,
    token: String,
}

/// The reason why a request is rejected, with advice for a legitimate user.
#[derive(Debug)]
pub(crate) struct Denial {
    pub(crate) reason: String,
    pub(crate) help: String,
}

impl Denial {
    fn new(reason: &str) -> Self {
        Denial {
            reason: reason.to_owned(),
            help: "open the address that `paramcheck serve` printed".to_owned(),
        }
    }
}

impl Guard {
    /// Creates a guard with a new token of 128 random bits.
    pub(crate) fn new(port: u16) -> io::Result<Self> {
        let mut bytes = [0; 16];
        getrandom::fill(&mut bytes).map_err(|error| io::Error::other(error.to_string()))?;
        Ok(Guard { port, token: format!("{:032x}", u128::from_le_bytes(bytes)) })
    }

    /// Returns the path of the page.
    pub(crate) fn home(&self) -> String {
        format!("/{}/", self.token)
    }

    /// Returns the URL of the page.
    pub(crate) fn address(&self) -> String {
        format!("http://{}:{}{}", HOSTS[0], self.port, self.home())
    }

    /// Checks the host, origin and token of a request.
    pub(crate) fn admit(&self, headers: &HeaderMap, path: &str) -> Result<(), Denial> {
        let host = headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
        let (name, port) = host.split_once(':').unwrap_or((host, "80"));
        let is_local = HOSTS.iter().any(|local| local.eq_ignore_ascii_case(name));
        let (true, Ok(port)) = (is_local, port.parse::<u16>()) else {
            return Err(Denial::new("the request is addressed to another host"));
        };
        if port != self.port {
            return Err(Denial {
                reason: format!(
                    "the request is addressed to port {port}, but the server listens on port {}",
                    self.port
                ),
                help: format!("forward the same port on both sides, or serve with `--port {port}`"),
            });
        }

        let expected = format!("http://{host}");
        if headers
            .get_all(ORIGIN)
            .iter()
            .any(|origin| !origin.as_bytes().eq_ignore_ascii_case(expected.as_bytes()))
        {
            return Err(Denial::new("the request comes from another site"));
        }
        if !self.is_token(path.split('/').nth(1).unwrap_or_default()) {
            return Err(Denial::new("the URL does not contain this server's token"));
        }
        Ok(())
    }

    /// Compares `candidate` with the token in constant time, so that timing does not reveal how many bytes
    /// match.
    fn is_token(&self, candidate: &str) -> bool {
        let differences =
            candidate.bytes().zip(self.token.bytes()).fold(0, |all, (left, right)| all | left ^ right);
        candidate.len() == self.token.len() && differences == 0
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
        assert!(admits("localhost:81", Some("http://localhost:81"), "/abc/api/v1/check"));
        assert!(admits("LOCALHOST:81", Some("http://localhost:81"), "/abc/"));
    }

    #[test]
    fn a_forwarded_port_is_explained() {
        let headers = HeaderMap::from_iter([(HOST, "localhost:9000".parse().unwrap())]);
        let denial = Guard { port: 81, token: "abc".to_owned() }.admit(&headers, "/abc/").unwrap_err();
        assert!(denial.reason.contains("port 9000") && denial.reason.contains("port 81"), "{denial:?}");
        assert!(denial.help.contains("--port 9000"), "{denial:?}");
    }

    #[test]
    fn near_misses_are_rejected() {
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
