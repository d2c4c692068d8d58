//! Options shared by several commands, in groups that each command flattens into its arguments.
//!
//! Each option is defined once, so it has one help text and one default. Language-specific options come from
//! the language's [`Info`](paramcheck_interface::Info).

mod values;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Arg, ArgAction, ArgGroup, ArgMatches, Args, ColorChoice, FromArgMatches, ValueHint};
use itertools::Itertools;
use paramcheck_driver::Sampling;
use paramcheck_interface::{Bounds, Choice, Fairness, Info, Options, Schedule, Selection, Template};

pub(super) use self::values::{Denied, parse_count, parse_seconds};
use super::supervisor;
use crate::languages::Languages;
use crate::library::default_options;

const MODEL: &str = "Model";
/// The heading of the options that select properties.
pub(super) const PROPERTIES: &str = "Properties";
const SCOPE: &str = "Scope";
/// The heading of the options that control a search.
pub(super) const ENGINE: &str = "Engine";
const LIMITS: &str = "Limits";
/// The heading of the options that control output.
pub(super) const OUTPUT: &str = "Output";

/// The options of every command.
#[derive(Args)]
pub(super) struct GlobalOptions {
    /// Use colors: auto (on terminals; the default), always or never
    #[arg(long, value_name = "WHEN", value_enum, default_value_t, help_heading = OUTPUT)]
    #[arg(hide_possible_values = true, hide_default_value = true)]
    pub color: ColorChoice,
    /// Treat these warnings as errors: `warnings` for all, or a list of codes
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = values::parse_denied)]
    #[arg(help_heading = OUTPUT)]
    pub deny: Vec<Denied>,
}

/// Finds the value of `--color` before parsing, so that it also applies to the parser's own messages.
pub(super) fn color_of(arguments: &[OsString]) -> ColorChoice {
    let words =
        arguments.iter().filter_map(|word| word.to_str()).take_while(|&word| word != "--").chain([""]);
    let values = words.tuple_windows().filter_map(|(word, next)| {
        if word == "--color" { Some(next) } else { word.strip_prefix("--color=") }
    });
    values.filter_map(|value| value.parse().ok()).last().unwrap_or_default()
}

/// `FILE... [k=v]...` and the settings. See [`model`](super::model) for its methods.
#[derive(Args)]
pub(super) struct ModelOptions {
    /// The model (`-` is standard input) and its parameter values, as in n=3 or the range n=2..5
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    pub words: Vec<PathBuf>,
    #[command(flatten)]
    pub settings: SettingOptions,
}

/// The options that determine the semantics of a model.
#[derive(Args)]
pub(super) struct SettingOptions {
    #[command(flatten)]
    pub language: LanguageName,
    /// The order in which agents act: any (the default), round-robin or strict-turns
    #[arg(long, value_name = "ORDER", value_parser = values::parse_schedule, help_heading = MODEL)]
    pub schedule: Option<Schedule>,
    /// The fairness assumed for liveness: as-written (the default), none, weak or strong
    #[arg(long, value_name = "LEVEL", value_parser = values::parse_fairness, help_heading = MODEL)]
    pub fairness: Option<AssumedFairness>,
    #[command(flatten)]
    pub options: LanguageOptions,
}

/// The value of `--fairness`; `None` for `as-written`.
#[derive(Clone, Copy)]
pub(super) struct AssumedFairness(pub Option<Fairness>);

/// `--language`.
#[derive(Args)]
pub(super) struct LanguageName {
    /// The language of the model; by default, it is inferred from the file extension
    #[arg(long = "language", id = "language", value_name = "NAME", help_heading = MODEL)]
    pub name: Option<String>,
}

/// The values of the options that languages declare, as in `Settings::options`.
pub(super) struct LanguageOptions(pub BTreeMap<String, String>);

impl LanguageOptions {
    /// The group that [`add_languages`] fills.
    const GROUP: &str = "language-options";
}

impl Args for LanguageOptions {
    fn augment_args(command: clap::Command) -> clap::Command {
        command.group(ArgGroup::new(Self::GROUP).multiple(true))
    }

