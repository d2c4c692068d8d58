//! Tests of the parser and its error recovery.

use paramcheck_text::reading::MAX_DIAGNOSTICS;
use pretty_assertions::assert_eq;

use super::{parse, parse_property, parse_safety};
use crate::ast::Item;
use crate::ast::data::{Kind, SafetyKind};
use crate::print;

/// Parses a valid text and returns its canonical form.
fn read(text: &str) -> String {
    let parsed = parse(text);
    assert_eq!(parsed.diagnostics, [], "{text}");
    print(&parsed.model)
}

/// Returns the codes of a text's diagnostics.
fn codes(text: &str) -> Vec<&'static str> {
    parse(text).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

/// Checks that `text` has errors with the `expected` codes, and parses to the same tree as `meant`.
#[track_caller]
fn repaired(text: &str, expected: &[&str], meant: &str) {
    assert_eq!(codes(text), expected, "{text}");
    assert_eq!(print(&parse(text).model), read(meant), "{text}");
}

#[test]
fn parts_of_a_body_may_be_left_out() {
    for text in ["A() <- B();", "A() <- (B());", "A() <- <> (B());", "A() <- (B(),);", "A() ← B();;"] {
        assert_eq!(read(text), "A() <- (B());\n");
    }
}

#[test]
fn binders_in_a_row_are_one_list() {
    let canonical = "A() <- new x, y, z . (B(x, y, z));\n";
    for text in [
        "ν x ν y, z .",
        "new x new y new z .",
        "new x . new y, z .",
        "ν x, y, ν z .",
        "new x, y, z, .",
        "νx νy νz .",
        "νx, y ν z.",
        "νx, νy, new z .",
        "\u{1d708}x νy, z .",
    ] {
        assert_eq!(read(&format!("A() <- {text} B(x, y, z);")), canonical, "{text}");
    }
}

#[test]
fn only_a_variable_may_be_attached_to_a_binder() {
    assert_eq!(read("A() <- νx();"), read("A() <- (νx());"));
    for text in ["A() <- ν1 . B();", "A() <- νnew . B();", "A() <- νν . B();"] {
        assert!(!codes(text).is_empty(), "{text}");
    }
}

#[test]
fn ports_may_be_joined_by_a_dot() {
    assert_eq!(read("A(x) <- ⟨out(x)·in(y)⟩ B(x);"), read("A(x) <- <out(x) in(y)> (B(x));"));
}

#[test]
fn alternatives_have_their_own_parts() {
    let text = "T(x) <- new y . <p(x, y)> (Node[a, b](x), T(y)) | forbid <a(x) + N.b(x)> forbid m <c(x)> \
                (Node[*](x));";
    let parsed = parse(text);
    assert!(parsed.diagnostics.is_empty());
    let [Item::Rule(rule)] = parsed.model.items.as_slice() else { panic!("not one rule") };
    assert_eq!(rule.bodies.len(), 2);
    assert_eq!(rule.bodies[0].fresh.len(), 1);
    assert_eq!(rule.bodies[1].forbids.len(), 2);
    assert_eq!(
        &text[rule.bodies[0].span.start..rule.bodies[0].span.end],
        "new y . <p(x, y)> (Node[a, b](x), T(y))"
    );
    assert_eq!(&text[rule.span.start..rule.span.end], text.trim_end_matches(';'));
}

#[test]
fn negation_binds_tightest_then_and_then_or() {
    let (safety, _) = parse_safety("e = !#a >= 1 & deadlock | b & c", SafetyKind::Error);
    let Kind::Or(disjuncts) = safety.unwrap().body.kind else { panic!() };
    let Kind::And(conjuncts) = &disjuncts[0].kind else { panic!() };
    let Kind::Not(negated) = &conjuncts[0].kind else { panic!() };
    assert_eq!(print::one_line(negated), "#a >= 1");
    assert_eq!(print::one_line(&disjuncts[1]), "b & c");
}

