//! `--watch` in a real process: it checks the model again after each change, until a signal ends it.

use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use paramcheck_test_support::process::{Process, Watched};

use super::limits::press;
use super::{MUX, RING, command, file, folder, run};

/// A timeout that only a failing test reaches.
const PATIENCE: Duration = Duration::from_secs(120);

/// A process that runs with `--watch`, and the lines that it prints.
struct Watching {
    child: Process,
    output: Receiver<String>,
    notes: Receiver<String>,
}

impl Watching {
    fn start(call: &[&str]) -> Self {
        Watching::of(&mut command(call))
    }

    fn of(command: &mut Command) -> Self {
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn_watched()
            .unwrap();
        let output = lines(child.stdout.take().unwrap());
        let notes = lines(child.stderr.take().unwrap());
        Watching { child, output, notes }
    }

    /// The next line of standard output, without the time at its end.
    fn line(&self) -> String {
        let line = self.output.recv_timeout(PATIENCE).unwrap();
        line.split("  (").next().unwrap().to_owned()
    }

    /// The next line of standard error, without the time of day.
    fn note(&self) -> String {
        let line = self.notes.recv_timeout(PATIENCE).unwrap();
        let (time, note) = line.split_once(" UTC: ").unwrap_or_else(|| panic!("{line}"));
        assert!(time.len() == 8 && time.matches(':').count() == 2, "{line}");
        note.to_owned()
    }

    /// Sends SIGINT, and returns the exit code.
    fn end(mut self) -> Option<i32> {
        press(&self.child);
        self.child.wait().unwrap().code()
    }
}

fn lines(stream: impl Read + Send + 'static) -> Receiver<String> {
    let (sender, receiver) = channel();
    std::thread::spawn(move || {
        for line in BufReader::new(stream).lines().map_while(Result::ok) {
            let _ = sender.send(line);
        }
    });
    receiver
}

#[test]
fn the_model_is_checked_after_every_change() {
    let folder = folder("rerun");
    let path = file(&folder, "ring.rs", RING);
    let watching = Watching::start(&[&path, "--error", "exclusion", "--quiet", "--watch"]);
    assert_eq!(watching.line(), "proved    exclusion is unreachable, for all sizes");
    assert_eq!(watching.note(), format!("waiting for changes to {path}; press Ctrl-C to stop"));
    // Overwrite the file in place.
    fs::write(&path, RING.replace("Node(x), Node[busy](y)", "Node[busy](x), Node[busy](y)")).unwrap();
    assert_eq!(watching.note(), format!("{path} has changed"));
    assert!(watching.line().starts_with("violated  exclusion is reachable with 2 Node"));
    // Replace the file by renaming, as editors do.
    let new = file(&folder, "new", RING);
    fs::rename(new, &path).unwrap();
    watching.note();
    assert!(watching.line().starts_with("proved    exclusion"));
    // Neither a syntax error nor a briefly missing file ends the process.
    fs::remove_file(&path).unwrap();
    fs::write(&path, "component").unwrap();
    watching.note();
    assert!(watching.notes.recv_timeout(PATIENCE).unwrap().starts_with("error[E"));
    assert_eq!(watching.end(), Some(0));
}

/// SIGTERM and SIGHUP are reported as interruptions, as in any other call.
#[test]
fn other_signals_than_ctrl_c_are_interruptions() {
    for (signal, code) in [("-TERM", 130), ("-HUP", 130), ("-INT", 0)] {
        let call = ["--default-signal=HUP,INT,TERM", env!("CARGO_BIN_EXE_paramcheck"), "-q", "--watch", MUX];
        let mut watching = Watching::of(Command::new("env").args(call));
        watching.note();
        let pid = watching.child.id().to_string();
        assert!(Command::new("kill").args([signal, &pid]).status_watched().unwrap().success());
        assert_eq!(watching.child.wait().unwrap().code(), Some(code), "{signal}");
    }
}

#[test]
fn standard_input_cannot_be_watched() {
    assert!(run(&["-", "--watch"]).errors_of(2).contains("does not change"));
}
