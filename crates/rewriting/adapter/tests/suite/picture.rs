//! Pictures are well-formed, complete and deterministic, and they give rings, stars and trees their shapes.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Model, Selection, Settings};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_test_support::{NetModel, system};
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::enumerate::{smallest_tree, trees};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::term::{parse_term, print_term};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::picture::{
    boxes, chart, check_frame, check_keys, draw, example_paths, groups, read, title, try_draw, walk, words,
};
use paramcheck_test_support::{load, scale};
use roxmltree::Document;

use crate::suite::ALL;

mod charts;
mod evidence;
mod labels;
mod protocols;
mod renderers;

fn full() -> About<'static> {
    About { is_full: true, ..About::default() }
}

/// A rewriting system, both as its concrete types and through the language-independent interface.
struct Family {
    system: NetModel,
    model: Box<dyn Model>,
}

/// An instance of a [`Family`].
struct Instance {
    tree: RewritingTree,
    net: Net,
    model: Box<dyn Model>,
}

impl Family {
    fn new(text: &str) -> Self {
        Family { system: system(text), model: load(ALL, "test.rws", text, &Settings::default()) }
    }

    fn case(name: &str) -> Self {
        Family::new(&read(&format!("tests/cases/rewriting/{name}")))
    }

    fn marked(&self, tree: RewritingTree, marking: Option<&str>) -> Instance {
        let protocol = &self.system.protocol;
        let selection =
            Selection::Tree(print_term(&protocol.architecture, &Expansion::project(protocol, &tree)));
        let model = self.model.family().unwrap().select(&selection, marking, &Budget::unlimited()).unwrap();
        Instance { net: unfold(&self.system, &tree), tree, model }
    }

    /// The first instance of the first of these sizes that has one.
    fn first(&self, sizes: impl IntoIterator<Item = usize>) -> Option<Instance> {
        Some(self.marked(sizes.into_iter().find_map(|size| trees(&self.system, size).next())?, None))
    }

    fn of_size(&self, size: usize) -> Instance {
        self.first([size]).unwrap()
    }
}

impl Instance {
    fn draw(&self, picture: &str) -> String {
        draw(&*self.model, picture)
    }

    fn draw_in_full(&self, picture: &str) -> String {
        try_draw(&*self.model, picture, &full()).unwrap()
    }
}

/// The examples of rewriting systems without variables, each with a small instance. The short mode takes a sample.
fn examples() -> impl Iterator<Item = (String, Family, Instance)> {
    let mut paths = example_paths(&["rws"]);
    paths.retain(|path| paramcheck_rewriting_translation::expansion::load(&read(path)).system.is_some());
    assert!(paths.len() > 40);
    scale::every(7, 1, paths).map(|path| {
        let family = Family::new(&read(&path));
        let smallest = || family.marked(smallest_tree(&family.system).unwrap(), None);
        let instance = family.first([7, 6, 8, 5, 4, 9]).unwrap_or_else(smallest);
        (path, family, instance)
    })
}

fn middle([left, top, right, bottom]: [f64; 4]) -> (f64, f64) {
    ((left + right) / 2.0, (top + bottom) / 2.0)
}

/// Whether a text is a port, or a shared label that includes it.
fn names_port(text: &str, port: &str) -> bool {
    let gathered = text.rsplit_once(" ×").is_some_and(|(ports, _)| ports.split(", ").any(|one| one == port));
    text == port || gathered
}

