//! Parses PNML with an XML library, and counts the reachable markings.

use std::collections::{BTreeMap, BTreeSet};

use roxmltree::{Document, Node};

/// A place/transition net with arcs of weight 1.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct PlaceTransitionNet {
    /// The name and token count of each place, in order.
    pub places: Vec<(String, u32)>,
    /// The name, pre-set and post-set of each transition.
    pub transitions: Vec<(String, BTreeSet<usize>, BTreeSet<usize>)>,
    /// Places per unit.
    pub units: Vec<Vec<usize>>,
}

/// The child elements with the given tag name.
fn children<'a>(node: Node<'a, 'a>, name: &'a str) -> impl Iterator<Item = Node<'a, 'a>> {
    node.children().filter(move |child| child.has_tag_name(name))
}

fn child<'a>(node: Node<'a, 'a>, name: &'a str) -> Node<'a, 'a> {
    children(node, name).next().unwrap_or_else(|| panic!("no {name} in {node:?}"))
}

/// The content of `<name><text>…</text></name>` in an element.
fn label(node: Node<'_, '_>, name: &str) -> Option<String> {
    let label = node.children().find(|child| child.has_tag_name(name))?;
    let text = label.children().find(|child| child.has_tag_name("text")).unwrap();
    Some(text.text().unwrap().to_owned())
}

fn id<'a>(node: Node<'a, 'a>) -> &'a str {
    node.attribute("id").unwrap_or_else(|| panic!("no id: {node:?}"))
}

/// Parses a document, which must be valid.
pub fn read(text: &str) -> PlaceTransitionNet {
    let document = Document::parse(text).unwrap();
    let root = document.root_element();
    assert!(root.has_tag_name(("http://www.pnml.org/version-2009/grammar/pnml", "pnml")));
    let net = child(root, "net");
    assert_eq!(net.attribute("type"), Some("http://www.pnml.org/version-2009/grammar/ptnet"));
    // Ids must be valid XML names, and unique.
    let ids: Vec<_> = document.descendants().filter_map(|node| node.attribute("id")).collect();
    let is_legal = |id: &&str| {
        id.starts_with(|first: char| first.is_ascii_alphabetic())
            && id.chars().all(|other| other.is_ascii_alphanumeric() || other == '_')
    };
    assert!(ids.iter().all(is_legal), "{ids:?}");
    assert_eq!(ids.iter().collect::<BTreeSet<_>>().len(), ids.len());

    let page = child(net, "page");
    let mut result = PlaceTransitionNet::default();
    let mut places = BTreeMap::new();
    for place in children(page, "place") {
        places.insert(id(place), places.len());
        let tokens = label(place, "initialMarking").map_or(0, |text| text.parse().unwrap());
        result.places.push((label(place, "name").unwrap(), tokens));
    }
    let mut transitions = BTreeMap::new();
    for transition in children(page, "transition") {
        transitions.insert(id(transition), transitions.len());
        result.transitions.push((label(transition, "name").unwrap(), BTreeSet::new(), BTreeSet::new()));
    }
    let mut arcs = 0;
    for arc in children(page, "arc") {
        arcs += 1;
        let [source, target] = ["source", "target"].map(|end| arc.attribute(end).unwrap());
        let is_new = match (places.get(source), transitions.get(target)) {
            (Some(&place), Some(&transition)) => result.transitions[transition].1.insert(place),
            _ => result.transitions[transitions[source]].2.insert(places[target]),
        };
        assert!(is_new, "an arc given twice has weight 2");
    }

    let nested = child(page, "toolspecific");
    assert_eq!((nested.attribute("tool"), nested.attribute("version")), (Some("nupn"), Some("1.1")));
    let size = child(nested, "size");
    let sizes = ["places", "transitions", "arcs"].map(|what| size.attribute(what).unwrap().to_owned());
    assert_eq!(sizes, [places.len(), transitions.len(), arcs].map(|count| count.to_string()));
    let structure = child(nested, "structure");
    assert_eq!(structure.attribute("safe"), Some("true"));
    let mut units = BTreeMap::new();
    for unit in children(structure, "unit") {
        let words = |name| child(unit, name).text().unwrap_or("").split_whitespace().collect::<Vec<_>>();
        units.insert(id(unit), (words("places"), words("subunits")));
    }
    assert_eq!(structure.attribute("units"), Some(units.len().to_string().as_str()));
    let (own, subunits) = &units[structure.attribute("root").unwrap()];
    assert!(own.is_empty() && subunits.len() + 1 == units.len());
    for unit in subunits {
        let (own, subunits) = &units[unit];
        assert!(subunits.is_empty());
        result.units.push(own.iter().map(|place| places[place]).collect());
    }
    result
}

/// The number of reachable markings, computed by playing the token game.
pub fn reachable(net: &PlaceTransitionNet) -> usize {
    let initial: Vec<u32> = net.places.iter().map(|(_, tokens)| *tokens).collect();
    let mut found = BTreeSet::from([initial.clone()]);
    let mut open = vec![initial];
    while let Some(marking) = open.pop() {
        for unit in &net.units {
            assert_eq!(unit.iter().map(|&place| marking[place]).sum::<u32>(), 1, "a component in one state");
        }
        for (_, before, after) in &net.transitions {
            if before.iter().all(|&place| marking[place] > 0) {
                let mut next = marking.clone();
                before.iter().for_each(|&place| next[place] -= 1);
                after.iter().for_each(|&place| next[place] += 1);
                if found.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
    }
    found.len()
}
