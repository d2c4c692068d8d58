//! The shape of the command line, its generated help, and streams that end early.

use std::collections::BTreeMap;
use std::fs;
use std::process::Stdio;

use paramcheck_test_support::process::Watched;

use super::{MUX, command, folder, run};

const EMIT: [&str; 4] = ["emit", MUX, "--as", "formula"];

#[test]
fn there_are_few_commands_and_each_option_has_one_definition() {
    let program = paramcheck::cli::definition(paramcheck::languages::ALL);
    let listed = program.get_subcommands().filter(|command| !command.is_hide_set()).count();
    assert!((10..=16).contains(&listed), "{listed} commands");
    let mut options = BTreeMap::new();
    for command in program.get_subcommands() {
        for option in
            command.get_arguments().filter(|option| !option.is_positional() && !option.is_hide_set())
        {
            assert!(option.get_help().is_some(), "{option:?} has no help");
            // It names a tool that reads the output, not one that is run.
            if command.get_name() == "emit" && option.get_id() == "engine" {
                continue;
            }
            let definition = (
                option.get_help(),
                option.get_default_values(),
                option.get_short(),
                option.get_value_names(),
            );
            let first = options.entry(option.get_long().unwrap()).or_insert(definition);
            assert_eq!(*first, definition, "--{} in `{}`", option.get_id(), command.get_name());
        }
    }
    assert!((40..=60).contains(&options.len()), "{:?}", options.keys());
    program.debug_assert();
}

#[test]
fn the_help_lists_only_values_that_the_command_accepts() {
    let program = paramcheck::cli::definition(paramcheck::languages::ALL);
    let option = |command: &str, id: &str| {
        program
            .find_subcommand(command)
            .unwrap()
            .get_arguments()
            .find(|option| option.get_id() == id)
            .unwrap()
    };
    let help = |command, id| option(command, id).get_long_help().unwrap().to_string();

    let verifiers = help("emit", "engine");
    for name in verifiers.split_once(": ").unwrap().1.split(", ") {
        run(&["emit", "examples/ring.rs", "--as", "c", "--size", "2", "-p", "deadlock", "--engine", name])
            .output_of(0);
    }

    let reductions = help("crosscheck", "reduction");
    assert_eq!(reductions.lines().count(), 3);
    for line in reductions.lines().skip(1) {
        let name = line.split_whitespace().next().unwrap();
        run(&["crosscheck", "examples/ring.rs", "--max-size", "2", "--reduction", name]).output_of(0);
    }

    for command in ["crosscheck", "instances", "certify"] {
        let text = run(&[command, "--help"]).output_of(0);
        assert!(text.contains("[possible values: rewriting, rcheck, cubicle]"), "{text}");
        for rejected in ["--sync", "--schedule", "--max-steps", "--marking"] {
            assert!(!text.contains(rejected), "{text}");
        }
    }
}

#[test]
fn the_short_help_fits_on_a_screen_and_works_as_printed() {
    let short = run(&["-h"]).output_of(0);
    assert!(short.lines().count() <= 40 && short.lines().all(|line| line.len() <= 80), "{short}");
    let long = run(&["--help"]).output_of(0);
    assert!(long.contains("--invariants"), "{long}");
    for option in short.split([' ', '`', '\n']).filter(|word| word.starts_with('-')) {
        assert!(long.split_whitespace().any(|word| word == option), "{option}");
    }
    let examples: Vec<&str> = short.lines().filter_map(|line| line.strip_prefix("  paramcheck ")).collect();
    assert_eq!(examples.len(), 3);
    let folder = folder("short-help");
    for example in examples {
        let call: Vec<&str> = example.split(' ').take_while(|word| !word.is_empty()).collect();
        assert!(command(&call).current_dir(&folder).output_watched().unwrap().status.success(), "{example}");
    }
}

#[test]
fn the_help_shows_only_what_the_build_has() {
    for call in [&["--help"][..], &["check", "-h"], &["explore", "--help"], &["man"]] {
        let help = run(call).output_of(0);
        for word in ["-workers", "-hosts", "-patience", "-checkpoint", "-resume"] {
            assert_eq!(help.contains(word), cfg!(feature = "distributed"), "{call:?}: {word}");
        }
    }
    assert_eq!(run(&["draw", "--help"]).output_of(0).contains("png"), cfg!(feature = "png"));
}

#[test]
fn completions() {
    for shell in ["bash", "zsh", "fish", "powershell", "elvish"] {
        let script = run(&["completions", shell]).output_of(0);
        assert!(script.contains("paramcheck") && script.contains("max-states"), "{shell}: {script}");
    }
}

#[test]
fn the_manual_page_has_every_command() {
    let pages = run(&["man"]).output_of(0);
    let help = run(&["--help"]).output_of(0);
    let commands = help.lines().skip_while(|line| *line != "Commands:").skip(1);
    let commands =
        commands.take_while(|line| !line.is_empty()).filter_map(|line| line.split_whitespace().next());
    let commands: Vec<&str> = commands.filter(|command| *command != "help").collect();
    assert!(commands.len() > 12, "{commands:?}");
    assert_eq!(pages.matches("\n.TH ").count(), 1 + commands.len(), "{pages}");
    for name in
        commands.iter().map(|command| format!("paramcheck-{command}")).chain(["paramcheck".to_owned()])
    {
        assert!(pages.contains(&format!(".TH {name} 1 ")), "{name}: {pages}");
    }
    // An option of the program and one of a command.
    assert!(pages.contains("certificate") && pages.contains("shape"), "{pages}");
}

