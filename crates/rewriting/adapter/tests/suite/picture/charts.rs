//! Sequence charts.

use std::collections::BTreeMap;

use paramcheck_picture::ChartStyle;
use paramcheck_test_support::picture::{
    chart, check_chart, check_frame, check_texts, groups, title, walk, words,
};
use roxmltree::{Document, Node};

use super::{Family, examples};

pub(super) const FULL: ChartStyle = ChartStyle { is_full: true, is_animated: false };

#[test]
fn every_step_is_shown() {
    for (name, _, instance) in examples() {
        check_chart(&name, &walk(&*instance.model, 12));
    }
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
    let star = Family::case("table1/star.rws").of_size(4);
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
    let mut trace = walk(&*Family::case("table1/star.rws").of_size(8).model, 0);
    assert!(chart(&trace).contains(">8 idle agents not shown<"));
    trace.witnesses.push(paramcheck_interface::Witness::agent("Master#1"));
    let text = chart(&trace);
    assert!(text.contains(">7 idle agents not shown<") && text.matches("class=\"marked\"").count() == 1);
}
