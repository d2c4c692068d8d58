use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::random::Random;
use paramcheck_driver::codes::explanation;
use paramcheck_rewriting_protocol::lower::lower;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::{parse, print};
use paramcheck_test_support::corpus;
use paramcheck_text::diagnostic::Diagnostic;
use pretty_assertions::assert_eq;

use super::{Imported, import};
use crate::codes::{CUBICLE_SYNTAX, CUBICLE_UNSUPPORTED};

const DECLARATIONS: &str = "type t = P | Q  type data  var X : t  var Y : t  var D : data  var Turn : proc
    array A[proc] : t  array B[proc] : t  array F[proc] : bool  array M[proc, proc] : bool\n";

/// Returns the names and texts of our Cubicle files, and of Cubicle's examples if they are available.
fn examples() -> Vec<(String, String)> {
    let mut all = Vec::new();
    for folder in corpus::available(&["tests/cases/rewriting/cubicle", "tests/upstream/cubicle"]) {
        for name in corpus::models(folder) {
            let source = corpus::read(&format!("{folder}/{name}"));
            all.push((name, source.text));
        }
    }
    assert!(all.len() >= 7);
    all
}

/// Checks that the printed model parses to the same tree with the same number of comments. Returns the errors of
/// lowering the tree.
fn lowering_errors(imported: &Imported) -> Vec<Diagnostic> {
    let text = imported.print();
    let parsed = paramcheck_test_support::on_a_large_stack(|| parse(&text));
    assert_eq!(parsed.diagnostics, [], "{text}");
    assert_eq!(shape(&parsed.model), shape(&imported.model), "{text}");
    assert_eq!(parsed.comments.len(), imported.comments.len(), "{text}");
    let constants = Constants::of(&imported.model, &BTreeMap::new()).unwrap();
    lower(&imported.model, &constants).diagnostics.into_iter().filter(Diagnostic::is_error).collect()
}

/// Returns the debug form of a tree without its spans.
fn shape(tree: &impl std::fmt::Debug) -> String {
    let text = format!("{tree:?}");
    let mut parts = text.split("Span {");
    parts.next().into_iter().chain(parts.map(|part| part.split_once('}').unwrap().1)).collect()
}

/// Returns the translation of a valid file on one line, without comments.
fn translated(text: &str) -> String {
    let imported = import(text).unwrap_or_else(|errors| panic!("{text}: {errors:#?}"));
    assert_eq!(lowering_errors(&imported), [], "{}", imported.print());
    print(&imported.model).split_whitespace().join(" ")
}

/// Checks the translation of the declarations after those of the variables.
#[track_caller]
fn check(text: &str, expected: &str) {
    let found = translated(&format!("{DECLARATIONS} init {{ X = P }} {text}"));
    assert_eq!(found.split_once("system many Proc; ").unwrap().1, expected.split_whitespace().join(" "));
}

/// Checks that the only error has this code, and starts at the `@` of `marked`.
#[track_caller]
fn check_error(marked: &str, code: &str, message: &str) {
    let errors = import(&marked.replace('@', "")).unwrap_err();
    let [error] = &errors[..] else { panic!("{marked}: {errors:#?}") };
    assert_eq!((error.code.id, Some(error.span().start)), (code, marked.find('@')), "{marked}: {error:?}");
    assert!(error.message.contains(message), "{marked}: {}", error.message);
}

#[test]
fn the_examples_are_imported_and_printed() {
    for (name, text) in examples() {
        let imported = import(&text).unwrap_or_else(|errors| panic!("{name}: {errors:#?}"));
        assert_eq!(lowering_errors(&imported), [], "{name}");
    }
}

