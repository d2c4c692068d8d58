//! The automata of processes and choreographies.

use paramcheck_base::limits::Budget;
use paramcheck_ccs::program::encode;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_interface::{About, Settings};
use paramcheck_test_support::picture::{
    check_frame, draw, example_paths, groups, read, try_draw, walk, words,
};
use roxmltree::Document;

use crate::suite::support::ALL;

#[test]
fn every_agent_is_drawn() {
    let paths = example_paths(&["ccs", "chor"]);
    assert!(paths.len() > 25);
    for name in paths {
        let model = paramcheck_test_support::load(ALL, &name, &read(&name), &Settings::default());
        let text = draw(&*model, "automata");
        let document = Document::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        check_frame(&name, &document);
        let names = walk(&*model, 0).variables.into_iter().map(|variable| variable.agent);
        let words = words(&document);
        for agent in names.filter(|name| name.chars().count() < 20) {
            assert!(words.iter().any(|word| word.contains(agent.as_str())), "{name}: {agent}: {words:?}");
        }
        let heads = document.descendants().filter(|node| node.has_tag_name("polygon")).count();
        let arrows = groups(&document, "transition").len() + groups(&document, "initial").len();
        assert_eq!(heads, arrows, "{name}");
    }
}

/// The picture of a CCS text, or the reason why there is none.
fn drawn(text: &str) -> Result<String, String> {
    let model = paramcheck_test_support::load(ALL, "test.ccs", text, &Settings::default());
    try_draw(&*model, "automata", &About::default()).map_err(|error| error.to_string())
}

/// The headings of the automata.
fn titles<'a>(document: &'a Document<'a>) -> Vec<&'a str> {
    let is_title = |node: &roxmltree::Node| node.attribute("font-size") == Some("14");
    let all = document.descendants().filter(|node| node.has_tag_name("text"));
    all.filter(is_title).filter_map(|node| node.text()).collect()
}

/// The automata have the same names as the program counters of the triples.
#[test]
fn components_of_an_agent_are_drawn_one_by_one() {
    let fork_join = read("examples/ccs/fork-join.ccs");
    for text in [
        &fork_join,
        "A = a.(b.0 | c.0); system A | 'a.0;",
        "A = (b.B | c.0); d.A; B = (x.0 | y.0); e.0; system A;",
        "A = a.(b.0 | (c.0; (d.0 | e.0))); system A | A;",
        "A = a.((b.0 | c.0)[d/b]; e.0) + f.A; system A;",
        "A = a.((b.0 |[b]| b.c.0); A); system (A | 'a.0) \\ {a};",
    ] {
        let system = load(text, Language::Ccs).system.unwrap_or_else(|| panic!("{text}"));
        let picture = drawn(text).unwrap();
        let document = Document::parse(&picture).unwrap();
        check_frame(text, &document);
        let mut names: Vec<&str> = titles(&document).iter().flat_map(|title| title.split(", ")).collect();
        names.sort_unstable();
        let structure = encode(&system, &Budget::unlimited()).unwrap();
        let mut counters: Vec<&str> = structure.counters.iter().map(|one| one.name.as_str()).collect();
        counters.sort_unstable();
        assert_eq!(names, counters, "{text}");
        assert!(words(&document).contains(&"λ join"), "{text}");
    }
    // The operands of equal agents have several names, so states refer to them by number.
    assert!(drawn("A = a.(b.0 | c.0); system A | A;").unwrap().contains(">.1 | .2<"));
    let picture = drawn(&fork_join).unwrap();
    let document = Document::parse(&picture).unwrap();
    let words = words(&document);
    for word in ["ROUND.1 | ROUND.2 | ROUND.3", "λ join", "summary", "s1", "s2", "s3"] {
        assert!(words.contains(&word), "{word}: {words:?}");
    }
    // Each task has four transitions.
    assert_eq!(groups(&document, "transition").len(), 2 + 3 * 4);
}

#[test]
fn an_agent_that_cannot_be_taken_apart_is_drawn_as_a_whole() {
    let long = |name: &str| format!("{}0", format!("{name}.").repeat(9));
    let p = long("p");
    let q = long("q");
    let count = |text: &str| {
        let picture = drawn(text).unwrap();
        let document = Document::parse(&picture).unwrap();
        (titles(&document).len(), groups(&document, "state").len())
    };
    // Under the restriction, `b` can only synchronize.
    let restricted = "A = a.((b.c.0 | 'b.d.0) \\ {b}); system A;";
    assert_eq!(count(restricted), (1, 6));
    assert!(drawn(restricted).unwrap().contains(">τ<"));
    assert_eq!(count(&format!("A = a.(({p} | {q}) \\ {{b}}); system A;")), (3, 3 + 10 + 10));
    assert_eq!(count("A = (a.0 | b.0) + c.0; system A;"), (1, 5));
    let rejected = drawn(&format!("A = ({p} | {q}) + c.0; system A;")).unwrap_err();
    assert!(rejected.contains("more than 60 states"), "{rejected}");
    // Shared alternatives are visited once.
    let mut shared = String::from("A0 = a.0; ");
    for number in 1..60 {
        shared += &format!("A{number} = A{0} + A{0}; ", number - 1);
    }
    assert_eq!(count(&format!("{shared} system A59;")), (1, 2));
    let many = vec!["a.0"; 61].join(" | ");
    let rejected = drawn(&format!("A = ({many}); b.0; system A;")).unwrap_err();
    assert!(rejected.contains("more than 60 components"), "{rejected}");
}

#[test]
fn each_state_and_each_action_is_there_and_the_same_agent_once() {
    let text = "P = a.b.P + c.0; system P | P | 'a.0;";
    let text = drawn(text).unwrap();
    let document = Document::parse(&text).unwrap();
    let words = words(&document);
    for word in ["P#1, P#2", "P", "b.P", "a", "b", "c", "0", "'a"] {
        assert!(words.contains(&word), "{word}: {words:?}");
    }
    assert_eq!(groups(&document, "state").len(), 3 + 2);
    assert_eq!(groups(&document, "transition").len(), 3 + 1);
}

#[test]
fn an_agent_that_is_too_large_is_rejected() {
    for text in [format!("P = {}P; system P;", "a.".repeat(100)), format!("system {};", many())] {
        let rejected = drawn(&text).unwrap_err();
        assert!(rejected.contains("would not be legible"), "{rejected}");
    }
}

/// Agents that all differ.
fn many() -> String {
    let agents: Vec<String> = (0..61).map(|number| format!("a{number}.0")).collect();
    agents.join(" | ")
}
