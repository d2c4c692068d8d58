//! Annotations of an architecture: the witnesses of an error, and the invariants of a proof.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, Request};
use paramcheck_interface::{About, Options};
use paramcheck_test_support::picture::{groups, read, title, try_draw, words};
use roxmltree::{Document, Node};

use super::Family;

fn request(name: &str) -> [Request; 1] {
    [Request { text: name.to_owned(), kind: None }]
}

#[test]
fn the_witnesses_of_an_error_are_framed() {
    let family = Family::new(
        "component A { states a, b, c; init a; final c; a -p-> b; b -q-> c; }
         S() <- new x, y . <p(x) p(y)> (A(x), A(y), T(x));
         T(x) <- new y . <p(x) q(y)> A(y);
         error two = #b >= 2;
         error none = #c == 0;
         error either = #b >= 2 | #c >= 1;
         error both = #b >= 1 & #c >= 1;
         error not = !(#b >= 2);
         error any = #b + #c > 1;",
    );
    for (error, states, expected) in [
        ("two", "bab", Some("A#1 A#3")),
        ("two", "baa", None),
        ("none", "aaa", Some("")),
        ("either", "bca", Some("A#2")),
        ("either", "bcb", Some("A#1 A#2 A#3")),
        ("both", "abc", Some("A#2 A#3")),
        ("not", "abc", Some("")),
        ("any", "cab", Some("A#1 A#3")),
        // A component in a final state is not blocked.
        ("deadlock", "cbc", Some("A#2")),
        ("deadlock", "ccc", None),
    ] {
        let marking = states.chars().zip(1..).map(|(state, number)| format!("A#{number}={state}")).join(",");
        let mut model = family.marked(family.of_size(3).tree, Some(&marking)).model;
        let properties = paramcheck_driver::select(&mut *model, &request(error)).properties;
        let text = try_draw(&*model, "architecture", &About { properties: &properties, ..About::default() })
            .unwrap();
        let document = Document::parse(&text).unwrap();
        let names = groups(&document, "marked").into_iter().map(|frame| title(frame.parent().unwrap()));
        let framed = names.filter_map(|name| name.split(':').next()).join(" ");
        assert_eq!(framed, expected.unwrap_or_default(), "{error} in {states}");
        let caption =
            if expected.is_some() { format!("error {error}") } else { format!("not an error: {error}") };
        assert!(words(&document).iter().any(|word| word.starts_with(&caption)), "{error} in {states}");
    }
}

/// The picture of the invariants `set` in the proof of a property.
fn proof(path: &str, property: &str, size: usize, set: &str) -> String {
    let mut family = Family::new(&read(path));
    let properties = paramcheck_driver::select(&mut *family.model, &request(property)).properties;
    let results = paramcheck_driver::check_all(
        &*family.model,
        &properties,
        &Plan::default(),
        &Options::default(),
        &Budget::unlimited(),
    );
    let result = results.unwrap().remove(0).unwrap();
    let about = About { properties: &properties, result: Some(&result), set: Some(set), ..About::default() };
    try_draw(&*family.of_size(size).model, "proof", &about).unwrap()
}

#[test]
fn the_states_of_an_invariant_are_listed_in_their_boxes() {
    // Components with listed states are never omitted.
    let text = proof("examples/ring.rs", "two_tokens", 24, "1");
    let document = Document::parse(&text).unwrap();
    assert_eq!(groups(&document, "place").into_iter().map(title).collect_vec(), ["busy"; 24]);
}

#[test]
fn each_invariant_has_its_own_color() {
    let text = proof("examples/philosophers/alt-philo-asym.rws", "deadlock", 6, "all");
    let document = Document::parse(&text).unwrap();
    let stroke = |group: Node| group.children().find_map(|node| node.attribute("stroke")).unwrap().to_owned();
    let colors = |class| groups(&document, class).into_iter().map(stroke).sorted().collect_vec();
    assert!(colors("set").len() > 1 && colors("set").iter().all_unique());
    assert_eq!(colors("place").into_iter().dedup().collect_vec(), colors("set"));
}
