//! `explore --shard`: the sizes are dealt out, and where shards would be idle, the questions too.
//!
//! One exploration answers all questions. Each share of them explores its sizes once more, so that pays only where
//! a shard has nothing else to do.

use std::ops::RangeInclusive;

use itertools::Itertools;
use serde_json::{Value, json};

use paramcheck::report::shard::{Part, Shard};
use paramcheck_model::system::System;
use paramcheck_nets::instance::select::Selection;

use super::{Asked, Call};
use crate::cli::Failure;
use crate::cli::args::explore::ExploreArguments;
use crate::cli::exit::Exit;
use crate::cli::session::cut_sizes;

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
    /// Calls `explore` on each piece that is this shard's, until one is not explored to its end.
    pub(super) fn each_piece(
        &mut self,
        shard: Shard,
        system: &System,
        all: Asked<'_>,
        sizes: &RangeInclusive<usize>,
        explore: impl Fn(&mut Self, Asked<'_>, &Selection) -> Result<Exit, Failure>,
    ) -> Result<Exit, Failure> {
        let sizes = cut_sizes(system, sizes);
        let shares = (shard.count() / sizes.len()).min(all.errors.len() + all.lives.len()).max(1);
        let mut goes_on = true;
        for (sizes, share) in self.session.deal(sizes.into_iter().cartesian_product(0..shares).collect()) {
            if !goes_on {
                self.session.skip_piece();
                continue;
            }
            // In turn, and not in blocks: questions that stand together tend to be as much work.
            let errors = dealt(all.errors, 0, share, shares);
            let lives = dealt(all.lives, all.errors.len(), share, shares);
            let exit =
                explore(self, Asked { errors: &errors, lives: &lives, ..all }, &Selection::Sizes(sizes))?;
            let (found, results) = self.session.take_piece();
            goes_on = found.as_ref().is_some_and(|found| found.sizes.iter().all(|size| size.complete));
            let part = if share == 0 { Part::Sizes } else { Part::SameSizes };
            self.session.add_piece(part, found, results, exit)?;
        }
        Ok(Exit::AllProved)
    }
}

/// Those of `questions`, numbered from `first`, that go to `share` of `shares`.
fn dealt<T: Clone>(questions: &[T], first: usize, share: usize, shares: usize) -> Vec<T> {
    let own = questions.iter().zip(first..).filter(|(_, number)| number % shares == share);
    own.map(|(question, _)| question.clone()).collect()
}
