//! A short lasso through a fair part of a product.
//!
//! A shortest path leads to the part. The cycle then goes to the nearest edge that has a missing mark or serves a
//! starved unit, again and again, and home when nothing is missing (Couvreur, Duret-Lutz and Poitrenaud, SPIN 2005,
//! section 4). What has been served once is never missing again, so this ends.

use paramcheck_base::limits::Stop;

use crate::components::CHOSEN;
use crate::graph::{Graph, Leg};
use crate::labeled::Strength;
use crate::result::Run;
use crate::table::RowId;
use crate::units::{Account, Units};

/// Pairs, with the edges between them that enable no banned unit.
pub(crate) struct Part {
    pub members: Vec<RowId>,
    pub banned: Units,
}

/// A counterexample that cycles in `part`, which is strongly connected, accepting and fair.
pub(crate) fn lasso(graph: &mut Graph<'_>, part: &Part) -> Result<Run, Stop> {
    graph.begin_evidence();
    for &member in &part.members {
        graph.table.set_mark(member, CHOSEN);
    }
    let prefix = graph.prefix_to(CHOSEN)?;

    let is_inside = |graph: &Graph<'_>, edge: usize| {
        graph.targets[edge].is_some_and(|target| graph.table.mark(target) == CHOSEN)
            && !part.banned.is_requested(graph.cursor.edges.label(edge))
    };
    let marks = graph.cursor.product.monitor.marks();
    let mut account = Account::new();

    // The cycle starts with the weak units that the first pair enables, whichever edge it takes.
    graph.expand(prefix.end)?;
    account.visit(&graph.cursor.edges.enabled);
    account.summary.weak = graph.cursor.edges.label(0).summary.weak;
    // Likewise, it gets the marks that all these edges have.
    let first = (0..graph.targets.len()).filter(|edge| is_inside(graph, *edge));
    account.summary.marks = first.fold(marks, |all, edge| all & graph.cursor.edges.label(edge).summary.marks);

    let mut cycle = Vec::new();
    let mut at = prefix.end;
    loop {
        let missing = marks & !account.summary.marks;
        let weak = account.starved(Strength::Weak);
        let strong = account.starved(Strength::Strong);
        let is_complete = missing == 0 && weak.is_empty() && strong.is_empty();
        if is_complete && at == prefix.end && !cycle.is_empty() {
            return graph.run(&prefix, &cycle);
        }

        let helps = |graph: &Graph<'_>| {
            let mut inside = graph.edges().filter(|(edge, _)| is_inside(graph, *edge));
            inside.find(|&(edge, target)| {
                let label = graph.cursor.edges.label(edge);
                let serves = weak.is_taken(label) || strong.is_taken(label) || weak.is_excused(label);
                if is_complete { target == prefix.end } else { serves || label.summary.marks & missing != 0 }
            })
        };

        let mut path = graph.path(&[at], &is_inside, &|graph, _| helps(graph).is_some())?;
        graph.expand(path.end)?;
        let Some((edge, target)) = helps(graph) else { unreachable!("the steps of a state have changed") };
        path.legs.push(Leg { from: path.end, edge });

        for leg in path.legs {
            graph.expand(leg.from)?;
            account.visit(&graph.cursor.edges.enabled);
            account.take(graph.cursor.edges.label(leg.edge));
            cycle.push(leg);
        }
        at = target;
    }
}
