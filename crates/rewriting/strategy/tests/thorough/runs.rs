//! LTL properties of an instance: compares the engine with fixpoint computations on random systems, and tests
//! genuine and forged counterexamples.

use std::collections::BTreeSet;

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Fairness, Truth};
use paramcheck_rewriting_protocol::lower::lower_ltl;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::Ltl;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::fairness::granted;
use paramcheck_rewriting_search::temporal::{self, Lasso};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_syntax::parser::parse_property;
use paramcheck_rewriting_test_support::{NetModel, random, with_instance};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::marking::{Marking, evaluate};
use paramcheck_rewriting_unfolding::net::{Net, NetTransitionId};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// Parses and lowers a property.
fn property(system: &NetModel, text: &str) -> Ltl {
    let (definition, diagnostics) = parse_property(text);
    // Some formulas test the initial state on purpose.
    assert!(diagnostics.iter().all(|found| found.code.id == "W1301"), "{text}: {diagnostics:?}");
    let lowered = lower_ltl(&system.protocol, &definition.expect("it can be read"));
    lowered.unwrap_or_else(|diagnostics| panic!("{text}: {diagnostics:?}")).0
}

/// A run that violates a property, if there is one.
fn violation(system: &NetModel, net: &Net, property: &Ltl, fairness: Fairness) -> Option<Lasso> {
    let budget = Budget::unlimited();
    with_instance(system, net, &system.fairness, |instance| {
        let commands = ProtocolSystem::new(instance, 1, &budget).unwrap();
        let obligations = [instance.obligation(property).unwrap()];
        let assumption = granted(Some(fairness), &instance.protocol.fairness);
        match temporal::check(instance, &commands, &obligations, &assumption, &Limits::new(&budget))
            .status
            .unwrap()
        {
            Status::Proved(_) => None,
            Status::Violated(refutation) => Some(refutation.lasso),
            Status::Unknown(why) => panic!("{}: {why:?}", property.text),
        }
    })
}

/// Evaluates a property on a run.
fn judge(
    system: &NetModel,
    net: &Net,
    property: &Ltl,
    lasso: &Lasso,
    fairness: Option<Fairness>,
    budget: &Budget,
) -> Truth {
    with_instance(system, net, &system.fairness, |instance| {
        let assumption = granted(fairness, &instance.protocol.fairness);
        temporal::judge(
            &Interpreter::new(instance, budget),
            lasso,
            &instance.obligation(property).unwrap(),
            &assumption,
        )
        .unwrap()
    })
}

/// A marking, the transition that led to it, and the moments that may follow.
type Moment = (Marking, Option<NetTransitionId>, Vec<usize>);

/// All moments of an instance, starting with the initial one.
fn moments(net: &Net, most: usize) -> Option<Vec<Moment>> {
    let key = |marking: &Marking, last| (paramcheck_rewriting_test_support::plain::numbers(marking), last);
    let mut all = vec![(net.initial(), None, Vec::new())];
    let mut numbers = std::collections::BTreeMap::from([(key(&all[0].0, None), 0)]);
    let mut at = 0;
    while at < all.len() {
        let marking = all[at].0.clone();
        for transition in net.transitions().indices() {
            let Some(next) = net.fire(transition, &marking) else { continue };
            let number = *numbers.entry(key(&next, Some(transition))).or_insert_with(|| {
                all.push((next, Some(transition), Vec::new()));
                all.len() - 1
            });
            all[at].2.push(number);
        }
        at += 1;
        if all.len() > most {
            return None;
        }
    }
    Some(all)
}

/// Whether a transition moves some component by a port of this name.
fn is_by(system: &System, net: &Net, transition: NetTransitionId, port: &str) -> bool {
    net.transitions()[transition].moves.iter().any(|one| {
        let component = &system.types[net.components()[one.component].component_type];
        component.transitions[one.transition].port.is_some_and(|offered| system.ports[offered] == port)
    })
}

#[test]
fn properties_of_random_instances_are_those_of_their_moments() {
    let mut violated = 0;
    let mut held = 0;
    for seed in seeds(80, 80) {
        let Some((_, system)) = random::system(seed) else { continue };
        let Some(port) = system.ports.iter().next().cloned() else { continue };
        let errors: Vec<_> =
            std::iter::once(System::deadlock()).chain(system.errors.iter().cloned()).collect();
        for size in 1..=4 {
            for tree in trees(&system, size).take(2) {
                let net = unfold(&system, &tree);
                let Some(moments) = moments(&net, 2_000) else { continue };
                let did =
                    |moment: usize| moments[moment].1.is_some_and(|last| is_by(&system, &net, last, &port));
                let can = |moment: usize| {
                    net.enabled(&moments[moment].0).any(|transition| is_by(&system, &net, transition, &port))
                };
                let mut atoms: Vec<(String, Vec<bool>)> = vec![
                    (format!("did {port}"), (0..moments.len()).map(did).collect()),
                    (format!("can {port}"), (0..moments.len()).map(can).collect()),
                ];
                for error in &errors {
                    let is_in: Option<Vec<bool>> = moments
                        .iter()
                        .map(|(marking, ..)| evaluate(&system, &net, &error.formula, marking))
                        .collect();
                    atoms.extend(is_in.map(|is_in| (error.name.clone(), is_in)));
                }
                for (atom, holds) in atoms {
                    let context = format!("seed {seed}, size {size}: {atom}");
                    let all = !holds.contains(&false);
                    // The moments from which a maximal run can avoid the atom.
                    let mut avoiding: BTreeSet<usize> = (0..moments.len()).filter(|at| !holds[*at]).collect();
                    loop {
                        let goes_on = |at: &usize| {
                            let next = &moments[*at].2;
                            next.is_empty() || next.iter().any(|next| avoiding.contains(next))
                        };
                        let left: BTreeSet<usize> = avoiding.iter().copied().filter(goes_on).collect();
                        if left.len() == avoiding.len() {
                            break;
                        }
                        avoiding = left;
                    }
                    let some = !avoiding.contains(&0);
                    for (formula, expected) in [(format!("G {atom}"), all), (format!("F {atom}"), some)] {
                        let property = property(&system, &format!("it = {formula}"));
                        let [any, weak, strong] = [Fairness::None, Fairness::Weak, Fairness::Strong]
                            .map(|fairness| violation(&system, &net, &property, fairness).is_none());
                        assert_eq!(any, expected, "{context}: {formula}");
                        assert!(any <= weak && weak <= strong, "{context}: {formula}");
                        *if any { &mut held } else { &mut violated } += 1;
                    }
                }
            }
        }
    }
    assert_enough!(held > 100 && violated > 100, "{held} hold, {violated} are violated");
}

