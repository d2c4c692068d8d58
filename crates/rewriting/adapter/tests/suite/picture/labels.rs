//! Texts overlap neither each other nor boxes, and large instances fit on a page.

use paramcheck_test_support::picture::{chart, check_frame, check_texts, groups, read, title, walk, words};
use paramcheck_test_support::scale;
use roxmltree::Document;

use super::{Family, boxes, examples};

fn check_examples_of_size(size: usize) {
    let mut count = 0;
    for (name, family, _) in examples() {
        let Some(instance) = family.first(size..size + 4) else { continue };
        for text in [instance.draw("architecture"), instance.draw("tree"), chart(&walk(&*instance.model, 8))]
        {
            let document = Document::parse(&text).unwrap();
            check_frame(&name, &document);
            check_texts(&name, &document);
        }
        count += 1;
    }
    assert!(count > scale::count(5, 40), "{count}");
}

#[test]
fn texts_do_not_overlap_in_small_instances() {
    check_examples_of_size(3);
    check_examples_of_size(12);
}

#[test]
fn texts_do_not_overlap_in_large_instances() {
    check_examples_of_size(40);
}

fn size(document: &Document) -> (f64, f64) {
    let root = document.root_element();
    let number = |name: &str| root.attribute(name).unwrap().parse::<f64>().unwrap();
    (number("width"), number("height"))
}

#[test]
fn the_middle_of_a_repetition_is_omitted() {
    let repetitions = [
        ("ring.rs", 9),
        ("stars/star.rws", 9),
        ("chains/fifo.rws", 10),
        ("hierarchies/star-ring.rws", 10),
        ("philosophers/alt-philo-sym.rws", 20),
    ];
    for (name, shown) in scale::every(3, 1, repetitions) {
        let instance = Family::new(&read(&format!("examples/{name}"))).first(40..44).unwrap();
        let net = &instance.net;
        let text = instance.draw("architecture");
        let document = Document::parse(&text).unwrap();
        let left_out: usize =
            groups(&document, "left-out").into_iter().map(|group| title(group).lines().count()).sum();
        let drawn = boxes(&document, "component").len();
        assert_eq!(drawn + left_out, net.components().len(), "{name}");
        assert_eq!(drawn, shown, "{name}");
        assert!(words(&document).contains(&format!("… {left_out} more …").as_str()), "{name}");
        let (width, height) = size(&document);
        assert!(width < 1_000.0 && height < 1_000.0, "{name}: {width} × {height}");
        let text = instance.draw_in_full("architecture");
        let document = Document::parse(&text).unwrap();
        assert_eq!(boxes(&document, "component").len(), net.components().len(), "{name}");
        let text = instance.draw("tree");
        let (_, height) = size(&Document::parse(&text).unwrap());
        assert!(height < 1_200.0, "{name}: the tree is {height} high");
    }
}

#[test]
fn ports_of_many_lines_are_written_once() {
    let text = Family::case("table1/star.rws").of_size(41).draw_in_full("architecture");
    let document = Document::parse(&text).unwrap();
    check_texts("star of 41", &document);
    let words = words(&document);
    assert_eq!(words.iter().filter(|word| word.ends_with(" ×40")).count(), 1, "{words:?}");
}

/// A star with two hubs, which interact with every leaf.
fn two_hubs(interactions: &str) -> Family {
    Family::new(&format!(
        "component Hub {{ states free, taken; init free; free -grant-> taken; taken -release-> free; }}
         component Log {{ states on; init on; on -note-> on; on -clear-> on; }}
         component Leaf {{ states idle, busy; init idle; idle -ask-> busy; busy -done-> idle; }}
         Star() <- new h, k . (Hub(h), Log(k), Leaves(h, k));
         Leaves(h, k) <- new x . <{interactions}> (Leaf(x), Leaves(h, k));
         Leaves(h, k) <- new x . <{interactions}> Leaf(x);"
    ))
}

const IN_PAIRS: &str = "grant(h) ask(x) + release(h) done(x) + note(k) ask(x) + clear(k) done(x)";
const ALL_THREE: &str = "grant(h) note(k) ask(x) + release(h) clear(k) done(x)";

#[test]
fn ports_at_two_hubs_can_be_read() {
    for (interactions, lines) in [(IN_PAIRS, 2), (ALL_THREE, 1)] {
        let family = two_hubs(interactions);
        for leaves in scale::every(5, 1, [3, 4, 5, 6, 8, 9, 10, 11, 12, 13, 15, 18, 40]) {
            let name = format!("{leaves} leaves, {interactions}");
            let text = family.of_size(leaves + 2).draw_in_full("architecture");
            let document = Document::parse(&text).unwrap();
            check_frame(&name, &document);
            check_texts(&name, &document);
            let words = words(&document);
            let count = |wanted: &str| words.iter().filter(|word| **word == wanted).count();
            for port in ["grant", "release", "note", "clear"] {
                assert_eq!(count(port), 0, "{name}: {port}");
            }
            for ports in ["grant, release", "note, clear"] {
                assert_eq!(count(&format!("{ports} ×{leaves}")), 1, "{name}: {ports}");
            }
            for port in ["ask", "done"] {
                assert_eq!(count(port), leaves * lines, "{name}: {port}");
            }
            let (width, height) = size(&document);
            assert!(leaves > 18 || width.max(height) < 1_500.0, "{name}: {width} × {height}");
        }
    }
}

#[test]
fn lines_to_two_hubs_do_not_cross() {
    let family = two_hubs(IN_PAIRS);
    for leaves in 3..=12 {
        let text = family.of_size(leaves + 2).draw("architecture");
        let document = Document::parse(&text).unwrap();
        let wires = document.descendants().filter(|node| node.attribute("class") == Some("interaction"));
        let paths = wires.flat_map(|wire| wire.children()).filter_map(|node| node.attribute("d"));
        let lines: Vec<[[f64; 2]; 2]> = paths.map(straight).collect();
        assert_eq!(lines.len(), leaves * 2);
        for (position, one) in lines.iter().enumerate() {
            for other in &lines[..position] {
                assert!(!cross(*one, *other), "{leaves} leaves: {one:?} and {other:?}");
            }
        }
    }
}

/// The ends of a straight line.
fn straight(path: &str) -> [[f64; 2]; 2] {
    let numbers: Vec<f64> =
        path.replace(['M', 'L'], "").split_whitespace().map(|one| one.parse().unwrap()).collect();
    let [a, b, c, d] = numbers[..] else { panic!("`{path}` is bent") };
    [[a, b], [c, d]]
}

fn cross(one: [[f64; 2]; 2], other: [[f64; 2]; 2]) -> bool {
    let side = |[from, to]: [[f64; 2]; 2], at: [f64; 2]| {
        (to[0] - from[0]) * (at[1] - from[1]) - (to[1] - from[1]) * (at[0] - from[0])
    };
    side(one, other[0]) * side(one, other[1]) < -1e-6 && side(other, one[0]) * side(other, one[1]) < -1e-6
}

#[test]
fn a_long_chain_is_wrapped() {
    let text = Family::new(&read("examples/chains/fifo.rws")).of_size(40).draw_in_full("architecture");
    let document = Document::parse(&text).unwrap();
    check_texts("chain of 40", &document);
    let (width, height) = size(&document);
    assert!(width < 1_300.0 && height < 900.0, "{width} × {height}");
}
