//! Proofs by induction: inductive sets, axioms and counts, their certificates, and counterexamples to induction.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, check_one, select};
use paramcheck_interface::{About, Certified, CheckResult, Model, Options, PropertyId, Selection, Verdict};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::induction::{Induction, Inference, Refutation};
use paramcheck_rewriting_clauses::{Depth, Property};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_strategy::methods::clauses::prover::search;
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_test_support::nets;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::every;
use paramcheck_test_support::tools::Session;
use serde_json::{Value, json};

use super::clauses::{certificate, mutations, named, rejection, result};
use super::expansion::certify;
use super::{check_watched, load, sized, source, try_load};

pub(super) fn read(name: &str) -> String {
    corpus::read(&format!("tests/cases/rewriting/{name}.rws")).text
}

/// Returns the result without Z3 and orders from history, which would prove some of the examples of a failure.
fn decide(text: &str, property: &str) -> CheckResult {
    decide_without("clauses/orders,z3,slices", text, property)
}

fn decide_without(methods: &str, text: &str, property: &str) -> CheckResult {
    let model = load(&source(text));
    let options = Options { max_states: Some(1), skip: Some(methods), ..Options::default() };
    check_watched(&*model, &named(&*model, property), &options, &Budget::unlimited()).unwrap().remove(0)
}

#[test]
fn a_repeated_quantifier_is_instantiated_whichever_copy_holds() {
    const OTHERS: &str = "search,probe,lemmas,relaxed,z3,sets,clauses/backward,clauses/backward-long,\
        clauses/backward-narrow,clauses/backward-witness,clauses/inference";
    let [old, hidden] = ["(exists a in Node: a.old & has_hub)", "(exists b in Node: b.hidden & has_hub)"];
    let written = read("induction/hub");
    let swapped = written.replace(&format!("{old} | {hidden}"), &format!("{hidden} | {old}"));
    assert_ne!(written, swapped);

    for text in [written, swapped] {
        assert_eq!(decide_without(OTHERS, &text, "quiet").verdict(), Verdict::Proved, "{text}");
    }
}

/// Returns the output of `--why` for a property that must be proved.
pub(super) fn why(text: &str, property: &str) -> String {
    let model = load(&source(text));
    explained(&*model, &result(&*model, property))
}

/// Like [`why`], for a proof without some `methods`.
pub(super) fn why_without(methods: &str, text: &str, property: &str) -> String {
    explained(&*load(&source(text)), &decide_without(methods, text, property))
}

fn explained(model: &dyn Model, result: &CheckResult) -> String {
    assert_eq!(result.verdict(), Verdict::Proved, "{result:#?}");
    let family = model.family().unwrap();
    family.explain(result, &Selection::Typical, false, &Budget::unlimited()).unwrap().remarks.join("\n")
}

pub(super) fn refutations(proof: &mut Induction) -> impl Iterator<Item = &mut Refutation> {
    let lemmas = proof.lemmas.iter_mut().flat_map(|lemma| lemma.steps.iter_mut().chain([&mut lemma.start]));
    lemmas.chain(&mut proof.error)
}

pub(super) fn is_split(inference: &Inference) -> bool {
    matches!(inference, Inference::Split { .. })
}

/// Returns the verdicts of an exhaustive search of the instances up to `size`.
fn explore(model: &dyn Model, properties: &[PropertyId], size: usize) -> Vec<Verdict> {
    let instances = sized(model, 1..=size).unwrap();
    let results = check_watched(&*instances, properties, &Options::default(), &Budget::unlimited());
    results.unwrap().iter().map(CheckResult::verdict).collect()
}

#[test]
fn an_inductive_set_is_proved_as_written_in_any_order() {
    let text = read("induction/clh-lemmas");
    let (mut lemmas, model): (Vec<_>, Vec<_>) = text.lines().partition(|line| line.starts_with("invariant"));
    for _ in 0..3 {
        let why = why(&[&model[..], &lemmas].concat().join("\n"), "mutex");
        assert!(why.starts_with("// inductive as written"), "{why}");
        lemmas.reverse();
        lemmas[2..].rotate_left(3);
    }
}

