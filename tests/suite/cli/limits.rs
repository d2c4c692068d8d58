//! Runs that are stopped by the time limit, the memory limit or Ctrl-C.

#[cfg(target_os = "linux")]
use paramcheck_test_support::process::{Process, Watched};
#[cfg(target_os = "linux")]
use paramcheck_test_support::scale;

use super::{THIEF, run};
#[cfg(target_os = "linux")]
use super::{file, folder};

/// Runs the program to completion. Returns the exit code, both outputs and the peak resident memory in KiB.
#[cfg(target_os = "linux")]
#[track_caller]
fn ends(arguments: &[&str]) -> (i32, String, u64) {
    let mut child = super::command(arguments).spawn_watched().unwrap();
    let status = format!("/proc/{}/status", child.id());
    let mut peak = 0;
    let code = loop {
        if let Some(status) = child.try_wait().unwrap() {
            break status.code().unwrap_or(-1);
        }
        let text = std::fs::read_to_string(&status).unwrap_or_default();
        let line = text.lines().find_map(|line| line.strip_prefix("VmHWM:"));
        let used = line.and_then(|line| line.trim().strip_suffix(" kB")?.trim().parse().ok());
        peak = used.unwrap_or(0).max(peak);
        std::thread::sleep(std::time::Duration::from_millis(5));
    };
    let mut output = String::new();
    std::io::Read::read_to_string(&mut child.stdout.take().unwrap(), &mut output).unwrap();
    std::io::Read::read_to_string(&mut child.stderr.take().unwrap(), &mut output).unwrap();
    (code, output, peak)
}

/// `count` names, `x0, x1, …`.
#[cfg(target_os = "linux")]
fn names(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("x{number}")).collect()
}

/// A model with one rule that has `count` components and the given interactions.
#[cfg(target_os = "linux")]
fn wide(count: usize, interactions: &str) -> String {
    let names = names(count);
    let atoms: Vec<_> = names.iter().map(|name| format!("A({name})")).collect();
    format!(
        "component A {{ states s, t; init s; s -p-> t; t -q-> s; }}\n\
         M() <- new {} . {interactions} ({});\n",
        names.join(", "),
        atoms.join(", ")
    )
}

/// A chain of predicates that each create a component, all of which are in every instance.
#[cfg(target_os = "linux")]
fn many_rules(count: usize) -> String {
    let rule = |number| format!("P{number}(x) <- new y . <o(x) i(y)> (N(x), P{}(y));\n", number + 1);
    let rules: String = (0..count).map(rule).collect();
    format!(
        "component N {{ states a, b; init a; a -o-> b; b -i-> a; }}\n\
         S() <- new x, y . <o(x) i(y)> (P0(x), N(y));\n{rules}P{count}(x) <- N(x);\n"
    )
}

/// A chain of `count` predicates that only call the next one, with one component at the end.
#[cfg(target_os = "linux")]
fn delegating_chain(count: usize) -> String {
    let rules: String = (0..count).map(|number| format!("A{number}() <- A{}();\n", number + 1)).collect();
    format!(
        "component Box {{ states empty, full; init empty; empty -fill-> full; }}\n\
         S() <- A0();\n{rules}A{count}() <- new b . <fill(b)> Box(b);\n"
    )
}

