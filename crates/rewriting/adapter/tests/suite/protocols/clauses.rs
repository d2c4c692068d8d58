//! Proofs by clauses: each feature of the engine yields a proof, and no forgery is accepted.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, CheckResult, Failure, Model, Options, PropertyId, Verdict};
use paramcheck_rewriting_certificate::data::clauses::{Cases, ClauseCertificate};
use paramcheck_rewriting_certificate::data::document::{AnyProof, Document};
use paramcheck_rewriting_protocol::property;
use paramcheck_rewriting_protocol::property::Definitions;
use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_test_support::corpus;
use paramcheck_test_support::tools::Session;

use super::{check_watched, load, source};

/// Checks the default properties for all sizes. The search of instances stops at once, so that the engines also get
/// the properties that are violated. Returns nothing for an invalid model.
pub(super) fn prove(model: &mut dyn Model, budget: &Budget) -> Vec<CheckResult> {
    let properties = paramcheck_driver::select(model, &[]).properties;
    let options = Options::default();
    match check_watched(model, &properties, &Options { max_states: Some(1), ..options }, budget) {
        Err(Failure::Input(_) | Failure::Stopped(_)) => Vec::new(),
        results => results.unwrap(),
    }
}

pub(super) fn case(name: &str) -> String {
    corpus::read_case(&format!("rewriting/variables/{name}.rws")).text
}

/// The properties whose names begin with `prefix`.
pub(super) fn named(model: &dyn Model, prefix: &str) -> Vec<PropertyId> {
    model
        .properties()
        .iter()
        .positions(|property| property.name.starts_with(prefix))
        .map(PropertyId::new)
        .collect()
}

pub(super) fn result(model: &dyn Model, property: &str) -> CheckResult {
    let options = Options { max_states: Some(1), ..Options::default() };
    check_watched(model, &named(model, property), &options, &Budget::unlimited()).unwrap().remove(0)
}

/// Like [`result`], without the other provers.
fn result_by_clauses(model: &dyn Model, property: &str) -> CheckResult {
    let skip = Some("sets");
    let options = Options { max_states: Some(1), skip, ..Options::default() };
    check_watched(model, &named(model, property), &options, &Budget::unlimited()).unwrap().remove(0)
}

pub(super) fn certificate(text: &str, property: &str) -> ClauseCertificate {
    let model = load(&source(text));
    let result = result_by_clauses(&*model, property);

    let document: Document =
        serde_json::from_str(&model.family().unwrap().certificate(&result).unwrap()).unwrap();
    let AnyProof::Clauses(certificate) = document.proof.unwrap_or(document.fault) else {
        panic!("no clauses")
    };
    *certificate
}

/// Returns the reason why a proof is rejected, if it is. The premises of a whole certificate do not matter here.
pub(super) fn rejection(text: &str, certificate: &ClauseCertificate) -> Option<String> {
    let protocol = &paramcheck_rewriting_protocol::lower::load(text).protocol.unwrap();
    let declared = Definitions { protocol }.declared(&parse(text).model);
    let name = &certificate.error;
    let property = declared.iter().find(|property| property.name == *name).unwrap();
    let property::Goal::Safety(violation) = &property.goal else { panic!("`{name}` is no safety property") };

    let budget = Budget::unlimited();
    let mut translation = Translation::new(protocol, &budget).unwrap();
    let goal = translation.goal(violation.goal()).unwrap();
    let checked = paramcheck_rewriting_certificate::check::clauses::check(
        &translation.theory,
        name,
        &goal,
        certificate,
        &budget,
    );
    checked.err().map(|reason| reason.to_string())
}

/// Returns the texts that differ from `text` in one line: it is missing, or it has one other operator or constant.
pub(super) fn mutations(text: &str) -> Vec<String> {
    let lines = text.lines().collect_vec();
    let edits = [
        ("==", "!="),
        ("!=", "=="),
        (" & ", " | "),
        ("true", "false"),
        ("false", "true"),
        ("forall", "exists"),
        ("!", ""),
    ];
    let own = lines
        .iter()
        .enumerate()
        .filter(|(_, line)| !line.trim().is_empty() && !line.trim().starts_with("//"));
    let changed = own.flat_map(|(number, line)| {
        let edited =
            edits.iter().filter(|(old, _)| line.contains(old)).map(|(old, new)| line.replacen(old, new, 1));
        edited.chain([String::new()]).map(move |line| (number, line))
    });
    changed
        .map(|(number, line)| [&lines[..number], &[line.as_str()], &lines[number + 1..]].concat().join("\n"))
        .collect()
}

