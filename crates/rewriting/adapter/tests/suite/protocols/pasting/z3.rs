//! The lemmas that are inferred for Z3.

use paramcheck_base::limits::Budget;
use paramcheck_interface::Options;
use paramcheck_test_support::corpus;

use super::{Printed, paste, printed_declarations};
use crate::suite::protocols::installed::Installed;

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
