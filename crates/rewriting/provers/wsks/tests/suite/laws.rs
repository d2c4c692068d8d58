//! Tests the laws of the simplifier on random formulas, by evaluating both sides.

use std::collections::BTreeSet;

use paramcheck_rewriting_wsks::formula::{
    Formula, FormulaId, NodeVariable, SetVariable, Store, TermId, Variable,
};
use paramcheck_rewriting_wsks::print::mathematics;
use paramcheck_rewriting_wsks::simplify::equations::{Equations, equations};
use paramcheck_rewriting_wsks::simplify::rules::Rule;
use paramcheck_rewriting_wsks::simplify::{Effort, simplify};
use paramcheck_test_support::random::Random;

use crate::evaluate::{Domain, Valuation, evaluate};

const STEPS: u64 = 20_000;

/// Two variables of each order: names meet often.
struct Pool {
    nodes: Vec<NodeVariable>,
    sets: Vec<SetVariable>,
    /// Whether terms have children.
    has_children: bool,
}

impl Pool {
    fn new(store: &mut Store, has_children: bool) -> Pool {
        Pool {
            nodes: ["x", "y"].map(|name| store.new_node(name)).to_vec(),
            sets: ["X", "Y"].map(|name| store.new_set(name)).to_vec(),
            has_children,
        }
    }

    fn term(&self, store: &mut Store, rng: &mut Random) -> TermId {
        let mut term = match rng.below(4) {
            0 => store.root(),
            _ => {
                let node = self.nodes[rng.below(self.nodes.len())];
                store.node(node)
            }
        };
        while self.has_children && rng.below(3) == 0 {
            term = store.child(term, rng.within(1..3) as u8);
        }
        term
    }

    /// Built without the constructors' help: with constants, vacuous quantifiers and repetitions.
    fn formula(&self, store: &mut Store, rng: &mut Random, depth: usize) -> FormulaId {
        let kind = if depth == 0 { rng.below(5) } else { rng.below(19) };
        let set = |rng: &mut Random| self.sets[rng.below(self.sets.len())];
        let formula = match kind {
            0 if rng.below(4) == 0 => Formula::True,
            0 | 1 => Formula::Member(self.term(store, rng), set(rng)),
            2 => Formula::Equal(self.term(store, rng), self.term(store, rng)),
            3 => Formula::SetEqual(set(rng), set(rng)),
            4 => Formula::Subset(set(rng), set(rng)),
            5 => Formula::Not(self.formula(store, rng, depth - 1)),
            6..=11 => {
                let mut parts: Vec<FormulaId> = Vec::new();
                for _ in 0..rng.within(2..4) {
                    let again = (!parts.is_empty() && rng.below(4) == 0).then(|| parts[0]);
                    let part = match again {
                        // Conjuncts that have something to do with each other.
                        Some(part) => {
                            let other = self.formula(store, rng, depth - 1);
                            let joined = if rng.one_in(2) {
                                store.and([part, other])
                            } else {
                                store.or([part, other])
                            };
                            if rng.one_in(2) { joined } else { store.not(joined) }
                        }
                        None => self.formula(store, rng, depth - 1),
                    };
                    if !parts.contains(&part) {
                        parts.push(part);
                    }
                }
                match (parts.len(), kind) {
                    (1, _) => return parts[0],
                    (_, 6..=8) => Formula::And(parts.into()),
                    _ => Formula::Or(parts.into()),
                }
            }
            12 => {
                Formula::Implies([self.formula(store, rng, depth - 1), self.formula(store, rng, depth - 1)])
            }
            13 => Formula::Iff([self.formula(store, rng, depth - 1), self.formula(store, rng, depth - 1)]),
            _ => {
                let part = self.formula(store, rng, depth - 1);
                let x = self.nodes[rng.below(self.nodes.len())];
                match kind {
                    14 => Formula::ExistsNode(x, part),
                    15 => Formula::ForallNode(x, part),
                    16 => Formula::ExistsOneNode(x, part),
                    17 => Formula::ExistsSet(set(rng), part),
                    _ => Formula::ForallSet(set(rng), part),
                }
            }
        };
        store.insert(formula)
    }

