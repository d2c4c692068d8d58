//! Sequence charts, for all languages.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck::interface::Form;
use paramcheck::{Settings, Trace};
use paramcheck_picture::ChartStyle;
use roxmltree::{Document, Node};

use super::labels::check_texts;
use super::{
    Family, chart, check_frame, example_paths, examples, groups, load, number, read, title, walk, words,
};

const FULL: ChartStyle = ChartStyle { is_full: true, is_animated: false };

/// Asserts that the chart of a short trace shows each step with its participants. Returns the number of arrows.
pub(super) fn check_chart(name: &str, trace: &Trace) -> usize {
    let text = chart(trace);
    assert_eq!(text, chart(trace), "{name}");
    let document = Document::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
    check_frame(name, &document);
    check_texts(name, &document);
    let rows = groups(&document, "step");
    let lifelines = groups(&document, "life").into_iter().map(title).collect_vec();
    assert_eq!(rows.len(), trace.steps.len(), "{name}");
    assert!(lifelines.iter().skip(1).all(|life| !["shared", "environment"].contains(life)), "{name}");
    let mut arrows = 0;
    for (position, (row, step)) in rows.iter().zip(&trace.steps).enumerate() {
        assert_eq!(title(*row), format!("{}. {}", position + 1, step.event.label), "{name}");
        let changed = step.changes.iter().map(|change| &trace.variables[change.variable]);
        let owners = changed.filter(|variable| !variable.internal).map(|variable| &variable.agent);
        let agents = step
            .event
            .participants
            .iter()
            .map(|participant| &participant.agent)
            .chain(owners)
            .unique()
            .collect_vec();
        assert!(agents.iter().all(|agent| agent.is_empty() || lifelines.contains(&agent.as_str())), "{name}");
        let shapes = ["circle", "rect", "polygon"]
            .map(|tag| row.children().filter(|node| node.has_tag_name(tag)).count());
        let expected = match step.event.form {
            Form::Rendezvous | Form::Action => [agents.len(), 0, 0],
            Form::Local => [0, 1, agents.len() - 1],
            Form::Message | Form::Broadcast => [1, 0, agents.len() - 1],
        };
        assert_eq!(shapes, expected, "{name}: {}", step.event.label);
        arrows += shapes[2];
    }
    let y = |row: &Node| number(row.children().find(|node| node.has_tag_name("text")).unwrap(), "y");
    assert!(rows.iter().map(y).tuple_windows().all(|(above, below)| above < below), "{name}");
    arrows
}

#[test]
fn every_step_is_shown() {
    for (name, _, instance) in examples() {
        check_chart(&name, &walk(&*instance.model, 12));
    }
    let paths = example_paths(&["ccs", "chor", "rcp"]);
    let arrows = paths
        .iter()
        .map(|path| check_chart(path, &walk(&*load(path, &read(path), &Settings::default()), 12)));
    assert!(arrows.sum::<usize>() > 20);
}

/// The color in which each lifeline ends.
fn last_colors(document: &Document) -> BTreeMap<String, String> {
    let last = |lifeline: &Node| {
        let mut segments = lifeline.children().filter(|node| node.has_tag_name("rect"));
        segments.next_back().and_then(|segment| segment.attribute("fill")).unwrap().to_owned()
    };
    groups(document, "life").iter().map(|lifeline| (title(*lifeline).to_owned(), last(lifeline))).collect()
}

#[test]
fn the_middle_of_a_long_trace_is_omitted() {
    let star = Family::case("table1/star.rs").of_size(4);
    assert_eq!(walk(&*star.model, 60).steps.len(), 60);
    check_chart("60 steps", &walk(&*star.model, 60));
    for length in [61, 75, 301] {
        let trace = walk(&*star.model, length);
        let text = chart(&trace);
        let document = Document::parse(&text).unwrap();
        check_frame("a long trace", &document);
        check_texts("a long trace", &document);
        let number_of = |row: Node| title(row).split('.').next().unwrap().parse::<usize>().unwrap();
        assert!(
            groups(&document, "step").into_iter().map(number_of).eq((1..=20).chain(length - 19..=length))
        );
        assert!(
            groups(&document, "left-out").into_iter().map(title).eq([format!("steps 21 to {}", length - 20)])
        );
        assert!(words(&document).contains(&format!("… {} more steps …", length - 40).as_str()));
        match paramcheck_picture::chart(&trace, &FULL) {
            Ok(whole) => {
                let whole = Document::parse(&whole).unwrap();
                assert_eq!(groups(&whole, "step").len(), length);
                assert_eq!(last_colors(&document), last_colors(&whole), "{length}");
            }
            Err(too_large) => assert_eq!((too_large.found, length), (301, 301)),
        }
    }
}

#[test]
fn idle_agents_are_counted_unless_they_are_witnesses() {
    let mut trace = walk(&*Family::case("table1/star.rs").of_size(8).model, 0);
    assert!(chart(&trace).contains(">8 idle agents not shown<"));
    trace.witnesses.push("Master#1".to_owned());
    let text = chart(&trace);
    assert!(text.contains(">7 idle agents not shown<") && text.matches("class=\"marked\"").count() == 1);
}

#[test]
fn too_many_lifelines_are_rejected() {
    let model = load("wide.ccs", &format!("system {};", ["a.0"; 61].join(" | ")), &Settings::default());
    assert_eq!(paramcheck_picture::chart(&walk(&*model, 61), &FULL).unwrap_err().found, 61);
}