    fn augment_args_for_update(command: clap::Command) -> clap::Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for LanguageOptions {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let given = matches.get_many::<clap::Id>(Self::GROUP).into_iter().flatten();
        let value = |name: &clap::Id| Some(matches.get_raw(name.as_str())?.next()?.to_str()?.to_owned());
        Ok(LanguageOptions(given.filter_map(|name| Some((name.to_string(), value(name)?))).collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|options| *self = options)
    }
}

/// Lists the possible values in the long help of an option.
fn described(argument: Arg, choices: impl Iterator<Item = Choice>) -> Arg {
    let choices = choices.unique_by(|choice| choice.name);
    let lines: String = choices.map(|choice| format!("\n  {:<13} {}", choice.name, choice.help)).collect();
    let help = argument.get_help().map(ToString::to_string).unwrap_or_default();
    argument.long_help(help + &lines)
}

/// Completes the definition of a command with the options and values that the languages declare.
///
/// The help shows only those of the languages that the command `supports`. The others are still parsed, so that the
/// command can explain why it rejects them.
pub(super) fn add_languages(
    mut command: clap::Command,
    languages: Languages,
    supports: fn(&Info) -> bool,
) -> clap::Command {
    let all = || languages.iter().map(|language| language.info());
    let infos = || all().filter(|info| supports(info));
    let with_values = |argument: Arg, choices: fn(&Info) -> &'static [Choice]| {
        described(argument, infos().flat_map(choices).copied())
    };

    let bounds_runs = !matches!(command.get_name(), "crosscheck" | "explore");
    command = command.mut_args(|argument| match argument.get_id().as_str() {
        "max_steps" if !bounds_runs => argument.hide(true),
        "language" => {
            let names = all().map(|info| PossibleValue::new(info.name).hide(!supports(info)));
            argument.value_parser(PossibleValuesParser::new(names))
        }
        "schedule" if infos().all(|info| info.schedules == [Schedule::Any]) => argument.hide(true),
        "engine" if argument.get_long_help().is_none() => with_values(argument, |info| info.engines),
        "invariants" => with_values(argument, |info| info.invariants),

        "shape" => {
            let help = argument.get_help().map(ToString::to_string).unwrap_or_default();
            let line = |info: &Info, shape: &Template| {
                format!("\n  {:<14} {} ({})", shape.name, shape.help, info.title)
            };
            let lines = infos().flat_map(|info| info.templates.iter().map(move |shape| line(info, shape)));
            argument.long_help(help + &lines.collect::<String>())
        }

        "reduction" => with_values(argument, |info| info.reductions),
        "what" => described(
            argument,
            infos()
                .flat_map(|info| info.pictures.iter().chain(info.graphs))
                .chain([&super::commands::draw::TRACE])
                .map(|picture| Choice { name: picture.name, help: picture.help }),
        ),
        _ => argument,
    });

    if command.get_groups().all(|group| group.get_id() != LanguageOptions::GROUP) {
        return command;
    }

    let options = all().flat_map(|info| info.options.iter().map(move |option| (info, option)));
    command.args(options.unique_by(|(_, option)| option.name).map(|(info, option)| {
        let argument = Arg::new(option.name).long(option.name).help(option.help).help_heading(info.title);
        match option.values {
            [] => argument.action(ArgAction::SetTrue),
            values => argument.value_name("VALUE").value_parser(PossibleValuesParser::new(values)),
        }
        .hide(!supports(info))
        .group(LanguageOptions::GROUP)
    }))
}

/// `--property` and `--error`.
#[derive(Args, Clone, Default)]
pub(super) struct PropertyOptions {
    /// Select a property by name, or declare one in the model's syntax (repeatable)
    #[arg(long = "property", short = 'p', value_name = "PROPERTY", help_heading = PROPERTIES)]
    pub properties: Vec<String>,
    /// Like --property, for an error condition: `deadlock`, a name, or 'two = #busy >= 2' (repeatable)
    #[arg(long = "error", value_name = "ERROR", help_heading = PROPERTIES)]
    pub errors: Vec<String>,
}

impl PropertyOptions {
    /// Whether the command line selects any property.
    pub(super) fn is_given(&self) -> bool {
        !self.properties.is_empty() || !self.errors.is_empty()
    }
}

