//! Recorded outputs of other verifiers, so that a test does not run a tool on the same input again.
//!
//! Each line of `tests/tools/records.txt` holds a tool with its version, the hash of its input, and its output in
//! JSON. Only the parts of the output that tests read are kept. `tests/tools/record` rewrites the file.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::LazyLock;
use std::{env, fs};

use itertools::Itertools;
use paramcheck_backends::backend::Output;

use super::scale::is_long;
use crate::root;

/// Outputs by key. A key is a tool with its version, a space, and the hash of the input.
pub(super) type Records = BTreeMap<String, Output>;

/// The committed records. A long run ignores them.
pub(super) static RECORDS: LazyLock<Records> = LazyLock::new(|| {
    if is_long() {
        return Records::new();
    }
    let path = root().join("tests/tools/records.txt");
    fs::read_to_string(path).unwrap().lines().map(parse).collect()
});

fn parse(line: &str) -> (String, Output) {
    let (key, output) = line.split_once('\t').unwrap_or_else(|| panic!("not a record: {line}"));
    let (code, signal, stdout, stderr) = serde_json::from_str(output).unwrap();
    (key.to_owned(), Output { code, signal, stdout, stderr })
}

/// Appends a record to the file that `PARAMCHECK_RECORD` names, if it is set, and returns the output as recorded.
/// A test thus fails while it is being recorded, and not only afterwards, if it reads something that is dropped.
pub(super) fn append(tool: &str, key: &str, output: Output) -> Output {
    let Some(path) = env::var_os("PARAMCHECK_RECORD") else { return output };
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|text| abridge(tool, text));
    let line = format!("{key}\t{}\n", serde_json::json!([output.code, output.signal, stdout, stderr]));
    // A single write, because tests run in parallel.
    let mut file = fs::OpenOptions::new().create(true).append(true).open(path).unwrap();
    file.write_all(line.as_bytes()).unwrap();
    Output { stdout, stderr, ..output }
}

/// The parts of a tool's output that the back ends and the tests read. Abridging twice changes nothing.
fn abridge(tool: &str, text: &str) -> String {
    let lines = text.lines().map(str::trim);
    let kept: Vec<String> = match tool {
        "spin" => {
            lines.filter_map(|line| spin_line(line).or_else(|| pan_line(line))).map(str::to_owned).collect()
        }
        "NuSMV" => lines.filter_map(nusmv_line).collect(),
        "esbmc" | "cbmc" => lines.filter_map(c_verifier_line).map(str::to_owned).collect(),
        "z3" => z3_lines(text),
        "mona" => mona_lines(text),
        _ if tool.starts_with("./") => lines.filter_map(pan_line).map(str::to_owned).collect(),
        _ => lines.map(str::to_owned).collect(),
    };
    kept.into_iter().map(|line| line + "\n").collect()
}

fn starts_with_any(line: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| line.starts_with(prefix))
}

/// Keeps errors and the steps of a trail.
fn spin_line(line: &str) -> Option<&str> {
    if line.starts_with("step ") {
        return line.split(':').next();
    }
    let is_marker = starts_with_any(line, &["<<<<<START OF CYCLE", "spin: trail ends after "]);
    (is_marker || line.contains("Error")).then_some(line)
}

/// Keeps the result and the state count of a verifier that Spin generated.
fn pan_line(line: &str) -> Option<&str> {
    const MARKERS: [&str; 8] = [
        "Full statespace search for:",
        "Search not completed",
        "max search depth too small",
        "pan: out of memory",
        "pan: reached -DMEMLIM bound",
        "pan: wrote ",
        "pan: elapsed time ",
        " states, stored",
    ];
    match line.find("errors: ") {
        Some(start) => Some(&line[start..]),
        None => MARKERS.iter().any(|marker| line.contains(marker)).then_some(line),
    }
}

/// Keeps verdicts without their formulas, the state count, and traces without the values of their states.
fn nusmv_line(line: &str) -> Option<String> {
    if starts_with_any(line, &["-- invariant ", "-- specification "]) {
        let words = line.split(' ').collect_vec();
        return Some(format!("-- {} is {}", words[1], words[words.len() - 1]));
    }
    let is_kept = starts_with_any(line, &["-- Loop starts here", "step = ", "reachable states: "]);
    if is_kept { Some(line) } else { line.starts_with("-> State:").then_some("-> State:") }.map(str::to_owned)
}

/// Keeps the verdict and the choices of a trace, without their binary notation.
fn c_verifier_line(line: &str) -> Option<&str> {
    line.split(" (").next().filter(|line| {
        starts_with_any(line, &["VERIFICATION ", "choice = ", "saves = ", "choice=", "saves=", "pick"])
    })
}

/// Keeps the verdicts and, of a refutation, the reachable states.
fn z3_lines(text: &str) -> Vec<String> {
    let Some(refutation) = text.strip_prefix("unsat\n").filter(|rest| rest.starts_with('(')) else {
        return text.lines().map(str::to_owned).collect();
    };
    let is_value = |word: &str| {
        let word = word.trim_end_matches(')');
        ["true", "false", "(-"].contains(&word) || word.parse::<u64>().is_ok()
    };
    let states = refutation.split("(reach ").skip(1).filter_map(|rest| {
        let mut depth = 1;
        let end = rest.find(|letter| {
            depth += i32::from(letter == '(') - i32::from(letter == ')');
            depth == 0
        })?;
        let mut values = rest[..end].split_whitespace();
        values.clone().all(is_value).then(|| format!("(reach {})", values.join(" ")))
    });
    std::iter::once("unsat".to_owned()).chain(states.unique()).collect()
}

/// Keeps the verdict and the satisfying example, without the names of its variables.
fn mona_lines(text: &str) -> Vec<String> {
    let (before, example) = text.split_at(text.find("satisfying example").unwrap_or(text.len()));
    let verdict = before.lines().filter(|line| line.starts_with("Formula is ")).map(str::to_owned);
    let example = example.lines().filter_map(|line| match line.find(" = {") {
        Some(start) => Some(&line[start..]),
        None => starts_with_any(line, &["satisfying example", "Universe", "("]).then_some(line),
    });
    verdict.chain(example.map(str::to_owned)).collect()
}
