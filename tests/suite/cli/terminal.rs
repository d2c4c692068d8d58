//! Output on a terminal is wrapped at the terminal's width, and a debug build identifies itself there.

use std::fs::File;
use std::io::{BufRead, BufReader, Read};

use paramcheck_test_support::process::Watched;
use rustix::fs::{Mode, OFlags};
use rustix::pty;
use rustix::pty::OpenptFlags;
use rustix::termios::{Winsize, tcsetwinsize};

use super::{RING, command, file, folder, run};

/// The two ends of a pseudoterminal.
struct Pseudoterminal {
    controller: File,
    terminal: File,
}

fn pseudoterminal(columns: u16) -> Pseudoterminal {
    let controller = pty::openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
    pty::grantpt(&controller).unwrap();
    pty::unlockpt(&controller).unwrap();
    let name = pty::ptsname(&controller, Vec::new()).unwrap();
    let flags = OFlags::RDWR | OFlags::NOCTTY | OFlags::CLOEXEC;
    let terminal = rustix::fs::open(name.as_c_str(), flags, Mode::empty()).unwrap();
    tcsetwinsize(&terminal, Winsize { ws_row: 24, ws_col: columns, ws_xpixel: 0, ws_ypixel: 0 }).unwrap();
    Pseudoterminal { controller: controller.into(), terminal: terminal.into() }
}

/// Runs the program with its standard output on a pseudoterminal, and returns the lines that it prints.
fn lines_on_terminal(arguments: &[&str], columns: u16) -> Vec<String> {
    let Pseudoterminal { mut controller, terminal } = pseudoterminal(columns);
    let mut child = command(arguments).env("NO_COLOR", "1").stdout(terminal).spawn_watched().unwrap();
    let mut output = Vec::new();
    // On Linux, the read ends with an error when the program closes the terminal.
    let _ = controller.read_to_end(&mut output);
    child.wait().unwrap();
    String::from_utf8(output).unwrap().lines().map(str::to_owned).collect()
}

#[test]
fn results_fit_the_terminal_unless_they_are_quiet() {
    let path = file(&folder("terminal"), "ring.rws", RING);
    let path = path.as_str();
    let in_pipe = run(&[path]).output.lines().count();
    let narrow = lines_on_terminal(&[path], 50);
    assert!(narrow.len() > in_pipe, "{narrow:#?}");
    // The header and suggested commands contain the path, and are never wrapped.
    assert!(narrow.iter().all(|line| line.chars().count() <= 50 || line.contains(path)), "{narrow:#?}");
    assert_eq!(lines_on_terminal(&[path, "--quiet"], 50).len(), 3);
    // A terminal that reports no width gets the default.
    assert_eq!(lines_on_terminal(&[path], 0).len(), in_pipe);
}

#[test]
fn a_long_run_of_a_debug_build_names_the_fast_program_once() {
    let Pseudoterminal { controller, terminal } = pseudoterminal(80);
    // The verifier runs for as long as the program does.
    let tools = super::backends::fake("NuSMV", "while kill -0 $PPID; do sleep 1; done");
    let mut child = command(&["examples/ccs/2pc.ccs", "-p", "deadlock", "--engine", "nusmv"])
        .env("PARAMCHECK_TOOLS", tools.path())
        .env("TMPDIR", tools.path())
        .stderr(terminal)
        .spawn_watched()
        .unwrap();
    // The progress line is updated at most ten times a second.
    let updates = BufReader::new(controller).split(b'\r').take(40);
    let text: String = updates.map(|update| String::from_utf8(update.unwrap()).unwrap()).collect();
    child.kill().unwrap();
    child.wait().unwrap();
    let expected = usize::from(env!("PARAMCHECK_PROFILE") == "debug");
    assert_eq!(text.matches("`cargo install --locked --path .`").count(), expected, "{text}");
}

#[test]
fn a_dumb_terminal_gets_no_control_sequences() {
    let Pseudoterminal { mut controller, terminal } = pseudoterminal(80);
    // The verifier runs for long enough that any other terminal would get a progress line.
    let tools = super::backends::fake("NuSMV", "sleep 2");
    let mut child = command(&["examples/ccs/2pc.ccs", "-p", "deadlock", "--engine", "nusmv"])
        .env("PARAMCHECK_TOOLS", tools.path())
        .env("TERM", "dumb")
        .stdout(terminal.try_clone().unwrap())
        .stderr(terminal)
        .spawn_watched()
        .unwrap();
    let mut output = Vec::new();
    let _ = controller.read_to_end(&mut output);
    child.wait().unwrap();
    let output = String::from_utf8(output).unwrap();
    assert!(output.contains("unknown") && !output.contains('\x1b'), "{output:?}");
}

#[test]
fn a_counterexample_to_induction_is_shown_while_the_provers_go_on() {
    // The property is true but has no proof without `slices`, so the run lasts until it is ended.
    let Pseudoterminal { controller, terminal } = pseudoterminal(80);
    let (text, _lemmas) =
        include_str!("../../../examples/variables/read-write.rws").split_once("invariant covered").unwrap();
    let model = file(&folder("interim"), "register.rws", text);
    let arguments = [&model, "-p", "fresh", "--skip", "z3,slices", "--time-limit", "1000"];
    let mut child = command(&arguments).stderr(terminal).spawn_watched().unwrap();

    let mut lines = BufReader::new(controller).lines().map_while(Result::ok);
    let header = lines.find(|line| line.contains("checking  fresh"));
    let note: Vec<_> = lines.take(4).collect();
    child.kill().unwrap();
    child.wait().unwrap();
    assert!(header.is_some(), "{note:?}");
    assert!(note[2].contains("fresh  fails"), "{note:?}");
    assert!(note[3].contains("counterexample to induction"), "{note:?}");
}

#[test]
fn a_terminal_erases_the_diagnosis_before_the_result_repeats_it() {
    let Pseudoterminal { controller, terminal } = pseudoterminal(80);
    let (text, _lemmas) =
        include_str!("../../../examples/variables/read-write.rws").split_once("invariant covered").unwrap();
    let model = file(&folder("region"), "register.rws", text);
    let arguments = [&model, "-p", "fresh", "--skip", "z3,slices", "--time-limit", "1000"];
    let mut child =
        command(&arguments).stdout(terminal.try_clone().unwrap()).stderr(terminal).spawn_watched().unwrap();

    let mut lines = BufReader::new(controller).lines().map_while(Result::ok);
    assert!(lines.any(|line| line.contains("fresh  fails")));
    rustix::process::kill_process(
        rustix::process::Pid::from_raw(child.id() as i32).unwrap(),
        rustix::process::Signal::INT,
    )
    .unwrap();
    let rest = lines.collect::<Vec<_>>().join("\n");
    child.wait().unwrap();

    // The cursor goes up, and the screen is cleared from there.
    let (_, remaining) = rest.rsplit_once("A\x1b[J").unwrap();
    assert!(remaining.contains("fresh  fails"), "{rest}");
}
