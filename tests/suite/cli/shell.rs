//! The program in the shell of this system: `sh`, or `cmd` on Windows.

use std::env;
use std::path::Path;
use std::process::Command;

use paramcheck_test_support::process::Watched;

use super::{RING, Run, file, folder, output};

/// Runs a command line in `place`, with the program on the `PATH`.
fn type_in(place: &Path, line: &str) -> Run {
    let mut shell = Command::new(if cfg!(windows) { "cmd" } else { "sh" });
    #[cfg(windows)]
    std::os::windows::process::CommandExt::raw_arg(shell.arg("/C"), line);
    #[cfg(not(windows))]
    shell.args(["-c", line]);

    let ours = Path::new(env!("CARGO_BIN_EXE_paramcheck")).parent().unwrap();
    let mut folders = vec![std::path::absolute(ours).unwrap()];
    folders.extend(env::split_paths(&env::var_os("PATH").unwrap()));
    shell.env("PATH", env::join_paths(folders).unwrap()).current_dir(place);
    output(shell.output_watched().unwrap())
}

#[test]
fn a_suggested_command_works_as_printed() {
    let place = folder("shell-hint");
    std::fs::create_dir(place.join("Ann's R&D")).unwrap();
    file(&place, "Ann's R&D/my ring.rws", RING);

    let model = Path::new("Ann's R&D").join("my ring.rws");
    let check = format!("paramcheck \"{}\" -p moved --trace t.json", model.display());
    let printed = type_in(&place, &check).output_of(1);
    let suggested = printed.lines().map(str::trim).find(|line| line.starts_with("paramcheck step")).unwrap();
    assert!(type_in(&place, suggested).output_of(0).contains("loaded a trace"), "{suggested}");
}

#[test]
fn wildcards_name_files() {
    let place = folder("shell-wildcards");
    for name in ["a.rws", "b.rws", "c.rs"] {
        file(&place, name, RING);
    }

    let printed = type_in(&place, "paramcheck *.rws -p deadlock").output_of(0);
    assert_eq!(
        ["a.rws:", "b.rws:", "c.rs:"].map(|name| printed.contains(name)),
        [true, true, false],
        "{printed}"
    );
}