/// Asserts that a run with a short time limit either exits with `result` or reports the limit.
#[cfg(target_os = "linux")]
#[track_caller]
fn assert_obeys_time_limit(model: &str, rest: &[&str], result: i32) {
    for limit in scale::every(3, 1, ["0.1", "0", "1"]) {
        let (code, output, _) = ends(&[&["-q", model, "--time-limit", limit], rest].concat());
        assert!(code == 3 && output.contains("time limit") || code == result, "{code}: {output}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn time_runs_out_in_every_phase() {
    let cases = [
        ("limit-count.rws", "many", 1),
        ("wide-interaction-260.rws", "deadlock", 1),
        ("wide-new-10000.rws", "deadlock", 1),
        ("wide-clique-100.rws", "deadlock", 0),
    ];
    for (model, error, result) in cases {
        assert_obeys_time_limit(
            &format!("tests/cases/rewriting/limits/{model}"),
            &["--error", error],
            result,
        );
    }
    // The time runs out while symmetry reduction canonicalizes the many large successors of one state.
    if scale::is_long() {
        let model = "tests/cases/rewriting/limits/limit-count.rws";
        let (code, output, _) = ends(&["-q", model, "--error", "many", "--time-limit", "3"]);
        assert!(code == 3 && output.contains("time limit was reached") || code == 1, "{code}: {output}");
    }
}

/// On these larger models, any phase that ignores the limit would run for hours.
#[cfg(target_os = "linux")]
#[test]
fn time_runs_out_in_rules_without_bound() {
    let folder = folder("time-wide");
    let participants: Vec<_> = names(1500).iter().map(|name| format!("p({name})")).collect();
    let pairs =
        names(300).windows(2).map(|pair| format!("p({}) q({})", pair[0], pair[1])).collect::<Vec<_>>();
    let models = [
        ("interaction.rs", wide(1500, &format!("<{}>", participants.join(" ")))),
        ("pairs.rs", wide(300, &format!("<{}>", pairs.join(" + ")))),
        ("rules.rs", many_rules(20_000)),
        ("chain.rs", delegating_chain(30_000)),
    ];
    for (name, text) in models {
        let model = file(&folder, name, text);
        // All models deadlock, initially or after one step.
        assert_obeys_time_limit(&model, &[], 1);
    }
}

/// A model with large states, whose state space grows sixtyfold with each clock. It has one token, but
/// siphons alone cannot prove that.
#[cfg(target_os = "linux")]
fn endless() -> String {
    let list = |count: usize, separator: &str, item: &dyn Fn(usize) -> String| {
        (0..count).map(item).collect::<Vec<_>>().join(separator)
    };
    format!(
        "component Stone {{ states lies; init lies; }}\n\
         component Clock {{ states {}; init s0; {} }}\n\
         component Cell {{ states none, token; init none; token -out-> none; none -in-> token; }}\n\
         Heap() <- new p, q, t, {} . <out(p) in(q) + out(q) in(p)>\n\
           (Cell(p), Cell[token](q), Clocks(t), {});\n\
         Clocks(t) <- (Clock(t));\n\
         Clocks(t) <- new u . (Clock(t), Clocks(u));\n\
         error two = #token >= 2;\n",
        list(60, ", ", &|number| format!("s{number}")),
        list(60, " ", &|number| format!("s{number} -> s{};", (number + 1) % 60)),
        list(250, ", ", &|number| format!("x{number}")),
        list(250, ", ", &|number| format!("Stone(x{number})")),
    )
}

/// The arguments for [`endless`] in the file `model`. Siphons give no proof, and the search would exhaust any
/// memory.
#[cfg(target_os = "linux")]
fn search(model: &str) -> [&str; 9] {
    [
        model,
        "--error",
        "two",
        "--invariants",
        "siphon",
        "--reduction",
        "none",
        "--max-states",
        "1000000000000",
    ]
}

#[test]
fn no_time_at_all() {
    let run = run(&["-q", THIEF, "--time-limit", "0"]);
    assert_eq!(run.code, 3, "{}", run.output);
    assert!(run.output.lines().all(|line| line.contains("time limit was reached")), "{}", run.output);
}

#[cfg(target_os = "linux")]
#[test]
fn time_runs_out() {
    let folder = folder("time");
    let model = file(&folder, "endless.rs", endless());
    let run = run(&[&search(&model)[..], &["--time-limit", "0.5"]].concat());
    assert_eq!(run.code, 3, "{}", run.output);
    assert!(run.output.contains("time limit was reached"), "{}", run.output);
}

/// A property that uses all its time leaves some for later ones, and is still reported first.
#[cfg(target_os = "linux")]
#[test]
fn each_property_has_a_share_of_the_time() {
    let folder = folder("shares");
    let model = file(&folder, "endless.rs", endless() + "error ticks = #s1 >= 1;\n");
    let call = |limit: &str| {
        run(&[&search(&model)[..], &["--error", "ticks", "--time-limit", limit, "--json"]].concat())
    };
    let run = super::with_enough_time(call, |run| run.code == 1);
    assert_eq!(run.code, 1, "{}", run.output);
    let document: serde_json::Value = serde_json::from_str(&run.output).unwrap();
    let verdict = |number: usize| {
        let result = &document["results"][number];
        (result["property"].as_str().unwrap(), result["verdict"].as_str().unwrap())
    };
    assert_eq!([verdict(0), verdict(1)], [("two", "unknown"), ("ticks", "violated")]);
    assert_eq!(document["results"][0]["unknown"]["reason"], "time-limit");
}

/// These properties are decided together, and the hard one comes first.
#[test]
fn a_hard_property_does_not_starve_the_others_of_its_group() {
    let calls = [
        [
            "tests/cases/rewriting/variables/mcs.rws",
            "--size=14",
            "--engine=ic3",
            "-pcritical",
            "-perror easy = false",
        ],
        [
            "tests/cases/rcheck/searches/counter.rcp",
            "--threads=1",
            "--engine=explicit",
            "-p2",
            "-pG m-total < 5",
        ],
    ];
    for call in calls {
        let is_fair =
            |run: &super::Run| run.output.lines().map(|line| line.contains("time limit")).eq([true, false]);
        let run = super::with_enough_time(
            |limit| run(&[&call[..], &["-q", "--time-limit", limit]].concat()),
            is_fair,
        );
        assert!(is_fair(&run), "{run:?}");
    }
}

/// Results keep their order, whichever is known first.
#[cfg(target_os = "linux")]
#[test]
fn a_hard_property_does_not_starve_easy_ones() {
    let folder = folder("starving");
    let easy = "error gone = #lies == 0;\nerror none = #none + #token == 0;\n";
    let model = file(&folder, "endless.rs", endless() + easy);
    let call = |limit: &str| {
        run(&[&["--error", "gone"], &search(&model)[..], &["--error", "none", "--time-limit", limit]]
            .concat())
    };
    let run = super::with_enough_time(call, |run| run.output.matches("\n  proved").count() == 2);
    assert_eq!(run.code, 3, "{}", run.output);
    let results: Vec<(&str, &str)> = (run.output.lines())
        .filter(|line| line.starts_with("  ") && !line.starts_with("   "))
        .filter_map(|line| line.trim().split_once(' '))
        .filter_map(|(verdict, rest)| Some((rest.trim().split([' ', ',']).next()?, verdict)))
        .collect();
    let wanted = [("gone", "proved"), ("two", "unknown"), ("none", "proved")];
    assert_eq!(results, wanted, "{}", run.output);
}

#[cfg(target_os = "linux")]
#[test]
fn memory_runs_out() {
    let folder = folder("memory");
    let model = file(&folder, "endless.rs", endless());
    let run = run(&[&search(&model)[..], &["--memory-limit", "32"]].concat());
    assert_eq!(run.code, 3, "{}", run.output);
    assert!(run.output.contains("memory limit was reached"), "{}", run.output);
}

/// Only large instances reach this error. The memory for building them counts toward the limit.
#[cfg(target_os = "linux")]
#[test]
fn memory_runs_out_with_large_instances() {
    let call =
        ["-q", "tests/cases/rewriting/limits/limit-count.rws", "--error", "many", "--memory-limit", "60"];
    let (code, output, peak) = ends(&call);
    assert_eq!(code, 3, "{output}");
    assert!(output.contains("memory limit was reached"), "{output}");
    // Allow 50% extra for evidence, plus the allocations between two polls on a busy machine.
    assert!(peak < 200 * 1024, "{peak} KiB");
}

#[cfg(target_os = "linux")]
#[test]
fn sigterm_is_obeyed_with_large_instances() {
    let call = ["-q", "tests/cases/rewriting/limits/limit-count.rws", "--error", "many"];
    let mut child = super::command(&call).spawn_watched().unwrap();
    wait_until_busy(&child);
    let pid = child.id().to_string();
    assert!(std::process::Command::new("kill").args(["-TERM", &pid]).status_watched().unwrap().success());
    let mut output = String::new();
    std::io::Read::read_to_string(&mut child.stdout.take().unwrap(), &mut output).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130), "{output}");
    assert!(output.contains("interrupted"), "{output}");
}

