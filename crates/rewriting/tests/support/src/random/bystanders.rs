//! Random models in which a component may get stuck while others keep moving.
//!
//! The name of a type gives its part in `local_deadlock`: see [`RESOURCE`] and [`CONSTANT`]. Every other type has a step
//! of its own, and a variable or a state that some step assigns. All types of values are finite.

use itertools::Itertools;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::lower;

use super::links::pick;

/// The type that steps assign, but that is never `self` or the first component parameter of one.
pub const RESOURCE: &str = "Lock";

/// The type whose variables no step assigns.
pub const CONSTANT: &str = "Sign";

/// The declarations of something that is not involved in any wait, and its part of the system.
const BYSTANDERS: [(&str, &str); 6] = [
    ("", ""),
    ("var beat: bool = false; action pulse() { beat := !beat; }", ""),
    ("component Timer { states tick, tock; init tick; tick -> tock; tock -> tick; }", ", Timer"),
    ("component Timer { var on: bool = false; } action tick(t: Timer) { t.on := !t.on; }", ", Timer"),
    ("component Timer { states set, rung; init set; final rung; set -> rung; rung -> rung; }", ", Timer"),
    ("component Sign { var lit: bool = any; } action look(s: Sign) when s.lit { }", ", Sign"),
];

/// Conditions on the component `self` of the type `P`.
const GUARDS: [&str; 12] = [
    "x",
    "!x",
    "self.a",
    "!self.a",
    "flag[self]",
    "!flag[self]",
    "r == none",
    "r != self",
    "r == self",
    "forall q in P: q == self | !q.a",
    "forall q in P: q left of self => !flag[q]",
    "exists q in P: q != self & q.a",
];

/// Blocks that assign a variable of some `P`, although they may not change it.
const ASSIGNMENTS: [&str; 21] = [
    "self.a := true;",
    "self.a := false;",
    "self.a := !self.a;",
    "self.a := any;",
    "self.a := x;",
    "self.a := !self.a; if x { self.a := true; }",
    "if x { self.a := !self.a; }",
    "flag[self] := true;",
    "flag[self] := !flag[self];",
    "flag[self] := self.a;",
    "for q in P { q.a := false; }",
    "for q in P { if q != self { flag[q] := !flag[q]; } }",
    "if r != none { r.a := !r.a; }",
    "if r != none { flag[r] := false; } r := none;",
    "if r != none { self.a := !self.a; r.a := true; }",
    "self.level := min(self.level + 1, 2);",
    "self.level := 2 - self.level;",
    "self.peer := r;",
    "self.peer := if self.peer == none then self else none;",
    "self.known += self;",
    "if self in self.known { self.known := {}; } else { self.known += self; }",
];

/// Blocks that assign no variable of a component.
const SHARED_ASSIGNMENTS: [&str; 6] =
    ["", "x := true;", "x := false;", "x := !x;", "r := self;", "r := none;"];

/// Returns the model of a seed.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let (bystander, part) = pick(random, &BYSTANDERS);
    let model = match random.below(10) {
        0..4 => threads(random, part),
        4..6 => automata(random, part),
        6..8 => actions(random, part),
        8 => star(random, part),
        _ => ring(random, part),
    };
    format!("{model}\n{bystander}\n")
}

/// The states in which the components of some type start. No other type has a state with one of these names.
pub const INITIAL_STATES: [&str; 7] = ["idle", "s0", "tick", "set", "free", "ready", "busy"];

/// The end of each line of [`with_failures`] that is about a statistic. The model has the same runs without these lines.
pub const STATISTIC: &str = "// statistic";

/// Like [`text`], with `unfair` steps, and often with a statistic.
pub fn with_failures(seed: u64) -> String {
    let mut text = text(seed);
    let random = &mut Random::new(!seed);
    let protocol = lower::load(&text).protocol.expect("the model is valid");
    let system = &protocol.architecture;

    let mut steps = system.ports.iter().cloned().collect_vec();
    for action in &protocol.actions {
        let owner = action.arrow.as_ref().map(|arrow| format!("{}.", system.types[arrow.owner].name));
        steps.push(format!("{}{}", owner.unwrap_or_default(), action.name));
    }
    let mut unfair = Vec::new();
    for step in steps.into_iter().unique() {
        if random.below(7) == 0 {
            unfair.push(step);
        }
    }

    let actors = system.types.enumerate().filter(|(_, ty)| ![RESOURCE, CONSTANT].contains(&ty.name.as_str()));
    let (id, ty) = pick(random, &actors.collect_vec());
    let name = &ty.name;
    if protocol.states[id].is_some() && (unfair.is_empty() || random.below(3) == 0) {
        // In the other states, a thread uses its references.
        let safe = ty.states.iter().filter(|state| !["one", "two"].contains(&state.name.as_str()));
        let state = &pick(random, &safe.collect_vec()).name;
        text += &format!("action crash(c: {name}) {{ c.state := {state}; }}\n");
        unfair.push("crash".to_owned());
    }
    if !unfair.is_empty() {
        text += &format!("unfair {};\n", unfair.join(", "));
    }

    if random.below(3) == 0 {
        let start = format!("component {name} {{");
        text = text.replace(&start, &format!("{start}\nvar age: nat = 0; {STATISTIC}\n"));
        text += &format!("action grow() {{ for c in {name} {{ c.age += 1; }} }} {STATISTIC}\n");

        // A slice keeps the numbers that a property reads.
        let reader = format!("invariant young = forall c in {name}: c.age != 7; {STATISTIC}\n");
        text += sometimes(random, 2, &reader);
    }
    text
}

