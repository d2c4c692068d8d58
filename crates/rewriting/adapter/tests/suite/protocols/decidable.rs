//! In the decidable fragment, the invariants are proved as written if and only if Z3 finds them inductive.
//!
//! The types `A`, `B` and `C` are stratified: references and alternations of quantifiers lead only to later types. Each
//! model is written twice, so Z3 sees nothing of paramcheck's translation. Only paramcheck gets the varied phrasings.

use itertools::Itertools;
use paramcheck_base::random::Random;
use paramcheck_rewriting_test_support::Context;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::tools::{Scratch, output, program};

use super::induction::prove_without_samples;

const TYPES: [&str; 3] = ["A", "B", "C"];
/// The number of invariants and of actions in a model.
const INVARIANTS: usize = 4;
const ACTIONS: usize = 10;

const DECLARATIONS: &str = "var r: A = any;
    component A { var p: bool = any; var s[B]: bool = any; var f: B = any; var h[B]: C = any; }
    component B { var q: bool = any; var t[C]: bool = any; var g: C = any; }
    component C { var u: bool = any; }
    system many A, B, many B, many C;\n";

const PRELUDE: &str = "(set-option :rlimit 5000000)
    (declare-sort A 0) (declare-sort B 0) (declare-sort C 0) (declare-fun less (B B) Bool)
    (assert (exists ((x B) (y B)) (distinct x y)))
    (assert (forall ((x B) (y B)) (= (distinct x y) (or (less x y) (less y x)))))
    (assert (forall ((x B) (y B) (z B)) (=> (and (less x y) (less y z)) (less x z))))\n";

/// A variable of [`DECLARATIONS`]. Types are positions in [`TYPES`].
#[derive(PartialEq)]
struct Variable {
    name: &'static str,
    arguments: &'static [usize],
    /// The type of a reference; `None` for a Boolean.
    target: Option<usize>,
}

const VARIABLES: &[Variable] = &[
    Variable { name: "r", arguments: &[], target: Some(0) },
    Variable { name: "p", arguments: &[0], target: None },
    Variable { name: "s", arguments: &[0, 1], target: None },
    Variable { name: "f", arguments: &[0], target: Some(1) },
    Variable { name: "h", arguments: &[0, 1], target: Some(2) },
    Variable { name: "q", arguments: &[1], target: None },
    Variable { name: "t", arguments: &[1, 2], target: None },
    Variable { name: "g", arguments: &[1], target: Some(2) },
    Variable { name: "u", arguments: &[2], target: None },
];

/// A text in both languages. In `smt`, `@` follows each variable, and stands for the time.
#[derive(Clone)]
struct Text {
    rws: String,
    smt: String,
}

impl Text {
    fn word(word: String) -> Text {
        Text { rws: word.clone(), smt: word }
    }

    fn binary(&self, [rws, smt]: [&str; 2], other: &Text) -> Text {
        Text {
            rws: format!("({} {rws} {})", self.rws, other.rws),
            smt: format!("({smt} {} {})", self.smt, other.smt),
        }
    }
}

impl Variable {
    fn range(&self) -> &'static str {
        self.target.map_or("Bool", |ty| TYPES[ty])
    }

    fn at(&self, arguments: &[Text]) -> Text {
        let name = self.name;
        let Some((owner, indices)) = arguments.split_first() else {
            return Text { rws: name.to_owned(), smt: format!("{name}@") };
        };
        let indices = indices.iter().map(|index| format!("[{}]", index.rws)).join("");
        let smt = format!("({name}@ {})", arguments.iter().map(|argument| &argument.smt).join(" "));
        Text { rws: format!("{}.{name}{indices}", owner.rws), smt }
    }
}

/// A name in scope, which is `x` followed by its position.
struct Name {
    ty: usize,
    /// Whether its quantifier is universal; `None` for a parameter.
    is_universal: Option<bool>,
}

struct Generator {
    random: Random,
    scope: Vec<Name>,
}

