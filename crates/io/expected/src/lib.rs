//! The parser for `expected.toml`, which `paramcheck test` reads. `docs/guides/ci.md` describes the format.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_interface::{CheckResult, Extent, Fairness, Schedule, Settings, Status, Verdict};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_EXPECTATIONS;
use paramcheck_text::nearest::nearest;
use paramcheck_text::source::{SourceFile, Span};
use serde_json::Value as Json;
use toml_edit::{Array, Document, Item, Key, TableLike};

/// The name of the file.
pub const FILE_NAME: &str = "expected.toml";
/// The TOML key that holds a [`Configuration`].
const STAR: &str = "*";
/// The key of the expected diagnostic codes.
pub const DIAGNOSTICS: &str = "diagnostics";

/// The valid keys of a [`Configuration`], for suggestions.
const SETTINGS: &str = "parameters schedule fairness options time-limit max-states invariants \
                        partial properties counts diagnostics notes";
const VERDICTS: [Verdict; 3] = [Verdict::Proved, Verdict::Violated, Verdict::Unknown];

/// The contents of an `expected.toml`.
#[derive(Clone, Debug, Default)]
pub struct Expectations {
    /// The default configuration of all cases.
    pub defaults: Configuration,
    /// The cases. Cases of the same file are adjacent.
    pub cases: Vec<Case>,
}

/// The expected results for one model under one configuration.
#[derive(Clone, Debug)]
pub struct Case {
    /// The path of the model, relative to the folder.
    pub file: String,
    /// The index among the cases of the same file. The first case must list all default properties.
    pub position: usize,
    /// The settings and limits.
    pub configuration: Configuration,
    /// The expected results, in source order.
    pub results: Vec<Expectation>,
}

/// The settings and limits of a [`Case`], and the expectations about its model as a whole.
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
    /// Whether unlisted models and properties are skipped.
    pub is_partial: bool,
    /// Declarations of additional properties, as for `--property`.
    pub properties: Vec<String>,
    /// The expected state-space counts, in printed form.
    pub counts: BTreeMap<String, String>,
    /// The codes of the expected errors and warnings, if they are to be compared.
    pub diagnostics: Option<Vec<String>>,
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
    /// The expected result.
    pub outcome: Outcome,
    /// Free-form data about the result. It is not compared.
    pub notes: Json,
}