#[test]
fn architectures_are_complete() {
    for (name, Family { system, .. }, instance) in examples() {
        let net = &instance.net;
        let text = instance.draw("architecture");
        let document = Document::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}\n{text}"));
        check_frame(&name, &document);
        let words = words(&document);
        let boxes = boxes(&document, "component");
        assert_eq!(boxes.len(), net.components().len(), "{name}");
        for component in net.components() {
            let component_type = &system.types[component.component_type];
            assert!(words.contains(&component.name.as_str()), "{name}: {}", component.name);
            let state = &component_type.states[component.initial].name;
            assert!(words.contains(&state.as_str()), "{name}: {state}");
        }
        let interactions: String =
            groups(&document, "interaction").into_iter().map(|group| format!("{}\n", title(group))).collect();
        for (id, transition) in net.transitions().enumerate().filter(|(_, one)| one.interaction.is_some()) {
            let shown = net.transition_name(&system, id);
            let line = format!("{}: {shown}", system.rules[transition.rule].label);
            assert!(interactions.lines().any(|known| known == line), "{name}: {line}\n{interactions}");
            for port in transition.moves.iter().map(|one| {
                let component_type = net.components()[one.component].component_type;
                system.types[component_type].transitions[one.transition].port.unwrap()
            }) {
                let port = system.ports[port].as_str();
                let link = &system.rules[transition.rule].interactions[transition.interaction.unwrap()].link;
                let is_link = |word: &str| link.as_ref().is_some_and(|link| link.name == word);
                assert!(words.iter().any(|word| is_link(word) || names_port(word, port)), "{name}: {port}");
            }
        }
        // Boxes do not overlap.
        let areas: Vec<[f64; 4]> = boxes.values().map(|(area, _)| *area).collect();
        for (position, one) in areas.iter().enumerate() {
            for other in &areas[..position] {
                let apart =
                    one[2] <= other[0] || other[2] <= one[0] || one[3] <= other[1] || other[3] <= one[1];
                assert!(apart, "{name}: {one:?} {other:?}");
            }
        }
        assert_eq!(text, instance.draw("architecture"), "{name}");
    }
}

#[test]
fn automata_are_complete() {
    for (name, Family { system, model }, _) in examples() {
        let text = draw(&*model, "automata");
        let document = Document::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}\n{text}"));
        check_frame(&name, &document);
        let words = words(&document);
        let states: usize = system.types.iter().map(|one| one.states.len()).sum();
        assert_eq!(groups(&document, "state").len(), states, "{name}");
        let mut arrows = 0;
        for component_type in &system.types {
            assert!(words.contains(&component_type.name.as_str()), "{name}: {}", component_type.name);
            for state in &component_type.states {
                assert!(words.contains(&state.name.as_str()), "{name}: {}", state.name);
            }
            let mut pairs: Vec<_> = component_type.transitions.iter().map(|one| (one.from, one.to)).collect();
            pairs.sort();
            pairs.dedup();
            arrows += pairs.len();
            for transition in &component_type.transitions {
                let port = transition.port.map_or("τ", |port| system.ports[port].as_str());
                let is_there = words.iter().any(|word| word.split(", ").any(|one| one == port));
                assert!(is_there, "{name}: {port}");
            }
        }
        assert_eq!(groups(&document, "transition").len(), arrows, "{name}");
        let initial: usize = system.types.iter().map(|one| one.initial.len()).sum();
        assert_eq!(groups(&document, "initial").len(), initial, "{name}");
        // Every transition and every initial state has an arrowhead.
        let heads = document.descendants().filter(|node| node.has_tag_name("polygon")).count();
        assert_eq!(heads, arrows + initial, "{name}");
        assert_eq!(text, draw(&*model, "automata"), "{name}");
    }
}

#[test]
fn trees_are_complete() {
    for (name, _, instance) in examples() {
        let net = &instance.net;
        let text = instance.draw("tree");
        let tree = &instance.tree;
        let document = Document::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}\n{text}"));
        check_frame(&name, &document);
        assert_eq!(groups(&document, "node").len(), tree.nodes.len(), "{name}");
        let words = words(&document);
        for component in net.components() {
            let start = format!("{}(", component.name);
            assert!(words.iter().any(|word| word.starts_with(&start)), "{name}: {}", component.name);
        }
        let lines = document.descendants().filter(|node| node.has_tag_name("path")).count();
        assert_eq!(lines, tree.nodes.len() - 1, "{name}");
    }
}

