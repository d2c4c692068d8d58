//! A verifier accepts a list of states only if it is an inductive invariant that implies the property.

use paramcheck_backends::backend::candidate_invariant;
use paramcheck_backends::writers::c::{Verifier, c_with_invariant};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::evolution::State;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::{
    Action, Agent, Counter, CounterId, Location, LocationId, OfferId, Structure, Triple,
};
use paramcheck_reference::{LabelId, Schedule};
use paramcheck_test_support::tools::Session;

/// The location that no agent reaches. It has no step, so only the property keeps it out of an invariant.
const LOST: usize = 2;

/// Returns two agents, each of which leaves its location 0 for good. Each step has a label of its own.
fn pair() -> Structure {
    let mut structure = Structure::default();
    for agent in 0..2 {
        let name = format!("A{agent}");
        let counter = CounterId::new(agent as usize);
        let offer = |number: u32| OfferId(3 * agent + number + 1);
        let location =
            |number| Location { offers: vec![offer(number)], is_final: false, name: format!("l{number}") };
        let locations = (0..3).map(location).collect();
        let label = structure.labels.push(format!("go{agent}"));
        structure.agents.push(Agent { name: name.clone(), counter });
        structure.counters.push(Counter {
            name,
            agent,
            parent: None,
            locations,
            initial: LocationId::new(0),
        });

        let exit = vec![(counter, LocationId::new(1))];
        structure.triples.push(Triple::new(agent, vec![(counter, offer(0))], Action::Step(label), exit));
    }
    structure
}

fn is_accepted(program: &Program<'_>, verifier: Verifier, states: &[State]) -> bool {
    let mut session = Session::new();
    session.write("invariant.c", &c_with_invariant(program, verifier, states, &Budget::unlimited()).unwrap());
    let printed = match verifier {
        Verifier::Cbmc => session.output("cbmc", &["invariant.c", "--no-standard-checks"]),
        _ => session.output("esbmc", &["invariant.c", "--boolector", "--no-library"]),
    };

    let is_safe = printed.contains("VERIFICATION SUCCESSFUL");
    assert_ne!(is_safe, printed.contains("VERIFICATION FAILED"), "{printed}");
    is_safe
}

#[test]
#[ignore = "runs CBMC and ESBMC"]
fn a_forged_list_of_states_is_no_proof() {
    let structure = &pair();
    let at = |location| Condition::At(CounterId::new(0), vec![LocationId::new(location)]);
    let never = |condition| Query { name: "q".to_owned(), demand: Demand::Never(condition) };
    let did = |label| Condition::Did(vec![LabelId::new(label)]);

    for verifier in [Verifier::Cbmc, Verifier::Esbmc] {
        let program = Program { model: "pair", structure, query: &never(at(LOST)), schedule: Schedule::Any };
        let mut states = candidate_invariant(&program, &Budget::unlimited()).unwrap().unwrap();
        states.sort();
        assert_eq!(states.len(), 4);
        assert!(is_accepted(&program, verifier, &states));

        assert!(!is_accepted(&program, verifier, &[]));
        for position in 0..states.len() {
            let mut fewer = states.clone();
            let missing = fewer.remove(position);
            assert!(!is_accepted(&program, verifier, &fewer), "{missing:?}");
        }
        let violating = State { counters: [LOST, 1].map(LocationId::new).to_vec(), values: Vec::new() };
        assert!(!is_accepted(&program, verifier, &[&states[..], &[violating]].concat()));

        // The list is right, but a property fails in the initial state, in a later one, or on a step.
        for schedule in [Schedule::Any, Schedule::RoundRobin] {
            let is_proved = |condition| {
                is_accepted(&Program { query: &never(condition), schedule, ..program }, verifier, &states)
            };
            assert!(!is_proved(at(0)));
            assert!(!is_proved(at(1)));
            assert!(!is_proved(did(1)));
            assert!(!is_proved(Condition::Not(Box::new(Condition::Or(vec![did(0), did(1)])))));
            assert!(is_proved(Condition::And(vec![did(0), at(0)])));
        }
    }
}