/// Returns `text` once in `odds` times, and otherwise nothing.
fn sometimes<'a>(random: &mut Random, odds: u64, text: &'a str) -> &'a str {
    if random.below(odds) == 0 { text } else { "" }
}

/// The representation of a lock. In each text, `@` stands for the lock.
#[derive(Clone, Copy)]
struct Locking {
    declarations: &'static str,
    /// The locks' part of the system.
    part: &'static str,
    is_free: &'static str,
    take: &'static str,
    release: &'static str,
}

const FLAG: Locking = Locking {
    declarations: "component Lock { var held: bool = false; }",
    part: "many Lock",
    is_free: "!@.held",
    take: "@.held := true;",
    release: "@.held := false;",
};

const LOCKINGS: [Locking; 8] = [
    FLAG,
    Locking {
        declarations: "component Lock { var held: bool = any; } init forall l in Lock: !l.held;",
        ..FLAG
    },
    Locking {
        declarations: "component Lock { var held: bool = true; }",
        part: "many Lock[held = false]",
        ..FLAG
    },
    Locking { part: "Lock[held = any], many Lock", ..FLAG },
    Locking { part: "Lock[held = true], many Lock", ..FLAG },
    Locking {
        declarations: "component Lock { var owner: Thread? = none; }",
        part: "many Lock",
        is_free: "@.owner == none",
        take: "@.owner := self;",
        release: "@.owner := none;",
    },
    Locking {
        declarations: "component Lock { states free, held; init free; }",
        part: "many Lock",
        is_free: "@.state == free",
        take: "@.state := held;",
        release: "@.state := free;",
    },
    Locking {
        declarations: "component Lock { } var held[Lock]: bool = false;",
        part: "many Lock",
        is_free: "!held[@]",
        take: "held[@] := true;",
        release: "held[@] := false;",
    },
];

/// Returns threads that take one or two locks, and release them through references.
fn threads(random: &mut Random, bystander: &str) -> String {
    let Locking { declarations, part, is_free, take, release } = pick(random, &LOCKINGS);
    let [a_is_free, take_a] = [is_free, take].map(|text| text.replace('@', "a"));
    let [second_is_free, take_second, release_second] =
        [is_free, take, release].map(|text| text.replace('@', "second"));
    let release_first = release.replace('@', "first");

    let work = if random.below(3) == 0 {
        let order = pick(random, &["a left of b", "b left of a", "a != b"]);
        let retreat = format!("one -> idle {{ {release_first} first := none; second := none; }}");
        let retreat = sometimes(random, 3, &retreat);
        format!(
            "idle -> one with a, b: Lock when {a_is_free} & {order} {{ {take_a} first := a; second := b; }}
            one -> two when {second_is_free} {{ {take_second} }}
            two -> idle {{ {release_first} {release_second} first := none; second := none; }}
            {retreat}"
        )
    } else {
        let usable = pick(random, &["", "", "& forall b in Lock: !(b left of a)"]);
        format!(
            "idle -> one with a: Lock when {a_is_free} {usable} {{ {take_a} first := a; }}
            one -> idle {{ {release_first} first := none; }}"
        )
    };

    let pause = pick(
        random,
        &[
            "idle -> away; away -> idle;",
            "idle -> away; away -> idle;",
            "idle -> away; final away;",
            "idle -> away; away -> away;",
            "idle -> idle; final idle;",
            "",
        ],
    );
    let leak = pick(random, &["one -> idle { first := none; second := none; }", "one -> away;"]);
    let leak = sometimes(random, 6, leak);
    let end = pick(random, &["idle", "away", "one"]);
    let end = format!("final when forall t in Thread: t.state == {end};");
    let end = sometimes(random, 4, &end);
    format!(
        "{declarations}
        component Thread {{
            states idle, away, one, two; init idle;
            var first, second: Lock? = none;
            {work}
            {pause}
            {leak}
        }}
        system {part}, many Thread{bystander};
        {end}"
    )
}

/// Returns the guard and the block of a step of `self`.
fn behavior(random: &mut Random, blocks: &[&str]) -> String {
    let guard = format!("when {}", pick(random, &GUARDS));
    let guard = sometimes(random, 2, &guard);
    format!("{guard} {{ {} }}", pick(random, blocks))
}

