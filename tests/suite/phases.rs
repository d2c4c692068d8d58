//! Tests on random systems that splitting ports by phase removes only combinations that mix phases, and none
//! that fired.

use std::collections::BTreeSet;

use paramcheck_rewriting_instance::enumerate::{smallest_size, trees};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_invariants::firing::firings;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::phases::Phases;
use paramcheck_rewriting_model::rule::{Combination, RuleId, VariableId};
use paramcheck_rewriting_model::system::System;

use super::support::scale::assert_enough;
use super::support::{plain, random, seeds};

/// Limits on the number of sizes, the instances per size, and the markings per instance.
const SIZES: usize = 3;
const INSTANCES: usize = 6;
const MAX_MARKINGS: usize = 2_000;

/// A combination of a rule: the move of each variable's component.
type Done = (RuleId, Vec<(VariableId, TypeId, StateId, StateId)>);

/// The moves of all combinations that satisfy `wanted`.
fn all(system: &System, wanted: impl Fn(&Combination) -> bool) -> BTreeSet<Done> {
    let mut all = BTreeSet::new();
    for (rule, definition) in system.rules.enumerate() {
        for (interaction, participants) in definition.interactions.enumerate() {
            for firing in firings(system, rule, interaction) {
                if wanted(&firing.combination) {
                    let moves = firing.combination.iter().zip(&participants.participants);
                    let moves = moves.map(|(&(component, id), &(_, variable))| {
                        let transition = &system.types[component].transitions[id];
                        (variable, component, transition.from, transition.to)
                    });
                    all.insert((rule, moves.collect()));
                }
            }
        }
    }
    all
}

/// The reachable markings of an instance, and the combinations of interactions that fire in it; `None` if it
/// has too many markings.
fn explored(net: &Net) -> Option<(BTreeSet<Vec<StateId>>, BTreeSet<Combination>)> {
    let mut markings = BTreeSet::new();
    let mut fired = BTreeSet::new();
    plain::explore(net, MAX_MARKINGS, |marking| {
        markings.insert(marking.iter().copied().collect());
        for transition in net.steps(marking) {
            if transition.interaction.is_some() {
                let moves = transition.moves.iter();
                let moves = moves.map(|m| (net.components()[m.component].component_type, m.transition));
                fired.insert(moves.collect());
            }
        }
    })?;
    Some((markings, fired))
}

#[test]
fn only_combinations_that_mix_phases_are_removed() {
    let mut split = 0;
    let mut compared = 0;
    for (seed, text, system) in random::mixed(seeds(150, 1_500)) {
        let smallest = smallest_size(&system) as usize;
        let sizes = smallest..smallest + SIZES;
        let trees: Vec<_> = sizes.flat_map(|size| trees(&system, size).take(INSTANCES)).collect();
        let mut before = Vec::new();
        let mut fired: BTreeSet<Combination> = BTreeSet::new();
        for tree in trees {
            let Some((markings, seen)) = explored(&unfold(&system, &tree)) else { continue };
            fired.extend(seen);
            before.push((tree, markings));
        }
        let mut never: BTreeSet<Combination> = BTreeSet::new();
        for (rule, definition) in system.rules.enumerate() {
            for interaction in definition.interactions.indices() {
                never.extend(firings(&system, rule, interaction).into_iter().map(|one| one.combination));
            }
        }
        never.retain(|combination| !fired.contains(combination));
        let phases = Phases::new(&system, &fired, &never);
        assert!(!fired.iter().any(|combination| phases.mixes(combination)), "seed {seed}\n{text}");
        let after = phases.split(&system);
        let kept = all(&system, |combination| !phases.mixes(combination));
        assert_eq!(all(&after, |_| true), kept, "seed {seed}\n{text}");
        if !never.iter().any(|combination| phases.mixes(combination)) {
            continue;
        }
        split += 1;
        // If no removed combination fires, the runs are unchanged.
        for (tree, markings) in before {
            let found = explored(&unfold(&after, &tree)).map(|(markings, _)| markings);
            assert_eq!(found, Some(markings), "seed {seed}\n{text}");
            compared += 1;
        }
    }
    assert_enough!(split > 5 && compared > 30, "{split} split, {compared} compared");
}
