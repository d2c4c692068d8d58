//! Random timers with a clock `now`, a start `since` and a deadline `due`. Some use the time in ways that no bounded
//! distance describes. The liveness property is `it`, and the label of a step determines its target.

use paramcheck_base::random::Random;

use super::links::pick;

const TIMEOUTS: [&str; 4] =
    ["const T = 1;", "const T = 3;", "const T = 6;", "param T; assume T >= 1 & T <= 3;"];

const TICKS: [&str; 5] = [
    "{ now += 1; }",
    "{ now += 1; }",
    "{ now += 2; }",
    "when !armed | now <= due { now += 1; }",
    "{ now += 1; if !armed { due := now; } }",
];

const TESTS: [&str; 18] = [
    "p.seen == none | now - p.seen > T",
    "p.seen != none & now - p.seen < 4",
    "true",
    "armed",
    "!armed",
    "now - p.since >= T",
    "now - p.since > 2 * T",
    "now - p.since == T",
    "now < p.since + T",
    "now >= due",
    "now == due",
    "due + T + level < now",
    "due > now + 1",
    "now >= 9",
    "due == 0",
    "p.since > 4",
    "T == 1 & now % 2 == 0",
    "p.since + 5 < due",
];

const STATEMENTS: [&str; 17] = [
    "p.seen := now;",
    "if armed { p.seen := now; } else { p.seen := none; }",
    "p.seen := none; if armed { p.seen := 0; } else { p.seen := due; }",
    "",
    "armed := !armed;",
    "armed := true;",
    "level := 2 - level;",
    "p.since := now;",
    "p.since := now;",
    "due := now + T;",
    "due := now + T + level;",
    "due := max(due, now + 1);",
    "let age = now - p.since; armed := age < T;",
    "p.since := due;",
    "due := 0;",
    "if T == 3 { due += 1; }",
    "for q in P { q.since := now; }",
];

const GOALS: [&str; 5] =
    ["p.state == done", "p.state == done", "p.state == done", "now - p.since > 7", "now > 11"];

/// Returns the model of a seed.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let mut text = format!(
        "{} var now, due: nat = 0; var armed: bool = false; var level: 0..2 = 0;
         component P {{ states idle, waiting, done; init idle; var since: nat = 0; var seen: nat? = none; }} system many P;
         action tick() {}\n",
        pick(random, &TIMEOUTS),
        pick(random, &TICKS),
    );

    let first = pick(random, &STATEMENTS);
    text += &format!(
        "action start(p: P) when p.state == idle {{ p.state := waiting; p.since := now; due := now + T; {first} }}\n"
    );
    for (name, last) in [("retry", ""), ("finish", "p.state := done;")] {
        let guard = [pick(random, &TESTS), pick(random, &TESTS)].join(pick(random, &[" & ", " & ", " | "]));
        let block = pick(random, &STATEMENTS);
        text += &format!("action {name}(p: P) when p.state == waiting & ({guard}) {{ {block} {last} }}\n");
    }

    text += pick(random, &["fair weak *;", "fair weak tick, finish;", "fair weak tick; fair strong finish;"]);
    text + &format!("\nlive it = forall p in P: p.state == waiting ~> {};\n", pick(random, &GOALS))
}
