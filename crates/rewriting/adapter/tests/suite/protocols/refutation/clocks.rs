//! A cycle that is claimed to repeat at later times does so in an instance with a larger bound.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{End, Options, Trace, Value};
use paramcheck_rewriting_protocol::instance::{Instance, Representation, State, signature};
use paramcheck_rewriting_protocol::model::Response;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_strategy::table::method_names;
use paramcheck_rewriting_test_support::random::timers;
use paramcheck_rewriting_unfolding::term::parse_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::seeds;

use super::harness::Minimum::{AtLeast, OneIn};
use super::harness::{Case, Finding, Findings, Row};
use super::{generate, oracles, provers, valid};

/// The number of rounds, which exceeds all constants of the models.
const ROUNDS: usize = 20;

/// A bound that no time in these rounds reaches.
const BOUND: usize = 100_000;

fn search(case: &Case) -> Findings {
    let skip = method_names().into_iter().filter(|name| name != "clocks").join(",");
    let options = Options { skip: Some(&skip), max_states: Some(500), ..Options::default() };
    let results = provers::decide(&mut *case.model(), &["it"], &options, &Budget::unlimited().with_work(300));

    let result = results.unwrap().into_iter().find(|result| result.property.name == "it").unwrap();
    let finding = result.trace().map_or(Finding::Open, |trace| Finding::Violated(trace.clone().into()));
    Findings::from([("it".to_owned(), finding)])
}

/// All that fairness and the property can see of a state.
#[derive(Debug, PartialEq, Eq)]
struct View {
    enabled: Vec<String>,
    sides: Vec<bool>,
}

/// Takes the step with this `label`, and returns the view of its source.
fn take(interpreter: &Interpreter<'_>, property: &Response, state: &mut State, label: &str) -> View {
    let instance = interpreter.instance;
    let mut sides = Vec::new();
    for subject in instance.values(&property.locals[0].ty) {
        for side in property.from.iter().chain([&property.to]) {
            sides.push(interpreter.holds_for(side, &[subject], state).unwrap().unwrap());
        }
    }

    let steps = interpreter.steps(state, &interpreter.known(state)).unwrap();
    let enabled = steps.iter().map(|step| instance.step_name(state, step)).collect_vec();
    let position =
        enabled.iter().position(|name| name == label).unwrap_or_else(|| panic!("`{label}` is disabled"));
    *state = steps[position].target.clone().unwrap();
    View { enabled, sides }
}

/// Asserts that all rounds of the cycle look alike. Returns whether they advance the clock.
fn repeats(case: &Case, name: &str, trace: &Trace) -> bool {
    oracles::replays(case, name, trace);
    let End::Loop { from } = trace.end else { return false };

    let protocol = &case.protocol();
    let system = &protocol.architecture;
    let tree = parse_term(system, trace.instance.as_ref().unwrap()).unwrap();
    let net = unfold(system, &system.rebounded(&tree, &[BOUND]));
    let budget = &Budget::unlimited();
    let instance =
        Instance::represented(protocol, &net, &signature(protocol, []), Representation::interned(), budget);
    let instance = &instance.unwrap();
    let interpreter = &Interpreter::new(instance, budget);

    // Only a parameter has several initial values, and it is the first variable.
    let mut state = interpreter.first_initial_state().unwrap().unwrap();
    if let ([parameter], Value::Int(value)) = (&protocol.parameters.variables[..], &trace.initial[0]) {
        state[instance.slot(*parameter, None, &[]).unwrap()] = *value;
    }

    let labels = trace.steps.iter().map(|step| step.event.label.as_str()).collect_vec();
    let mut follow = |labels: &[&str]| {
        labels.iter().map(|label| take(interpreter, &protocol.responses[0], &mut state, label)).collect_vec()
    };
    follow(&labels[..from]);
    let first = follow(&labels[from..]);
    for round in 1..ROUNDS {
        assert_eq!(follow(&labels[from..]), first, "round {round}");
    }
    labels[from..].contains(&"tick()")
}

#[test]
fn a_cycle_with_a_clock_repeats_in_a_larger_instance() {
    let row = Row {
        cases: valid(generate(seeds(60, 940), timers::text)),
        prover: search,
        oracles: &[],
        confirm: repeats,
        minimums: &[("models", AtLeast(55)), ("counterexamples", OneIn(8)), ("open", OneIn(5))],
    };
    row.run();
}
