//! Symmetry reduction, compared with orbits that are computed by brute force.

use std::collections::{HashMap, HashSet};

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::{Reached, breadth_first};
use paramcheck_explicit::result::Limits;
use paramcheck_explicit::system::{Packed, State as _};
use paramcheck_rewriting_protocol::instance::{Instance, State, component, reference, signature};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol, Type};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_search::safety::{Violation, search};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::nets::system::symmetry::Family;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_successors::system::symmetry::Quotient;
use paramcheck_rewriting_test_support::random::protocol as random;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, nets};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, count, seeds};
use paramcheck_text::source::Span;

type Permutation = IndexVec<ComponentId, ComponentId>;

/// The permutations that the exchanges of `families` generate.
fn group(net: &Net, families: &[Family]) -> Vec<Permutation> {
    let exchanges = families.iter().flat_map(|family| family.groups.iter().tuple_windows()).collect_vec();
    let neighbors = |permutation: &Permutation| {
        let exchanged = |(left, right): &(&Vec<_>, &Vec<_>)| {
            let mut next = permutation.clone();
            for (&one, &other) in left.iter().zip(*right) {
                (next[one], next[other]) = (next[other], next[one]);
            }
            next
        };
        exchanges.iter().map(exchanged).collect_vec()
    };
    let mut all = vec![net.components().indices().collect::<Permutation>()];
    let mut seen = HashSet::from([all[0].clone()]);
    let mut visited = 0;
    while let Some(next) = all.get(visited).map(neighbors) {
        all.extend(next.into_iter().filter(|permutation| seen.insert(permutation.clone())));
        visited += 1;
    }
    all
}

/// The canonical form of `state` after its components are permuted.
fn permuted(interpreter: &Interpreter<'_>, state: &State, permutation: &Permutation) -> State {
    let instance = interpreter.instance;
    let mut result = state.clone();
    let image = |ty: &Type, value: i64| {
        if ty.component().is_some()
            && let Some(own) = component(value)
        {
            reference(permutation[own])
        } else {
            value
        }
    };
    for (id, slot) in instance.slots.enumerate() {
        let variable = &instance.protocol.variables[slot.variable];
        let indices = variable.indices.iter().zip(&slot.indices).map(|(ty, index)| image(ty, *index));
        let owner = slot.owner.map(|owner| permutation[owner]);
        result[instance.slot(slot.variable, owner, &indices.collect_vec()).unwrap()] =
            image(&variable.ty, state[id]);
    }
    interpreter.canonical(&result)
}

/// The result of [`compare`].
#[derive(Debug)]
struct Compared {
    /// The number of permutations that the reduction uses.
    order: usize,
    /// Whether there are fewer orbits than states.
    is_reduced: bool,
    /// The total length of the counterexamples.
    steps: usize,
}

/// Checks that the reduced search of an instance visits one state per orbit, and has the same results. Returns `None`
/// if the instance has more than `max_states` states.
fn compare(protocol: &Protocol, net: &Net, max_states: usize) -> Option<Compared> {
    let budget = Budget::unlimited();
    let deadlock = Expr::condition(ExprKind::Deadlock, Span::default());
    let errors = [&deadlock].into_iter().chain(protocol.properties.iter().map(|it| &it.error)).collect_vec();
    let instance =
        Instance::new(protocol, net, &signature(protocol, errors.iter().copied()), &budget).unwrap();
    let system = ProtocolSystem::new(&instance, max_states, &budget).ok()?;
    let Some(quotient) = Quotient::new(&instance, &system, &errors).unwrap() else {
        return Some(Compared { order: 1, is_reduced: false, steps: 0 });
    };
    let limits = Limits { max_states, ..Limits::new(&budget) };
    let all =
        Some(breadth_first(&system.interpreter, &[], &limits)).filter(|all| all.incomplete.is_none())?;

    let interpreter = Interpreter::new(&instance, &budget);
    let group = group(net, &quotient.families);
    let mut orbit_of: HashMap<State, usize> = HashMap::new();
    let mut orbits = |found: &Reached| {
        let orbit = |words| {
            let state = interpreter.canonical(&system.unpack(&Packed::from_words(words)));
            let next = orbit_of.len();
            if !orbit_of.contains_key(&state) {
                orbit_of.extend(
                    group.iter().map(|permutation| (permuted(&interpreter, &state, permutation), next)),
                );
            }
            orbit_of[&state]
        };
        found.own_states().map(orbit).sorted().collect_vec()
    };
    let expected = orbits(&all).into_iter().dedup().collect_vec();
    assert_eq!(orbits(&breadth_first(&quotient, &[], &limits)), expected);

    let conditions = errors.iter().map(|error| Violation::Condition((*error).clone()));
    let violations = conditions.chain([Violation::Fault]).collect_vec();
    let [plain, reduced] = [Reduction::None, Reduction::Symmetry].map(|reduction| {
        let searched = search(&instance, &system, &violations.iter().collect_vec(), reduction, &limits);
        let length = |found: paramcheck_rewriting_search::safety::Found| match found.unwrap() {
            Status::Proved(()) => None,
            Status::Violated(run) => Some(run.steps.len()),
            Status::Unknown(unknown) => panic!("{unknown:?}"),
        };
        searched.found.into_iter().map(length).collect_vec()
    });
    assert_eq!(reduced, plain);
    let steps = plain.into_iter().flatten().sum();
    Some(Compared { order: group.len(), is_reduced: expected.len() < all.states, steps })
}

