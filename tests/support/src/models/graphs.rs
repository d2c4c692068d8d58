//! Random graphs and the relations between them.

use itertools::{Itertools, iproduct};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_equivalence::Meter;
use paramcheck_equivalence::compare::{Outcome, compare};
use paramcheck_reference::lts::{LabelId, Lts, Transition};
use paramcheck_reference::relation::{Equivalence, Relation};

/// The source, the label and the target of each transition. The label 0 is `tau`.
type Edges = Vec<[usize; 3]>;

/// Builds a graph with `count` states.
pub fn lts(count: usize, edges: &Edges) -> Lts {
    let mut lts = Lts::new(["tau", "a", "b"].map(str::to_owned).into_iter().collect(), Vec::new());
    let by_source = edges.iter().into_group_map_by(|edge| edge[0]);
    for state in 0..count {
        let own = by_source.get(&state).into_iter().flatten();
        lts.push(false, own.map(|edge| Transition::new(LabelId::new(edge[1]), edge[2] as u32)));
    }
    lts
}

/// Returns a graph, and a variant of it with one more state that is often related.
pub fn pair(random: &mut Random, max_states: u64) -> [Lts; 2] {
    let mut below = |count: usize| random.below(count as u64) as usize;
    let count = 1 + below(max_states as usize);
    let first: Edges =
        (0..1 + below(2 * count + 1)).map(|_| [below(count), below(5) / 2, below(count)]).collect();
    let mut second = first.clone();
    let at = below(first.len());
    second[at][2] = count;
    match below(3) {
        0 => second.push([count, 0, first[at][2]]),
        _ => second.extend(
            first.iter().filter(|edge| edge[0] == first[at][2]).map(|edge| [count, edge[1], edge[2]]),
        ),
    }
    second.extend((0..below(3)).map(|_| [below(count + 1), below(5) / 2, below(count + 1)]));
    [lts(count, &first), lts(count + 1, &second)]
}

/// Every equivalence, and the inclusions of the linear ones.
pub fn relations() -> impl Iterator<Item = Relation> {
    let all = iproduct!(Equivalence::ALL, [false, true])
        .map(|(equivalence, is_inclusion)| Relation { equivalence, is_inclusion });
    all.filter(|relation| !relation.is_inclusion || relation.equivalence.is_linear())
}

/// Whether the engine relates two graphs.
pub fn are_related(sides: [&Lts; 2], relation: Relation) -> bool {
    let outcome = compare(sides, relation, &mut Meter::new(usize::MAX, &Budget::unlimited()));
    match outcome.unwrap_or_else(|error| panic!("{relation}: {error:?} {sides:?}")) {
        Outcome::Bisimilar(_) | Outcome::Simulated(_) => true,
        other => {
            assert_eq!(matches!(other, Outcome::Trace { .. }), relation.equivalence.is_linear());
            false
        }
    }
}