#[test]
fn an_inductive_set_may_need_facts_about_the_topology() {
    let ring = "component P { var holds: bool = false; var claims: bool = false; }
        link next(x, y);
        system ring many P by next;
        action claim(x, y: P) when next(x, y) & !x.claims { x.claims := true; y.holds := true; }
        action free(x, y: P) when next(x, y) { x.claims := false; y.holds := false; }
        invariant safe = forall x, y in P: next(x, y) => x.claims == y.holds;";
    let line = "type V ordered; component P { var v: V? = none; }
        link next(x, y);
        system line many P by next;
        action write(x: P, w: V) when w > x.v & forall y in P: !next(y, x) { x.v := w; }
        action copy(x, y: P) when next(x, y) { y.v := x.v; }
        invariant safe = forall x, y in P: next+(x, y) => x.v >= y.v;";
    let tree = "component P { var done: bool = false; }
        link child(x, y);
        S() <- new x . Tree(x);
        Tree(x) <- P(x) | new l, r . <child(x, l) + child(x, r)> (P(x), Tree(l), Tree(r));
        action finish(x: P) when forall y in P: child(x, y) => y.done { x.done := true; }
        invariant safe = forall x, y in P: child+(x, y) & x.done => y.done;";
    for text in [ring, line, &line.replace("next+(x, y)", "x left of y"), tree] {
        let why = why(text, "safe");
        assert!(why.contains("// inductive as written"), "{text}\n{why}");
    }
}

#[test]
fn a_bound_is_proved_in_any_spelling_of_its_count() {
    let spellings = ["#inside", "count(p in P: p.state == inside)"];
    for (bound, guard, counted) in itertools::iproduct!([2, 3, 4, 12], spellings, spellings) {
        let text = format!(
            "component P {{ states out, inside; init out; out -> inside when {guard} < {bound}; inside -> out; }}
            system many P; invariant safe = {counted} <= {bound}; invariant wrong = {counted} < {bound};"
        );
        assert_eq!(rejection(&text, &certificate(&text, "safe")), None, "{text}");
        assert_ne!(decide(&text, "wrong").verdict(), Verdict::Proved, "{text}");
    }
}

#[test]
fn assumptions_may_exclude_all_small_instances() {
    let text = "component P { var on: bool = false; } system many P; assume #P >= 30;
        action go(p: P) when forall q in P: !q.on { p.on := true; }
        invariant safe = forall p, q in P: p.on & q.on => p == q;
        invariant wrong = forall p in P: !p.on;";
    assert_eq!(decide(text, "safe").verdict(), Verdict::Proved);
    assert_ne!(decide(text, "wrong").verdict(), Verdict::Proved);
}

#[test]
fn an_inductive_set_may_need_a_long_chain_of_instances() {
    let links = (0..7).map(|level| {
        let link = format!("forall x in P: x.level == {level} => x.up.level == {}", level + 1);
        format!("init {link}; invariant link{level} = {link};")
    });
    let text = format!(
        "component P {{ var level: 0..8 = any; var up: P = any; }} system many P;
        var is_open: bool = any; var alarm: bool = false;
        init forall x in P: x.level == 7 => is_open;
        action test(x: P) when x.level == 0 {{ alarm := !is_open; }}
        invariant quiet = !alarm; {}",
        links.format(" ")
    );
    let why = why(&text, "quiet");
    assert!(why.starts_with("// inductive as written"), "{why}");
}

