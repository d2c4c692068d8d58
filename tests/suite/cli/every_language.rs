//! The features that the checker gives to every language, on one system in each: a counter that steps from 0 to 3.

use serde_json::Value;

use super::run_with;

/// A model with the safety properties `low` (violated after 3 steps) and `sane`, and the LTL properties `two` and `back`
/// (violated). In its text, `LIMIT` is the last value that is incremented.
struct Counter {
    options: &'static [&'static str],
    text: &'static str,
    properties: [&'static str; 4],
}

const COUNTERS: [Counter; 4] = [
    Counter {
        options: &["--language", "rewriting", "--size", "1"],
        text: "var x: 0..127 = 0; component U { states u; init u; } system U;
               action inc() when x <= LIMIT { x := x + 1; }
               def zero = x == 0; def reached = x == 2;
               invariant low = x < 3; invariant sane = x < 9;",
        properties: ["low", "sane", "ltl two = F reached", "ltl back = G F zero"],
    },
    Counter {
        options: &["--language", "labs", "--int-bits", "8"],
        text: "system { spawn = A: 1 }
               agent A { interface = x: 0 Behavior = x <= LIMIT -> x <- x + 1; Behavior }
               check {
                 Low = always forall A a, x of a < 3
                 Sane = always forall A a, x of a < 9
                 Two = eventually forall A a, x of a = 2
                 Back = ltl G F (forall A a, x of a = 0)
               }",
        properties: ["Low", "Sane", "Two", "Back"],
    },
    Counter {
        options: &["--language", "rcheck"],
        text: "agent A local: x : 0..127 init: x = 0 repeat: ( {x <= LIMIT} *! (false)()[x := x + 1] )
               system = A(a, true)
               SPEC G a-x < 3; SPEC G a-x < 9; SPEC F a-x = 2; SPEC G F a-x = 0;",
        properties: ["1", "2", "3", "4"],
    },
    Counter {
        options: &["--language", "ccs"],
        text: "system a.b.c.0; check low = always !did c; check sane = always !(did c & can a);
               check two = ltl F did b; check back = ltl G F can a;",
        properties: ["low", "sane", "two", "back"],
    },
];

impl Counter {
    /// Returns the exit code and the results for the property at a position.
    fn check(&self, limit: &str, property: usize, options: &[&str]) -> (i32, Vec<Value>) {
        self.check_text(self.text.replace("LIMIT", limit), property, options)
    }

    /// Like [`Counter::check`], for an edited model.
    fn check_text(&self, text: String, property: usize, options: &[&str]) -> (i32, Vec<Value>) {
        let arguments = [&["-", "--json", "-p", self.properties[property]], self.options, options].concat();
        let run = run_with(&arguments, text);
        assert!(matches!(run.code, 0 | 1 | 3), "{run:?}");
        let document: Value = serde_json::from_str(&run.output).unwrap();
        (run.code, document["results"].as_array().unwrap().clone())
    }
}

#[test]
fn a_late_runtime_error_withdraws_a_proof_and_is_reported() {
    // Processes have no runtime errors.
    for (counter, engine) in itertools::iproduct!(&COUNTERS[..3], ["explicit", "bdd"]) {
        let (code, results) = counter.check("127", 2, &["--engine", engine]);
        assert_eq!(code, 1, "{results:?}");
        assert_eq!(results[0]["unknown"]["reason"], "runtime-error");
        assert_eq!([&results[1]["property"], &results[1]["verdict"]], ["fault", "violated"]);
    }
}

#[test]
fn bounded_and_random_runs_report_a_runtime_error_in_their_last_state() {
    // The counter starts two steps before its overflow.
    let check = |counter: &Counter, options: &str| {
        let mut text = counter.text.replace("LIMIT", "127").replace("< 9", "> 9");
        for start in ["0..127 = ", "interface = x: ", "init: x = "] {
            text = text.replace(&format!("{start}0"), &format!("{start}125"));
        }
        counter.check_text(text, 1, &Vec::from_iter(options.split(' ')))
    };

    let methods = ["--engine explicit", "--engine bdd", "--engine ic3", "--simulate 1"];
    for counter in &COUNTERS[..3] {
        for method in methods {
            let (code, results) = check(counter, &format!("{method} --max-steps 1"));
            assert_eq!(code, 3, "{method}: {results:?}");
        }

        let bounded = methods.map(|method| format!("{method} --max-steps 2"));
        let random = cfg!(feature = "thorough").then(|| "--engine random".to_owned());
        for options in bounded.into_iter().chain(random) {
            let (code, results) = check(counter, &options);
            assert_eq!(code, 1, "{options}: {results:?}");
            assert_eq!(results[0]["unknown"]["reason"], "runtime-error", "{options}: {results:?}");
            assert_eq!(results[1]["trace"]["steps"].as_array().map(Vec::len), Some(2), "{results:?}");
        }
    }
}

#[test]
fn bounded_runs_find_exactly_the_short_counterexamples() {
    for (counter, engine) in itertools::iproduct!(&COUNTERS, ["explicit", "bdd"]) {
        let [(_, short), (_, long)] =
            ["2", "3"].map(|steps| counter.check("2", 0, &["--max-steps", steps, "--engine", engine]));
        assert_eq!(short[0]["unknown"]["reason"], "bounded", "{short:?}");
        assert_eq!(long[0]["trace"]["steps"].as_array().map(Vec::len), Some(3), "{long:?}");
    }
}

#[test]
fn random_runs_state_their_seed_and_prove_nothing() {
    for (counter, (property, expected)) in itertools::iproduct!(&COUNTERS, [(0, 1), (1, 3)]) {
        let (code, results) =
            counter.check("2", property, &["--simulate", "5", "--max-steps", "9", "--seed", "7"]);
        assert_eq!(code, expected, "{results:?}");
        assert!(results[0]["details"].to_string().contains("of 5 runs with seed 7"), "{results:?}");
    }
}

#[test]
fn the_engines_for_programs_decide_ltl() {
    for counter in &COUNTERS {
        assert_eq!(counter.check("2", 2, &["--engine", "bdd"]).0, 0, "{}", counter.text);
        assert_eq!(counter.check("2", 3, &["--engine", "ic3"]).0, 1, "{}", counter.text);

        let call = [&["emit", "-", "--as", "promela", "-p", counter.properties[3]], counter.options].concat();
        assert!(run_with(&call, counter.text.replace("LIMIT", "2")).output_of(0).contains("saved"));
    }
}
