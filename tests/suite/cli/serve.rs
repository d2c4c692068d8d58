//! The HTTP interface of `paramcheck serve`: rejected requests, limits, and cancellation when a client
//! disconnects.
//!
//! Browser tests in `web/` cover the user interface.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Stdio;
use std::time::Duration;

use paramcheck_test_support::process::{Process, Watched};
use paramcheck_web_server::{Handler, Server};
use pretty_assertions::assert_eq;
use serde_json::{Value, json};

use super::{RING, command, file, folder, run};

/// A model with too many states to visit, and 12^4 sums to evaluate in each.
pub(super) const ENDLESS: &str = "system { environment = sum: 0  spawn = A: 12 }
agent A { interface = x: 0 Behavior = { x <- (x * 3 + sum + id + 1) % 101; sum <-- (sum + x) % 97 }; Behavior }
check { Meet = always forall A a, forall A b, forall A c, forall A d, x of a + x of b + x of c + x of d != 1000 }";

/// A client of the server at some address.
struct Client {
    host: String,
    home: String,
}

/// A running `paramcheck serve`, and its client.
struct Served {
    child: Process,
    client: Client,
}

impl Served {
    fn start(arguments: &[&str]) -> Self {
        Served::spawn(&mut command(&[&["serve"], arguments].concat()))
    }

    fn spawn(command: &mut std::process::Command) -> Self {
        let mut child = command.spawn_watched().unwrap();
        let address = BufReader::new(child.stdout.take().unwrap()).lines().next().unwrap().unwrap();
        Served { child, client: Client::new(&address) }
    }

    /// Waits for the server's only worker process, and returns its folder in `/proc`.
    fn worker(&self) -> std::path::PathBuf {
        let parent = format!("PPid:\t{}\n", self.child.id());
        eventually(|| {
            let mut processes = fs::read_dir("/proc").unwrap().flatten().map(|entry| entry.path());
            processes
                .find(|path| fs::read_to_string(path.join("status")).is_ok_and(|text| text.contains(&parent)))
        })
    }
}

impl std::ops::Deref for Served {
    type Target = Client;

    fn deref(&self) -> &Client {
        &self.client
    }
}

impl Client {
    fn new(address: &str) -> Self {
        let (host, token) = address.strip_prefix("http://").unwrap().split_once('/').unwrap();
        Client { host: host.to_owned(), home: format!("/{token}") }
    }

