//! No command overwrites an input, and no output gets the extension of another format.

use std::collections::BTreeMap;
use std::fs;
use std::fs::File;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use paramcheck_test_support::scale;
use pretty_assertions::assert_eq;

use super::{RING, Run, command, file, finish, folder};

/// Every command and option that writes: the call (`OUT` is the output), its inputs, and a valid extension.
/// After ` <<< ` comes a command for `step`.
const WRITERS: [(&str, &[&str], &str); 25] = [
    ("ring.rs --error exclusion --certificate OUT", &["ring.rs"], "json"),
    ("ring.rs --error moved --trace OUT", &["ring.rs"], "json"),
    ("m.ccs -p e --trace OUT", &["m.ccs"], "json"),
    ("m.rcp --trace OUT", &["m.rcp"], "json"),
    ("draw ring.rs -o OUT", &["ring.rs"], "svg"),
    ("draw ring.rs --as dot -o OUT", &["ring.rs"], "gv"),
    ("draw ring.rs --trace trace.json -o OUT", &["ring.rs", "trace.json"], "svg"),
    ("draw m.ccs -o OUT", &["m.ccs"], "svg"),
    ("draw m.labs -o OUT", &["m.labs"], "svg"),
    ("draw m.rcp -o OUT", &["m.rcp"], "svg"),
    ("emit ring.rs --as mona -o OUT", &["ring.rs"], "mona"),
    ("emit ring.rs --as pnml --size 2 -o OUT", &["ring.rs"], "xml"),
    ("emit m.rcp --as smv -o OUT", &["m.rcp"], "smv"),
    ("emit ring.rs --size 2 --as triples -o OUT", &["ring.rs"], "txt"),
    ("emit m.ccs --as lts -o OUT", &["m.ccs"], "aut"),
    ("emit m.labs --as triples -o OUT", &["m.labs"], "txt"),
    ("emit m.labs --as c -o OUT", &["m.labs"], "c"),
    ("draw m.rcp --what triples --as dot -o OUT", &["m.rcp"], "dot"),
    ("report m.ccs m.labs -o OUT", &["m.ccs", "m.labs"], "html"),
    ("report d -o OUT", &["d/README.md", "d/served.rs"], "HTML"),
    ("step ring.rs --size 2 <<< save OUT", &["ring.rs"], "json"),
    ("step ring.rs --trace trace.json <<< save OUT", &["trace.json"], "json"),
    ("step m.labs <<< save OUT", &["m.labs"], "json"),
    ("step m.rcp <<< save OUT", &["m.rcp"], "json"),
    ("step m.rcp <<< load run.json\nsave OUT", &["run.json"], "json"),
];

/// A folder with all inputs of [`WRITERS`].
fn inputs(name: &str) -> PathBuf {
    let folder = folder(name);
    fs::create_dir(folder.join("d")).unwrap();
    file(&folder, "ring.rs", RING);
    file(&folder, "d/README.md", "## Mine\n");
    file(&folder, "d/served.rs", include_str!("../../cases/rewriting/commands/served.rws"));
    file(&folder, "m.labs", include_str!("../../cases/labs/commands/overwritten.labs"));
    file(&folder, "m.ccs", "system a.0; check e = always !did a;");
    file(
        &folder,
        "m.rcp",
        format!("{}\nSPEC G false;\n", include_str!("../../../crates/languages/rcheck/templates/agents.rcp")),
    );
    for line in ["ring.rs --error moved --trace trace.json", "m.rcp --trace run.json"] {
        let run = call(&folder, line, Stdio::null());
        assert_eq!(run.code, 1, "{run:?}");
    }
    folder
}

fn call(folder: &Path, line: &str, mut input: Stdio) -> Run {
    let (line, commands) = line.split_once(" <<< ").unwrap_or((line, ""));
    if !commands.is_empty() {
        let path = folder.with_extension("commands");
        fs::write(&path, commands).unwrap();
        input = File::open(path).unwrap().into();
    }
    let mut command = command(&line.split(' ').collect::<Vec<_>>());
    command.current_dir(folder).stdin(input);
    finish(command)
}

/// The contents of all files in and below `folder`. Links to folders are skipped.
fn contents(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_file() {
            found.insert(path.clone(), fs::read(path).unwrap());
        } else if !path.is_symlink() {
            found.extend(contents(&path));
        }
    }
    found
}

#[track_caller]
fn assert_rejected(folder: &Path, line: &str, input: Stdio, reason: &str) {
    let before = contents(folder);
    let run = call(folder, line, input);
    assert!(run.code == 2 && (run.errors.contains(reason) || run.output.contains(reason)), "{line}: {run:?}");
    assert!(contents(folder) == before, "{line} changes a file");
}