    fn valuation(&self, domain: &Domain, rng: &mut Random) -> Valuation {
        let mut valuation = Valuation::default();
        for &x in &self.nodes {
            let path = &domain.paths()[rng.below(domain.paths().len())];
            valuation.nodes.insert(x, path.clone());
        }
        for &x in &self.sets {
            let mut inside = BTreeSet::new();
            for path in domain.paths() {
                if rng.one_in(2) {
                    inside.insert(path.clone());
                }
            }
            valuation.sets.insert(x, inside);
        }
        valuation
    }
}

/// Applies one rule, to all classes of the graphs of random formulas, and compares what was put together
/// by evaluation: every two nodes that were found equal, whether or not one would be taken out.
fn check(rule: Rule, seeds: u64, at_least: usize) {
    let mut fired = 0;
    let mut values = [0, 0];
    for seed in 0..seeds {
        let mut rng = Random::new(seed);
        let mut store = Store::new();
        let pool = Pool::new(&mut store, true);
        let formula = pool.formula(&mut store, &mut rng, 4);
        let nodes = pool.nodes.iter().map(|&x| Variable::Node(x));
        let variables = nodes.chain(pool.sets.iter().map(|&x| Variable::Set(x)));
        let Equations { store, sides } = equations(rule, store, variables, formula).unwrap();
        for [formula, other] in sides {
            fired += 1;
            for _ in 0..6 {
                let domain = Domain::complete(2, 1);
                let valuation = pool.valuation(&domain, &mut rng);
                let value = |formula| evaluate(&store, formula, &domain, &valuation, STEPS);
                let (Ok(one), Ok(two)) = (value(formula), value(other)) else { continue };
                values[usize::from(one)] += 1;
                let text = |formula| mathematics(&store, formula, &[]);
                assert_eq!(one, two, "{rule:?}, seed {seed}:\n{}\n{}", text(formula), text(other));
            }
        }
    }
    assert!(
        fired >= at_least && values.iter().all(|&count| count >= at_least),
        "{rule:?}: {fired}, {values:?}"
    );
}

#[test]
fn double_negation_is_sound() {
    check(Rule::DoubleNegation, 2_000, 400);
}

#[test]
fn constants_is_sound() {
    check(Rule::Constants, 4_000, 100);
}

#[test]
fn flatten_is_sound() {
    check(Rule::Flatten, 1_000, 500);
}

#[test]
fn absorb_is_sound() {
    check(Rule::Absorb, 2_000, 500);
}

#[test]
fn factor_is_sound() {
    check(Rule::Factor, 4_000, 150);
}

#[test]
fn vacuous_is_sound() {
    check(Rule::Vacuous, 500, 300);
}

