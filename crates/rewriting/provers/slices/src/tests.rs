//! The compiled model agrees with the reference semantics, and so does its circuit. The lemmas can be pasted into the model.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{self, Instance, signature};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::{self as source, Expr, NONE, Protocol};
use paramcheck_rewriting_protocol::semantics::{Interpreter, UNIT};
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_unfolding::enumerate::Grammar;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, seeds};

use crate::model::compile::{Compiler, Origin};
use crate::model::evaluate::Evaluator;
use crate::model::fields::FieldId;
use crate::model::node::Binder;
use crate::model::shapes::ShapeId;
use crate::model::types::Value;
use crate::model::{Model, State};
use crate::symbolic::query::Query;
use crate::symbolic::state::Coverage;
use crate::symbolic::{Bounds, Encoding};
use crate::{Inference, Property};

const FRAGMENTS: [Fragment; 4] =
    [Fragment::Finite, Fragment::Relational, Fragment::Notation, Fragment::Thresholds];

/// A service with numbers, a sequence, an optional value and a set of records.
const TICKETS: &str = "
    type Ticket: nat;
    type Grant = {dst: Client, ticket: Ticket};
    var grants: set of Grant = {};
    var next: Ticket = 0;
    var served: seq of Ticket = [];
    component Client { var held: Ticket? = none; }
    system many Client;

    action issue(c: Client) when next < 3 { grants += {dst: c, ticket: next}; next += 1; }
    action take(m: Grant) when m in grants & m.dst.held == none { m.dst.held := m.ticket; grants -= m; }
    action use(c: Client) when c.held != none & #served < 3 { served += c.held; c.held := none; }
    invariant unique = forall a, b in Client: a.held != none & a.held == b.held => a == b;
    invariant issued = forall i < #served: served[i] < next;";

/// The numbers of comparisons of each kind.
#[derive(Debug, Default)]
struct Compared {
    steps: usize,
    interactions: usize,
    counterexamples: usize,
}

fn error(property: &source::Safety) -> &Expr {
    property.ideal.as_ref().unwrap_or(&property.error)
}

fn least(protocol: &Protocol) -> Vec<usize> {
    Grammar::new(protocol.architecture.without_bounds().into_owned()).unwrap().least().to_vec()
}

/// One shape in both semantics.
struct Pair<'p> {
    model: &'p Model<'p>,
    interpreter: &'p Interpreter<'p>,
}

impl Pair<'_> {
    /// Returns a state as the reference semantics has it, unless a number is beyond its bounds.
    fn reference(&self, state: &State) -> Option<instance::State> {
        let instance = self.interpreter.instance;
        let position = |ty: &source::Type, value: i64| match ty.component() {
            Some(_) if value != NONE => instance.ordinal(instance::component(value).unwrap()) as Value,
            _ => value as Value,
        };

        let mut values = Vec::new();
        for slot in &instance.slots {
            let variable = &instance.protocol.variables[slot.variable];
            let indices = variable.indices.iter().zip(&slot.indices).map(|(ty, index)| position(ty, *index));
            let operands =
                slot.owner.map(|owner| instance.ordinal(owner) as Value).into_iter().chain(indices);
            let value = self.model.read(FieldId::of(slot.variable), &operands.collect_vec(), state);

            values.push(match &variable.ty {
                ty if ty.component().is_some() => {
                    instance.values(ty).find(|own| position(ty, *own) == value)?
                }
                ty if ty.sort().is_some() && value >= 0 => i64::from(value + 1) * UNIT,
                _ => value.into(),
            });
        }
        Some(values.into_iter().collect())
    }

    /// Checks that the reference semantics has a step between two states, unless they are beyond its limits.
    fn assert_step(&self, before: &State, after: &State) -> Option<()> {
        let [before, after] = [self.reference(before)?, self.reference(after)?];
        let steps = self.interpreter.steps_toward(&before, &self.interpreter.known(&before), &after).ok()?;
        let mut targets = steps.iter().filter_map(|step| step.target.as_ref().ok());
        let after = self.interpreter.canonical(&after);
        assert!(targets.any(|target| self.interpreter.canonical(target) == after), "{before:?} to {after:?}");
        Some(())
    }

    /// Returns whether a state violates a property, on which both semantics must agree.
    fn is_violated(&self, property: &source::Safety, compiled: &Binder, state: &State) -> Option<bool> {
        let expected = self.interpreter.holds(&property.error, &self.reference(state)?).unwrap();
        let is_violated = Evaluator::new(self.model, state).finds(compiled);
        // The evaluator stops at the first witness, and so may miss a later runtime error.
        assert!(expected.is_err() || expected == Ok(is_violated), "{}", property.name);
        Some(is_violated || expected.is_err())
    }
}