#[test]
fn an_atom_of_ltl_is_an_expression_up_to_a_connective() {
    for (formula, atoms, text) in [
        ("G F (n == 0)", 1, "G F n == 0"),
        ("G ((n + 1) * 2 > m -> F (-n < 0))", 2, "G ((n + 1) * 2 > m -> F (-n < 0))"),
        ("((a | b) == c) U (a | b)", 3, "(a | b) == c U (a | b)"),
        ("R + W > 2 W 2 <= #busy <-> p.x[0]", 3, "R + W > 2 W 2 <= #busy <-> p.x[0]"),
        ("(exists p in T: p.a & p.b) & X s == []", 2, "(exists p in T: p.a & p.b) & X s == []"),
        ("G forall p in T: p.a => p.b", 1, "G (forall p in T: p.a => p.b)"),
        ("(n == if a then 0 else 1) | next(p, q)", 2, "(n == if a then 0 else 1) | next(p, q)"),
    ] {
        let (property, diagnostics) = parse_property(&format!("p = {formula}"));
        assert!(diagnostics.iter().all(|found| found.code.id == "W1301"), "{formula}: {diagnostics:?}");
        let property = property.unwrap();
        assert_eq!((property.formula.atoms().len(), property.text.as_str()), (atoms, text));
    }

    for formula in [
        "F -n < 0",
        "exists p in T: p.a & b U c",
        "forall p in T: F p.a",
        "G T#1.n == 0",
        "(F a) == b",
        "G (n +",
    ] {
        assert_eq!(parse_property(&format!("p = {formula}")).1.len(), 1, "{formula}");
    }
}

#[test]
fn critical_is_the_name_of_an_error_in_formulas() {
    assert_eq!(read("error e = critical |\n critical;"), "error e = critical | critical;\n");
    assert_eq!(codes("error e = deadlock |\ncritical busy;\nerror f = deadlock;"), ["E0110"]);
}

#[test]
fn operator_precedence_in_formulas_over_components() {
    let same = |text: &str, expected: &str| {
        assert_eq!(
            read(&format!("error e = wsks {{ {text} }};")),
            format!("error e = wsks {{ {expected} }};\n")
        );
    };
    // From highest to lowest precedence: `!`, `&`, `|`, arrows, quantifiers.
    same("((!(a = b)) & (c = d)) | (e = f)", "!a = b & c = d | e = f");
    same("((a = b) & (c = d)) => ((a = b) | (c = d))", "a = b & c = d => a = b | c = d");
    same("a = b => (c = d => (e = f))", "a = b => c = d => e = f");
    same("(a = b => c = d) => e = f", "(a = b => c = d) => e = f");
    same("(a = b => c = d) <=> (e = f | a = b)", "(a = b => c = d) <=> e = f | a = b");
    // The scope of a quantifier extends to the end, or to the enclosing parenthesis.
    same("ex1 x: (x = y & (all2 X: (x in X | true)))", "ex1 x: x = y & all2 X: x in X | true");
    same("(ex1 x: x = y) & z = z", "(ex1 x: x = y) & z = z");
    same("!(ex1 x: x = y) | z = z", "!(ex1 x: x = y) | z = z");
    same("~ex1 x: x = y | z = z", "!ex1 x: x = y | z = z");
    same("(a = b & ex1 x: x = y) | z = z", "a = b & (ex1 x: x = y) | z = z");
    same("a = b => (ex1 x: c = d <=> e = f)", "a = b => ex1 x: c = d <=> e = f");
    same("(a = b | ex1 x: c = d) <=> e = f", "a = b | (ex1 x: c = d) <=> e = f");
    same("a ~= b & T.s sub X & x notin T.s", "a != b & T.s sub X & x notin T.s");
    // Keywords are contextual.
    same("ex1 x: x in in & x in true & true", "ex1 x: x in in & x in true & true");
    // A formula can be an operand of an error condition.
    assert_eq!(
        read("error e = !wsks{true}&(#a >= 1|wsks { ex1 x: x in a });"),
        "error e = !wsks { true } & (#a >= 1 | wsks { ex1 x: x in a });\n"
    );
    let kept =
        "error e =\n    wsks { // all\n    ex1 x: // one\n    x in a\n    // or\n    | x in b }; // done\n";
    assert_eq!(crate::format(kept).unwrap(), kept);
}

