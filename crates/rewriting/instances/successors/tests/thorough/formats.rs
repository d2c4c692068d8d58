//! Tests that instances exported to other verifiers behave as they do in our explorer.
//!
//! Every model of the corpus is exported at a few sizes. The target verifier must agree on the number of
//! states, on deadlock and on every error.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use paramcheck_backends::backend::{esbmc, z3};
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::export::emit::ExportedInstance;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_test_support::{case, errors, random, system, with_quantified_interactions};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold_within;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{every, is_sampled, seeds};

use super::backends as triples;

mod hostile;
mod nusmv;
mod petri;
mod spin;

/// The folders of the corpus.
const FOLDERS: [&str; 4] = [
    "examples",
    "tests/cases/rewriting/table1",
    "tests/cases/rewriting/topologies",
    "tests/cases/rewriting/classic",
];

/// Instances with more reachable markings are skipped.
const MAX_STATES: usize = 3_000;
/// Larger instances are skipped.
const MAX_COMPONENTS: usize = 12;

/// An instance with the explorer's results.
struct Explored {
    /// Model and size, for messages.
    name: String,
    system: System,
    tree: RewritingTree,
    net: Net,
    errors: Vec<NamedError>,
    /// The number of reachable markings.
    states: usize,
    /// For each error, the number of reachable markings that satisfy it.
    reached: Vec<usize>,
}

impl Explored {
    /// Explores an instance. Returns `None` if it is too large.
    fn new(name: &str, system: &System, tree: RewritingTree) -> Option<Explored> {
        let net = unfold_within(system, &tree, 20_000)?;
        net.expanded(2_000).ok()?;
        let errors = errors(system);
        let formulas: Vec<_> = errors.iter().map(|error| &error.formula).collect();
        let budget = Budget::unlimited();
        let found = explore_net(
            system,
            &net,
            &formulas,
            Reduction::default(),
            &Limits { max_states: MAX_STATES, ..Limits::new(&budget) },
            Until::Exhausted,
        );
        if found.end != End::Exhausted {
            return None;
        }
        assert!(found.errors.iter().all(|error| error.undecided == 0), "{name}");
        let name = format!("{name}, {} components", net.components().len());
        let reached = found.errors.iter().map(|error| error.count as usize).collect();
        Some(Explored { name, system: system.clone(), tree, net, errors, states: found.states, reached })
    }

    fn instance(&self) -> ExportedInstance<'_> {
        ExportedInstance {
            model: &self.name,
            system: &self.system,
            tree: &self.tree,
            net: &self.net,
            errors: &self.errors,
        }
    }
}

/// Collects the models in a folder and its subfolders.
fn models(folder: &Path, found: &mut BTreeSet<PathBuf>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() && !path.ends_with("variables") && !path.ends_with("deadlocks") {
            models(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rws" || extension == "rs") {
            found.insert(path);
        }
    }
}

/// The [`instances`] of each model of the corpus whose file name satisfies `is_wanted`.
fn corpus(is_wanted: impl Fn(&str) -> bool) -> Vec<Explored> {
    let mut paths = BTreeSet::new();
    for folder in FOLDERS {
        models(&root().join(folder), &mut paths);
    }
    let mut found = Vec::new();
    for path in &paths {
        let name = path.file_name().unwrap().to_str().unwrap();
        if is_wanted(name) {
            found.extend(instances(name, &fs::read_to_string(path).unwrap()));
        }
    }
    assert!(found.len() > 5);
    found
}

/// A model's two smallest instances and the largest that is not too large.
fn instances(name: &str, text: &str) -> Vec<Explored> {
    let found = instances_of(name, &system(text));
    assert!(!found.is_empty(), "{name}");
    found
}

fn instances_of(name: &str, system: &System) -> Vec<Explored> {
    let mut found = Vec::new();
    for size in 1..=MAX_COMPONENTS {
        // Do not always take the first tree. Others may have different initial states, or branch more.
        let Some(tree) = trees(system, size).take(size).last() else { continue };
        let Some(explored) = Explored::new(name, system, tree) else { break };
        if found.len() > 2 {
            found.pop();
        }
        found.push(explored);
    }
    found
}

