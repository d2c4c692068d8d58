//! Pictures of LAbS systems: their automata are complete, and their charts show messages.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Model, Settings};
use paramcheck_labs::program::triples::{Texts, encode};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_test_support::picture::{
    area, check_chart, check_frame, check_keys, draw, groups, texts, title, try_draw, walk, words,
};
use paramcheck_test_support::{corpus, load};
use roxmltree::{Document, Node};

use crate::suite::labs::known::{each_run, folders};
use crate::suite::support::ALL;

/// The area of a text in the coordinates of the whole picture.
fn placed(text: &Node) -> [f64; 4] {
    let mut place = area(text);
    for above in text.ancestors() {
        let Some(moved) = above.attribute("transform") else { continue };
        let way = moved.trim_start_matches("translate(").trim_end_matches(')');
        let (x, y) = way.split_once(' ').unwrap();
        let x: f64 = x.parse().unwrap();
        let y: f64 = y.parse().unwrap();
        place = [place[0] + x, place[1] + y, place[2] + x, place[3] + y];
    }
    place
}

/// Asserts that no two texts overlap, even in different automata.
fn check_placed(name: &str, document: &Document) {
    let all: Vec<Node> = texts(document).collect();
    for (position, text) in all.iter().enumerate() {
        let one = placed(text);
        for other in &all[..position] {
            let two = placed(other);
            let is_apart = one[2].min(two[2]) - one[0].max(two[0]) < 0.5
                || one[3].min(two[3]) - one[1].max(two[1]) < 0.5;
            assert!(is_apart, "{name}: {:?} and {:?}", text.text(), other.text());
        }
    }
}

/// Calls `check` with each case, its system and text, and its model.
fn each_model(is_sync: bool, mut check: impl FnMut(&str, Texts<'_>, &dyn Model)) {
    let mut count = 0;
    for part in folders() {
        let mut previous = String::new();
        each_run(part, |name, system, case| {
            let file = case.file.as_str();
            if std::mem::replace(&mut previous, file.to_owned()) == file {
                return;
            }
            let text = corpus::read(&format!("{part}/{file}")).text;
            let settings = Settings {
                parameters: system.parameters.iter().map(|(name, value)| (name.clone(), *value)).collect(),
                options: is_sync.then(|| ("sync".to_owned(), "true".to_owned())).into_iter().collect(),
                ..Settings::default()
            };
            check(
                name,
                Texts { system, text: &text, rules: Rules::default() },
                &*load(ALL, file, &text, &settings),
            );
            count += 1;
        });
    }
    assert!(count > 30, "{count}");
}

#[test]
fn automata_are_complete() {
    each_model(false, |name, source, model| {
        let picture = draw(model, "automata");
        let document = Document::parse(&picture).unwrap_or_else(|error| panic!("{name}: {error}"));
        check_frame(name, &document);
        check_placed(name, &document);
        let words = words(&document);
        let transitions = groups(&document, "transition");
        let heads = document.descendants().filter(|node| node.has_tag_name("polygon")).count();
        assert_eq!(heads, transitions.len() + groups(&document, "initial").len(), "{name}");
        for (kind, structure) in encode(source.system, &Budget::unlimited()).unwrap().enumerate() {
            assert!(words.contains(&source.heading(kind).as_str()), "{name}: {words:?}");
            for triple in &structure.triples {
                let start: String = source.action(triple).chars().take(20).collect();
                let mut labels = transitions.iter().copied().map(title).chain(words.iter().copied());
                assert!(labels.any(|label| label.contains(&start)), "{name}: {start}");
            }
        }
        let dot = try_draw(model, "automata", &About { as_dot: true, ..About::default() }).unwrap();
        assert!(dot.starts_with("digraph") && dot.contains("subgraph cluster_0"), "{name}: {dot}");
        check_keys(name, model);
    });
}

#[test]
fn charts_show_each_step_and_its_receivers() {
    for is_sync in [false, true] {
        let mut arrows = 0;
        each_model(is_sync, |name, _, model| arrows += check_chart(name, &walk(model, 40)));
        assert!(arrows > 50, "{arrows}");
    }
}
