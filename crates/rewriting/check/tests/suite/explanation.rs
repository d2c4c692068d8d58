//! Explanations of proofs, checked against the exploration of instances.
//!
//! Each invariant is evaluated from its pattern, and must hold in all reachable markings. In the example
//! instance, every error marking must violate an invariant or a lemma, or enable a dead transition.

mod first_set;
mod instances;
mod local;
mod quantified_interactions;
mod words;

use std::collections::BTreeSet;
use std::path::Path;

use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_engine::nets::system::search::reachable;
use paramcheck_rewriting_explanation::{Explained, Links, Set, ShownSet, explain};
use paramcheck_rewriting_instance::enumerate::{smallest_size, trees};
use paramcheck_rewriting_instance::marking::ErrorCheck;
use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_strategy::NetModel;
use paramcheck_rewriting_strategy::{InvariantChoice, Proved, Status, Tuning, decide};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, every, is_long, seeds};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::support;
use super::support::random;

/// Invariants are evaluated in instances with up to this many more components than the smallest.
const BEYOND: usize = 2;
/// The maximum number of instances per size.
const MAX_TREES: usize = 4;
/// The maximum number of states per instance.
const MAX_STATES: usize = 2_000;

/// Explains a proof after removing its invariants from the certificate.
fn without_sets(system: &NetModel, error: &NamedError) -> Explained {
    let Status::Proved(proved) = decide(system, error, &Tuning::default()).expect("no bug").status else {
        panic!("it is proved")
    };
    let mut certificate = proved.certificate.expect("the direct engine gives one");
    certificate.proof.sets.clear();
    explain(system, &Links::default(), error, &certificate, &Budget::unlimited()).expect("words")
}

/// Checks the solver's claim about a large instance against all its markings.
#[test]
fn invariants_reported_as_sufficient_exclude_every_error_of_a_large_instance() {
    let system = support::system(&instances::lock(1, 0, 19));
    let error = system.error_named("many").expect("it is defined");
    let found = explained(&system, &error, &InvariantChoice::default()).expect("it is proved");
    assert_eq!(found.explanation.reason.is_sufficient, Some(true));
    let sets = members(&system, (&found.tree, &found.net), &found.explanation.reason.sets);
    let check = ErrorCheck::new(&system, &found.net, &error.formula);
    let mut errors = 0;
    for_each_marking(&found.net, |marking| {
        if check.holds(&found.net, marking) == Some(true) {
            errors += 1;
            assert!(contradicts(&system, &found, &sets, marking), "nothing excludes {marking:?}");
        }
    });
    assert!(errors > 0);
}

/// In a large instance, a solver finds the unexcluded error markings. In a small one, they are counted.
#[test]
fn insufficient_invariants_are_reported() {
    let reason = |many| {
        let system = support::system(&instances::lock(1, 0, many));
        without_sets(&system, &system.error_named("many").expect("it is defined")).explanation.reason
    };
    let large = reason(20);
    let small = reason(2);
    assert_eq!(large.is_sufficient, Some(false), "{large:?}");
    assert!(small.is_sufficient.is_none() && small.open > 0, "{small:?}");
}

/// Sums of trees are stated as inequalities, with the steps that change them.
#[test]
fn sums_over_trees_are_stated_as_inequalities() {
    let path = root().join("tests/cases/rewriting/invariants/vote-tree.rws");
    let system = support::system(&std::fs::read_to_string(path).expect("a model"));
    let error = support::errors(&system).into_iter().find(|error| error.name == "deadlock").expect("always");
    let found = explained_if_small(&system, &error).expect("it is proved");
    let sets = &found.explanation.reason.sets;
    let summaries: Vec<&str> = sets.iter().map(|set| set.statement.as_str()).collect();
    let is_local_bound = |summary: &&str| summary.contains(" ≤ ") && !summary.contains("nodes");
    assert!(summaries.len() <= 4 && summaries.iter().all(is_local_bound), "{summaries:#?}");
    let votes = |step: &String| step.contains("up") && step.contains("vote");
    assert!(sets.iter().all(|set| set.steps.iter().any(votes)), "{sets:#?}");
    assert!(assert_true(&system, &found, "votes") > 0);
    assert_excludes(&system, &error, &found, "votes");
}

