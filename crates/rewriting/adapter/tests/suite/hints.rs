//! The suggested lines with `final` hide no bug: with all those of a correct model, its buggy variant is still violated.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, Request, check_all, select};
use paramcheck_interface::{CheckResult, Options, Settings, Verdict};

use super::replay::{check, instances, model};

const PROPERTIES: [&str; 2] = ["deadlock", "local_deadlock"];

/// A model with the constant `BUG`.
struct Case {
    text: &'static str,
    /// A number of components with which the bug occurs.
    size: usize,
    /// The lines that the correct variant gets, in any result.
    suggested: &'static [&'static str],
}

const CASES: [Case; 19] = [
    // A leaked lock leaves every thread in its initial state.
    Case {
        text: "var locked: bool = false; system many Thread;
            component Thread { states idle, inside; init idle; inside -> idle { if BUG == 0 { locked := false; } } }
            action try_lock(t: Thread) when t.state == idle { if !locked { locked := true; t.state := inside; } }",
        size: 2,
        suggested: &[],
    },
    // A lone actor never starts. Two of them can wait for each other.
    Case {
        text: "component Actor { states idle, asking; init idle; var peer: Actor? = none;
                idle -> asking with a: Actor when a != self & (BUG == 1 | a.state == idle) { peer := a; } }
            action reply(s, c: Actor) when s.state == idle & c.peer == s { c.peer := none; c.state := idle; }
            system many Actor;",
        size: 2,
        suggested: &["`final when forall x in Actor: x.state == idle & x.peer == none;`"],
    },
    // The same without states. The credit is the only trace of the bug.
    Case {
        text: "component Node { var sending: bool = false; var credits: 0..1 = 1; } system many Node;
            action send(a, b: Node) when a != b & a.credits > 0 { a.sending := true; a.credits -= 1; }
            action finish(a: Node) when a.sending { a.sending := false; if BUG == 0 { a.credits += 1; } }",
        size: 2,
        suggested: &["`final when forall x in Node: x.sending == false & x.credits == 1;`"],
    },
    // The initial values say nothing, so the line would be `final when true;`.
    Case {
        text: "component Node { var on: bool = any; } system many Node;
            action flip(a, b: Node) when a != b & (BUG == 0 | b.on) { a.on := !a.on; }",
        size: 2,
        suggested: &[],
    },
    // All jobs end, but the last one may keep the lock.
    Case {
        text: "component Lock { var held: bool = false; } system Lock, many Job;
            component Job { states todo, busy, done; init todo;
                todo -> busy with l: Lock when !l.held { l.held := true; }
                busy -> done with l: Lock { l.held := BUG == 1; } }",
        size: 3,
        suggested: &[
            "`final when (forall x in Lock: x.held == false) & (forall y in Job: y.state == done);`",
            "`final done;` to Job",
        ],
    },
    // A type without an end waits in another state than its first.
    Case {
        text: "var locked: bool = false; system Setup, many Worker;
            component Setup { states todo, done; init todo; final done; todo -> done { locked := BUG == 1; } }
            component Worker { states idle, waiting; init idle; idle -> waiting; waiting -> idle when !locked; }",
        size: 2,
        suggested: &[],
    },
    // No prover can steer a call to a given server. The bug loses a reply.
    Case {
        text: "component Server { states idle, working, waiting, replying; init idle;
                var root: bool = false; var callee: Server? = none; }
            link child(p, c); system tree Server[root = true], many Server by child;
            action begin(r: Server) when r.root & r.state in {idle, replying} { r.state := working; }
            action call(p, c: Server) when child(p, c) & p.state == working & c.state == idle {
                p.state := waiting; p.callee := c; c.state := working; }
            action finish(p: Server) when p.state == working { p.state := if BUG == 1 then idle else replying; }
            action reply(p: Server) when p.state == waiting & p.callee.state == replying {
                p.state := working; p.callee.state := idle; p.callee := none; }",
        size: 2,
        suggested: &[],
    },
    // Only the Boolean says whether a switch is busy, but a lost credit shows in a number.
    Case {
        text: "component Switch { var source, sink, wire: bool = false; var credits: 0..1 = 1; var buffer, owed: 0..1 = 0; }
            link next(x, y); system line Switch[source = true], many Switch, Switch[sink = true] by next;
            action produce(s: Switch) when s.source & s.buffer < 1 { s.buffer += 1; }
            action send(a, b: Switch) when next(a, b) & a.buffer > 0 & a.credits > 0 & !b.wire {
                a.buffer -= 1; a.credits -= 1; b.wire := true; if !a.source { a.owed := 1; } }
            action arrive(b: Switch) when b.wire { b.wire := false; b.buffer := 1; }
            action corrupt(b: Switch) when b.wire { b.wire := false; if BUG == 0 { b.owed := 1; } }
            action refund(b, a: Switch) when next(a, b) & b.owed > 0 { b.owed := 0; a.credits := 1; }
            action consume(s: Switch) when s.sink & s.buffer > 0 { s.buffer -= 1; s.owed := 1; }",
        size: 3,
        suggested: &[],
    },
    // Only the bug leads to the second sink.
    Case {
        text: "component Client { states idle, sent, done, lost; init idle;
                idle -> sent with w: Worker { w.busy := true; }
                sent -> done with w: Worker when BUG == 0 { w.busy := false; }
                sent -> lost with w: Worker when BUG == 1 & w.busy { w.busy := false; } }
            component Worker { var busy: bool = false; } system Client, many Worker;",
        size: 2,
        suggested: &[],
    },
    // Brackets let a worker start with or without work.
    Case {
        text: "component Client { states idle, done; init idle; final done; idle -> done; }
            component Worker { var busy: bool = false; } system Client, many Worker[busy = any];
            action finish(w: Worker) when w.busy { w.busy := BUG == 1; }",
        size: 2,
        suggested: &[],
    },
    // Only shared variables show the leaked lock and the unserved job.
    Case {
        text: "component Client { states idle, done; init idle; idle -> done when !job { job := true; } }
            component Worker { var busy: bool = false; } system Client, many Worker; var job, locked: bool = false;
            action take_job(w: Worker) when job & !locked & !w.busy { w.busy := true; locked := true; }
            action finish(w: Worker) when w.busy { w.busy := false; if BUG == 0 { locked := false; job := false; } }",
        size: 2,
        suggested: &[
            "`final when (forall x in Client: x.state == done) & (forall y in Worker: y.busy == false) & job == false & locked == false;`",
        ],
    },
    // The same with a shared array that belongs to no component.
    Case {
        text: "component Client { states idle, done; init idle; final done; idle -> done { jobs[1] := true; } }
            component Worker { var busy: bool = false; } system Client, many Worker; var jobs[0..1]: bool = false;
            action take_job(w: Worker) when jobs[1] & BUG == 0 { w.busy := true; jobs[1] := false; }
            action finish(w: Worker) when w.busy { w.busy := false; }",
        size: 2,
        suggested: &[
            "`final when (forall x in Client: x.state == done) & (forall y in Worker: y.busy == false) & (forall z in 0..1: jobs[z] == false);`",
        ],
    },
    // A server waits in its initial state, but with a request.
    Case {
        text: "component Client { states idle, done; init idle; final done; idle -> done with s: Server { s.pending := true; } }
            component Server { states ready, serving; init ready; var pending: bool = false;
                ready -> serving when pending & BUG == 0; serving -> ready { pending := false; } }
            system Client, Server;",
        size: 2,
        suggested: &[
            "`final when (forall x in Client: x.state == done) & (forall y in Server: y.state == ready & y.pending == false);`",
        ],
    },
    // The request is in a shared variable.
    Case {
        text: "component Client { states idle, done; init idle; final done; idle -> done { pending := true; } }
            component Server { states ready, serving; init ready;
                ready -> serving when pending & BUG == 0; serving -> ready { pending := false; } }
            var pending: bool = false; system Client, Server;",
        size: 2,
        suggested: &[
            "`final when (forall x in Client: x.state == done) & (forall y in Server: y.state == ready) & pending == false;`",
        ],
    },
    // The request is in a state, which is not final.
    Case {
        text: "component Client { states idle, sent, done; init idle; final done; idle -> sent; }
            component Server { states ready, serving; init ready; serving -> ready; } system Client, Server;
            action serve(s: Server, c: Client) when s.state == ready & c.state == sent & BUG == 0 {
                s.state := serving; c.state := done; }",
        size: 2,
        suggested: &["`final ready;` to Server"],
    },
    // A job in a sink still has to be cleaned up.
    Case {
        text: "component Job { states todo, done; init todo; var dirty: bool = false; todo -> done { dirty := true; } }
            action clean(j: Job) when j.dirty & (BUG == 0 | exists k in Job: k.state == todo) { j.dirty := false; }
            system many Job;",
        size: 2,
        suggested: &["`final when forall x in Job: x.state == done & x.dirty == false;`"],
    },
    // A lone peer never starts. Others keep it waiting only by their states.
    Case {
        text: "component Peer { states idle, talking, listening; init idle; } system many Peer;
            action call(a, b: Peer) when a != b & a.state == idle & b.state == idle { a.state := talking; b.state := listening; }
            action turn(a, b: Peer) when a.state == talking & b.state == listening { a.state := listening; b.state := talking; }
            action hang_up(a, b: Peer) when BUG == 0 & a.state == talking & b.state == listening {
                a.state := idle; b.state := idle; }",
        size: 3,
        suggested: &["`final when forall x in Peer: x.state == idle;`"],
    },
    // A worker ends although a job is left.
    Case {
        text: "var jobs: 0..3 = 3; system many Worker;
            component Worker { states idle, busy, done; init idle;
                idle -> busy when jobs > 0 { jobs -= 1; } busy -> idle; idle -> done when jobs <= BUG; }",
        size: 1,
        suggested: &[],
    },
    // No prover can steer a token through a tree. The bug loses it, and leaves every node idle.
    Case {
        text: "component Node { states idle, holding, sending; init idle; }
            link child(p, c); system tree Node[holding], many Node by child;
            action prepare(a: Node) when a.state == holding { a.state := sending; }
            action pass(a, b: Node) when (child(a, b) | child(b, a)) & a.state == sending & b.state == idle
                & count(j in Node: j.state != idle) * #Node <= #Node * #Node {
                a.state := idle; if BUG == 0 | child(a, b) { b.state := holding; } }",
        size: 2,
        suggested: &[],
    },
];

