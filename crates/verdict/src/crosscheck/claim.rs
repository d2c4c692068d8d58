//! The part of a comparison that needs no model: a few numbers of a verdict against a few of an exploration.
//!
//! So the two can be found by different calls, and meet later. What needs the model is in `compare`.

use serde::{Deserialize, Serialize};

use super::{Agreement, Contradiction};
use crate::{EngineName, Finding, Status, Verdict};

/// What a verdict says about an error that exploration can contradict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    error: String,
    /// The number of components of the smallest instance.
    smallest: usize,
    /// An engine that has proved it, whatever the verdict is.
    prover: Option<EngineName>,
    status: Claimed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Claimed {
    Proved,
    Violated { size: usize, steps: usize },
    Unknown { explored_up_to: usize },
}

/// What exploration of all sizes from 1 on says about one error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    /// Each size that was explored completely, and how many instances it has.
    pub instances: Vec<(usize, usize)>,
    /// No instance of up to so many components reaches the error.
    pub unreached_up_to: usize,
    /// The smallest size at which it is reached, and the least number of steps there.
    pub reached: Option<(usize, usize)>,
}

impl Claim {
    /// What `verdict` claims.
    pub fn of(verdict: &Verdict) -> Claim {
        let status = match &verdict.status {
            Status::Proved(_) => Claimed::Proved,
            Status::Violated(violated) => {
                Claimed::Violated { size: violated.tree.size(), steps: violated.trace.steps.len() }
            }
            Status::Unknown(unknown) => Claimed::Unknown { explored_up_to: unknown.explored.up_to_size },
        };
        let prover = verdict.engines.iter().find(|run| run.finding == Finding::Proved).map(|run| run.engine);
        // Somebody answers for a verdict *proved*, even where no engine owns up to it.
        let first = verdict.engines.first().map_or(EngineName::Direct, |run| run.engine);
        let prover = prover.or((status == Claimed::Proved).then_some(first));
        Claim { error: verdict.error.name.clone(), smallest: verdict.smallest.size(), prover, status }
    }

    /// How it agrees with `facts`.
    ///
    /// # Errors
    /// The first contradiction.
    pub fn against(&self, facts: &Facts) -> Result<Agreement, Contradiction> {
        let (error, up_to, claimed) = (self.error.clone(), facts.unreached_up_to, self.smallest);
        let is_wrong = |&&(size, instances): &&(usize, usize)| match instances {
            0 => size == claimed,
            _ => size < claimed,
        };
        if let Some(&(size, instances)) = facts.instances.iter().find(is_wrong) {
            return Err(Contradiction::SmallestInstance { claimed, size, instances });
        }
        if let (Some(engine), Some((size, steps))) = (self.prover, facts.reached) {
            return Err(Contradiction::ProvedButReached { error, engine, size, steps });
        }
        match (self.status, facts.reached) {
            (Claimed::Proved, _) => Ok(Agreement::ProvedAndUnreached { up_to }),
            (Claimed::Violated { size, .. }, _) if size <= up_to => {
                Err(Contradiction::ViolatedButUnreached { error, size, up_to })
            }
            (Claimed::Violated { size, steps }, Some((smallest, _))) if smallest == size => {
                Ok(Agreement::ViolatedAndReached { size, steps })
            }
            (Claimed::Violated { size, .. }, Some((smallest, _))) if smallest < size => {
                Ok(Agreement::ViolatedButSmaller { size, smallest })
            }
            (Claimed::Violated { size, .. }, _) => Ok(Agreement::ViolatedBeyond { size, up_to }),
            (Claimed::Unknown { .. }, None) => Ok(Agreement::UnknownAndUnreached { up_to }),
            (Claimed::Unknown { explored_up_to: up_to }, Some((size, steps))) if size <= up_to => {
                Err(Contradiction::ExploredButReached { error, up_to, size, steps })
            }
            (Claimed::Unknown { .. }, Some((size, steps))) => {
                Ok(Agreement::UnknownButReached { size, steps })
            }
        }
    }
}