#[test]
fn an_error_in_a_formula_over_components_leaves_the_rest() {
    repaired("error e = wsks { ex1 x: & }; A() <- B();", &["E0110"], "error e = wsks { true }; A() <- B();");
    repaired("error e = wsks { ex1 x x in a } & b;", &["E0126"], "error e = wsks { ex1 x: x in a } & b;");
    repaired("error e = wsks { busy(x) } & b;", &["E0128"], "error e = wsks { true } & b;");
    repaired("error e = wsks { a = b; } ;", &["E0110"], "error e = wsks { a = b };");
    repaired("error e = wsks { a = b;\nA() <- B();", &["E0103"], "error e = wsks { a = b }; A() <- B();");
    repaired("error e = wsks { (a = b }; A() <- B();", &["E0112"], "error e = wsks { a = b }; A() <- B();");
    repaired("error e = wsks { a = b ) }; A() <- B();", &["E0113"], "error e = wsks { a = b }; A() <- B();");
    repaired("error e = wsks { a = b error f = c;", &["E0103"], "error e = wsks { a = b }; error f = c;");
    repaired("error e = wsks { a = b => c = d <=> e = f };", &["E0129"], "error e = wsks { true };");
    repaired(
        "error e = wsks { forall X, y: X sub y };",
        &["E0127"],
        "error e = wsks { all2 X, y: X sub y };",
    );
    repaired("error e = wsks { ex1 x y: x -> y == x };", &["E0114", "E0128"], "error e = wsks { true };");
    repaired("error e = wsks { ex1 x: x not in a };", &["E0128"], "error e = wsks { ex1 x: x notin a };");
    repaired(
        "error e = wsks { {a = b} & c = d }; A() <- B();",
        &["E0110"],
        "error e = wsks { true }; A() <- B();",
    );
    assert_eq!(codes("error e = wsks { ex1 in: in in a };"), ["E0106"]);
}

#[test]
fn an_error_in_one_item_leaves_the_others() {
    repaired("system P Q R; A() <- B();", &["E0110"], "A() <- B();");
    repaired("A() <- * B(); C() <- D();", &["E0110"], "C() <- D();");
    repaired("A( <- ) B() C() <- D();", &["E0110"], "C() <- D();");
    repaired("error e = (#a >= ; component C { }", &["E0110"], "component C { }");
    repaired("$ ; A() <- B();", &["E0101"], "A() <- B();");
    repaired("A() <- B() error e = deadlock;", &["E0111"], "A() <- B(); error e = deadlock;");
    repaired("component C { a -> b }", &["E0111"], "component C { a -> b; }");
}

#[test]
fn an_error_in_one_statement_leaves_the_others() {
    repaired(
        "component C { states a, b; init ,; a -p-> ; b -q-> a; final *; }",
        &["E0110", "E0110"],
        "component C { states a, b; b -q-> a; final *; }",
    );
    repaired(
        "component C { states a; init a\n a -> a\n a -p-> a }",
        &["E0111"; 3],
        "component C { states a; init a; a -> a; a -p-> a; }",
    );
    repaired("component C { init a; A() <- B();", &["E0112"], "component C { init a; } A() <- B();");
    repaired(
        "component C { init a; error e = deadlock;",
        &["E0112"],
        "component C { init a; } error e = deadlock;",
    );
}

#[test]
fn typos_are_parsed_as_intended() {
    repaired("A(x) = B(x);", &["E0115"], "A(x) <- B(x);");
    repaired("A <- B();", &["E0110"], "A() <- B();");
    repaired("A() <- new x B(x);", &["E0116"], "A() <- new x . B(x);");
    repaired("A() <- new x, y <p(x)> B(x);", &["E0116"], "A() <- new x, y . <p(x)> B(x);");
    repaired("A() <- <p(x), q(y)> B(x);", &["E0121"], "A() <- <p(x) q(y)> B(x);");
    repaired("A() <- B(x), C(x), D(x);", &["E0119"], "A() <- (B(x), C(x), D(x));");
    repaired("A() <- (B(x) C(x));", &["E0114"], "A() <- (B(x), C(x));");
    repaired("A() <- <p(x q(y) (B(x);", &["E0112"; 3], "A() <- <p(x) q(y)> (B(x));");
    repaired("A() <- (B(x)) forbid <a(x)> <p(x)>;", &["E0120"; 2], "A() <- <p(x)> forbid <a(x)> (B(x));");
    repaired("A() <- B() || C();", &["E0123"], "A() <- B() | C();");
    repaired(
        "component C { a p-> b; a -p> b; a -p- > b; }",
        &["E0117"; 3],
        "component C { a -p-> b; a -p-> b; a -p-> b; }",
    );
}

#[test]
fn reserved_words_are_reported_and_taken_as_names() {
    let text =
        "component init { states new, a; new -error-> a; }\nA() <- <link(x)> forbid final <a(x)> B(x);";
    assert_eq!(codes(text), ["E0106"; 6]);
    assert!(print(&parse(text).model).contains("new -error-> a;"));
    // At the start of a line, a reserved word more likely starts a statement.
    let shown = print(&parse("component C { states a,\ninit\n a;\n}").model);
    assert_eq!(shown, "component C {\n    states a;\n    init a;\n}\n");
}

