//! Tests of `--why` on generated models, and of pictures of proofs. `tests/transcripts/why.md` has complete
//! outputs.

use super::{run, run_with};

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
        let output = run_with(&[&["-", "--why", "--error"], call].concat(), clocks()).output_of(0);
        output.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    for call in [&["crowd"][..], &["two = #busy >= 2 & #s7 >= 4"]] {
        let output = of(call);
        assert!(output.contains("`busy` of every Node"), "{output}");
        assert!(output.contains("a search through all its markings finds none"), "{output}");
        assert!(output.contains("here: "), "{output}");
    }
    // A formula over components has no SAT encoding, so the explanation must claim nothing about it.
    let open = of(&["here"]);
    assert!(open.contains("no marking that is an error was found") && !open.contains("finds none"), "{open}");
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
    assert!(drawn.contains("exactly one of these places is always marked"), "{drawn}");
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

#[test]
fn all_invariants_are_drawn_in_colors() {
    let model = "examples/modeling/phase-ports.rws";
    let drawn = run(&["draw", model, "--what", "proof", "--error", "deadlock", "--set", "all"]).output_of(0);
    assert!(drawn.contains("invariant 6 of 8") && !drawn.contains("invariant 7"), "{drawn}");
}
