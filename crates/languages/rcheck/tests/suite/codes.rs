//! The diagnostic codes whose examples are too long for their explanations.

use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::parser::Options;

fn codes(text: &str) -> Vec<&'static str> {
    let mut found: Vec<&str> =
        load(text, Options::default()).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect();
    found.dedup();
    found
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
