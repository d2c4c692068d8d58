//! Families of models that each grow in one dimension: states, parameters, rules or properties.
//!
//! Each function returns the source of a model whose verdicts are the same at every size, so that only the
//! cost changes.

use std::fmt::Write;

use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_rewriting_wsks::emit;
use paramcheck_rewriting_wsks::query::query;
use paramcheck_test_support::corpus;
use paramcheck_test_support::models::scalable;

use crate::read;

/// Returns the member of a family that `argument` selects.
pub(crate) fn generate(family: &str, argument: &str) -> String {
    if family == "file" {
        return corpus::read(argument).text;
    }
    if family == "unsimplified" {
        return unsimplified_formula(argument);
    }

    let size = argument.parse().expect("the argument is a size");
    match family {
        "ring-states" => ring_with_states(size),
        "ring-rules" => ring_with_rules(size),
        "ring-skips" => ring_with_skips(size),
        "locks" => symmetric_group_with_locks(size),
        "lock-modes" => lock_with_ways(size),
        "room-states" => states(size),
        "room-doors" => terms(size),
        "room-witnesses" => participants(size),
        "scheduler" => scheduler(size),
        "buffers" => scalable::buffers(size) + "check same = Chain ~~ Buffer0;",
        "harbor" => harbor(size / 2, (size - 1) / 2),
        "ships" => harbor(size - 4, 3),
        "commit" => commit(size),
        _ => panic!("there is no family {family}"),
    }
}

/// Like `emit --as mona -p deadlock` for a model of Table 1, but without the simplification.
fn unsimplified_formula(model: &str) -> String {
    let text = read(format!("tests/cases/rewriting/table1/{model}.rws"));
    let system = load(&text).system.expect("the model is valid");
    let error = system.error_named("deadlock").expect("it is built in");

    let query =
        query(&system, &error.formula, &[InvariantKind::TRAP, InvariantKind::MUTEX]).expect("a formula");
    emit::mona(&query, model).expect("MONA can read it")
}

/// A token ring whose stations have `states` (≥ 2) states. A station holds the token from `s1` to the last
/// state. The ring is deadlock-free, and two stations are never busy at once.
fn ring_with_states(states: usize) -> String {
    let names: Vec<String> = (0..states).map(|i| format!("s{i}")).collect();
    let last = states - 1;
    let mut text = String::new();
    let steps: Vec<String> = (1..last).map(|i| format!("step{i}")).collect();
    let transitions: String = (1..last).map(|i| format!("s{i} -step{i}-> s{}; ", i + 1)).collect();
    let _ = writeln!(
        text,
        "component Station {{ states {}; init s0; s0 -in-> s1; {transitions}s{last} -out-> s0; }}",
        names.join(", ")
    );
    let work = |x: &str| steps.iter().map(|step| format!(" + {step}({x})")).collect::<String>();
    let _ = writeln!(text, "Ring() <- new x, y . <out(y) in(x){}> (Chain(x, y));", work("y"));
    let _ = writeln!(text, "Chain(x, y) <- <out(x) in(y){}> (Station(x), Station[s1](y));", work("x"));
    let _ = writeln!(text, "Chain(x, y) <- new z . <out(x) in(z){}> (Station(x), Chain(z, y));", work("x"));
    let busy: Vec<String> = (1..states).map(|i| format!("#s{i}")).collect();
    let _ = writeln!(text, "error exclusion = {} >= 2;", busy.join(" + "));
    text
}

/// A group of workers that take `locks` (≥ 1) shared locks in a fixed order, so the predicate has `locks`
/// parameters. The system is deadlock-free, and two workers never hold the last lock at once.
fn symmetric_group_with_locks(locks: usize) -> String {
    let list =
        |f: &dyn Fn(usize) -> String, separator: &str| (1..=locks).map(f).collect::<Vec<_>>().join(separator);
    let parameters = list(&|i| format!("l{i}"), ", ");
    let states: String = (0..=locks).map(|i| format!("h{i}")).collect::<Vec<_>>().join(", ");
    let takes = list(&|i| format!("h{} -take{i}-> h{i};", i - 1), " ");
    let interactions = format!(
        "{} + done(w) {}",
        list(&|i| format!("take{i}(w) acquire(l{i})"), " + "),
        list(&|i| format!("release(l{i})"), " ")
    );
    let mut text = String::new();
    let _ = writeln!(
        text,
        "component Lock {{ states free, taken; init free; free -acquire-> taken; taken -release-> free; }}"
    );
    let _ = writeln!(text, "component Worker {{ states {states}; init h0; {takes} h{locks} -done-> h0; }}");
    let _ = writeln!(text, "Workers() <- new {parameters} . (W({parameters}));");
    let _ = writeln!(text, "W({parameters}) <- new w . <{interactions}> (Worker(w), W({parameters}));");
    let owners = list(&|i| format!("Lock(l{i})"), ", ");
    let _ = writeln!(text, "W({parameters}) <- new w . <{interactions}> (Worker(w), {owners});");
    let _ = writeln!(text, "critical h{locks};");
    text
}