#[test]
fn an_inductive_set_is_proved_in_a_model_without_variables() {
    let text = corpus::read("examples/classic/szymanski.rws").text
        + "error overtaken = #l2 + #l3 + #l4 >= 1 & #l6 + #l7 >= 1;
        error late = #l2 >= 1 & #l5 >= 1;"
        + &(2..=7).map(|line| format!("error passed{line} = some l{line} left of some l7;")).join(" ");
    let why = why(&text, "critical");
    assert!(why.contains("// inductive as written"), "{why}");

    let model = load(&source(&text));
    let written = model.family().unwrap().certificate(&result(&*model, "critical")).unwrap();
    assert!(matches!(certify(&*model, &written), Certified::Accepted(_)));
}

#[test]
fn init_is_an_axiom_only_for_the_variables_that_no_step_changes() {
    let text =
        "component S { var vote: Q? = none; } component Q { var has[S]: bool = any; var won: bool = any; }
        system many S, many Q;
        init forall p, q in Q: !p.won & exists s in S: p.has[s] & q.has[s];
        action cast(s: S, q: Q) when s.vote == none { s.vote := q; }
        action win(q: Q) when forall s in S: q.has[s] => s.vote == q { q.won := true; }
        invariant one = forall p, q in Q: p.won & q.won => p == q;";
    let honest = certificate(text, "one");
    assert_eq!(rejection(text, &honest), None);
    let shrinking = text.replace("s.vote := q;", "s.vote := q; for r in Q { r.has[s] := false; }");
    assert!(rejection(&shrinking, &honest).is_some());
    assert_eq!(decide(&shrinking, "one").verdict(), Verdict::Violated);
}

#[test]
fn a_variable_with_many_values_keeps_its_bounds() {
    let text = read("induction/byte-counter").replace("uses < MAX", "uses < 200");
    assert_eq!(decide(&format!("{text} invariant low = uses <= 200;"), "low").verdict(), Verdict::Proved);
    assert_ne!(decide(&format!("{text} invariant low = uses <= 199;"), "low").verdict(), Verdict::Proved);
}

#[test]
fn explanations_use_comparisons_and_counts_and_can_be_pasted() {
    for (name, property, expected) in [
        ("../../../examples/variables/chain-replication", "durable", "= clock >= acked;"),
        ("induction/futex", "no_lost_wakeup", "exists"),
        ("quorums/majority-vote", "agreement", "x.chosen => 2 * count(j in Node: j.vote == x) > #Node;"),
        ("quorums/bracha", "agreement", "count(j in Node: j.faulty | j.echo == x) >= #Node - T"),
    ] {
        let inferred = why(&read(name), property);
        assert!(inferred.contains(expected), "{inferred}");
        let pasted = why(&(read(name) + &inferred), "why1");
        assert!(pasted.contains("// inductive as written"), "{pasted}");
    }
}

#[test]
fn a_certificate_is_rejected_with_a_stronger_split_or_without_splits() {
    for (name, property) in
        [("majority-vote", "agreement"), ("bracha", "agreement"), ("k-exclusion", "bounded")]
    {
        let text = read(&format!("quorums/{name}"));
        let mut honest = certificate(&text, property);
        assert_eq!(rejection(&text, &honest), None);
        let count =
            refutations(honest.induction.as_mut().unwrap()).flatten().filter(|step| is_split(step)).count();
        assert!(count >= 3, "{name}");
        for position in 0..count {
            let mut forged = honest.clone();
            let steps = refutations(forged.induction.as_mut().unwrap()).flatten();
            if let Some(Inference::Split { above, .. }) = steps.filter(|step| is_split(step)).nth(position) {
                *above += 1;
            }
            assert!(rejection(&text, &forged).unwrap().contains("side condition"), "{name}");
        }
        refutations(honest.induction.as_mut().unwrap())
            .for_each(|steps| steps.retain(|step| !is_split(step)));
        assert!(rejection(&text, &honest).is_some(), "{name}");
    }
}

