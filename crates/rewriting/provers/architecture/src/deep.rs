//! Selects small instances in which the links form paths and forks.
//!
//! Take a tree of relays with receivers at its leaves. In its first instances, one relay has ever more receivers. But a lemma
//! about the paths between relays is needed only once a relay is two edges below another.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::{LinkId, Protocol};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::small_instances;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::unfold::bound_components;

/// The number of sizes that are examined from the smallest on, and of the instances of each.
const SIZES: usize = 4;
const TREES: usize = 64;

/// The maximum number of selected instances.
const MAX_SELECTED: usize = 4;

/// An edge of a binary link.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Edge {
    link: LinkId,
    from: ComponentId,
    to: ComponentId,
}

/// A way in which some edges meet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Pattern {
    /// Two edges of a link follow each other.
    Path(LinkId),
    /// These are followed by an edge of a second link, which may be the same.
    LongPath(LinkId, LinkId),
    /// Two edges of a link leave one component.
    Fork(LinkId),
    /// One of these two is followed by a third.
    LongFork(LinkId),
}

/// Returns the smallest trees, without bounds, of which each has a pattern that the earlier ones lack.
pub(crate) fn trees(protocol: &Protocol, budget: &Budget) -> Result<Vec<RewritingTree>, Stop> {
    let written = protocol.architecture.without_bounds();
    let mut seen = BTreeSet::new();
    let mut selected = Vec::new();
    for of_size in small_instances(&written, 0, budget).take(SIZES) {
        for tree in of_size?.1.take(TREES) {
            let mut edges = Vec::new();
            for (node, bound) in tree.nodes.iter().zip_eq(bound_components(&written, &tree)) {
                for (link, _) in written.links.enumerate().filter(|(_, link)| link.arity == 2) {
                    let applications = written.rules[node.rule].applications(link);
                    edges.extend(applications.map(|ends| Edge {
                        link,
                        from: bound[ends[0]],
                        to: bound[ends[1]],
                    }));
                }
            }

            let known = seen.len();
            seen.extend(patterns(&edges.into_iter().unique().collect_vec()));
            if seen.len() > known {
                selected.push(tree);
            }
        }
    }

    // The later ones have the rarer patterns.
    Ok(selected.split_off(selected.len().saturating_sub(MAX_SELECTED)))
}

fn patterns(edges: &[Edge]) -> Vec<Pattern> {
    let mut patterns = Vec::new();
    for (first, second) in edges.iter().cartesian_product(edges) {
        if first.link != second.link || first == second {
            continue;
        }
        if first.from == second.from {
            patterns.push(Pattern::Fork(first.link));
            if edges.iter().any(|third| third.link == first.link && third.from == first.to) {
                patterns.push(Pattern::LongFork(first.link));
            }
        }
        if first.to == second.from {
            patterns.push(Pattern::Path(first.link));
            let onward = edges.iter().filter(|third| third.from == second.to && third.to != second.from);
            patterns.extend(onward.map(|third| Pattern::LongPath(first.link, third.link)));
        }
    }
    patterns
}
