//! No verdict for all sizes is lost by a harmless edit, or by checking one property alone. The benchmark `edits`
//! measures the time.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::Request;
use paramcheck_interface::{Options, Verdict};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_test_support::edits::Edit;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, every};

use super::installed::Installed;
use super::{check_watched, emit, load, source};
use crate::suite::ALL;

/// Returns the verdicts for `properties`, or for the default ones.
fn verdicts(text: &str, properties: &[&str]) -> BTreeMap<String, Verdict> {
    seeded_verdicts(text, properties, 0)
}

fn seeded_verdicts(text: &str, properties: &[&str], seed: u64) -> BTreeMap<String, Verdict> {
    verdicts_under(text, properties, &Options { seed, ..Options::default() })
}

fn verdicts_with_z3(text: &str, properties: &[&str]) -> BTreeMap<String, Verdict> {
    verdicts_under(text, properties, &Options { host: Some(&Installed), ..Options::default() })
}

fn verdicts_under(text: &str, properties: &[&str], options: &Options<'_>) -> BTreeMap<String, Verdict> {
    let mut model = load(&source(text));
    let requests =
        properties.iter().map(|name| Request { text: (*name).to_owned(), kind: None }).collect_vec();
    let selected = paramcheck_driver::select(&mut *model, &requests);
    assert!(!selected.has_errors(), "{:?}", selected.problems);

    let results = check_watched(&*model, &selected.properties, options, &Budget::unlimited());
    results.unwrap().iter().map(|result| (result.property.name.clone(), result.verdict())).collect()
}

/// Returns the text of a model of the corpus. A Cubicle file is translated, so that the edits apply to it.
fn read(path: &str) -> String {
    let file = corpus::read(path);
    if path.ends_with(".cub") { emit(&*load(&Arc::new(file)), "rws") } else { file.text }
}

/// Describes the verdicts of a model that are lost. `properties` is as for [`verdicts`].
#[allow(clippy::print_stderr, reason = "it shows the progress of the slow tests")]
fn lost_verdicts(path: &str, properties: &[&str]) -> Vec<String> {
    let text = read(path);
    let mut expected = verdicts(&text, properties);
    expected.retain(|_, verdict| *verdict != Verdict::Unknown);
    let decided = expected.keys().map(String::as_str).collect_vec();

    let mut variants = Vec::new();
    for edit in Edit::ALL {
        let mut kept = decided.clone();
        let removes_instances = matches!(edit, Edit::Assume | Edit::Lopsided);
        kept.retain(|name| !removes_instances || expected[*name] == Verdict::Proved);
        if edit == Edit::Clock {
            kept.retain(|name| survives_clock(&text, name) && expected[*name] == Verdict::Violated);
        }

        if let Some(edited) = edit.apply(&text)
            && !kept.is_empty()
        {
            variants.push((format!("{edit:?}"), verdicts(&edited, &kept)));
        }
    }
    if decided.len() > 1 {
        for name in &decided {
            variants.push((format!("-p {name}"), verdicts(&text, &[name])));
        }
    }

    let mut lost = Vec::new();
    for (variant, found) in variants {
        for (name, verdict) in found.into_iter().filter(|(name, verdict)| expected.get(name) != Some(verdict))
        {
            lost.push(format!("{path}, {variant}: `{name}` is {}", verdict.name()));
        }
    }

    // The slow tests take an hour, so `--nocapture` shows their progress.
    eprintln!("{path} loses {lost:?}");
    lost
}

#[test]
fn a_harmless_edit_loses_no_verdict() {
    let models: [(&str, &[&str]); 4] = [
        ("examples/ring.rs", &[]),
        ("tests/cases/rewriting/deep-counterexamples/crowd.rws", &[]),
        ("tests/cases/rewriting/structure/flip-two.rws", &[]),
        ("tests/cases/rewriting/variables/quorum-vote.rws", &["agreement"]),
    ];
    for (path, properties) in models {
        assert_eq!(lost_verdicts(path, properties), [""; 0]);
    }
}

