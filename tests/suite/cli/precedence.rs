//! LTL precedence in every language: known readings, and differential tests against NuSMV and Spin.

use std::fmt::Write as _;
use std::path::Path;

use itertools::Itertools;
use paramcheck_base::random::Random;
use paramcheck_ccs::syntax::Language::Ccs;
use paramcheck_ccs::syntax::load;
use paramcheck_test_support::scale::seeds;
use paramcheck_test_support::tools::{Session, output, program};

use super::{Run, file, folder, run};

const ATOMS: [&str; 3] = ["a", "b", "c"];

/// The languages with standard precedence, by extension.
const STANDARD: [&str; 4] = ["ccs", "chor", "labs", "rws"];

/// A system whose runs all show the same sequence of atoms: a lasso.
struct Lasso {
    /// For each state, which of [`ATOMS`] hold.
    states: Vec<[bool; 3]>,
    /// The successor of the last state.
    cycle: usize,
}

impl Lasso {
    /// A random lasso in which every atom holds somewhere.
    fn random(random: &mut Random) -> Lasso {
        let mut states = (0..5).map(|_| ATOMS.map(|_| random.below(2) == 0)).collect_vec();
        for (atom, state) in ATOMS.map(|_| random.below(5) as usize).into_iter().enumerate() {
            states[state][atom] = true;
        }
        Lasso { states, cycle: random.below(5) as usize }
    }

    /// A run with one atom per state, followed by no atoms forever. A choreography can express this.
    fn sequence(atoms: &[usize]) -> Lasso {
        let states = atoms.iter().map(|atom| [0, 1, 2].map(|other| other == *atom));
        Lasso { states: states.chain([[false; 3]]).collect(), cycle: atoms.len() }
    }

    /// `a`, then `b`, then `c`.
    fn fixed() -> Lasso {
        Lasso::sequence(&[0, 1, 2])
    }

    /// Joins what `line` returns for each state and its successor.
    fn each(&self, separator: &str, line: impl Fn(usize, usize) -> String) -> String {
        let count = self.states.len();
        (0..count).map(|at| line(at, if at + 1 < count { at + 1 } else { self.cycle })).join(separator)
    }

    /// The value of each atom in a state, as `0` or `1`.
    fn values(&self, state: usize) -> [u8; 3] {
        self.states[state].map(u8::from)
    }

    /// The states in which an atom holds.
    fn holding(&self, atom: usize) -> impl Iterator<Item = usize> {
        self.states.iter().positions(move |state| state[atom])
    }

    fn model(&self, language: &str) -> String {
        let actions = |at: usize| {
            (0..3).filter(move |atom| self.states[at][*atom]).map(|atom| ATOMS[atom]).chain(["t"])
        };
        let assigned = |at: usize, sign: &str, separator: &str| {
            ATOMS
                .iter()
                .zip(self.values(at))
                .map(|(atom, value)| format!("{atom}{sign}{value}"))
                .join(separator)
        };

        match language {
            "ccs" => {
                let sum = |at, next| actions(at).map(|action| format!("{action}.P{next}")).join(" + ");
                self.each("", |at, next| format!("P{at} = {};\n", sum(at, next))) + "system P0;\n"
            }
            "chor" => {
                format!("system {}@x;\n", (0..self.cycle).filter_map(|at| actions(at).next()).join("@x; "))
            }

            "labs" => format!(
                "system {{ spawn = A: 1 }}\nagent A {{ interface = {}\nBehavior = P0\n{} }}\n",
                assigned(0, ": ", "; "),
                self.each("\n", |at, next| format!(
                    "P{at} = a, b, c <- {}; P{next}",
                    self.values(next).iter().join(", ")
                ))
            ),

            "rws" => format!(
                "component Node {{ states {}; init s0; {} }}\nSys() <- new x . <t(x)> (Node(x));\n",
                self.each(", ", |at, _| format!("s{at}")),
                self.each(" ", |at, next| format!("s{at} -t-> s{next};"))
            ),

            "rcp" => format!(
                "message-structure: M : bool\nagent A\nlocal: s : 0..5, a : 0..1, b : 0..1, c : 0..1\n\
                 init: s = 0 & {}\nrepeat: ( {} )\nsystem = A(one, true)\n",
                assigned(0, " = ", " & "),
                self.each(" + ", |at, next| format!(
                    "{{s = {at}}} *! (true)()[s := {next}, {}]",
                    assigned(next, " := ", ", ")
                ))
            ),

            _ => format!(
                "MODULE main\nVAR s : 0..5;\nASSIGN init(s) := 0; next(s) := case {} TRUE : 0; esac;\n{}",
                self.each(" ", |at, next| format!("s = {at} : {next};")),
                (0..3).format_with("", |atom, write| write(&format_args!(
                    "DEFINE {0} := s in {{{1}}}; {0}_ := toint({0});\n",
                    ATOMS[atom],
                    self.holding(atom).join(", ")
                )))
            ),
        }
    }

