//! The random models that only these tests use, and their variants of the shared ones.

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{Protocol, Type};
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::is_long;

/// Returns a random protocol without its liveness properties, whose proofs have their own tests.
pub(super) fn safety(seed: u64, fragment: Fragment) -> String {
    protocol(seed, fragment).0.lines().filter(|line| !line.starts_with("live ")).join("\n")
}

/// Returns a random protocol with liveness properties, and the generator for further choices about it.
pub(super) fn liveness(seed: u64) -> (String, Random) {
    let mut random = Random::new(!seed);

    // These models take the prover several times as long.
    if seed.is_multiple_of(3) && is_long() {
        return (protocol(seed, Fragment::Whole).0, random);
    }

    let fragment = if seed % 4 == 3 { Fragment::Relational } else { Fragment::Finite };
    let (text, protocol) = protocol(seed, fragment);
    (format!("{text}\n{}", liveness_of(&protocol, &mut random)), random)
}

/// Random fairness declarations and liveness properties for a protocol whose first type has states.
fn liveness_of(protocol: &Protocol, random: &mut Random) -> String {
    let system = &protocol.architecture;
    let mut text = format!("fair {} *;\n", random.pick(&["weak", "strong"]));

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

    let interactions = system.rules.iter().flat_map(|rule| &rule.interactions);
    for (port, _) in interactions.flat_map(|own| &own.participants).unique_by(|(port, _)| *port) {
        if random.chance(40) {
            text += &format!("fair {} each {};\n", random.pick(&["weak", "strong"]), system.ports[*port]);
        }
    }

    let (id, ty) = system.types.enumerate().next().unwrap();
    let name = &ty.name;
    let states = ty.states.iter().map(|state| &state.name).collect_vec();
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

/// Adds the lemmas that a user would try for a random voting protocol. Any of them may be false.
pub(super) fn with_candidate_lemmas(text: &str) -> String {
    let between = |start: &str, end: char| text.split_once(start).unwrap().1.split_once(end).unwrap().0;
    format!(
        "{text}
        invariant few_faults = {};
        invariant asked = forall n in A: n.vote == yes => proposed;
        invariant ayes = accepted => {};
        invariant noes = rejected => {};",
        between("init ", ';'),
        between("accept() when", '{'),
        between("reject() when", '{'),
    )
}

/// Steps that keep `x` at most `CAP`.
const CAPPED: [&str; 9] = [
    "{ if x < CAP { x += 1; } }",
    "when x != CAP { x += 1; }",
    "{ x := min(x + STEP, CAP); }",
    "when x + STEP <= CAP { x += STEP; }",
    "when CAP - STEP >= x { x += STEP; }",
    "{ x := if x == CAP then 0 else x + 1; }",
    "{ x := CAP; }",
    "{ x := STEP; }",
    "when x >= STEP { x -= STEP; }",
];

/// Returns a model whose constants lie near each other, and a bound that may lie on either side of each.
pub(super) fn capped(seed: u64) -> (String, usize) {
    let mut random = Random::new(seed);
    let cap = 5 + random.below(12);
    let initial = *random.pick(&[0, 0, 2, cap - 1, cap]);
    let mut text = format!("component P {{ }} system many P; var x: nat = {initial};\n");
    for number in 0..=random.below(2) {
        let action = random.pick(&CAPPED).replace("CAP", &(cap - random.below(2)).to_string());
        text +=
            &format!("action a{number}() {}\n", action.replace("STEP", &(1 + random.below(4)).to_string()));
    }

    let claim = random.pick(&["x <= CAP", "x < CAP", "CAP >= x", "x != CAP", "x + 1 <= CAP", "x > CAP - 3"]);
    text += &format!("invariant it = {};", claim.replace("CAP", &(cap - 1 + random.below(3)).to_string()));
    (text, 4 + random.below(14))
}
