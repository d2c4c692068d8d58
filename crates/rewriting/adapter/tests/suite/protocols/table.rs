//! The table of obligations agrees with the reference semantics, and does not depend on the number of threads.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_clauses::induction::{Row, Status};
use paramcheck_rewriting_clauses::{Depth, Options, Outcome, Property};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State, signature};
use paramcheck_rewriting_protocol::local_deadlock::assigned_variables;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_strategy::methods::clauses::prover::ClauseProver;
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_translation::validation::initial_state;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// The number of random states of each instance.
const STATES: usize = 60;

/// The seed of a model with an invariant that is found to be false only after the proof of another cell has assumed it.
const LATE_VIOLATION: u64 = 2_701_100_673;

/// The result for all properties of a protocol. The positions are those of the properties.
struct Table {
    rows: Vec<Row>,
    /// The properties that an initial state violates. No cell assumes them.
    violated: Vec<usize>,
}

/// Returns the table of a protocol, unless it has no theory.
fn table(protocol: &Protocol, threads: usize) -> Option<Table> {
    let budget = &Budget::unlimited();
    let mut translation = Translation::new(protocol, budget).ok()?;
    let mut claims = Vec::new();
    for property in &protocol.properties {
        let source = SafetyGoal::Condition(&property.error);
        let goal = translation.goal(source).ok().filter(|goal| !goal.is_deadlock)?;
        let property_of_claim = Property { source, goal, is_wanted: true, is_obligation: false };
        claims.push(Claim { property: property_of_claim, name: &property.name });
    }

    let skeleton = Skeleton::new(&translation.theory);
    let options = Options { depth: Depth::Written, shows_table: true, threads, ..Options::default() };
    let mut prover = ClauseProver::new(&translation, &skeleton, &claims, options);
    while !prover.is_exhausted() {
        prover.advance(budget).unwrap();
    }
    let found = prover.diagnose(budget).unwrap().outcomes;
    let violated = found.outcomes.iter().positions(|it| matches!(it, Outcome::Violated { .. })).collect();
    Some(Table { rows: found.table, violated })
}

/// Runs a `test` with the reference semantics of an instance, unless that is too large.
fn in_instance(protocol: &Protocol, tree: &RewritingTree, test: impl FnOnce(&Interpreter<'_>)) {
    let budget = &Budget::unlimited();
    let net = unfold(&protocol.architecture, tree);
    let signature = signature(protocol, protocol.properties.iter().map(|property| &property.error));
    if let Ok(instance) = Instance::new(protocol, &net, &signature, budget) {
        test(&Interpreter::new(&instance, budget));
    }
}

/// Returns the cells that a state shows to fail, each as the position of the property and the name of the action.
fn failing_cells(interpreter: &Interpreter<'_>, state: &State, ignored: &[usize]) -> Vec<(usize, String)> {
    let protocol = interpreter.instance.protocol;
    let violated = |state: &State| {
        let errors = protocol.properties.iter().map(|property| &property.error);
        let all = errors.positions(|error| interpreter.holds(error, state).unwrap() != Ok(false));
        all.filter(|position| !ignored.contains(position)).collect_vec()
    };
    if !violated(state).is_empty() {
        return Vec::new();
    }

    let mut cells = Vec::new();
    for step in interpreter.steps(state, &interpreter.known(state)).unwrap() {
        if let (Some(action), Ok(target)) = (step.origin.action(), &step.target) {
            cells
                .extend(violated(target).into_iter().map(|row| (row, protocol.actions[action].name.clone())));
        }
    }
    cells
}

/// Returns an initial state in which some of the variables that steps assign have random values.
fn any_state(interpreter: &Interpreter<'_>, random: &mut Random) -> Option<State> {
    let instance = interpreter.instance;
    let assigned = assigned_variables(instance.protocol);
    let mut state = initial_state(interpreter, random.below(STATES))?;
    for slot in instance.slots.indices() {
        if assigned.contains(&instance.slots[slot].variable) && random.chance(40) {
            let values = instance.values(instance.slot_type(slot)).take(STATES).collect_vec();
            state[slot] = *random.pick(&values);
        }
    }
    Some(state)
}

#[test]
fn the_cells_of_random_models_agree_with_the_reference_semantics() {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for seed in [LATE_VIOLATION].into_iter().chain(seeds(120, 1_000)) {
        let (text, protocol) = protocol(seed, Fragment::Finite);
        let _context = Context(seed, &text);
        let Some(Table { rows, violated }) = table(&protocol, 1) else { continue };
        let cells = |rows: &[Row]| rows.iter().map(|row| (row.property, row.cells.clone())).collect_vec();
        assert_eq!(table(&protocol, 3).map(|other| cells(&other.rows)), Some(cells(&rows)));

        for row in &rows {
            let mut confirmed = Vec::new();
            for found in &row.counterexamples {
                in_instance(&protocol, &found.tree, |it| {
                    confirmed.extend(failing_cells(it, &found.state, &violated))
                });
            }
            let is_action = |step: &&String| protocol.actions.iter().any(|action| action.name == **step);
            for step in row.cells.keys().filter(is_action).filter(|step| row.cells[*step] == Status::Fails) {
                assert!(confirmed.contains(&(row.property, step.clone())), "{step}, row {}", row.property);
                *counts.entry("failing").or_default() += 1;
            }
            *counts.entry("proved").or_default() +=
                row.cells.values().filter(|it| **it == Status::Proved).count();
        }

        let random = &mut Random::new(seed);
        for tree in (1..=3).flat_map(|size| trees(&protocol.architecture, size).take(2)) {
            in_instance(&protocol, &tree, |interpreter| {
                for state in (0..STATES).filter_map(|_| any_state(interpreter, random)) {
                    for (property, step) in failing_cells(interpreter, &state, &violated) {
                        // A row that is missing has been proved, which may rely on the reachable states.
                        let Some(row) = rows.iter().find(|row| row.property == property) else { continue };
                        assert!(
                            row.cells.get(&step) > Some(&Status::Proved),
                            "{step}, row {property}: {state:?}"
                        );
                        *counts.entry("refuted").or_default() += 1;
                    }
                }
            });
        }
    }
    assert_enough!(counts.len() == 3 && counts.values().all(|count| *count >= 30), "{counts:?}");
}
