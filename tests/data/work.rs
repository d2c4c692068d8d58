//! Notices slowdowns without a clock, by comparing the work for each case of the corpus with `tests/cases/work.txt`.
//!
//! Each line of that file has a case, a property and its work. Small figures are left out.
//!
//! For some tiny models and some unknown ones, the property is `(total)`. That figure has all work of the check, including
//! warnings, analyses and shrinking, and a tight margin. So a new cost for every run fails here.
//!
//! `PARAMCHECK_UPDATE=tests/cases/work.txt` rewrites the lines of the cases that are run.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::{LazyLock, Mutex};
use std::{env, fs};

use itertools::Itertools;
use paramcheck_interface::CheckResult;
use paramcheck_test_support::{attempts, root};
use serde_json::Value;

const PATH: &str = "tests/cases/work.txt";

/// The work that any property may take, which is about a third of a second.
const FLOOR: u64 = 1_000;

/// The number of states of a fixed size that count as one unit of work.
const STATES_PER_UNIT: u64 = 50;

/// The name in place of a property for all work of a case, and the percentage by which that may exceed its record.
const TOTAL: &str = "(total)";
const TOTAL_MARGIN: u64 = 5;

/// The work for each property of one case.
type Figures = BTreeMap<String, u64>;

/// The recorded figures, by the name of their case.
static RECORD: LazyLock<Mutex<BTreeMap<String, Figures>>> = LazyLock::new(|| {
    let mut record = BTreeMap::<_, Figures>::new();
    for line in fs::read_to_string(root().join(PATH)).unwrap().lines() {
        let (case, property, work) = line.split('\t').collect_tuple().unwrap();
        record.entry(case.to_owned()).or_default().insert(property.to_owned(), work.parse().unwrap());
    }
    Mutex::new(record)
});

fn detail<'r>(result: &'r CheckResult, key: &str) -> &'r Value {
    result.details.iter().find(|detail| detail.key == key).map_or(&Value::Null, |detail| &detail.value)
}

fn listed_attempts(result: &CheckResult) -> &[Value] {
    detail(result, "attempts").as_array().map_or(&[], Vec::as_slice)
}

/// Returns the work for a result, including any that no turn has paid for.
fn work(result: &CheckResult) -> u64 {
    let states = detail(result, "states").as_u64().unwrap_or(0);
    states / STATES_PER_UNIT + attempts::work(listed_attempts(result))
}

/// Whether the record bounds all work of a case. That must then run on one thread, since others may work ahead.
pub(super) fn has_total(case: &str) -> bool {
    RECORD.lock().unwrap().get(case).is_some_and(|figures| figures.contains_key(TOTAL))
}

/// Fails if a property of a case has taken more than twice its recorded work, or if the `total` exceeds its margin.
pub(super) fn compare_with_record(case: &str, results: &[CheckResult], total: u64) {
    let mut found: Figures =
        results.iter().map(|result| (result.property.name.clone(), work(result))).collect();
    if has_total(case) {
        found.insert(TOTAL.to_owned(), total);
    }
    if env::var("PARAMCHECK_UPDATE").is_ok_and(|value| value == PATH) {
        return update(case, found);
    }

    let recorded = RECORD.lock().unwrap().get(case).cloned().unwrap_or_default();
    for (property, work) in found {
        let limit = match recorded.get(&property) {
            Some(recorded) if property == TOTAL => recorded + recorded * TOTAL_MARGIN / 100,
            Some(recorded) => 2 * recorded,
            None => FLOOR,
        };
        assert!(
            work <= limit,
            "{case}: `{property}` takes {work} units of work, and may take {limit}. If there is a good reason, set \
             PARAMCHECK_UPDATE={PATH}, and give the reason in the commit"
        );
    }
}

fn update(case: &str, mut found: Figures) {
    found.retain(|property, work| property == TOTAL || 2 * *work > FLOOR);
    let mut record = RECORD.lock().unwrap();
    record.insert(case.to_owned(), found);

    let mut text = String::new();
    for (case, figures) in record.iter() {
        for (property, work) in figures {
            writeln!(text, "{case}\t{property}\t{work}").unwrap();
        }
    }
    fs::write(root().join(PATH), text).unwrap();
}

/// Fails if a turn has done more than twice the work that it was granted. The proof as written is exempt, since
/// inductive invariants must be proved however many there are.
///
/// A case with a known `overrun` must have such a turn, and none may do more than that work. The cause is an operation that
/// cannot pause: grounding a very large instance, one step of inference, or the search for one clause.
pub(super) fn check_turns(case: &str, results: &[CheckResult], overrun: Option<u64>) {
    let mut has_overrun = false;
    for turn in results.iter().map(listed_attempts).flat_map(attempts::turns) {
        let limited = turn.attempts.iter().filter(|(name, _)| !name.ends_with("/as-written"));
        let done: u64 = limited.map(|(_, work)| work).sum();
        if done > FLOOR.max(2 * turn.paid) {
            assert!(overrun.is_some_and(|known| done <= known), "{case}: a turn ends too late: {turn:?}");
            has_overrun = true;
        }
    }
    assert!(has_overrun || overrun.is_none(), "{case}: no turn ends too late, so remove the note `overrun`");
}

/// Fails if the record has a case that is not among `cases`.
pub(super) fn check_names(cases: &[String]) {
    let recorded = RECORD.lock().unwrap().keys().cloned().collect_vec();
    for case in recorded {
        assert!(cases.contains(&case), "{PATH} has lines for {case}, which is not a case");
    }
}