#[test]
fn rings_are_round_and_stars_have_a_center() {
    let ring = Family::case("table1/token-ring.rws");
    for size in [3, 6, 12, 41] {
        let text = ring.of_size(size).draw_in_full("architecture");
        let document = Document::parse(&text).unwrap();
        let places: Vec<(f64, f64)> =
            boxes(&document, "component").values().map(|(area, _)| middle(*area)).collect();
        let count = places.len() as f64;
        let center = (
            places.iter().map(|place| place.0).sum::<f64>() / count,
            places.iter().map(|place| place.1).sum::<f64>() / count,
        );
        let distance = |place: &(f64, f64)| (place.0 - center.0).hypot(place.1 - center.1);
        let first = distance(&places[0]);
        assert!(places.iter().all(|place| (distance(place) - first).abs() < 1.0), "{size}: {places:?}");
    }
    let star = Family::case("table1/star.rws");
    let text = star.of_size(8).draw("architecture");
    let document = Document::parse(&text).unwrap();
    let boxes = boxes(&document, "component");
    let hub = middle(boxes["Master#1"].0);
    let distances: Vec<f64> = boxes
        .iter()
        .filter(|(name, _)| **name != "Master#1")
        .map(|(_, (area, _))| (middle(*area).0 - hub.0).hypot(middle(*area).1 - hub.1))
        .collect();
    assert!(distances.iter().all(|one| (one - distances[0]).abs() < 1.0), "{distances:?}");
}

#[test]
fn trees_are_drawn_top_down() {
    let family = Family::case("table1/tree-dfs.rws");
    let term = "Main.1(Node.1(Sub.1(Node.1(Sub.2, Sub.2)), Sub.1(Node.1(Sub.2, Sub.2))))";
    let instance = family.marked(parse_term(&family.system, term).unwrap(), None);
    let text = instance.draw("architecture");
    let document = Document::parse(&text).unwrap();
    let boxes = boxes(&document, "component");
    let mut levels: Vec<i64> = boxes.values().map(|(area, _)| middle(*area).1.round() as i64).collect();
    levels.sort_unstable();
    let sizes: Vec<usize> = levels.chunk_by(|one, other| one == other).map(<[i64]>::len).collect();
    assert_eq!(sizes, [1, 1, 2, 4]);
}

/// This also holds for small trees, which other layouts would fit as well.
#[test]
fn children_are_in_the_order_of_the_rule() {
    let family = Family::new(&read("examples/trees/raymond.rws"));
    let mut trees_seen = 0;
    let mut pairs = 0;
    for size in [3, 5, 7, 9] {
        for tree in trees(&family.system, size) {
            let instance = family.marked(tree, None);
            let Instance { tree, net, .. } = &instance;
            let text = instance.draw("architecture");
            let document = Document::parse(&text).unwrap();
            let boxes = boxes(&document, "component");
            // Each node creates one component.
            let place = |node: usize| {
                let id = net.component_at(node, 0).unwrap();
                middle(boxes[net.components()[id].name.as_str()].0)
            };
            for (position, node) in tree.nodes.iter().enumerate() {
                if let [first, second] = node.children[..] {
                    assert!(place(first).0 < place(second).0, "{:?}: {first}, {second}", tree.nodes);
                    assert!(place(first).1 > place(position).1, "{:?}: {first}", tree.nodes);
                    pairs += 1;
                }
            }
            trees_seen += 1;
        }
    }
    assert_eq!((trees_seen, pairs), (1 + 2 + 5 + 14, 1 + 2 * 2 + 5 * 3 + 14 * 4));
}

#[test]
fn the_state_changes_only_colors() {
    let family = Family::case("table1/alt-philo-sym.rws");
    let initial = family.of_size(6);
    let texts =
        [initial.draw("architecture"), family.marked(initial.tree, Some("Phil#1=eat")).draw("architecture")];
    let documents = texts.each_ref().map(|text| Document::parse(text).unwrap());
    let [before, after] = documents.each_ref().map(|document| boxes(document, "component"));
    assert!(before.values().map(|(area, _)| area).eq(after.values().map(|(area, _)| area)));
    assert_eq!(before.keys().filter(|&name| before[name].1 != after[name].1).collect_vec(), [&"Phil#1"]);
}

