//! Determines the language of a file, and rejects settings and options that the language does not support.

use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Failure, Info, Language, Loaded, Options, Settings};
use paramcheck_text::source::SourceFile;

/// Returns the language that has `explicit` as its name or extension. Without `explicit`, the file's
/// extension decides, and the first language is the default.
///
/// # Errors
/// No language matches `explicit`.
pub fn language_of<'a>(
    languages: &[&'a dyn Language],
    file_name: &str,
    explicit: Option<&str>,
) -> Result<&'a dyn Language, Failure> {
    let has_extension =
        |word: &str| languages.iter().find(|language| language.info().extensions.contains(&word));
    let found = match explicit {
        Some(name) => {
            languages.iter().find(|language| language.info().name == name).or_else(|| has_extension(name))
        }
        None => languages
            .iter()
            .find(|language| matches_extension(language.info(), Path::new(file_name)))
            .or(languages.first()),
    };
    let names = languages.iter().map(|language| language.info().name);
    found
        .copied()
        .ok_or_else(|| no_such_value(format!("unknown language `{}`", explicit.unwrap_or_default()), names))
}

/// Whether `path` has one of the language's extensions, in uppercase or lowercase.
pub fn matches_extension(info: &Info, path: &Path) -> bool {
    path.extension()
        .is_some_and(|actual| info.extensions.iter().any(|extension| actual.eq_ignore_ascii_case(extension)))
}

/// Validates `settings` against the language's [`Info`], then loads the source.
pub fn load(
    languages: &[&dyn Language],
    language: &dyn Language,
    source: Arc<SourceFile>,
    settings: &Settings,
    budget: &Budget,
) -> Loaded {
    let Err(Failure::Input(diagnostic)) = validate_settings(languages, language.info(), settings) else {
        return language.load(source, settings, budget);
    };
    Loaded { diagnostics: vec![diagnostic], ..Loaded::default() }
}

/// Checks that the language supports everything in `settings`.
///
/// # Errors
/// A setting is not supported, or has an invalid value.
pub fn validate_settings(
    languages: &[&dyn Language],
    info: &Info,
    settings: &Settings,
) -> Result<(), Failure> {
    if let Some((name, value)) = settings.parameters.first_key_value() {
        require(languages, info, &format!("parameters such as `{name}={value}`"), &|info| {
            info.has_parameters
        })?;
    }
    if let Some(name) = settings.replicated.first() {
        require(languages, info, &format!("`{name}=any`"), &|info| info.has_replication)?;
    }
    let schedule = settings.schedule;
    let feature = format!("`--schedule {}`", schedule.name());
    require(languages, info, &feature, &|info| info.schedules.contains(&schedule))?;
    for (name, value) in &settings.options {
        let declared = |info: &Info| info.options.iter().find(|option| option.name == name).copied();
        require(languages, info, &format!("`--{name}`"), &|info| declared(info).is_some())?;
        let values = declared(info).map(|option| option.values).filter(|values| !values.is_empty());
        let values = values.unwrap_or(&["true", "false"]);
        if !values.contains(&value.as_str()) {
            return Err(no_such_value(
                format!("invalid value `{value}` for `--{name}`"),
                values.iter().copied(),
            ));
        }
    }
    Ok(())
}

/// Checks that the language supports everything in `options`.
///
/// # Errors
/// An option is not supported, or has an invalid value.
pub fn validate(languages: &[&dyn Language], info: &Info, options: &Options<'_>) -> Result<(), Failure> {
    if options.invariants.is_some() {
        require(languages, info, "`--invariants`", &|info| !info.invariants.is_empty())?;
    }
    let Some(reduction) = options.reduction else { return Ok(()) };
    require(languages, info, "`--reduction`", &|info| !info.reductions.is_empty())?;
    let names = info.reductions.iter().map(|choice| choice.name);
    match names.clone().contains(&reduction) {
        true => Ok(()),
        false => Err(no_such_value(format!("unknown reduction `{reduction}`"), names)),
    }
}

/// Checks that the language described by `info` satisfies `has`. `feature` names the requirement in the
/// message.
///
/// # Errors
/// The language lacks the feature. The hint lists the languages that support it.
pub fn require(
    languages: &[&dyn Language],
    info: &Info,
    feature: &str,
    has: &dyn Fn(&Info) -> bool,
) -> Result<(), Failure> {
    if has(info) {
        return Ok(());
    }
    let others = languages.iter().map(|language| language.info()).filter(|other| has(other));
    let help =
        match others.map(|other| format!("{} (.{})", other.title, other.extensions.join(", ."))).join(", ") {
            none if none.is_empty() => "no language supports this".to_owned(),
            others => format!("this is available for {others}"),
        };
    Err(Failure::unsupported(format!("no support for {feature} in {}", info.title), help))
}

pub(crate) fn no_such_value<'a>(message: String, mut possible: impl Iterator<Item = &'a str>) -> Failure {
    Failure::invalid(message, format!("possible values: {}", possible.join(", ")))
}

/// Parses the value of a parameter, `n=3`, or an inclusive range of values, `n=2..5`.
pub fn parse_parameter(text: &str) -> Option<(String, RangeInclusive<i64>)> {
    let (name, values) = text.split_once('=')?;
    let (first, last) = values.split_once("..").unwrap_or((values, values));
    let range = first.parse().ok()?..=last.parse().ok()?;
    let is_name = !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || c == '_');
    (is_name && !range.is_empty()).then(|| (name.to_owned(), range))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_parameter_is_a_value_or_a_nonempty_range() {
        assert_eq!(parse_parameter("n=-3"), Some(("n".to_owned(), -3..=-3)));
        assert_eq!(parse_parameter("n=2..5"), Some(("n".to_owned(), 2..=5)));
        for invalid in ["n", "=1", "n=", "n=5..2", "n=1..", "a/b=1", "n=99999999999999999999"] {
            assert_eq!(parse_parameter(invalid), None, "{invalid}");
        }
    }
}
