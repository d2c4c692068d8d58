//! The pieces of `explore` put together: each is the answer about some sizes, and they come in ascending order.
//! Where the questions were dealt too, there are several pieces for the same sizes.
//!
//! This does to documents what [`Explored`](crate::report::explored::Explored) does to instances. Every function
//! gives `None` where a piece is not as `explore` writes it.

use serde_json::Value;

use super::{Object, Part, Piece};

/// The piece that is all of `pieces`, with at most `limit` instances listed. As a single call does, it ends with
/// the first size that was not explored to its end, where nothing is "not reached" any more.
pub(super) fn join(pieces: Vec<Option<Piece>>, limit: usize) -> Option<Piece> {
    let is_same = |piece: &Option<Piece>| piece.as_ref().is_some_and(|piece| piece.part == Part::SameSizes);
    let mut pieces = pieces.chunk_by(|_, next| is_same(next)).map(join_questions);
    let mut all = pieces.next()??;
    for next in pieces {
        let Some(found) = &mut all.found else { break };
        if !is_complete(found)? {
            break;
        }
        let next = next?;
        // A bug withholds the whole answer.
        let Some(more) = &next.found else { return Some(next) };
        add_sizes(found, more, limit)?;
        if all.results.len() != next.results.len() {
            return None;
        }
        all.results.iter_mut().zip(&next.results).try_for_each(|(known, more)| add_result(known, more))?;
        all.exit = more_urgent(all.exit, next.exit);
    }
    Some(all)
}

/// The piece about some sizes, of the `shares` of its questions, which were dealt in turn. All have explored the
/// same, unless a limit of time or memory came first: then the numbers are of the one that explored least.
fn join_questions(shares: &[Option<Piece>]) -> Option<Piece> {
    let shares: Vec<&Piece> = shares.iter().map(Option::as_ref).collect::<Option<_>>()?;
    if let Some(bug) = shares.iter().find(|share| share.found.is_none()) {
        return Some((*bug).clone());
    }
    let all: Vec<&Object> = shares.iter().filter_map(|share| share.found.as_ref()).collect();
    let mut found = (*all.iter().min_by_key(|found| extent(found))?).clone();
    for (position, instance) in found.get_mut("instances")?.as_array_mut()?.iter_mut().enumerate() {
        let errors = all.iter().map(|found| found.get("instances")?[position]["errors"].as_array());
        *instance.get_mut("errors")? = in_turn(&errors.collect::<Option<Vec<_>>>()?).into();
    }
    let mut results = in_turn(&shares.iter().map(|share| &share.results).collect::<Vec<_>>());
    if !is_complete(&found)? {
        for result in &mut results {
            let verdict = result.get_mut("verdict")?;
            if urgency(verdict)? == 0 {
                *verdict = "not-decided".into();
            }
        }
    }
    let exit = shares.iter().map(|share| share.exit).fold(0, more_urgent);
    Some(Piece { part: Part::Sizes, found: Some(found), results, exit })
}

/// How far an exploration came; the more, the greater.
fn extent(found: &Object) -> Option<impl Ord + use<>> {
    let sizes = found.get("sizes")?.as_array()?;
    let last = |key| sizes.last()?.get(key)?.as_u64();
    Some((
        is_complete(found)?,
        sizes.len(),
        last("instances"),
        last("states"),
        found.get("end")? == "complete",
    ))
}

/// The first of each list, then the second of each, and so on.
fn in_turn<T: Clone>(lists: &[&Vec<T>]) -> Vec<T> {
    let longest = lists.iter().map(|list| list.len()).max().unwrap_or(0);
    (0..longest).flat_map(|turn| lists.iter().filter_map(move |list| list.get(turn).cloned())).collect()
}

/// Of two exit codes of pieces: violated (1) stays, and all else is more urgent than 0.
fn more_urgent(known: u8, next: u8) -> u8 {
    if known == 1 || next == 0 { known } else { next }
}

fn is_complete(found: &Object) -> Option<bool> {
    found.get("sizes")?.as_array()?.last()?["complete"].as_bool()
}

fn add_sizes(found: &mut Object, more: &Object, limit: usize) -> Option<()> {
    // What ends the exploration counts more than what cut the search for a cycle short.
    if found.get("end")? == "complete" || !is_complete(more)? {
        *found.get_mut("end")? = more.get("end")?.clone();
    }
    for key in ["sizes", "instances"] {
        found.get_mut(key)?.as_array_mut()?.extend_from_slice(more.get(key)?.as_array()?);
    }
    let listed = found.get_mut("instances")?.as_array_mut()?;
    let too_many = listed.len().saturating_sub(limit);
    listed.truncate(limit);
    add_count(found.get_mut("left_out")?, &too_many.into())?;
    add_count(found.get_mut("left_out")?, more.get("left_out")?)
}

fn add_result(known: &mut Object, more: &Object) -> Option<()> {
    for (key, known) in known {
        let more = more.get(key)?;
        match key.as_str() {
            "instances" | "undecided" => add_count(known, more)?,
            "verdict" if urgency(more)? > urgency(known)? => known.clone_from(more),
            "trace" | "lasso" if known.is_null() => known.clone_from(more),
            "verdict" | "trace" | "lasso" => {}
            // The rest says which question it is.
            _ if known == more => {}
            _ => return None,
        }
    }
    Some(())
}

fn add_count(count: &mut Value, more: &Value) -> Option<()> {
    *count = count.as_u64()?.checked_add(more.as_u64()?)?.into();
    Some(())
}

fn urgency(verdict: &Value) -> Option<u8> {
    match verdict.as_str()? {
        "not-reached" | "holds" => Some(0),
        "not-decided" => Some(1),
        "reached" | "violated" => Some(2),
        _ => None,
    }
}