#[test]
fn a_clock_hides_no_local_deadlock_and_no_broken_invariant() {
    let folders = ["tests/cases/rewriting/local", "examples/deadlocks", "examples/variables"];
    let mut compared = Vec::new();
    let mut lost = Vec::new();
    for entry in folders.into_iter().flat_map(corpus::entries) {
        let text = &entry.source.text;
        let Some(edited) = Edit::Clock.apply(text) else { continue };
        for result in &entry.case.results {
            if result.outcome.verdict != Verdict::Violated || !survives_clock(text, &result.property) {
                continue;
            }

            let budget = &Budget::unlimited();
            let settings = &entry.case.configuration.settings;
            let loaded = paramcheck_driver::load(ALL, entry.language(ALL), source(&edited), settings, budget);
            let mut model = loaded.model.unwrap();
            let request = Request { text: result.property.clone(), kind: None };
            let selected = paramcheck_driver::select(&mut *model, &[request]).properties;
            let found = check_watched(&*model, &selected, &Options::default(), budget).unwrap();
            if found[0].verdict() != Verdict::Violated {
                lost.push(format!("{}: {}", entry.name(), result.property));
            }
            compared.push(result.property.clone());
        }
    }

    assert_eq!(lost, [""; 0]);
    let local = compared.iter().filter(|name| *name == LOCAL_DEADLOCK).count();
    assert_enough!(local >= 15 && compared.len() - local >= 5, "{compared:?}");
}

#[test]
#[ignore = "runs Z3"]
fn rules_in_place_of_a_shape_lose_no_proof_by_z3() {
    let models = [
        ("architectures/hops-lemmas", "goal"),
        ("architectures/offsets", "goal"),
        ("architectures/depth", "goal"),
        ("conservation/buffer-ring-lemmas", "deadlock"),
    ];
    for (name, property) in models {
        let edited = Edit::Rules.apply(&read(&format!("tests/cases/rewriting/{name}.rws"))).unwrap();
        assert!(!edited.contains("system "), "{edited}");
        assert_eq!(verdicts_with_z3(&edited, &[property])[property], Verdict::Proved, "{name}");
    }
}

/// Whether [`Edit::Clock`] keeps the truth of a property of `text`.
fn survives_clock(text: &str, name: &str) -> bool {
    name == LOCAL_DEADLOCK || text.contains(&format!("invariant {name} "))
}

/// An earlier assignment can cause a runtime error, and a further read must neither add nor remove it.
#[test]
fn an_unused_let_changes_no_verdict() {
    for (block, expected) in [
        ("p.n := 0; q.n += 1;", Verdict::Proved),
        ("p.n := 1; q.n += 1;", Verdict::Violated),
        ("lead := q; p.n := 0; lead.n += 1;", Verdict::Proved),
        ("lead := q; p.n := 1; lead.n += 1;", Verdict::Violated),
        ("for j in P { j.n := 0; } p.n += 1;", Verdict::Proved),
        ("p.n := 0; let old = q.n; let again = old; q.n := 1;", Verdict::Proved),
        ("p.n := any;", Verdict::Proved),
    ] {
        let text = format!(
            "component P {{ var n: 0..1 = 0; }} system many P; var lead: P? = none;
             action go(p, q: P) when p.n == 0 & q.n == 0 {{ {block} }}"
        );
        for variant in [Edit::Let.apply(&text).unwrap(), text] {
            assert_eq!(verdicts(&variant, &["fault"])["fault"], expected, "{variant}");
        }
    }
}

#[test]
fn reading_an_assigned_counter_loses_no_proof() {
    for block in [
        "if rest == 0 { asleep := false; }",
        "let is_last = rest < 1; asleep := !is_last;",
        "let copy = rest; if copy + 1 == 1 { asleep := false; }",
    ] {
        let text = format!(
            "var pending: 0..#Worker = #Worker; var asleep: bool = true; system many Worker; final when !asleep;
             component Worker {{
                 states busy, done; init busy;
                 busy -> done {{ let rest = pending - 1; pending := rest; {block} }}
             }}"
        );
        let edited = Edit::Reread.apply(&text).unwrap();
        assert!(!edited.contains("rest"), "{edited}");
        for variant in [text, edited] {
            assert_eq!(verdicts(&variant, &["deadlock"])["deadlock"], Verdict::Proved, "{variant}");
        }
    }
}

