//! Tests of the parser: accepted syntax, operator precedence and error recovery.

use paramcheck_test_support::models::ccs::Generator;
use paramcheck_text::reading::MAX_DIAGNOSTICS;
use pretty_assertions::assert_eq;

use super::{MAX_DEPTH, parse};
use crate::syntax::Language::{self, Ccs, Chor};
use crate::syntax::ast::{CheckItem, Goal, Item, Model};
use crate::syntax::load;
use crate::syntax::print::process;

/// Returns the canonical text of a tree, with one item per line.
fn print(model: &Model) -> String {
    let line = |item: &Item| match item {
        Item::Definition(definition) => {
            format!("{} = {};\n", definition.name.text, process(&definition.body))
        }
        Item::System(system) => format!("system {};\n", process(&system.body)),
        Item::Check(CheckItem { name: None, .. }) => "check deadlock;\n".to_owned(),
        Item::Check(CheckItem { name: Some(name), goal, .. }) => {
            let goal = match goal {
                Goal::Deadlock => "deadlock".to_owned(),
                Goal::Always(formula) => format!("always {formula}"),
                Goal::Eventually(formula) => format!("eventually {formula}"),
                Goal::Ltl(formula) => format!("ltl {formula}"),
                _ => panic!("no test prints {goal:?}"),
            };
            format!("check {} = {goal};\n", name.text)
        }
        Item::Set(set) => panic!("no test prints {set:?}"),
    };
    model.items.iter().map(line).collect()
}

/// The debug text of a syntax tree, without its spans.
fn without_spans(model: &Model) -> String {
    // A span prints as `Span { … }` with two numbers inside.
    let text = format!("{model:?}");
    let mut parts = text.split("Span { ");
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        result.push_str(part.split_once(" }").map_or("", |(_, rest)| rest));
    }
    result
}

/// Returns the codes of the diagnostics for `text`.
fn codes(text: &str, language: Language) -> Vec<&'static str> {
    parse(text, language).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

/// Returns the canonical form of `text`, which must have no diagnostics.
#[track_caller]
fn read(text: &str, language: Language) -> String {
    let parsed = parse(text, language);
    assert_eq!(parsed.diagnostics, [], "{text}");
    print(&parsed.model)
}

