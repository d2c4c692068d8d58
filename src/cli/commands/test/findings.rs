//! Checks the model of one case of an `expected.toml`, and collects what the case can state about it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{self as driver, Request};
use paramcheck_expected::Case;
use paramcheck_interface::{
    CheckResult, Failure, Inclusion, Info, Model, Options, Property, PropertyId, Reason, StateSpace, Status,
};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

use crate::cli::supervisor;
use crate::languages::Languages;

/// The actual results of a [`Case`].
#[derive(Debug, Default)]
pub struct Findings {
    /// The errors and warnings from loading the model, followed by the warnings from checking it.
    pub diagnostics: Vec<Diagnostic>,
    /// The results for the listed properties, and for the default properties that ought to be listed.
    pub results: Vec<CheckResult>,
    /// The exact counts of the state space, if the case expects any.
    pub counts: BTreeMap<String, String>,
    /// Whether a limit or a missing solver has cut the check short, so that it may have missed warnings.
    pub is_cut_short: bool,
}

impl Findings {
    /// Whether the diagnostics are those that `case` lists. A check that was cut short may lack some of the listed
    /// warnings, so that the outcome does not depend on the speed of the machine.
    pub fn has_listed_diagnostics(&self, case: &Case) -> bool {
        let Some(listed) = &case.configuration.diagnostics else { return false };
        let mut found = self.diagnostics.iter().map(|diagnostic| diagnostic.code.id);
        if !self.is_cut_short {
            return found.eq(listed);
        }

        let mut remaining = listed.iter();
        found.all(|code| remaining.any(|other| other == code)) && remaining.all(|code| code.starts_with('W'))
    }
}

/// Loads the model of a case from `text`, checks its properties, and counts its states if the case expects
/// counts. The case overrides some of the `options`.
///
/// # Errors
/// The model loads but cannot be checked, and the case expects no diagnostics; a limit is reached during
/// loading; or an internal check fails.
pub fn run(
    all: Languages,
    case: &Case,
    text: Arc<SourceFile>,
    options: Options<'_>,
    budget: &Budget,
) -> Result<Findings, Failure> {
    let language = driver::language_of(all, &case.file, None)?;
    let loaded = driver::load(all, language, text, &case.configuration.settings, budget);
    let is_expected = case.configuration.diagnostics.is_some();
    let mut findings =
        match loaded.model.map(|mut model| check(&mut *model, language.info(), case, options, budget)) {
            Some(Err(Failure::Input(error))) if is_expected => {
                Findings { diagnostics: vec![error], ..Findings::default() }
            }
            Some(result) => result?,
            None => budget.check().map(|()| Findings::default())?,
        };
    findings.diagnostics.splice(..0, loaded.diagnostics);
    Ok(findings)
}

fn check(
    model: &mut dyn Model,
    info: &Info,
    case: &Case,
    options: Options<'_>,
    budget: &Budget,
) -> Result<Findings, Failure> {
    let configuration = &case.configuration;
    let mut diagnostics = Vec::new();
    for text in &configuration.properties {
        diagnostics.extend(declare(model, text)?);
    }
    let listed: BTreeSet<_> = case.results.iter().map(|result| &result.property).collect();
    let needs_all = case.position == 0 && !configuration.is_partial;
    let is_wanted = |property: &Property| {
        listed.contains(&property.name) || needs_all && property.inclusion == Inclusion::Default
    };
    let properties = model.properties().iter().positions(is_wanted).map(PropertyId::new).collect_vec();
    let has_counts = !configuration.counts.is_empty();
    let searches = properties.iter().unique_by(|id| model.properties()[id.index()].group).count();
    let searches = u32::try_from(searches + usize::from(has_counts)).unwrap_or(u32::MAX);
    let limited = configuration.time_limit.map(|limit| budget.within(limit.saturating_mul(searches)));
    let budget = limited.as_ref().unwrap_or(budget);
    let options = Options {
        max_states: configuration.max_states,
        // The value may come from the defaults for all models, so ignore it for languages without invariants.
        invariants: if info.invariants.is_empty() { None } else { configuration.invariants.as_deref() },
        memory: supervisor::memory_left(),
        ..options
    };
    let results = driver::check_with_defaults(model, &properties, &options, budget)?;
    let is_cut_short = budget.check().is_err() || results.iter().any(|result| hindrance(result).is_some());
    // The first result to finish carries a warning about the model, so only a sorted list is reproducible.
    let warnings = results.iter().flat_map(|result| result.warnings.iter().cloned());
    diagnostics.extend(warnings.sorted_by_key(|warning| (warning.code.id, warning.span())));

    let mut spaces = Vec::new();
    if has_counts {
        model.explore(&options, budget, &mut |space| spaces.push(space))?;
    }
    // The counts of an incomplete search are only lower bounds.
    let counts = spaces.iter().filter(|space| space.incomplete.is_none()).flat_map(counts).collect();
    Ok(Findings { diagnostics, results, counts, is_cut_short })
}

/// Adds the property that `text` declares to the model, and returns its warnings.
fn declare(model: &mut dyn Model, text: &str) -> Result<Vec<Diagnostic>, Failure> {
    let mut warnings = Vec::new();
    for problem in driver::select(model, &[Request { text: text.to_owned(), kind: None }]).problems {
        let diagnostic = problem.diagnostic;
        if diagnostic.is_error() {
            return Err(Failure::invalid(format!("invalid property `{text}`"), &diagnostic.message));
        }
        // The labels refer to the declaration, and not to the model.
        let message = format!("in the property `{text}`: {}", diagnostic.message);
        warnings.push(Diagnostic { message, labels: Vec::new(), ..diagnostic });
    }
    Ok(warnings)
}

/// Returns the values that `paramcheck explore` prints, by name.
fn counts(space: &StateSpace) -> Vec<(String, String)> {
    let others = [("transitions", &space.transitions), ("deadlocks", &space.deadlocks)];
    let others = others.into_iter().filter_map(|(key, count)| Some((key.to_owned(), count.clone()?)));
    let details = space.details.iter().map(|detail| (detail.key.to_owned(), detail.value.to_string()));
    details.chain(others).chain([("states".to_owned(), space.states.clone())]).collect()
}

/// Returns the cause of an unknown result, if it lies in the machine rather than in the model.
pub(super) fn hindrance(result: &CheckResult) -> Option<String> {
    if matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::EngineFailed) {
        return Some("a solver is missing or has failed".to_owned());
    }
    result.stop().filter(|stop| *stop != Stop::Work).map(|stop| stop.to_string())
}
