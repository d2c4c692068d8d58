//! The format of `expected.toml`, which `paramcheck test` reads. It is described in `docs/testing.md`.

use std::fmt;
use std::ops::Range;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Answer, Extent, Fairness, Schedule, Settings, Status, Verdict};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_EXPECTATIONS;
use paramcheck_text::nearest::nearest;
use paramcheck_text::source::{SourceFile, Span};
use serde_json::Value as Json;
use toml_edit::{Document, Item, Key, TableLike};

/// The name of the file.
pub const FILE_NAME: &str = "expected.toml";
/// The key of a [`Configuration`].
pub(super) const CONFIGURATION: &str = "*";

const VERDICTS: [Verdict; 3] = [Verdict::Proved, Verdict::Violated, Verdict::Unknown];

/// The contents of an `expected.toml`.
#[derive(Clone, Debug, Default)]
pub struct Expectations {
    /// The configuration that all cases start from.
    pub defaults: Configuration,
    /// The cases. Those of one file are adjacent.
    pub cases: Vec<Case>,
}

/// The expected results for one model under one configuration.
#[derive(Clone, Debug)]
pub struct Case {
    /// The path of the model, relative to the folder.
    pub file: String,
    /// The position among the cases of its file. The first must list all default properties.
    pub position: usize,
    /// The settings and limits.
    pub configuration: Configuration,
    /// The results, in text order.
    pub results: Vec<Expectation>,
}

/// The settings and limits of a [`Case`].
#[derive(Clone, Debug, Default)]
pub struct Configuration {
    /// The settings.
    pub settings: Settings,
    /// The time limit for one search.
    pub time_limit: Option<Duration>,
    /// The value of `--max-states`.
    pub max_states: Option<usize>,
    /// The value of `--invariants`.
    pub invariants: Option<String>,
    /// Free-form data about the model. It is not compared.
    pub notes: Json,
}

/// The expected result for one property.
#[derive(Clone, Debug)]
pub struct Expectation {
    /// The property's name.
    pub property: String,
    /// The position of the name in `expected.toml`.
    pub span: Span,
    /// The result.
    pub outcome: Outcome,
    /// Free-form data about the result. It is not compared.
    pub notes: Json,
}

/// The parts of a result that can be compared. In an expectation, those that are absent are not compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The verdict.
    pub verdict: Verdict,
    /// In an expectation, another verdict that is acceptable.
    pub or: Option<Verdict>,
    /// The number of components in the counterexample.
    pub size: Option<usize>,
    /// The number of steps of the counterexample.
    pub steps: Option<usize>,
    /// The kinds of invariants that the proof uses, sorted.
    pub kinds: Option<Vec<String>>,
    /// The fairness that the proof needs.
    pub fairness: Option<Fairness>,
}

impl Outcome {
    fn new(verdict: Verdict) -> Self {
        Outcome { verdict, or: None, size: None, steps: None, kinds: None, fairness: None }
    }

    /// All parts of a result.
    pub fn of(answer: &Answer) -> Self {
        let mut outcome = Outcome::new(answer.verdict());
        match &answer.status {
            Status::Proved { proof } => {
                outcome.kinds = Some(proof.invariants.iter().cloned().sorted().collect());
                outcome.fairness = Some(answer.scope.settings.fairness.unwrap_or_default());
            }
            Status::Violated { trace } => {
                outcome.steps = Some(trace.steps.len());
                if let Extent::Instance { size, .. } = answer.scope.extent {
                    outcome.size = Some(size);
                }
            }
            Status::Unknown { .. } => {}
        }
        outcome
    }

    /// Whether `found` meets this expectation.
    pub fn admits(&self, found: &Outcome) -> bool {
        self.or == Some(found.verdict) || *self == Outcome { or: self.or, ..found.restricted_to(self) }
    }

    /// The parts of this outcome that `pattern` has.
    pub(super) fn restricted_to(&self, pattern: &Outcome) -> Self {
        Outcome {
            verdict: self.verdict,
            or: None,
            size: pattern.size.and(self.size),
            steps: pattern.steps.and(self.steps),
            kinds: pattern.kinds.as_ref().and(self.kinds.clone()),
            fairness: pattern.fairness.and(self.fairness),
        }
    }

    /// The outcome to record in place of `previous`: as detailed as that, and with the size of a counterexample.
    pub(super) fn replacing(&self, previous: Option<&Outcome>) -> Self {
        Outcome { size: self.size, ..self.restricted_to(previous.unwrap_or(&Outcome::new(self.verdict))) }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kinds = |kinds: &Vec<String>| match kinds.is_empty() {
            true => "without invariants".to_owned(),
            false => format!("by {}", kinds.join(" + ")),
        };
        let parts = [
            Some(self.verdict.name().to_owned()),
            self.size.map(|size| format!("with {}", plural(size, "component"))),
            self.steps.map(|steps| format!("in {}", plural(steps, "step"))),
            self.kinds.as_ref().map(kinds),
            self.fairness.map(|fairness| format!("with fairness {}", fairness.name())),
            self.or.map(|other| format!("or {}", other.name())),
        ];
        parts.iter().flatten().format(" ").fmt(formatter)
    }
}