/// Asserts that `text` is parsed like its fully parenthesized form `explicit`.
#[track_caller]
fn assert_parses_as(text: &str, explicit: &str, language: Language) {
    let read = |text: &str| read(&format!("system {text};"), language);
    assert_eq!(read(text), read(explicit), "{text}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn printing_and_reading_are_inverse() {
    for seed in 0..500 {
        let (text, language) = match seed % 3 {
            2 => (format!("system {};", Generator::new(seed).choreography(5)), Chor),
            _ => (Generator::new(seed).file(), Ccs),
        };
        let parsed = parse(&text, language);
        assert_eq!(parsed.diagnostics, [], "{text}");
        let printed = print(&parsed.model);
        let again = parse(&printed, language);
        assert_eq!(again.diagnostics, [], "{printed}");
        assert_eq!(without_spans(&again.model), without_spans(&parsed.model), "{text}\n{printed}");
        assert_eq!(print(&again.model), printed);
        // The parentheses removed were redundant.
        let one = load(&text, language);
        let other = load(&printed, language);
        assert_eq!(one.system.map(|system| system.terms), other.system.map(|system| system.terms));
    }
}

#[test]
fn ccs_binds_as_it_should() {
    assert_parses_as("a.P \\ {b}", "(a.P) \\ {b}", Ccs);
    assert_parses_as("a.b.P[c/a]^2\\{d}", "(a.(b.P))[c/a] ^ 2 \\ {d}", Ccs);
    assert_parses_as("a.P; Q + R", "((a.P); Q) + R", Ccs);
    assert_parses_as("P + Q | R; S", "(P + Q) | (R; S)", Ccs);
    assert_parses_as("P \\ {a}; Q[b/c]", "(P \\ {a}); (Q[b/c])", Ccs);
    assert_parses_as("P|[a]|Q", "P |[a]| Q", Ccs);
    assert_parses_as("P |[ ]| Q |[]| R", "P |[]| Q |[]| R", Ccs);
    assert_parses_as("P |[a, 'b]| Q |['b, a]| R", "P |[a, 'b]| Q |[a, 'b]| R", Ccs);
}

#[test]
fn choreographies_bind_as_they_should() {
    assert_parses_as("a@x; b@x + c@y || d@y", "((a@x; b@x) + c@y) || d@y", Chor);
    assert_parses_as("*(a@x); b@x", "(*(a@x)); b@x", Chor);
    assert_parses_as("a@[x, y] + tau; b@x", "a@[x,y] + (tau; b@x)", Chor);
    assert_parses_as("check@mk; system@[a,b]; deadlock@a", "(check@mk); (system@[a,b]); (deadlock@a)", Chor);
}

#[test]
fn nested_lists_stay_nested() {
    for text in
        ["system (P; Q); R;\n", "system P; (Q; R);\n", "system P + (Q + R);\n", "system P | (Q | R);\n"]
    {
        assert_eq!(read(text, Ccs), text);
    }
    assert_eq!(read("system a.(b.0);", Ccs), "system a.b.0;\n");
    assert_eq!(read("system (P \\ {a}) \\ {b};", Ccs), "system P \\ {a} \\ {b};\n");
    assert_eq!(read("system ((((P))));", Ccs), "system P;\n");
}

#[test]
fn a_semicolon_ends_an_item_where_another_begins() {
    assert_eq!(read("P = a.0; Q = P; R; system P; Q; check deadlock;", Ccs).lines().count(), 4);
    assert_eq!(read("P = (a.0;\nP) + b.0;", Ccs), "P = a.0; P + b.0;\n");
    assert_eq!(read("S = a@x;\ncheck@y; system S;", Chor), "S = a@x; check@y;\nsystem S;\n");
}

#[test]
fn properties_are_parsed() {
    let text = "check p = always (!did 'a | can tau & !(terminated | did b));\n";
    assert_eq!(read(text, Ccs), text.replace("always (", "always ").replace("b));", "b);"));
    assert_eq!(read("check deadlock;check d = deadlock;", Ccs), "check deadlock;\ncheck d = deadlock;\n");
    assert_eq!(
        read("check p=eventually did a@x&can b@[x,y];", Chor),
        "check p = eventually did a@x & can b@[x,y];\n"
    );
}

#[test]
fn ltl_properties_are_parsed() {
    for formula in
        ["G (did a -> F did b)", "[[tau]] <<true>> (!can 'a W terminated)", "(F did a) <-> !did b R X did c"]
    {
        let text = format!("check p = ltl {formula};\n");
        assert_eq!(read(&text, Ccs), text);
    }
    for formula in ["[[a@[x,y]]] (did check U can check@x)", "[[check]] <<always@y>> !did ltl"] {
        let text = format!("check p = ltl {formula};\n");
        assert_eq!(read(&text, Chor), text);
    }
    // Outside formulas, `X F G U R W` are valid process names.
    assert_eq!(read("G = a.F; F = b.G; system G | U; check p = ltl G did a;", Ccs).lines().count(), 4);
    assert_eq!(codes("check p = ltl G (did a;", Ccs), ["E0310"]);
    assert_eq!(codes(&format!("check p = ltl {}did a;", "X ".repeat(100_000)), Ccs), ["E0306"]);
}

#[test]
fn checks_of_choreographies_name_actions_by_reserved_words() {
    for words in [
        "did check",
        "can system & !did always",
        "did terminated | can can",
        "!(did deadlock | did did) & can eventually",
        "did check@x & did system@[x,y] & did tau & can tau@x",
    ] {
        let text = format!("check c = always {words};\n");
        assert_eq!(read(&text, Chor), text);
    }
    assert_eq!(codes("system check@x; check c = always did && did a;", Chor), ["E0308"]);
    // A missing action is still reported, and CCS does not accept reserved words as actions.
    assert_eq!(codes("system a@x; check c = always did\ncheck deadlock;", Chor), ["E0305", "E0308"]);
    assert_eq!(codes("system a@x; check c = always did check\ncheck deadlock;", Chor), ["E0309"]);
    assert_eq!(codes("system a.0; check c = always did check;", Ccs), ["E0305"]);
}

#[test]
fn parsing_resumes_after_an_error() {
    assert_eq!(codes("P = a + ; Q = b; system P; check x = did;", Ccs), ["E0313", "E0308", "E0313", "E0319"]);
    assert_eq!(codes("system a.0\ncheck deadlock", Ccs), ["E0309", "E0309"]);
    assert_eq!(print(&parse("P = a; system P", Ccs).model), "P = a.0;\nsystem P;\n");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn depth_is_limited_and_length_is_not() {
    let nested = |depth: usize| format!("system {}a.0{};", "(".repeat(depth), ")".repeat(depth));
    assert_eq!(codes(&nested(MAX_DEPTH), Ccs), [""; 0]);
    assert_eq!(codes(&nested(MAX_DEPTH + 1), Ccs), ["E0306"]);
    assert_eq!(codes(&nested(1_000_000), Ccs), ["E0306"]);
    let loops = |depth: usize| format!("system {}a@x{};", "*(".repeat(depth), ")".repeat(depth));
    assert_eq!(codes(&loops(MAX_DEPTH), Chor), [""; 0]);
    assert_eq!(codes(&loops(100_000), Chor), ["E0306"]);
    let negations = |depth: usize| format!("check c = always {}did a;", "!".repeat(depth));
    assert_eq!(codes(&negations(MAX_DEPTH), Ccs), [""; 0]);
    assert_eq!(codes(&negations(100_000), Ccs), ["E0306"]);
    // The hint must not suggest naming subformulas, which is impossible.
    let help = |text: &str| parse(text, Ccs).diagnostics.into_iter().find_map(|diagnostic| diagnostic.help);
    let [of_process, of_formula] = [&nested(MAX_DEPTH + 1), &negations(MAX_DEPTH + 1)].map(|text| help(text));
    assert!(of_process.is_some_and(|help| help.contains("separate definitions")));
    assert!(of_formula.is_some_and(|help| help.contains("redundant parentheses")));
    let many = "!(".repeat(MAX_DEPTH / 2) + "did a" + &")".repeat(MAX_DEPTH / 2);
    assert_eq!(codes(&format!("check c = always {many} & ({many}) | !!{many};"), Ccs), ["E0306"]);
    assert_eq!(codes(&format!("check c = always {many} & {many} | {many};"), Ccs), [""; 0]);
    for long in ["a.", "a.0 + ", "a.0; ", "a.0 | ", "P \\ {a}; ", "a.0 |[a]| "] {
        assert_eq!(codes(&format!("system {}a.0;", long.repeat(20_000)), Ccs), [""; 0], "{long}");
    }
    assert_eq!(codes(&format!("system P{};", " \\ {a}".repeat(20_000)), Ccs), [""; 0]);
}

#[test]
fn the_number_of_messages_is_limited() {
    assert_eq!(codes(&"system $;".repeat(1000), Ccs).len(), MAX_DIAGNOSTICS + 1);
    assert_eq!(codes(&"system a;".repeat(1000), Ccs).last(), Some(&"E0307"));
}

/// Loading a file never gives this hint, because it recognizes the syntax of the Concurrency Workbench.
#[test]
fn the_keyword_agent_gets_a_hint() {
    let found = format!("{:?}", parse("agent P = a.P;", Ccs).diagnostics);
    assert!(found.contains("`P = a.P;`"), "{found}");
}
