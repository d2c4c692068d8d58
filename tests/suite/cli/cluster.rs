//! Distributed exploration by several processes on the loopback interface.
//!
//! A process with a hosts file or a checkpoint first hashes its executable. In a debug build, that takes
//! longer than most of these searches, so the short mode starts few processes.

mod agents;
mod checkpoints;
mod faults;
mod handshake;
mod limits;
mod results;
mod secret;
mod state_limit;

use std::net::Ipv4Addr;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};

use paramcheck_test_support::process::{Process, Watched};

use super::{Run, command, output};
use crate::common::program::checked;

/// A hosts file whose addresses no other test has.
struct Hosts {
    file: tempfile::NamedTempFile,
    addresses: Vec<String>,
}

impl Hosts {
    fn new(processes: usize) -> Hosts {
        // The ports are below the ephemeral range, and the loopback address is unique to this test process.
        static PORT: AtomicU16 = AtomicU16::new(20_000);
        let host = Ipv4Addr::from(0x7f40_0000 + std::process::id());
        Hosts::of(
            (0..processes).map(|_| format!("{host}:{}", PORT.fetch_add(1, Ordering::Relaxed))).collect(),
        )
    }

    fn of(addresses: Vec<String>) -> Hosts {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, addresses.join("\n")).unwrap();
        Hosts { file, addresses }
    }

    /// Returns another hosts file with the same addresses, and with this secret if there is one.
    fn with_secret(&self, secret: Option<&str>) -> Hosts {
        let copy = Hosts::of(self.addresses.clone());
        let line = secret.map(|secret| format!("\nsecret = {secret}")).unwrap_or_default();
        std::fs::write(&copy.file, self.addresses.join("\n") + &line).unwrap();
        copy
    }

    fn command(&self, arguments: &[&str], process: usize) -> Command {
        let mut command = command(arguments);
        command.arg("--hosts").arg(self.file.path()).args(["--process", &process.to_string()]);
        command
    }

    fn start(&self, arguments: &[&str], process: usize) -> Process {
        self.command(arguments, process).spawn_watched().unwrap()
    }

    fn start_all(&self, arguments: &[&str]) -> Vec<Process> {
        (0..self.addresses.len()).map(|process| self.start(arguments, process)).collect()
    }
}

/// Returns a command that runs a copy of the program in `folder`. The copy is one byte longer.
fn other_executable(folder: &Path) -> Command {
    let copy = folder.join("paramcheck");
    // A shell makes the copy. If this process wrote the file, another test's child could inherit it open, and
    // it could not be executed.
    let mut copying = Command::new("sh");
    copying.args(["-c", r#"cp "$0" "$1" && echo >> "$1""#, env!("CARGO_BIN_EXE_paramcheck")]).arg(&copy);
    assert!(copying.status_watched().unwrap().success());

    let mut command = Command::new(copy);
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Waits for all children concurrently, because a child with unread output would block the others.
fn wait(children: impl IntoIterator<Item = Process>) -> Vec<Run> {
    let read = |child: Process| std::thread::spawn(|| output(child.wait_with_output().unwrap()));
    let readers: Vec<_> = children.into_iter().map(read).collect();
    readers.into_iter().map(|reader| reader.join().unwrap()).collect()
}

/// Runs one call in `processes` processes. Their messages about the cluster begin with `cluster: `.
pub(super) fn together(arguments: &[&str], processes: usize, workers: usize) -> Vec<Run> {
    let hosts = Hosts::new(processes);
    let children = hosts.start_all(&[arguments, &["--workers", &workers.to_string()]].concat());
    wait(children).into_iter().map(|run| checked(arguments, run)).collect()
}

/// The properties that each of two processes decides alone.
fn decided_alone(arguments: &[&str]) -> Vec<String> {
    let run = together(&[arguments, &["--json"]].concat(), 2, 1).remove(1);
    let document: serde_json::Value = serde_json::from_str(&run.output).unwrap();
    let results = document["results"].as_array().unwrap().iter();
    let alone = results.filter(|result| result["details"].to_string().contains("not-distributed"));
    alone.map(|result| result["property"].as_str().unwrap().to_owned()).collect()
}
