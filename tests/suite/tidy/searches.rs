//! Searches are written once: an engine provides successors, and keeps no table of states.

use itertools::Itertools;

use super::interface::{files_with, sources, words};

/// The sources of the engines for concrete systems. Processes are searched through their packed triples.
const ENGINES: [&[&str]; 4] = [
    &["crates/nets/", "crates/nets-export/"],
    &["crates/process-engine/", "crates/emulation/"],
    &["crates/labs-engine/"],
    &["crates/rcheck-engine/"],
];

#[test]
fn each_engine_implements_the_traits_of_the_searches_once() {
    for folders in ENGINES {
        let text = sources(folders).into_iter().map(|(_, text)| text).join("\n");
        let count = |name: &str| {
            let implements = |line: &&str| line.starts_with("impl") && line.contains(&format!("{name} for "));
            text.lines().filter(implements).count()
        };
        assert_eq!(count("Labeled"), 1, "{folders:?}");
        assert!(matches!(count("TransitionSystem"), 1 | 2), "{folders:?}");
    }
}

/// Whether the text names a map, set or queue of states. It does not see a type that is only inferred.
fn has_table_of_states(text: &str) -> bool {
    let is_table =
        |word: &str| ["Map", "Set", "Deque", "Heap", "Table"].iter().any(|end| word.ends_with(end));
    let is_state = |word| matches!(word, "State" | "Packed" | "Marking" | "Store" | "Moment");
    let last_word = |part| words(part).last();
    text.replace("::<", "<").split('<').tuple_windows().any(|(before, after)| {
        before.ends_with(char::is_alphabetic)
            && last_word(before).is_some_and(is_table)
            && words(after).next().is_some_and(is_state)
    })
}

#[test]
fn only_searches_and_rechecks_keep_tables_of_states() {
    assert!(
        has_table_of_states("seen: FxHashSet<&Marking>") && has_table_of_states("VecDeque::<Packed>::new()")
    );
    assert!(!has_table_of_states("FxHashMap<StateId, State>"));
    let others = [
        "crates/labs/",
        "crates/process/",
        "crates/rcheck/",
        "crates/languages/",
        "crates/driver/",
        "crates/verdict/",
    ];
    let rechecks = [
        // Reconstructs a counterexample from Z3's refutation, by replaying it.
        "crates/emulation/src/backend/z3.rs",
        "crates/labs/src/semantics/explore.rs",
        "crates/verdict/src/rcheck/evidence.rs",
    ];
    let mut found = files_with(&[&ENGINES.concat()[..], &others].concat(), has_table_of_states);
    found.retain(|file| !rechecks.contains(&file.as_str()));
    assert_eq!(found, [""; 0]);
}
