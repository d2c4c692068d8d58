//! For each refinement of lemmas, a property that needs it. Coarser tables are tried first, so any refinement
//! in a certificate was necessary.

use paramcheck_certificate::data::pairs::{Pairs, Relation};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::system::System;

use super::{judge, prove, support};

fn pairs(system: &System, error: &str, kinds: &[InvariantKind]) -> Option<Pairs> {
    prove(system, &system.error_named(error).expect("the error is defined"), kinds)?.pairs
}

fn uses(pairs: &Pairs, relation: &Relation, length: usize) -> bool {
    pairs.exclusive.iter().any(|view| view.used && view.relation == *relation && view.places.len() == length)
}

#[test]
fn order_keeps_a_queue() {
    let found = pairs(&support::case("open/pipe.rs"), "late", &[]).expect("a proof");
    assert!(found.exclusive.iter().all(|view| view.relation == Relation::Ordered));
}

#[test]
fn existence_needs_a_trap() {
    let system = support::case("open/pipe.rs");
    assert_eq!(pairs(&system, "deadlock", &[]), None);
    assert!(pairs(&system, "deadlock", &[InvariantKind::TRAP]).is_some());
    assert!(pairs(&support::case("open/lock-coupling.rs"), "overtake", &[InvariantKind::TRAP]).is_some());
}

#[test]
fn no_triple_knows_which_node_a_token_waits_for() {
    assert_eq!(pairs(&support::case("open/detection.rs"), "early", &[]), None);
    assert!(pairs(&support::case("open/detection-inside.rs"), "early", &[]).is_some());
}

#[test]
fn caches_need_their_cluster() {
    let found = pairs(&support::case("collectives/clusters.rs"), "twodirty", &[]).expect("a proof");
    assert!(uses(&found, &Relation::Within("Cluster".to_owned()), 2));
}

#[test]
fn a_hop_needs_the_bound_relation() {
    let found = pairs(&support::case("classic/abp-chain.rs"), "forbidden", &[]).expect("a proof");
    assert!(uses(&found, &Relation::Bound, 2));
}

/// The last process never yields, so no other process wins. Looking at two processes to its left does not
/// show this.
#[test]
fn a_bystander_blocks() {
    let system = support::system(
        "component P { states try, lost, won; init try; try -yield-> lost; guard greater: try;
                       try -win-> won; guard beaten: lost; }
         Ps() <- new x . <yield(x) some greater right of x + win(x) all beaten right of x> (P(x), Ps())
               | new x . P(x);
         error won = #won >= 1;",
    );
    let views = super::exclusive(&system, super::Precision::Bystanders, u64::MAX).expect("a table");
    let exclusive: Vec<_> = views.iter().map(|view| view.named(&system)).collect();
    assert!(
        exclusive
            .iter()
            .any(|view| matches!(&view.places[..], [one] if one.rule == "Ps.1" && one.state == "won"))
    );
    for bystanders in [true, false] {
        let pairs = Pairs { bystanders, exclusive: exclusive.clone() };
        assert_eq!(judge(&system, |it| it.pairs = Some(pairs)).is_ok(), bystanders);
    }
}

#[test]
fn two_may_enter_and_three_may_not() {
    let system = support::system(
        "component P { states out, in; init out; out -enter-> in; in -> out; guard away: out; guard here: in; }
         link p(x) = <enter(x) all away + enter(x) some here all away>;
         Ps() <- new x . <p(x)> (P(x), Ps()) | new x . <p(x)> P(x);
         error two = #in >= 2; error three = #in >= 3;",
    );
    assert!(uses(&pairs(&system, "three", &[]).expect("a proof"), &Relation::Ordered, 3));
    assert_eq!(pairs(&system, "two", &[]), None);
}
