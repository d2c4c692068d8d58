//! The clause engine on systems without variables: their embedding in the protocols, and proofs with lemmas.

use std::collections::HashSet;

use itertools::Itertools;
use paramcheck_rewriting_certificate::check;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::{Certificate, LemmaProof};
use paramcheck_rewriting_engine::nets::system::search::reachable;
use paramcheck_rewriting_instance::enumerate::{smallest_size, trees};
use paramcheck_rewriting_instance::marking::ErrorCheck;
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::lemma::Lemma;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_strategy::{Proved, Status, Tuning, decide};
use paramcheck_rewriting_translation::plain::{Embedding, embed};
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::support;
use super::support::random::Random;
use super::support::{random, reaches};

/// The maximum number of states of an instance that is compared.
const MAX_STATES: usize = 3_000;

/// The numbers of reachable states and of errors among them.
#[derive(Debug, PartialEq)]
struct Counts {
    states: usize,
    errors: usize,
}

/// Explores the instances of `system` that apply the rules of `tree`, with any initial states.
fn count_markings(system: &System, tree: &RewritingTree, error: &NamedError) -> Option<Counts> {
    let choices = tree.nodes.iter().map(|node| {
        system.rules[node.rule]
            .instance_atoms()
            .map(|atom| atom.initial.clone())
            .multi_cartesian_product()
            .collect_vec()
    });
    let mut states = HashSet::new();
    let mut errors = 0;
    for initial in choices.multi_cartesian_product() {
        let mut tree = tree.clone();
        tree.nodes.iter_mut().zip(initial).for_each(|(node, initial)| node.initial = initial);
        let net = unfold(system, &tree);
        let check = ErrorCheck::new(system, &net, &error.formula);
        let is_whole = reachable(&net, MAX_STATES, &Budget::unlimited(), |marking| {
            errors += usize::from(states.insert(marking.clone()) && check.holds(&net, marking) == Some(true));
        });
        (is_whole && states.len() <= MAX_STATES).then_some(())?;
    }
    Some(Counts { states: states.len(), errors })
}

fn count_states(Embedding { protocol, errors, .. }: &Embedding, tree: &RewritingTree) -> Counts {
    let net = unfold(&protocol.architecture, tree);
    let error = errors[0].as_ref().unwrap();
    let budget = Budget::unlimited();
    let instance = Instance::new(protocol, &net, &signature(protocol, [error]), &budget).unwrap();
    let interpreter = Interpreter::new(&instance, &budget);
    let mut open = Vec::new();
    let mut seen = HashSet::new();
    let add = &mut |state| {
        open.push(state);
        true
    };
    assert!(interpreter.initial_states(&interpreter.partial(), add).is_ok());
    while let Some(state) = open.pop() {
        if seen.insert(state.clone()) {
            open.extend(
                interpreter
                    .steps(&state, &interpreter.known(&state))
                    .unwrap()
                    .into_iter()
                    .map(|step| step.target.unwrap()),
            );
        }
    }
    let errors = seen.iter().filter(|state| interpreter.holds(error, state) == Ok(Ok(true))).count();
    Counts { states: seen.len(), errors }
}

/// Compares the small instances of a system and of its embedding. Returns how many were regrouped, and how many not.
fn compare(system: &System, what: &str) -> [usize; 2] {
    let mut compared = [0, 0];
    for error in support::errors(system) {
        let embedding = embed(system, &[&error.formula]).unwrap();
        let architecture = &embedding.protocol.architecture;
        let smallest = smallest_size(architecture) as usize;
        for tree in (smallest..smallest + 3).flat_map(|size| trees(architecture, size).take(2)) {
            let Some(expected) = count_markings(system, &tree, &error) else { break };
            assert_eq!(count_states(&embedding, &tree), expected, "{}, {tree:?}\n{what}", error.name);
            compared[usize::from(embedding.notes.is_empty())] += 1;
        }
    }
    compared
}

