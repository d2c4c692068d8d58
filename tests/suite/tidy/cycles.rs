//! Import cycles between the files of a crate.
//!
//! A file's imports from its own submodules count like any others. The root of a crate is exempt.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use super::{folder, imports, root};

/// The maximum number of files in an import cycle.
const MAX_CYCLE: usize = 3;

/// Per module that has a file, the modules that it imports from. Modules are written like `check/table`.
type Graph = BTreeMap<String, BTreeSet<String>>;

fn graph(name: &str) -> Graph {
    let src = folder(name).join("src");
    // The innermost module of a path that has a file of its own; empty for the root of the crate.
    let file_of = |path: &[String]| {
        let mut modules = (1..=path.len()).rev().map(|length| path[..length].join("/"));
        modules.find(|module| src.join(format!("{module}.rs")).is_file()).unwrap_or_default()
    };
    let mut graph = Graph::new();
    for (_, import) in imports::of_crate(&src).into_iter().filter(|(_, import)| import.path[0] == "crate") {
        let (from, to) = (file_of(&import.module), file_of(&import.path[1..]));
        // `pub(in crate::check)` names a module, but imports nothing from it.
        let is_visibility = import.module.starts_with(&import.path[1..]);
        if !is_visibility && !from.is_empty() && to != from {
            graph.entry(from).or_default().insert(to);
        }
    }
    graph
}

/// The strongly connected components with more than one module.
fn cycles(graph: &Graph) -> BTreeSet<BTreeSet<&String>> {
    let reached_from = |start: &String| {
        let (mut reached, mut open) = (BTreeSet::new(), vec![start]);
        while let Some(module) = open.pop() {
            for next in graph.get(module).into_iter().flatten() {
                if reached.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
        reached
    };
    let reached: BTreeMap<_, _> = graph.keys().map(|module| (module, reached_from(module))).collect();
    let component = |one: &String| -> BTreeSet<&String> {
        graph.keys().filter(|other| reached[one].contains(*other) && reached[other].contains(one)).collect()
    };
    graph.keys().map(component).filter(|component| !component.is_empty()).collect()
}

#[test]
fn cycles_are_found() {
    let edges = [("a", "b"), ("b", "c"), ("c", "a"), ("d", "a")];
    let graph: Graph = edges.map(|(from, to)| (from.to_owned(), BTreeSet::from([to.to_owned()]))).into();
    assert_eq!(format!("{:?}", cycles(&graph)), r#"{{"a", "b", "c"}}"#);
}

#[test]
fn import_cycles_are_small_outside_parsers() {
    let engines = [
        "certificate",
        "distributed",
        "emulation",
        "explore",
        "invariants",
        "labs",
        "model",
        "nets",
        "nets-export",
        "process",
        "rcheck",
        "reference",
        "temporal",
        "text",
        "wsks",
    ];
    let crates = fs::read_dir(root().join("crates")).unwrap();
    let names = crates.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let (mut checked, mut large) = (0, Vec::new());
    for name in names.filter(|name| engines.contains(&name.trim_end_matches("-engine"))) {
        checked += 1;
        for cycle in cycles(&graph(&name)) {
            let is_parser = cycle.iter().all(|module| module.split('/').any(|part| part == "parser"));
            if cycle.len() > MAX_CYCLE && !is_parser {
                large.push(format!("{name}: {cycle:?}"));
            }
        }
    }
    assert!(checked > engines.len(), "{checked}");
    assert!(large.is_empty(), "{large:#?}");
}

#[test]
fn the_checker_can_be_read_in_the_order_of_its_module_doc() {
    let text = fs::read_to_string(folder("certificate").join("src/check.rs")).unwrap();
    let items = text.lines().filter_map(|line| line.strip_prefix("//! ")?.split_once(". [`"));
    let numbered = items.filter(|(number, _)| number.parse::<u8>().is_ok());
    let order: Vec<&str> = numbered.map(|(_, rest)| rest.split('`').next().unwrap()).collect();
    let position = |module: &String| {
        let name = module.strip_prefix("check/")?.split('/').next().unwrap();
        Some(
            order.iter().position(|listed| *listed == name).unwrap_or_else(|| panic!("{name} is not listed")),
        )
    };
    let mut edges = 0;
    for (from, all) in graph("certificate").iter().filter(|(from, _)| from.starts_with("check/")) {
        for to in all {
            edges += 1;
            assert!(position(to) <= position(from), "{from} uses {to}");
            // These certificates contain others.
            let is_nesting =
                from.starts_with("check/live") || ["check/clauses", "check/lemmas"].contains(&&from[..]);
            assert!(to != "check" || is_nesting, "{from} uses check.rs");
        }
    }
    assert!(edges > 50, "{edges}");
}
