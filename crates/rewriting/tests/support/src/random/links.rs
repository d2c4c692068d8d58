//! Random rings, lines and trees with data, whose properties lead from a fact about neighbors to one about distant components.
//!
//! The steps assign arbitrary values, so a small instance violates almost every property that some state violates.

use paramcheck_base::random::Random;

/// Each architecture. The last has links toward its root, so a component may have two predecessors.
const SHAPES: [&str; 4] = [
    "system ring N[top = true], many N by to;",
    "system line N[top = true], many N by to;",
    "system tree N[top = true], many N by to;",
    "S() <- new r . (N[top = true](r), Below(r));
     Below(p) <- new c . <to(c, p)> (N(c)) | new c, d . <to(c, p) + to(d, p)> (N(c), N(d), Below(c));",
];

const EQUALITY: &[&str] = &["$.v == @.v", "$.v == @.v", "$.v != @.v", "($.v == s => @.v == s)"];
const ORDER: &[&str] =
    &["$.v == @.v", "$.v <= @.v", "$.v >= @.v", "$.v < @.v", "$.v != @.v", "($.v < s => @.v <= s)"];
const OPTIONAL: &[&str] =
    &["$.v == @.v", "($.v != none => @.v == $.v)", "($.v == none => @.v == none)", "$.v != @.v"];
const NUMBERS: &[&str] =
    &["$.v == @.v", "$.v <= @.v", "$.v < @.v", "$.v + 1 == @.v", "($.v == 0 => @.v == 0)"];
const REFERENCES: &[&str] =
    &["$.v == @.v", "($.v == @ | @.v == $)", "($.v == s => @.v == s)", "!($.v left of @.v)"];
const SETS: &[&str] = &["$.v <= @.v", "$.v == @.v", "($ in @.v | @ in $.v)", "($ in $.v => $ in @.v)"];

/// Each type of the variables `v` and `s`, with some relations between two components `$` and `@`.
const DATA: [(&str, &[&str]); 10] = [
    ("bool", EQUALITY),
    ("0..2", ORDER),
    ("Opaque", EQUALITY),
    ("Opaque?", OPTIONAL),
    ("Ordered", ORDER),
    ("Ordered?", ORDER),
    ("nat", NUMBERS),
    ("N", REFERENCES),
    ("N?", OPTIONAL),
    ("set of N", SETS),
];

pub(super) fn pick<T: Copy>(random: &mut Random, all: &[T]) -> T {
    *random.choose(all).unwrap()
}

/// Returns a model with the safety property `claim`.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let shape = pick(random, &SHAPES);
    let (ty, relations) = pick(random, &DATA);

    let near = pick(random, relations);
    let far = if random.below(3) == 0 { pick(random, relations) } else { near };
    let exception = pick(random, &["", "", "", " & !y.top", " & !x.top"]);
    let pairs = pick(random, &["to+(x, y)", "to+(x, y)", "x.top & x != y", "y.top & x != y", "x left of y"]);
    let [near, far] = [near, far].map(|relation| relation.replace('$', "x").replace('@', "y"));

    let mut text = format!(
        "type Opaque; type Ordered ordered; link to(x, y);\n{shape}
         component N {{ var top: bool = false; var v: {ty} = any; }}
         def wrong(x, y: N) = to(x, y){exception} & !({near});
         def local = forall x, y in N: !wrong(x, y);
         def global = forall x, y in N: {pairs} => {far};
         action change(x, y: N) when wrong(x, y) {{ y.v := any; }}\n"
    );
    if near.contains(" s") || far.contains(" s") {
        text += &format!("var s: {ty} = any;\n");
    }
    if random.below(6) == 0 {
        text += "action promote(x: N) when !x.top { x.top := true; }\n";
    }

    // The induction is needed for an error, a deadlock, a step or the initial states.
    text + pick(
        random,
        &[
            "invariant claim = local => global;",
            "error claim = deadlock & !global;",
            "var done: bool = false; action finish() when local { done := true; }
         invariant claim = done => local & global;",
            "init local; invariant lemma = local; invariant claim = global;",
            "init local; invariant claim = local & global;",
        ],
    )
}
