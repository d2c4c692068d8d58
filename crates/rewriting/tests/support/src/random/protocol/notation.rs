//! Generates the parts of a model that only [`Fragment::Notation`](super::Fragment::Notation) has.

use super::expression::Scope;
use super::{Generator, KINDS, Spelling, Type};

impl Generator {
    /// Decides whether the next atom or statement comes from this module.
    pub(super) fn uses_notation(&mut self) -> bool {
        self.has_notation && !self.scope.is_port && self.random.chance(30)
    }

    /// Returns the declarations that the atoms and statements use, and some items about them.
    pub(super) fn notation_items(&mut self) -> Vec<String> {
        let assumption = self.random.pick(&["#A > 2 * T", "T <= 1", "T < #A & 2 * T <= 3", "T + 1 == #A"]);
        let mut items = vec![
            format!(
                "param T;\nassume {assumption};\ntype Note = {{src: A, light: Light}};\ntype Pair = {{n: Small, on: bool}};"
            ),
            Spelling::Expanded.either(
                "var net: set of Note = {};\nvar pair: Pair = {on: false, n: 0};",
                "var net[A, Light]: bool = false;\nvar pair_n: Small = 0;\nvar pair_on: bool = false;",
            ),
        ];
        for keywords in ["init T == 0 |", "final when"] {
            self.scope = Scope::default();
            if self.random.chance(30) {
                items.push(format!("{keywords} {};", self.threshold()));
            }
        }
        items
    }

    fn count(&mut self) -> String {
        let kind = self.kind();
        match self.random.below(6) {
            0 => Spelling::Expanded
                .either("#(net * net)", "(count(y in A: net[y, off]) + count(y in A: net[y, green]))"),
            1 if self.states[kind] > 0 => {
                let state = self.state(kind);
                Spelling::Expanded
                    .either(&format!("#{state}"), &format!("count(y in {}: y.state == {state})", KINDS[kind]))
            }
            _ => self.binding(Type::Component(kind), |own, binder, _| {
                format!("count({binder}: {})", own.condition(0))
            }),
        }
    }

    fn threshold(&mut self) -> String {
        let count = self.count();
        let factor = self.random.pick(&["", "", "", "2 * ", "#A - ", "T * "]);
        let comparison = self.random.pick(&["==", "!=", "<", "<=", ">", ">="]);
        let bound = match self.random.chance(15) {
            true => self.count(),
            false => (*self.random.pick(&["0", "1", "2", "T", "T + 1", "#A - T", "#A"])).to_owned(),
        };
        // The sum keeps a comparison with 0 from becoming a quantifier.
        format!("{factor}{count}{} {comparison} {bound}", Spelling::Expanded.either("", " + 0"))
    }

    pub(super) fn notation_atom(&mut self) -> Option<String> {
        if !self.scope.written.is_empty() {
            return None;
        }
        let light = self.simple(Type::Light)?;
        let [original, expanded] = match self.random.below(8) {
            0 => {
                let src = self.simple(Type::Component(0))?;
                [format!("({{light: {light}, src: {src}}} in net)"), format!("net[{src}, {light}]")]
            }
            1 => [
                format!("(exists y in (net): y.light == {light})"),
                format!("(exists y in A: net[y, {light}])"),
            ],
            2 => ["net == {}", "(forall y in A: !net[y, off] & !net[y, green])"].map(str::to_owned),
            3 => ["pair != {n: 1, on: true}", "(pair_n != 1 | !pair_on)"].map(str::to_owned),
            _ => return (self.scope.quantifiers < 2).then(|| self.threshold()),
        };
        Some(Spelling::Expanded.either(&original, &expanded))
    }

    pub(super) fn notation_statement(&mut self) -> Option<String> {
        if self.is_risky && self.random.chance(30) && self.scope.written.is_empty() {
            return Some(format!("assert {};", self.condition(1)));
        } else if !self.scope.loops.is_empty() {
            return None;
        }
        let is_first = self.scope.written.is_empty();
        let [original, expanded] = match self.random.below(8) {
            0 => ["net := {};", "for y in A { net[y, off] := false; net[y, green] := false; }"]
                .map(str::to_owned),
            1 if is_first => {
                ["if pair.n < TOP { pair.n += 1; }", "if pair_n < TOP { pair_n := pair_n + 1; }"]
                    .map(str::to_owned)
            }
            2 if is_first => {
                let count = self.count();
                [
                    format!("pair := {{n: {count} % 3, on: any}};"),
                    format!("pair_n := {count} % 3; pair_on := any;"),
                ]
            }
            _ => {
                let src = self.simple(Type::Component(0))?;
                let light = self.simple(Type::Light)?;
                let (sign, value) = self.random.pick(&[("+", true), ("+", true), ("-", false)]);
                [
                    format!("net {sign}= {{src: {src}, light: {light}}};"),
                    format!("net[{src}, {light}] := {value};"),
                ]
            }
        };
        self.scope.written.push("net or pair".to_owned());
        Some(Spelling::Expanded.either(&original, &expanded))
    }
}