#[test]
fn bounds_are_64_bit_numbers() {
    assert_eq!(read("error e = #a < 9223372036854775807;"), "error e = #a < 9223372036854775807;\n");
    assert_eq!(codes("error e = #a < 9223372036854775808;"), ["E0105"]);
}

#[test]
fn nesting_is_bounded() {
    paramcheck_test_support::on_a_large_stack(read_nested_conditions);
}

fn read_nested_conditions() {
    let nested = |depth: usize| format!("error e = {}a{};", "(".repeat(depth), ")".repeat(depth));
    assert!(codes(&nested(100)).is_empty());
    assert_eq!(codes(&nested(101)), ["E0107"]);
    assert_eq!(codes(&format!("error e = {}a;", "!".repeat(100_000))), ["E0107"]);
    let alternating = |pairs: usize| format!("error e = {}a{};", "!(a & ".repeat(pairs), ")".repeat(pairs));
    assert_eq!(read(&alternating(33)).matches('!').count(), 33);
    assert_eq!(codes(&alternating(34)), ["E0107"]);
    // Sibling negations do not add to the depth.
    assert!(codes(&format!("error e = {}a;", "!(a) & ".repeat(1000))).is_empty());
    let (definition, diagnostics) = parse_safety(&format!("e = {}a", "!(".repeat(5000)), SafetyKind::Error);
    assert!(definition.is_none() && diagnostics.len() == 1);
}

#[test]
fn the_number_of_diagnostics_is_bounded() {
    let text = "A() = B();\n".repeat(500);
    let parsed = parse(&text);
    assert_eq!(parsed.model.items.len(), 500);
    assert_eq!(parsed.diagnostics.len(), MAX_DIAGNOSTICS + 1);
    assert_eq!(parsed.diagnostics.last().unwrap().code.id, "E0108");
    let fewer = parse(&"A() = B();\n".repeat(MAX_DIAGNOSTICS));
    assert!(fewer.diagnostics.iter().all(|diagnostic| diagnostic.code.id == "E0115"));
}

#[test]
fn diagnostics_are_in_source_order() {
    let parsed = parse("A() = B();\n$\nsystem P Q;\ncritical #a;\n/*");
    let starts: Vec<usize> = parsed.diagnostics.iter().map(|d| d.labels[0].span.start).collect();
    assert_eq!(starts.len(), 5);
    assert!(starts.is_sorted());
}

#[test]
fn slips_around_guards_and_parameters_are_repaired() {
    let meant = "component N { a -> a when b; a -> a; }";
    repaired("component N { a -> a when b\n a -> a; }", &["E0111"], meant);
    repaired("action a(i: P; j: Q);", &["E0110"], "action a(i: P, j: Q);");
    repaired("system many P[n := 1];", &["E0110"], "system many P[n = 1];");
    assert_eq!(read("system\nring\nmany\nP\nby\nnext;"), "system ring many P by next;\n");
}

/// Each mistake gets one diagnostic, and the rest of the text is parsed.
#[test]
fn lists_of_states_in_other_notations_are_read() {
    let component = |states: &str, init: &str| {
        format!("component N {{ states {states}; init {init}; final a; a -p-> b; b -q-> a; }}\n")
    };
    let meant = component("a, b", "a");
    for states in ["= {a, b}", "{a, b}", "= a, b", ": a, b", "[a, b]", "= [a, b]", "(a, b)", ": { a, b }"] {
        repaired(&component(states, "a"), &["E0110"], &meant);
    }
    for init in ["= a", "{a}", "= {a}", ": a", "[a]", "(a)"] {
        repaired(&component("a, b", init), &["E0110"], &meant);
    }
    repaired(
        "component N { states {a, b} init a; }",
        &["E0110", "E0111"],
        "component N { states a, b; init a; }",
    );
    // The closing brace of the component is not mistaken for that of the list.
    repaired(
        "component N { states {a, b }\nA() <- N(x);",
        &["E0110", "E0111"],
        "component N { states a, b; }\nA() <- N(x);",
    );
}

