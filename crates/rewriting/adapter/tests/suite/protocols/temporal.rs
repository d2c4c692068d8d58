//! Liveness and LTL of protocols: against systems without variables, the fairness of actions, and proofs for all sizes
//! against instances.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::Request;
use paramcheck_interface::{Certified, CheckResult, Options, Verdict};
use paramcheck_rewriting_automata::direct::live::LivenessOutcome;
use paramcheck_rewriting_certificate::check::live::LivenessClaim;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::InvariantChoice;
use paramcheck_rewriting_strategy::methods::recurrent_sets::prover::{Approach, prove_claim};
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::live;
use paramcheck_rewriting_translation::expansion::LiveExpansion;
use paramcheck_test_support::corpus;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::traces::replay;
use pretty_assertions::assert_eq;

use super::{check_watched, load, sized, source};
use crate::suite::ALL;

/// Checks `properties` on the instances with up to `size` components. Returns `None` if there are none.
fn check(text: &str, size: usize, properties: &[String]) -> Option<Vec<CheckResult>> {
    let mut model = sized(&*load(&source(text)), 1..=size).ok()?;
    let requests = properties.iter().map(|text| Request { text: text.clone(), kind: None }).collect_vec();
    let selected = paramcheck_driver::select(&mut *model, &requests);
    assert!(!selected.has_errors(), "{:?}\n{text}", selected.problems);
    Some(check_watched(&*model, &selected.properties, &Options::default(), &Budget::unlimited()).unwrap())
}

/// Random fairness declarations, and a property of each form.
fn declarations(system: &System, random: &mut Random) -> (String, Vec<String>) {
    let component = random.pick(system.types.as_slice());
    let mut text = (*random.pick(&[
        "",
        "fair weak *;\n",
        "fair strong *;\n",
        "fair weak each *;\n",
        "fair strong each *;\n",
    ]))
    .to_owned();
    for port in system.ports.iter() {
        if random.chance(30) {
            text += &format!(
                "{} {port};\n",
                random.pick(&["unfair", "fair weak", "fair strong", "fair strong each"])
            );
        }
    }
    let [a, b] = ["s0", "s1"].map(|state| format!("{}.{state}", component.name));
    let [a, b] = if random.chance(50) { [a, b] } else { [b, a] };
    let forms = [
        "live p0 = terminates".to_owned(),
        format!("live p1 = {a} ~> {b}"),
        format!("live p2 = always eventually {a}"),
        format!("live p3 = eventually some {a}"),
        format!("live p4 = possible some {a}"),
        format!("live p5 = possible {a}"),
        format!("live q = {a} ~> some {b}"),
        format!("ltl p6 = G (#{a} >= 1 -> F #{b} >= 2)"),
        format!("ltl p7 = (F G #{a} >= 1) | G F deadlock | X X #{b} == 0"),
    ];
    let port = system.ports.iter().next();
    let steps = port.map(|port| format!("ltl p8 = G (can {port} -> F did {port}) | G [[{port}]] #{a} >= 1"));
    (text, forms.into_iter().chain(steps).collect())
}

/// Returns the verdicts of `properties`, which must be the same if the model also has an unused variable.
fn verdicts_with_padding(plain: &str, properties: &[String]) -> Vec<Verdict> {
    let padded = format!("{plain}var padding: bool = any; def is_padded = padding;\n");
    let Some(expected) = check(plain, 3, properties) else { return Vec::new() };

    let mut verdicts = Vec::new();
    for (expected, found) in expected.iter().zip_eq(check(&padded, 3, properties).unwrap()) {
        assert_eq!(found.verdict(), expected.verdict(), "{}", found.property.formula);
        found.trace().map(|trace| replay(ALL, &source(&padded), trace));
        expected.trace().map(|trace| replay(ALL, &source(plain), trace));
        verdicts.push(found.verdict());
    }
    verdicts
}

