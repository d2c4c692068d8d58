//! Random rings, lines and trees in which tokens move along the links. The liveness property `it` says that they arrive.

use paramcheck_base::random::Random;

use super::links::pick;

const SHAPES: [&str; 4] = ["line", "line", "ring", "tree"];

/// Conditions on the sender `x` and the receiver `y`.
const GUARDS: [&str; 8] = ["true", "true", "true", "!y.top", "!x.top", "!y.a", "!y.b", "x.a != y.b"];

const PROPERTIES: [&str; 8] = [
    "terminates",
    "terminates",
    "terminates",
    "terminates",
    "terminates by busy",
    "eventually (forall x, y in N: to(x, y) => !x.a)",
    "forall x in N: (exists y in N: y.a) ~> x.a",
    "forall x in N: x.a ~> !x.a",
];

/// Returns the model of a seed.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let shape = pick(random, &SHAPES);
    let start = pick(random, &["any", "false"]);
    let mut text = format!(
        "component N {{ var top, b: bool = false; var a: bool = {start}; }}
         link to(x, y);
         system {shape} N[top = true, a = true], many N by to;
         def busy(x: N) = x.a | x.b;\n"
    );

    // Most actions agree on the direction.
    let usual = pick(random, &["to(x, y)", "to(x, y)", "to(y, x)"]);
    for number in 0..=random.below(3) {
        let edge =
            pick(random, &[usual, usual, usual, usual, usual, usual, usual, usual, "to(y, x)", "x == y"]);
        let guard = pick(random, &GUARDS);
        let taken = if number == 0 { "a" } else { pick(random, &["a", "b", "b"]) };
        let given = pick(random, &["a", "a", "b"]);
        let rest = if random.below(10) > 0 { "false" } else { "any" };
        text += &format!(
            "action move{number}(x, y: N) when {edge} & x.{taken} & {guard} {{ x.{taken} := {rest}; y.{given} := true; }}\n"
        );
    }

    let fairness = pick(random, &["", "", "fair weak *;", "fair strong *;"]);
    text + &format!("{fairness} live it = {};\n", pick(random, &PROPERTIES))
}
