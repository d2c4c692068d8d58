//! In which instances a proof is looked at: that the one shown can be in the error, and that what is claimed of the
//! others is true.

use super::*;
use crate::suite::support::scale::assert_enough;

/// The number of instances, from the smallest on, for which sets are chosen if they are small.
const CHOSEN_FOR: usize = 12;
/// The maximum number of markings of a small instance.
const MOST_MARKINGS: usize = 1 << 12;

/// The sets exclude every error marking of the smallest instances. Returns the number of these instances.
pub(super) fn assert_claim(system: &System, error: &NamedError, explained: &Explained, what: &str) -> usize {
    let (explanation, reason) = (&explained.explanation, &explained.explanation.reason);
    // What rests on more than sets, or excludes not everything, is looked at elsewhere.
    let has_others = !reason.enabled.is_empty() || !reason.exclusive.is_empty();
    if explanation.no_error_up_to.is_some() || reason.open > 0 || has_others {
        return 0;
    }
    let smallest = usize::try_from(smallest_size(system)).expect("small");
    let mut looked_at = 0;
    for tree in (smallest..=smallest + 6).flat_map(|size| trees(system, size)).take(CHOSEN_FOR) {
        let net = unfold(system, &tree);
        if marking_count(&net) > MOST_MARKINGS {
            break;
        }
        looked_at += 1;
        let sets = members(system, (&tree, &net), &reason.sets);
        let check = ErrorCheck::new(system, &net, &error.formula);
        for_each_marking(&net, |marking| {
            if check.holds(&net, marking) == Some(true) {
                assert!(sets.iter().any(|set| set.excludes(marking)), "{what}: {marking:?} of {tree:?}");
            }
        });
    }
    looked_at
}

/// A lock for `writers` kinds of clients that write, and for `others` kinds that do nothing of interest; the error is
/// that so many write at once.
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

/// However many kinds of clients there are, and however many of them an error asks for: an instance that can be in the
/// error is shown, and the sets are there.
#[test]
fn the_instance_shown_can_be_in_the_error() {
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
        let has_error =
            assert_excludes(&system, &error, &found, &what) > 0 || explanation.reason.is_enough == Some(true);
        assert!(has_error, "{what}: {explanation:?}");
        assert!(!explanation.reason.sets.is_empty(), "{what}");
        // No smaller instance has so many writers beside the permit.
        assert!(found.tree.size() > many, "{what}");
        assert_true(&system, &found, &what);
        assert_claim(&system, &error, &found, &what);
        sizes.push(found.tree.size());
    }
    assert!(sizes.iter().all(|size| *size <= 24), "{sizes:?}");
}

/// Where no instance that is looked at can be in the error, that is said, and the sets are there all the same.
#[test]
fn an_error_that_no_instance_has_is_said_to_be_one() {
    let system = support::system(&lock(1, 0, 200));
    let error = system.error_named("many").expect("it is defined");
    let found =
        explained(&system, &error, &InvariantChoice::only([InvariantKind::MUTEX])).expect("it is proved");
    let explanation = &found.explanation;
    assert!(explanation.no_error_up_to.is_some(), "{explanation:?}");
    assert!(!explanation.reason.sets.is_empty(), "{explanation:?}");
    assert_true(&system, &found, "two hundred");
    // One that contradicts itself has none at all.
    let system = support::system(&format!("{}\nerror never = #writing >= 1 & #writing == 0;", lock(1, 1, 2)));
    let error = system.error_named("never").expect("it is defined");
    let found = explained(&system, &error, &InvariantChoice::default()).expect("it is proved");
    let said = found.explanation.reason.contradiction.join(" ");
    assert!(said.contains("whatever the instance"), "{said}");
    assert!(found.explanation.missing_rules.is_empty() && found.explanation.no_error_up_to.is_none());
}

/// Counting components never passes over an instance that has a marking in the error.
#[test]
fn instances_that_are_passed_over_have_no_error() {
    let (mut errors, mut without) = (0, 0);
    for seed in support::seeds(20, 120) {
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
            for tree in (smallest..=smallest + BEYOND).flat_map(|size| trees(&system, size).take(MOST_TREES))
            {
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