#[test]
fn an_unrelated_number_does_not_prevent_an_expansion() {
    let text = Edit::Supply.apply(&read("examples/variables/majority.rws")).unwrap();
    assert_eq!(verdicts(&text, &["deadlock"])["deadlock"], Verdict::Proved);
}

#[test]
#[ignore = "the proofs take half a minute"]
fn slow_an_unrelated_number_loses_no_proof_of_a_queue_lock() {
    for (name, property) in [("mcs", "deadlock"), ("clh", "deadlock"), ("clh", "mutex")] {
        let text = Edit::Supply.apply(&read(&format!("examples/variables/{name}.rws"))).unwrap();
        assert_eq!(verdicts(&text, &[property])[property], Verdict::Proved, "{name}");
    }
}

#[test]
fn a_proof_does_not_depend_on_how_a_quorum_is_chosen() {
    for name in ["inference/rounds", "relational/paxos"] {
        let text = read(&format!("tests/cases/rewriting/{name}.rws"));
        for edit in [Edit::Store, Edit::Quantify] {
            let found = verdicts(&edit.apply(&text).unwrap(), &["safe"]);
            assert_eq!(found["safe"], Verdict::Proved, "{name}, {edit:?}");
        }
    }
}

#[test]
fn a_parameter_of_any_type_can_be_stored_or_quantified() {
    let enumerable = ["Node", "bool", "0..2", "Kind", "Message"];
    for domain in enumerable.into_iter().chain(["nat", "Data", "Id", "set of Node"]) {
        let text = format!(
            "type Data; type Id ordered; type Kind = {{ask, ack}}; type Message = {{src: Node, kind: Kind}};
             component Node {{ var holds: bool = false; }}
             system many Node;
             var key: {domain} = any;
             var free: bool = true;
             action enter(n: Node, k: {domain}) when free & k == key {{ n.holds := true; free := false; }}
             invariant safe = forall m, n in Node: m.holds & n.holds => m == n;"
        );
        let quantified = Edit::Quantify.apply(&text);
        assert_eq!(quantified.is_some(), enumerable.contains(&domain), "{domain}");
        for edited in quantified.into_iter().chain([Edit::Store.apply(&text).unwrap()]) {
            assert_eq!(verdicts(&edited, &["safe"])["safe"], Verdict::Proved, "{edited}");
        }
    }
}

/// A cheap proof must neither wait for a long attempt, nor depend on the instances that are small enough to sample.
#[test]
fn no_proof_depends_on_a_lucky_order_of_attempts() {
    let lock = read("examples/variables/mcs.rws");
    let chain = Edit::Reorder.apply(&read("tests/cases/rewriting/classic/abp-chain.rws")).unwrap();
    for (text, property) in [(lock, "critical"), (chain, "forbidden")] {
        assert_eq!(verdicts(&text, &[property])[property], Verdict::Proved);
    }
}

/// Each of these invariants implies `safe`, but like `safe`, it follows only by a least element.
#[test]
fn invariants_that_imply_each_other_are_all_derived() {
    let text = read("tests/cases/rewriting/inference/citations.rws")
        + "error baseless = exists r in Report: exists c in r.accepted: forall s in Report: !(c in s.evidence);
           invariant earlier = forall r in Report: forall c in r.accepted:
               exists s in Report: c in s.evidence & !(r left of s);";
    for properties in [&["safe"][..], &["baseless"], &["safe", "baseless", "earlier"]] {
        let found = verdicts(&text, properties);
        assert!(found.values().all(|verdict| *verdict == Verdict::Proved), "{found:?}");
    }
}

#[test]
#[ignore = "it repeats five proofs of a second for each edit"]
fn slow_proofs_along_links_survive_a_harmless_edit() {
    let mut lost = Vec::new();
    for (name, property) in [
        ("chang-roberts-live", "elected"),
        ("k-state", "turn"),
        ("four-state", "stabilizes"),
        ("tree-wave", "returns"),
        ("collect", "drains"),
    ] {
        lost.extend(lost_verdicts(&format!("examples/variables/{name}.rws"), &[property]));
    }
    assert_eq!(lost, [""; 0]);
}