/// A token ring whose members have any of `kinds` (≥ 1) types, with `kinds` + 2 rules. The ring is
/// deadlock-free, and two members are never busy at once.
fn ring_with_rules(kinds: usize) -> String {
    let mut text = String::new();
    for i in 0..kinds {
        let _ = writeln!(
            text,
            "component Node{i} {{ states idle, busy; init idle; idle -in-> busy; busy -out-> idle; }}"
        );
    }
    let _ = writeln!(text, "Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));");
    let _ = writeln!(text, "Chain(x, y) <- <out(x) in(y)> (Node0(x), Node0[busy](y));");
    for i in 0..kinds {
        let _ = writeln!(text, "Chain(x, y) <- new z . <out(x) in(z)> (Node{i}(x), Chain(z, y));");
    }
    let _ = writeln!(text, "error exclusion = #busy >= 2;");
    text
}

/// A lock that can be held in `ways` modes, with one error condition for each pair of modes. None is
/// reachable.
fn lock_with_ways(ways: usize) -> String {
    let list =
        |item: fn(usize) -> String, between: &str| (1..=ways).map(item).collect::<Vec<_>>().join(between);
    let mut text = format!(
        "component Lock {{ states free, held; init free; free -give-> held; held -take-> free; }}
         component User {{ states idle, {}; init idle; {} }}
         link use(l, u) = <{}>;
         Main() <- new l . (Lock(l), Users(l));
         Users(l) <- new u . <use(l, u)> (User(u), Users(l)) | new u . <use(l, u)> User(u);\n",
        list(|i| format!("way{i}"), ", "),
        list(|i| format!("idle -get{i}-> way{i}; way{i} -put{i}-> idle;"), " "),
        list(|i| format!("give(l) get{i}(u) + take(l) put{i}(u)"), " + "),
    );
    for i in 1..=ways {
        for j in 1..i {
            let _ = writeln!(text, "error way{j}_way{i} = #way{j} >= 1 & #way{i} >= 1;");
        }
    }
    text
}

/// Milner's scheduler in CCS with `cells` cells.
fn scheduler(cells: usize) -> String {
    let mut text = String::new();
    let mut system = Vec::new();
    let mut tokens = Vec::new();
    for cell in 1..=cells {
        let next = cell % cells + 1;
        text += &format!(
            "W{cell} = t{cell}.S{cell}; S{cell} = a{cell}.(b{cell}.'t{next}.W{cell} + 't{next}.R{cell}); R{cell} = \
             b{cell}.W{cell};\n"
        );
        system.push(format!("{}{cell}", if cell == 1 { "S" } else { "W" }));
        tokens.push(format!("t{cell}"));
    }
    text += &format!("system ({}) \\ {{{}}};\n", system.join(" | "), tokens.join(", "));
    text
}

/// A token ring whose stations have `n` states. The token holder may skip a state or return to the first.
fn ring_with_skips(n: usize) -> String {
    let states: String = (1..n).map(|k| format!(", s{k}")).collect();
    let steps: String = (2..n).map(|k| format!("s{} -> s{k};", k - 1)).collect();
    let skips: String = (3..n).step_by(3).map(|k| format!("s{} -> s{k}; s{k} -> s1;", k - 2)).collect();
    format!(
        "component Node {{ states idle{states}; init idle; idle -in-> s1; {steps} {skips} s{} -out-> idle; }}
         Ring() <- new x, z . <out(z) in(x)> Chain(x, z);
         Chain(x, z) <- <out(x) in(z)> (Node(x), Node[s1](z)) | new y . <out(x) in(y)> (Node(x), Chain(y, z));
         fair strong *;
         live served = idle ~> s1;",
        n - 1
    )
}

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

/// Two-phase commit in R-CHECK, with this number of agents.
fn commit(agents: usize) -> String {
    let coordinator = std::iter::once("Coordinator(coordinator, true)".to_owned());
    let participants = (1..agents).map(|index| format!("Participant(participant{index}, true)"));
    with_system(&corpus::read("tests/upstream/rcheck/paxoscommit.rcp").text, coordinator.chain(participants))
}

/// The harbor in R-CHECK. Each berth has a channel of its own; every third one is an inner berth.
fn harbor(ships: usize, berths: usize) -> String {
    let channels: Vec<String> = (1..=berths).map(|index| format!("quay{index}")).collect();
    let text =
        read("tests/cases/rcheck/models/harbor.rcp").replace("quay1, quay2, quay3", &channels.join(", "));
    let side = |index: usize| if index.is_multiple_of(3) { "inner" } else { "outer" };
    let ships = (1..=ships).map(|index| format!("Ship(ship{index}, true)"));
    let berths = (1..=berths)
        .map(|index| format!("Berth(berth{index}, radio = quay{index} & side = {})", side(index)));
    with_system(&text, ships.chain(["Pilot(pilot, true)".to_owned()]).chain(berths))
}

/// Replaces the instances of a model.
fn with_system(text: &str, instances: impl Iterator<Item = String>) -> String {
    let (agents, rest) = text.split_once("\nsystem =").expect("it has a system");
    let (_, specs) = rest.split_once("\nSPEC").expect("it has properties");
    format!("{agents}\nsystem = {}\nSPEC{specs}", instances.collect::<Vec<_>>().join(" || "))
}
