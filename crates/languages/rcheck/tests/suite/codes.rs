//! Tests of the diagnostic codes: each wrong example causes exactly its code, and each corrected example
//! causes none.

use paramcheck_driver::codes::explanation;
use paramcheck_rcheck::syntax::codes::{meaning, syntax};
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::parser::Options;

fn codes(text: &str) -> Vec<&'static str> {
    let mut found: Vec<&str> =
        load(text, Options::default()).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect();
    found.dedup();
    found
}

/// Returns the indented block that follows the line `head`.
fn example(explanation: &str, head: &str) -> String {
    let lines = explanation.lines().skip_while(|line| *line != head).skip(1);
    let lines = lines.take_while(|line| line.is_empty() || line.starts_with("    "));
    lines.map(|line| format!("{}\n", line.strip_prefix("    ").unwrap_or(line))).collect()
}

#[test]
fn each_code_is_caused_by_its_wrong_example_only() {
    // These codes need long examples or are reported by commands. They have separate tests.
    let others = [
        syntax::TOO_MANY.id,
        meaning::TOO_LARGE.id,
        meaning::NO_START.id,
        meaning::BAD_COUNT.id,
        meaning::NOT_REPLICABLE.id,
        meaning::SKIPPED.id,
        meaning::OTHER_SEMANTICS.id,
    ];
    let all = syntax::ALL.iter().chain(meaning::ALL).filter(|code| !others.contains(&code.id));
    let mut wrong = Vec::new();
    let mut checked = 0;
    for code in all {
        let found = codes(&example(explanation(code), "Wrong:"));
        let right = codes(&example(explanation(code), "Right:"));
        if found != [code.id] || !right.is_empty() {
            wrong.push((code.id, found, right));
        }
        checked += 1;
    }
    assert_eq!(wrong, []);
    assert_eq!(checked, syntax::ALL.len() + meaning::ALL.len() - others.len());
}

#[test]
fn the_number_of_errors_is_capped() {
    let text = "agent\n".repeat(200);
    let found = load(&text, Options::default()).diagnostics;
    assert_eq!(found.len(), 51);
    assert_eq!(found[50].code.id, "E0907");
}

#[test]
fn oversized_expansions_are_rejected() {
    let mut text = "message-structure: M : bool\nguard g0(b : bool) := b & b;\n".to_owned();
    for number in 1..40 {
        let before = number - 1;
        text += &format!("guard g{number}(b : bool) := g{before}(b) & g{before}(b);\n");
    }
    text += "agent A local: x : bool init: g39(x) repeat: ( {true} *! (true)()[] )\nsystem = A(one, true)\n";
    assert_eq!(codes(&text), ["E1020"]);
    // Nested quantifiers over many instances.
    let instances: Vec<String> = (0..300).map(|number| format!("A(a{number}, true)")).collect();
    let text = format!(
        "message-structure: M : bool\nagent A local: x : bool init: !x repeat: ( {{true}} *! (true)()[] )\n\
         system = {}\nSPEC forall k : A . exists l : A . forall m : A . F (k-x & l-x & m-x)",
        instances.join(" || ")
    );
    assert_eq!(codes(&text), ["E1020"]);
}