/// Compares a random run and the counterexamples to induction in one shape.
fn compare(protocol: &Protocol, seed: u64, compared: &mut Compared) -> Option<()> {
    let budget = &Budget::unlimited();
    let random = &mut Random::new(seed);
    let mut model = Model::new(protocol, budget).ok()?;
    let mut errors = Vec::new();
    for property in &protocol.properties {
        errors.extend(
            Compiler::new(&mut model, Origin::Model).error(error(property)).ok().map(|own| (property, own)),
        );
    }
    let counts = least(protocol).into_iter().map(|least| least.max(2)).collect_vec();
    model.add_shapes(&[counts], random, budget).ok()?;
    let shape = ShapeId::new(0);

    let net = unfold(&protocol.architecture, &model.shapes[shape].tree);
    let signature = signature(protocol, protocol.properties.iter().map(|property| &property.error));
    let instance = Instance::new(protocol, &net, &signature, budget).ok()?;
    let pair = Pair { model: &model, interpreter: &Interpreter::new(&instance, budget) };

    let start = Encoding::new(&model, shape, Coverage::Initial(random)).unwrap();
    let mut query = Query::default();
    query.require(&start, start.axiom, None);
    query.solve(&[], 1_000, &model.effort).unwrap().filter(|is_satisfiable| *is_satisfiable)?;
    let mut state = start.state(&model, &mut query).ok()?;
    assert_ne!(pair.interpreter.is_initial(&pair.reference(&state)?), Ok(false));

    for (id, step) in model.steps.enumerate().collect_vec().into_iter().cycle().take(60) {
        let mut next = state.clone();
        if Evaluator::new(&model, &state).take(step, &mut next, random)
            && pair.assert_step(&state, &next).is_some()
        {
            compared.steps += 1;
            compared.interactions += usize::from(id.index() >= protocol.actions.len());
            state = next;
            for (property, compiled) in &errors {
                pair.is_violated(property, compiled, &state);
            }
        }
    }

    let mut encoding = Encoding::new(&model, shape, Coverage::Any(Bounds { number: 2, members: 2 })).unwrap();
    for (step, (property, compiled)) in model.steps.indices().cartesian_product(&errors) {
        let violation = encoding.violation(&model, Some(step), compiled).unwrap();
        let mut query = Query::default();
        for condition in
            encoding.instances(&model, compiled).unwrap().into_iter().chain([violation, encoding.axiom])
        {
            query.require(&encoding, condition, None);
        }
        if query.solve(&[], 1_000, &model.effort) == Ok(Some(true)) {
            let before = encoding.state(&model, &mut query).ok()?;
            let found = encoding.counterexample(&model, &mut query, step, before);
            assert!(!Evaluator::new(&model, &found.before).finds(compiled), "{}", property.name);
            assert_ne!(pair.is_violated(property, compiled, &found.after), Some(false), "{}", property.name);
            compared.counterexamples += usize::from(pair.assert_step(&found.before, &found.after).is_some());
        }
    }
    Some(())
}

#[test]
fn the_steps_and_the_counterexamples_of_random_models_are_those_of_the_reference_semantics() {
    let mut compared = Compared::default();
    for seed in seeds(40, 1_000) {
        let (text, protocol) = protocol(seed, FRAGMENTS[seed as usize % FRAGMENTS.len()]);
        let _context = Context(seed, &text);
        compare(&protocol, seed, &mut compared);
    }
    assert_enough!(
        compared.steps >= 200 && compared.interactions >= 20 && compared.counterexamples >= 20,
        "{compared:?}"
    );
}

#[test]
fn so_are_those_of_a_model_with_numbers_and_messages() {
    let mut compared = Compared::default();
    compare(&load(TICKETS).protocol.unwrap(), 0, &mut compared).unwrap();
    assert!(compared.steps >= 6 && compared.counterexamples >= 2, "{compared:?}");
}

/// Returns the declarations of the lemmas that are proposed within some `work`.
fn lemmas(protocol: &Protocol, work: u64) -> Option<Vec<String>> {
    let invariants =
        protocol.properties.iter().map(|property| Property::Invariant { error: error(property) });
    let properties = invariants.chain([Property::Fault]).collect_vec();
    let budget = Budget::unlimited().with_work(work);
    let mut inference = Inference::new(protocol, &properties, &least(protocol), 0, &budget).ok()?;

    let proposal = inference.advance(&(0..properties.len()).collect_vec(), &budget).ok()??;
    let declaration =
        |row: &crate::Row| Some(format!("lemma l{} = {};", row.number, row.lemma.as_ref()?.text));
    Some(proposal.rows.iter().filter_map(declaration).collect())
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn the_lemmas_of_random_models_can_be_pasted() {
    let mut pasted = 0;
    let models =
        seeds(40, 400).map(|seed| (seed, protocol(seed, FRAGMENTS[seed as usize % FRAGMENTS.len()]).0));
    for (seed, text) in models.chain([(0, TICKETS.to_owned())]) {
        let _context = Context(seed, &text);
        let lemmas = lemmas(&load(&text).protocol.unwrap(), 3_000).unwrap_or_default();
        assert!(load(&format!("{text}\n{}", lemmas.join("\n"))).protocol.is_some(), "{lemmas:?}");
        pasted += lemmas.len();
    }
    assert_enough!(pasted >= 10, "{pasted}");
}

#[test]
fn a_property_that_a_run_violates_is_given_up_and_names_the_instance() {
    let protocol = load(&TICKETS.replace("next += 1;", "")).protocol.unwrap();
    let unique = [Property::Invariant { error: error(&protocol.properties[0]) }];
    let budget = Budget::unlimited();
    let mut inference = Inference::new(&protocol, &unique, &[1], 0, &budget).unwrap();

    assert!(inference.advance(&[0], &budget).unwrap().is_none());
    assert!(inference.has_given_up(0) && inference.violating_instance(0).is_some());
}
