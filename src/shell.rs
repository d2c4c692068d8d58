//! Formats suggested commands for the shell of this system: a POSIX shell, or `cmd` and PowerShell on Windows.

use itertools::Itertools;
use paramcheck_interface::{Schedule, Settings};

/// Formats a command about the model in `path`. `command` is the command's name, followed by its options.
/// `language` is given only if the extension does not imply it.
pub(crate) fn format_command(
    path: &str,
    language: Option<&str>,
    settings: &Settings,
    command: &[String],
) -> String {
    let (name, options) = command.split_first().map_or(("", command), |(name, options)| (name, options));
    let may_be_command = path != "-" && !path.contains(['.', '/']);
    let mut words =
        ["paramcheck", name].map(str::to_owned).into_iter().filter(|word| word != "check").collect_vec();
    words.push(if may_be_command { format!("./{path}") } else { argument(path) });
    let Settings { parameters, replicated, schedule, fairness, options: language_options } = settings;
    for (name, value) in parameters {
        if !options.iter().any(|option| option.split_once('=').is_some_and(|(given, _)| given == name)) {
            words.push(format!("{name}={value}"));
        }
    }
    words.extend(replicated.iter().map(|name| format!("{name}=any")));
    let common = [
        ("language", language),
        ("schedule", (*schedule != Schedule::Any).then(|| schedule.name())),
        ("fairness", fairness.map(|fairness| fairness.name())),
    ];
    let settings = common.into_iter().filter_map(|(name, value)| Some((name, value?)));
    for (name, value) in
        settings.chain(language_options.iter().map(|(name, value)| (name.as_str(), value.as_str())))
    {
        let option = format!("--{name}");
        if !options.contains(&option) {
            words.push(option);
            words.extend((value != "true").then(|| value.to_owned()));
        }
    }
    words.iter().chain(options).map(|word| quoted(word)).join(" ")
}

/// Formats a path so that it cannot be mistaken for an option.
pub(crate) fn argument(path: &str) -> String {
    if path != "-" && path.starts_with('-') { format!("./{path}") } else { path.to_owned() }
}

/// Quotes `text` as one word for the shell of this system.
pub(crate) fn quoted(text: &str) -> String {
    if cfg!(windows) { quoted_for_windows(text) } else { quoted_for_posix(text) }
}

/// Whether `text` is a word of letters, digits and `punctuation`.
fn is_plain(text: &str, punctuation: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || punctuation.contains(c))
}

fn quoted_for_posix(text: &str) -> String {
    if is_plain(text, "-_./:=,+@%") {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// Quotes `text` for both `cmd` and PowerShell. If no spelling suits both, PowerShell is preferred.
fn quoted_for_windows(text: &str) -> String {
    if is_plain(text, "-_./:=+") {
        return text.to_owned();
    }
    if text.contains(['$', '`', '"']) {
        return format!("'{}'", text.replace('\'', "''"));
    }

    // Backslashes are special only before a quote.
    let trailing_backslashes = &text[text.trim_end_matches('\\').len()..];
    format!("\"{text}{trailing_backslashes}\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_quoted_for_each_shell() {
        for (text, posix, windows) in [
            ("sub/a.rws", "sub/a.rws", "sub/a.rws"),
            (r"sub\a.rws", r"'sub\a.rws'", r#""sub\a.rws""#),
            (r"my models\", r"'my models\'", r#""my models\\""#),
            ("e = #a > 1 & !b", "'e = #a > 1 & !b'", r#""e = #a > 1 & !b""#),
            ("2,3", "2,3", r#""2,3""#),
            ("'a", r"''\''a'", r#""'a""#),
            ("$it's", r"'$it'\''s'", "'$it''s'"),
            ("", "''", r#""""#),
        ] {
            assert_eq!([quoted_for_posix(text), quoted_for_windows(text)], [posix, windows]);
        }
    }
}