/// Braces in the style of other languages do not end a component.
#[test]
fn braces_within_a_component_are_skipped_as_a_whole() {
    for statement in ["{ a -p-> b; }", "a { go p; }", "init a { x; { y; } z }", "on p { a = b; };"] {
        let text = format!("component N {{ states a, b; {statement}\n a -p-> b; }}\nA() <- N(x);");
        let parsed = parse(&text);
        assert_eq!(parsed.diagnostics.len(), 1, "{text}: {:?}", parsed.diagnostics);
        assert!(print(&parsed.model).contains("a -p-> b;\n}\n\nA() <- (N(x));"), "{text}");
    }
}

/// Returns the code and the help text of the only diagnostic for an error definition.
#[track_caller]
fn help(formula: &str) -> String {
    let parsed = parse(&format!("error e = {formula};\nerror f = deadlock;"));
    let [diagnostic] = parsed.diagnostics.as_slice() else { panic!("{formula}: {:?}", parsed.diagnostics) };
    assert!(print(&parsed.model).contains("error f"), "{formula}");
    format!("{} {}", diagnostic.code.id, diagnostic.help.clone().unwrap_or_default())
}

#[test]
fn conditions_in_other_notations_get_a_hint() {
    for (formula, code, hint) in [
        ("exists x . busy(x)", "E0110", "`exists j in"),
        ("exists x : busy(x)", "E0110", "`exists j in"),
        ("forall x . busy(x)", "E0110", "`forall i, j in"),
        ("some busy", "E0111", "`exists j in"),
        ("no busy", "E0111", "`forall i, j in"),
        ("#idle >= 1 & all busy", "E0111", "`forall i, j in"),
        ("two busy", "E0111", "#busy >= 2"),
        ("Node.busy(x)", "E0111", "#busy >= 2"),
        ("Node#1.want", "E0110", "`#Node.want >= 1`"),
        ("#Node#1.want >= 1", "E0110", "`#Node.want >= 1`"),
        ("#busy =< 1", "E0122", "`<=`"),
        ("#busy <> 1", "E0122", "`!=`"),
    ] {
        let help = help(formula);
        assert!(help.starts_with(code) && help.contains(hint), "{formula}: {help}");
    }
    // The keywords of other notations are valid names here.
    for text in ["error all = deadlock;", "error e = all & some;", "error e = no | (any);"] {
        assert_eq!(codes(text), [""; 0], "{text}");
    }
    for text in ["error e = all\nA() <- B();", "error e = any\nerror f = deadlock;"] {
        assert_eq!(codes(text), ["E0111"], "{text}");
    }
    assert_eq!(codes("error e = all and any;"), ["E0123"]);
    // A rule head after a missing formula is not mistaken for a predicate in the formula.
    assert_eq!(codes("error e =\nA() <- B();").len(), 1);
}

#[test]
fn a_state_may_be_named_like_a_word_of_its_property() {
    for form in ["a ~>", "a ~> some", "possible", "possible some", "always eventually", "eventually some"] {
        for state in ["some", "by", "not"] {
            for hints in ["", " by h", " by by", " by left", " by above, some"] {
                let text = format!("live l = {form} {state}{hints};\n");
                assert_eq!(read(&text), text);
            }
        }
    }

    for relation in ["left of", "above"] {
        let text = format!("error e = some by {relation} some by;\n");
        assert_eq!(read(&text), text);
    }
}

#[test]
fn a_missing_semicolon_after_hints_is_repaired() {
    for form in ["a ~> b", "possible a", "possible a, b", "always eventually a, b"] {
        let next = "live m = a ~> b;";
        let text = format!("live l = {form} by h\n{next}");
        repaired(&text, &["E0111"], &format!("live l = {form} by h;\n{next}"));
    }
}

#[test]
fn a_mistake_in_the_hints_is_not_blamed_on_the_states() {
    for (hints, code) in [("h h", "E0114"), ("", "E0110")] {
        assert_eq!(codes(&format!("live l = possible a, b by {hints};")), [code]);
    }
}

#[test]
fn a_condition_may_begin_with_a_variable_named_by() {
    let conditions =
        ["exists by in P: by.x", "forall by in P: by.x", "if by then a else b", "if by then (a | b) else c"];
    for modality in ["possible", "eventually", "always eventually"] {
        for condition in conditions {
            for hints in ["", " by h"] {
                let text = format!("live l = {modality} {condition}{hints};\n");
                assert_eq!(codes(&text), [""; 0], "{text}");
            }
        }
    }
}
