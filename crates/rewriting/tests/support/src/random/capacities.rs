//! Random pools and channels whose capacities are the constants `CAP` and `LIMIT`, and whose counters `x` and `y` may be
//! ranges. The properties are `safe` and `served`.

use paramcheck_base::random::Random;

use super::links::pick;

/// The value of `CAP`.
pub const CAP: i64 = 4;

/// The value of `LIMIT`.
pub const LIMIT: i64 = 5;

const TYPES: [&str; 5] = ["nat", "nat", "0..CAP", "0..LIMIT", "Level"];

/// Guards with their statements.
const STEPS: [(&str, &str); 16] = [
    ("x < CAP", "x += 1;"),
    ("x < CAP", "x += 1;"),
    ("x < LIMIT", "x := x + 1;"),
    ("x <= 4", "x += 1;"),
    ("x > 0", "x -= 1;"),
    ("x > 0", "x -= 1;"),
    ("x > 0 & y < LIMIT", "x -= 1; y += 1;"),
    ("y < x", "y += 1;"),
    ("y > 0", "y -= 1;"),
    ("true", "if y < CAP { y += 1; } else { y := 0; }"),
    ("true", "if y == CAP { x := y; } else { x := 0; }"),
    ("true", "y := x;"),
    ("x == CAP", "x += 1; x -= 1;"),
    ("true", "x := LIMIT - 1;"),
    ("true", "y += 1;"),
    ("true", ""),
];

const INVARIANTS: [&str; 8] =
    ["x <= CAP", "x < CAP", "x <= LIMIT", "x < LIMIT", "y <= x", "y <= CAP", "y < 5", "x != LIMIT | y == 0"];

/// Returns the model of a seed.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let mut text = format!("const CAP = {CAP}; const LIMIT = {LIMIT}; type Level = 0..4;\n");
    for name in ["x", "y"] {
        let ty = pick(random, &TYPES);
        text += &format!("var {name}: {ty} = {};\n", pick(random, &["0", "0", "0", "CAP"]));
    }

    let mut step = || {
        let (guard, block) = STEPS[random.below(STEPS.len() as u64) as usize];
        format!("when {guard} {{ {block} }}")
    };
    text += &format!(
        "component P {{ states idle, busy; init idle; idle -> busy {} busy -> idle {} }}\n",
        step(),
        step()
    );
    text += &format!("action serve() {}\nsystem many P;\n", step());

    text += pick(random, &["fair weak *;", "fair strong *;"]);
    text += "\nlive served = busy ~> idle;\n";
    text + &format!("invariant safe = {};\n", pick(random, &INVARIANTS))
}