impl Generator {
    fn below(&mut self, count: usize) -> usize {
        self.random.below(count as u64) as usize
    }

    /// Returns a read of some variable with this target.
    fn read(&mut self, target: Option<usize>, aliases: &mut Vec<String>) -> Text {
        let fitting = VARIABLES.iter().filter(|variable| variable.target == target).collect_vec();
        let variable = fitting[self.below(fitting.len())];
        variable.at(&variable.arguments.iter().map(|ty| self.term(*ty, aliases)).collect_vec())
    }

    /// Returns a component. A reference may get a name, whose quantifier is added to `aliases`.
    fn term(&mut self, ty: usize, aliases: &mut Vec<String>) -> Text {
        let names = self.scope.iter().positions(|name| name.ty == ty).collect_vec();
        if !names.is_empty() && self.below(4) > 0 {
            return Text::word(format!("x{}", names[self.below(names.len())]));
        }

        let read = self.read(Some(ty), aliases);
        let Some([quantifier, operator]) = [["forall", "=>"], ["exists", "&"]].get(self.below(4)) else {
            return read;
        };
        let alias = format!("y{}", aliases.len());
        aliases.push(format!("{quantifier} {alias} in {}: {alias} == {} {operator} ", TYPES[ty], read.rws));
        Text { rws: alias, ..read }
    }

    fn literal(&mut self) -> Text {
        let aliases = &mut Vec::new();
        let ty = self.below(TYPES.len());
        let atom = match self.below(6) {
            0 => self.term(ty, aliases).binary(["==", "="], &self.term(ty, aliases)),
            1 => self.term(1, aliases).binary(["left of", "less"], &self.term(1, aliases)),
            _ => self.read(None, aliases),
        };

        let rws = format!("({}{})", aliases.concat(), atom.rws);
        match self.below(2) {
            0 => Text { rws, ..atom },
            _ => Text { rws: format!("!{rws}"), smt: format!("(not {})", atom.smt) },
        }
    }

    /// Returns a formula with at most this many nested quantifiers, and exactly this many literals.
    fn formula(&mut self, quantifiers: usize, literals: usize) -> Text {
        let ty = self.below(TYPES.len());
        let is_universal = self.below(3) > 0;
        let is_stratified =
            self.scope.iter().all(|name| name.is_universal != Some(!is_universal) || name.ty < ty);
        if quantifiers > 0 && is_stratified && self.below(5) > 0 {
            let name = format!("x{}", self.scope.len());
            self.scope.push(Name { ty, is_universal: Some(is_universal) });
            let Text { rws, smt } = self.formula(quantifiers - 1, literals);
            self.scope.pop();

            let quantifier = if is_universal { "forall" } else { "exists" };
            let ty = TYPES[ty];
            Text {
                rws: format!("({quantifier} {name} in {ty}: {rws})"),
                smt: format!("({quantifier} (({name} {ty})) {smt})"),
            }
        } else if literals == 1 {
            self.literal()
        } else {
            let operator = if self.below(4) == 0 { ["&", "and"] } else { ["|", "or"] };
            self.formula(quantifiers, 1).binary(operator, &self.formula(quantifiers, literals - 1))
        }
    }