/// Returns the result for all sizes, after only a brief search.
fn for_all_sizes(text: &str, property: &str) -> CheckResult {
    let mut model = model(text, &Settings::default());
    let selected = select(&mut *model, &[Request { text: property.to_owned(), kind: None }]);
    let options = Options { max_states: Some(200), skip: Some("swarm,probe"), ..Options::default() };
    let results = check_all(&*model, &selected.properties, &Plan::default(), &options, &Budget::unlimited());
    results.unwrap().remove(0).unwrap()
}

fn is_violated(text: &str, size: usize, property: &str) -> bool {
    let mut selected = instances(&*model(text, &Settings::default()), size).unwrap();
    check(&mut *selected, property).verdict() == Verdict::Violated
}

/// Returns the lines that a result suggests. One with states is followed by its type, as in `` `final idle;` to Node ``.
fn suggestions(result: &CheckResult) -> Vec<String> {
    let mut lines = Vec::new();
    for text in result.remarks.iter().chain(result.advice.iter().map(|advice| &advice.text)) {
        for (start, _) in text.match_indices("`final ") {
            let Some((line, rest)) = text[start..].split_once(";`") else { continue };
            match rest.strip_prefix(" to ") {
                Some(rest) => {
                    let ty = rest.split(|it: char| !it.is_alphanumeric()).next().unwrap();
                    lines.push(format!("{line};` to {ty}"));
                }
                None => lines.push(format!("{line};`")),
            }
        }
    }
    lines
}

/// Returns the model with a suggested line.
fn following(text: &str, suggestion: &str) -> String {
    let (line, place) = suggestion[1..].split_once('`').unwrap();
    let Some(ty) = place.strip_prefix(" to ") else { return format!("{text} {line}") };
    let start = format!("component {ty} {{");
    text.replace(&start, &format!("{start} {line}"))
}

#[test]
fn no_suggested_line_hides_a_bug() {
    for Case { text, size, suggested } in CASES {
        let correct = format!("const BUG = 0; {text}");
        let buggy = format!("const BUG = 1; {text}");
        let of = |text: &str| PROPERTIES.map(|property| suggestions(&for_all_sizes(text, property))).concat();

        let lines = of(&correct).into_iter().unique().collect_vec();
        assert_eq!(lines, suggested, "{text}");

        let violated = PROPERTIES.into_iter().filter(|it| is_violated(&buggy, size, it)).collect_vec();
        assert!(violated.contains(&"local_deadlock"), "{text}");
        for line in lines.into_iter().chain(of(&buggy)).unique() {
            for property in &violated {
                assert!(is_violated(&following(&buggy, &line), size, property), "{line}, {property}\n{text}");
            }
        }
    }
}