#[test]
fn no_command_overwrites_an_input_under_any_name() {
    let folder = inputs("outputs-aliases");
    symlink(".", folder.join("here")).unwrap();
    let mut count = 0;
    for (line, inputs, extension) in WRITERS {
        for input in inputs {
            // The links have a valid extension, so they can be rejected only for being an input.
            let [soft, hard, chain] = ["soft", "hard", "chain"].map(|name| format!("{name}.{extension}"));
            symlink(input, folder.join(&soft)).unwrap();
            fs::hard_link(folder.join(input), folder.join(&hard)).unwrap();
            symlink(&hard, folder.join(&chain)).unwrap();
            let paths = [(*input).to_owned(), format!("d/../{input}"), format!("here/{input}")];
            // The short mode takes the next kind of alias for each input.
            let aliases = paths.iter().chain([&soft, &hard, &chain]).cycle().skip(count);
            for alias in aliases.take(scale::count(1, 6) as usize) {
                assert_rejected(&folder, &line.replace("OUT", alias), Stdio::null(), "is an input");
                count += 1;
            }
            [soft, hard, chain].iter().for_each(|link| fs::remove_file(folder.join(link)).unwrap());
        }
    }
    assert_eq!(count as u64, 28 * scale::count(1, 6));
}

#[test]
fn an_input_is_protected_however_it_is_read() {
    let folder = inputs("outputs-indirect");
    fs::hard_link(folder.join("ring.rs"), folder.join("hard")).unwrap();
    symlink("ring.rs", folder.join("link.rs")).unwrap();
    for line in [
        "draw - -o hard",
        "draw /dev/stdin -o hard",
        "draw - -o /dev/stdin",
        "draw link.rs -o hard",
        "draw m.labs --trace - -o hard",
        "emit - --as mona -o hard",
        "report - -o hard",
        "report m.labs ring.rs -o hard",
        "- --error exclusion --certificate hard",
        "ring.rs --error exclusion --watch --certificate hard",
        "ring.rs --error exclusion --certificate fresh.json --trace hard",
    ] {
        assert_rejected(&folder, line, File::open(folder.join("ring.rs")).unwrap().into(), "is an input");
    }
    let commands = File::open(file(&folder, "commands", "save commands\n")).unwrap();
    assert_rejected(&folder, "step ring.rs --size 2", commands.into(), "is an input");
}

#[test]
fn an_extension_must_not_contradict_the_format() {
    let folder = inputs("outputs-extensions");
    let mut wrong = ["out.jpg", "out.PDF", "out.rws", "out.LABS", "out.lnt"].into_iter().cycle();
    for (line, _, extension) in WRITERS {
        for wrong in wrong.by_ref().take(scale::count(1, 5) as usize) {
            assert_rejected(&folder, &line.replace("OUT", wrong), Stdio::null(), "has the extension");
        }
        for right in [format!("out.{extension}"), "out.unheard-of".to_owned()] {
            let run = call(&folder, &line.replace("OUT", &right), Stdio::null());
            assert!(run.code != 2, "{line}: {run:?}");
            assert!(fs::remove_file(folder.join(right)).is_ok(), "{line}: {run:?}");
        }
    }
    for line in ["draw ring.rs -o x.dot", "draw ring.rs --as dot -o x.svg", "report d -o x.md"] {
        assert_rejected(&folder, line, Stdio::null(), "has the extension");
    }
}

#[test]
fn standard_output_may_be_named_as_a_file() {
    let folder = inputs("outputs-stdout");
    let picture = call(&folder, "draw ring.rs", Stdio::null()).output_of(0);
    assert_eq!(call(&folder, "draw ring.rs -o /dev/stdout", Stdio::null()).output_of(0), picture);
    let log = file(&folder, "log", "earlier\n");
    let mut appending = command(&["draw", "ring.rs", "-o", "/dev/stdout"]);
    appending.current_dir(&folder).stdout(File::options().append(true).open(&log).unwrap());
    finish(appending).output_of(0);
    assert_eq!(fs::read_to_string(log).unwrap(), format!("earlier\n{picture}"));
}

#[test]
fn a_report_follows_no_link_out_of_its_folders() {
    let folder = inputs("outputs-links");
    let private = "## Private\n\n| m | d |\n|--|--|\n| [m](served.rs) | private words |\n";
    file(&folder, "private.md", private);
    fs::remove_file(folder.join("d/README.md")).unwrap();
    for (target, link) in [("../private.md", "README.md"), ("../ring.rs", "ring.rs"), ("..", "up")] {
        symlink(target, folder.join("d").join(link)).unwrap();
    }
    let gallery = || call(&folder, "api gallery d <<< {}", Stdio::null()).output_of(0);
    assert!(!gallery().contains("private words") && !gallery().contains(r#""path":"ring.rs""#));
    assert_rejected(&folder, "report d -o d/README.md", Stdio::null(), "is an input");
    fs::remove_file(folder.join("d/README.md")).unwrap();
    assert!(call(&folder, "report d -o d/report.html", Stdio::null()).output.contains("written, 1 model"));
    assert_eq!(fs::read_to_string(folder.join("private.md")).unwrap(), private);
    // A link within the folder is followed.
    file(&folder, "d/topics.md", private);
    symlink("topics.md", folder.join("d/README.md")).unwrap();
    assert!(gallery().contains("private words"));
}
