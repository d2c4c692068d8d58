//! Random comparisons with a planted solution, whose numbers are beyond the reach of any search.
//!
//! Every variable starts as `any`, so the solution is an initial state. If the checker accepts a certificate without
//! clauses, the theory has lost that state: it has concluded too much from a type, or from the form of an expression.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};
use serde_json::json;

use crate::{Problem, cube, protocol};

/// The magnitudes of the planted values and the constants.
const SCALES: [u64; 6] = [4, 100, 1 << 30, 1 << 32, 1_000_000_000_000, 1_000_000_000_000_000];

/// An expression with its value in the planted state.
#[derive(Clone)]
struct Term {
    text: String,
    value: i128,
}

impl Term {
    fn new(text: &str, value: i128) -> Term {
        Term { text: text.to_owned(), value }
    }

    fn constant(value: i128) -> Term {
        Term { text: value.to_string(), value }
    }

    fn apply(&self, operator: &str, other: &Term) -> Term {
        let value = match operator {
            "+" => self.value + other.value,
            "-" => self.value - other.value,
            "*" => self.value * other.value,
            "/" => self.value.div_euclid(other.value),
            _ => self.value.rem_euclid(other.value),
        };
        Term { text: format!("({} {operator} {})", self.text, other.text), value }
    }
}

fn number(random: &mut Random) -> i128 {
    (random.number() % random.pick(&SCALES)).into()
}

fn term(atoms: &[Term], depth: usize, random: &mut Random) -> Term {
    if depth == 0 || random.chance(30) {
        return random.pick(atoms).clone();
    }

    let left = term(atoms, depth - 1, random);
    if random.chance(25) {
        let small = Term::constant(random.within(1..5) as i128);
        return left.apply(random.pick::<&str>(&["*", "/", "%"]), &small);
    }

    let right =
        if random.chance(50) { Term::constant(number(random)) } else { term(atoms, depth - 1, random) };
    left.apply(random.pick::<&str>(&["+", "+", "-"]), &right)
}

/// Returns a comparison of two terms that holds in the planted state.
fn true_comparison(left: &Term, right: &Term, random: &mut Random) -> String {
    let symbols = match left.value.cmp(&right.value) {
        std::cmp::Ordering::Less => ["<", "<=", "!="],
        std::cmp::Ordering::Equal => ["==", "<=", ">="],
        std::cmp::Ordering::Greater => [">", ">=", "!="],
    };
    let symbol = *random.pick(&symbols);
    if symbol == "!=" && random.chance(50) {
        return format!("!({} == {})", left.text, right.text);
    }
    format!("{} {symbol} {}", left.text, right.text)
}

/// Translates a model and its first property, unless the theory declines them.
fn translated(text: &str) -> Option<Problem> {
    let protocol = protocol(text);
    let mut translation = Translation::new(&protocol, &Budget::unlimited()).ok()?;
    let goal = translation.goal(SafetyGoal::Condition(&protocol.properties[0].error)).ok()?;
    Some(Problem { theory: translation.theory, goal })
}

/// Returns a model in which some initial state satisfies the error condition.
fn with_large_numbers(random: &mut Random) -> String {
    let [x, y, z, limit] = [(); 4].map(|()| number(random));
    let wide = number(random) % (1 << 31);
    let size = 1 + number(random) % (1 << 30);

    let stored = [Term::new("x", x), Term::new("y", y)];
    let skew = Term::new("SKEW", 2);
    let fixed = [Term::constant(number(random)).apply("+", &skew), skew, Term::new("LIMIT", limit)];
    let others = [
        Term::new("z", -z),
        Term::new("wide", wide),
        Term::new("#P", size),
        Term::new("count(i < x: true)", x),
        Term::new("sum(i < y: 1)", y),
        Term::new("count(p in P: p.a)", size),
        Term::new("count(p, q in P: p.a & q.a)", size * size),
        Term::new("count(k in 0..3, p in P: p.a)", 4 * size),
    ];
    let all = [&stored[..], &fixed, &others].concat();

    let [left, right] = [(); 2].map(|()| {
        let atoms = *random.pick(&[&stored[..], &stored, &fixed, &fixed, &others, &all]);
        term(atoms, random.below(3), random)
    });

    // The type of a difference may decide its sign.
    let comparison = if random.chance(50) {
        true_comparison(&left, &right, random)
    } else {
        true_comparison(&left.apply("-", &right), &Term::constant(0), random)
    };
    format!(
        "param SKEW, LIMIT; assume SKEW <= 2 & LIMIT <= {limit};
        var x, y: nat = any; var z: int = any; var wide: 0..{wide} = any;
        component P {{ var a: bool = any; }} system many P;
        error e = {comparison};"
    )
}

#[test]
fn the_theory_keeps_a_planted_state_with_large_numbers() {
    let mut tried = 0;
    for seed in seeds(1_500, 20_000) {
        let text = with_large_numbers(&mut Random::new(seed));
        let _context = Context(seed, &text);
        let Some(problem) = translated(&text) else { continue };

        assert!(problem.check(&json!({})).is_err(), "the planted state is lost");
        tried += 1;
    }
    assert_enough!(tried >= 1_200, "{tried}");
}

#[test]
fn a_number_beyond_all_ranges_keeps_its_value() {
    let large = Term::new("G", 2_000_000_000);
    let square = large.apply("*", &large);
    let atoms = [square.clone(), Term::constant(0).apply("-", &square), large];
    for seed in seeds(200, 2_000) {
        let random = &mut Random::new(seed);
        let [left, right] = [(); 2].map(|()| term(&atoms, 1, random));
        let comparison = true_comparison(&Term::new("a", left.value), &Term::new("b", right.value), random);
        let text = format!(
            "const G = 2000000000; var x: int = 0; def holds(a, b: int) = {comparison}; error e = holds({}, {});",
            left.text, right.text
        );
        let _context = Context(seed, &text);
        assert!(translated(&text).is_none_or(|problem| problem.check(&json!({})).is_err()));
    }
}

/// Returns a model in which a step sets `hit`, by comparing one expression for two sets that it chooses.
fn with_chosen_sets(random: &mut Random) -> String {
    let shape = random.number();
    let [left, right] = ["a", "b"].map(|set| {
        // There are four components, each with a load of 3. The step's `p` is in every nonempty set.
        let members = random.below(5) as i128;
        let atoms = [
            Term::new(&format!("sum(j in {set}: j.load)"), 3 * members),
            Term::new(&format!("(sum(j in {set}: j.load) / #P)"), 3 * members / 4),
            Term::new(&format!("(#{set} * #P)"), 4 * members),
            Term::new(&format!("(if p in {set} then #P * #P else #P * #P + 1)"), 17 - members.min(1)),
        ];
        term(&atoms, 1, &mut Random::new(shape))
    });
    format!(
        "var hit: bool = false; component P {{ var load: 0..3 = any; }} system many P;
        action compare(p: P, a, b: set of P) {{ if {} {{ hit := true; }} }}
        error e = hit;",
        true_comparison(&left, &right, random)
    )
}

#[test]
fn the_theory_keeps_a_planted_step_that_chooses_sets() {
    let forgery = json!({ "clauses": [cube(0, "hit() true")] });
    let mut tried = 0;
    for seed in seeds(200, 5_000) {
        let text = with_chosen_sets(&mut Random::new(seed));
        let _context = Context(seed, &text);
        let Some(problem) = translated(&text) else { continue };

        assert!(problem.check(&forgery).is_err(), "the planted step is lost");
        tried += 1;
    }
    assert_enough!(tried >= 150, "{tried}");
}