#[test]
fn a_certificate_is_rejected_for_a_weaker_threshold_or_assumption() {
    let text = read("quorums/bracha");
    let honest = certificate(&text, "agreement");
    assert!(rejection(&text.replace("#Node > 3", "#Node >= 3"), &honest).unwrap().contains("side condition"));
    for (strong, weak) in [(">= T + 1", ">= T"), ("#Node - T", "#Node - T - 1"), ("<= T", "<= T + 1")] {
        assert!(rejection(&text.replace(strong, weak), &honest).is_some(), "{weak}");
    }
    // Here the certificate agrees with the model, so only the arithmetic is wrong.
    let mut forged = certificate(&read("quorums/majority-vote"), "agreement");
    forged.induction.as_mut().unwrap().thresholds[0].constant += 1;
    assert!(rejection(&read("quorums/majority-vote-half"), &forged).unwrap().contains("side condition"));
}

#[test]
fn forged_refutations_are_rejected_for_their_reason() {
    let text = "component P { var on: bool = false; } component Rare { } var flag: bool = false;
        S() <- new p . (P(p)) | new p, r . (P(p), Rare(r), S());
        init forall r in Rare: flag;
        action go(p: P) when 2 * count(j in P: !j.on) > #P { p.on := true; }
        error some = exists p in P: p.on;";
    let never = json!({ "or": [] });
    let off = json!({ "forall": ["P", { "test": ["P.on(0)", "false"] }] });
    let flagged = json!({ "and": [{ "test": ["flag()", "true"] }, { "forall": ["Rare", never] }] });
    let split =
        |over: &str, bounds: Value| json!([{ "split": { "over": over, "bounds": bounds, "above": -1 } }]);
    for (formula, start, reason) in [
        (&never, json!([]), "may be false in an initial state"),
        (&never, json!([{ "lemma": 0 }]), "cannot be assumed here"),
        (&never, json!([{ "clause": 0 }]), "cannot be assumed here"),
        (&off, json!([{ "witness": 0 }, { "instance": [1, 0] }]), "`go` may violate lemma 0"),
        (&off, json!([{ "witness": 1 }]), "has no witness"),
        (&off, json!([{ "witness": 0 }, { "instance": [0, 0] }]), "does not apply"),
        (&off, json!([{ "witness": 0 }, { "instance": [2, 0] }]), "does not apply"),
        (&off, json!([{ "witness": 9 }]), "there is no quantifier"),
        // There may be no `Rare`, so the witness of a false quantifier must not count as one.
        (&flagged, json!([{ "witness": 0 }, { "instance": [2, 0] }]), "may be false in an initial state"),
        (&never, split("Rare", json!([])), "side condition"),
        (&never, split("P", json!([{ "singleton": [0, true] }])), "does not have the type"),
        (&never, split("P", json!([{ "before": ["flag()", true] }])), "does not count"),
        (&json!({ "same": [0, 0, true] }), json!([]), "free name"),
        (&json!({ "target": ["flag()", never] }), json!([]), "not a reference"),
        (&json!({ "and": [] }), json!([]), "do not exclude the error"),
    ] {
        let induction =
            json!({ "lemmas": [{ "formula": formula, "start": start, "steps": [] }], "error": [] });
        let found = rejection(text, &forgery(&json!([]), &induction));
        assert!(found.as_ref().is_some_and(|found| found.contains(reason)), "{induction}: {found:?}");
    }
    // The checker of clauses would take a threshold variable to be constant.
    let clauses = json!([{ "elements": [], "literals": [["threshold 1()", "false"]] }]);
    assert!(rejection(text, &forgery(&clauses, &Value::Null)).unwrap().contains("unknown field"));
}

fn forgery(clauses: &Value, induction: &Value) -> ClauseCertificate {
    let forged = json!({
        "error": "some",
        "witnesses": [], "clauses": clauses, "start": [], "induction": induction,
    });
    serde_json::from_value(forged).unwrap()
}

