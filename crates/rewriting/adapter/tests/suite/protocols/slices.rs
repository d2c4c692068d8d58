//! Unused declarations and further properties change nothing about a model without guards or assignments. A statistic
//! changes no verdict of any model.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, check_one, select};
use paramcheck_interface::{About, Certified, CheckResult, Model, Options, PropertyId, Selection, Verdict};
use paramcheck_rewriting_test_support::edits::Edit;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, random};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::traces::replay;

use super::{check, load, sized, source, try_load};
use crate::suite::ALL;

/// Every kind of declaration that can be unused. `TYPE` is a component type of the model, and `STATE` one of its states.
const DECLARATIONS: [&str; 16] = [
    "const K = 3; def twice(k: 0..K) = 2 * k;",
    "type Level = 0..3; type Color = {red, STATE}; type Pair = {low, high: Level};",
    "type Data; type Stamp ordered; var datum: Data = any; var known[Data]: bool = false;",
    "type Term: nat; def big(k: nat) = k > 9;",
    "var z: nat = any; var log: seq of bool = [];",
    "var spare[TYPE]: 0..99 = any;",
    "var r: TYPE = any; var members: set of TYPE = any;",
    "var tally: 0..#TYPE = #TYPE;",
    "param T; assume T <= 1;",
    "param T, Q; assume 2 * Q > #TYPE & Q <= #TYPE & T < Q;",
    "component U { var b: bool = false; }",
    "component U { states STATE, u; init u; var b: bool = false; u -> STATE when !b { b := true; } }",
    "link near(x, y);",
    "component U { states u; init u; u -tick-> u; } link both(x, y) = <tick(x) tick(y)> forbid twin <u(x) u(y)>;",
    "Spare() <- new x . (TYPE(x)) | new x . (TYPE(x), Spare(), Spare(), Spare());",
    "var b: bool = any; def ahead(i, j: TYPE) = longer(b, i == j);",
];

/// Every kind of property, with the declarations that only it uses.
const PROPERTIES: [&str; 9] = [
    "error more = #STATE > 9; critical STATE;",
    "error more = wsks { ex1 i, j: i in STATE & j in STATE & i != j };",
    "invariant more = forall i, j in TYPE: i left of j => !(j left of i);",
    "live more = always eventually some STATE; live ends = terminates;",
    "live more = forall i in TYPE: true ~> i.state == STATE;",
    "var b: bool = any; error more = b;",
    "var z: nat = any; def big = z > 1; error more = big; error most = more;",
    "param T; assume T <= 1; error more = #STATE < T;",
    "var b: bool = any; def ahead(i, j: TYPE) = longer(b, i == j); invariant more = forall i in TYPE: !ahead(i, i);",
];

fn decide(model: &mut dyn Model, property: &str) -> (PropertyId, CheckResult) {
    let id = select(model, &[Request { text: property.to_owned(), kind: None }]).properties[0];
    (id, check_one(model, id, &Options::default(), &Budget::unlimited()).unwrap())
}

/// Returns the outputs about one property, by name. Its evidence must be accepted.
fn outputs(text: &str, property: &str, size: usize) -> BTreeMap<&'static str, String> {
    let budget = &Budget::unlimited();
    let mut model = load(&source(text));
    let (id, result) = decide(&mut *model, property);
    let family = model.family().unwrap();
    let instance = sized(&*model, size..=size).unwrap();
    let about = &About { properties: &[id], result: Some(&result), ..About::default() };

    let mut all = BTreeMap::from([("scope", format!("{:?}", result.scope))]);
    if let Some(trace) = result.trace() {
        replay(ALL, &source(text), trace);
        all.insert("steps", trace.steps.len().to_string());
    } else {
        let certificate = family.certificate(&result).unwrap();
        assert!(
            matches!(family.certify(&source(&certificate), budget), Ok(Certified::Accepted(_))),
            "{text}"
        );
        all.insert("certificate", certificate);
        all.insert(
            "why",
            format!("{:?}", family.explain(&result, &Selection::Typical, true, budget).unwrap()),
        );
    }

    for (model, formats) in [(&model, &["formula"][..]), (&instance, &["c", "promela", "smv"])] {
        for format in formats {
            all.insert(format, String::from_utf8(model.emit(format, about, budget).unwrap()).unwrap());
        }
    }
    for (model, pictures) in [(&model, ["paths", "automata"]), (&instance, ["architecture", "tree"])] {
        for picture in pictures {
            all.insert(picture, model.draw(picture, &About::default(), budget).unwrap());
        }
    }
    all
}