/// Parses an `expected.toml`.
///
/// # Errors
/// The errors in the text.
pub fn read(source: &SourceFile) -> Result<Expectations, Vec<Diagnostic>> {
    let document = Document::parse(source.text.as_str()).map_err(|error| {
        let message = format!("invalid TOML: {}", error.message().replace('\n', ", "));
        vec![problem(error.span(), message, "docs/testing.md describes the format")]
    })?;
    let mut reader = Reader::default();
    let mut expectations = Expectations::default();
    let (defaults, files): (Vec<_>, Vec<_>) = entries(document.as_table()).partition(Entry::is_configuration);
    defaults.iter().for_each(|entry| reader.configuration(entry, &mut expectations.defaults));
    for entry in files {
        let tables: Vec<&dyn TableLike> = match entry.item.as_array_of_tables() {
            Some(tables) => tables.iter().map(|table| table as &dyn TableLike).collect(),
            None => Vec::from_iter(reader.keep(entry.table(r#"["ring.rws"]"#))),
        };
        for (position, table) in tables.into_iter().enumerate() {
            let mut case = Case { position, ..Case::new(entry.key, &expectations.defaults) };
            reader.case(table, &mut case);
            expectations.cases.push(case);
        }
    }
    if reader.diagnostics.is_empty() { Ok(expectations) } else { Err(reader.diagnostics) }
}

impl Case {
    /// The first case of a file, without results.
    pub(super) fn new(file: &str, configuration: &Configuration) -> Self {
        Case { file: file.to_owned(), position: 0, configuration: configuration.clone(), results: Vec::new() }
    }
}

fn problem(span: Option<Range<usize>>, message: String, help: impl Into<String>) -> Diagnostic {
    let span = span.map(|span| Span::new(span.start, span.end)).unwrap_or_default();
    Diagnostic::new(&BAD_EXPECTATIONS, message, span, "").help(help)
}

/// A key with its value.
struct Entry<'a> {
    key: &'a str,
    item: &'a Item,
    span: Option<Range<usize>>,
}

fn entries(table: &dyn TableLike) -> impl Iterator<Item = Entry<'_>> {
    table.iter().map(|(key, item)| Entry {
        key,
        item,
        span: table.key(key).and_then(Key::span).or(item.span()),
    })
}

impl<'a> Entry<'a> {
    fn is_configuration(&self) -> bool {
        self.key == CONFIGURATION
    }

    /// Returns `value`, or else the error that the entry must be `what`.
    fn require<T>(&self, value: Option<T>, what: &str, example: &str) -> Result<T, Diagnostic> {
        let message = || format!("`{}` must be {what}", self.key);
        value.ok_or_else(|| problem(self.span.clone(), message(), format!("for example: {example}")))
    }

    fn table(&self, example: &str) -> Result<&'a dyn TableLike, Diagnostic> {
        self.require(self.item.as_table_like(), "a table", example)
    }

    fn count(&self) -> Result<usize, Diagnostic> {
        let count = self.item.as_integer().and_then(|number| usize::try_from(number).ok());
        self.require(count, "a natural number", &format!("{} = 3", self.key))
    }

    fn string(&self, example: &str) -> Result<String, Diagnostic> {
        self.require(self.item.as_str().map(str::to_owned), "a string", example)
    }

    /// The one of `choices` whose name is the value.
    fn choice<T: Copy>(&self, choices: [T; 3], name: fn(T) -> &'static str) -> Result<T, Diagnostic> {
        choices.into_iter().find(|&choice| self.item.as_str() == Some(name(choice))).ok_or_else(|| {
            let help = one_of(self.item.as_str().unwrap_or_default(), &choices.map(name));
            problem(self.item.span(), format!("invalid value for `{}`", self.key), help)
        })
    }

    fn unknown(&self, keys: &[&str]) -> Diagnostic {
        problem(self.span.clone(), format!("unknown key `{}`", self.key), one_of(self.key, keys))
    }
}

fn one_of(word: &str, words: &[&str]) -> String {
    match nearest(word, words.iter().copied()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => format!("use one of {}", words.iter().map(|word| format!("`{word}`")).join(", ")),
    }
}

/// Collects errors, so that all are reported at once.
#[derive(Default)]
struct Reader {
    diagnostics: Vec<Diagnostic>,
}

impl Reader {
    fn keep<T>(&mut self, result: Result<T, Diagnostic>) -> Option<T> {
        result.map_err(|diagnostic| self.diagnostics.push(diagnostic)).ok()
    }

    fn case(&mut self, table: &dyn TableLike, case: &mut Case) {
        for entry in entries(table) {
            if entry.is_configuration() {
                self.configuration(&entry, &mut case.configuration);
            } else if let Some(outcome) = self.keep(outcome(&entry)) {
                let span = entry.span.map(|span| Span::new(span.start, span.end)).unwrap_or_default();
                let notes = entry.item.get("notes").map(json).unwrap_or_default();
                case.results.push(Expectation { property: entry.key.to_owned(), span, outcome, notes });
            }
        }
    }