    /// Sends a request in HTTP/1.0, so that the response is not chunked.
    fn send(&self, path: &str, headers: &str, body: &str) -> TcpStream {
        let mut stream = TcpStream::connect(&self.host).unwrap();
        let request =
            format!("POST {path} HTTP/1.0\r\n{headers}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        stream.write_all(request.as_bytes()).unwrap();
        stream
    }

    fn call(&self, name: &str, body: &str) -> TcpStream {
        self.send(&format!("{}api/v1/{name}", self.home), &format!("Host: {}", self.host), body)
    }

    /// Opens a connection and sends the start of a request.
    fn begin(&self, start: &str) -> TcpStream {
        let mut stream = TcpStream::connect(&self.host).unwrap();
        // Only a failing test waits this long.
        stream.set_read_timeout(Some(Duration::from_secs(300))).unwrap();
        // The server may already have closed the connection.
        let _ = stream.write_all(start.as_bytes());
        stream
    }

    /// The headers of a call whose body has the given framing.
    fn head(&self, framing: &str) -> String {
        format!("POST {}api/v1/model HTTP/1.1\r\nHost: {}\r\n{framing}\r\n\r\n", self.home, self.host)
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The status and the lines of a response.
fn response(mut stream: TcpStream) -> (u16, Vec<Value>) {
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    assert!(head.contains("default-src 'none'"), "{head}");
    (head[9..12].parse().unwrap(), body.lines().map(|line| serde_json::from_str(line).unwrap()).collect())
}

fn eventually<T>(look: impl Fn() -> Option<T>) -> T {
    let found = (0..30_000).find_map(|_| {
        std::thread::sleep(Duration::from_millis(10));
        look()
    });
    found.expect("it never came about")
}

fn about(name: &str, text: &str) -> String {
    format!("{:#}", json!({ "model": { "name": name, "text": text } }))
}

fn signal(name: &str, process: &std::path::Path) {
    let line = format!("kill -{name} {}", process.file_name().unwrap().display());
    assert!(std::process::Command::new("sh").args(["-c", &line]).status_watched().unwrap().success());
}

fn wait_for_end(process: &std::path::Path) {
    let is_alive = || fs::read_to_string(process.join("status")).is_ok_and(|text| !text.contains("zombie"));
    eventually(|| (!is_alive()).then_some(()));
}

#[test]
fn verdicts_are_streamed() {
    let served = Served::start(&["--time-limit", "3600"]);
    let (status, events) = response(served.call("check", &about("ring.rs", RING)));
    let mut verdicts: Vec<_> = events
        .iter()
        .filter(|event| event["event"] == "verdict")
        .filter_map(|event| event["outcome"]["result"]["verdict"].as_str())
        .collect();
    verdicts.sort_unstable();
    assert_eq!((status, verdicts), (200, vec!["proved", "proved", "violated"]));
    assert_eq!(events.last().unwrap()["event"], "done");
}

#[test]
fn strangers_and_bad_requests_are_rejected() {
    let served = Served::start(&[]);
    let path = format!("{}api/v1/gallery", served.home);
    let host = format!("Host: {}", served.host);
    for (stream, expected) in [
        (served.send(&path, "Host: example.org", "{}"), 403),
        (served.send(&path, &format!("{host}\r\nOrigin: http://example.org"), "{}"), 403),
        (served.send("/api/v1/gallery", &host, "{}"), 403),
        (served.call("--help", "{}"), 404),
        (served.call("model", "{"), 422),
        (served.call("model", &"[".repeat(100_000)), 422),
        (served.call("model", &" ".repeat((16 << 20) + 1)), 413),
    ] {
        let (status, lines) = response(stream);
        assert_eq!((status, &lines[0]["event"]), (expected, &json!("rejection")));
    }
}

#[test]
fn a_limit_leaves_the_property_open() {
    for (limits, word) in [(["0", "100000"], "time"), (["3600", "10"], "memory")] {
        let served = Served::start(&["--time-limit", limits[0], "--memory-limit", limits[1]]);
        let (_, events) = response(served.call("check", &about("m.labs", ENDLESS)));
        let result = &events.iter().rfind(|event| event["event"] == "verdict").unwrap()["outcome"];
        assert_eq!(result["result"]["verdict"], "unknown");
        assert!(result["summary"].as_str().unwrap().contains(word), "{result}");
    }
}

#[test]
#[cfg(target_os = "linux")] // It finds the worker in `/proc`.
fn work_ends_when_its_connection_closes() {
    for call in ["check", "report"] {
        let served = Served::start(&[]);
        let stream = served.call(call, &about("m.labs", ENDLESS));
        let worker = served.worker();
        // After the worker's `exec`, suspend it so that it cannot exit by itself.
        eventually(|| fs::read_to_string(worker.join("cmdline")).unwrap().contains("\0api\0").then_some(()));
        signal("STOP", &worker);
        drop(stream);
        wait_for_end(&worker);
    }
}

#[test]
#[cfg(all(feature = "thorough", target_os = "linux"))]
fn a_canceled_check_leaves_no_solver() {
    let tools = super::backends::fake("z3", "echo $$ > \"${0%/*}/pid\"; exec sleep 3600");
    let served =
        Served::spawn(command(&["serve", "--time-limit", "3600"]).env("PARAMCHECK_TOOLS", tools.path()));
    let model = "var x, y: nat = 0; action raise() { x += 1; y += 2; } invariant double = y == 2 * x;";
    let stream = served.call("check", &about("m.rws", model));
    let solver: u32 = eventually(|| fs::read_to_string(tools.path().join("pid")).ok()?.trim().parse().ok());

    drop(stream);
    wait_for_end(&std::path::PathBuf::from(format!("/proc/{solver}")));
}

#[test]
fn work_ends_when_the_server_is_gone() {
    let mut command = command(&["api", "report"]);
    let mut child = command.env("PARAMCHECK_ATTACHED", "1").stdin(Stdio::piped()).spawn_watched().unwrap();
    child.stdin.take().unwrap().write_all(about("m.labs", ENDLESS).replace('\n', "").as_bytes()).unwrap();
    assert_eq!(super::output(child.wait_with_output().unwrap()).output_of(130), "");
}

#[test]
#[cfg(target_os = "linux")] // It finds the worker in `/proc`.
fn a_worker_that_dies_is_a_rejection() {
    let served = Served::start(&[]);
    let stream = served.call("check", &about("m.labs", ENDLESS));
    signal("KILL", &served.worker());
    assert_eq!(response(stream).1.last().unwrap()["event"], "rejection");
    assert_eq!(response(served.call("gallery", "{}")).0, 200);
}

#[test]
fn the_examples_in_the_program_are_those_of_the_folder() {
    let models =
        |arguments: &[&str]| response(Served::start(arguments).call("gallery", "{}")).1[0]["models"].take();
    let built_in = models(&[]);
    super::schema::assert_valid("Example", &built_in[0]);
    assert_eq!([&built_in[0]["topic"], &built_in[0]["path"]], ["Begin here", "ring.rs"]);
    assert!(built_in == models(&["examples"]));
}

#[test]
fn startup_errors_are_reported_immediately() {
    let served = Served::start(&[]);
    let port = served.host.split_once(':').unwrap().1;
    assert!(run(&["serve", "--port", port]).errors_of(2).contains("cannot listen on port"));
    assert!(run(&["serve", "no-such.rs"]).errors_of(2).contains("no-such.rs"));
    assert!(run(&["serve", "-"]).errors_of(2).contains("name a file or a folder"));
    assert!(run(&["serve", &file(&folder("serve"), "m.rs", [0xff])]).errors_of(2).contains("UTF-8"));
}

const SHORT: Duration = Duration::from_millis(200);
const LONG: Duration = Duration::from_secs(3600);

/// Starts a server in this process, with these timeouts instead of the usual ones.
fn with_timeouts(header_timeout: Duration, body_timeout: Duration) -> Client {
    let mut server = Server::bind(0).unwrap();
    assert_eq!([server.header_timeout, server.body_timeout], [5, 10].map(Duration::from_secs));
    (server.header_timeout, server.body_timeout) = (header_timeout, body_timeout);
    let client = Client::new(&server.address());
    // No call is ever started, because the requests are incomplete.
    let handler = |_: &str| Some(Handler { command: command(&["--version"]), streams: false });
    std::thread::spawn(move || server.run(&[], Box::new(handler)));
    client
}

/// Whether the server closes a connection although a byte keeps arriving every few milliseconds.
fn is_closed_while_trickling(mut stream: TcpStream) -> bool {
    (0..30_000).any(|_| {
        std::thread::sleep(Duration::from_millis(10));
        stream.write_all(b"x").is_err()
    })
}

#[test]
fn slow_headers_time_out() {
    let client = with_timeouts(SHORT, LONG);
    let stalled = ["", "GET / HTTP/1.1\r\nHost"].map(|start| client.begin(start));
    assert!(is_closed_while_trickling(client.begin("GET / HTTP/1.1\r\nX: ")));
    for mut stream in stalled {
        stream.read_to_end(&mut Vec::new()).unwrap();
    }
}

#[test]
fn slow_bodies_time_out() {
    let client = with_timeouts(LONG, SHORT);
    let stalled =
        ["Content-Length: 9", "Transfer-Encoding: chunked"].map(|it| client.begin(&(client.head(it) + "1")));
    assert!(is_closed_while_trickling(client.begin(&client.head("Content-Length: 60000"))));
    for stream in stalled {
        assert_eq!(response(stream).0, 408);
    }
}

#[test]
#[cfg(target_os = "linux")] // It measures the server in `/proc`.
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn unfinished_requests_do_not_lock_out_the_page() {
    let served = Served::start(&["tests/cases/rewriting/commands/served.rws"]);
    for start in ["GET / HTTP/1.1\r\nHost", &served.head("Content-Length: 9")] {
        let mut flood = Vec::new();
        for _ in 0..5 {
            flood.extend((0..90).map(|_| served.begin(start)));
            // This empties the listener's queue. If it overflows, a client waits a second before it tries again.
            assert_eq!(response(served.send("/", "Host: example.org", "")).0, 403);
        }
        assert_eq!(response(served.call("gallery", "{}")).0, 200);
        let open = fs::read_dir(format!("/proc/{}/fd", served.child.id())).unwrap().count();
        assert!(open < 300, "{open} open files");
    }
}

#[test]
#[cfg(target_os = "linux")] // It measures the server in `/proc`.
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn unfinished_bodies_hold_bounded_memory() {
    let served = Served::start(&["tests/cases/rewriting/commands/served.rws"]);
    let spaces = " ".repeat(15 << 20);
    let starts = [
        served.head("Content-Length: 16000000") + &spaces,
        served.head("Transfer-Encoding: chunked") + "ffffff\r\n" + &spaces,
    ];
    // The server reads a few of the bodies, and the senders of the others stall.
    let send = |start: &String| {
        let mut stream = served.begin("");
        stream.set_write_timeout(Some(SHORT)).unwrap();
        let _ = stream.write_all(start.as_bytes());
        stream
    };
    let unfinished: Vec<TcpStream> = std::thread::scope(|scope| {
        let senders: Vec<_> =
            starts.iter().cycle().take(20).map(|start| scope.spawn(|| send(start))).collect();
        senders.into_iter().map(|sender| sender.join().unwrap()).collect()
    });
    assert_eq!(response(served.call("gallery", "{}")).0, 200);
    let status = fs::read_to_string(format!("/proc/{}/status", served.child.id())).unwrap();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    let kibibytes: usize = peak.trim_end_matches("kB").trim().parse().unwrap();
    assert!(kibibytes < 200 << 10, "{peak}");
    // A request that needs a share of the memory gets it once the others have left.
    drop(unfinished);
    let padded = about("ring.rs", RING) + &spaces[..4 << 20];
    assert_eq!(response(served.call("model", &padded)).0, 200);
}