/// Waits until the program has used some processor time. If interrupted earlier, it would exit at once,
/// without a JSON document.
#[cfg(target_os = "linux")]
pub(super) fn wait_until_busy(child: &Process) {
    let stat = format!("/proc/{}/stat", child.id());
    let ticks = || -> u64 {
        let text = std::fs::read_to_string(&stat).unwrap();
        assert!(!text.contains(") Z "), "the program has ended before it was busy");
        text.rsplit(") ").next().unwrap().split(' ').nth(11).unwrap().parse().unwrap()
    };
    while ticks() < 20 {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
}

/// Sends SIGINT, as Ctrl-C does.
#[cfg(target_os = "linux")]
pub(super) fn press(child: &Process) {
    let pid = child.id().to_string();
    let status = std::process::Command::new("kill").args(["-INT", &pid]).status_watched().unwrap();
    assert!(status.success());
}

#[cfg(target_os = "linux")]
#[test]
fn ctrl_c_keeps_what_was_found() {
    use std::io::{BufRead, BufReader, Read};

    // The first property is decided before the key is pressed: its line has been read.
    let folder = folder("interrupt");
    let model = file(&folder, "endless.rs", endless());
    let mut call = vec!["-q", &model, "--error", "none = #lies == 0"];
    call.extend(&search(&model)[1..]);
    let mut child = super::command(&call).spawn_watched().unwrap();
    let mut reader = BufReader::new(child.stdout.take().unwrap());
    let mut output = String::new();
    reader.read_line(&mut output).unwrap();
    assert!(output.starts_with("proved    none"), "{output}");
    press(&child);
    reader.read_to_string(&mut output).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    assert!(output.contains("unknown   two") && output.contains("interrupted"), "{output}");
}

#[cfg(target_os = "linux")]
#[test]
fn ctrl_c_still_gives_a_document() {
    use std::io::Read;

    let folder = folder("interrupt-json");
    let model = file(&folder, "endless.rs", endless());
    let mut child = super::command(&[&search(&model)[..], &["--json"]].concat()).spawn_watched().unwrap();
    wait_until_busy(&child);
    press(&child);
    let mut output = String::new();
    child.stdout.take().unwrap().read_to_string(&mut output).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    let document: serde_json::Value = serde_json::from_str(&output).unwrap();
    assert_eq!(document["results"][0]["unknown"]["reason"], "interrupted");
}

#[cfg(target_os = "linux")]
#[test]
fn ctrl_c_ends_the_wait_for_input() {
    let mut child = super::command(&["-"]).stdin(std::process::Stdio::piped()).spawn_watched().unwrap();
    // Held open here: `wait` would close the child's input.
    let input = child.stdin.take();
    // Repeat the signal: until the handler is installed, SIGINT may be ignored, as in a script's background
    // jobs.
    let status = loop {
        if let Some(status) = child.try_wait().unwrap() {
            break status;
        }
        press(&child);
        std::thread::sleep(std::time::Duration::from_millis(10));
    };
    drop(input);
    let is_killed = std::os::unix::process::ExitStatusExt::signal(&status) == Some(2);
    assert!(status.code() == Some(130) || is_killed, "{status:?}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_property_that_exhausts_memory_does_not_stop_the_next() {
    let model = file(&folder("memory-next"), "endless.rs", endless());
    // The code of a debug build alone can occupy 60 MiB.
    let rest = ["--error", "gone = #lies == 0", "--memory-limit", "128", "-q"];
    let output = run(&[&search(&model)[..], &rest].concat()).output;
    assert!(output.contains("memory limit was reached") && output.contains("proved    gone"), "{output}");
}

#[test]
fn the_state_limit_bounds_the_exploration_of_small_instances() {
    let call = |limit| {
        let call = ["-q", "examples/chains/fifo.rws", "--error", "overtaken", "--invariants", "all"];
        run(&[&call[..], &["--max-states", limit]].concat()).output_of(3)
    };
    assert_ne!(call("1000"), call("100_000"));
}
