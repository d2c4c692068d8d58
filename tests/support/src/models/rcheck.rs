//! Generates valid random R-CHECK systems with properties, in the current syntax.
//!
//! A system has two agent types, each with one local of every type and a relabeling of every property
//! variable. Assignments normally stay within their ranges. In a *wild* system, they sometimes do not.

use paramcheck_base::random::Random;

/// A generator of source texts.
pub struct Systems {
    random: Random,
    is_wild: bool,
    divides: bool,
    labels: usize,
}

/// The names that an expression may mention.
#[derive(Clone, Copy, Default)]
struct Environment<'a> {
    sent: &'a [usize],
    has_properties: bool,
    has_channel: bool,
}

const SENT: [&str; 5] = ["MB", "MN", "MI", "MC", "ML"];
const LOCALS: [&str; 5] = ["b", "n", "i", "h", "l"];
const PROPERTIES: [&str; 5] = ["pb", "pn", "pi", "ph", "pl"];

/// Types are identified by their position in these lists.
const BOOL: usize = 0;

impl Systems {
    /// Creates a generator. The same seed yields the same systems.
    pub fn new(seed: u64) -> Systems {
        let is_wild = seed.is_multiple_of(4);
        Systems { random: Random::new(seed), is_wild, divides: is_wild, labels: 0 }
    }

    /// Generates a system whose verdicts tend to depend on `--as-rcheck`. It assigns out-of-range values, and
    /// its properties use every label of `u`, fields that messages lack, and `k-name`.
    pub fn sensitive(seed: u64) -> String {
        let mut systems = Systems { is_wild: true, ..Systems::new(seed) };
        let mut text = systems.text(1);
        for label in 1..=text.split("agent Two").next().unwrap_or("").matches(": {").count() {
            let label = format!("k{label}");
            let body = systems.formula(1).replace('?', "v-b");
            text +=
                &format!("SPEC G (u-{label} -> ({body}));\nSPEC forall k : One . G F (k-{label} = k-b);\n");
            text += &format!("SPEC (X u-{label}) | u-{label} | w-{label};\n");
        }
        text + "SPEC G [[!MB | MN != 1]] u-b;\n\
                SPEC forall k : One . G [[producer = k-name]] (k-name = u-name | k-l != k-name);\n"
    }

    fn below(&mut self, bound: usize) -> usize {
        self.random.below(bound as u64) as usize
    }

    fn one(&mut self, of: &[&str]) -> String {
        let at = self.below(of.len());
        of[at].to_owned()
    }

    /// Generates a constant of type `ty`.
    fn constant(&mut self, ty: usize) -> String {
        match ty {
            0 => self.one(&["true", "false"]),
            1 => self.one(&["0", "1", "2"]),
            2 => self.one(&["red", "blue", "green"]),
            3 => self.one(&["*", "c", "d"]),
            _ => self.one(&["u", "v", "w"]),
        }
    }

    /// Generates an atom of type `ty`.
    fn atom(&mut self, ty: usize, visible: Environment<'_>) -> String {
        match self.below(7) {
            0 | 1 => self.constant(ty),
            2 if visible.has_properties => format!("@{}", PROPERTIES[ty]),
            3 if visible.has_channel && ty == 3 => "chan".to_owned(),
            4 | 5 if visible.sent.contains(&ty) => SENT[ty].to_owned(),
            6 if ty == 4 && !visible.has_properties => "myself".to_owned(),
            _ => LOCALS[ty].to_owned(),
        }
    }

    /// Generates the right-hand side of an assignment.
    fn value(&mut self, ty: usize, visible: Environment<'_>) -> String {
        match (ty, self.below(6)) {
            (1, 0) if self.is_wild => format!("{} + 1", self.atom(ty, visible)),
            (1, 1) if self.is_wild => format!("{} * {}", self.atom(ty, visible), self.atom(ty, visible)),
            (1, 0) => "2 - n".to_owned(),
            (BOOL, 0 | 1) => self.condition(1, visible),
            _ => self.atom(ty, visible),
        }
    }

