//! Pictures of protocols show variables, links and references, and hide how the architecture encodes them.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Model, Selection, Settings};
use paramcheck_test_support::load;
use paramcheck_test_support::picture::{
    chart, check_chart, check_frame, check_texts, draw, groups, read, title, try_draw, walk, words,
};
use roxmltree::Document;

use crate::suite::ALL;

const CASES: [&str; 8] =
    ["mcs", "directory", "chang-roberts", "tree-msi", "abp", "shapes-star", "migration", "fifo-ports"];

fn of_size(text: &str, size: usize) -> Box<dyn Model> {
    let model = load(ALL, "test.rws", text, &Settings::default());
    model.family().unwrap().select(&Selection::Sizes(size..=size), None, &Budget::unlimited()).unwrap()
}

fn case(name: &str, size: usize) -> Box<dyn Model> {
    of_size(&read(&format!("tests/cases/rewriting/variables/{name}.rws")), size)
}

/// The name and the value in each row of this class.
fn rows(document: &Document, class: &str) -> Vec<String> {
    let text = |row: roxmltree::Node| {
        row.children().filter(|node| node.has_tag_name("text")).filter_map(|node| node.text()).join(" = ")
    };
    groups(document, class).into_iter().map(text).collect()
}

#[test]
fn every_state_of_a_run_shows_its_values_changes_and_references() {
    let mut arrows = 0;
    for name in CASES {
        let model = case(name, 4);
        let trace = walk(&*model, 8);
        check_chart(name, &trace);

        for (step, taken) in (1..).zip(&trace.steps) {
            let about = About { trace: Some(&trace), step: Some(step), ..About::default() };
            let text = try_draw(&*model, "architecture", &about).unwrap();
            let document = Document::parse(&text).unwrap();
            check_frame(name, &document);
            check_texts(name, &document);

            let values = trace.values_after(step);
            for (class, is_changed) in [("value", false), ("value changed", true)] {
                let has_changed = |index: usize| taken.changes.iter().any(|change| change.variable == index);
                let expected = (0..values.len()).filter(|index| has_changed(*index) == is_changed);
                let expected = expected.filter_map(|index| {
                    Some(format!("{} = {}", trace.variables[index].name.as_ref()?, values[index]))
                });
                assert_eq!(
                    rows(&document, class).into_iter().sorted().collect_vec(),
                    expected.sorted().collect_vec(),
                    "{name}"
                );
            }

            let is_other = |owner: &str, value: String| {
                value != owner && trace.variables.iter().any(|other| other.agent == value)
            };
            let references = trace
                .variables
                .iter()
                .zip(&values)
                .filter(|(variable, value)| is_other(&variable.agent, value.to_string()));
            let references = references.map(|(variable, _)| variable.to_string()).collect_vec();
            assert_eq!(
                groups(&document, "reference").into_iter().map(title).collect_vec(),
                references,
                "{name}"
            );
            arrows += references.len();
        }
    }

    assert!(arrows > 0);
}

#[test]
fn nameless_states_are_hidden() {
    for name in CASES {
        let model = case(name, 4);
        for (picture, as_dot) in
            ["architecture", "automata", "tree"].into_iter().cartesian_product([false, true])
        {
            let text = try_draw(&*model, picture, &About { as_dot, ..About::default() }).unwrap();
            assert!(
                [": <", ": \"", "\\n\"", "\\n\\n"].iter().all(|gap| !text.contains(gap)),
                "{name}: {text}"
            );
        }
    }
    let text = draw(&*case("abp", 3), "automata");
    let document = Document::parse(&text).unwrap();
    assert!(groups(&document, "state").is_empty());
    assert!(words(&document).contains(&"var payload: Data?"));
}

#[test]
fn links_are_labeled_arrows() {
    let text = draw(&*case("chang-roberts", 3), "architecture");
    let document = Document::parse(&text).unwrap();
    let wires = groups(&document, "interaction");
    assert_eq!(
        wires.iter().map(|wire| title(*wire)).collect_vec(),
        ["next(Node#1, Node#2)", "next(Node#2, Node#3)", "next(Node#3, Node#1)"]
    );
    assert!(wires.iter().all(|wire| wire.children().any(|node| node.has_tag_name("polygon"))));
    assert_eq!(words(&document).iter().filter(|word| **word == "next").count(), 3);
    assert_eq!(rows(&document, "value")[..2], ["id = any", "out = none"]);
}

#[test]
fn a_link_with_three_arguments_is_labeled_once() {
    let text = draw(&*of_size(&read("examples/trees/two-phase-commit.rws"), 7), "architecture");
    let document = Document::parse(&text).unwrap();
    let count = |name: &str| words(&document).iter().filter(|word| **word == name).count();
    assert_eq!([count("up"), count("down")], [3, 6]);
}

#[test]
fn the_table_of_quantified_interactions_has_a_legend() {
    let text = draw(&*of_size(&read("examples/classic/mesi.rws"), 3), "architecture");
    let document = Document::parse(&text).unwrap();
    let shown = ["takes part", "all of these", "one of these"].map(|entry| words(&document).contains(&entry));
    assert_eq!(shown, [true, true, false]);
}

