//! The arguments of `serve`, `report` and `api`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum, ValueHint};

use super::{LimitArguments, parse_mebibytes, parse_seconds};
use crate::cli::outputs::has_extension_of;

/// The limits of one call of the page.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct CallLimits {
    /// End each request of the page after this many seconds; open properties are unknown
    #[arg(long, value_name = "SECONDS", default_value = "20")]
    #[arg(value_parser = parse_seconds, allow_negative_numbers = true)]
    pub time_limit: Duration,

    /// End a request of the page when it uses this much memory, in MiB
    #[arg(long, value_name = "MIB", default_value = "1024")]
    #[arg(value_parser = parse_mebibytes, allow_negative_numbers = true)]
    pub memory_limit: u64,
}

impl From<CallLimits> for LimitArguments {
    fn from(limits: CallLimits) -> Self {
        LimitArguments { time_limit: Some(limits.time_limit), memory_limit: Some(limits.memory_limit) }
    }
}

/// `serve`
#[cfg(feature = "serve")]
#[derive(Debug, Args)]
#[command(after_help = "\
It prints an address: open that in a browser. Only this machine is served, and no file is changed.

Examples:
  paramcheck serve                 the examples, by topic
  paramcheck serve ring.rs         one model
  paramcheck serve models          the models of a folder")]
pub(crate) struct ServeArguments {
    /// A model or a folder of models; without it, the examples
    #[arg(value_name = "FILE|FOLDER", value_hint = ValueHint::AnyPath)]
    pub root: Option<PathBuf>,

    /// The port; 0 is any that is free
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub port: u16,

    #[command(flatten)]
    pub limits: CallLimits,
}

/// `report`
#[derive(Debug, Args)]
#[command(after_help = "\
The exit code is 0 whatever the verdicts are, and 2 where a model has errors.
Without --time-limit, each property may take 20 seconds.

Examples:
  paramcheck report ring.rs --output ring.html       one file to send
  paramcheck report leader.labs n=3 -o leader.html   agents with a parameter
  paramcheck report *.rs --format markdown           for a code review
  paramcheck report examples --output site           a gallery, and a page for each model")]
pub(crate) struct ReportArguments {
    /// Models and folders of models; for agents (.labs) also the values of parameters, as in n=3
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::AnyPath)]
    pub files: Vec<PathBuf>,

    /// Write to this file instead of standard output. In HTML, a folder or a new name without an ending gets a site
    #[arg(short, long, value_name = "PATH", value_hint = ValueHint::AnyPath)]
    pub output: Option<PathBuf>,

    /// What to write: html (the default), or markdown (the default where --output ends in .md)
    #[arg(long, value_name = "FORMAT", value_enum, hide_possible_values = true)]
    pub format: Option<ReportFormat>,

    #[command(flatten)]
    pub limits: LimitArguments,
}

impl ReportArguments {
    /// Returns the format: that of `--format`, or else the one that the extension of `--output` implies.
    pub(crate) fn format(&self) -> ReportFormat {
        let is_markdown = self.output.as_deref().is_some_and(|path| has_extension_of(path, "markdown"));
        self.format.unwrap_or(if is_markdown { ReportFormat::Markdown } else { ReportFormat::Html })
    }
}

/// What a report is written in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportFormat {
    Html,
    Markdown,
}

impl ReportFormat {
    /// Returns its name in `--format`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            ReportFormat::Html => "html",
            ReportFormat::Markdown => "markdown",
        }
    }
}

/// `api`
#[derive(Debug, Args)]
#[command(after_help = "\
The request is one line of JSON on standard input; see docs/api.md. `serve` runs this for each call.")]
pub(crate) struct ApiArguments {
    /// The name of the call
    #[arg(value_name = "CALL", value_enum)]
    pub call: Call,

    /// What `gallery` lists; without it, the examples
    #[arg(long, value_name = "FILE|FOLDER", value_hint = ValueHint::AnyPath)]
    pub root: Option<PathBuf>,

    /// End when standard input ends: nobody waits for the answer then
    #[arg(long)]
    pub attached: bool,

    #[command(flatten)]
    pub limits: CallLimits,
}

/// The calls of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Call {
    Gallery,
    Model,
    Ask,
    Proof,
    Certify,
    Draw,
    Step,
    Grow,
    Crosscheck,
    Report,
}