/// The search never offers a wrong proof, so this tests the checker on its own.
#[test]
fn no_certificate_is_accepted_for_a_mutant_with_a_counterexample() {
    let mut accepted = 0;
    for (name, property) in [("quorums/raft-election", "oneLeader"), ("induction/majority-lock", "agreement")]
    {
        let honest = certificate(&read(name), property);
        for text in mutations(&read(name).replace("; ", ";\n").replace(" & ", "\n & ")) {
            let Some(model) = try_load(&source(&text)).model else { continue };
            let properties = named(&*model, property);
            if !properties.is_empty() && rejection(&text, &honest).is_none() {
                // The clauses alone say nothing about runtime errors, which are reported after the property.
                let has_fault = explore(&*model, &named(&*model, "fault"), 4) == [Verdict::Violated];
                let expected =
                    if has_fault { &[Verdict::Unknown, Verdict::Violated][..] } else { &[Verdict::Proved] };
                assert_eq!(explore(&*model, &properties, 4), expected, "{text}");
                accepted += 1;
            }
        }
    }
    assert!(accepted >= 5, "{accepted}");
}

/// Returns the accepted certificates of the invariants that are inductive as written.
pub(super) fn prove_without_samples(text: &str) -> Vec<ClauseCertificate> {
    let budget = &Budget::unlimited();
    let protocol = lower::load(text).protocol.unwrap();
    let mut translation = Translation::new(&protocol, budget).unwrap();
    let claims = protocol.properties.iter().map(|property| {
        let source = SafetyGoal::Condition(&property.error);
        let goal = translation.goal(source).unwrap();
        Claim {
            property: Property { source, goal, is_wanted: true, is_obligation: false },
            name: &property.name,
        }
    });
    let claims = claims.collect_vec();
    let searched = search(&translation, &claims, Depth::Written, budget).unwrap();
    assert_eq!(searched.outcomes.samples, 0, "an instance was sampled");
    searched.certificates.into_iter().flatten().try_collect().unwrap()
}

#[test]
fn there_is_a_proof_if_and_only_if_some_instance_satisfies_the_assumptions() {
    let architectures = [
        "S() <- (Two()) | (Two(), S());",
        "S() <- (Two()) | (Two(), Two(), One());",
        "S() <- (One()) | (One(), S(), S());",
        "S() <- (Two()) | (One(), Two(), S());",
        "S() <- (One()) | (Big()); Big() <- (Two(), Two(), Two()) | (One(), Big());",
        "S() <- (One(), Other()) | (Two(), Other(), S());",
    ];
    type Holds = fn(usize, usize) -> bool;
    let assumptions: [(&str, Holds); 7] = [
        ("#A == 2 * T", |a, _| a % 2 == 0),
        ("#A == 2 * T + 1", |a, _| a % 2 == 1),
        ("#A == 3 * T + 1", |a, _| a % 3 == 1),
        ("#A == 5", |a, _| a == 5),
        ("#A >= 3 & #A <= 4", |a, _| (3..=4).contains(&a)),
        ("#A < #B", |a, b| a < b),
        ("#A >= 2 * #B", |a, b| a >= 2 * b),
    ];
    for (rules, (assumption, holds)) in architectures.into_iter().cartesian_product(assumptions) {
        let text = format!(
            "component A {{ }} component B {{ }} param T; assume T <= #A; {rules}
            One() <- new x . (A(x)); Two() <- (One(), One()); Other() <- new x . (B(x));"
        );
        let loaded = lower::load(&text);
        let system = loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics)).architecture;
        let is_satisfiable = (1..=8).flat_map(|size| nets(&system, size)).any(|net| {
            let types = net.components().iter().map(|component| &system.types[component.component_type]);
            let count = types.filter(|ty| ty.name == "A").count();
            holds(count, net.components().len() - count)
        });

        let text = format!("{text} assume {assumption}; invariant it = true;");
        let Some(model) = try_load(&source(&text)).model else {
            assert!(!is_satisfiable, "{rules} {assumption}");
            continue;
        };
        let budget = &Budget::unlimited().with_work(50_000);
        let results = check_watched(&*model, &named(&*model, "it"), &Options::default(), budget);
        let is_proved = results.is_ok_and(|results| results[0].verdict() == Verdict::Proved);
        assert_eq!(is_proved, is_satisfiable, "{rules} {assumption}");
    }
}