#[test]
fn a_tree_is_drawn_from_the_top_down() {
    let text = draw(&*of_size(&read("examples/variables/tree-cache.rws"), 16), "architecture");
    let document = Document::parse(&text).unwrap();
    let height = |name: &str| {
        let heading =
            document.descendants().find(|node| node.has_tag_name("text") && node.text() == Some(name));
        heading.unwrap().attribute("y").unwrap().parse::<f64>().unwrap()
    };
    let wires = groups(&document, "interaction");
    assert_eq!(wires.len(), 15);
    for link in wires.into_iter().map(title) {
        let (parent, child) =
            link.trim_start_matches("child(").trim_end_matches(')').split_once(", ").unwrap();
        assert!(height(parent) < height(child), "{link}");
    }
}

#[test]
fn the_legend_explains_references_and_changes() {
    let model = case("mcs", 3);
    let trace = walk(&*model, 8);
    for step in 1..=trace.steps.len() {
        let about = About { trace: Some(&trace), step: Some(step), ..About::default() };
        let text = try_draw(&*model, "architecture", &about).unwrap();
        let document = Document::parse(&text).unwrap();
        for (class, entry) in [("reference", "reference"), ("value changed", "changed")] {
            assert_eq!(words(&document).contains(&entry), !groups(&document, class).is_empty(), "{entry}");
        }
    }
}

#[test]
fn arrows_have_guards_and_blocks() {
    let text = draw(&*case("mcs", 2), "automata");
    let document = Document::parse(&text).unwrap();
    assert_eq!(groups(&document, "transition").len(), 12);
    for line in
        ["when tail == none", "{ tail := self; }", "when !locked", "{ before := tail;", "tail := self; }"]
    {
        assert!(words(&document).contains(&line), "{line}");
    }
}

#[test]
fn long_labels_become_notes() {
    let text = draw(&*case("directory", 2), "automata");
    let document = Document::parse(&text).unwrap();
    let words = words(&document);
    assert_eq!(words.iter().filter(|word| **word == "[1]").count(), 2);
    assert!(words.iter().any(|word| word.starts_with("[1] when miss == write & inbound != none { copy :=")));
}

#[test]
fn the_witnesses_of_an_invariant_are_framed() {
    let model = case("abp", 3);
    let mut trace = walk(&*model, 2);
    trace.witnesses = vec![paramcheck_interface::Witness::named(
        "r",
        paramcheck_interface::Value::Text("Relay#1".to_owned()),
    )];
    let state =
        try_draw(&*model, "architecture", &About { trace: Some(&trace), ..About::default() }).unwrap();
    for text in [state, chart(&trace)] {
        let document = Document::parse(&text).unwrap();
        let marked = groups(&document, "marked").into_iter().map(|frame| title(frame.parent().unwrap()));
        assert_eq!(marked.collect_vec(), ["Relay#1"]);
    }
}

#[test]
fn charts_name_the_actions() {
    let trace = walk(&*case("abp", 3), 5);
    let text = chart(&trace);
    let document = Document::parse(&text).unwrap();
    assert_eq!(trace.steps.len(), 5);
    assert!(trace.steps.iter().all(|step| words(&document).contains(&step.event.label.as_str())));
}

/// The directory is no component, so it has the lifeline of the shared variables.
#[test]
fn an_arrow_has_its_variant_and_runs_between_the_right_lifelines() {
    let text = read("tests/cases/rewriting/messages/directory.rws").replace("BUG = 0", "BUG = 2");
    let trace = walk(&*of_size(&text, 2), 60);
    let text = paramcheck_picture::chart(&trace, &super::charts::FULL).unwrap();
    let document = Document::parse(&text).unwrap();

    let mut variants = Vec::new();
    for arrow in groups(&document, "message") {
        let (message, ends) = title(arrow).rsplit_once(", from ").unwrap();
        let (variant, fields) = message.split_once(" {").unwrap();
        let first = &fields["src: ".len()..][.."Cache#1".len()];
        let is_right = match variant {
            "fwd_s" | "fwd_m" | "inv" | "put_ack" => ends == format!("shared to {first}"),
            "fill" => ends.ends_with(first) && !ends.starts_with(first),
            _ => ends == format!("{first} to shared"),
        };
        assert!(is_right, "{}", title(arrow));
        assert!(words(&document).contains(&variant), "{variant}");
        variants.push(variant);
    }
    assert!(variants.iter().unique().count() >= 6, "{variants:?}");
}

#[test]
fn large_arrays_are_abridged_or_rejected() {
    let model = of_size(
        "component P { var bits[0..2999]: bool = false; } action flip(p: P) { p.bits[0] := !p.bits[0]; } system many P;",
        1,
    );
    assert!(draw(&*model, "architecture").contains(">… 2976 more …<"));
    let failure = try_draw(&*model, "architecture", &super::full()).unwrap_err().to_string();
    assert!(failure.contains("3000 variables"), "{failure}");
}