#[test]
fn quantifiers_extend_to_the_right_but_not_and_else_do_not() {
    check(
        "unsafe (x) { not X = P && forall_other j. F[j] = True && Y = P || X = Q }
         unsafe { if X = P then Y = P else Y = Q && not exists x <> y. F[x] = False && x < y }
         invariant (x y z) { X = P => Y = P <=> F[x] <> True => x <= y || y >= z || z > Turn }",
        "error unsafe1 = exists x in Proc: !(X == P) & (forall j in other Proc: j.F & Y == P | X == Q);
         error unsafe2 = (if X == P then Y == P else Y == Q) & !(exists x, y in Proc: x != y & !x.F & x left of y);
         error invariant1 = exists x, y, z in Proc: x != y & x != z & y != z
             & (X == P => (Y == P <=> (!x.F => !(x right of y) | !(y left of z) | z right of Turn)));",
    );
}

#[test]
fn forall_other_excludes_exactly_the_parameters() {
    check(
        "predicate alone (q) { forall_other j. M[q, j] = False }
         transition none0 () requires { alone(Turn) && forall_other j. F[j] = True } {}
         transition two (i k) requires { alone(Turn) && forall_other j. exists_other l. M[j, l] = True } {}",
        "def alone(q: Proc) = forall j in Proc: !q.M[j];
         def alone'2(q: Proc, _p: Proc, _p': Proc) = forall j in Proc: j != _p & j != _p' => !q.M[j];
         action none0() when alone(Turn) & (forall j in Proc: j.F);
         action two(i, k: Proc) when i != k & alone'2(Turn, i, k)
             & (forall j in other Proc: exists l in Proc: l != i & l != k & j.M[l]);",
    );
}

#[test]
fn a_predicate_becomes_a_definition_for_each_type() {
    check(
        "predicate same (a, b) { a = b }  predicate unused (a) { a = Nothing }  predicate calm () { same(X, Y) }
         unsafe (x) { calm() && same(x, Turn) && same(A[x], P) }",
        "def same(a: t, b: t) = a == b; def same'2(a: Proc, b: Proc) = a == b; def calm = same(X, Y);
         error unsafe1 = exists x in Proc: calm & same'2(x, Turn) & same(x.A, P);",
    );
}

#[test]
fn a_case_needs_a_loop_unless_it_only_selects_parameters() {
    check(
        "transition t (i k) {
             A[j] := case | j = i : B[j] | k = j : Q | _ : A[j];
             F[j] := case | j = Turn : True | _ : F[j];
             M[x, y] := case | x = i : False | _ : M[y, x];
             X := case | Y = P : Q | _ : X;
             D := . }
         transition t (i) { A[j] := case | j = i : P | _ : B[j] }
         transition t (i) { A[j] := case | j = i : P | j = i : Q | _ : A[j] }",
        "action t(i, k: Proc) when i != k { i.A := i.B; k.A := Q;
             for j in Proc { j.F := if j == Turn then true else j.F; }
             for j, y in Proc { j.M[y] := if j == i then false else y.M[j]; }
             X := if Y == P then Q else X; D := any; }
         action t_2(i: Proc) { for j in Proc { j.A := if j == i then P else j.B; } }
         action t_3(i: Proc) { for j in Proc { j.A := if j == i then P else if j == i then Q else j.A; } }",
    );
}

#[test]
fn a_case_without_a_default_can_give_any_value() {
    check(
        "transition t (i) { A[j] := case | j = i : P | F[j] = True : Q }
         transition swap () { X := case | Y = P : Y; Y := X }",
        "action t(i: Proc) { for j in Proc { if j == i | j.F { j.A := if j == i then P else Q; } else { j.A := any; } } }
         action swap() { let X' = Y; let X'' = Y == P; Y := X; if X'' { X := X'; } else { X := any; } }",
    );
}

#[test]
fn reads_come_before_writes() {
    check(
        "predicate on () { X = P }
         transition chain (i) { X := Q; Y := case | on() : P | _ : Q; A[i] := Y }
         transition swap () { X := Y; Y := X }
         transition cells (i k) { A[j] := case | j = i : A[k] | j = k : A[i] | _ : A[j] }
         transition arrays () { A[j] := case | _ : B[j]; B[j] := case | _ : A[j] }
         transition mixed (i) { let old = X in A[j] := case | _ : X; X := A[i]; Y := old }",
        "def on = X == P;
         action chain(i: Proc) { i.A := Y; Y := if on then P else Q; X := Q; }
         action swap() { let X' = Y; Y := X; X := X'; }
         action cells(i, k: Proc) when i != k { let A' = k.A; k.A := i.A; i.A := A'; }
         action arrays() { for j in Proc { let A' = j.B; let B' = j.A; j.A := A'; j.B := B'; } }
         action mixed(i: Proc) { let old = X; let X' = i.A; Y := old; for j in Proc { j.A := X; } X := X'; }",
    );
}

