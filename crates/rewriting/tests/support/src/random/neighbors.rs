//! Random architectures whose components pass numbers along their links. Half of them are given by rules.
//!
//! Each property is inductive for some architectures, and false for others. So a wrong fact about the architecture gives a
//! false proof, which a small instance refutes.

use paramcheck_base::random::Random;

use super::links::pick;

const SHAPES: [&str; 6] = [
    "system ring N[top = true], many N by to;",
    "system line N[top = true], many N by to;",
    "system line many N, N[top = true] by to;",
    "system tree N[top = true], many N by to;",
    "system star N[top = true], many N by to;",
    "system ring many N by to;",
];

/// The first rule, given a predicate `Rest` with two parameters. The marks and the edges differ.
const STARTS: [&str; 5] = [
    "S() <- new a, b . <to(a, b)> (N[top = true](a), Rest(b, a));",
    "S() <- new a, b . <to(b, a)> (N[top = true](a), Rest(b, a));",
    "S() <- new a, b . <to(a, b)> (Rest(b, a), N[top = true](a));",
    "S() <- new a, b . (N[top = true](a), Rest(b, a));",
    "S() <- new a, b, c . <to(a, b) + to(a, c)> (N[top = true](a), Rest(b, a), Rest(c, a));",
];

/// The rules that end `Rest(x, first)`, and those that go on.
const ENDS: [&str; 5] = ["(N(x))", "(N(x))", "(N(x))", "<to(x, first)> (N(x))", "(N[top = true](x))"];
const STEPS: [&str; 7] = [
    "new y . <to(x, y)> (N(x), Rest(y, first))",
    "new y . <to(x, y)> (N(x), Rest(y, first))",
    "new y . <to(y, x)> (N(x), Rest(y, first))",
    "new y . <to(x, y)> (Rest(y, first), N(x))",
    "new y, z . <to(x, y) + to(x, z)> (N(x), Rest(y, first), Rest(z, first))",
    "new y, z . <to(x, y) + to(x, z) + to(z, y)> (N(x), N(z), Rest(y, first))",
    "new y . <to(x, y) + to(first, y)> (N(x), Rest(y, first))",
];

/// Actions, each with the properties that are about them.
const PROTOCOLS: [&str; 7] = [
    // Each component has at most one predecessor.
    "action join(p, c: N) when to(p, c) & !c.on { c.on := true; p.n += 1; }
     invariant claim = forall p in N: p.n == count(c in N: to(p, c) & c.on);",
    // The same, and paths have no cycle.
    "action learn(p, c: N) when to(p, c) & (p.on | p.top) & !c.on & !c.top { c.on := true; c.n := p.n + 1; }
     invariant lemma = forall a, d in N: to+(a, d) & d.on => a.on | a.top;
     invariant zero = forall a in N: a.top => a.n == 0 & !a.on;
     invariant claim = forall a, d in N: to+(a, d) & d.on => a.n < d.n;",
    // One component is marked.
    "var paid: nat = 0; action pay(p: N) when p.top { p.n += 1; paid += 1; }
     invariant claim = forall p in N: p.top => p.n == paid;",
    // The marked component is above all others.
    "action raise(p: N) when p.top { p.n += 1; } action copy(p, c: N) when to(p, c) & c.n < p.n { c.n += 1; }
     invariant lemma = forall a, d in N: to+(a, d) => d.n <= a.n;
     invariant claim = forall a, d in N: a.top => d.n <= a.n;",
    // A path has a first edge.
    "action finish(p: N) when !p.on & forall c in N: to(p, c) => c.on {
         p.on := true; p.n := 1 + sum(c in N: if to(p, c) then c.n else 0);
     }
     invariant lemma = forall a, d in N: to+(a, d) & a.on => d.on;
     invariant claim = forall a, d in N: to+(a, d) & a.on => d.n < a.n;",
    // Some component has the least number, and each has a successor.
    "action tick(p, c: N) when to(p, c) & p.n <= c.n { p.n += 1; }
     invariant claim = forall p, c in N: to(p, c) => p.n <= c.n + 1;",
    // Each component has at most one successor.
    "action send(p, c: N) when to(p, c) & p.n == 0 { p.n += 1; c.on := true; }
     invariant claim = forall p, c in N: to(p, c) & p.n > 0 => c.on;",
];

/// Returns a model with the invariant `claim`.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let architecture = if seed.is_multiple_of(2) {
        pick(random, &SHAPES).to_owned()
    } else {
        let mut cases = vec![pick(random, &ENDS), pick(random, &STEPS)];
        if random.below(3) == 0 {
            cases.push(pick(random, &STEPS));
            cases.dedup();
        }
        format!("{}\nRest(x, first) <- {};", pick(random, &STARTS), cases.join(" | "))
    };

    let mut protocol = pick(random, &PROTOCOLS).to_owned();
    if random.below(4) == 0 {
        protocol = protocol.replace("to(p, c)", "to(c, p)").replace("to+(a, d)", "to+(d, a)");
    }
    format!(
        "component N {{ var top, on: bool = false; var n: nat = 0; }}\nlink to(x, y);\n{architecture}\n{protocol}\n"
    )
}
