//! The log of the methods for all sizes, which `--verbose` prints.

use paramcheck_interface::Detail;
use paramcheck_rewriting_strategy::task::{Record, Task};
use paramcheck_text::counts::grouped;
use serde_json::json;

/// Lists the turns of the methods, and the attempts within them.
pub(crate) fn detail(task: &Task<'_>) -> Option<Detail> {
    let mut lines = Vec::new();
    let mut values = Vec::new();
    for Record { method, work, outcome, time } in &task.log {
        lines.push(format!("{method}: {outcome} (work {})", grouped(*work as usize)));
        let mut value = json!({ "method": method, "work": work, "outcome": outcome });
        if let Some(time) = time {
            value["time_ms"] = json!(time.as_secs_f64() * 1e3);
        }
        values.push(value);
    }
    (!lines.is_empty()).then(|| Detail::verbose("attempts", lines.join("\n")).with_value(values))
}
