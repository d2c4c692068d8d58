//! Random systems whose components cycle, with random fairness assumptions and liveness properties.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::Transition;
use paramcheck_rewriting_rules::live::fairness::{Declared, Grouping, Subject};
use paramcheck_rewriting_rules::live::{Fairness, Liveness, NamedLiveness, Places, Strength};
use paramcheck_rewriting_rules::system::System;

use super::{Kind, Random, known_shape, random_grammar, write_system};
use crate::NetModel;

/// The system of `seed`, with its text. A sixth of them has one instance.
pub fn system(seed: u64) -> (String, NetModel) {
    let mut random = Random::new(seed);
    loop {
        let kinds = (0..1 + random.below(2)).map(|number| kind(&mut random, number)).collect_vec();
        let text = match seed % 6 {
            0 => return net(seed),
            1 | 3 | 5 => protocol(&mut random),
            2 => write_system(
                Random::new(random.number()),
                &kinds,
                &random_grammar(&mut random, &kinds),
                false,
            ),
            _ => write_system(Random::new(random.number()), &kinds, &known_shape(&mut random, &kinds), false),
        };
        if let Some(system) = NetModel::load(&text) {
            return (text, system);
        }
    }
}

fn kind(random: &mut Random, number: usize) -> Kind {
    let states = *random.pick(&[2, 2, 3]);
    let mut edges = (0..states).map(|state| (state, (state + 1) % states)).collect_vec();
    edges.extend((0..random.below(2)).map(|_| (random.below(states), random.below(states))));
    let transitions =
        edges.into_iter().map(|(from, to)| (from, random.chance(85).then(|| random.below(3)), to));
    Kind {
        name: char::from(b'A' + number as u8).to_string(),
        states: (0..states).map(|state| format!("s{state}")).collect(),
        transitions: transitions.sorted().dedup().collect(),
    }
}

/// Identical components in a common topology. Every transition has a partner at a neighbor, so the system has
/// many runs.
fn protocol(random: &mut Random) -> String {
    let Kind { states, transitions, .. } = kind(random, 0);
    let count = transitions.len();
    let mut edges =
        transitions.iter().enumerate().map(|(port, (from, _, to))| format!("s{from} -p{port}-> s{to};"));
    let mut link = Vec::new();
    let mut unused = (0..count).collect_vec();
    while let Some(port) = unused.pop() {
        let other = random.below(count);
        let [near, far] = *random.pick(&[["x", "y"], ["y", "x"]]);
        unused.retain(|&left| left != other || random.chance(30));
        link.push(format!("p{port}({near}) p{other}({far})"));
    }
    let alone = random.below(count);
    let start = random.pick(&["s0", "s1", "s1", "*"]);
    let rules = match random.below(5) {
        0 | 1 => {
            "new x, z . <l(z, x)> C(x, z);\nC(x, z) <- <l(x, z)> (A(x), A[S](z)) | new y . <l(x, y)> (A(x), C(y, z))"
        }
        2 => "new x . <P(x)> C(x);\nC(x) <- <p0(x)> A[S](x) | new y . <l(x, y)> (A(x), C(y))",
        3 => {
            "new z . <P(z)> (A[S](z), C(z));\nC(z) <- new x . <l(x, z)> A(x) | new x . <l(x, z)> (A(x), C(z))"
        }
        _ => {
            "new x, y . <l(x, y)> (A[S](x), C(y));\nC(x) <- <P(x)> A(x) | new y, z . <l(x, y) + l(x, z)> (A(x), C(y), C(z))"
        }
    };
    format!(
        "component A {{ states {}; init s0; {} }}\nlink l(x, y) = <{}>;\nMain() <- {};\n",
        states.join(", "),
        edges.join(" "),
        link.join(" + "),
        rules.replace('S', start).replace('P', &format!("p{alone}"))
    )
}