#[test]
fn an_unused_variable_changes_no_verdict_of_a_past_failure() {
    for model in corpus::regressions("unused-variable-liveness") {
        let _context = Context(0, &model.text);
        let properties = model.text.lines().filter_map(|line| line.strip_prefix("// Property: "));
        let properties = properties.map(str::to_owned).collect_vec();
        assert_eq!(verdicts_with_padding(&model.text, &properties).len(), properties.len());
    }
}

#[test]
fn an_unused_variable_changes_no_verdict() {
    let mut verdicts = Vec::new();
    for seed in seeds(40, 75) {
        let (text, system) = live::system(seed);
        let (fairness, properties) = declarations(&system, &mut Random::new(!seed));
        let plain = format!("{text}\n{fairness}");
        let _context = Context(seed, &plain);
        verdicts.extend(verdicts_with_padding(&plain, &properties));
    }
    let counts = [Verdict::Proved, Verdict::Violated]
        .map(|wanted| verdicts.iter().filter(|own| **own == wanted).count());
    assert_enough!(counts.iter().all(|count| *count > 50), "{counts:?}");
}

#[test]
fn ltl_has_the_fairness_of_liveness_properties() {
    let mut verdicts = Vec::new();
    for seed in seeds(40, 75) {
        let (text, system) = live::system(seed);
        let (fairness, _) = declarations(&system, &mut Random::new(!seed));
        let state = format!("{}.s{}", system.types.as_slice()[0].name, seed % 2);
        let pairs = [
            "live a = terminates".to_owned(),
            "ltl b = F [[true]] false".to_owned(),
            format!("live c = eventually some {state}"),
            format!("ltl d = F #{state} >= 1"),
        ];
        for variable in ["", "var coin: bool = any; init coin;"] {
            let text = format!("{text}\n{fairness}{variable}");
            let _context = Context(seed, &text);
            for (live, ltl) in check(&text, 3, &pairs).iter().flatten().tuples() {
                assert_eq!(ltl.verdict(), live.verdict(), "{}", ltl.property.formula);
                ltl.trace().map(|trace| replay(ALL, &source(&text), trace));
                verdicts.push(ltl.verdict());
            }
        }
    }
    assert_enough!(
        verdicts.contains(&Verdict::Proved) && verdicts.contains(&Verdict::Violated),
        "{verdicts:?}"
    );
}

#[test]
fn a_cycle_says_that_values_are_not_chosen_fairly() {
    for (action, remark) in [
        ("action go() when !done { done := any; }", "could leave the cycle"),
        ("action go(b: bool) when !done { done := b; }", "declare `fair strong each go;`"),
    ] {
        let text =
            format!("component P {{ }} system many P; var done: bool = false; {action} fair strong go;");
        let results = check(&text, 1, &["live ends = !done ~> done".to_owned()]).unwrap();
        assert!(format!("{:?}", results[0]).contains(remark), "{text}");
    }
}

pub(super) fn is_proved(protocol: &Protocol, expansion: &LiveExpansion) -> bool {
    let granted = &expansion.fairness(&protocol.fairness);
    let violation = &expansion.violation;
    let claim = LivenessClaim { system: &expansion.system, name: "it", text: "", violation, granted };
    let budget = Budget::unlimited().with_work(1_600);
    let outcome =
        prove_claim(&claim, Approach::Brief, &InvariantChoice::default(), &mut |_| false, &budget).unwrap();
    matches!(outcome, LivenessOutcome::Proved(_))
}