/// The options that select an instance, and a state of it.
#[derive(Args)]
pub(super) struct StateOptions {
    #[command(flatten)]
    pub instances: ScopeOptions,
    /// A state of the instance, as in 'Phil#1=eat, Fork#2=busy'; other components are in their initial state
    #[arg(long, value_name = "STATE", conflicts_with = "trace", help_heading = SCOPE)]
    pub marking: Option<String>,
}

impl StateOptions {
    /// Whether the command line selects instances or a state.
    pub(super) fn is_given(&self) -> bool {
        self.instances.is_given() || self.marking.is_some()
    }
}

/// The options that select instances of a parameterized model.
#[derive(Args)]
pub(super) struct ScopeOptions {
    /// Select the instances with N, or A to B, components, or as in Server=3,Client=2. A command that needs a
    /// single instance uses a balanced tree
    #[arg(long, value_name = "N|A..B", value_parser = values::parse_sizes, help_heading = SCOPE)]
    #[arg(allow_negative_numbers = true, conflicts_with_all = ["max_size", "tree"])]
    size: Option<Selection>,
    #[command(flatten)]
    up_to: MaxSize,
    /// Select the K-th instance of this --size, as listed by `instances`
    #[arg(long, value_name = "K", value_parser = values::parse_instance, help_heading = SCOPE)]
    #[arg(allow_negative_numbers = true, requires = "size", conflicts_with_all = ["max_size", "tree"])]
    instance: Option<usize>,
    /// Select the instance with this rewriting tree, as in 'Ring.1(Chain.2^3(Chain.1))'
    #[arg(long, value_name = "TERM", conflicts_with = "max_size", help_heading = SCOPE)]
    tree: Option<String>,
    /// The greatest natural number and length in the selected instances, or as in Term=4,nat=1 (default: 3 or more)
    #[arg(long, value_name = "N", value_parser = values::parse_bounds, help_heading = SCOPE)]
    #[arg(allow_negative_numbers = true)]
    bound: Option<Bounds>,
}

impl ScopeOptions {
    /// Whether the command line selects instances.
    pub(super) fn is_given(&self) -> bool {
        self.has_size() || self.bound.is_some()
    }

    /// Whether the command line selects the components of the instances.
    pub(super) fn has_size(&self) -> bool {
        self.size.is_some() || self.up_to.max_size.is_some() || self.tree.is_some()
    }

    /// Whether the command line gives bounds.
    pub(super) fn has_bound(&self) -> bool {
        self.bound.is_some()
    }

    /// Like [`Self::selection`], with the `default` components unless the command line selects some.
    pub(super) fn selection_or(&self, default: Selection) -> Result<Selection, super::Error> {
        let instances = self.instances()?.unwrap_or(default);
        Ok(match self.bound.clone() {
            Some(bounds) => Selection::Bounded { instances: Some(Box::new(instances)), bounds },
            None => instances,
        })
    }

    /// Returns the selected instances, if any.
    pub(super) fn selection(&self) -> Result<Option<Selection>, super::Error> {
        let instances = self.instances()?;
        Ok(match self.bound.clone() {
            Some(bounds) => Some(Selection::Bounded { instances: instances.map(Box::new), bounds }),
            None => instances,
        })
    }

    /// Like [`Self::selection`], but ignores `--bound`.
    fn instances(&self) -> Result<Option<Selection>, super::Error> {
        Ok(match (&self.size, self.instance) {
            (Some(Selection::Sizes(sizes)), Some(number)) if sizes.start() == sizes.end() => {
                Some(Selection::Numbered { size: *sizes.start(), number })
            }
            (Some(Selection::PerType(_)), Some(_)) => {
                return Err(super::Error::usage("--instance needs the total --size, not sizes per type"));
            }
            (Some(_), Some(_)) => {
                return Err(super::Error::usage("--instance needs one --size, not a range"));
            }
            (Some(sizes), None) => Some(sizes.clone()),
            (None, _) => (self.tree.clone().map(Selection::Tree))
                .or(self.up_to.max_size.map(|size| Selection::Sizes(1..=size))),
        })
    }
}