#[test]
fn names_that_would_clash_get_primes() {
    check(
        "predicate left (link) { A[link] = P }
         transition error (self left) requires { left(self) && forall self. left(self) } { let any = X in Y := any }",
        "def left'(link': Proc) = link'.A == P;
         action error'(self', left'': Proc) when self' != left'' & left'(self') & (forall self'' in Proc: left'(self''))
             { let any' = X; Y := any'; }",
    );
}

#[test]
fn a_parameter_may_have_a_built_in_name() {
    for name in ["any", "bool", "deadlock", "fault", "int", "nat", "none", "proc", "real", "self"] {
        translated(&format!("{DECLARATIONS} init {{ X = P }} unsafe ({name}) {{ F[{name}] = True }}"));
    }
}

#[test]
fn a_file_without_behavior_keeps_its_last_comment() {
    let imported = import("array F[proc] : bool\ninit (z) { F[z] = True }\n(* unfinished *)").unwrap();
    assert!(imported.print().ends_with("/* unfinished */\n"), "{}", imported.print());
}

#[test]
fn constants_in_init_become_initial_values() {
    assert_eq!(
        translated(
            "type states = P | Q  var Home : proc  const C : states  array R[proc] : proc  array M[proc, proc] : bool
             array N[proc, proc] : states
             init (x y) { x <> Home && (M[x, x] = True && P = N[y, x]) && N[x, y] = Q && R[y] = y }"
        ),
        "type states' = {P, Q}; var Home: Proc? = none; var C: states' = any; \
         component Proc { var R: Proc? = any; var M[Proc]: bool = any; var N[Proc]: states' = P; } system many Proc; \
         init forall x in Proc: x.M[x]; init forall x, y in Proc: x.N[y] == Q; init forall y in Proc: y.R == y;"
    );
}

#[test]
fn integers_get_a_type_that_loses_no_behavior() {
    let int = |text: &str| {
        translated(&format!("var N : int  var K : int  {text}")).split(';').next().unwrap().to_owned()
    };
    assert_eq!(
        int("init { N = 1 && K = -1 }  transition t () requires { N < K } { N := 4 }"),
        "type int = -1..4"
    );
    assert_eq!(int("init { N = 1 }  unsafe { K > 3 }"), "type int = 0..4");
    assert_eq!(int("init { N = 1 && K = 2 }  transition t () { N := . }"), "type int = 0..3");
    assert_eq!(int("init { N < K }"), "type int ordered");
    assert_eq!(int("init { N = 1 }  unsafe { N = K }"), "type int ordered");
    assert_eq!(int("init { N = 1 && K = 1 }  transition t () { N := N - 2 * K }"), "type int ordered");
}

#[test]
fn comments_stay_with_their_declarations() {
    let text = "(* types (* nested *) */ *)\ntype t = P | Q\n(* first *)\narray A[proc] : t (* after A *)\n\
        (* shared *)\nvar X : t\narray B[proc] : t (* after B *)\n\ninit (z) { A[z] = P }\n\n\
        (* step *)\ntransition t (i) {\n  (* inside *)\n  X := Q }\n";
    let expected = "/* types (* nested *) *| */\ntype t = {P, Q};\n\n/* shared */\nvar X: t = any;\n\n\
        component Proc {\n    /* first */\n    var A: t = P; /* after A */\n    var B: t = any; /* after B */\n}\n\n\
        system many Proc;\n\n/* step */\naction t(i: Proc) {\n    /* inside */\n    X := Q;\n}\n";
    assert_eq!(import(text).unwrap().print(), expected);
}