/// Asserts that all formats agree on an instance.
fn check_all(explored: &Explored) {
    petri::check(explored);
    spin::check(explored);
    nusmv::check(explored);
    let Explored { name, system, net, errors, .. } = explored;
    let reached: Vec<bool> = explored.reached.iter().map(|count| *count > 0).collect();
    triples::check_all(name, system, net, errors, &reached);
}

#[test]
#[ignore = "runs Spin and NuSMV"]
fn spin_and_nusmv_agree_on_the_corpus() {
    for explored in every(1, 2, corpus(|name| is_sampled(name, 20))) {
        spin::check(&explored);
        nusmv::check(&explored);
    }
}

#[test]
#[ignore = "runs Spin and NuSMV"]
fn all_agree_on_random_systems() {
    let mut count = 0;
    for seed in seeds(3, 3) {
        let Some((text, system)) = random::system(seed) else { continue };
        for explored in instances_of(&format!("seed {seed}\n{text}"), &system).iter().take(2) {
            check_all(explored);
            count += 1;
        }
    }
    assert!(count > 0);
}

/// Like [`check_all`], but also checks the Horn clauses and the C program.
fn check_with_solvers(explored: &Explored) {
    check_all(explored);
    let Explored { name, system, net, errors, .. } = explored;
    let reached: Vec<bool> = explored.reached.iter().map(|count| *count > 0).collect();
    triples::check(&z3::Z3, name, system, net, errors, &reached);
    // Induction may fail to prove the unreachable errors, so skip them.
    for (error, _) in errors.iter().zip(reached).filter(|(_, reached)| *reached) {
        triples::check(&esbmc::Esbmc, name, system, net, std::slice::from_ref(error), &[true]);
    }
}

#[test]
#[ignore = "runs Spin, NuSMV, Z3 and ESBMC"]
fn all_agree_on_structure() {
    let cases =
        ["structure/flip-two.rws", "structure/two-servers.rws"].map(|name| (name.to_owned(), case(name)));
    let mut count = 0;
    for (name, system) in cases.into_iter().chain(seeds(3, 3).map(random::structure::system)) {
        let Some(tree) = (4..=5).find_map(|size| trees(&system, size).next()) else { continue };
        let Some(explored) = Explored::new(&name, &system, tree) else { continue };
        check_with_solvers(&explored);
        count += 1;
    }
    assert!(count > 2);
}

#[test]
#[ignore = "runs Spin and NuSMV"]
fn tables_of_thousands_of_cases_are_read() {
    let system = system(
        "component C { states a, b; init a; a -take-> b; } component L { states f, h; init f; f -give-> h; }
         S() <- new l . (L(l), R(l)); R(l) <- new x . <take(x) give(l)> (C(x), R(l)) | new x . C(x);
         error three = some b left of some b left of some b;",
    );
    let explored = Explored::new("three of 39", &system, trees(&system, 40).next().unwrap()).unwrap();
    spin::check(&explored);
    nusmv::check(&explored);
}

/// The cases to try besides random ones. They cover multiple outcomes, `some` with a
/// broadcast, and regions.
const QUANTIFIED_INTERACTIONS: [&str; 3] = ["coin-toss.rws", "illinois-blind.rws", "clusters.rws"];

#[test]
#[ignore = "runs Spin, NuSMV, Z3 and ESBMC"]
fn all_agree_on_quantified_interactions() {
    let mut count = 0;
    for (name, system) in with_quantified_interactions(seeds(1, 1)) {
        if !name.starts_with("seed") && !QUANTIFIED_INTERACTIONS.iter().any(|case| name.ends_with(case)) {
            continue;
        }
        let Some(tree) = (3..=5).find_map(|size| trees(&system, size).take(size).last()) else { continue };
        let Some(explored) = Explored::new(&name, &system, tree) else { continue };
        check_with_solvers(&explored);
        count += 1;
    }
    assert!(count > QUANTIFIED_INTERACTIONS.len());
}
