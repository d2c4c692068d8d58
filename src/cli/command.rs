//! The definition of commands, and the parsing of the command line.
//!
//! An invocation is parsed with the definition of its own command only, because building all definitions
//! takes longer than a small proof. The full definition is built only for help and error messages.

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::{ArgMatches, Args, ColorChoice};
use itertools::Itertools;
use paramcheck_interface::Info;
use paramcheck_text::nearest::nearest;
use paramcheck_text::printable;

use super::commands::{COMMANDS, check};
use super::error::Error;
use super::options::{self, GlobalOptions};
use super::session::Session;
use super::wildcards;
use crate::languages::Languages;

/// The arguments of a command.
pub(super) trait Run: Args {
    /// Runs the command. The exit code is the most severe one passed to [`Session::raise`].
    fn run(&self, session: &mut Session) -> Result<(), Error>;
}

/// An entry of [`COMMANDS`].
pub(super) struct Command {
    /// The name on the command line.
    pub name: &'static str,
    /// Runs the command on its parsed arguments.
    pub run: fn(&ArgMatches, &mut Session) -> Result<(), Error>,
    /// Whether exit code 0 is a verdict, which the command can give only if it runs to its end.
    pub has_verdict: bool,
    about: &'static str,
    is_hidden: bool,
    supports: fn(&Info) -> bool,
    add_arguments: fn(clap::Command) -> clap::Command,
}

impl Command {
    /// Creates the command with the arguments `A`. `about` is its summary in `--help`.
    pub(super) const fn new<A: Run>(name: &'static str, about: &'static str) -> Self {
        let run = |matches: &ArgMatches, session: &mut Session| A::from_arg_matches(matches)?.run(session);
        Command {
            name,
            run,
            has_verdict: true,
            about,
            is_hidden: false,
            supports: |_| true,
            add_arguments: A::augment_args,
        }
    }

    /// Marks a command that only prints a text. It still succeeds if the reader closes the pipe early.
    pub(super) const fn without_verdict(self) -> Self {
        Command { has_verdict: false, ..self }
    }

    /// Hides the command from the list in `--help`.
    pub(super) const fn hidden(self) -> Self {
        Command { is_hidden: true, ..self }
    }

    /// Limits the help to the options and values of the languages that the command `supports`.
    pub(super) const fn only_for(self, supports: fn(&Info) -> bool) -> Self {
        Command { supports, ..self }
    }

    /// Like [`Command::only_for`], for the languages that have proofs for all sizes.
    pub(super) const fn only_for_all_sizes(self) -> Self {
        self.only_for(|info| info.has_replication || !info.invariants.is_empty())
    }

    fn definition(&self, languages: Languages) -> clap::Command {
        let command = GlobalOptions::augment_args((self.add_arguments)(clap::Command::new(self.name)));
        options::add_languages(command, languages, self.supports)
            .about(self.about)
            .long_about(None)
            .hide(self.is_hidden)
    }
}

/// Builds the definition of the whole command line, from which help, completions and the manual page are
/// generated.
pub fn definition(languages: Languages) -> clap::Command {
    let examples = languages.iter().flat_map(|language| language.info().examples);
    let examples: String =
        examples.map(|example| format!("  paramcheck {}\n      {}\n", example.name, example.help)).collect();
    let after_help = format!("Examples:\n{examples}\n{}", include_str!("help.md").trim_end());
    let commands = COMMANDS.iter().map(|command| match command.definition(languages) {
        check if command.name == check::COMMAND.name => check.after_help(&after_help),
        other => other,
    });
    check::COMMAND
        .definition(languages)
        .name("paramcheck")
        .about(
            "A parameterized model checker: proves safety and liveness of distributed systems for all sizes",
        )
        .override_usage("paramcheck [OPTIONS] FILE... [k=v]...\n       paramcheck COMMAND ...")
        .after_help(&after_help)
        .version(env!("CARGO_PKG_VERSION"))
        .long_version(LONG_VERSION.as_str())
        .max_term_width(100)
        .args_conflicts_with_subcommands(true)
        .subcommand_negates_reqs(true)
        .subcommands(commands)
}

/// The text of `paramcheck -h`, which fits on one screen.
fn overview() -> String {
    let listed = COMMANDS.iter().filter(|command| !command.is_hidden);
    let commands = listed.map(|command| format!("  {:<12}{}", command.name, command.about)).join("\n");
    include_str!("overview.txt").replace("{commands}", &commands)
}

/// The version and commit, the optional features, and the license.
static LONG_VERSION: std::sync::LazyLock<String> = std::sync::LazyLock::new(|| {
    let with = if cfg!(feature = "distributed") { "with" } else { "without" };
    let mona = if cfg!(feature = "mona") {
        "with MONA 1.4-18, which is licensed under the GNU General Public License, version 2 or later.\n\
         That license applies to this whole build. Other builds are under MIT or Apache-2.0."
    } else {
        "without MONA; `--engine mona` runs the installed program (see mona/README.md)\nLicense: MIT or Apache-2.0"
    };
    format!(
        "{}\n{with} the feature `distributed` (see docs/guides/cluster.md)\n{mona}",
        env!("PARAMCHECK_BUILD")
    )
});

