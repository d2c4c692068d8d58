//! Invariant inference: defined atoms, wide arrays, samples, and the turns of the clause engine.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_clauses::{Depth, Options, Outcome, Property};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_strategy::methods::clauses::prover::{ClauseProver, Searched};
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_translation::theory::Translation;

use super::clauses::{certificate, rejection};
use super::induction::{read, why, why_without};

/// Runs `task` with a prover for the declared properties of a model.
fn with_prover<T>(text: &str, options: Options, task: impl FnOnce(&mut ClauseProver<'_>) -> T) -> T {
    let protocol = lower::load(text).protocol.unwrap_or_else(|| panic!("{text}"));
    let mut translation = Translation::new(&protocol, &Budget::unlimited()).unwrap();
    let mut claims = Vec::new();
    for declared in &protocol.properties {
        let source = SafetyGoal::Condition(&declared.error);
        let goal = translation.goal(source).unwrap();
        let property = Property { source, goal, is_wanted: true, is_obligation: false };
        claims.push(Claim { property, name: &declared.name });
    }

    let skeleton = Skeleton::new(&translation.theory);
    task(&mut ClauseProver::new(&translation, &skeleton, &claims, options))
}

fn turn(prover: &mut ClauseProver<'_>, work: u64) -> Searched {
    prover.advance(&Budget::unlimited().with_work(work)).unwrap()
}

fn search(text: &str, options: Options) -> Searched {
    with_prover(text, options, |prover| turn(prover, 10_000))
}

fn is_proved(searched: &Searched) -> bool {
    searched.certificates.iter().all(|certificate| matches!(certificate, Some(Ok(_))))
}

#[test]
fn the_length_of_the_turns_changes_neither_the_proof_nor_the_work() {
    for name in ["inference/committees", "variables/directory-control"] {
        let text = read(name);
        let whole = search(&text, Options::default());
        assert!(is_proved(&whole), "{name}");

        let mut turns = 0;
        let sliced = with_prover(&text, Options::default(), |prover| {
            while !prover.is_exhausted() {
                turn(prover, 1);
                turns += 1;
            }
            turn(prover, 0)
        });
        assert_eq!(format!("{:?}", sliced.outcomes.outcomes), format!("{:?}", whole.outcomes.outcomes));
        assert_eq!(sliced.outcomes.attempts, whole.outcomes.attempts);

        // The turns have paid for the work, except for that on the last obligation.
        let work: u64 = whole.outcomes.attempts.iter().map(|attempt| attempt.work).sum();
        assert!((work / 2..=work).contains(&turns), "{name}: {turns} turns for {work} checks");
    }
}

#[test]
fn a_skipped_attempt_is_not_made() {
    let options =
        Options { skipped: vec!["inference".to_owned()], depth: Depth::Broad, ..Options::default() };
    let searched = search(&read("inference/committees"), options);
    let names = searched.outcomes.attempts.iter().map(|attempt| attempt.name).collect_vec();
    assert!(!is_proved(&searched));
    assert!(names.contains(&"backward") && !names.contains(&"inference"), "{names:?}");
}

#[test]
fn a_withdrawn_property_is_never_assumed_without_a_proof() {
    let text = "component P { var early, late: bool = false; }
        action first(p: P) { p.early := true; }
        action second(p: P) when p.early { p.late := true; }
        system many P;
        invariant lemma = forall p in P: !p.early;
        invariant goal = forall p in P: !p.late;";
    for holds in [false, true] {
        with_prover(text, Options::default(), |prover| {
            prover.withdraw(0, holds);
            assert!(matches!(turn(prover, 10_000).outcomes.outcomes[1], Outcome::Violated { .. }));
            assert!(prover.is_exhausted());
        });
    }
}

#[test]
fn there_is_a_diagnosis_when_the_work_has_run_out_and_the_search_can_go_on_after_it() {
    with_prover(&read("inference/committees"), Options::default(), |prover| {
        turn(prover, 1);
        let diagnosed = prover.diagnose(&Budget::unlimited().with_work(0)).unwrap();
        assert!(matches!(diagnosed.outcomes.outcomes[0], Outcome::Unknown(_, Some(_))));
        assert!(is_proved(&turn(prover, 10_000)));
    });
}

fn assert_pasted_invariants_are_inductive(names: &[&str]) {
    for name in names {
        let text = read(name);
        let pasted = format!("{text}\n{}", why(&text, "safe"));
        let written = Options { depth: Depth::Written, ..Options::default() };
        assert!(!is_proved(&search(&text, written.clone())), "{name}");
        assert!(is_proved(&search(&pasted, written)), "{pasted}");
    }
}

#[test]
fn invariants_with_defined_atoms_can_be_pasted() {
    assert_pasted_invariants_are_inductive(&[
        "inference/committees",
        "inference/best-bid",
        "inference/courier",
    ]);
}

#[test]
#[ignore = "slow"]
fn slow_invariants_with_atoms_of_every_source_can_be_pasted() {
    assert_pasted_invariants_are_inductive(&[
        "inference/handover",
        "inference/parcels",
        "inference/relay-election",
        "inference/rumors",
        "relational/paxos",
        "relational/raft-election",
    ]);
}

#[test]
fn a_premise_over_variables_that_never_change_is_used() {
    for (premise, conclusion) in [
        ("forall j in Node: !j.input", "forall j in Node: !j.accepted"),
        ("count(j in Node: j.input | j.faulty) <= T", "forall j in Node: !j.accepted"),
        ("forall i, j in Node: i.input == j.input", "forall j in Node: j.accepted => j.input"),
    ] {
        let text = format!(
            "param T;
            assume #Node > 3 * T;
            component Node {{ var faulty, input: bool = any; var sent, accepted: bool = false; }}
            init count(j in Node: j.faulty) <= T;
            def seen = count(j in Node: j.sent | j.faulty);
            action echo(n: Node) when n.input | seen > T {{ n.sent := true; }}
            action accept(n: Node) when seen >= #Node - T {{ n.accepted := true; }}
            system many Node;
            invariant unforgeable = ({premise}) => {conclusion};"
        );
        assert!(is_proved(&search(&text, Options::default())), "{premise}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_a_message_may_have_eight_fields() {
    let text = "const BUG = 0;
        type Message = {a, b: A, c, d: B, e, f: C, g, h: D};
        var net: set of Message = {};
        component A {} component B {} component C {}
        component D { var sent, heard: bool = false; }
        action send(m: Message) { net += m; m.h.sent := true; }
        action receive(m: Message) when m in net { if BUG == 0 { m.h.heard := true; } else { m.g.heard := true; } }
        system many A, many B, many C, many D;
        invariant safe = forall x in D: x.heard => x.sent;";
    assert!(is_proved(&search(text, Options::default())));

    let broken = search(&text.replace("BUG = 0", "BUG = 1"), Options::default());
    assert!(matches!(broken.outcomes.outcomes[0], Outcome::Violated { .. }));
}

#[test]
fn a_step_with_countless_outcomes_does_not_hide_the_other_actions() {
    let searched = search(&read("inference/noisy-links").replace("BUG = 0", "BUG = 1"), Options::default());
    assert!(matches!(searched.outcomes.outcomes[0], Outcome::Violated { .. }));
    assert_eq!(searched.outcomes.enabled.iter().unique().count(), 4);
}

#[test]
fn the_smallest_instances_that_the_assumptions_allow_are_sampled() {
    for (assumptions, guard) in [("assume #P >= 9;", "true"), ("param T; assume #P > 9 * T;", "T >= 1")] {
        let text = format!(
            "{assumptions}
            component P {{ var failed: bool = false; }}
            action fail(p: P) when {guard} {{ p.failed := true; }}
            system many P;
            invariant safe = forall p in P: !p.failed;"
        );
        let searched = search(&text, Options::default());
        assert!(matches!(searched.outcomes.outcomes[0], Outcome::Violated { .. }), "{assumptions}");
    }
}

#[test]
fn the_checker_distinguishes_cells_by_each_of_eight_indices() {
    let model = |indices: [&str; 8]| {
        format!(
            "component P {{}}
            var cell[P, P, P, P, P, P, P, P]: bool = false;
            var armed, failed: bool = false;
            action mark(x: P) {{ cell[x, x, x, x, x, x, x, x] := true; }}
            action arm(x, y: P) when cell[x, x, x, x, x, x, x, x] & !cell[{}] {{ armed := true; }}
            action fail() when armed {{ failed := true; }}
            system P, P;
            invariant safe = !failed;",
            indices.join(", ")
        )
    };
    let correct = model(["x"; 8]);
    let certificate = certificate(&correct, "safe");
    assert!(certificate.induction.is_none(), "the proof must consist of clauses");
    assert_eq!(rejection(&correct, &certificate), None);

    for position in 0..8 {
        let mut indices = ["x"; 8];
        indices[position] = "y";
        assert!(rejection(&model(indices), &certificate).is_some(), "index {position}");
    }
}

#[test]
fn the_clauses_about_a_tree_with_numbers_are_in_the_terms_of_the_model() {
    let text = read("unbounded/repeated-wave");
    let inferred = why_without("clauses/backward", &text, "safe");
    assert!(inferred.contains("created as Node[root = true]"), "{inferred}");
    for clauses in [inferred, why(&text, "safe")] {
        assert!(!clauses.contains("not shown") && !clauses.contains("start 1"), "{clauses}");
    }
}
