//! LTL properties of LAbS: parsing, printing and verdicts.

use paramcheck_labs::syntax::model::Modality;
use paramcheck_labs::syntax::{Parameters, load};

use super::{file, folder, run};

/// Two independent cyclic counters.
const COUNTERS: &str = "system { spawn = A: 2 }
agent A { interface = x: 0; u: undef
  Behavior = x <- (x + 1) % 3; Behavior }
";

#[test]
fn formulas_are_decided_under_each_schedule() {
    let path = file(&folder("labs-ltl"), "counters.labs", COUNTERS);
    for (formula, codes) in [
        ("forall A a, G F x of a = 2", [1, 0, 0]),
        ("exists A a, G F x of a = 2", [0, 0, 0]),
        ("G F forall A a, x of a = 2", [1, 1, 0]),
        ("forall A a, G F exists A b, id of a != id of b and x of b = 1", [1, 0, 0]),
        // Quantifiers extend to the right.
        ("G forall A a, x of a = 1 -> F x of a = 2", [1, 0, 0]),
        ("G F exists A a, x of a = 2 & X x of a = 0", [0, 0, 0]),
        ("! exists A a, x of a = 1 | id of a = 1", [1, 1, 1]),
        ("(forall A a, G F x of a = 2) -> G F x of 1 = 2", [0, 0, 0]),
        ("(exists A a, G F x of a = 2) -> G F x of 1 = 2", [1, 0, 0]),
        ("forall A a, G exists A b, id of a != id of b & F x of b = 1", [1, 0, 0]),
        // A quantified condition is one atom, which is not true where it is undefined.
        ("G forall A a, !(u of a = 1) and x of a < 3", [1, 1, 1]),
        ("X x of 0 = 1", [1, 1, 0]),
        ("G (x of 0 = 1 -> x of 0 = 1 W x of 0 = 2)", [0, 0, 0]),
        ("G !(u of 0 = 1)", [0, 0, 0]),
        ("F u of 0 != 1", [1, 1, 1]),
    ] {
        let check = format!("P = ltl {formula}");
        let code = |schedule| run(&["check", &path, "-p", &check, schedule]).code;
        assert_eq!(
            ["--schedule=any", "--fairness=weak", "--schedule=round-robin"].map(code),
            codes,
            "{formula}"
        );
    }
    let faulty = run(&["check", &path, "-p", "P = ltl G F 2 / (2 - x of 0) > 0"]).output_of(1);
    assert!(faulty.contains("violated  fault") && faulty.contains("unknown   P"), "{faulty}");
}

#[test]
fn oversized_formulas_are_rejected() {
    let path = file(&folder("labs-ltl-wrong"), "counters.labs", COUNTERS);
    let errors = |formula: &str| run(&["check", &path, "-p", &format!("P = {formula}")]).errors_of(2);
    assert!(errors(&format!("ltl {} true", "G (".repeat(5_000))).contains("too deep"));
    assert!(errors(&format!("ltl G {} F true", "forall A a, ".repeat(5_000))).contains("too deep"));
    assert!(errors(&format!("ltl {} F x of a = 1", "X forall A a, ".repeat(99))).contains("10000 nodes"));
    assert!(errors(&format!("ltl {} F x of a = 1", "forall A a, ".repeat(40))).contains("10000 nodes"));
}

#[test]
fn a_printed_formula_keeps_its_meaning() {
    let text = format!(
        "{COUNTERS}check {{ P = ltl forall A a,G(x of a=1-> # then
        F(x of a+1)*2=6)
        R = ltl (F x of 0)<->!x of 1=1 U exists A a,x of a=0 or x of a=1
        Q = ltl G forall A a,exists A b,x of a=1-> # some
        F x of b=2
        U = ltl (x of 0=1) and (x of 1=1)|true&X!(G false) # last
        }}"
    );
    let meaning = |text: &str| {
        let system = load(text, &Parameters::new()).system.expect("it has a meaning");
        system.properties.into_iter().map(|one| one.modality).collect::<Vec<_>>()
    };
    let modalities = meaning(&text);
    assert_eq!(modalities.len(), 4);
    for modality in modalities {
        let Modality::Ltl(temporal) = &modality else { panic!("{modality:?}") };
        let printed = format!("{COUNTERS}check {{ P = ltl {} }}", temporal.text);
        assert_eq!(meaning(&printed), [modality]);
    }
}
