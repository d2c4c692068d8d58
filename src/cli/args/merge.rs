//! What the user may say to `merge`.

use std::path::PathBuf;

use clap::{Args, ValueHint};

const AFTER_HELP: &str = "\
Exit codes: that of the call without --shard; 2 also where a result is missing, is there twice,
is broken or is of another call.

Example:
  paramcheck explore ring.rs --max-size 12 --shard 1/2 > 1.json
  paramcheck explore ring.rs --max-size 12 --shard 2/2 > 2.json
  paramcheck merge 1.json 2.json";

/// `merge`
#[derive(Debug, Args)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct MergeArguments {
    /// What each shard printed, in any order; `-` is standard input
    #[arg(value_name = "RESULT", required = true, value_hint = ValueHint::FilePath)]
    pub results: Vec<PathBuf>,

    /// Print the JSON document of the call without --shard
    #[arg(long)]
    pub json: bool,
}
