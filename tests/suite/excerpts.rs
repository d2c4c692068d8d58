//! The models that the documents show agree with their files.

use std::collections::BTreeSet;
use std::fs;

use paramcheck_test_support::root;

/// A fenced block: the word after the fence, its lines, and the last model that is named above it.
struct Block {
    word: String,
    lines: Vec<String>,
    model: Option<String>,
}

fn blocks(page: &str) -> Vec<Block> {
    let text = fs::read_to_string(root().join(page)).unwrap();
    let mut blocks = Vec::new();
    let mut model = None;
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        if let Some((_, rest)) = line.rsplit_once("../examples/") {
            model = rest.split(')').next().map(|path| format!("examples/{path}"));
        } else if let Some((_, rest)) = line.rsplit_once("`examples/") {
            model = rest.split('`').next().map(|path| format!("examples/{path}"));
        }
        if let Some(word) = line.strip_prefix("```") {
            let inside = lines.by_ref().take_while(|line| !line.starts_with("```")).map(str::to_owned);
            blocks.push(Block { word: word.to_owned(), lines: inside.collect(), model: model.clone() });
        }
    }
    blocks
}

/// The text of a model without the comment at its top.
fn body(text: &str) -> Vec<String> {
    let lines = text.lines().skip_while(|line| line.starts_with("//") || line.is_empty());
    lines.map(str::to_owned).collect()
}

/// Checks that each `text` block of the page is an excerpt of its model. Returns the paths of the models.
fn models_shown(page: &str) -> BTreeSet<String> {
    let mut shown = BTreeSet::new();
    for block in blocks(page).iter().filter(|block| block.word == "text") {
        let model = block.model.as_deref().unwrap_or_else(|| panic!("{page}: no model is named"));
        let body = body(&fs::read_to_string(root().join(model)).unwrap());
        let is_part = body.windows(block.lines.len()).any(|part| part == block.lines);
        assert!(is_part, "{page}: not in {model}:\n{}", block.lines.join("\n"));
        shown.insert(model.to_owned());
    }
    shown
}

#[test]
fn the_readme_shows_the_ring_without_its_comments() {
    let text = fs::read_to_string(root().join("examples/ring.rs")).unwrap();
    let code = |line: &str| line.split("//").next().unwrap().trim_end().to_owned();
    let code: Vec<_> = text.lines().map(code).filter(|line| !line.is_empty()).collect();
    let blocks = blocks("README.md");
    let shown = &blocks.iter().find(|block| block.word == "text").unwrap().lines;
    let shown: Vec<_> = shown.iter().filter(|line| !line.is_empty()).cloned().collect();
    pretty_assertions::assert_eq!(shown, code);
}

/// The models in a folder of `examples/`.
fn models(folder: &str) -> BTreeSet<String> {
    let names = fs::read_dir(root().join("examples").join(folder)).unwrap();
    names
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|name| name.ends_with(".rws"))
        .map(|name| format!("examples/{folder}/{name}"))
        .collect()
}

#[test]
fn the_guide_to_modeling_shows_all_its_models() {
    let mut expected = models("modeling");
    assert!(expected.len() >= 15);
    expected.extend(
        [
            "examples/variables/backup-pool.rws",
            "examples/variables/bank.rws",
            "examples/ccs/observer.ccs",
            "examples/variables/alternating-bit.rws",
            "examples/variables/deadline.rws",
            "examples/variables/network.rws",
        ]
        .map(str::to_owned),
    );
    let about_deadlocks = &models_shown("docs/guides/deadlocks.md") & &expected;
    pretty_assertions::assert_eq!(&models_shown("docs/guides/modeling.md") | &about_deadlocks, expected);
}

#[test]
fn the_page_about_unknown_names_its_models() {
    let text = fs::read_to_string(root().join("docs/guides/unknown.md")).unwrap();
    let is_named = |path: &str| text.contains(path.strip_prefix("examples/tricky/").unwrap());
    let missing: Vec<_> = models("tricky").into_iter().filter(|path| !is_named(path)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// The page describes these models in prose, so the transcripts must confirm what it says.
#[test]
fn a_console_block_shows_a_verdict_for_each_tricky_model() {
    let pages = ["docs/guides/unknown.md", "tests/transcripts/guide-unknown.md"];
    let mut missing = models("tricky");
    for block in pages.into_iter().flat_map(blocks).filter(|block| block.word == "console") {
        for (command, output) in block.lines.iter().zip(block.lines.iter().skip(1)) {
            if matches!(output.split(' ').next(), Some("proved" | "violated" | "unknown")) {
                missing.retain(|model| !command.starts_with(&format!("$ paramcheck {model} ")));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn the_usual_queries_about_structure_are_those_of_the_examples() {
    pretty_assertions::assert_eq!(models_shown("docs/reference/positions.md"), models("structure"));
}

#[test]
fn the_page_about_liveness_shows_its_models() {
    assert_eq!(models_shown("docs/guides/liveness.md").len(), 6);
}

#[test]
#[cfg(feature = "thorough")]
fn the_examples_in_the_tables_of_the_book_succeed() {
    use crate::common::program::{arguments, run};

    let papers = fs::read_to_string(root().join("docs/internals/papers.md")).unwrap();
    let (overview, _) = papers.split_once("\n## ").unwrap();
    let text = fs::read_to_string(root().join("docs/README.md")).unwrap() + overview;
    let calls: Vec<_> = text.split("| `paramcheck ").skip(1).collect();
    assert!(calls.len() >= 10);
    for rest in calls {
        let (call, _) = rest.split_once('`').unwrap();
        let run = run(&arguments(call).collect::<Vec<_>>());
        assert_eq!(run.code, 0, "{call}: {run:?}");
    }
}