    /// A formula in the spelling of a language, token by token: no parenthesis is added or removed.
    fn spelled(&self, formula: &str, language: &str) -> String {
        let tokens = std::iter::once("").chain(formula.split(' ')).tuple_windows();
        let mut tokens =
            tokens.map(|(before, token)| match (ATOMS.iter().position(|atom| *atom == token), language) {
                (Some(_), "ccs" | "chor") => format!("can {token}"),
                (Some(_), "labs") => format!("{token} of 0 = 1"),
                (Some(atom), "rws") => self.holding(atom).map(|at| format!("#s{at}")).join(" + ") + " >= 1",
                // `!x = 1` is a type error in R-CHECK and NuSMV.
                (Some(_), "rcp") if before == "!" => format!("(one-{token} = 1)"),
                (Some(_), "rcp") => format!("one-{token} = 1"),
                (Some(_), "smv") if before != "!" => format!("{token}_ = 1"),
                (None, "smv") if token == "R" => "V".to_owned(),
                _ => token.to_owned(),
            });
        tokens.join(" ")
    }

    /// Checks the formulas, which are named `P0`, `P1`, and so on.
    fn check(&self, folder: &Path, language: &str, formulas: &[impl AsRef<str>], options: &[&str]) -> Run {
        let mut text = self.model(language);
        let mut call = vec!["check".to_owned()];
        let mut checks = String::new();
        for (at, formula) in formulas.iter().enumerate() {
            let formula = self.spelled(formula.as_ref(), language);
            match language {
                "rws" => call.extend(["-p".to_owned(), format!("ltl P{at} = {formula}")]),
                "labs" => writeln!(checks, "P{at} = ltl {formula}").unwrap(),
                "rcp" => writeln!(text, "SPEC {formula};").unwrap(),
                _ => writeln!(text, "check p{at} = ltl {formula};").unwrap(),
            }
        }
        match language {
            "rws" => call.extend(["--size", "1"].map(str::to_owned)),
            "labs" => writeln!(text, "check {{\n{checks}}}").unwrap(),
            _ => {}
        }
        call.push(file(folder, &format!("lasso.{language}"), text));
        call.extend(options.iter().map(|option| (*option).to_owned()));
        run(&call)
    }

    /// Whether each formula holds according to NuSMV.
    fn nusmv(&self, formulas: &[String]) -> Vec<bool> {
        let specs =
            formulas.iter().map(|formula| format!("LTLSPEC {}\n", self.spelled(formula, "smv"))).join("");
        let mut session = Session::new();
        session.write("lasso.smv", &(self.model("smv") + &specs));
        // Without a script NuSMV reorders the properties.
        let checks = (0..formulas.len()).map(|at| format!("check_ltlspec -n {at}\n")).join("");
        session.write("script", &format!("set on_failure_script_quits\ngo\n{checks}quit\n"));
        let printed = session.output("NuSMV", &["-dcx", "-source", "script", "lasso.smv"]);
        let lines = printed.lines().filter(|line| line.starts_with("-- specification"));
        let verdicts = lines.map(|line| line.ends_with("is true")).collect_vec();
        assert_eq!(verdicts.len(), formulas.len(), "{printed}");
        verdicts
    }
}

