//! Shapes have exactly the instances that their definition lists, each once, with the right relations.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::{LinkId, Protocol, Relation};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::unfold;

const MAX_SIZE: usize = 6;

/// Pairs of components, by their positions in document order.
type Pairs = BTreeSet<(usize, usize)>;

/// An instance up to the numbering of its components.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Graph {
    /// The type of each component, in document order.
    types: String,
    edges: Pairs,
}

fn pairs(size: usize) -> impl Iterator<Item = (usize, usize)> {
    (0..size).cartesian_product(0..size)
}

/// The sequences of `size` types that match `parts`, such as `A, many B`.
fn sequences(parts: &[&str], size: usize) -> Vec<String> {
    let Some((first, rest)) = parts.split_first() else {
        return Vec::from_iter((size == 0).then(String::new));
    };
    let (name, most) = first.strip_prefix("many ").map_or((*first, size.min(1)), |name| (name, size));
    let with = |count| sequences(rest, size - count).into_iter().map(move |rest| name.repeat(count) + &rest);
    (1..=most).flat_map(with).collect()
}

/// The edges of every ordered tree with `size` nodes in preorder. The parent of a node is the node before it, or an
/// ancestor of that one.
fn ordered_trees(size: usize) -> Vec<Pairs> {
    let extend = |edges: Pairs| {
        let parent =
            |&node: &usize| edges.iter().find(|(_, child)| *child == node).map(|(parent, _)| *parent);
        let parents = std::iter::successors(Some(size - 2), parent);
        parents.map(|parent| edges.iter().copied().chain([(parent, size - 1)]).collect()).collect_vec()
    };
    if size == 1 {
        vec![Pairs::new()]
    } else {
        ordered_trees(size - 1).into_iter().flat_map(extend).collect()
    }
}

/// The instances in which the parts `outside` the topology follow the others.
fn expected(shape: &str, parts: &str, outside: &[&str], size: usize) -> Vec<Graph> {
    let mut graphs = Vec::new();
    for inside in 1..=size {
        for Graph { types, edges } in connected(shape, parts, inside) {
            for others in sequences(outside, size - inside) {
                graphs.push(Graph { types: format!("{types}{others}"), edges: edges.clone() });
            }
        }
    }
    graphs.sort();
    graphs
}

fn connected(shape: &str, parts: &str, size: usize) -> Vec<Graph> {
    let all_edges: Vec<Pairs> = match shape {
        "" => vec![Pairs::new()],
        "line" => vec![(0..size).tuple_windows().collect()],
        "ring" => Vec::from_iter((size > 1).then(|| (0..size).map(|at| (at, (at + 1) % size)).collect())),
        "star" => vec![(1..size).map(|other| (0, other)).collect()],
        _ => ordered_trees(size),
    };
    let all = sequences(&parts.split(", ").collect_vec(), size).into_iter().cartesian_product(all_edges);
    all.map(|(types, edges)| Graph { types, edges }).sorted().collect()
}

fn closure(edges: &Pairs, size: usize) -> Pairs {
    let mut closure = edges.clone();
    for (via, (from, to)) in (0..size).cartesian_product(pairs(size).collect_vec()) {
        if closure.contains(&(from, via)) && closure.contains(&(via, to)) {
            closure.insert((from, to));
        }
    }
    closure
}

/// Describes an instance, and checks the relations that its edges determine.
fn graph(protocol: &Protocol, net: &Net, shape: &str, outside: &[&str]) -> Graph {
    let signature =
        Signature { relations: [TreeRelation::Left, TreeRelation::Above].into(), ..Signature::default() };
    let instance = Instance::new(protocol, net, &signature, &Budget::unlimited()).unwrap();
    let components = net.components().indices();
    let [each, edge] = [0, 1].map(LinkId::new);
    let is_left = |x, y| instance.holds(Relation::Tree(TreeRelation::Left), &[x, y]);
    let rank = |y| net.components().indices().filter(|x| is_left(*x, y)).count();
    let order = components.sorted_by_key(|y| rank(*y)).collect_vec();
    let related = |relation| -> Pairs {
        pairs(order.len()).filter(|&(x, y)| instance.holds(relation, &[order[x], order[y]])).collect()
    };
    let edges = related(Relation::Link(edge));
    assert!(order.iter().all(|&component| instance.holds(Relation::Link(each), &[component])));
    assert_eq!(related(Relation::Closure(edge)), closure(&edges, order.len()));
    assert_eq!(
        related(Relation::Tree(TreeRelation::Left)),
        pairs(order.len()).filter(|(x, y)| x < y).collect()
    );
    if shape == "tree" {
        // The components of a part outside the topology are also above each other.
        let mut above = related(Relation::Tree(TreeRelation::Above));
        above.retain(|(upper, _)| outside.is_empty() || *upper <= edges.len());
        assert_eq!(above, closure(&edges, order.len()));
    }
    let types = order.iter().map(|&component| &protocol.architecture.types[instance.type_of(component)].name);
    Graph { types: types.format("").to_string(), edges }
}

#[test]
fn shapes_have_the_instances_and_relations_of_their_definition() {
    let sequences =
        ["many A", "A, many B", "many A, B", "A, many B, C", "many A, many B", "A, B", "A, many A, many C"];
    let shapes = ["", "line", "ring"].into_iter().cartesian_product(sequences).chain([
        ("star", "A, many B"),
        ("star", "A, B, C"),
        ("star", "A, many A, many C"),
        ("tree", "A, many B"),
        ("tree", "A, many A"),
    ]);
    let others: [&[&str]; 4] = [&[], &["many C"], &["C", "many A"], &["many B", "C"]];
    for ((shape, parts), outside) in shapes.cartesian_product(others) {
        let text = format!(
            "component A {{ }} component B {{ }} component C {{ }} link each(x); link edge(x, y);\n\
             system {shape} {parts} by each{}{};",
            if shape.is_empty() { "" } else { ", edge" },
            outside.iter().map(|part| format!(", {part}")).join("")
        );
        let loaded = load(&text);
        let protocol = loaded.protocol.unwrap_or_else(|| panic!("{text}: {:#?}", loaded.diagnostics));
        for size in 1..=MAX_SIZE {
            let found = trees(&protocol.architecture, size)
                .map(|tree| graph(&protocol, &unfold(&protocol.architecture, &tree), shape, outside));
            assert_eq!(found.sorted().collect_vec(), expected(shape, parts, outside, size), "{text}");
        }
    }
    // The Catalan numbers.
    assert_eq!((1..=MAX_SIZE).map(|size| ordered_trees(size).len()).collect_vec(), [1, 1, 2, 5, 14, 42]);
}