fn counterexample(result: &CheckResult) -> &Value {
    let found = result.details.iter().find(|detail| detail.key == "counterexample-to-induction");
    &found.unwrap_or_else(|| panic!("{result:#?}")).value
}

fn facts<'a>(counterexample: &'a Value, label: &str) -> Vec<&'a str> {
    let facts = counterexample["facts"].as_array().unwrap().iter().filter(|fact| fact["label"] == label);
    facts.map(|fact| fact["text"].as_str().unwrap()).collect()
}

#[test]
fn a_counterexample_to_induction_is_a_step_of_a_real_instance() {
    let result = decide(&read("induction/echo"), "covered");
    let found = counterexample(&result);
    let variables = found["state"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|row| row["variables"].as_array().unwrap())
        .collect_vec();
    assert_eq!(
        variables.iter().filter(|variable| variable["name"] == "root" && variable["value"] == "true").count(),
        1
    );
    assert_eq!(facts(found, "step"), ["answer(Node#1)"]);
    assert_eq!(facts(found, "changes"), ["Node#1.state := done"]);
    assert!(result.advice[0].text.contains("add an invariant"));
}

#[test]
fn a_counterexample_to_induction_shows_a_count_as_written() {
    let result = decide(&read("quorums/read-write-no-lemma"), "fresh");
    assert_eq!(facts(counterexample(&result), "guard"), ["`count(j in Node: j.replied) >= R`"]);
}

#[test]
fn a_potential_deadlock_is_small_and_says_why_its_steps_are_disabled() {
    let text = corpus::read("examples/variables/clh.rws").text;
    let text = text.split_once("invariant").unwrap().0;
    assert!(
        decide(text, "deadlock").remarks[0].starts_with("the inferred invariants exclude every deadlock")
    );

    let result = decide_without("clauses/orders,clauses/inference,z3", text, "deadlock");
    let found = counterexample(&result);
    assert_eq!(found["summary"], "the invariants allow a deadlock, with 2 Cell and 1 Thread");
    assert_eq!(facts(found, "disabled")[0], "spin -> inside needs `!pred.locked`");
}

/// `onto` holds because an injective function on a finite set is surjective. No first-order proof shows that.
#[test]
fn an_open_obligation_is_named_and_other_lemmas_stay_proved() {
    let text =
        "component P { var next: P = any; } system many P; var alarm, fire, armed, tested: bool = false;
        init forall p, q in P: p.next == q.next => p == q;
        action test(p: P) when armed { tested := true; alarm := forall q in P: q.next != p; }
        action arm() { armed := true; fire := alarm; }
        invariant onto = !alarm; invariant calm = !fire; invariant ready = tested => armed;";
    let proved = prove_without_samples(text).into_iter().map(|certificate| certificate.error).collect_vec();
    assert_eq!(proved, ["ready"]);

    let result = decide(text, "calm");
    let found = result.details.iter().find(|detail| detail.key == "open-obligation");
    let found = &found.unwrap_or_else(|| panic!("{result:#?}")).value;
    assert_eq!(found["summary"], "it was not proved that `test` preserves `onto`");
    assert!(found["state"].to_string().contains("P#1.next == P#"), "{found}");
    assert!(result.advice[0].text.contains("state an intermediate fact"));
}

#[test]
fn the_bounds_on_the_size_of_a_type_are_known() {
    let three = "forall p, q in P: exists r in P: r != p & r != q";
    let two = "forall p, q, r in P: p == q | q == r | p == r";
    for (system, invariant, holds) in [
        ("P, P, many P", three, true),
        ("P, many P", three, false),
        ("many P; assume #P >= 3", three, true),
        ("P, P", two, true),
        ("P, P, P", two, false),
    ] {
        let text =
            format!("component P {{ var on: bool = false; }} system {system}; invariant it = {invariant};");
        assert_eq!(prove_without_samples(&text).len(), usize::from(holds), "{text}");
    }
}