/// Whether each of the `count` properties of a run is proved.
fn verdicts(run: &Run, count: usize) -> Vec<bool> {
    let words = run
        .output
        .lines()
        .filter(|line| !line.contains("deadlock"))
        .filter_map(|line| line.split_whitespace().next());
    let found =
        words.filter(|word| ["proved", "violated"].contains(word)).map(|word| word == "proved").collect_vec();
    assert_eq!(found.len(), count, "{}{}", run.output, run.errors);
    found
}

/// A random formula with all parentheses and a space between any two tokens.
fn random_formula(random: &mut Random, depth: usize, binary: &[&str]) -> String {
    if depth == 0 || random.below(8) == 0 {
        return ATOMS[random.below(3) as usize].to_owned();
    }
    if random.below(5) < 2 {
        let operator = ["!", "X", "F", "G"][random.below(4) as usize];
        return format!("( {operator} {} )", random_formula(random, depth - 1, binary));
    }
    let operator = binary[random.below(binary.len() as u64) as usize];
    let count = if ["&", "|"].contains(&operator) && random.below(4) == 0 { 3 } else { 2 };
    format!(
        "( {} )",
        (0..count).map(|_| random_formula(random, depth - 1, binary)).join(&format!(" {operator} "))
    )
}

/// Removes parentheses for as long as our parser accepts the text and reads the same formula.
fn minimized(formula: &str) -> String {
    let read = |tokens: &[&str]| {
        let formula = Lasso::fixed().spelled(&tokens.join(" "), "ccs");
        let system = load(&format!("system a.b.c.0; check p = ltl {formula};"), Ccs).system?;
        system.checks.iter().find(|check| check.name == "p").map(|check| check.goal.clone())
    };
    let mut tokens = formula.split(' ').collect_vec();
    let meaning = Some(read(&tokens).expect(formula));
    loop {
        let mut open = Vec::new();
        let shorter = (0..tokens.len()).find_map(|at| {
            if tokens[at] == "(" {
                open.push(at);
            }
            if tokens[at] != ")" {
                return None;
            }
            let start = open.pop()?;
            let shorter = [&tokens[..start], &tokens[start + 1..at], &tokens[at + 1..]].concat();
            (read(&shorter) == meaning).then_some(shorter)
        });
        let Some(shorter) = shorter else { return tokens.join(" ") };
        tokens = shorter;
    }
}

/// A random lasso and random formulas with the fewest parentheses.
fn random_case(seed: u64, binary: &[&str]) -> (Lasso, Vec<String>) {
    let mut random = Random::new(seed);
    let formulas = (0..40).map(|at| minimized(&random_formula(&mut random, 2 + at % 3, binary))).collect();
    (Lasso::random(&mut random), formulas)
}

#[test]
#[ignore = "runs NuSMV"]
fn formulas_with_the_fewest_parentheses_agree_with_nusmv() {
    let folder = folder("precedence-nusmv");
    let mut proved = 0;
    let mut violated = 0;
    let mut misread = 0;
    for seed in seeds(2, 2) {
        // NuSMV has no `W`.
        let (lasso, formulas) = random_case(seed, &["U", "R", "&", "|", "->", "<->"]);
        let expected = lasso.nusmv(&formulas);
        let finite = Lasso::sequence(&[seed as usize % 3, 0, 1, lasso.cycle % 3, 2]);
        let if_finite = finite.nusmv(&formulas);
        for language in STANDARD {
            let (lasso, expected) =
                if language == "chor" { (&finite, &if_finite) } else { (&lasso, &expected) };
            let found = verdicts(&lasso.check(&folder, language, &formulas, &[]), formulas.len());
            for (formula, found, expected) in itertools::izip!(&formulas, found, expected) {
                assert_eq!(found, *expected, "seed {seed}, {language}: {formula}");
            }
        }
        // R-CHECK may disagree, but never without a warning.
        for options in [&[][..], &["--as-rcheck"]] {
            let found = verdicts(&lasso.check(&folder, "rcp", &formulas, options), formulas.len());
            for at in (0..formulas.len()).filter(|at| found[*at] != expected[*at]) {
                let errors = lasso.check(&folder, "rcp", &formulas[at..=at], options).errors;
                assert!(errors.contains("W1008"), "seed {seed}, {options:?}: {}", formulas[at]);
                misread += 1;
            }
        }
        proved += expected.iter().filter(|holds| **holds).count();
        violated += expected.iter().filter(|holds| !**holds).count();
    }
    assert!(proved > 10 && violated > 10 && misread > 0, "{proved} {violated} {misread}");
}

