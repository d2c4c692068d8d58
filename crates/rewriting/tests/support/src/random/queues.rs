//! Generates a model with a queue and counters, together with a finite abstraction whose fair runs are all real.
//!
//! The abstraction stores only differences of numbers. So it has a lasso where the numbers of the model grow forever.

use paramcheck_base::random::Random;

/// A part of the model, and the same part of its abstraction.
type Both = [&'static str; 2];

const COMMON: &str = "var b: bool = false; component P { var on: bool = false; } system many P;";

/// `gap` is `END - next`, and `ahead` is `n + 1 - next` or 0. Of the hints, only `before` is finite and shrinks.
const DECLARATIONS: Both = [
    "var next, clock: nat = 0; var n, fuel: nat = any;
     def before(k: nat) = next <= k & k <= n; def passed(k: nat) = k < next; def beyond(k: nat) = END <= k;",
    "var gap: 0..2 = 0; var ahead, fuel: 0..3 = any; init ahead > 0;",
];

const GUARDS: [Both; 6] = [
    ["b"; 2],
    ["!b"; 2],
    ["next == END", "gap == 0"],
    ["next <= n", "ahead > 0"],
    ["END <= n", "gap < ahead"],
    ["(exists q in P: q.on)"; 2],
];

const SEND: Both = ["() when GUARD & END < next + 2 { PUSH }", "() when GUARD & gap < 2 { gap += 1; }"];

const RECEIVE: Both = [
    "() when GUARD & next < END { next += 1; }",
    "() when GUARD & gap > 0 { gap -= 1; ahead := max(ahead - 1, 0); }",
];

const ACTIONS: [Both; 10] = [
    ["() when GUARD { b := !b; }"; 2],
    ["() when GUARD & fuel > 0 { fuel -= 1; }"; 2],
    ["(p: P) when GUARD & !p.on { p.on := true; }"; 2],
    ["() when GUARD { clock += 1; b := true; }", "() when GUARD { b := true; }"],
    ["(p: P) when GUARD { clock += 2; p.on := !p.on; }", "(p: P) when GUARD { p.on := !p.on; }"],
    ["(t: nat) when GUARD & t > clock { clock := t; }", "() when GUARD { }"],
    ["(t: nat) when GUARD & t >= clock { clock := t + 1; }", "() when GUARD { }"],
    ["(t: nat) when GUARD & t < fuel { fuel := t; }", "(t: 0..3) when GUARD & t < fuel { fuel := t; }"],
    ["(t: nat, p: P) when GUARD { p.on := t == 0; }", "(t: bool, p: P) when GUARD { p.on := t; }"],
    RECEIVE,
];

const PROPERTIES: [Both; 8] = [
    ["n < END ~> n < next", "ahead <= gap ~> ahead == 0"],
    ["eventually n < next", "eventually ahead == 0"],
    ["eventually n < END", "eventually ahead <= gap"],
    ["next < END ~> next == END", "gap > 0 ~> gap == 0"],
    ["(exists k < END: next <= k) ~> (b | n < next)", "gap > 0 ~> (b | ahead == 0)"],
    ["eventually (fuel == 0 | b)"; 2],
    ["forall p in P: true ~> p.on"; 2],
    ["terminates"; 2],
];

/// Returns a model with the liveness property `it`, and its abstraction. If that violates `it`, so does the model.
pub fn with_abstraction(seed: u64) -> [String; 2] {
    let random = &mut Random::new(seed);
    let mut texts = DECLARATIONS.map(|declarations| format!("{COMMON}\n{declarations}\n"));

    for (number, action) in [SEND, RECEIVE, *random.choose(&ACTIONS).unwrap()].into_iter().enumerate() {
        let guard = if random.below(4) == 0 { *random.choose(&GUARDS).unwrap() } else { ["true"; 2] };
        let fairness =
            random.choose(&["fair weak", "fair weak", "fair strong", "fair strong", "unfair"]).unwrap();
        for (side, text) in texts.iter_mut().enumerate() {
            let action = action[side].replace("GUARD", guard[side]);
            *text += &format!("action a{number}{action} {fairness} a{number};\n");
        }
    }

    let property = random.choose(&PROPERTIES).unwrap();
    let hints = random.choose(&["", " by before", " by passed, beyond"]).unwrap();
    texts[0] += &format!("live it = {}{hints};\n", property[0]);
    texts[1] += &format!("live it = {};\n", property[1]);

    let queues =
        [["var sent: nat = 0;", "sent", "sent += 1;"], ["var log: seq of bool = [];", "#log", "log += b;"]];
    let [declaration, end, push] = random.choose(&queues).unwrap();
    texts[0] = texts[0].replace("END", end).replace("PUSH", push) + declaration;
    texts
}