#[test]
fn explanations_of_structural_errors_are_true_and_sufficient() {
    for (model, name) in [("cluster-leaders", "rivals"), ("two-servers", "same")] {
        let text =
            std::fs::read_to_string(root().join(format!("tests/cases/rewriting/structure/{model}.rws")))
                .expect("a model");
        // With these states, every instance is so large that a solver searches its markings.
        let unused: String = (0..90).map(|number| format!("unused{number}, ")).collect();
        for (text, is_large) in [(text.replace("states ", &format!("states {unused}")), true), (text, false)]
        {
            let system = support::system(&text);
            let error = system.error_named(name).expect("it is defined");
            let found = explained(&system, &error, &InvariantChoice::default()).expect("it is proved");
            assert!(assert_true(&system, &found, name) > 0);
            assert_excludes(&system, &error, &found, name);
            assert_eq!(found.explanation.reason.is_sufficient, is_large.then_some(true), "{name}");
            let is_sufficient = without_sets(&system, &error).explanation.reason.is_sufficient;
            assert_eq!(is_sufficient, is_large.then_some(false), "{name}");
        }
    }
}

#[test]
fn a_proof_by_cases_is_explained_by_the_invariants_of_all_cases() {
    let system = support::case("invariants/depots.rws");
    let error = system.error_named("overloaded").expect("it is defined");
    let sets = InvariantChoice { clauses: false, ..InvariantChoice::default() };
    let found = explained(&system, &error, &sets).expect("it is proved");
    assert_eq!(found.explanation.reason.sets.len(), 4);
    assert!(assert_true(&system, &found, "depots") > 0);
    assert_excludes(&system, &error, &found, "depots");
}

/// The explanation, if the error is proved.
fn explained(system: &NetModel, error: &NamedError, invariants: &InvariantChoice) -> Option<Explained> {
    let options = Tuning { max_states: 2_000, invariants: invariants.clone(), ..Tuning::default() };
    let Status::Proved(proved) = decide(system, error, &options).expect("no bug").status else { return None };
    let certificate = proved.certificate.expect("the direct engine gives one");
    Some(explain(system, &Links::default(), error, &certificate, &Budget::unlimited()).expect("small enough"))
}

/// Like [`explained`], for a random system: `None` also if the proof takes long.
fn explained_briefly(
    system: &NetModel,
    error: &NamedError,
    invariants: &InvariantChoice,
    what: &str,
) -> Option<Explained> {
    let Status::Proved(proved) = support::decide_briefly(system, error, invariants, what)? else {
        return None;
    };
    assert!(proved.certificate.is_some() || proved.clauses.is_some(), "{what}");
    Some(
        explain(system, &Links::default(), error, &without_lemmas(proved)?, &Budget::unlimited())
            .expect(what),
    )
}

/// The certificate of a proof by sets alone. The explanation of any other proof relies on its clauses.
fn without_lemmas(proved: Proved) -> Option<Certificate> {
    proved.certificate.filter(|_| proved.lemmas.is_empty())
}

fn weight(set: &[Vec<i64>], marking: &Marking) -> i64 {
    set.iter().zip(marking).map(|(weights, state)| weights[state.index()]).sum()
}

/// The families of all reasons.
fn all_sets(explained: &Explained) -> impl Iterator<Item = &ShownSet> {
    let never = explained.explanation.never_fires.iter().map(|never| &never.reason);
    [&explained.explanation.reason].into_iter().chain(never).flat_map(|reason| &reason.sets)
}

/// An invariant of one instance.
struct Member {
    kind: InvariantKind,
    is_exact: bool,
    start: i64,
    weights: Set,
}

impl Member {
    fn excludes(&self, marking: &Marking) -> bool {
        let now = weight(&self.weights, marking);
        self.kind.refutes(self.start, now) || self.is_exact && now != self.start
    }
}

