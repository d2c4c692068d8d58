//! Tests of `--why` on generated models, and of pictures of proofs. `tests/transcripts/why.md` has complete
//! outputs.

use super::{run, run_with};

/// The output of `--why` for a proved property, without line wrapping, and its number of lines. Asserts that
/// it uses no Petri net terms.
fn why(model: &str, options: &[&str]) -> (String, usize) {
    let output = run_with(&[&["-", "--why", "-p"], options].concat(), model).output_of(0);
    for word in ["why:", "place", "marking", "marked"] {
        assert!(!output.contains(word), "{word} in {output}");
    }
    (output.split_whitespace().collect::<Vec<_>>().join(" "), output.lines().count())
}

#[test]
fn the_verdict_and_the_explanation_name_the_same_kinds() {
    for (model, property) in [
        ("ring.rs", "deadlock"),
        ("trees/combining-tree.rws", "two_inside"),
        ("chains/systolic.rws", "clash"),
        ("rings/noc-ring.rws", "overflow"),
    ] {
        let (text, _) = why(
            &std::fs::read_to_string(format!("examples/{model}")).unwrap(),
            &[property, "--skip", "clauses"],
        );
        let (verdict, explanation) = text.split_once("invariant 1 ").unwrap();
        for kind in ["trap", "mutex", "siphon", "parity", "linear"] {
            assert_eq!(verdict.contains(kind), explanation.contains(kind), "{kind}: {text}");
        }
    }
}

#[test]
fn an_invariant_that_fails_in_a_large_instance_is_not_stated_in_general() {
    // Rule S.1 builds rings with one token, and rule S.2 builds a long ring with two.
    let chain: Vec<String> =
        (1..13).map(|at| format!("D{at}(x, z) <- new y . <pass(x, y)> (N(x), D{}(y, z));", at + 1)).collect();
    let rules = "component N { states idle, busy; init idle; idle -in-> busy; busy -out-> idle; }
        link pass(x, y) = <out(x) in(y)>;
        S() <- new a, b . <pass(b, a)> (C(a, b));
        S() <- new a, b, c . <pass(b, c) + pass(c, a)> (N[busy](c), D1(a, b));
        C(x, z) <- <pass(x, z)> (N(x), N[busy](z));
        C(x, z) <- new y . <pass(x, y)> (N(x), C(y, z));
        D13(x, z) <- <pass(x, z)> (N(x), N[busy](z));
        error three = #busy >= 3;";
    let (text, _) = why(&format!("{rules}\n{}", chain.join("\n")), &["three"]);
    assert!(!text.contains("exactly one N") && text.contains("for all sizes. For example"), "{text}");
}

/// A ring in which an error needs three nodes. Each node has clocks, so every instance with an error state is
/// too large to enumerate.
fn clocks() -> String {
    let names = |separator: &str, item: &dyn Fn(usize) -> String| -> String {
        (0..30).map(item).collect::<Vec<_>>().join(separator)
    };
    format!(
        "component Node {{ states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }}
         component Clock {{ states {}; init s0; {} }}
         Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
         Chain(x, y) <- new c, d . <out(x) in(y)> (Node(x), Node[busy](y), Clock(c), Clock(d));
         Chain(x, z) <- new y, c, d . <out(x) in(y)> (Node(x), Chain(y, z), Clock(c), Clock(d));
         error crowd = #busy >= 3;
         error here = wsks {{ ex1 x, y, z: x in busy & y in busy & z in busy & x != y & y != z & x != z }};",
        names(", ", &|number| format!("s{number}")),
        names(" ", &|number| format!("s{number} -> s{};", (number + 1) % 30)),
    )
}

#[test]
fn invariants_are_shown_even_if_every_instance_with_an_error_is_large() {
    let of = |call: &[&str]| {
        let output = run_with(&[&["-", "--why", "--skip", "clauses", "--error"], call].concat(), clocks())
            .output_of(0);
        output.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    for call in [&["crowd"][..], &["here"], &["two = #busy >= 2 & #s7 >= 4"]] {
        let output = of(call);
        assert!(output.contains("Node is in `busy`"), "{output}");
        assert!(output.contains("Clock, each error state"), "{output}");
    }
    let folder = super::folder("why-large");
    let model = super::file(&folder, "clocks.rs", clocks());
    let picture = folder.join("set.svg");
    let picture = picture.to_str().unwrap();
    let call =
        ["draw", &model, "--what", "proof", "--error", "more = #busy >= 3 & #s3 >= 1", "--output", picture];
    assert_eq!(run(&call).code, 0, "{}", run(&call).errors);
    assert!(std::fs::read_to_string(picture).unwrap().contains("busy"));
    std::fs::remove_dir_all(folder).unwrap();
}

#[test]
fn an_invariant_is_drawn() {
    let drawn = run(&["draw", "examples/ring.rs", "--what", "proof", "--error", "two_tokens"]).output_of(0);
    assert!(drawn.contains("exactly one Node is in"), "{drawn}");
    let document = roxmltree::Document::parse(&drawn).unwrap();
    let places = document.descendants().filter(|node| node.attribute("class") == Some("place"));
    let places: Vec<_> = places
        .map(|place| {
            let text = place.children().find(|node| node.has_tag_name("text")).unwrap();
            (text.text().unwrap(), text.attribute("font-weight") == Some("bold"))
        })
        .collect();
    // The third node is initially busy.
    assert_eq!(places, [("busy", false), ("busy", false), ("busy", true)]);
}
