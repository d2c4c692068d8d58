//! Ill-formed models that lowering never produces.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::rule::{Atom, Ownership, PredicateId, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_translation::expansion::load;

use super::check;
use crate::check::Rejection;

fn system() -> System {
    let text = "
        component Hub  { states free, taken; init free; free -grant-> taken; taken -back-> free; }
        component Leaf { states out, inside; init out; out -enter-> inside; inside -leave-> out; }
        Star() <- new h . (Hub(h), Leaves(h));
        Leaves(h) <- new x . <enter(x) grant(h) + leave(x) back(h)> (Leaf(x), Leaves(h));
        Leaves(h) <- new x . <enter(x) grant(h)> (Leaf(x));
        Unused(h) <- new x . (Leaf(x), Leaves(x), Leaves(h));";
    load(text).system.unwrap()
}

fn rejected(change: impl FnOnce(&mut System)) -> String {
    let mut broken = system();
    change(&mut broken);
    match check(&broken) {
        Err(Rejection::Model { rule, problem }) => format!("{rule}: {problem}"),
        other => panic!("{other:?}"),
    }
}

#[test]
fn lowered_models_are_accepted() {
    // Also where a predicate that is not reachable passes types that never arrive.
    assert_eq!(check(&system()), Ok(()));
}

#[test]
fn broken_models_are_rejected() {
    let star = RuleId::new(0);
    let leaves = RuleId::new(1);
    let hub = TypeId::new(0);
    let leaf = TypeId::new(1);
    let root = PredicateId::new(0);
    let predicate = PredicateId::new(1);

    let texts = [
        (rejected(|s| s.root = predicate), "Leaves: the system has parameters"),
        (
            rejected(|s| {
                s.rules[star].atoms.remove(0);
            }),
            "Star.1: the variable `h` has 0 owners",
        ),
        (
            rejected(|s| {
                let atom = s.rules[star].atoms[0].clone();
                s.rules[star].atoms.push(atom);
            }),
            "Star.1: the variable `h` has 2 owners",
        ),
        (
            rejected(|s| s.predicates[predicate].parameters[0].ownership = Ownership::Owned),
            "Star.1: the variable `h` has 2 owners",
        ),
        (
            rejected(|s| s.predicates[predicate].parameters[0].types = vec![leaf]),
            "Star.1: the proof does not allow for `h` being a `Hub`",
        ),
        (
            rejected(|s| s.rules[leaves].variables[VariableId::new(0)].types = vec![leaf]),
            "Leaves.1: the proof does not allow for `h` being a `Hub`",
        ),
        (
            rejected(|s| s.rules[leaves].variables[VariableId::new(1)].types = vec![hub]),
            "Leaves.1: the proof does not allow for `x` being a `Leaf`",
        ),
        (
            rejected(|s| {
                if let Atom::Predicate(call) = &mut s.rules[star].atoms[1] {
                    call.arguments.clear();
                }
            }),
            "Star.1: the arguments of `Leaves` do not fit",
        ),
        (
            rejected(|s| {
                let interaction = &mut s.rules[leaves].interactions.iter_mut().next().unwrap();
                interaction.participants[1].1 = interaction.participants[0].1;
            }),
            "Leaves.1: a component takes part twice in interaction 0",
        ),
        (rejected(|s| s.rules[leaves].head = root), "Leaves.1: 1 parameters instead of 0"),
    ];

    for (found, expected) in texts {
        assert_eq!(found, expected);
    }
}