const RING: &str = "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
     Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
     Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
     Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
     error two = #busy >= 2;";

/// A ring of three nodes, of which the last is initially busy.
fn ring() -> (NetModel, Net) {
    let system = NetModel::load(RING).unwrap();
    let tree = trees(&system, 3).next().unwrap();
    let net = unfold(&system, &tree);
    (system, net)
}

#[test]
fn the_token_goes_round() {
    let (system, net) = ring();
    let holds = |formula: &str| {
        violation(&system, &net, &property(&system, &format!("it = {formula}")), Fairness::None).is_none()
    };
    for formula in [
        "G !two",
        "G F Node#2.busy",
        "G (Node#1.busy -> X Node#2.busy)",
        "G (did Node#1.out -> Node#2.busy)",
        "<<Node#3.out>> Node#1.busy",
        "[[Node#1.out]] false",
        "G <<true>> true",
        "G (can Node#2.out <-> Node#2.busy)",
        "!Node#1.busy U did Node.in",
        "Node#3.busy & X (Node#1.busy & X (Node#2.busy & X Node#3.busy))",
        "G #busy == 1",
        "G !deadlock",
        "(G F can out) -> G F did in",
    ] {
        assert!(holds(formula), "{formula}");
        assert!(!holds(&format!("!({formula})")), "{formula}");
    }
}

#[test]
fn a_forged_run_is_rejected() {
    let (system, net) = ring();
    let wanted = property(&system, "it = F two");
    let run = violation(&system, &net, &wanted, Fairness::None).unwrap();
    assert_eq!((run.loop_from, run.run.steps.len()), (Some(0), 3));
    let judged = |property: &Ltl, change: &dyn Fn(&mut Lasso)| {
        let mut run = run.clone();
        change(&mut run);
        judge(&system, &net, property, &run, Some(Fairness::Strong), &Budget::unlimited())
    };
    assert_eq!(judged(&wanted, &|_| {}), Truth::Violated);
    assert_eq!(
        judged(&property(&system, "it = F Node#1.busy"), &|_| {}),
        not_violated("does not violate the property")
    );
    // The finite run can be extended, so it does not violate the property.
    assert_eq!(judged(&wanted, &|run| run.loop_from = None), not_violated("does not violate the property"));
}

#[test]
fn a_component_alone_may_be_left_out_unless_runs_are_fair() {
    let text = "component Cell { states off, on; init off; off -set-> on; on -reset-> off; }
                Row() <- new x . <set(x) + reset(x)> (Cell(x), Row());
                Row() <- new x . <set(x) + reset(x)> (Cell(x));";
    let system = NetModel::load(text).unwrap();
    let net = unfold(&system, &trees(&system, 2).next().unwrap());
    let wanted = property(&system, "it = F Cell#2.on");
    let run = violation(&system, &net, &wanted, Fairness::None).unwrap();
    assert_eq!(
        judge(&system, &net, &wanted, &run, Some(Fairness::Weak), &Budget::unlimited()),
        Truth::NotViolated("the cycle is not fair to `set(Cell#2)`".to_owned())
    );
    assert!(violation(&system, &net, &wanted, Fairness::Weak).is_none());
}

/// Checks `G F s1 & … & G F s<count> -> G F s0` on a single component.
fn recurrences(text: &str, count: usize) -> Option<Lasso> {
    let system = NetModel::load(text).unwrap();
    let net = unfold(&system, &trees(&system, 1).next().unwrap());
    let assumptions: Vec<_> = (1..=count).map(|state| format!("(G F A#1.s{state})")).collect();
    let wanted = property(&system, &format!("f = ({}) -> G F A#1.s0", assumptions.join(" & ")));
    violation(&system, &net, &wanted, Fairness::None)
}

#[test]
fn fifteen_fairness_assumptions_are_decided() {
    assert!(
        recurrences(include_str!("../../../../../tests/cases/rewriting/limits/recurrences.rws"), 15)
            .is_none()
    );
}

#[test]
fn thirty_fairness_assumptions_are_decided() {
    // From `hub`, a run may visit any of s1 to s30. The way back from s30 leads through s0.
    let states: String = (0..=30).map(|state| format!(", s{state}")).collect();
    let visits: String = (1..30).map(|state| format!("hub -> s{state}; s{state} -> hub; ")).collect();
    let text = format!(
        "component A {{ states hub{states}; init hub; {visits} hub -> s30; s30 -> s0; s0 -> hub; }}
         M() <- new x . (A(x));"
    );
    assert!(recurrences(&text, 30).is_none());
    let run = recurrences(&text, 29).expect("a run can avoid s30");
    assert!(run.run.steps.len() - run.loop_from.unwrap() >= 2 * 29);
}

fn not_violated(why: &str) -> Truth {
    Truth::NotViolated(format!("the run {why}"))
}
