//! A session that is one shard of a call: what it finds goes into pieces, and it prints a shard's document.

use std::io;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use paramcheck::report::shard::{Piece, Shard, ShardDocument};

use super::Session;
use crate::cli::exit::Exit;

impl<F: Serialize, R: Serialize> Session<'_, F, R> {
    /// Makes it a shard. `options` is an object with those of the command in which all shards must agree.
    pub(in crate::cli) fn be_shard(&mut self, shard: Shard, mut options: Value) -> io::Result<()> {
        options["deny"] = self.console.denied_codes().into();
        self.shard = Some(ShardDocument::new(shard, self.document.command, converted(options)?));
        Ok(())
    }

    /// Whether the next piece of the work is to be done here. A session that is no shard does all.
    pub(in crate::cli) fn takes_next(&mut self) -> bool {
        self.shard.as_mut().is_none_or(ShardDocument::takes_next)
    }

    /// In a shard, makes a piece of what was added to the document since the last one.
    pub(in crate::cli) fn end_piece(&mut self, exit: Exit) -> io::Result<()> {
        let Some(shard) = &mut self.shard else { return Ok(()) };
        shard.add(Some(Piece {
            model: self.document.files.len().saturating_sub(1),
            found: converted(self.document.file().and_then(|file| file.found.take()))?,
            results: converted(std::mem::take(&mut self.document.results))?,
            exit: exit.code(),
        }));
        self.raise(failure(exit));
        Ok(())
    }

    /// In a shard, leaves out a piece that was taken.
    pub(in crate::cli) fn skip_piece(&mut self) {
        if let Some(shard) = &mut self.shard {
            shard.add(None);
        }
    }

    /// Prints the document of the shard. The exit code says whether it ran, not what it found.
    pub(super) fn finish_shard(mut self, shard: ShardDocument) -> io::Result<Exit> {
        self.file_diagnostics();
        if self.console.has_denied() {
            self.raise(Exit::InputError);
        }
        self.console.print(&shard.into_text(converted(&self.document.files)?, self.exit.code())?)?;
        Ok(failure(self.exit))
    }
}

/// What `exit` says beside an answer.
fn failure(exit: Exit) -> Exit {
    if exit >= Exit::InputError { exit } else { Exit::AllProved }
}

/// The same JSON as another type.
fn converted<T: DeserializeOwned>(data: impl Serialize) -> serde_json::Result<T> {
    serde_json::from_value(serde_json::to_value(data)?)
}
