//! Reads the attempts that a result lists in JSON, and adds up their work.

use std::collections::BTreeMap;

use itertools::Itertools;
use serde_json::Value;

/// The factor by which the work for a verdict must grow for a skipped method to count as needed.
const SLOWDOWN: u64 = 3;

/// The work of one turn of a method.
#[derive(Debug, Default)]
pub struct Turn {
    /// The name of the method.
    pub method: String,
    /// The part that the turn has paid for. If the work exceeds its grant, this is the grant.
    pub paid: u64,
    /// The work of its attempts, if the method lists them.
    pub attempts: BTreeMap<String, u64>,
}

/// Returns the entries of the detail `attempts` of a result.
pub fn listed(result: &Value) -> &[Value] {
    let mut details = result["details"].as_array().into_iter().flatten();
    let detail = details.find(|detail| detail["key"] == "attempts");
    detail.and_then(|detail| detail["value"].as_array()).map_or(&[], Vec::as_slice)
}

/// Groups these entries by their turns.
pub fn turns(entries: &[Value]) -> Vec<Turn> {
    let mut turns = Vec::new();
    let mut attempts = BTreeMap::new();
    for entry in entries {
        let method = entry["method"].as_str().unwrap().to_owned();
        let work = entry["work"].as_u64().unwrap();

        // A turn comes after its attempts, and only a turn is timed.
        if entry["time_ms"].is_null() {
            *attempts.entry(method).or_default() += work;
        } else {
            turns.push(Turn { method, paid: work, attempts: std::mem::take(&mut attempts) });
        }
    }
    turns
}

/// Returns the work of these entries, including any that no turn has paid for.
pub fn work(entries: &[Value]) -> u64 {
    let mut total = 0;
    for (_, turns) in turns(entries).into_iter().into_group_map_by(|turn| turn.method.clone()) {
        let paid: u64 = turns.iter().map(|turn| turn.paid).sum();
        let done: u64 = turns.iter().flat_map(|turn| turn.attempts.values()).sum();
        total += paid.max(done);
    }
    total
}

/// Whether the result `without` some method lacks the verdict of the result `with` it, or takes over three times the work.
///
/// # Panics
/// The results contradict each other.
pub fn is_lost(with: &Value, without: &Value) -> bool {
    if without["verdict"] == "unknown" {
        return true;
    }
    assert_eq!(without["verdict"], with["verdict"], "{without}");
    work(listed(without)) > SLOWDOWN * work(listed(with))
}