/// The properties whose proofs the other tests use: one for each feature of the engine.
const PROOFS: [(&str, &str); 8] = [
    ("directory", "fresh"),
    ("directory", "deadlock"),
    ("credits", "balance"),
    ("bakery", "critical"),
    ("shapes-star", "three"),
    ("szymanski-flags", "critical"),
    ("tree-msi", "coherent"),
    ("tree-maximum", "bound"),
];

#[test]
fn a_certificate_is_rejected_for_a_model_with_a_planted_bug() {
    for (name, bug, property) in [
        ("directory", "directory-hasty", "coherent"),
        ("bakery", "bakery-no-choosing", "critical"),
        ("semaphore", "semaphore-twice", "crowd"),
        ("tree-msi", "tree-msi-no-recall", "inclusive"),
        ("abp", "abp-overtaking", "intact"),
    ] {
        let certificate = certificate(&case(name), property);
        assert_eq!(rejection(&case(name), &certificate), None, "{name}");
        assert!(rejection(&case(bug), &certificate).is_some(), "{bug}");
    }

    let ring = corpus::read("examples/variables/dijkstra-ring.rws").text;
    let certificate = certificate(&ring, "deadlock");
    assert_eq!(rejection(&ring, &certificate), None);
    assert!(rejection(&ring.replace("BUG = 0", "BUG = 1"), &certificate).is_some());
}

#[test]
fn every_part_of_a_certificate_is_needed() {
    for (name, property) in [
        ("futex", "deadlock"),
        ("ewd840", "deadlock"),
        ("szymanski-flags", "critical"),
        ("credits", "balance"),
    ] {
        let text = case(name);
        let mut forgeries = Vec::new();
        let original = certificate(&text, property);
        let mut forge = |edit: &dyn Fn(&mut ClauseCertificate)| {
            let mut forged = original.clone();
            edit(&mut forged);
            forgeries.extend((forged != original).then_some(forged));
        };
        forge(&|it| it.clauses.clear());
        forge(&|it| it.start.clear());
        forge(&|it| it.splits.clear());
        forge(&|it| it.splits.retain(|split| matches!(split.by, Cases::Values(_))));
        forge(&|it| it.witnesses.iter_mut().for_each(|witness| witness.cubes.clear()));
        forge(&|it| it.start.iter_mut().for_each(|start| start.cube.literals.clear()));
        forge(&|it| it.splits.iter_mut().for_each(|split| split.cube.literals.clear()));
        for position in 0..original.clauses.len() {
            // No literal can go, because a sample would then be in the cube.
            forge(&|it| drop(it.clauses[position].literals.pop()));
            forge(&|it| drop(it.clauses[position].elements.pop()));
        }
        forgeries.iter().for_each(|forged| assert!(rejection(&text, forged).is_some(), "{name}: {forged:?}"));
    }
}