#[test]
fn illegible_pictures_are_rejected() {
    let states = (0..61).map(|state| format!("s{state}")).join(", ");
    let many =
        format!("component A {{ states {states}; init s0; s0 -p-> s0; }} S() <- new x . <p(x)> (A(x));");
    for (model, picture, message) in [
        (Family::case("table1/star.rws").of_size(101).model, "architecture", "there are 101 components"),
        (Family::case("table1/token-ring.rws").of_size(502).model, "tree", "nodes in the tree"),
        (Family::new(&many).model, "automata", "there are 61 states"),
    ] {
        let failure = try_draw(&*model, picture, &full()).unwrap_err().to_string();
        assert!(failure.contains(message) && failure.ends_with("would not be legible"), "{failure}");
        try_draw(&*model, picture, &About { as_dot: true, ..full() }).unwrap();
    }
}

/// One picture of each kind that shows the components of an instance.
fn all_pictures(instance: &Instance) -> [String; 4] {
    [
        instance.draw("automata"),
        instance.draw("architecture"),
        instance.draw("tree"),
        chart(&walk(&*instance.model, 3)),
    ]
}

#[test]
fn unusual_names_are_escaped() {
    let long = "x".repeat(100);
    let family = Family::new(&format!(
        "component Knötchen {{ states 待, b', {long}; init 待; 待 -p'-> b'; b' -> {long}; {long} -p'-> {long}; }}
         S() <- new x', y . <p'(x') p'(y)> (Knötchen(x'), Knötchen(y));"
    ));
    for text in all_pictures(&family.of_size(2)) {
        let document = Document::parse(&text).unwrap();
        let words = words(&document);
        assert!(
            ["待", "Knötchen"].iter().all(|name| words.iter().any(|word| word.contains(name))),
            "{words:?}"
        );
        assert!(words.iter().all(|word| word.chars().count() < 80), "{words:?}");
    }
}

#[test]
fn shortened_names_have_tooltips() {
    let [kind, port, idle, busy, rule, variable] =
        ["N", "p", "i", "b", "S", "v"].map(|letter| letter.repeat(40));
    let family = Family::new(&format!(
        "component {kind} {{ states {idle}, {busy}; init {idle}; {idle} -{port}-> {busy}; }}
         {rule}() <- new {variable} . <{port}({variable})> {kind}({variable});"
    ));
    let usual = [&kind, &port, &idle, &busy];
    let expected = [usual, usual, [&kind, &variable, &idle, &rule], usual];
    for (text, names) in all_pictures(&family.of_size(1)).iter().zip(expected) {
        let document = Document::parse(text).unwrap();
        let tooltips = document.descendants().filter(|node| node.has_tag_name("g")).map(title).collect_vec();
        for name in names {
            assert!(tooltips.iter().any(|tooltip| tooltip.contains(name)), "{name}: {tooltips:#?}");
            assert!(words(&document).iter().all(|word| !word.contains(name)), "{name}");
        }
    }
}

#[test]
fn dot_is_balanced_and_complete() {
    for (name, Family { system, .. }, Instance { tree, net, model }) in examples() {
        let about = About { as_dot: true, ..About::default() };
        let texts =
            ["automata", "architecture", "tree"].map(|picture| try_draw(&*model, picture, &about).unwrap());
        for text in &texts {
            for line in text.lines() {
                let unescaped = line.replace("\\\\", "").replace("\\\"", "");
                assert_eq!(unescaped.matches('"').count() % 2, 0, "{line}");
            }
            assert_eq!(text.matches('{').count(), text.matches('}').count());
        }
        let [automata, architecture, rewriting] = texts;
        for component in net.components() {
            assert!(architecture.contains(&format!("\"{}\\n", component.name)), "{name}");
            assert!(rewriting.contains(&format!("\\n{}: ", component.name)), "{name}");
        }
        for component_type in &system.types {
            assert!(automata.contains(&format!("label=\"{}\";", component_type.name)), "{name}");
        }
        assert_eq!(rewriting.matches(" -> ").count(), tree.nodes.len() - 1, "{name}");
    }
}

/// The web page highlights a run by these keys.
#[test]
fn the_keys_of_a_run_are_in_the_pictures() {
    for (name, _, Instance { model, .. }) in examples() {
        check_keys(&name, &*model);
    }
}