/// Spin prints each formula with all parentheses. That text must get the same verdict as the original.
#[test]
#[ignore = "runs Spin"]
fn formulas_with_the_fewest_parentheses_agree_with_spin() {
    const SPELLINGS: [(&str, &str); 5] = [("G", "[]"), ("F", "<>"), ("R", "V"), ("&", "&&"), ("|", "||")];
    let folder = folder("precedence-spin");
    let mut count = 0;
    for seed in seeds(1, 1) {
        let (lasso, formulas) = random_case(seed, &["U", "R", "W", "&", "|", "->", "<->"]);
        let parsed = formulas.iter().map(|formula| {
            let text = SPELLINGS.iter().fold(formula.clone(), |text, (ours, spin)| text.replace(ours, spin));
            let model =
                file(&folder, "m.pml", format!("bool a, b, c;\ninit {{ skip }}\nltl f {{ {text} }}\n"));
            // `-I` stops after parsing.
            let printed = output(program("spin").args(["-I", &model]).current_dir(&folder));
            let line = printed.lines().find_map(|line| line.strip_prefix("ltl f: ")).expect(&printed);
            let text = SPELLINGS.iter().fold(line.to_owned(), |text, (ours, spin)| text.replace(spin, ours));
            text.replace('(', " ( ").replace(')', " ) ").split_whitespace().join(" ")
        });
        let parsed = parsed.collect_vec();
        let [ours, spin] =
            [&formulas, &parsed].map(|all| verdicts(&lasso.check(&folder, "ccs", all, &[]), all.len()));
        for at in 0..formulas.len() {
            assert_eq!(ours[at], spin[at], "seed {seed}: {} is {}", formulas[at], parsed[at]);
            count += 1;
        }
    }
    assert!(count >= 40);
}

#[test]
fn a_prefix_operator_does_not_reach_over_an_implication() {
    let call = ["check", "tests/cases/ccs/syntax/ltl-prefix.ccs", "--deny", "warnings", "--json"];
    let printed = run(&call).output_of(1);
    assert!(printed.contains("ltl (G F did ask) -> G F did reply"), "{printed}");
}

#[test]
fn every_language_reads_and_shows_the_standard_precedence() {
    let folder = folder("precedence-known");
    let lasso = Lasso::fixed();
    // Each verdict would be the opposite under the other grouping.
    let cases = [
        ("F a -> G F b", "(F a) -> G F b", false),
        ("X b & a", "(X b) & a", true),
        ("X c | a", "(X c) | a", true),
        ("G b U a", "(G b) U a", true),
        ("X c W a", "(X c) W a", true),
        ("b <-> c -> a", "(b <-> c) -> a", true),
        ("a U c U b", "(a U c) U b", false),
    ];
    let formulas = cases.map(|(formula, ..)| formula);
    let dense = |text: &str| text.replace(' ', "").replace("@x", "");
    for language in STANDARD {
        let found = verdicts(&lasso.check(&folder, language, &formulas, &[]), cases.len());
        assert_eq!(found, cases.map(|(.., holds)| holds), "{language}");
        let outputs = [&["--list"][..], &["--json"]]
            .map(|options| lasso.check(&folder, language, &formulas, options).output);
        for (printed, (_, shown, _)) in outputs.iter().cartesian_product(cases) {
            let shown = ATOMS.iter().fold(shown.to_owned(), |text, atom| {
                text.replace(
                    atom,
                    &if language == "labs" { format!(" ( {atom} ) ") } else { format!(" {atom} ") },
                )
            });
            assert!(dense(printed).contains(&dense(&lasso.spelled(&shown, language))), "{shown}: {printed}");
        }
    }
}

