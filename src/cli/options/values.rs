//! Parsers for option values.

use std::collections::BTreeMap;
use std::num::{IntErrorKind, ParseIntError};
use std::time::Duration;

use itertools::Itertools;
use paramcheck_driver::codes;
use paramcheck_interface::{Bounds, Fairness, Schedule, Selection};
use paramcheck_text::diagnostic::{Code, Severity};
use paramcheck_text::nearest::{nearest, suggestion};

use super::AssumedFairness;

const MAX_SIZE: usize = 10_000;
/// The largest value of `--instance`. Finding an instance by its number enumerates all earlier ones.
const MAX_INSTANCE: usize = 1_000_000;
const MAX_THREADS: usize = 1024;

/// Warnings that `--deny` turns into errors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Denied {
    /// All warnings.
    All,
    /// The warnings with this code.
    Kind(codes::Entry),
}

impl Denied {
    /// Whether a diagnostic with this code is denied.
    pub(in crate::cli) fn includes(self, code: Code) -> bool {
        match self {
            Denied::All => code.severity == Severity::Warning,
            Denied::Kind(kind) => kind.id == code.id,
        }
    }
}

pub(super) fn parse_denied(text: &str) -> Result<Denied, String> {
    const ALL: &str = "warnings";
    let text = text.trim();
    match codes::find(text) {
        _ if text.eq_ignore_ascii_case(ALL) => Ok(Denied::All),
        Some(code) if code.severity == Severity::Warning => Ok(Denied::Kind(code)),
        Some(code) => Err(format!("{} is already an error", code.id)),
        None => {
            let warnings = codes::all().filter(|code| code.severity == Severity::Warning).map(|code| code.id);
            let hint = match nearest(&text.to_uppercase(), warnings).or_else(|| nearest(text, [ALL])) {
                Some(near) => suggestion(near),
                None => format!("give `{ALL}`, or codes such as W0206."),
            };
            Err(format!("no warning has this code; {hint} `paramcheck explain` lists all codes"))
        }
    }
}

/// Parses a duration in seconds.
pub(in crate::cli) fn parse_seconds(text: &str) -> Result<Duration, String> {
    let seconds: f64 = text
        .parse()
        .ok()
        .filter(|seconds: &f64| !seconds.is_nan())
        .ok_or("give a number of seconds, as in 30 or 0.5")?;
    if seconds < 0.0 {
        return Err("the number of seconds cannot be negative".to_owned());
    }
    Duration::try_from_secs_f64(seconds).map_err(|_| "the duration is too long".to_owned())
}

pub(super) fn parse_mebibytes(text: &str) -> Result<u64, &'static str> {
    text.parse().ok().filter(|&number| number > 0).ok_or("give a whole number of MiB, at least 1")
}

/// Parses a natural number, which may contain underscores.
pub(in crate::cli) fn parse_count(text: &str) -> Result<usize, String> {
    text.replace('_', "").parse().map_err(|error: ParseIntError| match error.kind() {
        IntErrorKind::PosOverflow => format!("the number is too large: give at most {}", usize::MAX),
        _ => "give a whole number, as in 1000000".to_owned(),
    })
}

fn parse_up_to(text: &str, max: usize, hint: &str) -> Result<usize, String> {
    let number = parse_count(text).ok().filter(|number| (1..=max).contains(number));
    number.ok_or_else(|| format!("give a whole number from 1 to {max}{hint}"))
}

pub(super) fn parse_size(text: &str) -> Result<usize, String> {
    parse_up_to(text, MAX_SIZE, "; --tree selects a larger instance")
}

/// Parses a number for each of some types, as in the `example`.
fn parse_per_type(text: &str, example: &str) -> Result<BTreeMap<String, usize>, String> {
    let mut sizes = BTreeMap::new();
    for entry in text.split(',') {
        let parsed = entry
            .split_once('=')
            .and_then(|(name, size)| Some((name.trim(), parse_count(size.trim()).ok()?)));
        let Some((name, size)) = parsed.filter(|(name, _)| !name.is_empty()) else {
            return Err(format!("give each type a whole number, as in {example}"));
        };
        if sizes.insert(name.to_owned(), size).is_some() {
            return Err("give each type only once".to_owned());
        }
    }
    Ok(sizes)
}

pub(super) fn parse_bounds(text: &str) -> Result<Bounds, String> {
    if text.contains('=') {
        return parse_per_type(text, "Term=4,nat=1").map(Bounds::PerType);
    }
    let hint = "give a whole number, or one for each type, as in Term=4,nat=1";
    parse_count(text).map(Bounds::All).map_err(|_| hint.to_owned())
}

pub(super) fn parse_sizes(text: &str) -> Result<Selection, String> {
    if text.contains('=') {
        let sizes = parse_per_type(text, "Server=3,Client=2")?;
        if sizes.values().any(|size| *size > MAX_SIZE) {
            return Err(format!("give each type a whole number up to {MAX_SIZE}"));
        }
        return Ok(Selection::PerType(sizes));
    }
    let (first, last) = text.split_once("..").unwrap_or((text, text));
    let sizes = parse_size(first)?..=parse_size(last)?;
    if sizes.is_empty() {
        Err("the range is empty: give the smaller size first".to_owned())
    } else {
        Ok(Selection::Sizes(sizes))
    }
}

pub(super) fn parse_instance(text: &str) -> Result<usize, String> {
    parse_up_to(text, MAX_INSTANCE, "; --tree selects a later instance")
}

pub(super) fn parse_threads(text: &str) -> Result<usize, String> {
    parse_up_to(text, MAX_THREADS, "")
}

pub(super) fn parse_engine(text: &str) -> Result<String, String> {
    Ok(text.trim().to_owned())
}

/// Checks the names at once, since the methods themselves may never be asked for a result.
pub(super) fn parse_methods(list: &str) -> Result<String, String> {
    let mut known = paramcheck_rewriting_adapter::method_names();
    known.push(paramcheck_driver::BRIEF_NOVELTY_SWITCH.to_owned());
    match list.split(',').find(|name| !known.iter().any(|method| method == name)) {
        Some(name) => Err(format!("there is no method `{name}`; give some of {}", known.join(", "))),
        None => Ok(list.to_owned()),
    }
}

pub(super) fn parse_schedule(text: &str) -> Result<Schedule, String> {
    let found = Schedule::ALL.into_iter().find(|schedule| schedule.name() == text);
    found.ok_or_else(|| format!("give one of {}", Schedule::ALL.map(Schedule::name).iter().join(", ")))
}

pub(super) fn parse_fairness(text: &str) -> Result<AssumedFairness, &'static str> {
    match Fairness::ALL.into_iter().find(|fairness| fairness.name() == text) {
        None if text != "as-written" => Err("give one of as-written, none, weak, strong"),
        found => Ok(AssumedFairness(found)),
    }
}
