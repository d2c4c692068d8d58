//! `paramcheck merge`: reads the results of all shards of a call, and answers as that call would.

use std::path::{Path, PathBuf};

use paramcheck::report::shard::ShardDocument;
use paramcheck::report::shard::merge::{Named, merge};

use super::args::merge::MergeArguments;
use super::console::Console;
use super::exit::Exit;
use super::{Failure, files};

/// Runs the command. Where results are refused nothing is printed on standard output: there is no call that a
/// document could be about.
pub(super) fn run(arguments: &MergeArguments, console: &mut Console) -> Result<Exit, Failure> {
    files::refuse_stdin_twice(arguments.results.iter().map(PathBuf::as_path))?;
    let shards: Vec<Named> = arguments.results.iter().filter_map(|path| console.accept(read(path))).collect();
    if shards.len() < arguments.results.len() {
        return Ok(Exit::InputError);
    }
    let merged = match merge(shards) {
        Ok(merged) => merged,
        Err(misfit) => {
            console.problem(&misfit.to_string());
            console.note(&format!("  = help: {}", misfit.help()));
            return Ok(Exit::InputError);
        }
    };
    console.print(&match arguments.json {
        true => serde_json::to_string_pretty(&merged).map_err(std::io::Error::from)? + "\n",
        false => merged.summary(),
    })?;
    let exits = merged.exits.iter().map(|code| Exit::of_code(*code).unwrap_or(Exit::InputError));
    let mut exit = exits.fold(Exit::AllProved, Exit::max);
    for [file, question, text] in merged.contradictions() {
        console.problem(&format!("bug in paramcheck, no answer about `{question}` of `{file}`: {text}"));
        console.note("  = help: please report it, with the file that `crosscheck` writes without --shard");
        exit = Exit::Bug;
    }
    Ok(exit)
}

fn read(path: &Path) -> Result<Named, files::Refused> {
    let text = files::read(path, files::TRACE_BYTES)?;
    match ShardDocument::read(&text) {
        Ok(document) => Ok((files::name(path), document)),
        Err(diagnostic) if diagnostic.labels.is_empty() => Err(Box::new((diagnostic, None))),
        Err(diagnostic) => Err(Box::new((diagnostic, Some(text)))),
    }
}