#[test]
fn arrows_on_which_spin_and_nusmv_disagree_need_parentheses() {
    let folder = folder("precedence-arrows");
    let lasso = Lasso::fixed();
    for (language, arrow) in STANDARD.into_iter().cartesian_product(["->", "<->"]) {
        let errors = lasso.check(&folder, language, &[format!("G ( a -> F b {arrow} c )")], &[]).errors_of(2);
        let [a, b, c] = ATOMS.map(|atom| lasso.spelled(atom, language));
        for reading in [format!("`({a} -> F {b}) {arrow} {c}`"), format!("`{a} -> (F {b} {arrow} {c})`")] {
            assert!(errors.contains(&reading), "{reading}: {errors}");
        }
    }
}

#[test]
fn rcheck_warns_with_both_readings_and_fmt_keeps_its_own() {
    let folder = folder("precedence-rcheck");
    let today = "message-structure: M : bool\nagent A local: x : bool, y : bool init: x & !y\n\
                 repeat: ( {true} *! (true)(M := x)[x := x] )\nsystem = A(i, true)\n";
    let article = "channels: c\nmessage-structure: M : bool\ncommunication-variables: v : bool\n\
                   agent A local: x : bool, y : bool init: x & !y relabel: v <- x receive-guard: TRUE\n\
                   repeat: ( <TRUE> *! (TRUE)(M := x)[x := x] )\nsystem = A(i, TRUE)\n";
    /// A model, options, a formula, and its two readings if they differ.
    type Case<'a> = (&'a str, &'a [&'a str], &'a str, Option<[&'a str; 2]>);
    let cases: [Case<'_>; 12] = [
        (today, &[], "G F i-x -> G F i-y", Some(["G F (i-x -> G F i-y)", "(G F i-x) -> G F i-y"])),
        (today, &[], "!X i-x U i-y", Some(["!X (i-x U i-y)", "(!X i-x) U i-y"])),
        (
            today,
            &[],
            "G (<<M = true>> i-x | i-y)",
            Some(["<<M = true>> (i-x | i-y)", "(<<M = true>> i-x) | i-y"]),
        ),
        (today, &[], "G i-x & // why\n i-y", Some(["G (i-x & i-y)", "(G i-x) & i-y"])),
        (
            today,
            &[],
            "forall k : A . F k-x & k-y",
            Some(["forall k : A . F (k-x & k-y)", "forall k : A . ((F k-x) & k-y)"]),
        ),
        (today, &["--as-rcheck"], "i-x | i-y & F i-y", Some(["(i-x | i-y) & F i-y", "i-x | (i-y & F i-y)"])),
        (article, &[], "F i-y <-> i-x -> i-x", Some(["F i-y <-> (i-x -> i-x)", "((F i-y) <-> i-x) -> i-x"])),
        (article, &[], "G F i-x -> G F i-y", None),
        (today, &[], "(G F i-x) -> G F i-y = true", None),
        (today, &[], "G forall k : A . k-x -> F k-y", None),
        (today, &[], "i-x -> i-y -> !i-x | i-y & i-x U G i-y", None),
        (today, &["--as-rcheck"], "i-x & i-y | G i-y", None),
    ];
    for (model, options, formula, readings) in cases {
        let call =
            |command: &str, text: &str| run(&[&[command, &file(&folder, "m.rcp", text)], options].concat());
        let text = format!("{model}SPEC {formula}\n");
        let checked = call("check", &text);
        assert!(checked.code < 2, "{formula}: {}", checked.errors);
        assert_eq!(
            checked.errors.matches("W1008]").count(),
            usize::from(readings.is_some()),
            "{}",
            checked.errors
        );
        if let Some([ours, standard]) = readings {
            let is_shown = |reading| checked.errors.contains(&format!("`{reading}`"));
            assert!(is_shown(ours) && is_shown(standard), "{}", checked.errors);
            if !formula.contains("//") {
                assert!(
                    run(&[&[&file(&folder, "m.rcp", &text), "--list"], options].concat())
                        .output
                        .contains(ours),
                    "{}",
                    checked.output
                );
            }

            let again = call("check", &format!("{model}SPEC {ours}\n"));
            assert!(again.code == checked.code && !again.errors.contains("W1008"), "{ours}{}", again.errors);
        }
    }
}
