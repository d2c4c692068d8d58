use crate::syntax::Language;
use crate::syntax::parser::parse;

/// Returns the code of each diagnostic and the source text that it points to.
fn found(text: &str, language: Language) -> Vec<(&'static str, &str)> {
    let diagnostics = parse(text, language).diagnostics;
    let place = |diagnostic: &paramcheck_text::diagnostic::Diagnostic| {
        let span = diagnostic.labels.first().unwrap().span;
        (diagnostic.code.id, &text[span.start..span.end])
    };
    diagnostics.iter().map(place).collect()
}

#[test]
fn a_rewriting_system_gives_one_diagnostic() {
    let text = "// A ring.\n  component Node { states a; init a; }\nRing() <- new x . (Node(x));\n";
    for language in [Language::Ccs, Language::Chor] {
        assert_eq!(found(text, language), [("E0317", "component Node { states a; init a; }")]);
    }
    // `component` is a valid action name.
    assert_eq!(found("P = component.0; system P;", Language::Ccs), []);
}

#[test]
fn a_communication_in_another_notation_gives_one_diagnostic() {
    let chor = |text| found(text, Language::Chor);
    assert_eq!(chor("S = p -> q : a; system S;"), [("E0317", "p -> q : a")]);
    assert_eq!(chor("system p->q:a ;\n(b@r + q -> p : é);"), [("E0317", "p->q:a"), ("E0317", "q -> p : é")]);
    assert_eq!(chor("system a@p; // p -> q : a\n"), []);
    // Other arrows keep their own diagnostics.
    assert_eq!(chor("system a@p; check c = always did a -> did b;").first(), Some(&("E0316", "->")));
}

#[test]
fn a_lowercase_process_name_gives_one_diagnostic() {
    assert_eq!(found("p = a.0; system p;", Language::Ccs), [("E0315", "p")]);
    assert_eq!(found("p = a.p; q = b.0; system p | q;", Language::Ccs), [("E0315", "p"), ("E0315", "q")]);
    // An action without a continuation is a separate mistake.
    assert_eq!(found("p = a.0; system p | b;", Language::Ccs), [("E0315", "p"), ("E0313", "b")]);
}
