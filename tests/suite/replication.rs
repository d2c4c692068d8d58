//! R-CHECK for any number of agents: known verdicts, certificates, and the translation of random systems.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_driver::{check_one, check_with_defaults, language_of};
use paramcheck_interface::{
    Certified, CheckResult, Crosscheck, Extent, Model, Options, PropertyId, Settings, Unknown, Verdict,
};
use paramcheck_test_support::models::rcheck::Systems;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::{corpus, load, traces};
use paramcheck_text::source::SourceFile;
use serde_json::Value;

const HARBOR: &str = "tests/cases/rcheck/models/harbor.rcp";

fn any(types: &[&str]) -> Settings {
    Settings { replicated: types.iter().map(|name| (*name).to_owned()).collect(), ..Settings::default() }
}

fn check_spec(model: &dyn Model, number: usize) -> CheckResult {
    check_one(model, PropertyId::new(number - 1), &Options::default(), &Budget::unlimited()).unwrap()
}

fn accepts(model: &dyn Model, certificate: &str) -> bool {
    let certified =
        model.family().unwrap().certify(&SourceFile::new("proof", certificate), &Budget::unlimited());
    matches!(certified.unwrap(), Certified::Accepted(_))
}

/// Checks some SPECs with their evidence. `violated` pairs each number with the size of its counterexample.
fn expect(path: &str, types: &[&str], proved: &[usize], violated: &[(usize, usize)]) {
    let source = Arc::new(corpus::read(path));
    let model = load(ALL, path, &source.text, &any(types));
    for &number in proved {
        let result = check_spec(&*model, number);
        assert_eq!(result.verdict(), Verdict::Proved, "{path}: SPEC {number}");
        assert!(
            accepts(&*model, &model.family().unwrap().certificate(&result).unwrap()),
            "{path}: SPEC {number}"
        );
    }
    for &(number, expected) in violated {
        let result = check_spec(&*model, number);
        let extent = &result.scope.extent;
        assert!(
            matches!(extent, Extent::Instance { size, .. } if *size == expected),
            "{path}: SPEC {number}: {extent:?}"
        );
        traces::replay(ALL, &source, result.trace().unwrap());
    }
}

#[test]
fn safety_and_liveness_have_evidence() {
    expect("examples/rcheck/commit.rcp", &["Database"], &[2, 3], &[(4, 1)]);
}

#[test]
#[ignore = "slow"]
fn slow_the_harbor_fails_with_more_ships_than_berths() {
    expect(HARBOR, &["Ship"], &[1, 2, 4, 5, 6], &[(3, 1), (7, 4), (8, 4), (9, 1), (10, 4), (11, 1), (12, 1)]);
}

#[test]
#[ignore = "slow"]
fn slow_the_harbor_with_any_number_of_berths() {
    expect(HARBOR, &["Ship", "Berth"], &[4, 5, 6], &[]);
}

#[test]
#[ignore = "slow, and needs PARAMCHECK_UPSTREAM"]
fn slow_upstream_paxos_commit() {
    expect("tests/upstream/rcheck/paxoscommit.rcp", &["Participant"], &[1, 2, 4], &[(3, 1)]);
}

#[test]
#[ignore = "slow, and needs PARAMCHECK_UPSTREAM"]
fn slow_upstream_clients_that_refer_to_each_other() {
    let violated = [(1, 1), (2, 2), (4, 1), (5, 2), (6, 3), (7, 3), (8, 2), (9, 1)];
    expect("tests/upstream/rcheck/bigger-example-3.rcp", &["Client"], &[3, 10, 11], &violated);
}

#[test]
#[ignore = "slow, and needs PARAMCHECK_UPSTREAM"]
fn slow_upstream_key_value_store() {
    let proved = (1..=4).chain(7..=14).chain(17..=28).collect_vec();
    expect(
        "tests/upstream/rcheck/key_value_store.rcp",
        &["Transaction"],
        &proved,
        &[(5, 3), (6, 3), (15, 3), (16, 3)],
    );
}

/// Returns a model in which each visitor is counted once, and `limit` guards the counter.
fn turnstile(limit: &str) -> String {
    format!(
        "agent Gate local: n : 0..20 init: n = 0 repeat: {{{limit}}} SUPPLY@(any)()[n := n + 1]
         agent Visitor local: inside : bool init: !inside repeat: enter: {{!inside}} GET@(gate)()[inside := true]
         system = Gate(gate, true) || Visitor(ann, true)
         SPEC G (ann-inside -> X ann-inside);
         SPEC G (ann-inside -> X !ann-inside);"
    )
}

