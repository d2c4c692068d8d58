//! Quantified interactions: `cargo bench -p paramcheck-bench --bench quantified_interactions`.
//!
//! Measures the whole-process time of every property of their test cases and, for comparison, of Table 1,
//! which has no quantified interactions. It also measures scaling with the number of states, terms and
//! participants.

#![allow(clippy::print_stdout, missing_docs, reason = "a benchmark is a standalone program")]

use paramcheck_bench::cases;

/// Any number of processes that enter by `entry`, with `more` states and these transitions.
fn room(more: &str, transitions: &str, entry: &str) -> String {
    format!(
        "component P {{ states out, inside{more}; init out; final *; inside -> out; {transitions} }}
         Room() <- new x . <{entry}> (P(x), Room()) | new x . <{entry}> P(x);
         critical inside;"
    )
}

fn each(n: usize, text: impl Fn(usize) -> String) -> String {
    (1..=n).map(text).collect()
}

/// A process passes through `n` states before it checks that no other process is inside.
fn states(n: usize) -> String {
    let more = each(n, |k| format!(", s{k}"));
    let way = each(n - 1, |k| format!("s{k} -> s{};", k + 1));
    room(
        &more,
        &format!("out -> s1; {way} s{n} -enter-> inside; guard away: out{more};"),
        "enter(x) all away",
    )
}

/// There are `n` doors, each with a guard of its own.
fn terms(n: usize) -> String {
    let doors = each(n, |k| format!("out -enter{k}-> inside; guard away{k}: out;"));
    room("", &doors, &each(n, |k| format!("+ enter{k}(x) all away{k} "))[1..])
}

/// A process needs `n` witnesses to enter.
fn participants(n: usize) -> String {
    room("", "out -enter-> inside; guard away: out;", &format!("enter(x) {}all away", "some away ".repeat(n)))
}

fn main() {
    cases::queries("quantified");
    cases::queries("../../examples/classic");
    cases::queries("table1");
    let doubled = || (1..=8).map(|power| 1 << power);
    println!("states:");
    cases::growth(states, "critical", doubled(), "10");
    println!("terms:");
    cases::growth(terms, "critical", doubled(), "10");
    println!("picked participants:");
    cases::growth(participants, "critical", 1..=8, "10");
}
