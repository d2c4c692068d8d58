//! Liveness and LTL of protocols: against systems without variables, the fairness of actions, and proofs for all sizes
//! against instances.

use itertools::Itertools;
use paramcheck::{Budget, CheckResult, Options, Verdict};
use paramcheck_certificate::check::live::Claim;
use paramcheck_driver::{Request, check_with_defaults};
use paramcheck_interface::Certified;
use paramcheck_model::system::System;
use paramcheck_protocol::model::{Protocol, Type};
use paramcheck_protocol::product::{LiveGoal, LiveProduct};
use paramcheck_verdict::InvariantChoice;
use paramcheck_verdict::live::prove_claim;
use pretty_assertions::assert_eq;

use super::differential::Context;
use super::{load, sized, source};
use crate::suite::conformance::traces::replay;
use crate::suite::support::random::protocol::{self as generate, Fragment};
use crate::suite::support::random::{Random, live};
use crate::suite::support::scale::{assert_enough, seeds};

/// Checks `properties` on the instances with up to `size` components. Returns `None` if there are none.
fn check(text: &str, size: usize, properties: &[String]) -> Option<Vec<CheckResult>> {
    let mut model = sized(&*load(&source(text)), 1..=size).ok()?;
    let requests = properties.iter().map(|text| Request { text: text.clone(), kind: None }).collect_vec();
    let selected = paramcheck::select(&mut *model, &requests);
    assert!(!selected.has_errors(), "{:?}\n{text}", selected.problems);
    Some(
        check_with_defaults(&*model, &selected.properties, &Options::default(), &Budget::unlimited())
            .unwrap(),
    )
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

#[test]
fn an_unused_variable_changes_no_verdict() {
    let mut verdicts = Vec::new();
    for seed in seeds(40, 1_500) {
        let (text, system) = live::system(seed);
        let (fairness, properties) = declarations(&system, &mut Random::new(!seed));
        let (plain, padded) =
            (format!("{text}\n{fairness}"), format!("{text}\n{fairness}var unused: bool = any;\n"));
        let _context = Context(seed, &padded);
        let Some(expected) = check(&plain, 3, &properties) else { continue };
        for (expected, found) in expected.iter().zip_eq(check(&padded, 3, &properties).unwrap()) {
            assert_eq!(found.verdict(), expected.verdict(), "{}", found.property.formula);
            found.trace().map(|trace| replay(&source(&padded), trace));
            verdicts.push(found.verdict());
        }
    }
    let counts = [Verdict::Proved, Verdict::Violated]
        .map(|wanted| verdicts.iter().filter(|own| **own == wanted).count());
    assert_enough!(counts.iter().all(|count| *count > 50), "{counts:?}");
}

#[test]
fn an_action_is_fair_to_each_choice_of_components_but_not_of_values() {
    let model = "component P { states idle, done; init idle; var coin: bool = false; }\nsystem many P;\n\
        action toss(p: P, side: bool) { p.coin := side; }\n";
    let cases = [
        ("action end(p: P) when p.state == idle { p.state := done; }", Verdict::Violated),
        ("action end(p: P) when p.state == idle { p.state := done; } fair weak end;", Verdict::Proved),
        ("action end(p: P) { p.state := done; } fair weak end;", Verdict::Proved),
        ("action end(p: P, b: bool) { if b { p.state := done; } } fair strong *;", Verdict::Violated),
        ("action end(p: P) when !p.coin { p.state := done; } fair strong *;", Verdict::Violated),
        ("action end(p: P) { p.state := done; } fair strong *; unfair end;", Verdict::Violated),
    ];
    for (more, verdict) in cases {
        let results = check(&format!("{model}{more}"), 2, &["live ends = idle ~> done".to_owned()]).unwrap();
        assert_eq!(results[0].verdict(), verdict, "{more}");
    }
}

#[test]
fn a_cycle_replays_although_its_steps_have_twins() {
    let component = "component P { states idle, done; init idle; idle -p-> idle;";
    let twins = [
        format!("{component} }}\nS() <- new x . <p(x)> (T(x));\nT(x) <- <p(x)> (P(x));"),
        format!(
            "{component} idle -> idle when !b; idle -> idle when b == b; }}\nS() <- new x . <p(x)> (P(x));"
        ),
    ];
    for (model, strength) in twins.iter().cartesian_product(["weak", "strong"]) {
        let text = format!("{model}\nvar b: bool = false;\nfair {strength} *;");
        let results = check(&text, 1, &["live ends = idle ~> done".to_owned()]).unwrap();
        replay(&source(&text), results[0].trace().expect("a counterexample"));
    }
}

#[test]
fn only_strong_fairness_serves_everyone_at_a_lock() {
    let model = "var held: bool = false;\nsystem many P;\ncomponent P { states idle, wait, inside; init idle;\n\
        idle -> wait; wait -> inside when !held { held := true; } inside -> idle { held := false; } }\n";
    for (strength, verdict) in [("weak", Verdict::Violated), ("strong", Verdict::Proved)] {
        let results =
            check(&format!("{model}fair {strength} *;"), 3, &["live served = wait ~> inside".to_owned()]);
        assert_eq!(results.unwrap()[0].verdict(), verdict, "{strength}");
    }
}

/// Random fairness declarations and liveness properties for a protocol whose first type has states.
fn liveness_of(protocol: &Protocol, random: &mut Random) -> String {
    let (system, mut text) =
        (&protocol.architecture, format!("fair {} *;\n", random.pick(&["weak", "strong"])));
    let actions = protocol
        .actions
        .iter()
        .filter(|action| action.arrow.is_none())
        .map(|action| &action.name)
        .collect_vec();
    match actions[..] {
        [first, second, ..] if random.chance(30) => {
            text += &format!("fair {} {first} | {second};\n", random.pick(&["weak", "strong"]))
        }
        [.., last] if random.chance(40) => {
            text += &format!("{} {last};\n", random.pick(&["unfair", "fair weak", "fair strong"]))
        }
        _ => {}
    }
    let (id, ty) = system.types.enumerate().next().unwrap();
    let (name, states) = (&ty.name, ty.states.iter().map(|state| &state.name).collect_vec());
    let mut atoms = states.iter().map(|state| format!("c.state == {state}")).collect_vec();
    for variable in protocol.variables.iter().filter(|own| own.indices.is_empty() && own.ty == Type::BOOL) {
        let read = variable.owner.map_or(Some(""), |owner| (owner == id).then_some("c."));
        atoms.extend(
            read.into_iter()
                .flat_map(|owner| ["", "!"].map(|sign| format!("{sign}{owner}{}", variable.name))),
        );
    }
    let [s, t] = [0, 1].map(|_| format!("{name}.{}", random.pick(&states)));
    let [a, b, c] = [0, 1, 2].map(|_| random.pick(&atoms).clone());
    let forms = [
        "terminates".to_owned(),
        format!("{s} ~> {t}"),
        format!("{t} ~> some {s}"),
        format!("eventually some {t}"),
        format!("possible {t}"),
        format!("forall c in {name}: {a} ~> ({b} | {c})"),
        format!("forall c in {name}: {b} ~> ({a} & {c})"),
        format!("forall d in {name}: d.state == {} ~> (exists c in {name}: {b})", states[0]),
        format!("(forall c in {name}: {a}) ~> (exists c in {name}: {c})"),
        format!("(exists c in {name}: {c}) ~> (forall c in {name}: {b})"),
    ];
    text + &forms.iter().enumerate().map(|(number, form)| format!("live l{number} = {form};\n")).join("")
}

/// The prover runs without the search for counterexamples that usually precedes it.
#[test]
fn proofs_for_all_sizes_hold_on_instances() {
    let (mut proved, mut open, budget) = (0, 0, Budget::unlimited());
    for seed in seeds(25, 1_500) {
        let (text, protocol) = generate::protocol(seed, Fragment::Finite);
        let text = format!("{text}\n{}", liveness_of(&protocol, &mut Random::new(!seed)));
        let _context = Context(seed, &text);
        let Some(protocol) = paramcheck_protocol::lower::load(&text).protocol else { continue };
        let states =
            protocol.architecture.lives.iter().map(|live| (&live.name, LiveGoal::States(&live.form)));
        for (name, goal) in
            states.chain(protocol.responses.iter().map(|own| (&own.name, LiveGoal::Response(own))))
        {
            let Ok(product) = LiveProduct::new(&protocol, goal, &budget) else { continue };
            let (granted, violation) = (&product.fairness(&protocol, &protocol.fairness), &product.violation);
            let claim = Claim { system: &product.system, name, text: "", violation, granted };
            if prove_claim(&claim, false, &InvariantChoice::default(), &budget.with_work(100))
                .unwrap()
                .is_none()
            {
                open += 1;
                continue;
            }
            proved += 1;
            let Ok(mut model) = sized(&*load(&source(&text)), 1..=3) else { continue };
            let selected =
                paramcheck::select(&mut *model, &[Request { text: name.clone(), kind: None }]).properties;
            let options = Options { max_states: Some(2_000), ..Options::default() };
            for result in check_with_defaults(&*model, &selected, &options, &budget).into_iter().flatten() {
                assert_ne!(result.verdict(), Verdict::Violated, "{name}");
            }
        }
    }
    assert_enough!(proved > 10 && open > 20, "{proved}, {open}");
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
            paramcheck::select(&mut *model, &[Request { text: "served".to_owned(), kind: None }]).properties;
        let result = check_with_defaults(&*model, &selected, &Options::default(), &Budget::unlimited())
            .unwrap()
            .remove(0);
        (model, result)
    };
    let ((strong, proved), (weak, violated)) = (decide("strong"), decide("weak"));
    assert_eq!([proved.verdict(), violated.verdict()], [Verdict::Proved, Verdict::Violated]);
    let certificate =
        paramcheck::SourceFile::new("proof.json", strong.family().unwrap().certificate(&proved).unwrap());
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
    let text = include_str!("../../cases/data/ewd840.rws").to_owned()
        + "unfair send, rest; live detects = (forall n in Node: !n.active) ~> (exists x in Node: detected(x));";
    let mut model = load(&source(&text));
    let selected =
        paramcheck::select(&mut *model, &[Request { text: "detects".to_owned(), kind: None }]).properties;
    let results = check_with_defaults(&*model, &selected, &Options::default(), &Budget::unlimited()).unwrap();
    assert_eq!(results[0].verdict(), Verdict::Proved);
}

#[test]
fn fairness_to_a_step_with_a_fault_excludes_no_run() {
    for strength in ["weak", "strong"] {
        let text = format!(
            "component P {{ states a, b; init a; }} system many P; var k: 0..1 = 1;
             action overflow() {{ k := k + 1; }} action spin(p: P) {{ }} fair {strength} *;"
        );
        assert_eq!(
            check(&text, 2, &["live ends = a ~> b".to_owned()]).unwrap()[0].verdict(),
            Verdict::Violated
        );
    }
}

#[test]
fn only_one_forall_extends_over_both_sides() {
    let model = "component P { var x: bool = any; } system many P; live it = ";
    for (property, is_valid) in [
        ("forall p, q in P: p.x ~> q.x", true),
        ("forall p in P: (exists q in P: q.x) ~> p.x", true),
        ("forall p in P: forall q in P: q.x ~> p.x", false),
        ("exists p in P: p.x ~> true", false),
    ] {
        assert_eq!(
            super::try_load(&source(&format!("{model}{property};"))).model.is_some(),
            is_valid,
            "{property}"
        );
    }
}