#[test]
fn a_closed_pipe_is_a_failure_of_a_command_with_a_verdict() {
    let folder = super::folder("closed-pipe");
    let untidy = super::file(&folder, "untidy.rws", "component   P { } system P;");
    let [proof, trace] = ["proof.json", "trace.json"].map(|name| folder.join(name).display().to_string());
    assert_eq!(run(&[MUX, "-p", "deadlock", "--certificate", &proof]).code, 0);
    assert_eq!(run(&[super::HERMAN, "-p", "one", "--trace", &trace]).code, 1);

    for (call, code) in [
        (&[MUX][..], 2),
        (&[MUX, "--json"], 2),
        (&[super::HERMAN, "-p", "one"], 2),
        (&[super::HERMAN, "-p", "one", "--quiet"], 2),
        (&[super::HERMAN, "-p", "one", "--json"], 2),
        (&["crosscheck", MUX, "--max-size", "3"], 2),
        (&["explore", MUX, "--size", "3"], 2),
        (&["test", "examples/chor"], 2),
        (&["certify", MUX, &proof], 2),
        (&["replay", super::HERMAN, &trace], 2),
        (&["fmt", "--check", &untidy], 1),
        (&["fmt", "--diff", &untidy], 1),
    ] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let output = command(call).stdout(writer).spawn_watched().unwrap().wait_with_output().unwrap();

        let is_reported = String::from_utf8_lossy(&output.stderr).contains("cannot write to standard output");
        assert_eq!((output.status.code(), is_reported), (Some(code), code == 2), "{call:?}");
    }
}

#[test]
fn a_closed_pipe_is_not_a_failure_of_other_commands() {
    for call in [
        &["--help"][..],
        &["explain"],
        &["fmt", MUX],
        &EMIT,
        &["draw", MUX],
        &["step", MUX, "--size", "3"],
        &["completions", "bash"],
        &["man"],
    ] {
        let mut child = command(call).spawn_watched().unwrap();
        drop(child.stdout.take());
        let output = child.wait_with_output().unwrap();
        assert_eq!((output.status.code(), output.stderr.is_empty()), (Some(0), true), "{call:?}");
    }
}

#[cfg(target_os = "linux")] // Only Linux has `/dev/full`.
#[test]
fn a_full_disk_is_reported() {
    for call in [
        &["explain"][..],
        &[MUX],
        &["--json", MUX],
        &["fmt", MUX],
        &EMIT,
        &["draw", MUX],
        &["--help"],
        &["-h"],
        &["--version"],
        &["help"],
        &["help", "explore"],
        &["step", "--help"],
    ] {
        let full = fs::OpenOptions::new().write(true).open("/dev/full").unwrap();
        let output =
            command(call).stdout(Stdio::from(full)).spawn_watched().unwrap().wait_with_output().unwrap();
        let errors = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2), "{call:?}");
        assert!(errors.contains("cannot write to standard output: No space left on device"), "{errors}");
    }
}

/// This belongs to the quick tier, because an unoptimized build has the largest stack frames.
#[test]
fn the_deepest_recursion_fits_on_the_stack() {
    let calls = itertools::join((0..13_000).map(|at| format!("P{at} = x = 0 -> P{}", at + 1)), "\n");
    let text = format!(
        "system {{ spawn = A: 1 }} agent A {{ interface = x: 0 Behavior = P0 {calls} P13000 = Skip }}
         check {{ Zero = always forall A a, x of a = 0 }}"
    );
    super::run_with(&["-", "--language", "labs"], text).output_of(3);
}

#[cfg(all(feature = "thorough", target_os = "linux"))]
#[test]
fn ctrl_c_ends_every_command_with_its_exit_code() {
    use std::io::Read;

    use super::limits::press;

    let folder = folder("commands-interrupted");
    let certificate = folder.join("certificate.json");
    let certificate = certificate.to_str().unwrap();
    run(&[MUX, "--error", "critical", "--certificate", certificate, "-q"]).output_of(0);
    for call in [
        &["step", MUX, "--size", "3"][..],
        &["draw", "-"],
        &["fmt", "-"],
        &["emit", "-", "--as", "mona"],
        &["replay", MUX, "-"],
        &["certify", MUX, "-"],
        &["certify", "-", certificate],
        &["explore", "-", "--size", "3"],
        &["instances", "-", "--size", "3"],
        &["crosscheck", "-", "--max-size", "3"],
    ] {
        let mut child = command(call).stdin(Stdio::piped()).spawn_watched().unwrap();
        // Held open here: `wait` would close the child's input.
        let input = child.stdin.take();
        // Wait until the process status shows a handler for SIGINT.
        let status = format!("/proc/{}/status", child.id());
        let catches = || {
            let text = fs::read_to_string(&status).unwrap();
            let caught = text.lines().find_map(|line| line.strip_prefix("SigCgt:")).unwrap().trim();
            u64::from_str_radix(caught, 16).unwrap() & 2 != 0
        };
        while !catches() {
            std::thread::sleep(std::time::Duration::from_millis(5));
        }
        press(&child);
        let mut errors = String::new();
        child.stderr.take().unwrap().read_to_string(&mut errors).unwrap();
        assert_eq!((child.wait().unwrap().code(), errors.as_str()), (Some(130), ""), "{call:?}");
        drop(input);
    }
    fs::remove_dir_all(folder).unwrap();
}
