//! Generates blocks that read and assign the same variable through different names.

use super::Random;
use super::combination::{Grammar, expand};

/// A variable of `A`. In the templates, each `@` is some component.
struct Subject {
    declaration: &'static str,
    /// A value that `let` can name, and a statement that stores that name `old`.
    saved: [&'static str; 2],
    assignments: &'static [&'static str],
    conditions: &'static [&'static str],
    /// Statements whose only effect is a runtime error in some states.
    unused: &'static [&'static str],
}

const SUBJECTS: [Subject; 14] = [
    Subject {
        declaration: "var v: 0..2 = 0;",
        saved: ["@.v", "@.v := old;"],
        assignments: &["@.v := $digit;", "@.v := (@.v + 1) % 3;", "@.v := any;", "@.v := min(@.v, 1);"],
        conditions: &["@.v == $digit", "@.v < @.v", "(if on then @.v else 0) > 0"],
        unused: &["let unused = 2 / @.v;", "let unused = on & 1 % @.v == 0;"],
    },
    Subject {
        declaration: "var v: A = self;",
        saved: ["@.v", "old.v := old;"],
        assignments: &["@.v := @;", "@.v.v := @;", "@.v := @.v.v;"],
        conditions: &["@.v == @", "@.v.v != @"],
        unused: &["let other_one = if @.seen then @.v else none; let unused = other_one.v;"],
    },
    Subject {
        declaration: "var v[A]: bool = false;",
        saved: ["@.v[@]", "@.v[@] := old;"],
        assignments: &["@.v[@] := !@.v[@];", "@.v[@] := on;", "@.v := @.v;"],
        conditions: &["@.v[@]", "@.v[@] == on"],
        unused: &["let unused = @.v[if @.seen then @ else none];"],
    },
    Subject {
        declaration: "var v: set of A = {};",
        saved: ["@.v", "@.v := old;"],
        assignments: &["@.v += @;", "@.v -= @;", "@.v := @.v - {@};", "@.v += @.v;", "@.v := {};"],
        conditions: &["@ in @.v", "#@.v > 1", "@.v <= @.v", "(exists e in @.v: e != @)"],
        unused: &["let unused = 2 / #@.v;"],
    },
    Subject {
        declaration: "var v: Pair = {a: false, b: true};",
        saved: ["@.v", "@.v := old;"],
        assignments: &["@.v.a := @.v.b;", "@.v := {a: @.v.b, b: any};", "@.v.b := on;", "@.v := @.v;"],
        conditions: &["@.v.a", "@.v.b", "@.v == @.v"],
        unused: &["let unused = 1 / (if @.v.a then 1 else 0);"],
    },
    Subject {
        declaration: "var v: seq of bool = [];",
        saved: ["take(@.v, 2)", "@.v := old;"],
        assignments: &[
            "@.v += on;",
            "@.v := [];",
            "@.v := tail(@.v);",
            "@.v[x] := on;",
            "@.v := take(@.v, 1);",
        ],
        conditions: &["#@.v > 0", "on in @.v", "(#@.v > 0 & head(@.v))", "@.v <= @.v"],
        unused: &["let unused = head(@.v);", "let unused = @.v[x - 1];", "let unused = #tail(@.v);"],
    },
    Subject {
        declaration: "var v[nat]: bool = false;",
        saved: ["@.v[$number]", "@.v[$number] := old;"],
        assignments: &[
            "@.v[$number] := !@.v[$number];",
            "for i < x { @.v[i] := on; }",
            "for i in some { @.v[i] := on; }",
            "@.v := @.v;",
        ],
        conditions: &["@.v[$number]", "(exists e <= y: @.v[e])"],
        unused: &[
            "let unused = @.v[x - 1];",
            "let unused = on & !@.v[x - y];",
            "let before = x - 1; let unused = @.v[before];",
            "let unused = if on then @.v[x - 1] else none;",
        ],
    },
    Subject {
        declaration: "var v: set of nat = {};",
        saved: ["@.v", "@.v += old;"],
        assignments: &["@.v += $number;", "@.v -= @.v;", "for i in some { @.v += i; }", "@.v := {};"],
        conditions: &["$number in @.v", "(forall e in @.v: e < x)"],
        unused: &["let unused = x / y;", "let unused = x % #@.v;"],
    },
    Subject {
        declaration: "",
        saved: ["@.state", "@.state := old;"],
        assignments: &["@.state := a0;", "@.state := a1;", "@.state := @.state;"],
        conditions: &["@.state == a1", "@.state == @.state", "#a1 > 1"],
        unused: &["let unused = 2 / #a1;"],
    },
    // One statement takes this counter to an end of its range, and another beyond it.
    Subject {
        declaration: "var v: 0..#A = 1; var w[0..2]: 0..2 = 1;",
        saved: ["@.v", "@.v := old;"],
        assignments: &[
            "@.v += 1;",
            "@.v -= 1;",
            "@.v -= 1;",
            "@.v := 2 * @.v - @.v;",
            "@.w[min(@.v, 2)] := min(@.v, 2);",
        ],
        conditions: &[
            "@.v == 0",
            "@.v == #A",
            "@.v - 1 < @.v",
            "@.w[@.v] == 2 / (@.v + 1)",
            "min(@.v, 1) in {0, 2}",
            "sum(e in A: e.v) > 1",
        ],
        unused: &["let unused = @.w[@.v - 1];", "let unused = 2 / @.v;"],
    },
    Subject {
        declaration: "var v[0..2]: 0..2 = 1;",
        saved: ["@.v", "@.v[$digit] := old[$digit];"],
        assignments: &[
            "@.v[$digit] := (@.v[$digit] + 1) % 3;",
            "@.v[@.v[$digit]] := $digit;",
            "@.v[$digit] -= 1;",
            "for e in 1..2 { @.v[e] := @.v[e - 1]; }",
            "for e in 0..1 { @.v[e] := @.v[e + 1]; }",
            "@.v := @.v;",
        ],
        conditions: &[
            "@.v[$digit] == $digit",
            "@.v[@.v[0]] > 0",
            "@.v == @.v",
            "(exists e in 0..2: @.v[e] == e)",
        ],
        unused: &["let unused = @.v[@.v[0] + 1];", "let unused = (if @.seen then @ else none).v;"],
    },
    Subject {
        declaration: "var v: Note? = none;",
        saved: ["@.v", "@.v := old;"],
        assignments: &[
            "@.v := {to: @, on: on};",
            "@.v := {to: @, on: on};",
            "@.v := none;",
            "@.v := @.v;",
            "@.v.to := @;",
        ],
        conditions: &["@.v == none", "@.v == @.v", "(@.v != none & @.v.to == @)", "@.v.on"],
        unused: &["let unused = @.v.to;"],
    },
    // An unused cell of this sequence is `none`.
    Subject {
        declaration: "var v: seq of A = []; var w: 0..2 = 0;",
        saved: ["@.w", "@.w := old;"],
        assignments: &[
            "@.w := (@.w + 1) % 3;",
            "@.w := (@.w + @.w) % 3;",
            "@.v := [@];",
            "@.w := 1; if #lead.v > 0 { let first = head(lead.v); q.seen := first.w == 1; }",
        ],
        conditions: &["@.w == $digit", "@ in @.v", "(#lead.v > 0 & head(lead.v).w > 0)"],
        unused: &["let unused = head(@.v).w;"],
    },
    Subject {
        declaration: "var v: nat = 1;",
        saved: ["@.v - 1", "@.v := old;"],
        assignments: &["@.v += 1;", "@.v -= 1;", "@.v := @.v + x;", "@.v := $digit;", "@.v := @.v % 2;"],
        conditions: &["@.v == $digit", "@.v < @.v", "@.v - 1 in some", "(exists e < @.v: e in some)"],
        unused: &["let unused = 2 / @.v;"],
    },
];