#[test]
#[ignore = "it repeats six proofs of a few seconds for each edit and seed"]
fn slow_inferred_proofs_survive_a_harmless_edit_and_another_seed() {
    let mut lost = Vec::new();
    for (name, property) in [
        ("deadlocks/ordered-locks", "deadlock"),
        ("deadlocks/hand-over-hand", "deadlock"),
        ("deadlocks/wormhole", "deadlock"),
        ("variables/paxos", "agreement"),
        ("variables/alternating-bit", "in_order"),
        ("variables/lamport-mutex", "mutex"),
    ] {
        let path = format!("examples/{name}.rws");
        lost.extend(lost_verdicts(&path, &[property]));
        for seed in 0..5 {
            if seeded_verdicts(&read(&path), &[property], seed)[property] != Verdict::Proved {
                lost.push(format!("{path}, seed {seed}"));
            }
        }
    }
    assert_eq!(lost, [""; 0]);
}

/// Only small instances show that weak fairness does not suffice here, and the edit removes them.
#[test]
#[ignore = "it uses the work of all rounds"]
fn slow_an_unrefuted_fairness_level_loses_no_proof() {
    let text = Edit::Lopsided.apply(&read("examples/variables/card-payment.rws")).unwrap();
    assert_eq!(verdicts(&text, &["closes"])["closes"], Verdict::Proved);
}

/// This proof needs about half of the default work. With some edits, its search is unfinished when the last round
/// skips the weaker fairness levels.
#[test]
#[ignore = "it repeats a proof of ten seconds for each edit"]
fn slow_a_skipped_fairness_level_loses_no_proof() {
    assert_eq!(lost_verdicts("tests/cases/rewriting/progress/mcs-lemmas.rws", &["served"]), [""; 0]);
}

/// The first samples of these models miss many states, so the proofs need cautious candidates and walks from outliers.
#[test]
#[ignore = "slow, and needs PARAMCHECK_UPSTREAM"]
fn slow_upstream_proofs_that_need_rare_samples_survive_a_harmless_edit() {
    for (name, property) in [
        ("chandra_toueg", "unsafe11"),
        ("sendOmission_mcmt", "unsafe12"),
        ("hirr_pvcoherence", "unsafe8"),
        ("hierarchical_snoop_cygc_nodata", "unsafe1"),
    ] {
        let text = read(&format!("tests/upstream/cubicle/{name}.cub"));
        for edit in Edit::ALL {
            let Some(edited) = edit.apply(&text) else {
                assert!(
                    matches!(edit, Edit::Store | Edit::Quantify | Edit::Let | Edit::Reread),
                    "{name}, {edit:?}"
                );
                continue;
            };
            let found = verdicts(&edited, &[property]);
            assert_eq!(found[property], Verdict::Proved, "{name}, {edit:?}");
        }
    }
}

#[test]
#[ignore = "it checks the corpus once for each edit"]
fn slow_a_harmless_edit_loses_no_verdict_of_the_corpus() {
    assert_stable(every(1, 20, editable_entries()).collect());
}

#[test]
#[ignore = "it checks all examples once for each edit"]
fn slow_a_harmless_edit_loses_no_verdict_of_the_examples() {
    let mut entries = editable_entries();
    entries.retain(|entry| entry.source.name.starts_with("examples/"));
    assert_stable(entries);
}

fn editable_entries() -> Vec<corpus::Entry> {
    let folders = corpus::all_folders();
    let mut entries = folders.iter().flat_map(|folder| corpus::entries(folder)).collect_vec();
    entries.retain(|entry| {
        let is_editable = entry.source.name.ends_with(".rws") || entry.source.name.ends_with(".cub");
        is_editable && entry.case.position == 0 && !entry.is_rejected()
    });
    entries
}

fn assert_stable(entries: Vec<corpus::Entry>) {
    assert!(!entries.is_empty());

    let mut lost = Vec::new();
    for entry in entries {
        let decided = entry.case.results.iter().filter(|result| result.outcome.verdict != Verdict::Unknown);
        let names = decided.map(|result| result.property.as_str()).collect_vec();
        if !names.is_empty() {
            lost.extend(lost_verdicts(&entry.source.name, &names));
        }
    }
    assert!(lost.is_empty(), "{}", lost.join("\n"));
}