#[test]
fn narrow_is_sound() {
    check(Rule::Narrow, 4_000, 200);
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn join_is_sound() {
    check(Rule::Join, 20_000, 100);
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn simplification_keeps_the_meaning() {
    let mut changed = 0;
    let mut values = [0, 0];
    for seed in 0..300 {
        let mut rng = Random::new(seed);
        let mut store = Store::new();
        let pool = Pool::new(&mut store, false);
        let formula = pool.formula(&mut store, &mut rng, 6);
        let effort = Effort { least: 0, ..Effort::default() };
        let new = simplify(&mut store, formula, &effort).formula;
        changed += usize::from(new != formula);
        assert!(store.free_variables(new).iter().all(|&variable| store.is_free(variable, formula)), "{seed}");
        for _ in 0..6 {
            let domain = Domain::complete(2, 1);
            let valuation = pool.valuation(&domain, &mut rng);
            let value = |formula| evaluate(&store, formula, &domain, &valuation, STEPS);
            let (Ok(before), Ok(after)) = (value(formula), value(new)) else { continue };
            let text = |formula| mathematics(&store, formula, &[]);
            assert_eq!(before, after, "seed {seed}:\n{}\n{}", text(formula), text(new));
            values[usize::from(before)] += 1;
        }
    }
    assert!(changed > 130, "{changed}");
    assert!(values.iter().all(|&count| count > 75), "{changed} {values:?}");
}

/// A formula that is large in one way: deep, wide, or shared.
fn large(store: &mut Store, shape: usize, size: usize) -> FormulaId {
    let pool = Pool::new(store, true);
    let mut rng = Random::new(shape as u64);
    let mut formula = pool.formula(store, &mut rng, 2);
    match shape {
        0 => {
            for _ in 0..size {
                let other = pool.formula(store, &mut rng, 1);
                let both = store.and([formula, other]);
                let quantified = store.insert(Formula::ExistsSet(pool.sets[0], both));
                formula = store.insert(Formula::Not(quantified));
            }
            formula
        }
        1 => {
            let parts: Vec<FormulaId> = (0..size).map(|_| pool.formula(store, &mut rng, 3)).collect();
            let all = store.and(parts);
            store.exists_set(pool.sets[0], all)
        }
        2 => {
            let sets: Vec<SetVariable> = (0..size).map(|_| store.new_set("Z")).collect();
            let parts: Vec<FormulaId> = sets.windows(2).map(|pair| store.subset(pair[0], pair[1])).collect();
            let all = store.and(parts);
            let some = store.exists_sets(&sets, all);
            store.not(some)
        }
        _ => {
            for _ in 0..size {
                let other = pool.formula(store, &mut rng, 1);
                let left = store.and([formula, other]);
                let right = store.or([other, formula]);
                let right = store.exists_node(pool.nodes[0], right);
                formula = store.iff(left, right);
            }
            formula
        }
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn large_formulas_are_simplified_alike_each_time_and_stay_shared() {
    for (shape, size) in [(0, 1_500), (1, 400), (2, 500), (3, 400)] {
        let mut store = Store::new();
        let formula = large(&mut store, shape, size);
        let before = store.parts_of(formula).len();
        let effort = Effort { least: 0, ..Effort::default() };
        let mut again = store.clone();
        let new = simplify(&mut store, formula, &effort);
        assert_eq!(simplify(&mut again, formula, &effort), new, "{shape}");
        assert_eq!(store.get(new.formula), again.get(new.formula));
        let after = store.parts_of(new.formula).len();
        assert!(after <= before + before / 4, "{shape}: {before} formulas, then {after}");
    }
}

#[test]
fn pieces_that_need_little_work_are_left_alone() {
    for seed in 0..200 {
        let mut rng = Random::new(seed);
        let mut store = Store::new();
        let pool = Pool::new(&mut store, true);
        let formula = pool.formula(&mut store, &mut rng, 4);
        let effort = Effort { least: u64::MAX, ..Effort::default() };
        assert_eq!(simplify(&mut store, formula, &effort).formula, formula);
    }
}

/// Textbook simplifications of hand-written formulas.
#[test]
fn textbook_simplifications() {
    let mut store = Store::new();
    let x = store.new_node("x");
    let y = store.new_node("y");
    let a = store.new_set("A");
    let b = store.new_set("B");
    let at_x = store.node(x);
    let at_y = store.node(y);
    let x_in_a = store.member(at_x, a);
    let y_in_b = store.member(at_y, b);
    let x_in_b = store.member(at_x, b);
    let becomes = |store: &mut Store, formula: FormulaId, expected: FormulaId| {
        let effort = Effort { least: 0, ..Effort::default() };
        // Conjuncts and quantifiers in front of everything are left to MONA.
        let formula = store.insert(Formula::Not(formula));
        let expected = store.not(expected);
        let new = simplify(store, formula, &effort).formula;
        let text = |formula| mathematics(store, formula, &[]);
        assert_eq!(new, expected, "{} became {}", text(formula), text(new));
    };
    // ∃x. x ∈ A ∧ y ∈ B
    let both = store.and([x_in_a, y_in_b]);
    let some = store.exists_node(x, both);
    let some_in_a = store.exists_node(x, x_in_a);
    let expected = store.and([y_in_b, some_in_a]);
    becomes(&mut store, some, expected);
    // x ∈ A ∧ (x ∈ B ∨ x ∈ A)
    let either = store.or([x_in_b, x_in_a]);
    let both = store.and([x_in_a, either]);
    becomes(&mut store, both, x_in_a);
    // ∃x. ∃x. x ∈ A ∧ y ∈ B, and ∃₁y. x ∈ A
    let outer = store.insert(Formula::ExistsNode(x, some));
    becomes(&mut store, outer, expected);
    let one = store.insert(Formula::ExistsOneNode(y, x_in_a));
    let falsity = store.falsity();
    becomes(&mut store, one, falsity);
}