#[test]
fn a_lexicographic_order_has_a_least_element_in_any_direction() {
    for (by_stamp, by_position) in ["<", ">"].into_iter().cartesian_product(["left", "right"]) {
        let text =
            read("induction/tie-break").replace(" < ", &format!(" {by_stamp} ")).replace("left", by_position);
        let honest = certificate(&text, "deadlock");
        assert_eq!(rejection(&text, &honest), None);
        assert!(rejection(&text.replace("| p.asked == q.asked", "| p.asked != q.asked"), &honest).is_some());
    }
}

#[test]
fn a_reference_has_a_target_after_any() {
    let text = "component P { var on: bool = true; } system many P; var r: P = any; action go() { r := any; }
        invariant it = exists p in P: p == r & p.on;";
    assert_eq!(prove_without_samples(text).len(), 1);
}

#[test]
fn only_the_arithmetic_of_the_file_is_quoted() {
    let steps = "var x, y: nat = 0; action up() { x += 1; y += 1; }";
    let property = "invariant it = x * x == y * y";
    for (text, request, expected) in [
        (format!("{steps} {property};"), "it", "do not compute `x * x == y * y`"),
        (steps.to_owned(), property, "do not compute the arithmetic of a property that is not in the file"),
    ] {
        let mut model = load(&source(&text));
        let id = select(&mut *model, &[Request { text: request.to_owned(), kind: None }]).properties[0];
        let options = Options { skip: Some("search,swarm,probe,z3"), ..Options::default() };
        let result = check_one(&*model, id, &options, &Budget::unlimited()).unwrap();
        assert!(result.remarks.concat().contains(expected), "{:?}", result.remarks);
    }
}

#[test]
fn an_unsupported_count_is_quoted() {
    let text = read("quorums/majority-vote").replace(
        "2 * count(j in Node: j.vote == v) > #Node",
        "count(j in Node: j.vote == v) * #Node == #Node * #Node",
    );
    let remarks = decide(&text, "agreement").remarks.concat();
    assert!(
        remarks.contains("`count(j in Node: j.vote == v)` is in an expression that is not linear"),
        "{remarks}"
    );
}

#[test]
#[ignore = "runs Z3"]
fn z3_confirms_the_obligations_and_the_side_conditions() {
    let proofs = [
        ("quorums/bracha", "agreement"),
        ("quorums/majority-vote", "agreement"),
        ("quorums/leader-decides", "agreement"),
        ("quorums/paxos", "agreement"),
        ("quorums/k-exclusion", "bounded"),
        ("quorums/raft-election", "oneLeader"),
        ("quorums/srikanth-toueg", "relay"),
        ("quorums/read-write", "fresh"),
        ("induction/raft-lemmas", "one_leader"),
        ("quorums/one-third", "agreement"),
        ("quorums/bosco", "consistent"),
        ("induction/stealing", "deadlock"),
        ("induction/tie-break", "deadlock"),
    ];
    for (name, property) in every(4, 1, proofs) {
        let model = load(&source(&read(name)));
        let about = About { properties: &named(&*model, property), ..About::default() };
        let script = String::from_utf8(model.emit("smt", &about, &Budget::unlimited()).unwrap()).unwrap();
        let answers = |script: &str| {
            let mut session = Session::new();
            session.write("proof.smt", script);
            session.output("z3", &["-smt2", "proof.smt"])
        };
        assert_eq!(answers(&script), "unsat\n".repeat(script.matches("(check-sat)").count()), "{name}");
        if name == "quorums/bracha" {
            let weaker = script.replace("(* (- 3) unknown0)", "(* (- 2) unknown0)");
            assert!(answers(&weaker).lines().any(|answer| answer == "sat"));
        }
    }
}

