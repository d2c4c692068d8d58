//! The first invariant of an explanation applies to all trees, or states its restrictions.

use std::path::Path;

use paramcheck_rewriting_instance::enumerate::{smallest_size, trees};
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_strategy::NetModel;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, every};

use super::{explained_if_small, is_wide, models};
use crate::suite::support;

/// Leader election in a binary tree. One invariant excludes each error.
const ELECTION: &str = "tests/cases/rewriting/invariants/tree-election.rws";

fn system_of(path: &Path) -> NetModel {
    let text = std::fs::read_to_string(path).expect("a model");
    NetModel::load(&text).expect("a system")
}

/// The first invariant is the main argument. It must have places in every examined instance, or name the
/// nodes that it needs.
#[test]
fn the_first_invariant_applies_to_every_tree_or_states_its_restrictions() {
    let mut models = models(&root().join("examples/trees"));
    models.push(root().join(ELECTION));
    let mut checked = 0;
    for path in every(5, 1, models) {
        let system = system_of(&path);
        if is_wide(&system) {
            continue;
        }
        for error in support::errors(&system) {
            let what = format!("{}: {}", path.display(), error.name);
            let Some(explained) = explained_if_small(&system, &error) else { continue };
            let reason = &explained.explanation.reason;
            let Some(first) = reason.sets.first() else { continue };
            let is_partial = ["these nodes", "in rule ", "for any ", "while some "]
                .iter()
                .any(|words| first.statement.contains(words));
            let smallest = usize::try_from(smallest_size(&system)).expect("small");
            for tree in
                (smallest..=explained.tree.size().max(smallest + 4)).flat_map(|size| trees(&system, size))
            {
                let net = unfold(&system, &tree);
                let sets = first.pattern.sets_in(&system, &tree, &net);
                let has_places = sets.iter().flatten().flatten().any(|weight| *weight != 0);
                assert!(has_places || is_partial, "{what}: {}", first.summary());
            }
            checked += 1;
        }
    }
    assert_enough!(checked > 0, "{checked}");
}

#[test]
fn an_election_in_trees_is_explained_by_one_invariant() {
    let system = system_of(&root().join(ELECTION));
    for error in support::errors(&system).iter().filter(|error| error.name != "deadlock") {
        let sets = explained_if_small(&system, error).expect("it is proved").explanation.reason.sets;
        let summaries: Vec<String> = sets.iter().map(|set| set.summary()).collect();
        assert!(matches!(&summaries[..], [only] if only.starts_with("#(Inner in ")), "{summaries:#?}");
    }
}
