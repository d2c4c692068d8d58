use paramcheck_rewriting_instance::enumerate::smallest_tree;
use paramcheck_rewriting_instance::unfold::unfold;

use super::*;

/// Calls `excluded` on the smallest instance, with its components in the named states.
fn of(text: &str, states: &[&str], tried: &[InvariantKind]) -> Excluded {
    let system = paramcheck_rewriting_model::lower::load(text).system.unwrap();
    let net = unfold(&system, &smallest_tree(&system).unwrap());
    let state = |(component, name): (&paramcheck_rewriting_instance::net::Component, &&str)| {
        system.types[component.component_type].state_named(name).unwrap()
    };
    let marking: Marking = net.components().iter().zip(states).map(state).collect();
    assert_eq!(marking.len(), net.components().len());
    excluded(&net, &marking, &[], tried, &Budget::unlimited()).unwrap()
}

/// Two wheels that turn in opposite directions. The sum of their positions is invariant modulo three.
const WHEELS: &str = "component A { states s0, s1, s2; init s0; s0 -up-> s1; s1 -up-> s2; s2 -up-> s0; }
     component B { states t0, t1, t2; init t0; t0 -down-> t2; t2 -down-> t1; t1 -down-> t0; }
     S() <- new x, y . <up(x) down(y)> (A(x), B(y));
     error e = #s1 >= 1;";

#[test]
fn the_cheapest_kind_that_was_not_tried_is_found() {
    assert_eq!(of(WHEELS, &["s1", "t0"], &[]), Excluded::By(InvariantKind::Modulo(3)));
    // A kind that was already tried is not suggested, and nothing excludes a reachable marking.
    assert_eq!(
        of(WHEELS, &["s1", "t0"], &[InvariantKind::Modulo(3)]),
        Excluded::By(InvariantKind::Modulo(9))
    );
    assert_eq!(of(WHEELS, &["s1", "t2"], &[]), Excluded::ByNone);
}

/// A door that one of three components can use once.
const DOOR: &str = "component D { states free, used; init free; free -take-> used; }
     component C { states out, inside; init out; out -enter-> inside; }
     S() <- new d, x, y, z . <take(d) enter(x) + take(d) enter(y) + take(d) enter(z)> (D(d), C(x), C(y), C(z));
     error e = #inside >= 2;";

#[test]
fn counts_and_sums_are_looked_at_with_every_bound() {
    let two = ["used", "inside", "inside", "out"];
    assert_eq!(of(DOOR, &two, &[]), Excluded::By(InvariantKind::MUTEX));
    // Without counting invariants, a linear invariant excludes the marking.
    let counts = InvariantKind::all_up_to(4);
    assert_eq!(of(DOOR, &two, &counts), Excluded::By(InvariantKind::Linear(4)));
    let mut tried = counts;
    tried.push(InvariantKind::Linear(8));
    let found = of(DOOR, &two, &tried);
    assert_eq!(found, Excluded::By(InvariantKind::Modulo(3)));
}

#[test]
fn remainders_are_decided_by_elimination() {
    let rows = |rows: &[&[i64]]| rows.iter().map(|row| row.to_vec()).collect::<Vec<_>>();
    // Modulo 8, 1 is a combination of 2 and 3, but not of 2 and 4.
    assert!(reduces_to_nothing(rows(&[&[2], &[3]]), vec![1], 8));
    assert!(!reduces_to_nothing(rows(&[&[2], &[4]]), vec![1], 8));
    assert!(reduces_to_nothing(rows(&[&[2, 1], &[0, 4]]), vec![4, 6], 8));
    assert!(!reduces_to_nothing(rows(&[&[2, 1], &[0, 4]]), vec![4, 1], 8));
    // The multiple of a row in which its pivot vanishes is also a combination.
    assert!(reduces_to_nothing(rows(&[&[2, 1]]), vec![0, 4], 8));
    assert!(!reduces_to_nothing(rows(&[&[2, 1]]), vec![0, 2], 8));
}

/// Elimination and brute force over all combinations agree.
#[test]
fn elimination_agrees_with_brute_force() {
    let mut cases = 0;
    for modulus in [2, 3, 4, 9] {
        for seed in 0..200_i64 {
            let entry =
                |position: i64| ((seed * 7 + 3) * (position * position + 5 * position + seed) / 3) % modulus;
            let rows: Vec<Vec<i64>> =
                (0..2).map(|row| (0..3).map(|at| entry(3 * row + at)).collect()).collect();
            let rest: Vec<i64> = (0..3).map(|at| entry(6 + at)).collect();
            let combines = (0..modulus * modulus).any(|pick| {
                let a = pick / modulus;
                let b = pick % modulus;
                (0..3).all(|at| (a * rows[0][at] + b * rows[1][at] - rest[at]).rem_euclid(modulus) == 0)
            });
            assert_eq!(reduces_to_nothing(rows, rest, modulus), combines, "{modulus}, {seed}");
            cases += 1;
        }
    }
    assert_eq!(cases, 800);
}
