//! Draws pictures, and inspects their SVG.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_driver::with_simulator;
use paramcheck_interface::{About, Failure, Form, Model, Trace};
use paramcheck_picture::ChartStyle;
use roxmltree::{Document, Node};

use crate::root;

/// The text of a file, by its path in the repository.
pub fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap()
}

/// The paths of the examples with one of these extensions.
pub fn example_paths(extensions: &[&str]) -> Vec<String> {
    let entries =
        |folder: &Path| fs::read_dir(folder).into_iter().flatten().map(|entry| entry.unwrap().path());
    let files = entries(&root().join("examples")).flat_map(|folder| entries(&folder));
    let wanted =
        files.filter(|path| extensions.iter().any(|extension| path.extension() == Some(extension.as_ref())));
    wanted.map(|path| path.display().to_string()).sorted().collect()
}

/// The picture with this name, or the reason why there is none.
pub fn try_draw(model: &dyn Model, picture: &str, about: &About<'_>) -> Result<String, Failure> {
    model.draw(picture, about, &Budget::unlimited())
}

/// The picture with this name, with default options.
pub fn draw(model: &dyn Model, picture: &str) -> String {
    try_draw(model, picture, &About::default()).unwrap()
}

/// A random run of at most `length` steps.
pub fn walk(model: &dyn Model, length: usize) -> Trace {
    let budget = Budget::unlimited();
    let mut random = Random::new(7);
    let trace = with_simulator(model, &budget, |simulator| {
        while simulator.values().is_none() || simulator.position() < simulator.choices() + length {
            let count = simulator.enabled(0..0).map_or(0, |enabled| enabled.count);
            if count == 0 || simulator.take(random.below(count)).is_err() {
                break;
            }
        }
        simulator.save(None, &budget).unwrap()
    });
    trace.unwrap()
}

/// The sequence chart of a trace, in the default style.
pub fn chart(trace: &Trace) -> String {
    paramcheck_picture::chart(trace, &ChartStyle::default()).unwrap()
}

/// The text elements, without their white outlines.
pub fn texts<'a>(document: &'a Document<'a>) -> impl Iterator<Item = Node<'a, 'a>> {
    let is_one = |node: &Node| node.has_tag_name("text") && node.attribute("class") != Some("rim");
    document.descendants().filter(is_one)
}

/// The visible texts.
pub fn words<'a>(document: &'a Document<'a>) -> Vec<&'a str> {
    texts(document).filter_map(|node| node.text()).collect()
}

/// The elements of a class.
pub fn groups<'a>(document: &'a Document<'a>, class: &str) -> Vec<Node<'a, 'a>> {
    let is_one = |node: &Node| node.attribute("class") == Some(class);
    document.descendants().filter(is_one).collect()
}

/// The tooltip of a group.
pub fn title<'a>(group: Node<'a, '_>) -> &'a str {
    let title = group.children().find(|child| child.has_tag_name("title"));
    title.and_then(|title| title.text()).unwrap_or_default()
}

/// The value of a numeric attribute.
pub fn number(node: Node, name: &str) -> f64 {
    node.attribute(name).unwrap().parse().unwrap()
}

/// Asserts that all discs and texts are inside the picture.
pub fn check_frame(name: &str, document: &Document) {
    let root = document.root_element();
    let frame: Vec<f64> =
        root.attribute("viewBox").unwrap().split(' ').map(|one| one.parse().unwrap()).collect();
    let inside = |x: f64, y: f64| {
        x >= frame[0] && y >= frame[1] && x <= frame[0] + frame[2] && y <= frame[1] + frame[3]
    };
    for node in document.descendants().filter(|node| node.has_tag_name("circle")) {
        assert!(inside(number(node, "cx"), number(node, "cy")), "{name}");
    }
    // Automata have coordinate systems of their own.
    let is_moved = |node: &Node| node.ancestors().any(|above| above.attribute("transform").is_some());
    for node in document.descendants().filter(|node| node.has_tag_name("text") && !is_moved(node)) {
        assert!(inside(number(node, "x"), number(node, "y")), "{name}: {:?}", node.text());
    }
}