/// The comparable parts of a result. Parts that an expectation omits are not compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The verdict.
    pub verdict: Verdict,
    /// An alternative verdict that the expectation also accepts.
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

    /// Extracts all comparable parts of `result`.
    pub fn of(result: &CheckResult) -> Self {
        let mut outcome = Outcome::new(result.verdict());
        match &result.status {
            Status::Proved { proof } => {
                outcome.kinds = Some(proof.invariants.iter().cloned().sorted().collect());
                outcome.fairness = Some(result.scope.settings.fairness.unwrap_or_default());
            }
            Status::Violated { trace } => {
                outcome.steps = Some(trace.steps.len());
                if let Extent::Instance { size, .. } = result.scope.extent {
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

    /// Keeps only the parts of this outcome that are present in `pattern`.
    fn restricted_to(&self, pattern: &Outcome) -> Self {
        Outcome {
            verdict: self.verdict,
            or: None,
            size: pattern.size.and(self.size),
            steps: pattern.steps.and(self.steps),
            kinds: pattern.kinds.as_ref().and(self.kinds.clone()),
            fairness: pattern.fairness.and(self.fairness),
        }
    }

    /// Returns the outcome to record in place of `previous`. It has the same parts as `previous`, plus the
    /// size of a counterexample.
    pub fn replacing(&self, previous: Option<&Outcome>) -> Self {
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
/// The text is not valid TOML, or has invalid keys or values.
pub fn read(source: &SourceFile) -> Result<Expectations, Vec<Diagnostic>> {
    let document = Document::parse(source.text.as_str()).map_err(|error| {
        let message = format!("invalid TOML: {}", error.message().replace('\n', ", "));
        vec![problem(span(error.span()), message, "docs/guides/ci.md describes the format")]
    })?;
    let mut expectations = Expectations::default();
    let mut errors = Vec::new();
    let (defaults, files): (Vec<_>, Vec<_>) =
        entries(document.as_table()).partition(|entry| entry.key == STAR);
    errors.extend(defaults.iter().flat_map(|entry| expectations.defaults.read(entry)));
    for entry in files {
        let tables: Vec<&dyn TableLike> = match entry.item.as_array_of_tables() {
            Some(tables) => tables.iter().map(|table| table as &dyn TableLike).collect(),
            None => Vec::from_iter(entry.table(r#"["ring.rws"]"#).map_err(|error| errors.push(error))),
        };
        for (position, table) in tables.into_iter().enumerate() {
            let mut case = Case { position, ..Case::new(entry.key, &expectations.defaults) };
            errors.extend(entries(table).flat_map(|entry| case.read(&entry)));
            expectations.cases.push(case);
        }
    }
    if errors.is_empty() { Ok(expectations) } else { Err(errors) }
}

impl Case {
    /// Creates the first case of a file, with no expected results.
    pub fn new(file: &str, configuration: &Configuration) -> Self {
        Case { file: file.to_owned(), position: 0, configuration: configuration.clone(), results: Vec::new() }
    }

    /// Adds the configuration or result in `entry`, and returns its errors.
    fn read(&mut self, entry: &Entry<'_>) -> Vec<Diagnostic> {
        if entry.key == STAR {
            return self.configuration.read(entry);
        }
        let property = entry.key.to_owned();
        let span = entry.span;
        let notes = entry.item.get("notes").map(json).unwrap_or_default();
        let result = outcome(entry).map(|outcome| Expectation { property, span, outcome, notes });
        Vec::from_iter(result.map(|result| self.results.push(result)).err())
    }
}

fn span(range: Option<Range<usize>>) -> Span {
    range.map(|range| Span::new(range.start, range.end)).unwrap_or_default()
}

fn problem(span: Span, message: String, help: impl Into<String>) -> Diagnostic {
    Diagnostic::new(&BAD_EXPECTATIONS, message, span, "").help(help)
}

/// A key with its value.
struct Entry<'a> {
    key: &'a str,
    item: &'a Item,
    span: Span,
}

fn entries(table: &dyn TableLike) -> impl Iterator<Item = Entry<'_>> {
    let position = |key, item: &Item| span(table.key(key).and_then(Key::span).or(item.span()));
    table.iter().map(move |(key, item)| Entry { key, item, span: position(key, item) })
}

impl<'a> Entry<'a> {
    /// Returns `value`, or else an error saying that the entry must be `what`.
    fn require<T>(&self, value: Option<T>, what: &str, example: &str) -> Result<T, Diagnostic> {
        let message = || format!("`{}` must be {what}", self.key);
        value.ok_or_else(|| problem(self.span, message(), format!("for example: {example}")))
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

    fn strings(&self, example: &str) -> Result<Vec<String>, Diagnostic> {
        let strings = |array: &Array| array.iter().map(|value| value.as_str().map(str::to_owned)).collect();
        self.require(self.item.as_array().and_then(strings), "a list of strings", example)
    }

    /// Returns the element of `choices` that the value names.
    fn choice<T: Copy>(&self, choices: [T; 3], name: fn(T) -> &'static str) -> Result<T, Diagnostic> {
        choices.into_iter().find(|&choice| self.item.as_str() == Some(name(choice))).ok_or_else(|| {
            let help = one_of(self.item.as_str().unwrap_or_default(), &choices.map(name));
            problem(span(self.item.span()), format!("invalid value for `{}`", self.key), help)
        })
    }

    /// Returns the error for an unknown key. `keys` lists the valid keys, separated by spaces.
    fn unknown(&self, keys: &str) -> Diagnostic {
        let help = one_of(self.key, &keys.split(' ').collect_vec());
        problem(self.span, format!("unknown key `{}`", self.key), help)
    }
}

fn one_of(word: &str, words: &[&str]) -> String {
    match nearest(word, words.iter().copied()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => format!("use one of {}", words.iter().map(|word| format!("`{word}`")).join(", ")),
    }
}

impl Configuration {
    /// Applies the table in `entry`, and returns its errors.
    fn read(&mut self, entry: &Entry<'_>) -> Vec<Diagnostic> {
        match entry.table(r#""*" = { fairness = "weak" }"#) {
            Ok(table) => entries(table).filter_map(|entry| self.set(&entry).err()).collect(),
            Err(error) => vec![error],
        }
    }

    fn set(&mut self, entry: &Entry<'_>) -> Result<(), Diagnostic> {
        match entry.key {
            "parameters" => {
                for entry in entries(entry.table("parameters = { n = 3 }")?) {
                    if entry.item.as_str() == Some("any") {
                        self.settings.replicated.insert(entry.key.to_owned());
                        continue;
                    }
                    let value = entry.require(entry.item.as_integer(), "an integer", "n = 3")?;
                    self.settings.parameters.insert(entry.key.to_owned(), value);
                }
            }

            "schedule" => self.settings.schedule = entry.choice(Schedule::ALL, Schedule::name)?,
            "fairness" => self.settings.fairness = Some(entry.choice(Fairness::ALL, Fairness::name)?),
            "options" => {
                for entry in entries(entry.table("options = { wrap = true }")?) {
                    let value = match json(entry.item) {
                        scalar @ (Json::Bool(_) | Json::Number(_)) => scalar.to_string(),
                        _ => entry.string(r#"name = "value""#)?,
                    };
                    self.settings.options.insert(entry.key.to_owned(), value);
                }
            }

            "time-limit" => {
                let limit = json(entry.item).as_f64().and_then(|time| Duration::try_from_secs_f64(time).ok());
                self.time_limit = Some(entry.require(limit, "a number of seconds", "time-limit = 2.5")?);
            }
            "max-states" => self.max_states = Some(entry.count()?),
            "invariants" => self.invariants = Some(entry.string(r#"invariants = "trap,mutex""#)?),
            "partial" => {
                self.is_partial = entry.require(entry.item.as_bool(), "a Boolean", "partial = true")?
            }
            "properties" => self.properties = entry.strings(r#"properties = ["served = idle ~> busy"]"#)?,

            "counts" => {
                for entry in entries(entry.table("counts = { states = 12 }")?) {
                    self.counts.insert(entry.key.to_owned(), entry.count()?.to_string());
                }
            }

            DIAGNOSTICS => self.diagnostics = Some(entry.strings(r#"diagnostics = ["E0203"]"#)?),
            "notes" => self.notes = json(entry.item),

            _ => return Err(entry.unknown(SETTINGS)),
        }
        Ok(())
    }
}

/// Converts notes to JSON. The TOML parser bounds the recursion depth.
fn json(item: &Item) -> Json {
    if let Some(table) = item.as_table_like() {
        return table.iter().map(|(key, item)| (key, json(item))).collect();
    }
    if let Some(array) = item.as_array() {
        return array.iter().map(|value| json(&Item::Value(value.clone()))).collect();
    }
    let number = item.as_integer().map(Json::from).or(item.as_float().map(Json::from));
    let scalar = number.or(item.as_bool().map(Json::from)).or(item.as_str().map(Json::from));
    scalar.unwrap_or_else(|| item.to_string().trim().into())
}

fn outcome(entry: &Entry<'_>) -> Result<Outcome, Diagnostic> {
    const EXAMPLE: &str = r#""proved", or { verdict = "violated", steps = 3 }"#;
    if entry.item.is_str() {
        return entry.choice(VERDICTS, Verdict::name).map(Outcome::new);
    }
    let mut verdict = None;
    let mut outcome = Outcome::new(Verdict::Unknown);
    for part in entries(entry.require(entry.item.as_table_like(), "a result", EXAMPLE)?) {
        match part.key {
            "verdict" => verdict = Some(part.choice(VERDICTS, Verdict::name)?),
            "violated" => (verdict, outcome.size) = (Some(Verdict::Violated), Some(part.count()?)),
            "or" => outcome.or = Some(part.choice(VERDICTS, Verdict::name)?),
            "notes" => {}
            "size" => outcome.size = Some(part.count()?),
            "steps" => outcome.steps = Some(part.count()?),
            "fairness" => outcome.fairness = Some(part.choice(Fairness::ALL, Fairness::name)?),
            "kinds" => outcome.kinds = Some(part.strings(r#"kinds = ["trap", "linear:4"]"#)?),
            _ => return Err(part.unknown("verdict or violated size steps kinds fairness notes")),
        }
    }
    outcome.kinds.iter_mut().for_each(|kinds| kinds.sort());
    outcome.verdict = entry.require(verdict, "a result with a verdict", EXAMPLE)?;
    let is_misplaced = |is_set: bool, verdict| is_set && outcome.verdict != verdict;
    if is_misplaced(outcome.size.or(outcome.steps).is_some(), Verdict::Violated)
        || is_misplaced(outcome.kinds.is_some() || outcome.fairness.is_some(), Verdict::Proved)
    {
        let message = format!("a key does not apply to the verdict `{}`", outcome.verdict.name());
        let help = "`size` and `steps` belong to `violated`, `kinds` and `fairness` to `proved`";
        return Err(problem(entry.span, message, help));
    }
    Ok(outcome)
}
