//! Sentences about an exclusive view: who is never in which states at once, and why.

use paramcheck_certificate::data::pairs::{self as data, Relation, ViewPlace};
use paramcheck_invariants::pairs::view::View;
use paramcheck_model::system::System;

use crate::ShownPair;

/// One of the `count` exclusive views of a proof.
pub(crate) fn view(system: &System, view: &View, count: usize) -> ShownPair {
    let data::View { relation, places, .. } = view.named(system);
    let short = |at: usize| places.get(at).map(|one| format!("{} in {}", one.variable, one.state));
    let (first, second) = (short(0).unwrap_or_default(), short(1).unwrap_or_default());
    let rule = places.first().map(|one| one.rule.clone()).unwrap_or_default();
    let in_a_row = || {
        let long =
            |one: &ViewPlace| format!("{}.{} ({} of {})", one.component, one.state, one.variable, one.rule);
        places.iter().map(long).collect::<Vec<_>>().join(" left of ")
    };
    let says = match &relation {
        Relation::Ordered => format!("never {}", in_a_row()),
        Relation::Within(cluster) => format!("within one {cluster} never {}", in_a_row()),
        Relation::Bound => format!("at no node by {rule} are {first} and {second} at once"),
    };
    let because = match count {
        1 => "no instance starts so, and no step leads there from a marking in which it is not so".to_owned(),
        count => format!(
            "{count} such facts are proved together, by induction on the steps: all hold at the start, and no \
             step leads from a marking in which all hold to one in which some does not"
        ),
    };
    ShownPair { view: view.clone(), says, because }
}