/// Each model has a variable `x`, which the expansion omits. The property is false unless the expansion proves it.
#[test]
fn a_step_is_ready_only_if_it_is_for_all_values_of_an_omitted_variable() {
    let ports = |transitions| {
        format!("{transitions} }} S() <- new p . <go(p) + spin(p)> (P(p)) | new p . <go(p)> (P(p), S());")
    };
    let actions = |actions| format!("}} system many P; {actions}");

    let models = [
        (ports("a -go-> b when x < 2; a -spin-> a;"), false),
        (ports("a -go-> b when x < 2; a -go-> b when x == 2; a -spin-> a;"), true),
        (ports("a -go-> b { x := x + 1; } a -spin-> a;"), false),
        (ports("a -go-> b { if x < 2 { x := x + 1; } } a -spin-> a;"), true),
        (ports("a -go-> b when x < 2; b -spin-> b;"), false),
        (actions("action go(p: P) when p.x < 2 { p.state := b; } action spin(p: P) { }"), false),
        (actions("action go(p: P) when p.x < 2 { p.state := b; }"), false),
        (
            "a -go-> b when x < 2; a -go-> a; } link run(p) = <go(p)>; system many P by run; fair strong each go;".to_owned(),
            false,
        ),
        (actions("action go(p: P) when p.x < 2 | p.x > 1 { p.state := b; } action spin(p: P) { }"), true),
        (actions("action go(p: P) when forall q in P: q.x == p.x { p.state := b; }"), false),
        (actions("action go(p: P) { if p.x < 2 { p.state := b; } }"), false),
        (
            actions(
                "action low(p: P) when p.x < 2 { p.state := b; } action high(p: P) when p.x == 2 { p.state := b; }
                 action spin(p: P) { } fair weak low | high;",
            ),
            true,
        ),
    ];

    for ((model, holds), strength) in models.iter().cartesian_product(["weak", "strong"]) {
        let text = format!(
            "fair {strength} *; live it = a ~> b; component P {{ states a, b; init a; var x: 0..2 = any; {model}"
        );
        let protocol = paramcheck_rewriting_protocol::lower::load(&text).protocol.expect(&text);
        let budget = &Budget::unlimited();
        let goal = LiveGoal::States(&protocol.architecture.lives[0].form);

        let omitted = LiveExpansion::omissible(&protocol, goal, budget).unwrap();
        let expansion = LiveExpansion::omitting(&protocol, goal, &omitted, budget).unwrap();
        assert_eq!((omitted.len(), is_proved(&protocol, &expansion)), (1, *holds), "{text}");
        assert_eq!(
            check(&text, 2, &["it".to_owned()]).unwrap()[0].verdict() == Verdict::Proved,
            *holds,
            "{text}"
        );
    }
}

/// `x` keeps its initial value, so the goal is unreachable from some state unless no step depends on it.
#[test]
fn a_projection_for_possible_is_a_bisimulation() {
    let ports = |transitions| {
        format!("{transitions} }} S() <- new p . <go(p)> (P(p)) | new p . <go(p)> (P(p), S());")
    };
    let actions = |actions| format!("}} system many P; {actions}");
    let models = [
        (ports("a -go-> b when x < 2 | x > 0;"), true),
        (ports("a -go-> b when x < 2; a -go-> a;"), false),
        (actions("action go(p: P) when p.x < 2 | p.x > 0 { p.state := b; }"), true),
        (actions("action go(p: P) when p.x < 2 { p.state := b; }"), false),
        (actions("action go(p: P) { if p.x < 2 { p.state := b; } }"), false),
        (actions("action go(p: P) { let low = p.x < 2; p.state := if low then b else a; }"), false),
        (actions("action go(p: P) when forall q in P: q.x == p.x { p.state := b; }"), false),
        (
            actions(
                "action go(p: P) when p.x < 2 { p.state := b; } action spin(p: P) { } fair weak go | spin;",
            ),
            false,
        ),
    ];
    for (model, holds) in models {
        let text =
            format!("live it = possible b; component P {{ states a, b; init a; var x: 0..2 = any; {model}");
        let protocol = paramcheck_rewriting_protocol::lower::load(&text).protocol.expect(&text);
        let goal = LiveGoal::States(&protocol.architecture.lives[0].form);
        let expansion = LiveExpansion::new(&protocol, goal, &Budget::unlimited()).unwrap();
        assert_eq!(expansion.omitted.len(), usize::from(holds), "{text}");
        assert_eq!(is_proved(&protocol, &expansion), holds, "{text}");
    }
}

