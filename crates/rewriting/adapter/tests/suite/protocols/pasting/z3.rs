//! The lemmas that are inferred for Z3.

use std::path::{Path, PathBuf};

use paramcheck_base::limits::Budget;
use paramcheck_interface::Options;
use paramcheck_interface::host::{self, Host, HostError, Session};
use paramcheck_test_support::corpus;
use paramcheck_test_support::process::Watched;
use paramcheck_test_support::tools::{Scratch, program};

use super::{Printed, paste, printed_declarations};

/// A model whose proof needs a lemma about a copy of `total`, which is missing at first.
const LEDGER: &str = "type Receipt = {sum: nat, due: nat}; type Folder = {last: nat?, all: seq of nat};
var total: nat = 0;
var copy: $type = $empty;
var alarm: bool = false;
action pay(k: nat) { total += k; copy := $value; }
action audit() when copy != $empty & $differs { alarm := true; }
invariant calm = !alarm;";

/// The types of that copy, each with its empty value, its value for `total`, and a test that it has another one.
const COPIES: [[&str; 4]; 7] = [
    ["nat?", "none", "total", "copy != total"],
    ["Receipt?", "none", "{sum: total, due: total}", "copy != {sum: total, due: total}"],
    ["Folder?", "none", "{last: total, all: []}", "copy.last != none & copy.last != total"],
    ["seq of nat", "[]", "[total]", "!(total in copy)"],
    ["seq of nat", "[]", "[total]", "copy != [total]"],
    ["seq of nat?", "[]", "[total]", "copy[0] != none & copy[0] != total"],
    ["seq of Receipt", "[]", "[{sum: total, due: 0}]", "head(copy).sum != total"],
];

/// Runs the Z3 of the tests.
#[derive(Debug)]
struct Installed;

impl Host for Installed {
    fn find(&self, names: &[&str]) -> Option<PathBuf> {
        Some(program(names[0]).get_program().into())
    }

    fn scratch(&self) -> Result<Box<dyn host::Scratch>, HostError> {
        unreachable!("Z3 needs no files")
    }

    fn start(&self, _: &Path, _: &[String], _: Option<u64>) -> Result<Box<dyn Session>, HostError> {
        Ok(Box::new(Installed))
    }
}

/// The scripts are independent, so each can have a process of its own.
impl Session for Installed {
    fn ask(&mut self, script: &str, _: &str, _: &Budget) -> Result<String, HostError> {
        let folder = Scratch::new();
        let path = folder.path().join("queries.smt2");
        std::fs::write(&path, script).unwrap();
        Ok(String::from_utf8(program("z3").arg(path).output_watched().unwrap().stdout).unwrap())
    }
}

fn printed_by_z3(text: &str) -> Printed {
    let options = Options { host: Some(&Installed), ..Options::default() };
    printed_declarations(text, &["z3"], &options, &Budget::unlimited())
}

#[test]
#[ignore = "runs Z3"]
fn the_printed_lemmas_about_missing_values_hold() {
    for [ty, empty, value, differs] in COPIES {
        let text = LEDGER.replace("$differs", differs).replace("$type", ty);
        let text = text.replace("$empty", empty).replace("$value", value);

        let printed = printed_by_z3(&text);
        assert_eq!(printed.rejected, [""; 0], "{text}");
        assert!(paste(0, &text, &printed.declarations) > 0, "{text}");
    }
}

#[test]
#[ignore = "runs Z3"]
fn the_printed_lemmas_of_the_cases_hold() {
    for name in ["receipt", "latest-total", "accounts"] {
        let text = corpus::read_case(&format!("rewriting/explanations/{name}.rws")).text;
        let printed = printed_by_z3(&text);
        assert_eq!(printed.rejected, [""; 0], "{name}");
        assert!(paste(0, &text, &printed.declarations) > 0, "{name}");
    }
}

#[test]
#[ignore = "runs Z3"]
fn a_lemma_that_mixes_types_of_numbers_is_a_comment() {
    let text = corpus::read_case("rewriting/explanations/costly-terms.rws").text;
    let printed = printed_by_z3(&text);
    paste(0, &text, &printed.declarations);
    assert_eq!(printed.rejected, ["spent == 3 * term"]);
}
