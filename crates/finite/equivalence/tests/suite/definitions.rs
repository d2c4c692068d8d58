//! On random graphs, each relation agrees with its definition.

use std::collections::BTreeSet;

use itertools::{Itertools, iproduct};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_equivalence::refine::classes;
use paramcheck_reference::bisimulation::{Bisimulation, quotient};
use paramcheck_reference::lts::{LabelId, Lts, TAU, Transition};
use paramcheck_reference::relation::{Equivalence, Relation};
use paramcheck_reference::traces::Simulation;
use paramcheck_test_support::models::graphs::{are_related, lts, pair, relations};
use paramcheck_test_support::scale::{assert_enough, seeds};

type States = BTreeSet<u32>;

struct Naive<'a>(&'a Lts);

impl Naive<'_> {
    fn post(&self, states: &States, label: LabelId) -> States {
        states
            .iter()
            .flat_map(|it| self.0.transitions(*it))
            .filter(|it| it.label == label)
            .map(|it| it.target)
            .collect()
    }

    /// Adds the states that `tau` steps through `allowed` ones lead to.
    fn silent(&self, states: States, allowed: &dyn Fn(u32) -> bool) -> States {
        (0..self.0.states()).fold(states, |set, _| {
            &set | &self.post(&set, TAU).into_iter().filter(|it| allowed(*it)).collect()
        })
    }

    fn weak(&self, states: &States, label: LabelId) -> States {
        let before = self.silent(states.clone(), &|_| true);
        if label == TAU { before } else { self.silent(self.post(&before, label), &|_| true) }
    }

    /// Whether `other` can match every step of `one`.
    fn matches(&self, one: u32, other: u32, kind: Equivalence, related: &dyn Fn(u32, u32) -> bool) -> bool {
        let start = States::from([other]);
        // Condition D4 of van Glabbeek, Luttik and Trčka: some state of each infinite `tau` path must be matched
        // after at least one `tau` step. Unlike the more common conditions, it is monotone.
        let diverges_alone = || {
            let later = self.silent(self.post(&start, TAU), &|_| true);
            let unmatched = |set: States| {
                set.into_iter().filter(|own| later.iter().all(|it| !related(*own, *it))).collect()
            };
            !(0..self.0.states())
                .fold(unmatched(States::from([one])), |set: States, _| unmatched(self.post(&set, TAU)))
                .is_empty()
        };
        let is_matched = |step: &Transition| {
            let answers = match kind {
                Equivalence::Strong => self.post(&start, step.label),
                Equivalence::Weak => self.weak(&start, step.label),
                _ if step.label == TAU && related(step.target, other) => return true,
                _ => self.post(&self.silent(start.clone(), &|it| related(one, it)), step.label),
            };
            answers.into_iter().any(|answer| related(step.target, answer))
        };
        self.0.transitions(one).iter().all(is_matched)
            && (kind != Equivalence::Divbranching || !diverges_alone())
    }

    /// Computes the greatest fixpoint.
    fn are_bisimilar(&self, [one, other]: [u32; 2], kind: Equivalence) -> bool {
        let states = 0..self.0.states() as u32;
        let mut pairs: BTreeSet<_> = iproduct!(states.clone(), states).collect();
        loop {
            let related = &|left, right| pairs.contains(&(left, right));
            let holds = |&(left, right): &(u32, u32)| {
                self.matches(left, right, kind, related) && self.matches(right, left, kind, related)
            };
            let next: BTreeSet<_> = pairs.iter().copied().filter(holds).collect();
            if next == std::mem::replace(&mut pairs, next.clone()) {
                return pairs.contains(&(one, other));
            }
        }
    }

    /// Follows all traces in both systems at once.
    fn is_included(&self, initial: [u32; 2], is_weak: bool) -> bool {
        let mut seen = BTreeSet::new();
        let mut open = vec![initial.map(|it| States::from([it]))];
        while let Some(sets) = open.pop() {
            if !seen.contains(&sets) {
                for label in self.0.labels.indices() {
                    open.push(
                        sets.each_ref()
                            .map(|set| if is_weak { self.weak(set, label) } else { self.post(set, label) }),
                    );
                }
            }
            seen.insert(sets);
        }
        seen.iter().all(|[own, other]| own.is_empty() || !other.is_empty())
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn every_relation_agrees_with_its_definition() {
    let mut outcomes = Vec::new();
    for seed in seeds(400, 500) {
        let mut sides = pair(&mut Random::new(seed), 5);
        let mut both = Lts::default();
        // The variant has all weak traces of the original, so the order must vary.
        sides.rotate_left(seed as usize % 2);
        let [one, other] = sides.each_ref().map(|side| both.append(side, |label| label));
        for relation @ Relation { equivalence, is_inclusion } in relations() {
            let includes = |states| Naive(&both).is_included(states, equivalence == Equivalence::WeakTrace);
            let expected = match equivalence.is_linear() {
                true => includes([one, other]) && (is_inclusion || includes([other, one])),
                false => Naive(&both).are_bisimilar([one, other], equivalence),
            };
            assert_eq!(are_related(sides.each_ref(), relation), expected, "seed {seed}, {relation}");
            outcomes.push((relation, expected));
        }
    }
    let counts = outcomes.into_iter().counts();
    assert_enough!(counts.len() == 16 && counts.values().all(|count| *count >= 10), "{counts:?}");
}

#[test]
fn the_checker_rejects_every_coarser_partition() {
    let budget = &Budget::unlimited();
    let kinds = [Bisimulation::Strong, Bisimulation::Branching, Bisimulation::Divbranching];
    for (seed, kind) in iproduct!(seeds(200, 200), kinds) {
        let [_, lts] = &pair(&mut Random::new(seed), 8);
        let blocks = classes(lts, &vec![0; lts.states()], kind, budget).unwrap();
        let last = *blocks.iter().max().unwrap();
        for other in 0..=last {
            let merged = blocks.iter().map(|block| if *block == last { other } else { *block }).collect_vec();
            assert_eq!(
                quotient(lts, &merged, kind, budget).unwrap().is_some(),
                other == last,
                "seed {seed}, {kind:?}"
            );
        }
    }
}

#[test]
fn the_checker_rejects_a_simulation_without_one_of_its_pairs() {
    let graph = &lts(4, &vec![[0, 1, 1], [2, 1, 3]]);
    let proves = |pairs: &[(u32, usize)], states| {
        let sets = [vec![2], vec![3]].into_iter().collect();
        let pairs = pairs.iter().copied().collect();
        Simulation { sets, pairs }.proves(graph, states, false, &Budget::unlimited()).unwrap()
    };
    assert!(proves(&[(0, 0), (1, 1)], [0, 2]));
    assert!(!proves(&[(0, 0)], [0, 2]) && !proves(&[(1, 1)], [0, 2]) && !proves(&[(0, 1), (1, 1)], [0, 3]));
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn a_long_chain_is_minimized_in_linear_time_and_can_be_interrupted() {
    let count = 200_000;
    let budget = Budget::unlimited();
    let chain = lts(count, &(1..count).map(|at| [at - 1, at % 2, at]).collect());
    let colors = vec![0; count];
    for (kind, expected) in [(Bisimulation::Strong, count), (Bisimulation::Branching, count / 2 + 1)] {
        assert_eq!(classes(&chain, &colors, kind, &budget).unwrap().into_iter().unique().count(), expected);
    }
    assert_eq!(classes(&Lts::default(), &[], Bisimulation::Strong, &budget), Ok(Vec::new()));
    budget.switch.stop(Stop::Interrupted);
    assert_eq!(classes(&chain, &colors, Bisimulation::Strong, &budget), Err(Stop::Interrupted));
}