/// A line of groups of three components, with two more at its head. The interactions are random.
pub(super) fn grouped(random: &mut Random) -> String {
    let mut text = String::new();
    for (name, port) in [("A", "a"), ("B", "b"), ("C", "c"), ("G", "g"), ("H", "h")] {
        let mut edges = ["0", "1", "0", "1"].map(|number| format!("-{port}{number}->")).to_vec();
        edges.extend(random.chance(30).then(|| "->".to_owned()));
        let edges =
            edges.iter().map(|arrow| format!("s{} {arrow} s{};", random.below(2), random.below(2))).unique();
        text += &format!("component {name} {{ states s0, s1; init s0; {} }}\n", edges.format(" "));
    }
    let mut interactions = |names: &[&str]| {
        let all = (0..4).map(|_| {
            let mut named = names.iter().copied().filter(|_| random.chance(35)).collect_vec();
            named.extend(named.is_empty().then_some("a"));
            let named =
                named.iter().map(|name| format!("{}{}({name})", &name[..1], random.below(2))).join(" ");
            let quantified =
                ["", "", "", "all b0", "all c1", "some b1", "all a0 left of a", "some a1 right of a"];
            format!("{named} {}", random.pick(&quantified))
        });
        all.collect_vec().join(" + ")
    };
    let last = interactions(&["a", "b", "c", "g", "h"]);
    let inner = interactions(&["a", "b", "c", "c2", "g", "h"]);
    let [first, second] = [0, 1].map(|_| *random.pick(&["", "[s1]", "[*]"]));
    text + &format!(
        "Main() <- new g, h, c . <g0(g) h1(h)> (G(g), H{first}(h), Line(g, h, c));
        Line(g, h, c) <- new a, b . <{last}> forbid <s1(a) s0(c) s1(g)> (A(a), B{second}(b), C(c));
        Line(g, h, c) <- new a, b, c2 . <{inner}> forbid <s1(b) s1(c2)> (B(b), C(c), A(a), Line(g, h, c2));
        error two = #A.s1 + #C.s1 >= 2; error exact = #B.s1 + #H.s1 + #B.s1 == 3 | #G.s1 + #A.s0 < 1;"
    )
}

#[test]
fn an_embedding_has_the_states_and_the_errors_of_its_system() {
    let mut compared = [0, 0];
    for seed in seeds(25, 30) {
        let texts = [Some(grouped(&mut Random::new(seed))), random::system(seed).map(|(text, _)| text)];
        for text in texts.into_iter().flatten() {
            let more = compare(&support::system(&text), &format!("seed {seed}\n{text}"));
            compared = [compared[0] + more[0], compared[1] + more[1]];
        }
    }
    assert_enough!(compared[0] >= 30 && compared[1] >= 100, "{compared:?}");
    for name in ["lemmas/german.rws", "lemmas/twopc.rws", "lemmas/ewd840.rws", "lemmas/directory.rws"] {
        assert!(compare(&support::case(name), name)[0] > 0, "{name}");
    }
}

#[test]
fn no_proof_for_groups_has_a_counterexample() {
    let mut proofs = 0;
    let clauses = paramcheck_rewriting_strategy::parse_invariants("clauses").unwrap();
    for seed in seeds(20, 30) {
        let text = grouped(&mut Random::new(seed));
        let system = support::system(&text);
        let what = format!("seed {seed}\n{text}");
        for error in system.errors.iter() {
            let Some(Status::Proved(_)) = support::decide_briefly(&system, error, &clauses, &what) else {
                continue;
            };
            for net in (5..=11).flat_map(|size| trees(&system, size)).map(|tree| unfold(&system, &tree)) {
                let check = ErrorCheck::new(&system, &net, &error.formula);
                assert!(
                    !reaches(&net, MAX_STATES, |own| check.holds(&net, own) == Some(true)),
                    "{}, {what}",
                    error.name
                );
            }
            proofs += 1;
        }
    }
    assert_enough!(proofs >= 3, "{proofs}");
}