    fn condition(&mut self, depth: usize, visible: Environment<'_>) -> String {
        let kind = if depth == 0 { self.below(3) } else { self.below(9) };
        match kind {
            0 => self.atom(BOOL, visible),
            1 | 2 => {
                let ty = self.below(5);
                let signs: &[&str] = if ty == 1 { &["=", "!=", "<", ">=", ">", "<="] } else { &["=", "!="] };
                format!("({} {} {})", self.atom(ty, visible), self.one(signs), self.atom(ty, visible))
            }
            3 => format!("!({})", self.condition(depth - 1, visible)),
            4 if self.divides => format!("((2 / n) {} 1)", self.one(&["=", ">"])),
            _ => {
                let sign = self.one(&["&", "|", "->", "<->"]);
                format!(
                    "({} {sign} {})",
                    self.condition(depth - 1, visible),
                    self.condition(depth - 1, visible)
                )
            }
        }
    }

    /// Generates a condition that is often true.
    fn guard(&mut self, visible: Environment<'_>) -> String {
        if self.below(3) == 0 { "true".to_owned() } else { self.condition(1, visible) }
    }

    fn some_types(&mut self) -> Vec<usize> {
        let mut types = Vec::new();
        for ty in 0..5 {
            if self.below(2) == 0 {
                types.push(ty);
            }
        }
        types
    }

    fn update(&mut self, visible: Environment<'_>) -> String {
        let mut parts = Vec::new();
        for (ty, local) in LOCALS.iter().enumerate() {
            if self.below(4) == 0 {
                parts.push(format!("{local} := {}", self.value(ty, visible)));
            }
        }
        format!("[{}]", parts.join(", "))
    }

    fn data(&mut self, types: &[usize]) -> String {
        let parts: Vec<String> = types
            .iter()
            .map(|ty| {
                let visible = Environment::default();
                format!("{} := {}", SENT[*ty], self.value(*ty, visible))
            })
            .collect();
        format!("({})", parts.join(", "))
    }

    fn command(&mut self) -> String {
        let label = match self.below(2) {
            0 => String::new(),
            _ => {
                self.labels += 1;
                format!("k{}: ", self.labels)
            }
        };

        let types = self.some_types();
        let received = self.some_types();
        let channel = self.one(&["*", "*", "c", "c", "d", "h"]);
        let plain = Environment::default();
        let receives = Environment { sent: &received, ..plain };

        let body = match self.below(9) {
            0..4 => {
                let sees = Environment { sent: &types, has_properties: true, has_channel: true };
                let to = self.guard(sees);
                format!(
                    "{{{}}} {channel}! ({to}){}{}",
                    self.guard(plain),
                    self.data(&types),
                    self.update(plain)
                )
            }
            4..7 => format!("{{{}}} {channel}? {}", self.guard(receives), self.update(receives)),

            7 => {
                let provider = if self.below(2) == 0 {
                    self.one(&["l", "u", "v"])
                } else {
                    self.condition(1, Environment { has_properties: true, ..plain })
                };
                format!(
                    "{{{}}} GET@({provider}){}{}",
                    self.guard(receives),
                    self.data(&types),
                    self.update(receives)
                )
            }

            _ => {
                let provider = self.one(&["any", "any", "myself"]);
                format!(
                    "{{{}}} SUPPLY@({provider}){}{}",
                    self.guard(receives),
                    self.data(&types),
                    self.update(receives)
                )
            }
        };

        format!("{label}{body}")
    }

    fn process(&mut self, depth: usize) -> String {
        match if depth == 0 { 0 } else { self.below(4) } {
            1 => format!("({}; {})", self.process(depth - 1), self.process(depth - 1)),
            2 | 3 => format!("({} + {})", self.process(depth - 1), self.process(depth - 1)),
            _ => self.command(),
        }
    }

    fn agent(&mut self, name: &str) -> String {
        self.labels = 0;
        let relabels: Vec<String> = (0..5)
            .map(|ty| {
                let value = if self.below(2) == 0 { LOCALS[ty].to_owned() } else { self.constant(ty) };
                let value = if ty == BOOL && self.below(2) == 0 { "n > 0".to_owned() } else { value };
                format!("{} <- {value}", PROPERTIES[ty])
            })
            .collect();
        let mut init: Vec<String> = Vec::new();
        for (ty, local) in LOCALS.iter().enumerate() {
            if self.below(8) > 0 {
                init.push(format!("{local} = {}", self.constant(ty)));
            }
        }
        if init.is_empty() {
            init.push("true".to_owned());
        }
        let connected = self.guard(Environment { has_channel: true, ..Environment::default() });
        let all = [self.process(2), self.process(1)].join(" + ");
        format!(
            "agent {name}\n  local: b : bool, n : 0..2, i : item, h : channel, l : location\n  init: {}\n  relabel: {}\n  receive-guard: {connected}\n  repeat: ( {all} )\n",
            init.join(" & "),
            relabels.join(" "),
        )
    }