    fn configuration(&mut self, entry: &Entry<'_>, configuration: &mut Configuration) {
        let table = self.keep(entry.table(r#""*" = { fairness = "weak" }"#));
        for entry in table.into_iter().flat_map(entries) {
            self.keep(configure(&entry, configuration));
        }
    }
}

fn configure(entry: &Entry<'_>, configuration: &mut Configuration) -> Result<(), Diagnostic> {
    const KEYS: [&str; 8] =
        ["parameters", "schedule", "fairness", "options", "time-limit", "max-states", "invariants", "notes"];
    let settings = &mut configuration.settings;
    match entry.key {
        "parameters" => {
            for entry in entries(entry.table("parameters = { n = 3 }")?) {
                let value = entry.require(entry.item.as_integer(), "an integer", "n = 3")?;
                settings.parameters.insert(entry.key.to_owned(), value);
            }
        }
        "schedule" => settings.schedule = entry.choice(Schedule::ALL, Schedule::name)?,
        "fairness" => settings.fairness = Some(entry.choice(Fairness::ALL, Fairness::name)?),
        "options" => {
            for entry in entries(entry.table("options = { wrap = true }")?) {
                let item = entry.item;
                let other =
                    item.as_bool().map(|flag| flag.to_string()).or(item.as_integer().map(|n| n.to_string()));
                let value = other.map_or_else(|| entry.string(r#"name = "value""#), Ok)?;
                settings.options.insert(entry.key.to_owned(), value);
            }
        }
        "time-limit" => {
            let seconds = entry.item.as_float().or(entry.item.as_integer().map(|seconds| seconds as f64));
            let limit = seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
            configuration.time_limit =
                Some(entry.require(limit, "a number of seconds", "time-limit = 2.5")?);
        }
        "max-states" => configuration.max_states = Some(entry.count()?),
        "invariants" => configuration.invariants = Some(entry.string(r#"invariants = "trap,mutex""#)?),
        "notes" => configuration.notes = json(entry.item),
        _ => return Err(entry.unknown(&KEYS)),
    }
    Ok(())
}

/// Converts notes. The TOML parser bounds their depth.
fn json(item: &Item) -> Json {
    if let Some(table) = item.as_table_like() {
        return table.iter().map(|(key, item)| (key, json(item))).collect();
    }
    if let Some(array) = item.as_array() {
        return array.iter().map(|value| json(&Item::Value(value.clone()))).collect();
    }
    let scalar = item.as_bool().map(Json::from).or(item.as_integer().map(Json::from));
    scalar.or(item.as_str().map(Json::from)).unwrap_or_else(|| item.to_string().trim().into())
}

fn outcome(entry: &Entry<'_>) -> Result<Outcome, Diagnostic> {
    const EXAMPLE: &str = r#""proved", or { verdict = "violated", steps = 3 }"#;
    if entry.item.is_str() {
        return entry.choice(VERDICTS, Verdict::name).map(Outcome::new);
    }
    let (mut verdict, mut outcome) = (None, Outcome::new(Verdict::Unknown));
    for part in entries(entry.require(entry.item.as_table_like(), "a result", EXAMPLE)?) {
        match part.key {
            "verdict" => verdict = Some(part.choice(VERDICTS, Verdict::name)?),
            "violated" => (verdict, outcome.size) = (Some(Verdict::Violated), Some(part.count()?)),
            "or" => outcome.or = Some(part.choice(VERDICTS, Verdict::name)?),
            "notes" => {}
            "size" => outcome.size = Some(part.count()?),
            "steps" => outcome.steps = Some(part.count()?),
            "fairness" => outcome.fairness = Some(part.choice(Fairness::ALL, Fairness::name)?),
            "kinds" => {
                let kinds =
                    part.item.as_array().into_iter().flatten().map(|kind| kind.as_str().map(str::to_owned));
                let kinds = kinds.sorted().collect::<Option<Vec<_>>>().filter(|_| part.item.is_array());
                outcome.kinds =
                    Some(part.require(kinds, "a list of strings", r#"kinds = ["trap", "linear:4"]"#)?);
            }
            _ => {
                return Err(part
                    .unknown(&["verdict", "or", "violated", "size", "steps", "kinds", "fairness", "notes"]));
            }
        }
    }
    outcome.verdict = entry.require(verdict, "a result with a verdict", EXAMPLE)?;
    let has_counterexample = outcome.size.is_some() || outcome.steps.is_some();
    let has_proof = outcome.kinds.is_some() || outcome.fairness.is_some();
    if has_counterexample && outcome.verdict != Verdict::Violated
        || has_proof && outcome.verdict != Verdict::Proved
    {
        let message = format!("a key does not apply to the verdict `{}`", outcome.verdict.name());
        let help = "`size` and `steps` belong to `violated`, `kinds` and `fairness` to `proved`";
        return Err(problem(entry.span.clone(), message, help));
    }
    Ok(outcome)
}