/// Returns the titles of the obligations of an unproved property that Z3 does not refute.
fn open_for_z3(text: &str, property: &str) -> Vec<String> {
    let model = load(&source(text));
    let about = About { properties: &named(&*model, property), ..About::default() };
    let script = String::from_utf8(model.emit("smt", &about, &Budget::unlimited()).unwrap()).unwrap();
    assert!(script.contains("No proof was found"), "{script}");
    // The queries about runtime errors follow those of the property.
    let script = script.split("; The property holds only if").next().unwrap();

    let (titles, commands): (Vec<_>, Vec<_>) = script.lines().partition(|line| line.starts_with("(echo"));
    let mut session = Session::new();
    session.write("open.smt", &commands.join("\n"));

    // With counts, Z3 may search for a model forever.
    let output = session.output("z3", &["-t:5000", "-smt2", "open.smt"]);
    let open = titles.into_iter().zip_eq(output.lines()).filter(|(_, result)| *result != "unsat");
    open.map(|(title, _)| title.split('"').nth(1).unwrap().to_owned()).collect()
}

#[test]
#[ignore = "runs Z3"]
fn z3_finds_the_obligations_that_fail_as_written() {
    let text = "
        component Node { var vote: Node? = none; var leads: bool = false; }
        system many Node;
        def elected(c: Node) = 2 * count(j in Node: j.vote == c) > #Node;
        action cast(n, c: Node) when n.vote == none { n.vote := c; }
        action win(c: Node) when elected(c) & !c.leads { c.leads := true; }
        invariant backed = forall c in Node: c.leads => elected(c);
        invariant unique = forall a, b in Node: a.leads & b.leads => a == b;";
    assert_eq!(open_for_z3(text, "deadlock"), ["the invariants exclude deadlock"]);

    let modest = format!("{text} invariant modest = forall n in Node: n.vote != n;");
    assert_eq!(open_for_z3(&modest, "modest"), ["cast preserves modest"]);

    let numbers = "
        component Node { var seen: nat = 0; }
        system many Node;
        var clock: nat = 0;
        action tick() { clock += 1; }
        action read(n: Node) { n.seen := clock; }
        invariant past = forall n in Node: n.seen <= clock;
        invariant recent = forall n in Node: clock <= n.seen + 1;";
    assert_eq!(open_for_z3(numbers, "recent"), ["tick preserves recent"]);
}

#[test]
fn the_split_of_a_deadlock_needs_both_cases() {
    let model = load(&std::sync::Arc::new(corpus::read("tests/cases/rewriting/deadlocks/ordered-forks.rws")));
    let deadlock = paramcheck_driver::defaults(&*model)[0];
    let result =
        paramcheck_driver::check_one(&*model, deadlock, &Default::default(), &Budget::unlimited()).unwrap();
    let certificate: serde_json::Value =
        serde_json::from_str(&model.family().unwrap().certificate(&result).unwrap()).unwrap();
    let is_accepted = |file: &serde_json::Value| {
        matches!(super::expansion::certify(&*model, &file.to_string()), Certified::Accepted(_))
    };
    assert!(is_accepted(&certificate));

    const LEMMAS: &str = "/proof/induction/lemmas";
    let lemmas = certificate.pointer(LEMMAS).unwrap().as_array().unwrap();
    let cases = lemmas.iter().positions(|lemma| lemma["derivation"].is_array()).collect_vec();
    assert_eq!(cases.len(), 2);
    for case in cases {
        let mut without_claim = certificate.clone();
        without_claim.pointer_mut(LEMMAS).unwrap()[case] =
            serde_json::json!({ "formula": { "and": [] }, "start": [], "steps": [] });
        let mut without_proof = certificate.clone();
        without_proof.pointer_mut(LEMMAS).unwrap()[case]["derivation"] = serde_json::json!([]);
        assert!(!is_accepted(&without_claim) && !is_accepted(&without_proof));
    }
}