/// The members of `sets` in an instance, evaluated from their patterns. They must be exactly those that the
/// certificate derives.
fn members<'a>(
    system: &System,
    (tree, net): (&RewritingTree, &Net),
    sets: impl IntoIterator<Item = &'a ShownSet>,
) -> Vec<Member> {
    let mut all = Vec::new();
    for group in sets {
        let mut stated = BTreeSet::new();
        for &ShownSet { kind, is_exact, ref pattern, .. } in group.with_alike() {
            for weights in pattern.sets_in(system, tree, net) {
                let start = weight(&weights, &net.initial());
                if kind.admits_initial(start) && weights.iter().flatten().any(|weight| *weight != 0) {
                    stated.insert(weights.clone());
                    all.push(Member { kind, is_exact, start, weights });
                }
            }
        }
        let derived = group.members(system, tree, net).expect("few members");
        assert_eq!(stated, BTreeSet::from_iter(derived), "{:?}", group.pattern);
    }
    all
}

/// Asserts that, in every reachable marking of small instances, all invariants hold and no dead
/// transition is enabled. Returns the number of invariants that were evaluated.
fn assert_true(system: &System, explained: &Explained, what: &str) -> usize {
    let smallest = usize::try_from(smallest_size(system)).expect("small");
    let mut evaluated = 0;
    for tree in (smallest..=smallest + BEYOND).flat_map(|size| trees(system, size).take(MAX_TREES)) {
        let net = unfold(system, &tree);
        let sets = members(system, (&tree, &net), all_sets(explained));
        evaluated += sets.len();
        local::assert_statements_hold(system, &net, explained);
        reachable(&net, MAX_STATES, &Budget::unlimited(), |marking| {
            for set in &sets {
                assert!(!set.excludes(marking), "{what}: {} {:?} in {marking:?}", set.kind, set.weights);
            }
            for never in &explained.explanation.never_fires {
                let fires = net.enabled(marking).any(|id| is_never(system, &net, id.index(), never));
                assert!(!fires, "{what}: {} {} fires", never.rule, never.text);
            }
        });
    }
    evaluated
}

fn is_never(
    system: &System,
    net: &Net,
    transition: usize,
    never: &paramcheck_rewriting_explanation::NeverFires,
) -> bool {
    let fired = &net.transitions().as_slice()[transition];
    let rule = &system.rules[fired.rule];
    let Some(interaction) = fired.interaction else { return false };
    let text = fired.moves.iter().zip(&rule.interactions[interaction].participants).map(
        |(step, (port, variable))| {
            let component = &system.types[net.components()[step.component].component_type];
            let [from, to] = [step.from, step.to].map(|state| component.states[state].name.as_str());
            format!(
                "{}({}) {} {from} -> {to}",
                system.ports[*port], rule.variables[*variable].name, component.name
            )
        },
    );
    rule.label == never.rule && text.collect::<Vec<_>>().join(", ") == never.text
}

/// Whether `marking` of the instance contradicts one of `sets` or a dead interaction of the main reason.
fn contradicts(system: &System, explained: &Explained, sets: &[Member], marking: &Marking) -> bool {
    let net = &explained.net;
    let reason = &explained.explanation.reason;
    let by_set = sets.iter().any(|set| set.excludes(marking));
    let by_never = !reason.enabled.is_empty()
        && (explained.explanation.never_fires.iter())
            .any(|never| net.enabled(marking).any(|id| is_never(system, net, id.index(), never)));
    by_set || by_never
}

/// The maximum number of markings that are enumerated. Larger instances are searched by a solver.
const MAX_LISTED: usize = 1 << 19;
/// The number of random markings that are checked in a larger instance.
const SOME_MARKINGS: usize = 2_000;

fn marking_count(net: &Net) -> usize {
    net.components().iter().map(|component| component.state_count).fold(1, usize::saturating_mul)
}

fn for_each_marking(net: &Net, mut visit: impl FnMut(&Marking)) {
    let mut marking: Marking = net.components().iter().map(|_| StateId::new(0)).collect();
    let mut more = true;
    while more {
        visit(&marking);
        more = net.components().enumerate().any(|(id, component)| {
            let next = (marking[id].index() + 1) % component.state_count;
            marking[id] = StateId::new(next);
            next > 0
        });
    }
}

