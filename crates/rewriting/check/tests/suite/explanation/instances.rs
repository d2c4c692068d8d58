//! The instances on which a proof is examined: the example has an error marking, and the claims about the
//! others are true.

use paramcheck_test_support::scale::{assert_enough, seeds};

use super::*;

/// The number of smallest instances on which invariants are selected, provided that they have few markings.
const CHOSEN_FOR: usize = 12;
/// The maximum number of markings of a small instance.
const MAX_MARKINGS: usize = 1 << 12;

/// Asserts that the invariants exclude every error marking of the smallest instances. Returns the number of
/// these instances.
pub(super) fn assert_claim(system: &System, error: &NamedError, explained: &Explained, what: &str) -> usize {
    let explanation = &explained.explanation;
    let reason = &explained.explanation.reason;
    // Other tests cover explanations that are incomplete or need more than invariants.
    let has_others = !reason.enabled.is_empty();
    if explanation.no_error_up_to.is_some() || reason.open > 0 || has_others {
        return 0;
    }
    let smallest = usize::try_from(smallest_size(system)).expect("small");
    let mut examined = 0;
    for tree in (smallest..=smallest + 6).flat_map(|size| trees(system, size)).take(CHOSEN_FOR) {
        let net = unfold(system, &tree);
        if marking_count(&net) > MAX_MARKINGS {
            break;
        }
        examined += 1;
        let sets = members(system, (&tree, &net), &reason.sets);
        let check = ErrorCheck::new(system, &net, &error.formula);
        for_each_marking(&net, |marking| {
            if check.holds(&net, marking) == Some(true) {
                assert!(sets.iter().any(|set| set.excludes(marking)), "{what}: {marking:?} of {tree:?}");
            }
        });
    }
    examined
}

/// A lock with `writers` types of clients that write, and `others` types that are irrelevant. The error is
/// that `many` clients write at once.
pub(super) fn lock(writers: usize, others: usize, many: usize) -> String {
    let mut text =
        "component Permit { states free, held; init free; free -get-> held; held -put-> free; }\n".to_owned();
    let mut clients = Vec::new();
    for kind in 0..others {
        text.push_str(&format!(
            "component Other{kind} {{ states calm, busy; init calm; calm -> busy; busy -> calm; }}\n"
        ));
        clients.push(format!("(Other{kind}(c))"));
    }
    for kind in 0..writers {
        text.push_str(&format!(
            "component Writer{kind} {{ states idle, writing; init idle; idle -start-> writing; writing -stop-> idle; }}\n"
        ));
        clients.push(format!("<start(c) get(p) + stop(c) put(p)> (Writer{kind}(c))"));
    }
    let rules: Vec<String> = clients.iter().map(|client| format!("Client(c, p) <- {client};\n")).collect();
    format!(
        "{text}Main() <- new p . (Permit(p), Clients(p));
         Clients(p) <- new c . (Client(c, p), Clients(p));
         Clients(p) <- new c . (Client(c, p));
         {}error many = #writing >= {many};",
        rules.concat(),
    )
}

/// The example has an error marking and invariants, for any number of client types and any threshold of the
/// error.
#[test]
fn the_example_instance_has_an_error_marking() {
    let mut sizes = Vec::new();
    for (writers, others, many) in
        [(1, 1, 2), (2, 0, 2), (1, 4, 2), (3, 3, 2), (2, 2, 4), (1, 0, 20), (1, 3, 9)]
    {
        let system = support::system(&lock(writers, others, many));
        let error = system.error_named("many").expect("it is defined");
        let what = format!("{writers} writers, {others} others, {many} at once");
        let found = explained(&system, &error, &InvariantChoice::default()).expect("it is proved");
        let explanation = &found.explanation;
        assert_eq!(explanation.no_error_up_to, None, "{what}");
        let has_error = assert_excludes(&system, &error, &found, &what) > 0
            || explanation.reason.is_sufficient == Some(true);
        assert!(has_error, "{what}: {explanation:?}");
        assert!(!explanation.reason.sets.is_empty(), "{what}");
        // The error needs `many` writers and the permit.
        assert!(found.tree.size() > many, "{what}");
        assert_true(&system, &found, &what);
        assert_claim(&system, &error, &found, &what);
        sizes.push(found.tree.size());
    }
    assert!(sizes.iter().all(|size| *size <= 24), "{sizes:?}");
}

/// If no examined instance has an error marking, the explanation reports that, and still has invariants.
#[test]
fn an_error_without_markings_is_reported() {
    let system = support::system(&lock(1, 0, 200));
    let error = system.error_named("many").expect("it is defined");
    let found =
        explained(&system, &error, &InvariantChoice::only([InvariantKind::MUTEX])).expect("it is proved");
    let explanation = &found.explanation;
    assert!(explanation.no_error_up_to.is_some(), "{explanation:?}");
    assert!(!explanation.reason.sets.is_empty(), "{explanation:?}");
    assert_true(&system, &found, "two hundred");
    // A contradictory error condition has no marking in any instance.
    let system = support::system(&format!("{}\nerror never = #writing >= 1 & #writing == 0;", lock(1, 1, 2)));
    let error = system.error_named("never").expect("it is defined");
    let found = explained(&system, &error, &InvariantChoice::default()).expect("it is proved");
    assert!(found.explanation.is_trivial, "{found:?}");
    assert!(found.explanation.missing_rules.is_empty() && found.explanation.no_error_up_to.is_none());
}

/// The test by component counts never skips an instance that has an error marking.
#[test]
fn skipped_instances_have_no_error_marking() {
    let mut errors = 0;
    let mut without = 0;
    for seed in seeds(20, 20) {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let Some(found) = explained_briefly(&system, &error, &InvariantChoice::default(), &text) else {
                continue;
            };
            if found.explanation.no_error_up_to.is_none() {
                errors += 1;
                continue;
            }
            without += 1;
            let smallest = usize::try_from(smallest_size(&system)).expect("small");
            for tree in (smallest..=smallest + BEYOND).flat_map(|size| trees(&system, size).take(MAX_TREES)) {
                let net = unfold(&system, &tree);
                let check = ErrorCheck::new(&system, &net, &error.formula);
                for_each_marking(&net, |marking| {
                    assert_ne!(check.holds(&net, marking), Some(true), "seed {seed}, {}\n{text}", error.name);
                });
            }
        }
    }
    assert_enough!(errors > 10, "{errors} with an error, {without} without");
}