/// The command line, split into the command and its arguments.
pub(super) struct Invocation {
    /// The supported languages.
    pub languages: Languages,
    /// The command; `check` if none is named.
    pub command: &'static Command,
    /// The command name as typed. It may also be `help`.
    word: Option<String>,
    /// The other arguments, without the program's name.
    rest: Vec<OsString>,
}

impl Invocation {
    /// Finds the command among `arguments`, which start with the program's name.
    pub(super) fn new(languages: Languages, arguments: Vec<OsString>) -> Self {
        let mut rest: Vec<OsString> = arguments.into_iter().skip(1).collect();
        let word =
            command_position(&rest, languages).map(|at| rest.remove(at).to_string_lossy().into_owned());
        let command = word.as_deref().and_then(find).unwrap_or(&check::COMMAND);
        if cfg!(windows) {
            rest = with_wildcards_expanded(&rest, languages);
        }
        Invocation { languages, command, word, rest }
    }

    /// Parses the arguments of the command.
    pub(super) fn parse(&self, color: ColorChoice) -> Result<ArgMatches, Error> {
        let parser = self.command.definition(self.languages).no_binary_name(true);
        let error = match parser.try_get_matches_from(&self.rest) {
            Ok(matches) if self.word.as_deref() != Some("help") => return Ok(matches),
            Ok(_) => clap::Error::new(ErrorKind::InvalidSubcommand),
            Err(error) => error,
        };
        // The message quotes arguments, which may be file names with control characters.
        let rest = self.rest.iter().map(|word| printable::escape(&word.to_string_lossy()));
        let words = ["paramcheck".to_owned()].into_iter().chain(self.word.clone()).chain(rest);
        let mut program = definition(self.languages).color(color);
        // The parser would use the replacement for `--help` too.
        if self.rest.iter().any(|word| word == "-h") {
            program = program.override_help(overview());
        }
        let error = program.try_get_matches_from(words).err().unwrap_or(error);
        Err(Error::Parser(error))
    }

    /// Returns the definition whose usage line accompanies errors in this invocation.
    pub(super) fn definition(&self, color: ColorChoice) -> clap::Command {
        let mut program = definition(self.languages).color(color);
        program.build();
        self.word.as_ref().and_then(|word| program.find_subcommand(word)).cloned().unwrap_or(program)
    }
}

fn find(word: &str) -> Option<&'static Command> {
    COMMANDS.iter().find(|command| command.name == word)
}

/// Returns the position of the first word that is neither an option nor an option's value, if that word is a
/// command.
fn command_position(words: &[OsString], languages: Languages) -> Option<usize> {
    let is_command = |word: &str| word == "help" || find(word).is_some();
    let last = words.iter().rposition(|word| word.to_str().is_some_and(is_command))?;
    let program = std::cell::LazyCell::new(|| definition(languages));
    let mut position = 0;
    while position <= last {
        let word = words.get(position)?.to_str()?;
        if !word.starts_with('-') || word == "-" {
            return is_command(word).then_some(position);
        }
        if ["--", "-h", "--help", "-V", "--version"].contains(&word) {
            return None;
        }
        position += 1 + usize::from(takes_value(&program, word));
    }
    None
}

/// Whether `word` is an option whose value is the next word. An option has the same meaning in every command.
fn takes_value(program: &clap::Command, word: &str) -> bool {
    program.get_subcommands().flat_map(clap::Command::get_arguments).any(|option| {
        let is_short = option.get_short().is_some_and(|short| word == format!("-{short}"));
        let is_long = option.get_long().is_some_and(|long| word.strip_prefix("--") == Some(long));
        (is_short || is_long) && option.get_action().takes_values()
    })
}

/// Expands the wildcards in `words`, except in options and their values.
fn with_wildcards_expanded(words: &[OsString], languages: Languages) -> Vec<OsString> {
    let program = std::cell::LazyCell::new(|| definition(languages));
    let is_value = |position: usize| {
        let previous = words[..position].last().and_then(|word| word.to_str());
        previous.is_some_and(|word| word.starts_with('-') && takes_value(&program, word))
    };

    let mut expanded = Vec::new();
    for (position, word) in words.iter().enumerate() {
        match word.to_str() {
            Some(text) if wildcards::is_pattern(text) && !text.starts_with('-') && !is_value(position) => {
                expanded.extend(wildcards::expand(text));
            }
            _ => expanded.push(word.clone()),
        }
    }
    expanded
}

/// Returns the command of which `word` is probably a misspelling or a synonym.
pub(super) fn nearest_command(word: &str) -> Option<&'static str> {
    const CHECKING: [&str; 6] = ["analyze", "decide", "prove", "run", "solve", "verify"];
    let commands = COMMANDS.iter().filter(|command| !command.is_hidden).map(|command| command.name);
    let near = nearest(word, commands.chain(["help"]).chain(CHECKING))?;
    Some(if CHECKING.contains(&near) { check::COMMAND.name } else { near })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wildcards_are_expanded_only_in_file_names() {
        let words =
            ["--quiet", "LICENSE-M*", "-p", "LICENSE-M*", "--error=*", "LICENSE-A?ACHE"].map(OsString::from);
        let expected = ["--quiet", "LICENSE-MIT", "-p", "LICENSE-M*", "--error=*", "LICENSE-APACHE"];
        assert_eq!(with_wildcards_expanded(&words, crate::languages::ALL), expected);
    }
}