/// Asserts that the explanation excludes every error marking of the example, and states their number
/// correctly. Returns that number.
fn assert_excludes(system: &System, error: &NamedError, explained: &Explained, what: &str) -> usize {
    let Explained { tree, net, explanation } = explained;
    let reason = &explanation.reason;
    let check = ErrorCheck::new(system, net, &error.formula);
    let sets = members(system, (tree, net), &reason.sets);
    let mut errors = 0;
    let mut visit = |marking: &Marking| {
        if check.holds(net, marking) == Some(true) {
            errors += 1;
            assert!(
                contradicts(system, explained, &sets, marking),
                "{what}: nothing excludes {marking:?} of {tree:?}"
            );
        }
    };
    if marking_count(net) > MAX_LISTED {
        assert_ne!(reason.is_sufficient, Some(false), "{what}: {tree:?}");
        let mut random = StdRng::seed_from_u64(17);
        for _ in (0..SOME_MARKINGS).filter(|_| reason.is_sufficient.is_some()) {
            visit(
                &net.components()
                    .iter()
                    .map(|component| StateId::new(random.random_range(0..component.state_count)))
                    .collect(),
            );
        }
        return errors;
    }
    for_each_marking(net, visit);
    assert_eq!(reason.open, 0, "{what}");
    if explanation.no_error_up_to.is_none() && !explanation.is_trivial {
        assert_eq!(reason.error_count, Some(errors), "{what}");
    }
    errors
}

#[test]
fn explanations_of_the_examples_are_true() {
    let mut explained_proofs = 0;
    let mut evaluated = 0;
    let mut claimed = 0;
    let mut lines = Vec::new();
    // The many test cases are left to the long run. Those that exist for their size (`limits`) are
    // left to the tests of limits.
    let folders: &[&str] =
        if is_long() { &["examples", "tests/cases"] } else { &["examples/rings", "examples/stars"] };
    for folder in folders {
        for path in every(4, 5, models(&root().join(folder))) {
            if path.iter().any(|name| name == "limits" || name == "syntax" || name == "invariants") {
                continue;
            }
            // Skip files that are not valid UTF-8.
            let Ok(text) = std::fs::read_to_string(&path) else { continue };
            let Some(system) = NetModel::load(&text) else {
                continue;
            };
            if is_wide(&system) {
                continue;
            }
            for error in support::errors(&system) {
                let what = format!("{}: {}", path.display(), error.name);
                let Some(explained) = explained_if_small(&system, &error) else { continue };
                evaluated += assert_true(&system, &explained, &what);
                assert_excludes(&system, &error, &explained, &what);
                claimed += instances::assert_claim(&system, &error, &explained, &what);
                words::assert_readable(&system, &explained, &what, &mut lines);
                explained_proofs += 1;
            }
        }
    }
    assert_enough!(explained_proofs > 5 && evaluated > 20, "{explained_proofs}, {evaluated}");
    assert_enough!(claimed > 10, "{claimed}");
    words::assert_short(lines);
}

/// The maximum number of states of a component type. Larger models take too long for this test.
const MAX_LOCAL_STATES: usize = 12;

fn is_wide(system: &System) -> bool {
    system.types.iter().any(|component| component.states.len() > MAX_LOCAL_STATES)
}

/// Like [`explained`], but returns `None` if all instances are too large, or if the proof has clauses.
fn explained_if_small(system: &NetModel, error: &NamedError) -> Option<Explained> {
    let options = Tuning { max_states: 2_000, ..Tuning::default() };
    let Status::Proved(proved) = decide(system, error, &options).ok()?.status else { return None };
    explain(system, &Links::default(), error, &without_lemmas(proved)?, &Budget::unlimited()).ok()
}