/// A system with one instance of at most seven places, and a few transitions.
pub fn net(seed: u64) -> (String, NetModel) {
    let mut random = Random::new(seed);
    let sizes = *random.pick::<&[usize]>(&[&[2, 2], &[3, 2], &[3, 3], &[2, 2, 2], &[3, 2, 2]]);
    let mut transitions = vec![Vec::new(); sizes.len()];
    let mut interactions = Vec::new();
    for port in 0..3 + random.below(4) {
        let first = random.below(sizes.len());
        let party = (0..sizes.len()).filter(|&one| one == first || random.chance(40)).collect_vec();
        for &one in party.iter().chain((port == 0).then_some(&first)) {
            let from = random.below(sizes[one]);
            let to = (from + if random.chance(70) { 1 } else { random.below(sizes[one]) }) % sizes[one];
            transitions[one].push(format!("s{from} -p{port}-> s{to};"));
        }
        interactions.push(party.iter().map(|one| format!("p{port}(x{one})")).join(" "));
    }
    let each = |count: usize, item: fn(usize) -> String| (0..count).map(item).join(", ");
    let mut types = transitions.iter().zip(sizes).enumerate().map(|(one, (transitions, &size))| {
        let states = each(size, |state| format!("s{state}"));
        format!(
            "component C{one} {{ states {states}; init s0; {} }}\n",
            transitions.iter().unique().join(" ")
        )
    });
    let variables = each(sizes.len(), |one| format!("x{one}"));
    let atoms = each(sizes.len(), |one| format!("C{one}(x{one})"));
    let text =
        format!("{}Net() <- new {variables} . <{}> ({atoms});\n", types.join(""), interactions.join(" + "));
    let system = NetModel::load(&text).expect(&text);
    (text, system)
}

/// A random fairness assumption, which may have `each` and a union.
fn fairness(system: &System, random: &mut Random) -> Fairness {
    use Strength::{Progress, Strong, Unfair, Weak};
    let mut declared = |strengths: &[Strength], can_divide: bool| {
        let strength = *random.pick(strengths);
        let is_divided = can_divide && strength >= Weak && random.chance(25);
        (
            Declared { strength, grouping: if is_divided { Grouping::Each } else { Grouping::Unchanged } },
            random.below(100),
        )
    };
    let statements = system.fairness.statements.clone();
    let mut united = Vec::new();
    let mut fairness = Fairness {
        otherwise: declared(&[Progress, Weak, Strong], true).0,
        statements,
        ..Fairness::default()
    };
    for (id, component) in system.types.enumerate() {
        let subject = |(own, transition): (_, &Transition)| {
            transition.port.map_or_else(
                || Subject::Internal(id, fairness.written(id, own)),
                |port| Subject::Port(id, port),
            )
        };
        for subject in component.transitions.enumerate().map(subject).unique().collect_vec() {
            match declared(&[Unfair, Weak, Weak, Strong, Strong], matches!(subject, Subject::Port(..))) {
                (own, 0..25) => {
                    fairness.named.insert(subject, own);
                }
                (_, 25..60) => united.push(subject),
                _ => {}
            }
        }
    }
    // A member of the union must not share an interaction with another declared port.
    let is_port = declared(&[Weak], false).1 < 70;
    united.retain(|subject| matches!(subject, Subject::Port(..)) == is_port);
    let union = Declared { grouping: Grouping::Union(0), ..declared(&[Weak, Strong], false).0 };
    for subject in united {
        let mut extended = fairness.clone();
        extended.named.insert(subject, union);
        let is_valid = system.rules.iter().flat_map(|rule| &rule.interactions).all(|interaction| {
            let ports = interaction
                .participants
                .iter()
                .map(|own| own.0)
                .chain(interaction.quantified.iter().map(|own| own.port));
            let declared =
                ports.flat_map(|port| system.types.indices().map(move |ty| Subject::Port(ty, port)));
            let declared = declared.filter_map(|subject| extended.named.get(&subject)).collect_vec();
            declared.len() < 2 || !declared.contains(&&union)
        });
        if is_valid {
            fairness = extended;
        }
    }
    fairness
}

/// A random fairness assumption, and a property of each form.
pub fn queries(system: &System, seed: u64) -> (Fairness, Vec<NamedLiveness>) {
    let mut random = Random::new(!seed);
    let fairness = fairness(system, &mut random);
    let all: Places = system
        .types
        .enumerate()
        .flat_map(|(id, it)| it.states.indices().map(move |state| (id, state)))
        .collect();
    let mut place = || vec![*random.pick(&all)];
    let to = place();
    let from: Places = all
        .iter()
        .copied()
        .filter(|it| it.0 == to[0].0 && *it != to[0])
        .take(1 + seed as usize / 6 % 2)
        .collect();
    let forms = [
        Liveness::Terminates,
        Liveness::Response { from: from.clone(), to },
        Liveness::Recurs(place()),
        Liveness::Eventually(place()),
        Liveness::PossibleSome(place()),
        Liveness::PossibleEach(place()),
        Liveness::ResponseBySome { from, to: place() },
    ];
    (
        fairness,
        forms.map(|form| NamedLiveness { name: "random".to_owned(), text: format!("{form:?}"), form }).into(),
    )
}
