//! Reads a file with many annotated variants of a model. `tests/diagnostics/README.md` describes the format.

use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::Tier;

use super::harness::Test;

/// One complete model, with the expectations for it.
#[derive(Default)]
pub(super) struct Variant {
    /// The line of the file on which the variant starts.
    start: usize,
    /// The lines of the model, without comment lines and annotations.
    pub lines: Vec<String>,
    /// The numbers of the lines that are not common to the section, counted from 1.
    pub own_lines: Vec<usize>,
    /// The directives of the section that are not about its structure.
    pub directives: Vec<String>,
    pub annotations: Vec<Annotation>,
}

/// The text after `//~`.
pub(super) struct Annotation {
    /// The number of the model's line that it follows.
    pub line: usize,
    pub text: String,
}

impl Variant {
    pub(super) fn text(&self) -> String {
        self.lines.join("\n")
    }

    fn push(&mut self, line: &str) {
        self.lines.push(line.to_owned());
        self.own_lines.push(self.lines.len());
    }
}

/// The part of a section that is being read.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Part {
    #[default]
    Prelude,
    Lines,
    Paragraphs,
    Ending,
}

/// Variants with a common beginning and ending.
#[derive(Default)]
struct Section {
    part: Part,
    directives: Vec<String>,
    prelude: Vec<String>,
    variants: Vec<Variant>,
    /// Whether no blank line has followed the last variant.
    is_open: bool,
}

impl Section {
    fn read_directive(&mut self, number: usize, directive: &str) {
        match (self.part, directive) {
            (Part::Prelude, "each line") => self.part = Part::Lines,
            (Part::Prelude, "each paragraph") => self.part = Part::Paragraphs,
            (Part::Prelude, _) => self.directives.push(directive.to_owned()),
            (Part::Lines | Part::Paragraphs, "end") => self.part = Part::Ending,
            _ => panic!("line {number}: `{directive}` is misplaced"),
        }
    }

    fn start_variant(&mut self, start: usize, code: &str) {
        let lines = self.prelude.clone();
        let directives = self.directives.clone();
        let mut variant = Variant { start, lines, directives, ..Variant::default() };
        variant.push(code);

        self.variants.push(variant);
        self.is_open = true;
    }

    fn read_code(&mut self, number: usize, code: &str) {
        match self.part {
            Part::Prelude => self.prelude.push(code.to_owned()),
            Part::Paragraphs if self.is_open => self.variants.last_mut().unwrap().push(code),
            Part::Lines | Part::Paragraphs => self.start_variant(number, code),
            Part::Ending => self.variants.iter_mut().for_each(|variant| variant.lines.push(code.to_owned())),
        }
    }

    fn read_annotation(&mut self, number: usize, text: &str) {
        assert!(matches!(self.part, Part::Lines | Part::Paragraphs), "line {number} is not in a variant");
        if !self.is_open {
            self.start_variant(number, "");
        }

        let variant = self.variants.last_mut().unwrap();
        variant.annotations.push(Annotation { line: variant.lines.len(), text: text.trim().to_owned() });
    }
}

/// Reads the variants of a text in which comments start with `comment`.
pub(super) fn read(text: &str, comment: &str) -> Vec<Variant> {
    let mut sections = vec![Section::default()];
    for (number, line) in (1..).zip(text.lines()) {
        for mark in ['~', '@'] {
            assert!(
                !line.contains(&format!("{comment} {mark}")),
                "line {number}: remove the space before `{mark}`"
            );
        }

        let section = sections.last_mut().unwrap();
        if let Some(directive) = line.trim().strip_prefix(&format!("{comment}@")) {
            match directive.trim() {
                "section" => sections.push(Section::default()),
                other => section.read_directive(number, other),
            }
        } else if let Some((code, annotation)) = line.split_once(&format!("{comment}~")) {
            if !code.trim().is_empty() {
                section.read_code(number, code.trim_end());
            }
            section.read_annotation(number, annotation);
        } else if line.trim().is_empty() {
            section.is_open = false;
        } else if !line.starts_with(comment) {
            section.read_code(number, line);
        }
    }

    assert!(sections.iter().all(|section| !section.variants.is_empty()), "a section has no variant");
    sections.into_iter().flat_map(|section| section.variants).collect()
}

/// A function that compares a variant from the file with this path with its annotations, and describes a difference.
type Check = fn(&str, &Variant) -> Result<(), String>;

fn check_file(path: &str, check: Check) {
    let comment = if path.ends_with(".labs") { "#" } else { "//" };
    let mut failures = Vec::new();
    for variant in read(&corpus::read(path).text, comment) {
        if let Err(difference) = check(path, &variant) {
            failures.push(format!("{path}:{}: {difference}", variant.start));
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Returns one test for each file at or below the folder `top`.
pub(super) fn tests(top: &str, tier: Tier, check: Check) -> Vec<Test> {
    let mut tests = Vec::new();
    for folder in corpus::folders(top) {
        for name in corpus::models(&folder) {
            let path = format!("{folder}/{name}");
            tests.push(Test::new(path.clone(), tier, move || check_file(&path, check)));
        }
    }
    assert!(!tests.is_empty(), "{top} has no models");
    tests
}