const GRAMMAR: &Grammar = &[
    ("digit", &["0", "1", "2"]),
    ("number", &["x", "y", "x + 1", "0"]),
    ("guard", &["", "", "when p != q", "when q != lead"]),
    ("connective", &["&", "|", "=>", "=="]),
    ("quantifier", &["forall", "exists"]),
    ("range", &["A", "A", "other A"]),
    ("equality", &["==", "!="]),
];

struct Generator {
    random: Random,
    subject: &'static Subject,
    /// The expressions for components that are in scope.
    components: Vec<String>,
    /// The name of the enclosing loop, with which each assigned place must begin.
    iteration: Option<String>,
}

/// The text of `seed`. It may be invalid. Consecutive seeds go through all types of variables.
pub fn text(seed: u64) -> String {
    let subject = &SUBJECTS[seed as usize % SUBJECTS.len()];
    let components = ["p", "q", "lead"].map(str::to_owned).into();
    let mut generator = Generator { random: Random::new(seed), subject, components, iteration: None };

    let definition = generator.random.pick(subject.conditions).replace('@', "c");
    let block = if generator.random.chance(15) { generator.long_block() } else { generator.block(2) };
    let block = with_unused(seed, subject, block);
    let (transition, action) = match generator.random.chance(25) {
        true => (format!("* -> a1 with p, q: A $guard {{ {block} }}"), String::new()),
        false => (String::new(), format!("action go(p, q: A) $guard {{ {block} }}")),
    };

    let has_numbers = ["nat", "seq"].iter().any(|word| subject.declaration.contains(word));
    let numbers = if has_numbers { "var x, y: nat = 0; var some: set of nat = {};" } else { "" };
    let text = format!(
        "type Pair = {{a, b: bool}}; type Note = {{to: A, on: bool}}; var on: bool = true; var lead: A = any; {numbers}
        component A {{ states a0, a1; init a0; var seen: bool = false; {} {transition} }}
        def holds(c: A) = {definition}; system A, A;\n{action}",
        subject.declaration
    );
    expand(GRAMMAR, &text, 1, &mut generator.random)
}

