//! The pieces of `crosscheck` about one model put together: first its questions, then its sizes, ascending.
//!
//! The sizes are joined, and each verdict about an error is held against them, by the code that a single call
//! uses. Every function gives `None` where a piece is not as `crosscheck` writes it.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Object, Part, Piece, converted};
use crate::report::crosscheck::{Compared, Reached, relation};
use paramcheck_model::system::System;
use paramcheck_verdict::crosscheck::{Claim, Contradiction, Facts, Observation};

/// The result of a piece that is a question.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Pending {
    /// The comparison, as far as it can be made without the sizes.
    #[serde(flatten)]
    pub compared: Compared,
    /// What is still to be held against them, if anything is.
    pub claim: Option<Claim>,
}

/// A result of a piece that is some sizes: what they say about one error.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sighting {
    /// Up to this one none of them reaches the error; 0 where that is not known of the first.
    unreached_up_to: usize,
    smallest: Option<Reached>,
    /// What is wrong with the trace of `smallest`: a bug.
    refused: Option<Relation>,
}

/// The keys of [`Compared`] that say how verdict and exploration agree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Relation {
    agrees: bool,
    relation: String,
    text: String,
    reproducer: Option<String>,
}

impl Sighting {
    /// What was `seen` of the error at `position`; what is `wrong` with its trace, and the file that says so.
    pub fn new(
        system: &System,
        seen: &Observation,
        position: usize,
        wrong: Option<&Contradiction>,
        reproducer: Option<String>,
    ) -> Sighting {
        let refused = wrong.map(|wrong| {
            let (word, text) = relation(&Err(wrong.clone()));
            Relation { agrees: false, relation: word.to_owned(), text, reproducer }
        });
        let smallest = Reached::smallest(system, seen, position);
        Sighting { unreached_up_to: seen.excluded_up_to(position), smallest, refused }
    }
}

/// The piece that is all of `pieces`, but for the exit codes of contradictions.
pub(super) fn join(pieces: Vec<Option<Piece>>) -> Option<Piece> {
    let mut pieces = pieces.into_iter().peekable();
    let mut questions = Vec::new();
    while let Some(piece) =
        pieces.next_if(|piece| piece.as_ref().is_some_and(|one| one.part == Part::Question))
    {
        questions.extend(piece?.results);
    }
    let mut all = join_sizes(pieces)?;
    let sightings: Vec<Sighting> = converted(&all.results).ok()?;
    let sizes = all.found.as_ref()?.get("sizes")?.as_array()?.iter().filter(|size| size["complete"] == true);
    let instances: Vec<_> = sizes.map(|size| [&size["size"], &size["instances"]]).collect();
    let instances: Vec<(usize, usize)> = converted(instances).ok()?;
    // The errors come first, and only they have sightings.
    let mut sightings = sightings.into_iter();
    for question in &mut questions {
        let claim = converted(question.remove("claim")?).ok()?;
        if question.contains_key("error") {
            compare(question, claim, sightings.next()?, &instances)?;
        }
    }
    all.results = questions;
    sightings.next().is_none().then_some(all)
}

/// As a single call does, it ends with the first size that was not explored to its end.
fn join_sizes(mut pieces: impl Iterator<Item = Option<Piece>>) -> Option<Piece> {
    let mut all = pieces.next()??;
    let mut sightings: Vec<Sighting> = converted(&all.results).ok()?;
    for next in pieces {
        let found = all.found.as_mut()?;
        if !found.get("end")?.is_null() {
            break;
        }
        let Piece { found: more, results, exit, .. } = next?;
        let (mut more, later): (Object, Vec<Sighting>) = (more?, converted(results).ok()?);
        if later.len() != sightings.len() {
            return None;
        }
        let up_to: usize = converted(found.get("explored_up_to")?).ok()?;
        for (known, later) in sightings.iter_mut().zip(later) {
            if known.unreached_up_to == up_to {
                known.unreached_up_to = up_to.max(later.unreached_up_to);
            }
            if known.smallest.is_none() {
                (known.smallest, known.refused) = (later.smallest, later.refused);
            }
        }
        let further: usize = converted(more.get("explored_up_to")?).ok()?;
        *found.get_mut("explored_up_to")? = up_to.max(further).into();
        *found.get_mut("end")? = more.remove("end")?;
        found.get_mut("sizes")?.as_array_mut()?.append(more.get_mut("sizes")?.as_array_mut()?);
        all.exit = exit;
    }
    Some(Piece { results: converted(sightings).ok()?, ..all })
}

/// Completes the result about an error.
fn compare(
    result: &mut Object,
    claim: Option<Claim>,
    seen: Sighting,
    instances: &[(usize, usize)],
) -> Option<()> {
    let Sighting { unreached_up_to, smallest, refused } = seen;
    let reached = smallest.as_ref().map(|smallest| (smallest.size, smallest.steps));
    if let Some(claim) = claim {
        let outcome = claim.against(&Facts { instances: instances.to_vec(), unreached_up_to, reached });
        let (word, text) = relation(&outcome);
        let found = Relation { agrees: outcome.is_ok(), relation: word.to_owned(), text, reproducer: None };
        result.extend(converted::<Object>(refused.unwrap_or(found)).ok()?);
    }
    *result.get_mut("smallest")? = converted::<Value>(smallest).ok()?;
    *result.get_mut("unreached_up_to")? = unreached_up_to.into();
    Some(())
}