#[test]
fn forged_certificates_are_rejected_for_their_reason() {
    let text = "var owner: P? = none; component P { var on, first: bool = false; } link next(x, y);
        system line P[first = true], many P by next; action go(p: P) when forall q in P: !q.on { p.on := true; owner := p; }
        error some = exists p in P: p.on;";
    let witness =
        r#"{"name": "W", "anchors": [], "cubes": [{"elements": ["P"], "literals": [["P.on(0)", "true"]]}]}"#;
    let uncovered = r#"{"cube": {"elements": ["P"], "literals": []}, "by": {"values": "owner()"}}"#;
    let finite = r#"{"cube": {"elements": ["P"], "literals": []}, "by": {"values": "P.on(0)"}}"#;
    let disabled =
        r#"{"cube": {"elements": ["P"], "literals": []}, "by": {"disabled": {"step": 0, "arguments": [0]}}}"#;
    for (literals, splits, reason) in [
        (r#"["P.on(0)", "true"]"#, "", "`go` may violate clause 0"),
        (r#"["P.on(0)", "false"]"#, "", "may be false in an initial state"),
        // This holds in the smallest instance, but it needs a proof by the direct engine.
        (r#"["next(0, 1)", "false"], ["left of(0, 1)", "true"]"#, "", "may be false in an initial state"),
        (r#"["W()", "true"]"#, "", "only say that a witness variable is false"),
        (r#"["P.on(2)", "true"]"#, "", "fitting arguments"),
        (r#"["next(0, 0)", "true"]"#, "", "fitting arguments"),
        (r##"["owner()", "#2"]"##, "", "is not a value"),
        (r#"["P.on(0)", "maybe"]"#, "", "unknown value"),
        (r#"["P.on(0)"]"#, "", "do not exclude the error"),
        (r#"["P.on(0)"]"#, disabled, "the error is not a deadlock"),
        (r#"["P.on(0)"]"#, uncovered, "split 0 has a case that is not covered"),
        (r#"["P.on(0)"]"#, finite, "neither a witness variable nor a reference"),
    ] {
        let json = format!(
            r#"{{"error": "some",
            "witnesses": [{witness}], "clauses": [{{"elements": ["P", "P"], "literals": [{literals}]}}], "start": [], "splits": [{splits}]}}"#
        );
        let found = rejection(text, &serde_json::from_str(&json).unwrap());
        assert!(found.as_ref().is_some_and(|found| found.contains(reason)), "{literals}: {found:?}");
    }
}

#[test]
fn a_large_counter_is_replaced_by_its_equation() {
    let text =
        |crowd: usize| case("semaphore").replace("= 3;", "= 50;").replace(">= 4", &format!(">= {crowd}"));
    let results = prove(&mut *load(&source(&text(51))), &Budget::unlimited());
    assert!(results.len() == 4 && results.iter().all(|own| own.verdict() == Verdict::Proved), "{results:#?}");
    let twice = text(51).replace("free := free - 1", "free := if free == 7 then 7 else free - 1");
    for wrong in [text(50), twice] {
        assert_ne!(result(&*load(&source(&wrong)), "crowd").verdict(), Verdict::Proved);
    }
}

#[test]
fn a_value_may_have_a_witness() {
    let model = |kind: &str, value: &str| {
        format!(
            "type Id {kind}; component Node {{ var id, best: Id = any; }} link next(x, y); system ring many Node by next;
            init forall x in Node: x.best == x.id; action tell(x, y: Node) when next(x, y) {{ y.best := {value}; }}
            invariant real = forall x in Node: exists y in Node: y.id == x.best;"
        )
    };
    for kind in ["", "ordered"] {
        for (value, verdict) in
            [("x.best", Verdict::Proved), ("x.id", Verdict::Proved), ("any", Verdict::Violated)]
        {
            assert_eq!(
                result(&*load(&source(&model(kind, value))), "real").verdict(),
                verdict,
                "{kind} {value}"
            );
        }
    }
}

#[test]
#[ignore = "runs Z3"]
fn z3_confirms_the_proof_obligations() {
    let plain = (corpus::read("tests/cases/rewriting/lemmas/twopc.rws").text, "split");
    for (text, property) in PROOFS.map(|(name, property)| (case(name), property)).into_iter().chain([plain]) {
        let model = load(&source(&text));
        let properties = named(&*model, property);
        let script = model
            .emit("smt", &About { properties: &properties, ..About::default() }, &Budget::unlimited())
            .map(|bytes| String::from_utf8(bytes).unwrap())
            .unwrap();
        let answers = |script: &str| {
            let mut session = Session::new();
            session.write("proof.smt", script);
            session.output("z3", &["-smt2", "proof.smt"])
        };
        // The last line may count the inductions along links, which have no query.
        assert_eq!(
            answers(&script).split("not checked here").next().unwrap(),
            "unsat\n".repeat(script.matches("(check-sat)").count()),
            "{property} of {text}"
        );
        if property == "balance" {
            let forged =
                script.replacen("(define-fun invariant () Bool (and", "(define-fun invariant () Bool (or", 1);
            assert!(answers(&forged).lines().any(|answer| answer == "sat"));
        }
    }
}

/// A case can have more elements than a cube. The definition of a witness variable must not capture any of them.
#[test]
fn a_witness_variable_means_the_same_at_every_element() {
    let forged = serde_json::json!({
        "error": "bad",
        "witnesses": [{"name": "w", "anchors": ["B"], "cubes": [{"elements": ["B", "B"], "literals": []}]}],
        "clauses": [{"elements": ["B"], "literals": [["w(0)", "false"]]}],
        "start": [],
    });
    let forged = serde_json::from_value(forged).unwrap();
    for position in [0, 1, 16] {
        let types = (0..position).map(|at| format!("component A{at} {{ }}")).join(" ");
        let parts = (0..position).map(|at| format!("A{at},")).join(" ");
        let binders = (0..position).map(|at| format!("exists a{at} in A{at}:")).join(" ");
        let text = format!(
            "{types} component B {{ var x: bool = false; }} system {parts} B, many B;
             init forall b in B: exists c in B: b != c;
             error bad = {binders} exists b in B: !b.x;"
        );
        let reason = rejection(&text, &forged).expect(&text);
        assert!(reason.contains("do not exclude the error"), "{reason}");
    }
}
