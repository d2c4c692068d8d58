//! The lemmas that are inferred for Z3.

use std::path::{Path, PathBuf};

use paramcheck_base::limits::Budget;
use paramcheck_interface::Options;
use paramcheck_interface::host::{self, Finished, Host, HostError};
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

struct Folder(Scratch);

impl Host for Installed {
    fn find(&self, names: &[&str]) -> Option<PathBuf> {
        Some(program(names[0]).get_program().into())
    }

    fn scratch(&self) -> Result<Box<dyn host::Scratch>, HostError> {
        Ok(Box::new(Folder(Scratch::new())))
    }
}

impl host::Scratch for Folder {
    fn path(&self) -> &Path {
        self.0.path()
    }

    fn write(&self, name: &str, text: &str) -> Result<(), HostError> {
        std::fs::write(self.path().join(name), text).unwrap();
        Ok(())
    }

    fn contains(&self, name: &str) -> bool {
        self.path().join(name).exists()
    }

    fn run(&self, _: &Path, arguments: &[String], _: Option<u64>, _: &Budget) -> Result<Finished, HostError> {
        let output = program("z3").args(arguments).current_dir(self.path()).output_watched().unwrap();
        let stdout = String::from_utf8(output.stdout).unwrap();
        Ok(Finished { code: output.status.code(), stdout, ..Finished::default() })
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
    assert_eq!(printed.rejected, ["3 * term == spent"]);
}