    fn observation(&mut self, depth: usize, is_addressed: bool) -> String {
        match if depth == 0 { self.below(4) } else { self.below(9) } {
            0 => format!(
                "{} = {}",
                self.one(&["sender", "getter", "supplier", "producer", "initiator"]),
                self.one(&["u", "v", "w"])
            ),
            1 => {
                let ty = self.below(5);
                format!("{} {} {}", SENT[ty], self.one(&["=", "!="]), self.constant(ty))
            }
            2 => format!("chan {} {}", self.one(&["=", "!="]), self.constant(3)),
            3 if is_addressed => {
                let ty = self.below(5);
                format!("@{} {} {}", PROPERTIES[ty], self.one(&["=", "!="]), self.constant(ty))
            }
            3 => self.one(&["p2p", "true", "supplier-pn = 1", "@pn = 1", "pb = true", "supplier-pb = MB"]),
            4 => format!("!({})", self.observation(depth - 1, is_addressed)),
            5 | 6 if !is_addressed => {
                format!("{}({})", self.one(&["forall", "exists"]), self.observation(depth - 1, true))
            }
            _ => {
                let sign = self.one(&["&", "|", "->", "<->"]);
                let [left, right] = [(), ()].map(|()| self.observation(depth - 1, is_addressed));
                format!("(({left}) {sign} ({right}))")
            }
        }
    }

    fn formula(&mut self, depth: usize) -> String {
        let kind = if depth == 0 { self.below(5) } else { self.below(16) };
        let agent = self.one(&["u", "v", "w"]);
        match kind {
            0 => format!("{agent}-b"),
            1 => format!("{agent}-n {} {}", self.one(&["=", "<", "!="]), self.one(&["0", "1", "2"])),
            2 => format!("{agent}-automaton-state = {}", self.one(&["0", "1", "2"])),
            3 => self.one(&["PROGRESS", "true", "u-i = v-i", "w-l != v", "u-h = *"]),
            // Not every command has a label, so `?` is a placeholder that is later replaced by an existing
            // one.
            4 => "?".to_owned(),
            5 => format!("!({})", self.formula(depth - 1)),
            6 => format!("(X ({}))", self.formula(depth - 1)),
            7 => format!("(F ({}))", self.formula(depth - 1)),
            8 => format!("(G ({}))", self.formula(depth - 1)),
            9 | 10 => {
                let observation = self.observation(2, false);
                let body = self.formula(depth - 1);
                match self.below(2) {
                    0 => format!("(<<{observation}>> ({body}))"),
                    _ => format!("([[{observation}]] ({body}))"),
                }
            }
            _ => {
                let sign = self.one(&["&", "|", "->", "<->", "U", "R", "W", "U"]);
                format!("(({}) {sign} ({}))", self.formula(depth - 1), self.formula(depth - 1))
            }
        }
    }

    /// Generates a system with `specs` properties.
    pub fn text(&mut self, specs: usize) -> String {
        let first = self.agent("One");
        let labels = self.labels;
        let second = self.agent("Two");
        let mut text = format!(
            "enum channel {{c, d}}\nenum item {{red, blue, green}}\n\
             message-structure: MB : bool, MN : 0..2, MI : item, MC : channel, ML : location\n\
             property-variables: pb : bool, pn : 0..2, pi : item, ph : channel, pl : location\n\
             {first}{second}system = One(u, true) || Two(v, true) || One(w, n = {})\n",
            self.below(3),
        );
        for _ in 0..specs {
            let formula = self.formula(2);
            let mut parts = formula.split('?');
            let mut spec = parts.next().unwrap_or("").to_owned();
            for part in parts {
                let label = match labels {
                    0 => "u-b".to_owned(),
                    labels => format!("{}-k{}", self.one(&["u", "w"]), 1 + self.below(labels)),
                };
                spec += &label;
                spec += part;
            }
            text += &format!("SPEC {spec};\n");
        }
        text
    }
}