fn prove(system: &System, error: &NamedError) -> Proved {
    match decide(system, error, &Tuning::default()).unwrap().status {
        Status::Proved(proved) => proved,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_certificate_by_clauses_is_rejected_for_a_system_with_a_bug() {
    for (name, error, correct, wrong) in [
        ("lemmas/german.rws", "incoherent", " all noShr", ""),
        ("lemmas/twopc.rws", "split", "all voted", "some voted"),
    ] {
        let text = support::read(name).text;
        let [system, broken] =
            [text.clone(), text.replace(correct, wrong)].map(|text| support::system(&text));
        let certificate = prove(&system, &system.error_named(error).unwrap()).clauses.unwrap().certificate;
        let checked = |system: &System| {
            check::clauses::check_system(
                system,
                &system.error_named(error).unwrap(),
                &certificate,
                &Budget::unlimited(),
            )
        };
        assert!(checked(&system).is_ok() && checked(&broken).is_err(), "{name}");
    }
}

#[test]
fn a_lemma_is_never_assumed_without_its_proof() {
    for (name, error) in [("lemmas/pipe.rws", "deadlock"), ("lemmas/relay.rws", "lonely")] {
        let system = support::case(name);
        let error = system.error_named(error).unwrap();
        let honest = prove(&system, &error).certificate.unwrap();
        let forged = |edit: &dyn Fn(&mut Certificate)| {
            let mut forged = honest.clone();
            edit(&mut forged);
            check::check(&system, &error, &forged, &Budget::unlimited()).expect_err(name)
        };
        assert!(!matches!(forged(&|it| it.lemmas.clear()), Rejection::Lemma { .. }));
        for at in 0..honest.lemmas.len() {
            let is_caught = |edit: &dyn Fn(&mut Certificate)| matches!(forged(edit), Rejection::Lemma { index, .. } if index == at);
            // Every first state of a type is reachable, and so is every pair that has all of them.
            let first = |ty: &paramcheck_rewriting_model::component::ComponentType| {
                paramcheck_rewriting_certificate::data::Place {
                    component: ty.name.clone(),
                    state: ty.states.as_slice()[0].name.clone(),
                }
            };
            let all = system.types.iter().map(first).collect_vec();
            assert!(is_caught(&|it| it.lemmas[at].never = vec![all[..1].to_vec()]));
            assert!(is_caught(&|it| it.lemmas[at].never = vec![all.clone(); 2]));
            assert!(is_caught(&|it| it.lemmas[at].never = vec![Vec::new()]));
            assert!(is_caught(&|it| match &mut it.lemmas[at].proof {
                LemmaProof::Sets(own) => own.proof.configurations.clear(),
                LemmaProof::Clauses(own) => own.clauses.clear(),
            }));
        }
    }
}

/// `meets` and `all` depend on the ports of a type, even on those of its unreachable states.
#[test]
fn a_true_lemma_changes_neither_the_markings_nor_the_errors() {
    let system = support::system(
        "component A { states dead, a; init a; guard p: dead; guard q: dead; }
         component B { states b, c; init b; guard r: b; b -go-> c; }
         S() <- new x, y, z . <p(x) r(y) r(z) + go(y) all q> (A(x), B(y), B(z));
         error own = some a meets some b;
         error others = wsks { ex1 y, z: y.r meets z.r };
         error apart = !own;
         error stuck = deadlock;",
    );
    let tree = trees(&system, 3).next().unwrap();
    let lemma = Lemma::Unreachable(TypeId::new(0), StateId::new(0));
    for error in &system.errors {
        let mut reduced = system.clone();
        let mut assumed = error.clone();
        lemma.assume(&mut reduced, &mut assumed.formula);
        let expected = count_markings(&system, &tree, error).unwrap();
        assert_eq!(count_markings(&reduced, &tree, &assumed), Some(expected), "{}", error.name);
    }
}
