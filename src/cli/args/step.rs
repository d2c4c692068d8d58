//! Arguments of `paramcheck step`.

use std::path::PathBuf;

use clap::{Args, ValueHint};

use super::SelectedArguments;
use super::labs::{Parameter, RulesArguments, parse_parameter};
use super::schedule::Order;

const AFTER_HELP: &str = "\
Commands are read from standard input, one a line; `help` lists them.

Examples:
  paramcheck step ring.rs --size 4
  paramcheck step ring.rs --trace ring.json
  paramcheck step ring.rs --candidate candidate.json
  paramcheck step leader.labs n=3                        agents of LAbS
  paramcheck step lock.rcp --trace run.json              R-CHECK, along a run of `verify --trace`
  printf 'random 20\\nsave walk.json\\n' | paramcheck step ring.rs --size 4 --seed 7";

/// `step`
#[derive(Debug, Args)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct StepArguments {
    /// The model, a rewriting system or agents (.labs, .rcp)
    #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub file: PathBuf,

    /// Of agents (.labs): the values of parameters, as in n=3
    #[arg(value_name = "k=v", value_parser = parse_parameter)]
    pub parameters: Vec<Parameter>,

    /// Which instance.
    #[command(flatten)]
    pub instance: SelectedArguments,

    /// Begin in this marking, as in 'Phil#1=eat, Fork#2=busy'; others are where they start, or where the
    /// trace ends. It may not be reachable
    #[arg(long, value_name = "MARKING")]
    pub marking: Option<String>,

    /// Of agents: who acts next, any (the default) or round-robin
    #[arg(long, value_name = "SCHEDULE", value_enum, hide_possible_values = true)]
    pub schedule: Option<Order>,

    /// Of agents: the rules
    #[command(flatten)]
    pub rules: RulesArguments,

    /// Of R-CHECK (.rcp): follow the published tool's grammar and semantics
    #[arg(long)]
    pub as_rcheck: bool,

    /// Of R-CHECK: of several runs in the file of --trace, the one that violates this
    #[arg(long, value_name = "NAME", requires = "trace")]
    pub check: Option<String>,

    /// Makes the random walk: the same number, the same walk
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub seed: u64,

    #[command(flatten)]
    pub limits: super::LimitArguments,

    /// Print one JSON document; the commands come from a pipe
    #[arg(long)]
    pub json: bool,
}

impl StepArguments {
    /// The option of the schedule, if it is given.
    pub(crate) fn turns(&self) -> Option<&'static str> {
        self.schedule.map(|_| "--schedule")
    }
}