/// `--max-size`.
#[derive(Args)]
pub(super) struct MaxSize {
    /// Select the instances with up to N components
    #[arg(long, value_name = "N", value_parser = values::parse_size, help_heading = SCOPE)]
    #[arg(allow_negative_numbers = true)]
    pub max_size: Option<usize>,
}

/// `--engine` and `--invariants`.
#[derive(Args)]
pub(super) struct EngineOptions {
    /// The engines to run, or `all` for every installed engine. Their verdicts must agree
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = values::parse_engine)]
    #[arg(help_heading = ENGINE)]
    pub engine: Vec<String>,
    /// Use exactly these kinds of invariants, as in trap,mutex. By default, cheap kinds are tried first
    #[arg(long, value_name = "LIST", help_heading = ENGINE)]
    pub invariants: Option<String>,
    /// Do not use these methods or heuristics, as in z3,probe. --verbose lists those that were tried
    #[arg(long, value_name = "LIST", value_parser = values::parse_methods, help_heading = ENGINE)]
    skip: Option<String>,
}

/// The options for state-space exploration.
#[derive(Args)]
pub(super) struct SearchOptions {
    /// Examine only runs of at most N steps
    #[arg(long, value_name = "N", value_parser = parse_count, help_heading = SCOPE)]
    #[arg(allow_negative_numbers = true)]
    max_steps: Option<usize>,
    /// The state-space reduction
    #[arg(long, value_name = "KIND", help_heading = ENGINE)]
    reduction: Option<String>,
    /// Visit at most N states in one search
    #[arg(long, value_name = "N", value_parser = parse_count, help_heading = LIMITS)]
    #[arg(allow_negative_numbers = true)]
    max_states: Option<usize>,
    #[command(flatten)]
    threads: Threads,
}

impl SearchOptions {
    /// Returns the options for a search that starts now, with the memory that is currently available.
    pub(super) fn options<'a>(&'a self, engines: Option<&'a EngineOptions>) -> Options<'a> {
        // An engine in a child process gets the full limit, regardless of the memory that this process uses.
        let names_engine = engines.is_some_and(|engines| !engines.engine.is_empty());
        Options {
            max_states: self.max_states,
            max_steps: self.max_steps,
            threads: self.threads.count(),
            memory: if names_engine { supervisor::memory_limit() } else { supervisor::memory_left() },
            invariants: engines.and_then(|engines| engines.invariants.as_deref()),
            skip: engines.and_then(|engines| engines.skip.as_deref()),
            reduction: self.reduction.as_deref(),

            ..default_options()
        }
    }
}

/// `--threads`.
#[derive(Args)]
pub(super) struct Threads {
    /// Use at most N threads (default: one per processor). Verdicts do not depend on it
    #[arg(long, value_name = "N", value_parser = values::parse_threads, help_heading = LIMITS)]
    #[arg(allow_negative_numbers = true)]
    threads: Option<usize>,
}

impl Threads {
    /// Returns the maximum number of threads for a search.
    pub(super) fn count(&self) -> usize {
        self.threads.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, usize::from))
    }
}

/// The length of random runs without `--max-steps`.
const DEFAULT_RANDOM_STEPS: usize = 100;

/// `--simulate` and `--seed`.
#[derive(Args)]
pub(super) struct RandomRuns {
    /// Examine N random runs instead of all states (default: 100 steps each, in a small instance)
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..), help_heading = ENGINE)]
    simulate: Option<u64>,
    #[command(flatten)]
    seed: Seed,
}

impl RandomRuns {
    /// Whether `--simulate` is given.
    pub(super) fn is_given(&self) -> bool {
        self.simulate.is_some()
    }

    /// Returns the note about the length of the runs, if that is the default one.
    pub(super) fn default_length(&self, search: &SearchOptions) -> Option<String> {
        let is_default = self.is_given() && search.max_steps.is_none();
        is_default.then(|| {
            format!("each run has up to {DEFAULT_RANDOM_STEPS} steps; --max-steps sets another length")
        })
    }

    /// Returns the runs, if `--simulate` is given.
    pub(super) fn sampling(&self, search: &SearchOptions) -> Option<Sampling> {
        let steps = search.max_steps.unwrap_or(DEFAULT_RANDOM_STEPS);
        Some(Sampling { runs: self.simulate?, steps, seed: self.seed.seed })
    }