    /// Returns an action that assigns one variable. In `smt`, it defines the variables at time 1.
    fn action(&mut self, number: usize) -> Text {
        self.scope = (0..TYPES.len()).map(|ty| Name { ty, is_universal: None }).collect();
        let guard = self.formula(2, 1).binary(["&", "and"], &self.formula(1, 2));
        let assigned = &VARIABLES[self.below(VARIABLES.len())];
        let value = match (self.below(4), assigned.target) {
            (0, _) => Text::word("any".to_owned()),
            (_, Some(ty)) => Text::word(format!("x{ty}")),
            (_, None) => self.literal(),
        };
        self.scope.clear();

        let mut smt = format!("(declare-const any {}) (assert {})\n", assigned.range(), guard.smt);
        for variable in VARIABLES {
            let types = variable.arguments.iter();
            let mut body =
                variable.at(&types.clone().map(|ty| Text::word(format!("z{ty}"))).collect_vec()).smt;
            if variable == assigned {
                let is_hit = types.clone().map(|ty| format!("(= z{ty} x{ty})")).join(" ");
                body = format!("(ite (and true {is_hit}) {} {body})", value.smt);
            }
            let binders = types.map(|ty| format!("(z{ty} {})", TYPES[*ty])).join(" ");
            smt += &format!("(define-fun {}1 ({binders}) {} {body})\n", variable.name, variable.range());
        }

        let place =
            assigned.at(&assigned.arguments.iter().map(|ty| Text::word(format!("x{ty}"))).collect_vec());
        let rws = format!(
            "action go{number}(x0: A, x1: B, x2: C) when {} {{ {} := {}; }}\n",
            guard.rws, place.rws, value.rws
        );
        Text { rws, smt: smt.replace('@', "0") }
    }
}

/// Asks Z3, for each action, whether it can violate the invariants.
fn ask_z3(invariants: &[Text], actions: &[Text]) -> Vec<String> {
    let mut script = PRELUDE.to_owned() + "(declare-const x0 A) (declare-const x1 B) (declare-const x2 C)\n";
    for variable in VARIABLES {
        let types = variable.arguments.iter().map(|ty| TYPES[*ty]).join(" ");
        script += &format!("(declare-fun {}0 ({types}) {})\n", variable.name, variable.range());
    }

    let all = format!("(and {})", invariants.iter().map(|invariant| &invariant.smt).join(" "));
    script += &format!("(assert {})\n", all.replace('@', "0"));
    for action in actions {
        script +=
            &format!("(push) {} (assert (not {})) (check-sat) (pop)\n", action.smt, all.replace('@', "1"));
    }

    let folder = Scratch::new();
    let path = folder.path().join("model.smt");
    std::fs::write(&path, script).unwrap();
    output(program("z3").arg("-smt2").arg(path)).lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "runs Z3 on many models"]
#[expect(clippy::print_stdout, reason = "long runs report their statistics")]
fn slow_invariants_are_proved_if_and_only_if_z3_finds_them_inductive() {
    let mut missed = Vec::new();
    let mut all_answers = Vec::new();
    for seed in seeds(100, 100) {
        let mut generator = Generator { random: Random::new(seed), scope: Vec::new() };
        let invariants = (0..INVARIANTS).map(|number| generator.formula(3, 2 + number % 3)).collect_vec();
        let actions = (0..ACTIONS).map(|number| generator.action(number)).collect_vec();
        let answers = ask_z3(&invariants, &actions);
        let with_answer =
            |wanted| actions.iter().zip_eq(&answers).filter(move |(_, answer)| *answer == wanted);

        let mut text = DECLARATIONS.to_owned();
        for (number, Text { rws, .. }) in invariants.iter().enumerate() {
            text += &format!("init {rws};\ninvariant lemma{number} = {rws};\n");
        }

        let inductive = text.clone() + &with_answer("unsat").map(|(action, _)| &action.rws).join("");
        let _context = Context(seed, &inductive);
        if prove_without_samples(&inductive).len() < INVARIANTS {
            println!("seed {seed} is inductive, but not proved:\n{inductive}");
            missed.push(seed);
        }
        if let Some((action, _)) = with_answer("sat").next() {
            assert!(prove_without_samples(&(text + &action.rws)).len() < INVARIANTS, "{}", action.rws);
        }
        all_answers.extend(answers);
    }

    let counts = all_answers.iter().map(String::as_str).counts();
    println!("Z3's results for the actions: {counts:?}");
    assert!(missed.is_empty(), "the seeds of the missed invariants: {missed:?}");
    assert_enough!(counts["sat"] >= 100 && counts["unsat"] >= 100, "{counts:?}");
}