#[test]
fn a_certificate_must_cover_every_obligation_and_runtime_errors() {
    let model = load(ALL, "gate.rcp", &turnstile("n < 20"), &any(&["Visitor"]));
    let text = model.family().unwrap().certificate(&check_spec(&*model, 1)).unwrap();
    assert!(accepts(&*model, &text));
    let genuine: Value = serde_json::from_str(&text).unwrap();
    for [name, other] in [["fault", "violation"], ["violation", "fault"]] {
        let mut forged = genuine.clone();
        forged["obligations"][name] = genuine["obligations"][other].clone();
        assert!(!accepts(&*model, &forged.to_string()));
        forged["obligations"].as_object_mut().unwrap().remove(name);
        assert!(!accepts(&*model, &forged.to_string()));
    }
    assert!(!accepts(&*model, &text.replace("SPEC 1", "SPEC 2")));
    assert!(!accepts(&*load(ALL, "gate.rcp", &turnstile("true"), &any(&["Visitor"])), &text));
}

#[test]
fn counterexamples_of_the_translation_are_replayed_with_the_names_of_the_spec() {
    // The unused variables give every system more initial states than the first search visits.
    let text = "agent Gate local: n : 0..3, a : 0..60, b : 0..60 init: n = 0 repeat: {n < 3} SUPPLY@(any)()[n := n + 1]
        agent Visitor local: inside : bool init: !inside repeat: enter: {!inside} GET@(gate)()[inside := true]
        system = Visitor(ann, true) || Gate(gate, true) || Visitor(bob, true) || Visitor(eve, true)
        SPEC G !(eve-enter & bob-inside);";
    let result = check_spec(&*load(ALL, "gate.rcp", text, &any(&["Visitor"])), 1);
    let trace = result.trace().unwrap();
    assert_eq!(
        trace.steps.iter().map(|step| &step.event.participants[1].agent).collect_vec(),
        ["bob", "eve"]
    );
    assert_eq!(trace.instance.as_deref(), Some("ann=0,bob=1,eve=1"));
    traces::replay(ALL, &Arc::new(SourceFile::new("gate.rcp", text)), trace);
}

/// Replaces a whole word.
fn renamed(text: &str, old: &str, new: &str) -> String {
    let runs = text.chars().chunk_by(|letter| letter.is_alphanumeric());
    runs.into_iter()
        .map(|(_, run)| run.collect::<String>())
        .map(|word| if word == old { new.to_owned() } else { word })
        .collect()
}

/// Puts a SPEC below some temporal operators and quantifiers, whose variables replace instances.
fn varied(formula: &str, random: &mut Random) -> String {
    let mut formula = formula.to_owned();
    for (instance, variable, kinds) in [("w", "x", "One"), ("v", "y", "Agent")] {
        formula = match random.below(5) {
            0 | 1 => format!("forall {variable} : {kinds} . ({})", renamed(&formula, instance, variable)),
            2 => format!("exists {variable} : {kinds} . ({})", renamed(&formula, instance, variable)),
            _ => formula,
        };
        formula = format!("{} ({formula})", ["", "", "G", "G", "F", "X", "!"][random.below(7) as usize]);
    }
    formula
}

/// Returns a random family with one to three groups, and its text, unless it has no translation.
fn random_family(seed: u64) -> Option<(Box<dyn Model>, String)> {
    let mut random = Random::new(seed);
    let text = if seed.is_multiple_of(5) { Systems::sensitive(seed) } else { Systems::new(seed).text(4) };
    let (agents, rest) = text.split_once("system =").unwrap();
    let mut agents = renamed(&renamed(agents, "u", "myself"), "w", "v").replace("2 / n", "2 - n");
    let mut types = vec!["One"];
    if random.below(4) == 0 {
        agents = renamed(&agents, "v", "myself");
        types.push("Two");
    }
    let start = if random.below(4) == 0 { "b | n < 2" } else { "true" };
    let formulas = rest.lines().filter_map(|line| line.strip_prefix("SPEC ")?.strip_suffix(';'));
    let specs = formulas.take(4).map(|formula| format!("SPEC {};\n", varied(formula, &mut random))).join("");
    let text = format!("{agents}system = One(u, true) || Two(v, true) || One(w, {start})\n{specs}");
    let source = Arc::new(SourceFile::new("random.rcp", &text));
    let loaded =
        language_of(ALL, &source.name, None).unwrap().load(source, &any(&types), &Budget::unlimited());
    for error in loaded.diagnostics.iter().filter(|diagnostic| diagnostic.is_error()) {
        assert!(["E1021", "E1023"].contains(&error.code.id), "seed {seed}: {error:?}\n{text}");
    }
    Some((loaded.model?, format!("seed {seed}\n{text}")))
}

fn assert_agreement(model: &dyn Model, results: &[CheckResult], max_size: usize, text: &str) {
    let options = Options { max_states: Some(5_000), ..Options::default() };
    let Crosscheck { comparisons, validation, .. } =
        model.family().unwrap().crosscheck(results, max_size, &[], &options, &Budget::unlimited());
    let validation = validation.unwrap();
    assert!(
        validation.agrees != Some(false) && !validation.text.contains("cannot be loaded"),
        "{}\n{text}",
        validation.text
    );
    assert!(comparisons.iter().all(|comparison| comparison.agrees != Some(false)), "{comparisons:?}\n{text}");
}

