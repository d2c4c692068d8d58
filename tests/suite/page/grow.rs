//! Growing an instance by hand gives the instance of the term.

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck::page::{
    GrowRequest, GrowResponse, ModelText, {self},
};
use paramcheck::{Budget, Failure};
use paramcheck_interface::{Grown, GrownNode, Growth};
use paramcheck_rewriting_instance::term::parse_term;
use serde_json::json;

use super::calls::{call, read};
use super::runs::keys;

fn drawn(model: &ModelText, tree: Growth) -> Result<GrowResponse, Failure> {
    page::grow(ALL, &GrowRequest { model: model.clone(), tree }, &Budget::unlimited())
}

fn grow(model: &ModelText, tree: Growth) -> Result<Grown, Failure> {
    drawn(model, tree).map(|result| result.grown)
}

fn node(rule: &str, children: Vec<Growth>) -> Growth {
    Growth { rule: Some(rule.to_owned()), children }
}

/// Gives each open node the last rule with the most calls, or with the fewest.
fn click(at: &GrownNode, grows: bool) -> Growth {
    assert!(at.rules.iter().all(|rule| rule.text.starts_with(&at.predicate)), "{at:?}");
    let best = at.rules.iter().max_by_key(|rule| if grows { rule.calls } else { usize::MAX - rule.calls });
    let children = at.children.iter().map(|child| click(child, grows)).collect();
    node(at.rule.as_ref().unwrap_or(&best.unwrap().name), children)
}

fn term(at: &GrownNode) -> String {
    let children = at.children.iter().map(term).join(", ");
    format!("{}({children})", at.rule.as_ref().unwrap()).replace("()", "")
}

#[test]
fn growing_gives_the_instance_of_the_term() {
    let ring = read("examples/ring.rs");
    let free = ModelText::new("free.rs", ring.text.replace("init idle;", "init idle, busy;"));
    for model in [ring, free, read("examples/trees/tree-dfs.rws"), read("examples/hierarchies/star-ring.rws")]
    {
        let mut result = grow(&model, Growth::default()).unwrap();
        let smallest = result.size;
        assert_eq!(result.pending.len(), smallest);
        for round in 0..6 {
            result = grow(&model, click(&result.root, round < 3)).unwrap();
        }
        assert!(result.is_complete && result.size > smallest, "{}", model.name);
        let system = paramcheck_rewriting_model::lower::load(&model.text).system.unwrap();
        assert_eq!(
            parse_term(&system, &result.instance).unwrap(),
            parse_term(&system, &term(&result.root)).unwrap()
        );
    }
}

#[test]
fn an_open_node_is_finished_in_the_smallest_way() {
    let GrowResponse { grown: result, pictures } =
        drawn(&read("examples/ring.rs"), node("Ring.1", vec![node("Chain.2", vec![])])).unwrap();
    assert_eq!((result.instance.as_str(), result.is_complete), ("Ring.1(Chain.2(Chain.1))", false));
    let chain = &result.root.children[0];
    let open = json!({ "model": read("examples/ring.rs"), "tree": { "rule": null, "children": [] } });
    assert_eq!(call("grow", open).unwrap()["is_complete"], false);
    assert_eq!(chain.keys, ["component-0"]);
    assert_eq!(chain.rules[1].text, "Chain(x, z) <- new y . <pass(x, y)> (Node(x), Chain(y, z))");
    assert_eq!(result.pending, ["component-1", "component-2"]);
    assert!(pictures.chunks(1).map(keys).all(|drawn| result.pending.iter().all(|key| drawn.contains(key))));
}

#[test]
fn wrong_and_huge_trees_are_rejected() {
    let ring = read("examples/ring.rs");
    let deep = (0..500).fold(Growth::default(), |below, _| node("Chain.2", vec![below]));
    let wide = (0..10).fold(Growth::default(), |below, _| node("Tree.1", vec![below; 2]));
    for (model, tree, part) in [
        (&ring, node("Chain.1", vec![]), "has no rule"),
        (&ring, node("Ring.1", vec![Growth::default(); 2]), "1 call"),
        (&ring, node("Ring.1", vec![deep]), "levels"),
        (&read("examples/trees/tree-dfs.rws"), node("Main.1", vec![wide]), "nodes or components"),
        (&read("examples/ccs/peterson.ccs"), Growth::default(), "single system"),
    ] {
        let rejection = grow(model, tree).unwrap_err();
        assert!(rejection.to_string().contains(part), "{rejection}");
    }
}

#[test]
fn shapes_offer_their_generated_rules() {
    for name in ["variables/shapes-ring.rws", "variables/tree-msi.rws", "cubicle/mutex.cub"] {
        let model = read(&format!("tests/cases/rewriting/{name}"));
        let mut result = grow(&model, Growth::default()).unwrap();
        let smallest = result.size;
        for round in 0..7 {
            result = grow(&model, click(&result.root, round < 3)).unwrap();
        }
        assert!(result.is_complete && result.size > smallest, "{name}");
    }
}
