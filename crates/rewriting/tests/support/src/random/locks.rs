//! Random models in which threads take two locks each, in an order that may allow a deadlock. Most also restrict their
//! instances or initial states. The properties `free`, `back` and `returns` are about local deadlocks; the last two
//! mean the same.

use paramcheck_base::random::Random;

use super::links::pick;

/// Conditions on the first lock `a` and the second lock `b`.
const ORDERS: [&str; 10] = [
    "a left of b",
    "b left of a",
    "a.rank < b.rank",
    "b.rank < a.rank",
    "next(a, b)",
    "next(b, a)",
    "a != b & a.rank <= b.rank",
    "a.outer & !b.outer",
    "(a left of b | a.outer & a != b)",
    "(next(a, b) | next(b, a))",
];

const CONDITIONS: [&str; 9] = [
    "",
    "",
    "assume #Lock >= 3;",
    "assume #Lock <= 2;",
    "assume #Thread < #Lock;",
    "assume #Thread <= 1;",
    "init count(l in Lock: l.outer) <= 1;",
    "init forall l, m in Lock: l != m => l.rank != m.rank;",
    "init forall l in Lock: exists m in Lock: l.outer != m.outer;",
];

/// Returns the model of a seed.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    if random.below(5) < 2 {
        return without_references(random);
    }

    let order = pick(random, &ORDERS);
    let shape = pick(random, &["line", "line", "ring"]);
    let condition = pick(random, &CONDITIONS);
    let release = pick(random, &["true", "true", "true", "!wanted.outer"]);
    format!(
"type Rank ordered;
         component Lock {{ var rank: Rank = any; var outer: bool = any; var owner: Thread? = none; }}
         component Thread {{
             states idle, one, two; init idle;
             var held, wanted: Lock? = none;
             idle -> one with a, b: Lock when a.owner == none & {order} {{ a.owner := self; held := a; wanted := b; }}
             one -> two when wanted.owner == none {{ wanted.owner := self; }}
             two -> idle {{ held.owner := none; if {release} {{ wanted.owner := none; }} held := none; wanted := none; }}
         }}
         link next(x, y);
         system {shape} many Lock, many Thread by next;
         final when #Thread.idle == #Thread;
         {condition}
         live free = forall l in Lock: possible l.owner == none;
         live back = forall t in Thread: possible t.state == idle;
         live returns = possible Thread.idle;")
}

/// Returns philosophers who share forks with their neighbors. Such a model has an expansion.
fn without_references(random: &mut Random) -> String {
    let shape = pick(random, &["line", "ring", "ring"]);
    let [first, others] = [(); 2].map(|()| pick(random, &["true", "false", "any"]));
    let condition = pick(
        random,
        &[
            "",
            "assume #P >= 3;",
            "assume #P <= 3;",
            "init count(p in P: p.lefty) == 1;",
            "init count(p in P: p.lefty) <= 2;",
            "init forall p in P: exists q in P: p.lefty != q.lefty;",
        ],
    );
    format!(
"component P {{ states idle, one, two; init idle; var lefty: bool = {others}; var taken: bool = false; }}
         link next(x, y);
         action own(p, q: P) when next(p, q) & !p.taken & p.state == (if p.lefty then idle else one) {{
             p.taken := true; p.state := if p.lefty then one else two;
         }}
         action shared(p, q: P) when next(p, q) & !q.taken & p.state == (if p.lefty then one else idle) {{
             q.taken := true; p.state := if p.lefty then two else one;
         }}
         action release(p, q: P) when next(p, q) & p.state == two {{ p.taken := false; q.taken := false; p.state := idle; }}
         system {shape} P[lefty = {first}], many P by next;
         {condition}
         live free = forall p in P: possible !p.taken;
         live back = forall p in P: possible p.state == idle;
         live returns = possible P.idle;")
}