    /// Adds these options to `options`.
    pub(super) fn added_to<'a>(&self, options: Options<'a>) -> Options<'a> {
        let max_steps = options.max_steps.or(self.simulate.map(|_| DEFAULT_RANDOM_STEPS));
        Options { simulate: self.simulate, seed: self.seed.seed, max_steps, ..options }
    }
}

/// `--seed`.
#[derive(Args)]
pub(super) struct Seed {
    /// The seed for random runs, and for the samples from which invariants are inferred
    #[arg(long, value_name = "N", default_value_t = 0, help_heading = ENGINE)]
    pub seed: u64,
}

/// `--time-limit` and `--memory-limit`. A command passes them to [`supervisor::enforce`].
#[derive(Clone, Copy, Debug, Default, Args)]
pub(super) struct Limits {
    /// Stop after this many seconds; undecided properties are reported as unknown
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds, help_heading = LIMITS)]
    #[arg(allow_negative_numbers = true)]
    pub time_limit: Option<Duration>,
    /// Stop when memory use reaches this many MiB; undecided properties are unknown
    #[arg(long, value_name = "MIB", value_parser = values::parse_mebibytes, help_heading = LIMITS)]
    #[arg(allow_negative_numbers = true)]
    pub memory_limit: Option<u64>,
}

impl Limits {
    /// Returns the command-line options that pass these limits to a child process.
    pub(super) fn arguments(&self) -> impl Iterator<Item = String> {
        let time = self.time_limit.map(|limit| format!("--time-limit={}", limit.as_secs_f64()));
        time.into_iter().chain(self.memory_limit.map(|limit| format!("--memory-limit={limit}")))
    }

    /// Returns the memory limit in bytes.
    pub(super) fn memory_bytes(&self) -> Option<u64> {
        self.memory_limit.map(|mebibytes| mebibytes.saturating_mul(1 << 20))
    }
}

/// `--json`, `--quiet`, `--verbose` and `--annotations`. A command passes them to `Session::present`.
#[derive(Clone, Copy, Default, Args)]
pub(super) struct Presentation {
    /// Print one JSON document
    #[arg(long, help_heading = OUTPUT)]
    pub json: bool,
    /// Print one line per result
    #[arg(long, short, conflicts_with = "verbose", help_heading = OUTPUT)]
    pub quiet: bool,
    /// Also print formulas and statistics
    #[arg(long, short, help_heading = OUTPUT)]
    pub verbose: bool,
    /// Also print diagnostics and failures as annotations for GitHub Actions
    #[arg(long, conflicts_with = "json", help_heading = OUTPUT)]
    pub annotations: bool,
}

/// `--full`.
#[derive(Args)]
pub(super) struct Full {
    /// Omit nothing: show complete states in traces and repetitive parts in pictures
    #[arg(long, help_heading = OUTPUT)]
    pub full: bool,
}

/// `--limit`.
#[derive(Args)]
pub(super) struct ListLimit {
    /// List at most K instances
    #[arg(long, value_name = "K", default_value = "50", value_parser = parse_count, help_heading = OUTPUT)]
    #[arg(allow_negative_numbers = true)]
    pub limit: usize,
}

/// `--trace`.
#[derive(Args)]
pub(super) struct TraceFile {
    /// The trace file: `check` writes the first counterexample to it, and `replay` its run; `step` and `draw` read it. A name that ends in
    /// .itf.json selects the Informal Trace Format. With --simulate, a name such as 'run-{seq}.itf.json' gets every run
    #[arg(long, value_name = "PATH", value_hint = ValueHint::FilePath, help_heading = OUTPUT)]
    pub trace: Option<PathBuf>,
}

/// `--as` and `--output`.
#[derive(Args)]
pub(super) struct Destination {
    /// The output format
    #[arg(long = "as", value_name = "FORMAT", help_heading = OUTPUT)]
    pub format: Option<String>,
    /// Write to this file instead of standard output
    #[arg(long, short, value_name = "PATH", value_hint = ValueHint::FilePath, help_heading = OUTPUT)]
    pub output: Option<PathBuf>,
}