#[test]
fn explanations_of_random_systems_are_true() {
    let choices = [
        InvariantChoice::default(),
        InvariantChoice { dead_interactions: true, ..InvariantChoice::only(InvariantKind::all_up_to(2)) },
        InvariantChoice::only([InvariantKind::Parity, InvariantKind::LINEAR, InvariantKind::Modulo(3)]),
        InvariantChoice { clauses: true, ..InvariantChoice::only([InvariantKind::Exactly(2)]) },
    ];
    let mut proofs = 0;
    let mut evaluated = 0;
    for seed in seeds(12, 12) {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let choice = &choices[seed as usize % choices.len()];
            let what = format!("seed {seed}, {}\n{text}", error.name);
            let Some(explained) = explained_briefly(&system, &error, choice, &what) else { continue };
            evaluated += assert_true(&system, &explained, &what);
            assert_excludes(&system, &error, &explained, &what);
            instances::assert_claim(&system, &error, &explained, &what);
            proofs += 1;
        }
    }
    assert_enough!(proofs > 8 && evaluated > 20, "{proofs} proofs, {evaluated} sets");
}

/// A ring whose nodes would duplicate the token in a state that no node enters.
const GHOST: &str = "component Node { states idle, busy, ghost; init idle; busy -out-> idle; idle -in-> busy; ghost -double-> busy; }
Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
Chain(x, y) <- <out(x) in(y) + double(x) in(y)> (Node(x), Node[busy](y));
Chain(x, z) <- new y . <out(x) in(y) + double(x) in(y)> (Node(x), Chain(y, z));
error exclusion = #busy >= 2;";

#[test]
fn dead_transitions_have_their_own_reasons() {
    let ghost = support::system(GHOST);
    let error = ghost.error_named("exclusion").expect("it is defined");
    let kinds = [InvariantKind::SIPHON, InvariantKind::MUTEX];
    let choice = InvariantChoice { dead_interactions: true, ..InvariantChoice::only(kinds) };
    let found = explained(&ghost, &error, &choice).expect("it is proved");
    assert!(assert_true(&ghost, &found, "ghost") > 0);
    assert_excludes(&ghost, &error, &found, "ghost");
    // There is one token because it is never duplicated, and it is never duplicated because no node becomes a
    // ghost.
    assert!(!found.explanation.never_fires.is_empty(), "{found:?}");
    assert!(
        found.explanation.reason.sets.iter().all(|set| set.because.contains("never enabled")),
        "{found:?}"
    );
}

/// A ring with a rule that creates `nodes` nodes at once.
fn with_a_long_rule(nodes: usize) -> NetModel {
    let names: Vec<String> = (0..nodes).map(|number| format!("y{number}")).collect();
    let pairs = std::iter::once("x".to_owned()).chain(names.iter().cloned()).collect::<Vec<_>>();
    let links: Vec<String> =
        pairs.windows(2).map(|pair| format!("out({}) in({})", pair[0], pair[1])).collect();
    let own = pairs[..nodes].iter().map(|name| format!("Node({name}), ")).collect::<String>();
    support::system(&format!(
        "component Node {{ states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }}
         Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
         Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
         Chain(x, z) <- new y . <out(x) in(y)> (Node(x), Chain(y, z));
         Chain(x, z) <- new {} . <{}> ({own}Chain({}, z));
         error exclusion = #busy >= 2;",
        names.join(", "),
        links.join(" + "),
        names[nodes - 1],
    ))
}

/// The example uses all rules, as long as it is small enough to read.
#[test]
fn the_example_instance_uses_all_rules() {
    let mut sizes = Vec::new();
    for nodes in [2, 9, 10] {
        let system = with_a_long_rule(nodes);
        let error = system.error_named("exclusion").expect("it is defined");
        let found = explained(&system, &error, &InvariantChoice::default()).expect("it is proved");
        assert_excludes(&system, &error, &found, "long rule");
        let rules: BTreeSet<_> = found.tree.nodes.iter().map(|node| node.rule).collect();
        sizes.push((found.tree.size(), rules.len()));
    }
    // The last example omits the long rule, which would need 13 components.
    assert_eq!(sizes, [(5, 4), (12, 4), (3, 3)]);
}

fn models(folder: &Path) -> Vec<std::path::PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            found.extend(models(&path));
        } else if path.extension().is_some_and(|extension| extension == "rws" || extension == "rs") {
            found.push(path);
        }
    }
    found.sort();
    found
}
