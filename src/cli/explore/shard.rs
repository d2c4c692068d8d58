//! `explore --shard`: the sizes are dealt out. One exploration answers all questions, so these stay together.

use std::ops::RangeInclusive;

use serde_json::{Value, json};

use paramcheck_model::system::System;
use paramcheck_nets::instance::enumerate::trees;
use paramcheck_nets::instance::select::Selection;

use super::Call;
use crate::cli::Failure;
use crate::cli::args::explore::ExploreArguments;
use crate::cli::exit::Exit;

/// Larger sizes are taken to have instances. Finding out must be quick: no limit may cut it short, or shards
/// would deal differently.
const LOOK_UP_TO: usize = 128;

/// The options in which all shards must agree.
pub(super) fn options(arguments: &ExploreArguments) -> Value {
    json!({
        "size": arguments.which.size,
        "max-size": arguments.which.max_size,
        "error": arguments.errors,
        "live": arguments.live.lives,
        "fairness": arguments.live.fairness.map(|choice| choice.word()),
        "reduction": format!("{:?}", arguments.reduction),
        "limit": arguments.limit,
        "max-states": arguments.max_states,
    })
}

impl Call<'_> {
    /// Calls `explore` on each piece of `sizes` that is this shard's, until one is not explored to its end.
    pub(super) fn each_piece(
        &mut self,
        system: &System,
        sizes: &RangeInclusive<usize>,
        explore: impl Fn(&mut Self, &Selection) -> Result<Exit, Failure>,
    ) -> Result<Exit, Failure> {
        let mut pieces = pieces(system, sizes);
        pieces.retain(|_| self.session.takes_next());
        let mut goes_on = true;
        for piece in pieces {
            if !goes_on {
                self.session.skip_piece();
                continue;
            }
            let exit = explore(self, &Selection::Sizes(piece))?;
            let found = self.session.document.file().and_then(|file| file.found.as_ref());
            goes_on = found.is_some_and(|found| found.sizes.iter().all(|size| size.complete));
            self.session.end_piece(exit)?;
        }
        Ok(Exit::AllProved)
    }
}

/// `sizes`, cut behind each that has an instance: else, where all sizes are even, one of two shards does all.
fn pieces(system: &System, sizes: &RangeInclusive<usize>) -> Vec<RangeInclusive<usize>> {
    let is_end =
        |size: &usize| size == sizes.end() || *size > LOOK_UP_TO || trees(system, *size).next().is_some();
    let mut start = *sizes.start();
    sizes.clone().filter(is_end).map(|end| std::mem::replace(&mut start, end + 1)..=end).collect()
}