/// Adds an unused expression that may fail to some blocks. Its own random choices leave the rest of the text unchanged.
fn with_unused(seed: u64, subject: &Subject, block: String) -> String {
    let mut random = Random::new(!seed);
    if !random.chance(25) {
        return block;
    }

    let owner = *random.pick(&["p", "q", "lead"]);
    let unused = random.pick(subject.unused).replace('@', owner);
    if random.chance(50) { format!("{unused} {block}") } else { format!("{block} {unused}") }
}

impl Generator {
    fn block(&mut self, depth: usize) -> String {
        let count = depth.max(1) + self.random.below(2);
        let mut statements: Vec<_> = (0..count).map(|_| self.statement(depth)).collect();

        if self.random.chance(20) {
            let [value, store] = self.subject.saved;
            let name = format!("old{depth}");
            let binding = format!("let {name} = {};", self.filled(value));
            statements.insert(self.random.below(count), binding);
            statements.push(self.assignment(&store.replace("old", &name)));
        }
        statements.join(" ")
    }

    /// Returns enough conditional assignments for lowering to name their values.
    fn long_block(&mut self) -> String {
        let mut statements = Vec::new();
        for _ in 0..4 + self.random.below(5) {
            let statement = self.statement(1);
            statements.push(format!("if {} {{ {statement} }}", self.condition(0)));
        }
        statements.join(" ")
    }

    fn statement(&mut self, depth: usize) -> String {
        match self.random.below(11) {
            10 if depth > 0 => {
                let name = format!("i{depth}");
                format!("for {name} in 0..2 {{ {} }}", self.block(depth - 1).replacen("$digit", &name, 2))
            }
            0 if depth > 0 => format!("if {} {{ {} }}", self.condition(1), self.block(0)),
            1 if depth > 0 => {
                format!("if {} {{ {} }} else {{ {} }}", self.condition(1), self.block(0), self.block(0))
            }
            2..=3 if depth > 0 && self.iteration.is_none() => {
                self.iteration = Some("j".to_owned());
                self.components.push("j".to_owned());
                let body = self.block(depth - 1);
                self.components.pop();
                self.iteration = None;
                format!("for j in $range {{ {body} }}")
            }
            4..=5 => format!("{} := {};", self.assignment("@.seen"), self.condition(2)),
            _ => {
                let template = *self.random.pick(self.subject.assignments);
                self.assignment(template)
            }
        }
    }

    fn condition(&mut self, depth: usize) -> String {
        match self.random.below(8) {
            0..=1 if depth > 0 => {
                format!("({}) $connective ({})", self.condition(depth - 1), self.condition(depth - 1))
            }
            2 if depth > 0 => {
                self.components.push(format!("k{depth}"));
                let body = self.condition(depth - 1);
                self.components.pop();
                format!("($quantifier k{depth} in $range: {body})")
            }
            3 => self.filled("@ $equality @"),
            4 => self.filled("holds(@)"),
            _ => {
                let template = *self.random.pick(self.subject.conditions);
                self.filled(template)
            }
        }
    }

    fn assignment(&mut self, template: &str) -> String {
        let template = template.replacen('@', self.iteration.as_deref().unwrap_or("@"), 1);
        self.filled(&template)
    }

    /// Replaces each `@` by some component.
    fn filled(&mut self, template: &str) -> String {
        let mut text = template.to_owned();
        while text.contains('@') {
            text = text.replacen('@', self.random.pick(&self.components).as_str(), 1);
        }
        text
    }
}
