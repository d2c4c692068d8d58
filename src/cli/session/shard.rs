//! A session that is one shard of a call: what it finds goes into pieces, and it prints a shard's document.

use std::io;
use std::ops::RangeInclusive;

use serde::Serialize;
use serde_json::Value;

use paramcheck::report::shard::{Part, Piece, Shard, ShardDocument, converted};
use paramcheck_model::system::System;
use paramcheck_nets::instance::enumerate::trees;

use super::{Serializable, Session};
use crate::cli::exit::Exit;

/// Larger sizes are taken to have instances. Finding out must be quick: no limit may cut it short, or shards
/// would deal differently.
const LOOK_UP_TO: usize = 128;

/// `sizes`, cut behind each that has an instance: else, where all sizes are even, one of two shards does all.
pub(in crate::cli) fn cut_sizes(
    system: &System,
    sizes: &RangeInclusive<usize>,
) -> Vec<RangeInclusive<usize>> {
    let is_end =
        |size: &usize| size == sizes.end() || *size > LOOK_UP_TO || trees(system, *size).next().is_some();
    let mut start = *sizes.start();
    sizes.clone().filter(is_end).map(|end| std::mem::replace(&mut start, end + 1)..=end).collect()
}

impl<F: Serializable, R: Serializable> Session<'_, F, R> {
    /// Makes it a shard of a call about so many `models`. `options` is an object with those of the command in
    /// which all shards must agree.
    pub(in crate::cli) fn be_shard(
        &mut self,
        shard: Shard,
        models: usize,
        mut options: Value,
    ) -> io::Result<()> {
        options["deny"] = self.console.denied_codes().into();
        let command = self.record().document.command;
        self.shard = Some(ShardDocument::new(shard, command, models, converted(options)?));
        Ok(())
    }

    /// Deals out all `pieces` of the current file, the largest last, and gives those that are to be done here.
    /// Each of these must be added or skipped, in this order.
    pub(in crate::cli) fn deal<T>(&mut self, pieces: Vec<T>) -> Vec<T> {
        let file = self.file_count().saturating_sub(1);
        match &mut self.shard {
            Some(shard) => shard.deal(file, pieces),
            None => pieces,
        }
    }

    /// Adds what was found in the next piece.
    pub(in crate::cli) fn add_piece(
        &mut self,
        part: Part,
        found: Option<F>,
        results: impl Serialize,
        exit: Exit,
    ) -> io::Result<()> {
        if let Some(shard) = &mut self.shard {
            let (found, results) = (converted(found)?, converted(results)?);
            shard.add(Some(Piece { part, found, results, exit: exit.code() }));
        }
        self.raise(failure(exit));
        Ok(())
    }

    /// Leaves out the next piece.
    pub(in crate::cli) fn skip_piece(&mut self) {
        if let Some(shard) = &mut self.shard {
            shard.add(None);
        }
    }

    /// Removes what was reported about the current file, to make a piece of it.
    pub(in crate::cli) fn take_piece(&mut self) -> (Option<F>, impl Serialize + use<F, R>) {
        let document = &mut self.record_mut().document;
        (document.file().and_then(|file| file.found.take()), std::mem::take(&mut document.results))
    }

    /// The document of the shard and the exit code, which says whether the shard ran, not what it found.
    pub(super) fn finish_shard(&mut self, shard: ShardDocument) -> io::Result<(String, Exit)> {
        if self.console.has_denied() {
            self.raise(Exit::InputError);
        }
        let record = self.record();
        Ok((shard.into_text(converted(&record.document.files)?, record.exit.code())?, failure(record.exit)))
    }
}

/// What `exit` says beside an answer.
fn failure(exit: Exit) -> Exit {
    if exit >= Exit::InputError { exit } else { Exit::AllProved }
}
