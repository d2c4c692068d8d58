//! LTL properties of LAbS: limits and printing.

use paramcheck_labs::syntax::model::Modality;
use paramcheck_labs::syntax::{Parameters, load};

use super::{file, folder, run};

/// Two independent cyclic counters.
const COUNTERS: &str = "system { spawn = A: 2 }
agent A { interface = x: 0; u: undef
  Behavior = x <- (x + 1) % 3; Behavior }
";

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