fn assert_unchanged(path: &str, property: &str, [ty, state]: [&str; 2], size: usize) {
    let text = corpus::read(path).text;
    let expected = outputs(&text, property, size);

    let mut variants =
        DECLARATIONS.iter().chain(&PROPERTIES).map(|items| format!("{text}\n{items}")).collect_vec();
    variants.push(text.replacen("init ", "var spare: bool = any; init ", 1));
    variants.push(text.replacen("\ncomponent ", "\ncomponent U { states u; init u; u -> u; } component ", 1));
    // The scope of a counterexample has the bound that its statistic needs.
    if expected.contains_key("certificate") {
        variants.push(Edit::Statistic.apply(&text).unwrap());
    }
    for variant in variants {
        assert_ne!(variant, text);
        let variant = variant.replace("TYPE", ty).replace("STATE", state);
        for (name, output) in outputs(&variant, property, size) {
            assert_eq!(Some(&output), expected.get(name), "{name} of\n{variant}");
        }
    }
}

#[test]
fn the_ring_keeps_its_outputs() {
    assert_unchanged("examples/ring.rs", "deadlock", ["Node", "busy"], 3);
    assert_unchanged("examples/ring.rs", "two_tokens", ["Node", "busy"], 3);
}

#[test]
fn table_1_keeps_its_outputs() {
    assert_unchanged("tests/cases/rewriting/table1/star.rws", "error two = #busy > 1", ["Slave", "busy"], 3);
    assert_unchanged("tests/cases/rewriting/table1/tree-dfs.rws", "deadlock", ["Leaf", "on"], 4);
    assert_unchanged("tests/cases/rewriting/table1/alt-philo-sym.rws", "deadlock", ["Phil", "eat"], 6);
}

/// Returns the verdicts for the instances with up to two components, if the text is valid and has any.
fn small_verdicts(text: &str) -> Option<Vec<CheckResult>> {
    let mut model = sized(&*try_load(&source(text)).model?, 1..=2).ok()?;
    check(&mut *model, Some(300)).ok()
}

#[test]
fn a_counterexample_of_the_slice_replays_with_its_statistic() {
    let generators: [fn(u64) -> String; 5] = [
        random::unbounded::small_text,
        random::optional::small_text,
        random::messages::small_text,
        random::idioms::text,
        |seed| random::protocol::text(seed, Fragment::Notation),
    ];
    let mut replayed = 0;
    for (seed, generate) in seeds(15, 250).cartesian_product(generators) {
        let text = generate(seed);
        let Some((edited, expected)) = Edit::Statistic.apply(&text).zip(small_verdicts(&text)) else {
            continue;
        };
        let _context = Context(seed, &edited);

        for (found, expected) in small_verdicts(&edited).unwrap().iter().zip_eq(&expected) {
            assert_eq!(found.verdict(), expected.verdict(), "{found:?}");
            if let Some(trace) = found.trace() {
                replay(ALL, &source(&edited), trace);
                replayed += 1;
            }
        }
    }
    assert_enough!(replayed >= 20, "{replayed}");
}

#[test]
fn data_that_excludes_an_instance_is_not_unused() {
    let text = "component P { states a; init a; a -> a; } component Q { states q; init q; }
        S() <- new x . (P(x)) | new x, y . (P(x), Q(y), S());
        error alone = #a == 1;";
    let verdict = |items: &str| decide(&mut *load(&source(&format!("{text} {items}"))), "alone").1.verdict();

    assert_eq!(verdict("var r: Q? = any; param T; assume T < #P;"), Verdict::Violated);
    for items in [
        "var r: Q = any;",
        "assume #P > 1;",
        "param T; assume 0 < T & T < #P;",
        "param T; assume 2 * T == #P;",
        "var r, s: P = any; init r != s;",
    ] {
        assert_ne!(verdict(items), Verdict::Violated, "{items}");
    }
}

#[test]
fn a_cycle_of_the_slice_closes_with_history_variables() {
    let text = source(
        "component P { states a, b, c; init a; a -> b; b -> a; } system many P;
         def seen(p: P) = longer(true, p.state == a);
         invariant known = forall p in P: p.state == b => seen(p);
         live arrives = a ~> c;",
    );
    let mut model = load(&text);
    let results = check(&mut *model, None).unwrap();
    let verdicts = results.iter().map(CheckResult::verdict).collect_vec();
    assert_eq!(verdicts, [Verdict::Proved, Verdict::Proved, Verdict::Violated]);
    replay(ALL, &text, results[2].trace().unwrap());

    let table =
        model.family().unwrap().crosscheck(&results, 2, &[], &Options::default(), &Budget::unlimited());
    for (row, result) in table.comparisons.iter().zip_eq(&results) {
        assert_eq!((&row.property, row.agrees), (&result.property.name, Some(true)), "{row:?}");
    }
}
