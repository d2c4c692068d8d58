//! The pieces of `explore` put together: each is the answer about some sizes, and they come in ascending order.
//!
//! This does to documents what [`Explored`](crate::report::explored::Explored) does to instances. Every function
//! gives `None` where a piece is not as `explore` writes it.

use serde_json::Value;

use super::{Object, Piece};

/// The piece that is all of `pieces`, with at most `limit` instances listed. As a single call does, it ends with
/// the first size that was not explored to its end, where nothing is "not reached" any more.
pub(super) fn join(pieces: Vec<Option<Piece>>, limit: usize) -> Option<Piece> {
    let mut pieces = pieces.into_iter();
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
        // Violated (1) stays, and all else is more urgent than 0.
        if all.exit != 1 && next.exit != 0 {
            all.exit = next.exit;
        }
    }
    Some(all)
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