/// Validates the translation of every property, without deciding any.
fn assert_valid(model: &dyn Model, text: &str) {
    let open = |property| CheckResult::new(property, model.summary().scope, Unknown::state_limit(0).into());
    assert_agreement(model, &model.properties().iter().cloned().map(open).collect_vec(), 0, text);
}

#[test]
fn translations_of_random_systems_have_the_same_runs() {
    let mut validated = 0;
    for (model, text) in seeds(10, 10).filter_map(random_family) {
        assert_valid(&*model, &text);
        validated += 1;
    }
    assert_enough!(validated >= 6, "{validated} systems");
}

/// A system with short finite and infinite runs, all kinds of communication, and a choice between receives.
const LIVELY: &str = "enum channel {c} message-structure: M : bool, L : location property-variables: p : bool
    agent One local: b : bool relabel: p <- b receive-guard: b
        repeat: tell: {true} *! (@p != b)(M := b, L := myself)[b := !b]; {false} *? []
            + hear: {true} *? [b := M] + obey: {true} c? [b := false] + ask: {!b} GET@(@p)()[b := M]
    agent Two local: b : bool, l : location relabel: p <- true
        repeat: call: {b} c! (true)()[b := false] + give: {true} SUPPLY@(any)(M := b)[b := !b]
            + note: {true} *? [l := L] + {!b} *? [b := true]
    system = One(u, true) || Two(v, true) || One(w, true)";

/// Returns a random formula about [`LIVELY`].
fn random_formula(depth: usize, random: &mut Random) -> String {
    const ATOMS: [&str; 10] =
        ["u-b", "w-b", "v-b", "w-tell", "w-hear", "u-obey", "w-ask", "PROGRESS", "w != u", "v = w"];
    const UNARY: [&str; 10] = [
        "!",
        "X",
        "F",
        "G",
        "<<true>>",
        "<<sender != w>>",
        "[[M]]",
        "[[getter = w]]",
        "[[L = v | exists(@p)]]",
        "<<forall(@p)>>",
    ];
    const BINARY: [&str; 7] = ["&", "|", "->", "<->", "U", "W", "R"];
    let choice = random.below(1_000) as usize;
    match random.below(5) {
        0 | 1 if depth > 0 => {
            format!("{} ({})", UNARY[choice % UNARY.len()], random_formula(depth - 1, random))
        }
        2 | 3 if depth > 0 => {
            let left = random_formula(depth - 1, random);
            format!("({left}) {} ({})", BINARY[choice % BINARY.len()], random_formula(depth - 1, random))
        }
        _ => ATOMS[choice % ATOMS.len()].to_owned(),
    }
}

#[test]
fn monitors_of_random_formulas_accept_the_violating_runs() {
    for seed in seeds(10, 10) {
        let random = &mut Random::new(seed);
        let specs =
            (0..5).map(|_| format!("SPEC {};", varied(&random_formula(2, random), random))).join("\n");
        assert_valid(&*load(ALL, "lively.rcp", &format!("{LIVELY}\n{specs}"), &any(&["One"])), &specs);
    }
}

#[test]
#[ignore = "slow"]
fn slow_verdicts_on_random_systems_agree_with_fixed_sizes() {
    // With so few states, the search of small systems cannot hide a wrong proof.
    let options = Options { max_states: Some(1), shows_interim: true, ..Options::default() };
    let mut verdicts = Vec::new();
    for (model, text) in seeds(10, 10).filter_map(random_family) {
        let check = |position| {
            check_with_defaults(
                &*model,
                &[PropertyId::new(position)],
                &options,
                &Budget::unlimited().with_work(5_000),
            )
        };
        let results: Result<Vec<_>, _> = (0..model.properties().len()).map(check).flatten_ok().collect();
        let results = results.unwrap_or_else(|failure| panic!("{failure}\n{text}"));
        assert_agreement(&*model, &results, 4, &text);
        verdicts.extend(results.iter().map(CheckResult::verdict));
    }
    let counts = verdicts.into_iter().counts();
    assert_enough!(counts[&Verdict::Proved] >= 10 && counts[&Verdict::Violated] >= 10, "{counts:?}");
}

#[test]
fn infinite_runs_and_each_kind_of_runtime_error_have_an_obligation() {
    let variants = [
        "repeat: {true} *! (true)()[n := 1 - n]",
        "repeat: {true} *! (true)()[n := n + 1]",
        "repeat: {true} *! (true)()[n := 2]",
        "repeat: {true} *! (true)(N := n + 1)[n := 1]",
        "repeat: {false} SUPPLY@(any)()[] + {false} GET@(true)(N := n - 1)[]",
        "relabel: p <- n + 1 repeat: {true} *! (@p = 1)()[n := 1]",
    ];
    for behavior in variants {
        let text = format!(
            "message-structure: N : 0..1 property-variables: p : 0..1
             agent A local: n : 0..1 init: n = 0 {behavior}
             system = A(a, true) SPEC F G a-n = 0"
        );
        assert_valid(&*load(ALL, "a.rcp", &text, &any(&["A"])), &text);
    }
}