#[test]
fn a_value_that_is_no_process_is_never_an_index() {
    for text in [
        "transition t () requires { F[@Turn] = False } { X := Q }",
        "transition t (i) { F[i] := M[i, @Turn] }",
        "transition t () { let h = Turn in F[@h] := True }",
        "predicate off (p) { F[p] = False }  transition t () requires { off(@Turn) } { X := Q }",
    ] {
        check_error(&format!("{DECLARATIONS} init (z) {{ Turn <> z }} {text}"), "E1202", "as an index");
        translated(&format!("{DECLARATIONS} init {{ X = P }} {}", text.replace('@', "")));
    }
}

#[test]
fn the_corrected_examples_of_the_codes_are_printed() {
    for code in [&CUBICLE_SYNTAX, &CUBICLE_UNSUPPORTED] {
        let (_, right) = explanation(code).split_once("Right:").unwrap();
        translated(right);
    }
}

#[test]
fn large_constructs_are_imported_or_rejected() {
    for count in [1, 20, 28, 44, 80, 100, 101, 5_000] {
        let numbered = |part: fn(usize) -> String| (1..=count).map(part).join(" ");
        let texts = [
            format!("unsafe {{ {} X = P {} }}", "(".repeat(count), ")".repeat(count)),
            format!("unsafe {{ {} X = P }}", "not ".repeat(count)),
            format!("unsafe {{ {} X = P }}", "X = Q => ".repeat(count)),
            format!("unsafe {{ {} X = P }}", "X = Q && forall x <> y. ".repeat(count)),
            format!("unsafe {{ {} X = P {} }}", "if ".repeat(count), "then true else false ".repeat(count)),
            format!("unsafe ({}) {{ X = P }}", numbered(|at| format!("x{at}"))),
            format!("transition t () {{ X := case {} | _ : P }}", "| Y = P : Q ".repeat(count)),
            format!(
                "predicate p0 () {{ X = P }} {} unsafe {{ p{count}() }}",
                numbered(|at| format!("predicate p{at} () {{ p{}() }}", at - 1))
            ),
        ];
        for text in texts {
            match import(&format!("{DECLARATIONS} init {{ X = P }} {text}")) {
                Ok(imported) => assert!(count < 5_000 && lowering_errors(&imported).is_empty(), "{text}"),
                Err(errors) => assert!(count > 1 && errors[0].code == &CUBICLE_UNSUPPORTED, "{errors:?}"),
            }
        }
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn quadratic_growth_is_limited() {
    let property = format!("unsafe ({}) {{ X = P }}", (0..32).map(|at| format!("x{at}")).join(" "));
    let errors = import(&format!("{DECLARATIONS} init {{ X = P }} {}", property.repeat(2_100))).unwrap_err();
    assert!(errors[0].message.contains("this large"), "{}", errors[0].message);
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn damaged_files_are_imported_or_rejected() {
    let mut random = Random::new(39);
    let mut accepted = 0;
    for (name, text) in examples().into_iter().filter(|(_, text)| text.len() < 4_000) {
        let words = text.split_inclusive(|letter: char| !letter.is_alphanumeric()).collect_vec();
        let mut position = || random.below(words.len() as u64) as usize;
        for round in 0..100 {
            let mut damaged = words.clone();
            let at = position();
            match round % 4 {
                0 => damaged.truncate(at),
                1 => damaged[at] = "",
                2 => damaged[at] = words[position()],
                _ => damaged.insert(at, words[position()]),
            }
            let damaged = damaged.concat();
            match import(&damaged) {
                Ok(imported) => {
                    assert_eq!(lowering_errors(&imported), [], "{name}: {damaged}");
                    accepted += 1;
                }
                Err(errors) => {
                    let mut spans = errors.iter().flat_map(|error| &error.labels).map(|label| label.span);
                    assert!(
                        !errors.is_empty() && spans.all(|span| damaged.get(span.start..span.end).is_some())
                    );
                }
            }
        }
    }
    assert!(accepted > 100, "{accepted}");
}