fn lower(text: &str) -> Protocol {
    let lowered = paramcheck_rewriting_protocol::lower::load(text);
    lowered.protocol.unwrap_or_else(|| panic!("{:#?}", lowered.diagnostics))
}

/// For each instance of a size, the number of permutations that the reduction uses.
fn orders(text: &str, size: usize) -> Vec<usize> {
    let protocol = lower(text);
    nets(&protocol.architecture, size).map(|net| compare(&protocol, &net, 50_000).unwrap().order).collect()
}

#[test]
fn the_cases_have_one_state_per_orbit() {
    let mut reduced = 0;
    let max_states = count(4_000, 130_000) as usize;
    for name in corpus::models("tests/cases/rewriting/variables") {
        let protocol = lower(&corpus::read(&format!("tests/cases/rewriting/variables/{name}")).text);
        let instances = (2..=6).flat_map(|size| nets(&protocol.architecture, size));
        let compared = instances.map_while(|net| compare(&protocol, &net, max_states));
        reduced += usize::from(compared.filter(|compared| compared.is_reduced).count() > 0);
    }
    assert!(reduced >= 18, "{reduced}");
}

#[test]
fn random_protocols_have_one_state_per_orbit() {
    let mut reduced = 0;
    let mut steps = 0;
    for seed in seeds(80, 80) {
        let (text, protocol) = random::protocol(seed, Fragment::Relational);
        let _context = Context(seed, &text);
        for net in
            (2..=5).flat_map(|size| nets(&protocol.architecture, size).skip(seed as usize % size / 2).take(2))
        {
            let Some(compared) = compare(&protocol, &net, 500) else { break };
            reduced += usize::from(compared.is_reduced);
            steps += compared.steps;
        }
    }
    assert_enough!(reduced >= 30 && steps >= 30, "{reduced} reduced instances, {steps} steps");
}

#[test]
fn only_components_that_nothing_distinguishes_are_exchanged() {
    let model = |items: &str| {
        format!(
            "component P {{ states a, b, c; init a; var peer: P? = none; a -up-> b; a -down-> c; }}
             action meet(i, j: P) when i.state == b & i.peer == none {{ i.peer := j; }} {items}"
        )
    };
    let four = |body: &str, items: &str| {
        orders(&model(&format!("S() <- new w, x, y, z . {body} (P(w), P(x), P(y), P(z)); {items}")), 4)
    };
    let all_up = "<up(w) + up(x) + up(y) + up(z)>";
    assert_eq!(four(all_up, ""), [24]);
    assert_eq!(four("<up(w) + up(x) + down(y) + down(z)>", ""), [4]);
    assert_eq!(four("<up(w) down(x) + down(y) up(z)>", ""), [2]);
    assert_eq!(
        four(
            "<up(w) + up(x) + up(y) + up(z) + e(w, x)>",
            "link e(i, j); error f = exists i in P: e(i, i.peer);"
        ),
        [2]
    );
    assert_eq!(four(&format!("{all_up} forbid f <b(z)>"), ""), [6]);
    assert_eq!(four(all_up, "error f = exists i in P: i.peer left of i;"), [1]);
    let clusters = "S() <- (C(), D()); C() <- new x, y . <up(x) + up(y)> (P(x), P(y));
                    D() <- new x, y . <up(x) + up(y)> (P(x), P(y));";
    assert_eq!(orders(&model(clusters), 4), [24]);
    assert_eq!(orders(&model(&format!("{clusters} error f = exists i in P: i.peer within C i;")), 4), [4]);
    // Initial values only select the orbits that are reachable.
    assert_eq!(orders(&model("system P[b], many P;"), 4), [24]);
}

#[test]
fn subtrees_are_exchanged_with_their_references() {
    let text = "link child(p, c); var first, second: P? = none; component P { var peer: P? = none; }
        S() <- new r . (P(r), T(r), T(r));
        T(r) <- new p, x, y . <child(r, p) + child(p, x) + child(p, y)> (P(p), P(x), P(y));
        def isLeaf(i: P) = forall j in P: !child(i, j);
        action point(i, j: P) when isLeaf(i) & isLeaf(j) { i.peer := j; }
        action pick(i: P) when first == none & isLeaf(i) { first := i; }
        error crossed = first != none & first.peer != none & first.peer.peer == first
            & !(exists p in P: child(p, first) & child(p, first.peer));";
    assert_eq!(orders(text, 7), [8]);
}