/// Asserts that the pictures have an element for each key of a random run.
pub fn check_keys(name: &str, model: &dyn Model) {
    let about = About { is_animated: true, ..About::default() };
    let pictures = ["automata", "architecture"]
        .map(|picture| try_draw(model, picture, &about).unwrap_or_default())
        .concat();
    let trace = walk(model, 12);
    let locations = with_simulator(model, &Budget::unlimited(), |simulator| {
        simulator.load(&trace, &Budget::unlimited()).unwrap();
        simulator.locations()
    });
    let locations = locations.unwrap();
    assert!(!locations.is_empty(), "{name}");
    let events = || trace.steps.iter().map(|step| &step.event);
    // Pending messages in LAbS are delivered without a transition.
    assert!(name.contains(".labs") || events().all(|event| !event.handles.is_empty()), "{name}");
    // A wire that represents several interactions has the key of each.
    let attributes = pictures.split("data-key=\"").skip(1).filter_map(|rest| rest.split('"').next());
    let keys: Vec<&str> = attributes.flat_map(str::split_whitespace).collect();
    for key in events().flat_map(|event| event.keys.iter().chain(&event.handles)).chain(&locations) {
        assert!(keys.contains(&key.as_str()), "{name}: {key}");
    }
}

/// The left, top, right and bottom of a text. The width is underestimated.
pub fn area(text: &Node) -> [f64; 4] {
    let number = |name: &str| text.attribute(name).unwrap().parse::<f64>().unwrap();
    let x = number("x");
    let y = number("y");
    let size = number("font-size");
    let widths = text.text().unwrap_or_default().chars().map(|letter| match letter {
        'i' | 'j' | 'l' | '.' | ',' | '\'' | '|' => 0.22,
        't' | 'f' | 'r' | ' ' | ':' | '(' | ')' | '#' => 0.28,
        _ => 0.5,
    });
    let width = widths.sum::<f64>() * size;
    let left = match text.attribute("text-anchor").unwrap() {
        "start" => x,
        "middle" => x - width / 2.0,
        _ => x - width,
    };
    [left, y - 0.7 * size, left + width, y + 0.2 * size]
}

/// Whether two areas overlap.
pub fn overlap(one: [f64; 4], other: [f64; 4]) -> bool {
    one[2].min(other[2]) - one[0].max(other[0]) > 0.5 && one[3].min(other[3]) - one[1].max(other[1]) > 0.5
}

/// Asserts that no text overlaps another text, or a box that it does not belong to.
pub fn check_texts(name: &str, document: &Document) {
    let all: Vec<Node> = texts(document).collect();
    let is_inside = |text: &Node, class: &str| {
        text.ancestors().any(|above| above.attribute("class").is_some_and(|found| found == class))
    };
    let areas: Vec<[f64; 4]> = all.iter().map(area).collect();
    let boxes = boxes(document, "component");
    for (position, text) in all.iter().enumerate() {
        for (other, place) in all.iter().zip(&areas).take(position) {
            let apart = !overlap(areas[position], *place);
            assert!(apart, "{name}: `{:?}` and `{:?}`", text.text(), other.text());
        }
        if is_inside(text, "component") || is_inside(text, "left-out") {
            continue;
        }
        for (component, (rectangle, _)) in &boxes {
            let apart = !overlap(areas[position], *rectangle);
            assert!(apart, "{name}: `{:?}` on {component}", text.text());
        }
    }
}

/// Asserts that the chart of a short trace shows each step with its participants. Returns the number of arrows.
pub fn check_chart(name: &str, trace: &Trace) -> usize {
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

/// The rectangle (left, top, right, bottom) and the fill color of each group, by its name.
pub fn boxes<'a>(document: &'a Document<'a>, class: &str) -> BTreeMap<&'a str, ([f64; 4], &'a str)> {
    let mut found = BTreeMap::new();
    for group in groups(document, class) {
        let rectangle = group.children().find(|child| child.has_tag_name("rect")).unwrap();
        let [x, y, width, height] = ["x", "y", "width", "height"].map(|name| number(rectangle, name));
        let name = title(group).split(": ").next().unwrap();
        found.insert(name, ([x, y, x + width, y + height], rectangle.attribute("fill").unwrap()));
    }
    found
}