/// Returns the declarations that [`GUARDS`] and the blocks need, given the further `items` of `P`.
fn with_variables(random: &mut Random, items: &str, bystander: &str) -> String {
    let start = pick(random, &["false", "false", "any"]);
    let end = pick(random, &["final when x;", "final when forall p in P: p.a;", "final when r != none;"]);
    let end = sometimes(random, 4, end);
    format!(
        "var x: bool = {start}; var r: P? = none; var flag[P]: bool = false;
        component P {{
            var a: bool = false; var level: 0..2 = 0; var peer: P? = none; var known: set of P = {{}};
            {items}
        }}
        system many P{bystander};
        {end}"
    )
}

/// Returns components that go through a cycle of states, with random guards, blocks and further transitions.
fn automata(random: &mut Random, bystander: &str) -> String {
    const STATES: [&str; 3] = ["s0", "s1", "s2"];
    let mut arrows = vec![("s0", "s1"), ("s1", "s2"), ("s2", "s0")];
    for _ in 0..random.below(3) {
        arrows.push((pick(random, &STATES), pick(random, &STATES)));
    }

    let mut items = "states s0, s1, s2; init s0;".to_owned();
    if random.below(3) == 0 {
        items += &format!(" final {};", pick(random, &STATES));
    }
    for (from, to) in arrows {
        let blocks = pick(random, &[&ASSIGNMENTS[..], &SHARED_ASSIGNMENTS]);
        items += &format!("\n{from} -> {to} {}", behavior(random, blocks));
    }
    with_variables(random, &items, bystander)
}

/// Returns components without states, which only the values of their variables can change.
fn actions(random: &mut Random, bystander: &str) -> String {
    let mut text = with_variables(random, "", bystander);
    for number in 0..2 + random.below(3) {
        let blocks = if number % 2 == 0 { &ASSIGNMENTS[..] } else { &SHARED_ASSIGNMENTS };
        let behavior = behavior(random, blocks).replace("self", "p");
        text += &format!("\naction step{number}(p: P) {behavior}");
    }
    text
}

/// Returns a server and its clients, which interact through ports.
fn star(random: &mut Random, bystander: &str) -> String {
    let server = pick(
        random,
        &[
            "",
            "ready -> down; down -> ready;",
            "ready -> down; final down;",
            "serving -> ready;",
            "serving -> down; down -reply-> ready;",
            "ready -> down; down -accept-> down; down -reply-> down;",
        ],
    );
    let client = pick(
        random,
        &[
            "",
            "final idle;",
            "idle -> gone; final gone;",
            "idle -> gone; gone -> idle;",
            "waiting -> idle;",
            "idle -> gone; gone -ask-> gone;",
        ],
    );
    let (variable, atom) = in_rule(bystander);
    format!(
        "component Server {{
            states ready, serving, down; init ready; ready -accept-> serving; serving -reply-> ready; {server}
        }}
        component Client {{ states idle, waiting, gone; init idle; idle -ask-> waiting; waiting -get-> idle; {client} }}
        Main() <- new s{variable} . (Server(s), Clients(s){atom});
        Clients(s) <- new c . <accept(s) ask(c) + reply(s) get(c)> (Client(c));
        Clients(s) <- new c . <accept(s) ask(c) + reply(s) get(c)> (Client(c), Clients(s));"
    )
}

/// Returns a token ring. Some of them have variables beside their ports.
fn ring(random: &mut Random, bystander: &str) -> String {
    let passing = pick(
        random,
        &[
            "busy -out-> idle; idle -in-> busy;",
            "busy -out-> idle; idle -in-> busy;",
            "var odd: bool = false; busy -out-> idle { odd := !odd; } idle -in-> busy;",
            "var seen: bool = false; busy -out-> idle; idle -in-> busy when !seen { seen := any; }",
        ],
    );
    let other = pick(
        random,
        &[
            "",
            "busy -> idle;",
            "busy -> idle; final idle;",
            "idle -> idle;",
            "idle -> asleep; asleep -> idle;",
            "busy -> asleep; asleep -> asleep;",
            "idle -> asleep; final asleep;",
            "busy -> asleep; asleep -out-> idle;",
        ],
    );
    let end = sometimes(random, 4, "final when #busy == 0;");
    let (variable, atom) = in_rule(bystander);
    format!(
        "component Node {{ states idle, busy, asleep; init idle; {passing} {other} }}
        Main() <- new x, y{variable} . <out(y) in(x)> (Chain(x, y){atom});
        Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
        Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
        {end}"
    )
}

/// Returns the variable and the atom that create a bystander in a rule, given its part of a shape.
fn in_rule(bystander: &str) -> (&'static str, String) {
    if bystander.is_empty() { ("", String::new()) } else { (", b", format!("{bystander}(b)")) }
}