fn verdict_for_all_sizes(text: &str, property: &str) -> Verdict {
    let mut model = load(&source(text));
    let selected =
        paramcheck_driver::select(&mut *model, &[Request { text: property.to_owned(), kind: None }])
            .properties;
    let options = Options { max_states: Some(2_000), ..Options::default() };
    check_watched(&*model, &selected, &options, &Budget::unlimited()).unwrap()[0].verdict()
}

#[test]
fn each_divides_a_port_with_variables() {
    let systems = [
        "S() <- new c . <toss(c)> (Coin(c)) | new c . <toss(c)> (Coin(c), S());",
        "link flip(c) = <toss(c)>; system many Coin by flip;",
    ];
    let assumptions = [
        ("strong each toss", Verdict::Proved),
        ("strong each *", Verdict::Proved),
        ("weak each toss", Verdict::Violated),
        ("strong toss", Verdict::Violated),
    ];
    for (system, (fairness, verdict)) in systems.iter().cartesian_product(assumptions) {
        let text = format!(
            "component Coin {{ states up, won; init up; var side: bool = false;
               up -toss-> up {{ side := !side; }} up -toss-> won when side; }}
             {system} fair {fairness}; live wins = up ~> won;"
        );
        assert_eq!(verdict_for_all_sizes(&text, "wins"), verdict, "{text}");
        let protocol = paramcheck_rewriting_protocol::lower::load(&text).protocol.unwrap();
        let goal = LiveGoal::States(&protocol.architecture.lives[0].form);
        let expansion = LiveExpansion::new(&protocol, goal, &Budget::unlimited()).unwrap();
        assert_eq!(is_proved(&protocol, &expansion), verdict == Verdict::Proved, "{text}");
    }
}

#[test]
fn conditions_are_proved_for_all_sizes_and_certified() {
    let text = |fairness: &str| {
        format!(
            "var held: bool = false; system many P;
             component P {{ var wants, inside: bool = false; }}
             action ask(p: P) when !p.wants {{ p.wants := true; }}
             action enter(p: P) when p.wants & !held {{ p.inside := true; held := true; }}
             action leave(p: P) when p.inside {{ p.inside := false; p.wants := false; held := false; }}
             unfair ask; fair weak leave; fair {fairness} enter;
             live served = forall p in P: p.wants ~> p.inside;"
        )
    };
    let decide = |fairness| {
        let mut model = load(&source(&text(fairness)));
        let selected =
            paramcheck_driver::select(&mut *model, &[Request { text: "served".to_owned(), kind: None }])
                .properties;
        let result =
            check_watched(&*model, &selected, &Options::default(), &Budget::unlimited()).unwrap().remove(0);
        (model, result)
    };
    let (strong, proved) = decide("strong");
    let (weak, violated) = decide("weak");
    assert_eq!([proved.verdict(), violated.verdict()], [Verdict::Proved, Verdict::Violated]);
    let certificate = paramcheck_text::source::SourceFile::new(
        "proof.json",
        strong.family().unwrap().certificate(&proved).unwrap(),
    );
    let accepts = [strong, weak].map(|model| {
        matches!(
            model.family().unwrap().certify(&certificate, &Budget::unlimited()).unwrap(),
            Certified::Accepted(_)
        )
    });
    assert_eq!(accepts, [true, false]);
}

#[test]
fn ewd840_detects_termination_for_all_sizes() {
    let text =
        corpus::read("examples/variables/ewd840.rws").text + "live detects = is_quiet ~> is_announced;";
    assert_eq!(verdict_for_all_sizes(&text, "detects"), Verdict::Proved);
}

#[test]
fn a_port_does_not_hide_an_action_from_ltl() {
    let text = "component P { states s, u; init s; u -go-> s; } link z(x) = <go(x)>; system many P by z; action go(x: P) { }";
    let defined = load(&source(text)).define(&source("ltl it = G !did go"), None);
    assert_eq!(defined.diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect_vec(), ["E1102"]);
}
