//! Every text is legible in two independent SVG renderers, `rsvg-convert` and `cairosvg`.

use std::fs;
use std::path::Path;

use paramcheck_test_support::picture::{area, chart, number, texts, walk};
use paramcheck_test_support::process::Watched;
use paramcheck_test_support::scale::{count, is_long};
use paramcheck_test_support::tools::{Scratch, program};
use roxmltree::Document;

use super::{Family, examples};

/// The scale at which pictures are rendered.
const ZOOM: f64 = 2.0;

/// The brightness of each pixel from 0 to 255, line by line, with the width of a line.
fn pixels(path: &Path) -> (Vec<u8>, usize) {
    let output = program("pngtopnm").arg("-plain").arg(path).output_watched().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    let numbers: Vec<usize> =
        text.strip_prefix("P3").unwrap().split_ascii_whitespace().map(|word| word.parse().unwrap()).collect();
    let [width, _height, 255, samples @ ..] = &numbers[..] else {
        panic!("{path:?} has an unexpected depth")
    };
    (samples.chunks(3).map(|pixel| (pixel.iter().sum::<usize>() / 3) as u8).collect(), *width)
}

/// The number of dark pixels in each text of a picture, as rendered by `reader`.
fn dark(folder: &Path, reader: &str, text: &str) -> Vec<(String, usize)> {
    let from = folder.join("picture.svg");
    let to = folder.join(format!("{reader}.png"));
    fs::write(&from, text).unwrap();
    let zoom = if reader == "cairosvg" { "--scale" } else { "--zoom" };
    let mut command = program(reader);
    let output =
        command.args([zoom, &ZOOM.to_string(), "--output"]).arg(&to).arg(&from).output_watched().unwrap();
    assert!(output.status.success(), "{reader}: {}", String::from_utf8_lossy(&output.stderr));
    let (pixels, width) = pixels(&to);
    let document = Document::parse(text).unwrap();
    let root = document.root_element();
    let frame: Vec<f64> =
        root.attribute("viewBox").unwrap().split(' ').map(|one| one.parse().unwrap()).collect();
    assert!((width as f64 - number(root, "width") * ZOOM).abs() < 2.0, "{reader}: {width} pixels");
    let mut found = Vec::new();
    for text in texts(&document) {
        // Automata have coordinate systems of their own.
        if text.ancestors().any(|above| above.attribute("transform").is_some()) {
            continue;
        }
        let [left, top, right, bottom] = area(&text);
        let scaled = |value: f64, origin: f64| ((value - origin) * ZOOM).max(0.0) as usize;
        let rows = scaled(top, frame[1])..scaled(bottom, frame[1]);
        let columns = scaled(left, frame[0])..scaled(right, frame[0]);
        let count = rows
            .flat_map(|row| columns.clone().map(move |column| row * width + column))
            .filter(|pixel| pixels.get(*pixel).is_some_and(|bright| *bright < 150))
            .count();
        found.push((text.text().unwrap_or_default().to_owned(), count));
    }
    found
}

/// Some pictures of each kind.
fn pictures() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for (name, _, instance) in examples().step_by(6).take(count(1, 20) as usize) {
        found.push((format!("{name}, architecture"), instance.draw("architecture")));
        found.push((format!("{name}, trace"), chart(&walk(&*instance.model, 4))));
    }
    let star = Family::case("table1/star.rws").of_size(41);
    found.push(("a star".to_owned(), star.draw("architecture")));
    if is_long() {
        found.push(("all of a star".to_owned(), star.draw_in_full("architecture")));
    }
    found
}

#[test]
#[ignore = "runs rsvg-convert and cairosvg"]
fn texts_can_be_read_in_two_readers() {
    let scratch = Scratch::new();
    let folder = scratch.path();
    let mut checked = 0;
    for (name, text) in pictures() {
        // A renderer may have no font for other characters.
        let usual = |word: &str| word.chars().filter(char::is_ascii_alphanumeric).count();
        let one = dark(folder, "rsvg-convert", &text);
        let other = dark(folder, "cairosvg", &text);
        assert_eq!(one.len(), other.len(), "{name}");
        for ((word, first), (_, second)) in one.into_iter().zip(other) {
            let least = 10 * usual(&word);
            let shown = format!("{name}: `{word}` has {first} and {second} dark pixels");
            assert!(first >= least && second >= least, "{shown}");
            assert!(first <= second * 2 + 20 && second <= first * 2 + 20, "{shown}");
            checked += 1;
        }
    }
    assert!(checked > count(10, 300), "{checked}");
}
